//! An immutable sorted run of index entries in one file.
//!
//! ```text
//! magic (8)
//! block: CRC32C u32, entries: shared u8, rest u8, rest bytes …                  (repeated)
//! page of fences: CRC32C u32, of up to 64 blocks the place and how each begins  (behind them)
//! page of the filter: CRC32C u32, up to 128 blocks of 32 bytes                  (between blocks)
//! footer: name, counts, last entry, spans of ids, of each page of fences and of the filter the place and how it begins
//! trailer: footer offset u64, footer length u32, CRC32C of the footer u32, magic (8)
//! ```
//!
//! Entries are sorted, and each says how many of its first bytes are those of the one before in its block: all that
//! are, which a lookup relies on ([`block_reader`](super::block_reader)). What is kept in memory is the footer, and those
//! pages of the [`filter`](super::filter) that were asked before. What a checksum covers says [`piece`](super::piece).

use std::path::Path;

use super::block_reader::{BlockReader, FENCES_PER_PAGE};
use super::cursor::Cursor;
use super::filter::Filter;
use super::footer::{Fence, Fences, Footer};
use super::key::{Entry, IdSpans, Sought, command_key_of, hash_of, used_of};
use super::piece::{self, CHECKSUM_BYTES, RunMark};
use crate::file::{Access, File};
use crate::{Disk, StoreError};
use counterfoil_core::Used;
use counterfoil_core::codec::{Encode as _, record};
use counterfoil_core::command::CommandKey;
use counterfoil_core::types::Sequence;

pub(super) const MAGIC: &[u8; 8] = b"CFINDEX6";

/// No piece is longer than this; a longer one is damage, not a reason to allocate.
const PIECE_BYTES_MAX: usize = 64 * 1024;

const TRAILER_BYTES: usize = 24;

/// The ending of a run's file in which damage was found.
const DAMAGED: &str = "damaged";

record! {
    /// Which events a run indexes, and how often it was merged: names its file.
    #[derive(Copy, PartialOrd, Ord, Hash)]
    pub struct RunName {
        /// The first sequence it is for.
        pub first: Sequence,
        /// The last sequence it is for.
        pub last: Sequence,
        /// Zero when it came from memory; one more than the runs it was merged from.
        pub level: u8,
    }
}

impl RunName {
    /// The file's name.
    #[must_use]
    pub fn file_name(&self) -> String {
        format!("{:020}-{:020}-{}.run", self.first, self.last, self.level)
    }

    /// What tells the pieces of its file from those of other runs: see [`piece`](super::piece).
    #[must_use]
    pub fn mark(&self) -> RunMark {
        crc32c::crc32c(&self.to_bytes())
    }

    /// The run that has this file name.
    #[must_use]
    pub fn from_file_name(name: &str) -> Option<Self> {
        let mut parts = name.strip_suffix(".run")?.split('-');
        let name = Self {
            first: Sequence(parts.next()?.parse().ok()?),
            last: Sequence(parts.next()?.parse().ok()?),
            level: parts.next()?.parse().ok()?,
        };
        (parts.next().is_none() && name.first <= name.last).then_some(name)
    }
}

/// A run that is open for reading.
#[derive(Debug)]
pub struct Run {
    disk: Disk,
    name: RunName,
    mark: RunMark,
    file: File,
    blocks: usize,
    /// Where the pages of fences are, and how the first block of each begins.
    fence_pages: Fences,
    last: Vec<u8>,
    entries: u64,
    commands: u64,
    ids: IdSpans,
    filter: Filter,
    bytes: u64,
}

