//! Finds and defines items. [`Client::save_item`] and [`Client::edit_item_details`] change single fields.

use bytes::Bytes;
use counterfoil_vocabulary::types::CommandId;
use tonic::Code;

use crate::error::required;
use crate::{Client, ClientError, api, id_to_bytes};

/// Defines an item with a cost in millionths of the currency's smallest unit.
///
/// # Errors
/// Returns an error if the request fails. It is safe to retry with the same `id`.
pub async fn define_with_fine_cost(
    client: &Client,
    id: CommandId,
    item: api::DefineItem,
    fine_cost: u64,
) -> Result<api::CommandResult, ClientError> {
    define_with_fine_cost_and_key(client, id_to_bytes(id), item, fine_cost).await
}

/// Like [`define_with_fine_cost`], with an encoded id or text key.
///
/// # Errors
/// Returns the same errors as [`define_with_fine_cost`].
pub async fn define_with_fine_cost_and_key(
    client: &Client,
    key: Bytes,
    item: api::DefineItem,
    fine_cost: u64,
) -> Result<api::CommandResult, ClientError> {
    let request = api::SaveItemRequest {
        id: key,
        asset_id: item.asset_id,
        source: item.source,
        currency_asset_id: item.currency_asset_id,
        lead_days: Some(item.lead_days),
        lot_rule: Some(item.lot_rule.unwrap_or_default()),
        safety_stock: Some(item.safety_stock),
        reorder_point: Some(item.reorder_point),
        standard_cost: Some(item.standard_cost),
        fine_cost: Some(fine_cost),
        lot_tracked: Some(item.lot_tracked),
        phantom: Some(item.phantom),
        ..Default::default()
    };
    required(client.save_item(request).await?.result)
}

/// Returns the item of an asset, or `None` if the asset is not an item.
///
/// # Errors
/// Returns an error if the request fails.
pub async fn find(client: &Client, asset_id: u32) -> Result<Option<api::Item>, ClientError> {
    match client.get_item(api::GetItemRequest { asset_id, consistency: None }).await {
        Err(ClientError::Refused(refusal)) if refusal.code == Code::NotFound => Ok(None),
        response => Ok(response?.item),
    }
}

/// Returns the command that reproduces an item's current definition. The command has the rounded standard cost, but not
/// the item's more precise `fine_cost`.
#[must_use]
pub fn definition(item: &api::Item) -> api::DefineItem {
    item.definition()
}

/// Returns an item's units with a new stock unit, if one is given, and optionally without its conversions.
/// [`api::DescribeItem`] replaces the units as a whole, so a partial change must include the parts that remain.
#[must_use]
pub fn merge_units(item: api::Item, stock_unit: Option<String>, clear_conversions: bool) -> api::Units {
    let mut units = item.details.and_then(|details| details.units).unwrap_or_default();
    units.edit(stock_unit, clear_conversions, &[]);
    units
}
