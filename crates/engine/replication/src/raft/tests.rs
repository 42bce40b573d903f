//! Tests of the openraft behaviour that this crate relies on, with the real log, state machine and transport.

use std::path::Path;
use std::pin::pin;
use std::sync::mpsc::sync_channel;
use std::time::Duration;

use openraft::entry::RaftEntry as _;
use openraft::raft::AppendEntriesRequest;
use openraft::storage::Snapshot;
use openraft::vote::RaftLeaderId;
use tokio::time::timeout;
use tonic::Request;
use tonic::transport::server::TcpIncoming;

use crate::apply::testing::node;
use crate::raft::state_machine::SnapshotData;
use crate::repair::log_repair::Repair;
use crate::transport::wire::{self, Route};
use crate::types::{Entry, LogId, Membership, Node, NodeId, SnapshotMeta, Vote};
use crate::{FaultCell, Peers, Replica, ReplicationConfig};
use counterfoil_machine as machine;
use counterfoil_proto::raft::v1 as pb;
use counterfoil_proto::raft::v1::raft_service_server::RaftService as _;
use counterfoil_store::identity::{ClusterId, DiskId};
use counterfoil_store::log::{Log, LogOptions};
use counterfoil_store::{Disk, repair};

const CLUSTER: ClusterId = ClusterId(1);
const TIMEOUT: Duration = Duration::from_secs(30);

/// Starts an empty node whose leases last longer than a test.
async fn start(dir: &Path, id: NodeId) -> Replica {
    let options = LogOptions { segment_bytes: 1 << 20, ..LogOptions::default() };
    let (log, writer) = Log::open(&dir.join("log"), options).expect("opens");
    machine::spawn("log", move || drop(writer.run())).expect("a thread");
    let config = ReplicationConfig {
        election_max: TIMEOUT,
        quorum_loss: TIMEOUT,
        append_timeout: TIMEOUT,
        append_idle: TIMEOUT * 2,
        ..ReplicationConfig::default()
    };
    let dial = counterfoil_net::dial_tcp();
    let peers = Peers::new(CLUSTER, id, DiskId(id.into()), config, dial, FaultCell::default()).expect("valid");
    let history = repair::read(&Disk::real(), dir).expect("readable");
    Replica::open(peers, log, node(dir, 0), Repair::new(Disk::real(), dir, history)).await.expect("opens")
}

/// openraft skips a snapshot whose entries are already committed here. The leader counts the response as proof that
/// those entries are on this node's disk.
#[tokio::test]
async fn a_skipped_snapshot_is_acknowledged_only_after_the_log_is_synced() {
    let dir = tempfile::tempdir().expect("a directory");
    let replica = start(dir.path(), 2).await;
    let raft = &replica.shared.raft;
    let vote = Vote { leader_id: RaftLeaderId::new(1, 1), committed: true };
    let id = |index| LogId::new_term_index(1, index);
    let append = |index: u64| {
        let (prev_log_id, entries) = (index.checked_sub(1).map(id), vec![Entry::new_blank(id(index))]);
        raft.append_entries(AppendEntriesRequest { vote, prev_log_id, entries, leader_commit: Some(id(index)) })
    };
    append(0).await.expect("running").expect("appended");

    // Stall the log thread. The next entry is committed and applied, but not written.
    let (resume, stalled) = sync_channel::<()>(1);
    replica.shared.log.append(Vec::new(), Box::new(move |_| while stalled.recv().is_ok() {}));
    let mut published = replica.published();
    tokio::select! {
        _ = published.wait_for(|applied| applied.index.0 == 1) => {}
        _ = async { (append(1).await, std::future::pending::<()>().await) } => {}
    }

    let meta = SnapshotMeta { last_log_id: Some(id(1)), ..SnapshotMeta::default() };
    let mut installing = pin!(raft.install_full_snapshot(vote, Snapshot { meta, snapshot: SnapshotData::Empty }));
    assert!(timeout(Duration::from_millis(200), &mut installing).await.is_err(), "acknowledged too early");
    drop(resume);
    installing.await.expect("acknowledged");
    replica.shutdown().await;
}

