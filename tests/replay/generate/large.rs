//! Logs with thousands of orders, lots or tokens. Some rules apply only at that size, which random logs never reach.

use counterfoil_core::Encode;
use counterfoil_core::command::{
    AddToken, AmendOrder, Body, CancelSessionAfter, CreateAsset, CreateMarket, DefineItem, EnterOrder, MassCancel,
    NewOrder, OrderRef, OrderTerm, Proposal, ReceiveStock, SetMarketPhase, SetRole, SetTradingLimits, TradingLimits,
    Transfer, TransferMode,
};
use counterfoil_core::rules::LEVEL_FIRST;
use counterfoil_core::types::{
    AccountId, Amount, AssetId, AssetKind, Code, MarketId, Over, Phase, Price, PrincipalName, Quantity, Role,
    SessionId, Side, TimeInForce, Timestamp,
};
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::swarm::{AAPL, BANK, FIRST_TRADER, Swarm};

use super::COARSE_SINCE;
use crate::log::{Entry, Log};

/// A few more than the number of open orders, lots or tokens at which the rules change.
const MANY: usize = 4_100;
/// The most commands that a leader puts in a proposal.
const BATCH_MAX: usize = 800;
const YEAR: u64 = 365 * 86_400 * 1_000_000_000;
const ANN: AccountId = AccountId(FIRST_TRADER);
const BOB: AccountId = AccountId(FIRST_TRADER + 1);
const MARKET: MarketId = MarketId(1);
const BOLT: AssetId = AssetId(40);

/// Returns each scenario at each level. The orders and the lots continue after an upgrade to the next level.
pub fn logs(newest: u32) -> Vec<Log> {
    let levels = LEVEL_FIRST..=newest;
    levels
        .flat_map(|level| [orders(level, newest), lots(level, newest), searches(level), bursts(level), limits(level)])
        .collect()
}

/// An account with a position limit and many open orders.
fn orders(level: u32, newest: u32) -> Log {
    let mut script = Script::new("orders", level, None);
    let buy = Body::NewOrder(order(ANN, Side::Buy, 1));
    script.send(vec![buy.clone(); MANY]);
    let limits = TradingLimits { order_max: Amount(0), open_max: Amount(0), position_max: Amount(i64::MAX) };
    let limited = vec![Body::SetTradingLimits(SetTradingLimits { account: ANN, asset: AAPL, limits }), buy];
    script.send(limited.clone());
    script.upgrade(newest.min(level + 1));
    script.send(limited);
    script.send(vec![Body::NewOrder(order(BOB, Side::Sell, 300))]);
    script.send(vec![Body::MassCancel(MassCancel { account: ANN, market: None, side: None })]);
    script.log
}

/// Fill-or-kill orders and stops that read a long book without trading, because their account's own order is in it.
fn searches(level: u32) -> Log {
    const BOOK: u64 = 2_048;
    let mut script = Script::new("searches", level, None);
    script.send(vec![Body::NewOrder(order(BOB, Side::Sell, 1)); BOOK as usize]);
    script.send(vec![Body::NewOrder(order(ANN, Side::Sell, 1))]);
    let unfillable = NewOrder { time_in_force: TimeInForce::FillOrKill, ..order(ANN, Side::Buy, BOOK + 1) };
    script.send(vec![Body::NewOrder(unfillable.clone()); 150]);
    let stop = EnterOrder { order: unfillable, terms: vec![OrderTerm::Stop(Price(1))] };
    script.send(vec![Body::EnterOrder(Box::new(stop)); 150]);
    for _ in 0..3 {
        script.send(vec![Body::NewOrder(order(BANK, Side::Buy, 1))]);
    }
    script.log
}

/// Many stops that one trade reaches, a large auction, and many orders that expire together.
fn bursts(level: u32) -> Log {
    let mut script = Script::new("bursts", level, None);
    let expires_at = Timestamp(script.generator.now.0 + 1);
    let time_in_force = TimeInForce::GoodTillDate;
    let sell = NewOrder { time_in_force, expires_at: Some(expires_at), ..order(BOB, Side::Sell, 1) };
    script.send(vec![Body::NewOrder(sell); MANY]);
    let stop = EnterOrder { order: order(ANN, Side::Buy, 1), terms: vec![OrderTerm::Stop(Price(1))] };
    script.send(vec![Body::EnterOrder(Box::new(stop)); MANY / 2]);
    script.send(vec![Body::NewOrder(order(ANN, Side::Buy, 1)); 2]);
    script.send(vec![Body::SetMarketPhase(SetMarketPhase { market: MARKET, phase: Phase::Auction })]);
    script.send(vec![Body::NewOrder(order(ANN, Side::Buy, 3)); 200]);
    script.send(vec![Body::SetMarketPhase(SetMarketPhase { market: MARKET, phase: Phase::Continuous })]);
    script.push(&Proposal::new(expires_at, Vec::new()));
    script.log
}

