//! The command ids of archived events, which a restored ledger requires to recognise retries. A backup with a base
//! copies the node's index runs that have them, so that they do not depend on the archive.

use std::path::Path;
use std::sync::Arc;

use super::manifest::{Manifest, Part, PartKind};
use super::part::{PartUploader, blame, fetch_file};
use super::plan::Plan;
use super::restore::{RestoreOptions, Tolerance};
use super::vault::Vault;
use super::{BackupError, Control, PART_BYTES};
use crate::archive::Archive;
use crate::archive::repair::download;
use crate::index::{IndexReader, Run, RunName, Runs, fetch_key_runs, write_empty_key_run, write_key_run};
use crate::{Disk, StoreError};
use counterfoil_core::archive::{EventRange, Volume};
use counterfoil_core::types::Sequence;

/// The directory, next to the index, for a run while it is downloaded.
const FETCHED: &str = "keys.fetched";

/// Returns the runs that have the command ids of a new backup. Their files stay on the disk while the result exists.
pub(super) fn sources(index: &IndexReader, manifest: &Manifest) -> Result<Runs, BackupError> {
    let range = manifest.keys_after.zip(manifest.base.as_ref().map(|base| base.sequence));
    let Some((after, last)) = range.filter(|(after, last)| after < last) else { return Ok(Runs::default()) };
    let runs = index.key_sources(Sequence(after), Sequence(last));
    let ends = runs.first().zip(runs.last());
    if ends.is_some_and(|(oldest, newest)| oldest.name().first.0 <= after + 1 && newest.name().last.0 >= last) {
        return Ok(runs);
    }
    Err(BackupError::NotCaughtUp { reason: "command ids of the snapshot expired while the backup started".to_owned() })
}

pub(super) fn ship(shipper: &mut PartUploader<'_>, runs: &Runs) -> Result<(), BackupError> {
    for run in runs.iter() {
        // The parts are checked only against their digests, so a corrupt run must not get into them.
        run.verify()?;
        let read = |offset| run.read_raw(offset, PART_BYTES).map(Into::into);
        shipper.ship_file(PartKind::Keys, Some(&run.name().file_name()), &read)?;
    }
    Ok(())
}

/// Writes the key runs of a restore into the directory `index`, each from any backup or else from the archive. Returns
/// the events whose command ids are missing.
pub(super) fn install(
    vault: &dyn Vault,
    (plan, volumes): (&Plan<'_>, &[Volume]),
    index: &Path,
    options: &RestoreOptions,
    control: &Control,
) -> Result<Vec<EventRange>, BackupError> {
    let Some(base) = plan.base else { return Ok(Vec::new()) };
    let mut rest = EventRange { first: Sequence(base.key_horizon.saturating_add(1)), last: Sequence(base.sequence) };
    options.disk.create_dir(index)?;
    let backups = plan.keys.iter().flatten().copied().chain(plan.all.iter().rev());
    let mut runs: Vec<_> = backups.flat_map(stored_runs).collect();
    let mut missing = Vec::new();
    while rest.first <= rest.last {
        let Some(found) = runs.iter().position(|run| (run.first..=run.name.last).contains(&rest.first)) else {
            let later = runs.iter().map(|run| run.first).filter(|first| *first > rest.first);
            let last = later.map(|first| Sequence(first.0 - 1)).fold(rest.last, Sequence::min);
            missing.extend(install_from_archive(volumes, EventRange { last, ..rest }, index, options, control)?);
            rest.first = last.plus(1);
            continue;
        };
        let run = runs.remove(found);
        let events = EventRange { last: run.name.last.min(rest.last), ..rest };
        let result = install_from_backup(vault, &run, events, (&options.disk, index), control);
        options.disk.remove_dir_if_exists(&index.with_file_name(FETCHED))?;
        match result {
            Ok(()) => rest.first = events.last.plus(1),
            Err(damage) if damage.is_corruption() => tracing::warn!(%damage, "looking for another copy of command ids"),
            Err(error) => return Err(error),
        }
    }
    Ok(EventRange::coalesce(missing))
}

/// An index run in a backup.
struct StoredRun<'a> {
    manifest: &'a Manifest,
    parts: Vec<&'a Part>,
    name: RunName,
    /// The first event whose id the run is certain to have. Earlier ids may have expired.
    first: Sequence,
}

