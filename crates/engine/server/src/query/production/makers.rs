//! Finds the work orders that made a product without lots, without reading all of a plant's other work orders.

use std::collections::BTreeSet;
use std::iter;

use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use counterfoil_core::types::{AssetId, PlantId, Sequence, StockCause, ValueStage};
use counterfoil_store::index::HistoryKey;

/// The number of a plant's newest orders that are returned unfiltered. A search that ends among them then reads no older
/// history, which may be archived.
const NEWEST_ORDERS: usize = 32;
/// The maximum number of completions that are read. A product that has more is found by scanning the plant's orders.
const COMPLETIONS_MAX: usize = 1_024;

/// The ids of work orders, which are the sequences of the events that created them.
pub type OrderIds<'a> = Box<dyn Iterator<Item = Result<Sequence, ReadFault>> + 'a>;

/// Returns a plant's work orders through event `last`, newest first. May omit those that completed no `item`. Completions
/// are indexed by their change in stock value, so only the orders after `valued_since` can be omitted.
pub fn possible_makers(
    reading: &HistoryReader,
    (plant, item): (PlantId, AssetId),
    valued_since: Option<Sequence>,
    last: Sequence,
) -> OrderIds<'_> {
    let orders_through = move |end| Scan::backward(reading, HistoryKey::WorkOrdersOf(plant), Sequence(1)..=end);
    let Some(since) = valued_since else { return Box::new(orders_through(last)) };
    let older_than = move |end: Sequence| -> OrderIds<'_> {
        let before = Sequence(end.0 - 1);
        match completing_orders(reading, (plant, item), last) {
            Ok(Some(ids)) => {
                let valued = ids.into_iter().rev().filter(move |id| since < *id && *id < end);
                Box::new(valued.map(Ok).chain(orders_through(since.min(before))))
            }
            Ok(None) => Box::new(orders_through(before)),
            Err(fault) => Box::new(iter::once(Err(fault))),
        }
    };
    Box::new((1..=NEWEST_ORDERS).zip(orders_through(last)).flat_map(move |(count, id)| {
        let end = id.as_ref().ok().copied().filter(|_| count == NEWEST_ORDERS);
        iter::once(id).chain(end.into_iter().flat_map(older_than))
    }))
}

/// Returns the orders that added value to an item's stock, or `None` if there are too many completions.
fn completing_orders(
    reading: &HistoryReader,
    (plant, item): (PlantId, AssetId),
    last: Sequence,
) -> Result<Option<BTreeSet<Sequence>>, ReadFault> {
    let key = HistoryKey::Value(plant, item, ValueStage::Stock, StockCause::Made);
    let completions = Scan::backward(reading, key, Sequence(1)..=last).take(COMPLETIONS_MAX + 1);
    let completions = completions.collect::<Result<Vec<_>, _>>()?;
    if completions.len() > COMPLETIONS_MAX {
        return Ok(None);
    }
    let mut events = EventReader::new(reading);
    let mut ids = BTreeSet::new();
    for sequence in completions {
        let orders = events.record(sequence)?.events.iter().filter_map(|event| event.body.work_order());
        ids.extend(orders.filter(|order| order.plant == plant).map(|order| Sequence(order.id.0)));
    }
    Ok(Some(ids))
}
