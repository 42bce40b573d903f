//! A simple reference planner. It fully explodes each demand line as if there were no stock, then subtracts whatever
//! the available supplies make unnecessary. It supports only proportional quantities: no lot rules, losses, setup
//! quantities or rounding.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::production::mrp::{Bom, Calendar, Day, Item, Situation, Source};
use counterfoil_core::types::AssetId;

/// The planned quantity by item, release day and due day.
pub type Orders = BTreeMap<(AssetId, Day, Day), i128>;

pub const NEVER: Day = Day(i32::MAX);

/// A quantity that can be used from one day to another, inclusive.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Lot {
    pub last: Day,
    pub from: Day,
    pub quantity: i128,
}

/// Returns an item's stock and receipts, the first to expire first.
pub fn lots(situation: &Situation, item: AssetId) -> Vec<Lot> {
    let today = situation.planning_date;
    let stock = situation.available.iter().filter(|it| it.item == item);
    let stock = stock.map(|it| Lot { last: it.expires.unwrap_or(NEVER), from: today, quantity: it.quantity.0.into() });
    let receipts = situation.receipts.iter().filter(|it| it.item == item);
    let receipts = receipts.map(|it| Lot { last: NEVER, from: it.due.max(today), quantity: it.quantity.0.into() });
    let mut lots: Vec<Lot> = stock.chain(receipts).collect();
    lots.sort();
    lots
}

struct Reference<'a> {
    items: &'a [Item],
    counted: BTreeSet<(AssetId, AssetId)>,
    situation: &'a Situation,
    /// The requirement of each item on each day. It may be zero or negative.
    needs: BTreeMap<(AssetId, Day), i128>,
    /// The by-products of each item and day.
    yields: BTreeMap<(AssetId, Day), i128>,
}

/// Returns the orders for a situation without lot, loss or rounding rules.
pub fn orders(items: &[Item], situation: &Situation) -> Orders {
    let mut reference = Reference {
        items,
        counted: counted_by_products(items),
        situation,
        needs: BTreeMap::new(),
        yields: BTreeMap::new(),
    };
    for demand in &situation.demands {
        reference.explode(demand.item, i128::from(demand.quantity.0), demand.due);
    }
    reference.net()
}

