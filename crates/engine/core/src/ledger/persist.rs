//! Encodes the state as records, and restores it from them.
//!
//! A record consists of its format version and its fields, padded with zeros to the table's record length. Books,
//! lists, indexes and deadlines are not stored, because they are rebuilt from the records.

use super::accounts::AccountEntry;
use super::pendings::{PendingEntry, Pendings};
use super::record_source::{RecordSource, SortedRecords, for_each_batch};
use super::records::{Account, Asset, Balance, Header, Market, Order, Pending, ScheduledPhase, Stop};
use super::{Deadline, Due, HEADER_SLOT, Ledger};
use crate::codec::{Decode, Encode, Reader, optional};
use crate::command::{Pricing, SetTradingLimits};
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::{HashSeed, Slot};
use crate::types::Quantity;
use crate::venue::{Limits, MarketPosition, OrderEntry, Orders, Position, Schedule};
use crate::{access, plants};

/// The format version of all records.
pub(super) const RECORD_VERSION: u8 = 1;

/// The tables that have records for every account. They are restored as they are read.
const STREAMED: [Table; 3] = [Table::Account, Table::Balance, Table::Piece];

impl Ledger {
    /// Appends the encoding of one record, which is [`Table::record_len`](crate::Table::record_len) bytes long. An
    /// empty slot is all zeros.
    pub fn encode_record(&self, key: RecordKey, out: &mut Vec<u8>) {
        let start = out.len();
        let slot = key.slot;
        match key.table {
            Table::Header => put((slot == HEADER_SLOT).then_some(&self.header), out),
            Table::Asset => put(self.assets.get(slot), out),
            Table::Account => put(self.accounts.get(slot).map(|entry| &entry.account), out),
            Table::Balance => put(self.balances.entries.get(slot).map(|entry| &entry.balance), out),
            Table::Market => put(self.markets.get(slot).map(|entry| &entry.market), out),
            Table::Order => put(self.orders.entries.get(slot).map(|entry| &entry.order), out),
            Table::Stop => put(self.orders.stops.get(&slot), out),
            Table::PhaseChange => put(self.schedule.entries.get(slot), out),
            Table::TradingLimits => put(self.limits.entries.get(slot), out),
            Table::Pending => put(self.pendings.entries.get(slot).map(|entry| &entry.pending), out),
            Table::Position => put(self.positions.entries.get(slot), out),
            Table::MarketPosition => put(self.market_positions.entries.get(slot), out),
            Table::Piece => self.encode_piece(slot, out),
            Table::Principal | Table::Grant | Table::Token => self.encode_access(key, out),
            _ => self.encode_production(key, out),
        }
        let end = start + key.table.record_len();
        assert!(out.len() <= end, "the record exceeds its table's record length");
        out.resize(end, 0);
    }

    /// Returns the keys of all records in the state, table by table.
    pub fn records(&self) -> impl Iterator<Item = RecordKey> {
        let in_table = |table| move |slot| RecordKey { table, slot };
        let orders = self.orders.entries.iter().map(|(slot, _)| slot);
        let stops = self.orders.stops.keys().copied();
        let phases = self.schedule.entries.iter().map(|(slot, _)| slot);
        let limits = self.limits.entries.iter().map(|(slot, _)| slot);
        let pendings = self.pendings.entries.iter().map(|(slot, _)| slot);
        std::iter::once(RecordKey { table: Table::Header, slot: HEADER_SLOT })
            .chain((0..self.assets.len()).map(in_table(Table::Asset)))
            .chain((0..self.accounts.len()).map(in_table(Table::Account)))
            .chain((0..self.balances.entries.len()).map(in_table(Table::Balance)))
            .chain((0..self.markets.len()).map(in_table(Table::Market)))
            .chain(orders.map(in_table(Table::Order)))
            .chain(stops.map(in_table(Table::Stop)))
            .chain(phases.map(in_table(Table::PhaseChange)))
            .chain(limits.map(in_table(Table::TradingLimits)))
            .chain(pendings.map(in_table(Table::Pending)))
            .chain(self.production_records())
            .chain(self.pieces.slots().map(in_table(Table::Piece)))
            .chain(self.access_records())
            .chain((0..self.positions.entries.len()).map(in_table(Table::Position)))
            .chain((0..self.market_positions.entries.len()).map(in_table(Table::MarketPosition)))
    }

