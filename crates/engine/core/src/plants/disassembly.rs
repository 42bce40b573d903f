//! Disassembly: taking products apart and recovering their parts.
//!
//! The command lists the parts that survived, and its [resolution](super::resolution) has their lots. A resolution with
//! draws is limited to what its work orders built in. For any other disassembly, the ledger checks an upper bound: the
//! parts must fit one version of the product's BOM, or what a work order consumed beyond its BOM. A substitute shares
//! the allowance of the item that it replaces.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::blocking::{Provenance, finished_share};
use super::hooks::PlantsHooks;
use super::origins::Content;
use super::{EXPLOSION_MAX, Plants};
use crate::base::{Application, Context, LedgerOf, OrderItem};
use crate::command::{Disassemble, LotResolution, Material, MaterialChange, RecoveredPart};
use crate::event::{Effects, EventBody, StockMoved};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AssetId, Code, Day, Quantity, StockMoveKind, WorkOrderId};

/// A quantity of each item.
type Parts = BTreeMap<AssetId, u64>;

/// Returns `quantity × numerator / denominator`, rounded down and saturating.
fn scaled(quantity: u64, numerator: Quantity, denominator: Quantity) -> u64 {
    u64::try_from(u128::from(quantity) * u128::from(numerator.0) / u128::from(denominator.0)).unwrap_or(u64::MAX)
}

/// Like [`scaled`], but rounds up.
fn scaled_up(quantity: u64, numerator: Quantity, denominator: Quantity) -> u64 {
    u64::try_from((u128::from(quantity) * u128::from(numerator.0)).div_ceil(denominator.0.into())).unwrap_or(u64::MAX)
}

fn add(parts: &mut Parts, item: AssetId, quantity: u64) {
    let sum = parts.entry(item).or_default();
    *sum = sum.saturating_add(quantity);
}

