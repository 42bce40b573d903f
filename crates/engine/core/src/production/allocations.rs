//! The demand lines that each receiver's deliveries are counted against.
//!
//! An undo takes back a delivery's last units. The receiver's later deliveries would have consumed the lines of these
//! units first, so they move up, and the undo reopens the lines that are left at the end. It therefore does not matter
//! which of two equal deliveries is undone.
//!
//! The state has a receiver's allocations only while one of them is on a line of an open plan, and has a limited number
//! of them. Deliveries below feature level 4 have none, so their demand is never reopened.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use crate::codec::record;
use crate::event::{DeliveredLine, DeliverySource};
use crate::ledger::Ledger;
use crate::ledger::pieces::PieceKey;
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Day, PlanId, PlanLineId, PlantId, Quantity, Sequence};

/// The number of a receiver's last allocations that can always be undone.
const ALLOCATIONS_KEPT: usize = 256;

/// The number of older allocations that are summarised at once, because that rewrites all of them.
const ALLOCATIONS_SUMMARISED: usize = 32;

/// The allocations of each receiver, oldest first.
pub type Allocations = BTreeMap<ReceiverKey, Vec<Allocation>>;

record! {
    /// An account that receives an item from a plant.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct ReceiverKey {
        /// The item.
        pub item: AssetId,
        /// The plant.
        pub plant: PlantId,
        /// The account.
        pub receiver: AccountId,
    }
}

record! {
    /// The units of a delivery, or of consecutive deliveries that all went to one line.
    pub struct Allocation {
        /// The original of the first delivery. `None` for the summary of the oldest allocations, which cannot be
        /// undone.
        source: Option<DeliverySource>,
        /// The location that sent the units.
        sender: AccountId,
        /// The event of the first delivery.
        first: Sequence,
        /// The event of the last delivery.
        last: Sequence,
        /// The units, in the order in which a delivery consumes their lines.
        shares: Vec<Share>,
    }
}

record! {
    /// Units that are counted against one line.
    #[derive(Copy)]
    pub struct Share {
        /// The line. `None` for units in excess of all demand.
        line: Option<RankedLine>,
        quantity: Quantity,
    }
}

record! {
    /// A line, sorted in the order in which a receiver's deliveries consume lines.
    #[derive(Copy, PartialOrd, Ord)]
    struct RankedLine {
        /// Sorts the receiver's orders first, then those of its plant's other locations, and then general demand.
        group: u32,
        due: Day,
        plan: PlanId,
        line: PlanLineId,
        /// The event that closed the plan, removed the line or changed its product.
        ended: Option<Sequence>,
    }
}

/// Units of an original that a location sent to a receiver.
#[derive(Debug, Clone, Copy)]
pub struct Shipment {
    pub key: ReceiverKey,
    pub sender: AccountId,
    pub source: DeliverySource,
    pub quantity: u64,
}

impl ReceiverKey {
    pub(super) fn all_of((item, plant): (AssetId, PlantId)) -> RangeInclusive<Self> {
        Self { item, plant, receiver: AccountId(0) }..=Self { item, plant, receiver: AccountId(u64::MAX) }
    }
}

impl Share {
    /// Returns the line and the quantity, unless the units are in excess or the line has ended.
    pub(super) fn on_line(&self) -> Option<(PlanId, PlanLineId, Quantity)> {
        self.line.filter(|it| it.ended.is_none()).map(|it| (it.plan, it.line, self.quantity))
    }

    fn ended_before(&self, event: Sequence) -> bool {
        self.line.and_then(|it| it.ended).is_some_and(|ended| ended < event)
    }
}

/// Sorts shares, and adds up those of one line.
fn normalise(shares: &mut Vec<Share>) {
    shares.sort_by_key(|share| (share.line.is_none(), share.line));
    shares.dedup_by(|next, kept| {
        let is_same = next.line == kept.line;
        kept.quantity.0 += if is_same { next.quantity.0 } else { 0 };
        is_same
    });
}

fn total(shares: &[Share]) -> u64 {
    shares.iter().fold(0, |sum, share| sum.saturating_add(share.quantity.0))
}

