//! Models disassembly, and the bound on the parts that it recovers.

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{ChangeMaterials, DefineBom, Disassemble, MaterialChange, Salvage};
use counterfoil_core::event::{EventBody, StockMoved};
use counterfoil_core::types::{AssetId, Code, Quantity, StockMoveKind};

use super::Model;
use super::origins::{LOT_RULES, Provenance, finished_share};
use super::work_orders::OpenOrder;

type Parts = BTreeMap<AssetId, u64>;

impl Model {
    fn disassembled(&self, Disassemble { location, product, recovered, .. }: &Disassemble) -> Option<Vec<StockMoved>> {
        let (location, works) = (*location, self.plant_of(*location)?.production);
        let ways = [(product, location, works)].into_iter().chain(recovered.iter().map(|part| (part, works, location)));
        let (kind, counted, reason) = (StockMoveKind::Disassembly, None, None);
        let moves = ways.map(|(it, from, to)| StockMoved {
            kind,
            location,
            from,
            to,
            asset: it.component,
            quantity: it.quantity,
            counted,
            lot: it.lot,
            reason,
            cancels: None,
            order_line: None,
        });
        Some(moves.collect())
    }

    fn is_product_blocked(&self, Disassemble { product, .. }: &Disassemble) -> bool {
        self.level >= LOT_RULES && product.lot.is_some_and(|number| self.is_blocked_lot(product.component, number))
    }

    pub(super) fn check_disassemble(&self, command: &Disassemble, is_salvage: bool, rejections: &mut Vec<Rejection>) {
        self.check_known(command.location, rejections);
        let Some(moves) = self.disassembled(command) else { return rejections.push(Rejection::NotALocation) };
        let has_draws = self.resolution.as_ref().is_some_and(|resolution| !resolution.draws.is_empty());
        for moved in &moves {
            rejections.extend(self.item(moved.asset).is_none().then_some(Rejection::UnknownItem));
            let same = moves.iter().filter(|other| other.asset == moved.asset);
            if has_draws && moved.asset != command.product.component {
                let quantity = Quantity(same.map(|other| other.quantity.0).sum());
                self.check_goods(&StockMoved { quantity, ..*moved }, rejections);
            } else {
                rejections.extend((same.count() > 1).then_some(Rejection::ComponentTwice));
                self.check_goods(moved, rejections);
            }
        }
        if self.level >= LOT_RULES && !has_draws && rejections.is_empty() && !self.is_built_in(command) {
            rejections.push(Rejection::NotBuiltIn);
        }
        for (asset, lot, day) in self.inherited_dates() {
            if let Some(lot) = lot {
                self.check_receipt_expiry(asset, lot, day, rejections);
            }
        }
        for part in command.recovered.iter().filter(|_| !is_salvage && self.is_product_blocked(command)) {
            let mut named = self.lots.iter().filter(|lot| (lot.asset, Some(lot.number)) == (part.component, part.lot));
            let is_mixed = named.any(|lot| !self.is_blocked_lot(lot.asset, lot.number));
            rejections.extend((is_mixed || !self.is_tracked(part.component)).then_some(Rejection::SourceBlocked));
        }
    }

    pub(super) fn disassemble(&mut self, command: &Disassemble) -> Vec<EventBody> {
        self.take_apart(command, self.is_product_blocked(command).then_some(Provenance::Blocked))
    }

    pub(super) fn salvage(&mut self, salvage: &Salvage) -> Vec<EventBody> {
        let mut events = self.take_apart(&salvage.disassemble, Some(Provenance::Clean));
        events.push(EventBody::PartsReleased(salvage.reason));
        events
    }

    fn take_apart(&mut self, command: &Disassemble, provenance: Option<Provenance>) -> Vec<EventBody> {
        let mut events = Vec::new();
        let dates = self.inherited_dates();
        for moved in self.disassembled(command).expect("checked") {
            let date = dates.iter().rfind(|date| (date.0, date.1) == (moved.asset, moved.lot));
            let new_lot = Code::new(&format!("L{}", self.sequence + events.len() as u64 + 1)).expect("a code");
            self.origins.next = provenance;
            let event = self.put_goods(moved);
            self.emit(&mut events, event);
            if let Some(&(asset, lot, day)) = date {
                events.extend(self.set_receipt_expiry(asset, lot.unwrap_or(new_lot), day));
            }
        }
        events
    }

    fn is_built_in(&self, Disassemble { product, recovered, .. }: &Disassemble) -> bool {
        let (asset, units) = (product.component, product.quantity.0);
        let parts: Parts = recovered.iter().map(|part| (part.component, part.quantity.0)).collect();
        let open = self.work_orders.iter().flat_map(|open| self.contents_beyond_bom(open));
        let beyond: Vec<_> = open.chain(self.origins.contents.iter().copied()).filter(|it| it.0 == asset).collect();
        let fits = |bom: &DefineBom| {
            let mut allowance = self.contents_by_bom(bom, units);
            for (_, component, quantity, per) in &beyond {
                let allowed = allowance.entry(*component).or_default();
                *allowed = (*allowed).max(quantity * units / per);
            }
            self.uncovered(parts.clone(), allowance).is_empty()
        };
        parts.is_empty() || self.boms_of(asset).any(fits)
    }

