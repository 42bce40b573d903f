//! Bills of materials (BOMs): versions, effective dates, and checks for cycles and depth.

use std::collections::{BTreeMap, BTreeSet};

use super::Plants;
use super::hooks::PlantsHooks;
use super::items::fits;
use super::records::{Bom, BomPart, Part};
use crate::base::slots::Keyed;
use crate::base::{Context, LedgerOf};
use crate::command::{BomLine, ByProduct, DefineBom, Operation};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Amount, AssetId, Attrition, BomVersion, Day};

/// The in-memory form of a BOM version.
#[derive(Debug)]
pub struct BomEntry {
    /// The stored record.
    pub bom: Bom,
    /// The components of one run.
    pub lines: Vec<BomLine>,
    /// The by-products of one run.
    pub by_products: Vec<ByProduct>,
    /// The operations, in order.
    pub operations: Vec<Operation>,
}

impl Keyed for BomEntry {
    type Key = (AssetId, BomVersion);

    fn key(&self) -> Self::Key {
        (self.bom.product, self.bom.version)
    }
}

impl BomEntry {
    fn new(new: &DefineBom) -> Self {
        let parts = new.lines.len() + new.by_products.len() + new.operations.len();
        let bom =
            Bom { product: new.product, version: new.version, from: new.from, output: new.output, parts: parts as u32 };
        let (lines, by_products) = (new.lines.clone(), new.by_products.clone());
        Self { bom, lines, by_products, operations: new.operations.clone() }
    }

    /// Returns the part at index `index`. Lines come first, then by-products, then operations.
    pub fn part(&self, index: u32) -> Option<BomPart> {
        let index = index as usize;
        let (lines, by_products) = (self.lines.len(), self.by_products.len());
        let part = if let Some(line) = self.lines.get(index) {
            Part::Line(*line)
        } else if let Some(by_product) = self.by_products.get(index - lines) {
            Part::ByProduct(*by_product)
        } else {
            Part::Operation(*self.operations.get(index - lines - by_products)?)
        };
        Some(BomPart { product: self.bom.product, version: self.bom.version, index: index as u32, part })
    }

    /// Returns the component of each line. A component may appear more than once.
    pub fn components(&self) -> impl Iterator<Item = AssetId> {
        self.lines.iter().map(|line| line.component)
    }
}

