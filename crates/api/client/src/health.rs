//! Cluster health rules, shared by `counterfoil top`, the web console and the readiness report.
//!
//! The caller collects the nodes' statuses. [`Observation::findings`] evaluates them without I/O or a clock.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::api::{self, GetStatusResponse as Status};
use crate::calendar::{expiry_warning, schedule_end};
use crate::format::{bytes, clock_offset, duration};

/// A member that has not been in contact for longer than this, in milliseconds, is considered unreachable.
pub const SILENCE_MAX_MS: u64 = 2_000;
/// The free disk space, in bytes, below which a node is reported. The alerting rules use the same threshold.
pub const DISK_FREE_MIN: u64 = 5 << 30;
/// The number of log entries that a follower may lag behind the leader before it is reported.
const LAG_MAX: u64 = 1_000;
/// The number of leaderless periods in an hour above which they are reported. The alerting rules use the same threshold.
const LEADERLESS_PER_HOUR_MAX: u64 = 5;
/// The archive lag above which it is reported. The alerting rules use the same threshold.
pub const ARCHIVE_LAG_MAX: Duration = Duration::from_secs(15 * 60);
/// The fill ratio of the command queue above which it is reported.
const QUEUE_USAGE_MAX: f64 = 0.8;
/// The fraction of calls that may fail with a server-side error before the node is reported.
const FAILED_CALLS_MAX: f64 = 0.01;

/// The severity of a finding. The more severe value sorts first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Clients are affected, or one more failure would affect them.
    Critical,
    /// An operator should investigate.
    Warning,
}

/// What a finding is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Subject {
    Members,
    State,
    Disk,
    Load,
    Archive,
    Clocks,
    Versions,
    Backups,
}

/// A problem that needs an operator's attention.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The severity of the problem.
    pub severity: Severity,
    /// A description that starts in lower case and has no final period.
    pub message: String,
}

/// The statuses of a cluster's nodes at about the same time.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Observation<'a> {
    /// The status that supplies the membership and the leader's identity, preferably the leader's own.
    pub reference: &'a Status,
    /// The status of every node that responded, including `reference`.
    pub statuses: Vec<&'a Status>,
    /// Whether every member was just queried, so that a missing status means that the member is not responding.
    pub all_queried: bool,
    /// Statuses from the previous observation. Error rates are checked only for the nodes listed here.
    pub previous: Vec<&'a Status>,
    /// The backup alarm, or else a warning about the test restore; empty if there is none or it is unknown.
    pub backup_alarm: &'a str,
    /// Whether the backup status shows that no backup target is configured.
    pub backups_unconfigured: bool,
}

impl<'a> Observation<'a> {
    /// Creates an observation from the reference status and the statuses of other nodes. `others` may include the
    /// reference node.
    #[must_use]
    pub fn new(reference: &'a Status, others: impl IntoIterator<Item = &'a Status>) -> Self {
        let mut statuses: Vec<&Status> = others.into_iter().filter(|it| it.node_id != reference.node_id).collect();
        statuses.push(reference);
        statuses.sort_by_key(|status| status.node_id);
        Self {
            reference,
            statuses,
            all_queried: false,
            previous: Vec::new(),
            backup_alarm: "",
            backups_unconfigured: false,
        }
    }

    /// Sets the backup status; `None` if it is unknown, for example without the permission to read it.
    pub fn set_backup_status(&mut self, status: Option<&'a api::GetBackupStatusResponse>) {
        self.backup_alarm = status.map_or("", |status| status.alarm.as_str());
        if self.backup_alarm.is_empty() && status.is_some_and(|status| status.test_restore_incomplete) {
            self.backup_alarm = crate::backups::TEST_RESTORE_INCOMPLETE;
        }
        self.backups_unconfigured = status.is_some_and(|status| status.target.is_empty());
    }

