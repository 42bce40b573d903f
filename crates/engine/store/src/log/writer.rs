//! The log thread: writes queued operations as one group, fsyncs once, and runs their callbacks.

use std::collections::VecDeque;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use bytes::Bytes;

use super::shared::{Idle, LogInner, LogOp, Work};
use super::spares::Spares;
use super::tail::Tail;
use super::view::EntryLocation;
use super::{Done, LogOptions, files};
use crate::file::Access;
use crate::segment::{self, Kind, RECORD_HEADER_BYTES, Record, SEGMENT_HEADER_BYTES, Segment, record_bytes};
use crate::vote::VoteFile;
use crate::{Position, StoreError};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::LogIndex;
use counterfoil_machine as machine;

/// How long the log is idle before it is marked. The delay saves a write after each group of a caller that sends one
/// command at a time.
const MARK_DELAY: Duration = Duration::from_millis(20);

/// The log's metadata (vote, commit mark and purge position) as of the last record written.
#[derive(Debug, Clone, Default)]
pub(super) struct Marks {
    pub vote: Option<Bytes>,
    pub committed: Option<Bytes>,
    pub purged: Option<Position>,
}

impl Marks {
    pub(super) fn records(&self) -> Vec<Record<'_>> {
        let record = |kind, position, payload| Record { kind, position, synced_before: 0, payload };
        let mut records = Vec::with_capacity(3);
        records.extend(self.vote.as_ref().map(|vote| record(Kind::Vote, Position::default(), vote)));
        records.extend(self.committed.as_ref().map(|mark| record(Kind::Committed, Position::default(), mark)));
        records.extend(self.purged.map(|purged| record(Kind::Purge, purged, &[][..])));
        records
    }
}

/// A segment and its highest entry index, which determines when the segment can be released.
#[derive(Debug)]
pub(super) struct LiveSegment {
    pub segment: Arc<Segment>,
    pub index_max: Option<LogIndex>,
}

/// An entry written in the current group.
struct WrittenEntry {
    index: LogIndex,
    serial: u64,
    location: EntryLocation,
}

/// The state and main loop of the log thread.
pub struct LogWriter {
    pub(super) shared: Arc<LogInner>,
    pub(super) options: LogOptions,
    pub(super) spares: Spares,
    /// Every segment, oldest first; the last one is active.
    pub(super) segments: VecDeque<LiveSegment>,
    pub(super) tail: Tail,
    pub(super) marks: Marks,
    /// Whether the next group must write `marks` again. Set at startup, because a crash may have torn the active
    /// segment's first group, which held that segment's copy of the marks.
    pub(super) marks_due: bool,
    /// The vote's second copy, if configured.
    pub(super) vote_file: Option<VoteFile>,
}

impl std::fmt::Debug for LogWriter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "writer of the {:?}", self.shared)
    }
}

impl Drop for LogWriter {
    fn drop(&mut self) {
        // Fail pending operations however the thread exits, so that no caller waits forever.
        let ended = self.shared.lock().ended.clone();
        self.shared.fail(&ended.unwrap_or(StoreError::Closed));
    }
}

/// Returns the maximum payload size of an entry, in bytes, for the given segment size.
pub(super) fn entry_bytes_max(segment_bytes: u64) -> u64 {
    // The metadata records at the start of a segment use far less than 25% of it.
    segment_bytes / 4 * 3 - SEGMENT_HEADER_BYTES as u64 - 2 * RECORD_HEADER_BYTES as u64
}

impl LogWriter {
    /// Writes and fsyncs queued operations until the log is closed or fails.
    ///
    /// # Errors
    /// Returns the error that stopped the log, which all pending and later callers also receive. The node must stop.
    pub fn run(mut self) -> Result<(), StoreError> {
        let result = self.run_with_spares();
        if let Err(error) = &result {
            self.shared.fail(error);
        }
        result
    }

    fn run_with_spares(&mut self) -> Result<(), StoreError> {
        let (tasks, tasks_out) = mpsc::channel();
        let (results_in, results) = mpsc::channel();
        let helper = self.spares.helper(&self.options.disk, self.options.segment_bytes, Arc::clone(&self.shared.syncs));
        // If the spare thread panics, the channel closes without a message.
        let (ended_in, ended) = mpsc::sync_channel(1);
        let help = move || {
            helper.serve(&tasks_out, &results_in);
            let _ = ended_in.send(());
        };
        machine::spawn("log-spares", help)
            .map_err(|error| StoreError::io("start a thread for", &self.shared.dir, error))?;
        let result = self.spares.start(tasks, results).and_then(|()| self.serve());
        self.spares.stop();
        let helped = machine::receive(&ended).map_err(|_| StoreError::Closed);
        result.and(helped)
    }

