//! What the trades of a minute came to, and the minutes that were applied last.
//!
//! A trade costs a few instructions while it is applied, and thousands when it is read from the journal again: who
//! follows busy markets from there takes a tenth of a node's time. So the newest candles are made on the way and kept
//! in memory. They are no part of the state, and nothing of them is written.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_core::event::{Effects, EventBody, Trade};
use counterfoil_core::types::{MarketId, Price, Sequence, Timestamp};

/// A minute, in nanoseconds.
const MINUTE: u64 = 60_000_000_000;

/// Candles that are kept, of all markets together: two hours of a thousand that trade in every minute.
/// Each takes 76 bytes, and up to four times that with the room for more.
const RECENT_MAX: usize = 120_000;

/// What the trades of an interval came to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Candle {
    /// When the interval begins.
    pub time: Timestamp,
    /// The price of the first trade.
    pub open: Price,
    /// The highest price.
    pub high: Price,
    /// The lowest price.
    pub low: Price,
    /// The price of the last trade.
    pub close: Price,
    /// Of the base asset.
    pub quantity: u64,
    /// Of the quote asset.
    pub notional: u64,
    /// How many trades.
    pub trades: u64,
    /// The last trade that is in it.
    pub last: Sequence,
}

impl Candle {
    /// The minute of one trade, which is the event `sequence`.
    #[must_use]
    pub fn of(time: Timestamp, sequence: Sequence, trade: &Trade) -> Self {
        let Trade { price, quantity, notional, .. } = *trade;
        let (open, high, low, close) = (price, price, price, price);
        let (time, notional) = (Timestamp(time.0 - time.0 % MINUTE), notional.0.unsigned_abs());
        Self { time, open, high, low, close, quantity: quantity.0, notional, trades: 1, last: sequence }
    }

    /// Takes in what came behind it, if that is of the same interval. Answers whether it was.
    pub fn absorb(&mut self, later: &Self) -> bool {
        if later.time != self.time {
            return false;
        }
        self.high = self.high.max(later.high);
        self.low = self.low.min(later.low);
        self.close = later.close;
        self.quantity = self.quantity.saturating_add(later.quantity);
        self.notional = self.notional.saturating_add(later.notional);
        self.trades += later.trades;
        self.last = later.last;
        true
    }
}

/// A market's trades behind some event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Behind {
    /// All that were applied, by the minute. The last candle can still grow; the others are complete.
    Newest(Vec<Candle>),
    /// All that came before the end that was named, by the minute; there are later ones.
    Ended(Vec<Candle>),
    /// Those up to this event are in the journal alone.
    InJournal(Sequence),
}

/// The candles of one market.
#[derive(Debug)]
struct Minutes {
    /// They have every trade behind this event, and no other.
    since: Sequence,
    candles: VecDeque<Candle>,
}

#[derive(Debug)]
struct Kept {
    /// No trade up to this event was seen.
    since: Sequence,
    markets: BTreeMap<MarketId, Minutes>,
    /// Whose each candle is, in the order in which they were begun.
    begun: VecDeque<MarketId>,
    candles_max: usize,
}

impl Kept {
    fn note(&mut self, market: MarketId, trade: Candle) {
        let since = self.since;
        let minutes = self.markets.entry(market).or_insert_with(|| Minutes { since, candles: VecDeque::new() });
        if minutes.candles.back_mut().is_some_and(|last| last.absorb(&trade)) {
            return;
        }
        minutes.candles.push_back(trade);
        self.begun.push_back(market);
        if self.begun.len() > self.candles_max
            && let Some(minutes) = self.begun.pop_front().and_then(|oldest| self.markets.get_mut(&oldest))
            && let Some(gone) = minutes.candles.pop_front()
        {
            minutes.since = gone.last;
            // A market that was busy once does not keep the room for ever.
            if minutes.candles.len() < minutes.candles.capacity() / 4 {
                minutes.candles.shrink_to(2 * minutes.candles.len());
            }
        }
    }
}

/// The newest candles of all markets. Cheap to clone.
#[derive(Debug, Clone)]
pub struct RecentCandles(Arc<Mutex<Kept>>);

