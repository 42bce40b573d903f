//! The state of the prefetch pipeline (`ledger/prefetch.rs`): the slots that the next commands are likely to use.

use crate::table::{Hash, Slot};

/// The number of prefetch stages per command.
pub(crate) const STAGES: usize = 3;

/// The number of commands that run between two prefetch stages of a command, and between its last stage and its
/// execution. They take a microsecond or more, after which the prefetched data has arrived and is still in the L1
/// cache.
pub(crate) const STAGE_DISTANCE: usize = 4;

/// The size of the ring buffer for commands that have started prefetching but have not run yet.
pub(crate) const RING_SIZE: usize = (STAGES * STAGE_DISTANCE + 1).next_power_of_two();

/// The hashes of the keys that one command refers to.
#[derive(Debug, Default)]
pub(crate) struct Hashes {
    pub accounts: [Option<Hash>; 2],
    pub balances: [Option<Hash>; 2],
    pub order: Option<Hash>,
    /// The hash of the client order id of an existing or new order.
    pub client_order: Option<Hash>,
    /// The hash of the price at which an order will rest.
    pub level: Option<Hash>,
}

/// The likely slots of a command's records. They are only hints, because keys were not compared and an earlier command
/// may have changed the slots.
#[derive(Debug, Default)]
pub(crate) struct SlotHints {
    pub accounts: [Option<Slot>; 2],
    pub balances: [Option<Slot>; 2],
    pub order: Option<Slot>,
    pub level: Option<Slot>,
}

/// The prefetch pipeline. Each command is stored at its index in the proposal modulo [`RING_SIZE`].
#[derive(Debug, Default)]
pub struct PrefetchPipeline {
    pub hashes: [Hashes; RING_SIZE],
    pub hints: [SlotHints; RING_SIZE],
    /// Used only by transactions.
    pub legs: [LegHints; RING_SIZE],
    /// The index of the command that is running.
    pub current: usize,
    /// The index of the next command to enter the first stage.
    pub next: usize,
}

/// The number of legs per transaction that are prefetched.
pub(crate) const LEGS_MAX: usize = 8;

/// The hints for the debit and the credit side of each leg.
pub(super) type LegHints = [[SideHints; 2]; LEGS_MAX];

/// The hints for one side of a leg. They may be left over from an earlier transaction, so keys must be compared.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct SideHints {
    /// The hash of the account's name or number. From stage 3 on, the hash of the balance's key.
    pub hash: Hash,
    pub account: Option<Slot>,
    pub balance: Option<Slot>,
}

impl PrefetchPipeline {
    pub fn hints(&self) -> &SlotHints {
        &self.hints[self.current % RING_SIZE]
    }
}
