//! An order as the fold knows it.

use counterfoil_core::command::{FeeSchedule, OrderTerms, Pricing};
use counterfoil_core::types::{AccountId, CommandId, MarketId, Price, Sequence, Side, TimeInForce, Timestamp};

use crate::fees::{Payer, Totals};

/// An order and its execution state.
#[derive(Debug, Clone)]
pub struct Order {
    /// Its client order id.
    pub id: CommandId,
    /// The owning account.
    pub account: AccountId,
    /// The market.
    pub market: MarketId,
    /// The side.
    pub side: Side,
    /// Its limit, worst price or budget.
    pub pricing: Pricing,
    /// The total quantity ordered.
    pub quantity: u64,
    /// The quantity traded.
    pub filled: u64,
    /// The quantity removed by self-trade prevention.
    pub reduced: u64,
    /// The quantity cancelled, expired, or dropped by a replace to less than the filled quantity.
    pub cancelled: u64,
    /// The open quantity.
    pub open: u64,
    /// The amount reserved.
    pub held: i64,
    /// Price × quantity of its fills, in the smallest units of both assets.
    pub exact: i128,
    /// The notional of its fills.
    pub spent: i128,
    /// The unrounded fees: the sum of rate × notional over the order's fills. For a sell, this also includes the amount
    /// by which rounding made its proceeds less than the notional.
    pub fee_exact: i128,
    /// The fees paid.
    pub fee_paid: i64,
    /// What revisions have added to those two totals.
    pub revised: Totals,
    /// What cancelled and corrected trades have added to the total that the order's events report.
    pub revised_fills: i128,
    /// The display quantity of an iceberg order. `shown` is the remainder of the current slice.
    pub display: Option<u64>,
    pub shown: Option<u64>,
    /// The event that set its time priority; zero while it waits for its stop price.
    pub priority: Sequence,
    /// The order's additional terms. The stop and stop leg are cleared when the order is triggered. For a trailing
    /// stop, the terms include the current stop price.
    pub terms: OrderTerms,
    /// The expiry time.
    pub expires_at: Option<Timestamp>,
    /// Whether it was accepted as post-only.
    pub post_only: bool,
    /// The time in force.
    pub time_in_force: TimeInForce,
    /// The fees from its entry, or from the last replace that changed its price or increased its quantity.
    pub fees: FeeSchedule,
    /// Whether a trade has reached its stop price. Cleared when the order is triggered.
    pub is_reached: bool,
    /// The trailing distance and rate of a stop that is reached but not triggered.
    pub reached_trail: (Option<Price>, Option<u32>),
    /// The best price that a trailing stop has seen. Cleared when the order is triggered.
    pub best: Option<Price>,
    /// The first trade that counts for a trailing stop.
    pub trails_since: Option<Sequence>,
    /// The activation price with which the order was entered.
    pub activation: Option<Price>,
}

impl Order {
    pub(super) fn payer(&self) -> Payer {
        Payer {
            side: self.side,
            schedule: self.fees,
            exact: self.fee_exact,
            notional: self.spent,
            paid: self.fee_paid.into(),
            revised: self.revised,
        }
    }

    /// Returns the limit or worst price. Panics for a budget order, which never rests.
    pub fn limit(&self) -> Price {
        match self.pricing {
            Pricing::Limit(price) | Pricing::MarketToPrice(price) => price,
            Pricing::MarketForBudget(_) => panic!("{self:?} has a budget and must not rest in the book"),
        }
    }
}
