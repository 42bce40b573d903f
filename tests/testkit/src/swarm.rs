//! The random configuration of one generated sequence: the command mix, the number of traders, the price range and the
//! initial balances.
//!
//! Omitting some kinds of command from each sequence finds more bugs than enabling all kinds in every sequence (Groce
//! et al., "Swarm testing", 2012).

use counterfoil_core::command::{
    Body, CreateAccount, CreateAsset, CreateMarket, SetAccountAsset, Transfer, TransferMode,
};
use counterfoil_core::types::{AccountId, Amount, AssetId, AssetKind, Code, FeeRate, MarketId, Phase, Price, Quantity};

use counterfoil_rng::Rng;

/// A currency with two decimal places.
pub const USD: AssetId = AssetId(1);
/// A share with no decimal places.
pub const AAPL: AssetId = AssetId(2);
/// A coin with three decimal places.
pub const BTC: AssetId = AssetId(3);
/// The issuer account.
pub const BANK: AccountId = AccountId(1);
/// The fee account.
pub const HOUSE: AccountId = AccountId(2);
/// An account that may hold only explicitly allowed assets.
pub const RESTRICTED: AccountId = AccountId(3);
/// The first trader's account id.
pub const FIRST_TRADER: u64 = 4;
/// Pairs of maker and taker fee rates.
pub(crate) const FEES: [(i32, i32); 6] =
    [(0, 0), (0, 3_000), (1_000, 2_500), (-700, 1_500), (333_333, 333_333), (-1_000_000, 1_000_000)];

/// A kind of command in a sequence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Limit,
    MarketToPrice,
    Stop,
    Iceberg,
    CancelAllAfter,
    MarketForBudget,
    Replace,
    Cancel,
    MassCancel,
    Transfer,
    Pending,
    Post,
    Void,
    Reverse,
    Chain,
    AccountState,
    AccountAsset,
    Phase,
    Schedule,
    Bands,
    Limits,
    Resend,
    ReuseId,
    Create,
    Tick,
    Define,
    MasterData,
    Stock,
    NewWorkOrder,
    Release,
    SetWorkOrder,
    IssueMaterials,
    ReturnMaterials,
    ReportOperation,
    Complete,
    Planning,
    /// A customer order, which [`Self::Planning`] generates only rarely.
    CustomerOrder,
    Accounting(AccountingKind),
    Venue(VenueKind),
}

/// A kind of command of market administration or trade capture.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VenueKind {
    AmendMarket,
    Delist,
    /// Sets a fee tier's rates, or assigns an account to a tier.
    FeeTier,
    Suspend,
    Reference,
    AuctionRules,
    Hours,
    Calendar,
    AmendOrder,
    SessionTimer,
    Report,
    Confirm,
    Withdraw,
    CancelTrade,
    /// A limit order after a pause that is long enough for timers and auctions to end.
    Wait,
}

impl VenueKind {
    const ALL: [(Self, u64); 15] = [
        (Self::AmendMarket, 4),
        (Self::Delist, 1),
        (Self::FeeTier, 7),
        (Self::Suspend, 2),
        (Self::Reference, 4),
        (Self::AuctionRules, 4),
        (Self::Hours, 4),
        (Self::Calendar, 4),
        (Self::AmendOrder, 8),
        (Self::SessionTimer, 4),
        (Self::Report, 5),
        (Self::Confirm, 5),
        (Self::Withdraw, 2),
        (Self::CancelTrade, 7),
        (Self::Wait, 8),
    ];
}

/// A kind of accounting command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountingKind {
    Open,
    Describe,
    Transaction,
    Hold,
    /// A capture, an increase or a void.
    ChangeHold,
    Refund,
    Period,
    /// A limit, the right to issue, or a freeze of one side.
    Control,
}

impl AccountingKind {
    const ALL: [(Self, u64); 8] = [
        (Self::Open, 5),
        (Self::Control, 5),
        (Self::Describe, 9),
        (Self::Transaction, 18),
        (Self::Hold, 10),
        (Self::ChangeHold, 22),
        (Self::Refund, 12),
        (Self::Period, 5),
    ];
}

