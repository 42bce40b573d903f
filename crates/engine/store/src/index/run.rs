//! An immutable sorted run of index entries in one file.
//!
//! ```text
//! magic (8)
//! block: CRC32C u32, entries: shared u8, rest u8, rest bytes …           (repeated)
//! fence page: CRC32C u32, location and fence key of up to 64 blocks      (after those blocks)
//! filter page: CRC32C u32, up to 128 filter blocks of 32 bytes           (between blocks)
//! footer: name, counts, last entry, id ranges, location and fence key of each fence page and filter page
//! trailer: footer offset u64, footer length u32, CRC32C of the footer u32, magic (8)
//! ```
//!
//! Entries are sorted and prefix-compressed: `shared` is the length of the prefix shared with the previous entry in the
//! block. It is always the longest such prefix, which lookups rely on ([`block_reader`](super::block_reader)). Only the
//! footer and some [`filter`](super::filter) pages are kept in memory. [`piece`](super::piece) describes the checksums.

use std::path::Path;
use std::sync::Arc;

use super::block_reader::{BlockReader, FENCES_PER_PAGE};
use super::cursor::Cursor;
use super::filter::Filter;
use super::filter_cache::FilterCache;
use super::footer::{Fence, Fences, Footer};
use super::history_filter::HistoryFilter;
use super::history_key::HistoryKey;
use super::key::{Entry, HashedKey, IdSpans, command_key_of, filtered_history_of, hash_of, used_of};
use super::name::RunName;
use super::piece::{self, CHECKSUM_BYTES, RunMark};
use super::run_file::RunFile;
use crate::{Disk, StoreError};
use counterfoil_core::HistoryEntry;
use counterfoil_core::command::CommandKey;
use counterfoil_core::types::Sequence;

pub(super) const MAGIC: &[u8; 8] = b"CFINDEX6";

/// The maximum piece length. A larger length is treated as corruption instead of being allocated.
const PIECE_BYTES_MAX: usize = 64 * 1024;

const TRAILER_BYTES: usize = 24;

/// The extension given to a run file that was found to be corrupt.
const CORRUPT_SUFFIX: &str = "damaged";

/// A run that is open for reading.
#[derive(Debug)]
pub struct Run {
    name: RunName,
    mark: RunMark,
    file: RunFile,
    blocks: usize,
    /// The location of each fence page, and the fence key of its first block.
    fence_pages: Fences,
    last: Vec<u8>,
    entries: u64,
    commands: u64,
    ids: IdSpans,
    filter: Filter,
    histories: Option<HistoryFilter>,
    bytes: u64,
}

impl Run {
    /// Opens the run and loads its footer. Filter pages are loaded later, on demand.
    ///
    /// # Errors
    /// Returns an error if the file is unreadable or its footer is corrupt.
    pub fn open(disk: &Disk, directory: &Path, name: RunName) -> Result<Self, StoreError> {
        let path = directory.join(name.file_name());
        let (file, bytes) = RunFile::open(disk, &path)?;
        let corruption_error = |offset: u64, reason: String| StoreError::corrupt(&path, offset, reason);
        let Some(trailer_at) = bytes.checked_sub(TRAILER_BYTES as u64) else {
            return Err(corruption_error(0, "too short for an index run".to_owned()));
        };
        let mut trailer = [0; TRAILER_BYTES];
        file.read_exact_at(&mut trailer, trailer_at)?;
        let footer_at = u64::from_le_bytes(trailer[..8].try_into().unwrap_or_default());
        let footer_len = u32::from_le_bytes(trailer[8..12].try_into().unwrap_or_default());
        let checksum = u32::from_le_bytes(trailer[12..16].try_into().unwrap_or_default());
        if &trailer[16..] != MAGIC || footer_at.checked_add(u64::from(footer_len)) != Some(trailer_at) {
            return Err(corruption_error(trailer_at, "invalid index run trailer".to_owned()));
        }
        let mut footer = vec![0; footer_len as usize];
        file.read_exact_at(&mut footer, footer_at)?;
        if crc32c::crc32c(&footer) != checksum {
            return Err(corruption_error(footer_at, "footer checksum mismatch".to_owned()));
        }
        let footer = Footer::decode(&footer).map_err(|e| corruption_error(footer_at, format!("footer: {e}")))?;
        if footer.name != name {
            return Err(corruption_error(footer_at, format!("the footer belongs to run {}", footer.name.file_name())));
        }
        let Footer { blocks, fence_pages, last, entries, commands, ids, filter_pages, .. } = footer;
        if (blocks as usize).div_ceil(FENCES_PER_PAGE) != fence_pages.len() {
            return Err(corruption_error(
                footer_at,
                format!("{blocks} blocks do not match {} fence pages", fence_pages.len()),
            ));
        }
        let Some(filter) = Filter::at(name.mark(), filter_pages, footer_at) else {
            return Err(corruption_error(footer_at, "invalid filter page location".to_owned()));
        };
        Ok(Self {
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
            histories: None,
            bytes,
        })
    }

