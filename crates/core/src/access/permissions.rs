//! What a command needs: the one table that says it.

use crate::command::{Body, BuyPurchase, IssueStock, MoveStock, NewOrder, ReceivePurchase, ReceiveStock, Transfer};
use crate::event::Right;
use crate::ledger::Ledger;
use crate::types::{AccountId, CommandId, MarketId, Over, PlanId, PlantId, PrincipalId, PurchaseId, Role, WorkOrderId};

/// Rights of which a command needs all. What there is not needs none: the command is refused for that.
type Needed = [Option<Right>; 3];

const fn over(role: Role, over: Over) -> Option<Right> {
    Some(Right { role, over })
}

const fn trader(account: AccountId) -> Option<Right> {
    over(Role::Trader, Over::Account(account))
}

const fn planner(plant: PlantId) -> Option<Right> {
    over(Role::Planner, Over::Plant(plant))
}

const fn operator(of: Over) -> Needed {
    [over(Role::Operator, of), None, None]
}

impl Ledger {
    /// The first right that a caller lacks for a command; `None` when it may give it.
    pub(crate) fn lacking(&self, by: PrincipalId, body: &Body) -> Option<Right> {
        let caller = self.access.principal(by);
        let may = |right: &Right| caller.is_some_and(|it| it.may(*right, |id| self.access.principal(id)));
        let mut needed = self.needed(body).into_iter().flatten();
        let first = needed.next()?;
        std::iter::once(first).chain(needed).find(|right| !may(right))
    }

