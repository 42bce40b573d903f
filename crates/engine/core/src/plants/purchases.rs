//! Planned purchases, from planning until receipt.
//!
//! A planned purchase reserves nothing and is not an order on a market. Every calculation treats it as a scheduled
//! receipt. Received goods must be reported with a command, unless the purchase is linked to an order on a market,
//! whose trades count as receipts automatically.

use std::collections::BTreeMap;

use super::Plants;
use super::hooks::PlantsHooks;
use super::items::fits;
use super::records::{Purchase, PurchaseTerms};
use crate::base::slots::Slab;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{BuyPurchase, ClosePurchase, LinkPurchase, NewOrder, OrderRef, ReceivePurchase, ReceiveStock};
use crate::event::{EventBody, PurchaseClosed, PurchaseLinked, PurchasePlanned, PurchaseReceived};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, CommandId, ExactPrice, MarketId, PurchaseId, Quantity, Side};
use crate::venue::records::Order;

/// All open purchases.
#[derive(Debug, Default)]
pub struct Purchases {
    /// The purchases.
    pub entries: Slab<Purchase>,
    /// The slot of each purchase, by id.
    pub by_id: BTreeMap<PurchaseId, Slot>,
    /// The slot of each purchase, by item and id.
    pub by_item: BTreeMap<(AssetId, PurchaseId), Slot>,
    /// The purchases that are linked to an order, by the order's account and client order id.
    pub by_order: BTreeMap<(AccountId, CommandId), Slot>,
    /// The terms of the ordered purchases, by purchase slot.
    pub terms: BTreeMap<Slot, PurchaseTerms>,
}

