//! Wrong wall clocks, and the checks that the ledger's time stays close to the true time and that no id expires early.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use counterfoil_client::api;
use counterfoil_replication::{ClockState, ReplicationConfig};
use counterfoil_rng::Rng;

use crate::host::Host;
use crate::lockstep;
use crate::workload::KEY_WINDOW_SECONDS;

const HOUR_MS: u64 = 3_600_000;
const YEAR_MS: u64 = 365 * 24 * HOUR_MS;
/// The choices for the largest error of a wrong clock, in milliseconds.
const ERROR_MS_MAX: [u64; 5] = [2_000, 60_000, 2 * HOUR_MS, YEAR_MS, 50 * YEAR_MS];
/// The choices for a forward jump of all clocks, in milliseconds. Each exceeds the key window and the backups' age.
const SHARED_JUMP_MS: [u64; 2] = [48 * HOUR_MS, YEAR_MS];
/// How long a corrected clock still counts as wrong, in milliseconds. Peers keep its samples for up to 3 s.
const SAMPLE_LIFETIME_MS: u64 = 4_000;
/// Allows for the true time advancing only once per step of the simulation.
const STEP_TOLERANCE: Duration = Duration::from_millis(10);

/// The clock faults of a run, and the observations that the final check requires.
#[derive(Debug, Default)]
pub struct Clocks {
    /// How many clocks may be wrong at once.
    wrong_max: usize,
    /// The hosts whose clocks are wrong, by index, each with the time of its correction.
    wrong: BTreeMap<usize, u64>,
    /// The true time by which the events up to each sequence had been applied.
    applied: BTreeMap<u64, Duration>,
    /// The terms whose leader had only a lower bound for the time. That bound may lag arbitrarily far behind the true
    /// time.
    late_terms: BTreeSet<u64>,
    /// The error that all clocks share, in milliseconds.
    shared_error_ms: i64,
    /// Each shared error so far, with the true time of its start.
    shared_errors: Vec<(Duration, Duration)>,
}

impl Clocks {
    /// Creates the state for a cluster that never has fewer than `voters_min` voters.
    pub fn new(voters_min: usize) -> Self {
        Self { wrong_max: (voters_min - 1) / 2, ..Self::default() }
    }

    /// Moves all clocks forward together, or back to the true time, as a faulty time server would.
    pub fn jump_together(&mut self, hosts: &[Host], entropy: &mut Rng) {
        let is_correction = self.shared_error_ms > 0 && entropy.chance(25);
        let by_ms = if is_correction { -self.shared_error_ms } else { *entropy.pick(&SHARED_JUMP_MS) as i64 };
        tracing::info!(by_ms, "all clocks moved");
        hosts.iter().for_each(|host| host.shift_clock(by_ms));
        self.shared_error_ms += by_ms;
        self.shared_errors.push((lockstep::true_time(), Duration::from_millis(self.shared_error_ms as u64)));
    }

    /// Makes a clock wrong until `until_ms` or permanently. If no further clock may be wrong, a clock that is already
    /// wrong jumps again instead of the victim's clock.
    pub fn jump(&mut self, hosts: &[Host], victim: usize, until_ms: u64, entropy: &mut Rng) {
        let is_allowed = self.wrong.contains_key(&victim) || self.wrong.len() < self.wrong_max;
        let victim = self.wrong.keys().next().copied().filter(|_| !is_allowed).unwrap_or(victim);
        let far = *entropy.pick(&ERROR_MS_MAX);
        let error_ms = entropy.below(2 * far) as i64 - far as i64;
        tracing::info!(node = hosts[victim].id, error_ms, "clock set");
        hosts[victim].set_clock(self.shared_error_ms + error_ms);
        self.wrong.insert(victim, if entropy.chance(25) { u64::MAX } else { until_ms });
    }

    /// Corrects each wrong clock whose fault has ended. Also records when events are first applied, and the terms whose
    /// leader has only a lower bound of the time. Call it after every step.
    pub fn poll(&mut self, hosts: &[Host]) {
        let now_ms = lockstep::elapsed_ms();
        self.wrong.retain(|at, until_ms| {
            if *until_ms <= now_ms {
                hosts[*at].set_clock(self.shared_error_ms);
            }
            now_ms < until_ms.saturating_add(SAMPLE_LIFETIME_MS)
        });
        for host in hosts {
            let Some(replica) = host.replica() else { continue };
            let sequence = replica.published().borrow().sequence.0;
            if self.applied.last_key_value().is_none_or(|(last, _)| *last < sequence) {
                self.applied.insert(sequence, lockstep::true_time());
            }
            if replica.clock().state() == ClockState::LowerBound {
                let leadership = replica.leadership().borrow().clone();
                if leadership.leader.is_some_and(|(id, _)| id == host.id) {
                    self.late_terms.insert(leadership.term.0);
                }
            }
        }
    }

    /// Returns the true time at which an event was first applied.
    fn applied_at(&self, sequence: u64) -> Duration {
        self.applied.range(sequence..).next().map_or_else(lockstep::true_time, |(_, at)| *at)
    }

    /// Checks that the key window has really elapsed since the last event whose command id has expired.
    pub fn check_key_horizon(&self, horizon: u64) -> Option<String> {
        let age = lockstep::true_time() - self.applied_at(horizon);
        let is_early = horizon > 0 && age + STEP_TOLERANCE < Duration::from_secs(KEY_WINDOW_SECONDS.into());
        is_early.then(|| format!("the command id of event {horizon} expired after only {age:?}"))
    }

    /// Checks that every record was stamped between the creation of its command and its first application, within the
    /// maximum clock offset. `created` has the true time of each command's creation. Returns the first violation.
    pub fn check(&self, records: &[api::Record], created: &BTreeMap<Vec<u8>, Duration>) -> Option<String> {
        let bound = ReplicationConfig::default().clock_offset_max + STEP_TOLERANCE;
        records.iter().find_map(|record| {
            let api::Position { term, sequence, .. } = record.position.unwrap_or_default();
            let time = Duration::from_nanos(record.time);
            let applied = self.applied_at(sequence);
            // The ledger's time follows an error that all clocks share, and never moves back.
            let shared_errors = self.shared_errors.iter().filter(|(since, _)| *since <= applied);
            if time > applied + bound + shared_errors.map(|(_, error)| *error).max().unwrap_or_default() {
                return Some(format!("event {sequence} is stamped at least {:?} in the future", time - applied));
            }
            let created = *created.get(&record.command_id[..]).filter(|_| !self.late_terms.contains(&term))?;
            (time + bound < created)
                .then(|| format!("event {sequence} is stamped at least {:?} in the past", created - time))
        })
    }
}
