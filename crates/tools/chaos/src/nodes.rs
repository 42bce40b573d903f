//! Polls the nodes' status: which node is the leader, how far each has applied the log, and whether their states match.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use futures::future::join_all;

use super::target::Member;
use crate::{ChaosError, Connector};
use counterfoil_checker::NodeState;
use counterfoil_client::{Client, ClientOptions, api};
use counterfoil_core::types::{LogIndex, Sequence};

/// The timeout for a status request.
const TIMEOUT: Duration = Duration::from_millis(500);
/// The polling interval while waiting for a condition.
const POLL: Duration = Duration::from_millis(20);
/// The polling interval for counting leader changes.
const WATCH_PERIOD: Duration = Duration::from_millis(100);
/// The timeout for the cluster to recover.
pub const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);

/// The polling interval for confirming that a fault took effect. It is short because a node that is restarted
/// immediately is down only briefly.
const SILENCE_POLL: Duration = Duration::from_millis(5);
/// A node counts as unreachable if the leader's last contact with it is older than this, in milliseconds.
const LOST_AFTER_MS: u64 = 300;

/// One client per node, and the observed leaders by term. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Nodes {
    clients: Arc<Vec<Client>>,
    leaders: Arc<Mutex<BTreeSet<(u64, u64)>>>,
}

type Status = api::GetStatusResponse;

impl Nodes {
    /// Creates one client per member.
    pub fn new(members: &[Member], connector: &Connector) -> Result<Self, ChaosError> {
        let options = ClientOptions { deadline: TIMEOUT, attempt: TIMEOUT };
        let clients = members.iter().map(|member| connector.client(&[&member.endpoint], options));
        Ok(Self { clients: Arc::new(clients.collect::<Result<_, _>>()?), leaders: Arc::default() })
    }

    /// Returns each node's status, or `None` for a node that does not respond.
    pub async fn statuses(&self) -> Vec<Option<Status>> {
        let query = |client: &Client| {
            let client = client.clone();
            async move { client.get_status(api::GetStatusRequest {}).await.ok() }
        };
        let statuses = join_all(self.clients.iter().map(query)).await;
        let mut leaders = self.leaders.lock().unwrap_or_else(PoisonError::into_inner);
        leaders.extend(statuses.iter().flatten().filter(|s| s.leader_id == s.node_id).map(|s| (s.term, s.leader_id)));
        statuses
    }

    /// Fails if the endpoints belong to several clusters, because the test would write to each of them.
    pub async fn require_one_ledger(&self) -> Result<(), ChaosError> {
        let statuses = self.statuses().await;
        let clusters: BTreeSet<_> = statuses.iter().flatten().map(|status| &status.cluster_id).collect();
        let ledgers = statuses.iter().flatten().map(|status| &status.ledger_id).filter(|id| !id.is_empty());
        if clusters.len() > 1 || ledgers.collect::<BTreeSet<_>>().len() > 1 {
            return Err(ChaosError::Check("the endpoints belong to different clusters".to_owned()));
        }
        Ok(())
    }

    /// Returns whether each of these nodes failed to respond at least once within the time limit.
    pub async fn fell_silent(&self, indexes: &[usize], within: Duration) -> bool {
        self.saw(indexes, within, |statuses, index| statuses[index].is_none()).await
    }

    /// Returns whether each of these nodes was observed to be partitioned or unresponsive within the time limit.
    pub async fn were_cut_off(&self, indexes: &[usize], within: Duration) -> bool {
        self.saw(indexes, within, is_cut_off).await
    }

    async fn saw(&self, indexes: &[usize], within: Duration, hit: fn(&[Option<Status>], usize) -> bool) -> bool {
        let deadline = Instant::now() + within;
        let mut well = indexes.to_vec();
        loop {
            let statuses = self.statuses().await;
            well.retain(|index| !hit(&statuses, *index));
            if well.is_empty() || Instant::now() > deadline {
                return well.is_empty();
            }
            tokio::time::sleep(SILENCE_POLL).await;
        }
    }

    /// Polls the nodes to record leaders until the task is aborted.
    pub async fn watch(self) {
        loop {
            self.statuses().await;
            tokio::time::sleep(WATCH_PERIOD).await;
        }
    }

    /// Returns the number of observed leader changes.
    pub fn leader_changes(&self) -> u64 {
        let leaders = self.leaders.lock().unwrap_or_else(PoisonError::into_inner);
        let nodes: Vec<u64> = leaders.iter().map(|(_, node)| *node).collect();
        nodes.windows(2).filter(|pair| pair[0] != pair[1]).count() as u64
    }

    /// Waits until a node reports itself as the leader. Returns its index and status.
    pub async fn leader(&self) -> Result<(usize, Status), ChaosError> {
        let deadline = Instant::now() + RECOVERY_TIMEOUT;
        loop {
            if let Some(found) = leader_of(self.statuses().await) {
                return Ok(found);
            }
            wait_until(deadline, "no node is the leader").await?;
        }
    }

