//! Audits leases: no order outlives its lease, a long outage ends a lease, and the end of a lease cancels no order of another.

use counterfoil_core::command::{Body, Command, OrderTerms};
use counterfoil_core::event::{EventBody, Record, SessionTimerSet};
use counterfoil_core::types::{AccountId, LeaseId, SessionId, Term, Timestamp};

use super::Fold;

/// The time after its end from which a lease must not be extended, in nanoseconds.
const STALE_AFTER: u64 = 10_000_000_000;

/// A lease that has not ended.
#[derive(Debug, Clone, Copy)]
pub struct Lease {
    /// The session.
    pub session: SessionId,
    /// The time at which the lease ends.
    pub ends_at: Timestamp,
    /// The time from the last renewal or extension to `ends_at`, in nanoseconds.
    pub timeout: u64,
    /// The term in which the lease was last renewed or extended.
    pub term: Term,
    /// Whether the lease cancels nothing at its end.
    pub is_disabled: bool,
    /// Whether the lease was extended since its last renewal.
    pub is_extended: bool,
    /// Whether the leader renews the lease in its memory, so that it has no end.
    pub is_held: bool,
}

impl Fold {
    /// Audits a record whose other events have been added.
    pub(super) fn audit_leases(&mut self, record: &Record, command: Option<&Command>) {
        for body in record.view().bodies() {
            match body {
                EventBody::OrderTermsSet(set) => {
                    let lease = OrderTerms::of(&set.terms).lease;
                    let exists = lease.is_none_or(|id| self.venue.leases.contains_key(&(set.account, id)));
                    assert!(exists, "an order was accepted after its lease had ended: {record:?}");
                }
                EventBody::SessionTimerSet(set @ SessionTimerSet { lease: Some(id), .. }) => {
                    self.set_lease(set, *id, record, command);
                }
                EventBody::Trade(trade) => {
                    for order in [trade.maker, trade.taker].map(|id| &self.orders[&id]) {
                        let lease = order.terms.lease.and_then(|id| self.venue.leases.get(&(order.account, id)));
                        assert!(!lease.is_some_and(|it| self.is_stale(it)), "a stale order traded: {record:?}");
                    }
                }
                _ => {}
            }
        }
    }

    fn is_stale(&self, lease: &Lease) -> bool {
        self.level >= 5 && !lease.is_held && self.time.0.saturating_sub(lease.ends_at.0) > STALE_AFTER
    }

    fn set_lease(&mut self, set: &SessionTimerSet, id: LeaseId, record: &Record, command: Option<&Command>) {
        let key = (set.account, id);
        let before = self.venue.leases.remove(&key);
        let names_lease =
            |command: &Command| matches!(&command.body, Body::CancelSessionAfter(it) if it.lease.is_some());
        match (set.at, command) {
            (Some(ends_at), None) if before.is_some_and(|before| before.is_held) => {
                self.venue.leases.insert(key, Lease { ends_at, is_held: false, ..before.expect("a lease") });
            }
            (Some(ends_at), _) => {
                let is_extended = command.is_none();
                let may_extend = before.is_some_and(|before| before.term != record.stamp.term || !before.is_extended);
                assert!(!is_extended || may_extend, "one leader extended a lease twice: {record:?}");
                let was_stale = before.is_some_and(|before| self.is_stale(&before));
                assert!(!was_stale, "a stale lease was extended, so its orders can trade: {record:?}");
                // From level 5, an election does not use up the extension for a stall.
                let elected =
                    before.filter(|before| is_extended && before.term != record.stamp.term && self.level >= 5);
                let is_extended = elected.map_or(is_extended, |before| before.is_extended);
                let lease = Lease {
                    session: set.session,
                    ends_at,
                    timeout: ends_at.0 - record.stamp.time.0,
                    term: record.stamp.term,
                    is_disabled: false,
                    is_extended,
                    is_held: set.held,
                };
                self.venue.leases.insert(key, lease);
            }
            (None, Some(command)) if names_lease(command) => {}
            (None, Some(_)) => {
                let before = before.expect("a lease");
                let ends_at =
                    if before.is_held { Timestamp(record.stamp.time.0 + before.timeout) } else { before.ends_at };
                self.venue.leases.insert(key, Lease { ends_at, is_disabled: true, is_held: false, ..before });
            }
            (None, None) => self.check_lease_end(key, before.expect("a lease"), record),
        }
    }

    fn check_lease_end(&self, (account, id): (AccountId, LeaseId), lease: Lease, record: &Record) {
        assert!(!lease.is_held && lease.ends_at <= record.stamp.time, "a lease ended early: {record:?}");
        for body in record.view().bodies() {
            let EventBody::OrderCancelled(cancelled) = body else { continue };
            let owner = self.orders[&cancelled.order].terms.lease;
            let is_of_another = owner.is_some_and(|owner| self.venue.leases.contains_key(&(account, owner)));
            assert!(!is_of_another, "the end of a lease cancelled an order of another: {record:?}");
        }
        if lease.is_disabled {
            return;
        }
        assert!(
            lease.term == record.stamp.term || self.is_stale(&lease),
            "a change of leader ended a lease: {record:?}"
        );
        let is_successor = |(key, other): (&(AccountId, LeaseId), &Lease)| {
            key.0 == account && other.session == lease.session && !other.is_disabled
        };
        if !(id.is_anonymous() && !id.is_of_client() && self.venue.leases.iter().any(is_successor)) {
            let mut open = self.open.iter().map(|order| &self.orders[order]);
            let outlives = open.any(|order| (order.account, order.terms.lease) == (account, Some(id)));
            assert!(!outlives, "an order outlived its lease: {record:?}");
        }
    }
}
