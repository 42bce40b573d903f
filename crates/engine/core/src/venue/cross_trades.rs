//! Exchange rates, and the profit of *cross trades*: trades in another currency than that of their base asset's positions.
//!
//! Both assets of a cross trade move at their marks. The difference between the two values is the trade's gain. It is
//! realised at once in the position of the base asset, which also bears the fees.

use super::amend::Listing;
use super::average_cost::{Deal, FinePrice, scaled};
use super::hooks::VenueHooks;
use super::position_changes::AssetStep;
use crate::base::{LedgerOf, TermsKey};
use crate::event::TradeTerms;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AssetId, Sequence, Side};

/// The rate of one market, in either direction.
#[derive(Debug, Clone, Copy)]
struct Rate {
    numerator: u64,
    denominator: u64,
    /// The last event before the first price of the market's base asset.
    since: Sequence,
}

impl Rate {
    fn convert(self, amount: i128) -> i128 {
        scaled(amount, self.numerator.into(), self.denominator.into())
    }
}

/// Whether a trade enters the positions or is taken out of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Effect {
    Adds,
    Removes,
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Notes that the trades so far were not converted, so their revisions must not be either.
    pub(crate) fn begin_cross_trades(&mut self) {
        if self.venue.markets.len() > 0 {
            self.venue.positions.unconverted_through = Some(self.sequence());
            self.store_term(TermsKey::UpgradedTo(Rule::CrossTradesConverted.since()), Some(self.sequence()));
        }
    }

    /// Returns an asset's mark from its oldest listed market in another currency that has a price and a rate.
    #[cold]
    pub(super) fn converted_mark(&self, asset: Slot) -> Option<FinePrice> {
        let currency = self.venue.positions.opening(asset).filter(|_| self.has(Rule::CrossTradesConverted))?.currency;
        let markets = self.venue.positions.markets(asset).iter().map(|slot| &self.venue.markets[*slot]);
        markets
            .filter(|market| market.listing != Listing::Delisted)
            .find_map(|market| Some(self.rate(market.market.quote, currency)?.convert(market.fine(market.mark()?))))
    }

    fn rate(&self, from: AssetId, to: AssetId) -> Option<Rate> {
        let invert = |rate: Rate| Rate { numerator: rate.denominator, denominator: rate.numerator, ..rate };
        self.quoted_rate(from, to).or_else(|| self.quoted_rate(to, from).map(invert))
    }

    /// Returns the mark of the oldest listed market in these two assets that has one.
    fn quoted_rate(&self, base: AssetId, quote: AssetId) -> Option<Rate> {
        let base = self.books.assets().slot(base)?;
        let since = self.venue.positions.opening(base)?.at;
        let markets = self.venue.positions.markets(base).iter().map(|slot| &self.venue.markets[*slot]);
        markets.filter(|it| it.market.quote == quote && it.listing != Listing::Delisted).find_map(|market| {
            let numerator = market.mark()?.0;
            (numerator > 0).then_some(Rate { numerator, denominator: market.base_unit, since })
        })
    }

    /// Like [`Self::position_cross_trade`], for a reported trade or a revision.
    pub(super) fn position_cross_terms(
        &mut self,
        market: Slot,
        terms: &TradeTerms,
        effect: Effect,
        original: Sequence,
    ) {
        let deals = [(terms.seller, Side::Sell), (terms.buyer, Side::Buy)].map(|(account, side)| {
            let deal = self.venue.markets[market].deal(terms, side);
            let opposite = Deal { quantity: -deal.quantity, proceeds: -deal.proceeds, fee: -deal.fee, ..deal };
            let owner = self.books.accounts().slot(account).expect("accounts are never removed");
            (owner, if effect == Effect::Adds { deal } else { opposite })
        });
        self.position_cross_trade(market, deals, original);
    }

    /// Adds the gain and the fee of each account's deal, if this is a cross trade and there is a rate. It must precede the
    /// postings. `original` is the trade's first event.
    #[cold]
    pub(super) fn position_cross_trade(&mut self, market: Slot, deals: [(Slot, Deal); 2], original: Sequence) {
        let (base, quote) = (self.venue.markets[market].base, self.venue.markets[market].market.quote);
        let Some(&opening) = self.venue.positions.opening(base).filter(|it| it.currency != quote) else { return };
        let Some(rate) = self.rate(quote, opening.currency).filter(|_| self.has(Rule::CrossTradesConverted)) else {
            return;
        };
        if original <= opening.at.max(rate.since).max(self.venue.positions.unconverted_through.unwrap_or_default()) {
            return;
        }
        let Some(mark) = self.mark_of(base) else { return };
        for (owner, deal) in deals {
            let deal = Box::new(Deal { proceeds: rate.convert(deal.proceeds), fee: rate.convert(deal.fee), ..deal });
            let balance = self.balance_slot(owner, base);
            self.change_position(balance, AssetStep::CrossTrade { deal, mark });
        }
    }
}
