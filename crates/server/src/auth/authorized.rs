//! A request whose caller may make it, and the answers that may be shown to that one.

use futures::{Stream, StreamExt as _};
use tonic::{Request, Status};

use crate::admission::StreamPermit;
use crate::auth::authenticate::Caller;
use crate::auth::permissions::Needs;
use crate::auth::redact::{Shown, shown};
use crate::errors::Refusal;
use crate::stream::AnswerStream;

/// A request whose caller may make it.
#[derive(Debug)]
pub struct Admitted<T> {
    /// What is asked.
    pub asked: T,
    /// Who asks.
    pub caller: Caller,
    place: Option<StreamPermit>,
}

impl<T: Needs> Admitted<T> {
    /// The request, when its caller has what it takes.
    ///
    /// # Errors
    /// What is missing.
    pub fn of(request: Request<T>) -> Result<Self, Refusal> {
        let (caller, place) = (Caller::of(&request)?, StreamPermit::of(&request));
        let asked = request.into_inner();
        let need = asked.needs();
        caller.check(need)?;
        Ok(Self { asked, caller, place: place.map(|place| place.needing(need)) })
    }

    /// A stream of what the caller may see of these answers. It ends when the caller loses what the request takes.
    pub fn answer<M: Shown + Send + 'static>(
        self,
        answers: impl Stream<Item = Result<M, Status>> + Send + 'static,
    ) -> AnswerStream<M> {
        let Self { caller, place, .. } = self;
        let answers = answers.map(move |answer| Ok(shown(answer?, &caller)?));
        AnswerStream::new(answers, place)
    }
}
