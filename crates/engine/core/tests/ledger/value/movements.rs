//! The oracle's lists of earlier deliveries and receipts.

use std::collections::BTreeSet;

use counterfoil_core::event::{EventBody, Record, StockMoved, Valuation};
use counterfoil_core::types::{Code, CommandId, Sequence};

use super::oracle::take;

/// The ledger stores this many recent movements separately, and merges older ones. The oracle does not predict merged
/// costs.
const RECENT: usize = 16;

/// The ways to identify a movement: by its event's sequence, and by its transfer's id or its transaction's id and leg.
pub type Name = (Option<Sequence>, Option<(CommandId, u16)>);

#[derive(Clone, Copy, PartialEq)]
pub enum Kind {
    Priced,
    Unpriced,
    Delivered,
    /// Delivered beyond the stock.
    Uncovered,
    /// Transferred to another plant.
    Sent,
    /// Brought back by a transfer.
    Returned,
}

/// A delivery or a receipt.
#[derive(Clone, Copy)]
pub struct Movement {
    pub name: Name,
    pub lot: Option<Code>,
    pub goods: Valuation,
    pub kind: Kind,
}

impl Movement {
    pub fn has_name(&self, (event, transfer): Name) -> bool {
        (event.is_some() && event == self.name.0) || (transfer.is_some() && transfer == self.name.1)
    }
}

/// Removes up to `quantity` units from the selected movements, newest first.
pub fn take_newest(list: &mut [Movement], quantity: i128, is_selected: impl Fn(&Movement) -> bool) -> Valuation {
    let selected = list.iter_mut().rev().filter(|it| is_selected(it));
    selected.fold(Valuation::default(), |sum, it| sum + take(&mut it.goods, quantity - sum.quantity))
}

/// Removes up to `quantity` returning units: those of `lot`, then those of unknown lots, then any.
pub fn take_lot(list: &mut [Movement], quantity: i128, lot: Option<Code>) -> Valuation {
    let mut goods = take_newest(list, quantity, |it| lot.is_some() && it.lot == lot);
    goods +=
        take_newest(list, quantity - goods.quantity, |it| lot.is_some() && it.lot.is_none() && it.kind != Kind::Sent);
    goods + take_newest(list, quantity - goods.quantity, |it| it.kind != Kind::Sent)
}

/// Adds a movement, and returns whether the ledger has had to merge older ones.
pub fn remember(list: &mut Vec<Movement>, movement: Movement) -> bool {
    list.push(movement);
    list.retain(|it| it.goods.quantity > 0);
    list.len() > RECENT
}

/// Returns the lot of a stock movement, if it has exactly one.
pub fn only_lot(record: &Record, moved: &StockMoved) -> Option<Code> {
    let mut lots = BTreeSet::new();
    for body in record.view().bodies() {
        if let EventBody::LotsMoved(it) = body {
            lots.extend(it.moves.iter().filter(|it| it.asset == moved.asset).map(|it| it.lot));
        }
    }
    moved.lot.or(lots.first().copied().filter(|_| lots.len() == 1))
}
