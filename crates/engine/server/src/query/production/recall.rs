//! Recalls, which locate the units of a lot and of everything made from it, and lists of expiring lots.
//!
//! A large recall takes several requests. Its trace waits in the report cache between them. The trace is deterministic,
//! so a node that does not have it repeats it, and then continues at the token's position.

use std::sync::{Arc, Mutex};

use super::lot_pages::LotPage;
use super::trace::{FoundLot, Trace, plant_ids};
use super::{known_item, known_plant};
use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault};
use crate::limits::{CACHED_REPORT_BYTES_MAX, PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX, TRACE_MOVES_MAX};
use crate::query::Queries;
use crate::query::accounting::{Bookmark, ReportPage};
use counterfoil_core::Ledger;
use counterfoil_core::types::{AccountId, AssetId, Code, Day, Sequence, WorkOrderId};
use counterfoil_machine as machine;
use counterfoil_proto::convert::{Invalid, ToWire, lots, request};
use counterfoil_proto::v1 as pb;

/// The approximate memory of a traced lot, and of each account that has held it.
const LOT_BYTES: usize = 512;
const HOLDER_BYTES: usize = 48;

/// The cache key of a trace: its lot, and the last event that it reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct RecallKey((AssetId, Code), Sequence);

/// The start of a page: the index of a lot or of untracked goods, and the first account that is listed for the lot.
type PageStart = (usize, AccountId);

