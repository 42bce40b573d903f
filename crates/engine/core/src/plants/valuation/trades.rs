//! The value of goods that are bought and sold, and of cancelled and corrected trades.
//!
//! A purchase in the item's currency enters at its notional, without fees. A sale leaves at the average cost, so a
//! trade between two plants changes the total value by the seller's margin. A purchase in another currency has no
//! usable price, and enters at the buyer's own average. The buying plant never takes over the selling plant's cost,
//! because its stock value would then reveal that cost.

use super::arithmetic::share;
use super::late_cost::{Journal, LateCost};
use super::layers::{Layer, Layers, Reference};
use super::movements::Movement;
use super::recorded::recorded_costs;
use crate::base::{LedgerOf, StockKey};
use crate::event::{EventBody, Posting, PurchaseReceived, RecordView, SettledTrade, TradeTerms, Valuation};
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::types::{AssetId, Code, Sequence, StockCause};

const TRADED: StockCause = StockCause::Traded;

/// Returns the quantity and the notional of a trade.
fn bought(terms: &TradeTerms) -> Valuation {
    Valuation { quantity: terms.quantity.0.into(), value: terms.notional.0.into() }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Notes that goods have got another price, if they came from a trade. That trade can then no longer take them back.
    pub(super) fn detach_from_trade(&mut self, goods: &Layer, journal: &Journal<'_>) {
        let event = goods.reference.event;
        if journal.is_trade(event) {
            *self.plants.values.detached.edit(event) += goods.goods.quantity;
            self.limit_undo(event);
        }
    }

    pub(super) fn value_trade(
        &mut self,
        record: RecordView<'_>,
        event: Sequence,
        body: &EventBody,
        postings: &[Posting],
        journal: Option<&Journal<'_>>,
    ) {
        let (trade, old, new) = match body {
            // A cancellation and its correction are one change, even if they post no goods.
            EventBody::TradeCancelled(cancelled) => {
                let correction = record.bodies().find_map(|body| match body {
                    EventBody::TradeSettled(it) if it.corrects == cancelled.trade.id => Some(bought(&it.terms)),
                    _ => None,
                });
                (cancelled.trade, bought(&cancelled.trade.terms), correction.unwrap_or_default())
            }
            _ if !self.moves_stock(postings) => return,
            _ => {
                let Some(trade) = SettledTrade::of(event, record.stamp.time, body) else { return };
                let new = if trade.id == trade.original { bought(&trade.terms) } else { Valuation::default() };
                (trade, Valuation::default(), new)
            }
        };
        let market = self.market(trade.terms.market).expect("markets are never removed");
        let (item, quote) = (market.base, market.quote);
        let lot = self.delivered_lot(record, event, item);
        self.value_traded_goods(&trade, (item, quote), lot, old, new, journal);
        // The quote asset can be an item too.
        self.value_postings(postings.iter().filter(|posting| posting.asset != item), TRADED);
    }

    /// Values the change of a trade's goods and notional from `old` to `new`.
    fn value_traded_goods(
        &mut self,
        trade: &SettledTrade,
        assets: (AssetId, AssetId),
        lot: Option<Code>,
        old: Valuation,
        new: Valuation,
        journal: Option<&Journal<'_>>,
    ) {
        let ((item, quote), TradeTerms { buyer, seller, .. }) = (assets, trade.terms);
        let (buying, selling) = (self.stock_key(buyer, item), self.stock_key(seller, item));
        if buying == selling {
            return;
        }
        let reference = Reference::to_event(trade.original);
        let more = new.quantity - old.quantity;
        let sold = Movement { item, from: seller, to: buyer, quantity: more, cause: TRADED, reference, undoes: None };
        let back = Movement { from: buyer, to: seller, quantity: -more, undoes: Some(reference), ..sold };
        let is_priced = self.item(item).is_some_and(|item| item.currency == quote);
        if more < 0 {
            let record = journal.and_then(|journal| journal.record(trade.original));
            let costs: Vec<_> =
                record.iter().flat_map(|it| recorded_costs(it.view(), trade.original, item, back.quantity)).collect();
            self.plants.unmerge_undone(back, [None, selling], &costs, journal);
            self.plants.unmerge_undone(back, [buying.filter(|_| !is_priced), None], &costs, journal);
        }
        match buying {
            Some(_) if is_priced && self.plants.values.are_shares => {}
            Some(key) if is_priced => {
                let old = journal.map_or(old, |journal| self.reprice_purchase(key, reference, old, new, journal));
                self.plants.revise_purchase(key, reference, old, new);
            }
            Some(key) if more >= 0 => self.receive_unpriced(key, TRADED, reference, more),
            Some(key) => self.value_delivery(key, back),
            None => {}
        }
        match selling {
            Some(key) if more >= 0 => {
                self.value_delivery(key, Movement { reference: Reference { lot, ..reference }, ..sold })
            }
            Some(key) => {
                let returned = self.value_return(key, back, None);
                self.receive_at_average(key, self.delivery_cause(TRADED), back.quantity - returned.quantity);
            }
            None => {}
        }
    }

    /// Gives all goods of a corrected purchase the new price, wherever they are now. Returns them at that price.
    fn reprice_purchase(
        &mut self,
        key: StockKey,
        trade: Reference,
        old: Valuation,
        new: Valuation,
        journal: &Journal<'_>,
    ) -> Valuation {
        if old.quantity == 0 || new.quantity == 0 {
            return old;
        }
        let new = new.scaled_to(old.quantity);
        let values = &mut self.plants.values;
        // The purchase that repriced some goods takes their part of the difference.
        let detached = values.detached.get(&trade.event).map_or(0, |units| old.quantity.min(*units));
        let offset = Valuation::of_value(share(new.value - old.value, detached, old.quantity));
        values.book(key, TRADED, offset);
        values.book(key, StockCause::Supplied, -offset);
        let cost = LateCost { key, cause: TRADED, receipt: trade.event, earlier_units: 0, old: old + offset, new };
        self.book_late_costs(&[cost], journal);
        let reprice = |list: &mut Layers| {
            let own = list.layers.iter_mut().filter(|layer| trade.matches(layer.reference));
            own.for_each(|layer| layer.goods = new.scaled_to(layer.goods.quantity));
        };
        let values = &mut self.plants.values;
        values.receipts.update(key, reprice);
        let unassigned = values.receipts.get(&key).map(|list| list.sum(|layer| trade.matches(layer.reference)));
        if unassigned.is_some_and(|goods| goods.quantity == old.quantity) {
            return new;
        }
        let has_trade = |list: &Layers| list.layers.iter().any(|layer| trade.matches(layer.reference));
        let purchases: Vec<_> =
            values.purchases.iter().filter(|(_, list)| has_trade(list)).map(|(id, _)| *id).collect();
        for purchase in purchases {
            values.purchases.update(purchase, reprice);
        }
        new
    }
}

