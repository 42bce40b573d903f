//! The demand that a reversal or a cancelled or corrected trade changes, if its original is from feature level 4.
//!
//! An undo takes its units out of the receiver's [allocations](super::allocations). Undoing a reversal, or correcting a
//! reduced trade back, [puts them back](super::reallocation).

use std::ops::Range;

use super::allocations::{Allocation, Share, Shipment, total};
use super::deliveries::Consumed;
use super::hooks::PlantsHooks;
use super::reallocation::{Reallocation, Removal};
use super::undo::PlantsStep;
use crate::base::{Context, LedgerOf, ReceiverKey};
use crate::event::{
    DeliveredLine, DeliverySource, DemandDelivered, EventBody, RecordView, SettledTrade, TradeTerms, UndoneDelivery,
};
use crate::history::RecordArchived;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::types::{AccountId, AssetId, Quantity, Sequence};

/// The maximum number of a trade's versions that a correction reads.
const VERSIONS_MAX: usize = 256;

/// Units of an original that one event takes back from a receiver, or delivers to it.
#[derive(Debug, Clone, Copy)]
pub struct DemandChange {
    shipment: Shipment,
    delivers: bool,
    /// For a trade: the number of units by which it was larger earlier. `None` for a reversal.
    earlier: Option<u64>,
}

/// Returns the delivery that the reversal of an event's units `undone` changes, and whether it delivers them again.
pub(crate) fn undone_delivery(
    record: RecordView<'_>,
    event: Sequence,
    undone: Range<u64>,
) -> Option<(UndoneDelivery, bool)> {
    if !is_reversal(record) {
        let quantity = Quantity(undone.end - undone.start);
        return Some((UndoneDelivery { source: DeliverySource::Event(event), quantity }, false));
    }
    let (units, was_restored) = record.bodies().find_map(|body| match body {
        EventBody::DemandDelivered(it) if it.movement == event => Some((it.undone?, false)),
        EventBody::DemandRestored(it) if it.movement == event => Some((it.undone?, true)),
        _ => None,
    })?;
    let quantity = Quantity(undone.end.min(units.quantity.0).saturating_sub(undone.start));
    Some((UndoneDelivery { quantity, ..units }, was_restored))
}

pub(super) fn is_reversal(record: RecordView<'_>) -> bool {
    record.bodies().any(|body| matches!(body, EventBody::TransferReversed(_) | EventBody::LegReversed(_)))
}

/// Returns the largest `size` among the earlier versions of a trade, which `read` returns.
fn largest_version(
    trade: &SettledTrade,
    size: impl Fn(&TradeTerms) -> u64,
    read: impl Fn(Sequence) -> Result<Option<SettledTrade>, RecordArchived>,
) -> Result<u64, Rejection> {
    let (mut version, mut largest) = (*trade, 0);
    for _ in 0..VERSIONS_MAX {
        if version.id == version.original {
            return Ok(largest);
        }
        version = read(version.corrects)?.ok_or(Rejection::DemandRefilled)?;
        largest = largest.max(size(&version.terms));
    }
    Err(Rejection::DemandRefilled)
}

