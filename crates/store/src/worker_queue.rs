//! How the engine reaches a thread that writes behind it: a queue of jobs, and word of how the thread fares.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::StoreError;
use counterfoil_machine::{Instant, Signal};

#[derive(Debug)]
struct State<J> {
    jobs: VecDeque<J>,
    working: bool,
    /// When the thread last came further, or was given something while idle.
    moved: Option<Instant>,
    closing: bool,
    closed: bool,
    ended: bool,
    fault: Option<StoreError>,
}

/// What the engine and one such thread share.
#[derive(Debug)]
pub struct Link<J> {
    state: Mutex<State<J>>,
    changed: Signal,
    folder: PathBuf,
    silence_max: Duration,
}

/// What the thread does next.
#[derive(Debug)]
pub enum Next<J> {
    /// This.
    Job(J),
    /// What it likes: nothing waits.
    Nothing,
    /// No more: the engine is closed or gone, and everything is done.
    End,
}

impl<J> Link<J> {
    /// A link to a thread that writes in `folder`, and is taken for hung when it does not come further for so long.
    pub fn new(folder: PathBuf, silence_max: Duration) -> Self {
        let state = State {
            jobs: VecDeque::new(),
            working: false,
            moved: None,
            closing: false,
            closed: false,
            ended: false,
            fault: None,
        };
        Self { state: Mutex::new(state), changed: Signal::default(), folder, silence_max }
    }

    fn lock(&self) -> MutexGuard<'_, State<J>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Hands over a job.
    pub fn push(&self, job: J) {
        self.push_unless(job, |_| false);
    }

    /// Hands over a job, unless one waits that does the same.
    pub fn push_unless(&self, job: J, does_the_same: impl Fn(&J) -> bool) {
        let mut state = self.lock();
        if state.jobs.iter().any(does_the_same) {
            return;
        }
        if state.jobs.is_empty() && !state.working {
            state.moved = Some(Instant::now());
        }
        state.jobs.push_back(job);
        self.changed.notify();
    }

    /// How many jobs were not begun.
    pub fn waiting(&self) -> usize {
        self.lock().jobs.len()
    }

    /// Whether nothing is handed over or being worked on.
    pub fn is_idle(&self) -> bool {
        let state = self.lock();
        state.jobs.is_empty() && !state.working
    }

    /// Finds a thread that failed, ended or hangs.
    pub fn check(&self) -> Result<(), StoreError> {
        self.check_locked(&self.lock())
    }

    fn check_locked(&self, state: &State<J>) -> Result<(), StoreError> {
        if let Some(fault) = &state.fault {
            return Err(fault.clone());
        }
        let busy = state.working || !state.jobs.is_empty();
        if busy && state.ended {
            return Err(StoreError::Closed);
        }
        match state.moved {
            Some(moved) if busy && moved.elapsed() > self.silence_max => {
                Err(StoreError::Hung { path: self.folder.clone(), seconds: self.silence_max.as_secs() })
            }
            _ => Ok(()),
        }
    }

    /// Waits until `enough` holds; it is asked again after every job.
    pub fn wait_until(&self, enough: impl Fn() -> bool) -> Result<(), StoreError> {
        let mut state = self.lock();
        loop {
            self.check_locked(&state)?;
            // The lock is not held here: `enough` may come back to the link.
            drop(state);
            if enough() {
                return Ok(());
            }
            state = self.lock();
            // A change between the question and this wait costs one time-out, not a hang.
            state = self.changed.wait_for(&self.state, state, Duration::from_millis(2)).0;
        }
    }

    /// Tells the thread that the engine is about to close: what is of no use then can be left.
    pub fn begin_closing(&self) {
        self.lock().closing = true;
    }

    /// Whether the engine is closed or about to be.
    pub fn is_closing(&self) -> bool {
        let state = self.lock();
        state.closing || state.closed
    }

    /// Tells the thread to end when it has done everything.
    pub fn close(&self) {
        self.lock().closed = true;
        self.changed.notify();
    }

    /// Whether the thread has ended.
    pub fn has_ended(&self) -> bool {
        self.lock().ended
    }

    /// Waits for the thread's end, and tells how it came to that.
    pub fn join(&self) -> Result<(), StoreError> {
        let mut state = self.lock();
        while !state.ended {
            state = self.changed.wait(&self.state, state);
        }
        state.fault.clone().map_or(Ok(()), Err)
    }

    /// For the thread: what to do next. It waits for something until `until`; for ever when that is `None`.
    pub fn next(&self, until: Option<Instant>) -> Next<J> {
        let mut state = self.lock();
        loop {
            if let Some(job) = state.jobs.pop_front() {
                state.working = true;
                return Next::Job(job);
            }
            if state.closed {
                return Next::End;
            }
            state = match until.map(|until| until.saturating_duration_since(Instant::now())) {
                None => self.changed.wait(&self.state, state),
                Some(Duration::ZERO) => return Next::Nothing,
                Some(left) => self.changed.wait_for(&self.state, state, left).0,
            };
        }
    }

    /// For the thread: it has come further within a long job.
    pub fn note_progress(&self) {
        self.lock().moved = Some(Instant::now());
    }

    /// For the thread: it has done what [`Self::next`] gave it.
    pub fn note_done(&self) {
        let mut state = self.lock();
        state.working = false;
        state.moved = Some(Instant::now());
        drop(state);
        self.changed.notify();
    }

    /// For the thread: it cannot go on.
    pub fn note_fault(&self, fault: &StoreError) {
        self.lock().fault = Some(fault.clone());
    }
}

/// Held by the thread as long as it lives: says that it ended, however it did.
pub struct Ending<J>(pub Arc<Link<J>>);

impl<J> Drop for Ending<J> {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.ended = true;
        state.working = false;
        if std::thread::panicking() && state.fault.is_none() {
            // sled panics at some errors of the disk.
            let panicked = std::io::Error::other("the thread that writes panicked");
            state.fault = Some(StoreError::io("write to", &self.0.folder, panicked));
        }
        drop(state);
        self.0.changed.notify();
    }
}
