//! Lot traces: forward to what a lot went into, or backward to what it was made from.
//!
//! The journal records each movement of a lot's units, and the preceding event gives the cause. A work order links
//! lots: units that it takes from its location are consumed, and the other units that it moves are its yield. Returned
//! materials and undone completions count as neither. A disassembly also links lots, and has all of its movements in
//! one record. If its product is not lot-tracked, it links each part's lot to the recorded source lots.
//!
//! Links are followed in time order. A disassembly can return parts to their original lot, and products that were made
//! from that lot earlier do not contain those parts.
//!
//! A trace reads one event at a time and owns its state, so a recall can continue it in a later request.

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

/// The number of lot movements whose search costs about as much as reading an event.
const MOVES_PER_EVENT: usize = 256;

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
            let mut trace = Trace::new((asset, number), plants, last, direction).with_moves();
            trace.advance(reading, |it| it.lots.len() > TRACE_LOTS_MAX || it.moves >= TRACE_MOVES_MAX)?;
            Ok(trace)
        };
        let trace = self.history.read(read).await?;
        if !trace.has_found_lot() {
            return Err(ApiError::NotFound { what: "lot", key: format!("{number} of asset {asset}") });
        }
        let truncated = !trace.is_complete() || trace.lots.len() > TRACE_LOTS_MAX;
        let lots = trace.lots.into_iter().take(TRACE_LOTS_MAX).map(FoundLot::into_wire).collect();
        Ok(pb::TraceLotResponse { lots, truncated, position: Some(state_read.position) })
    }
}

/// A trace in progress. It follows a lot and all lots linked to it, breadth first.
#[derive(Debug, Default)]
pub(super) struct Trace {
    plants: Vec<PlantId>,
    /// The earliest movement of the lots traced so far.
    first: Sequence,
    last: Sequence,
    is_forward: bool,
    lists_moves: bool,
    pub(super) lots: Vec<FoundLot>,
    /// The work orders that the trace passed through.
    pub(super) orders: BTreeSet<WorkOrderId>,
    /// The goods without lot numbers at which a forward trace ends, by item and work order. Parts recovered by
    /// disassembly have no work order.
    untracked: BTreeMap<(AssetId, Option<WorkOrderId>), i128>,
    /// The records of the disassemblies that `untracked` includes.
    disassemblies: BTreeSet<Sequence>,
    recoveries: Recoveries,
    moves: usize,
    /// The event at which each lot was reached.
    visited: BTreeMap<(AssetId, Code), Sequence>,
    waiting: VecDeque<QueuedLot>,
    /// The lot that is being traced, and the links found so far.
    current: Option<QueuedLot>,
    links: LotLinks,
    /// The histories that are left to read for the current lot, each with the event to start from.
    histories: VecDeque<(HistoryKey, Sequence)>,
}

/// A lot that a trace has reached.
#[derive(Debug)]
pub(super) struct FoundLot {
    pub asset: AssetId,
    pub number: Code,
    pub depth: u32,
    pub by: Option<WorkOrderId>,
    /// The accounts that have received or sent units, in a trace that does not list the movements.
    pub holders: BTreeMap<AccountId, Holding>,
    /// The units that the sender of each stock movement supplied, without having received them.
    supplied: BTreeMap<Sequence, u64>,
    moves: Vec<pb::TracedMove>,
}

/// The units of a lot that an account has received and not passed on.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Holding {
    pub quantity: i64,
    pub last_received: u64,
}

impl FoundLot {
    fn into_wire(self) -> pb::TracedLot {
        pb::TracedLot {
            asset_id: self.asset.0,
            lot: self.number.to_string(),
            depth: self.depth,
            by_work_order_id: self.by.map_or(0, |order| order.0),
            moves: self.moves,
        }
    }

