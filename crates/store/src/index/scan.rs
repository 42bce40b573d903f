//! Reading a run once, from one end to the other: what a merge does.

use std::sync::Arc;

use super::block_reader::BlockReader;
use super::key::Entry;
use super::run::Run;
use crate::StoreError;

/// Reads a run from its first entry to its last, once: of a block no more is decoded than the entry that comes next.
#[derive(Debug)]
pub struct Scan {
    run: Arc<Run>,
    block: BlockReader,
    is_over: bool,
}

impl Scan {
    /// At the first entry.
    ///
    /// # Errors
    /// When the block cannot be read or is damaged.
    pub fn start(run: Arc<Run>) -> Result<Self, StoreError> {
        let mut scan = Self { run, block: BlockReader::new(), is_over: false };
        scan.begin_block(0)?;
        Ok(scan)
    }

    /// The run, which was read.
    #[must_use]
    pub fn into_run(self) -> Arc<Run> {
        self.run
    }

    /// The next entry; `None` behind the last one.
    #[must_use]
    pub fn next(&self) -> Option<&Entry> {
        (!self.is_over).then(|| self.block.entry())
    }

    /// Goes on to the entry behind the next one.
    ///
    /// # Errors
    /// When a block cannot be read or is damaged.
    pub fn advance(&mut self) -> Result<(), StoreError> {
        if self.is_over || self.block.advance(&self.run)? { Ok(()) } else { self.begin_block(self.block.number() + 1) }
    }

    fn begin_block(&mut self, number: usize) -> Result<(), StoreError> {
        self.is_over = number >= self.run.block_count();
        if !self.is_over {
            self.block.load(&self.run, number)?;
            // No block is empty.
            self.block.advance(&self.run)?;
        }
        Ok(())
    }
}
