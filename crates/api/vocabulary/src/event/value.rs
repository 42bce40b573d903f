//! Events for the value of stock and work in progress.

use super::{EventBody, Layer, RecordView};
use crate::codec::record;
use crate::types::{AccountId, Amount, AssetId, PlantId, Sequence, StockCause, StockMoveKind, ValueStage, WorkOrderId};

record! {
    /// The changes in value that the preceding events of the record caused.
    pub struct StockValued {
        /// The changes. If several have the same plant, item, stage and cause, the `total` of the last of them is the
        /// total after this event.
        pub changes: Vec<ValueChange>,
    }
    optional {
        /// If the record returns goods by lot, or to a supplier: the earlier movements whose costs it used. Only the
        /// ledger reads them, when it follows a late price.
        1 => pub returned: Vec<ReturnedUnits>,
        /// If the record books a late price: its shares of the earlier transfers and trades. Only the ledger reads them,
        /// when it undoes one of those.
        2 => pub repriced: Vec<RepricedItem>,
        /// If the record's stock movement returns goods, from feature level 5: the cost layers that it took. Only the ledger
        /// reads them, when it cancels the movement.
        3 => pub taken: Vec<Layer>,
    }
}

record! {
    /// The changes that one record made to the costs of an item's earlier movements.
    pub struct RepricedItem {
        /// The item.
        pub item: AssetId,
        /// An event of the previous such record, or zero.
        pub previous: Sequence,
        /// The changes.
        pub shares: Vec<LateShare>,
    }
}

record! {
    /// A change to the cost of an earlier movement.
    #[derive(Copy)]
    pub struct LateShare {
        /// The movement's event.
        pub event: Sequence,
        /// Whether the change is to the cost at which the goods left a plant, or to that at which they entered one.
        pub has_left: bool,
        /// The quantity that moved, and the change in its value.
        pub goods: Valuation,
    }
}

record! {
    /// Units of a delivery or a receipt that go back.
    #[derive(Copy)]
    pub struct ReturnedUnits {
        /// The event that moved them, or zero for the merged movements.
        pub event: Sequence,
        /// The quantity.
        pub quantity: i128,
    }
}

record! {
    /// A change to the value of an item in a plant. Values are in the smallest unit of the item's currency.
    #[derive(Copy)]
    pub struct ValueChange {
        /// The plant.
        pub plant: PlantId,
        /// The item in stock, or the product of the work in progress.
        pub item: AssetId,
        /// Whether the change is to stock or to work in progress.
        pub stage: ValueStage,
        /// The cause.
        pub cause: StockCause,
        /// The work order that caused the change, if any.
        pub work_order: Option<WorkOrderId>,
        /// The change. Its quantity is zero for work in progress.
        pub change: Valuation,
        /// The sum of all changes of this plant, item, stage and cause so far, including this one.
        pub total: Valuation,
    }
}

record! {
    /// A quantity of an item and its value in the smallest unit of the item's currency.
    #[derive(Copy, Default)]
    pub struct Valuation {
        /// The quantity.
        pub quantity: i128,
        /// The value.
        pub value: i128,
    }
}

impl EventBody {
    /// Returns the changes in value that the event reports.
    #[must_use]
    #[inline]
    pub fn value_changes(&self) -> &[ValueChange] {
        if let Self::StockValued(valued) = self { &valued.changes } else { &[] }
    }
}

impl<'a> RecordView<'a> {
    /// Returns the changes in value that the record reports.
    #[inline]
    pub fn value_changes(self) -> impl Iterator<Item = &'a ValueChange> {
        self.bodies().flat_map(EventBody::value_changes)
    }

    /// Returns the cost layers that the record's return took.
    #[inline]
    pub fn taken_layers(self) -> impl Iterator<Item = &'a Layer> {
        self.bodies().flat_map(|body| if let EventBody::StockValued(it) = body { &it.taken[..] } else { &[] })
    }

    /// Returns the items that the record repriced.
    #[inline]
    pub fn repriced_items(self) -> impl Iterator<Item = &'a RepricedItem> {
        self.bodies().flat_map(|body| if let EventBody::StockValued(it) = body { &it.repriced[..] } else { &[] })
    }
}

/// A list of events that a late cost or a cancellation follows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ValueTopic {
    /// The events that report a change of a plant's stock of an item, for one cause.
    Stock(PlantId, AssetId, StockCause),
    /// The events of a work order.
    WorkOrder(WorkOrderId),
    /// The counts of an item in a location that found no difference, and so changed no value.
    MatchingCount(AccountId, AssetId),
}

impl ValueTopic {
    /// Returns the topics that list an event.
    #[inline]
    pub fn of(body: &EventBody) -> impl Iterator<Item = Self> {
        let own = match body {
            EventBody::StockMoved(it) => it.is_matching_count().then_some(Self::MatchingCount(it.location, it.asset)),
            _ => body.work_order().map(|order| Self::WorkOrder(order.id)),
        };
        body.value_changes().iter().filter_map(ValueChange::topic).chain(own)
    }
}

impl super::StockMoved {
    /// Returns whether this is a count that found no difference.
    #[must_use]
    pub fn is_matching_count(&self) -> bool {
        self.kind == StockMoveKind::Count && self.quantity.0 == 0
    }
}

impl ValueChange {
    /// Returns the topic under which the history finds this change, if any.
    #[inline]
    pub fn topic(&self) -> Option<ValueTopic> {
        (self.stage == ValueStage::Stock).then_some(ValueTopic::Stock(self.plant, self.item, self.cause))
    }
}

impl StockCause {
    /// Classifies an event that changed stock by `amount`. `is_location` returns whether an account is a location of
    /// any plant.
    #[must_use]
    pub fn of(event: &EventBody, amount: Amount, is_location: impl Fn(AccountId) -> bool) -> Self {
        match event {
            EventBody::StockMoved(moved) => match moved.cancels.map_or(moved.kind, |original| original.kind) {
                // A transfer between plants is received like a purchase.
                StockMoveKind::Receipt | StockMoveKind::Return if is_location(moved.from) && is_location(moved.to) => {
                    Self::Moved
                }
                StockMoveKind::Receipt | StockMoveKind::Return => Self::Supplied,
                StockMoveKind::Issue => Self::Issued,
                StockMoveKind::Adjustment => Self::Adjusted,
                StockMoveKind::Count => Self::Counted,
                StockMoveKind::Scrap => Self::Scrapped,
                StockMoveKind::Move | StockMoveKind::Cancellation => Self::Moved,
                StockMoveKind::Disassembly => Self::Disassembled,
            },
            EventBody::WorkOrderCompleted(_) | EventBody::OperationReported(_) if amount > Amount(0) => Self::Made,
            EventBody::CompletionUndone(_) => Self::Made,
            EventBody::WorkOrderCompleted(_)
            | EventBody::OperationReported(_)
            | EventBody::MaterialsIssued(_)
            | EventBody::MaterialsReturned(_) => Self::Consumed,
            EventBody::Trade(_) | EventBody::TradeSettled(_) | EventBody::TradeCancelled(_) => Self::Traded,
            _ => Self::Transferred,
        }
    }
}
