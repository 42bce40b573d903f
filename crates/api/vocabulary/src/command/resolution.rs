//! The lots and parts that the leader derives from the history for a command.

use super::production::Material;
use super::rework::Disassemble;
use crate::codec::record;
use crate::rejection::Rejection;
use crate::types::{Code, Day, Quantity, WorkOrderId};

record! {
    /// The lots of a disassembly, an undone completion, a material return or a return to a supplier.
    #[derive(Default)]
    pub struct LotResolution {
        /// The reason why the history does not allow the command. The other fields are then empty.
        pub rejection: Option<Rejection>,
        /// The lot that the goods are taken from.
        pub lot: Option<Code>,
        /// For a disassembly without `lot`: the product lots that `parts` is valid for.
        pub product_lots: Vec<Material>,
        /// The parts that a disassembly recovers, or the lots of an order's by-products in the order in which an undone
        /// completion takes them.
        pub parts: Vec<RecoveredPart>,
        /// The origin of a disassembly's products and parts. Empty if no work order made the products.
        pub draws: Vec<BatchDraw>,
    }
}

record! {
    /// The products and parts that a disassembly takes from a batch: the units that one work order made of one lot.
    pub struct BatchDraw {
        /// The order.
        pub work_order: WorkOrderId,
        /// The lot that the order made, if the product is lot-tracked.
        pub lot: Option<Code>,
        /// The quantity of the product.
        pub units: Quantity,
        /// The recovered parts, each with the lot that it came from, if that is known.
        pub parts: Vec<Material>,
        /// Whether `work_order` is a guess among orders whose part lots may differ.
        pub is_guess: bool,
    }
}

record! {
    /// A part that a disassembly recovers.
    pub struct RecoveredPart {
        /// The item, its quantity and its lot.
        pub material: Material,
        /// The expiry date that the part keeps, if it does not return to a lot that it came from.
        pub expires: Option<Day>,
        /// The other lots that the units may have come from.
        pub source_lots: Vec<Code>,
    }
}

record! {
    /// The resolution of one command of a proposal. It is not part of the command, so a retry is still recognised after
    /// the history has changed.
    pub struct ResolvedCommand {
        /// The command's fingerprint.
        pub fingerprint: u64,
        /// The command's lots.
        pub resolution: LotResolution,
    }
}

impl Disassemble {
    /// Returns the equivalent command that specifies all its parts and lots. A rejecting resolution changes nothing.
    #[must_use]
    #[inline]
    pub fn resolved(&self, resolution: &LotResolution) -> Self {
        if resolution.rejection.is_some() {
            return self.clone();
        }
        Self {
            location: self.location,
            product: Material { lot: resolution.lot, ..self.product },
            recovered: resolution.parts.iter().map(|part| part.material).collect(),
            options: None,
            release_reason: self.release_reason,
        }
    }
}
