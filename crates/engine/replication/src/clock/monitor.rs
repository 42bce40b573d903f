//! The clock monitor: samples the clocks of all peers, logs problems, and makes a leader with a wrong clock step down.
//!
//! Heartbeats give clock samples only to the leader, but followers need cluster time too, so every node polls its
//! peers. A leader with a wrong clock keeps stamping commands with cluster time. Its leadership transfer is therefore
//! only a precaution, and can be delayed until a transfer is safe.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::{Instant, sleep};

use super::{ClockState, ClockStatus, SAMPLE_INTERVAL};
use crate::health::status;
use crate::replica::Replica;
use crate::types::{Node, NodeId};
use counterfoil_proto::raft::v1 as pb;

/// Pause between two rounds of sampling while cluster time is unknown.
const SAMPLE_INTERVAL_UNKNOWN: Duration = Duration::from_millis(100);

/// Minimum time between two leadership transfers that this node starts because of its clock.
const TRANSFER_COOLDOWN: Duration = Duration::from_secs(10);

/// A condition that needs an operator's attention.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Problem {
    /// This member's clock is too far from cluster time.
    Outlier(NodeId),
    /// No quorum agrees on the time.
    NoAgreement,
    /// The ledger's time is in the future.
    LedgerAhead,
}

impl Problem {
    fn all_in(status: &ClockStatus) -> BTreeSet<Self> {
        let mut problems: BTreeSet<Self> = status.outliers().into_iter().map(Self::Outlier).collect();
        if matches!(status.state, ClockState::Holdover | ClockState::LowerBound) {
            problems.insert(Self::NoAgreement);
        }
        if !status.ledger_ahead.is_zero() {
            problems.insert(Self::LedgerAhead);
        }
        problems
    }

    fn log_start(self, status: &ClockStatus) {
        match self {
            Self::Outlier(node) => tracing::warn!(
                node,
                offset_ms = status.offsets_ms.get(&node).copied(),
                "a node's clock differs from cluster time by more than raft.clock_offset_max_ms; check its time \
                 synchronisation"
            ),
            Self::NoAgreement => tracing::warn!(
                state = ?status.state,
                offsets_ms = ?status.offsets_ms,
                "no majority of the voters' clocks agrees; check that the voters are reachable and their clocks are \
                 synchronised"
            ),
            Self::LedgerAhead => tracing::error!(
                ahead_seconds = status.ledger_ahead.as_secs(),
                "the ledger's time is ahead of the cluster's clocks, so earlier expiry times are rejected; first \
                 check that the nodes' clocks are not in the past, and only if they are correct, wait or use \
                 `counterfoil restore --rewind-time`"
            ),
        }
    }

    fn log_end(self) {
        match self {
            Self::Outlier(node) => tracing::info!(node, "a node's clock is no longer measured as wrong"),
            Self::NoAgreement => tracing::info!("the voters' clocks no longer disagree"),
            Self::LedgerAhead => tracing::info!("the ledger's time is no longer ahead of the cluster's clocks"),
        }
    }
}

/// The problems that were found in two consecutive rounds. One round is not enough, because it may sample the clocks
/// while all of them are being adjusted.
#[derive(Debug, Default)]
struct Problems {
    previous: BTreeSet<Problem>,
    confirmed: BTreeSet<Problem>,
}

impl Problems {
    /// Records the status of a round, and logs each problem when it is confirmed and when it ends.
    fn update(&mut self, status: &ClockStatus) {
        let current = Problem::all_in(status);
        let confirmed: BTreeSet<Problem> = current.intersection(&self.previous).copied().collect();
        confirmed.difference(&self.confirmed).for_each(|problem| problem.log_start(status));
        self.confirmed.difference(&confirmed).for_each(|problem| problem.log_end());
        *self = Self { previous: current, confirmed };
    }

    /// Returns whether the leader `me` should step down because of its clock. It does not if no quorum agrees on the
    /// time, because no other node is then known to have a better clock.
    fn should_step_down(&self, me: NodeId, last_transfer: Option<Duration>) -> bool {
        self.confirmed.contains(&Problem::Outlier(me))
            && !self.previous.contains(&Problem::NoAgreement)
            && last_transfer.is_none_or(|ago| ago >= TRANSFER_COOLDOWN)
    }
}

impl Replica {
    /// Monitors the clocks until the node shuts down.
    pub async fn monitor_clocks(&self) {
        let me = self.shared.peers.me();
        let mut problems = Problems::default();
        let mut last_transfer: Option<Instant> = None;
        loop {
            let membership = status::metrics(&self.shared.raft).membership_config;
            let others = membership.nodes().filter(|(id, _)| **id != me);
            join_all(others.map(|(id, node)| self.sample_clock(*id, node))).await;
            let status = self.clock_status();
            problems.update(&status);
            if problems.should_step_down(me, last_transfer.map(|at| at.elapsed())) && self.step_down(&status).await {
                last_transfer = Some(Instant::now());
            }
            sleep(if status.state == ClockState::Unknown { SAMPLE_INTERVAL_UNKNOWN } else { SAMPLE_INTERVAL }).await;
        }
    }

    async fn sample_clock(&self, id: NodeId, node: &Node) {
        let peers = &self.shared.peers;
        let request = pb::GetClockRequest { header: Some(peers.route(id).header()) };
        let sent = Instant::now();
        if let Ok(response) = peers.call(id, node, peers.config().call_timeout, &request).await {
            peers.clock().record(id, sent, response.clock_ns);
        }
    }

    /// Transfers leadership to a voter whose clock is correct. Returns `false` if this node is not the leader or there
    /// is no such voter.
    async fn step_down(&self, status: &ClockStatus) -> bool {
        let outliers = status.outliers();
        let is_correct = |id: NodeId| status.offsets_ms.contains_key(&id) && !outliers.contains(&id);
        let Ok(target) = self.successor(is_correct) else { return false };
        tracing::warn!(to = target, "this leader's clock is wrong; transferring leadership");
        match self.transfer_leadership(Some(target)).await {
            Ok(leader) => tracing::info!(leader, "leadership transferred"),
            Err(error) => tracing::warn!(%error, "leadership transfer failed"),
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_steps_down_only_for_a_persistent_offset_and_an_agreeing_quorum() {
        let steps_down = |rounds: &[(ClockState, i64)], last_transfer| {
            let mut problems = Problems::default();
            for &(state, offset_ms) in rounds {
                let (offsets_ms, offset_max) = ([(1, offset_ms), (2, 0)].into(), Duration::from_millis(500));
                problems.update(&ClockStatus { state, offsets_ms, offset_max, ..ClockStatus::default() });
            }
            problems.should_step_down(1, last_transfer)
        };
        let (wrong, correct) = ((ClockState::Agreed, -501), (ClockState::Agreed, 500));
        assert!(steps_down(&[wrong, wrong], None));
        assert!(!steps_down(&[correct, correct], None));
        assert!(!steps_down(&[wrong, correct, wrong], None));
        assert!(!steps_down(&[wrong, (ClockState::Holdover, -501)], None));
        assert!(!steps_down(&[wrong, wrong], Some(TRANSFER_COOLDOWN / 2)), "leadership must not rotate");
        assert!(steps_down(&[wrong, wrong], Some(TRANSFER_COOLDOWN)));
    }
}
