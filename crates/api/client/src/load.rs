//! A cluster's throughput, latency and replication lag, computed from successive polls of its nodes, and their history.
//! Shared by `counterfoil top` and the web console. Uses neither I/O nor a clock.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use crate::polling::{StatusSample, StatusSamples};
use crate::{api, health};

/// How long a [`LoadHistory`] keeps its samples.
pub const HISTORY_SPAN: Duration = Duration::from_secs(60 * 60);
/// The shortest interval between samples, which limits a history to about 4,000 of them.
const INTERVAL_MIN: Duration = Duration::from_secs(1);

/// The cluster's throughput and latency.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Throughput {
    /// Commands per second.
    pub commands: f64,
    /// The fraction of commands that the ledger rejected.
    pub rejected: f64,
    /// The p50 command latency; `None` if there were no commands.
    pub p50: Option<Duration>,
    /// The p99 command latency; `None` if there were no commands.
    pub p99: Option<Duration>,
    /// The fraction of the leader's command queue that is in use.
    pub queue: f64,
}

/// The load during one interval. A value is `None` if it is unknown.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct LoadSample {
    /// Commands per second.
    pub commands: Option<f64>,
    /// The p50 command latency.
    pub p50: Option<Duration>,
    /// The p99 command latency.
    pub p99: Option<Duration>,
    /// The number of log entries by which the slowest member lagged behind the leader at the end of the interval.
    pub lag: Option<u64>,
}

impl LoadSample {
    /// Returns the higher of each pair of values.
    #[must_use]
    pub fn peak(self, other: Self) -> Self {
        Self {
            commands: self.commands.into_iter().chain(other.commands).reduce(f64::max),
            p50: self.p50.max(other.p50),
            p99: self.p99.max(other.p99),
            lag: self.lag.max(other.lag),
        }
    }
}

/// A history, divided into columns of equal duration.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct LoadChart {
    /// The end of the last column, on the clock that was passed to [`LoadHistory::observe`].
    pub until: Duration,
    /// The duration of all columns together.
    pub span: Duration,
    /// The highest values in each column, oldest first.
    pub columns: Vec<LoadSample>,
}

impl LoadChart {
    /// Returns the highest values in the whole chart.
    #[must_use]
    pub fn peak(&self) -> LoadSample {
        self.columns.iter().copied().fold(LoadSample::default(), LoadSample::peak)
    }
}

/// The load during the last [`HISTORY_SPAN`].
#[derive(Debug, Clone, PartialEq)]
pub struct LoadHistory {
    interval: Duration,
    /// The poll that started the current interval, with its time.
    previous: Option<(Duration, StatusSamples)>,
    /// The start, end and load of each interval, oldest first.
    samples: VecDeque<(Duration, Duration, LoadSample)>,
}

impl Default for LoadHistory {
    fn default() -> Self {
        Self::new(INTERVAL_MIN)
    }
}

impl LoadHistory {
    /// Creates a history with one sample per `interval`, or per second if `interval` is shorter.
    #[must_use]
    pub fn new(interval: Duration) -> Self {
        Self { interval: interval.max(INTERVAL_MIN), previous: None, samples: VecDeque::new() }
    }

    /// Returns the number of samples.
    #[must_use]
    pub fn sample_count(&self) -> usize {
        self.samples.len()
    }

    /// Adds a sample from the poll at time `at`, unless the last sample is too recent. `at` must be monotonic.
    pub fn observe(&mut self, at: Duration, now: &StatusSamples) {
        if let Some((from, before)) = &self.previous {
            // Allow for jitter, so that a caller that polls once per interval gets one sample per poll.
            if at.saturating_sub(*from) < self.interval - self.interval / 10 {
                return;
            }
            let mut sample = LoadSample { lag: largest_lag(now), ..LoadSample::default() };
            if let Some(Throughput { commands, p50, p99, .. }) = throughput(now, before) {
                (sample.commands, sample.p50, sample.p99) = (Some(commands), p50, p99);
            }
            self.samples.push_back((*from, at, sample));
        }
        self.previous = Some((at, now.clone()));
        while self.samples.front().is_some_and(|(_, until, _)| at.saturating_sub(*until) >= HISTORY_SPAN) {
            self.samples.pop_front();
        }
    }

