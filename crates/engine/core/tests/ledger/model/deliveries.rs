//! Models the demand that deliveries consume, and that their undos reopen. Each receiver has a list of its deliveries.

use std::collections::BTreeMap;

use counterfoil_core::event::{
    DeliveredLine, DeliverySource, DemandDelivered, EventBody, LegChange, SettledTrade, TradeTerms, UndoneDelivery,
};
use counterfoil_core::types::{AccountId, AssetId, Day, PlanId, PlanLineId, PlanState, PlantId, Quantity, Sequence};

use super::Model;
use super::lots::Movement;
use super::planning::OpenPlan;
use super::undo::{Original, UNDO_RULES};

/// An item, the plant that delivers it, and the account that receives it.
type Receiver = (AssetId, PlantId, AccountId);

/// The stock that left plants.
type Taken = BTreeMap<Receiver, i128>;

/// What units are counted against, in the order of consumption.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Target {
    Line { turn: usize, due: Day, plan: PlanId, line: PlanLineId, ended: Option<u64> },
    Excess,
}

type Units = BTreeMap<Target, u64>;

#[derive(Debug, Clone)]
struct Delivery {
    source: DeliverySource,
    event: u64,
    units: Units,
}

/// What undoing an original does.
#[derive(Debug, Clone, Copy)]
struct Effect {
    receiver: Receiver,
    source: DeliverySource,
    delivers: bool,
    /// For a reversal: the number of its last units that changed no delivery.
    unrelated: u64,
}

#[derive(Debug, Clone, Default)]
pub struct Deliveries {
    /// The stock that each event of the current record has removed. Below feature level 4, they all have the key 0.
    pub taken: BTreeMap<u64, Taken>,
    /// The originals of the current record's events, and the sources of their deliveries.
    originals: BTreeMap<u64, (Option<Original>, DeliverySource)>,
    by_receiver: BTreeMap<Receiver, Vec<Delivery>>,
    effects: BTreeMap<Original, Effect>,
    /// The last event below feature level 4.
    upgraded_after: u64,
}

fn is_open(target: &Target) -> bool {
    matches!(target, Target::Line { ended: None, .. })
}

/// Moves up to `quantity` of the last units from one set to another. Returns their number.
fn move_last(from: &mut Units, to: &mut Units, quantity: u64) -> u64 {
    let mut moved = 0;
    for (target, units) in from.iter_mut().rev() {
        let part = (quantity - moved).min(*units);
        (*units, moved) = (*units - part, moved + part);
        *to.entry(*target).or_default() += part;
    }
    [from, to].into_iter().for_each(|units| units.retain(|_, units| *units > 0));
    moved
}

impl Deliveries {
    /// Marks the lines of a plan that an event ends.
    pub fn end_lines(&mut self, id: PlanId, ends: impl Fn(PlanLineId) -> bool, event: u64) {
        let end = |(mut target, units)| {
            if let Target::Line { plan, line, ended: ended @ None, .. } = &mut target {
                *ended = (*plan == id && ends(*line)).then_some(event);
            }
            (target, units)
        };
        for delivery in self.by_receiver.values_mut().flatten() {
            delivery.units = delivery.units.clone().into_iter().map(end).collect();
        }
        self.forget_finished();
    }

    fn forget_finished(&mut self) {
        self.by_receiver.retain(|_, list| list.iter().any(|it| it.units.keys().any(is_open)));
    }

    /// Removes an original's last units, and lets each later delivery exchange its last units for better ones. Returns
    /// the number of removed units, and what is left over.
    fn take_back(&mut self, receiver: Receiver, source: DeliverySource, quantity: u64) -> (u64, Units) {
        let list = self.by_receiver.entry(receiver).or_default();
        let (mut found, mut reopened) = (0, Units::new());
        for index in (0..list.len()).rev() {
            let (mut free, wanted) = (Units::new(), if list[index].source == source { quantity - found } else { 0 });
            found += move_last(&mut list[index].units, &mut free, wanted);
            for later in &mut list[index + 1..] {
                free.retain(|it, _| !matches!(it, Target::Line { ended: Some(end), .. } if *end < later.event));
                let offered = move_last(&mut free, &mut later.units, u64::MAX);
                move_last(&mut later.units, &mut free, offered);
            }
            move_last(&mut free, &mut reopened, u64::MAX);
        }
        self.forget_finished();
        (found, reopened)
    }
}

impl Model {
    pub(super) fn is_item(&self, asset: AssetId) -> bool {
        self.items.iter().any(|item| item.asset == asset)
    }