impl Kind {
    const ALL: [(Self, u64); 25] = [
        (Self::Limit, 30),
        (Self::MarketToPrice, 5),
        (Self::Stop, 12),
        (Self::Iceberg, 6),
        (Self::CancelAllAfter, 4),
        (Self::MarketForBudget, 17),
        (Self::Replace, 12),
        (Self::Cancel, 6),
        (Self::MassCancel, 2),
        (Self::Transfer, 6),
        (Self::Pending, 6),
        (Self::Post, 5),
        (Self::Void, 3),
        (Self::Reverse, 3),
        (Self::Chain, 4),
        (Self::AccountState, 2),
        (Self::AccountAsset, 2),
        (Self::Phase, 4),
        (Self::Schedule, 3),
        (Self::Bands, 7),
        (Self::Limits, 3),
        (Self::Resend, 4),
        (Self::ReuseId, 2),
        (Self::Create, 2),
        (Self::Tick, 4),
    ];

    /// The kinds in [`Swarm::trading`].
    const TRADING: [(Self, u64); 19] = [
        (Self::Limit, 90),
        (Self::MarketToPrice, 6),
        (Self::Stop, 24),
        (Self::Iceberg, 10),
        (Self::CancelAllAfter, 1),
        (Self::MarketForBudget, 5),
        (Self::Replace, 12),
        (Self::Cancel, 2),
        (Self::Transfer, 6),
        (Self::Pending, 2),
        (Self::Post, 2),
        (Self::Chain, 1),
        (Self::AccountState, 1),
        (Self::AccountAsset, 1),
        (Self::Phase, 14),
        (Self::Schedule, 3),
        (Self::Bands, 8),
        (Self::Limits, 5),
        (Self::Tick, 3),
    ];

    /// The kinds of production command, enabled in half of the sequences. Creating and releasing work orders is enabled
    /// in all of those, because the other kinds depend on it.
    const PRODUCTION: [(Self, u64); 11] = [
        (Self::NewWorkOrder, 8),
        (Self::Release, 20),
        (Self::Define, 4),
        (Self::MasterData, 10),
        (Self::Stock, 15),
        (Self::SetWorkOrder, 8),
        (Self::IssueMaterials, 12),
        (Self::ReturnMaterials, 8),
        (Self::ReportOperation, 20),
        (Self::Complete, 30),
        (Self::Planning, 30),
    ];
    const PRODUCTION_ALWAYS: usize = 2;

    /// The kinds that create demand, deliver goods and undo deliveries.
    const DELIVERIES: [(Self, u64); 15] = [
        (Self::CustomerOrder, 14),
        (Self::Planning, 10),
        (Self::Limit, 20),
        (Self::Transfer, 10),
        (Self::Pending, 3),
        (Self::Post, 3),
        (Self::Reverse, 14),
        (Self::Chain, 4),
        (Self::Accounting(AccountingKind::Transaction), 8),
        (Self::Accounting(AccountingKind::Hold), 4),
        (Self::Accounting(AccountingKind::ChangeHold), 8),
        (Self::Accounting(AccountingKind::Refund), 20),
        (Self::Venue(VenueKind::Report), 8),
        (Self::Venue(VenueKind::Confirm), 4),
        (Self::Venue(VenueKind::CancelTrade), 14),
    ];
}

/// The configuration of one sequence.
#[derive(Debug, Clone)]
pub struct Swarm {
    /// Each kind with its weight.
    pub weights: Vec<(Kind, u64)>,
    /// The number of traders.
    pub traders: u64,
    /// The commands that create the markets.
    pub markets: Vec<CreateMarket>,
    /// The lowest price, in ticks.
    pub price_low: u64,
    /// The width of the price range, in ticks.
    pub price_span: u64,
    /// The usual maximum size of an order, in lots.
    pub lots_max: u64,
    /// Each trader's initial balance of each asset, in the smallest unit. If `huge` is set, every trader except the
    /// first gets a quarter of this amount.
    pub wealth: i64,
    /// Whether to also generate prices, quantities and amounts near the limits of their types.
    pub huge: bool,
    /// The percentage of references that use an unknown id.
    pub typos: u64,
    /// The seed for the production setup, if production is enabled.
    pub production: Option<u64>,
    /// The maximum number of commands in a proposal.
    pub batch_max: u64,
    /// Whether price × quantity can be fractional in some markets. Feature level 1 does not allow that.
    pub fractions: bool,
}

