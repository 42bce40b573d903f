//! Trading limits, which an operator sets per account and asset.
//!
//! Limits are checked when an order is entered or replaced, unless the replace only reduces a resting order. Lowering a
//! limit does not affect existing orders.

use std::collections::BTreeMap;

use super::markets::MarketEntry;
use crate::command::{SetTradingLimits, TradingLimits};
use crate::event::{Effects, EventBody};
use crate::ledger::Ledger;
use crate::ledger::records::Order;
use crate::ledger::slots::Slab;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, Quantity, Side};

/// A buy that is subject to a position limit is rejected if its account already has more open orders than this, because
/// the check scans all of them.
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

impl TradingLimits {
    /// Returns whether `amount` exceeds `limit`. Zero means no limit.
    fn is_exceeded(limit: Amount, amount: i128) -> bool {
        limit > Amount(0) && amount > i128::from(limit.0)
    }
}

impl Ledger {
    pub(crate) fn set_trading_limits(
        &mut self,
        set: &SetTradingLimits,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        self.known_account(set.account)?;
        self.known_asset(set.asset)?;
        let key = (set.account, set.asset);
        if let Some(slot) = self.limits.by_key.remove(&key) {
            self.touch(Table::TradingLimits, slot);
            self.limits.entries.remove(slot);
        }
        if set.limits != TradingLimits::default() {
            let slot = self.limits.entries.insert(set.clone());
            self.limits.by_key.insert(key, slot);
            self.touch_new(Table::TradingLimits, slot);
        }
        self.emit(EventBody::TradingLimitsSet(set.clone()), effects);
        Ok(())
    }

    /// Rejects an order that would exceed one of its account's limits. For a replace, `before` is the existing order.
    #[inline]
    pub(super) fn check_limits(
        &self,
        market: &MarketEntry,
        order: &Order,
        before: Option<&Order>,
    ) -> Result<(), Rejection> {
        if self.limits.by_key.is_empty() { Ok(()) } else { self.check_account_limits(market, order, before) }
    }

    #[cold]
    fn check_account_limits(
        &self,
        market: &MarketEntry,
        order: &Order,
        before: Option<&Order>,
    ) -> Result<(), Rejection> {
        let given = self.assets[market.given(order.side)].id;
        if let Some(limits) = self.limits.of(order.account, given) {
            let reserved = self.balance(order.account, given).map_or(0, |balance| i128::from(balance.reserved.0));
            let held = i128::from(order.reserved.0);
            let all = reserved + held - before.map_or(0, |before| i128::from(before.reserved.0));
            if TradingLimits::is_exceeded(limits.order_max, held) || TradingLimits::is_exceeded(limits.open_max, all) {
                return Err(Rejection::AboveTradingLimit);
            }
        }
        let base = market.market.base;
        let limits = self.limits.of(order.account, base).filter(|limits| limits.position_max > Amount(0));
        if let Some(limits) = limits.filter(|_| order.side == Side::Buy) {
            if self.order_count(order.account) > LIMITED_ORDERS_MAX {
                return Err(Rejection::OpenOrdersAboveMax);
            }
            let is_open_buy = |other: &&Order| {
                let buys = other.side == Side::Buy && other.id != order.id;
                buys && self.markets.find(other.market).is_some_and(|entry| entry.market.base == base)
            };
            let open_buys = self.orders(order.account).filter(is_open_buy);
            let open_buys: i128 = open_buys.map(|other| i128::from(other.open.0)).sum();
            let has = self.balance(order.account, base).map_or(0, |balance| i128::from(balance.posted.0));
            let Quantity(open) = order.open;
            if TradingLimits::is_exceeded(limits.position_max, has + open_buys + i128::from(open)) {
                return Err(Rejection::AboveTradingLimit);
            }
        }
        Ok(())
    }
}
