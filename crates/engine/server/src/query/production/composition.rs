//! The parts that work orders built into a product, rebuilt from the orders' events.
//!
//! A work order's history is divided into runs: the units that it made between two changes to its materials. The units
//! of a run are assumed to contain their proportional share of each required component, excluding the BOM's allowances
//! for loss, set-up and rounding. They never contain more than was issued.

use std::collections::{BTreeMap, BTreeSet};

use super::trace::moves_after;
use super::{known_item, known_plant, possible_makers};
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::{LIST_EVENTS_MAX, TRACE_MOVES_MAX};
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::command::MaterialChange;
use counterfoil_core::event::{CompletionUndone, EventBody, LotMove, MaterialMoved};
use counterfoil_core::production::records::{LotTerms, Requirement, WorkOrder};
use counterfoil_core::types::{AssetId, Code, PlantId, Sequence, WorkOrderId};
use counterfoil_proto::convert::{Invalid, ToWire, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// The maximum number of work orders in a response.
const ORDERS_MAX: usize = 16;

/// The maximum number of runs per work order. Later changes to the materials extend the last run.
const RUNS_MAX: usize = 32;

/// A quantity of each item.
type Quantities = BTreeMap<AssetId, u64>;

/// The products whose composition is requested.
#[derive(Debug, Clone, Copy)]
pub struct ProductFilter {
    pub plant: PlantId,
    pub item: AssetId,
    pub lot: Option<Code>,
}

impl Queries {
    pub(in crate::query) async fn get_composition(
        &self,
        req: pb::GetCompositionRequest,
    ) -> Result<pb::GetCompositionResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let (plant, item) = (request::plant_id(req.plant_id)?, request::asset_id(req.product_id, "product_id")?);
        let lot = (!req.lot.is_empty()).then(|| request::lot_number(&req.lot, "lot")).transpose()?;
        let only = (req.work_order_id != 0).then_some(WorkOrderId(req.work_order_id));
        let check = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_plant(ledger, plant)?;
            known_item(ledger, item)?;
            if lot.is_some() && ledger.item(item).is_some_and(|item| !item.lot_tracked) {
                return Err(Invalid::not_allowed("lot", "must be empty, because the product is not lot-tracked").into());
            }
            Ok(ledger.valued_since())
        };
        let state_read = self.reads.inspect(consistency, check).await?;
        let valued_since = state_read.value?;
        let (last, position) = (state_read.sequence, Some(state_read.position));
        let read = move |reading: &HistoryReader| {
            find_orders(&mut EventReader::new(reading), ProductFilter { plant, item, lot }, only, valued_since, last)
        };
        let (orders, truncated) = self.history.read(read).await?;
        // A version of a bill of materials is immutable, so any later state can supply it.
        let compose = move |ledger: &Ledger| orders.iter().map(|order| order.composition(ledger)).collect::<Vec<_>>();
        let compositions = self.reads.inspect(request::Consistency::AtLeast(last), compose).await?.value;
        Ok(pb::GetCompositionResponse { compositions, truncated, position })
    }
}

/// Returns the work orders that made the products, newest first, and whether the search reached a limit.
fn find_orders(
    events: &mut EventReader<'_>,
    products: ProductFilter,
    only: Option<WorkOrderId>,
    valued_since: Option<Sequence>,
    last: Sequence,
) -> Result<(Vec<OrderHistory>, bool), ReadFault> {
    if let Some(id) = only {
        let history = OrderHistory::read(events, id, products, last)?;
        return Ok((history.into_iter().collect(), is_exhausted(events)));
    }
    let candidates = match products.lot {
        None => possible_makers(events.reading(), (products.plant, products.item), valued_since, last),
        Some(lot) => {
            Box::new(Scan::backward(events.reading(), HistoryKey::Lot(products.item, lot.into()), Sequence(1)..=last))
        }
    };
    let (mut found, mut visited, mut lots) = (Vec::new(), BTreeSet::new(), 0);
    for sequence in candidates {
        let sequence = sequence?;
        // A lot's history lists its movements, each of which follows the event that caused it.
        let cause = Sequence(sequence.0 - u64::from(products.lot.is_some()));
        let body = events.record(sequence)?.view().event(cause).map(|(body, _)| body);
        let order = body.and_then(EventBody::work_order).filter(|order| order.product == products.item);
        if let Some(id) = order.map(|order| order.id).filter(|id| visited.insert(*id))
            && let Some(history) = OrderHistory::read(events, id, products, last)?
        {
            lots += history.lots.values().map(BTreeMap::len).sum::<usize>();
            if found.len() == ORDERS_MAX || (lots > TRACE_MOVES_MAX && !found.is_empty()) {
                return Ok((found, true));
            }
            found.push(history);
        }
        if is_exhausted(events) {
            return Ok((found, true));
        }
    }
    Ok((found, false))
}

