//! Test helpers: short constructors for items and situations, and text formats for plans.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use counterfoil_core::production::mrp::{
    Bom, Calendar, Cause, Day, Demand, Item, Line, LotRule, Need, Network, Operation, OrderIndex, Origin, Plan,
    Presence, Receipt, Requirement, Share, Situation, Source, Stock, Supply, calculate,
};
use counterfoil_core::types::{Amount, AssetId, Code, Quantity};

/// Day 4 is the first Monday of 1970.
pub const MONDAY: Day = Day(4);

/// Returns a calendar with eight working hours on every day.
pub fn every_day() -> Calendar {
    Calendar::new([true; 7], &[], 8 * 3_600).expect("the week has working days")
}

/// Returns a calendar with eight working hours from Monday to Friday, except on `holidays`.
pub fn office(holidays: &[Day]) -> Calendar {
    Calendar::new([true, true, true, true, true, false, false], holidays, 8 * 3_600).expect("the week has working days")
}

/// Returns the name of a work centre.
pub fn centre(number: u64) -> Code {
    Code::new(&format!("CENTRE-{number}")).expect("a code")
}

/// Returns a purchased item.
pub fn bought(id: u32, lead_days: u32) -> Item {
    Item {
        id: AssetId(id),
        source: Source::Buy { lead_days },
        lot: LotRule::LotForLot,
        safety_stock: Quantity(0),
        maximum: Quantity(0),
        lead_days_min: 0,
        phantom: false,
    }
}

/// Returns an item that is manufactured from these components, with quantities per unit.
pub fn made(id: u32, lead_days: u32, components: &[(u32, u64)]) -> Item {
    let lines = components.iter().map(|(component, quantity)| line(*component, *quantity)).collect();
    Item { source: Source::Make(vec![bom(lead_days, lines)]), ..bought(id, 0) }
}

/// Returns a bill of materials for one unit that is always in effect.
pub fn bom(lead_days: u32, lines: Vec<Line>) -> Bom {
    Bom {
        version: 1,
        effective_from: Day(i32::MIN),
        output: Quantity(1),
        lines,
        by_products: Vec::new(),
        operations: vec![Operation {
            work_centre: centre(0),
            setup_seconds: 0,
            run_seconds: 0,
            lead_days,
            cost_per_hour: Amount(0),
        }],
    }
}

/// Returns a line without loss, setup quantity or rounding.
pub fn line(component: u32, quantity: u64) -> Line {
    Line {
        component: AssetId(component),
        quantity: Quantity(quantity),
        attrition: 0,
        setup: Quantity(0),
        multiple: Quantity(0),
        presence: Presence::Required,
    }
}

/// Returns the only bill of a manufactured item.
pub fn bill(item: &mut Item) -> &mut Bom {
    match &mut item.source {
        Source::Make(boms) => &mut boms[0],
        Source::Buy { .. } => panic!("item {} is bought", item.id),
    }
}

pub fn stock(item: u32, quantity: u64) -> Stock {
    Stock { item: AssetId(item), quantity: Quantity(quantity), expires: None }
}

/// Returns stock that can be used until the day `last`.
pub fn lot(item: u32, quantity: u64, last: i32) -> Stock {
    Stock { expires: Some(Day(last)), ..stock(item, quantity) }
}

pub fn receipt(item: u32, quantity: u64, due: i32) -> Receipt {
    Receipt { item: AssetId(item), quantity: Quantity(quantity), due: Day(due) }
}

pub fn demand(id: u64, item: u32, quantity: u64, due: i32) -> Demand {
    Demand { id, item: AssetId(item), quantity: Quantity(quantity), due: Day(due) }
}

/// Returns a situation with no stock and no demand, in which planning starts on day 0 and every day is a working day.
pub fn idle() -> Situation {
    Situation {
        calendar: every_day(),
        planning_date: Day(0),
        available: Vec::new(),
        receipts: Vec::new(),
        demands: Vec::new(),
        stocked_elsewhere: BTreeSet::new(),
    }
}

pub fn network(items: &[Item]) -> Network {
    Network::new(items.to_vec()).unwrap_or_else(|error| panic!("{error}"))
}

pub fn plan(items: &[Item], situation: &Situation) -> Plan {
    calculate(&network(items), situation).unwrap_or_else(|error| panic!("{error}"))
}

/// Returns the total planned quantity of an item.
pub fn ordered(plan: &Plan, item: u32) -> u64 {
    plan.orders_of(AssetId(item)).map(|(_, order)| order.quantity.0).sum()
}

/// Formats the planned orders, one per line: item, quantity, release and due day, and the ready day if it is later.
pub fn orders(plan: &Plan) -> Vec<String> {
    plan.orders()
        .map(|(_, order)| {
            let what = if order.version.is_some() { "make" } else { "buy" };
            let mut text = format!("{what} {} of {}: {} to {}", order.quantity, order.item, order.release, order.due);
            if order.ready > order.due {
                let _ = write!(text, ", ready {}", order.ready);
            }
            text
        })
        .collect()
}

/// Formats the pegs of an item, one per line: quantity, supply and requirement.
pub fn pegs(plan: &Plan, item: u32) -> Vec<String> {
    let mut lines = Vec::new();
    for (index, requirement) in plan.requirements_of(AssetId(item)) {
        for peg in plan.pegs_of_requirement(index) {
            let supply = plan.supply(peg.supply).expect("a peg names a supply");
            let (from, to) = (origin(plan, &supply), need(plan, &requirement));
            lines.push(format!("{} {from} for {to}", peg.quantity));
        }
    }
    lines
}

fn origin(plan: &Plan, supply: &Supply) -> String {
    match supply.origin {
        Origin::Stock => "of stock".to_owned(),
        Origin::Receipt(_) => format!("received on {}", supply.day),
        Origin::Order(_) => format!("ordered for {}", supply.day),
        Origin::ByProduct(order) => format!("left over from {} on {}", item_of(plan, order), supply.day),
    }
}

fn need(plan: &Plan, requirement: &Requirement) -> String {
    match requirement.need {
        Need::Demand(demand) => format!("demand {}", plan.demands()[demand as usize].id),
        Need::Order(order) => format!("{} on {}", item_of(plan, order), requirement.day),
        Need::SafetyStock => "safety stock".to_owned(),
        Need::Expiry => format!("expiry on {}", requirement.day),
    }
}

fn item_of(plan: &Plan, order: OrderIndex) -> AssetId {
    plan.order(order).expect("an order of the plan").item
}

/// Formats shares, one per line.
pub fn causes(plan: &Plan, shares: &[Share]) -> Vec<String> {
    shares
        .iter()
        .map(|share| match share.cause {
            Cause::Demand(demand) => format!("{} for demand {}", share.quantity, plan.demands()[demand as usize].id),
            Cause::SafetyStock(item) => format!("{} for the safety stock of {item}", share.quantity),
            Cause::LotRule(item) => format!("{} by the lot rule of {item}", share.quantity),
            Cause::Others => format!("{} for others", share.quantity),
        })
        .collect()
}

/// Formats the demand with shortages, one per line.
pub fn shortages(plan: &Plan) -> Vec<String> {
    plan.shortages()
        .map(|promise| {
            let demand = promise.demand;
            format!(
                "demand {}: {} of {} by {}, all by {}",
                demand.id, promise.on_time, demand.quantity, demand.due, promise.feasible
            )
        })
        .collect()
}
