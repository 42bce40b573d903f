//! From the ledger to a calculation of requirements: the network of what is made and bought, and the
//! situation of a plant.
//!
//! What is asked for: the demand of every firmed plan, of a draft where it is named, and of a what-if;
//! what released work orders lack; what planned ones will take; what other plants get from this one. Of a firmed plan's demand only what was not
//! delivered counts. What is there: what the plant's locations have available, which is without what orders, pending
//! transfers and work orders hold; a release brings it to where an order takes its materials. What will come: the rest
//! of work orders, with their by-products, and of planned purchases. Nothing is changed.

use std::collections::{BTreeMap, BTreeSet};

use super::boms::BomEntry;
use super::items::ItemEntry;
use super::mrp::{
    self, Advice, Cause, Network, NetworkError, PlanError, Presence, Receipt, Schedule, Scheduling, Situation, Stock,
    Workshop,
};
use super::query::WorkOrderView;
use super::records::WorkOrder;
use super::substitution::{self, Proposed};
use crate::command::{DemandLine, DemandPeg, OrderToFirm, Substitute, Supplier};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::types::{
    AccountId, AssetId, BomVersion, Day, PlanId, PlanLineId, PlanState, PlantId, PurchaseId, Quantity, Sequence,
    Source, WorkOrderId, WorkOrderState,
};

/// What is to be calculated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Question {
    /// For which plant.
    pub plant: PlantId,
    /// The first day that anything can be done on.
    pub planning_date: Day,
    /// A draft whose demand is to be met too. Firmed plans always are.
    pub draft: Option<PlanId>,
    /// Demand that is in no plan.
    pub what_if: Vec<DemandLine>,
    /// Versions that items are made by instead of those in effect.
    pub versions: Vec<(AssetId, BomVersion)>,
    /// Takes orders under way to come when they are needed, as far as they come too late, instead of ordering more.
    pub expedited: bool,
    /// Takes the substitutes that are proposed to be used, instead of buying.
    pub substituted: bool,
    /// How the orders are to be laid on the work centres; not at all, without it.
    pub scheduling: Option<Scheduling>,
}

impl Question {
    /// What has to be made and bought for the plans of a plant.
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

/// Who asks for something.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Asker {
    /// A work order that takes it.
    WorkOrder(WorkOrderId),
    /// A line of a plan.
    Line(PlanId, PlanLineId),
    /// A line that is in no plan.
    WhatIf(PlanLineId),
    /// Another plant, which gets it from here by this planned purchase.
    Transfer(PurchaseId),
}

/// Where a plant gets what it does not make.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Procurement {
    /// From the item's first supplier.
    Supplier(Supplier),
    /// From this location of another plant.
    Transfer(AccountId),
}

/// What brings something.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Coming {
    /// A work order, as its product or besides.
    WorkOrder(WorkOrderId),
    /// A planned purchase.
    Purchase(PurchaseId),
}

/// Why requirements cannot be calculated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RequirementsError {
    /// The question names what is not there.
    Rejected(Rejection),
    /// What a work order takes or makes cannot be said.
    WorkOrder {
        /// The order.
        id: WorkOrderId,
        /// What it makes.
        product: AssetId,
        /// Why.
        reason: Rejection,
    },
    /// The items do not make a network.
    Network(NetworkError),
    /// The plan cannot be made.
    Plan(PlanError),
}

impl RequirementsError {
    /// In words, with items by the names that `name` has for them.
    #[must_use]
    pub fn told(&self, name: &dyn Fn(AssetId) -> String) -> String {
        match self {
            Self::Rejected(reason) => reason.to_string(),
            Self::WorkOrder { id, product, reason } => {
                format!("work order {id} of item {}: {reason}", name(*product))
            }
            Self::Network(error) => error.told(name),
            Self::Plan(error) => error.told(name),
        }
    }
}

impl std::fmt::Display for RequirementsError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.told(&|id| id.to_string()))
    }
}

impl std::error::Error for RequirementsError {}

impl From<Rejection> for RequirementsError {
    fn from(reason: Rejection) -> Self {
        Self::Rejected(reason)
    }
}

/// All that a calculation is made from, copied out of the ledger, which can go on meanwhile.
#[derive(Debug, Clone)]
pub struct Inquiry {
    /// The last event of the state.
    pub computed_at: Sequence,
    items: Vec<mrp::Item>,
    pub(super) situation: Situation,
    askers: Vec<Asker>,
    coming: Vec<Coming>,
    /// The receipts that come besides the product of an order: they are not to be had at another time.
    besides: BTreeSet<u32>,
    procurement: BTreeMap<AssetId, Procurement>,
    substitutes: Vec<(AssetId, Vec<Substitute>)>,
    /// Empty, unless a schedule is asked for.
    workshop: Workshop,
    question: Question,
}

