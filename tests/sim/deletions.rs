//! Checks what the nodes delete: never a last restorable backup, and never events that the archive has lost.
//!
//! The checks use the manifests' ranges and the true state of the objects, and none of the product's planning code.

use std::collections::BTreeSet;

use counterfoil_store::backup::Manifest;

use crate::archiving::Archiving;
use crate::host::Host;

/// Returns the end of the range without gaps that the `(after, last)` ranges cover after `start`.
fn reach(start: u64, ranges: impl Iterator<Item = (u64, u64)>) -> u64 {
    let sorted: BTreeSet<_> = ranges.collect();
    sorted.into_iter().fold(start, |end, (after, last)| if after <= end { end.max(last) } else { end })
}

fn journal_reach(backups: &[&Manifest], after: u64) -> u64 {
    reach(after, backups.iter().map(|backup| (backup.journal_after, backup.end.sequence)))
}

/// Returns whether the backups have the command ids up to the base of `backup`. Before feature level 4, none has to.
fn have_ids(backups: &[&Manifest], backup: &Manifest) -> bool {
    let Some(base) = backup.base.as_ref().filter(|_| backup.keys_after.is_some()) else { return true };
    let ranges = backups.iter().filter_map(|it| Some((it.keys_after?, it.base.as_ref()?.sequence)));
    reach(base.key_horizon, ranges) >= base.sequence
}

/// Returns the last event up to which these intact backups restore the state and the command ids, or 0.
fn newest_restorable(backups: &[&Manifest]) -> u64 {
    let images = backups.iter().filter_map(|backup| Some(backup.image.as_ref()?.at.next_index().0));
    let logs = backups.iter().map(|backup| (backup.log_after.next_index().0, backup.end.next_index().0));
    let log_end = reach(images.max().unwrap_or(0), logs);
    let bases = backups.iter().filter(|it| have_ids(backups, it)).filter_map(|it| Some(it.base.as_ref()?.sequence));
    let journal_end = journal_reach(backups, bases.max().unwrap_or(0));
    let ends = backups.iter().map(|backup| backup.end).filter(|end| end.next_index().0 <= log_end);
    ends.map(|end| end.sequence).filter(|last| *last <= journal_end).max().unwrap_or(0)
}

/// Checks a node's removal of an intact backup. `remaining` has the other backups on which the node may rely.
///
/// # Errors
/// Returns what the removal has cost.
pub fn check_backup_removal(
    node: u64,
    removed: &Manifest,
    remaining: &[&Manifest],
    archiving: Option<&Archiving>,
) -> Result<(), String> {
    let before = newest_restorable(&[remaining, &[removed]].concat()).min(removed.end.sequence);
    let after = newest_restorable(remaining);
    if after < before {
        return Err(format!("it restored event {before}, and the remaining backups restore only event {after}"));
    }
    let Some(archiving) = archiving else { return Ok(()) };
    for volume in archiving.volumes() {
        let first = volume.first.0.max(removed.journal_after + 1);
        let last = volume.last.0.min(removed.end.sequence);
        let is_archived = (volume.first_segment..volume.end_segment).all(|it| archiving.is_reliable(node, it));
        if !is_archived && journal_reach(remaining, first - 1) < last {
            return Err(format!(
                "neither the archive nor another backup has an intact copy of events {first} to {last}"
            ));
        }
    }
    Ok(())
}

/// Watches the journal segments on one host's disk. A node must not rely on the copies of its peers, because they make
/// the same decision at the same time.
#[derive(Debug, Clone, Default)]
pub struct SegmentMonitor {
    held: BTreeSet<u64>,
}

impl SegmentMonitor {
    /// Checks the segments that the node has given up since the last call.
    ///
    /// # Errors
    /// Returns an error if it has deleted a segment of which the archive has no intact copy.
    pub fn poll(&mut self, host: &Host, archiving: &Archiving) -> Result<(), String> {
        let base = host.disk.first_segment();
        let journal = host.disk.segments("journal");
        let mut held = host.disk.segments("retired");
        // A restart may truncate the segments from the base on, and rebuilds them from the log.
        for &segment in self.held.range(..base) {
            if held.contains(&segment) || archiving.is_reliable(host.id, segment) {
                continue;
            }
            if !journal.contains(&segment) {
                return Err(format!("node {} deleted segment {segment}, which is damaged in the archive", host.id));
            }
            held.insert(segment);
        }
        held.extend(journal.range(base..));
        self.held = held;
        Ok(())
    }
}
