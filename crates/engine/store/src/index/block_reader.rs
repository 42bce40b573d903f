//! Reads the blocks of a run, entry by entry.
//!
//! A *fence* is the location of a block and a key that bounds the block's entries from below. The fences are stored in
//! the run's file, in *fence pages*. A lookup reads only the fence page that it needs; memory holds just one fence per
//! fence page.

use super::footer::{Fence, Fences};
use super::key::{ENTRY_BYTES_MAX, Entry};
use super::piece::CHECKSUM_BYTES;
use super::run::Run;
use crate::StoreError;
use counterfoil_core::codec::{Decode as _, DecodeError, Reader};

/// The number of block fences per fence page. A page is about 2 KB, a small part of what a lookup reads anyway.
pub const FENCES_PER_PAGE: usize = 64;

/// A reader of one block of a run at a time. Invalid before the first block is loaded and after an error.
#[derive(Debug)]
pub struct BlockReader {
    number: usize,
    /// The block's checksum and its entries.
    bytes: Vec<u8>,
    /// The offset of the next entry in `bytes`.
    at: usize,
    /// The previous entry, or at least the prefix that the next entry shares with it.
    entry: Entry,
    /// The number of the fence page that is loaded in `fences`.
    page: Option<usize>,
    fences: Fences,
}

impl BlockReader {
    /// Creates a reader with no block loaded.
    pub fn new() -> Self {
        Self { number: 0, bytes: Vec::new(), at: 0, entry: Entry::EMPTY, page: None, fences: Fences::default() }
    }

    /// Loads the last block whose fence key is at or below `bound`, or the first block if there is none. The first
    /// entry at or above `bound` is in this block or at the start of the next.
    ///
    /// # Errors
    /// Returns an error if the block is unreadable or corrupt.
    pub fn seek(&mut self, run: &Run, bound: &[u8]) -> Result<(), StoreError> {
        let page = run.fence_pages().count_upto(bound).saturating_sub(1);
        run.quarantine_on_corruption(self.load_fence_page(run, page))?;
        self.load(run, page * FENCES_PER_PAGE + self.fences.count_upto(bound).saturating_sub(1))
    }

    /// Loads the block with this number, which must exist.
    ///
    /// # Errors
    /// Returns an error if the block is unreadable or corrupt.
    pub fn load(&mut self, run: &Run, number: usize) -> Result<(), StoreError> {
        run.quarantine_on_corruption(self.try_load(run, number))
    }

    fn try_load(&mut self, run: &Run, number: usize) -> Result<(), StoreError> {
        self.load_fence_page(run, number / FENCES_PER_PAGE)?;
        (self.number, self.at, self.entry) = (number, CHECKSUM_BYTES, Entry::EMPTY);
        run.read_piece(self.fence(), &mut self.bytes)?;
        let first = match &self.bytes[CHECKSUM_BYTES..] {
            [0, len, remainder @ ..] => remainder.get(..usize::from(*len)),
            _ => None,
        };
        if !first.is_some_and(|first| first.starts_with(self.key())) {
            return Err(self.corruption_error(run, "the first entry does not match the fence key"));
        }
        Ok(())
    }

    /// Loads a fence page unless it is already loaded.
    fn load_fence_page(&mut self, run: &Run, page: usize) -> Result<(), StoreError> {
        if self.page == Some(page) {
            return Ok(());
        }
        let location = run.fence_pages().get(page);
        run.read_piece(location, &mut self.bytes)?;
        let count = (run.block_count() - page * FENCES_PER_PAGE).min(FENCES_PER_PAGE);
        let fences = Fences::from_bytes(&self.bytes[CHECKSUM_BYTES..]).ok();
        let fits = |fences: &Fences| fences.len() == count && fences.key(0) == run.fence_pages().key(page);
        let Some(fences) = fences.filter(fits) else {
            return Err(StoreError::corrupt(
                run.path(),
                location.offset,
                format!("fence page {page} does not match the footer"),
            ));
        };
        (self.page, self.fences) = (Some(page), fences);
        Ok(())
    }

    /// Returns the block's number within the run.
    #[must_use]
    pub fn number(&self) -> usize {
        self.number
    }

    /// Returns the block's location.
    #[must_use]
    pub fn fence(&self) -> Fence {
        self.fences.get(self.number % FENCES_PER_PAGE)
    }

