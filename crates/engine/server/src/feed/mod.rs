//! The records of a stream, in order and without gaps.
//!
//! A stream that is behind reads the [`journal`] itself. One that has caught up subscribes to the [`dispatcher`], which
//! reads each record once for all streams. A stream that does not keep up loses its subscription and returns to the
//! journal, so it delays no other.

mod dispatcher;
mod journal;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, Weak};

use tokio::sync::watch;

use self::dispatcher::{Dispatcher, Subscription};
use self::journal::JournalTail;
use crate::errors::ApiError;
use crate::filter::Subject;
use crate::history::History;
use crate::shortcut::Shortcut;
use counterfoil_core::Record;
use counterfoil_core::types::Sequence;
use counterfoil_machine as machine;
use counterfoil_replication::AppliedPosition;

/// A stream subscribes once it lags by fewer events than this.
const CAUGHT_UP_EVENTS: u64 = 1 << 14;

/// Opens the feeds of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Feeds {
    history: History,
    published: watch::Receiver<AppliedPosition>,
    step_bytes: usize,
    /// It runs only while it has subscriptions.
    dispatcher: Arc<Mutex<Weak<Dispatcher>>>,
}

impl Feeds {
    /// Prepares feeds that read `step_bytes` of journal per step.
    pub fn new(history: History, published: watch::Receiver<AppliedPosition>, step_bytes: usize) -> Self {
        Self { history, published, step_bytes, dispatcher: Arc::default() }
    }

    /// Opens a feed of all records, starting with the one that contains event `from`.
    pub fn open(&self, from: Sequence) -> Feed {
        Feed { feeds: self.clone(), journal: self.tail(from), subjects: vec![Subject::Any], subscription: None }
    }

    fn tail(&self, from: Sequence) -> JournalTail {
        JournalTail::new(self.history.clone(), self.published.clone(), from, self.step_bytes)
    }

    fn subscribe(&self, subjects: &[Subject], end: Sequence) -> Subscription {
        let mut shared = machine::lock(&self.dispatcher);
        let running = shared.upgrade().filter(|dispatcher| dispatcher.is_running());
        let dispatcher = running.unwrap_or_else(|| Arc::new(Dispatcher::start(self.tail(end), self.history.tap())));
        *shared = Arc::downgrade(&dispatcher);
        dispatcher.subscribe(subjects)
    }
}

/// The source of one stream's records.
#[derive(Debug)]
pub struct Feed {
    feeds: Feeds,
    journal: JournalTail,
    subjects: Vec<Subject>,
    subscription: Option<Subscription>,
}

impl Feed {
    /// Lets the feed omit the records that have none of these subjects.
    #[must_use]
    pub fn about(self, subjects: Vec<Subject>) -> Self {
        Self { subjects, subscription: None, ..self }
    }

    /// Lets the feed omit the records that a shortcut skips.
    #[must_use]
    pub fn with_shortcut(self, shortcut: Option<Shortcut>) -> Self {
        Self { journal: self.journal.with_shortcut(shortcut), ..self }
    }

    /// Waits for at least one record, and returns the next records. The last one ends just before the new position, even
    /// if the feed could omit it. Dropping the future loses no record.
    ///
    /// # Errors
    /// Returns an error if the journal cannot be read or the node is stopping.
    pub async fn next(&mut self) -> Result<Vec<Arc<Record>>, ApiError> {
        let from = self.position();
        let end = self.journal.end();
        if self.subscription.is_none() && end < from.plus(CAUGHT_UP_EVENTS) {
            self.subscription = Some(self.feeds.subscribe(&self.subjects, end));
        }
        if let Some(subscription) = self.subscription.as_mut().filter(|it| it.first <= from) {
            let records = subscription.receive(from).await;
            if let Some(last) = records.last() {
                self.journal.next = last.view().last_sequence().plus(1);
                return Ok(records);
            }
            self.subscription = None;
        }
        self.journal.next().await
    }

    /// Returns the sequence of the next event.
    #[must_use]
    pub fn position(&self) -> Sequence {
        self.journal.next
    }
}
