//! One-minute candles, and an in-memory cache of the most recent ones.
//!
//! Adding a trade to a candle costs a few instructions when the trade is applied, but thousands if the trade is read
//! back from the journal. Building the candles of busy markets from the journal would use 10% of a node's time. The
//! newest candles are therefore built as trades are applied, and cached. They are not part of the state and are never
//! persisted. They include trades that were later cancelled, which readers must remove.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_core::event::{Effects, EventBody, SettledTrade, Trade};
use counterfoil_core::types::{Amount, MarketId, Price, Quantity, Sequence, Timestamp};

/// A minute, in nanoseconds.
const MINUTE: u64 = 60_000_000_000;

/// Maximum number of cached candles across all markets: two hours for 1,000 markets that trade every minute. A candle
/// uses 100 bytes, or up to four times that including spare capacity.
const RECENT_MAX: usize = 120_000;

/// A summary of the trades in one interval.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Candle {
    /// The start of the interval.
    pub time: Timestamp,
    /// The price of the first trade.
    pub open: Price,
    /// The highest price.
    pub high: Price,
    /// The lowest price.
    pub low: Price,
    /// The price of the last trade.
    pub close: Price,
    /// The volume in the base asset.
    pub quantity: u128,
    /// The sum of price × quantity. Unlike `notional`, it is not rounded.
    weighted_prices: u128,
    /// The volume in the quote asset.
    pub notional: u64,
    /// The number of trades.
    pub trades: u64,
    /// The sequence of the last trade included.
    pub last: Sequence,
}

impl Candle {
    /// Creates the one-minute candle of a single trade, the event at `sequence`.
    #[must_use]
    pub fn of(time: Timestamp, sequence: Sequence, trade: &Trade) -> Self {
        Self::single(time, sequence, trade.price, trade.quantity, trade.notional)
    }

    /// Creates the one-minute candle of a trade correction. The candle uses the time and the sequence of the original
    /// trade that the correction replaces.
    #[must_use]
    pub fn of_correction(trade: &SettledTrade) -> Self {
        Self::single(trade.time, trade.original, trade.terms.price, trade.terms.quantity, trade.terms.notional)
    }

    fn single(time: Timestamp, last: Sequence, price: Price, quantity: Quantity, notional: Amount) -> Self {
        let (open, high, low, close) = (price, price, price, price);
        let (time, notional) = (Timestamp(time.0 - time.0 % MINUTE), notional.0.unsigned_abs());
        let quantity = u128::from(quantity.0);
        let weighted_prices = u128::from(price.0) * quantity;
        Self { time, open, high, low, close, quantity, weighted_prices, notional, trades: 1, last }
    }

    /// Returns the same candle with another start time, so that it can be merged into a longer interval.
    #[must_use]
    pub const fn starting_at(self, time: Timestamp) -> Self {
        Self { time, ..self }
    }

    /// Returns the volume-weighted average price (VWAP), rounded to the nearest unit.
    #[must_use]
    pub fn average_price(&self) -> Price {
        let average = self.weighted_prices.saturating_add(self.quantity / 2) / self.quantity.max(1);
        // The bounds matter only if the sum has saturated.
        Price(u64::try_from(average).unwrap_or(u64::MAX)).clamp(self.low, self.high)
    }

    /// Merges `later` into this candle if both cover the same interval. Returns whether it was merged.
    pub fn absorb(&mut self, later: &Self) -> bool {
        if later.time != self.time {
            return false;
        }
        self.high = self.high.max(later.high);
        self.low = self.low.min(later.low);
        self.close = later.close;
        self.quantity += later.quantity;
        self.weighted_prices = self.weighted_prices.saturating_add(later.weighted_prices);
        self.notional = self.notional.saturating_add(later.notional);
        self.trades += later.trades;
        self.last = later.last;
        true
    }
}

/// The result of looking up a market's trades after a given event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CandleLookup {
    /// All applied trades, as one-minute candles. The last candle may still grow; the others are complete.
    Newest(Vec<Candle>),
    /// All trades before the requested end time, as one-minute candles. Later trades exist.
    Ended(Vec<Candle>),
    /// Trades up to this event are not cached and must be read from the journal.
    InJournal(Sequence),
}

/// The candles of one market.
#[derive(Debug)]
struct Minutes {
    /// The candles cover exactly the trades after this event.
    since: Sequence,
    candles: VecDeque<Candle>,
}

#[derive(Debug)]
struct CandleCache {
    /// No trade up to and including this event was added to the cache.
    since: Sequence,
    markets: BTreeMap<MarketId, Minutes>,
    /// The market of each cached candle, in creation order.
    creation_order: VecDeque<MarketId>,
    candles_max: usize,
}

impl CandleCache {
    fn note(&mut self, market: MarketId, trade: Candle) {
        let since = self.since;
        let minutes = self.markets.entry(market).or_insert_with(|| Minutes { since, candles: VecDeque::new() });
        if minutes.candles.back_mut().is_some_and(|last| last.absorb(&trade)) {
            return;
        }
        minutes.candles.push_back(trade);
        self.creation_order.push_back(market);
        if self.creation_order.len() > self.candles_max
            && let Some(minutes) = self.creation_order.pop_front().and_then(|oldest| self.markets.get_mut(&oldest))
            && let Some(evicted) = minutes.candles.pop_front()
        {
            minutes.since = evicted.last;
            // Release the spare capacity of a market that is no longer busy.
            if minutes.candles.len() < minutes.candles.capacity() / 4 {
                minutes.candles.shrink_to(2 * minutes.candles.len());
            }
        }
    }
}

