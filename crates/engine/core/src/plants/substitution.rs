//! Substitution proposals: using surplus stock in place of materials that would otherwise be bought.
//!
//! Only bought items are considered. They have no components, so one proposal does not affect other requirements.
//! Direct demand, such as a customer order, is never substituted. A substitute that expires replaces only the materials
//! that are needed by its expiry date.

use std::collections::BTreeMap;

use super::mrp::{NEVER, Need, Origin, Plan, Situation, Stock, StockByExpiry};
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

/// The stock that proposals use, by substitute and expiry date.
pub(super) type Withdrawn = BTreeMap<(AssetId, Day), u64>;

/// Proposes substitutes for each item. The substitutes are tried in order of preference, each up to its surplus stock.
/// `is_material` returns whether the demand line at an index is a material requirement of a work order.
pub(super) fn propose(
    plan: &Plan,
    substitutes: &[(AssetId, Vec<Substitute>)],
    is_material: impl Fn(u32) -> bool,
) -> (Vec<ProposedSubstitute>, Withdrawn) {
    let mut spare: BTreeMap<AssetId, StockByExpiry> = BTreeMap::new();
    let (mut proposed, mut withdrawn) = (Vec::new(), Withdrawn::new());
    for (item, substitutes) in substitutes {
        if plan.orders_of(*item).next().is_none_or(|(_, order)| order.version.is_some()) {
            continue;
        }
        let (materials, missing) = (replaceable(plan, *item, &is_material), shortfall(plan, *item));
        let needed_by = |last: Day| materials.range(..=last).next_back().map_or(0, |(_, total)| missing.min(*total));
        let mut replaced = 0;
        for substitute in substitutes {
            let (item, by) = (*item, substitute.item);
            let (mut quantity, mut by_quantity) = (Quantity(0), Quantity(0));
            for (&last, spare) in spare.entry(by).or_insert_with(|| unneeded(plan, by)) {
                let wanted = Quantity(needed_by(last).saturating_sub(replaced));
                let total = substitute.covers(Quantity(by_quantity.0 + *spare)).min(wanted);
                if let Some(by_total) = substitute.needed_for(total).filter(|_| total > quantity) {
                    *spare -= by_total.0 - by_quantity.0;
                    *withdrawn.entry((by, last)).or_default() += by_total.0 - by_quantity.0;
                    (quantity, by_quantity) = (total, by_total);
                }
            }
            replaced += quantity.0;
            proposed.extend((quantity.0 > 0).then_some(ProposedSubstitute { item, quantity, by, by_quantity }));
        }
    }
    (proposed, withdrawn)
}

/// Returns the running total, by day, of the item's material requirements that a substitute could replace. Those that
/// use the item's own expiring stock are excluded, because that stock could then expire unused.
fn replaceable(plan: &Plan, item: AssetId, is_material: impl Fn(u32) -> bool) -> BTreeMap<Day, u64> {
    let dated = plan.supplies_of(item).filter(|(_, supply)| supply.expires.is_some());
    let mut dated: u64 = dated.map(|(_, supply)| supply.quantity.0).sum();
    let (mut totals, mut total) = (BTreeMap::new(), 0);
    for (_, row) in plan.requirements_of(item).filter(|(_, row)| row.need != Need::SafetyStock) {
        let covered = dated.min(row.quantity.0);
        dated -= covered;
        if matches!(row.need, Need::Order(_)) || matches!(row.need, Need::Demand(demand) if is_material(demand)) {
            total += row.quantity.0 - covered;
            totals.insert(row.day, total);
        }
    }
    totals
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

/// Returns the stock left after covering all requirements, including safety stock. The stock that would expire unused
/// is the first to count as left over.
fn unneeded(plan: &Plan, item: AssetId) -> StockByExpiry {
    let stock = plan.supplies_of(item).filter(|(_, supply)| supply.origin == Origin::Stock);
    let stock: u64 = stock.map(|(_, supply)| supply.quantity.0).sum();
    let (expiring, needed): (Vec<_>, Vec<_>) =
        plan.requirements_of(item).map(|(_, row)| row).partition(|row| row.need == Need::Expiry);
    let mut left = stock.saturating_sub(needed.iter().map(|row| row.quantity.0).sum());
    let expiring = expiring.iter().map(|row| (Day(row.day.0.saturating_sub(1)), row.quantity.0));
    let spare = expiring.chain([(NEVER, u64::MAX)]).map(|(last, quantity)| {
        let quantity = quantity.min(left);
        left -= quantity;
        (last, quantity)
    });
    spare.collect()
}

/// Applies the proposals to the situation by converting stock of each substitute into stock of the replaced item. The
/// converted stock needs no expiry date, because a proposal covers only requirements that are due before the substitute
/// expires.
pub(super) fn apply_substitutes(proposed: &[ProposedSubstitute], mut withdrawn: Withdrawn, situation: &mut Situation) {
    for stock in &mut situation.available {
        if let Some(left) = withdrawn.get_mut(&(stock.item, stock.expires.unwrap_or(NEVER))) {
            let part = stock.quantity.0.min(*left);
            (stock.quantity.0, *left) = (stock.quantity.0 - part, *left - part);
        }
    }
    situation.available.extend(proposed.iter().map(|it| Stock { item: it.item, quantity: it.quantity, expires: None }));
}
