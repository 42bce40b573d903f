//! Commands that correct an earlier stock movement, which they name by its sequence.

use crate::codec::{record, tagged};
use crate::types::{Code, ExactPrice, PurchaseId, Sequence};

record! {
    /// Cancels a stock movement, and restores the quantity, lots, value, demand and purchase that it changed.
    #[derive(Copy)]
    pub struct CancelMovement {
        /// Any event of the movement's record.
        pub movement: Sequence,
        /// The reason code.
        pub reason: Code,
    }
}

record! {
    /// Replaces the price of goods that have been received, wherever they have gone since.
    #[derive(Copy)]
    pub struct CorrectPrice {
        /// The goods.
        pub goods: ReceivedGoods,
        /// The new price.
        pub price: ExactPrice,
        /// The reason code, such as the number of the supplier's invoice.
        pub reason: Code,
    }
}

tagged! {
    /// Goods that have been received, and not returned to their supplier.
    #[derive(Copy)]
    pub enum ReceivedGoods {
        /// Those of one receipt.
        1 => Receipt(Sequence),
        /// Those of all receipts of an open purchase.
        2 => Purchase(PurchaseId),
    }
}
