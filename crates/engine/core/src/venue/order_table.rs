//! The stored orders, with summaries that spare a command from reading all orders of an account.
//!
//! Most accounts never need a summary, so the first command that does builds it. Every mutable access to an order passes
//! through [`OrderTable`], which notes the order for the summary's next use. A summary is dropped when updating it would
//! cost as much as building it again. Summaries are not stored, and affect no outcome.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Deref, Index, IndexMut};

use super::Venue;
use super::hooks::VenueHooks;
use super::orders::OrderEntry;
use super::records::Order;
use crate::base::LedgerOf;
use crate::base::slots::Slab;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, MarketId, Side};

/// An account with fewer orders is scanned. Debug builds summarise nearly all accounts, so that tests cover both ways.
const SUMMARY_ORDERS_MIN: u32 = if cfg!(debug_assertions) { 2 } else { 32 };

/// The open orders.
#[derive(Debug)]
pub struct OrderTable {
    entries: Slab<OrderEntry>,
    /// By the account's slot.
    summaries: RefCell<BTreeMap<Slot, Summary>>,
}

/// What a summary records about an order.
#[derive(Debug, Clone, Copy)]
struct OrderFacts {
    market: MarketId,
    side: Side,
    reservation_slot: Slot,
    received_asset: AssetId,
    receives: i128,
}

#[derive(Debug, Default)]
struct Summary {
    orders: BTreeMap<Slot, OrderFacts>,
    by_market: BTreeSet<(Side, MarketId, Slot)>,
    by_reservation: BTreeSet<(Slot, Slot)>,
    receives: BTreeMap<(AssetId, Side), i128>,
    /// The slots that may have changed since the last use.
    outdated: Vec<Slot>,
}

impl Summary {
    fn replace(&mut self, slot: Slot, new: Option<OrderFacts>) {
        if let Some(old) = self.orders.remove(&slot) {
            self.by_market.remove(&(old.side, old.market, slot));
            self.by_reservation.remove(&(old.reservation_slot, slot));
            *self.receives.entry((old.received_asset, old.side)).or_default() -= old.receives;
        }
        if let Some(new) = new {
            self.orders.insert(slot, new);
            self.by_market.insert((new.side, new.market, slot));
            self.by_reservation.insert((new.reservation_slot, slot));
            *self.receives.entry((new.received_asset, new.side)).or_default() += new.receives;
        }
    }
}

impl OrderTable {
    pub(super) fn new(entries: Slab<OrderEntry>) -> Self {
        Self { entries, summaries: RefCell::default() }
    }

    pub(super) fn insert(&mut self, entry: OrderEntry) -> Slot {
        let slot = self.entries.insert(entry);
        self.note_change(slot);
        slot
    }

    pub(super) fn remove(&mut self, slot: Slot) -> OrderEntry {
        self.note_change(slot);
        self.entries.remove(slot)
    }

    /// Drops all summaries, because a market now rounds its notionals differently.
    pub(super) fn forget_summaries(&mut self) {
        self.summaries.get_mut().clear();
    }

    #[inline]
    fn note_change(&mut self, slot: Slot) {
        if !self.summaries.get_mut().is_empty() {
            self.outdate(slot);
        }
    }

    #[inline(never)]
    fn outdate(&mut self, slot: Slot) {
        let owner = self.entries[slot].owner;
        let summaries = self.summaries.get_mut();
        let Some(summary) = summaries.get_mut(&owner).filter(|it| it.outdated.last() != Some(&slot)) else { return };
        summary.outdated.push(slot);
        if summary.outdated.len() >= summary.orders.len() {
            summaries.remove(&owner);
        }
    }
}

impl Deref for OrderTable {
    type Target = Slab<OrderEntry>;

    fn deref(&self) -> &Self::Target {
        &self.entries
    }
}

impl Index<Slot> for OrderTable {
    type Output = OrderEntry;

    #[inline]
    fn index(&self, slot: Slot) -> &OrderEntry {
        &self.entries[slot]
    }
}