impl Swarm {
    /// Creates the configuration for `seed`.
    pub fn new(seed: u64) -> Self {
        let rng = &mut Rng::new(seed);
        let huge = rng.chance(10);
        let mut weights = Kind::ALL.to_vec();
        let production = rng.chance(50).then(|| rng.next());
        // Enable fewer of these kinds when production commands are enabled too. Sequences are short, so with too many
        // kinds, few multi-step workflows would run to completion.
        let kept = if production.is_some() { 25 } else { 60 };
        weights.retain(|(kind, _)| *kind == Kind::Limit || rng.chance(kept));
        if production.is_some() {
            let (always, others) = Kind::PRODUCTION.split_at(Kind::PRODUCTION_ALWAYS);
            weights.extend(always);
            weights.extend(others.iter().filter(|_| rng.chance(75)));
        }
        let tick = *rng.pick(&[1, 1, 5]);
        let lot = *rng.pick(&[1, 1, 10]);
        let mut market = |number: u32, symbol, base, quote, tick, lot| {
            let (maker, taker) = *rng.pick(&FEES);
            let (quantity_max, notional_max) = if huge { (u64::MAX, i64::MAX) } else { (lot * 60, 200_000) };
            CreateMarket {
                market: MarketId(number),
                symbol: Code::new(symbol).expect("a code"),
                base,
                quote,
                tick: Price(tick),
                lot: Quantity(lot),
                maker_fee: FeeRate(maker),
                taker_fee: FeeRate(taker),
                fee_account: HOUSE,
                quantity_max: Quantity(quantity_max),
                notional_max: Amount(notional_max),
                phase: Phase::Continuous,
                price_decimals: 0,
            }
        };
        // Use a separate random stream, so that this choice does not affect the others.
        let fractions = Rng::new(seed.wrapping_mul(3)).chance(25);
        let [coins, bits] = if fractions { [(30, 7), (9, 20)] } else { [(100, 10), (50, 20)] };
        // The share is the base asset of one market and the quote asset of another, so both buy and sell orders reserve
        // on the same balances.
        let mut markets = vec![
            market(1, "AAPL/USD", AAPL, USD, tick, lot),
            market(2, "BTC/USD", BTC, USD, coins.0, coins.1),
            market(3, "BTC/AAPL", BTC, AAPL, bits.0, bits.1),
        ];
        let count = rng.between(1, 3) as usize;
        markets.truncate(if fractions { 3 } else { count });
        let mut swarm = Self {
            weights,
            traders: rng.between(2, 4),
            markets,
            price_low: rng.between(1, 40),
            price_span: rng.between(1, 8),
            lots_max: rng.between(1, 12),
            wealth: if huge { 1 << 62 } else { *rng.pick(&[300, 3_000, 1_000_000]) },
            huge,
            typos: *rng.pick(&[0, 1, 4]),
            production,
            batch_max: *rng.pick(&[1, 1, 5]),
            fractions,
        };
        if rng.chance(20) {
            swarm.add_accounting();
        }
        if rng.chance(if production.is_some() { 8 } else { 30 }) {
            swarm.add_venue(rng);
            // Reference prices and auction rules have an effect only with price bands and auctions.
            swarm.weights.extend([(Kind::Limit, 90), (Kind::Phase, 18), (Kind::Bands, 20)]);
        }
        swarm
    }

    /// Creates a configuration for `seed` in which the trading features often interact: it has most kinds of trading
    /// command and usually only one market, and it has production commands less often than [`Self::new`] does.
    pub fn trading(seed: u64) -> Self {
        let rng = &mut Rng::new(seed.wrapping_mul(5));
        let mut swarm = Self::new(seed);
        swarm.weights.retain(|(kind, _)| Kind::PRODUCTION.iter().any(|(other, _)| other == kind));
        if rng.chance(70) {
            swarm.weights.clear();
        }
        swarm.weights.extend(Kind::TRADING.iter().filter(|(kind, _)| *kind == Kind::Limit || rng.chance(85)));
        swarm.add_venue(rng);
        if rng.chance(70) {
            swarm.markets = vec![rng.pick(&swarm.markets).clone()];
        }
        swarm.price_span += 2;
        swarm
    }

