//! Trading limits, which an operator sets per account and asset.
//!
//! A limit rejects only a change that increases what the limit measures, so lowering a limit never traps an account in
//! its open orders. An account's *position* in an asset is its balance, plus what its open orders and trade reports
//! would receive. A sell's proceeds are estimated at its limit price, and are checked again when it gets a better
//! price: on arrival, when it is triggered, and in an auction.
//!
//! Below feature level 3, only buys count towards a position, and every replace that does not keep a resting order's
//! priority is checked.

use std::collections::BTreeMap;

use super::Venue;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::records::Order;
use crate::base::slots::Slab;
use crate::base::{Context, LedgerOf};
use crate::books::Inflow;
use crate::command::{SetTradingLimits, TradingLimits};
use crate::event::EventBody;
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, Price, Quantity, Side};

/// Below feature level 4, an account with more open orders than this cannot increase a position that has a limit.
const LIMITED_ORDERS_MAX: usize = 1 << 12;

/// The trading limits of all accounts.
#[derive(Debug, Default)]
pub struct Limits {
    /// The limit records.
    pub entries: Slab<SetTradingLimits>,
    by_key: BTreeMap<(AccountId, AssetId), Slot>,
}

impl Limits {
    /// Creates the table with these limits in these distinct slots. Returns `None` if an account has two records for
    /// one asset.
    pub fn with_rows(rows: &[(Slot, SetTradingLimits)]) -> Option<Self> {
        let by_key: BTreeMap<_, _> = rows.iter().map(|(slot, row)| ((row.account, row.asset), *slot)).collect();
        (by_key.len() == rows.len()).then(|| Self { entries: Slab::with_rows(rows.iter().cloned()), by_key })
    }

    /// Returns all limits of an account, in asset order.
    pub fn of_account(&self, account: AccountId) -> impl Iterator<Item = &SetTradingLimits> {
        let all = (account, AssetId(0))..=(account, AssetId(u32::MAX));
        self.by_key.range(all).map(|(_, slot)| &self.entries[*slot])
    }

    /// Returns the limits for an account and an asset.
    pub fn of(&self, account: AccountId, asset: AssetId) -> Option<TradingLimits> {
        self.by_key.get(&(account, asset)).map(|slot| self.entries[*slot].limits)
    }
}

/// Returns whether `amount` exceeds `limit`. Zero means no limit.
fn is_exceeded(limit: Amount, amount: i128) -> bool {
    limit > Amount(0) && amount > i128::from(limit.0)
}

impl<P: VenueHooks> LedgerOf<P> {
    pub(crate) fn set_trading_limits(&mut self, set: &SetTradingLimits, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.known_account(set.account)?;
        self.books.known_asset(set.asset)?;
        let key = (set.account, set.asset);
        if let Some(slot) = self.venue.limits.by_key.remove(&key) {
            self.touch(Table::TradingLimits, slot);
            self.venue.limits.entries.remove(slot);
        }
        if set.limits != TradingLimits::default() {
            let slot = self.venue.limits.entries.insert(set.clone());
            self.venue.limits.by_key.insert(key, slot);
            self.touch_new(Table::TradingLimits, slot);
        }
        self.emit(EventBody::TradingLimitsSet(set.clone()), cx);
        Ok(())
    }

    /// Rejects an order that would exceed one of its account's limits. For a replace, `before` is the existing order.
    /// `waits` is whether the order waits for its stop price outside the book.
    #[inline]
    pub(super) fn check_limits(
        &self,
        market: &MarketEntry,
        order: &Order,
        before: Option<&Order>,
        waits: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if self.has_no_limits() { Ok(()) } else { self.check_account_limits(market, order, before, waits, cx) }
    }

    #[cold]
    fn check_account_limits(
        &self,
        market: &MarketEntry,
        order: &Order,
        before: Option<&Order>,
        waits: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let follows_exposure = self.has(Rule::LimitsFollowExposure);
        let given = self.books.assets()[market.given(order.side)].id;
        let held = i128::from(order.reserved.0);
        let more = held - before.map_or(0, |before| i128::from(before.reserved.0));
        if let Some(limits) = self.venue.limits.of(order.account, given).filter(|_| more > 0 || !follows_exposure) {
            let all = self.balance(order.account, given).map_or(0, |balance| i128::from(balance.reserved.0)) + more;
            if is_exceeded(limits.order_max, held) {
                let figures = [Figure::Requested(held), Figure::OrderLimit(limits.order_max.0.into())];
                return Err(self.explain_for(Rejection::AboveTradingLimit, order.account, given, figures, cx));
            }
            if is_exceeded(limits.open_max, all) {
                let figures = [Figure::Requested(all), Figure::OpenLimit(limits.open_max.0.into())];
                return Err(self.explain_for(Rejection::AboveTradingLimit, order.account, given, figures, cx));
            }
        }
        let bid = market.book.side(Side::Buy).best_price().filter(|_| !waits && !market.collects());
        let receives = market.receives(order, bid, order.open);
        let increase = receives - before.map_or(0, |before| market.receives(before, None, before.open));
        let is_checked = if follows_exposure { increase > 0 } else { order.side == Side::Buy };
        if is_checked {
            self.check_exposure(order.account, market.received_asset(order.side), increase, Inflow::New, cx)
        } else {
            Ok(())
        }
    }

