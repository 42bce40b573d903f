//! The client history: the commands and reads that clients sent, their responses, and the times of both.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message as _;

use counterfoil_client::{api, id_to_bytes, id_to_hex};
use counterfoil_core::archive::Horizons;
use counterfoil_core::types::{LogIndex, Sequence};
use counterfoil_proto::keys;

/// A time in nanoseconds since the start of the run, on the recorder's single clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Moment(pub u64);

/// Identifies one command in a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct OperationId(pub(crate) usize);

/// The consistency level that a read requested.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadLevel {
    /// Sees everything acknowledged before it was sent.
    Linearizable,
    /// Sees at least the event with this sequence.
    AtLeast(u64),
    /// Sees whatever the node has applied.
    Stale,
}

/// The response to a read.
#[derive(Debug, Clone, PartialEq)]
pub enum ReadKind {
    /// An account with its balances and holds.
    Account(api::GetAccountResponse),
    /// A market's book by price level, with at most `depth` levels per side.
    Book {
        /// The market id.
        market: u32,
        /// The requested number of levels.
        depth: u32,
        /// The response.
        book: api::GetBookResponse,
    },
    /// All pages of a trial balance by account, without filters.
    TrialBalance(Vec<api::GetTrialBalanceResponse>),
}

/// A completed read. A read without a response proves nothing and is not recorded.
#[derive(Debug, Clone, PartialEq)]
pub struct Read {
    /// The requested consistency level.
    pub level: ReadLevel,
    /// When the read was first sent.
    pub sent: Moment,
    /// When the response arrived.
    pub answered: Moment,
    /// The response.
    pub saw: ReadKind,
}

impl Read {
    /// Returns the log position at which the read was served.
    #[must_use]
    pub fn position(&self) -> api::Position {
        match &self.saw {
            ReadKind::Account(saw) => saw.position.unwrap_or_default(),
            ReadKind::Book { book, .. } => book.position.unwrap_or_default(),
            ReadKind::TrialBalance(pages) => pages.first().and_then(|page| page.position).unwrap_or_default(),
        }
    }
}

/// A command as it was sent. It is stored encoded, because a long run has millions.
#[derive(Debug, Clone)]
pub(crate) struct Operation {
    command: Box<[u8]>,
    pub(crate) sent: Moment,
    pub(crate) answered: Option<(Moment, Box<[u8]>)>,
    pub(crate) refused: bool,
}

impl Operation {
    /// Returns the command. Decoding cannot fail, because this module encoded it.
    pub(crate) fn command(&self) -> api::Command {
        api::Command::decode(&*self.command).unwrap_or_default()
    }

    /// Returns the command's text key in quotes, or else its id in hexadecimal, for messages.
    pub(crate) fn id(&self) -> String {
        let given = self.command().id;
        keys::as_text(&given).map_or_else(|| id_to_hex(&given), |key| format!("{key:?}"))
    }

    /// Returns the result that the client received.
    pub(crate) fn received(&self) -> Option<api::CommandResult> {
        let (_, received) = self.answered.as_ref()?;
        api::CommandResult::decode(&**received).ok()
    }
}

/// The state of the archive after a log entry.
#[derive(Debug, Clone, Copy)]
pub struct ArchiveState {
    /// The last event of the last volume.
    pub archived: Sequence,
    /// The archive horizon (commands read no record up to this event) and the key horizon (command ids up to this event
    /// can be used again).
    pub horizons: Horizons,
}

/// The operations and observations of all clients in one run.
#[derive(Debug, Clone, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// The operations by the 16-byte id that records and results carry, which for a text key is derived from the key.
    by_id: BTreeMap<Bytes, OperationId>,
    reads: Vec<Read>,
    contradictions: Vec<(OperationId, String)>,
    pub(crate) archive: BTreeMap<LogIndex, ArchiveState>,
}

impl History {
    /// Creates an empty history.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Records a command that is about to be sent. A retry with the same id, from any client, is the same operation.
    pub fn sent(&mut self, command: &api::Command, at: Moment) -> OperationId {
        let id = id_to_bytes(keys::id_of(&command.id));
        if let Some(existing) = self.by_id.get(&id) {
            return *existing;
        }
        let operation = OperationId(self.operations.len());
        let command_bytes = command.encode_to_vec().into_boxed_slice();
        self.operations.push(Operation { command: command_bytes, sent: at, answered: None, refused: false });
        self.by_id.insert(id, operation);
        operation
    }

    /// Records the result that a client received. A later result for the same operation must agree with the first.
    pub fn answered(&mut self, operation: OperationId, result: &api::CommandResult, at: Moment) {
        let received = api::CommandResult { duplicate: false, ..result.clone() };
        let bytes = received.encode_to_vec().into_boxed_slice();
        let recorded = &mut self.operations[operation.0];
        match &recorded.answered {
            None => recorded.answered = Some((at, bytes)),
            Some((_, first)) if *first != bytes => {
                let before = api::CommandResult::decode(&**first).unwrap_or_default();
                let horizon = self.archive.last_key_value().map_or(Sequence(0), |(_, state)| state.horizons.records);
                let agrees = |one, other| matches_result(one, other) || omits_archived_order(one, other, horizon);
                if !agrees(&received, &before) && !agrees(&before, &received) {
                    self.contradictions.push((operation, format!("{received:?} after first returning {before:?}")));
                }
            }
            Some(_) => {}
        }
    }

    /// Records that the command failed with a permanent error and must never be applied.
    pub fn refused(&mut self, operation: OperationId) {
        self.operations[operation.0].refused = true;
    }

    /// Records a completed read.
    pub fn read(&mut self, read: Read) {
        self.reads.push(read);
    }

    /// Records the state of the archive after a log entry, because the journal does not show it. Call this for every
    /// change of the archive, or never. If it is never called, the replay skips the commands that were rejected because
    /// they refer to archived history.
    pub fn archive_changed(&mut self, index: LogIndex, state: ArchiveState) {
        self.archive.insert(index, state);
    }

    /// Returns the number of commands acknowledged so far.
    #[must_use]
    pub fn acknowledged(&self) -> usize {
        self.operations.iter().filter(|operation| operation.answered.is_some()).count()
    }

    pub(crate) fn find(&self, id: &Bytes) -> Option<OperationId> {
        self.by_id.get(id).copied()
    }

    pub(crate) fn operations(&self) -> &[Operation] {
        &self.operations
    }

    pub(crate) fn reads(&self) -> &[Read] {
        &self.reads
    }

    /// Returns the repeated results that differ from the first result.
    pub(crate) fn contradictions(&self) -> &[(OperationId, String)] {
        &self.contradictions
    }
}

/// Returns whether a rejection lacks only the final state of an archived order, as it does if the archive is unreadable.
fn omits_archived_order(received: &api::CommandResult, whole: &api::CommandResult, horizon: Sequence) -> bool {
    whole.rejection() == api::Rejection::OrderNotOpen
        && whole.order.is_some_and(|order| order.order_id <= horizon.0)
        && *received == api::CommandResult { order: None, ..whole.clone() }
}

/// Returns whether a received result matches the complete result. Balances and details may be missing: they are
/// redacted for a principal that was suspended before the response was sent.
pub(crate) fn matches_result(received: &api::CommandResult, whole: &api::CommandResult) -> bool {
    let balances_match = received.balances.iter().all(|left| whole.balances.contains(left));
    let figures = received.figures.clone().filter(|figures| !figures.hidden).or_else(|| whole.figures.clone());
    balances_match && api::CommandResult { balances: whole.balances.clone(), figures, ..received.clone() } == *whole
}
