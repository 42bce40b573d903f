//! The summary: one Bloom filter over the used commands of all runs, so that a new random id costs one cache miss.
//!
//! It exists only in memory, and only if the runs' id ranges overlap. The persister thread builds it from the runs, and adds
//! each memtable before that becomes a run. Merges add no commands, so they do not affect it. A full summary is replaced by a
//! larger one, up to a limit. Without a summary, and after a positive result, a lookup probes the filter of each run.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};

use super::key::{command_key_of, decode_command_key};
use super::scan::Scan;
use super::{Run, bloom};
use crate::StoreError;
use counterfoil_core::command::CommandKey;
use counterfoil_core::digest::fold;
use counterfoil_core::prefetch::prefetch;

/// The bytes per command in a new summary. A summary is full at one byte, with 3% false positives.
const INITIAL_BYTES_PER_COMMAND: usize = 4;

/// The number of memtables that the first summary has room for.
const INITIAL_TABLES: usize = 64;

/// The number of runs that a new id must probe before a summary pays off.
const OVERLAPPING_RUNS_MIN: usize = 3;

/// The number of commands whose blocks are prefetched together.
const BATCH_COMMANDS: usize = 32;

const BLOCK_WORDS: usize = 4;

#[derive(Debug, Default)]
#[repr(align(32))]
struct Block([AtomicU64; BLOCK_WORDS]);

/// Only the persister thread adds commands. It does so before it locks the index to publish their run, which orders its writes
/// before every lookup that depends on them.
#[derive(Debug)]
pub struct Summary {
    blocks: Box<[Block]>,
    commands: AtomicUsize,
}

fn hash(key: &CommandKey) -> u64 {
    const ODD: [u64; 3] = [0x9e37_79b9_7f4a_7c15, 0xbf58_476d_1ce4_e5b9, 0x94d0_49bb_1331_11eb];
    let id = fold(key.id.0 as u64 ^ ODD[0], (key.id.0 >> 64) as u64 ^ ODD[1]);
    fold(id ^ key.account.0.rotate_left(8) ^ u64::from(key.scope.number()), ODD[2])
}

/// Returns two bits for each word of a block.
fn mask(hash: u64) -> [u64; BLOCK_WORDS] {
    let bits = fold(hash, 0xd6e8_feb8_6659_fd93);
    std::array::from_fn(|word| 1 << (bits >> (12 * word) & 63) | 1 << (bits >> (12 * word + 6) & 63))
}

impl Summary {
    pub fn new(bytes: usize) -> Self {
        let blocks = (0..bytes.div_ceil(size_of::<Block>())).map(|_| Block::default()).collect();
        Self { blocks, commands: AtomicUsize::new(0) }
    }

    /// Returns the size of a summary of these runs, or `None` if they need none or would soon fill the largest.
    pub fn bytes_for(runs: &[Arc<Run>], table_entries: usize, bytes_max: usize) -> Option<usize> {
        let newest = runs.last()?;
        let overlapping = runs.iter().filter(|run| run.ids().overlap(newest.ids())).count();
        let commands = runs.iter().map(|run| run.command_count()).sum::<u64>() as usize;
        let bytes =
            (commands * INITIAL_BYTES_PER_COMMAND).max(table_entries.saturating_mul(INITIAL_TABLES)).min(bytes_max);
        (overlapping >= OVERLAPPING_RUNS_MIN && commands + commands / 4 < bytes).then_some(bytes)
    }

    pub fn is_full(&self) -> bool {
        self.commands.load(Relaxed) >= size_of_val(&*self.blocks)
    }

    #[inline]
    fn block(&self, hash: u64) -> &Block {
        &self.blocks[bloom::block_of(hash, self.blocks.len())]
    }

    #[inline]
    pub fn prefetch(&self, key: &CommandKey) {
        prefetch(self.block(hash(key)));
    }

    /// Returns whether a run may have this command. There are no false negatives.
    #[inline]
    pub fn may_contain(&self, key: &CommandKey) -> bool {
        let hash = hash(key);
        self.block(hash).0.iter().zip(mask(hash)).fold(0, |missing, (word, bits)| missing | !word.load(Relaxed) & bits)
            == 0
    }

    pub fn add<'a>(&self, keys: impl Iterator<Item = &'a CommandKey>) {
        let hashes: Vec<u64> = keys.map(hash).collect();
        for batch in hashes.chunks(BATCH_COMMANDS) {
            batch.iter().for_each(|hash| prefetch(self.block(*hash)));
            for &hash in batch {
                self.block(hash)
                    .0
                    .iter()
                    .zip(mask(hash))
                    .for_each(|(word, bits)| word.store(word.load(Relaxed) | bits, Relaxed));
            }
        }
        self.commands.fetch_add(hashes.len(), Relaxed);
    }
}

/// Adds the commands of existing runs to a new summary, in steps.
#[derive(Debug)]
pub struct SummaryBuilder {
    summary: Arc<Summary>,
    unread: Vec<Arc<Run>>,
    scan: Option<Scan>,
}

impl SummaryBuilder {
    pub const fn new(summary: Arc<Summary>, runs: Vec<Arc<Run>>) -> Self {
        Self { summary, unread: runs, scan: None }
    }

    /// Adds up to `commands_max` commands. Returns whether commands may be left.
    pub fn step(&mut self, commands_max: usize) -> Result<bool, StoreError> {
        let mut scan = match self.scan.take() {
            Some(scan) => scan,
            None => match self.unread.pop() {
                Some(run) => Scan::start(run, false)?,
                None => return Ok(false),
            },
        };
        let mut keys = Vec::new();
        // Used commands sort before all other entries.
        while let Some(key) = scan.next().and_then(|entry| command_key_of(entry.as_slice())) {
            if keys.len() == commands_max {
                self.scan = Some(scan);
                break;
            }
            keys.extend(decode_command_key(key));
            scan.advance()?;
        }
        self.summary.add(keys.iter());
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::super::run::tests::{command, write};
    use super::*;

    #[test]
    fn a_summary_has_every_command_of_its_runs_and_few_others() {
        let dir = tempfile::tempdir().expect("temp dir");
        let summary = Arc::new(Summary::new(10_000));
        let mut builder = SummaryBuilder::new(Arc::clone(&summary), vec![write(dir.path(), 5_000).0]);
        while builder.step(700).expect("readable") {}
        let may_contain = |number: &u64| summary.may_contain(&command(*number).0);
        assert_eq!((1..=5_000).filter(may_contain).count(), 5_000);
        let wrong = (5_001..25_000).filter(may_contain).count();
        assert!(wrong < 100 && !summary.is_full(), "{wrong} false positives");
    }
}