fn stored_runs(manifest: &Manifest) -> Vec<StoredRun<'_>> {
    let parts: Vec<&Part> = manifest.parts_of(PartKind::Keys).collect();
    let runs = parts.chunk_by(|one, next| one.run == next.run).filter_map(|parts| {
        let name = parts[0].run()?;
        let first = name.first.max(Sequence(manifest.keys_after?.saturating_add(1)));
        Some(StoredRun { manifest, parts: parts.to_vec(), name, first })
    });
    runs.collect()
}

fn install_from_backup(
    vault: &dyn Vault,
    StoredRun { manifest, parts, name, .. }: &StoredRun<'_>,
    events: EventRange,
    (disk, index): (&Disk, &Path),
    control: &Control,
) -> Result<(), BackupError> {
    let fetched = index.with_file_name(FETCHED);
    disk.create_dir(&fetched)?;
    fetch_file(vault, (manifest, parts), disk, &fetched.join(name.file_name()), control)?;
    Run::open(disk, &fetched, *name)
        .and_then(|run| write_key_run(disk, index, &[Arc::new(run)], events.first, events.last))
        .map_err(|error| blame(&manifest.part_object(parts[0]), error))?;
    Ok(())
}

fn install_from_archive(
    volumes: &[Volume],
    needed: EventRange,
    index: &Path,
    options: &RestoreOptions,
    control: &Control,
) -> Result<Vec<EventRange>, BackupError> {
    let archive = options.archive.for_bulk_transfer(&Arc::default());
    archive.set_volumes(volumes);
    let mut missing = Vec::new();
    for volume in volumes.iter().filter(|volume| volume.last >= needed.first && volume.first <= needed.last) {
        let events = EventRange { first: volume.first.max(needed.first), last: volume.last.min(needed.last) };
        control.check()?;
        match fetch_key_runs(&options.disk, index, &archive, Sequence(events.first.0 - 1), events.last) {
            Ok(runs) => control.record_transfer(runs.iter().map(Run::bytes).sum()),
            Err(error) if !error.is_archive() => return Err(error.into()),
            Err(_) if install_without_manifest(&archive, volume, events, &options.disk, index)? => {}
            Err(_) if options.tolerance >= Tolerance::MissingIds => {
                write_empty_key_run(&options.disk, index, events)?;
                missing.push(events);
            }
            Err(StoreError::Archive { reason }) => return Err(BackupError::MissingIds { events, reason }),
            Err(lost) => return Err(BackupError::MissingIds { events, reason: lost.to_string() }),
        }
    }
    Ok(EventRange::coalesce(missing))
}

/// Takes the ids from a volume's index, which has its own checksums. Returns whether that index is intact.
fn install_without_manifest(
    archive: &Archive,
    volume: &Volume,
    events: EventRange,
    disk: &Disk,
    index: &Path,
) -> Result<bool, StoreError> {
    let name = RunName::archived(volume.first, volume.last);
    let fetched = index.with_file_name(FETCHED);
    let path = fetched.join(name.file_name());
    let Some(Ok(Some(bytes))) = archive.vault().map(|vault| download(vault.as_ref(), volume, &path)) else {
        return Ok(false);
    };
    disk.create_dir(&fetched)?;
    disk.replace_file(&path, &bytes)?;
    let run = Run::open(disk, &fetched, name).and_then(|run| run.verify().map(|()| Arc::new(run)));
    let written = run.and_then(|run| write_key_run(disk, index, &[run], events.first, events.last));
    disk.remove_dir_all(&fetched)?;
    match written {
        Err(error) if error.is_corruption() => Ok(false),
        written => written.map(|_| true),
    }
}
