//! One client of a load: when it asks, how, and what it measures.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;
use tokio::sync::{Mutex, mpsc};

use super::workload::{AnswerCounts, Traffic};
use crate::BenchError;
use counterfoil_client::{Client, ClientError, Session, SessionOptions};

/// Latencies are kept from 1 µs on, with three digits, to two days: twice as long as anything is measured.
const LATENCY_US_MAX: u64 = 2 * 86_400 * 1_000_000;

/// Latencies that stand for those of all commands that were not sent.
const UNSENT_STEPS: u64 = 1_000;

/// When is measured, and how much is asked at once.
#[derive(Debug, Clone, Copy)]
pub struct Plan {
    /// Measuring begins.
    pub start: Instant,
    /// Measuring ends, and asking.
    pub end: Instant,
    /// Requests that one client keeps under way.
    pub in_flight: u32,
    /// Commands of a request.
    pub batch: u32,
}

/// When a client's next request is due.
#[derive(Debug, Clone)]
pub enum Pace {
    /// As soon as one is answered: a closed loop.
    Closed,
    /// At fixed times, whether or not the ones before are answered: an open loop.
    Open(Arc<Mutex<mpsc::Receiver<Instant>>>),
}

impl Pace {
    /// That of a client for which a request is due every `interval` from `first` on.
    ///
    /// A thread sends the times: the runtime's timers are exact to a millisecond only, and a request may take less.
    pub fn open(plan: &Plan, first: Instant, interval: Duration) -> Self {
        let (clock, due) = mpsc::channel(plan.in_flight as usize);
        let (mut next, end) = (first, plan.end);
        thread::spawn(move || {
            while next < end {
                thread::sleep(next.saturating_duration_since(Instant::now()));
                // The client has ended, at the end or by an error.
                if clock.blocking_send(next).is_err() {
                    return;
                }
                next += interval;
            }
        });
        Self::Open(Arc::new(Mutex::new(due)))
    }

    /// Waits until a request is due, and returns since when it is. None is once measuring has ended.
    async fn next(&self, plan: &Plan) -> Option<Instant> {
        let due = match self {
            Self::Closed => Instant::now(),
            Self::Open(due) => due.lock().await.recv().await?,
        };
        (Instant::now() < plan.end).then_some(due)
    }
}

/// What was measured, of all clients together.
#[derive(Debug)]
pub struct Measured {
    /// One for each command that was due while it was measured, whenever it was answered. Each counts from when it was
    /// due: in an open loop a stall delays all that were due meanwhile, and they all tell of it.
    pub latencies: Histogram<u64>,
    /// Commands, or reads, that were answered while it was measured.
    pub commands: u64,
    /// What their answers said.
    pub told: AnswerCounts,
    /// Commands that were sent, warm-up included.
    pub sent: u64,
}

impl Measured {
    /// Nothing yet.
    pub fn new() -> Result<Self, BenchError> {
        let latencies = Histogram::new_with_bounds(1, LATENCY_US_MAX, 3);
        let latencies = latencies.map_err(|error| BenchError::Run(format!("no histogram: {error}")))?;
        Ok(Self { latencies, commands: 0, told: AnswerCounts::default(), sent: 0 })
    }

    /// Adds commands that were never sent. They were due evenly over the last `late`, and count as having waited until the end.
    pub fn add_unsent(&mut self, commands: u64, late: Duration) {
        let steps = commands.min(UNSENT_STEPS);
        for step in 1..=steps {
            let latency = late.as_micros() as u64 * step / steps;
            let count = commands * step / steps - commands * (step - 1) / steps;
            self.latencies.saturating_record_n(latency.max(1), count);
        }
    }

    fn note(&mut self, plan: &Plan, due: Instant, commands: u64, told: AnswerCounts) {
        let (now, measured) = (Instant::now(), plan.start..plan.end);
        if measured.contains(&due) {
            let latency = u64::try_from(now.saturating_duration_since(due).as_micros()).unwrap_or(u64::MAX);
            self.latencies.saturating_record_n(latency.max(1), commands);
        }
        if measured.contains(&now) {
            self.commands += commands;
            self.told += told;
        }
    }
}

