//! Purchase order events.

use crate::codec::record;
use crate::production::records::{Purchase, PurchaseTerms};
use crate::types::{ExactPrice, PurchaseId, Quantity};

record! {
    /// A purchase was ordered. If it was not planned, the event's sequence is its id.
    pub struct PurchaseOrdered {
        /// The purchase after the event.
        pub purchase: Purchase,
        /// The terms agreed with the supplier.
        pub terms: PurchaseTerms,
    }
}

record! {
    /// The supplier confirmed a purchase.
    pub struct PurchaseConfirmed {
        /// The purchase after the event.
        pub purchase: Purchase,
        /// The terms agreed with the supplier.
        pub terms: PurchaseTerms,
    }
}

record! {
    /// Goods were returned to the supplier. The preceding event moved the stock.
    pub struct PurchaseReturned {
        /// The purchase after the event.
        pub purchase: Purchase,
        /// The terms agreed with the supplier.
        pub terms: PurchaseTerms,
        /// The quantity returned.
        pub quantity: Quantity,
        /// Whether the supplier is expected to send replacements.
        pub replace: bool,
    }
}

record! {
    /// The exact price of the purchase that was just ordered. The price in its terms is rounded.
    #[derive(Copy)]
    pub struct PurchasePriced {
        /// The purchase.
        pub purchase: PurchaseId,
        /// The price.
        pub price: ExactPrice,
    }
}
