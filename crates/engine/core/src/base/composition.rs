//! A ledger that is composed of parts, and what the code of one part can see of the others.
//!
//! Each part's rules are methods of [`LedgerOf<P>`], with a bound on `P` that names the part itself and those that it is
//! built on. All other parts are opaque types there, so the compiler rejects any use of their state or their rules. A part
//! reaches the parts above it only through the hooks of that bound, which `ledger/hooks.rs` connects.

use std::collections::BTreeSet;
use std::fmt::Debug;

use super::changes::Changes;
use super::context::Context;
use super::deadlines::Deadline;
use super::pieces::Pieces;
use super::pipeline::PrefetchPipeline;
use super::undo::Undo;
use super::volumes::ArchiveState;
use crate::header::Header;
use crate::rules::Rule;
use crate::state::{RecordKey, Table};
use crate::table::HashSeed;
use crate::types::{Sequence, Timestamp};

/// The types of a ledger's parts, and the hooks that this module calls.
pub trait Parts: Sized + 'static {
    /// Assets, accounts, balances and holds.
    type Books: Debug;
    /// Markets, orders, trades and positions.
    type Venue: Debug;
    /// Items, lots, value, work orders and plans.
    type Plants: Debug;
    /// Principals, roles, tokens and gateway sessions.
    type Access: Debug;

    /// Appends the encoding of a record of any part.
    fn encode_record(ledger: &LedgerOf<Self>, key: RecordKey, out: &mut Vec<u8>);

    /// Returns the set that tracks a table's changed records.
    fn changes_of(ledger: &mut LedgerOf<Self>, table: Table) -> &mut Changes;

    /// Emits the lot movements of the event that was just emitted.
    fn after_event(ledger: &mut LedgerOf<Self>, cx: &mut Context<'_>);
}

/// A ledger with the parts `P`. Outside this crate it is always a [`Ledger`](crate::Ledger).
#[derive(Debug)]
pub struct LedgerOf<P: Parts> {
    pub(crate) books: P::Books,
    pub(crate) venue: P::Venue,
    pub(crate) plants: P::Plants,
    pub(crate) access: P::Access,

    pub(crate) header: Header,
    /// The last event before feature level 6, once the ledger is at that level.
    pub(crate) level_6_after: Sequence,
    pub(crate) deadlines: BTreeSet<Deadline>,
    pub(crate) pieces: Pieces,
    pub(crate) undo: Undo,
    pub(crate) pipeline: PrefetchPipeline,
    pub(super) archive: ArchiveState,
    /// The changed records, apart from those of the venue's view of positions.
    pub(crate) changes: Changes,
}

impl<P: Parts> LedgerOf<P> {
    pub(crate) fn compose(
        books: P::Books,
        venue: P::Venue,
        plants: P::Plants,
        access: P::Access,
        seed: HashSeed,
    ) -> Self {
        Self {
            books,
            venue,
            plants,
            access,
            header: Header::EMPTY,
            level_6_after: Sequence(0),
            deadlines: BTreeSet::new(),
            pieces: Pieces::new(seed),
            undo: Undo::default(),
            pipeline: PrefetchPipeline::default(),
            archive: ArchiveState::default(),
            changes: Changes::default(),
        }
    }

    /// Returns the latest time that the ledger has seen.
    #[must_use]
    pub fn time(&self) -> Timestamp {
        self.header.time
    }

    /// Returns the feature level. See [`Header::feature_level`](Header::feature_level).
    #[must_use]
    pub fn feature_level(&self) -> u32 {
        self.header.feature_level
    }

    /// Returns whether a rule applies at the current feature level.
    pub(crate) fn has(&self, rule: Rule) -> bool {
        self.header.feature_level >= rule.since()
    }
}
