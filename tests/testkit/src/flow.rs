//! Realistic exchange and payment workloads, generated before timing starts.

use std::collections::HashMap;

use counterfoil_core::command::{
    Body, CallerRun, CancelOrder, Command, CommandKey, CreateAccount, CreateAsset, CreateMarket, NewOrder, OrderRef,
    Proposal, SetAccess, SetRole, Transfer, TransferMode,
};
use counterfoil_core::event::{Effects, EventBody};
use counterfoil_core::types::{
    AccountId, Amount, AssetId, AssetKind, Code, CommandId, FeeRate, LogIndex, MarketId, OrderId, Over, Phase, Price,
    PrincipalId, PrincipalName, Quantity, Role, Side, Stamp, Term, TimeInForce, Timestamp,
};
use counterfoil_core::{History, HistoryEntry, Ledger, RecordKey};

use counterfoil_rng::Rng;

/// The number of commands per proposal.
pub const PER_PROPOSAL: usize = 100;
/// Each account's initial balance of each asset, more than it can lose in a benchmark.
const FUNDS: i64 = 1 << 48;
/// The id of the first trading account. The issuer has a lower id.
const FIRST_ACCOUNT: u64 = 10;
const ISSUER: AccountId = AccountId(1);
const QUOTE: AssetId = AssetId(1);
const MID: u64 = 100_000;

/// A history in which every id is unused. Id lookups are measured in the store's benchmarks.
pub struct Fresh;

impl History for Fresh {
    fn find(&self, _: &CommandKey) -> Option<HistoryEntry> {
        None
    }
    fn remember(&mut self, _: CommandKey, _: HistoryEntry) {}
}

/// A ledger with the buffers and counters needed to apply proposals.
#[derive(Default)]
pub struct Driver {
    ledger: Ledger,
    effects: Effects,
    changes: Vec<RecordKey>,
    index: u64,
    last_id: u128,
}

impl Driver {
    /// Creates a ledger with `accounts` accounts and `markets` markets. Each market trades its own asset against asset
    /// 1.
    pub fn new(accounts: u64, markets: u32) -> Self {
        let mut driver = Self::default();
        for proposal in driver.opening(accounts, markets) {
            driver.apply(&proposal);
        }
        driver
    }

    /// Creates a ledger with access control enabled, an administrator and `principals` traders.
    pub fn with_access_control(accounts: u64, principals: u32) -> Self {
        let mut driver = Self::new(accounts, 0);
        let grant = |name: &str, role, over| {
            let principal = PrincipalName::new(name).expect("a name");
            Body::SetRole(Box::new(SetRole { principal, role, over, granted: true, prefix: None }))
        };
        let mut bodies = vec![grant("administrator", Role::Administrator, Over::Everything)];
        bodies.extend((0..principals).map(|caller| grant(&format!("trader{caller}"), Role::Trader, Over::Everything)));
        bodies.push(Body::SetAccess(SetAccess { enabled: true }));
        for part in bodies.chunks(PER_PROPOSAL) {
            let proposal = driver.proposal(part.to_vec());
            driver.apply(&proposal);
        }
        driver
    }

    /// Returns the proposals that set up the ledger of [`Self::new`].
    pub fn opening(&mut self, accounts: u64, markets: u32) -> Vec<Proposal> {
        let asset = |id: u32| {
            let code = Code::new(&format!("A{id}")).expect("a code");
            Body::CreateAsset(CreateAsset { asset: AssetId(id), code, scale: 0, kind: AssetKind::Currency })
        };
        let account = |account, issuer| {
            Body::CreateAccount(CreateAccount { account, issuer, restricted: false, user_data: 0, description: None })
        };
        let mut bodies: Vec<Body> = (1..=markets + 1).map(asset).collect();
        bodies.push(account(ISSUER, true));
        for number in 0..accounts {
            let id = AccountId(FIRST_ACCOUNT + number);
            bodies.push(account(id, false));
            bodies.extend((1..=markets + 1).map(|asset| Body::Transfer(transfer(ISSUER, id, AssetId(asset), FUNDS))));
        }
        bodies.extend((1..=markets).map(|number| Body::CreateMarket(market(number))));
        bodies.chunks(PER_PROPOSAL).map(|part| self.proposal(part.to_vec())).collect()
    }

