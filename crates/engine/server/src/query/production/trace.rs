//! Lot traces: forward to what a lot went into, or backward to what it was made from.
//!
//! The journal records each movement of a lot's units, and the preceding event gives the cause. A work order links
//! lots: units that it takes from its location are consumed, and the other units that it moves are its yield. Returned
//! materials and undone completions count as neither. A disassembly also links lots, and has all of its movements in
//! one record. If its product is not lot-tracked, it links each part's lot to the recorded source lots.
//!
//! Links are followed in time order. A disassembly can return parts to their original lot, and products that were made
//! from that lot earlier do not contain those parts.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::known_item;
use super::recoveries::{Recoveries, source_lots, untracked_disassembly};
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::{LIST_EVENTS_MAX, TRACE_LOTS_MAX, TRACE_MOVES_MAX};
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, LotMove, Record};
use counterfoil_core::types::{
    AccountId, AssetId, Code, PlantId, Sequence, StockCause, StockMoveKind, ValueStage, WorkOrderId,
};
use counterfoil_proto::convert::{Invalid, lots, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

impl Queries {
    pub(in crate::query) async fn trace_lot(&self, req: pb::TraceLotRequest) -> Result<pb::TraceLotResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let asset = request::asset_id(req.asset_id, "asset_id")?;
        let number = request::lot_number(&req.lot, "lot")?;
        let direction = match req.direction() {
            pb::TraceDirection::Unspecified => return Err(Invalid::missing("direction").into()),
            direction => direction,
        };
        let find = move |ledger: &Ledger| known_item(ledger, asset).map(|()| plant_ids(ledger));
        let state_read = self.reads.inspect(consistency, find).await?;
        let plants = state_read.value?;
        let last = state_read.sequence;
        let read = move |reading: &HistoryReader| {
            let mut trace = Trace::new(reading, plants, last, direction);
            trace.follow(asset, number, TRACE_LOTS_MAX)?;
            Ok((trace.lots, trace.truncated))
        };
        let (lots, truncated) = self.history.read(read).await?;
        if lots.first().is_none_or(|lot| lot.moves.is_empty()) {
            return Err(ApiError::NotFound { what: "lot", key: format!("{number} of asset {asset}") });
        }
        Ok(pb::TraceLotResponse { lots, truncated, position: Some(state_read.position) })
    }
}

/// A trace in progress.
pub(super) struct Trace<'a> {
    reading: &'a HistoryReader,
    events: EventReader<'a>,
    plants: Vec<PlantId>,
    /// The earliest movement of the lots traced so far.
    first: Sequence,
    last: Sequence,
    direction: pb::TraceDirection,
    pub(super) lots: Vec<pb::TracedLot>,
    /// The work orders that the trace passed through.
    pub(super) orders: BTreeSet<WorkOrderId>,
    /// The goods without lot numbers at which a forward trace ends, by item and work order. Parts recovered by
    /// disassembly have no work order.
    pub(super) untracked: BTreeMap<(AssetId, Option<WorkOrderId>), i128>,
    /// The records of the disassemblies that `untracked` includes.
    disassemblies: BTreeSet<Sequence>,
    recoveries: Recoveries,
    moves: usize,
    pub(super) truncated: bool,
}

/// A lot that is queued to be traced.
#[derive(Debug, Clone, Copy)]
struct QueuedLot {
    asset: AssetId,
    number: Code,
    depth: u32,
    by: Option<WorkOrderId>,
    /// The event at which the trace reached the lot. Only later links count, or earlier ones in a backward trace.
    reached: Sequence,
}

/// The links along which the trace of a lot continues.
#[derive(Debug, Default)]
struct LotLinks {
    /// The work orders that consumed or yielded the lot.
    orders: BTreeSet<(WorkOrderId, PlantId)>,
    /// The lots to which receiving accounts assigned its units.
    counted_to: BTreeSet<Code>,
    /// The lots on the other side of disassemblies, each with the event of its disassembly.
    disassembled: Vec<(AssetId, Code, Sequence)>,
}

