//! Events for lot expiry and quarantine.

use crate::codec::record;
use crate::command::LotChange;
use crate::production::records::LotTerms;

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
