//! The interface between the exporter and a destination.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api;
use serde::{Deserialize, Serialize};

use crate::error::{ExportError, SinkError};
use crate::rows::Rows;
use crate::schema::Table;
use crate::timeline::Timeline;

/// A destination for rows, which also stores the cursor.
///
/// The exporter calls [`open`](Self::open), and then [`write`](Self::write) with consecutive batches that start after the
/// cursor. After a [retryable](SinkError::Retryable) error it backs off, calls `open` again and continues from the cursor
/// that `open` returns, so a sink needs no retry logic. Any call may be cancelled when the exporter stops
/// or the ledger is restored.
pub trait Sink: Send {
    /// Whether the sink receives [`Batch::records`] instead of rows.
    const TAKES_RECORDS: bool = false;

    /// Restates an error that stops the export, if its remedy does not apply to this sink.
    #[must_use]
    fn explain(error: ExportError) -> ExportError {
        error
    }

    /// Discards uncommitted rows, excludes other exporters from the destination, and returns the stored cursor, or
    /// `None` if the destination is new.
    fn open(&mut self) -> impl Future<Output = Result<Option<Cursor>, SinkError>> + Send;

    /// Receives the checked cursor from which the export continues, after any rewind and before any `write`.
    ///
    /// # Errors
    /// Returns an error if the sink fails to store the cursor.
    fn start(&mut self, _cursor: &Cursor) -> Result<(), SinkError> {
        Ok(())
    }

    /// Accepts the next batch, which may have no rows. The sink may commit it now or later.
    fn write(&mut self, batch: Batch) -> impl Future<Output = Result<(), SinkError>> + Send;

    /// Returns the account names in the rows after the event `after`, except for accounts created after `fork`.
    fn names_after(
        &mut self,
        _after: u64,
        _fork: u64,
    ) -> impl Future<Output = Result<BTreeMap<u64, String>, SinkError>> + Send {
        async { Ok(BTreeMap::new()) }
    }

    /// Moves the cursor back and removes the rows after it. The exporter calls it before any `write`. After a crash,
    /// `open` must find the rewind either not started or complete.
    fn rewind(&mut self, rewind: &Rewind) -> impl Future<Output = Result<(), SinkError>> + Send;

    /// Returns the sequence through which the destination's cursor is durable.
    fn committed(&self) -> u64;

    /// Returns the sequence of the first event that the sink wants. The exporter skips earlier events.
    fn first_sequence(&self) -> u64 {
        1
    }

    /// Returns whether the row of a voided or expired transfer must name its credit account, which costs a query.
    fn requires_payees(&self) -> bool {
        false
    }

    /// Commits the rows that have waited long enough, or checks the connection. The exporter calls it about once a
    /// second while the ledger is idle.
    fn tick(&mut self) -> impl Future<Output = Result<(), SinkError>> + Send {
        async { Ok(()) }
    }

    /// Commits every batch that was written, before the exporter stops.
    fn close(&mut self) -> impl Future<Output = Result<(), SinkError>> + Send {
        async { Ok(()) }
    }
}

/// The rows of consecutive, complete records.
#[derive(Debug, Clone)]
pub struct Batch {
    /// The rows of each table, in the order of [`Table::ALL`].
    pub tables: [Rows; Table::ALL.len()],
    /// The records themselves, for a sink that [takes them](Sink::TAKES_RECORDS).
    pub records: Vec<api::Record>,
    /// The cursor to store with or after these rows.
    pub cursor: Cursor,
}

impl Batch {
    /// Creates a batch without rows.
    #[must_use]
    pub fn new(cursor: Cursor) -> Self {
        Self { tables: Table::ALL.map(Rows::new), records: Vec::new(), cursor }
    }

    /// Returns the approximate memory that the rows use, in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.tables.iter().map(Rows::bytes).sum()
    }
}

/// The removal of the events that a restore has discarded.
#[derive(Debug, Clone)]
pub struct Rewind {
    /// The new cursor, at the fork point.
    pub cursor: Cursor,
    /// The accounts that a discarded event named. Earlier rows can have those names too, which must become null.
    pub unnamed_accounts: BTreeSet<u64>,
}

/// The position of an export, and what is needed to check that it may continue. Sinks store it as JSON.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cursor {
    /// The [schema version](crate::schema::SCHEMA_VERSION) of the rows.
    pub schema_version: u32,
    /// The ledger's id, in hexadecimal.
    pub ledger_id: String,
    /// Every event through this sequence has been exported. A sink that commits only part of a batch may store the
    /// batch's cursor with this field lowered to the sequence of any event in the batch.
    pub sequence: u64,
    /// The last record that the exporter had read. If the ledger has a different record at that sequence, it has
    /// diverged from the export.
    pub record: Option<RecordMark>,
    /// What the exporter's principal may read, in a canonical form; empty if it may read everything.
    pub scope: String,
    /// The ledger's timelines, oldest first. Empty if the exporter or the cluster was older than version 0.3.0.
    #[serde(default)]
    pub timelines: Vec<Timeline>,
    /// The last event that a sink without transactions may have sent. It is after `sequence` during a delivery, and
    /// before `sequence` if a filter excluded the events in between.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempted: Option<u64>,
    /// The last event of a restored ledger that version 0.2.0 may have sent, with no timeline in its webhook id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bare_ids_through: Option<u64>,
    /// Set while rows may have account names from events that are not exported yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub early_names: Option<EarlyNames>,
}

