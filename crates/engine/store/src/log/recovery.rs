//! Log recovery: replays the segments, discards a torn tail, and detects corruption.

use std::collections::VecDeque;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;

use super::files::{self, Name};
use super::spares::{self, Spares};
use super::tail::Tail;
use super::view::{EntryLocation, View};
use super::writer::{LiveSegment, LogWriter, Marks};
use super::{LogOptions, shared::LogInner};
use crate::file::{Access, Disk, File};
use crate::segment::{self, Kind, Leftovers, Record, Segment};
use crate::vote::VoteFile;
use crate::{Position, StoreError};
use counterfoil_core::types::LogIndex;

/// The result of scanning a segment.
struct SegmentScan {
    segment: Arc<Segment>,
    bytes: Vec<u8>,
    heads_end: u64,
    index_max: Option<LogIndex>,
    /// The end offset of the valid records, excluding a trailing `Mark` record.
    tail: u64,
    /// Whether the valid records end with a `Seal` record, which means that the log continues in the next segment.
    sealed: bool,
    /// Whether the segment has been written to after its creation.
    used: bool,
    /// Whether a `Mark` record confirms that the log ends here.
    has_end_mark: bool,
    /// The start offset of the last group (the records that were written with one fsync).
    group: u64,
    leftovers: Leftovers,
    /// The reason why the scan stopped at `tail`.
    end_reason: &'static str,
}

/// Opens or creates the log.
pub(super) fn open(dir: &Path, options: LogOptions) -> Result<LogWriter, StoreError> {
    let disk = options.disk.clone();
    disk.create_dir(dir)?;
    let lock = disk.lock_dir(dir)?;
    let mut generations = Vec::new();
    let mut spare_numbers = Vec::new();
    for name in disk.list(dir)? {
        match files::parse(&name) {
            Name::Segment(generation) => generations.push(generation),
            Name::Spare(number) => spare_numbers.push(number),
            Name::Unfinished => disk.remove_file(&dir.join(name))?,
            Name::Other => {}
        }
    }
    let mut next_spare = spare_numbers.last().map_or(1, |number| number + 1);
    if generations.is_empty() {
        if !options.create {
            return Err(StoreError::Missing {
                path: dir.to_owned(),
                reason: "this node has run before and must have a log",
            });
        }
        create_first(&disk, dir, options.segment_bytes, next_spare, None)?;
        generations.push(1);
    }
    let mut replay = Replay { view: View::new(options.cache_bytes), marks: Marks::default(), expected: None };
    let (segments, tail) = scan_all(&disk, dir, &generations, &mut replay)?;
    replay.check_complete(dir, generations[0])?;
    let mut spares = valid_spares(&disk, dir, &spare_numbers, options.segment_bytes)?;
    if let Some(unused) = generations.get(segments.len()) {
        let (path, spare) = (files::segment_path(dir, *unused), files::spare_path(dir, next_spare));
        if recycle_unused_segment(&disk, &path, &spare, options.segment_bytes)? {
            spares.push_back(spare);
            next_spare += 1;
        }
    }
    let spares = Spares::new(dir.to_owned(), spares, next_spare, options.spares_max);
    let last = segments.back().map_or_else(|| dir.to_owned(), |used| used.segment.file.path().to_owned());
    let vote = replay.marks.vote.as_ref();
    let open_copy = |copy| VoteFile::open(&disk, copy, vote, (&last, tail.end()));
    let vote_file = options.vote_copy.as_ref().map(open_copy).transpose()?;
    let mut view = replay.view;
    view.vote.clone_from(&replay.marks.vote);
    view.committed.clone_from(&replay.marks.committed);
    view.segments = segments.iter().map(|used| (used.segment.generation, Arc::clone(&used.segment))).collect();
    let shared = Arc::new(LogInner::new(view, options.queue_bytes_max, dir.to_owned(), lock));
    Ok(LogWriter { shared, options, spares, segments, tail, marks: replay.marks, marks_due: true, vote_file })
}

/// Creates the first segment. The vote, if any, is written together with the segment header.
pub(super) fn create_first(
    disk: &Disk,
    dir: &Path,
    segment_bytes: u64,
    spare_number: u64,
    vote: Option<&[u8]>,
) -> Result<(), StoreError> {
    let spare = files::spare_path(dir, spare_number);
    spares::make(disk, &spare, segment_bytes, |_| ())?;
    let marks = Marks { vote: vote.map(Bytes::copy_from_slice), ..Marks::default() };
    spares::begin(disk, &spare, 1, segment_bytes, &marks.records())
}

/// Returns the spare segment files that have the right size, and deletes the other spares.
fn valid_spares(
    disk: &Disk,
    dir: &Path,
    numbers: &[u64],
    segment_bytes: u64,
) -> Result<VecDeque<std::path::PathBuf>, StoreError> {
    let mut whole = VecDeque::new();
    for &number in numbers {
        let path = files::spare_path(dir, number);
        if disk.open(&path, Access::Read)?.len()? == segment_bytes {
            whole.push_back(path);
        } else {
            spares::delete(disk, &path)?;
        }
    }
    Ok(whole)
}

