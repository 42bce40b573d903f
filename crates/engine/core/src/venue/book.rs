//! The order book: one market's resting orders in price-time priority.
//!
//! Each price level is a linked queue of orders. An order stores its level, so it can be removed in constant time, and
//! a hash index finds a level by its price. Each side also keeps its prices in an ordered map, which is accessed only
//! when a level is added or removed. The best level is cached.

use std::collections::BTreeMap;

use super::orders::{LEVEL_QUEUE, Orders};
use super::records::Order;
use crate::base::slots::{List, Slab};
use crate::table::{Hash, HashSeed, Index, Slot};
use crate::types::{Price, Quantity, Side};

/// One price level of a book.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BookLevel {
    /// The price.
    pub price: Price,
    /// The total displayed quantity at this price.
    pub quantity: Quantity,
    /// The number of orders at this price.
    pub orders: u32,
}

/// A market's resting orders.
#[derive(Debug)]
pub struct Book {
    bids: BookSide,
    asks: BookSide,
    /// Increases whenever the book may have changed. It is not part of the state.
    pub version: u64,
}

/// The resting orders of one side.
#[derive(Debug)]
pub struct BookSide {
    side: Side,
    by_price: BTreeMap<Price, Slot>,
    /// An unordered hash index of the same levels.
    level_of: Index,
    levels: Slab<Level>,
    best: Option<Best>,
    /// The total open quantity.
    open: u64,
    orders: u32,
}

#[derive(Debug, Clone, Copy)]
struct Best {
    price: Price,
    level: Slot,
}

#[derive(Debug)]
struct Level {
    price: Price,
    /// The displayed quantity.
    open: u64,
    hidden: u64,
    queue: List<LEVEL_QUEUE>,
}

impl Level {
    fn to_book_level(&self) -> BookLevel {
        BookLevel { price: self.price, quantity: Quantity(self.open), orders: self.queue.len() }
    }
}

impl Book {
    /// Creates an empty book.
    pub fn new(seed: HashSeed) -> Self {
        Self { bids: BookSide::new(Side::Buy, seed), asks: BookSide::new(Side::Sell, seed), version: 0 }
    }

    /// Returns one side.
    pub fn side(&self, side: Side) -> &BookSide {
        match side {
            Side::Buy => &self.bids,
            Side::Sell => &self.asks,
        }
    }

    /// Returns one side, mutably.
    pub fn side_mut(&mut self, side: Side) -> &mut BookSide {
        self.version += 1;
        match side {
            Side::Buy => &mut self.bids,
            Side::Sell => &mut self.asks,
        }
    }

    /// Returns whether the best bid reaches the best ask.
    pub fn is_crossed(&self) -> bool {
        self.bids.best_price().zip(self.asks.best_price()).is_some_and(|(bid, ask)| bid >= ask)
    }

    /// Returns whether the order would match immediately.
    pub fn would_trade(&self, order: &Order) -> bool {
        self.side(order.side.opposite()).best_price().is_some_and(|price| order.accepts(price))
    }
}

impl BookSide {
    fn new(side: Side, seed: HashSeed) -> Self {
        let (by_price, level_of, levels) = (BTreeMap::new(), Index::new(seed), Slab::default());
        Self { side, by_price, level_of, levels, best: None, open: 0, orders: 0 }
    }

    /// Prefetches the index bucket for this price, and returns the hash to pass to [`Self::guess_level`].
    #[inline]
    pub fn prefetch_price(&self, price: Price) -> Hash {
        self.level_of.prefetch(price)
    }

    /// Returns the likely level for a price's hash, and prefetches the level.
    #[inline]
    pub fn guess_level(&self, hash: Hash) -> Option<Slot> {
        self.level_of.guess(hash).inspect(|&level| self.prefetch_level(level))
    }

    /// Prefetches a level.
    #[inline]
    pub fn prefetch_level(&self, level: Slot) {
        self.levels.prefetch(level);
    }

    /// Prefetches the links that change when an order is appended to a level.
    #[inline]
    pub fn prefetch_tail(&self, level: Slot, orders: &Orders) {
        if let Some(level) = self.levels.get(level) {
            level.queue.prefetch_tail(&orders.of_level);
        }
    }

    /// Returns the total open quantity, both displayed and hidden.
    pub fn open(&self) -> u64 {
        self.open
    }

    /// Returns the best price.
    pub fn best_price(&self) -> Option<Price> {
        self.best.map(|best| best.price)
    }

