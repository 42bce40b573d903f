//! Item details: names, units of measure, substitutes and suppliers.

use super::hooks::PlantsHooks;
use super::records::{Item, ItemDetails};
use super::work_orders::can_be_ordered;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{DescribeItem, Supplier};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AssetId, Price};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the details that the item would have after the command.
    pub(super) fn described(&self, describe: &DescribeItem) -> ItemDetails {
        let DescribeItem { asset, name, description, units, substitutes, suppliers, .. } = describe.clone();
        let before = self.item_details(asset).cloned().unwrap_or_default();
        let mut details = ItemDetails {
            name: name.unwrap_or(before.name),
            description: description.unwrap_or(before.description),
            units: units.unwrap_or(before.units),
            substitutes: substitutes.unwrap_or(before.substitutes),
            suppliers: suppliers.unwrap_or(before.suppliers),
            part_number: before.part_number,
            exact_prices: before.exact_prices,
        };
        details.drop_replaced_prices();
        details
    }

    pub(super) fn put_details(&mut self, asset: AssetId, details: ItemDetails) {
        self.put_pieces(PieceKey::Details(asset), Some(&details));
        self.plants.details.insert(asset, details);
        let slot = self.plants.known_item(asset).expect("only items have details");
        self.plants.search.get_mut().outdate(slot);
    }

    /// Finishes a `DescribeItem` command after its details have been stored: sets the item's standard cost, if the
    /// command has one, and emits the event.
    pub(super) fn finish_description(&mut self, slot: Slot, describe: DescribeItem, cx: &mut Context<'_>) {
        if let Some(cost) = describe.fine_cost {
            let (whole, part) = (cost / Item::FINE_COST_UNIT, cost % Item::FINE_COST_UNIT);
            let rounds_up = part >= Item::FINE_COST_UNIT / 2;
            let item = &mut self.plants.items[slot].item;
            item.standard_cost = Price(whole + u64::from(rounds_up));
            item.cost_remainder = part as i32 - if rounds_up { Item::FINE_COST_UNIT as i32 } else { 0 };
            self.touch(Table::Item, slot);
        }
        if describe.substitutes.is_some() || describe.suppliers.is_some() {
            self.header.planning_changed = self.next_sequence();
        }
        self.emit(EventBody::ItemDescribed(Box::new(describe)), cx);
    }

    pub(super) fn check_details(&self, asset: AssetId, details: &ItemDetails) -> Result<(), Rejection> {
        let ItemDetails { units, substitutes, suppliers, .. } = details;
        let currency = self.item(asset).ok_or(Rejection::UnknownItem)?.currency;
        let within_limits =
            substitutes.len() <= DescribeItem::SUBSTITUTES_MAX && suppliers.len() <= DescribeItem::SUPPLIERS_MAX;
        let have_ratios = substitutes.iter().all(|it| can_be_ordered(it.quantity) && can_be_ordered(it.per));
        if !(within_limits && have_ratios && units.is_whole() && suppliers.iter().all(Supplier::is_whole)) {
            return Err(Rejection::Overflow);
        }
        for (index, substitute) in substitutes.iter().enumerate() {
            if substitute.item == asset || substitutes[..index].iter().any(|other| other.item == substitute.item) {
                return Err(Rejection::ComponentTwice);
            }
            if self.item(substitute.item).ok_or(Rejection::UnknownItem)?.currency != currency {
                return Err(Rejection::CurrencyDiffers);
            }
        }
        for (index, supplier) in suppliers.iter().enumerate() {
            self.known_account(supplier.account)?;
            if suppliers[..index].iter().any(|other| other.account == supplier.account) {
                return Err(Rejection::SameAccount);
            }
        }
        details.check_exact_prices()
    }

    /// Returns an item's details, if it has any.
    #[must_use]
    pub fn item_details(&self, asset: AssetId) -> Option<&ItemDetails> {
        self.plants.details.get(&asset)
    }
}
