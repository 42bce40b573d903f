//! Builds the input of an MRP calculation from the ledger: the item network and a plant's situation. The ledger is not
//! changed.
//!
//! - Demand: the undelivered lines of all firmed plans, an optional draft plan, what-if lines, the shortages of
//!   released work orders, the requirements of planned work orders, and transfers to other plants.
//! - Stock: the available stock in the plant's active locations, which excludes blocked lots and reservations by
//!   orders, pending transfers and work orders. Stock in any of these locations counts, because releasing a work order
//!   moves materials to the order's location. Lots count until their expiry dates.
//! - Scheduled receipts: the remaining products and by-products of work orders, and outstanding planned purchases.

mod depots;
mod one_item;
mod procurement;
mod scope;
mod stock;

use std::collections::{BTreeMap, BTreeSet};

use stock::{PlantStock, Reservation};

use super::Plants;
use super::boms::BomEntry;
use super::hooks::PlantsHooks;
use super::items::ItemEntry;
use super::mrp::{
    self, Advice, Network, NetworkError, PlanError, Presence, Receipt, Schedule, Scheduling, Situation, Workshop,
};
use super::query::WorkOrderView;
use super::records::{PlanLine, Purchase, WorkOrder};
use super::substitution::{self, ProposedSubstitute};
use crate::base::LedgerOf;
use crate::command::{DemandLine, Substitute};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{
    AssetId, BomVersion, Day, PlanId, PlanLineId, PlanState, PlantId, PurchaseId, Quantity, Sequence, WorkOrderId,
    WorkOrderState,
};

pub use procurement::Procurement;

/// The parameters of a requirements calculation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequirementsQuery {
    /// The plant.
    pub plant: PlantId,
    /// The first day on which work can start.
    pub planning_date: Day,
    /// A draft plan whose demand is included. Firmed plans are always included.
    pub draft: Option<PlanId>,
    /// Hypothetical demand that belongs to no plan.
    pub what_if: Vec<DemandLine>,
    /// The BOM versions to use instead of those in effect.
    pub versions: Vec<(AssetId, BomVersion)>,
    /// Whether to assume that late open orders are expedited, instead of planning additional orders.
    pub expedited: bool,
    /// Whether to assume that the proposed substitutes are used instead of buying.
    pub substituted: bool,
    /// The parameters for finite-capacity scheduling, or `None` to skip it.
    pub scheduling: Option<Scheduling>,
}

impl RequirementsQuery {
    /// Creates the default parameters, which cover a plant's firmed plans.
    #[must_use]
    pub const fn new(plant: PlantId, planning_date: Day) -> Self {
        Self {
            plant,
            planning_date,
            draft: None,
            what_if: Vec::new(),
            versions: Vec::new(),
            expedited: false,
            substituted: false,
            scheduling: None,
        }
    }
}

/// The source of a demand line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DemandSource {
    /// A work order that requires the item.
    WorkOrder(WorkOrderId),
    /// A line of a plan.
    Line(PlanId, PlanLineId),
    /// A what-if line.
    WhatIf(PlanLineId),
    /// A planned purchase by which another plant obtains the item from this plant.
    Transfer(PurchaseId),
}

/// The source of a scheduled receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReceiptSource {
    /// A work order, which yields the item as its product or a by-product.
    WorkOrder(WorkOrderId),
    /// A planned purchase.
    Purchase(PurchaseId),
}

/// An error from a requirements calculation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RequirementsError {
    /// The parameters refer to something that does not exist, or the demand requires a phantom that has no BOM.
    Rejected(Rejection),
    /// A work order's requirements or output cannot be determined.
    WorkOrder {
        /// The order.
        id: WorkOrderId,
        /// The order's product.
        product: AssetId,
        /// The cause.
        reason: Rejection,
    },
    /// The items do not form a valid network.
    Network(NetworkError),
    /// The calculation failed.
    Plan(PlanError),
}

impl RequirementsError {
    /// Formats the error, using `name` to display items.
    #[must_use]
    pub fn describe(&self, name: &dyn Fn(AssetId) -> String) -> String {
        match self {
            Self::Rejected(reason) => reason.to_string(),
            Self::WorkOrder { id, product, reason } => {
                format!("cannot plan work order {id} for item {}: {reason}", name(*product))
            }
            Self::Network(error) => error.describe(name),
            Self::Plan(error) => error.describe(name),
        }
    }
}

impl std::fmt::Display for RequirementsError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.describe(&|id| id.to_string()))
    }
}

