//! Cost layers: the parts of movements that a later command can undo or reprice, each with its own cost.

use super::Valuation;
use crate::codec::{numbered, record};
use crate::types::{Code, CommandId, Sequence};

numbered! {
    /// The kind of movement in a layer. Only layers of the same kind are merged.
    pub enum LayerKind {
        /// Goods that were sold, or that left for an account outside all plants.
        Delivered = 1,
        /// Goods that arrived at a known cost.
        Priced = 2,
        /// Goods that arrived at an estimated cost.
        Unpriced = 3,
        /// Good units of a work order.
        Made = 4,
        /// Units that a completion reported as scrapped or lost.
        Scrapped = 5,
        /// Units that were spoilt at an operation, which cannot be undone.
        Spoilt = 6,
        /// Goods that a transfer or a transaction moved to another plant, or back to their supplier. Only an undo takes them.
        Moved = 7,
        /// Goods that were delivered beyond the stock, so that their cost was only an estimate.
        Uncovered = 8,
        /// Delivered goods that a transfer brought back, from feature level 4.
        Returned = 9,
    }
}

record! {
    /// A transfer, or one leg of a transaction.
    #[derive(Copy)]
    pub struct TransferLeg {
        /// The transfer or transaction.
        pub id: CommandId,
        /// The leg's number, or zero for a transfer.
        pub leg: u16,
    }
}

record! {
    /// The identifiers by which a later command, such as a reversal or a return, can refer to a movement. The default
    /// value refers to no movement.
    #[derive(Copy, Default)]
    pub struct Reference {
        /// The event. For a corrected trade, this is the original trade.
        pub event: Sequence,
        /// The transfer or the transaction's leg.
        pub transfer: Option<TransferLeg>,
        /// The lot, if the movement had exactly one.
        pub lot: Option<Code>,
    }
}

record! {
    /// The part of a movement that has not been undone.
    #[derive(Copy)]
    pub struct Layer {
        /// The kind of movement.
        pub kind: LayerKind,
        /// The movement. Merged layers have the default reference.
        pub reference: Reference,
        /// The goods. Their quantity is positive.
        pub goods: Valuation,
    }
}

impl Layer {
    /// Returns whether the layer has no reference by which a command could select it, as is the case after a merge.
    #[must_use]
    #[inline]
    pub fn is_merged(&self) -> bool {
        self.reference == Reference::default()
    }

    /// Returns whether the layer is not known to have another lot.
    #[must_use]
    #[inline]
    pub fn may_contain(&self, lot: Option<Code>) -> bool {
        lot.zip(self.reference.lot).is_none_or(|(wanted, own)| wanted == own)
    }

    /// Ranks the layer for a return of `lot`: that lot first, then layers that may contain it, then other lots.
    #[must_use]
    #[inline]
    pub fn rank_for(&self, lot: Option<Code>) -> u8 {
        match (lot, self.reference.lot) {
            (Some(_), None) => 1,
            (Some(wanted), Some(own)) if wanted != own => 2,
            _ => 0,
        }
    }
}

impl Reference {
    /// Returns the reference to an event.
    #[must_use]
    #[inline]
    pub fn to_event(event: Sequence) -> Self {
        Self { event, ..Self::default() }
    }

    /// Returns whether both references name the same event or the same transfer or leg.
    #[must_use]
    #[inline]
    pub fn matches(self, other: Self) -> bool {
        (self.event > Sequence(0) && self.event == other.event)
            || (self.transfer.is_some() && self.transfer == other.transfer)
    }
}