/// The role of a lot movement in a work order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MoveRole {
    /// The work order consumed the units.
    Consumed(WorkOrderId, PlantId),
    /// The work order produced the units.
    Yielded(WorkOrderId, PlantId),
    /// The units only moved, and remain in the same lot.
    Moved,
}

impl<'a> Trace<'a> {
    pub(super) fn new(
        reading: &'a HistoryReader,
        plants: Vec<PlantId>,
        last: Sequence,
        direction: pb::TraceDirection,
    ) -> Self {
        let events = EventReader::new(reading);
        Self {
            reading,
            events,
            plants,
            first: last,
            last,
            direction,
            lots: Vec::new(),
            orders: BTreeSet::new(),
            untracked: BTreeMap::new(),
            disassemblies: BTreeSet::new(),
            recoveries: Recoveries::default(),
            moves: 0,
            truncated: false,
        }
    }

    /// Traces a lot and all lots linked to it, breadth first, up to `lots_max` lots.
    pub(super) fn follow(&mut self, asset: AssetId, number: Code, lots_max: usize) -> Result<(), ReadFault> {
        let reached = if self.is_forward() { Sequence(0) } else { self.last };
        let mut visited = BTreeMap::from([((asset, number), reached)]);
        let mut waiting = VecDeque::from([QueuedLot { asset, number, depth: 0, by: None, reached }]);
        let mut listed = BTreeSet::new();
        while let Some(found) = waiting.pop_front() {
            if self.lots.len() >= lots_max || self.is_long() {
                self.truncated = true;
                return Ok(());
            }
            let (traced, onward) = self.lot(&found)?;
            if listed.insert((found.asset, found.number)) {
                self.lots.push(traced);
            }
            let merged = onward.counted_to.into_iter().filter(|_| self.is_forward());
            let mut next: Vec<QueuedLot> = merged.map(|number| QueuedLot { number, ..found }).collect();
            let linked =
                |by| move |(asset, number, reached)| QueuedLot { asset, number, depth: found.depth + 1, by, reached };
            next.extend(onward.disassembled.into_iter().map(linked(None)));
            for (order, plant) in onward.orders {
                if self.orders.insert(order) {
                    next.extend(self.other_side(order, plant)?.into_iter().map(linked(Some(order))));
                }
            }
            let targets = self.recoveries.targets.get(&(found.asset, found.number)).into_iter().flatten();
            let later = targets.filter(|(_, event)| self.counts(found.reached, *event));
            next.extend(later.map(|&(lot, event)| (found.asset, lot, event)).map(linked(None)));
            for lot in next {
                let key = (lot.asset, lot.number);
                // Trace a lot again if the new link reaches it earlier (later, in a backward trace), because more of
                // the lot's links then count.
                if visited.get(&key).is_none_or(|before| !self.counts(*before, lot.reached)) {
                    visited.insert(key, lot.reached);
                    waiting.push_back(lot);
                }
            }
        }
        Ok(())
    }

    fn is_forward(&self) -> bool {
        self.direction == pb::TraceDirection::Forward
    }

    /// Returns whether a link at event `link` counts for a lot that the trace reached at event `reached`.
    fn counts(&self, reached: Sequence, link: Sequence) -> bool {
        if self.is_forward() { link >= reached } else { link <= reached }
    }

    fn is_long(&self) -> bool {
        self.moves >= TRACE_MOVES_MAX || self.events.events_read() >= LIST_EVENTS_MAX
    }