/// What should become of an order under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OrderAdvice {
    /// The order.
    pub order: Coming,
    /// What it brings.
    pub item: AssetId,
    /// How much is still to come.
    pub quantity: Quantity,
    /// When that is due.
    pub due: Day,
    /// What should become of it.
    pub advice: Advice,
}

/// What has to be made and bought.
#[derive(Debug, Clone)]
pub struct Requirements {
    /// The last event of the state that it was calculated from, as
    /// [`FirmPlan`](crate::command::FirmPlan) has to name it.
    pub computed_at: Sequence,
    /// What the items are made of.
    pub network: Network,
    /// The outcome. Its demands are those of `askers`, its receipts those of `coming`, place by place.
    pub plan: mrp::Plan,
    /// Who asks for each line of demand.
    pub askers: Vec<Asker>,
    /// The scheduled receipts.
    pub receipts: Vec<Receipt>,
    /// What brings each of them.
    pub coming: Vec<Coming>,
    /// What should become of orders under way.
    pub advice: Vec<OrderAdvice>,
    /// Substitutes that could be used instead of buying.
    pub substitutes: Vec<Proposed>,
    /// Where what is not made comes from, as far as that is known.
    pub procurement: BTreeMap<AssetId, Procurement>,
    /// What the work centres can do of it, if that was asked.
    pub schedule: Option<Schedule>,
}

impl Inquiry {
    /// Calculates. It can take seconds, and needs the ledger no more.
    ///
    /// # Errors
    /// When the items are no network, or the plan cannot be made.
    pub fn calculate(self) -> Result<Requirements, RequirementsError> {
        let Self {
            computed_at,
            items,
            mut situation,
            askers,
            coming,
            besides,
            procurement,
            substitutes,
            workshop,
            question,
        } = self;
        let network = Network::new(items).map_err(RequirementsError::Network)?;
        let mut plan = mrp::calculate(&network, &situation).map_err(RequirementsError::Plan)?;
        let is_material = |demand: u32| matches!(askers[demand as usize], Asker::WorkOrder(_));
        let substitutes = substitution::propose(&plan, &substitutes, is_material);
        if question.substituted && !substitutes.is_empty() {
            substitution::count_on(&substitutes, &mut situation);
            plan = mrp::calculate(&network, &situation).map_err(RequirementsError::Plan)?;
        }
        let found = plan.advice(&network, &situation).into_iter().filter(|(receipt, _)| !besides.contains(receipt));
        let advice: Vec<OrderAdvice> = found
            .map(|(place, advice)| {
                let Receipt { item, quantity, due } = situation.receipts[place as usize];
                let order = coming[place as usize];
                if let Advice::Expedite(needed) = advice {
                    situation.receipts[place as usize].due = needed;
                }
                OrderAdvice { order, item, quantity, due, advice }
            })
            .collect();
        if question.expedited && advice.iter().any(|it| matches!(it.advice, Advice::Expedite(_))) {
            plan = mrp::calculate(&network, &situation).map_err(RequirementsError::Plan)?;
        }
        let schedule = question.scheduling.map(|how| plan.schedule(&network, &situation, &workshop, &how));
        let schedule = schedule.transpose().map_err(RequirementsError::Plan)?;
        let receipts = situation.receipts;
        Ok(Requirements {
            computed_at,
            network,
            plan,
            askers,
            receipts,
            coming,
            advice,
            substitutes,
            procurement,
            schedule,
        })
    }
}

impl Requirements {
    /// The planned orders as they are firmed, each with its pegs to lines of plans: at most `pegs_max` lines
    /// are told apart, of what is for further ones nothing is said.
    pub fn orders_to_firm(&self, pegs_max: usize) -> impl Iterator<Item = OrderToFirm> {
        let pegging = self.plan.pegging(pegs_max);
        self.plan.orders().map(move |(index, order)| {
            let mut pegs: Vec<DemandPeg> = Vec::new();
            for share in pegging.causes_of_order(index) {
                let Cause::Demand(demand) = share.cause else { continue };
                if let Some(Asker::Line(plan, line)) = self.askers.get(demand as usize) {
                    pegs.push(DemandPeg { plan: *plan, line: *line, quantity: share.quantity });
                }
            }
            let mrp::PlannedOrder { item, quantity, release, due, .. } = order;
            OrderToFirm { item, version: order.version.map(BomVersion), quantity, release, due, pegs }
        })
    }
}