impl Reference<'_> {
    fn item(&self, id: AssetId) -> &Item {
        self.items.iter().find(|item| item.id == id).expect("an item of the network")
    }

    fn not_past(&self, day: Day) -> Day {
        day.max(self.situation.planning_date)
    }

    /// Adds the requirements of `quantity` of an item at all levels. A negative quantity subtracts them.
    fn explode(&mut self, id: AssetId, quantity: i128, day: Day) {
        let day = self.not_past(day);
        *self.needs.entry((id, day)).or_default() += quantity;
        self.explode_below(id, quantity, day);
    }

    fn explode_below(&mut self, id: AssetId, quantity: i128, day: Day) {
        let due = walk_back(&self.situation.calendar, day, 0);
        let item = self.item(id).clone();
        if let Some(bom) = bom_on(&item, due) {
            let release = walk_back(&self.situation.calendar, due, lead_days(&item, due, &self.situation.calendar));
            self.explode_bom(id, bom, quantity, release, due);
        }
    }

    fn explode_bom(&mut self, id: AssetId, bom: &Bom, quantity: i128, release: Day, due: Day) {
        for line in bom.lines.iter().filter(|line| line.presence.counts()) {
            let component = self.item(line.component).clone();
            let quantity = quantity * i128::from(line.quantity.0);
            if component.phantom {
                let bom = bom_on(&component, due).expect("a phantom has a bill");
                self.explode_bom(component.id, bom, quantity, release, due);
            } else {
                self.explode(line.component, quantity, release);
            }
        }
        for by_product in bom.by_products.iter().filter(|by_product| self.counted.contains(&(id, by_product.item))) {
            let day = self.not_past(due);
            *self.yields.entry((by_product.item, day)).or_default() += quantity * i128::from(by_product.quantity.0);
        }
    }

    fn net(mut self) -> Orders {
        let mut orders = Orders::new();
        for id in by_level(self.items, &self.counted) {
            let mut free = self.free(id);
            let mut days: Vec<Day> = self.needs.keys().filter(|(item, _)| *item == id).map(|(_, day)| *day).collect();
            let is_needed = self.needs.iter().any(|((item, _), needed)| *item == id && *needed > 0);
            let keeps = is_needed || !self.situation.stocked_elsewhere.contains(&id);
            let safety_stock = if keeps { i128::from(self.item(id).safety_stock.0) } else { 0 };
            let safety_day = self.safety_day(id);
            days.push(safety_day);
            days.extend(free.iter().filter(|lot| lot.last < NEVER).map(|lot| self.not_past(Day(lot.last.0 + 1))));
            days.sort();
            days.dedup();
            for day in days {
                let gross = self.needs.get(&(id, day)).copied().unwrap_or_default();
                assert!(gross >= 0, "the requirement of {id} is negative");
                let is_usable = |lot: &Lot| (lot.from..=lot.last).contains(&day);
                let usable: i128 = free.iter().filter(|lot| is_usable(lot)).map(|lot| lot.quantity).sum();
                let missing = (gross + if day >= safety_day { safety_stock } else { 0 } - usable).max(0);
                free.push(Lot { last: NEVER, from: day, quantity: missing });
                let mut left = gross;
                for lot in free.iter_mut().filter(|lot| is_usable(lot)) {
                    let taken = left.min(lot.quantity);
                    lot.quantity -= taken;
                    left -= taken;
                }
                // The components' requirements were exploded from this item's gross requirement. Correct them by the
                // difference between the item's net and gross requirements.
                self.explode_below(id, missing - gross, day);
                if missing > 0 {
                    let calendar = &self.situation.calendar;
                    let due = walk_back(calendar, day, 0);
                    let release = walk_back(calendar, due, lead_days(self.item(id), due, calendar));
                    *orders.entry((id, release, due)).or_default() += missing;
                }
            }
        }
        orders
    }

    /// Returns the supplies that need no new order, the first to expire first.
    fn free(&self, id: AssetId) -> Vec<Lot> {
        let mut free = lots(self.situation, id);
        let yields = self.yields.iter().filter(|((item, _), _)| *item == id);
        free.extend(yields.map(|(&(_, from), &quantity)| Lot { last: NEVER, from, quantity }));
        free
    }

    fn safety_day(&self, id: AssetId) -> Day {
        let (today, calendar) = (self.situation.planning_date, &self.situation.calendar);
        let mut day = today;
        let mut left = lead_days(self.item(id), today, calendar);
        while !calendar.is_working(day) || left > 0 {
            left -= u32::from(calendar.is_working(day));
            day.0 += 1;
        }
        day
    }
}

/// Sorts the items so that each follows every item that uses it or yields it.
fn by_level(items: &[Item], counted: &BTreeSet<(AssetId, AssetId)>) -> Vec<AssetId> {
    let goes_into = |id: AssetId, parent: &Item| components(parent).contains(&id) || counted.contains(&(parent.id, id));
    let mut order: Vec<AssetId> = Vec::new();
    while order.len() < items.len() {
        let next = items.iter().find(|item| {
            let mut parents = items.iter().filter(|parent| goes_into(item.id, parent));
            !order.contains(&item.id) && parents.all(|parent| order.contains(&parent.id))
        });
        order.push(next.expect("no cycle").id);
    }
    order
}

/// Returns an item's components in all versions and lines.
pub fn components(item: &Item) -> Vec<AssetId> {
    let lines = boms(item).iter().flat_map(|bom| bom.lines.iter());
    lines.map(|line| line.component).collect()
}

/// Returns an item's by-products in all versions.
fn by_products(item: &Item) -> Vec<AssetId> {
    let yielded = boms(item).iter().flat_map(|bom| bom.by_products.iter());
    yielded.map(|by_product| by_product.item).collect()
}

