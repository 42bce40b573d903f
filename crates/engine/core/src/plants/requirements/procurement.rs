//! The source, lead time, lot rule and prices with which a plant obtains an item that it does not make.

use crate::base::LedgerOf;
use crate::command::Supplier;
use crate::plants::hooks::PlantsHooks;
use crate::plants::mrp;
use crate::plants::records::Item;
use crate::types::{AccountId, AssetId, ExactPrice, LotRule, PlantId, Price, Quantity, Source};

/// The source of an item that a plant does not make.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Procurement {
    /// The item's first supplier.
    Supplier(PriceList),
    /// A location in another plant.
    Transfer(AccountId),
}

/// A copy of a supplier's prices for an item.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PriceList {
    /// The supplier.
    pub account: AccountId,
    /// The item's number of decimal places.
    scale: u8,
    /// The price from each quantity upward, in ascending order of quantity.
    breaks: Vec<(Quantity, Option<ExactPrice>)>,
}

impl PriceList {
    /// Returns the price for an order of this size, if known: the exact price, and the rounded price of one whole unit.
    #[must_use]
    pub fn price_of(&self, quantity: Quantity) -> Option<(ExactPrice, Price)> {
        let price = self.breaks.iter().rfind(|(from, _)| *from <= quantity)?.1?;
        Some((price, price.rounded(self.scale)))
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Applies the plant's stock policy and the terms of the item's first supplier to the item's planning data. Returns
    /// where the item is procured from, if known.
    pub(super) fn adapt(&self, plant: PlantId, item: &mut mrp::Item) -> Option<Procurement> {
        let record = self.item(item.id)?;
        let policy = self.policy_in(plant, record);
        (item.safety_stock, item.maximum) = (policy.safety_stock, policy.maximum);
        item.lot = self.lot_rule_in(plant, record);
        // A release always expands a phantom within the order, even if another plant could supply it.
        if let Some(from) = policy.from.filter(|_| !item.phantom) {
            (item.source, item.lead_days_min) = (mrp::Source::Buy { lead_days: policy.lead_days }, 0);
            return Some(Procurement::Transfer(from));
        }
        let mrp::Source::Buy { lead_days } = &mut item.source else { return None };
        let supplier = self.first_supplier(item.id)?;
        *lead_days = supplier.lead_days.unwrap_or(*lead_days);
        self.price_list(item.id, supplier).map(Procurement::Supplier)
    }

    /// Returns the lot rule for a plant's orders of an item. It includes the first supplier's minimum and multiple if
    /// the plant buys the item.
    pub(in crate::plants) fn lot_rule_in(&self, plant: PlantId, item: &Item) -> LotRule {
        let is_bought = || !self.is_planned_as_made(item) && self.plants.transferred_from(plant, item.asset).is_none();
        let supplier = self.first_supplier(item.asset).filter(|_| is_bought());
        supplier.map_or(item.lot_rule, |supplier| supplier.lot_rule(item.lot_rule))
    }

    /// Returns whether plans make an item. An item that has no BOM yet cannot be made, so it is planned as bought.
    pub(super) fn is_planned_as_made(&self, item: &Item) -> bool {
        (item.source == Source::Make || item.phantom) && self.boms(item.asset).next().is_some()
    }

    fn first_supplier(&self, item: AssetId) -> Option<&Supplier> {
        self.item_details(item)?.suppliers.first()
    }

    fn price_list(&self, item: AssetId, supplier: &Supplier) -> Option<PriceList> {
        let account = supplier.account;
        let exact = self.item_details(item)?.exact_prices.iter().filter(|it| it.supplier == account);
        let quantities = supplier.prices.iter().map(|it| it.from).chain(exact.map(|it| it.from));
        let mut breaks: Vec<_> = quantities.map(|from| (from, self.list_price(item, account, from))).collect();
        breaks.sort_unstable_by_key(|(from, _)| *from);
        Some(PriceList { account, scale: self.asset(item)?.scale, breaks })
    }
}
