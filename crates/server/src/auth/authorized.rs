//! Authorized requests, and redacted response streams for them.

use futures::{Stream, StreamExt as _};
use tonic::{Request, Status};

use crate::admission::StreamPermit;
use crate::auth::authenticate::Caller;
use crate::auth::permissions::Authorize;
use crate::auth::redact::{Redact, redacted};
use crate::errors::ApiError;
use crate::stream::ResponseStream;

/// A request that has passed authorization.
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
        let Self { caller, permit, .. } = self;
        let responses = responses.map(move |answer| Ok(redacted(answer?, &caller)?));
        ResponseStream::new(responses, permit)
    }
}