fn raise(parts: &mut Parts, item: AssetId, quantity: u64) {
    let most = parts.entry(item).or_default();
    *most = quantity.max(*most);
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Moves the product into production and the recovered parts out of it. Parts of a blocked lot are quarantined,
    /// unless the command releases them.
    pub(crate) fn disassemble(&mut self, disassemble: &Disassemble, cx: &mut Context<'_>) -> Result<(), Rejection> {
        if let Some(reason) = disassemble.release_reason {
            self.take_apart(disassemble, Provenance::Clean, cx)?;
            self.emit(EventBody::PartsReleased(reason), cx);
            return Ok(());
        }
        let Disassemble { location, product, .. } = *disassemble;
        let lot = self.resolution(cx).and_then(|resolution| resolution.lot).or(product.lot);
        let is_blocked = self.has(Rule::BlocksPropagate) && self.plants.is_blocked(location, product.component, lot);
        self.take_apart(disassemble, if is_blocked { Provenance::Blocked } else { Provenance::Unknown }, cx)
    }

    fn take_apart(
        &mut self,
        sent: &Disassemble,
        provenance: Provenance,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let resolution = self.resolution(cx);
        let disassemble = resolution.map_or_else(|| sent.clone(), |resolution| sent.resolved(resolution));
        let has_draws = resolution.is_some_and(|resolution| !resolution.draws.is_empty());
        let moves = self.check_disassembly(&disassemble, has_draws, cx)?;
        let expiries = match resolution {
            Some(resolution) => self.check_resolution(&disassemble, resolution, cx)?,
            None => BTreeMap::new(),
        };
        if provenance == Provenance::Blocked
            && !disassemble.recovered.iter().all(|part| self.plants.can_be_quarantined(part))
        {
            return Err(Rejection::SourceBlocked);
        }

        for moved in moves {
            let asset = moved.asset;
            let expires = expiries.get(&(asset, moved.lot));
            let lot = moved.lot.unwrap_or_else(|| Code::numbered(self.next_sequence()));
            self.with_provenance(provenance, |ledger| ledger.put_goods(moved, cx));
            if let Some(&day) = expires {
                self.set_receipt_expiry(asset, lot, day, cx);
            }
        }
        self.emit_resolution(cx);
        Ok(())
    }

    /// Validates a disassembly against its resolution. Returns the expiry dates to set, by part.
    fn check_resolution(
        &self,
        disassemble: &Disassemble,
        resolution: &LotResolution,
        cx: &Context<'_>,
    ) -> Result<BTreeMap<(AssetId, Option<Code>), Day>, Rejection> {
        if let Some(reason) = resolution.rejection {
            return Err(reason);
        }
        // A trade, a transfer or an expiry may have changed the location's lots since the resolution.
        let Disassemble { location, product, .. } = *disassemble;
        let depends_on_lots = !resolution.parts.is_empty() || !resolution.draws.is_empty();
        if product.lot.is_none() && depends_on_lots {
            let taken = self.next_lots(location, product.component, product.quantity);
            if taken != resolution.product_lots {
                return Err(Rejection::LotRequired);
            }
        }
        let mut expiries = BTreeMap::new();
        for &RecoveredPart { material, expires, .. } in &resolution.parts {
            let Some(day) = expires else { continue };
            if let Some(lot) = material.lot {
                if self.lot_terms(material.component, lot).expires.is_some_and(|own| own <= day) {
                    continue;
                }
                self.check_receipt_expiry(material.component, lot, day, cx)?;
            }
            expiries.insert((material.component, material.lot), day);
        }
        Ok(expiries)
    }

    /// Returns the reason why a disassembly cannot take its products, whatever parts it recovers.
    #[must_use]
    pub fn product_rejection(&self, disassemble: &Disassemble) -> Option<Rejection> {
        let application = Application::outside_log(self.time());
        let mut effects = Effects::default();
        let cx = Context::new(&application, &mut effects);
        self.check_disassembly(&Disassemble { recovered: Vec::new(), ..disassemble.clone() }, false, &cx).err()
    }

    /// Validates a disassembly and returns its movements.
    fn check_disassembly(
        &self,
        disassemble: &Disassemble,
        has_draws: bool,
        cx: &Context<'_>,
    ) -> Result<Vec<StockMoved>, Rejection> {
        let Disassemble { location, product, ref recovered, .. } = *disassemble;
        let production = self.plant_of(location)?.production;
        if recovered.len() > EXPLOSION_MAX {
            return Err(Rejection::BomTooLarge);
        }
        let (kind, counted, reason) = (StockMoveKind::Disassembly, None, None);
        let moved = |Material { component: asset, quantity, lot }, from, to| StockMoved {
            kind,
            location,
            from,
            to,
            asset,
            quantity,
            counted,
            lot,
            reason,
            order_line: None,
            cancels: None,
        };
        let mut moves = vec![moved(product, location, production)];
        moves.extend(recovered.iter().map(|part| moved(*part, production, location)));
        // With draws, a part may return to several lots. Limits apply to its total.
        let mut totals = Parts::new();
        for moved in &moves {
            self.plants.known_item(moved.asset)?;
            if totals.contains_key(&moved.asset) && (!has_draws || moved.asset == product.component) {
                return Err(Rejection::ComponentTwice);
            }
            add(&mut totals, moved.asset, moved.quantity.0);
            self.check_move(&StockMoved { quantity: Quantity(totals[&moved.asset]), ..*moved }, cx)?;
        }
        if self.has(Rule::DisassemblyBounded) && !has_draws && !recovered.is_empty() {
            self.check_built_in(product, recovered)?;
        }
        Ok(moves)
    }

    fn check_built_in(&self, product: Material, recovered: &[Material]) -> Result<(), Rejection> {
        let (asset, units) = (product.component, product.quantity.0);
        let recovered: Parts = recovered.iter().map(|part| (part.component, part.quantity.0)).collect();
        let versions = &self.plants.items[self.plants.known_item(asset)?].boms;
        let lists_all = |&bom: &Slot| {
            let contents = self.contents_by_bom(bom, units);
            recovered.iter().all(|(component, quantity)| contents.get(component) >= Some(quantity))
        };
        // The product's open work orders can only add to what its bills of materials allow.
        if versions.iter().rev().any(lists_all) {
            return Ok(());
        }
        let orders = &self.plants.work_orders;
        let open = orders.by_product.range((asset, WorkOrderId(0))..=(asset, WorkOrderId(u64::MAX)));
        let open = open.flat_map(|(_, id)| self.contents_beyond_bom(orders.open_slot(*id)));
        let mut beyond = Parts::new();
        for (component, content) in self.plants.origins.contents(asset).chain(open) {
            raise(&mut beyond, component, scaled(units, content.quantity, content.per));
        }
        let fits = |&bom: &Slot| {
            let mut allowance = self.contents_by_bom(bom, units);
            beyond.iter().for_each(|(&component, &quantity)| raise(&mut allowance, component, quantity));
            self.excess(recovered.clone(), allowance).is_empty()
        };
        if versions.iter().rev().any(fits) { Ok(()) } else { Err(Rejection::NotBuiltIn) }
    }

    /// Returns the largest quantity of each component that `units` products of a BOM version can contain. Optional
    /// lines count, but losses and setup quantities do not. The BOM version that a phantom used is unknown, so each of
    /// its components gets the largest quantity among all of the phantom's versions.
    fn contents_by_bom(&self, bom: Slot, units: u64) -> Parts {
        let items = &self.plants.items;
        let is_phantom = |item| self.item(item).is_some_and(|item| item.phantom);
        let mut contents = Parts::new();
        // As in an order's explosion, phantoms with more levels below them come first, and are rounded up.
        let mut phantoms: BTreeMap<(Reverse<u32>, Slot), u64> = BTreeMap::new();
        let mut next = Some((std::slice::from_ref(&bom), units));
        while let Some((versions, units)) = next {
            let mut most = Parts::new();
            for entry in versions.iter().map(|&version| &self.plants.boms[version]) {
                let mut per_run = Parts::new();
                entry.lines.iter().for_each(|line| add(&mut per_run, line.component, line.quantity.0));
                for (component, quantity) in per_run {
                    let scale = if is_phantom(component) { scaled_up } else { scaled };
                    raise(&mut most, component, scale(units, Quantity(quantity), entry.bom.output));
                }
            }
            for (component, quantity) in most {
                match items.slot(component).filter(|_| is_phantom(component)) {
                    Some(phantom) => {
                        let sum = phantoms.entry((Reverse(items[phantom].levels), phantom)).or_default();
                        *sum = sum.saturating_add(quantity);
                    }
                    None => add(&mut contents, component, quantity),
                }
            }
            next = phantoms.pop_first().map(|((_, phantom), units)| (&items[phantom].boms[..], units));
        }
        contents
    }

    /// Returns the quantities by which `parts` exceed `allowance`. An item's allowance is used for that item first, and
    /// any remainder for its substitutes.
    fn excess(&self, mut parts: Parts, mut allowance: Parts) -> Parts {
        for (item, left) in &mut allowance {
            if let Some(part) = parts.get_mut(item) {
                let covered = (*part).min(*left);
                (*part, *left) = (*part - covered, *left - covered);
            }
        }
        for (item, mut left) in allowance {
            let listed = self.item_details(item).into_iter().flat_map(|details| &details.substitutes);
            for substitute in listed.chain(self.plants.origins.substitutes(item)) {
                if let Some(part) = parts.get_mut(&substitute.item) {
                    let covered = (*part).min(scaled(left, substitute.quantity, substitute.per));
                    *part -= covered;
                    left -= scaled_up(covered, substitute.per, substitute.quantity);
                }
            }
        }
        parts.retain(|_, quantity| *quantity > 0);
        parts
    }

    /// Returns each component that an order's finished units consumed in a larger quantity than the order's BOM version
    /// allows. Material that was issued for units that are still to be made does not count.
    fn contents_beyond_bom(&self, slot: Slot) -> Vec<(AssetId, Content)> {
        let orders = &self.plants.work_orders;
        let entry = &orders.entries[slot];
        if entry.order.completed == Quantity(0) {
            return Vec::new();
        }
        let consumed = entry.lines.iter().map(|&part| orders.line(part)).map(|line| {
            let share = finished_share(&entry.order, line.required.max(line.issued));
            (line.component, u64::try_from(share).unwrap_or(u64::MAX).min(line.issued.0))
        });
        let (consumed, per): (Parts, _) = (consumed.collect(), Quantity(entry.order.done()));
        let excess = self.excess(consumed.clone(), self.contents_by_bom(entry.bom, per.0));
        let on_average = excess.into_keys().map(|item| (item, Content { quantity: Quantity(consumed[&item]), per }));
        let added = self.plants.origins.additions(entry.order.id);
        on_average
            .chain(added.filter_map(|(item, left)| Some((item, self.plants.added_content(slot, item, left)?))))
            .collect()
    }

    /// Records what a later disassembly must know about a material change: the substitute that is used or, if a partly
    /// finished order's requirement rises, the number of units still to be made. Call it before the change is applied.
    pub(super) fn remember_change(&mut self, slot: Slot, component: AssetId, change: MaterialChange) {
        if !self.has(Rule::DisassemblyBounded) {
            return;
        }
        match change {
            MaterialChange::Substitute(substitution) => {
                let substitute = self.listed_substitute(component, substitution.by);
                self.note_substitute(component, substitute.expect("the change was validated"));
            }
            MaterialChange::Require(required) => {
                let order = self.plants.work_orders.entries[slot].order;
                let before = self
                    .plants
                    .lines_of(slot)
                    .iter()
                    .find(|it| it.component == component)
                    .map_or(0, |it| it.required.0);
                if required.0 > before && order.done() > 0 && order.left() > 0 {
                    self.put_addition(OrderItem { work_order: order.id, component }, Some(Quantity(order.left())));
                }
            }
        }
    }

    /// When an order ends, records the components that its products contain in excess of the BOM, so that a disassembly
    /// may recover them.
    pub(super) fn remember_contents(&mut self, slot: Slot) {
        if self.has(Rule::DisassemblyBounded) {
            let product = self.plants.work_orders.entries[slot].order.product;
            for (component, content) in self.contents_beyond_bom(slot) {
                self.note_content(product, component, content);
            }
        }
    }
}

