//! A client's commands in canonical encoding, ready to be copied into proposals.

use std::ops::Range;

use super::attach::{Attachment, Reversal};
use crate::lots::LotCommand;
use counterfoil_core::command::{CommandKey, ResolvedCommand};
use counterfoil_core::history::Original;
use counterfoil_core::types::PrincipalId;
use counterfoil_core::{Command, Encode};

/// A unit that cannot be split across proposals: one command, or a linked chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Unit {
    /// The unit's end offset. It starts where the previous unit ends.
    pub end: usize,
    /// The number of commands in the unit.
    pub commands: usize,
}

/// A command whose lots must be resolved before it is proposed.
#[derive(Debug, Clone)]
pub(super) struct UnresolvedCommand {
    /// The index of its unit. Such a command is never linked.
    pub unit: usize,
    pub key: CommandKey,
    pub fingerprint: u64,
    pub command: LotCommand,
}

/// The commands of one request, or of several requests of one session. The client's task encodes them, so the sequencer
/// only copies bytes.
#[derive(Debug, Clone, Default)]
pub struct Batch {
    by: PrincipalId,
    bytes: Vec<u8>,
    units: Vec<Unit>,
    commands: usize,
    chain_open: bool,
    /// The reversals whose records have not been read yet, in order.
    pub(super) reversals: Vec<Reversal>,
    /// The records that were read for the reversals, in the order of their units.
    pub(super) attachments: Vec<Attachment>,
    /// Whether any command can change the inputs of a lot resolution.
    pub(super) has_production: bool,
    pub(super) unresolved: Vec<UnresolvedCommand>,
    /// The resolution of the batch's only command.
    pub(super) resolved: Option<Box<ResolvedCommand>>,
    /// Whether an order has a deadline, so the leader must confirm its quorum before it stamps the batch.
    pub(crate) has_deadline: bool,
}

/// The typical size of an encoded command, in bytes.
const COMMAND_BYTES_TYPICAL: usize = 80;

impl Batch {
    /// Creates an empty batch for principal `by`, with capacity for `commands` commands.
    #[must_use]
    pub fn of(by: PrincipalId, commands: usize) -> Self {
        Self {
            by,
            bytes: Vec::with_capacity(commands * COMMAND_BYTES_TYPICAL),
            units: Vec::with_capacity(commands),
            ..Self::default()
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

    /// Requests the records of `original` for the command that was added last.
    pub fn request_records(&mut self, original: Original) {
        self.reversals.push(Reversal { unit: self.units.len().saturating_sub(1), original });
    }

    /// Marks the command that was added last as a production command.
    pub fn note_production(&mut self, command: &Command) {
        self.has_production = true;
        if let Some(lot_command) = LotCommand::of(&command.body) {
            self.unresolved.push(UnresolvedCommand {
                unit: self.units.len() - 1,
                key: command.key(),
                fingerprint: command.fingerprint(),
                command: lot_command,
            });
        }
    }

    /// Copies a range of units, with their attached records.
    pub(super) fn slice(&self, range: Range<usize>) -> Self {
        let offset_of = |unit: usize| self.units[..unit].last().map_or(0, |previous| previous.end);
        let start = offset_of(range.start);
        let units = &self.units[range.clone()];
        let attachments = self.attachments.iter().filter(|it| range.contains(&it.unit));
        Self {
            by: self.by,
            bytes: self.bytes[start..offset_of(range.end)].to_vec(),
            units: units.iter().map(|unit| Unit { end: unit.end - start, ..*unit }).collect(),
            commands: units.iter().map(|unit| unit.commands).sum(),
            attachments: attachments.map(|it| Attachment { unit: it.unit - range.start, ..it.clone() }).collect(),
            ..Self::default()
        }
    }

    /// Appends the commands of another request.
    pub fn append(&mut self, other: Self) {
        if self.is_empty() {
            *self = other;
            return;
        }
        // All requests of a session have the same caller, but its principal id is zero until it is first granted
        // something. Keep the non-zero id.
        self.by = self.by.max(other.by);
        let start = self.bytes.len();
        self.bytes.extend_from_slice(&other.bytes);
        let first = self.units.len();
        self.reversals.extend(other.reversals.iter().map(|it| Reversal { unit: first + it.unit, ..*it }));
        self.units.extend(other.units.iter().map(|unit| Unit { end: start + unit.end, ..*unit }));
        if other.has_production {
            self.has_production = true;
            self.unresolved
                .extend(other.unresolved.into_iter().map(|it| UnresolvedCommand { unit: first + it.unit, ..it }));
        }
        self.commands += other.commands;
        self.has_deadline |= other.has_deadline;
        self.chain_open = other.chain_open;
    }

    /// Returns the number of commands.
    #[must_use]
    pub fn len(&self) -> usize {
        self.commands
    }

    /// Returns whether the batch has no commands.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.commands == 0
    }

    /// Returns the principal that sent the commands.
    pub(super) const fn by(&self) -> PrincipalId {
        self.by
    }

    pub(super) fn units(&self) -> &[Unit] {
        &self.units
    }

    /// Returns the records that the unit with this index needs.
    pub(super) fn attachments_of(&self, unit: usize) -> &[Attachment] {
        let rest = &self.attachments[self.attachments.partition_point(|it| it.unit < unit)..];
        &rest[..rest.partition_point(|it| it.unit == unit)]
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}