    /// Returns the components that `units` of a product contain according to one BOM version. The quantities of
    /// phantoms are rounded up, and those of other components down.
    fn components(&self, bom: &DefineBom, units: u64) -> Parts {
        let of = |component: AssetId| {
            let lines = bom.lines.iter().filter(|line| line.component == component);
            let total = lines.map(|line| line.quantity.0 * units).sum::<u64>();
            (component, if self.is_phantom(component) { total.div_ceil(bom.output.0) } else { total / bom.output.0 })
        };
        bom.lines.iter().map(|line| of(line.component)).collect()
    }

    fn is_phantom(&self, asset: AssetId) -> bool {
        self.item(asset).is_some_and(|item| item.phantom)
    }

    /// Returns the components of `units` of a product, with phantoms expanded from the top level down. For each
    /// component of a phantom, it takes the largest quantity in any version of the phantom's BOM.
    fn contents_by_bom(&self, bom: &DefineBom, units: u64) -> Parts {
        let mut parts = self.components(bom, units);
        while let Some(&phantom) = parts.keys().filter(|it| self.is_phantom(**it)).max_by_key(|it| self.height(**it)) {
            let units = parts.remove(&phantom).expect("the phantom is a part");
            let mut all: Vec<_> = self.boms_of(phantom).flat_map(|bom| self.components(bom, units)).collect();
            all.sort_unstable();
            for (component, most) in all.into_iter().collect::<Parts>() {
                *parts.entry(component).or_default() += most;
            }
        }
        parts
    }

    /// Returns the parts whose quantity exceeds `allowance`, after the unused allowance of each item has been applied
    /// to its substitutes.
    fn uncovered(&self, parts: Parts, allowance: Parts) -> Vec<AssetId> {
        let of = |parts: &Parts, item: &AssetId| parts.get(item).copied().unwrap_or(0);
        let mut excess: Parts =
            parts.iter().map(|(item, part)| (*item, part.saturating_sub(of(&allowance, item)))).collect();
        for (item, allowed) in &allowance {
            let mut left = allowed.saturating_sub(of(&parts, item));
            let used = self.origins.substitutes.iter().filter(|(pair, _)| pair.0 == *item).map(|(_, it)| it);
            for substitute in self.substitutes.get(item).into_iter().flatten().chain(used) {
                let covered = of(&excess, &substitute.item).min(left * substitute.quantity.0 / substitute.per.0);
                *excess.entry(substitute.item).or_default() -= covered;
                left -= (covered * substitute.per.0).div_ceil(substitute.quantity.0);
            }
        }
        excess.into_iter().filter(|(_, quantity)| *quantity > 0).map(|(item, _)| item).collect()
    }

    /// Returns what an order consumed beyond its BOM: the product, a component, its quantity, and the order's units.
    pub(super) fn contents_beyond_bom(&self, open: &OpenOrder) -> Vec<(AssetId, AssetId, u64, u64)> {
        let OpenOrder { order, lines, .. } = open;
        if order.completed.0 == 0 || self.level < LOT_RULES {
            return Vec::new();
        }
        let consumed = lines
            .iter()
            .map(|line| (line.component, finished_share(order, line.required.max(line.issued).0).min(line.issued.0)));
        let consumed: Parts = consumed.collect();
        let beyond = self.uncovered(consumed.clone(), self.contents_by_bom(self.bom_of(order), order.done()));
        let on_average = beyond.into_iter().map(|item| (order.product, item, consumed[&item], order.done()));
        // Material that was added to a started order goes into the units that were still to be made.
        let added = open.deviations.iter().filter(|(_, more)| *more > 0).filter_map(|&(item, more)| {
            let left = *self.origins.additions.get(&(order.id, item)).filter(|left| order.left() < **left)?;
            let line = lines.iter().find(|line| line.component == item)?;
            let quantity = more as u64 + line.required.0.saturating_sub(more as u64) * left / order.quantity.0;
            Some((order.product, item, quantity.min(line.issued.0), left))
        });
        on_average.chain(added).collect()
    }

    /// Records the effect of an accepted material change: the substitute that it uses, or the material that it adds to
    /// the remaining units of a started order.
    pub(super) fn remember_change(&mut self, &ChangeMaterials { work_order, component, change }: &ChangeMaterials) {
        let OpenOrder { order, lines, .. } = self.open(work_order).expect("checked").clone();
        let before: u64 = lines.iter().filter(|line| line.component == component).map(|line| line.required.0).sum();
        match change {
            _ if self.level < LOT_RULES => {}
            MaterialChange::Substitute(substitution) => {
                let listed = self.substitutes[&component].iter().find(|it| it.item == substitution.by);
                self.origins.substitutes.insert((component, substitution.by), *listed.expect("checked"));
            }
            MaterialChange::Require(required) if required.0 > before && order.done() > 0 => {
                self.origins.additions.insert((work_order, component), order.left());
            }
            MaterialChange::Require(_) => {}
        }
    }
}
