//! Recomputes the books from the records alone: balances by folding postings, and orders by folding their events.

use std::collections::BTreeMap;

use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, Posting, RecordView};
use counterfoil_core::reply::OrderSummary;
use counterfoil_core::types::{AccountId, AssetId, CancelReason, OrderId, Quantity, Sequence};

/// An order's total quantity, and how much of it is filled, open and cancelled.
#[derive(Debug, Clone, Copy, Default)]
struct OrderTotals {
    quantity: u64,
    filled: u64,
    open: u64,
    cancelled: u64,
    /// Whether a trade was cancelled. These totals still count it, unlike the total in an event.
    is_revised: bool,
}

/// A balance computed from its postings.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct ComputedBalance {
    posted: i64,
    reserved: i64,
    postings: u64,
    last_posting: Sequence,
}

/// The balances, the open orders, and the final state of ended orders.
#[derive(Debug, Default)]
pub(crate) struct Books {
    ended: BTreeMap<OrderId, Option<CancelReason>>,
    balances: BTreeMap<(AccountId, AssetId), ComputedBalance>,
    open: BTreeMap<OrderId, OrderTotals>,
}

impl Books {
    /// Applies a record. Returns a description of the first inconsistency, if any.
    pub(crate) fn add(&mut self, record: RecordView<'_>) -> Result<(), String> {
        for (sequence, body, postings) in record.events() {
            self.post(sequence, postings).map_err(|what| format!("event {sequence}: {what}"))?;
            self.event(sequence, body).map_err(|what| format!("event {sequence}: {what}"))?;
        }
        Ok(())
    }

    fn post(&mut self, event: Sequence, postings: &[Posting]) -> Result<(), String> {
        let mut sums: BTreeMap<AssetId, i128> = BTreeMap::new();
        for posting in postings {
            *sums.entry(posting.asset).or_default() += i128::from(posting.amount.0);
            let folded = self.balances.entry((posting.account, posting.asset)).or_default();
            let before = folded.last_posting;
            *folded = ComputedBalance {
                posted: folded.posted.saturating_add(posting.amount.0),
                reserved: folded.reserved.saturating_add(posting.hold.0),
                postings: folded.postings + 1,
                last_posting: event,
            };
            if (folded.posted, folded.reserved) != (posting.posted.0, posting.reserved.0) {
                return Err(format!("the balance in {posting:?} differs from the computed {folded:?}"));
            }
            if folded.postings != posting.number || event.0.checked_sub(posting.back) != Some(before.0) {
                return Err(format!("{posting:?} does not link to the previous posting, in event {before}"));
            }
        }
        match sums.iter().find(|(_, sum)| **sum != 0) {
            Some((asset, sum)) => Err(format!("its postings of asset {asset} sum to {sum}")),
            None => Ok(()),
        }
    }

    fn event(&mut self, sequence: Sequence, body: &EventBody) -> Result<(), String> {
        match body {
            EventBody::OrderAccepted(accepted) => {
                let quantity = accepted.order.quantity.0;
                let ordered = OrderTotals { quantity, open: quantity, ..OrderTotals::default() };
                self.open.insert(OrderId(sequence.0), ordered);
                Ok(())
            }
            EventBody::Trade(trade) => {
                self.fill(trade.maker, trade.quantity, trade.maker_open)?;
                self.fill(trade.taker, trade.quantity, trade.taker_open)
            }
            EventBody::TradeCancelled(it) => {
                for id in [it.trade.buy_order, it.trade.sell_order] {
                    self.open.entry(id).and_modify(|order| order.is_revised = true);
                }
                Ok(())
            }
            EventBody::OrderReplaced(replaced) => self.change(replaced.order, |order| {
                let is_revised = order.is_revised;
                // The new total includes the filled quantity, but not what self-trade prevention removed.
                *order = OrderTotals {
                    quantity: if is_revised { order.filled + replaced.open.0 } else { replaced.quantity.0 },
                    open: replaced.open.0,
                    cancelled: 0,
                    ..*order
                };
                replaced.open.0
            }),
            EventBody::OrderReduced(reduced) => self.change(reduced.order, |order| {
                order.cancelled += reduced.reduced.0;
                order.open = order.open.saturating_sub(reduced.reduced.0);
                reduced.open.0
            }),
            EventBody::OrderCancelled(cancelled) => {
                let ended = self.change(cancelled.order, |order| {
                    order.cancelled += cancelled.open.0;
                    order.open = order.open.saturating_sub(cancelled.open.0);
                    0
                });
                self.ended.insert(cancelled.order, Some(cancelled.reason));
                ended
            }
            _ => Ok(()),
        }
    }

    fn fill(&mut self, id: OrderId, quantity: Quantity, open: Quantity) -> Result<(), String> {
        self.change(id, |order| {
            order.filled += quantity.0;
            order.open = order.open.saturating_sub(quantity.0);
            open.0
        })
    }

    /// Updates an order and checks its quantities. `change` returns the open quantity according to the event.
    fn change(&mut self, id: OrderId, change: impl FnOnce(&mut OrderTotals) -> u64) -> Result<(), String> {
        let order = self.open.get_mut(&id).ok_or_else(|| format!("order {id} is not open"))?;
        let open = change(order);
        if order.open != open {
            return Err(format!("order {id} has {} open, but the event reports {open}", order.open));
        }
        let all = u128::from(order.filled) + u128::from(order.open) + u128::from(order.cancelled);
        if all != u128::from(order.quantity) {
            return Err(format!(
                "order {id}: filled, open and cancelled do not sum to the ordered quantity: {order:?}"
            ));
        }
        if open == 0 {
            self.open.remove(&id);
            self.ended.insert(id, None);
        }
        Ok(())
    }

    /// Returns the summary of an order that has ended, as reported to a later command that refers to the order.
    pub(crate) fn ending(&self, id: OrderId) -> Option<OrderSummary> {
        self.ended.get(&id).map(|reason| OrderSummary::ended(id, *reason))
    }

    /// Compares the computed books with the ledger's state.
    pub(crate) fn compare(&self, ledger: &Ledger) -> Result<(), String> {
        for (&(account, asset), folded) in &self.balances {
            let kept = ledger.balance(account, asset).map(|balance| ComputedBalance {
                posted: balance.posted.0,
                reserved: balance.reserved.0,
                postings: balance.postings,
                last_posting: balance.last_posting,
            });
            if kept.unwrap_or_default() != *folded {
                return Err(format!(
                    "account {account}, asset {asset}: the ledger has {kept:?}, but the postings give {folded:?}"
                ));
            }
        }
        for (&id, folded) in &self.open {
            let kept = ledger.order(id).map(|order| (order.filled.0, order.open.0));
            if kept != Some((folded.filled, folded.open)) {
                return Err(format!("order {id}: the ledger has {kept:?}, but its events give {folded:?}"));
            }
        }
        Ok(())
    }
}
