//! Receipts that carry more than a quantity and a lot number.

use super::{ReceivePurchase, ReceiveStock};
use crate::codec::{record, tagged};
use crate::types::{Day, ExactPrice, Sequence};

record! {
    /// Receives goods together with their expiry date or price.
    pub struct ReceiveGoods {
        /// The receipt.
        pub receipt: Receipt,
        /// The additional terms.
        pub terms: ReceiptTerms,
    }
    form {
        /// Whether the command arrived as `ReceiveStock` or `ReceivePurchase`, which have no terms.
        pub older_form: bool,
    }
}

tagged! {
    /// A receipt of goods.
    pub enum Receipt {
        /// A receipt without a purchase.
        1 => Stock(ReceiveStock),
        /// A receipt against a purchase.
        2 => Purchase(ReceivePurchase),
    }
}

record! {
    /// The additional terms of a receipt.
    #[derive(Copy, Default)]
    pub struct ReceiptTerms {
        /// The last day on which the lot may be used. It must match any date that the lot already has.
        pub expires: Option<Day>,
        /// The price paid. It takes precedence over the purchase's price.
        pub price: Option<ExactPrice>,
        /// Whether the receipt may exceed the purchase's quantity by any amount.
        pub allow_excess: bool,
        /// For goods that a customer returns: the sequence of the event that delivered them. They re-enter stock at the
        /// cost of that delivery.
        pub delivery: Option<Sequence>,
    }
    optional {
        /// Whether a return reopens the demand lines that `delivery` filled.
        1 => pub reopen_demand: bool,
    }
}
