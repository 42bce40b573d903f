//! Explains the rejections that a lot's expiry date or quarantine causes.

use crate::api::command::Body;
use crate::api::receive_goods::Receipt;
use crate::api::right::Over;
use crate::api::{self, Rejection};
use crate::names::Names;
use crate::{Client, dates, stock};

/// The number of a location's lots that one lookup reads: the largest page.
const LOTS_SEARCHED: u32 = 1_000;

/// Returns the status of the lot that caused a rejection, or the way to unblock it.
pub async fn details(client: &Client, names: &mut Names, body: &Body, rejection: Rejection) -> Option<String> {
    match (rejection, body) {
        (Rejection::LotExpiryDiffers, Body::ReceiveGoods(receive)) => {
            let terms = match receive.receipt.as_ref()? {
                Receipt::Stock(it) => terms_of(client, names, it.location_id, it.asset_id, &it.lot).await?,
                Receipt::Purchase(it) => {
                    let request = api::GetPurchaseRequest { purchase_id: it.purchase_id, consistency: None };
                    let purchase = client.get_purchase(request).await.ok()?.purchase?;
                    terms_of(client, names, purchase.location_id, purchase.item_id, &it.receipt.as_ref()?.lot).await?
                }
            };
            let undated = "already has goods without an expiry date. Use another lot number, or set the lot's date";
            stock::describe_expiry(&terms)
                .or_else(|| Some(format!("Lot {} {undated} with `inventory expiry`.", terms.lot)))
        }
        (Rejection::LotBlocked, Body::IssueStock(it)) => {
            let terms = terms_of(client, names, it.location_id, it.asset_id, &it.lot).await?;
            let expired =
                terms.expires_day.filter(|_| terms.expired).map(|day| format!("expired on {}", dates::format(day)));
            let causes: Vec<String> =
                expired.into_iter().chain(terms.quarantined.then(|| "is in quarantine".to_owned())).collect();
            (!causes.is_empty()).then(|| format!("Lot {} {}.", terms.lot, causes.join(" and ")))
        }
        (Rejection::SourceBlocked, Body::Disassemble(_)) => {
            Some("To recover the parts for use, disassemble with --release REASON.".to_owned())
        }
        (Rejection::SourceBlocked, Body::CompleteWorkOrder(it)) => Some(blocked_order(it.work_order_id)),
        (Rejection::SourceBlocked, Body::ReportOperation(it)) => Some(blocked_order(it.work_order_id)),
        _ => None,
    }
}

fn blocked_order(id: u64) -> String {
    format!("Return the blocked material, or accept it with `inventory release --work-order {id}`.")
}

/// Returns a lot's expiry date and quarantine status. For a caller who may not read everything, only the first
/// [`LOTS_SEARCHED`] lots of the location are searched.
async fn terms_of(
    client: &Client,
    names: &mut Names,
    location_id: u64,
    asset_id: u32,
    lot: &str,
) -> Option<api::LotTerms> {
    if names.caller().await.ok()?.reads(Over::Everything(true)) {
        return stock::lot_terms(client, asset_id, lot).await.ok();
    }
    let of = Some(api::list_lots_request::Of::AccountId(location_id));
    let page = Some(api::Page { size: LOTS_SEARCHED, ..Default::default() });
    let lots = client.list_lots(api::ListLotsRequest { asset_id, of, page, consistency: None }).await.ok()?.lots;
    lots.into_iter().find(|held| held.lot == lot).map(stock::terms_of)
}
