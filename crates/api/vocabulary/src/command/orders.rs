//! Commands that enter, replace and cancel orders.

use crate::codec::{record, tagged};
use crate::types::{
    AccountId, Amount, CommandId, LeaseId, MarketId, OrderId, Price, Quantity, SelfTradePrevention, SessionId, Side,
    TimeInForce, Timestamp,
};

tagged! {
    /// The order type and its price limit (FIX tag 40).
    #[derive(Copy)]
    pub enum Pricing {
        /// Trades at this price or better. The remainder rests at this price.
        1 => Limit(Price),
        /// Trades at this price or better. The remainder is cancelled.
        2 => MarketToPrice(Price),
        /// Buys for at most this amount of the quote asset, including fees. The remainder is cancelled.
        3 => MarketForBudget(Amount),
    }
}

record! {
    /// Enters an order. The command's id is the client order id.
    pub struct NewOrder {
        /// The trading account.
        pub account: AccountId,
        /// The market.
        pub market: MarketId,
        /// The order side.
        pub side: Side,
        /// The quantity of the base asset. For [`Pricing::MarketForBudget`] it is an upper bound.
        pub quantity: Quantity,
        /// The order type and price.
        pub pricing: Pricing,
        /// The time in force. A market order without a stop is [`TimeInForce::ImmediateOrCancel`] or
        /// [`TimeInForce::FillOrKill`], or valid for one auction if it has a worst price.
        pub time_in_force: TimeInForce,
        /// The expiry time of a [`TimeInForce::GoodTillDate`] order. In a command, it is `None` for all other orders.
        /// In the event that accepts a day order, the ledger sets it to the market's closing time.
        pub expires_at: Option<Timestamp>,
        /// Whether the order is rejected if it would trade on entry.
        pub post_only: bool,
        /// The action to take if the order would trade with another order of the same account or self-trade group.
        pub self_trade_prevention: SelfTradePrevention,
    }
}

impl NewOrder {
    /// Creates a good-till-cancel limit order. The other fields have the defaults that apply when a client omits them.
    #[must_use]
    #[inline]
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
    /// Enters an order with additional terms.
    pub struct EnterOrder {
        /// The basic order.
        pub order: NewOrder,
        /// The additional terms, sorted by tag, with each kind at most once.
        pub terms: Vec<OrderTerm>,
    }
}

tagged! {
    /// An optional term that few orders have.
    #[derive(Copy)]
    pub enum OrderTerm {
        /// A stop price (FIX tag 99). The order waits for a trade at or above it (buy), or at or below it (sell).
        1 => Stop(Price),
        /// The display quantity of an iceberg order (FIX tag 1138). Each new slice goes to the back of the queue at its
        /// price.
        2 => Display(Quantity),
        /// A trailing distance, used instead of a stop price (FIX tag 1094, value 8). A sell is triggered by a trade
        /// this far below the highest price since the order was entered, and a buy by a trade this far above the lowest
        /// price.
        3 => Trail(Price),
        /// The stop leg of a one-cancels-the-other order. The order rests in the book until a trade reaches its stop
        /// price. The order then leaves the book, and its open quantity is entered again with this pricing.
        4 => StopLeg(Pricing),
        /// Like `Trail`, but the distance is in millionths of the highest price (sell) or the lowest price (buy) since
        /// the order was entered.
        5 => TrailRate(u32),
        /// The price that a trade must reach before a trailing stop starts to trail: from below for a sell, and from
        /// above for a buy.
        6 => Activation(Price),
        /// The session whose cancel-on-disconnect timer covers the order. Never zero.
        7 => Session(SessionId),
        /// The protection of a market order, in millionths of the price at which it starts to execute. The ledger derives
        /// the order's worst price from it, and ignores the price in the command.
        8 => Protection(u32),
        /// Marks a sale of borrowed units (FIX side 5). Always `true`. It does not affect execution, so only the journal
        /// has it.
        9 => ShortSale(bool),
        /// The last time at which the ledger may accept the order. Only the journal has it.
        10 => Deadline(Timestamp),
        /// Exempts the order from session timers and leases. Always `true`.
        11 => KeptOnDisconnect(bool),
        /// The lease that the order belongs to. A node appends this term, so it has the highest tag.
        100 => Lease(LeaseId),
    }
}

/// The terms of an order, as named fields.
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
    /// See [`OrderTerm::TrailRate`].
    pub trail_rate: Option<u32>,
    /// See [`OrderTerm::Activation`].
    pub activation: Option<Price>,
    /// See [`OrderTerm::Session`].
    pub session: Option<SessionId>,
    /// See [`OrderTerm::Protection`].
    pub protection: Option<u32>,
    /// See [`OrderTerm::ShortSale`].
    pub is_short_sale: bool,
    /// See [`OrderTerm::Deadline`].
    pub deadline: Option<Timestamp>,
    /// See [`OrderTerm::KeptOnDisconnect`].
    pub is_kept_on_disconnect: bool,
    /// See [`OrderTerm::Lease`].
    pub lease: Option<LeaseId>,
}

