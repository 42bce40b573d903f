//! Protected market orders, whose worst price the ledger derives from the price at which they start to execute (CME
//! Globex, "market order with protection" and "stop order with protection").
//!
//! | Order | Starts to execute at |
//! | --- | --- |
//! | In continuous trading | The best opposite price within the bands, or else the reference price |
//! | For an auction | The reference price, or else the best opposite price |
//! | With a stop | The stop price |
//!
//! Orders that self-trade prevention excludes give no price.
//! A trailing stop enters with the loosest worst price that it can require, and gets its final one when it is triggered.
//! An order for an auction is checked again when the auction ends, because the reference price may have changed.

use super::Venue;
use super::clearing::Clearing;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::matching::MATCHES_MAX;
use super::records::Order;
use super::trailing::RATE_UNIT;
use crate::base::{Context, LedgerOf, TermsKey};
use crate::command::{NewOrder, OrderTerms, Pricing};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{CancelReason, OrderId, Price, Side};

/// How often an auction's price is checked against protections. Each cancellation can move the price, so the last check
/// cancels every order whose worst price is beyond its protection.
const AUCTION_CHECKS_MAX: u32 = 8;

impl MarketEntry {
    /// Returns the furthest price on the tick that is within `rate` of `start`.
    fn protected_price(&self, side: Side, Price(start): Price, rate: u32) -> Price {
        let (start, tick) = (u128::from(start), u128::from(self.market.tick.0));
        let distance = start * u128::from(rate) / u128::from(RATE_UNIT);
        let ticks = match side {
            Side::Buy => (start + distance).min(u64::MAX.into()) / tick,
            Side::Sell => start.saturating_sub(distance).div_ceil(tick).min(u128::from(u64::MAX) / tick),
        };
        Price(u64::try_from(ticks.max(1) * tick).expect("the number of ticks is bounded"))
    }

    /// Returns the price at which a new order starts to execute or, for a trailing stop, the worst such price.
    fn starting_price(&self, side: Side, terms: &OrderTerms, best: Option<Price>) -> Option<Price> {
        let reference = self.reference_price();
        if !terms.has_stop() {
            // An order that rests beyond a band, on the side that favours this order, trades at the band's edge.
            let range = self.price_range();
            let at_edge =
                |best: Price| if side == Side::Buy { best.max(*range.start()) } else { best.min(*range.end()) };
            return if self.collects() { reference.or(best) } else { best.map(at_edge).or(reference) };
        }
        if terms.stop.is_some() {
            return terms.stop;
        }
        if side == Side::Sell {
            return Some(Price(0));
        }
        // The stop price of a trailing buy only falls.
        let Price(from) = terms.activation.or(reference).or(best)?;
        let by_rate = (u128::from(from) * u128::from(terms.trail_rate.unwrap_or(0))).div_ceil(RATE_UNIT.into());
        let distance = terms.trail.map_or(u64::try_from(by_rate).unwrap_or(u64::MAX), |trail| trail.0);
        Some(Price(from.saturating_add(distance)))
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns a new order with the worst price that its protection gives, if it has one.
    pub(super) fn with_protection(
        &self,
        new: &NewOrder,
        terms: &OrderTerms,
        cx: &Context<'_>,
    ) -> Result<NewOrder, Rejection> {
        let Some(rate) = terms.protection else { return Ok(new.clone()) };
        self.active_account(new.account)?;
        let market = &self.venue.markets[self.venue.open_market(new.market)?];
        let best = self.best_price_of_others(market, new, cx)?;
        let start = market.starting_price(new.side, terms, best).ok_or(Rejection::NoMarketPrice)?;
        Ok(NewOrder { pricing: Pricing::MarketToPrice(market.protected_price(new.side, start, rate)), ..new.clone() })
    }

    /// Returns the best price among the opposite orders that a new order can reach and may trade with.
    fn best_price_of_others(
        &self,
        market: &MarketEntry,
        new: &NewOrder,
        cx: &Context<'_>,
    ) -> Result<Option<Price>, Rejection> {
        let trader = self.trader_of(new.account);
        let reachable = market.book.side(new.side.opposite()).slots(&self.venue.orders).take(MATCHES_MAX as usize);
        let mut search = self.venue.begin_search(cx);
        let mut orders = reachable.take_while(|_| search.step()).map(|slot| &self.venue.orders.entries[slot].order);
        let best = orders.find(|order| self.trader(order) != trader).and_then(Order::limit);
        self.charge_search(&search, cx)?;
        Ok(best)
    }

    /// Cancels the protected orders that accept the price of the auction that is ending, although it is beyond their
    /// protection from the current reference price. Returns their number, which is at most `most`.
    pub(super) fn cancel_unprotected(&mut self, market: Slot, most: u32, cx: &mut Context<'_>) -> u32 {
        let mut cancelled = 0;
        for round in 1..=AUCTION_CHECKS_MAX {
            let entry = &self.venue.markets[market];
            let Some(reference) = entry.reference_price().filter(|_| !self.venue.terms.protections.is_empty()) else {
                break;
            };
            let Some(Clearing { price, .. }) = self.indication(entry.market.id) else { break };
            let is_unprotected = |order: &&Order| {
                let Some(worst) = self.venue.protected_stop_price(entry, order, reference) else { return false };
                let price = if round < AUCTION_CHECKS_MAX { price } else { order.limit().unwrap_or(price) };
                order.accepts(price) && !Order { pricing: Pricing::MarketToPrice(worst), ..**order }.accepts(price)
            };
            let orders = entry.for_auction.iter().map(|id| self.order(*id).expect("the order is open"));
            let ids: Vec<OrderId> =
                orders.filter(is_unprotected).map(|order| order.id).take((most - cancelled) as usize).collect();
            if ids.is_empty() {
                break;
            }
            for id in ids {
                self.cancel_resting(
                    self.venue.orders.slot(id).expect("the order is open"),
                    CancelReason::NotFilled,
                    cx,
                );
                cancelled += 1;
            }
        }
        cancelled
    }

    /// Records the protection of a new order that waits for its stop or for an auction.
    pub(super) fn keep_protection(&mut self, order: OrderId, rate: u32) {
        self.venue.terms.protections.insert(order, rate);
        self.store_term(TermsKey::ProtectionOf(order), Some(rate));
    }

    /// Forgets the protection of an order that ends. A triggered market order always ends at once.
    #[cold]
    pub(super) fn drop_protection(&mut self, order: OrderId) {
        if self.venue.terms.protections.remove(&order).is_some() {
            self.delete_term(TermsKey::ProtectionOf(order));
        }
    }
}

impl Venue {
    /// Returns the worst price of an open order that starts to execute at a price, if the order is protected.
    fn protected_stop_price(&self, market: &MarketEntry, order: &Order, stop: Price) -> Option<Price> {
        self.terms.protections.get(&order.id).map(|rate| market.protected_price(order.side, stop, *rate))
    }

