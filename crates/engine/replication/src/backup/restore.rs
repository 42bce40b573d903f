//! Turns a restored state into a node that can start as the first member of a new cluster.
//!
//! The state comes from a [backup](counterfoil_store::backup), which provides no log, membership or identity. The new
//! cluster has one voter, however many the old one had; further nodes are added with empty data directories. It has a
//! different cluster id, so that nodes of the old and the new cluster can never join each other.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::mpsc::sync_channel;

use openraft::EntryPayload;
use openraft::vote::RaftLeaderId;

use crate::fault::Fault;
use crate::raft::codec;
use crate::types::{Membership, Node, ProposalBytes, Vote};
use counterfoil_core::archive::{ArchiveStep, Timeline};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::types::{LogIndex, Sequence, Term, Timestamp};
use counterfoil_store::backup::restore::{Restored, finish};
use counterfoil_store::identity::{ClusterId, DataDir, DiskId, NodeId, random_u128};
use counterfoil_store::log::{Done, Log, LogEntry, LogOptions, LogWriter};
use counterfoil_store::{Disk, Position, StoreError};

/// Makes the restored directory the data directory of `node`, the only voter of a new cluster whose history forks from
/// that of the cluster `parent`. The node applies the proposals in `first` before it serves. Safe to repeat after an
/// interruption.
///
/// # Errors
/// Returns a fault if the disk fails or the directory belongs to another node.
pub fn create_cluster(
    dir: &Path,
    restored: &Restored,
    (cluster, parent): (ClusterId, ClusterId),
    node: (NodeId, Node),
    first: &[Proposal],
    segment_bytes: u64,
) -> Result<(), Fault> {
    let disk = Disk::real();
    let (id, node) = node;
    let mut locked_dir = DataDir::open(&disk, dir)?;
    locked_dir.check(cluster, id)?;
    let log_dir = dir.join("log");
    if disk.exists(&log_dir)? {
        // This log is left over from an interrupted attempt, which may have had other proposals. The restore is still
        // marked as unfinished, so no node can have used the log.
        disk.remove_dir_all(&log_dir)?;
    }
    let disk_id = locked_dir.identity.map_or_else(DiskId::random, |identity| identity.disk);
    let options = LogOptions { segment_bytes, disk: disk.clone(), ..LogOptions::default() };
    let (log, writer) = Log::open(&log_dir, options)?;
    let me = (id.0, Node { disk: Some(disk_id), ..node });
    begin_log(&log, writer, restored, me, parent, first)?;
    locked_dir.claim(cluster, id, disk_id)?;
    Ok(finish(&disk, dir)?)
}

/// Writes the log of a cluster that starts after `position`: a vote and its first entries.
fn begin_log(
    log: &Log,
    writer: LogWriter,
    restored: &Restored,
    me: (u64, Node),
    parent: ClusterId,
    first: &[Proposal],
) -> Result<(), Fault> {
    let position = restored.position;
    let term = position.map_or(0, |position| position.term.0) + 1;
    let next = LogIndex(position.map_or(0, |position| position.index.0 + 1));
    let vote = codec::encode_vote(&Vote { leader_id: RaftLeaderId::new(term, me.0), committed: true });
    let start = Position { term: Term(term), index: next };
    let entries = founding_entries(start, me, parent, restored.first_retimed, first)?;
    write_log(log, writer, |log| {
        if let Some(position) = position {
            wait(|done| log.purge_to(position, done))?;
        }
        commit_founding(log, vote, entries)
    })?;
    Ok(())
}

/// Returns the first entries of a cluster that continues the history of the cluster `parent`: its membership, the
/// start of its timeline, and `proposals`.
pub(crate) fn founding_entries(
    first: Position,
    me: (u64, Node),
    parent: ClusterId,
    first_retimed: Option<Sequence>,
    proposals: &[Proposal],
) -> Result<Vec<LogEntry>, Fault> {
    let membership = Membership::new(vec![BTreeSet::from([me.0])], BTreeMap::from([me]));
    let membership = membership.map_err(|error| Fault::Raft(error.to_string()))?;
    let timeline = Timeline { id: random_u128(), parent_cluster: parent.0, first_retimed };
    // The ledger's time never decreases, so this proposal leaves it unchanged.
    let fork = Proposal { archive: Some(ArchiveStep::Fork(timeline)), ..Proposal::new(Timestamp(0), Vec::new()) };
    let mut payloads = vec![EntryPayload::Membership(membership)];
    for proposal in std::iter::once(&fork).chain(proposals) {
        payloads.push(EntryPayload::Normal(ProposalBytes::new(&proposal.to_bytes())));
    }
    let positions = (first.index.0..).map(|index| Position { index: LogIndex(index), ..first });
    let entry = |(position, payload)| LogEntry { position, bytes: codec::encode_payload(payload) };
    Ok(positions.zip(&payloads).map(entry).collect())
}

/// Writes the only voter's vote and [`founding_entries`], and marks the entries as committed. The node then applies
/// them while it starts, so it knows its timeline before it responds to any peer.
pub(crate) fn commit_founding(log: &Log, vote: bytes::Bytes, entries: Vec<LogEntry>) -> Result<(), StoreError> {
    let last = entries.last().expect("a cluster has founding entries").position;
    wait(|done| log.save_vote(vote.clone(), done))?;
    wait(|done| log.append(entries, done))?;
    log.save_committed(codec::encode_log_id(codec::log_id(last)));
    // The commit mark has no fsync of its own.
    wait(|done| log.save_vote(vote, done))
}

/// Runs the log writer thread while `write` submits operations to it, then stops the thread.
pub(crate) fn write_log(
    log: &Log,
    writer: LogWriter,
    write: impl FnOnce(&Log) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    std::thread::scope(|threads| {
        let running = threads.spawn(|| writer.run());
        let written = write(log);
        log.close();
        let ended = running.join().unwrap_or(Err(StoreError::Closed));
        written.and(ended)
    })
}

/// Waits for an operation of the log thread.
pub(crate) fn wait(start: impl FnOnce(Done)) -> Result<(), StoreError> {
    let (sender, receiver) = sync_channel(1);
    // The send cannot fail: the receiver below waits for the result.
    start(Box::new(move |result| drop(sender.send(result))));
    receiver.recv().unwrap_or(Err(StoreError::Closed))
}
