//! Replays the journal. The core is deterministic, so the same commands with the same stamps must produce the same
//! records.

use std::collections::BTreeMap;

use crate::books::Books;
use crate::foreign::{self, AccountMetadata};
use crate::history::{History, Operation, matches_result};
use crate::report::{Report, Violation};
use counterfoil_client::api;
use counterfoil_core::archive::{ArchiveStep, Horizons, Volume};
use counterfoil_core::command::{Body, CallerRun, Command, LeaseLapse, LotResolution, Proposal, ResolvedCommand};
use counterfoil_core::event::{Effects, Record, RecordView};
use counterfoil_core::history::Original;
use counterfoil_core::reply::Summary;
use counterfoil_core::types::{AccountId, LeaseId, LogIndex, OrderId, PrincipalId, Sequence, Stamp, Term, Timestamp};
use counterfoil_core::{History as _, Ledger, MemoryHistory, Rejection};
use counterfoil_proto::convert;
use counterfoil_server::complete_command;

/// The ledger that results from replaying the journal.
#[derive(Debug, Default)]
pub struct Replay {
    ledger: Ledger,
    used: MemoryHistory,
    /// The commands of the last log entry, and their effects.
    commands: Vec<Command>,
    effects: Effects,
    books: Books,
    metadata: AccountMetadata,
    /// The first log index for which changes of the archive have not been replayed yet.
    next_index: u64,
    /// Set once the journal diverges from the replay or has a gap. Nothing after that point can be compared.
    abandoned: bool,
}

impl Replay {
    /// Creates a replay for a journal that starts at this feature level.
    #[must_use]
    pub fn at_level(level: u32) -> Self {
        let mut replay = Self::default();
        let begin = Proposal { level: Some(level), ..Proposal::new(Timestamp(0), Vec::new()) };
        let stamp = Stamp { term: Term(0), index: LogIndex(0), time: Timestamp(0) };
        replay.ledger.apply(stamp, &begin, &mut replay.used, &mut replay.effects);
        replay
    }

    /// Returns the current ledger, or `None` if the replay was abandoned.
    pub(crate) fn ledger(&self) -> Option<&Ledger> {
        (!self.abandoned).then_some(&self.ledger)
    }

    /// Abandons the replay. The caller has already reported the violation.
    pub(crate) fn abandon(&mut self) {
        self.abandoned = true;
    }

    /// Replays the commands of one log entry, and compares the records and the results.
    pub fn apply(&mut self, group: &[api::Record], history: &History, report: &mut Report) {
        if self.abandoned {
            return;
        }
        if let Err(what) = self.compare(group, history, report) {
            let sequence = group.first().and_then(|record| record.position).unwrap_or_default().sequence;
            report.add(Violation::Diverged { sequence: Sequence(sequence), what });
            self.abandoned = true;
        }
    }

    /// Returns the archive's horizons at the last replayed log entry.
    #[must_use]
    pub fn horizons(&self) -> Horizons {
        self.ledger.horizons()
    }

    /// Returns the records of the last replayed log entry, each with the command that produced it, if any.
    pub fn records(&self) -> impl Iterator<Item = (RecordView<'_>, Option<&Command>)> {
        self.effects.records().map(|record| {
            let id = record.origin.map(|origin| origin.key.id);
            (record, self.commands.iter().find(|command| Some(command.id) == id))
        })
    }

