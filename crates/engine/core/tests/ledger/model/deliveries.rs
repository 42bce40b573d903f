//! Models the demand that deliveries consume, and that their undos reopen. All deliveries are in one list.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use counterfoil_core::command::OrderLine;
use counterfoil_core::event::{
    DeliveredLine, DeliverySource, DemandDelivered, EventBody, LegChange, SettledTrade, TradeTerms, UndoneDelivery,
};
use counterfoil_core::types::{AccountId, AssetId, Day, PlanId, PlanLineId, PlanState, PlantId, Quantity, Sequence};

use super::Model;
use super::filled::{FINAL_LINES, Filled};
use super::lots::Movement;
use super::planning::OpenPlan;
use super::undo::{Original, UNDO_RULES};

/// An item, the plant that delivers it, and the account that receives it.
type Receiver = (AssetId, PlantId, AccountId);

/// The stock that left plants.
type Taken = BTreeMap<Receiver, i128>;

/// A line that units are counted against.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Line {
    turn: usize,
    due: Day,
    plan: PlanId,
    line: PlanLineId,
    ended: Option<u64>,
    customer: Option<AccountId>,
    is_shared: bool,
}

/// What units are counted against, in the order of consumption.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Target {
    Forgotten,
    Line(Line),
    Excess,
}

type Units = BTreeMap<Target, u64>;

#[derive(Debug, Clone)]
struct Delivery {
    receiver: Receiver,
    source: DeliverySource,
    event: u64,
    units: Units,
    /// Whether the event is an undo, which freed the units.
    is_undone: bool,
}

/// What undoing an original does.
#[derive(Debug, Clone, Copy)]
struct Effect {
    receiver: Receiver,
    source: DeliverySource,
    delivers: bool,
    /// The number of the first units that changed a delivery. Only a reversal can have others.
    related: u64,
}

#[derive(Debug, Clone, Default)]
pub struct Deliveries {
    /// The stock that each event of the current record has removed. Below feature level 4, they all have the key 0.
    pub taken: BTreeMap<u64, Taken>,
    /// The originals of the current record's events, and the sources of their deliveries.
    originals: BTreeMap<u64, (Option<Original>, DeliverySource)>,
    list: Vec<Delivery>,
    pub filled: Filled,
    /// The line that the current record's issue names.
    named: Option<OrderLine>,
    effects: BTreeMap<Original, Effect>,
    /// The last event below feature level 4.
    upgraded_after: u64,
    /// Whether the next undo takes a delivery whose summary does not determine its lines. Only a test sets this.
    pub is_summary_ambiguous: bool,
}

fn open_line(target: &Target) -> Option<Line> {
    if let Target::Line(line @ Line { ended: None, .. }) = target { Some(*line) } else { None }
}

fn add(to: &mut Units, target: Target, units: u64) {
    if units > 0 {
        *to.entry(target).or_default() += units;
    }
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
    /// Forgets the receivers that have no units on an open line, and no delivery after one to an open shared line.
    fn forget_finished(&mut self) {
        self.list.retain(|it| !it.units.is_empty());
        let (mut shared, mut kept) = (BTreeSet::new(), BTreeSet::new());
        for Delivery { receiver, units, .. } in &self.list {
            let lines: Vec<_> = units.keys().filter_map(open_line).collect();
            kept.extend((!lines.is_empty() || shared.contains(&(receiver.0, receiver.1))).then_some(*receiver));
            shared.extend(lines.iter().any(|it| it.is_shared).then_some((receiver.0, receiver.1)));
        }
        self.list.retain(|it| kept.contains(&it.receiver));
    }
}

impl Model {
    /// Notes that the next event changes a plan. `due` returns the new due day of a line, or `None` if the line ends.
    pub(super) fn revise_lines(&mut self, plan: PlanId, due: impl Fn(PlanLineId) -> Option<Day>) {
        let lines = self.open_plan(plan).expect("the plan is open").lines.clone();
        let ended = lines.iter().filter(|it| due(it.line).is_none()).map(|it| ((plan, it.line), self.sequence + 1));
        self.deliveries.filled.ended.extend(ended);
        let (mut list, mut removed) = (std::mem::take(&mut self.deliveries.list), BTreeMap::<_, u64>::new());
        for delivery in list.iter_mut().rev() {
            for (mut target, mut units) in std::mem::take(&mut delivery.units) {
                if let Some(line) = open_line(&target).filter(|it| it.plan == plan) {
                    let ended = due(line.line).is_none().then_some(self.sequence + 1);
                    if ended.is_some() && !delivery.is_undone {
                        let removed = removed.entry(line.line).or_default();
                        let excess = units.min(self.surplus(line) - *removed);
                        (*removed, units) = (*removed + excess, units - excess);
                        add(&mut delivery.units, Target::Excess, excess);
                    }
                    target = Target::Line(Line { due: due(line.line).unwrap_or(line.due), ended, ..line });
                }
                add(&mut delivery.units, target, units);
            }
        }
        self.deliveries.list = list;
        self.deliveries.forget_finished();
    }