impl Plants {
    /// Returns whether a part can be quarantined without blocking other stock.
    fn can_be_quarantined(&self, part: &Material) -> bool {
        let lots = &self.lots;
        let is_free = |number| {
            !lots.terms.of(part.component, number).is_blocked() && lots.holders(part.component, number).next().is_some()
        };
        self.is_tracked(part.component) && !part.lot.is_some_and(is_free)
    }

    /// Returns how much of a component the order's last `left` units contain, if the requirement for the component was
    /// raised when only `left` units remained to be made. These units contain the whole increase plus their share of
    /// the original requirement, but no more than was issued. Returns `None` until at least one of these units is
    /// finished.
    fn added_content(&self, slot: Slot, component: AssetId, left: Quantity) -> Option<Content> {
        let orders = &self.work_orders;
        let (order, lines) = (&orders.entries[slot].order, &orders.entries[slot].lines);
        let line = lines.iter().map(|&part| orders.line(part)).find(|line| line.component == component)?;
        let deviation = self.deviations.get(&order.id)?.iter().find(|it| it.component == component)?;
        let more = u64::try_from(deviation.more).ok().filter(|_| order.left() < left.0)?;
        let quantity = more.saturating_add(scaled(line.required.0.saturating_sub(more), left, order.quantity));
        Some(Content { quantity: Quantity(quantity).min(line.issued), per: left })
    }
}
