//! `QuarantineRecall`: quarantines every lot that a recall finds.
//!
//! Products can be made in the meantime, so the recall repeats until it finds no further lot. The lots' status is the
//! only record of progress, so any node can continue an interrupted call.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use tonic::{Code, Request, Response, Status};

use super::operation::Operation;
use super::service::{Operations, RpcResult};
use crate::errors::ApiError;
use counterfoil_core::types::{self, CommandId};
use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::convert::{FromWire as _, id_bytes};
use counterfoil_proto::v1 as pb;

/// The number of quarantines that are in flight together.
const LOTS_PER_STEP: usize = 64;

/// A call that has made progress returns after this long, so that a large recall does not reach the call's deadline.
const CALL_DURATION: Duration = Duration::from_secs(2);

impl Operations {
    pub(crate) async fn quarantine_recall(
        &self,
        request: Request<pb::QuarantineRecallRequest>,
    ) -> RpcResult<pb::QuarantineRecallResponse> {
        quarantine_all(self.begin(&request)?, request.into_inner()).await.map(Response::new)
    }
}

async fn quarantine_all(
    operation: Operation,
    request: pb::QuarantineRecallRequest,
) -> Result<pb::QuarantineRecallResponse, Status> {
    let pb::QuarantineRecallRequest { asset_id, lot, reason } = request;
    types::Code::from_wire(&reason, "reason").map_err(ApiError::from)?;
    let unfinished = pb::QuarantineRecallResponse { more: true, ..Default::default() };
    let mut done = BTreeSet::new();
    let mut first_progress: Option<Instant> = None;
    loop {
        let recall =
            operation.get_recall(pb::GetRecallRequest { asset_id, lot: lot.clone(), consistency: None }).await?;
        let mut due = lots_to_quarantine(&recall);
        due.retain(|terms| done.insert((terms.asset_id, terms.lot.clone())));
        // The first lot is a step of its own, so that a caller without permission is denied only once.
        let Some((first, rest)) = due.split_at_checked(1) else {
            return Ok(pb::QuarantineRecallResponse { recall: Some(recall), ..Default::default() });
        };
        for step in std::iter::once(first).chain(rest.chunks(LOTS_PER_STEP)) {
            if first_progress.is_some_and(|time| time.elapsed() > CALL_DURATION) {
                return Ok(unfinished);
            }
            for result in join_all(step.iter().map(|terms| quarantine(&operation, terms, &reason))).await {
                let rejection = match result {
                    Err(error) if error.code() == Code::ResourceExhausted && first_progress.is_some() => {
                        return Ok(unfinished);
                    }
                    result => result?.rejection,
                };
                if rejection != 0 {
                    return Ok(pb::QuarantineRecallResponse { rejection, ..Default::default() });
                }
            }
            if !step[0].quarantined {
                first_progress.get_or_insert_with(Instant::now);
            }
        }
    }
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

async fn quarantine(operation: &Operation, terms: &pb::LotTerms, reason: &str) -> Result<pb::CommandResult, Status> {
    let id = CommandId((u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1)));
    let change = Some(pb::set_lot::Change::Quarantine(reason.to_owned()));
    let command = pb::SetLot { asset_id: terms.asset_id, lot: terms.lot.clone(), change };
    operation.execute(id_bytes(id), pb::command::Body::SetLot(command)).await
}
