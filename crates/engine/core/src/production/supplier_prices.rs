//! Suppliers' list prices and the prices of ordered purchases.
//!
//! A [`Price`] holds most of them. The rest, such as prices per pack, are stored separately as [`ExactPrice`]s.

use super::items::fits;
use super::records::ItemDetails;
use crate::command::{Supplier, SupplierPrice};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId, ExactPrice, Price, PurchaseId, Quantity};

impl ExactPrice {
    /// Returns the price of one whole unit of an asset with `scale` decimal places, rounded and limited to 63 bits.
    #[must_use]
    pub fn rounded(self, scale: u8) -> Price {
        let total = self.total(Self::per_unit(Price(0), scale).per);
        Price(i64::try_from(total).unwrap_or(i64::MAX).unsigned_abs())
    }

    /// Returns the price of one whole unit as a [`Price`], or `None` if that would require rounding. Also returns
    /// `None` for a price of zero, because a zero [`Price`] means that the price is unknown.
    #[must_use]
    pub fn as_price(self, scale: u8) -> Option<Price> {
        let rounded = self.rounded(scale);
        let (unit, per) = (u128::from(Self::UNIT), u128::from(self.per.0));
        let whole_unit = u128::from(Self::per_unit(rounded, scale).per.0);
        // Compares (amount + millionths / unit) / per with rounded / whole_unit, in steps that fit in 128 bits.
        let fraction = u128::from(self.millionths) * whole_unit;
        let is_exact = fraction.is_multiple_of(unit)
            && u128::from(self.amount.0) * whole_unit + fraction / unit == u128::from(rounded.0) * per;
        (is_exact && rounded.0 > 0).then_some(rounded)
    }
}

impl Supplier {
    fn has_break_at(&self, quantity: Quantity) -> bool {
        self.prices.iter().any(|it| it.from == quantity)
    }
}

impl ItemDetails {
    fn supplier(&self, account: AccountId) -> Option<&Supplier> {
        self.suppliers.iter().find(|it| it.account == account)
    }

    /// Drops the exact prices of removed suppliers. Also drops an exact price if its supplier has an ordinary price
    /// break at the same quantity, which replaces it.
    pub(super) fn drop_replaced_prices(&mut self) {
        let mut prices = std::mem::take(&mut self.exact_prices);
        prices.retain(|it| self.supplier(it.supplier).is_some_and(|supplier| !supplier.has_break_at(it.from)));
        self.exact_prices = prices;
    }

    pub(super) fn check_exact_prices(&self) -> Result<(), Rejection> {
        for (index, exact) in self.exact_prices.iter().enumerate() {
            let supplier = self.supplier(exact.supplier).ok_or(Rejection::UnknownAccount)?;
            let earlier = || self.exact_prices[..index].iter().filter(|other| other.supplier == exact.supplier);
            let is_duplicate = supplier.has_break_at(exact.from) || earlier().any(|other| other.from == exact.from);
            if is_duplicate || earlier().count() >= Supplier::PRICES_MAX || !fits(exact.from) || !exact.price.is_valid()
            {
                return Err(Rejection::Overflow);
            }
        }
        Ok(())
    }
}

impl Ledger {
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
        self.production.exact_prices.get(&id).copied()
    }

    /// Checks that every stored exact price is valid and belongs to an ordered purchase.
    pub(super) fn check_purchase_prices(&self) -> Result<(), Rejection> {
        self.production.exact_prices.iter().try_for_each(|(id, price)| {
            self.purchase_terms(*id).ok_or(Rejection::PurchaseNotOrdered)?;
            if price.is_valid() { Ok(()) } else { Err(Rejection::Overflow) }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_exact_nonzero_price_converts_to_a_plain_price() {
        let most = i64::MAX.unsigned_abs();
        for (amount, millionths, per, scale, rounded, is_exact) in [
            (6_000, 0, 12, 0, 500, true),
            (2_100, 0, 5_000, 0, 0, false),
            (100, 0, 3, 0, 33, false),
            (0, 420_000, 1, 2, 42, true),
            (0, 425_000, 1, 2, 43, false),
            (0, 0, 1, 0, 0, false),
            (most, 999_999, 1, 18, most, false),
        ] {
            let price = ExactPrice { amount: Price(amount), millionths, per: Quantity(per) };
            assert_eq!(price.rounded(scale), Price(rounded), "{price:?}");
            assert_eq!(price.as_price(scale), is_exact.then_some(Price(rounded)), "{price:?}");
        }
    }
}
