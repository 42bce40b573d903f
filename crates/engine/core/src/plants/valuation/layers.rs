//! Cost layers: the recent movements that a later command can undo or reprice, each with its own cost.

use crate::codec::{numbered, record};
use crate::event::Valuation;
use crate::types::{Code, CommandId, Sequence};

/// The maximum number of layers in one list. If a list would exceed it, the two oldest layers of the same kind are
/// merged at their average cost.
#[derive(Debug, Clone, Copy, Default)]
pub enum LayersMax {
    #[default]
    AtLevel3 = 16,
    FromLevel4 = 256,
}

const _: () =
    assert!(LayersMax::AtLevel3 as usize >= LayerKind::ALL.len(), "a full list must have two layers of the same kind");

impl LayersMax {
    /// Returns the number of further layers that are merged together, because a merge rewrites the whole stored list.
    const fn slack(self) -> usize {
        match self {
            Self::AtLevel3 => 0,
            Self::FromLevel4 => 64,
        }
    }
}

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

record! {
    /// A list of layers.
    #[derive(Default)]
    pub struct Layers {
        /// The layers, oldest first.
        pub layers: Vec<Layer>,
    }
}

impl Layers {
    /// Adds the newest layer, unless it has no goods.
    pub fn push(&mut self, most: LayersMax, kind: LayerKind, reference: Reference, goods: Valuation) {
        let layers = &mut self.layers;
        layers.extend((goods.quantity > 0).then_some(Layer { kind, reference, goods }));
        if layers.len() <= most as usize + most.slack() {
            return;
        }
        while layers.len() > most as usize {
            let mut pairs = (1..layers.len()).flat_map(|newer| (0..newer).map(move |older| (older, newer)));
            let pair = pairs.find(|&(older, newer)| layers[older].kind == layers[newer].kind);
            let (older, newer) = pair.expect("there are more layers than kinds");
            let merged = layers.remove(newer).goods + layers[older].goods;
            layers[older] = Layer { reference: Reference::default(), goods: merged, ..layers[older] };
        }
    }

    /// Removes up to `quantity` units, and returns the removed parts. Layers with a lower rank go first, and within a
    /// rank the newest. Layers without a rank stay.
    pub fn take_parts(&mut self, mut quantity: i128, rank: impl Fn(&Layer) -> Option<u8>) -> Vec<Layer> {
        let mut ranked: Vec<_> = self.layers.iter_mut().rev().filter_map(|it| Some((rank(it)?, it))).collect();
        ranked.sort_by_key(|(rank, _)| *rank);
        let mut parts = Vec::new();
        for (_, layer) in ranked {
            if quantity > 0 {
                let goods = layer.goods.split_off(quantity);
                quantity -= goods.quantity;
                parts.push(Layer { goods, ..*layer });
            }
        }
        self.layers.retain(|layer| layer.goods.quantity > 0);
        parts
    }

    /// Like [`Self::take_parts`], but returns the sum of the parts.
    pub fn take(&mut self, quantity: i128, rank: impl Fn(&Layer) -> Option<u8>) -> Valuation {
        self.take_parts(quantity, rank).iter().map(|part| part.goods).sum()
    }

    /// Returns the sum of the selected layers.
    pub fn sum(&self, is_selected: impl Fn(&Layer) -> bool) -> Valuation {
        self.layers.iter().filter(|layer| is_selected(layer)).map(|layer| layer.goods).sum()
    }
}

impl Layer {
    /// Returns whether the layer has no reference by which a command could select it, as is the case after a merge.
    pub fn is_merged(&self) -> bool {
        self.reference == Reference::default()
    }

    /// Returns whether the layer is not known to have another lot.
    pub fn may_contain(&self, lot: Option<Code>) -> bool {
        lot.zip(self.reference.lot).is_none_or(|(wanted, own)| wanted == own)
    }

    /// Ranks the layer for a return of `lot`: that lot first, then layers that may contain it, then other lots.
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
    pub fn to_event(event: Sequence) -> Self {
        Self { event, ..Self::default() }
    }

    /// Returns whether both references name the same event or the same transfer or leg.
    pub fn matches(self, other: Self) -> bool {
        (self.event > Sequence(0) && self.event == other.event)
            || (self.transfer.is_some() && self.transfer == other.transfer)
    }
}
