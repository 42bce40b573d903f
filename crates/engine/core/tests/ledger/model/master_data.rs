//! Models item details, stock policies and capacities, and the material changes that use them.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    Body, ChangeMaterials, DescribeItem, MaterialChange, PolicyKey, SetStockPolicy, Substitute,
};
use counterfoil_core::event::{EventBody, MaterialsChanged};
use counterfoil_core::production::records::Requirement;
use counterfoil_core::types::{AccountId, AssetId, PlantId, Quantity};

use super::Model;
use super::work_orders::{AT_WORK, OpenOrder};

impl Model {
    pub(super) fn check_master_data(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        match body {
            Body::UpdateItem(update) if update.older_form => self.check_describe(&update.describe, rejections),
            Body::UpdateItem(update) => self.check_update(update, rejections),
            Body::SetStockPolicy(set) => self.check_policy(set, rejections),
            Body::SetWorkCentre(set) => {
                rejections.extend(self.plant(set.key.plant).is_none().then_some(Rejection::UnknownPlant))
            }
            other => unreachable!("{other:?} is not a master data command"),
        }
    }

    pub(super) fn check_describe(&self, describe: &DescribeItem, rejections: &mut Vec<Rejection>) {
        let Some(item) = self.item(describe.asset) else { return rejections.push(Rejection::UnknownItem) };
        let mut named = vec![describe.asset];
        for substitute in describe.substitutes.iter().flatten() {
            rejections.extend(named.contains(&substitute.item).then_some(Rejection::ComponentTwice));
            named.push(substitute.item);
            match self.item(substitute.item) {
                None => rejections.push(Rejection::UnknownItem),
                Some(other) => {
                    rejections.extend((other.currency != item.currency).then_some(Rejection::CurrencyDiffers))
                }
            }
        }
        let suppliers = describe.suppliers.as_deref().unwrap_or_default();
        for supplier in suppliers {
            self.check_known(supplier.account, rejections);
            let times = suppliers.iter().filter(|other| other.account == supplier.account).count();
            rejections.extend((times > 1).then_some(Rejection::SameAccount));
        }
    }

    fn check_policy(&self, SetStockPolicy { key, policy }: &SetStockPolicy, rejections: &mut Vec<Rejection>) {
        let policy = policy.unwrap_or_default();
        rejections.extend(self.plant(key.plant).is_none().then_some(Rejection::UnknownPlant));
        rejections.extend(self.item(key.item).is_none().then_some(Rejection::UnknownItem));
        for location in [key.location, policy.from].into_iter().flatten() {
            self.check_known(location, rejections);
            let fits = self.plant_of(location).is_some_and(|plant| key.location.is_none() || plant.plant == key.plant);
            rejections.extend((!fits).then_some(Rejection::NotALocation));
        }
        let is_low = policy.maximum < policy.safety_stock || policy.maximum <= policy.reorder_point;
        rejections.extend((policy.maximum.0 > 0 && is_low).then_some(Rejection::Overflow));
        let mut from = policy.from.filter(|_| rejections.is_empty());
        while let Some(location) = from {
            let plant = self.plant_of(location).expect("checked").plant;
            let giver = PolicyKey { plant, item: key.item, location: key.location.map(|_| location) };
            if giver == *key {
                return rejections.push(Rejection::TransferCycle);
            }
            from = self.policies.get(&giver).and_then(|policy| policy.from);
        }
    }

    pub(super) fn set_master_data(&mut self, body: &Body) -> EventBody {
        match body {
            Body::UpdateItem(update) => {
                let describe = &update.describe;
                if describe.substitutes.is_some() || describe.suppliers.is_some() {
                    self.planning_changed = self.sequence + 1;
                }
                self.substitutes.extend(describe.substitutes.clone().map(|list| (describe.asset, list)));
                self.suppliers.extend(describe.suppliers.clone().map(|list| (describe.asset, list)));
                let suppliers = self.suppliers.get(&describe.asset).cloned().unwrap_or_default();
                self.exact_prices.entry(describe.asset).or_default().retain(|exact| {
                    let mut own = suppliers.iter().filter(|it| it.account == exact.supplier);
                    own.any(|it| it.prices.iter().all(|plain| plain.from != exact.from))
                });
                self.fine_costs.extend(describe.fine_cost.map(|cost| (describe.asset, cost)));
                EventBody::ItemDescribed(Box::new(describe.clone()))
            }
            Body::SetStockPolicy(set) => {
                self.planning_changed = self.sequence + 1;
                self.policies.remove(&set.key);
                self.policies.extend(set.policy.map(|policy| (set.key, policy)));
                EventBody::StockPolicySet(set.clone())
            }
            Body::SetWorkCentre(set) => EventBody::WorkCentreSet(set.clone()),
            other => unreachable!("{other:?} is not a master data command"),
        }
    }

