//! Commit piggybacking: delays a commit notification so that the next entries can carry it.
//!
//! openraft sends the commit index to a follower as soon as it advances, in an empty AppendEntries if there are no
//! entries to send. When commands arrive one at a time, these empty requests and their responses are half of all
//! messages between nodes. So an empty request is delayed briefly, and dropped if a later request supersedes it. The
//! follower applies entries later by that delay, which its readers and watchers could notice. A linearizable read on a
//! follower flushes the delayed request immediately.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::unfold;
use futures::{Stream, StreamExt};
use openraft::raft::AppendEntriesRequest;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

use crate::types::TypeConfig;

type Request = AppendEntriesRequest<TypeConfig>;

/// Maximum delay of an empty request.
const DELAY_MAX: Duration = Duration::from_millis(1);

/// Filters a stream's requests: delays each empty request, and drops it if the next request supersedes it. Notifying
/// `flush` sends a delayed request immediately.
pub(crate) fn piggyback_commits<S>(requests: S, flush: Arc<Notify>) -> impl Stream<Item = Request> + Send + 'static
where
    S: Stream<Item = Request> + Send + Unpin + 'static,
{
    unfold((requests.fuse(), flush), async |(mut requests, flush)| {
        let mut request = requests.next().await?;
        let deadline = Instant::now() + DELAY_MAX;
        while request.entries.is_empty() {
            let later = tokio::select! {
                biased;
                later = requests.next() => later,
                () = flush.notified() => None,
                () = sleep_until(deadline) => None,
            };
            match later {
                Some(later) => request = later,
                None => break,
            }
        }
        Some((request, (requests, flush)))
    })
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures::poll;
    use futures::stream::{iter, pending};
    use openraft::EntryPayload;
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::types::{Entry, LogId, Vote};

    /// Builds a request with `entries` entries after index `prev`, and the commit index `committed`.
    fn request(prev: u64, committed: u64, entries: u64) -> Request {
        let id = |index| LogId::new_term_index(1, index);
        let entries = (1..=entries).map(|more| Entry { log_id: id(prev + more), payload: EntryPayload::Blank });
        AppendEntriesRequest {
            vote: Vote { leader_id: RaftLeaderId::new(1, 1), committed: true },
            prev_log_id: Some(id(prev)),
            entries: entries.collect(),
            leader_commit: Some(id(committed)),
        }
    }

    fn summary(request: Option<Request>) -> Option<(u64, usize)> {
        request.map(|request| (request.leader_commit.map_or(0, |id| id.index), request.entries.len()))
    }

    #[tokio::test]
    async fn entries_carry_the_delayed_commit_index() {
        let requests = [request(1, 0, 1), request(2, 1, 0), request(2, 2, 0), request(2, 2, 1), request(3, 3, 0)];
        let requests = piggyback_commits(iter(requests), Arc::new(Notify::new()));
        let sent: Vec<_> = requests.map(|request| summary(Some(request))).collect().await;
        assert_eq!(sent, [Some((0, 1)), Some((2, 1)), Some((3, 0))], "the last notification is sent on its own");
    }

    #[tokio::test]
    async fn delayed_commit_is_sent_on_timeout_or_flush() {
        let flush = Arc::new(Notify::new());
        let requests = iter([request(2, 1, 0)]).chain(pending());
        let mut requests = pin!(piggyback_commits(requests, flush.clone()));
        let start = Instant::now();
        assert_eq!(summary(requests.next().await), Some((1, 0)));
        assert!(start.elapsed() >= DELAY_MAX);

        let requests = iter([request(2, 1, 0)]).chain(pending());
        let mut requests = pin!(piggyback_commits(requests, flush.clone()));
        let mut next = requests.next();
        assert!(poll!(&mut next).is_pending());
        flush.notify_waiters();
        assert!(poll!(next).is_ready());
    }
}
