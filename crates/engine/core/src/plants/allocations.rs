//! The demand lines that each receiver's deliveries at feature level 4 are counted against. Later deliveries
//! [record their lines](super::filled_lines) instead.
//!
//! An undo [reallocates](super::reallocation) them, and leaves an *undone* allocation with the shares that it freed, so
//! that its own undo can put them back.
//!
//! The state has a receiver's allocations only while one of them is on a line of an open plan, or can move up to such a
//! line, and has a limited number of them. Deliveries below feature level 4 have none, so their demand is never
//! reopened.

use std::collections::{BTreeMap, BTreeSet};

use super::hooks::PlantsHooks;
use super::records::PlanLine;
use crate::base::{LedgerOf, PieceKey, ReceiverKey};
use crate::codec::record;
use crate::event::{DeliveredLine, DeliverySource};
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Day, PlanId, PlanLineId, PlanState, PlantId, Quantity, Sequence};

/// The number of a receiver's last allocations that can always be undone.
const ALLOCATIONS_KEPT: usize = 256;

/// The number of older allocations that are summarised at once, because that rewrites all of them.
const ALLOCATIONS_SUMMARISED: usize = 32;

/// The allocations of all receivers.
#[derive(Debug, Default)]
pub struct Allocations {
    /// The allocations of each receiver, oldest first.
    by_receiver: BTreeMap<ReceiverKey, Vec<Allocation>>,
    /// Each receiver's first allocation on a shared line.
    shared: BTreeSet<((AssetId, PlantId), Sequence, AccountId)>,
}

record! {
    /// The units of a delivery, or of consecutive deliveries that all went to one line.
    pub struct Allocation {
        /// The original of the first delivery. `None` for the summary of the oldest allocations, which cannot always
        /// be undone.
        pub source: Option<DeliverySource>,
        /// The location that sent the units.
        pub sender: AccountId,
        /// The event of the first delivery.
        pub first: Sequence,
        /// The event of the last delivery.
        pub last: Sequence,
        /// The units, in the order in which a delivery consumes their lines.
        pub shares: Vec<Share>,
        /// Whether an undo freed the units. They then count against no line, and the events are that of the undo.
        pub is_undone: bool,
    }
}

record! {
    /// Units that are counted against one line.
    #[derive(Copy)]
    pub struct Share {
        /// The line. `None` for units in excess of all demand.
        pub line: Option<RankedLine>,
        pub quantity: Quantity,
    }
}

record! {
    /// A line, sorted in the order in which a receiver's deliveries consume lines.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct RankedLine {
        /// Sorts the receiver's orders first, then those of its plant's other locations, and then general demand.
        pub group: u32,
        pub due: Day,
        pub plan: PlanId,
        pub line: PlanLineId,
        /// The event that closed the plan, removed the line or changed its product.
        pub ended: Option<Sequence>,
        /// The customer of the line's plan.
        pub customer: Option<AccountId>,
        /// Whether several accounts can consume the line: it is general demand, or the order of a plant's location.
        pub is_shared: bool,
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
    pub(super) const fn of(self) -> (AssetId, PlantId) {
        (self.item, self.plant)
    }
}

impl Allocations {
    pub fn is_empty(&self) -> bool {
        self.by_receiver.is_empty()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&ReceiverKey, &Vec<Allocation>)> {
        self.by_receiver.iter()
    }

    pub(super) fn get(&self, key: ReceiverKey) -> &[Allocation] {
        self.by_receiver.get(&key).map_or(&[], Vec::as_slice)
    }

    /// Returns whether the original of a shipment has, or had, units in an allocation.
    pub(super) fn has_original_of(&self, shipment: &Shipment) -> bool {
        self.get(shipment.key).iter().any(|it| match (it.source, shipment.source) {
            (None, DeliverySource::Event(original)) => original <= it.last,
            (source, original) => source == Some(original) || it.includes(shipment),
        })
    }

    /// Returns the allocations of all receivers of a plant's item.
    pub(super) fn of_item(&self, of: (AssetId, PlantId)) -> impl Iterator<Item = (&ReceiverKey, &Vec<Allocation>)> {
        let key = |receiver| ReceiverKey { item: of.0, plant: of.1, receiver: AccountId(receiver) };
        self.by_receiver.range(key(0)..=key(u64::MAX))
    }

