//! The end of the active segment, where the log thread appends.
//!
//! Records are written as whole pages, so that they bypass the page cache. The last page is therefore padded with zeroes,
//! and written again with the next records. A power failure during that write cannot harm the page's earlier records:
//! each sector keeps its old or its new content, and both have them.

use super::view::EntryLocation;
use crate::file::{Access, Disk, File};
use crate::segment::{self, Kind, Record, Segment};
use crate::uncached::PAGE_BYTES;
use crate::{Position, StoreError};

/// The write position in the active segment, and the records that are not yet written.
pub(super) struct Tail {
    /// A handle of its own, because readers share the segment's.
    file: File,
    generation: u64,
    segment_bytes: u64,
    /// The offset of the first page that is not completely written.
    start: u64,
    /// The segment's records from `start` on.
    pages: Vec<u8>,
    /// The end offset of the durable records.
    synced: u64,
}

impl Tail {
    /// Continues a segment whose records are durable and end at `end`.
    pub fn open(disk: &Disk, segment: &Segment, end: u64) -> Result<Self, StoreError> {
        let file = disk.open(segment.file.path(), Access::Write)?;
        let start = end - end % PAGE_BYTES as u64;
        let mut pages = vec![0; (end - start) as usize];
        file.read_exact_at(&mut pages, start)?;
        Ok(Self { file, generation: segment.generation, segment_bytes: segment.bytes, start, pages, synced: end })
    }

    /// Returns the offset of the next record.
    pub fn end(&self) -> u64 {
        self.start + self.pages.len() as u64
    }

    pub fn is_durable(&self) -> bool {
        self.synced == self.end()
    }

    /// Adds a record, without writing it.
    pub fn push(&mut self, kind: Kind, position: Position, payload: &[u8]) -> EntryLocation {
        let offset = self.end();
        let record = Record { kind, position, synced_before: self.synced, payload };
        segment::encode_record(&mut self.pages, self.generation, offset, &record);
        assert!(self.end() <= self.segment_bytes, "a record must fit in its segment");
        EntryLocation { generation: self.generation, offset: offset as u32 }
    }

    /// Writes and fsyncs the records.
    pub fn sync(&mut self) -> Result<(), StoreError> {
        let end = self.end();
        self.write_and_continue_at(end)?;
        self.file.sync()?;
        self.synced = end;
        Ok(())
    }

    /// Writes the records and a `Mark` record, which the next record replaces. Does not fsync.
    pub fn write_with_mark(&mut self) -> Result<(), StoreError> {
        let end = self.end();
        self.push(Kind::Mark, Position::default(), &[]);
        self.write_and_continue_at(end)
    }

    fn write_and_continue_at(&mut self, end: u64) -> Result<(), StoreError> {
        let room = (self.segment_bytes - self.start) as usize;
        self.pages.resize(self.pages.len().next_multiple_of(PAGE_BYTES).min(room), 0);
        self.file.write_uncached_at(&self.pages, self.start)?;
        let next_start = end - end % PAGE_BYTES as u64;
        self.pages.truncate((end - self.start) as usize);
        self.pages.drain(..(next_start - self.start) as usize);
        self.start = next_start;
        Ok(())
    }
}
