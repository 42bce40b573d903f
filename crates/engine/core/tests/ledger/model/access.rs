//! Models access control as a list of grants. The required permissions follow docs/operations/security.md.

use std::collections::BTreeMap;

use counterfoil_core::command::{AccountRef, AddToken, Body, Command, Receipt, ReverseTransaction, SetRole};
use counterfoil_core::event::{
    AccessSet, CommandDenied, EventBody, PrincipalSuspended, Right, RoleSet, TokenAdded, TokenRemoved,
};
use counterfoil_core::types::{
    AccountId, AccountName, AccountType, AssetId, AssetKind, CancelReason, CommandId, Over, PlanId, PlantId, PrefixId,
    PrincipalId, PrincipalName, PurchaseId, Role, WorkOrderId,
};
use counterfoil_core::{Encode, Rejection};

use super::transactions::Leg;
use super::{Expected, Model, Order};

/// The first feature level at which a denied command does not use up its id.
const PRIVATE_DENIALS: u32 = 3;

#[derive(Debug, Clone, Default)]
pub struct Access {
    enabled: bool,
    /// The principals' names, in the order of their ids.
    names: Vec<PrincipalName>,
    grants: Vec<(PrincipalId, Role, Over)>,
    /// The grants that have stood since an upgrade from below feature level 4 to level 5.
    old_grants: Vec<(PrincipalId, Role, Over)>,
    /// The prefixes that were ever granted, in the order of their ids.
    prefixes: Vec<AccountName>,
    pub account_names: BTreeMap<AccountId, AccountName>,
    suspended: Vec<PrincipalId>,
    tokens: Vec<TokenAdded>,
    /// Every command that was denied without using its id, with its caller and the sequence of its first event.
    denials: Vec<(Command, PrincipalId, u64)>,
}

impl Access {
    pub(super) fn id(&self, name: PrincipalName) -> Option<PrincipalId> {
        self.names.iter().position(|other| *other == name).map(|index| PrincipalId(index as u32 + 1))
    }

    /// Lets the current grants keep their permissions.
    pub fn grandfather(&mut self) {
        self.old_grants.clone_from(&self.grants);
    }

    pub fn end_grandfathering(&mut self) {
        self.old_grants.clear();
    }

    fn is_own_session(&self, caller: PrincipalId, body: &Body) -> bool {
        let owner = match body {
            Body::AddToken(new) => new.parent.and(self.id(new.principal)),
            Body::RemoveToken(remove) => self.token(remove.token).and_then(|it| it.parent.map(|_| it.principal)),
            _ => None,
        };
        owner == Some(caller) && !self.suspended.contains(&caller)
    }

    fn token(&self, id: CommandId) -> Option<&TokenAdded> {
        self.tokens.iter().find(|token| token.token == id)
    }

    /// Removes the tokens that match, and returns their events, oldest first.
    fn remove_tokens(&mut self, matches: impl Fn(&TokenAdded) -> bool) -> Vec<EventBody> {
        let removed: Vec<_> = self.tokens.extract_if(.., |token| matches(token)).collect();
        let event = |it: TokenAdded| EventBody::TokenRemoved(TokenRemoved { token: it.token, principal: it.principal });
        removed.into_iter().map(event).collect()
    }

    /// Returns the scopes in which a principal can act in this role. Groups do not nest.
    fn scopes(&self, principal: PrincipalId, role: Role) -> Vec<Over> {
        let mut scopes = Vec::new();
        let active = self.grants.iter().filter(|(holder, ..)| *holder == principal && !self.suspended.contains(holder));
        for (_, held, over) in active.filter(|(_, held, _)| role == *held || role == Role::Reader) {
            match over {
                Over::SameAs(group) => {
                    scopes.extend(self.grants.iter().filter(|it| (it.0, it.1) == (*group, *held)).map(|it| it.2));
                }
                _ => scopes.push(*over),
            }
        }
        scopes
    }