    /// Returns the price and slot of the next order to trade, if `accepts` allows its price. The price is checked
    /// first, because most incoming orders do not match and then the level's queue need not be read.
    pub fn first(&self, accepts: impl Fn(Price) -> bool) -> Option<(Price, Slot)> {
        let best = self.best.filter(|best| accepts(best.price))?;
        let head = self.levels[best.level].queue.head().expect("a level is never empty");
        Some((best.price, head))
    }

    /// Appends an order to the queue at its price. The caller must have checked that [`Self::open`] stays within 64
    /// bits.
    pub fn insert(&mut self, orders: &mut Orders, slot: Slot) {
        let order = &orders.entries[slot].order;
        let price = order.limit().expect("a resting order has a limit price");
        let (open, hidden) = (order.open.0, order.hidden.0);
        let level = self.level_at(price);
        self.open += open;
        self.levels[level].hidden += hidden;
        self.orders += 1;
        self.levels[level].open += open - hidden;
        self.levels[level].queue.push_back(&mut orders.of_level, slot);
        orders.entries[slot].level = level;
    }

    /// Removes an order.
    pub fn remove(&mut self, orders: &mut Orders, slot: Slot) {
        let entry = &orders.entries[slot];
        let (level_slot, open, hidden) = (entry.level, entry.order.open.0, entry.order.hidden.0);
        self.open -= open;
        self.orders -= 1;
        let level = &mut self.levels[level_slot];
        level.open -= open - hidden;
        level.hidden -= hidden;
        level.queue.remove(&mut orders.of_level, slot);
        if level.queue.len() == 0 {
            assert!(level.open == 0 && level.hidden == 0, "a price level has a quantity but no orders");
            let price = level.price;
            self.levels.remove(level_slot);
            self.by_price.remove(&price);
            self.level_of.remove(price, level_slot);
            if self.best_price() == Some(price) {
                self.best = self.find_best();
            }
        }
    }

    /// Reduces a level's displayed quantity, for an order that stays in the book.
    pub fn reduce(&mut self, level: Slot, quantity: Quantity) {
        self.open -= quantity.0;
        self.levels[level].open -= quantity.0;
    }

    /// Reduces a level's hidden quantity.
    pub fn reduce_hidden(&mut self, level: Slot, quantity: Quantity) {
        self.open -= quantity.0;
        self.levels[level].hidden -= quantity.0;
    }

    fn find_level(&self, price: Price) -> Option<Slot> {
        self.level_of.find(price, |level| self.levels[level].price == price)
    }

    fn level_at(&mut self, price: Price) -> Slot {
        if let Some(level) = self.find_level(price) {
            return level;
        }
        let level = self.levels.insert(Level { price, open: 0, hidden: 0, queue: List::default() });
        self.by_price.insert(price, level);
        self.level_of.insert(price, level);
        if self.best_price().is_none_or(|best| self.is_better(price, best)) {
            self.best = Some(Best { price, level });
        }
        level
    }

    fn is_better(&self, price: Price, other: Price) -> bool {
        match self.side {
            Side::Buy => price > other,
            Side::Sell => price < other,
        }
    }

    fn find_best(&self) -> Option<Best> {
        let first = match self.side {
            Side::Buy => self.by_price.last_key_value(),
            Side::Sell => self.by_price.first_key_value(),
        };
        first.map(|(&price, &level)| Best { price, level })
    }

