//! A small exchange for unit tests: a ledger with two assets, a few accounts and one market.
//!
//! The fixture checks the ledger's invariants after every proposal.

use crate::command::{
    Body, CallerRun, Command, CreateAccount, CreateAsset, CreateMarket, NewOrder, Proposal, Transfer, TransferMode,
};
use crate::digest::RecordDigest;
use crate::event::{Effects, EventBody, Outcome, Record};
use crate::rules::LEVEL_NEWEST;
use crate::types::{
    AccountId, Amount, AssetId, AssetKind, Code, CommandId, FeeRate, LogIndex, MarketId, OrderId, Phase, Price,
    PrincipalId, Quantity, Side, Stamp, Term, Timestamp,
};
use crate::{Ledger, MemoryHistory, Rejection, StateDigest};

/// The quote asset, with two decimal places.
pub const USD: AssetId = AssetId(1);
/// The base asset, counted in pieces.
pub const BOLT: AssetId = AssetId(2);
/// The issuer, through which value enters the ledger.
pub const ISSUER: AccountId = AccountId(1);
/// The first trader, who starts with [`FUNDS`].
pub const ANN: AccountId = AccountId(2);
/// The second trader, who starts with [`FUNDS`].
pub const BOB: AccountId = AccountId(3);
/// The fee account.
pub const FEES: AccountId = AccountId(9);
/// The BOLT/USD market, with a tick size and lot size of one.
pub const BOLT_USD: MarketId = MarketId(1);
/// Each trader's initial balance in both assets.
pub const FUNDS: i64 = 1_000_000;

/// A ledger plus the state needed to send it commands.
#[derive(Debug, Default)]
pub struct Exchange {
    /// The ledger under test.
    pub ledger: Ledger,
    /// The command ids that have been used.
    pub used: MemoryHistory,
    /// The timestamp of the last command.
    pub time: u64,
    /// The principal that submits the commands.
    pub by: PrincipalId,
    effects: Effects,
    last_id: u128,
    last_index: u64,
}

impl Exchange {
    /// Creates the exchange with these fee rates, in hundredths of a basis point.
    pub fn with_fees(maker: i32, taker: i32) -> Self {
        let mut exchange = Self::default();
        for (asset, code, scale) in [(USD, "USD", 2), (BOLT, "BOLT", 0)] {
            let code = Code::new(code).expect("valid code");
            exchange.accept(Body::CreateAsset(CreateAsset { asset, code, scale, kind: AssetKind::Currency }));
        }
        for account in [ISSUER, ANN, BOB, FEES] {
            let issuer = account == ISSUER;
            exchange.accept(Body::CreateAccount(CreateAccount {
                account,
                issuer,
                restricted: false,
                user_data: 0,
                description: None,
            }));
        }
        for (account, asset) in [(ANN, USD), (ANN, BOLT), (BOB, USD), (BOB, BOLT)] {
            exchange.accept(Body::Transfer(transfer(ISSUER, account, asset, FUNDS)));
        }
        exchange.accept(Body::CreateMarket(CreateMarket {
            market: BOLT_USD,
            symbol: Code::new("BOLT/USD").expect("valid code"),
            base: BOLT,
            quote: USD,
            tick: Price(1),
            lot: Quantity(1),
            maker_fee: FeeRate(maker),
            taker_fee: FeeRate(taker),
            fee_account: FEES,
            quantity_max: Quantity(u64::MAX),
            notional_max: Amount(i64::MAX),
            phase: Phase::Continuous,
            price_decimals: 0,
        }));
        exchange
    }

    /// Creates the exchange without fees.
    pub fn new() -> Self {
        Self::with_fees(0, 0)
    }

    /// Sends commands as one proposal, as a linked chain if `linked` is set. Returns each command's record.
    pub fn propose(&mut self, linked: bool, bodies: Vec<Body>) -> Vec<Record> {
        let last = bodies.len();
        let commands = (1..).zip(bodies).map(|(position, body)| {
            self.last_id += 1;
            Command { id: CommandId(self.last_id), linked: linked && position < last, body, annotations: None }
        });
        let callers = vec![CallerRun { by: self.by, commands: u32::MAX }];
        let callers = if self.by == PrincipalId(0) { Vec::new() } else { callers };
        let proposal = Proposal { callers, ..Proposal::new(Timestamp(self.time), commands.collect()) };
        self.apply(&proposal);
        let records = self.effects.outcomes.iter().map(|outcome| match outcome {
            Outcome::Applied { record } => self.effects.record(*record as usize).to_record(),
            other => panic!("a new command had the outcome {other:?}"),
        });
        records.collect()
    }

    /// Applies a proposal unchanged and returns the outcomes.
    pub fn apply(&mut self, proposal: &Proposal) -> Vec<Outcome> {
        self.last_index += 1;
        self.effects.clear();
        let stamp = Stamp { term: Term(1), index: LogIndex(self.last_index), time: proposal.time };
        self.ledger.apply(stamp, proposal, &mut self.used, &mut self.effects);
        self.ledger.check_invariants().expect("the invariants hold after every proposal");
        self.effects.outcomes.clone()
    }

