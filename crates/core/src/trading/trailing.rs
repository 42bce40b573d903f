//! Trailing stops. A sell's stop is reached by a trade at least the trailing distance below the highest price since the
//! order's entry. A buy's stop is reached by a trade at least that distance above the lowest price. That highest or
//! lowest price is the order's *peak*. It starts at the last trade price before the order's entry.
//!
//! One trade can move the stops of all orders, but the cost of the trade must not be proportional to the number of
//! orders. An older order has seen every price that a newer order has, so peaks never increase with the order id.
//! Orders with the same peak are therefore adjacent and form a *cohort*, and a new peak merges the newest cohorts into
//! one. For the same reason, a new peak is stored only in the record of the newest order: an order's peak is the
//! maximum [`Stop::peak`] of itself and all newer orders.

use std::collections::{BTreeMap, BTreeSet};

use crate::ledger::Ledger;
use crate::ledger::records::Stop;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{OrderId, Price, Side};

/// Maps a price to a *height*, so that the same code handles both sides: a sell's height rises with the price, and a
/// buy's height rises as the price falls. The function is its own inverse. Peaks are stored as heights, and a peak of
/// zero means that the order has seen no trade.
pub(super) const fn height(side: Side, price: u64) -> u64 {
    match side {
        Side::Buy => u64::MAX - price,
        Side::Sell => price,
    }
}

/// The trailing stop orders on one side of a market.
#[derive(Debug, Default)]
pub(super) struct Trailing {
    slots: BTreeMap<OrderId, Slot>,
    /// The cohorts, keyed by the order id at which each starts.
    cohorts: BTreeMap<OrderId, Cohort>,
    /// For each cohort, the order that is reached first, keyed by the height of its stop.
    nearest: BTreeSet<(u64, OrderId)>,
}

/// Orders that have the same peak.
#[derive(Debug)]
struct Cohort {
    peak: u64,
    by_trail: BTreeSet<(Price, OrderId)>,
}

impl Cohort {
    /// Returns the order with the smallest trailing distance, which triggers first, with the [`height`] of its stop
    /// price. Returns `None` if the cohort is empty, or if that stop price would be outside the range of prices.
    fn nearest(&self) -> Option<(u64, OrderId)> {
        let (trail, order) = self.by_trail.first()?;
        Some((self.peak.checked_sub(trail.0)?, *order))
    }
}

impl Trailing {
    #[inline]
    pub(super) fn len(&self) -> usize {
        self.slots.len()
    }

    /// Returns whether a trade at this price sets a new peak or reaches an order.
    pub(super) fn is_moved_by(&self, side: Side, price: Price) -> bool {
        let at = height(side, price.0);
        self.is_peak(at) || self.reached(at).is_some()
    }

    fn is_peak(&self, at: u64) -> bool {
        self.cohorts.last_key_value().is_some_and(|(_, newest)| newest.peak < at)
    }

    /// Returns an order that a trade at this height reaches, with the height of its stop.
    fn reached(&self, at: u64) -> Option<(Slot, u64)> {
        self.nearest.last().filter(|(stop, _)| *stop >= at).map(|(stop, order)| (self.slots[order], *stop))
    }

    /// Adds an order, which must be newer than all others.
    pub(super) fn push(&mut self, slot: Slot, stop: &Stop) {
        self.slots.insert(stop.order, slot);
        self.join(stop.order, Cohort { peak: stop.peak, by_trail: BTreeSet::from([(stop.trail, stop.order)]) });
    }

    /// Raises all lower peaks to `peak`. Returns the slot of the newest order if any peak changed.
    fn rise(&mut self, peak: u64) -> Option<Slot> {
        let (&order, &slot) = self.slots.last_key_value().filter(|_| self.is_peak(peak))?;
        self.join(order, Cohort { peak, by_trail: BTreeSet::new() });
        Some(slot)
    }

    /// Adds a cohort as the newest, and merges into it all cohorts whose peak is not higher.
    fn join(&mut self, mut first: OrderId, mut cohort: Cohort) {
        while let Some((&older, _)) = self.cohorts.last_key_value().filter(|(_, older)| older.peak <= cohort.peak) {
            let mut others = self.take(older).by_trail;
            // Merge the smaller set into the larger, so that each order moves O(log n) times.
            if others.len() > cohort.by_trail.len() {
                std::mem::swap(&mut others, &mut cohort.by_trail);
            }
            cohort.by_trail.extend(others);
            first = older;
        }
        self.put(first, cohort);
    }

