//! Models returns from customers: the deliveries that they match, and the undos that they prevent.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::Rejection;
use counterfoil_core::command::ReceiveStock;
use counterfoil_core::event::{EventBody, StockMoved, Valuation};
use counterfoil_core::types::{AccountId, AssetId, Code, CommandId, Sequence};

use super::costs::{Cost, Kind, Label, List, total};
use super::movements::{Shipment, receipt_terms, reversed_by, transfer_of};
use super::purchases::purchase_of;
use super::{Model, StockId, Values};
use crate::model::Gap;
use crate::model::lots::Movement;
use crate::model::undo::{NARROW_UNDO_RULES, Original, Received, UNDO_RULES};

/// An event in which a transfer, a leg or a trade moved goods.
#[derive(Debug, Clone, Copy)]
struct Settlement {
    event: u64,
    original: Original,
    from: AccountId,
    to: AccountId,
    asset: AssetId,
    /// Whether valued goods left a plant, other than by a reversal.
    is_delivery: bool,
    /// If the event undid a refund: the payment.
    repeats: Option<CommandId>,
}

/// Goods that an account sends back. `lot` is `None` if their lot is unknown.
#[derive(Debug, Clone, Copy)]
struct Return {
    from: AccountId,
    item: AssetId,
    lot: Option<Code>,
    quantity: i128,
}

impl Return {
    fn of(receipt: &ReceiveStock) -> Self {
        Self { from: receipt.from, item: receipt.asset, lot: receipt.lot, quantity: receipt.quantity.0.into() }
    }