    fn may(&self, principal: PrincipalId, role: Role, over: Over) -> bool {
        let name = if let Over::Account(id) = over { self.account_names.get(&id) } else { None };
        self.scopes(principal, role).iter().any(|scope| [over, Over::Everything].contains(scope))
            || name.is_some_and(|name| self.may_by_name(principal, role, name))
    }

    fn may_by_name(&self, principal: PrincipalId, role: Role, name: &AccountName) -> bool {
        self.scopes(principal, role).iter().any(|scope| match scope {
            Over::Prefix(id) => format!("{name}:").starts_with(&format!("{}:", self.prefixes[id.0 as usize - 1])),
            other => *other == Over::Everything,
        })
    }

    /// Returns the scope that a command grants or revokes.
    fn scope_of(&self, set: &SetRole) -> Over {
        let Some(prefix) = &set.prefix else { return set.over };
        Over::Prefix(PrefixId(self.prefixes.iter().take_while(|other| *other != prefix).count() as u32 + 1))
    }

    fn is_locked_out(&self) -> bool {
        self.enabled && !self.grants.iter().any(|(holder, ..)| self.may(*holder, Role::Administrator, Over::Everything))
    }

    /// Applies the part of a command that determines who may do what.
    fn change(&mut self, body: &Body) {
        match body {
            Body::SetRole(set) => {
                if self.id(set.principal).is_none() {
                    self.names.push(set.principal);
                }
                self.prefixes.extend(set.prefix.clone().filter(|prefix| !self.prefixes.contains(prefix)));
                let grant = (self.id(set.principal).unwrap(), set.role, self.scope_of(set));
                self.grants.retain(|other| *other != grant);
                self.grants.extend(set.granted.then_some(grant));
                self.old_grants.retain(|other| set.granted || *other != grant);
            }
            Body::SuspendPrincipal(suspend) => {
                let principal = self.id(suspend.principal);
                self.suspended.retain(|other| Some(*other) != principal);
                self.suspended.extend(principal.filter(|_| suspend.suspended));
            }
            Body::SetAccess(set) => self.enabled = set.enabled,
            _ => {}
        }
    }
}

impl Model {
    pub(super) fn earlier_denial(&self, command: &Command) -> Option<u64> {
        let mut denials = self.access.denials.iter();
        denials
            .find(|(denied, by, _)| {
                denied.key() == command.key() && super::is_same_request(denied, command) && *by == self.caller
            })
            .map(|(.., sequence)| *sequence)
    }

    /// Returns the results of a command or chain that the caller may not send, or `None` if the caller may.
    pub(super) fn deny(&mut self, commands: &[Command]) -> Option<Vec<Expected>> {
        if !self.access.enabled {
            return None;
        }
        let missing = |(index, command): (usize, &Command)| {
            let command = self.with_kept_settings(command);
            let control = || self.missing_control(&command.body).filter(|_| !self.is_grandfathered(&command.body));
            Some((index, self.missing_permission(&command.body).or_else(control)?))
        };
        let (denied, right) = commands.iter().enumerate().find_map(missing)?;
        let deny = |(index, command)| self.deny_one(command, (index == denied).then_some(right));
        Some(commands.iter().enumerate().map(deny).collect())
    }

    fn deny_one(&mut self, command: &Command, missing: Option<Right>) -> Expected {
        if let Some(sequence) = self.earlier_denial(command) {
            return Expected::Duplicate(sequence);
        }
        let is_private = self.level >= PRIVATE_DENIALS;
        match self.results_by_key.get(&command.key()) {
            Some((_, sequence, _)) if !is_private => return Expected::IdReused(*sequence),
            Some((first, sequence, by)) if super::is_same_request(first, command) && *by == self.caller => {
                return Expected::Duplicate(*sequence);
            }
            _ => {}
        }
        let mut events = match missing {
            Some(right) => vec![EventBody::Rejected(Rejection::NotAllowed.into()), EventBody::RightMissing(right)],
            None => vec![EventBody::Rejected(Rejection::LinkedChainFailed.into())],
        };
        if is_private {
            let mut body = command.body.without_utc_offsets();
            match &mut body {
                Body::AddToken(token) => token.hash = [0; 32],
                Body::SetAuctionRules(set) => set.seed = 0,
                _ => {}
            }
            let kind = body.tag();
            let attempt = CommandDenied { kind, command: Some(body).filter(|body| body.to_bytes().len() <= 1_024) };
            events.extend(missing.map(|_| EventBody::CommandDenied(Box::new(attempt))));
            self.access.denials.push((command.clone(), self.caller, self.sequence + 1));
            self.sequence += events.len() as u64;
        } else {
            self.store_result(command, events.len());
        }
        Expected::Applied(events)
    }

