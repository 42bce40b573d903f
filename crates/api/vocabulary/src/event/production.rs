//! Production and inventory events.

use super::CancelledMovement;
use crate::codec::record;
use crate::command::{ByProduct, OrderLine};
use crate::production::records::{OrderYield, Requirement, WorkOrder};
use crate::types::{AccountId, AssetId, Code, Quantity, Sequence, StockMoveKind, WorkOrderChange, WorkOrderId};

record! {
    /// Goods were received, issued, adjusted, counted, scrapped or moved. The postings give the resulting balances.
    pub struct StockMoved {
        /// The kind of movement.
        pub kind: StockMoveKind,
        /// The affected location. For a move, this is the source.
        pub location: AccountId,
        /// The source account.
        pub from: AccountId,
        /// The destination account.
        pub to: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The quantity moved. Zero if a stock count matched the recorded quantity.
        pub quantity: Quantity,
        /// The counted quantity, for a count.
        pub counted: Option<Quantity>,
        /// The lot that the command specified.
        pub lot: Option<Code>,
        /// The reason code, for an adjustment, a count, scrap or a return to a supplier.
        pub reason: Option<Code>,
    }
    optional {
        /// The demand line that an issue named.
        1 => pub order_line: Option<OrderLine>,
        /// For a cancellation: the movement that it takes back.
        2 => pub cancels: Option<CancelledMovement>,
    }
}

impl StockMoved {
    /// Returns a movement that has no lot, reason or other detail.
    #[must_use]
    #[inline]
    pub const fn new(
        kind: StockMoveKind,
        location: AccountId,
        [from, to]: [AccountId; 2],
        asset: AssetId,
        quantity: Quantity,
    ) -> Self {
        let (counted, lot, reason, order_line, cancels) = (None, None, None, None, None);
        Self { kind, location, from, to, asset, quantity, counted, lot, reason, order_line, cancels }
    }
}

record! {
    /// The lot movements of the preceding event, for lot-tracked assets. They are a separate event so that postings
    /// stay small.
    pub struct LotsMoved {
        /// The movements, in order.
        pub moves: Vec<LotMove>,
    }
    optional {
        /// After a stock movement from feature level 5: the [age](crate::production::records::Lot::since) of each entry of
        /// `moves`. Only the ledger reads them, when it cancels the movement.
        1 => pub ages: Vec<Sequence>,
    }
}

record! {
    /// A movement of part of a lot from one account to another.
    #[derive(Copy)]
    pub struct LotMove {
        /// The asset.
        pub asset: AssetId,
        /// The lot number.
        pub lot: Code,
        /// The source account. Issuers do not track lots: goods from an issuer are new, unless a work order returns
        /// them, and goods sent to one are no longer tracked.
        pub from: AccountId,
        /// The destination account.
        pub to: AccountId,
        /// The quantity.
        pub quantity: Quantity,
        /// The lot that the quantity was merged into, if the destination already holds the maximum number of lots.
        pub counted_to: Option<Code>,
    }
}

record! {
    /// A work order was created.
    pub struct WorkOrderCreated {
        /// The new work order.
        pub order: WorkOrder,
    }
}

record! {
    /// A work order's materials were reserved. The postings give the reserved quantities.
    pub struct WorkOrderReleased {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The required and reserved quantity of each component.
        pub lines: Vec<Requirement>,
        /// The order's by-products.
        pub yields: Vec<OrderYield>,
    }
}

record! {
    /// A work order was started, held, resumed or ended. Ending it releases its reservations.
    pub struct WorkOrderChanged {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The change that was applied.
        pub change: WorkOrderChange,
    }
}

record! {
    /// A quantity of a component that was issued to production or returned from it.
    #[derive(Copy)]
    pub struct MaterialMoved {
        /// The component.
        pub component: AssetId,
        /// The quantity.
        pub quantity: Quantity,
        /// The part of the quantity that exceeds the order's requirement.
        pub over: Quantity,
        /// The lot that the command specified.
        pub lot: Option<Code>,
        /// The cost of the quantity, in units of 10⁻¹² of the smallest unit of the product's currency.
        pub cost: i128,
    }
}

record! {
    /// Materials were issued to a work order.
    pub struct MaterialsIssued {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The issued materials.
        pub materials: Vec<MaterialMoved>,
    }
}

record! {
    /// Material was returned from a work order.
    pub struct MaterialsReturned {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The returned material.
        pub material: MaterialMoved,
    }
}

record! {
    /// Work on an operation was reported. If nothing is left to make, the order is completed and releases its
    /// reservations.
    pub struct OperationReported {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The index of the operation.
        pub operation: u32,
        /// The units that passed.
        pub good: Quantity,
        /// The units that were scrapped.
        pub scrap: Quantity,
        /// The materials consumed with the scrapped units.
        pub materials: Vec<MaterialMoved>,
        /// The by-products of the scrapped units.
        pub by_products: Vec<ByProduct>,
    }
}

record! {
    /// Products of a work order were completed. If nothing is left to make, the order is completed and releases its
    /// reservations.
    pub struct WorkOrderCompleted {
        /// The work order after the event.
        pub order: WorkOrder,
        /// Good units.
        pub good: Quantity,
        /// Finished units that were scrapped.
        pub scrap: Quantity,
        /// Units that were lost and never produced.
        pub loss: Quantity,
        /// The lot that the command specified for the good units.
        pub lot: Option<Code>,
        /// The materials consumed.
        pub materials: Vec<MaterialMoved>,
        /// The by-products received.
        pub by_products: Vec<ByProduct>,
    }
}

record! {
    /// Goods that a work order had reserved were written off, expired or were quarantined, so the order now has a
    /// shortage.
    pub struct ReservationLost {
        /// The work order after the event.
        pub order: WorkOrder,
        /// The component's required and reserved quantities after the event.
        pub line: Requirement,
        /// The reserved quantity that was lost.
        pub lost: Quantity,
    }
}

record! {
    /// The material shortages for which a work order's release was rejected. This event follows the rejection event and
    /// changes no state.
    pub struct MaterialsMissing {
        /// The order.
        pub work_order: WorkOrderId,
        /// The shortages, in the order of the work order's requirements.
        pub materials: Vec<MissingMaterial>,
    }
}

record! {
    /// The shortage of one component.
    #[derive(Copy)]
    pub struct MissingMaterial {
        /// The component.
        pub component: AssetId,
        /// The missing quantity.
        pub quantity: Quantity,
    }
}

impl WorkOrderCompleted {
    /// Returns the number of good, scrapped and lost units.
    #[inline]
    pub const fn units(&self) -> u64 {
        self.good.0 + self.scrap.0 + self.loss.0
    }
}
