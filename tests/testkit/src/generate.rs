//! Generates commands that are likely to conflict: few accounts, close prices, repeated ids and unknown ids.

mod access;
mod accounting;
mod calendar;
mod documents;
mod gateway;
mod inventory;
mod master_data;
mod planning;
mod production;
mod quotes;
mod resolution;
mod venue;

use std::collections::BTreeMap;

use counterfoil_core::command::{
    Body, CancelAllAfter, CancelOrder, Command, CreateAccount, CreateAsset, CreateMarket, EnterOrder, MassCancel,
    NewOrder, OrderRef, OrderTerm, PhaseChange, PostPending, PriceBands, Pricing, ReplaceOrder, ReverseTransfer,
    SetAccountAsset, SetAccountState, SetMarketPhase, SetMarketSchedule, SetPriceBands, SetTradingLimits,
    TradingLimits, Transfer, TransferMode, VoidPending,
};
use counterfoil_core::types::{
    AccountId, AccountState, Amount, AssetId, AssetKind, Code, CommandId, FeeRate, MarketId, OrderId, Phase, Price,
    Quantity, SelfTradePrevention, Side, TimeInForce, Timestamp,
};

use crate::fold::Fold;
use crate::swarm::{AAPL, BANK, BTC, FIRST_TRADER, HOUSE, Kind, RESTRICTED, Swarm, USD};
use counterfoil_rng::Rng;

pub use access::SentProposal;

/// A generator of proposals for one sequence.
#[derive(Debug)]
pub struct Generator {
    /// The configuration of the sequence.
    pub swarm: Swarm,
    /// The time of the last proposal.
    pub now: Timestamp,
    /// Every command that was generated.
    pub sent: Vec<Command>,
    /// Whether commands may carry a request hash or an anonymous lease. Only a leader can send such commands.
    pub acts_as_leader: bool,
    next_id: u128,
    /// The current tick and lot size of each market, which an amendment may have changed.
    sizes: BTreeMap<MarketId, (Price, Quantity)>,
}

/// Values near the limits of the integer types, or whose products are near those limits.
const EXTREMES: [u64; 8] = [1, 1 << 20, 1 << 31, 1 << 32, (1 << 43) - 1, 1 << 62, i64::MAX as u64, u64::MAX];

/// One second and one day, in nanoseconds.
const SECOND: u64 = 1_000_000_000;
const DAY: u64 = 86_400 * SECOND;

impl Generator {
    /// Creates the generator for `seed`.
    pub fn new(seed: u64) -> Self {
        Self::with(Swarm::new(seed))
    }

    /// Creates a generator with this configuration.
    pub fn with(swarm: Swarm) -> Self {
        Self {
            swarm,
            now: Timestamp(1_000),
            sent: Vec::new(),
            acts_as_leader: false,
            next_id: 1,
            sizes: BTreeMap::new(),
        }
    }

    /// Returns the setup commands.
    pub fn preamble(&mut self) -> Vec<Command> {
        self.swarm.preamble().into_iter().map(|body| self.command(body)).collect()
    }

    /// Returns the time and the commands of the next proposal.
    pub fn proposal(&mut self, rng: &mut Rng, fold: &Fold) -> (Timestamp, Vec<Command>) {
        if rng.chance(20) {
            self.now.0 += rng.below(6);
        }
        if rng.below(200) == 0 {
            // Jump far enough to expire one-second cancel-all timers, and sometimes lots.
            self.now.0 += if rng.chance(50) { DAY } else { SECOND };
        }
        self.follow_markets(fold);
        let mut commands = Vec::new();
        for _ in 0..rng.between(1, self.swarm.batch_max) {
            self.push(rng, fold, &mut commands);
        }
        // A leader's clock may lag behind its predecessor's. The ledger's time must not go backwards.
        let lag = if rng.chance(3) { rng.below(5) } else { 0 };
        (Timestamp(self.now.0 - lag), commands)
    }

    /// Creates a command with the next unused id.
    pub fn command(&mut self, body: Body) -> Command {
        let command = Command { id: CommandId(self.next_id), linked: false, body, annotations: None };
        self.next_id += 1;
        self.sent.push(command.clone());
        command
    }

