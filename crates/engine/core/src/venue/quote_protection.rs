//! Market-maker protection: limits on what an account's quotes trade within a window.
//!
//! Matching counts each fill of a quote as soon as it has settled. The fill that reaches a limit stands. The account's
//! quotes are then cancelled before the next fill, and new ones are rejected for a time or until a reset. The account's
//! other orders neither count nor are cancelled.

use std::collections::BTreeMap;

use super::Venue;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::orders::OrderEntry;
use super::records::Order;
use crate::base::{BalanceKey, Context, LedgerOf, TermsKey};
use crate::codec::record;
use crate::command::SetQuoteProtection;
use crate::event::{EventBody, QuoteProtectionTriggered};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, CancelReason, OrderId, Price, Quantity, Side, Timestamp};

const NANOS_PER_MILLISECOND: u64 = 1_000_000;

record! {
    /// The limits for one asset, and what the current window has counted.
    #[derive(Copy)]
    pub struct QuoteProtection {
        /// The limits.
        pub limits: SetQuoteProtection,
        /// The time of the window's first fill.
        pub window_start: Timestamp,
        /// The sum of purchases and sales. Zero means that no window has started.
        pub traded: Amount,
        /// Purchases minus sales.
        pub net: Amount,
    }
}

record! {
    /// The period in which an account's quotes are rejected.
    #[derive(Copy)]
    pub struct QuoteBlock {
        /// The end of the block, or `None` if only a reset ends it.
        pub until: Option<Timestamp>,
    }
}

/// The protections and the blocks of all accounts.
#[derive(Debug, Default)]
pub(super) struct QuoteProtections {
    pub by_asset: BTreeMap<BalanceKey, QuoteProtection>,
    /// A timed block stays here after its end, until the next reset or block.
    pub blocks: BTreeMap<AccountId, QuoteBlock>,
}

fn after(time: Timestamp, milliseconds: u32) -> Timestamp {
    Timestamp(time.0.saturating_add(u64::from(milliseconds) * NANOS_PER_MILLISECOND))
}

impl QuoteProtection {
    const fn new(limits: SetQuoteProtection) -> Self {
        Self { limits, window_start: Timestamp(0), traded: Amount(0), net: Amount(0) }
    }

    /// Returns the protection without the counts of a window that does not include `now`.
    fn at(self, now: Timestamp) -> Self {
        let window = self.window_start..after(self.window_start, self.limits.window_ms);
        if window.contains(&now) { self } else { Self::new(self.limits) }
    }

    /// Counts a fill that changes the account's holding by `change`. Returns whether a limit is reached.
    fn count(&mut self, change: i64, now: Timestamp) -> bool {
        *self = self.at(now);
        if self.traded == Amount(0) {
            self.window_start = now;
        }
        // A saturated total has reached any limit that is set.
        self.traded.0 = self.traded.0.saturating_add(change.abs());
        self.net.0 = self.net.0.saturating_add(change);
        let reaches = |total: Amount, max: Amount| max.0 > 0 && total.0.saturating_abs() >= max.0;
        reaches(self.traded, self.limits.traded_max) || reaches(self.net, self.limits.net_max)
    }
}

/// One side's part in a trade.
#[derive(Debug, Clone, Copy)]
pub(super) struct QuoteFill {
    account: AccountId,
    side: Side,
    price: Price,
    quantity: Quantity,
}

impl QuoteFill {
    /// Returns the fill, if the order is a quote.
    #[inline]
    pub fn of(entry: &OrderEntry, price: Price, quantity: Quantity) -> Option<Self> {
        entry.is_quote.then_some(Self { account: entry.order.account, side: entry.order.side, price, quantity })
    }

    /// Returns the changes to the account's holdings of the market's two assets, without fees.
    fn changes(self, entry: &MarketEntry) -> [(BalanceKey, i64); 2] {
        let quantity = i64::try_from(self.quantity.0).expect("the quantity was checked at order entry");
        let notional = entry.notional(self.price, self.quantity).unwrap_or(i64::MAX);
        let sign = if self.side == Side::Buy { 1 } else { -1 };
        let key = |asset| BalanceKey { account: self.account, asset };
        [(key(entry.market.base), sign * quantity), (key(entry.market.quote), -sign * notional)]
    }
}

impl Venue {
    fn protections_of(&self, account: AccountId) -> impl Iterator<Item = &QuoteProtection> {
        let key = |asset| BalanceKey { account, asset: AssetId(asset) };
        self.terms.quote_protections.by_asset.range(key(0)..=key(u32::MAX)).map(|(_, protection)| protection)
    }