    /// Divides the history into `count` columns. A short history gets one column per interval, with empty columns at
    /// the start.
    #[must_use]
    pub fn chart(&self, count: u16) -> LoadChart {
        let until = self.samples.back().map_or(Duration::ZERO, |(_, until, _)| *until);
        let recorded = self.samples.front().map_or(Duration::ZERO, |(from, ..)| until.saturating_sub(*from));
        let span = recorded.max(self.interval.saturating_mul(count.max(1).into())).min(HISTORY_SPAN);
        // Columns are numbered from the newest here.
        let column_at = |at| (until.saturating_sub(at).div_duration_f64(span) * f64::from(count)).round() as usize;
        let mut columns = vec![LoadSample::default(); usize::from(count)];
        for (from, to, sample) in &self.samples {
            let newest = column_at(*to).min(columns.len().saturating_sub(1));
            let covered = column_at(*from).saturating_sub(newest).max(1);
            for column in columns.iter_mut().rev().skip(newest).take(covered) {
                *column = column.peak(*sample);
            }
        }
        LoadChart { until, span, columns }
    }
}

/// Returns the lag of the slowest member, or `None` if no leader responded.
fn largest_lag(now: &StatusSamples) -> Option<u64> {
    let statuses = now.values().map(|sample| &sample.status);
    let leader = statuses.filter(|status| status.leader_id == status.node_id).max_by_key(|status| status.term)?;
    // Skip a member with index 0: a new leader reports 0 until the member responds, which does not mean that the member
    // lags by the whole log.
    let followers = leader.members.iter().filter(|it| it.node_id != leader.node_id && it.matched_index > 0);
    Some(followers.map(|member| leader.last_log_index.saturating_sub(member.matched_index)).max().unwrap_or(0))
}

/// Returns a counter's increase per second between two responses. A counter that was reset by a restart gives 0.
pub fn rate(now: &StatusSample, before: &StatusSample, count: impl Fn(&api::Load) -> u64) -> Option<f64> {
    let seconds = now.at.checked_sub(before.at)?.as_secs_f64();
    let (new, old) = (count(now.status.load.as_ref()?), count(before.status.load.as_ref()?));
    (seconds > 0.0).then(|| new.saturating_sub(old) as f64 / seconds)
}

/// Returns the quantile `part` of a latency histogram, interpolating linearly within a bucket.
fn within(times: &[api::TimesWithin], part: f64) -> Option<Duration> {
    let all: u64 = times.iter().map(|within| within.count).sum();
    let wanted = all as f64 * part;
    let (mut before, mut lower) = (0.0, 0);
    for bucket in times {
        let count = bucket.count as f64;
        if bucket.count > 0 && before + count >= wanted {
            // The overflow bucket has no upper bound, so use its lower bound.
            let upper = if bucket.up_to_us == 0 { lower } else { bucket.up_to_us };
            let into = (wanted - before) / count;
            return Some(Duration::from_secs_f64((lower as f64 + (upper - lower) as f64 * into) / 1e6));
        }
        (before, lower) = (before + count, bucket.up_to_us);
    }
    None
}