/// Turns a prepared but unused segment back into a spare, so that its disk space stays reserved. Deletes the segment
/// instead if it has the wrong size or cannot be read in full. Returns whether it was kept.
fn recycle_unused_segment(disk: &Disk, unused: &Path, spare: &Path, segment_bytes: u64) -> Result<bool, StoreError> {
    let is_intact = match disk.open(unused, Access::Read)?.read_all() {
        Ok(bytes) => bytes.len() as u64 == segment_bytes,
        Err(error) if error.is_corruption() => false,
        Err(error) => return Err(error),
    };
    if is_intact {
        disk.rename(unused, spare)?
    } else {
        spares::delete(disk, unused)?
    }
    Ok(is_intact)
}

fn scan_all(
    disk: &Disk,
    dir: &Path,
    generations: &[u64],
    replay: &mut Replay,
) -> Result<(VecDeque<LiveSegment>, Tail), StoreError> {
    let mut segments = VecDeque::with_capacity(generations.len());
    for (at, &generation) in generations.iter().enumerate() {
        let path = files::segment_path(dir, generation);
        if at > 0 && generations[at - 1] + 1 != generation {
            let missing = files::segment_path(dir, generation - 1);
            return Err(StoreError::Missing { path: missing, reason: "a later segment exists" });
        }
        let scanned = scan(disk.open(&path, Access::Write)?, generation, replay)?;
        let last = at + 1 == generations.len();
        if scanned.sealed && last {
            let missing = files::segment_path(dir, generation + 1);
            return Err(StoreError::Missing {
                path: missing,
                reason: "the previous segment records that the log continues here",
            });
        }
        if scanned.sealed {
            if at + 2 == generations.len() {
                // The process may have exited after writing the seal (the segment's final record) but before fsyncing
                // it. Make the seal durable now: if it were lost later, so would be everything appended to the
                // following segments.
                write_group_again(&scanned)?;
                scanned.segment.file.sync()?;
            }
            segments.push_back(LiveSegment { segment: scanned.segment, index_max: scanned.index_max });
            continue;
        }
        if !last {
            check_unused_successor(disk, dir, generation, generations.len() - at, &scanned)?;
        }
        repair_tail(&scanned)?;
        let tail = Tail::open(disk, &scanned.segment, scanned.tail)?;
        segments.push_back(LiveSegment { segment: scanned.segment, index_max: scanned.index_max });
        return Ok((segments, tail));
    }
    Err(StoreError::Missing { path: dir.to_owned(), reason: "the log has no segment" })
}

/// Checks that an unsealed segment is followed only by a single segment that was prepared but never used.
fn check_unused_successor(
    disk: &Disk,
    dir: &Path,
    generation: u64,
    count: usize,
    unsealed: &SegmentScan,
) -> Result<(), StoreError> {
    let path = files::segment_path(dir, generation + 1);
    let unused = count == 2
        && match disk.open(&path, Access::Read).and_then(|file| scan(file, generation + 1, &mut Replay::default())) {
            Ok(successor) => !successor.used,
            // The next segment is corrupt, but cannot hold log data: a `Mark` record shows that the log ends in the
            // unsealed segment, and records are written to the next segment only after a seal.
            Err(error) if error.is_corruption() && unsealed.has_end_mark => true,
            Err(error) => return Err(error),
        };
    if !unused {
        let reason = format!("{}, but the log continues in the next segment", unsealed.end_reason);
        return Err(StoreError::corrupt(unsealed.segment.file.path(), unsealed.tail, reason));
    }
    Ok(())
}

/// Reads a segment and replays its records up to the first invalid one.
fn scan(file: File, generation: u64, replay: &mut Replay) -> Result<SegmentScan, StoreError> {
    let bytes = file.read_all()?;
    let segment::Header { heads_end, durable } = segment::check_header(file.path(), &bytes, generation)?;
    let segment = Arc::new(Segment { generation, bytes: bytes.len() as u64, file });
    let mut scanned = SegmentScan {
        segment,
        heads_end,
        index_max: None,
        tail: segment::SEGMENT_HEADER_BYTES as u64,
        sealed: false,
        used: false,
        has_end_mark: false,
        group: heads_end,
        leftovers: Leftovers::default(),
        end_reason: "no room for a record",
        bytes,
    };
    loop {
        let at = scanned.tail;
        let record = match segment::decode_record(&scanned.bytes[at as usize..], generation, at) {
            Ok(record) if at >= heads_end && record.synced_before < heads_end => {
                scanned.end_reason = "head record outside the segment's head area";
                break;
            }
            Ok(record) if record.synced_before > at => {
                scanned.end_reason = "the record claims that the log was already fsynced beyond the record's start";
                break;
            }
            Ok(record) => record,
            Err(reason) => {
                scanned.end_reason = reason;
                break;
            }
        };
        if record.kind == Kind::Mark {
            (scanned.used, scanned.has_end_mark) = (true, true);
            scanned.end_reason = "the log ends here";
            break;
        }
        if at >= heads_end {
            scanned.used = true;
            scanned.group = record.synced_before;
        }
        replay.take(&record, generation, at).map_err(|reason| corrupt(&scanned.segment, at, reason))?;
        if record.kind == Kind::Entry {
            scanned.index_max = scanned.index_max.max(Some(record.position.index));
        }
        scanned.tail += record.disk_bytes() as u64;
        if record.kind == Kind::Seal {
            scanned.sealed = true;
            break;
        }
    }
    if scanned.tail < heads_end {
        return Err(corrupt(&scanned.segment, scanned.tail, scanned.end_reason));
    }
    if !scanned.sealed {
        scanned.leftovers = segment::find_leftovers(&scanned.bytes, generation, scanned.tail);
        if scanned.leftovers.synced.max(durable) > scanned.tail {
            let reason = format!("{}, in data that was already fsynced", scanned.end_reason);
            return Err(corrupt(&scanned.segment, scanned.tail, reason));
        }
    }
    Ok(scanned)
}

