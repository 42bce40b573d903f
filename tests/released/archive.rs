//! Checks that each release's history can be archived, and reads the same afterwards, and that a released archive
//! stays in use.

use std::time::{Duration, Instant};

use counterfoil::proto::v1::Leg;

use super::data::{Cluster, ENDPOINTS, LEVEL_3_ENDPOINTS, assert_verifies, run};
use super::{LEVEL_1, LEVEL_2, LEVEL_3, extract, unpack};
use crate::support::archive::{EAGER, fill_segment, has_first_segment, wait_until_pruned};
use crate::support::cluster::{TIMEOUT, channel};

/// The state digest of the level 3 cluster that has an archive, and of its last backup.
const LEVEL_3_DIGEST: &str = "abfa44a4478e57b586b33464a27d266d";
/// The ledger id that the release reports for that cluster, and so the id of its original timeline.
const LEVEL_3_LEDGER_ID: &str = "4a8e11e9896a144b6a9279c12572bbca";
/// The last event in that archive.
const LEVEL_3_ARCHIVED: u64 = 4_340;

/// Archives the history of a release, whose last event is `last`, and compares its events and the statements of
/// `accounts` before and after.
async fn assert_archives(release: &str, last: u64, accounts: &[u64]) {
    let directory = unpack(release);
    for id in 1..=3 {
        let config = directory.path().join(format!("data/node-{id}.toml"));
        let text = std::fs::read_to_string(&config).unwrap() + "\n[archive]\ntarget = \"FOLDER/history\"\n" + EAGER;
        std::fs::write(config, text).unwrap();
    }
    let mut cluster = Cluster::start(directory.path());
    let history = |cluster: &Cluster<'_>| {
        let statements = accounts.iter().map(|account| format!("posting list --account {account} --limit 0"));
        let mut results: Vec<_> =
            statements.map(|query| cluster.ctl(ENDPOINTS, &query)[0]["postings"].clone()).collect();
        assert!(results.iter().all(|postings| postings.as_array().is_some_and(|list| !list.is_empty())));
        results.extend(cluster.ctl(ENDPOINTS, &format!("watch --from 1 --to {last}")));
        results
    };
    let before = history(&cluster);
    for setup in [
        "cluster upgrade",
        "asset create --asset-id 777 --code FILLER --kind currency",
        "account create --account-id 7771 --issuer",
        "account create --account-id 7772",
    ] {
        cluster.ctl(ENDPOINTS, setup);
    }
    let leg = Leg { debit_account_id: 7771, credit_account_id: 7772, asset_id: 777, ..Leg::default() };
    fill_segment(&channel("127.0.0.1:25101"), leg).await;
    for id in 1..=3 {
        wait_until_pruned(&directory.path().join(format!("data/node-{id}"))).await;
    }
    cluster.restart();
    assert_eq!(history(&cluster), before);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_1_history_is_unchanged_by_archiving() {
    assert_archives(LEVEL_1, 190, &[1001, 1002, 20]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_2_history_is_unchanged_by_archiving() {
    assert_archives(LEVEL_2, 384, &[32_351_301, 32_351_313]).await;
}

fn unpack_archive(release: &str) -> tempfile::TempDir {
    let directory = tempfile::tempdir().unwrap();
    extract(release, "archive.zip", directory.path());
    for id in 1..=3 {
        assert!(!has_first_segment(&directory.path().join(format!("data/node-{id}"))));
    }
    directory
}

#[test]
fn level_3_archive_serves_pruned_nodes() {
    let directory = unpack_archive(LEVEL_3);
    assert_verifies(directory.path(), "data/node-1 --archive --config data/node-1.toml", LEVEL_3_DIGEST);
    let cluster = Cluster::start(directory.path());
    cluster.assert_queries("127.0.0.1:24103");
    cluster.assert_upgrades_from(3, LEVEL_3_ENDPOINTS);

    let retry = cluster.ctl(LEVEL_3_ENDPOINTS, "transaction create --leg 7781 7782 5 PADDING --key archived");
    assert_eq!(retry[0]["duplicate"], true);
    assert_eq!(retry[0]["position"]["sequence"], 243);
    let reversal = cluster.ctl(LEVEL_3_ENDPOINTS, "transaction reverse archived --key reversal");
    assert_eq!(reversal[0]["leg_amounts"][0], 5);
}

#[test]
fn level_3_backup_restores_with_its_archive() {
    let directory = unpack_archive(LEVEL_3);
    let restore = "restore --from backups --set node.data_dir=restored --set cluster.name=restored --set node.id=1 \
                   --set archive.target=history";
    let restore_of = |id: &str| run(directory.path(), LEVEL_3_ENDPOINTS, &format!("{restore} --of-cluster {id}"));
    restore_of(&"0".repeat(32)).expect_err("no timeline has this id");
    let report = restore_of(LEVEL_3_LEDGER_ID).unwrap();
    assert_eq!(report[0]["archived_sequence"], LEVEL_3_ARCHIVED);
    assert_verifies(directory.path(), "restored", LEVEL_3_DIGEST);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_3_archive_gains_a_volume() {
    let directory = unpack_archive(LEVEL_3);
    let cluster = Cluster::start(directory.path());
    cluster.ctl(LEVEL_3_ENDPOINTS, "cluster upgrade");
    let leg = Leg { debit_account_id: 7781, credit_account_id: 7782, asset_id: 778, ..Leg::default() };
    fill_segment(&channel("127.0.0.1:24101"), leg).await;
    let deadline = Instant::now() + 3 * TIMEOUT;
    while cluster.ctl("127.0.0.1:24101", "archive status")[0]["pruned_sequence"] == LEVEL_3_ARCHIVED {
        assert!(Instant::now() < deadline, "the second segment was not pruned");
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    cluster.assert_queries("127.0.0.1:24101");
    drop(cluster);
    run(directory.path(), LEVEL_3_ENDPOINTS, "verify data/node-1 --archive --config data/node-1.toml").unwrap();
}
