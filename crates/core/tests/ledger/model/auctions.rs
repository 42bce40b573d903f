//! Models market phases, auctions, price bands and trading limits. The model finds an auction's clearing price by
//! trying every price.

use std::ops::RangeInclusive;

use counterfoil_core::Rejection;
use counterfoil_core::command::{NewOrder, Pricing, SetMarketPhase};
use counterfoil_core::event::{AuctionCalled, AuctionEnded, EventBody};
use counterfoil_core::types::{MarketId, Phase, Price, SelfTradePrevention, Side, TimeInForce, Timestamp};

use super::{Amount, CancelReason, Model, Order, OrderId, Quantity};

impl Model {
    pub(super) fn trades(&self, market: MarketId) -> bool {
        self.market(market).is_some_and(|(_, phase)| *phase == Phase::Continuous)
    }

    pub(super) fn closing_time(&self, market: MarketId) -> Option<Timestamp> {
        let closes = self.schedule.iter().filter(|((of, _), phase)| *of == market && **phase == Phase::Closed);
        closes.map(|((_, at), _)| *at).min()
    }

    /// Returns the order, with the market's closing time as its expiry if it is a day order.
    pub(super) fn dated(&self, new: &NewOrder) -> NewOrder {
        let mut new = new.clone();
        if new.time_in_force == TimeInForce::Day {
            new.expires_at = self.closing_time(new.market);
        }
        new
    }

    pub(super) fn change_phase(&mut self, id: MarketId, phase: Phase, events: &mut Vec<EventBody>) {
        self.reopenings.remove(&id);
        let market = self.markets.iter_mut().find(|(market, _)| market.market == id).expect("checked");
        let before = std::mem::replace(&mut market.1, phase);
        events.push(EventBody::MarketPhaseSet(SetMarketPhase { market: id, phase }));
        let is_left = |order: &Order| order.new.market == id && order.new.time_in_force == TimeInForce::GoodForAuction;
        let is_left = self.orders.iter().any(is_left);
        let is_due = match phase {
            Phase::Continuous => before == Phase::Auction || is_left || self.clearing(id).is_some(),
            Phase::Closed => before == Phase::Auction,
            Phase::Halted | Phase::Auction => false,
        };
        if is_due {
            self.end_auction(id, events);
        }
    }

    /// Returns the price that maximises the traded quantity, and that quantity.
    fn clearing(&self, id: MarketId) -> Option<(Price, i128)> {
        let book: Vec<&Order> = self.orders.iter().filter(|it| it.new.market == id && !it.terms.waits()).collect();
        let price = |order: &Order| order.limit().expect("a resting order has a limit");
        let at = |at: Price| {
            let open = |side| {
                let accepts = |it: &&&Order| if side == Side::Buy { price(it) >= at } else { price(it) <= at };
                book.iter().filter(|it| it.new.side == side).filter(accepts).map(|it| it.open).sum::<i128>()
            };
            let (demand, supply) = (open(Side::Buy), open(Side::Sell));
            (demand.min(supply), demand - supply)
        };
        let mut prices: Vec<Price> = book.iter().map(|it| price(it)).filter(|price| at(*price).0 > 0).collect();
        prices.sort_unstable();
        let last = self.last_prices.get(&id).copied();
        let is_market = |it: &Order| !matches!(it.new.pricing, Pricing::Limit(_));
        let goes_by_last = last.is_some() && book.iter().all(|it| is_market(it) || at(price(it)).0 == 0);
        let surplus = |price: &Price| if goes_by_last { 0 } else { at(*price).1 };
        let rank = |price: &Price| (at(*price).0, -surplus(price).abs());
        let best = prices.iter().map(rank).max()?;
        prices.retain(|price| rank(price) == best);
        let mut found = last.map_or(prices[0], |last| last.clamp(prices[0], prices[prices.len() - 1]));
        // A buy surplus moves the price up, and a sell surplus moves it down.
        for price in &prices {
            found = match surplus(price) {
                0 => found,
                1.. => found.max(*price),
                _ => found.min(*price),
            };
        }
        Some((found, best.0))
    }

    fn end_auction(&mut self, id: MarketId, events: &mut Vec<EventBody>) {
        let found = self.clearing(id);
        let (price, quantity) = (found.map(|found| found.0), Quantity(found.map_or(0, |found| found.1 as u64)));
        events.push(EventBody::AuctionEnded(AuctionEnded { market: id, price, quantity }));
        while let Some([buy, sell]) = self.next_pair(id) {
            let [bid, ask] = [&buy, &sell].map(|order| order.limit().expect("a resting order has a limit"));
            // After self-trade prevention removes an order, the next pair may not cross at the auction price.
            let of_first = if buy.id < sell.id { bid } else { ask };
            let price = price.filter(|price| (ask..=bid).contains(price)).unwrap_or(of_first);
            self.cross(buy, sell, price, events);
        }
        if let Some(last) = self.last_prices.get(&id) {
            self.auction_prices.insert(id, *last);
        }
        let is_left = |order: &&Order| order.new.market == id && order.new.time_in_force == TimeInForce::GoodForAuction;
        let mut left: Vec<OrderId> = self.orders.iter().filter(is_left).map(|order| order.id).collect();
        left.sort_unstable();
        left.into_iter().for_each(|order| self.cancel(order, CancelReason::NotFilled, events));
    }

