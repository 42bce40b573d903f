//! The result of a calculation: planned orders, requirements, supplies and the pegs between them.
//!
//! Each item has a quantity axis that starts at zero. Its requirements are laid end to end on this axis in the order in
//! which they are served, and so are its supplies in the order in which they are used. A peg is the overlap of a
//! requirement and a supply. Pegs therefore need no storage, and their quantities add up by construction.

use std::ops::Range;

use super::calendar::Day;
use super::expiry::NEVER;
use super::situation::Demand;
use crate::codec::newtype;
use crate::types::{AssetId, Quantity};

newtype! {
    /// The index of a planned order in [`Plan::orders`].
    pub struct OrderIndex(u32);
}
newtype! {
    /// The index of a requirement in the plan.
    pub struct RequirementIndex(u32);
}
newtype! {
    /// The index of a supply in the plan.
    pub struct SupplyIndex(u32);
}

/// A planned order to make or buy an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PlannedOrder {
    /// The item to make or buy.
    pub item: AssetId,
    /// The BOM version, or `None` for a purchase.
    pub version: Option<u32>,
    /// The order quantity.
    pub quantity: Quantity,
    /// The part of the quantity that covers the net requirement. The rest is due to the lot rule or the item's maximum.
    pub net: Quantity,
    /// The day on which the order must start, based only on its lead time. If this day is before the planning date, the
    /// order cannot be finished on time.
    pub release: Day,
    /// The due day: the last working day on or before the day of the requirement.
    pub due: Day,
    /// The earliest completion day, allowing for the order's materials. Never before `due`.
    pub ready: Day,
    /// The lead time, in working days.
    pub lead_days: u32,
}

/// The source of a requirement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// A demand line, by its index in [`Plan::demands`].
    Demand(u32),
    /// A planned order that uses the item.
    Order(OrderIndex),
    /// The item's safety stock.
    SafetyStock,
    /// Stock that expires unused. The requirement's day is the first on which the stock can no longer be used.
    Expiry,
}

impl Need {
    /// Returns whether the requirement uses the item, as demand and orders do.
    #[must_use]
    pub const fn is_use(self) -> bool {
        matches!(self, Self::Demand(_) | Self::Order(_))
    }
}

/// A quantity of an item that is needed on a day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Requirement {
    /// The item.
    pub item: AssetId,
    /// The required quantity.
    pub quantity: Quantity,
    /// The day on which the quantity is needed. Never before the planning date.
    pub day: Day,
    /// The day on which the pegged supplies are all available, or `day` if that is later.
    pub ready: Day,
    /// The source of the requirement.
    pub need: Need,
}

/// The source of a supply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Origin {
    /// Available stock.
    Stock,
    /// A scheduled receipt, by its index in [`Situation::receipts`](super::Situation::receipts).
    Receipt(u32),
    /// A by-product of this planned order.
    ByProduct(OrderIndex),
    /// The product of this planned order.
    Order(OrderIndex),
}

/// A quantity of an item that becomes available on a given day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Supply {
    /// The item.
    pub item: AssetId,
    /// The supplied quantity.
    pub quantity: Quantity,
    /// The planned day of availability.
    pub day: Day,
    /// The earliest feasible day of availability. Never before `day`.
    pub ready: Day,
    /// The last day on which the supply can be used, if it expires. Only stock does.
    pub expires: Option<Day>,
    /// The source of the supply.
    pub origin: Origin,
}

/// The part of a supply that is allocated to a requirement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Peg {
    /// The requirement.
    pub requirement: RequirementIndex,
    /// The supply.
    pub supply: SupplyIndex,
    /// The allocated quantity. Never zero.
    pub quantity: Quantity,
}

/// The extent to which a demand line can be met on time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promise {
    /// The demand line.
    pub demand: Demand,
    /// The quantity available on the due day.
    pub on_time: Quantity,
    /// The earliest day on which the full quantity is available. This is the due day unless there is a shortage.
    pub feasible: Day,
}

impl Promise {
    /// Returns the quantity missing on the due day.
    #[must_use]
    pub const fn short(&self) -> Quantity {
        Quantity(self.demand.quantity.0 - self.on_time.0)
    }
}

