//! A node's health conditions, and the rules that derive them from its status.
//!
//! A node evaluates the rules on each request, so no condition outlasts its cause. The tools read the result from
//! `GetStatus`.

mod kind;

use std::time::Duration;

pub use kind::ConditionKind;

use crate::api::{self, GetStatusResponse as Status, HealthCondition};
use crate::backups::TEST_RESTORE_INCOMPLETE;
use crate::format::{bytes, clock_offset, duration};

/// A member that has not been in contact for longer than this, in milliseconds, is considered unreachable.
pub const SILENCE_MAX_MS: u64 = 2_000;
/// The free disk space, in bytes, below which a node is reported.
pub const DISK_FREE_MIN: u64 = 5 << 30;
/// The archive lag above which it is reported.
pub const ARCHIVE_LAG_MAX: Duration = Duration::from_secs(15 * 60);
/// The number of leaderless periods in an hour above which they are reported.
const LEADERLESS_PER_HOUR_MAX: u64 = 5;
/// The fill ratio of the command queue above which it is reported.
const QUEUE_USAGE_MAX: f64 = 0.8;
/// The remaining validity below which a certificate is reported. `certs renew` renews within the same time.
const CERTIFICATE_LEFT_MIN: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// The `node_id` of a condition that the whole cluster has.
pub const CLUSTER: u64 = 0;

/// Returns the conditions that one node's statuses show. Pass `None` for a status that is unknown, or that the reader of
/// the result may not see.
#[must_use]
pub fn evaluate(
    status: &Status,
    backups: Option<&api::GetBackupStatusResponse>,
    archive: Option<&api::GetArchiveStatusResponse>,
) -> Vec<HealthCondition> {
    let mut found = Conditions::default();
    found.check_leadership(status);
    found.check_members(status);
    found.check_replication(status);
    found.check_load(status);
    found.check_archive(status, archive);
    found.check_clocks(status);
    found.check_certificates(status);
    if let Some(backups) = backups {
        found.check_backups(status.node_id, backups);
    }
    found.0
}

/// Returns the fill ratio of a node's command queue, from 0 to 1.
#[must_use]
pub fn queue_usage(load: &api::Load) -> f64 {
    load.queued_commands as f64 / load.queued_commands_max.max(1) as f64
}

/// Returns how many log entries a member lags behind the leader that reported it.
pub(crate) fn entries_behind(leader: &Status, member: &api::Member) -> Option<u64> {
    // A new leader knows nothing about a member's log until that member responds.
    let is_known = member.matched_index > 0 || member.silence_ms.is_some_and(|it| it <= SILENCE_MAX_MS);
    is_known.then(|| leader.last_log_index.saturating_sub(member.matched_index))
}

/// Returns a node's cluster time, or else the ledger's time, since the Unix epoch.
#[must_use]
pub fn time_of(status: &Status) -> Duration {
    Duration::from_nanos(status.clock.map(|clock| clock.time).filter(|time| *time != 0).unwrap_or(status.time))
}

pub(crate) fn backups_not_configured() -> HealthCondition {
    let cause = "backups are not configured: set `backup.target` on every node";
    ConditionKind::BACKUPS_NOT_CONFIGURED.of(CLUSTER, cause.to_owned())
}

pub(crate) fn backup_alarm(alarm: &str) -> HealthCondition {
    let is_incomplete = alarm == TEST_RESTORE_INCOMPLETE;
    let kind = if is_incomplete { ConditionKind::TEST_RESTORE_INCOMPLETE } else { ConditionKind::BACKUP_ALARM };
    kind.of(CLUSTER, format!("backups: {}", alarm.trim_end_matches('.')))
}

fn scrub_problem(scrub: Option<&api::ScrubStatus>) -> &str {
    scrub.map_or("", |scrub| scrub.problem.as_str())
}

#[derive(Default)]
struct Conditions(Vec<HealthCondition>);

impl Conditions {
    fn add(&mut self, kind: ConditionKind, node_id: u64, cause: String) {
        self.0.push(kind.of(node_id, cause));
    }

    fn check_leadership(&mut self, status: &Status) {
        let id = status.node_id;
        if status.leader_id == 0 {
            let cause = format!("node {id} knows of no leader: commands cannot be processed");
            self.add(ConditionKind::NO_LEADER, CLUSTER, cause);
        }
        let count = status.figures.map_or(0, |metrics| metrics.leaderless_last_hour);
        if count > LEADERLESS_PER_HOUR_MAX {
            let cause = format!(
                "node {id} was without a leader {count} times in the last hour: check for overload, a slow disk or \
                 short Raft timeouts"
            );
            self.add(ConditionKind::LEADER_CHANGES_OFTEN, CLUSTER, cause);
        }
    }

