//! The rows of `orders` and `trades`.

use counterfoil_client::api::event::Body;
use counterfoil_client::api::new_order::Pricing;
use counterfoil_client::api::{self, Side};

use super::text::ShortText;
use super::{Converter, MISSING_ASSET, decimal, optional_id, timestamp, unless_zero};
use crate::catalog::Asset;
use crate::rows::Value::{self, Integer, Null, Text};
use crate::schema::Table;

/// The order fields that one event sets. Zero means that the event does not set the field.
#[derive(Default)]
struct OrderChange<'a> {
    open: Option<u64>,
    side: Side,
    quantity: u64,
    price: u64,
    stop_price: u64,
    reason: api::CancelReason,
    /// The client order id and the terms of a new order.
    accepted: Option<(&'a [u8], &'a api::NewOrder)>,
}

impl OrderChange<'_> {
    fn open(open: u64) -> Self {
        Self { open: Some(open), ..Self::default() }
    }
}

fn side(side: Side) -> Value<'static> {
    match side {
        Side::Buy => Text("buy"),
        Side::Sell => Text("sell"),
        Side::Unspecified => Null,
    }
}

impl<'a> Converter<'a> {
    /// `next` is the following event of the record, which has the further terms of a new order.
    pub(super) fn trading(&mut self, body: &Body, next: Option<&Body>) {
        match body {
            Body::OrderAccepted(api::OrderAccepted { client_order_id, order: Some(it) }) => {
                let terms = if let Some(Body::OrderTermsSet(terms)) = next { *terms } else { Default::default() };
                let it =
                    &api::NewOrder { stop_price: terms.stop_price, display_quantity: terms.display_quantity, ..*it };
                let change = OrderChange {
                    open: Some(it.quantity),
                    side: it.side(),
                    quantity: it.quantity,
                    price: match it.pricing {
                        Some(Pricing::LimitPrice(price) | Pricing::WorstPrice(price)) => price,
                        _ => 0,
                    },
                    stop_price: it.stop_price,
                    accepted: Some((&client_order_id[..], it)),
                    ..OrderChange::default()
                };
                self.order(self.sequence, it.account_id, it.market_id, &change);
            }
            Body::OrderTriggered(it) => {
                let change = OrderChange { side: it.side(), price: it.price, ..OrderChange::open(it.open) };
                self.order(it.order_id, it.account_id, it.market_id, &change);
            }
            Body::OrderReplaced(it) => {
                let (side, quantity, price) = (it.side(), it.quantity, it.limit_price);
                let change = OrderChange { side, quantity, price, ..OrderChange::open(it.open) };
                self.order(it.order_id, it.account_id, it.market_id, &change);
            }
            Body::StopAmended(it) => {
                let change = OrderChange { stop_price: it.stop_price, ..OrderChange::default() };
                self.order(it.order_id, it.account_id, it.market_id, &change);
            }
            Body::OrderReduced(it) => self.order(it.order_id, it.account_id, it.market_id, &OrderChange::open(it.open)),
            Body::OrderCancelled(it) => {
                let change = OrderChange { reason: it.reason(), ..OrderChange::open(0) };
                self.order(it.order_id, it.account_id, it.market_id, &change);
            }
            Body::Trade(it) => self.book_trade(it),
            Body::TradeSettled(it) => self.trade(it, 1),
            Body::TradeCancelled(api::TradeCancelled { trade: Some(it), .. }) => self.trade(it, -1),
            _ => {}
        }
    }

    /// Returns a market's symbol, base asset and quote asset.
    pub(super) fn market(&mut self, id: u32) -> (&'a str, &'a Asset, &'a Asset) {
        let Some(market) = self.catalog.markets.get(&id) else {
            self.missing.markets.insert(id);
            return ("", &MISSING_ASSET, &MISSING_ASSET);
        };
        (&market.symbol, self.asset(market.base), self.asset(market.quote))
    }