impl Plants {
    /// Replaces the purchase `old` with `new`. Either can be empty. The units that both have in common stay and are
    /// repriced.
    fn revise_purchase(&mut self, key: StockKey, reference: Reference, mut old: Valuation, mut new: Valuation) {
        let kept = old.quantity.min(new.quantity);
        let (old_cost, new_cost) = (old.split_off(kept), new.split_off(kept));
        self.forget_receipt(key, reference, old.quantity);
        self.values.send_back(key, TRADED, old);
        self.values.reprice(key, TRADED, old_cost, new_cost.value);
        self.receive_priced(key, TRADED, reference, new);
    }

    /// Finds the record's last trade before `event`, if there is one, and assigns its goods to the purchase that the
    /// buy order is linked to. No later command can then assign these goods to another purchase.
    pub(super) fn claim_trade(&mut self, record: RecordView<'_>, event: Sequence, received: &PurchaseReceived) {
        let mut earlier = (record.sequence.0..event.0).rev().map(Sequence);
        if let Some(trade) = earlier.find(|&at| matches!(record.event(at), Some((EventBody::Trade(_), _)))) {
            let key = StockKey { plant: received.purchase.plant, item: received.purchase.item };
            self.forget_receipt(key, Reference::to_event(trade), received.quantity.0.into());
        }
    }
}
