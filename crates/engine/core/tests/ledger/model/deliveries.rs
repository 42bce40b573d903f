//! Models the demand that deliveries consume, and that their undos reopen. Each original has a stack of its units.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::command::TransferMode;
use counterfoil_core::event::{DeliveredLine, DemandDelivered, EventBody, LegChange, SettledTrade};
use counterfoil_core::types::{AccountId, AssetId, PlanId, PlanLineId, PlanState, PlantId, Quantity, Sequence};

use super::Model;
use super::lots::Movement;
use super::planning::OpenPlan;
use super::undo::{Original, UNDO_RULES};

/// The stock that left plants, by receiver.
type Taken = BTreeMap<(AssetId, PlantId), BTreeMap<AccountId, i128>>;

/// Consecutive units of an event: its sequence, the offset of the first unit, and the offset after the last.
type Units = (u64, u64, u64);

/// A line, and the offset of its first unit in an event.
type Share = (u64, DeliveredLine);

#[derive(Debug, Clone, Default)]
pub struct Deliveries {
    /// The stock that each event of the current record has removed. Below feature level 4, they all have the key 0.
    pub taken: BTreeMap<u64, Taken>,
    /// The events of the current record that moved each asset.
    movers: BTreeMap<AssetId, Vec<u64>>,
    /// The lines that each event changed.
    lines: BTreeMap<u64, Vec<Share>>,
    /// The events that restored demand.
    restorations: BTreeSet<u64>,
    stacks: BTreeMap<Original, Vec<Units>>,
    /// The units that were taken from each stack, last taken last.
    undone: BTreeMap<Original, Vec<Units>>,
}

/// Removes the last `quantity` units of a stack, and returns them last first.
fn pop(stack: &mut Vec<Units>, mut quantity: u64) -> Vec<Units> {
    let mut taken = Vec::new();
    while let Some((event, start, end)) = stack.pop_if(|_| quantity > 0) {
        let part = quantity.min(end - start);
        quantity -= part;
        taken.push((event, end - part, end));
        stack.extend((start < end - part).then_some((event, start, end - part)));
    }
    taken
}

impl Deliveries {
    fn push(&mut self, original: Original, event: u64, quantity: u64) {
        self.stacks.entry(original).or_default().push((event, 0, quantity));
    }

    /// Puts the units that were last taken from an original's stack back.
    pub fn restore_last(&mut self, original: Original, mut quantity: u64) {
        let undone = self.undone.entry(original).or_default();
        while let Some((event, start, end)) = undone.pop_if(|_| quantity > 0) {
            let part = quantity.min(end - start);
            quantity -= part;
            undone.extend((start + part < end).then_some((event, start + part, end)));
            let stack = self.stacks.entry(original).or_default();
            let first = stack.pop_if(|last| (last.0, last.2) == (event, start)).map_or(start, |last| last.1);
            stack.push((event, first, start + part));
        }
    }

    /// Returns the lines of units that are taken back in this order, with their offsets in the undo.
    fn shares_of(&self, taken: &[Units], asset: AssetId) -> Vec<Share> {
        let (mut shares, mut before) = (Vec::new(), 0);
        for &(event, start, end) in taken {
            for &(offset, line) in self.lines.get(&event).into_iter().flatten().rev().filter(|it| it.1.product == asset)
            {
                let last = end.min(offset + line.quantity.0);
                let quantity = Quantity(last.saturating_sub(start.max(offset)));
                shares.extend((quantity.0 > 0).then(|| (before + end - last, DeliveredLine { quantity, ..line })));
            }
            before += end - start;
        }
        shares
    }

    fn delivers(&self, taken: &[Units]) -> bool {
        taken.iter().any(|it| self.restorations.contains(&it.0))
    }

    /// Forgets a line whose deliveries are discarded.
    pub fn forget(&mut self, plan: PlanId, line: PlanLineId) {
        self.lines.values_mut().for_each(|shares| shares.retain(|it| (it.1.plan, it.1.line) != (plan, line)));
    }
}

impl Model {
    pub(super) fn is_item(&self, asset: AssetId) -> bool {
        self.items.iter().any(|item| item.asset == asset)
    }

