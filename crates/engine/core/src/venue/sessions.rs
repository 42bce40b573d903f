//! Session timers. Below feature level 4 they implement cancel on disconnect, as [leases](super::leases) do from then on.
//!
//! A client can tag its orders with a session. A timer cancels that session's orders unless it is renewed in time, and
//! leaves the orders of the account's other connections alone. The timer of session 0 covers all of the account's
//! orders. Session timers are independent of the account's dead man's switch, so renewing one never delays the other.

use std::collections::{BTreeMap, BTreeSet};

use super::Venue;
use super::hooks::VenueHooks;
use super::records::Order;
use super::tags::OrderTags;
use crate::base::{Context, Deadline, Due, LedgerOf, TermsKey, TimerKey};
use crate::command::CancelSessionAfter;
use crate::event::{EventBody, MassCancelled, SessionTimerSet};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::types::{AccountId, CancelReason, OrderId, SessionId, Timestamp};

/// The maximum number of running session timers per account.
const TIMERS_MAX: usize = 1 << 10;

/// The sessions of open orders, and the running timers.
#[derive(Debug, Default)]
pub(super) struct Sessions {
    pub(super) orders: OrderTags<SessionId>,
    /// The open orders that no session timer or lease cancels.
    pub(super) kept: BTreeSet<OrderId>,
    timers: BTreeMap<TimerKey, Timestamp>,
}

