//! Events of what is known of lots.

use crate::codec::record;
use crate::command::LotChange;
use crate::production::records::LotTerms;

record! {
    /// Something was said of a lot.
    pub struct LotSet {
        /// What is known of it now.
        pub terms: LotTerms,
        /// What was said.
        pub change: LotChange,
    }
}

record! {
    /// The last day on which a lot may be used is over.
    pub struct LotExpired {
        /// What is known of it now.
        pub terms: LotTerms,
    }
}
