//! Receipts that return a delivery: which one, and in which lots.

use std::collections::BTreeMap;

use super::Plants;
use super::blocking::Provenance;
use super::hooks::PlantsHooks;
use super::lots::LotPortion;
use crate::base::{Context, LedgerOf};
use crate::command::ReceiveStock;
use crate::event::{EventBody, RecordView, ReturnedUnits};
use crate::history::Original;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, CommandId, Quantity, Sequence};

/// A receipt of more lots is matched with the newest deliveries, whatever their lots.
const MATCHED_LOTS_MAX: usize = 64;

/// The number of events that an undo reads to find the returns from below feature level 4.
const EARLIER_MOVES_MAX: usize = 1 << 10;

/// The delivery that a return names.
struct Delivery {
    event: Sequence,
    /// The delivered lots, unless the delivery is archived.
    lots: Option<Vec<LotPortion>>,
    /// Whether it is known to be a stock issue, which only a return can undo.
    is_issue: bool,
    /// Whether `lots` may include units that a reversal has taken back.
    may_be_reversed: bool,
    /// If the delivery undid a refund: the payment whose goods it moved again.
    repeats: Option<CommandId>,
}

impl Delivery {
    fn read(ledger: &LedgerOf<impl PlantsHooks>, receipt: &ReceiveStock, event: Sequence, cx: &Context<'_>) -> Self {
        if let Some(lots) = ledger.lots_of_corrected_trade(event, (receipt.from, receipt.asset), cx) {
            return Self { event, lots: Some(lots), is_issue: false, may_be_reversed: false, repeats: None };
        }
        let read = |record: RecordView<'_>| {
            let own = record.lot_moves(event).iter().filter(|it| (it.to, it.asset) == (receipt.from, receipt.asset));
            let lots = own.map(|it| LotPortion {
                number: it.counted_to.unwrap_or(it.lot),
                since: event,
                quantity: it.quantity.0,
            });
            let is_issue = matches!(record.event(event), Some((EventBody::StockMoved(_), _)));
            Self {
                event,
                lots: Some(lots.collect()),
                is_issue,
                may_be_reversed: !is_issue,
                repeats: record.reversed_transactions().nth(1),
            }
        };
        cx.history().read_record(event, cx.effects, read).ok().flatten().unwrap_or(Self {
            event,
            lots: None,
            is_issue: false,
            may_be_reversed: false,
            repeats: None,
        })
    }

    fn has_one_lot(&self) -> bool {
        self.lots.as_ref().is_some_and(|lots| lots.iter().all(|part| part.number == lots[0].number))
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Rejects taking lots back from an issuer that returned them below feature level 4. Such a return left no mark, and
    /// may have taken the cost of another lot's delivery.
    pub(crate) fn check_no_earlier_return(
        &self,
        (account, asset): (AccountId, AssetId),
        lots: &[LotPortion],
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let is_issuer = || self.books.issues_goods(account);
        let mut reads = 0..EARLIER_MOVES_MAX;
        for part in lots.iter().filter(|part| part.since <= self.level_4_after() && is_issuer()) {
            let mut held = 0;
            let mut has_returned = false;
            for event in cx.history().events_of_lot(asset, part.number, self.level_4_after()) {
                // A movement's lots are in the event that follows it.
                let is_later = event > part.since.plus(1);
                if !is_later && !has_returned || reads.next().is_none() {
                    break;
                }
                let received = |record: RecordView<'_>| {
                    let moves = record.lot_moves(Sequence(event.0 - 1)).iter();
                    let own = moves.filter(|it| (it.asset, it.lot) == (asset, part.number));
                    let sign = |to, from| i128::from(to == account) - i128::from(from == account);
                    own.map(|it| sign(it.to, it.from) * i128::from(it.quantity.0)).sum::<i128>()
                };
                let received = cx.history().read_indexed(event, cx.effects, received)?;
                held += received;
                has_returned = (has_returned || received < 0) && (is_later || held < part.quantity.into());
            }
            if has_returned {
                return Err(Rejection::GoodsReturned);
            }
        }
        Ok(())
    }

    /// Executes a receipt that names its delivery.
    pub(super) fn receive_return(
        &mut self,
        receipt: &ReceiveStock,
        event: Sequence,
        reopen_demand: bool,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        self.check_delivery(receipt, event)?;
        if !self.has(Rule::UndoReplaysRecord) {
            return self.receive_stock(receipt, cx);
        }
        let delivery = Delivery::read(self, receipt, event, cx);
        let lots = if self.plants.is_tracked(receipt.asset) {
            self.lots_of_return(receipt, &delivery, cx)?
        } else {
            Vec::new()
        };
        let (lines, is_mixed) =
            if reopen_demand { self.lines_of_return(receipt, event, cx)? } else { Default::default() };
        let movement = self.next_sequence();
        self.receive_returned(receipt, &lots, cx)?;
        self.remember_return(receipt, &delivery, cx);
        for part in lots.iter().filter(|_| self.has(Rule::DocumentsRecorded)).collect::<Vec<_>>() {
            let part = ReceiveStock { lot: Some(part.number), quantity: Quantity(part.quantity), ..*receipt };
            self.note_return(&part, event);
        }
        // A reversal takes the last units, whose lines this return has reopened.
        if is_mixed && !delivery.is_issue {
            self.plants.values.forbid_undo(event);
        }
        self.undo_lines(&lines, movement, cx);
        Ok(())
    }

    /// Executes a receipt that has neither a price nor a delivery, and matches it with the deliveries to its sender.
    pub(super) fn receive_possible_return(
        &mut self,
        receipt: &ReceiveStock,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        if !self.has(Rule::UndoReplaysRecord) || self.plants.locations.contains_key(&receipt.from) {
            return self.receive_stock(receipt, cx);
        }
        let is_customer = self.balance(receipt.from, receipt.asset).is_some_and(|it| it.posted.0 > 0)
            || self.plants.has_unreturned_goods(receipt.from, receipt.asset);
        let provenance = if is_customer { Provenance::Returned } else { Provenance::Unknown };
        let event = self.next_sequence();
        self.with_provenance(provenance, |ledger| ledger.receive_stock(receipt, cx))?;
        let moves = cx.effects.last_record().expect("the command has a record").lot_moves(event);
        let keeps_lots = !self.books.issues_goods(receipt.from);
        let has_lots = (keeps_lots || receipt.lot.is_some()) && (1..=MATCHED_LOTS_MAX).contains(&moves.len());
        let by_lot = moves.iter().map(|it| ReceiveStock { lot: Some(it.lot), quantity: it.quantity, ..*receipt });
        let parts = if has_lots { by_lot.collect() } else { vec![receipt.clone()] };
        let mut matched: Vec<_> = parts.iter().flat_map(|part| self.match_return(part, cx)).collect();
        let rest = i128::from(receipt.quantity.0) - matched.iter().map(|it| it.quantity).sum::<i128>();
        let merged = self.plants.values.return_merged(receipt, rest);
        if has_lots {
            matched.extend([merged, self.plants.values.return_displaced(receipt, rest - merged.quantity)]);
            self.plants.values.matched = matched;
        }
        Ok(())
    }

    /// Keeps the newest delivery of a lot that is bought back from being undone as well.
    pub(super) fn note_repurchase(&mut self, receipt: &ReceiveStock, cx: &Context<'_>) {
        if receipt.lot.is_none() || !self.has(Rule::UndoReplaysRecord) {
            return;
        }
        let recent = self.plants.values.recent_deliveries(receipt.from, receipt.asset, receipt.lot);
        let mut deliveries = recent.into_iter().map(|(event, _)| Delivery::read(self, receipt, event, cx));
        let newest = deliveries.find(|it| self.plants.unreturned_lots(receipt, it).is_none_or(|lots| !lots.is_empty()));
        if let Some(delivery) = newest.filter(|it| !it.is_issue) {
            self.plants.values.forbid_undo(delivery.event);
        }
    }

    /// Counts goods as a return of the newest deliveries that have units of their lot left.
    fn match_return(&mut self, receipt: &ReceiveStock, cx: &Context<'_>) -> Vec<ReturnedUnits> {
        let mut matched = Vec::new();
        let mut missing = receipt.quantity.0;
        let mut is_uncertain = false;
        for (event, left) in self.plants.values.recent_deliveries(receipt.from, receipt.asset, receipt.lot) {
            let delivery = Delivery::read(self, receipt, event, cx);
            let lots = self.plants.unreturned_lots(receipt, &delivery).filter(|_| receipt.lot.is_some());
            // An archived delivery may not have had the lot, so the goods may be those of any older one.
            is_uncertain |= receipt.lot.is_some() && lots.is_none() && !self.plants.values.has_one_lot(receipt, event);
            let of_lot = lots.map_or(missing, |lots| lots.iter().map(|part| part.quantity).sum());
            let units = of_lot.min(missing).min(u64::try_from(left).unwrap_or(u64::MAX));
            if units > 0 {
                let part = ReceiveStock { quantity: Quantity(units), ..*receipt };
                self.remember_return(&part, &delivery, cx);
                matched.push(ReturnedUnits { event, quantity: units.into() });
                missing -= units;
            } else if is_uncertain {
                self.plants.values.forbid_undo(event);
            }
            if missing == 0 && !is_uncertain {
                break;
            }
        }
        matched
    }

    fn remember_return(&mut self, receipt: &ReceiveStock, delivery: &Delivery, cx: &Context<'_>) {
        if !delivery.is_issue {
            // An undo takes the last units, which may be the returned ones. That matters only if their lots differ.
            if self.plants.is_tracked(receipt.asset) && !delivery.has_one_lot() {
                self.plants.values.forbid_undo(delivery.event);
            } else {
                self.limit_undo(delivery.event);
            }
        }
        self.note_return(receipt, delivery.event);
        let values = &mut self.plants.values;
        if let Some(payment) = delivery.repeats {
            // A payment that is archived cannot be marked, but its goods may still return.
            _ = cx.history().read_changes(Original::Transaction(payment), cx.effects, |record| {
                for (event, body, _) in record.events() {
                    if matches!(body, EventBody::LegChanged(it) if (it.credit, it.asset) == (receipt.from, receipt.asset)) {
                        values.forbid_undo(event);
                    }
                }
                false
            });
        }
    }

    /// Returns the lots in which a delivery's goods come back. There are none if the command specifies the lot, which must
    /// then be one of the delivery's, or if the lot is unknown and does not matter.
    fn lots_of_return(
        &self,
        receipt: &ReceiveStock,
        delivery: &Delivery,
        cx: &Context<'_>,
    ) -> Result<Vec<LotPortion>, Rejection> {
        let ReceiveStock { asset, quantity: Quantity(quantity), lot, .. } = *receipt;
        let requires_lot = lot.is_none() && !self.has_interchangeable_lots(asset);
        let unknown = if requires_lot { Err(Rejection::LotRequired) } else { Ok(Vec::new()) };
        // If the delivery is archived, only the user knows the lot.
        let Some(delivered) = self.plants.unreturned_lots(receipt, delivery) else { return unknown };
        let total: u64 = delivered.iter().map(|part| part.quantity).sum();
        match (lot, delivered.first()) {
            (Some(_), _) if total < quantity => Err(self.explain_lot(Rejection::UnknownDelivery, asset, lot, cx)),
            (Some(_), _) => Ok(Vec::new()),
            (None, _) if total == quantity => Ok(delivered),
            (None, Some(&first)) if total > quantity && delivered.iter().all(|it| it.number == first.number) => {
                Ok(vec![LotPortion { quantity, ..first }])
            }
            (None, _) => unknown,
        }
    }
}

impl Plants {
    /// Returns the units of a delivery that a receipt can bring back, unless the delivery is archived.
    fn unreturned_lots(&self, receipt: &ReceiveStock, delivery: &Delivery) -> Option<Vec<LotPortion>> {
        let mut delivered = delivery.lots.clone()?;
        if delivery.may_be_reversed && receipt.lot.is_some() {
            // A partial reversal has taken the last units.
            let mut left = u64::try_from(self.values.unreversed(receipt, delivery.event)).unwrap_or(u64::MAX);
            for part in &mut delivered {
                part.quantity = part.quantity.min(left);
                left -= part.quantity;
            }
        }
        let returned = self.values.returned_lots(receipt, delivery.event);
        let mut returned: BTreeMap<_, _> = returned.map(|it| (it.number, it.quantity.0)).collect();
        for part in &mut delivered {
            let Some(returned) = returned.get_mut(&part.number) else { continue };
            let back = part.quantity.min(*returned);
            part.quantity -= back;
            *returned -= back;
        }
        delivered.retain(|part| part.quantity > 0 && receipt.lot.is_none_or(|lot| lot == part.number));
        Some(delivered)
    }
}
