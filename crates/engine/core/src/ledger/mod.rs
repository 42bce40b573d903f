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
mod frozen;
mod invariants;
mod pendings;
pub(crate) mod persist;
pub(crate) mod pieces;
mod prefetch;
mod query;
pub mod records;
mod rewind;
pub(crate) mod slots;
pub(crate) mod stored_volumes;
mod transfers;
mod volumes;

use std::collections::BTreeSet;

use accounts::AccountEntry;
use balances::Balances;
use chain::Undo;
use changes::Changes;
use pendings::Pendings;
use pieces::Pieces;
use prefetch::PrefetchPipeline;
use records::{Asset, Header, TicketInTerm};
use slots::KeyedTable;
use volumes::ArchiveState;

use crate::access::Access;
use crate::accounting::Names;
use crate::capture::Capture;
use crate::command::{Body, Callers, Command, Proposal};
use crate::event::{Effects, EventBody, Origin, Outcome, Right};
use crate::history::HistoryView;
use crate::injected_bugs::{self, Bug};
use crate::production::Production;
use crate::rejection::Rejection;
use crate::rules::LEVEL_FIRST;
use crate::state::{History, HistoryEntry, RecordKey, Table};
use crate::table::{HashSeed, Index, Slot};
use crate::trading::{Limits, MarketEntry, Orders, ReachedStop, Schedule, TradingTerms};
use crate::types::{AccountId, AssetId, MarketId, PrincipalId, Sequence, Stamp, Timestamp};

pub(crate) use chain::PartFailure;
pub(crate) use deadlines::{Deadline, Due};
pub use invariants::BrokenInvariant;
pub(crate) use invariants::{broken, ensure};
pub use query::Hold;

