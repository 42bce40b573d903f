//! Builds key runs for a node that does not have them: a new member, a restored node, or one whose index is corrupt.
//!
//! A *key run* indexes archived events, and keeps only what applying a command needs: the used commands, and the
//! histories for which [`HistoryKey::is_in_key_runs`](super::HistoryKey::is_in_key_runs) holds.

use std::path::Path;
use std::sync::Arc;

use super::merge::Merge;
use super::open::{list_runs, push_run};
use super::reader::{archive_error, volumes_between};
use super::run_writer::RunWriter;
use super::{Run, RunBuilder, RunName};
use crate::archive::Archive;
use crate::{Disk, StoreError};
use counterfoil_core::archive::{EventRange, Volume};
use counterfoil_core::types::Sequence;

/// Writes the key run for the events from `first` to `last` inclusive, from runs of any kind.
///
/// # Errors
/// Returns an error if I/O fails, a source is corrupt, or the sources are not contiguous or do not cover the events.
pub fn write_key_run(
    disk: &Disk,
    directory: &Path,
    sources: &[Arc<Run>],
    first: Sequence,
    last: Sequence,
) -> Result<Run, StoreError> {
    let is_covered = sources.first().is_some_and(|run| run.name().first <= first)
        && sources.last().is_some_and(|run| run.name().last >= last)
        && sources.windows(2).all(|pair| pair[1].name().first == pair[0].name().last.plus(1));
    if !is_covered || first > last {
        return Err(StoreError::Malformed { reason: format!("the index runs do not cover events {first} to {last}") });
    }
    let writer = RunWriter::create(disk, directory, RunName::key_run(first, last))?;
    Ok(Merge::begin(writer, sources)?.finish()?.0)
}

/// Writes a key run without entries, for events whose command ids are lost.
///
/// # Errors
/// Returns an I/O error.
pub fn write_empty_key_run(disk: &Disk, directory: &Path, events: EventRange) -> Result<Run, StoreError> {
    RunWriter::create(disk, directory, RunName::key_run(events.first, events.last))?.finish()
}

/// Returns contiguous key runs in `directory` for the events after `after` and up to `upto`. Reuses the key runs that
/// are already there, so an interrupted call can be resumed. Builds the others from the archive, one per volume.
///
/// # Errors
/// Returns [`StoreError::Archive`] if a volume is missing or cannot be read, and another error if local I/O fails.
pub fn fetch_key_runs(
    disk: &Disk,
    directory: &Path,
    archive: &Archive,
    after: Sequence,
    upto: Sequence,
) -> Result<Vec<Run>, StoreError> {
    disk.create_dir(directory)?;
    let mut present = list_runs(disk, directory)?;
    present.retain(|name| name.is_key_run() && name.last <= upto);
    let (mut runs, mut first, volumes) = (Vec::new(), after.plus(1), archive.volumes());
    while first <= upto {
        let longest = present.iter().filter(|name| name.first == first).max();
        let run = match longest.map(|name| Run::open(disk, directory, *name)) {
            Some(Ok(run)) => run,
            Some(Err(error)) if !error.is_corruption() => return Err(error),
            _ => {
                let volume = &volumes_between(&volumes, first, first)?[0];
                let ends_of_gaps = present.iter().filter(|name| name.first > first).map(|name| name.first.0 - 1);
                let last = ends_of_gaps.map(Sequence).fold(volume.last.min(upto), Sequence::min);
                let write = |source: Run| write_key_run(disk, directory, &[Arc::new(source)], first, last);
                match archive.index(volume).and_then(write).map_err(archive_error) {
                    Err(error) if error.is_archive() => {
                        tracing::warn!(%error, "failed to read the index of a volume; rebuilding it from its events");
                        let source = rebuild_index(disk, directory, archive, volume).map_err(archive_error)?;
                        let path = source.path().to_owned();
                        let run = write(source)?;
                        disk.remove_file(&path)?;
                        run
                    }
                    run => run?,
                }
            }
        };
        first = run.name().last.plus(1);
        push_run(&mut runs, run);
    }
    Ok(runs)
}

/// Builds a volume's run in `directory` from its archived segments.
fn rebuild_index(disk: &Disk, directory: &Path, archive: &Archive, volume: &Volume) -> Result<Run, StoreError> {
    let mut builder = RunBuilder::new(disk, directory, Sequence(volume.first.0 - 1));
    archive.for_each_record(volume, |record| builder.add(record))?;
    Ok(builder.finish()?.0)
}
