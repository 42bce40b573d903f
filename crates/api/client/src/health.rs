//! A cluster's health, for `counterfoil top`, the web console and the readiness report: the nodes'
//! [`conditions`], and what only a comparison of several statuses shows.
//!
//! The caller collects the nodes' statuses. [`Observation::findings`] evaluates them without I/O or a clock.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::api::{self, GetStatusResponse as Status, HealthCondition, HealthSeverity};
use crate::calendar::{expiry_warning, schedule_end};
use crate::conditions::{self, CLUSTER, ConditionKind};
pub use crate::conditions::{ARCHIVE_LAG_MAX, DISK_FREE_MIN, SILENCE_MAX_MS, queue_usage};
use crate::format::duration;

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

// The kinds that only a comparison of statuses can find.
const DIVERGED: ConditionKind = ConditionKind {
    name: "Diverged",
    severity: HealthSeverity::Critical,
    subject: "state",
    remedy: "Stop the node, keep its data directory, and replace it with `ctl cluster replace`",
};
const CALLS_FAIL: ConditionKind = ConditionKind { name: "CallsFail", ..ConditionKind::QUEUE_NEARLY_FULL };
const VERSIONS_DIFFER: ConditionKind = ConditionKind {
    name: "VersionsDiffer",
    remedy: "Install one version on every node",
    ..ConditionKind::UPGRADE_UNFINISHED
};

/// The kinds that describe a member's absence or lag. Only the first that a member has is shown.
const ABSENCES: [ConditionKind; 4] = [
    ConditionKind::MEMBER_SILENT,
    ConditionKind::MEMBER_MISSING,
    ConditionKind::COPIES_BEHIND,
    ConditionKind::CATCHING_UP,
];

