//! Replays the log of a chain of backups, and compares the results with their journal records and state digests.

use super::control::Control;
use super::part::{BackupRecord, Entries, Entry, Records};
use super::plan::{Plan, Until};
use super::privileges::Privileges;
use super::restore::{Gaps, RestoreOptions, Restored};
use super::vault::Vault;
use super::{BackupError, READ_BYTES, rewind, salvage};
use crate::engine::{Engine, Payload};
use counterfoil_core::Ledger;
use counterfoil_core::archive::{EventRange, Volume};
use counterfoil_core::codec::{Decode as _, Encode as _};
use counterfoil_core::command::{Command, Proposal};
use counterfoil_core::event::{Origin, Record, RecordView, Right};
use counterfoil_core::types::{LogIndex, Over, PrincipalId, PrincipalName, Role, Sequence};

/// Returns the name of an administrator if the ledger has access control enabled.
fn administrator(ledger: &Ledger) -> Option<PrincipalName> {
    let (access, right) = (ledger.access(), Right { role: Role::Administrator, over: Over::Everything });
    let found = access.principals().find(|entry| entry.may(right, ledger));
    found.filter(|_| ledger.access_control_enabled()).map(|entry| entry.principal.name)
}

/// The progress of replaying the backed-up log on the new directory's engine.
pub(super) struct Replay<'a> {
    pub vault: &'a dyn Vault,
    pub plan: &'a Plan<'a>,
    pub control: &'a Control,
    pub engine: Engine,
}

