//! The ledger: the whole state, and the single entry point that changes it.
//!
//! A rejected command changes nothing: it is either fully validated first, or rolled back. All balance changes go
//! through `balances.rs`, whether they come from transfers in this module, from transactions in
//! [`crate::accounting`], from [`crate::trading`], or from stock and work orders in [`crate::production`].

mod accounts;
mod balances;
mod chain;
mod changes;
mod deadlines;
mod dispatch;
mod explain;
mod frozen;
mod invariants;
mod pendings;
pub(crate) mod persist;
pub(crate) mod pieces;
mod prefetch;
mod query;
mod record_source;
pub mod records;
mod rewind;
pub(crate) mod slots;
pub(crate) mod stored_history;
mod transfers;
mod undo_trail;
mod volumes;

use std::collections::BTreeSet;

use accounts::AccountEntry;
use balances::Balances;
use chain::Undo;
use changes::Changes;
use explain::Explanation;
use pendings::Pendings;
use pieces::Pieces;
use prefetch::PrefetchPipeline;
use records::{Asset, Header, TicketInTerm};
use slots::KeyedTable;
use volumes::ArchiveState;

use crate::access::Access;
use crate::accounting::{EarlyRefunds, LocalAccounts, Names};
use crate::capture::Capture;
use crate::command::{AddAuditEntry, Body, Callers, Command, Proposal};
use crate::event::{Effects, EventBody, Origin, Outcome, Right};
use crate::gateway::{GatewaySessions, reused_key};
use crate::history::HistoryView;
use crate::injected_bugs::{self, Bug};
use crate::production::{Production, ValueHistory};
use crate::rejection::Rejection;
use crate::rules::{LEVEL_FIRST, Rule};
use crate::state::{History, HistoryEntry, RecordKey, Table};
use crate::table::{HashSeed, Index, Slot};
use crate::trading::{
    Indications, Limits, MarketEntry, MarketPositions, Orders, PeakSearches, Positions, ReachedStop, Schedule,
    SearchBudget, TradingTerms,
};
use crate::types::{AccountId, AssetId, MarketId, PrincipalId, Sequence, Stamp, Term, Timestamp};

pub(crate) use chain::PartFailure;
pub(crate) use deadlines::{Deadline, Due};
pub use invariants::BrokenInvariant;
pub(crate) use invariants::{broken, ensure};
pub use query::Hold;
pub use record_source::{RecordSource, Visitor};
pub(crate) use undo_trail::{UndoTrail, UndoneEvent};

/// The whole live state, in memory.
#[derive(Debug)]
pub struct Ledger {
    pub(crate) header: Header,
    pub(crate) assets: KeyedTable<Asset>,
    /// The index of assets by code.
    asset_codes: Index,
    pub(crate) accounts: KeyedTable<AccountEntry>,
    pub(crate) names: Names,
    pub(crate) local_accounts: LocalAccounts,
    pub(crate) early_refunds: EarlyRefunds,
    pub(crate) balances: Balances,
    pub(crate) markets: KeyedTable<MarketEntry>,
    /// The index of markets by symbol.
    pub(crate) market_symbols: Index,
    /// The fee accounts of all markets, each paired with the asset in which it collects fees.
    pub(crate) fees_paid: BTreeSet<(AccountId, AssetId)>,
    pub(crate) orders: Orders,
    pub(crate) pendings: Pendings,
    pieces: Pieces,
    pub(crate) production: Production,
    pub(crate) access: Access,
    /// The caller of the command that is being applied.
    pub(crate) caller: PrincipalId,
    /// The number of the leg that caused the current command to be rejected.
    pub(crate) rejected_leg: Option<u16>,
    pub(crate) explanation: Explanation,
    /// Whether the current command is one of [`Proposal::coarse`].
    pub(crate) is_coarse: bool,
    /// The Raft term of the proposal that is being applied.
    pub(crate) term: Term,
    /// Whether that proposal [follows a stall](Proposal::follows_stall).
    pub(crate) follows_stall: bool,
    pub(crate) search_budget: SearchBudget,
    pub(crate) indications: Indications,
    pub(crate) deadlines: BTreeSet<Deadline>,
    /// Orders whose stop price was reached but that have not been triggered yet.
    pub(crate) reached: BTreeSet<ReachedStop>,
    /// The markets whose auction has ended but still has trades to execute (is still uncrossing).
    pub(crate) uncrossing: BTreeSet<MarketId>,
    pub(crate) peak_searches: PeakSearches,
    pub(crate) schedule: Schedule,
    pub(crate) limits: Limits,
    pub(crate) terms: TradingTerms,
    pub(crate) positions: Positions,
    pub(crate) market_positions: MarketPositions,
    pub(crate) capture: Capture,
    pub(crate) gateway_sessions: GatewaySessions,
    archive: ArchiveState,
    pub(crate) changes: Changes,
    pub(crate) undo: Undo,
    pipeline: PrefetchPipeline,
}

