//! Submits a session's renewals to the sequencer.

use tonic::Status;

use super::{CancelTimers, NodeCommands};
use crate::auth::authenticate::{Caller, Permission};
use crate::batch::{SessionTerms, session_batch};
use crate::errors::ApiError;
use crate::sequencer::{Lane, PendingOutcome, Sequencer};
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, LeaseId, Over, Role};

/// The parts of a session that renew its cancel-on-disconnect timers.
pub(crate) struct Renewal<'a> {
    pub sequencer: &'a Sequencer,
    pub caller: &'a Caller,
    /// The session's final status.
    pub ended: &'a mut Option<Result<(), Status>>,
}

impl Renewal<'_> {
    /// Renews the timers without waiting for the result, because the next renewal makes up for a lost one. A node that
    /// is no longer the leader cannot renew the timers. It ends the session, so that even an idle client learns that it
    /// must reconnect. The loss of a lease ends the session for the same reason.
    pub fn renew(&mut self, timers: &mut CancelTimers) {
        if timers.has_lost_lease(self.sequencer.since_stall()) {
            timers.clear();
            self.ended.get_or_insert(Err(ApiError::SessionClosed.into()));
            return;
        }
        let renew_held = |account, lease, seconds| self.renew_held(account, lease, seconds);
        let Some(renewals) = timers.renewals(renew_held) else { return };
        if let Err(api_error) = self.sequencer.check_serving() {
            self.ended.get_or_insert(Err(api_error.into()));
            return;
        }
        if renewals.commands.is_empty() || submit_own(self.sequencer, self.caller, renewals, None).is_ok() {
            timers.note_submitted();
        }
    }

    /// Renews a lease in the leader's memory, unless that requires a command. The ledger rejects the command of a
    /// principal that may no longer trade, so its lease ends.
    fn renew_held(&self, account: AccountId, lease: LeaseId, seconds: u32) -> bool {
        let to_trade = Permission::Right(Right { role: Role::Trader, over: Over::Account(account) });
        self.caller.check(to_trade).is_ok() && self.sequencer.renew_held_lease(account, lease, seconds)
    }

    /// Keeps renewing the timers until `response` is ready. The original result of a retried command may be in the
    /// archive, and a slow object store must not cancel the orders of a connected client.
    pub async fn during<T>(mut self, timers: &mut CancelTimers, mut response: impl Future<Output = T> + Unpin) -> T {
        loop {
            tokio::select! {
                biased;
                response = &mut response => return response,
                // Boxed to keep the session's future small. The block runs only if the response is not ready.
                () = async { Box::pin(timers.due()).await } => self.renew(timers),
            }
        }
    }
}

/// Queues commands that the node sends in the caller's name.
pub(crate) fn submit_own(
    sequencer: &Sequencer,
    caller: &Caller,
    NodeCommands { commands, leases, holds_leases }: NodeCommands,
    lane: Option<&Lane>,
) -> Result<PendingOutcome, ApiError> {
    // The rate limit must not drop a renewal, because that would cancel the orders of a connected client.
    let caller = caller.prepaid(commands.len());
    let terms = SessionTerms { leases: &leases, holds_leases, owner: None };
    let (batch, _) = session_batch(commands, terms, usize::MAX, &caller, || sequencer.now())?;
    sequencer.submit(batch, lane)
}
