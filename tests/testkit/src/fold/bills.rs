//! Audits bills of materials: the requirements and by-products of work orders.

use std::collections::BTreeMap;

use counterfoil_core::command::DefineBom;
use counterfoil_core::event::WorkOrderReplanned;
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::{AssetId, Day, WorkOrderState};

use super::Fold;
use super::production::{Changes, Production, Yields};

impl Production {
    /// Returns whether `product` is a direct or indirect component of `from`, in any version.
    pub(super) fn reaches(&self, from: AssetId, product: AssetId) -> bool {
        let of_item = self.boms.values().filter(|bom| bom.product == from);
        let mut below = of_item.flat_map(|bom| bom.lines.iter().map(|line| line.component));
        below.any(|component| component == product || self.reaches(component, product))
    }

    /// Returns the version in effect on a day: the latest that has started, or else the earliest.
    fn in_effect(&self, product: AssetId, day: Day) -> &DefineBom {
        let mut versions: Vec<&DefineBom> = self.boms.values().filter(|bom| bom.product == product).collect();
        versions.sort_by_key(|bom| bom.from);
        let begun = versions.iter().rev().find(|bom| bom.from <= day);
        begun.unwrap_or_else(|| versions.first().expect("the product has a bill of materials"))
    }

    /// Returns the number of levels between an item and its raw materials.
    fn height(&self, item: AssetId) -> u32 {
        let of_item = self.boms.values().filter(|bom| bom.product == item);
        let below = of_item.flat_map(|bom| bom.lines.iter().map(|line| self.height(line.component) + 1));
        below.max().unwrap_or(0)
    }

    /// Returns an order's component requirements and by-products, sorted by asset id. A phantom is exploded only after
    /// all phantoms that can require it, and its by-products are added to the order's by-products.
    pub(super) fn explode(&self, bom: &DefineBom, order: &WorkOrder) -> (Vec<(AssetId, u64)>, Yields) {
        let mut required: Vec<(AssetId, u64)> = Vec::new();
        let own = bom.by_products.iter().map(|by| ((by.asset, bom.output.0), by.quantity.0));
        let mut yields: BTreeMap<(AssetId, u64), u64> = own.collect();
        self.explode_one(bom, order.quantity.0, order, &mut required);
        loop {
            let phantom = |(_, (item, _)): &(usize, &(AssetId, u64))| self.items[item].phantom;
            let deepest = required.iter().enumerate().filter(phantom).max_by_key(|(_, (item, _))| self.height(*item));
            let Some((index, _)) = deepest else {
                yields.retain(|_, quantity| *quantity > 0);
                let yields = yields.into_iter().map(|((asset, per), quantity)| (asset, quantity, per));
                let mut yields: Vec<_> = yields.collect();
                yields.sort_unstable();
                return (required, yields);
            };
            let (item, quantity) = required.remove(index);
            let phantom = self.in_effect(item, order.due);
            for by in &phantom.by_products {
                let all = u128::from(by.quantity.0) * u128::from(quantity) / u128::from(phantom.output.0);
                *yields.entry((by.asset, order.quantity.0)).or_default() += all as u64;
            }
            self.explode_one(phantom, quantity, order, &mut required);
        }
    }

    fn explode_one(&self, bom: &DefineBom, quantity: u64, order: &WorkOrder, required: &mut Vec<(AssetId, u64)>) {
        for line in bom.lines.iter().filter(|line| order.optional || !line.optional) {
            let loss = 1_000_000 + u128::from(line.attrition.0);
            let exact = u128::from(line.quantity.0) * u128::from(quantity) * loss;
            let mut needed = exact.div_ceil(u128::from(bom.output.0) * 1_000_000) + u128::from(line.setup.0);
            if line.multiple.0 > 0 {
                needed = needed.div_ceil(line.multiple.0.into()) * u128::from(line.multiple.0);
            }
            let needed = u64::try_from(needed).expect("the quantity fits in a u64");
            match required.iter_mut().find(|(component, _)| *component == line.component) {
                Some((_, sum)) => *sum += needed,
                None => required.push((line.component, needed)),
            }
        }
    }
}

impl Fold {
    /// Checks a quantity change: the order must require the same as a new order of that quantity, and release any
    /// excess reservation.
    pub(super) fn replanned(&mut self, replanned: &WorkOrderReplanned) -> Changes {
        let WorkOrderReplanned { order, lines, yields } = replanned;
        let mut open = self.production.orders[&order.id].clone();
        assert!(!open.order.held);
        (open.order.quantity, open.order.start, open.order.due) = (order.quantity, order.start, order.due);
        let mut changes = Vec::new();
        if open.order.state == WorkOrderState::Planned {
            assert!(lines.is_empty() && yields.is_empty());
        } else {
            let bom = &self.production.boms[&(order.product, order.version)];
            let (required, expected) = self.production.explode(bom, order);
            let mut told: Vec<_> = yields.iter().map(|it| (it.asset, it.quantity.0, it.per.0)).collect();
            told.sort_unstable();
            assert_eq!(told, expected);
            for line in lines {
                let wanted = required.iter().find(|(component, _)| *component == line.component);
                let more = open.deviations.get(&line.component).copied().unwrap_or(0);
                assert_eq!(
                    line.required.0,
                    wanted.map_or(0, |(_, quantity)| *quantity).saturating_add_signed(more),
                    "{line:?}"
                );
                let old = open.lines.iter().find(|old| old.component == line.component);
                let (issued, cost, reserved) = old.map_or((0, 0, 0), |old| (old.issued.0, old.cost, old.reserved.0));
                assert_eq!((line.issued.0, line.cost), (issued, cost));
                assert!(line.reserved.0 <= reserved.min(line.outstanding()), "a reservation must not grow");
            }
            assert!(required.iter().all(|(component, _)| lines.iter().any(|line| line.component == *component)));
            for old in &open.lines {
                let kept = lines.iter().find(|line| line.component == old.component).map_or(0, |line| line.reserved.0);
                changes.push((order.location, old.component, 0, kept as i64 - old.reserved.0 as i64));
            }
            open.order.parts = (lines.len() + yields.len() + open.operations.len()) as u32;
            open.order.state = match open.order.state {
                _ if order.done() >= order.quantity.0 => WorkOrderState::Completed,
                WorkOrderState::Completed => WorkOrderState::InProgress,
                state => state,
            };
            (open.lines, open.yields) = (lines.clone(), told);
        }
        assert_eq!(open.order, *order);
        self.production.orders.insert(order.id, open);
        changes
    }
}
