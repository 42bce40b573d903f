//! Repair of a node whose Raft log was corrupt, while it catches up from the other nodes.
//!
//! The node's log no longer holds every entry that it acknowledged (see [`counterfoil_store::repair`]). Raft's safety
//! proof requires a node to hold those entries only at the moment it votes (section 5.4.1). So until its log holds
//! those entries again, the node neither votes nor campaigns. It accepts entries from a leader, and acknowledges only
//! the entries that are actually in its log. Its vote was preserved, so it never votes twice in a term, and never
//! follows a leader older than one it has already followed. Alagappan et al., "Protocol-Aware Recovery for
//! Consensus-Based Storage" (FAST '18), use the same rule.
//!
//! **When repair completes.** Each repair attempt (each start of the process) has a number, which the node includes in
//! every response to a leader. When a leader first sees a number, it sets the *goal* to its last log index at that
//! moment, and returns the number and the goal in its heartbeats. Up to the goal, the leader's log holds every entry
//! that this node acknowledged and that is or will be committed:
//!
//! 1. Entries acknowledged to this leader were already in its log.
//! 2. Entries acknowledged to earlier leaders are in this leader's log because of Raft's election restriction. The
//!    restriction holds for every other member of the quorum that elected this leader, and this node has not voted
//!    since its log became corrupt.
//!
//! Repair therefore completes when the node accepts a heartbeat that carries the node's current attempt number and
//! shows that the node's log matches the leader's up to the goal. The goal of an earlier attempt is not sufficient,
//! because the node may have acknowledged more entries since that goal was set.
//!
//! **An exception.** If the log itself was intact and only the state was lost, the last entry of the discarded log is
//! known. The node then votes for candidates whose log is at least as up to date as the discarded log, just as it would
//! have before the repair.
//!
//! If two of three voters are under repair and the exception applies to neither, no leader can be elected, because it
//! is impossible to tell whether the third voter's log holds every acknowledged entry. The two voters under repair then
//! recover only if the third node is already the leader.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use openraft::async_runtime::watch::WatchReceiver;
use openraft::raft::{VoteRequest, VoteResponse};

use crate::fault::Fault;
use crate::membership::recover;
use crate::raft::codec;
use crate::raft::state_machine::Raft;
use crate::types::{Node, NodeId, TypeConfig};
use counterfoil_machine as machine;
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::log::Log;
use counterfoil_store::repair::{self as store, RepairHistory, RepairTraffic};
use counterfoil_store::{Disk, Position, StoreError};

/// A node's repair status.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RepairStatus {
    /// Number of completed repairs of this data directory.
    pub count: u64,
    /// The repair in progress.
    pub now: Option<UnderRepair>,
    /// The last completed repair.
    pub last: Option<LastRepair>,
}

/// A repair in progress.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct UnderRepair {
    /// A description of the corruption and its location.
    pub cause: String,
    /// The subdirectory of the data directory to which the corrupt files were moved.
    pub aside: String,
    /// The start time, in milliseconds since the Unix epoch.
    pub begun_ms: u64,
    /// The log index that the node must reach. `None` until a leader has set it.
    pub goal: Option<u64>,
    /// The log index up to which the node's log is known to match the leader's.
    pub matched: u64,
}

/// A completed repair.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LastRepair {
    /// A description of the corruption and its location.
    pub cause: String,
    /// The subdirectory of the data directory to which the corrupt files were moved.
    pub aside: String,
    /// The start time, in milliseconds since the Unix epoch.
    pub begun_ms: u64,
    /// The end time, in milliseconds since the Unix epoch.
    pub ended_ms: u64,
    /// The leader that sent the last of the missing data.
    pub from: NodeId,
    /// Number of log entries received.
    pub entries: u64,
    /// Bytes received: log entries, snapshots and journal records.
    pub bytes: u64,
}

/// This node's repair state, whether or not a repair is in progress. Clones share it.
#[derive(Debug, Clone)]
pub struct Repair {
    shared: Arc<RepairInner>,
}

#[derive(Debug)]
struct RepairInner {
    disk: Disk,
    dir: PathBuf,
    /// The attempt number, which distinguishes this process start from earlier ones. Never 0.
    number: u64,
    inner: Mutex<RepairState>,
}