/// Sends requests in a session, each when it is due.
pub async fn session(
    client: &Client,
    plan: Plan,
    pace: Pace,
    mut traffic: Traffic,
    measured: &RefCell<Measured>,
) -> Result<(), BenchError> {
    let options = SessionOptions { in_flight: plan.in_flight as usize, ..SessionOptions::default() };
    let Session { mut sender, mut receiver } = client.session(options);
    let mut asked = VecDeque::with_capacity(options.in_flight);
    let mut goes_on = true;
    while goes_on || !asked.is_empty() {
        tokio::select! {
            // Sending never keeps answers waiting for long: what is under way is bounded.
            biased;
            due = pace.next(&plan), if goes_on && asked.len() < options.in_flight => match due {
                Some(due) => {
                    asked.push_back(due);
                    measured.borrow_mut().sent += u64::from(plan.batch);
                    sender.send(traffic.batch(plan.batch)).await?;
                }
                None => goes_on = false,
            },
            answer = receiver.next(), if !asked.is_empty() => {
                let (answer, due) = answer?.zip(asked.pop_front()).ok_or(ClientError::SessionEnded)?;
                let refused = |refusal| BenchError::Run(format!("a batch was refused: {refusal}"));
                let results = answer.results.map_err(refused)?;
                let told = traffic.learn(&results);
                measured.borrow_mut().note(&plan, due, results.len() as u64, told);
            }
        }
    }
    Ok(())
}

/// Makes one call after the other, each when it is due.
pub async fn calls(
    plan: Plan,
    pace: Pace,
    measured: &RefCell<Measured>,
    mut call: impl AsyncFnMut() -> Result<AnswerCounts, ClientError>,
) -> Result<(), BenchError> {
    while let Some(due) = pace.next(&plan).await {
        measured.borrow_mut().sent += 1;
        let told = call().await?;
        measured.borrow_mut().note(&plan, due, 1, told);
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
    async fn who_comes_late_is_told_since_when_a_request_is_due() {
        let first = Instant::now();
        let plan = plan(first, first + 60_000 * MS);
        let pace = Pace::open(&plan, first, 5 * MS);
        tokio::time::sleep(20 * MS).await;
        for turn in 0..6 {
            assert_eq!(pace.next(&plan).await, Some(first + 5 * MS * turn));
        }
    }

    #[tokio::test]
    async fn nothing_is_due_behind_the_end() {
        let now = Instant::now();
        let plan = plan(now - 2 * MS, now);
        assert_eq!(Pace::Closed.next(&plan).await, None);
        assert_eq!(Pace::open(&plan, now - 2 * MS, MS).next(&plan).await, None);
    }

    #[test]
    fn a_latency_counts_from_when_it_was_due_and_whenever_it_was_answered() {
        let now = Instant::now();
        let plan = plan(now - 40 * MS, now - 10 * MS);
        let mut measured = Measured::new().expect("a histogram");
        for due in [50, 30, 5] {
            measured.note(&plan, now - due * MS, 2, AnswerCounts::default());
        }
        // The first was due before the start, the last behind the end, and none was answered between.
        assert_eq!((measured.latencies.len(), measured.commands), (2, 0));
        assert!(measured.latencies.max() >= 30_000, "{}", measured.latencies.max());
    }

    #[test]
    fn what_could_not_be_sent_has_waited_until_the_end() {
        let mut measured = Measured::new().expect("a histogram");
        measured.add_unsent(0, Duration::ZERO);
        assert!(measured.latencies.is_empty());
        measured.add_unsent(4_999, 2_000 * MS);
        assert_eq!(measured.latencies.len(), 4_999);
        let median = measured.latencies.value_at_quantile(0.5);
        assert!((990_000..=1_010_000).contains(&median), "{median}");
    }
}
