//! Reads entries that are no longer cached.

use std::sync::Arc;

use bytes::Bytes;

use super::LogEntry;
use super::view::{EntryLookup, OnDisk};
use crate::StoreError;
use crate::segment::{Kind, decode_record, record_bytes};

/// Records separated by at most this many bytes are fetched with a single read, including the gap.
const GAP_BYTES_MAX: usize = 4096;

/// Entries selected for reading. They stay readable if the log is truncated or purged in the meantime.
#[derive(Debug)]
pub struct LogRead(pub(super) Vec<EntryLookup>);

impl LogRead {
    /// Returns whether all entries are in memory, so that [`Self::load`] does not block.
    #[must_use]
    pub fn is_cached(&self) -> bool {
        self.0.iter().all(|found| matches!(found, EntryLookup::Cached(_)))
    }

    /// Returns the entries, reading the uncached ones from disk.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if an entry is corrupt, or an I/O error.
    pub fn load(self) -> Result<Vec<LogEntry>, StoreError> {
        load(self.0)
    }
}

/// Adjacent entries in one segment.
struct Run {
    entries: Vec<OnDisk>,
    end: usize,
}

impl Run {
    fn new(entry: OnDisk) -> Self {
        let end = entry.offset as usize + record_bytes(entry.len as usize);
        Self { entries: vec![entry], end }
    }

    /// Adds the entry to the run, or returns it if it is not adjacent.
    fn extend(&mut self, entry: OnDisk) -> Option<OnDisk> {
        let start = entry.offset as usize;
        let near = start >= self.end && start - self.end <= GAP_BYTES_MAX;
        if !near || !Arc::ptr_eq(&entry.segment, &self.entries[0].segment) {
            return Some(entry);
        }
        self.end = start + record_bytes(entry.len as usize);
        self.entries.push(entry);
        None
    }

    fn read(self, out: &mut Vec<LogEntry>) -> Result<(), StoreError> {
        let segment = &self.entries[0].segment;
        let start = self.entries[0].offset as usize;
        let mut bytes = vec![0; self.end - start];
        segment.file.read_exact_at(&mut bytes, start as u64)?;
        let bytes = Bytes::from(bytes);
        for entry in &self.entries {
            let offset = entry.offset as usize - start;
            let payload = check(entry, &bytes[offset..])?;
            out.push(LogEntry { position: entry.position, bytes: bytes.slice_ref(payload) });
        }
        Ok(())
    }
}

/// Verifies that the record is the expected entry, and returns its payload.
fn check<'a>(entry: &OnDisk, bytes: &'a [u8]) -> Result<&'a [u8], StoreError> {
    let segment = &entry.segment;
    let corrupt = |reason: String| StoreError::corrupt(segment.file.path(), u64::from(entry.offset), reason);
    let record = decode_record(bytes, segment.generation, u64::from(entry.offset))
        .map_err(|reason| corrupt(format!("entry {}: {reason}", entry.position)))?;
    if record.kind != Kind::Entry || record.position != entry.position || record.payload.len() != entry.len as usize {
        return Err(corrupt(format!("expected entry {}, found {}", entry.position, record.position)));
    }
    Ok(record.payload)
}

/// Returns the entries, reading the uncached ones from disk.
fn load(found: Vec<EntryLookup>) -> Result<Vec<LogEntry>, StoreError> {
    let mut out = Vec::with_capacity(found.len());
    let mut run: Option<Run> = None;
    for found in found {
        match found {
            EntryLookup::OnDisk(entry) => {
                let elsewhere = match &mut run {
                    Some(run) => run.extend(entry),
                    None => Some(entry),
                };
                if let Some(entry) = elsewhere
                    && let Some(finished) = run.replace(Run::new(entry))
                {
                    finished.read(&mut out)?;
                }
            }
            EntryLookup::Cached(entry) => {
                if let Some(finished) = run.take() {
                    finished.read(&mut out)?;
                }
                out.push(entry);
            }
        }
    }
    if let Some(finished) = run {
        finished.read(&mut out)?;
    }
    Ok(out)
}
