//! One market's resting orders by price and time.
//!
//! A price level is a queue that runs through links beside the orders; an order knows its level, so
//! that it leaves in constant time, and a level is found by its price. The prices of a side stand in an
//! ordered map, too, which is touched only when a level appears or vanishes; the best level is kept at hand.

use std::collections::BTreeMap;

use super::orders::{OF_LEVEL, Orders};
use crate::ledger::records::Order;
use crate::ledger::slots::{List, Slab};
use crate::table::{Hash, HashSeed, Index, Slot};
use crate::types::{Price, Quantity, Side};

/// One price of a book.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BookLevel {
    /// The price.
    pub price: Price,
    /// What is open at it, of all orders.
    pub quantity: Quantity,
    /// How many orders are open at it.
    pub orders: u32,
}

/// A market's resting orders.
#[derive(Debug)]
pub struct Book {
    bids: BookSide,
    asks: BookSide,
}

/// The resting orders of one side.
#[derive(Debug)]
pub struct BookSide {
    side: Side,
    by_price: BTreeMap<Price, Slot>,
    /// The same without their order.
    level_of: Index,
    levels: Slab<Level>,
    best: Option<Best>,
    /// What is open in all.
    open: u64,
    /// The part of it that is not shown.
    hidden: u64,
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
    open: u64,
    queue: List<OF_LEVEL>,
}

impl Level {
    fn to_read(&self) -> BookLevel {
        BookLevel { price: self.price, quantity: Quantity(self.open), orders: self.queue.len() }
    }
}

impl Book {
    /// An empty book.
    pub fn new(seed: HashSeed) -> Self {
        Self { bids: BookSide::new(Side::Buy, seed), asks: BookSide::new(Side::Sell, seed) }
    }

    /// One side.
    pub fn side(&self, side: Side) -> &BookSide {
        match side {
            Side::Buy => &self.bids,
            Side::Sell => &self.asks,
        }
    }

    /// One side, to change.
    pub fn side_mut(&mut self, side: Side) -> &mut BookSide {
        match side {
            Side::Buy => &mut self.bids,
            Side::Sell => &mut self.asks,
        }
    }

    /// Whether the order would meet another one at once.
    pub fn would_trade(&self, order: &Order) -> bool {
        self.side(order.side.opposite()).best_price().is_some_and(|price| order.accepts(price))
    }
}

impl BookSide {
    fn new(side: Side, seed: HashSeed) -> Self {
        let (by_price, level_of, levels) = (BTreeMap::new(), Index::new(seed), Slab::default());
        Self { side, by_price, level_of, levels, best: None, open: 0, hidden: 0, orders: 0 }
    }

    /// Asks the memory for where the index has this price, for [`Self::guess_level`].
    #[inline]
    pub fn prefetch_price(&self, price: Price) -> Hash {
        self.level_of.prefetch(price)
    }

    /// The level whose price very likely has this hash. The memory is asked for it.
    #[inline]
    pub fn guess_level(&self, hash: Hash) -> Option<Slot> {
        self.level_of.guess(hash).inspect(|&level| self.prefetch_level(level))
    }

    /// Asks the memory for a level.
    #[inline]
    pub fn prefetch_level(&self, level: Slot) {
        self.levels.prefetch(level);
    }

    /// Asks the memory for what changes when an order comes behind the others of a level.
    #[inline]
    pub fn prefetch_tail(&self, level: Slot, orders: &Orders) {
        if let Some(level) = self.levels.get(level) {
            level.queue.prefetch_tail(&orders.of_level);
        }
    }

    /// What is open in all, shown or not.
    pub fn open(&self) -> u64 {
        self.open
    }

    /// The part of it that is not shown.
    pub fn hidden(&self) -> u64 {
        self.hidden
    }

    /// The best price.
    pub fn best_price(&self) -> Option<Price> {
        self.best.map(|best| best.price)
    }

