//! Encoding the production state as records, and restoring it from them.

use std::collections::BTreeMap;

use super::Plants;
use super::boms::BomEntry;
use super::hooks::PlantsHooks;
use super::items::ItemEntry;
use super::plans::{PlanEntry, Plans};
use super::purchases::Purchases;
use super::records::{
    Bom, BomPart, Calendar, CustomerOrder, IssuedLot, Item, Lot, LotTerms, Part, PlanLine, Plant, ProductionPlan,
    Progress, Purchase, PurchaseTerms, WorkOrder, WorkOrderPart,
};
use super::work_orders::{WorkOrderEntry, WorkOrders};
use crate::base::slots::Slab;
use crate::base::{Deadline, LedgerOf, PieceKey, dense, in_order, put, read_into, read_value, restore_error};
use crate::command::DefineBom;
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::Slot;

/// The records read during a restore, grouped by table.
#[derive(Default)]
pub struct Rows {
    plants: Vec<(Slot, Plant)>,
    calendars: Vec<(Slot, Calendar)>,
    items: Vec<(Slot, Item)>,
    boms: Vec<(Slot, Bom)>,
    bom_parts: Vec<(Slot, BomPart)>,
    lots: Vec<(Slot, Lot)>,
    lot_terms: Vec<(Slot, LotTerms)>,
    work_orders: Vec<(Slot, WorkOrder)>,
    work_order_parts: Vec<(Slot, WorkOrderPart)>,
    plans: Vec<(Slot, ProductionPlan)>,
    plan_lines: Vec<(Slot, PlanLine)>,
    customer_orders: Vec<(Slot, CustomerOrder)>,
    purchases: Vec<(Slot, Purchase)>,
    purchase_terms: Vec<(Slot, PurchaseTerms)>,
    issued_lots: Vec<(Slot, IssuedLot)>,
}

