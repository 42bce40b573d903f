//! Trailing stops. A sell's stop is reached by a trade at least the trailing distance below the highest price since the
//! order's entry. A buy's stop is reached by a trade at least that distance above the lowest price. That highest or
//! lowest price is the order's *peak*. It starts at the [live price](super::prices), if there is one. An order with an
//! activation price counts as entered only when a trade reaches that price.
//!
//! One trade can move the stops of all orders, but the cost of the trade must not be proportional to the number of
//! orders. An older order has seen every price that a newer order has, so a newer order never has a higher peak.
//! Orders with the same peak are therefore adjacent and form a *cohort*, and a new peak merges the newest cohorts into
//! one. For the same reason, a new peak is stored only in the record of the newest order: an order's peak is the
//! maximum [`Stop::peak`] of itself and all newer orders.

use std::collections::{BTreeMap, BTreeSet};

use super::hooks::VenueHooks;
use super::records::{Order, Stop};
use crate::base::{Context, LedgerOf};
use crate::event::{EventBody, StopAmended};
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{OrderId, Price, Sequence, Side};

/// Maps a price to a *height*, so that the same code handles both sides: a sell's height rises with the price, and a
/// buy's height rises as the price falls. The function is its own inverse. Peaks are stored as heights, and a peak of
/// zero means that the order has seen no trade.
pub(super) const fn height(side: Side, price: u64) -> u64 {
    match side {
        Side::Buy => u64::MAX - price,
        Side::Sell => price,
    }
}

/// The trailing rate that equals 100%.
pub(super) const RATE_UNIT: u32 = 1_000_000;

/// The sort key of a trailing stop: the sequence at which it started to trail, and then its order id.
type Rank = (Sequence, OrderId);

/// The distance between a peak and a stop price.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Trail {
    Distance(Price),
    Rate(u32),
}

impl Trail {
    /// Returns the [`height`] of the stop price, or `None` if there is no peak yet or that price is out of range.
    fn below(self, side: Side, peak: u64) -> Option<u64> {
        let distance = match self {
            Self::Distance(distance) => distance.0,
            // Round up, so that the price must move by at least the full rate.
            Self::Rate(rate) => {
                (u128::from(height(side, peak)) * u128::from(rate)).div_ceil(RATE_UNIT.into()).try_into().ok()?
            }
        };
        peak.checked_sub(distance).filter(|_| peak > 0)
    }
}

impl Stop {
    /// Returns the stop's rank. Stops must be restored in ascending order of rank.
    pub(crate) fn trail_order(&self) -> Rank {
        (self.activated.max(Sequence(self.order.0)), self.order)
    }

    /// Returns the event at which the stop started to trail.
    pub(super) fn start(&self) -> Sequence {
        self.trail_order().0
    }

    /// Returns whether the last trade up to [`Self::start`] counts towards the peak.
    pub(super) const fn started_from_a_trade(&self) -> bool {
        self.activated.0 != self.order.0
    }

    const fn distance(&self) -> Trail {
        if self.trail_rate > 0 { Trail::Rate(self.trail_rate) } else { Trail::Distance(self.trail) }
    }

    /// Returns the [`height`] of the price that a trailing stop still awaits before it starts to trail.
    fn activation(&self, side: Side) -> Option<u64> {
        (self.price > Price(0)).then(|| height(side, self.price.0))
    }

    /// Returns whether this is a reached trailing stop whose peak was this price.
    pub(super) const fn has_peak(&self, side: Side, price: Price) -> bool {
        self.has_trail() && self.peak == height(side, price.0)
    }

    /// Starts to trail from a price, unless that price falls short of the activation price.
    pub(super) fn start_from(&mut self, side: Side, last: Option<Price>) {
        let last = last.map(|last| height(side, last.0));
        if let Some(peak) = last.filter(|_| last >= self.activation(side)) {
            (self.price, self.peak) = (Price(0), peak);
        }
    }
}

/// The trailing stop orders on one side of a market.
#[derive(Debug, Default)]
pub(super) struct Trailing {
    slots: BTreeMap<Rank, Slot>,
    /// The cohorts, keyed by the rank at which each starts.
    cohorts: BTreeMap<Rank, Cohort>,
    /// For each cohort, the order that is reached first, keyed by the height of its stop.
    nearest: BTreeSet<(u64, Rank)>,
    /// The orders that do not trail yet, keyed by the height of their activation price.
    inactive: BTreeMap<(u64, OrderId), Slot>,
}

/// Orders that have the same peak.
#[derive(Debug)]
struct Cohort {
    side: Side,
    peak: u64,
    by_trail: BTreeSet<(Trail, Rank)>,
}

impl Cohort {
    /// Returns the order that is reached first, with the [`height`] of its stop price. It has either the smallest
    /// distance or the smallest rate. Returns `None` if no order has a stop price.
    fn nearest(&self) -> Option<(u64, Rank)> {
        let smallest_rate = self.by_trail.range((Trail::Rate(0), Rank::default())..).next();
        let candidates = self.by_trail.first().into_iter().chain(smallest_rate);
        candidates.filter_map(|(trail, rank)| Some((trail.below(self.side, self.peak)?, *rank))).max()
    }
}

