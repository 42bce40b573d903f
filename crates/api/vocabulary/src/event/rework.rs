//! Events for work orders that deviate from their plan.

use crate::codec::record;
use crate::command::{ByProduct, MaterialChange};
use crate::production::records::{OrderYield, Requirement, WorkOrder};
use crate::types::{AssetId, Code, Quantity};

record! {
    /// A work order's quantity or dates changed. Reservations beyond the new requirements are released.
    pub struct WorkOrderReplanned {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The required and reserved quantity of each component. Empty if the order is not released yet.
        pub lines: Vec<Requirement>,
        /// The order's by-products.
        pub yields: Vec<OrderYield>,
    }
}

record! {
    /// A reported completion was reversed.
    pub struct CompletionUndone {
        /// The work order after the event.
        pub order: WorkOrder,
        /// Good units.
        pub good: Quantity,
        /// Units that were reported as scrap.
        pub scrap: Quantity,
        /// Units that were reported as lost.
        pub loss: Quantity,
        /// The lot that the command specified for the good units.
        pub lot: Option<Code>,
        /// The by-products of these units, which are also reversed.
        pub by_products: Vec<ByProduct>,
    }
}

record! {
    /// A work order's material requirements changed. Reservations beyond the new requirements are released.
    pub struct MaterialsChanged {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The component that the command specified.
        pub component: AssetId,
        /// The change that was applied.
        pub change: MaterialChange,
        /// The required and reserved quantity of each component.
        pub lines: Vec<Requirement>,
    }
}
