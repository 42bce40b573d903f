//! Reads the work orders that made a disassembly's products, and the earlier disassemblies of those orders' products.

use std::collections::{BTreeMap, BTreeSet};

use super::allocation::{Portion, draw_available};
use super::batch::{Batch, DrawTotals};
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::query::{OrderHistory, ProductFilter, is_exhausted, possible_makers};
use counterfoil_core::command::{LotResolution, Material};
use counterfoil_core::event::EventBody;
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::{
    AssetId, Code, Day, PlantId, Sequence, StockCause, StockMoveKind, ValueStage, WorkOrderId,
};
use counterfoil_core::{Ledger, Record};
use counterfoil_store::index::HistoryKey;

/// The maximum number of work orders that are read for one product lot.
const ORDERS_MAX: usize = 1_024;

/// The causes under which a disassembly is indexed. A product is valued as scrap if no part receives its value.
const DISASSEMBLY_CAUSES: [StockCause; 2] = [StockCause::Disassembled, StockCause::Scrapped];

/// The scope of a search.
#[derive(Debug)]
pub struct Search<'a> {
    pub item: AssetId,
    pub plants: &'a [PlantId],
    /// An order to read even if the search reaches a limit.
    pub work_order: Option<WorkOrderId>,
    /// See [`Ledger::valued_since`].
    pub valued_since: Option<Sequence>,
    pub last: Sequence,
}

/// The history of one product lot, or of a product that is not lot-tracked.
#[derive(Debug, Default)]
struct LotHistory {
    /// `None` for an order that made none of the products.
    orders: BTreeMap<WorkOrderId, Option<OrderHistory>>,
    /// The other lots whose units a disassembly recovered into this lot.
    source_lots: BTreeSet<Code>,
    /// The units and parts of the disassemblies below feature level 4, which recorded no draws.
    unrecorded: BTreeMap<Sequence, (u64, Vec<Material>)>,
    /// Whether such a disassembly created the lot.
    has_unknown_source: bool,
}

/// The history of a disassembly's products.
#[derive(Debug, Default)]
pub struct Provenance {
    lots: BTreeMap<Option<Code>, LotHistory>,
    recorded: DrawTotals,
    /// Whether the search reached a limit, so that orders may be missing.
    pub is_truncated: bool,
}

