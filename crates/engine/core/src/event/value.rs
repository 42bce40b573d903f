//! Events for the value of stock and work in progress.

use crate::codec::record;
use crate::types::{AssetId, PlantId, StockCause, ValueStage, WorkOrderId};

record! {
    /// The changes in value that the preceding events of the record caused.
    pub struct StockValued {
        /// The changes. If several have the same plant, item, stage and cause, the `total` of the last of them is the
        /// total after this event.
        pub changes: Vec<ValueChange>,
    }
}

record! {
    /// A change to the value of an item in a plant. Values are in the smallest unit of the item's currency.
    #[derive(Copy)]
    pub struct ValueChange {
        /// The plant.
        pub plant: PlantId,
        /// The item in stock, or the product of the work in progress.
        pub item: AssetId,
        /// Whether the change is to stock or to work in progress.
        pub stage: ValueStage,
        /// The cause.
        pub cause: StockCause,
        /// The work order that caused the change, if any.
        pub work_order: Option<WorkOrderId>,
        /// The change. Its quantity is zero for work in progress.
        pub change: Valuation,
        /// The sum of all changes of this plant, item, stage and cause so far, including this one.
        pub total: Valuation,
    }
}

record! {
    /// A quantity of an item and its value in the smallest unit of the item's currency.
    #[derive(Copy, Default)]
    pub struct Valuation {
        /// The quantity.
        pub quantity: i128,
        /// The value.
        pub value: i128,
    }
}
