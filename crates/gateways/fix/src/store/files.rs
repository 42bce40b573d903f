//! The files of the session store: one directory per session.
//!
//! **One owner.** A gateway holds an exclusive file lock while it serves a session. The lock has no timeout, so a paused
//! gateway keeps its sessions, and a killed one loses them at once.
//!
//! **No fsync per message.** Commits are appended to a log. The page cache preserves them if the process crashes, but
//! they may be lost if the host crashes. The owner therefore durably reserves blocks of outgoing sequence numbers. If
//! the owner did not close the store, a next owner on another host or after a reboot skips the rest of the block, so
//! that no number is used twice.
//!
//! **Bounded size.** Each commit has the complete state, so older segments of the log are needed only for their
//! messages. They are deleted, oldest first, when the log exceeds its limit.

mod segment;
#[cfg(test)]
mod tests;

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, Read as _, Write as _};
use std::ops::RangeInclusive;
use std::os::unix::fs::{DirBuilderExt as _, FileExt as _};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use tokio::runtime::{Handle, RuntimeFlavor};

use self::segment::Segment;
use super::record::{self, Commit, End, RESERVATION_SIZE, Reservation, StoredMessage};
use crate::error::Error;

/// The number of bytes appended to a segment after which a new segment starts.
const SEGMENT_BYTES: u64 = 8 << 20;
const BOOT_ID_FILE: &str = "/proc/sys/kernel/random/boot_id";
/// The store contains orders and fills, so other users must not read it.
const DIRECTORY_MODE: u32 = 0o770;

/// The settings of a gateway's stores.
#[derive(Debug, Clone)]
pub struct StoreOptions {
    retained_bytes: u64,
    segment_bytes: u64,
    fsync: bool,
    boot_id: String,
}

impl StoreOptions {
    pub fn new(retained_bytes: u64, fsync: bool) -> Self {
        // Without a boot id, every other process counts as another host.
        let boot_id = fs::read_to_string(BOOT_ID_FILE).unwrap_or_else(|_| counterfoil_machine::random().to_string());
        Self { retained_bytes, segment_bytes: SEGMENT_BYTES, fsync, boot_id }
    }
}

/// The state that a directory held when it was opened.
#[derive(Debug)]
pub struct Found {
    /// The last commit, without messages.
    pub state: Commit,
    /// Whether the previous owner may have sent messages whose commits were lost.
    pub may_be_stale: bool,
}

/// The locked directory of one session. It must not be used after an error.
#[derive(Debug)]
pub struct Files {
    dir: PathBuf,
    options: StoreOptions,
    lock: File,
    segment: Segment,
    file: File,
    /// The number of bytes that may be appended before a new segment starts.
    room: u64,
    next_outgoing: u64,
    /// This owner's [`Reservation::limit`]; 0 before its first commit.
    limit: u64,
    epoch: u64,
}

/// Creates a directory for stores.
pub fn create_dir(dir: &Path) -> Result<(), Error> {
    blocking(dir, || DirBuilder::new().recursive(true).mode(DIRECTORY_MODE).create(dir))
}

/// Runs file operations that wait for the disk, while the runtime's other tasks move to another thread.
fn blocking<T>(dir: &Path, work: impl FnOnce() -> io::Result<T>) -> Result<T, Error> {
    let has_workers = Handle::try_current().is_ok_and(|it| it.runtime_flavor() == RuntimeFlavor::MultiThread);
    let result = if has_workers { tokio::task::block_in_place(work) } else { work() };
    result.map_err(|error| Error::File(dir.to_owned(), error))
}

impl Files {
    /// Locks and reads a store, creating it if necessary. Returns `None` if another connection has locked it.
    pub fn open(dir: &Path, options: &StoreOptions) -> Result<Option<(Self, Found)>, Error> {
        create_dir(dir)?;
        blocking(dir, || {
            let lock = File::options().read(true).write(true).create(true).truncate(false).open(dir.join("lock"))?;
            match lock.try_lock() {
                Ok(()) => Self::recover(dir, options.clone(), lock).map(Some),
                Err(TryLockError::WouldBlock) => Ok(None),
                Err(TryLockError::Error(error)) => Err(error),
            }
        })
    }