impl RecentCandles {
    /// For the trades that are going to be applied behind the event `since`.
    pub(crate) fn new(since: Sequence) -> Self {
        let kept = Kept { since, markets: BTreeMap::new(), begun: VecDeque::new(), candles_max: RECENT_MAX };
        Self(Arc::new(Mutex::new(kept)))
    }

    /// Keeps fewer, so that a test meets the limit.
    #[cfg(any(test, feature = "testing"))]
    pub fn keep(&self, candles_max: usize) {
        self.kept().candles_max = candles_max;
    }

    fn kept(&self) -> MutexGuard<'_, Kept> {
        // Nothing panics with the lock in hand.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The events up to `since` came another way than by [`Self::note`]: what is kept would have a gap behind it.
    pub(crate) fn begin_anew(&self, since: Sequence) {
        let mut kept = self.kept();
        *kept = Kept { since, markets: BTreeMap::new(), begun: VecDeque::new(), ..*kept };
    }

    /// Takes in the trades of what was applied next, whose records are in the journal.
    pub(crate) fn note(&self, effects: &Effects) {
        let mut kept = None;
        for record in effects.records() {
            for (sequence, body, _) in record.events() {
                if let EventBody::Trade(trade) = body {
                    let candle = Candle::of(record.stamp.time, sequence, trade);
                    kept.get_or_insert_with(|| self.kept()).note(trade.market, candle);
                }
            }
        }
    }

    /// A market's trades behind the event `through`, and before the minute `end`. `through` must not lie between two
    /// trades of a candle that is kept.
    #[must_use]
    pub fn behind(&self, market: MarketId, through: Sequence, end: Timestamp) -> Behind {
        let kept = self.kept();
        let minutes = kept.markets.get(&market);
        let since = minutes.map_or(kept.since, |minutes| minutes.since);
        if through < since {
            return Behind::InJournal(since);
        }
        let Some(Minutes { candles, .. }) = minutes else { return Behind::Newest(Vec::new()) };
        let new = candles.range(candles.partition_point(|candle| candle.last <= through)..);
        let found = new.take_while(|candle| candle.time < end).copied().collect();
        if candles.back().is_some_and(|last| last.time >= end) { Behind::Ended(found) } else { Behind::Newest(found) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: MarketId = MarketId(1);
    const B: MarketId = MarketId(2);
    const END: Timestamp = Timestamp(3 * MINUTE);

    fn trade(minute: u64, sequence: u64) -> Candle {
        let price = Price(sequence);
        let (time, last) = (Timestamp(minute * MINUTE), Sequence(sequence));
        Candle { time, open: price, high: price, low: price, close: price, quantity: 1, notional: 1, trades: 1, last }
    }

    #[test]
    fn the_oldest_candle_goes_and_its_trades_are_left_to_the_journal() {
        let recent = RecentCandles::new(Sequence(10));
        recent.keep(2);
        for (market, minute, sequence) in [(A, 1, 11), (B, 1, 12), (A, 1, 13), (A, 2, 14)] {
            recent.kept().note(market, trade(minute, sequence));
        }
        assert_eq!(recent.behind(A, Sequence(10), END), Behind::InJournal(Sequence(13)));
        assert_eq!(recent.behind(A, Sequence(13), END), Behind::Newest(vec![trade(2, 14)]));
        assert_eq!(recent.behind(B, Sequence(9), END), Behind::InJournal(Sequence(10)));
        assert_eq!(recent.behind(B, Sequence(10), END), Behind::Newest(vec![trade(1, 12)]));
        assert_eq!(recent.behind(MarketId(3), Sequence(10), END), Behind::Newest(Vec::new()));
        recent.kept().note(A, trade(3, 15));
        assert_eq!(recent.behind(A, Sequence(13), END), Behind::Ended(vec![trade(2, 14)]));
    }

    #[test]
    fn what_came_with_a_snapshot_is_left_to_the_journal() {
        let recent = RecentCandles::new(Sequence(0));
        recent.kept().note(A, trade(1, 5));
        recent.begin_anew(Sequence(20));
        recent.kept().note(A, trade(1, 21));
        assert_eq!(recent.behind(A, Sequence(5), END), Behind::InJournal(Sequence(20)));
        assert_eq!(recent.behind(A, Sequence(20), END), Behind::Newest(vec![trade(1, 21)]));
    }
}