    fn next_pair(&self, id: MarketId) -> Option<[Order; 2]> {
        let limit = |order: &Order| order.limit().expect("a resting order has a limit");
        let first = |side| {
            let of_side =
                self.orders.iter().filter(|it| it.new.market == id && it.new.side == side && !it.terms.waits());
            let rank = |it: &&Order| {
                let price = i128::from(limit(it).0);
                (if side == Side::Buy { -price } else { price }, it.priority)
            };
            of_side.min_by_key(rank).cloned()
        };
        let [buy, sell] = [first(Side::Buy)?, first(Side::Sell)?];
        (limit(&buy) >= limit(&sell)).then_some([buy, sell])
    }

    fn cross(&mut self, buy: Order, sell: Order, price: Price, events: &mut Vec<EventBody>) {
        let quantity = buy.shown.min(sell.shown);
        let (market, _) = self.market(buy.new.market).expect("an order's market exists");
        let unit = self.unit(market);
        let paid = (i128::from(price.0) * quantity + unit - 1) / unit;
        if paid + 1 + sell.spent > i128::from(i64::MAX) {
            return self.cancel(sell.id, CancelReason::OutOfRange, events);
        }
        let [taker, maker] = if buy.id > sell.id { [buy, sell] } else { [sell, buy] };
        if taker.new.account == maker.new.account {
            let common = taker.open.min(maker.open);
            let (from_maker, from_taker) = match taker.new.self_trade_prevention {
                SelfTradePrevention::CancelNewest => (0, taker.open),
                SelfTradePrevention::CancelOldest => (maker.open, 0),
                SelfTradePrevention::CancelBoth => (maker.open, taker.open),
                SelfTradePrevention::Decrement => (common, common),
            };
            self.reduce_for_self_trade(maker.id, from_maker, events);
            return self.reduce_for_self_trade(taker.id, from_taker, events);
        }
        let mut taker = self.take(taker.id);
        self.trade(&mut taker, maker.id, quantity, price, events);
        taker.shown -= quantity;
        if taker.shown > 0 {
            self.orders.push(taker);
        } else if taker.open > 0 {
            self.rest(taker, events);
        }
    }

    pub(super) fn price_range(&self, id: MarketId) -> RangeInclusive<Price> {
        let bands = self.bands.get(&id).copied().unwrap_or_default();
        let (mut low, mut high) = (0, u64::MAX);
        for (reference, band) in
            [(self.auction_prices.get(&id), bands.static_band), (self.last_prices.get(&id), bands.dynamic_band)]
        {
            if let Some(Price(price)) = reference.filter(|_| band > 0) {
                let width = (u128::from(*price) * u128::from(band) / 1_000_000) as u64;
                (low, high) = (low.max(price.saturating_sub(width)), high.min(price.saturating_add(width)));
            }
        }
        Price(low)..=Price(high)
    }

    pub(super) fn handle_band_breach(&mut self, order: &mut Order, events: &mut Vec<EventBody>) {
        let market = order.new.market;
        let seconds = self.bands[&market].auction_seconds;
        if seconds == 0 || !order.stays() {
            return self.end(order, CancelReason::PriceBand, events);
        }
        self.change_phase(market, Phase::Auction, events);
        let until = Timestamp(self.time.0 + u64::from(seconds) * 1_000_000_000);
        self.reopenings.insert(market, until);
        events.push(EventBody::AuctionCalled(AuctionCalled { market, until }));
        self.rest(order.clone(), events);
    }

    pub(super) fn check_limits(&self, order: &Order, rejections: &mut Vec<Rejection>) {
        let account = order.new.account;
        let limits = |asset| self.limits.get(&(account, asset)).copied().unwrap_or_default();
        let passes = |limit: Amount, amount: i128| limit.0 > 0 && amount > i128::from(limit.0);
        let (given, holds) = (self.asset_held(order), self.worst_case(order));
        let all = self.balance(account, given).reserved + holds - order.held;
        let mut is_passed = passes(limits(given).order_max, holds) || passes(limits(given).open_max, all);
        let base = self.terms_of(order).0.base;
        if order.new.side == Side::Buy {
            let others = self.orders.iter().filter(|it| it.new.account == account && it.id != order.id);
            let buys = others.filter(|it| it.new.side == Side::Buy && self.terms_of(it).0.base == base);
            let position = self.balance(account, base).posted + buys.map(|it| it.open).sum::<i128>() + order.open;
            is_passed |= passes(limits(base).position_max, position);
        }
        rejections.extend(is_passed.then_some(Rejection::AboveTradingLimit));
    }
}
