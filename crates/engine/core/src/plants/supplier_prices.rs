//! Suppliers' list prices and the prices of ordered purchases.
//!
//! A `Price` holds most of them. The rest, such as prices per pack, are stored separately as [`ExactPrice`]s.

use super::hooks::PlantsHooks;
use crate::base::LedgerOf;
use crate::command::SupplierPrice;
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId, ExactPrice, PurchaseId, Quantity};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns a supplier's price for an order of this size, or `None` below the first price break.
    #[must_use]
    pub fn list_price(&self, item: AssetId, supplier: AccountId, quantity: Quantity) -> Option<ExactPrice> {
        let (details, scale) = (self.item_details(item)?, self.asset(item)?.scale);
        let plain = details.supplier(supplier)?.prices.iter();
        let plain =
            plain.map(|it| SupplierPrice { supplier, from: it.from, price: ExactPrice::per_unit(it.price, scale) });
        let breaks = plain.chain(details.exact_prices.iter().copied());
        let reached = breaks.filter(|it| it.supplier == supplier && it.from <= quantity);
        // An ordinary price break with a price of zero means that the price is unknown.
        let best = reached.max_by_key(|it| it.from)?;
        (best.price.amount.0 > 0 || details.exact_prices.contains(&best)).then_some(best.price)
    }

    /// Returns the agreed price of an ordered purchase, if it has one.
    #[must_use]
    pub fn purchase_price(&self, id: PurchaseId) -> Option<ExactPrice> {
        self.exact_purchase_price(id).or_else(|| {
            let (price, scale) = (self.purchase_terms(id)?.price, self.asset(self.purchase(id)?.item)?.scale);
            (price.0 > 0).then(|| ExactPrice::per_unit(price, scale))
        })
    }

    /// Returns the agreed price of an ordered purchase, if the price in its terms is rounded.
    #[must_use]
    pub fn exact_purchase_price(&self, id: PurchaseId) -> Option<ExactPrice> {
        self.plants.exact_prices.get(&id).copied()
    }

    /// Checks that every stored exact price is valid and belongs to an ordered purchase.
    pub(super) fn check_purchase_prices(&self) -> Result<(), Rejection> {
        self.plants.exact_prices.iter().try_for_each(|(id, price)| {
            self.purchase_terms(*id).ok_or(Rejection::PurchaseNotOrdered)?;
            if price.is_valid() { Ok(()) } else { Err(Rejection::Overflow) }
        })
    }
}
