//! Deviations of a work order from its BOM: substitutes and unplanned parts.
//!
//! A deviation changes only the order's requirements. Release, issue, backflush, return and planning then treat the new
//! line like any other. The order stores each deviation, so the deviation still applies after the order's quantity
//! changes.

use super::hooks::PlantsHooks;
use super::records::{Deviation, Requirement, WorkOrder};
use super::release::OrderParts;
use super::work_orders::{ACTIVE_STATES, can_be_ordered};
use super::{EXPLOSION_MAX, Plants};
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{ChangeMaterials, MaterialChange, Substitute, Substitution};
use crate::event::{EventBody, MaterialsChanged};
use crate::rejection::Rejection;
use crate::types::{AssetId, Quantity, WorkOrderId};

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn change_materials(&mut self, change: &ChangeMaterials, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let ChangeMaterials { work_order, component, change } = *change;
        let slot = self.find_work_order(work_order)?;
        let mut order = self.plants.workable(slot, &ACTIVE_STATES)?;
        let OrderParts { mut lines, yields } = self.plants.parts_of(slot);
        let changed = match change {
            MaterialChange::Require(Quantity(0)) if lines.iter().all(|line| line.component != component) => {
                return Err(Rejection::UnknownComponent);
            }
            MaterialChange::Require(quantity) => vec![(component, quantity)],
            MaterialChange::Substitute(substitution) => self.substituted(&lines, component, substitution)?,
        };
        let by_bill = self.plants.requirements(&order)?.lines;
        let mut deviations = self.plants.deviations.get(&work_order).cloned().unwrap_or_default();
        for (component, required) in changed {
            self.check_component(&order, component, required)?;
            let line = line_of(&mut lines, component);
            if required < line.issued {
                return Err(Rejection::OverIssue);
            }
            line.required = required;
            line.reserved = line.reserved.min(Quantity(line.outstanding()));
            let planned = by_bill.iter().find(|line| line.component == component).map_or(0, |line| line.required.0);
            deviations.retain(|deviation| deviation.component != component);
            // Both values fit in 63 bits.
            let more = required.0 as i64 - planned as i64;
            deviations.extend((more != 0).then_some(Deviation { component, more }));
        }
        if lines.len().max(deviations.len()) > EXPLOSION_MAX {
            return Err(Rejection::BomTooLarge);
        }

        self.remember_change(slot, component, change);
        self.put_deviations(work_order, deviations);
        self.replace_parts(slot, &mut order, &lines, &yields, cx);
        self.put_order(slot, order);
        self.emit(EventBody::MaterialsChanged(Box::new(MaterialsChanged { order, component, change, lines })), cx);
        Ok(())
    }

    /// Returns the requirements for a component and its substitute after the substitution.
    fn substituted(
        &self,
        lines: &[Requirement],
        component: AssetId,
        Substitution { quantity, by }: Substitution,
    ) -> Result<Vec<(AssetId, Quantity)>, Rejection> {
        let find = |item| lines.iter().find(|line| line.component == item);
        let line = find(component).ok_or(Rejection::UnknownComponent)?;
        let substitute = self.listed_substitute(component, by).ok_or(Rejection::NotASubstitute)?;
        if quantity.0 > line.outstanding() {
            return Err(Rejection::OverIssue);
        }
        let more = substitute.needed_for(quantity).ok_or(Rejection::Overflow)?;
        let required = find(by).map_or(0, |line| line.required.0) + more.0;
        Ok(vec![(component, Quantity(line.required.0 - quantity.0)), (by, Quantity(required))])
    }

    pub(super) fn listed_substitute(&self, component: AssetId, by: AssetId) -> Option<Substitute> {
        self.item_details(component)?.substitutes.iter().find(|substitute| substitute.item == by).copied()
    }

    /// Rejects a component that would not be valid in a BOM of the order's product.
    fn check_component(&self, order: &WorkOrder, component: AssetId, required: Quantity) -> Result<(), Rejection> {
        let currency = |asset| self.item(asset).map(|item| item.currency).ok_or(Rejection::UnknownItem);
        if currency(component)? != currency(order.product)? {
            return Err(Rejection::CurrencyDiffers);
        }
        if component == order.product {
            return Err(Rejection::BomCycle);
        }
        if required.0 == 0 || can_be_ordered(required) { Ok(()) } else { Err(Rejection::Overflow) }
    }

    pub(super) fn put_deviations(&mut self, order: WorkOrderId, deviations: Vec<Deviation>) {
        self.put_pieces(PieceKey::Deviations(order), Some(&deviations).filter(|list| !list.is_empty()));
        if deviations.is_empty() {
            self.plants.deviations.remove(&order);
        } else {
            self.plants.deviations.insert(order, deviations);
        }
    }

    /// Returns the materials that the BOM requires for the order's good units, plus its remaining units if the order
    /// has not ended. Each material comes with its current standard cost, in 10⁻¹² of the currency's smallest unit.
    ///
    /// # Errors
    /// Returns a rejection if the BOM cannot be exploded or a cost overflows.
    pub fn standard_materials(
        &self,
        order: &WorkOrder,
        has_ended: bool,
    ) -> Result<Vec<(AssetId, Quantity, i128)>, Rejection> {
        let quantity = Quantity(order.completed.0 + if has_ended { 0 } else { order.left() });
        if quantity == Quantity(0) {
            return Ok(Vec::new());
        }
        let priced = |Requirement { component, required, .. }| {
            Ok((component, required, self.standard_cost(component, required.0).ok_or(Rejection::Overflow)?))
        };
        self.plants.requirements(&WorkOrder { quantity, ..*order })?.lines.into_iter().map(priced).collect()
    }
}

/// Returns a component's line, appending an empty one if there is none.
fn line_of(lines: &mut Vec<Requirement>, component: AssetId) -> &mut Requirement {
    let index = lines.iter().position(|line| line.component == component).unwrap_or(lines.len());
    if index == lines.len() {
        let nothing = Quantity(0);
        lines.push(Requirement { component, required: nothing, reserved: nothing, issued: nothing, cost: 0 });
    }
    &mut lines[index]
}

impl Plants {
    /// Applies an order's deviations to the requirements derived from its BOM.
    ///
    /// Rejects a deviation that removes more of a component than the BOM requires. This happens if the order's quantity
    /// is reduced after a substitution: the order would keep substitutes for units that it no longer makes.
    pub(super) fn deviate(&self, order: WorkOrderId, lines: &mut Vec<Requirement>) -> Result<(), Rejection> {
        for Deviation { component, more } in self.deviations.get(&order).into_iter().flatten() {
            let line = line_of(lines, *component);
            line.required.0 = line.required.0.checked_add_signed(*more).ok_or(Rejection::QuantityBelowDone)?;
        }
        if lines.len() > EXPLOSION_MAX { Err(Rejection::BomTooLarge) } else { Ok(()) }
    }
}