    fn push(&mut self, rng: &mut Rng, fold: &Fold, commands: &mut Vec<Command>) {
        if let Some(body) = self.reopen_market(rng, fold) {
            return commands.push(self.command(body));
        }
        let body = match self.swarm.kind(rng) {
            Kind::Limit => sometimes_for_one_auction(self.limit(rng), rng, fold),
            Kind::MarketToPrice => sometimes_for_one_auction(self.market_to_price(rng), rng, fold),
            Kind::Stop => self.stop(rng),
            Kind::Iceberg => self.iceberg(rng),
            // The generator's clock normally advances by nanoseconds, so this timer rarely expires unless the clock
            // jumps.
            Kind::CancelAllAfter => {
                let seconds = if rng.chance(80) { 1 } else { 0 };
                Body::CancelAllAfter(CancelAllAfter { account: self.account(rng), seconds })
            }
            Kind::MarketForBudget => self.market_for_budget(rng),
            Kind::Replace => self.replace(rng, fold),
            Kind::Cancel => self.cancel(rng, fold),
            Kind::MassCancel => self.mass_cancel(rng),
            Kind::Transfer => self.transfer(rng, TransferMode::Immediate),
            Kind::Pending => {
                let mode = self.pending(rng);
                self.transfer(rng, mode)
            }
            Kind::Post => self.post(rng, fold),
            Kind::Void => Body::VoidPending(VoidPending { transfer: self.pending_id(rng, fold) }),
            Kind::Reverse => self.reverse(rng),
            Kind::AccountState => self.account_state(rng),
            Kind::AccountAsset => self.account_asset(rng),
            Kind::Phase => self.phase(rng),
            Kind::Schedule => self.schedule(rng),
            Kind::Bands => self.bands(rng),
            Kind::Limits => self.limits(rng),
            Kind::Create => sometimes_without_id(self.create(rng, fold), rng, fold),
            Kind::Define => sometimes_without_id(self.define(rng), rng, fold),
            Kind::MasterData => self.vary_inventory(self.master_data(rng, fold), rng, fold),
            Kind::Stock => self.vary_inventory(self.stock(rng, fold), rng, fold),
            Kind::NewWorkOrder => self.new_work_order(rng),
            Kind::Release => self.release(rng, fold),
            Kind::SetWorkOrder => self.name_documents(self.set_work_order(rng, fold), rng, fold),
            Kind::IssueMaterials => self.issue_materials(rng, fold),
            Kind::ReturnMaterials => self.vary_inventory(self.return_materials(rng, fold), rng, fold),
            Kind::ReportOperation => self.report_operation(rng, fold),
            Kind::Complete => self.name_documents(self.complete(rng, fold), rng, fold),
            Kind::Planning => self.vary_inventory(self.planning(rng, fold), rng, fold),
            Kind::CustomerOrder => self.customer_order(rng),
            Kind::Accounting(kind) => self.accounting(kind, rng, fold),
            Kind::Venue(kind) => self.venue(kind, rng, fold),
            Kind::Tick => {
                self.now.0 += rng.below(12);
                return;
            }
            Kind::Chain => return self.chain(rng, fold, commands),
            Kind::Resend => return commands.push(self.with_request_hash(rng.pick(&self.sent).clone(), fold)),
            Kind::ReuseId => {
                let id = rng.pick(&self.sent).id;
                let body = if rng.chance(50) { self.limit(rng) } else { self.transfer(rng, TransferMode::Immediate) };
                return commands.push(self.with_request_hash(Command::new(id, body), fold));
            }
        };
        let body = self.with_venue_terms(rng, fold, body);
        let command = self.annotated_command(rng, fold, body);
        commands.push(self.with_request_hash(command, fold));
    }

    fn chain(&mut self, rng: &mut Rng, fold: &Fold, commands: &mut Vec<Command>) {
        let length = rng.between(2, 4);
        let start = commands.len();
        for _ in 0..length {
            let body = match rng.below(6) {
                0 => self.post(rng, fold),
                1 => Body::VoidPending(VoidPending { transfer: self.pending_id(rng, fold) }),
                3 if rng.chance(50) => self.reverse(rng),
                2 => {
                    let mode = self.pending(rng);
                    self.transfer(rng, mode)
                }
                _ => self.transfer(rng, TransferMode::Immediate),
            };
            let mut command = self.annotated_command(rng, fold, body);
            command.linked = true;
            commands.push(command);
        }
        commands.last_mut().expect("a chain has members").linked = false;
        // A retried chain must return its original results. Sometimes the retry omits the last command.
        if rng.chance(20) {
            let again: Vec<_> = commands[start..].to_vec();
            let keep = if rng.chance(50) { again.len() } else { again.len() - 1 };
            commands.extend(again.into_iter().take(keep));
            commands.last_mut().expect("a chain has members").linked = false;
        }
        let from = self.sent.len() - length as usize;
        self.sent.truncate(from);
    }

