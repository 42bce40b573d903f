//! Backups and restores that are killed, and corrupt backups.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use super::{json, number, restore, run, settings};
use crate::support::cluster::{Cluster, channel};
use crate::support::traffic::{
    SMALL, Writers, assert_balance, cluster_of, corrupt_first_block, execute, fill_journal, transfer,
};

/// Kills the backup worker repeatedly during backups. No incomplete backup may be listed.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn killed_worker_leaves_no_partial_backup_and_loses_no_complete_one() {
    let dir = tempfile::tempdir().unwrap();
    let (mut cluster, _) = cluster_of(3, &(settings(dir.path()) + "mib_per_second = 1\n")).await;
    let writers = Writers::start(&cluster.endpoints(), 4, 1);
    cluster.first_backup().await;
    for round in 0..6 {
        writers.more(50).await;
        let begun = cluster.ctl_json(&["backup", "run", if round % 2 == 0 { "full" } else { "incremental" }]);
        let worker = number(&begun["node_id"]) as usize - 1;
        tokio::time::sleep(Duration::from_millis(20 + 60 * round)).await;
        cluster.kill(&[worker]);
        cluster.start_node(worker);
        cluster.wait_until_caught_up().await;
    }
    writers.more(50).await;
    let acked = writers.stop().await;
    cluster.back_up("incremental");
    let target = dir.path().display().to_string();
    let verified = json(&["backup", "verify", "--from", &target, "--trial"]);
    assert!(verified["problems"].as_array().unwrap().is_empty(), "{verified}");
    assert!(verified["backups"].as_array().unwrap().iter().all(|backup| backup["problem"].is_null()), "{verified}");
    let mut new = Cluster::prepare("after", 1, SMALL);
    restore(dir.path(), &new, &[]);
    new.start_node(0);
    new.leader().await;
    assert_balance(&new, &channel(&new.endpoints()[0]), acked.len()).await;
}

/// Flips a bit in an old journal block on the backup worker. The node stops, fetches the block from a peer and resumes.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn corruption_found_by_a_backup_is_repaired() {
    let dir = tempfile::tempdir().unwrap();
    let (mut cluster, channels) = cluster_of(3, &settings(dir.path())).await;
    cluster.first_backup().await;
    fill_journal(&channels[0]).await;
    cluster.wait_until_caught_up().await;
    let worker = number(&cluster.back_up("incremental")["node_id"]) as usize - 1;
    corrupt_first_block(&cluster.members[worker].dir);
    let begun = cluster.ctl_json(&["backup", "run", "full"]);
    assert_eq!(number(&begun["node_id"]) as usize - 1, worker, "the same node makes the next backup");
    let printed = cluster.wait_for_exit(worker).await;
    assert!(printed.contains("00000000.journal is corrupt at byte 32"), "{printed}");
    cluster.start_node(worker);
    cluster.wait_until_caught_up().await;
    assert!(cluster.logs().contains("repaired the journal"), "{}", cluster.logs());
    cluster.back_up("full");
}

/// The target is not writable. Every node reports the cause, and the caller does not wait for its timeout.
#[tokio::test(flavor = "multi_thread")]
async fn every_node_reports_a_failed_backup() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("parts"), "in the way").unwrap();
    let (cluster, _) = cluster_of(3, &settings(dir.path())).await;
    let begun = std::time::Instant::now();
    let endpoints = cluster.running_endpoints();
    let (succeeded, _, error) = run(&["ctl", "--endpoint", &endpoints, "backup", "run", "full", "--wait", "600"]);
    assert!(!succeeded && error.contains("cannot write parts/"), "{error}");
    assert!(begun.elapsed() < super::TIMEOUT, "{:?}", begun.elapsed());
    for endpoint in cluster.endpoints() {
        let status = json(&["ctl", "--endpoint", &endpoint, "backup", "status"]);
        assert!(status["last_problem"].as_str().unwrap().contains("cannot write parts/"), "{status}");
    }
}