impl Rows {
    /// Decodes one record of a production table.
    pub fn read(&mut self, key: RecordKey, bytes: &[u8]) -> Result<(), RestoreError> {
        match key.table {
            Table::Plant => read_into(&mut self.plants, key, bytes),
            Table::Calendar => read_into(&mut self.calendars, key, bytes),
            Table::Item => read_into(&mut self.items, key, bytes),
            Table::Bom => read_into(&mut self.boms, key, bytes),
            Table::BomPart => read_into(&mut self.bom_parts, key, bytes),
            Table::Lot => read_into(&mut self.lots, key, bytes),
            Table::LotTerms => read_into(&mut self.lot_terms, key, bytes),
            Table::WorkOrder => read_into(&mut self.work_orders, key, bytes),
            Table::WorkOrderPart => read_into(&mut self.work_order_parts, key, bytes),
            Table::Plan => read_into(&mut self.plans, key, bytes),
            Table::PlanLine => read_into(&mut self.plan_lines, key, bytes),
            Table::CustomerOrder => read_into(&mut self.customer_orders, key, bytes),
            Table::Purchase => read_into(&mut self.purchases, key, bytes),
            Table::PurchaseTerms => read_into(&mut self.purchase_terms, key, bytes),
            Table::IssuedLot => read_into(&mut self.issued_lots, key, bytes),
            table => Err(restore_error(table, key.slot, "is not a production record")),
        }
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Appends the encoding of a record of a production table. Appends nothing if the slot is empty.
    pub(crate) fn encode_production(&self, key: RecordKey, out: &mut Vec<u8>) {
        let (production, slot) = (&self.plants, key.slot);
        match key.table {
            Table::Plant => put(production.entries.get(slot).map(|entry| &entry.plant), out),
            Table::Calendar => put(production.entries.get(slot).map(|entry| &entry.calendar), out),
            Table::Item => put(production.items.get(slot).map(|entry| &entry.item), out),
            Table::Bom => put(production.boms.get(slot).map(|entry| &entry.bom), out),
            Table::BomPart => {
                let part = production.bom_parts.get(slot as usize);
                put(part.and_then(|&(bom, index)| production.boms[bom].part(index)).as_ref(), out);
            }
            Table::Lot => put(production.lots.entries().get(slot), out),
            Table::LotTerms => put(production.lots.terms.entries.get(slot), out),
            Table::WorkOrder => put(production.work_orders.entries.get(slot).map(|entry| &entry.order), out),
            Table::WorkOrderPart => put(production.work_orders.parts.get(slot), out),
            Table::Plan => put(production.plans.entries.get(slot).map(|entry| &entry.plan), out),
            Table::PlanLine => put(production.plans.lines.get(slot), out),
            Table::CustomerOrder => {
                put(production.plans.entries.get(slot).and_then(PlanEntry::customer_order).as_ref(), out);
            }
            Table::Purchase => put(production.purchases.entries.get(slot), out),
            Table::PurchaseTerms => put(production.purchases.terms.get(&slot), out),
            Table::IssuedLot => put(production.work_orders.lots.get(slot), out),
            table => unreachable!("{table:?} is not a production table"),
        }
    }

    /// Returns the keys of all production records, table by table.
    pub(crate) fn production_records(&self) -> impl Iterator<Item = RecordKey> {
        let in_table = |table| move |slot| RecordKey { table, slot };
        let production = &self.plants;
        let lots = production.lots.entries().iter().map(|(slot, _)| slot);
        let lot_terms = production.lots.terms.entries.iter().map(|(slot, _)| slot);
        let orders = production.work_orders.entries.iter().map(|(slot, _)| slot);
        let parts = production.work_orders.parts.iter().map(|(slot, _)| slot);
        let plans = production.plans.entries.iter().map(|(slot, _)| slot);
        let plan_lines = production.plans.lines.iter().map(|(slot, _)| slot);
        let customer_orders = production.plans.entries.iter().filter(|(_, entry)| entry.customer.is_some());
        let customer_orders = customer_orders.map(|(slot, _)| slot);
        let purchases = production.purchases.entries.iter().map(|(slot, _)| slot);
        let issued_lots = production.work_orders.lots.iter().map(|(slot, _)| slot);
        (0..production.entries.len())
            .map(in_table(Table::Plant))
            .chain((0..production.entries.len()).map(in_table(Table::Calendar)))
            .chain((0..production.items.len()).map(in_table(Table::Item)))
            .chain((0..production.boms.len()).map(in_table(Table::Bom)))
            .chain((0..production.bom_parts.len() as Slot).map(in_table(Table::BomPart)))
            .chain(lots.map(in_table(Table::Lot)))
            .chain(lot_terms.map(in_table(Table::LotTerms)))
            .chain(orders.map(in_table(Table::WorkOrder)))
            .chain(parts.map(in_table(Table::WorkOrderPart)))
            .chain(plans.map(in_table(Table::Plan)))
            .chain(plan_lines.map(in_table(Table::PlanLine)))
            .chain(customer_orders.map(in_table(Table::CustomerOrder)))
            .chain(purchases.map(in_table(Table::Purchase)))
            .chain(production.purchases.terms.keys().copied().map(in_table(Table::PurchaseTerms)))
            .chain(issued_lots.map(in_table(Table::IssuedLot)))
    }

    /// Restores the items. This must precede the balances, which depend on whether their asset is lot-tracked.
    pub(crate) fn restore_items(&mut self, rows: &mut Rows) -> Result<(), RestoreError> {
        for (slot, item) in dense(Table::Item, std::mem::take(&mut rows.items))? {
            let (Some(asset), Some(_)) =
                (self.books.assets().slot(item.asset), self.books.assets().slot(item.currency))
            else {
                return Err(restore_error(Table::Item, slot, "its asset or currency is missing"));
            };
            if self.item(item.asset).is_some() {
                return Err(restore_error(Table::Item, slot, "is a duplicate"));
            }
            if !item.is_whole() {
                return Err(restore_error(Table::Item, slot, "is not a valid item"));
            }
            if item.lot_tracked && !self.books.track_lots(asset) {
                return Err(restore_error(Table::Item, slot, "was restored after one of its balances"));
            }
            self.plants.items.push(ItemEntry::new(item));
        }
        Ok(())
    }

    /// Restores the rest of the production state. This must follow the balances.
    pub(crate) fn restore_production(&mut self, rows: Rows) -> Result<(), RestoreError> {
        self.restore_plants(rows.plants, rows.calendars)?;
        self.plants.restore_boms(rows.boms, rows.bom_parts)?;
        self.restore_lot_terms(rows.lot_terms)?;
        self.restore_lots(rows.lots)?;
        self.plants.restore_work_orders(rows.work_orders, rows.work_order_parts, rows.issued_lots)?;
        self.restore_plans(rows.plans, rows.plan_lines, rows.customer_orders)?;
        self.plants.restore_purchases(rows.purchases, rows.purchase_terms)?;
        self.plants.on_order = self.plants.sum_on_order();
        self.plants.groups = self.plants.derive_groups();
        self.plants.usage = self.derive_usage();
        Ok(())
    }

    fn restore_plans(
        &mut self,
        plans: Vec<(Slot, ProductionPlan)>,
        lines: Vec<(Slot, PlanLine)>,
        orders: Vec<(Slot, CustomerOrder)>,
    ) -> Result<(), RestoreError> {
        let plans = in_order(Table::Plan, plans)?;
        let lines = in_order(Table::PlanLine, lines)?;
        let orders: BTreeMap<Slot, CustomerOrder> = in_order(Table::CustomerOrder, orders)?.into_iter().collect();
        let entry = |plan| PlanEntry { plan, lines: BTreeMap::new(), customer: None };
        let mut restored = Plans {
            entries: Slab::with_rows(plans.iter().map(|(slot, plan)| (*slot, entry(*plan)))),
            lines: Slab::with_rows(lines.iter().copied()),
            line_starts: std::mem::take(&mut self.plants.plans.line_starts),
            by_id: BTreeMap::new(),
            open_demand: BTreeMap::new(),
        };
        for (slot, plan) in plans {
            if restored.by_id.insert(plan.id, slot).is_some() {
                return Err(restore_error(Table::Plan, slot, "has a duplicate id"));
            }
        }
        for (slot, order) in orders {
            let is_known = self.books.accounts().slot(order.customer).is_some();
            match restored.by_id.get(&order.plan) {
                Some(&plan) if plan == slot && is_known => restored.entries[plan].customer = Some(order.customer),
                _ => return Err(restore_error(Table::CustomerOrder, slot, "its plan or its customer is missing")),
            }
        }
        for (slot, row) in lines {
            let Some(&plan) = restored.by_id.get(&row.plan) else {
                return Err(restore_error(Table::PlanLine, slot, "belongs to no plan"));
            };
            if restored.entries[plan].lines.insert(row.line.line, slot).is_some() {
                return Err(restore_error(Table::PlanLine, slot, "has a duplicate line number"));
            }
            restored.index_open_line(slot);
        }
        self.plants.plans = restored;
        Ok(())
    }

    fn restore_plants(
        &mut self,
        plants: Vec<(Slot, Plant)>,
        calendars: Vec<(Slot, Calendar)>,
    ) -> Result<(), RestoreError> {
        let calendars = dense(Table::Calendar, calendars)?;
        let plants = dense(Table::Plant, plants)?;
        if plants.len() != calendars.len() {
            return Err(restore_error(
                Table::Calendar,
                calendars.len() as Slot,
                "the numbers of calendars and plants differ",
            ));
        }
        for ((slot, plant), (_, calendar)) in plants.into_iter().zip(calendars) {
            if self.plant(plant.id).is_some() {
                return Err(restore_error(Table::Plant, slot, "has a duplicate id"));
            }
            self.check_locations(&plant, None).map_err(|reason| restore_error(Table::Plant, slot, reason.code()))?;
            self.plants.add_plant(plant);
            self.plants.entries[slot].calendar = calendar;
        }
        Ok(())
    }

    fn restore_lots(&mut self, rows: Vec<(Slot, Lot)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::Lot, rows)?;
        self.plants.lots.restore(&rows);
        for (slot, lot) in rows {
            let Some(balance) = self.books.balances().entries.slot((lot.account, lot.asset)) else {
                return Err(restore_error(Table::Lot, slot, "its balance is missing"));
            };
            if self.plants.lots.find(balance, lot.number).is_some() {
                return Err(restore_error(Table::Lot, slot, "has a duplicate lot number"));
            }
            self.plants.lots.index(balance, slot);
        }
        Ok(())
    }

