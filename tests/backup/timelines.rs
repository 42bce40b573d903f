//! The timelines that restores and recoveries start.

use counterfoil::client::{Client, ClientError, ClientOptions};
use counterfoil::proto::v1::{GetAncestryRequest, GetAncestryResponse, StreamTradesRequest, Timeline};

use super::targets::wait_until;
use super::*;

fn client(cluster: &Cluster) -> Client {
    Client::new(&cluster.endpoints(), ClientOptions::default()).unwrap()
}

async fn ancestry(cluster: &Cluster, known: &[Timeline]) -> GetAncestryResponse {
    client(cluster).get_ancestry(GetAncestryRequest { known: known.to_vec() }).await.unwrap()
}

/// Makes a payment, and returns its sequence.
async fn pay(cluster: &Cluster, id: u128) -> u64 {
    execute(&[cluster.channel(0)], transfer(id)).await.position.unwrap().sequence
}

/// Starts a cluster from the backups of the cluster `parent`, at the event `point`.
async fn restored(target: &Path, name: &str, parent: &str, point: u64) -> Cluster {
    let mut cluster = Cluster::prepare(name, 1, &settings(target));
    restore(target, &cluster, &["--of-cluster", parent, "--to-sequence", &point.to_string()]);
    cluster.start_node(0);
    cluster.leader().await;
    cluster
}

