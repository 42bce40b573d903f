//! Counters for calls and command results.
//!
//! These are on the hot path of every command, so counting is one atomic addition to a preallocated slot, with no lock,
//! lookup or allocation. A batch needs one addition per run of commands with the same kind and result. Nothing is
//! computed until the counters are read ([`RequestCounters::calls`] and the other accessors).

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tonic::Code;

use crate::methods::{Kind, RPCS};
use counterfoil_core::Rejection;
use counterfoil_core::command::Body;
use counterfoil_core::types::PrincipalId;
use counterfoil_machine::Instant;

/// The upper bounds of the histogram buckets, in microseconds. A final bucket holds longer durations.
pub const BOUNDS_US: [u64; 16] = [
    100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, 1_000_000, 2_000_000,
    5_000_000, 10_000_000,
];

/// The stages of a command on the leader, in order. The monitoring manual describes them.
const STAGES: [&str; 4] = ["queue", "replicate", "apply", "respond"];

/// The RPC path of sessions.
pub const SESSION: &str = "/counterfoil.v1.CommandService/Session";

/// Principals with an id below this have their own command counter. All others share one.
const PRINCIPALS_MAX: usize = 1_000;

/// The number of gRPC status codes, which start at 0.
const CODES: usize = 17;

/// Result indexes within the counters of one command kind. A rejection's index is its number, which is never 0.
const ACCEPTED: usize = 0;
const DUPLICATE: usize = u8::MAX as usize + 1;
const RESULTS: usize = DUPLICATE + 1;

/// One more than the largest command tag.
const KINDS: usize = {
    let (mut index, mut largest) = (0, 0);
    while index < Body::VARIANTS.len() {
        if Body::VARIANTS[index].0 > largest {
            largest = Body::VARIANTS[index].0;
        }
        index += 1;
    }
    largest as usize + 1
};

#[derive(Debug, Default)]
struct Count(AtomicU64);

impl Count {
    fn add(&self, more: u64) {
        self.0.fetch_add(more, Ordering::Relaxed);
    }

    fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

fn counts(length: usize) -> Box<[Count]> {
    std::iter::repeat_with(Count::default).take(length).collect()
}

/// A latency histogram.
#[derive(Debug, Default)]
struct Histogram {
    buckets: [Count; BOUNDS_US.len() + 1],
    sum_us: Count,
}

impl Histogram {
    /// Records `times` observations of the same duration.
    fn add(&self, took: Duration, times: u64) {
        let us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        self.buckets[BOUNDS_US.partition_point(|bound| *bound < us)].add(times);
        self.sum_us.add(us.saturating_mul(times));
    }

    fn read(&self) -> HistogramSnapshot {
        HistogramSnapshot {
            buckets: self.buckets.each_ref().map(Count::get),
            sum: Duration::from_micros(self.sum_us.get()),
        }
    }
}

/// A snapshot of a latency histogram.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct HistogramSnapshot {
    /// One count for each of [`BOUNDS_US`], and one for longer durations.
    pub buckets: [u64; BOUNDS_US.len() + 1],
    /// The sum of all durations.
    pub sum: Duration,
}

impl HistogramSnapshot {
    /// Returns the number of observations.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.buckets.iter().sum()
    }
}

#[derive(Debug)]
struct Method {
    codes: [Count; CODES],
    times: Histogram,
    /// The numbers of streams opened and closed.
    opened: Count,
    closed: Count,
}

#[derive(Debug)]
struct Counts {
    /// In the order of [`RPCS`].
    methods: Box<[Method]>,
    /// The result counters for each command kind.
    commands: Box<[Count]>,
    principals: Box<[Count]>,
    waits: Histogram,
    stages: [Histogram; STAGES.len()],
}

/// The request counters of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct RequestCounters(Arc<Counts>);

impl Default for RequestCounters {
    fn default() -> Self {
        let method = || Method {
            codes: Default::default(),
            times: Histogram::default(),
            opened: Count::default(),
            closed: Count::default(),
        };
        Self(Arc::new(Counts {
            methods: RPCS.iter().map(|_| method()).collect(),
            commands: counts(KINDS * RESULTS),
            principals: counts(PRINCIPALS_MAX + 1),
            waits: Histogram::default(),
            stages: Default::default(),
        }))
    }
}

/// A guard that counts a call when dropped. A call that is dropped without a status counts as cancelled.
#[derive(Debug)]
pub struct CallGuard {
    request_counters: RequestCounters,
    method: usize,
    began: Instant,
    code: Code,
    is_timed: bool,
}

impl CallGuard {
    /// Counts the call with this status code.
    pub fn end(mut self, code: Code) {
        self.code = code;
    }

    /// Excludes the call from the latency histogram.
    pub fn skip_latency(&mut self) {
        self.is_timed = false;
    }
}