    /// Creates a configuration for `seed` in which goods are often delivered against demand, and then taken back.
    pub fn deliveries(seed: u64) -> Self {
        let weights = Kind::DELIVERIES.to_vec();
        Self { weights, production: Some(seed), traders: 4, wealth: 1_000_000, huge: false, ..Self::new(seed) }
    }

    /// Enables most kinds of market administration and trade capture, and the order terms of the same feature level.
    pub fn add_venue(&mut self, rng: &mut Rng) {
        if !self.has_venue() {
            let kinds = VenueKind::ALL.into_iter().filter(|(kind, _)| *kind == VenueKind::Wait || rng.chance(75));
            self.weights.extend(kinds.map(|(kind, weight)| (Kind::Venue(kind), weight)));
        }
    }

    /// Returns whether market administration and trade capture are enabled.
    pub fn has_venue(&self) -> bool {
        self.weights.iter().any(|(kind, _)| matches!(kind, Kind::Venue(_)))
    }

    /// Returns the initial terms of one of the sequence's markets.
    pub fn market(&self, id: MarketId) -> Option<CreateMarket> {
        self.markets.iter().find(|market| market.market == id).cloned()
    }

    /// Enables accounting commands, and annotations on commands of all kinds.
    pub fn add_accounting(&mut self) {
        if !self.has_accounting() {
            self.weights.extend(AccountingKind::ALL.map(|(kind, weight)| (Kind::Accounting(kind), weight)));
        }
    }

    /// Returns whether accounting commands are enabled.
    pub fn has_accounting(&self) -> bool {
        self.weights.iter().any(|(kind, _)| matches!(kind, Kind::Accounting(_)))
    }

    /// Picks a kind by weight.
    pub fn kind(&self, rng: &mut Rng) -> Kind {
        let total = self.weights.iter().map(|(_, weight)| weight).sum();
        let mut at = rng.below(total);
        for (kind, weight) in &self.weights {
            match at.checked_sub(*weight) {
                Some(rest) => at = rest,
                None => return *kind,
            }
        }
        unreachable!("the weights sum to their total")
    }

    /// Returns the setup commands of every sequence: assets, accounts, markets and funding.
    pub fn preamble(&self) -> Vec<Body> {
        let asset = |asset, code, scale, kind| {
            Body::CreateAsset(CreateAsset { asset, code: Code::new(code).expect("a code"), scale, kind })
        };
        let account = |account, issuer, restricted| {
            Body::CreateAccount(CreateAccount { account, issuer, restricted, user_data: 0, description: None })
        };
        let mut bodies = vec![
            asset(USD, "USD", 2, AssetKind::Currency),
            asset(AAPL, "AAPL", 0, AssetKind::Security),
            asset(BTC, "BTC", 3, AssetKind::Currency),
            account(BANK, true, false),
            account(HOUSE, false, false),
            account(RESTRICTED, false, true),
        ];
        let mut rng = Rng::new(self.production.unwrap_or_default());
        if self.production.is_some() {
            bodies.extend(self.production_items(&mut rng));
        }
        let allow = |asset| SetAccountAsset {
            account: RESTRICTED,
            asset,
            allowed: true,
            credit_limit: Amount(50),
            ..Default::default()
        };
        bodies.push(Body::SetAccountAsset(allow(USD)));
        bodies.extend(self.markets.iter().cloned().map(Body::CreateMarket));
        for trader in 0..self.traders {
            bodies.push(account(AccountId(FIRST_TRADER + trader), false, false));
        }
        if self.production.is_some() {
            bodies.extend(self.production_plant(&mut rng));
        }
        for trader in 0..self.traders {
            for asset in [USD, AAPL, BTC] {
                // 4 × 2^62 would overflow the issuer's balance.
                let wealth = if self.huge && trader > 0 { self.wealth / 4 } else { self.wealth };
                bodies.push(Body::Transfer(Transfer {
                    debit: BANK,
                    credit: AccountId(FIRST_TRADER + trader),
                    asset,
                    amount: Amount(wealth),
                    mode: TransferMode::Immediate,
                    user_data: 0,
                    code: 0,
                }));
            }
        }
        bodies
    }
}
