//! What a query requires of the state to find a market's mark at a past event. The history has the rest.
//!
//! The index lists reference prices and reported trades by market only from feature level 5. The upgrade to that level
//! therefore stores each market's prices, from which the history continues.

use super::amend::Listing;
use super::average_cost::FINE_UNIT;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::opening::Opening;
use crate::base::{LedgerOf, TermsKey};
use crate::codec::record;
use crate::types::{AssetId, MarketId, Price, Sequence};

record! {
    /// A listed market's prices when the ledger was raised to feature level 5.
    #[derive(Copy, Default)]
    pub struct EarlierPrices {
        /// The reference price.
        pub reference: Option<Price>,
        /// The price of the newest reported trade.
        pub reported: Option<Price>,
    }
}

/// A market as a source of exchange rates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MarkSource {
    /// The market.
    pub market: MarketId,
    /// The asset of its prices.
    pub quote: AssetId,
    /// The divisor that converts price × quantity to quote units.
    pub divisor: u64,
    /// The prices at [`LedgerOf::marks_indexed_after`].
    pub earlier: EarlierPrices,
    /// The base asset's first price, if it was in this market's quote asset.
    pub first: Option<FirstPrice>,
}

/// The first price of an asset, which values its earlier balances.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FirstPrice {
    /// The value in quote units of `divisor` smallest units of the asset.
    pub price: u64,
    /// See `price`.
    pub divisor: u64,
    /// The last event before the price.
    pub after: Sequence,
}

impl FirstPrice {
    /// `whole` is the number of smallest units in a whole unit of the asset.
    fn of(opening: &Opening, whole: u64) -> Self {
        let (mut price, mut divisor) = (opening.revised, i128::from(whole) * FINE_UNIT);
        while price % 10 == 0 && divisor % 10 == 0 {
            (price, divisor) = (price / 10, divisor / 10);
        }
        let narrow = |number| u64::try_from(number).expect("the fraction is no larger than its market's");
        Self { price: narrow(price), divisor: narrow(divisor), after: opening.at }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Stores the prices of a ledger that was just raised to feature level 5.
    pub(crate) fn store_earlier_prices(&mut self) {
        for slot in 0..self.venue.markets.len() {
            let entry = &self.venue.markets[slot];
            let prices = EarlierPrices { reference: entry.reference_price(), reported: entry.reported_price() };
            if entry.listing != Listing::Delisted && prices != EarlierPrices::default() {
                let market = entry.market.id;
                self.venue.positions.earlier_prices.insert(market, prices);
                self.store_term(TermsKey::EarlierPrices(market), Some(prices));
            }
        }
    }

    /// Returns the last event before the index lists the marks, or zero if it lists all of them.
    #[must_use]
    pub fn marks_indexed_after(&self) -> Sequence {
        self.venue.positions.unconverted_through.unwrap_or_default()
    }

    /// Returns the markets that have this base asset, oldest first.
    #[must_use]
    pub fn mark_sources(&self, base: AssetId) -> Vec<MarkSource> {
        let Some(base) = self.books.assets().slot(base) else { return Vec::new() };
        let source = |entry: &MarketEntry| {
            let opening = self.venue.positions.opening(base).filter(|it| it.currency == entry.market.quote);
            MarkSource {
                market: entry.market.id,
                quote: entry.market.quote,
                divisor: entry.base_unit,
                earlier: self.venue.positions.earlier_prices.get(&entry.market.id).copied().unwrap_or_default(),
                first: opening.map(|opening| FirstPrice::of(opening, entry.whole_base_unit())),
            }
        };
        self.venue.positions.markets(base).iter().map(|slot| source(&self.venue.markets[*slot])).collect()
    }
}