impl std::error::Error for RequirementsError {}

impl From<Rejection> for RequirementsError {
    fn from(reason: Rejection) -> Self {
        Self::Rejected(reason)
    }
}

/// The complete input of a calculation. It is a copy, so the ledger can keep applying commands in the meantime.
#[derive(Debug, Clone)]
pub struct RequirementsInput {
    /// The sequence of the last event in the copied state.
    pub computed_at: Sequence,
    items: Vec<mrp::Item>,
    pub(super) situation: Situation,
    demand_sources: Vec<DemandSource>,
    receipt_sources: Vec<ReceiptSource>,
    /// The indexes of the receipts that are by-products. They cannot be rescheduled on their own.
    by_product_receipts: BTreeSet<u32>,
    procurement: BTreeMap<AssetId, Procurement>,
    substitutes: Vec<(AssetId, Vec<Substitute>)>,
    /// Empty unless a schedule was requested.
    workshop: Workshop,
    mrp_query: RequirementsQuery,
}

/// A recommended change to an open order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OrderAdvice {
    /// The order.
    pub order: ReceiptSource,
    /// The item that the order supplies.
    pub item: AssetId,
    /// The outstanding quantity.
    pub quantity: Quantity,
    /// The due day.
    pub due: Day,
    /// The recommended change.
    pub advice: Advice,
}

/// The result of a requirements calculation.
#[derive(Debug, Clone)]
pub struct Requirements {
    /// The sequence of the last event in the state used. [`FirmPlan`](crate::command::FirmPlan) must specify it.
    pub computed_at: Sequence,
    /// The items and their BOMs.
    pub network: Network,
    /// The plan. Its demand indexes refer to `demand_sources`, and its receipt indexes to `receipt_sources`.
    pub plan: mrp::Plan,
    /// The source of each demand line.
    pub demand_sources: Vec<DemandSource>,
    /// The scheduled receipts. A receipt that `advice` recommends expediting has the advised day as its due day,
    /// whether or not the calculation assumed expediting.
    pub receipts: Vec<Receipt>,
    /// The source of each scheduled receipt.
    pub receipt_sources: Vec<ReceiptSource>,
    /// The recommended changes to open orders.
    pub advice: Vec<OrderAdvice>,
    /// Substitutes that could be used instead of buying.
    pub substitutes: Vec<ProposedSubstitute>,
    /// The sources of the items that are not made, where known.
    pub procurement: BTreeMap<AssetId, Procurement>,
    /// The finite-capacity schedule, if requested.
    pub schedule: Option<Schedule>,
}