    fn missing_permission(&self, body: &Body) -> Option<Right> {
        use Over::{Account, Everything, Market, Plant};
        let need = |role, over| self.missing_right(role, over);
        let (trader, planner) = (|over| need(Role::Trader, over), |over| need(Role::Planner, over));
        let operator = |over| need(Role::Operator, over);
        let trades = |account, market| trader(Account(account)).or(trader(Market(market)));
        let plant = |plant: Option<PlantId>| self.missing_for_resource(Role::Planner, plant.map(|id| vec![Plant(id)]));
        let location =
            |id: AccountId| plant(self.plants.iter().find(|it| it.locations.contains(&id)).map(|it| it.plant));
        let work_order =
            |id: WorkOrderId| plant(self.work_orders.iter().find(|it| it.order.id == id).map(|it| it.order.plant));
        let plan = |id: PlanId| plant(self.plans.iter().find(|it| it.plan.id == id).map(|it| it.plan.plant));
        let purchase = |id: PurchaseId| plant(self.purchases.iter().find(|it| it.id == id).map(|it| it.plant));
        let pending = |id: CommandId| {
            let transfer = self.pending.iter().find(|it| it.id == id).map(|it| &it.transfer);
            self.missing_for_resource(Role::Trader, transfer.map(|it| vec![Account(it.debit), Account(it.credit)]))
        };
        match body {
            Body::CreateAsset(_)
            | Body::ClosePeriod(_)
            | Body::MarkClosingEntry(_)
            | Body::CreateMarket(_)
            | Body::DefinePlant(_)
            | Body::AssignSelfTradeGroup(_) => operator(Everything),
            Body::CreateAccount(it) => match it.description.as_ref().and_then(|it| it.name.as_ref()) {
                Some(name) if it.account == AccountId(0) => self.missing_for_name(Role::Operator, name),
                _ => operator(Everything),
            },
            Body::DescribeAccount(it) => {
                let current = self.access.account_names.get(&it.account);
                let new_name = it.description.name.as_ref().filter(|name| current != Some(name));
                operator(Account(it.account)).or(new_name.and_then(|name| self.missing_for_name(Role::Operator, name)))
            }
            Body::Transaction(it) => it.legs.iter().find_map(|leg| match (&leg.debit, self.account_of(&leg.debit)) {
                (AccountRef::Id(id), _) => trader(Account(*id)),
                (AccountRef::Name(_), Some(id)) => self.missing_for_resource(Role::Trader, Some(vec![Account(id)])),
                (AccountRef::Name(name), None) => self.missing_for_name(Role::Trader, name),
            }),
            Body::PostTransaction(it) => self.missing_for_hold(it.transaction, true),
            Body::VoidTransaction(it) => self.missing_for_hold(it.transaction, true),
            Body::IncreaseTransaction(it) => self.missing_for_hold(it.transaction, false),
            Body::ReverseTransaction(it) => self.missing_for_refund(it),
            Body::SetAccountState(it) => operator(Account(it.account)),
            Body::SetAccountAsset(it) => operator(Account(it.account)),
            Body::SetTradingLimits(it) => operator(Account(it.account)),
            Body::SetMarketPhase(it) => operator(Market(it.market)),
            Body::SetPriceBands(it) => operator(Market(it.market)),
            Body::AmendMarket(it) => operator(Market(it.market)),
            Body::CancelMarketOrders(it) => operator(Market(it.market)),
            Body::DelistMarket(it) => operator(Market(it.market)),
            Body::SuspendMarket(it) => operator(Market(it.market)),
            Body::SetReferencePrice(it) => operator(Market(it.market)),
            Body::SetAuctionRules(it) => operator(Market(it.market)),
            Body::EditTradingCalendar(it) => operator(Market(it.market)),
            Body::SetTradingHours(it) => operator(Market(it.market)),
            Body::SetFeeTier(it) => operator(it.market.map_or(Everything, Market)),
            Body::AssignFeeTier(it) => operator(Account(it.account)),
            Body::ReportTrade(it) => self.missing_for_report(it),
            Body::MassQuote(it) => {
                trader(Account(it.account)).or(it.quoted_markets().find_map(|market| trader(Market(market))))
            }
            Body::SetQuoteProtection(it) => trader(Account(it.account)),
            Body::ConfirmTrade(it) => trader(Account(it.account)),
            Body::WithdrawTrade(it) if it.account != AccountId(0) => trader(Account(it.account)),
            Body::WithdrawTrade(it) => self.missing_for_trade(self.reports.get(&it.report).map(|it| it.terms)),
            Body::CancelTrade(it) => self.missing_for_trade(self.find_trade(it.trade).map(|it| it.terms)),
            Body::AmendOrder(it) => trader(Account(it.account)),
            Body::CancelSessionAfter(it) => trader(Account(it.account)),
            Body::Transfer(it) => trader(Account(it.debit)),
            Body::ReverseTransfer(it) => trader(Account(it.transfer.debit)),
            Body::PostPending(it) => pending(it.transfer),
            Body::VoidPending(it) => pending(it.transfer),
            Body::NewOrder(it) => trades(it.account, it.market),
            Body::EnterOrder(it) => trades(it.order.account, it.order.market),
            Body::BuyPurchase(it) => trades(it.order.account, it.order.market).or(purchase(it.purchase)),
            Body::CancelOrder(it) => trader(Account(it.account)),
            Body::MassCancel(it) => trader(Account(it.account)),
            Body::CancelAllAfter(it) => trader(Account(it.account)),
            Body::DefineItem(_) | Body::DefineBom(_) | Body::SetLot(_) => planner(Everything),
            Body::UpdateItem(_) | Body::ReleaseIssuedLot(_) => planner(Everything),
            Body::RevalueStock(it) => planner(Plant(it.plant)),
            Body::CancelMovement(_) | Body::CorrectPrice(_) => unreachable!("{body:?} is not proposed"),
            Body::PlacePricedOrder(it) => planner(Plant(it.order.plant)),
            Body::ReceiveGoods(it) => match &it.receipt {
                Receipt::Stock(it) => location(it.location).or(planner(Account(it.from))),
                Receipt::Purchase(it) => purchase(it.purchase).or(it.receipt.and_then(|it| planner(Account(it.from)))),
            },
            Body::SetCalendar(it) => planner(Plant(it.plant)),
            Body::SetWorkCentre(it) => planner(Plant(it.key.plant)),
            Body::SetStockPolicy(it) => {
                planner(Plant(it.key.plant)).or(it.policy.and_then(|it| it.from).and_then(location))
            }
            Body::CreateWorkOrder(it) => planner(Plant(it.plant)),
            Body::CreatePlan(it) => planner(Plant(it.plant)),
            Body::PlaceCustomerOrder(it) => planner(Plant(it.plant)),
            Body::IssueStock(it) => location(it.location),
            Body::AdjustStock(it) => location(it.location),
            Body::CountStock(it) => location(it.location),
            Body::ScrapStock(it) => location(it.location),
            Body::Disassemble(it) if it.release_reason.is_some() => planner(Everything),
            Body::Disassemble(it) => location(it.location),
            Body::MoveStock(it) => location(it.from).or(location(it.to)),
            Body::ReleaseWorkOrder(it) => work_order(it.work_order),
            Body::SetWorkOrder(it) => work_order(it.work_order),
            Body::IssueMaterials(it) => work_order(it.work_order),
            Body::ReturnMaterials(it) => work_order(it.work_order),
            Body::ReportOperation(it) => work_order(it.work_order),
            Body::CompleteWorkOrder(it) => work_order(it.work_order),
            Body::ReplanWorkOrder(it) => work_order(it.work_order),
            Body::ChangeMaterials(it) => work_order(it.work_order),
            Body::UndoCompletion(it) => work_order(it.work_order),
            Body::SetPlanLines(it) => plan(it.plan),
            Body::FirmPlan(it) => plan(it.plan),
            Body::ClosePlan(it) => plan(it.plan),
            Body::ClosePurchase(it) => purchase(it.purchase),
            Body::LinkPurchase(it) => purchase(it.purchase),
            Body::ConfirmPurchase(it) => purchase(it.purchase),
            Body::ReturnPurchase(it) => purchase(it.purchase),
            Body::AddToken(_) | Body::RemoveToken(_) if self.access.is_own_session(self.caller, body) => None,
            Body::SetRole(_)
            | Body::SuspendPrincipal(_)
            | Body::AddToken(_)
            | Body::RemoveToken(_)
            | Body::SetKeyWindow(_)
            | Body::SetRateLimits(_)
            | Body::SetAccess(_) => need(Role::Administrator, Everything),
            Body::UpdateGatewaySession(it) if it.principal.is_some() => operator(Everything),
            Body::UpdateGatewaySession(_) => {
                let has_role = self.access.grants.iter().any(|(holder, ..)| *holder == self.caller);
                need(Role::Reader, Everything).filter(|_| !has_role || self.access.suspended.contains(&self.caller))
            }
            Body::AddAuditEntry(_) | Body::CarryOverValue(_) => None,
            Body::SetApprovalPolicy(_) | Body::DecideRequest(_) | Body::SignIn(_) => {
                unreachable!("{body:?} is not proposed")
            }
        }
    }