/// Returns whether a search has read as many events as it may.
pub fn is_exhausted(events: &EventReader<'_>) -> bool {
    events.events_read() >= LIST_EVENTS_MAX
}

/// The units that a work order made between two changes to its materials.
#[derive(Debug)]
struct Run {
    /// The order at the end of the run.
    order: WorkOrder,
    /// The order's total requirements during the run.
    required: Quantities,
    /// The number of substitutions before the run.
    substitutions: usize,
    /// The run's good units that are among the requested products.
    requested: i128,
}

/// The replacement of `quantity` of a component by `by_quantity` of a substitute.
#[derive(Debug, Clone, Copy)]
struct Replacement {
    component: AssetId,
    quantity: u64,
    by: AssetId,
    by_quantity: u64,
}

/// The use of one lot of a component in a work order.
#[derive(Debug, Clone, Copy, Default)]
struct LotUse {
    /// The quantity issued and not returned.
    issued: u64,
    /// The quantity that completions of the requested products backflushed.
    backflushed: u64,
}

/// The most of each component lot that some products can contain.
type PartLots = BTreeMap<(AssetId, Code), u64>;

fn add_lots(sum: &mut PartLots, more: impl IntoIterator<Item = ((AssetId, Code), u64)>) {
    for (lot, quantity) in more {
        let sum = sum.entry(lot).or_default();
        *sum = sum.saturating_add(quantity);
    }
}

/// One component of the requested products.
#[derive(Debug, Clone)]
pub struct Content {
    pub quantity: u64,
    /// The quantity issued to the whole order and not returned.
    pub issued: u64,
    /// Empty if the component is not lot-tracked.
    pub sources: Vec<Source>,
}

/// A lot that a component may have come from.
#[derive(Debug, Clone, Copy)]
pub struct Source {
    pub terms: LotTerms,
    /// The largest quantity that the requested products can contain.
    pub limit: u64,
    /// The quantity issued to the whole order and not returned.
    pub issued: u64,
}

/// The materials and products of one work order.
#[derive(Debug)]
pub struct OrderHistory {
    earlier_runs: Vec<Run>,
    run: Run,
    substitutions: Vec<Replacement>,
    /// The quantities issued and not returned.
    issued: Quantities,
    lots: BTreeMap<AssetId, BTreeMap<Code, LotUse>>,
    /// The components whose lots cannot be attributed to single completions.
    shared: BTreeSet<AssetId>,
    /// The parts of each product lot.
    parts_by_lot: BTreeMap<Code, PartLots>,
    /// The number of undone units that have not been completed again, and their parts.
    undone: (u64, PartLots),
}

impl OrderHistory {
    /// Reads a work order's events. Returns `None` if the order made none of the products, or if the reader reaches its
    /// limit.
    pub fn read(
        events: &mut EventReader<'_>,
        id: WorkOrderId,
        products: ProductFilter,
        last: Sequence,
    ) -> Result<Option<Self>, ReadFault> {
        let mut history = None;
        for sequence in Scan::forward(events.reading(), HistoryKey::WorkOrder(id), Sequence(id.0)..=last) {
            let sequence = sequence?;
            if is_exhausted(events) {
                return Ok(None);
            }
            let (record, body, _) = events.event(sequence)?;
            let Some(order) = body.work_order() else { continue };
            if (order.plant, order.product) != (products.plant, products.item) {
                return Ok(None);
            }
            let moves = moves_after(record, sequence);
            history.get_or_insert_with(|| Self::new(*order)).apply(body, order, moves, products.lot);
        }
        Ok(history.filter(|history| history.units() > 0))
    }

    fn new(order: WorkOrder) -> Self {
        Self {
            earlier_runs: Vec::new(),
            run: Run { order, required: Quantities::new(), substitutions: 0, requested: 0 },
            substitutions: Vec::new(),
            issued: Quantities::new(),
            lots: BTreeMap::new(),
            shared: BTreeSet::new(),
            parts_by_lot: BTreeMap::new(),
            undone: (0, PartLots::new()),
        }
    }