    /// Returns the status of a node, if it responded.
    #[must_use]
    pub fn status_of(&self, node_id: u64) -> Option<&'a Status> {
        self.statuses.iter().copied().find(|status| status.node_id == node_id)
    }

    /// Returns how many log entries a member lags behind. Only the leader knows this for other members.
    #[must_use]
    pub fn lag(&self, node_id: u64) -> Option<u64> {
        let reference = self.reference;
        match self.leader() {
            _ if node_id == reference.leader_id => Some(0),
            Some(leader) => {
                let member = leader.members.iter().find(|member| member.node_id == node_id)?;
                // A new leader knows nothing about a member's log until that member responds.
                let is_known = member.matched_index > 0 || member.silence_ms.is_some_and(|it| it <= SILENCE_MAX_MS);
                is_known.then(|| leader.last_log_index.saturating_sub(member.matched_index))
            }
            None if node_id == reference.node_id => {
                Some(reference.committed_index.saturating_sub(reference.applied_index))
            }
            None => None,
        }
    }

    /// Evaluates every rule and returns the findings, most severe first. A healthy cluster has none.
    #[must_use]
    pub fn findings(&self) -> Vec<Finding> {
        self.findings_by_subject().into_iter().map(|(_, finding)| finding).collect()
    }

    pub(crate) fn findings_by_subject(&self) -> Vec<(Subject, Finding)> {
        let mut findings = Findings::default();
        if self.reference.leader_id == 0 {
            findings.critical(
                Subject::Members,
                format!("node {} knows of no leader: commands cannot be processed", self.reference.node_id),
            );
        }
        self.check_members(&mut findings);
        for status in &self.statuses {
            self.check_state(status, &mut findings);
            self.check_load(status, &mut findings);
        }
        self.check_archive(&mut findings);
        self.check_clocks(&mut findings);
        self.check_versions(&mut findings);
        self.check_leaderless_periods(&mut findings);
        if self.backups_unconfigured {
            findings
                .warning(Subject::Backups, "backups are not configured: set `backup.target` on every node".to_owned());
        } else if !self.backup_alarm.is_empty() {
            findings.warning(Subject::Backups, format!("backups: {}", self.backup_alarm.trim_end_matches('.')));
        }
        findings.0.sort_by_key(|(_, finding)| finding.severity);
        findings.0
    }

    /// Returns the leader's own status, if it responded and still considers itself the leader.
    fn leader(&self) -> Option<&'a Status> {
        self.status_of(self.reference.leader_id).filter(|leader| leader.leader_id == leader.node_id)
    }

    /// Checks reachability, replication lag and repairs.
    fn check_members(&self, findings: &mut Findings) {
        let mut unreachable = BTreeSet::new();
        for member in &self.reference.members {
            let (id, status) = (member.node_id, self.status_of(member.node_id));
            let silence = member.silence_ms.map(|ms| duration(Duration::from_millis(ms)));
            let is_silent = id != self.reference.node_id && member.silence_ms.is_some_and(|ms| ms > SILENCE_MAX_MS);
            if self.all_queried && status.is_none() {
                let contact = silence.map(|silence| format!(", last contact {silence} ago")).unwrap_or_default();
                findings.critical(Subject::Members, format!("node {id} is not responding{contact}"));
                unreachable.insert(id);
            } else if is_silent {
                findings.critical(
                    Subject::Members,
                    format!("node {id} has been silent for {}", silence.unwrap_or_default()),
                );
                unreachable.insert(id);
            } else if let Some(lag) = self.lag(id).filter(|lag| *lag > LAG_MAX) {
                findings.warning(Subject::Members, format!("node {id} is {lag} log entries behind"));
            }
            let repair = status.and_then(|status| status.repair.as_ref()).filter(|repair| repair.under_way);
            if member.under_repair || repair.is_some() {
                let cause = repair.map(|repair| format!(" ({})", repair.damage)).unwrap_or_default();
                findings.warning(
                    Subject::Members,
                    format!("node {id} is under repair and cannot vote; do not stop another node{cause}"),
                );
            }
        }
        for absent in self.reference.absent.iter().filter(|absent| !unreachable.contains(&absent.node_id)) {
            let api::AbsentNode { node_id, raft_endpoint, reason } = absent;
            findings.warning(Subject::Members, format!("node {node_id} at {raft_endpoint} is missing: {reason}"));
        }
        // Report too few in-sync copies only if all members are reachable. An unreachable member has its own finding.
        let metrics = self.leader().and_then(|leader| leader.figures).unwrap_or_default();
        let (in_sync, wanted) = (metrics.copies_in_sync, metrics.copies_wanted);
        if unreachable.is_empty() && (1..wanted).contains(&in_sync) {
            findings.warning(Subject::Members, format!("only {in_sync} of {wanted} copies of the log are in sync"));
        }
    }

    /// Checks that a node has the cluster's ledger, and the same state as other nodes at the same log index.
    fn check_state(&self, status: &Status, findings: &mut Findings) {
        let (id, ledger, expected) = (status.node_id, &status.ledger_id, &self.reference.ledger_id);
        if ledger != expected && !ledger.is_empty() && !expected.is_empty() {
            findings.critical(
                Subject::State,
                format!("node {id} has a different ledger id: it belongs to another cluster"),
            );
        }
        for other in self.statuses.iter().filter(|other| other.node_id > id && other.ledger_id == *ledger) {
            if other.applied_index == status.applied_index && other.state_digest != status.state_digest {
                let (other, index) = (other.node_id, other.applied_index);
                findings.critical(
                    Subject::State,
                    format!("the states of nodes {id} and {other} have diverged at log index {index}"),
                );
            }
        }
    }

    /// Checks a node's disk space, command queue and error rate.
    fn check_load(&self, status: &Status, findings: &mut Findings) {
        let Some(load) = &status.load else { return };
        let id = status.node_id;
        if let Some(free) = load.disk_free_bytes.filter(|free| *free < DISK_FREE_MIN) {
            findings.critical(Subject::Disk, format!("node {id} has only {} of free disk space", bytes(free)));
        }
        let usage = queue_usage(load);
        if usage > QUEUE_USAGE_MAX {
            findings.warning(Subject::Load, format!("the command queue of node {id} is {:.0}% full", usage * 100.0));
        }
        let previous = self.previous.iter().find(|previous| previous.node_id == id);
        if let Some(previous) = previous.and_then(|previous| previous.load.as_ref()) {
            // The counters reset when a node restarts.
            let calls = load.calls.saturating_sub(previous.calls).max(1);
            let failed = load.failed_calls.saturating_sub(previous.failed_calls) as f64 / calls as f64;
            if failed > FAILED_CALLS_MAX {
                findings.warning(
                    Subject::Load,
                    format!("{:.0}% of the calls to node {id} fail with a server error", failed * 100.0),
                );
            }
        }
    }

    /// Checks that archiving works and keeps up. Every node measures the same archive lag, so only the largest value is
    /// reported.
    fn check_archive(&self, findings: &mut Findings) {
        let loads = || self.statuses.iter().filter_map(|status| Some((status.node_id, status.load.as_ref()?)));
        let lag = loads().map(|(_, load)| Duration::from_millis(load.archive_lag_ms)).max();
        if let Some(lag) = lag.filter(|lag| *lag > ARCHIVE_LAG_MAX) {
            findings.warning(
                Subject::Archive,
                format!("archiving is {} behind, and the nodes' disks are filling", duration(lag)),
            );
        }
        for (id, _) in loads().filter(|(_, load)| load.archive_failing) {
            findings.warning(
                Subject::Archive,
                format!("archiving fails on node {id}: run `ctl archive status` against that node"),
            );
        }
    }

    /// Checks for unstable leadership. Reports only the node that lost its leader most often.
    fn check_leaderless_periods(&self, findings: &mut Findings) {
        let counts = self.statuses.iter().filter_map(|it| Some((it.figures?.leaderless_last_hour, it.node_id)));
        if let Some((count, id)) = counts.max().filter(|(count, _)| *count > LEADERLESS_PER_HOUR_MAX) {
            findings.warning(
                Subject::Load,
                format!(
                    "node {id} was without a leader {count} times in the last hour: check for overload, a slow disk or \
                 short Raft timeouts"
                ),
            );
        }
    }

    /// Checks the members' clocks and the ledger's time.
    fn check_clocks(&self, findings: &mut Findings) {
        let Some(clock) = &self.reference.clock else { return };
        for member in &self.reference.members {
            if let Some(offset_ms) = member.clock_offset_ms.filter(|ms| ms.unsigned_abs() > clock.offset_max_ms) {
                let (id, offset) = (member.node_id, clock_offset(offset_ms.unsigned_abs()));
                let direction = if offset_ms > 0 { "ahead of" } else { "behind" };
                findings
                    .warning(Subject::Clocks, format!("the clock of node {id} is {offset} {direction} cluster time"));
            }
        }
        // Report disagreeing clocks only if there is a leader. Without one, the likely cause is unreachable voters.
        let is_disputed = matches!(clock.state(), api::ClockState::Holdover | api::ClockState::LowerBound);
        if is_disputed && self.reference.leader_id != 0 {
            findings.critical(
                Subject::Clocks,
                "no majority of the voters' clocks agrees: timestamps may be inaccurate".to_owned(),
            );
        }
        if clock.ledger_ahead_ms > 0 {
            let ahead = clock_offset(clock.ledger_ahead_ms);
            findings.critical(
                Subject::Clocks,
                format!("the ledger's time is {ahead} in the future: earlier expiry times are rejected"),
            );
        }
    }

    /// Checks for an unfinished upgrade.
    fn check_versions(&self, findings: &mut Findings) {
        let versions: BTreeSet<&str> = self.statuses.iter().map(|status| status.version.as_str()).collect();
        if versions.len() > 1 {
            findings.warning(
                Subject::Versions,
                format!("the nodes run different versions: {}", Vec::from_iter(versions).join(" and ")),
            );
        }
        let Status { node_id, feature_level, feature_level_known, .. } = self.reference;
        if feature_level < feature_level_known {
            findings.warning(Subject::Versions, format!(
                "the cluster runs at feature level {feature_level} but node {node_id} supports {feature_level_known}: \
                 run `counterfoil ctl cluster upgrade` once every node is upgraded"
            ));
        }
    }
}

