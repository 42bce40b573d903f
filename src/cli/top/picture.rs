//! Computes the dashboard's contents from the nodes' status responses, without I/O or a clock.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::client::api;
use crate::client::health::{self, Finding, Observation, Severity};

/// A node's status response and the time at which it was received.
#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    /// The time since an origin shared by all responses.
    pub at: Duration,
    pub status: api::GetStatusResponse,
}

/// The responses from one poll, by node id.
pub type Answers = BTreeMap<u64, Answer>;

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
    pub told: Option<Told>,
    /// The time since the last contact with the node, as reported by the leader or else by the most up-to-date node.
    pub silence: Option<Duration>,
}

/// The metrics that a node reports about itself.
#[derive(Debug, Clone, PartialEq)]
pub struct Told {
    pub term: u64,
    pub version: String,
    /// The commit that the node was built from. Empty if the node does not report one.
    pub commit: String,
    /// The highest feature level that the node supports.
    pub feature_level_max: u32,
    /// The number of entries in the cluster's longest log that this node has not applied.
    pub behind: u64,
    /// Calls per second. `None` until there are two responses.
    pub calls: Option<f64>,
    pub sessions: u64,
    pub streams: u64,
    pub connections: u64,
    pub disk_free: Option<u64>,
    /// The mean fsync latency of the write-ahead log.
    pub sync: Option<Duration>,
}

/// The cluster's throughput and latency.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Flow {
    /// Commands per second. The next field is the fraction that the ledger rejected.
    pub commands: f64,
    pub refused: f64,
    /// The p50 command latency. The next field is the p99.
    pub half: Option<Duration>,
    pub most: Option<Duration>,
    /// The fraction of the leader's command queue that is in use.
    pub queue: f64,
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
    pub concerns: Vec<Finding>,
    /// `None` until there have been two polls.
    pub flow: Option<Flow>,
    pub nodes: Vec<Node>,
    pub markets: Vec<Market>,
    /// The number of markets omitted because of the limit on markets.
    pub markets_more: usize,
}

/// Returns a counter's increase per second between two responses. A counter that was reset by a restart gives 0.
fn rate(now: &Answer, before: &Answer, count: impl Fn(&api::Load) -> u64) -> Option<f64> {
    let seconds = now.at.checked_sub(before.at)?.as_secs_f64();
    let (new, old) = (count(now.status.load.as_ref()?), count(before.status.load.as_ref()?));
    (seconds > 0.0).then(|| new.saturating_sub(old) as f64 / seconds)
}

/// Returns the quantile `part` of a latency histogram, interpolating linearly within a bucket.
fn within(times: &[api::TimesWithin], part: f64) -> Option<Duration> {
    let all: u64 = times.iter().map(|within| within.count).sum();
    let wanted = all as f64 * part;
    let (mut before, mut lower) = (0.0, 0);
    for bucket in times {
        let count = bucket.count as f64;
        if bucket.count > 0 && before + count >= wanted {
            // The overflow bucket has no upper bound, so use its lower bound.
            let upper = if bucket.up_to_us == 0 { lower } else { bucket.up_to_us };
            let into = (wanted - before) / count;
            return Some(Duration::from_secs_f64((lower as f64 + (upper - lower) as f64 * into) / 1e6));
        }
        (before, lower) = (before + count, bucket.up_to_us);
    }
    None
}

fn flow(now: &Answers, before: &Answers) -> Option<Flow> {
    let pairs = || now.iter().filter_map(|(id, answer)| Some((answer, before.get(id)?)));
    // Sum over all nodes: after a leader change, two nodes may have executed commands in the interval.
    let all = |count: fn(&api::Load) -> u64| pairs().filter_map(|(now, before)| rate(now, before, count)).sum::<f64>();
    let mut times: BTreeMap<u64, u64> = BTreeMap::new();
    let of = |answer: &Answer| answer.status.load.as_ref().map(|load| load.command_times.clone()).unwrap_or_default();
    for (new, old) in pairs() {
        for (new, old) in of(new).iter().zip(of(old)) {
            // Sort the overflow bucket last.
            let bound = if new.up_to_us == 0 { u64::MAX } else { new.up_to_us };
            *times.entry(bound).or_default() += new.count.saturating_sub(old.count);
        }
    }
    let bound = |bound| if bound == u64::MAX { 0 } else { bound };
    let times: Vec<_> =
        times.into_iter().map(|(up_to, count)| api::TimesWithin { up_to_us: bound(up_to), count }).collect();
    let loads = now.values().filter_map(|answer| answer.status.load.as_ref());
    let queue = loads.map(health::queue_usage);
    let commands = all(|load| load.commands);
    pairs().next()?;
    Some(Flow {
        commands,
        refused: if commands > 0.0 { all(|load| load.rejections) / commands } else { 0.0 },
        half: within(&times, 0.5),
        most: within(&times, 0.99),
        queue: queue.fold(0.0, f64::max),
    })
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
fn best(now: &Answers) -> Option<&api::GetStatusResponse> {
    let rank =
        |status: &&api::GetStatusResponse| (status.role() == api::NodeRole::Leader, status.term, status.applied_index);
    now.values().map(|answer| &answer.status).max_by_key(rank)
}

impl Picture {
    /// Builds the node rows, rates and findings from the current and previous responses.
    pub fn of(now: &Answers, before: &Answers, backup_alarm: &str) -> Self {
        let Some(best) = best(now) else {
            let finding = Finding { severity: Severity::Critical, message: "no node is responding".to_owned() };
            return Self { concerns: vec![finding], ..Self::default() };
        };
        let longest = now.values().map(|answer| answer.status.last_log_index).max().unwrap_or_default();
        let node = |member: &api::Member| {
            let id = member.node_id;
            let told = now.get(&id).map(|answer| {
                let (status, load) = (&answer.status, answer.status.load.clone().unwrap_or_default());
                let syncs = |answer: &Answer| answer.status.figures.map(|it| (it.log_syncs, it.log_sync_total_us));
                let sync = before.get(&id).and_then(syncs).zip(syncs(answer)).and_then(|(old, new)| {
                    new.1.checked_sub(old.1)?.checked_div(new.0.checked_sub(old.0)?).map(Duration::from_micros)
                });
                Told {
                    term: status.term,
                    version: status.version.clone(),
                    commit: status.commit.clone(),
                    feature_level_max: status.feature_level_known,
                    behind: longest.saturating_sub(status.applied_index),
                    calls: before.get(&id).and_then(|before| rate(answer, before, |load| load.calls)),
                    sessions: load.sessions,
                    streams: load.streams,
                    connections: load.connections,
                    disk_free: load.disk_free_bytes,
                    sync,
                }
            });
            let status = now.get(&id).map(|answer| &answer.status);
            Node {
                id,
                severity: match status {
                    None => Some(Severity::Critical),
                    Some(status) if !matches!(role(status), "leader" | "follower") => Some(Severity::Warning),
                    Some(_) => None,
                },
                role: status.map_or("no reply", role),
                endpoint: member.client_endpoint.clone(),
                told,
                silence: member.silence_ms.map(Duration::from_millis),
            }
        };
        let mut observation = Observation::new(best, now.values().map(|answer| &answer.status));
        observation.all_queried = true;
        observation.previous = before.values().map(|answer| &answer.status).collect();
        observation.backup_alarm = backup_alarm;
        Self {
            leader: (best.leader_id != 0).then_some((best.leader_id, best.term)),
            concerns: observation.findings(),
            flow: flow(now, before),
            nodes: best.members.iter().map(node).collect(),
            ..Self::default()
        }
    }
}
