//! Rewrites the journal of a restored ledger whose time was in the future.
//!
//! Queries by time, candles, point-in-time restores and clients all rely on timestamps that never decrease. So when the
//! ledger's time is set back, every record with a later timestamp must be set back too. The backups keep the original
//! records. Archived records cannot be changed, so the time cannot be set back to before the end of a volume.

use std::cell::Cell;
use std::path::Path;

use super::control::Control;
use super::journal::rewrite;
use super::{BackupError, time_text};
use crate::Disk;
use counterfoil_core::archive::Volume;
use counterfoil_core::types::{Sequence, Timestamp};

/// Checks that no archived record has a timestamp after `time`.
pub(super) fn check_volumes(volumes: &[Volume], time: Timestamp) -> Result<(), BackupError> {
    match volumes.iter().find(|volume| volume.last_time > time) {
        Some(volume) => Err(BackupError::ArchivedFuture { last: volume.last, time: time_text(volume.last_time) }),
        None => Ok(()),
    }
}

/// Replaces the journal in `dir`, which ends at the event `last`, with a copy in which every timestamp after `time` is
/// replaced by `time`. Returns the first changed event. An interruption leaves the directory unusable.
pub(super) fn cap_timestamps(
    disk: &Disk,
    dir: &Path,
    last: Sequence,
    time: Timestamp,
    control: &Control,
) -> Result<Option<Sequence>, BackupError> {
    let first = Cell::new(None::<Sequence>);
    rewrite(disk, dir, (None, last), control, &|record| {
        if record.stamp.time > time {
            record.stamp.time = time;
            first.set(first.get().or(Some(record.sequence)));
        }
    })?;
    Ok(first.get())
}
