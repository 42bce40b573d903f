//! Authorized requests: unary reads, and streams with their redacted responses.

use futures::{Stream, StreamExt as _};
use tonic::{Request, Response, Status};

use crate::admission::StreamPermit;
use crate::auth::authenticate::Caller;
use crate::auth::freshness::Freshness;
use crate::auth::permissions::Authorize;
use crate::auth::redact::{Redact, redacted};
use crate::errors::ApiError;
use crate::field_check::refuse_unknown_in;
use crate::stream::ResponseStream;

/// Serves a unary read. `read` computes the response and redacts it.
///
/// # Errors
/// Same as [`Freshness::serve_read`].
pub async fn authorized_read<T: Authorize, M, F: Future<Output = Result<M, ApiError>>>(
    freshness: &Freshness,
    request: Request<T>,
    read: impl FnOnce(T, Caller) -> F,
) -> Result<Response<M>, Status> {
    let caller = Caller::of(&request)?;
    refuse_unknown_in(&request)?;
    let req = request.into_inner();
    let permission = req.required_permission();
    let read = read(req, caller.clone());
    let response = freshness.serve_read(&caller, permission, std::pin::pin!(read)).await?;
    Ok(Response::new(response))
}

/// A request that has passed authorization. Use this type only for RPCs that the admission layer starts after the node
/// has applied every acknowledged change, such as streams.
#[derive(Debug)]
pub struct Authorized<T> {
    /// The request message.
    pub req: T,
    /// The authenticated caller.
    pub caller: Caller,
    permit: Option<StreamPermit>,
}

impl<T: Authorize> Authorized<T> {
    /// Checks that the caller has the permission that the request requires.
    ///
    /// # Errors
    /// Returns the error of [`Caller::check`] if the caller does not.
    pub fn of(request: Request<T>) -> Result<Self, ApiError> {
        let (caller, permit) = (Caller::of(&request)?, StreamPermit::of(&request));
        refuse_unknown_in(&request)?;
        let req = request.into_inner();
        let permission = req.required_permission();
        caller.check(permission)?;
        Ok(Self { req, caller, permit: permit.map(|permit| permit.requiring(permission)) })
    }

    /// Returns a stream of `responses`, redacted for the caller. The stream ends if the caller loses the required
    /// permission.
    pub fn answer<M: Redact + Send + 'static>(
        self,
        responses: impl Stream<Item = Result<M, Status>> + Send + 'static,
    ) -> ResponseStream<M> {
        let Self { req, caller, permit } = self;
        let permission = req.required_permission();
        let responses = responses.map(move |answer| {
            let response = redacted(answer?, &caller);
            // Check the permission again for each message, because the stream permit can end the stream only between
            // messages. The message has already been read and redacted, so this check sees every change of roles or
            // tokens up to the message's last event.
            caller.check(permission)?;
            Ok(response?)
        });
        ResponseStream::new(responses, permit)
    }
}
