//! The state behind fee tiers, market amendments and sessions, and its storage.
//!
//! Most ledgers have none of this state, and the market and order records have no room for it. Each value is therefore
//! stored as a [piece](crate::ledger::pieces).

use std::collections::{BTreeMap, BTreeSet};

use super::amend::Listing;
use super::leases::Leases;
use super::sessions::Sessions;
use super::tiers::FeeTiers;
use crate::codec::{Decode, Encode, record, tagged};
use crate::command::UnitFees;
use crate::ledger::pieces::PieceKey;
use crate::ledger::{BrokenInvariant, Ledger, ensure};
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId, Code, LeaseId, MarketId, OrderId, SessionId};

/// The trading terms that do not belong to one market.
#[derive(Debug, Default)]
pub struct TradingTerms {
    pub(super) tiers: FeeTiers,
    pub(super) sessions: Sessions,
    pub(super) leases: Leases,
    /// The markets whose bulk cancellation still has orders to cancel.
    pub(super) bulk_cancellations: BTreeSet<MarketId>,
    /// The markets whose prices have further decimal places.
    pub(super) fine_markets: Vec<MarketId>,
    /// The self-trade group of each account that has one.
    pub(super) groups: BTreeMap<AccountId, Code>,
    /// The protection of each protected order that waits for its stop or for an auction.
    pub(super) protections: BTreeMap<OrderId, u32>,
}

tagged! {
    /// The key of a stored trading term.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum TermsKey {
        /// A fee tier's rates for all markets.
        1 => Tier(Code),
        /// A fee tier's rates for one market.
        2 => MarketTier(MarketTierKey),
        /// The name of an account's fee tier.
        3 => TierOf(AccountId),
        /// The rates of a fee class.
        4 => FeeClass(FeeClassKey),
        /// The unfinished bulk cancellation of a listed market.
        5 => BulkCancellation(MarketId),
        /// Marks a delisted market. The value is whether orders remain to be cancelled.
        6 => Delisted(MarketId),
        /// The session of an open order.
        7 => SessionOf(OrderId),
        /// The time at which a session timer fires.
        8 => Timer(TimerKey),
        /// The further decimal places of a market's prices.
        9 => PriceDecimals(MarketId),
        /// A market's fees per unit.
        10 => UnitFees(MarketId),
        /// The name of an account's self-trade group.
        11 => GroupOf(AccountId),
        /// The protection of an open order.
        12 => ProtectionOf(OrderId),
        /// The first price of an asset.
        13 => Opening(AssetId),
        /// The event that raised a ledger with markets to this feature level. It is stored for the level of positions.
        14 => UpgradedTo(u32),
        /// What revisions have added to an order's fees.
        15 => RevisedFees(OrderKey),
        /// The prices of a market's newest reported trades.
        16 => ReportedPrices(MarketId),
        /// A lease.
        17 => Lease(LeaseKey),
        /// The lease under which an open order was entered.
        18 => LeaseOf(OrderId),
    }
}

record! {
    /// A lease of an account.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct LeaseKey {
        /// The account.
        pub account: AccountId,
        /// The lease.
        pub lease: LeaseId,
    }
}

record! {
    /// An order of a market.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct OrderKey {
        /// The market.
        pub market: MarketId,
        /// The order.
        pub order: OrderId,
    }
}

record! {
    /// A fee tier and a market.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct MarketTierKey {
        /// The tier's name.
        pub tier: Code,
        /// The market.
        pub market: MarketId,
    }
}

record! {
    /// A fee class of a market.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct FeeClassKey {
        /// The market.
        pub market: MarketId,
        /// The class.
        pub class: u8,
    }
}

record! {
    /// A session of an account.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct TimerKey {
        /// The account.
        pub account: AccountId,
        /// The session.
        pub session: SessionId,
    }
}

