//! Audits item details, stock policies, and changes to the materials of work orders.

use std::collections::BTreeMap;

use counterfoil_core::command::{Capacity, MaterialChange, PolicyKey, StockPolicy, WorkCentreKey};
use counterfoil_core::event::{EventBody, MaterialMoved, MaterialsChanged};
use counterfoil_core::production::records::ItemDetails;
use counterfoil_core::types::{AccountId, AssetId, PlantId, Price, Sequence};

use super::Fold;
use super::production::Changes;

/// The master data set by the events.
#[derive(Debug, Clone, Default)]
pub struct MasterData {
    pub details: BTreeMap<AssetId, ItemDetails>,
    /// Standard costs in millionths, for items whose cost was set at that precision since their last definition.
    pub fine_costs: BTreeMap<AssetId, u64>,
    pub policies: BTreeMap<PolicyKey, StockPolicy>,
    pub capacities: BTreeMap<WorkCentreKey, Capacity>,
}

impl Fold {
    pub(super) fn master_data_event(&mut self, sequence: Sequence, body: &EventBody) {
        let data = &mut self.master_data;
        match body.clone() {
            EventBody::ItemDescribed(details_set) => {
                let item = self.production.items.get_mut(&details_set.asset).expect("an item");
                if let Some(cost) = details_set.fine_cost {
                    item.standard_cost = Price((cost + 500_000) / 1_000_000);
                    data.fine_costs.insert(details_set.asset, cost);
                }
                let changes_plans = details_set.substitutes.is_some() || details_set.suppliers.is_some();
                let before = data.details.remove(&details_set.asset).unwrap_or_default();
                let mut details = ItemDetails {
                    name: details_set.name.unwrap_or(before.name),
                    description: details_set.description.unwrap_or(before.description),
                    units: details_set.units.unwrap_or(before.units),
                    substitutes: details_set.substitutes.unwrap_or(before.substitutes),
                    suppliers: details_set.suppliers.unwrap_or(before.suppliers),
                    ..before
                };
                details.exact_prices.retain(|exact| {
                    let mut own = details.suppliers.iter().filter(|it| it.account == exact.supplier);
                    own.any(|it| it.prices.iter().all(|plain| plain.from != exact.from))
                });
                data.details.insert(details_set.asset, details);
                if changes_plans {
                    self.rules_changed(sequence);
                }
            }
            // The events that follow report the other fields.
            EventBody::ItemUpdated(update) => {
                let details = data.details.entry(update.describe.asset).or_default();
                details.part_number = update.part_number.unwrap_or_else(|| details.part_number.clone());
                details.exact_prices = update.exact_prices.unwrap_or_else(|| details.exact_prices.clone());
            }
            EventBody::StockPolicySet(set) => {
                data.policies.remove(&set.key);
                data.policies.extend(set.policy.map(|policy| (set.key, policy)));
                self.rules_changed(sequence);
            }
            EventBody::WorkCentreSet(set) => {
                data.capacities.remove(&set.key);
                data.capacities.extend(set.capacity.map(|capacity| (set.key, capacity)));
            }
            other => unreachable!("{other:?} is not a master data event"),
        }
    }

    /// Returns the standard cost of the moved material.
    pub(super) fn cost(&self, moved: &MaterialMoved) -> i128 {
        let whole = i128::from(self.production.items[&moved.component].standard_cost.0) * 1_000_000;
        let millionths = self.master_data.fine_costs.get(&moved.component).map_or(whole, |cost| (*cost).into());
        i128::from(moved.quantity.0) * millionths * 1_000_000 / 10_i128.pow(self.assets[&moved.component].scale.into())
    }

    /// Returns whether a movement from a plant to an account is a transfer required by a stock policy.
    pub(super) fn is_transfer(&self, from: PlantId, to: AccountId, item: AssetId) -> bool {
        let has = |plant, location| self.production.plants[&plant].locations.contains(&location);
        self.master_data.policies.iter().any(|(key, policy)| {
            (key.item, key.location) == (item, None)
                && has(key.plant, to)
                && policy.from.is_some_and(|it| has(from, it))
        })
    }

    /// Checks that only the requirements of the named components change, and that any excess reservation is released.
    pub(super) fn materials_changed(&mut self, changed: &MaterialsChanged) -> Changes {
        let MaterialsChanged { order, component, change, lines } = changed;
        let (by_bill, _) = self.production.explode(&self.production.boms[&(order.product, order.version)], order);
        let open = self.production.orders.get_mut(&order.id).expect("open");
        let required = |item| open.lines.iter().find(|line| line.component == item).map_or(0, |line| line.required.0);
        let named = match *change {
            MaterialChange::Require(quantity) => BTreeMap::from([(*component, quantity.0)]),
            MaterialChange::Substitute(it) => {
                let substitutes = &self.master_data.details[component].substitutes;
                let ratio = substitutes.iter().find(|other| other.item == it.by).expect("a substitute");
                let more = (u128::from(it.quantity.0) * u128::from(ratio.quantity.0)).div_ceil(ratio.per.0.into());
                BTreeMap::from([
                    (*component, required(*component) - it.quantity.0),
                    (it.by, required(it.by) + more as u64),
                ])
            }
        };
        assert!(named.keys().all(|item| lines.iter().any(|line| line.component == *item)));
        let mut changes = Vec::new();
        for (index, line) in lines.iter().enumerate() {
            assert_eq!(line.required.0, named.get(&line.component).copied().unwrap_or(required(line.component)));
            let old = open.lines.get(index).inspect(|old| assert_eq!(old.component, line.component));
            let (issued, cost, reserved) = old.map_or((0, 0, 0), |old| (old.issued.0, old.cost, old.reserved.0));
            assert_eq!((line.issued.0, line.cost, line.reserved.0), (issued, cost, reserved.min(line.outstanding())));
            changes.push((order.location, line.component, 0, line.reserved.0 as i64 - reserved as i64));
        }
        for (item, required) in named {
            let planned: u64 = by_bill.iter().filter(|(other, _)| *other == item).map(|(_, quantity)| quantity).sum();
            open.deviations.insert(item, required as i64 - planned as i64);
        }
        open.order.parts += (lines.len() - open.lines.len()) as u32;
        open.lines.clone_from(lines);
        assert_eq!(open.order, *order);
        changes
    }
}