    /// Returns the order as of its last event.
    pub const fn order(&self) -> &WorkOrder {
        &self.run.order
    }

    fn runs(&self) -> impl Iterator<Item = &Run> {
        self.earlier_runs.iter().chain([&self.run])
    }

    /// Returns the number of requested products that the order made.
    pub fn units(&self) -> u64 {
        u64::try_from(self.runs().map(|run| run.requested).sum::<i128>()).unwrap_or(0)
    }

    /// Applies one event of the order, with its lot movements.
    fn apply(&mut self, body: &EventBody, order: &WorkOrder, moves: &[LotMove], lot: Option<Code>) {
        let requested = |good: u64| {
            let Some(lot) = lot else { return good };
            let of_lot = moves.iter().filter(|it| (it.asset, it.lot) == (order.product, lot));
            let in_output = of_lot.filter(|it| it.to == order.output || it.from == order.output);
            in_output.map(|it| it.quantity.0).sum::<u64>().min(good)
        };
        match body {
            EventBody::WorkOrderReleased(it) => self.run.required = requirements(&it.lines),
            EventBody::WorkOrderReplanned(it) => self.run.required = requirements(&it.lines),
            EventBody::MaterialsChanged(it) => self.change(it.component, it.change, requirements(&it.lines)),
            EventBody::MaterialsIssued(it) => {
                self.shared.extend(it.materials.iter().map(|material| material.component));
                self.issue(order, &it.materials, moves);
            }
            EventBody::MaterialsReturned(it) => {
                self.shared.insert(it.material.component);
                let issued = self.issued.entry(it.material.component).or_default();
                *issued = issued.saturating_sub(it.material.quantity.0);
                for moved in moves {
                    let used = self.lots.entry(moved.asset).or_default().entry(moved.lot).or_default();
                    used.issued = used.issued.saturating_sub(moved.quantity.0);
                }
            }
            EventBody::OperationReported(it) => self.issue(order, &it.materials, moves),
            EventBody::WorkOrderCompleted(it) => {
                let units = requested(it.good.0);
                self.run.requested += i128::from(units);
                self.issue(order, &it.materials, moves);
                self.attribute_parts(order, it.good.0, moves, units > 0);
            }
            EventBody::CompletionUndone(it) => {
                self.release_parts(it, moves);
                self.run.requested -= i128::from(requested(it.good.0));
                let done_before = self.earlier_runs.last().map_or(0, |run| run.order.done());
                if order.done() < done_before || self.run.requested < 0 {
                    // The undone units belong to an earlier run, so the runs can no longer be separated.
                    self.run.requested += self.earlier_runs.drain(..).map(|run| run.requested).sum::<i128>();
                }
            }
            _ => {}
        }
        self.run.order = *order;
    }

    /// Applies a change to the materials. It starts a new run if the current run has made any units.
    fn change(&mut self, component: AssetId, change: MaterialChange, required: Quantities) {
        if let MaterialChange::Substitute(it) = change {
            let by_quantity = quantity_of(&required, it.by).saturating_sub(quantity_of(&self.run.required, it.by));
            self.substitutions.push(Replacement { component, quantity: it.quantity.0, by: it.by, by_quantity });
        }
        let next = Run { order: self.run.order, required, substitutions: self.substitutions.len(), requested: 0 };
        let ended = std::mem::replace(&mut self.run, next);
        let done_before = self.earlier_runs.last().map_or(0, |run| run.order.done());
        if ended.order.done() > done_before && self.earlier_runs.len() + 1 < RUNS_MAX {
            self.earlier_runs.push(ended);
        } else {
            self.run.requested = ended.requested;
        }
    }

    fn issue(&mut self, order: &WorkOrder, materials: &[MaterialMoved], moves: &[LotMove]) {
        for material in materials {
            let issued = self.issued.entry(material.component).or_default();
            *issued = issued.saturating_add(material.quantity.0);
        }
        for moved in moves.iter().filter(|moved| moved.from == order.location) {
            let used = self.lots.entry(moved.asset).or_default().entry(moved.lot).or_default();
            used.issued = used.issued.saturating_add(moved.quantity.0);
        }
    }

