//! Price bands, which limit how far from the reference prices an order may trade.
//!
//! All trades of an incoming order are checked against the reference prices from before the order arrived, so that a
//! large order cannot move the band with its own trades (Xetra, "Volatility interruption").

use std::ops::RangeInclusive;

use super::markets::MarketEntry;
use super::orders::OrderEntry;
use crate::command::{PriceBands, SetPriceBands};
use crate::event::{AuctionCalled, Effects, EventBody};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, MarketId, Phase, Price, Timestamp};

/// Nanoseconds per second.
const NANOS_PER_SECOND: u64 = 1_000_000_000;

impl MarketEntry {
    /// Returns the range of prices at which an order that arrives now may trade.
    #[inline]
    pub(super) fn price_range(&self) -> RangeInclusive<Price> {
        if self.market.bands == PriceBands::default() { Price(0)..=Price(u64::MAX) } else { self.banded() }
    }

    #[cold]
    fn banded(&self) -> RangeInclusive<Price> {
        let PriceBands { static_band, dynamic_band, .. } = self.market.bands;
        let one = around(self.market.auction_price, static_band);
        let other = around(self.market.last_price, dynamic_band);
        *one.start().max(other.start())..=*one.end().min(other.end())
    }
}

/// Returns the range of prices within `band` of a reference price.
fn around(reference: Option<Price>, band: u32) -> RangeInclusive<Price> {
    let Some(Price(price)) = reference.filter(|_| band > 0) else { return Price(0)..=Price(u64::MAX) };
    let width = u128::from(price) * u128::from(band) / u128::from(PriceBands::UNIT);
    let width = u64::try_from(width).unwrap_or(u64::MAX);
    Price(price.saturating_sub(width))..=Price(price.saturating_add(width))
}

impl Ledger {
    pub(crate) fn set_price_bands(&mut self, set: &SetPriceBands, effects: &mut Effects) -> Result<(), Rejection> {
        let slot = self.markets.slot(set.market).ok_or(Rejection::UnknownMarket)?;
        self.touch(Table::Market, slot);
        self.markets[slot].market.bands = set.bands;
        self.emit(EventBody::PriceBandsSet(set.clone()), effects);
        Ok(())
    }

    /// Handles an order that would trade outside the bands: cancels the order or starts an auction.
    #[cold]
    pub(super) fn handle_band_breach(&mut self, market: Slot, taker: &mut OrderEntry, effects: &mut Effects) {
        let seconds = self.markets[market].market.bands.auction_seconds;
        // An order that cannot rest in the book would not take part in the auction. Its owner would risk nothing by
        // causing an auction, so such an order is cancelled instead of interrupting trading.
        if !taker.order.rests() || seconds == 0 {
            self.end_order(taker, CancelReason::PriceBand, effects);
        } else {
            self.change_phase(market, Phase::Auction, effects);
            let until = Timestamp(self.time().0.saturating_add(u64::from(seconds) * NANOS_PER_SECOND));
            let entry = &mut self.markets[market].market;
            entry.reopens_at = Some(until);
            self.deadlines.extend(entry.reopening());
            let market = entry.id;
            self.emit(EventBody::AuctionCalled(AuctionCalled { market, until }), effects);
        }
    }

    /// Ends an auction that a price band breach started.
    pub(crate) fn reopen(&mut self, market: MarketId, effects: &mut Effects) {
        let slot = self.markets.slot(market).expect("markets are never removed");
        self.change_phase(slot, Phase::Continuous, effects);
    }
}
