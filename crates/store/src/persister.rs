//! What is written behind the log: journal and index by one thread, the state by another.
//!
//! The engine hands over jobs through a [`Link`] to each; there are never more than a few, since the engine
//! waits when too much is unwritten. A large state may take its time: who follows the log does not wait for it.

use std::sync::Arc;
use std::time::Duration;

use crate::StoreError;
use crate::index::{IndexFiles, Memtable};
use crate::journal::JournalFlusher;
use crate::state_writer::StateWriter;
use crate::worker_queue::{Ending, Link, Next};
use counterfoil_machine::{self as machine, Instant};

/// Entries merged at once: a few milliseconds.
const MERGE_ENTRIES: usize = 20_000;

/// For so many times as long as that took, the processor is left to others before merging goes on: a merge is in no
/// hurry, and would make proposals wait, on all nodes at the same time.
const MERGE_REST: u32 = 2;

/// The longest rest: a disk that was slow once does not hold a merge up.
const MERGE_REST_MAX: Duration = Duration::from_millis(100);

/// What of journal and index is to be written.
#[derive(Debug)]
pub(crate) enum Job {
    /// A closed table of the index.
    Table(Arc<Memtable>),
    /// The journal's waiting blocks.
    Blocks,
}

/// The body of the persister thread, which begins the one for the state.
#[derive(Debug)]
pub struct Persister {
    pub(crate) link: Arc<Link<Job>>,
    pub(crate) index: IndexFiles,
    pub(crate) journal: JournalFlusher,
    pub(crate) state: StateWriter,
}

impl Persister {
    /// Writes what the engine hands over, until the engine is closed or dropped.
    ///
    /// # Errors
    /// The first fault, which the engine's next call returns too. The node must stop.
    pub fn run(self) -> Result<(), StoreError> {
        // Dropped after the files: whoever hears of the end may open the folder.
        let _ending = Ending(Arc::clone(&self.link));
        let Self { link, mut index, journal, state } = self;
        let (state_link, folder) = (Arc::clone(&state.link), state.folder.clone());
        let closing = Closing(Arc::clone(&link));
        let write_state = move || {
            let _closing = closing;
            state.run();
        };
        machine::spawn("state", write_state)
            .map_err(|error| StoreError::io("begin the thread that writes to", &folder, error))
            .inspect_err(|error| link.note_fault(error))?;
        let result = work(&link, &mut index, &journal, true).inspect_err(|error| link.note_fault(error));
        // Whoever waits for this thread may open the folder again. Whoever gives it more hears of the state's fault, which
        // names a file, and not only that this thread has ended.
        result.and(state_link.join()).inspect_err(|error| link.note_fault(error))
    }

    /// Writes what was handed over by now, on this thread: for tests that want everything in one order.
    #[cfg(test)]
    pub(crate) fn catch_up(&mut self) -> Result<(), StoreError> {
        let files = work(&self.link, &mut self.index, &self.journal, false);
        files.inspect_err(|error| self.link.note_fault(error))?;
        self.state.catch_up()
    }
}

/// Held by the state's thread: when that ends, by a fault or because all is done, so does this one, and the node knows.
struct Closing(Arc<Link<Job>>);

impl Drop for Closing {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// Works until the end; only as long as there is something to do, unless it is to wait for more.
fn work(link: &Link<Job>, index: &mut IndexFiles, journal: &JournalFlusher, wait: bool) -> Result<(), StoreError> {
    let (mut merging, mut merge_at) = (true, Instant::now());
    loop {
        let until = if merging || !wait { Some(merge_at) } else { None };
        match link.next(until) {
            Next::Job(Job::Table(table)) => {
                index.write_table(&table)?;
                merging = true;
            }
            Next::Job(Job::Blocks) => journal.write_out()?,
            Next::Nothing if merging => {
                let begun = Instant::now();
                merging = index.merge_step(MERGE_ENTRIES)?;
                merge_at = Instant::now();
                if wait && !index.is_behind() {
                    merge_at += (begun.elapsed() * MERGE_REST).min(MERGE_REST_MAX);
                }
            }
            Next::Nothing | Next::End => return Ok(()),
        }
        link.note_done();
    }
}