    /// Reverses all or half of a recent transfer, whatever its outcome, usually in the correct direction.
    fn reverse(&self, rng: &mut Rng) -> Body {
        let transfers = self.sent.iter().rev().filter_map(|command| match &command.body {
            Body::Transfer(transfer) => Some((command.id, transfer)),
            Body::ReverseTransfer(reverse) => Some((command.id, &reverse.transfer)),
            _ => None,
        });
        let (original, there) = *rng.pick(&transfers.take(6).collect::<Vec<_>>());
        let amount = Amount((there.amount.0 >> rng.below(2)).max(1));
        let credit = if rng.chance(5) { self.account(rng) } else { there.debit };
        let transfer = Transfer { debit: there.credit, credit, amount, mode: TransferMode::Immediate, ..*there };
        Body::ReverseTransfer(Box::new(ReverseTransfer { original, transfer }))
    }

    fn account(&self, rng: &mut Rng) -> AccountId {
        match rng.below(100) {
            at if at < self.swarm.typos => AccountId(99),
            at if at < 10 => *rng.pick(&[HOUSE, BANK, RESTRICTED]),
            _ => AccountId(FIRST_TRADER + rng.below(self.swarm.traders)),
        }
    }

    fn asset(&self, rng: &mut Rng) -> AssetId {
        if rng.chance(self.swarm.typos) { AssetId(99) } else { *rng.pick(&[USD, AAPL, BTC]) }
    }

    fn market(&self, rng: &mut Rng) -> CreateMarket {
        let mut market = rng.pick(&self.swarm.markets).clone();
        if rng.chance(self.swarm.typos) {
            market.market = MarketId(99);
        }
        market
    }

    fn price(&self, rng: &mut Rng, market: &CreateMarket) -> Price {
        if self.swarm.huge && rng.chance(30) {
            let price = *rng.pick(&EXTREMES);
            return Price((price - price % market.tick.0).max(market.tick.0));
        }
        let ticks = self.swarm.price_low + rng.below(self.swarm.price_span);
        let tick = self.sizes.get(&market.market).map_or(market.tick, |sizes| sizes.0);
        Price((ticks * market.tick.0).next_multiple_of(tick.0) + u64::from(rng.chance(self.swarm.typos)))
    }

    fn quantity(&self, rng: &mut Rng, market: &CreateMarket) -> Quantity {
        if self.swarm.huge && rng.chance(30) {
            let quantity = *rng.pick(&EXTREMES);
            return Quantity((quantity - quantity % market.lot.0).max(market.lot.0));
        }
        let lots = if rng.chance(self.swarm.typos) { 100 } else { rng.between(1, self.swarm.lots_max) };
        let lot = self.sizes.get(&market.market).map_or(market.lot, |sizes| sizes.1);
        Quantity((lots * market.lot.0).next_multiple_of(lot.0) + u64::from(rng.chance(self.swarm.typos)))
    }

    fn amount(&self, rng: &mut Rng) -> Amount {
        if self.swarm.huge && rng.chance(50) {
            return Amount((*rng.pick(&EXTREMES)).min(i64::MAX as u64) as i64);
        }
        Amount(*rng.pick(&[1, 5, 40, 250, self.swarm.wealth]) - rng.below(2) as i64).max(Amount(1))
    }

    fn deadline(&self, rng: &mut Rng) -> Timestamp {
        if rng.chance(5) { self.now } else { Timestamp(self.now.0 + rng.between(1, 15)) }
    }

    fn order(&self, rng: &mut Rng, pricing: impl FnOnce(&mut Rng, &CreateMarket) -> Pricing) -> NewOrder {
        let market = self.market(rng);
        let (account, side) = (self.account(rng), *rng.pick(&[Side::Buy, Side::Sell]));
        let order = NewOrder::limit(account, market.market, side, self.quantity(rng, &market), Price(0));
        NewOrder {
            pricing: pricing(rng, &market),
            time_in_force: *rng.pick(&[TimeInForce::ImmediateOrCancel, TimeInForce::FillOrKill]),
            self_trade_prevention: *rng.pick(SelfTradePrevention::ALL),
            ..order
        }
    }