fn corrupt(segment: &Segment, offset: u64, reason: impl Into<String>) -> StoreError {
    StoreError::corrupt(segment.file.path(), offset, reason)
}

/// Rewrites a segment's last group before the caller fsyncs it. A failed fsync before the crash may have left the group
/// only in the page cache, marked clean. Rewriting dirties the pages so that they reach the disk.
fn write_group_again(scanned: &SegmentScan) -> Result<(), StoreError> {
    let group = &scanned.bytes[scanned.group as usize..scanned.tail as usize];
    if group.is_empty() { Ok(()) } else { scanned.segment.file.write_at(group, scanned.group) }
}

/// Prepares the last segment for appends: makes the valid records durable and durably erases the torn tail.
fn repair_tail(scanned: &SegmentScan) -> Result<(), StoreError> {
    let file = &scanned.segment.file;
    write_group_again(scanned)?;
    if scanned.leftovers.end > scanned.tail {
        // Overwrite the torn group with zeroes. Otherwise an intact record in that group could become part of the log
        // again when new records end exactly where it starts.
        file.write_at(&vec![0; (scanned.leftovers.end - scanned.tail) as usize], scanned.tail)?;
    }
    file.sync()?;
    let mut mark = Vec::new();
    let record = Record {
        kind: Kind::Mark,
        position: Position::default(),
        synced_before: scanned.tail.max(scanned.heads_end),
        payload: &[],
    };
    segment::encode_record(&mut mark, scanned.segment.generation, scanned.tail, &record);
    file.write_at(&mark, scanned.tail)?;
    segment::note_durable(file, scanned.tail)?;
    file.sync()
}

/// The state rebuilt by replaying records.
#[derive(Default)]
struct Replay {
    view: View,
    marks: Marks,
    /// The index that the next entry must have, once it is known.
    expected: Option<u64>,
}

impl Replay {
    fn take(&mut self, record: &Record<'_>, generation: u64, offset: u64) -> Result<(), String> {
        let position = record.position;
        if position.index == LogIndex(u64::MAX) {
            return Err("the log index is out of range".to_owned());
        }
        match record.kind {
            Kind::Entry => {
                let index = position.index.0;
                if let Some(expected) = self.expected
                    && expected != index
                {
                    return Err(format!("found entry {index}, expected {expected}"));
                }
                self.expected = Some(index + 1);
                let location = EntryLocation { generation, offset: offset as u32 };
                self.view.restore(position, record.payload.len() as u32, location);
            }
            Kind::Vote => self.marks.vote = Some(Bytes::copy_from_slice(record.payload)),
            Kind::Committed => self.marks.committed = Some(Bytes::copy_from_slice(record.payload)),
            Kind::Truncate => {
                self.view.truncate_after(Some(position));
                self.expected = Some(position.index.0 + 1);
            }
            Kind::TruncateAll => {
                self.view.truncate_after(None);
                self.expected = self.marks.purged.map(|purged| purged.index.0 + 1);
            }
            Kind::Purge => {
                self.view.purge_to(position);
                self.marks.purged = self.view.purged;
                self.expected = self.expected.map(|expected| expected.max(position.index.0 + 1));
            }
            Kind::Seal | Kind::Mark => {}
        }
        Ok(())
    }

    /// Returns an error if the first segments of the log are missing.
    fn check_complete(&self, dir: &Path, first_generation: u64) -> Result<(), StoreError> {
        let complete = match (self.marks.purged, self.view.first()) {
            (None, _) => first_generation == 1,
            (Some(purged), Some(first)) => first == purged.index.0 + 1,
            (Some(_), None) => true,
        };
        if complete {
            return Ok(());
        }
        let path = files::segment_path(dir, first_generation - 1);
        Err(StoreError::Missing { path, reason: "the log does not start right after its last purged entry" })
    }
}
