//! Leases, which implement cancel on disconnect.
//!
//! A connection holds a lease and renews it. Its orders belong to the lease, and are cancelled when the lease ends. An
//! order under a lease that has ended is rejected. No client can renew a lease while there is no leader, so a new leader
//! gives each lease one timeout from the start of its term. A leader that has stalled without losing its term extends a
//! lease once. After a long outage the prices of the orders are out of date, so such a *stale* lease ends instead.
//! While a connection lasts, the leader renews its lease [in memory](super::held_leases).
//!
//! A client that chooses its lease's id resumes the lease on a new connection. Any other lease is *anonymous*: a node
//! assigns its id, which is the same on each connection if the client sends a client id. Without either id, a new
//! connection gets a new lease, and the old lease cancels its orders. Earlier levels [superseded](super::superseded_leases) it.

use std::collections::{BTreeMap, BTreeSet};

use super::Venue;
use super::hooks::VenueHooks;
use super::tags::OrderTags;
use crate::base::{Context, Deadline, Due, LeaseKey, LedgerOf, TermsKey};
use crate::codec::record;
use crate::command::CancelSessionAfter;
use crate::event::{EventBody, SessionTimerSet};
use crate::figures::Figure;
use crate::injected_bugs::{self, Bug};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, LeaseId, OrderId, PrincipalId, SessionId, Term, Timestamp};

/// The maximum number of leases per account.
const LEASES_MAX: usize = 1 << 10;

/// The longest extension after a change of leader or a stall, in seconds. Any client reconnects within this time.
const GRACE_SECONDS_MAX: u32 = 10;

/// The time after its end from which a lease is stale, in nanoseconds. An election takes far less.
pub const STALE_AFTER: u64 = 10_000_000_000;

record! {
    /// A lease that has not ended.
    #[derive(Copy)]
    pub struct Lease {
        /// The session that the lease was granted for.
        pub session: SessionId,
        /// The principal that last renewed the lease.
        pub holder: PrincipalId,
        /// The timeout, in seconds.
        pub seconds: u32,
        /// The time at which the lease ends unless it is renewed.
        pub ends_at: Timestamp,
        /// The Raft term in which `ends_at` was set.
        pub term: Term,
        /// The newer lease that may belong to the same client.
        pub successor: Option<Successor>,
        /// Whether the session's timer was disabled since the last renewal. The lease then cancels nothing.
        pub is_disabled: bool,
        /// Whether the lease was extended since the last renewal. Repeated stalls must not keep a dead client's orders.
        pub is_extended: bool,
    }
    optional {
        /// Whether the leader renews the lease in its memory. `ends_at` is then no deadline.
        1 => pub is_held: bool,
    }
}

record! {
    /// A lease that has superseded another.
    #[derive(Copy)]
    pub struct Successor {
        /// The lease.
        pub lease: LeaseId,
        /// The time at which it was granted.
        pub at: Timestamp,
    }
}

impl Lease {
    /// Returns whether the lease also covers those orders of a session that belong to no lease.
    pub(super) fn covers(&self, id: LeaseId, session: SessionId) -> bool {
        self.session == session && !self.is_disabled && (id.is_anonymous() || session != SessionId(0))
    }
}

/// The leases, and the lease of each open order that was entered under one.
#[derive(Debug, Default)]
pub(super) struct Leases {
    pub(super) orders: OrderTags<LeaseId>,
    pub(super) by_key: BTreeMap<LeaseKey, Lease>,
    /// The leases that are [held](Lease::is_held).
    pub(super) held: BTreeSet<LeaseKey>,
    /// The term that every enabled lease is known to have. It only saves a search, so it is not stored.
    pub(super) common_term: Option<Term>,
}

impl Leases {
    fn of(&self, account: AccountId) -> impl Iterator<Item = (LeaseId, Lease)> {
        let key = |lease| LeaseKey { account, lease: LeaseId(lease) };
        self.by_key.range(key(0)..=key(u64::MAX)).map(|(key, lease)| (key.lease, *lease))
    }

    pub(super) fn anonymous(&self, account: AccountId, session: SessionId) -> Vec<(LeaseId, Lease)> {
        self.of(account).filter(|(id, lease)| id.is_anonymous() && lease.covers(*id, session)).collect()
    }

