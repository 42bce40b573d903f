//! What is added to a recorded day at random: stop orders of every kind, iceberg orders, and price bands.
//!
//! All of it follows from the seed and the file, so that a second run repeats the same commands. Prices are near those of the
//! recorded book, where the recorded orders meet them.

use std::collections::VecDeque;

use super::lobster::{Day, Row};
use super::plan::Step;
use super::stage::Stage;
use api::command::Body;
use counterfoil_client::api;
use counterfoil_core::command::PriceBands;
use counterfoil_core::types::Side;
use counterfoil_rng::Rng;

/// One event of so many is followed by a command.
const EVENTS_EACH: u64 = 10;
/// Orders that may be open: beyond that the oldest is cancelled.
const ORDERS_MAX: usize = 64;
/// The most shares of an order.
const QUANTITY_MAX: u64 = 200;
/// The most slices of an iceberg order.
const SLICES_MAX: u64 = 8;
/// How many ticks a price may be from the best one, besides the spread.
const TICKS_MAX: u64 = 4;

/// Draws the commands, event by event.
#[derive(Debug)]
pub struct RandomOrders<'a> {
    day: &'a Day,
    stage: &'a Stage,
    random: Rng,
    /// What all recorded prices are multiples of.
    tick: u64,
    /// The orders that were not cancelled, with their accounts, oldest first. Many have ended by themselves.
    orders: VecDeque<(u64, Step)>,
}

/// The best recorded prices.
#[derive(Debug, Clone, Copy)]
struct Quote {
    bid: u64,
    ask: u64,
}

impl Quote {
    fn of(row: &Row) -> Option<Self> {
        Some(Self { bid: row.bids.first()?.price.0, ask: row.asks.first()?.price.0 })
    }

    /// The price that is so far behind the best one of a side: below the bid, above the ask.
    fn behind(self, side: Side, distance: u64) -> u64 {
        match side {
            Side::Buy => self.bid.saturating_sub(distance).max(1),
            Side::Sell => self.ask.saturating_add(distance),
        }
    }
}

impl<'a> RandomOrders<'a> {
    /// Those of a stage that has a seed.
    #[must_use]
    pub fn of(day: &'a Day, stage: &'a Stage) -> Option<Self> {
        let random = Rng::new(stage.seed?.into());
        let quotes = day.rows.iter().filter_map(Quote::of);
        let tick = quotes.flat_map(|quote| [quote.bid, quote.ask]).fold(0, common_divisor).max(1);
        Some(Self { day, stage, random, tick, orders: VecDeque::new() })
    }

    /// The command that follows those of an event, if one does.
    pub fn after(&mut self, event: u32) -> Option<api::Command> {
        // No plan of an event is so long.
        let step = Step { event, number: u32::MAX };
        let body = if event as usize + 1 == self.day.rows.len() {
            // No auction is left to end while the result is looked at.
            self.reopening()
        } else if self.random.below(EVENTS_EACH) == 0 {
            self.draw(step, Quote::of(self.day.rows.get(event as usize)?)?)
        } else {
            return None;
        };
        Some(api::Command { id: self.stage.step_id(step), linked: false, body: Some(body) })
    }

    fn draw(&mut self, step: Step, quote: Quote) -> Body {
        match self.random.below(20) {
            0 => self.bands(quote),
            // An auction lasts a second at least, in which much of a day is played.
            1..4 => self.reopening(),
            4 => self.replacement().unwrap_or_else(|| self.reopening()),
            _ => self.cancel().unwrap_or_else(|| self.order(step, quote)),
        }
    }

    fn reopening(&self) -> Body {
        let (market_id, phase) = (self.stage.market_id(), api::Phase::Continuous.into());
        Body::SetMarketPhase(api::SetMarketPhase { market_id, phase })
    }

    /// Bands so narrow that orders reach them, or none.
    fn bands(&mut self, quote: Quote) -> Body {
        let mut band = |distances: u64| {
            let width = u128::from(self.distance(quote)) * u128::from(distances * self.random.below(3));
            let unit = u128::from(PriceBands::UNIT);
            (width * unit / u128::from(quote.ask.max(1))).min(unit) as u32
        };
        let (static_band, dynamic_band) = (band(8), band(1));
        let auction_seconds = if static_band + dynamic_band > 0 { self.random.below(2) as u32 } else { 0 };
        let bands = Some(api::PriceBands { static_band, dynamic_band, auction_seconds });
        Body::SetPriceBands(api::SetPriceBands { market_id: self.stage.market_id(), bands })
    }

    /// Another quantity for the newest order.
    fn replacement(&mut self) -> Option<Body> {
        let (account_id, step) = *self.orders.back()?;
        let (order, quantity) = (Some(self.stage.reference(step)), 1 + self.random.below(QUANTITY_MAX));
        Some(Body::ReplaceOrder(api::ReplaceOrder { account_id, order, quantity, limit_price: 0 }))
    }

    /// The end of the oldest order, when there are too many.
    fn cancel(&mut self) -> Option<Body> {
        let is_full = self.orders.len() >= ORDERS_MAX;
        let (account_id, step) = self.orders.pop_front_if(|_| is_full)?;
        Some(Body::CancelOrder(api::CancelOrder { account_id, order: Some(self.stage.reference(step)) }))
    }

    fn order(&mut self, step: Step, quote: Quote) -> Body {
        let account_id = self.stage.random_account_ids()[self.random.below(2) as usize];
        self.orders.push_back((account_id, step));
        let side = if self.random.below(2) == 0 { Side::Buy } else { Side::Sell };
        let quantity = 1 + self.random.below(QUANTITY_MAX);
        let display_quantity = quantity.div_ceil(2 + self.random.below(SLICES_MAX - 1));
        let (near, far) = (self.distance(quote), self.distance(quote));
        let resting = quote.behind(side, near - self.tick);
        let stop_price = quote.behind(side.opposite(), near);
        let through = quote.behind(side.opposite(), near.saturating_add(far));
        let limit = |price| self.stage.order(account_id, side, quantity, price, api::TimeInForce::GoodTillCancel);
        let market = api::NewOrder { pricing: Some(api::new_order::Pricing::WorstPrice(through)), ..limit(through) };
        let order = match self.random.below(10) {
            0 | 1 => api::NewOrder { stop_price, ..market },
            2 => api::NewOrder { stop_price, time_in_force: api::TimeInForce::FillOrKill.into(), ..market },
            3 => api::NewOrder { stop_price, ..limit(through) },
            4 => api::NewOrder { stop_price, display_quantity, ..limit(stop_price) },
            5 => api::NewOrder { trail: near, ..market },
            6 => api::NewOrder { stop_price, stop_worst_price: through, ..limit(resting) },
            7 => api::NewOrder { display_quantity, ..limit(through) },
            _ => api::NewOrder { display_quantity, ..limit(resting) },
        };
        // Each way to prevent a self-trade, and the default.
        Body::NewOrder(api::NewOrder { self_trade_prevention: self.random.below(5) as i32, ..order })
    }

    /// Some ticks, at least one.
    fn distance(&mut self, quote: Quote) -> u64 {
        let spread = quote.ask.abs_diff(quote.bid) / self.tick;
        self.tick.saturating_mul(1 + self.random.below(spread.saturating_add(TICKS_MAX)))
    }
}

fn common_divisor(one: u64, other: u64) -> u64 {
    if other == 0 { one } else { common_divisor(other, one % other) }
}
