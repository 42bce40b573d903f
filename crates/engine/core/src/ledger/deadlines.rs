//! Deadlines: the expiry of orders, pending transfers and lots, and scheduled market changes.

use super::Ledger;
use crate::context::{Application, Context};
use crate::event::Effects;
use crate::types::{
    AccountId, AssetId, CancelReason, Code, CommandId, LeaseId, MarketId, OrderId, Sequence, SessionId, Timestamp,
};

/// An action that is due at a given time. Deadlines with the same time are processed in this type's sort order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deadline {
    /// The due time.
    pub at: Timestamp,
    /// The action.
    pub due: Due,
}

/// The action at a deadline, which is usually an expiry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    /// A scheduled phase change. It sorts before order expiries with the same time, so that day orders take part in the
    /// closing auction before they expire.
    Phase(MarketId),
    /// The end of an auction's random delay.
    RandomEnd(MarketId),
    /// The end of an auction that has an end time: either a price band breach started the auction, or its end was
    /// postponed.
    Auction(MarketId),
    /// The expiry of an open order.
    Order(OrderId),
    /// The expiry of a pending transfer or transaction.
    Pending(CommandId),
    /// The expiry of an account's cancel-all timer.
    OrdersOf(AccountId),
    /// The expiry of a lot.
    Lot(AssetId, Code),
    /// The expiry of a cancel-on-disconnect timer.
    Session(AccountId, SessionId),
    /// The settlement or expiry of a trade report.
    Report(Sequence),
    /// The end of a lease.
    Lease(AccountId, LeaseId),
}

/// The maximum number of deadlines that one call to [`Ledger::end_due`] processes.
const DEADLINES_PER_STEP: usize = 1 << 13;

impl Ledger {
    /// Returns the next time at which work is due: an expiry, a market change, or the triggering of a stop order.
    #[must_use]
    pub fn next_deadline(&self) -> Option<Timestamp> {
        // Work that did not fit in an earlier record is due immediately.
        let is_now = self.has_reached_stops()
            || !self.uncrossing.is_empty()
            || self.has_bulk_cancellation()
            || self.peak_searches.are_in_progress();
        if is_now { Some(self.header.time) } else { self.deadlines.first().map(|deadline| deadline.at) }
    }

    /// Processes the deadlines that are due at the time of a [started](Self::begin) proposal, each in its own record.
    /// Unfinished bulk cancellations and auctions, and reached stop orders, come first. Processes at most a few
    /// thousand per call, and returns whether more may be due.
    pub fn end_due(&mut self, application: &Application, effects: &mut Effects) -> bool {
        let cx = &mut Context::new(application, effects);
        for _ in 0..DEADLINES_PER_STEP {
            // Return after each record of a bulk cancellation or an uncrossing. Such a record can be large, so the
            // caller needs the chance to drain `effects`.
            if self.has_bulk_cancellation() {
                self.continue_bulk_cancellation(cx);
                return true;
            }
            if let Some(market) = self.uncrossing.first().copied() {
                self.continue_uncrossing(market, cx);
                return true;
            }
            if self.enter_next_reached(cx) {
                continue;
            }
            let Some(&deadline) = self.deadlines.first().filter(|deadline| deadline.at <= cx.stamp.time) else {
                return false;
            };
            if self.defer_expiry() {
                continue;
            }
            self.begin_record(None, cx);
            match deadline.due {
                Due::Phase(market) => self.change_as_scheduled(market, deadline.at, cx),
                Due::RandomEnd(market) | Due::Auction(market) => self.end_timed_auction(market, deadline.at, cx),
                Due::Order(id) => {
                    let slot = self.orders.slot(id).expect("an order's deadline is removed when the order ends");
                    self.cancel_resting(slot, CancelReason::Expired, cx);
                }
                Due::Pending(id) => self.expire_pending(id, cx),
                Due::OrdersOf(account) => self.cancel_on_timer_expiry(account, cx),
                Due::Lot(asset, number) => self.expire_lot(asset, number, cx),
                Due::Session(account, session) => self.cancel_on_session_expiry(account, session, cx),
                Due::Report(id) => self.report_due(id, cx),
                Due::Lease(account, lease) => self.lease_due(account, lease, cx),
            }
            self.finish_record(cx);
        }
        self.next_deadline().is_some_and(|next| next <= cx.stamp.time)
    }

    /// Writes the next record of an uncrossing.
    #[cold]
    fn continue_uncrossing(&mut self, market: MarketId, cx: &mut Context<'_>) {
        let (mark, before) = (cx.effects.mark(), self.sequence());
        self.begin_record(None, cx);
        self.uncross(market, cx);
        self.finish_record(cx);
        // Discard the record if it has no events, because a record must not be empty. This happens if commands have
        // cancelled all remaining orders since the previous record of the uncrossing.
        if self.sequence() == before {
            cx.effects.rewind(&mark);
        }
    }
}
