//! A ledger with one market, for tests of the market rules. It restarts from its stored state after every proposal.

use counterfoil_core::command::{
    Body, Command, CreateAccount, CreateAsset, CreateMarket, NewOrder, PhaseChange, SetMarketPhase, SetMarketSchedule,
    SetReferencePrice,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{
    AccountId, Amount, AssetId, AssetKind, Code, CommandId, FeeRate, MarketId, OrderId, Phase, Price, Quantity, Side,
    Timestamp,
};
use counterfoil_testkit::bench::Bench;

pub const MARKET: MarketId = MarketId(1);
pub const BASE: AssetId = AssetId(1);
pub const QUOTE: AssetId = AssetId(2);
/// The accounts are issuers, so they need no funds.
const ACCOUNTS: [AccountId; 4] = [TRADER, BUYER, SELLER, FEES];
pub const TRADER: AccountId = AccountId(1);
pub const BUYER: AccountId = AccountId(2);
pub const SELLER: AccountId = AccountId(3);
const FEES: AccountId = AccountId(4);

pub const fn seconds(count: u64) -> Timestamp {
    Timestamp(count * 1_000_000_000)
}

pub fn limit(account: AccountId, side: Side, quantity: u64, price: u64) -> NewOrder {
    NewOrder::limit(account, MARKET, side, Quantity(quantity), Price(price))
}

pub struct Venue {
    pub bench: Bench,
    /// The events since the caller last cleared the list.
    pub events: Vec<EventBody>,
    last_id: u128,
}

impl Venue {
    /// Creates a market in continuous trading, with a tick and a lot of 1.
    pub fn new() -> Self {
        let mut venue = Self { bench: Bench::new(), events: Vec::new(), last_id: 0 };
        venue.bench.raise(LEVEL_NEWEST);
        let code = |code| Code::new(code).unwrap();
        let assets = [(BASE, code("BASE")), (QUOTE, code("QUOTE"))]
            .map(|(asset, code)| Body::CreateAsset(CreateAsset { asset, code, scale: 0, kind: AssetKind::Currency }));
        let accounts = ACCOUNTS.map(|account| {
            Body::CreateAccount(CreateAccount {
                account,
                issuer: true,
                restricted: false,
                user_data: 0,
                description: None,
            })
        });
        let market = Body::CreateMarket(CreateMarket {
            market: MARKET,
            symbol: code("BASE/QUOTE"),
            base: BASE,
            quote: QUOTE,
            tick: Price(1),
            lot: Quantity(1),
            maker_fee: FeeRate(0),
            taker_fee: FeeRate(0),
            fee_account: FEES,
            quantity_max: Quantity(1_000_000),
            notional_max: Amount(1_000_000_000),
            phase: Phase::Continuous,
            price_decimals: 0,
        });
        venue.propose(seconds(1), assets.into_iter().chain(accounts).chain([market]).collect());
        venue
    }

    fn propose(&mut self, time: Timestamp, bodies: Vec<Body>) {
        let command = |body| {
            self.last_id += 1;
            Command::new(CommandId(self.last_id), body)
        };
        let commands = bodies.into_iter().map(command).collect();
        let (_, first) = self.bench.propose(time, commands);
        self.events.extend(self.bench.records[first..].iter().flat_map(|it| &it.events).map(|it| it.body.clone()));
        self.bench.ledger.check_invariants().unwrap();
        self.bench.check_every_change_was_marked();
        self.bench.ledger = Bench::restored_from(&self.bench).ledger;
    }

    /// Sends a command that may be rejected. Returns the sequence of its record, which is the order id if it placed an
    /// order.
    pub fn send(&mut self, body: Body) -> OrderId {
        self.propose(self.bench.ledger.time(), vec![body]);
        OrderId(self.bench.records.last().unwrap().sequence.0)
    }

    /// Like [`Self::send`], but the command must be accepted.
    pub fn accept(&mut self, body: Body) -> OrderId {
        let id = self.send(body);
        let first = &self.bench.records.last().unwrap().events[0].body;
        assert!(!matches!(first, EventBody::Rejected(_)), "{first:?}");
        id
    }

    pub fn wait_until(&mut self, second: u64) {
        self.propose(seconds(second), Vec::new());
    }

    pub fn phase(&mut self, phase: Phase) {
        self.accept(Body::SetMarketPhase(SetMarketPhase { market: MARKET, phase }));
    }

    pub fn schedule(&mut self, changes: &[(u64, Phase)]) {
        let changes = changes.iter().map(|&(at, phase)| PhaseChange { at: seconds(at), phase }).collect();
        self.accept(Body::from(SetMarketSchedule { market: MARKET, changes }));
    }

    pub fn reference(&mut self, price: u64) {
        self.accept(Body::SetReferencePrice(SetReferencePrice {
            market: MARKET,
            price: Price(price),
            corrects_first_price: false,
        }));
    }

    pub fn sell(&mut self, quantity: u64, price: u64) {
        self.accept(Body::NewOrder(limit(SELLER, Side::Sell, quantity, price)));
    }

    /// Enters a sell order and a buy order of one unit at this price.
    pub fn cross(&mut self, price: u64) {
        self.sell(1, price);
        self.accept(Body::NewOrder(limit(BUYER, Side::Buy, 1, price)));
    }

    pub fn current_phase(&self) -> Phase {
        self.bench.ledger.market(MARKET).unwrap().phase
    }
}
