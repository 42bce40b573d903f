//! Stock by item, location and lot.

use super::lot_pages::LotPage;
use super::{known_item, known_plant, too_large};
use crate::convert::production_state;
use crate::errors::ApiError;
use crate::paging::{Cursor, PageQuery};
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::command::PolicyKey;
use counterfoil_core::production::records::{Item, Lot};
use counterfoil_core::types::{AccountId, Day, PlantId};
use counterfoil_proto::convert::{Invalid, ToWire, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn list_stock(
        &self,
        req: pb::ListStockRequest,
    ) -> Result<pb::ListStockResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let asset = request::asset_id_or_all(req.asset_id);
        let location = request::account_id_or_all(req.location_id);
        let filters = [u64::from(req.plant_id), u64::from(req.asset_id), req.location_id];
        let page = PageQuery::of(req.page.as_ref(), "stock", &filters)?;
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            let locations = &known_plant(ledger, plant)?.locations;
            let locations = match location {
                None => locations.clone(),
                Some(location) if locations.contains(&location) => vec![location],
                Some(location) => {
                    return Err(ApiError::NotFound { what: "location of the plant", key: location.to_string() });
                }
            };
            let levels = Levels { ledger, plant, locations: &locations };
            if let Some(asset) = asset {
                known_item(ledger, asset)?;
                let level = ledger.item(asset).map(|item| levels.of(item)).transpose()?;
                return Ok((level.into_iter().collect(), String::new()));
            }
            let candidates =
                ledger.items_used_by(plant, page.item_cursor()).map(|(index, item)| (index, levels.of(item)));
            let (listed, token) = page.filtered_candidates(candidates, |level| level.as_ref().map_or(true, is_any));
            Ok((listed.into_iter().map(|(_, level)| level).collect::<Result<Vec<_>, _>>()?, token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (stock, next_page_token) = state_read.value?;
        Ok(pb::ListStockResponse { stock, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_reorder(
        &self,
        req: pb::ListReorderRequest,
    ) -> Result<pb::ListReorderResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let page = PageQuery::of(req.page.as_ref(), "reorder", &[u64::from(plant.0)])?;
        let today = (!req.count_late_orders).then(|| Day::of(self.reads.now()));
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            let locations = &known_plant(ledger, plant)?.locations;
            let levels = Levels { ledger, plant, locations };
            // The cursor is a position in the list of all items, which is stable. The set of items to reorder can
            // change between pages.
            let candidates = ledger.items_replenished_in(plant, page.item_cursor());
            let (items, token) = page.filtered_candidates(candidates, |item| ledger.is_to_reorder(plant, item, today));
            let level = |(_, item): (usize, &Item)| {
                let key = PolicyKey { plant, item: item.asset, location: None };
                // The level has converted the whole on-order quantity.
                let late_on_order = i64::try_from(ledger.late_on_order(key, today)).unwrap_or(i64::MAX);
                let to_replenish = ledger.to_replenish(key, today).0;
                levels.of(item).map(|level| pb::StockLevel { to_replenish, late_on_order, ..level })
            };
            Ok((items.into_iter().map(level).collect::<Result<Vec<_>, _>>()?, token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (stock, next_page_token) = state_read.value?;
        Ok(pb::ListReorderResponse { stock, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_lots(&self, req: pb::ListLotsRequest) -> Result<pb::ListLotsResponse, ApiError> {
        use pb::list_lots_request::Of;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let asset = request::asset_id(req.asset_id, "asset_id")?;
        let of = req.of.ok_or_else(|| Invalid::missing("of"))?;
        let (account, lot) = match &of {
            Of::AccountId(account) => (Some(request::account_id(*account, "account_id")?), None),
            Of::Lot(lot) => (None, Some(request::lot_number(lot, "lot")?)),
        };
        let lot_digest = lot.map_or(0, |lot| counterfoil_core::digest::hash64(lot.as_str().as_bytes()));
        let filters = [u64::from(asset.0), account.map_or(0, |account| account.0), lot_digest];
        let page = req.page;
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_item(ledger, asset)?;
            if let Some(account) = account.filter(|account| ledger.account(*account).is_none()) {
                return Err(crate::query::reference::no_account(account));
            }
            let (lots, token) = match (account, lot) {
                (Some(account), _) => {
                    LotPage::of(page.as_ref(), "lots", &filters)?.pick(ledger.lots(account, asset), |_, _| ())
                }
                (None, Some(lot)) => {
                    let page = PageQuery::of(page.as_ref(), "lots", &filters)?;
                    page.pick(ledger.lot_holders(asset, lot).map(|held| (Cursor::at(held.account.0), held)))
                }
                (None, None) => (Vec::new(), String::new()),
            };
            let terms = lot.map(|lot| ledger.lot_terms(asset, lot).to_wire());
            let convert = |lot: &Lot| production_state::lot(lot, &ledger.lot_terms(lot.asset, lot.number));
            Ok((lots.into_iter().map(convert).collect(), token, terms))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (lots, next_page_token, terms) = state_read.value?;
        Ok(pb::ListLotsResponse { lots, next_page_token, position: Some(state_read.position), terms })
    }
}

/// Computes stock levels for a set of locations.
pub(super) struct Levels<'a> {
    pub(super) ledger: &'a Ledger,
    pub(super) plant: PlantId,
    pub(super) locations: &'a [AccountId],
}

impl Levels<'_> {
    /// Returns the stock level of one item.
    pub(super) fn of(&self, item: &Item) -> Result<pb::StockLevel, ApiError> {
        let stock = self.ledger.stock_in(self.locations, item.asset);
        let balances = self.locations.iter().filter_map(|location| self.ledger.balance(*location, item.asset));
        let balances = balances.map(|balance| (balance, self.ledger.blocked_stock(balance.account, item.asset)));
        let level = production_state::stock_level(
            &self.ledger.policy_in(self.plant, item),
            stock,
            &balances.collect::<Vec<_>>(),
        );
        level.map_err(|error| too_large(self.ledger, error))
    }
}

/// Returns whether the item is in stock, was ever in stock, or is on order.
pub(super) fn is_any(level: &pb::StockLevel) -> bool {
    !level.locations.is_empty() || level.on_order != 0
}