    fn serve(&mut self) -> Result<(), StoreError> {
        while self.process_next_group()? {
            self.mark_if_idle_for(MARK_DELAY)?;
        }
        Ok(())
    }

    /// Waits for one group and processes it. Returns whether more groups may follow.
    fn process_next_group(&mut self) -> Result<bool, StoreError> {
        let work = self.shared.next_work(self.options.group_bytes_max)?;
        let last = work.last;
        Arc::clone(&self.shared.syncs).watch(|| {
            self.group(work)?;
            if last { self.finish() } else { Ok(()) }
        })?;
        Ok(!last)
    }

    /// Processes the queued operations on the calling thread, for tests that need a deterministic order. Blocks unless
    /// an operation is queued or the log is closed.
    #[cfg(test)]
    pub(crate) fn step(&mut self) -> Result<(), StoreError> {
        let (disk, segment_bytes) = (self.options.disk.clone(), self.options.segment_bytes);
        let result = self.spares.start_inline(&disk, segment_bytes).and_then(|()| self.process_next_group());
        let result = result.and_then(|_| self.mark_if_idle_for(Duration::ZERO));
        if let Err(error) = &result {
            self.shared.fail(error);
        }
        result
    }

    /// Writes and fsyncs one group, then runs its callbacks.
    fn group(&mut self, work: Work) -> Result<(), StoreError> {
        let mut written_entries = Vec::new();
        let mut waiting = Vec::with_capacity(work.jobs.len());
        let last = work.last;
        let written = self.write_group(work, &mut written_entries, &mut waiting);
        if let Err(error) = written {
            self.shared.fail(&error);
            for done in waiting {
                done(Err(error.clone()));
            }
            return Err(error);
        }
        assert!(self.tail.is_durable(), "a group must be durable before its callbacks");
        let mut inner = self.shared.lock();
        for entry in written_entries {
            inner.view.location(entry.index, entry.serial, entry.location);
        }
        inner.view.shrink_cache();
        drop(inner);
        for done in waiting {
            done(Ok(()));
        }
        if !last {
            self.prepare_next_segment()?;
        }
        self.release_purged()
    }

    fn write_group(
        &mut self,
        work: Work,
        written_entries: &mut Vec<WrittenEntry>,
        waiting: &mut Vec<Done>,
    ) -> Result<(), StoreError> {
        // Collect the callbacks first, so that all of them run even if a write below fails.
        let mut ops = Vec::with_capacity(work.jobs.len());
        for job in work.jobs {
            waiting.push(job.done);
            ops.push(job.op);
        }
        if std::mem::take(&mut self.marks_due) {
            for Record { kind, position, payload, .. } in self.marks.clone().records() {
                self.put(kind, position, payload)?;
            }
        }
        let mut voted = false;
        for op in ops {
            match op {
                LogOp::Append { entries, first_serial } => {
                    for (entry, serial) in entries.iter().zip(first_serial..) {
                        let location = self.put(Kind::Entry, entry.position, &entry.bytes)?;
                        let index = entry.position.index;
                        written_entries.push(WrittenEntry { index, serial, location });
                        if let Some(active) = self.segments.back_mut() {
                            active.index_max = active.index_max.max(Some(index));
                        }
                    }
                }
                LogOp::Vote(_) if injected_bugs::is_active(Bug::VoteNotPersisted) => {}
                LogOp::Truncate(_) if injected_bugs::is_active(Bug::TruncationForgotten) => {}
                LogOp::Vote(vote) => {
                    self.put(Kind::Vote, Position::default(), &vote)?;
                    self.marks.vote = Some(vote);
                    voted = true;
                }
                LogOp::Truncate(Some(last)) => drop(self.put(Kind::Truncate, last, &[])?),
                LogOp::Truncate(None) => drop(self.put(Kind::TruncateAll, Position::default(), &[])?),
                LogOp::Purge(position) => {
                    self.put(Kind::Purge, position, &[])?;
                    if self.marks.purged.is_none_or(|purged| purged.index < position.index) {
                        self.marks.purged = Some(position);
                    }
                }
            }
        }
        self.put_committed(work.committed)?;
        if injected_bugs::is_active(Bug::AcknowledgedBeforeSync) {
            waiting.drain(..).for_each(|done| done(Ok(())));
        }
        self.sync()?;
        // Write the vote's second copy only after the log's fsync. If the copy is ever newer than the log, that proves
        // that the log lost data.
        match (&mut self.vote_file, &self.marks.vote) {
            (Some(file), Some(vote)) if voted => file.write(vote),
            _ => Ok(()),
        }
    }