impl Queries {
    /// Traces the lot forward, and nets the units of each lot that each account received and passed on.
    pub(in crate::query) async fn get_recall(
        &self,
        req: pb::GetRecallRequest,
    ) -> Result<pb::GetRecallResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let asset = request::asset_id(req.asset_id, "asset_id")?;
        let number = request::lot_number(&req.lot, "lot")?;
        let find = move |ledger: &Ledger| known_item(ledger, asset).map(|()| plant_ids(ledger));
        let state_read = self.reads.inspect(consistency, find).await?;
        let plants = state_read.value?;
        let last = state_read.sequence;
        let read = move |reading: &HistoryReader| {
            let mut trace = Trace::new((asset, number), plants, last, pb::TraceDirection::Forward);
            trace.advance(reading, |it| it.lots.len() > TRACE_MOVES_MAX)?;
            check_found(&trace, (asset, number))?;
            let (entries, next) = page_of(&trace, PageStart::default(), TRACE_MOVES_MAX);
            Ok((entries, next.is_some() || !trace.is_complete(), trace.orders))
        };
        let (entries, truncated, orders) = self.history.read(read).await?;
        let mut response =
            pb::GetRecallResponse { truncated, position: Some(state_read.position), ..Default::default() };
        for entry in self.with_state(entries, last).await? {
            response.lots.extend(entry.lot);
            response.issued_lots.extend(entry.issued_lots);
            response.untracked.extend(entry.untracked);
        }
        response.issued_lots.retain(|it| orders.contains(&WorkOrderId(it.work_order_id)));
        response.issued_lots.sort_by_cached_key(|it| (it.work_order_id, it.asset_id, it.lot.clone()));
        Ok(response)
    }

    pub(in crate::query) async fn list_recall(
        &self,
        req: pb::ListRecallRequest,
    ) -> Result<pb::ListRecallResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let lot = (request::asset_id(req.asset_id, "asset_id")?, request::lot_number(&req.lot, "lot")?);
        let filters = pb::ListRecallRequest { page: None, consistency: None, ..req.clone() };
        let page = ReportPage::of(req.page.as_ref(), "recall", &filters, (PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX))?;
        if page.descending {
            return Err(Invalid::not_allowed("page.descending", "is not supported by a recall").into());
        }
        let find = move |ledger: &Ledger| known_item(ledger, lot.0).map(|()| plant_ids(ledger));
        let state_read = self.inspect_pinned(&page, consistency, find).await?;
        let plants = state_read.value?;
        let pinned = state_read.sequence;
        let key = RecallKey(lot, pinned);
        let new = || Arc::new(Mutex::new(Trace::new(lot, plants, pinned, pb::TraceDirection::Forward)));
        let shared = self.reports.get(&key).unwrap_or_else(new);
        // The number of requests gives each empty page a new token.
        let [index, account, requests] = page.after.map_or([0; 3], |after| after.cursor);
        let start = (usize::try_from(index).unwrap_or(usize::MAX), AccountId(account));
        let trace = Arc::clone(&shared);
        let read = move |reading: &HistoryReader| {
            let mut trace = machine::lock(&trace);
            trace.advance(reading, |_| false)?;
            check_found(&trace, lot)?;
            let found = trace.is_complete().then(|| page_of(&trace, start, page.size));
            Ok((found.unwrap_or((Vec::new(), Some(start))), cached_bytes(&trace)))
        };
        let ((entries, next), bytes) = self.history.read(read).await?;
        let mut entries = self.with_state(entries, pinned).await?;
        for entry in &mut entries {
            // A complete trace is locked only briefly.
            let trace = machine::lock(&shared);
            entry.issued_lots.retain(|it| trace.orders.contains(&WorkOrderId(it.work_order_id)));
        }
        if let Some(continued) = entries.first_mut().filter(|_| account > 0) {
            continued.issued_lots.clear();
        }
        let mut response =
            pb::ListRecallResponse { entries, position: Some(state_read.position), ..Default::default() };
        if let Some((index, AccountId(account))) = next {
            self.reports.put(key, shared, bytes);
            let cursor = [index as u64, account, requests.wrapping_add(1)];
            response.next_page_token = page.token(Bookmark { pinned, cursor });
        }
        Ok(response)
    }

    async fn with_state(
        &self,
        mut entries: Vec<pb::RecallEntry>,
        last: Sequence,
    ) -> Result<Vec<pb::RecallEntry>, ApiError> {
        let add = move |ledger: &Ledger| {
            entries.iter_mut().for_each(|entry| add_state(ledger, entry));
            entries
        };
        Ok(self.reads.inspect(request::Consistency::AtLeast(last), add).await?.value)
    }

    pub(in crate::query) async fn list_expiring_lots(
        &self,
        req: pb::ListExpiringLotsRequest,
    ) -> Result<pb::ListExpiringLotsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let by = Day(req.by_day);
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            // The list follows the order of the plant's locations, so a token is valid only for that order.
            let mut filters = vec![u64::from(req.plant_id), u64::from(req.by_day.cast_unsigned())];
            filters.extend(known_plant(ledger, plant)?.locations.iter().map(|location| location.0));
            let page = LotPage::of(req.page.as_ref(), "expiring_lots", &filters)?;
            let rank = |location, asset| ledger.stock_rank(plant, location, asset);
            let (found, token) = page.pick(ledger.expiring_lots(plant, by), rank);
            let stocked = found.into_iter().map(|lot| lots::stocked(lot, &ledger.lot_terms(lot.asset, lot.number)));
            Ok((stocked.collect(), token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (lots, next_page_token) = state_read.value?;
        Ok(pb::ListExpiringLotsResponse { lots, next_page_token, position: Some(state_read.position) })
    }
}

/// Returns an account's purpose and plant. An account that several plants use is assigned to the first plant.
fn purpose_of(ledger: &Ledger, account: AccountId) -> (pb::LotPlace, u32) {
    if let Some(plant) = ledger.plant_at(account) {
        return (pb::LotPlace::Stock, plant.id.0);
    }
    // One issuer may be the production, scrap and adjustment account at once. It is then reported as production,
    // because most units pass through it for that purpose.
    match ledger.plant_with_issuer(account) {
        Some(plant) if plant.production == account => (pb::LotPlace::Production, plant.id.0),
        Some(plant) if plant.scrap == account => (pb::LotPlace::Scrap, plant.id.0),
        Some(plant) => (pb::LotPlace::Adjustment, plant.id.0),
        None => (pb::LotPlace::Receiver, 0),
    }
}

