//! Builds command results. Each result is derived from the command's record: the new record, or the original one in the
//! journal for a retried command.
//!
//! There is one addition. The ledger does not keep ended orders, so the record of a command that arrived after its
//! order ended does not show the order's final state. That state is taken from the order's last event, which never
//! changes. It is omitted if that event is archived and cannot be read in time, so that the result of a new command
//! never depends on the archive.

use std::collections::HashMap;
use std::sync::Arc;

use crate::auth::authenticate::Caller;
use crate::auth::charge::Usage;
use crate::auth::redact::redact_result;
use crate::batch::{CommandMeta, NamedOrder, RequestMeta};
use crate::counters::{CommandOutcome, RequestCounters};
use crate::endings::EndedOrders;
use crate::errors::ApiError;
use crate::history::{EventReader, History, HistoryReader};
use crate::limits::ARCHIVE_RESULT_TIMEOUT;
use crate::old_retries::{FirstUse, OldForm};
use crate::query::ending;
use crate::reads::Reads;
use crate::sequencer::Part;
use counterfoil_core::command::OrderRef;
use counterfoil_core::event::Outcome;
use counterfoil_core::reply::{OrderSummary, Summary};
use counterfoil_core::types::{AccountId, PlantId, PrincipalId, Sequence, Timestamp};
use counterfoil_core::{Effects, Ledger, Rejection};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::result::{ResultWriter, WithResults, result};
use counterfoil_proto::{Encoded, v1 as pb};

/// The most index ranges that an error lists, because its message must fit in a header.
const LOST_RANGES_MAX: usize = 100;

/// Builds responses to command requests. Cheap to clone.
#[derive(Debug, Clone)]
pub struct ResponseBuilder {
    history: History,
    reads: Reads,
    recent: EndedOrders,
    request_counters: RequestCounters,
}

impl ResponseBuilder {
    /// Creates a builder that reads from `history` and the `recent` cache, and counts the results in
    /// `request_counters`.
    #[must_use]
    pub fn new(history: History, reads: Reads, recent: EndedOrders, request_counters: RequestCounters) -> Self {
        Self { history, reads, recent, request_counters }
    }

    /// Checks the commands of a request that are valid only as [retries](crate::old_retries). Call it before they are queued.
    ///
    /// # Errors
    /// Returns the error of the first such command that is new.
    pub async fn check_refused(&self, meta: &RequestMeta, caller: &Caller) -> Result<(), ApiError> {
        if !meta.old_retries.has_refused() {
            return Ok(());
        }
        Box::pin(meta.old_retries.check_refused(&self.reads, &self.history, caller)).await
    }

