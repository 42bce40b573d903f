//! State shared by the log handles and the log thread: the view and the queue, under one briefly held lock.

use std::collections::VecDeque;
use std::mem;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;

use super::sync_times::SyncClock;
use super::view::View;
use super::{Done, LogEntry};
use crate::file::DirLock;
use crate::{Position, StoreError};
use counterfoil_machine::Signal;

/// An operation for the log thread to write.
pub(super) enum LogOp {
    Append { entries: Vec<LogEntry>, first_serial: u64 },
    Vote(Bytes),
    Truncate(Option<Position>),
    Purge(Position),
}

/// An operation and its completion callback.
pub(super) struct Job {
    pub op: LogOp,
    pub done: Done,
}

impl Job {
    /// Returns the payload size in bytes, excluding record overhead.
    fn bytes(&self) -> usize {
        match &self.op {
            LogOp::Append { entries, .. } => entries.iter().map(|entry| entry.bytes.len()).sum(),
            LogOp::Vote(vote) => vote.len(),
            LogOp::Truncate(_) | LogOp::Purge(_) => 0,
        }
    }
}

/// The state protected by the lock.
pub(super) struct LogState {
    pub view: View,
    pub queue: VecDeque<Job>,
    pub queue_bytes: usize,
    /// A commit mark (the encoded id of the last committed entry) to write with the next group.
    pub committed: Option<Bytes>,
    /// The reason why the log has stopped accepting operations: a failure, or [`StoreError::Closed`].
    pub ended: Option<StoreError>,
}

pub(super) struct LogInner {
    inner: Mutex<LogState>,
    /// Signalled when work is queued or the log stops.
    work: Signal,
    pub queue_bytes_max: usize,
    pub dir: PathBuf,
    pub syncs: Arc<SyncClock>,
    _lock: DirLock,
}

impl std::fmt::Debug for LogInner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "log in {}", self.dir.display())
    }
}

/// The next group for the log thread.
pub(super) struct Work {
    pub jobs: Vec<Job>,
    pub committed: Option<Bytes>,
    /// Whether this is the final group.
    pub last: bool,
}

/// What remains to be written when nothing is queued.
pub(super) struct Idle {
    pub committed: Option<Bytes>,
}

impl LogInner {
    pub(super) fn new(view: View, queue_bytes_max: usize, dir: PathBuf, lock: DirLock) -> Self {
        let inner = LogState { view, queue: VecDeque::new(), queue_bytes: 0, committed: None, ended: None };
        Self {
            inner: Mutex::new(inner),
            work: Signal::default(),
            queue_bytes_max,
            dir,
            syncs: Arc::default(),
            _lock: lock,
        }
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, LogState> {
        // Only a bug in the view's bookkeeping can poison the lock, and the process is then exiting anyway.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether the queue is over its limit. Operations are still accepted, because callers must not block here.
    pub(super) fn is_full(&self) -> bool {
        let inner = self.lock();
        inner.ended.is_none() && inner.queue_bytes > self.queue_bytes_max
    }

    /// Applies `change` to the view and queues the resulting operation, or calls `done` with the error. Never blocks.
    pub(super) fn enqueue(&self, done: Done, change: impl FnOnce(&mut View) -> Result<LogOp, StoreError>) {
        let mut inner = self.lock();
        let accepted = match &inner.ended {
            Some(error) => Err(error.clone()),
            None => change(&mut inner.view),
        };
        match accepted {
            Ok(op) => {
                let job = Job { op, done };
                inner.queue_bytes += job.bytes();
                inner.queue.push_back(job);
                drop(inner);
                self.work.notify();
            }
            Err(error) => {
                drop(inner);
                done(Err(error));
            }
        }
    }

    /// Waits for work and dequeues one group of jobs.
    ///
    /// # Errors
    /// Returns the error that stopped the log.
    pub(super) fn next_work(&self, group_bytes_max: usize) -> Result<Work, StoreError> {
        let mut inner = self.lock();
        while inner.queue.is_empty() && inner.ended.is_none() {
            inner = self.work.wait(&self.inner, inner);
        }
        match &inner.ended {
            None | Some(StoreError::Closed) => {}
            Some(fault) => return Err(fault.clone()),
        }
        let mut jobs = Vec::with_capacity(inner.queue.len());
        let mut bytes = 0;
        while let Some(job) = inner.queue.pop_front() {
            bytes += job.bytes();
            jobs.push(job);
            if bytes >= group_bytes_max {
                break;
            }
        }
        inner.queue_bytes -= bytes;
        let last = inner.queue.is_empty() && inner.ended.is_some();
        // The commit mark may refer to the last queued entry, so it must not be written before that entry.
        let committed = if inner.queue.is_empty() { inner.committed.take() } else { None };
        Ok(Work { jobs, committed, last })
    }

    /// Waits up to `delay` for work. If none arrives, takes the pending commit mark.
    pub(super) fn stays_idle(&self, delay: Duration) -> Option<Idle> {
        let is_idle = |inner: &LogState| inner.queue.is_empty() && inner.ended.is_none();
        let mut inner = self.lock();
        if is_idle(&inner) {
            inner = self.work.wait_for(&self.inner, inner, delay).0;
        }
        is_idle(&inner).then(|| Idle { committed: inner.committed.take() })
    }

    /// Stops accepting operations. Queued operations are still written.
    pub(super) fn close(&self) {
        let mut inner = self.lock();
        if inner.ended.is_none() {
            inner.ended = Some(StoreError::Closed);
        }
        drop(inner);
        self.work.notify();
    }

    /// Stops the log permanently. All queued and future operations fail with `error`.
    pub(super) fn fail(&self, error: &StoreError) {
        let mut inner = self.lock();
        inner.ended = Some(error.clone());
        let jobs = mem::take(&mut inner.queue);
        inner.queue_bytes = 0;
        drop(inner);
        self.work.notify();
        for job in jobs {
            (job.done)(Err(error.clone()));
        }
    }
}
