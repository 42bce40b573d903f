//! Read access to the production state. Iteration order is deterministic and the same on every node.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::RangeBounds;

use super::boms::BomEntry;
use super::groups::Group;
use super::hooks::PlantsHooks;
use super::records::{
    Bom, Calendar, IssuedLot, Item, Lot, LotTerms, OperationProgress, OrderYield, PlanLine, Plant, ProductionPlan,
    Purchase, PurchaseTerms, Requirement, WorkOrder,
};
use super::work_orders::WorkOrderEntry;
use super::{BomView, ItemStock, Plants, Shortage};
use crate::base::LedgerOf;
use crate::books::BooksHooks;
use crate::command::BomLine;
use crate::types::{
    AccountId, Amount, AssetId, BomVersion, Code, Day, PlanId, PlantId, PurchaseId, Quantity, Source, WorkOrderId,
};
use crate::venue::Venue;

/// An open work order with its parts.
#[derive(Debug, Clone)]
pub struct WorkOrderView<'a> {
    /// The order.
    pub order: &'a WorkOrder,
    /// The material requirements. Empty until the order is released.
    pub lines: Vec<&'a Requirement>,
    /// The by-products. Empty until the order is released.
    pub yields: Vec<&'a OrderYield>,
    /// The progress of the operations. Empty until the order is released.
    pub operations: Vec<&'a OperationProgress>,
}

/// The total gross requirement for one item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GrossNeed {
    /// The item.
    pub item: Item,
    /// The quantity, summed over all items that use it.
    pub quantity: Quantity,
    /// Whether the item has no BOM.
    pub leaf: bool,
}

impl<P: BooksHooks<Venue = Venue, Plants = Plants>> LedgerOf<P> {
    /// Returns the plant with this id.
    #[must_use]
    pub fn plant(&self, id: PlantId) -> Option<&Plant> {
        self.plants.entries.find(id).map(|entry| &entry.plant)
    }

    /// Returns an asset's item.
    #[must_use]
    pub fn item(&self, asset: AssetId) -> Option<&Item> {
        self.plants.items.find(asset).map(|entry| &entry.item)
    }

    /// Returns the plan with this id, if it is open.
    #[must_use]
    pub fn plan(&self, id: PlanId) -> Option<&ProductionPlan> {
        let plans = &self.plants.plans;
        plans.by_id.get(&id).map(|&slot| &plans.entries[slot].plan)
    }

    /// Returns the purchase with this id, if it is open.
    #[must_use]
    pub fn purchase(&self, id: PurchaseId) -> Option<&Purchase> {
        let purchases = &self.plants.purchases;
        purchases.by_id.get(&id).map(|&slot| &purchases.entries[slot])
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns all plants, in order of definition.
    pub fn plants(&self) -> impl DoubleEndedIterator<Item = &Plant> + ExactSizeIterator {
        self.plants.entries.iter().map(|entry| &entry.plant)
    }

    /// Returns a plant's calendar.
    #[must_use]
    pub fn calendar(&self, plant: PlantId) -> Option<&Calendar> {
        self.plants.entries.find(plant).map(|entry| &entry.calendar)
    }

    /// Returns all items, in order of definition.
    pub fn items(&self) -> impl DoubleEndedIterator<Item = &Item> + ExactSizeIterator {
        self.plants.items.iter().map(|entry| &entry.item)
    }

    /// Returns a version of an item's BOM.
    #[must_use]
    pub fn bom(&self, product: AssetId, version: BomVersion) -> Option<BomView<'_>> {
        self.plants.boms.find((product, version)).map(view)
    }

