//! Commands that apply to a whole lot, wherever its units are stored.

use crate::codec::{record, tagged};
use crate::types::{AssetId, Code, Day, WorkOrderId};

record! {
    /// Changes a lot's expiry date or quarantine status. The lot need not exist yet: the change also applies to goods
    /// that arrive later.
    pub struct SetLot {
        /// The asset, which must be lot-tracked.
        pub asset: AssetId,
        /// The lot number.
        pub lot: Code,
        /// The change to apply.
        pub change: LotChange,
    }
}

tagged! {
    /// A change to a lot.
    #[derive(Copy)]
    pub enum LotChange {
        /// Sets the last day on which the lot may be used. `None` means no expiry.
        1 => Expires(Option<Day>),
        /// Quarantines the lot, with a reason code.
        2 => Quarantine(Code),
        /// Releases the lot from quarantine, with a reason code.
        3 => Release(Code),
    }
}

record! {
    /// Releases a blocked lot for one work order to which it was issued, so that the lot no longer blocks the order's
    /// products. The rest of the lot stays blocked. Quarantining the lot again withdraws the release.
    #[derive(Copy)]
    pub struct ReleaseIssuedLot {
        /// The order.
        pub work_order: WorkOrderId,
        /// The component.
        pub asset: AssetId,
        /// The lot number.
        pub lot: Code,
        /// The reason code.
        pub reason: Code,
    }
}
