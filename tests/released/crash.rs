//! Checks the data that this build must execute again by the old rules: each release's data directory after SIGKILL,
//! and its backup without a state image.

use std::path::Path;

use serde_json::Value;

use super::cluster::{Cluster, assert_includes, run};
use super::{LEVEL_1, LEVEL_2, LEVEL_3, LEVEL_4, LEVEL_5, counterfoil, extract, json_values};
use crate::support::ports::free_port;

/// The last event of the state and the journal in each crashed directory. Only the log has the later commands.
const CHECKPOINT_SEQUENCE: u64 = 14;

/// Unpacks a release's `crash.zip`.
fn unpack(release: &str) -> tempfile::TempDir {
    let directory = tempfile::tempdir().unwrap();
    extract(release, "crash.zip", directory.path());
    directory
}

/// Writes `node.toml` for a single node with free ports. Returns its endpoint.
fn configure(directory: &Path, cluster_name: &str, data_dir: &str) -> String {
    let [client, raft] = [free_port(), free_port()].map(|port| format!("127.0.0.1:{port}"));
    let config = format!(
        "node = {{ id = 1, data_dir = '{data_dir}', client_listen = '{client}', raft_listen = '{raft}' }}\n\
         cluster.name = '{cluster_name}'\n\
         cluster.members = [{{ id = 1, client_endpoint = '{client}', raft_endpoint = '{raft}' }}]\n"
    );
    std::fs::write(directory.join("node.toml"), config).unwrap();
    client
}

/// Retries the release's commands up to the event `last`. Each must return the result of its first execution.
fn assert_retries(directory: &Path, endpoint: &str, last: u64) {
    let commands = std::fs::read_to_string(directory.join("expected/commands")).unwrap();
    let mut failures = Vec::new();
    for line in commands.lines() {
        let (sequence, command) = line.split_once(' ').unwrap();
        let sequence: u64 = sequence.parse().unwrap();
        if sequence > last {
            break;
        }
        let output = counterfoil(directory, endpoint, &format!("ctl {command} --output json")).output().unwrap();
        let result = json_values(&output.stdout).pop().unwrap_or_default();
        if result["duplicate"] != true || result["position"]["sequence"] != sequence {
            failures.push(format!("{command}: {}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
        }
    }
    assert!(failures.is_empty(), "these retries did not return the first result: {failures:#?}");
}

fn assert_recovers(release: &str) {
    let directory = unpack(release);
    let directory = directory.path();
    let endpoint = configure(directory, "crashed", "data");
    let report = run(directory, &endpoint, "verify data").unwrap();
    assert_eq!(report[0]["state"]["sequence"], CHECKPOINT_SEQUENCE);
    assert_eq!(report[0]["journal"]["last_sequence"], CHECKPOINT_SEQUENCE);

    let cluster = Cluster::start_single(directory, &endpoint);
    cluster.assert_queries(&endpoint);
    assert_retries(directory, &endpoint, u64::MAX);
    drop(cluster);
    run(directory, &endpoint, "verify data").unwrap();
}

/// `last` and `digest` are the last event and the state digest that the release's own `restore` reports.
fn assert_restores(release: &str, last: u64, digest: &str) {
    let directory = unpack(release);
    let directory = directory.path();
    let endpoint = configure(directory, "restored", "restored");
    let report = run(directory, &endpoint, "restore --from backups --config node.toml").unwrap();
    assert_eq!(report[0].get("image"), Some(&Value::Null));
    assert_eq!(report[0]["restored"]["sequence"], last);
    assert_eq!(report[0]["restored"]["state_digest"], digest);

    let cluster = Cluster::start_single(directory, &endpoint);
    // The first query lists every record.
    let mut released = cluster.expected("1.json");
    released.retain(|record| record["events"][0]["sequence"].as_u64().unwrap() <= last);
    assert_includes(&released.into(), &cluster.ctl(&endpoint, &format!("watch --from 1 --to {last}")).into(), "watch");
    assert_retries(directory, &endpoint, last);
}

#[test]
fn level_1_directory_recovers_from_a_crash() {
    assert_recovers(LEVEL_1);
}

#[test]
fn level_2_directory_recovers_from_a_crash() {
    assert_recovers(LEVEL_2);
}

#[test]
fn level_3_directory_recovers_from_a_crash() {
    assert_recovers(LEVEL_3);
}

#[test]
fn level_4_directory_recovers_from_a_crash() {
    assert_recovers(LEVEL_4);
}

#[test]
fn level_5_directory_recovers_from_a_crash() {
    assert_recovers(LEVEL_5);
}

#[test]
fn level_1_backup_restores_without_an_image() {
    assert_restores(LEVEL_1, 23, "b49373c5047249c14856fbc9dbcd0fe2");
}

#[test]
fn level_2_backup_restores_without_an_image() {
    assert_restores(LEVEL_2, 25, "dca1f050af6de2dd72b0f3319c8627af");
}

#[test]
fn level_3_backup_restores_without_an_image() {
    assert_restores(LEVEL_3, 32, "7e170fc62265ec90af5c30b1ddb59544");
}

#[test]
fn level_4_backup_restores_without_an_image() {
    assert_restores(LEVEL_4, 32, "13183fa2728153db562ddcc6d146cb77");
}

#[test]
fn level_5_backup_restores_without_an_image() {
    assert_restores(LEVEL_5, 32, "a5905a9fb256a8d8c398116607d14b81");
}
