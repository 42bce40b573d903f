//! Offline recovery from quorum loss, an operator's last resort. When a majority is permanently lost, one surviving
//! data directory becomes the only voter of a new cluster.
//!
//! The new cluster has its own id, so an old node that reappears is refused and stops (see `fencing`). Acknowledged
//! entries that never reached this directory are lost. Only the operator can decide that this loss is acceptable.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use openraft::EntryPayload;
use openraft::vote::RaftLeaderId;

use crate::backup::restore::{commit_founding, founding_entries, write_log};
use crate::fault::Fault;
use crate::raft::codec;
use crate::types::{Membership, Node, NodeId, ProposalBytes, Vote};
use counterfoil_core::archive::ArchiveStep;
use counterfoil_core::codec::Decode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::types::{LogIndex, Term};
use counterfoil_store::identity::{ClusterId, DataDir, Identity};
use counterfoil_store::log::{Log, LogOptions};
use counterfoil_store::{Disk, Position, StoreError, fencing, repair, snapshot, vote};

/// A marker file that holds the ids of the new and the old cluster until recovery completes.
const FOUNDING: &str = "FOUNDING";

/// Bytes of log entries read at a time.
const STEP_BYTES: usize = 1 << 20;

/// A surviving data directory from which a new cluster can be created.
#[derive(Debug)]
pub struct Survivor {
    /// The node and cluster that the directory belongs to.
    pub identity: Identity,
    /// The voters of the old cluster, according to this directory.
    pub voters: BTreeSet<NodeId>,
    /// The last log entry in the directory.
    pub last: Position,
    /// The last entry known to be committed. Later entries may have been committed too.
    pub committed: Position,
    /// The cause of the repair, if the node was under repair. Its log may then be missing acknowledged entries.
    pub under_repair: Option<String>,
    /// The id of the new cluster, if an earlier recovery was interrupted.
    pub interrupted_cluster: Option<ClusterId>,
    /// The old cluster, which an interrupted recovery may have removed from the identity.
    parent: ClusterId,
    dir: PathBuf,
    locked_dir: DataDir,
    snapshots: PathBuf,
    log: Log,
    writer: counterfoil_store::log::LogWriter,
    disk: Disk,
}

impl Survivor {
    /// Opens and inspects the data directory of a stopped node. The only modification is the one that every start
    /// makes: a torn log tail, which was never acknowledged, is truncated.
    ///
    /// # Errors
    /// Returns a fault if the directory is in use, is not a node's data directory, or has a corrupt log.
    pub fn open(dir: &Path, segment_bytes: u64) -> Result<Self, Fault> {
        let disk = Disk::real();
        let founding = dir.join(FOUNDING);
        if !disk.exists(dir)? {
            return Err(
                StoreError::Missing { path: dir.to_owned(), reason: "there is no data directory to recover" }.into()
            );
        }
        let locked_dir = DataDir::open(&disk, dir)?;
        let marker = disk.read_file(&founding)?;
        let fields = marker.iter().flat_map(|bytes| bytes.split(|byte| *byte == b' '));
        let clusters: Option<Vec<ClusterId>> = fields.map(cluster_named).collect();
        let clusters = clusters.ok_or_else(|| StoreError::corrupt(&founding, 0, "invalid cluster id"))?;
        let identity = locked_dir
            .identity
            .ok_or(StoreError::Missing { path: dir.join("IDENTITY"), reason: "this is not a node's data directory" })?;
        // A snapshot whose installation was interrupted must be in place before its cluster id is changed.
        counterfoil_store::remove_unfinished(&disk, dir)?;
        let options = LogOptions { segment_bytes, create: false, disk: disk.clone(), ..LogOptions::default() };
        let (log, writer) = Log::open(&dir.join("log"), options)?;
        let snapshots = dir.join("snapshots");
        let position = |bytes: bytes::Bytes| codec::decode_log_id(&bytes).ok().map(codec::position);
        let committed = log.committed().and_then(position).max(log.bounds().purged).unwrap_or_default();
        let last = log
            .bounds()
            .last
            .ok_or(StoreError::Missing { path: dir.join("log"), reason: "cannot recover from an empty log" })?;
        let membership = last_membership(&disk, &snapshots, Some(&log))?;
        let voters = membership.map(|membership| membership.voter_ids().collect()).unwrap_or_default();
        let under_repair = repair::read(&disk, dir)?.mark.map(|mark| mark.case.cause());
        let dir = dir.to_owned();
        Ok(Self {
            identity,
            voters,
            last,
            committed,
            under_repair,
            interrupted_cluster: clusters.first().copied(),
            parent: clusters.get(1).copied().unwrap_or(identity.cluster),
            dir,
            locked_dir,
            snapshots,
            log,
            writer,
            disk,
        })
    }

