//! Backup parts: splits journal records and log entries into objects of bounded size, and reads them back one by one.
//!
//! A journal or log part is a [chunked](crate::chunked) file whose chunks contain length-prefixed items: records in a
//! journal part, and entries (`term u64, index u64, tag u8, proposal`) in a log part. Other parts are unmodified
//! byte ranges of a snapshot file or an index run.

use std::path::{Path, PathBuf};

use bytes::Bytes;

use super::control::Control;
use super::manifest::{Manifest, Part, PartKind};
use super::vault::Vault;
use super::{BackupError, PART_BYTES};
use crate::chunked::{Buffer, CHUNK_BYTES, Chunks, InMemory, Magic, Writer};
use crate::file::Access;
use crate::{Disk, Position, StoreError};
use counterfoil_core::codec::{Decode, DecodeError, Encode, Output, Reader, record};
use counterfoil_core::event::Record;
use counterfoil_core::types::{LogIndex, Sequence, Term};

const MAGIC: Magic = *b"CFBKPRT1";
const FORMAT: u32 = 4;

/// The maximum uncompressed size of a chunk: a normal chunk plus the largest possible journal record.
const CHUNK_BYTES_MAX: usize = CHUNK_BYTES + (256 << 20);

/// The tags of an entry without and with commands.
const TAG_NOTHING: u8 = 0;
const TAG_COMMANDS: u8 = 1;

/// A committed log entry, reduced to what the ledger needs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The entry's position.
    pub position: Position,
    /// The encoded proposal, or `None` if the entry does not affect the ledger.
    pub proposal: Option<Bytes>,
}

impl Encode for Entry {
    fn encode<O: Output>(&self, out: &mut O) {
        self.position.term.encode(out);
        self.position.index.encode(out);
        match &self.proposal {
            None => TAG_NOTHING.encode(out),
            Some(proposal) => {
                TAG_COMMANDS.encode(out);
                out.put(proposal);
            }
        }
    }
}

impl Entry {
    fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut input = Reader::new(bytes);
        let position = Position { term: Term::decode(&mut input)?, index: LogIndex::decode(&mut input)? };
        let proposal = match u8::decode(&mut input)? {
            TAG_NOTHING => {
                input.finish()?;
                None
            }
            TAG_COMMANDS => Some(Bytes::copy_from_slice(input.remaining())),
            tag => return Err(DecodeError::UnknownTag("backup entry", tag)),
        };
        Ok(Self { position, proposal })
    }
}

record! {
    struct Header {
        format: u32,
        holds: u8,
        first: u64,
    }
}

impl Header {
    fn new(holds: PartKind, first: u64) -> Self {
        let holds = match holds {
            PartKind::Image => 1,
            PartKind::Journal => 2,
            PartKind::Log => 3,
            PartKind::Keys => 4,
        };
        Self { format: FORMAT, holds, first }
    }
}

/// Uploads the parts of one backup to the vault and records them in the manifest.
#[derive(Debug)]
pub(super) struct PartUploader<'a> {
    pub vault: &'a dyn Vault,
    pub control: &'a Control,
    /// The manifest under construction. Its id must already be set.
    pub manifest: &'a mut Manifest,
}

impl PartUploader<'_> {
    /// Writes a file, which `read` returns in pieces from an offset, and which is empty at its end.
    pub fn ship_file(
        &mut self,
        holds: PartKind,
        run: Option<&str>,
        read: &dyn Fn(u64) -> Result<Bytes, StoreError>,
    ) -> Result<(), BackupError> {
        let mut offset = 0;
        loop {
            let bytes = read(offset)?;
            if bytes.is_empty() {
                return Ok(());
            }
            let next = offset + bytes.len() as u64;
            self.ship(holds, run, (offset, next - 1), bytes)?;
            offset = next;
        }
    }

    /// Writes one part.
    fn ship(&mut self, holds: PartKind, run: Option<&str>, range: (u64, u64), bytes: Bytes) -> Result<(), BackupError> {
        let (first, last) = range;
        let number = self.manifest.parts_of(holds).count() + 1;
        let part = Part {
            name: format!("{}-{number:06}", holds.name_prefix()),
            holds,
            run: run.map(ToOwned::to_owned),
            first,
            last,
            bytes: bytes.len() as u64,
            digest: blake3::hash(&bytes).to_hex().to_string(),
        };
        self.control.check()?;
        self.vault.put(&self.manifest.part_object(&part), bytes)?;
        self.control.record_transfer(part.bytes);
        self.manifest.parts.push(part);
        Ok(())
    }
}