impl Search<'_> {
    pub fn read(&self, reader: &HistoryReader, mut lots: Vec<Option<Code>>) -> Result<Provenance, ReadFault> {
        let mut provenance = Provenance::default();
        let mut events = EventReader::new(reader);
        // The specified order and the draws have a limit of their own.
        let mut reserve = EventReader::new(reader);
        while let Some(lot) = lots.pop() {
            if provenance.lots.contains_key(&lot) {
                continue;
            }
            let mut history = match lot {
                Some(lot) => self.read_lot(&mut events, lot)?,
                None => self.read_untracked(&mut events)?,
            };
            provenance.is_truncated |= history.is_at_limit(&events);
            if let Some(id) = self.work_order.filter(|_| provenance.is_truncated) {
                for &plant in self.plants {
                    let products = ProductFilter { plant, item: self.item, lot };
                    if let Some(order) = OrderHistory::read(&mut reserve, id, products, self.last)? {
                        history.orders.insert(id, Some(order));
                    }
                }
            }
            lots.extend(history.source_lots.iter().copied().map(Some));
            provenance.lots.insert(lot, history);
        }
        let mut orders: Vec<WorkOrderId> = provenance.orders().into_keys().rev().collect();
        orders.sort_by_key(|id| Some(*id) != self.work_order);
        for id in orders {
            if !read_draws(&mut reserve, id, self.last, &mut provenance.recorded)? {
                provenance.is_truncated = true;
                for history in provenance.lots.values_mut() {
                    history.orders.remove(&id);
                }
            }
        }
        Ok(provenance)
    }

    /// Reads the history that determines the draws from one order, recorded or not.
    pub fn read_for_order(&self, reader: &HistoryReader, id: WorkOrderId) -> Result<Provenance, ReadFault> {
        let mut events = EventReader::new(reader);
        let lots = self.unrecorded_lots(&mut events, Sequence(id.0))?;
        let mut provenance = self.read(reader, lots)?;
        provenance.is_truncated |= is_exhausted(&events);
        if !provenance.orders().contains_key(&id) {
            provenance.is_truncated |= !read_draws(&mut events, id, self.last, &mut provenance.recorded)?;
        }
        Ok(provenance)
    }

    /// Adds the draws that guesses have charged to other orders, but that may belong to order `id`.
    pub fn add_guesses(
        &self,
        reader: &HistoryReader,
        id: WorkOrderId,
        provenance: &mut Provenance,
    ) -> Result<(), ReadFault> {
        let mut events = EventReader::new(reader);
        let counted = provenance.orders();
        let mut visited = BTreeSet::new();
        let mut guesses: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (plant, cause) in self.plants.iter().flat_map(|&plant| DISASSEMBLY_CAUSES.map(|cause| (plant, cause))) {
            let key = HistoryKey::Value(plant, self.item, ValueStage::Stock, cause);
            for sequence in Scan::forward(events.reading(), key, Sequence(id.0)..=self.last) {
                if is_exhausted(&events) {
                    provenance.is_truncated = true;
                    return Ok(());
                }
                let record = events.record(sequence?)?;
                let is_product = disassembly_in(record).is_some_and(|(product, _)| product.component == self.item);
                if !is_product || !visited.insert(record.sequence) {
                    continue;
                }
                for draw in resolution_in(record).into_iter().flat_map(|resolution| &resolution.draws) {
                    if draw.is_guess && draw.work_order != id && !counted.contains_key(&draw.work_order) {
                        guesses.entry(lots_in(record, self.item)).or_default().push(draw.clone());
                    }
                }
            }
        }
        for (lots, draws) in guesses {
            if self.may_have_made(&mut events, id, &lots)? {
                for draw in &draws {
                    provenance.recorded.add(draw);
                }
            }
        }
        Ok(())
    }

    /// Returns `false` only if it is certain that `lots` contain no product of order `id`.
    fn may_have_made(
        &self,
        events: &mut EventReader<'_>,
        id: WorkOrderId,
        lots: &[Option<Code>],
    ) -> Result<bool, ReadFault> {
        for &lot in lots {
            let Some(lot) = lot else { return Ok(true) };
            let history = self.read_lot(events, lot)?;
            let is_mixed = history.has_unknown_source || !history.source_lots.is_empty();
            if is_mixed || history.orders.contains_key(&id) || history.is_at_limit(events) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the product lots that were disassembled below feature level 4, from event `first` on.
    fn unrecorded_lots(&self, events: &mut EventReader<'_>, first: Sequence) -> Result<Vec<Option<Code>>, ReadFault> {
        let mut lots = Vec::new();
        for &plant in self.plants {
            self.visit_unrecorded(events, plant, first, |record, _, _| lots.extend(lots_in(record, self.item)))?;
        }
        Ok(lots)
    }

    /// Visits a plant's disassemblies below feature level 4, from event `first` on, with their units and parts.
    fn visit_unrecorded(
        &self,
        events: &mut EventReader<'_>,
        plant: PlantId,
        first: Sequence,
        mut visit: impl FnMut(&Record, u64, Vec<Material>),
    ) -> Result<(), ReadFault> {
        for cause in DISASSEMBLY_CAUSES {
            let key = HistoryKey::Value(plant, self.item, ValueStage::Stock, cause);
            for sequence in Scan::forward(events.reading(), key, first..=self.last) {
                let is_at_limit = is_exhausted(events);
                let record = events.record(sequence?)?;
                if is_at_limit || resolution_in(record).is_some() {
                    break;
                }
                if let Some((product, parts)) = disassembly_in(record).filter(|(it, _)| it.component == self.item) {
                    visit(record, product.quantity.0, parts);
                }
            }
        }
        Ok(())
    }

    fn read_lot(&self, events: &mut EventReader<'_>, lot: Code) -> Result<LotHistory, ReadFault> {
        let mut history = LotHistory::default();
        for sequence in
            Scan::backward(events.reading(), HistoryKey::Lot(self.item, lot.into()), Sequence(1)..=self.last)
        {
            let sequence = sequence?;
            if history.is_at_limit(events) {
                break;
            }
            let (record, EventBody::LotsMoved(moved), _) = events.event(sequence)? else { continue };
            let own = moved.moves.iter().filter(|it| (it.asset, it.lot) == (self.item, lot));
            let units = own.map(|it| it.quantity.0).fold(0, u64::saturating_add);
            // Lot movements follow the event that caused them.
            let Some((cause, _)) = record.view().event(Sequence(sequence.0 - 1)).filter(|_| units > 0) else {
                continue;
            };
            history.has_unknown_source = false;
            if let Some(&order) = cause.work_order() {
                self.read_order(events, &order, Some(lot), &mut history)?;
            } else if let Some((product, parts)) = disassembly_in(record) {
                match resolution_in(record) {
                    Some(resolution) => {
                        let own = resolution.parts.iter().filter(|it| it.material.component == self.item);
                        let own = own.filter(|it| it.material.lot.is_none_or(|number| number == lot));
                        history.source_lots.extend(own.flat_map(|it| &it.source_lots));
                    }
                    None if product.component == self.item => _ = history.unrecorded.insert(sequence, (units, parts)),
                    None => history.has_unknown_source = true,
                }
            }
        }
        Ok(history)
    }

    fn read_untracked(&self, events: &mut EventReader<'_>) -> Result<LotHistory, ReadFault> {
        let mut history = LotHistory::default();
        for &plant in self.plants {
            self.visit_unrecorded(events, plant, Sequence(1), |record, units, parts| {
                history.unrecorded.insert(record.sequence, (units, parts));
            })?;
            for sequence in possible_makers(events.reading(), (plant, self.item), self.valued_since, self.last) {
                if history.is_at_limit(events) {
                    return Ok(history);
                }
                if let Some(&order) = events.event(sequence?)?.1.work_order() {
                    self.read_order(events, &order, None, &mut history)?;
                }
            }
        }
        Ok(history)
    }

    fn read_order(
        &self,
        events: &mut EventReader<'_>,
        order: &WorkOrder,
        lot: Option<Code>,
        history: &mut LotHistory,
    ) -> Result<(), ReadFault> {
        if order.product != self.item || history.orders.contains_key(&order.id) {
            return Ok(());
        }
        let products = ProductFilter { plant: order.plant, item: self.item, lot };
        history.orders.insert(order.id, OrderHistory::read(events, order.id, products, self.last)?);
        Ok(())
    }
}

/// Adds the draws from an order to `totals`. Returns whether it read them all.
fn read_draws(
    events: &mut EventReader<'_>,
    id: WorkOrderId,
    last: Sequence,
    totals: &mut DrawTotals,
) -> Result<bool, ReadFault> {
    for sequence in Scan::forward(events.reading(), HistoryKey::DrawsFrom(id), Sequence(id.0)..=last) {
        if is_exhausted(events) {
            return Ok(false);
        }
        if let EventBody::LotsResolved(resolution) = events.event(sequence?)?.1 {
            resolution.draws.iter().filter(|draw| draw.work_order == id).for_each(|draw| totals.add(draw));
        }
    }
    Ok(true)
}

impl LotHistory {
    fn is_at_limit(&self, events: &EventReader<'_>) -> bool {
        self.orders.len() > ORDERS_MAX || is_exhausted(events)
    }
}

impl Provenance {
    /// Returns the work orders that made the products, with their plants.
    pub fn orders(&self) -> BTreeMap<WorkOrderId, PlantId> {
        let orders = self.lots.values().flat_map(|history| history.orders.values().flatten());
        orders.map(|history| (history.order().id, history.order().plant)).collect()
    }

    /// Returns whether it is certain that no work order made the products.
    pub fn is_external(&self) -> bool {
        !self.is_truncated && self.orders().is_empty() && self.lots.values().all(|history| !history.has_unknown_source)
    }

    /// Returns whether a disassembly recovered units of other lots into one of the products' lots.
    pub fn is_mixed(&self) -> bool {
        self.lots.values().any(|history| !history.source_lots.is_empty())
    }

    /// Returns the batches of each of the `products`, and the totals of all earlier disassemblies.
    pub fn portions(
        &self,
        ledger: &Ledger,
        products: &[Material],
        as_made_on: Option<Day>,
    ) -> (Vec<Portion>, DrawTotals) {
        let mut totals = self.recorded.clone();
        let mut by_lot = BTreeMap::new();
        for (&lot, history) in &self.lots {
            let orders = history.orders.values().flatten();
            let batches: Vec<Batch> = orders.map(|order| batch_of(ledger, order, lot, as_made_on)).collect();
            for (sequence, (units, parts)) in &history.unrecorded {
                draw_available(
                    &mut totals,
                    batches.iter().filter(|it| it.order.0 < sequence.0).collect(),
                    *units,
                    parts,
                );
            }
            by_lot.insert(lot, batches);
        }
        let portion = |product: &Material| {
            let lots = self.with_source_lots(product.lot);
            let batches = lots.iter().filter_map(|lot| by_lot.get(lot)).flatten().cloned().collect();
            Portion { units: product.quantity.0, batches, is_mixed: lots.len() > 1 }
        };
        (products.iter().map(portion).collect(), totals)
    }

    /// Returns a lot, and every lot whose units reached it through disassemblies.
    fn with_source_lots(&self, lot: Option<Code>) -> BTreeSet<Option<Code>> {
        let mut lots = BTreeSet::new();
        let mut pending = vec![lot];
        while let Some(lot) = pending.pop() {
            if lots.insert(lot)
                && let Some(history) = self.lots.get(&lot)
            {
                pending.extend(history.source_lots.iter().copied().map(Some));
            }
        }
        lots
    }
}

fn batch_of(ledger: &Ledger, history: &OrderHistory, lot: Option<Code>, as_made_on: Option<Day>) -> Batch {
    let order = history.order();
    let preferred = as_made_on.and_then(|day| ledger.bom_on(order.product, day));
    let is_preferred = preferred.is_some_and(|view| view.bom.version == order.version);
    Batch { order: order.id, lot, units: history.units(), is_preferred, contents: history.contents(ledger) }
}

/// Returns the product and the parts, if the record is that of a disassembly.
fn disassembly_in(record: &Record) -> Option<(Material, Vec<Material>)> {
    let mut materials = record.events.iter().filter_map(|event| match &event.body {
        EventBody::StockMoved(it) if it.kind == StockMoveKind::Disassembly => {
            Some(Material { component: it.asset, quantity: it.quantity, lot: it.lot })
        }
        _ => None,
    });
    Some((materials.next()?, materials.collect()))
}

/// Returns the lots of an item that a record moved, or one `None` if the item is not lot-tracked.
fn lots_in(record: &Record, item: AssetId) -> Vec<Option<Code>> {
    let movements = record.events.iter().filter_map(|event| match &event.body {
        EventBody::LotsMoved(moved) => Some(moved.moves.iter()),
        _ => None,
    });
    let lots: Vec<_> = movements.flatten().filter(|it| it.asset == item).map(|it| Some(it.lot)).collect();
    if lots.is_empty() { vec![None] } else { lots }
}

fn resolution_in(record: &Record) -> Option<&LotResolution> {
    record.events.iter().find_map(|event| match &event.body {
        EventBody::LotsResolved(resolution) => Some(&**resolution),
        _ => None,
    })
}