impl Purchases {
    /// Returns whether any purchase is linked to an order, so that trades may be receipts.
    #[inline]
    pub fn has_links(&self) -> bool {
        !self.by_order.is_empty()
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(super) fn plan_purchase(&mut self, purchase: Purchase, cx: &mut Context<'_>) {
        self.add_purchase(purchase);
        self.emit(EventBody::PurchasePlanned(Box::new(PurchasePlanned { purchase })), cx);
    }

    pub(super) fn add_purchase(&mut self, purchase: Purchase) -> Slot {
        let slot = self.plants.purchases.entries.insert(purchase);
        self.plants.purchases.by_id.insert(purchase.id, slot);
        self.plants.purchases.by_item.insert((purchase.item, purchase.id), slot);
        self.plants.on_order.expect_bought(&purchase);
        self.plants.groups.insert(slot, &purchase);
        self.update_usage(|usage, ledger| usage.add_use(ledger, purchase.plant, purchase.item));
        self.touch(Table::Purchase, slot);
        slot
    }

    /// Stores a purchase and updates the on-order totals.
    pub(super) fn put_purchase(&mut self, slot: Slot, purchase: Purchase) {
        let before = std::mem::replace(&mut self.plants.purchases.entries[slot], purchase);
        self.plants.on_order.forget_bought(&before);
        self.plants.on_order.expect_bought(&purchase);
        self.touch(Table::Purchase, slot);
    }

    /// Records a receipt against a purchase. Receiving more than the purchase's quantity leaves nothing outstanding. An
    /// excess above [`Purchase::EXCESS_PERCENT_MAX`] is probably a typing error or the wrong unit, so it is rejected
    /// unless `allow_excess` is set.
    pub(super) fn receive_against_purchase(
        &mut self,
        receive: &ReceivePurchase,
        allow_excess: bool,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let slot = self.plants.known_purchase(receive.purchase)?;
        let mut purchase = self.plants.purchases.entries[slot];
        let received = purchase.received.0.checked_add(receive.quantity.0).map(Quantity);
        let received = received.filter(|&sum| receive.quantity > Quantity(0) && fits(sum));
        purchase.received = received.ok_or(Rejection::Overflow)?;
        let limit = u128::from(purchase.quantity.0) * u128::from(100 + Purchase::EXCESS_PERCENT_MAX) / 100;
        if !allow_excess && u128::from(purchase.received.0) > limit {
            let figures = [Figure::Requested(purchase.received.0.into()), Figure::Maximum(limit.cast_signed())];
            return Err(self.explain_for(Rejection::ReceiptAboveOrder, purchase.location, purchase.item, figures, cx));
        }
        let mut receipts = None;
        if let Some(receipt) = receive.receipt {
            let (location, asset, quantity) = (purchase.location, purchase.item, receive.quantity);
            let (from, lot) = (receipt.from, receipt.lot);
            self.receive_purchased(&ReceiveStock { location, asset, quantity, from, lot }, cx)?;
        } else if self.has(Rule::DocumentsRecorded) {
            receipts = Some(self.receipts_to_assign(&purchase, receive, cx)?);
        }

        self.put_received(
            slot,
            PurchaseReceived { purchase, quantity: receive.quantity, receipts, has_ended: false },
            cx,
        );
        Ok(())
    }

    pub(crate) fn close_purchase(&mut self, close: &ClosePurchase, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.plants.known_purchase(close.purchase)?;
        let purchase = self.plants.purchases.entries[slot];
        self.forget_purchase(slot);
        self.touch(Table::Purchase, slot);
        self.emit(EventBody::PurchaseClosed(Box::new(PurchaseClosed { purchase })), cx);
        Ok(())
    }

    /// Returns the purchase to which a new order will be linked. The order never replaces the purchase's link to
    /// another open order, because that order's trades would silently stop counting as receipts. Only an explicit
    /// [`LinkPurchase`] can replace such a link.
    pub(crate) fn purchase_to_buy(
        &self,
        id: CommandId,
        buy: &BuyPurchase,
        cx: &Context<'_>,
    ) -> Result<Slot, Rejection> {
        let slot = self.plants.known_purchase(buy.purchase)?;
        self.plants.check_not_ordered(slot)?;
        let BuyPurchase { order: NewOrder { account, market, side, .. }, .. } = buy;
        self.check_buys(slot, *account, *market, *side)?;
        self.plants.check_unlinked(slot, Some(id))?;
        let Purchase { location, order: before, .. } = self.plants.purchases.entries[slot];
        if before.is_some_and(|order| self.find_open(location, OrderRef::ClientOrderId(order), cx).is_ok()) {
            return Err(Rejection::PurchaseLinked);
        }
        Ok(slot)
    }

    pub(crate) fn link_purchase(&mut self, link: &LinkPurchase, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.plants.known_purchase(link.purchase)?;
        self.plants.check_not_ordered(slot)?;
        self.plants.check_unlinked(slot, link.order)?;
        if let Some(id) = link.order {
            let location = self.plants.purchases.entries[slot].location;
            let at = self.find_open(location, OrderRef::ClientOrderId(id), cx)?;
            let Order { account, market, side, .. } = self.venue.orders().entries[at].order;
            self.check_buys(slot, account, market, side)?;
        }
        self.set_link(slot, link.order, cx);
        Ok(())
    }

    /// Rejects an order that does not buy the purchase's item for the purchase's location.
    fn check_buys(&self, slot: Slot, account: AccountId, market: MarketId, side: Side) -> Result<(), Rejection> {
        let Purchase { location, item, .. } = self.plants.purchases.entries[slot];
        let base = self.market(market).ok_or(Rejection::UnknownMarket)?.base;
        let buys = (account, side, base) == (location, Side::Buy, item);
        if buys { Ok(()) } else { Err(Rejection::NotThePurchase) }
    }

    /// Links a purchase to an order, or unlinks it if `order` is `None`.
    pub(crate) fn set_link(&mut self, slot: Slot, order: Option<CommandId>, cx: &mut Context<'_>) {
        let purchases = &mut self.plants.purchases;
        let mut purchase = purchases.entries[slot];
        let key = |order| (purchase.location, order);
        purchase.order.map(|order| purchases.by_order.remove(&key(order)));
        order.map(|order| purchases.by_order.insert(key(order), slot));
        purchase.order = order;
        purchases.entries[slot] = purchase;
        self.touch(Table::Purchase, slot);
        self.emit(EventBody::PurchaseLinked(Box::new(PurchaseLinked { purchase })), cx);
    }

    /// Records the trade that was just emitted as a receipt if the buyer's order is linked to a planned purchase.
    /// Returns whether a receipt was recorded.
    pub(crate) fn receive_bought(
        &mut self,
        (buyer, order): (AccountId, CommandId),
        asset: AssetId,
        quantity: Quantity,
        cx: &mut Context<'_>,
    ) -> bool {
        let purchases = &self.plants.purchases;
        let Some(&slot) = purchases.by_order.get(&(buyer, order)) else {
            return false;
        };
        let mut purchase = purchases.entries[slot];
        if purchase.item != asset {
            return false;
        }
        // No overflow: the received quantity is below the total, and a trade's quantity fits in 63 bits.
        purchase.received.0 += quantity.0;
        self.put_received(slot, PurchaseReceived { purchase, quantity, receipts: None, has_ended: false }, cx);
        true
    }

    fn put_received(&mut self, slot: Slot, mut received: PurchaseReceived, cx: &mut Context<'_>) {
        self.put_purchase(slot, received.purchase);
        if received.purchase.outstanding() == 0 && !self.plants.purchases.terms.contains_key(&slot) {
            self.forget_purchase(slot);
            received.has_ended = self.has(Rule::DocumentsRecorded);
        }
        self.emit(EventBody::PurchaseReceived(Box::new(received)), cx);
    }

    fn forget_purchase(&mut self, slot: Slot) {
        let purchases = &mut self.plants.purchases;
        let purchase = purchases.entries.remove(slot);
        let was_ordered = purchases.terms.remove(&slot).is_some();
        self.plants.on_order.forget_bought(&purchase);
        self.plants.groups.remove(&purchase);
        purchases.by_id.remove(&purchase.id);
        purchases.by_item.remove(&(purchase.item, purchase.id));
        purchase.order.map(|order| purchases.by_order.remove(&(purchase.location, order)));
        if was_ordered {
            self.touch(Table::PurchaseTerms, slot);
        }
        if self.plants.exact_prices.remove(&purchase.id).is_some() {
            self.put_pieces(PieceKey::PurchasePrice(purchase.id), None::<&ExactPrice>);
        }
    }
}

impl Plants {
    /// Returns whether any order is linked to a purchase.
    #[inline]
    pub(crate) fn has_linked_orders(&self) -> bool {
        self.purchases.has_links()
    }