/// Buffers items and uploads a part whenever one is full.
pub(super) struct PartBuilder<'a, 'b> {
    shipper: &'a mut PartUploader<'b>,
    holds: PartKind,
    open: Option<Writer<Buffer>>,
    raw: Vec<u8>,
    first: u64,
    last: u64,
}

impl<'a, 'b> PartBuilder<'a, 'b> {
    pub fn new(shipper: &'a mut PartUploader<'b>, holds: PartKind) -> Self {
        Self { shipper, holds, open: None, raw: Vec::with_capacity(2 * CHUNK_BYTES), first: 0, last: 0 }
    }

    /// Adds an item that covers the range `first` to `last`.
    pub fn push(&mut self, item: &[u8], first: u64, last: u64) -> Result<(), BackupError> {
        if self.open.is_none() {
            let header = Header::new(self.holds, first).to_bytes();
            self.open = Some(Writer::begin(Buffer::default(), MAGIC, &header)?);
            self.first = first;
        }
        (item.len() as u32).encode(&mut self.raw);
        self.raw.extend_from_slice(item);
        self.last = last;
        if self.raw.len() >= CHUNK_BYTES {
            self.close_chunk()?;
        }
        match &self.open {
            Some(writer) if writer.len() >= PART_BYTES as u64 => self.close_part(),
            _ => Ok(()),
        }
    }

    fn close_chunk(&mut self) -> Result<(), BackupError> {
        if let Some(writer) = self.open.as_mut().filter(|_| !self.raw.is_empty()) {
            writer.chunk(&self.raw)?;
            self.raw.clear();
            // Release the extra capacity that one large record may have caused.
            self.raw.shrink_to(2 * CHUNK_BYTES);
            self.shipper.control.check()?;
        }
        Ok(())
    }

    fn close_part(&mut self) -> Result<(), BackupError> {
        self.close_chunk()?;
        let Some(writer) = self.open.take() else { return Ok(()) };
        let (buffer, _) = writer.finish()?;
        self.shipper.ship(self.holds, None, (self.first, self.last), buffer.bytes.into())
    }

    /// Uploads the remaining items.
    pub fn finish(mut self) -> Result<(), BackupError> {
        self.close_part()
    }
}

/// Downloads a part and verifies it against the manifest.
pub(super) fn fetch(vault: &dyn Vault, manifest: &Manifest, part: &Part) -> Result<Bytes, BackupError> {
    match manifest.part_spec(part).read(vault) {
        // The given keys decrypted the manifest, so they are right, and the fault is with this part.
        Err(BackupError::Key { reason }) => Err(BackupError::Corrupt { part: manifest.part_object(part), reason }),
        found => found,
    }
}

/// Downloads the parts of one file, skipping those that an interrupted restore already wrote intact.
pub(super) fn fetch_file(
    vault: &dyn Vault,
    (manifest, parts): (&Manifest, &[&Part]),
    disk: &Disk,
    to: &Path,
    control: &Control,
) -> Result<(), BackupError> {
    let file = disk.open(to, if disk.exists(to)? { Access::Write } else { Access::Create })?;
    for part in parts {
        control.check()?;
        if part.first.saturating_add(part.bytes) <= file.len()? {
            let mut there = vec![0; part.bytes as usize];
            file.read_exact_at(&mut there, part.first)?;
            if manifest.part_spec(part).accept(Some(there.into())).is_ok() {
                continue;
            }
        }
        let bytes = fetch(vault, manifest, part)?;
        file.write_at(&bytes, part.first)?;
        control.record_transfer(bytes.len() as u64);
    }
    Ok(file.set_len(parts.iter().map(|part| part.bytes).sum())?)
}

/// Converts a corruption or format error in a part's bytes into the backup error for that part.
pub(super) fn blame(object: &str, error: StoreError) -> BackupError {
    match error {
        StoreError::Corrupt { offset, reason, .. } => {
            BackupError::Corrupt { part: object.to_owned(), reason: format!("byte {offset}: {reason}") }
        }
        StoreError::NewerFormat { found, known, .. } => {
            BackupError::OtherFormat { part: object.to_owned(), found, known }
        }
        error => error.into(),
    }
}

/// The items of one part, in order.
struct Items {
    object: String,
    chunks: Chunks<InMemory>,
    raw: Bytes,
}

