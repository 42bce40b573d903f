//! Looks ahead in the recording to infer which orders exist outside the visible price levels.
//!
//! A recording shows only the top levels of the book. However, an order that a later message refers to must be open
//! until then. An order that no later message refers to is assumed to be cancelled when its level becomes visible
//! again. Nasdaq assigns increasing order ids, so the id reveals the age of an order whose entry was not recorded.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::lobster::{Day, Kind, NasdaqOrder};
use counterfoil_core::types::{Price, Side};

/// The event index and size of each message that reduces an order.
type Mentions = Vec<(u32, u64)>;

/// An index of the messages that refer to each order.
#[derive(Debug)]
pub struct Foresight {
    last_mention: HashMap<NasdaqOrder, u32>,
    /// For each level, the orders whose entry is not recorded, oldest first.
    unseen: HashMap<(Side, Price), BTreeMap<NasdaqOrder, Mentions>>,
    /// The first order id assigned after the recording starts.
    first_new: NasdaqOrder,
}

impl Foresight {
    /// Indexes all messages of `day`.
    #[must_use]
    pub fn new(day: &Day) -> Self {
        let entering = || day.messages.iter().filter(|message| message.kind == Kind::Enter);
        let entered: HashSet<NasdaqOrder> = entering().map(|message| message.order).collect();
        let mut last_mention = HashMap::new();
        let mut unseen = HashMap::<_, BTreeMap<_, Mentions>>::new();
        for (message, event) in day.messages.iter().zip(0..).filter(|(message, _)| message.kind != Kind::Outside) {
            last_mention.insert(message.order, event);
            if !entered.contains(&message.order) {
                let level = unseen.entry((message.side, message.price)).or_default();
                level.entry(message.order).or_default().push((event, message.size.0));
            }
        }
        // Skip the orders that were entered at the recording's first timestamp, because their ids may have been
        // assigned at any earlier time.
        let opening = entering().next().map(|message| message.time);
        let first_new = entering().find(|message| Some(message.time) != opening);
        Self { last_mention, unseen, first_new: first_new.map_or(NasdaqOrder(0), |message| message.order) }
    }

    /// Returns the first order id assigned after the recording starts. Orders with lower ids predate the recording.
    #[must_use]
    pub fn first_new(&self) -> NasdaqOrder {
        self.first_new
    }

    /// Returns whether a message after `event` refers to the order.
    #[must_use]
    pub fn is_mentioned_after(&self, order: NasdaqOrder, event: u32) -> bool {
        self.last_mention.get(&order).is_some_and(|&last| last > event)
    }

    /// Returns the orders at a level that are older than `newest`, have no recorded entry, and are referred to after
    /// `event`. They are ordered oldest first, each with the total size that those later messages remove.
    pub fn unseen(
        &self,
        side: Side,
        price: Price,
        newest: NasdaqOrder,
        event: u32,
    ) -> impl Iterator<Item = (NasdaqOrder, u64)> {
        let level = self.unseen.get(&(side, price)).into_iter().flatten();
        level.take_while(move |(order, _)| **order < newest).filter_map(move |(order, mentions)| {
            let later = mentions.iter().filter(|(mention, _)| *mention > event);
            let size: u64 = later.map(|(_, size)| size).sum();
            (size > 0).then_some((*order, size))
        })
    }
}