/// A requirement on the item's quantity axis. It extends from `start` to the start of the next requirement.
#[derive(Debug, Clone, Copy)]
pub(super) struct Row {
    pub start: u64,
    pub day: Day,
    pub item: u32,
    pub need: Need,
}

/// A supply on the item's quantity axis. It extends from `start` to the start of the next supply.
#[derive(Debug, Clone, Copy)]
pub(super) struct Lot {
    pub start: u64,
    pub day: Day,
    pub ready: Day,
    /// The last day on which the supply can be used, or [`NEVER`].
    pub last: Day,
    pub item: u32,
    pub origin: Origin,
}

/// The internal form of a planned order.
#[derive(Debug, Clone, Copy)]
pub(super) struct Order {
    pub quantity: u64,
    pub net: u64,
    pub item: u32,
    /// The BOM version number. Unused for a purchase.
    pub version: u32,
    /// The index of the order's supply.
    pub lot: u32,
    pub lead_days: u32,
    pub release: Day,
    /// The earliest start day, allowing for the order's materials.
    pub start: Day,
    pub due: Day,
    pub ready: Day,
}

/// An item's part of a plan.
#[derive(Debug, Clone, Default)]
pub(super) struct Section {
    pub id: AssetId,
    pub made: bool,
    pub level: u32,
    pub rows: Range<u32>,
    pub lots: Range<u32>,
    pub orders: Range<u32>,
    /// The total of all requirements, which is the end of the last [`Row`] on the quantity axis.
    pub needed: u64,
    /// The total of all supplies, which is the end of the last [`Lot`] on the quantity axis. At least `needed`.
    pub supplied: u64,
}

/// The self-contained result of a calculation.
#[derive(Debug, Clone)]
pub struct Plan {
    pub(super) planning_date: Day,
    /// Sorted by item id.
    pub(super) sections: Vec<Section>,
    pub(super) rows: Vec<Row>,
    pub(super) lots: Vec<Lot>,
    /// Each order comes after the orders of all items that use its product.
    pub(super) orders: Vec<Order>,
    pub(super) demands: Vec<Demand>,
    /// The row of each demand line, or [`NO_ROW`] if its quantity is zero.
    pub(super) demand_rows: Vec<u32>,
}

pub(super) const NO_ROW: u32 = u32::MAX;

impl Plan {
    /// Returns the first day on which work can start.
    #[must_use]
    pub fn planning_date(&self) -> Day {
        self.planning_date
    }

    /// Returns the items and their low-level codes, in ascending order of item.
    pub fn items(&self) -> impl Iterator<Item = (AssetId, u32)> {
        self.sections.iter().map(|section| (section.id, section.level))
    }

    /// Returns the demand lines in input order.
    #[must_use]
    pub fn demands(&self) -> &[Demand] {
        &self.demands
    }

    /// Returns the number of planned orders.
    #[must_use]
    pub fn order_count(&self) -> usize {
        self.orders.len()
    }

    /// Returns the number of requirements from demand, orders, safety stock and expiry.
    #[must_use]
    pub fn requirement_count(&self) -> usize {
        self.rows.len()
    }

    /// Returns the planned orders. An item's orders are sorted by due day and follow those of all items that use it.
    pub fn orders(&self) -> impl Iterator<Item = (OrderIndex, PlannedOrder)> {
        (0..self.orders.len() as u32).map(|index| (OrderIndex(index), self.show_order(index)))
    }

    /// Returns an item's planned orders, sorted by due day. Empty if the item is unknown.
    pub fn orders_of(&self, item: AssetId) -> impl Iterator<Item = (OrderIndex, PlannedOrder)> {
        let range = self.section(item).map_or(0..0, |section| section.orders.clone());
        range.map(|index| (OrderIndex(index), self.show_order(index)))
    }

    /// Returns the planned order at `index`.
    #[must_use]
    pub fn order(&self, index: OrderIndex) -> Option<PlannedOrder> {
        ((index.0 as usize) < self.orders.len()).then(|| self.show_order(index.0))
    }