    /// The price and the slot of the order that trades next, when the price is accepted. For most incoming orders there is
    /// none, and no queue is looked at.
    pub fn first(&self, accepts: impl Fn(Price) -> bool) -> Option<(Price, Slot)> {
        let best = self.best.filter(|best| accepts(best.price))?;
        let head = self.levels[best.level].queue.head().expect("a level has an order");
        Some((best.price, head))
    }

    /// Puts an order behind the others of its price. The caller has checked that [`Self::open`]
    /// stays in 64 bits.
    pub fn insert(&mut self, orders: &mut Orders, slot: Slot) {
        let order = &orders.entries[slot].order;
        let price = order.limit().expect("an order that rests has a limit");
        let (open, hidden) = (order.open.0, order.hidden.0);
        let level = self.level_at(price);
        self.open += open;
        self.hidden += hidden;
        self.orders += 1;
        self.levels[level].open += open - hidden;
        self.levels[level].queue.push_back(&mut orders.of_level, slot);
        orders.entries[slot].level = level;
    }

    /// Takes an order out.
    pub fn remove(&mut self, orders: &mut Orders, slot: Slot) {
        let entry = &orders.entries[slot];
        let (place, open, hidden) = (entry.level, entry.order.open.0, entry.order.hidden.0);
        self.open -= open;
        self.hidden -= hidden;
        self.orders -= 1;
        let level = &mut self.levels[place];
        level.open -= open - hidden;
        level.queue.remove(&mut orders.of_level, slot);
        if level.queue.len() == 0 {
            let price = level.price;
            self.levels.remove(place);
            self.by_price.remove(&price);
            self.level_of.remove(price, place);
            if self.best_price() == Some(price) {
                self.best = self.find_best();
            }
        }
    }

    /// Takes quantity off what an order of this level shows, which stays.
    pub fn reduce(&mut self, level: Slot, quantity: Quantity) {
        self.open -= quantity.0;
        self.levels[level].open -= quantity.0;
    }

    /// Takes quantity off what an order does not show.
    pub fn reduce_hidden(&mut self, quantity: Quantity) {
        self.open -= quantity.0;
        self.hidden -= quantity.0;
    }

    fn find_level(&self, price: Price) -> Option<Slot> {
        self.level_of.find(price, |level| self.levels[level].price == price)
    }

    fn level_at(&mut self, price: Price) -> Slot {
        if let Some(level) = self.find_level(price) {
            return level;
        }
        let level = self.levels.insert(Level { price, open: 0, queue: List::default() });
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

    /// The levels' slots, best price first.
    fn places(&self) -> impl Iterator<Item = Slot> + '_ {
        let (falling, rising) = match self.side {
            Side::Buy => (Some(self.by_price.values().rev()), None),
            Side::Sell => (None, Some(self.by_price.values())),
        };
        falling.into_iter().flatten().chain(rising.into_iter().flatten()).copied()
    }

    /// The levels, best price first.
    pub fn levels(&self) -> impl Iterator<Item = BookLevel> + '_ {
        self.places().map(|place| self.levels[place].to_read())
    }

    /// What is shown at the best prices, down to the first that is not accepted.
    pub fn shown_to(&self, accepts: impl Fn(Price) -> bool) -> Vec<(Price, u64)> {
        let levels = self.levels().take_while(|level| accepts(level.price));
        levels.map(|level| (level.price, level.quantity.0)).collect()
    }

    /// What is open at the best prices, shown or not, down to the first that is not accepted.
    pub fn open_to(&self, orders: &Orders, accepts: impl Fn(Price) -> bool) -> Vec<(Price, u64)> {
        let levels = self.places().map(|place| &self.levels[place]).take_while(|level| accepts(level.price));
        let open = |level: &Level| match self.hidden {
            0 => level.open,
            _ => level.queue.iter(&orders.of_level).map(|slot| orders.entries[slot].order.open.0).sum(),
        };
        levels.map(|level| (level.price, open(level))).collect()
    }

    /// What the orders offer, in the order in which it trades: at each price first what is shown, then what is not. Each with
    /// the number of slices that it comes in.
    pub fn offers<'a>(&'a self, orders: &'a Orders) -> impl Iterator<Item = (Slot, Quantity, u32)> + 'a {
        self.places().flat_map(move |place| {
            let queue =
                || self.levels[place].queue.iter(&orders.of_level).map(|slot| (slot, &orders.entries[slot].order));
            let hidden = (self.hidden > 0).then(queue).into_iter().flatten().filter(|(_, it)| it.hidden > Quantity(0));
            let slices = |order: &Order| u32::try_from(order.hidden.0.div_ceil(order.display.0)).unwrap_or(u32::MAX);
            let hidden = hidden.map(move |(slot, order)| (slot, order.hidden, slices(order)));
            queue().map(|(slot, order)| (slot, order.shown(), 1)).chain(hidden)
        })
    }

    /// The slots of the orders, in the order in which they would trade.
    pub fn slots<'a>(&'a self, orders: &'a Orders) -> impl Iterator<Item = Slot> + 'a {
        self.places().flat_map(|place| self.levels[place].queue.iter(&orders.of_level))
    }
}

