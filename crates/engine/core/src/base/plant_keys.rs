//! The keys of the plants' values in the table of pieces.

use crate::codec::{record, tagged};
use crate::table::{HashSeed, Key};
use crate::types::{AccountId, AssetId, Code, PlantId, PurchaseId, Sequence, StockCause, ValueStage, WorkOrderId};

tagged! {
    /// The key of a stored part of the valuation state.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum ValueKey {
        /// The sequence of the event with which the valuation began. The sequence is in the key, and the stored value
        /// is only a placeholder.
        1 => Since(Sequence),
        /// A running total.
        2 => Total(TotalKey),
        /// The stock of an item.
        3 => Stock(StockKey),
        /// The opening stock of an item, while its value is provisional.
        4 => Provisional(StockKey),
        /// The recent receipts of an item that have not been assigned to a purchase.
        5 => Receipts(StockKey),
        /// The recent deliveries of an item to an account, including transfers from other plants.
        6 => Deliveries(DeliveryKey),
        /// The goods that were received against an ordered purchase.
        7 => Purchase(PurchaseId),
        /// A material or an operation of a work order.
        8 => Input(InputKey),
        /// The newest units that a work order has finished.
        9 => Output(WorkOrderId),
        /// The lots that have come back from the recent deliveries of an item to an account.
        10 => Returns(DeliveryKey),
        /// A transfer or a trade of which a return or a purchase has taken units. The stored value is whether that also keeps
        /// the other units from being undone.
        11 => Returned(Sequence),
        /// The units of a trade whose cost no longer follows its price.
        12 => Detached(Sequence),
        /// Merged deliveries of which a return has brought back goods. The stored value is only a placeholder.
        13 => MergedReturned(DeliveryKey),
        /// The units that have come back at the cost of the newest deliveries, whatever their lots.
        14 => Unmatched(DeliveryKey),
        /// The last event by which a late price changed the costs of an item's earlier movements.
        15 => Repriced(AssetId),
        /// Older units that a work order has finished.
        16 => OutputPage(OutputPage),
        /// The event that made an account a location, from feature level 4.
        17 => LocationSince(AccountId),
        /// The recent receipts of purchases that have ended or were never ordered, from feature level 5.
        18 => Bought(StockKey),
    }
}

record! {
    /// The key of a running total.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct TotalKey {
        /// The plant and the item.
        pub stock: StockKey,
        /// The stage.
        pub stage: ValueStage,
        /// The cause.
        pub cause: StockCause,
    }
}

record! {
    /// An item in a plant.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct StockKey {
        /// The plant.
        pub plant: PlantId,
        /// The item.
        pub item: AssetId,
    }
}

record! {
    /// An item that was delivered to an account.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct DeliveryKey {
        /// The item.
        pub item: AssetId,
        /// The receiver.
        pub account: AccountId,
    }
}

record! {
    /// An input of a work order.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct InputKey {
        /// The work order.
        pub order: WorkOrderId,
        /// The input.
        pub input: Input,
    }
}

record! {
    /// A full page of a work order's finished units.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct OutputPage {
        /// The work order.
        pub order: WorkOrderId,
        /// The page's index, oldest first.
        pub index: u32,
    }
}

tagged! {
    /// The key of a stored fact about the origin of goods. A key that contains a lot number is so long that a piece
    /// of the maximum size would not fit in the same storage record. This is safe only because the value stored under
    /// such a key is one byte.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum OriginKey {
        /// An account received a lot-tracked asset without storing its lots, because it is an issuer or was overdrawn.
        1 => Receiver(Receiver),
        /// A lot went back into a work order because its completion was undone.
        2 => Undone(OrderLot),
        /// A blocked lot was released for one work order.
        3 => Released(OrderLot),
        /// The largest `Content` of a component (second) in a product (first), where it exceeded the BOM.
        4 => Content(ItemPair),
        /// The `Substitute` (second) with which a work order last replaced an item (first).
        5 => Substitute(ItemPair),
        /// A work order has not used up a lot that was issued to it manually.
        6 => Unconsumed(OrderLot),
        /// The `Quantity` that a started order still had to make when its requirement for a component last rose.
        7 => Addition(OrderItem),
        /// A supplier that is not a `Receiver` took back a lot that is not blocked.
        8 => SentBack(SupplierLot),
    }
}

record! {
    /// An issuer or an overdrawn account, and an asset that it received.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct Receiver {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
    }
}

record! {
    /// A lot in a work order.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct OrderLot {
        /// The order.
        pub work_order: WorkOrderId,
        /// The asset.
        pub asset: AssetId,
        /// The lot number.
        pub number: Code,
    }
}

record! {
    /// Two related items.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct ItemPair {
        /// The product, or the replaced item.
        pub first: AssetId,
        /// The component, or the substitute.
        pub second: AssetId,
    }
}

record! {
    /// A component of a work order.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct OrderItem {
        /// The order.
        pub work_order: WorkOrderId,
        /// The component.
        pub component: AssetId,
    }
}

record! {
    /// A lot that a supplier holds.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct SupplierLot {
        /// The asset.
        pub asset: AssetId,
        /// The lot number.
        pub number: Code,
        /// The supplier.
        pub account: AccountId,
    }
}

record! {
    /// The key of a block of expired lots.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct BlockKey {
        /// The asset.
        pub asset: AssetId,
        /// The block's lowest lot number.
        pub first: Code,
    }
}

record! {
    /// An account that receives an item from a plant.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct ReceiverKey {
        /// The item.
        pub item: AssetId,
        /// The plant.
        pub plant: PlantId,
        /// The account.
        pub receiver: AccountId,
    }
}

tagged! {
    /// A source of a work order's cost.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum Input {
        /// A component.
        1 => Material(AssetId),
        /// The operation with this index.
        2 => Operation(u32),
    }
}

impl Key for StockKey {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.plant.0.into(), self.item.0.into())
    }
}

impl Key for TotalKey {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        let stock = u64::from(self.stock.plant.0) << u32::BITS | u64::from(self.stock.item.0);
        seed.words(stock, u16::from_le_bytes([self.stage.number(), self.cause.number()]).into())
    }
}

impl Key for DeliveryKey {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        (self.account, self.item).hash(seed)
    }
}

impl Key for InputKey {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        let (Input::Material(AssetId(number)) | Input::Operation(number)) = self.input;
        seed.words(self.order.0, number.into())
    }
}

impl Key for OutputPage {
    #[inline]
    fn hash(self, seed: HashSeed) -> u32 {
        seed.words(self.order.0, self.index.into())
    }
}
