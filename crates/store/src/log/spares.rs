//! Segments that wait for their use: made of written zeroes, or purged ones. A thread beside the log thread
//! makes them, so that the log thread finds one ready; that is also how space is reserved ahead. Well before the
//! log needs its next segment, that thread makes it of a spare: the header, the name and their syncs take several
//! times as long as a group of entries does.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender};
use std::time::Duration;

use super::files;
use crate::StoreError;
use crate::file::{Access, Disk};
use crate::segment::{self, Record};
use counterfoil_machine::{self as machine, Instant};

/// How much is written and synced at once when a file is filled with zeroes, in bytes. While a disk takes a
/// whole segment in, the log's own small syncs wait for it, and with them whoever wants an answer.
const ZERO_CHUNK_BYTES: usize = 512 << 10;

/// For so many times as long as a chunk took, the disk is left to others before the next one, but no longer than
/// [`REST_MAX`]: the log may come to wait for the spare meanwhile.
const ZERO_REST: u32 = 2;
const REST_MAX: Duration = Duration::from_millis(50);

/// What the spare thread is asked.
pub(super) enum Task {
    /// Make a spare of zeroes.
    Make { path: PathBuf },
    /// Make a spare of a purged segment.
    Recycle { from: PathBuf, path: PathBuf },
    /// Delete a purged segment, or a spare too many.
    Delete { path: PathBuf },
    /// Make the segment of this generation of a spare.
    Begin { spare: PathBuf, generation: u64 },
}

/// What the spare thread answers. A deletion that succeeds is not answered.
pub(super) enum Answer {
    /// A spare is ready.
    Ready(PathBuf),
    /// A spare could not be made; nothing of the log was in it.
    NotMade(StoreError),
    /// The next segment is there.
    Begun,
    /// A segment could not be begun, renamed or deleted.
    Broken(StoreError),
}

/// Does what the log thread asks for.
pub(super) struct Helper {
    pub disk: Disk,
    pub segment_bytes: u64,
    /// Whether the log thread waits.
    pub awaited: Arc<AtomicBool>,
}

impl Helper {
    /// The body of the spare thread: does tasks in order until there can be no more.
    pub fn serve(&self, tasks: &Receiver<Task>, answers: &Sender<Answer>) {
        while let Ok(task) = machine::receive(tasks) {
            if let Some(answer) = self.run_task(task) {
                // The log thread may have ended; what it asked for before is done all the same.
                let _ = answers.send(answer);
            }
        }
    }

    fn run_task(&self, task: Task) -> Option<Answer> {
        let (disk, bytes) = (&self.disk, self.segment_bytes);
        let answer = match task {
            Task::Make { path } => match make(disk, &path, bytes, |took| self.rest_after(took)) {
                Ok(()) => Answer::Ready(path),
                Err(error) => {
                    // Else a full disk stays so by what could not be finished. It is gone at the next start at the latest.
                    let _ = disk.remove_file(&path.with_extension(files::UNFINISHED));
                    Answer::NotMade(error)
                }
            },
            Task::Recycle { from, path } => match disk.rename(&from, &path) {
                Ok(()) => Answer::Ready(path),
                Err(error) => Answer::Broken(error),
            },
            Task::Delete { path } => match delete(disk, &path) {
                Ok(()) => return None,
                Err(error) => Answer::Broken(error),
            },
            Task::Begin { spare, generation } => match begin(disk, &spare, generation, bytes, &[]) {
                Ok(()) => Answer::Begun,
                Err(error) => Answer::Broken(error),
            },
        };
        Some(answer)
    }

    fn rest_after(&self, took: Duration) {
        if !self.awaited.load(Ordering::Relaxed) {
            machine::rest((took * ZERO_REST).min(REST_MAX));
        }
    }
}

/// Deletes a file for good, so that segments leave in the order in which they were purged.
pub(super) fn delete(disk: &Disk, path: &Path) -> Result<(), StoreError> {
    disk.remove_file(path)?;
    disk.sync_folder(folder_of(path))
}

fn folder_of(path: &Path) -> &Path {
    path.parent().unwrap_or(Path::new("."))
}

