//! Writes journal files from the records in backups, for a restore or for a repair of the archive.

use std::path::Path;
use std::sync::Arc;

use super::base::Base;
use super::image::read_image;
use super::part::Records;
use super::plan::{Catalogue, Plan};
use super::restore::{RestoreOptions, Tolerance};
use super::vault::Vault;
use super::{BackupError, Control, Manifest, salvage};
use crate::journal::{Journal, JournalBase, JournalOptions, JournalReader};
use crate::recovery::DataDirs;
use crate::{Disk, StoreError};
use counterfoil_core::Record;
use counterfoil_core::archive::EventRange;
use counterfoil_core::types::Sequence;

/// The size of the unwritten journal blocks, in bytes, at which the restore writes them and checks for cancellation.
const BATCH_BYTES: usize = 4 << 20;

/// The largest number of records in one read of the node's history.
const READ_RECORDS: usize = 4_096;

/// The sources of the records from which a volume is rebuilt.
#[derive(Debug, Clone, Copy)]
pub struct RecordSources<'a> {
    /// The backups' target.
    pub vault: &'a dyn Vault,
    /// The backups.
    pub catalogue: &'a Catalogue,
    /// The node's history, whose intact part fills the gaps between the backups.
    pub history: &'a JournalReader,
}

/// Writes the journal segments after `base` into `dir`, up to the event `last` or to the first that no source has.
pub(crate) fn rebuild_segments(
    RecordSources { vault, catalogue, history }: RecordSources<'_>,
    (base, last): (JournalBase, Sequence),
    disk: &Disk,
    dir: &Path,
    control: &Control,
) -> Result<(), BackupError> {
    let mut journal = Journal::create_at(dir, JournalOptions { disk: disk.clone(), cache_bytes: 0 }, base)?;
    // The record after a block's last one may be what closes the block.
    let need = last.plus(1);
    let mut rest = catalogue.clone();
    while journal.last_sequence() < need {
        control.check()?;
        let before = journal.last_sequence();
        if let Some(backup) = rest.journal_after(before) {
            // The parts of an earlier timeline's backup can continue after the end that the catalogue gives it.
            let end = need.min(backup.end.sequence());
            let result =
                append_records(&mut journal, &mut Records::new(vault, &[backup], before.plus(1)), end, control);
            if let Err(error) = result {
                rest = error.object().and_then(|object| rest.without_part(object)).ok_or(error)?;
                continue;
            }
        }
        if journal.last_sequence() == before && !append_history(&mut journal, history)? {
            break;
        }
    }
    journal.flusher().sync(journal.last_sequence())?;
    Ok(())
}

/// Appends the next records of the node's history. Returns `false` if it cannot read any.
fn append_history(journal: &mut Journal, history: &JournalReader) -> Result<bool, BackupError> {
    // A read fails as a whole if it reaches a damaged object, so shorter reads approach the damage.
    for count in (0..=READ_RECORDS.ilog2()).map(|halvings| READ_RECORDS >> halvings) {
        let records = match history.read(journal.last_sequence().plus(1), count, BATCH_BYTES) {
            Err(error) if error.is_archive() => continue,
            records => records?,
        };
        for record in &records {
            journal.append(record.view());
        }
        journal.flusher().write_out()?;
        return Ok(!records.is_empty());
    }
    Ok(false)
}

/// Appends records until the journal has the event `need`, or the records end.
fn append_records(
    journal: &mut Journal,
    records: &mut Records<'_>,
    need: Sequence,
    control: &Control,
) -> Result<(), BackupError> {
    while journal.last_sequence() < need {
        let Some(stored) = records.next()? else { break };
        journal.append(stored.record.view());
        if journal.backlog_bytes() >= BATCH_BYTES {
            control.check()?;
            journal.flusher().write_out()?;
            control.record_transfer(BATCH_BYTES as u64);
        }
    }
    Ok(())
}

