//! Purchase orders: what a supplier is asked for, confirms, and gets back.

use crate::codec::record;
use crate::types::{AccountId, AssetId, Code, Day, PlantId, Price, PurchaseId, Quantity};

record! {
    /// Orders goods of a supplier: planned purchases, others that are entered by hand, or both. Each line is a
    /// purchase of its own from then on, and stays until it is closed.
    pub struct PlacePurchaseOrder {
        /// For which plant.
        pub plant: PlantId,
        /// Where the goods are to come in, a location of the plant.
        pub location: AccountId,
        /// Who delivers: the account that goods come from and go back to.
        pub supplier: AccountId,
        /// The number that people know the order by.
        pub number: Code,
        /// What is ordered, at least one and at most [`PlacePurchaseOrder::LINES_MAX`].
        pub lines: Vec<PurchaseOrderLine>,
    }
}

impl PlacePurchaseOrder {
    /// Lines of one order. Its record has to stay of a size that can be stored and sent.
    pub const LINES_MAX: usize = 1_000;
}

record! {
    /// A line of a purchase order.
    #[derive(Copy)]
    pub struct PurchaseOrderLine {
        /// The planned purchase that is ordered by it; none when it is entered by hand.
        pub planned: Option<PurchaseId>,
        /// What is bought.
        pub item: AssetId,
        /// How much.
        pub quantity: Quantity,
        /// The day on which it is wanted.
        pub due: Day,
        /// What one whole unit costs, in units of the item's currency; zero is the supplier's price, where one is known.
        pub price: Price,
    }
}

record! {
    /// Says what a supplier has confirmed. Plans count on that from then on.
    #[derive(Copy)]
    pub struct ConfirmPurchase {
        /// The purchase, which is ordered.
        pub purchase: PurchaseId,
        /// How much will come in all, what has come included.
        pub quantity: Quantity,
        /// When the rest comes.
        pub due: Day,
    }
}

record! {
    /// Gives goods of an ordered purchase back to its supplier.
    #[derive(Copy)]
    pub struct ReturnPurchase {
        /// The purchase.
        pub purchase: PurchaseId,
        /// How much, at most what came.
        pub quantity: Quantity,
        /// Of this lot, which may be blocked; without one of those that would go next.
        pub lot: Option<Code>,
        /// Why.
        pub reason: Code,
        /// Whether others are to come for them.
        pub replace: bool,
    }
}
