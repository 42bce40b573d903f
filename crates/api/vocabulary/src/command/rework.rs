//! Commands for work orders that deviate from their plan, and for disassembly.

use super::Material;
use crate::codec::{record, tagged};
use crate::types::{AccountId, AssetId, Code, Day, Quantity, WorkOrderId};

record! {
    /// Changes a work order's quantity and dates, unless the order is on hold or has ended.
    #[derive(Copy)]
    pub struct ReplanWorkOrder {
        /// The order.
        pub work_order: WorkOrderId,
        /// The new total quantity, including the quantity already done.
        pub quantity: Quantity,
        /// The first day of work.
        pub start: Day,
        /// The due date. Must not be before `start`.
        pub due: Day,
    }
}

record! {
    /// Reverses a completion that was reported by mistake or incorrectly. Materials consumed by the completion remain
    /// issued, and are not consumed a second time when the units are completed again.
    #[derive(Copy)]
    pub struct UndoCompletion {
        /// The order.
        pub work_order: WorkOrderId,
        /// The good units, which are removed from stock.
        pub good: Quantity,
        /// The units that were reported as scrap.
        pub scrap: Quantity,
        /// The units that were reported as lost in a completion. Units spoilt at an operation do not count.
        pub loss: Quantity,
        /// The lot of the good units. If omitted, the command's resolution or else the issue order selects it.
        pub lot: Option<Code>,
    }
}

record! {
    /// Changes a released work order's material requirements. An added material is then reserved, issued and planned
    /// like the order's other materials.
    #[derive(Copy)]
    pub struct ChangeMaterials {
        /// The order.
        pub work_order: WorkOrderId,
        /// The component, which need not be in the order's bill of materials.
        pub component: AssetId,
        /// The change to apply.
        pub change: MaterialChange,
    }
}

tagged! {
    /// A change to a work order's requirement for one component.
    #[derive(Copy)]
    pub enum MaterialChange {
        /// Sets the total required quantity, including the quantity already issued.
        1 => Require(Quantity),
        /// Replaces part of the requirement with one of the component's substitutes.
        2 => Substitute(Substitution),
    }
}

record! {
    /// The replacement of part of a component by a substitute.
    #[derive(Copy)]
    pub struct Substitution {
        /// The quantity of the component to replace, out of the quantity not yet issued.
        pub quantity: Quantity,
        /// The substitute.
        pub by: AssetId,
    }
}

record! {
    /// Disassembles products.
    pub struct Disassemble {
        /// The location that holds the products and receives the parts.
        pub location: AccountId,
        /// The product to disassemble. It may come from a lot that is expired or quarantined.
        pub product: Material,
        /// The recovered parts, with each item listed once.
        pub recovered: Vec<Material>,
    }
    optional {
        /// The options for the leader, which [resolves](super::LotResolution) the parts and their lots.
        1 => pub options: Option<DisassemblyOptions>,
    }
    form {
        /// The reason for releasing the parts instead of quarantining them. Such a command is stored as [`Salvage`].
        pub release_reason: Option<Code>,
    }
}

record! {
    /// The choices that a disassembly makes among the parts and lots in its products' history.
    #[derive(Default)]
    pub struct DisassemblyOptions {
        /// Whether to recover everything that the products contain.
        pub all_parts: bool,
        /// The work order that made the products.
        pub work_order: Option<WorkOrderId>,
        /// A day on which the products' bill of materials was in effect.
        pub as_made_on: Option<Day>,
        /// The lots to return parts to, if the parts came from several.
        pub part_lots: Vec<Code>,
    }
}

record! {
    /// Disassembles products of a blocked lot, and releases the recovered parts for use.
    pub struct Salvage {
        /// The disassembly.
        pub disassemble: Disassemble,
        /// The reason code for the release.
        pub reason: Code,
    }
}