/// A restore that is killed at any point resumes where it stopped, and no node starts from the partial result.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn killed_restore_resumes_with_the_same_result() {
    let dir = tempfile::tempdir().unwrap();
    let (cluster, channels) = cluster_of(1, &settings(dir.path())).await;
    cluster.first_backup().await;
    for round in 0..3 {
        let writers = Writers::start(&cluster.endpoints(), 4, 1 + 4 * round);
        writers.more(300).await;
        writers.stop().await;
        cluster.back_up("incremental");
    }
    drop(channels);
    let target = dir.path().display().to_string();
    let whole = Cluster::prepare("restored", 1, SMALL);
    let expected = restore(dir.path(), &whole, &[])["restored"].clone();

    let mut new = Cluster::prepare("restored", 1, SMALL);
    let config = new.config(0).display().to_string();
    let mut killed = 0;
    for delay in (1..).step_by(4).map(Duration::from_millis) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
        command.args(["restore", "--from", &target, "--config", &config]);
        let mut process = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the binary runs");
        tokio::time::sleep(delay).await;
        // Killing fails if the process has already exited.
        let _ = process.kill();
        let ended = process.wait_with_output().expect("the process exits");
        if ended.status.success() {
            break;
        }
        let error = String::from_utf8_lossy(&ended.stderr);
        if error.contains("is not empty") && new.members[0].dir.join("IDENTITY").exists() {
            // The previous attempt was killed after it had finished the restore.
            break;
        }
        assert!(ended.status.code().is_none(), "the restore failed after {killed} kills: {error}");
        killed += 1;
        if new.members[0].dir.join("RESTORING").exists() && killed % 5 == 0 {
            new.start_node(0);
            let log = new.wait_for_exit(0).await;
            assert!(log.contains("marks an unfinished restore"), "{log}");
        }
    }
    assert!(killed >= 5, "the restore was killed only {killed} times");
    let facts = json(&["verify", &new.members[0].dir.display().to_string()]);
    assert!(facts["problems"].as_array().unwrap().is_empty(), "{facts}");
    // The node's digest also covers the random id of its timeline, so compare before it starts.
    assert!(facts.to_string().contains(expected["state_digest"].as_str().unwrap()), "{facts}");
    new.start_node(0);
    new.leader().await;
    assert_eq!(new.status(0).await.expect("the node is running").sequence, number(&expected["sequence"]));
}

/// Kills the node while it removes expired backups. All listed backups must be valid, and the newest must remain.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn node_killed_during_retention_loses_no_valid_backup() {
    let dir = tempfile::tempdir().unwrap();
    let (mut cluster, channels) = cluster_of(1, &(settings(dir.path()) + "keep_full = 1\nkeep_days = 0\n")).await;
    cluster.first_backup().await;
    let target = dir.path().display().to_string();
    let mut reached = 0;
    for round in 0..12 {
        execute(&channels, transfer(1_000 + round)).await;
        cluster.back_up("incremental");
        execute(&channels, transfer(2_000 + round)).await;
        let begun = cluster.ctl_json(&["backup", "run", "full"]);
        let manifest = dir.path().join("manifests").join(begun["backup_id"].as_str().unwrap());
        let deadline = std::time::Instant::now() + super::TIMEOUT;
        while !manifest.exists() {
            assert!(std::time::Instant::now() < deadline, "no backup was made\n{}", cluster.logs());
            std::thread::sleep(Duration::from_micros(200));
        }
        // The node now verifies this backup and removes the older ones.
        std::thread::sleep(Duration::from_millis(2 * round as u64));
        cluster.kill(&[0]);
        let verified = json(&["backup", "verify", "--from", &target]);
        assert!(verified["problems"].as_array().unwrap().is_empty(), "round {round}: {verified}");
        let backups = verified["backups"].as_array().unwrap();
        assert!(backups.iter().all(|backup| backup["problem"].is_null()), "round {round}: {verified}");
        let listed = json(&["backup", "list", "--from", &target]);
        let newest = number(&listed["newest_restorable"]["sequence"]);
        assert!(newest > reached, "round {round}: {listed}");
        reached = newest;
        cluster.start_node(0);
        cluster.leader().await;
    }
    let made = cluster.back_up("full");
    let listed = json(&["backup", "list", "--from", &target]);
    let left: Vec<_> = listed["backups"].as_array().unwrap().iter().map(|backup| &backup["id"]).collect();
    assert_eq!(left, [&made["backup_id"]], "all other backups have expired");
}