impl IndexMut<Slot> for OrderTable {
    #[inline]
    fn index_mut(&mut self, slot: Slot) -> &mut OrderEntry {
        self.note_change(slot);
        &mut self.entries[slot]
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns an account's open orders on these sides of one market or of all, in id order. Returns `None` if there are
    /// more than `limit`.
    #[must_use]
    pub fn selected_orders(
        &self,
        account: AccountId,
        market: Option<MarketId>,
        sides: &[Side],
        limit: usize,
    ) -> Option<Vec<&Order>> {
        let slots = self.select_orders(self.books.accounts().slot(account)?, market, sides, limit)?;
        Some(slots.into_iter().map(|slot| &self.venue.orders.entries[slot].order).collect())
    }

    /// Like [`Self::selected_orders`], with slots.
    pub(super) fn select_orders(
        &self,
        owner: Slot,
        market: Option<MarketId>,
        sides: &[Side],
        limit: usize,
    ) -> Option<Vec<Slot>> {
        let order = |slot: &Slot| &self.venue.orders.entries[*slot].order;
        let (first, last) = market.map_or((MarketId(0), MarketId(u32::MAX)), |market| (market, market));
        let summarised = self.read_summary(owner, |summary| {
            let of_side = |&side| summary.by_market.range((side, first, 0)..=(side, last, Slot::MAX));
            sides.iter().flat_map(of_side).map(|(.., slot)| *slot).take(limit.saturating_add(1)).collect()
        });
        let is_selected =
            |slot: &Slot| (first..=last).contains(&order(slot).market) && sides.contains(&order(slot).side);
        let mut slots: Vec<Slot> = summarised.unwrap_or_else(|| self.order_slots(owner).filter(is_selected).collect());
        if slots.len() > limit {
            return None;
        }
        slots.sort_by_cached_key(|slot| order(slot).id);
        Some(slots)
    }

    /// Returns how much of an asset an account's open orders on these sides would receive at their own prices.
    pub(super) fn ordered(&self, owner: Slot, asset: AssetId, sides: &[Side]) -> i128 {
        let sum = |summary: &Summary| sides.iter().filter_map(|side| summary.receives.get(&(asset, *side))).sum();
        self.read_summary(owner, sum).unwrap_or_else(|| {
            let orders = self.order_slots(owner).map(|slot| self.venue.facts_of(&self.venue.orders.entries[slot]));
            orders.filter(|it| it.received_asset == asset && sides.contains(&it.side)).map(|it| it.receives).sum()
        })
    }

    /// Returns the slots of an account's orders that reserve from a balance, in no particular order.
    pub(super) fn orders_reserving(&self, owner: Slot, balance: Slot) -> Vec<Slot> {
        let listed = |summary: &Summary| {
            summary.by_reservation.range((balance, 0)..=(balance, Slot::MAX)).map(|(_, slot)| *slot).collect()
        };
        let reserves = |slot: &Slot| self.venue.orders.entries[*slot].reservation_slot == balance;
        self.read_summary(owner, listed).unwrap_or_else(|| self.order_slots(owner).filter(reserves).collect())
    }

    fn order_slots(&self, owner: Slot) -> impl Iterator<Item = Slot> {
        self.books.accounts()[owner].orders.iter(&self.venue.orders.of_owner)
    }

    /// Updates and reads an account's summary, unless the account has few orders.
    fn read_summary<T>(&self, owner: Slot, read: impl FnOnce(&Summary) -> T) -> Option<T> {
        let count = self.books.accounts()[owner].orders.len();
        if count < SUMMARY_ORDERS_MIN {
            return None;
        }
        let mut summaries = self.venue.orders.entries.summaries.borrow_mut();
        let empty = || Summary { outdated: self.order_slots(owner).collect(), ..Summary::default() };
        let summary = summaries.entry(owner).or_insert_with(empty);
        for slot in std::mem::take(&mut summary.outdated) {
            let entry = self.venue.orders.entries.get(slot).filter(|entry| entry.owner == owner);
            summary.replace(slot, entry.map(|entry| self.venue.facts_of(entry)));
        }
        assert_eq!(summary.by_market.len(), count as usize, "a summary lists each open order once");
        Some(read(summary))
    }
}

impl Venue {
    fn facts_of(&self, OrderEntry { order, reservation_slot, .. }: &OrderEntry) -> OrderFacts {
        let market = self.markets.find(order.market).expect("markets are never removed");
        OrderFacts {
            market: order.market,
            side: order.side,
            reservation_slot: *reservation_slot,
            received_asset: market.received_asset(order.side),
            receives: market.receives(order, None, order.open),
        }
    }
}
