//! Deadlines: the expiry of orders, pending transfers and lots, and scheduled market changes.

use super::Ledger;
use crate::base::{Application, Context, Due};
use crate::event::Effects;
use crate::types::Timestamp;

/// The maximum number of deadlines that one call to [`Ledger::end_due`] processes.
const DEADLINES_PER_STEP: usize = 1 << 13;

impl Ledger {
    /// Returns the next time at which work is due: an expiry, a market change, the triggering of a stop order, or the
    /// tick that held leases require.
    #[must_use]
    pub fn next_deadline(&self) -> Option<Timestamp> {
        if self.venue.has_unfinished_trading() {
            Some(self.header.time)
        } else {
            let first = self.deadlines.first().map(|deadline| deadline.at);
            first.into_iter().chain(self.venue.next_lease_tick(self.header.time)).min()
        }
    }

    /// Advances the time without doing what is due. The journal does not show entries that produced no record, so a
    /// replay of the journal calls this before each entry. It would otherwise mistake an idle time for an outage.
    pub fn skip_idle_time(&mut self, to: Timestamp) {
        self.header.time = self.header.time.max(to);
    }

    /// Processes the deadlines that are due at the time of a [started](Self::begin) proposal, each in its own record.
    /// Stale leases end before anything can trade. Unfinished bulk cancellations and auctions, and reached stop orders,
    /// come next. Processes at most a few thousand per call, and returns whether more may be due.
    pub fn end_due(&mut self, application: &Application, effects: &mut Effects) -> bool {
        self.venue.update_position_view();
        let cx = &mut Context::new(application, effects);
        if self.end_stale_leases(DEADLINES_PER_STEP, cx) {
            return true;
        }
        for _ in 0..DEADLINES_PER_STEP {
            // Return after each record of a bulk cancellation or an uncrossing. Such a record can be large, so the
            // caller needs the chance to drain `effects`.
            if self.venue.has_bulk_cancellation() {
                self.continue_bulk_cancellation(cx);
                return true;
            }
            if let Some(market) = self.venue.next_uncrossing() {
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
                Due::Order(id) => self.expire_order(id, cx),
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
}
