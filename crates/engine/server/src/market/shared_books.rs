//! Projects a market's book once for all of its streams.
//!
//! The changes are kept in segments of bounded size. A stream holds only the segment that it reads, and a finished segment
//! keeps the book as of its end. A slow stream whose next segment was freed projects it again, so it loses nothing and delays no other.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};

use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;

use super::book::{BookChange, BookProjection};
use crate::errors::ApiError;
use crate::feed::{Feed, Feeds};
use crate::filter::Subject;
use counterfoil_core::types::{MarketId, Sequence};
use counterfoil_machine as machine;

/// A segment ends after this many changes of orders, plus a share of the book that pays for copying it.
const SEGMENT_CHANGES_MIN: usize = 256;
const ORDERS_PER_CHANGE: usize = 4;

/// A new stream may join a segment that is this many events behind, because a quiet market's feed rarely reports progress.
const LAG_EVENTS_MAX: u64 = 1 << 20;

#[derive(Debug)]
struct Segment {
    first: Sequence,
    progress: watch::Receiver<Progress>,
    _task: AbortOnDropHandle<()>,
}

#[derive(Debug)]
struct Progress {
    changes: Vec<Arc<BookChange>>,
    /// The first event that has not been projected.
    next: Sequence,
    end: Option<Result<Arc<SegmentEnd>, ApiError>>,
}

#[derive(Debug)]
struct SegmentEnd {
    next: Sequence,
    book: BookProjection,
    /// The first successor takes over the feed, and with it the subscription.
    feed: Mutex<Option<Feed>>,
}

impl Segment {
    fn start(book: BookProjection, feed: Feed) -> Self {
        let first = feed.position();
        let (sender, progress) = watch::channel(Progress { changes: Vec::new(), next: first, end: None });
        let task = tokio::spawn(async move {
            let end = project(book, feed, &sender).await.map(Arc::new);
            sender.send_modify(|progress| progress.end = Some(end));
        });
        Self { first, progress, _task: AbortOnDropHandle::new(task) }
    }

    /// Returns whether the segment has the changes from an event on, or soon leads to them.
    fn serves(&self, from: Sequence, lag_max: u64) -> bool {
        let progress = self.progress.borrow();
        let reach = if progress.end.is_none() { lag_max + 1 } else { 0 };
        (self.first..progress.next.plus(reach)).contains(&from)
    }
}

async fn project(
    mut book: BookProjection,
    mut feed: Feed,
    sender: &watch::Sender<Progress>,
) -> Result<SegmentEnd, ApiError> {
    let mut room = SEGMENT_CHANGES_MIN + book.order_count() / ORDERS_PER_CHANGE;
    while room > 0 {
        let records = feed.next().await?;
        let changes: Vec<_> = records.iter().filter_map(|record| book.take(record.view())).map(Arc::new).collect();
        room = room.saturating_sub(changes.iter().map(|change| change.orders.len().max(1)).sum());
        sender.send_if_modified(|progress| {
            let has_changes = !changes.is_empty();
            progress.changes.extend(changes);
            progress.next = feed.position();
            has_changes
        });
    }
    Ok(SegmentEnd { next: feed.position(), book, feed: Mutex::new(Some(feed)) })
}

/// The segments that streams hold, by market. Cheap to clone.
#[derive(Debug, Clone)]
pub struct SharedBooks {
    feeds: Feeds,
    segments: Arc<Mutex<BTreeMap<MarketId, Vec<Weak<Segment>>>>>,
}

impl SharedBooks {
    pub fn new(feeds: Feeds) -> Self {
        Self { feeds, segments: Arc::default() }
    }

    /// Follows a book that reflects the records through event `last`.
    pub fn follow(&self, market: MarketId, book: BookProjection, last: Sequence) -> BookChanges {
        let segment = self.join(market, last.plus(1), LAG_EVENTS_MAX, || (book, None));
        BookChanges { books: self.clone(), market, segment, last }
    }

