//! Journal recovery: finds the records to keep, truncates the rest, and fails if required records are missing.

use std::collections::VecDeque;
use std::path::Path;

use super::JournalBase;
use super::block::Block;
use super::contents;
use super::files::{self, Tail};
use super::locations::{BlockLocation, BlockLocations};
use super::output::OutputState;
use super::scan::{self, Corruption, Cursor, ScanControl};
use super::shared::JournalState;
use crate::StoreError;
use crate::file::{Access, Disk, File};
use counterfoil_core::types::Sequence;

/// The part of the journal to keep.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum KeepRange {
    /// Everything up to this event, which must be present.
    UpTo(Sequence),
    /// The longest intact prefix.
    IntactPrefix,
}

impl KeepRange {
    fn limit(self) -> Sequence {
        match self {
            Self::UpTo(keep) => keep,
            Self::IntactPrefix => Sequence(u64::MAX),
        }
    }
}

/// A recovered journal, ready for appends.
pub(super) struct RecoveredJournal {
    pub inner: JournalState,
    pub output: OutputState,
}

/// Opens the journal's files after `base`, and truncates everything that is not kept.
pub(super) fn recover(
    disk: &Disk,
    dir: &Path,
    base: JournalBase,
    keep: KeepRange,
) -> Result<RecoveredJournal, StoreError> {
    if keep.limit() < base.last {
        return Err(StoreError::Pruned { path: dir.to_owned(), event: keep.limit().plus(1), base: base.last });
    }
    let numbers = scan::segments(disk, dir, base.segments)?;
    let mut found = find_blocks(disk, dir, base, &numbers, keep)?;
    let tails = open_tails(disk, dir)?;
    let (tail, tail_write) = read_tails(&tails, &mut found)?;
    let open = choose_open(&mut found, tail, keep.limit());
    check_kept(dir, &found, &open, keep)?;
    let cursor = found.cursor;
    let inner = JournalState {
        locations: found.locations,
        written: cursor.last,
        digest: cursor.digest,
        open: open.clone(),
        pending: VecDeque::new(),
        pending_bytes: 0,
        ended: None,
    };
    let mut output = OutputState {
        disk: disk.clone(),
        dir: dir.to_owned(),
        segment: None,
        offset: cursor.offset,
        number: cursor.number,
        digest: cursor.digest,
        tails,
        tail_write,
        synced: inner.last(),
        unsynced: Vec::new(),
        dirty: false,
        new_names: false,
        unsynced_bytes: 0,
    };
    // Make the tail durable before truncating the segments, because the tail's records may have been copied from a
    // block that is about to be truncated. Write the tail even if it is empty, so that it supersedes the older tail.
    output.write_tail(&open)?;
    output.segment = cut(disk, dir, &numbers, &cursor)?;
    Ok(RecoveredJournal { inner, output })
}

/// The result of scanning the segments.
struct SegmentScan {
    cursor: Cursor,
    locations: BlockLocations,
    /// The records of the block that extends past the truncation point.
    boundary: Option<Block>,
    /// Corruption found during the scan. It is reported only if required records are missing.
    corruption: Vec<Corruption>,
}

fn find_blocks(
    disk: &Disk,
    dir: &Path,
    base: JournalBase,
    numbers: &[u64],
    keep: KeepRange,
) -> Result<SegmentScan, StoreError> {
    let check_all = keep == KeepRange::IntactPrefix;
    let (mut cursor, mut corruption) = (Cursor::at(disk, base), Vec::new());
    let (mut locations, mut boundary) = (BlockLocations::new(disk.segment_blocks, base), None);
    for &number in numbers {
        if !check_all && let Some(first) = contents::skip_segment(disk, dir, number, keep.limit(), &mut cursor)? {
            locations.push_segment(first);
            continue;
        }
        let walked = scan::walk_from(cursor, disk, dir, &[number], |visited| {
            let header = &visited.header;
            let extends_past_limit = header.last > keep.limit();
            if extends_past_limit || check_all {
                match scan::read_block(&visited) {
                    Ok(block) if extends_past_limit => boundary = Some(block),
                    Ok(_) => {}
                    Err(StoreError::Corrupt { path, offset, reason }) => {
                        corruption.push(Corruption { path, offset, reason });
                        return Ok(ScanControl::Stop);
                    }
                    Err(error) => return Err(error),
                }
            }
            if extends_past_limit {
                return Ok(ScanControl::Stop);
            }
            let place = BlockLocation::of(header, visited.offset);
            if let Some(blocks) = locations.filled_by(place) {
                contents::write(disk, visited.file, number, blocks)?;
            }
            locations.push(place);
            Ok(ScanControl::On)
        })?;
        cursor = walked.0;
        corruption.extend(walked.1);
        if boundary.is_some() || !corruption.is_empty() {
            break;
        }
    }
    Ok(SegmentScan { cursor, locations, boundary, corruption })
}

