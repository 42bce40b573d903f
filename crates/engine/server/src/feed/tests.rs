//! Compares feeds with the journal, while they join, stall and catch up.

use futures::FutureExt as _;

use super::dispatcher::UNREAD_EVENTS_MAX;
use super::*;
use crate::filter::Filter;
use crate::shortcut::AccountIndex;
use crate::test_venue::{LATE_ACCOUNT, MARKETS, TRADERS, Venue};
use counterfoil_proto::v1::{self as pb, command::Body};

struct Node {
    venue: Venue,
    published: watch::Sender<AppliedPosition>,
    feeds: Feeds,
}

impl Node {
    fn new() -> Self {
        let venue = Venue::new(1);
        let published = watch::Sender::new(AppliedPosition { sequence: venue.last(), ..Default::default() });
        let feeds = Feeds::new(venue.store.history(), published.subscribe(), 1 << 14);
        Self { venue, published, feeds }
    }

    fn trade(&mut self, steps: usize) {
        (0..steps).for_each(|_| self.venue.step());
        self.published.send_modify(|position| position.sequence = self.venue.last());
    }

    fn subscribed(&self, subjects: Vec<Subject>) -> Feed {
        let mut feed = self.feeds.open(self.venue.last().plus(1)).about(subjects);
        assert!(feed.next().now_or_never().is_none());
        feed
    }

    async fn drain(&self, feed: &mut Feed) -> Vec<Arc<Record>> {
        let mut records = Vec::new();
        while feed.position() <= self.venue.last() {
            records.extend(feed.next().await.expect("the journal is readable"));
        }
        records
    }
}

#[tokio::test]
async fn feeds_share_records_and_an_idle_one_gets_only_the_newest() {
    let mut node = Node::new();
    let [mut one, mut other, mut idle] =
        [Subject::Any, Subject::Any, Subject::Account(LATE_ACCOUNT)].map(|subject| node.subscribed(vec![subject]));
    node.trade(20);
    let records = node.drain(&mut one).await;
    assert!(records.iter().map(Arc::as_ptr).eq(node.drain(&mut other).await.iter().map(Arc::as_ptr)));
    assert_eq!(node.drain(&mut idle).await, records[records.len() - 1..]);
    drop([one, other, idle]);
    assert_eq!(machine::lock(&node.feeds.dispatcher).strong_count(), 0);
}

#[tokio::test]
async fn a_feed_gets_each_matching_record_once_at_any_pace() {
    let mut node = Node::new();
    let mut prompt = node.subscribed(vec![Subject::Any]);
    let mut stalled = node.subscribed(vec![Subject::Any]);
    let first = stalled.position();
    let filters = [
        Filter::default(),
        Filter { accounts: TRADERS[..2].to_vec(), ..Filter::default() },
        Filter { markets: vec![MARKETS[0].0], ..Filter::default() },
    ];
    let mut readers = filters.map(|filter| (node.feeds.open(first).about(filter.subjects()), filter, Vec::new()));
    let mut all = Vec::new();
    while node.venue.last() < first.plus(UNREAD_EVENTS_MAX as u64 + 500) {
        node.trade(10);
        for (feed, _, records) in readers.iter_mut().filter(|_| node.venue.random.chance(30)) {
            records.extend(feed.next().now_or_never().into_iter().flat_map(|it| it.expect("the journal is readable")));
        }
        all.extend(node.drain(&mut prompt).await);
    }
    let journal = node.venue.read(move |reading| reading.records(first, usize::MAX, usize::MAX)).await;
    assert!(all.iter().map(Arc::as_ref).eq(&journal));
    let mut late = stalled.next().await.expect("the inbox has records");
    assert!(late.len() < all.len(), "the inbox is bounded");
    late.extend(node.drain(&mut stalled).await);
    assert!(late == all);
    for (mut feed, filter, mut records) in readers {
        records.extend(node.drain(&mut feed).await);
        let passes = |record: &&Arc<Record>| filter.passes(record);
        assert!(records.iter().filter(passes).eq(all.iter().filter(passes)), "{filter:?}");
    }
}

#[tokio::test]
async fn a_dispatcher_that_falls_behind_continues_from_the_journal() {
    let mut node = Node::new();
    let mut feed = node.subscribed(vec![Subject::Any]);
    let first = feed.position();
    let mut all = Vec::new();
    for steps in [3, 120, 3] {
        node.trade(steps);
        all.extend(node.drain(&mut feed).await);
    }
    let journal = node.venue.read(move |reading| reading.records(first, usize::MAX, usize::MAX)).await;
    assert!(all.iter().map(Arc::as_ref).eq(&journal));
}

#[tokio::test]
async fn a_resumed_feed_skips_other_accounts_but_none_of_its_own_records() {
    let mut node = Node::new();
    let account_id = LATE_ACCOUNT.0;
    node.venue.send(Body::CreateAccount(pb::CreateAccount { account_id, issuer: true, ..Default::default() }));
    for _ in 0..12 {
        let steps = node.venue.random.between(20, 200) as usize;
        node.trade(steps);
        node.venue.cross(MARKETS[0].0, [(account_id, pb::Side::Buy), (TRADERS[0].0, pb::Side::Sell)], 1_000, 1);
    }
    node.trade(400);
    let journal = node.venue.read(|reading| reading.records(Sequence(1), usize::MAX, usize::MAX)).await;
    let index = AccountIndex::default();
    for accounts in [vec![LATE_ACCOUNT], vec![TRADERS[1]], vec![TRADERS[2], LATE_ACCOUNT], vec![LATE_ACCOUNT]] {
        let first = Sequence(node.venue.random.between(1, 300));
        let shortcut = Shortcut::Accounts(index.clone(), accounts.clone());
        let mut tail = node.feeds.tail(first).with_shortcut(Some(shortcut));
        let mut records = Vec::new();
        while tail.next <= node.venue.last() {
            records.extend(tail.next().await.expect("the journal is readable"));
        }
        let filter = Filter { accounts, ..Filter::default() };
        let expected = journal.iter().filter(|it| it.view().last_sequence() >= first && filter.passes(it));
        assert!(records.iter().map(Arc::as_ref).filter(|it| filter.passes(it)).eq(expected), "{filter:?}");
        if filter.accounts == [LATE_ACCOUNT] {
            assert!(records.len() < journal.len() / 3, "read {} of {} records", records.len(), journal.len());
        }
    }
}