    pub(super) fn price(&self, market_id: u32, quote: &Asset, price: u64) -> Value<'static> {
        let divisor = self.catalog.markets.get(&market_id).map_or(1, |market| market.price_divisor);
        Value::Decimal(i128::from(price) * (quote.factor / divisor))
    }

    fn order(&mut self, order_id: u64, account_id: u64, market_id: u32, it: &OrderChange<'_>) {
        let ((account_id, account), (symbol, base, quote)) = (self.account(account_id), self.market(market_id));
        let reason = ShortText::word(it.reason.as_str_name(), "CANCEL_REASON_");
        let client_order_id = ShortText::hex(it.accepted.map_or(&[][..], |(id, _)| id));
        let order = it.accepted.map(|(_, order)| order);
        let time_in_force = order.map(api::NewOrder::time_in_force).unwrap_or_default();
        let time_in_force = ShortText::word(time_in_force.as_str_name(), "TIME_IN_FORCE_");
        let (order_type, budget) = match order.and_then(|order| order.pricing) {
            Some(Pricing::LimitPrice(_)) => (Text("limit"), Null),
            Some(Pricing::WorstPrice(_)) => (Text("market"), Null),
            Some(Pricing::QuoteBudget(budget)) => (Text("market"), decimal(quote, budget)),
            None => (Null, Null),
        };
        let row = [
            Integer(order_id.cast_signed()),
            account_id,
            account,
            Integer(market_id.into()),
            Text(symbol),
            it.open.map_or(Null, |open| decimal(base, open)),
            side(it.side),
            unless_zero(it.quantity, |quantity| decimal(base, quantity)),
            unless_zero(it.price, |price| self.price(market_id, quote, price)),
            unless_zero(it.stop_price, |price| self.price(market_id, quote, price)),
            reason.optional(),
            client_order_id.optional(),
            order_type,
            time_in_force.optional(),
            budget,
            unless_zero(order.map_or(0, |order| order.display_quantity), |quantity| decimal(base, quantity)),
            unless_zero(order.map_or(0, |order| order.expires_at), timestamp),
        ];
        self.push(Table::Orders, &row);
    }

    fn book_trade(&mut self, it: &api::Trade) {
        let sides = [
            (it.maker_order_id, it.maker_account_id, it.maker_open, it.maker_hidden),
            (it.taker_order_id, it.taker_account_id, it.taker_open, it.taker_hidden),
        ];
        for (order_id, account_id, open, _) in sides.into_iter().filter(|(.., is_hidden)| !is_hidden) {
            self.order(order_id, account_id, it.market_id, &OrderChange::open(open));
        }
        let maker = (it.maker_order_id, it.maker_account_id, it.maker_fee, it.maker_hidden);
        let taker = (it.taker_order_id, it.taker_account_id, it.taker_fee, it.taker_hidden);
        let (buyer, seller) = if it.taker_side() == Side::Buy { (taker, maker) } else { (maker, taker) };
        let (buy_order_id, buyer_account_id, buyer_fee, buyer_fee_hidden) = buyer;
        let (sell_order_id, seller_account_id, seller_fee, seller_fee_hidden) = seller;
        let terms = api::TradeTerms {
            market_id: it.market_id,
            buyer_account_id,
            seller_account_id,
            price: it.price,
            quantity: it.quantity,
            notional: it.notional,
            fees: Some(api::TradeFees { buyer_fee, seller_fee }),
            buyer_fee_hidden,
            seller_fee_hidden,
            ..api::TradeTerms::default()
        };
        let trade = api::SettledTrade {
            trade_id: it.trade_id,
            terms: Some(terms),
            buy_order_id,
            sell_order_id,
            taker_side: it.taker_side,
            ..api::SettledTrade::default()
        };
        self.trade(&trade, 1);
    }

    /// Adds a trade, or its cancellation if `sign` is -1.
    fn trade(&mut self, it: &api::SettledTrade, sign: i128) {
        let Some(terms) = &it.terms else { return };
        let (symbol, base, quote) = self.market(terms.market_id);
        let (buyer, seller) = (self.account(terms.buyer_account_id), self.account(terms.seller_account_id));
        let fees = terms.fees.unwrap_or_default();
        let fee = |fee: i64, is_hidden: bool| if is_hidden { Null } else { decimal(quote, sign * i128::from(fee)) };
        let row = [
            Integer(it.trade_id.cast_signed()),
            Integer(terms.market_id.into()),
            Text(symbol),
            self.price(terms.market_id, quote, terms.price),
            decimal(base, sign * i128::from(terms.quantity)),
            decimal(quote, sign * i128::from(terms.notional)),
            buyer.0,
            buyer.1,
            optional_id(it.buy_order_id),
            fee(fees.buyer_fee, terms.buyer_fee_hidden),
            seller.0,
            seller.1,
            optional_id(it.sell_order_id),
            fee(fees.seller_fee, terms.seller_fee_hidden),
            side(it.taker_side()),
            optional_id(it.report_id),
            optional_id(it.corrects_trade_id),
        ];
        self.push(Table::Trades, &row);
    }
}
