//! What traders ask: orders, their changes and their ends.

use crate::codec::{record, tagged};
use crate::types::{
    AccountId, Amount, CommandId, MarketId, OrderId, Price, Quantity, SelfTradePrevention, Side, TimeInForce, Timestamp,
};

tagged! {
    /// What bounds the price of an order (FIX tag 40).
    #[derive(Copy)]
    pub enum Pricing {
        /// Trades at this price or better, and rests at it.
        1 => Limit(Price),
        /// Trades at this price or better; the rest is cancelled.
        2 => MarketToPrice(Price),
        /// Buys for at most this much of the quote asset, fees included; the rest is cancelled.
        3 => MarketForBudget(Amount),
    }
}

record! {
    /// Enters an order. The command's id is the client order id.
    pub struct NewOrder {
        /// Who trades.
        pub account: AccountId,
        /// Where.
        pub market: MarketId,
        /// Which way.
        pub side: Side,
        /// How much of the base asset; for [`Pricing::MarketForBudget`] the most.
        pub quantity: Quantity,
        /// At what price.
        pub pricing: Pricing,
        /// For how long. Market orders are [`TimeInForce::ImmediateOrCancel`] or [`TimeInForce::FillOrKill`].
        pub time_in_force: TimeInForce,
        /// When a [`TimeInForce::GoodTillDate`] order ends; `None` for every other.
        pub expires_at: Option<Timestamp>,
        /// Refused when it would trade on entry.
        pub post_only: bool,
        /// What to do before it trades with its own account.
        pub self_trade_prevention: SelfTradePrevention,
    }
}

impl NewOrder {
    /// A limit order that stays until it is cancelled. The other terms are those of a client that names none.
    #[must_use]
    pub const fn limit(account: AccountId, market: MarketId, side: Side, quantity: Quantity, price: Price) -> Self {
        Self {
            account,
            market,
            side,
            quantity,
            pricing: Pricing::Limit(price),
            time_in_force: TimeInForce::GoodTillCancel,
            expires_at: None,
            post_only: false,
            self_trade_prevention: SelfTradePrevention::CancelNewest,
        }
    }
}

record! {
    /// Enters an order with further terms.
    pub struct EnterOrder {
        /// What it is like without them.
        pub order: NewOrder,
        /// The terms: each kind once, in the order of their tags.
        pub terms: Vec<OrderTerm>,
    }
}

tagged! {
    /// What few orders have.
    #[derive(Copy)]
    pub enum OrderTerm {
        /// Waits for a trade at this price or beyond it (FIX tag 99): above the market for a buy, below it for a sell.
        1 => Stop(Price),
        /// Shows so much of it at a time, and the next slice behind the others of its price (FIX tag 1138): an iceberg order.
        2 => Display(Quantity),
        /// In place of a stop price: waits for a trade this far behind the best price since it came (FIX tag 1094, value 8).
        3 => Trail(Price),
        /// One cancels the other: the order stands in the book while it waits. When its stop is reached it leaves the book,
        /// and what is open enters at this price.
        4 => StopLeg(Pricing),
    }
}

/// The terms of one order, by name.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct OrderTerms {
    /// See [`OrderTerm::Stop`].
    pub stop: Option<Price>,
    /// See [`OrderTerm::Display`].
    pub display: Option<Quantity>,
    /// See [`OrderTerm::Trail`].
    pub trail: Option<Price>,
    /// See [`OrderTerm::StopLeg`].
    pub stop_leg: Option<Pricing>,
}

impl OrderTerms {
    /// Those of a list.
    #[must_use]
    pub fn of(list: &[OrderTerm]) -> Self {
        let mut terms = Self::default();
        for term in list {
            match *term {
                OrderTerm::Stop(price) => terms.stop = Some(price),
                OrderTerm::Display(quantity) => terms.display = Some(quantity),
                OrderTerm::Trail(distance) => terms.trail = Some(distance),
                OrderTerm::StopLeg(pricing) => terms.stop_leg = Some(pricing),
            }
        }
        terms
    }

    /// Whether a trade can trigger the order.
    #[must_use]
    pub const fn has_stop(&self) -> bool {
        self.stop.is_some() || self.trail.is_some()
    }

    /// Whether it stands in no book until then.
    #[must_use]
    pub const fn waits(&self) -> bool {
        self.has_stop() && self.stop_leg.is_none()
    }
}

tagged! {
    /// How a command names an open order.
    #[derive(Copy)]
    pub enum OrderRef {
        /// By the ledger's id (FIX tag 37).
        1 => OrderId(OrderId),
        /// By the client order id it was entered with (FIX tag 41).
        2 => ClientOrderId(CommandId),
    }
}

record! {
    /// Changes price or quantity of an open order. The order keeps its ids; it keeps its priority
    /// only when the price stays and the quantity does not grow.
    pub struct ReplaceOrder {
        /// Whose order.
        pub account: AccountId,
        /// Which order.
        pub order: OrderRef,
        /// The new total quantity, what is filled already included; what was filled meanwhile is
        /// netted, and an order that it fills whole or more ends.
        pub quantity: Quantity,
        /// The new limit price; unchanged when `None`.
        pub price: Option<Price>,
    }
}

record! {
    /// Cancels an open order.
    pub struct CancelOrder {
        /// Whose order.
        pub account: AccountId,
        /// Which order.
        pub order: OrderRef,
    }
}

record! {
    /// Cancels every open order of an account, of one market and side where they are named.
    pub struct MassCancel {
        /// Whose orders.
        pub account: AccountId,
        /// Of this market alone.
        pub market: Option<MarketId>,
        /// Of this side alone.
        pub side: Option<Side>,
    }
}

record! {
    /// Cancels every open order of an account after a time, unless it comes again before: the dead man's switch of who trades
    /// by a connection that can fail.
    pub struct CancelAllAfter {
        /// Whose orders.
        pub account: AccountId,
        /// Seconds from now, at most [`CancelAllAfter::SECONDS_MAX`]; zero switches it off.
        pub seconds: u32,
    }
}

impl CancelAllAfter {
    /// A day: who needs more wants orders that end by themselves.
    pub const SECONDS_MAX: u32 = 24 * 60 * 60;
}