/// Encrypted backups require their key, and a restore under the old cluster name is refused.
#[tokio::test(flavor = "multi_thread")]
async fn backups_are_encrypted_and_cannot_be_restored_under_the_old_name() {
    let dir = tempfile::tempdir().unwrap();
    let (target, key) = (dir.path().join("target"), dir.path().join("key"));
    let (succeeded, text, _) = run(&["backup", "key"]);
    assert!(succeeded);
    std::fs::write(&key, text).unwrap();
    std::fs::create_dir(&target).unwrap();
    let settings = settings(&target) + &format!("key_file = {key:?}\n");
    let (cluster, channels) = cluster_of(1, &settings).await;
    cluster.first_backup().await;
    for number in 100..150 {
        execute(&channels, transfer(number)).await;
    }
    cluster.back_up("incremental");
    let (target, key) = (target.display().to_string(), key.display().to_string());
    let (succeeded, _, error) = run(&["backup", "list", "--from", &target]);
    assert!(!succeeded && error.contains("no key was given"), "{error}");
    let encrypted = ["--from", &target, "--key-file", &key];
    json(&[&["backup", "verify", "--trial"], &encrypted[..]].concat());

    let old_name = cluster.config(0).display().to_string();
    let (succeeded, _, error) =
        run(&[&["restore", "--config", &old_name, "--set", "node.data_dir=/nowhere"], &encrypted[..]].concat());
    assert!(!succeeded && error.contains("needs a new one"), "{error}");
}

/// The ways in which an object is corrupted.
const CORRUPTIONS: [&str; 4] = ["bit", "cut", "missing", "swapped"];

fn corrupt_object(target: &Path, name: &str, harm: &str, other: &str) {
    let path = target.join(name);
    let mut bytes = std::fs::read(&path).unwrap();
    let middle = bytes.len() / 2;
    match harm {
        "missing" => return std::fs::remove_file(&path).unwrap(),
        "cut" => bytes.truncate(middle),
        "swapped" => bytes = std::fs::read(target.join(other)).unwrap(),
        _ => bytes[middle] ^= 1,
    }
    std::fs::write(&path, bytes).unwrap();
}

/// Corrupts every object of a backup chain in every way. `verify` and `restore` must name the object. Nothing is
/// restored, unless the log replaces the object.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn every_corrupt_object_of_a_chain_is_named() {
    let dir = tempfile::tempdir().unwrap();
    let (cluster, channels) = cluster_of(1, &settings(dir.path())).await;
    cluster.first_backup().await;
    let mut last = String::new();
    for round in 0..2 {
        for number in 0..20 {
            execute(&channels, transfer(100 * (1 + round) + number)).await;
        }
        last = cluster.back_up("incremental")["backup_id"].as_str().unwrap().to_owned();
    }
    // A running node would repair the manifests.
    drop(cluster);
    let target = dir.path().display().to_string();
    let listed = json(&["backup", "list", "--from", &target]);
    let backups = listed["backups"].as_array().unwrap();
    assert_eq!(backups.len(), 3, "{listed}");
    let objects = |index: usize| {
        let id = backups[index]["id"].as_str().unwrap();
        let parts = backups[index]["parts"].as_array().unwrap().iter();
        let parts = parts.map(|part| format!("parts/{id}/{}", part["name"].as_str().unwrap()));
        [format!("manifests/{id}")].into_iter().chain(parts).collect::<Vec<_>>()
    };
    let mut corrupted = 0;
    for index in 0..backups.len() {
        for name in objects(index) {
            let whole = std::fs::read(dir.path().join(&name)).unwrap();
            let others = objects((index + 1) % backups.len());
            for harm in CORRUPTIONS {
                let other = if name.starts_with("manifests") { &others[0] } else { others.last().unwrap() };
                corrupt_object(dir.path(), &name, harm, other);
                let (succeeded, out, error) = run(&["backup", "verify", "--from", &target]);
                assert!(!succeeded && out.contains(&name), "{name} {harm}: {out}{error}");
                let new = Cluster::prepare("other", 1, SMALL);
                let config = new.config(0).display().to_string();
                let (succeeded, out, error) =
                    run(&["restore", "--from", &target, "--config", &config, "--backup", &last]);
                assert!(error.contains(&name), "{name} {harm}: {out}{error}");
                assert_eq!(succeeded, name.contains("/journal-"), "{name} {harm}: {out}{error}");
                assert_eq!(out.contains(backups[2]["end_digest"].as_str().unwrap()), succeeded, "{name} {harm}: {out}");
                assert!(succeeded || error.contains("the newest restorable point is"), "{name} {harm}: {error}");
                let can_start = new.members[0].dir.join("IDENTITY").exists();
                assert_eq!(can_start, succeeded, "{name} {harm}");
                corrupted += 1;
                std::fs::write(dir.path().join(&name), &whole).unwrap();
            }
        }
    }
    assert!(corrupted >= 30, "only {corrupted} objects were corrupted");
}
