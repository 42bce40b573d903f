//! Events of production plans and planned purchases. The work orders of a plan are created as others are.

use crate::codec::record;
use crate::production::records::{ProductionPlan, Purchase};
use crate::types::{AccountId, AssetId, PlanId, PlanLineId, Quantity, Sequence};

record! {
    /// A plan was added; the event's sequence is its id.
    pub struct PlanCreated {
        /// What it is.
        pub plan: ProductionPlan,
    }
}

record! {
    /// Orders were made for a plan, by the events before this one of the same record.
    pub struct PlanFirmed {
        /// What it is now.
        pub plan: ProductionPlan,
        /// The state that they were calculated from.
        pub computed_at: Sequence,
        /// Where work orders take their materials, and purchases come in.
        pub location: AccountId,
        /// Where products are put.
        pub output: AccountId,
        /// How many orders were made.
        pub orders: u32,
        /// What they are for.
        pub pegs: Vec<OrderPeg>,
    }
}

record! {
    /// A quantity of a planned order that is for a line of demand.
    #[derive(Copy)]
    pub struct OrderPeg {
        /// The order: the id of a work order or of a purchase.
        pub order: Sequence,
        /// The line's plan.
        pub plan: PlanId,
        /// The line.
        pub line: PlanLineId,
        /// How much of the order.
        pub quantity: Quantity,
    }
}

record! {
    /// What the events before took out of a plant uses up demand of its firmed plans: what is due first, of one day
    /// what the older plan and the lower number asks for.
    pub struct DemandDelivered {
        /// The lines, in the order in which they were used up: at most [`DemandDelivered::LINES_MAX`].
        pub lines: Vec<DeliveredLine>,
    }
}

impl DemandDelivered {
    /// Lines that one command uses up: its record has to stay of a size that can be stored and sent. What it delivers
    /// beyond uses up nothing.
    pub const LINES_MAX: usize = 10_000;
}

record! {
    /// What was delivered of one line of demand.
    #[derive(Copy)]
    pub struct DeliveredLine {
        /// The line's plan.
        pub plan: PlanId,
        /// The line.
        pub line: PlanLineId,
        /// What it asks for.
        pub product: AssetId,
        /// How much was delivered now.
        pub quantity: Quantity,
        /// How much in all.
        pub delivered: Quantity,
    }
}

record! {
    /// A plan was closed.
    pub struct PlanClosed {
        /// What it was.
        pub plan: ProductionPlan,
    }
}

record! {
    /// A purchase was planned; the event's sequence is its id.
    pub struct PurchasePlanned {
        /// What it is.
        pub purchase: Purchase,
    }
}

record! {
    /// Goods of a purchase came, by a command that says so or by the trade before. It has ended when all have.
    pub struct PurchaseReceived {
        /// What it is now.
        pub purchase: Purchase,
        /// How much came.
        pub quantity: Quantity,
    }
}

record! {
    /// It was said which order buys a purchase.
    pub struct PurchaseLinked {
        /// What it is now.
        pub purchase: Purchase,
    }
}

record! {
    /// A purchase was ended before all of it came.
    pub struct PurchaseClosed {
        /// What it was.
        pub purchase: Purchase,
    }
}