fn assert_recovery_refused(cluster: &Cluster, name: &str) {
    let config = cluster.config(0).display().to_string();
    let setting = format!("cluster.name={name}");
    let (succeeded, out, error) = run(&["recover", "--config", &config, "--set", &setting, "--dry-run"]);
    assert!(!succeeded && error.contains("needs a new name"), "{out}{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn each_restore_and_recovery_records_where_it_forks() {
    let dir = tempfile::tempdir().unwrap();
    let (first, _) = cluster_of(1, &settings(dir.path())).await;
    let fork = pay(&first, 100).await;
    pay(&first, 101).await;
    first.back_up("full");
    let original = ancestry(&first, &[]).await.timelines;

    let second = restored(dir.path(), "second", &original[0].timeline_id, fork).await;
    let later = pay(&second, 102).await;
    second.back_up("full");
    let GetAncestryResponse { timelines, shared_sequence } = ancestry(&second, &original).await;
    assert_eq!((&timelines[..1], timelines[1].fork_sequence, shared_sequence), (&original[..], fork, Some(fork)));
    assert_eq!(timelines[1].ledger_id, second.status(0).await.unwrap().ledger_id);
    assert_eq!(client(&second).watch(later, None).next().await.unwrap().timeline_id, timelines[1].timeline_id);

    // This directory has the first fork only in its snapshot.
    let grandchild = Cluster::prepare("grandchild", 1, SMALL);
    restore(dir.path(), &grandchild, &["--of-cluster", "second"]);
    assert_recovery_refused(&grandchild, &first.name);
    let namesake = Cluster::prepare(&first.name, 1, SMALL);
    let config = namesake.config(0).display().to_string();
    let from = dir.path().to_str().unwrap();
    let (_, out, error) = run(&["restore", "--from", from, "--config", &config, "--of-cluster", "second"]);
    assert!(error.contains("had this name"), "{out}{error}");

    // The second cluster's backups also have a point from before its own timeline.
    let mut third = restored(dir.path(), "third", "second", fork).await;
    let end = pay(&third, 103).await;
    let before = ancestry(&third, &timelines).await;
    assert_eq!((&before.timelines[..1], before.shared_sequence), (&original[..], Some(fork)));

    third.kill(&[0]);
    let config = third.config(0);
    assert_recovery_refused(&third, &first.name);
    third.name = "fourth".to_owned();
    std::fs::write(&config, std::fs::read_to_string(&config).unwrap().replace("\"third\"", "\"fourth\"")).unwrap();
    assert!(run(&["recover", "--config", config.to_str().unwrap(), "--i-accept-data-loss"]).0);
    third.start_node(0);
    pay(&third, 104).await;
    let after = ancestry(&third, &before.timelines).await;
    assert_eq!((after.timelines.split_last().unwrap().1, after.shared_sequence), (&before.timelines[..], Some(end)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_saved_position_resumes_only_if_the_restore_kept_it() {
    let dir = tempfile::tempdir().unwrap();
    let (first, _) = cluster_of(1, &settings(dir.path())).await;
    let fork = pay(&first, 100).await;
    let end = pay(&first, 101).await;
    first.back_up("full");
    let parent = first.status(0).await.unwrap().cluster_id;
    let second = restored(dir.path(), "second", &parent, fork).await;
    let discarded = pay(&second, 102).await;
    let mut watch = client(&second).watch(discarded, None);
    watch.next().await.unwrap();
    let saved = watch.timeline();

    // This cluster never had the reader's timeline.
    let sibling = restored(dir.path(), "sibling", &parent, end).await;
    let client = client(&sibling);
    let mut kept = client.watch(fork + 1, None).with_timeline(saved);
    assert!(kept.next().await.unwrap().through_sequence >= end);
    assert_ne!(kept.timeline(), saved);
    let trades = StreamTradesRequest { market_id: 1, from_sequence: discarded + 1 };
    for error in [
        client.watch(discarded + 1, None).with_timeline(saved).next().await.unwrap_err(),
        client.feed(trades).with_timeline(saved).next().await.unwrap_err(),
    ] {
        let ClientError::Refused(refusal) = error else { panic!("{error}") };
        assert_eq!(refusal.reason, "TIMELINE_DIVERGED");
        assert!(refusal.message.contains(&format!("forked the ledger after sequence {fork};")), "{refusal}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_left_over_from_an_earlier_restore_stops_neither_the_restored_node_nor_a_joining_one() {
    let dir = tempfile::tempdir().unwrap();
    let (original, _) = cluster_of(1, &settings(dir.path())).await;
    original.back_up("full");
    let mut cluster = Cluster::prepare("twice", 1, SMALL);
    restore(dir.path(), &cluster, &[]);
    cluster.start_node(0);
    pay(&cluster, 100).await;
    let leftover = cluster.start_joining(2);
    cluster.wait_until_started(leftover).await;
    let member = &cluster.members[leftover];
    cluster.ctl_json(&["cluster", "add", "2", "--client", &member.client_endpoint, "--raft", &member.raft_endpoint]);
    let joining = cluster.start_joining(3);
    cluster.wait_until_started(joining).await;
    let client_endpoint = cluster.members[joining].client_endpoint.clone();
    let raft_endpoint = cluster.members[joining].raft_endpoint.clone();
    let add_joining = ["cluster", "add", "3", "--client", &client_endpoint, "--raft", &raft_endpoint];
    cluster.ctl_json(&add_joining);
    cluster.wait_for_same_digest().await;

    cluster.kill(&[0, joining]);
    std::fs::remove_dir_all(&cluster.members[joining].dir).unwrap();
    cluster.start_node(joining);
    let log = cluster.log_file(joining);
    wait_until(&cluster, || std::fs::read_to_string(&log).unwrap().contains("refusing the requests of node 2")).await;
    std::fs::remove_dir_all(&cluster.members[0].dir).unwrap();
    restore(dir.path(), &cluster, &[]);
    cluster.start_node(0);
    pay(&cluster, 101).await;
    let member = &cluster.members[leftover];
    let add = ["cluster", "add", "2", "--client", &member.client_endpoint, "--raft", &member.raft_endpoint];
    let ctl = ["ctl", "--endpoint", &cluster.members[0].client_endpoint, "--timeout", "30"];
    let (_, out, error) = run(&[&ctl[..], &add[..]].concat());
    assert!(error.contains("different timelines"), "{out}{error}");
    pay(&cluster, 102).await;
    assert_balance(&cluster, &cluster.channel(0), 2).await;
    assert_balance(&cluster, &cluster.channel(leftover), 1).await;

    let (succeeded, out, error) = run(&[&ctl[..], &add_joining[..]].concat());
    assert!(succeeded, "{out}{error}");
    cluster.kill(&[leftover]);
    cluster.wait_for_same_digest().await;
    assert_balance(&cluster, &cluster.channel(joining), 2).await;
}