    /// Rebuilds the state from its records, which may be in any order. Empty slots may be omitted. The header is
    /// required, so an empty set of records is not a valid state.
    ///
    /// # Errors
    /// Returns an error if a record fails to decode, refers to something that does not exist, or is duplicated, or if
    /// the state violates an invariant (see [`Self::check_invariants`]).
    pub fn restore<'a>(
        records: impl Iterator<Item = (RecordKey, &'a [u8])>,
        seed: HashSeed,
    ) -> Result<Self, RestoreError> {
        Self::restore_from(&mut SortedRecords::new(records.collect()), seed)
    }

    /// Like [`Self::restore`], with little more memory than the ledger itself uses.
    ///
    /// # Errors
    /// Same as [`Self::restore`].
    pub fn restore_from(source: &mut dyn RecordSource, seed: HashSeed) -> Result<Self, RestoreError> {
        let mut rows = Rows::default();
        for table in Table::ALL.iter().filter(|table| !STREAMED.contains(table)) {
            source.drain(*table, &mut |key, bytes| rows.read(key, bytes))?;
        }
        let mut ledger = Self::with_seed(seed);
        ledger.restore_header(rows.headers)?;
        ledger.restore_assets(rows.assets)?;
        ledger.accounts.reserve(source.count(Table::Account));
        for_each_batch(source, Table::Account, |rows| ledger.restore_accounts(rows))?;
        ledger.restore_items(&mut rows.production)?;
        ledger.balances.reserve(source.count(Table::Balance));
        for_each_batch(source, Table::Balance, |rows| ledger.restore_balances(rows))?;
        ledger.restore_markets(rows.markets)?;
        ledger.restore_schedule(rows.phases)?;
        ledger.restore_limits(rows.limits)?;
        ledger.restore_orders(rows.orders, seed)?;
        ledger.restore_stops(rows.stops)?;
        ledger.restore_pendings(rows.pendings, seed)?;
        ledger.restore_pieces(source)?;
        for (_, position) in dense(Table::Position, rows.positions)? {
            ledger.positions.entries.push(position);
        }
        for (_, position) in dense(Table::MarketPosition, rows.market_positions)? {
            ledger.market_positions.entries.push(position);
        }
        while ledger.defer_expiry() {}
        ledger.restore_production(rows.production)?;
        ledger.restore_access(rows.access)?;
        let broken = |broken: super::BrokenInvariant| RestoreError { key: broken.key, reason: broken.reason };
        ledger.check_invariants().map_err(broken)?;
        Ok(ledger)
    }

    fn restore_header(&mut self, rows: Vec<(Slot, Header)>) -> Result<(), RestoreError> {
        let mut rows = dense(Table::Header, rows)?.into_iter();
        let (_, header) = rows.next().ok_or_else(|| restore_error(Table::Header, HEADER_SLOT, "record is missing"))?;
        if let Some((slot, _)) = rows.next() {
            return Err(restore_error(Table::Header, slot, "duplicate record"));
        }
        self.header = header;
        Ok(())
    }

    fn restore_assets(&mut self, rows: Vec<(Slot, Asset)>) -> Result<(), RestoreError> {
        for (slot, asset) in dense(Table::Asset, rows)? {
            self.add_asset(asset).map_err(|reason| restore_error(Table::Asset, slot, reason.code()))?;
        }
        Ok(())
    }

