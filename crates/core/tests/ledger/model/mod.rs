//! A reference model of the ledger, written for clarity instead of speed: linear searches, and one rule at a time. It
//! shares only type definitions with the core.
//!
//! The model predicts all valid reasons to reject a command (the core may report any of them), the events of an
//! accepted command, and every balance afterwards.

mod admin;
mod auctions;
mod changes;
mod gone;
mod inventory;
mod lot_terms;
mod lots;
mod master_data;
mod planning;
mod releases;
mod replan;
mod stops;
mod supply;
mod trading;
mod transfers;
mod work_orders;

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    Body, Command, CommandKey, CreateAsset, CreateMarket, DefineBom, DefineItem, DefinePlant, MassCancel, OrderRef,
    PolicyKey, PriceBands, SetCalendar, StockPolicy, Substitute, Supplier, TradingLimits, Transfer, TransferMode,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::production::records::{LotTerms, Purchase, PurchaseTerms};
use counterfoil_core::types::{
    AccountId, AccountState, Amount, AssetId, CancelReason, Code, CommandId, MarketId, OrderId, Phase, PlantId, Price,
    PurchaseId, Quantity, Sequence, Timestamp,
};

use lots::{Lot, Movement};
use planning::OpenPlan;
use work_orders::OpenOrder;

pub use trading::Order;

/// A balance.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Balance {
    pub posted: i128,
    pub reserved: i128,
    pub credit: i128,
    pub allowed: bool,
}

#[derive(Debug, Clone)]
pub struct Account {
    pub state: AccountState,
    pub issuer: bool,
    pub restricted: bool,
}

#[derive(Debug, Clone)]
pub struct Pending {
    pub id: CommandId,
    pub transfer: Transfer,
}

/// The whole state.
#[derive(Debug, Clone, Default)]
pub struct Model {
    /// The feature level.
    pub level: u32,
    pub time: Timestamp,
    pub sequence: u64,
    pub assets: Vec<CreateAsset>,
    pub accounts: BTreeMap<AccountId, Account>,
    pub markets: Vec<(CreateMarket, Phase)>,
    pub balances: BTreeMap<(AccountId, AssetId), Balance>,
    pub pending: Vec<Pending>,
    pub orders: Vec<Order>,
    /// The last trade price of each market.
    pub last_prices: BTreeMap<MarketId, Price>,
    /// The last auction price of each market.
    pub auction_prices: BTreeMap<MarketId, Price>,
    pub bands: BTreeMap<MarketId, PriceBands>,
    pub limits: BTreeMap<(AccountId, AssetId), TradingLimits>,
    /// The end times of auctions started by a price band.
    pub reopenings: BTreeMap<MarketId, Timestamp>,
    /// Scheduled phase changes, by market and time.
    pub schedule: BTreeMap<(MarketId, Timestamp), Phase>,
    /// The expiry time of each account's cancel-all timer.
    pub uncalled: BTreeMap<AccountId, Timestamp>,
    pub ever_pending: BTreeSet<CommandId>,
    /// Settled transfers, each with the amount not yet reversed.
    pub settled: BTreeMap<CommandId, Transfer>,
    pub plants: Vec<DefinePlant>,
    /// Items, in the order in which they were first defined.
    pub items: Vec<DefineItem>,
    pub boms: Vec<DefineBom>,
    pub substitutes: BTreeMap<AssetId, Vec<Substitute>>,
    pub suppliers: BTreeMap<AssetId, Vec<Supplier>>,
    /// Standard costs in millionths, for items whose cost was set at that precision since their last definition.
    pub fine_costs: BTreeMap<AssetId, u64>,
    pub policies: BTreeMap<PolicyKey, StockPolicy>,
    pub calendars: Vec<SetCalendar>,
    pub plans: Vec<OpenPlan>,
    pub purchases: Vec<Purchase>,
    /// The supplier terms of the purchases that have been ordered.
    pub purchase_terms: BTreeMap<PurchaseId, PurchaseTerms>,
    /// The last event that changed an input common to all plans.
    pub planning_changed: u64,
    pub work_orders: Vec<OpenOrder>,
    pub lots: Vec<Lot>,
    /// The terms of each lot.
    pub lot_terms: BTreeMap<(AssetId, Code), LotTerms>,
    /// The balance changes of the next event. `named` has the lots that its command names.
    pub movements: Vec<Movement>,
    /// The stock that the current command has removed from plants so far, by receiver.
    pub taken: BTreeMap<(AssetId, PlantId), BTreeMap<AccountId, i128>>,
    pub named: Vec<(AssetId, Code)>,
    /// The lots being returned from production, each with the event that created it.
    pub coming_back: Vec<(AssetId, Code, u64, i128)>,
    /// Every command that has a result, with the sequence of its first event.
    pub answered: BTreeMap<CommandKey, (Command, u64)>,
}

