//! Drives one client: paces its requests, sends them and records their latency.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;
use tokio::sync::{Mutex, mpsc};

use super::transport::Transport;
use super::workload::{ResultCounts, Traffic};
use crate::BenchError;
use counterfoil_client::ClientError;

/// The histogram covers 1 µs to two days, twice the longest measurement, with three significant digits.
const LATENCY_US_MAX: u64 = 2 * 86_400 * 1_000_000;

/// The maximum number of distinct latency values over which the commands that were never sent are spread in the
/// histogram.
const UNSENT_STEPS: u64 = 1_000;

/// The measurement window and the size of the load.
#[derive(Debug, Clone, Copy)]
pub struct Plan {
    /// The start of the measurement.
    pub start: Instant,
    /// The end of the measurement and of sending.
    pub end: Instant,
    /// The number of requests that one client keeps in flight.
    pub in_flight: u32,
    /// The number of commands per request.
    pub batch: u32,
}

/// The schedule of a client's requests.
#[derive(Debug, Clone)]
pub enum Pace {
    /// A closed loop: the next request is due as soon as a response arrives.
    Closed,
    /// An open loop: requests are due at fixed times, whether or not earlier requests have completed.
    Open(Arc<Mutex<mpsc::Receiver<Instant>>>),
}

impl Pace {
    /// Creates an open loop with a request due every `interval`, starting at `first`.
    ///
    /// A dedicated thread sends the ticks, because tokio's timers have a resolution of 1 ms and a request may take
    /// less.
    pub fn open(plan: &Plan, first: Instant, interval: Duration) -> Self {
        let (clock, due) = mpsc::channel(plan.in_flight as usize);
        let (mut next, end) = (first, plan.end);
        thread::spawn(move || {
            while next < end {
                thread::sleep(next.saturating_duration_since(Instant::now()));
                // Sending fails once the client has finished or failed.
                if clock.blocking_send(next).is_err() {
                    return;
                }
                next += interval;
            }
        });
        Self::Open(Arc::new(Mutex::new(due)))
    }

    /// Waits until a request is due and returns its due time. Returns `None` after the end of the measurement.
    async fn next(&self, plan: &Plan) -> Option<Instant> {
        let due = match self {
            Self::Closed => Instant::now(),
            Self::Open(due) => due.lock().await.recv().await?,
        };
        (Instant::now() < plan.end).then_some(due)
    }
}

/// The measurements of all clients together.
#[derive(Debug)]
pub struct Measurements {
    /// One latency for each command that was due during the measurement, whenever it completed. Latency counts from the
    /// due time, so in an open loop a stall shows in every command that it delayed (no coordinated omission).
    pub latencies: Histogram<u64>,
    /// The number of commands or reads that completed during the measurement.
    pub commands: u64,
    /// The rejections and trades among their results.
    pub counts: ResultCounts,
    /// The number of commands sent, including the warm-up.
    pub sent: u64,
}

impl Measurements {
    /// Creates empty measurements.
    pub fn new() -> Result<Self, BenchError> {
        let latencies = Histogram::new_with_bounds(1, LATENCY_US_MAX, 3);
        let latencies =
            latencies.map_err(|error| BenchError::Run(format!("failed to create the latency histogram: {error}")))?;
        Ok(Self { latencies, commands: 0, counts: ResultCounts::default(), sent: 0 })
    }

    /// Records latencies for commands that were never sent. The commands are assumed to have been due at even intervals
    /// during the last `late` of the run, and to have waited until the run ended.
    pub fn add_unsent(&mut self, commands: u64, late: Duration) {
        let steps = commands.min(UNSENT_STEPS);
        for step in 1..=steps {
            let latency = late.as_micros() as u64 * step / steps;
            let count = commands * step / steps - commands * (step - 1) / steps;
            self.latencies.saturating_record_n(latency.max(1), count);
        }
    }

