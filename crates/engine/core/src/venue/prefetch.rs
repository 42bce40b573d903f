//! The prefetch stages of orders and transfers. See `ledger/prefetch.rs`.

use super::Venue;
use super::book::BookSide;
use super::hooks::VenueHooks;
use super::orders::OrderEntry;
use crate::base::{Hashes, LedgerOf, SlotHints};
use crate::books::BooksHooks;
use crate::command::{Body, BuyPurchase, Command, NewOrder, OrderRef, Pricing};
use crate::table::Slot;
use crate::types::{AccountId, CommandId, MarketId, Side};

/// Returns the order that a command enters, if any.
fn entered(command: &Command) -> Option<&NewOrder> {
    match &command.body {
        Body::NewOrder(order) | Body::BuyPurchase(BuyPurchase { order, .. }) => Some(order),
        Body::EnterOrder(enter) => Some(&enter.order),
        _ => None,
    }
}

impl<P: BooksHooks<Venue = Venue>> LedgerOf<P> {
    /// Returns the slot of an open order. A client order id is looked up within `account`.
    #[inline]
    pub(crate) fn open_order(&self, account: AccountId, named: OrderRef) -> Option<Slot> {
        let is_named = |OrderEntry { order, is_quote, .. }: &OrderEntry| match named {
            OrderRef::OrderId(named) => order.id == named,
            OrderRef::ClientOrderId(named) => (order.account, order.client_order_id) == (account, named) && !is_quote,
        };
        let guess = self.pipeline.hints().order;
        let found = guess.filter(|slot| self.venue.orders.entries.get(*slot).is_some_and(is_named));
        found.or_else(|| match named {
            OrderRef::OrderId(id) => self.venue.orders.slot(id),
            OrderRef::ClientOrderId(id) => self.venue.orders.slot_by_client_id(account, id),
        })
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Stage 1: hashes the keys and prefetches the index buckets.
    pub(crate) fn prefetch_indexes(&self, command: &Command) -> Hashes {
        match &command.body {
            Body::Transfer(transfer) => Hashes {
                accounts: [transfer.debit, transfer.credit]
                    .map(|account| Some(self.books.accounts().prefetch(account))),
                balances: [transfer.debit, transfer.credit]
                    .map(|account| Some(self.books.balances().entries.prefetch((account, transfer.asset)))),
                ..Hashes::default()
            },
            Body::CancelOrder(cancel) => self.prefetch_order(cancel.account, cancel.order),
            Body::AmendOrder(amend) => self.prefetch_order(amend.account, amend.order),
            _ => entered(command).map_or_else(Hashes::default, |order| self.prefetch_new_order(command.id, order)),
        }
    }

    fn prefetch_new_order(&self, id: CommandId, order: &NewOrder) -> Hashes {
        let Some(entry) = self.venue.markets.find(order.market) else { return Hashes::default() };
        let given = if order.side == Side::Buy { entry.market.quote } else { entry.market.base };
        let level = match order.pricing {
            Pricing::Limit(price) => Some(entry.book.side(order.side).prefetch_price(price)),
            Pricing::MarketToPrice(_) | Pricing::MarketForBudget(_) => None,
        };
        Hashes {
            accounts: [Some(self.books.accounts().prefetch(order.account)), None],
            balances: [Some(self.books.balances().entries.prefetch((order.account, given))), None],
            order: None,
            client_order: Some(self.venue.orders.prefetch_client_id(order.account, id)),
            level,
        }
    }

    fn prefetch_order(&self, account: AccountId, order: OrderRef) -> Hashes {
        let (order, client_order) = match order {
            OrderRef::OrderId(id) => (Some(self.venue.orders.prefetch(id)), None),
            OrderRef::ClientOrderId(id) => (None, Some(self.venue.orders.prefetch_client_id(account, id))),
        };
        let accounts = [Some(self.books.accounts().prefetch(account)), None];
        Hashes { accounts, order, client_order, ..Hashes::default() }
    }

    /// Stage 2: resolves the hashes to slots and prefetches the records.
    pub(crate) fn prefetch_records(&self, command: &Command, hashes: &Hashes) -> SlotHints {
        let guess_balance = |hash| self.books.balances().entries.guess(hash).inspect(|slot| self.prefetch_mark(*slot));
        let by_client_id = || self.venue.orders.guess_by_client_id(hashes.client_order?);
        let guess_level = |order: &NewOrder| self.venue.side_of(order.market, order.side)?.guess_level(hashes.level?);
        SlotHints {
            accounts: hashes.accounts.map(|hash| self.books.accounts().guess(hash?)),
            balances: hashes.balances.map(|hash| guess_balance(hash?)),
            order: hashes.order.and_then(|hash| self.venue.orders.guess(hash)).or_else(by_client_id),
            level: entered(command).and_then(guess_level),
        }
    }

    /// Stage 3: prefetches the lists that an order joins or leaves, and the balance that holds its reservation. Returns
    /// the slots of the command's balances.
    pub(crate) fn prefetch_lists(&self, command: &Command, hints: &SlotHints) -> [Option<Slot>; 2] {
        if let Some((slot, entry)) = hints.order.and_then(|slot| Some((slot, self.venue.orders.entries.get(slot)?))) {
            self.books.balances().entries.prefetch_slot(entry.reservation_slot);
            self.prefetch_mark(entry.reservation_slot);
            self.venue.orders.prefetch_removal(slot);
            if let Some(side) = self.venue.side_of(entry.order.market, entry.order.side) {
                side.prefetch_level(entry.level);
            }
            return [Some(entry.reservation_slot), None];
        }
        if let Some(order) = entered(command) {
            if let Some(account) = hints.accounts[0].and_then(|slot| self.books.accounts().get(slot)) {
                account.orders.prefetch_tail(&self.venue.orders.of_owner);
            }
            if let Some((side, level)) = self.venue.side_of(order.market, order.side).zip(hints.level) {
                side.prefetch_tail(level, &self.venue.orders);
            }
        }
        hints.balances
    }

    /// Prefetches the records that a trade changes, so that their cache misses overlap. No earlier stage knows the maker.
    #[inline]
    pub(super) fn prefetch_settlement(&self, market: Slot, accounts: [AccountId; 2]) {
        let market = &self.venue.markets[market].market;
        let balances = &self.books.balances().entries;
        if !self.books.is_large() {
            return;
        }
        let hashes = accounts
            .map(|account| [balances.prefetch((account, market.base)), balances.prefetch((account, market.quote))]);
        for [base, quote] in hashes {
            balances.guess(base);
            balances.guess(quote);
        }
    }
}

impl Venue {
    fn side_of(&self, market: MarketId, side: Side) -> Option<&BookSide> {
        Some(self.markets.find(market)?.book.side(side))
    }
}