    /// Creates a proposal of these commands, each with a new id.
    pub fn proposal(&mut self, bodies: Vec<Body>) -> Proposal {
        let command = |body| {
            self.last_id += 1;
            Command { id: CommandId(self.last_id), linked: false, body, annotations: None }
        };
        Proposal::new(Timestamp(1), bodies.into_iter().map(command).collect())
    }

    /// Applies a proposal. Its effects and changed records are kept until the next call.
    pub fn apply(&mut self, proposal: &Proposal) -> &Effects {
        self.apply_fingerprinted(proposal, &proposal.fingerprints())
    }

    /// Applies a proposal with precomputed fingerprints, as a node does after decoding.
    pub fn apply_fingerprinted(&mut self, proposal: &Proposal, fingerprints: &[u64]) -> &Effects {
        self.index += 1;
        let stamp = Stamp { term: Term(1), index: LogIndex(self.index), time: proposal.time };
        self.effects.clear();
        self.ledger.apply_fingerprinted(stamp, proposal, fingerprints, &mut Fresh, &mut self.effects);
        self.changes.clear();
        self.ledger.take_changes(&mut self.changes, usize::MAX);
        &self.effects
    }
}

fn transfer(debit: AccountId, credit: AccountId, asset: AssetId, amount: i64) -> Transfer {
    let mode = TransferMode::Immediate;
    Transfer { debit, credit, asset, amount: Amount(amount), mode, user_data: 0, code: 0 }
}

fn market(number: u32) -> CreateMarket {
    CreateMarket {
        market: MarketId(number),
        symbol: Code::new(&format!("M{number}")).expect("a code"),
        base: AssetId(number + 1),
        quote: QUOTE,
        tick: Price(1),
        lot: Quantity(1),
        maker_fee: FeeRate(-100),
        taker_fee: FeeRate(300),
        fee_account: ISSUER,
        quantity_max: Quantity(1 << 32),
        notional_max: Amount(1 << 56),
        phase: Phase::Continuous,
        price_decimals: 0,
    }
}

/// Returns a transfer between two of the first `accounts` accounts, chosen uniformly.
pub fn any_transfer(rng: &mut Rng, accounts: u64) -> Body {
    let debit = rng.below(accounts);
    let credit = (debit + 1 + rng.below(accounts - 1)) % accounts;
    let [debit, credit] = [debit, credit].map(|number| AccountId(FIRST_ACCOUNT + number));
    Body::Transfer(transfer(debit, credit, QUOTE, 1 + rng.below(100) as i64))
}

/// Attributes one command to the trader with the zero-based number `caller`. Traders start at principal 2, because
/// principal 1 is the administrator.
pub fn one_by(caller: u32) -> CallerRun {
    CallerRun { by: PrincipalId(caller + 2), commands: 1 }
}

/// Returns a good-till-cancel order `away` ticks from the mid price. A positive distance is below the mid price for a
/// buy, and above it for a sell.
pub fn order(rng: &mut Rng, accounts: u64, market: u32, side: Side, away: i64) -> NewOrder {
    let price = match side {
        Side::Buy => MID.saturating_add_signed(-away),
        Side::Sell => MID.saturating_add_signed(away),
    };
    let account = AccountId(FIRST_ACCOUNT + rng.below(accounts));
    NewOrder::limit(account, MarketId(market), side, Quantity(1 + rng.below(100)), Price(price))
}

/// Returns a random side.
pub fn any_side(rng: &mut Rng) -> Side {
    if rng.chance(50) { Side::Buy } else { Side::Sell }
}