    fn limit(&self, rng: &mut Rng) -> Body {
        let mut order = self.order(rng, |rng, market| Pricing::Limit(self.price(rng, market)));
        match rng.below(20) {
            0..11 => order.time_in_force = TimeInForce::GoodTillCancel,
            11 => order.time_in_force = TimeInForce::Day,
            12 => order.time_in_force = TimeInForce::GoodForAuction,
            13..17 => {
                order.time_in_force = TimeInForce::GoodTillDate;
                order.expires_at = Some(self.deadline(rng));
            }
            _ => return Body::NewOrder(order),
        }
        order.post_only = rng.chance(15);
        Body::NewOrder(order)
    }

    fn market_to_price(&self, rng: &mut Rng) -> Body {
        let mut order = self.order(rng, |rng, market| Pricing::MarketToPrice(self.price(rng, market)));
        if rng.chance(20) {
            order.time_in_force = TimeInForce::GoodForAuction;
        }
        Body::NewOrder(order)
    }

    /// Returns a stop order, usually above the market for a buy and below it for a sell.
    fn stop(&self, rng: &mut Rng) -> Body {
        let mut order = self.order(rng, |rng, market| {
            let price = self.price(rng, market);
            if rng.chance(50) { Pricing::Limit(price) } else { Pricing::MarketToPrice(price) }
        });
        if rng.chance(70) {
            order.time_in_force = TimeInForce::GoodTillCancel;
        } else if rng.chance(30) {
            order.time_in_force = TimeInForce::GoodTillDate;
            order.expires_at = Some(self.deadline(rng));
        }
        let market = self.market_of(rng, &order);
        let mut terms = vec![OrderTerm::Stop(self.price(rng, &market))];
        terms.extend(rng.chance(20).then(|| Self::display(rng, &market, &order)));
        if rng.chance(40) {
            terms.remove(0);
            terms.push(OrderTerm::Trail(Price(
                market.tick.0 * rng.between(1, 4) + u64::from(rng.chance(self.swarm.typos)),
            )));
        }
        let stays = matches!(order.time_in_force, TimeInForce::GoodTillCancel | TimeInForce::GoodTillDate);
        if stays && rng.chance(40) {
            let leg = std::mem::replace(&mut order.pricing, Pricing::Limit(self.price(rng, &market)));
            terms.push(OrderTerm::StopLeg(leg));
        }
        Body::EnterOrder(Box::new(EnterOrder { order, terms }))
    }

    /// Returns an iceberg order, large enough that other orders match more than one slice.
    fn iceberg(&self, rng: &mut Rng) -> Body {
        let Body::NewOrder(mut order) = self.limit(rng) else { unreachable!("`limit` returns a new order") };
        if !self.swarm.huge {
            order.quantity.0 *= 3;
        }
        let market = self.market_of(rng, &order);
        let terms = vec![Self::display(rng, &market, &order)];
        Body::EnterOrder(Box::new(EnterOrder { order, terms }))
    }

    fn market_of(&self, rng: &mut Rng, order: &NewOrder) -> CreateMarket {
        self.swarm.market(order.market).unwrap_or_else(|| self.market(rng))
    }

    /// Returns a display quantity of a few lots. Occasionally it is too small or not a multiple of the lot size.
    fn display(rng: &mut Rng, market: &CreateMarket, order: &NewOrder) -> OrderTerm {
        let (lot, lots) = (market.lot.0, order.quantity.0 / market.lot.0);
        let quantity = if rng.chance(3) { lot + 1 } else { lot * rng.between(1 + lots / 90, 2 + lots / 3) };
        OrderTerm::Display(Quantity(quantity))
    }

    fn market_for_budget(&self, rng: &mut Rng) -> Body {
        let mut order = self.order(rng, |rng, market| Pricing::MarketForBudget(self.budget(rng, market)));
        order.side = Side::Buy;
        if !self.swarm.huge {
            order.quantity.0 *= 4;
        }
        Body::NewOrder(order)
    }

    /// Returns a random amount or the cost of a few lots, so that a budget often buys several lots but not the whole
    /// order.
    fn budget(&self, rng: &mut Rng, market: &CreateMarket) -> Amount {
        if self.swarm.huge || rng.chance(40) {
            return self.amount(rng);
        }
        let unit = if market.base == BTC { 1_000 } else { 1 };
        let lots = rng.between(1, self.swarm.lots_max.div_ceil(2));
        Amount((self.price(rng, market).0 * market.lot.0 * lots / unit + rng.below(3)).max(1) as i64)
    }

