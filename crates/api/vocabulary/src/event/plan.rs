//! Events for production plans and planned purchases. A plan's work orders use the ordinary work order events.

use crate::codec::{record, tagged};
use crate::production::records::{ProductionPlan, Purchase};
use crate::types::{AccountId, AssetId, CommandId, PlanId, PlanLineId, Quantity, Sequence};

record! {
    /// A plan was created; the event's sequence is its id.
    pub struct PlanCreated {
        /// The new plan.
        pub plan: ProductionPlan,
    }
}

record! {
    /// A plan was firmed. The preceding events of the same record created its orders.
    pub struct PlanFirmed {
        /// The plan after the event.
        pub plan: ProductionPlan,
        /// The sequence of the state that the orders were calculated from.
        pub computed_at: Sequence,
        /// The location that supplies materials to work orders and receives purchases.
        pub location: AccountId,
        /// The location that receives the products.
        pub output: AccountId,
        /// The number of orders created.
        pub orders: u32,
        /// The demand that the orders cover.
        pub pegs: Vec<OrderPeg>,
    }
}

record! {
    /// The part of a planned order that is pegged to a demand line.
    #[derive(Copy)]
    pub struct OrderPeg {
        /// The order: the id of a work order or of a purchase.
        pub order: Sequence,
        /// The line's plan.
        pub plan: PlanId,
        /// The line.
        pub line: PlanLineId,
        /// The pegged quantity.
        pub quantity: Quantity,
    }
}

record! {
    /// Goods that left a plant in the preceding events were counted as deliveries against the demand lines of the
    /// plant's firmed plans, which *consumes* that demand. The receiving account's customer orders are consumed first,
    /// then plans that are not customer orders. Within each of these two groups, lines are consumed by due date, then
    /// by the age of the plan (oldest first), then by line number.
    #[derive(Default)]
    pub struct DemandDelivered {
        /// The lines, in the order in which they were consumed. At most [`DemandDelivered::LINES_MAX`].
        pub lines: Vec<DeliveredLine>,
    }
    optional {
        /// The event that moved the goods. Below feature level 4, the lines are those of the whole record.
        1 => pub movement: Sequence,
        /// For a reversal: the delivery that it changed, in the movement's first event. `lines` is empty if no line of
        /// an open plan changed.
        2 => pub undone: Option<UndoneDelivery>,
        /// Whether these lines are final, so that an undo reads them from here. Those of a delivery below feature level 5 can
        /// be reallocated.
        3 => pub is_final: bool,
        /// For an undo: whether other units of the original may have other lines.
        4 => pub is_part: bool,
        /// For an undo: the number of each line's first unit among the units that moved. The other units changed no line.
        5 => pub first_units: Vec<u64>,
    }
}

record! {
    /// Units of a delivery that a reversal took back, or delivered again.
    #[derive(Copy)]
    pub struct UndoneDelivery {
        /// The delivery's original.
        pub source: DeliverySource,
        /// The number of units. They are the first that the reversal moved.
        pub quantity: Quantity,
    }
}

tagged! {
    /// The original that delivered goods, and that an undo refers to.
    #[derive(Copy)]
    pub enum DeliverySource {
        /// The event that moved the goods. For a corrected trade, it is the first trade.
        1 => Event(Sequence),
        /// A leg of a pending transaction, with all its captures.
        2 => Hold(HoldLeg),
    }
}

record! {
    /// A leg of a pending transaction.
    #[derive(Copy)]
    pub struct HoldLeg {
        /// The transaction's id.
        pub transaction: CommandId,
        /// The leg's number, starting at 1.
        pub leg: u16,
    }
}

impl DeliverySource {
    /// Returns the source of the captures of a hold's leg.
    #[must_use]
    #[inline]
    pub const fn hold(transaction: CommandId, leg: u16) -> Self {
        Self::Hold(HoldLeg { transaction, leg })
    }
}

impl DemandDelivered {
    /// The maximum number of lines in one event. Further events report a movement's other lines. Below feature level 4,
    /// a command consumes no others.
    pub const LINES_MAX: usize = 10_000;
}

record! {
    /// A delivery against one demand line.
    #[derive(Copy)]
    pub struct DeliveredLine {
        /// The line's plan.
        pub plan: PlanId,
        /// The line.
        pub line: PlanLineId,
        /// The line's product.
        pub product: AssetId,
        /// The quantity of this delivery.
        pub quantity: Quantity,
        /// The total quantity delivered so far.
        pub delivered: Quantity,
    }
}

record! {
    /// A plan was closed.
    pub struct PlanClosed {
        /// The plan's final state.
        pub plan: ProductionPlan,
    }
}

record! {
    /// A purchase was planned; the event's sequence is its id.
    pub struct PurchasePlanned {
        /// The new purchase.
        pub purchase: Purchase,
    }
}

record! {
    /// Goods were received against a purchase, by a command or by the preceding trade. A purchase that was ordered from
    /// a supplier stays open until it is closed. Any other purchase ends when it is fully received.
    pub struct PurchaseReceived {
        /// The purchase after the event.
        pub purchase: Purchase,
        /// The quantity received.
        pub quantity: Quantity,
    }
    optional {
        /// If the goods were already in stock, from feature level 5: the events that brought them. Zero stands for receipts
        /// whose costs have been merged.
        1 => pub receipts: Option<Vec<Sequence>>,
        /// Whether this receipt ended the purchase. `false` below feature level 5.
        2 => pub has_ended: bool,
    }
}

record! {
    /// A purchase was linked to an order, or unlinked.
    pub struct PurchaseLinked {
        /// The purchase after the event.
        pub purchase: Purchase,
    }
}

record! {
    /// A purchase was closed, and no more goods are expected.
    pub struct PurchaseClosed {
        /// The purchase's final state.
        pub purchase: Purchase,
    }
}