    const fn list(self) -> List {
        List::SentTo(self.from, self.item)
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Returns {
    settlements: Vec<Settlement>,
    /// Each return with its delivery.
    matched: Vec<(u64, Return)>,
    /// The events of which an undo can take only the units that are left.
    limited: BTreeSet<u64>,
    /// The events that cannot be undone.
    locked: BTreeSet<u64>,
    /// The tracked units that came back from each account without a known lot, and took the cost of any lot.
    unmatched: BTreeMap<(AccountId, AssetId), i128>,
}

impl Model {
    pub(super) fn note_settlement(&mut self, record: &[EventBody], body: &EventBody, movements: &[Movement]) {
        let event = self.values.event;
        let (original, from, to, asset) = match (transfer_of(body), movements, body) {
            (Some(original), [debit, credit], _) => (original, debit.account, credit.account, debit.asset),
            (_, _, EventBody::Trade(_) | EventBody::TradeSettled(_)) => {
                let trade = self.find_trade(Sequence(event)).expect("the event is a trade");
                let base = self.market(trade.terms.market).expect("a trade's market exists").0.base;
                (Original::Trade(trade.id), trade.terms.seller, trade.terms.buyer, base)
            }
            _ => return,
        };
        let reversed = reversed_by(record);
        let is_delivery = self.stock_at(from, asset).is_some() && reversed.is_empty();
        let repeats = reversed.get(1).copied();
        self.values.returns.settlements.push(Settlement { event, original, from, to, asset, is_delivery, repeats });
    }

    /// Notes that a record delivered nothing of an item if its other legs brought the goods back.
    pub(super) fn net_settlements(&mut self) {
        let Values { returns, changes, .. } = &mut self.values;
        for settlement in returns.settlements.iter_mut().rev().take_while(|it| it.event > self.sequence) {
            let mut of_item = changes.iter().filter(|((row, _), _)| row.stock.item == settlement.asset);
            settlement.is_delivery &= of_item.any(|(_, change)| change.quantity < 0);
        }
    }

    /// Returns whether an account has deliveries of an item left to return.
    pub(in crate::model) fn has_unreturned_goods(&self, account: AccountId, item: AssetId) -> bool {
        self.values.costs.of(List::SentTo(account, item)).any(Cost::is_delivery)
    }

    /// Rejects a return of more than is left of the delivery that it specifies.
    pub(in crate::model) fn check_delivery(
        &self,
        receipt: &ReceiveStock,
        delivery: Sequence,
        rejections: &mut Vec<Rejection>,
    ) {
        let goods = Return::of(receipt);
        let left = self.values.costs.quantity(goods.list(), |it| {
            it.is(Label::of_event(delivery.0))
                && (self.level < UNDO_RULES || it.is_delivery() && it.may_have(goods.lot))
        });
        let is_known = self.plant_of(goods.from).is_none() && left >= goods.quantity.max(1);
        rejections.extend((!is_known).then_some(Rejection::UnknownDelivery));
    }

    /// Returns the lots of a delivery that a receipt can bring back.
    pub(in crate::model) fn unreturned_lots(&self, receipt: &ReceiveStock, delivery: Sequence) -> Vec<Received> {
        self.lots_left(Return::of(receipt), delivery.0)
    }

    fn lots_delivered(&self, goods: Return, delivery: u64) -> Vec<Received> {
        let own = self.delivered_by(Sequence(delivery)).iter();
        own.filter(|it| (it.account, it.asset) == (goods.from, goods.item)).copied().collect()
    }

    fn lots_left(&self, goods: Return, delivery: u64) -> Vec<Received> {
        let mut lots = self.lots_delivered(goods, delivery);
        let earlier = self.values.returns.matched.iter().filter(|it| it.0 == delivery && it.1.lot.is_some());
        let earlier: Vec<Return> = earlier.map(|it| it.1).collect();
        let is_corrected = self.cancelled_trades.contains(&Sequence(delivery));
        if goods.lot.is_some() && self.settlement_at(delivery).is_some() && !is_corrected {
            // A partial reversal, or a return without a lot, has taken the last units.
            let mut standing = self.values.costs.quantity(goods.list(), |it| it.is(Label::of_event(delivery)));
            standing += earlier.iter().map(|it| it.quantity).sum::<i128>();
            for lot in &mut lots {
                lot.quantity = lot.quantity.min(standing);
                standing -= lot.quantity;
            }
        }
        for mut returned in earlier {
            for lot in lots.iter_mut().filter(|it| Some(it.number) == returned.lot) {
                let part = lot.quantity.min(returned.quantity);
                lot.quantity -= part;
                returned.quantity -= part;
            }
        }
        lots.retain(|it| it.quantity > 0 && goods.lot.is_none_or(|lot| lot == it.number));
        lots
    }

    fn settlement_at(&self, event: u64) -> Option<Settlement> {
        self.values.returns.settlements.iter().find(|it| it.event == event).copied()
    }

    /// Returns the deliveries that goods may come from, newest first.
    fn deliveries_of(&self, goods: Return) -> Vec<u64> {
        let mut events = Vec::new();
        for cost in self.values.costs.of(goods.list()).rev().filter(|it| it.is_delivery() && it.may_have(goods.lot)) {
            events.extend(cost.label.event.filter(|event| !events.contains(event)));
        }
        events
    }

    /// Returns whether all goods of a delivery have come back, some of them in lots that the model and the core remember differently.
    pub(super) fn is_returned_by_lot(&self, delivery: u64) -> bool {
        let mut returns =
            self.values.returns.matched.iter().filter(|it| it.0 == delivery && it.1.lot.is_some() == (self.level < 5));
        returns.any(|(_, goods)| self.values.costs.quantity(goods.list(), |it| it.is(Label::of_event(delivery))) == 0)
    }

    /// Lets an undo take only the units that a movement has left. At feature level 4, it can take none.
    pub(super) fn limit_undo(&mut self, movement: Label) {
        if self.level >= NARROW_UNDO_RULES {
            self.values.returns.limited.extend(movement.event);
        } else if self.level >= UNDO_RULES {
            self.values.returns.locked.extend(movement.event);
        }
    }

    /// Locks the newest delivery of a lot that is bought back.
    pub(super) fn note_repurchase(&mut self, record: &[EventBody], receipt: &StockMoved) {
        let terms = receipt_terms(record);
        let is_bought = terms.price.is_some() && terms.delivery.is_none() && purchase_of(record).is_none();
        if is_bought && receipt.lot.is_some() && self.level >= UNDO_RULES {
            let goods = Return { from: receipt.from, item: receipt.asset, lot: receipt.lot, quantity: 0 };
            let newest = self.deliveries_of(goods).into_iter().find(|it| !self.lots_left(goods, *it).is_empty());
            self.values.returns.locked.extend(newest);
        }
    }

    fn note_return(&mut self, goods: Return, delivery: u64) {
        let lots: BTreeSet<Code> = self.lots_delivered(goods, delivery).iter().map(|it| it.number).collect();
        self.limit_undo(Label::of_event(delivery));
        let payment = self.settlement_at(delivery).and_then(|it| it.repeats);
        let returns = &mut self.values.returns;
        returns.matched.push((delivery, goods));
        returns.locked.extend((lots.len() > 1).then_some(delivery));
        for settlement in returns.settlements.iter().filter(|it| (it.to, it.asset) == (goods.from, goods.item)) {
            if matches!(settlement.original, Original::Leg(id, _) if Some(id) == payment) {
                returns.locked.insert(settlement.event);
            }
        }
    }

    /// Matches goods with the newest deliveries that have units of their lot left. Returns each with its quantity.
    fn match_return(&mut self, goods: Return) -> Vec<(u64, i128)> {
        let (mut matches, mut missing) = (Vec::new(), goods.quantity);
        for delivery in self.deliveries_of(goods) {
            let is_own = |it: &Cost| it.is(Label::of_event(delivery)) && it.is_delivery() && it.may_have(goods.lot);
            let mut quantity = missing.min(self.values.costs.quantity(goods.list(), is_own));
            if goods.lot.is_some() {
                quantity = quantity.min(self.lots_left(goods, delivery).iter().map(|it| it.quantity).sum());
            }
            if quantity > 0 {
                self.note_return(Return { quantity, ..goods }, delivery);
                matches.push((delivery, quantity));
                missing -= quantity;
            }
        }
        matches
    }

    /// Values the returned units of a receipt without a price. Returns their number.
    pub(super) fn receive_return(
        &mut self,
        stock: StockId,
        shipment: Shipment,
        delivery: Option<Sequence>,
        lot: Option<Code>,
    ) -> i128 {
        let goods = Return { from: shipment.from, item: shipment.item, lot, quantity: shipment.quantity };
        let shipment = Shipment { undoes: delivery.map(|it| Label::of_event(it.0)), ..shipment };
        if self.level >= UNDO_RULES {
            let knows_lots = lot.is_some() || !self.accounts[&goods.from].keeps_no_lots;
            match delivery {
                Some(delivery) => self.note_return(goods, delivery.0),
                None if self.values.costs.of(goods.list()).any(Cost::is_merged) => self.note_gap(Gap::MergedCosts),
                None if knows_lots && self.is_tracked(goods.item) => return self.return_by_lot(stock, shipment, goods),
                None => _ = self.match_return(goods),
            }
        }
        self.take_back_delivered(stock, shipment, lot).quantity
    }

    /// Values each lot of a receipt at the cost of its deliveries. Returns the number of units that are a return.
    fn return_by_lot(&mut self, stock: StockId, shipment: Shipment, goods: Return) -> i128 {
        let mut parts = Vec::new();
        for lot in self.moved_by(self.values.event).to_vec() {
            let matches = self.match_return(Return { lot: Some(lot.number), quantity: lot.quantity, ..goods });
            parts.extend(matches.into_iter().map(|(delivery, quantity)| (Label::of_event(delivery), quantity)));
        }
        // An earlier return without a lot may have taken the cost of these units. They then take any other.
        let unmatched = self.values.returns.unmatched.entry((goods.from, goods.item)).or_default();
        let displaced = (goods.quantity - parts.iter().map(|it| it.1).sum::<i128>()).min(*unmatched);
        *unmatched -= displaced;
        parts.push((Label::default(), displaced));
        let mut returned = 0;
        for (delivery, quantity) in parts {
            let part = Shipment { quantity, undoes: Some(delivery), ..shipment };
            returned += self.take_back_delivered(stock, part, None).quantity;
        }
        returned
    }

    /// Adds goods at the cost of the delivery that they undo, and then of the sender's newest. Returns the goods that these cover.
    pub(super) fn take_back_delivered(&mut self, stock: StockId, shipment: Shipment, lot: Option<Code>) -> Valuation {
        let Shipment { item, from, quantity, cause, undoes, .. } = shipment;
        let (costs, list) = (&mut self.values.costs, List::SentTo(from, item));
        let mut parts = Vec::new();
        if let Some(delivery) = undoes {
            parts = costs.take(list, quantity, |it| it.is(delivery));
            parts.extend(costs.take(list, quantity - total(&parts).quantity, |it| it.is_delivery() && it.is_merged()));
        }
        parts.extend(costs.take_lot(list, quantity - total(&parts).quantity, lot, &[Kind::Delivered, Kind::Uncovered]));
        for part in parts.iter_mut().filter(|it| it.kind == Kind::Uncovered) {
            part.goods = self.at_average(stock, part.goods.quantity);
        }
        let goods = total(&parts);
        if undoes.is_none() && self.is_tracked(item) && self.level >= UNDO_RULES {
            *self.values.returns.unmatched.entry((from, item)).or_default() += goods.quantity;
        }
        // The goods return under the cause that they left with.
        let are_old = parts.iter().all(|it| it.label.event.is_some_and(|event| self.precedes_undo_rules(event)));
        self.values.receive(stock, if are_old { cause } else { self.cause_of_sale(cause) }, goods);
        goods
    }

    /// Rejects undoing `quantity` units of an original if a return or a purchase has taken them.
    pub(in crate::model) fn check_not_returned(
        &self,
        original: Original,
        quantity: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        if self.level < UNDO_RULES || quantity == 0 {
            return;
        }
        let all = self.values.returns.settlements.iter();
        let own: Vec<&Settlement> = all.filter(|it| it.original == original && self.is_item(it.asset)).collect();
        if own.iter().any(|it| self.may_be_merged(it)) {
            self.note_gap(Gap::MergedCosts);
        }
        if own.iter().any(|it| self.is_taken(it, quantity) || self.has_come_back(it, quantity)) {
            if own.len() > 1 {
                self.note_gap(Gap::ReturnOfSeveralCaptures);
            }
            rejections.push(Rejection::GoodsReturned);
        }
    }

    fn may_be_merged(&self, settlement: &Settlement) -> bool {
        let Settlement { event, to, asset, .. } = *settlement;
        let lists = self.stock_at(to, asset).map(List::Receipts).into_iter().chain([List::SentTo(to, asset)]);
        let mut costs = lists.flat_map(|list| self.values.costs.of(list));
        // Any undo of a receipt falls back on the merged receipts.
        costs.any(|it| it.is_merged() && (self.precedes_undo_rules(event) || it.kind == Kind::Unpriced))
    }

    /// Returns whether a receipt or a purchase has left a settlement fewer than `quantity` units to undo.
    fn is_taken(&self, settlement: &Settlement, quantity: i128) -> bool {
        let Settlement { event, to, asset, .. } = *settlement;
        let list = self.stock_at(to, asset).map_or(List::SentTo(to, asset), List::Receipts);
        let left = self.values.costs.quantity(list, |it| it.is(Label::of_event(event)));
        self.values.returns.locked.contains(&event) || self.values.returns.limited.contains(&event) && left < quantity
    }

    /// Returns whether any movement has brought a delivery back. That matters only if the undo would make an issuer
    /// create the goods, or if the delivery precedes feature level 4.
    fn has_come_back(&self, settlement: &Settlement, quantity: i128) -> bool {
        let Settlement { event, original, to, asset, .. } = *settlement;
        let would_create = self.accounts[&to].keeps_no_lots && self.balance(to, asset).posted < quantity;
        let is_outside = self.plant_of(to).is_none() && self.plant_of(settlement.from).is_some();
        let left = self.values.costs.quantity(List::SentTo(to, asset), |it| match (original, it.label.transfer) {
            (Original::Leg(own, _), Some(Original::Leg(other, _))) if own == other => true,
            _ => it.is_merged() || it.is(Label::of_event(event)),
        });
        settlement.is_delivery && is_outside && (would_create || self.precedes_undo_rules(event)) && left < quantity
    }
}