impl Ledger {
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
        fn read<V: Decode>(bytes: &[u8]) -> Result<V, String> {
            V::from_bytes(bytes).map_err(|error| error.to_string())
        }
        let market_slot = |id| self.markets.slot(id).ok_or("unknown market");
        let known_account = |id| self.accounts.slot(id).ok_or("unknown account");
        match key {
            TermsKey::Tier(tier) => self.terms.tiers.restore_rates(tier, None, read(bytes)?)?,
            TermsKey::MarketTier(MarketTierKey { tier, market }) => {
                market_slot(market)?;
                self.terms.tiers.restore_rates(tier, Some(market), read(bytes)?)?;
            }
            // Values are restored in key order, so every tier is restored before the accounts that are assigned to it.
            TermsKey::TierOf(account) => {
                known_account(account)?;
                self.terms.tiers.assign(account, Some(read(bytes)?)).map_err(|reason| reason.code())?;
            }
            TermsKey::FeeClass(FeeClassKey { market, class }) => {
                self.restore_fee_class(market_slot(market)?, class, read(bytes)?)?;
            }
            TermsKey::BulkCancellation(market) => {
                let slot = market_slot(market)?;
                self.markets[slot].listing = Listing::Cancelling(read(bytes)?);
                self.terms.bulk_cancellations.insert(market);
            }
            TermsKey::Delisted(market) => {
                let slot = market_slot(market)?;
                self.markets[slot].listing = Listing::Delisted;
                self.terms.bulk_cancellations.extend(read::<bool>(bytes)?.then_some(market));
            }
            TermsKey::SessionOf(order) => {
                let account = self.order(order).ok_or("the session's order is missing")?.account;
                self.terms.sessions.orders.insert(account, read(bytes)?, order);
            }
            TermsKey::Lease(key) => {
                known_account(key.account)?;
                self.index_lease(key, Some(read(bytes)?));
            }
            TermsKey::LeaseOf(order) => {
                let account = self.order(order).ok_or("the lease's order is missing")?.account;
                self.terms.leases.orders.insert(account, read(bytes)?, order);
            }
            TermsKey::Timer(key) => {
                known_account(key.account)?;
                self.index_session_timer(key, Some(read(bytes)?));
            }
            TermsKey::PriceDecimals(market) => {
                let (slot, decimals) = (market_slot(market)?, read(bytes)?);
                let assets = [self.markets[slot].market.base, self.markets[slot].market.quote];
                if decimals > self.price_decimals_max(assets) {
                    return Err(Rejection::PriceDecimalsAboveMax.code().into());
                }
                self.set_price_decimals(slot, decimals);
            }
            TermsKey::UnitFees(market) => {
                let (slot, fees): (_, UnitFees) = (market_slot(market)?, read(bytes)?);
                fees.check().map_err(|reason| reason.code())?;
                self.markets[slot].unit_fees = fees;
            }
            TermsKey::GroupOf(account) => {
                known_account(account)?;
                self.terms.groups.insert(account, read(bytes)?);
            }
            TermsKey::ProtectionOf(order) => {
                self.order(order).ok_or("the protected order is missing")?;
                self.terms.protections.insert(order, read(bytes)?);
            }
            TermsKey::RevisedFees(OrderKey { market, order }) => {
                let slot = market_slot(market)?;
                self.markets[slot].fees.revised.insert(order, read(bytes)?);
            }
            TermsKey::ReportedPrices(market) => {
                let slot = market_slot(market)?;
                self.markets[slot].reported = read(bytes)?;
            }
            TermsKey::UpgradedTo(_) => self.positions.upgraded_at = Some(read(bytes)?),
            TermsKey::Opening(asset) => {
                let slot = self.assets.slot(asset).ok_or("unknown asset")?;
                self.positions.restore_opening(slot, read(bytes)?)?;
            }
        }
        Ok(())
    }

    /// Checks that the fee classes and order lists match the open orders, and that each market's listing matches its state.
    pub(crate) fn check_trading_terms(&self) -> Result<(), BrokenInvariant> {
        for (slot, entry) in (0..).zip(self.markets.iter()) {
            let id = entry.market.id;
            ensure!(
                entry.fees.match_orders(self.market_open_orders(id)),
                Market,
                slot,
                "fee class counts do not match the open orders"
            );
            let is_consistent = match (entry.listing, self.terms.bulk_cancellations.contains(&id)) {
                (Listing::Listed, is_swept) => !is_swept,
                (Listing::Cancelling(bulk), is_swept) => is_swept && bulk.steps.are_positive(),
                (Listing::Delisted, is_swept) => is_swept || self.market_order_count(id) == 0,
            };
            ensure!(is_consistent, Market, slot, "the bulk cancellation is neither finished nor in progress");
        }
        self.check_order_lists()
    }
}
