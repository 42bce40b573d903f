//! Reads the journal records that a request's reversals need, so that the proposal can carry them.
//!
//! Applying a command never reads the archive. The ledger knows from its index which records a reversal needs, and
//! rejects the reversal if one of them is archived and not attached.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;

use crate::errors::ApiError;
use crate::history::{EventReader, History, HistoryReader, ReadFault};
use counterfoil_core::Record;
use counterfoil_core::attachments::RecordSource;
use counterfoil_core::command::CommandKey;
use counterfoil_core::history::{Original, Topic};
use counterfoil_core::types::Sequence;

/// The maximum size of the records of one command or linked chain, which must fit in one proposal.
const UNIT_BYTES_MAX: usize = 2 << 20;

/// The size at which a read ends. The rest of the batch is read after the commands before it have been applied.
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

/// The records of a batch's first reversals.
#[derive(Debug)]
pub(super) struct Section {
    pub attachments: Vec<Attachment>,
    /// The reversals of the later units.
    pub unread: Vec<Reversal>,
}

/// Reads the records that a batch's reversals need, for at least one unit.
pub(super) async fn attachments(history: &History, reversals: Vec<Reversal>) -> Result<Section, ApiError> {
    let archived = history.archived_through();
    let read = history.read(move |reading| read_records(reading, &reversals, archived));
    tokio::time::timeout(READ_TIMEOUT, read).await.map_err(|_| ApiError::ArchiveUnavailable)?
}

fn read_records(reading: &HistoryReader, reversals: &[Reversal], archived: Sequence) -> Result<Section, ReadFault> {
    let mut collector = Collector {
        events: EventReader::new(reading),
        archived,
        encoded: BTreeMap::new(),
        attachments: Vec::new(),
        unit: 0,
        unit_bytes: 0,
        batch_bytes: 0,
    };
    let mut units = reversals.chunk_by(|one, next| one.unit == next.unit);
    while collector.batch_bytes < BATCH_BYTES_MAX
        && let Some(of_unit) = units.next()
    {
        collector.unit = of_unit[0].unit;
        collector.unit_bytes = 0;
        for reversal in of_unit {
            reading.check()?;
            reversal.original.attach(&mut collector)?;
        }
    }
    Ok(Section { attachments: collector.attachments, unread: units.flatten().copied().collect() })
}

/// Collects the attachments of a batch.
struct Collector<'a> {
    events: EventReader<'a>,
    archived: Sequence,
    /// The records that the batch already has, by the event for which they were read.
    encoded: BTreeMap<Sequence, Bytes>,
    attachments: Vec<Attachment>,
    /// The index of the current unit.
    unit: usize,
    unit_bytes: usize,
    batch_bytes: usize,
}

impl RecordSource for Collector<'_> {
    type Error = ReadFault;

    fn entered(&self, key: &CommandKey) -> Result<Option<Sequence>, ReadFault> {
        Ok(self.events.reading().index().find(key)?.map(|used| used.sequence))
    }

    fn last_event(&self, topic: Topic, after: Sequence, until: Sequence) -> Result<Option<Sequence>, ReadFault> {
        Ok(self.events.reading().index().last_event(topic, after, until)?)
    }

    fn attach(&mut self, event: Sequence) -> Result<Option<&Record>, ReadFault> {
        self.events.reading().check()?;
        let known = self.encoded.get(&event).cloned();
        if known.is_none() && self.unit_bytes > UNIT_BYTES_MAX {
            return Ok(None);
        }
        let record = self.events.record(event)?;
        let bytes = known.unwrap_or_else(|| record.view().to_bytes().into());
        if event > self.archived && bytes.len() > RECENT_BYTES_MAX {
            return Ok(Some(record));
        }
        if self.encoded.insert(event, bytes.clone()).is_none() {
            self.batch_bytes += bytes.len();
        }
        self.unit_bytes += bytes.len();
        if self.unit_bytes > UNIT_BYTES_MAX {
            return Ok(None);
        }
        self.attachments.push(Attachment { unit: self.unit, sequence: record.sequence, bytes });
        Ok(Some(record))
    }
}
