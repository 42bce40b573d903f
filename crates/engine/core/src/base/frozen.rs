//! A copy-on-write view of the records, which is read incrementally while commands continue.
//!
//! Writing the state requires a consistent view as of one event, but the ledger cannot pause while millions of records
//! are read. The code that writes the state therefore *freezes* the records, which takes a snapshot without copying
//! them: if a frozen record is about to change before it has been read, its old bytes are copied first. Only the tables
//! in [`Frozen::TABLES`] can be frozen. They are the tables that grow with the number of accounts and their activity.

use std::collections::BTreeMap;
use std::ops::Range;

use super::composition::{LedgerOf, Parts};
use crate::state::{RecordKey, Table};
use crate::table::Slot;

const BITS: usize = u64::BITS as usize;

/// The frozen records that have not been read yet.
#[derive(Debug, Default)]
pub struct Frozen {
    /// The number of unread records.
    unread: usize,
    /// For each table, a bitmap of the frozen slots whose records have not changed.
    unchanged: [Vec<u64>; Table::ALL.len()],
    /// The saved bytes of frozen records that have changed.
    saved: BTreeMap<RecordKey, Box<[u8]>>,
}

fn bit_position(slot: Slot) -> (usize, u64) {
    (slot as usize / BITS, 1 << (slot as usize % BITS))
}

impl Frozen {
    /// The tables whose records can be frozen.
    pub const TABLES: [Table; 9] = [
        Table::Account,
        Table::Balance,
        Table::Order,
        Table::Stop,
        Table::Pending,
        Table::Lot,
        Table::Piece,
        Table::Position,
        Table::MarketPosition,
    ];

    /// Returns whether the record must be copied before it changes.
    #[inline]
    pub fn must_copy(&self, table: Table, slot: Slot) -> bool {
        let (word, bit) = bit_position(slot);
        self.unread > 0 && self.unchanged[usize::from(table.number()) - 1].get(word).is_some_and(|bits| bits & bit != 0)
    }

    fn add(&mut self, table: Table, slots: Range<Slot>) {
        let unchanged = &mut self.unchanged[usize::from(table.number()) - 1];
        unchanged.resize(unchanged.len().max((slots.end as usize).div_ceil(BITS)), 0);
        self.unread += slots.len();
        let mut next = slots.start;
        while next < slots.end {
            let (word, first) = bit_position(next);
            let end = slots.end.min((word as Slot + 1) * u64::BITS);
            // Set one bit for each slot of the range in this word, starting at bit `first`.
            unchanged[word] |= (u64::MAX >> (u64::BITS - (end - next))) * first;
            next = end;
        }
    }

    /// Keeps the bytes of a record that [must be copied](Self::must_copy).
    #[cold]
    pub fn save(&mut self, key: RecordKey, bytes: Vec<u8>) {
        self.clear(key);
        self.saved.insert(key, bytes.into_boxed_slice());
    }

    /// Clears a record's bit, and returns whether it was set.
    fn clear(&mut self, RecordKey { table, slot }: RecordKey) -> bool {
        let was_set = self.must_copy(table, slot);
        if was_set {
            let (word, bit) = bit_position(slot);
            self.unchanged[usize::from(table.number()) - 1][word] ^= bit;
        }
        was_set
    }
}

impl<P: Parts> LedgerOf<P> {
    /// Returns whether records of this table can be frozen.
    #[must_use]
    pub fn can_freeze(table: Table) -> bool {
        Frozen::TABLES.contains(&table)
    }

    /// Freezes the records in these slots, so that [`Self::read_frozen`] later returns their current contents. None of
    /// them may be frozen already.
    ///
    /// # Panics
    /// Panics if the table cannot be frozen.
    pub fn freeze(&mut self, table: Table, slots: Range<Slot>) {
        assert!(Self::can_freeze(table), "table {table:?} cannot be frozen");
        P::changes_of(self, table).frozen.add(table, slots);
    }

    /// Appends the bytes that a record had when it was frozen, in the format of [`Self::encode_record`], and unfreezes
    /// it.
    ///
    /// # Panics
    /// Panics if the record is not frozen or was already read.
    pub fn read_frozen(&mut self, key: RecordKey, out: &mut Vec<u8>) {
        let frozen = &mut P::changes_of(self, key.table).frozen;
        let is_unchanged = frozen.clear(key);
        frozen.unread -= 1;
        if is_unchanged {
            return P::encode_record(self, key, out);
        }
        out.extend_from_slice(
            &frozen.saved.remove(&key).expect("only frozen records can be read, and each is read once"),
        );
    }

