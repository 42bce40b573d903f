//! Limits the searches of a book that remove none of the orders that they read.
//!
//! Matching removes the orders that it reads. A failed fill-or-kill check, or a search past a trader's own orders, does not,
//! so each order of a proposal could read the whole book again. These searches share one budget per proposal. Once it is
//! spent, new orders that need a long search are rejected, and reached stops wait for the next proposal.

use super::Venue;
use super::hooks::VenueHooks;
use crate::base::{Context, LedgerOf};
use crate::rejection::Rejection;
use crate::rules::Rule;

/// A search of this length is free, so that ordinary orders are never affected.
const SHORT_STEPS_MAX: u64 = 128;

/// A search in progress.
pub(super) struct Search {
    steps: u64,
    steps_max: u64,
}

impl Search {
    /// Counts a step, and returns whether it is allowed.
    pub fn step(&mut self) -> bool {
        self.steps += 1;
        self.steps <= self.steps_max
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Charges a search to the budget, and rejects it if it was cut short.
    pub(super) fn charge_search(&self, search: &Search, cx: &Context<'_>) -> Result<(), Rejection> {
        if search.steps > SHORT_STEPS_MAX && self.has(Rule::BoundedSearches) {
            cx.search_budget.charge(search.steps);
        }
        if search.steps > search.steps_max { Err(Rejection::SearchLimit) } else { Ok(()) }
    }
}

impl Venue {
    pub(super) fn begin_search(&self, cx: &Context<'_>) -> Search {
        Search { steps: 0, steps_max: if cx.search_budget.is_spent() { SHORT_STEPS_MAX } else { u64::MAX } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, EnterOrder, NewOrder, OrderTerm};
    use crate::event::{EventBody, Record};
    use crate::fixture::{ANN, BOB, BOLT, Exchange, FUNDS, ISSUER, limit};
    use crate::types::{Price, Quantity, Side, TimeInForce};

    const BOOK: u64 = 2_048;

    fn exchange(level: u32) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.raise_to(level);
        exchange.propose(false, vec![Body::NewOrder(limit(BOB, Side::Sell, 1, 1)); BOOK as usize]);
        exchange
    }

    fn fill_or_kill(quantity: u64) -> Body {
        Body::NewOrder(NewOrder { time_in_force: TimeInForce::FillOrKill, ..limit(ANN, Side::Buy, quantity, 1) })
    }

    fn stop(quantity: u64) -> Body {
        let order = NewOrder { time_in_force: TimeInForce::FillOrKill, ..limit(ANN, Side::Buy, quantity, 1) };
        Body::EnterOrder(Box::new(EnterOrder { order, terms: vec![OrderTerm::Stop(Price(1))] }))
    }

    fn rejection(record: &Record) -> Option<Rejection> {
        if let EventBody::Rejected(rejected) = &record.events[0].body { Some(rejected.reason) } else { None }
    }

    #[test]
    fn long_searches_end_when_the_proposal_has_spent_its_budget() {
        for (level, last) in [(3, Rejection::NotFillable), (4, Rejection::SearchLimit)] {
            let mut exchange = exchange(level);
            exchange.enter(limit(ANN, Side::Sell, 1, 1));
            let mut orders = vec![fill_or_kill(BOOK + 1); 200];
            orders.extend([fill_or_kill(100), stop(500)]);
            let records = exchange.propose(false, orders);
            let results = [100, 199, 200, 201].map(|index| rejection(&records[index]));
            assert_eq!(results, [Some(Rejection::NotFillable), Some(last), None, (level == 4).then_some(last)]);
            exchange.accept(fill_or_kill(500));
        }
    }

    #[test]
    fn reached_stops_wait_for_the_next_budget() {
        let mut exchange = exchange(4);
        exchange.enter(limit(ANN, Side::Sell, 1, 1));
        exchange.propose(false, vec![stop(BOOK); 300]);
        exchange.accept(stop(500));
        exchange.enter(limit(ISSUER, Side::Buy, 1, 1));
        for _ in 0..2 {
            assert_eq!(exchange.ledger.next_deadline(), Some(exchange.ledger.time()), "a tick is due");
            exchange.restore();
            exchange.wait_until(0);
        }
        assert_eq!((exchange.balance(ANN, BOLT), exchange.ledger.next_deadline()), ((FUNDS + 500, 1), None));
    }

    #[test]
    fn hidden_quantity_beyond_the_limit_price_causes_no_search() {
        let mut exchange = exchange(4);
        let iceberg = EnterOrder { order: limit(BOB, Side::Sell, 50, 9), terms: vec![OrderTerm::Display(Quantity(5))] };
        exchange.accept(Body::EnterOrder(Box::new(iceberg)));
        // Searching the book for each of these orders would spend the budget.
        let records = exchange.propose(false, vec![fill_or_kill(BOOK + 1); 200]);
        assert!(records.iter().all(|record| rejection(record) == Some(Rejection::NotFillable)));
    }
}