    fn compare(&mut self, group: &[api::Record], history: &History, report: &mut Report) -> Result<(), String> {
        let Some(first) = group.first() else { return Ok(()) };
        let position = first.position.unwrap_or_default();
        let time = Timestamp(first.time);
        let stamp = Stamp { term: Term(position.term), index: LogIndex(position.index), time };
        self.replay_archive(stamp, history);
        let is_skipped = |record: &api::Record| {
            let is_foreign = || history.find(&record.command_id).is_none();
            foreign::is_about_approval(record)
                || foreign::is_rejection(record)
                    && (is_foreign() || (is_archived(record) && history.archive.is_empty()))
        };
        let (mut commands, mut callers, mut attached) = (Vec::new(), Vec::new(), BTreeMap::new());
        let mut resolved = None;
        for record in group {
            let before = commands.len();
            if is_skipped(record) {
                commands.extend(record.events.iter().map(|event| foreign::filler(event.sequence)));
            } else {
                commands.extend(command(record, history, &self.metadata, &self.ledger)?);
                if let Some((resolution, command)) = resolution(record)?.zip(commands.last()) {
                    resolved = Some(Box::new(ResolvedCommand { fingerprint: command.fingerprint(), resolution }));
                }
            }
            if !is_archived(record) && !history.archive.is_empty() {
                let originals = commands[before..].iter().filter_map(|command| Original::of(&command.body));
                attached.extend(originals.flat_map(|it| self.records_of(it)).map(|record| (record.sequence, record)));
            }
            self.metadata.apply(record);
            let caller = CallerRun { by: PrincipalId(record.principal_id), commands: 1 };
            callers.extend(std::iter::repeat_n(caller, commands.len() - before));
        }
        let level = group.iter().flat_map(|record| &record.events).find_map(raised_level);
        let lapses = self.lapses(group);
        let proposal = Proposal {
            level,
            callers,
            resolved,
            follows_stall: group[lapses.len()..].iter().any(|record| self.shows_stall(record, stamp.term)),
            lapses,
            attached: attached.into_values().collect(),
            ..Proposal::new(time, commands)
        };
        self.effects.clear();
        self.ledger.skip_idle_time(time);
        self.ledger.apply(stamp, &proposal, &mut self.used, &mut self.effects);
        self.commands = proposal.commands;
        let replayed_count = |record: &api::Record| if is_skipped(record) { record.events.len() } else { 1 };
        let (expected, made) = (group.iter().map(replayed_count).sum::<usize>(), self.effects.record_count());
        if made != expected {
            return Err(format!("log entry {} has {expected} records, but the replay produced {made}", position.index));
        }
        let mut next = 0;
        for recorded in group {
            let replayed = self.effects.record(next);
            next += replayed_count(recorded);
            if is_skipped(recorded) {
                continue;
            }
            let made = convert::event::record(replayed);
            let own = history.find(&recorded.command_id);
            if made != *recorded {
                return Err(format!("the journal has {recorded:?}, but the replay produced {made:?}"));
            }
            if let Some(operation) = own {
                self.compare_result(&history.operations()[operation.0], replayed, report);
            }
            self.books.add(replayed)?;
            report.count(replayed);
        }
        Ok(())
    }

    /// Returns whether a record extends a lease without a change of leader.
    fn shows_stall(&self, record: &api::Record, term: Term) -> bool {
        moved_lease_end(record).is_some_and(|it| self.ledger.lease_term(it.account, it.lease) == Some(term))
    }

    /// Returns the held leases that lapsed. An entry starts with their records, in the order of their keys.
    fn lapses(&self, group: &[api::Record]) -> Vec<LeaseLapse> {
        let mut last = None;
        let is_lapse = |it: &LeaseLapse| {
            let key = (it.account, it.lease);
            last.replace(key) < Some(key) && self.ledger.held_lease_end(it.account, it.lease).is_some()
        };
        group.iter().map_while(moved_lease_end).take_while(is_lapse).collect()
    }

    /// Replays the changes of the archive up to and including a log entry. Only the last event of each archive volume
    /// affects commands, so a volume's other fields are placeholders.
    fn replay_archive(&mut self, stamp: Stamp, history: &History) {
        let changes = history.archive.range(LogIndex(self.next_index)..);
        for (_, state) in changes.take_while(|(index, _)| **index <= stamp.index) {
            let previous = self.ledger.volumes().last().copied().unwrap_or_default();
            let (first_segment, first, last) = (previous.end_segment, previous.last.plus(1), state.archived);
            let volume = Volume { first_segment, end_segment: first_segment + 1, first, last, ..Volume::default() };
            for step in [ArchiveStep::AddVolume(Box::new(volume)), ArchiveStep::Advance(state.horizons)] {
                let time = self.ledger.time();
                let proposal = Proposal { archive: Some(step), ..Proposal::new(time, Vec::new()) };
                self.effects.clear();
                self.ledger.apply(Stamp { time, ..stamp }, &proposal, &mut self.used, &mut self.effects);
            }
        }
        self.next_index = stamp.index.0 + 1;
    }

    /// Returns the records that a leader attaches to a reversal.
    fn records_of(&self, original: Original) -> Vec<Record> {
        original.records(&self.used, |event| self.used.record(event))
    }