    /// Removes an order, and returns the slot of the next older order.
    fn remove(&mut self, stop: &Stop) -> Option<Slot> {
        let first = *self.cohort_of(stop.order).0;
        let mut cohort = self.take(first);
        cohort.by_trail.remove(&(stop.trail, stop.order));
        if !cohort.by_trail.is_empty() {
            self.put(first, cohort);
        }
        self.slots.remove(&stop.order);
        self.slots.range(..stop.order).next_back().map(|(_, slot)| *slot)
    }

    fn cohort_of(&self, order: OrderId) -> (&OrderId, &Cohort) {
        self.cohorts.range(..=order).next_back().expect("every trailing order is in a cohort")
    }

    fn take(&mut self, first: OrderId) -> Cohort {
        let cohort = self.cohorts.remove(&first).expect("a cohort starts at this id");
        if let Some(nearest) = cohort.nearest() {
            self.nearest.remove(&nearest);
        }
        cohort
    }

    fn put(&mut self, first: OrderId, cohort: Cohort) {
        self.nearest.extend(cohort.nearest());
        self.cohorts.insert(first, cohort);
    }
}

impl Ledger {
    /// Returns an open order's current stop price. Returns `None` if the order has no stop, or has a trailing stop and
    /// the market has had no trade or the stop price would be out of range.
    #[must_use]
    pub fn stop_price(&self, id: OrderId) -> Option<Price> {
        let (order, stop) = (self.order(id)?, self.orders.stops.get(&self.orders.slot(id)?)?);
        if stop.trail == Price(0) {
            return Some(stop.price);
        }
        let (_, cohort) = self.markets.find(order.market)?.stops.trailing(order.side).cohort_of(id);
        Some(Price(height(order.side, cohort.peak.checked_sub(stop.trail.0)?)))
    }

    /// Updates the trailing stops after a trade. A trailing stop that the trade reaches becomes a fixed stop at its
    /// current stop price.
    pub(super) fn follow_trade(&mut self, market: Slot, price: Price) {
        for side in [Side::Buy, Side::Sell] {
            let at = height(side, price.0);
            if let Some(newest) = self.markets[market].stops.trailing_mut(side).rise(at) {
                self.store_peak(newest, at);
            }
            while let Some((slot, reached)) = self.markets[market].stops.trailing(side).reached(at) {
                let stop = self.end_wait(market, slot);
                self.wait(market, slot, Stop { price: Price(height(side, reached)), trail: Price(0), peak: 0, ..stop });
            }
        }
    }

    /// Removes a trailing order. The peak stored in its record still applies to older orders, so that peak moves to the
    /// record of the next older order.
    pub(super) fn end_trail(&mut self, market: Slot, side: Side, stop: &Stop) {
        if let Some(older) = self.markets[market].stops.trailing_mut(side).remove(stop) {
            self.store_peak(older, stop.peak);
        }
    }

    fn store_peak(&mut self, slot: Slot, peak: u64) {
        self.touch(Table::Stop, slot);
        let stop = self.orders.stops.get_mut(&slot).expect("a trailing order has a stop");
        stop.peak = stop.peak.max(peak);
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, EnterOrder, OrderTerm};
    use crate::fixture::{ANN, BOB, Exchange, ISSUER, limit};
    use crate::state::Table;
    use crate::types::{Price, Side};

    fn trade(exchange: &mut Exchange, price: u64) {
        exchange.enter(limit(BOB, Side::Buy, 1, price));
        exchange.enter(limit(ISSUER, Side::Sell, 1, price));
    }

    #[test]
    fn trade_moves_all_trailing_stops_by_writing_one_record() {
        let mut exchange = Exchange::new();
        for last in (150..200).rev() {
            trade(&mut exchange, last);
            let (order, terms) = (limit(ANN, Side::Sell, 1, 1), vec![OrderTerm::Trail(Price(100))]);
            exchange.accept(Body::EnterOrder(Box::new(EnterOrder { order, terms })));
        }
        exchange.ledger.take_changes(&mut Vec::new(), usize::MAX);
        trade(&mut exchange, 190);
        let mut changed = Vec::new();
        exchange.ledger.take_changes(&mut changed, usize::MAX);
        assert_eq!(changed.iter().filter(|key| key.table == Table::Stop).count(), 1);
        let stops: Vec<_> = exchange.ledger.orders(ANN).map(|order| exchange.ledger.stop_price(order.id)).collect();
        assert_eq!(stops, (50..100).rev().map(|stop| Some(Price(stop.max(90)))).collect::<Vec<_>>());
    }
}