    /// Builds the response to a request: the fields of `head`, plus the result of each command.
    ///
    /// # Errors
    /// Returns an error if the original record of a duplicate cannot be read.
    pub async fn answer<M: WithResults>(
        &self,
        head: M,
        parts: &[Part],
        meta: RequestMeta,
        caller: &Caller,
    ) -> Result<Encoded<M>, ApiError> {
        let needs_redaction = caller.needs_redaction();
        let explain = |error| name_lost_results(error, parts.iter().flat_map(outcomes));
        let own = self.with_original_results(parts, &meta, caller).await.map_err(explain)?;
        let parts = own.as_deref().unwrap_or(parts);
        let past = past_sequences(parts);
        // Boxing keeps the rare reads of the history out of the future that every request allocates and copies.
        let past = if past.is_empty() {
            HashMap::new()
        } else {
            Box::pin(self.past_summaries(past)).await.map_err(explain)?
        };
        let late = too_late(parts, &past, &meta.orders);
        let mut ended =
            if late.is_empty() { Vec::new() } else { Box::pin(self.endings(late)).await? }.into_iter().peekable();
        let mut results = ResultWriter::new(&head, meta.commands.len());
        let mut run = self.request_counters.run(meta.by, meta.commands.len());
        let mut usage = Usage { legs: meta.commands.len(), effective: 0 };
        let mut commands = meta.commands.into_iter().enumerate();
        for part in parts {
            let effects = &part.applied.effects;
            for outcome in outcomes(part) {
                let (command_index, CommandMeta { id, kind }) = commands.next().unwrap_or_default();
                let order = ended.next_if(|(late, _)| *late == command_index).and_then(|(_, order)| order);
                let mut add = |mut summary: Summary, duplicate| {
                    let refused = summary.rejection.map_or(CommandOutcome::Accepted, CommandOutcome::Rejected);
                    run.add(kind, if duplicate { CommandOutcome::Duplicate } else { refused });
                    usage.legs += summary.leg_amounts.len().saturating_sub(1);
                    let has_effect =
                        summary.cancelled_count != Some(0) || summary.quotes.iter().any(|it| it.order.is_some());
                    usage.effective += usize::from(!duplicate && summary.rejection.is_none() && has_effect);
                    if needs_redaction {
                        // The sender of a transfer must not learn the recipient's balance without permission.
                        summary.balances.retain(|balance| caller.reads(balance.account));
                    }
                    if summary.order.is_none() {
                        summary.order = order;
                    }
                    if needs_redaction && (summary.capture.is_some() || !summary.figures.is_empty()) {
                        results.message(&redacted_result(&id, &summary, duplicate, caller));
                    } else {
                        results.result(&id, &summary, duplicate);
                    }
                };
                match *outcome {
                    Outcome::Applied { record } => {
                        add(Summary::of(effects.record(record as usize)), false);
                    }
                    Outcome::Duplicate { sequence } => match effects.record_starting_at(sequence) {
                        Some(record) => add(Summary::of(record), true),
                        None => add(past.get(&sequence).ok_or(ApiError::Faulty)?.clone(), true),
                    },
                    Outcome::IdReused { sequence } => {
                        run.add(kind, CommandOutcome::Rejected(Rejection::IdReused));
                        results.id_reused(&id, sequence);
                    }
                    Outcome::Previewed { preview } => {
                        let summary = Summary::of(effects.previews[preview as usize].view());
                        usage.legs += summary.leg_amounts.len().saturating_sub(1);
                        results.message(&preview_result(&id, summary, caller));
                    }
                }
            }
        }
        meta.charge.settle(caller, usage);
        Ok(results.finish())
    }

    /// Returns whether each command was rejected, now or when it was first executed.
    ///
    /// # Errors
    /// Same as [`Self::answer`].
    pub async fn rejections(&self, parts: &[Part]) -> Result<Vec<bool>, ApiError> {
        let past = past_sequences(parts);
        let past = if past.is_empty() { HashMap::new() } else { self.past_summaries(past).await? };
        let is_rejected = |effects: &Effects, outcome: &Outcome| match *outcome {
            Outcome::Applied { record } => Summary::of(effects.record(record as usize)).rejection.is_some(),
            Outcome::Duplicate { sequence } => match effects.record_starting_at(sequence) {
                Some(record) => Summary::of(record).rejection.is_some(),
                None => past.get(&sequence).is_some_and(|summary| summary.rejection.is_some()),
            },
            Outcome::IdReused { .. } => true,
            Outcome::Previewed { preview } => {
                Summary::of(effects.previews[preview as usize].view()).rejection.is_some()
            }
        };
        let all = parts.iter().flat_map(|part| outcomes(part).iter().map(move |outcome| (part, outcome)));
        Ok(all.map(|(part, outcome)| is_rejected(&part.applied.effects, outcome)).collect())
    }

    /// Returns a copy of `parts` in which `IdReused` becomes `Duplicate` for each retry that the ledger could not
    /// recognise, or `None` if there can be no such retry. The original record shows two kinds of them:
    ///
    /// - A retry by the original sender, whose permission the ledger cannot check because the transaction or trade is
    ///   archived.
    /// - The retry of a command that an earlier release logged in an [old form](crate::old_retries).
    async fn with_original_results(
        &self,
        parts: &[Part],
        meta: &RequestMeta,
        caller: &Caller,
    ) -> Result<Option<Vec<Part>>, ApiError> {
        if meta.fingerprints.is_empty() && !meta.old_retries.has_completed() {
            return Ok(None);
        }
        let all = parts.iter().enumerate().flat_map(|(at, part)| (0..part.count).map(move |offset| (at, offset)));
        let mut reused = Vec::new();
        for (index, (part, offset)) in all.enumerate() {
            if let Outcome::IdReused { sequence: first @ Sequence(1..) } = outcomes(&parts[part])[offset] {
                let (fingerprint, old_form) = (meta.fingerprints.get(index).copied(), meta.old_retries.old_form(index));
                if fingerprint.is_some() || old_form.is_some() {
                    reused.push(ReusedId { first, part, offset, fingerprint, old_form });
                }
            }
        }
        if reused.is_empty() {
            return Ok(None);
        }
        Box::pin(self.find_retries(parts.to_vec(), reused, meta.by, caller.principals().now())).await.map(Some)
    }