impl RequirementsInput {
    /// Runs the calculation. This can take seconds, and does not access the ledger.
    ///
    /// # Errors
    /// Returns an error if the items do not form a valid network or the calculation fails.
    pub fn calculate(self) -> Result<Requirements, RequirementsError> {
        let Self {
            computed_at,
            items,
            mut situation,
            demand_sources,
            receipt_sources,
            by_product_receipts,
            procurement,
            substitutes,
            workshop,
            mrp_query,
        } = self;
        let network = Network::new(items).map_err(RequirementsError::Network)?;
        let mut plan = mrp::calculate(&network, &situation).map_err(RequirementsError::Plan)?;
        let is_material = |demand: u32| matches!(demand_sources[demand as usize], DemandSource::WorkOrder(_));
        let (substitutes, withdrawn) = substitution::propose(&plan, &substitutes, is_material);
        if mrp_query.substituted && !substitutes.is_empty() {
            substitution::apply_substitutes(&substitutes, withdrawn, &mut situation);
            plan = mrp::calculate(&network, &situation).map_err(RequirementsError::Plan)?;
        }
        let found =
            plan.advice(&network, &situation).into_iter().filter(|(receipt, _)| !by_product_receipts.contains(receipt));
        let advice: Vec<OrderAdvice> = found
            .map(|(index, advice)| {
                let Receipt { item, quantity, due } = situation.receipts[index as usize];
                let order = receipt_sources[index as usize];
                if let Advice::Expedite(needed) = advice {
                    situation.receipts[index as usize].due = needed;
                }
                OrderAdvice { order, item, quantity, due, advice }
            })
            .collect();
        if mrp_query.expedited && advice.iter().any(|it| matches!(it.advice, Advice::Expedite(_))) {
            plan = mrp::calculate(&network, &situation).map_err(RequirementsError::Plan)?;
        }
        let schedule =
            mrp_query.scheduling.map(|parameters| plan.schedule(&network, &situation, &workshop, &parameters));
        let schedule = schedule.transpose().map_err(RequirementsError::Plan)?;
        let receipts = situation.receipts;
        Ok(Requirements {
            computed_at,
            network,
            plan,
            demand_sources,
            receipts,
            receipt_sources,
            advice,
            substitutes,
            procurement,
            schedule,
        })
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Collects the input of a calculation. Takes time proportional to the number of items, demand lines and open
    /// orders. The calculation itself then runs without the ledger.
    ///
    /// # Errors
    /// Returns an error if the parameters refer to something that does not exist, the demand requires a phantom that
    /// has no BOM, a work order's requirements cannot be determined, or an item's stock overflows.
    pub fn requirements_input(&self, mrp_query: &RequirementsQuery) -> Result<RequirementsInput, RequirementsError> {
        self.input_for_items(mrp_query, &(0..self.plants.items.len()).collect::<Vec<_>>())
    }

    /// Collects the input for the items in these slots.
    fn input_for_items(
        &self,
        mrp_query: &RequirementsQuery,
        slots: &[Slot],
    ) -> Result<RequirementsInput, RequirementsError> {
        self.plants.known_plant(mrp_query.plant)?;
        let mut items = self.items_to_plan(mrp_query, slots)?;
        let procurement =
            items.iter_mut().filter_map(|item| Some((item.id, self.adapt(mrp_query.plant, item)?))).collect();
        let kept = items.iter().filter(|item| item.safety_stock.0 > 0).map(|item| item.id);
        let stocked_elsewhere = kept.filter(|asset| self.is_stocked_elsewhere(mrp_query.plant, *asset)).collect();
        let assets = || items.iter().map(|item| item.id);
        let stock = self.stock_to_plan(mrp_query.plant, mrp_query.planning_date, assets())?;
        let mut purchases: Vec<_> = assets().flat_map(|item| self.plants.purchases_of_item(item)).collect();
        purchases.sort_by_cached_key(|purchase| purchase.id);
        let mut input =
            self.input_of_orders(mrp_query, stock, self.work_orders(mrp_query.plant), purchases.into_iter())?;
        let substitutes = assets().filter_map(|item| Some((item, self.item_details(item)?.substitutes.clone())));
        input.substitutes = substitutes.filter(|(_, substitutes)| !substitutes.is_empty()).collect();
        input.substitutes.sort_unstable_by_key(|(item, _)| *item);
        input.items = items;
        input.situation.stocked_elsewhere = stocked_elsewhere;
        input.procurement = procurement;
        if mrp_query.scheduling.is_some() {
            input.workshop.capacities.extend(self.work_centres(mrp_query.plant).map(|(name, it)| (name, it.clone())));
        }
        if let Some(draft) = mrp_query.draft {
            let of_plant = self.plan(draft).is_some_and(|plan| plan.plant == mrp_query.plant);
            of_plant.then_some(()).ok_or(Rejection::UnknownPlan)?;
        }
        self.plan_demand(mrp_query).for_each(|row| input.add_plan_line(row));
        for line in &mrp_query.what_if {
            input.add_demand(DemandSource::WhatIf(line.line), line.product, line.quantity, line.due);
        }
        self.merge_depot_demand(&mut input);
        self.plants.check_phantoms(&input)?;
        Ok(input)
    }

    /// Returns the lines of the plant's firmed plans, and of the draft.
    fn plan_demand(&self, mrp_query: &RequirementsQuery) -> impl Iterator<Item = &PlanLine> {
        let plans = self.plans_of(mrp_query.plant, ..);
        let included = plans.filter(|plan| plan.state == PlanState::Firmed || Some(plan.id) == mrp_query.draft);
        included.flat_map(|plan| self.plan_lines(plan.id))
    }

    /// Starts an input with the demand and receipts of a plant's work orders, and of any plant's purchases.
    fn input_of_orders<'a>(
        &self,
        mrp_query: &RequirementsQuery,
        PlantStock { available, reservations }: PlantStock,
        orders: impl Iterator<Item = WorkOrderView<'a>>,
        purchases: impl Iterator<Item = &'a Purchase>,
    ) -> Result<RequirementsInput, RequirementsError> {
        let mut input = RequirementsInput {
            computed_at: self.sequence(),
            items: Vec::new(),
            situation: Situation {
                calendar: self.calendar_to_plan(mrp_query.plant),
                planning_date: mrp_query.planning_date,
                available,
                receipts: Vec::new(),
                demands: Vec::new(),
                stocked_elsewhere: Default::default(),
            },
            demand_sources: Vec::new(),
            receipt_sources: Vec::new(),
            by_product_receipts: BTreeSet::new(),
            procurement: BTreeMap::new(),
            substitutes: Vec::new(),
            workshop: Workshop::default(),
            mrp_query: mrp_query.clone(),
        };
        for view in orders {
            let WorkOrder { id, product, .. } = *view.order;
            let of_order = |reason| RequirementsError::WorkOrder { id, product, reason };
            self.add_open_order(&view, &reservations, &mut input).map_err(of_order)?;
        }
        for purchase in purchases {
            let quantity = Quantity(purchase.outstanding());
            if purchase.plant == mrp_query.plant {
                input.add_receipt(ReceiptSource::Purchase(purchase.id), purchase.item, quantity, purchase.due);
            } else if self.must_supply(mrp_query.plant, purchase) {
                input.add_demand(DemandSource::Transfer(purchase.id), purchase.item, quantity, purchase.release);
            }
        }
        Ok(input)
    }

