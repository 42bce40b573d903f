//! Checks that value is conserved, and that the valued quantities follow the balances.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::event::{EventBody, Record, Valuation, ValueChange};
use counterfoil_core::types::{AssetId, PlantId, StockCause, ValueStage, WorkOrderId, WorkOrderState};

use super::Fold;

/// The first feature level with a valuation.
const VALUED_SINCE: u32 = 3;

/// The sums of the reported changes in value.
#[derive(Debug, Clone, Default)]
pub struct Values {
    /// The running totals.
    pub totals: BTreeMap<(PlantId, AssetId, ValueStage, StockCause), Valuation>,
    /// The stock of each plant and item.
    pub stock: BTreeMap<(PlantId, AssetId), Valuation>,
    /// The work in progress of each order that has any.
    pub in_progress: BTreeMap<WorkOrderId, i128>,
}

impl Values {
    fn add(&mut self, it: &ValueChange) {
        let total = self.totals.entry((it.plant, it.item, it.stage, it.cause)).or_default();
        *total += it.change;
        assert_eq!(*total, it.total, "wrong running total in {it:?}");
        assert_ne!(it.change, Valuation::default(), "an empty change must not be reported");
        if it.stage == ValueStage::Stock {
            *self.stock.entry((it.plant, it.item)).or_default() += it.change;
        } else {
            assert_eq!(it.change.quantity, 0, "{it:?}");
            *self.in_progress.entry(it.work_order.expect("work in progress has an order")).or_default() +=
                it.change.value;
        }
    }
}

impl Fold {
    /// Adds and checks the changes in value, after all events of the record have been applied.
    pub(super) fn check_values(&mut self, record: &Record) {
        let mut moved: BTreeMap<(AssetId, StockCause), i128> = BTreeMap::new();
        let mut items: BTreeSet<AssetId> = self.touched.iter().map(|(_, asset)| *asset).collect();
        for body in record.view().bodies() {
            match body {
                EventBody::StockValued(valued) => {
                    assert!(self.level >= VALUED_SINCE, "{record:?}");
                    for it in &valued.changes {
                        assert_eq!(it.plant, valued.changes[0].plant, "an event must concern one plant");
                        self.values.add(it);
                        items.insert(it.item);
                        let currency = self.production.items[&it.item].currency;
                        *moved.entry((currency, it.cause)).or_default() += it.change.value;
                    }
                }
                EventBody::PlantDefined(_) | EventBody::ItemDefined(_) | EventBody::FeatureLevelRaised(_) => {
                    items.extend(self.production.items.keys());
                }
                _ => {}
            }
        }
        for ((_, cause), sum) in moved {
            use StockCause::{Consumed, Disassembled, Made, Moved};
            let only_moves = matches!(cause, Consumed | Made | Moved | Disassembled);
            assert!(sum == 0 || !only_moves, "{cause:?} changed the total value by {sum}: {record:?}");
        }
        self.values.in_progress.retain(|_, value| *value != 0);
        for (id, value) in &self.values.in_progress {
            let state = self.production.orders.get(id).map(|open| open.order.state);
            assert!(
                *value > 0 && state == Some(WorkOrderState::InProgress),
                "{id} has {value} in progress: {record:?}"
            );
        }
        let is_valued = |item: &AssetId| self.level >= VALUED_SINCE && self.production.items.contains_key(item);
        items.into_iter().filter(is_valued).for_each(|item| self.check_stock_value(item, record));
    }

    fn check_stock_value(&self, item: AssetId, record: &Record) {
        for (id, plant) in &self.production.plants {
            let balances = plant.locations.iter().filter_map(|location| self.balances.get(&(*location, item)));
            let quantity: i128 = balances.map(|balance| i128::from(balance.posted)).sum();
            let stock = self.values.stock.get(&(*id, item)).copied().unwrap_or_default();
            assert_eq!(stock.quantity, quantity, "the valued quantity of item {item} in plant {id}: {record:?}");
            assert!(stock.value == 0 || stock.value.signum() == quantity.signum(), "{stock:?} after {record:?}");
        }
    }
}