    /// Assigns the lots that a completion backflushed to its products, with those that undone units have left.
    fn attribute_parts(&mut self, order: &WorkOrder, good: u64, moves: &[LotMove], is_requested: bool) {
        let (undone, left) = &mut self.undone;
        *undone = undone.saturating_sub(good);
        let mut parts = if *undone > 0 { left.clone() } else { std::mem::take(left) };
        let consumed = moves.iter().filter(|it| it.from == order.location);
        add_lots(&mut parts, consumed.map(|it| ((it.asset, it.lot), it.quantity.0)));
        for (&(asset, lot), &quantity) in parts.iter().filter(|_| is_requested) {
            let used = self.lots.entry(asset).or_default().entry(lot).or_default();
            used.backflushed = used.backflushed.saturating_add(quantity).min(used.issued);
        }
        if let Some(made) = moves.iter().find(|it| (it.asset, it.to) == (order.product, order.output)) {
            add_lots(self.parts_by_lot.entry(made.lot).or_default(), parts);
        }
    }

    /// Notes that the materials of undone units stay issued, and go into whichever units are completed next.
    fn release_parts(&mut self, undone: &CompletionUndone, moves: &[LotMove]) {
        let products = moves.iter().filter(|it| it.asset == undone.order.product);
        let parts: Option<Vec<_>> = products.map(|it| self.parts_by_lot.get(&it.lot)).collect();
        // Scrapped and untracked units have no lot that identifies their parts.
        match parts.filter(|parts| !parts.is_empty() && undone.scrap.0 == 0 && undone.loss.0 == 0) {
            Some(parts) => parts.into_iter().for_each(|parts| add_lots(&mut self.undone.1, parts.clone())),
            None => self.shared.extend(self.issued.keys().copied()),
        }
        self.undone.0 = self.undone.0.saturating_add(undone.good.0);
    }

    /// Returns the parts that the requested products contain.
    pub fn contents(&self, ledger: &Ledger) -> BTreeMap<AssetId, Content> {
        let (mut built, mut parts, mut done_before) = (Quantities::new(), Quantities::new(), 0);
        for run in self.runs() {
            let (ordered, done) = (run.order.quantity.0, run.order.done());
            let (units, remaining) = (done.saturating_sub(done_before), ordered.saturating_sub(done_before));
            let allowances = Allowances::of(ledger, &run.order, &self.substitutions[..run.substitutions]);
            for (&component, &issued) in self.issued.iter().filter(|_| units > 0) {
                let required = quantity_of(&run.required, component);
                let built = built.entry(component).or_default();
                let due = share(allowances.net(component, required).saturating_sub(*built), units, remaining);
                // Material that was issued beyond the requirement counts as built in only once the order has no units
                // left to make.
                let excess = if done >= ordered { issued.saturating_sub(share(required, done, ordered)) } else { 0 };
                let used = due.saturating_add(excess).min(issued - *built);
                *built += used;
                let requested = u64::try_from(run.requested).unwrap_or(0).min(units);
                *parts.entry(component).or_default() += share(used, requested, units);
            }
            done_before = done;
        }
        let parts = parts.into_iter().filter(|(_, quantity)| *quantity > 0);
        parts.map(|(component, quantity)| (component, self.content(ledger, component, quantity))).collect()
    }

    fn content(&self, ledger: &Ledger, component: AssetId, quantity: u64) -> Content {
        let uses = self.lots.get(&component).into_iter().flatten();
        let backflushed = uses.clone().map(|(_, used)| used.backflushed).fold(0, u64::saturating_add);
        let is_exact = !self.shared.contains(&component) && backflushed >= quantity;
        let sources = uses.map(|(&lot, used)| Source {
            terms: ledger.lot_terms(component, lot),
            limit: if is_exact { used.backflushed } else { used.issued },
            issued: used.issued,
        });
        let sources = sources.filter(|source| source.limit > 0).collect();
        Content { quantity, issued: quantity_of(&self.issued, component), sources }
    }

    fn composition(&self, ledger: &Ledger) -> pb::Composition {
        pb::Composition {
            work_order_id: self.run.order.id.0,
            units: self.units(),
            parts: self.contents(ledger).into_iter().flat_map(|(component, it)| by_lot(component, &it)).collect(),
            version: self.run.order.version.0,
        }
    }
}