    /// Returns the orders that cannot start on time. Every shortage is caused by such an order, unless the demand
    /// itself is already overdue.
    pub fn past_due_orders(&self) -> impl Iterator<Item = (OrderIndex, PlannedOrder)> {
        self.orders().filter(|(_, order)| order.release < self.planning_date)
    }

    /// Returns an item's requirements in the order in which they are served. Empty if the item is unknown.
    pub fn requirements_of(&self, item: AssetId) -> impl Iterator<Item = (RequirementIndex, Requirement)> {
        let range = self.section(item).map_or(0..0, |section| section.rows.clone());
        range.map(|index| (RequirementIndex(index), self.show_row(index as usize)))
    }

    /// Returns the requirement at `index`.
    #[must_use]
    pub fn requirement(&self, index: RequirementIndex) -> Option<Requirement> {
        ((index.0 as usize) < self.rows.len()).then(|| self.show_row(index.0 as usize))
    }

    /// Returns the requirement of the demand line at this index in [`Plan::demands`], or `None` if its quantity is
    /// zero.
    #[must_use]
    pub fn requirement_of_demand(&self, demand: usize) -> Option<RequirementIndex> {
        self.demand_rows.get(demand).filter(|row| **row != NO_ROW).map(|row| RequirementIndex(*row))
    }

    /// Returns an item's supplies in the order in which they are used. Empty if the item is unknown.
    pub fn supplies_of(&self, item: AssetId) -> impl Iterator<Item = (SupplyIndex, Supply)> {
        let range = self.section(item).map_or(0..0, |section| section.lots.clone());
        range.map(|index| (SupplyIndex(index), self.show_lot(index as usize)))
    }

    /// Returns the supply at `index`.
    #[must_use]
    pub fn supply(&self, index: SupplyIndex) -> Option<Supply> {
        ((index.0 as usize) < self.lots.len()).then(|| self.show_lot(index.0 as usize))
    }

    /// Returns the supply that a planned order produces.
    #[must_use]
    pub fn supply_of_order(&self, order: OrderIndex) -> Option<SupplyIndex> {
        self.orders.get(order.0 as usize).map(|order| SupplyIndex(order.lot))
    }

    /// Returns the pegs that serve a requirement. Their quantities add up to the requirement's.
    pub fn pegs_of_requirement(&self, index: RequirementIndex) -> impl Iterator<Item = Peg> {
        let row = (index.0 as usize) < self.rows.len();
        let overlaps = row.then(|| self.lots_over(index.0 as usize, self.span_of_row(index.0 as usize)));
        overlaps.into_iter().flatten().map(move |(lot, span)| Peg {
            requirement: index,
            supply: SupplyIndex(lot),
            quantity: Quantity(span.end - span.start),
        })
    }

    /// Returns the pegs that use a supply. Any quantity that they do not cover is surplus.
    pub fn pegs_of_supply(&self, index: SupplyIndex) -> impl Iterator<Item = Peg> {
        let lot = (index.0 as usize) < self.lots.len();
        let overlaps = lot.then(|| self.rows_over(index.0 as usize));
        overlaps.into_iter().flatten().map(move |(row, span)| Peg {
            requirement: RequirementIndex(row),
            supply: index,
            quantity: Quantity(span.end - span.start),
        })
    }

    /// Returns, for each demand line, when it can be met.
    pub fn promises(&self) -> impl Iterator<Item = Promise> {
        self.demands.iter().zip(&self.demand_rows).map(|(demand, row)| self.promise(demand, *row))
    }

    /// Returns the demand lines that are short on their due day.
    pub fn shortages(&self) -> impl Iterator<Item = Promise> {
        self.promises().filter(|promise| promise.short().0 > 0)
    }

    fn promise(&self, demand: &Demand, row: u32) -> Promise {
        let mut promise = Promise { demand: *demand, on_time: Quantity(0), feasible: demand.due };
        if row != NO_ROW {
            for (lot, span) in self.lots_over(row as usize, self.span_of_row(row as usize)) {
                let ready = self.lots[lot as usize].ready;
                promise.feasible = promise.feasible.max(ready);
                if ready <= demand.due {
                    promise.on_time.0 += span.end - span.start;
                }
            }
        }
        promise
    }

