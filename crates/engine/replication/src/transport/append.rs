//! A pipelined AppendEntries stream to one follower, with stall detection.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures::stream::{BoxStream, unfold};
use futures::{Stream, StreamExt};
use openraft::errors::RPCError;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult};
use tokio::time::{Instant, timeout};
use tonic::metadata::MetadataValue;
use tonic::{Request, Streaming};

use crate::membership::roster::Roster;
use crate::transport::arrival::REPORTS_METADATA;
use crate::transport::commit_piggyback;
use crate::transport::peers::{Client, Peers, unreachable};
use crate::transport::wire;
use crate::types::{NodeId, TypeConfig};
use counterfoil_proto::raft::v1 as pb;

/// The requests in flight.
#[derive(Debug, Default)]
struct InFlight {
    count: u64,
    /// The time at which the wait for the next response began. Meaningless if no request is in flight.
    since: Option<Instant>,
}

/// The requests in flight, shared by both directions of a stream.
#[derive(Debug, Clone, Default)]
struct Progress(Arc<Mutex<InFlight>>);

impl Progress {
    fn sent(&self, now: Instant) {
        let mut in_flight = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        in_flight.count += 1;
        in_flight.since.get_or_insert(now);
    }

    fn responded(&self, now: Instant) {
        let mut in_flight = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        in_flight.count = in_flight.count.saturating_sub(1);
        in_flight.since = (in_flight.count > 0).then_some(now);
    }

    /// Restarts the wait, because the follower is still receiving a request.
    fn advanced(&self, now: Instant) {
        if let Some(since) = &mut self.0.lock().unwrap_or_else(PoisonError::into_inner).since {
            *since = now;
        }
    }

    /// Returns how much of `limit` remains for the next response, or `None` if the response is overdue.
    fn left(&self, limit: Duration, now: Instant) -> Option<Duration> {
        let since = self.0.lock().unwrap_or_else(PoisonError::into_inner).since;
        match since {
            None => Some(limit),
            Some(since) => limit.checked_sub(now.saturating_duration_since(since)).filter(|left| !left.is_zero()),
        }
    }
}

/// Opens a stream that sends `input` without waiting for responses, which arrive in order. The stream fails if the
/// follower makes no progress for too long, so that a paused follower does not keep the leader from purging its log.
pub(crate) async fn open<'s, S>(
    mut client: Client,
    peers: Peers,
    target: NodeId,
    mut input: S,
) -> Result<BoxStream<'s, Result<AppendResult<TypeConfig>, RPCError<TypeConfig>>>, RPCError<TypeConfig>>
where
    S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + Unpin + 'static,
{
    let Some(first) = input.next().await else { return Ok(futures::stream::empty().boxed()) };
    peers.check_not_paused()?;
    let (route, term) = (peers.route(target), first.vote.leader_id.term);
    let progress = Progress::default();
    let sent = progress.clone();
    // Only the first request carries the last entry that the follower acknowledged, so that the follower can check that
    // it still has that entry. Later acknowledgements are this stream's own responses and need no such check.
    let mut acknowledged = peers.roster().acknowledged(target, term);
    let input = commit_piggyback::piggyback_commits(input, peers.commit_flush().clone());
    let requests = futures::stream::iter([first]).chain(input).map(move |request| {
        sent.sent(Instant::now());
        wire::append(&route, request, acknowledged.take(), None)
    });
    let mut requests = Request::new(requests);
    requests.metadata_mut().insert(REPORTS_METADATA, MetadataValue::from_static("1"));
    let config = peers.config();
    let replies = match timeout(config.connect_timeout + config.call_timeout, client.append(requests)).await {
        Ok(Ok(response)) => response.into_inner(),
        Ok(Err(status)) => {
            peers.refused(target, &status);
            return Err(unreachable(&status));
        }
        Err(_) => return Err(unreachable(&"timed out opening the append stream")),
    };
    let state = Some(ResponseStream { replies, progress, peers, target, term });
    Ok(unfold(state, next_response).boxed())
}

/// The responses of one stream, all from one term.
struct ResponseStream {
    replies: Streaming<pb::AppendResponse>,
    progress: Progress,
    peers: Peers,
    target: NodeId,
    term: u64,
}

type AppendOutcome = Result<AppendResult<TypeConfig>, RPCError<TypeConfig>>;

/// Parses a follower's response to an append. Returns an error instead if the response shows that the follower has
/// unexpectedly lost entries.
///
/// Only a follower under repair may be missing entries that it acknowledged. openraft would accept such a loss from any
/// follower, so this function must not pass on such a response from any other follower. `last` is the last index of
/// this leader's log.
pub(crate) fn read_response(
    response: pb::AppendResponse,
    roster: &Roster,
    from: (NodeId, u64),
    last: u64,
) -> AppendOutcome {
    let (from, term) = from;
    let repair = response.repair;
    let reply = wire::parse_append_response(response).map_err(|error| unreachable(&error))?;
    match &reply {
        Err(AppendError::HigherVote(_)) => return Ok(reply),
        _ if repair == 0 => roster.clear_repair(from),
        _ => roster.under_repair(from, term, repair, last),
    }
    match &reply {
        Ok(matched) => roster.acknowledge(from, term, *matched),
        Err(AppendError::Conflict { .. }) if repair != 0 => roster.reset_acknowledged(from),
        Err(AppendError::Conflict { log_id, .. }) if roster.reverted(from, term, *log_id) => {
            return Err(unreachable(&"the follower is missing entries that it acknowledged"));
        }
        Err(_) => {}
    }
    Ok(reply)
}

async fn next_response(state: Option<ResponseStream>) -> Option<(AppendOutcome, Option<ResponseStream>)> {
    let mut state = state?;
    let limit = state.peers.config().append_timeout;
    loop {
        let Some(left) = state.progress.left(limit, Instant::now()) else {
            tracing::warn!(node = state.target, "replication made no progress for {limit:?}; reopening the stream");
            return Some((Err(unreachable(&"the follower does not respond")), None));
        };
        match timeout(left, state.replies.message()).await {
            // A timeout is not a failure by itself, because there may be no request in flight. Check the deadline
            // again.
            Err(_) => {}
            Ok(Ok(None)) => return None,
            Ok(Ok(Some(pb::AppendResponse { result: None, .. }))) => state.progress.advanced(Instant::now()),
            Ok(Ok(Some(response))) => {
                state.progress.responded(Instant::now());
                let reply =
                    read_response(response, state.peers.roster(), (state.target, state.term), state.peers.last_index());
                let state = reply.is_ok().then_some(state);
                return Some((reply, state));
            }
            Ok(Err(status)) => {
                state.peers.refused(state.target, &status);
                return Some((Err(unreachable(&status)), None));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_requests_in_flight_can_stall() {
        let limit = Duration::from_secs(1);
        let progress = Progress::default();
        let start = Instant::now();
        let at = |millis| start + Duration::from_millis(millis);
        assert!(progress.left(limit, at(9_000)).is_some(), "no request is in flight");
        progress.sent(at(9_000));
        progress.sent(at(9_000));
        progress.responded(at(9_900));
        assert!(progress.left(limit, at(10_800)).is_some(), "a response arrived in the meantime");
        assert!(progress.left(limit, at(10_901)).is_none(), "the second request is overdue");
        progress.responded(at(10_901));
        assert!(progress.left(limit, at(10_901)).is_some());
    }
}
