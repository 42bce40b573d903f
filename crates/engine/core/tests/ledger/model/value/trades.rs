//! Models the value of trades, and of their cancellations and corrections.

use std::collections::BTreeMap;

use counterfoil_core::event::{SettledTrade, TradeTerms, Valuation};
use counterfoil_core::types::{AssetId, Sequence, StockCause};

use super::costs::{Label, List};
use super::late_prices::LatePrice;
use super::movements::Shipment;
use super::{BOOK_RULES, Model, StockId, at_cost_of, split};
use crate::model::Gap;
use crate::model::lots::Movement;

const TRADED: StockCause = StockCause::Traded;

/// Returns a trade's quantity and its notional, without fees.
fn goods_of(terms: &TradeTerms) -> Valuation {
    Valuation { quantity: terms.quantity.0.into(), value: terms.notional.0.into() }
}

impl Model {
    pub(super) fn value_trade(&mut self, movements: &[Movement]) {
        let trade = self.find_trade(Sequence(self.values.event)).expect("the event is a trade");
        // The goods of a correction are valued with its cancellation.
        if trade.id == trade.original {
            self.value_traded_goods(&trade, Valuation::default(), goods_of(&trade.terms));
        }
        self.value_payment(&trade, movements);
    }

    pub(super) fn value_cancellation(&mut self, trade: &SettledTrade, movements: &[Movement]) {
        let correction = self.trades.iter().find(|it| it.corrects == trade.id);
        let new = correction.map(|it| goods_of(&it.terms)).unwrap_or_default();
        if new.quantity > trade.terms.quantity.0.into() && self.is_returned_by_lot(trade.original.0) {
            self.note_gap(Gap::IncreaseAfterReturn);
        }
        self.value_traded_goods(trade, goods_of(&trade.terms), new);
        self.value_payment(trade, movements);
        self.values.unmark_simple_steps();
    }

    fn base_of(&self, trade: &SettledTrade) -> AssetId {
        self.market(trade.terms.market).expect("a trade's market exists").0.base
    }

    /// Values each plant's net payment at its average, if the quote asset is an item.
    fn value_payment(&mut self, trade: &SettledTrade, movements: &[Movement]) {
        let mut changes: BTreeMap<StockId, i128> = BTreeMap::new();
        for movement in movements.iter().filter(|it| it.asset != self.base_of(trade)) {
            if let Some(stock) = self.stock_at(movement.account, movement.asset) {
                *changes.entry(stock).or_default() += movement.amount;
            }
        }
        for (stock, change) in changes {
            self.change_at_average(stock, TRADED, change);
        }
    }

    /// Values the change of a trade's goods from `old` to `new`. Either may be empty.
    fn value_traded_goods(&mut self, trade: &SettledTrade, old: Valuation, new: Valuation) {
        let TradeTerms { market, buyer, seller, .. } = trade.terms;
        let item = self.base_of(trade);
        let (buying, selling) = (self.stock_at(buyer, item), self.stock_at(seller, item));
        if buying == selling {
            return;
        }
        let label = Label::of_event(trade.original.0);
        let added = new.quantity - old.quantity;
        let sale = Shipment { item, from: seller, to: buyer, quantity: added, cause: TRADED, label, undoes: None };
        let undo = Shipment { from: buyer, to: seller, quantity: -added, undoes: Some(label), ..sale };
        let is_in_own_currency = self.item(item).map(|it| it.currency) == self.market(market).map(|it| it.0.quote);
        match buying {
            Some(stock) if is_in_own_currency => self.revise_purchase(stock, label, old, new),
            Some(stock) if added < 0 => self.ship(stock, undo),
            Some(stock) => self.receive_unpriced(stock, TRADED, label, added),
            None => {}
        }
        match selling {
            Some(stock) if added < 0 => {
                let returned = self.take_back_delivered(stock, undo, None);
                self.receive_at_average(stock, self.cause_of_sale(TRADED), undo.quantity - returned.quantity);
            }
            Some(stock) => {
                let lot = self.only_lot(item).filter(|_| self.level >= BOOK_RULES);
                self.ship(stock, Shipment { label: Label { lot, ..label }, ..sale });
            }
            None => {}
        }
    }

    /// Removes the units that a purchase loses, reprices those that it keeps, and adds those that it gains.
    fn revise_purchase(&mut self, stock: StockId, label: Label, mut old: Valuation, mut new: Valuation) {
        let kept = old.quantity.min(new.quantity);
        if kept > 0 && self.level >= BOOK_RULES {
            old = self.correct_price(stock, label, old, new);
        }
        let (kept_before, kept_after) = (split(&mut old, kept), split(&mut new, kept));
        self.take_receipt(stock, label, old.quantity);
        self.values.remove_at_cost(stock, TRADED, old);
        self.values.reprice_remaining(stock, TRADED, kept_before, kept_after.value);
        self.receive_priced(stock, TRADED, label, new);
        self.values.mark_simple_step();
    }

    /// Gives all goods of a purchase the unit cost of `corrected`, and returns them.
    fn correct_price(&mut self, stock: StockId, label: Label, old: Valuation, corrected: Valuation) -> Valuation {
        let new = at_cost_of(corrected, old.quantity);
        if new != old && label.event.is_some_and(|event| self.values.history.repriced.contains(&event)) {
            self.note_gap(Gap::DistantLatePrice);
        }
        self.book_late_prices(stock, TRADED, &[LatePrice { receipt: label.event, old, new }]);
        for cost in self.values.costs.0.iter_mut().filter(|it| it.is(label)) {
            if cost.list == List::Receipts(stock) || matches!(cost.list, List::Purchase(_)) {
                cost.goods = at_cost_of(new, cost.goods.quantity);
            }
        }
        new
    }
}
