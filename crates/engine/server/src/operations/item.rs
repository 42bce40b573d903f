//! `SaveItem`: defines an item, or changes some of its planning parameters.

use tonic::{Request, Status};

use super::operation::{Operation, found, invalid, step_id};
use super::service::{Operations, RpcResult};
use counterfoil_core::production::records::Item;
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;
use pb::command::Body;
use pb::event::Body as Event;
use pb::lot_rule::Rule;

impl Operations {
    pub(crate) async fn save_item(&self, request: Request<pb::SaveItemRequest>) -> RpcResult<pb::SaveItemResponse> {
        self.edit(request, save).await
    }
}

async fn save(operation: Operation, request: pb::SaveItemRequest) -> Result<pb::SaveItemResponse, Status> {
    let asset_id = request.asset_id;
    let existing = found(operation.get_item(pb::GetItemRequest { asset_id, consistency: None }).await)?;
    let existing = existing.and_then(|response| response.item);
    check(&operation, &request, existing.is_none()).await?;
    let before = existing.unwrap_or_default();
    let result = match operation.earlier_production_event(&request.id).await? {
        Some(Event::ItemDefined(earlier)) => define(&operation, &request, earlier, request.fine_cost).await?,
        Some(Event::ItemUpdated(earlier)) if keeps_fixed_fields(&request, &before) => {
            update(&operation, &request, earlier.lot_rule).await?
        }
        _ if keeps_fixed_fields(&request, &before) => update(&operation, &request, before.lot_rule).await?,
        _ => {
            // `DefineItem` clears the exact cost, so an unchanged one must be set again.
            let kept = (request.standard_cost.is_none() && before.fine_cost > 0).then_some(before.fine_cost);
            define(&operation, &request, before.definition(), request.fine_cost.or(kept)).await?
        }
    };
    Ok(pb::SaveItemResponse { result: Some(result) })
}

async fn check(operation: &Operation, request: &pb::SaveItemRequest, is_new: bool) -> Result<(), Status> {
    for (field, is_missing) in [("currency_asset_id", request.currency_asset_id == 0), ("source", request.source == 0)]
    {
        if is_new && is_missing {
            let code = operation.asset_code(request.asset_id).await?;
            return Err(invalid(field, Reason::Missing, format!("is required, because {code} is not an item yet")));
        }
    }
    if request.currency_asset_id == 0 && standard_cost(request).is_some() {
        return Err(invalid("currency_asset_id", Reason::Missing, "is required with a cost"));
    }
    if request.lot_rule.is_some() && request.lot_minimum.or(request.lot_multiple).is_some() {
        return Err(invalid("lot_rule", Reason::NotAllowed, "must not be set with lot_minimum or lot_multiple"));
    }
    Ok(())
}

/// Returns whether the currency and lot tracking stay as they are. `UpdateItem` cannot set them, and the ledger rejects
/// a `DefineItem` that changes them.
fn keeps_fixed_fields(request: &pb::SaveItemRequest, before: &pb::Item) -> bool {
    [0, before.currency_asset_id].contains(&request.currency_asset_id)
        && request.lot_tracked.is_none_or(|tracked| tracked == before.lot_tracked)
}

async fn update(
    operation: &Operation,
    request: &pb::SaveItemRequest,
    rule_before: Option<pb::LotRule>,
) -> Result<pb::CommandResult, Status> {
    let describe = pb::DescribeItem { asset_id: request.asset_id, fine_cost: request.fine_cost, ..Default::default() };
    let command = pb::UpdateItem {
        describe: Some(describe),
        source: request.source,
        lead_days: request.lead_days,
        lot_rule: lot_rule(request, rule_before),
        safety_stock: request.safety_stock,
        reorder_point: request.reorder_point,
        standard_cost: standard_cost(request),
        phantom: request.phantom,
        ..Default::default()
    };
    operation.execute(request.id.clone(), Body::UpdateItem(Box::new(command))).await
}

/// Sends the whole definition, and then the exact cost. Returns the first rejection, or else the definition's result.
async fn define(
    operation: &Operation,
    request: &pb::SaveItemRequest,
    before: pb::DefineItem,
    fine_cost: Option<u64>,
) -> Result<pb::CommandResult, Status> {
    let command = pb::DefineItem {
        asset_id: request.asset_id,
        source: if request.source == 0 { before.source } else { request.source },
        lead_days: request.lead_days.unwrap_or(before.lead_days),
        lot_rule: lot_rule(request, before.lot_rule).or(before.lot_rule),
        safety_stock: request.safety_stock.unwrap_or(before.safety_stock),
        reorder_point: request.reorder_point.unwrap_or(before.reorder_point),
        standard_cost: standard_cost(request).unwrap_or(before.standard_cost),
        currency_asset_id: match request.currency_asset_id {
            0 => before.currency_asset_id,
            currency => currency,
        },
        lot_tracked: request.lot_tracked.unwrap_or(before.lot_tracked),
        phantom: request.phantom.unwrap_or(before.phantom),
        clear: Some(pb::ClearedSettings { all: true, ..Default::default() }),
    };
    let id = step_id(b"fine cost", &request.id, &[]);
    // An identical plain `DefineItem` does not show that its sender also requested this exact cost.
    let earlier = |id| operation.earlier(pb::CommandScope::Production, 0, id);
    let is_strict = fine_cost.is_some()
        && earlier(&id).await?.is_none()
        && earlier(&request.id).await?.is_none_or(|attempt| !attempt.predates_hashes);
    let defined = if is_strict {
        operation.execute_strictly(request.id.clone(), Body::DefineItem(command)).await?
    } else {
        operation.execute(request.id.clone(), Body::DefineItem(command)).await?
    };
    if defined.rejection != 0 || fine_cost.is_none() {
        return Ok(defined);
    }
    let describe = pb::DescribeItem { asset_id: request.asset_id, fine_cost, ..Default::default() };
    let described = operation.execute(id, Body::DescribeItem(Box::new(describe))).await?;
    Ok(if described.rejection == 0 { defined } else { described })
}

fn standard_cost(request: &pb::SaveItemRequest) -> Option<u64> {
    request.standard_cost.or(request.fine_cost.map(|cost| cost / Item::FINE_COST_UNIT))
}

/// Returns the new lot rule, if the request changes it.
fn lot_rule(request: &pb::SaveItemRequest, before: Option<pb::LotRule>) -> Option<pb::LotRule> {
    if request.lot_minimum.is_none() && request.lot_multiple.is_none() {
        return request.lot_rule;
    }
    let kept = match before.and_then(|before| before.rule) {
        Some(Rule::Multiple(rule)) => rule,
        _ => pb::MultipleLot { minimum: 0, multiple: 1 },
    };
    let rule = pb::MultipleLot {
        minimum: request.lot_minimum.unwrap_or(kept.minimum),
        multiple: request.lot_multiple.unwrap_or(kept.multiple),
    };
    Some(pb::LotRule { rule: Some(Rule::Multiple(rule)) })
}
