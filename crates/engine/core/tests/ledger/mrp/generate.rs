//! Generates networks and situations from a seed. Item `n` uses only items with higher numbers, so there are no cycles.
//! Ids are shuffled, so that the code under test cannot rely on their order.

use counterfoil_core::production::mrp::{
    Bom, ByProduct, Calendar, Day, Demand, Item, Line, LotRule, Operation, Presence, Receipt, Situation, Source, Stock,
};
use counterfoil_core::types::{Amount, AssetId, Quantity};

use counterfoil_rng::Rng;

/// The maximum depth of a network.
pub const DEPTH_MAX: u64 = 8;

/// The size of a case, and whether lot, loss and rounding rules apply.
#[derive(Debug, Clone, Copy)]
pub struct Shape {
    pub seed: u64,
    pub items: u64,
    pub demands: u64,
    pub rules: bool,
}

/// A network with its situation.
#[derive(Debug, Clone)]
pub struct Case {
    pub items: Vec<Item>,
    pub situation: Situation,
}

impl Case {
    pub fn new(shape: Shape) -> Self {
        let mut rng = Rng::new(shape.seed);
        let mut maker = CaseBuilder::new(&mut rng, shape);
        let items: Vec<Item> = (0..shape.items).map(|index| maker.item(index)).collect();
        let situation = maker.situation();
        Self { items, situation }
    }

    /// Returns the same case with its input in a different order.
    pub fn shuffled(&self, seed: u64) -> Self {
        let mut rng = Rng::new(seed);
        let mut case = self.clone();
        shuffle(&mut case.items, &mut rng);
        shuffle(&mut case.situation.available, &mut rng);
        shuffle(&mut case.situation.demands, &mut rng);
        case
    }
}

fn shuffle<T>(items: &mut [T], rng: &mut Rng) {
    for last in (1..items.len()).rev() {
        items.swap(last, rng.below(last as u64 + 1) as usize);
    }
}

struct CaseBuilder<'a> {
    rng: &'a mut Rng,
    shape: Shape,
    /// The id of each item. `depths` holds the number of BOM levels above each item.
    ids: Vec<AssetId>,
    depths: Vec<u64>,
    by_products: Vec<AssetId>,
    planning_date: Day,
}

impl<'a> CaseBuilder<'a> {
    fn new(rng: &'a mut Rng, shape: Shape) -> Self {
        let mut ids: Vec<AssetId> = (1..=shape.items as u32).map(|number| AssetId(number * 3)).collect();
        shuffle(&mut ids, rng);
        let planning_date = Day(rng.between(0, 13) as i32);
        Self { rng, shape, ids, depths: vec![0; shape.items as usize], by_products: Vec::new(), planning_date }
    }

    fn quantity(&mut self, max: u64) -> Quantity {
        Quantity(self.rng.between(1, max))
    }

    fn item(&mut self, index: u64) -> Item {
        let id = self.ids[index as usize];
        let below = self.shape.items - 1 - index;
        // Most upper items are manufactured, so that networks are deep.
        let makes = below > 0 && self.depths[index as usize] < DEPTH_MAX && self.rng.chance(80);
        let source = if makes {
            let versions = if self.rng.chance(15) { 2 } else { 1 };
            let first = self.planning_date.0;
            let boms = (0..versions).map(|version| {
                let from = if version == 0 { Day(i32::MIN) } else { Day(first + self.rng.between(0, 30) as i32) };
                self.bom(index, version, from)
            });
            Source::Make(boms.collect())
        } else {
            Source::Buy { lead_days: self.rng.below(8) as u32 }
        };
        let lot = match self.rng.below(3) {
            _ if !self.shape.rules => LotRule::LotForLot,
            0 => LotRule::LotForLot,
            1 => LotRule::Fixed(self.quantity(40)),
            _ => LotRule::Multiple { minimum: Quantity(self.rng.below(30)), multiple: self.quantity(12) },
        };
        let safety_stock = Quantity(if self.rng.chance(25) { self.rng.below(20) } else { 0 });
        let phantom = makes && self.rng.chance(15);
        let lead_days_min = if makes && self.rng.chance(30) { self.rng.below(8) as u32 } else { 0 };
        let fills_up = self.shape.rules && self.rng.chance(20);
        let maximum = Quantity(if fills_up { safety_stock.0 + self.rng.between(1, 30) } else { 0 });
        Item { id, source, lead_days_min, lot, safety_stock, maximum, phantom }
    }

