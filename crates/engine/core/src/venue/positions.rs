//! Positions per asset: each balance with its cost, its profit and one mark for all accounts.
//!
//! An asset is valued in the quote asset of its first price, its *currency*. The balances that exist at that moment
//! cost that price. Afterwards, a trade in that currency counts at its own price, and every other change of a balance
//! counts at the mark. A trade in another currency also has a [gain](super::cross_trades). A balance gets a record when
//! it first changes, so an asset without a price costs nothing.
//!
//! Commands only list these changes. The records are in the [view](super::position_view).

use std::collections::BTreeMap;

use super::Venue;
use super::amend::Listing;
use super::average_cost::{FINE_UNIT, FinePrice, scaled, value};
use super::cross_trades::Effect;
use super::earlier_trades::EarlierTrades;
use super::hooks::VenueHooks;
use super::mark_sources::EarlierPrices;
use super::markets::{MarketEntry, ReportedPrice};
use super::opening::{Holding, Opening};
use super::position_changes::{AssetChange, AssetStep, TradeRevision};
use super::undo::UndoneEvent;
use crate::base::{BrokenInvariant, Context, LedgerOf, TermsKey, ensure};
use crate::books::records::Balance;
use crate::event::{SettledTrade, TradeTerms};
use crate::rules::{POSITIONS_SINCE, Rule};
use crate::table::Slot;
use crate::types::{AccountId, AssetId, MarketId, Price, Sequence, Side};

pub use super::average_cost::Deal;

/// The number of reported prices that a market keeps, so that it still has a mark after cancellations.
const REPORTED_PRICES_MAX: usize = 32;

/// Stands for the reported trades whose prices a market no longer keeps. No revision removes it, and it gives no mark.
const FORGOTTEN_REPORTS: ReportedPrice = ReportedPrice { original: Sequence(0), price: Price(0) };

/// What the positions of all accounts have in common.
#[derive(Debug, Default)]
pub struct Positions {
    /// The markets and the first price of each asset, by the asset's slot. It ends with the last asset that has a market.
    assets: Vec<TradedAsset>,
    /// The last event without positions, if the ledger had markets by then.
    pub(super) upgraded_at: Option<Sequence>,
    /// The last event before cross trades were converted, if the ledger had markets by then.
    pub(super) unconverted_through: Option<Sequence>,
    /// The prices at that event, of the listed markets that had one.
    pub(super) earlier_prices: BTreeMap<MarketId, EarlierPrices>,
}

#[derive(Debug, Default)]
struct TradedAsset {
    /// The markets that have this base asset, oldest first.
    markets: Vec<Slot>,
    opening: Option<Opening>,
}

/// A balance with its cost and its profit. Amounts are in the quote asset of `market`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AssetPosition {
    /// The asset.
    pub asset: AssetId,
    /// The market that gives the mark or, without a mark, the asset's oldest market in its currency.
    pub market: MarketId,
    /// The balance.
    pub quantity: i64,
    /// The cost of the balance, before fees.
    pub cost: i128,
    /// The average cost, rounded to a price of the market. Zero if the balance is.
    pub average_price: i128,
    /// The profit on the quantity that was sold or transferred, before fees.
    pub realised: i128,
    /// The value of the balance at the mark, minus its cost. Zero without a mark.
    pub unrealised: i128,
    /// The fees paid, minus rebates.
    pub fees: i128,
    /// The mark, if the asset has a price.
    pub mark: Option<Price>,
    /// Whether a revision has left the cost inexact. `realised + unrealised` is always exact.
    pub is_estimate: bool,
}

impl Deal {
    /// Returns one side of a trade.
    #[inline]
    pub fn of(side: Side, quantity: i64, price: FinePrice, notional: i64, fee: i64) -> Self {
        let sign = if side == Side::Buy { 1 } else { -1 };
        Self { quantity: sign * i128::from(quantity), price, proceeds: -sign * i128::from(notional), fee: fee.into() }
    }
}

impl MarketEntry {
    /// Returns the price at which positions are valued: the reference price, or else that of the newest reported trade.
    pub(super) fn mark(&self) -> Option<Price> {
        self.reference_price().or(self.reported_price())
    }

    pub(super) fn reported_price(&self) -> Option<Price> {
        self.reported.last().filter(|report| **report != FORGOTTEN_REPORTS).map(|report| report.price)
    }

    fn has_trades(&self) -> bool {
        self.market.last_price.is_some() || !self.reported.is_empty()
    }

