//! Runs real nodes with wrong wall clocks (libfaketime). A minority of wrong clocks must not affect timestamps, expiry
//! or backups, and a ledger whose time is already in the future must be recoverable.

use std::process::Command;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use counterfoil::proto::v1::command::Body;
use counterfoil::proto::v1::{ClockState, CommandResult, GetStatusResponse, Record, Transfer};
use serde_json::Value;
use tonic::transport::Channel;

use super::faketime::{self, write_clock};
use crate::support::cluster::{Cluster, TIMEOUT};
use crate::support::traffic::{ASSET, HOLDER, ISSUER, command, execute, records_through, set_up, transfer};

const SECOND: u64 = 1_000_000_000;
const HOUR_SECONDS: i64 = 3_600;
const YEAR_SECONDS: i64 = 365 * 24 * HOUR_SECONDS;

/// The default of `raft.clock_offset_max_ms`, in nanoseconds.
const BOUND: u64 = SECOND / 2;

/// The id of a pending transfer that expires after half an hour.
const PENDING: u128 = 10;

/// Returns the true time, in nanoseconds since the Unix epoch.
fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_nanos() as u64
}

/// Runs the binary, requires success, and parses its JSON output.
fn json(arguments: &[&str]) -> Value {
    let mut binary = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    let output = binary.args(arguments).args(["--output", "json"]).output().unwrap();
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("{value} is not a number"))
}

/// A cluster whose nodes' clocks can be set, with a backup target.
struct Scenario {
    cluster: Cluster,
    target: tempfile::TempDir,
    last_id: u128,
}

impl Scenario {
    /// Starts the nodes with this cron expression for incremental backups, creates the pending transfer, and waits for
    /// the first backup.
    async fn start(nodes: u64, incremental: &str) -> Self {
        let target = tempfile::tempdir().unwrap();
        // libfaketime slows the nodes down, so the Raft timeouts are longer. The retention settings keep a full backup
        // other than the newest only while it is less than a day old.
        let settings = format!(
            "[raft]\nheartbeat_ms = 200\nelection_min_ms = 800\nelection_max_ms = 1600\n\
             [backup]\ntarget = {:?}\nfull = \"0 0 1 1 *\"\ndifferential = \"\"\nincremental = {incremental:?}\n\
             trial = \"\"\nkeep_full = 1\nkeep_days = 1\n",
            target.path()
        );
        let cluster = Cluster::start_in(nodes, &settings, faketime::environment).await;
        let scenario = Self { cluster, target, last_id: 100 };
        set_up(&scenario.channels()).await;
        assert_eq!(hold(&scenario.channels(), PENDING).await.rejection, 0);
        scenario.wait_for_backup_since(0).await;
        scenario
    }

    fn running(&self) -> Vec<usize> {
        (0..self.cluster.members.len()).filter(|index| self.cluster.members[*index].is_running()).collect()
    }

    fn channels(&self) -> Vec<Channel> {
        self.running().into_iter().map(|index| self.cluster.channel(index)).collect()
    }

    fn ctl(&self, index: usize, arguments: &[&str]) -> Value {
        let endpoint = self.cluster.members[index].client_endpoint.as_str();
        json(&[&["ctl", "--endpoint", endpoint, "--timeout", "30"], arguments].concat())
    }

    fn backups(&self) -> Vec<Value> {
        self.ctl(self.running()[0], &["backup", "list"])["backups"].as_array().cloned().unwrap_or_default()
    }

