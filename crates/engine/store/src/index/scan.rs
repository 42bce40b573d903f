//! A sequential scan of a whole run, used by merges.

use std::sync::Arc;

use super::block_reader::BlockReader;
use super::key::{Entry, KEY_RUN_KINDS};
use super::run::Run;
use crate::StoreError;

/// Reads a run once from first entry to last, decoding one entry at a time.
#[derive(Debug)]
pub struct Scan {
    run: Arc<Run>,
    block: BlockReader,
    is_exhausted: bool,
    keys_only: bool,
}

impl Scan {
    /// Starts a scan at the first entry. With `keys_only`, the scan skips the entries that a key run does not keep.
    ///
    /// # Errors
    /// Returns an error if the first block is unreadable or corrupt.
    pub fn start(run: Arc<Run>, keys_only: bool) -> Result<Self, StoreError> {
        let mut scan = Self { run, block: BlockReader::new(), is_exhausted: false, keys_only };
        scan.begin_block(0)?;
        if keys_only {
            scan.skip_other_kinds()?;
        }
        Ok(scan)
    }

    /// Ends the scan and returns the run.
    #[must_use]
    pub fn into_run(self) -> Arc<Run> {
        self.run
    }

    /// Returns the next entry without consuming it, or `None` at the end.
    #[must_use]
    pub fn next(&self) -> Option<&Entry> {
        (!self.is_exhausted).then(|| self.block.entry())
    }

    /// Consumes the entry that [`Self::next`] returns.
    ///
    /// # Errors
    /// Returns an error if a block is unreadable or corrupt.
    pub fn advance(&mut self) -> Result<(), StoreError> {
        self.step()?;
        if self.keys_only { self.skip_other_kinds() } else { Ok(()) }
    }

    /// Moves to the next entry of a kind that key runs keep, without reading the blocks in between.
    fn skip_other_kinds(&mut self) -> Result<(), StoreError> {
        while let Some(kind) = self.next().map(Entry::kind) {
            match KEY_RUN_KINDS.unbounded_shr(kind.into()).trailing_zeros() {
                0 => break,
                u64::BITS => self.is_exhausted = true,
                distance => {
                    let next_kind = [kind + distance as u8];
                    self.block.seek(&self.run, &next_kind)?;
                    self.block.skip_below(&next_kind);
                    self.step()?;
                }
            }
        }
        Ok(())
    }

    #[inline]
    fn step(&mut self) -> Result<(), StoreError> {
        if self.is_exhausted || self.block.advance(&self.run)? {
            Ok(())
        } else {
            self.begin_block(self.block.number() + 1)
        }
    }

    fn begin_block(&mut self, number: usize) -> Result<(), StoreError> {
        self.is_exhausted = number >= self.run.block_count();
        if !self.is_exhausted {
            self.block.load(&self.run, number)?;
            // No block is empty, so this moves to the block's first entry.
            self.block.advance(&self.run)?;
        }
        Ok(())
    }
}
