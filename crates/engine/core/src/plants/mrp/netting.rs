//! The downward pass of MRP, from products to components. In order of low-level code, each item's requirements are
//! netted against its supply. The remainder becomes planned orders, which create requirements for their components.
//!
//! Netting works on days; buckets are only a view of the result. An item's orders are found in one sweep over its
//! requirements by day, using cumulative quantities:
//!
//! net = requirements + safety stock + expired stock − available − receipts and by-products − planned orders
//!
//! Safety stock is required only from the first day on which a new order could arrive, if it were placed on the
//! planning date. Before that day, requirements may consume the safety stock, which exists for such cases. An earlier
//! order for safety stock alone would always be late, and would hide the orders that really are late.
//!
//! If an item has a maximum, an order covers the net requirement and then fills the stock up to the maximum, as far as
//! its lot rule allows.

use super::calendar::Day;
use super::expiry::{NEVER, StockByExpiry, expiring_unused};
use super::item::{Overflow, sum};
use super::network::{Network, Node, Version};
use super::order::{Explosion, Flow};
use super::plan::{Lot, NO_ROW, Need, Order, OrderIndex, Origin, Plan, Row, Section};
use super::situation::{Demand, ORDERS_MAX, PlanError, REQUIREMENTS_MAX, Situation};
use crate::types::{AssetId, Quantity};

/// A requirement for an item that has not been netted yet.
#[derive(Debug, Clone, Copy)]
struct PendingRequirement {
    quantity: u64,
    day: Day,
    need: Need,
}

/// A supply of an item that does not come from a planned order for that item: stock, a scheduled receipt or a
/// by-product.
#[derive(Debug, Clone, Copy)]
struct ExistingSupply {
    quantity: u64,
    day: Day,
    last: Day,
    origin: Origin,
}

pub(super) struct Netting<'a> {
    network: &'a Network,
    situation: &'a Situation,
    /// For each item: the requirements collected before it is netted.
    pending: Vec<Vec<PendingRequirement>>,
    given: Vec<Vec<ExistingSupply>>,
    stock: Vec<StockByExpiry>,
    /// The number of requirements and by-products so far, counted to limit memory use.
    count: usize,
    /// The maximum number of orders: [`ORDERS_MAX`], except in tests.
    orders_max: usize,
    explosion: Explosion,
    plan: Plan,
}

/// Nets every item. The `ready` day of each order and supply is left at its planned day.
pub(super) fn net(network: &Network, situation: &Situation) -> Result<Plan, PlanError> {
    let mut netting = Netting::new(network, situation)?;
    for &item in &network.order {
        netting.net_item(item as usize)?;
    }
    Ok(netting.plan)
}

impl<'a> Netting<'a> {
    fn new(network: &'a Network, situation: &'a Situation) -> Result<Self, PlanError> {
        let count = network.nodes.len();
        let section = |(node, level): (&Node, &u32)| Section {
            id: node.id,
            made: node.is_made(),
            level: *level,
            ..Section::default()
        };
        let plan = Plan {
            planning_date: situation.planning_date,
            sections: network.nodes.iter().zip(&network.levels).map(section).collect(),
            rows: Vec::new(),
            lots: Vec::new(),
            orders: Vec::new(),
            demands: situation.demands.clone(),
            demand_rows: vec![NO_ROW; situation.demands.len()],
        };
        let mut netting = Self {
            network,
            situation,
            pending: vec![Vec::new(); count],
            given: vec![Vec::new(); count],
            stock: vec![StockByExpiry::new(); count],
            count: 0,
            orders_max: ORDERS_MAX,
            explosion: Explosion::default(),
            plan,
        };
        netting.take_supplies()?;
        netting.take_demands()?;
        Ok(netting)
    }

