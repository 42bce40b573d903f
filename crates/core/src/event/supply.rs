//! Events of purchase orders.

use crate::codec::record;
use crate::production::records::{Purchase, PurchaseTerms};
use crate::types::Quantity;

record! {
    /// A purchase was ordered. The event's sequence is the id of one that was not planned.
    pub struct PurchaseOrdered {
        /// What it is now.
        pub purchase: Purchase,
        /// What was agreed with the supplier.
        pub terms: PurchaseTerms,
    }
}

record! {
    /// The supplier has confirmed a purchase.
    pub struct PurchaseConfirmed {
        /// What it is now.
        pub purchase: Purchase,
        /// What was agreed with the supplier.
        pub terms: PurchaseTerms,
    }
}

record! {
    /// Goods of a purchase went back to the supplier, by the event before.
    pub struct PurchaseReturned {
        /// What it is now.
        pub purchase: Purchase,
        /// What was agreed with the supplier.
        pub terms: PurchaseTerms,
        /// How much went back.
        pub quantity: Quantity,
        /// Whether others are to come for them.
        pub replace: bool,
    }
}