impl Items {
    fn open(vault: &dyn Vault, manifest: &Manifest, part: &Part) -> Result<Self, BackupError> {
        let object = manifest.part_object(part);
        let bytes = fetch(vault, manifest, part)?;
        let source = InMemory { name: PathBuf::from(&object), bytes };
        let opened = Chunks::open(source, MAGIC, CHUNK_BYTES_MAX, "backup part");
        let (header, chunks) = opened.map_err(|error| blame(&object, error))?;
        let items = Self { object, chunks, raw: Bytes::new() };
        let format =
            u32::decode(&mut Reader::new(&header)).map_err(|error| items.corruption_error(&error.to_string()))?;
        if format != FORMAT {
            return Err(BackupError::OtherFormat { part: items.object, found: format, known: FORMAT });
        }
        let header = Header::from_bytes(&header).map_err(|error| items.corruption_error(&error.to_string()))?;
        if header != Header::new(part.holds, part.first) {
            return Err(items.corruption_error("the header belongs to another part"));
        }
        Ok(items)
    }

    fn corruption_error(&self, reason: &str) -> BackupError {
        BackupError::Corrupt { part: self.object.clone(), reason: reason.to_owned() }
    }

    fn next(&mut self) -> Result<Option<Bytes>, BackupError> {
        while self.raw.is_empty() {
            match self.chunks.next().map_err(|error| blame(&self.object, error))? {
                Some(raw) => self.raw = raw.into(),
                None => return Ok(None),
            }
        }
        let mut input = Reader::new(&self.raw);
        let len = u32::decode(&mut input).map_err(|error| self.corruption_error(&error.to_string()))? as usize;
        let start = self.raw.len() - input.remaining().len();
        if input.remaining().len() < len {
            return Err(self.corruption_error("truncated item"));
        }
        let item = self.raw.slice(start..start + len);
        self.raw = self.raw.slice(start + len..);
        Ok(Some(item))
    }
}

/// The items of all parts of one type, across several backups.
struct Pieces<'a> {
    vault: &'a dyn Vault,
    parts: std::vec::IntoIter<(&'a Manifest, &'a Part)>,
    open: Option<Items>,
    /// The object that contained the last item.
    object: String,
}

impl<'a> Pieces<'a> {
    /// Creates a reader that skips the parts that end before `first`.
    fn new(vault: &'a dyn Vault, manifests: &[&'a Manifest], holds: PartKind, first: u64) -> Self {
        let parts = manifests.iter().flat_map(|manifest| manifest.parts_of(holds).map(|part| (*manifest, part)));
        let parts: Vec<_> = parts.filter(|(_, part)| part.last >= first).collect();
        Self { vault, parts: parts.into_iter(), open: None, object: String::new() }
    }

    fn next(&mut self) -> Result<Option<Bytes>, BackupError> {
        loop {
            if let Some(items) = &mut self.open {
                if let Some(item) = items.next()? {
                    return Ok(Some(item));
                }
                self.open = None;
            }
            let Some((manifest, part)) = self.parts.next() else { return Ok(None) };
            let items = Items::open(self.vault, manifest, part)?;
            self.object.clone_from(&items.object);
            self.open = Some(items);
        }
    }

    fn corruption_error(&self, reason: String) -> BackupError {
        BackupError::Corrupt { part: self.object.clone(), reason }
    }
}

/// A journal record of a backup, decoded and encoded.
#[derive(Debug, Clone)]
pub(super) struct BackupRecord {
    pub record: Record,
    pub encoded: Bytes,
}

/// Reads the records of a chain of backups, skipping duplicates and failing on gaps.
pub(super) struct Records<'a> {
    pieces: Pieces<'a>,
    next: Sequence,
    peeked: Option<BackupRecord>,
}