    /// Returns whether an order is a protected stop. Its worst price is derived again when it is triggered, so that price
    /// may be left over from an earlier tick size.
    pub(super) fn is_protected_stop(&self, order: &Order) -> bool {
        order.waits() && self.terms.protections.contains_key(&order.id)
    }

    /// Returns the worst price of a protected stop after a replace that states none.
    pub(super) fn amended_worst_price(
        &self,
        market: &MarketEntry,
        order: &Order,
        stop: Option<Price>,
    ) -> Option<Price> {
        let on_tick = || {
            order
                .limit()
                .filter(|_| self.is_protected_stop(order))
                .map(|limit| market.protected_price(order.side, limit, 0))
        };
        stop.map_or_else(on_tick, |stop| self.protected_stop_price(market, order, stop))
    }

    /// Rejects a replace that gives a protected order a worst price which its protection would override.
    #[cold]
    pub(super) fn check_protection(
        &self,
        market: Slot,
        old: &Order,
        price: Price,
        stop: Option<Price>,
    ) -> Result<(), Rejection> {
        if !self.terms.protections.contains_key(&old.id) || old.accepts(price) {
            return Ok(());
        }
        let fixed = self.stop_of(old.id).filter(|stop| !stop.trails()).map(|stop| stop.price);
        let worst = stop.or(fixed).and_then(|stop| self.protected_stop_price(&self.markets[market], old, stop));
        let is_within =
            worst.is_some_and(|worst| Order { pricing: Pricing::MarketToPrice(worst), ..*old }.accepts(price));
        if is_within { Ok(()) } else { Err(Rejection::PriceBeyondProtection) }
    }

    /// Returns the pricing of a protected order that is triggered at a stop price, if that is tighter than its own.
    pub(super) fn tighter_pricing(&self, market: Slot, order: &Order, stop: Price) -> Option<Pricing> {
        let price = self.protected_stop_price(&self.markets[market], order, stop)?;
        order.accepts(price).then_some(Pricing::MarketToPrice(price))
    }
}
