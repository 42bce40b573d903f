//! Computes the dashboard's contents from the nodes' status responses, without I/O or a clock.

use std::time::Duration;

use crate::client::api;
use crate::client::health::{Finding, Observation, Severity};
use crate::client::load::{LoadHistory, Throughput, rate, throughput};
pub use crate::client::polling::{StatusSample, StatusSamples};

/// A row of the node table.
#[derive(Debug, Clone, PartialEq)]
pub struct Node {
    pub id: u64,
    /// The severity that colors the node's row; `None` for a healthy leader or follower.
    pub severity: Option<Severity>,
    /// The node's role, or a note that it is unreachable.
    pub role: &'static str,
    pub endpoint: String,
    /// The node's metrics, or `None` if it did not respond.
    pub metrics: Option<NodeMetrics>,
    /// The time since the last contact with the node, as reported by the leader or else by the most up-to-date node.
    pub silence: Option<Duration>,
}

/// The metrics that a node reports about itself.
#[derive(Debug, Clone, PartialEq)]
pub struct NodeMetrics {
    pub term: u64,
    pub version: String,
    /// The commit that the node was built from. Empty if the node does not report one.
    pub commit: String,
    /// The highest feature level that the node supports.
    pub feature_level_max: u32,
    /// The number of entries in the cluster's longest log that this node has not applied.
    pub lag: u64,
    /// Calls per second. `None` until there are two responses.
    pub calls: Option<f64>,
    pub sessions: u64,
    pub streams: u64,
    pub connections: u64,
    pub disk_free: Option<u64>,
    /// The mean fsync latency of the write-ahead log.
    pub sync: Option<Duration>,
}

/// A formatted row of the market table.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Market {
    pub symbol: String,
    pub phase: String,
    pub bid: String,
    pub ask: String,
    pub last: String,
    /// The change from the previous close, in percent.
    pub change: String,
    pub volume: String,
    pub trades: String,
    pub high: String,
    pub low: String,
}

/// The contents of the dashboard at one moment.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Picture {
    /// The leader's node id and term.
    pub leader: Option<(u64, u64)>,
    /// The time of the poll, in nanoseconds since the Unix epoch.
    pub time: u64,
    /// Health findings, most severe first.
    pub health_findings: Vec<Finding>,
    /// `None` until there have been two polls.
    pub throughput: Option<Throughput>,
    /// The load since the dashboard started, for at most the last hour.
    pub history: LoadHistory,
    pub nodes: Vec<Node>,
    pub markets: Vec<Market>,
    /// The number of markets omitted because of the limit on markets.
    pub markets_more: usize,
}

fn role(status: &api::GetStatusResponse) -> &'static str {
    if status.repair.as_ref().is_some_and(|repair| repair.under_way) {
        return "repair";
    }
    match status.role() {
        api::NodeRole::Leader => "leader",
        api::NodeRole::Follower => "follower",
        api::NodeRole::Candidate => "candidate",
        api::NodeRole::Learner => "learner",
        api::NodeRole::Unspecified => "stopping",
    }
}

/// Returns the status with the most reliable membership: the leader's, or else that of the most up-to-date node.
fn most_reliable(now: &StatusSamples) -> Option<&api::GetStatusResponse> {
    let rank =
        |status: &&api::GetStatusResponse| (status.role() == api::NodeRole::Leader, status.term, status.applied_index);
    now.values().map(|sample| &sample.status).max_by_key(rank)
}

impl Picture {
    /// Builds the node rows, rates and findings from the current and previous responses.
    pub fn of(now: &StatusSamples, before: &StatusSamples, backup: Option<&api::GetBackupStatusResponse>) -> Self {
        let Some(most_reliable) = most_reliable(now) else {
            let finding = Finding { severity: Severity::Critical, message: "no node is responding".to_owned() };
            return Self { health_findings: vec![finding], ..Self::default() };
        };
        let longest = now.values().map(|sample| sample.status.last_log_index).max().unwrap_or_default();
        let node = |member: &api::Member| {
            let id = member.node_id;
            let metrics = now.get(&id).map(|sample| {
                let (status, load) = (&sample.status, sample.status.load.clone().unwrap_or_default());
                let syncs =
                    |sample: &StatusSample| sample.status.figures.map(|it| (it.log_syncs, it.log_sync_total_us));
                let sync = before.get(&id).and_then(syncs).zip(syncs(sample)).and_then(|(old, new)| {
                    new.1.checked_sub(old.1)?.checked_div(new.0.checked_sub(old.0)?).map(Duration::from_micros)
                });
                NodeMetrics {
                    term: status.term,
                    version: status.version.clone(),
                    commit: status.commit.clone(),
                    feature_level_max: status.feature_level_known,
                    lag: longest.saturating_sub(status.applied_index),
                    calls: before.get(&id).and_then(|before| rate(sample, before, |load| load.calls)),
                    sessions: load.sessions,
                    streams: load.streams,
                    connections: load.connections,
                    disk_free: load.disk_free_bytes,
                    sync,
                }
            });
            let status = now.get(&id).map(|sample| &sample.status);
            Node {
                id,
                severity: match status {
                    None => Some(Severity::Critical),
                    Some(status) if !matches!(role(status), "leader" | "follower") => Some(Severity::Warning),
                    Some(_) => None,
                },
                role: status.map_or("no reply", role),
                endpoint: member.client_endpoint.clone(),
                metrics,
                silence: member.silence_ms.map(Duration::from_millis),
            }
        };
        let mut observation = Observation::new(most_reliable, now.values().map(|sample| &sample.status));
        observation.all_queried = true;
        observation.previous = before.values().map(|sample| &sample.status).collect();
        observation.set_backup_status(backup);
        Self {
            leader: (most_reliable.leader_id != 0).then_some((most_reliable.leader_id, most_reliable.term)),
            health_findings: observation.findings(),
            throughput: throughput(now, before),
            nodes: most_reliable.members.iter().map(node).collect(),
            ..Self::default()
        }
    }
}
