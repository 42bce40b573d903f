//! Computes cluster time from samples of the members' wall clocks. It reads no clock and performs no I/O.
//!
//! A peer reads its wall clock at some moment between a request and the response. The difference between the peer's
//! wall clock and this node's *monotonic* clock therefore lies in an interval as wide as the round trip (Cristian,
//! "Probabilistic clock synchronization", 1989). Cluster time is also kept as a difference from the monotonic clock, so
//! no wall clock is read between two evaluations.
//!
//! As long as only a minority of the voters has a wrong clock, every quorum contains a correct clock. Therefore:
//!
//! 1. If all clocks of a quorum have reached a time, a correct clock has reached it too. The candidates for cluster
//!    time lie between the latest time that a quorum has reached and the earliest time that a quorum has not passed
//!    (Marzullo, "Tolerating failures of continuous-valued sensors", 1990).
//! 2. If a time is within the maximum offset of all clocks of a quorum, it is within that offset of a correct clock.
//!    The quorum is then said to *agree* with that time.

use std::collections::{BTreeMap, BTreeSet};

use crate::types::NodeId;

/// A time or a difference between times, in nanoseconds. No sum of a few 64-bit clock values overflows it.
pub(super) type Nanos = i128;

/// How a node obtained its current cluster time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ClockState {
    /// There is no cluster time, because too few voters have responded.
    #[default]
    Unknown,
    /// A quorum agrees with the time.
    Agreed,
    /// No quorum agrees now. Cluster time is the last agreed time plus the time elapsed since then on this node's
    /// monotonic clock.
    Holdover,
    /// No quorum agrees, and there is no earlier agreed time to continue from. Cluster time is the latest time that the
    /// clocks of a quorum have reached, so it may lag behind the true time but is never ahead of it.
    LowerBound,
}

/// The range of a wall clock's difference from this node's monotonic clock.
#[derive(Debug, Clone, Copy)]
struct Interval {
    earliest: Nanos,
    latest: Nanos,
}

/// One measurement of a member's wall clock.
#[derive(Debug, Clone, Copy)]
struct Sample {
    /// The monotonic time of the request.
    sent: Nanos,
    interval: Interval,
}

/// The measured clocks of one set of voters, and how many of them form a quorum.
#[derive(Debug)]
struct VoterClocks {
    intervals: Vec<Interval>,
    quorum: usize,
}

impl VoterClocks {
    /// Returns the latest time that a quorum has reached, and the earliest time that a quorum has not passed.
    fn range(&self) -> Interval {
        let sorted = |bound: fn(&Interval) -> Nanos| {
            let mut bounds: Vec<Nanos> = self.intervals.iter().map(bound).collect();
            bounds.sort_unstable();
            bounds
        };
        Interval {
            earliest: sorted(|interval| interval.earliest)[self.intervals.len() - self.quorum],
            latest: sorted(|interval| interval.latest)[self.quorum - 1],
        }
    }

    /// Returns whether the clocks of a quorum are all within `offset_max` of `time`. A clock counts only if its whole
    /// measured interval is within that offset.
    fn agree_with(&self, time: Nanos, offset_max: Nanos) -> bool {
        let is_near = |clock: &&Interval| time - clock.earliest <= offset_max && clock.latest - time <= offset_max;
        self.intervals.iter().filter(is_near).count() >= self.quorum
    }
}

const fn majority(count: usize) -> usize {
    count / 2 + 1
}

/// The state from which one node computes cluster time.
#[derive(Debug)]
pub(super) struct Estimator {
    me: NodeId,
    offset_max: Nanos,
    /// The age at which a sample or an evaluation expires.
    age_max: Nanos,
    /// The voters: one set, or two during joint consensus.
    voters: Vec<BTreeSet<NodeId>>,
    samples: BTreeMap<NodeId, Sample>,
    state: ClockState,
    /// Cluster time minus monotonic time, from the last evaluation that had a result.
    base: Option<Nanos>,
    evaluated_at: Nanos,
}

impl Estimator {
    pub fn new(me: NodeId, offset_max: Nanos, age_max: Nanos) -> Self {
        let (voters, samples) = (Vec::new(), BTreeMap::new());
        Self { me, offset_max, age_max, voters, samples, state: ClockState::Unknown, base: None, evaluated_at: 0 }
    }

