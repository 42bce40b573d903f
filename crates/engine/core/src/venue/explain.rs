//! The details of rejections that a market's terms cause.

use super::Venue;
use super::hooks::VenueHooks;
use super::records::Market;
use crate::base::{Context, LedgerOf};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::types::{Price, Quantity};

impl<P: VenueHooks> LedgerOf<P> {
    /// Explains a rejection with the market's price bands, and with the end of an auction that they have started.
    #[cold]
    pub(super) fn explain_bands(&self, reason: Rejection, market: &Market, cx: &Context<'_>) -> Rejection {
        let range = self.band_range(market.id);
        if range.is_none() && market.reopens_at.is_none() {
            return reason;
        }
        let bands =
            range.into_iter().flat_map(|range| [Figure::BandLow(*range.start()), Figure::BandHigh(*range.end())]);
        let figures = [Figure::Market(market.id)].into_iter().chain(bands);
        cx.explain(reason, figures.chain(market.reopens_at.map(Figure::ReopensAt)))
    }
}

impl Venue {
    #[cold]
    pub(super) fn price_not_on_tick(&self, market: &Market, price: Price, cx: &Context<'_>) -> Rejection {
        let figures = [Figure::Market(market.id), Figure::Price(price), Figure::TickSize(market.tick)];
        cx.explain(Rejection::PriceNotOnTick, figures)
    }

    #[cold]
    pub(super) fn quantity_not_in_lots(&self, market: &Market, quantity: Quantity, cx: &Context<'_>) -> Rejection {
        let figures =
            [Figure::Asset(market.base), Figure::Requested(quantity.0.into()), Figure::LotSize(market.lot.0.into())];
        cx.explain(Rejection::QuantityNotInLots, figures)
    }
}