    /// Returns the event of an item's first allocation on a shared line.
    pub(super) fn shared_since(&self, of: (AssetId, PlantId)) -> Option<Sequence> {
        self.shared.range((of, Sequence(0), AccountId(0))..).next().filter(|it| it.0 == of).map(|it| it.1)
    }

    /// Returns whether an undo can still change demand through a receiver's allocations.
    fn is_required(&self, key: ReceiverKey, allocations: &[Allocation]) -> bool {
        allocations.iter().flat_map(|it| &it.shares).any(|share| share.on_line().is_some())
            || allocations.last().zip(self.shared_since(key.of())).is_some_and(|(it, since)| it.last > since)
    }

    /// Replaces a receiver's allocations, and returns the previous ones.
    pub fn replace(&mut self, key: ReceiverKey, allocations: Vec<Allocation>) -> Vec<Allocation> {
        let entry = |allocations: &[Allocation]| {
            let first = allocations.iter().find(|it| it.shares.iter().any(Share::is_on_shared_line))?;
            Some((key.of(), first.first, key.receiver))
        };
        if let Some(old) = entry(self.get(key)) {
            self.shared.remove(&old);
        }
        self.shared.extend(entry(&allocations));
        let all = &mut self.by_receiver;
        if allocations.is_empty() { all.remove(&key) } else { all.insert(key, allocations) }.unwrap_or_default()
    }
}

impl Share {
    pub(super) const fn excess(quantity: u64) -> Self {
        Self { line: None, quantity: Quantity(quantity) }
    }

    /// Returns a share for units whose allocation is no longer stored.
    pub(super) const fn forgotten(quantity: u64) -> Self {
        let (due, plan, line, ended) = (Day(i32::MIN), PlanId(0), PlanLineId(0), Some(Sequence(0)));
        let line = RankedLine { group: 0, due, plan, line, ended, customer: None, is_shared: false };
        Self { line: Some(line), quantity: Quantity(quantity) }
    }

    pub(super) const fn with_quantity(self, quantity: u64) -> Self {
        Self { quantity: Quantity(quantity), ..self }
    }

    /// Returns the line and the quantity, unless the units are in excess or the line has ended.
    pub(super) fn on_line(&self) -> Option<(PlanId, PlanLineId, Quantity)> {
        self.line.filter(|it| it.ended.is_none()).map(|it| (it.plan, it.line, self.quantity))
    }

    pub(super) fn is_on_shared_line(&self) -> bool {
        self.line.is_some_and(|it| it.is_shared && it.ended.is_none())
    }
}

/// Sorts shares, adds up those of one line, and removes empty ones.
pub(super) fn normalise(shares: &mut Vec<Share>) {
    shares.retain(|share| share.quantity.0 > 0);
    shares.sort_by_key(|share| (share.line.is_none(), share.line));
    shares.dedup_by(|next, kept| {
        let is_same = next.line == kept.line;
        kept.quantity.0 = kept.quantity.0.saturating_add(if is_same { next.quantity.0 } else { 0 });
        is_same
    });
}

pub(super) fn total(shares: &[Share]) -> u64 {
    shares.iter().fold(0, |sum, share| sum.saturating_add(share.quantity.0))
}

/// Removes up to `quantity` units from the end of `shares`, and returns them.
pub(super) fn take_last(shares: &mut Vec<Share>, mut quantity: u64) -> Vec<Share> {
    let mut taken = Vec::new();
    while let Some(share) = shares.pop_if(|_| quantity > 0) {
        let part = quantity.min(share.quantity.0);
        quantity -= part;
        taken.push(share.with_quantity(part));
        shares.extend((share.quantity.0 > part).then(|| share.with_quantity(share.quantity.0 - part)));
    }
    taken
}

