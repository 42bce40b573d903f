//! Other forms of commands, which released clients send and released logs contain.
//!
//! The ledger has one command per operation. That command records the form in which it arrived, and is encoded in that
//! form again: its fingerprint must stay the same, or a retry would not be recognised.

use super::master_data::{DescribeItem, UpdateItem};
use super::orders::{AmendOrder, ReplaceOrder};
use super::receipts::{Receipt, ReceiptTerms, ReceiveGoods};
use super::rework::{Disassemble, Salvage};
use super::supply::{PlacePricedOrder, PlacePurchaseOrder};
use super::{ReceivePurchase, ReceiveStock, SetMarketSchedule, SetTradingHours};
use crate::codec::Form;

impl Form<AmendOrder> for ReplaceOrder {
    #[inline]
    fn of(amend: &AmendOrder) -> Option<Self> {
        let AmendOrder { account, order, quantity, price, stop: None, older_form: true } = *amend else { return None };
        Some(Self { account, order, quantity: quantity?, price })
    }

    #[inline]
    fn translate(self) -> AmendOrder {
        let Self { account, order, quantity, price } = self;
        AmendOrder { account, order, quantity: Some(quantity), price, stop: None, older_form: true }
    }
}

impl Form<SetTradingHours> for SetMarketSchedule {
    #[inline]
    fn of(hours: &SetTradingHours) -> Option<Self> {
        hours.older_form.then(|| Self { market: hours.market, changes: hours.changes.clone() })
    }

    #[inline]
    fn translate(self) -> SetTradingHours {
        SetTradingHours { market: self.market, changes: self.changes, calendar: None, older_form: true }
    }
}

impl Form<UpdateItem> for DescribeItem {
    #[inline]
    fn of(update: &UpdateItem) -> Option<Self> {
        update.older_form.then(|| update.describe.clone())
    }

    #[inline]
    fn translate(self) -> UpdateItem {
        UpdateItem { describe: self, older_form: true, ..UpdateItem::default() }
    }
}

impl Form<ReceiveGoods> for ReceiveStock {
    #[inline]
    fn of(goods: &ReceiveGoods) -> Option<Self> {
        let Receipt::Stock(stock) = &goods.receipt else { return None };
        goods.older_form.then(|| stock.clone())
    }

    #[inline]
    fn translate(self) -> ReceiveGoods {
        ReceiveGoods { receipt: Receipt::Stock(self), terms: ReceiptTerms::default(), older_form: true }
    }
}

impl Form<ReceiveGoods> for ReceivePurchase {
    #[inline]
    fn of(goods: &ReceiveGoods) -> Option<Self> {
        let Receipt::Purchase(purchase) = &goods.receipt else { return None };
        goods.older_form.then(|| purchase.clone())
    }

    #[inline]
    fn translate(self) -> ReceiveGoods {
        ReceiveGoods { receipt: Receipt::Purchase(self), terms: ReceiptTerms::default(), older_form: true }
    }
}

impl Form<PlacePricedOrder> for PlacePurchaseOrder {
    #[inline]
    fn of(priced: &PlacePricedOrder) -> Option<Self> {
        priced.older_form.then(|| priced.order.clone())
    }

    #[inline]
    fn translate(self) -> PlacePricedOrder {
        PlacePricedOrder { prices: vec![None; self.lines.len()], order: self, older_form: true }
    }
}

impl Form<Disassemble> for Salvage {
    #[inline]
    fn of(disassemble: &Disassemble) -> Option<Self> {
        let reason = disassemble.release_reason?;
        Some(Self { disassemble: Disassemble { release_reason: None, ..disassemble.clone() }, reason })
    }

    #[inline]
    fn translate(self) -> Disassemble {
        Disassemble { release_reason: Some(self.reason), ..self.disassemble }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{Decode as _, Encode};
    use crate::command::{Body, Material, OrderRef};
    use crate::types::{AccountId, AssetId, Code, MarketId, OrderId, PlantId, PurchaseId, Quantity};

    fn assert_released_encoding(tag: u8, level: u32, form: impl Encode + Into<Body>) {
        let bytes = [vec![tag], form.to_bytes()].concat();
        let body: Body = form.into();
        assert_eq!((body.tag(), body.since()), (tag, level));
        assert_eq!(body.to_bytes(), bytes);
        assert_eq!(Body::from_bytes(&bytes), Ok(body));
    }

    #[test]
    fn each_form_keeps_its_tag_level_and_bytes() {
        let account = AccountId(1);
        let location = AccountId(2);
        let asset = AssetId(3);
        let quantity = Quantity(4);
        let code = Code::new("A").expect("a valid code");

        let order = OrderRef::OrderId(OrderId(5));
        assert_released_encoding(21, 1, ReplaceOrder { account, order, quantity, price: None });
        assert_released_encoding(27, 2, SetMarketSchedule { market: MarketId(6), changes: Vec::new() });
        assert_released_encoding(34, 2, DescribeItem { asset, ..DescribeItem::default() });
        assert_released_encoding(40, 1, ReceiveStock { location, asset, quantity, from: account, lot: Some(code) });
        assert_released_encoding(
            64,
            1,
            ReceivePurchase {
                purchase: PurchaseId(7),
                quantity,
                receipt: None,
                earlier_receipt: None,
                refuse_ambiguous: false,
            },
        );

        let order = PlacePurchaseOrder { plant: PlantId(8), location, supplier: account, number: code, lines: vec![] };
        assert_released_encoding(67, 2, order);

        let product = Material { component: asset, quantity, lot: None };
        let disassemble = Disassemble { location, product, recovered: Vec::new(), options: None, release_reason: None };
        assert_released_encoding(49, 3, Salvage { disassemble, reason: code });
    }
}
