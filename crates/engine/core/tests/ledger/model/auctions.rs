//! Models auctions and price bands. The model finds an auction's clearing price by trying every price.

use std::ops::RangeInclusive;

use counterfoil_core::command::{Pricing, SetReferencePrice};
use counterfoil_core::event::{AuctionEnded, EventBody};
use counterfoil_core::types::{MarketId, Price, SelfTradePrevention, Side};

use super::{CancelReason, Model, Order, Quantity, Sequence, VENUE_RULES};

/// Returns the limit of an order in the book.
pub(super) fn limit(order: &Order) -> Price {
    order.limit().expect("a resting order has a limit")
}

/// Returns the quantity that can trade at a price, and the buy surplus.
fn volume(book: &[Order], price: Price) -> (i128, i128) {
    let open = |side| book.iter().filter(|it| it.new.side == side && it.accepts(price)).map(|it| it.open).sum::<i128>();
    let (demand, supply) = (open(Side::Buy), open(Side::Sell));
    (demand.min(supply), demand - supply)
}

/// Returns the price that maximises the traded quantity.
fn best_price(book: &[Order], reference: Option<Price>, nearest_limit: bool) -> Option<Price> {
    let mut prices: Vec<Price> = book.iter().map(limit).filter(|price| volume(book, *price).0 > 0).collect();
    prices.sort_unstable();
    let is_market = |it: &Order| !matches!(it.new.pricing, Pricing::Limit(_));
    let uses_reference = reference.is_some() && book.iter().all(|it| is_market(it) || volume(book, limit(it)).0 == 0);
    let surplus = |price: &Price| if uses_reference { 0 } else { volume(book, *price).1 };
    let rank = |price: &Price| (volume(book, *price).0, -surplus(price).abs());
    let best = prices.iter().map(rank).max()?;
    prices.retain(|price| rank(price) == best);
    // A buy surplus moves the price up, and a sell surplus moves it down.
    let moved = |start: Price| {
        prices.iter().fold(start, |found, price| match surplus(price) {
            0 => found,
            1.. => found.max(*price),
            _ => found.min(*price),
        })
    };
    let Some(reference) = reference else { return Some(moved(prices[0])) };
    let limits = book.iter().filter(|it| nearest_limit && !is_market(it)).map(limit);
    let limits = limits.filter(|price| prices.contains(price) && moved(*price) == *price);
    let nearest = limits.max_by_key(|price| (u64::MAX - price.0.abs_diff(reference.0), *price));
    nearest.or(Some(moved(reference.clamp(prices[0], prices[prices.len() - 1]))))
}

/// Returns the first buy order and the first sell order, if they cross.
fn next_pair(book: &[Order]) -> Option<[Order; 2]> {
    let first = |side| {
        let rank = |it: &&Order| {
            let price = i128::from(limit(it).0);
            (if side == Side::Buy { -price } else { price }, it.priority)
        };
        book.iter().filter(|it| it.new.side == side && it.open > 0).min_by_key(rank).cloned()
    };
    let [buy, sell] = [first(Side::Buy)?, first(Side::Sell)?];
    (limit(&buy) >= limit(&sell)).then_some([buy, sell])
}

/// Returns the quantities that self-trade prevention removes from the maker and from the taker.
fn prevented([maker, taker]: &[Order; 2]) -> [i128; 2] {
    match taker.new.self_trade_prevention {
        SelfTradePrevention::CancelNewest => [0, taker.open],
        SelfTradePrevention::CancelOldest => [maker.open, 0],
        SelfTradePrevention::CancelBoth => [maker.open, taker.open],
        SelfTradePrevention::Decrement => [taker.open.min(maker.open); 2],
    }
}

impl Model {
    fn book(&self, market: MarketId) -> Vec<Order> {
        self.orders.iter().filter(|it| it.new.market == market && !it.terms.waits()).cloned().collect()
    }

    pub(super) fn is_crossed(&self, market: MarketId) -> bool {
        next_pair(&self.book(market)).is_some()
    }

    fn maker_and_taker(&self, mut pair: [Order; 2]) -> [Order; 2] {
        if self.level >= VENUE_RULES {
            pair.sort_by_key(|order| (!order.new.post_only, order.priority));
        } else {
            pair.sort_by_key(|order| order.id);
        }
        pair
    }

