//! Recent failures of backup jobs. A client that started a job may poll any node for its outcome, so each node also
//! reports the failures of the others.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::work::Lane;
use counterfoil_proto::raft::v1 as pb;

/// Number of failures that a node keeps.
const FAILURES_MAX: usize = 8;

/// A failed backup job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// The id of the backup being created or checked. Empty if polling the target failed.
    pub backup: String,
    /// A description of the job.
    pub work: String,
    /// The cause of the failure.
    pub reason: String,
    /// The time of the failure, in milliseconds since the Unix epoch.
    pub at_ms: u64,
    /// Whether the failure is unresolved: no later poll has succeeded, or no later job of the same lane on any node.
    pub stands: bool,
}

impl Failure {
    /// Returns a human-readable description.
    #[must_use]
    pub fn text(&self) -> String {
        format!("{}: {}", self.work, self.reason)
    }
}

/// A node's most recent failures, oldest first, each with the lane of its job. A poll of the target has no lane.
#[derive(Debug, Default)]
pub struct Failures(Mutex<VecDeque<(Option<Lane>, Failure)>>);

impl Failures {
    fn lock(&self) -> MutexGuard<'_, VecDeque<(Option<Lane>, Failure)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a failure and returns whether it is new. A failure is not new if it repeats the lane's last, still
    /// unresolved failure, even for a different backup id.
    pub fn note(&self, lane: Option<Lane>, failure: Failure) -> bool {
        let mut all = self.lock();
        let last = all.iter().rfind(|(other, _)| *other == lane);
        let is_new = last.is_none_or(|(_, last)| !last.stands || last.text() != failure.text());
        // Polls of the target repeat constantly and no client waits for them, so skip duplicates.
        if !is_new && failure.backup.is_empty() {
            return false;
        }
        if all.len() == FAILURES_MAX {
            all.pop_front();
        }
        all.push_back((lane, failure));
        is_new
    }

    /// Marks the failures of polls and of this lane as resolved, after a job of the lane succeeded.
    pub fn resolve(&self, lane: Lane) {
        for (_, failure) in self.lock().iter_mut().filter(|(other, _)| *other != Some(lane.other())) {
            failure.stands = false;
        }
    }

    /// Marks the failures of polls as resolved, after a poll succeeded.
    pub fn resolve_polls(&self) {
        for (_, failure) in self.lock().iter_mut().filter(|(lane, _)| lane.is_none()) {
            failure.stands = false;
        }
    }

    /// Marks the lane's failures before `success_ms` as resolved, because some node's job succeeded then.
    pub fn resolve_before(&self, lane: Lane, success_ms: u64) {
        for (_, failure) in self.lock().iter_mut().filter(|(other, _)| *other == Some(lane)) {
            failure.stands &= failure.at_ms >= success_ms;
        }
    }

    /// Returns the last unresolved failure.
    pub fn unresolved(&self) -> Option<Failure> {
        self.all().into_iter().rfind(|failure| failure.stands)
    }

    /// Returns all recorded failures.
    pub fn all(&self) -> Vec<Failure> {
        self.lock().iter().map(|(_, failure)| failure.clone()).collect()
    }

    /// Returns all recorded failures as protobuf messages for another node.
    pub(crate) fn to_wire(&self) -> Vec<pb::BackupFailure> {
        let one = |Failure { backup, work, reason, at_ms, stands }| pb::BackupFailure {
            backup_id: backup,
            work,
            reason,
            at_ms,
            stands,
        };
        self.all().into_iter().map(one).collect()
    }
}

pub(super) fn from_wire(failure: pb::BackupFailure) -> Failure {
    let pb::BackupFailure { backup_id: backup, work, reason, at_ms, stands } = failure;
    Failure { backup, work, reason, at_ms, stands }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failure(backup: &str, reason: &str) -> Failure {
        let (backup, reason) = (backup.to_owned(), reason.to_owned());
        Failure { backup, work: "full backup".to_owned(), reason, at_ms: 1, stands: true }
    }

    #[test]
    fn a_poll_resolves_only_polls_and_a_success_only_earlier_jobs_of_its_lane() {
        let failures = Failures::default();
        failures.note(Some(Lane::Long), failure("a", "full"));
        failures.note(None, failure("", "away"));
        failures.resolve_polls();
        failures.resolve_before(Lane::Incremental, 2);
        failures.resolve_before(Lane::Long, 1);
        assert_eq!(failures.unresolved().map(|failure| failure.backup), Some("a".to_owned()));
        failures.resolve_before(Lane::Long, 2);
        assert_eq!(failures.unresolved(), None);
    }

    #[test]
    fn failures_are_kept_per_backup_and_logged_once() {
        let failures = Failures::default();
        assert!(failures.note(Some(Lane::Long), failure("a", "full")));
        assert!(!failures.note(Some(Lane::Long), failure("b", "full")), "a repeated failure is not new");
        assert_eq!(failures.all().len(), 2, "a client may be waiting for either backup");
        assert!(failures.note(None, failure("", "away")));
        assert!(!failures.note(None, failure("", "away")));
        assert_eq!(failures.all().len(), 3);
        assert_eq!(failures.unresolved().map(|failure| failure.reason), Some("away".to_owned()));
        failures.resolve(Lane::Incremental);
        assert_eq!(failures.unresolved().map(|failure| failure.backup), Some("b".to_owned()), "another lane");
        failures.resolve(Lane::Long);
        assert_eq!((failures.unresolved(), failures.all().len()), (None, 3));
        assert!(failures.note(Some(Lane::Long), failure("c", "away")), "a job succeeded in between");
        for number in 0..20 {
            failures.note(Some(Lane::Long), failure(&number.to_string(), "x"));
        }
        assert_eq!(failures.all().len(), FAILURES_MAX);
    }
}
