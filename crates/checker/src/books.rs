//! The books as the records alone tell them: balances as the fold of postings, orders as the fold of
//! their events.

use std::collections::BTreeMap;

use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, Posting, RecordView};
use counterfoil_core::reply::OrderSummary;
use counterfoil_core::types::{AccountId, AssetId, CancelReason, OrderId, Quantity, Sequence};

/// What was ordered, and what became of it.
#[derive(Debug, Clone, Copy, Default)]
struct Ordered {
    quantity: u64,
    filled: u64,
    open: u64,
    cancelled: u64,
}

/// What the postings make of a balance.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Folded {
    posted: i64,
    reserved: i64,
    postings: u64,
    last_posting: Sequence,
}

/// Balances and open orders, and how the others ended.
#[derive(Debug, Default)]
pub(crate) struct Books {
    ended: BTreeMap<OrderId, Option<CancelReason>>,
    balances: BTreeMap<(AccountId, AssetId), Folded>,
    open: BTreeMap<OrderId, Ordered>,
}

impl Books {
    /// Adds a record, or says what does not add up.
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
            *folded = Folded {
                posted: folded.posted.saturating_add(posting.amount.0),
                reserved: folded.reserved.saturating_add(posting.hold.0),
                postings: folded.postings + 1,
                last_posting: event,
            };
            if (folded.posted, folded.reserved) != (posting.posted.0, posting.reserved.0) {
                return Err(format!("{posting:?} tells another balance than {folded:?}"));
            }
            if folded.postings != posting.number || event.0.checked_sub(posting.back) != Some(before.0) {
                return Err(format!("{posting:?} does not follow the posting of event {before}"));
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
                let ordered = Ordered { quantity, open: quantity, ..Ordered::default() };
                self.open.insert(OrderId(sequence.0), ordered);
                Ok(())
            }
            EventBody::Trade(trade) => {
                self.fill(trade.maker, trade.quantity, trade.maker_open)?;
                self.fill(trade.taker, trade.quantity, trade.taker_open)
            }
            EventBody::OrderReplaced(replaced) => self.change(replaced.order, |order| {
                // The new total counts what is filled, and not what self-trade prevention took.
                *order = Ordered {
                    quantity: replaced.quantity.0,
                    open: replaced.open.0,
                    cancelled: 0,
                    filled: order.filled,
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

    /// Changes an order; `change` answers what the event says is open.
    fn change(&mut self, id: OrderId, change: impl FnOnce(&mut Ordered) -> u64) -> Result<(), String> {
        let order = self.open.get_mut(&id).ok_or_else(|| format!("order {id} is not open"))?;
        let open = change(order);
        if order.open != open {
            return Err(format!("order {id} has {} open, the event says {open}", order.open));
        }
        let all = u128::from(order.filled) + u128::from(order.open) + u128::from(order.cancelled);
        if all != u128::from(order.quantity) {
            return Err(format!("order {id}: filled, open and cancelled are not what was ordered: {order:?}"));
        }
        if open == 0 {
            self.open.remove(&id);
            self.ended.insert(id, None);
        }
        Ok(())
    }

    /// What a command is told that came too late for an order.
    pub(crate) fn ending(&self, id: OrderId) -> Option<OrderSummary> {
        self.ended.get(&id).map(|reason| OrderSummary::ended(id, *reason))
    }

    /// Compares with the state that the ledger keeps.
    pub(crate) fn compare(&self, ledger: &Ledger) -> Result<(), String> {
        for (&(account, asset), folded) in &self.balances {
            let kept = ledger.balance(account, asset).map(|balance| Folded {
                posted: balance.posted.0,
                reserved: balance.reserved.0,
                postings: balance.postings,
                last_posting: balance.last_posting,
            });
            if kept.unwrap_or_default() != *folded {
                return Err(format!(
                    "account {account}, asset {asset}: {kept:?} is not the fold of postings, {folded:?}"
                ));
            }
        }
        for (&id, folded) in &self.open {
            let kept = ledger.order(id).map(|order| (order.filled.0, order.open.0));
            if kept != Some((folded.filled, folded.open)) {
                return Err(format!("order {id}: {kept:?} is not the fold of its events, {folded:?}"));
            }
        }
        Ok(())
    }
}