/// Divides a part's quantity among the lots that it may have come from.
fn by_lot(component: AssetId, content: &Content) -> Vec<pb::BuiltInPart> {
    if content.sources.is_empty() {
        return vec![pb::BuiltInPart { item_id: component.0, quantity: content.quantity, ..Default::default() }];
    }
    let mut quantity_left = content.quantity;
    let mut weight_left: u64 = content.sources.iter().map(|source| source.limit).sum();
    let part = |&Source { terms, limit, .. }: &Source| {
        let quantity = share(quantity_left, limit, weight_left);
        quantity_left -= quantity;
        weight_left -= limit;
        pb::BuiltInPart { item_id: component.0, lot: terms.number.to_string(), quantity, terms: Some(terms.to_wire()) }
    };
    content.sources.iter().map(part).collect()
}

/// A work order's planned requirements, and the part of each that covers loss, set-up and rounding.
struct Allowances {
    planned: Quantities,
    allowed: Quantities,
}

impl Allowances {
    /// Derives the allowances from the order's BOM. A substitute inherits the allowance of the quantity it replaces.
    fn of(ledger: &Ledger, order: &WorkOrder, substitutions: &[Replacement]) -> Self {
        let whole = WorkOrder { completed: order.quantity, ..*order };
        let lines = ledger.standard_materials(&whole, true).unwrap_or_default();
        let mut planned: Quantities =
            lines.into_iter().map(|(component, quantity, _)| (component, quantity.0)).collect();
        let contents = if planned.is_empty() { Quantities::new() } else { contents(ledger, order) };
        let allowance =
            |(&item, quantity): (&AssetId, &u64)| (item, quantity.saturating_sub(quantity_of(&contents, item)));
        let mut allowed: Quantities = planned.iter().map(allowance).collect();
        for it in substitutions {
            let (before, allowance) = (quantity_of(&planned, it.component), quantity_of(&allowed, it.component));
            let moved = share(allowance, it.quantity.min(before), before);
            planned.insert(it.component, before.saturating_sub(it.quantity));
            allowed.insert(it.component, allowance - moved);
            planned.insert(it.by, quantity_of(&planned, it.by).saturating_add(it.by_quantity));
            allowed
                .insert(it.by, quantity_of(&allowed, it.by).saturating_add(share(it.by_quantity, moved, it.quantity)));
        }
        Self { planned, allowed }
    }

    /// Returns the part of a requirement that ends up in the products, which excludes the allowance. If the requirement
    /// was reduced, the reduction is taken from the allowance first.
    fn net(&self, component: AssetId, required: u64) -> u64 {
        let planned = quantity_of(&self.planned, component).max(required);
        planned.saturating_sub(quantity_of(&self.allowed, component)).min(required)
    }
}

/// Returns the components of all of an order's units according to its BOM, through phantoms and without allowances.
fn contents(ledger: &Ledger, order: &WorkOrder) -> Quantities {
    let mut parts = Quantities::new();
    let mut level = Quantities::from([(order.product, order.quantity.0)]);
    while !level.is_empty() {
        for (item, units) in std::mem::take(&mut level) {
            let bom =
                if item == order.product { ledger.bom(item, order.version) } else { ledger.bom_on(item, order.due) };
            let Some(bom) = bom else { continue };
            for line in bom.lines.iter().filter(|line| order.optional || !line.optional) {
                let is_phantom = ledger.item(line.component).is_some_and(|item| item.phantom);
                let sum = if is_phantom { &mut level } else { &mut parts }.entry(line.component).or_default();
                let more = (u128::from(line.quantity.0) * u128::from(units)).div_ceil(bom.bom.output.0.into());
                *sum = sum.saturating_add(u64::try_from(more).unwrap_or(u64::MAX));
            }
        }
    }
    parts
}

fn requirements(lines: &[Requirement]) -> Quantities {
    lines.iter().map(|line| (line.component, line.required.0)).collect()
}

fn quantity_of(quantities: &Quantities, item: AssetId) -> u64 {
    quantities.get(&item).copied().unwrap_or(0)
}

/// Returns `total × part ÷ whole`, rounded down, or zero if `whole` is zero.
fn share(total: u64, part: u64, whole: u64) -> u64 {
    let share = (u128::from(total) * u128::from(part)).checked_div(whole.into()).unwrap_or(0);
    u64::try_from(share).unwrap_or(u64::MAX)
}