    /// Picks an order to refer to, usually an open one together with its real owner.
    fn target(&self, rng: &mut Rng, fold: &Fold) -> (AccountId, OrderRef, u64) {
        let open: Vec<OrderId> = fold.open.iter().copied().collect();
        let all: Vec<OrderId> = fold.orders.keys().copied().collect();
        let id = match (open.is_empty(), all.is_empty(), rng.below(10)) {
            (_, true, _) | (_, _, 0) => return (self.account(rng), OrderRef::OrderId(OrderId(7)), 10),
            (true, _, _) | (_, _, 1) => *rng.pick(&all),
            _ => *rng.pick(&open),
        };
        let order = &fold.orders[&id];
        let account = if rng.chance(4) { self.account(rng) } else { order.account };
        let name = if rng.chance(50) { OrderRef::OrderId(id) } else { OrderRef::ClientOrderId(order.id) };
        (account, name, order.quantity)
    }

    fn replace(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let (account, order, quantity) = self.target(rng, fold);
        let market = match order {
            OrderRef::OrderId(id) => fold.orders.get(&id).map(|order| order.market),
            OrderRef::ClientOrderId(_) => None,
        };
        let market = market.and_then(|id| self.swarm.market(id)).unwrap_or_else(|| self.market(rng));
        let quantity = match rng.below(4) {
            0 => Quantity(quantity),
            1 => Quantity(quantity.saturating_sub(market.lot.0).max(market.lot.0)),
            _ => self.quantity(rng, &market),
        };
        let price = rng.chance(50).then(|| self.price(rng, &market));
        Body::from(ReplaceOrder { account, order, quantity, price })
    }

    fn cancel(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let (account, order, _) = self.target(rng, fold);
        Body::CancelOrder(CancelOrder { account, order })
    }

    fn mass_cancel(&self, rng: &mut Rng) -> Body {
        let market = rng.chance(50).then(|| self.market(rng).market);
        let side = rng.chance(50).then(|| *rng.pick(&[Side::Buy, Side::Sell]));
        Body::MassCancel(MassCancel { account: self.account(rng), market, side })
    }

    fn transfer(&self, rng: &mut Rng, mode: TransferMode) -> Body {
        let debit = if rng.chance(25) { *rng.pick(&[BANK, HOUSE]) } else { self.account(rng) };
        Body::Transfer(Transfer {
            debit,
            credit: self.account(rng),
            asset: self.asset(rng),
            amount: self.amount(rng),
            mode,
            user_data: u128::from(rng.next()),
            code: rng.below(3) as u32,
        })
    }

    fn pending(&self, rng: &mut Rng) -> TransferMode {
        TransferMode::Pending { expires_at: rng.chance(60).then(|| self.deadline(rng)) }
    }

    fn pending_id(&self, rng: &mut Rng, fold: &Fold) -> CommandId {
        let pending: Vec<CommandId> = fold.pending.keys().copied().collect();
        match (pending.is_empty(), rng.below(8)) {
            (_, 0) | (true, _) => rng.pick(&self.sent).id,
            _ => *rng.pick(&pending),
        }
    }

    fn post(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let amount = rng.chance(60).then(|| self.amount(rng));
        Body::PostPending(PostPending { transfer: self.pending_id(rng, fold), amount })
    }

    fn account_state(&self, rng: &mut Rng) -> Body {
        let state =
            *rng.pick(&[AccountState::Active, AccountState::Active, AccountState::Frozen, AccountState::Closed]);
        // Only an empty account can be closed, and the traders are never empty.
        let account = if state == AccountState::Closed && rng.chance(70) { RESTRICTED } else { self.account(rng) };
        Body::SetAccountState(SetAccountState { account, state, lift: false })
    }

    fn account_asset(&self, rng: &mut Rng) -> Body {
        let account = if rng.chance(50) { RESTRICTED } else { self.account(rng) };
        let credit_limit = Amount(*rng.pick(&[0, 0, 20, 500, i64::MAX]));
        Body::SetAccountAsset(SetAccountAsset {
            account,
            asset: self.asset(rng),
            allowed: rng.chance(60),
            credit_limit,
            ..Default::default()
        })
    }

    fn phase(&self, rng: &mut Rng) -> Body {
        let phase = Self::any_phase(rng);
        Body::SetMarketPhase(SetMarketPhase { market: self.market(rng).market, phase })
    }

