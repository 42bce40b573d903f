//! Answers to commands, each made of its record alone: of the record that was just made, or for a
//! command sent again of the one in the journal.
//!
//! One thing is added. The ledger keeps no ended orders, so that the record of a command that came too late for its
//! order does not say what became of that. The order's own last event does, and never changes.

use std::collections::HashMap;
use std::sync::Arc;

use crate::auth::authenticate::Caller;
use crate::batch::{Asked, AskedCommand, NamedOrder};
use crate::endings::Endings;
use crate::errors::Refusal;
use crate::history::{EventReader, History, Reading};
use crate::metrics::counters::{Became, RequestCounters};
use crate::query::ending;
use crate::reads::Reads;
use crate::sequencer::Part;
use counterfoil_core::command::OrderRef;
use counterfoil_core::event::{EventBody, Origin, Outcome, RecordView};
use counterfoil_core::reply::{OrderSummary, Summary};
use counterfoil_core::types::Sequence;
use counterfoil_core::{Effects, Rejection};
use counterfoil_proto::Encoded;
use counterfoil_proto::convert::result::{ResultWriter, WithResults};

/// Makes answers. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Answers {
    history: History,
    reads: Reads,
    recent: Endings,
    tally: RequestCounters,
}

impl Answers {
    /// Answers from this history, with what is known of the last orders. What they say is counted.
    #[must_use]
    pub fn new(history: History, reads: Reads, recent: Endings, tally: RequestCounters) -> Self {
        Self { history, reads, recent, tally }
    }

    /// The answer to a request, which has the results of its commands beside what `head` says.
    ///
    /// # Errors
    /// When the record of a duplicate cannot be read.
    pub async fn answer<M: WithResults>(
        &self,
        head: M,
        parts: &[Part],
        asked: Asked,
        caller: &Caller,
    ) -> Result<Encoded<M>, Refusal> {
        let reads_in_part = caller.reads_in_part();
        let own = self.with_own_answers(parts, &asked).await?;
        let parts = own.as_deref().unwrap_or(parts);
        let past = past_sequences(parts);
        let past = if past.is_empty() { HashMap::new() } else { self.past_summaries(past).await? };
        let late = too_late(parts, &past, &asked.orders);
        let mut ended = if late.is_empty() { Vec::new() } else { self.endings(late).await? }.into_iter().peekable();
        let mut results = ResultWriter::new(&head, asked.commands.len());
        let mut run = self.tally.run(asked.by, asked.commands.len());
        let mut commands = asked.commands.into_iter().enumerate();
        for part in parts {
            let effects = &part.applied.effects;
            for outcome in outcomes(part) {
                let (place, AskedCommand { id, kind }) = commands.next().unwrap_or_default();
                let order = ended.next_if(|(late, _)| *late == place).and_then(|(_, order)| order);
                let mut add = |mut summary: Summary, duplicate| {
                    let refused = summary.rejection.map_or(Became::Accepted, Became::Rejected);
                    run.add(kind, if duplicate { Became::Duplicate } else { refused });
                    if reads_in_part {
                        // What others have after a transfer to them is not its sender's to know.
                        summary.balances.retain(|balance| caller.reads(balance.account));
                    }
                    if summary.order.is_none() {
                        summary.order = order;
                    }
                    results.result(&id, &summary, duplicate);
                };
                match *outcome {
                    Outcome::Applied { record } => {
                        add(Summary::of(effects.record(record as usize)), false);
                    }
                    Outcome::Duplicate { sequence } => match find(effects, sequence) {
                        Some(record) => add(Summary::of(record), true),
                        None => add(past.get(&sequence).ok_or(Refusal::Faulty)?.clone(), true),
                    },
                    Outcome::IdReused { sequence } => {
                        run.add(kind, Became::Rejected(Rejection::IdReused));
                        results.id_reused(id, sequence);
                    }
                }
            }
        }
        Ok(results.finish())
    }

    /// The parts with duplicates for the commands that their own sender gave before; none when no id was taken.
    ///
    /// The ledger does not know who used an id, so it says "taken" to whoever lacks the right for the command now. The
    /// record knows. Its sender is owed the first answer, be it the refusal or what was done before the right was revoked.
    async fn with_own_answers(&self, parts: &[Part], asked: &Asked) -> Result<Option<Vec<Part>>, Refusal> {
        let places = parts.iter().enumerate().flat_map(|(at, part)| (0..part.count).map(move |place| (at, place)));
        let mut taken = Vec::new();
        for (&fingerprint, (at, place)) in asked.fingerprints.iter().zip(places) {
            if let Outcome::IdReused { sequence } = outcomes(&parts[at])[place] {
                taken.push((sequence, fingerprint, at, place));
            }
        }
        taken.sort_unstable();
        let Some(&(last, ..)) = taken.last() else { return Ok(None) };
        self.reads.reach(last).await?;
        let (by, mut parts) = (asked.by, parts.to_vec());
        let read = move |reading: &Reading| {
            let mut events = EventReader::new(reading);
            for (sequence, fingerprint, at, place) in taken {
                let is_own = |first: Origin| first.by == by && first.fingerprint == fingerprint;
                if events.record(sequence)?.view().origin.is_some_and(is_own) {
                    let Part { applied, first, .. } = &mut parts[at];
                    Arc::make_mut(&mut applied.effects).outcomes[*first + place] = Outcome::Duplicate { sequence };
                }
            }
            Ok(Some(parts))
        };
        self.history.read(read).await
    }