    fn recover(dir: &Path, options: StoreOptions, mut lock: File) -> io::Result<(Self, Found)> {
        let mut bytes = Vec::new();
        lock.read_to_end(&mut bytes)?;
        let previous: Reservation = match record::decode(&mut bytes.as_slice()) {
            Err(End::Clean) => Reservation::default(),
            other => other.map_err(|_| io::Error::other("the lock file is corrupt"))?,
        };
        let segment = match Segment::list(dir)?.pop() {
            Some(segment) => segment,
            None if bytes.is_empty() => Self::initialize(dir)?,
            None => return Err(io::Error::other("the log files are missing")),
        };
        let contents = segment.read(dir)?;
        let may_be_stale = previous.limit > 0 && previous.boot_id != options.boot_id;
        // A crash of the process can truncate the last commit, and a crash of the host can leave anything.
        let is_valid = contents.end == End::Clean || (contents.end == End::Incomplete && previous.limit > 0);
        let last = contents.commits.last().filter(|_| is_valid || may_be_stale);
        let last = last.ok_or_else(|| segment.corruption(&contents))?;
        // Version 0.2.0 omitted the application's state from some commits.
        let application = contents.commits.iter().map(|commit| &commit.application).rfind(|it| !it.is_empty());
        let mut state = Commit { application: application.cloned().unwrap_or_default(), ..last.state() };
        let file = File::options().append(true).open(segment.path(dir))?;
        let metadata = file.metadata()?;
        if state.owner == 0 {
            let modified = metadata.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
            state.claimed_at = if state.time == 0 { modified.as_nanos() as u64 } else { state.time };
        }
        if metadata.len() != contents.bytes {
            file.set_len(contents.bytes)?;
        }
        let mut room = options.segment_bytes.saturating_sub(contents.bytes);
        if may_be_stale {
            // Skip the reserved numbers. `room = 0` forces a new segment, which makes the new sequence number durable
            // before the previous owner's reservation is overwritten.
            (state.next_outgoing, room) = (state.next_outgoing.max(previous.limit), 0);
        }
        let (dir, epoch, next_outgoing) = (dir.to_owned(), segment.epoch, state.next_outgoing);
        let files = Self { dir, options, lock, segment, file, room, next_outgoing, limit: 0, epoch };
        Ok((files, Found { state, may_be_stale }))
    }

    fn initialize(dir: &Path) -> io::Result<Segment> {
        let segment = Segment { first_seq_num: 1, ..Segment::default() };
        segment.create(dir, &Commit::first())?;
        File::open(dir.join(".."))?.sync_all()?;
        Ok(segment)
    }

    /// Restarts the outgoing sequence at a number. The next commit discards the stored messages.
    pub const fn restart_at(&mut self, next_outgoing: u64) {
        (self.next_outgoing, self.room, self.limit) = (next_outgoing, 0, 0);
        self.epoch += 1;
    }

    /// Stores a commit. Its messages may be sent once this returns.
    pub fn commit(&mut self, commit: &Commit) -> Result<(), Error> {
        assert!(commit.next_outgoing >= self.next_outgoing, "a sequence number is never reused");
        let starts_segment = self.room == 0;
        if starts_segment {
            blocking(&self.dir.clone(), || self.start_segment(commit))?;
        }
        if commit.next_outgoing > self.limit {
            self.reserve(commit.next_outgoing + RESERVATION_SIZE)?;
        }
        if !starts_segment {
            let bytes = record::encode(commit);
            self.file.write_all(&bytes).map_err(|error| Error::File(self.dir.clone(), error))?;
            self.room = self.room.saturating_sub(bytes.len() as u64);
        }
        if self.options.fsync {
            blocking(&self.dir, || self.file.sync_data())?;
        }
        self.next_outgoing = commit.next_outgoing;
        Ok(())
    }

    /// Makes all commits durable, and then replaces the reservation with a write to a single sector.
    fn reserve(&mut self, limit: u64) -> Result<(), Error> {
        self.limit = limit;
        blocking(&self.dir, || {
            self.file.sync_data()?;
            self.lock
                .write_all_at(&record::encode(&Reservation { boot_id: self.options.boot_id.clone(), limit }), 0)?;
            self.lock.sync_data()
        })
    }

    fn start_segment(&mut self, first: &Commit) -> io::Result<()> {
        self.file.sync_data()?;
        let older = Segment::list(&self.dir)?;
        self.segment = Segment { index: self.segment.index + 1, epoch: self.epoch, first_seq_num: self.next_outgoing };
        self.file = self.segment.create(&self.dir, first)?;
        self.room = self.options.segment_bytes;
        let mut retained = 0;
        for segment in older.into_iter().rev() {
            let path = segment.path(&self.dir);
            if retained >= self.options.retained_bytes || segment.epoch != self.epoch {
                fs::remove_file(path)?;
            } else {
                retained += fs::metadata(path)?.len();
            }
        }
        Ok(())
    }

    /// Reads the messages in `range` from the one segment in which the range starts. Also returns the last sequence
    /// number that this read covers.
    pub fn messages(&self, range: RangeInclusive<u64>) -> Result<(Vec<StoredMessage>, u64), Error> {
        blocking(&self.dir, || {
            let mut segments = Segment::list(&self.dir)?;
            segments.retain(|segment| segment.epoch == self.epoch);
            let (earlier, later) = segments.split_at(segments.partition_point(|it| it.first_seq_num <= *range.start()));
            let through = later.first().map_or(u64::MAX, |next| next.first_seq_num - 1).min(*range.end());
            let Some(segment) = earlier.last() else {
                tracing::warn!(from = range.start(), through, "some messages are no longer stored");
                return Ok((Vec::new(), through));
            };
            let messages = segment.commits(&self.dir)?.into_iter().flat_map(|commit| commit.messages);
            Ok((messages.filter(|message| (*range.start()..=through).contains(&message.seq_num)).collect(), through))
        })
    }

    /// Makes all commits durable and releases the lock.
    pub fn close(mut self) -> Result<(), Error> {
        // Without a commit, the previous owner's reservation still applies.
        if self.limit == 0 { Ok(()) } else { self.reserve(0) }
    }
}
