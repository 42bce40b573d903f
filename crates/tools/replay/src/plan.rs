//! Plans the commands that replay a day. The plan depends only on the recording and on a local model of the book, so it
//! never waits for a response.
//!
//! The recording shows a window of the top price levels. Every change inside the window is a recorded event and becomes
//! an equivalent command. Changes outside the window, or before the recording starts, show only when the window moves.
//! A level that becomes visible is reconciled with the recording: seed orders add missing quantity, and cancels remove
//! excess. Nothing else is corrected, so the content of a level that stays visible results only from the replayed
//! events.

use std::cmp::Reverse;
use std::collections::HashMap;

use super::foresight::Foresight;
use super::lobster::{Day, Kind, Level, Message, NasdaqOrder, Row};
use super::shadow::{RestingOrder, Shadow};
use counterfoil_core::types::{Price, Quantity, Side};

/// A command's position in the plan. An order is identified by the step that entered it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Step {
    /// The event's index in the recording, starting at 0.
    pub event: u32,
    /// The command's index among the event's commands, starting at 0.
    pub number: u32,
}

/// The action of a planned command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// Enters a good-till-cancel limit order.
    Enter {
        /// The order's side.
        side: Side,
        /// The limit price.
        price: Price,
        /// The quantity.
        quantity: Quantity,
        /// Whether this is a seed order, which substitutes for orders whose entry was not recorded.
        seed: bool,
    },
    /// Reduces an order's quantity.
    Reduce {
        /// The step that entered the order.
        order: Step,
        /// The order's side.
        side: Side,
        /// The new total quantity, including the filled part.
        total: Quantity,
    },
    /// Cancels an order.
    Cancel {
        /// The step that entered the order.
        order: Step,
        /// The order's side.
        side: Side,
    },
    /// Sends an immediate-or-cancel order against a resting order.
    Take {
        /// The incoming order's side.
        side: Side,
        /// The limit price.
        price: Price,
        /// The quantity.
        quantity: Quantity,
        /// The order that Nasdaq executed, if its entry was recorded.
        maker: Option<Step>,
    },
}

/// One command of the plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PlannedCommand {
    /// The command's position in the plan.
    pub step: Step,
    /// The command's action.
    pub action: Action,
}

/// Generates the plan one event at a time.
#[derive(Debug)]
pub struct Planner<'a> {
    day: &'a Day,
    foresight: Foresight,
    book: Shadow,
    /// The step that entered each recorded order.
    entered: HashMap<NasdaqOrder, Step>,
    /// The highest order id so far. Orders with lower ids were entered before the current event.
    newest: NasdaqOrder,
    event: u32,
    plan: Vec<PlannedCommand>,
}

impl<'a> Planner<'a> {
    /// Creates a planner positioned before the first event of `day`.
    #[must_use]
    pub fn new(day: &'a Day) -> Self {
        let foresight = Foresight::new(day);
        Self {
            day,
            newest: foresight.first_new(),
            foresight,
            book: Shadow::default(),
            entered: HashMap::new(),
            event: 0,
            plan: Vec::new(),
        }
    }

    /// Returns the next event's commands, which may be empty, or `None` after the last event.
    pub fn next_event(&mut self) -> Option<&[PlannedCommand]> {
        let index = self.event as usize;
        let (message, row) = (*self.day.messages.get(index)?, self.day.rows.get(index)?);
        self.plan.clear();
        match index.checked_sub(1).and_then(|before| self.day.rows.get(before)) {
            Some(before) => {
                self.play(&message);
                self.follow_window(Some(before), row);
            }
            None => {
                let before = before_first(row, &message);
                self.follow_window(None, &before);
                self.play(&message);
                self.follow_window(Some(&before), row);
            }
        }
        self.event += 1;
        Some(&self.plan)
    }

    /// Plans the commands for the recorded event itself.
    fn play(&mut self, message: &Message) {
        let Message { kind, order, size, price, side, .. } = *message;
        match kind {
            Kind::Enter => {
                let step = self.enter(side, price, size, Some(order), false);
                self.entered.insert(order, step);
                self.newest = self.newest.max(order);
                self.requeue_younger(side, price, order);
            }
            Kind::Reduce | Kind::Delete => self.lower(message),
            Kind::Execute => {
                let maker = self.entered.get(&order).copied();
                self.push(Action::Take { side: side.opposite(), price, quantity: size, maker });
                self.book.take(side, price, size.0);
            }
            Kind::Outside => {}
        }
    }

    /// Enters an order. If the local model of the book has diverged from the recording so far that the order crosses
    /// it, the order trades before it rests.
    fn enter(&mut self, side: Side, price: Price, quantity: Quantity, nasdaq: Option<NasdaqOrder>, seed: bool) -> Step {
        let step = self.push(Action::Enter { side, price, quantity, seed });
        let filled = self.book.take(side.opposite(), price, quantity.0);
        if filled < quantity.0 {
            self.book.rest(side, price, RestingOrder { step, nasdaq, seed, open: quantity.0 - filled, filled });
        }
        step
    }

    /// Plans a partial or full cancel. Any quantity that the named order does not have is removed from other orders at
    /// the level.
    fn lower(&mut self, message: &Message) {
        let Message { order, size, side, price, .. } = *message;
        let mut left = size.0;
        if let Some(resting) = self.book.find(side, price, order) {
            let cut = resting.open.min(left);
            self.cut(side, price, resting.step, cut);
            left -= cut;
        }
        self.trim(side, price, left);
    }