impl Default for Ledger {
    fn default() -> Self {
        Self::with_seed(HashSeed::default())
    }
}

impl Ledger {
    /// Creates an empty ledger.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates an empty ledger with the given hash seed.
    #[must_use]
    pub fn with_seed(seed: HashSeed) -> Self {
        Self {
            header: Header {
                sequence: Sequence(0),
                time: Timestamp(0),
                feature_level: LEVEL_FIRST,
                ticket: None,
                planning_changed: Sequence(0),
                access_enabled: false,
                closed_through: None,
            },
            assets: KeyedTable::new(seed),
            asset_codes: Index::new(seed),
            accounts: KeyedTable::new(seed),
            names: Names::new(seed),
            local_accounts: LocalAccounts::default(),
            early_refunds: EarlyRefunds::default(),
            balances: Balances::new(seed),
            markets: KeyedTable::new(seed),
            market_symbols: Index::new(seed),
            fees_paid: BTreeSet::new(),
            orders: Orders::with_rows(std::iter::empty(), seed),
            pendings: Pendings::with_rows(std::iter::empty(), seed),
            pieces: Pieces::new(seed),
            production: Production::new(seed),
            access: Access::new(seed),
            caller: PrincipalId(0),
            rejected_leg: None,
            explanation: Explanation::default(),
            is_coarse: false,
            term: Term(0),
            follows_stall: false,
            search_budget: SearchBudget::default(),
            indications: Indications::default(),
            deadlines: BTreeSet::new(),
            reached: BTreeSet::new(),
            uncrossing: BTreeSet::new(),
            peak_searches: PeakSearches::default(),
            schedule: Schedule::default(),
            limits: Limits::default(),
            terms: TradingTerms::default(),
            positions: Positions::new(seed),
            market_positions: MarketPositions::new(seed),
            capture: Capture::default(),
            gateway_sessions: GatewaySessions::default(),
            archive: ArchiveState::default(),
            changes: Changes::default(),
            undo: Undo::default(),
            pipeline: PrefetchPipeline::default(),
        }
    }

    /// Applies one proposal. First processes the deadlines that are due at the stamp's time, then applies the commands
    /// in order. Each command and each linked chain is atomic.
    ///
    /// If the leader's preceding proposal is missing from the log, the proposal is void: it has no effect and no
    /// outcomes, and `effects.void` is set.
    ///
    /// Appends to `effects` without clearing it. Call [`Self::take_changes`] afterwards to get the changed records.
    pub fn apply(&mut self, stamp: Stamp, proposal: &Proposal, history: &mut impl History, effects: &mut Effects) {
        self.apply_fingerprinted(stamp, proposal, &proposal.fingerprints(), history, effects);
    }

    /// Like [`Self::apply`], but uses precomputed fingerprints from [`Proposal::from_bytes_fingerprinted`].
    ///
    /// # Panics
    /// Panics if there are fewer fingerprints than commands.
    pub fn apply_fingerprinted(
        &mut self,
        stamp: Stamp,
        proposal: &Proposal,
        fingerprints: &[u64],
        history: &mut impl History,
        effects: &mut Effects,
    ) {
        if let Some(stamp) = self.begin(stamp, proposal, effects) {
            while self.end_due(stamp, effects) {}
            self.apply_commands(stamp, proposal, fingerprints, history, effects);
        }
    }