    fn needed(&self, body: &Body) -> Needed {
        let one = |right| [right, None, None];
        match body {
            Body::CreateAsset(_) | Body::CreateAccount(_) | Body::CreateMarket(_) | Body::DefinePlant(_) => {
                operator(Over::Everything)
            }
            Body::SetAccountState(it) => operator(Over::Account(it.account)),
            Body::SetAccountAsset(it) => operator(Over::Account(it.account)),
            Body::SetMarketPhase(it) => operator(Over::Market(it.market)),
            Body::SetMarketSchedule(it) => operator(Over::Market(it.market)),
            Body::SetPriceBands(it) => operator(Over::Market(it.market)),
            Body::SetTradingLimits(it) => operator(Over::Account(it.account)),
            Body::Transfer(Transfer { debit, .. }) => one(trader(*debit)),
            Body::ReverseTransfer(it) => one(trader(it.transfer.debit)),
            Body::PostPending(it) => one(self.debtor(it.transfer).and_then(trader)),
            Body::VoidPending(it) => one(self.debtor(it.transfer).and_then(trader)),
            Body::NewOrder(NewOrder { account, market, .. }) => [trader(*account), trades(*market), None],
            Body::EnterOrder(enter) => [trader(enter.order.account), trades(enter.order.market), None],
            Body::BuyPurchase(BuyPurchase { purchase, order: NewOrder { account, market, .. } }) => {
                [trader(*account), trades(*market), self.buyer(*purchase)]
            }
            // What was entered can be changed and ended, also when the market's right was withdrawn since.
            Body::ReplaceOrder(it) => one(trader(it.account)),
            Body::CancelOrder(it) => one(trader(it.account)),
            Body::MassCancel(it) => one(trader(it.account)),
            Body::CancelAllAfter(it) => one(trader(it.account)),
            Body::SetCalendar(it) => one(planner(it.plant)),
            Body::SetWorkCentre(it) => one(planner(it.key.plant)),
            // A transfer becomes demand of the plant that gives.
            Body::SetStockPolicy(it) => {
                [planner(it.key.plant), it.policy.and_then(|policy| self.keeper(policy.from?)), None]
            }
            // Items, their lots and bills of materials are common to all plants.
            Body::DefineItem(_) | Body::DescribeItem(_) | Body::DefineBom(_) | Body::SetLot(_) => {
                one(over(Role::Planner, Over::Everything))
            }
            Body::ReceiveStock(ReceiveStock { location, from, .. }) => [self.keeper(*location), supplier(*from), None],
            Body::IssueStock(IssueStock { location, .. }) => one(self.keeper(*location)),
            Body::AdjustStock(it) => one(self.keeper(it.location)),
            Body::CountStock(it) => one(self.keeper(it.location)),
            Body::ScrapStock(it) => one(self.keeper(it.location)),
            Body::Disassemble(it) => one(self.keeper(it.location)),
            Body::MoveStock(MoveStock { from, to, .. }) => [self.keeper(*from), self.keeper(*to), None],
            Body::CreateWorkOrder(it) => one(planner(it.plant)),
            Body::ReleaseWorkOrder(it) => one(self.maker(it.work_order)),
            Body::SetWorkOrder(it) => one(self.maker(it.work_order)),
            Body::IssueMaterials(it) => one(self.maker(it.work_order)),
            Body::ReturnMaterials(it) => one(self.maker(it.work_order)),
            Body::ReportOperation(it) => one(self.maker(it.work_order)),
            Body::CompleteWorkOrder(it) => one(self.maker(it.work_order)),
            Body::CreatePlan(it) => one(planner(it.plant)),
            Body::SetPlanLines(it) => one(self.planner_of(it.plan)),
            Body::FirmPlan(it) => one(self.planner_of(it.plan)),
            Body::ClosePlan(it) => one(self.planner_of(it.plan)),
            Body::ReceivePurchase(ReceivePurchase { purchase, receipt, .. }) => {
                [self.buyer(*purchase), receipt.and_then(|receipt| supplier(receipt.from)), None]
            }
            Body::ClosePurchase(it) => one(self.buyer(it.purchase)),
            Body::LinkPurchase(it) => one(self.buyer(it.purchase)),
            Body::PlacePurchaseOrder(it) => one(planner(it.plant)),
            Body::PlaceCustomerOrder(it) => one(planner(it.plant)),
            Body::ConfirmPurchase(it) => one(self.buyer(it.purchase)),
            Body::ReturnPurchase(it) => one(self.buyer(it.purchase)),
            Body::ReplanWorkOrder(it) => one(self.maker(it.work_order)),
            Body::ChangeMaterials(it) => one(self.maker(it.work_order)),
            Body::UndoCompletion(it) => one(self.maker(it.work_order)),
            Body::SetRole(_)
            | Body::SuspendPrincipal(_)
            | Body::AddToken(_)
            | Body::RemoveToken(_)
            | Body::SetAccess(_) => one(over(Role::Administrator, Over::Everything)),
            // Whether it comes from a node is asked before it gets into the log.
            Body::AddAuditEntry(_) => one(None),
        }
    }

    fn debtor(&self, transfer: CommandId) -> Option<AccountId> {
        self.pending(transfer).map(|pending| pending.debit)
    }

    /// Over the plant that has this location.
    fn keeper(&self, location: AccountId) -> Option<Right> {
        self.plant_of(location).ok().and_then(|plant| planner(plant.id))
    }

    fn maker(&self, order: WorkOrderId) -> Option<Right> {
        self.plant_of_order(order).and_then(planner)
    }

    fn planner_of(&self, plan: PlanId) -> Option<Right> {
        self.plan(plan).and_then(|plan| planner(plan.plant))
    }

    fn buyer(&self, purchase: PurchaseId) -> Option<Right> {
        self.purchase(purchase).and_then(|purchase| planner(purchase.plant))
    }
}

/// To enter orders in a market, besides the right over the account that they are for.
const fn trades(market: MarketId) -> Option<Right> {
    over(Role::Trader, Over::Market(market))
}

/// Goods come out of an account, and could be anybody's, or money: so a planner needs the role over suppliers, too.
const fn supplier(account: AccountId) -> Option<Right> {
    over(Role::Planner, Over::Account(account))
}
