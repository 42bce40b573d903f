//! Selects the lots in which an undone completion takes back its by-products: those that the order's completions made.

use std::collections::{BTreeMap, BTreeSet};

use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use counterfoil_core::Ledger;
use counterfoil_core::command::{Material, RecoveredPart};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{AccountId, AssetId, Code, Quantity, Sequence, WorkOrderId};
use counterfoil_store::index::HistoryKey;

/// The maximum number of lots of one by-product in a resolution.
const LOTS_MAX: usize = 512;

/// An order that yields lot-tracked by-products.
#[derive(Debug)]
pub(super) struct ByProducts {
    order: WorkOrderId,
    output: AccountId,
    assets: BTreeSet<AssetId>,
}

impl ByProducts {
    pub fn of(ledger: &Ledger, id: WorkOrderId) -> Option<Self> {
        let view = ledger.work_order(id)?;
        let is_tracked = |asset: &AssetId| ledger.item(*asset).is_some_and(|item| item.lot_tracked);
        let assets: BTreeSet<_> = view.yields.iter().map(|it| it.asset).filter(is_tracked).collect();
        (!assets.is_empty()).then_some(Self { order: id, output: view.order.output, assets })
    }

    /// Returns the lots that no undo has taken yet. Those that were made with `product_lot` come first, then the newest.
    pub fn lots(
        &self,
        product_lot: Option<Code>,
        reader: &HistoryReader,
        last: Sequence,
    ) -> Result<Vec<RecoveredPart>, ReadFault> {
        let mut events = EventReader::new(reader);
        let mut net = BTreeMap::<(AssetId, Code), i128>::new();
        let mut made = Vec::new();
        for event in Scan::backward(reader, HistoryKey::WorkOrder(self.order), Sequence(self.order.0)..=last) {
            if events.events_read() >= LIST_EVENTS_MAX {
                break;
            }
            let event = event?;
            let (record, body, _) = events.event(event)?;
            let moves = record.view().lot_moves(event).iter();
            let own = moves.clone().filter(|it| self.assets.contains(&it.asset));
            match body {
                EventBody::WorkOrderCompleted(it) => {
                    let is_other =
                        !moves.clone().any(|lot| (lot.asset, Some(lot.lot)) == (it.order.product, product_lot));
                    for lot in own.filter(|lot| lot.to == self.output) {
                        let key = (lot.asset, lot.counted_to.unwrap_or(lot.lot));
                        *net.entry(key).or_default() += i128::from(lot.quantity.0);
                        made.push((is_other, key));
                    }
                }
                EventBody::CompletionUndone(_) => {
                    for lot in own.filter(|lot| lot.from == self.output) {
                        *net.entry((lot.asset, lot.lot)).or_default() -= i128::from(lot.quantity.0);
                    }
                }
                _ => {}
            }
        }
        made.sort_by_key(|(is_other, _)| *is_other);
        let mut counts = BTreeMap::<AssetId, usize>::new();
        let part = |(_, (component, lot))| {
            let quantity = net.remove(&(component, lot)).and_then(|it| u64::try_from(it).ok()).filter(|it| *it > 0)?;
            let count = counts.entry(component).or_default();
            *count += 1;
            let material = Material { component, quantity: Quantity(quantity), lot: Some(lot) };
            (*count <= LOTS_MAX).then_some(RecoveredPart { material, expires: None, source_lots: Vec::new() })
        };
        Ok(made.into_iter().filter_map(part).collect())
    }
}