    fn check_members(&mut self, status: &Status) {
        for member in status.members.iter().filter(|member| member.node_id != status.node_id) {
            let id = member.node_id;
            if let Some(silence_ms) = member.silence_ms.filter(|ms| *ms > SILENCE_MAX_MS) {
                let silence = duration(Duration::from_millis(silence_ms));
                self.add(ConditionKind::MEMBER_SILENT, id, format!("node {id} has been silent for {silence}"));
            }
            if member.under_repair {
                self.add_repair(id, "");
            }
        }
        if let Some(repair) = status.repair.as_ref().filter(|repair| repair.under_way) {
            self.add_repair(status.node_id, &format!(" ({})", repair.damage));
        }
        for api::AbsentNode { node_id, raft_endpoint, reason } in &status.absent {
            let cause = format!("node {node_id} at {raft_endpoint} is missing: {reason}");
            self.add(ConditionKind::MEMBER_MISSING, *node_id, cause);
        }
    }

    fn add_repair(&mut self, id: u64, damage: &str) {
        let cause = format!("node {id} is under repair and cannot vote; do not stop another node{damage}");
        self.add(ConditionKind::UNDER_REPAIR, id, cause);
    }

    fn check_replication(&mut self, status: &Status) {
        if status.leader_id != status.node_id {
            return;
        }
        for member in status.members.iter().filter(|member| member.node_id != status.node_id) {
            let id = member.node_id;
            if member.in_sync != Some(false) {
                continue;
            }
            let cause = match entries_behind(status, member) {
                Some(behind @ 1..) => format!("node {id} is {behind} log entries behind"),
                _ => format!("node {id} does not respond to the leader in time"),
            };
            self.add(ConditionKind::COPIES_BEHIND, id, cause);
        }
    }

    fn check_load(&mut self, status: &Status) {
        let Some(load) = &status.load else { return };
        let id = status.node_id;
        if let Some(free) = load.disk_free_bytes.filter(|free| *free < DISK_FREE_MIN) {
            let cause = format!("node {id} has only {} of free disk space", bytes(free));
            self.add(ConditionKind::DISK_NEARLY_FULL, id, cause);
        }
        let usage = queue_usage(load);
        if usage > QUEUE_USAGE_MAX {
            let cause = format!("the command queue of node {id} is {:.0}% full", usage * 100.0);
            self.add(ConditionKind::QUEUE_NEARLY_FULL, id, cause);
        }
    }

    fn check_archive(&mut self, status: &Status, archive: Option<&api::GetArchiveStatusResponse>) {
        let Some(load) = &status.load else { return };
        let id = status.node_id;
        let lag = Duration::from_millis(load.archive_lag_ms);
        if lag > ARCHIVE_LAG_MAX {
            let cause = format!("archiving is {} behind, and the nodes' disks are filling", duration(lag));
            self.add(ConditionKind::ARCHIVE_BEHIND, CLUSTER, cause);
        }
        let Some(archive) = archive else {
            if load.archive_failing {
                let cause = format!("archiving fails on node {id}: run `ctl archive status` against that node");
                self.add(ConditionKind::ARCHIVE_FAILS, id, cause);
            }
            return;
        };
        let scrubbed = scrub_problem(archive.scrub.as_ref());
        // Without a failure of its own, `problem` repeats the scrub's.
        if archive.problem != scrubbed {
            self.add(ConditionKind::ARCHIVE_FAILS, id, format!("archiving fails on node {id}: {}", archive.problem));
        }
        if !scrubbed.is_empty() {
            self.add(ConditionKind::ARCHIVE_TARGET_UNHEALTHY, id, format!("archive: node {id}: {scrubbed}"));
        }
        if let Some(api::EventRange { first_sequence, last_sequence }) = archive.damaged.first() {
            let cause = format!("the archive has no intact copy of events {first_sequence} to {last_sequence}");
            self.add(ConditionKind::ARCHIVE_LOSES_EVENTS, CLUSTER, cause);
        }
    }

    fn check_backups(&mut self, id: u64, backups: &api::GetBackupStatusResponse) {
        if backups.target.is_empty() {
            return self.0.push(backups_not_configured());
        }
        if !backups.alarm.is_empty() {
            self.0.push(backup_alarm(&backups.alarm));
        }
        if backups.test_restore_incomplete {
            self.0.push(backup_alarm(TEST_RESTORE_INCOMPLETE));
        }
        let scrubbed = scrub_problem(backups.scrub.as_ref());
        if !scrubbed.is_empty() {
            self.add(ConditionKind::BACKUP_TARGET_UNHEALTHY, id, format!("backups: node {id}: {scrubbed}"));
        }
        if !backups.last_problem.is_empty() {
            self.add(ConditionKind::BACKUP_WORK_FAILS, id, format!("backups: node {id}: {}", backups.last_problem));
        }
    }