    /// Returns the slots of the levels, best price first.
    fn level_slots(&self) -> impl Iterator<Item = Slot> + '_ {
        let (falling, rising) = match self.side {
            Side::Buy => (Some(self.by_price.values().rev()), None),
            Side::Sell => (None, Some(self.by_price.values())),
        };
        falling.into_iter().flatten().chain(rising.into_iter().flatten()).copied()
    }

    /// Returns the levels, best price first.
    pub fn levels(&self) -> impl Iterator<Item = BookLevel> + '_ {
        self.level_slots().map(|level_slot| self.levels[level_slot].to_book_level())
    }

    /// Returns the open quantity at each price, both displayed and hidden, best price first.
    pub fn open_by_price(&self) -> impl Iterator<Item = (Price, u64)> + '_ {
        self.level_slots().map(|slot| &self.levels[slot]).map(|level| (level.price, level.open + level.hidden))
    }

    /// Returns the available quantities in matching order: at each price, first the displayed and then the hidden
    /// quantities. Each item includes the number of iceberg slices, and therefore of trades, that the quantity is split
    /// into.
    pub fn offers<'a>(&'a self, orders: &'a Orders) -> impl Iterator<Item = (Slot, Quantity, u32)> + 'a {
        self.level_slots().flat_map(move |level_slot| {
            let queue =
                || self.levels[level_slot].queue.iter(&orders.of_level).map(|slot| (slot, &orders.entries[slot].order));
            let hidden = (self.levels[level_slot].hidden > 0)
                .then(queue)
                .into_iter()
                .flatten()
                .filter(|(_, it)| it.hidden > Quantity(0));
            let slices = |order: &Order| u32::try_from(order.hidden.0.div_ceil(order.display.0)).unwrap_or(u32::MAX);
            let hidden = hidden.map(move |(slot, order)| (slot, order.hidden, slices(order)));
            queue().map(|(slot, order)| (slot, order.shown(), 1)).chain(hidden)
        })
    }

    /// Returns the slots of the orders, in matching order.
    pub fn slots<'a>(&'a self, orders: &'a Orders) -> impl Iterator<Item = Slot> + 'a {
        self.level_slots().flat_map(|level_slot| self.levels[level_slot].queue.iter(&orders.of_level))
    }
}

impl BookSide {
    /// Checks that the levels and their totals match the orders, and that each queue is in priority order.
    pub fn check(&self, orders: &Orders) -> Result<(), String> {
        let (mut open, mut count) = (0, 0);
        for (&price, &level_slot) in &self.by_price {
            let level = self.levels.get(level_slot).filter(|_| self.find_level(price) == Some(level_slot));
            let level = level.ok_or_else(|| format!("price {price} has no level"))?;
            self.check_level(level_slot, level, orders)?;
            open += u128::from(level.open) + u128::from(level.hidden);
            count += level.queue.len();
        }
        if (open, count, self.levels.len()) != (u128::from(self.open), self.orders, self.by_price.len()) {
            return Err(format!("{:?} side: totals do not match the levels", self.side));
        }
        let best = self.find_best().map(|best| (best.price, best.level));
        if best != self.best.map(|best| (best.price, best.level)) {
            return Err(format!("{:?} side: the cached best price is wrong", self.side));
        }
        Ok(())
    }

    fn check_level(&self, level_slot: Slot, level: &Level, orders: &Orders) -> Result<(), String> {
        let (mut open, mut count, mut last) = (0_u128, 0, None);
        let mut hidden = 0_u128;
        for slot in level.queue.iter(&orders.of_level) {
            let entry = &orders.entries[slot];
            let order = &entry.order;
            if (order.limit(), order.side, entry.level) != (Some(level.price), self.side, level_slot) {
                return Err(format!("order {} does not belong in the level with price {}", order.id, level.price));
            }
            if last >= Some(order.priority) {
                return Err(format!("order {} is queued after a newer order", order.id));
            }
            last = Some(order.priority);
            open += u128::from(order.shown().0);
            hidden += u128::from(order.hidden.0);
            count += 1;
        }
        if (open, hidden, count) != (level.open.into(), level.hidden.into(), level.queue.len()) || count == 0 {
            return Err(format!("price {}: totals do not match the orders", level.price));
        }
        Ok(())
    }
}

/// A read-only view of a market's book.
#[derive(Clone, Copy)]
pub struct BookView<'a> {
    book: &'a Book,
    orders: &'a Orders,
}

impl<'a> BookView<'a> {
    pub(crate) fn new(book: &'a Book, orders: &'a Orders) -> Self {
        Self { book, orders }
    }

    /// Returns the best price of a side.
    #[must_use]
    pub fn best(self, side: Side) -> Option<Price> {
        self.book.side(side).best_price()
    }

    /// Returns the levels of a side, best price first.
    pub fn levels(self, side: Side) -> impl Iterator<Item = BookLevel> + 'a {
        self.book.side(side).levels()
    }

    /// Returns the orders of a side, in matching order.
    pub fn orders(self, side: Side) -> impl Iterator<Item = &'a Order> + 'a {
        self.book.side(side).slots(self.orders).map(|slot| &self.orders.entries[slot].order)
    }

    /// Returns the number of resting orders on a side.
    #[must_use]
    pub fn order_count(self, side: Side) -> usize {
        self.book.side(side).orders as usize
    }

    /// Returns the total open quantity of a side.
    #[must_use]
    pub fn open(self, side: Side) -> Quantity {
        Quantity(self.book.side(side).open())
    }
}