    pub(crate) fn is_linked_order(&self, account: AccountId, id: CommandId) -> bool {
        self.purchases.by_order.contains_key(&(account, id))
    }

    /// Rejects an order that is linked to another purchase.
    fn check_unlinked(&self, slot: Slot, order: Option<CommandId>) -> Result<(), Rejection> {
        let purchases = &self.purchases;
        let location = purchases.entries[slot].location;
        let other = order.and_then(|order| purchases.by_order.get(&(location, order)));
        if other.is_some_and(|&other| other != slot) { Err(Rejection::OrderLinked) } else { Ok(()) }
    }

    pub(super) fn known_purchase(&self, id: PurchaseId) -> Result<Slot, Rejection> {
        self.purchases.by_id.get(&id).copied().ok_or(Rejection::UnknownPurchase)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CreatePlan, FirmPlan, NewOrder, OrderToFirm, PurchaseReceipt, ReleaseWorkOrder};
    use crate::fixture::{ANN, BOB, ISSUER, USD, limit, transfer};
    use crate::shop::{PLANT, SHELF, SUPPLIER, Shop, WHEEL, cart, code};
    use crate::types::{Day, MarketId, OverIssue, PlanId, Side, TimeInForce};

    fn planned(shop: &mut Shop, quantity: u64) -> PurchaseId {
        let record = shop.send(Body::CreatePlan(CreatePlan { plant: PLANT, name: code("SPRING") }));
        let (release, due, pegs) = (Day(1), Day(3), Vec::new());
        let order = OrderToFirm { item: WHEEL, version: None, quantity: Quantity(quantity), release, due, pegs };
        let firm = shop.send(Body::FirmPlan(FirmPlan {
            plan: PlanId(record.sequence.0),
            computed_at: record.sequence,
            location: SHELF,
            output: SHELF,
            backflush: false,
            over_issue: OverIssue::Refuse,
            orders: vec![order],
            more: false,
        }));
        PurchaseId(firm.sequence.0)
    }

    fn receive(purchase: PurchaseId, quantity: u64, from: Option<crate::types::AccountId>) -> Body {
        let receipt = from.map(|from| PurchaseReceipt { from, lot: None });
        Body::from(ReceivePurchase {
            purchase,
            quantity: Quantity(quantity),
            receipt,
            earlier_receipt: None,
            refuse_ambiguous: false,
        })
    }

