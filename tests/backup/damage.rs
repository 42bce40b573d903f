//! Damages each kind of stored object of a real node, after the node has pruned its own copy.

use counterfoil::proto::v1::command_service_client::CommandServiceClient;
use counterfoil::proto::v1::{ExecuteRequest, Leg};
use counterfoil::store::backup::testing::Harm;

use super::*;
use crate::support::archive::{EAGER, fill_segment, wait_until_pruned};
use crate::support::s3::BUCKET;
use crate::support::traffic::{ASSET, HOLDER, ISSUER};

/// The status that reports each kind of object, and a part of its key, in which `ID` stands for the newest backup.
const KINDS: [(&str, &str); 10] = [
    ("archive", ".journal."),
    ("archive", ".run."),
    ("archive", ".contents."),
    ("archive", "/manifest"),
    ("backup", "ID/image-"),
    ("backup", "ID/journal-"),
    ("backup", "ID/log-"),
    ("backup", "ID/keys-"),
    ("backup", "manifests/ID"),
    ("backup", "checks/ID"),
];

/// The id of the first payment, which is archived.
const FIRST: u128 = 100;

/// A node whose backups and archive are in one bucket, and whose first volume is in no backup.
struct Scenario {
    store: S3,
    cluster: Cluster,
    /// The `[archive]` section.
    archive: String,
    payments: usize,
}

impl Scenario {
    async fn start() -> Self {
        let store = S3::start().await;
        let target =
            format!("target = \"s3://{BUCKET}/ledger\"\nunencrypted = true\noptions = {:?}\n", store.options());
        let scrub = "scrub_seconds = 1\nscrub_mib_per_second = 0\n";
        let archive = format!("[archive]\n{target}{EAGER}");
        let settings = format!(
            "[store]\nstate_sync_ms = 50\n{archive}{scrub}[backup]\n{target}{scrub}mib_per_second = 0\nkeep_full = 1\n\
             keep_days = 0\nfull = \"\"\ndifferential = \"\"\nincremental = \"\"\ntrial = \"\"\n"
        );
        let (cluster, channels) = cluster_of(1, &settings).await;
        execute(&channels, transfer(FIRST)).await;
        let leg = Leg { debit_account_id: ISSUER, credit_account_id: HOLDER, asset_id: ASSET, ..Leg::default() };
        fill_segment(&channels[0], leg).await;
        wait_until_pruned(&cluster.members[0].dir).await;
        Self { store, cluster, archive, payments: 1 }
    }

    /// Makes a payment and a backup. Returns the backup.
    async fn pay_and_back_up(&mut self, kind: &str) -> Value {
        execute(&[self.cluster.channel(0)], transfer(FIRST + self.payments as u128)).await;
        self.payments += 1;
        self.cluster.back_up(kind)
    }

