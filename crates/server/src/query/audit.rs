//! Reads the audit trail from the journal.

use super::paging::PageQuery;
use super::trades::page_of;
use crate::history::{HistoryReader, ReadFault};
use counterfoil_core::Record;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::Sequence;
use counterfoil_proto::convert::event;
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// Returns a page of the audit trail up to event `last`. Each record keeps only the audited event and any rejection.
pub fn audit_trail(
    reading: &HistoryReader,
    page: &PageQuery,
    last: Sequence,
) -> Result<(Vec<pb::Record>, String), ReadFault> {
    let convert_event = |record: &Record, sequence: Sequence, _: &EventBody| {
        let mut record = event::record(record.view());
        let is_rejection = |event: &pb::Event| {
            matches!(event.body, Some(pb::event::Body::Rejected(_) | pb::event::Body::CommandDenied(_)))
        };
        record.events.retain(|event| event.sequence == sequence.0 || is_rejection(event));
        Some(record)
    };
    page_of(reading, HistoryKey::AuditTrail, page, last, convert_event)
}
