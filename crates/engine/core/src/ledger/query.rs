//! Queries on the live state. Iteration order is the same on every node, except in scans by slot.

use std::ops::RangeInclusive;

use super::Ledger;
use super::records::{Account, Asset, Balance, Market, Order, Pending};
use crate::command::SetTradingLimits;
use crate::event::TradeReport;
use crate::plants::records::WorkOrder;
use crate::types::{AccountId, Amount, AssetId, Code, CommandId, MarketId, OrderId, Sequence, Side, Timestamp};
use crate::venue::BookView;

/// The order, pending transfer, work order or trade report that has reserved part of a balance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hold<'a> {
    /// An open order.
    Order(&'a Order),
    /// A pending transfer, or a leg of a pending transaction.
    Pending(&'a Pending),
    /// A released work order.
    WorkOrder(&'a WorkOrder),
    /// An open trade report.
    Report(&'a TradeReport),
}

impl Ledger {
    /// Returns the latest time that the ledger has seen.
    #[must_use]
    pub fn time(&self) -> Timestamp {
        self.header.time
    }

    /// Returns the feature level. See [`Header::feature_level`](super::records::Header::feature_level).
    #[must_use]
    pub fn feature_level(&self) -> u32 {
        self.header.feature_level
    }

    /// Returns the asset with this id.
    #[must_use]
    pub fn asset(&self, id: AssetId) -> Option<&Asset> {
        self.assets.find(id)
    }

    /// Returns the asset with this code.
    #[must_use]
    pub fn asset_by_code(&self, code: Code) -> Option<&Asset> {
        let slot = self.asset_codes.find(code, |slot| self.assets[slot].code == code);
        slot.map(|slot| &self.assets[slot])
    }

    /// Returns all assets, in creation order.
    pub fn assets(&self) -> impl DoubleEndedIterator<Item = &Asset> + ExactSizeIterator {
        self.assets.iter()
    }

    /// Returns the account with this id.
    #[must_use]
    pub fn account(&self, id: AccountId) -> Option<&Account> {
        self.accounts.find(id).map(|entry| &entry.account)
    }

    /// Returns the number of accounts that were created before this one.
    #[must_use]
    pub fn account_rank(&self, id: AccountId) -> Option<u32> {
        self.accounts.slot(id)
    }

    /// Returns the number of markets that were created before this one.
    #[must_use]
    pub fn market_rank(&self, id: MarketId) -> Option<u32> {
        self.markets.slot(id)
    }

    /// Returns up to `limit` accounts in creation order, starting after the account `after` if it is set. Returns
    /// nothing if that account does not exist.
    pub fn accounts(&self, after: Option<AccountId>, limit: usize) -> impl Iterator<Item = &Account> {
        let start = match after {
            None => 0,
            Some(id) => self.accounts.slot(id).map_or(usize::MAX, |slot| slot as usize + 1),
        };
        self.accounts.iter().skip(start).take(limit).map(|entry| &entry.account)
    }

    /// Returns up to `limit` accounts, newest first, starting before the account `before` if it is set. Returns nothing
    /// if that account does not exist.
    pub fn accounts_newest_first(&self, before: Option<AccountId>, limit: usize) -> impl Iterator<Item = &Account> {
        let end = match before {
            None => self.accounts.len(),
            Some(id) => self.accounts.slot(id).unwrap_or_default(),
        };
        self.accounts.iter().take(end as usize).rev().take(limit).map(|entry| &entry.account)
    }

    /// Returns an account's balance in an asset, or `None` if the account has never held the asset and has no terms for
    /// it.
    #[must_use]
    pub fn balance(&self, account: AccountId, asset: AssetId) -> Option<&Balance> {
        self.balances.entries.find((account, asset)).map(|entry| &entry.balance)
    }

    /// Returns an account's balances, in the order in which it first used the assets.
    pub fn balances(&self, account: AccountId) -> impl Iterator<Item = &Balance> {
        let owner = self.accounts.find(account).into_iter();
        let slots = owner.flat_map(|owner| owner.balances.iter(&self.balances.of_account));
        slots.map(|slot| &self.balances.entries[slot].balance)
    }

    /// Returns an account's balances within a range of indexes of [`Self::balances`], walking from the nearer end.
    #[must_use]
    pub fn balances_between(&self, account: AccountId, indexes: std::ops::Range<usize>) -> Vec<&Balance> {
        let list = self.accounts.find(account).map(|owner| owner.balances).unwrap_or_default();
        let following = (list.len() as usize).saturating_sub(indexes.end);
        if indexes.start <= following {
            return self.balances(account).take(indexes.end).skip(indexes.start).collect();
        }
        let slots = list.iter_back(&self.balances.of_account).take((list.len() as usize).saturating_sub(indexes.start));
        let mut balances: Vec<_> = slots.skip(following).map(|slot| &self.balances.entries[slot].balance).collect();
        balances.reverse();
        balances
    }

    /// Returns the number of an account's balances.
    #[must_use]
    pub fn account_balance_count(&self, account: AccountId) -> usize {
        self.accounts.find(account).map_or(0, |owner| owner.balances.len() as usize)
    }

    /// Returns the number of balances, which is the upper bound of the ranges for [`Self::balances_in`].
    #[must_use]
    pub fn balance_count(&self) -> u32 {
        self.balances.entries.len()
    }

    /// Returns the balances in a range of slots. Balances are never removed and keep their slots, so an incremental
    /// scan sees every balance that existed when it began.
    pub fn balances_in(&self, slots: std::ops::Range<u32>) -> impl Iterator<Item = &Balance> {
        slots.map_while(|slot| self.balances.entries.get(slot)).map(|entry| &entry.balance)
    }

    /// Returns the market with this id.
    #[must_use]
    pub fn market(&self, id: MarketId) -> Option<&Market> {
        self.markets.find(id).map(|entry| &entry.market)
    }

    /// Returns the market with this symbol.
    #[must_use]
    pub fn market_by_symbol(&self, symbol: Code) -> Option<&Market> {
        let slot = self.market_symbols.find(symbol, |slot| self.markets[slot].market.symbol == symbol);
        slot.map(|slot| &self.markets[slot].market)
    }

    /// Returns all markets, in creation order.
    pub fn markets(&self) -> impl DoubleEndedIterator<Item = &Market> + ExactSizeIterator {
        self.markets.iter().map(|entry| &entry.market)
    }

    /// Returns an account's trading limits, in asset order.
    pub fn trading_limits(&self, account: AccountId) -> impl Iterator<Item = &SetTradingLimits> {
        self.limits.of_account(account)
    }

    /// Returns a market's order book.
    #[must_use]
    pub fn book(&self, market: MarketId) -> Option<BookView<'_>> {
        self.markets.find(market).map(|entry| BookView::new(&entry.book, &self.orders))
    }

    /// Returns the open order with this id.
    #[must_use]
    pub fn order(&self, id: OrderId) -> Option<&Order> {
        self.orders.slot(id).map(|slot| &self.orders.entries[slot].order)
    }

    /// Returns the account's open order with this client order id.
    #[must_use]
    pub fn order_by_client_id(&self, account: AccountId, id: CommandId) -> Option<&Order> {
        self.orders.slot_by_client_id(account, id).map(|slot| &self.orders.entries[slot].order)
    }

    /// Returns an account's open orders, in id order.
    pub fn orders(&self, account: AccountId) -> impl Iterator<Item = &Order> {
        let owner = self.accounts.find(account).into_iter();
        let slots = owner.flat_map(|owner| owner.orders.iter(&self.orders.of_owner));
        slots.map(|slot| &self.orders.entries[slot].order)
    }

    /// Returns an account's open orders, newest first.
    pub fn orders_newest_first(&self, account: AccountId) -> impl Iterator<Item = &Order> {
        let owner = self.accounts.find(account).into_iter();
        let slots = owner.flat_map(|owner| owner.orders.iter_back(&self.orders.of_owner));
        slots.map(|slot| &self.orders.entries[slot].order)
    }

    /// Returns the number of open orders of an account.
    #[must_use]
    pub fn order_count(&self, account: AccountId) -> usize {
        self.accounts.find(account).map_or(0, |owner| owner.orders.len() as usize)
    }

    /// Returns the number of order slots across all markets. It is the upper bound of the ranges for
    /// [`Self::market_orders_in`].
    #[must_use]
    pub fn order_slot_count(&self) -> u32 {
        self.orders.entries.places()
    }

    /// Returns a market's resting orders in a range of slots, in no meaningful order. An order keeps its slot while it
    /// is open, so an incremental scan of all slots sees every order that rested throughout the scan.
    pub fn market_orders_in(&self, market: MarketId, places: std::ops::Range<u32>) -> impl Iterator<Item = &Order> {
        let entries = places.filter_map(|record_slot| self.orders.entries.get(record_slot));
        entries.map(|entry| &entry.order).filter(move |order| order.market == market && !order.waits())
    }

    /// Returns the pending transfer with this id.
    #[must_use]
    pub fn pending(&self, id: CommandId) -> Option<&Pending> {
        self.pendings.slot(id).map(|slot| &self.pendings.entries[slot].pending)
    }

    /// Returns the pending transfers and legs that credit an account, or those that debit it, and were created within
    /// a range of sequences, oldest first.
    pub fn pendings_involving(
        &self,
        account: AccountId,
        credits: bool,
        created: RangeInclusive<Sequence>,
    ) -> impl DoubleEndedIterator<Item = &Pending> {
        self.pendings.involving(account, credits, created).map(|slot| &self.pendings.entries[slot].pending)
    }

    /// Returns the legs of the pending transaction with this id, in order. Returns nothing if there is none.
    pub fn pending_legs(&self, id: CommandId) -> impl ExactSizeIterator<Item = &Pending> {
        self.pendings.legs(id).iter().map(|slot| &self.pendings.entries[*slot].pending)
    }

    /// Returns the pending transfers and legs that debit an account, oldest first.
    pub fn pendings(&self, account: AccountId) -> impl Iterator<Item = &Pending> {
        let debtor = self.accounts.find(account).into_iter();
        let slots = debtor.flat_map(|debtor| debtor.pendings.iter(&self.pendings.of_debtor));
        slots.map(|slot| &self.pendings.entries[slot].pending)
    }

    /// Returns the holders of an account's reservations, each with its asset and amount: open orders, then pending
    /// transfers, work orders and trade reports, each oldest first. For each asset, the amounts add up to the
    /// balance's `reserved`.
    pub fn holds(&self, account: AccountId) -> impl Iterator<Item = (Hold<'_>, AssetId, Amount)> {
        let orders = self.orders(account).filter_map(|order| {
            let market = self.market(order.market)?;
            let asset = if order.side == Side::Buy { market.quote } else { market.base };
            Some((Hold::Order(order), asset, order.reserved))
        });
        let pendings = self.pendings(account).map(|pending| (Hold::Pending(pending), pending.asset, pending.amount));
        let work_orders = self.work_order_holds(account);
        let work_orders = work_orders.map(|(order, asset, amount)| (Hold::WorkOrder(order), asset, amount));
        let reports = self.report_holds(account).map(|(report, asset, amount)| (Hold::Report(report), asset, amount));
        orders.chain(pendings).chain(work_orders).chain(reports)
    }
}
