//! Prefetches the records that a proposal's commands will access.
//!
//! In a large state, nearly every record access is a cache miss, and most accesses are known long before the command
//! runs. Each command's data is therefore prefetched in three stages: the index buckets, then the records, then the
//! data that the records point to. Other commands run between two stages (except at the start of a proposal), so the
//! data has arrived by the next stage. This is software-pipelined prefetching (Chen, Ailamaki, Gibbons and Mowry,
//! "Improving hash join performance through prefetching", 2004).
//!
//! The slots that were found are cached until the command runs, so the command compares keys instead of repeating the
//! lookups. Nothing in this module affects an outcome.

mod legs;

use legs::LegHints;

use super::Ledger;
use super::records::Order;
use super::slots::{Keyed, KeyedTable};
use crate::command::{Body, BuyPurchase, Command, NewOrder, OrderRef, Pricing};
use crate::context::Context;
use crate::state::Table;
use crate::table::{Hash, Slot};
use crate::types::{AccountId, AssetId, CommandId, MarketId, Side};
use crate::venue::book::BookSide;

/// The number of balances above which prefetching is used, because the state no longer fits in one core's caches. Debug
/// builds prefetch at any size, so that tests verify that prefetching does not affect results.
const BALANCES_MIN: u32 = if cfg!(debug_assertions) { 0 } else { 4_000 };

/// The number of prefetch stages per command.
const STAGES: usize = 3;

/// The number of commands that run between two prefetch stages of a command, and between its last stage and its
/// execution. They take a microsecond or more, after which the prefetched data has arrived and is still in the L1
/// cache.
const STAGE_DISTANCE: usize = 4;

/// The size of the ring buffer for commands that have started prefetching but have not run yet.
const RING_SIZE: usize = (STAGES * STAGE_DISTANCE + 1).next_power_of_two();

/// The hashes of the keys that one command refers to.
#[derive(Debug, Default)]
struct Hashes {
    accounts: [Option<Hash>; 2],
    balances: [Option<Hash>; 2],
    order: Option<Hash>,
    /// The hash of the client order id of an existing or new order.
    client_order: Option<Hash>,
    /// The hash of the price at which an order will rest.
    level: Option<Hash>,
}

/// The likely slots of a command's records. They are only hints, because keys were not compared and an earlier command
/// may have changed the slots.
#[derive(Debug, Default)]
struct SlotHints {
    accounts: [Option<Slot>; 2],
    balances: [Option<Slot>; 2],
    order: Option<Slot>,
    level: Option<Slot>,
}

/// The prefetch pipeline. Each command is stored at its index in the proposal modulo [`RING_SIZE`].
#[derive(Debug, Default)]
pub struct PrefetchPipeline {
    hashes: [Hashes; RING_SIZE],
    hints: [SlotHints; RING_SIZE],
    /// Used only by transactions.
    legs: [LegHints; RING_SIZE],
    /// The index of the command that is running.
    current: usize,
    /// The index of the next command to enter the first stage.
    next: usize,
}

impl PrefetchPipeline {
    fn hints(&self) -> &SlotHints {
        &self.hints[self.current % RING_SIZE]
    }
}

/// Returns the order that a command enters, if any.
fn entered(command: &Command) -> Option<&NewOrder> {
    match &command.body {
        Body::NewOrder(order) | Body::BuyPurchase(BuyPurchase { order, .. }) => Some(order),
        Body::EnterOrder(enter) => Some(&enter.order),
        _ => None,
    }
}

/// Returns the hinted slot whose record has the key, or falls back to an index lookup.
#[inline]
fn slot_among<T: Keyed>(hints: [Option<Slot>; 2], rows: &KeyedTable<T>, key: T::Key) -> Option<Slot> {
    let found = hints.into_iter().flatten().find(|slot| rows.get(*slot).is_some_and(|row| row.key() == key));
    found.or_else(|| rows.slot(key))
}