    fn calendar_to_plan(&self, plant: PlantId) -> mrp::Calendar {
        let calendar = self.calendar(plant).expect("every plant has a calendar");
        let week = std::array::from_fn(|day| calendar.weekdays >> day & 1 == 1);
        let planned = mrp::Calendar::new(week, &calendar.holidays, calendar.seconds_per_day);
        planned.expect("a stored calendar is valid")
    }

    fn items_to_plan(&self, mrp_query: &RequirementsQuery, slots: &[Slot]) -> Result<Vec<mrp::Item>, Rejection> {
        let mut chosen = BTreeMap::new();
        for &(product, version) in &mrp_query.versions {
            let bom = self.plants.boms.slot((product, version)).ok_or(Rejection::UnknownBom)?;
            chosen.insert(product, bom);
        }
        let planned = |entry: &ItemEntry| {
            let boms = match chosen.get(&entry.item.asset) {
                Some(&bom) => vec![bom],
                None => entry.boms.clone(),
            };
            self.item_to_plan(entry, &boms)
        };
        Ok(slots.iter().map(|slot| planned(&self.plants.items[*slot])).collect())
    }

    /// Converts an item for planning, with these BOM versions.
    pub(super) fn item_to_plan(&self, entry: &ItemEntry, boms: &[Slot]) -> mrp::Item {
        let item = &entry.item;
        let is_made = !boms.is_empty() && self.is_planned_as_made(item);
        let source = if is_made {
            mrp::Source::Make(boms.iter().map(|&bom| bom_to_plan(&self.plants.boms[bom])).collect())
        } else {
            mrp::Source::Buy { lead_days: item.lead_days }
        };
        mrp::Item {
            id: item.asset,
            source,
            lead_days_min: if is_made { item.lead_days } else { 0 },
            lot: item.lot_rule,
            safety_stock: item.safety_stock,
            maximum: Quantity(0),
            phantom: item.phantom && is_made,
        }
    }

    /// Adds a work order's demand and receipts. The demand is a planned order's full requirements, or a released
    /// order's shortages and the reservations that expire before it starts. The receipts are its remaining products and
    /// their by-products, which every unit yields regardless of its outcome.
    fn add_open_order(
        &self,
        view: &WorkOrderView<'_>,
        reservations: &BTreeMap<(WorkOrderId, AssetId), Reservation>,
        input: &mut RequirementsInput,
    ) -> Result<(), Rejection> {
        let order = view.order;
        let reservation = |component| reservations.get(&(order.id, component));
        let (demands, receipts) = (input.demand_sources.len() as u32, input.receipt_sources.len() as u32);
        let planned =
            if order.state == WorkOrderState::Planned { Some(self.plants.requirements(order)?) } else { None };
        let (demand_source, receipt_source) = (DemandSource::WorkOrder(order.id), ReceiptSource::WorkOrder(order.id));
        let needs: Vec<_> = match &planned {
            Some(planned) => planned.lines.iter().map(|line| (line.component, line.required)).collect(),
            None => view.lines.iter().map(|line| (line.component, Quantity(order.shortage_of(line)))).collect(),
        };
        for (component, quantity) in needs {
            let lapsed = reservation(component).map_or(0, |it| it.lapsed);
            input.add_demand(demand_source, component, Quantity(quantity.0 + lapsed), order.start);
        }
        input.add_receipt(receipt_source, order.product, Quantity(order.left()), order.due);
        let yields = planned.iter().flat_map(|planned| &planned.yields).chain(view.yields.iter().copied());
        for order_yield in yields {
            // Round the cumulative by-product yield, as completions do when they post it, because fractions of a unit
            // add up across completions.
            let by = |units: u64| order_yield.of(units).ok_or(Rejection::Overflow);
            let quantity = by(order.quantity.0)?.saturating_sub(by(order.done())?);
            if quantity > 0 {
                input.by_product_receipts.insert(input.receipt_sources.len() as u32);
            }
            input.add_receipt(receipt_source, order_yield.asset, Quantity(quantity), order.due);
        }
        if input.mrp_query.scheduling.is_some() && order.left() > 0 {
            let (demands, receipts) =
                (demands..input.demand_sources.len() as u32, receipts..input.receipt_sources.len() as u32);
            let reserved = view.lines.iter().filter_map(|it| Some((it.component, reservation(it.component)?.last)));
            let work = self.work_left(view, demands, receipts);
            input.workshop.open_orders.push(mrp::OpenOrder { reserved: reserved.collect(), ..work });
        }
        Ok(())
    }
}