    /// Returns the item's BOM version in effect on `day`.
    #[must_use]
    pub fn bom_on(&self, product: AssetId, day: Day) -> Option<BomView<'_>> {
        let item = self.plants.items.slot(product)?;
        self.plants.bom_in_effect(item, day).map(|slot| view(&self.plants.boms[slot]))
    }

    /// Returns an item's BOM versions, in order of definition.
    pub fn boms(&self, product: AssetId) -> impl Iterator<Item = BomView<'_>> {
        let item = self.plants.items.find(product).into_iter();
        item.flat_map(|item| &item.boms).map(|&slot| view(&self.plants.boms[slot]))
    }

    /// Returns the lines that use an item as a component, each with its BOM version, in order of definition.
    pub fn where_used(&self, component: AssetId) -> impl Iterator<Item = (&Bom, &BomLine)> {
        let item = self.plants.items.find(component).into_iter();
        let boms = item.flat_map(|item| &item.used_in).map(|&slot| &self.plants.boms[slot]);
        boms.flat_map(move |entry| {
            let lines = entry.lines.iter().filter(move |line| line.component == component);
            lines.map(|line| (&entry.bom, line))
        })
    }

    /// Returns the gross requirements for `quantity` of a product by the BOMs in effect on `day`, ignoring stock and
    /// optional lines. If several items use a component, their requirements for it are summed before the component is
    /// exploded, so the attrition, setup and rounding of its own BOM lines apply once. The product comes first,
    /// followed by its components level by level. Empty if the product is not an item.
    ///
    /// # Errors
    /// Returns the id of an item whose requirement does not fit in 63 bits.
    pub fn gross_needs(&self, product: AssetId, quantity: Quantity, day: Day) -> Result<Vec<GrossNeed>, AssetId> {
        let items = &self.plants.items;
        let Some(first) = items.slot(product) else {
            return Ok(Vec::new());
        };
        // Visit the items with the most levels below them first, so that parents precede their components.
        let mut open = BTreeMap::from([((Reverse(items[first].levels), first), quantity.0)]);
        let mut needs = Vec::new();
        while let Some(((_, slot), quantity)) = open.pop_first() {
            let bom = self.plants.bom_in_effect(slot, day).map(|bom| &self.plants.boms[bom]);
            for (entry, line) in bom.iter().flat_map(|entry| entry.lines.iter().map(move |line| (entry, line))) {
                let component = items.slot(line.component).ok_or(line.component)?;
                let needed = if line.optional { Some(0) } else { line.needed(quantity, entry.bom.output.0) };
                let all = open.entry((Reverse(items[component].levels), component)).or_default();
                let sum = needed.and_then(|more| all.checked_add(more)).and_then(|sum| i64::try_from(sum).ok());
                *all = sum.ok_or(line.component)?.unsigned_abs();
            }
            if quantity > 0 {
                let item = items[slot].item;
                needs.push(GrossNeed { item, quantity: Quantity(quantity), leaf: bom.is_none() });
            }
        }
        Ok(needs)
    }

    /// Returns the standard cost of a quantity, in 10⁻¹² of the currency's smallest unit, or `None` on overflow.
    #[must_use]
    pub fn cost_at_standard(&self, asset: AssetId, quantity: Quantity) -> Option<i128> {
        self.standard_cost(asset, quantity.0)
    }

    /// Returns a lot's expiry and quarantine status.
    #[must_use]
    pub fn lot_terms(&self, asset: AssetId, number: Code) -> LotTerms {
        self.plants.lots.terms.of(asset, number)
    }

    /// Returns the lots of a balance, oldest first.
    pub fn lots(&self, account: AccountId, asset: AssetId) -> impl Iterator<Item = &Lot> {
        let balance = self.books.balances().entries.slot((account, asset)).into_iter();
        let lots = &self.plants.lots;
        balance.flat_map(|balance| lots.of_balance(balance)).map(|slot| &lots.entries()[slot])
    }

    /// Returns the holdings of a lot, ordered by account.
    pub fn lot_holders(&self, asset: AssetId, number: Code) -> impl Iterator<Item = &Lot> {
        let lots = &self.plants.lots;
        lots.holders(asset, number).map(|slot| &lots.entries()[slot])
    }

    /// Returns the work order with this id, if it is open.
    #[must_use]
    pub fn work_order(&self, id: WorkOrderId) -> Option<WorkOrderView<'_>> {
        let slot = self.plants.work_orders.slot(id)?;
        Some(self.plants.work_order_view(&self.plants.work_orders.entries[slot]))
    }

    /// Returns the lots that were issued to an open work order and not returned, by component and lot number.
    pub fn issued_lots(&self, id: WorkOrderId) -> impl Iterator<Item = &IssuedLot> {
        let orders = &self.plants.work_orders;
        let entry = orders.find(id).into_iter();
        entry.flat_map(|entry| entry.lots.values()).map(|&slot| &orders.lots[slot])
    }

    /// Returns the open work orders that hold a lot, each with its units of that lot.
    pub fn orders_holding(&self, asset: AssetId, number: Code) -> impl Iterator<Item = (&WorkOrder, &IssuedLot)> {
        let orders = &self.plants.work_orders;
        let holding = orders.by_lot.range((asset, number, WorkOrderId(0))..=(asset, number, WorkOrderId(u64::MAX)));
        let entries = holding.map(|(.., id)| &orders.entries[orders.open_slot(*id)]);
        entries.filter_map(move |entry| Some((&entry.order, &orders.lots[*entry.lots.get(&(asset, number))?])))
    }

    /// Returns a plant's open work orders, ordered by id.
    pub fn work_orders(&self, plant: PlantId) -> impl Iterator<Item = WorkOrderView<'_>> {
        self.plants.entries_of(plant).map(|entry| self.plants.work_order_view(entry))
    }

    /// Like [`Self::work_orders`], but without each order's requirements, by-products and operations. This is cheaper
    /// when most orders are only counted.
    pub fn work_order_heads(&self, plant: PlantId) -> impl Iterator<Item = &WorkOrder> {
        self.plants.entries_of(plant).map(|entry| &entry.order)
    }

    /// Returns a plant's stock and on-order quantity of an item.
    #[must_use]
    pub fn item_stock(&self, plant: PlantId, asset: AssetId) -> ItemStock {
        self.stock_in(self.locations(plant), asset)
    }

    fn locations(&self, plant: PlantId) -> &[AccountId] {
        self.plant(plant).map_or(&[], |plant| &plant.locations)
    }

    /// Returns the stock and on-order quantity of an item in these locations.
    #[must_use]
    pub fn stock_in(&self, locations: &[AccountId], asset: AssetId) -> ItemStock {
        ItemStock { on_order: self.plants.on_order(locations, asset), ..self.stock_without_orders(locations, asset) }
    }

    /// Returns the stock of an item in these locations, leaving the on-order quantity at zero.
    pub(super) fn stock_without_orders(&self, locations: &[AccountId], asset: AssetId) -> ItemStock {
        let mut stock = ItemStock { asset, on_hand: 0, reserved: 0, blocked: 0, on_order: 0 };
        for balance in locations.iter().filter_map(|location| self.balance(*location, asset)) {
            stock.on_hand += i128::from(balance.posted.0);
            stock.reserved += i128::from(balance.reserved.0);
            stock.blocked += i128::from(self.blocked_stock(balance.account, asset));
        }
        stock
    }

    /// Returns whether only other plants stock an item. A plant stocks an item if it has a policy for the item, or has
    /// or once had stock of it. If no plant stocks the item, the result is `false` for every plant, because the item
    /// would otherwise never be ordered.
    #[must_use]
    pub fn is_stocked_elsewhere(&self, plant: PlantId, asset: AssetId) -> bool {
        let has_balance = |of: &Plant| of.locations.iter().any(|location| self.balance(*location, asset).is_some());
        let keeps = |of: &Plant| has_balance(of) || self.policies_for(of.id, asset).next().is_some();
        !self.plant(plant).is_some_and(keeps) && self.is_stocked_anywhere(asset)
    }

    /// Returns the open plans of all plants, ordered by id.
    pub fn plans(&self) -> impl DoubleEndedIterator<Item = &ProductionPlan> {
        let plans = &self.plants.plans;
        plans.by_id.values().map(|&slot| &plans.entries[slot].plan)
    }

    /// Returns the open plans of all plants within an id range, ordered by id.
    pub fn plans_in(&self, ids: impl RangeBounds<PlanId>) -> impl DoubleEndedIterator<Item = &ProductionPlan> {
        let plans = &self.plants.plans;
        plans.by_id.range(ids).map(|(_, &slot)| &plans.entries[slot].plan)
    }

    /// Returns a plan's demand lines, ordered by line number.
    pub fn plan_lines(&self, id: PlanId) -> impl DoubleEndedIterator<Item = &PlanLine> {
        let plans = &self.plants.plans;
        let entry = plans.by_id.get(&id).map(|&slot| &plans.entries[slot]).into_iter();
        entry.flat_map(|entry| entry.lines.values()).map(|&line| &plans.lines[line])
    }

    /// Returns a purchase's terms, if it has been ordered from a supplier.
    #[must_use]
    pub fn purchase_terms(&self, id: PurchaseId) -> Option<&PurchaseTerms> {
        let purchases = &self.plants.purchases;
        purchases.terms.get(purchases.by_id.get(&id)?)
    }

    /// Returns a plant's open purchases, ordered by id.
    pub fn purchases(&self, plant: PlantId) -> impl DoubleEndedIterator<Item = &Purchase> {
        self.purchases_in(plant, None, None, ..)
    }

    /// Returns the material shortages of a plant's released work orders, ordered by work order. Completed orders have
    /// no shortages.
    pub fn shortages(&self, plant: PlantId) -> impl Iterator<Item = Shortage> {
        self.work_orders(plant).flat_map(|view| {
            let order = view.order;
            let shortfalls = view.lines.into_iter().map(|line| (line.component, order.shortage_of(line)));
            let short = shortfalls.filter(|(_, short)| *short > 0);
            short.map(|(component, short)| Shortage { work_order: order.id, component, short })
        })
    }

    /// Returns whether an item is made by work orders.
    #[must_use]
    pub fn is_made(&self, asset: AssetId) -> bool {
        self.item(asset).is_some_and(|item| item.source == Source::Make)
    }
}