    pub fn set_voters(&mut self, voters: &[BTreeSet<NodeId>]) {
        if self.voters != voters {
            self.voters = voters.to_vec();
        }
    }

    /// Records that a member's wall clock showed `wall` between the monotonic times `sent` and `received`. The member
    /// may be this node.
    pub fn record(&mut self, node: NodeId, (sent, received): (Nanos, Nanos), wall: Nanos) {
        if self.samples.get(&node).is_none_or(|previous| previous.sent <= sent) {
            let interval = Interval { earliest: wall - received, latest: wall - sent };
            self.samples.insert(node, Sample { sent, interval });
        }
    }

    /// Recomputes cluster time at the monotonic time `now`.
    pub fn evaluate(&mut self, now: Nanos) {
        let age_max = self.age_max;
        self.samples.retain(|_, sample| now - sample.sent <= age_max);
        // If the last evaluation has expired, either the process was paused or the monotonic clock jumped. The last
        // agreed time then cannot be extrapolated (holdover).
        let can_hold_over = matches!(self.state, ClockState::Agreed | ClockState::Holdover) && self.is_current(now);
        self.evaluated_at = now;
        (self.state, self.base) = match self.measure() {
            Some((ClockState::Agreed, base)) => (ClockState::Agreed, Some(base)),
            _ if can_hold_over => (ClockState::Holdover, self.base),
            Some((state, base)) => (state, Some(base)),
            None => (ClockState::Unknown, self.base),
        };
    }

    /// Computes cluster time from the current samples alone, ignoring earlier evaluations. Returns `None` if no quorum
    /// has responded.
    fn measure(&self) -> Option<(ClockState, Nanos)> {
        let sets: Vec<VoterClocks> = self.voters.iter().map(|voters| self.clocks_of(voters)).collect::<Option<_>>()?;
        let enclosing = |one: Interval, other: Interval| Interval {
            earliest: one.earliest.min(other.earliest),
            latest: one.latest.max(other.latest),
        };
        let range = sets.iter().map(VoterClocks::range).reduce(enclosing)?;
        // Prefer this node's own clock, which is measured without a network delay.
        let own = self.interval_of(self.me).map(|own| own.earliest);
        let own = own.filter(|own| (range.earliest..=range.latest).contains(own));
        let is_agreed = |time: &Nanos| sets.iter().all(|set| set.agree_with(*time, self.offset_max));
        Some(match own.into_iter().chain([range.earliest]).find(is_agreed) {
            Some(time) => (ClockState::Agreed, time),
            None => (ClockState::LowerBound, range.earliest),
        })
    }

    /// Returns the clocks of a set of voters, or `None` if no majority of them has responded.
    fn clocks_of(&self, voters: &BTreeSet<NodeId>) -> Option<VoterClocks> {
        let intervals: Vec<Interval> = voters.iter().filter_map(|id| self.interval_of(*id)).collect();
        let quorum = majority(voters.len());
        (intervals.len() >= quorum).then_some(VoterClocks { intervals, quorum })
    }

    fn interval_of(&self, node: NodeId) -> Option<Interval> {
        self.samples.get(&node).map(|sample| sample.interval)
    }

    fn is_current(&self, now: Nanos) -> bool {
        now - self.evaluated_at <= self.age_max
    }

    pub const fn state(&self) -> ClockState {
        self.state
    }

    /// Returns cluster time at the monotonic time `now`, or `None` if it is unknown or the last evaluation has expired.
    pub fn time(&self, now: Nanos) -> Option<Nanos> {
        self.last_known_time(now).filter(|_| self.state != ClockState::Unknown && self.is_current(now))
    }

    /// Like [`Self::time`], but returns `None` only if cluster time has never been known.
    pub fn last_known_time(&self, now: Nanos) -> Option<Nanos> {
        self.base.map(|base| base + now)
    }

    /// Returns the offset of each measured clock from cluster time. A sample gives a range of possible offsets; this is
    /// the one closest to zero. A clock that is ahead has a positive offset.
    pub fn offsets(&self) -> impl Iterator<Item = (NodeId, Nanos)> {
        let base = self.base.filter(|_| self.state != ClockState::Unknown);
        self.samples.iter().filter_map(move |(id, sample)| {
            let (base, interval) = (base?, sample.interval);
            Some((*id, base.max(interval.earliest).min(interval.latest) - base))
        })
    }
}