impl Run {
    /// Opens the run and reads what is kept in memory of it: of its filter nothing yet.
    ///
    /// # Errors
    /// When the file cannot be read or its footer is not what was written.
    pub fn open(disk: &Disk, folder: &Path, name: RunName) -> Result<Self, StoreError> {
        let path = folder.join(name.file_name());
        let file = disk.open(&path, Access::Read)?;
        let bytes = file.len()?;
        let damaged = |offset: u64, reason: String| StoreError::corrupt(&path, offset, reason);
        let Some(trailer_at) = bytes.checked_sub(TRAILER_BYTES as u64) else {
            return Err(damaged(0, "too short for an index run".to_owned()));
        };
        let mut trailer = [0; TRAILER_BYTES];
        file.read_exact_at(&mut trailer, trailer_at)?;
        let footer_at = u64::from_le_bytes(trailer[..8].try_into().unwrap_or_default());
        let footer_len = u32::from_le_bytes(trailer[8..12].try_into().unwrap_or_default());
        let checksum = u32::from_le_bytes(trailer[12..16].try_into().unwrap_or_default());
        if &trailer[16..] != MAGIC || footer_at.checked_add(u64::from(footer_len)) != Some(trailer_at) {
            return Err(damaged(trailer_at, "not the end of an index run".to_owned()));
        }
        let mut footer = vec![0; footer_len as usize];
        file.read_exact_at(&mut footer, footer_at)?;
        if crc32c::crc32c(&footer) != checksum {
            return Err(damaged(footer_at, "footer checksum differs".to_owned()));
        }
        let footer = Footer::decode(&footer).map_err(|e| damaged(footer_at, format!("footer: {e}")))?;
        if footer.name != name {
            return Err(damaged(footer_at, format!("the footer is that of {}", footer.name.file_name())));
        }
        let Footer { blocks, fence_pages, last, entries, commands, ids, filter_pages, .. } = footer;
        if (blocks as usize).div_ceil(FENCES_PER_PAGE) != fence_pages.len() {
            return Err(damaged(footer_at, format!("{blocks} blocks on {} pages of fences", fence_pages.len())));
        }
        let Some(filter) = Filter::at(name.mark(), filter_pages, footer_at) else {
            return Err(damaged(footer_at, "a page of the filter lies where none can".to_owned()));
        };
        Ok(Self {
            disk: disk.clone(),
            name,
            mark: name.mark(),
            file,
            blocks: blocks as usize,
            fence_pages,
            last,
            entries,
            commands,
            ids,
            filter,
            bytes,
        })
    }

    /// Which events it indexes.
    #[must_use]
    pub fn name(&self) -> RunName {
        self.name
    }