impl Allocation {
    pub(super) fn new(shipment: &Shipment, event: Sequence, mut shares: Vec<Share>, is_undone: bool) -> Self {
        normalise(&mut shares);
        Self { source: Some(shipment.source), sender: shipment.sender, first: event, last: event, shares, is_undone }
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
    pub(super) fn includes(&self, shipment: &Shipment) -> bool {
        let is_between = matches!(shipment.source, DeliverySource::Event(it) if (self.first..=self.last).contains(&it));
        !self.is_undone
            && (self.source == Some(shipment.source)
                || self.is_original() && is_between && self.sender == shipment.sender)
    }

    /// Returns this allocation and the next as one, if their units are interchangeable. Deliveries that compete with
    /// those to other receivers are not interchangeable if the lines may have changed between them.
    fn joined(&self, next: &Self, planning_changed: Sequence) -> Option<Self> {
        let is_alike = self.source == next.source || self.is_original() && next.is_original();
        let is_private = next.shares.iter().all(|it| it.line.is_some_and(|line| !line.is_shared));
        let is_alike = is_alike && !self.is_undone && !next.is_undone && (is_private || planning_changed < self.first);
        let mut shares = (is_alike && self.sender == next.sender).then(|| [&self.shares[..], &next.shares].concat())?;
        normalise(&mut shares);
        Some(Self { last: next.last, shares, ..*self }).filter(|it| it.shares.len() == 1 && it.is_in_range())
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Adds the shipment of the event `movement` to a copy of its receiver's allocations, and stores them. Its units
    /// consumed `lines`, belong to the `ended` lines, or are in excess.
    pub(super) fn allocate(
        &mut self,
        mut allocations: Vec<Allocation>,
        shipment: Shipment,
        movement: Sequence,
        lines: &[DeliveredLine],
        ended: Vec<Share>,
    ) {
        let share = |it: &DeliveredLine| Share { line: Some(self.ranked(shipment.key, it)), quantity: it.quantity };
        let mut shares: Vec<Share> = lines.iter().map(share).chain(ended).collect();
        shares.push(Share::excess(shipment.quantity - total(&shares)));
        self.append_allocation(&mut allocations, Allocation::new(&shipment, movement, shares, false));
        self.set_allocations(shipment.key, allocations);
    }

    pub(super) fn append_allocation(&self, allocations: &mut Vec<Allocation>, mut new: Allocation) {
        // Only the deliveries before the end of a line can move up to it, so they stay apart from later ones.
        let last_end = allocations.iter().flat_map(|it| &it.shares).filter_map(|share| share.line?.ended).max();
        let previous = allocations.last().filter(|it| last_end < Some(it.first));
        if let Some(joined) = previous.and_then(|it| it.joined(&new, self.header.planning_changed)) {
            allocations.pop();
            new = joined;
        }
        allocations.push(new);
        if allocations.len() >= ALLOCATIONS_KEPT + ALLOCATIONS_SUMMARISED {
            let Allocation { sender, first, .. } = allocations[0];
            let last = allocations[ALLOCATIONS_SUMMARISED - 1].last;
            let oldest =
                allocations.drain(..ALLOCATIONS_SUMMARISED).filter(|it| !it.is_undone).flat_map(|it| it.shares);
            let mut shares =
                oldest.map(|it| if it.on_line().is_some() { it } else { Share::excess(it.quantity.0) }).collect();
            normalise(&mut shares);
            allocations.insert(0, Allocation { source: None, sender, first, last, shares, is_undone: false });
        }
    }

    /// Returns the [group](RankedLine::group) of a customer's lines, or `None` if the receiver does not consume them.
    pub(super) fn group_of(&self, key: ReceiverKey, customer: Option<AccountId>) -> Option<u32> {
        let Some(customer) = customer else {
            return (!self.is_supplied_by(key.receiver, key.item, key.plant)).then_some(u32::MAX);
        };
        let locations = self.plant_of(key.receiver).map_or(&[][..], |plant| &plant.locations);
        (0..).zip([&key.receiver].into_iter().chain(locations)).find(|it| *it.1 == customer).map(|it| it.0)
    }

    fn ranked(&self, key: ReceiverKey, delivered: &DeliveredLine) -> RankedLine {
        let DeliveredLine { plan, line, .. } = *delivered;
        let plans = &self.plants.plans;
        let due = plans.lines[plans.line_slot(plan, line).expect("the line was just consumed")].line.due;
        let customer = self.customer_of(plan);
        let is_shared = customer.is_none_or(|it| self.plant_of(it).is_ok());
        let group = self.group_of(key, customer).unwrap_or(u32::MAX);
        RankedLine { group, due, plan, line, ended: None, customer, is_shared }
    }

    /// Notes that the next event ends these lines of a plan. A new line can then reuse a number. The last units on a
    /// line that has been reduced below its delivered quantity become excess.
    pub(super) fn end_allocated_lines(&mut self, plan: Slot, lines: &BTreeSet<PlanLineId>) {
        let ended = Some(self.next_sequence());
        let mut removed = BTreeMap::<PlanLineId, u64>::new();
        self.revise_shares(plan, lines, |row, share, is_undone| {
            let removed = removed.entry(row.line.line).or_default();
            let surplus = row.delivered.0.saturating_sub(row.line.quantity.0) - *removed;
            let excess = if is_undone { 0 } else { surplus.min(share.quantity.0) };
            *removed += excess;
            share.line = share.line.map(|line| RankedLine { ended, ..line });
            share.quantity.0 -= excess;
            excess
        });
    }

    /// Notes that these lines of a plan have a new due day.
    pub(super) fn reschedule_allocated_lines(&mut self, plan: Slot, lines: &BTreeSet<PlanLineId>) {
        self.revise_shares(plan, lines, |row, share, _| {
            share.line = share.line.map(|line| RankedLine { due: row.line.due, ..line });
            0
        });
    }

    /// Calls `revise` for each share on these lines, latest first, with its line and whether it is undone. `revise`
    /// returns the number of units that it has turned into excess.
    fn revise_shares(
        &mut self,
        plan: Slot,
        lines: &BTreeSet<PlanLineId>,
        mut revise: impl FnMut(&PlanLine, &mut Share, bool) -> u64,
    ) {
        let (plans, all) = (&self.plants.plans, &self.plants.allocations);
        let entry = &plans.entries[plan];
        if entry.plan.state != PlanState::Firmed {
            return;
        }
        let row = |line| &plans.lines[entry.lines[&line]];
        let items: BTreeSet<_> = lines.iter().map(|line| (row(*line).line.product, entry.plan.plant)).collect();
        let line_of =
            |share: &Share| share.on_line().filter(|it| it.0 == entry.plan.id && lines.contains(&it.1)).map(|it| it.1);
        let is_affected = |it: &Allocation| it.shares.iter().any(|share| line_of(share).is_some());
        let receivers = items.iter().flat_map(|of| all.of_item(*of)).filter(|it| it.1.iter().any(is_affected));
        let mut copies: Vec<_> = receivers.map(|(key, allocations)| (*key, allocations.clone())).collect();
        let mut affected: Vec<_> = copies.iter_mut().flat_map(|it| &mut it.1).filter(|it| is_affected(it)).collect();
        affected.sort_by_key(|it| it.first);
        for Allocation { shares, is_undone, .. } in affected.into_iter().rev() {
            let excess =
                shares.iter_mut().filter_map(|share| Some(revise(row(line_of(share)?), share, *is_undone))).sum();
            shares.push(Share::excess(excess));
            normalise(shares);
        }
        self.set_all_allocations(copies);
    }

    /// Replaces the allocations of several receivers, and drops those that no undo requires any longer.
    pub(super) fn set_all_allocations(&mut self, changed: impl IntoIterator<Item = (ReceiverKey, Vec<Allocation>)>) {
        let (mut keys, mut shared_since) = (BTreeSet::new(), BTreeMap::new());
        for (key, allocations) in changed {
            keys.insert(key);
            shared_since.entry(key.of()).or_insert_with(|| self.plants.allocations.shared_since(key.of()));
            let before = self.store_allocations(key, allocations);
            self.record_allocations(key, before);
        }
        let all = &self.plants.allocations;
        let moved = shared_since.into_iter().filter(|(of, since)| since.is_some() && all.shared_since(*of) != *since);
        keys.extend(moved.flat_map(|(of, _)| all.of_item(of)).map(|(key, _)| *key));
        keys.retain(|key| !all.is_required(*key, all.get(*key)));
        for key in keys {
            let before = self.store_allocations(key, Vec::new());
            self.record_allocations(key, before);
        }
    }

    /// Replaces the allocations of one receiver, unless there are none and no undo requires the new ones.
    fn set_allocations(&mut self, key: ReceiverKey, allocations: Vec<Allocation>) {
        let all = &self.plants.allocations;
        if !all.get(key).is_empty() || all.is_required(key, &allocations) {
            self.set_all_allocations([(key, allocations)]);
        }
    }

    /// Stores a receiver's allocations, and returns the previous ones.
    pub(super) fn store_allocations(&mut self, key: ReceiverKey, allocations: Vec<Allocation>) -> Vec<Allocation> {
        self.put_pieces(PieceKey::Allocations(key), (!allocations.is_empty()).then_some(&allocations));
        self.plants.allocations.replace(key, allocations)
    }
}
