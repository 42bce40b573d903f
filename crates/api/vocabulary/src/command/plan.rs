//! Commands for production plans and planned purchases.

use super::NewOrder;
use crate::codec::record;
use crate::types::{
    AccountId, AssetId, BomVersion, Code, CommandId, Day, OverIssue, PlanId, PlanLineId, PlantId, PurchaseId, Quantity,
    Sequence,
};

record! {
    /// Creates a production plan as a draft with no demand.
    pub struct CreatePlan {
        /// The plant that the plan is for.
        pub plant: PlantId,
        /// A short display name.
        pub name: Code,
    }
}

record! {
    /// Sets and removes a plan's demand lines. The plan may already be firmed; the change applies to the next
    /// calculation.
    pub struct SetPlanLines {
        /// The plan.
        pub plan: PlanId,
        /// The lines to add. Each replaces any existing line with the same number.
        pub set: Vec<DemandLine>,
        /// The lines to remove. A line may appear only once across both lists, which together hold at most
        /// [`SetPlanLines::LINES_MAX`] lines.
        pub remove: Vec<PlanLineId>,
    }
}

impl SetPlanLines {
    /// The maximum number of lines that one command sets or removes.
    pub const LINES_MAX: usize = 1_000;
    /// The maximum number of lines per plan. A plan is closed in a single step, which must stay short.
    pub const PLAN_LINES_MAX: usize = 10_000;
    /// The maximum number of lines in all open plans and customer orders, from feature level 4. One delivery can
    /// consume them all, and its record must stay small enough to store and send.
    pub const ALL_LINES_MAX: usize = 2_000_000;
}

record! {
    /// A line of demand.
    #[derive(Copy)]
    pub struct DemandLine {
        /// The line number.
        pub line: PlanLineId,
        /// The item in demand. A manufactured item must have a bill of materials.
        pub product: AssetId,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The due date. At feature level 1 it must be a working day of the plant.
        pub due: Day,
    }
}

record! {
    /// Turns a plan's calculated orders into planned work orders and planned purchases. A calculation with many orders
    /// is firmed by several commands, with `more` set on all but the last.
    pub struct FirmPlan {
        /// The plan.
        pub plan: PlanId,
        /// The sequence of the state that the orders were calculated from. The command is rejected if, since then, a
        /// plan was firmed (other than by the earlier commands of this calculation), a customer order was placed, a
        /// firmed plan was closed, or any of these changed: an item's definition, substitutes or suppliers, a bill of
        /// materials, a calendar, a stock policy, or the lines of this plan or of a firmed plan.
        pub computed_at: Sequence,
        /// The plant location that supplies materials to work orders and receives purchases.
        pub location: AccountId,
        /// The plant location that receives the products.
        pub output: AccountId,
        /// Whether completing products automatically consumes their materials.
        pub backflush: bool,
        /// What happens when more is issued than a work order requires.
        pub over_issue: OverIssue,
        /// The orders: at most [`FirmPlan::ORDERS_MAX`], with at most [`FirmPlan::PEGS_MAX`] pegs (links to demand
        /// lines) in total.
        pub orders: Vec<OrderToFirm>,
        /// Whether more orders of the same calculation follow.
        pub more: bool,
    }
}

impl FirmPlan {
    /// The maximum number of orders per command. It keeps the command's record small enough to store and send.
    pub const ORDERS_MAX: usize = 1_000;
    /// The maximum number of pegs per command, across all orders.
    pub const PEGS_MAX: usize = 10_000;
    /// The number of pegs that each order can have when a command holds the maximum number of orders.
    pub const ORDER_PEGS: usize = Self::PEGS_MAX / Self::ORDERS_MAX;
}

record! {
    /// A calculated order.
    pub struct OrderToFirm {
        /// The item to make or buy.
        pub item: AssetId,
        /// The version of the bill of materials, or `None` if the item is bought.
        pub version: Option<BomVersion>,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The day on which the order must start.
        pub release: Day,
        /// The day on which the goods are due.
        pub due: Day,
        /// The demand lines that the order covers. The pegged quantities add up to less than `quantity` if the rest of
        /// the order is due to a lot rule or safety stock.
        pub pegs: Vec<DemandPeg>,
    }
}

record! {
    /// The part of an order that is pegged to a demand line.
    #[derive(Copy)]
    pub struct DemandPeg {
        /// The plan that contains the demand line: the plan being firmed, or another plan in the same calculation.
        pub plan: PlanId,
        /// The line.
        pub line: PlanLineId,
        /// The pegged quantity, at least 1.
        pub quantity: Quantity,
    }
}

record! {
    /// Closes a plan. Its orders remain.
    pub struct ClosePlan {
        /// The plan.
        pub plan: PlanId,
    }
}

record! {
    /// Records a receipt against a planned purchase. A purchase that was ordered from a supplier stays open until it is
    /// closed. Any other purchase ends when it is fully received.
    pub struct ReceivePurchase {
        /// The purchase.
        pub purchase: PurchaseId,
        /// The quantity received, at least 1.
        pub quantity: Quantity,
        /// If set, the command also receives the goods into stock. Otherwise they are already in stock, because they
        /// were bought on a market or received separately.
        pub receipt: Option<PurchaseReceipt>,
    }
    optional {
        /// Without `receipt`: the event that brought the goods into stock. If omitted, the supplier's newest receipts are
        /// assigned to the purchase.
        1 => pub earlier_receipt: Option<Sequence>,
        /// Whether the command is rejected if it names no receipt, and the supplier's receipts leave a choice.
        2 => pub refuse_ambiguous: bool,
    }
}

record! {
    /// The receipt of purchased goods into the purchase's location.
    #[derive(Copy)]
    pub struct PurchaseReceipt {
        /// The account that the goods come from.
        pub from: AccountId,
        /// The lot number of the goods.
        pub lot: Option<Code>,
    }
}

record! {
    /// Enters an order that fulfils a planned purchase. Once the order is accepted, each of its trades is also a
    /// receipt against the purchase, including trades on entry. A rejected order does not affect the purchase.
    pub struct BuyPurchase {
        /// The purchase.
        pub purchase: PurchaseId,
        /// The buy order. Its account must be the purchase's location, and its market must trade the purchase's item.
        pub order: NewOrder,
    }
}

record! {
    /// Links a planned purchase to an open buy order. The order must belong to the purchase's location and buy the
    /// purchase's item. Each later trade of that order is also a receipt against the purchase; earlier trades are not.
    /// To link a new order, use [`BuyPurchase`].
    ///
    /// The link is not stored in the order, so order records stay small, and while no links exist a trade only has to
    /// check that the list of links is empty.
    pub struct LinkPurchase {
        /// The purchase.
        pub purchase: PurchaseId,
        /// The client order id, or `None` to remove the link.
        pub order: Option<CommandId>,
    }
}

record! {
    /// Closes a planned purchase for which no more goods are expected.
    pub struct ClosePurchase {
        /// The purchase.
        pub purchase: PurchaseId,
    }
}
