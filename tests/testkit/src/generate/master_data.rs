//! Generates master data for items, locations and work centres, and commands that depend on it.

use counterfoil_core::command::{
    Body, Capacity, ChangeMaterials, DayCapacity, DescribeItem, Disassemble, Material, MaterialChange, PolicyKey,
    PriceBreak, SetStockPolicy, SetWorkCentre, StockPolicy, Substitute, Substitution, Supplier, WorkCentreKey,
};
use counterfoil_core::types::{Code, Day, LongText, PlantId, Price, Quantity, Text};

use super::Generator;
use super::production::{AT_WORK, DUST, PLANT};
use crate::fold::Fold;
use crate::swarm::{AAPL, BANK, BTC, RESTRICTED};
use counterfoil_rng::Rng;

/// Returns the setup commands that give each material a substitute.
pub fn substitutes() -> [Body; 2] {
    [(AAPL, BTC), (BTC, DUST)].map(|(asset, item)| {
        let substitutes = Some(vec![Substitute { item, quantity: Quantity(3), per: Quantity(2) }]);
        Body::from(DescribeItem { asset, substitutes, ..DescribeItem::default() })
    })
}

impl Generator {
    pub(super) fn master_data(&self, rng: &mut Rng, fold: &Fold) -> Body {
        match rng.below(10) {
            0 | 1 => self.describe(rng),
            2 | 3 => self.policy(rng, fold),
            4 => {
                let key = WorkCentreKey {
                    plant: PlantId(rng.between(1, 2) as u32),
                    name: Code::new("BENCH").expect("a code"),
                };
                let days = (0..rng.below(30) as i32).map(|day| DayCapacity { day: Day(day), seconds: 60 }).collect();
                let capacity = rng.chance(80).then_some(Capacity { seconds_per_day: 3_600, days });
                Body::SetWorkCentre(Box::new(SetWorkCentre { key, capacity }))
            }
            5 | 6 => self.disassemble(rng, fold),
            _ => self.change_materials(rng, fold),
        }
    }

    fn describe(&self, rng: &mut Rng) -> Body {
        let small = |rng: &mut Rng| Quantity(rng.between(1, 3));
        let substitute =
            |rng: &mut Rng| Substitute { item: self.stocked_asset(rng), quantity: small(rng), per: small(rng) };
        let supplier = |rng: &mut Rng| Supplier {
            account: if rng.chance(70) { BANK } else { self.account(rng) },
            code: Text::cut("X-1"),
            lead_days: rng.chance(50).then_some(2),
            minimum: Quantity(rng.below(9)),
            multiple: Quantity(rng.below(4)),
            prices: (1..=rng.below(3))
                .map(|step| PriceBreak { from: Quantity(4 * step), price: Price(9 - step) })
                .collect(),
        };
        Body::from(DescribeItem {
            asset: self.stocked_asset(rng),
            name: rng.chance(50).then(|| LongText::cut(&"Wälzlager ".repeat(rng.below(30) as usize))),
            substitutes: rng.chance(30).then(|| (0..rng.below(3)).map(|_| substitute(rng)).collect()),
            suppliers: rng.chance(60).then(|| (0..rng.below(3)).map(|_| supplier(rng)).collect()),
            fine_cost: rng.chance(40).then(|| rng.below(9_000_000)),
            ..DescribeItem::default()
        })
    }

    fn policy(&self, rng: &mut Rng, fold: &Fold) -> Body {
        // If a second plant exists, its location is the restricted account.
        let has_other = fold.production.plants.len() > 1;
        let plant = if rng.chance(if has_other { 50 } else { self.swarm.typos }) { PlantId(2) } else { PLANT };
        let key =
            PolicyKey { plant, item: self.stocked_asset(rng), location: rng.chance(50).then(|| self.location(rng)) };
        let from = rng.chance(50).then(|| if has_other && rng.chance(50) { RESTRICTED } else { self.location(rng) });
        let policy = StockPolicy {
            safety_stock: Quantity(rng.below(6)),
            reorder_point: Quantity(rng.below(6)),
            maximum: Quantity(rng.below(2) * rng.between(4, 30)),
            from,
            lead_days: 1,
        };
        Body::SetStockPolicy(Box::new(SetStockPolicy { key, policy: rng.chance(85).then_some(policy) }))
    }

    fn disassemble(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let location = self.location(rng);
        let material = |rng: &mut Rng| {
            let component = self.stocked_asset(rng);
            Material { component, quantity: self.units(rng), lot: self.lot(rng, fold, location, component) }
        };
        let (product, recovered) = (material(rng), (0..rng.below(3)).map(|_| material(rng)).collect());
        Body::Disassemble(Box::new(Disassemble { location, product, recovered, options: None, release_reason: None }))
    }

    fn change_materials(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let (work_order, _) = self.work_order(rng, fold, &AT_WORK);
        let component = self.stocked_asset(rng);
        let known = fold.master_data.details.get(&component).and_then(|details| details.substitutes.first());
        let by = known.filter(|_| rng.chance(85)).map_or_else(|| self.stocked_asset(rng), |it| it.item);
        let change = match rng.below(10) {
            0 => MaterialChange::Require(Quantity(0)),
            1..4 => MaterialChange::Require(self.units(rng)),
            _ => MaterialChange::Substitute(Substitution { quantity: Quantity(rng.between(1, 4)), by }),
        };
        Body::ChangeMaterials(ChangeMaterials { work_order, component, change })
    }
}