    async fn wait_for(&self, subject: &str, is_reached: impl Fn(&Value) -> bool) -> Value {
        let deadline = Instant::now() + 2 * TIMEOUT;
        loop {
            let status = self.cluster.ctl_json(&[subject, "status"]);
            if is_reached(&status) {
                return status;
            }
            assert!(Instant::now() < deadline, "{status}\n{}", self.cluster.logs());
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }

    fn ctl(&self, arguments: &[&str]) -> (bool, String, String) {
        run(&[&["ctl", "--endpoint", &self.cluster.running_endpoints()], arguments].concat())
    }

    /// Restores into a new cluster. Returns it, or the error.
    fn restore(&self, arguments: &[&str]) -> Result<Cluster, String> {
        let new = Cluster::prepare("restored", 1, &self.archive);
        let (target, config) = (format!("s3://{BUCKET}/ledger"), new.config(0).display().to_string());
        let options = self.store.options();
        let mut all = [&["restore", "--from", &target, "--config", &config], arguments].concat();
        all.extend(options.iter().flat_map(|option| ["--option", option]));
        let (succeeded, _, error) = run(&all);
        if succeeded { Ok(new) } else { Err(error) }
    }

    /// Starts a restored node, and checks its balance after a retry of the archived payment.
    async fn check_restored(&self, mut new: Cluster) {
        new.start_node(0);
        new.leader().await;
        // This retry also waits until the leader accepts commands.
        assert!(execute(&[new.channel(0)], transfer(FIRST + self.payments as u128 - 1)).await.duplicate);
        // The original result is in the archive, and may be unavailable.
        let request = ExecuteRequest { command: Some(transfer(FIRST)) };
        match CommandServiceClient::new(new.channel(0)).execute(request).await {
            Ok(response) => assert!(response.into_inner().result.expect("a result").duplicate),
            Err(status) => assert!(status.message().contains("history"), "{status}"),
        }
        assert_balance(&new, &new.channel(0), self.payments).await;
    }

    async fn survive(&mut self, (subject, pattern): (&str, &str), harm: Harm) {
        let backup = self.pay_and_back_up("full").await;
        let id = backup["backup_id"].as_str().unwrap();
        self.wait_for("backup", |status| number(&status["backups"]) == 1).await;
        let before = self.wait_for(subject, |status| status["scrub"]["problem"] == "").await;
        let (key, intact) = self.store.find(&pattern.replace("ID", id));
        println!("{harm:?} {key}");
        self.store.harm(&key, harm);

        // The parts and the events have no other copy. The rest can be rebuilt.
        let is_repairable = !key.contains("/parts/") && !key.contains(".journal.");
        let is_reported = |status: &Value| match is_repairable {
            true => number(&status["scrub"]["repaired_objects"]) > number(&before["scrub"]["repaired_objects"]),
            false => status["scrub"]["problem"].as_str().unwrap().contains(&key["ledger/".len()..]),
        };
        self.wait_for(subject, is_reported).await;
        // The command also fails for a damaged part that the restore could replace, so read the restore's own result.
        let (has_passed, _, error) = self.ctl(&["backup", "verify", id, "--trial", "--wait", "60"]);
        let check = &self.cluster.ctl_json(&["backup", "list"])["backups"][0]["check"];
        assert_eq!(check["log_applied"] == true, self.restore(&["--backup", id]).is_ok(), "{error}");
        assert!(has_passed || !is_repairable, "{error}");

        self.pay_and_back_up("incremental").await;
        let consent = if key.contains(".journal.") { &["--allow-missing-history"][..] } else { &[] };
        self.check_restored(self.restore(consent).expect("the balances can be restored")).await;
        if subject == "archive" {
            self.store.put(&key, intact);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: .ci/nightly runs it"]
async fn any_damage_to_any_object_is_reported_and_survived() {
    let mut scenario = Scenario::start().await;
    for kind in KINDS {
        for harm in Harm::ALL {
            scenario.survive(kind, harm).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn damage_is_survived_and_a_loss_is_accepted_until_the_volume_returns() {
    let mut scenario = Scenario::start().await;
    scenario.survive(("backup", "ID/keys-"), Harm::Deny).await;

    let (key, intact) = scenario.store.find(".journal.");
    scenario.store.harm(&key, Harm::Delete);
    let damaged = scenario.wait_for("archive", |status| status["damaged"][0].is_object()).await["damaged"].clone();
    assert!(scenario.restore(&[]).is_err_and(|error| error.contains("--allow-missing-history")));
    assert!(scenario.ctl(&["archive", "accept-loss", "1", "2"]).2.contains("is not the last event"));
    let accept = ["archive", "accept-loss", "1", &number(&damaged[0]["last_sequence"]).to_string()];
    assert_eq!(scenario.cluster.ctl_json(&accept)["lost"], damaged);
    scenario.wait_for("archive", |status| status["problem"] == "").await;
    let read = ["watch", "--from", "1", "--to", "1"];
    assert!(scenario.ctl(&read).2.contains("history that is lost"), "{:?}", scenario.ctl(&read));
    scenario.pay_and_back_up("incremental").await;
    scenario.check_restored(scenario.restore(&[]).expect("the loss is accepted")).await;

    let (later_key, later_intact) = scenario.store.find(".journal.000002");
    scenario.store.harm(&later_key, Harm::Delete);
    let names_it = |status: &Value| status["scrub"]["problem"].as_str().unwrap().contains(".journal.000002");
    scenario.wait_for("archive", |status| names_it(status) && status["damaged"] == damaged).await;
    scenario.store.put(&later_key, later_intact);

    scenario.store.put(&key, intact);
    scenario.wait_for("archive", |status| status["lost"][0].is_null()).await;
    assert!(scenario.ctl(&read).0);
}
