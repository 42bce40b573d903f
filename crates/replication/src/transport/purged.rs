//! Ends append streams whose next entry has been purged from the leader's log.
//!
//! openraft can continue a stream to a lagging follower from an entry that has since been purged, although openraft
//! intends to send a snapshot by then. The log has no entries to return, so the request is empty and would repeat
//! indefinitely. This module ends such a stream with an error. openraft then probes the follower's position again and
//! sends the snapshot.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, ready};

use futures::stream::BoxStream;
use futures::{Stream, StreamExt};
use openraft::errors::RPCError;
use openraft::raft::{AppendEntriesRequest, StreamAppendResult};

use crate::transport::append;
use crate::transport::peers::{Client, Peers, unreachable};
use crate::types::{NodeId, TypeConfig};
use counterfoil_store::log::Log;

type Request = AppendEntriesRequest<TypeConfig>;
type AppendOutcome = Result<StreamAppendResult<TypeConfig>, RPCError<TypeConfig>>;

/// Returns whether the log still has the entries after the request's previous entry.
fn has_next_entries(request: &Request, log: &Log) -> bool {
    let next = request.prev_log_id.map_or(0, |id| id.index + 1);
    let purged = log.bounds().purged;
    !request.entries.is_empty() || purged.is_none_or(|purged| next > purged.index.0)
}

/// Like [`append::open`], but the stream ends with an error if its next entry has been purged.
pub(crate) async fn open<S>(
    client: Client,
    peers: Peers,
    target: NodeId,
    input: S,
    log: Log,
) -> Result<BoxStream<'static, AppendOutcome>, RPCError<TypeConfig>>
where
    S: Stream<Item = Request> + Send + Unpin + 'static,
{
    let cut = Cut::default();
    let requests = UntilPurged { requests: input, log, cut: cut.clone() };
    let replies = append::open(client, peers, target, requests).await?;
    Ok(ResponsesThenError { replies, cut }.boxed())
}

/// Whether the request stream was cut off because the follower lags too far.
#[derive(Debug, Clone, Default)]
struct Cut(Arc<AtomicBool>);

/// The requests up to, and excluding, the first one whose entries were purged.
struct UntilPurged<S> {
    requests: S,
    log: Log,
    cut: Cut,
}

impl<S: Stream<Item = Request> + Unpin> Stream for UntilPurged<S> {
    type Item = Request;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Request>> {
        if self.cut.0.load(Ordering::Relaxed) {
            return Poll::Ready(None);
        }
        let Some(request) = ready!(self.requests.poll_next_unpin(context)) else { return Poll::Ready(None) };
        if has_next_entries(&request, &self.log) {
            return Poll::Ready(Some(request));
        }
        self.cut.0.store(true, Ordering::Relaxed);
        Poll::Ready(None)
    }
}

/// The responses, followed by an error if the request stream was cut off.
struct ResponsesThenError {
    replies: BoxStream<'static, AppendOutcome>,
    cut: Cut,
}

impl Stream for ResponsesThenError {
    type Item = AppendOutcome;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<AppendOutcome>> {
        let reply = ready!(self.replies.poll_next_unpin(context));
        // Yield the error once; the stream then ends.
        let lags = reply.is_none() && self.cut.0.swap(false, Ordering::Relaxed);
        let error = || Err(unreachable(&"the entries that the follower needs have been purged"));
        Poll::Ready(if lags { Some(error()) } else { reply })
    }
}

#[cfg(test)]
mod tests {
    use futures::stream::iter;
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::raft::codec;
    use crate::types::{LogId, Vote};
    use counterfoil_core::types::{LogIndex, Term};
    use counterfoil_store::Position;
    use counterfoil_store::log::{LogEntry, LogOptions};
    use counterfoil_store::testing::SimDisk;

    fn request(prev: u64) -> Request {
        let vote = Vote { leader_id: RaftLeaderId::new(1, 1), committed: true };
        let prev_log_id = Some(LogId::new_term_index(1, prev));
        AppendEntriesRequest { vote, prev_log_id, entries: Vec::new(), leader_commit: None }
    }

    /// Returns a log with the entries 1 to 9, of which the first 5 are purged.
    async fn purged_log() -> Log {
        let options = LogOptions { disk: SimDisk::default().disk(), ..LogOptions::default() };
        let (log, writer) = Log::open(std::path::Path::new("/log"), options).expect("opens");
        counterfoil_machine::spawn("log", move || drop(writer.run())).expect("a thread");
        let position = |index| Position { term: Term(1), index: LogIndex(index) };
        let bytes = codec::encode_payload(&openraft::EntryPayload::Blank);
        let entries = (1..10).map(|index| LogEntry { position: position(index), bytes: bytes.clone() }).collect();
        let (sender, done) = tokio::sync::oneshot::channel();
        log.append(entries, Box::new(|_| ()));
        log.purge_to(position(5), Box::new(|result| drop(sender.send(result))));
        done.await.expect("a response").expect("purged");
        log
    }

    #[tokio::test]
    async fn a_stream_from_a_purged_entry_ends_with_an_error() {
        let log = purged_log().await;
        for (prev, served) in [(3, false), (4, false), (5, true), (9, true)] {
            let cut = Cut::default();
            let requests = iter([request(9), request(prev), request(9)]);
            let requests = UntilPurged { requests, log: log.clone(), cut: cut.clone() };
            let sent: Vec<_> = requests.collect().await;
            assert_eq!(sent.len(), if served { 3 } else { 1 }, "after {prev}");
            let outcomes: Vec<AppendOutcome> = ResponsesThenError { replies: iter([]).boxed(), cut }.collect().await;
            assert_eq!(outcomes.iter().filter(|reply| reply.is_err()).count(), usize::from(!served), "after {prev}");
        }
    }

    #[tokio::test]
    async fn read_from_a_purged_index_returns_nothing() {
        use openraft::storage::RaftLogReader as _;
        let mut store = crate::LogStore::new(purged_log().await, Default::default());
        assert!(store.limited_get_log_entries(4, 9).await.expect("read").is_empty());
        let entries = store.limited_get_log_entries(6, 9).await.expect("read");
        assert_eq!(entries.first().map(|entry| entry.log_id.index), Some(6));
    }
}
