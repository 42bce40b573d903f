//! The behaviour of injected bugs in replication (see [`counterfoil_core::injected_bugs`]).

use futures::stream::BoxStream;
use futures::{Stream, StreamExt};
use openraft::errors::RPCError;
use openraft::raft::{AppendEntriesRequest, AppendResult, VoteRequest};

use crate::types::{LogId, TypeConfig};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_machine as machine;

/// On average, one in this many append streams gets fake acknowledgements instead of being sent.
const FAKED_ONE_IN: u64 = 4;

/// Decides at random whether to fake a follower's acknowledgements.
pub(crate) fn should_fake_acknowledgements() -> bool {
    machine::random().is_multiple_of(FAKED_ONE_IN)
}

/// Returns fake responses that acknowledge every request.
pub(crate) fn fake_acknowledgements<'s>(
    requests: impl Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + 's,
) -> BoxStream<'s, Result<AppendResult<TypeConfig>, RPCError<TypeConfig>>> {
    let last = |request: AppendEntriesRequest<TypeConfig>| {
        request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id)
    };
    requests.map(move |request| Ok(Ok(last(request)))).boxed()
}

/// Returns the vote request unchanged or, if the bug is active, claiming a log longer than any other.
pub(crate) fn ballot(request: VoteRequest<TypeConfig>) -> VoteRequest<TypeConfig> {
    if injected_bugs::is_active(Bug::LogEndClaimed) {
        let last = request.last_log_id.map(|last| LogId { index: u64::MAX / 2, ..last });
        return VoteRequest { last_log_id: last, ..request };
    }
    request
}