    /// Collects stock and receipts. Stock is used first, by expiry date, then receipts by day.
    fn take_supplies(&mut self) -> Result<(), PlanError> {
        let today = self.situation.planning_date;
        let mut totals = vec![0; self.network.nodes.len()];
        for held in &self.situation.available {
            let item = self.position(held.item)?;
            totals[item] = sum(totals[item], held.quantity.0).map_err(|_| PlanError::Overflow(held.item))?;
            *self.stock[item].entry(held.expires.unwrap_or(NEVER)).or_default() += held.quantity.0;
        }
        for (given, stock) in self.given.iter_mut().zip(&self.stock) {
            let lots = stock.iter().filter(|(_, quantity)| **quantity > 0);
            let (day, origin) = (today, Origin::Stock);
            given.extend(lots.map(|(&last, &quantity)| ExistingSupply { quantity, day, last, origin }));
        }
        for (index, receipt) in (0..).zip(&self.situation.receipts) {
            let item = self.position(receipt.item)?;
            if receipt.quantity.0 > 0 {
                let day = receipt.due.max(today);
                self.given[item].push(ExistingSupply {
                    quantity: receipt.quantity.0,
                    day,
                    last: NEVER,
                    origin: Origin::Receipt(index),
                });
            }
        }
        Ok(())
    }

    fn take_demands(&mut self) -> Result<(), PlanError> {
        let mut order: Vec<(u32, &Demand)> = (0..).zip(&self.situation.demands).collect();
        order.sort_by_key(|(_, demand)| (demand.due, demand.id));
        for (index, demand) in order {
            let item = self.position(demand.item)?;
            self.require(item, demand.quantity.0, demand.due, Need::Demand(index))?;
        }
        Ok(())
    }

    fn position(&self, item: AssetId) -> Result<usize, PlanError> {
        self.network.position(item).ok_or(PlanError::UnknownItem(item))
    }

    fn require(&mut self, item: usize, quantity: u64, day: Day, need: Need) -> Result<(), PlanError> {
        if quantity == 0 {
            return Ok(());
        }
        self.count_one(item)?;
        let day = day.max(self.situation.planning_date);
        self.pending[item].push(PendingRequirement { quantity, day, need });
        Ok(())
    }

    /// Counts a requirement or a by-product against the limit.
    fn count_one(&mut self, item: usize) -> Result<(), PlanError> {
        if self.count == REQUIREMENTS_MAX {
            return Err(PlanError::TooManyRequirements(self.network.nodes[item].id));
        }
        self.count += 1;
        Ok(())
    }

    fn net_item(&mut self, item: usize) -> Result<(), PlanError> {
        let id = self.network.nodes[item].id;
        self.require_safety_stock(item)?;
        let needs = self.take_requirements(item);
        let mut given = std::mem::take(&mut self.given[item]);
        given.sort_by_key(|given| (given.day, given.origin, given.last));

        let first_order = self.plan.orders.len() as u32;
        let (mut needed, mut supplied) = (0, 0);
        let mut arrived = 0;
        let mut room = self.network.nodes[item].maximum;
        for today in needs.chunk_by(|a, b| a.day == b.day) {
            let day = today[0].day;
            for need in today {
                needed = sum(needed, need.quantity).map_err(|_| PlanError::Overflow(id))?;
                if need.need == Need::SafetyStock {
                    room = room.saturating_sub(need.quantity);
                }
            }
            while let Some(supply) = given.get(arrived).filter(|supply| supply.day <= day) {
                supplied = sum(supplied, supply.quantity).map_err(|_| PlanError::Overflow(id))?;
                arrived += 1;
            }
            if needed > supplied {
                let ordered = self.order(item, day, needed - supplied, room)?;
                supplied = sum(supplied, ordered).map_err(|_| PlanError::Overflow(id))?;
            }
        }
        let orders = first_order..self.plan.orders.len() as u32;
        self.build_rows(item, &needs);
        self.build_lots(item, given, orders.clone())?;
        self.plan.sections[item].orders = orders;
        Ok(())
    }

    /// Returns an item's requirements by day, including the stock that expires unused. Within a day, expired stock comes
    /// first, then demand, then orders by index, then safety stock.
    fn take_requirements(&mut self, item: usize) -> Vec<PendingRequirement> {
        let mut needs = std::mem::take(&mut self.pending[item]);
        needs.sort_by_key(|need| need.day);
        let uses = needs.iter().filter(|it| it.need.is_use()).map(|it| (it.day, it.quantity));
        let expiring = expiring_unused(&self.stock[item], uses, self.situation.planning_date);
        if !expiring.is_empty() {
            let need = Need::Expiry;
            needs.extend(expiring.into_iter().map(|(day, quantity)| PendingRequirement { quantity, day, need }));
            needs.sort_by_key(|it| (it.day, it.need != need));
        }
        needs
    }