    /// Runs the first step of [`Self::apply_fingerprinted`]. A caller can run the steps separately to drain `effects`
    /// between them, which matters because a million orders may expire at once.
    ///
    /// Returns the stamp for the remaining steps, or `None` if the proposal is void. Call [`Self::end_due`] until
    /// nothing is due, and then [`Self::apply_commands`].
    pub fn begin(&mut self, stamp: Stamp, proposal: &Proposal, effects: &mut Effects) -> Option<Stamp> {
        if let Some(ticket) = proposal.ticket {
            let last = self.header.ticket.map(|last| (last.term, last.ticket));
            if !ticket.follows(stamp.term, last) && !injected_bugs::is_active(Bug::TicketUnchecked) {
                effects.void = true;
                return None;
            }
            self.header.ticket = Some(TicketInTerm { term: stamp.term, ticket });
        }
        let stamp = Stamp { time: stamp.time.max(self.header.time), ..stamp };
        self.header.time = stamp.time;
        self.term = stamp.term;
        self.follows_stall = proposal.follows_stall;
        self.search_budget = SearchBudget::default();
        self.touch(Table::Header, 0);
        // An archive step has no record of its own, so a replay of the journal could not tell its term.
        if proposal.archive.is_none() {
            self.extend_leases_after_election(stamp, effects);
        }
        if let Some(level) = proposal.level.filter(|level| *level > self.header.feature_level) {
            self.raise_level(level, stamp, effects);
        }
        if let Some(step) = &proposal.archive {
            self.apply_archive_step(step);
        }
        Some(stamp)
    }

    /// Applies the commands of a started proposal. Call it once no more deadlines are due.
    ///
    /// # Panics
    /// Panics if there are fewer fingerprints than commands.
    pub fn apply_commands(
        &mut self,
        stamp: Stamp,
        proposal: &Proposal,
        fingerprints: &[u64],
        history: &mut impl History,
        effects: &mut Effects,
    ) {
        let view = &mut HistoryView::new(history, self.horizons(), &proposal.attached);
        self.production.resolved.clone_from(&proposal.resolved);
        self.resume_peak_searches(view, effects);
        let mut index = 0;
        let mut callers = Callers::new(&proposal.callers);
        while let Some(first) = proposal.commands.get(index) {
            self.advance_prefetch(&proposal.commands, index, view);
            self.is_coarse = proposal.coarse.binary_search(&(index as u32)).is_ok();
            if !first.linked {
                let origin = self.origin_of(first, fingerprints[index], callers.next());
                self.apply_command(stamp, first, origin, view, effects);
                index += 1;
                continue;
            }
            let rest = &proposal.commands[index..];
            let links = rest.iter().take_while(|command| command.linked).count();
            let chain = &rest[..(links + 1).min(rest.len())];
            let origins = chain.iter().zip(&fingerprints[index..]);
            let origin =
                |(command, fingerprint): (&Command, &u64)| self.origin_of(command, *fingerprint, callers.next());
            let origins: Vec<Origin> = origins.map(origin).collect();
            self.apply_chain(stamp, chain, &origins, view, effects);
            index += chain.len();
        }
        self.store_values();
        self.add_queued_fills();
        history.applied(effects);
    }

