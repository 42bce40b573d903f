//! The actual cost of a work order, open or ended, summed from its value events.

use std::collections::BTreeMap;

use super::{stock_value, too_large};
use crate::convert::production_state;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use counterfoil_core::event::{EventBody, Valuation};
use counterfoil_core::production::records::Item;
use counterfoil_core::types::{Sequence, StockCause, ValueStage, WorkOrderId};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// The actual cost of a work order.
#[derive(Debug, Default)]
pub struct ActualCost {
    /// The cost, or `None` if the order has no value events or the cost is unknown.
    pub value: Option<pb::WorkOrderValue>,
    /// Whether the order's records have too many events to read.
    pub is_unknown: bool,
}

/// Returns the actual cost of a work order for `product` as of event `last`. Gives up after `events_max` events.
pub fn actual_cost(
    reading: &HistoryReader,
    id: WorkOrderId,
    product: &Item,
    last: Sequence,
    events_max: usize,
) -> Result<ActualCost, ReadFault> {
    let mut events = EventReader::new(reading);
    let (mut changes, mut components) = (BTreeMap::<_, Valuation>::new(), BTreeMap::<_, i128>::new());
    for sequence in Scan::backward(reading, HistoryKey::ValueOf(id), Sequence(id.0)..=last) {
        if events.events_read() > events_max {
            return Ok(ActualCost { value: None, is_unknown: true });
        }
        let (_, EventBody::StockValued(valued), _) = events.event(sequence?)? else { continue };
        for it in valued.changes.iter().filter(|it| it.work_order == Some(id)) {
            match (it.stage, it.cause) {
                (ValueStage::InProgress, cause) => *changes.entry(cause).or_default() += it.change,
                (ValueStage::Stock, StockCause::Consumed) => {
                    *components.entry(it.item).or_default() -= it.change.value;
                }
                (ValueStage::Stock, _) => {}
            }
        }
    }
    if changes.is_empty() && components.is_empty() {
        return Ok(ActualCost::default());
    }
    let value = stock_value(Valuation::default(), changes);
    let value = production_state::work_order_value(product, &value, components).map_err(too_large)?;
    Ok(ActualCost { value: Some(value), is_unknown: false })
}
