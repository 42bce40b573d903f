//! Work order queries. Open work orders come from the state, and ended ones are rebuilt from their events.

use super::value::{ActualCost, actual_cost};
use super::{known_plant, too_large};
use crate::convert::production_state;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, Keys, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use crate::paging::PageQuery;
use crate::query::Queries;
use crate::query::walk::page_of_items;
use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, MaterialMoved};
use counterfoil_core::production::WorkOrderView;
use counterfoil_core::production::records::{Item, OperationProgress, OrderYield, Requirement, WorkOrder};
use counterfoil_core::types::{AssetId, Quantity, Sequence, WorkOrderId, WorkOrderState};
use counterfoil_proto::convert::{ToWire, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

impl Queries {
    pub(in crate::query) async fn get_work_order(
        &self,
        req: pb::GetWorkOrderRequest,
    ) -> Result<pb::GetWorkOrderResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::work_order_id(req.work_order_id)?;
        // Returns the standard materials, and the product if its actual cost is requested.
        let standard = move |ledger: &Ledger, order: &WorkOrder| -> Result<_, ApiError> {
            if !req.with_standard {
                return Ok((Vec::new(), None));
            }
            Ok((standard(ledger, order)?, ledger.item(order.product).copied()))
        };
        let find = move |ledger: &Ledger| {
            ledger.work_order(id).map(|view| (detail(ledger, &view), standard(ledger, view.order)))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (last, position) = (state_read.sequence, state_read.position);
        let respond = |detail: pb::WorkOrderDetail, (standard, product): (_, Option<Item>)| async move {
            let ActualCost { value: actual, is_unknown: actual_unknown } = match product {
                Some(product) => {
                    self.history.read(move |reading| actual_cost(reading, id, &product, last, LIST_EVENTS_MAX)).await?
                }
                None => ActualCost::default(),
            };
            let work_order = Some(pb::WorkOrderDetail { standard, actual, actual_unknown, ..detail });
            Ok::<_, ApiError>(pb::GetWorkOrderResponse { work_order, position: Some(position) })
        };
        if let Some((open, standard)) = state_read.value {
            return respond(open, standard?).await;
        }
        let missing = || ApiError::NotFound { what: "work order", key: id.to_string() };
        let past = self.history.read(move |reading| rebuild(reading, id, last)).await?.ok_or_else(missing)?;
        // A version of a bill of materials is immutable, so any later state can supply it.
        let show = move |ledger: &Ledger| {
            let centres = work_centres(ledger, &past.order);
            // An operation appears in the events only once progress is reported for it, so add the remaining operations
            // with zero progress. A work order that was never released has no operations.
            let nothing = OperationProgress { good: Quantity(0), scrap: Quantity(0) };
            let unreported = centres.len().saturating_sub(past.operations.len());
            let unreported = if past.order.parts > 0 { unreported } else { 0 };
            let operations = past.operations.iter().chain(std::iter::repeat_n(&nothing, unreported));
            let detail =
                production_state::work_order_detail(&past.order, &past.lines, &past.yields, operations, &centres);
            (detail, standard(ledger, &past.order))
        };
        let (ended, standard) = self.reads.inspect(request::Consistency::AtLeast(last), show).await?.value;
        respond(ended, standard?).await
    }

    pub(in crate::query) async fn list_work_orders(
        &self,
        req: pb::ListWorkOrdersRequest,
    ) -> Result<pb::ListWorkOrdersResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let state = request::work_order_state_or_all(req.state, "state")?;
        let product = request::asset_id_or_all(req.product_id);
        let ended = req.include_ended || state.is_some_and(is_end);
        let filters = [u64::from(req.plant_id), req.state as u64, u64::from(req.product_id), u64::from(ended)];
        let page = PageQuery::of(req.page.as_ref(), "work orders", &filters)?;
        let shows = move |order: &WorkOrder| {
            order.plant == plant
                && state.is_none_or(|state| state == order.state)
                && product.is_none_or(|product| product == order.product)
        };
        if ended {
            let find = move |ledger: &Ledger| known_plant(ledger, plant).map(|_| ledger.level_4_after());
            let state_read = self.reads.inspect(consistency, find).await?;
            let of_product = product.map(|product| HistoryKey::WorkOrdersFor(plant, product));
            let keys = Keys::narrowed(HistoryKey::WorkOrdersOf(plant), of_product, state_read.value?);
            let last = state_read.sequence;
            let read = move |reading: &HistoryReader| past_page(reading, keys.clone(), shows, &page, last);
            let (work_orders, next_page_token) = self.history.read_available(read).await?;
            return Ok(pb::ListWorkOrdersResponse {
                work_orders,
                next_page_token,
                position: Some(state_read.position),
            });
        }
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_plant(ledger, plant)?;
            let from = |after| page.in_direction(after, |ids| ledger.work_orders_in(plant, product, state, ids));
            let (orders, token) = page.scan_by_id(ledger.sequence(), from, |order| order.id.0, |order| shows(order))?;
            Ok((orders.into_iter().map(|it| it.to_wire()).collect(), token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (work_orders, next_page_token) = state_read.value?;
        Ok(pb::ListWorkOrdersResponse { work_orders, next_page_token, position: Some(state_read.position) })
    }
}

/// Returns the standard material usage of a work order.
fn standard(ledger: &Ledger, order: &WorkOrder) -> Result<Vec<pb::StandardMaterial>, ApiError> {
    let unknown = |reason| {
        ApiError::Incalculable(format!("cannot calculate the standard materials of work order {}: {reason}", order.id))
    };
    let materials = ledger.standard_materials(order, is_end(order.state)).map_err(unknown)?;
    materials
        .into_iter()
        .map(|it| production_state::standard_material(it).map_err(|error| too_large(ledger, error)))
        .collect()
}

/// Returns whether a work order in this state has ended and can be found only through the index.
const fn is_end(state: WorkOrderState) -> bool {
    matches!(state, WorkOrderState::Closed | WorkOrderState::Cancelled)
}

/// Returns a page of all of a plant's work orders as of event `last`. Each one's state, open or ended, comes from its
/// last event. A short page may still have a next page.
fn past_page(
    reading: &HistoryReader,
    keys: Keys,
    shows: impl Fn(&WorkOrder) -> bool,
    page: &PageQuery,
    last: Sequence,
) -> Result<(Vec<pb::WorkOrder>, String), ReadFault> {
    page_of_items(reading, keys, page, Sequence(1)..=last, |events, id| {
        let newest = reading.last_in(HistoryKey::WorkOrder(WorkOrderId(id.0)), id..=last)?;
        let (_, body, _) = events.event(newest.unwrap_or(id))?;
        Ok(body.work_order().filter(|order| shows(order)).map(|it| it.to_wire()))
    })
}

/// Converts a work order with its lines, yields and operations to a protobuf message.
pub(super) fn detail(ledger: &Ledger, view: &WorkOrderView<'_>) -> pb::WorkOrderDetail {
    let (lines, yields) = (view.lines.iter().copied(), view.yields.iter().copied());
    let (operations, centres) = (view.operations.iter().copied(), work_centres(ledger, view.order));
    production_state::work_order_detail(view.order, lines, yields, operations, &centres)
}

fn work_centres(ledger: &Ledger, order: &WorkOrder) -> Vec<String> {
    let bom = ledger.bom(order.product, order.version);
    let operations = bom.map_or(&[][..], |bom| bom.operations);
    operations.iter().map(|operation| operation.work_centre.to_string()).collect()
}

/// A work order rebuilt from its events.
#[derive(Debug, Clone, PartialEq, Eq)]
struct PastWorkOrder {
    order: WorkOrder,
    lines: Vec<Requirement>,
    yields: Vec<OrderYield>,
    operations: Vec<OperationProgress>,
}

impl PastWorkOrder {
    /// Returns the work order as it was created.
    const fn new(order: WorkOrder) -> Self {
        Self { order, lines: Vec::new(), yields: Vec::new(), operations: Vec::new() }
    }

    /// Applies one of the work order's events.
    fn take(&mut self, body: &EventBody) {
        match body {
            EventBody::WorkOrderReleased(released) => {
                self.lines.clone_from(&released.lines);
                self.yields.clone_from(&released.yields);
            }
            EventBody::WorkOrderReplanned(replanned) => {
                self.lines.clone_from(&replanned.lines);
                self.yields.clone_from(&replanned.yields);
            }
            EventBody::MaterialsChanged(changed) => self.lines.clone_from(&changed.lines),
            EventBody::MaterialsIssued(issued) => self.issue(&issued.materials),
            EventBody::MaterialsReturned(returned) => {
                let material = returned.material;
                if let Some(line) = self.line(material.component) {
                    line.issued.0 -= material.quantity.0;
                    line.cost -= material.cost;
                }
            }
            EventBody::OperationReported(reported) => {
                self.issue(&reported.materials);
                let fresh = OperationProgress { good: Quantity(0), scrap: Quantity(0) };
                let operation_index = reported.operation as usize;
                if self.operations.len() <= operation_index {
                    self.operations.resize(operation_index + 1, fresh);
                }
                if let Some(operation) = self.operations.get_mut(operation_index) {
                    operation.good.0 += reported.good.0;
                    operation.scrap.0 += reported.scrap.0;
                }
            }
            EventBody::WorkOrderCompleted(completed) => self.issue(&completed.materials),
            _ => {}
        }
        if let Some(order) = body.work_order() {
            self.order = *order;
        }
    }

    fn line(&mut self, component: AssetId) -> Option<&mut Requirement> {
        self.lines.iter_mut().find(|line| line.component == component)
    }

    fn issue(&mut self, materials: &[MaterialMoved]) {
        for material in materials {
            if let Some(line) = self.line(material.component) {
                line.issued.0 += material.quantity.0;
                line.cost += material.cost;
            }
        }
    }
}

/// Rebuilds an ended work order from its events up to `last`, or returns `None` if there is no such work order. An
/// ended work order has no reservations.
fn rebuild(reading: &HistoryReader, id: WorkOrderId, last: Sequence) -> Result<Option<PastWorkOrder>, ReadFault> {
    let mut events = EventReader::new(reading);
    let mut past: Option<PastWorkOrder> = None;
    for sequence in Scan::forward(reading, HistoryKey::WorkOrder(id), Sequence(id.0)..=last) {
        let (_, body, _) = events.event(sequence?)?;
        match (body, &mut past) {
            (EventBody::WorkOrderCreated(created), _) => past = Some(PastWorkOrder::new(created.order)),
            (body, Some(order)) => order.take(body),
            (_, None) => {}
        }
        // Stop at the order's end, so that the scan does not read the volumes after it.
        if past.as_ref().is_some_and(|past| is_end(past.order.state)) {
            break;
        }
    }
    if let Some(past) = &mut past {
        past.lines.iter_mut().for_each(|line| line.reserved = Quantity(0));
    }
    Ok(past)
}
