//! The first stage of applying a proposal: the work that does not depend on the ledger, and so can run on another thread.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::index::{IndexReader, UnusedKeys};
use crate::{Position, StoreError};
use counterfoil_core::command::Proposal;
use counterfoil_core::{Command, Effects};
use counterfoil_machine::{Instant, lock};

/// The size from which a proposal has enough work to be worth waking the threads of the other stages: about 50 orders.
/// Debug builds use those threads from two or three commands, so that tests cover both ways.
const PIPELINED_BYTES_MIN: usize = if cfg!(debug_assertions) { 160 } else { 4 << 10 };

/// The number of `Effects` buffers retained for reuse.
const EFFECTS_POOL_SIZE: usize = 64;

/// Returns whether the stages of an encoded proposal should run on separate threads.
#[must_use]
pub const fn is_pipelined(proposal: &[u8]) -> bool {
    proposal.len() >= PIPELINED_BYTES_MIN
}

/// A proposal that is ready for [`Engine::execute`](crate::engine::Engine::execute).
#[derive(Debug)]
pub struct PreparedProposal {
    pub(crate) proposal: Proposal,
    pub(crate) fingerprints: Vec<u64>,
    pub(crate) unused: UnusedKeys,
    /// An empty buffer that nothing else references.
    pub(crate) effects: Arc<Effects>,
    pub(crate) is_pipelined: bool,
    pub(crate) took: Duration,
}

/// Prepares proposals, on any thread and in any order. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Preparer {
    index: IndexReader,
    used: Arc<Mutex<UsedBuffers>>,
}

/// The memory of earlier proposals. The thread that prepares also frees it, which keeps that work off the apply thread, and
/// lets the allocator reuse the memory at once.
#[derive(Debug, Default)]
struct UsedBuffers {
    effects: VecDeque<Arc<Effects>>,
    /// The proposals that were executed since the last call of [`Preparer::prepare`].
    proposals: Vec<Proposal>,
}

impl Preparer {
    pub(crate) fn new(index: IndexReader) -> Self {
        Self { index, used: Arc::default() }
    }

    /// Decodes the proposal of the entry at `position`, and looks up its ids in the index's runs.
    ///
    /// # Errors
    /// Returns an error if the entry is invalid, or requires a newer build. The node must stop.
    pub fn prepare(&self, position: Position, bytes: &[u8]) -> Result<PreparedProposal, StoreError> {
        let started = Instant::now();
        let executed = std::mem::take(&mut lock(&self.used).proposals);
        drop(executed);
        let effects = self.take_effects();
        let (proposal, fingerprints) = Proposal::from_bytes_fingerprinted(bytes)
            .map_err(|error| StoreError::BadEntry { position, reason: error.to_string() })?;
        StoreError::check_level(proposal.level)?;
        let is_pipelined = is_pipelined(bytes);
        let keys = proposal.commands.iter().map(Command::key);
        let unused = if is_pipelined { self.index.probe(keys) } else { UnusedKeys::default() };
        Ok(PreparedProposal { proposal, fingerprints, unused, effects, is_pipelined, took: started.elapsed() })
    }

    /// Returns an empty `Effects` buffer. Reuses the most recent pooled buffer that nothing else references, because
    /// that buffer is the most likely to be in the CPU cache.
    pub(crate) fn take_effects(&self) -> Arc<Effects> {
        let mut used = lock(&self.used);
        let free = used.effects.iter_mut().rposition(|effects| Arc::get_mut(effects).is_some());
        let mut taken = free.and_then(|pool_index| used.effects.remove(pool_index)).unwrap_or_default();
        drop(used);
        Arc::make_mut(&mut taken).clear();
        taken
    }

    /// Takes back the memory of an executed proposal. Its effects are reused once nothing else references them.
    pub(crate) fn recycle(&self, proposal: Proposal, effects: &Arc<Effects>) {
        let mut used = lock(&self.used);
        if used.effects.len() >= EFFECTS_POOL_SIZE {
            used.effects.pop_front();
        }
        used.effects.push_back(Arc::clone(effects));
        used.proposals.push(proposal);
    }
}