    fn bom(&mut self, index: u64, version: u32, effective_from: Day) -> Bom {
        let rules = self.shape.rules;
        let count = self.rng.between(1, 3);
        let lines = (0..count).map(|_| self.line(index)).collect();
        let by_products = if self.rng.chance(40) {
            // Favour the last item, which is the least likely to be a component of this product. A by-product that is
            // also a component does not count as supply.
            let item = if self.rng.chance(50) { self.ids[self.ids.len() - 1] } else { self.below(index) };
            self.by_products.push(item);
            vec![ByProduct { item, quantity: self.quantity(3) }]
        } else {
            Vec::new()
        };
        let operation = |rng: &mut Rng| Operation {
            work_centre: crate::mrp::shop::centre(rng.below(3)),
            setup_seconds: rng.below(2) as u32 * 4_000,
            run_seconds: if rules { rng.below(3_000) as u32 } else { 0 },
            lead_days: rng.below(4) as u32,
            cost_per_hour: Amount(0),
        };
        let operations = (0..self.rng.below(3)).map(|_| operation(self.rng)).collect();
        let output = if rules { self.quantity(6) } else { Quantity(1) };
        Bom { version, effective_from, output, lines, by_products, operations }
    }

    fn line(&mut self, index: u64) -> Line {
        let rules = self.shape.rules;
        Line {
            component: self.below(index),
            quantity: self.quantity(4),
            attrition: if rules && self.rng.chance(30) { self.rng.below(200_000) as u32 } else { 0 },
            setup: Quantity(if rules && self.rng.chance(20) { self.rng.below(5) } else { 0 }),
            multiple: Quantity(if rules && self.rng.chance(20) { self.rng.below(10) } else { 0 }),
            presence: *self.rng.pick(&[Presence::Required, Presence::Required, Presence::Chosen, Presence::LeftOut]),
        }
    }

    /// Picks an item with a higher number, usually a close one.
    fn below(&mut self, index: u64) -> AssetId {
        let last = (self.shape.items - 2).max(index + 1);
        let far = if self.rng.chance(75) { (index + 3).min(last) } else { last };
        let chosen = self.rng.between(index + 1, far) as usize;
        self.depths[chosen] = self.depths[chosen].max(self.depths[index as usize] + 1);
        self.ids[chosen]
    }

    fn situation(&mut self) -> Situation {
        let week = *self.rng.pick(&[[true; 7], [true, true, true, true, true, false, false]]);
        let holidays: Vec<Day> = (0..self.rng.below(4)).map(|_| self.day(-10, 40)).collect();
        let calendar = Calendar::new(week, &holidays, 8 * 3_600).expect("the week has working days");
        // In half of the situations, there is enough time for all demand.
        let far = if self.rng.chance(50) { 60 } else { 0 };
        let demands: Vec<Demand> = (0..self.shape.demands)
            .map(|id| Demand {
                id,
                item: self.any(),
                quantity: Quantity(self.rng.below(25)),
                due: self.day(far - 2, far + 30),
            })
            .collect();
        let some = |maker: &mut Self| maker.rng.below(maker.shape.items + 1);
        let mut available: Vec<Stock> = (0..some(self))
            .map(|_| Stock { item: self.any(), quantity: Quantity(self.rng.below(60)), expires: None })
            .collect();
        // In half of the situations, some items have further lots, which expire.
        for _ in 0..if self.rng.chance(50) { some(self) } else { 0 } {
            let item = *self.rng.pick(&self.ids);
            for _ in 0..self.rng.between(1, 3) {
                let last = *self.rng.pick(&[5, far + 35]);
                let expires = Some(self.day(-2, last).max(Day(0)));
                available.push(Stock { item, quantity: Quantity(self.rng.below(60)), expires });
            }
        }
        let receipts = (0..some(self))
            .map(|_| Receipt { item: self.any(), quantity: Quantity(self.rng.below(60)), due: self.day(-3, far + 20) })
            .collect();
        let others = self.rng.below(3) * 25;
        let stocked_elsewhere = self.ids.clone().into_iter().filter(|_| self.rng.chance(others)).collect();
        Situation { calendar, planning_date: self.planning_date, available, receipts, demands, stocked_elsewhere }
    }

    /// Picks an item, usually from the upper levels. By-products are favoured, because few plans would use one otherwise.
    fn any(&mut self) -> AssetId {
        if !self.by_products.is_empty() && self.rng.chance(25) {
            return *self.rng.pick(&self.by_products);
        }
        let far = if self.rng.chance(60) { self.shape.items.div_ceil(4) } else { self.shape.items };
        self.ids[self.rng.below(far) as usize]
    }

    /// Picks a day in a range relative to the planning date.
    fn day(&mut self, first: i64, last: i64) -> Day {
        Day(self.planning_date.0 + (first + self.rng.below((last - first + 1) as u64) as i64) as i32)
    }
}