/// Rejects a BOM that is invalid in any state. The API layer already validates the same limits.
fn check_shape(new: &DefineBom) -> Result<(), Rejection> {
    let line_fits = |line: &BomLine| {
        let quantities = [line.quantity, line.setup, line.multiple];
        line.quantity.0 > 0 && quantities.into_iter().all(fits) && line.attrition.0 <= Attrition::UNIT
    };
    let numbers = new.output.0 > 0
        && fits(new.output)
        && new.lines.iter().all(line_fits)
        && new.by_products.iter().all(|by_product| by_product.quantity.0 > 0 && fits(by_product.quantity))
        && new.operations.iter().all(|operation| operation.hourly_cost >= Amount(0));
    let size = new.lines.len() <= DefineBom::LINES_MAX
        && new.by_products.len() <= DefineBom::BY_PRODUCTS_MAX
        && new.operations.len() <= DefineBom::OPERATIONS_MAX;
    match (numbers, size) {
        (false, _) => Err(Rejection::Overflow),
        (_, false) => Err(Rejection::BomTooLarge),
        _ => Ok(()),
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn define_bom(&mut self, new: &DefineBom, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.plants.add_bom(new)?;
        self.touch(Table::Bom, slot);
        let end = self.plants.bom_parts.len() as Slot;
        for part in end - self.plants.boms[slot].bom.parts..end {
            self.touch(Table::BomPart, part);
        }
        self.header.planning_changed = self.next_sequence();
        self.emit(EventBody::BomDefined(Box::new(new.clone())), cx);
        Ok(())
    }
}

impl Plants {
    /// Validates and adds a BOM version.
    pub(super) fn add_bom(&mut self, new: &DefineBom) -> Result<Slot, Rejection> {
        check_shape(new)?;
        let product = self.known_item(new.product)?;
        if self.boms.slot((new.product, new.version)).is_some() {
            return Err(Rejection::BomExists);
        }
        let boms = &self.boms;
        if self.items[product].boms.iter().any(|&slot| boms[slot].bom.from == new.from) {
            return Err(Rejection::BomDateTaken);
        }
        let currency = self.items[product].item.currency;
        let mut components = Vec::with_capacity(new.lines.len());
        for line in &new.lines {
            let component = self.known_item(line.component)?;
            if self.items[component].item.currency != currency {
                return Err(Rejection::CurrencyDiffers);
            }
            components.push(component);
        }
        for (index, by_product) in new.by_products.iter().enumerate() {
            self.known_item(by_product.asset)?;
            let twice = new.by_products[..index].iter().any(|other| other.asset == by_product.asset);
            if twice || by_product.asset == new.product {
                return Err(Rejection::SameAsset);
            }
        }
        components.sort_unstable();
        components.dedup();
        self.check_no_cycle(product, &components)?;
        let raised = self.raised_levels(product, &components)?;

        let entry = BomEntry::new(new);
        let parts = entry.bom.parts;
        let slot = self.boms.push(entry);
        self.bom_parts.extend((0..parts).map(|index| (slot, index)));
        self.items[product].boms.push(slot);
        for component in components {
            self.items[component].used_in.push(slot);
        }
        for by_product in &new.by_products {
            let item = self.known_item(by_product.asset).expect("the by-product was validated");
            self.items[item].yielded_by.push(slot);
        }
        for (item, levels) in raised {
            self.items[item].levels = levels;
        }
        Ok(slot)
    }

    /// Rejects a new BOM version if one of its components contains the product, directly or indirectly. An item that
    /// contains the product must have more BOM levels below it than the product has. Other items are skipped, so most
    /// definitions require no traversal.
    fn check_no_cycle(&self, product: Slot, components: &[Slot]) -> Result<(), Rejection> {
        let items = &self.items;
        let mut seen = BTreeSet::new();
        let mut open = components.to_vec();
        while let Some(item) = open.pop() {
            if item == product {
                return Err(Rejection::BomCycle);
            }
            if items[item].levels <= items[product].levels || !seen.insert(item) {
                continue;
            }
            for &bom in &items[item].boms {
                let below = self.boms[bom].components();
                open.extend(below.filter_map(|component| items.slot(component)));
            }
        }
        Ok(())
    }

    /// Returns the items whose depth increases with this version, and their new depths.
    fn raised_levels(&self, product: Slot, components: &[Slot]) -> Result<BTreeMap<Slot, u32>, Rejection> {
        let items = &self.items;
        let below = components.iter().map(|&component| items[component].levels + 1).max().unwrap_or(0);
        let mut raised = BTreeMap::new();
        let mut open = vec![(product, below)];
        while let Some((item, levels)) = open.pop() {
            if levels <= raised.get(&item).copied().unwrap_or(items[item].levels) {
                continue;
            }
            if levels > DefineBom::LEVELS_MAX {
                return Err(Rejection::BomTooDeep);
            }
            raised.insert(item, levels);
            let users = items[item].used_in.iter().map(|&bom| self.boms[bom].bom.product);
            open.extend(users.filter_map(|user| items.slot(user)).map(|user| (user, levels + 1)));
        }
        Ok(raised)
    }

    /// Returns the item's BOM version in effect on `day`: the latest that has started, or the earliest if none has.
    pub(super) fn bom_in_effect(&self, item: Slot, day: Day) -> Option<Slot> {
        let from = |slot: &Slot| self.boms[*slot].bom.from;
        let versions = &self.items[item].boms;
        let begun = versions.iter().copied().filter(|slot| from(slot) <= day).max_by_key(from);
        begun.or_else(|| versions.iter().copied().min_by_key(from))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CreateAsset, DefineItem};
    use crate::fixture::{BOLT, USD};
    use crate::shop::{AXLE, CART, GLUE, Shop, WHEEL, bom, item, line};
    use crate::types::{AssetKind, Code, Quantity};

    fn part(shop: &mut Shop, number: u32) -> AssetId {
        let asset = AssetId(number);
        let code = Code::new(&format!("P{number}")).expect("a code");
        shop.accept(Body::CreateAsset(CreateAsset { asset, code, scale: 0, kind: AssetKind::Material }));
        shop.accept(Body::DefineItem(item(asset)));
        asset
    }

    #[test]
    fn requirement_is_rounded_once_per_rule() {
        let plain = line(WHEEL, 4);
        assert_eq!(plain.needed(3, 1), Some(12));
        assert_eq!(plain.needed(3, 5), Some(3), "2.4 rounds up to 3");
        let lossy = BomLine { attrition: Attrition(50_000), ..plain };
        assert_eq!(lossy.needed(100, 1), Some(420));
        assert_eq!(lossy.needed(1, 1), Some(5), "4.2");
        let all = BomLine { setup: Quantity(7), multiple: Quantity(25), ..lossy };
        assert_eq!(all.needed(1, 1), Some(25));
        assert_eq!(all.needed(100, 1), Some(450));
        assert_eq!(line(WHEEL, i64::MAX as u64).needed(1, 1), Some(i64::MAX as u64));
        assert_eq!(line(WHEEL, i64::MAX as u64).needed(2, 1), None);
        assert_eq!(line(WHEEL, i64::MAX as u64).needed(u64::MAX, 1), None);
    }

    #[test]
    fn bom_cycles_are_rejected() {
        let mut shop = Shop::new();
        let own = DefineBom { version: BomVersion(9), from: Day(9), ..bom(CART, vec![line(CART, 1)]) };
        assert_eq!(shop.expect_rejection(Body::DefineBom(Box::new(own))), Rejection::BomCycle);
        assert_eq!(
            shop.expect_rejection(Body::DefineBom(Box::new(bom(WHEEL, vec![line(CART, 1)])))),
            Rejection::BomCycle
        );
        // The cycle runs through a version that is no longer in effect.
        let [one, two] = [50, 51].map(|number| part(&mut shop, number));
        shop.accept(Body::DefineBom(Box::new(bom(one, vec![line(two, 1)]))));
        let later = DefineBom { version: BomVersion(2), from: Day(2), ..bom(one, vec![line(WHEEL, 1)]) };
        shop.accept(Body::DefineBom(Box::new(later)));
        assert_eq!(shop.expect_rejection(Body::DefineBom(Box::new(bom(two, vec![line(one, 1)])))), Rejection::BomCycle);
    }

    #[test]
    fn levels_are_counted_from_below_in_any_order_of_definition() {
        let mut shop = Shop::new();
        let parts: Vec<AssetId> = (0..=33).map(|number| part(&mut shop, 100 + number)).collect();
        // Define the BOMs from the top down, so that each definition increases the depth of all items above the newly
        // defined one.
        for pair in parts[..33].windows(2) {
            shop.accept(Body::DefineBom(Box::new(bom(pair[0], vec![line(pair[1], 1)]))));
        }
        let too_deep = bom(parts[32], vec![line(parts[33], 1)]);
        assert_eq!(shop.expect_rejection(Body::DefineBom(Box::new(too_deep))), Rejection::BomTooDeep);
        let last = bom(parts[33], vec![line(parts[1], 1)]);
        shop.accept(Body::DefineBom(Box::new(last)));
        let around = bom(parts[32], vec![line(parts[33], 1)]);
        assert_eq!(shop.expect_rejection(Body::DefineBom(Box::new(around))), Rejection::BomCycle);
    }

    #[test]
    fn invalid_commands_get_the_expected_rejection() {
        let mut shop = Shop::new();
        let good = || DefineBom { version: BomVersion(7), from: Day(7), ..bom(CART, vec![line(WHEEL, 1)]) };
        let by = |asset| ByProduct { asset, quantity: Quantity(1) };
        let other_currency = DefineItem { currency: BOLT, ..item(BOLT) };
        shop.accept(Body::DefineItem(other_currency));
        for (new, reason) in [
            (DefineBom { version: BomVersion(1), ..good() }, Rejection::BomExists),
            (DefineBom { product: USD, ..good() }, Rejection::UnknownItem),
            (DefineBom { lines: vec![line(USD, 1)], ..good() }, Rejection::UnknownItem),
            (DefineBom { lines: vec![line(BOLT, 1)], ..good() }, Rejection::CurrencyDiffers),
            (DefineBom { lines: vec![line(WHEEL, 0)], ..good() }, Rejection::Overflow),
            (DefineBom { lines: vec![line(WHEEL, 1); DefineBom::LINES_MAX + 1], ..good() }, Rejection::BomTooLarge),
            (DefineBom { by_products: vec![by(CART)], ..good() }, Rejection::SameAsset),
            (DefineBom { by_products: vec![by(GLUE), by(GLUE)], ..good() }, Rejection::SameAsset),
            (DefineBom { output: Quantity(0), ..good() }, Rejection::Overflow),
            (DefineBom { from: Day(1), ..good() }, Rejection::BomDateTaken),
        ] {
            assert_eq!(shop.expect_rejection(Body::DefineBom(Box::new(new))), reason);
        }
        shop.accept(Body::DefineBom(Box::new(good())));
    }

    #[test]
    fn effective_version_is_the_latest_started_or_the_earliest() {
        let mut shop = Shop::new();
        for (version, from) in [(2, 20), (3, 10)] {
            let (version, from) = (BomVersion(version), Day(from));
            shop.accept(Body::DefineBom(Box::new(DefineBom { version, from, ..bom(CART, vec![line(AXLE, 1)]) })));
        }
        let version = |day| shop.ledger.bom_on(CART, Day(day)).map(|bom| bom.bom.version.0);
        assert_eq!([-5, 1, 9, 10, 19, 20, 99].map(version), [1, 1, 1, 3, 3, 2, 2].map(Some));
        assert!(shop.ledger.bom_on(USD, Day(1)).is_none());
    }
}
