//! A store with random trades, reports, cancellations and corrections, and a naive model of the resulting trades.

use counterfoil_core::command::{Command, Proposal, SetTradingHours, TradingCalendar, TradingPeriod, UtcOffset};
use counterfoil_core::event::{EventBody, SettledTrade};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AccountId, CommandId, MarketId, Sequence, Timestamp};
use counterfoil_proto::convert::command::command;
use counterfoil_proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::command::Body;

use crate::history::testing::TestStore;
use crate::history::{HistoryReader, ReadFault};

pub const SECOND: u64 = 1_000_000_000;
pub const QUOTE: u32 = 9;
/// The markets, each with its base asset's scale. The base asset has the market's id. The second market rounds.
pub const MARKETS: [(MarketId, u8); 2] = [(MarketId(1), 0), (MarketId(2), 2)];
/// The traders. They start with nothing and may go below zero.
pub const TRADERS: [AccountId; 3] = [AccountId(1), AccountId(2), AccountId(3)];
/// An account that [`Venue::archived`] creates after its volumes.
pub const LATE_ACCOUNT: AccountId = AccountId(4);
const FEE_ACCOUNT: u64 = 9;

pub struct Venue {
    pub store: TestStore,
    pub random: Rng,
    pub now: Timestamp,
    /// The trades that count, in order. A correction has the position of its original.
    pub trades: Vec<SettledTrade>,
    /// The number of archived trades, which cannot be revised.
    archived: usize,
    index: u64,
}

impl Venue {
    pub fn new(seed: u64) -> Self {
        let now = Timestamp((20_000 * 86_400 + 420) * SECOND);
        let mut venue =
            Self { store: TestStore::new(), random: Rng::new(seed), now, trades: Vec::new(), archived: 0, index: 0 };
        venue.propose(&Proposal { level: Some(LEVEL_NEWEST), ..Proposal::new(now, Vec::new()) });
        let asset = |asset_id, scale| {
            let (code, kind) = (format!("A{asset_id}"), pb::AssetKind::Currency.into());
            Body::CreateAsset(pb::CreateAsset { asset_id, code, scale, kind })
        };
        venue.send(asset(QUOTE, 2));
        for account_id in TRADERS.map(|id| id.0).into_iter().chain([FEE_ACCOUNT]) {
            venue.send(Body::CreateAccount(pb::CreateAccount { account_id, issuer: true, ..Default::default() }));
        }
        for (MarketId(id), scale) in MARKETS {
            venue.send(asset(id, scale.into()));
            venue.send(Body::CreateMarket(pb::CreateMarket {
                market_id: id,
                symbol: format!("M{id}"),
                base_asset_id: id,
                quote_asset_id: QUOTE,
                tick: 1,
                lot: 1,
                maker_fee: -2_000,
                taker_fee: 9_000,
                fee_account_id: FEE_ACCOUNT,
                quantity_max: 1_000_000,
                notional_max: 1_000_000_000,
                phase: pb::Phase::Continuous.into(),
                price_decimals: 0,
            }));
        }
        venue
    }

    /// Returns a venue whose trades are all in pruned volumes, and are more than two days old.
    pub fn archived(seed: u64) -> Self {
        let mut venue = Self::new(seed);
        for _ in 0..3 {
            (0..40).for_each(|_| venue.step());
            venue.store.add_volume();
        }
        venue.store.prune(Sequence(0));
        venue.archived = venue.trades.len();
        venue.send(Body::CreateAccount(pb::CreateAccount { account_id: LATE_ACCOUNT.0, ..Default::default() }));
        venue.now.0 += 3 * 86_400 * SECOND;
        venue
    }

    pub fn last(&self) -> Sequence {
        self.store.ledger().sequence()
    }

    /// Returns the trades of a market's book that count, in order.
    pub fn book_trades(&self, market: MarketId) -> impl DoubleEndedIterator<Item = &SettledTrade> {
        self.trades.iter().filter(move |trade| trade.terms.market == market && trade.report == Sequence(0))
    }