fn boms(item: &Item) -> &[Bom] {
    match &item.source {
        Source::Buy { .. } => &[],
        Source::Make(boms) => boms,
    }
}

/// Returns the by-products that count as supply and are planned after the item that yields them. A by-product counts if
/// it is on no cycle in either of two graphs: one with edges from a product to its components and by-products, and one
/// with edges from a product to its components and from a by-product to its producer. A phantom's by-products count as
/// by-products of the items that use the phantom.
pub fn counted_by_products(items: &[Item]) -> BTreeSet<(AssetId, AssetId)> {
    let yielders = |of: &Item| -> Vec<AssetId> {
        let mut found = vec![of.id];
        let mut next = 0;
        while let Some(id) = found.get(next).copied() {
            next += 1;
            if items.iter().any(|item| item.id == id && item.phantom) {
                let parents = items.iter().filter(|parent| components(parent).contains(&id));
                let new: Vec<AssetId> = parents.map(|parent| parent.id).filter(|id| !found.contains(id)).collect();
                found.extend(new);
            }
        }
        found
    };
    let down = |item: &Item| [components(item), by_products(item)].concat();
    let up = |item: &Item| {
        let bearers = items.iter().filter(|other| by_products(other).contains(&item.id));
        bearers.flat_map(yielders).chain(components(item)).collect()
    };
    let mut counted = BTreeSet::new();
    for bearer in items {
        for by_product in by_products(bearer) {
            let round = |yielder: &AssetId| {
                leads(items, by_product, *yielder, &down) || leads(items, *yielder, by_product, &up)
            };
            if !yielders(bearer).iter().any(round) {
                counted.insert((bearer.id, by_product));
            }
        }
    }
    counted
}

/// Returns whether `to` is reachable from `from` by `steps`.
fn leads(items: &[Item], from: AssetId, to: AssetId, steps: &dyn Fn(&Item) -> Vec<AssetId>) -> bool {
    let mut seen = BTreeSet::new();
    let mut open = vec![from];
    while let Some(id) = open.pop() {
        if id == to {
            return true;
        }
        if seen.insert(id) {
            let item = items.iter().find(|item| item.id == id).expect("an item of the network");
            open.extend(steps(item));
        }
    }
    false
}

/// Returns the bill in effect on this day, or `None` for a bought item.
pub fn bom_on(item: &Item, day: Day) -> Option<&Bom> {
    let Source::Make(boms) = &item.source else {
        return None;
    };
    let begun = boms.iter().filter(|bom| bom.effective_from <= day).max_by_key(|bom| bom.effective_from);
    begun.or_else(|| boms.iter().min_by_key(|bom| bom.effective_from))
}

/// Returns an order's lead time in working days, assuming that the lead time does not depend on the order's size.
fn lead_days(item: &Item, due: Day, calendar: &Calendar) -> u32 {
    match &item.source {
        Source::Buy { lead_days } => *lead_days,
        Source::Make(_) => {
            let operations = bom_on(item, due).map(|bom| bom.operations.as_slice()).unwrap_or_default();
            let seconds: u32 = operations.iter().map(|operation| operation.setup_seconds).sum();
            let worked = seconds.div_ceil(calendar.seconds_per_day());
            (worked + operations.iter().map(|op| op.lead_days).sum::<u32>()).max(item.lead_days_min)
        }
    }
}

/// Steps back `days` working days from the last working day on or before `day`.
pub fn walk_back(calendar: &Calendar, day: Day, days: u32) -> Day {
    let (mut day, mut left) = (day, days);
    while !calendar.is_working(day) || left > 0 {
        left -= u32::from(calendar.is_working(day));
        day.0 -= 1;
    }
    day
}

/// Steps forward `days` working days from the first working day on or after `day`.
pub fn walk_on(calendar: &Calendar, day: Day, days: u32) -> Day {
    let (mut day, mut left) = (day, days);
    while !calendar.is_working(day) || left > 0 {
        left -= u32::from(calendar.is_working(day));
        day.0 += 1;
    }
    day
}
