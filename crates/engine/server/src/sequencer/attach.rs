//! Reads the journal records that a request's reversals need, so that the proposal can carry them.
//!
//! Applying a command never reads the archive. The ledger knows from its index which records a reversal needs, and
//! rejects the reversal if one of them is archived and not attached.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;

use crate::errors::ApiError;
use crate::history::{EventReader, History, HistoryReader, ReadFault};
use counterfoil_core::history::Original;
use counterfoil_core::types::Sequence;

/// The maximum size of the records of one command or linked chain, which must fit in one proposal.
const UNIT_BYTES_MAX: usize = 2 << 20;

/// The maximum size of the records of one batch.
const BATCH_BYTES_MAX: usize = 16 << 20;

/// A record that is not archived yet is attached only if it has at most this many bytes. It is attached because it
/// could be archived before the proposal is applied.
const RECENT_BYTES_MAX: usize = 512;

/// The timeout for reading the records of one batch. The batch holds its permits for the sequencer's queue during the
/// read.
const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// A reversal in a batch.
#[derive(Debug, Clone, Copy)]
pub(super) struct Reversal {
    /// The index in the batch of the unit (command or linked chain) that contains the reversal.
    pub unit: usize,
    pub original: Original,
}

/// An encoded record that a unit of a batch needs.
#[derive(Debug, Clone)]
pub(super) struct Attachment {
    /// The index of the unit.
    pub unit: usize,
    /// The record's first event.
    pub sequence: Sequence,
    pub bytes: Bytes,
}

/// Reads the records that a batch's reversals need, as far as the size limits allow.
pub(super) async fn attachments(history: &History, reversals: Vec<Reversal>) -> Result<Vec<Attachment>, ApiError> {
    let archived = history.archived_through();
    let read = history.read(move |reading| read_records(reading, &reversals, archived));
    tokio::time::timeout(READ_TIMEOUT, read).await.map_err(|_| ApiError::ArchiveUnavailable)?
}

fn read_records(
    reading: &HistoryReader,
    reversals: &[Reversal],
    archived: Sequence,
) -> Result<Vec<Attachment>, ReadFault> {
    let (mut events, mut encoded) = (EventReader::new(reading), BTreeMap::<Sequence, (Sequence, Bytes)>::new());
    let (mut attachments, mut batch_bytes) = (Vec::new(), 0);
    for of_unit in reversals.chunk_by(|one, next| one.unit == next.unit) {
        let mut unit_bytes = 0;
        for &Reversal { unit, original } in of_unit {
            reading.check()?;
            for event in reading.index().events_to_reverse(original)? {
                if !encoded.contains_key(&event) && batch_bytes < BATCH_BYTES_MAX {
                    let record = events.record(event)?;
                    let bytes = Bytes::from(record.view().to_bytes());
                    if event <= archived || bytes.len() <= RECENT_BYTES_MAX {
                        batch_bytes += bytes.len();
                        encoded.insert(event, (record.sequence, bytes));
                    }
                }
                if let Some((sequence, bytes)) = encoded.get(&event)
                    && unit_bytes + bytes.len() <= UNIT_BYTES_MAX
                {
                    unit_bytes += bytes.len();
                    attachments.push(Attachment { unit, sequence: *sequence, bytes: bytes.clone() });
                }
            }
        }
    }
    Ok(attachments)
}