    /// Returns the number of quotes that one fill could make an account's protection cancel.
    pub(super) fn quotes_at_risk(&self, account: AccountId) -> u32 {
        self.protections_of(account).next().map_or(0, |_| self.terms.quotes.count(account) as u32)
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns an account's protections as they are at the ledger's time, in asset order.
    pub fn quote_protections(&self, account: AccountId) -> impl Iterator<Item = QuoteProtection> {
        self.venue.protections_of(account).map(|protection| protection.at(self.time()))
    }

    /// Returns the block of an account's quotes that is in force at the ledger's time.
    #[must_use]
    pub fn quote_block(&self, account: AccountId) -> Option<QuoteBlock> {
        let block = self.venue.terms.quote_protections.blocks.get(&account).copied();
        block.filter(|block| block.until.is_none_or(|until| self.time() < until))
    }

    pub(super) fn check_not_blocked(&self, account: AccountId) -> Result<(), Rejection> {
        self.quote_block(account).map_or(Ok(()), |_| Err(Rejection::QuotingBlocked))
    }

    pub(super) fn lift_quote_block(&mut self, account: AccountId) {
        if self.venue.terms.quote_protections.blocks.remove(&account).is_some() {
            self.delete_term(TermsKey::QuoteBlock(account));
        }
    }

    /// Sets or removes a protection. Its window starts anew, and a block stays in force.
    #[cold]
    pub(crate) fn set_quote_protection(
        &mut self,
        set: &SetQuoteProtection,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        self.known_account(set.account)?;
        self.books.assets().slot(set.asset).ok_or(Rejection::UnknownAsset)?;
        let key = BalanceKey { account: set.account, asset: set.asset };
        self.store_protection(key, (!set.is_removal()).then_some(QuoteProtection::new(*set)));
        self.emit(EventBody::QuoteProtectionSet(Box::new(*set)), cx);
        Ok(())
    }

    fn store_protection(&mut self, key: BalanceKey, protection: Option<QuoteProtection>) {
        match protection {
            Some(protection) => self.venue.terms.quote_protections.by_asset.insert(key, protection),
            None => self.venue.terms.quote_protections.by_asset.remove(&key),
        };
        self.store_term(TermsKey::QuoteProtection(key), protection);
    }

    /// Applies the protection to the fill of a quote in the book. Returns the number of cancelled quotes.
    #[inline(never)]
    pub(super) fn protect_resting(&mut self, market: Slot, fill: QuoteFill, cx: &mut Context<'_>) -> u32 {
        if self.count_fill(market, fill, cx) { self.cancel_protected(fill.account, None, cx) } else { 0 }
    }

    /// Applies the protection to the fill of a quote that is being matched. Returns the number of cancelled quotes.
    #[inline(never)]
    pub(super) fn protect_incoming(
        &mut self,
        market: Slot,
        taker: &mut OrderEntry,
        fill: QuoteFill,
        cx: &mut Context<'_>,
    ) -> u32 {
        if !self.count_fill(market, fill, cx) {
            return 0;
        }
        let others = self.cancel_protected(fill.account, Some(taker.order.id), cx);
        if taker.order.open > Quantity(0) {
            self.end_order(taker, CancelReason::QuoteProtection, cx);
        }
        others
    }

    fn cancel_protected(&mut self, account: AccountId, incoming: Option<OrderId>, cx: &mut Context<'_>) -> u32 {
        self.cancel_quotes(account, |order: &Order| Some(order.id) != incoming, CancelReason::QuoteProtection, cx)
    }

    /// Counts a fill, and blocks the account if it reaches a limit. Returns whether it does.
    fn count_fill(&mut self, market: Slot, fill: QuoteFill, cx: &mut Context<'_>) -> bool {
        let mut is_triggered = false;
        for (key, change) in fill.changes(&self.venue.markets[market]) {
            let Some(mut protection) = self.venue.terms.quote_protections.by_asset.get(&key).copied() else { continue };
            if protection.count(change, self.time()) {
                is_triggered = true;
                self.block_quotes(&protection, cx);
                protection = QuoteProtection::new(protection.limits);
            }
            self.store_protection(key, Some(protection));
        }
        is_triggered
    }

    /// Blocks an account's quotes. If one fill triggers two protections, the longer block applies.
    fn block_quotes(&mut self, protection: &QuoteProtection, cx: &mut Context<'_>) {
        let QuoteProtection { limits: SetQuoteProtection { account, asset, block_ms, .. }, traded, net, .. } =
            *protection;
        let own = (block_ms > 0).then(|| after(self.time(), block_ms));
        let until = self.quote_block(account).map_or(own, |other| Some(own?.max(other.until?)));
        self.venue.terms.quote_protections.blocks.insert(account, QuoteBlock { until });
        self.store_term(TermsKey::QuoteBlock(account), Some(QuoteBlock { until }));
        let triggered = QuoteProtectionTriggered { account, asset, traded, net, blocked_until: until };
        self.emit(EventBody::QuoteProtectionTriggered(triggered), cx);
    }
}
