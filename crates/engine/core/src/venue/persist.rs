//! Encodes the venue as records, and restores it from them.

use std::mem::take;

use super::Venue;
use super::average_cost::Position;
use super::hooks::VenueHooks;
use super::limits::Limits;
use super::market_positions::MarketPosition;
use super::orders::{OrderEntry, Orders};
use super::records::{Market, Order, ScheduledPhase, Stop};
use super::schedule::Schedule;
use crate::base::{LedgerOf, dense, in_order, keys_in, put, read_into, restore_error};
use crate::command::{Pricing, SetTradingLimits};
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::{HashSeed, Slot};
use crate::types::Quantity;

/// The decoded records of the venue's tables.
#[derive(Default)]
pub(crate) struct VenueRows {
    markets: Vec<(Slot, Market)>,
    orders: Vec<(Slot, Order)>,
    stops: Vec<(Slot, Stop)>,
    phases: Vec<(Slot, ScheduledPhase)>,
    limits: Vec<(Slot, SetTradingLimits)>,
    market_positions: Vec<(Slot, MarketPosition)>,
    positions: Vec<(Slot, Position)>,
}

impl VenueRows {
    pub fn read(&mut self, key: RecordKey, bytes: &[u8]) -> Result<(), RestoreError> {
        match key.table {
            Table::Market => read_into(&mut self.markets, key, bytes),
            Table::Order => read_into(&mut self.orders, key, bytes),
            Table::Stop => read_into(&mut self.stops, key, bytes),
            Table::PhaseChange => read_into(&mut self.phases, key, bytes),
            Table::TradingLimits => read_into(&mut self.limits, key, bytes),
            Table::Position => read_into(&mut self.positions, key, bytes),
            Table::MarketPosition => read_into(&mut self.market_positions, key, bytes),
            table => unreachable!("{table:?} is not a table of the venue"),
        }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Restores what the venue's pieces refer to. The accounts and balances must have been restored.
    pub(crate) fn restore_markets_and_orders(
        &mut self,
        rows: &mut VenueRows,
        seed: HashSeed,
    ) -> Result<(), RestoreError> {
        self.restore_markets(take(&mut rows.markets))?;
        self.restore_schedule(take(&mut rows.phases))?;
        self.restore_limits(take(&mut rows.limits))?;
        self.restore_orders(take(&mut rows.orders), seed)?;
        self.venue.restore_stops(take(&mut rows.stops))
    }

    /// Completes the restore of the venue, after its pieces.
    pub(crate) fn restore_venue(&mut self, rows: VenueRows) -> Result<(), RestoreError> {
        let duplicate = |slot| restore_error(Table::Order, slot, "duplicate client order id");
        self.venue.orders.index_client_ids().map_err(duplicate)?;
        let by_asset = dense(Table::Position, rows.positions)?.into_iter().map(|(_, position)| position);
        let by_market = dense(Table::MarketPosition, rows.market_positions)?.into_iter().map(|(_, position)| position);
        self.venue.position_view_mut().restore(by_asset, by_market);
        while self.defer_expiry() {}
        Ok(())
    }

    fn restore_markets(&mut self, rows: Vec<(Slot, Market)>) -> Result<(), RestoreError> {
        for (slot, market) in dense(Table::Market, rows)? {
            self.add_market(market).map_err(|reason| restore_error(Table::Market, slot, reason.code()))?;
            self.deadlines.extend(market.reopening());
            self.venue.uncrossing.extend(market.is_uncrossing.then_some(market.id));
        }
        Ok(())
    }

    fn restore_schedule(&mut self, rows: Vec<(Slot, ScheduledPhase)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::PhaseChange, rows)?;
        for (slot, scheduled) in &rows {
            if self.venue.markets.slot(scheduled.market).is_none() {
                return Err(restore_error(Table::PhaseChange, *slot, "unknown market"));
            }
            self.deadlines.insert(scheduled.deadline());
        }
        let twice = || restore_error(Table::PhaseChange, 0, "a market has two phase changes at the same time");
        self.venue.schedule = Schedule::with_rows(&rows).ok_or_else(twice)?;
        Ok(())
    }

