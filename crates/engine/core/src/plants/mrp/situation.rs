//! The input of a calculation apart from the network: demand, stock, scheduled receipts and the calendar.

use std::collections::BTreeSet;

use super::calendar::{Calendar, Day};
use crate::types::{AssetId, Quantity};

/// The demand and supply for one calculation. A what-if is simply a different situation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Situation {
    /// The working days.
    pub calendar: Calendar,
    /// The first day on which work can start.
    pub planning_date: Day,
    /// The available stock per item. Several entries with the same item and expiry date are summed.
    pub available: Vec<Stock>,
    /// The scheduled receipts from open purchases and work orders.
    pub receipts: Vec<Receipt>,
    /// The demand lines.
    pub demands: Vec<Demand>,
    /// The items whose safety stock is kept by other plants. Such an item's safety stock is planned here only if this
    /// plant requires the item.
    pub stocked_elsewhere: BTreeSet<AssetId>,
}

/// The available stock of an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stock {
    /// The item.
    pub item: AssetId,
    /// The quantity on hand and not reserved. A negative balance counts as zero.
    pub quantity: Quantity,
    /// The last day on which the quantity can be used, if it expires.
    pub expires: Option<Day>,
}

/// A scheduled receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Receipt {
    /// The item.
    pub item: AssetId,
    /// The expected quantity.
    pub quantity: Quantity,
    /// The due day. An overdue receipt is assumed to arrive on the planning date.
    pub due: Day,
}

/// A line of demand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Demand {
    /// The line number, chosen by the caller. Among lines due on the same day, lower numbers are served first.
    pub id: u64,
    /// The item.
    pub item: AssetId,
    /// The required quantity.
    pub quantity: Quantity,
    /// The due day. Overdue demand is netted on the planning date, and always counts as a shortage.
    pub due: Day,
}

/// The maximum number of planned orders in one calculation, about 200 MB.
pub const ORDERS_MAX: usize = 5_000_000;
/// The maximum number of operations of planned orders in one schedule.
pub const STEPS_MAX: usize = 5_000_000;
/// The maximum number of requirements and by-products in one calculation, about 600 MB.
pub const REQUIREMENTS_MAX: usize = 20_000_000;

/// An error from a requirements calculation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlanError {
    /// Demand, stock or a receipt refers to an item that is not in the network.
    UnknownItem(AssetId),
    /// A quantity of the item, or its total requirements or supplies, does not fit in 63 bits.
    Overflow(AssetId),
    /// An order for the item would start or end outside the range of representable days.
    NoSuchDay(AssetId),
    /// The plan would have more than [`ORDERS_MAX`] orders. The named item has the most orders: each lot is a separate
    /// order, and the item's fixed lot size is too small for its requirements.
    TooManyOrders(AssetId),
    /// The number of requirements and by-products exceeded [`REQUIREMENTS_MAX`] at this item.
    TooManyRequirements(AssetId),
    /// More than [`STEPS_MAX`] operations would have to be scheduled.
    TooManySteps,
}

impl PlanError {
    /// Formats the error, using `name` to display items.
    #[must_use]
    pub fn describe(&self, name: &dyn Fn(AssetId) -> String) -> String {
        match self {
            Self::UnknownItem(id) => format!("item {} does not exist", name(*id)),
            Self::Overflow(id) => format!("a quantity of item {} does not fit in 63 bits", name(*id)),
            Self::NoSuchDay(id) => format!("an order for item {} falls outside the supported date range", name(*id)),
            Self::TooManyOrders(id) => {
                format!(
                    "the plan needs more than {ORDERS_MAX} orders; item {} has the most, so check its lot size",
                    name(*id)
                )
            }
            Self::TooManySteps => format!("more than {STEPS_MAX} operations would have to be scheduled"),
            Self::TooManyRequirements(id) => {
                format!("the plan exceeds the limit of {REQUIREMENTS_MAX} requirements at item {}", name(*id))
            }
        }
    }
}

impl std::fmt::Display for PlanError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.describe(&|id| id.to_string()))
    }
}

impl std::error::Error for PlanError {}