    fn restore_lot_terms(&mut self, rows: Vec<(Slot, LotTerms)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::LotTerms, rows)?;
        self.plants.lots.terms.entries = Slab::with_rows(rows.iter().copied());
        for (slot, terms) in rows {
            if self.plants.check_tracked(terms.asset, Some(terms.number)).is_err() {
                return Err(restore_error(Table::LotTerms, slot, "its asset is not lot-tracked"));
            }
            if self.plants.lots.terms.by_lot.insert((terms.asset, terms.number), slot).is_some() {
                return Err(restore_error(Table::LotTerms, slot, "has a duplicate lot number"));
            }
            self.plants.lots.terms.index_blocked(&terms);
        }
        self.deadlines.extend(self.plants.lots.terms.deadlines());
        Ok(())
    }

    /// Restores one value that is stored in pieces.
    pub(crate) fn restore_plants_piece(&mut self, key: PieceKey, bytes: &[u8]) -> Result<(), String> {
        let production = &mut self.plants;
        match key {
            PieceKey::Details(asset) => _ = production.details.insert(asset, read_value(bytes)?),
            PieceKey::Allocations(key) => _ = production.allocations.replace(key, read_value(bytes)?),
            PieceKey::Policy(key) => _ = production.policies.insert(key, read_value(bytes)?),
            PieceKey::Capacity(key) => _ = production.capacities.insert(key, read_value(bytes)?),
            PieceKey::Deviations(order) => _ = production.deviations.insert(order, read_value(bytes)?),
            PieceKey::ExpiredLots(key) => production.lots.terms.expired.restore(key, read_value(bytes)?)?,
            PieceKey::PurchasePrice(id) => _ = production.exact_prices.insert(id, read_value(bytes)?),
            PieceKey::LineStart(line) => _ = production.plans.line_starts.insert(line, read_value(bytes)?),
            PieceKey::Value(key) => self.plants.restore_value_piece(key, bytes)?,
            PieceKey::Origin(key) => self.plants.restore_origin_piece(key, bytes)?,
            _ => unreachable!("{key:?} is not a key of the plants"),
        }
        Ok(())
    }
}

