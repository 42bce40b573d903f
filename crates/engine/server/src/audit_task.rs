//! Submits the buffered [audit entries](crate::auth::audit) as commands.

use std::time::Duration;

use tokio::sync::watch;
use tonic::Code;

use crate::auth::audit::{Audit, PendingEntry};
use crate::auth::authenticate::Caller;
use crate::commands::Commands;
use counterfoil_machine as machine;
use counterfoil_proto::convert::ToWire;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::{Leadership, NodeId, Principals};

/// How long entries are buffered before they are submitted.
const FLUSH_INTERVAL: Duration = Duration::from_secs(1);

/// The task that submits buffered audit entries as commands.
#[derive(Debug)]
pub struct AuditTask {
    /// The buffered entries.
    pub audit: Audit,
    /// The command service that executes them.
    pub commands: Commands,
    /// This node's view of the principals.
    pub principals: Principals,
    /// The current leadership.
    pub leadership: watch::Receiver<Leadership>,
    /// This node's id.
    pub me: NodeId,
}

impl AuditTask {
    /// Runs until the replica stops.
    pub async fn run(mut self) {
        while self.wait().await {
            tokio::time::sleep(FLUSH_INTERVAL).await;
            for (note, count) in self.audit.take() {
                self.submit(note, count).await;
            }
        }
    }

    /// Waits for a buffered entry. Returns `false` if the replica stops first.
    async fn wait(&mut self) -> bool {
        loop {
            tokio::select! {
                () = self.audit.noted() => return true,
                changed = self.leadership.changed() => if changed.is_err() {
                    return false;
                },
            }
        }
    }

    async fn submit(&self, note: PendingEntry, count: u32) {
        let caller = Caller::node(self.principals.clone());
        let PendingEntry { act, principal, address, what, why } = note;
        let entry =
            counterfoil_core::command::AddAuditEntry { act, principal, address, what, why, count, node: self.me };
        let body = pb::command::Body::AddAuditEntry(entry.to_wire());
        let id = (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
        let id = id.to_be_bytes().to_vec().into();
        let message = pb::ExecuteRequest { command: Some(pb::Command { id, linked: false, body: Some(body) }) };
        // Retries use the same id, so the entry is recorded only once.
        while let Err(status) =
            self.commands.execute_on_leader(message.clone(), &caller, false, FLUSH_INTERVAL * 5).await
        {
            let retryable = [Code::Unavailable, Code::DeadlineExceeded, Code::ResourceExhausted, Code::Aborted];
            if !retryable.contains(&status.code()) || self.leadership.has_changed().is_err() {
                tracing::warn!(%status, ?entry, "failed to write an entry to the audit trail");
                return;
            }
            tokio::time::sleep(FLUSH_INTERVAL).await;
        }
    }
}