    /// Returns the clusters that have run this ledger, including the one that is being recovered.
    ///
    /// # Errors
    /// Returns a fault if the disk fails or the log is corrupt.
    pub fn ancestors(&self) -> Result<Vec<ClusterId>, Fault> {
        // A recovery by an earlier release recorded no fork.
        let mut clusters = fencing::predecessors(&self.disk, &self.dir)?;
        clusters.push(self.parent);
        let forks = snapshot::newest_forks(&self.disk, &self.snapshots)?;
        clusters.extend(forks.iter().map(|fork| ClusterId(fork.timeline.parent_cluster)));
        for_each_payload(&self.log, |payload| {
            if let EntryPayload::Normal(bytes) = payload
                && let Ok(proposal) = Proposal::from_bytes(bytes.proposal())
                && let Some(ArchiveStep::Fork(timeline)) = proposal.archive
            {
                clusters.push(ClusterId(timeline.parent_cluster));
            }
        })?;
        Ok(clusters)
    }

    /// Makes this directory the only member of a new cluster, with the addresses in `node`. If `fences` is set, nodes
    /// of the old cluster stop when they reach this node. Safe to repeat after an interruption.
    ///
    /// # Errors
    /// Returns a fault if the disk fails or a snapshot is corrupt.
    pub fn create_cluster(self, cluster: ClusterId, node: Node, fences: bool) -> Result<(), Fault> {
        let Self { identity, last, parent, dir, mut locked_dir, snapshots, log, writer, disk, .. } = self;
        let founding = dir.join(FOUNDING);
        disk.replace_file(&founding, format!("{:032x} {:032x}", cluster.0, parent.0).as_bytes())?;
        fencing::record_recovery(&disk, &dir, (fences && identity.cluster != cluster).then_some(identity.cluster))?;
        // Change the cluster id first, so that this node and the old nodes refuse each other and this node cannot
        // become their leader. Only then is it safe to make this node the only voter.
        snapshot::rename_cluster(&disk, &snapshots, cluster)?;
        locked_dir.rename_cluster(cluster)?;
        let me = identity.node.0;
        let voted = [log.vote(), vote::read(&disk, &dir.join(vote::FILE_NAME))?];
        let voted = voted.into_iter().flatten().filter_map(|bytes| codec::decode_vote(&bytes).ok());
        let term = voted.map(|vote| vote.leader_id.term).max().unwrap_or(0).max(last.term.0) + 1;
        let position = Position { term: Term(term), index: LogIndex(last.index.0 + 1) };
        let entries = founding_entries(position, (me, Node { disk: Some(identity.disk), ..node }), parent, None, &[])?;
        let vote = codec::encode_vote(&Vote { leader_id: RaftLeaderId::new(term, me), committed: true });
        write_log(&log, writer, |log| commit_founding(log, vote, entries))?;
        // Abandon any repair in progress. A repair needs another node as leader, and this node, now the only voter,
        // must be able to vote.
        repair::abandon(&disk, &dir)?;
        fencing::clear_superseded(&disk, &dir)?;
        disk.remove_file(&founding)?;
        Ok(disk.sync_dir(&dir)?)
    }
}

fn cluster_named(bytes: &[u8]) -> Option<ClusterId> {
    u128::from_str_radix(std::str::from_utf8(bytes).ok()?, 16).ok().map(ClusterId)
}

/// Returns the newest membership in the directory: from the log, or else from the newest snapshot.
pub(crate) fn last_membership(disk: &Disk, snapshots: &Path, log: Option<&Log>) -> Result<Option<Membership>, Fault> {
    if let Some(found) = log.map(last_in_log).transpose()?.flatten() {
        return Ok(Some(found));
    }
    if !disk.exists(snapshots)? {
        return Ok(None);
    }
    let kept = snapshot::newest_membership(disk, snapshots)?;
    Ok(kept.and_then(|bytes| codec::decode_stored_membership(&bytes).ok()).map(|(membership, _)| membership))
}

fn last_in_log(log: &Log) -> Result<Option<Membership>, Fault> {
    let mut found = None;
    for_each_payload(log, |payload| {
        if let EntryPayload::Membership(membership) = payload {
            found = Some(membership);
        }
    })?;
    Ok(found)
}

fn for_each_payload(log: &Log, mut visit: impl FnMut(EntryPayload<ProposalBytes, Membership>)) -> Result<(), Fault> {
    let bounds = log.bounds();
    let mut next = bounds.purged.map_or(LogIndex(0), |purged| LogIndex(purged.index.0 + 1));
    let end = LogIndex(bounds.last.map_or(0, |last| last.index.0 + 1));
    while next < end {
        let entries = log.read(next, end, STEP_BYTES)?;
        let Some(last) = entries.last() else { break };
        next = LogIndex(last.position.index.0 + 1);
        for entry in entries {
            let index = entry.position.index;
            let entry = codec::decode_entry(entry.position, entry.bytes)
                .map_err(|error| Fault::Entry { index, reason: error.to_string() })?;
            visit(entry.payload);
        }
    }
    Ok(())
}