    /// Returns a segment with the changes from an event on. `start` gives the book before that event, and any feed from it.
    fn join(
        &self,
        market: MarketId,
        from: Sequence,
        lag_max: u64,
        start: impl FnOnce() -> (BookProjection, Option<Feed>),
    ) -> Arc<Segment> {
        let mut markets = machine::lock(&self.segments);
        let segments = markets.entry(market).or_default();
        segments.retain(|segment| segment.strong_count() > 0);
        let serving = segments.iter().filter_map(Weak::upgrade).filter(|segment| segment.serves(from, lag_max));
        serving.max_by_key(|segment| segment.first).unwrap_or_else(|| {
            let (book, feed) = start();
            let feed = feed.unwrap_or_else(|| self.feeds.open(from).about(vec![Subject::Market(market)]));
            let segment = Arc::new(Segment::start(book, feed));
            segments.push(Arc::downgrade(&segment));
            segment
        })
    }
}

/// One stream's position in the changes of a book.
pub struct BookChanges {
    books: SharedBooks,
    market: MarketId,
    segment: Arc<Segment>,
    /// The sequence of the snapshot or change that was last returned.
    last: Sequence,
}

impl BookChanges {
    /// Returns the next change and the sequence of the previous one.
    pub async fn next(&mut self) -> Result<(Arc<BookChange>, Sequence), ApiError> {
        loop {
            let last = self.last;
            let unread = |progress: &Progress| {
                progress.changes.get(progress.changes.partition_point(|change| change.sequence <= last)).cloned()
            };
            let mut receiver = self.segment.progress.clone();
            let ready = receiver.wait_for(|progress| progress.end.is_some() || unread(progress).is_some()).await;
            let (change, end) = ready.map(|it| (unread(&it), it.end.clone())).map_err(|_| ApiError::ShuttingDown)?;
            if let Some(change) = change {
                self.last = change.sequence;
                return Ok((change, last));
            }
            let end = end.expect("the segment has ended")?;
            let start = || (end.book.clone(), machine::lock(&end.feed).take());
            self.segment = self.books.join(self.market, end.next, 0, start);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_venue::{MARKETS, Venue};
    use counterfoil_replication::AppliedPosition;

    async fn next_of(stream: &mut BookChanges) -> Arc<BookChange> {
        stream.next().await.expect("the journal is readable").0
    }

    #[tokio::test]
    async fn streams_share_changes_and_a_stalled_one_misses_none() {
        let market = MARKETS[0].0;
        let mut venue = Venue::new(1);
        let published = watch::Sender::new(AppliedPosition { sequence: venue.last(), ..Default::default() });
        let books = SharedBooks::new(Feeds::new(venue.store.history(), published.subscribe(), 1 << 14));
        let mut book = BookProjection::new(market, []);
        let mut stalled = books.follow(market, book.clone(), venue.last());
        let mut prompt = books.follow(market, book.clone(), venue.last());
        let mut all = Vec::new();
        while all.len() < 4 * SEGMENT_CHANGES_MIN {
            let first = venue.last().plus(1);
            let mut new = books.follow(market, book.clone(), venue.last());
            (0..40).for_each(|_| venue.step());
            published.send_modify(|position| position.sequence = venue.last());
            let records = venue.read(move |reading| reading.records(first, usize::MAX, usize::MAX)).await;
            for expected in records.iter().filter_map(|record| book.take(record.view())) {
                let change = next_of(&mut prompt).await;
                assert_eq!(*change, expected);
                assert!(Arc::ptr_eq(&change, &next_of(&mut new).await));
                all.push(expected);
            }
        }
        assert_eq!(machine::lock(&books.segments)[&market].iter().filter_map(Weak::upgrade).count(), 2);
        for expected in all {
            assert_eq!(*next_of(&mut stalled).await, expected);
        }
    }
}