/// Returns a single finding for all markets whose schedules run out soon. The finding names the market whose schedule
/// runs out first. `now` is in nanoseconds since the Unix epoch.
#[must_use]
pub fn schedule_finding(markets: &[api::Market], now: u64) -> Option<Finding> {
    let warnings = markets.iter().filter_map(|market| Some((schedule_end(market), expiry_warning(market, now)?)));
    let warnings: Vec<_> = warnings.collect();
    let (_, first) = warnings.iter().min()?;
    let count = if warnings.len() > 1 { format!(" ({} markets are affected)", warnings.len()) } else { String::new() };
    Some(Finding { severity: Severity::Warning, message: format!("{first}{count}") })
}

/// Returns the fill ratio of a node's command queue, from 0 to 1.
#[must_use]
pub fn queue_usage(load: &api::Load) -> f64 {
    load.queued_commands as f64 / load.queued_commands_max.max(1) as f64
}

#[derive(Default)]
struct Findings(Vec<(Subject, Finding)>);

impl Findings {
    fn critical(&mut self, subject: Subject, message: String) {
        self.0.push((subject, Finding { severity: Severity::Critical, message }));
    }

    fn warning(&mut self, subject: Subject, message: String) {
        self.0.push((subject, Finding { severity: Severity::Warning, message }));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the statuses of a healthy three-node cluster that node 1 leads.
    fn cluster() -> Vec<Status> {
        let member = |node_id: u64| api::Member {
            node_id,
            matched_index: 5_000,
            silence_ms: (node_id != 1).then_some(40),
            ..api::Member::default()
        };
        let status = |node_id: u64| Status {
            node_id,
            leader_id: 1,
            last_log_index: 5_000,
            applied_index: 5_000,
            members: (1..=3).map(member).collect(),
            version: "0.1.0".to_owned(),
            ledger_id: "a".to_owned(),
            figures: Some(api::Figures { copies_in_sync: 3, copies_wanted: 3, ..api::Figures::default() }),
            load: Some(api::Load { disk_free_bytes: Some(80 << 30), queued_commands_max: 100, ..api::Load::default() }),
            clock: Some(api::ClockStatus { offset_max_ms: 500, ..api::ClockStatus::default() }),
            ..Status::default()
        };
        (1..=3).map(status).collect()
    }

    fn messages(observation: &Observation<'_>) -> Vec<String> {
        observation.findings().into_iter().map(|finding| finding.message).collect()
    }

    fn load(status: &mut Status) -> &mut api::Load {
        status.load.get_or_insert_default()
    }

    fn leaderless(status: &mut Status, last_hour: u64) {
        let metrics = status.figures.get_or_insert_default();
        (metrics.leaderless_count, metrics.leaderless_last_hour) = (48, last_hour);
    }

    #[test]
    fn old_or_few_leaderless_periods_are_not_reported() {
        let mut nodes = cluster();
        leaderless(&mut nodes[0], LEADERLESS_PER_HOUR_MAX);
        assert!(Observation::new(&nodes[0], &nodes).findings().is_empty());
    }

    #[test]
    fn an_incomplete_test_restore_is_a_warning() {
        let nodes = cluster();
        let target = "/backups".to_owned();
        let status = api::GetBackupStatusResponse { target, test_restore_incomplete: true, ..Default::default() };
        let mut observation = Observation::new(&nodes[0], &nodes);
        observation.set_backup_status(Some(&status));
        assert!(messages(&observation)[0].contains("did not build the state"));
    }

    #[test]
    fn unconfigured_backups_are_reported_if_the_backup_status_is_known() {
        let nodes = cluster();
        let unconfigured = api::GetBackupStatusResponse::default();
        let configured = api::GetBackupStatusResponse { target: "/backups".to_owned(), ..unconfigured.clone() };
        for (status, expected) in [(None, 0), (Some(&configured), 0), (Some(&unconfigured), 1)] {
            let mut observation = Observation::new(&nodes[0], &nodes);
            observation.set_backup_status(status);
            let found = messages(&observation);
            assert!(found.len() == expected && found.iter().all(|it| it.contains("not configured")), "{found:?}");
        }
    }

    #[test]
    fn a_healthy_cluster_has_no_findings() {
        let nodes = cluster();
        assert!(Observation::new(&nodes[0], &nodes).findings().is_empty());
    }

    #[test]
    fn each_rule_reports_its_problem_once() {
        let check = |change: fn(&mut [Status]), expected: &str| {
            let (previous, mut nodes) = (cluster(), cluster());
            change(&mut nodes);
            let mut observation = Observation::new(&nodes[0], &nodes);
            observation.previous = previous.iter().collect();
            let found = messages(&observation);
            assert!(found.len() == 1 && found[0].contains(expected), "expected {expected:?}, found {found:?}");
        };
        check(|nodes| nodes[0].leader_id = 0, "no leader");
        check(|nodes| nodes[0].members[1].silence_ms = Some(90_000), "node 2 has been silent for 90 s");
        check(|nodes| nodes[0].members[2].matched_index = 10, "node 3 is 4990 log entries behind");
        check(|nodes| nodes[0].members[2].under_repair = true, "node 3 is under repair");
        check(|nodes| nodes[1].repair.get_or_insert_default().under_way = true, "node 2 is under repair");
        check(|nodes| nodes[0].absent.push(api::AbsentNode::default()), "is missing");
        check(|nodes| nodes[0].figures.get_or_insert_default().copies_in_sync = 2, "only 2 of 3 copies");
        check(|nodes| nodes[2].ledger_id = "b".to_owned(), "node 3 has a different ledger id");
        check(|nodes| load(&mut nodes[1]).disk_free_bytes = Some(3 << 30), "node 2 has only 3.0 GiB");
        check(|nodes| nodes.iter_mut().for_each(|node| load(node).archive_lag_ms = 7_200_000), "archiving is 2");
        check(|nodes| load(&mut nodes[1]).archive_failing = true, "archiving fails on node 2");
        check(|nodes| load(&mut nodes[0]).queued_commands = 90, "90% full");
        check(|nodes| load(&mut nodes[2]).failed_calls = 1, "calls to node 3 fail");
        check(|nodes| nodes.iter_mut().for_each(|node| leaderless(node, 48)), "without a leader 48 times");
        check(|nodes| nodes[0].members[1].clock_offset_ms = Some(-90_000), "the clock of node 2 is 90 s behind");
        check(|nodes| nodes[0].clock.get_or_insert_default().set_state(api::ClockState::Holdover), "no majority");
        check(|nodes| nodes[0].clock.get_or_insert_default().ledger_ahead_ms = 90_000, "90 s in the future");
        check(|nodes| nodes[2].version = "0.2.0".to_owned(), "0.1.0 and 0.2.0");
        check(|nodes| nodes[0].feature_level_known = 1, "cluster upgrade");
    }

    #[test]
    fn schedules_that_run_out_soon_are_one_finding() {
        let market = |days: u64| api::Market {
            symbol: format!("M{days}"),
            schedule_ends_at: days * 86_400 * 1_000_000_000,
            ..api::Market::default()
        };
        assert_eq!(schedule_finding(&[0, 31].map(market), 0), None);
        let message = schedule_finding(&[20, 0, 5, 300].map(market), 0).expect("a finding").message;
        assert!(message.contains("M5 runs out in 5 days") && message.contains("2 markets"), "{message}");
    }

    #[test]
    fn digests_are_compared_only_at_the_same_log_index() {
        let mut nodes = cluster();
        nodes[2].state_digest = "other".to_owned();
        nodes[0].applied_index = 4_999;
        let expected = ["the states of nodes 2 and 3 have diverged at log index 5000"];
        assert_eq!(messages(&Observation::new(&nodes[0], &nodes)), expected);
    }

    #[test]
    fn a_missing_status_counts_only_if_every_member_was_queried() {
        let nodes = cluster();
        let mut observation = Observation::new(&nodes[0], &nodes[..2]);
        observation.backup_alarm = "the target is unreachable";
        assert_eq!(messages(&observation), ["backups: the target is unreachable"]);
        observation.all_queried = true;
        let expected = ["node 3 is not responding, last contact 40 ms ago", "backups: the target is unreachable"];
        assert_eq!(messages(&observation), expected);
    }

    #[test]
    fn the_lag_of_other_members_comes_from_the_leader() {
        let mut nodes = cluster();
        nodes[0].members[2].matched_index = 10;
        assert_eq!(Observation::new(&nodes[1], &nodes).lag(3), Some(4_990));
        assert_eq!(Observation::new(&nodes[1], &nodes[1..]).lag(3), None);
        nodes[0].members[2].matched_index = 0;
        nodes[0].members[2].silence_ms = Some(90_000);
        assert_eq!(Observation::new(&nodes[0], &nodes).lag(3), None, "node 3 has not responded in this term");
    }
}