    /// Returns the book without the quantities that self-trade prevention will remove in the uncrossing.
    fn book_without_self_trades(&self, market: MarketId) -> Vec<Order> {
        let (mut book, mut rehearsal) = (self.book(market), self.book(market));
        let mut priority = Sequence(u64::MAX / 2);
        while let Some(pair) = next_pair(&rehearsal).map(|pair| self.maker_and_taker(pair)) {
            let is_self_trade = self.is_self_trade(&pair[0], &pair[1]);
            let quantities = if is_self_trade { prevented(&pair) } else { [pair[0].shown.min(pair[1].shown); 2] };
            for (order, quantity) in pair.iter().zip(quantities) {
                let index = book.iter().position(|it| it.id == order.id).expect("the order is in the book");
                let order = &mut rehearsal[index];
                order.open -= quantity;
                if is_self_trade {
                    book[index].open -= quantity;
                    order.shown = order.shown.min(order.open);
                } else if order.shown > quantity {
                    order.shown -= quantity;
                } else {
                    priority.0 += 1;
                    (order.shown, order.priority) = (order.display.unwrap_or(0).min(order.open), priority);
                }
            }
        }
        book.retain(|order| order.open > 0);
        book
    }

    /// Returns the price at which an auction would clear without price bands.
    pub(super) fn unbounded_price(&self, market: MarketId) -> Option<Price> {
        let Price(price) = best_price(
            &self.book_without_self_trades(market),
            self.reference_price(market),
            self.control(market).rules.nearest_limit,
        )?;
        Some(Price(price - price % self.market(market)?.0.tick.0))
    }

    /// Returns the price and quantity with which an auction would clear now.
    fn clearing(&self, market: MarketId, range: &RangeInclusive<Price>) -> Option<(Price, i128)> {
        if self.level < VENUE_RULES {
            let book = self.book(market);
            return best_price(&book, self.reference_price(market), false).map(|price| (price, volume(&book, price).0));
        }
        let price = self.unbounded_price(market).filter(|_| !range.is_empty())?.clamp(*range.start(), *range.end());
        Some((price, volume(&self.book_without_self_trades(market), price).0)).filter(|(_, quantity)| *quantity > 0)
    }

    fn announce_price(
        &self,
        market: MarketId,
        range: &RangeInclusive<Price>,
        events: &mut Vec<EventBody>,
    ) -> Option<Price> {
        let found = self.clearing(market, range);
        let (price, quantity) = (found.map(|found| found.0), Quantity(found.map_or(0, |found| found.1 as u64)));
        events.push(EventBody::AuctionEnded(AuctionEnded { market, price, quantity }));
        price
    }

    /// Cancels the orders that would trade beyond their protection from the current reference price.
    fn cancel_unprotected(&mut self, market: MarketId, range: &RangeInclusive<Price>, events: &mut Vec<EventBody>) {
        while let Some(((price, ..), reference)) = self.clearing(market, range).zip(self.reference_price(market)) {
            let is_unprotected = |order: &&Order| {
                let worst = order.terms.protection.map(|rate| self.protected_price(&order.new, reference, rate));
                let is_beyond =
                    worst.is_some_and(|worst| if order.new.side == Side::Buy { price > worst } else { price < worst });
                order.new.market == market
                    && order.new.time_in_force.is_for_auction()
                    && order.accepts(price)
                    && is_beyond
            };
            let ids: Vec<_> = self.orders.iter().filter(is_unprotected).map(|order| order.id).collect();
            if self.cancel_all(|order| ids.contains(&order.id), CancelReason::NotFilled, events) == 0 {
                return;
            }
        }
    }

