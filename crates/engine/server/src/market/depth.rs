//! The best levels of a book, for a stream with a chosen depth, and their checksum.

use std::collections::BTreeMap;

use super::book::BookChange;
use counterfoil_core::trading::BookLevel;
use counterfoil_core::types::{Price, Quantity, Side};

/// The number of levels per side that the checksum covers.
const CHECKSUM_LEVELS: usize = 10;

/// The levels of a book, divided into those that a stream shows and the deeper ones.
#[derive(Debug)]
pub struct DepthView {
    bids: Ladder,
    asks: Ladder,
}

/// The key of a level, which is lowest for the best price of its side.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank(u64);

/// One side of a [`DepthView`].
#[derive(Debug)]
struct Ladder {
    side: Side,
    depth: usize,
    shown: BTreeMap<Rank, BookLevel>,
    deeper: BTreeMap<Rank, BookLevel>,
}

impl DepthView {
    /// Creates a view of the best `depth` levels of each side.
    pub fn new(depth: usize, bids: Vec<BookLevel>, asks: Vec<BookLevel>) -> Self {
        Self { bids: Ladder::new(Side::Buy, depth, bids), asks: Ladder::new(Side::Sell, depth, asks) }
    }

    /// Returns the shown levels of one side, best first.
    pub fn levels(&self, side: Side) -> impl Iterator<Item = BookLevel> {
        let ladder = if side == Side::Buy { &self.bids } else { &self.asks };
        ladder.shown.values().copied()
    }

    /// Applies a change, and returns the changes of the shown levels. A level that is no longer shown has no quantity.
    pub fn apply(&mut self, change: &BookChange) -> Vec<(Side, BookLevel)> {
        let mut shown = Vec::new();
        for ladder in [&mut self.bids, &mut self.asks] {
            let side = ladder.side;
            let changed = change.levels.iter().filter(|(of, _)| *of == side).map(|(_, level)| *level);
            shown.extend(ladder.apply(changed).into_iter().map(|level| (side, level)));
        }
        shown
    }

    /// Returns the checksum that `BookChange` in `market_data.proto` specifies.
    pub fn checksum(&self) -> u32 {
        let text = |side| {
            let levels = self.levels(side).take(CHECKSUM_LEVELS);
            levels.map(|level| format!("{}:{}", level.price.0, level.quantity.0)).collect::<Vec<_>>().join(",")
        };
        crc32fast::hash(format!("{}|{}", text(Side::Buy), text(Side::Sell)).as_bytes())
    }
}

impl Ladder {
    fn new(side: Side, depth: usize, levels: Vec<BookLevel>) -> Self {
        assert!(depth > 0, "a view shows at least one level");
        let mut ladder = Self { side, depth, shown: BTreeMap::new(), deeper: BTreeMap::new() };
        ladder.apply(levels);
        ladder
    }

    fn rank(&self, price: Price) -> Rank {
        Rank(if self.side == Side::Buy { u64::MAX - price.0 } else { price.0 })
    }

    /// Sets levels, and returns the changes of the shown ones.
    fn apply(&mut self, changed: impl IntoIterator<Item = BookLevel>) -> Vec<BookLevel> {
        // What was shown before this call, at each rank that may differ afterwards.
        let mut before = BTreeMap::new();
        for level in changed {
            let rank = self.rank(level.price);
            before.entry(rank).or_insert(self.shown.remove(&rank));
            self.deeper.remove(&rank);
            if level.quantity > Quantity(0) {
                self.deeper.insert(rank, level);
            }
        }
        while let Some((rank, level)) = self.pop_promoted() {
            before.entry(rank).or_insert(None);
            self.shown.insert(rank, level);
            if self.shown.len() > self.depth
                && let Some((rank, demoted)) = self.shown.pop_last()
            {
                before.entry(rank).or_insert(Some(demoted));
                self.deeper.insert(rank, demoted);
            }
        }
        let change = |(rank, before): (Rank, Option<BookLevel>)| match self.shown.get(&rank) {
            Some(now) => Some(*now).filter(|now| Some(*now) != before),
            None => before.map(|level| BookLevel { quantity: Quantity(0), orders: 0, ..level }),
        };
        before.into_iter().filter_map(change).collect()
    }

    /// Removes the best of the deeper levels, if it must be shown.
    fn pop_promoted(&mut self) -> Option<(Rank, BookLevel)> {
        let best = self.deeper.first_entry()?;
        let is_better = self.shown.last_key_value().is_some_and(|(worst, _)| best.key() < worst);
        (self.shown.len() < self.depth || is_better).then(|| best.remove_entry())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn level(price: u64, quantity: u64) -> BookLevel {
        BookLevel { price: Price(price), quantity: Quantity(quantity), orders: u32::from(quantity > 0) }
    }

    #[test]
    fn the_checksum_is_zlibs_crc_of_the_best_ten_levels() {
        let (bids, asks) = (vec![level(18_710, 9), level(18_720, 4)], vec![level(18_730, 5)]);
        assert_eq!(DepthView::new(25, bids, asks).checksum(), 792_802_149);
        let of =
            |depth, count| DepthView::new(depth, Vec::new(), (1..=count).map(|it| level(it, 1)).collect()).checksum();
        assert_eq!((of(25, 11), of(3, 11)), (of(25, 10), of(25, 3)));
        assert_ne!(of(25, 10), of(25, 9));
    }

    proptest! {
        #[test]
        fn a_client_that_applies_the_changes_has_the_best_levels(
            side in prop::sample::select(Side::ALL),
            depth in 1_usize..6,
            changes in prop::collection::vec(prop::collection::btree_map(1_u64..14, 0_u64..3, 0..8), 1..30),
        ) {
            let (mut ladder, mut whole, mut client) = (Ladder::new(side, depth, Vec::new()), BTreeMap::new(), BTreeMap::new());
            for change in changes {
                for sent in ladder.apply(change.iter().map(|(price, quantity)| level(*price, *quantity))) {
                    let previous = client.insert(sent.price.0, sent.quantity.0).unwrap_or(0);
                    prop_assert_ne!(previous, sent.quantity.0, "only changes are sent");
                }
                whole.extend(change);
                whole.retain(|_, quantity| *quantity > 0);
                client.retain(|_, quantity| *quantity > 0);
                let skipped = if side == Side::Buy { whole.len().saturating_sub(depth) } else { 0 };
                prop_assert_eq!(Vec::from_iter(&client), Vec::from_iter(whole.iter().skip(skipped).take(depth)));
            }
        }
    }
}