impl WorkOrders {
    /// Indexes the issued lots under their work orders.
    fn put_lots(&mut self, lots: Vec<(Slot, IssuedLot)>) -> Result<(), RestoreError> {
        for (slot, lot) in lots {
            let Some(order) = self.slot(lot.work_order) else {
                return Err(restore_error(Table::IssuedLot, slot, "belongs to no work order"));
            };
            if self.entries[order].lots.insert((lot.component, lot.number), slot).is_some() {
                return Err(restore_error(Table::IssuedLot, slot, "has a duplicate lot number"));
            }
            self.by_lot.insert((lot.component, lot.number, lot.work_order));
        }
        Ok(())
    }

    /// Attaches the parts to their work orders, in index order.
    fn put_parts(&mut self, mut parts: Vec<(Slot, WorkOrderPart)>) -> Result<(), RestoreError> {
        parts.sort_by_key(|(_, part)| (part.work_order, part.index));
        for (slot, part) in parts {
            let Some(order) = self.slot(part.work_order) else {
                return Err(restore_error(Table::WorkOrderPart, slot, "belongs to no work order"));
            };
            let entry = &self.entries[order];
            if part.index as usize != entry.parts().count() {
                return Err(restore_error(Table::WorkOrderPart, slot, "is out of order"));
            }
            let is_in_order = match part.part {
                Progress::Line(_) => entry.yields.is_empty() && entry.operations.is_empty(),
                Progress::Yield(_) => entry.operations.is_empty(),
                Progress::Operation(_) => true,
            };
            if !is_in_order {
                let reason = "breaks the order of parts: lines, by-products, operations";
                return Err(restore_error(Table::WorkOrderPart, slot, reason));
            }
            self.attach(order, slot);
        }
        Ok(())
    }
}