/// Writes the journal from the base up to the image, resuming where an interrupted restore stopped. Returns the
/// gaps that it had to [fill](salvage).
pub(super) fn write_journal(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    dirs: &DataDirs,
    restore: &RestoreOptions,
    control: &Control,
) -> Result<Vec<EventRange>, BackupError> {
    let options = JournalOptions { disk: restore.disk.clone(), ..JournalOptions::default() };
    let base = plan.base.map(Base::journal_base).unwrap_or_default();
    let mut journal = Journal::create_at(&dirs.journal, options, base)?;
    let flusher = journal.flusher();
    let need = plan.start().sequence();
    let mut records = Records::new(vault, &plan.journal, journal.last_sequence().plus(1));
    let mut gaps = Vec::new();
    while let Err(error) = append_records(&mut journal, &mut records, need, control) {
        if error.is_corruption() && append_archived(vault, plan, restore, &mut journal, control)? {
            tracing::warn!(%error, "took the events of a damaged part from the archive");
        } else if error.is_corruption() && restore.tolerance == Tolerance::AnyHistory {
            gaps.push(salvage::fill_gap(&mut journal, plan, error)?);
        } else {
            return Err(error);
        }
        records = Records::new(vault, &plan.journal, journal.last_sequence().plus(1));
    }
    let have = journal.last_sequence();
    if have != need {
        let reason = format!("the journal has a record that ends at event {have}, but the image is at event {need}");
        return Err(BackupError::Corrupt { part: records.object().to_owned(), reason });
    }
    flusher.sync(need)?;
    for manifest in plan.journal.iter().filter(|_| gaps.is_empty()) {
        let Some(chain) = manifest.chain.as_ref().filter(|chain| (base.last.0..=need.0).contains(&chain.sequence))
        else {
            continue;
        };
        if journal.reader().digest_at(Sequence(chain.sequence))? != chain.digest() {
            let reason = format!("the journal's hash chain at event {} does not match the manifest", chain.sequence);
            return Err(BackupError::Corrupt { part: Manifest::object(&manifest.id), reason });
        }
    }
    Ok(EventRange::coalesce(gaps))
}

/// Appends the rest of the archived volume that has the journal's next event. Returns whether it appended anything.
fn append_archived(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    restore: &RestoreOptions,
    journal: &mut Journal,
    control: &Control,
) -> Result<bool, BackupError> {
    let Some(image) = plan.image.filter(|_| restore.archive.vault().is_some()) else { return Ok(false) };
    let before = journal.last_sequence();
    let volumes = read_image(vault, image, control)?;
    let Some(volume) = volumes.iter().find(|volume| volume.last > before) else { return Ok(false) };
    let archive = restore.archive.for_bulk_transfer(&Arc::default());
    archive.set_volumes(&volumes);
    let read = archive.for_each_record(volume, |record| {
        if record.sequence > before {
            journal.append(record);
        }
        if journal.backlog_bytes() >= BATCH_BYTES { journal.flusher().write_out() } else { Ok(()) }
    });
    match read {
        Err(error) if !error.is_archive() => Err(error.into()),
        _ => Ok(journal.last_sequence() > before),
    }
}

/// Replaces the journal in `dir`, which ends at the event `last`, with an edited copy that may have a later base. An
/// interruption leaves the directory unusable.
pub(super) fn rewrite(
    disk: &Disk,
    dir: &Path,
    (base, last): (Option<JournalBase>, Sequence),
    control: &Control,
    edit: &dyn Fn(&mut Record),
) -> Result<(), BackupError> {
    let copy_dir = dir.with_extension("rewritten");
    let options = || JournalOptions { disk: disk.clone(), ..JournalOptions::default() };
    let original = Journal::open(dir, options(), last)?.reader();
    let base = base.unwrap_or_else(|| original.base());
    let mut copy = Journal::create_at(&copy_dir, options(), base)?;
    for_each_record(&original, (base.last, last), control, &mut |mut record| {
        edit(&mut record);
        copy.append(record.view());
        if copy.backlog_bytes() >= BATCH_BYTES { copy.flusher().write_out() } else { Ok(()) }
    })?;
    copy.flusher().sync(last)?;
    drop((original, copy));
    disk.remove_dir_all(dir)?;
    Ok(disk.rename(&copy_dir, dir)?)
}

/// Passes the records after the event `after`, and up to the event `last`, to `each`.
pub(super) fn for_each_record(
    journal: &JournalReader,
    (mut after, last): (Sequence, Sequence),
    control: &Control,
    each: &mut dyn FnMut(Record) -> Result<(), StoreError>,
) -> Result<(), BackupError> {
    while after < last {
        control.check()?;
        let records = journal.read(after.plus(1), usize::MAX, BATCH_BYTES)?;
        let ended = || StoreError::Malformed { reason: format!("the journal ends at event {after}, before {last}") };
        after = records.last().ok_or_else(ended)?.view().last_sequence();
        records.into_iter().take_while(|record| record.sequence <= last).try_for_each(&mut *each)?;
    }
    Ok(())
}