    fn count(&mut self, moved: &LotMove, time: u64, event: Sequence, cause: &EventBody) {
        let sender = self.holders.entry(moved.from).or_default();
        let supplied = moved.quantity.0.saturating_sub(sender.quantity.unsigned_abs());
        let mut received = moved.quantity.0;
        match cause {
            // A cancelled receipt delivers nothing to its supplier.
            EventBody::StockMoved(it) if let Some(original) = it.cancels => {
                received = received.saturating_sub(self.supplied.remove(&original.sequence).unwrap_or(0));
            }
            EventBody::StockMoved(_) if supplied > 0 => *self.supplied.entry(event).or_default() += supplied,
            _ => {}
        }
        // The units that an account has supplied do not offset those that it receives later.
        sender.quantity = sender.quantity.saturating_sub_unsigned(moved.quantity.0).max(0);
        let receiver = self.holders.entry(moved.to).or_default();
        receiver.quantity = receiver.quantity.saturating_add_unsigned(received);
        receiver.last_received = time;
    }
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
    /// Whether the trace has reached the lot before, so that its movements are already counted.
    is_repeated: bool,
}

/// The links along which the trace of a lot continues.
#[derive(Debug, Default)]
struct LotLinks {
    /// The work orders that consumed or yielded the lot.
    orders: BTreeSet<WorkOrderId>,
    /// The lots on the other side of those orders, each with its first event, or its last in a backward trace.
    of_orders: Vec<(WorkOrderId, AssetId, Code, Sequence)>,
    /// The index of each entry of `of_orders`.
    positions: BTreeMap<(WorkOrderId, AssetId, Code), usize>,
    /// The lots to which receiving accounts assigned its units.
    counted_to: BTreeSet<Code>,
    /// The lots on the other side of disassemblies, each with the event of its disassembly.
    disassembled: Vec<(AssetId, Code, Sequence)>,
}

impl Trace {
    pub(super) fn new(
        (asset, number): (AssetId, Code),
        plants: Vec<PlantId>,
        last: Sequence,
        direction: pb::TraceDirection,
    ) -> Self {
        let is_forward = direction == pb::TraceDirection::Forward;
        let mut trace = Self { plants, first: last, last, is_forward, ..Self::default() };
        let reached = if is_forward { Sequence(0) } else { last };
        trace.enqueue(QueuedLot { asset, number, depth: 0, by: None, reached, is_repeated: false });
        trace
    }

    fn with_moves(self) -> Self {
        Self { lists_moves: true, ..self }
    }

    pub(super) fn is_complete(&self) -> bool {
        self.current.is_none() && self.waiting.is_empty()
    }

    /// Returns whether the first lot has ever moved.
    pub(super) fn has_found_lot(&self) -> bool {
        self.moves > 0
    }

    /// Returns the untracked goods that have not been disassembled, by item and work order.
    pub(super) fn untracked(&self) -> impl Iterator<Item = pb::UntrackedGoods> {
        self.untracked.iter().filter_map(|(&(asset, order), made)| {
            let left = made - order.and_then(|order| self.recoveries.drawn.get(&(asset, order))).unwrap_or(&0);
            let quantity = (left > 0).then(|| u64::try_from(left).unwrap_or(u64::MAX))?;
            Some(pb::UntrackedGoods { asset_id: asset.0, work_order_id: order.map_or(0, |order| order.0), quantity })
        })
    }