    pub(super) fn section(&self, item: AssetId) -> Option<&Section> {
        let entry = self.sections.binary_search_by_key(&item, |section| section.id).ok()?;
        self.sections.get(entry)
    }

    /// Returns a requirement's range on its item's quantity axis.
    pub(super) fn span_of_row(&self, row: usize) -> Range<u64> {
        let section = &self.sections[self.rows[row].item as usize];
        let last = row + 1 == section.rows.end as usize;
        self.rows[row].start..if last { section.needed } else { self.rows[row + 1].start }
    }

    /// Returns a supply's range on its item's quantity axis.
    pub(super) fn span_of_lot(&self, lot: usize) -> Range<u64> {
        let section = &self.sections[self.lots[lot].item as usize];
        let last = lot + 1 == section.lots.end as usize;
        self.lots[lot].start..if last { section.supplied } else { self.lots[lot + 1].start }
    }

    /// Returns the supplies that overlap `part` on the quantity axis of `row`'s item, each with its overlap.
    pub(super) fn lots_over(&self, row: usize, part: Range<u64>) -> impl Iterator<Item = (u32, Range<u64>)> {
        let lots = self.sections[self.rows[row].item as usize].lots.clone();
        let slice = &self.lots[lots.start as usize..lots.end as usize];
        let first = slice.partition_point(|lot| lot.start <= part.start).saturating_sub(1) as u32;
        (lots.start + first..lots.end)
            .map(move |lot| (lot, overlap(&part, &self.span_of_lot(lot as usize))))
            .take_while(|(_, span)| span.start < span.end)
    }

    /// Returns the requirements that overlap a supply, each with its overlap.
    pub(super) fn rows_over(&self, lot: usize) -> impl Iterator<Item = (u32, Range<u64>)> {
        let whole = self.span_of_lot(lot);
        let rows = self.sections[self.lots[lot].item as usize].rows.clone();
        let slice = &self.rows[rows.start as usize..rows.end as usize];
        let first = slice.partition_point(|row| row.start <= whole.start).saturating_sub(1) as u32;
        (rows.start + first..rows.end)
            .map(move |row| (row, overlap(&whole, &self.span_of_row(row as usize))))
            .take_while(|(_, span)| span.start < span.end)
    }

    fn show_order(&self, index: u32) -> PlannedOrder {
        let order = &self.orders[index as usize];
        let section = &self.sections[order.item as usize];
        PlannedOrder {
            item: section.id,
            version: section.made.then_some(order.version),
            quantity: Quantity(order.quantity),
            net: Quantity(order.net),
            release: order.release,
            due: order.due,
            ready: order.ready,
            lead_days: order.lead_days,
        }
    }

    fn show_row(&self, row: usize) -> Requirement {
        let (entry, span) = (&self.rows[row], self.span_of_row(row));
        let quantity = Quantity(span.end - span.start);
        Requirement {
            item: self.sections[entry.item as usize].id,
            quantity,
            day: entry.day,
            ready: self.ready_of_row(row).max(entry.day),
            need: entry.need,
        }
    }

    /// Returns the day on which the last of a requirement's pegged supplies becomes available. The result can be
    /// earlier than the day of the requirement.
    pub(super) fn ready_of_row(&self, row: usize) -> Day {
        let ready = self.lots_over(row, self.span_of_row(row)).map(|(lot, _)| self.lots[lot as usize].ready).max();
        ready.unwrap_or(self.planning_date)
    }

    fn show_lot(&self, lot: usize) -> Supply {
        let (entry, span) = (&self.lots[lot], self.span_of_lot(lot));
        Supply {
            item: self.sections[entry.item as usize].id,
            quantity: Quantity(span.end - span.start),
            day: entry.day,
            ready: entry.ready,
            expires: (entry.last < NEVER).then_some(entry.last),
            origin: entry.origin,
        }
    }
}

fn overlap(a: &Range<u64>, b: &Range<u64>) -> Range<u64> {
    a.start.max(b.start)..a.end.min(b.end)
}
