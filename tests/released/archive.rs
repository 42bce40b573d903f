//! Checks that each release's history can be archived, and reads the same afterwards, and that a released archive
//! stays in use.

use std::time::{Duration, Instant};

use counterfoil::proto::v1::Leg;

use super::cluster::{
    Cluster, ENDPOINTS, LEVEL_3_ENDPOINTS, LEVEL_4_ENDPOINTS, LEVEL_5_ENDPOINTS, assert_verifies, run,
};
use super::{LEVEL_1, LEVEL_2, LEVEL_3, LEVEL_4, LEVEL_5, extract, unpack};
use crate::support::archive::{EAGER, fill_segment, has_first_segment, wait_until_pruned};
use crate::support::cluster::{TIMEOUT, channel};

/// The cluster in a release's `archive.zip`.
struct ArchivedCluster {
    release: &'static str,
    endpoints: &'static str,
    /// The state digest of the cluster, and of its last backup.
    digest: &'static str,
    /// The ledger id that the release reports, and so the id of the original timeline.
    ledger_id: &'static str,
    /// The last event in the archive.
    archived_sequence: u64,
    /// The sequence in the result of the transaction whose key is `archived`.
    keyed_sequence: u64,
}

const LEVEL_3_CLUSTER: ArchivedCluster = ArchivedCluster {
    release: LEVEL_3,
    endpoints: LEVEL_3_ENDPOINTS,
    digest: "abfa44a4478e57b586b33464a27d266d",
    ledger_id: "4a8e11e9896a144b6a9279c12572bbca",
    archived_sequence: 4_340,
    keyed_sequence: 243,
};

const LEVEL_4_CLUSTER: ArchivedCluster = ArchivedCluster {
    release: LEVEL_4,
    endpoints: LEVEL_4_ENDPOINTS,
    digest: "00e7f922b8faa5d50d5e0aa8665d5b8f",
    ledger_id: "ad392f8d3e9f6ed5c7c37ef9d521a4df",
    archived_sequence: 4_503,
    keyed_sequence: 408,
};

const LEVEL_5_CLUSTER: ArchivedCluster = ArchivedCluster {
    release: LEVEL_5,
    endpoints: LEVEL_5_ENDPOINTS,
    digest: "f7a3d32e3364a83ba10f811a381147a2",
    ledger_id: "bb24ad8de2cd1b778c0fda46c0fd4761",
    archived_sequence: 8_607,
    keyed_sequence: 416,
};

const RESTORE: &str = "restore --from backups --set node.data_dir=restored --set cluster.name=restored --set node.id=1";

