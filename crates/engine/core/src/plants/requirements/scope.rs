//! Limits a calculation to the items that can affect its result.

use super::{RequirementsError, RequirementsInput, RequirementsQuery};
use crate::base::LedgerOf;
use crate::plants::ItemCursor;
use crate::plants::hooks::PlantsHooks;
use crate::table::Slot;
use crate::types::AssetId;

impl<P: PlantsHooks> LedgerOf<P> {
    /// Like [`Self::requirements_input`], but omits the items that have no connection with the plant, its demand or the
    /// `requested` items. The results for all other items are the same.
    ///
    /// # Errors
    /// See [`Self::requirements_input`].
    pub fn plant_requirements_input(
        &self,
        query: &RequirementsQuery,
        requested: &[AssetId],
    ) -> Result<RequirementsInput, RequirementsError> {
        let start = ItemCursor::default();
        let own = self.items_used_by(query.plant, start).chain(self.items_replenished_in(query.plant, start));
        let mut roots: Vec<AssetId> = own.map(|(_, item)| item.asset).collect();
        roots.extend(requested);
        roots.extend(query.what_if.iter().map(|line| line.product));
        roots.extend(self.plan_demand(query).map(|row| row.line.product));
        for view in self.work_orders(query.plant) {
            roots.extend(view.lines.iter().map(|line| line.component));
            let deviations = self.plants.deviations.get(&view.order.id).into_iter().flatten();
            roots.extend(deviations.map(|deviation| deviation.component));
        }
        self.input_for_items(query, &self.connected_items(roots))
    }

    /// Returns the slots of the items that BOMs and substitutes connect with the `open` items, in order of definition.
    /// The products above an item count too, because they determine its level.
    fn connected_items(&self, mut open: Vec<AssetId>) -> Vec<Slot> {
        let production = &self.plants;
        let mut has_item = vec![false; production.items.len() as usize];
        let mut has_bom = vec![false; production.boms.len() as usize];
        let mut slots = Vec::new();
        while let Some(asset) = open.pop() {
            let Some(slot) = production.items.slot(asset).filter(|slot| !has_item[*slot as usize]) else { continue };
            has_item[slot as usize] = true;
            slots.push(slot);
            open.extend(self.item_details(asset).into_iter().flat_map(|it| &it.substitutes).map(|it| it.item));
            let entry = &production.items[slot];
            for &bom in entry.boms.iter().chain(&entry.used_in).chain(&entry.yielded_by) {
                if !std::mem::replace(&mut has_bom[bom as usize], true) {
                    let version = &production.boms[bom];
                    open.push(version.bom.product);
                    open.extend(version.components().chain(version.by_products.iter().map(|it| it.asset)));
                }
            }
        }
        slots.sort_unstable();
        slots
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Body;
    use crate::shop::{BOX, CART, DUST, PLANT, Shop, bom, cart, line};
    use crate::types::Day;

    #[test]
    fn omitting_unconnected_items_changes_no_level_or_order() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(CART, 1)]))));
        shop.create(cart(50));
        let query = RequirementsQuery::new(PLANT, Day(0));
        let plan =
            |input: Result<RequirementsInput, _>| input.and_then(RequirementsInput::calculate).expect("a plan").plan;
        let whole = plan(shop.ledger.requirements_input(&query));
        let scoped = plan(shop.ledger.plant_requirements_input(&query, &[]));
        assert!(scoped.items().eq(whole.items().filter(|(item, _)| *item != DUST)));
        assert!(scoped.orders().count() > 0 && scoped.orders().eq(whole.orders()));
        assert!(plan(shop.ledger.plant_requirements_input(&query, &[DUST])).items().eq(whole.items()));
    }
}
