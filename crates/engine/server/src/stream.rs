//! Response streams. A stream is driven by its client, holds a stream permit, and ends if the client leaves a response
//! unread for too long.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use futures::stream::{BoxStream, FuturesUnordered};
use futures::{FutureExt as _, Stream, StreamExt};
use tonic::metadata::AsciiMetadataValue;
use tonic::{Response, Status};

use crate::admission::StreamPermit;
use crate::errors::ApiError;
use crate::position::TIMELINE_METADATA;
use crate::slow_reader::WatchdogGuard;
use counterfoil_core::types::Sequence;
use counterfoil_machine::Instant;
use counterfoil_proto::gateway::FROM_SEQUENCE_METADATA;

/// A stream of responses.
pub struct ResponseStream<T> {
    responses: BoxStream<'static, Result<T, Status>>,
    read_timeout: Option<ReadTimeout>,
    permit: Option<StreamPermit>,
}

/// The slow-reader timeout of a stream.
struct ReadTimeout {
    limit: Duration,
    /// When the last response was sent. `None` once the client has polled for the next one.
    handed_out: Option<Instant>,
    /// The position from which the client can resume: just after the last response sent. The client receives that
    /// response before the slow-reader error.
    resume_from: Resume,
    /// Closes the connection of a client that never resumes reading.
    watched: Option<WatchdogGuard>,
}

/// The multiple of the slow-reader timeout after which the connection is closed. A slow client gets an error first, but
/// a stalled client cannot receive one.
const DISCONNECT_FACTOR: u32 = 2;

/// The position from which a client can resume. The stream's producer updates it.
#[derive(Debug, Clone, Default)]
pub struct Resume(Arc<AtomicU64>);

impl Resume {
    /// Records that everything before this event has been sent.
    pub fn set(&self, sequence: Sequence) {
        self.0.store(sequence.0, Ordering::Relaxed);
    }

    /// Returns the sequence from which to resume.
    #[must_use]
    pub fn get(&self) -> Sequence {
        Sequence(self.0.load(Ordering::Relaxed))
    }
}

impl<T> std::fmt::Debug for ResponseStream<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AnswerStream").finish_non_exhaustive()
    }
}

impl<T> ResponseStream<T> {
    /// Creates a stream without a slow-reader timeout. It ends when [`StreamPermit::ended`] completes.
    pub fn new(responses: impl Stream<Item = Result<T, Status>> + Send + 'static, permit: Option<StreamPermit>) -> Self
    where
        T: Send + 'static,
    {
        let responses = match permit.clone() {
            Some(permit) => until_ended(responses, permit).boxed(),
            None => responses.boxed(),
        };
        Self { responses, read_timeout: None, permit }
    }

    /// Adds a timeout that ends the stream if a response stays unread for longer than `limit`.
    #[must_use]
    pub fn with_read_timeout(mut self, limit: Duration, resume_from: Resume) -> Self {
        let watched = self.permit.as_ref().map(|permit| permit.watched(limit.saturating_mul(DISCONNECT_FACTOR)));
        self.read_timeout = Some(ReadTimeout { limit, handed_out: None, resume_from, watched });
        self
    }

    /// Returns the response of a stream that accepts `from_sequence`. Its metadata reports where the stream starts, so
    /// that a client can resume without a gap even if it never receives a message.
    pub fn into_resumable_response(self, timeline: AsciiMetadataValue) -> Response<Self> {
        let from = self.read_timeout.as_ref().map(|read_timeout| read_timeout.resume_from.get());
        let mut response = Response::new(self);
        response.metadata_mut().insert(TIMELINE_METADATA, timeline);
        if let Some(from) = from {
            response.metadata_mut().insert(FROM_SEQUENCE_METADATA, from.0.into());
        }
        response
    }
}

impl ReadTimeout {
    /// Records that a response was sent (`Some`) or that the client polled again (`None`). Returns the previous value.
    fn set_handed_out(&mut self, now: Option<Instant>) -> Option<Instant> {
        if now.is_none() && self.handed_out.is_none() {
            return None;
        }
        match (&self.watched, now) {
            (Some(watched), Some(_)) => watched.handed_out(),
            (Some(watched), None) => watched.read(),
            (None, _) => {}
        }
        std::mem::replace(&mut self.handed_out, now)
    }
}

/// Yields `responses` until the permit ends the stream, and then an error with the reason.
fn until_ended<T: Send + 'static>(
    responses: impl Stream<Item = Result<T, Status>> + Send + 'static,
    permit: StreamPermit,
) -> impl Stream<Item = Result<T, Status>> + Send + 'static {
    // `FuturesUnordered` polls its future only after that future's own wakeup, and not for every response.
    let ending = FuturesUnordered::from_iter([permit.ended()]).into_future();
    let ended = ending.map(|(api_error, _)| api_error.expect("the set has one future")).boxed().shared();
    let why = ended.clone();
    // Append an error only if the permit ended the stream. Other endings need no extra status.
    let last = async move { why.now_or_never().map(|api_error| Err(Status::from(api_error))) };
    responses.take_until(ended).chain(futures::stream::once(last).filter_map(std::future::ready))
}

impl<T: Send + 'static> Stream for ResponseStream<T> {
    type Item = Result<T, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        if let Some(read_timeout) = &mut self.read_timeout
            && let Some(then) = read_timeout.set_handed_out(None)
            && then.elapsed() > read_timeout.limit
        {
            let api_error = ApiError::SlowReader { resume_from: read_timeout.resume_from.get() };
            self.responses = Box::pin(futures::stream::empty());
            return Poll::Ready(Some(Err(api_error.into())));
        }
        let reply = ready!(self.responses.as_mut().poll_next(context));
        if let Some(read_timeout) = &mut self.read_timeout {
            read_timeout.set_handed_out(Some(Instant::now()));
        }
        Poll::Ready(reply)
    }
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;

    #[tokio::test]
    async fn slow_reader_gets_an_error() {
        let resume = Resume::default();
        resume.set(Sequence(7));
        let responses = futures::stream::iter([Ok(1), Ok(2), Ok(3)]);
        let mut stream = ResponseStream::new(responses, None).with_read_timeout(Duration::from_millis(20), resume);
        assert_eq!(stream.next().await.map(Result::ok), Some(Some(1)));
        assert_eq!(stream.next().await.map(Result::ok), Some(Some(2)));
        tokio::time::sleep(Duration::from_millis(60)).await;
        let status = stream.next().await.expect("a final status").expect_err("a slow-reader error");
        assert_eq!(status.code(), Code::ResourceExhausted);
        assert!(status.message().contains("sequence 7"), "{}", status.message());
        assert!(stream.next().await.is_none());
    }

    #[tokio::test]
    async fn waiting_for_the_next_response_is_not_slow() {
        let responses = futures::stream::unfold(0, |count| async move {
            tokio::time::sleep(Duration::from_millis(30)).await;
            (count < 2).then_some((Ok::<_, Status>(count), count + 1))
        });
        let stream =
            ResponseStream::new(responses, None).with_read_timeout(Duration::from_millis(20), Resume::default());
        assert_eq!(stream.map(Result::unwrap).collect::<Vec<_>>().await, [0, 1]);
    }
}
