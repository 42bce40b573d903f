//! What can be said of a lot, wherever its units are.

use crate::codec::{record, tagged};
use crate::types::{AssetId, Code, Day};

record! {
    /// Says something of a lot. It need not be there yet: what is said before the goods come holds for them.
    pub struct SetLot {
        /// Of what; its lots are tracked.
        pub asset: AssetId,
        /// The lot number.
        pub lot: Code,
        /// What is said.
        pub change: LotChange,
    }
}

tagged! {
    /// What is said of a lot.
    #[derive(Copy)]
    pub enum LotChange {
        /// The last day on which it may be used; none when it does not expire.
        1 => Expires(Option<Day>),
        /// It must not be used, for this reason.
        2 => Quarantine(Code),
        /// It may be used again, for this reason.
        3 => Release(Code),
    }
}