    /// Returns whether a movement from a plant to an account is a transfer required by a stock policy.
    pub(super) fn is_transfer(&self, from: PlantId, to: AccountId, item: AssetId) -> bool {
        let policy =
            self.plant_of(to).and_then(|to| self.policies.get(&PolicyKey { plant: to.plant, item, location: None }));
        policy.and_then(|policy| self.plant_of(policy.from?)).is_some_and(|plant| plant.plant == from)
    }

    /// Returns an order's new requirements for the components that a change affects.
    fn changed(&self, open: &OpenOrder, change: &ChangeMaterials) -> Result<Vec<(AssetId, u64)>, Rejection> {
        let line = |item| open.lines.iter().find(|line| line.component == item);
        let substitution = match change.change {
            MaterialChange::Require(Quantity(0)) if line(change.component).is_none() => {
                return Err(Rejection::UnknownComponent);
            }
            MaterialChange::Require(quantity) => return Ok(vec![(change.component, quantity.0)]),
            MaterialChange::Substitute(substitution) => substitution,
        };
        let (old, less) = (line(change.component).ok_or(Rejection::UnknownComponent)?, substitution.quantity.0);
        let mut substitutes = self.substitutes.get(&change.component).into_iter().flatten();
        let Substitute { item, quantity, per } =
            *substitutes.find(|it| it.item == substitution.by).ok_or(Rejection::NotASubstitute)?;
        match less {
            0 => Err(Rejection::Overflow),
            _ if old.issued.0 + less > old.required.0 => Err(Rejection::OverIssue),
            _ => {
                let required = line(item).map_or(0, |line| line.required.0) + (less * quantity.0).div_ceil(per.0);
                Ok(vec![(old.component, old.required.0 - less), (item, required)])
            }
        }
    }

    pub(super) fn check_change(&self, change: &ChangeMaterials, rejections: &mut Vec<Rejection>) {
        let Some(open) = self.workable(change.work_order, &AT_WORK, rejections) else { return };
        rejections.extend(self.required(&open.order).is_none().then_some(Rejection::UnknownBom));
        let currency = |item| self.item(item).map(|item| item.currency);
        for (component, required) in
            self.changed(open, change).map_err(|reason| rejections.push(reason)).unwrap_or_default()
        {
            rejections.extend(currency(component).is_none().then_some(Rejection::UnknownItem));
            rejections
                .extend((currency(component) != currency(open.order.product)).then_some(Rejection::CurrencyDiffers));
            rejections.extend((component == open.order.product).then_some(Rejection::BomCycle));
            let is_over = open.lines.iter().any(|line| line.component == component && line.issued.0 > required);
            rejections.extend(is_over.then_some(Rejection::OverIssue));
        }
    }

    pub(super) fn change_materials(&mut self, change: &ChangeMaterials) -> EventBody {
        self.remember_change(change);
        let mut open = self.open(change.work_order).expect("checked").clone();
        let (by_bill, _) = self.required(&open.order).expect("checked");
        for (component, required) in self.changed(&open, change).expect("checked") {
            let planned: u64 =
                by_bill.iter().filter(|line| line.component == component).map(|line| line.required.0).sum();
            open.deviations.retain(|(other, _)| *other != component);
            open.deviations.extend((required != planned).then_some((component, required as i64 - planned as i64)));
            let line = line_of(&mut open.lines, component);
            line.required = Quantity(required);
            let freed = line.reserved.0.saturating_sub(line.outstanding());
            line.reserved.0 -= freed;
            self.change(open.order.location, component, 0, -i128::from(freed));
        }
        open.order.parts = (open.lines.len() + open.yields.len() + open.operations.len()) as u32;
        let ChangeMaterials { work_order, component, change } = *change;
        let changed = MaterialsChanged { order: open.order, component, change, lines: open.lines.clone() };
        *self.open_mut(work_order) = open;
        EventBody::MaterialsChanged(Box::new(changed))
    }
}

/// Returns a component's line, appending one if necessary.
pub(super) fn line_of(lines: &mut Vec<Requirement>, component: AssetId) -> &mut Requirement {
    if lines.iter().all(|line| line.component != component) {
        let nothing = Quantity(0);
        lines.push(Requirement { component, required: nothing, reserved: nothing, issued: nothing, cost: 0 });
    }
    lines.iter_mut().find(|line| line.component == component).expect("the line exists")
}