impl<'a> Records<'a> {
    /// Starts at the record whose first event is `first`.
    pub fn new(vault: &'a dyn Vault, manifests: &[&'a Manifest], first: Sequence) -> Self {
        let pieces = Pieces::new(vault, manifests, PartKind::Journal, first.0);
        Self { pieces, next: first, peeked: None }
    }

    /// Starts at the beginning of the part that contains the event `wanted`.
    pub fn around(vault: &'a dyn Vault, manifests: &[&'a Manifest], wanted: Sequence) -> Self {
        let parts = manifests.iter().flat_map(|manifest| manifest.parts_of(PartKind::Journal));
        let first = parts.filter(|part| part.last >= wanted.0).map(|part| part.first).next();
        let pieces = Pieces::new(vault, manifests, PartKind::Journal, wanted.0);
        Self { pieces, next: first.map_or(wanted, Sequence), peeked: None }
    }

    /// Returns the first sequence of each journal part that has events at or after `first`. Skips a part if earlier
    /// parts already contain all its events.
    pub fn part_starts(manifests: &[&Manifest], first: Sequence) -> Vec<Sequence> {
        let parts = manifests.iter().flat_map(|manifest| manifest.parts_of(PartKind::Journal));
        let mut reached = 0;
        let begins = parts.filter(|part| part.last >= first.0).filter_map(|part| {
            let is_next = part.last > reached;
            reached = reached.max(part.last);
            is_next.then_some(Sequence(part.first))
        });
        begins.collect()
    }

    /// Returns the next record without consuming it.
    pub fn peek(&mut self) -> Result<Option<&BackupRecord>, BackupError> {
        if self.peeked.is_none() {
            self.peeked = self.read()?;
        }
        Ok(self.peeked.as_ref())
    }

    /// Returns the next record.
    pub fn next(&mut self) -> Result<Option<BackupRecord>, BackupError> {
        self.peek()?;
        Ok(self.peeked.take())
    }

    fn read(&mut self) -> Result<Option<BackupRecord>, BackupError> {
        while let Some(encoded) = self.pieces.next()? {
            let record =
                Record::from_bytes(&encoded).map_err(|error| self.pieces.corruption_error(error.to_string()))?;
            // Backups may overlap: a differential backup repeats the data of the incremental backups before it.
            if record.sequence < self.next {
                continue;
            }
            if record.sequence > self.next {
                let reason = format!("found the record of event {}, expected event {}", record.sequence, self.next);
                return Err(self.pieces.corruption_error(reason));
            }
            self.next = record.view().last_sequence().plus(1);
            return Ok(Some(BackupRecord { record, encoded }));
        }
        Ok(None)
    }

    /// Returns the name of the object that contained the last record.
    pub fn object(&self) -> &str {
        &self.pieces.object
    }
}

/// Reads the log entries of a chain of backups, skipping duplicates and failing on gaps.
pub(super) struct Entries<'a> {
    pieces: Pieces<'a>,
    next: LogIndex,
}

impl<'a> Entries<'a> {
    /// Starts at the entry `first`.
    pub fn new(vault: &'a dyn Vault, manifests: &[&'a Manifest], first: LogIndex) -> Self {
        Self { pieces: Pieces::new(vault, manifests, PartKind::Log, first.0), next: first }
    }

    /// Returns the next entry.
    pub fn next(&mut self) -> Result<Option<Entry>, BackupError> {
        while let Some(encoded) = self.pieces.next()? {
            let entry = Entry::from_bytes(&encoded).map_err(|error| self.pieces.corruption_error(error.to_string()))?;
            let index = entry.position.index;
            if index < self.next {
                continue;
            }
            if index > self.next {
                return Err(self.pieces.corruption_error(format!("found entry {index}, expected {}", self.next)));
            }
            self.next = LogIndex(index.0 + 1);
            return Ok(Some(entry));
        }
        Ok(None)
    }

    /// Returns the name of the object that contained the last entry.
    pub fn object(&self) -> &str {
        &self.pieces.object
    }
}

#[cfg(test)]
mod tests {
    use super::super::manifest::sample;
    use super::super::testing::MemoryVault;
    use super::*;

    #[test]
    fn a_part_in_another_format_is_not_reported_as_corrupt() {
        let vault = MemoryVault::default();
        let header = Header { format: FORMAT - 1, ..Header::new(PartKind::Journal, 1) };
        let writer = Writer::begin(Buffer::default(), MAGIC, &header.to_bytes()).expect("started");
        let (buffer, _) = writer.finish().expect("finished");
        let digest = blake3::hash(&buffer.bytes).to_hex().to_string();
        let bytes = buffer.bytes.len() as u64;
        let part = Part { name: "p".to_owned(), holds: PartKind::Journal, run: None, first: 1, last: 1, bytes, digest };
        let manifest = Manifest { parts: vec![part], ..sample("a") };
        vault.put(&manifest.part_object(&manifest.parts[0]), buffer.bytes.into()).expect("put");
        let read = Records::new(&vault, &[&manifest], Sequence(1)).next();
        let other = |error: &BackupError| matches!(error, BackupError::OtherFormat { found: 3, known: 4, .. });
        assert!(read.as_ref().is_err_and(other), "{read:?}");
    }
}