    /// Returns the permission that is missing to grant credit, to force a transaction or to test a balance.
    fn missing_control(&self, body: &Body) -> Option<Right> {
        let controller = |account| self.missing_right(Role::Controller, Over::Account(account));
        let concealed = |right| Right { over: Over::Everything, ..right };
        let credited = match body {
            _ if self.level < 4 => None,
            Body::DefineItem(it) => return self.missing_to_stock(it.asset),
            Body::ReceiveGoods(it) if let Receipt::Stock(it) = &it.receipt => return self.missing_to_stock(it.asset),
            Body::IssueStock(it) => return self.missing_to_stock(it.asset),
            Body::MoveStock(it) => return self.missing_to_stock(it.asset),
            Body::AdjustStock(it) => return self.missing_to_stock(it.asset),
            Body::CountStock(it) => return self.missing_to_stock(it.asset),
            Body::ScrapStock(it) => return self.missing_to_stock(it.asset),
            Body::DescribeAccount(it) => {
                let rank = |kind| [AccountType::Expense, AccountType::Asset].iter().position(|it| Some(*it) == kind);
                (rank(it.description.kind) > rank(self.accounts.get(&it.account)?.kind)).then_some(it.account)
            }
            Body::SetAccountAsset(it) => {
                let [old, new] =
                    [self.balance(it.account, it.asset), self.with_terms(it)].map(|it| (it.credit, it.may_issue));
                let is_guarded = self
                    .accounts
                    .get(&it.account)
                    .is_some_and(|it| it.restricted && it.is_debit_normal() && it.local_to.is_none());
                (old != new || is_guarded && it.allowed && !self.balance(it.account, it.asset).allowed)
                    .then_some(it.account)
            }
            Body::Transaction(it) => {
                let mut forced = it.legs.iter().filter(|_| it.force).flat_map(|leg| [&leg.debit, &leg.credit]);
                let missing = forced.find_map(|account| match (account, self.account_of(account)) {
                    (AccountRef::Name(name), None) => self.missing_for_name(Role::Controller, name),
                    (_, id) => controller(id?).map(concealed),
                });
                return missing.or(it
                    .conditions
                    .iter()
                    .find_map(|it| self.missing_right(Role::Reader, Over::Account(it.account))));
            }
            Body::ReverseTransaction(it) if it.force => {
                let legs = &self.transactions.get(&it.original)?.legs;
                return legs.iter().flat_map(|leg| [leg.debit, leg.credit]).find_map(controller).map(concealed);
            }
            _ => None,
        }?;
        let scopes = self.access.scopes(self.caller, Role::Operator);
        controller(credited)
            .filter(|_| !scopes.contains(&Over::Everything) && !scopes.contains(&Over::Account(credited)))
    }