    /// Continues until the trace is complete, has read a request's share of events, or `is_full`. A failed read leaves
    /// the trace ready to continue.
    pub(super) fn advance(
        &mut self,
        reading: &HistoryReader,
        is_full: impl Fn(&Self) -> bool,
    ) -> Result<(), ReadFault> {
        let mut events = EventReader::new(reading);
        // A record that many lots share is read once, but searched for each of them.
        let mut searched = 0;
        while let Some(lot) = self.current.or_else(|| self.start_next_lot()) {
            while let Some(&(key, from)) = self.histories.front() {
                for sequence in Scan::forward(reading, key, from..=self.last) {
                    if is_full(self) || events.events_read() + searched >= LIST_EVENTS_MAX {
                        return Ok(());
                    }
                    let sequence = sequence?;
                    let record = events.record(sequence)?;
                    match key {
                        HistoryKey::Lot(..) => self.read_lot_event(&lot, record, sequence),
                        HistoryKey::WorkOrder(order) => self.read_order_event(order, record, sequence),
                        _ => self.recoveries.add(record),
                    }
                    searched += 1 + moves_after(record, Sequence(sequence.0 - 1)).len() / MOVES_PER_EVENT;
                    self.histories[0].1 = sequence.plus(1);
                }
                self.histories.pop_front();
                let new = std::mem::take(&mut self.links.orders).into_iter().filter(|order| self.orders.insert(*order));
                self.histories.extend(new.map(|order| (HistoryKey::WorkOrder(order), Sequence(order.0))));
            }
            self.follow_links(lot);
            self.current = None;
        }
        Ok(())
    }

    fn start_next_lot(&mut self) -> Option<QueuedLot> {
        let lot @ QueuedLot { asset, number, depth, by, .. } = self.waiting.pop_front()?;
        if !lot.is_repeated {
            self.lots.push(FoundLot {
                asset,
                number,
                depth,
                by,
                holders: BTreeMap::new(),
                supplied: BTreeMap::new(),
                moves: Vec::new(),
            });
        }
        self.histories.push_back((HistoryKey::Lot(asset, number.into()), Sequence(1)));
        self.current = Some(lot);
        self.current
    }

    fn follow_links(&mut self, lot: QueuedLot) {
        let mut links = std::mem::take(&mut self.links);
        if !self.is_forward {
            links.counted_to.clear();
            links.disassembled.reverse();
        }
        let linked = |by, asset, number, reached| QueuedLot { asset, number, depth: lot.depth + 1, by, reached, ..lot };
        let mut next: Vec<_> = links.counted_to.into_iter().map(|number| QueuedLot { number, ..lot }).collect();
        next.extend(links.disassembled.into_iter().map(|(asset, number, event)| linked(None, asset, number, event)));
        next.extend(
            links.of_orders.into_iter().map(|(by, asset, number, event)| linked(Some(by), asset, number, event)),
        );
        let targets = self.recoveries.targets.get(&(lot.asset, lot.number)).into_iter().flatten();
        let later = targets.filter(|(_, event)| self.counts(lot.reached, *event));
        next.extend(later.map(|&(number, event)| linked(None, lot.asset, number, event)));
        next.into_iter().for_each(|lot| self.enqueue(lot));
    }

    /// Queues a lot. It is traced again if the new link reaches it earlier (later, in a backward trace), because more
    /// of its links then count.
    fn enqueue(&mut self, lot: QueuedLot) {
        let before = self.visited.get(&(lot.asset, lot.number)).copied();
        if before.is_none_or(|before| !self.counts(before, lot.reached)) {
            self.visited.insert((lot.asset, lot.number), lot.reached);
            self.waiting.push_back(QueuedLot { is_repeated: before.is_some(), ..lot });
        }
    }

    /// Returns whether a link at event `link` counts for a lot that the trace reached at event `reached`.
    fn counts(&self, reached: Sequence, link: Sequence) -> bool {
        if self.is_forward { link >= reached } else { link <= reached }
    }