    async fn find_retries(
        &self,
        mut parts: Vec<Part>,
        mut reused: Vec<ReusedId>,
        by: PrincipalId,
        now: Timestamp,
    ) -> Result<Vec<Part>, ApiError> {
        reused.sort_unstable_by_key(|it| it.first);
        let last = reused.last().map_or(Sequence(0), |it| it.first);
        let inspect = move |ledger: &Ledger| {
            reused.into_iter().map(|it| (it, FirstUse::at(it.first, ledger, now))).collect::<Vec<_>>()
        };
        let reused = self.reads.inspect(Consistency::AtLeast(last), inspect).await?.value;
        let read = move |reading: &HistoryReader| {
            let mut events = EventReader::new(reading);
            for (ReusedId { first, part, offset, fingerprint, old_form }, used) in reused {
                let Some(origin) = events.record(first)?.view().origin else { continue };
                let is_own = origin.by == by && Some(origin.fingerprint) == fingerprint;
                if is_own || old_form.map_or(Ok(false), |form| form.made(origin, used, reading))? {
                    let part = &mut parts[part];
                    Arc::make_mut(&mut part.applied.effects).outcomes[part.first + offset] =
                        Outcome::Duplicate { sequence: first };
                }
            }
            Ok(parts)
        };
        self.history.read_within(ARCHIVE_RESULT_TIMEOUT, read).await
    }

    /// Returns the final state of each order that was no longer open, with the index of the command that referred to
    /// it.
    async fn endings(&self, late: Vec<LateCommand>) -> Result<Vec<(usize, Option<OrderSummary>)>, ApiError> {
        let recent = |late: &LateCommand| match late.named.order {
            OrderRef::OrderId(id) => self.recent.find(late.named.account, id),
            OrderRef::ClientOrderId(_) => None,
        };
        let cached: Vec<_> = late.iter().map(|late| (late.named.command_index, recent(late))).collect();
        if cached.iter().all(|(_, ending)| ending.is_some()) {
            return Ok(cached);
        }
        let last = late.iter().map(|late| late.at).max().unwrap_or_default();
        let has_client_ids = late.iter().any(|late| matches!(late.named.order, OrderRef::ClientOrderId(_)));
        let horizon = if has_client_ids && self.history.archived_through() > Sequence(0) {
            self.reads.inspect(Consistency::AtLeast(last), |ledger: &Ledger| ledger.horizons().keys).await?.value
        } else {
            self.reads.reach(last).await.map(|()| Sequence(0))?
        };
        let read = move |reading: &HistoryReader| {
            let mut events = EventReader::new(reading);
            let ending = |(late, &(command_index, cached)): (&LateCommand, &(usize, Option<OrderSummary>))| {
                let NamedOrder { account, order, .. } = late.named;
                let ending = match cached {
                    None => reading.optional(ending(&mut events, account, order, horizon, late.at))?.flatten(),
                    cached => cached,
                };
                Ok((command_index, ending))
            };
            late.iter().zip(&cached).map(ending).collect()
        };
        self.history.read_available(read).await
    }

    /// Reads original results from the journal, keyed by the first sequence of their records.
    async fn past_summaries(&self, mut past: Vec<Sequence>) -> Result<HashMap<Sequence, Summary>, ApiError> {
        past.sort_unstable();
        past.dedup();
        if let Some(last) = past.last() {
            self.reads.reach(*last).await?;
        }
        let read = move |reading: &HistoryReader| {
            let mut events = EventReader::new(reading);
            past.into_iter().map(|sequence| Ok((sequence, Summary::of(events.record(sequence)?.view())))).collect()
        };
        self.history.read_within(ARCHIVE_RESULT_TIMEOUT, read).await
    }
}

/// Adds the indexes of the affected commands to an error about lost history.
fn name_lost_results<'a>(error: ApiError, outcomes: impl Iterator<Item = &'a Outcome>) -> ApiError {
    let ApiError::HistoryLost(events) = error else { return error };
    let is_lost = |outcome: &Outcome| match outcome {
        Outcome::Duplicate { sequence } | Outcome::IdReused { sequence } => {
            (events.first..=events.last).contains(sequence)
        }
        Outcome::Applied { .. } | Outcome::Previewed { .. } => false,
    };
    let lost: Vec<usize> = outcomes.enumerate().filter_map(|(index, it)| is_lost(it).then_some(index)).collect();
    let describe = |run: &[usize]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run[0].to_string(),
    };
    let ranges: Vec<String> = lost.chunk_by(|one, next| one + 1 == *next).take(LOST_RANGES_MAX).map(describe).collect();
    ApiError::ResultsLost { events, indexes: ranges.join(", ").into() }
}