    /// Returns whether the old grants alone permit a command. Level 3 had no forced postings or conditions.
    fn is_grandfathered(&self, body: &Body) -> bool {
        let mut old = self.clone();
        old.access.grants.clone_from(&self.access.old_grants);
        match body {
            Body::Transaction(_) | Body::ReverseTransaction(_) => false,
            // A new name requires its own permission, which may be a newer one.
            Body::DescribeAccount(it) => old.missing_right(Role::Operator, Over::Account(it.account)).is_none(),
            _ => !old.access.grants.is_empty() && old.missing_permission(body).is_none(),
        }
    }

    fn missing_to_stock(&self, asset: AssetId) -> Option<Right> {
        let kind = self.assets.iter().find(|it| it.asset == asset)?.kind;
        let is_stock =
            [AssetKind::Material, AssetKind::Product].contains(&kind) || self.items.iter().any(|it| it.asset == asset);
        self.missing_right(Role::Operator, Over::Everything).filter(|_| !is_stock)
    }

    /// Returns the prefixes to which an account that the caller opens is local.
    pub(super) fn confining_books(&self, name: &AccountName) -> Option<Vec<AccountName>> {
        self.missing_right(Role::Operator, Over::Everything).filter(|_| self.access.enabled && self.level >= 4)?;
        self.missing_for_name(Role::Controller, name)?;
        let old = Access { grants: self.access.old_grants.clone(), ..self.access.clone() };
        if old.may_by_name(self.caller, Role::Operator, name) {
            return None;
        }
        let mut kept = self.access.prefixes.clone();
        kept.retain(|it| {
            [Role::Operator, Role::Trader].iter().all(|role| self.access.may_by_name(self.caller, *role, it))
        });
        if kept.iter().any(|prefix| name.is_within(prefix)) {
            return Some(kept);
        }
        let covering = self.access.prefixes.iter().filter(|prefix| name.is_within(prefix));
        covering
            .filter(|prefix| self.access.may_by_name(self.caller, Role::Operator, prefix))
            .min()
            .map(|it| vec![it.clone()])
    }