    /// Adds the safety stock as a requirement on the first day that an order for it could arrive.
    fn require_safety_stock(&mut self, item: usize) -> Result<(), PlanError> {
        let network = self.network;
        let node = &network.nodes[item];
        let stocked_elsewhere = self.pending[item].is_empty() && self.situation.stocked_elsewhere.contains(&node.id);
        if node.safety_stock == 0 || stocked_elsewhere {
            return Ok(());
        }
        let today = self.situation.planning_date;
        let (_, size) = self.lots(item, node.safety_stock, node.maximum)?;
        let lead_days = self.lead_days(item, size, network.version(item, today))?;
        let day = self.situation.calendar.forward(today, lead_days).ok_or(PlanError::NoSuchDay(node.id))?;
        self.require(item, node.safety_stock, day, Need::SafetyStock)
    }

    fn lots(&self, item: usize, need: u64, fill: u64) -> Result<(u64, Quantity), PlanError> {
        let node = &self.network.nodes[item];
        node.lot.orders_up_to(Quantity(need), Quantity(fill)).map_err(|Overflow| PlanError::Overflow(node.id))
    }

    fn lead_days(&self, item: usize, size: Quantity, version: Option<&Version>) -> Result<u32, PlanError> {
        let node = &self.network.nodes[item];
        version.map_or(Ok(node.lead_days), |version| node.days_to_make(version, size, &self.situation.calendar))
    }

    /// Plans orders for a day's net requirement. `room` is the further quantity that would fill the stock up to the
    /// item's maximum. Returns the total quantity of the orders.
    fn order(&mut self, item: usize, day: Day, net: u64, room: u64) -> Result<u64, PlanError> {
        let (network, calendar) = (self.network, &self.situation.calendar);
        let id = network.nodes[item].id;
        let (count, size) = self.lots(item, net, net + room)?;
        let no_such_day = || PlanError::NoSuchDay(id);
        let due = calendar.back(day, 0).ok_or_else(no_such_day)?;
        let version = network.version(item, due);
        let lead_days = self.lead_days(item, size, version)?;
        let release = calendar.back(due, lead_days).ok_or_else(no_such_day)?;
        let mut net_left = net;
        if count > (self.orders_max - self.plan.orders.len()) as u64 {
            return Err(PlanError::TooManyOrders(self.most_ordered(item, count)));
        }
        for _ in 0..count {
            let index = OrderIndex(self.plan.orders.len() as u32);
            let net = net_left.min(size.0);
            net_left -= net;
            self.plan.orders.push(Order {
                quantity: size.0,
                net,
                item: item as u32,
                version: version.map_or(0, |version| version.number),
                lot: 0,
                lead_days,
                release,
                start: release,
                due,
                ready: due,
            });
            if let Some(version) = version {
                self.explode(index, version, size)?;
            }
        }
        let all = u128::from(count) * u128::from(size.0);
        u64::try_from(all).map_err(|_| PlanError::Overflow(id))
    }

    /// Returns the item with the most orders, assuming that the item being netted gets `more` further orders.
    fn most_ordered(&self, item: usize, more: u64) -> AssetId {
        let own = self.plan.orders.iter().rev().take_while(|order| order.item as usize == item).count() as u64;
        let of_item = |section: &Section| (section.orders.len() as u64, section.id);
        let largest = self.plan.sections.iter().map(of_item).max().filter(|(count, _)| *count > own + more);
        largest.map_or(self.network.nodes[item].id, |(_, id)| id)
    }

