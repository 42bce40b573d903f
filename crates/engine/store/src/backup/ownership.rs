//! Decides whether this ledger wrote a backup. The cluster id does not prove it, because two ledgers can have one name.

use super::manifest::Manifest;
use super::{BackupError, Lineage};
use crate::StoreError;
use crate::identity::ClusterId;
use crate::journal::JournalReader;
use counterfoil_core::archive::Fork;
use counterfoil_core::types::{Sequence, Timestamp};

/// The ledger that wrote a backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    ThisLedger,
    Other,
    /// The backup's last event is in a part of the archive that cannot be read.
    Unknown,
}

/// Compares the cluster, the timelines and the time of the backup's last event, which has nanoseconds.
pub(super) fn owner(
    manifest: &Manifest,
    cluster: ClusterId,
    forks: &[Fork],
    journal: &JournalReader,
) -> Result<Owner, BackupError> {
    let last = manifest.end.sequence();
    let time = manifest.end.time();
    let volumes = journal.volumes();
    let volume = volumes.get(volumes.partition_point(|volume| volume.last < last));
    let fits_volume = volume.is_none_or(|volume| (volume.first_time..=volume.last_time).contains(&time));
    if Lineage::of(manifest) != Lineage::new(cluster, forks) || !fits_volume {
        return Ok(Owner::Other);
    }
    match time_of(journal, last) {
        Ok(found) if found == time => Ok(Owner::ThisLedger),
        Ok(_) => Ok(Owner::Other),
        // The volume's times are the only evidence that there will ever be.
        Err(StoreError::HistoryLost { .. }) => Ok(Owner::ThisLedger),
        Err(StoreError::Archive { .. }) => Ok(Owner::Unknown),
        Err(error) => Err(error.into()),
    }
}

/// Returns the time of an event, or zero if there is no such event.
pub(super) fn time_of(journal: &JournalReader, sequence: Sequence) -> Result<Timestamp, StoreError> {
    if let Some(volume) = journal.volumes().iter().rfind(|volume| volume.last == sequence) {
        return Ok(volume.last_time);
    }
    Ok(journal.record_at(sequence)?.map_or(Timestamp(0), |record| record.stamp.time))
}