    pub(super) fn may_run_deficit(&self, id: AccountId) -> bool {
        let may = |role, over| self.access.may(self.caller, role, over);
        let keeps_books = self.accounts[&id].local_to.is_some() && may(Role::Operator, Over::Account(id));
        !self.access.enabled
            || keeps_books
            || may(Role::Operator, Over::Everything)
            || may(Role::Controller, Over::Account(id))
    }

    pub(super) fn may_trade(&self, account: AccountId) -> bool {
        !self.access.enabled || self.access.may(self.caller, Role::Trader, Over::Account(account))
    }

    pub(super) fn missing_right(&self, role: Role, over: Over) -> Option<Right> {
        (!self.access.may(self.caller, role, over)).then_some(Right { role, over })
    }

    fn missing_for_name(&self, role: Role, name: &AccountName) -> Option<Right> {
        (!self.access.may_by_name(self.caller, role, name)).then_some(Right { role, over: Over::Everything })
    }

    /// Each leg requires the trader role over its payer or, if `payee_may`, over its payee.
    fn missing_for_hold(&self, id: CommandId, payee_may: bool) -> Option<Right> {
        let Some(legs) = self.transactions.get(&id).map(|it| &it.legs) else {
            return self.missing_for_resource(Role::Trader, None);
        };
        let is_payee = |leg: &Leg| payee_may && self.access.may(self.caller, Role::Trader, Over::Account(leg.credit));
        legs.iter().filter(|leg| !is_payee(leg)).find_map(|leg| self.missing_for_payment(leg.debit, leg.credit))
    }

