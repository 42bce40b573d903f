//! The footer of a run: the metadata that is kept in memory.

use super::key::IdSpans;
use super::name::RunName;
use counterfoil_core::codec::{Decode as _, DecodeError, Encode as _, Reader};

/// A fence pointer: the location of a [piece](super::piece).
#[derive(Debug, Clone, Copy)]
pub struct Fence {
    /// The offset in the file.
    pub offset: u64,
    /// The length in bytes, including the checksum.
    pub len: u32,
    key_start: u32,
}

/// The locations and fence keys of a sequence of blocks or pages. A block's fence key is the shortest prefix of its
/// first entry that differs from the entry before it. Any entry below a block's fence key is therefore in an earlier
/// block.
#[derive(Debug, Default)]
pub struct Fences {
    fences: Vec<Fence>,
    /// All fence keys, concatenated.
    keys: Vec<u8>,
}

impl Fences {
    /// Appends the fence of the next block or page.
    pub fn push(&mut self, offset: u64, len: u32, key: &[u8]) {
        self.fences.push(Fence { offset, len, key_start: self.keys.len() as u32 });
        self.keys.extend_from_slice(key);
    }

    /// Returns the number of fences.
    pub fn len(&self) -> usize {
        self.fences.len()
    }

    /// Returns the fence at this index.
    pub fn get(&self, position: usize) -> Fence {
        self.fences[position]
    }

    /// Returns the fence key at this index.
    pub fn key(&self, position: usize) -> &[u8] {
        let end = self.fences.get(position + 1).map_or(self.keys.len(), |next| next.key_start as usize);
        &self.keys[self.fences[position].key_start as usize..end]
    }

    /// Returns the number of fence keys at or below `bound`.
    pub fn count_upto(&self, bound: &[u8]) -> usize {
        let (mut low, mut high) = (0, self.fences.len());
        while low < high {
            let middle = usize::midpoint(low, high);
            if self.key(middle) <= bound {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Removes all fences.
    pub fn clear(&mut self) {
        self.fences.clear();
        self.keys.clear();
    }

    /// Appends the encoding to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        (self.fences.len() as u32).encode(out);
        for (position, fence) in self.fences.iter().enumerate() {
            fence.offset.encode(out);
            fence.len.encode(out);
            (self.key(position).len() as u8).encode(out);
        }
        self.keys.encode(out);
    }

    /// Decodes fences that occupy all of `bytes`.
    ///
    /// # Errors
    /// Returns an error if the encoding is invalid or has trailing bytes.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut input = Reader::new(bytes);
        let fences = Self::decode(&mut input)?;
        input.finish()?;
        Ok(fences)
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let count = u32::decode(input)? as usize;
        let mut fences = Vec::with_capacity(count.min(input.remaining().len()));
        let mut key_start = 0_u32;
        for _ in 0..count {
            let (offset, len) = (u64::decode(input)?, u32::decode(input)?);
            fences.push(Fence { offset, len, key_start });
            let key_len = u32::from(u8::decode(input)?);
            key_start = key_start.checked_add(key_len).ok_or(DecodeError::Truncated("fence keys"))?;
        }
        let keys: Vec<u8> = Vec::decode(input)?;
        if keys.len() != key_start as usize {
            return Err(DecodeError::Truncated("fence keys"));
        }
        Ok(Self { fences, keys })
    }
}

/// The metadata of a run.
#[derive(Debug)]
pub struct Footer {
    /// The range of events that the run indexes, and its level.
    pub name: RunName,
    /// The number of entries.
    pub entries: u64,
    /// The number of entries that record a used command id.
    pub commands: u64,
    /// The last entry.
    pub last: Vec<u8>,
    /// The number of blocks.
    pub blocks: u64,
    /// The locations of the fence pages, which in turn locate the blocks.
    pub fence_pages: Fences,
    /// The ranges of the run's command ids.
    pub ids: IdSpans,
    /// The locations of the filter pages.
    pub filter_pages: Fences,
}

impl Footer {
    /// Returns the offset and length of every piece of the run that can be located in `file`.
    #[cfg(any(test, feature = "testing"))]
    pub fn pieces(&self, file: &[u8]) -> Vec<(u64, u32)> {
        let read = |page: &Fence| {
            let start = usize::try_from(page.offset).ok()?;
            let page =
                file.get(start.checked_add(super::piece::CHECKSUM_BYTES)?..start.checked_add(page.len as usize)?)?;
            Fences::from_bytes(page).ok()
        };
        let blocks = self.fence_pages.fences.iter().filter_map(read).flat_map(|page| page.fences);
        let pages = self.fence_pages.fences.iter().chain(&self.filter_pages.fences).copied();
        blocks.chain(pages).map(|fence| (fence.offset, fence.len)).collect()
    }

    /// Encodes the footer.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        self.name.encode(&mut out);
        self.entries.encode(&mut out);
        self.commands.encode(&mut out);
        self.last.encode(&mut out);
        self.blocks.encode(&mut out);
        self.fence_pages.encode(&mut out);
        self.ids.encode(&mut out);
        self.filter_pages.encode(&mut out);
        out
    }

    /// Decodes a footer.
    ///
    /// # Errors
    /// Returns an error if the encoding is invalid.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut input = Reader::new(bytes);
        let footer = Self {
            name: RunName::decode(&mut input)?,
            entries: u64::decode(&mut input)?,
            commands: u64::decode(&mut input)?,
            last: Vec::decode(&mut input)?,
            blocks: u64::decode(&mut input)?,
            fence_pages: Fences::decode(&mut input)?,
            ids: IdSpans::decode(&mut input)?,
            filter_pages: Fences::decode(&mut input)?,
        };
        input.finish()?;
        Ok(footer)
    }
}