#[derive(Debug)]
struct RepairState {
    history: RepairHistory,
    traffic: RepairTraffic,
    goal: Option<u64>,
    matched: u64,
    /// Whether the completion is being written to disk.
    ending: bool,
    /// Whether elections are disabled in openraft.
    elections_disabled: bool,
}

/// The parts of a leader's heartbeat that matter to a node under repair.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Heartbeat {
    /// The leader.
    pub leader: NodeId,
    /// The index up to which the heartbeat's consistency check showed that the node's log matches the leader's.
    pub matched: u64,
    /// The log index that completes the repair, with the attempt number that it applies to. `None` if the leader does
    /// not know about the repair yet.
    pub goal: Option<pb::RepairGoal>,
}

impl Repair {
    /// Creates the repair state from `history`, the repair history of the data directory `dir`.
    #[must_use]
    pub fn new(disk: Disk, dir: &Path, history: RepairHistory) -> Self {
        let elections_disabled = history.mark.is_some();
        let inner = RepairState {
            history,
            traffic: RepairTraffic::default(),
            goal: None,
            matched: 0,
            ending: false,
            elections_disabled,
        };
        let number = machine::random().max(1);
        Self { shared: Arc::new(RepairInner { disk, dir: dir.to_owned(), number, inner: Mutex::new(inner) }) }
    }

    fn lock(&self) -> MutexGuard<'_, RepairState> {
        self.shared.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether this node is under repair, in which case it must not become leader.
    #[must_use]
    pub fn is_in_progress(&self) -> bool {
        self.lock().history.mark.is_some()
    }

    /// Returns the attempt number to include in every response, or 0 if no repair is in progress.
    pub(crate) fn number(&self) -> u64 {
        if self.is_in_progress() { self.shared.number } else { 0 }
    }

    /// Returns whether this node may vote for a candidate whose log ends at `candidate`.
    pub(crate) fn may_vote(&self, candidate: Option<Position>) -> bool {
        let inner = self.lock();
        match &inner.history.mark {
            None => true,
            Some(mark) => mark.last.is_some_and(|last| candidate.is_some_and(|candidate| candidate >= last)),
        }
    }

    /// Counts entries received from a leader.
    pub(crate) fn count_entries(&self, from: NodeId, entries: usize, bytes: usize) {
        self.took(RepairTraffic { from, entries: entries as u64, bytes: bytes as u64 });
    }

    /// Counts a snapshot and its journal records received from a leader.
    pub(crate) fn count_snapshot(&self, from: NodeId, bytes: u64) {
        self.took(RepairTraffic { from, entries: 0, bytes });
    }

    fn took(&self, more: RepairTraffic) {
        let mut inner = self.lock();
        if inner.history.mark.is_some() && (more.entries, more.bytes) != (0, 0) {
            let RepairTraffic { entries, bytes, .. } = inner.traffic;
            inner.traffic =
                RepairTraffic { from: more.from, entries: entries + more.entries, bytes: bytes + more.bytes };
        }
    }

    /// Processes a heartbeat that this node accepted. Returns whether the goal is reached, in which case the caller
    /// must persist the completion with [`Self::finish`].
    pub(crate) fn record_contact(&self, heartbeat: Heartbeat) -> bool {
        let mut inner = self.lock();
        if inner.history.mark.is_none() {
            return false;
        }
        let Some(goal) = heartbeat.goal.filter(|goal| goal.repair == self.shared.number) else { return false };
        inner.goal = Some(goal.index);
        inner.matched = heartbeat.matched;
        inner.traffic.from = heartbeat.leader;
        heartbeat.matched >= goal.index
    }

    /// Completes the repair: first on disk, then in memory. Once started, it runs to completion even if the future is
    /// dropped.
    ///
    /// # Errors
    /// Returns a fault on an I/O error. The node must stop.
    pub(crate) async fn finish(&self) -> Result<(), Fault> {
        let Some((history, traffic)) = self.begin_completion() else { return Ok(()) };
        let ending = self.clone();
        let ended = machine::blocking(move || ending.write_completion(history, traffic)).await;
        let failed = |error| Fault::Store(StoreError::io("complete the repair in", &self.shared.dir, error));
        Ok(ended.map_err(failed)??)
    }

