//! Customer order events.

use crate::codec::record;
use crate::command::DemandLine;
use crate::production::records::ProductionPlan;
use crate::types::AccountId;

record! {
    /// A customer order was placed. It is stored as a plan, and the event's sequence is its id.
    pub struct CustomerOrderPlaced {
        /// The plan that represents the order.
        pub plan: ProductionPlan,
        /// The customer's account.
        pub customer: AccountId,
        /// The order lines.
        pub lines: Vec<DemandLine>,
    }
}
