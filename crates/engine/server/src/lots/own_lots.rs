//! Selects the lot of a return to a supplier or of an undone completion: a lot that the purchase or the work order
//! brought into stock. Products that were disassembled no longer count.

use std::collections::BTreeMap;
use std::fmt;

use super::batch::{Counter, DrawTotals};
use super::outcome::Failure;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use crate::query::PostingChain;
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::{Asset, Balance};
use counterfoil_core::types::{AccountId, Code, PlantId, PurchaseId, Quantity, Sequence, WorkOrderId};
use counterfoil_core::{Ledger, Record, Rejection, decimal};
use counterfoil_store::index::HistoryKey;

/// The maximum number of lots that an error lists.
const LOTS_LISTED_MAX: usize = 10;

/// The net quantity of each lot.
type Quantities = BTreeMap<Code, i128>;

/// A work order or a purchase.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourceId {
    WorkOrder(WorkOrderId),
    Purchase(PurchaseId),
}

impl SourceId {
    /// Returns the source whose goods an event brings into stock or takes back.
    fn of(event: &EventBody) -> Option<Self> {
        match event {
            EventBody::PurchaseReceived(it) => Some(Self::Purchase(it.purchase.id)),
            EventBody::PurchaseReturned(it) => Some(Self::Purchase(it.purchase.id)),
            EventBody::PurchaseRestored(it) => Some(Self::Purchase(it.purchase.id)),
            EventBody::WorkOrderCompleted(it) => Some(Self::WorkOrder(it.order.id)),
            EventBody::CompletionUndone(it) => Some(Self::WorkOrder(it.order.id)),
            _ => None,
        }
    }

    const fn created(self) -> Sequence {
        let (Self::WorkOrder(WorkOrderId(id)) | Self::Purchase(PurchaseId(id))) = self;
        Sequence(id)
    }
}

impl fmt::Display for SourceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::WorkOrder(id) => write!(f, "work order {id}"),
            Self::Purchase(id) => write!(f, "purchase {id}"),
        }
    }
}

/// A command that takes a source's goods back out of stock.
#[derive(Debug, Clone, Copy)]
pub struct Withdrawal {
    pub from: SourceId,
    pub quantity: Quantity,
    pub lot: Option<Code>,
    /// Whether the lot may default to the next in issue order, if that is one of the source's. Only the plain commands
    /// have this default.
    pub follows_issue_order: bool,
}

/// The state of a withdrawal's source.
#[derive(Debug)]
pub(super) struct Source {
    withdrawal: Withdrawal,
    pub plant: PlantId,
    item: Asset,
    location: AccountId,
    /// The quantity received or completed, net of earlier withdrawals.
    total: Quantity,
    balance: Option<Balance>,
    in_stock: Quantities,
    /// The lot that the issue order would take, if the withdrawal may follow it and one lot has the whole quantity.
    next_lot: Option<Code>,
    is_untracked: bool,
    draws: DrawTotals,
}

impl Withdrawal {
    /// Returns whether the source exists and its item has no lots. An item's lot tracking never changes.
    pub(super) fn is_untracked(&self, ledger: &Ledger) -> bool {
        let item = match self.from {
            SourceId::WorkOrder(id) => ledger.work_order(id).map(|view| view.order.product),
            SourceId::Purchase(id) => ledger.purchase(id).map(|purchase| purchase.item),
        };
        item.and_then(|item| ledger.item(item)).is_some_and(|item| !item.lot_tracked)
    }

    /// Returns `None` if there is nothing to check: no goods move, or the ledger will reject the source or the quantity.
    pub(super) fn source(self, ledger: &Ledger) -> Option<Source> {
        let (plant, item, location, total) = match self.from {
            SourceId::WorkOrder(id) => {
                let order = ledger.work_order(id)?.order;
                (order.plant, order.product, order.output, order.completed)
            }
            SourceId::Purchase(id) => {
                let purchase = ledger.purchase(id)?;
                (purchase.plant, purchase.item, purchase.location, purchase.received)
            }
        };
        if self.quantity == Quantity(0) || self.quantity > total {
            return None;
        }
        let may_default = self.follows_issue_order && self.lot.is_none() && ledger.has_interchangeable_lots(item);
        let next_lots = if may_default { ledger.next_lots(location, item, self.quantity) } else { Vec::new() };
        Some(Source {
            withdrawal: self,
            plant,
            item: *ledger.asset(item).expect("an item is an asset"),
            location,
            total,
            next_lot: next_lots.first().filter(|next| next.quantity == self.quantity).and_then(|next| next.lot),
            is_untracked: self.is_untracked(ledger),
            draws: DrawTotals::default(),
            balance: ledger.balance(location, item).copied(),
            in_stock: ledger.lots(location, item).map(|lot| (lot.number, lot.quantity.0.into())).collect(),
        })
    }
}

