//! A synthetic trading day in LOBSTER format. Random orders trade in a full price-time priority book, and only the best
//! few levels are recorded, as in the real files.

use std::collections::BTreeMap;
use std::io::{Cursor, Write as _};
use std::path::Path;

/// The number of recorded levels per side.
pub const DEPTH: usize = 3;
const ABSENT_ASK: i64 = 9_999_999_999;

#[derive(Clone, Copy)]
struct Order {
    number: u64,
    buy: bool,
    price: u64,
    size: u64,
}

/// The contents of the message file and the order book file.
#[derive(Default)]
pub struct Recording {
    pub messages: String,
    pub books: String,
    pub events: u64,
    pub executions: u64,
}

/// The full order book, with orders from oldest to newest.
struct Market {
    orders: Vec<Order>,
    /// The total size at each price: asks, then bids.
    sizes: [BTreeMap<u64, u64>; 2],
    next_number: u64,
    random: u64,
}

impl Market {
    fn random_below(&mut self, bound: u64) -> u64 {
        self.random ^= self.random << 13;
        self.random ^= self.random >> 7;
        self.random ^= self.random << 17;
        self.random % bound
    }

    fn levels(&self, buy: bool) -> Vec<(u64, u64)> {
        let levels = self.sizes[usize::from(buy)].iter().map(|(&price, &size)| (price, size));
        if buy { levels.rev().take(DEPTH).collect() } else { levels.take(DEPTH).collect() }
    }

    fn shows(&self, buy: bool, price: u64) -> bool {
        let levels = self.levels(buy);
        levels.len() < DEPTH || levels.iter().any(|level| level.0 == price) || {
            let worst = levels[DEPTH - 1].0;
            if buy { price > worst } else { price < worst }
        }
    }

    fn best(&self, buy: bool) -> Option<u64> {
        self.levels(buy).first().map(|level| level.0)
    }

    /// Adds an order that does not cross the spread.
    fn enter(&mut self) -> Order {
        let buy = self.random_below(2) == 0;
        let distance = 1 + self.random_below(8);
        let price = match (buy, self.best(!buy)) {
            (true, Some(ask)) => ask - distance,
            (false, Some(bid)) => bid + distance,
            (true, None) => 10_000 - distance,
            (false, None) => 10_000 + distance,
        };
        self.next_number += 1 + self.random_below(3);
        let order = Order { number: self.next_number, buy, price, size: (1 + self.random_below(5)) * 10 };
        *self.sizes[usize::from(buy)].entry(price).or_default() += order.size;
        self.orders.push(order);
        order
    }

    /// Reduces the order at index `index` by `size`.
    fn take(&mut self, index: usize, size: u64) -> Order {
        let order = Order { size, ..self.orders[index] };
        let level = self.sizes[usize::from(order.buy)].get_mut(&order.price).expect("the order's level exists");
        *level -= size;
        if *level == 0 {
            self.sizes[usize::from(order.buy)].remove(&order.price);
        }
        self.orders[index].size -= size;
        if self.orders[index].size == 0 {
            self.orders.remove(index);
        }
        order
    }

    /// Generates one event. Returns its LOBSTER type and the affected order.
    fn step(&mut self) -> (u8, Order) {
        let buy = self.random_below(2) == 0;
        match self.random_below(10) {
            0..=4 => (1, self.enter()),
            5..=7 if self.orders.len() > 12 => {
                let index = self.random_below(self.orders.len() as u64) as usize;
                let whole = self.orders[index].size;
                if self.random_below(4) == 0 && whole > 10 {
                    (2, self.take(index, 10))
                } else {
                    (3, self.take(index, whole))
                }
            }
            8..=9 if self.orders.len() > 12 && self.best(buy).is_some() => {
                let best = self.best(buy);
                let oldest = self.orders.iter().position(|order| order.buy == buy && Some(order.price) == best);
                let index = oldest.expect("the best level holds an order");
                let size = (1 + self.random_below(5)) * 10;
                (4, self.take(index, size.min(self.orders[index].size)))
            }
            _ => (1, self.enter()),
        }
    }
}

impl Recording {
    /// Runs `before` unrecorded events, then trades at random until `events` events have been recorded.
    pub fn make(seed: u64, before: u64, events: u64) -> Self {
        let mut market = Market { orders: Vec::new(), sizes: Default::default(), next_number: 0, random: seed };
        for _ in 0..before {
            market.step();
        }
        let mut recording = Self::default();
        let mut nanoseconds = 34_200_000_000_000_u64;
        while recording.events < events {
            let shown_before: Vec<_> = [true, false].map(|buy| market.levels(buy)).into();
            let (kind, order) = market.step();
            let was_shown = shown_before[usize::from(!order.buy)].iter().any(|level| level.0 == order.price);
            nanoseconds += 1_000_003;
            // As in the real files, events outside the recorded levels are omitted.
            if was_shown || market.shows(order.buy, order.price) {
                recording.record(&market, nanoseconds, kind, order);
            }
        }
        recording
    }

    fn record(&mut self, market: &Market, nanoseconds: u64, kind: u8, order: Order) {
        let (seconds, rest) = (nanoseconds / 1_000_000_000, nanoseconds % 1_000_000_000);
        let Order { number, buy, price, size } = order;
        let direction = if buy { 1 } else { -1 };
        self.messages += &format!("{seconds}.{rest:09},{kind},{number},{size},{price},{direction}\r\n");
        let (bids, asks) = (market.levels(true), market.levels(false));
        let level = |levels: &[(u64, u64)], index: usize, absent: i64| match levels.get(index) {
            Some((price, size)) => format!("{price},{size}"),
            None => format!("{absent},0"),
        };
        let row: Vec<String> =
            (0..DEPTH).flat_map(|index| [level(&asks, index, ABSENT_ASK), level(&bids, index, -ABSENT_ASK)]).collect();
        self.books += &format!("{}\r\n", row.join(","));
        self.events += 1;
        self.executions += u64::from(kind == 4);
    }

    /// Returns a zip archive with both files.
    pub fn zip(&self, ticker: &str) -> Vec<u8> {
        let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
        for (part, text) in [("message", &self.messages), ("orderbook", &self.books)] {
            let name = format!("{ticker}_2012-06-21_34200000_57600000_{part}_{DEPTH}.csv");
            archive.start_file(name, zip::write::SimpleFileOptions::default()).expect("a file in the zip");
            archive.write_all(text.as_bytes()).expect("the file is written");
        }
        archive.finish().expect("a zip").into_inner()
    }

    /// Writes the zip to `path`.
    pub fn write(&self, ticker: &str, path: &Path) {
        std::fs::write(path, self.zip(ticker)).expect("a file");
    }
}