    /// Raises the feature level to the newest.
    pub fn raise(&mut self) {
        self.raise_to(LEVEL_NEWEST);
    }

    /// Raises the feature level to `level`.
    pub fn raise_to(&mut self, level: u32) {
        self.apply(&Proposal { level: Some(level), ..Proposal::new(Timestamp(self.time), Vec::new()) });
    }

    /// Advances the time and returns the resulting events.
    pub fn wait_until(&mut self, time: u64) -> Vec<EventBody> {
        self.time = time;
        self.apply(&Proposal::new(Timestamp(time), Vec::new()));
        self.effects.records().flat_map(|record| record.to_record().events).map(|event| event.body).collect()
    }

    /// Sends a command without checking the invariants, for tests that send many commands.
    pub fn send_unchecked(&mut self, body: Body) {
        self.last_id += 1;
        self.last_index += 1;
        self.effects.clear();
        let command = Command { id: CommandId(self.last_id), linked: false, body, annotations: None };
        let proposal = Proposal::new(Timestamp(self.time), vec![command]);
        let stamp = Stamp { term: Term(1), index: LogIndex(self.last_index), time: proposal.time };
        self.ledger.apply(stamp, &proposal, &mut self.used, &mut self.effects);
    }

    /// Returns the id that a future command will get. A `position` of 1 means the next command.
    pub fn id_of_next(&self, position: u128) -> CommandId {
        CommandId(self.last_id + position)
    }

    /// Sends one command and returns its record.
    pub fn send(&mut self, body: Body) -> Record {
        self.propose(false, vec![body]).remove(0)
    }

    /// Sends a command, asserts that it is accepted, and returns its events.
    pub fn accept(&mut self, body: Body) -> Vec<EventBody> {
        let events: Vec<EventBody> = self.send(body).events.into_iter().map(|event| event.body).collect();
        assert!(!matches!(events[0], EventBody::Rejected(_)), "{events:?}");
        events
    }

    /// Sends a command, asserts that it is rejected without changing the state, and returns the reason.
    pub fn expect_rejection(&mut self, body: Body) -> Rejection {
        let before = self.content();
        let events = self.send(body).events;
        assert_eq!(self.content(), before, "a rejected command must not change the state");
        match &events[0].body {
            EventBody::Rejected(rejected) => rejected.reason,
            accepted => panic!("expected a rejection, got {accepted:?}"),
        }
    }

    /// Enters an order and asserts that it is accepted. Returns its id and the events after the acceptance.
    pub fn enter(&mut self, order: NewOrder) -> (OrderId, Vec<EventBody>) {
        let record = self.send(Body::NewOrder(order));
        assert!(matches!(record.events[0].body, EventBody::OrderAccepted(_)), "{record:?}");
        (OrderId(record.sequence.0), record.events.into_iter().skip(1).map(|event| event.body).collect())
    }

    /// Returns a balance's posted and reserved amounts, or zeros if the balance does not exist.
    pub fn balance(&self, account: AccountId, asset: AssetId) -> (i64, i64) {
        self.ledger.balance(account, asset).map_or((0, 0), |balance| (balance.posted.0, balance.reserved.0))
    }

    /// Replaces the ledger with one that is restored from its stored records.
    pub fn restore(&mut self) {
        let encode = |key| {
            let mut bytes = Vec::new();
            self.ledger.encode_record(key, &mut bytes);
            (key, bytes)
        };
        let stored: Vec<_> = self.ledger.records().map(encode).collect();
        let records = stored.iter().map(|(key, bytes)| (*key, bytes.as_slice()));
        self.ledger = Ledger::restore(records, crate::table::HashSeed::default()).expect("the stored state restores");
    }

    /// Returns a digest of all state records except the header, which changes with every event.
    pub fn content(&self) -> StateDigest {
        let mut digest = StateDigest::default();
        let mut bytes = Vec::new();
        for key in self.ledger.records().skip(1) {
            bytes.clear();
            self.ledger.encode_record(key, &mut bytes);
            digest.replace(RecordDigest::NONE, RecordDigest::of(key.table.number(), &bytes));
        }
        digest
    }
}

/// Builds an immediate transfer.
pub fn transfer(debit: AccountId, credit: AccountId, asset: AssetId, amount: i64) -> Transfer {
    Transfer { debit, credit, asset, amount: Amount(amount), mode: TransferMode::Immediate, user_data: 0, code: 0 }
}

/// Builds a pending transfer.
pub fn pending(debit: AccountId, credit: AccountId, asset: AssetId, amount: i64, expires_at: Option<u64>) -> Transfer {
    let mode = TransferMode::Pending { expires_at: expires_at.map(Timestamp) };
    Transfer { mode, ..transfer(debit, credit, asset, amount) }
}

/// Builds a good-till-cancel limit order in the fixture's market.
pub fn limit(account: AccountId, side: Side, quantity: u64, price: u64) -> NewOrder {
    NewOrder::limit(account, BOLT_USD, side, Quantity(quantity), Price(price))
}
