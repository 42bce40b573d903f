//! Leases that the leader renews in its memory, so that an idle connection adds nothing to the history.
//!
//! A *held* lease has no deadline. It *lapses*, and is an ordinary lease again, when the leader reports that its renewals
//! have stopped. It also lapses whenever the leader's memory cannot be trusted: in a new term, after a failed proposal,
//! and after an outage. The leader proposes at least once per [`TICK_INTERVAL`], so a gap between entries is an outage.

use std::collections::BTreeMap;

use super::Venue;
use super::hooks::VenueHooks;
use super::leases::{Lease, STALE_AFTER};
use crate::base::{Context, LeaseKey, LedgerOf};
use crate::command::Proposal;
use crate::types::{AccountId, LeaseId, Timestamp};

const SECOND: u64 = 1_000_000_000;

/// The longest time between two entries while any lease is held.
const TICK_INTERVAL: u64 = SECOND;

impl Lease {
    fn timeout(&self) -> u64 {
        u64::from(self.seconds) * SECOND
    }

    /// Returns the lease's end if its last renewal is at this time.
    pub(super) fn end_after(&self, renewal: Timestamp) -> Timestamp {
        Timestamp(renewal.0.saturating_add(self.timeout()))
    }

    /// Returns the lease as it is after the last renewal in the leader's memory.
    pub(super) fn lapsed(self, ends_at: Timestamp) -> Self {
        let successor = self.successor_after(Timestamp(ends_at.0.saturating_sub(self.timeout())));
        Self { ends_at, successor, is_held: false, ..self }
    }
}

impl Venue {
    /// Returns the time by which the leader must propose again, if it holds any lease.
    #[inline]
    pub(crate) fn next_lease_tick(&self, now: Timestamp) -> Option<Timestamp> {
        (!self.terms.leases.held.is_empty()).then(|| Timestamp(now.0.saturating_add(TICK_INTERVAL)))
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the time at which a held lease ends if its renewals stop now, or `None` if the lease is not held.
    #[must_use]
    pub fn held_lease_end(&self, account: AccountId, lease: LeaseId) -> Option<Timestamp> {
        let lease = self.venue.terms.leases.by_key.get(&LeaseKey { account, lease })?;
        lease.is_held.then(|| lease.end_after(self.time()))
    }

    /// Gives each lease that lapses its deadline, in a record of its own. `previous` is the time of the previous entry.
    #[inline]
    pub(crate) fn lapse_held_leases(&mut self, proposal: &Proposal, previous: Timestamp, cx: &mut Context<'_>) {
        if self.venue.terms.leases.held.is_empty() {
            return;
        }
        for (key, ends_at) in self.lapses(proposal, previous, cx) {
            let lease = self.venue.terms.leases.by_key[&key].lapsed(ends_at);
            self.begin_record(None, cx);
            self.publish_lease(key, lease, cx);
            P::finish_record(self, cx);
        }
    }

    /// Returns the held leases that lapse with this proposal, and their ends.
    fn lapses(&self, proposal: &Proposal, previous: Timestamp, cx: &Context<'_>) -> BTreeMap<LeaseKey, Timestamp> {
        let leases = &self.venue.terms.leases;
        let follows_failure = proposal.ticket.is_some_and(|ticket| ticket.number == 0);
        // A replay of the journal cannot tell the term of an archive step.
        let may_be_new_term = leases.common_term != Some(cx.stamp.term) && proposal.archive.is_none();
        let mut lapses = BTreeMap::new();
        if follows_failure || may_be_new_term || self.time().0 - previous.0 > STALE_AFTER {
            for key in &leases.held {
                let lease = &leases.by_key[key];
                if (may_be_new_term && lease.term != cx.stamp.term) || self.is_stale(lease.end_after(previous)) {
                    lapses.insert(*key, lease.end_after(previous));
                } else if follows_failure {
                    lapses.insert(*key, lease.end_after(self.time()));
                }
            }
        }
        let reported = proposal.lapses.iter().map(|it| (LeaseKey { account: it.account, lease: it.lease }, it.ends_at));
        lapses.extend(reported.filter(|(key, _)| leases.held.contains(key)));
        lapses
    }

    /// Moves the times of the held leases, when the ledger's time is set back.
    pub(crate) fn move_held_leases(&mut self, moved: impl Fn(Timestamp) -> Timestamp) {
        for key in self.venue.terms.leases.held.clone() {
            self.move_lease(key.account, key.lease, &moved);
        }
    }
}
