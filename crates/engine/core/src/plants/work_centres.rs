//! Work centres: their capacities, and the remaining work of open work orders.

use std::ops::Range;

use super::hooks::PlantsHooks;
use super::mrp::{OpenOrder, Step};
use super::query::WorkOrderView;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{Capacity, SetWorkCentre, WorkCentreKey};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::types::{Code, PlantId};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Sets a work centre's capacity. Capacities do not affect planned orders, so this does not invalidate a
    /// calculation that is being firmed.
    pub(crate) fn set_work_centre(&mut self, set: &SetWorkCentre, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.plants.known_plant(set.key.plant)?;
        let others = self.work_centres(set.key.plant).filter(|(name, _)| *name != set.key.name).count();
        if set.capacity.as_ref().is_some_and(|it| !it.is_whole() || others >= SetWorkCentre::WORK_CENTRES_MAX) {
            return Err(Rejection::Overflow);
        }

        match &set.capacity {
            Some(capacity) => self.plants.capacities.insert(set.key, capacity.clone()),
            None => self.plants.capacities.remove(&set.key),
        };
        self.put_pieces(PieceKey::Capacity(set.key), set.capacity.as_ref());
        self.emit(EventBody::WorkCentreSet(Box::new(set.clone())), cx);
        Ok(())
    }

    /// Returns a plant's work centres that have their own capacity, ordered by name.
    pub fn work_centres(&self, plant: PlantId) -> impl Iterator<Item = (Code, &Capacity)> {
        let all = WorkCentreKey { plant, name: Code::FIRST }..=WorkCentreKey { plant, name: Code::LAST };
        self.plants.capacities.range(all).map(|(key, capacity)| (key.name, capacity))
    }

    /// Returns the remaining work of a work order. `demands` and `receipts` are the indexes of the order's entries in
    /// the MRP input. An operation's remaining time includes its setup time until work on the operation is first
    /// reported. An operation is finished once all remaining units have passed it.
    pub(super) fn work_left(&self, view: &WorkOrderView<'_>, demands: Range<u32>, receipts: Range<u32>) -> OpenOrder {
        let order = view.order;
        let bom = self.bom(order.product, order.version).expect("BOM versions are never deleted");
        let (mut units, mut steps) = (order.quantity.0, Vec::new());
        for (index, operation) in bom.operations.iter().enumerate() {
            let (good, scrap) = view.operations.get(index).map_or((0, 0), |done| (done.good.0, done.scrap.0));
            units = units.saturating_sub(scrap);
            let left = units.saturating_sub(good);
            if left > 0 {
                let run = (u128::from(operation.run_seconds) * u128::from(left)).div_ceil(bom.bom.output.0.into());
                let setup = if good + scrap == 0 { operation.setup_seconds } else { 0 };
                steps.push(Step::new(operation.work_centre, run + u128::from(setup), operation.lead_days));
            }
        }
        OpenOrder { start: order.start, due: order.due, steps, demands, receipts, reserved: Vec::new() }
    }
}
