//! Authorized requests, and redacted response streams for them.

use futures::{Stream, StreamExt as _};
use tonic::{Request, Status};

use crate::admission::StreamPermit;
use crate::auth::authenticate::Caller;
use crate::auth::permissions::Needs;
use crate::auth::redact::{Shown, shown};
use crate::errors::Refusal;
use crate::stream::AnswerStream;

/// A request that has passed authorization.
#[derive(Debug)]
pub struct Admitted<T> {
    /// The request message.
    pub asked: T,
    /// The authenticated caller.
    pub caller: Caller,
    place: Option<StreamPermit>,
}

impl<T: Needs> Admitted<T> {
    /// Checks that the caller has the permission that the request requires.
    ///
    /// # Errors
    /// Returns the error of [`Caller::check`] if the caller does not.
    pub fn of(request: Request<T>) -> Result<Self, Refusal> {
        let (caller, place) = (Caller::of(&request)?, StreamPermit::of(&request));
        let asked = request.into_inner();
        let need = asked.needs();
        caller.check(need)?;
        Ok(Self { asked, caller, place: place.map(|place| place.needing(need)) })
    }

    /// Returns a stream of `answers`, redacted for the caller. The stream ends if the caller loses the required
    /// permission.
    pub fn answer<M: Shown + Send + 'static>(
        self,
        answers: impl Stream<Item = Result<M, Status>> + Send + 'static,
    ) -> AnswerStream<M> {
        let Self { caller, place, .. } = self;
        let answers = answers.map(move |answer| Ok(shown(answer?, &caller)?));
        AnswerStream::new(answers, place)
    }
}
