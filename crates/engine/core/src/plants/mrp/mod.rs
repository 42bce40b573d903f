//! Material requirements planning (MRP): the quantities and dates of the orders needed to meet demand.
//!
//! A [`Network`] holds items and their bills of materials (BOMs). A [`Situation`] holds demand and supply.
//! [`calculate`] derives a [`Plan`] from both without side effects, so a what-if is just another call. This module does
//! not depend on the ledger's records; the caller builds the input from them.
//!
//! - `calendar`: working days.
//! - `item`: items, and the arithmetic for lines, lots and orders.
//! - `network`: the validated and indexed items. `levels`: the netting order and cycle detection.
//! - `netting`: the downward pass, from demand to planned orders. `order`: one order's inputs and outputs.
//! - `expiry`: the stock that expires unused.
//! - `readiness`: the upward pass, from supply to the days on which demand can be met.
//! - `plan`: the result. `buckets`: the time-phased record.
//! - `trace`: exact multi-level pegging. `pegging`: bounded pegging of a whole plan.
//! - `schedule`: finite-capacity scheduling. `timeline`: the working time of work centres.
//! - `explosion`, `cost`: queries on BOMs only (indented BOM, where-used, standard cost).
//!
//! The code uses no recursion, so network depth is not limited, and all lists are flat. Planning 100,000 demand lines
//! over 5,000 items takes about a second.

mod advice;
mod buckets;
mod calendar;
mod cost;
mod expiry;
mod explosion;
mod item;
mod levels;
mod netting;
mod network;
mod order;
mod pegging;
mod plan;
mod readiness;
mod schedule;
mod situation;
mod timeline;
mod trace;

pub use advice::{Advice, EARLY_DAYS};
pub use buckets::{Bucket, Buckets};
pub use calendar::{Calendar, CalendarError, Day, Week};
pub use cost::{Cost, CostError, PurchaseCost, StandardCost};
pub(crate) use expiry::{NEVER, StockByExpiry, expiring_unused};
pub use explosion::{GrossNeed, IndentedLine, Use};
pub use item::{Bom, ByProduct, Item, Line, LotRule, Operation, Overflow, Presence, Source};
pub use network::{Network, NetworkError};
pub use order::OrderContent;
pub use pegging::Pegging;
pub use plan::{
    Need, OrderIndex, Origin, Peg, Plan, PlannedOrder, Promise, Requirement, RequirementIndex, Supply, SupplyIndex,
};
pub use schedule::{Job, Load, OpenOrder, Schedule, ScheduledJob, ScheduledStep, Scheduling, Step, Workshop};
pub use situation::{Demand, ORDERS_MAX, PlanError, REQUIREMENTS_MAX, Receipt, STEPS_MAX, Situation, Stock};
pub use trace::{Cause, Contribution, Downward, Share};

/// Calculates the orders needed to meet the demand.
///
/// # Errors
/// Returns a [`PlanError`] if the situation refers to an unknown item, or if a quantity, a day or the size of the plan
/// exceeds its limit.
pub fn calculate(network: &Network, situation: &Situation) -> Result<Plan, PlanError> {
    let mut plan = netting::net(network, situation)?;
    readiness::settle(network, situation, &mut plan)?;
    Ok(plan)
}
