//! Models the demand that deliveries consume, and that their undos reopen. Each original has a stack of its units.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::command::TransferMode;
use counterfoil_core::event::{DeliveredLine, DemandDelivered, EventBody, LegChange, SettledTrade, TradeTerms};
use counterfoil_core::types::{AccountId, AssetId, PlanId, PlanLineId, PlanState, PlantId, Quantity, Sequence};

use super::Model;
use super::lots::Movement;
use super::planning::OpenPlan;
use super::undo::{Original, UNDO_RULES};

/// More units than any trade pays in fees. They follow those that the other side receives.
const FEE_UNITS: u64 = 1 << 40;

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
    stacks: BTreeMap<(Original, AssetId), Vec<Units>>,
    /// The units that were taken from each stack, last taken last.
    undone: BTreeMap<(Original, AssetId), Vec<Units>>,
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
    fn push(&mut self, original: (Original, AssetId), event: u64, quantity: u64) {
        self.stacks.entry(original).or_default().push((event, 0, quantity));
    }

    /// Puts the units that were last taken from an original's stack back.
    pub fn restore_last(&mut self, original: (Original, AssetId), mut quantity: u64) {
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

    /// Forgets the deliveries of a line whose number a new line reuses.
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
    pub(super) fn note_units(&mut self, body: &EventBody, event: u64, movements: &[Movement]) {
        let (original, amount) = match body {
            EventBody::Transferred(it) if it.transfer.mode == TransferMode::Immediate => {
                (Original::Transfer(it.id), it.transfer.amount)
            }
            EventBody::PendingPosted(it) => (Original::Transfer(it.transfer), it.amount),
            EventBody::LegChanged(it)
                if matches!(it.change, LegChange::Posted | LegChange::Captured | LegChange::Settled) =>
            {
                (Original::Leg(it.transaction, it.leg), it.amount)
            }
            _ => {
                let trade = SettledTrade::of(Sequence(event), self.time, body).filter(|it| it.id == it.original);
                for (asset, _, units) in trade.map(|it| self.given(&it.terms)).into_iter().flatten() {
                    self.deliveries.push((Original::Trade(Sequence(event)), asset), event, units + FEE_UNITS);
                }
                return;
            }
        };
        if let Some(movement) = movements.first() {
            self.deliveries.push((original, movement.asset), event, amount.0.unsigned_abs());
        }
    }

    /// Returns the goods and the payment of a trade, each with its sender and its receiver.
    fn given(&self, terms: &TradeTerms) -> [(AssetId, [AccountId; 2], u64); 2] {
        let market = &self.market(terms.market).expect("a trade's market exists").0;
        let paid = (terms.notional.0 - terms.fees.seller.0).max(0).unsigned_abs();
        [
            (market.base, [terms.seller, terms.buyer], terms.quantity.0),
            (market.quote, [terms.buyer, terms.seller], paid),
        ]
    }

    /// Delivers the units that a correction adds to a trade, and takes back those that it or a cancellation removes.
    pub(super) fn revise_deliveries(&mut self, old: &SettledTrade, new: Option<SettledTrade>) -> Option<EventBody> {
        let original = Original::Trade(old.original);
        let mut undone = Vec::new();
        for (index, (asset, [sender, receiver], before)) in self.given(&old.terms).into_iter().enumerate() {
            let after = new.map_or(0, |new| self.given(&new.terms)[index].2);
            let stack = self.deliveries.stacks.entry((original, asset)).or_default();
            let standing: u64 = stack.iter().map(|it| it.2 - it.1).sum();
            if new.is_none() || after < before {
                undone.push((original, asset, standing - after));
            } else {
                pop(stack, standing - before);
                undone.push((original, asset, 0));
            }
            if let Some(new) = new.filter(|_| after > before) {
                self.deliveries.push((original, asset), new.id.0, after - before);
                let movement = |account, amount| Movement { account, asset, amount, before: 0 };
                let added = i128::from(after - before);
                if self.level >= UNDO_RULES {
                    self.note_taken(new.id.0, &[movement(sender, -added), movement(receiver, added)]);
                }
            }
        }
        self.undo_delivery(&undone, self.sequence + 1)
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

    /// Takes back the last units of an original in the event `movement`, which is then no delivery of its own.
    pub(super) fn undo_delivery(&mut self, undone: &[(Original, AssetId, u64)], movement: u64) -> Option<EventBody> {
        let deliveries = &mut self.deliveries;
        let (mut shares, mut delivers) = (Vec::new(), false);
        for &(original, asset, quantity) in undone {
            let units = pop(deliveries.stacks.entry((original, asset)).or_default(), quantity);
            deliveries.undone.entry((original, asset)).or_default().extend(&units);
            delivers |= deliveries.delivers(&units);
            shares.extend(deliveries.shares_of(&units, asset));
        }
        if self.level < UNDO_RULES {
            return None;
        }
        deliveries.taken.remove(&movement);
        let change = |(offset, line): Share| Some((offset, self.change_line(line, delivers)?));
        let shares: Vec<Share> = shares.into_iter().filter_map(change).collect();
        let (mut offsets, lines): (Vec<_>, Vec<_>) = shares.iter().map(|it| (Quantity(it.0), it.1)).unzip();
        if matches!(undone[0].0, Original::Trade(_)) {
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
            let units = pop(&mut self.deliveries.stacks.get(&(original, asset)).cloned().unwrap_or_default(), quantity);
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
