//! Price bands, which limit how far from the reference prices an order may trade.
//!
//! All trades of an incoming order are checked against the reference prices from before the order arrived, so that a
//! large order cannot move the band with its own trades (Xetra, "Volatility interruption").

use std::ops::RangeInclusive;

use super::auction_end::plus_seconds;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::orders::OrderEntry;
use super::records::Order;
use crate::base::{Context, LedgerOf};
use crate::command::{PriceBands, SetPriceBands};
use crate::event::{AuctionCalled, EventBody};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, MarketId, Phase, Price, Quantity, Side};

const UNBOUNDED: RangeInclusive<Price> = Price(0)..=Price(u64::MAX);

impl MarketEntry {
    /// Returns the range of prices at which orders may trade now. It is empty if the two bands do not overlap.
    #[inline]
    pub(super) fn price_range(&self) -> RangeInclusive<Price> {
        let is_free = self.market.bands == PriceBands::default() && !self.market.is_uncrossing;
        if is_free { UNBOUNDED } else { self.banded() }
    }

    #[cold]
    fn banded(&self) -> RangeInclusive<Price> {
        let (state, bands) = (&self.control.state, self.market.bands);
        let (Price(lowest), Price(highest)) = if let Some(collar) = state.uncrossing.and_then(|it| it.collar) {
            (collar.lowest, collar.highest)
        } else {
            let doublings = u32::from(state.breached) + u32::from(state.extensions);
            let one = around(self.market.auction_price, u64::from(bands.static_band));
            let other = around(self.reference_price(), u64::from(bands.dynamic_band) << doublings);
            (*one.start().max(other.start()), *one.end().min(other.end()))
        };
        let tick = self.market.tick.0;
        let highest = if highest == u64::MAX { highest } else { highest - highest % tick };
        Price(lowest.div_ceil(tick).saturating_mul(tick))..=Price(highest)
    }

    /// Returns whether a sell order's total proceeds fit in 63 bits at a price above its limit. Order entry cannot
    /// check this for the price of an auction or for the edge of a band.
    #[cold]
    pub(super) fn has_room_for_proceeds(&self, sell: &Order, price: Price) -> bool {
        // Each trade can be rounded up by one quote unit, and the order has at most one trade per open lot.
        let rounded = if self.fractions { sell.open.0 / self.market.lot.0 } else { 0 };
        let most = self.notional(price, sell.open).and_then(|most| most.checked_add_unsigned(rounded));
        most.and_then(|most| most.checked_add(sell.filled_notional.0)).is_some()
    }
}

