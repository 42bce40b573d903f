//! The state behind fee tiers, market amendments, sessions and quotes, and its storage.
//!
//! Most ledgers have none of this state, and the market and order records have no room for it. Each value is therefore
//! stored as a piece (`base/pieces.rs`).

use std::collections::{BTreeMap, BTreeSet};

use super::amend::Listing;
use super::hooks::VenueHooks;
use super::leases::Leases;
use super::quote_protection::QuoteProtections;
use super::quotes::Quotes;
use super::sessions::Sessions;
use super::tiers::FeeTiers;
use crate::base::{
    BrokenInvariant, FeeClassKey, LedgerOf, MarketTierKey, OrderKey, PieceKey, TermsKey, ensure, read_value,
};
use crate::codec::Encode;
use crate::command::UnitFees;
use crate::rejection::Rejection;
use crate::rules::POSITIONS_SINCE;
use crate::types::{AccountId, Code, MarketId, OrderId};

/// The trading terms that do not belong to one market.
#[derive(Debug, Default)]
pub struct TradingTerms {
    pub(super) tiers: FeeTiers,
    pub(super) sessions: Sessions,
    pub(super) leases: Leases,
    pub(super) quotes: Quotes,
    pub(super) quote_protections: QuoteProtections,
    /// The markets whose bulk cancellation still has orders to cancel.
    pub(super) bulk_cancellations: BTreeSet<MarketId>,
    /// The self-trade group of each account that has one.
    pub(super) groups: BTreeMap<AccountId, Code>,
    /// The protection of each protected order that waits for its stop or for an auction.
    pub(super) protections: BTreeMap<OrderId, u32>,
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Stores a term, replacing the previous value.
    pub(super) fn store_term(&mut self, key: TermsKey, value: Option<impl Encode>) {
        self.put_pieces(PieceKey::Terms(key), value.as_ref());
    }

    /// Deletes a stored term.
    pub(super) fn delete_term(&mut self, key: TermsKey) {
        self.store_term(key, None::<u8>);
    }