/// Returns the orders that these effects may have left resting.
pub fn accepted(effects: &Effects) -> impl Iterator<Item = (OrderId, AccountId)> {
    let events = effects.records().flat_map(|record| record.events().map(|(at, body, _)| (at, body)));
    events.filter_map(|(sequence, body)| match body {
        EventBody::OrderAccepted(accepted) if accepted.order.time_in_force == TimeInForce::GoodTillCancel => {
            Some((OrderId(sequence.0), accepted.order.account))
        }
        _ => None,
    })
}

/// An exchange's order flow: 45% new resting orders, 45% cancels and 10% orders that trade.
pub struct OrderFlow {
    rng: Rng,
    accounts: u64,
    markets: u32,
    open: Vec<(OrderId, AccountId)>,
    indexes: HashMap<OrderId, usize>,
}

impl OrderFlow {
    /// The maximum distance of resting orders from the mid price, in ticks. Most orders are close to it.
    const DEPTH: u64 = 50;
    /// The number of ticks by which an aggressive order crosses the mid price, usually enough to fill it.
    const REACH: i64 = 10;

    /// Creates a flow for this many accounts and markets.
    pub fn new(seed: u64, accounts: u64, markets: u32) -> Self {
        Self { rng: Rng::new(seed), accounts, markets, open: Vec::new(), indexes: HashMap::new() }
    }

    /// Generates proposals and applies them to `driver`, so that cancels refer to open orders.
    pub fn proposals(&mut self, driver: &mut Driver, count: usize) -> Vec<Proposal> {
        (0..count)
            .map(|_| {
                let bodies = (0..PER_PROPOSAL).map(|_| self.next()).collect();
                let proposal = driver.proposal(bodies);
                self.learn(driver.apply(&proposal));
                proposal
            })
            .collect()
    }

    /// Generates proposals that fill the books with resting orders.
    pub fn fill(&mut self, driver: &mut Driver, count: usize) -> Vec<Proposal> {
        (0..count)
            .map(|_| {
                let bodies = (0..PER_PROPOSAL).map(|_| self.passive()).collect();
                let proposal = driver.proposal(bodies);
                self.learn(driver.apply(&proposal));
                proposal
            })
            .collect()
    }

    fn next(&mut self) -> Body {
        match self.rng.below(100) {
            0..45 => self.passive(),
            45..90 if !self.open.is_empty() => {
                let slot = self.rng.below(self.open.len() as u64) as usize;
                let (order, account) = self.take(slot);
                Body::CancelOrder(CancelOrder { account, order: OrderRef::OrderId(order) })
            }
            _ => {
                let side = any_side(&mut self.rng);
                let market = self.market();
                let order = order(&mut self.rng, self.accounts, market, side, -Self::REACH);
                Body::NewOrder(NewOrder { time_in_force: TimeInForce::ImmediateOrCancel, ..order })
            }
        }
    }

    fn passive(&mut self) -> Body {
        let side = any_side(&mut self.rng);
        let away = 1 + self.rng.below(Self::DEPTH).min(self.rng.below(Self::DEPTH)) as i64;
        let market = self.market();
        Body::NewOrder(order(&mut self.rng, self.accounts, market, side, away))
    }

    fn market(&mut self) -> u32 {
        1 + self.rng.below(u64::from(self.markets)) as u32
    }

    fn learn(&mut self, effects: &Effects) {
        for (order, account) in accepted(effects) {
            self.indexes.insert(order, self.open.len());
            self.open.push((order, account));
        }
        for (_, body, _) in effects.records().flat_map(|record| record.events()) {
            if let EventBody::Trade(trade) = body
                && trade.maker_open == Quantity(0)
                && let Some(&slot) = self.indexes.get(&trade.maker)
            {
                self.take(slot);
            }
        }
    }

    fn take(&mut self, slot: usize) -> (OrderId, AccountId) {
        let taken = self.open.swap_remove(slot);
        self.indexes.remove(&taken.0);
        if let Some((moved, _)) = self.open.get(slot) {
            self.indexes.insert(*moved, slot);
        }
        taken
    }
}