    fn put_committed(&mut self, committed: Option<Bytes>) -> Result<(), StoreError> {
        let Some(committed) = committed else { return Ok(()) };
        self.put(Kind::Committed, Position::default(), &committed)?;
        self.marks.committed = Some(committed);
        Ok(())
    }

    fn active(&self) -> Arc<Segment> {
        Arc::clone(&self.segments.back().expect("there is always an active segment").segment)
    }

    /// Adds a record to the group, rotating to the next segment if the active one is full.
    fn put(&mut self, kind: Kind, position: Position, payload: &[u8]) -> Result<EntryLocation, StoreError> {
        let max = entry_bytes_max(self.options.segment_bytes);
        if payload.len() as u64 > max {
            return Err(StoreError::TooLarge { bytes: payload.len() as u64, max });
        }
        let needed = (record_bytes(payload.len()) + RECORD_HEADER_BYTES) as u64;
        if self.tail.end() + needed > self.active().bytes {
            self.rotate()?;
        }
        Ok(self.tail.push(kind, position, payload))
    }

    fn sync(&mut self) -> Result<(), StoreError> {
        if self.tail.is_durable() { Ok(()) } else { self.shared.syncs.time(|| self.tail.sync()) }
    }

    /// Rotates to the next segment. The order of the steps matters for crash safety; see [`segment`].
    fn rotate(&mut self) -> Result<(), StoreError> {
        let generation = self.active().generation + 1;
        self.spares.begin(generation)?;
        let path = files::segment_path(&self.shared.dir, generation);
        let file = self.options.disk.open(&path, Access::Write)?;
        let segment = Arc::new(Segment { generation, bytes: self.options.segment_bytes, file });
        let next_tail = Tail::open(&self.options.disk, &segment, SEGMENT_HEADER_BYTES as u64)?;
        self.tail.push(Kind::Seal, Position::default(), &[]);
        self.sync()?;
        self.tail = next_tail;
        self.shared.lock().view.segments.insert(generation, Arc::clone(&segment));
        self.segments.push_back(LiveSegment { segment, index_max: None });
        // Write the vote, commit mark and purge position again in the new segment, so that they survive when the older
        // segments are released.
        let marks = self.marks.clone();
        for Record { kind, position, payload, .. } in marks.records() {
            self.tail.push(kind, position, payload);
        }
        Ok(())
    }

    /// Starts preparing the next segment once the active one is half full, so that rotation does not wait for the
    /// header write and the rename.
    fn prepare_next_segment(&mut self) -> Result<(), StoreError> {
        let active = self.active();
        if self.tail.end() < active.bytes / 2 { Ok(()) } else { self.spares.begin_ahead(active.generation + 1) }
    }

    /// Releases the segments whose entries are all purged, oldest first.
    fn release_purged(&mut self) -> Result<(), StoreError> {
        let Some(purged) = self.marks.purged else { return Ok(()) };
        while self.segments.len() > 1 && self.segments[0].index_max.is_none_or(|index| index <= purged.index) {
            let Some(used) = self.segments.pop_front() else { break };
            self.shared.lock().view.segments.remove(&used.segment.generation);
            let path = files::segment_path(&self.shared.dir, used.segment.generation);
            let unread = Arc::strong_count(&used.segment) == 1;
            let whole = unread && used.segment.bytes == self.options.segment_bytes;
            drop(used);
            self.spares.release(path, whole)?;
        }
        Ok(())
    }

    /// If nothing is queued within `delay`, ends the log with a `Mark` record, which holds the durable offset. Recovery
    /// uses it to distinguish corruption of the last group from a torn tail. The mark is not fsynced, because losing it
    /// loses no data.
    fn mark_if_idle_for(&mut self, delay: Duration) -> Result<(), StoreError> {
        let Some(Idle { committed }) = self.shared.stays_idle(delay) else { return Ok(()) };
        Arc::clone(&self.shared.syncs).watch(|| {
            self.put_committed(committed)?;
            self.tail.write_with_mark()
        })
    }

    fn finish(&mut self) -> Result<(), StoreError> {
        self.sync()?;
        self.tail.write_with_mark()?;
        segment::note_durable(&self.active().file, self.tail.end())?;
        self.active().file.sync()
    }
}
