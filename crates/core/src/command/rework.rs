//! Work orders that turn out otherwise than they were planned, and products that are taken apart.

use super::Material;
use crate::codec::{record, tagged};
use crate::types::{AccountId, AssetId, Code, Day, Quantity, WorkOrderId};

record! {
    /// Changes how much a work order is for, and its days, at whatever point it stands before its end.
    #[derive(Copy)]
    pub struct ReplanWorkOrder {
        /// The order.
        pub work_order: WorkOrderId,
        /// How much it is for in all, what is done included.
        pub quantity: Quantity,
        /// The first day of work.
        pub start: Day,
        /// The day on which it is to be ready, not before the first.
        pub due: Day,
    }
}

record! {
    /// Takes back what was reported as completed by mistake, or not as it was. Materials that were consumed with it stay
    /// issued, as they would be had it not been reported.
    #[derive(Copy)]
    pub struct UndoCompletion {
        /// The order.
        pub work_order: WorkOrderId,
        /// Good units, which are taken out of stock again.
        pub good: Quantity,
        /// Units that were thrown away.
        pub scrap: Quantity,
        /// Units that were lost, not at an operation.
        pub loss: Quantity,
        /// The good units' lot. Without one, tracked goods are of those that would go next.
        pub lot: Option<Code>,
    }
}

record! {
    /// Changes what a released work order requires. It is then reserved, issued and planned for like any other material.
    #[derive(Copy)]
    pub struct ChangeMaterials {
        /// The order.
        pub work_order: WorkOrderId,
        /// The component, which its bill of materials need not have.
        pub component: AssetId,
        /// What becomes of it.
        pub change: MaterialChange,
    }
}

tagged! {
    /// What becomes of a work order's component.
    #[derive(Copy)]
    pub enum MaterialChange {
        /// So much is required in all, what was issued included.
        1 => Require(Quantity),
        /// One of its substitutes is required for some of it.
        2 => Substitute(Substitution),
    }
}

record! {
    /// A substitute takes the place of some of a component.
    #[derive(Copy)]
    pub struct Substitution {
        /// How much of the component, of what is not issued yet.
        pub quantity: Quantity,
        /// The substitute.
        pub by: AssetId,
    }
}

record! {
    /// Takes products apart.
    pub struct Disassemble {
        /// Where they are, and where their parts are put.
        pub location: AccountId,
        /// What is taken apart. Its lot may be blocked.
        pub product: Material,
        /// What can be used again, each item once.
        pub recovered: Vec<Material>,
    }
}