    /// Waits until these nodes have applied everything that the leader has committed so far. Returns the time taken.
    pub async fn in_sync(&self, indexes: &[usize]) -> Result<Duration, ChaosError> {
        let started = Instant::now();
        let deadline = started + RECOVERY_TIMEOUT;
        let goal = self.leader().await?.1.committed_index;
        loop {
            let statuses = self.statuses().await;
            let there = |index: &usize| {
                let status = statuses.get(*index).and_then(Option::as_ref);
                status.is_some_and(|status| status.applied_index >= goal && status.leader_id != 0)
            };
            if indexes.iter().all(there) {
                return Ok(started.elapsed());
            }
            let behind = indexes.iter().filter(|index| !there(index)).map(|index| (index + 1).to_string());
            let behind = behind.collect::<Vec<_>>().join(", ");
            wait_until(deadline, &format!("node {behind} has not caught up")).await?;
        }
    }

    /// Waits until every node runs at the highest feature level that it supports.
    pub async fn raised(&self) -> Result<(), ChaosError> {
        let deadline = Instant::now() + RECOVERY_TIMEOUT;
        let is_raised = |status: &Status| status.feature_level == status.feature_level_known;
        while !self.statuses().await.iter().all(|status| status.as_ref().is_some_and(is_raised)) {
            wait_until(deadline, "the feature level has not risen").await?;
        }
        Ok(())
    }

    /// Waits until all nodes respond with the same state, and returns their states. On a timeout, returns the differing
    /// states if every node responded, and an error otherwise.
    pub async fn equal(&self) -> Result<Vec<NodeState>, ChaosError> {
        let deadline = Instant::now() + RECOVERY_TIMEOUT;
        loop {
            let states: Vec<NodeState> = self.statuses().await.iter().flatten().map(state).collect();
            let equal = |pair: &[NodeState]| {
                (pair[0].applied, pair[0].sequence, &pair[0].digest)
                    == (pair[1].applied, pair[1].sequence, &pair[1].digest)
            };
            if states.len() == self.clients.len() && states.windows(2).all(equal) {
                return Ok(states);
            }
            let message = format!("the nodes' states have not converged: {states:?}");
            if wait_until(deadline, &message).await.is_err() {
                // The checker reports differing states as a violation.
                return if states.len() == self.clients.len() { Ok(states) } else { Err(ChaosError::Check(message)) };
            }
        }
    }
}

fn state(status: &Status) -> NodeState {
    NodeState {
        node: status.node_id,
        applied: LogIndex(status.applied_index),
        sequence: Sequence(status.sequence),
        digest: status.state_digest.clone(),
    }
}

/// Returns the leader with the highest term, because a partitioned node may still consider itself the leader.
fn leader_of(statuses: Vec<Option<Status>>) -> Option<(usize, Status)> {
    let answered = statuses.into_iter().enumerate().filter_map(|(index, status)| Some((index, status?)));
    answered.filter(|(_, status)| status.leader_id == status.node_id).max_by_key(|(_, status)| status.term)
}

/// Returns whether a node appears partitioned: it does not respond, the leader has lost contact with it, or it
/// disagrees with another node about who the leader is.
fn is_cut_off(statuses: &[Option<Status>], index: usize) -> bool {
    let Some(of_it) = &statuses[index] else { return true };
    let mut others = statuses.iter().flatten().filter(|other| other.node_id != of_it.node_id);
    others.any(|other| {
        let silence = other.members.iter().find(|member| member.node_id == of_it.node_id).and_then(|it| it.silence_ms);
        let is_lost = other.leader_id == other.node_id && silence.is_some_and(|silence| silence > LOST_AFTER_MS);
        is_lost || other.leader_id != of_it.leader_id
    })
}

async fn wait_until(deadline: Instant, what: &str) -> Result<(), ChaosError> {
    if Instant::now() >= deadline {
        return Err(ChaosError::Check(format!("timed out after {RECOVERY_TIMEOUT:?}: {what}")));
    }
    tokio::time::sleep(POLL).await;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leader_with_the_highest_term_wins() {
        let status = |node_id, leader_id, term| Some(Status { node_id, leader_id, term, ..Status::default() });
        let found = leader_of(vec![status(1, 1, 4), None, status(3, 3, 5), status(4, 3, 5)]);
        assert_eq!(found.map(|(index, status)| (index, status.node_id)), Some((2, 3)));
        assert!(leader_of(vec![status(1, 0, 4), None, status(3, 1, 4)]).is_none());
    }

    #[test]
    fn node_without_leader_contact_is_cut_off() {
        let status = |node_id, leader_id, silences: [u64; 3]| {
            let member = |(index, silence_ms): (usize, u64)| api::Member {
                node_id: index as u64 + 1,
                silence_ms: Some(silence_ms),
                ..api::Member::default()
            };
            let members = silences.into_iter().enumerate().map(member).collect();
            Some(Status { node_id, leader_id, members, ..Status::default() })
        };
        let cut = |statuses: &[Option<Status>]| [0, 1, 2].map(|index| is_cut_off(statuses, index));
        let (fresh, follower) = ([0, 20, 40], [20, 5_000, 5_000]);
        let well = [status(1, 1, fresh), status(2, 1, follower), status(3, 1, follower)];
        assert_eq!(cut(&well), [false; 3], "followers have no contact with each other");
        assert_eq!(
            cut(&[status(1, 1, [0, 20, 900]), status(2, 1, follower), status(3, 1, follower)]),
            [false, false, true]
        );
        assert!(
            cut(&[status(1, 0, fresh), status(2, 2, follower), status(3, 2, follower)])[0],
            "another node is the leader"
        );
        assert_eq!(cut(&[None, status(2, 0, follower), status(3, 0, follower)]), [true, false, false]);
    }
}