    /// Marks a record as changed, and saves its old bytes if it is frozen. Must be called before the record changes.
    #[inline]
    pub(crate) fn touch(&mut self, table: Table, slot: Slot) {
        if self.changes.frozen.must_copy(table, slot) {
            let mut bytes = Vec::with_capacity(table.record_len());
            P::encode_record(self, RecordKey { table, slot }, &mut bytes);
            self.changes.frozen.save(RecordKey { table, slot }, bytes);
        }
        self.changes.mark(table, slot);
    }

    /// Marks a record as changed. Must be called after a record is inserted into an empty slot.
    #[inline]
    pub(crate) fn touch_new(&mut self, table: Table, slot: Slot) {
        if self.changes.frozen.must_copy(table, slot) {
            self.changes.frozen.save(RecordKey { table, slot }, vec![0; table.record_len()]);
        }
        self.changes.mark(table, slot);
    }

    pub(crate) fn prefetch_mark(&self, balance: Slot) {
        self.changes.prefetch(Table::Balance, balance);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{
        AccountDescription, AccountRef, Body, CancelOrder, CreateAccount, DescribeAccount, EnterOrder, Leg, OrderRef,
        OrderTerm, PostPending, PostTransaction, ReceiveStock, ReplaceOrder, SetAccountAsset, SetAccountState,
        Transaction, VoidPending,
    };
    use crate::fixture::{ANN, BOB, BOLT, Exchange, FEES, ISSUER, USD, limit, pending, transfer};
    use crate::ledger::{AllParts, Ledger};
    use crate::shop::{GLUE, SHELF, SUPPLIER, Shop, YARD};
    use crate::types::{
        AccountId, AccountState, Amount, CommandId, Line, Metadata, MetadataEntry, Price, Quantity, Side,
    };

    /// More slots than any table has in these tests.
    const SLOTS: Slot = 70;

    fn encoded(ledger: &Ledger) -> Vec<Vec<u8>> {
        let keys = Frozen::TABLES.iter().flat_map(|&table| (0..SLOTS).map(move |slot| RecordKey { table, slot }));
        let encode = |key| {
            let mut bytes = Vec::new();
            ledger.encode_record(key, &mut bytes);
            bytes
        };
        keys.map(encode).collect()
    }

    /// Runs every kind of command that changes a freezable record, including those that add records or reuse slots.
    fn change_all(exchange: &mut Exchange) {
        let (sold, _) = exchange.enter(limit(ANN, Side::Sell, 50, 120));
        exchange.enter(limit(BOB, Side::Buy, 10, 130));
        let (bid, _) = exchange.enter(limit(BOB, Side::Buy, 9, 90));
        let smaller = ReplaceOrder { account: BOB, order: OrderRef::OrderId(bid), quantity: Quantity(5), price: None };
        exchange.accept(Body::from(smaller.clone()));
        exchange.accept(Body::from(ReplaceOrder { price: Some(Price(91)), ..smaller }));
        exchange.accept(Body::CancelOrder(CancelOrder { account: ANN, order: OrderRef::OrderId(sold) }));
        // Add a stop order, which is stored in the stop table.
        let (order, terms) = (limit(ANN, Side::Sell, 1, 125), vec![OrderTerm::Stop(Price(119))]);
        exchange.accept(Body::EnterOrder(Box::new(EnterOrder { order, terms })));
        exchange.accept(Body::Transfer(transfer(ISSUER, FEES, BOLT, 3)));
        let terms =
            SetAccountAsset { account: BOB, asset: USD, allowed: true, credit_limit: Amount(5), ..Default::default() };
        exchange.accept(Body::SetAccountAsset(terms));
        let account = AccountId(100 + u64::from(exchange.ledger.books.accounts().len()));
        exchange.accept(Body::CreateAccount(CreateAccount {
            account,
            issuer: false,
            restricted: false,
            user_data: 1,
            description: None,
        }));
        let frozen = SetAccountState { account: ANN, state: AccountState::Frozen, lift: false };
        exchange.accept(Body::SetAccountState(frozen.clone()));
        exchange.accept(Body::SetAccountState(SetAccountState { state: AccountState::Active, ..frozen }));
        change_pendings(exchange);
        change_hold(exchange);
        describe(exchange, account);
        let (location, quantity, from) = (SHELF, Quantity(4), SUPPLIER);
        exchange.accept(Body::from(ReceiveStock { location, asset: GLUE, quantity, from, lot: None }));
        exchange.accept(Body::Transfer(transfer(SHELF, YARD, GLUE, 4)));
    }

    /// Ends the pending transfers that the previous call to this function added, and adds two new pending transfers.
    /// Also sends a linked chain that fails and is rolled back.
    fn change_pendings(exchange: &mut Exchange) {
        let before: Vec<CommandId> = exchange.ledger.pendings(ANN).map(|pending| pending.id).collect();
        if let [first, second, ..] = before[..] {
            let void = Body::VoidPending(VoidPending { transfer: first });
            exchange.propose(true, vec![void.clone(), Body::VoidPending(VoidPending { transfer: CommandId(1 << 90) })]);
            exchange.accept(void);
            exchange.accept(Body::PostPending(PostPending { transfer: second, amount: Some(Amount(1)) }));
        }
        for amount in [2, 3] {
            exchange.accept(Body::Transfer(pending(ANN, BOB, USD, amount, None)));
        }
    }

    /// Captures part of the hold that the previous call added, or else ends it. Adds a hold if there is none.
    fn change_hold(exchange: &mut Exchange) {
        let leg = exchange.ledger.pendings(BOB).next().copied();
        let body = leg.map_or_else(
            || {
                let [debit, credit] = [BOB, ANN].map(AccountRef::Id);
                let legs = vec![Leg { debit, credit, asset: USD, amount: Amount(3), terms: Default::default() }; 2];
                Body::Transaction(Transaction { legs, pending: true, expires_after: 0, ..Default::default() })
            },
            |leg| {
                let (amounts, keep_pending) = (vec![Amount(1); 2], leg.posted == Amount(0));
                Body::PostTransaction(PostTransaction { transaction: leg.id, amounts, keep_pending })
            },
        );
        exchange.accept(body);
    }

    /// Describes a new account, and changes the number of pieces in an old account's description.
    fn describe(exchange: &mut Exchange, new: AccountId) {
        let value = Line::cut(&"x".repeat(new.0 as usize % 3 * 100));
        let metadata = Metadata::new(vec![MetadataEntry { key: Line::cut("note"), value }]).expect("valid metadata");
        for account in [new, BOB] {
            let description = AccountDescription { metadata: metadata.clone(), ..AccountDescription::default() };
            exchange.accept(Body::DescribeAccount(Box::new(DescribeAccount { account, description })));
        }
    }

    #[test]
    fn frozen_records_are_unaffected_by_later_changes() {
        let mut exchange = Shop::stocked();
        exchange.enter(limit(ANN, Side::Sell, 5, 140));
        for read_before in [0, 1, 69, 100, 210, 282, 350, 421] {
            let before = encoded(&exchange.ledger);
            for table in Frozen::TABLES {
                exchange.ledger.freeze(table, 0..SLOTS);
            }
            let mut keys =
                Frozen::TABLES.iter().flat_map(|&table| (0..SLOTS).map(move |slot| RecordKey { table, slot }));
            let mut read = Vec::new();
            let mut read_one = |exchange: &mut Exchange, key| {
                let mut bytes = Vec::new();
                exchange.ledger.read_frozen(key, &mut bytes);
                read.push(bytes);
            };
            keys.by_ref().take(read_before).for_each(|key| read_one(&mut exchange, key));
            change_all(&mut exchange);
            change_all(&mut exchange);
            keys.for_each(|key| read_one(&mut exchange, key));
            assert_eq!(read, before);
            assert_ne!(encoded(&exchange.ledger), before);
            for table in Frozen::TABLES {
                let Frozen { unread, saved, .. } = &AllParts::changes_of(&mut exchange.ledger, table).frozen;
                assert_eq!((*unread, saved.len()), (0, 0));
            }
        }
    }

    #[test]
    #[should_panic(expected = "read once")]
    fn reading_an_unfrozen_record_panics() {
        let mut ledger = Ledger::new();
        ledger.freeze(Table::Balance, 0..2);
        ledger.read_frozen(RecordKey { table: Table::Balance, slot: 2 }, &mut Vec::new());
    }
}