/// Returns the units that a correction adds to an item's total. A trade's units are numbered across its receivers, so those that
/// only move between the seller and the fee account keep their lines.
fn net_increases(changes: &[DemandChange]) -> Vec<Shipment> {
    let mut increases: Vec<_> = changes.iter().filter(|it| it.delivers).map(|it| it.shipment).collect();
    for reduction in changes.iter().filter(|it| !it.delivers).map(|it| it.shipment) {
        let mut left = reduction.quantity;
        for increase in increases.iter_mut().filter(|it| it.key.item == reduction.key.item) {
            let moved = left.min(increase.quantity);
            increase.quantity -= moved;
            left -= moved;
        }
    }
    increases
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns whether the original of an undo was delivered below feature level 5, so that the state has its lines.
    pub(crate) fn has_allocations(&self, change: &DemandChange) -> bool {
        self.plants.allocations.has_original_of(&change.shipment)
    }

    /// Returns whether a movement of an asset to or from an account can change demand.
    pub(crate) fn affects_demand(&self, account: AccountId, asset: AssetId) -> bool {
        self.plant_of(account).is_ok_and(|plant| self.plants.counts_deliveries((asset, plant.id)))
    }

    /// Returns the change of a reversal that moves an item from `debit` to `credit`.
    pub(crate) fn demand_of_reversal(
        &self,
        [debit, credit]: [AccountId; 2],
        item: AssetId,
        undone: Option<(UndoneDelivery, bool)>,
    ) -> Option<DemandChange> {
        let (units, delivers) = undone.filter(|it| it.0.quantity.0 > 0 && self.has(Rule::UndoRestoresDemand))?;
        let (sender, receiver) = if delivers { (debit, credit) } else { (credit, debit) };
        let key = ReceiverKey { item, plant: self.plant_of(sender).ok()?.id, receiver };
        Some(DemandChange {
            shipment: Shipment { key, sender, source: units.source, quantity: units.quantity.0 },
            delivers,
            earlier: None,
        })
    }

    /// Returns the changes of a trade that is cancelled, or that gets the terms `new`: the difference for each
    /// receiver. Both the goods and the payment can be items, and the fee account is a receiver too. `earlier` returns
    /// one of the trade's earlier versions.
    pub(crate) fn demand_of_trade(
        &self,
        trade: &SettledTrade,
        new: Option<&TradeTerms>,
        earlier: impl Fn(Sequence) -> Result<Option<SettledTrade>, RecordArchived>,
    ) -> Result<Vec<DemandChange>, Rejection> {
        let SettledTrade { original, terms: ref old, .. } = *trade;
        // An older trade may have been reduced without reopening its demand.
        if original <= self.level_4_after() {
            return Ok(Vec::new());
        }
        let shipments =
            |terms: &TradeTerms| self.shipments_of(DeliverySource::Event(original), &self.postings_of(terms));
        let (old, new) = (shipments(old), new.map(shipments).unwrap_or_default());
        let mut changes = Vec::new();
        for (own, others, delivers) in [(&old, &new, false), (&new, &old, true)] {
            for shipment in own {
                let units = |of: &[Shipment]| of.iter().find(|it| it.key == shipment.key).map_or(0, |it| it.quantity);
                let common = units(others);
                if shipment.quantity > common {
                    let shipment = Shipment { quantity: shipment.quantity - common, ..*shipment };
                    let size = |terms: &TradeTerms| units(&shipments(terms));
                    let largest = match delivers.then(|| largest_version(trade, size, &earlier)) {
                        // The versions are required only if the allocations do not account for the increase.
                        Some(Err(reason)) if self.plants.undone_units(&shipment) < shipment.quantity => {
                            return Err(reason);
                        }
                        largest => largest.and_then(Result::ok).unwrap_or(0),
                    };
                    let earlier = Some(largest.saturating_sub(common));
                    changes.push(DemandChange { shipment, delivers, earlier });
                }
            }
        }
        Ok(changes)
    }

    /// Rejects the changes of one command if an allocation is unknown.
    pub(crate) fn check_undone_demand<'a>(
        &self,
        changes: impl IntoIterator<Item = &'a DemandChange>,
    ) -> Result<(), Rejection> {
        let mut reallocation = Reallocation::new(self);
        for DemandChange { shipment, .. } in changes.into_iter().filter(|change| !change.delivers) {
            let Removal { freed, .. } = reallocation.take_back(shipment)?;
            // Each undo adds an allocation, which can summarise those that the next one requires.
            if total(&freed) > 0 && self.has(Rule::NarrowGuards) {
                let undone = Allocation::new(shipment, self.next_sequence(), freed, true);
                self.append_allocation(reallocation.get_mut(shipment.key), undone);
            }
        }
        Ok(())
    }

    /// Applies the changes of a reversal, each with the event that moved its units. A change that affects no line is
    /// reported too, because the undo of the reversal reads it.
    pub(crate) fn reverse_demand(
        &mut self,
        changes: impl IntoIterator<Item = (Sequence, DemandChange)>,
        cx: &mut Context<'_>,
    ) {
        let mut consumed = Consumed::new();
        for (movement, change) in changes {
            let (quantity, lines) = self.change_demand(movement, change, &mut consumed);
            let undone = (quantity.0 > 0).then_some(UndoneDelivery { source: change.shipment.source, quantity });
            self.emit_demand(change.delivers, DemandDelivered { lines, movement, undone, ..Default::default() }, cx);
        }
    }

    /// Applies the changes of a trade: the reductions for the event `cancellation`, and the increases for `correction`.
    pub(crate) fn revise_demand(
        &mut self,
        changes: &[DemandChange],
        (cancellation, correction): (Sequence, Option<Sequence>),
        cx: &mut Context<'_>,
    ) {
        let mut consumed = Consumed::new();
        for (movement, delivers) in [(cancellation, false)].into_iter().chain(correction.map(|event| (event, true))) {
            let own = changes.iter().filter(|change| change.delivers == delivers);
            let shipments: Vec<_> = own.clone().map(|change| change.shipment).collect();
            if delivers && self.are_final(&shipments) {
                return self.fill_lines(&net_increases(changes), None, movement, cx);
            }
            let lines: Vec<_> = own.flat_map(|change| self.change_demand(movement, *change, &mut consumed).1).collect();
            self.emit_demand(delivers, DemandDelivered { lines, movement, ..Default::default() }, cx);
        }
    }

    /// Returns the number of units that a change delivered or took out of the allocations, and their lines.
    fn change_demand(
        &mut self,
        movement: Sequence,
        DemandChange { shipment, delivers, earlier }: DemandChange,
        consumed: &mut Consumed,
    ) -> (Quantity, Vec<DeliveredLine>) {
        if delivers {
            self.ship_again(shipment, earlier.unwrap_or(0), movement, consumed);
            return (Quantity(shipment.quantity), consumed.take_lines());
        }
        let mut reallocation = Reallocation::new(self);
        let Ok(Removal { mut freed, reopened }) = reallocation.take_back(&shipment) else {
            // At feature level 4, the check misses a summary that an earlier change of the same command has made.
            assert!(!self.has(Rule::NarrowGuards), "the change was checked");
            return (Quantity(0), Vec::new());
        };
        let found = total(&freed);
        if found > 0 {
            // The record of a reversal has the number of units that were found. That of a correction does not.
            freed.extend(earlier.map(|_| Share::forgotten(shipment.quantity - found)));
            self.append_allocation(
                reallocation.get_mut(shipment.key),
                Allocation::new(&shipment, movement, freed, true),
            );
        }
        self.set_all_allocations(reallocation.changed);
        let reopen = |(plan, line, quantity): (_, _, Quantity)| {
            let at = self.plants.plans.line_slot(plan, line).expect("an allocated line exists");
            let before = self.plants.plans.lines[at].delivered;
            let delivered = Quantity(before.0 - quantity.0);
            self.record_step(PlantsStep::LineDelivered { line: at, before });
            self.plants.set_delivered(at, delivered);
            self.touch(Table::PlanLine, at);
            DeliveredLine { plan, line, product: shipment.key.item, quantity, delivered }
        };
        (Quantity(found), reopened.iter().filter_map(Share::on_line).map(reopen).collect())
    }
}