    fn restore_accounts(&mut self, rows: Vec<(Slot, Account)>) -> Result<(), RestoreError> {
        rows.iter().for_each(|(_, account)| _ = self.accounts.prefetch(account.id));
        for (slot, account) in rows {
            check_no_gap(Table::Account, self.accounts.len(), slot)?;
            if self.accounts.slot(account.id).is_some() {
                return Err(restore_error(Table::Account, slot, "duplicate account id"));
            }
            let due = Due::OrdersOf(account.id);
            self.deadlines.extend(account.cancel_all_at.map(|at| Deadline { at, due }));
            self.accounts.push(AccountEntry::new(account));
        }
        Ok(())
    }

    fn restore_balances(&mut self, rows: Vec<(Slot, Balance)>) -> Result<(), RestoreError> {
        for (_, balance) in &rows {
            self.accounts.prefetch(balance.account);
            self.balances.entries.prefetch((balance.account, balance.asset));
        }
        for (slot, balance) in rows {
            check_no_gap(Table::Balance, self.balances.entries.len(), slot)?;
            let owner = self.accounts.slot(balance.account);
            let (Some(owner), Some(asset)) = (owner, self.assets.slot(balance.asset)) else {
                return Err(restore_error(Table::Balance, slot, "unknown account or asset"));
            };
            if self.balance(balance.account, balance.asset).is_some() {
                return Err(restore_error(Table::Balance, slot, "duplicate balance"));
            }
            if self.balances.add(balance, asset).is_none() {
                return Err(restore_error(Table::Balance, slot, "balance is out of range"));
            }
            self.accounts[owner].balances.push_back(&mut self.balances.of_account, slot);
        }
        Ok(())
    }

    fn restore_markets(&mut self, rows: Vec<(Slot, Market)>) -> Result<(), RestoreError> {
        for (slot, market) in dense(Table::Market, rows)? {
            self.add_market(market).map_err(|reason| restore_error(Table::Market, slot, reason.code()))?;
            self.deadlines.extend(market.reopening());
            self.uncrossing.extend(market.is_uncrossing.then_some(market.id));
        }
        Ok(())
    }

