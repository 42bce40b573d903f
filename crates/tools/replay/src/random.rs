//! Generates random additions to a recorded day: all kinds of stop orders, iceberg orders and price bands.
//!
//! The commands are determined by the seed and the recording, so a second run repeats them. Their prices are close to
//! the recorded book, so they trade with the recorded orders.

use std::collections::VecDeque;

use super::lobster::{Day, Row};
use super::plan::Step;
use super::stage::Stage;
use api::command::Body;
use counterfoil_client::api;
use counterfoil_core::command::PriceBands;
use counterfoil_core::types::Side;
use counterfoil_rng::Rng;

/// On average, one in this many events is followed by a random command.
const EVENTS_EACH: u64 = 10;
/// The maximum number of tracked orders. At the limit, the oldest is cancelled.
const ORDERS_MAX: usize = 64;
/// The maximum quantity of an order.
const QUANTITY_MAX: u64 = 200;
/// The maximum number of slices of an iceberg order.
const SLICES_MAX: u64 = 8;
/// A random price is at most the spread plus this many ticks away from the best price.
const TICKS_MAX: u64 = 4;

/// The generator of random commands.
#[derive(Debug)]
pub struct RandomOrders<'a> {
    day: &'a Day,
    stage: &'a Stage,
    random: Rng,
    /// The greatest common divisor of the recorded best prices.
    tick: u64,
    /// The account and step of each order that has not been cancelled, oldest first. Many have already been filled or
    /// have otherwise ended.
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

    /// Returns the price `distance` away from the best price of `side`: below the bid, or above the ask.
    fn behind(self, side: Side, distance: u64) -> u64 {
        match side {
            Side::Buy => self.bid.saturating_sub(distance).max(1),
            Side::Sell => self.ask.saturating_add(distance),
        }
    }
}

impl<'a> RandomOrders<'a> {
    /// Creates the generator, or returns `None` if `stage` has no seed.
    #[must_use]
    pub fn of(day: &'a Day, stage: &'a Stage) -> Option<Self> {
        let random = Rng::xorshift(stage.seed?.into());
        let quotes = day.rows.iter().filter_map(Quote::of);
        let tick = quotes.flat_map(|quote| [quote.bid, quote.ask]).fold(0, common_divisor).max(1);
        Some(Self { day, stage, random, tick, orders: VecDeque::new() })
    }

    /// Returns the random command to send after the commands of `event`, if any.
    pub fn after(&mut self, event: u32) -> Option<api::Command> {
        // No planned step has this number, so the random command's id cannot collide with a planned command's id.
        let step = Step { event, number: u32::MAX };
        let body = if event as usize + 1 == self.day.rows.len() {
            // After the last event, resume continuous trading, so that no auction ends on its timer while the result is
            // being checked.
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
            // End any auction early. An auction lasts at least 1 s of real time, in which the replay would cover much
            // of the trading day.
            1..4 => self.reopening(),
            4 => self.replacement().unwrap_or_else(|| self.reopening()),
            _ => self.cancel().unwrap_or_else(|| self.order(step, quote)),
        }
    }

    fn reopening(&self) -> Body {
        let (market_id, phase) = (self.stage.market_id(), api::Phase::Continuous.into());
        Body::SetMarketPhase(api::SetMarketPhase { market_id, phase })
    }

    /// Sets price bands that are narrow enough for orders to reach, or removes the bands.
    fn bands(&mut self, quote: Quote) -> Body {
        let mut band = |distances: u64| {
            let width = u128::from(self.distance(quote)) * u128::from(distances * self.random.below(3));
            let unit = u128::from(PriceBands::UNIT);
            (width * unit / u128::from(quote.ask.max(1))).min(unit) as u32
        };
        let (static_band, dynamic_band) = (band(8), band(1));
        let auction_seconds = if static_band + dynamic_band > 0 { self.random.below(2) as u32 } else { 0 };
        let bands = Some(api::PriceBands { static_band, dynamic_band, auction_seconds });
        let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
        Body::SetPriceBands(api::SetPriceBands { market_id: self.stage.market_id(), bands, clear })
    }

    /// Changes the quantity of the newest order.
    fn replacement(&mut self) -> Option<Body> {
        let (account_id, step) = *self.orders.back()?;
        let (order, quantity) = (Some(self.stage.reference(step)), 1 + self.random.below(QUANTITY_MAX));
        Some(Body::ReplaceOrder(api::ReplaceOrder { account_id, order, quantity, limit_price: 0 }))
    }

    /// Cancels the oldest order if the limit is reached.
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
        // Use every self-trade prevention mode, including the default.
        Body::NewOrder(api::NewOrder { self_trade_prevention: self.random.below(5) as i32, ..order })
    }

    /// Returns a random price distance of at least one tick.
    fn distance(&mut self, quote: Quote) -> u64 {
        let spread = quote.ask.abs_diff(quote.bid) / self.tick;
        self.tick.saturating_mul(1 + self.random.below(spread.saturating_add(TICKS_MAX)))
    }
}

fn common_divisor(one: u64, other: u64) -> u64 {
    if other == 0 { one } else { common_divisor(other, one % other) }
}