impl Replay<'_> {
    /// Replays the log up to the restore point, writes a snapshot and closes the engine. If the journal has
    /// placeholders, also returns the volume up to which it must be pruned.
    pub fn finish(
        mut self,
        options: &RestoreOptions,
        mut gaps: Gaps,
        placeholders: &[EventRange],
    ) -> Result<(Restored, Option<Volume>), BackupError> {
        let lacks_ids = !placeholders.is_empty() || !gaps.ids.is_empty();
        match self.apply_entries() {
            Err(error @ (BackupError::OtherRecord { .. } | BackupError::OtherState { .. })) if lacks_ids => {
                return Err(self.with_verified_point(&error));
            }
            result => result?,
        }
        let record_loss =
            |gap: &EventRange| salvage::record_loss(&mut self.engine, self.plan, options.cluster, gap.last);
        let lost = placeholders.last().map(record_loss).transpose()?;
        let has_gap =
            |volume: &&Volume| placeholders.iter().any(|it| it.first <= volume.last && volume.first <= it.last);
        gaps.events.extend(self.engine.ledger().volumes().iter().filter(has_gap).map(Volume::events));
        gaps.ids.extend(placeholders);
        if let Some(time) = options.rewind_to.filter(|time| *time < self.engine.ledger().time()) {
            rewind::check_volumes(self.engine.ledger().volumes(), time)?;
            self.engine.rewind_time(time)?;
        }
        let applied = self.engine.applied();
        let (digest, records) = self.engine.sums();
        let forks = self.engine.ledger().forks().len();
        let restored = Restored {
            position: applied.position,
            sequence: applied.sequence,
            time: self.engine.ledger().time(),
            digest,
            records,
            administrator: administrator(self.engine.ledger()),
            privileges: Privileges::of(self.engine.ledger()),
            forks,
            first_retimed: self.plan.image.and_then(|manifest| manifest.first_retimed_after_forks(forks)),
            gaps,
        };
        if applied.position.is_some() && self.engine.snapshots().latest().map(|meta| meta.position) != applied.position
        {
            self.engine.write_snapshot()?;
        }
        self.engine.close()?;
        Ok((restored, lost))
    }

    /// Adds a restorable point to a mismatch: the last backup whose digest has matched, or else the image.
    fn with_verified_point(&self, mismatch: &BackupError) -> BackupError {
        let failed = self.engine.applied().position;
        let image = self.plan.start().sequence();
        let (sequence, point) = match self.plan.log.iter().rfind(|manifest| manifest.end.position() < failed) {
            Some(manifest) => (manifest.end.sequence(), format!("--backup {}", manifest.id)),
            None => (image, format!("--to-sequence {image}")),
        };
        BackupError::DependsOnLost { mismatch: mismatch.to_string(), sequence, point }
    }

    fn apply_entries(&mut self) -> Result<(), BackupError> {
        let applied = self.engine.applied();
        let next = LogIndex(applied.position.map_or(0, |position| position.index.0 + 1));
        let mut entries = Entries::new(self.vault, &self.plan.log, next);
        let first = applied.sequence.max(self.plan.records_after.sequence()).plus(1);
        let mut records = Records::new(self.vault, &self.plan.records, first);
        self.compare_with_manifests()?;
        let mut since_check = 0;
        while !self.has_reached_goal() {
            let Some(entry) = entries.next()? else { return self.check_end(entries.object()) };
            let mut group = Vec::new();
            while let Some(stored) = records.peek()?
                && stored.record.stamp.index == entry.position.index
            {
                group.extend(records.next()?);
            }
            if let (Until::Time(time), Some(first)) = (self.plan.until, group.first())
                && first.record.stamp.time > time
            {
                return Ok(());
            }
            since_check += entry.proposal.as_ref().map_or(0, bytes::Bytes::len);
            if since_check >= READ_BYTES {
                self.control.check()?;
                self.control.record_transfer(since_check as u64);
                since_check = 0;
            }
            self.apply_entry(&entry, &group, entries.object())?;
            self.compare_with_manifests()?;
        }
        Ok(())
    }

    fn has_reached_goal(&self) -> bool {
        let applied = self.engine.applied();
        match self.plan.until {
            Until::Entry(index) => applied.position.is_some_and(|position| position.index >= index),
            Until::Sequence(sequence) => applied.sequence >= sequence,
            Until::Time(_) => false,
        }
    }

    /// Called when the backups have no more log entries. Returns an error unless the restore point is a time, because
    /// any other restore point must be reached before the entries run out.
    fn check_end(&self, object: &str) -> Result<(), BackupError> {
        match self.plan.until {
            Until::Time(_) => Ok(()),
            Until::Entry(_) | Until::Sequence(_) => {
                let at = self.engine.applied().sequence;
                let reason = format!("the log ends at event {at}, earlier than the manifest specifies");
                Err(BackupError::Corrupt { part: object.to_owned(), reason })
            }
        }
    }

    /// Applies a log entry and compares the resulting records with `group`, the entry's backed-up records. If the
    /// restore point is inside the entry, applies only the commands up to that point.
    fn apply_entry(&mut self, entry: &Entry, group: &[BackupRecord], object: &str) -> Result<(), BackupError> {
        let (cut, wanted) = match (self.plan.until, &entry.proposal) {
            (Until::Sequence(sequence), Some(proposal)) => cut(proposal, group, sequence, object)?,
            _ => (None, group),
        };
        let bytes = cut.as_deref().or(entry.proposal.as_deref());
        let payload = bytes.map_or(Payload::Blank, Payload::Commands);
        let effects = self.engine.apply(entry.position, payload)?;
        if entry.position.index < self.plan.records_after.next_index() {
            return Ok(());
        }
        // When many items expire at once, the effects hold only the last batch of the entry's records. Read the earlier
        // records from the journal.
        let (in_journal, in_effects) = wanted.split_at(wanted.len().saturating_sub(effects.record_count()));
        self.compare_journal(in_journal)?;
        compare(effects.records(), in_effects)
    }

    fn compare_journal(&self, mut stored: &[BackupRecord]) -> Result<(), BackupError> {
        let journal = self.engine.readers().journal;
        while let Some(first) = stored.first() {
            let made = journal.read(first.record.sequence, stored.len(), READ_BYTES)?;
            // If the journal returned nothing, the comparison reports the first backed-up record as missing.
            let (these, rest) = stored.split_at(made.len().max(1));
            compare(made.iter().map(Record::view), these)?;
            stored = rest;
        }
        Ok(())
    }

    /// Checks the state digest against every manifest that ends at the current position.
    fn compare_with_manifests(&mut self) -> Result<(), BackupError> {
        let applied = self.engine.applied();
        let Some(position) = applied.position else { return Ok(()) };
        let plan = self.plan;
        for manifest in plan.log.iter().filter(|manifest| manifest.end.position() == Some(position)) {
            let cut = matches!(self.plan.until, Until::Sequence(_)) && applied.sequence < manifest.end.sequence();
            if !cut && Some(self.engine.digest()) != manifest.end_digest() {
                let (index, expected) = (position.index, manifest.end_digest.clone());
                return Err(BackupError::OtherState { index, found: self.engine.digest().to_string(), expected });
            }
        }
        Ok(())
    }
}

