//! The supply and demand of one item, found through indexes.

use std::collections::BTreeSet;

use super::{RequirementsError, RequirementsQuery};
use crate::base::LedgerOf;
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::plants::promise::AvailableToPromise;
use crate::table::Slot;
use crate::types::{AssetId, Day, PlanId, PlanLineId, PlantId, WorkOrderId};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns [`promised`](super::RequirementsInput::promised) for a plant's firmed plans, without reading other items.
    ///
    /// # Errors
    /// Returns an error if the plant or the item does not exist, if the requirements of a work order that may use or yield
    /// the item cannot be determined, or if the stock overflows.
    pub fn promised(
        &self,
        plant: PlantId,
        item: AssetId,
        today: Day,
    ) -> Result<Vec<AvailableToPromise>, RequirementsError> {
        self.plants.known_plant(plant)?;
        let ids = self.work_orders_with(plant, self.plants.known_item(item)?);
        let orders = ids.into_iter().map(|id| self.work_order(id).expect("an indexed order is open"));
        let orders = orders.filter(|view| view.order.plant == plant);
        let purchases = self.plants.purchases_of_item(item);
        let stock = self.stock_to_plan(plant, today, std::iter::once(item))?;
        let mut input = self.input_of_orders(&RequirementsQuery::new(plant, today), stock, orders, purchases)?;
        let plans = &self.plants.plans;
        let lines = plans.open_demand.range((item, plant, None, Day(i32::MIN), PlanId(0), PlanLineId(0))..);
        for (_, line) in lines.take_while(|(key, _)| (key.0, key.1) == (item, plant)) {
            input.add_plan_line(&plans.lines[*line]);
        }
        self.merge_depot_demand(&mut input);
        Ok(input.promised(item))
    }

    /// Returns the open work orders that may make, use or yield an item, including all those of a plant.
    fn work_orders_with(&self, plant: PlantId, item: Slot) -> BTreeSet<WorkOrderId> {
        let entry = &self.plants.items[item];
        let asset = entry.item.asset;
        let users = self.plants.products_above(&entry.used_in, |slot| self.plants.items[slot].item.phantom);
        // A released order keeps the by-products of a component that was a phantom then.
        let sources = self.plants.products_above(&entry.yielded_by, |_| true);
        let by_product = &self.plants.work_orders.by_product;
        let of_product = |product| by_product.range((product, WorkOrderId(0))..=(product, WorkOrderId(u64::MAX)));
        let by_bom = users.into_iter().chain(sources).chain([asset]).flat_map(of_product).map(|(_, id)| *id);
        let locations = self.plant(plant).into_iter().flat_map(|plant| &plant.locations);
        let released = locations.flat_map(|location| self.plants.requirements_for(*location, asset));
        by_bom.chain(released.map(|(order, _)| order.id)).collect()
    }
}

impl Plants {
    /// Returns the products of these BOM versions, and recursively the products that use one that `is_expanded`.
    fn products_above(&self, boms: &[Slot], is_expanded: impl Fn(Slot) -> bool) -> BTreeSet<AssetId> {
        let mut products = BTreeSet::new();
        let mut open = boms.to_vec();
        while let Some(bom) = open.pop() {
            let product = self.boms[bom].bom.product;
            let slot = self.known_item(product).expect("items are never removed");
            if products.insert(product) && is_expanded(slot) {
                open.extend(&self.items[slot].used_in);
            }
        }
        products
    }
}