    /// Reconciles the levels that are visible in `after` but were not in `before`.
    fn follow_window(&mut self, before: Option<&Row>, after: &Row) {
        for side in [Side::Buy, Side::Sell] {
            let sees = |row: &Row, price: Price| in_sight(row.side(side), self.day.depth, side, price);
            let appeared = |price: &Price| sees(after, *price) && !before.is_some_and(|before| sees(before, *price));
            let held: Vec<Price> = self.book.prices(side).filter(&appeared).collect();
            let shown: Vec<Level> = after.side(side).iter().filter(|level| appeared(&level.price)).copied().collect();
            for price in held {
                self.forget(side, price);
                let recorded = shown.iter().find(|level| level.price == price).map_or(0, |level| level.size.0);
                self.trim(side, price, self.book.size(side, price).saturating_sub(recorded));
            }
            for level in shown {
                let missing = level.size.0.saturating_sub(self.book.size(side, level.price));
                self.seed(side, level.price, missing);
            }
        }
    }

    /// Adds `missing` quantity to a level as seed orders, which stand in for orders whose entry was not recorded. Each
    /// such order that a later message refers to gets its own seed order, oldest first. One anonymous seed order holds
    /// the rest.
    fn seed(&mut self, side: Side, price: Price, missing: u64) {
        let mut left = missing;
        let unseen: Vec<_> = self.foresight.unseen(side, price, self.newest, self.event).collect();
        for (order, size) in unseen {
            if size <= left && self.book.find(side, price, order).is_none() {
                left -= size;
                self.enter(side, price, Quantity(size), Some(order), true);
                self.requeue_younger(side, price, order);
            }
        }
        if left > 0 {
            self.enter(side, price, Quantity(left), None, true);
        }
    }

    /// Moves the level's seed orders that are newer than `order` to the back of the queue.
    fn requeue_younger(&mut self, side: Side, price: Price, order: NasdaqOrder) {
        let younger = |resting: &&RestingOrder| resting.seed && resting.nasdaq.is_some_and(|other| other > order);
        let younger: Vec<RestingOrder> = self.book.level(side, price).filter(younger).copied().collect();
        for resting in younger {
            self.cut(side, price, resting.step, resting.open);
            self.enter(side, price, Quantity(resting.open), resting.nasdaq, true);
        }
    }

    /// Cancels the level's orders that no later message refers to. They are assumed to have been cancelled while the
    /// level was not visible.
    fn forget(&mut self, side: Side, price: Price) {
        let gone = |resting: &&RestingOrder| resting.nasdaq.is_some_and(|order| !self.is_named_again(order));
        let gone: Vec<RestingOrder> = self.book.level(side, price).filter(gone).copied().collect();
        for resting in gone {
            self.cut(side, price, resting.step, resting.open);
        }
    }

    /// Removes `excess` quantity from a level: first from anonymous seed orders, then from orders that no later message
    /// refers to, then from the newest orders.
    fn trim(&mut self, side: Side, price: Price, excess: u64) {
        let mut left = excess;
        while left > 0 {
            let rank = |resting: &&RestingOrder| {
                let use_of_it = resting.nasdaq.map_or(0, |order| 1 + u8::from(self.is_named_again(order)));
                (use_of_it, Reverse(resting.step))
            };
            let Some(&resting) = self.book.level(side, price).min_by_key(rank) else { return };
            let cut = resting.open.min(left);
            self.cut(side, price, resting.step, cut);
            left -= cut;
        }
    }

    fn is_named_again(&self, order: NasdaqOrder) -> bool {
        self.foresight.is_mentioned_after(order, self.event)
    }

    /// Reduces an order by `size`, with a replace, or with a cancel if nothing remains.
    fn cut(&mut self, side: Side, price: Price, order: Step, size: u64) {
        match self.book.cut(side, price, order, size) {
            Some(RestingOrder { open: 0, .. }) => {
                self.push(Action::Cancel { order, side });
            }
            Some(RestingOrder { open, filled, .. }) => {
                self.push(Action::Reduce { order, side, total: Quantity(open + filled) });
            }
            None => {}
        }
    }

    fn push(&mut self, action: Action) -> Step {
        // One event has far fewer than 2^32 commands.
        let step = Step { event: self.event, number: self.plan.len() as u32 };
        self.plan.push(PlannedCommand { step, action });
        step
    }
}

/// Returns whether `price` is inside the recorded window of `depth` levels. If a side has fewer than `depth` levels,
/// all of its prices are visible.
fn in_sight(levels: &[Level], depth: usize, side: Side, price: Price) -> bool {
    match levels.last() {
        Some(worst) if levels.len() == depth => match side {
            Side::Buy => price >= worst.price,
            Side::Sell => price <= worst.price,
        },
        _ => true,
    }
}

/// Reconstructs the book before the first event, as far as possible, from the book after it.
fn before_first(after: &Row, message: &Message) -> Row {
    let mut row = after.clone();
    let levels = match message.side {
        Side::Buy => &mut row.bids,
        Side::Sell => &mut row.asks,
    };
    if let Some(level) = levels.iter_mut().find(|level| level.price == message.price) {
        match message.kind {
            Kind::Enter => level.size.0 = level.size.0.saturating_sub(message.size.0),
            Kind::Reduce | Kind::Delete | Kind::Execute => level.size.0 += message.size.0,
            Kind::Outside => {}
        }
    }
    levels.retain(|level| level.size.0 > 0);
    row
}
