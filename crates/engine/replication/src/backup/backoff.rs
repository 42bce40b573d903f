//! Exponential backoff for scheduled jobs that stay due. Each attempt at a full backup may leave a copy of the whole
//! ledger in the target.

use std::collections::BTreeMap;
use std::time::Duration;

use super::work::{Lane, Work};
use counterfoil_machine::Instant;
use counterfoil_store::backup::Kind;

/// How long the leader waits for the result of a job before it assigns the job again.
const DELAY_MIN: Duration = Duration::from_secs(60);

/// The longest delay between two attempts at an incremental backup, which is small.
const INCREMENTAL_DELAY_MAX: Duration = Duration::from_secs(10 * 60);

/// The longest delay between two attempts at any other job.
const LONG_DELAY_MAX: Duration = Duration::from_secs(60 * 60);

/// The last assignment of one kind of job.
#[derive(Debug)]
struct Attempt {
    work: Work,
    backup: String,
    at: Instant,
    /// The time of the work's last success before this attempt.
    success_ms: Option<u64>,
    delay: Duration,
}

/// The leader's last attempt at each kind of backup, and at a test restore (`None`).
#[derive(Debug, Default)]
pub(super) struct Backoff(BTreeMap<Option<Kind>, Attempt>);

fn kind_of(work: &Work) -> Option<Kind> {
    match work {
        Work::BackUp(kind) => Some(*kind),
        Work::Check(..) => None,
    }
}

impl Backoff {
    /// Returns whether work that is due may be assigned. `success_ms` is the time of its last success. It is compared
    /// now, so a backup that passed verification and was then lost counts as a failure.
    pub fn allows(&self, work: &Work, success_ms: Option<u64>, now: Instant) -> bool {
        let Some(last) = self.0.get(&kind_of(work)) else { return true };
        let waited = now.saturating_duration_since(last.at);
        if success_ms > last.success_ms { last.work != *work || waited >= DELAY_MIN } else { waited >= last.delay }
    }

    /// Records that a node has accepted the work, for the backup with this id.
    pub fn record(&mut self, work: Work, backup: String, success_ms: Option<u64>, now: Instant) {
        let kind = kind_of(&work);
        let delay_max = match work.lane() {
            Lane::Incremental => INCREMENTAL_DELAY_MAX,
            Lane::Long => LONG_DELAY_MAX,
        };
        let delay = match self.0.get(&kind).filter(|last| success_ms <= last.success_ms) {
            None => DELAY_MIN,
            // The node is still writing the same backup.
            Some(last) if kind.is_some() && last.backup == backup => last.delay,
            Some(last) => (last.delay * 2).min(delay_max),
        };
        self.0.insert(kind, Attempt { work, backup, at: now, success_ms, delay });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the minutes at which a backup that is always due is assigned.
    fn assignments(kind: Kind, minutes: u64, id: fn(u64) -> u64, success_ms: fn(u64) -> Option<u64>) -> Vec<u64> {
        let start = Instant::now();
        let mut backoff = Backoff::default();
        let mut assigned = Vec::new();
        for minute in 0..minutes {
            let now = start + Duration::from_secs(minute * 60);
            if backoff.allows(&Work::BackUp(kind), success_ms(minute), now) {
                backoff.record(Work::BackUp(kind), id(minute).to_string(), success_ms(minute), now);
                assigned.push(minute);
            }
        }
        assigned
    }

    #[test]
    fn the_delay_doubles_up_to_a_limit_while_backups_fail() {
        assert_eq!(assignments(Kind::Full, 200, |minute| minute, |_| Some(5)), [0, 1, 3, 7, 15, 31, 63, 123, 183]);
        assert_eq!(assignments(Kind::Incremental, 40, |minute| minute, |_| None), [0, 1, 3, 7, 15, 25, 35]);
    }

    #[test]
    fn a_success_on_any_node_ends_the_backoff() {
        let found = assignments(Kind::Full, 14, |minute| minute, |minute| (minute >= 9).then_some(1));
        assert_eq!(found, [0, 1, 3, 7, 9, 10, 12]);
    }

    #[test]
    fn a_backup_that_is_still_running_has_not_failed() {
        assert_eq!(assignments(Kind::Full, 5, |_| 0, |_| None), [0, 1, 2, 3, 4]);
    }
}