impl Trailing {
    pub(super) fn len(&self) -> usize {
        self.slots.len() + self.inactive.len()
    }

    /// Returns whether a trade at this price sets a new peak, or reaches or activates an order.
    pub(super) fn is_moved_by(&self, side: Side, price: Price) -> bool {
        let at = height(side, price.0);
        self.is_peak(at) || self.reached(at).is_some() || self.activated_at(at).next().is_some()
    }

    fn is_peak(&self, at: u64) -> bool {
        self.cohorts.last_key_value().is_some_and(|(_, newest)| newest.peak < at)
    }

    /// Returns an order that a trade at this height reaches, with the height of its stop.
    fn reached(&self, at: u64) -> Option<(Slot, u64)> {
        self.nearest.last().filter(|(stop, _)| *stop >= at).map(|(stop, rank)| (self.slots[rank], *stop))
    }

    /// Returns the orders that a trade at this height activates.
    fn activated_at(&self, at: u64) -> impl Iterator<Item = (OrderId, Slot)> {
        self.inactive.range(..=(at, OrderId(u64::MAX))).map(|((_, order), slot)| (*order, *slot))
    }

    /// Returns the orders whose peak is this price.
    pub(super) fn with_peak(&self, side: Side, price: Price) -> impl Iterator<Item = Slot> {
        let peak = height(side, price.0);
        let cohort = self.cohorts.values().rev().find(|it| it.peak >= peak).filter(|it| it.peak == peak);
        cohort.into_iter().flat_map(|cohort| &cohort.by_trail).map(|(_, rank)| self.slots[rank])
    }

    /// Returns the oldest order whose peak is at most this height.
    pub(super) fn oldest_up_to(&self, peak: u64) -> Option<Slot> {
        let (first, _) = self.cohorts.iter().rev().take_while(|(_, cohort)| cohort.peak <= peak).last()?;
        self.slots.range(*first..).next().map(|(_, slot)| *slot)
    }

    /// Returns the orders that started to trail at or after this event, newest first.
    pub(super) fn started_since(&self, event: Sequence) -> impl Iterator<Item = Slot> {
        self.slots.range((event, OrderId(0))..).rev().map(|(_, slot)| *slot)
    }

    /// Adds an order. If it is active, all newer orders must have the same peak.
    pub(super) fn push(&mut self, side: Side, slot: Slot, stop: &Stop) {
        if let Some(activation) = stop.activation(side) {
            self.inactive.insert((activation, stop.order), slot);
            return;
        }
        let rank = stop.trail_order();
        self.slots.insert(rank, slot);
        self.join(rank, Cohort { side, peak: stop.peak, by_trail: BTreeSet::from([(stop.distance(), rank)]) });
    }

    /// Raises all lower peaks to `peak`. Returns the slot of the newest order if any peak changed.
    fn rise(&mut self, side: Side, peak: u64) -> Option<Slot> {
        let (&rank, &slot) = self.slots.last_key_value().filter(|_| self.is_peak(peak))?;
        self.join(rank, Cohort { side, peak, by_trail: BTreeSet::new() });
        Some(slot)
    }

    /// Adds a cohort as the newest, and merges into it all cohorts whose peak is not higher.
    fn join(&mut self, mut first: Rank, mut cohort: Cohort) {
        while let Some((&older, _)) = self.cohorts.last_key_value().filter(|(_, older)| older.peak <= cohort.peak) {
            let mut others = self.take(older).by_trail;
            // Merge the smaller set into the larger, so that each order moves O(log n) times.
            if others.len() > cohort.by_trail.len() {
                std::mem::swap(&mut others, &mut cohort.by_trail);
            }
            cohort.by_trail.extend(others);
            first = first.min(older);
        }
        self.put(first, cohort);
    }

    /// Removes an order. If it was active, returns the slot of the next older order.
    fn remove(&mut self, side: Side, stop: &Stop) -> Option<Slot> {
        if let Some(activation) = stop.activation(side) {
            self.inactive.remove(&(activation, stop.order));
            return None;
        }
        let rank = stop.trail_order();
        let first = *self.cohort_of(rank).0;
        let mut cohort = self.take(first);
        cohort.by_trail.remove(&(stop.distance(), rank));
        if !cohort.by_trail.is_empty() {
            self.put(first, cohort);
        }
        self.slots.remove(&rank);
        self.slots.range(..rank).next_back().map(|(_, slot)| *slot)
    }

    fn cohort_of(&self, rank: Rank) -> (&Rank, &Cohort) {
        self.cohorts.range(..=rank).next_back().expect("every active trailing order is in a cohort")
    }

    fn take(&mut self, first: Rank) -> Cohort {
        let cohort = self.cohorts.remove(&first).expect("a cohort starts at this rank");
        if let Some(nearest) = cohort.nearest() {
            self.nearest.remove(&nearest);
        }
        cohort
    }