    /// Records the stock that an event moved out of plants, and the event's original.
    pub(super) fn note_taken(&mut self, body: &EventBody, event: u64, movements: &[Movement]) {
        let (taken, key) = (self.taken_by(movements), if self.level >= UNDO_RULES { event } else { 0 });
        for (receiver, quantity) in taken {
            *self.deliveries.taken.entry(key).or_default().entry(receiver).or_default() += quantity;
        }
        if self.level < UNDO_RULES {
            self.deliveries.upgraded_after = event;
        }
        let own = DeliverySource::Event(Sequence(event));
        let original = match body {
            EventBody::Transferred(it) => (Some(Original::Transfer(it.id)), own),
            EventBody::PendingPosted(it) => (Some(Original::Transfer(it.transfer)), own),
            EventBody::LegChanged(it) => {
                let source = if it.change == LegChange::Posted { own } else { DeliverySource::Hold(it.transaction) };
                (Some(Original::Leg(it.transaction, it.leg)), source)
            }
            _ => (None, own),
        };
        self.deliveries.originals.insert(event, original);
    }

    /// Returns the stock that moved from a plant's locations to accounts outside the plant.
    fn taken_by(&self, movements: &[Movement]) -> Taken {
        let mut taken = Taken::new();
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
                for movement in received {
                    let part = quantity.min(movement.amount);
                    if part > 0 && !plant.locations.contains(&movement.account) && !own.contains(&movement.account) {
                        *taken.entry((asset, plant.plant, movement.account)).or_default() += part;
                        quantity -= part;
                    }
                }
            }
        }
        taken
    }

    /// Returns the stock that a trade with these terms moves out of plants.
    fn taken_by_trade(&self, terms: &TradeTerms) -> Taken {
        let market = &self.market(terms.market).expect("a trade's market exists").0;
        let [notional, buyer, seller] =
            [terms.notional, terms.fees.buyer, terms.fees.seller].map(|it| i128::from(it.0));
        let movements = [
            (terms.seller, market.base, -i128::from(terms.quantity.0)),
            (terms.buyer, market.base, terms.quantity.0.into()),
            (terms.buyer, market.quote, -notional - buyer),
            (terms.seller, market.quote, notional - seller),
            (market.fee_account, market.quote, buyer + seller),
        ];
        self.taken_by(&movements.map(|(account, asset, amount)| Movement { account, asset, amount, before: 0 }))
    }

    /// Takes back the units that a cancellation or a correction removes from a trade, and delivers those that it adds.
    pub(super) fn revise_deliveries(&mut self, old: &SettledTrade, new: Option<SettledTrade>) -> Vec<EventBody> {
        if old.original.0 <= self.deliveries.upgraded_after {
            return Vec::new();
        }
        let source = DeliverySource::Event(old.original);
        let before = self.taken_by_trade(&old.terms);
        let after = new.map(|new| self.taken_by_trade(&new.terms)).unwrap_or_default();
        let surplus = |one: &Taken, other: &Taken| -> Vec<(Receiver, u64)> {
            let differences = one.iter().map(|(key, units)| (*key, units - other.get(key).unwrap_or(&0)));
            differences.filter(|it| it.1 > 0).map(|(key, units)| (key, units as u64)).collect()
        };
        let (mut restored, mut delivered) = (Vec::new(), Vec::new());
        for (receiver, quantity) in surplus(&before, &after) {
            restored.extend(self.reopen(receiver, source, quantity).1);
        }
        let correction = new.map_or(0, |new| new.id.0);
        for (receiver, quantity) in surplus(&after, &before) {
            delivered.extend(self.consume(receiver, source, correction, quantity));
        }
        let events = [(false, restored, self.sequence + 1), (true, delivered, correction)];
        let events = events.into_iter().filter(|it| !it.1.is_empty());
        events.map(|(delivers, lines, movement)| demand_event(delivers, lines, movement, None)).collect()
    }

    /// Counts the stock that left plants as deliveries against demand.
    pub(super) fn deliver(&mut self, events: &mut Vec<EventBody>) {
        let originals = std::mem::take(&mut self.deliveries.originals);
        for (movement, taken) in std::mem::take(&mut self.deliveries.taken) {
            let mut lines = Vec::new();
            if movement == 0 {
                self.consume_together(taken, &mut lines);
            } else {
                let (original, source) = originals[&movement];
                for (receiver, quantity) in taken {
                    lines.extend(self.consume(receiver, source, movement, quantity as u64));
                    let effect = Effect { receiver, source, delivers: false, unrelated: 0 };
                    self.deliveries.effects.extend(original.map(|original| (original, effect)));
                }
            }
            events.extend((!lines.is_empty()).then(|| demand_event(true, lines, movement, None)));
        }
    }

    /// Returns the customers whose orders a receiver's deliveries consume: itself, and its plant's locations.
    fn customers_of(&self, receiver: AccountId) -> Vec<Option<AccountId>> {
        let locations = self.plant_of(receiver).filter(|_| self.level >= 3).into_iter().flat_map(|it| &it.locations);
        [&receiver].into_iter().chain(locations).copied().map(Some).collect()
    }

    /// Consumes demand as below feature level 4: the orders of all receivers of an item, and then the other plans.
    fn consume_together(&mut self, taken: Taken, lines: &mut Vec<DeliveredLine>) {
        for same in Vec::from_iter(taken).chunk_by(|one, next| (one.0.0, one.0.1) == (next.0.0, next.0.1)) {
            let (of, mut left) = ((same[0].0.0, same[0].0.1), 0);
            for &((.., receiver), mut quantity) in same {
                for customer in self.customers_of(receiver) {
                    quantity = self.deliver_to(of, customer, quantity, lines);
                }
                left += if self.is_transfer(of.1, receiver, of.0) { 0 } else { quantity };
            }
            self.deliver_to(of, None, left, lines);
        }
    }

    /// Consumes the orders of a receiver's customers and then, except for transfers, the other plans.
    fn consume(&mut self, key: Receiver, source: DeliverySource, event: u64, quantity: u64) -> Vec<DeliveredLine> {
        let (asset, plant, receiver) = key;
        let forecast = (!self.is_transfer(plant, receiver, asset)).then_some((usize::MAX, None));
        let (mut lines, mut units, mut left) = (Vec::new(), Units::new(), i128::from(quantity));
        for (turn, customer) in self.customers_of(receiver).into_iter().enumerate().chain(forecast) {
            let first = lines.len();
            left = self.deliver_to((asset, plant), customer, left, &mut lines);
            for &DeliveredLine { plan, line, quantity, .. } in &lines[first..] {
                let due = self.open_plan_mut(plan).lines.iter().find(|it| it.line == line).expect("consumed").due;
                units.insert(Target::Line { turn, due, plan, line, ended: None }, quantity.0);
            }
        }
        units.extend((left > 0).then_some((Target::Excess, left as u64)));
        self.deliveries.by_receiver.entry(key).or_default().push(Delivery { source, event, units });
        self.deliveries.forget_finished();
        lines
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

    /// Takes back an original's last units. Returns the number of those that were delivered, and the reopened lines.
    fn reopen(&mut self, receiver: Receiver, source: DeliverySource, quantity: u64) -> (u64, Vec<DeliveredLine>) {
        let (found, units) = self.deliveries.take_back(receiver, source, quantity);
        let mut lines = Vec::new();
        for (target, quantity) in units.into_iter().rev() {
            if let Target::Line { plan, line, ended: None, .. } = target {
                let delivered = self.open_plan_mut(plan).delivered.get_mut(&line).expect("it was delivered");
                *delivered -= quantity;
                let (product, quantity, delivered) = (receiver.0, Quantity(quantity), Quantity(*delivered));
                lines.push(DeliveredLine { plan, line, product, quantity, delivered });
            }
        }
        (found, lines)
    }

    /// Undoes the last units of an original in the event `movement`, which is then no delivery of its own.
    pub(super) fn undo_delivery(&mut self, original: Original, quantity: u64, movement: u64) -> Option<EventBody> {
        self.deliveries.taken.remove(&movement);
        let effect = self.deliveries.effects.get_mut(&original)?;
        let skipped = effect.unrelated.min(quantity);
        effect.unrelated -= skipped;
        let Effect { receiver, source, delivers, .. } = *effect;
        let related = Some(quantity - skipped).filter(|units| *units > 0)?;
        let (found, lines) = if delivers {
            (related, self.consume(receiver, source, movement, related))
        } else {
            self.reopen(receiver, source, related)
        };
        let reversal = self.deliveries.originals[&movement].0.expect("a reversal is an original");
        let effect = Effect { receiver, source, delivers: !delivers, unrelated: quantity - found };
        self.deliveries.effects.insert(reversal, effect);
        let undone = UndoneDelivery { source, quantity: Quantity(found) };
        (found > 0).then(|| demand_event(delivers, lines, movement, Some(undone)))
    }
}

fn demand_event(delivers: bool, lines: Vec<DeliveredLine>, movement: u64, undone: Option<UndoneDelivery>) -> EventBody {
    let event = if delivers { EventBody::DemandDelivered } else { EventBody::DemandRestored };
    event(Box::new(DemandDelivered { lines, movement: Sequence(movement), undone }))
}