    /// Returns the value of one step of the market's prices.
    #[inline]
    fn price_unit(&self) -> FinePrice {
        if self.price_decimals == 0 { FINE_UNIT } else { FINE_UNIT / 10_i128.pow(self.price_decimals.into()) }
    }

    #[inline]
    pub(super) fn fine(&self, Price(price): Price) -> FinePrice {
        i128::from(price) * self.price_unit()
    }

    pub(super) fn deal(&self, terms: &TradeTerms, side: Side) -> Deal {
        let fee = if side == Side::Buy { terms.fees.buyer } else { terms.fees.seller };
        Deal::of(side, terms.quantity.0.cast_signed(), self.fine(terms.price), terms.notional.0, fee.0)
    }
}

impl Positions {
    pub(super) fn add_market(&mut self, base: Slot, market: Slot) {
        self.assets.resize_with(self.assets.len().max(base as usize + 1), TradedAsset::default);
        self.assets[base as usize].markets.push(market);
    }

    #[inline]
    pub(super) fn opening(&self, asset: Slot) -> Option<&Opening> {
        self.assets.get(asset as usize)?.opening.as_ref()
    }

    /// Returns the markets that have this base asset, oldest first.
    pub(super) fn markets(&self, asset: Slot) -> &[Slot] {
        self.assets.get(asset as usize).map_or(&[], |traded| &traded.markets)
    }

    /// Returns whether an asset has had a price.
    #[inline]
    pub fn is_valued(&self, asset: Slot) -> bool {
        self.opening(asset).is_some()
    }