    /// A refund requires the trader role over each account that pays money back. If no leg refunds anything, it
    /// requires the role over all payees of the original transaction.
    fn missing_for_refund(&self, reverse: &ReverseTransaction) -> Option<Right> {
        let Some(original) = self.transactions.get(&reverse.original) else {
            return self.missing_for_resource(Role::Trader, None);
        };
        let paying: Vec<Leg> = original.legs.iter().filter(|leg| leg.refund(reverse) > 0).copied().collect();
        let legs = if paying.is_empty() { &original.legs } else { &paying };
        legs.iter().find_map(|leg| self.missing_for_payment(leg.credit, leg.debit))
    }

    fn missing_for_payment(&self, payer: AccountId, payee: AccountId) -> Option<Right> {
        self.missing_for_resource(Role::Trader, Some(vec![Over::Account(payer), Over::Account(payee)]))
    }

    /// Returns the permission that is missing for a resource that a command names by id. `scopes` lists the scopes
    /// whose readers can see the resource, starting with its owner, and is `None` if the resource does not exist.
    fn missing_for_resource(&self, role: Role, scopes: Option<Vec<Over>>) -> Option<Right> {
        let concealed = Right { role, over: Over::Everything };
        let Some(scopes) = scopes else {
            let could_own = |scope: &Over| {
                matches!(
                    (role, scope),
                    (_, Over::Everything)
                        | (Role::Trader, Over::Account(_) | Over::Prefix(_))
                        | (Role::Planner, Over::Plant(_))
                )
            };
            let is_allowed =
                self.level < PRIVATE_DENIALS || self.access.scopes(self.caller, role).iter().any(could_own);
            return (!is_allowed).then_some(concealed);
        };
        let is_visible = self.level < PRIVATE_DENIALS
            || scopes.iter().any(|scope| self.access.may(self.caller, Role::Reader, *scope));
        let right = if is_visible { Right { role, over: scopes[0] } } else { concealed };
        (!self.access.may(self.caller, role, scopes[0])).then_some(right)
    }

    pub(super) fn check_access(&self, body: &Body) -> Vec<Rejection> {
        let access = &self.access;
        let unknown = |name| access.id(name).is_none().then_some(Rejection::UnknownPrincipal);
        let mut rejections = Vec::new();
        match body {
            Body::SetRole(set) if set.granted => rejections.extend(self.unknown_scope(set)),
            Body::SetRole(set) => {
                let is_held = access
                    .id(set.principal)
                    .is_some_and(|id| access.grants.contains(&(id, set.role, access.scope_of(set))));
                rejections.extend((!is_held).then_some(Rejection::RoleNotGranted));
            }
            Body::SuspendPrincipal(suspend) => rejections.extend(unknown(suspend.principal)),
            Body::AddToken(token) => {
                rejections.extend(unknown(token.principal));
                rejections.extend(token.expires_at.filter(|at| *at <= self.time).map(|_| Rejection::AlreadyExpired));
                let is_parent = |it: &TokenAdded| {
                    it.name == token.principal && it.parent.is_none() && it.expires_at.is_none_or(|at| at > self.time)
                };
                let is_orphan = token.parent.is_some_and(|parent| !access.token(parent).is_some_and(is_parent));
                rejections.extend(is_orphan.then_some(Rejection::UnknownToken));
            }
            Body::RemoveToken(remove) => {
                rejections.extend(access.token(remove.token).is_none().then_some(Rejection::UnknownToken));
            }
            _ => {}
        }
        let mut after = Access { denials: Vec::new(), ..access.clone() };
        after.change(body);
        rejections.extend(after.is_locked_out().then_some(Rejection::NobodyAdministers));
        rejections
    }