/// More session timers and tokens than are allowed, and an amendment from a client that would misread a fine price.
fn limits(level: u32) -> Log {
    const TIMERS: u64 = 1_030;
    let mut script = Script::new("limits", level, None);
    let timer = |session| CancelSessionAfter {
        account: ANN,
        session: SessionId(session),
        seconds: 5,
        lease: None,
        renew_only: false,
        held: false,
    };
    script.send((1..=TIMERS).map(timer).map(Body::CancelSessionAfter).collect());

    let principal = PrincipalName::new("ann").expect("a name");
    let role = SetRole { principal, role: Role::Reader, over: Over::Everything, granted: true, prefix: None };
    script.send(vec![Body::SetRole(Box::new(role))]);
    let expires_at = Some(Timestamp(script.generator.now.0 + 1));
    let token = AddToken { principal, hash: [7; 32], expires_at, parent: None };
    script.send(vec![Body::AddToken(Box::new(token.clone())); MANY]);
    script.generator.now.0 += YEAR;
    script.send(vec![Body::AddToken(Box::new(AddToken { expires_at: None, ..token })); 2]);

    let market = MarketId(2);
    let symbol = Code::new("FINE").expect("a code");
    let fine = CreateMarket {
        market,
        symbol,
        tick: Price(10),
        price_decimals: 1,
        ..script.generator.swarm.markets[0].clone()
    };
    script.send(vec![
        Body::CreateMarket(fine),
        Body::NewOrder(NewOrder::limit(ANN, market, Side::Buy, Quantity(1), Price(100))),
    ]);
    if level >= COARSE_SINCE {
        let order = OrderRef::ClientOrderId(script.generator.sent.last().expect("the order was sent").id);
        let amend =
            AmendOrder { account: ANN, order, quantity: None, price: Some(Price(200)), stop: None, older_form: false };
        let command = script.generator.command(Body::AmendOrder(amend));
        script.push(&Proposal { coarse: vec![0], ..Proposal::new(script.generator.now, vec![command]) });
    }
    script.log
}

/// A balance with many lots.
fn lots(level: u32, newest: u32) -> Log {
    let mut script = Script::new("lots", level, Some(0));
    let item = script.generator.sent.iter().find_map(|command| match &command.body {
        Body::DefineItem(item) => Some(DefineItem { asset: BOLT, lot_tracked: true, phantom: false, ..item.clone() }),
        _ => None,
    });
    let asset =
        CreateAsset { asset: BOLT, code: Code::new("BOLT").expect("a code"), scale: 0, kind: AssetKind::Material };
    script.send(vec![Body::CreateAsset(asset), Body::DefineItem(item.expect("the setup defines an item"))]);
    let receipt = Body::from(ReceiveStock { location: ANN, asset: BOLT, quantity: Quantity(2), from: BANK, lot: None });
    script.send(vec![receipt.clone(); MANY]);
    script.upgrade(newest.min(level + 1));
    script.send(vec![receipt; 3]);
    let amount = Amount(MANY as i64);
    let mode = TransferMode::Immediate;
    script.send(vec![Body::Transfer(Transfer {
        debit: ANN,
        credit: BOB,
        asset: BOLT,
        amount,
        mode,
        user_data: 0,
        code: 0,
    })]);
    script.log
}

fn order(account: AccountId, side: Side, quantity: u64) -> NewOrder {
    NewOrder::limit(account, MARKET, side, Quantity(quantity), Price(1))
}

/// A log that is being written.
struct Script {
    generator: Generator,
    level: u32,
    log: Log,
}

impl Script {
    /// Starts a log with rich traders and one market. `production` is the seed of the plant's setup, if any.
    fn new(name: &str, level: u32, production: Option<u64>) -> Self {
        let mut swarm = Swarm { production, traders: 4, wealth: 100_000_000, huge: false, ..Swarm::new(0) };
        swarm.markets = vec![CreateMarket {
            tick: Price(1),
            lot: Quantity(1),
            quantity_max: Quantity(1 << 20),
            ..swarm.market(MARKET).expect("every swarm has this market")
        }];
        let setup = swarm.preamble();
        let log = Log { name: format!("large/{name}/{level}"), entries: Vec::new() };
        let mut script = Self { generator: Generator::with(swarm), level: LEVEL_FIRST, log };
        script.upgrade(level);
        script.send(setup);
        script
    }

    fn upgrade(&mut self, level: u32) {
        if level > self.level {
            self.level = level;
            self.push(&Proposal { level: Some(level), ..Proposal::new(self.generator.now, Vec::new()) });
        }
    }

    /// Proposes those of the commands that the level has.
    fn send(&mut self, mut bodies: Vec<Body>) {
        bodies.retain(|body| body.since() <= self.level);
        for batch in bodies.chunks(BATCH_MAX) {
            let commands = batch.iter().map(|body| self.generator.command(body.clone())).collect();
            self.push(&Proposal::new(self.generator.now, commands));
        }
    }

    fn push(&mut self, proposal: &Proposal) {
        self.log.entries.push(Entry { term: 1, bytes: proposal.to_bytes() });
    }
}