impl Ledger {
    /// Gathers what a calculation is made from. It takes time in proportion to items, lines of demand and
    /// open orders; the calculation itself is done without the ledger.
    ///
    /// # Errors
    /// When the question names what is not there.
    pub fn inquire(&self, question: &Question) -> Result<Inquiry, RequirementsError> {
        self.known_plant(question.plant)?;
        let mut items = self.items_to_plan(question)?;
        let procurement =
            items.iter_mut().filter_map(|item| Some((item.id, self.adapt(question.plant, item)?))).collect();
        let kept = items.iter().filter(|item| item.safety_stock.0 > 0).map(|item| item.id);
        let kept_elsewhere = kept.filter(|asset| self.is_kept_elsewhere(question.plant, *asset)).collect();
        let substituted = self.production.details.iter().filter(|(_, details)| !details.substitutes.is_empty());
        let mut inquiry = Inquiry {
            computed_at: self.sequence(),
            items,
            situation: Situation {
                calendar: self.calendar_to_plan(question.plant),
                planning_date: question.planning_date,
                available: self.available_to_plan(question.plant)?,
                receipts: Vec::new(),
                demands: Vec::new(),
                kept_elsewhere,
            },
            askers: Vec::new(),
            coming: Vec::new(),
            besides: BTreeSet::new(),
            procurement,
            substitutes: substituted.map(|(item, details)| (*item, details.substitutes.clone())).collect(),
            workshop: Workshop::default(),
            question: question.clone(),
        };
        if question.scheduling.is_some() {
            inquiry.workshop.capacities.extend(self.work_centres(question.plant).map(|(name, it)| (name, it.clone())));
        }
        for view in self.work_orders(question.plant) {
            let WorkOrder { id, product, .. } = *view.order;
            let of_order = |reason| RequirementsError::WorkOrder { id, product, reason };
            self.add_open_order(&view, &mut inquiry).map_err(of_order)?;
        }
        for purchase in self.purchases(question.plant) {
            let quantity = Quantity(purchase.outstanding());
            inquiry.add_receipt(Coming::Purchase(purchase.id), purchase.item, quantity, purchase.due);
        }
        for purchase in self.transfers_out_of(question.plant) {
            let quantity = Quantity(purchase.outstanding());
            inquiry.add_demand(Asker::Transfer(purchase.id), purchase.item, quantity, purchase.release);
        }
        if let Some(draft) = question.draft {
            let of_plant = self.plan(draft).is_some_and(|plan| plan.plant == question.plant);
            of_plant.then_some(()).ok_or(Rejection::UnknownPlan)?;
        }
        let plans = self.plans().filter(|plan| plan.plant == question.plant);
        for plan in plans.filter(|plan| plan.state == PlanState::Firmed || Some(plan.id) == question.draft) {
            for row in self.plan_lines(plan.id) {
                let line = &row.line;
                inquiry.add_demand(Asker::Line(plan.id, line.line), line.product, Quantity(row.open()), line.due);
            }
        }
        for line in &question.what_if {
            inquiry.add_demand(Asker::WhatIf(line.line), line.product, line.quantity, line.due);
        }
        self.check_phantoms(&inquiry)?;
        Ok(inquiry)
    }

