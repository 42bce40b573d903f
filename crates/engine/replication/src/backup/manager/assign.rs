//! Assigns backup jobs to nodes.

use super::BackupManager;
use crate::backup::schedule::ScheduleInput;
use crate::backup::work::{DeclineReason, Lane, Trigger, Work};
use crate::health::status::Role;
use crate::transport::wire;
use crate::types::{Node, NodeId};
use counterfoil_core::types::Sequence;
use counterfoil_machine::Instant;
use counterfoil_proto::raft::v1 as pb;

/// A follower that lags by more entries than this is assigned no jobs.
const LAG_MAX: u64 = 10_000;

/// The reason a job was not started.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// This node declined the job.
    #[error(transparent)]
    Declined(#[from] DeclineReason),
}

impl BackupManager {
    /// On the leader, assigns the jobs that are due.
    pub(super) async fn assign_due_jobs(&self) {
        let published = *self.shared.replica.published().borrow();
        if !self.shared.replica.leadership().borrow().serving || published.sequence == Sequence(0) {
            return;
        }
        let Some(now_ms) = self.clock().now_ms() else { return };
        let due = {
            let manager_state = self.manager_state();
            let findings = manager_state.findings();
            let log_near_limit = self.log_near_limit();
            let seen =
                ScheduleInput { catalogue: &manager_state.catalogue, findings: &findings, log_near_limit, now_ms };
            let mut due = Vec::new();
            for work in self.shared.options.schedule.due(&seen) {
                let success_ms = seen.last_success_ms(&work);
                if manager_state.backoff.allows(&work, success_ms, Instant::now()) {
                    due.push((work, success_ms));
                }
            }
            due
        };
        for (work, success_ms) in due {
            match self.start(work.clone(), Trigger::Schedule).await {
                Ok((node, backup)) => {
                    tracing::info!(%work, node, backup, "assigned backup job");
                    let mut manager_state = self.manager_state();
                    manager_state.assigned.insert(work.lane(), node);
                    manager_state.backoff.record(work, backup, success_ms, Instant::now());
                }
                Err(error) => tracing::warn!(%work, %error, "no node accepted the backup job"),
            }
        }
    }

    /// Starts a client's job: on a follower if this node is the leader and a follower accepts it, or else on this node.
    /// Returns the node that runs the job and the id of the backup being created or checked.
    ///
    /// # Errors
    /// Returns [`RunError`] if no node accepts the job.
    pub async fn run(&self, work: Work) -> Result<(NodeId, String), RunError> {
        self.start(work, Trigger::Request).await
    }

    async fn start(&self, work: Work, trigger: Trigger) -> Result<(NodeId, String), RunError> {
        let status = self.shared.replica.status();
        if status.role == Role::Leader {
            let last = status.last.map_or(0, |last| last.0);
            let near = |matched: Option<u64>| matched.is_some_and(|matched| last.saturating_sub(matched) <= LAG_MAX);
            let followers = status.members.iter().filter(|(id, _)| **id != status.node);
            let mut eligible: Vec<(NodeId, Node)> = followers
                .filter(|(_, peer)| near(peer.matched.map(|matched| matched.0)))
                .map(|(id, peer)| (*id, peer.node.clone()))
                .collect();
            // Prefer the node that was assigned the lane's previous job: if that node is still running this job, it
            // will not start a duplicate.
            let previous = |lane: Lane| self.manager_state().assigned.get(&lane).copied();
            let before = previous(work.lane()).or_else(|| previous(work.lane().other()));
            eligible.sort_by_key(|(id, _)| (Some(*id) != before, *id));
            for (id, node) in eligible {
                match self.assign(id, &node, &work, trigger).await {
                    Ok(backup) => return Ok((id, backup)),
                    Err(reason) => tracing::info!(node = id, %work, reason, "follower did not accept the backup job"),
                }
            }
        }
        let now_ms = self.clock().wait_ms(self.shared.replica.shared.peers.config().call_timeout).await;
        match self.shared.replica.backup_jobs().put(work, trigger, now_ms) {
            Ok(backup) | Err(DeclineReason::Duplicate { backup }) => Ok((status.node, backup)),
            Err(declined) => Err(declined.into()),
        }
    }

    /// Assigns a job to another node. Returns the id of the backup being created or checked.
    async fn assign(&self, id: NodeId, node: &Node, work: &Work, trigger: Trigger) -> Result<String, String> {
        let peers = &self.shared.replica.shared.peers;
        let request = pb::AssignBackupWorkRequest {
            header: Some(peers.route(id).header()),
            work: Some(wire::backup_work(work)),
            requested: trigger == Trigger::Request,
        };
        let reply =
            peers.call(id, node, peers.config().call_timeout, &request).await.map_err(|error| error.to_string())?;
        if reply.accepted { Ok(reply.backup_id) } else { Err(reply.reason) }
    }
}