impl Plants {
    fn restore_purchases(
        &mut self,
        rows: Vec<(Slot, Purchase)>,
        terms: Vec<(Slot, PurchaseTerms)>,
    ) -> Result<(), RestoreError> {
        let rows = in_order(Table::Purchase, rows)?;
        let mut restored = Purchases {
            entries: Slab::with_rows(rows.iter().copied()),
            by_id: BTreeMap::new(),
            by_item: rows.iter().map(|(slot, it)| ((it.item, it.id), *slot)).collect(),
            by_order: BTreeMap::new(),
            terms: in_order(Table::PurchaseTerms, terms)?.into_iter().collect(),
        };
        for (slot, purchase) in rows {
            if restored.by_id.insert(purchase.id, slot).is_some() {
                return Err(restore_error(Table::Purchase, slot, "has a duplicate id"));
            }
            let other = purchase.order.and_then(|order| restored.by_order.insert((purchase.location, order), slot));
            if other.is_some() {
                return Err(restore_error(Table::Purchase, slot, "its order is linked to another purchase"));
            }
        }
        self.purchases = restored;
        Ok(())
    }

    fn restore_boms(&mut self, boms: Vec<(Slot, Bom)>, parts: Vec<(Slot, BomPart)>) -> Result<(), RestoreError> {
        let mut parts = dense(Table::BomPart, parts)?.into_iter().peekable();
        for (slot, bom) in dense(Table::Bom, boms)? {
            let mut new = DefineBom {
                product: bom.product,
                version: bom.version,
                from: bom.from,
                output: bom.output,
                lines: Vec::new(),
                by_products: Vec::new(),
                operations: Vec::new(),
            };
            let mut rows = Vec::new();
            for _ in 0..bom.parts {
                let (at, row) =
                    parts.next().ok_or_else(|| restore_error(Table::Bom, slot, "one of its parts is missing"))?;
                match row.part {
                    Part::Line(line) => new.lines.push(line),
                    Part::ByProduct(by_product) => new.by_products.push(by_product),
                    Part::Operation(operation) => new.operations.push(operation),
                }
                rows.push((at, row));
            }
            let added = self.add_bom(&new).map_err(|reason| restore_error(Table::Bom, slot, reason.code()))?;
            let entry: &BomEntry = &self.boms[added];
            let misplaced = (0..).zip(&rows).find(|(index, (_, row))| entry.part(*index) != Some(*row));
            if let Some((_, (at, _))) = misplaced {
                return Err(restore_error(Table::BomPart, *at, "is out of order"));
            }
        }
        match parts.next() {
            Some((at, _)) => Err(restore_error(Table::BomPart, at, "belongs to no BOM version")),
            None => Ok(()),
        }
    }

    fn restore_work_orders(
        &mut self,
        orders: Vec<(Slot, WorkOrder)>,
        parts: Vec<(Slot, WorkOrderPart)>,
        lots: Vec<(Slot, IssuedLot)>,
    ) -> Result<(), RestoreError> {
        let mut entries = Vec::new();
        for (slot, order) in in_order(Table::WorkOrder, orders)? {
            let bom = self.boms.slot((order.product, order.version));
            let bom = bom.ok_or_else(|| restore_error(Table::WorkOrder, slot, "its bill of materials is missing"))?;
            if [order.scrapped.0, order.lost.0].into_iter().try_fold(order.completed.0, u64::checked_add).is_none() {
                return Err(restore_error(Table::WorkOrder, slot, "its reported quantities overflow"));
            }
            entries.push((slot, WorkOrderEntry::new(order, bom)));
        }
        let slotted_orders: Vec<_> = entries.iter().map(|(slot, entry)| (*slot, entry.order)).collect();
        let parts = in_order(Table::WorkOrderPart, parts)?;
        let lots = in_order(Table::IssuedLot, lots)?;
        let mut restored = WorkOrders {
            entries: Slab::with_rows(entries.into_iter()),
            parts: Slab::with_rows(parts.iter().copied()),
            lots: Slab::with_rows(lots.iter().copied()),
            ..WorkOrders::new(self.work_orders.by_id.seed())
        };
        for (slot, order) in slotted_orders {
            if restored.slot(order.id).is_some() {
                return Err(restore_error(Table::WorkOrder, slot, "has a duplicate id"));
            }
            restored.by_id.insert(order.id, slot);
            restored.by_product.insert((order.product, order.id));
            restored.by_location.insert((order.location, order.id));
        }
        restored.put_parts(parts)?;
        restored.put_lots(lots)?;
        self.work_orders = restored;
        Ok(())
    }

    /// Returns the deadlines that the plants' records require.
    pub(crate) fn plant_deadlines(&self) -> impl Iterator<Item = Deadline> {
        self.lots.terms.deadlines()
    }
}