    fn note(&mut self, plan: &Plan, due: Instant, commands: u64, counts: ResultCounts) {
        let (now, measured) = (Instant::now(), plan.start..plan.end);
        if measured.contains(&due) {
            let latency = u64::try_from(now.saturating_duration_since(due).as_micros()).unwrap_or(u64::MAX);
            self.latencies.saturating_record_n(latency.max(1), commands);
        }
        if measured.contains(&now) {
            self.commands += commands;
            self.counts += counts;
        }
    }
}

/// Sends batches through a session, each when it is due.
pub async fn session(
    mut transport: impl Transport,
    plan: Plan,
    pace: Pace,
    mut traffic: Traffic,
    measured: &RefCell<Measurements>,
) -> Result<(), BenchError> {
    let in_flight = plan.in_flight as usize;
    let mut pending = VecDeque::with_capacity(in_flight);
    let mut sending = true;
    while sending || !pending.is_empty() {
        tokio::select! {
            // Preferring sends cannot starve the responses, because the number of requests in flight is bounded.
            biased;
            due = pace.next(&plan), if sending && pending.len() < in_flight => match due {
                Some(due) => {
                    pending.push_back(due);
                    measured.borrow_mut().sent += u64::from(plan.batch);
                    transport.send(traffic.batch(plan.batch)).await?;
                }
                None => sending = false,
            },
            results = transport.receive() => {
                let (results, due) = (results?, pending.pop_front().ok_or(ClientError::SessionEnded)?);
                let counts = traffic.learn(&results);
                measured.borrow_mut().note(&plan, due, results.len() as u64, counts);
            }
        }
    }
    Ok(())
}

/// Makes sequential unary calls, each when it is due.
pub async fn calls(
    plan: Plan,
    pace: Pace,
    measured: &RefCell<Measurements>,
    mut call: impl AsyncFnMut() -> Result<ResultCounts, ClientError>,
) -> Result<(), BenchError> {
    while let Some(due) = pace.next(&plan).await {
        measured.borrow_mut().sent += 1;
        let counts = call().await?;
        measured.borrow_mut().note(&plan, due, 1, counts);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    fn plan(start: Instant, end: Instant) -> Plan {
        Plan { start, end, in_flight: 2, batch: 1 }
    }

    #[tokio::test]
    async fn late_caller_gets_the_original_due_times() {
        let first = Instant::now();
        let plan = plan(first, first + 60_000 * MS);
        let pace = Pace::open(&plan, first, 5 * MS);
        tokio::time::sleep(20 * MS).await;
        for turn in 0..6 {
            assert_eq!(pace.next(&plan).await, Some(first + 5 * MS * turn));
        }
    }

    #[tokio::test]
    async fn nothing_is_due_after_the_end() {
        let now = Instant::now();
        let plan = plan(now - 2 * MS, now);
        assert_eq!(Pace::Closed.next(&plan).await, None);
        assert_eq!(Pace::open(&plan, now - 2 * MS, MS).next(&plan).await, None);
    }

    #[test]
    fn latency_counts_from_the_due_time_even_after_the_end() {
        let now = Instant::now();
        let plan = plan(now - 40 * MS, now - 10 * MS);
        let mut measured = Measurements::new().expect("a histogram");
        for due in [50, 30, 5] {
            measured.note(&plan, now - due * MS, 2, ResultCounts::default());
        }
        // The first request was due before the measurement started, and the last one after it ended. No request
        // completed during the measurement.
        assert_eq!((measured.latencies.len(), measured.commands), (2, 0));
        assert!(measured.latencies.max() >= 30_000, "{}", measured.latencies.max());
    }

    #[test]
    fn unsent_commands_count_as_waiting_until_the_end() {
        let mut measured = Measurements::new().expect("a histogram");
        measured.add_unsent(0, Duration::ZERO);
        assert!(measured.latencies.is_empty());
        measured.add_unsent(4_999, 2_000 * MS);
        assert_eq!(measured.latencies.len(), 4_999);
        let median = measured.latencies.value_at_quantile(0.5);
        assert!((990_000..=1_010_000).contains(&median), "{median}");
    }
}