    /// Restores one stored term. The accounts, markets, orders and stops must have been restored.
    pub(crate) fn restore_terms_piece(&mut self, key: TermsKey, bytes: &[u8]) -> Result<(), String> {
        let market_slot = |id| self.venue.markets.slot(id).ok_or("unknown market");
        let known_account = |id| self.books.accounts().slot(id).ok_or("unknown account");
        match key {
            TermsKey::Tier(tier) => self.venue.terms.tiers.restore_rates(tier, None, read_value(bytes)?)?,
            TermsKey::MarketTier(MarketTierKey { tier, market }) => {
                market_slot(market)?;
                self.venue.terms.tiers.restore_rates(tier, Some(market), read_value(bytes)?)?;
            }
            // Values are restored in key order, so every tier is restored before the accounts that are assigned to it.
            TermsKey::TierOf(account) => {
                known_account(account)?;
                self.venue.terms.tiers.assign(account, Some(read_value(bytes)?)).map_err(|reason| reason.code())?;
            }
            TermsKey::FeeClass(FeeClassKey { market, class }) => {
                self.restore_fee_class(market_slot(market)?, class, read_value(bytes)?)?;
            }
            TermsKey::BulkCancellation(market) => {
                let slot = market_slot(market)?;
                self.venue.markets[slot].listing = Listing::Cancelling(read_value(bytes)?);
                self.venue.terms.bulk_cancellations.insert(market);
            }
            TermsKey::Delisted(market) => {
                let slot = market_slot(market)?;
                self.venue.markets[slot].listing = Listing::Delisted;
                self.venue.terms.bulk_cancellations.extend(read_value::<bool>(bytes)?.then_some(market));
            }
            TermsKey::SessionOf(order) => {
                let account = self.order(order).ok_or("the session's order is missing")?.account;
                self.venue.terms.sessions.orders.insert(account, read_value(bytes)?, order);
            }
            TermsKey::Lease(key) => {
                known_account(key.account)?;
                self.index_lease(key, Some(read_value(bytes)?));
            }
            TermsKey::LeaseOf(order) => {
                let account = self.order(order).ok_or("the lease's order is missing")?.account;
                self.venue.terms.leases.orders.insert(account, read_value(bytes)?, order);
            }
            TermsKey::Quote(key) => self.restore_quote(key, read_value(bytes)?)?,
            TermsKey::QuoteProtection(key) => {
                known_account(key.account)?;
                self.venue.terms.quote_protections.by_asset.insert(key, read_value(bytes)?);
            }
            TermsKey::QuoteBlock(account) => {
                known_account(account)?;
                self.venue.terms.quote_protections.blocks.insert(account, read_value(bytes)?);
            }
            TermsKey::KeptOnDisconnect(order) => {
                self.order(order).ok_or("the exempt order is missing")?;
                self.venue.terms.sessions.kept.insert(order);
            }
            TermsKey::NotionalMin(market) => {
                let slot = market_slot(market)?;
                self.venue.markets[slot].notional_min = read_value(bytes)?;
            }
            TermsKey::Timer(key) => {
                known_account(key.account)?;
                self.index_session_timer(key, Some(read_value(bytes)?));
            }
            TermsKey::PriceDecimals(market) => {
                let (slot, decimals) = (market_slot(market)?, read_value(bytes)?);
                let assets = [self.venue.markets[slot].market.base, self.venue.markets[slot].market.quote];
                if decimals > self.price_decimals_max(assets) {
                    return Err(Rejection::PriceDecimalsAboveMax.code());
                }
                self.venue.set_price_decimals(slot, decimals);
            }
            TermsKey::UnitFees(market) => {
                let (slot, fees): (_, UnitFees) = (market_slot(market)?, read_value(bytes)?);
                fees.check().map_err(|reason| reason.code())?;
                self.venue.markets[slot].unit_fees = fees;
            }
            TermsKey::GroupOf(account) => {
                known_account(account)?;
                self.venue.terms.groups.insert(account, read_value(bytes)?);
            }
            TermsKey::ProtectionOf(order) => {
                self.order(order).ok_or("the protected order is missing")?;
                self.venue.terms.protections.insert(order, read_value(bytes)?);
            }
            TermsKey::RevisedFees(OrderKey { market, order }) => {
                let slot = market_slot(market)?;
                self.venue.markets[slot].fees.revised.insert(order, read_value(bytes)?);
            }
            TermsKey::ReportedPrices(market) => {
                let slot = market_slot(market)?;
                self.venue.markets[slot].reported = read_value(bytes)?;
            }
            TermsKey::EarlierPrices(market) => {
                market_slot(market)?;
                self.venue.positions.earlier_prices.insert(market, read_value(bytes)?);
            }
            TermsKey::UpgradedTo(POSITIONS_SINCE) => self.venue.positions.upgraded_at = Some(read_value(bytes)?),
            TermsKey::UpgradedTo(_) => self.venue.positions.unconverted_through = Some(read_value(bytes)?),
            TermsKey::Opening(asset) => {
                let slot = self.books.assets().slot(asset).ok_or("unknown asset")?;
                self.venue.positions.restore_opening(slot, read_value(bytes)?)?;
            }
        }
        Ok(())
    }

    /// Checks that the fee classes and order lists match the open orders, and that each market's listing matches its state.
    pub(crate) fn check_trading_terms(&self) -> Result<(), BrokenInvariant> {
        for (slot, entry) in (0..).zip(self.venue.markets.iter()) {
            let id = entry.market.id;
            ensure!(
                entry.fees.match_orders(self.market_open_orders(id)),
                Market,
                slot,
                "fee class counts do not match the open orders"
            );
            let is_consistent = match (entry.listing, self.venue.terms.bulk_cancellations.contains(&id)) {
                (Listing::Listed, is_swept) => !is_swept,
                (Listing::Cancelling(bulk), is_swept) => is_swept && bulk.steps.are_positive(),
                (Listing::Delisted, is_swept) => is_swept || self.market_order_count(id) == 0,
            };
            ensure!(is_consistent, Market, slot, "the bulk cancellation is neither finished nor in progress");
        }
        self.venue.check_order_lists()
    }
}