impl RequirementsInput {
    /// Adds a demand line. Lines due on the same day are served in the order added: work orders, then transfers to
    /// other plants, then plans, then what-if lines.
    fn add_demand(&mut self, demand_source: DemandSource, item: AssetId, quantity: Quantity, due: Day) {
        if quantity > Quantity(0) {
            let id = self.demand_sources.len() as u64;
            self.situation.demands.push(mrp::Demand { id, item, quantity, due });
            self.demand_sources.push(demand_source);
        }
    }

    fn add_plan_line(&mut self, row: &PlanLine) {
        let line = &row.line;
        self.add_demand(DemandSource::Line(row.plan, line.line), line.product, Quantity(row.open()), line.due);
    }

    fn add_receipt(&mut self, receipt_source: ReceiptSource, item: AssetId, quantity: Quantity, due: Day) {
        if quantity > Quantity(0) {
            self.situation.receipts.push(Receipt { item, quantity, due });
            self.receipt_sources.push(receipt_source);
        }
    }
}

fn bom_to_plan(entry: &BomEntry) -> mrp::Bom {
    let lines = entry.lines.iter().map(|line| mrp::Line {
        component: line.component,
        quantity: line.quantity,
        attrition: line.attrition.0,
        setup: line.setup,
        multiple: line.multiple,
        presence: if line.optional { Presence::LeftOut } else { Presence::Required },
    });
    let by_products = entry.by_products.iter().map(|by| mrp::ByProduct { item: by.asset, quantity: by.quantity });
    let operations = entry.operations.iter().map(|operation| mrp::Operation {
        work_centre: operation.work_centre,
        setup_seconds: operation.setup_seconds,
        run_seconds: operation.run_seconds,
        lead_days: operation.lead_days,
        cost_per_hour: operation.hourly_cost,
    });
    mrp::Bom {
        version: entry.bom.version.0,
        effective_from: entry.bom.from,
        output: entry.bom.output,
        lines: lines.collect(),
        by_products: by_products.collect(),
        operations: operations.collect(),
    }
}

#[cfg(test)]
mod tests;

impl Plants {
    /// Returns an item's open purchases in all plants.
    fn purchases_of_item(&self, item: AssetId) -> impl Iterator<Item = &Purchase> {
        let purchases = &self.purchases;
        purchases
            .by_item
            .range((item, PurchaseId(0))..=(item, PurchaseId(u64::MAX)))
            .map(|(_, slot)| &purchases.entries[*slot])
    }

    /// Rejects demand that requires a phantom without a BOM, because the resulting orders could be neither exploded nor
    /// released.
    fn check_phantoms(&self, input: &RequirementsInput) -> Result<(), Rejection> {
        let items = &self.items;
        let mut seen = vec![false; items.len() as usize];
        let mut open: Vec<_> = input.situation.demands.iter().filter_map(|demand| items.slot(demand.item)).collect();
        while let Some(slot) = open.pop() {
            if std::mem::replace(&mut seen[slot as usize], true) {
                continue;
            }
            let boms = items[slot].boms.iter().map(|&bom| &self.boms[bom]);
            for line in boms.flat_map(|bom| &bom.lines).filter(|line| !line.optional) {
                let component = self.known_item(line.component)?;
                if items[component].item.phantom && items[component].boms.is_empty() {
                    return Err(Rejection::UnknownBom);
                }
                open.push(component);
            }
        }
        Ok(())
    }
}
