//! Events of market administration, trade capture and trade cancellation.

use crate::codec::{numbered, record, tagged};
use crate::command::{AuctionRules, TradeFees};
use crate::types::{
    AccountId, Amount, FeeRate, LeaseId, MarketId, OrderId, Phase, Price, Quantity, Sequence, SessionId, Side,
    Timestamp,
};

record! {
    /// A market's auction rules were set.
    pub struct AuctionRulesSet {
        /// The market.
        pub market: MarketId,
        /// The new rules.
        pub rules: AuctionRules,
    }
}

record! {
    /// The end of an auction was postponed, either by a random delay or because its price is outside the price bands.
    pub struct AuctionExtended {
        /// The market.
        pub market: MarketId,
        /// The latest time of the next attempt to end the auction. With a random delay, the attempt may come earlier.
        pub until: Timestamp,
        /// The clearing price that is outside the bands and caused the extension, or `None` for a random delay.
        pub price: Option<Price>,
        /// The phase that follows the auction.
        pub next_phase: Phase,
    }
}

record! {
    /// The stop price of a waiting order was changed.
    pub struct StopAmended {
        /// The order.
        pub order: OrderId,
        /// The order's account.
        pub account: AccountId,
        /// The order's market.
        pub market: MarketId,
        /// The new stop price.
        pub price: Price,
    }
}

record! {
    /// A cancel-on-disconnect timer was set, was disabled, or fired.
    pub struct SessionTimerSet {
        /// The account.
        pub account: AccountId,
        /// The session. Zero covers all of the account's orders.
        pub session: SessionId,
        /// The time at which the orders are cancelled, or `None` if the timer no longer runs.
        pub at: Option<Timestamp>,
    }
    optional {
        /// The lease, if the timer is a lease's.
        1 => pub lease: Option<LeaseId>,
    }
}

record! {
    /// What the two sides of a trade exchange.
    #[derive(Copy)]
    pub struct TradeTerms {
        /// The market.
        pub market: MarketId,
        /// The buying account.
        pub buyer: AccountId,
        /// The selling account.
        pub seller: AccountId,
        /// The price.
        pub price: Price,
        /// The quantity of the base asset.
        pub quantity: Quantity,
        /// The amount that the buyer pays before fees, in quote units.
        pub notional: Amount,
        /// The fees. A negative fee is a rebate.
        pub fees: TradeFees,
    }
    optional {
        /// How the fees were determined, which a correction repeats. `None` below feature level 4.
        1 => pub fee_basis: Option<FeeBasis>,
    }
}

tagged! {
    /// How the fees of a trade are determined.
    #[derive(Copy)]
    pub enum FeeBasis {
        /// Each side pays a rate of the notional.
        1 => Rates(TradeRates),
        /// An operator set the fees.
        2 => Fixed(TradeFees),
    }
}

record! {
    /// The fee rates of the two sides of a trade.
    #[derive(Copy)]
    pub struct TradeRates {
        /// The buyer's rate.
        pub buyer: FeeRate,
        /// The seller's rate.
        pub seller: FeeRate,
    }
    optional {
        /// The further terms of the sides that have fees per unit.
        1 => pub unit_fees: TradeUnitFees,
    }
}

record! {
    /// The fees per unit of the two sides of a trade.
    #[derive(Copy, Default)]
    pub struct TradeUnitFees {
        /// The buyer's terms, if it has fees per unit.
        pub buyer: Option<OrderFees>,
        /// The seller's terms.
        pub seller: Option<OrderFees>,
    }
}

record! {
    /// One order's fees per unit in a trade, and the totals of its earlier fills, to which its bounds apply too.
    #[derive(Copy, Default)]
    pub struct OrderFees {
        /// The fee in 10⁻⁶ quote units per whole base unit.
        pub per_unit: i64,
        /// The order's lowest total fee, or zero.
        pub minimum: Amount,
        /// The order's highest total fee, or zero.
        pub maximum: Amount,
        /// The unrounded and unbounded fees of the earlier fills, in 10⁻⁶ quote units.
        pub accrued: i128,
        /// The fees that the earlier fills paid.
        pub paid: Amount,
        /// The notional of the earlier fills.
        pub notional: Amount,
        /// The part of this trade's notional that rounding withheld from a seller.
        pub withheld: i32,
    }
}

numbered! {
    /// The state of a trade report.
    pub enum ReportState {
        /// One side has reported the trade. The amount that this side must pay or deliver is reserved.
        Unconfirmed = 1,
        /// Both sides agree. The amounts that they must pay and deliver are reserved until settlement.
        Confirmed = 2,
        /// The trade settled.
        Settled = 3,
        /// One side or an operator ended the report.
        Withdrawn = 4,
        /// The other side did not confirm the report in time.
        Expired = 5,
        /// The trade can no longer settle, for example because its goods were written off.
        Failed = 6,
    }
}

record! {
    /// A trade report. As an event, it shows the report's new state.
    #[derive(Copy)]
    pub struct TradeReport {
        /// The report's id: the sequence of its first event.
        pub id: Sequence,
        /// The state.
        pub state: ReportState,
        /// The terms.
        pub terms: TradeTerms,
        /// The side that reported the trade, or `None` if it was reported for both.
        pub reporter: Option<Side>,
        /// The time of the report.
        pub reported_at: Timestamp,
        /// The agreed time of settlement, if any.
        pub settles_at: Option<Timestamp>,
    }
}

record! {
    /// A settled trade of any kind: from the book, reported, or a correction of either.
    #[derive(Copy)]
    pub struct SettledTrade {
        /// The trade id: the sequence of the event that settled it.
        pub id: Sequence,
        /// The terms.
        pub terms: TradeTerms,
        /// The id of the first trade in its chain of corrections, which determines its position among the market's
        /// trades. Equal to `id` unless the trade is a correction.
        pub original: Sequence,
        /// The time at which the first trade in that chain settled.
        pub time: Timestamp,
        /// The trade that this one corrects, or zero.
        pub corrects: Sequence,
        /// The report, or zero if the trade comes from the book.
        pub report: Sequence,
        /// The buy order, or zero for a reported trade.
        pub buy_order: OrderId,
        /// The sell order, or zero for a reported trade.
        pub sell_order: OrderId,
        /// The side of the incoming order, or `None` for a reported trade.
        pub taker_side: Option<Side>,
    }
    optional {
        /// Whether this is a reported trade or a correction from feature level 4, which the index lists by account and market.
        8 => pub is_indexed: bool,
    }
}

record! {
    /// A trade was cancelled. The event's postings reverse it. If it was corrected, `TradeSettled` follows.
    pub struct TradeCancelled {
        /// The cancelled trade, with the fees that are refunded.
        pub trade: SettledTrade,
        /// The market's last trade price after the whole command.
        pub last_price: Option<Price>,
    }
}