    /// Like [`Self::check_position`], for any cause.
    #[inline]
    pub(crate) fn check_inflow(
        &self,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        inflow: Inflow,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let is_checked = !self.has_no_limits() && increase > 0 && self.has(Rule::LimitsFollowExposure);
        if is_checked { self.check_exposure(account, asset, increase, inflow, cx) } else { Ok(()) }
    }

    #[cold]
    fn check_exposure(
        &self,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        inflow: Inflow,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let limit = self.venue.position_limit(account, asset).filter(|_| inflow != Inflow::HoldOrReversal);
        let max = self.books.balance_max(account, asset);
        if limit.is_none() && max.is_none() {
            return Ok(());
        }
        if !self.has(Rule::LimitsForAnyOrderCount) && self.order_count(account) > LIMITED_ORDERS_MAX {
            return Err(cx.explain(Rejection::OpenOrdersAboveMax, [Figure::MaximumCount(LIMITED_ORDERS_MAX as u64)]));
        }
        let sides = if self.has(Rule::LimitsFollowExposure) { Side::ALL } else { &[Side::Buy] };
        let ordered = self.ordered(self.known_account(account)?, asset, sides);
        let position = self.position_without_orders(account, asset) + ordered + increase;
        let held = if inflow == Inflow::Capture { 0 } else { self.books.pendings().incoming(account, asset) };
        if let Some(max) = max.filter(|max| position + held > *max) {
            let figures = [Figure::Requested(position + held), Figure::Maximum(max)];
            return Err(self.explain_for(Rejection::BalanceAboveMax, account, asset, figures, cx));
        }
        if let Some(limit) = limit.filter(|limit| position > *limit) {
            let figures = [Figure::Requested(position), Figure::PositionLimit(limit)];
            return Err(self.explain_for(Rejection::AboveTradingLimit, account, asset, figures, cx));
        }
        Ok(())
    }

    /// Returns an account's balance plus what it will receive from its reports.
    fn position_without_orders(&self, account: AccountId, asset: AssetId) -> i128 {
        let posted = self.balance(account, asset).map_or(0, |balance| i128::from(balance.posted.0));
        posted + self.venue.incoming_reported(account, asset)
    }

    /// Returns whether an open sell would exceed its account's position limit by trading a quantity at a price. The
    /// position already includes the proceeds at the order's own price.
    pub(super) fn proceeds_exceed_position(
        &self,
        seller: &Order,
        price: Price,
        quantity: Quantity,
        cx: &Context<'_>,
    ) -> bool {
        let market = (!self.has_no_limits()).then(|| self.venue.markets.find(seller.market)).flatten();
        market.is_some_and(|market| {
            let increase = market.receives(seller, Some(price), quantity) - market.receives(seller, None, quantity);
            let (account, asset) = (seller.account, market.market.quote);
            match self.check_position(account, asset, increase, cx) {
                // Below feature level 4, only this order counts if the account has too many.
                Err(Rejection::OpenOrdersAboveMax) => {
                    let ordered = market.receives(seller, None, seller.open);
                    let position = self.position_without_orders(account, asset) + ordered + increase;
                    self.venue.position_limit(account, asset).is_some_and(|limit| position > limit)
                        || self
                            .books
                            .balance_max(account, asset)
                            .is_some_and(|max| position + self.books.pendings().incoming(account, asset) > max)
                }
                result => result.is_err(),
            }
        })
    }

    /// Returns whether a triggered order is a sell that would exceed its account's position limit at the best bid.
    pub(super) fn bids_exceed_position(&self, market: &MarketEntry, order: &Order, cx: &Context<'_>) -> bool {
        let bid = market.book.side(Side::Buy).best_price().filter(|_| order.side == Side::Sell);
        bid.is_some_and(|bid| self.proceeds_exceed_position(order, bid, order.open, cx))
    }

    /// Returns whether no account has a trading limit or a maximum balance.
    #[inline]
    fn has_no_limits(&self) -> bool {
        self.venue.limits.by_key.is_empty() && !self.books.has_balance_maxima()
    }
}