/// A kind of deadline. Simultaneous deadlines are processed in the order of these variants, then by id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Due {
    Phase(MarketId),
    Auction(MarketId),
    Order(OrderId),
    Pending(CommandId),
    OrdersOf(AccountId),
    Lot(AssetId, Code),
}

/// The model's prediction for one command.
#[derive(Debug, Clone)]
pub enum Expected {
    /// A duplicate of the command at this sequence.
    Duplicate(u64),
    /// Its id belongs to a different command at this sequence.
    Taken(u64),
    /// Rejected for one of these reasons. A rejected release also reports the missing materials.
    Refused(Vec<Rejection>, Option<EventBody>),
    /// Applied, with these events.
    Done(Vec<EventBody>),
}

impl Model {
    /// Advances the clock to `time`. Returns the events of each record that deadlines produce.
    pub fn pass_time(&mut self, time: Timestamp) -> Vec<Vec<EventBody>> {
        self.time = self.time.max(time);
        let mut records = Vec::new();
        while let Some((at, due)) = self.next_due().filter(|(at, _)| *at <= self.time) {
            let mut events = Vec::new();
            match due {
                Due::Phase(market) => {
                    let phase = self.schedule.remove(&(market, at)).expect("the phase change is scheduled");
                    // A schedule can end a halt only by closing the market.
                    let is_halted = self.market(market).is_some_and(|(_, now)| *now == Phase::Halted);
                    let phase = if is_halted && phase != Phase::Closed { Phase::Halted } else { phase };
                    self.change_phase(market, phase, &mut events);
                }
                Due::Auction(market) => self.change_phase(market, Phase::Continuous, &mut events),
                Due::Order(id) => self.cancel(id, CancelReason::Expired, &mut events),
                Due::Pending(id) => events.push(EventBody::PendingExpired(self.end_pending(id))),
                Due::OrdersOf(account) => {
                    self.uncalled.remove(&account);
                    let all = MassCancel { account, market: None, side: None };
                    events = self.mass_cancel(&all, CancelReason::NotCalledAgain);
                }
                Due::Lot(asset, number) => events = self.expire_lot(asset, number),
            }
            self.deliver(&mut events);
            self.sequence += events.len() as u64;
            records.push(events);
            // An auction's trades can trigger stop orders. Each enters in a separate record.
            while let Some(mut events) = self.enter_next_reached() {
                self.deliver(&mut events);
                self.sequence += events.len() as u64;
                records.push(events);
            }
        }
        records
    }

    fn next_due(&self) -> Option<(Timestamp, Due)> {
        let orders = self.orders.iter().filter_map(|order| Some((order.new.expires_at?, Due::Order(order.id))));
        let pending = self.pending.iter().filter_map(|pending| match pending.transfer.mode {
            TransferMode::Pending { expires_at } => Some((expires_at?, Due::Pending(pending.id))),
            TransferMode::Immediate => None,
        });
        let uncalled = self.uncalled.iter().map(|(account, at)| (*at, Due::OrdersOf(*account)));
        let phases = self.schedule.keys().map(|(market, at)| (*at, Due::Phase(*market)));
        let auctions = self.reopenings.iter().map(|(market, at)| (*at, Due::Auction(*market)));
        let last_days = self.lot_terms.iter().filter(|(_, terms)| !terms.expired);
        let lots = last_days.filter_map(|(lot, terms)| Some((terms.expires?.end(), Due::Lot(lot.0, lot.1))));
        orders.chain(pending).chain(uncalled).chain(phases).chain(auctions).chain(lots).min()
    }