    /// Returns the run's event range and level.
    #[must_use]
    pub fn name(&self) -> RunName {
        self.name
    }

    /// Reads up to `len_max` bytes of the file from `offset`, without verifying them.
    ///
    /// # Errors
    /// Returns an error if the file cannot be read, or ends before the run does.
    pub fn read_raw(&self, offset: u64, len_max: usize) -> Result<Vec<u8>, StoreError> {
        let mut bytes = vec![0; self.bytes.saturating_sub(offset).min(len_max as u64) as usize];
        self.file.read_exact_at(&mut bytes, offset).map(|()| bytes)
    }

    /// Returns the file's path.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.file.path()
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn entry_count(&self) -> u64 {
        self.entries
    }

    /// Returns the number of entries that are used commands.
    #[must_use]
    pub fn command_count(&self) -> u64 {
        self.commands
    }

    /// Returns the file size in bytes.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the ranges of the run's command ids.
    #[must_use]
    pub fn ids(&self) -> &IdSpans {
        &self.ids
    }

    /// Returns whether the key is within the run's id ranges.
    #[must_use]
    pub fn spans(&self, key: &CommandKey) -> bool {
        self.ids.span(key)
    }

    /// Returns the newest use of a key at or before `until`. If the relevant filter page is cached, an unused key almost
    /// never needs a disk read.
    ///
    /// # Errors
    /// Returns an error if a block or filter page is unreadable or corrupt.
    pub fn find(&self, lookup_key: &HashedKey, until: Sequence) -> Result<Option<HistoryEntry>, StoreError> {
        if !self.quarantine_on_corruption(self.filter.may_contain(&self.file, lookup_key.bytes(), lookup_key.hash()))? {
            return Ok(None);
        }
        let (mut cursor, mut newest) = (Cursor::seek(self, lookup_key.bytes(), lookup_key.bytes())?, None);
        while let Some(entry) = cursor.forward()? {
            newest = used_of(entry.as_slice()).filter(|used| used.sequence <= until).or(newest);
        }
        Ok(newest)
    }

    /// Returns the number of entries for the events after `after`, and how many of those entries are used commands.
    ///
    /// # Errors
    /// Returns an error if a block is unreadable or corrupt.
    pub fn count_after(&self, after: Sequence) -> Result<(u64, u64), StoreError> {
        if after < self.name.first {
            return Ok((self.entries, self.commands));
        }
        let (mut entries, mut commands, mut block) = (0, 0, BlockReader::new());
        for number in (0..self.blocks).take_while(|_| after < self.name.last) {
            block.load(self, number)?;
            while block.advance(self)? {
                if block.entry().sequence() > after {
                    entries += 1;
                    commands += u64::from(command_key_of(block.entry().as_slice()).is_some());
                }
            }
        }
        Ok((entries, commands))
    }

    /// Lets the run keep filter pages in `cache`. Without a cache, every probe reads its page.
    pub(super) fn use_cache(&self, cache: &Arc<FilterCache>) {
        self.filter.use_cache(cache);
    }

    /// Adds a filter that has all of the run's history keys.
    pub(super) fn with_histories(self, histories: HistoryFilter) -> Self {
        Self { histories: Some(histories), ..self }
    }

    /// Returns whether the run is known to have no event of a history. Reads nothing.
    pub(super) fn excludes(&self, key: HistoryKey) -> bool {
        self.histories.as_ref().is_some_and(|histories| !histories.may_contain(key.into()))
    }

    pub(super) const fn filter(&self) -> &Filter {
        &self.filter
    }

    /// Releases the file descriptor. The run stays readable as long as its file exists.
    pub(crate) fn close_file(&self) {
        self.file.close();
    }

    /// Returns whether the run may have events of the history that this entry belongs to.
    ///
    /// # Errors
    /// Returns an error if a filter page is unreadable or corrupt.
    pub(super) fn may_have_history(&self, entry: &Entry) -> Result<bool, StoreError> {
        let Some(key) = filtered_history_of(entry.as_slice()) else { return Ok(true) };
        self.quarantine_on_corruption(self.filter.may_contain(&self.file, key, hash_of(key)))
    }