    /// Adds an order's material requirements on its release day and its by-products on its due day.
    fn explode(&mut self, order: OrderIndex, version: &Version, size: Quantity) -> Result<(), PlanError> {
        let Order { release, due, .. } = self.plan.orders[order.0 as usize];
        let mut explosion = std::mem::take(&mut self.explosion);
        explosion.each(self.network, version, size, due, |flow| {
            match flow {
                Flow::Consumes { item, quantity } => self.require(item, quantity.0, release, Need::Order(order))?,
                Flow::Produces { by_product, quantity } if by_product.counted => {
                    self.count_one(by_product.item as usize)?;
                    let day = due.max(self.situation.planning_date);
                    let origin = Origin::ByProduct(order);
                    let given = ExistingSupply { quantity: quantity.0, day, last: NEVER, origin };
                    self.given[by_product.item as usize].push(given);
                }
                Flow::Produces { .. } => {}
            }
            Ok(())
        })?;
        self.explosion = explosion;
        Ok(())
    }

    fn build_rows(&mut self, item: usize, needs: &[PendingRequirement]) {
        let first = self.plan.rows.len() as u32;
        let mut start = 0;
        for need in needs {
            self.plan.rows.push(Row { start, day: need.day, item: item as u32, need: need.need });
            start += need.quantity;
        }
        let section = &mut self.plan.sections[item];
        section.rows = first..self.plan.rows.len() as u32;
        section.needed = start;
    }

    /// Merges the existing supplies and the planned orders, both sorted by day, into one list sorted by day. Stock
    /// precedes even an order that is due before the planning date.
    fn build_lots(
        &mut self,
        item: usize,
        given: Vec<ExistingSupply>,
        orders: std::ops::Range<u32>,
    ) -> Result<(), PlanError> {
        let first = self.plan.lots.len() as u32;
        let mut start = 0;
        let mut given = given.into_iter().peekable();
        let mut orders = orders.peekable();
        loop {
            let due = orders.peek().map(|order| self.plan.orders[*order as usize].due);
            let before =
                |given: &ExistingSupply| given.origin == Origin::Stock || due.is_none_or(|due| given.day <= due);
            let (quantity, day, last, origin) = if let Some(given) = given.next_if(before) {
                (given.quantity, given.day, given.last, given.origin)
            } else if let Some(index) = orders.next() {
                let order = &mut self.plan.orders[index as usize];
                order.lot = self.plan.lots.len() as u32;
                (order.quantity, order.due, NEVER, Origin::Order(OrderIndex(index)))
            } else {
                break;
            };
            self.plan.lots.push(Lot { start, day, ready: day, last, item: item as u32, origin });
            start = sum(start, quantity).map_err(|_| PlanError::Overflow(self.network.nodes[item].id))?;
        }
        let section = &mut self.plan.sections[item];
        section.lots = first..self.plan.lots.len() as u32;
        section.supplied = start;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::plants::mrp::{Calendar, Item, LotRule, Source};

    #[test]
    fn too_many_orders_error_names_the_item_with_the_undersized_lot() {
        let bought = |id: u32, lot| Item {
            id: AssetId(id),
            source: Source::Buy { lead_days: 0 },
            lot: LotRule::Fixed(Quantity(lot)),
            safety_stock: Quantity(0),
            maximum: Quantity(0),
            lead_days_min: 0,
            phantom: false,
        };
        let network = Network::new(vec![bought(1, 1), bought(2, 10)]).expect("the items are valid");
        let demand = |id: u32, quantity| Demand {
            id: u64::from(id),
            item: AssetId(id),
            quantity: Quantity(quantity),
            due: Day(3),
        };
        let refused = |one, other| {
            let situation = Situation {
                calendar: Calendar::new([true; 7], &[], 1).expect("the calendar is valid"),
                planning_date: Day(0),
                available: Vec::new(),
                receipts: Vec::new(),
                demands: vec![demand(1, one), demand(2, other)],
                stocked_elsewhere: BTreeSet::new(),
            };
            let mut netting = Netting::new(&network, &situation).expect("the items exist");
            netting.orders_max = 10;
            network.order.iter().try_for_each(|&item| netting.net_item(item as usize)).err()
        };
        assert_eq!(refused(6, 40), None);
        assert_eq!(refused(6, 41), Some(PlanError::TooManyOrders(AssetId(1))));
        assert_eq!(refused(4, 100), Some(PlanError::TooManyOrders(AssetId(2))));
        assert_eq!(refused(u64::MAX >> 1, 0), Some(PlanError::TooManyOrders(AssetId(1))), "fails immediately");
    }
}