    /// Waits for a backup that started at or after `time` and is not dated in the future.
    async fn wait_for_backup_since(&self, time: u64) {
        let deadline = Instant::now() + 2 * TIMEOUT;
        let is_new = |backup: &Value| (time..now() + BOUND).contains(&(number(&backup["begun_ms"]) * 1_000_000));
        while !self.backups().iter().any(is_new) {
            assert!(Instant::now() < deadline, "no backup was made\n{}", self.cluster.logs());
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }

    fn set_clocks(&self, nodes: &[usize], error_seconds: i64) {
        nodes.iter().for_each(|index| write_clock(&self.cluster.members[*index].dir, error_seconds));
    }

    /// Sends a transfer and checks its timestamp against the true time.
    async fn pay(&mut self) {
        self.last_id += 1;
        let (channels, before) = (self.channels(), now());
        let result = execute(&channels, transfer(self.last_id)).await;
        let range = before - BOUND..now() + BOUND;
        let time = record_of(&channels[0], &result).await.time;
        assert!(range.contains(&time), "{time} is not in {range:?}\n{}", self.cluster.logs());
    }

    /// Sends transfers until the status of every running node satisfies `is_reached`.
    async fn pay_until(&mut self, what: &str, is_reached: impl Fn(&GetStatusResponse) -> bool) {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            self.pay().await;
            let mut all = true;
            for index in self.running() {
                all &= self.cluster.status(index).await.is_some_and(|status| is_reached(&status));
            }
            if all {
                return;
            }
            assert!(Instant::now() < deadline, "timed out waiting until {what}\n{}", self.cluster.logs());
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Makes the clocks of a minority wrong, checks that the cluster is unaffected, and corrects them.
    async fn survive(&mut self, nodes: &[usize], error_seconds: i64) {
        let ids: Vec<u64> = nodes.iter().map(|index| self.cluster.members[*index].id).collect();
        let before = self.backups();
        self.set_clocks(nodes, error_seconds);
        self.pay_until("the wrong clocks are reported and none of them leads", |status| {
            let is_error = |offset_ms: i64| offset_ms.abs_diff(error_seconds * 1_000) < 500;
            let mut wrong = status.members.iter().filter(|member| ids.contains(&member.node_id));
            wrong.all(|member| member.clock_offset_ms.is_some_and(is_error))
                && status.leader_id != 0
                && !ids.contains(&status.leader_id)
        })
        .await;

        // Start a backup on a node with a wrong clock. A follower runs the backup job itself, including the removal of
        // expired backups.
        let started = now();
        let made = self.ctl(nodes[0], &["backup", "run", "full", "--wait", "60"]);
        for time in [&made["begun_ms"], &made["ended_ms"], &made["check"]["at_ms"]] {
            assert!((started - BOUND..now() + BOUND).contains(&(number(time) * 1_000_000)), "{made}");
        }
        while self.ctl(nodes[0], &["backup", "status"])["work"] != "" {
            assert!(now() < started + TIMEOUT.as_secs() * SECOND, "the job did not finish\n{}", self.cluster.logs());
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        let after = self.backups();
        for backup in before {
            assert!(after.iter().any(|kept| kept["backup_id"] == backup["backup_id"]), "{backup} was removed");
        }
        let pending = self.ctl(nodes[0], &["transfer", "get", &format!("{PENDING:032x}")]);
        assert_eq!(pending["state"], "PENDING", "{pending}");

        self.set_clocks(nodes, 0);
        self.pay_until("all clocks agree", all_agree).await;
    }
}

fn all_agree(status: &GetStatusResponse) -> bool {
    status.members.iter().all(|member| member.clock_offset_ms.is_some_and(|offset_ms| offset_ms.abs() < 500))
}

/// Sends a pending transfer that expires in half an hour.
async fn hold(channels: &[Channel], id: u128) -> CommandResult {
    let body = Transfer {
        debit_account_id: ISSUER,
        credit_account_id: HOLDER,
        asset_id: ASSET,
        amount: 1,
        pending: true,
        expires_at: now() + 1_800 * SECOND,
        ..Transfer::default()
    };
    execute(channels, command(id, Body::Transfer(body))).await
}

async fn record_of(node: &Channel, result: &CommandResult) -> Record {
    let records = records_through(node, result.position.unwrap().sequence).await;
    records.into_iter().find(|record| record.command_id == result.id).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "requires libfaketime"]
async fn leader_whose_clock_is_a_year_ahead_does_no_harm_and_steps_down() {
    let mut scenario = Scenario::start(3, "").await;
    let leader = scenario.cluster.leader().await;
    scenario.survive(&[leader], YEAR_SECONDS).await;
    let log = std::fs::read_to_string(scenario.cluster.log_file(leader)).unwrap();
    assert!(log.contains("clock differs from cluster time"), "{log}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "requires libfaketime"]
async fn nightly_any_minority_of_wrong_clocks_does_no_harm() {
    for nodes in [3, 5] {
        let mut scenario = Scenario::start(nodes, "* * * * *").await;
        for error_seconds in [1, -1, HOUR_SECONDS, -HOUR_SECONDS, YEAR_SECONDS, -YEAR_SECONDS] {
            for after_leader in [0, 1] {
                let (first, nodes) = (scenario.cluster.leader().await + after_leader, nodes as usize);
                let minority: Vec<usize> = (first..first + nodes / 2).map(|index| index % nodes).collect();
                scenario.survive(&minority, error_seconds).await;
            }
        }
        // The schedule continues, even though the followers that are preferred for backup jobs have wrong clocks.
        let leader = scenario.cluster.leader().await;
        let followers: Vec<usize> = (0..nodes as usize).filter(|index| *index != leader).collect();
        scenario.set_clocks(&followers[..followers.len() / 2], YEAR_SECONDS);
        for _ in 0..2 {
            scenario.wait_for_backup_since(now()).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "requires libfaketime"]
async fn nightly_two_remaining_nodes_that_disagree_keep_the_correct_time() {
    let mut scenario = Scenario::start(3, "").await;
    scenario.pay_until("all clocks agree", all_agree).await;
    let leader = scenario.cluster.leader().await;
    scenario.cluster.kill(&[leader]);
    for (wrong, error_seconds) in [(0, YEAR_SECONDS), (1, YEAR_SECONDS), (0, -YEAR_SECONDS), (1, -YEAR_SECONDS)] {
        let wrong = [scenario.running()[wrong]];
        for (error_seconds, state) in [(error_seconds, ClockState::Holdover), (0, ClockState::Agreed)] {
            scenario.set_clocks(&wrong, error_seconds);
            let has_state = |status: &GetStatusResponse| status.clock.is_some_and(|clock| clock.state() == state);
            scenario.pay_until(state.as_str_name(), has_state).await;
        }
    }
}

/// The runbook in docs/operations/clocks.md. A single node has no protection against its own clock.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "requires libfaketime"]
async fn ledger_in_the_future_is_rewound_by_a_restore_without_losing_commands() {
    let mut old = Scenario::start(1, "").await;
    let deadline = Instant::now() + TIMEOUT;
    old.set_clocks(&[0], YEAR_SECONDS);
    while old.cluster.status(0).await.is_none_or(|status| status.time < now() + 3_600 * SECOND) {
        assert!(Instant::now() < deadline, "the pending transfer did not expire\n{}", old.cluster.logs());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    old.set_clocks(&[0], 0);
    while old.cluster.status(0).await.and_then(|status| status.clock).is_none_or(|clock| clock.ledger_ahead_ms == 0) {
        assert!(Instant::now() < deadline, "the ledger's time was not reported\n{}", old.cluster.logs());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_ne!(hold(&old.channels(), 11).await.rejection, 0, "the expiry time has passed for the ledger");
    let last = execute(&old.channels(), transfer(12)).await.position.unwrap().sequence;
    let original = records_through(&old.channels()[0], last).await;
    // Repeat until a backup includes the last command. The first request may join a scheduled backup that started
    // before that command.
    while number(&old.ctl(0, &["backup", "run", "full", "--wait", "60"])["last_sequence"]) < last {}
    old.cluster.kill(&[0]);

    let mut new = Cluster::prepare("rewound", 1, "");
    let (from, config) = (old.target.path().display().to_string(), new.config(0).display().to_string());
    let started = now();
    let restored = json(&["restore", "--from", &from, "--config", &config, "--rewind-time"]);
    let time = number(&restored["restored"]["time"]);
    assert!((started..now()).contains(&time), "{restored}");
    new.start_node(0);
    let channels = [new.channel(0)];
    let held = hold(&channels, 13).await;
    assert_eq!(held.rejection, 0, "{held:?}");
    assert!(execute(&channels, transfer(12)).await.duplicate, "command ids stay used");
    let capped: Vec<Record> =
        original.into_iter().map(|record| Record { time: record.time.min(time), ..record }).collect();
    assert_eq!(records_through(&channels[0], last).await[..capped.len()], capped);
    assert!((time..now() + BOUND).contains(&record_of(&channels[0], &held).await.time));

    // A new member receives the rewound state and journal, and both data directories are intact.
    let joined = new.start_joining(2);
    new.wait_until_started(joined).await;
    let (client, raft) = (new.members[joined].client_endpoint.clone(), new.members[joined].raft_endpoint.clone());
    let endpoint = new.members[0].client_endpoint.clone();
    json(&[
        "ctl",
        "--endpoint",
        &endpoint,
        "--timeout",
        "30",
        "cluster",
        "add",
        "2",
        "--client",
        &client,
        "--raft",
        &raft,
    ]);
    assert_eq!(new.wait_for_same_digest().await.clock.unwrap().ledger_ahead_ms, 0);
    for index in [joined, 0] {
        assert!(new.terminate(index));
        json(&["verify", &new.members[index].dir.display().to_string()]);
    }
}
