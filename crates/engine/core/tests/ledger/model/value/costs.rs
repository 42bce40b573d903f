//! Models the costs that the ledger remembers for returns, undos and late prices. All of them are in one vector.

use counterfoil_core::event::Valuation;
use counterfoil_core::types::{AccountId, AssetId, Code, PurchaseId, WorkOrderId};

use super::{BOOK_RULES, Model, StockId, split};
use crate::model::undo::Original;

/// The number of costs in a list at feature level 3.
const COSTS_AT_LEVEL_3: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum List {
    /// What plants sent to an account.
    SentTo(AccountId, AssetId),
    /// What a stock received, and no purchase has taken.
    Receipts(StockId),
    Purchase(PurchaseId),
    Output(WorkOrderId),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Delivered,
    /// Delivered from negative stock, at an estimated cost.
    Uncovered,
    /// Sent to another plant, or back to a supplier by a reversal.
    Sent,
    Priced,
    Unpriced,
    /// Returned by a transfer.
    Returned,
    Good,
    /// Scrapped or lost at a completion.
    Failed,
    /// Scrapped at an operation.
    Spoilt,
}

/// The names of a movement. A merged cost has none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Label {
    /// The event. For a corrected trade, this is the original trade.
    pub event: Option<u64>,
    /// The transfer or the leg.
    pub transfer: Option<Original>,
    /// The lot, if the movement had exactly one.
    pub lot: Option<Code>,
}

impl Label {
    pub fn of_event(event: u64) -> Self {
        Self { event: Some(event), ..Self::default() }
    }
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Cost {
    pub list: List,
    pub kind: Kind,
    pub label: Label,
    /// The units that have not come back.
    pub goods: Valuation,
}

impl Cost {
    /// Returns whether this is a cost of the event or the transfer that `label` names.
    pub fn is(&self, label: Label) -> bool {
        label.event.is_some() && label.event == self.label.event
            || label.transfer.is_some() && label.transfer == self.label.transfer
    }

    pub fn is_merged(&self) -> bool {
        self.label == Label::default()
    }

    pub fn is_delivery(&self) -> bool {
        matches!(self.kind, Kind::Delivered | Kind::Uncovered)
    }

    pub fn may_have(&self, lot: Option<Code>) -> bool {
        lot.is_none() || self.label.lot.is_none() || self.label.lot == lot
    }
}

/// The costs, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct Costs(pub Vec<Cost>);

pub(super) fn total(costs: &[Cost]) -> Valuation {
    costs.iter().map(|cost| cost.goods).sum()
}

impl Costs {
    pub fn of(&self, list: List) -> impl DoubleEndedIterator<Item = &Cost> {
        self.0.iter().filter(move |cost| cost.list == list)
    }

    pub fn quantity(&self, list: List, selects: impl Fn(&Cost) -> bool) -> i128 {
        self.of(list).filter(|cost| selects(cost)).map(|cost| cost.goods.quantity).sum()
    }

    /// Removes up to `quantity` units of the selected costs, newest first.
    pub fn take(&mut self, list: List, mut quantity: i128, selects: impl Fn(&Cost) -> bool) -> Vec<Cost> {
        let mut taken = Vec::new();
        for cost in self.0.iter_mut().rev().filter(|cost| cost.list == list && selects(cost)) {
            if quantity > 0 {
                let goods = split(&mut cost.goods, quantity);
                quantity -= goods.quantity;
                taken.push(Cost { goods, ..*cost });
            }
        }
        self.0.retain(|cost| cost.goods.quantity > 0);
        taken
    }

    /// Like [`Self::take`], but prefers the costs of a lot, and then those that may contain it.
    pub fn take_lot(&mut self, list: List, quantity: i128, lot: Option<Code>, kinds: &[Kind]) -> Vec<Cost> {
        let mut taken =
            self.take(list, quantity, |it| kinds.contains(&it.kind) && lot.is_some() && it.label.lot == lot);
        taken.extend(
            self.take(list, quantity - total(&taken).quantity, |it| kinds.contains(&it.kind) && it.may_have(lot)),
        );
        taken.extend(self.take(list, quantity - total(&taken).quantity, |it| kinds.contains(&it.kind)));
        taken
    }

    /// Merges the first cost of a list that repeats a kind into the oldest cost of that kind.
    fn merge_oldest(&mut self, list: List) {
        let own: Vec<usize> = (0..self.0.len()).filter(|index| self.0[*index].list == list).collect();
        for &newer in &own {
            if let Some(&older) = own.iter().find(|older| **older < newer && self.0[**older].kind == self.0[newer].kind)
            {
                let goods = self.0.remove(newer).goods;
                self.0[older].goods += goods;
                self.0[older].label = Label::default();
                return;
            }
        }
    }
}

impl Model {
    pub(super) fn remember(&mut self, list: List, kind: Kind, label: Label, goods: Valuation) {
        if goods.quantity == 0 {
            return;
        }
        let costs = &mut self.values.costs;
        costs.0.push(Cost { list, kind, label, goods });
        if self.level < BOOK_RULES && costs.of(list).count() > COSTS_AT_LEVEL_3 {
            costs.merge_oldest(list);
        }
    }
}
