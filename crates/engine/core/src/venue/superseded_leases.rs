//! The guess at reconnections that applies before `Rule::LeasesNeverSuperseded`.
//!
//! A new lease *supersedes* the leases of its principal and session that have neither a chosen id nor a client id, until
//! they show that their clients are alive. A lease that is still superseded at its end passes its orders to the lease that
//! superseded it. That also holds for a lease that was superseded before the level was raised.

use super::hooks::VenueHooks;
use super::leases::{Lease, Successor};
use crate::base::{Context, LeaseKey, LedgerOf, TermsKey};
use crate::types::{AccountId, LeaseId, SessionId, Timestamp};

/// The time for which a node may still renew the lease of a client that has fallen silent, in nanoseconds.
const SILENT_RENEWALS: u64 = 3_000_000_000;

impl Lease {
    /// Returns the successor that remains after a renewal. Only a late renewal shows that the client is alive.
    pub(super) fn successor_after(&self, renewal: Timestamp) -> Option<Successor> {
        self.successor.filter(|it| renewal.0.saturating_sub(it.at.0) <= SILENT_RENEWALS)
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Makes a new lease supersede its holder's other anonymous leases of the session.
    #[cold]
    pub(super) fn supersede_leases(&mut self, key: LeaseKey, session: SessionId, cx: &Context<'_>) {
        for (id, older) in self.venue.terms.leases.anonymous(key.account, session) {
            let may_be_same_client = older.holder == cx.caller && !id.is_of_client() && !key.lease.is_of_client();
            if id != key.lease && may_be_same_client {
                let superseded = Lease { successor: Some(Successor { lease: key.lease, at: self.time() }), ..older };
                self.store_lease(LeaseKey { lease: id, ..key }, Some(superseded));
            }
        }
    }

    /// Notes that a lease's client is alive, so no other lease supersedes it.
    pub(super) fn confirm_lease(&mut self, account: AccountId, id: LeaseId) {
        let key = LeaseKey { account, lease: id };
        if let Some(&lease) = self.venue.terms.leases.by_key.get(&key).filter(|lease| lease.successor.is_some()) {
            self.store_lease(key, Some(Lease { successor: None, ..lease }));
        }
    }

    /// Passes the orders of a superseded lease to its successor. Returns `false` if there is none, or it has ended.
    pub(super) fn hand_over(&mut self, account: AccountId, id: LeaseId, lease: Lease) -> bool {
        let leases = &self.venue.terms.leases;
        let is_alive = |heir: &LeaseId| {
            leases.by_key.get(&LeaseKey { account, lease: *heir }).is_some_and(|it| it.covers(*heir, lease.session))
        };
        let Some(heir) = lease.successor.map(|it| it.lease).filter(is_alive).filter(|_| !lease.is_disabled) else {
            return false;
        };
        for order in leases.orders.orders(account, id).collect::<Vec<_>>() {
            self.venue.terms.leases.orders.remove(account, order);
            self.venue.terms.leases.orders.insert(account, heir, order);
            self.store_term(TermsKey::LeaseOf(order), Some(heir));
        }
        true
    }
}