fn check_found(trace: &Trace, (asset, number): (AssetId, Code)) -> Result<(), ReadFault> {
    let missing = || ApiError::NotFound { what: "lot", key: format!("{number} of asset {asset}") };
    if trace.has_found_lot() { Ok(()) } else { Err(missing().into()) }
}

/// Returns the size at which the cache counts a trace. It is at most half of the cache, which would otherwise drop a
/// large trace before its next page.
fn cached_bytes(trace: &Trace) -> usize {
    let bytes: usize = trace.lots.iter().map(|lot| LOT_BYTES + HOLDER_BYTES * lot.holders.len()).sum();
    bytes.min(CACHED_REPORT_BYTES_MAX / 2)
}

/// Returns up to `size` entries, which have at most [`TRACE_MOVES_MAX`] whereabouts, and the start of the next page.
fn page_of(trace: &Trace, start: PageStart, size: usize) -> (Vec<pb::RecallEntry>, Option<PageStart>) {
    let (first, mut account) = start;
    let mut entries = Vec::new();
    let mut room = TRACE_MOVES_MAX;
    for (index, lot) in trace.lots.iter().enumerate().skip(first) {
        if entries.len() == size || room == 0 {
            return (entries, Some((index, AccountId(0))));
        }
        let mut holders = whereabouts(lot, std::mem::take(&mut account));
        let recalled = pb::RecalledLot {
            terms: Some(pb::LotTerms { asset_id: lot.asset.0, lot: lot.number.to_string(), ..Default::default() }),
            depth: lot.depth,
            by_work_order_id: lot.by.map_or(0, |order| order.0),
            whereabouts: holders.by_ref().take(room).collect(),
        };
        room -= recalled.whereabouts.len();
        entries.push(pb::RecallEntry { lot: Some(recalled), ..Default::default() });
        if let Some(next) = holders.next() {
            return (entries, Some((index, AccountId(next.account_id))));
        }
    }
    for (index, goods) in (trace.lots.len()..).zip(trace.untracked()).skip_while(|(index, _)| *index < first) {
        if entries.len() == size {
            return (entries, Some((index, AccountId(0))));
        }
        entries.push(pb::RecallEntry { untracked: Some(goods), ..Default::default() });
    }
    (entries, None)
}

/// Returns the accounts from `first` on that hold units of a lot, meaning that they received more than they passed on.
fn whereabouts(lot: &FoundLot, first: AccountId) -> impl Iterator<Item = pb::LotWhereabouts> {
    lot.holders.range(first..).filter(|(_, held)| held.quantity > 0).map(|(&AccountId(account_id), held)| {
        let quantity = held.quantity.unsigned_abs();
        pb::LotWhereabouts { account_id, quantity, last_time: held.last_received, ..Default::default() }
    })
}

/// Adds a lot's current status, its holders' purposes, and its units in the work orders that still have units to make.
fn add_state(ledger: &Ledger, entry: &mut pb::RecallEntry) {
    for holder in entry.lot.iter_mut().flat_map(|lot| &mut lot.whereabouts) {
        let (purpose, plant) = purpose_of(ledger, AccountId(holder.account_id));
        holder.place = purpose.into();
        holder.plant_id = plant;
    }
    let Some(terms) = entry.lot.as_mut().and_then(|lot| lot.terms.as_mut()) else { return };
    let asset = AssetId(terms.asset_id);
    let number = Code::new(&terms.lot).expect("a traced lot has a valid number");
    *terms = ledger.lot_terms(asset, number).to_wire();
    let open = ledger.orders_holding(asset, number).filter(|(order, _)| order.left() > 0);
    entry.issued_lots.extend(open.map(|(order, lot)| pb::IssuedLot {
        work_order_id: order.id.0,
        product_id: order.product.0,
        asset_id: asset.0,
        lot: number.to_string(),
        quantity: lot.quantity.0,
    }));
}
