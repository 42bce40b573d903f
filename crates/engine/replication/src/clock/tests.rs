//! Examples and properties of the estimator.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::Clock;
use super::estimator::{ClockState, Estimator, Nanos};
use crate::{NodeId, Principals, ReplicationConfig};
use counterfoil_machine::Instant;

const MS: Nanos = 1_000_000;
const SECOND: Nanos = 1_000 * MS;
const HOUR: Nanos = 3_600 * SECOND;
const YEAR: Nanos = 365 * 24 * HOUR;
const OFFSET_MAX: Nanos = 500 * MS;
const AGE_MAX: Nanos = 3 * SECOND;

/// Node 1's estimator, with a monotonic clock and the true time.
struct Fixture {
    estimator: Estimator,
    now: Nanos,
    /// The true time at monotonic time zero.
    epoch: Nanos,
}

impl Fixture {
    fn new(voters: &[&[NodeId]]) -> Self {
        let mut estimator = Estimator::new(1, OFFSET_MAX, AGE_MAX);
        let voters: Vec<BTreeSet<NodeId>> = voters.iter().map(|set| set.iter().copied().collect()).collect();
        estimator.set_voters(&voters);
        Self { estimator, now: 0, epoch: 56 * YEAR }
    }

    /// Samples a clock that is wrong by `error`. The request is delayed by `there`, and the response by `back`.
    fn sample(&mut self, node: NodeId, error: Nanos, (there, back): (Nanos, Nanos)) {
        let wall = self.epoch + self.now - back + error;
        self.estimator.record(node, (self.now - back - there, self.now), wall);
    }

    /// Lets a second pass, and samples clocks with these errors without delay. Returns [`Self::evaluate`].
    fn step(&mut self, errors: &[(NodeId, Nanos)]) -> (ClockState, Option<Nanos>) {
        self.now += SECOND;
        errors.iter().for_each(|(node, error)| self.sample(*node, *error, (0, 0)));
        self.evaluate()
    }

    /// Returns the state and the error of cluster time.
    fn evaluate(&mut self) -> (ClockState, Option<Nanos>) {
        self.estimator.evaluate(self.now);
        (self.estimator.state(), self.estimator.time(self.now).map(|time| time - self.epoch - self.now))
    }
}

const CORRECT: (ClockState, Option<Nanos>) = (ClockState::Agreed, Some(0));
const HELD_OVER: (ClockState, Option<Nanos>) = (ClockState::Holdover, Some(0));
const UNKNOWN: (ClockState, Option<Nanos>) = (ClockState::Unknown, None);

#[test]
fn one_wrong_clock_of_three_is_outvoted_and_reported() {
    for error in [SECOND, HOUR, YEAR, -SECOND, -HOUR, -YEAR] {
        for wrong in 1..=3 {
            let mut fixture = Fixture::new(&[&[1, 2, 3]]);
            let errors = [1, 2, 3].map(|node| (node, if node == wrong { error } else { 0 }));
            assert_eq!(fixture.step(&errors), CORRECT);
            assert_eq!(fixture.estimator.offsets().collect::<Vec<_>>(), errors);
        }
    }
}

#[test]
fn time_follows_a_quorum_that_is_set() {
    let mut fixture = Fixture::new(&[&[1, 2, 3]]);
    assert_eq!(fixture.step(&[(1, 0), (2, 0), (3, 0)]), CORRECT);
    assert_eq!(fixture.step(&[(2, HOUR)]), CORRECT);
    assert_eq!(fixture.step(&[(3, HOUR)]), (ClockState::Agreed, Some(HOUR)));
}

#[test]
fn a_single_voter_uses_its_own_clock_and_learners_do_not_count() {
    assert_eq!(Fixture::new(&[&[1]]).step(&[(1, YEAR), (2, 0), (3, 0)]), (ClockState::Agreed, Some(YEAR)));
    assert_eq!(Fixture::new(&[&[2]]).step(&[(1, YEAR), (2, 0), (3, YEAR)]), CORRECT, "node 1 is a learner");
    assert_eq!(Fixture::new(&[]).step(&[(1, 0)]), UNKNOWN, "node 1 has not joined a cluster");
}

#[test]
fn the_last_agreed_time_is_held_over_while_no_quorum_agrees() {
    let mut fixture = Fixture::new(&[&[1, 2, 3]]);
    assert_eq!(fixture.step(&[(1, 0), (2, 0)]), CORRECT);
    for errors in [&[(1, YEAR), (2, 0)][..], &[(1, 0), (2, -YEAR)], &[(1, YEAR), (2, HOUR), (3, 0)]] {
        assert_eq!(fixture.step(errors), HELD_OVER);
    }
    for _ in 0..10 {
        assert_eq!(fixture.step(&[(1, YEAR)]), HELD_OVER, "node 1 is partitioned");
    }
    assert_eq!(fixture.step(&[(2, 0), (3, 0)]), CORRECT);
}

#[test]
fn before_the_first_agreement_time_is_never_early() {
    let first = |errors: &[(NodeId, Nanos)]| Fixture::new(&[&[1, 2, 3]]).step(errors);
    assert_eq!(first(&[(1, YEAR)]), UNKNOWN);
    assert_eq!(first(&[(1, YEAR), (2, 0)]), (ClockState::LowerBound, Some(0)));
    assert_eq!(first(&[(1, 0), (2, -HOUR)]), (ClockState::LowerBound, Some(-HOUR)));
    assert_eq!(first(&[(1, HOUR), (2, 0), (3, -HOUR)]), (ClockState::LowerBound, Some(0)), "the median");
}