impl Ledger {
    /// Advances the pipeline before the command at index `current` runs. Later commands move on by one stage.
    pub(super) fn advance_prefetch(&mut self, commands: &[Command], current: usize, cx: &Context<'_>) {
        self.pipeline.current = current;
        // A linked chain runs as a unit, so `current` can jump past commands that never entered the pipeline. Skip
        // those commands.
        self.pipeline.next = if current == 0 { 0 } else { self.pipeline.next.max(current) };
        let is_large = self.is_large();
        while self.pipeline.next <= current + STAGES * STAGE_DISTANCE {
            let next = self.pipeline.next;
            self.pipeline.next += 1;
            if let Some(command) = commands.get(next) {
                cx.history().prefetch(&command.key());
            }
            if !is_large {
                continue;
            }
            let at_stage = |steps: usize| {
                let index = next.checked_sub(steps * STAGE_DISTANCE)?;
                Some((index % RING_SIZE, commands.get(index)?))
            };
            if let Some((index, command)) = at_stage(0) {
                match &command.body {
                    Body::Transaction(new) => self.prefetch_leg_indexes(index, &new.legs),
                    _ => self.pipeline.hashes[index] = self.prefetch_indexes(command),
                }
            }
            if let Some((index, command)) = at_stage(1) {
                match &command.body {
                    Body::Transaction(new) => self.prefetch_leg_accounts(index, &new.legs),
                    _ => self.pipeline.hints[index] = self.prefetch_records(command, &self.pipeline.hashes[index]),
                }
            }
            if let Some((index, command)) = at_stage(2) {
                match &command.body {
                    Body::Transaction(new) => self.prefetch_leg_profiles(index, &new.legs),
                    _ => {
                        self.pipeline.hints[index].balances = self.prefetch_lists(command, &self.pipeline.hints[index])
                    }
                }
            }
        }
    }

    /// Stage 1: hashes the keys and prefetches the index buckets.
    fn prefetch_indexes(&self, command: &Command) -> Hashes {
        match &command.body {
            Body::Transfer(transfer) => Hashes {
                accounts: [transfer.debit, transfer.credit].map(|account| Some(self.accounts.prefetch(account))),
                balances: [transfer.debit, transfer.credit]
                    .map(|account| Some(self.balances.entries.prefetch((account, transfer.asset)))),
                ..Hashes::default()
            },
            Body::CancelOrder(cancel) => self.prefetch_order(cancel.account, cancel.order),
            Body::AmendOrder(amend) => self.prefetch_order(amend.account, amend.order),
            _ => entered(command).map_or_else(Hashes::default, |order| self.prefetch_new_order(command.id, order)),
        }
    }

    fn prefetch_new_order(&self, id: CommandId, order: &NewOrder) -> Hashes {
        let Some(entry) = self.markets.find(order.market) else { return Hashes::default() };
        let given = if order.side == Side::Buy { entry.market.quote } else { entry.market.base };
        let level = match order.pricing {
            Pricing::Limit(price) => Some(entry.book.side(order.side).prefetch_price(price)),
            Pricing::MarketToPrice(_) | Pricing::MarketForBudget(_) => None,
        };
        Hashes {
            accounts: [Some(self.accounts.prefetch(order.account)), None],
            balances: [Some(self.balances.entries.prefetch((order.account, given))), None],
            order: None,
            client_order: Some(self.orders.prefetch_client_id(order.account, id)),
            level,
        }
    }

    fn prefetch_order(&self, account: AccountId, order: OrderRef) -> Hashes {
        let (order, client_order) = match order {
            OrderRef::OrderId(id) => (Some(self.orders.prefetch(id)), None),
            OrderRef::ClientOrderId(id) => (None, Some(self.orders.prefetch_client_id(account, id))),
        };
        let accounts = [Some(self.accounts.prefetch(account)), None];
        Hashes { accounts, order, client_order, ..Hashes::default() }
    }

    /// Stage 2: resolves the hashes to slots and prefetches the records.
    fn prefetch_records(&self, command: &Command, hashes: &Hashes) -> SlotHints {
        let guess_balance = |hash| self.balances.entries.guess(hash).inspect(|slot| self.prefetch_mark(*slot));
        let by_client_id = || self.orders.guess_by_client_id(hashes.client_order?);
        let guess_level = |order: &NewOrder| self.side_of(order.market, order.side)?.guess_level(hashes.level?);
        SlotHints {
            accounts: hashes.accounts.map(|hash| self.accounts.guess(hash?)),
            balances: hashes.balances.map(|hash| guess_balance(hash?)),
            order: hashes.order.and_then(|hash| self.orders.guess(hash)).or_else(by_client_id),
            level: entered(command).and_then(guess_level),
        }
    }

    /// Stage 3: prefetches the lists that an order joins or leaves, and the balance that holds its reservation. Returns
    /// the slots of the command's balances.
    fn prefetch_lists(&self, command: &Command, hints: &SlotHints) -> [Option<Slot>; 2] {
        if let Some((slot, entry)) = hints.order.and_then(|slot| Some((slot, self.orders.entries.get(slot)?))) {
            self.balances.entries.prefetch_slot(entry.reservation_slot);
            self.prefetch_mark(entry.reservation_slot);
            self.orders.prefetch_removal(slot);
            if let Some(side) = self.side_of(entry.order.market, entry.order.side) {
                side.prefetch_level(entry.level);
            }
            return [Some(entry.reservation_slot), None];
        }
        if let Some(order) = entered(command) {
            if let Some(account) = hints.accounts[0].and_then(|slot| self.accounts.get(slot)) {
                account.orders.prefetch_tail(&self.orders.of_owner);
            }
            if let Some((side, level)) = self.side_of(order.market, order.side).zip(hints.level) {
                side.prefetch_tail(level, &self.orders);
            }
        }
        hints.balances
    }