fn open_tails(disk: &Disk, dir: &Path) -> Result<[File; 2], StoreError> {
    let mut created = false;
    let mut open = |place| {
        let path = files::tail_path(dir, place);
        let exists = disk.exists(&path)?;
        created |= !exists;
        disk.open(&path, if exists { Access::Write } else { Access::Create })
    };
    let tails = [open(0)?, open(1)?];
    if created {
        disk.sync_dir(dir)?;
    }
    Ok(tails)
}

/// Returns the newest intact tail, if it continues from the last block, and the counter for the next tail write.
///
/// Only the newest tail is used: the older tail is stale, or holds records that a startup has since truncated. An
/// unreadable tail is recorded in `found` but is not an error by itself, because a crash can tear the tail being
/// written.
fn read_tails(tails: &[File; 2], found: &mut SegmentScan) -> Result<(Option<Tail>, u64), StoreError> {
    let mut newest: Option<Tail> = None;
    for file in tails {
        match file.read_all().and_then(|bytes| files::decode_tail(file.path(), &bytes)) {
            Ok(Some(tail)) if newest.as_ref().is_none_or(|newest| newest.write < tail.write) => newest = Some(tail),
            Ok(_) => {}
            Err(StoreError::Corrupt { path, offset, reason }) => {
                found.corruption.push(Corruption { path, offset, reason })
            }
            Err(error) => return Err(error),
        }
    }
    let next = newest.as_ref().map_or(0, |newest| newest.write + 1);
    let cursor = &found.cursor;
    Ok((newest.filter(|tail| tail.block == cursor.number && tail.previous == cursor.digest), next))
}

/// Returns the records to keep after the last kept full block. They come from the block that extends past the
/// truncation point or from the tail, whichever has more records up to `limit`.
fn choose_open(found: &mut SegmentScan, tail: Option<Tail>, limit: Sequence) -> Block {
    let sources = found.boundary.take().into_iter().chain(tail.map(|tail| tail.records));
    let expected = found.cursor.last.plus(1);
    let mut best = Block::default();
    for source in sources {
        let kept = source.up_to(limit);
        if kept.first() == expected && kept.last() > best.last() {
            best = kept;
        }
    }
    best
}

fn check_kept(dir: &Path, found: &SegmentScan, open: &Block, keep: KeepRange) -> Result<(), StoreError> {
    let KeepRange::UpTo(need) = keep else { return Ok(()) };
    let have = if open.is_empty() { found.cursor.last } else { open.last() };
    if have >= need {
        return Ok(());
    }
    match found.corruption.first() {
        Some(corruption) => Err(corruption.clone().into_error()),
        None => Err(StoreError::JournalShort { path: dir.to_owned(), have, need }),
    }
}

/// Truncates the segments at the cursor, newest first. Returns the partially filled last segment, if any.
fn cut(disk: &Disk, dir: &Path, numbers: &[u64], cursor: &Cursor) -> Result<Option<File>, StoreError> {
    let inside = !cursor.number.is_multiple_of(disk.segment_blocks);
    for &number in numbers.iter().rev() {
        if number >= cursor.segment(disk) {
            let contents = contents::path(&files::segment_path(dir, number));
            if disk.exists(&contents)? {
                disk.remove_file(&contents)?;
            }
        }
        if number > cursor.segment(disk) || (number == cursor.segment(disk) && !inside) {
            disk.remove_file(&files::segment_path(dir, number))?;
            disk.sync_dir(dir)?;
        }
    }
    // Fsync the kept segments, because their data may so far exist only in the page cache.
    for &number in numbers.iter().filter(|&&number| number < cursor.segment(disk)) {
        disk.open(&files::segment_path(dir, number), Access::Write)?.sync()?;
    }
    disk.sync_dir(dir)?;
    if !inside {
        return Ok(None);
    }
    let file = disk.open(&files::segment_path(dir, cursor.segment(disk)), Access::Write)?;
    if file.len()? > cursor.offset {
        file.set_len(cursor.offset)?;
    }
    file.sync()?;
    Ok(Some(file))
}