    /// Quarantines the run if `result` is a corruption error.
    #[inline]
    pub(super) fn quarantine_on_corruption<T>(&self, result: Result<T, StoreError>) -> Result<T, StoreError> {
        if let Err(StoreError::Corrupt { .. }) = &result {
            self.quarantine();
        }
        result
    }

    #[cold]
    fn quarantine(&self) {
        // The node usually stops now. The next startup finds the run's file missing and rebuilds the run from the
        // journal or the archive. If the rename fails, the next lookup detects the same corruption again.
        let _ = self.file.disk().rename(self.path(), &self.path().with_extension(CORRUPT_SUFFIX));
    }

    /// Returns the number of blocks.
    pub(super) fn block_count(&self) -> usize {
        self.blocks
    }

    /// Returns the location of each fence page, and the fence key of its first block.
    pub(super) fn fence_pages(&self) -> &Fences {
        &self.fence_pages
    }

    /// Reads and verifies a block or fence page. `bytes` includes the leading checksum.
    pub(super) fn read_piece(&self, location: Fence, bytes: &mut Vec<u8>) -> Result<(), StoreError> {
        let corruption_error = |reason: &str| Err(StoreError::corrupt(self.path(), location.offset, reason));
        let len = location.len as usize;
        if !(CHECKSUM_BYTES + 1..=PIECE_BYTES_MAX).contains(&len) {
            return corruption_error("invalid block or page length");
        }
        // Growing the buffer would copy its old contents, and an unoptimised build would zero the rest byte by byte.
        if bytes.capacity() < len {
            *bytes = vec![0; len];
        }
        bytes.resize(len, 0);
        self.file.read_exact_at(bytes, location.offset)?;
        if piece::open(bytes, self.mark, location.offset).is_none() {
            return corruption_error("block or page checksum mismatch");
        }
        Ok(())
    }

    /// Verifies every block and the whole filter, holding one filter page in memory at a time.
    ///
    /// # Errors
    /// Returns an error at the first unreadable or corrupt block or page, or if a count differs from the footer.
    pub fn verify(&self) -> Result<(), StoreError> {
        let mut filter = self.filter.walk(&self.file);
        let (mut entries, mut commands, mut block, mut last) = (0, 0, BlockReader::new(), None::<Entry>);
        for number in 0..self.blocks {
            block.load(self, number)?;
            // `load` has checked that the block's first entry starts with the fence key.
            if last.is_some_and(|last| block.key() <= last.as_slice()) {
                return Err(block.corruption_error(self, "the block is out of order"));
            }
            while block.advance(self)? {
                entries += 1;
                let command = command_key_of(block.entry().as_slice());
                let Some(key) = command.or_else(|| filtered_history_of(block.entry().as_slice())) else { continue };
                let is_in_range = command.is_none_or(|key| self.ids.span_bytes(key));
                if !self.quarantine_on_corruption(filter.has(key, hash_of(key)))? || !is_in_range {
                    return Err(block
                        .corruption_error(self, &format!("key {key:02x?} is missing from the filter or id ranges")));
                }
                commands += u64::from(command.is_some());
            }
            last = Some(*block.entry());
        }
        let counted = (entries, commands) == (self.entries, self.commands) && filter.is_exhausted();
        if !counted || last.as_ref().map_or(&[][..], Entry::as_slice) != self.last {
            let reason = format!("the run's {entries} entries ({commands} commands) do not match its footer or filter");
            return Err(StoreError::corrupt(self.path(), 0, reason));
        }
        Ok(())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::super::run_writer::{RunWriter, append_end};
    use super::super::scan::Scan;
    use super::*;
    use counterfoil_core::command::{CommandKey, Scope};
    use counterfoil_core::types::{AccountId, CommandId, OrderId};

    pub fn command(number: u64) -> (CommandKey, HistoryEntry) {
        let id = CommandId(u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835) | 1);
        let key = CommandKey { scope: Scope::Trading, account: AccountId(number % 50), id };
        (key, HistoryEntry { fingerprint: number.wrapping_mul(31), sequence: Sequence(number) })
    }

