//! Lets a follower report that an append is still arriving.
//!
//! On a slow link, one request can take longer than the append timeout. Only the follower can tell that from a stall,
//! because the leader's writes end in the network's buffers. It therefore sends a response without a result while it
//! receives parts of a request. The leader requests these reports when it opens the stream.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use futures::Stream;
use futures::stream::unfold;
use http_body_util::BodyExt as _;
use tokio::time::sleep;
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::NamedService;

use counterfoil_proto::raft::v1 as pb;

/// The metadata key with which a leader requests the reports.
pub(crate) const REPORTS_METADATA: &str = "counterfoil-report-arrival";

/// The number of HTTP/2 frames that a stream has received since its last whole request.
#[derive(Debug, Clone, Default)]
pub(crate) struct Arrival(Arc<AtomicU64>);

impl Arrival {
    /// Records that a whole request has arrived.
    pub fn complete(&self) {
        self.0.store(0, Ordering::Relaxed);
    }

    /// Returns whether more of a request has arrived since the call that set `seen`.
    pub fn has_advanced(&self, seen: &mut u64) -> bool {
        let frames = self.0.load(Ordering::Relaxed);
        std::mem::replace(seen, frames) != frames && frames > 0
    }

    /// Yields a report after each `interval` in which a part of a request has arrived. The stream never ends.
    pub fn reports(self, interval: Duration) -> impl Stream<Item = pb::AppendResponse> + Send {
        unfold((self, 0), move |(arrival, mut seen)| async move {
            loop {
                sleep(interval).await;
                if arrival.has_advanced(&mut seen) {
                    return Some((pb::AppendResponse::default(), (arrival, seen)));
                }
            }
        })
    }
}

/// A gRPC service whose requests get an [`Arrival`] as an extension, if they have [`REPORTS_METADATA`].
#[derive(Debug, Clone)]
pub(crate) struct CountsArrival<S>(pub S);

impl<S: NamedService> NamedService for CountsArrival<S> {
    const NAME: &'static str = S::NAME;
}

impl<S: Service<http::Request<Body>>> Service<http::Request<Body>> for CountsArrival<S> {
    type Response = S::Response;
    type Error = S::Error;
    type Future = S::Future;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, mut request: http::Request<Body>) -> S::Future {
        if !request.headers().contains_key(REPORTS_METADATA) {
            return self.0.call(request);
        }
        let arrival = Arrival::default();
        request.extensions_mut().insert(arrival.clone());
        let count = move |frame| {
            arrival.0.fetch_add(1, Ordering::Relaxed);
            frame
        };
        self.0.call(request.map(|body| Body::new(body.map_frame(count))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_further_part_of_an_incomplete_request_is_progress() {
        let (arrival, mut seen) = (Arrival::default(), 0);
        arrival.0.fetch_add(1, Ordering::Relaxed);
        assert!(arrival.has_advanced(&mut seen));
        assert!(!arrival.has_advanced(&mut seen), "the link has stalled");
        arrival.0.fetch_add(1, Ordering::Relaxed);
        arrival.complete();
        assert!(!arrival.has_advanced(&mut seen), "the leader now waits for the disk");
    }
}
