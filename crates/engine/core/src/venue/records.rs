//! The records of the venue, as stored in memory and on disk.

use crate::codec::record;
use crate::command::{FeeRates, NewOrder, PhaseChange, PriceBands, Pricing};
use crate::event::{ExecType, Execution};
use crate::types::{
    AccountId, Amount, AssetId, CancelReason, Code, CommandId, FeeRate, MarketId, OrderId, OrderStatus, Phase, Price,
    PrincipalId, Quantity, SelfTradePrevention, Sequence, Side, TimeInForce, Timestamp,
};

record! {
    /// A market.
    #[derive(Copy)]
    pub struct Market {
        /// The market's id.
        pub id: MarketId,
        /// The market's unique symbol.
        pub symbol: Code,
        /// The asset that is traded.
        pub base: AssetId,
        /// The asset in which prices are quoted.
        pub quote: AssetId,
        /// The tick size. Prices are multiples of it.
        pub tick: Price,
        /// The lot size. Quantities are multiples of it.
        pub lot: Quantity,
        /// The fee rate of the resting order.
        pub maker_fee: FeeRate,
        /// The fee rate of the incoming order.
        pub taker_fee: FeeRate,
        /// The account that collects the fees.
        pub fee_account: AccountId,
        /// The maximum quantity of an order.
        pub quantity_max: Quantity,
        /// The maximum notional (price × quantity) of an order.
        pub notional_max: Amount,
        /// The trading phase.
        pub phase: Phase,
        /// The price of the last trade.
        pub last_price: Option<Price>,
        /// The price bands.
        pub bands: PriceBands,
        /// The static band's reference price: the last trade price at the end of the last auction, or the price that an
        /// operator set. Below feature level 3, it is the clearing price while an auction is uncrossing.
        pub auction_price: Option<Price>,
        /// The latest time of the next attempt to end the current auction. It is set only if a price band breach
        /// started the auction, or if the auction's end was postponed.
        pub reopens_at: Option<Timestamp>,
        /// Whether the last auction or close still has orders to trade or cancel.
        pub is_uncrossing: bool,
        /// The number of scheduled phase changes.
        pub scheduled: u16,
    }
}

impl Market {
    /// Returns the fee rates of new orders whose account has no tier.
    #[must_use]
    pub const fn rates(&self) -> FeeRates {
        FeeRates { maker: self.maker_fee, taker: self.taker_fee }
    }
}

record! {
    /// A scheduled change of a market's phase.
    #[derive(Copy)]
    pub struct ScheduledPhase {
        /// The market.
        pub market: MarketId,
        /// The new phase and its start time.
        pub change: PhaseChange,
    }
}

record! {
    /// An open order.
    #[derive(Copy)]
    pub struct Order {
        /// The order id, which is the sequence of the event that accepted the order.
        pub id: OrderId,
        /// The client order id.
        pub client_order_id: CommandId,
        /// The account that owns the order.
        pub account: AccountId,
        /// The order's market.
        pub market: MarketId,
        /// The order's side.
        pub side: Side,
        /// The order type and price. An order in the book always has a limit price.
        pub pricing: Pricing,
        /// The time in force.
        pub time_in_force: TimeInForce,
        /// The expiry time, if any.
        pub expires_at: Option<Timestamp>,
        /// Whether the order was entered as post-only.
        pub post_only: bool,
        /// The action to take if the order would trade with another order of the same account.
        pub self_trade_prevention: SelfTradePrevention,
        /// Total quantity.
        pub quantity: Quantity,
        /// The filled quantity. The rest of `quantity` is open, except for any part that self-trade prevention removed
        /// at feature level 1.
        pub filled: Quantity,
        /// The open quantity.
        pub open: Quantity,
        /// The total notional of the fills, in quote units.
        pub filled_notional: Amount,
        /// The unrounded fees of the fills, in 10⁻⁶ quote units. In a market where price × quantity can be a fraction
        /// of a quote unit (`venue/rounding.rs`), the field packs two values: `fees × 10^s + fraction`, where `s` is
        /// the base asset's scale and `fraction` is the fractional part of the fills' exact notional, in 10^-s quote
        /// units.
        pub fee_accrued: i128,
        /// Fees paid, in quote units; negative is a rebate.
        pub fee_paid: Amount,
        /// The current reservation, in quote units for a buy and base units for a sell.
        pub reserved: Amount,
        /// The time priority: the sequence at which the order joined the queue at its price. Zero while the order waits
        /// for its stop price.
        pub priority: Sequence,
        /// The principal that entered the order.
        pub entered_by: PrincipalId,
        /// The display quantity of an iceberg order. Zero displays the whole order.
        pub display: Quantity,
        /// The part of the open quantity that the book does not display.
        pub hidden: Quantity,
        /// The price of the order's [`Stop::leg`], or zero if there is no stop leg. A buy reserves enough to trade at
        /// this price too.
        pub leg_price: Price,
        /// The index of the order's fee rates in its market's table. See `venue/fee_classes.rs`.
        pub fee_class: u8,
    }
}