    /// Returns a lot's movements and the links to follow.
    fn lot(&mut self, found: &QueuedLot) -> Result<(pb::TracedLot, LotLinks), ReadFault> {
        let forward = self.is_forward();
        let mut traced = pb::TracedLot {
            asset_id: found.asset.0,
            lot: found.number.to_string(),
            depth: found.depth,
            by_work_order_id: found.by.map_or(0, |order| order.0),
            moves: Vec::new(),
        };
        let mut onward = LotLinks::default();
        let key = HistoryKey::Lot(found.asset, found.number.into());
        for sequence in self.sequences(key, Sequence(1))? {
            if self.is_long() {
                self.truncated = true;
                break;
            }
            self.first = self.first.min(sequence);
            let (record, body, _) = self.events.event(sequence)?;
            let time = record.stamp.time.0;
            let EventBody::LotsMoved(lots) = body else { continue };
            let matching = |moved: &&LotMove| (moved.asset, moved.lot) == (found.asset, found.number);
            let matching: Vec<LotMove> = lots.moves.iter().filter(matching).copied().collect();
            // The preceding event is the cause of the movement.
            let before = Sequence(sequence.0 - 1);
            let counts = self.counts(found.reached, before);
            let (record, cause, _) = self.events.event(before)?;
            if let EventBody::StockMoved(it) = cause
                && counts
                && it.kind == StockMoveKind::Disassembly
                && (it.from == it.location) == forward
            {
                onward.disassembled.extend(lots_sent_by(record, it.to).map(|(asset, lot)| (asset, lot, before)));
                if !forward && let Some((_, resolution)) = untracked_disassembly(record) {
                    let sources = source_lots(resolution, found.asset, found.number);
                    onward.disassembled.extend(sources.map(|lot| (found.asset, lot, before)));
                }
                if forward && self.disassemblies.insert(record.sequence) {
                    for (asset, quantity) in untracked_parts(record) {
                        *self.untracked.entry((asset, None)).or_default() += quantity;
                    }
                }
            }
            for moved in matching {
                match move_role(cause, &moved) {
                    MoveRole::Consumed(order, plant) if counts && forward => _ = onward.orders.insert((order, plant)),
                    MoveRole::Yielded(order, plant) if counts && !forward => _ = onward.orders.insert((order, plant)),
                    _ => {}
                }
                onward.counted_to.extend(moved.counted_to.filter(|_| counts));
                traced.moves.push(lots::traced_move(sequence, time, &moved, before, cause));
                self.moves += 1;
            }
        }
        if !forward {
            onward.disassembled.reverse();
        }
        Ok((traced, onward))
    }

    /// Returns the lots on the other side of a work order: its yield in a forward trace, each with its first event, or
    /// its inputs in a backward trace, each with its last event.
    fn other_side(&mut self, order: WorkOrderId, plant: PlantId) -> Result<Vec<(AssetId, Code, Sequence)>, ReadFault> {
        let forward = self.is_forward();
        let (mut found, mut positions) = (Vec::new(), BTreeMap::new());
        let mut untracked: BTreeMap<AssetId, i128> = BTreeMap::new();
        for sequence in self.sequences(HistoryKey::WorkOrder(order), Sequence(order.0))? {
            let (record, cause, _) = self.events.event(sequence)?;
            let moves = moves_after(record, sequence);
            for (asset, quantity) in yields(cause).into_iter().filter(|_| forward) {
                if !moves.iter().any(|moved| moved.asset == asset) {
                    *untracked.entry(asset).or_default() += quantity;
                }
            }
            for moved in moves {
                let wanted = match move_role(cause, moved) {
                    MoveRole::Consumed(by, at) => !forward && (by, at) == (order, plant),
                    MoveRole::Yielded(by, at) => forward && (by, at) == (order, plant),
                    MoveRole::Moved => false,
                };
                if !wanted {
                    continue;
                }
                let position = *positions.entry((moved.asset, moved.lot)).or_insert(found.len());
                if position == found.len() {
                    found.push((moved.asset, moved.lot, sequence));
                } else if !forward {
                    found[position].2 = sequence;
                }
            }
        }
        for (asset, made) in untracked {
            self.read_recoveries(asset)?;
            let drawn = self.recoveries.drawn.get(&(asset, order)).copied().unwrap_or(0);
            self.untracked.insert((asset, Some(order)), made - drawn);
        }
        Ok(found)
    }

