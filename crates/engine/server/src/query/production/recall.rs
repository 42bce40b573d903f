//! Recalls, which locate the units of a lot and of everything made from it, and lists of expiring lots.

use std::collections::{BTreeMap, BTreeSet};

use super::known_plant;
use super::trace::{Trace, plant_ids};
use crate::errors::ApiError;
use crate::history::HistoryReader;
use crate::limits::TRACE_MOVES_MAX;
use crate::query::Queries;
use crate::query::paging::{Cursor, PageQuery};
use counterfoil_core::Ledger;
use counterfoil_core::types::{AccountId, AssetId, Code, Day, WorkOrderId};
use counterfoil_proto::convert::{ToWire, lots, request};
use counterfoil_proto::v1 as pb;

/// The purpose (stock, production, scrap or adjustment) and the plant of each plant account, by account id.
type AccountRoles = BTreeMap<u64, (pb::LotPlace, u32)>;

impl Queries {
    /// Traces the lot forward, and nets the units of each lot that each account received and passed on.
    pub(in crate::query) async fn get_recall(
        &self,
        req: pb::GetRecallRequest,
    ) -> Result<pb::GetRecallResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let asset = request::asset_id(req.asset_id, "asset_id")?;
        let number = request::lot_number(&req.lot, "lot")?;
        let find = move |ledger: &Ledger| {
            super::known_item(ledger, asset).map(|()| (account_roles(ledger), plant_ids(ledger)))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (account_roles, plants) = state_read.value?;
        let last = state_read.sequence;
        let read = move |reading: &HistoryReader| {
            let mut trace = Trace::new(reading, plants, last, pb::TraceDirection::Forward);
            // Allow as many lots as movements, because one lot can go into thousands of serial numbers. The response
            // stays small, because a recall does not return the movements.
            trace.follow(asset, number, TRACE_MOVES_MAX)?;
            Ok((trace.lots, trace.orders, trace.untracked, trace.truncated))
        };
        let (traced, orders, untracked, truncated) = self.history.read(read).await?;
        if traced.first().is_none_or(|lot| lot.moves.is_empty()) {
            return Err(ApiError::NotFound { what: "lot", key: format!("{number} of asset {asset}") });
        }
        let lots = traced.into_iter().map(|lot| recalled(&lot, &account_roles)).collect();
        let untracked = untracked.into_iter().filter_map(|((asset, order), quantity)| {
            let quantity = (quantity > 0).then(|| u64::try_from(quantity).unwrap_or(u64::MAX))?;
            Some(pb::UntrackedGoods { asset_id: asset.0, work_order_id: order.map_or(0, |order| order.0), quantity })
        });
        let untracked: Vec<_> = untracked.take(TRACE_MOVES_MAX + 1).collect();
        let truncated = truncated || untracked.len() > TRACE_MOVES_MAX;
        let position = Some(state_read.position);
        let response = pb::GetRecallResponse { lots, truncated, position, issued_lots: Vec::new(), untracked };
        let add_state = move |ledger: &Ledger| with_state(ledger, response, &orders);
        Ok(self.reads.inspect(request::Consistency::AtLeast(last), add_state).await?.value)
    }

    pub(in crate::query) async fn list_expiring_lots(
        &self,
        req: pb::ListExpiringLotsRequest,
    ) -> Result<pb::ListExpiringLotsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let by = Day(req.by_day);
        let filters = [u64::from(req.plant_id), u64::from(req.by_day.cast_unsigned())];
        let page = PageQuery::of(req.page.as_ref(), "expiring_lots", &filters)?;
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_plant(ledger, plant)?;
            let found = ledger.expiring_lots(plant, by).zip(0..);
            let (found, token) = page.pick(found.map(|(found, offset)| (Cursor { key: 0, offset }, found)));
            Ok((found.into_iter().map(|(lot, terms)| lots::stocked(lot, &terms)).collect(), token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (lots, next_page_token) = state_read.value?;
        Ok(pb::ListExpiringLotsResponse { lots, next_page_token, position: Some(state_read.position) })
    }
}

/// Returns the purpose of each plant account. An account that several plants use is assigned to the first plant.
fn account_roles(ledger: &Ledger) -> AccountRoles {
    let mut account_roles = AccountRoles::new();
    for plant in ledger.plants() {
        let locations = plant.locations.iter().map(|location| (*location, pb::LotPlace::Stock));
        // One issuer may be the production, scrap and adjustment account at once. It is then reported as production,
        // because most units pass through it for that purpose.
        let issuers = [
            (plant.production, pb::LotPlace::Production),
            (plant.scrap, pb::LotPlace::Scrap),
            (plant.adjustment, pb::LotPlace::Adjustment),
        ];
        for (AccountId(account), place) in locations.chain(issuers) {
            account_roles.entry(account).or_insert((place, plant.id.0));
        }
    }
    account_roles
}

/// Returns the accounts that hold units of a lot, meaning that they received more than they passed on.
fn recalled(lot: &pb::TracedLot, account_roles: &AccountRoles) -> pb::RecalledLot {
    let mut held: BTreeMap<u64, (i128, u64)> = BTreeMap::new();
    for moved in &lot.moves {
        held.entry(moved.from_account_id).or_default().0 -= i128::from(moved.quantity);
        let (quantity, last_time) = held.entry(moved.to_account_id).or_default();
        (*quantity, *last_time) = (*quantity + i128::from(moved.quantity), moved.time);
    }
    let whereabouts = held.into_iter().filter_map(|(account_id, (quantity, last_time))| {
        let quantity = u64::try_from(quantity).ok().filter(|quantity| *quantity > 0)?;
        let (place, plant_id) = account_roles.get(&account_id).copied().unwrap_or((pb::LotPlace::Receiver, 0));
        Some(pb::LotWhereabouts { account_id, place: place.into(), plant_id, quantity, last_time })
    });
    pb::RecalledLot {
        terms: Some(pb::LotTerms { asset_id: lot.asset_id, lot: lot.lot.clone(), ..Default::default() }),
        depth: lot.depth,
        by_work_order_id: lot.by_work_order_id,
        whereabouts: whereabouts.collect(),
    }
}

/// Adds each lot's current status, and the quantities of the recalled lots that were issued to those work orders in
/// `orders` that still have units to make.
fn with_state(
    ledger: &Ledger,
    mut response: pb::GetRecallResponse,
    orders: &BTreeSet<WorkOrderId>,
) -> pb::GetRecallResponse {
    let mut recalled = BTreeSet::new();
    for terms in response.lots.iter_mut().filter_map(|lot| lot.terms.as_mut()) {
        if let Some(number) = Code::new(&terms.lot) {
            recalled.insert((AssetId(terms.asset_id), number));
            *terms = ledger.lot_terms(AssetId(terms.asset_id), number).to_wire();
        }
    }
    let open = orders.iter().filter_map(|id| ledger.work_order(*id)).map(|view| view.order);
    for order in open.filter(|order| order.left() > 0) {
        let issued = ledger.issued_lots(order.id).filter(|lot| recalled.contains(&(lot.component, lot.number)));
        response.issued_lots.extend(issued.map(|lot| pb::IssuedLot {
            work_order_id: order.id.0,
            product_id: order.product.0,
            asset_id: lot.component.0,
            lot: lot.number.to_string(),
            quantity: lot.quantity.0,
        }));
    }
    response
}
