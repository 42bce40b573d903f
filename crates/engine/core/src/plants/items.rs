//! Items: the planning data of assets, and their where-used links.

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::Item;
use crate::base::slots::Keyed;
use crate::base::{Context, LedgerOf};
use crate::command::{DefineItem, DescribeItem, UpdateItem};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::AssetId;

pub(super) use crate::types::quantities::fits;

/// The in-memory form of an item.
#[derive(Debug)]
pub struct ItemEntry {
    /// The stored record.
    pub item: Item,
    /// The item's BOM versions, in order of definition.
    pub boms: Vec<Slot>,
    /// The BOM versions that use the item as a component, in order of definition.
    pub used_in: Vec<Slot>,
    /// The BOM versions that yield the item as a by-product.
    pub yielded_by: Vec<Slot>,
    /// The maximum number of levels below the item, across all BOM versions.
    pub levels: u32,
}

impl ItemEntry {
    /// Creates an entry with no BOMs and no uses.
    pub fn new(item: Item) -> Self {
        Self { item, boms: Vec::new(), used_in: Vec::new(), yielded_by: Vec::new(), levels: 0 }
    }
}

impl Keyed for ItemEntry {
    type Key = AssetId;

    fn key(&self) -> AssetId {
        self.item.asset
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn define_item(&mut self, new: &DefineItem, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let asset = self.books.known_asset(new.asset)?;
        self.books.known_asset(new.currency)?;
        let item = Item::from(new);
        if !item.is_whole() {
            return Err(Rejection::Overflow);
        }
        let existing = self.plants.items.slot(new.asset);
        let slot = match existing {
            Some(slot) => {
                let old = &mut self.plants.items[slot].item;
                if (old.currency, old.lot_tracked) != (item.currency, item.lot_tracked) {
                    return Err(Rejection::ItemFixed);
                }
                *old = item;
                slot
            }
            None if item.lot_tracked && !self.books.track_lots(asset) => return Err(Rejection::AssetInUse),
            None => self.plants.items.push(ItemEntry::new(item)),
        };
        self.update_usage(|usage, ledger| usage.add_item(ledger, slot));
        self.touch(Table::Item, slot);
        self.header.planning_changed = self.next_sequence();
        self.emit(EventBody::ItemDefined(new.clone()), cx);
        Ok(())
    }

    /// Changes the given fields. It also emits the events of `DefineItem` and `DescribeItem` for the changes, so that
    /// clients which predate `UpdateItem` still learn the item's new state.
    pub(crate) fn update_item(&mut self, update: &UpdateItem, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let asset = update.describe.asset;
        let slot = self.plants.known_item(asset)?;
        let before = self.plants.items[slot].item;
        let definition = DefineItem {
            asset,
            source: update.source.unwrap_or(before.source),
            lead_days: update.lead_days.unwrap_or(before.lead_days),
            lot_rule: update.lot_rule.unwrap_or(before.lot_rule),
            safety_stock: update.safety_stock.unwrap_or(before.safety_stock),
            reorder_point: update.reorder_point.unwrap_or(before.reorder_point),
            standard_cost: update.standard_cost.unwrap_or(before.standard_cost),
            currency: before.currency,
            phantom: update.phantom.unwrap_or(before.phantom),
            lot_tracked: before.lot_tracked,
        };
        let cost_remainder = if update.standard_cost.is_some() { 0 } else { before.cost_remainder };
        let item = Item { cost_remainder, ..Item::from(&definition) };
        if !item.is_whole() {
            return Err(Rejection::Overflow);
        }
        let mut details = self.described(&update.describe);
        details.part_number = update.part_number.clone().unwrap_or(details.part_number);
        details.exact_prices = update.exact_prices.clone().unwrap_or(details.exact_prices);
        self.check_details(asset, &details)?;

        self.put_details(asset, details);
        if !update.older_form {
            self.emit(EventBody::ItemUpdated(Box::new(update.clone())), cx);
        }
        let mut describe = update.describe.clone();
        if item != before {
            self.plants.items[slot].item = item;
            self.update_usage(|usage, ledger| usage.add_item(ledger, slot));
            self.touch(Table::Item, slot);
            self.header.planning_changed = self.next_sequence();
            self.emit(EventBody::ItemDefined(definition), cx);
            // `ItemDefined` has only the rounded cost, so the description event after it repeats the exact cost.
            let kept = u64::try_from(item.fine_cost()).ok().filter(|_| cost_remainder != 0);
            describe.fine_cost = describe.fine_cost.or(kept);
        }
        if update.older_form || describe != (DescribeItem { asset, ..DescribeItem::default() }) {
            self.finish_description(slot, describe, cx);
        }
        Ok(())
    }

    pub(crate) fn is_item(&self, asset: AssetId) -> bool {
        self.item(asset).is_some()
    }
}

impl Plants {
    /// Returns the slot of an item.
    pub(super) fn known_item(&self, asset: AssetId) -> Result<Slot, Rejection> {
        self.items.slot(asset).ok_or(Rejection::UnknownItem)
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, DefineItem};
    use crate::fixture::{BOLT, Exchange, USD};
    use crate::rejection::Rejection;
    use crate::shop::{GLUE, Shop, WHEEL, item};
    use crate::types::{AssetId, LotRule, Price, Quantity};

    #[test]
    fn item_currency_and_lot_tracking_are_immutable() {
        let mut shop = Shop::new();
        shop.accept(Body::DefineItem(DefineItem { standard_cost: Price(9), ..item(WHEEL) }));
        assert_eq!(shop.ledger.item(WHEEL).map(|item| item.standard_cost), Some(Price(9)));
        let other_currency = DefineItem { currency: GLUE, ..item(WHEEL) };
        assert_eq!(shop.expect_rejection(Body::DefineItem(other_currency)), Rejection::ItemFixed);
        let tracked = DefineItem { lot_tracked: true, ..item(WHEEL) };
        assert_eq!(shop.expect_rejection(Body::DefineItem(tracked)), Rejection::ItemFixed);
    }

    #[test]
    fn lots_are_tracked_from_the_first_unit_or_not_at_all() {
        let mut exchange = Exchange::new();
        let tracked = DefineItem { lot_tracked: true, ..item(BOLT) };
        assert_eq!(exchange.expect_rejection(Body::DefineItem(tracked)), Rejection::AssetInUse);
        exchange.accept(Body::DefineItem(item(BOLT)));
    }

    #[test]
    fn item_requires_known_assets_and_valid_values() {
        let mut exchange = Exchange::new();
        for (new, reason) in [
            (DefineItem { asset: AssetId(99), ..item(BOLT) }, Rejection::UnknownAsset),
            (DefineItem { currency: AssetId(99), ..item(BOLT) }, Rejection::UnknownAsset),
            (DefineItem { lot_rule: LotRule::Fixed(Quantity(0)), ..item(BOLT) }, Rejection::Overflow),
            (DefineItem { safety_stock: Quantity(u64::MAX), ..item(BOLT) }, Rejection::Overflow),
        ] {
            assert_eq!(exchange.expect_rejection(Body::DefineItem(new)), reason);
        }
        exchange.accept(Body::DefineItem(DefineItem { currency: USD, ..item(USD) }));
    }
}