fn view(entry: &BomEntry) -> BomView<'_> {
    BomView { bom: &entry.bom, lines: &entry.lines, by_products: &entry.by_products, operations: &entry.operations }
}

impl Plants {
    fn entries_of(&self, plant: PlantId) -> impl Iterator<Item = &WorkOrderEntry> {
        let orders = &self.work_orders;
        self.groups.slots(Group::WorkOrders(plant), ..).map(|slot| &orders.entries[slot])
    }

    fn work_order_view<'a>(&'a self, entry: &'a WorkOrderEntry) -> WorkOrderView<'a> {
        let orders = &self.work_orders;
        let lines = entry.lines.iter().map(|&part| orders.line(part)).collect();
        let operations = entry.operations.iter().map(|&part| orders.operation(part)).collect();
        let yields = entry.yields.iter().map(|&part| orders.order_yield(part)).collect();
        WorkOrderView { order: &entry.order, lines, yields, operations }
    }

    /// Returns the work orders' reservations on an account, ordered by work order id, with component and amount.
    pub(crate) fn work_order_holds(&self, account: AccountId) -> impl Iterator<Item = (&WorkOrder, AssetId, Amount)> {
        let orders = &self.work_orders;
        let of_account = (account, WorkOrderId(0))..=(account, WorkOrderId(u64::MAX));
        let entries = orders.by_location.range(of_account).filter_map(|(_, id)| orders.find(*id));
        entries.flat_map(|entry| {
            let lines = entry.lines.iter().map(|&part| orders.line(part));
            let held = lines.filter(|line| line.reserved.0 > 0);
            held.map(|line| (&entry.order, line.component, Amount(line.reserved.0 as i64)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CompleteWorkOrder, DefineBom, DefineItem, ReleaseWorkOrder};
    use crate::fixture::USD;
    use crate::shop::{AXLE, BOX, CART, GLUE, PLANT, SHELF, Shop, WHEEL, bom, cart, item, line};

    #[test]
    fn where_used_lists_every_line_with_the_component() {
        let mut shop = Shop::new();
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(WHEEL, 1), line(AXLE, 1), line(WHEEL, 2)]))));
        shop.accept(Body::DefineBom(Box::new(DefineBom {
            version: BomVersion(2),
            from: Day(2),
            ..bom(CART, vec![line(AXLE, 1)])
        })));
        let used: Vec<_> = shop.ledger.where_used(WHEEL).map(|(bom, line)| (bom.product, line.quantity.0)).collect();
        assert_eq!(used, [(CART, 4), (BOX, 1), (BOX, 2)]);
        assert_eq!(shop.ledger.where_used(CART).count(), 0);
    }

    #[test]
    fn a_part_of_several_assemblies_is_summed_before_it_is_rounded() {
        let mut shop = Shop::new();
        let optional = crate::command::BomLine { optional: true, ..line(AXLE, 5) };
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(CART, 2), line(GLUE, 1), optional]))));
        let needs = |quantity| {
            let needs = shop.ledger.gross_needs(BOX, Quantity(quantity), Day(1))?;
            Ok(needs.iter().map(|need| (need.item.asset, need.quantity.0, need.leaf)).collect::<Vec<_>>())
        };
        // Glue: 3 × 1 for the boxes, plus 6.6 for six carts including attrition, rounded up to 7.
        let expected = [(BOX, 3, false), (CART, 6, false), (WHEEL, 24, true), (AXLE, 12, true), (GLUE, 10, true)];
        assert_eq!(needs(3).as_deref(), Ok(&expected[..]));
        assert_eq!(needs(i64::MAX as u64), Err(CART), "overflow");
        assert_eq!(shop.ledger.gross_needs(USD, Quantity(1), Day(1)), Ok(Vec::new()), "not an item");
    }

    #[test]
    fn item_at_reorder_point_is_listed_until_on_order() {
        let mut shop = Shop::stocked();
        let point = |asset, point| Body::DefineItem(DefineItem { reorder_point: Quantity(point), ..item(asset) });
        shop.accept(point(WHEEL, 12));
        shop.accept(point(CART, 1));
        let list = |shop: &Shop| {
            shop.ledger
                .items()
                .filter(|item| shop.ledger.is_to_reorder(PLANT, item, None))
                .map(|item| item.asset)
                .collect::<Vec<_>>()
        };
        assert_eq!(list(&shop), [CART]);
        shop.release(cart(2));
        assert_eq!(list(&shop), [WHEEL], "two carts are on order, twelve wheels are available");
        let stock = shop.ledger.item_stock(PLANT, WHEEL);
        assert_eq!((stock.on_hand, stock.reserved, stock.available()), (20, 8, 12));
    }

    #[test]
    fn completed_order_has_no_shortages() {
        let mut shop = Shop::stocked();
        let id = shop.create(cart(6));
        shop.accept(Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order: id, partial: true }));
        let short = |shop: &Shop| shop.ledger.shortages(PLANT).map(|it| (it.component, it.short)).collect::<Vec<_>>();
        assert_eq!(short(&shop), [(WHEEL, 4)]);
        // The carts can be completed even though no materials were issued.
        let (good, scrap, loss) = (Quantity(6), Quantity(0), Quantity(0));
        shop.accept(Body::CompleteWorkOrder(CompleteWorkOrder {
            work_order: id,
            good,
            scrap,
            loss,
            lot: None,
            missing_issues: None,
        }));
        assert_eq!(short(&shop), []);
    }

    #[test]
    fn lot_holders_finds_the_accounts_of_a_lot() {
        let shop = Shop::stocked();
        let lot = shop.ledger.lots(SHELF, GLUE).next().copied().expect("there is glue");
        let found: Vec<_> = shop.ledger.lot_holders(GLUE, lot.number).map(|lot| (lot.account, lot.quantity)).collect();
        assert_eq!(found, [(SHELF, lot.quantity)]);
    }
}
