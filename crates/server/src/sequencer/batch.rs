//! Commands of a client in their canonical bytes, ready to be put into proposals.

use counterfoil_core::types::PrincipalId;
use counterfoil_core::{Command, Encode};

/// What cannot be cut: one command, or a chain of linked ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Unit {
    /// Where its bytes end; they begin where those of the unit before end.
    pub end: usize,
    /// How many commands it holds.
    pub commands: usize,
}

/// The commands of one request, or of some of one session. Encoded by the client's own task, so that the
/// sequencer copies bytes and nothing else.
#[derive(Debug, Clone, Default)]
pub struct Batch {
    by: PrincipalId,
    bytes: Vec<u8>,
    units: Vec<Unit>,
    commands: usize,
    chain_open: bool,
}

/// What most commands take, in bytes.
const COMMAND_BYTES_TYPICAL: usize = 80;

impl Batch {
    /// An empty batch of somebody's, with room for as many commands.
    #[must_use]
    pub fn of(by: PrincipalId, commands: usize) -> Self {
        Self {
            by,
            bytes: Vec::with_capacity(commands * COMMAND_BYTES_TYPICAL),
            units: Vec::with_capacity(commands),
            commands: 0,
            chain_open: false,
        }
    }

    /// Adds a command.
    pub fn push(&mut self, command: &Command) {
        command.encode(&mut self.bytes);
        self.commands += 1;
        let end = self.bytes.len();
        match self.units.last_mut() {
            Some(chain) if self.chain_open => *chain = Unit { end, commands: chain.commands + 1 },
            _ => self.units.push(Unit { end, commands: 1 }),
        }
        self.chain_open = command.linked;
    }

    /// Adds the commands of another request behind these.
    pub fn append(&mut self, other: Self) {
        if self.is_empty() {
            *self = other;
            return;
        }
        // One session is one caller's, who may have had no number yet.
        self.by = self.by.max(other.by);
        let start = self.bytes.len();
        self.bytes.extend_from_slice(&other.bytes);
        self.units.extend(other.units.iter().map(|unit| Unit { end: start + unit.end, ..*unit }));
        self.commands += other.commands;
        self.chain_open = other.chain_open;
    }

    /// How many commands it holds.
    #[must_use]
    pub fn len(&self) -> usize {
        self.commands
    }

    /// Whether it holds none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.commands == 0
    }

    /// Who gave the commands.
    pub(super) const fn by(&self) -> PrincipalId {
        self.by
    }

    pub(super) fn units(&self) -> &[Unit] {
        &self.units
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}
