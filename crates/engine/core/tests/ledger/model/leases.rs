//! Leases.

use counterfoil_core::Rejection;
use counterfoil_core::command::CancelSessionAfter;
use counterfoil_core::event::{EventBody, MassCancelled, SessionTimerSet};
use counterfoil_core::types::{AccountId, CancelReason, LeaseId, PrincipalId, SessionId, Timestamp};

use super::trading::Order;
use super::{Due, Model};

const SECOND: u64 = 1_000_000_000;

#[derive(Debug, Clone, Copy)]
pub struct Lease {
    pub account: AccountId,
    pub id: LeaseId,
    pub ends_at: Timestamp,
    pub superseded_at: Option<Timestamp>,
    pub is_held: bool,
    successor: LeaseId,
    session: SessionId,
    holder: PrincipalId,
    seconds: u64,
    elections: u64,
    is_disabled: bool,
    is_extended: bool,
}

impl Lease {
    /// Returns whether the lease stands for a session's timer.
    fn stands_for(&self, account: AccountId, session: SessionId) -> bool {
        let is_private = !self.id.is_anonymous() && self.session == SessionId(0);
        (self.account, self.session) == (account, session) && !self.is_disabled && !is_private
    }

    fn is_stale(&self, now: Timestamp, level: u32) -> bool {
        level >= 5 && !self.is_held && now.0 > self.ends_at.0 + 10 * SECOND
    }

    fn event(&self, at: Option<Timestamp>) -> EventBody {
        let Self { account, session, id, .. } = *self;
        EventBody::SessionTimerSet(SessionTimerSet {
            account,
            session,
            at,
            lease: Some(id),
            held: self.is_held && at.is_some(),
        })
    }

    /// Ends the renewals in the leader's memory, of which the last was at this time.
    fn lapse(&mut self, renewed_at: u64) {
        (self.is_held, self.ends_at) = (false, Timestamp(renewed_at + self.seconds * SECOND));
        self.superseded_at = self.superseded_at.filter(|at| renewed_at <= at.0 + 3 * SECOND);
    }
}

impl Model {
    pub(super) fn lease(&self, account: AccountId, id: LeaseId) -> Option<usize> {
        self.leases.iter().position(|it| (it.account, it.id) == (account, id))
    }

    fn add_lease(&mut self, lease: Lease) -> EventBody {
        self.leases.push(lease);
        self.leases.sort_by_key(|it| it.id);
        lease.event(Some(lease.ends_at))
    }

    pub(super) fn check_renewal(&self, set: &CancelSessionAfter, rejections: &mut Vec<Rejection>) {
        self.check_known(set.account, rejections);
        if set.renew_only && set.seconds > 0 && set.lease.is_some_and(|id| self.lease(set.account, id).is_none()) {
            rejections.push(Rejection::LeaseEnded);
        }
    }

    pub(super) fn cancel_session_after(&mut self, set: &CancelSessionAfter) -> Vec<EventBody> {
        let CancelSessionAfter { account, session, seconds, lease, .. } = *set;
        let Some(id) = lease else {
            let mut events = vec![self.set_session_timer(account, session, seconds)];
            if seconds == 0 {
                events.extend(self.disable_leases(account, session));
            }
            return events;
        };
        let before = self.lease(account, id).map(|index| self.leases.remove(index));
        let (now, seconds) = (self.time, u64::from(seconds));
        let lease = Lease {
            account,
            id,
            session,
            holder: self.caller,
            successor: before.map_or(id, |it| it.successor),
            seconds,
            ends_at: Timestamp(now.0 + seconds * SECOND),
            superseded_at: before.and_then(|it| it.superseded_at).filter(|at| now.0 <= at.0 + 3 * SECOND),
            elections: self.elections,
            is_disabled: false,
            is_extended: false,
            is_held: set.held,
        };
        if seconds == 0 {
            return vec![lease.event(None)];
        }
        let mut stopped = None;
        if before.is_none() && lease.stands_for(account, session) {
            let supersedes = self.level < 6 && !id.is_of_client();
            let own = self.leases.iter_mut().filter(|it| it.id.is_anonymous() && it.holder == lease.holder);
            let own = own.filter(|it| supersedes && !it.id.is_of_client());
            for older in own.filter(|it| it.stands_for(account, session)) {
                (older.superseded_at, older.successor) = (Some(now), id);
            }
            stopped = self
                .session_timers
                .contains_key(&(account, session))
                .then(|| self.set_session_timer(account, session, 0));
        }
        [self.add_lease(lease)].into_iter().chain(stopped).collect()
    }

