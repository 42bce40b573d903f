//! Events for lot expiry and quarantine.

use crate::codec::record;
use crate::command::LotChange;
use crate::production::records::LotTerms;
use crate::types::{AccountId, AssetId, Quantity};

record! {
    /// A lot's expiry date or quarantine status changed.
    pub struct LotSet {
        /// The lot's terms after the change.
        pub terms: LotTerms,
        /// The change that was applied.
        pub change: LotChange,
    }
}

record! {
    /// A lot's last usable day has passed.
    pub struct LotExpired {
        /// The lot's terms after expiry.
        pub terms: LotTerms,
    }
}

record! {
    /// The blocked stock in the balances that the record changed. A command's response is built only from its record,
    /// so it needs this event to report the available quantities. Balances without blocked stock are not listed.
    pub struct BlockedStock {
        /// The balances.
        pub balances: Vec<BlockedBalance>,
    }
}

record! {
    /// The part of a location's balance that is expired or quarantined.
    #[derive(Copy)]
    pub struct BlockedBalance {
        /// The location.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The blocked quantity.
        pub quantity: Quantity,
    }
}