    fn restore_schedule(&mut self, rows: Vec<(Slot, ScheduledPhase)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::PhaseChange, rows)?;
        for (slot, scheduled) in &rows {
            if self.markets.slot(scheduled.market).is_none() {
                return Err(restore_error(Table::PhaseChange, *slot, "unknown market"));
            }
            self.deadlines.insert(scheduled.deadline());
        }
        let twice = || restore_error(Table::PhaseChange, 0, "a market has two phase changes at the same time");
        self.schedule = Schedule::with_rows(&rows).ok_or_else(twice)?;
        Ok(())
    }

    fn restore_limits(&mut self, rows: Vec<(Slot, SetTradingLimits)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::TradingLimits, rows)?;
        for (slot, row) in &rows {
            if self.accounts.slot(row.account).is_none() || self.assets.slot(row.asset).is_none() {
                return Err(restore_error(Table::TradingLimits, *slot, "unknown account or asset"));
            }
        }
        let twice = || restore_error(Table::TradingLimits, 0, "duplicate limits for an account and asset");
        self.limits = Limits::with_rows(&rows).ok_or_else(twice)?;
        Ok(())
    }

    fn restore_orders(&mut self, rows: Vec<(Slot, Order)>, seed: HashSeed) -> Result<(), RestoreError> {
        let mut entries = Vec::new();
        for (slot, order) in in_order(Table::Order, rows)? {
            entries.push((slot, self.order_entry(slot, order)?));
        }
        self.orders = Orders::with_rows(entries.iter().copied(), seed);
        for (slot, entry) in &entries {
            let Order { id, account, client_order_id, .. } = entry.order;
            let by_client_id = self.orders.slot_by_client_id(account, client_order_id);
            if self.orders.slot(id) != Some(*slot) || by_client_id != Some(*slot) {
                return Err(restore_error(Table::Order, *slot, "duplicate order id or client order id"));
            }
        }
        entries.sort_unstable_by_key(|(_, entry)| entry.order.id);
        for (slot, entry) in &entries {
            self.accounts[entry.owner].orders.push_back(&mut self.orders.of_owner, *slot);
            self.orders.lists.push(*slot, &entry.order);
            self.deadlines.extend(entry.deadline());
        }
        entries.sort_unstable_by_key(|(_, entry)| entry.order.priority);
        for (slot, entry) in entries.iter().filter(|(_, entry)| !entry.order.waits()) {
            let market =
                self.markets.slot(entry.order.market).expect("the market was checked when the entry was built");
            let side = self.markets[market].book.side_mut(entry.order.side);
            if side.open().checked_add(entry.order.open.0).is_none() {
                return Err(restore_error(Table::Order, *slot, "the book's open quantity overflows"));
            }
            side.insert(&mut self.orders, *slot);
            if entry.order.time_in_force.is_for_auction() {
                self.markets[market].for_auction.insert(entry.order.id);
            }
        }
        Ok(())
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

    fn order_entry(&self, slot: Slot, order: Order) -> Result<OrderEntry, RestoreError> {
        let owner = self.accounts.slot(order.account);
        let (Some(owner), Some(market)) = (owner, self.markets.find(order.market)) else {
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
        let given = self.assets[market.given(order.side)].id;
        let Some(reservation_slot) = self.balances.entries.slot((order.account, given)) else {
            return Err(restore_error(Table::Order, slot, "the balance for the order's reservation is missing"));
        };
        Ok(OrderEntry::new(order, owner, reservation_slot))
    }

    fn restore_pendings(&mut self, rows: Vec<(Slot, Pending)>, seed: HashSeed) -> Result<(), RestoreError> {
        let mut entries = Vec::new();
        for (slot, pending) in in_order(Table::Pending, rows)? {
            let owner = self.accounts.slot(pending.debit).filter(|_| self.accounts.slot(pending.credit).is_some());
            let (Some(debtor), Some(_)) = (owner, self.assets.slot(pending.asset)) else {
                return Err(restore_error(Table::Pending, slot, "unknown account or asset"));
            };
            entries.push((slot, PendingEntry::new(pending, debtor)));
        }
        entries.sort_unstable_by_key(|(_, entry)| entry.pending.sequence);
        self.pendings = Pendings::with_rows(entries.iter().copied(), seed);
        for (slot, entry) in &entries {
            self.accounts[entry.debtor].pendings.push_back(&mut self.pendings.of_debtor, *slot);
            self.deadlines.extend(entry.deadline());
        }
        Ok(())
    }
}

pub fn put(record: Option<&impl Encode>, out: &mut Vec<u8>) {
    if let Some(record) = record {
        out.push(RECORD_VERSION);
        optional::put_last(record, out);
    }
}

pub fn restore_error(table: Table, slot: Slot, reason: impl Into<String>) -> RestoreError {
    RestoreError { key: RecordKey { table, slot }, reason: reason.into() }
}

/// The decoded records of the tables that are not [`STREAMED`].
#[derive(Default)]
struct Rows {
    headers: Vec<(Slot, Header)>,
    assets: Vec<(Slot, Asset)>,
    markets: Vec<(Slot, Market)>,
    orders: Vec<(Slot, Order)>,
    stops: Vec<(Slot, Stop)>,
    phases: Vec<(Slot, ScheduledPhase)>,
    limits: Vec<(Slot, SetTradingLimits)>,
    pendings: Vec<(Slot, Pending)>,
    market_positions: Vec<(Slot, MarketPosition)>,
    positions: Vec<(Slot, Position)>,
    production: plants::Rows,
    access: access::Rows,
}

impl Rows {
    fn read(&mut self, key: RecordKey, bytes: &[u8]) -> Result<(), RestoreError> {
        match key.table {
            Table::Header => read_into(&mut self.headers, key, bytes),
            Table::Asset => read_into(&mut self.assets, key, bytes),
            Table::Market => read_into(&mut self.markets, key, bytes),
            Table::Order => read_into(&mut self.orders, key, bytes),
            Table::Stop => read_into(&mut self.stops, key, bytes),
            Table::PhaseChange => read_into(&mut self.phases, key, bytes),
            Table::TradingLimits => read_into(&mut self.limits, key, bytes),
            Table::Pending => read_into(&mut self.pendings, key, bytes),
            Table::Position => read_into(&mut self.positions, key, bytes),
            Table::MarketPosition => read_into(&mut self.market_positions, key, bytes),
            Table::Principal | Table::Grant | Table::Token => self.access.read(key, bytes),
            _ => self.production.read(key, bytes),
        }
    }
}

pub fn read_into<T: Decode>(rows: &mut Vec<(Slot, T)>, key: RecordKey, bytes: &[u8]) -> Result<(), RestoreError> {
    let RecordKey { table, slot } = key;
    if bytes.len() != table.record_len() {
        return Err(restore_error(table, slot, format!("invalid record length: {} bytes", bytes.len())));
    }
    let is_zero = |bytes: &[u8]| bytes.iter().fold(0, |bits, byte| bits | byte) == 0;
    if bytes[0] == 0 && is_zero(bytes) {
        return Ok(());
    }
    let (version, rest) = (bytes[0], &bytes[1..]);
    if version != RECORD_VERSION {
        return Err(restore_error(table, slot, format!("unknown format version {version}")));
    }
    let mut input = Reader::new(rest);
    let record = optional::take_last(&mut input).map_err(|error| restore_error(table, slot, error.to_string()))?;
    if !is_zero(input.remaining()) {
        return Err(restore_error(table, slot, "nonzero bytes after the end of the record"));
    }
    rows.push((slot, record));
    Ok(())
}

/// Sorts the rows by slot, and fails if a slot appears twice.
pub fn in_order<T>(table: Table, mut rows: Vec<(Slot, T)>) -> Result<Vec<(Slot, T)>, RestoreError> {
    // Sorting only the keys lets all tables share one compiled sort.
    if !rows.is_sorted_by_key(|(slot, _)| *slot) {
        rows.sort_by_cached_key(|(slot, _)| *slot);
    }
    match rows.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        Some(pair) => Err(restore_error(table, pair[0].0, "duplicate record")),
        None => Ok(rows),
    }
}

