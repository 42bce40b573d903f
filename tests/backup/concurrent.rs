//! Incremental backups during a full backup and its verification.

use std::path::Path;
use std::time::{Duration, Instant};

use hyper::Method;
use serde_json::Value;

use super::{json, number, settings};
use crate::support::cluster::{Cluster, TIMEOUT};
use crate::support::s3::{BUCKET, S3};
use crate::support::traffic::{SMALL, cluster_of, execute, transfer};

/// Polls the list of backups until it satisfies the condition.
async fn wait_for_list(cluster: &Cluster, condition: impl Fn(&[Value]) -> bool) -> Value {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let list = cluster.ctl_json(&["backup", "list"]);
        if condition(list["backups"].as_array().unwrap()) {
            return list;
        }
        assert!(Instant::now() < deadline, "{list}\n{}", cluster.logs());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

async fn incremental_backups_continue_during_a_full_backup(nodes: u64) {
    let store = S3::start().await;
    let stall = |method| *store.stall_full_backups.lock().unwrap() = method;
    let (target, options) = (format!("s3://{BUCKET}/counterfoil"), store.options());
    let settings = settings(Path::new(&target))
        + &format!("options = {options:?}\nunencrypted = true\nkeep_full = 1\nkeep_days = 0\n");
    let (cluster, channels) = cluster_of(nodes, &settings).await;
    let is_verified = |backup: &Value| backup["check"]["problem"] == "";
    let first = cluster.back_up("full");
    execute(&channels, transfer(100)).await;

    stall(Some(Method::PUT));
    // The node accepts a new full backup once the job of the first one has ended.
    let full = loop {
        let full = cluster.ctl_json(&["backup", "run", "full"])["backup_id"].clone();
        if full != first["backup_id"] {
            break full;
        }
    };
    let mut previous = cluster.back_up("incremental");
    for (step, method) in [(101, Method::PUT), (102, Method::GET)] {
        stall(Some(method.clone()));
        let has_manifest = |backups: &[Value]| backups.iter().any(|backup| backup["backup_id"] == full);
        wait_for_list(&cluster, |backups| has_manifest(backups) == (method == Method::GET)).await;
        execute(&channels, transfer(step)).await;
        let made = back_up_after(&cluster, &previous);
        assert_eq!(made["parent_id"], previous["backup_id"], "the full backup is not verified yet");
        assert!(number(&made["last_sequence"]) > number(&previous["last_sequence"]));
        previous = made;
    }
    let worker = &cluster.endpoints()[number(&previous["node_id"]) as usize - 1];
    let status = json(&["ctl", "--endpoint", worker, "backup", "status"]);
    assert!(status["work"].as_str().unwrap().starts_with("full backup"), "{status}");

    stall(None);
    wait_for_list(&cluster, |backups| backups.iter().all(is_verified)).await;
    execute(&channels, transfer(103)).await;
    let last = back_up_after(&cluster, &previous);
    let list = wait_for_list(&cluster, |backups| backups.iter().all(|it| it["backup_id"] != first["backup_id"])).await;
    assert_eq!(list["problems"].as_array().unwrap().len(), 0, "{list}");
    let new = Cluster::prepare("elsewhere", 1, SMALL);
    let config = new.config(0).display().to_string();
    let mut restore = vec!["restore", "--config", &config, "--from", &target];
    restore.extend(options.iter().flat_map(|option| ["--option", option]));
    assert_eq!(json(&restore)["restored"]["state_digest"], last["state_digest"]);
}

/// Makes an incremental backup. A request that arrives while the previous job is still running returns that job's backup.
fn back_up_after(cluster: &Cluster, previous: &Value) -> Value {
    let mut attempts = std::iter::repeat_with(|| cluster.back_up("incremental"));
    attempts.find(|made| made["backup_id"] != previous["backup_id"]).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn incremental_backups_continue_during_a_full_backup_on_one_node() {
    incremental_backups_continue_during_a_full_backup(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn incremental_backups_continue_during_a_full_backup_on_three_nodes() {
    incremental_backups_continue_during_a_full_backup(3).await;
}