    fn put(&mut self, first: Rank, cohort: Cohort) {
        self.nearest.extend(cohort.nearest());
        self.cohorts.insert(first, cohort);
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns an open order's current stop price. Returns `None` if the order has no stop, or has a trailing stop that
    /// is not activated, has seen no trade, or would have a stop price out of range.
    #[must_use]
    pub fn stop_price(&self, id: OrderId) -> Option<Price> {
        let (&Order { market, side, .. }, stop) = (self.order(id)?, self.venue.stop_of(id)?);
        if !stop.trails() {
            return Some(stop.price);
        }
        if stop.activation(side).is_some() {
            return None;
        }
        let (_, cohort) = self.venue.markets.find(market)?.stops.trailing(side).cohort_of(stop.trail_order());
        Some(Price(height(side, stop.distance().below(side, cohort.peak)?)))
    }

    /// Marks the trailing stops that a trade reaches. They keep their current stop price.
    pub(super) fn reach_trailing_stops(&mut self, market: Slot, price: Price) {
        for side in [Side::Buy, Side::Sell] {
            let at = height(side, price.0);
            while let Some((slot, reached)) = self.venue.markets[market].stops.trailing(side).reached(at) {
                let rank = self.venue.orders.stops[&slot].trail_order();
                let peak = self.venue.markets[market].stops.trailing(side).cohort_of(rank).1.peak;
                let stop = Stop { price: Price(height(side, reached)), ..self.end_wait(market, slot) };
                let stop = if self.has(Rule::StopsSurvivePhases) {
                    // Keep the trailing distance and the peak. They are needed if a trade is cancelled before the order
                    // is triggered.
                    Stop { peak, reached: self.sequence(), ..stop }
                } else {
                    Stop { trail: Price(0), peak: 0, ..stop }
                };
                self.wait(market, slot, stop);
            }
        }
    }

    /// Moves and activates the trailing stops for a new last price.
    pub(super) fn follow_price(&mut self, market: Slot, price: Price) {
        for side in [Side::Buy, Side::Sell] {
            let at = height(side, price.0);
            if let Some(newest) = self.venue.markets[market].stops.trailing_mut(side).rise(side, at) {
                self.store_peak(newest, at);
            }
            // Orders that start together are ranked by id, and must be added in that order.
            let activated: BTreeMap<_, _> = self.venue.markets[market].stops.trailing(side).activated_at(at).collect();
            for slot in activated.into_values() {
                let stop = self.end_wait(market, slot);
                self.wait(market, slot, Stop { price: Price(0), peak: at, activated: self.sequence(), ..stop });
            }
        }
    }

    /// Emits the final stop price of a trailing stop that is about to be triggered or cancelled. Trailing emits no
    /// events, so the journal would otherwise not show the price with which the order ended.
    #[cold]
    pub(super) fn report_trailed_price(&mut self, slot: Slot, cx: &mut Context<'_>) {
        let Order { id: order, account, market, .. } = self.venue.orders.entries[slot].order;
        let has_trailed = self.venue.orders.stops.get(&slot).is_some_and(Stop::has_trail);
        if let Some(price) = self.stop_price(order).filter(|_| has_trailed && self.has(Rule::StopsSurvivePhases)) {
            self.emit(EventBody::StopAmended(StopAmended { order, account, market, price }), cx);
        }
    }

    /// Removes a trailing order. The peak stored in its record still applies to older orders, so that peak moves to the
    /// record of the next older order.
    pub(super) fn end_trail(&mut self, market: Slot, side: Side, stop: &Stop) {
        if let Some(older) = self.venue.markets[market].stops.trailing_mut(side).remove(side, stop) {
            self.store_peak(older, stop.peak);
        }
    }

    fn store_peak(&mut self, slot: Slot, peak: u64) {
        self.touch(Table::Stop, slot);
        let stop = self.venue.orders.stops.get_mut(&slot).expect("a trailing order has a stop");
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
    fn peaks_are_restored_in_the_order_of_activation() {
        let mut exchange = Exchange::new();
        exchange.raise();
        trade(&mut exchange, 1_000);
        let (rate, distance) = (OrderTerm::TrailRate(500_000), OrderTerm::Trail(Price(600)));
        let from = |price| OrderTerm::Activation(Price(price));
        for terms in [vec![rate, from(1_100)], vec![rate, from(1_050)], vec![distance], vec![rate, from(2_000)]] {
            exchange.accept(Body::EnterOrder(Box::new(EnterOrder { order: limit(ANN, Side::Sell, 1, 1), terms })));
        }
        for (price, expected) in [
            (900, [None, None, Some(400), None]),
            (1_101, [Some(550), Some(550), Some(501), None]),
            (1_900, [Some(950), Some(950), Some(1_300), None]),
        ] {
            trade(&mut exchange, price);
            exchange.restore();
            let stops = exchange.ledger.orders(ANN).map(|order| exchange.ledger.stop_price(order.id));
            assert_eq!(stops.collect::<Vec<_>>(), expected.map(|stop| stop.map(Price)), "after {price}");
        }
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
