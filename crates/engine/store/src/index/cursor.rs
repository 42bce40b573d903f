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
    skipped_entries: bool,
    /// The block's entries decoded so far.
    entries: Vec<Entry>,
    /// The number of decoded entries before the cursor.
    position: usize,
}

impl<'a> Cursor<'a> {
    /// Positions a cursor before the first entry at or above `bound`. `bound` must start with `key` and be no longer
    /// than an entry.
    ///
    /// # Errors
    /// Returns an error if a block is unreadable or corrupt.
    pub fn seek(run: &'a Run, key: &'a [u8], bound: &[u8]) -> Result<Self, StoreError> {
        let block = BlockReader::new();
        let mut cursor = Self { run, key, block, skipped_entries: false, entries: Vec::new(), position: 0 };
        if run.block_count() > 0 {
            cursor.block.seek(run, bound)?;
            cursor.begin_block();
            let bound = Entry::of(bound);
            while cursor.peek()?.is_some_and(|entry| entry < bound) {
                cursor.position += 1;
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
                self.position += usize::from(is_of_key);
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
        while self.position == 0 {
            let number = self.block.number();
            if self.skipped_entries || number == 0 {
                return Ok(None);
            }
            self.block.load(self.run, number - 1)?;
            self.begin_block();
            while self.peek()?.is_some() {
                self.position += 1;
            }
        }
        self.position -= 1;
        Ok(Some(self.entries[self.position]))
    }

    /// Returns the entry after the cursor if it is in the same block.
    fn peek(&mut self) -> Result<Option<Entry>, StoreError> {
        if self.position == self.entries.len() && self.block.advance(self.run)? {
            self.entries.push(*self.block.entry());
        }
        Ok(self.entries.get(self.position).copied())
    }

    /// Moves to the block's first entry that is not below the key.
    fn begin_block(&mut self) {
        self.position = 0;
        self.entries.clear();
        self.skipped_entries = self.block.skip_below(self.key);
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
        for position in (0..entries.len()).step_by(97) {
            let entry = entries[position].as_slice();
            for len in 0..=entry.len() {
                // Try an existing key, and a neighbouring key that may not exist.
                for change in [0, 1] {
                    let mut key = entry[..len].to_vec();
                    key.iter_mut().next_back().into_iter().for_each(|last| *last ^= change);
                    let first = entries.partition_point(|entry| entry.as_slice() < &key[..]);
                    let next = entries.get(first).filter(|entry| entry.as_slice().starts_with(&key)).copied();
                    assert_eq!(from(&run, &key, &key), [None, next], "{key:02x?}");
                }
                let before = position.checked_sub(1).map(|before| entries[before]);
                let before = before.filter(|before| before.as_slice().starts_with(&entry[..len]));
                assert_eq!(
                    from(&run, &entry[..len], entry),
                    [before, Some(entries[position])],
                    "{len} of {entry:02x?}"
                );
            }
        }
    }

    #[test]
    fn seeking_near_a_block_boundary_works_in_both_directions() {
        let dir = tempfile::tempdir().expect("temp dir");
        let (run, entries) = write(dir.path(), 12_000);
        assert!(run.block_count() > FENCES_PER_PAGE, "{} blocks", run.block_count());
        let mut block = BlockReader::new();
        for position in 1..run.block_count() {
            block.load(&run, position).expect("readable");
            let key = block.key();
            let first = entries.partition_point(|entry| entry.as_slice() < key);
            let shared = entries[first - 1].shared_with_next(&entries[first]).expect("ascending entries");
            assert_eq!(
                key.len(),
                shared + 1,
                "block {position}: the fence key must be the shortest distinguishing prefix"
            );
            let (before, following) = (entries[first - 1].as_slice(), entries[first].as_slice());
            let above = [before, &[0]].concat();
            let bounds = [key, before, following, &above, &key[..key.len() - 1], &following[..following.len() - 1]];
            for bound in bounds.into_iter().filter(|bound| bound.len() <= ENTRY_BYTES_MAX) {
                let expected = entries.partition_point(|entry| entry.as_slice() < bound);
                let around =
                    [expected.checked_sub(1).map(|position| entries[position]), entries.get(expected).copied()];
                assert_eq!(from(&run, &[], bound), around, "block {position}, bound {bound:02x?}");
            }
        }
    }
}