/// The newest candles of all markets. Cheap to clone.
#[derive(Debug, Clone)]
pub struct RecentCandles(Arc<Mutex<CandleCache>>);

impl RecentCandles {
    /// Creates a cache for the trades that will be applied after the event `since`.
    pub(crate) fn new(since: Sequence) -> Self {
        let cache =
            CandleCache { since, markets: BTreeMap::new(), creation_order: VecDeque::new(), candles_max: RECENT_MAX };
        Self(Arc::new(Mutex::new(cache)))
    }

    /// Lowers the cache limit so that a test can reach it.
    #[cfg(any(test, feature = "testing"))]
    pub fn keep(&self, candles_max: usize) {
        self.cache().candles_max = candles_max;
    }

    fn cache(&self) -> MutexGuard<'_, CandleCache> {
        // No code panics while holding the lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Clears the cache, which then covers only the trades after the event `since`. Used when the events up to `since`
    /// were not passed to [`Self::note`], so that the cached candles would be followed by a gap.
    pub(crate) fn reset_after(&self, since: Sequence) {
        let mut cache = self.cache();
        *cache = CandleCache { since, markets: BTreeMap::new(), creation_order: VecDeque::new(), ..*cache };
    }

    /// Adds the trades of the next applied effects, whose records must already be in the journal.
    pub(crate) fn note(&self, effects: &Effects) {
        let mut cache = None;
        for (sequence, body) in effects.bodies() {
            if let EventBody::Trade(trade) = body {
                // All records of a proposal have the same time.
                let candle = Candle::of(effects.record(0).stamp.time, sequence, trade);
                cache.get_or_insert_with(|| self.cache()).note(trade.market, candle);
            }
        }
    }

    /// Returns the candles of a market's trades after the event `through` and before the minute `end`. `through` must
    /// not fall between two trades of a cached candle.
    #[must_use]
    pub fn behind(&self, market: MarketId, through: Sequence, end: Timestamp) -> CandleLookup {
        let cache = self.cache();
        let minutes = cache.markets.get(&market);
        let since = minutes.map_or(cache.since, |minutes| minutes.since);
        if through < since {
            return CandleLookup::InJournal(since);
        }
        let Some(Minutes { candles, .. }) = minutes else { return CandleLookup::Newest(Vec::new()) };
        let new = candles.range(candles.partition_point(|candle| candle.last <= through)..);
        let found = new.take_while(|candle| candle.time < end).copied().collect();
        if candles.back().is_some_and(|last| last.time >= end) {
            CandleLookup::Ended(found)
        } else {
            CandleLookup::Newest(found)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: MarketId = MarketId(1);
    const B: MarketId = MarketId(2);
    const END: Timestamp = Timestamp(3 * MINUTE);

    fn trade(minute: u64, sequence: u64) -> Candle {
        Candle::single(Timestamp(minute * MINUTE), Sequence(sequence), Price(sequence), Quantity(1), Amount(1))
    }

    #[test]
    fn the_average_price_is_exact_beyond_64_bits() {
        let (largest, quantity) = (i64::MAX.unsigned_abs(), Quantity(i64::MAX.unsigned_abs()));
        let at = |price| Candle::single(Timestamp(0), Sequence(1), Price(price), quantity, Amount(i64::MAX));
        let mut candle = at(100);
        for price in [200, 300, 402] {
            candle.absorb(&at(price));
        }
        assert_eq!(candle.average_price(), Price(251));

        let mut saturated = at(largest);
        for _ in 0..8 {
            saturated.absorb(&at(largest));
        }
        assert_eq!(saturated.average_price(), Price(largest));
    }

    #[test]
    fn the_oldest_candle_is_evicted() {
        let recent = RecentCandles::new(Sequence(10));
        recent.keep(2);
        for (market, minute, sequence) in [(A, 1, 11), (B, 1, 12), (A, 1, 13), (A, 2, 14)] {
            recent.cache().note(market, trade(minute, sequence));
        }
        assert_eq!(recent.behind(A, Sequence(10), END), CandleLookup::InJournal(Sequence(13)));
        assert_eq!(recent.behind(A, Sequence(13), END), CandleLookup::Newest(vec![trade(2, 14)]));
        assert_eq!(recent.behind(B, Sequence(9), END), CandleLookup::InJournal(Sequence(10)));
        assert_eq!(recent.behind(B, Sequence(10), END), CandleLookup::Newest(vec![trade(1, 12)]));
        assert_eq!(recent.behind(MarketId(3), Sequence(10), END), CandleLookup::Newest(Vec::new()));
        recent.cache().note(A, trade(3, 15));
        assert_eq!(recent.behind(A, Sequence(13), END), CandleLookup::Ended(vec![trade(2, 14)]));
    }

    #[test]
    fn a_snapshot_install_clears_the_cache() {
        let recent = RecentCandles::new(Sequence(0));
        recent.cache().note(A, trade(1, 5));
        recent.reset_after(Sequence(20));
        recent.cache().note(A, trade(1, 21));
        assert_eq!(recent.behind(A, Sequence(5), END), CandleLookup::InJournal(Sequence(20)));
        assert_eq!(recent.behind(A, Sequence(20), END), CandleLookup::Newest(vec![trade(1, 21)]));
    }
}
