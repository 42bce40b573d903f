//! The lists of recent [cost layers](Layer).

use crate::codec::record;
use crate::event::Valuation;

pub use crate::event::{Layer, LayerKind, Reference, TransferLeg};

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

    /// Puts back a part that [`Self::take_parts`] has removed.
    pub fn put_back(&mut self, part: Layer) {
        match self.layers.iter_mut().rfind(|it| (it.kind, it.reference) == (part.kind, part.reference)) {
            Some(layer) => layer.goods += part.goods,
            None => {
                let later = self.layers.iter().position(|it| it.reference.event > part.reference.event);
                self.layers.insert(later.unwrap_or(self.layers.len()), part);
            }
        }
    }

    /// Returns the sum of the selected layers.
    pub fn sum(&self, is_selected: impl Fn(&Layer) -> bool) -> Valuation {
        self.layers.iter().filter(|layer| is_selected(layer)).map(|layer| layer.goods).sum()
    }
}
