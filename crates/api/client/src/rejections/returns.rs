//! Explains why a return to a supplier or an undone completion did not find its goods.

use super::with_code;
use crate::accounting::name_or_number;
use crate::api::command::Body;
use crate::api::{self, Rejection};
use crate::names::Names;
use crate::{Client, stock};

/// Names the location from which the goods must be taken, and the quantity that it has.
pub async fn details(client: &Client, names: &mut Names, body: &Body, rejection: Rejection) -> Option<String> {
    if !matches!(rejection, Rejection::LotTooSmall | Rejection::InsufficientAvailable) {
        return None;
    }
    let (source, plant_id, location_id, asset_id, quantity, lot) = match body {
        Body::ReturnPurchase(it) => {
            let request = api::GetPurchaseRequest { purchase_id: it.purchase_id, consistency: None };
            let purchase = client.get_purchase(request).await.ok()?.purchase?;
            ("purchase's", purchase.plant_id, purchase.location_id, purchase.item_id, it.quantity, &it.lot)
        }
        Body::UndoCompletion(it) => {
            let request = api::GetWorkOrderRequest { work_order_id: it.work_order_id, ..Default::default() };
            let order = client.get_work_order(request).await.ok()?.work_order?.work_order?;
            ("work order's output", order.plant_id, order.output_id, order.product_id, it.good, &it.lot)
        }
        _ => return None,
    };
    let item = names.asset_by_id(asset_id).await.ok()?;
    let mut short = None;
    if !lot.is_empty() {
        let lots = stock::lots_of(client, location_id, asset_id, None).await.ok()?;
        let held = lots.iter().find(|held| held.lot == *lot).map_or(0, |held| held.quantity);
        short = (held < quantity).then(|| format!("{} of lot {lot}", with_code(held, &item)));
    }
    if short.is_none() {
        let request = api::ListStockRequest { plant_id, asset_id, location_id, ..Default::default() };
        let levels = client.list_stock(request).await.ok()?.stock;
        let here = levels.iter().flat_map(|level| &level.locations).find(|at| at.location_id == location_id);
        let (available, reserved) = here.map_or((0, 0), |at| (at.available, at.reserved));
        let reserved =
            if reserved > 0 { format!(" and {} reserved", with_code(reserved, &item)) } else { String::new() };
        // If the location has enough of the item, the rejection was caused by missing scrap or a missing by-product.
        short = (i128::from(available) < quantity.into())
            .then(|| format!("{} available{reserved}", with_code(available, &item)));
    }
    Some(format!(
        "The command requires {} at the {source} location {}, which currently has {}. If the goods were moved, move \
         them back with `inventory move`.",
        with_code(quantity, &item),
        name_or_number(&names.account_name(location_id).await, location_id),
        short?
    ))
}