    /// Adds a lot's movements in one event, and their links.
    fn read_lot_event(&mut self, lot: &QueuedLot, record: &Record, sequence: Sequence) {
        self.first = self.first.min(sequence);
        // The preceding event is the cause of the movements.
        let before = Sequence(sequence.0 - 1);
        let moves = moves_after(record, before);
        let Some((cause, _)) = record.view().event(before).filter(|_| !moves.is_empty()) else { return };
        let counts = self.counts(lot.reached, before);
        if let EventBody::StockMoved(it) = cause
            && counts
            && it.kind == StockMoveKind::Disassembly
            && (it.from == it.location) == self.is_forward
        {
            self.read_disassembly(lot, record, before, it.to);
        }
        for moved in moves.iter().filter(|moved| (moved.asset, moved.lot) == (lot.asset, lot.number)) {
            if counts && is_consumed(cause, moved) == Some(self.is_forward) {
                self.links.orders.extend(cause.work_order().map(|order| order.id));
            }
            self.links.counted_to.extend(moved.counted_to.filter(|_| counts));
            self.moves += 1;
            let Some(found) = self.lots.last_mut().filter(|_| !lot.is_repeated) else { continue };
            if self.lists_moves {
                found.moves.push(lots::traced_move(sequence, record.stamp.time.0, moved, before, cause));
            } else {
                found.count(moved, record.stamp.time.0, before, cause);
            }
        }
    }

    /// Links a lot that a disassembly's event sent to `receiver` with the lots that came from that account.
    fn read_disassembly(&mut self, lot: &QueuedLot, record: &Record, event: Sequence, receiver: AccountId) {
        let linked = &mut self.links.disassembled;
        linked.extend(lots_sent_by(record, receiver).map(|(asset, number)| (asset, number, event)));
        if !self.is_forward
            && let Some((_, resolution)) = untracked_disassembly(record)
        {
            linked.extend(source_lots(resolution, lot.asset, lot.number).map(|number| (lot.asset, number, event)));
        }
        if self.is_forward && self.disassemblies.insert(record.sequence) {
            for (asset, quantity) in untracked_parts(record) {
                *self.untracked.entry((asset, None)).or_default() += quantity;
            }
        }
    }

    /// Adds the lots on the other side of a work order: its yield in a forward trace, or its inputs in a backward trace.
    fn read_order_event(&mut self, order: WorkOrderId, record: &Record, sequence: Sequence) {
        let Some((cause, _)) = record.view().event(sequence) else { return };
        let moves = moves_after(record, sequence);
        for (asset, quantity) in yields(cause) {
            if self.is_forward && !moves.iter().any(|moved| moved.asset == asset) {
                *self.untracked.entry((asset, Some(order))).or_default() += quantity;
                self.queue_recoveries(asset);
            }
        }
        let LotLinks { of_orders, positions, .. } = &mut self.links;
        for moved in moves.iter().filter(|moved| is_consumed(cause, moved) == Some(!self.is_forward)) {
            let position = *positions.entry((order, moved.asset, moved.lot)).or_insert(of_orders.len());
            if position == of_orders.len() {
                of_orders.push((order, moved.asset, moved.lot, sequence));
            } else if !self.is_forward {
                of_orders[position].3 = sequence;
            }
        }
    }

    /// Queues the disassemblies of an untracked product in every plant, once. One order's draws would not suffice: a
    /// disassembly that guessed another order may have recovered this order's parts.
    fn queue_recoveries(&mut self, product: AssetId) {
        if self.recoveries.products.insert(product) {
            // The product is valued as scrap if no recovered part can carry its value.
            let causes = [StockCause::Disassembled, StockCause::Scrapped];
            let keys_of =
                |&plant: &PlantId| causes.map(|cause| HistoryKey::Value(plant, product, ValueStage::Stock, cause));
            self.histories.extend(self.plants.iter().flat_map(keys_of).map(|key| (key, self.first)));
        }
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

/// Returns whether a work order consumed a movement's units or yielded them, or `None` if they only moved. Uses the
/// work order's own location, because the plant may have had different accounts at the time.
fn is_consumed(cause: &EventBody, moved: &LotMove) -> Option<bool> {
    let is_undo = matches!(cause, EventBody::MaterialsReturned(_) | EventBody::CompletionUndone(_));
    cause.work_order().filter(|_| !is_undo).map(|order| moved.from == order.location)
}
