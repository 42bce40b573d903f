//! Records the clients' shared history and the longest pause in responses.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use counterfoil_checker::{History, Moment, OperationId, Read, ReadKind, ReadLevel};
use counterfoil_client::{ClientError, api};

/// The recorder that all clients share. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Recorder {
    shared: Arc<RecorderInner>,
}

#[derive(Debug)]
struct RecorderInner {
    began: Instant,
    history: Mutex<History>,
    pause: Mutex<Pause>,
    acknowledged: AtomicU64,
    reads: AtomicU64,
    last_sequence: AtomicU64,
    failures: Mutex<BTreeMap<String, u64>>,
}

/// Tracks the longest interval in which no steady writer (a client that continuously sends transfers) received a
/// response.
#[derive(Debug)]
struct Pause {
    last: Instant,
    longest: Duration,
}

/// Locks `mutex`, ignoring poisoning: no holder panics, and the data is consistent after every statement.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Recorder {
    /// Creates an empty recorder and starts its clock.
    pub fn new() -> Self {
        let began = Instant::now();
        let shared = RecorderInner {
            began,
            history: Mutex::default(),
            pause: Mutex::new(Pause { last: began, longest: Duration::ZERO }),
            acknowledged: AtomicU64::new(0),
            reads: AtomicU64::new(0),
            last_sequence: AtomicU64::new(0),
            failures: Mutex::default(),
        };
        Self { shared: Arc::new(shared) }
    }

    /// Returns the time since the recorder was created.
    pub fn now(&self) -> Moment {
        Moment(u64::try_from(self.shared.began.elapsed().as_nanos()).unwrap_or(u64::MAX))
    }

    /// Records commands. Call this before sending them.
    pub fn sent(&self, commands: &[api::Command]) -> Vec<OperationId> {
        let at = self.now();
        let mut history = lock(&self.shared.history);
        commands.iter().map(|command| history.sent(command, at)).collect()
    }

    /// Records the results of commands. Call this after receiving them.
    pub fn answered(&self, operations: &[OperationId], results: &[api::CommandResult]) {
        let at = self.now();
        let mut history = lock(&self.shared.history);
        for (operation, result) in operations.iter().zip(results) {
            history.answered(*operation, result, at);
            let sequence = result.position.unwrap_or_default().sequence;
            self.shared.last_sequence.fetch_max(sequence, Ordering::Relaxed);
        }
        self.shared.acknowledged.fetch_add(results.len() as u64, Ordering::Relaxed);
    }

    /// Records a failed call. Its commands may still have been applied.
    pub fn failed(&self, error: &ClientError) {
        let name = match error {
            ClientError::Refused(refusal) if refusal.reason.is_empty() => format!("{:?}", refusal.code),
            ClientError::Refused(refusal) => refusal.reason.clone(),
            ClientError::Deadline { .. } => "DEADLINE".to_owned(),
            other => other.to_string(),
        };
        *lock(&self.shared.failures).entry(name).or_default() += 1;
    }

    /// Records a successful read.
    pub fn read(&self, level: ReadLevel, sent: Moment, saw: ReadKind) {
        let answered = self.now();
        lock(&self.shared.history).read(Read { level, sent, answered, saw });
        self.shared.reads.fetch_add(1, Ordering::Relaxed);
    }

    /// Records that a steady writer received a response.
    pub fn heartbeat(&self) {
        let now = Instant::now();
        let mut pause = lock(&self.shared.pause);
        pause.longest = pause.longest.max(now.saturating_duration_since(pause.last));
        pause.last = now;
    }

    /// Returns the longest pause since the previous call, including the current pause, and resets it.
    pub fn take_pause(&self) -> Duration {
        let mut pause = lock(&self.shared.pause);
        let longest = pause.longest.max(pause.last.elapsed());
        pause.longest = Duration::ZERO;
        longest
    }

    /// Returns the number of results received so far. A command that was acknowledged twice counts twice.
    pub fn acknowledged(&self) -> u64 {
        self.shared.acknowledged.load(Ordering::Relaxed)
    }

    /// Returns the highest sequence in any result so far.
    pub fn last_sequence(&self) -> u64 {
        self.shared.last_sequence.load(Ordering::Relaxed)
    }

    /// Returns the number of failed calls, by reason.
    pub fn failures(&self) -> BTreeMap<String, u64> {
        lock(&self.shared.failures).clone()
    }

    /// Returns the history and leaves it empty.
    pub fn take_history(&self) -> History {
        std::mem::take(&mut *lock(&self.shared.history))
    }
}