    /// Returns the data to persist, unless there is no repair or another task is already completing it.
    fn begin_completion(&self) -> Option<(RepairHistory, RepairTraffic)> {
        let mut inner = self.lock();
        if inner.history.mark.is_none() || std::mem::replace(&mut inner.ending, true) {
            return None;
        }
        Some((inner.history.clone(), inner.traffic))
    }

    /// Persists the completion. Blocks, without holding the lock.
    fn write_completion(&self, history: RepairHistory, traffic: RepairTraffic) -> Result<(), StoreError> {
        let history = store::finish(&self.shared.disk, &self.shared.dir, history, traffic, machine::unix_ms())?;
        if let Some(done) = &history.last {
            tracing::info!(
                damage = done.case.cause(),
                leader = done.from,
                entries = done.entries,
                bytes = done.bytes,
                milliseconds = done.ended_ms.saturating_sub(done.case.begun_ms),
                aside = done.case.aside(),
                "repair completed: this node votes again"
            );
        }
        self.lock().history = history;
        Ok(())
    }

    /// Re-enables elections once the repair is complete. Must be called periodically.
    pub(crate) fn release(&self, raft: &Raft) {
        let mut inner = self.lock();
        if inner.elections_disabled && inner.history.mark.is_none() {
            inner.elections_disabled = false;
            raft.runtime_config().elect(true);
        }
    }

    /// Returns a response that denies a vote request without passing it to Raft.
    pub(crate) fn refusal(raft: &Raft) -> VoteResponse<TypeConfig> {
        VoteResponse { vote: raft.metrics().borrow_watched().vote, vote_granted: false, last_log_id: None }
    }

    /// Returns the repair status.
    #[must_use]
    pub fn status(&self) -> RepairStatus {
        let inner = self.lock();
        RepairStatus {
            count: inner.history.count,
            now: inner.history.mark.as_ref().map(|mark| UnderRepair {
                cause: mark.case.cause(),
                aside: mark.case.aside(),
                begun_ms: mark.case.begun_ms,
                goal: inner.goal,
                matched: inner.matched,
            }),
            last: inner.history.last.as_ref().map(|done| LastRepair {
                cause: done.case.cause(),
                aside: done.case.aside(),
                begun_ms: done.case.begun_ms,
                ended_ms: done.ended_ms,
                from: done.from,
                entries: done.entries,
                bytes: done.bytes,
            }),
        }
    }
}

/// Returns the position of the candidate's last log entry.
pub(crate) fn last_of(ballot: &VoteRequest<TypeConfig>) -> Option<Position> {
    ballot.last_log_id.map(codec::position)
}

/// Returns whether `vote` is newer than `other`. Both are votes of the same node, encoded as in the log.
#[must_use]
pub fn is_newer_vote(vote: &[u8], other: &[u8]) -> bool {
    let read = |bytes: &[u8]| codec::decode_vote(bytes).ok().map(|vote| (vote.leader_id.term, vote.committed));
    read(vote) > read(other)
}

/// Returns whether `bytes` decode as a vote.
#[must_use]
pub fn is_vote(bytes: &[u8]) -> bool {
    codec::decode_vote(bytes).is_ok()
}

/// The other members, each with a flag that is set for voters.
pub type Others = BTreeMap<NodeId, (Node, bool)>;

/// Returns the members other than `me`, from the newest readable membership in the data directory: from the log if it
/// is intact, otherwise from a snapshot. Returns `None` if no membership is readable.
///
/// # Errors
/// Returns a fault if the disk fails.
pub fn others(disk: &Disk, snapshots: &Path, log: Option<&Log>, me: NodeId) -> Result<Option<Others>, Fault> {
    let Some(membership) = recover::last_membership(disk, snapshots, log)? else { return Ok(None) };
    let voters: BTreeSet<NodeId> = membership.voter_ids().collect();
    let nodes = membership.nodes().filter(|(id, _)| **id != me);
    Ok(Some(nodes.map(|(id, node)| (*id, (node.clone(), voters.contains(id)))).collect()))
}