    /// Prefetches the records that a trade changes, so that their cache misses overlap. No earlier stage knows the maker.
    #[inline]
    pub(crate) fn prefetch_settlement(&self, market: Slot, accounts: [AccountId; 2]) {
        let market = &self.markets[market].market;
        let balances = &self.balances.entries;
        if !self.is_large() {
            return;
        }
        let positions = &self.positions.entries;
        let hashes = accounts.map(|account| {
            let base = (account, market.base);
            [balances.prefetch(base), balances.prefetch((account, market.quote)), positions.prefetch(base)]
        });
        for [base, quote, position] in hashes {
            balances.guess(base);
            balances.guess(quote);
            positions.guess(position);
        }
    }

    #[inline]
    fn is_large(&self) -> bool {
        self.balances.entries.len() > BALANCES_MIN
    }

    fn prefetch_mark(&self, balance: Slot) {
        self.changes.prefetch(Table::Balance, balance);
    }

    fn side_of(&self, market: MarketId, side: Side) -> Option<&BookSide> {
        Some(self.markets.find(market)?.book.side(side))
    }

    /// Returns the slot of an account.
    #[inline]
    pub(super) fn account_slot(&self, id: AccountId) -> Option<Slot> {
        slot_among(self.pipeline.hints().accounts, &self.accounts, id)
    }

    /// Returns the slot of an account's balance in an asset, if the balance exists.
    #[inline]
    pub(super) fn find_balance_slot(&self, key: (AccountId, AssetId)) -> Option<Slot> {
        slot_among(self.pipeline.hints().balances, &self.balances.entries, key)
    }

    /// Returns the slot of an open order. A client order id is looked up within `account`.
    #[inline]
    pub(crate) fn open_order(&self, account: AccountId, named: OrderRef) -> Option<Slot> {
        let is_named = |Order { id, account: owner, client_order_id, .. }: &Order| match named {
            OrderRef::OrderId(named) => *id == named,
            OrderRef::ClientOrderId(named) => (*owner, *client_order_id) == (account, named),
        };
        let guess = self.pipeline.hints().order;
        let found = guess.filter(|slot| self.orders.entries.get(*slot).is_some_and(|entry| is_named(&entry.order)));
        found.or_else(|| match named {
            OrderRef::OrderId(id) => self.orders.slot(id),
            OrderRef::ClientOrderId(id) => self.orders.slot_by_client_id(account, id),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{CancelOrder, Proposal};
    use crate::digest::SECRETS;
    use crate::event::Outcome;
    use crate::fixture::{ANN, Exchange, limit};
    use crate::table::{HashSeed, Key as _};
    use crate::types::Timestamp;

    #[test]
    fn an_order_is_found_among_others_of_the_same_hash() {
        let id = |number: u128| CommandId(number << 64 | u128::from(SECRETS[2]));
        let hashes = (1..=6).map(|number| (ANN, id(number)).hash(HashSeed::default()));
        assert!(hashes.clone().all(|hash| Some(hash) == hashes.clone().next()), "all ids must collide");

        let mut exchange = Exchange::new();
        let enter = |number: u128| {
            let order = limit(ANN, Side::Buy, 1, number as u64);
            Command { id: id(number), linked: false, body: Body::NewOrder(order), annotations: None }
        };
        let cancel = |command, number| {
            let body = Body::CancelOrder(CancelOrder { account: ANN, order: OrderRef::ClientOrderId(id(number)) });
            Command { id: CommandId(command), linked: false, body, annotations: None }
        };
        exchange.apply(&Proposal::new(Timestamp(0), (1..=5).map(enter).collect()));
        let commands = vec![cancel(901, 3), enter(6), cancel(902, 5), cancel(903, 6), cancel(904, 1)];
        let outcomes = exchange.apply(&Proposal::new(Timestamp(0), commands));
        assert!(outcomes.iter().all(|outcome| matches!(outcome, Outcome::Applied { .. })));
        let left: Vec<CommandId> = exchange.ledger.orders(ANN).map(|order| order.client_order_id).collect();
        assert_eq!(left, [id(2), id(4)]);
    }
}
