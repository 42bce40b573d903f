//! Events of customer orders.

use crate::codec::record;
use crate::command::DemandLine;
use crate::production::records::ProductionPlan;
use crate::types::AccountId;

record! {
    /// A customer has ordered; the event's sequence is the id of the order, which is a plan.
    pub struct CustomerOrderPlaced {
        /// What it is.
        pub plan: ProductionPlan,
        /// Who gets the goods.
        pub customer: AccountId,
        /// What is ordered.
        pub lines: Vec<DemandLine>,
    }
}
