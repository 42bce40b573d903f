//! A book by price level, and its difference from the book that a subscriber holds.
//!
//! Every incremental update is such a difference. Depth limits and failovers therefore need no special case. A level
//! that moves into the requested depth is sent as new, and after a failover only the levels that differ are sent.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api::BookLevel;

/// A side of the book.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    Bid,
    Offer,
}

/// MDUpdateAction(279), in the order in which updates are sent. Deletions come first, so that a subscriber's book
/// never exceeds its depth.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    Delete,
    Change,
    New,
}

/// A change to one level of the subscriber's book.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Update {
    pub action: Action,
    pub side: Side,
    pub level: BookLevel,
}

/// One side of a book. The maps are keyed by [`Self::rank`].
#[derive(Debug)]
pub struct BookSide {
    side: Side,
    /// The number of levels that the subscriber holds; `None` for all.
    depth: Option<usize>,
    current: BTreeMap<u64, BookLevel>,
    published: BTreeMap<u64, BookLevel>,
    /// The levels that may have changed since the last call of [`Self::publish`].
    dirty: BTreeSet<u64>,
}

impl BookSide {
    pub const fn new(side: Side, depth: Option<usize>) -> Self {
        Self { side, depth, current: BTreeMap::new(), published: BTreeMap::new(), dirty: BTreeSet::new() }
    }

    /// Returns a key that sorts the best price first.
    const fn rank(&self, price: u64) -> u64 {
        match self.side {
            Side::Bid => u64::MAX - price,
            Side::Offer => price,
        }
    }

    /// Removes all levels, before a new snapshot.
    pub fn clear(&mut self) {
        self.dirty.extend(std::mem::take(&mut self.current).into_keys());
    }

    /// Sets the levels of this side. A quantity of 0 removes a level.
    pub fn apply(&mut self, bids: &[BookLevel], asks: &[BookLevel]) {
        for level in if self.side == Side::Bid { bids } else { asks } {
            let rank = self.rank(level.price);
            self.dirty.insert(rank);
            if level.quantity == 0 {
                self.current.remove(&rank);
            } else {
                self.current.insert(rank, *level);
            }
        }
    }

    /// Returns the updates that bring the subscriber's book up to date, best price first.
    pub fn publish(&mut self) -> Vec<Update> {
        let mut candidates = std::mem::take(&mut self.dirty);
        let first_hidden = self.depth.and_then(|depth| self.current.keys().nth(depth).copied());
        let is_visible = |rank: u64| first_hidden.is_none_or(|hidden| rank < hidden);
        // Unchanged levels can cross the depth limit, in either direction.
        let worst_published = self.published.last_key_value().map_or(0, |(rank, _)| *rank);
        let entering = self.current.range(worst_published..).map(|(rank, _)| *rank);
        candidates.extend(entering.take_while(|rank| is_visible(*rank)));
        candidates.extend(self.published.keys().rev().take_while(|rank| !is_visible(**rank)));

        let update = |rank: u64| {
            let (action, level) = match self.current.get(&rank).filter(|_| is_visible(rank)) {
                None => (Action::Delete, self.published.remove(&rank)?),
                Some(&level) => match self.published.insert(rank, level) {
                    None => (Action::New, level),
                    Some(before) if before == level => return None,
                    Some(_) => (Action::Change, level),
                },
            };
            Some(Update { action, side: self.side, level })
        };
        candidates.into_iter().filter_map(update).collect()
    }

    /// Returns the subscriber's levels as additions to an empty book, best price first.
    pub fn published(&self) -> impl Iterator<Item = Update> {
        self.published.values().map(|&level| Update { action: Action::New, side: self.side, level })
    }
}

#[cfg(test)]
mod tests {
    use counterfoil_rng::Rng;

    use super::*;

    fn follow_random_changes(side: Side, depth: Option<usize>) {
        let mut random = Rng::new(1);
        let mut book = BookSide::new(side, depth);
        let (mut ledger, mut subscriber) = (BTreeMap::new(), BTreeMap::new());
        for _ in 0..2_000 {
            if random.below(30) == 0 {
                book.clear();
                ledger.clear();
            }
            for _ in 0..random.below(6) {
                let order_count = 1 + random.below(2) as u32;
                let level = BookLevel { price: 1 + random.below(12), quantity: random.below(3), order_count };
                book.apply(&[level], &[level]);
                ledger.insert(level.price, level);
            }
            for Update { action, level, .. } in book.publish() {
                match action {
                    Action::New => assert_eq!(subscriber.insert(level.price, level), None),
                    Action::Change => assert_ne!(subscriber.insert(level.price, level).unwrap(), level),
                    Action::Delete => assert!(subscriber.remove(&level.price).is_some()),
                }
            }
            let mut expected: Vec<BookLevel> = ledger.values().copied().filter(|level| level.quantity > 0).collect();
            if side == Side::Bid {
                expected.reverse();
            }
            expected.truncate(depth.unwrap_or(usize::MAX));
            assert_eq!(subscriber, expected.iter().map(|level| (level.price, *level)).collect());
            assert_eq!(book.published().map(|update| update.level).collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn updates_rebuild_the_best_levels_and_are_never_redundant() {
        for side in [Side::Bid, Side::Offer] {
            for depth in [None, Some(1), Some(3), Some(8)] {
                follow_random_changes(side, depth);
            }
        }
    }
}
