//! Checks that the data directories and backups written by each release still open, with the same digest, events and
//! query results, and that each cluster raises its feature level by itself.

use super::cluster::{
    Cluster, ENDPOINTS, LEVEL_3_ENDPOINTS, LEVEL_4_ENDPOINTS, LEVEL_5_ENDPOINTS, assert_includes, assert_verifies, run,
};
use super::{LEVEL_1, LEVEL_2, LEVEL_3, LEVEL_4, LEVEL_5, counterfoil, start_dev, unpack};
use crate::support::dev::free_ports;

/// The state digests when the clusters were stopped.
const LEVEL_1_DIGEST: &str = "bacb95579da870a8495eca1286008143";
const LEVEL_2_DIGEST: &str = "b1e6cbeb4c9cae0a4d9751d026787223";
const LEVEL_3_DIGEST: &str = "2861a906bd612b6d96ac5e6ae690e59f";
const LEVEL_4_DIGEST: &str = "539db5f348db93bc58aa9b60a9123039";
const LEVEL_5_DIGEST: &str = "7930054537ad2dba27774d24e5df44f0";
/// The digests where the last backups end, one event earlier.
const LEVEL_2_BACKUP_DIGEST: &str = "d02bc2018a014a822c7acfcd3a32a575";
const LEVEL_3_BACKUP_DIGEST: &str = "8bc87ff4b2cd8f35595d3453ce07ddb2";
const LEVEL_4_BACKUP_DIGEST: &str = "adaa2cf34c487e54e3a134a0df4bda87";
const LEVEL_5_BACKUP_DIGEST: &str = "9a9e3dfdb2b6531c4e1aa31529b2f969";

fn assert_restores(release: &str, digest: &str) {
    let directory = unpack(release);
    let run = |arguments| run(directory.path(), ENDPOINTS, arguments).expect("it succeeds");
    run("verify backups");
    let report = run("restore --from backups --set node.data_dir=restored --set cluster.name=restored --set node.id=1");
    assert_eq!(report[0]["restored"]["state_digest"], digest);
    run("verify restored");
}

#[test]
fn level_1_data_opens_and_upgrades() {
    let directory = unpack(LEVEL_1);
    assert_verifies(directory.path(), "data/node-2", LEVEL_1_DIGEST);
    let cluster = Cluster::start(directory.path(), ENDPOINTS);
    for account in ["1001", "1002", "20", "21", "30"] {
        let current = cluster.ctl(ENDPOINTS, &format!("balance list --account {account} --at-sequence 193"));
        let released = cluster.expected(&format!("balances-{account}.json"));
        assert_includes(&released[0]["balances"], &current[0]["balances"], account);
    }
    // Node 1 was down, and must catch up to serve these events.
    let events = cluster.ctl("127.0.0.1:25101", "watch --from 1 --to 190");
    assert_includes(&cluster.expected("watch.json").into(), &events.into(), "watch");
}

#[test]
fn level_2_data_opens_and_upgrades() {
    let directory = unpack(LEVEL_2);
    assert_verifies(directory.path(), "data/node-1", LEVEL_2_DIGEST);
    let cluster = Cluster::start(directory.path(), ENDPOINTS);
    // Node 3 was down, and must catch up to serve these queries.
    cluster.assert_queries("127.0.0.1:25103");
    cluster.assert_history("127.0.0.1:25103", 384, "5c0e6b5375fc0919e7ad6ffff2e1c6b3");
}

#[test]
fn level_3_data_opens_and_upgrades() {
    let directory = unpack(LEVEL_3);
    assert_verifies(directory.path(), "data/node-1", LEVEL_3_DIGEST);
    let cluster = Cluster::start(directory.path(), LEVEL_3_ENDPOINTS);
    // Node 3 was down, and must catch up to serve these queries.
    cluster.assert_queries("127.0.0.1:24103");
    cluster.assert_history("127.0.0.1:24103", 238, "3d242344b4aa01b289c1c6475b759aa5");
}

#[test]
fn level_4_data_opens_and_upgrades() {
    let directory = unpack(LEVEL_4);
    assert_verifies(directory.path(), "data/node-1", LEVEL_4_DIGEST);
    let cluster = Cluster::start(directory.path(), LEVEL_4_ENDPOINTS);
    // Node 3 was down, and must catch up to serve these queries.
    cluster.assert_queries("127.0.0.1:30103");
    cluster.assert_history("127.0.0.1:30103", 404, "14a905f0de835a6fd44310c49973a487");
}

#[test]
fn level_5_data_opens_and_upgrades() {
    let directory = unpack(LEVEL_5);
    assert_verifies(directory.path(), "data/node-1", LEVEL_5_DIGEST);
    let cluster = Cluster::start(directory.path(), LEVEL_5_ENDPOINTS);
    // Node 3 was down, and must catch up to serve these queries.
    cluster.assert_queries("127.0.0.1:31103");
    cluster.assert_history("127.0.0.1:31103", 411, "a7426ca4914f9865bbfafbb17a45d2ab");
}

#[test]
fn level_1_backups_restore() {
    assert_restores(LEVEL_1, LEVEL_1_DIGEST);
}

/// A restore replays the log, so this also checks that the rules of level 2 still give the released results.
#[test]
fn level_2_backups_restore() {
    assert_restores(LEVEL_2, LEVEL_2_BACKUP_DIGEST);
}

#[test]
fn level_3_backups_restore() {
    assert_restores(LEVEL_3, LEVEL_3_BACKUP_DIGEST);
}

#[test]
fn level_4_backups_restore() {
    assert_restores(LEVEL_4, LEVEL_4_BACKUP_DIGEST);
}

#[test]
fn level_5_backups_restore() {
    assert_restores(LEVEL_5, LEVEL_5_BACKUP_DIGEST);
}

#[test]
fn level_5_transparency_log_continues() {
    let directory = tempfile::tempdir().unwrap();
    let port = free_ports();
    let mut dev = start_dev(LEVEL_5, directory.path(), port);
    for arguments in [
        "tlog verify tlog.receipt --public-key-file tlog.pub",
        "export tlog --to tlog --signing-key-file tlog.key --until-end",
        // The release recorded this transaction after its last export.
        "tlog receipt --log tlog --transaction-key sale-2",
        "tlog audit --log tlog --public-key-file tlog.pub --since tlog.checkpoint",
    ] {
        let output = counterfoil(directory.path(), &format!("127.0.0.1:{port}"), arguments).output().unwrap();
        assert!(output.status.success(), "{arguments}: {}", String::from_utf8_lossy(&output.stderr));
    }
    dev.stop();
}