impl OrderTerms {
    /// Collects the terms from a list.
    #[must_use]
    #[inline]
    pub fn of(list: &[OrderTerm]) -> Self {
        let mut terms = Self::default();
        for term in list {
            match *term {
                OrderTerm::Stop(price) => terms.stop = Some(price),
                OrderTerm::Display(quantity) => terms.display = Some(quantity),
                OrderTerm::Trail(distance) => terms.trail = Some(distance),
                OrderTerm::StopLeg(pricing) => terms.stop_leg = Some(pricing),
                OrderTerm::TrailRate(rate) => terms.trail_rate = Some(rate),
                OrderTerm::Activation(price) => terms.activation = Some(price),
                OrderTerm::Session(session) => terms.session = Some(session),
                OrderTerm::Protection(rate) => terms.protection = Some(rate),
                OrderTerm::ShortSale(is_short_sale) => terms.is_short_sale = is_short_sale,
                OrderTerm::Deadline(deadline) => terms.deadline = Some(deadline),
                OrderTerm::KeptOnDisconnect(is_kept) => terms.is_kept_on_disconnect = is_kept,
                OrderTerm::Lease(lease) => terms.lease = Some(lease),
            }
        }
        terms
    }

    /// Returns whether the order has a stop that a trade can trigger.
    #[must_use]
    #[inline]
    pub const fn has_stop(&self) -> bool {
        self.stop.is_some() || self.trail.is_some() || self.trail_rate.is_some()
    }

    /// Returns whether the order stays out of the book until it is triggered.
    #[must_use]
    #[inline]
    pub const fn waits(&self) -> bool {
        self.has_stop() && self.stop_leg.is_none()
    }
}

tagged! {
    /// A reference to an open order.
    #[derive(Copy)]
    pub enum OrderRef {
        /// The order id that the ledger assigned (FIX tag 37).
        1 => OrderId(OrderId),
        /// The client order id that the order was entered with (FIX tag 41).
        2 => ClientOrderId(CommandId),
    }
}

record! {
    /// Changes the price or quantity of an open order. The order keeps its ids. It keeps its priority only if the price
    /// is unchanged and the quantity does not increase.
    pub struct ReplaceOrder {
        /// The account that owns the order.
        pub account: AccountId,
        /// The order to replace.
        pub order: OrderRef,
        /// The new total quantity, including the quantity already filled. Fills that happen before this command is
        /// applied count towards the total. The order ends if its filled quantity is at least the new total.
        pub quantity: Quantity,
        /// The new limit price, or `None` to keep the current price.
        pub price: Option<Price>,
    }
}

record! {
    /// Like [`ReplaceOrder`], but can also change the stop price. A term that is `None` keeps its value.
    pub struct AmendOrder {
        /// The account that owns the order.
        pub account: AccountId,
        /// The order to amend.
        pub order: OrderRef,
        /// The new total quantity.
        pub quantity: Option<Quantity>,
        /// The new limit price.
        pub price: Option<Price>,
        /// The new stop price.
        pub stop: Option<Price>,
    }
    form {
        /// Whether the command arrived as `ReplaceOrder`.
        pub older_form: bool,
    }
}

record! {
    /// Cancels an open order.
    pub struct CancelOrder {
        /// The account that owns the order.
        pub account: AccountId,
        /// The order to cancel.
        pub order: OrderRef,
    }
}

record! {
    /// Cancels all open orders of an account, optionally filtered by market and side.
    pub struct MassCancel {
        /// The account whose orders are cancelled.
        pub account: AccountId,
        /// If set, cancels only orders in this market.
        pub market: Option<MarketId>,
        /// If set, cancels only orders on this side.
        pub side: Option<Side>,
    }
}

record! {
    /// Cancels all open orders of an account after a timeout, unless another such command, with a new id, resets the
    /// timer first. This is a dead man's switch for traders whose connection can fail.
    pub struct CancelAllAfter {
        /// The account whose orders are cancelled.
        pub account: AccountId,
        /// The timeout in seconds, at most [`CancelAllAfter::SECONDS_MAX`]. Zero disables the timer.
        pub seconds: u32,
    }
}

impl CancelAllAfter {
    /// The maximum timeout: one day. For longer periods, use orders with an expiry time.
    pub const SECONDS_MAX: u32 = 24 * 60 * 60;
}

record! {
    /// Cancels the orders of one session after a timeout, unless another such command resets the timer first. The timer
    /// is independent of [`CancelAllAfter`].
    pub struct CancelSessionAfter {
        /// The account whose orders are cancelled.
        pub account: AccountId,
        /// The session. Zero covers all of the account's orders.
        pub session: SessionId,
        /// The timeout in seconds, at most [`CancelAllAfter::SECONDS_MAX`]. Zero disables the timer.
        pub seconds: u32,
    }
    optional {
        /// The lease to grant, renew or, with zero seconds, release. The command then sets no session timer.
        1 => pub lease: Option<LeaseId>,
        /// Whether the command is rejected if `lease` has ended, instead of granting it again.
        2 => pub renew_only: bool,
        /// Whether the leader renews `lease` in its memory from now on. Only a node sets it.
        3 => pub held: bool,
    }
}

impl Pricing {
    /// Returns the worst acceptable price, or `None` for a market order that is limited by a budget instead.
    #[must_use]
    #[inline]
    pub const fn limit(self) -> Option<Price> {
        match self {
            Self::Limit(price) | Self::MarketToPrice(price) => Some(price),
            Self::MarketForBudget(_) => None,
        }
    }

    /// Returns the same order type with a different price. A budget order becomes a limit order.
    #[must_use]
    #[inline]
    pub const fn at(self, price: Price) -> Self {
        match self {
            Self::MarketToPrice(_) => Self::MarketToPrice(price),
            Self::Limit(_) | Self::MarketForBudget(_) => Self::Limit(price),
        }
    }
}
