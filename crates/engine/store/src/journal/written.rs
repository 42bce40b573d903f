//! Reads a written block from its segment file, which is either local or in the archive.

use std::sync::Arc;

use super::block::{BLOCK_HEADER_BYTES, Block, BlockHeader};
use super::locations::BlockLocation;
use super::packed::TABLE_BYTES_MAX;
use crate::StoreError;
use crate::file::File;
use counterfoil_core::types::Sequence;

/// A block that has been located.
pub(super) struct WrittenBlock {
    pub file: Arc<File>,
    pub number: u64,
    pub location: BlockLocation,
}

impl WrittenBlock {
    pub(super) fn header(&self) -> Result<BlockHeader, StoreError> {
        let mut bytes = [0; BLOCK_HEADER_BYTES];
        self.file.read_exact_at(&mut bytes, self.location.offset)?;
        self.decode_header(&bytes)
    }

    pub(super) fn records(&self) -> Result<Block, StoreError> {
        let Self { file, location, .. } = self;
        let mut bytes = vec![0; location.len as usize];
        file.read_exact_at(&mut bytes, location.offset)?;
        let (header, stored) = bytes.split_at(BLOCK_HEADER_BYTES);
        self.decode_header(header)?.unpack(file.path(), location.offset, stored)
    }

    /// Reads only the section that contains the event.
    pub(super) fn section(&self, event: Sequence) -> Result<Block, StoreError> {
        let Self { file, location, .. } = self;
        let mut head = [0; BLOCK_HEADER_BYTES + TABLE_BYTES_MAX];
        let head = &mut head[..(BLOCK_HEADER_BYTES + TABLE_BYTES_MAX).min(location.len as usize)];
        file.read_exact_at(head, location.offset)?;
        let (header, table) = head.split_at(BLOCK_HEADER_BYTES);
        let header = self.decode_header(header)?;
        let found = header.find(file.path(), location.offset, table, event)?;
        let mut stored = vec![0; found.stored_len()];
        file.read_exact_at(&mut stored, location.offset + (BLOCK_HEADER_BYTES + found.at) as u64)?;
        header.unpack_section(file.path(), location.offset, &found, &stored)
    }

    /// Decodes the block's header and checks that it matches the expected number and location.
    fn decode_header(&self, bytes: &[u8]) -> Result<BlockHeader, StoreError> {
        let Self { file, number, location } = self;
        let corrupt = |reason| StoreError::corrupt(file.path(), location.offset, format!("block {number}: {reason}"));
        let header = BlockHeader::read(bytes).map_err(corrupt)?;
        if (header.number, header.first, header.disk_bytes()) != (*number, location.first, u64::from(location.len)) {
            return Err(corrupt("the header belongs to another block".to_owned()));
        }
        Ok(header)
    }
}
