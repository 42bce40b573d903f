//! `DisassembleProducts` and `WithdrawGoods`: commands whose [lots](crate::lots) depend on the history.
//!
//! The command is submitted as the caller wrote it, and the sequencer resolves it. Earlier releases wrote the lots into
//! the command, so a retry takes them from the first attempt's record.

use bytes::Bytes;
use tonic::{Request, Status};

use super::operation::{Attempt, Operation};
use super::service::{Operations, RpcResult};
use crate::errors::ApiError;
use crate::lots::{Failure, LotCommand, Selection};
use counterfoil_core::Command;
use counterfoil_core::command::{Body, Disassemble, LotResolution, Material, RecoveredPart};
use counterfoil_core::types::{AssetId, Code, CommandId, Quantity};
use counterfoil_proto::convert::{FromWire, Invalid, ToWire as _};
use counterfoil_proto::v1 as pb;
use pb::event::Body as Event;
use pb::withdraw_goods_request::Withdrawal;

impl Operations {
    pub(crate) async fn disassemble_products(
        &self,
        request: Request<pb::DisassembleProductsRequest>,
    ) -> RpcResult<pb::DisassembleProductsResponse> {
        self.run_on_leader(request, disassemble).await
    }

    pub(crate) async fn withdraw_goods(
        &self,
        request: Request<pb::WithdrawGoodsRequest>,
    ) -> RpcResult<pb::WithdrawGoodsResponse> {
        self.run_on_leader(request, withdraw).await
    }
}

async fn disassemble(
    operation: Operation,
    request: pb::DisassembleProductsRequest,
) -> Result<pb::DisassembleProductsResponse, Status> {
    let pb::DisassembleProductsRequest { id, location_id, product, recovered, options, release_reason } = request;
    let mut options = options.unwrap_or_default();
    options.all_parts |= recovered.is_empty();
    let options = Some(options).filter(|options| *options != pb::DisassemblyOptions::default());
    let wire = pb::Disassemble { location_id, product, recovered, options };
    let disassemble = Disassemble::from_wire(&wire, "").map_err(ApiError::from)?;
    let release_reason = Option::<Code>::from_wire(&release_reason, "release_reason").map_err(ApiError::from)?;
    let body = Body::Disassemble(Box::new(Disassemble { release_reason, ..disassemble }));
    let (result, selection) = execute(&operation, id, body).await?;
    Ok(pb::DisassembleProductsResponse {
        result: Some(result),
        merged_item_ids: selection.merged.to_wire(),
        search_truncated: selection.is_search_truncated,
    })
}

async fn withdraw(
    operation: Operation,
    request: pb::WithdrawGoodsRequest,
) -> Result<pb::WithdrawGoodsResponse, Status> {
    let body = match &request.withdrawal {
        Some(Withdrawal::UndoCompletion(it)) => FromWire::from_wire(it, "undo_completion").map(Body::UndoCompletion),
        Some(Withdrawal::ReturnPurchase(it)) => FromWire::from_wire(it, "return_purchase").map(Body::ReturnPurchase),
        None => Err(Invalid::missing("withdrawal")),
    };
    let (result, _) = execute(&operation, request.id, body.map_err(ApiError::from)?).await?;
    Ok(pb::WithdrawGoodsResponse { result: Some(result) })
}

async fn execute(operation: &Operation, id: Bytes, mut body: Body) -> Result<(pb::CommandResult, Selection), Status> {
    let attempt = operation.earlier(pb::CommandScope::Production, 0, &id).await?;
    let attempt = attempt.filter(Attempt::uses_id);
    let mut selection = Selection::default();
    if let Some(resolution) = attempt.as_ref().and_then(|attempt| recorded_resolution(&attempt.events)) {
        return Ok((retry_resolved(operation, id, body, resolution).await?, selection));
    }
    let resolution = match &attempt {
        Some(attempt) if attempt.result.rejection == 0 => recorded_lots(&attempt.events),
        _ => match operation.select_lots(LotCommand::of(&body).expect("the command has lots")).await {
            Ok(selected) => {
                selection = selected;
                Some(selection.resolution.clone())
            }
            Err(Failure::Denied) => None,
            Err(Failure::Rule(_, invalid)) => return Err(ApiError::from(invalid).into()),
            Err(Failure::Read(error)) => return Err(error.into()),
        },
    };
    if attempt.is_some() {
        match &mut body {
            // The ledger reports the shortage first. If stock has arrived since, it rejects the product as its own
            // part, so the products are never consumed without their parts.
            Body::Disassemble(it) if selection.resolution.rejection.is_some() => {
                it.options = None;
                it.recovered = vec![it.product];
            }
            other => make_explicit(other, resolution.as_ref()),
        }
    }
    Ok((submit(operation, id, body).await?, selection))
}

