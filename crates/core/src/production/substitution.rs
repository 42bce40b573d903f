//! Substitution proposals: using surplus stock in place of materials that would otherwise be bought.
//!
//! Only bought items are considered. They have no components, so one proposal does not affect other requirements.
//! Direct demand, such as a customer order, is never substituted.

use std::collections::BTreeMap;

use super::mrp::{Need, Origin, Plan, Situation, Stock};
use crate::command::Substitute;
use crate::types::{AssetId, Day, Quantity};

/// A substitute that could be used instead of buying.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProposedSubstitute {
    /// The item that would otherwise be bought.
    pub item: AssetId,
    /// The quantity of the item that no longer has to be bought.
    pub quantity: Quantity,
    /// The substitute.
    pub by: AssetId,
    /// The quantity of the substitute that is used.
    pub by_quantity: Quantity,
}

/// Proposes substitutes for each item. The substitutes are tried in order of preference, each up to its surplus stock.
/// `is_material` returns whether the demand line at an index is a material requirement of a work order.
pub(super) fn propose(
    plan: &Plan,
    substitutes: &[(AssetId, Vec<Substitute>)],
    is_material: impl Fn(u32) -> bool,
) -> Vec<ProposedSubstitute> {
    let mut spare: BTreeMap<AssetId, u64> = BTreeMap::new();
    let mut proposed = Vec::new();
    for (item, substitutes) in substitutes {
        if plan.orders_of(*item).next().is_none_or(|(_, order)| order.version.is_some()) {
            continue;
        }
        let materials = plan.requirements_of(*item).filter(|(_, row)| match row.need {
            Need::Order(_) => true,
            Need::Demand(demand) => is_material(demand),
            Need::SafetyStock => false,
        });
        let mut missing = shortfall(plan, *item).min(materials.map(|(_, row)| row.quantity.0).sum());
        for substitute in substitutes {
            let spare = spare.entry(substitute.item).or_insert_with(|| unneeded(plan, substitute.item));
            let quantity = substitute.covers(Quantity(*spare)).min(Quantity(missing));
            if let Some(by_quantity) = substitute.needed_for(quantity) {
                *spare -= by_quantity.0;
                missing -= quantity.0;
                proposed.push(ProposedSubstitute { item: *item, quantity, by: substitute.item, by_quantity });
            }
        }
    }
    proposed
}

/// Returns the item's largest shortage on any day, not counting planned orders as supply.
fn shortfall(plan: &Plan, item: AssetId) -> u64 {
    let mut days: BTreeMap<Day, i128> = BTreeMap::new();
    for (_, row) in plan.requirements_of(item) {
        *days.entry(row.day).or_default() += i128::from(row.quantity.0);
    }
    for (_, supply) in plan.supplies_of(item).filter(|(_, supply)| !matches!(supply.origin, Origin::Order(_))) {
        *days.entry(supply.day).or_default() -= i128::from(supply.quantity.0);
    }
    let (mut missing, mut most) = (0, 0);
    for more in days.into_values() {
        missing += more;
        most = missing.max(most);
    }
    // The shortage is at most the total requirement, which fits in 63 bits.
    most as u64
}

/// Returns the stock left after covering all requirements, including safety stock.
fn unneeded(plan: &Plan, item: AssetId) -> u64 {
    let stock = plan.supplies_of(item).filter(|(_, supply)| supply.origin == Origin::Stock);
    let needed = plan.requirements_of(item).map(|(_, row)| row.quantity.0).sum();
    stock.map(|(_, supply)| supply.quantity.0).sum::<u64>().saturating_sub(needed)
}

/// Applies the proposals to the situation by converting stock of each substitute into stock of the replaced item.
pub(super) fn apply_substitutes(proposed: &[ProposedSubstitute], situation: &mut Situation) {
    let mut stock: BTreeMap<AssetId, u64> = situation.available.iter().map(|it| (it.item, it.quantity.0)).collect();
    for it in proposed {
        *stock.entry(it.by).or_default() -= it.by_quantity.0;
        *stock.entry(it.item).or_default() += it.quantity.0;
    }
    situation.available =
        stock.into_iter().map(|(item, quantity)| Stock { item, quantity: Quantity(quantity) }).collect();
}
