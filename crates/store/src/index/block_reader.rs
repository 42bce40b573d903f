//! Reading the blocks of a run, entry by entry.
//!
//! Where the blocks are is itself in the run's file, in pages of fences: a lookup reads the one that it needs, and of each
//! page no more than a fence is in memory.

use super::footer::{Fence, Fences};
use super::key::{ENTRY_BYTES_MAX, Entry};
use super::piece::CHECKSUM_BYTES;
use super::run::Run;
use crate::StoreError;
use counterfoil_core::codec::{Decode as _, DecodeError, Reader};

/// Blocks whose fences make a page: some 2 KB, a small part of what a lookup reads anyway.
pub const FENCES_PER_PAGE: usize = 64;

/// Reads one block of a run after the other. Of no use after an error, and before the first was read.
#[derive(Debug)]
pub struct BlockReader {
    number: usize,
    /// The block's checksum and its entries.
    bytes: Vec<u8>,
    /// Where in these the next entry stands.
    at: usize,
    /// The entry before that, at least what the next one shares with it.
    entry: Entry,
    /// The page of fences that was read last, with its number.
    page: Option<usize>,
    fences: Fences,
}

impl BlockReader {
    /// One that has read nothing.
    pub fn new() -> Self {
        Self { number: 0, bytes: Vec::new(), at: 0, entry: Entry::EMPTY, page: None, fences: Fences::default() }
    }

    /// Reads the last block that begins at or below `bound`, or the first one. The first entry that is not below `bound`
    /// stands there, or begins the next one.
    ///
    /// # Errors
    /// When it cannot be read or is damaged.
    pub fn seek(&mut self, run: &Run, bound: &[u8]) -> Result<(), StoreError> {
        let page = run.fence_pages().count_upto(bound).saturating_sub(1);
        run.noting_damage(self.turn_to(run, page))?;
        self.load(run, page * FENCES_PER_PAGE + self.fences.count_upto(bound).saturating_sub(1))
    }

    /// Reads the block with this number, which the run has.
    ///
    /// # Errors
    /// When it cannot be read or is damaged.
    pub fn load(&mut self, run: &Run, number: usize) -> Result<(), StoreError> {
        run.noting_damage(self.try_load(run, number))
    }

    fn try_load(&mut self, run: &Run, number: usize) -> Result<(), StoreError> {
        self.turn_to(run, number / FENCES_PER_PAGE)?;
        (self.number, self.at, self.entry) = (number, CHECKSUM_BYTES, Entry::EMPTY);
        run.read_piece(self.fence(), &mut self.bytes)?;
        let first = match &self.bytes[CHECKSUM_BYTES..] {
            [0, len, behind @ ..] => behind.get(..usize::from(*len)),
            _ => None,
        };
        if !first.is_some_and(|first| first.starts_with(self.key())) {
            return Err(self.damaged(run, "its first entry is another one"));
        }
        Ok(())
    }

    /// Reads a page of fences, unless it was the last one.
    fn turn_to(&mut self, run: &Run, page: usize) -> Result<(), StoreError> {
        if self.page == Some(page) {
            return Ok(());
        }
        let place = run.fence_pages().get(page);
        run.read_piece(place, &mut self.bytes)?;
        let count = (run.block_count() - page * FENCES_PER_PAGE).min(FENCES_PER_PAGE);
        let fences = Fences::from_bytes(&self.bytes[CHECKSUM_BYTES..]).ok();
        let fits = |fences: &Fences| fences.len() == count && fences.key(0) == run.fence_pages().key(page);
        let Some(fences) = fences.filter(fits) else {
            return Err(StoreError::corrupt(run.path(), place.offset, format!("page {page} of fences is another one")));
        };
        (self.page, self.fences) = (Some(page), fences);
        Ok(())
    }

    /// The block's number among those of the run.
    #[must_use]
    pub fn number(&self) -> usize {
        self.number
    }

    /// Where the block is.
    #[must_use]
    pub fn fence(&self) -> Fence {
        self.fences.get(self.number % FENCES_PER_PAGE)
    }

    /// What the block begins with, as far as that tells it from the entry before.
    #[must_use]
    pub fn key(&self) -> &[u8] {
        self.fences.key(self.number % FENCES_PER_PAGE)
    }

    /// That the block is not what was written.
    pub fn damaged(&self, run: &Run, reason: &str) -> StoreError {
        StoreError::corrupt(run.path(), self.fence().offset, format!("index block {}: {reason}", self.number))
    }

    /// Goes on to the next entry; `false` when the block has no more.
    ///
    /// # Errors
    /// When the block is damaged.
    #[inline]
    pub fn advance(&mut self, run: &Run) -> Result<bool, StoreError> {
        if self.at == self.bytes.len() {
            return Ok(false);
        }
        let mut input = Reader::new(&self.bytes[self.at..]);
        let decoded = next_entry(&mut input, &mut self.entry);
        self.at = self.bytes.len() - input.remaining().len();
        run.noting_damage(decoded.map_err(|error| self.damaged(run, &error.to_string())))?;
        Ok(true)
    }

    /// The entry that was [gone on to](Self::advance).
    #[must_use]
    pub fn entry(&self) -> &Entry {
        &self.entry
    }

    /// Passes over the block's first entries, as far as they are below `key`, without decoding them. Returns whether there
    /// were any.
    ///
    /// Each entry says how many bytes it shares with the one before it. If it shares more than that one shares with the
    /// key, it is as far below the key; if fewer, it is above. So most entries are told by this one number.
    pub fn pass_over(&mut self, key: &[u8]) -> bool {
        // How many bytes the entry before shares with the key.
        let mut with_key = 0;
        while let [shared, rest, behind @ ..] = &self.bytes[self.at..] {
            let (shared, key) = (usize::from(*shared), &key[with_key..]);
            let Some(rest) = behind.get(..usize::from(*rest)) else { break };
            let is_below = shared > with_key || shared == with_key && rest < key;
            // What cannot be is not passed over: decoding it says so.
            if !is_below || shared + rest.len() > ENTRY_BYTES_MAX {
                break;
            }
            if shared == with_key {
                with_key += rest.iter().zip(key).take_while(|(byte, of_key)| byte == of_key).count();
            }
            self.at += 2 + rest.len();
        }
        // What the next entry shares with the one before, that one shares with the key.
        self.entry = Entry::of(&key[..with_key]);
        self.at > CHECKSUM_BYTES
    }
}

fn next_entry(input: &mut Reader<'_>, entry: &mut Entry) -> Result<(), DecodeError> {
    let shared = usize::from(u8::decode(input)?);
    let rest = usize::from(u8::decode(input)?);
    let rest = input.take(rest, "index entry")?;
    let before = entry.as_slice();
    // So it is above the one before, and shares no more with it than it says.
    let goes_on_above = shared <= before.len() && before.get(shared) < rest.first();
    if !goes_on_above || shared + rest.len() > ENTRY_BYTES_MAX {
        return Err(DecodeError::NotCanonical("index entry"));
    }
    entry.go_on(shared, rest);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_is_above_the_one_before_and_shares_all_that_it_can() {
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
