//! Computes the last event that a plan restores, and its time, without performing the restore.
//!
//! Manifests record the last event and its time only for the end of each backup. For any other point, this module reads
//! the journal part that contains the point.

use super::BackupError;
use super::part::{BackupRecord, Entries, Records};
use super::plan::{Plan, Until};
use super::replay::cut;
use super::vault::Vault;
use counterfoil_core::types::{Sequence, Timestamp};

/// A point of a ledger's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Point {
    /// The last event; 0 before the first.
    pub sequence: Sequence,
    /// The time of that event.
    pub time: Timestamp,
}

impl From<&BackupRecord> for Point {
    fn from(stored: &BackupRecord) -> Self {
        Self { sequence: stored.record.view().last_sequence(), time: stored.record.stamp.time }
    }
}

/// Returns the point at which a restore with this plan ends.
///
/// # Errors
/// Returns an error if a required part is corrupt or the target cannot be read.
pub fn of_plan(vault: &dyn Vault, plan: &Plan<'_>) -> Result<Point, BackupError> {
    let start = Point { sequence: plan.records_after.sequence(), time: plan.records_after.time() };
    let end = Point { sequence: plan.end.sequence(), time: plan.end.time() };
    let found = match plan.until {
        Until::Entry(_) => Some(end),
        Until::Sequence(sequence) if sequence == end.sequence => Some(end),
        Until::Sequence(sequence) if sequence <= start.sequence => None,
        Until::Sequence(sequence) => after_event(vault, plan, sequence)?,
        Until::Time(time) => at_time(vault, plan, time)?,
    };
    Ok(found.unwrap_or(start))
}

/// Returns the end of the atomic unit that contains the event `wanted`. A unit is a command, a whole linked chain of
/// commands, or all expirations of one log entry.
fn after_event(vault: &dyn Vault, plan: &Plan<'_>, wanted: Sequence) -> Result<Option<Point>, BackupError> {
    let mut records = Records::around(vault, &plan.records, wanted);
    let mut group: Vec<BackupRecord> = Vec::new();
    while let Some(stored) = records.next()? {
        let index = stored.record.stamp.index;
        if group.last().is_some_and(|last| last.record.stamp.index != index) {
            if group.last().is_some_and(|last| Point::from(last).sequence >= wanted) {
                break;
            }
            group.clear();
        }
        group.push(stored);
    }
    let Some(first) = group.first() else { return Ok(None) };
    let mut entries = Entries::new(vault, &plan.log, first.record.stamp.index);
    let proposal = entries.next()?.and_then(|entry| entry.proposal).unwrap_or_default();
    let (_, kept) = cut(&proposal, &group, wanted, entries.object())?;
    Ok(kept.last().map(Point::from))
}

/// Returns the last event at or before `time`.
fn at_time(vault: &dyn Vault, plan: &Plan<'_>, time: Timestamp) -> Result<Option<Point>, BackupError> {
    let first = plan.records_after.sequence().plus(1);
    // Binary search for the last part that starts at or before `time`.
    let mut begins = Records::part_starts(&plan.records, first);
    while begins.len() > 1 {
        let middle = begins.len() / 2;
        let record = Records::around(vault, &plan.records, begins[middle]).next()?;
        match record.is_some_and(|stored| stored.record.stamp.time <= time) {
            true => drop(begins.drain(..middle)),
            false => begins.truncate(middle),
        }
    }
    let Some(begin) = begins.first() else { return Ok(None) };
    let mut records = Records::around(vault, &plan.records, *begin);
    let mut last = None;
    while let Some(stored) = records.next()?
        && stored.record.stamp.time <= time
    {
        if stored.record.sequence >= first {
            last = Some(Point::from(&stored));
        }
    }
    Ok(last)
}