/// The rows whose account names were queried from a later state of the ledger, which a restore can discard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlyNames {
    /// The last event before these rows.
    pub after: u64,
    /// The ledger's last event at the time of the newest query.
    pub as_of: u64,
}

impl Cursor {
    /// Records that the rows after the event `after` have the account names that existed at the event `as_of`.
    pub(crate) fn track_names(&mut self, after: u64, as_of: u64) {
        let earlier = self.early_names.unwrap_or(EarlyNames { after, as_of });
        let names = EarlyNames { after: earlier.after.min(after), as_of: earlier.as_of.max(as_of) };
        self.early_names = (names.as_of > self.sequence).then_some(names);
    }

    /// Returns the last event that the destination may have.
    #[must_use]
    pub fn last_sent(&self) -> u64 {
        self.attempted.unwrap_or(self.sequence)
    }

    /// Returns whether this cursor is an earlier state of the export that has reached `later`.
    pub(crate) fn precedes(&self, later: &Self) -> bool {
        later.timelines.starts_with(&self.timelines)
            && (self.timelines.len(), self.sequence) < (later.timelines.len(), later.sequence)
    }

    /// Returns the timeline of an event, or `None` for the original timeline.
    pub(crate) fn fork_of(&self, sequence: u64) -> Option<&Timeline> {
        self.timelines.iter().skip(1).rfind(|timeline| timeline.fork_sequence < sequence)
    }

    /// Returns the id of an event's timeline.
    pub(crate) fn timeline_id_of(&self, sequence: u64) -> &str {
        self.fork_of(sequence).or(self.timelines.first()).map_or(&self.ledger_id, |timeline| &timeline.timeline_id)
    }

    /// Returns the ledger id of the cluster that created an event.
    pub(crate) fn ledger_id_of(&self, sequence: u64) -> &str {
        self.fork_of(sequence).or(self.timelines.first()).map_or(&self.ledger_id, |timeline| &timeline.ledger_id)
    }

    /// Returns the export's history, as `GetAncestry` expects it.
    pub(crate) fn history(&self) -> Vec<Timeline> {
        if self.timelines.is_empty() {
            return vec![Timeline { ledger_id: self.ledger_id.clone(), ..Timeline::default() }];
        }
        self.timelines.clone()
    }
}

/// Identifies a record. If a ledger's history diverges, for example after a restore, the new records never have both
/// the same sequence and the same time as the old ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordMark {
    /// The sequence of the record's last event.
    pub sequence: u64,
    /// The record's time, in nanoseconds since the Unix epoch.
    pub time: u64,
    /// A hash of the record's log index and command id, which identifies it after a restore has set its time back.
    /// Version 0.2.0 did not store it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<u64>,
}

impl RecordMark {
    /// Returns the mark of a record, unless it has no events.
    #[must_use]
    pub fn of(record: &api::Record) -> Option<Self> {
        /// The multiplier of the FNV-1a hash.
        const FNV_PRIME: u64 = 0x0100_0000_01b3;
        let index = record.position.map_or(0, |position| position.index);
        let command =
            record.command_id.iter().fold(index, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(FNV_PRIME));
        Some(Self { sequence: record.events.last()?.sequence, time: record.time, command: Some(command) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cursor(ids: &[&str], sequence: u64) -> Cursor {
        let timelines = ids.iter().map(|id| Timeline { timeline_id: (*id).into(), ..Timeline::default() }).collect();
        Cursor { sequence, timelines, ..Cursor::default() }
    }

    #[test]
    fn only_an_earlier_state_of_the_same_history_precedes_a_cursor() {
        let own = cursor(&["a", "b"], 5);
        for earlier in [cursor(&[], 0), cursor(&["a"], 9), cursor(&["a", "b"], 4)] {
            assert!(earlier.precedes(&own), "{earlier:?}");
        }
        for other in [cursor(&["a", "b"], 5), cursor(&["a", "c"], 4), cursor(&["a", "b", "c"], 4)] {
            assert!(!other.precedes(&own), "{other:?}");
        }
    }

    #[test]
    fn names_are_early_until_the_export_reaches_the_state_that_was_queried() {
        let mut cursor = Cursor::default();
        // The third batch follows a restart, and has made no query.
        for (sequence, as_of, expected) in [(2, 2, None), (4, 7, Some((2, 7))), (6, 0, Some((2, 7))), (8, 7, None)] {
            cursor.sequence = sequence;
            cursor.track_names(sequence - 2, as_of);
            assert_eq!(cursor.early_names.map(|names| (names.after, names.as_of)), expected);
        }
    }
}