record! {
    /// An order's stop condition. It is stored under the same slot number as the order.
    #[derive(Copy)]
    pub struct Stop {
        /// The order.
        pub order: OrderId,
        /// The stop price. A trailing stop has its activation price here until it is activated, and then zero.
        pub price: Price,
        /// The sequence of the trade that reached the stop price, or zero if no trade has reached it.
        pub reached: Sequence,
        /// The trailing distance from the best trade price since the order's entry: the highest for a sell, the lowest
        /// for a buy. Zero for a fixed stop. Below feature level 3, it becomes zero when the stop is reached.
        pub trail: Price,
        /// For a trailing stop: a best trade price (peak) that this order and all older trailing orders on its side
        /// have seen. The order's actual peak is the highest value of this field among the order and all newer trailing
        /// orders on its side. The price is encoded so that a higher value is better for the side (see `height` in
        /// `venue/trailing.rs`). From feature level 3, the field holds the order's actual peak once its stop is
        /// reached.
        pub peak: u64,
        /// For an order that rests in the book while it waits, the price at which it re-enters when triggered.
        pub leg: Option<Pricing>,
        /// Like `trail`, but in millionths of the best trade price. At most one of the two is set.
        pub trail_rate: u32,
        /// The sequence at which a trailing stop was activated or restarted. It is zero if the stop has trailed since
        /// its entry, and the order's id if the stop was entered while the market had no live price.
        pub activated: Sequence,
        /// Whether the stop was reached, but is held back until continuous trading resumes.
        pub is_held: bool,
    }
}

impl Order {
    /// Returns whether the order is waiting for its stop price outside the book.
    #[must_use]
    pub const fn waits(&self) -> bool {
        self.priority.0 == 0
    }

    /// Returns whether this is a one-cancels-the-other order whose stop leg has not been triggered.
    #[must_use]
    pub const fn has_stop_leg(&self) -> bool {
        self.leg_price.0 != 0
    }

    /// Creates the order for a command, as of the event that accepts it.
    #[must_use]
    pub fn entered(accepted: Sequence, client_order_id: CommandId, new: &NewOrder) -> Self {
        Self {
            id: OrderId(accepted.0),
            client_order_id,
            account: new.account,
            market: new.market,
            side: new.side,
            pricing: new.pricing,
            time_in_force: new.time_in_force,
            expires_at: new.expires_at.filter(|_| new.time_in_force.has_end()),
            post_only: new.post_only,
            self_trade_prevention: new.self_trade_prevention,
            quantity: new.quantity,
            filled: Quantity(0),
            open: new.quantity,
            filled_notional: Amount(0),
            fee_accrued: 0,
            fee_paid: Amount(0),
            reserved: Amount(0),
            priority: accepted,
            entered_by: PrincipalId(0),
            display: Quantity(0),
            hidden: Quantity(0),
            leg_price: Price(0),
            fee_class: 0,
        }
    }

    /// Returns the part of the open quantity that the book displays.
    #[must_use]
    pub const fn shown(&self) -> Quantity {
        Quantity(self.open.0 - self.hidden.0)
    }

    /// Applies an execution, for code that reconstructs an order from its events. It does not update the reservation,
    /// the priority, the hidden quantity or a triggered stop leg's price, which executions do not report.
    pub fn follow(&mut self, execution: &Execution) {
        self.open = execution.open;
        match execution.exec {
            ExecType::Trade { quantity, notional, fee, .. } => {
                self.filled.0 += quantity.0;
                self.filled_notional.0 += notional.0;
                self.fee_paid.0 += fee.0;
            }
            // The event's total does not count cancelled trades, but the record does.
            ExecType::Replaced { price, .. } => {
                self.quantity = Quantity(self.filled.0 + self.open.0);
                self.pricing = self.pricing.at(price);
            }
            ExecType::Triggered => {}
            ExecType::Restated(less) => self.quantity.0 -= less.0,
            ExecType::Cancelled { .. } => {}
        }
    }

    /// Returns the order's status. `ended` is the cancel reason if the order ended before it was fully filled.
    #[must_use]
    pub fn status(&self, ended: Option<CancelReason>) -> OrderStatus {
        match (ended, self.open, self.filled) {
            (Some(reason), ..) => reason.status(),
            (None, Quantity(0), _) => OrderStatus::Filled,
            (None, _, Quantity(0)) => OrderStatus::New,
            _ => OrderStatus::PartiallyFilled,
        }
    }
}