    /// What became of orders that were not open any more, by the places of the commands that named them.
    async fn endings(&self, late: Vec<TooLate>) -> Result<Vec<(usize, Option<OrderSummary>)>, Refusal> {
        let recent = |late: &TooLate| match late.named.order {
            OrderRef::OrderId(id) => self.recent.find(late.named.account, id),
            OrderRef::ClientOrderId(_) => None,
        };
        let known: Vec<_> = late.iter().map(|late| (late.named.place, recent(late))).collect();
        if known.iter().all(|(_, ending)| ending.is_some()) {
            return Ok(known);
        }
        if let Some(last) = late.iter().map(|late| late.at).max() {
            self.reads.reach(last).await?;
        }
        let read = move |reading: &Reading| {
            let mut events = EventReader::new(reading);
            let ending = |(late, (place, known)): (TooLate, (usize, Option<OrderSummary>))| {
                let NamedOrder { account, order, .. } = late.named;
                let ending = match known {
                    None => ending(reading, &mut events, account, order, late.at)?,
                    known => known,
                };
                Ok((place, ending))
            };
            late.into_iter().zip(known).map(ending).collect()
        };
        self.history.read(read).await
    }

    /// The answers that the journal holds, by the first events of their records.
    async fn past_summaries(&self, mut past: Vec<Sequence>) -> Result<HashMap<Sequence, Summary>, Refusal> {
        past.sort_unstable();
        past.dedup();
        if let Some(last) = past.last() {
            self.reads.reach(*last).await?;
        }
        let read = move |reading: &Reading| {
            let mut events = EventReader::new(reading);
            past.into_iter().map(|sequence| Ok((sequence, Summary::of(events.record(sequence)?.view())))).collect()
        };
        self.history.read(read).await
    }
}

/// A command that was refused since its order is not open any more.
#[derive(Debug, Clone, Copy)]
struct TooLate {
    named: NamedOrder,
    /// Its refusal.
    at: Sequence,
}

/// The commands that came too late for the orders that they name.
fn too_late(parts: &[Part], past: &HashMap<Sequence, Summary>, named: &[NamedOrder]) -> Vec<TooLate> {
    let refused_at = |effects: &Effects, outcome: &Outcome| {
        let record = match *outcome {
            Outcome::Applied { record } => Some(effects.record(record as usize)),
            Outcome::Duplicate { sequence } => match find(effects, sequence) {
                None => {
                    let is_late = past.get(&sequence).is_some_and(|it| it.rejection == Some(Rejection::OrderNotOpen));
                    return is_late.then_some(sequence);
                }
                found => found,
            },
            Outcome::IdReused { .. } => None,
        };
        let (sequence, body, _) = record?.events().next()?;
        matches!(body, EventBody::Rejected(Rejection::OrderNotOpen)).then_some(sequence)
    };
    let (mut late, mut named, mut first) = (Vec::new(), named.iter().peekable(), 0);
    for part in parts {
        let outcomes = outcomes(part);
        while let Some(named) = named.next_if(|named| named.place < first + outcomes.len()) {
            let at = refused_at(&part.applied.effects, &outcomes[named.place - first]);
            late.extend(at.map(|at| TooLate { named: *named, at }));
        }
        first += outcomes.len();
    }
    late
}

fn outcomes(part: &Part) -> &[Outcome] {
    &part.applied.effects.outcomes[part.first..part.first + part.count]
}

/// The records that answer duplicates and are not part of what was applied now.
fn past_sequences(parts: &[Part]) -> Vec<Sequence> {
    let mut past = Vec::new();
    for part in parts {
        for outcome in outcomes(part) {
            if let Outcome::Duplicate { sequence } = *outcome
                && find(&part.applied.effects, sequence).is_none()
            {
                past.push(sequence);
            }
        }
    }
    past
}

/// The record that begins at this sequence, when it is one of these.
fn find(effects: &Effects, sequence: Sequence) -> Option<RecordView<'_>> {
    let (mut low, mut high) = (0, effects.record_count());
    while low < high {
        let middle = low.midpoint(high);
        if effects.record(middle).sequence < sequence {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    (low < effects.record_count()).then(|| effects.record(low)).filter(|record| record.sequence == sequence)
}
