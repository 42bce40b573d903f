//! A bidirectional cursor over the entries of one key in a run, used for lookups.

use super::block_reader::BlockReader;
use super::key::Entry;
use super::run::Run;
use crate::StoreError;

/// A position among the entries of a run that start with a given key. Invalid after an error.
#[derive(Debug)]
pub struct Cursor<'a> {
    run: &'a Run,
    key: &'a [u8],
    block: BlockReader,
    /// Whether the block starts with entries that are below the key.
    passed_over: bool,
    /// The block's entries decoded so far.
    entries: Vec<Entry>,
    /// The number of decoded entries before the cursor.
    place: usize,
}

impl<'a> Cursor<'a> {
    /// Positions a cursor before the first entry at or above `bound`. `bound` must start with `key` and be no longer
    /// than an entry.
    ///
    /// # Errors
    /// Returns an error if a block is unreadable or corrupt.
    pub fn seek(run: &'a Run, key: &'a [u8], bound: &[u8]) -> Result<Self, StoreError> {
        let block = BlockReader::new();
        let mut cursor = Self { run, key, block, passed_over: false, entries: Vec::new(), place: 0 };
        if run.block_count() > 0 {
            cursor.block.seek(run, bound)?;
            cursor.begin_block();
            let bound = Entry::of(bound);
            while cursor.peek()?.is_some_and(|entry| entry < bound) {
                cursor.place += 1;
            }
        }
        Ok(cursor)
    }

    /// Returns the entry after the cursor and moves past it, or returns `None` if the key has no more entries.
    ///
    /// # Errors
    /// Returns an error if a block is unreadable or corrupt.
    pub fn forward(&mut self) -> Result<Option<Entry>, StoreError> {
        loop {
            if let Some(entry) = self.peek()? {
                let is_of_key = entry.as_slice().starts_with(self.key);
                self.place += usize::from(is_of_key);
                return Ok(is_of_key.then_some(entry));
            }
            let next = self.block.number() + 1;
            if next >= self.run.block_count() {
                return Ok(None);
            }
            self.block.load(self.run, next)?;
            self.begin_block();
        }
    }

    /// Returns the entry before the cursor and moves back over it, or returns `None` if the key has no earlier entries.
    ///
    /// # Errors
    /// Returns an error if a block is unreadable or corrupt.
    pub fn backward(&mut self) -> Result<Option<Entry>, StoreError> {
        while self.place == 0 {
            let number = self.block.number();
            if self.passed_over || number == 0 {
                return Ok(None);
            }
            self.block.load(self.run, number - 1)?;
            self.begin_block();
            while self.peek()?.is_some() {
                self.place += 1;
            }
        }
        self.place -= 1;
        Ok(Some(self.entries[self.place]))
    }

    /// Returns the entry after the cursor if it is in the same block.
    fn peek(&mut self) -> Result<Option<Entry>, StoreError> {
        if self.place == self.entries.len() && self.block.advance(self.run)? {
            self.entries.push(*self.block.entry());
        }
        Ok(self.entries.get(self.place).copied())
    }

    /// Moves to the block's first entry that is not below the key.
    fn begin_block(&mut self) {
        self.place = 0;
        self.entries.clear();
        self.passed_over = self.block.pass_over(self.key);
    }
}

#[cfg(test)]
mod tests {
    use super::super::block_reader::FENCES_PER_PAGE;
    use super::super::key::ENTRY_BYTES_MAX;
    use super::super::run::tests::write;
    use super::*;

    fn from(run: &Run, key: &[u8], bound: &[u8]) -> [Option<Entry>; 2] {
        let seek = || Cursor::seek(run, key, bound).expect("readable");
        [seek().backward().expect("readable"), seek().forward().expect("readable")]
    }

    #[test]
    fn a_run_is_read_both_ways() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, entries) = write(dir.path(), 5_000);
        let mut cursor = Cursor::seek(&run, &[], &[]).expect("readable");
        for entry in &entries {
            assert_eq!(cursor.forward().expect("readable").as_ref(), Some(entry));
        }
        assert_eq!(cursor.forward().expect("readable"), None);
        for entry in entries.iter().rev() {
            assert_eq!(cursor.backward().expect("readable").as_ref(), Some(entry));
        }
        assert_eq!(cursor.backward().expect("readable"), None);
    }

    #[test]
    fn a_key_has_the_entries_that_begin_with_it() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, entries) = write(dir.path(), 5_000);
        for place in (0..entries.len()).step_by(97) {
            let entry = entries[place].as_slice();
            for len in 0..=entry.len() {
                // Try an existing key, and a neighbouring key that may not exist.
                for change in [0, 1] {
                    let mut key = entry[..len].to_vec();
                    key.iter_mut().next_back().into_iter().for_each(|last| *last ^= change);
                    let first = entries.partition_point(|entry| entry.as_slice() < &key[..]);
                    let next = entries.get(first).filter(|entry| entry.as_slice().starts_with(&key)).copied();
                    assert_eq!(from(&run, &key, &key), [None, next], "{key:02x?}");
                }
                let before = place.checked_sub(1).map(|before| entries[before]);
                let before = before.filter(|before| before.as_slice().starts_with(&entry[..len]));
                assert_eq!(from(&run, &entry[..len], entry), [before, Some(entries[place])], "{len} of {entry:02x?}");
            }
        }
    }

    #[test]
    fn a_bound_beside_the_beginning_of_a_block_is_sought_from_both_sides() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, entries) = write(dir.path(), 12_000);
        assert!(run.block_count() > FENCES_PER_PAGE, "{} blocks", run.block_count());
        let mut block = BlockReader::new();
        for place in 1..run.block_count() {
            block.load(&run, place).expect("readable");
            let key = block.key();
            let first = entries.partition_point(|entry| entry.as_slice() < key);
            let shared = entries[first - 1].shared_with_next(&entries[first]).expect("ascending entries");
            assert_eq!(
                key.len(),
                shared + 1,
                "block {place}: the fence key must be the shortest distinguishing prefix"
            );
            let (before, behind) = (entries[first - 1].as_slice(), entries[first].as_slice());
            let above = [before, &[0]].concat();
            let bounds = [key, before, behind, &above, &key[..key.len() - 1], &behind[..behind.len() - 1]];
            for bound in bounds.into_iter().filter(|bound| bound.len() <= ENTRY_BYTES_MAX) {
                let expected = entries.partition_point(|entry| entry.as_slice() < bound);
                let around = [expected.checked_sub(1).map(|place| entries[place]), entries.get(expected).copied()];
                assert_eq!(from(&run, &[], bound), around, "block {place}, bound {bound:02x?}");
            }
        }
    }
}