/// Returns the kind of a condition that [`Observation::conditions`] returned, unless a later version has added it.
pub(crate) fn kind_of(condition: &HealthCondition) -> Option<ConditionKind> {
    let compared = [DIVERGED, CALLS_FAIL, VERSIONS_DIFFER].into_iter().find(|kind| kind.matches(condition));
    compared.or_else(|| ConditionKind::named(&condition.name))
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
                conditions::entries_behind(leader, member)
            }
            None if node_id == reference.node_id => {
                Some(reference.committed_index.saturating_sub(reference.applied_index))
            }
            None => None,
        }
    }

    /// Returns the findings, most severe first. A healthy cluster has none.
    #[must_use]
    pub fn findings(&self) -> Vec<Finding> {
        let finding = |condition: HealthCondition| Finding { severity: severity(&condition), message: condition.cause };
        self.conditions().into_iter().map(finding).collect()
    }

    /// Returns the conditions that need attention, each once, most severe first.
    pub(crate) fn conditions(&self) -> Vec<HealthCondition> {
        let mut all = self.unresponsive_members();
        let others = self.statuses.iter().filter(|status| status.node_id != self.reference.node_id);
        for status in std::iter::once(&self.reference).chain(others) {
            let reported = status.health.iter().flat_map(|health| &health.conditions);
            all.extend(reported.filter(|condition| self.is_authoritative(status, condition)).cloned());
        }
        if self.backups_unconfigured {
            all.push(conditions::backups_not_configured());
        } else if !self.backup_alarm.is_empty() {
            all.push(conditions::backup_alarm(self.backup_alarm));
        }
        let mut shown = without_repetitions(all);
        for status in &self.statuses {
            shown.extend(self.divergences(status));
            shown.extend(self.failed_calls(status));
        }
        shown.extend(self.different_versions());
        shown.retain(|condition| condition.severity() != HealthSeverity::Info);
        shown.sort_by_key(|condition| (severity(condition), rank(condition), condition.node_id));
        shown
    }

    /// Returns the leader's own status, if it responded and still considers itself the leader.
    fn leader(&self) -> Option<&'a Status> {
        self.status_of(self.reference.leader_id).filter(|leader| leader.leader_id == leader.node_id)
    }

    /// Returns whether to believe a node's condition. A partitioned node finds all others silent, so conditions of other
    /// nodes, of leadership and of clocks come from the reference, and those of replication from the leader.
    fn is_authoritative(&self, reporter: &Status, condition: &HealthCondition) -> bool {
        if ConditionKind::COPIES_BEHIND.matches(condition) {
            return reporter.node_id == self.reference.leader_id;
        }
        if [ConditionKind::NO_LEADER, ConditionKind::CLOCKS_DISAGREE].iter().any(|kind| kind.matches(condition)) {
            return reporter.node_id == self.reference.node_id;
        }
        reporter.node_id == self.reference.node_id || [reporter.node_id, CLUSTER].contains(&condition.node_id)
    }

    fn unresponsive_members(&self) -> Vec<HealthCondition> {
        let mut found = Vec::new();
        for member in &self.reference.members {
            let id = member.node_id;
            if self.all_queried && self.status_of(id).is_none() {
                let silence = member.silence_ms.map(|ms| duration(Duration::from_millis(ms)));
                let contact = silence.map(|silence| format!(", last contact {silence} ago")).unwrap_or_default();
                found.push(ConditionKind::MEMBER_SILENT.of(id, format!("node {id} is not responding{contact}")));
            }
        }
        found
    }

    /// Checks that a node has the cluster's ledger, and the same state as other nodes at the same log index.
    fn divergences(&self, status: &Status) -> Vec<HealthCondition> {
        let (id, ledger, expected) = (status.node_id, &status.ledger_id, &self.reference.ledger_id);
        let mut found = Vec::new();
        if ledger != expected && !ledger.is_empty() && !expected.is_empty() {
            found.push(DIVERGED.of(id, format!("node {id} has a different ledger id: it belongs to another cluster")));
        }
        for other in self.statuses.iter().filter(|other| other.node_id > id && other.ledger_id == *ledger) {
            if other.applied_index == status.applied_index && other.state_digest != status.state_digest {
                let (other, index) = (other.node_id, other.applied_index);
                let cause = format!("the states of nodes {id} and {other} have diverged at log index {index}");
                found.push(DIVERGED.of(id, cause));
            }
        }
        found
    }

    /// Checks a node's error rate since the previous observation.
    fn failed_calls(&self, status: &Status) -> Option<HealthCondition> {
        let id = status.node_id;
        let load = status.load.as_ref()?;
        let previous = self.previous.iter().find(|previous| previous.node_id == id)?.load.as_ref()?;
        // The counters reset when a node restarts.
        let calls = load.calls.saturating_sub(previous.calls).max(1);
        let failed = load.failed_calls.saturating_sub(previous.failed_calls) as f64 / calls as f64;
        let cause = format!("{:.0}% of the calls to node {id} fail with a server error", failed * 100.0);
        (failed > FAILED_CALLS_MAX).then(|| CALLS_FAIL.of(id, cause))
    }

    fn different_versions(&self) -> Option<HealthCondition> {
        let versions: BTreeSet<&str> = self.statuses.iter().map(|status| status.version.as_str()).collect();
        let versions = Vec::from_iter(versions);
        let cause = format!("the nodes run different versions: {}", versions.join(" and "));
        (versions.len() > 1).then(|| VERSIONS_DIFFER.of(CLUSTER, cause))
    }
}

fn severity(condition: &HealthCondition) -> Severity {
    if condition.severity() == HealthSeverity::Critical { Severity::Critical } else { Severity::Warning }
}

/// Returns a condition's position among those of its severity: the order of the kinds, and then all others.
fn rank(condition: &HealthCondition) -> usize {
    ConditionKind::ALL.iter().position(|kind| kind.matches(condition)).unwrap_or(usize::MAX)
}