async fn submit(operation: &Operation, id: Bytes, body: Body) -> Result<pb::CommandResult, Status> {
    let wire: pb::Command = Command { id: CommandId(1), linked: false, body, annotations: None }.to_wire();
    operation.execute(id, wire.body.expect("a command has a body")).await
}

/// Retries a command that the sequencer resolved. An older client derived the parts and lots itself, with or without
/// the product's lot. The record does not show which form was sent, so the ledger compares each. The id is in use, so
/// none of them is executed.
async fn retry_resolved(
    operation: &Operation,
    id: Bytes,
    body: Body,
    resolution: LotResolution,
) -> Result<pb::CommandResult, Status> {
    let mut result = submit(operation, id.clone(), body.clone()).await?;
    for lot in [resolution.lot, None] {
        if result.rejection() != pb::Rejection::IdReused {
            break;
        }
        let mut explicit = body.clone();
        make_explicit(&mut explicit, Some(&LotResolution { lot, ..resolution.clone() }));
        result = submit(operation, id.clone(), explicit).await?;
    }
    Ok(result)
}

fn recorded_resolution(events: &[Event]) -> Option<LotResolution> {
    events.iter().find_map(|event| match event {
        Event::LotsResolved(recorded) => LotResolution::from_wire(recorded, "lots_resolved").ok(),
        _ => None,
    })
}

/// Returns the lots that an accepted command specified.
fn recorded_lots(events: &[Event]) -> Option<LotResolution> {
    let mut materials = events.iter().filter_map(|event| {
        let (item, quantity, lot) = match event {
            Event::StockMoved(it) => (it.asset_id, it.quantity, &it.lot),
            Event::CompletionUndone(it) => (it.work_order.as_ref()?.product_id, it.good, &it.lot),
            _ => return None,
        };
        Some(Material { component: AssetId(item), quantity: Quantity(quantity), lot: Code::new(lot) })
    });
    let lot = materials.next()?.lot;
    let parts = materials.map(|material| RecoveredPart { material, expires: None, source_lots: Vec::new() }).collect();
    Some(LotResolution { lot, parts, ..LotResolution::default() })
}

/// Writes a resolution into a retried command. It keeps any values that differ, so that the ledger reports the reused id.
fn make_explicit(body: &mut Body, resolution: Option<&LotResolution>) {
    let lot = resolution.and_then(|resolution| resolution.lot);
    let complete = |sent: &mut Disassemble| {
        let explicit = resolution.map(|resolution| sent.resolved(resolution));
        match explicit.filter(|explicit| agrees(sent, explicit)) {
            Some(explicit) => *sent = explicit,
            None => sent.options = None,
        }
    };
    match body {
        Body::UndoCompletion(it) => it.lot = it.lot.or(lot),
        Body::ReturnPurchase(it) => it.lot = it.lot.or(lot),
        Body::Disassemble(it) => complete(it),
        _ => unreachable!("{} has no lots to resolve", body.name()),
    }
}

/// Returns whether `explicit` can be the result of resolving `sent`. A record does not name the work order.
fn agrees(sent: &Disassemble, explicit: &Disassemble) -> bool {
    let options = sent.options.clone().unwrap_or_default();
    let is_same =
        |(sent, explicit): (&Material, &Material)| Material { lot: sent.lot.or(explicit.lot), ..*sent } == *explicit;
    is_same((&sent.product, &explicit.product))
        && (options.all_parts || sent.recovered.len() == explicit.recovered.len())
        && sent.recovered.iter().zip(&explicit.recovered).all(is_same)
        && options.part_lots.iter().all(|lot| explicit.recovered.iter().any(|part| part.lot == Some(*lot)))
}