    /// Returns the sequence of the last event.
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        self.header.sequence
    }

    /// Returns the number of changed records that have not been taken yet.
    #[must_use]
    pub fn change_count(&self) -> usize {
        self.changes.count()
    }

    /// Moves the keys of roughly `enough` changed records into `changes`, without duplicates. Each call resumes a
    /// round-robin scan of the tables and their slots, so every changed record is eventually taken.
    pub fn take_changes(&mut self, changes: &mut Vec<RecordKey>, enough: usize) {
        self.changes.take(changes, enough);
    }

    #[inline]
    fn origin_of(&self, command: &Command, fingerprint: u64, by: PrincipalId) -> Origin {
        Origin { key: command.key(), fingerprint, by, has_compound_keys: self.has(Rule::CompoundKeys) }
    }

    fn apply_command(
        &mut self,
        stamp: Stamp,
        command: &Command,
        origin: Origin,
        history: &mut HistoryView<'_, impl History>,
        effects: &mut Effects,
    ) {
        let missing_permission = self.missing_permission_if_enabled(origin.by, &command.body, history, effects);
        if let Some(prior_outcome) = self.prior_outcome(&origin, missing_permission.is_none(), history, effects) {
            let prior_outcome = self.compare_issuer_flag(prior_outcome, &command.body, history, effects);
            let outcome = self.withhold_unverified(prior_outcome, origin.by, &command.body, history, effects);
            effects.outcomes.push(outcome);
            return;
        }
        if missing_permission.is_some() {
            return self.deny(stamp, &command.body, origin, missing_permission, history, effects);
        }
        // Only a hold can be the retry of a hold, so no other command pays for this lookup.
        if matches!(&command.body, Body::Transaction(new) if new.pending)
            && self.outlives_its_key(command.id, history, effects)
        {
            return effects.outcomes.push(Outcome::IdReused { sequence: Sequence(0) });
        }
        let gateway_key = origin.gateway_key(command.annotations.as_deref());
        if let Some(outcome) = gateway_key.and_then(|key| reused_key(&key, command, history)) {
            effects.outcomes.push(outcome);
            return;
        }
        let record = self.begin_record(stamp, Some(origin), effects);
        self.caller = origin.by;
        self.explanation.clear();
        // If stop orders that an earlier command reached are still waiting to be triggered, trigger none here, because
        // their events do not belong in this command's record.
        let is_busy = self.has_reached_stops();
        match self.execute(command, history, effects) {
            Ok(()) => {
                if !is_busy && self.has_reached_stops() {
                    self.trigger_reached_stops(effects);
                }
                self.finish_command(command, history, effects);
                if let Some(key) = gateway_key {
                    let sequence = effects.sequence_of(record);
                    history.remember(key, HistoryEntry { fingerprint: origin.fingerprint, sequence });
                }
            }
            Err(reason) => {
                self.reject(reason, effects);
                if let Some(leg) = self.rejected_leg.take() {
                    self.emit(EventBody::LegRejected(leg), effects);
                }
                self.emit_missing_materials(&command.body, reason, effects);
                self.emit_resolution(effects);
            }
        }
        self.remember(origin, record, history, effects);
    }

    /// Emits the events that end the record of an accepted command.
    #[inline]
    fn finish_command(&mut self, command: &Command, history: &dyn ValueHistory, effects: &mut Effects) {
        self.finish_record(Some(history), effects);
        if let Some(annotations) = &command.annotations
            && let Some(recorded) = annotations.recorded()
        {
            if let Some(date) = annotations.effective_date {
                self.note_effective_date(date, effects);
            }
            self.emit(EventBody::Annotated(recorded), effects);
        }
    }

    /// Emits the events that result from the current record's movements of goods: consumed demand, blocked stock and
    /// changes in value. It also runs for records that no command produced, such as expiries, which have no `history`.
    #[inline]
    pub(crate) fn finish_record(&mut self, history: Option<&dyn ValueHistory>, effects: &mut Effects) {
        self.consume_delivered_demand(effects);
        if self.has_locations() {
            self.emit_blocked_stock(effects);
            self.emit_stock_valued(history, effects);
        }
    }

    fn execute(
        &mut self,
        command: &Command,
        history: &HistoryView<'_, impl History>,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        if let Some(owner) = command.annotations.as_ref().and_then(|annotations| annotations.owner) {
            self.check_owner(owner)?;
        }
        self.check_effective_date(command)?;
        self.dispatch(command, history, effects)
    }

    #[allow(clippy::unnecessary_wraps, reason = "every command's handler returns a result")]
    fn add_audit_entry(&mut self, entry: &AddAuditEntry, effects: &mut Effects) -> Result<(), Rejection> {
        self.emit(EventBody::AuditEntryAdded(Box::new(entry.clone())), effects);
        Ok(())
    }

    /// Returns the permission that the caller is missing for a command, if access control is enabled.
    #[inline]
    fn missing_permission_if_enabled(
        &self,
        by: PrincipalId,
        body: &Body,
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Option<Right> {
        if self.header.access_enabled { self.missing_permission(by, body, history, effects) } else { None }
    }

    /// Returns the sequence of the next event.
    #[inline]
    pub(crate) fn next_sequence(&self) -> Sequence {
        self.header.sequence.plus(1)
    }

    /// Emits an event, with the postings made since the previous event.
    #[inline]
    pub(crate) fn emit(&mut self, body: EventBody, effects: &mut Effects) {
        self.header.sequence = self.next_sequence();
        effects.push_event(body);
        if self.production.transit.have_moved() {
            self.emit_lot_moves(effects);
        }
    }

    #[inline]
    pub(crate) fn begin_record(&self, stamp: Stamp, origin: Option<Origin>, effects: &mut Effects) -> u32 {
        effects.begin_record(self.next_sequence(), stamp, origin)
    }

    pub(crate) fn remember(
        &self,
        origin: Origin,
        record: u32,
        history: &mut HistoryView<'_, impl History>,
        effects: &mut Effects,
    ) {
        let sequence = effects.sequence_of(record);
        history.remember(origin.key, HistoryEntry { fingerprint: origin.fingerprint, sequence });
        effects.outcomes.push(Outcome::Applied { record });
    }
}

/// The slot of the single record in [`Table::Header`].
const HEADER_SLOT: Slot = 0;