impl MarketEntry {
    /// Returns what an order receives for a quantity, before fees. A sell is valued at the highest of its limit price,
    /// its stop leg's price and `price`.
    pub(super) fn receives(&self, order: &Order, price: Option<Price>, quantity: Quantity) -> i128 {
        if order.side == Side::Buy {
            return quantity.0.into();
        }
        let price = order.limit().max(price).unwrap_or_default().max(order.leg_price);
        self.notional(price, quantity).unwrap_or(i64::MAX).into()
    }
}

impl Venue {
    fn position_limit(&self, account: AccountId, asset: AssetId) -> Option<i128> {
        self.limits.of(account, asset).map(|limits| limits.position_max.0.into()).filter(|limit| *limit > 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, OrderRef, ReceiveStock, ReplaceOrder, SetMarketPhase};
    use crate::fixture::{ANN, BOB, BOLT, BOLT_USD, Exchange, FUNDS, USD, limit, transfer};
    use crate::shop::{SHELF, SUPPLIER, Shop, WHEEL};
    use crate::types::Phase;

    fn position_limit(account: AccountId, asset: AssetId, most: i64) -> Body {
        let limits = TradingLimits { position_max: Amount(most), ..TradingLimits::default() };
        Body::SetTradingLimits(SetTradingLimits { account, asset, limits })
    }

    #[test]
    fn at_level_3_too_many_open_orders_block_increases_but_not_reductions() {
        let mut exchange = Exchange::new();
        exchange.raise_to(3);
        exchange.accept(position_limit(ANN, BOLT, 2 * FUNDS));
        let (order, _) = exchange.enter(limit(ANN, Side::Buy, 5, 2));
        exchange.propose(false, vec![Body::NewOrder(limit(ANN, Side::Sell, 1, 9)); LIMITED_ORDERS_MAX]);
        for increase in [Body::NewOrder(limit(ANN, Side::Buy, 1, 1)), Body::Transfer(transfer(BOB, ANN, BOLT, 1))] {
            assert_eq!(exchange.expect_rejection(increase), Rejection::OpenOrdersAboveMax);
        }
        let (order, quantity, price) = (OrderRef::OrderId(order), Quantity(4), Some(Price(1)));
        exchange.accept(Body::from(ReplaceOrder { account: ANN, order, quantity, price }));
    }

    #[test]
    fn too_many_open_orders_do_not_cancel_a_sale_within_the_limit() {
        for (level, room, proceeds) in [(3, 100, 100), (3, 99, 0), (4, 100, 100), (4, 99, 0)] {
            let mut exchange = Exchange::new();
            exchange.raise_to(level);
            exchange.accept(position_limit(ANN, USD, FUNDS + room));
            let phase = |phase| Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase });
            exchange.accept(phase(Phase::Auction));
            exchange.enter(limit(ANN, Side::Sell, 1, 50));
            exchange.propose(false, vec![Body::NewOrder(limit(ANN, Side::Buy, 1, 1)); LIMITED_ORDERS_MAX]);
            exchange.enter(limit(BOB, Side::Buy, 2, 100));
            exchange.accept(phase(Phase::Continuous));
            assert_eq!(exchange.balance(ANN, USD).0, FUNDS + proceeds);
        }
    }

    #[test]
    fn a_position_limit_counts_any_number_of_orders() {
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.accept(position_limit(ANN, BOLT, FUNDS + 5_000));
        let buy = Body::NewOrder(limit(ANN, Side::Buy, 1, 1));
        exchange.propose(false, vec![buy.clone(); 5_000]);
        assert_eq!(exchange.expect_rejection(buy.clone()), Rejection::AboveTradingLimit);
        exchange.enter(limit(BOB, Side::Sell, 7, 1));
        exchange.accept(Body::Transfer(transfer(ANN, BOB, BOLT, 1)));
        exchange.accept(buy.clone());
        assert_eq!(exchange.expect_rejection(buy), Rejection::AboveTradingLimit);
    }

    #[test]
    fn below_level_3_only_buys_count_towards_a_position() {
        let mut exchange = Exchange::new();
        exchange.accept(position_limit(ANN, BOLT, FUNDS));
        exchange.accept(Body::Transfer(transfer(BOB, ANN, BOLT, 1)));
        assert_eq!(
            exchange.expect_rejection(Body::NewOrder(limit(ANN, Side::Buy, 1, 1))),
            Rejection::AboveTradingLimit
        );
    }

    #[test]
    fn stock_receipts_stop_at_the_position_limit() {
        let mut shop = Shop::new();
        shop.raise();
        shop.accept(position_limit(SHELF, WHEEL, 10));
        let receive = |quantity| {
            let quantity = Quantity(quantity);
            Body::from(ReceiveStock { location: SHELF, asset: WHEEL, quantity, from: SUPPLIER, lot: None })
        };
        assert_eq!(shop.expect_rejection(receive(11)), Rejection::AboveTradingLimit);
        shop.accept(receive(10));
    }
}
