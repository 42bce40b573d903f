//! Filtered journal streams. Each message reports how far the journal has been scanned, so a client can resume after
//! that point even if nothing matched. Messages stay within the default size limit of gRPC clients.

use std::collections::VecDeque;
use std::sync::Arc;

use futures::Stream;
use tonic::Status;

use crate::errors::ApiError;
use crate::feed::Feed;
use crate::limits::{PROGRESS_INTERVAL, STREAM_MESSAGE_BYTES_MAX};
use crate::position::{LastRecord, StreamStart};
use crate::stream::Resume;
use counterfoil_core::Record;
use counterfoil_core::types::Sequence;
use counterfoil_machine::Instant;

/// An item selected for the stream.
#[derive(Debug)]
pub struct Item<T> {
    /// The item.
    pub value: T,
    /// The item's encoded size in a message, in bytes.
    pub bytes: usize,
    /// A client that has received this item has seen everything up to this event.
    pub through: Sequence,
}

/// Selects a stream's items from records.
pub trait Pick<T>: Send + 'static {
    /// Appends the items of `records` to `items`. An error ends the stream.
    fn pick(
        &mut self,
        records: Vec<Arc<Record>>,
        items: &mut VecDeque<Item<T>>,
    ) -> impl Future<Output = Result<(), ApiError>> + Send;
}

impl<T: Send, F: FnMut(&Record, &mut VecDeque<Item<T>>) + Send + 'static> Pick<T> for F {
    async fn pick(&mut self, records: Vec<Arc<Record>>, items: &mut VecDeque<Item<T>>) -> Result<(), ApiError> {
        for record in &records {
            self(record, items);
        }
        Ok(())
    }
}

/// Selects items from the journal's records and tracks the scan position.
pub struct Progress<T, P> {
    feed: Feed,
    pick: P,
    resume: Resume,
    start: StreamStart,
    scanned: Option<LastRecord>,
    last_sent: Instant,
    /// Items that were selected but not yet sent.
    picked: VecDeque<Item<T>>,
}

impl<T, P> Progress<T, P>
where
    T: Send + 'static,
    P: Pick<T>,
{
    /// Creates a stream of the items that `pick` selects from the records of `feed`.
    pub fn new(feed: Feed, start: StreamStart, pick: P) -> Self {
        let resume = Resume::default();
        resume.set(feed.position());
        Self { feed, pick, resume, start, scanned: None, last_sent: Instant::now(), picked: VecDeque::new() }
    }

    /// Returns the response stream and its resume position. `response` builds each response from the items, the last
    /// scanned sequence and its timeline.
    pub fn responses<A: Send + 'static>(
        self,
        response: impl Fn(Vec<T>, Sequence, String) -> A + Send + 'static,
    ) -> (impl Stream<Item = Result<A, Status>> + Send + 'static, Resume) {
        let resume = self.resume.clone();
        let responses = futures::stream::unfold((Some(self), response), async |(progress, response)| {
            let mut progress = progress?;
            match progress.next().await {
                Ok((items, through)) => {
                    let item = response(items, through, progress.start.timeline(progress.scanned));
                    Some((Ok(item), (Some(progress), response)))
                }
                Err(api_error) => Some((Err(api_error.into()), (None, response))),
            }
        });
        (responses, resume)
    }

    async fn next(&mut self) -> Result<(Vec<T>, Sequence), ApiError> {
        while self.picked.is_empty() {
            let is_reported = self.feed.position() == self.resume.get();
            let records = if is_reported {
                self.feed.next().await?
            } else {
                // Records were scanned without a match. No more may arrive, so time out and report the progress anyway.
                let rest = PROGRESS_INTERVAL.saturating_sub(self.last_sent.elapsed());
                match tokio::time::timeout(rest, self.feed.next()).await {
                    Ok(records) => records?,
                    Err(_) => break,
                }
            };
            self.scanned = records.last().map(|record| LastRecord::of(record));
            self.pick.pick(records, &mut self.picked).await?;
            if self.last_sent.elapsed() >= PROGRESS_INTERVAL {
                break;
            }
        }
        let (items, through) = fill(&mut self.picked);
        // Once the last selected item is sent, the client has seen everything that was scanned.
        let through = through.filter(|_| !self.picked.is_empty()).unwrap_or(Sequence(self.feed.position().0 - 1));
        self.last_sent = Instant::now();
        self.resume.set(through.plus(1));
        Ok((items, through))
    }
}

/// Removes as many items as fit in a message, but at least one if any. Returns them and the last event that they cover.
fn fill<T>(picked: &mut VecDeque<Item<T>>) -> (Vec<T>, Option<Sequence>) {
    let (mut items, mut bytes, mut through) = (Vec::new(), 0, None);
    while let Some(item) =
        picked.pop_front_if(|item| items.is_empty() || bytes + item.bytes <= STREAM_MESSAGE_BYTES_MAX)
    {
        bytes += item.bytes;
        through = Some(item.through);
        items.push(item.value);
    }
    (items, through)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_is_size_limited_but_holds_at_least_one_item() {
        let item = |through, bytes| Item { value: through, bytes, through: Sequence(through) };
        let half = STREAM_MESSAGE_BYTES_MAX / 2;
        let mut picked = VecDeque::from([item(1, half), item(2, half), item(3, 1), item(4, 3 * half), item(5, 1)]);
        assert_eq!(fill(&mut picked), (vec![1, 2], Some(Sequence(2))));
        assert_eq!(fill(&mut picked), (vec![3], Some(Sequence(3))));
        assert_eq!(fill(&mut picked), (vec![4], Some(Sequence(4))));
        assert_eq!(fill(&mut picked), (vec![5], Some(Sequence(5))));
        assert_eq!(fill(&mut picked), (Vec::new(), None));
    }
}
