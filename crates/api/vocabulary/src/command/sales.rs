//! Customer orders.

use crate::codec::record;
use crate::command::DemandLine;
use crate::types::{AccountId, Code, PlanId, PlanLineId, PlantId};

record! {
    /// A line of a customer order, or of another firmed plan.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct OrderLine {
        /// The order.
        pub plan: PlanId,
        /// The line's number.
        pub line: PlanLineId,
    }
}

record! {
    /// Places a customer order with a plant. The order is stored as a plan whose demand is consumed by deliveries to
    /// this customer. Use the plan commands to change its lines or close it.
    pub struct PlaceCustomerOrder {
        /// The plant that delivers.
        pub plant: PlantId,
        /// The customer's account.
        pub customer: AccountId,
        /// The human-readable order number.
        pub number: Code,
        /// The ordered items and due dates: at most [`SetPlanLines::LINES_MAX`](super::SetPlanLines::LINES_MAX) lines,
        /// with unique line numbers.
        pub lines: Vec<DemandLine>,
    }
}
