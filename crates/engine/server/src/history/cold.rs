//! The pool of cold reads: reads that need the object store.
//!
//! A read is not known to be cold until it misses the local files and the cache. It therefore starts with an ordinary
//! permit, and exchanges that for a cold permit at its first request to the store. Each cold read blocks a thread, even
//! while it waits for the cold permit, so the queue is bounded and a read that finds it full fails immediately.

use std::cell::RefCell;
use std::pin::pin;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, oneshot};
use tokio_util::sync::CancellationToken;

use super::ReadFault;
use crate::errors::ApiError;
use crate::limits::{ARCHIVE_QUEUE_MAX, ARCHIVE_QUEUE_TIMEOUT, CALCULATIONS_MAX};
use crate::pool::Pool;
use counterfoil_machine::{self as machine, Instant, Signal};
use counterfoil_store::{StoreError, archive};

/// The minimum interval between two log lines about failed reads.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// The permits and counters of a node's cold reads. Cheap to clone; clones share both.
#[derive(Debug, Clone)]
pub struct ColdPool {
    inner: Arc<ColdPoolInner>,
    is_for_commands: bool,
}

#[derive(Debug)]
struct ColdPoolInner {
    /// Two sets of permits: one for queries and streams, and one for commands, so that long reports cannot starve
    /// commands.
    reads: [Pool; 2],
    queues: [Pool; 2],
    /// Permits for calculations, such as reports, that read the object store. They have a limit of their own, because
    /// each may hold a copy of the state.
    calculations: Pool,
    admitted: AtomicU64,
    refused: AtomicU64,
    failure: Mutex<Option<Failure>>,
}

#[derive(Debug)]
struct Failure {
    reason: String,
    at: Instant,
    logged_at: Instant,
}

impl ColdPool {
    /// Creates a pool that runs at most `reads_max` cold reads at once.
    #[must_use]
    pub fn new(reads_max: usize) -> Self {
        let inner = Arc::new(ColdPoolInner {
            reads: [reads_max; 2].map(Pool::new),
            queues: [ARCHIVE_QUEUE_MAX; 2].map(Pool::new),
            calculations: Pool::new(CALCULATIONS_MAX),
            admitted: AtomicU64::new(0),
            refused: AtomicU64::new(0),
            failure: Mutex::default(),
        });
        Self { inner, is_for_commands: false }
    }

    /// Returns a handle that uses the permits reserved for commands. It shares the counters with this handle.
    #[must_use]
    pub fn for_commands(&self) -> Self {
        Self { is_for_commands: true, ..self.clone() }
    }

    /// Returns the number of cold reads that hold a permit.
    #[must_use]
    pub fn running(&self) -> usize {
        self.inner.reads.iter().map(Pool::taken).sum()
    }

    /// Returns the number of cold reads that wait for a permit.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.inner.queues.iter().map(Pool::taken).sum()
    }

    /// Returns the number of cold reads that have received a permit since the node started.
    #[must_use]
    pub fn admitted(&self) -> u64 {
        self.inner.admitted.load(Ordering::Relaxed)
    }

    /// Returns the number of cold reads that a limit has refused since the node started.
    #[must_use]
    pub fn refused(&self) -> u64 {
        self.inner.refused.load(Ordering::Relaxed)
    }

    /// Returns the cause of the last failed read, and its age.
    #[must_use]
    pub fn last_failure(&self) -> Option<(String, Duration)> {
        machine::lock(&self.inner.failure).as_ref().map(|failure| (failure.reason.clone(), failure.at.elapsed()))
    }

    /// Records the cause of a failed read for operators. Clients do not receive the cause, because it contains the
    /// archive's location.
    pub(super) fn note_failure(&self, reason: String) {
        let (mut failure, now) = (machine::lock(&self.inner.failure), Instant::now());
        let logged_at = failure.as_ref().map(|last| last.logged_at).filter(|at| at.elapsed() < LOG_INTERVAL);
        if logged_at.is_none() {
            tracing::warn!(%reason, "failed to read the archive; requests for archived history fail until it recovers");
        }
        *failure = Some(Failure { reason, at: now, logged_at: logged_at.unwrap_or(now) });
    }

    /// Blocks until a read has its cold permits. Returns `None` if a limit refuses it, or if it is cancelled.
    fn acquire(&self, is_calculation: bool, cancel: &CancellationToken) -> Option<Vec<OwnedSemaphorePermit>> {
        let ColdPoolInner { reads, queues, calculations, .. } = &*self.inner;
        let class = usize::from(self.is_for_commands);
        let (reads, queue) = (&reads[class], &queues[class]);
        let mut permits = if is_calculation { vec![calculations.take(1)?] } else { Vec::new() };
        let wait = || {
            let _slot = queue.take(1)?;
            block_on(cancel.run_until_cancelled(reads.wait()), ARCHIVE_QUEUE_TIMEOUT)??
        };
        permits.push(reads.take(1).or_else(wait)?);
        Some(permits)
    }
}