    /// Applies one unlinked command or one whole chain.
    pub fn apply(&mut self, commands: &[Command]) -> Vec<Expected> {
        let earlier: Vec<Option<Expected>> = commands.iter().map(|command| self.earlier(command)).collect();
        let mut keys: Vec<_> = commands.iter().map(Command::key).collect();
        keys.sort_unstable();
        keys.dedup();
        if commands.len() == 1 && earlier[0].is_none() {
            return vec![self.apply_fresh(&commands[0])];
        }
        if earlier.iter().any(Option::is_some) || keys.len() < commands.len() {
            return self.refuse_chain(commands, None);
        }
        let before = self.clone();
        let mut answers = Vec::new();
        for (place, command) in commands.iter().enumerate() {
            let answer = self.apply_fresh(command);
            if let Expected::Refused(reasons, _) = answer {
                *self = before;
                return self.refuse_chain(commands, Some((place, reasons)));
            }
            answers.push(answer);
        }
        answers
    }

    fn earlier(&self, command: &Command) -> Option<Expected> {
        let (first, sequence) = self.answered.get(&command.key())?;
        Some(if first == command { Expected::Duplicate(*sequence) } else { Expected::Taken(*sequence) })
    }

    fn refuse_chain(&mut self, commands: &[Command], cause: Option<(usize, Vec<Rejection>)>) -> Vec<Expected> {
        let mut answers = Vec::new();
        for (place, command) in commands.iter().enumerate() {
            answers.push(self.earlier(command).unwrap_or_else(|| {
                let own = cause.as_ref().filter(|(at, _)| *at == place).map(|(_, reasons)| reasons.clone());
                self.answer(command, 1);
                Expected::Refused(own.unwrap_or(vec![Rejection::LinkedChainFailed]), None)
            }));
        }
        answers
    }

    fn answer(&mut self, command: &Command, events: usize) {
        self.answered.insert(command.key(), (command.clone(), self.sequence + 1));
        self.sequence += events as u64;
    }

    fn apply_fresh(&mut self, command: &Command) -> Expected {
        let reasons = self.reasons_to_refuse(command);
        if !reasons.is_empty() {
            let missing = self.missing(&command.body);
            self.answer(command, 1 + missing.iter().len());
            return Expected::Refused(reasons, missing);
        }
        let mut events = self.carry_out(command);
        self.follow_up(&mut events);
        self.deliver(&mut events);
        self.answer(command, events.len());
        Expected::Done(events)
    }