    /// Refuses demand that needs a phantom made of nothing: no order for it could be released, or say what
    /// it needs.
    fn check_phantoms(&self, inquiry: &Inquiry) -> Result<(), Rejection> {
        let items = &self.production.items;
        let mut seen = vec![false; items.len() as usize];
        let mut open: Vec<_> = inquiry.situation.demands.iter().filter_map(|demand| items.slot(demand.item)).collect();
        while let Some(slot) = open.pop() {
            if std::mem::replace(&mut seen[slot as usize], true) {
                continue;
            }
            let boms = items[slot].boms.iter().map(|&bom| &self.production.boms[bom]);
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

    fn calendar_to_plan(&self, plant: PlantId) -> mrp::Calendar {
        let calendar = self.calendar(plant).expect("every plant has a calendar");
        let week = std::array::from_fn(|day| calendar.weekdays >> day & 1 == 1);
        let planned = mrp::Calendar::new(week, &calendar.holidays, calendar.seconds_per_day);
        planned.expect("a calendar of the ledger works on some day")
    }

    /// Makes an item what it is in a plant, by the plant's policy and the item's first supplier; answers where it comes from.
    fn adapt(&self, plant: PlantId, item: &mut mrp::Item) -> Option<Procurement> {
        let policy = self.policy_in(plant, self.item(item.id)?);
        (item.safety_stock, item.maximum) = (policy.safety_stock, policy.maximum);
        // A release makes a phantom within the order, wherever else it could be had.
        if let Some(from) = policy.from.filter(|_| !item.phantom) {
            (item.source, item.lead_days_min) = (mrp::Source::Buy { lead_days: policy.lead_days }, 0);
            return Some(Procurement::Transfer(from));
        }
        let mrp::Source::Buy { lead_days } = &mut item.source else { return None };
        let supplier = self.item_details(item.id)?.suppliers.first()?;
        *lead_days = supplier.lead_days.unwrap_or(*lead_days);
        item.lot = supplier.lot_rule(item.lot);
        Some(Procurement::Supplier(supplier.clone()))
    }

    fn available_to_plan(&self, plant: PlantId) -> Result<Vec<Stock>, RequirementsError> {
        // No order gets anything out of a location that is frozen.
        let locations = self.plant(plant).into_iter().flat_map(|plant| plant.locations.iter().copied());
        let locations: Vec<_> = locations.filter(|location| self.active_account(*location).is_ok()).collect();
        let stocks = self.items().map(|item| self.stock_there(&locations, item.asset));
        let available = stocks.filter(|stock| stock.available() > 0).map(|stock| {
            let quantity = i64::try_from(stock.available()).map(|it| Quantity(it.unsigned_abs()));
            let overflow = |_| RequirementsError::Plan(PlanError::Overflow(stock.asset));
            Ok(Stock { item: stock.asset, quantity: quantity.map_err(overflow)? })
        });
        available.collect()
    }

    fn items_to_plan(&self, question: &Question) -> Result<Vec<mrp::Item>, Rejection> {
        let mut chosen = BTreeMap::new();
        for &(product, version) in &question.versions {
            let bom = self.production.boms.slot((product, version)).ok_or(Rejection::UnknownBom)?;
            chosen.insert(product, bom);
        }
        let planned = |entry: &ItemEntry| {
            let boms = match chosen.get(&entry.item.asset) {
                Some(&bom) => vec![bom],
                None => entry.boms.clone(),
            };
            self.item_to_plan(entry, &boms)
        };
        Ok(self.production.items.iter().map(planned).collect())
    }

    /// What has no bill of materials yet cannot be planned to be made, so it is planned to be bought.
    pub(super) fn item_to_plan(&self, entry: &ItemEntry, boms: &[crate::table::Slot]) -> mrp::Item {
        let item = &entry.item;
        let is_made = !boms.is_empty() && (item.source == Source::Make || item.phantom);
        let source = if is_made {
            mrp::Source::Make(boms.iter().map(|&bom| bom_to_plan(&self.production.boms[bom])).collect())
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

    /// What a released order lacks, and what a planned one will take; what an order still makes, and what it
    /// yields besides: that comes with every unit, whatever becomes of it.
    fn add_open_order(&self, view: &WorkOrderView<'_>, inquiry: &mut Inquiry) -> Result<(), Rejection> {
        let order = view.order;
        let (demands, receipts) = (inquiry.askers.len() as u32, inquiry.coming.len() as u32);
        let planned = if order.state == WorkOrderState::Planned { Some(self.requirements(order)?) } else { None };
        let (asker, coming) = (Asker::WorkOrder(order.id), Coming::WorkOrder(order.id));
        let needs: Vec<_> = match &planned {
            Some(planned) => planned.lines.iter().map(|line| (line.component, line.required)).collect(),
            None => view.lines.iter().map(|line| (line.component, Quantity(order.lacks(line)))).collect(),
        };
        for (component, quantity) in needs {
            inquiry.add_demand(asker, component, quantity, order.start);
        }
        inquiry.add_receipt(coming, order.product, Quantity(order.left()), order.due);
        let yields = planned.iter().flat_map(|planned| &planned.yields).chain(view.yields.iter().copied());
        for order_yield in yields {
            // In whole units of all, as it will be posted: parts of a unit add up over completions.
            let by = |units: u64| order_yield.of(units).ok_or(Rejection::Overflow);
            let quantity = by(order.quantity.0)?.saturating_sub(by(order.done())?);
            if quantity > 0 {
                inquiry.besides.insert(inquiry.coming.len() as u32);
            }
            inquiry.add_receipt(coming, order_yield.asset, Quantity(quantity), order.due);
        }
        if inquiry.question.scheduling.is_some() && order.left() > 0 {
            let (demands, receipts) = (demands..inquiry.askers.len() as u32, receipts..inquiry.coming.len() as u32);
            inquiry.workshop.under_way.push(self.work_left(view, demands, receipts));
        }
        Ok(())
    }
}

impl Inquiry {
    /// Of what is due on one day, what was added first is served first: orders that are under way, then
    /// plans, then what is in none.
    fn add_demand(&mut self, asker: Asker, item: AssetId, quantity: Quantity, due: Day) {
        if quantity > Quantity(0) {
            let id = self.askers.len() as u64;
            self.situation.demands.push(mrp::Demand { id, item, quantity, due });
            self.askers.push(asker);
        }
    }

    fn add_receipt(&mut self, coming: Coming, item: AssetId, quantity: Quantity, due: Day) {
        if quantity > Quantity(0) {
            self.situation.receipts.push(Receipt { item, quantity, due });
            self.coming.push(coming);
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