/// Archives the history of a release, whose last event is `last`, and compares its events and the statements of
/// `accounts` before and after.
async fn assert_archives(release: &str, last: u64, accounts: &[u64]) {
    let directory = unpack(release);
    std::fs::create_dir(directory.path().join("history")).unwrap();
    for id in 1..=3 {
        let config = directory.path().join(format!("data/node-{id}.toml"));
        let text = std::fs::read_to_string(&config).unwrap() + "\n[archive]\ntarget = \"FOLDER/history\"\n" + EAGER;
        std::fs::write(config, text).unwrap();
    }
    let mut cluster = Cluster::start(directory.path(), ENDPOINTS);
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
        "asset create --asset-id 777 --code FILLER --scale 2 --kind currency",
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

impl ArchivedCluster {
    fn unpack(&self) -> tempfile::TempDir {
        let directory = tempfile::tempdir().unwrap();
        extract(self.release, "archive.zip", directory.path());
        for id in 1..=3 {
            assert!(!has_first_segment(&directory.path().join(format!("data/node-{id}"))));
        }
        directory
    }

    fn endpoint(&self, node_id: usize) -> &'static str {
        self.endpoints.split(',').nth(node_id - 1).unwrap()
    }

    fn assert_serves_pruned_nodes(&self) {
        let directory = self.unpack();
        assert_verifies(directory.path(), "data/node-1 --archive --config data/node-1.toml", self.digest);
        let cluster = Cluster::start(directory.path(), self.endpoints);
        cluster.assert_queries(self.endpoint(3));

        let retry = cluster.ctl(self.endpoints, "transaction create --leg 7781 7782 5 PADDING --key archived");
        assert_eq!(retry[0]["duplicate"], true);
        assert_eq!(retry[0]["position"]["sequence"], self.keyed_sequence);
        let reversal = cluster.ctl(self.endpoints, "transaction reverse archived --key reversal");
        assert_eq!(reversal[0]["leg_amounts"][0], 5);
    }

    fn assert_restores_with_its_archive(&self) {
        let directory = self.unpack();
        let restore = format!("{RESTORE} --set archive.target=history");
        let restore_of = |id: &str| run(directory.path(), self.endpoints, &format!("{restore} --of-cluster {id}"));
        restore_of(&"0".repeat(32)).expect_err("no timeline has this id");
        let report = restore_of(self.ledger_id).unwrap();
        assert_eq!(report[0]["archived_sequence"], self.archived_sequence);
        assert_verifies(directory.path(), "restored", self.digest);
    }

    /// From level 4, a full backup holds the ids of the archived commands.
    fn assert_restores_without_its_archive(&self) {
        let directory = self.unpack();
        let report = run(directory.path(), self.endpoints, &format!("{RESTORE} --allow-missing-history")).unwrap();
        assert_eq!(report[0]["missing_events"][0]["last_sequence"], self.archived_sequence);
        assert_eq!(report[0]["missing_ids"], serde_json::json!([]));
        assert_verifies(directory.path(), "restored", self.digest);
    }

    async fn assert_gains_a_volume(&self) {
        let directory = self.unpack();
        let cluster = Cluster::start(directory.path(), self.endpoints);
        let leg = Leg { debit_account_id: 7781, credit_account_id: 7782, asset_id: 778, ..Leg::default() };
        fill_segment(&channel(self.endpoint(1)), leg).await;
        let deadline = Instant::now() + 3 * TIMEOUT;
        while cluster.ctl(self.endpoint(1), "archive status")[0]["pruned_sequence"] == self.archived_sequence {
            assert!(Instant::now() < deadline, "the second segment was not pruned");
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        cluster.assert_queries(self.endpoint(1));
        drop(cluster);
        run(directory.path(), self.endpoints, "verify data/node-1 --archive --config data/node-1.toml").unwrap();
    }
}

#[test]
fn level_3_archive_serves_pruned_nodes() {
    LEVEL_3_CLUSTER.assert_serves_pruned_nodes();
}

#[test]
fn level_3_backup_restores_with_its_archive() {
    LEVEL_3_CLUSTER.assert_restores_with_its_archive();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_3_archive_gains_a_volume() {
    LEVEL_3_CLUSTER.assert_gains_a_volume().await;
}

#[test]
fn level_4_archive_serves_pruned_nodes() {
    LEVEL_4_CLUSTER.assert_serves_pruned_nodes();
}

#[test]
fn level_4_backup_restores_with_its_archive() {
    LEVEL_4_CLUSTER.assert_restores_with_its_archive();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_4_archive_gains_a_volume() {
    LEVEL_4_CLUSTER.assert_gains_a_volume().await;
}

#[test]
fn level_4_backup_restores_without_its_archive() {
    LEVEL_4_CLUSTER.assert_restores_without_its_archive();
}

#[test]
fn level_5_archive_serves_pruned_nodes() {
    LEVEL_5_CLUSTER.assert_serves_pruned_nodes();
}

#[test]
fn level_5_backup_restores_with_its_archive() {
    LEVEL_5_CLUSTER.assert_restores_with_its_archive();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn level_5_archive_gains_a_volume() {
    LEVEL_5_CLUSTER.assert_gains_a_volume().await;
}

#[test]
fn level_5_backup_restores_without_its_archive() {
    LEVEL_5_CLUSTER.assert_restores_without_its_archive();
}