impl BookSide {
    /// Checks that the levels and their sums are those of the orders, and the queues in priority.
    pub fn check(&self, orders: &Orders) -> Result<(), String> {
        let (mut open, mut count) = (u128::from(self.hidden), 0);
        for (&price, &place) in &self.by_price {
            let level = self.levels.get(place).filter(|_| self.find_level(price) == Some(place));
            let level = level.ok_or_else(|| format!("price {price} has no level"))?;
            self.check_level(place, level, orders)?;
            open += u128::from(level.open);
            count += level.queue.len();
        }
        if (open, count, self.levels.len()) != (u128::from(self.open), self.orders, self.by_price.len()) {
            return Err(format!("{:?} side: sums differ from the levels", self.side));
        }
        let best = self.find_best().map(|best| (best.price, best.level));
        if best != self.best.map(|best| (best.price, best.level)) {
            return Err(format!("{:?} side: the best price is another", self.side));
        }
        Ok(())
    }

    fn check_level(&self, place: Slot, level: &Level, orders: &Orders) -> Result<(), String> {
        let (mut open, mut count, mut last) = (0_u128, 0, None);
        for slot in level.queue.iter(&orders.of_level) {
            let entry = &orders.entries[slot];
            let order = &entry.order;
            if (order.limit(), order.side, entry.level) != (Some(level.price), self.side, place) {
                return Err(format!("order {} stands at price {}", order.id, level.price));
            }
            if last >= Some(order.priority) {
                return Err(format!("order {} stands behind a younger one", order.id));
            }
            last = Some(order.priority);
            open += u128::from(order.shown().0);
            count += 1;
        }
        if (open, count) != (u128::from(level.open), level.queue.len()) || count == 0 {
            return Err(format!("price {}: sums differ from the orders", level.price));
        }
        Ok(())
    }
}

/// A market's book, to read.
#[derive(Clone, Copy)]
pub struct BookView<'a> {
    book: &'a Book,
    orders: &'a Orders,
}

impl<'a> BookView<'a> {
    pub(crate) fn new(book: &'a Book, orders: &'a Orders) -> Self {
        Self { book, orders }
    }

    /// The best price of a side.
    #[must_use]
    pub fn best(self, side: Side) -> Option<Price> {
        self.book.side(side).best_price()
    }

    /// The levels of a side, best price first.
    pub fn levels(self, side: Side) -> impl Iterator<Item = BookLevel> + 'a {
        self.book.side(side).levels()
    }

    /// The orders of a side in the order in which they would trade.
    pub fn orders(self, side: Side) -> impl Iterator<Item = &'a Order> + 'a {
        self.book.side(side).slots(self.orders).map(|slot| &self.orders.entries[slot].order)
    }

    /// How many orders rest on a side.
    #[must_use]
    pub fn order_count(self, side: Side) -> usize {
        self.book.side(side).orders as usize
    }

    /// What is open on a side, of all orders.
    #[must_use]
    pub fn open(self, side: Side) -> Quantity {
        Quantity(self.book.side(side).open())
    }
}
