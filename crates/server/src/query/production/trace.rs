//! Lot traces: forward to what a lot went into, or backward to what it was made from.
//!
//! The journal records each movement of a lot's units, and the preceding event gives the cause. A work order links
//! lots: units that it takes from its location are consumed, and the other units that it moves are its yield. Returned
//! materials and undone completions count as neither. A disassembly also links lots, and has all of its movements in
//! one record.

use std::collections::{BTreeSet, VecDeque};

use super::known_item;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::{LIST_EVENTS_MAX, TRACE_LOTS_MAX, TRACE_MOVES_MAX};
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, LotMove, Record};
use counterfoil_core::types::{AccountId, AssetId, Code, PlantId, Sequence, StockMoveKind, WorkOrderId};
use counterfoil_proto::convert::{Invalid, production_event, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::{Direction, HistoryKey};

/// The number of events of one lot or work order fetched per index scan.
const EVENTS_STEP: usize = 1_000;

impl Queries {
    pub(in crate::query) async fn trace_lot(&self, req: pb::TraceLotRequest) -> Result<pb::TraceLotResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let asset = request::asset_id(req.asset_id, "asset_id")?;
        let number = request::lot_number(&req.lot, "lot")?;
        let direction = match req.direction() {
            pb::TraceDirection::Unspecified => return Err(Invalid::missing("direction").into()),
            direction => direction,
        };
        let find = move |ledger: &Ledger| known_item(ledger, asset).map(drop);
        let state_read = self.reads.inspect(consistency, find).await?;
        state_read.value?;
        let last = state_read.sequence;
        let read = move |reading: &HistoryReader| {
            let mut trace = Trace::new(reading, last, direction);
            trace.follow(asset, number)?;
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
    last: Sequence,
    direction: pb::TraceDirection,
    pub(super) lots: Vec<pb::TracedLot>,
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
}

/// The links along which the trace of a lot continues.
#[derive(Debug, Default)]
struct LotLinks {
    /// The work orders that consumed or yielded the lot.
    orders: BTreeSet<(WorkOrderId, PlantId)>,
    /// The lots to which receiving accounts assigned its units.
    counted_to: BTreeSet<Code>,
    /// The lots on the other side of disassemblies.
    disassembled: BTreeSet<(AssetId, Code)>,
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
    pub(super) fn new(reading: &'a HistoryReader, last: Sequence, direction: pb::TraceDirection) -> Self {
        let events = EventReader::new(reading);
        Self { reading, events, last, direction, lots: Vec::new(), moves: 0, truncated: false }
    }

    /// Traces a lot and all lots linked to it, breadth first.
    pub(super) fn follow(&mut self, asset: AssetId, number: Code) -> Result<(), ReadFault> {
        let mut visited = BTreeSet::from([(asset, number)]);
        let mut waiting = VecDeque::from([QueuedLot { asset, number, depth: 0, by: None }]);
        let mut orders = BTreeSet::new();
        while let Some(found) = waiting.pop_front() {
            if self.lots.len() >= TRACE_LOTS_MAX || self.is_long() {
                self.truncated = true;
                return Ok(());
            }
            let onward = self.lot(&found)?;
            for number in onward.counted_to.into_iter().filter(|_| self.direction == pb::TraceDirection::Forward) {
                if visited.insert((found.asset, number)) {
                    waiting.push_back(QueuedLot { number, ..found });
                }
            }
            for (asset, number) in onward.disassembled.into_iter().filter(|lot| visited.insert(*lot)) {
                waiting.push_back(QueuedLot { asset, number, depth: found.depth + 1, by: None });
            }
            for (order, plant) in onward.orders.into_iter().filter(|(order, _)| orders.insert(*order)) {
                for (asset, number) in self.other_side(order, plant)? {
                    if visited.insert((asset, number)) {
                        waiting.push_back(QueuedLot { asset, number, depth: found.depth + 1, by: Some(order) });
                    }
                }
            }
        }
        Ok(())
    }

    fn is_long(&self) -> bool {
        self.moves >= TRACE_MOVES_MAX || self.events.events_read() >= LIST_EVENTS_MAX
    }

    /// Records a lot's movements and returns the links to follow.
    fn lot(&mut self, found: &QueuedLot) -> Result<LotLinks, ReadFault> {
        let mut traced = pb::TracedLot {
            asset_id: found.asset.0,
            lot: found.number.to_string(),
            depth: found.depth,
            by_work_order_id: found.by.map_or(0, |order| order.0),
            moves: Vec::new(),
        };
        let mut onward = LotLinks::default();
        let key = HistoryKey::Lot(found.asset, found.number.into());
        for sequence in self.sequences(key)? {
            if self.is_long() {
                self.truncated = true;
                break;
            }
            let (record, body, _) = self.events.event(sequence)?;
            let time = record.stamp.time.0;
            let EventBody::LotsMoved(lots) = body else { continue };
            let matching = |moved: &&LotMove| (moved.asset, moved.lot) == (found.asset, found.number);
            let matching: Vec<LotMove> = lots.moves.iter().filter(matching).copied().collect();
            // The preceding event is the cause of the movement.
            let before = Sequence(sequence.0 - 1);
            let (record, cause, _) = self.events.event(before)?;
            if let EventBody::StockMoved(it) = cause
                && it.kind == StockMoveKind::Disassembly
                && (it.from == it.location) == (self.direction == pb::TraceDirection::Forward)
            {
                onward.disassembled.extend(lots_sent_by(record, it.to));
            }
            for moved in matching {
                let move_role = move_role(cause, &moved);
                match (move_role, self.direction) {
                    (MoveRole::Consumed(order, plant), pb::TraceDirection::Forward)
                    | (MoveRole::Yielded(order, plant), pb::TraceDirection::Backward) => {
                        onward.orders.insert((order, plant));
                    }
                    _ => {}
                }
                onward.counted_to.extend(moved.counted_to);
                traced.moves.push(production_event::traced_move(sequence, time, &moved, before, cause));
                self.moves += 1;
            }
        }
        self.lots.push(traced);
        Ok(onward)
    }

    /// Returns the lots on the other side of a work order: its yield in a forward trace, or its inputs in a backward
    /// trace.
    fn other_side(&mut self, order: WorkOrderId, plant: PlantId) -> Result<Vec<(AssetId, Code)>, ReadFault> {
        let forward = self.direction == pb::TraceDirection::Forward;
        let mut found = Vec::new();
        for sequence in self.sequences(HistoryKey::WorkOrder(order))? {
            let (record, cause, _) = self.events.event(sequence)?;
            let Some((EventBody::LotsMoved(lots), _)) = record.view().event(sequence.plus(1)) else { continue };
            for moved in &lots.moves {
                let wanted = match move_role(cause, moved) {
                    MoveRole::Consumed(by, at) => !forward && (by, at) == (order, plant),
                    MoveRole::Yielded(by, at) => forward && (by, at) == (order, plant),
                    MoveRole::Moved => false,
                };
                if wanted && !found.contains(&(moved.asset, moved.lot)) {
                    found.push((moved.asset, moved.lot));
                }
            }
        }
        Ok(found)
    }

    /// Returns the sequences indexed under `key`, up to the last event that the response reflects. Marks the trace
    /// as truncated if it omits any.
    fn sequences(&mut self, key: HistoryKey) -> Result<Vec<Sequence>, ReadFault> {
        let mut all = Vec::new();
        let mut from = Sequence(0);
        loop {
            self.reading.check()?;
            let step = self.reading.index().scan(key, from, Direction::Forward, EVENTS_STEP)?;
            all.extend(step.iter().copied().filter(|sequence| *sequence <= self.last));
            match step.last() {
                _ if all.len() > TRACE_MOVES_MAX => {
                    self.truncated = true;
                    all.truncate(TRACE_MOVES_MAX);
                    return Ok(all);
                }
                Some(end) if step.len() == EVENTS_STEP && *end < self.last => from = end.plus(1),
                _ => return Ok(all),
            }
        }
    }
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
