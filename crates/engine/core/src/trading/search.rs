//! Limits the searches of a book that lead to no trade.
//!
//! Matching removes the orders that it reads. A failed fill-or-kill check, or a search past a trader's own orders, removes
//! nothing, so each order of a proposal could read the whole book again. Each account therefore has a budget per proposal.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::AccountId;

/// The number of orders and price levels that an account's long searches may read in one proposal.
const ACCOUNT_STEPS_MAX: u64 = 1 << 18;
/// A search of this length is free, so that ordinary orders are never affected.
const SHORT_STEPS_MAX: u64 = 128;

/// The steps that the current proposal's long searches have taken. They are not part of the state.
#[derive(Debug, Default)]
pub(crate) struct SearchBudget(RefCell<BTreeMap<AccountId, u64>>);

/// A search in progress.
pub(super) struct Search {
    account: AccountId,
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

impl Ledger {
    pub(super) fn begin_search(&self, account: AccountId) -> Search {
        let is_spent = self.search_budget.0.borrow().get(&account) >= Some(&ACCOUNT_STEPS_MAX);
        Search { account, steps: 0, steps_max: if is_spent { SHORT_STEPS_MAX } else { u64::MAX } }
    }

    /// Charges a search to the budget, and rejects it if it was cut short.
    pub(super) fn charge_search(&self, search: &Search) -> Result<(), Rejection> {
        if search.steps > SHORT_STEPS_MAX && self.has(Rule::BoundedSearches) {
            *self.search_budget.0.borrow_mut().entry(search.account).or_default() += search.steps;
        }
        if search.steps > search.steps_max { Err(Rejection::SearchLimit) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, EnterOrder, NewOrder, OrderTerm};
    use crate::event::{EventBody, Record};
    use crate::fixture::{ANN, BOB, Exchange, ISSUER, limit};
    use crate::types::{Quantity, Side, TimeInForce};

    const BOOK: u64 = 2_048;

    fn exchange(level: u32) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.raise_to(level);
        exchange.propose(false, vec![Body::NewOrder(limit(BOB, Side::Sell, 1, 1)); BOOK as usize]);
        exchange
    }

    fn fill_or_kill(account: AccountId, quantity: u64) -> Body {
        Body::NewOrder(NewOrder { time_in_force: TimeInForce::FillOrKill, ..limit(account, Side::Buy, quantity, 1) })
    }

    fn rejection(record: &Record) -> Option<Rejection> {
        if let EventBody::Rejected(rejected) = &record.events[0].body { Some(rejected.reason) } else { None }
    }

    #[test]
    fn long_searches_end_when_their_account_has_spent_its_budget() {
        for (level, last) in [(3, Rejection::NotFillable), (4, Rejection::SearchLimit)] {
            let mut exchange = exchange(level);
            exchange.enter(limit(ANN, Side::Sell, 1, 1));
            let mut orders = vec![fill_or_kill(ANN, BOOK + 1); 200];
            orders.extend([fill_or_kill(ANN, 100), fill_or_kill(ISSUER, 500)]);
            let records = exchange.propose(false, orders);
            let results = [100, 199, 200, 201].map(|index| rejection(&records[index]));
            assert_eq!(results, [Some(Rejection::NotFillable), Some(last), None, None]);
            exchange.accept(fill_or_kill(ANN, 500));
        }
    }

    #[test]
    fn hidden_quantity_beyond_the_limit_price_causes_no_search() {
        let mut exchange = exchange(4);
        let iceberg = EnterOrder { order: limit(BOB, Side::Sell, 50, 9), terms: vec![OrderTerm::Display(Quantity(5))] };
        exchange.accept(Body::EnterOrder(Box::new(iceberg)));
        assert_eq!(exchange.expect_rejection(fill_or_kill(ANN, BOOK + 1)), Rejection::NotFillable);
        assert!(exchange.ledger.search_budget.0.borrow().is_empty());
    }
}