/// Returns the range of prices within `band` of a reference price.
fn around(reference: Option<Price>, band: u64) -> RangeInclusive<Price> {
    let Some(Price(price)) = reference.filter(|_| band > 0) else { return UNBOUNDED };
    let width = u128::from(price) * u128::from(band) / u128::from(PriceBands::UNIT);
    let width = u64::try_from(width).unwrap_or(u64::MAX);
    Price(price.saturating_sub(width))..=Price(price.saturating_add(width))
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the prices at which the market's book may trade now, or `None` if no band applies.
    #[must_use]
    pub fn band_range(&self, market: MarketId) -> Option<RangeInclusive<Price>> {
        Some(self.venue.markets.find(market)?.price_range()).filter(|range| *range != UNBOUNDED)
    }

    pub(crate) fn set_price_bands(&mut self, set: &SetPriceBands, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.venue.controlled_market(set.market)?;
        self.touch(Table::Market, slot);
        self.venue.markets[slot].market.bands = set.bands;
        self.emit(EventBody::PriceBandsSet(set.clone()), cx);
        Ok(())
    }

    /// Returns the price at which an incoming order trades with a resting order whose `limit` it accepts. Returns
    /// `None` if the two orders have no common price in the range.
    #[inline]
    pub(super) fn price_within(&self, range: &RangeInclusive<Price>, taker: &Order, limit: Price) -> Option<Price> {
        if range.contains(&limit) { Some(limit) } else { self.edge_price(range, taker, limit) }
    }

    /// Returns the price for a resting order whose limit is outside the range. A bid above the range, or an ask below
    /// it, trades at the nearest edge of the range, because it would otherwise block all orders after it in the book.
    #[cold]
    fn edge_price(&self, range: &RangeInclusive<Price>, taker: &Order, limit: Price) -> Option<Price> {
        let edge = match taker.side {
            Side::Buy => limit.max(*range.start()),
            Side::Sell => limit.min(*range.end()),
        };
        (self.has(Rule::BandsBoundAllTrades) && range.contains(&edge) && taker.accepts(edge)).then_some(edge)
    }

    /// Returns why a resting sell order cannot trade at a price that may be above its limit, if there is a reason.
    #[cold]
    pub(super) fn reason_against_sale(
        &self,
        market: &MarketEntry,
        sell: &Order,
        price: Price,
        quantity: Quantity,
        cx: &Context<'_>,
    ) -> Option<CancelReason> {
        let fits = if self.has(Rule::BandsBoundAllTrades) {
            market.has_room_for_proceeds(sell, price)
        } else {
            market.notional(price, quantity).and_then(|paid| paid.checked_add(1 + sell.filled_notional.0)).is_some()
        };
        if !fits {
            return Some(CancelReason::OutOfRange);
        }
        self.proceeds_exceed_position(sell, price, quantity, cx).then_some(CancelReason::PositionLimit)
    }

    /// Handles an order that would trade outside the bands: cancels the order or starts an auction.
    #[cold]
    pub(super) fn handle_band_breach(&mut self, market: Slot, taker: &mut OrderEntry, cx: &mut Context<'_>) {
        let seconds = self.venue.markets[market].market.bands.auction_seconds;
        // An order that cannot rest in the book would not take part in the auction. Its owner would risk nothing by
        // causing an auction, so such an order is cancelled instead of interrupting trading.
        if !taker.order.rests() || seconds == 0 {
            return self.end_order(taker, CancelReason::PriceBand, cx);
        }
        self.set_phase(market, Phase::Auction, cx);
        let until = plus_seconds(self.time(), seconds);
        self.set_auction_timer(market, Some(until));
        if self.has(Rule::BandsBoundAllTrades) {
            self.update_control(market, |state| state.breached = true);
        }
        self.emit(EventBody::AuctionCalled(AuctionCalled { market: taker.order.market, until }), cx);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, NewOrder, SetReferencePrice};
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, ISSUER, limit};
    use crate::types::TimeInForce;

    fn with_bands(bands: PriceBands, reference: u64) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.accept(Body::SetPriceBands(SetPriceBands { market: BOLT_USD, bands }));
        exchange.accept(Body::SetReferencePrice(SetReferencePrice {
            market: BOLT_USD,
            price: Price(reference),
            corrects_first_price: false,
        }));
        exchange
    }

    #[test]
    fn ask_whose_proceeds_could_overflow_at_the_edge_is_cancelled() {
        let mut exchange = with_bands(PriceBands { dynamic_band: PriceBands::UNIT / 10, ..PriceBands::default() }, 100);
        let (huge, _) = exchange.enter(limit(ISSUER, Side::Sell, 1 << 62, 1));
        exchange.enter(limit(ANN, Side::Sell, 1, 2));
        let fok =
            |quantity| NewOrder { time_in_force: TimeInForce::FillOrKill, ..limit(BOB, Side::Buy, quantity, 100) };
        assert_eq!(exchange.expect_rejection(Body::NewOrder(fok(2))), Rejection::NotFillable);
        let (_, events) = exchange.enter(fok(1));
        let [EventBody::OrderCancelled(ended), EventBody::Trade(trade)] = &events[..] else { panic!("{events:?}") };
        assert_eq!((ended.order, ended.reason, trade.price), (huge, CancelReason::OutOfRange, Price(90)));
    }

    #[test]
    fn widest_bands_around_the_highest_price_do_not_overflow() {
        let bands = PriceBands { static_band: u32::MAX, dynamic_band: u32::MAX, auction_seconds: 0 };
        assert_eq!(with_bands(bands, u64::MAX).ledger.band_range(BOLT_USD), None);
    }
}