    /// Ends an auction: trades or cancels the collected orders until the book is no longer crossed.
    pub(super) fn uncross(&mut self, market: MarketId, events: &mut Vec<EventBody>) {
        let range = self.price_range(market);
        self.cancel_unprotected(market, &range, events);
        let mut price = self.announce_price(market, &range, events);
        while let Some([buy, sell]) = next_pair(&self.book(market)) {
            let common = price.filter(|price| buy.accepts(*price) && sell.accepts(*price));
            let pair = self.maker_and_taker([buy.clone(), sell.clone()]);
            if self.is_self_trade(&buy, &sell) {
                for (order, quantity) in pair.iter().zip(prevented(&pair)) {
                    self.reduce_for_self_trade(order.id, quantity, events);
                }
            } else if common.is_some() && self.is_too_good_for_limit(&sell, common, buy.shown.min(sell.shown)) {
                self.cancel(sell.id, CancelReason::PositionLimit, events);
            } else if common.is_some() || self.level < VENUE_RULES {
                // Below `VENUE_RULES`, the auction price ignores self-trade prevention, so it may be outside the limits
                // of this pair of orders.
                self.cross(&pair, common.unwrap_or(limit(&pair[0])), events);
            } else if limit(&buy) < *range.start() {
                self.cancel(sell.id, CancelReason::PriceBand, events);
            } else if limit(&sell) > *range.end() || range.is_empty() {
                self.cancel(buy.id, CancelReason::PriceBand, events);
            } else {
                // An order from which the auction price was calculated has been cancelled, so calculate the price
                // again.
                price = self.announce_price(market, &range, events);
            }
        }
        self.auction_prices.remove(&market);
        self.auction_prices.extend(self.reference_price(market).map(|price| (market, price)));
        if self.level >= 4 {
            self.control_mut(market).auction_ended_at = self.sequence + events.len() as u64;
        }
    }

    fn cross(&mut self, [maker, taker]: &[Order; 2], price: Price, events: &mut Vec<EventBody>) {
        let quantity = maker.shown.min(taker.shown);
        let mut taker = self.take(taker.id);
        self.trade(&mut taker, maker.id, quantity, price, events);
        taker.shown -= quantity;
        if taker.shown > 0 {
            self.orders.push(taker);
        } else if taker.open > 0 {
            self.rest(taker, events);
        }
        self.protect_quotes(None, events);
    }

    pub(super) fn reference_price(&self, market: MarketId) -> Option<Price> {
        self.control(market).reference.or(self.last_prices.get(&market).copied())
    }

    pub(super) fn set_reference_price(&mut self, set: &SetReferencePrice) -> EventBody {
        self.auction_prices.insert(set.market, set.price);
        self.control_mut(set.market).reference = Some(set.price);
        self.control_mut(set.market).last_reference = Some((set.price, self.sequence));
        EventBody::ReferencePriceSet(set.clone())
    }

    /// Returns the prices on the tick that are inside both bands.
    pub(super) fn price_range(&self, id: MarketId) -> RangeInclusive<Price> {
        let (bands, control) = (self.bands.get(&id).copied().unwrap_or_default(), self.control(id));
        let dynamic_band = u128::from(bands.dynamic_band) << (control.extensions + u8::from(control.is_breached));
        let (mut low, mut high) = (0, u64::MAX);
        for (reference, band) in [
            (self.auction_prices.get(&id).copied(), bands.static_band.into()),
            (self.reference_price(id), dynamic_band),
        ] {
            if let Some(Price(price)) = reference.filter(|_| band > 0) {
                let width = (u128::from(price) * band / 1_000_000) as u64;
                (low, high) = (low.max(price.saturating_sub(width)), high.min(price.saturating_add(width)));
            }
        }
        let Price(tick) = self.market(id).expect("the market exists").0.tick;
        Price(low.next_multiple_of(tick))..=Price(high - high % tick)
    }

    /// Returns the price at which two crossing orders trade in continuous trading, if it is inside the range.
    pub(super) fn trade_price(&self, taker: &Order, maker: &Order, range: &RangeInclusive<Price>) -> Option<Price> {
        let price = match maker.new.side {
            _ if self.level < VENUE_RULES => limit(maker),
            Side::Buy => limit(maker).min(*range.end()),
            Side::Sell => limit(maker).max(*range.start()),
        };
        (range.contains(&price) && taker.accepts(price)).then_some(price)
    }

    pub(super) fn handle_band_breach(&mut self, order: &mut Order, events: &mut Vec<EventBody>) {
        let seconds = self.bands[&order.new.market].auction_seconds;
        if seconds == 0 || !order.stays() {
            return self.end(order, CancelReason::PriceBand, events);
        }
        self.call_auction(order.new.market, seconds, events);
        self.rest(order.clone(), events);
    }
}