    fn reasons_to_refuse(&self, command: &Command) -> Vec<Rejection> {
        let mut no = Vec::new();
        match &command.body {
            Body::CreateAsset(new) => self.check_asset(new, &mut no),
            Body::CreateAccount(new) => no.extend(self.accounts.get(&new.account).map(|_| Rejection::AccountExists)),
            Body::SetAccountState(set) => self.check_account_state(set, &mut no),
            Body::SetAccountAsset(set) => self.check_account_asset(set, &mut no),
            Body::CreateMarket(new) => self.check_market(new, &mut no),
            Body::SetMarketPhase(set) => {
                no.extend(self.market(set.market).is_none().then_some(Rejection::UnknownMarket))
            }
            Body::SetMarketSchedule(set) => {
                no.extend(self.market(set.market).is_none().then_some(Rejection::UnknownMarket));
                let first = set.changes.first().filter(|change| change.at <= self.time);
                no.extend(first.map(|_| Rejection::AlreadyExpired));
            }
            Body::SetPriceBands(set) => {
                no.extend(self.market(set.market).is_none().then_some(Rejection::UnknownMarket))
            }
            Body::SetTradingLimits(set) => {
                self.check_known(set.account, &mut no);
                no.extend(self.assets.iter().all(|asset| asset.asset != set.asset).then_some(Rejection::UnknownAsset));
            }
            Body::Transfer(transfer) => self.check_transfer(transfer, &mut no),
            Body::ReverseTransfer(reverse) => self.check_reverse(reverse, &mut no),
            Body::PostPending(post) => self.check_post(post, &mut no),
            Body::VoidPending(void) => self.check_pending(void.transfer, &mut no),
            Body::NewOrder(new) => self.check_new_order(new, &mut no),
            Body::EnterOrder(enter) => self.check_enter_order(enter, &mut no),
            Body::BuyPurchase(buy) => {
                self.check_buy(buy, &mut no);
                self.check_new_order(&buy.order, &mut no);
            }
            Body::ReplaceOrder(replace) => self.check_replace(replace, &mut no),
            Body::CancelOrder(cancel) => {
                self.check_known(cancel.account, &mut no);
                no.extend(self.not_open(cancel.account, cancel.order));
            }
            Body::MassCancel(mass) => {
                self.check_known(mass.account, &mut no);
                let unknown = mass.market.is_some_and(|market| self.market(market).is_none());
                no.extend(unknown.then_some(Rejection::UnknownMarket));
            }
            Body::CancelAllAfter(set) => self.check_known(set.account, &mut no),
            Body::DefinePlant(_) | Body::SetCalendar(_) | Body::DefineItem(_) | Body::DefineBom(_) => {
                self.check_definition(&command.body, &mut no);
            }
            Body::ReceiveStock(_)
            | Body::IssueStock(_)
            | Body::AdjustStock(_)
            | Body::CountStock(_)
            | Body::ScrapStock(_)
            | Body::MoveStock(_) => self.check_stock(&command.body, &mut no),
            Body::SetLot(set) => self.check_set_lot(set, &mut no),
            Body::DescribeItem(_) | Body::SetStockPolicy(_) | Body::SetWorkCentre(_) => {
                self.check_master_data(&command.body, &mut no)
            }
            Body::ChangeMaterials(change) => self.check_change(change, &mut no),
            Body::Disassemble(disassemble) => self.check_disassemble(disassemble, &mut no),
            Body::CreateWorkOrder(_)
            | Body::ReleaseWorkOrder(_)
            | Body::SetWorkOrder(_)
            | Body::IssueMaterials(_)
            | Body::ReturnMaterials(_)
            | Body::ReportOperation(_)
            | Body::CompleteWorkOrder(_) => self.check_work(&command.body, &mut no),
            Body::CreatePlan(_)
            | Body::SetPlanLines(_)
            | Body::FirmPlan(_)
            | Body::ClosePlan(_)
            | Body::ReceivePurchase(_)
            | Body::ClosePurchase(_)
            | Body::LinkPurchase(_) => self.check_planning(&command.body, &mut no),
            Body::PlacePurchaseOrder(_) | Body::ConfirmPurchase(_) | Body::ReturnPurchase(_) => {
                self.check_supply(&command.body, &mut no);
            }
            Body::PlaceCustomerOrder(order) => self.check_customer_order(order, &mut no),
            Body::ReplanWorkOrder(replan) => self.check_replan(replan, &mut no),
            Body::UndoCompletion(undo) => self.check_undo(undo, &mut no),
            Body::SetRole(_)
            | Body::SuspendPrincipal(_)
            | Body::AddToken(_)
            | Body::RemoveToken(_)
            | Body::SetAccess(_)
            | Body::AddAuditEntry(_) => unreachable!("access commands are not generated: see crates/core/src/access"),
        }
        no
    }

    fn carry_out(&mut self, command: &Command) -> Vec<EventBody> {
        match &command.body {
            Body::Transfer(transfer) => {
                let event = self.transfer(command.id, transfer);
                self.told(event)
            }
            Body::ReverseTransfer(reverse) => self.reverse(command.id, reverse),
            Body::PostPending(post) => {
                let event = self.post(post);
                self.told(event)
            }
            Body::VoidPending(void) => vec![EventBody::PendingVoided(self.end_pending(void.transfer))],
            Body::NewOrder(new) => self.enter(command.id, new, None),
            Body::EnterOrder(enter) => self.enter_with_terms(command.id, enter),
            Body::BuyPurchase(buy) => self.enter(command.id, &buy.order, Some(buy.purchase)),
            Body::ReplaceOrder(replace) => self.replace(replace),
            Body::CancelOrder(cancel) => {
                let mut events = Vec::new();
                let id = self.find_order(cancel.account, cancel.order).expect("checked").id;
                self.cancel(id, CancelReason::Requested, &mut events);
                events
            }
            Body::MassCancel(mass) => self.mass_cancel(mass, CancelReason::MassCancel),
            Body::CancelAllAfter(set) => vec![self.cancel_all_after(set)],
            Body::DefinePlant(_) | Body::SetCalendar(_) | Body::DefineItem(_) | Body::DefineBom(_) => {
                vec![self.define(&command.body)]
            }
            Body::ReceiveStock(_)
            | Body::IssueStock(_)
            | Body::AdjustStock(_)
            | Body::CountStock(_)
            | Body::ScrapStock(_)
            | Body::MoveStock(_) => {
                let mut events = Vec::new();
                self.give_up(&command.body, &mut events);
                let event = self.move_stock(&command.body);
                self.tell(&mut events, event);
                events
            }
            Body::SetLot(set) => self.set_lot(set),
            Body::DescribeItem(_) | Body::SetStockPolicy(_) | Body::SetWorkCentre(_) => {
                vec![self.set_master_data(&command.body)]
            }
            Body::ChangeMaterials(change) => vec![self.change_materials(change)],
            Body::Disassemble(disassemble) => self.disassemble(disassemble),
            Body::ReleaseWorkOrder(release) => self.release(release),
            Body::CreateWorkOrder(_)
            | Body::SetWorkOrder(_)
            | Body::IssueMaterials(_)
            | Body::ReturnMaterials(_)
            | Body::ReportOperation(_)
            | Body::CompleteWorkOrder(_) => {
                let event = self.work(command.id, &command.body);
                self.told(event)
            }
            Body::CreatePlan(_)
            | Body::SetPlanLines(_)
            | Body::FirmPlan(_)
            | Body::ClosePlan(_)
            | Body::ReceivePurchase(_)
            | Body::ClosePurchase(_)
            | Body::LinkPurchase(_) => self.plan(command.id, &command.body),
            Body::PlacePurchaseOrder(_) | Body::ConfirmPurchase(_) | Body::ReturnPurchase(_) => {
                self.supply(&command.body)
            }
            Body::PlaceCustomerOrder(order) => vec![self.place_customer_order(order)],
            Body::ReplanWorkOrder(replan) => self.replan(replan),
            Body::UndoCompletion(undo) => {
                let event = self.undo(undo);
                self.told(event)
            }
            _ => self.carry_out_admin(command),
        }
    }