impl Source {
    /// Returns the lot to take, according to the history through event `last`.
    pub fn select(
        mut self,
        draws: DrawTotals,
        reader: &HistoryReader,
        last: Sequence,
    ) -> Result<Result<Option<Code>, Failure>, ReadFault> {
        let Withdrawal { from, quantity, lot, .. } = self.withdrawal;
        if let SourceId::WorkOrder(id) = from {
            self.draws = draws;
            self.total.0 = self.draws.left_in_order(id, Counter::Products, self.total.0);
            if quantity > self.total {
                let left = decimal::format(self.total.0.into(), self.item.scale);
                let message = format!("{from} has {left} {} left; the rest was disassembled", self.item.code);
                return Ok(Err(Failure::rule(Rejection::LotNotFromOrder, "good", &message)));
            }
        }
        if self.is_untracked {
            return Ok(Ok(lot));
        }
        // A lot's own history is usually the shortest, and suffices to accept the lot.
        if let Some(lot) = lot
            && let Some(own) = self.lots_indexed_by(HistoryKey::Lot(self.item.id, lot.into()), reader, last)?
            && own.get(&lot).is_some_and(|own| *own >= quantity.0.into())
        {
            return Ok(Ok(Some(lot)));
        }
        let own = match from {
            SourceId::WorkOrder(id) => self.lots_indexed_by(HistoryKey::WorkOrder(id), reader, last)?,
            SourceId::Purchase(_) => self.lots_in_postings(reader, last)?,
        };
        let Some(own) = own else {
            let message = format!("specify a lot of {from}: finding it would read over {LIST_EVENTS_MAX} events");
            return Ok(Err(Failure::rule(Rejection::LotRequired, "lot", &message)));
        };
        Ok(self.choose(&own))
    }

    fn choose(&self, own: &Quantities) -> Result<Option<Code>, Failure> {
        let Withdrawal { from, quantity, lot, .. } = self.withdrawal;
        // A receipt that moved no goods refers to stock that was already there, in any lot.
        let unattributed = (i128::from(self.total.0) - own.values().sum::<i128>()).max(0);
        let is_from_source = |lot: &Code| own.get(lot).unwrap_or(&0) + unattributed >= i128::from(quantity.0);
        let lot = lot.or(self.next_lot.filter(is_from_source));
        let mut candidates = if unattributed > 0 { self.in_stock.clone() } else { Quantities::new() };
        candidates.extend(own);
        if lot.is_none() && (candidates.len() > 1 || candidates.keys().any(|lot| !own.contains_key(lot))) {
            let message = format!("is required: the goods of {from} may be in lots {}", self.list(&candidates));
            return Err(Failure::rule(Rejection::LotRequired, "lot", &message));
        }
        // Without a candidate, the location has no stock, and the ledger rejects the command.
        let Some(lot) = lot.or_else(|| candidates.into_keys().next()) else { return Ok(None) };
        if !is_from_source(&lot) {
            let goods = format!("{} {}", decimal::format(quantity.0.into(), self.item.scale), self.item.code);
            let message = format!("{goods} of lot {lot} did not come from {from}; its lots: {}", self.list(own));
            return Err(Failure::rule(Rejection::LotNotFromOrder, "lot", &message));
        }
        Ok(Some(lot))
    }

    /// Formats lots with their quantities, such as `G-1 (5), G-2 (3)`.
    fn list(&self, lots: &Quantities) -> String {
        let entries =
            lots.iter().map(|(lot, quantity)| format!("{lot} ({})", decimal::format(*quantity, self.item.scale)));
        let more = (lots.len() > LOTS_LISTED_MAX).then(|| format!("and {} more", lots.len() - LOTS_LISTED_MAX));
        entries.take(LOTS_LISTED_MAX).chain(more).collect::<Vec<_>>().join(", ")
    }

    fn lots_indexed_by(
        &self,
        key: HistoryKey,
        reader: &HistoryReader,
        last: Sequence,
    ) -> Result<Option<Quantities>, ReadFault> {
        let mut scan = Scan::backward(reader, key, self.withdrawal.from.created()..=last);
        self.net_lots(EventReader::new(reader), |_| scan.next().transpose())
    }

    /// The index does not list a purchase's receipts, so this follows the postings of its location.
    fn lots_in_postings(&self, reader: &HistoryReader, last: Sequence) -> Result<Option<Quantities>, ReadFault> {
        let Some(balance) = &self.balance else { return Ok(Some(Quantities::new())) };
        let mut events = EventReader::new(reader);
        let mut chain = PostingChain::begin(balance, last, true, &mut events)?;
        self.net_lots(events, |events| chain.next(events))
    }

    /// Sums the source's lot movements in the records of the events that `next` returns, newest first. Returns `None` if
    /// there are too many events.
    fn net_lots(
        &self,
        mut events: EventReader<'_>,
        mut next: impl FnMut(&mut EventReader<'_>) -> Result<Option<Sequence>, ReadFault>,
    ) -> Result<Option<Quantities>, ReadFault> {
        let mut lots = Quantities::new();
        let mut previous = None;
        while let Some(event) = next(&mut events)?.filter(|event| *event >= self.withdrawal.from.created()) {
            if events.events_read() >= LIST_EVENTS_MAX {
                return Ok(None);
            }
            let record = events.record(event)?;
            if previous.replace(record.sequence) != Some(record.sequence) {
                self.add_movements(record, &mut lots);
            }
        }
        if let SourceId::WorkOrder(id) = self.withdrawal.from {
            for (&lot, quantity) in &mut lots {
                *quantity -= i128::from(self.draws.drawn(id, Some(lot), Counter::Products));
            }
        }
        lots.retain(|_, quantity| *quantity > 0);
        Ok(Some(lots))
    }

    fn add_movements(&self, record: &Record, lots: &mut Quantities) {
        if !record.events.iter().any(|event| SourceId::of(&event.body) == Some(self.withdrawal.from)) {
            return;
        }
        for event in &record.events {
            let EventBody::LotsMoved(event) = &event.body else { continue };
            for moved in event.moves.iter().filter(|moved| moved.asset == self.item.id) {
                if moved.to == self.location {
                    *lots.entry(moved.counted_to.unwrap_or(moved.lot)).or_default() += i128::from(moved.quantity.0);
                } else if moved.from == self.location {
                    *lots.entry(moved.lot).or_default() -= i128::from(moved.quantity.0);
                }
            }
        }
    }
}
