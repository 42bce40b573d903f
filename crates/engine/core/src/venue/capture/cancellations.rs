//! The table of cancelled trades, and the search for a market's newest remaining trade.
//!
//! An operator may cancel thousands of consecutive trades after an incident. The table lets each of those commands find
//! the market's last price with two lookups in the history, however many cancelled trades lie in between.

use std::collections::BTreeMap;
use std::ops::Bound;

use crate::base::{Context, LedgerOf};
use crate::books::BooksHooks;
use crate::codec::record;
use crate::types::{MarketId, Price, Sequence};
use crate::venue::Venue;

record! {
    /// The cancellation of a trade.
    #[derive(Copy)]
    pub struct Cancellation {
        /// The event that cancelled the trade.
        pub at: Sequence,
        /// The trade that replaced it.
        pub correction: Option<Sequence>,
        /// The trade's position among its market's trades, or `None` for a reported trade.
        pub position: Option<BookPosition>,
    }
}

record! {
    /// The position of a cancelled trade among the `Trade` events of its market. Zero stands for no event, or for an
    /// archived one.
    #[derive(Copy)]
    pub struct BookPosition {
        /// The market.
        pub market: MarketId,
        /// The event of the trade, or of the first trade in its chain of corrections.
        pub original: Sequence,
        /// The market's last `Trade` event before `original`.
        pub previous: Sequence,
        /// The market's newest `Trade` event at the time of the cancellation.
        pub newest: Sequence,
        /// The price of the correction, or `None` if the trade was not replaced.
        pub price: Option<Price>,
    }
}

/// All cancellations, and the indexes derived from them.
#[derive(Debug, Default)]
pub struct Cancellations {
    by_trade: BTreeMap<Sequence, Cancellation>,
    /// Maps each cancellation or correction event to its market's newest `Trade` event at that time.
    newest_before: BTreeMap<Sequence, Sequence>,
    /// The current price of each corrected `Trade` event.
    prices: BTreeMap<Sequence, Price>,
    /// One entry per run of consecutive cancelled trades in a market. It maps the run's last `Trade` event to the
    /// `Trade` event before the run, so that one lookup skips the whole run.
    runs: BTreeMap<(MarketId, Sequence), Sequence>,
}

impl Cancellations {
    /// Adds a cancellation. The trades of one chain of corrections must be added oldest first.
    pub fn insert(&mut self, trade: Sequence, cancellation: Cancellation) {
        self.by_trade.insert(trade, cancellation);
        let Some(BookPosition { market, original, previous, newest, price }) = cancellation.position else { return };
        let events = [Some(cancellation.at), cancellation.correction].into_iter().flatten();
        self.newest_before.extend(events.map(|event| (event, newest)));
        if let Some(price) = price {
            self.prices.insert(original, price);
            return;
        }
        self.prices.remove(&original);
        let before = self.runs.remove(&(market, previous)).unwrap_or(previous);
        let next = self.runs.range((Bound::Excluded((market, original)), Bound::Unbounded)).next();
        let last = next.filter(|(_, start)| **start == original).map_or((market, original), |(last, _)| *last);
        self.runs.insert(last, before);
    }

    /// Returns the market's newest `Trade` event as of `event`, which must belong to the market's trade history. The
    /// result is `event` itself, unless `event` is a cancellation or a correction.
    fn trade_event_until(&self, event: Sequence) -> Sequence {
        self.newest_before.get(&event).copied().unwrap_or(event)
    }

    /// Returns the newest `Trade` event that remains in a market once the cancellation at `position`, which has not
    /// been added yet, has taken effect.
    pub fn newest_remaining(&self, position: &BookPosition) -> Sequence {
        let skip_run = |event| self.runs.get(&(position.market, event)).copied().unwrap_or(event);
        match skip_run(position.newest) {
            event if event == position.original && position.price.is_none() => skip_run(position.previous),
            event => event,
        }
    }

    /// Returns a market's newest `Trade` event that stands, up to and including its `Trade` event `event`.
    fn standing_until(&self, market: MarketId, event: Sequence) -> Sequence {
        let run = self.runs.range((market, event)..=(market, Sequence(u64::MAX))).next();
        run.map_or(event, |(_, before)| event.min(*before))
    }

    /// Returns the current price of a `Trade` event, if the trade was corrected.
    pub fn corrected_price(&self, original: Sequence) -> Option<Price> {
        self.prices.get(&original).copied()
    }
}

impl<P: BooksHooks<Venue = Venue>> LedgerOf<P> {
    /// Returns the event that cancelled a trade and the correction that replaced it, or `None` if the trade stands.
    #[must_use]
    pub fn trade_cancellation(&self, trade: Sequence) -> Option<(Sequence, Option<Sequence>)> {
        self.venue.capture.cancellations.by_trade.get(&trade).map(|it| (it.at, it.correction))
    }
}

impl Venue {
    /// Returns a market's last `Trade` event before `before`, whether or not the trade stands. Zero means that there is
    /// none, or that it is archived.
    pub(in crate::venue) fn trade_event_before(
        &self,
        market: MarketId,
        before: Sequence,
        cx: &Context<'_>,
    ) -> Sequence {
        let event = cx.history().book_trade_event_before(market, before, cx.effects);
        self.capture.cancellations.trade_event_until(event.unwrap_or_default())
    }

    /// Like [`Self::trade_event_before`], but skips the trades that were cancelled and not replaced.
    pub(in crate::venue) fn standing_trade_before(
        &self,
        market: MarketId,
        before: Sequence,
        cx: &Context<'_>,
    ) -> Sequence {
        self.capture.cancellations.standing_until(market, self.trade_event_before(market, before, cx))
    }

    /// Returns the current price of a `Trade` event that has the price `executed`, or `None` if the trade was cancelled
    /// and not replaced.
    pub(in crate::venue) fn standing_price(&self, trade: Sequence, executed: Price) -> Option<Price> {
        let cancellations = &self.capture.cancellations;
        if cancellations.by_trade.contains_key(&trade) { cancellations.corrected_price(trade) } else { Some(executed) }
    }
}