/// Makes a spare: really written zeroes, since blocks that are only allocated are slow to sync. `rest` is told
/// how long each chunk took.
pub(super) fn make(disk: &Disk, path: &Path, segment_bytes: u64, rest: impl Fn(Duration)) -> Result<(), StoreError> {
    debug_assert!(segment_bytes <= segment::SEGMENT_BYTES_MAX);
    let unfinished = path.with_extension(files::UNFINISHED);
    let file = disk.open(&unfinished, Access::Create)?;
    let zeroes = vec![0; ZERO_CHUNK_BYTES.min(segment_bytes as usize)];
    let mut at = 0;
    while at < segment_bytes {
        let begun = Instant::now();
        let count = zeroes.len().min((segment_bytes - at) as usize);
        file.write_at(&zeroes[..count], at)?;
        file.sync()?;
        at += count as u64;
        rest(begun.elapsed());
    }
    disk.rename(&unfinished, path)
}

/// Makes a segment of a spare: its header and heads first, then its name, each durable before what follows.
pub(super) fn begin(
    disk: &Disk,
    spare: &Path,
    generation: u64,
    segment_bytes: u64,
    heads: &[Record<'_>],
) -> Result<(), StoreError> {
    let file = disk.open(spare, Access::Write)?;
    file.write_at(&segment::encode_header(generation, segment_bytes, heads), 0)?;
    file.sync()?;
    drop(file);
    disk.rename(spare, &files::segment_path(folder_of(spare), generation))
}

/// The segment that follows the one in use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Next {
    NotAsked,
    Coming,
    There,
}

/// The log thread's side.
pub(super) struct Spares {
    dir: PathBuf,
    ready: VecDeque<PathBuf>,
    next_number: u64,
    max: usize,
    /// Spares asked for and not answered yet.
    coming: usize,
    next: Next,
    awaited: Arc<AtomicBool>,
    link: Option<Link>,
}

/// Who does the tasks.
enum Link {
    /// The spare thread.
    Thread { tasks: Sender<Task>, answers: Receiver<Answer> },
    /// The log thread itself, at once: for tests that want everything in one order.
    #[cfg(test)]
    Here { helper: Helper, answers: VecDeque<Answer> },
}

impl Link {
    fn send(&mut self, task: Task) -> Result<(), StoreError> {
        match self {
            Self::Thread { tasks, .. } => tasks.send(task).map_err(|_| StoreError::Closed),
            #[cfg(test)]
            Self::Here { helper, answers } => {
                answers.extend(helper.run_task(task));
                Ok(())
            }
        }
    }

    /// The next answer; waits for it.
    fn receive(&mut self) -> Result<Answer, StoreError> {
        match self {
            Self::Thread { answers, .. } => machine::receive(answers).map_err(|_| StoreError::Closed),
            #[cfg(test)]
            Self::Here { answers, .. } => answers.pop_front().ok_or(StoreError::Closed),
        }
    }

    /// An answer that is there.
    fn try_receive(&mut self) -> Option<Answer> {
        match self {
            Self::Thread { answers, .. } => answers.try_recv().ok(),
            #[cfg(test)]
            Self::Here { answers, .. } => answers.pop_front(),
        }
    }
}

impl Spares {
    pub(super) fn new(dir: PathBuf, ready: VecDeque<PathBuf>, next_number: u64, max: usize) -> Self {
        Self { dir, ready, next_number, max, coming: 0, next: Next::NotAsked, awaited: Arc::default(), link: None }
    }

    /// Who is to do what these spares ask for.
    pub(super) fn helper(&self, disk: &Disk, segment_bytes: u64) -> Helper {
        Helper { disk: disk.clone(), segment_bytes, awaited: Arc::clone(&self.awaited) }
    }

    /// Connects the spare thread, and asks for a spare if there is none.
    ///
    /// # Errors
    /// That of the spare thread.
    pub(super) fn start(&mut self, tasks: Sender<Task>, answers: Receiver<Answer>) -> Result<(), StoreError> {
        self.link = Some(Link::Thread { tasks, answers });
        self.top_up()
    }