    pub(super) fn disable_leases(&mut self, account: AccountId, session: SessionId) -> Vec<EventBody> {
        let mut events = Vec::new();
        for lease in self.leases.iter_mut().filter(|it| it.id.is_anonymous() && it.stands_for(account, session)) {
            if lease.is_held {
                lease.lapse(self.time.0);
            }
            lease.is_disabled = true;
            events.push(lease.event(None));
        }
        events
    }

    /// Returns the event for the next held lease that lapses. The previous entry's time is `previous`.
    pub(super) fn lapse_next_lease(&mut self, previous: Timestamp) -> Option<EventBody> {
        let last_renewal = |lease: &Lease| {
            let reported = self.lapses.iter().find(|it| (it.account, it.lease) == (lease.account, lease.id));
            let is_abandoned =
                lease.elections < self.elections || self.time.0 > previous.0 + (lease.seconds + 10) * SECOND;
            reported.map(|it| it.ends_at.0 - lease.seconds * SECOND).or(is_abandoned.then_some(previous.0))
        };
        let held = self.leases.iter_mut().filter(|it| it.is_held).filter_map(|it| Some((last_renewal(it)?, it)));
        let (renewed_at, lease) = held.min_by_key(|(_, it)| (it.account, it.id))?;
        lease.lapse(renewed_at);
        Some(lease.event(Some(lease.ends_at)))
    }

    /// Returns the event for the next lease that an election has not yet extended. Level 4 waits for the lease's end.
    pub(super) fn extend_next_lease(&mut self) -> Option<EventBody> {
        let waiting = self.leases.iter_mut().filter(|it| it.elections < self.elections && !it.is_disabled);
        let waiting = waiting.filter(|it| !it.is_stale(self.time, self.level));
        let lease = waiting.min_by_key(|it| (it.account, it.id)).filter(|_| self.level >= 5)?;
        lease.elections = self.elections;
        lease.ends_at = lease.ends_at.max(Timestamp(self.time.0 + lease.seconds.min(10) * SECOND - 1));
        Some(lease.event(Some(lease.ends_at)))
    }

    pub(super) fn next_stale_lease(&self) -> Option<(Timestamp, Due)> {
        let stale = self.leases.iter().filter(|it| it.is_stale(self.time, self.level));
        stale.map(|it| (it.ends_at, Due::Lease(it.account, it.id))).min()
    }

    pub(super) fn lease_due(&mut self, account: AccountId, id: LeaseId) -> Vec<EventBody> {
        let lease = self.leases.remove(self.lease(account, id).expect("the lease is due"));
        let is_excused = lease.elections < self.elections || (self.follows_stall && !lease.is_extended);
        if !lease.is_disabled && is_excused && !lease.is_stale(self.time, self.level) {
            let ends_at = Timestamp(self.time.0 + lease.seconds.min(10) * SECOND);
            return vec![self.add_lease(Lease { ends_at, elections: self.elections, is_extended: true, ..lease })];
        }
        let mut events = Vec::new();
        let is_last = !self.leases.iter().any(|it| it.stands_for(account, lease.session));
        let heir =
            self.lease(account, lease.successor).filter(|it| self.leases[*it].stands_for(account, lease.session));
        if !lease.is_disabled && lease.superseded_at.is_some() && heir.is_some() {
            let own = self.orders.iter_mut().filter(|it| (it.new.account, it.lease) == (account, Some(id)));
            own.for_each(|order| order.lease = Some(lease.successor));
        } else if !lease.is_disabled {
            let others: Vec<_> = self.leases.iter().filter(|it| it.account == account).map(|it| Some(it.id)).collect();
            let clears_session = is_last && lease.stands_for(account, lease.session);
            let (leases, kept) = (self.leases.clone(), self.kept_on_disconnect.clone());
            let is_covered = |session| leases.iter().any(|it| it.stands_for(account, session));
            let is_in_session = |it: &Order| {
                (lease.session == SessionId(0) || it.session == Some(lease.session))
                    && !it.session.is_some_and(is_covered)
                    && !kept.contains(&it.id)
            };
            let is_cancelled = |it: &Order| {
                it.new.account == account
                    && (it.lease == Some(id) || (clears_session && is_in_session(it) && !others.contains(&it.lease)))
            };
            let count = self.cancel_all(is_cancelled, CancelReason::NotCalledAgain, &mut events);
            events.push(EventBody::MassCancelled(MassCancelled { account, market: None, side: None, count }));
        }
        events.push(lease.event(None));
        events
    }
}