    fn restore_limits(&mut self, rows: Vec<(Slot, SetTradingLimits)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::TradingLimits, rows)?;
        for (slot, row) in &rows {
            if self.books.accounts().slot(row.account).is_none() || self.books.assets().slot(row.asset).is_none() {
                return Err(restore_error(Table::TradingLimits, *slot, "unknown account or asset"));
            }
        }
        let twice = || restore_error(Table::TradingLimits, 0, "duplicate limits for an account and asset");
        self.venue.limits = Limits::with_rows(&rows).ok_or_else(twice)?;
        Ok(())
    }

    fn restore_orders(&mut self, rows: Vec<(Slot, Order)>, seed: HashSeed) -> Result<(), RestoreError> {
        let mut entries = Vec::new();
        for (slot, order) in in_order(Table::Order, rows)? {
            entries.push((slot, self.order_entry(slot, order)?));
        }
        self.venue.orders = Orders::with_rows(entries.iter().copied(), seed);
        for (slot, entry) in &entries {
            if self.venue.orders.slot(entry.order.id) != Some(*slot) {
                return Err(restore_error(Table::Order, *slot, "duplicate order id"));
            }
        }
        entries.sort_unstable_by_key(|(_, entry)| entry.order.id);
        for (slot, entry) in &entries {
            self.books.order_list_mut(entry.owner).push_back(&mut self.venue.orders.of_owner, *slot);
            self.venue.orders.lists.push(*slot, &entry.order);
            self.deadlines.extend(entry.deadline());
        }
        entries.sort_unstable_by_key(|(_, entry)| entry.order.priority);
        for (slot, entry) in entries.iter().filter(|(_, entry)| !entry.order.waits()) {
            let market =
                self.venue.markets.slot(entry.order.market).expect("the market was checked when the entry was built");
            let side = self.venue.markets[market].book.side_mut(entry.order.side);
            if side.open().checked_add(entry.order.open.0).is_none() {
                return Err(restore_error(Table::Order, *slot, "the book's open quantity overflows"));
            }
            side.insert(&mut self.venue.orders, *slot);
            if entry.order.time_in_force.is_for_auction() {
                self.venue.markets[market].for_auction.insert(entry.order.id);
            }
        }
        Ok(())
    }

    fn order_entry(&self, slot: Slot, order: Order) -> Result<OrderEntry, RestoreError> {
        let owner = self.books.accounts().slot(order.account);
        let (Some(owner), Some(market)) = (owner, self.venue.markets.find(order.market)) else {
            return Err(restore_error(Table::Order, slot, "unknown account or market"));
        };
        let is_bounded = order.waits() || order.time_in_force.is_for_auction();
        let has_limit = matches!(order.pricing, Pricing::Limit(_)) || (is_bounded && order.limit().is_some());
        if !has_limit {
            return Err(restore_error(Table::Order, slot, "resting order has no limit price"));
        }
        if order.hidden > Quantity(0) && order.hidden >= order.open {
            return Err(restore_error(Table::Order, slot, "hidden quantity is not below the open quantity"));
        }
        let given = self.books.assets()[market.given(order.side)].id;
        let Some(reservation_slot) = self.books.balances().entries.slot((order.account, given)) else {
            return Err(restore_error(Table::Order, slot, "the balance for the order's reservation is missing"));
        };
        Ok(OrderEntry::new(order, owner, reservation_slot))
    }
}

impl Venue {
    /// Appends the encoding of a record of the venue. Appends nothing if the slot is empty.
    pub(crate) fn encode_venue(&self, RecordKey { table, slot }: RecordKey, out: &mut Vec<u8>) {
        match table {
            Table::Market => put(self.markets.get(slot).map(|entry| &entry.market), out),
            Table::Order => put(self.orders.entries.get(slot).map(|entry| &entry.order), out),
            Table::Stop => put(self.orders.stops.get(&slot), out),
            Table::PhaseChange => put(self.schedule.entries.get(slot), out),
            Table::TradingLimits => put(self.limits.entries.get(slot), out),
            Table::Position => put(self.position_view().by_asset().get(slot), out),
            Table::MarketPosition => put(self.position_view().by_market().get(slot), out),
            _ => unreachable!("{table:?} is not a table of the venue"),
        }
    }

    /// Returns the keys of all the venue's records except positions.
    pub(crate) fn market_records(&self) -> impl Iterator<Item = RecordKey> {
        keys_in(Table::Market, 0..self.markets.len())
            .chain(keys_in(Table::Order, self.orders.entries.iter().map(|(slot, _)| slot)))
            .chain(keys_in(Table::Stop, self.orders.stops.keys().copied()))
            .chain(keys_in(Table::PhaseChange, self.schedule.entries.iter().map(|(slot, _)| slot)))
            .chain(keys_in(Table::TradingLimits, self.limits.entries.iter().map(|(slot, _)| slot)))
    }

    pub(crate) fn position_records(&self) -> impl Iterator<Item = RecordKey> {
        keys_in(Table::Position, 0..self.position_view().by_asset().len())
            .chain(keys_in(Table::MarketPosition, 0..self.position_view().by_market().len()))
    }

    fn restore_stops(&mut self, rows: Vec<(Slot, Stop)>) -> Result<(), RestoreError> {
        let mut rows = in_order(Table::Stop, rows)?;
        // Restore the stops in order of arrival, because a trailing stop's peak price is derived from the records of
        // newer orders.
        rows.sort_unstable_by_key(|(_, stop)| stop.trail_order());
        for (slot, stop) in rows {
            let order = self.orders.entries.get(slot).map(|entry| entry.order);
            let order = order.filter(|order| order.id == stop.order);
            let Some(market) = order.and_then(|order| self.markets.slot(order.market)) else {
                return Err(restore_error(Table::Stop, slot, "the stop's order is missing"));
            };
            self.add_stop(market, slot, stop);
        }
        Ok(())
    }
}