    pub fn write(directory: &Path, count: u64) -> (Arc<Run>, Vec<Entry>) {
        let mut entries = Vec::new();
        for number in 1..=count {
            let (key, used) = command(number);
            entries.push(Entry::used(&key, used));
            entries.push(Entry::event(&HistoryKey::ChangesOf(OrderId(number / 3)).into(), Sequence(number)));
        }
        entries.sort();
        let name = RunName { first: Sequence(1), last: Sequence(count), level: 0 };
        let mut writer = RunWriter::create(&Disk::real(), directory, name).expect("created");
        for entry in &entries {
            writer.push(entry).expect("pushed");
        }
        (Arc::new(writer.finish().expect("finished")), entries)
    }

    #[test]
    fn written_entries_are_found_and_scanned() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, entries) = write(dir.path(), 5_000);
        assert!(run.block_count() > 10, "several blocks: {}", run.block_count());
        assert_eq!((run.entry_count(), run.command_count()), (10_000, 5_000));
        run.verify().expect("intact");
        for number in 1..=5_000 {
            let (key, used) = command(number);
            assert_eq!(run.find(&HashedKey::from(&key), Sequence(u64::MAX)).expect("readable"), Some(used), "{number}");
        }
        assert_eq!(run.find(&HashedKey::from(&command(5_001).0), Sequence(u64::MAX)).expect("readable"), None);

        let mut scan = Scan::start(Arc::clone(&run), false).expect("readable");
        for entry in &entries {
            assert_eq!(scan.next(), Some(entry));
            scan.advance().expect("readable");
        }
        assert_eq!(scan.next(), None);
    }

    #[test]
    fn an_invalid_entry_causes_an_error() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, _) = write(dir.path(), 60);
        let good = std::fs::read(run.path()).expect("readable");
        let mut block = BlockReader::new();
        block.load(&run, 0).expect("readable");
        let Fence { offset, len, .. } = block.fence();
        let mut at = offset as usize + CHECKSUM_BYTES;
        for _ in 1..60 {
            at += 2 + usize::from(good[at + 1]);
            let mut bad = good.clone();
            // Overstate the shared prefix length, with a valid checksum.
            bad[at] += 1;
            piece::write_checksum(&mut bad[offset as usize..][..len as usize], run.mark, offset);
            std::fs::write(run.path(), &bad).expect("written");
            let run = Run::open(&Disk::real(), dir.path(), run.name()).expect("opened");
            let found = (1..=60).map(|number| run.find(&HashedKey::from(&command(number).0), Sequence(u64::MAX)));
            let (found, corruption_error): (Vec<_>, Vec<_>) = found.partition(Result::is_ok);
            assert!(
                found.iter().all(|used| matches!(used, Ok(Some(_)))),
                "byte {at}: a used id was reported as unused"
            );
            assert!(!corruption_error.is_empty(), "byte {at}");
        }
    }

    #[test]
    fn every_flipped_bit_is_found() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, _) = write(dir.path(), 2_100);
        let good = std::fs::read(run.path()).expect("readable");
        for at in (0..good.len()).step_by(97) {
            let mut bad = good.clone();
            bad[at] ^= 1 << (at % 8);
            std::fs::write(run.path(), &bad).expect("written");
            let checked = Run::open(&Disk::real(), dir.path(), run.name()).and_then(|run| run.verify());
            // The leading magic number is never read; the trailer has a copy.
            assert!(checked.is_err() || at < MAGIC.len(), "byte {at}");
        }
        for cut in (0..good.len()).step_by(997) {
            std::fs::write(run.path(), &good[..cut]).expect("written");
            assert!(Run::open(&Disk::real(), dir.path(), run.name()).is_err(), "truncated at {cut}");
        }
    }

    #[test]
    fn an_inconsistent_footer_is_detected() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, _) = write(dir.path(), 2_100);
        let good = std::fs::read(run.path()).expect("readable");
        let trailer = good.len() - TRAILER_BYTES;
        let footer_at = u64::from_le_bytes(good[trailer..trailer + 8].try_into().expect("eight bytes")) as usize;
        // Modify the footer but keep its checksum valid.
        let verify = |change: &dyn Fn(&mut Footer)| {
            let mut footer = Footer::decode(&good[footer_at..trailer]).expect("valid footer");
            change(&mut footer);
            let mut bytes = good[..footer_at].to_vec();
            append_end(&footer, footer_at as u64, &mut bytes);
            // Write the file each time, because a corrupt run is renamed.
            std::fs::write(dir.path().join(run.name().file_name()), bytes).expect("written");
            Run::open(&Disk::real(), dir.path(), run.name()).and_then(|run| run.verify())
        };
        let only = |pages: &mut Fences, places: &[(usize, Option<u8>)]| {
            let old = std::mem::take(pages);
            for (location, key) in places {
                let key = key.as_ref().map_or(old.key(*location), std::slice::from_ref);
                pages.push(old.get(*location).offset, old.get(*location).len, key);
            }
        };
        verify(&|footer| only(&mut footer.filter_pages, &[(0, None), (1, None)])).expect("unchanged footer");
        verify(&|footer| only(&mut footer.fence_pages, &[(0, None)])).expect("unchanged footer");
        let corruption_error = |change: &dyn Fn(&mut Footer), what: &str| {
            let error = verify(change).expect_err(what);
            assert!(matches!(error, StoreError::Corrupt { .. }), "{what}: {error}");
        };
        corruption_error(&|footer| footer.commands -= 1, "wrong command count");
        corruption_error(&|footer| footer.blocks -= 1, "block count too low");
        corruption_error(&|footer| footer.blocks += 1, "block count too high");
        corruption_error(&|footer| only(&mut footer.fence_pages, &[]), "no fence pages");
        corruption_error(
            &|footer| only(&mut footer.fence_pages, &[(0, Some(0xff))]),
            "fence key above the page's blocks",
        );
        corruption_error(
            &|footer| footer.fence_pages = std::mem::take(&mut footer.filter_pages),
            "filter pages as fence pages",
        );
        let others: [&[_]; 4] = [&[], &[(0, None)], &[(1, None)], &[(0, None), (1, None), (1, Some(0xff))]];
        for other in others {
            let change = |footer: &mut Footer| only(&mut footer.filter_pages, other);
            corruption_error(&change, "a key probes the wrong filter page, or a page is never probed");
        }
    }

    #[test]
    fn filter_pages_are_loaded_on_demand() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, _) = write(dir.path(), 9_000);
        run.use_cache(&Arc::new(FilterCache::new(1 << 20)));
        run.verify().expect("intact");
        Cursor::seek(&run, &[], &[]).expect("readable");
        assert!(run.filter.resident().is_empty(), "only a lookup may load a filter page");
        let (key, used) = command(1);
        assert_eq!(run.find(&HashedKey::from(&key), Sequence(u64::MAX)).expect("readable"), Some(used));
        assert_eq!(run.filter.resident().len(), 1);
        for number in 1..=9_000 {
            let (key, used) = command(number);
            assert_eq!(run.find(&HashedKey::from(&key), Sequence(u64::MAX)).expect("readable"), Some(used), "{number}");
        }
        assert_eq!(run.filter.resident(), [0, 1, 2, 3, 4]);
    }

    #[test]
    fn filter_has_the_references_and_excludes_nearly_all_others() {
        let dir = tempfile::tempdir().expect("temp dir");
        let entry = |number: u64, sequence| {
            Entry::event(&HistoryKey::Reference(number.to_string().as_str().into()).into(), Sequence(sequence))
        };
        let mut entries: Vec<Entry> = (0..9_000).flat_map(|number| [entry(number, 1), entry(number, 2)]).collect();
        entries.extend((1..=100).map(command).map(|(key, used)| Entry::used(&key, used)));
        entries.sort();
        let name = RunName { first: Sequence(1), last: Sequence(100), level: 0 };
        let mut writer = RunWriter::create(&Disk::real(), dir.path(), name).expect("created");
        entries.iter().for_each(|entry| writer.push(entry).expect("pushed"));
        let run = writer.finish().expect("finished");
        run.verify().expect("intact");
        let may_have = |number: &u64| run.may_have_history(&entry(*number, 0)).expect("readable");
        assert_eq!((0..9_000).filter(may_have).count(), 9_000);
        assert!((9_000..18_000).filter(may_have).count() < 180);
    }

    #[test]
    fn a_corrupt_filter_page_causes_an_error() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, _) = write(dir.path(), 100);
        let path = run.path().to_owned();
        let mut bytes = std::fs::read(&path).expect("readable");
        let mut block = BlockReader::new();
        block.load(&run, run.block_count() - 1).expect("readable");
        let filter = block.fence().offset as usize + block.fence().len as usize;
        bytes[filter + 40..filter + 80].fill(0);
        std::fs::write(&path, &bytes).expect("written");
        for number in [1, 101] {
            let error = run
                .find(&HashedKey::from(&command(number).0), Sequence(u64::MAX))
                .expect_err("the filter page is corrupt");
            let location = format!("{} is corrupt at byte {filter}", path.display());
            assert!(error.to_string().contains(&location), "{error}");
        }
        assert!(!path.exists(), "the next startup must not use the corrupt run");
    }
}