    #[test]
    fn purchase_stays_open_until_fully_received() {
        let mut shop = Shop::new();
        let purchase = planned(&mut shop, 10);
        shop.accept(receive(purchase, 4, Some(SUPPLIER)));
        assert_eq!(shop.ledger.purchase(purchase).map(Purchase::outstanding), Some(6));
        let stock = shop.ledger.item_stock(PLANT, WHEEL);
        assert_eq!((stock.on_hand, stock.on_order), (4, 6));
        // The source account does not have the goods, so nothing is received.
        assert_eq!(shop.expect_rejection(receive(purchase, 7, Some(ANN))), Rejection::InsufficientAvailable);
        shop.accept(receive(purchase, 7, Some(SUPPLIER)));
        let stock = shop.ledger.item_stock(PLANT, WHEEL);
        assert_eq!((stock.on_hand, stock.on_order), (11, 0), "one extra unit was received");
        assert_eq!(shop.expect_rejection(receive(purchase, 1, None)), Rejection::UnknownPurchase);
    }

    #[test]
    fn goods_bought_on_a_market_can_be_reserved() {
        let mut shop = Shop::stocked();
        let market = shop.open_market(WHEEL);
        let order = shop.create(cart(6));
        let purchase = planned(&mut shop, 4);
        shop.accept(Body::Transfer(transfer(ISSUER, ANN, WHEEL, 4)));
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, USD, 100)));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(ANN, Side::Sell, 4, 5) }));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Buy, 4, 5) }));
        shop.accept(receive(purchase, 4, None));
        shop.accept(Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order: order, partial: false }));
        assert_eq!(shop.balance(SHELF, WHEEL), (24, 24));
        assert_eq!(shop.ledger.purchase(purchase), None);
    }

    fn link(purchase: PurchaseId, order: Option<CommandId>) -> Body {
        Body::LinkPurchase(LinkPurchase { purchase, order })
    }

    fn buy(purchase: PurchaseId, order: NewOrder) -> Body {
        Body::BuyPurchase(BuyPurchase { purchase, order })
    }

    /// Creates a shop in which Ann offers ten wheels at a price of 5 and the shelf account has money.
    fn with_offers() -> (Shop, MarketId) {
        let mut shop = Shop::new();
        let market = shop.open_market(WHEEL);
        shop.accept(Body::Transfer(transfer(ISSUER, ANN, WHEEL, 30)));
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, USD, 1_000)));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(ANN, Side::Sell, 10, 5) }));
        (shop, market)
    }

    #[test]
    fn trades_of_the_order_that_buys_a_purchase_are_its_receipts() {
        let (mut shop, market) = with_offers();
        let purchase = planned(&mut shop, 14);
        let sell = |quantity| Body::NewOrder(NewOrder { market, ..limit(ANN, Side::Sell, quantity, 5) });
        let stock = |shop: &Shop| {
            let stock = shop.ledger.item_stock(PLANT, WHEEL);
            (stock.on_hand, stock.on_order)
        };
        // Ten units trade on entry, as taker. Three more trade later, as maker.
        let events = shop.accept(buy(purchase, NewOrder { market, ..limit(SHELF, Side::Buy, 20, 5) }));
        assert!(matches!(&events[1], EventBody::PurchaseLinked(_)), "{events:?}");
        assert!(
            matches!(&events[3], EventBody::PurchaseReceived(receipt_event) if receipt_event.quantity == Quantity(10)),
            "{events:?}"
        );
        assert_eq!(stock(&shop), (10, 4));
        shop.accept(sell(3));
        assert_eq!(stock(&shop), (13, 1));
        // An over-delivery is also a receipt. It ends the purchase, so later trades are ordinary trades.
        shop.accept(sell(2));
        assert_eq!((shop.ledger.purchase(purchase), stock(&shop)), (None, (15, 0)));
        assert!(matches!(shop.accept(sell(1)).last(), Some(EventBody::Trade(_))));
        shop.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn fill_or_kill_counts_receipts_towards_the_step_limit() {
        // A trade and its purchase receipt each count towards the match limit of 65,536 per incoming order.
        let most = 1 << 15;
        for (quantity, fits) in [(most, true), (most + 1, false)] {
            let (mut shop, market) = with_offers();
            let purchase = planned(&mut shop, quantity);
            shop.accept(Body::Transfer(transfer(ISSUER, ANN, WHEEL, quantity as i64)));
            shop.accept(Body::Transfer(transfer(ISSUER, SHELF, USD, quantity as i64)));
            let offer = Body::NewOrder(NewOrder { market, ..limit(ANN, Side::Sell, 1, 1) });
            shop.propose(false, vec![offer; quantity as usize]);
            let time_in_force = TimeInForce::FillOrKill;
            let order = NewOrder { market, time_in_force, ..limit(SHELF, Side::Buy, quantity, 1) };
            if fits {
                shop.accept(buy(purchase, order));
            } else {
                assert_eq!(shop.expect_rejection(buy(purchase, order)), Rejection::NotFillable);
            }
            assert_eq!(shop.ledger.purchase(purchase).is_none(), fits);
        }
    }

    #[test]
    fn an_order_buys_one_purchase_of_its_own_location_and_item() {
        let (mut shop, market) = with_offers();
        let (first, second) = (planned(&mut shop, 5), planned(&mut shop, 5));
        let rest = |price| NewOrder { market, ..limit(SHELF, Side::Buy, 1, price) };
        let [one, other] = [1, 2].map(|price| {
            let id = shop.id_of_next(1);
            shop.accept(Body::NewOrder(rest(price)));
            id
        });
        assert_eq!(shop.expect_rejection(link(PurchaseId(9_999), Some(one))), Rejection::UnknownPurchase);
        shop.accept(link(first, Some(one)));
        shop.accept(link(first, Some(one)));
        assert_eq!(shop.expect_rejection(link(second, Some(one))), Rejection::OrderLinked);
        shop.accept(link(first, Some(other)));
        shop.accept(link(second, Some(one)));
        shop.accept(link(first, None));
        shop.accept(Body::ClosePurchase(ClosePurchase { purchase: second }));
        shop.accept(link(first, Some(one)));
        shop.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn an_order_that_does_not_buy_the_purchase_is_not_linked() {
        let (mut shop, market) = with_offers();
        let purchase = planned(&mut shop, 5);
        let wheels = |account, side| NewOrder { market, ..limit(account, side, 1, 1) };
        let (sold, of_bob, of_bolts) =
            (wheels(SHELF, Side::Sell), wheels(BOB, Side::Buy), limit(SHELF, Side::Buy, 1, 1));
        for order in [&sold, &of_bob, &of_bolts] {
            assert_eq!(shop.expect_rejection(buy(purchase, order.clone())), Rejection::NotThePurchase);
        }
        // Orders that would be rejected even without a purchase: one for insufficient funds, and one for an unknown
        // market.
        let unaffordable = NewOrder { market, ..limit(SHELF, Side::Buy, 1, 100_000) };
        assert_eq!(shop.expect_rejection(buy(purchase, unaffordable)), Rejection::InsufficientAvailable);
        let nowhere = NewOrder { market: MarketId(99), ..limit(SHELF, Side::Buy, 1, 1) };
        assert_eq!(shop.expect_rejection(buy(purchase, nowhere)), Rejection::UnknownMarket);
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, WHEEL, 1)));
        let higher_offer = NewOrder { market, ..limit(SHELF, Side::Sell, 1, 9) };
        for (order, reason) in [(higher_offer, Rejection::NotThePurchase), (of_bolts, Rejection::NotThePurchase)] {
            let id = shop.id_of_next(1);
            shop.accept(Body::NewOrder(order));
            assert_eq!(shop.expect_rejection(link(purchase, Some(id))), reason);
        }
        assert_eq!(shop.expect_rejection(link(purchase, Some(CommandId(77_777)))), Rejection::UnknownOrder);
        let id = shop.id_of_next(1);
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Buy, 1, 5) }));
        assert_eq!(shop.expect_rejection(link(purchase, Some(id))), Rejection::OrderNotOpen, "it was filled");
        assert_eq!(shop.ledger.purchase(purchase).expect("the purchase is open").order, None);
    }

    #[test]
    fn closed_purchase_is_not_on_order() {
        let mut shop = Shop::new();
        let purchase = planned(&mut shop, 10);
        for quantity in [0, u64::MAX] {
            assert_eq!(shop.expect_rejection(receive(purchase, quantity, None)), Rejection::Overflow);
        }
        shop.accept(Body::ClosePurchase(ClosePurchase { purchase }));
        assert_eq!(shop.ledger.item_stock(PLANT, WHEEL).on_order, 0);
        let close = Body::ClosePurchase(ClosePurchase { purchase });
        assert_eq!(shop.expect_rejection(close), Rejection::UnknownPurchase);
    }
}
