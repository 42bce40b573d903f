//! Customer orders.

use crate::codec::record;
use crate::command::DemandLine;
use crate::types::{AccountId, Code, PlantId};

record! {
    /// A customer orders goods of a plant. The order is a plan from then on, whose demand is used up by what this customer
    /// gets: its lines are changed and it is closed as those of plans are.
    pub struct PlaceCustomerOrder {
        /// Who delivers.
        pub plant: PlantId,
        /// Who gets the goods.
        pub customer: AccountId,
        /// The number that people know the order by.
        pub number: Code,
        /// What is ordered, and for when: at most [`SetPlanLines::LINES_MAX`](super::SetPlanLines::LINES_MAX), each
        /// number once.
        pub lines: Vec<DemandLine>,
    }
}
