//! The last stage of applying an entry: adds its effects to the journal, the index and the views.
//!
//! A *view* is data that only queries read: positions, candles and order changes. Recordings run in log order, on the
//! `record` thread or on the apply thread. An entry is reported as applied only after its recording.
//!
//! The apply thread never waits for the record thread to wake. If it needs the history or a view, it waits for the running
//! recording, and runs the queued ones itself ([`Recorder::catch_up`]).

use std::collections::VecDeque;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use crate::candles::RecentCandles;
use crate::effects_tap::AppliedEffects;
use crate::index::HistoryWriter;
use crate::journal::Journal;
use crate::order_changes::RecentOrderChanges;
use counterfoil_core::Effects;
use counterfoil_core::trading::{PositionChanges, PositionView};
use counterfoil_machine::{self as machine, Instant, Signal, lock};

/// The number of queued recordings at which the apply thread runs them itself.
const QUEUED_MAX: usize = 16;

/// The function that reports an entry as applied.
pub type Done = Box<dyn FnOnce(Arc<Effects>) + Send>;

/// The output of one execution.
pub(crate) struct Recording {
    pub effects: Arc<Effects>,
    /// The view of positions, if the ledger has just lent it.
    pub lent_positions: Option<Box<PositionView>>,
    pub position_changes: PositionChanges,
    /// `None` for a batch of expirations, for which no client waits.
    pub done: Option<Done>,
}

impl std::fmt::Debug for Recording {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Recording").finish_non_exhaustive()
    }
}

/// Everything that a recording changes.
#[derive(Debug)]
pub(crate) struct Outputs {
    pub journal: Journal,
    pub histories: HistoryWriter,
    pub candles: RecentCandles,
    pub order_changes: RecentOrderChanges,
    pub tap: AppliedEffects,
    /// The view of positions, while the ledger has lent it.
    pub positions: Option<Box<PositionView>>,
}

/// What the finished recordings have produced. The apply thread reads it here, because the journal and the index are locked
/// during a recording.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Progress {
    /// The size of the journal's unwritten blocks after the last recording.
    pub journal_backlog_bytes: usize,
    /// The number of history entries in the memtable after the last recording.
    pub history_entries: usize,
    /// The time that recordings took since the last call of [`Recorder::take_progress`].
    pub took: Duration,
}

#[derive(Debug, Default)]
struct QueueState {
    recordings: VecDeque<Recording>,
    /// The number of recordings that are queued or running.
    unfinished: usize,
    progress: Progress,
    /// Empty lists, for reuse.
    spare_changes: Vec<PositionChanges>,
    is_closed: bool,
    has_ended: bool,
}

#[derive(Debug, Default)]
struct Queue {
    state: Mutex<QueueState>,
    changed: Signal,
}

/// The queue of recordings, and their outputs. Clones share them.
#[derive(Debug, Clone)]
pub(crate) struct Recorder {
    /// A recording leaves the queue only under this lock, which keeps them in order.
    outputs: Arc<Mutex<Outputs>>,
    queue: Arc<Queue>,
}

/// The record thread. Dropping it stops the thread, once that has finished the queued recordings.
#[derive(Debug)]
pub(crate) struct RecordThread(Arc<Queue>);

impl Outputs {
    fn record(&mut self, recording: Recording) -> (Progress, PositionChanges) {
        let Recording { effects, lent_positions, mut position_changes, done } = recording;
        let started = Instant::now();
        assert!(effects.is_balanced(), "the postings of an entry must sum to zero");
        // The journal goes first, so that a reader can read every record that the index or a view refers to.
        self.journal.append_all(effects.records());
        let history_entries = self.histories.note(effects.records());
        self.candles.note(&effects);
        self.order_changes.note(&effects);
        if let Some(done) = done {
            self.tap.offer(&effects);
            done(effects);
        }
        // Positions are read only through the ledger, which takes them back first. The response need not wait for them.
        if lent_positions.is_some() {
            self.positions = lent_positions;
        }
        if !position_changes.is_empty() {
            self.positions.as_mut().expect("the view comes with its first changes").apply(&mut position_changes);
        }
        let journal_backlog_bytes = self.journal.backlog_bytes();
        (Progress { journal_backlog_bytes, history_entries, took: started.elapsed() }, position_changes)
    }
}

impl Recorder {
    pub fn new(outputs: Outputs) -> Self {
        Self { outputs: Arc::new(Mutex::new(outputs)), queue: Arc::default() }
    }

    /// Returns an empty list for the changes of the next recording.
    pub fn spare_changes(&self) -> PositionChanges {
        lock(&self.queue.state).spare_changes.pop().unwrap_or_default()
    }

    /// Queues a recording for the record thread. A small one runs at once if no other precedes it, which saves a wake-up.
    pub fn submit(&self, recording: Recording, is_small: bool) {
        let mut state = lock(&self.queue.state);
        state.recordings.push_back(recording);
        state.unfinished += 1;
        let runs_here = is_small && state.unfinished == 1 || state.unfinished > QUEUED_MAX;
        drop(state);
        if runs_here { drop(self.catch_up()) } else { self.queue.changed.notify() }
    }

    /// Finishes all submitted recordings, and returns their outputs.
    pub fn catch_up(&self) -> MutexGuard<'_, Outputs> {
        let mut outputs = lock(&self.outputs);
        while self.run_next(&mut outputs) {}
        outputs
    }

    /// Runs the oldest queued recording. Returns whether there was one.
    fn run_next(&self, outputs: &mut Outputs) -> bool {
        let Some(recording) = lock(&self.queue.state).recordings.pop_front() else { return false };
        let (progress, empty_changes) = outputs.record(recording);
        let mut state = lock(&self.queue.state);
        state.unfinished -= 1;
        state.progress = Progress { took: state.progress.took + progress.took, ..progress };
        state.spare_changes.push(empty_changes);
        true
    }

    /// Returns the progress, and resets it.
    pub fn take_progress(&self) -> Progress {
        std::mem::take(&mut lock(&self.queue.state).progress)
    }

    /// Starts the record thread.
    pub fn spawn(self) -> io::Result<RecordThread> {
        let queue = Arc::clone(&self.queue);
        machine::spawn("record", move || {
            // Declared first, so that the end is signalled after the journal is released, even on a panic.
            let _ending = EndOnDrop(Arc::clone(&self.queue));
            let recorder = self;
            while recorder.wait_for_work() {
                recorder.run_next(&mut lock(&recorder.outputs));
            }
        })?;
        Ok(RecordThread(queue))
    }

    /// Waits for a queued recording. Returns `false` if the thread must end instead.
    fn wait_for_work(&self) -> bool {
        let mut state = lock(&self.queue.state);
        while state.recordings.is_empty() && !state.is_closed {
            state = self.queue.changed.wait(&self.queue.state, state);
        }
        !state.recordings.is_empty()
    }
}

struct EndOnDrop(Arc<Queue>);

impl Drop for EndOnDrop {
    fn drop(&mut self) {
        lock(&self.0.state).has_ended = true;
        self.0.changed.notify();
    }
}

impl RecordThread {
    /// Stops the thread, and waits until it has released the journal.
    pub fn join(self) {
        let queue = Arc::clone(&self.0);
        drop(self);
        let mut state = lock(&queue.state);
        while !state.has_ended {
            state = queue.changed.wait(&queue.state, state);
        }
    }
}

/// It does not wait, because the simulation ends a thread by unwinding it, and no other thread runs meanwhile.
impl Drop for RecordThread {
    fn drop(&mut self) {
        lock(&self.0.state).is_closed = true;
        self.0.changed.notify();
    }
}