    fn compare_result(&self, operation: &Operation, record: RecordView<'_>, report: &mut Report) {
        let Some(received) = operation.received() else { return };
        let mut summary = Summary::of(record);
        let omits_recorded_figures = !summary.figures.is_empty() && received.figures.is_none();
        if summary.rejection == Some(Rejection::OrderNotOpen) {
            // The rejection's record does not identify the order, so take the order id from the received result.
            summary.order = received.order.and_then(|order| self.books.ending(OrderId(order.order_id)));
        }
        let is = convert::result::result(&operation.command().id, &summary, false);
        if omits_recorded_figures || !matches_result(&received, &is) {
            let id = operation.id();
            report.add(Violation::WrongResult { id, received: format!("{received:?}"), is: format!("{is:?}") });
        }
    }

    /// Checks the invariants of the final state.
    pub(crate) fn check_end(&self, report: &mut Report) {
        report.complete = !self.abandoned;
        let Some(ledger) = self.ledger() else { return };
        if let Err(broken) = ledger.check_invariants() {
            report.add(Violation::Invariant { what: broken.to_string() });
        }
        if let Err(what) = self.books.compare(ledger) {
            report.add(Violation::Invariant { what });
        }
    }
}

/// Returns the new end of a lease, if a record without a command sets one.
fn moved_lease_end(record: &api::Record) -> Option<LeaseLapse> {
    let set = timer_set(record).filter(|set| record.command_id.is_empty() && set.cancel_at != 0)?;
    Some(LeaseLapse {
        account: AccountId(set.account_id),
        lease: LeaseId(set.lease_id),
        ends_at: Timestamp(set.cancel_at),
    })
}

fn timer_set(record: &api::Record) -> Option<&api::SessionTimerSet> {
    match record.events.first()?.body.as_ref()? {
        api::event::Body::SessionTimerSet(set) => Some(set),
        _ => None,
    }
}

/// Returns whether a record's command was rejected because it refers to archived history.
fn is_archived(record: &api::Record) -> bool {
    let rejected = api::event::Body::Rejected(api::Rejection::HistoryArchived.into());
    record.events.first().is_some_and(|event| event.body.as_ref() == Some(&rejected))
}

fn raised_level(event: &api::Event) -> Option<u32> {
    match &event.body {
        Some(api::event::Body::FeatureLevelRaised(raised)) => Some(raised.feature_level),
        _ => None,
    }
}

/// Returns the record's command: the one in the history with the fields that the server adds, or else one reconstructed from the record.
fn command(
    record: &api::Record,
    history: &History,
    metadata: &AccountMetadata,
    ledger: &Ledger,
) -> Result<Option<Command>, String> {
    let wire = match history.find(&record.command_id) {
        Some(operation) => {
            let mut sent = history.operations()[operation.0].command();
            complete_command(&mut sent)
                .map_err(|invalid| format!("{sent:?} was applied, but is invalid: {invalid:?}"))?;
            Some(sent)
        }
        None => foreign::command_of(record, metadata, ledger),
    };
    let Some(mut wire) = wire else { return Ok(None) };
    let lease = foreign::take_anonymous_lease(&mut wire);
    let checked = convert::command::command(&wire);
    let mut command = checked.map_err(|invalid| format!("{wire:?} was applied, but is invalid: {invalid:?}"))?;
    if let Some(lease) = lease {
        command.join_lease(lease);
    }
    if let Body::CancelSessionAfter(set) = &mut command.body {
        set.held = timer_set(record).is_some_and(|set| set.held);
    }
    // The record shows whether the leader stored a text key that is its own id.
    if let Some(api::event::Body::Annotated(recorded)) = record.events.last().and_then(|event| event.body.as_ref())
        && recorded.key.as_bytes() == &record.command_id[..]
    {
        convert::keys::store_id_as_key(&mut command, &record.command_id);
    }
    Ok(Some(command))
}

/// Returns the lots that the leader attached to a record's command.
fn resolution(record: &api::Record) -> Result<Option<LotResolution>, String> {
    let resolution = record.events.iter().find_map(|event| match event.body.as_ref()? {
        api::event::Body::LotsResolved(it) => Some(convert::FromWire::from_wire(it, "lots_resolved")),
        _ => None,
    });
    resolution.transpose().map_err(|error| error.to_string())
}