    /// Its file.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.file.path()
    }

    /// How many entries it has.
    #[must_use]
    pub fn entry_count(&self) -> u64 {
        self.entries
    }

    /// How many of its entries are used commands.
    #[must_use]
    pub fn command_count(&self) -> u64 {
        self.commands
    }

    /// Bytes of its file.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Between which ids those of its commands lie.
    #[must_use]
    pub fn ids(&self) -> &IdSpans {
        &self.ids
    }

    /// Whether the key lies between the ids that it has.
    #[must_use]
    pub fn spans(&self, key: &CommandKey) -> bool {
        self.ids.span(key)
    }

    /// The used command with this key. Fresh keys are answered from memory, nearly always, once the pages
    /// of the filter are there that they ask.
    ///
    /// # Errors
    /// When a block or a page of the filter cannot be read or is damaged.
    pub fn find(&self, sought: &Sought) -> Result<Option<Used>, StoreError> {
        if !self.noting_damage(self.filter.may_contain(&self.file, sought.bytes(), sought.hash()))? {
            return Ok(None);
        }
        let entry = Cursor::seek(self, sought.bytes(), sought.bytes())?.forward()?;
        Ok(entry.and_then(|entry| used_of(entry.as_slice())))
    }

    /// Sets the run aside when it is damaged.
    #[inline]
    pub(super) fn noting_damage<T>(&self, result: Result<T, StoreError>) -> Result<T, StoreError> {
        if let Err(StoreError::Corrupt { .. }) = &result {
            self.set_aside();
        }
        result
    }

    #[cold]
    fn set_aside(&self) {
        // The node stops now. The next start misses the file, and rebuilds it from the journal;
        // if the renaming fails too, the next lookup finds the same damage again.
        let _ = self.disk.rename(self.path(), &self.path().with_extension(DAMAGED));
    }

    /// How many blocks it has.
    pub(super) fn block_count(&self) -> usize {
        self.blocks
    }

    /// Where the pages are that say where its blocks are, and how the first block of each begins.
    pub(super) fn fence_pages(&self) -> &Fences {
        &self.fence_pages
    }

    /// Reads a block or a page of fences, its checksum in front.
    pub(super) fn read_piece(&self, place: Fence, bytes: &mut Vec<u8>) -> Result<(), StoreError> {
        let damaged = |reason: &str| Err(StoreError::corrupt(self.path(), place.offset, reason));
        if !(CHECKSUM_BYTES + 1..=PIECE_BYTES_MAX).contains(&(place.len as usize)) {
            return damaged("a piece of an impossible length");
        }
        bytes.resize(place.len as usize, 0);
        self.file.read_exact_at(bytes, place.offset)?;
        if piece::open(bytes, self.mark, place.offset).is_none() {
            return damaged("the piece's checksum differs");
        }
        Ok(())
    }

    /// Reads every block and the whole filter, of which a page is in memory at a time.
    ///
    /// # Errors
    /// The first block or page that cannot be read or is damaged, or a count that differs.
    pub fn verify(&self) -> Result<(), StoreError> {
        let mut filter = self.filter.walk(&self.file);
        let (mut entries, mut commands, mut block, mut last) = (0, 0, BlockReader::new(), None::<Entry>);
        for number in 0..self.blocks {
            block.load(self, number)?;
            // The first entry begins with the key.
            if last.is_some_and(|last| block.key() <= last.as_slice()) {
                return Err(block.damaged(self, "it is out of order"));
            }
            while block.advance(self)? {
                entries += 1;
                let Some(key) = command_key_of(block.entry().as_slice()) else { continue };
                if !self.noting_damage(filter.has(key, hash_of(key)))? || !self.ids.span_bytes(key) {
                    return Err(block.damaged(self, &format!("filter or spans lack its command {key:02x?}")));
                }
                commands += 1;
            }
            last = Some(*block.entry());
        }
        let counted = (entries, commands) == (self.entries, self.commands) && filter.is_over();
        if !counted || last.as_ref().map_or(&[][..], Entry::as_slice) != self.last {
            let reason = format!("{entries} entries, {commands} of them commands: its footer, or filter, has others");
            return Err(StoreError::corrupt(self.path(), 0, reason));
        }
        Ok(())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::super::key::HistoryKey;
    use std::sync::Arc;

    use super::super::run_writer::{RunWriter, append_end};
    use super::super::scan::Scan;
    use super::*;
    use counterfoil_core::command::{CommandKey, Scope};
    use counterfoil_core::types::{AccountId, CommandId, OrderId};

    pub fn command(number: u64) -> (CommandKey, Used) {
        let id = CommandId(u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835) | 1);
        let key = CommandKey { scope: Scope::Trading, account: AccountId(number % 50), id };
        (key, Used { fingerprint: number.wrapping_mul(31), sequence: Sequence(number) })
    }

    pub fn write(folder: &Path, count: u64) -> (Arc<Run>, Vec<Entry>) {
        let mut entries = Vec::new();
        for number in 1..=count {
            let (key, used) = command(number);
            entries.push(Entry::used(&key, used));
            entries.push(Entry::event(&HistoryKey::ChangesOf(OrderId(number / 3)).into(), Sequence(number)));
        }
        entries.sort();
        let name = RunName { first: Sequence(1), last: Sequence(count), level: 0 };
        let mut writer = RunWriter::create(&Disk::real(), folder, name).expect("created");
        for entry in &entries {
            writer.push(entry).expect("pushed");
        }
        (Arc::new(writer.finish().expect("finished")), entries)
    }

    #[test]
    fn what_was_written_is_found_and_read() {
        let dir = tempfile::tempdir().expect("a folder");
        let (run, entries) = write(dir.path(), 5_000);
        assert!(run.block_count() > 10, "several blocks: {}", run.block_count());
        assert_eq!((run.entry_count(), run.command_count()), (10_000, 5_000));
        run.verify().expect("undamaged");
        for number in 1..=5_000 {
            let (key, used) = command(number);
            assert_eq!(run.find(&Sought::from(&key)).expect("readable"), Some(used), "{number}");
        }
        assert_eq!(run.find(&Sought::from(&command(5_001).0)).expect("readable"), None);

        let mut scan = Scan::start(Arc::clone(&run)).expect("readable");
        for entry in &entries {
            assert_eq!(scan.next(), Some(entry));
            scan.advance().expect("readable");
        }
        assert_eq!(scan.next(), None);
    }

    #[test]
    fn a_command_that_cannot_be_is_a_fault_and_not_an_answer() {
        let dir = tempfile::tempdir().expect("a folder");
        let (run, _) = write(dir.path(), 60);
        let good = std::fs::read(run.path()).expect("readable");
        let mut block = BlockReader::new();
        block.load(&run, 0).expect("readable");
        let Fence { offset, len, .. } = block.fence();
        let mut at = offset as usize + CHECKSUM_BYTES;
        for _ in 1..60 {
            at += 2 + usize::from(good[at + 1]);
            let mut bad = good.clone();
            // It says that it shares more than it does, and the checksum fits.
            bad[at] += 1;
            piece::seal(&mut bad[offset as usize..][..len as usize], run.mark, offset);
            std::fs::write(run.path(), &bad).expect("written");
            let run = Run::open(&Disk::real(), dir.path(), run.name()).expect("opened");
            let found = (1..=60).map(|number| run.find(&Sought::from(&command(number).0)));
            let (found, damaged): (Vec<_>, Vec<_>) = found.partition(Result::is_ok);
            assert!(found.iter().all(|used| matches!(used, Ok(Some(_)))), "byte {at}: a used one is taken for fresh");
            assert!(!damaged.is_empty(), "byte {at}");
        }
    }

    #[test]
    fn every_flipped_bit_is_found() {
        let dir = tempfile::tempdir().expect("a folder");
        let (run, _) = write(dir.path(), 2_100);
        let good = std::fs::read(run.path()).expect("readable");
        for at in (0..good.len()).step_by(97) {
            let mut bad = good.clone();
            bad[at] ^= 1 << (at % 8);
            std::fs::write(run.path(), &bad).expect("written");
            let checked = Run::open(&Disk::real(), dir.path(), run.name()).and_then(|run| run.verify());
            // The file's first bytes are not read: it has the same at its end.
            assert!(checked.is_err() || at < MAGIC.len(), "byte {at}");
        }
        for cut in (0..good.len()).step_by(997) {
            std::fs::write(run.path(), &good[..cut]).expect("written");
            assert!(Run::open(&Disk::real(), dir.path(), run.name()).is_err(), "cut at {cut}");
        }
    }

    #[test]
    fn a_footer_that_names_other_pages_is_found() {
        let dir = tempfile::tempdir().expect("a folder");
        let (run, _) = write(dir.path(), 2_100);
        let good = std::fs::read(run.path()).expect("readable");
        let trailer = good.len() - TRAILER_BYTES;
        let footer_at = u64::from_le_bytes(good[trailer..trailer + 8].try_into().expect("eight bytes")) as usize;
        // Checksums fit, as if it had been written so.
        let verify = |change: &dyn Fn(&mut Footer)| {
            let mut footer = Footer::decode(&good[footer_at..trailer]).expect("its footer");
            change(&mut footer);
            let mut bytes = good[..footer_at].to_vec();
            append_end(&footer, footer_at as u64, &mut bytes);
            // One that is damaged is set aside.
            std::fs::write(dir.path().join(run.name().file_name()), bytes).expect("written");
            Run::open(&Disk::real(), dir.path(), run.name()).and_then(|run| run.verify())
        };
        let only = |pages: &mut Fences, places: &[(usize, Option<u8>)]| {
            let old = std::mem::take(pages);
            for (place, key) in places {
                let key = key.as_ref().map_or(old.key(*place), std::slice::from_ref);
                pages.push(old.get(*place).offset, old.get(*place).len, key);
            }
        };
        verify(&|footer| only(&mut footer.filter_pages, &[(0, None), (1, None)])).expect("the same again");
        verify(&|footer| only(&mut footer.fence_pages, &[(0, None)])).expect("the same again");
        let damaged = |change: &dyn Fn(&mut Footer), what: &str| {
            let error = verify(change).expect_err(what);
            assert!(matches!(error, StoreError::Corrupt { .. }), "{what}: {error}");
        };
        damaged(&|footer| footer.commands -= 1, "another count");
        damaged(&|footer| footer.blocks -= 1, "a block that is not read");
        damaged(&|footer| footer.blocks += 1, "a block that is not there");
        damaged(&|footer| only(&mut footer.fence_pages, &[]), "blocks of which nobody knows where they are");
        damaged(&|footer| only(&mut footer.fence_pages, &[(0, Some(0xff))]), "a key that seeks them behind their page");
        damaged(&|footer| footer.fence_pages = std::mem::take(&mut footer.filter_pages), "pages of another kind");
        let others: [&[_]; 4] = [&[], &[(0, None)], &[(1, None)], &[(0, None), (1, None), (1, Some(0xff))]];
        for other in others {
            let change = |footer: &mut Footer| only(&mut footer.filter_pages, other);
            damaged(&change, "a key asks the wrong page of the filter, or a page is asked by none");
        }
    }

    #[test]
    fn a_filter_is_in_memory_as_far_as_it_was_asked() {
        let dir = tempfile::tempdir().expect("a folder");
        let (run, _) = write(dir.path(), 9_000);
        run.verify().expect("undamaged");
        Cursor::seek(&run, &[], &[]).expect("readable");
        assert!(run.filter.resident().is_empty(), "writing, opening, verifying and reading leave none of it");
        let (key, used) = command(1);
        assert_eq!(run.find(&Sought::from(&key)).expect("readable"), Some(used));
        assert_eq!(run.filter.resident().len(), 1);
        for number in 1..=9_000 {
            let (key, used) = command(number);
            assert_eq!(run.find(&Sought::from(&key)).expect("readable"), Some(used), "{number}");
        }
        assert_eq!(run.filter.resident(), [0, 1, 2, 3, 4]);
    }

    #[test]
    fn a_damaged_page_of_the_filter_is_a_fault_and_not_an_answer() {
        let dir = tempfile::tempdir().expect("a folder");
        let (run, _) = write(dir.path(), 100);
        let path = run.path().to_owned();
        let mut bytes = std::fs::read(&path).expect("readable");
        let mut block = BlockReader::new();
        block.load(&run, run.block_count() - 1).expect("readable");
        let filter = block.fence().offset as usize + block.fence().len as usize;
        bytes[filter + 40..filter + 80].fill(0);
        std::fs::write(&path, &bytes).expect("written");
        for number in [1, 101] {
            let error = run.find(&Sought::from(&command(number).0)).expect_err("it may be there or not");
            let place = format!("{} is damaged at byte {filter}", path.display());
            assert!(error.to_string().contains(&place), "{error}");
        }
        assert!(!path.exists(), "the next start does not take it for whole");
    }

    #[test]
    fn a_name_reads_back() {
        let name = RunName { first: Sequence(1), last: Sequence(u64::MAX), level: 3 };
        assert_eq!(RunName::from_file_name(&name.file_name()), Some(name));
        assert_eq!(RunName::from_file_name("7-6-0.run"), None);
        assert_eq!(RunName::from_file_name("LOCK"), None);
    }
}