    /// Returns the sessions whose orders a lease other than `id` covers.
    fn sessions_beside(&self, account: AccountId, id: LeaseId) -> BTreeSet<SessionId> {
        let others = self.of(account).filter(|(other, lease)| *other != id && lease.covers(*other, lease.session));
        others.map(|(_, lease)| lease.session).collect()
    }

    fn is_owned(&self, account: AccountId, order: OrderId) -> bool {
        self.orders.get(order).is_some_and(|lease| self.by_key.contains_key(&LeaseKey { account, lease }))
    }
}

impl LeaseKey {
    fn deadline(self, lease: &Lease) -> Option<Deadline> {
        (!lease.is_held).then_some(Deadline { at: lease.ends_at, due: Due::Lease(self.account, self.lease) })
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the id, the session and the end of each lease that can cancel an account's orders, in id order.
    pub fn leases(&self, account: AccountId) -> impl Iterator<Item = (LeaseId, SessionId, Timestamp)> {
        let enabled = self.venue.terms.leases.of(account).filter(|(_, lease)| !lease.is_disabled);
        enabled.map(|(id, lease)| (id, lease.session, lease.ends_at))
    }

    /// Returns the Raft term in which a lease was last renewed or extended.
    #[must_use]
    pub fn lease_term(&self, account: AccountId, lease: LeaseId) -> Option<Term> {
        self.venue.terms.leases.by_key.get(&LeaseKey { account, lease }).map(|lease| lease.term)
    }

    /// Grants, renews or releases a lease. The orders of a released lease stay open.
    pub(super) fn set_lease(
        &mut self,
        set: &CancelSessionAfter,
        id: LeaseId,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let CancelSessionAfter { account, session, seconds, .. } = *set;
        let key = LeaseKey { account, lease: id };
        let Some(ends_at) = self.time_after(seconds) else {
            self.remove_lease(key, session, cx);
            return Ok(());
        };
        let before = self.venue.terms.leases.by_key.get(&key).copied();
        if before.is_none() && set.renew_only {
            return Err(Rejection::LeaseEnded);
        }
        let evicted = if before.is_none() { self.venue.lease_to_evict(account, cx)? } else { None };
        let successor = before.and_then(|before| before.successor_after(self.time()));
        let lease = Lease {
            session,
            holder: cx.caller,
            seconds,
            ends_at,
            term: cx.stamp.term,
            successor,
            is_disabled: false,
            is_extended: false,
            is_held: set.held,
        };
        self.publish_lease(key, lease, cx);
        if let Some((id, evicted)) = evicted {
            self.hand_over(account, id, evicted);
            self.remove_lease(LeaseKey { account, lease: id }, evicted.session, cx);
        }
        if before.is_none() && lease.covers(id, session) {
            self.stop_running_timer(account, session, cx);
            if !self.has(Rule::LeasesNeverSuperseded) {
                self.supersede_leases(key, session, cx);
            }
        }
        Ok(())
    }

    /// Disables a session's anonymous leases until their next renewals. They stand for the session's timer.
    pub(super) fn disable_anonymous_leases(&mut self, account: AccountId, session: SessionId, cx: &mut Context<'_>) {
        for (id, lease) in self.venue.terms.leases.anonymous(account, session) {
            let lease = if lease.is_held { lease.lapsed(lease.end_after(self.time())) } else { lease };
            self.publish_lease(LeaseKey { account, lease: id }, Lease { is_disabled: true, ..lease }, cx);
        }
    }

    /// Records the lease of a new order, if the order is still open. The order shows that the lease's client is alive.
    pub(super) fn join_lease(&mut self, account: AccountId, order: OrderId, id: LeaseId) {
        self.confirm_lease(account, id);
        if self.order(order).is_some() {
            self.venue.terms.leases.orders.insert(account, id, order);
            self.store_term(TermsKey::LeaseOf(order), Some(id));
        }
    }

    /// Gives each lease from an earlier term at least its grace period from now. Each gets a record, so that the journal
    /// shows every change of the state.
    pub(crate) fn extend_leases_after_election(&mut self, cx: &mut Context<'_>) {
        if !self.has(Rule::LeasesExtendedAtElection)
            || self.venue.terms.leases.common_term.replace(cx.stamp.term) == Some(cx.stamp.term)
        {
            return;
        }
        let mut earlier = self.venue.terms.leases.by_key.clone();
        earlier.retain(|_, lease| lease.term != cx.stamp.term && !lease.is_disabled && !self.is_stale(lease.ends_at));
        for (key, lease) in earlier {
            // A reconnection in this same entry must get the later end, or its lease could not inherit the orders.
            let ends_at = lease.ends_at.max(Timestamp(self.end_of_grace(&lease).0 - 1));
            self.begin_record(None, cx);
            self.publish_lease(key, Lease { ends_at, term: cx.stamp.term, ..lease }, cx);
            P::finish_record(self, cx);
        }
    }

    pub(super) fn is_stale(&self, ends_at: Timestamp) -> bool {
        self.time().0.saturating_sub(ends_at.0) > STALE_AFTER
            && self.has(Rule::LeasesExtendedAtElection)
            && !injected_bugs::is_active(Bug::StaleLeaseExtended)
    }

    /// Ends up to `max` stale leases, each in its own record. Returns whether there were any.
    #[inline]
    pub(crate) fn end_stale_leases(&mut self, max: usize, cx: &mut Context<'_>) -> bool {
        if !self.deadlines.first().is_some_and(|first| self.is_stale(first.at)) {
            return false;
        }
        let mut stale: Vec<Deadline> = self.venue.lease_deadlines().filter(|it| self.is_stale(it.at)).collect();
        stale.sort_unstable();
        for deadline in stale.iter().take(max) {
            let Due::Lease(account, id) = deadline.due else { unreachable!("{deadline:?} is not of a lease") };
            self.begin_record(None, cx);
            self.lease_due(account, id, cx);
            P::finish_record(self, cx);
        }
        !stale.is_empty()
    }

    /// Returns the time by which a client that can reach the cluster from now on has renewed its lease.
    fn end_of_grace(&self, lease: &Lease) -> Timestamp {
        self.time_after(lease.seconds.min(GRACE_SECONDS_MAX)).expect("a lease has a timeout")
    }

    /// Ends a lease whose time has come, or extends it if the cluster may have prevented its renewal.
    pub(crate) fn lease_due(&mut self, account: AccountId, id: LeaseId, cx: &mut Context<'_>) {
        let key = LeaseKey { account, lease: id };
        let lease = self.venue.terms.leases.by_key[&key];
        if lease.is_disabled {
            return self.remove_lease(key, lease.session, cx);
        }
        let is_excused = lease.term != cx.stamp.term || (cx.follows_stall && !lease.is_extended);
        if is_excused && !self.is_stale(lease.ends_at) {
            let ends_at = self.end_of_grace(&lease);
            return self.publish_lease(key, Lease { ends_at, term: cx.stamp.term, is_extended: true, ..lease }, cx);
        }
        if !self.hand_over(account, id, lease) {
            let is_last =
                !self.venue.terms.leases.of(account).any(|(other, it)| other != id && it.covers(other, lease.session));
            let mut orders: BTreeSet<_> = self.venue.terms.leases.orders.orders(account, id).collect();
            if lease.covers(id, lease.session) && is_last {
                let of_session = self.orders_of_session(account, lease.session).into_iter();
                let protected = self.venue.terms.leases.sessions_beside(account, id);
                let is_protected =
                    |order| self.venue.terms.sessions.orders.get(order).is_some_and(|it| protected.contains(&it));
                orders.extend(
                    of_session.filter(|it| !self.venue.terms.leases.is_owned(account, *it) && !is_protected(*it)),
                );
            }
            if injected_bugs::is_active(Bug::LeaseCancelsOthers) {
                orders.extend(
                    self.orders(account).filter_map(|it| self.venue.terms.leases.orders.get(it.id).and(Some(it.id))),
                );
            }
            self.cancel_on_timeout(account, orders, cx);
        }
        self.remove_lease(key, lease.session, cx);
    }

    /// Moves a lease's times, when the ledger's time is set back.
    pub(crate) fn move_lease(&mut self, account: AccountId, id: LeaseId, moved: impl Fn(Timestamp) -> Timestamp) {
        let key = LeaseKey { account, lease: id };
        let lease = self.venue.terms.leases.by_key[&key];
        let successor = lease.successor.map(|it| Successor { at: moved(it.at), ..it });
        self.store_lease(key, Some(Lease { ends_at: moved(lease.ends_at), successor, ..lease }));
    }

    pub(super) fn publish_lease(&mut self, key: LeaseKey, lease: Lease, cx: &mut Context<'_>) {
        self.store_lease(key, Some(lease));
        let at = (!lease.is_disabled).then_some(lease.ends_at);
        let set = SessionTimerSet {
            account: key.account,
            session: lease.session,
            at,
            lease: Some(key.lease),
            held: lease.is_held,
        };
        self.emit(EventBody::SessionTimerSet(set), cx);
    }

    fn remove_lease(&mut self, key: LeaseKey, session: SessionId, cx: &mut Context<'_>) {
        self.store_lease(key, None);
        let set = SessionTimerSet { account: key.account, session, at: None, lease: Some(key.lease), held: false };
        self.emit(EventBody::SessionTimerSet(set), cx);
    }

    pub(super) fn store_lease(&mut self, key: LeaseKey, lease: Option<Lease>) {
        self.index_lease(key, lease);
        self.store_term(TermsKey::Lease(key), lease);
    }

    pub(super) fn index_lease(&mut self, key: LeaseKey, lease: Option<Lease>) {
        let leases = &mut self.venue.terms.leases;
        if let Some(deadline) = leases.by_key.remove(&key).and_then(|before| key.deadline(&before)) {
            self.deadlines.remove(&deadline);
        }
        leases.held.remove(&key);
        let Some(lease) = lease else { return };
        leases.by_key.insert(key, lease);
        leases.held.extend(lease.is_held.then_some(key));
        self.deadlines.extend(key.deadline(&lease));
    }
}

impl Venue {
    pub(super) fn lease_deadlines(&self) -> impl Iterator<Item = Deadline> {
        self.terms.leases.by_key.iter().filter_map(|(key, lease)| key.deadline(lease))
    }