/// Sorts the rows by slot, and fails on a duplicate or a gap.
pub fn dense<T>(table: Table, rows: Vec<(Slot, T)>) -> Result<Vec<(Slot, T)>, RestoreError> {
    let rows = in_order(table, rows)?;
    (0..).zip(&rows).try_for_each(|(expected, (slot, _))| check_no_gap(table, expected, *slot))?;
    Ok(rows)
}

fn check_no_gap(table: Table, expected: Slot, slot: Slot) -> Result<(), RestoreError> {
    if slot == expected { Ok(()) } else { Err(restore_error(table, expected, "record is missing")) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, EnterOrder, OrderTerm, PhaseChange, SetMarketSchedule};
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, USD, limit, pending};
    use crate::types::{Phase, Price, Side, Timestamp};

    type Stored = Vec<(RecordKey, Vec<u8>)>;

    fn busy_exchange() -> Exchange {
        let mut exchange = Exchange::with_fees(-20, 300);
        exchange.enter(limit(ANN, Side::Sell, 50, 120));
        exchange.enter(limit(ANN, Side::Sell, 30, 110));
        exchange.enter(limit(BOB, Side::Buy, 40, 110));
        exchange.enter(limit(BOB, Side::Buy, 10, 90));
        let (order, terms) = (limit(ANN, Side::Sell, 5, 70), vec![OrderTerm::Stop(Price(80))]);
        exchange.accept(Body::EnterOrder(Box::new(EnterOrder { order, terms })));
        exchange.accept(Body::Transfer(pending(ANN, BOB, USD, 10, Some(99))));
        let changes = [50, 60].map(|at| PhaseChange { at: Timestamp(at), phase: Phase::Auction }).to_vec();
        exchange.accept(Body::from(SetMarketSchedule { market: BOLT_USD, changes }));
        exchange
    }

    fn store(ledger: &Ledger) -> Stored {
        let encode = |key| {
            let mut bytes = Vec::new();
            ledger.encode_record(key, &mut bytes);
            (key, bytes)
        };
        ledger.records().map(encode).collect()
    }

    fn restore(stored: &Stored) -> Result<Ledger, RestoreError> {
        Ledger::restore(stored.iter().map(|(key, bytes)| (*key, bytes.as_slice())), HashSeed(3, 4))
    }

    #[test]
    fn state_restores_from_records_in_any_order() {
        let exchange = busy_exchange();
        let mut stored = store(&exchange.ledger);
        stored.reverse();
        let restored = restore(&stored).expect("the stored state restores");
        stored.reverse();
        assert_eq!(store(&restored), stored);
        assert_eq!(restored.next_deadline(), exchange.ledger.next_deadline());
        let ids = |ledger: &Ledger| ledger.market_orders(BOLT_USD).map(|o| o.id).collect::<Vec<_>>();
        assert_eq!(ids(&restored), ids(&exchange.ledger));
        for asset in exchange.ledger.assets() {
            assert_eq!(restored.asset_by_code(asset.code).map(|found| found.id), Some(asset.id));
        }
        for market in exchange.ledger.markets() {
            assert_eq!(restored.market_by_symbol(market.symbol).map(|found| found.id), Some(market.id));
        }
    }

    #[test]
    fn restore_rejects_duplicate_asset_codes() {
        let mut stored = store(&busy_exchange().ledger);
        let assets: Vec<usize> = (0..stored.len()).filter(|index| stored[*index].0.table == Table::Asset).collect();
        // The byte range of the asset code in the record, after the format version and the asset id.
        let code = 5..5 + crate::types::Code::LEN_MAX;
        let first = stored[assets[0]].1[code.clone()].to_vec();
        stored[assets[1]].1[code].copy_from_slice(&first);
        let error = restore(&stored).expect_err("the duplicate code is detected");
        assert_eq!((error.key.table, error.reason), (Table::Asset, crate::Rejection::AssetExists.code()));
    }

    #[test]
    fn every_record_has_the_length_of_its_table_and_an_empty_slot_is_zero() {
        let exchange = busy_exchange();
        for (key, bytes) in store(&exchange.ledger) {
            assert_eq!((bytes.len(), bytes[0]), (key.table.record_len(), RECORD_VERSION));
        }
        let mut bytes = Vec::new();
        exchange.ledger.encode_record(RecordKey { table: Table::Order, slot: 999 }, &mut bytes);
        assert_eq!(bytes, vec![0; Table::Order.record_len()]);
    }

    #[test]
    fn restore_rejects_missing_and_duplicate_records() {
        let stored = store(&busy_exchange().ledger);
        for index in 0..stored.len() {
            let mut fewer = stored.clone();
            let (key, bytes) = fewer.remove(index);
            assert!(restore(&fewer).is_err(), "without {key:?}");
            let mut twice = stored.clone();
            twice.push((key, bytes));
            assert!(restore(&twice).is_err(), "{key:?} twice");
        }
        assert!(restore(&Vec::new()).is_err(), "no records at all");
    }

    #[test]
    fn corrupt_bytes_fail_or_round_trip_without_panic() {
        let stored = store(&busy_exchange().ledger);
        for index in 0..stored.len() {
            for byte in 0..stored[index].1.len() {
                let mut changed = stored.clone();
                changed[index].1[byte] ^= 0x41;
                if let Ok(ledger) = restore(&changed) {
                    assert_eq!(store(&ledger), changed, "a record changed in the round trip");
                }
            }
        }
    }
}