    fn unknown_scope(&self, set: &SetRole) -> Option<Rejection> {
        match set.over {
            Over::Everything | Over::Prefix(_) => None,
            Over::Account(id) => (!self.accounts.contains_key(&id)).then_some(Rejection::UnknownAccount),
            Over::Market(id) => self.market(id).is_none().then_some(Rejection::UnknownMarket),
            Over::Plant(id) => self.plants.iter().all(|plant| plant.plant != id).then_some(Rejection::UnknownPlant),
            Over::SameAs(group) => {
                let is_other =
                    group.0 as usize <= self.access.names.len() && self.access.id(set.principal) != Some(group);
                (!is_other).then_some(Rejection::UnknownPrincipal)
            }
        }
    }

    pub(super) fn apply_access(&mut self, command: &Command) -> Vec<EventBody> {
        self.access.change(&command.body);
        let (mut events, mut ended) = (Vec::new(), Vec::new());
        let event = match &command.body {
            Body::SetRole(set) => {
                let SetRole { principal: name, role, granted, .. } = **set;
                EventBody::RoleSet(Box::new(RoleSet {
                    principal: self.access.id(name).unwrap(),
                    name,
                    role,
                    over: self.access.scope_of(set),
                    granted,
                    prefix: set.prefix.clone(),
                }))
            }
            Body::SuspendPrincipal(suspend) => {
                let (name, suspended) = (suspend.principal, suspend.suspended);
                let principal = self.access.id(name).unwrap();
                let is_own = |order: &Order| suspended && order.entered_by == principal;
                let cancelled = self.cancel_all(is_own, CancelReason::PrincipalSuspended, &mut events);
                ended = self.access.remove_tokens(|it| suspended && it.principal == principal && it.parent.is_some());
                EventBody::PrincipalSuspended(Box::new(PrincipalSuspended {
                    principal,
                    name,
                    suspended,
                    cancelled,
                    left: 0,
                }))
            }
            Body::AddToken(token) => {
                let AddToken { principal: name, expires_at, parent, .. } = **token;
                let principal = self.access.id(name).unwrap();
                let limit = parent.and_then(|parent| self.access.token(parent).unwrap().expires_at);
                let lifetime = parent.map(|_| counterfoil_core::types::Timestamp(self.time.0 + 12 * 3_600_000_000_000));
                let expires_at = [expires_at, limit, lifetime].into_iter().flatten().min();
                let has_expired = |it: &TokenAdded| it.expires_at.is_some_and(|at| at <= self.time);
                ended = self.access.remove_tokens(|it| parent.is_some() && it.parent == parent && has_expired(it));
                if ended.is_empty() && self.level >= 4 {
                    let age = |it: &TokenAdded| it.expires_at.map_or(0, |at| self.time.0.saturating_sub(at.0));
                    ended =
                        self.access.remove_tokens(|it| it.principal == principal && age(it) >= 720 * 3_600_000_000_000);
                    ended.sort_by_key(|it| if let EventBody::TokenRemoved(it) = it { Some(it.token) } else { None });
                }
                let added = TokenAdded { token: command.id, principal, name, expires_at, parent };
                self.access.tokens.push(added.clone());
                EventBody::TokenAdded(Box::new(added))
            }
            Body::RemoveToken(remove) => {
                return self.access.remove_tokens(|it| it.token == remove.token || it.parent == Some(remove.token));
            }
            Body::SetAccess(set) => EventBody::AccessSet(AccessSet { enabled: set.enabled }),
            Body::AddAuditEntry(entry) => EventBody::AuditEntryAdded(entry.clone()),
            other => unreachable!("{other:?} is not an access control command"),
        };
        events.push(event);
        events.extend(ended);
        events
    }
}
