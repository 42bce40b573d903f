//! Standard cost roll-up: a product's cost from its purchased materials and operations, level by level.
//!
//! The items below the product are copied out of the ledger, so the calculation runs without access to it.

use std::collections::BTreeMap;

use super::hooks::PlantsHooks;
use super::mrp::{self, CostError, Network, NetworkError, PurchaseCost};
use crate::base::LedgerOf;
use crate::rejection::Rejection;
use crate::types::{Amount, AssetId, Day, Quantity};

/// The input of a cost roll-up.
#[derive(Debug, Clone)]
pub struct CostInput {
    items: Vec<mrp::Item>,
    purchases: Vec<PurchaseCost>,
    /// The quantity of one whole unit of each item, parallel to `items`.
    whole_units: Vec<Quantity>,
    day: Day,
}

/// The cost of one whole unit of an item, in its currency's smallest unit. Each value is rounded up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RolledUpCost {
    /// The item.
    pub item: AssetId,
    /// The number of BOM levels on the longest path from the product to the item.
    pub level: u32,
    /// The lot size over which setup costs are spread. For a bought item, this is the quantity that the price refers
    /// to.
    pub lot: Quantity,
    /// The material cost. For a bought item, its standard cost.
    pub materials: Amount,
    /// The cost of the operations.
    pub operations: Amount,
    /// The total of materials and operations, rounded up once.
    pub total: Amount,
}

/// An error from a cost roll-up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RollUpError {
    /// The requested product is not an item.
    Rejected(Rejection),
    /// The item is costed in a different currency than the product.
    OtherCurrency(AssetId),
    /// The items do not form a valid network.
    Network(NetworkError),
    /// A cost or a quantity of the item is too large.
    TooLarge(AssetId),
}

impl RollUpError {
    /// Formats the error, using `name` to display items.
    #[must_use]
    pub fn describe(&self, name: &dyn Fn(AssetId) -> String) -> String {
        match self {
            Self::Rejected(reason) => reason.to_string(),
            Self::Network(error) => error.describe(name),
            Self::OtherCurrency(item) => {
                format!("item {} is costed in a different currency than the product", name(*item))
            }
            Self::TooLarge(item) => format!("the cost of item {} is too large", name(*item)),
        }
    }
}

impl std::fmt::Display for RollUpError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.describe(&|id| id.to_string()))
    }
}

impl std::error::Error for RollUpError {}

