//! Audits quotes: an account has one per market and side, and none trades once its protection has reached a limit.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::command::SetQuoteProtection;
use counterfoil_core::event::{EventBody, Record, Trade};
use counterfoil_core::types::{AccountId, AssetId, MarketId, OrderId, Side, Timestamp};

use super::Fold;

const MILLISECOND: u64 = 1_000_000;

/// The quotes and their protection.
#[derive(Debug, Clone, Default)]
pub struct Quoting {
    /// The open quotes.
    pub open: BTreeMap<(AccountId, MarketId, Side), OrderId>,
    /// Every order that was entered as a quote.
    pub orders: BTreeSet<OrderId>,
    /// The protections.
    pub limits: BTreeMap<(AccountId, AssetId), SetQuoteProtection>,
    windows: BTreeMap<(AccountId, AssetId), Window>,
    /// The end of each block, if it has one.
    blocks: BTreeMap<AccountId, Option<Timestamp>>,
}

/// What a protection has counted.
#[derive(Debug, Clone, Copy, Default)]
struct Window {
    end: Timestamp,
    traded: i128,
    net: i128,
}

impl Fold {
    /// Audits a record whose other events have been added.
    pub(super) fn audit_quotes(&mut self, record: &Record) {
        let set =
            record.view().bodies().find_map(|body| if let EventBody::QuotesSet(it) = body { Some(it) } else { None });
        if let Some(set) = set.filter(|set| set.request.reset_protection) {
            self.quoting.blocks.remove(&set.request.account);
        }
        for (sequence, body, _) in record.view().events() {
            match body {
                EventBody::OrderAccepted(_) if set.is_some() => _ = self.quoting.orders.insert(OrderId(sequence.0)),
                EventBody::QuoteProtectionSet(set) => {
                    self.quoting.limits.insert((set.account, set.asset), **set);
                    self.quoting.windows.remove(&(set.account, set.asset));
                }
                EventBody::QuoteProtectionTriggered(it) => {
                    self.quoting.blocks.insert(it.account, it.blocked_until);
                    self.quoting.windows.remove(&(it.account, it.asset));
                }
                EventBody::Trade(trade) => self.audit_fills(trade, record),
                _ => {}
            }
        }
        self.quoting.open.retain(|_, id| self.open.contains(id));
        let entered = self.quoting.orders.range(OrderId(record.sequence.0)..);
        for &id in entered.filter(|id| self.open.contains(id)) {
            let order = &self.orders[&id];
            let other = self.quoting.open.insert((order.account, order.market, order.side), id);
            assert_eq!(other, None, "an account has two quotes on one side: {record:?}");
        }
        let quotes_while_blocked = self.quoting.open.keys().any(|(account, ..)| self.is_blocked(*account));
        assert!(!quotes_while_blocked, "a quote outlived its protection: {record:?}");
    }

    fn is_blocked(&self, account: AccountId) -> bool {
        self.quoting.blocks.get(&account).is_some_and(|until| until.is_none_or(|until| self.time < until))
    }

    fn audit_fills(&mut self, trade: &Trade, record: &Record) {
        let market = self.markets[&trade.market].0.clone();
        let unit = 10_i128.pow((self.assets[&market.base].scale + market.price_decimals).into());
        let quantity = i128::from(trade.quantity.0);
        let notional = (i128::from(trade.price.0) * quantity + unit - 1) / unit;
        for id in [trade.maker, trade.taker] {
            if !self.quoting.orders.contains(&id) {
                continue;
            }
            let (account, side) = (self.orders[&id].account, self.orders[&id].side);
            assert!(!self.is_blocked(account), "a blocked account's quote traded: {record:?}");
            let sign = if side == Side::Buy { 1 } else { -1 };
            for (asset, change) in [(market.base, sign * quantity), (market.quote, -sign * notional)] {
                let Some(limits) = self.quoting.limits.get(&(account, asset)) else { continue };
                let window = self.quoting.windows.entry((account, asset)).or_default();
                if self.time >= window.end {
                    let end = Timestamp(self.time.0 + u64::from(limits.window_ms) * MILLISECOND);
                    *window = Window { end, ..Window::default() };
                }
                for (total, max) in [(window.traded, limits.traded_max), (window.net.abs(), limits.net_max)] {
                    assert!(max.0 == 0 || total < max.0.into(), "a quote traded beyond {limits:?}: {record:?}");
                }
                window.traded += change.abs();
                window.net += change;
            }
        }
    }
}