#[test]
fn a_slow_sample_does_not_confirm_a_wrong_clock() {
    let mut fixture = Fixture::new(&[&[1, 2, 3]]);
    assert_eq!(fixture.step(&[(1, 0), (2, 0)]), CORRECT);
    fixture.now += 2 * SECOND;
    fixture.sample(1, SECOND, (0, 0));
    fixture.sample(2, 0, (SECOND, 0));
    assert_eq!(fixture.evaluate(), HELD_OVER);
}

#[test]
fn joint_consensus_requires_both_majorities() {
    let mut fixture = Fixture::new(&[&[1, 2, 3], &[3, 4, 5]]);
    assert_eq!(fixture.step(&[(1, YEAR), (2, YEAR), (3, 0)]), UNKNOWN);
    assert_eq!(fixture.step(&[(4, 0)]), (ClockState::LowerBound, Some(0)));
    assert_eq!(fixture.step(&[(2, 0)]), CORRECT);
}

#[test]
fn a_suspended_machine_is_late_until_its_peers_respond() {
    let mut fixture = Fixture::new(&[&[1, 2, 3]]);
    assert_eq!(fixture.step(&[(1, 0), (2, 0), (3, 0)]), CORRECT);
    // An hour passes while the monotonic clock is stopped.
    fixture.epoch += HOUR;
    assert_eq!(fixture.step(&[(1, 0)]), (ClockState::Agreed, Some(-HOUR)));
    assert_eq!(fixture.step(&[(2, 0)]), CORRECT);
}

#[test]
fn a_jump_of_the_monotonic_clock_is_not_held_over() {
    let mut fixture = Fixture::new(&[&[1, 2, 3]]);
    assert_eq!(fixture.step(&[(1, 0), (2, 0), (3, 0)]), CORRECT);
    (fixture.now, fixture.epoch) = (fixture.now + YEAR, fixture.epoch - YEAR);
    assert_eq!(fixture.estimator.time(fixture.now), None);
    assert_eq!(fixture.step(&[(1, YEAR)]), UNKNOWN);
    assert_eq!(fixture.step(&[(2, 0)]), (ClockState::LowerBound, Some(0)));
    assert_eq!(fixture.step(&[(3, 0)]), CORRECT);
}

/// Generates a clock error of any magnitude, including those near the maximum offset.
fn clock_error() -> impl Strategy<Value = Nanos> {
    prop_oneof![-2 * SECOND..2 * SECOND, -HOUR..HOUR, -50 * YEAR..500 * YEAR]
}

proptest! {
    /// Cluster time stays within the bound, although a minority of the clocks jumps arbitrarily, clock samples are lost
    /// or delayed, and the time is re-estimated at irregular intervals.
    #[test]
    fn a_wrong_minority_never_moves_time_beyond_the_bound(
        voters in 1_u64..=7,
        first_wrong in 0_u64..7,
        steps in prop::collection::vec((0_u64..7, clock_error(), 0..SECOND, 0..SECOND, 0..4 * SECOND), 1..60),
    ) {
        let mut fixture = Fixture::new(&[&Vec::from_iter(1..=voters)]);
        for (node, error, there, back, pause) in steps {
            let is_wrong = (node + first_wrong) % voters < (voters - 1) / 2;
            // Squaring makes short delays more frequent.
            let short = |delay: Nanos| delay * delay / SECOND;
            fixture.now += short(pause) / 4;
            fixture.sample(node % voters + 1, if is_wrong { error } else { 0 }, (short(there), short(back)));
            match fixture.evaluate() {
                (ClockState::Unknown, error) => prop_assert_eq!(error, None),
                (ClockState::LowerBound, error) => prop_assert!(error.is_some_and(|error| error <= 0)),
                (_, error) => prop_assert!(error.is_some_and(|error| error.abs() <= OFFSET_MAX)),
            }
        }
    }

    /// Correct clocks differ by up to 100 ms here, and a round trip takes up to 300 ms.
    #[test]
    fn a_correct_majority_always_agrees(
        clocks in prop::collection::vec((clock_error(), -50 * MS..50 * MS, 0..150 * MS, 0..150 * MS), 1..=7),
        first_wrong in 0_u64..7,
    ) {
        let voters = clocks.len() as u64;
        let mut fixture = Fixture::new(&[&Vec::from_iter(1..=voters)]);
        for (node, (large, small, there, back)) in (1..).zip(clocks) {
            let is_wrong = (node + first_wrong) % voters < (voters - 1) / 2;
            fixture.sample(node, if is_wrong { large } else { small }, (there, back));
        }
        prop_assert_eq!(fixture.evaluate().0, ClockState::Agreed);
    }
}

#[test]
fn credentials_expire_by_the_time_of_the_majority() {
    let (clock, principals) = (Clock::new(1, &ReplicationConfig::default()), Principals::default());
    principals.set_clock(&clock);
    clock.tick(&[BTreeSet::from([1, 2, 3])]);
    assert_eq!(clock.now(), None);
    // Both peers show 1971, so this machine's clock is the outlier.
    [2, 3].into_iter().for_each(|peer| clock.record(peer, Instant::now(), YEAR as u64));
    assert!((YEAR - HOUR..YEAR + HOUR).contains(&Nanos::from(principals.now().0)));
}
