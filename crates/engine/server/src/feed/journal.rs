//! Tails the journal: yields every record from a given sequence, then each new record as it is published.

use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::watch;

use crate::errors::ApiError;
use crate::history::{History, HistoryReader};
use crate::shortcut::{Shortcut, Stretch};
use counterfoil_core::Record;
use counterfoil_core::types::Sequence;
use counterfoil_replication::AppliedPosition;

/// The maximum number of records read in one step.
const RECORDS_STEP: usize = 4_096;

/// A reader that lags by fewer events than this decodes them on the async runtime, which is cheaper than a thread
/// hand-off.
const INLINE_EVENTS_MAX: u64 = 128;

/// A reader that lags by at least this many events takes its shortcut, if it has one.
const SHORTCUT_EVENTS_MIN: u64 = 1_024;

/// A reader that tails the journal.
#[derive(Debug)]
pub struct JournalTail {
    history: History,
    published: watch::Receiver<AppliedPosition>,
    /// The next event.
    pub next: Sequence,
    step_bytes: usize,
    shortcut: Option<Arc<Mutex<Shortcut>>>,
}

impl JournalTail {
    /// Creates a reader that starts at the record containing event `from` and reads `step_bytes` of journal per step.
    #[must_use]
    pub fn new(
        history: History,
        published: watch::Receiver<AppliedPosition>,
        from: Sequence,
        step_bytes: usize,
    ) -> Self {
        Self { history, published, next: from, step_bytes, shortcut: None }
    }

    /// Lets the reader omit the records that a shortcut skips.
    #[must_use]
    pub fn with_shortcut(self, shortcut: Option<Shortcut>) -> Self {
        Self { shortcut: shortcut.map(|shortcut| Arc::new(Mutex::new(shortcut))), ..self }
    }

    /// Waits for at least one record, and returns the next records.
    ///
    /// # Errors
    /// Returns an error if the journal cannot be read or the node is stopping.
    pub async fn next(&mut self) -> Result<Vec<Arc<Record>>, ApiError> {
        loop {
            let from = self.next;
            let to = self.wait().await?;
            let (bytes, is_near) = (self.step_bytes, to.0 - from.0 < INLINE_EVENTS_MAX);
            let shortcut = self.shortcut.clone().filter(|_| to.0 - from.0 >= SHORTCUT_EVENTS_MIN);
            let read = move |reading: &HistoryReader| {
                let stretch = match &shortcut {
                    Some(shortcut) => {
                        shortcut.lock().unwrap_or_else(PoisonError::into_inner).skip(reading, from, to)?
                    }
                    None => Stretch::all_from(from),
                };
                reading.records(stretch.first, stretch.records.min(RECORDS_STEP), bytes)
            };
            let records = match is_near.then(|| self.history.read_unwritten(from, to, bytes)).flatten() {
                Some(records) => records,
                None => self.history.read(read).await?,
            };
            if let Some(last) = records.last() {
                self.next = last.view().last_sequence().plus(1);
                return Ok(records.into_iter().map(Arc::new).collect());
            }
        }
    }

    /// Waits until the next event is published, and returns the last published one.
    pub async fn wait(&mut self) -> Result<Sequence, ApiError> {
        let published = self.published.wait_for(|published| published.sequence >= self.next);
        Ok(published.await.map_err(|_| ApiError::ShuttingDown)?.sequence)
    }

    /// Returns the event that follows the last published one.
    pub fn end(&self) -> Sequence {
        self.published.borrow().sequence.plus(1)
    }
}