/// Keeps the first report of each condition, and one description of each member's absence.
fn without_repetitions(mut all: Vec<HealthCondition>) -> Vec<HealthCondition> {
    let is_absence = |condition: &HealthCondition| ABSENCES.iter().any(|kind| kind.matches(condition));
    all.sort_by_key(rank);
    let mut kept: Vec<HealthCondition> = Vec::new();
    for condition in all {
        let repeats = |earlier: &HealthCondition| {
            let is_same_kind = earlier.name == condition.name || (is_absence(earlier) && is_absence(&condition));
            is_same_kind && earlier.node_id == condition.node_id
        };
        if !kept.iter().any(repeats) {
            kept.push(condition);
        }
    }
    kept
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

    /// Gives each status the conditions that its node would report.
    fn report(nodes: &mut [Status]) {
        for node in nodes {
            node.health = Some(api::Health { conditions: conditions::evaluate(node, None, None) });
        }
    }

    fn load(status: &mut Status) -> &mut api::Load {
        status.load.get_or_insert_default()
    }

    fn fall_behind(member: &mut api::Member) {
        (member.matched_index, member.in_sync) = (10, Some(false));
    }

    fn leaderless(status: &mut Status, last_hour: u64) {
        let metrics = status.figures.get_or_insert_default();
        (metrics.leaderless_count, metrics.leaderless_last_hour) = (48, last_hour);
    }

    #[test]
    fn old_or_few_leaderless_periods_are_not_reported() {
        let mut nodes = cluster();
        leaderless(&mut nodes[0], 5);
        report(&mut nodes);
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
        let mut nodes = cluster();
        report(&mut nodes);
        assert!(Observation::new(&nodes[0], &nodes).findings().is_empty());
    }

    #[test]
    fn a_partitioned_follower_is_not_an_outage() {
        let mut nodes = cluster();
        nodes[2].leader_id = 0;
        report(&mut nodes);
        let found = messages(&Observation::new(&nodes[0], &nodes));
        assert!(found.iter().all(|it| !it.contains("no leader")), "{found:?}");
    }

    #[test]
    fn each_rule_reports_its_problem_once() {
        let check = |change: fn(&mut [Status]), expected: &str| {
            let (previous, mut nodes) = (cluster(), cluster());
            change(&mut nodes);
            report(&mut nodes);
            let mut observation = Observation::new(&nodes[0], &nodes);
            observation.previous = previous.iter().collect();
            let found = messages(&observation);
            assert!(found.len() == 1 && found[0].contains(expected), "expected {expected:?}, found {found:?}");
        };
        check(|nodes| nodes[0].leader_id = 0, "no leader");
        check(|nodes| nodes[0].members[1].silence_ms = Some(90_000), "node 2 has been silent for 90 s");
        check(|nodes| fall_behind(&mut nodes[0].members[2]), "node 3 is 4990 log entries behind");
        check(|nodes| nodes[0].members[2].under_repair = true, "node 3 is under repair");
        check(|nodes| nodes[1].repair.get_or_insert_default().under_way = true, "node 2 is under repair");
        check(|nodes| nodes[0].absent.push(api::AbsentNode::default()), "is missing");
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
    }

    #[test]
    fn only_the_conditions_that_a_node_reports_about_itself_are_believed() {
        let mut nodes = cluster();
        nodes.iter_mut().for_each(|node| load(node).disk_free_bytes = Some(1));
        let unknown =
            HealthCondition { name: "Later".to_owned(), node_id: 2, cause: "new".to_owned(), ..Default::default() };
        let learner = ConditionKind::LEARNER.of(2, "intended".to_owned());
        let partitioned = ConditionKind::MEMBER_SILENT.of(1, "only node 2 thinks so".to_owned());
        nodes[0].health = Some(api::Health::default());
        nodes[1].health = Some(api::Health { conditions: vec![unknown, learner, partitioned] });
        assert_eq!(messages(&Observation::new(&nodes[0], &nodes)), ["new"]);
    }

    #[test]
    fn a_silent_member_is_not_also_reported_as_missing_and_behind() {
        let mut nodes = cluster();
        nodes[0].members[2].silence_ms = Some(90_000);
        nodes[0].members[2].in_sync = Some(false);
        nodes[0].absent.push(api::AbsentNode { node_id: 3, ..Default::default() });
        report(&mut nodes);
        assert_eq!(messages(&Observation::new(&nodes[0], &nodes)), ["node 3 has been silent for 90 s"]);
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