/// A read's access to the object store.
#[derive(Debug, Default)]
pub struct ColdAccess {
    /// The read's calculation permit. The read releases it, together with its ordinary permit, when it becomes a cold
    /// read.
    pub calculation: Option<OwnedSemaphorePermit>,
    /// Signalled when the read makes its first request to the object store.
    pub started: Option<oneshot::Sender<()>>,
}

/// Holds the permits of one read, and admits its requests to the object store.
pub struct Gate {
    pool: ColdPool,
    cancel: CancellationToken,
    state: GateState,
    /// The error to report instead of the store's, after the gate has refused a request.
    refusal: Option<ApiError>,
}

enum GateState {
    /// The read has not sent a request to the object store yet. A read without `access` must not send one.
    Local {
        _permit: OwnedSemaphorePermit,
        access: Option<ColdAccess>,
    },
    Cold {
        _permits: Vec<OwnedSemaphorePermit>,
    },
    Refused,
}

impl Gate {
    /// Creates the gate of a read that holds an ordinary permit.
    pub fn new(
        pool: ColdPool,
        permit: OwnedSemaphorePermit,
        access: Option<ColdAccess>,
        cancel: CancellationToken,
    ) -> Self {
        Self { pool, cancel, state: GateState::Local { _permit: permit, access }, refusal: None }
    }

    /// Runs a read on the current thread, and then releases its permits.
    pub fn guard<T>(self, read: impl FnOnce() -> Result<T, ReadFault>) -> Result<T, ReadFault> {
        let gate = Rc::new(RefCell::new(self));
        let shared = Rc::clone(&gate);
        let admit = move || {
            let mut gate = shared.borrow_mut();
            gate.refusal = gate.admit().err();
            gate.refusal.as_ref().map_or(Ok(()), |error| Err(StoreError::Archive { reason: error.to_string() }))
        };
        let outcome = archive::with_gate(admit, read);
        let refusal = gate.borrow_mut().refusal.take();
        match (outcome, refusal) {
            (Err(ReadFault::Store(StoreError::Archive { .. })), Some(refusal)) => Err(refusal.into()),
            (outcome, _) => outcome,
        }
    }

    fn admit(&mut self) -> Result<(), ApiError> {
        if !self.cancel.is_cancelled()
            && let GateState::Local { access, .. } = &mut self.state
        {
            let ColdAccess { calculation, started } = access.take().ok_or(ApiError::ArchiveUnavailable)?;
            let is_calculation = calculation.is_some();
            // Release the ordinary permits before waiting.
            drop(calculation);
            self.state = GateState::Refused;
            // The receiver is dropped only if the read was cancelled.
            let _ = started.map(|started| started.send(()));
            if let Some(permits) = self.pool.acquire(is_calculation, &self.cancel) {
                self.pool.inner.admitted.fetch_add(1, Ordering::Relaxed);
                self.state = GateState::Cold { _permits: permits };
            } else if !self.cancel.is_cancelled() {
                self.pool.inner.refused.fetch_add(1, Ordering::Relaxed);
            }
        }
        match self.state {
            _ if self.cancel.is_cancelled() => Err(ApiError::DeadlineExceeded),
            GateState::Cold { .. } => Ok(()),
            GateState::Local { .. } | GateState::Refused => Err(ApiError::Overloaded("reads of archived history")),
        }
    }
}

/// Wakes a thread in [`block_on`].
#[derive(Default)]
struct Wakeup {
    is_woken: Mutex<bool>,
    signal: Signal,
}

impl Wake for Wakeup {
    fn wake(self: Arc<Self>) {
        *machine::lock(&self.is_woken) = true;
        self.signal.notify();
    }
}

/// Blocks the thread until `future` completes. Returns `None` if the future is not woken for `timeout`. Unlike an
/// executor's function of this name, it yields to the other threads of a simulation.
fn block_on<F: Future>(future: F, timeout: Duration) -> Option<F::Output> {
    let wakeup = Arc::new(Wakeup::default());
    let (waker, mut future) = (Waker::from(Arc::clone(&wakeup)), pin!(future));
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return Some(output);
        }
        let mut is_woken = machine::lock(&wakeup.is_woken);
        while !std::mem::take(&mut *is_woken) {
            let (guard, is_notified) = wakeup.signal.wait_for(&wakeup.is_woken, is_woken, timeout);
            is_woken = is_notified.then_some(guard)?;
        }
    }
}