impl Drop for CallGuard {
    fn drop(&mut self) {
        let method = &self.request_counters.0.methods[self.method];
        method.codes[self.code as usize % CODES].add(1);
        if self.is_timed {
            method.times.add(self.began.elapsed(), 1);
        }
    }
}

/// A guard that counts a stream as open until it is dropped.
#[derive(Debug)]
pub struct StreamGuard {
    request_counters: RequestCounters,
    method: usize,
}

impl Drop for StreamGuard {
    fn drop(&mut self) {
        self.request_counters.0.methods[self.method].closed.add(1);
    }
}

/// The result of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommandOutcome {
    /// The command was applied.
    Accepted,
    /// The ledger rejected the command.
    Rejected(Rejection),
    /// The command was a retry and received its original result.
    Duplicate,
}

/// Counts the commands of one response, with one addition for each run of the same kind and result.
#[derive(Debug)]
pub struct Run<'a> {
    request_counters: &'a RequestCounters,
    index: usize,
    length: u64,
}

impl Run<'_> {
    /// Counts one command whose kind has the tag `kind`.
    pub fn add(&mut self, kind: u8, result: CommandOutcome) {
        let result = match result {
            CommandOutcome::Accepted => ACCEPTED,
            CommandOutcome::Rejected(rejection) => usize::from(rejection.number()),
            CommandOutcome::Duplicate => DUPLICATE,
        };
        let index = usize::from(kind) * RESULTS + result;
        if index != self.index {
            self.flush();
            self.index = index;
        }
        self.length += 1;
    }

    fn flush(&mut self) {
        if self.length > 0 {
            self.request_counters.0.commands[self.index].add(self.length);
            self.length = 0;
        }
    }
}

impl Drop for Run<'_> {
    fn drop(&mut self) {
        self.flush();
    }
}

impl RequestCounters {
    /// Starts counting a call of the method at this index of [`RPCS`]. For a stream, only the attempt to open it is
    /// counted.
    #[must_use]
    pub fn call(&self, method: usize) -> CallGuard {
        let is_timed = RPCS[method].2 == Kind::Call;
        CallGuard { request_counters: self.clone(), method, began: Instant::now(), code: Code::Cancelled, is_timed }
    }

    /// Counts a stream of this method as open.
    #[must_use]
    pub fn stream(&self, method: usize) -> StreamGuard {
        self.0.methods[method].opened.add(1);
        StreamGuard { request_counters: self.clone(), method }
    }

