//! Restores the state although some events before its image have no copy.
//!
//! Placeholders fill the gaps while the log is replayed. A command that depends on a missing record then has another
//! result, which fails the restore. Afterwards the history up to the last gap becomes a lost volume, and leaves the
//! journal. No placeholder remains, and queries report the loss. The ids of the commands outside the gaps are kept.

use std::sync::Arc;

use super::journal::{for_each_record, rewrite};
use super::manifest::{Part, PartKind};
use super::ownership::time_of;
use super::plan::{Catalogue, Plan, Until};
use super::{BackupError, Control};
use crate::engine::{Engine, Payload};
use crate::identity::ClusterId;
use crate::index::{RunBuilder, RunName, write_key_run};
use crate::journal::{Journal, JournalBase, JournalOptions};
use crate::recovery::DataDirs;
use crate::{Disk, Position, StoreError};
use counterfoil_core::Rejection;
use counterfoil_core::archive::{ArchiveStep, EventRange, Horizons, Volume};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::event::{Event, EventBody, Record};
use counterfoil_core::types::{LogIndex, Sequence, Stamp, Term, Timestamp};

/// Returns a catalogue in which the events of each lost manifest are a missing part of the next backup.
pub(super) fn with_missing_parts(all: &Catalogue) -> Catalogue {
    let mut copy = all.clone();
    let orphans: Vec<_> = all.missing().map(|(_, child)| &child.id).collect();
    for manifest in copy.backups.iter_mut().filter(|manifest| orphans.contains(&&manifest.id)) {
        let last = manifest.journal_after;
        let earlier = all.backups.iter().filter(|other| other.journal_after < last);
        let after = earlier.map(|other| other.end.sequence).max().unwrap_or(0);
        if after < last {
            let name = "journal-of-parent".to_owned();
            let holds = PartKind::Journal;
            let part = Part { name, holds, run: None, first: after + 1, last, bytes: 0, digest: String::new() };
            manifest.parts.insert(0, part);
            manifest.journal_after = after;
        }
    }
    copy
}

/// Returns a plan that compares records only after the last digest that the replay passes, because a damaged part may
/// continue after the image.
pub(super) fn comparing_digests<'a>(plan: &Plan<'a>) -> Plan<'a> {
    let mut ends = plan.log.iter().map(|manifest| manifest.end);
    // A replay to an event stops before any later entries without events.
    let passed = ends.rfind(|end| plan.until.includes(end) && plan.until != Until::Sequence(end.sequence()));
    Plan { records_after: passed.unwrap_or(plan.start()), ..plan.clone() }
}

/// Fills the rest of the journal part that `error` names, up to the image. Returns the gap, or else the error.
pub(super) fn fill_gap(journal: &mut Journal, plan: &Plan<'_>, error: BackupError) -> Result<EventRange, BackupError> {
    let mut parts = plan.journal.iter().flat_map(|it| it.parts.iter().map(|part| (it.part_object(part), part.last)));
    let Some((_, last)) = parts.find(|(name, _)| error.object() == Some(name)) else { return Err(error) };
    let gap = EventRange { first: journal.last_sequence().plus(1), last: plan.start().sequence().min(Sequence(last)) };
    if gap.first > gap.last {
        return Err(error);
    }
    let previous = journal.reader().record_at(journal.last_sequence()).ok().flatten();
    let mut placeholder = Record {
        sequence: gap.first,
        stamp: previous.map_or(Stamp { term: Term(0), index: LogIndex(0), time: Timestamp(0) }, |record| record.stamp),
        origin: None,
        events: vec![Event { body: EventBody::Rejected(Rejection::HistoryArchived.into()), postings_end: 0 }],
        postings: Vec::new(),
    };
    while placeholder.sequence <= gap.last {
        journal.append(placeholder.view());
        placeholder.sequence = placeholder.sequence.plus(1);
    }
    Ok(gap)
}

/// Hides the history up to the event `last` from commands. Returns the volume after which the journal must start.
pub(super) fn record_loss(
    engine: &mut Engine,
    plan: &Plan<'_>,
    cluster: ClusterId,
    last: Sequence,
) -> Result<Volume, BackupError> {
    let previous = engine.ledger().volumes().last().copied().unwrap_or_default();
    if previous.last < last {
        let journal = engine.readers().journal;
        let first = previous.last.plus(1);
        let is_at_image = last == plan.start().sequence();
        let ledger_start = Timestamp(plan.image.and_then(|manifest| manifest.first_time).unwrap_or(0));
        let volume = Volume {
            cluster: cluster.0,
            first_segment: previous.end_segment,
            end_segment: previous.end_segment + 1,
            first,
            last,
            // The times of missing events are unknown, so those of their neighbours bound them.
            first_time: time_of(&journal, first)?.max(previous.last_time).max(ledger_start),
            last_time: if is_at_image { plan.start().time() } else { time_of(&journal, last.plus(1))? },
            // No query may skip the volume.
            history_kinds: u64::MAX,
            ..Volume::default()
        };
        apply(engine, ArchiveStep::AddLostVolume(Box::new(volume)))?;
        return Ok(volume);
    }
    let volumes = engine.ledger().volumes();
    let volume = volumes[volumes.partition_point(|volume| volume.last < last)];
    let horizons = engine.ledger().horizons();
    apply(engine, ArchiveStep::Advance(Horizons { records: horizons.records.max(volume.last), ..horizons }))?;
    Ok(volume)
}

fn apply(engine: &mut Engine, step: ArchiveStep) -> Result<(), StoreError> {
    let last = engine.applied().position.expect("a restore from an image has a position");
    let proposal = Proposal { archive: Some(step), ..Proposal::new(Timestamp(0), Vec::new()) };
    let position = Position { index: LogIndex(last.index.0 + 1), ..last };
    engine.apply(position, Payload::Commands(&proposal.to_bytes())).map(drop)
}

/// Reduces the history up to the end of `volume` to its command ids. The journal ends at `end`, and has a snapshot
/// there, from which the engine rebuilds the state database and the rest of the index.
pub(super) fn prune(
    disk: &Disk,
    dirs: &DataDirs,
    volume: &Volume,
    end: Sequence,
    control: &Control,
) -> Result<(), BackupError> {
    disk.remove_dir_all(&dirs.state)?;
    for name in disk.list(&dirs.index)? {
        if !RunName::from_file_name(&name).is_some_and(|run| run.is_key_run()) {
            disk.remove_file(&dirs.index.join(name))?;
        }
    }
    let options = JournalOptions { disk: disk.clone(), ..JournalOptions::default() };
    let journal = Journal::open(&dirs.journal, options, end)?.reader();
    let pruned = journal.base().last;
    let mut builder = RunBuilder::new(disk, &dirs.index, pruned);
    for_each_record(&journal, (pruned, volume.last), control, &mut |record| builder.add(record.view()))?;
    drop(journal);
    let run = Arc::new(builder.finish()?.0);
    write_key_run(disk, &dirs.index, std::slice::from_ref(&run), pruned.plus(1), volume.last)?;
    disk.remove_file(run.path())?;
    rewrite(disk, &dirs.journal, (Some(JournalBase::from(volume)), end), control, &|_| {})
}