impl Allocation {
    pub(super) fn shares(&self) -> &[Share] {
        &self.shares
    }

    /// Returns whether the units fit in an amount, so that the sum of two allocations cannot overflow. A summary is
    /// never added to another.
    pub(super) fn is_in_range(&self) -> bool {
        self.source.is_none() || i64::try_from(total(&self.shares)).is_ok()
    }

    /// Returns whether every delivery is its own original, unlike a capture, a correction or an undone reversal.
    fn is_original(&self) -> bool {
        self.source == Some(DeliverySource::Event(self.first))
    }

    /// Returns whether the allocation has units of a shipment's original. An event between two deliveries is not one of
    /// them if its sender joined the plant later.
    fn includes(&self, shipment: &Shipment) -> bool {
        let is_between = matches!(shipment.source, DeliverySource::Event(it) if (self.first..=self.last).contains(&it));
        self.source == Some(shipment.source) || self.is_original() && is_between && self.sender == shipment.sender
    }

    /// Returns this allocation and the next as one, if their units are interchangeable.
    fn joined(&self, next: &Self) -> Option<Self> {
        let is_alike = self.source == next.source || self.is_original() && next.is_original();
        let mut shares = (is_alike && self.sender == next.sender).then(|| [&self.shares[..], &next.shares].concat())?;
        normalise(&mut shares);
        Some(Self { last: next.last, shares, ..*self }).filter(|it| it.shares.len() == 1 && it.is_in_range())
    }

    fn take_last(&mut self, mut quantity: u64) -> Vec<Share> {
        let mut taken = Vec::new();
        while let Some(share) = self.shares.pop_if(|_| quantity > 0) {
            let part = quantity.min(share.quantity.0);
            quantity -= part;
            taken.push(Share { quantity: Quantity(part), ..share });
            let rest = Quantity(share.quantity.0 - part);
            self.shares.extend((rest.0 > 0).then_some(Share { quantity: rest, ..share }));
        }
        taken
    }
}

/// Removes a shipment, as the last units of its original, from a receiver's allocations. Returns the number of units
/// that it found, and the shares to reopen, last first.
pub(super) fn take_back(
    allocations: &mut Vec<Allocation>,
    shipment: &Shipment,
) -> Result<(u64, Vec<Share>), Rejection> {
    let (mut missing, mut reopened) = (shipment.quantity, Vec::new());
    for index in (0..allocations.len()).rev() {
        if missing > 0 && allocations[index].source.is_none() {
            return Err(Rejection::DemandRefilled);
        }
        if missing > 0 && allocations[index].includes(shipment) {
            let mut free = allocations[index].take_last(missing);
            missing -= total(&free);
            for later in &mut allocations[index + 1..] {
                free.retain(|share| !share.ended_before(later.first));
                later.shares.extend(&free);
                normalise(&mut later.shares);
                free = later.take_last(total(&free));
            }
            reopened.extend(free.into_iter().filter(|share| share.on_line().is_some()));
        }
    }
    allocations.retain(|it| !it.shares.is_empty() || it.source.is_none());
    normalise(&mut reopened);
    reopened.reverse();
    Ok((shipment.quantity - missing, reopened))
}

impl Ledger {
    pub(super) fn allocations_of(&self, key: ReceiverKey) -> Vec<Allocation> {
        self.production.allocations.get(&key).cloned().unwrap_or_default()
    }