/// The whole live state, in memory.
#[derive(Debug)]
pub struct Ledger {
    pub(crate) header: Header,
    pub(crate) assets: KeyedTable<Asset>,
    /// The index of assets by code.
    asset_codes: Index,
    pub(crate) accounts: KeyedTable<AccountEntry>,
    pub(crate) names: Names,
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
    pub(crate) deadlines: BTreeSet<Deadline>,
    /// Orders whose stop price was reached but that have not been triggered yet.
    pub(crate) reached: BTreeSet<ReachedStop>,
    /// The markets whose auction has ended but still has trades to execute (is still uncrossing).
    pub(crate) uncrossing: BTreeSet<MarketId>,
    pub(crate) schedule: Schedule,
    pub(crate) limits: Limits,
    pub(crate) terms: TradingTerms,
    pub(crate) capture: Capture,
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
            balances: Balances::new(seed),
            markets: KeyedTable::new(seed),
            market_symbols: Index::new(seed),
            fees_paid: BTreeSet::new(),
            orders: Orders::with_rows(std::iter::empty(), seed),
            pendings: Pendings::with_rows(std::iter::empty(), seed),
            pieces: Pieces::default(),
            production: Production::new(seed),
            access: Access::new(seed),
            caller: PrincipalId(0),
            rejected_leg: None,
            deadlines: BTreeSet::new(),
            reached: BTreeSet::new(),
            uncrossing: BTreeSet::new(),
            schedule: Schedule::default(),
            limits: Limits::default(),
            terms: TradingTerms::default(),
            capture: Capture::default(),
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
        self.touch(Table::Header, 0);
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
        let mut index = 0;
        let mut callers = Callers::new(&proposal.callers);
        while let Some(first) = proposal.commands.get(index) {
            self.advance_prefetch(&proposal.commands, index, view);
            if !first.linked {
                let origin = origin_of(first, fingerprints[index], callers.next());
                self.apply_command(stamp, first, origin, view, effects);
                index += 1;
                continue;
            }
            let rest = &proposal.commands[index..];
            let links = rest.iter().take_while(|command| command.linked).count();
            let chain = &rest[..(links + 1).min(rest.len())];
            let origins = chain.iter().zip(&fingerprints[index..]);
            let origin = |(command, fingerprint): (&Command, &u64)| origin_of(command, *fingerprint, callers.next());
            let origins: Vec<Origin> = origins.map(origin).collect();
            self.apply_chain(stamp, chain, &origins, view, effects);
            index += chain.len();
        }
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
            let outcome = self.withhold_unverified(prior_outcome, origin.by, &command.body, history, effects);
            effects.outcomes.push(outcome);
            return;
        }
        if missing_permission.is_some() {
            return self.deny(stamp, &command.body, origin, missing_permission, history, effects);
        }
        let record = self.begin_record(stamp, Some(origin), effects);
        self.caller = origin.by;
        // If stop orders that an earlier command reached are still waiting to be triggered, trigger none here, because
        // their events do not belong in this command's record.
        let is_busy = self.has_reached_stops();
        match self.execute(command, history, effects) {
            Ok(()) => {
                if !is_busy && self.has_reached_stops() {
                    self.trigger_reached_stops(effects);
                }
                self.finish_command(command, effects);
            }
            Err(reason) => {
                self.reject(reason, effects);
                if let Some(leg) = self.rejected_leg.take() {
                    self.emit(EventBody::LegRejected(leg), effects);
                }
                self.emit_missing_materials(&command.body, reason, effects);
            }
        }
        self.remember(origin, record, history, effects);
    }

    /// Emits the events that end the record of an accepted command.
    #[inline]
    fn finish_command(&mut self, command: &Command, effects: &mut Effects) {
        self.finish_record(effects);
        if let Some(annotations) = &command.annotations {
            self.emit(EventBody::Annotated(annotations.clone()), effects);
        }
    }

    /// Emits the events that result from the current record's movements of goods: consumed demand, blocked stock and
    /// changes in value. It also runs for records that no command produced, such as expiries.
    #[inline]
    pub(crate) fn finish_record(&mut self, effects: &mut Effects) {
        self.consume_delivered_demand(effects);
        if self.has_locations() {
            self.emit_blocked_stock(effects);
            self.emit_stock_valued(effects);
        }
    }

    fn execute(
        &mut self,
        command: &Command,
        history: &HistoryView<'_, impl History>,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        self.check_effective_date(command)?;
        match &command.body {
            Body::CreateAsset(new) => self.create_asset(new, effects),
            Body::CreateAccount(new) => self.create_account(new, effects),
            Body::SetAccountState(set) => self.set_account_state(set, effects),
            Body::SetAccountAsset(set) => self.set_account_asset(set, effects),
            Body::CreateMarket(new) => self.create_market(new, effects),
            Body::SetMarketPhase(set) => self.set_market_phase(set, effects),
            Body::SetMarketSchedule(set) => self.set_market_schedule(set, effects),
            Body::SetPriceBands(set) => self.set_price_bands(set, effects),
            Body::SetTradingLimits(set) => self.set_trading_limits(set, effects),
            Body::Transfer(transfer) => self.transfer(command.id, transfer, effects),
            Body::ReverseTransfer(reverse) => self.reverse_transfer(command.id, reverse, history, effects),
            Body::PostPending(post) => self.post_pending(post, history, effects),
            Body::VoidPending(void) => self.void_pending(void, history, effects),
            Body::DescribeAccount(describe) => self.describe_account(describe, effects),
            Body::Transaction(new) => self.transaction(command.id, new, effects),
            Body::PostTransaction(post) => self.post_transaction(post, history, effects),
            Body::VoidTransaction(void) => self.void_transaction(void, history, effects),
            Body::IncreaseTransaction(increase) => self.increase_transaction(increase, history, effects),
            Body::ReverseTransaction(reverse) => self.reverse_transaction(command.id, reverse, history, effects),
            Body::ClosePeriod(close) => self.close_period(close, effects),
            Body::NewOrder(new) => self.new_order(command.id, new, None, effects),
            Body::EnterOrder(enter) => self.enter_order(command.id, enter, effects),
            Body::BuyPurchase(buy) => self.buy_purchase(command.id, buy, history, effects),
            Body::ReplaceOrder(replace) => self.replace_order(replace, history, effects),
            Body::CancelOrder(cancel) => self.cancel_order(cancel, history, effects),
            Body::MassCancel(cancel) => self.mass_cancel(cancel, effects),
            Body::CancelAllAfter(set) => self.cancel_all_after(set, effects),
            Body::AmendMarket(amend) => self.amend_market(amend, effects),
            Body::DelistMarket(delist) => self.delist_market(delist, effects),
            Body::SetFeeTier(set) => self.set_fee_tier(set, effects),
            Body::AssignFeeTier(assign) => self.assign_fee_tier(assign, effects),
            Body::SuspendMarket(suspend) => self.suspend_market(suspend, effects),
            Body::SetReferencePrice(set) => self.set_reference_price(set, effects),
            Body::SetAuctionRules(set) => self.set_auction_rules(set, effects),
            Body::SetTradingHours(set) => self.set_trading_hours(set, effects),
            Body::AmendOrder(amend) => self.amend_order(amend, history, effects),
            Body::CancelSessionAfter(set) => self.cancel_session_after(set, effects),
            Body::ReportTrade(report) => self.report_trade(report, effects),
            Body::ConfirmTrade(confirm) => self.confirm_trade(confirm, effects),
            Body::WithdrawTrade(withdraw) => self.withdraw_trade(withdraw, effects),
            Body::CancelTrade(cancel) => self.cancel_trade(cancel, history, effects),
            Body::DefinePlant(new) => self.define_plant(new, effects),
            Body::SetCalendar(set) => self.set_calendar(set, effects),
            Body::DefineItem(new) => self.define_item(new, effects),
            Body::DefineBom(new) => self.define_bom(new, effects),
            Body::ReceiveStock(receive) => self.receive_stock(receive, effects),
            Body::IssueStock(issue) => self.issue_stock(issue, effects),
            Body::AdjustStock(adjust) => self.adjust_stock(adjust, effects),
            Body::CountStock(count) => self.count_stock(count, effects),
            Body::ScrapStock(scrap) => self.scrap_stock(scrap, effects),
            Body::MoveStock(moved) => self.move_stock(moved, effects),
            Body::SetLot(set) => self.set_lot(set, effects),
            Body::DescribeItem(describe) => self.describe_item(describe, effects),
            Body::SetStockPolicy(set) => self.set_stock_policy(set, effects),
            Body::SetWorkCentre(set) => self.set_work_centre(set, effects),
            Body::Disassemble(disassemble) => self.disassemble(disassemble, effects),
            Body::ChangeMaterials(change) => self.change_materials(change, effects),
            Body::CreateWorkOrder(new) => self.create_work_order(command.id, new, effects),
            Body::ReleaseWorkOrder(release) => self.release_work_order(release, effects),
            Body::SetWorkOrder(set) => self.set_work_order(set, effects),
            Body::IssueMaterials(issue) => self.issue_materials(issue, effects),
            Body::ReturnMaterials(return_command) => self.return_materials(return_command, effects),
            Body::ReportOperation(report) => self.report_operation(report, effects),
            Body::CompleteWorkOrder(complete) => self.complete_work_order(complete, effects),
            Body::CreatePlan(new) => self.create_plan(new, effects),
            Body::SetPlanLines(set) => self.set_plan_lines(set, effects),
            Body::FirmPlan(firm) => self.firm_plan(command.id, firm, effects),
            Body::ClosePlan(close) => self.close_plan(close, effects),
            Body::ReceivePurchase(receive) => self.receive_purchase(receive, effects),
            Body::ClosePurchase(close) => self.close_purchase(close, effects),
            Body::LinkPurchase(link) => self.link_purchase(link, history, effects),
            Body::PlacePurchaseOrder(order) => self.place_purchase_order(order, effects),
            Body::ConfirmPurchase(confirm) => self.confirm_purchase(confirm, effects),
            Body::ReturnPurchase(return_command) => self.return_purchase(return_command, effects),
            Body::PlaceCustomerOrder(order) => self.place_customer_order(order, effects),
            Body::ReplanWorkOrder(replan) => self.replan_work_order(replan, effects),
            Body::UndoCompletion(undo) => self.undo_completion(undo, effects),
            Body::ReceiveGoods(receive) => self.receive_goods(receive, effects),
            Body::Salvage(salvage) => self.salvage(salvage, effects),
            Body::UpdateItem(update) => self.update_item(update, effects),
            Body::PlacePricedOrder(order) => self.place_priced_order(order, effects),
            Body::ReleaseIssuedLot(release) => self.release_issued_lot(release, effects),
            Body::RevalueStock(revalue) => self.revalue_stock(revalue, effects),
            Body::CarryOverValue(carry) => self.carry_over_value(carry, effects),
            Body::SetRole(set) => self.set_role(set, effects),
            Body::SuspendPrincipal(suspend) => self.suspend_principal(suspend, effects),
            Body::AddToken(new) => self.add_token(command.id, new, effects),
            Body::RemoveToken(remove) => self.remove_token(remove, effects),
            Body::SetAccess(set) => self.set_access(set, effects),
            Body::SetKeyWindow(set) => {
                self.set_key_window(*set, effects);
                Ok(())
            }
            Body::AddAuditEntry(entry) => {
                self.emit(EventBody::AuditEntryAdded(entry.clone()), effects);
                Ok(())
            }
        }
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
    pub(crate) fn next_sequence(&self) -> Sequence {
        self.header.sequence.plus(1)
    }

    /// Emits an event, with the postings made since the previous event.
    #[inline]
    pub(crate) fn emit(&mut self, body: EventBody, effects: &mut Effects) {
        self.header.sequence = self.next_sequence();
        effects.push_event(body);
        if self.production.lots.have_moved() {
            self.emit_lot_moves(effects);
        }
    }

    pub(crate) fn reject(&mut self, reason: Rejection, effects: &mut Effects) {
        self.emit(EventBody::Rejected(reason), effects);
    }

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

fn origin_of(command: &Command, fingerprint: u64, by: PrincipalId) -> Origin {
    Origin { key: command.key(), fingerprint, by }
}

/// The slot of the single record in [`Table::Header`].
const HEADER_SLOT: Slot = 0;
