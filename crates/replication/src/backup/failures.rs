//! What failed of the work with backups. Whoever asked for it may ask any node, so that each tells of the others, too.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use counterfoil_proto::raft::v1 as pb;

/// How many a node remembers.
const FAILURES_MAX: usize = 8;

/// Work that failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// The backup that was to be made or checked; empty when the target was looked at.
    pub backup: String,
    /// What was to be done.
    pub work: String,
    /// Why it was not.
    pub reason: String,
    /// When, in milliseconds since the Unix epoch.
    pub at_ms: u64,
    /// Nothing has succeeded since.
    pub stands: bool,
}

impl Failure {
    /// For people.
    #[must_use]
    pub fn text(&self) -> String {
        format!("{}: {}", self.work, self.reason)
    }
}

/// The last ones of a node, oldest first.
#[derive(Debug, Default)]
pub struct Failures(Mutex<VecDeque<Failure>>);

impl Failures {
    fn lock(&self) -> MutexGuard<'_, VecDeque<Failure>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes one. Returns whether it is news: the same again for another backup is none.
    pub fn note(&self, failure: Failure) -> bool {
        let mut all = self.lock();
        let is_news = all.back().is_none_or(|last| !last.stands || last.text() != failure.text());
        // Looks come again and again, and nobody waits for one.
        if !is_news && failure.backup.is_empty() {
            return false;
        }
        if all.len() == FAILURES_MAX {
            all.pop_front();
        }
        all.push_back(failure);
        is_news
    }

    /// Something succeeded.
    pub fn settle(&self) {
        self.lock().iter_mut().for_each(|failure| failure.stands = false);
    }

    /// The last one, unless something has succeeded since.
    pub fn standing(&self) -> Option<Failure> {
        self.lock().back().filter(|failure| failure.stands).cloned()
    }

    /// All of them.
    pub fn all(&self) -> Vec<Failure> {
        self.lock().iter().cloned().collect()
    }

    /// The same to be told to another node.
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
    fn each_is_kept_for_who_waits_and_told_once() {
        let failures = Failures::default();
        assert!(failures.note(failure("a", "full")));
        assert!(!failures.note(failure("b", "full")), "the same again");
        assert_eq!(failures.all().len(), 2, "somebody may wait for either");
        assert!(failures.note(failure("", "away")));
        assert!(!failures.note(failure("", "away")));
        assert_eq!(failures.all().len(), 3);
        assert_eq!(failures.standing().map(|failure| failure.reason), Some("away".to_owned()));
        failures.settle();
        assert_eq!((failures.standing(), failures.all().len()), (None, 3));
        assert!(failures.note(failure("c", "away")), "it had worked in between");
        for number in 0..20 {
            failures.note(failure(&number.to_string(), "x"));
        }
        assert_eq!(failures.all().len(), FAILURES_MAX);
    }
}
