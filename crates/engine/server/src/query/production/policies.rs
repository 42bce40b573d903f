//! Stock policies and the quantities to replenish under them.

use std::ops::Bound;

use super::{known_plant, too_large};
use crate::convert::production_state::TooLarge;
use crate::errors::ApiError;
use crate::limits::SCAN_ITEMS_MAX;
use crate::paging::{Cursor, PageQuery};
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::command::{PolicyKey, StockPolicy};
use counterfoil_core::types::{AccountId, AssetId, Day, PlantId};
use counterfoil_proto::convert::{ToWire, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn list_stock_policies(
        &self,
        req: pb::ListStockPoliciesRequest,
    ) -> Result<pb::ListStockPoliciesResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let (plant, only_wanted) = (request::plant_id(req.plant_id)?, req.to_replenish);
        let page = PageQuery::of(req.page.as_ref(), "stock policies", &[plant.0.into(), only_wanted.into()])?;
        let today = (!req.count_late_orders).then(|| Day::of(self.reads.now()));
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_plant(ledger, plant)?;
            let (mut listed, mut last) = (Vec::new(), Cursor::at(0));
            for (scan_count, (key, policy)) in from_page_on(ledger, plant, &page).enumerate() {
                if listed.len() == page.size || scan_count == SCAN_ITEMS_MAX {
                    return Ok((listed, page.token(last)));
                }
                // The cursor holds the location id as its key, and the 32-bit item id as its offset.
                last = Cursor { key: key.location.unwrap_or_default().0, offset: key.item.0 };
                let kept = kept(ledger, key, policy, today).map_err(|error| too_large(ledger, error))?;
                listed.extend((!only_wanted || kept.to_replenish > 0).then_some(kept));
            }
            Ok((listed, String::new()))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (policies, next_page_token) = state_read.value?;
        Ok(pb::ListStockPoliciesResponse { policies, next_page_token, position: Some(state_read.position) })
    }
}

/// Returns a plant's stock policies, starting after the last policy of the previous page.
fn from_page_on<'a>(
    ledger: &'a Ledger,
    plant: PlantId,
    page: &PageQuery,
) -> Box<dyn Iterator<Item = (&'a PolicyKey, &'a StockPolicy)> + 'a> {
    let key = |item, location: u64| PolicyKey {
        plant,
        item: AssetId(item),
        location: (location != 0).then_some(AccountId(location)),
    };
    let (first, last) = (Bound::Included(key(0, 0)), Bound::Included(key(u32::MAX, u64::MAX)));
    let after = page.after.map(|after| Bound::Excluded(key(after.offset, after.key)));
    if page.descending {
        Box::new(ledger.stock_policies((first, after.unwrap_or(last))).rev())
    } else {
        Box::new(ledger.stock_policies((after.unwrap_or(first), last)))
    }
}

fn kept(ledger: &Ledger, key: &PolicyKey, policy: &StockPolicy, today: Option<Day>) -> Result<pb::KeptStock, TooLarge> {
    let stock = match key.location {
        Some(location) => ledger.stock_in(&[location], key.item),
        None => ledger.item_stock(key.plant, key.item),
    };
    let number = |number: i128| i64::try_from(number).map_err(|_| TooLarge(key.item));
    Ok(pb::KeptStock {
        item_id: key.item.0,
        location_id: key.location.unwrap_or_default().0,
        policy: Some(policy.to_wire()),
        available: number(stock.available())?,
        on_order: number(stock.on_order)?,
        late_on_order: number(ledger.late_on_order(*key, today))?,
        to_replenish: ledger.to_replenish(*key, today).0,
    })
}