    /// Returns the delivered and the ordered quantity of a line.
    fn progress(&self, line: Line) -> (u64, u64) {
        let open = self.plans.iter().find(|it| it.plan.id == line.plan).expect("the plan is open");
        let ordered = open.lines.iter().find(|it| it.line == line.line).expect("the line exists").quantity.0;
        (open.delivered.get(&line.line).copied().unwrap_or(0), ordered)
    }

    fn surplus(&self, line: Line) -> u64 {
        let (delivered, ordered) = self.progress(line);
        delivered.saturating_sub(ordered)
    }

    /// Returns the turn of a customer's lines in a receiver's deliveries, if they consume those lines.
    fn turn_of(&self, (asset, plant, receiver): Receiver, customer: Option<AccountId>) -> Option<usize> {
        let forecast = (customer.is_none() && !self.is_transfer(plant, receiver, asset)).then_some(usize::MAX);
        self.customers_of(receiver).iter().position(|it| *it == customer).or(forecast)
    }

    fn target_for(&self, receiver: Receiver, target: Target) -> Option<Target> {
        let Target::Line(line) = target else { return None };
        let turn =
            self.turn_of(receiver, line.customer).filter(|_| line.is_shared || line.customer == Some(receiver.2));
        Some(Target::Line(Line { turn: turn?, ..line }))
    }

    /// Removes free units from their lines: all of them, or only those above a line's quantity, which become excess.
    fn release_units(&mut self, free: &mut Units, only_surplus: bool, reopened: &mut Units) {
        for (target, units) in std::mem::take(free) {
            let mut excess = 0;
            if let Some(line) = open_line(&target) {
                let part = if only_surplus { units.min(self.surplus(line)) } else { units };
                *self.open_plan_mut(line.plan).delivered.get_mut(&line.line).expect("it was delivered") -= part;
                add(reopened, target, part);
                excess = if only_surplus { part } else { 0 };
            }
            add(free, target, units - excess);
            add(free, Target::Excess, excess);
        }
    }

    /// Removes an original's last units, and lets each later delivery exchange its last units for better ones. Returns
    /// what is left over, and the units that were removed from lines.
    fn take_back_units(&mut self, receiver: Receiver, source: DeliverySource, quantity: u64) -> [Units; 2] {
        let mut list = std::mem::take(&mut self.deliveries.list);
        let (mut found, mut freed, mut reopened) = (0, Units::new(), Units::new());
        for index in (0..list.len()).rev() {
            if (list[index].receiver, list[index].source, list[index].is_undone) != (receiver, source, false) {
                continue;
            }
            let mut free = Units::new();
            found += move_last(&mut list[index].units, &mut free, quantity - found);
            self.release_units(&mut free, true, &mut reopened);
            let competes =
                |it: &&mut Delivery| !it.is_undone && (it.receiver.0, it.receiver.1) == (receiver.0, receiver.1);
            for later in list[index + 1..].iter_mut().filter(competes) {
                let since = if let DeliverySource::Event(original) = later.source { original.0 } else { later.event };
                let was_open = |it: &Target| !matches!(it, Target::Line(Line { ended: Some(end), .. }) if *end < since);
                let mut offered = 0;
                for (target, units) in std::mem::take(&mut free) {
                    let own = self.target_for(later.receiver, target).filter(was_open);
                    add(if own.is_some() { &mut later.units } else { &mut free }, own.unwrap_or(target), units);
                    offered += own.map_or(0, |_| units);
                }
                move_last(&mut later.units, &mut free, offered);
                self.release_units(&mut free, true, &mut reopened);
            }
            self.release_units(&mut free, false, &mut reopened);
            move_last(&mut free, &mut freed, u64::MAX);
        }
        self.deliveries.list = list;
        [freed, reopened].map(|units| {
            let mut ranked = Units::new();
            units
                .into_iter()
                .for_each(|(it, units)| add(&mut ranked, self.target_for(receiver, it).unwrap_or(it), units));
            ranked
        })
    }

