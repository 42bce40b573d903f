//! Keeps a follower from forwarding orders that an older leader would misread.
//!
//! During a rolling upgrade, an older leader refuses the commands that it does not know, but it ignores unknown fields
//! of the commands that it does know. It would execute a percentage trailing stop as a plain market order.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use futures::{Stream, StreamExt as _};
use tonic::Code;

use crate::auth::authenticate::{Caller, Permission};
use crate::auth::freshness::{CatchUp, Freshness};
use crate::errors::ApiError;
use crate::session::session_error;
use counterfoil_proto::v1 as pb;

/// The feature level that introduced the fields in [`has_newer_fields`].
const LEVEL_OF_FIELDS: u32 = 3;

const fn has_newer_fields(command: &pb::Command) -> bool {
    let Some(pb::command::Body::NewOrder(order)) = &command.body else { return false };
    order.trail_rate != 0 || order.activation_price != 0 || order.session_id != 0
}

/// Checks that every possible leader knows all fields of the commands.
///
/// # Errors
/// Returns [`ApiError::LevelTooLow`] if not, or the error of [`Freshness::authorize`] if the node cannot tell.
pub async fn check_fields(commands: &[pb::Command], caller: &Caller, freshness: &Freshness) -> Result<(), ApiError> {
    let level = || caller.access_policy().level;
    if !commands.iter().any(has_newer_fields) || level() >= LEVEL_OF_FIELDS {
        return Ok(());
    }
    // The level may have been raised already, in an entry that this node has not applied.
    freshness.authorize(CatchUp::Always, caller, Permission::AnyRole).await?;
    match level() {
        LEVEL_OF_FIELDS.. => Ok(()),
        level => Err(ApiError::LevelTooLow { needed: LEVEL_OF_FIELDS, level }),
    }
}

/// Applies [`check_fields`] to a forwarded session. A request that fails the check is forwarded without its commands.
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
        requests: impl Stream<Item = pb::SessionRequest> + Send + 'static,
        caller: Caller,
        freshness: Freshness,
    ) -> impl Stream<Item = pb::SessionRequest> + Send + 'static {
        let state = Box::new((self, Box::pin(requests.enumerate()), caller, freshness));
        futures::stream::unfold(state, |mut state| async move {
            let (check, requests, caller, freshness) = &mut *state;
            let (index, mut request) = requests.next().await?;
            match check_fields(&request.commands, caller, freshness).await {
                Ok(()) => {}
                Err(error @ ApiError::LevelTooLow { .. }) => {
                    request.commands.clear();
                    check.errors().pending.push_back((index, error));
                }
                Err(error) => {
                    check.errors().last = Some(error);
                    return None;
                }
            }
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