impl TimerKey {
    const fn deadline(self, at: Timestamp) -> Deadline {
        Deadline { at, due: Due::Session(self.account, self.session) }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns an account's running session timers, in session order.
    pub fn session_timers(&self, account: AccountId) -> impl Iterator<Item = (SessionId, Timestamp)> {
        let key = |session| TimerKey { account, session: SessionId(session) };
        self.venue.terms.sessions.timers.range(key(0)..=key(u64::MAX)).map(|(key, at)| (key.session, *at))
    }

    pub(crate) fn cancel_session_after(
        &mut self,
        set: &CancelSessionAfter,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let CancelSessionAfter { account, session, seconds, lease, .. } = *set;
        self.known_account(account)?;
        if let Some(lease) = lease {
            return self.set_lease(set, lease, cx);
        }
        let at = self.time_after(seconds);
        let is_new = at.is_some() && !self.venue.terms.sessions.timers.contains_key(&TimerKey { account, session });
        if is_new && self.session_timers(account).count() >= TIMERS_MAX {
            return Err(cx.explain(Rejection::SessionTimersAboveMax, [Figure::MaximumCount(TIMERS_MAX as u64)]));
        }
        self.publish_session_timer(account, session, at, cx);
        if at.is_none() {
            self.disable_anonymous_leases(account, session, cx);
        }
        Ok(())
    }

    /// Stops a session's timer, if it is running.
    pub(super) fn stop_running_timer(&mut self, account: AccountId, session: SessionId, cx: &mut Context<'_>) {
        if self.venue.terms.sessions.timers.contains_key(&TimerKey { account, session }) {
            self.publish_session_timer(account, session, None, cx);
        }
    }

    fn publish_session_timer(
        &mut self,
        account: AccountId,
        session: SessionId,
        at: Option<Timestamp>,
        cx: &mut Context<'_>,
    ) {
        self.set_session_timer(account, session, at);
        self.emit(EventBody::SessionTimerSet(SessionTimerSet { account, session, at, lease: None, held: false }), cx);
    }

    /// Starts, moves or stops a session timer.
    pub(crate) fn set_session_timer(&mut self, account: AccountId, session: SessionId, at: Option<Timestamp>) {
        let key = TimerKey { account, session };
        self.index_session_timer(key, at);
        self.store_term(TermsKey::Timer(key), at);
    }

    pub(super) fn index_session_timer(&mut self, key: TimerKey, at: Option<Timestamp>) {
        if let Some(before) = self.venue.terms.sessions.timers.remove(&key) {
            self.deadlines.remove(&key.deadline(before));
        }
        self.venue.terms.sessions.timers.extend(at.map(|at| (key, at)));
        self.deadlines.extend(at.map(|at| key.deadline(at)));
    }

    /// Cancels the open orders of a session whose timer has expired.
    pub(crate) fn cancel_on_session_expiry(&mut self, account: AccountId, session: SessionId, cx: &mut Context<'_>) {
        self.cancel_on_timeout(account, self.orders_of_session(account, session), cx);
        self.publish_session_timer(account, session, None, cx);
    }

    /// Returns the open orders that a session's timer covers, in id order.
    pub(super) fn orders_of_session(&self, account: AccountId, session: SessionId) -> Vec<OrderId> {
        let is_covered = |order: &OrderId| !self.venue.terms.sessions.kept.contains(order);
        if session == SessionId(0) {
            self.orders(account).map(|order| order.id).filter(is_covered).collect()
        } else {
            self.venue.terms.sessions.orders.orders(account, session).filter(is_covered).collect()
        }
    }

    /// Cancels open orders of an account because a timer or a lease has expired.
    pub(super) fn cancel_on_timeout(
        &mut self,
        account: AccountId,
        orders: impl IntoIterator<Item = OrderId>,
        cx: &mut Context<'_>,
    ) {
        let mut count = 0;
        for order in orders {
            let slot = self.venue.orders.slot(order).expect("cancelling an order ends no other order");
            self.cancel_resting(slot, CancelReason::NotCalledAgain, cx);
            count += 1;
        }
        self.emit(EventBody::MassCancelled(MassCancelled { account, market: None, side: None, count }), cx);
    }

    /// Records the session of a new order, if the order is still open.
    pub(super) fn join_session(&mut self, order: OrderId, session: SessionId) {
        if let Some(&Order { account, .. }) = self.order(order).filter(|_| session != SessionId(0)) {
            self.venue.terms.sessions.orders.insert(account, session, order);
            self.store_term(TermsKey::SessionOf(order), Some(session));
        }
    }

    /// Exempts a new order from cancel on disconnect, if the order is still open.
    pub(super) fn keep_on_disconnect(&mut self, order: OrderId) {
        if self.order(order).is_some() {
            self.venue.terms.sessions.kept.insert(order);
            self.store_term(TermsKey::KeptOnDisconnect(order), Some(true));
        }
    }

    /// Forgets the session, the lease and the exemption of an order that ends.
    #[cold]
    pub(super) fn untag_order(&mut self, account: AccountId, order: OrderId) {
        if self.venue.terms.sessions.orders.remove(account, order) {
            self.delete_term(TermsKey::SessionOf(order));
        }
        if self.venue.terms.sessions.kept.remove(&order) {
            self.delete_term(TermsKey::KeptOnDisconnect(order));
        }
        if self.venue.terms.leases.orders.remove(account, order) {
            self.delete_term(TermsKey::LeaseOf(order));
        }
    }
}

impl Venue {
    pub(super) fn session_deadlines(&self) -> impl Iterator<Item = Deadline> {
        self.terms.sessions.timers.iter().map(|(key, at)| key.deadline(*at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, EnterOrder, OrderTerm};
    use crate::fixture::{ANN, BOB, Exchange, limit};
    use crate::types::Side;

    fn timer(account: AccountId, session: usize, seconds: u32) -> Body {
        Body::CancelSessionAfter(CancelSessionAfter {
            account,
            session: SessionId(session as u64),
            seconds,
            lease: None,
            renew_only: false,
            held: false,
        })
    }

    #[test]
    fn timers_per_account_are_limited() {
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.propose(false, (0..TIMERS_MAX).map(|session| timer(ANN, session, 5)).collect());
        assert_eq!(exchange.expect_rejection(timer(ANN, TIMERS_MAX, 5)), Rejection::SessionTimersAboveMax);
        for allowed in [timer(BOB, 1, 5), timer(ANN, 1, 9), timer(ANN, 1, 0), timer(ANN, TIMERS_MAX, 5)] {
            exchange.accept(allowed);
        }
    }

    #[test]
    fn restored_timer_cancels_only_its_session() {
        let mut exchange = Exchange::new();
        exchange.raise();
        for session in [1, 2, 1] {
            let (order, terms) = (limit(ANN, Side::Buy, 1, 90), vec![OrderTerm::Session(SessionId(session))]);
            exchange.accept(Body::EnterOrder(Box::new(EnterOrder { order, terms })));
        }
        exchange.accept(timer(ANN, 1, 5));
        exchange.restore();
        exchange.wait_until(5_000_000_000);
        exchange.restore();
        let ledger = &exchange.ledger;
        let sessions: Vec<_> = ledger.orders(ANN).map(|order| ledger.order_terms(order.id).session).collect();
        assert_eq!((sessions, ledger.next_deadline()), (vec![Some(SessionId(2))], None));
    }
}
