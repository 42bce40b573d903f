//! `QuarantineRecall`: quarantines every lot that a recall finds.
//!
//! Products can be made in the meantime, so the recall repeats until it finds no further lot. The lots' status is the
//! record of progress, so any node can continue an interrupted call. A node also remembers the page at which it stopped.
//!
//! The last command quarantines the recalled lot
//! again under the caller's id. A result for that id means that the recall has ended, so a late retry changes nothing.
//! A plain quarantine is the same command, so a marker with a derived id precedes it and identifies the recall.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::join_all;
use tonic::{Code, Request, Response, Status};

use super::operation::{Attempt, Operation, random_id, step_id};
use super::service::{Operations, RpcResult};
use crate::errors::ApiError;
use counterfoil_core::types;
use counterfoil_proto::convert::FromWire as _;
use counterfoil_proto::v1 as pb;

/// The number of quarantines that are in flight together.
const LOTS_PER_STEP: usize = 64;

/// A call starts no further page after this many new quarantines, so that a large recall does not reach its deadline.
const LOTS_PER_CALL: usize = 512;

/// A call reads at most this many pages of the recall.
const PAGES_PER_CALL: usize = 32;

/// The position of a recall between two calls.
#[derive(Debug, Clone, Default)]
struct Progress {
    /// The token of the next page of the current pass.
    token: String,
    /// Whether an earlier pass has ended.
    is_repeated: bool,
    /// Whether the current pass has quarantined a lot.
    has_changes: bool,
    /// The number of lots that the current call has newly quarantined.
    quarantined: usize,
}

impl Operations {
    pub(crate) async fn quarantine_recall(
        &self,
        request: Request<pb::QuarantineRecallRequest>,
    ) -> RpcResult<pb::QuarantineRecallResponse> {
        let operation = self.begin(&request)?;
        let request = request.into_inner();
        let earlier: Arc<Progress> = self.recalls.get(&request).unwrap_or_default();
        let mut progress = Progress { quarantined: 0, ..Progress::clone(&earlier) };
        let response = match quarantine_all(&operation, request.clone(), &mut progress).await {
            Err(error) if error.code() == Code::ResourceExhausted && progress.quarantined > 0 => unfinished(),
            response => response?,
        };
        if response.more {
            self.recalls.put(request, Arc::new(progress), size_of::<Progress>());
        }
        Ok(Response::new(response))
    }
}

/// Quarantines the lots page by page, until a pass finds none. Returns a response if the call must end before that.
async fn quarantine_pages(
    operation: &Operation,
    request: &pb::QuarantineRecallRequest,
    progress: &mut Progress,
) -> Result<Option<pb::QuarantineRecallResponse>, Status> {
    for _ in 0..PAGES_PER_CALL {
        let page = Some(pb::Page { size: LOTS_PER_CALL as u32, token: progress.token.clone(), descending: false });
        let list =
            pb::ListRecallRequest { asset_id: request.asset_id, lot: request.lot.clone(), page, consistency: None };
        let page = operation.list_recall(list).await?;
        let due = lots_to_quarantine(&page.entries, !progress.is_repeated);
        progress.has_changes |= !due.is_empty();
        // The first lot is a step of its own, so that a caller without permission is denied only once.
        let (first, rest) = due.split_at(due.len().min(1));
        for step in std::iter::once(first).chain(rest.chunks(LOTS_PER_STEP)) {
            let commands = step.iter().map(|it| quarantine(it.asset_id, &it.lot, &request.reason));
            for result in join_all(commands.map(|command| operation.execute(random_id(), command))).await {
                let rejection = result?.rejection;
                if rejection != 0 {
                    return Ok(Some(rejected(rejection)));
                }
            }
            progress.quarantined += step.iter().filter(|terms| !terms.quarantined).count();
        }
        progress.token = page.next_page_token;
        if progress.token.is_empty() {
            progress.is_repeated = true;
            if !std::mem::take(&mut progress.has_changes) {
                return Ok(None);
            }
        }
        if page.entries.is_empty() || progress.quarantined >= LOTS_PER_CALL {
            break;
        }
    }
    Ok(Some(unfinished()))
}

async fn quarantine_all(
    operation: &Operation,
    request: pb::QuarantineRecallRequest,
    progress: &mut Progress,
) -> Result<pb::QuarantineRecallResponse, Status> {
    let pb::QuarantineRecallRequest { id, asset_id, lot, reason } = request.clone();
    types::Code::from_wire(&reason, "reason").map_err(ApiError::from)?;
    let has_ended = is_used(operation, &id).await?;
    let marker = step_id(b"recall", &id, &[]);
    let has_marker = is_used(operation, &marker).await?;
    if has_ended && !has_marker {
        return Ok(rejected(pb::Rejection::IdReused.into()));
    }
    if !has_ended && let Some(response) = quarantine_pages(operation, &request, progress).await? {
        return Ok(response);
    }
    let recall = operation.get_recall(pb::GetRecallRequest { asset_id, lot: lot.clone(), consistency: None }).await?;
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

/// Returns the lots that are not quarantined, nearest first. The first pass adds the quarantined lots that open work
/// orders hold. Those may have been released for an order, and quarantining them again withdraws the release.
fn lots_to_quarantine(entries: &[pb::RecallEntry], is_first_pass: bool) -> Vec<pb::LotTerms> {
    let due = |entry: &pb::RecallEntry| {
        let may_be_released = is_first_pass && !entry.issued_lots.is_empty();
        entry.lot.as_ref()?.terms.clone().filter(|terms| !terms.quarantined || may_be_released)
    };
    let mut lots: Vec<_> = entries.iter().filter_map(due).collect();
    lots.sort_by_key(|terms| terms.quarantined);
    lots
}

fn quarantine(asset_id: u32, lot: &str, reason: &str) -> pb::command::Body {
    let change = Some(pb::set_lot::Change::Quarantine(reason.to_owned()));
    pb::command::Body::SetLot(pb::SetLot { asset_id, lot: lot.to_owned(), change })
}
