//! Writes journal files from the records in backups, for a restore or for a repair of the archive.

use std::path::Path;
use std::sync::Arc;

use super::base::Base;
use super::image::read_image;
use super::part::Records;
use super::plan::{Catalogue, Plan};
use super::restore::RestoreOptions;
use super::vault::Vault;
use super::{BackupError, Control, Manifest};
use crate::Disk;
use crate::journal::{Journal, JournalBase, JournalOptions};
use crate::recovery::DataDirs;
use counterfoil_core::types::Sequence;

/// The size of the unwritten journal blocks, in bytes, at which the restore writes them and checks for cancellation.
const BATCH_BYTES: usize = 4 << 20;

/// Writes the journal segments after `base` into `dir`, up to the event `last` or as far as the backups have them.
pub(crate) fn rebuild_segments(
    (vault, catalogue): (&dyn Vault, &Catalogue),
    (base, last): (JournalBase, Sequence),
    disk: &Disk,
    dir: &Path,
    control: &Control,
) -> Result<(), BackupError> {
    let mut journal = Journal::create_at(dir, JournalOptions { disk: disk.clone(), cache_bytes: 0 }, base)?;
    // The record after a block's last one may be what closes the block.
    let need = last.plus(1);
    let mut records = Records::new(vault, &catalogue.journal_between(base.last.0, need.0), base.last.plus(1));
    let appended = append_records(&mut journal, &mut records, need, control);
    journal.flusher().sync(journal.last_sequence())?;
    appended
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

/// Writes the journal from the base up to the image, resuming where an interrupted restore stopped.
pub(super) fn write_journal(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    dirs: &DataDirs,
    restore: &RestoreOptions,
    control: &Control,
) -> Result<(), BackupError> {
    let options = JournalOptions { disk: restore.disk.clone(), ..JournalOptions::default() };
    let base = plan.base.map(Base::journal_base).unwrap_or_default();
    let mut journal = Journal::create_at(&dirs.journal, options, base)?;
    let flusher = journal.flusher();
    let need = plan.start().sequence();
    let mut records = Records::new(vault, &plan.journal, journal.last_sequence().plus(1));
    while let Err(error) = append_records(&mut journal, &mut records, need, control) {
        if !error.is_corruption() || !append_archived(vault, plan, restore, &mut journal, control)? {
            return Err(error);
        }
        tracing::warn!(%error, "took the events of a damaged part from the archive");
        records = Records::new(vault, &plan.journal, journal.last_sequence().plus(1));
    }
    let have = journal.last_sequence();
    if have != need {
        let reason = format!("the journal has a record that ends at event {have}, but the image is at event {need}");
        return Err(BackupError::Corrupt { part: records.object().to_owned(), reason });
    }
    flusher.sync(need)?;
    for manifest in &plan.journal {
        let Some(chain) = manifest.chain.as_ref().filter(|chain| (base.last.0..=need.0).contains(&chain.sequence))
        else {
            continue;
        };
        if journal.reader().digest_at(Sequence(chain.sequence))? != chain.digest() {
            let reason = format!("the journal's hash chain at event {} does not match the manifest", chain.sequence);
            return Err(BackupError::Corrupt { part: Manifest::object(&manifest.id), reason });
        }
    }
    Ok(())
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