/// Builds a result with a trade report or details, without what the caller may not read of them.
#[cold]
fn redacted_result(given: &[u8], summary: &Summary, duplicate: bool, caller: &Caller) -> pb::CommandResult {
    let mut result = result(given, summary, duplicate);
    redact_result(&mut result, |account| caller.reads(AccountId(account)), |plant| caller.reads_plant(PlantId(plant)));
    result
}

/// Builds the result of a preview. It has no position, because it has no record.
#[cold]
fn preview_result(given: &[u8], mut summary: Summary, caller: &Caller) -> pb::CommandResult {
    let result = if caller.needs_redaction() {
        summary.balances.retain(|balance| caller.reads(balance.account));
        redacted_result(given, &summary, false, caller)
    } else {
        result(given, &summary, false)
    };
    pb::CommandResult { position: None, ..result }
}

/// A command whose id the ledger has reported as reused.
#[derive(Debug, Clone, Copy)]
struct ReusedId {
    /// The record that has used the id.
    first: Sequence,
    /// The index of the part with the command's outcome, and the command's offset in that part.
    part: usize,
    offset: usize,
    /// The command's fingerprint, if the caller has a principal id.
    fingerprint: Option<u64>,
    old_form: Option<OldForm>,
}

/// A command that was rejected because its order was no longer open.
#[derive(Debug, Clone, Copy)]
struct LateCommand {
    named: NamedOrder,
    /// The sequence of the rejection event.
    at: Sequence,
}

/// Returns the commands that arrived after their orders had ended.
fn too_late(parts: &[Part], past: &HashMap<Sequence, Summary>, named: &[NamedOrder]) -> Vec<LateCommand> {
    let refused_at = |effects: &Effects, outcome: &Outcome| {
        let record = match *outcome {
            Outcome::Applied { record } => Some(effects.record(record as usize)),
            Outcome::Duplicate { sequence } => match effects.record_starting_at(sequence) {
                None => {
                    let is_late = past.get(&sequence).is_some_and(|it| it.rejection == Some(Rejection::OrderNotOpen));
                    return is_late.then_some(sequence);
                }
                found => found,
            },
            Outcome::IdReused { .. } | Outcome::Previewed { .. } => None,
        };
        let (sequence, body, _) = record?.events().next()?;
        (body.rejection() == Some(Rejection::OrderNotOpen)).then_some(sequence)
    };
    let (mut late, mut named, mut first) = (Vec::new(), named.iter().peekable(), 0);
    for part in parts {
        let outcomes = outcomes(part);
        while let Some(named) = named.next_if(|named| named.command_index < first + outcomes.len()) {
            let at = refused_at(&part.applied.effects, &outcomes[named.command_index - first]);
            late.extend(at.map(|at| LateCommand { named: *named, at }));
        }
        first += outcomes.len();
    }
    late
}

fn outcomes(part: &Part) -> &[Outcome] {
    &part.applied.effects.outcomes[part.first..part.first + part.count]
}

/// Returns the sequences of the duplicates' original records, except those in the proposals just applied.
fn past_sequences(parts: &[Part]) -> Vec<Sequence> {
    let mut past = Vec::new();
    for part in parts {
        for outcome in outcomes(part) {
            if let Outcome::Duplicate { sequence } = *outcome
                && part.applied.effects.record_starting_at(sequence).is_none()
            {
                past.push(sequence);
            }
        }
    }
    past
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::archive::EventRange;

    #[test]
    fn the_error_names_the_commands_whose_results_are_lost() {
        let events = EventRange { first: Sequence(5), last: Sequence(9) };
        let retries = [4, 5, 6, 7, 10, 9].map(|sequence| Outcome::Duplicate { sequence: Sequence(sequence) });
        let error = name_lost_results(ApiError::HistoryLost(events), retries.iter());
        assert_eq!(error, ApiError::ResultsLost { events, indexes: "1-3, 5".into() });
    }
}