    /// Returns the lease that must make room for a new one, if any. A client that often reconnects leaves many leases.
    fn lease_to_evict(&self, account: AccountId, cx: &Context<'_>) -> Result<Option<(LeaseId, Lease)>, Rejection> {
        if self.terms.leases.of(account).count() < LEASES_MAX {
            return Ok(None);
        }
        let unused = self.terms.leases.of(account).filter(|(_, it)| it.is_disabled || it.successor.is_some());
        let evicted = unused.min_by_key(|(_, lease)| (lease.is_held, lease.ends_at));
        let figures = [Figure::MaximumCount(LEASES_MAX as u64)];
        evicted.map(Some).ok_or_else(|| cx.explain(Rejection::SessionTimersAboveMax, figures))
    }

    /// Rejects an order whose lease has ended.
    pub(super) fn check_lease(&self, account: AccountId, lease: LeaseId) -> Result<(), Rejection> {
        let exists = self.terms.leases.by_key.contains_key(&LeaseKey { account, lease });
        if exists || injected_bugs::is_active(Bug::OrderOutlivesLease) { Ok(()) } else { Err(Rejection::LeaseEnded) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Body;
    use crate::fixture::{ANN, Exchange};

    fn grant(lease: LeaseId, seconds: u32) -> Body {
        Body::CancelSessionAfter(CancelSessionAfter {
            account: ANN,
            session: SessionId(0),
            seconds,
            lease: Some(lease),
            renew_only: false,
            held: false,
        })
    }

    #[test]
    fn only_a_superseded_lease_makes_room_at_the_limit() {
        let mut exchange = Exchange::new();
        exchange.raise_to(Rule::LeasesNeverSuperseded.since() - 1);
        let [first, second, third] = [1, 2, 3].map(LeaseId::anonymous);
        exchange.propose(false, (2..LEASES_MAX as u64).map(|id| grant(LeaseId(id), 5)).collect());
        for lease in [first, second, third] {
            exchange.accept(grant(lease, 60));
        }
        let anonymous = |exchange: &Exchange| -> Vec<_> {
            exchange.ledger.leases(ANN).map(|(id, ..)| id).filter(|id| id.is_anonymous()).collect()
        };
        assert_eq!(anonymous(&exchange), [second, third]);
        exchange.accept(grant(LeaseId(1), 5));
        assert_eq!(anonymous(&exchange), [third]);
        assert_eq!(exchange.expect_rejection(grant(first, 60)), Rejection::SessionTimersAboveMax);
        exchange.accept(grant(third, 90));
    }
}