#[tokio::test]
async fn a_stream_whose_entries_are_purged_is_replaced_by_a_snapshot() {
    let leader_dir = tempfile::tempdir().expect("a directory");
    let leader = start(leader_dir.path(), 1).await;
    let raft = &leader.shared.raft;
    let wait = raft.wait(Some(TIMEOUT));
    leader.initialize([(1, Node::at("127.0.0.1:0", ""))].into()).await.expect("initialized");
    wait.applied_index_at_least(Some(1), "the leader's first entry").await.expect("applied");

    // The leader starts to replicate, but the learner does not respond until the entries are purged.
    let incoming = TcpIncoming::bind(([127, 0, 0, 1], 0).into()).expect("a port");
    let address = incoming.local_addr().expect("an address");
    let last = raft.add_learner(2, Node::at(address.to_string(), ""), false).await.expect("added").log_id;
    wait.applied_index_at_least(Some(last.index), "the membership").await.expect("applied");
    raft.trigger().snapshot().await.expect("running");
    wait.snapshot(last, "the leader's snapshot").await.expect("taken");
    raft.trigger().purge_log(last.index).await.expect("running");
    wait.purged(Some(last), "the leader's log").await.expect("purged");

    let learner_dir = tempfile::tempdir().expect("a directory");
    let learner = start(learner_dir.path(), 2).await;
    tokio::spawn(learner.service().router(Ok).serve_with_incoming(incoming));
    learner.shared.raft.wait(Some(TIMEOUT)).snapshot(last, "the learner's snapshot").await.expect("installed");
    leader.shutdown().await;
    learner.shutdown().await;
}

#[tokio::test]
async fn a_node_with_a_part_of_the_log_can_join_only_that_cluster() {
    let cluster = |id, disk| {
        let node = Node { disk: Some(DiskId(disk)), ..Node::at("127.0.0.1:0", "") };
        Membership::new(vec![[id].into()], std::collections::BTreeMap::from([(id, node)])).expect("valid")
    };
    let dirs = [(); 2].map(|()| tempfile::tempdir().expect("a directory"));
    let (leader, learner) = (start(dirs[0].path(), 1).await, start(dirs[1].path(), 2).await);
    let incoming = TcpIncoming::bind(([127, 0, 0, 1], 0).into()).expect("a port");
    let node = Node::at(incoming.local_addr().expect("an address").to_string(), "");
    tokio::spawn(learner.service().router(Ok).serve_with_incoming(incoming));

    let entries = vec![Entry::new_membership(LogId::new_term_index(1, 0), cluster(1, 1))];
    let request =
        AppendEntriesRequest { vote: Vote::new_committed(1, 1), prev_log_id: None, entries, leader_commit: None };
    learner.shared.raft.append_entries(request).await.expect("running").expect("appended");
    learner.shared.raft.wait(Some(TIMEOUT)).voter_ids([1], "the membership").await.expect("stored");
    let contact = leader.contact(2, &node).await.expect("a response");
    assert_eq!([cluster(1, 1), cluster(1, 7)].map(|it| contact.can_join(&it)), [true, false]);
    leader.shutdown().await;
    learner.shutdown().await;
}

/// The voter has not received the leader's transfer request, so only the ballot's flag can override its lease.
#[tokio::test]
async fn a_transfer_ballot_overrides_the_lease_of_the_previous_term() {
    let dir = tempfile::tempdir().expect("a directory");
    let voter = start(dir.path(), 3).await;
    let raft = &voter.shared.raft;
    let vote = Vote::new_committed(4, 1);
    let heartbeat = AppendEntriesRequest { vote, prev_log_id: None, entries: Vec::new(), leader_commit: None };
    raft.append_entries(heartbeat).await.expect("running").expect("accepted");
    raft.wait(Some(TIMEOUT)).vote(vote, "the leader's vote").await.expect("stored");

    let route = Route {
        cluster: CLUSTER,
        source: 2,
        target: 3,
        source_disk: DiskId(2),
        target_disk: None,
        timelines: bytes::Bytes::new(),
    };
    for (term, leadership_transfer, is_granted) in [(5, false, false), (6, true, false), (5, true, true)] {
        let ballot = pb::Ballot { vote: Some(wire::vote(&Vote::new(term, 2))), last: None, leadership_transfer };
        let request = pb::VoteRequest { header: Some(route.header()), ballot: Some(ballot) };
        let response = voter.service().vote(Request::new(request)).await.expect("a response").into_inner();
        assert_eq!(response.answer.map(|answer| answer.granted), Some(is_granted), "{ballot:?}");
    }
    voter.shutdown().await;
}