    pub async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&HistoryReader) -> Result<T, ReadFault> + Send + 'static,
    ) -> T {
        self.store.history().read(read).await.expect("the read succeeds")
    }

    /// Advances the time and makes a book trade, a reported trade, a cancellation or a correction.
    pub fn step(&mut self) {
        // Some steps are simultaneous, and some are separated by long gaps.
        self.now.0 += self.random.pick(&[0, 0, 1, 20, 90, 4_000, 30_000]) * self.random.between(1, 2) * SECOND;
        let market_id = self.random.pick(&MARKETS).0.0;
        let (price, quantity) = (self.random.between(990, 1_010), self.random.between(1, 40));
        let buyer_account_id = self.random.pick(&TRADERS).0;
        let seller_account_id = (buyer_account_id + self.random.below(2)) % 3 + 1;
        // Half of the revisions are of the newest trades, whose minute is still growing.
        let candidates = (self.trades.len() - self.archived).min(*self.random.pick(&[2, usize::MAX]));
        let newest = &self.trades[self.trades.len() - candidates..];
        let revised = (!newest.is_empty()).then(|| self.random.pick(newest).id.0);
        match (self.random.below(10), revised) {
            (0, Some(trade_id)) => self.send(Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false })),
            (1, Some(trade_id)) => {
                self.send(Body::CorrectTrade(pb::CorrectTrade { trade_id, price, quantity, allow_overdraft: false }));
            }
            (2, _) => self.send(Body::ReportTrade(pb::ReportTrade {
                market_id,
                buyer_account_id,
                seller_account_id,
                price,
                quantity,
                ..Default::default()
            })),
            _ => {
                let mut sides = [(buyer_account_id, pb::Side::Buy), (seller_account_id, pb::Side::Sell)];
                sides.rotate_left(usize::from(self.random.chance(50)));
                self.cross(MarketId(market_id), sides, price, quantity);
            }
        }
    }

    /// Places two orders that trade with each other.
    pub fn cross(&mut self, MarketId(market_id): MarketId, sides: [(u64, pb::Side); 2], price: u64, quantity: u64) {
        for (account_id, side) in sides {
            let (side, pricing) = (side.into(), Some(pb::new_order::Pricing::LimitPrice(price)));
            let order = pb::NewOrder { account_id, market_id, side, quantity, pricing, ..Default::default() };
            self.send(Body::NewOrder(order));
        }
    }

    /// Applies a command that must be accepted.
    pub fn send(&mut self, body: Body) {
        let id = u128::from(self.index).to_be_bytes().to_vec().into();
        let command: Command = command(&pb::Command { id, linked: false, body: Some(body) }).expect("a valid command");
        self.propose(&Proposal::new(self.now, vec![command]));
    }

    /// Gives a market these hours in UTC from Monday to Friday, with a closing auction of this many minutes.
    pub fn follow_calendar(&mut self, market: MarketId, period: TradingPeriod, closing_auction: u16) {
        let (periods, offsets) = (vec![period], vec![UtcOffset::default()]);
        let calendar = TradingCalendar { weekdays: 0b1_1111, periods, closing_auction, offsets, ..Default::default() };
        self.set_calendar(market, Some(calendar));
    }

    /// Sets or removes a market's calendar.
    pub fn set_calendar(&mut self, market: MarketId, calendar: Option<TradingCalendar>) {
        let hours = SetTradingHours { market, changes: Vec::new(), calendar, older_form: false };
        let body = counterfoil_core::command::Body::SetTradingHours(Box::new(hours));
        self.propose(&Proposal::new(self.now, vec![Command::new(CommandId(self.index.into()), body)]));
    }

    fn propose(&mut self, proposal: &Proposal) {
        self.index += 1;
        let effects = self.store.apply(proposal);
        for record in effects.records() {
            for (sequence, body, _) in record.events() {
                assert!(!matches!(body, EventBody::Rejected(_)), "{body:?}: {proposal:?}");
                if let EventBody::TradeCancelled(cancelled) = body {
                    self.trades.retain(|trade| trade.id != cancelled.trade.id);
                }
                self.trades.extend(SettledTrade::of(sequence, record.stamp.time, body));
            }
        }
        self.trades.sort_by_key(|trade| trade.original);
    }
}
