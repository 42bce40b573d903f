//! The thread that writes the state: pages into the database, and snapshots out of it.
//!
//! The order on disk is what recovery relies on: the journal is synced before the state that speaks of it, and
//! the files of the index's runs stay as long as a state on disk names them.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use crate::checkpoint::Checkpoint;
use crate::file::FolderLock;
use crate::image::Page;
use crate::index::{RunName, Runs};
use crate::journal::JournalFlusher;
use crate::snapshot::{Snapshots, Unverified};
use crate::state::StateStore;
use crate::worker_queue::{Ending, Link, Next};
use crate::{Disk, StoreError};
use counterfoil_machine::Instant;

/// What is to be written.
#[derive(Debug)]
pub(crate) enum Job {
    /// The next pages of a state.
    Part(Part),
    /// The state that was written last, into a snapshot file.
    Copy(Arc<OnceLock<Unverified>>),
}

/// Pages of a state.
#[derive(Debug)]
pub(crate) struct Part {
    /// Whether all pages come, into a fresh database, and not only those that changed.
    pub whole: bool,
    pub pages: Vec<Page>,
    /// With the last ones: what they make.
    pub state: Option<State>,
}

/// What a state on disk is.
#[derive(Debug)]
pub(crate) struct State {
    pub checkpoint: Checkpoint,
    /// How many pages there are in all.
    pub pages: usize,
    /// The index's runs that belong to it.
    pub runs: Runs,
}

/// How the state was written the last time.
#[derive(Debug, Default)]
pub(crate) struct LastWrite {
    took_us: AtomicU64,
    bloated: AtomicBool,
}

impl LastWrite {
    /// How much work it was.
    pub fn took(&self) -> Duration {
        Duration::from_micros(self.took_us.load(Ordering::Relaxed))
    }

    /// Whether the database should be written anew.
    pub fn is_bloated(&self) -> bool {
        self.bloated.load(Ordering::Relaxed)
    }
}

/// The body of the thread.
#[derive(Debug)]
pub(crate) struct StateWriter {
    pub link: Arc<Link<Job>>,
    pub last: Arc<LastWrite>,
    pub disk: Disk,
    /// The state folder.
    pub folder: PathBuf,
    pub journal: JournalFlusher,
    pub snapshots: Snapshots,
    pub store: Option<StateStore>,
    /// What is on disk. Until the next one is, it holds the files of its runs.
    pub stored: Option<State>,
    pub coming: Coming,
    /// Nobody else writes the state until this is dropped, after the database.
    pub _lock: FolderLock,
}

/// A state of which not all has come.
#[derive(Debug, Default)]
pub(crate) struct Coming {
    /// The database for a whole one.
    fresh: Option<StateStore>,
    /// Pages that change the stored one, which changes at once or not at all.
    pages: Vec<Page>,
    took: Duration,
}

impl StateWriter {
    /// Writes what the engine hands over, until the engine is closed or dropped.
    pub fn run(mut self) {
        let ending = Ending(Arc::clone(&self.link));
        // Who asks the link hears of the error.
        let _ = self.work(true);
        // The database is closed before anyone hears of the end, and may open the folder again.
        drop(self);
        drop(ending);
    }

    /// Writes what was handed over by now, on this thread.
    #[cfg(test)]
    pub fn catch_up(&mut self) -> Result<(), StoreError> {
        self.work(false)
    }

    fn work(&mut self, wait: bool) -> Result<(), StoreError> {
        while let Next::Job(job) = self.link.next(if wait { None } else { Some(Instant::now()) }) {
            let result = match job {
                Job::Part(part) => self.add(part),
                Job::Copy(copy) => self.copy(&copy),
            };
            result.inspect_err(|error| self.link.note_fault(error))?;
            self.link.note_done();
        }
        Ok(())
    }

    fn add(&mut self, part: Part) -> Result<(), StoreError> {
        let begun = Instant::now();
        if part.whole && self.coming.fresh.is_none() {
            // sled's threads must be done with the old files before they go.
            drop(self.store.take());
            self.coming.fresh = Some(StateStore::create(&self.disk, &self.folder)?);
        }
        self.coming.pages.extend(part.pages);
        let is_last = part.state.is_some();
        if let Some(state) = part.state {
            self.finish(state)?;
        } else if let Some(fresh) = &self.coming.fresh {
            fresh.fill(&std::mem::take(&mut self.coming.pages))?;
        }
        self.coming.took += begun.elapsed();
        if is_last {
            let took = std::mem::take(&mut self.coming.took);
            self.last.took_us.store(took.as_micros() as u64, Ordering::Relaxed);
        }
        Ok(())
    }

    fn finish(&mut self, state: State) -> Result<(), StoreError> {
        let State { checkpoint, pages, runs } = &state;
        self.journal.sync(checkpoint.sequence)?;
        let runs: Vec<RunName> = runs.iter().map(|run| run.name()).collect();
        let last_pages = std::mem::take(&mut self.coming.pages);
        let store = match self.coming.fresh.take() {
            Some(fresh) => {
                fresh.commit(last_pages, checkpoint, &runs)?;
                fresh.make_current(*pages, checkpoint, || self.link.note_progress())?;
                fresh
            }
            None => {
                let Some(store) = self.store.take() else { return Err(StoreError::Closed) };
                store.commit(last_pages, checkpoint, &runs)?;
                store
            }
        };
        self.last.bloated.store(store.is_bloated(*pages)?, Ordering::Relaxed);
        self.store = Some(store);
        self.stored = Some(state);
        Ok(())
    }

    fn copy(&self, copy: &Arc<OnceLock<Unverified>>) -> Result<(), StoreError> {
        if Arc::strong_count(copy) == 1 {
            // Nobody waits for it any more.
            return Ok(());
        }
        let (Some(store), Some(state)) = (&self.store, &self.stored) else { return Err(StoreError::Closed) };
        let pages = store.pages().map(|page| {
            self.link.note_progress();
            // The state is on disk: who stops does not wait for a copy of it.
            if self.link.is_closing() { Err(StoreError::Closed) } else { page }
        });
        let written = match self.snapshots.write(&state.checkpoint, (state.pages, pages)) {
            // What there is of the file goes with the next start.
            Err(StoreError::Closed) => return Ok(()),
            written => written?,
        };
        // It is set here alone, and once.
        let _ = copy.set(written);
        Ok(())
    }
}
