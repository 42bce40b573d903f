//! Refuses requests that would be served without one of their fields.
//!
//! Protobuf decoders skip unknown fields, so a trailing stop could become a plain market order. This node would skip the
//! fields of a newer client. During a rolling upgrade, an older leader would skip the fields that this node forwards.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use futures::{Stream, StreamExt as _};
use prost::Message as _;
use tonic::{Code, Request};

use crate::auth::authenticate::Caller;
use crate::auth::freshness::Freshness;
use crate::errors::{ApiError, session_error};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::rpc::{Incoming, UnknownField};
use counterfoil_proto::shape::Shaped as _;
use counterfoil_proto::v1 as pb;

impl From<UnknownField> for ApiError {
    fn from(UnknownField(path): UnknownField) -> Self {
        let message = "is a field number that this version does not know: leave it out, or upgrade the cluster";
        Invalid::new(&path, Reason::UnknownField, message).into()
    }
}

/// Refuses a request that has an unknown field.
///
/// # Errors
/// Returns an error that names the field.
pub fn refuse_unknown_in<R>(request: &Request<R>) -> Result<(), ApiError> {
    request.extensions().get::<UnknownField>().map_or(Ok(()), |field| Err(field.clone().into()))
}

/// Returns the request, unless it has an unknown field.
///
/// # Errors
/// Returns an error that names the field.
pub fn known<R>(incoming: Incoming<R>) -> Result<R, ApiError> {
    incoming.unknown_field.map_or(Ok(incoming.request), |field| Err(field.into()))
}

/// Checks that every possible leader knows all fields of the commands.
///
/// # Errors
/// Returns [`ApiError::LevelTooLow`] if not, or a retryable error if the node cannot tell.
pub async fn check_fields(commands: &[pb::Command], caller: &Caller, freshness: &Freshness) -> Result<(), ApiError> {
    while let Some(needed) = level_above(caller.access_policy().level, commands) {
        freshness.confirm_level(caller, needed).await?;
    }
    Ok(())
}

/// Returns the level of the first field that is newer than `level`.
fn level_above(level: u32, commands: &[pb::Command]) -> Option<u32> {
    if level >= LEVEL_NEWEST {
        return None;
    }
    commands.iter().find_map(|command| pb::Command::SHAPE.first_unsupported(&command.encode_to_vec(), level)?.since)
}

async fn forwardable(
    incoming: Incoming<pb::SessionRequest>,
    caller: &Caller,
    freshness: &Freshness,
) -> Result<pb::SessionRequest, ApiError> {
    let request = known(incoming)?;
    check_fields(&request.commands, caller, freshness).await?;
    Ok(request)
}

/// Applies both checks to a forwarded session. A request that fails one is forwarded without its commands.
/// The leader refuses the empty request in request order, so the responses stay in order. The follower then replaces
/// the leader's error with its own.
#[derive(Debug, Clone, Default)]
pub struct SessionFieldCheck(Arc<Mutex<Errors>>);

#[derive(Debug, Default)]
struct Errors {
    /// The errors that await their responses, each with the index of its request in the session.
    pending: VecDeque<(usize, ApiError)>,
    /// The error at which forwarding stopped. No later request is forwarded, so that none overtakes the client's retry
    /// of the failed request.
    last: Option<ApiError>,
}

impl SessionFieldCheck {
    fn errors(&self) -> MutexGuard<'_, Errors> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the requests to forward.
    pub fn requests(
        self,
        requests: impl Stream<Item = Incoming<pb::SessionRequest>> + Send + 'static,
        caller: Caller,
        freshness: Freshness,
    ) -> impl Stream<Item = pb::SessionRequest> + Send + 'static {
        let state = Box::new((self, Box::pin(requests.enumerate()), caller, freshness));
        futures::stream::unfold(state, |mut state| async move {
            let (check, requests, caller, freshness) = &mut *state;
            let (index, incoming) = requests.next().await?;
            let request_number = incoming.request.request_number;
            let request = match forwardable(incoming, caller, freshness).await {
                Ok(request) => request,
                Err(error @ (ApiError::LevelTooLow { .. } | ApiError::Invalid(_))) => {
                    check.errors().pending.push_back((index, error));
                    pb::SessionRequest { gateway_owner: 0, request_number, commands: Vec::new() }
                }
                Err(error) => {
                    check.errors().last = Some(error);
                    return None;
                }
            };
            Some((request, state))
        })
    }

    /// Substitutes the follower's error in the response to the request with this index, if that request failed the check.
    pub fn explain(&self, index: usize, mut response: pb::SessionResponse) -> pb::SessionResponse {
        if let Some(error) = &mut response.error
            && let Some((_, own)) = self.errors().pending.pop_front_if(|(failed, _)| *failed == index)
            && error.status == Code::InvalidArgument as i32
        {
            *error = session_error(&own);
        }
        response
    }

    /// Removes and returns the error at which forwarding stopped, if any.
    pub fn last_error(&self) -> Option<ApiError> {
        self.errors().last.take()
    }
}