/// Returns the cluster's throughput and latency between two polls, or `None` if no node responded to both.
#[must_use]
pub fn throughput(now: &StatusSamples, before: &StatusSamples) -> Option<Throughput> {
    let pairs = || now.iter().filter_map(|(id, sample)| Some((sample, before.get(id)?)));
    // Sum over all nodes: after a leader change, two nodes may have executed commands in the interval.
    let all = |count: fn(&api::Load) -> u64| pairs().filter_map(|(now, before)| rate(now, before, count)).sum::<f64>();
    let mut times: BTreeMap<u64, u64> = BTreeMap::new();
    let of =
        |sample: &StatusSample| sample.status.load.as_ref().map(|load| load.command_times.clone()).unwrap_or_default();
    for (new, old) in pairs() {
        for (new, old) in of(new).iter().zip(of(old)) {
            // Sort the overflow bucket last.
            let bound = if new.up_to_us == 0 { u64::MAX } else { new.up_to_us };
            *times.entry(bound).or_default() += new.count.saturating_sub(old.count);
        }
    }
    let bound = |bound| if bound == u64::MAX { 0 } else { bound };
    let times: Vec<_> =
        times.into_iter().map(|(up_to, count)| api::TimesWithin { up_to_us: bound(up_to), count }).collect();
    let loads = now.values().filter_map(|sample| sample.status.load.as_ref());
    let queue = loads.map(health::queue_usage);
    let commands = all(|load| load.commands);
    pairs().next()?;
    Some(Throughput {
        commands,
        rejected: if commands > 0.0 { all(|load| load.rejections) / commands } else { 0.0 },
        p50: within(&times, 0.5),
        p99: within(&times, 0.99),
        queue: queue.fold(0.0, f64::max),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTERVAL: Duration = Duration::from_secs(10);

    /// Returns the response of a leader that has executed `commands` commands in 1 to 2 ms each, and whose follower
    /// lags by `lag` entries.
    fn poll(seconds: u64, node_id: u64, commands: u64, lag: u64) -> StatusSamples {
        let bucket = |up_to_us, count| api::TimesWithin { up_to_us, count };
        let command_times = vec![bucket(1_000, 0), bucket(2_000, commands), bucket(0, 0)];
        let member = |node_id, matched_index| api::Member { node_id, matched_index, ..api::Member::default() };
        let status = api::GetStatusResponse {
            node_id,
            leader_id: node_id,
            last_log_index: 1_000,
            members: vec![member(node_id, 1_000), member(9, 1_000 - lag)],
            load: Some(api::Load { commands, command_times, ..api::Load::default() }),
            ..api::GetStatusResponse::default()
        };
        BTreeMap::from([(node_id, StatusSample { at: Duration::from_secs(seconds), status })])
    }

    #[test]
    fn short_history_has_one_column_per_interval() {
        let mut history = LoadHistory::new(INTERVAL);
        assert_eq!(history.chart(2).columns, [LoadSample::default(); 2]);
        for (seconds, commands, lag) in [(0, 0, 0), (3, 10, 500), (10, 500, 7), (20, 500, 0)] {
            history.observe(Duration::from_secs(seconds), &poll(seconds, 1, commands, lag));
        }
        history.observe(Duration::from_secs(30), &StatusSamples::new());
        let chart = history.chart(4);
        let values: Vec<_> = chart.columns.iter().map(|it| (it.commands, it.p50, it.lag)).collect();
        let (unknown, busy) = ((None, None, None), (Some(50.0), Some(Duration::from_micros(1_500)), Some(7)));
        assert_eq!((values, chart.span), (vec![unknown, busy, (Some(0.0), None, Some(0)), unknown], INTERVAL * 4));
        assert!(history.chart(0).columns.is_empty());
    }

    #[test]
    fn member_that_a_new_leader_has_not_reached_has_no_lag() {
        let mut now = poll(0, 2, 0, 1_000);
        let leader = &mut now.get_mut(&2).expect("node 2 responded").status;
        leader.members[1].silence_ms = Some(300);
        assert_eq!(largest_lag(&now), Some(0));
    }

    #[test]
    fn history_keeps_one_hour_and_columns_keep_peaks() {
        let mut history = LoadHistory::new(INTERVAL);
        for seconds in (0..=7_200).step_by(5) {
            let lag = match seconds {
                1_000 => 900,
                5_400 => 300,
                _ => 1,
            };
            history.observe(Duration::from_secs(seconds), &poll(seconds, 1, seconds * 20, lag));
        }
        let chart = history.chart(60);
        assert_eq!((history.sample_count(), chart.span, chart.peak().lag), (360, HISTORY_SPAN, Some(300)));
        assert_eq!(chart.columns.iter().position(|column| column.lag == Some(300)), Some(29));
        assert!(chart.columns.iter().all(|column| column.commands == Some(20.0)));
    }
}