    /// Notes that the event `movement` delivered a shipment, and that its first units consumed `lines`.
    pub(super) fn allocate(&mut self, shipment: Shipment, movement: Sequence, lines: &[DeliveredLine]) {
        let Shipment { key, sender, source, quantity } = shipment;
        let share = |it: &DeliveredLine| Share { line: Some(self.ranked(key.receiver, it)), quantity: it.quantity };
        let mut shares: Vec<Share> = lines.iter().map(share).collect();
        let excess = Quantity(quantity - total(&shares));
        shares.extend((excess.0 > 0).then_some(Share { line: None, quantity: excess }));
        let mut new = Allocation { source: Some(source), sender, first: movement, last: movement, shares };

        let mut allocations = self.allocations_of(key);
        // Only the deliveries before the end of a line can move up to it, so they stay apart from later ones.
        let ends = allocations.iter().flat_map(Allocation::shares).filter_map(|share| share.line?.ended);
        let last_end = ends.max();
        if let Some(joined) = allocations.last().filter(|it| last_end < Some(it.first)).and_then(|it| it.joined(&new)) {
            allocations.pop();
            new = joined;
        }
        allocations.push(new);
        if allocations.len() >= ALLOCATIONS_KEPT + ALLOCATIONS_SUMMARISED {
            let (first, last) = (allocations[0].first, allocations[ALLOCATIONS_SUMMARISED - 1].last);
            let oldest = allocations.drain(..ALLOCATIONS_SUMMARISED).flat_map(|it| it.shares);
            let mut shares = oldest.filter(|share| share.on_line().is_some()).collect();
            normalise(&mut shares);
            allocations.insert(0, Allocation { source: None, sender, first, last, shares });
        }
        self.set_allocations(key, allocations);
    }

    fn ranked(&self, receiver: AccountId, delivered: &DeliveredLine) -> RankedLine {
        let DeliveredLine { plan, line, .. } = *delivered;
        let plans = &self.production.plans;
        let due = plans.lines[plans.line_slot(plan, line).expect("the line was just consumed")].line.due;
        let locations = self.plant_of(receiver).map_or(&[][..], |plant| &plant.locations);
        let customer = self.customer_of(plan);
        let group = (0..).zip([&receiver].into_iter().chain(locations)).find(|it| Some(*it.1) == customer);
        RankedLine { group: group.map_or(u32::MAX, |it| it.0), due, plan, line, ended: None }
    }

    /// Notes that the next event ends these lines of a plan. A new line can then reuse a number.
    pub(super) fn end_allocated_lines(&mut self, plan: Slot, lines: &BTreeSet<PlanLineId>) {
        let (plans, event) = (&self.production.plans, self.next_sequence());
        let entry = &plans.entries[plan];
        let rows = lines.iter().map(|line| &plans.lines[entry.lines[line]]);
        let items: BTreeSet<_> = rows.filter(|row| row.delivered.0 > 0).map(|row| row.line.product).collect();
        let (id, plant) = (entry.plan.id, entry.plan.plant);
        let ends = |share: &Share| share.on_line().is_some_and(|(plan, line, _)| plan == id && lines.contains(&line));
        let receivers =
            items.into_iter().flat_map(|item| self.production.allocations.range(ReceiverKey::all_of((item, plant))));
        let affected = receivers.filter(|(_, allocations)| allocations.iter().flat_map(Allocation::shares).any(ends));
        for key in affected.map(|(key, _)| *key).collect::<Vec<_>>() {
            let mut allocations = self.allocations_of(key);
            for share in allocations.iter_mut().flat_map(|it| &mut it.shares).filter(|share| ends(share)) {
                share.line = share.line.map(|line| RankedLine { ended: Some(event), ..line });
            }
            self.set_allocations(key, allocations);
        }
    }

    /// Replaces a receiver's allocations in a way that a chain can roll back.
    pub(super) fn set_allocations(&mut self, key: ReceiverKey, allocations: Vec<Allocation>) {
        let before = self.store_allocations(key, allocations);
        self.undo.allocations_changed(key, before);
    }

    /// Stores a receiver's allocations, unless no undo can reopen any of them. Returns the previous ones.
    pub(crate) fn store_allocations(&mut self, key: ReceiverKey, allocations: Vec<Allocation>) -> Vec<Allocation> {
        let is_kept = allocations.iter().flat_map(Allocation::shares).any(|share| share.on_line().is_some());
        self.put_pieces(PieceKey::Allocations(key), is_kept.then_some(&allocations));
        let all = &mut self.production.allocations;
        if is_kept { all.insert(key, allocations) } else { all.remove(&key) }.unwrap_or_default()
    }
}