    fn check_clocks(&mut self, status: &Status) {
        let Some(clock) = &status.clock else { return };
        for member in &status.members {
            if let Some(offset_ms) = member.clock_offset_ms.filter(|ms| ms.unsigned_abs() > clock.offset_max_ms) {
                let id = member.node_id;
                let offset = clock_offset(offset_ms.unsigned_abs());
                let direction = if offset_ms > 0 { "ahead of" } else { "behind" };
                let cause = format!("the clock of node {id} is {offset} {direction} cluster time");
                self.add(ConditionKind::CLOCK_SKEW, id, cause);
            }
        }
        // Report disagreeing clocks only if there is a leader. Without one, the likely cause is unreachable voters.
        let is_disputed = matches!(clock.state(), api::ClockState::Holdover | api::ClockState::LowerBound);
        if is_disputed && status.leader_id != 0 {
            let cause = "no majority of the voters' clocks agrees: timestamps may be inaccurate";
            self.add(ConditionKind::CLOCKS_DISAGREE, CLUSTER, cause.to_owned());
        }
        if clock.ledger_ahead_ms > 0 {
            let ahead = clock_offset(clock.ledger_ahead_ms);
            let cause = format!("the ledger's time is {ahead} in the future: earlier expiry times are rejected");
            self.add(ConditionKind::LEDGER_TIME_AHEAD, CLUSTER, cause);
        }
    }

    fn check_certificates(&mut self, status: &Status) {
        let Some(security) = status.security.filter(|security| security.tls) else { return };
        let id = status.node_id;
        let left = Duration::from_nanos(security.certificate_expires_at).saturating_sub(time_of(status));
        if left < CERTIFICATE_LEFT_MIN {
            let when = if left.is_zero() { "has expired".to_owned() } else { format!("expires in {}", duration(left)) };
            self.add(ConditionKind::CERTIFICATE_EXPIRES, id, format!("the certificate or a CA of node {id} {when}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn leader() -> Status {
        Status {
            node_id: 1,
            leader_id: 1,
            last_log_index: 5_000,
            load: Some(api::Load::default()),
            ..Status::default()
        }
    }

    fn names(found: Vec<HealthCondition>) -> Vec<String> {
        found.into_iter().map(|condition| condition.name).collect()
    }

    #[test]
    fn the_leaders_verdict_on_a_member_outranks_the_count_of_entries() {
        for (in_sync, matched_index, is_reported) in
            [(Some(true), 10, false), (Some(false), 4_999, true), (None, 10, false)]
        {
            let member = api::Member { node_id: 2, in_sync, matched_index, ..api::Member::default() };
            let found = names(evaluate(&Status { members: vec![member], ..leader() }, None, None));
            assert_eq!(found == ["CopiesBehind"], is_reported, "{in_sync:?} {matched_index}: {found:?}");
        }
    }

    #[test]
    fn a_failing_target_and_a_failing_job_are_separate_conditions() {
        let scrub = Some(api::ScrubStatus { problem: "denied".to_owned(), ..Default::default() });
        let backups =
            api::GetBackupStatusResponse { target: "/b".to_owned(), scrub: scrub.clone(), ..Default::default() };
        let archive = api::GetArchiveStatusResponse { problem: "denied".to_owned(), scrub, ..Default::default() };
        let found = names(evaluate(&leader(), Some(&backups), Some(&archive)));
        assert_eq!(found, ["ArchiveTargetUnhealthy", "BackupTargetUnhealthy"]);

        let backups = api::GetBackupStatusResponse { last_problem: "full".to_owned(), scrub: None, ..backups };
        let damaged = vec![api::EventRange::default()];
        let archive = api::GetArchiveStatusResponse { scrub: None, damaged, ..archive };
        let found = names(evaluate(&leader(), Some(&backups), Some(&archive)));
        assert_eq!(found, ["ArchiveFails", "ArchiveLosesEvents", "BackupWorkFails"]);
    }

    #[test]
    fn the_manual_names_every_condition_and_the_alerts_use_no_other() {
        let manual = include_str!("../../../../../docs/operations/monitoring.md");
        let (_, section) = manual.split_once("## Conditions").expect("the section");
        let (section, _) = section.split_once("\n## ").expect("another section");
        for kind in ConditionKind::ALL {
            assert!(section.contains(&format!("`{}`", kind.name)), "{}", kind.name);
        }
        for rules in [
            include_str!("../../../../../config/prometheus/cluster.yml"),
            include_str!("../../../../../config/prometheus/backup.yml"),
            include_str!("../../../../../config/prometheus/archive.yml"),
        ] {
            for name in rules.split("counterfoil_condition{name=\"").skip(1).filter_map(|rest| rest.split('"').next()) {
                assert!(ConditionKind::named(name).is_some(), "{name}");
            }
        }
    }
}