    /// Returns the block's fence key: the shortest prefix of the block's first entry that differs from the last entry
    /// of the previous block.
    #[must_use]
    pub fn key(&self) -> &[u8] {
        self.fences.key(self.number % FENCES_PER_PAGE)
    }

    /// Creates a corruption error for this block.
    pub fn corruption_error(&self, run: &Run, reason: &str) -> StoreError {
        StoreError::corrupt(run.path(), self.fence().offset, format!("index block {}: {reason}", self.number))
    }

    /// Advances to the next entry. Returns `false` at the end of the block.
    ///
    /// # Errors
    /// Returns an error if the block is corrupt.
    #[inline]
    pub fn advance(&mut self, run: &Run) -> Result<bool, StoreError> {
        if self.at == self.bytes.len() {
            return Ok(false);
        }
        let mut input = Reader::new(&self.bytes[self.at..]);
        let decoded = next_entry(&mut input, &mut self.entry);
        self.at = self.bytes.len() - input.remaining().len();
        run.quarantine_on_corruption(decoded.map_err(|error| self.corruption_error(run, &error.to_string())))?;
        Ok(true)
    }

    /// Returns the entry that [`Self::advance`] last moved to.
    #[must_use]
    pub fn entry(&self) -> &Entry {
        &self.entry
    }

    /// Skips the block's leading entries that are below `key`, without decoding them. Returns whether any were skipped.
    ///
    /// Each entry stores `shared`, the length of the prefix that it shares with the previous entry. The previous entry
    /// is below the key, and shares `with_key` bytes with the key. If `shared` is greater than `with_key`, the entry is
    /// also below the key; if `shared` is smaller, the entry is above the key. Bytes need to be compared only if the
    /// two numbers are equal.
    pub fn skip_below(&mut self, key: &[u8]) -> bool {
        // The length of the prefix that the previous entry shares with the key.
        let mut with_key = 0;
        while let [shared, rest, remainder @ ..] = &self.bytes[self.at..] {
            let (shared, key) = (usize::from(*shared), &key[with_key..]);
            let Some(rest) = remainder.get(..usize::from(*rest)) else { break };
            let is_below = shared > with_key || shared == with_key && rest < key;
            // Do not skip an invalid entry, so that decoding reports it.
            if !is_below || shared + rest.len() > ENTRY_BYTES_MAX {
                break;
            }
            if shared == with_key {
                with_key += rest.iter().zip(key).take_while(|(byte, of_key)| byte == of_key).count();
            }
            self.at += 2 + rest.len();
        }
        // The next entry copies a prefix from the previous entry, which was skipped. The key has the same prefix, so
        // the key can stand in for the skipped entry.
        self.entry = Entry::of(&key[..with_key]);
        self.at > CHECKSUM_BYTES
    }
}

fn next_entry(input: &mut Reader<'_>, entry: &mut Entry) -> Result<(), DecodeError> {
    let shared = usize::from(u8::decode(input)?);
    let rest = usize::from(u8::decode(input)?);
    let rest = input.take(rest, "index entry")?;
    let before = entry.as_slice();
    // Require that the entry is above the previous one and that `shared` is the full common prefix.
    let is_ascending = shared <= before.len() && before.get(shared) < rest.first();
    if !is_ascending || shared + rest.len() > ENTRY_BYTES_MAX {
        return Err(DecodeError::NotCanonical("index entry"));
    }
    entry.replace_suffix(shared, rest);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_must_ascend_and_share_the_longest_prefix() {
        let next = |bytes: &[u8]| {
            let mut entry = Entry::of(b"abc");
            next_entry(&mut Reader::new(bytes), &mut entry).ok().map(|()| entry)
        };
        assert_eq!(next(b"\x02\x01d"), Some(Entry::of(b"abd")));
        assert_eq!(next(b"\x00\x01b"), Some(Entry::of(b"b")));
        assert_eq!(next(b"\x03\x01a"), Some(Entry::of(b"abca")));
        let wrong =
            [&b"\x01\x02bd"[..], b"\x02\x01b", b"\x02\x01c", b"\x02\x00", b"\x03\x00", b"\x04\x01d", b"\x01\x03d"];
        for bytes in wrong {
            assert_eq!(next(bytes), None, "{bytes:02x?}");
        }
    }
}