    /// Records the stock that an event moved from a plant's locations to accounts outside the plant.
    pub(super) fn note_taken(&mut self, event: u64, movements: &[Movement]) {
        for movement in movements.iter().filter(|it| it.amount != 0) {
            self.deliveries.movers.entry(movement.asset).or_default().push(event);
        }
        let key = if self.level >= UNDO_RULES { event } else { 0 };
        for plant in self.plants.iter().filter(|_| self.level >= 2) {
            let own = [plant.production, plant.scrap, plant.adjustment];
            let stays =
                |it: &&Movement| plant.locations.contains(&it.account) || own.contains(&it.account) && it.amount > 0;
            let mut left: BTreeMap<AssetId, i128> = BTreeMap::new();
            for movement in movements.iter().filter(stays) {
                *left.entry(movement.asset).or_default() -= movement.amount;
            }
            for (asset, mut quantity) in left.into_iter().filter(|(_, quantity)| *quantity > 0) {
                let is_delivery = |it: &&Movement| {
                    it.amount > 0 && (self.level >= 3 || !self.is_transfer(plant.plant, it.account, asset))
                };
                let received: Vec<_> = movements.iter().filter(|it| it.asset == asset).filter(is_delivery).collect();
                let receivers = self.deliveries.taken.entry(key).or_default().entry((asset, plant.plant)).or_default();
                for movement in received {
                    let part = quantity.min(movement.amount);
                    if part > 0 && !plant.locations.contains(&movement.account) && !own.contains(&movement.account) {
                        *receivers.entry(movement.account).or_default() += part;
                        quantity -= part;
                    }
                }
            }
        }
    }

    /// Adds the units that an event moved to the stack of its original. Corrections add theirs separately.
    pub(super) fn note_units(&mut self, body: &EventBody, event: u64) {
        let (original, quantity) = match body {
            EventBody::Transferred(it) if it.transfer.mode == TransferMode::Immediate => {
                (Original::Transfer(it.id), it.transfer.amount.0.unsigned_abs())
            }
            EventBody::PendingPosted(it) => (Original::Transfer(it.transfer), it.amount.0.unsigned_abs()),
            EventBody::LegChanged(it)
                if matches!(it.change, LegChange::Posted | LegChange::Captured | LegChange::Settled) =>
            {
                (Original::Leg(it.transaction, it.leg), it.amount.0.unsigned_abs())
            }
            _ => match SettledTrade::of(Sequence(event), self.time, body) {
                Some(trade) if trade.id == trade.original => (Original::Trade(trade.id), trade.terms.quantity.0),
                _ => return,
            },
        };
        self.deliveries.push(original, event, quantity);
    }

    /// Delivers the units that a correction adds to its trade.
    pub(super) fn deliver_added(&mut self, correction: &SettledTrade, asset: AssetId, added: u64) {
        self.deliveries.push(Original::Trade(correction.original), correction.id.0, added);
        let movement = |account, amount| Movement { account, asset, amount, before: 0 };
        let (seller, buyer) = (correction.terms.seller, correction.terms.buyer);
        if self.level >= UNDO_RULES {
            self.note_taken(correction.id.0, &[movement(seller, -i128::from(added)), movement(buyer, added.into())]);
        }
    }

    /// Counts the stock that left plants as deliveries against demand: first against the receiving accounts' customer
    /// orders and those of their plants' other locations, then, except for transfers, against the other plans.
    pub(super) fn deliver(&mut self, events: &mut Vec<EventBody>) {
        let movers = std::mem::take(&mut self.deliveries.movers);
        for (movement, taken) in std::mem::take(&mut self.deliveries.taken) {
            let lines = self.consume(taken);
            for line in &lines {
                let movers = &movers[&line.product];
                let only_mover = movers.iter().all(|it| *it == movers[0]).then_some(movers[0]);
                if let Some(event) = Some(movement).filter(|it| *it > 0).or(only_mover) {
                    let shares = self.deliveries.lines.entry(event).or_default();
                    let offset =
                        shares.iter().filter(|it| it.1.product == line.product).map(|it| it.1.quantity.0).sum();
                    shares.push((offset, *line));
                }
            }
            if !lines.is_empty() {
                let movement = Sequence(movement);
                events.push(EventBody::DemandDelivered(Box::new(DemandDelivered {
                    lines,
                    movement,
                    offsets: Vec::new(),
                })));
            }
        }
    }

    fn consume(&mut self, taken: Taken) -> Vec<DeliveredLine> {
        let mut emitted = Vec::new();
        for (of, receivers) in taken {
            let mut left = 0;
            for (customer, quantity) in receivers {
                let mut excess = self.deliver_to(of, Some(customer), quantity, &mut emitted);
                let plant = self.plant_of(customer).filter(|_| self.level >= 3);
                for location in plant.map(|plant| plant.locations.clone()).unwrap_or_default() {
                    excess = self.deliver_to(of, Some(location), excess, &mut emitted);
                }
                if !self.is_transfer(of.1, customer, of.0) {
                    left += excess;
                }
            }
            self.deliver_to(of, None, left, &mut emitted);
        }
        emitted
    }