    /// Returns whether a movement took place below feature level 4.
    pub(super) fn precedes_undo_rules(&self, event: u64) -> bool {
        event <= self.deliveries.upgraded_after
    }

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
        if let EventBody::StockMoved(moved) = body {
            self.deliveries.named = moved.order_line;
        }
        let own = DeliverySource::Event(Sequence(event));
        let original = match body {
            EventBody::Transferred(it) => (Some(Original::Transfer(it.id)), own),
            EventBody::PendingPosted(it) => (Some(Original::Transfer(it.transfer)), own),
            EventBody::Trade(_) | EventBody::TradeSettled(_) if self.level >= FINAL_LINES => {
                (Some(Original::Trade(Sequence(event))), own)
            }
            EventBody::LegChanged(it) => {
                let source =
                    if it.change == LegChange::Posted { own } else { DeliverySource::hold(it.transaction, it.leg) };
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
        if self.precedes_undo_rules(old.original.0) {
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
        let original = Original::Trade(old.original);
        let market = self.market(old.terms.market).expect("a trade's market exists").0.clone();
        let units = |taken: &Taken, item| taken.iter().filter(|it| it.0.0 == item).map(|it| *it.1).sum::<i128>();
        for item in [market.base, market.quote] {
            let undone = self.undo_units((original, item), (units(&before, item) - units(&after, item)).max(0) as u64);
            restored.extend(undone.into_iter().flat_map(|it| it.lines));
        }
        for (receiver, quantity) in surplus(&before, &after) {
            restored.extend(self.reopen(receiver, source, self.sequence + 1, quantity, true).1);
        }
        let correction = new.map_or(0, |new| new.id.0);
        let mut added = surplus(&after, &before);
        if self.are_final(added.iter().map(|it| it.0), source) {
            // Only an increase of the item's total is a delivery.
            let added = added.drain(..).map(|(receiver, own)| {
                let increase = units(&after, receiver.0) - units(&before, receiver.0);
                (receiver, increase.clamp(0, own.into()))
            });
            let added = added.filter(|it| it.1 > 0).collect();
            delivered = self.fill_lines(Some(original), added, None);
        }
        for (receiver, quantity) in added {
            let versions = self.trades.iter().filter(|it| it.original == old.original && it.id < old.id);
            let largest = versions.filter_map(|it| self.taken_by_trade(&it.terms).get(&receiver).copied()).max();
            let earlier = (largest.unwrap_or(0) - before.get(&receiver).unwrap_or(&0)).max(0) as u64;
            delivered.extend(self.consume(receiver, source, correction, quantity, Some(earlier)));
        }
        let events = [(false, restored, self.sequence + 1), (true, delivered, correction)];
        let events = events.into_iter().filter(|it| !it.1.is_empty());
        events.map(|(delivers, lines, movement)| demand_event(delivers, lines, movement, None)).collect()
    }

    /// Counts the stock that left plants as deliveries against demand.
    pub(super) fn deliver(&mut self, events: &mut Vec<EventBody>) {
        let originals = std::mem::take(&mut self.deliveries.originals);
        let named = self.deliveries.named.take();
        for (movement, taken) in std::mem::take(&mut self.deliveries.taken) {
            let mut lines = Vec::new();
            if movement == 0 {
                self.consume_together(taken, &mut lines);
            } else if self.are_final(taken.keys().copied(), originals[&movement].1) {
                lines = self.fill_lines(originals[&movement].0, taken, named);
            } else {
                let (original, source) = originals[&movement];
                for (receiver, quantity) in taken {
                    lines.extend(self.consume(receiver, source, movement, quantity as u64, None));
                    let effect = Effect { receiver, source, delivers: false, related: u64::MAX };
                    self.deliveries.effects.extend(original.map(|original| (original, effect)));
                }
            }
            events.extend((!lines.is_empty()).then(|| demand_event(true, lines, movement, None)));
        }
    }

    /// Returns whether a delivery keeps its lines. An original from feature level 4 goes on being reallocated.
    fn are_final(&self, mut receivers: impl Iterator<Item = Receiver>, source: DeliverySource) -> bool {
        let is_listed = |receiver| self.deliveries.list.iter().any(|it| (it.receiver, it.source) == (receiver, source));
        self.level >= FINAL_LINES && !receivers.any(is_listed)
    }

    /// Consumes the named line, or else each receiver's demand, and adds the units to the original's stack.
    fn fill_lines(&mut self, original: Option<Original>, taken: Taken, named: Option<OrderLine>) -> Vec<DeliveredLine> {
        let (mut lines, mut totals) = (Vec::new(), BTreeMap::<AssetId, u64>::new());
        for ((product, plant, receiver), mut left) in taken {
            *totals.entry(product).or_default() += left as u64;
            if let Some(OrderLine { plan, line }) = named {
                let delivered = self.open_plan_mut(plan).delivered.entry(line).or_default();
                *delivered += left as u64;
                let (quantity, delivered) = (Quantity(left as u64), Quantity(*delivered));
                lines.push(DeliveredLine { plan, line, product, quantity, delivered });
                continue;
            }
            let forecast = (!self.is_transfer(plant, receiver, product)).then_some(None);
            for customer in self.customers_of(receiver).into_iter().chain(forecast) {
                left = self.deliver_to((product, plant), customer, left, &mut lines);
            }
        }
        for (original, (item, units)) in original.into_iter().flat_map(|it| totals.iter().map(move |total| (it, total)))
        {
            self.deliveries.filled.push((original, *item), *units, &lines);
        }
        lines
    }

    /// Returns the customers whose orders a receiver's deliveries consume: itself, and its plant's locations.
    pub(super) fn customers_of(&self, receiver: AccountId) -> Vec<Option<AccountId>> {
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

    /// Consumes the orders of a receiver's customers and then, except for transfers, the other plans. `earlier` is set
    /// if the units first return to where undos took them from, and is the least number of units that were undone.
    fn consume(
        &mut self,
        key: Receiver,
        source: DeliverySource,
        event: u64,
        quantity: u64,
        earlier: Option<u64>,
    ) -> Vec<DeliveredLine> {
        let (asset, plant, receiver) = key;
        let (mut lines, mut units, mut excess) = (Vec::new(), Units::new(), Vec::new());
        let is_own = |it: &Delivery| earlier.is_some() && it.is_undone && (it.receiver, it.source) == (key, source);
        let undone = self.deliveries.list.iter().enumerate().rev().filter(|it| is_own(it.1));
        let undone: Vec<_> =
            undone.flat_map(|(at, it)| it.units.iter().map(move |(target, units)| (at, *target, *units))).collect();
        let forgotten = earlier.unwrap_or(0).saturating_sub(undone.iter().map(|it| it.2).sum()).min(quantity);
        add(&mut units, Target::Forgotten, forgotten);
        let (mut wanted, mut new) = (quantity - forgotten, 0);
        for (at, target, available) in undone {
            let (part, undo) = (wanted.min(available), &mut self.deliveries.list[at]);
            wanted -= part;
            undo.units.remove(&target);
            add(&mut undo.units, target, available - part);
            match target {
                Target::Excess => excess.push((at, part)),
                Target::Line(line) if line.ended.is_none_or(|end| end > undo.event) => {
                    new += part - self.refill(key, target, part, &mut lines);
                }
                _ => add(&mut units, target, part),
            }
        }
        let forecast = (!self.is_transfer(plant, receiver, asset)).then_some(None);
        let mut left = i128::from(wanted + new);
        for customer in self.customers_of(receiver).into_iter().chain(forecast) {
            left = self.deliver_to((asset, plant), customer, left, &mut lines);
        }
        for (at, mut left) in excess {
            let later = self.deliveries.list[at + 1..].iter();
            let later = later.filter(|it| it.is_undone && (it.receiver.0, it.receiver.1) == (asset, plant));
            for (target, freed) in later.flat_map(|it| it.units.clone()).collect::<Vec<_>>() {
                left -= self.refill(key, target, left.min(freed), &mut lines);
            }
        }
        for next in std::mem::take(&mut lines) {
            match lines.iter_mut().find(|it| (it.plan, it.line) == (next.plan, next.line)) {
                Some(same) => (same.quantity.0, same.delivered) = (same.quantity.0 + next.quantity.0, next.delivered),
                None => lines.push(next),
            }
        }
        for &DeliveredLine { plan, line, quantity, .. } in &lines {
            let open = self.open_plan_mut(plan);
            let (due, customer) = (open.lines.iter().find(|it| it.line == line).expect("consumed").due, open.customer);
            let is_shared = customer.is_none_or(|it| self.plant_of(it).is_some());
            let turn = self.turn_of(key, customer).expect("the receiver is eligible");
            add(&mut units, Target::Line(Line { turn, due, plan, line, ended: None, customer, is_shared }), quantity.0);
        }
        let counted: u64 = units.values().sum();
        add(&mut units, Target::Excess, quantity - counted);
        self.deliveries.list.push(Delivery { receiver: key, source, event, units, is_undone: false });
        self.deliveries.forget_finished();
        lines
    }

    /// Counts units against an open line as far as it has room. Returns their number.
    fn refill(&mut self, key: Receiver, target: Target, units: u64, lines: &mut Vec<DeliveredLine>) -> u64 {
        let Some(open) = open_line(&target).filter(|it| self.turn_of(key, it.customer).is_some()) else { return 0 };
        let (before, ordered) = self.progress(open);
        let (Line { plan, line, .. }, part) = (open, units.min(ordered.saturating_sub(before)));
        self.open_plan_mut(plan).delivered.insert(line, before + part);
        let (quantity, delivered) = (Quantity(part), Quantity(before + part));
        lines.extend((part > 0).then_some(DeliveredLine { plan, line, product: key.0, quantity, delivered }));
        part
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
    fn reopen(
        &mut self,
        receiver: Receiver,
        source: DeliverySource,
        event: u64,
        quantity: u64,
        is_trade: bool,
    ) -> (u64, Vec<DeliveredLine>) {
        let [mut units, reopened] = self.take_back_units(receiver, source, quantity);
        let found = units.values().sum();
        add(&mut units, Target::Forgotten, if is_trade && found > 0 { quantity - found } else { 0 });
        self.deliveries.list.push(Delivery { receiver, source, event, units, is_undone: true });
        self.deliveries.forget_finished();
        let lines = reopened.into_iter().rev().map(|(target, quantity)| {
            let open = open_line(&target).expect("only open lines are reopened");
            let (quantity, delivered) = (Quantity(quantity), Quantity(self.progress(open).0));
            DeliveredLine { plan: open.plan, line: open.line, product: receiver.0, quantity, delivered }
        });
        (found, lines.collect())
    }

    /// Undoes these units of an original in the event `movement`, which is then no delivery of its own.
    pub(super) fn undo_delivery(&mut self, original: Original, units: Range<i64>, movement: u64) -> Option<EventBody> {
        self.deliveries.taken.remove(&movement);
        let own = (original, AssetId(0))..=(original, AssetId(u32::MAX));
        let item = self.deliveries.filled.stacks.range(own).next().map(|it| it.0.1);
        let quantity = (units.end - units.start).unsigned_abs();
        if let Some((item, undone)) = item.and_then(|item| Some((item, self.undo_units((original, item), quantity)?))) {
            let reversal = (self.deliveries.originals[&movement].0.expect("a reversal is an original"), item);
            self.deliveries.filled.stacks.insert(reversal, undone.stack);
            return (!undone.lines.is_empty()).then(|| demand_event(undone.has_filled, undone.lines, movement, None));
        }
        let Effect { receiver, source, delivers, related } = *self.deliveries.effects.get(&original)?;
        let related =
            related.min(units.end.unsigned_abs()).checked_sub(units.start.unsigned_abs()).filter(|it| *it > 0)?;
        let (found, lines) = if delivers {
            (related, self.consume(receiver, source, movement, related, Some(0)))
        } else {
            self.reopen(receiver, source, movement, related, false)
        };
        let reversal = self.deliveries.originals[&movement].0.expect("a reversal is an original");
        let effect = Effect { receiver, source, delivers: !delivers, related: found };
        self.deliveries.effects.insert(reversal, effect);
        let undone = UndoneDelivery { source, quantity: Quantity(found) };
        (found > 0).then(|| demand_event(delivers, lines, movement, Some(undone)))
    }
}

fn demand_event(delivers: bool, lines: Vec<DeliveredLine>, movement: u64, undone: Option<UndoneDelivery>) -> EventBody {
    let event = if delivers { EventBody::DemandDelivered } else { EventBody::DemandRestored };
    event(Box::new(DemandDelivered { lines, movement: Sequence(movement), undone, ..Default::default() }))
}