    /// As [`Self::start`], without a thread. Once is enough.
    #[cfg(test)]
    pub(super) fn start_here(&mut self, disk: &Disk, segment_bytes: u64) -> Result<(), StoreError> {
        if self.link.is_none() {
            self.link = Some(Link::Here { helper: self.helper(disk, segment_bytes), answers: VecDeque::new() });
        }
        self.top_up()
    }

    /// Lets the spare thread end once it has done what it was asked.
    pub(super) fn stop(&mut self) {
        self.awaited.store(true, Ordering::Relaxed);
        self.link = None;
    }

    fn new_path(&mut self) -> PathBuf {
        self.next_number += 1;
        files::spare_path(&self.dir, self.next_number - 1)
    }

    fn send(&mut self, task: Task) -> Result<(), StoreError> {
        self.link.as_mut().ok_or(StoreError::Closed)?.send(task)
    }

    fn top_up(&mut self) -> Result<(), StoreError> {
        if self.ready.is_empty() && self.coming == 0 {
            let path = self.new_path();
            self.send(Task::Make { path })?;
            self.coming += 1;
        }
        Ok(())
    }

    /// Has the segment of this generation made, the one behind that in use, if a spare is ready for it.
    ///
    /// # Errors
    /// That of the spare thread.
    pub(super) fn begin_ahead(&mut self, generation: u64) -> Result<(), StoreError> {
        self.collect()?;
        if self.next == Next::NotAsked
            && let Some(spare) = self.ready.pop_front()
        {
            self.send(Task::Begin { spare, generation })?;
            self.next = Next::Coming;
            self.top_up()?;
        }
        Ok(())
    }

    /// Returns when the segment of this generation is there, the one behind that in use: at once when it was begun ahead.
    ///
    /// A spare that could not be made is tried once more when it is needed, since space may have
    /// been freed meanwhile: nothing of the log was in it.
    ///
    /// # Errors
    /// Why no spare can be made; [`StoreError::Full`] above all.
    pub(super) fn begin(&mut self, generation: u64) -> Result<(), StoreError> {
        let mut tries = 0;
        loop {
            self.begin_ahead(generation)?;
            self.top_up()?;
            if self.next == Next::There {
                self.next = Next::NotAsked;
                return Ok(());
            }
            if let Some(error) = self.wait()? {
                tries += 1;
                if tries > 1 {
                    return Err(error);
                }
            }
        }
    }

    /// Waits for an answer; gives back why a spare was not made.
    fn wait(&mut self) -> Result<Option<StoreError>, StoreError> {
        self.awaited.store(true, Ordering::Relaxed);
        let answer = self.link.as_mut().ok_or(StoreError::Closed)?.receive();
        self.awaited.store(false, Ordering::Relaxed);
        self.note(answer?)
    }

    fn collect(&mut self) -> Result<(), StoreError> {
        while let Some(answer) = self.link.as_mut().and_then(Link::try_receive) {
            self.note(answer)?;
        }
        Ok(())
    }

    /// Counts an answer; gives back why a spare was not made.
    fn note(&mut self, answer: Answer) -> Result<Option<StoreError>, StoreError> {
        match answer {
            Answer::Ready(path) => {
                self.coming -= 1;
                self.ready.push_back(path);
                Ok(None)
            }
            Answer::NotMade(error) => {
                self.coming -= 1;
                Ok(Some(error))
            }
            Answer::Begun => {
                self.next = Next::There;
                Ok(None)
            }
            Answer::Broken(error) => Err(error),
        }
    }

    /// Gives a purged segment back: kept for use again, or deleted. It must be `whole` to be kept:
    /// of the right size, and with no reader left.
    ///
    /// # Errors
    /// That of the spare thread.
    pub(super) fn give_back(&mut self, from: PathBuf, whole: bool) -> Result<(), StoreError> {
        self.collect()?;
        if !whole || self.ready.len() + self.coming >= self.max {
            return self.send(Task::Delete { path: from });
        }
        let path = self.new_path();
        self.send(Task::Recycle { from, path })?;
        self.coming += 1;
        Ok(())
    }
}