impl CostInput {
    /// Calculates the costs: the product first, then its components ordered by level and item. An item without a BOM is
    /// costed as bought, at its standard cost.
    ///
    /// # Errors
    /// Returns an error if a cost overflows or the items do not form a valid network.
    pub fn calculate(self) -> Result<Vec<RolledUpCost>, RollUpError> {
        let whole_units: Vec<(AssetId, Quantity)> =
            self.items.iter().map(|item| item.id).zip(self.whole_units).collect();
        let network = Network::new(self.items).map_err(RollUpError::Network)?;
        let costs = network.roll_up(&self.purchases, self.day).map_err(|error| match error {
            CostError::UnknownItem(item) | CostError::BadPurchaseCost(item) | CostError::Overflow(item) => {
                RollUpError::TooLarge(item)
            }
        })?;
        let rolled = |cost: mrp::StandardCost| {
            let (item, lot) = (cost.item, cost.lot);
            let index = whole_units.binary_search_by_key(&item, |(id, _)| *id).ok();
            let whole = index.map_or(Quantity(1), |index| whole_units[index].1);
            let of = |cost: mrp::Cost| cost.of(whole).map_err(|_| RollUpError::TooLarge(item));
            let (materials, operations, total) = (of(cost.materials)?, of(cost.operations)?, of(cost.total)?);
            let level = network.level(item).unwrap_or(0);
            Ok(RolledUpCost { item, level, lot, materials, operations, total })
        };
        let mut costs = costs.into_iter().flatten().map(rolled).collect::<Result<Vec<_>, RollUpError>>()?;
        costs.sort_unstable_by_key(|cost| (cost.level, cost.item));
        Ok(costs)
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Collects the input for a product's cost roll-up: the components of the BOM versions in effect on `day`, down to
    /// the bought items. Takes time proportional to the number of items below the product. Other BOM versions, optional
    /// lines and by-products are excluded. By-products carry no cost (see [`mrp`]).
    ///
    /// # Errors
    /// Returns an error if the product is not an item, or a component is costed in a different currency.
    pub fn cost_input(&self, product: AssetId, day: Day) -> Result<CostInput, RollUpError> {
        let items = &self.plants.items;
        let first = self.plants.known_item(product).map_err(RollUpError::Rejected)?;
        let currency = items[first].item.currency;
        let mut below = BTreeMap::new();
        let mut open = vec![first];
        while let Some(slot) = open.pop() {
            let entry = &items[slot];
            if below.contains_key(&entry.item.asset) {
                continue;
            }
            if entry.item.currency != currency {
                return Err(RollUpError::OtherCurrency(entry.item.asset));
            }
            let in_effect = self.plants.bom_in_effect(slot, day);
            let mut planned = self.item_to_plan(entry, in_effect.as_slice());
            if let mrp::Source::Make(boms) = &mut planned.source {
                for bom in boms {
                    bom.by_products.clear();
                    bom.lines.retain(|line| matches!(line.presence, mrp::Presence::Required));
                    open.extend(bom.lines.iter().filter_map(|line| items.slot(line.component)));
                }
            }
            below.insert(entry.item.asset, (planned, entry.item));
        }
        let mut input = CostInput { items: Vec::new(), purchases: Vec::new(), whole_units: Vec::new(), day };
        for (asset, (planned, item)) in below {
            let whole = self.asset(asset).map_or(1, |asset| 10_u64.pow(asset.scale.into()));
            // If the unit cost is not a whole number of the currency's smallest unit, express it as the integer price
            // of a million whole units.
            let (price, per) = match item.cost_remainder {
                0 => (i128::from(item.standard_cost.0), whole),
                _ => (item.fine_cost(), whole * super::records::Item::FINE_COST_UNIT),
            };
            let amount = i64::try_from(price).map_err(|_| RollUpError::TooLarge(asset))?;
            input.items.push(planned);
            input.whole_units.push(Quantity(whole));
            input.purchases.push(PurchaseCost { item: asset, amount: Amount(amount), per: Quantity(per) });
        }
        Ok(input)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, BomLine, ByProduct, DefineBom, DefineItem};
    use crate::shop::{AXLE, BENCH, BOX, CART, DUST, GLUE, Shop, WHEEL, bom, item, line, operation};
    use crate::types::{BomVersion, Price};

    #[test]
    fn cost_includes_materials_and_operations() {
        let mut shop = Shop::new();
        for (asset, cost) in [(WHEEL, 250), (AXLE, 400), (GLUE, 80)] {
            shop.accept(Body::DefineItem(DefineItem { standard_cost: Price(cost), ..item(asset) }));
        }
        let hour = crate::command::Operation { run_seconds: 3_600, hourly_cost: Amount(1_800), ..operation(BENCH) };
        let new = DefineBom {
            version: BomVersion(7),
            from: Day(40),
            operations: vec![hour],
            ..bom(CART, vec![line(WHEEL, 4), line(AXLE, 2)])
        };
        shop.accept(Body::DefineBom(Box::new(new)));
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(CART, 2), line(WHEEL, 1)]))));
        let found = shop.ledger.cost_input(BOX, Day(40)).and_then(CostInput::calculate).expect("the roll-up succeeds");
        let costs: Vec<_> = found
            .iter()
            .map(|cost| (cost.item, cost.level, cost.materials.0, cost.operations.0, cost.total.0))
            .collect();
        // Materials: 4 wheels at 250 + 2 axles at 400 = 1,800. Operations: 60 s setup + 3,600 s run at 1,800 per hour =
        // 1,830. This BOM version has no glue.
        let cart = 1_800 + 1_830;
        let boxed = 2 * cart + 250;
        assert_eq!(costs[0], (BOX, 0, boxed, 0, boxed));
        assert!(costs.contains(&(CART, 1, 1_800, 1_830, cart)), "{costs:?}");
        assert!(costs.contains(&(WHEEL, 2, 250, 0, 250)), "{costs:?}");
        assert_eq!(costs.len(), 4, "glue and unrelated items are not listed: {costs:?}");
    }

    #[test]
    fn cost_excludes_optional_lines_by_products_and_other_versions() {
        let mut shop = Shop::new();
        let optional = BomLine { optional: true, ..line(AXLE, 1) };
        let by_products = vec![ByProduct { asset: DUST, quantity: Quantity(1) }];
        shop.accept(Body::DefineBom(Box::new(DefineBom { by_products, ..bom(BOX, vec![line(WHEEL, 1), optional]) })));
        let (version, from) = (BomVersion(2), Day(40));
        shop.accept(Body::DefineBom(Box::new(DefineBom { version, from, ..bom(BOX, vec![line(GLUE, 1)]) })));
        let items = |day| {
            let found = shop.ledger.cost_input(BOX, Day(day)).and_then(CostInput::calculate).expect("a cost");
            found.iter().map(|cost| cost.item).collect::<Vec<_>>()
        };
        assert_eq!((items(39), items(40)), (vec![BOX, WHEEL], vec![BOX, GLUE]));
    }

    #[test]
    fn roll_up_errors_are_reported() {
        let mut shop = Shop::new();
        let refused = |shop: &Shop, asset| shop.ledger.cost_input(asset, Day(1)).map(drop);
        assert_eq!(refused(&shop, AssetId(999)), Err(RollUpError::Rejected(Rejection::UnknownItem)));
        shop.accept(Body::DefineItem(DefineItem { standard_cost: Price(i64::MAX as u64), ..item(WHEEL) }));
        let found = shop.ledger.cost_input(CART, Day(1)).and_then(CostInput::calculate);
        assert_eq!(found, Err(RollUpError::TooLarge(CART)));
    }
}
