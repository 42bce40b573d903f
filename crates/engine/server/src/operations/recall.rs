//! `QuarantineRecall`: quarantines every lot that a recall finds.
//!
//! Products can be made in the meantime, so the recall repeats until it finds no further lot. The lots' status is the
//! only record of progress, so any node can continue an interrupted call. The last command quarantines the recalled lot
//! again under the caller's id. A result for that id means that the recall has ended, so a late retry changes nothing.
//! A plain quarantine is the same command, so a marker with a derived id precedes it and identifies the recall.

use std::collections::BTreeSet;

use bytes::Bytes;
use futures::future::join_all;
use tonic::{Code, Request, Response, Status};

use super::operation::{Attempt, Operation, step_id};
use super::service::{Operations, RpcResult};
use crate::errors::ApiError;
use counterfoil_core::types::{self, CommandId};
use counterfoil_machine as machine;
use counterfoil_proto::convert::{FromWire as _, id_bytes};
use counterfoil_proto::v1 as pb;

/// The number of quarantines that are in flight together.
const LOTS_PER_STEP: usize = 64;

/// A call starts no further step after this many new quarantines, so that a large recall does not reach its deadline.
const LOTS_PER_CALL: usize = 512;

impl Operations {
    pub(crate) async fn quarantine_recall(
        &self,
        request: Request<pb::QuarantineRecallRequest>,
    ) -> RpcResult<pb::QuarantineRecallResponse> {
        let operation = self.begin(&request)?;
        let mut quarantined = 0;
        let response = quarantine_all(&operation, request.into_inner(), &mut quarantined).await;
        match response {
            Err(error) if error.code() == Code::ResourceExhausted && quarantined > 0 => Ok(Response::new(unfinished())),
            response => response.map(Response::new),
        }
    }
}

async fn quarantine_all(
    operation: &Operation,
    request: pb::QuarantineRecallRequest,
    quarantined: &mut usize,
) -> Result<pb::QuarantineRecallResponse, Status> {
    let pb::QuarantineRecallRequest { id, asset_id, lot, reason } = request;
    types::Code::from_wire(&reason, "reason").map_err(ApiError::from)?;
    let has_ended = is_used(operation, &id).await?;
    let marker = step_id(b"recall", &id, &[]);
    let has_marker = is_used(operation, &marker).await?;
    if has_ended && !has_marker {
        return Ok(rejected(pb::Rejection::IdReused.into()));
    }
    let mut done = BTreeSet::new();
    let recall = loop {
        let recall =
            operation.get_recall(pb::GetRecallRequest { asset_id, lot: lot.clone(), consistency: None }).await?;
        let mut due = lots_to_quarantine(&recall);
        due.retain(|terms| done.insert((terms.asset_id, terms.lot.clone())));
        if has_ended || due.is_empty() {
            break recall;
        }
        // The first lot is a step of its own, so that a caller without permission is denied only once.
        let (first, rest) = due.split_at(1);
        for step in std::iter::once(first).chain(rest.chunks(LOTS_PER_STEP)) {
            if *quarantined >= LOTS_PER_CALL {
                return Ok(unfinished());
            }
            let commands =
                step.iter().map(|it| operation.execute(random_id(), quarantine(it.asset_id, &it.lot, &reason)));
            for result in join_all(commands).await {
                let rejection = result?.rejection;
                if rejection != 0 {
                    return Ok(rejected(rejection));
                }
            }
            *quarantined += step.iter().filter(|terms| !terms.quarantined).count();
        }
    };
    if !has_marker {
        let rejection = operation.execute(marker, quarantine(asset_id, &lot, &reason)).await?.rejection;
        if rejection != 0 {
            return Ok(rejected(rejection));
        }
    }
    let result = operation.execute(id, quarantine(asset_id, &lot, &reason)).await?;
    Ok(pb::QuarantineRecallResponse {
        recall: (result.rejection == 0).then_some(recall),
        more: false,
        rejection: result.rejection,
        duplicate: result.duplicate,
    })
}

async fn is_used(operation: &Operation, id: &Bytes) -> Result<bool, Status> {
    Ok(operation.earlier(pb::CommandScope::Production, 0, id).await?.as_ref().is_some_and(Attempt::uses_id))
}

fn rejected(rejection: i32) -> pb::QuarantineRecallResponse {
    pb::QuarantineRecallResponse { rejection, ..Default::default() }
}

fn unfinished() -> pb::QuarantineRecallResponse {
    pb::QuarantineRecallResponse { more: true, ..Default::default() }
}

/// Returns the lots that are not quarantined, nearest first, and then the quarantined lots that open work orders hold.
/// Those may have been released for an order, and quarantining them again withdraws the release.
fn lots_to_quarantine(recall: &pb::GetRecallResponse) -> Vec<pb::LotTerms> {
    let issued: BTreeSet<_> = recall.issued_lots.iter().map(|it| (it.asset_id, it.lot.as_str())).collect();
    let mut lots: Vec<_> = recall.lots.iter().filter_map(|lot| lot.terms.clone()).collect();
    lots.retain(|terms| !terms.quarantined || issued.contains(&(terms.asset_id, terms.lot.as_str())));
    lots.sort_by_key(|terms| terms.quarantined);
    lots
}

fn quarantine(asset_id: u32, lot: &str, reason: &str) -> pb::command::Body {
    let change = Some(pb::set_lot::Change::Quarantine(reason.to_owned()));
    pb::command::Body::SetLot(pb::SetLot { asset_id, lot: lot.to_owned(), change })
}

fn random_id() -> Bytes {
    id_bytes(CommandId((u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1))))
}
