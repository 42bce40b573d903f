//! Purchase order commands: ordering, supplier confirmation and returns.

use crate::codec::record;
use crate::types::{AccountId, AssetId, Code, Day, ExactPrice, PlantId, Price, PurchaseId, Quantity};

record! {
    /// Places a purchase order with a supplier, for planned purchases, manually entered lines, or both. Each line
    /// becomes a separate purchase, which exists until it is closed.
    pub struct PlacePurchaseOrder {
        /// The ordering plant.
        pub plant: PlantId,
        /// The plant location that receives the goods.
        pub location: AccountId,
        /// The supplier's account, which goods come from and are returned to.
        pub supplier: AccountId,
        /// The human-readable order number.
        pub number: Code,
        /// The order lines, from 1 to [`PlacePurchaseOrder::LINES_MAX`].
        pub lines: Vec<PurchaseOrderLine>,
    }
}

impl PlacePurchaseOrder {
    /// The maximum number of lines per order. It keeps the command's record small enough to store and send.
    pub const LINES_MAX: usize = 1_000;
}

record! {
    /// Places a purchase order whose prices are per pack, or include a fraction of the currency's smallest unit.
    pub struct PlacePricedOrder {
        /// The order.
        pub order: PlacePurchaseOrder,
        /// One entry for each line of `order`. An entry that is set replaces the price in that line.
        pub prices: Vec<Option<ExactPrice>>,
    }
    form {
        /// Whether the command arrived as `PlacePurchaseOrder`, which has no exact prices.
        pub older_form: bool,
    }
}

record! {
    /// A line of a purchase order.
    #[derive(Copy)]
    pub struct PurchaseOrderLine {
        /// The planned purchase that this line orders, or `None` for a manually entered line.
        pub planned: Option<PurchaseId>,
        /// The item to buy.
        pub item: AssetId,
        /// The quantity.
        pub quantity: Quantity,
        /// The requested delivery date.
        pub due: Day,
        /// The price of one whole unit, in the smallest unit of the item's currency. Zero uses the supplier's price, if
        /// there is one.
        pub price: Price,
    }
}

record! {
    /// Records a supplier's confirmation. Planning uses the confirmed values from then on.
    #[derive(Copy)]
    pub struct ConfirmPurchase {
        /// The purchase, which must already be ordered.
        pub purchase: PurchaseId,
        /// The confirmed total quantity, including the quantity already received.
        pub quantity: Quantity,
        /// The delivery date of the remaining quantity.
        pub due: Day,
    }
}

record! {
    /// Returns goods of an ordered purchase to the supplier.
    #[derive(Copy)]
    pub struct ReturnPurchase {
        /// The purchase.
        pub purchase: PurchaseId,
        /// The quantity to return, at most the quantity received.
        pub quantity: Quantity,
        /// The lot to return, which may be expired or quarantined. If omitted, the command's resolution or else the
        /// issue order selects it.
        pub lot: Option<Code>,
        /// The reason code.
        pub reason: Code,
        /// Whether the supplier is expected to send replacements.
        pub replace: bool,
    }
}
