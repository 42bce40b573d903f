//! Events that correct an earlier stock movement.

use super::{EventBody, RecordView, StockMoved};
use crate::codec::record;
use crate::command::CorrectPrice;
use crate::production::records::{Purchase, PurchaseTerms};
use crate::types::{AssetId, PlantId, Quantity, Sequence, StockMoveKind};

record! {
    /// The movement that a cancellation takes back.
    #[derive(Copy)]
    pub struct CancelledMovement {
        /// Its event.
        pub sequence: Sequence,
        /// Its kind.
        pub kind: StockMoveKind,
    }
}

record! {
    /// A receipt or a return of a purchase was cancelled. The preceding event moved the stock.
    pub struct PurchaseRestored {
        /// The purchase after the event.
        pub purchase: Purchase,
        /// Its terms, if it has been ordered from a supplier.
        pub terms: Option<PurchaseTerms>,
    }
}

record! {
    /// The price of received goods was replaced. `StockValued` follows if that changed any value.
    pub struct PriceCorrected {
        /// The command.
        pub correction: CorrectPrice,
        /// The plant that received the goods.
        pub plant: PlantId,
        /// The item.
        pub item: AssetId,
        /// The quantity that has the new price.
        pub quantity: Quantity,
    }
}

impl<'a> RecordView<'a> {
    /// Returns the stock movement of a record that has exactly one, with its event.
    #[must_use]
    pub fn stock_movement(self) -> Option<(Sequence, &'a StockMoved)> {
        let mut movements = self.events().filter_map(|(event, body, _)| match body {
            EventBody::StockMoved(moved) => Some((event, &**moved)),
            _ => None,
        });
        movements.next().filter(|_| movements.next().is_none())
    }
}