/// Checks that the replayed records are identical to the backed-up ones.
fn compare<'a>(made: impl Iterator<Item = RecordView<'a>>, stored: &[BackupRecord]) -> Result<(), BackupError> {
    let mut expected = stored.iter();
    let mut bytes = Vec::new();
    for record in made {
        bytes.clear();
        record.encode(&mut bytes);
        if expected.next().is_none_or(|expected| expected.encoded != bytes) {
            return Err(BackupError::OtherRecord { sequence: record.sequence });
        }
    }
    match expected.next() {
        Some(missing) => Err(BackupError::OtherRecord { sequence: missing.record.sequence }),
        None => Ok(()),
    }
}

/// Cuts an entry's proposal at the restore point: keeps the commands up to the one that produced the event `last`.
/// Returns the shortened proposal and the backed-up records that it must produce. If the entry's records end before
/// `last`, nothing is cut, and the result is `None` and all of `group`. A linked chain is never split, and neither are
/// the expirations of one entry.
pub(super) fn cut<'a>(
    proposal: &[u8],
    group: &'a [BackupRecord],
    last: Sequence,
    object: &str,
) -> Result<(Option<Vec<u8>>, &'a [BackupRecord]), BackupError> {
    let Some(nth) = group.iter().position(|stored| stored.record.view().last_sequence() >= last) else {
        return Ok((None, group));
    };
    let corruption_error = |reason: String| BackupError::Corrupt { part: object.to_owned(), reason };
    let mut proposal = Proposal::from_bytes(proposal).map_err(|error| corruption_error(error.to_string()))?;
    let Some(origin) = group[nth].record.origin else {
        // Expirations come before all commands of an entry.
        let ended = group.iter().take_while(|stored| stored.record.origin.is_none()).count();
        proposal.commands.clear();
        return Ok((Some(proposal.to_bytes()), &group[..ended]));
    };
    // Match the caller as well as the command. Two callers can send the same command in one entry, and if the first
    // caller is denied, both commands have a record.
    let callers = proposal.callers.iter().flat_map(|run| std::iter::repeat_n(run.by, run.commands as usize));
    let callers = callers.chain(std::iter::repeat(PrincipalId(0)));
    let first =
        proposal.commands.iter().zip(callers).position(|(command, by)| by == origin.by && is_from(origin, command));
    let first = first.ok_or_else(|| {
        corruption_error(format!("no command in the log entry produced event {}", group[nth].record.sequence))
    })?;
    let linked = proposal.commands[first..].iter().take_while(|command| command.linked).count();
    let kept = (first + linked + 1).min(proposal.commands.len());
    let records = nth + 1 + records_of_rest(&proposal.commands[first + 1..kept], &group[nth + 1..]);
    proposal.commands.truncate(kept);
    Ok((Some(proposal.to_bytes()), &group[..records]))
}

/// Counts the records produced by the rest of a linked chain. Commands that were duplicates produced none.
fn records_of_rest(rest: &[Command], following: &[BackupRecord]) -> usize {
    let mut rest = rest.iter();
    let origins = following.iter().map_while(|stored| stored.record.origin);
    origins.take_while(|origin| rest.any(|command| is_from(*origin, command))).count()
}

/// Returns whether `origin` describes this command. The key of a denied command keeps only the command's id.
fn is_from(origin: Origin, command: &Command) -> bool {
    command.id == origin.key.id && command.fingerprint() == origin.fingerprint
}
