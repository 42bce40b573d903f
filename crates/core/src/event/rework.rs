//! Events of work orders that turn out otherwise than they were planned.

use crate::codec::record;
use crate::command::{ByProduct, MaterialChange};
use crate::production::records::{OrderYield, Requirement, WorkOrder};
use crate::types::{AssetId, Code, Quantity};

record! {
    /// A work order is for another quantity or has other days. What it holds beyond what it requires now is given back.
    pub struct WorkOrderReplanned {
        /// What it is now.
        pub order: WorkOrder,
        /// What it requires and holds now of each component; nothing before it is released.
        pub lines: Vec<Requirement>,
        /// What its units yield besides.
        pub yields: Vec<OrderYield>,
    }
}

record! {
    /// Units that were reported as completed were not.
    pub struct CompletionUndone {
        /// What the order is now.
        pub order: WorkOrder,
        /// Good units.
        pub good: Quantity,
        /// Units that were thrown away.
        pub scrap: Quantity,
        /// Units that were lost.
        pub loss: Quantity,
        /// The lot that was named for the good ones.
        pub lot: Option<Code>,
        /// What was yielded with them, and is taken back.
        pub by_products: Vec<ByProduct>,
    }
}

record! {
    /// A work order requires other materials. What it holds beyond what it requires now is given back.
    pub struct MaterialsChanged {
        /// What it is now.
        pub order: WorkOrder,
        /// The component that was named.
        pub component: AssetId,
        /// What became of it.
        pub change: MaterialChange,
        /// What it requires and holds now of each component.
        pub lines: Vec<Requirement>,
    }
}
