//! Changes to items that take several commands or depend on the item's current details.

use bytes::Bytes;
use counterfoil_core::types::CommandId;
use counterfoil_proto::convert::keys;
use tonic::Code;

use crate::api::command::Body;
use crate::{Client, ClientError, api, derived_id, id_to_bytes};

/// The reason why [`define_with_fine_cost`] failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FineCostError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The command requires this feature level, and the cluster runs at a lower one. Nothing was changed.
    #[error("a cost with more decimal places than its currency requires feature level {0}")]
    FeatureLevel(u32),
}

/// Defines an item and, if that succeeds, sets its cost in millionths of the currency's smallest unit with a second
/// command. Returns the second command's result if that command is rejected, and otherwise the definition's.
///
/// # Errors
/// Returns an error if the cluster's feature level is too low or a request fails. It is safe to retry with the same
/// `id`.
pub async fn define_with_fine_cost(
    client: &Client,
    id: CommandId,
    item: api::DefineItem,
    fine_cost: u64,
) -> Result<api::CommandResult, FineCostError> {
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
) -> Result<api::CommandResult, FineCostError> {
    let id = keys::id_of(&key);
    let since = counterfoil_core::command::Body::DescribeItem(Box::default()).since();
    if client.get_status(api::GetStatusRequest::default()).await?.feature_level < since {
        return Err(FineCostError::FeatureLevel(since));
    }
    let describe = api::DescribeItem { asset_id: item.asset_id, fine_cost: Some(fine_cost), ..Default::default() };
    let command = |id, body| api::Command { id, linked: false, body: Some(body) };
    let defined = client.execute(command(key, Body::DefineItem(item))).await?;
    if defined.rejection != 0 {
        return Ok(defined);
    }
    let describe_id = id_to_bytes(derived_id(&[b"fine cost", &id_to_bytes(id)]));
    let described = client.execute(command(describe_id, Body::DescribeItem(Box::new(describe)))).await?;
    Ok(if described.rejection == 0 { defined } else { described })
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
    api::DefineItem {
        asset_id: item.asset_id,
        source: item.source,
        lead_days: item.lead_days,
        lot_rule: item.lot_rule,
        safety_stock: item.safety_stock,
        reorder_point: item.reorder_point,
        standard_cost: item.standard_cost,
        currency_asset_id: item.currency_asset_id,
        lot_tracked: item.lot_tracked,
        phantom: item.phantom,
    }
}

/// Returns an item's units with a new stock unit, if one is given, and optionally without its conversions.
/// [`api::DescribeItem`] replaces the units as a whole, so a partial change must include the parts that remain.
#[must_use]
pub fn merge_units(item: api::Item, stock_unit: Option<String>, clear_conversions: bool) -> api::Units {
    let mut units = item.details.and_then(|details| details.units).unwrap_or_default();
    units.stock_unit = stock_unit.unwrap_or(units.stock_unit);
    if clear_conversions {
        units.conversions.clear();
    }
    units
}