#[cfg(test)]
mod tests {
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::types::Vote;
    use counterfoil_core::types::{LogIndex, Term};
    use counterfoil_store::log::SEGMENT_BYTES_MIN;
    use counterfoil_store::repair::{CorruptionReport, Scope};
    use counterfoil_store::testing::SimDisk;

    fn at(term: u64, index: u64) -> Position {
        Position { term: Term(term), index: LogIndex(index) }
    }

    fn repair(last: Option<Position>) -> Repair {
        let disk = SimDisk::default().disk();
        disk.create_dir(Path::new("/data")).expect("created");
        let damage =
            CorruptionReport { scope: Scope::Log, cause: "damaged".to_owned(), vote: bytes::Bytes::new(), last };
        let history = store::begin(&disk, Path::new("/data"), RepairHistory::new(), &damage, 5, SEGMENT_BYTES_MIN)
            .expect("begun");
        Repair::new(disk, Path::new("/data"), history)
    }

    fn heartbeat(matched: u64, goal: Option<(u64, u64)>) -> Heartbeat {
        let goal = goal.map(|(repair, index)| pb::RepairGoal { repair, index });
        Heartbeat { leader: 2, matched, goal }
    }

    #[test]
    fn node_under_repair_votes_only_if_its_last_entry_is_known() {
        let blind = repair(None);
        assert!(!blind.may_vote(Some(at(9, 9_000))));
        let knows = repair(Some(at(3, 40)));
        for (candidate, may) in [(at(3, 39), false), (at(3, 40), true), (at(2, 90), false), (at(4, 1), true)] {
            assert_eq!(knows.may_vote(Some(candidate)), may, "{candidate}");
        }
        assert!(!knows.may_vote(None));
        let well = Repair::new(SimDisk::default().disk(), Path::new("/data"), RepairHistory::new());
        assert!(well.may_vote(None) && well.number() == 0);
    }

    #[test]
    fn repair_completes_only_at_the_goal_of_this_attempt() {
        let repair = repair(None);
        let number = repair.number();
        assert_ne!(number, 0);
        assert!(!repair.record_contact(heartbeat(100, None)), "the leader does not know about the repair yet");
        assert!(!repair.record_contact(heartbeat(100, Some((number ^ 1, 10)))), "the goal of an earlier attempt");
        assert!(!repair.record_contact(heartbeat(9, Some((number, 10)))));
        assert_eq!(repair.status().now.and_then(|now| now.goal), Some(10));
        assert!(!repair.record_contact(heartbeat(10, Some((number, 11)))), "another leader, with a longer log");
        repair.count_entries(2, 4, 300);
        assert!(repair.record_contact(heartbeat(11, Some((number, 11)))));
        assert!(repair.is_in_progress(), "under repair until the completion is persisted");
        let (history, traffic) = repair.begin_completion().expect("the completion is pending");
        assert!(repair.begin_completion().is_none(), "the completion is written only once");
        repair.write_completion(history, traffic).expect("written");
        assert!(!repair.is_in_progress() && repair.may_vote(None) && repair.number() == 0);
        let LastRepair { from, entries, bytes, .. } = repair.status().last.expect("done");
        assert_eq!((from, entries, bytes), (2, 4, 300));
        let read = store::read(&repair.shared.disk, Path::new("/data")).expect("readable");
        assert_eq!((read.count, read.mark), (1, None));
    }

    #[test]
    fn votes_are_ordered_by_term_then_committed() {
        let vote = |term, committed| codec::encode_vote(&Vote { leader_id: RaftLeaderId::new(term, 1), committed });
        assert!(is_newer_vote(&vote(3, false), &vote(2, true)));
        assert!(is_newer_vote(&vote(3, true), &vote(3, false)));
        assert!(!is_newer_vote(&vote(3, true), &vote(3, true)));
        assert!(!is_newer_vote(&vote(2, true), &vote(3, false)));
        assert!(is_vote(&vote(3, true)) && !is_vote(b"no vote"));
    }
}