    /// Starts counting the commands of one response to principal `by`.
    #[must_use]
    pub fn run(&self, by: PrincipalId, commands: usize) -> Run<'_> {
        if by != PrincipalId(0) {
            self.0.principals[(by.0 as usize).min(PRINCIPALS_MAX)].add(commands as u64);
        }
        Run { request_counters: self, index: 0, length: 0 }
    }

    /// Records the latency of `commands` commands. `times` has their arrival time, followed by the end of each stage.
    pub fn waited(&self, times: [Instant; STAGES.len() + 1], commands: usize) {
        self.0.waits.add(times[STAGES.len()] - times[0], commands as u64);
        for (histogram, stage) in self.0.stages.iter().zip(times.windows(2)) {
            histogram.add(stage[1] - stage[0], commands as u64);
        }
    }

    /// Returns the non-zero call counts by method and status code.
    pub fn codes(&self) -> impl Iterator<Item = (&'static str, Code, u64)> {
        let methods = RPCS.iter().zip(&self.0.methods);
        methods.flat_map(|((path, ..), method)| {
            let codes = (0..).map(Code::from_i32).zip(method.codes.iter().map(Count::get));
            codes.filter(|(_, count)| *count > 0).map(|(code, count)| (*path, code, count))
        })
    }

    /// Returns the latency histogram of each unary method that has admitted a call.
    pub fn calls(&self) -> impl Iterator<Item = (&'static str, HistogramSnapshot)> {
        let methods = RPCS.iter().zip(&self.0.methods);
        methods.map(|((path, ..), method)| (*path, method.times.read())).filter(|(_, times)| times.count() > 0)
    }

    /// Returns the number of open streams for each method that has ever had one.
    pub fn streams(&self) -> impl Iterator<Item = (&'static str, u64)> {
        let methods = RPCS.iter().zip(&self.0.methods).filter(|(_, method)| method.opened.get() > 0);
        // Read `closed` first, so that it never exceeds `opened`.
        methods.map(|((path, ..), method)| {
            let closed = method.closed.get();
            (*path, method.opened.get().saturating_sub(closed))
        })
    }

    /// Returns the non-zero command counts by kind name and result.
    pub fn commands(&self) -> impl Iterator<Item = (&'static str, CommandOutcome, u64)> {
        Body::VARIANTS.iter().flat_map(|(tag, name)| {
            let counts = &self.0.commands[usize::from(*tag) * RESULTS..][..RESULTS];
            let results = counts.iter().enumerate().filter(|(_, count)| count.get() > 0);
            results.filter_map(|(index, count)| {
                let result = match index {
                    ACCEPTED => CommandOutcome::Accepted,
                    DUPLICATE => CommandOutcome::Duplicate,
                    number => CommandOutcome::Rejected(Rejection::from_number(u8::try_from(number).ok()?)?),
                };
                Some((*name, result, count.get()))
            })
        })
    }

    /// Returns the non-zero command counts by principal. `None` represents all principals without their own counter.
    pub fn principals(&self) -> impl Iterator<Item = (Option<PrincipalId>, u64)> {
        let counts = (0..).zip(self.0.principals.iter().map(Count::get));
        let of = |number: u32| (number < PRINCIPALS_MAX as u32).then_some(PrincipalId(number));
        counts.filter(|(_, count)| *count > 0).map(move |(number, count)| (of(number), count))
    }

    /// Returns the histogram of how long commands waited for their outcome.
    #[must_use]
    pub fn waits(&self) -> HistogramSnapshot {
        self.0.waits.read()
    }

    /// Returns the name and the latency histogram of each stage.
    pub fn stages(&self) -> impl Iterator<Item = (&'static str, HistogramSnapshot)> {
        STAGES.into_iter().zip(self.0.stages.iter().map(Histogram::read))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duration_goes_into_the_first_matching_bucket() {
        let histogram = Histogram::default();
        for (us, times) in [(0, 1), (100, 1), (101, 2), (10_000_000, 1), (10_000_001, 3)] {
            histogram.add(Duration::from_micros(us), times);
        }
        let times = histogram.read();
        assert_eq!((times.buckets[0], times.buckets[1], times.buckets[15], times.buckets[16]), (2, 2, 1, 3));
        assert_eq!((times.count(), times.sum.as_micros()), (8, 40_000_305));
    }

    #[test]
    fn commands_are_counted_by_kind_result_and_principal() {
        let request_counters = RequestCounters::default();
        let (order, transfer) = (20, 10);
        let frozen = CommandOutcome::Rejected(Rejection::AccountFrozen);
        let mut run = request_counters.run(PrincipalId(7), 4);
        for (kind, result) in [
            (order, CommandOutcome::Accepted),
            (order, CommandOutcome::Accepted),
            (transfer, frozen),
            (order, CommandOutcome::Accepted),
        ] {
            run.add(kind, result);
        }
        drop(run);
        request_counters.run(PrincipalId(0), 1).add(transfer, CommandOutcome::Duplicate);
        drop(request_counters.run(PrincipalId(5_000_000), 3));
        let commands: Vec<_> = request_counters.commands().collect();
        assert_eq!(
            commands,
            [
                ("Transfer", frozen, 1),
                ("Transfer", CommandOutcome::Duplicate, 1),
                ("NewOrder", CommandOutcome::Accepted, 3)
            ]
        );
        assert_eq!(request_counters.principals().collect::<Vec<_>>(), [(Some(PrincipalId(7)), 4), (None, 3)]);
    }

    #[test]
    fn dropped_call_counts_as_cancelled_and_streams_count_while_open() {
        let request_counters = RequestCounters::default();
        request_counters.call(3).end(Code::Ok);
        drop(request_counters.call(3));
        let (first, second) = (request_counters.stream(2), request_counters.stream(2));
        drop(first);
        let path = |index: usize| RPCS[index].0;
        assert_eq!(
            request_counters.codes().collect::<Vec<_>>(),
            [(path(3), Code::Ok, 1), (path(3), Code::Cancelled, 1)]
        );
        assert_eq!(
            request_counters.calls().map(|(method, times)| (method, times.count())).collect::<Vec<_>>(),
            [(path(3), 2)]
        );
        assert_eq!(request_counters.streams().collect::<Vec<_>>(), [(path(2), 1)]);
        drop(second);
        assert_eq!(request_counters.streams().collect::<Vec<_>>(), [(path(2), 0)]);
    }

    #[test]
    #[ignore = "benchmark: meaningful only in an optimised build"]
    fn measure_counting_costs() {
        const TIMES: u32 = 1_000_000;
        let request_counters = RequestCounters::default();
        let began = Instant::now();
        (0..TIMES).for_each(|_| request_counters.call(0).end(Code::Ok));
        let call = began.elapsed() / TIMES;
        let began = Instant::now();
        let mut run = request_counters.run(PrincipalId(1), TIMES as usize);
        for number in 0..TIMES {
            let refused = std::hint::black_box(number) % 50 == 0;
            run.add(
                20,
                if refused { CommandOutcome::Rejected(Rejection::AccountFrozen) } else { CommandOutcome::Accepted },
            );
        }
        drop(run);
        println!("per call: {call:?}, per batch of a million commands: {:?}", began.elapsed());
        assert_eq!(request_counters.commands().map(|(.., count)| count).sum::<u64>(), u64::from(TIMES));
    }
}