    /// Reads the disassemblies of an untracked product in every plant, once. One order's draws would not suffice: a
    /// disassembly that guessed another order may have recovered this order's parts.
    fn read_recoveries(&mut self, product: AssetId) -> Result<(), ReadFault> {
        if !self.recoveries.products.insert(product) {
            return Ok(());
        }
        // The product is valued as scrap if no recovered part can carry its value.
        let causes = [StockCause::Disassembled, StockCause::Scrapped];
        let keys_of =
            |&plant: &PlantId| causes.map(|cause| HistoryKey::Value(plant, product, ValueStage::Stock, cause));
        let keys: Vec<HistoryKey> = self.plants.iter().flat_map(keys_of).collect();
        for key in keys {
            for sequence in self.sequences(key, self.first)? {
                if self.is_long() {
                    self.truncated = true;
                    return Ok(());
                }
                self.recoveries.add(self.events.record(sequence)?);
            }
        }
        Ok(())
    }

    /// Returns the sequences indexed under `key`, from `first` up to the last event that the response reflects. Marks
    /// the trace as truncated if it omits any.
    fn sequences(&mut self, key: HistoryKey, first: Sequence) -> Result<Vec<Sequence>, ReadFault> {
        let scan = Scan::forward(self.reading, key, first..=self.last);
        let mut all = scan.take(TRACE_MOVES_MAX + 1).collect::<Result<Vec<_>, _>>()?;
        self.truncated |= all.len() > TRACE_MOVES_MAX;
        all.truncate(TRACE_MOVES_MAX);
        Ok(all)
    }
}

pub(super) fn plant_ids(ledger: &Ledger) -> Vec<PlantId> {
    ledger.plants().map(|plant| plant.id).collect()
}

/// Returns the lot movements that event `cause` of a record caused.
pub(super) fn moves_after(record: &Record, cause: Sequence) -> &[LotMove] {
    match record.view().event(cause.plus(1)) {
        Some((EventBody::LotsMoved(lots), _)) => &lots.moves,
        _ => &[],
    }
}

/// Returns the products and by-products that a work order's event adds to stock. Undone quantities are negative.
fn yields(event: &EventBody) -> Vec<(AssetId, i128)> {
    let (sign, product, by_products) = match event {
        EventBody::WorkOrderCompleted(it) => (1, Some((it.order.product, it.good)), &it.by_products),
        EventBody::OperationReported(it) => (1, None, &it.by_products),
        EventBody::CompletionUndone(it) => (-1, Some((it.order.product, it.good)), &it.by_products),
        _ => return Vec::new(),
    };
    let all = product.into_iter().chain(by_products.iter().map(|it| (it.asset, it.quantity)));
    all.map(|(asset, quantity)| (asset, sign * i128::from(quantity.0))).collect()
}

/// Returns the parts without lot numbers that a disassembly recovered.
fn untracked_parts(record: &Record) -> impl Iterator<Item = (AssetId, i128)> {
    record.view().events().filter_map(|(sequence, body, _)| match body {
        EventBody::StockMoved(it) if it.to == it.location && moves_after(record, sequence).is_empty() => {
            Some((it.asset, it.quantity.0.into()))
        }
        _ => None,
    })
}

/// Returns the lots that left account `sender` in a record.
fn lots_sent_by(record: &Record, sender: AccountId) -> impl Iterator<Item = (AssetId, Code)> {
    let moves = record.events.iter().flat_map(|event| match &event.body {
        EventBody::LotsMoved(lots) => &lots.moves[..],
        _ => &[],
    });
    moves.filter(move |moved| moved.from == sender).map(|moved| (moved.asset, moved.lot))
}

/// Classifies a movement by the work order that caused it, if any. Uses the work order's own location, because the
/// plant may have had different accounts at the time.
fn move_role(cause: &EventBody, moved: &LotMove) -> MoveRole {
    match cause.work_order() {
        None => MoveRole::Moved,
        Some(_) if matches!(cause, EventBody::MaterialsReturned(_) | EventBody::CompletionUndone(_)) => MoveRole::Moved,
        Some(order) if moved.from == order.location => MoveRole::Consumed(order.id, order.plant),
        Some(order) => MoveRole::Yielded(order.id, order.plant),
    }
}