    /// Consumes demand lines by due day. Returns the quantity left over.
    fn deliver_to(
        &mut self,
        (asset, plant): (AssetId, PlantId),
        customer: Option<AccountId>,
        quantity: i128,
        emitted: &mut Vec<DeliveredLine>,
    ) -> i128 {
        let mut left = quantity;
        let firmed = |open: &&mut OpenPlan| {
            (open.plan.plant, open.plan.state, open.customer) == (plant, PlanState::Firmed, customer)
        };
        let mut wanted = Vec::new();
        for open in self.plans.iter_mut().filter(firmed) {
            let id = open.plan.id;
            wanted.extend(
                open.lines
                    .iter()
                    .filter(|line| line.product == asset)
                    .map(|line| (line.due, id, line.line, line.quantity)),
            );
        }
        wanted.sort_unstable();
        for (_, plan, line, quantity) in wanted {
            let delivered = self.open_plan_mut(plan).delivered.entry(line).or_default();
            let part = left.min(i128::from(quantity.0.saturating_sub(*delivered)));
            left -= part;
            *delivered += part as u64;
            let (product, quantity, delivered) = (asset, Quantity(part as u64), Quantity(*delivered));
            emitted.extend((part > 0).then_some(DeliveredLine { plan, line, product, quantity, delivered }));
        }
        left
    }

    /// Takes back the last units of an original in the event `movement`, which is then no delivery of its own. `paid`
    /// is the event and the asset of a payment that is taken back too.
    pub(super) fn undo_delivery(
        &mut self,
        (original, asset, quantity): (Original, AssetId, u64),
        paid: Option<(u64, AssetId)>,
        movement: u64,
    ) -> Option<EventBody> {
        let deliveries = &mut self.deliveries;
        let units = pop(deliveries.stacks.entry(original).or_default(), quantity);
        deliveries.undone.entry(original).or_default().extend(&units);
        if self.level < UNDO_RULES {
            return None;
        }
        deliveries.taken.remove(&movement);
        let delivers = deliveries.delivers(&units);
        let mut shares = deliveries.shares_of(&units, asset);
        shares.extend(paid.into_iter().flat_map(|(event, asset)| deliveries.shares_of(&[(event, 0, u64::MAX)], asset)));
        let change = |(offset, line): Share| Some((offset, self.change_line(line, delivers)?));
        let shares: Vec<Share> = shares.into_iter().filter_map(change).collect();
        let (mut offsets, lines): (Vec<_>, Vec<_>) = shares.iter().map(|it| (Quantity(it.0), it.1)).unzip();
        if matches!(original, Original::Trade(_)) {
            offsets.clear();
        }
        self.deliveries.lines.insert(movement, shares);
        self.deliveries.restorations.extend((!delivers).then_some(movement));
        let event = if delivers { EventBody::DemandDelivered } else { EventBody::DemandRestored };
        (!lines.is_empty()).then(|| event(Box::new(DemandDelivered { lines, movement: Sequence(movement), offsets })))
    }

    /// Returns whether undoing these quantities of reversals would overfill a line, and leave a similar line open.
    pub(super) fn is_refilled(&self, undone: &[(Original, AssetId, u64)]) -> bool {
        let mut added = Vec::new();
        for &(original, asset, quantity) in undone {
            let units = pop(&mut self.deliveries.stacks.get(&original).cloned().unwrap_or_default(), quantity);
            added.extend(
                self.deliveries.shares_of(&units, asset).into_iter().filter(|_| self.deliveries.delivers(&units)),
            );
        }
        let mut outcomes = BTreeSet::new();
        for open in self.plans.iter().filter(|open| open.plan.state == PlanState::Firmed) {
            for line in &open.lines {
                let is_own =
                    |it: &&Share| (it.1.plan, it.1.line, it.1.product) == (open.plan.id, line.line, line.product);
                let units: u64 = added.iter().filter(is_own).map(|it| it.1.quantity.0).sum();
                let wanted = line.quantity.0.saturating_sub(open.delivered.get(&line.line).copied().unwrap_or(0));
                outcomes.insert(((open.plan.plant, open.customer, line.product), units.cmp(&wanted)));
            }
        }
        outcomes
            .iter()
            .any(|(group, outcome)| outcome.is_gt() && outcomes.contains(&(*group, std::cmp::Ordering::Less)))
    }

    fn change_line(&mut self, line: DeliveredLine, delivers: bool) -> Option<DeliveredLine> {
        let open = self.plans.iter_mut().find(|open| open.plan.id == line.plan)?;
        open.lines.iter().find(|it| (it.line, it.product) == (line.line, line.product))?;
        let delivered = open.delivered.entry(line.line).or_default();
        let quantity = if delivers { line.quantity.0 } else { line.quantity.0.min(*delivered) };
        *delivered = if delivers { *delivered + quantity } else { *delivered - quantity };
        (quantity > 0).then_some(DeliveredLine {
            quantity: Quantity(quantity),
            delivered: Quantity(*delivered),
            ..line
        })
    }
}
