//! Commands that change the value of stock without moving it.

use crate::codec::{record, tagged};
use crate::types::{Amount, AssetId, Code, ExactPrice, PlantId};

record! {
    /// Changes the value of a plant's stock of an item.
    #[derive(Copy)]
    pub struct RevalueStock {
        /// The plant.
        pub plant: PlantId,
        /// The item.
        pub item: AssetId,
        /// The change.
        pub change: Revaluation,
        /// The reason code.
        pub reason: Code,
    }
}

tagged! {
    /// A change to the value of stock.
    #[derive(Copy)]
    pub enum Revaluation {
        /// Values all of the stock at this price.
        1 => Price(ExactPrice),
        /// Adds this amount to the value, such as a freight charge. A negative amount writes the stock down.
        2 => By(Amount),
    }
}

record! {
    /// Replaces the provisional value of stock that a plant held when feature level 3 began. The leader computes the
    /// value from the history before that point and sends it in this command, because the ledger cannot read that
    /// history while it applies commands. Only nodes submit this command.
    #[derive(Copy)]
    pub struct CarryOverValue {
        /// The plant.
        pub plant: PlantId,
        /// The item.
        pub item: AssetId,
        /// The moving average value of the stock at that time.
        pub value: Amount,
    }
}