    /// Returns a command's single event, followed by the lots that it moved.
    fn told(&mut self, event: EventBody) -> Vec<EventBody> {
        let mut events = Vec::new();
        self.tell(&mut events, event);
        events
    }

    /// Returns a market and its phase.
    pub fn market(&self, id: MarketId) -> Option<&(CreateMarket, Phase)> {
        self.markets.iter().find(|(market, _)| market.market == id)
    }

    fn scale(&self, id: AssetId) -> u8 {
        self.assets.iter().find(|asset| asset.asset == id).expect("a market's assets exist").scale
    }

    fn balance(&self, account: AccountId, asset: AssetId) -> Balance {
        self.balances.get(&(account, asset)).copied().unwrap_or_default()
    }

    fn change(&mut self, account: AccountId, asset: AssetId, posted: i128, reserved: i128) {
        let balance = self.balances.entry((account, asset)).or_default();
        if posted != 0 {
            self.movements.push(Movement { account, asset, amount: posted, before: balance.posted });
        }
        balance.posted += posted;
        balance.reserved += reserved;
    }

    fn check_known(&self, account: AccountId, no: &mut Vec<Rejection>) {
        no.extend((!self.accounts.contains_key(&account)).then_some(Rejection::UnknownAccount));
    }

    fn check_active(&self, account: AccountId, no: &mut Vec<Rejection>) {
        no.extend(match self.accounts.get(&account).map(|account| account.state) {
            None => Some(Rejection::UnknownAccount),
            Some(AccountState::Frozen) => Some(Rejection::AccountFrozen),
            Some(AccountState::Closed) => Some(Rejection::AccountClosed),
            Some(AccountState::Active) => None,
        });
    }

    fn check_allowed(&self, account: AccountId, asset: AssetId, no: &mut Vec<Rejection>) {
        let restricted = self.accounts.get(&account).is_some_and(|account| account.restricted);
        if restricted && !self.balance(account, asset).allowed {
            no.push(Rejection::AssetNotAllowed);
        }
    }

    /// Rejects spending more than the available balance plus credit. An issuer has no limit.
    fn check_spend(&self, account: AccountId, asset: AssetId, amount: i128, no: &mut Vec<Rejection>) {
        let issuer = self.accounts.get(&account).is_some_and(|account| account.issuer);
        let balance = self.balance(account, asset);
        if !issuer && balance.posted - balance.reserved + balance.credit < amount {
            no.push(Rejection::InsufficientAvailable);
        }
        // Credit cannot be used while the account holds blocked stock.
        let blocked = self.blocked(account, asset);
        if blocked > 0 && amount > 0 && self.unheld(account, asset) < amount {
            no.push(Rejection::InsufficientAvailable);
        }
    }
}
