//! Background persistence of applied entries: one thread writes the journal and the index, another the state.
//!
//! The engine sends jobs to each thread through a [`WorkerQueue`]. The queues stay short, because the engine blocks
//! when too much is unwritten. Writing a large state can be slow, but applying the log does not wait for it.

use std::sync::Arc;
use std::time::Duration;

use crate::StoreError;
use crate::index::{IndexFiles, Memtable};
use crate::journal::JournalFlusher;
use crate::recorder::Recorder;
use crate::state_writer::StateWriter;
use crate::worker_queue::{ExitGuard, Next, WorkerQueue};
use counterfoil_machine::{self as machine, Instant};

/// The number of index entries merged per step, which takes a few milliseconds.
const MERGE_ENTRIES: usize = 20_000;

/// After each step, merging pauses for this many times as long as the step took, to free the CPU. A merge is not
/// urgent, and without pauses it would delay proposals on all nodes at the same time. There is no pause while merging
/// lags ([`IndexFiles::is_behind`]).
const MERGE_PAUSE_FACTOR: u32 = 2;

/// The maximum pause, so that one slow disk operation does not stall a merge.
const MERGE_PAUSE_MAX: Duration = Duration::from_millis(100);

/// The interval at which an idle persister checks whether index runs of archived history can be rewritten as key runs
/// (which keep only command ids and reversals), and whether unused run files can be removed.
const IDLE_INTERVAL: Duration = Duration::from_secs(1);

/// A write job for the journal or the index.
#[derive(Debug)]
pub(crate) enum Job {
    /// Write a frozen index memtable.
    Table(Arc<Memtable>),
    /// Write the journal's pending blocks.
    Blocks,
}

/// The state and main loop of the persister thread, which also spawns the record thread and the state writer thread.
#[derive(Debug)]
pub struct Persister {
    pub(crate) link: Arc<WorkerQueue<Job>>,
    pub(crate) index: IndexFiles,
    pub(crate) journal: JournalFlusher,
    pub(crate) state: StateWriter,
    pub(crate) recorder: Recorder,
}

impl Persister {
    /// Runs the engine's write jobs until the engine is closed or dropped.
    ///
    /// # Errors
    /// Returns the first failure, which the engine's next call also returns. The node must stop.
    pub fn run(self) -> Result<(), StoreError> {
        // This guard signals the thread's exit. It is declared first so that it is dropped after the files are closed:
        // the directory can then be reopened as soon as the exit is signalled.
        let _ending = ExitGuard(Arc::clone(&self.link));
        let Self { link, mut index, journal, state, recorder } = self;
        let (state_link, directory) = (Arc::clone(&state.link), state.directory.clone());
        let record_thread = recorder
            .spawn()
            .map_err(|error| StoreError::io("start the record thread for", &directory, error))
            .inspect_err(|error| link.note_fault(error))?;
        let closing = CloseOnDrop(Arc::clone(&link));
        let write_state = move || {
            let _closing = closing;
            state.run();
        };
        machine::spawn("state", write_state)
            .map_err(|error| StoreError::io("start the writer thread for", &directory, error))
            .inspect_err(|error| link.note_fault(error))?;
        let result = work(&link, &mut index, &journal, true).inspect_err(|error| link.note_fault(error));
        record_thread.join();
        // Wait for the state writer thread, so that a caller waiting for this thread can reopen the directory. Record
        // the state writer's error, so that the engine reports the actual failure and its file name, and not only that
        // this thread has exited.
        result.and(state_link.join()).inspect_err(|error| link.note_fault(error))
    }

    /// Runs the queued jobs on the calling thread, for tests that need a deterministic order.
    #[cfg(test)]
    pub(crate) fn catch_up(&mut self) -> Result<(), StoreError> {
        let files = work(&self.link, &mut self.index, &self.journal, false);
        files.inspect_err(|error| self.link.note_fault(error))?;
        self.state.catch_up()
    }
}

/// A guard held by the state writer thread. When the state writer exits, normally or on failure, the guard stops the
/// persister thread too. The node monitors the persister thread, and so notices the exit.
struct CloseOnDrop(Arc<WorkerQueue<Job>>);

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// Runs jobs and merges until the queue is closed or, if `wait` is false, until there is nothing left to do.
fn work(
    link: &WorkerQueue<Job>,
    index: &mut IndexFiles,
    journal: &JournalFlusher,
    wait: bool,
) -> Result<(), StoreError> {
    let (mut merging, mut merge_at) = (true, Instant::now());
    loop {
        let until = if merging || !wait { merge_at } else { merge_at + IDLE_INTERVAL };
        match link.next(Some(until)) {
            Next::Job(Job::Table(table)) => {
                index.write_table(&table)?;
                merging = true;
            }
            Next::Job(Job::Blocks) => journal.write_out()?,
            Next::Nothing if merging || wait => {
                let started = Instant::now();
                merging = index.merge_step(MERGE_ENTRIES)?;
                merge_at = Instant::now();
                if wait && !index.is_behind() {
                    merge_at += (started.elapsed() * MERGE_PAUSE_FACTOR).min(MERGE_PAUSE_MAX);
                }
            }
            Next::Nothing | Next::End => return Ok(()),
        }
        link.note_done();
    }
}