    pub(super) fn restore_opening(&mut self, asset: Slot, opening: Opening) -> Result<(), String> {
        let traded = self.assets.get_mut(asset as usize).filter(|traded| !traded.markets.is_empty());
        traded.ok_or("the asset has no market")?.opening = Some(opening);
        Ok(())
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Values the assets of a ledger that was just raised to the feature level of positions.
    pub(crate) fn begin_positions(&mut self) {
        if self.venue.markets.len() > 0 {
            self.venue.positions.upgraded_at = Some(self.sequence());
            self.store_term(TermsKey::UpgradedTo(POSITIONS_SINCE), self.venue.positions.upgraded_at);
        }
        self.note_marks(0..self.venue.markets.len());
    }

    /// Records a market's price as the first price of its base asset, unless the asset has had one.
    #[inline]
    pub(super) fn note_price(&mut self, market: Slot, price: Price) {
        let entry = &self.venue.markets[market];
        if !self.venue.positions.is_valued(entry.base) && self.has(Rule::Positions) {
            let opening = Opening::new(entry.market.quote, entry.fine(price), self.sequence());
            self.set_opening(entry.base, Some(opening));
        }
    }

    fn set_opening(&mut self, asset: Slot, opening: Option<Opening>) {
        self.venue.positions.assets[asset as usize].opening = opening;
        self.store_term(TermsKey::Opening(self.books.assets()[asset].id), opening);
    }

    /// Updates an asset's first price after its trade was revised. The mark replaces a cancelled price. If the currency has
    /// no price left, the asset's positions start again from the next one.
    pub(super) fn revise_opening(&mut self, market: Slot, old: &SettledTrade, new: Option<Price>, was_first: bool) {
        let (entry, asset) = (&self.venue.markets[market], self.venue.markets[market].base);
        let Some(&opening) = self.venue.positions.opening(asset).filter(|it| it.currency == entry.market.quote) else {
            return;
        };
        let Some(mark) = self.mark_in_own_currency(asset) else {
            if old.original > self.venue.positions.upgraded_at.unwrap_or_default()
                && self.horizons().records < opening.at.plus(1)
                && !self.venue.has_trades_in(asset, opening.currency)
            {
                self.restart_positions(asset);
            }
            return;
        };
        if was_first {
            let (revised, priced_at) = new.map_or((mark, self.sequence()), |new| (entry.fine(new), opening.priced_at));
            self.set_opening(asset, Some(Opening { revised, priced_at, ..opening }));
        }
    }

    /// Replaces the first price of a market's base asset, if the market is in the asset's currency.
    pub(super) fn correct_first_price(&mut self, market: Slot, price: Price) {
        let entry = &self.venue.markets[market];
        if let Some(&opening) = self.venue.positions.opening(entry.base).filter(|it| it.currency == entry.market.quote)
        {
            self.set_opening(entry.base, Some(Opening { revised: entry.fine(price), ..opening }));
        }
    }

    /// Voids an asset's positions. They start again from the mark in another currency, or else from the next price.
    fn restart_positions(&mut self, asset: Slot) {
        self.set_opening(asset, None);
        self.note_marks(self.venue.positions.assets[asset as usize].markets.clone());
        if let Some(&opening) = self.venue.positions.opening(asset) {
            let follows_trades = self.venue.has_trades_in(asset, opening.currency);
            self.set_opening(asset, Some(Opening { follows_trades, ..opening }));
        }
    }

    /// Returns the markets that have this base asset, oldest first.
    pub fn markets_of(&self, base: AssetId) -> impl Iterator<Item = &super::records::Market> {
        let traded = self.books.assets().slot(base).and_then(|slot| self.venue.positions.assets.get(slot as usize));
        traded.into_iter().flat_map(|it| &it.markets).map(|slot| &self.venue.markets[*slot].market)
    }

    fn note_marks(&mut self, markets: impl IntoIterator<Item = Slot>) {
        for market in markets {
            if let Some(price) = self.mark_for_assets(&self.venue.markets[market]) {
                self.note_price(market, price);
            }
        }
    }

    /// Returns the price with which a trade enters positions, or `None` if it is not in the asset's currency.
    #[inline]
    pub(super) fn valuation_of_trade(&mut self, market: Slot, price: Price) -> Option<FinePrice> {
        self.note_price(market, price);
        let entry = &self.venue.markets[market];
        self.venue
            .positions
            .opening(entry.base)
            .filter(|it| it.currency == entry.market.quote)
            .map(|_| entry.fine(price))
    }

    /// Posts the base asset of a trade. Without a deal, it counts as a transfer.
    #[inline]
    pub(super) fn post_traded(
        &mut self,
        balance: Slot,
        amount: i64,
        hold: i64,
        deal: Option<Deal>,
        cx: &mut Context<'_>,
    ) {
        let Some(deal) = deal else { return self.post(balance, amount, hold, cx) };
        self.change_position(balance, AssetStep::Trade(deal));
        self.post_without_position(balance, amount, hold, cx);
    }

    /// Applies a transfer that is about to be posted to a balance of a valued asset.
    #[inline(never)]
    pub(crate) fn transfer_position(&mut self, balance: Slot, quantity: i128) {
        let mark = self.mark_of(self.books.balances().entries[balance].asset);
        self.change_position(balance, AssetStep::Transfer { quantity, mark });
    }

    /// Applies a reversal that is about to be posted.
    pub(crate) fn position_reversal(&mut self, balance: Slot, change: i64, undone: Option<UndoneEvent>) {
        let asset = self.books.balances().entries[balance].asset;
        if self.venue.positions.is_valued(asset) {
            self.change_position(balance, AssetStep::Reversal { change, undone, mark: self.mark_of(asset) });
        }
    }

    /// Applies a reported trade that is about to be posted. Returns whether it counts as a trade, and not as a transfer.
    pub(super) fn position_reported_trade(&mut self, market: Slot, terms: &TradeTerms) -> bool {
        let at = self.next_sequence();
        self.queue_reported_fills(terms);
        self.note_price(market, terms.price);
        if self.has(Rule::Positions) {
            let reported = &mut self.venue.markets[market].reported;
            reported.push(ReportedPrice { original: at, price: terms.price });
            if reported.len() > REPORTED_PRICES_MAX {
                reported.splice(..2, [FORGOTTEN_REPORTS]);
            }
            self.store_reported_prices(market);
        }
        self.position_cross_terms(market, terms, Effect::Adds, at);
        self.change_positions(market, terms, |entry, side| AssetStep::Trade(entry.deal(terms, side)))
    }

    /// Applies a cancellation or a correction that is about to be posted. Returns like [`Self::position_reported_trade`].
    pub(super) fn position_revised_trade(
        &mut self,
        market: Slot,
        old: &SettledTrade,
        new: Option<&TradeTerms>,
    ) -> bool {
        self.revise_market_positions(old, new);
        let original = old.original;
        let reported = &mut self.venue.markets[market].reported;
        if let Some(index) = reported.iter().position(|report| report.original == original) {
            reported.splice(index..=index, new.map(|new| ReportedPrice { original, price: new.price }));
            self.store_reported_prices(market);
        }
        self.position_cross_terms(market, &old.terms, Effect::Removes, original);
        if let Some(new) = new {
            self.position_cross_terms(market, new, Effect::Adds, original);
        }
        // Queries take the cost of the trades before feature level 4 from the history.
        if Some(original) <= self.venue.positions.upgraded_at {
            let bought = new.map_or(0, |new| new.quantity.0.cast_signed()) - old.terms.quantity.0.cast_signed();
            return self.change_positions(market, &old.terms, |_, side| {
                AssetStep::OpeningQuantity(if side == Side::Buy { bought } else { -bought })
            });
        }
        self.change_positions(market, &old.terms, |entry, side| {
            let revision = TradeRevision {
                old: entry.deal(&old.terms, side),
                new: new.map(|new| entry.deal(new, side)),
                original,
            };
            AssetStep::Revision(Box::new(revision))
        })
    }

    fn store_reported_prices(&mut self, market: Slot) {
        let entry = &self.venue.markets[market];
        self.store_term(
            TermsKey::ReportedPrices(entry.market.id),
            Some(entry.reported.clone()).filter(|it| !it.is_empty()),
        );
    }

    /// Changes the positions of both sides of a trade. Returns `false` if the trade is not in its asset's currency.
    fn change_positions(
        &mut self,
        market: Slot,
        terms: &TradeTerms,
        step: impl Fn(&MarketEntry, Side) -> AssetStep,
    ) -> bool {
        let entry = &self.venue.markets[market];
        if self.venue.positions.opening(entry.base).is_none_or(|it| it.currency != entry.market.quote) {
            return false;
        }
        for (side, account) in [(Side::Sell, terms.seller), (Side::Buy, terms.buyer)] {
            let owner = self.books.accounts().slot(account).expect("accounts are never removed");
            let balance = self.balance_slot(owner, self.venue.markets[market].base);
            self.change_position(balance, step(&self.venue.markets[market], side));
        }
        true
    }

    /// Lists a change of a balance's position, which must precede the posting.
    #[inline]
    pub(super) fn change_position(&mut self, balance: Slot, step: AssetStep) {
        let entry = &self.books.balances().entries[balance];
        let change = AssetChange {
            before: Holding::from(&entry.balance),
            opening: *self.venue.positions.opening(entry.asset).expect("the asset is valued"),
            scale: self.books.assets()[entry.asset].scale,
            at: self.next_sequence(),
            step,
        };
        self.venue.position_changes.push_of_asset(change, self.undo.is_active());
    }

    /// Returns the mark that a market gives its base asset.
    fn mark_for_assets(&self, market: &MarketEntry) -> Option<Price> {
        market.mark().filter(|_| market.listing != Listing::Delisted || !self.has(Rule::CrossTradesConverted))
    }

    pub(super) fn mark_of(&self, asset: Slot) -> Option<FinePrice> {
        self.mark_in_own_currency(asset).or_else(|| self.converted_mark(asset))
    }

    fn mark_in_own_currency(&self, asset: Slot) -> Option<FinePrice> {
        self.marking_market(asset).and_then(|market| Some(market.fine(self.mark_for_assets(market)?)))
    }

    /// Returns the market that gives an asset's mark: the oldest listed one in its currency that has a price or, at feature
    /// level 4, the newest delisted one. If none has a price, returns the oldest.
    fn marking_market(&self, asset: Slot) -> Option<&MarketEntry> {
        let opening = self.venue.positions.opening(asset);
        let markets = self.venue.positions.markets(asset).iter().map(|slot| &self.venue.markets[*slot]);
        let mut markets = markets.filter(|entry| opening.is_none_or(|it| it.currency == entry.market.quote));
        let mut priced = markets.clone().filter(|entry| self.mark_for_assets(entry).is_some());
        let listed = priced.clone().find(|entry| entry.listing != Listing::Delisted);
        listed.or_else(|| priced.next_back()).or_else(|| markets.next())
    }

    fn whole_unit(&self, asset: Slot) -> u64 {
        10_u64.pow(self.books.assets()[asset].scale.into())
    }

    /// Returns a market's own mark: its reference price, or else the price of its newest reported trade.
    #[must_use]
    pub fn mark_price(&self, market: MarketId) -> Option<Price> {
        self.venue.markets.find(market)?.mark()
    }

    /// Returns the last event without positions, if the ledger had markets before feature level 4.
    #[must_use]
    pub fn positions_upgraded_at(&self) -> Option<Sequence> {
        self.venue.positions.upgraded_at
    }

    /// Returns an account's positions in the assets that have a market, in asset id order. `earlier` has the results of its
    /// trades up to [`Self::positions_upgraded_at`], which give the cost of the balances that it had then.
    #[must_use]
    pub fn asset_positions(
        &self,
        account: AccountId,
        earlier: &BTreeMap<MarketId, EarlierTrades>,
    ) -> Vec<AssetPosition> {
        let mut positions: Vec<_> = self.balances(account).filter_map(|it| self.asset_position(it, earlier)).collect();
        positions.sort_unstable_by_key(|position| position.asset);
        positions
    }

    fn asset_position(&self, balance: &Balance, earlier: &BTreeMap<MarketId, EarlierTrades>) -> Option<AssetPosition> {
        let asset = self.books.assets().slot(balance.asset).expect("assets are never removed");
        let (market, whole) = (self.marking_market(asset)?, self.whole_unit(asset));
        let markets =
            self.venue.positions.assets[asset as usize].markets.iter().map(|slot| &self.venue.markets[*slot].market);
        let in_currency = markets.filter(|other| other.quote == market.market.quote);
        let earlier = in_currency.filter_map(|other| earlier.get(&other.id)).copied().reduce(EarlierTrades::plus);
        let stored = self.venue.position_view().by_asset().find((balance.account, balance.asset)).copied();
        let stored =
            stored.filter(|position| self.venue.positions.opening(asset).is_some_and(|it| it.has_started(position)));
        if balance.posted.0 == 0 && stored.is_none() && earlier.is_none() {
            return None;
        }
        let earlier = earlier.unwrap_or_default();
        // Until the asset has a price, its balance is valued at the account's own cost.
        let own = Opening::new(market.market.quote, earlier.average(whole), Sequence(0));
        let opening = self.venue.positions.opening(asset).copied().unwrap_or(own);
        let position = stored.unwrap_or_else(|| opening.position(balance.into(), whole));
        let position = earlier.carry_into(opening.revise(position, whole), opening.revised, whole);
        let (quantity, mark) = (i128::from(balance.posted.0), self.mark_of(asset));
        let cost = value(quantity, position.average.price, whole);
        Some(AssetPosition {
            asset: balance.asset,
            market: market.market.id,
            quantity: balance.posted.0,
            cost,
            average_price: scaled(position.average.price, quantity.signum().abs(), market.price_unit()),
            realised: position.proceeds.saturating_add(cost),
            unrealised: mark.map_or(0, |mark| value(quantity, mark, whole).saturating_sub(cost)),
            fees: position.fees,
            mark: mark.map(|mark| Price(u64::try_from(scaled(mark, 1, market.price_unit())).unwrap_or(u64::MAX))),
            is_estimate: position.average.is_estimate && quantity != 0,
        })
    }

    /// Checks that every position belongs to a balance.
    pub(crate) fn check_positions(&self) -> Result<(), BrokenInvariant> {
        let view = self.venue.position_view();
        for (slot, position) in (0..).zip(view.by_asset().iter()) {
            let balance = self.books.balances().entries.find((position.account, position.asset));
            ensure!(balance.is_some(), Position, slot, "has no balance");
            let key = (position.account, position.asset);
            ensure!(view.by_asset().slot(key) == Some(slot), Position, slot, "duplicate position");
        }
        for (slot, position) in (0..).zip(view.by_market().iter()) {
            let balance = self.market(position.market).and_then(|market| self.balance(position.account, market.base));
            ensure!(balance.is_some(), MarketPosition, slot, "has no balance");
            let indexed = view.by_market().slot((position.account, position.market));
            ensure!(indexed == Some(slot), MarketPosition, slot, "duplicate position");
        }
        Ok(())
    }
}

impl Venue {
    /// Returns whether a trade that stands has given its asset the first price.
    pub(super) fn gave_first_price(&self, market: Slot, trade: &SettledTrade, cx: &Context<'_>) -> bool {
        let entry = &self.markets[market];
        self.positions.opening(entry.base).is_some_and(|opening| {
            // After an upgrade or a cancellation, the first price is that of the newest trade at that time.
            let (at, end) = (opening.priced_at, opening.priced_at.plus(1));
            let report = entry.reported.iter().rfind(|report| report.original <= at);
            let is_source = trade.original == opening.at.plus(1)
                || trade.original == self.standing_trade_before(entry.market.id, end, cx)
                || report.is_some_and(|report| report.original == trade.original);
            is_source && entry.fine(trade.terms.price) == opening.revised
        })
    }

    fn has_trades_in(&self, asset: Slot, currency: AssetId) -> bool {
        let mut markets = self.positions.assets[asset as usize].markets.iter().map(|slot| &self.markets[*slot]);
        markets.any(|entry| entry.market.quote == currency && entry.has_trades())
    }

    /// Returns whether positions are kept in the asset in this slot.
    #[inline]
    pub(crate) fn has_positions(&self, asset: Slot) -> bool {
        self.positions.is_valued(asset)
    }
}