    /// Returns a random phase, usually continuous trading or an auction.
    fn any_phase(rng: &mut Rng) -> Phase {
        match rng.below(10) {
            0 => Phase::Halted,
            1 => Phase::Closed,
            2..5 => Phase::Auction,
            _ => Phase::Continuous,
        }
    }

    /// Schedules a few phase changes in the near future, ending with an open market. Sometimes the first is in the
    /// past.
    fn schedule(&self, rng: &mut Rng) -> Body {
        let mut at = Timestamp(self.now.0 + u64::from(!rng.chance(10)));
        let mut changes = Vec::new();
        for _ in 0..rng.below(4) {
            changes.push(PhaseChange { at, phase: Self::any_phase(rng) });
            at.0 += rng.between(1, 6);
        }
        changes.push(PhaseChange { at, phase: Phase::Closed });
        changes.push(PhaseChange { at: Timestamp(at.0 + rng.between(1, 3)), phase: Phase::Continuous });
        let market = self.market(rng).market;
        Body::from(SetMarketSchedule { market, changes })
    }

    /// Sets trading limits that orders sometimes exceed.
    fn limits(&self, rng: &mut Rng) -> Body {
        let [order_max, open_max, position_max] =
            [0; 3].map(|_: u8| if rng.chance(50) { Amount(0) } else { self.amount(rng) });
        let limits = TradingLimits { order_max, open_max, position_max };
        Body::SetTradingLimits(SetTradingLimits { account: self.account(rng), asset: self.asset(rng), limits })
    }

    fn bands(&self, rng: &mut Rng) -> Body {
        let [static_band, dynamic_band] = [0; 2].map(|_: u32| *rng.pick(&[0, 20_000, 50_000, 200_000]));
        let auction_seconds = u32::from(rng.chance(75));
        let bands = PriceBands { static_band, dynamic_band, auction_seconds };
        Body::SetPriceBands(SetPriceBands { market: self.market(rng).market, bands })
    }

    /// Creates an asset, account or market that may be new, a duplicate or invalid.
    fn create(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let number = rng.between(1, 12) as u32;
        let code = Code::new(&format!("X{number}")).expect("a code");
        match rng.below(3) {
            0 => {
                let kind = AssetKind::Material;
                Body::CreateAsset(CreateAsset { asset: AssetId(number), code, scale: rng.below(13) as u8, kind })
            }
            1 => Body::CreateAccount(CreateAccount {
                account: AccountId(u64::from(number)),
                issuer: false,
                restricted: rng.chance(20),
                user_data: 5,
                description: None,
            }),
            _ => {
                let mut market = self.market(rng);
                market.market = MarketId(number);
                market.symbol = code;
                match rng.below(6) {
                    0 => market.quote = market.base,
                    1 => (market.tick, market.lot, market.base) = (Price(3), Quantity(1), BTC),
                    2 => (market.maker_fee, market.taker_fee) = (FeeRate(-2), FeeRate(1)),
                    3 => market.taker_fee = FeeRate(1_000_001),
                    4 => market.fee_account = self.account(rng),
                    _ => (market.base, market.quote) = (self.asset(rng), self.asset(rng)),
                }
                market.price_decimals = if fold.level >= 4 { [0, 2, 12][number as usize % 3] } else { 0 };
                Body::CreateMarket(market)
            }
        }
    }
}

/// Restricts some good-for-auction orders to the opening or the closing auction.
fn sometimes_for_one_auction(mut body: Body, rng: &mut Rng, fold: &Fold) -> Body {
    if let Body::NewOrder(order) = &mut body
        && order.time_in_force == TimeInForce::GoodForAuction
        && fold.level >= 4
        && rng.chance(50)
    {
        order.time_in_force = *rng.pick(&[TimeInForce::AtTheOpen, TimeInForce::AtTheClose]);
    }
    body
}

/// Sometimes lets the ledger assign the id of what a command creates.
fn sometimes_without_id(mut body: Body, rng: &mut Rng, fold: &Fold) -> Body {
    if fold.level >= 4 && rng.chance(15) {
        match &mut body {
            Body::CreateAsset(new) => new.asset.0 = 0,
            Body::CreateAccount(new) => new.account.0 = 0,
            Body::CreateMarket(new) => new.market.0 = 0,
            Body::DefinePlant(new) => new.plant.0 = 0,
            _ => {}
        }
    }
    body
}
