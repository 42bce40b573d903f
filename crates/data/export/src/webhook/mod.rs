//! The webhook sink. It sends one request per event, and the next only after a successful response, so events arrive in
//! order. The cursor is saved after delivery, so a crash repeats events but never skips one. Before delivery, it
//! records how far the requests may go, so that a restore that discards any of them is noticed after a crash too.

mod cursor_file;
mod endpoint;
mod event;
mod signature;

use std::path::PathBuf;
use std::time::Duration;

use tokio::time::Instant;

use self::cursor_file::CursorFile;
pub use self::endpoint::Endpoint;
pub use self::event::Filter;
pub use self::signature::Secrets;
use crate::{Batch, Cursor, Rewind, Sink, SinkError};

/// The minimum time between two saves of the cursor. A crash repeats the deliveries since the last save.
const SAVE_INTERVAL: Duration = Duration::from_secs(1);

/// Delivers events to one endpoint.
pub struct WebhookSink {
    endpoint: Endpoint,
    filter: Filter,
    path: PathBuf,
    /// `None` until the sink is first opened.
    file: Option<CursorFile>,
    /// Every event through this cursor was delivered or filtered out.
    delivered: Option<Cursor>,
    saved: Option<Cursor>,
    saved_at: Instant,
}

impl WebhookSink {
    /// Creates a sink that stores its cursor in the file at `path`.
    #[must_use]
    pub fn new(endpoint: Endpoint, filter: Filter, path: PathBuf) -> Self {
        Self { endpoint, filter, path, file: None, delivered: None, saved: None, saved_at: Instant::now() }
    }

    fn save(&mut self) -> Result<(), SinkError> {
        if let (Some(file), Some(cursor)) = (&self.file, &self.delivered)
            && self.saved != self.delivered
        {
            file.save(cursor)?;
            (self.saved, self.saved_at) = (Some(cursor.clone()), Instant::now());
        }
        Ok(())
    }

    fn save_if_due(&mut self) -> Result<(), SinkError> {
        if self.saved_at.elapsed() >= SAVE_INTERVAL { self.save() } else { Ok(()) }
    }
}

impl Sink for WebhookSink {
    async fn open(&mut self) -> Result<Option<Cursor>, SinkError> {
        if self.file.is_none() {
            let (file, cursor) = CursorFile::open(&self.path)?;
            (self.file, self.saved, self.delivered) = (Some(file), cursor.clone(), cursor);
        }
        self.save()?;
        self.endpoint.wait_until_available().await;
        Ok(self.delivered.clone())
    }

    /// Saves the cursor at once, because it records the timeline to which `--from-sequence` refers.
    fn start(&mut self, cursor: &Cursor) -> Result<(), SinkError> {
        self.delivered = Some(Cursor { attempted: Some(cursor.last_sent()), ..cursor.clone() });
        self.save()
    }

    async fn write(&mut self, batch: Batch) -> Result<(), SinkError> {
        let events: Vec<_> = event::events(&batch).filter(|event| self.filter.matches(event)).collect();
        let earlier = self.delivered.as_ref().and_then(|cursor| cursor.attempted);
        let at =
            |sequence, attempted| Some(Cursor { sequence, attempted: earlier.max(attempted), ..batch.cursor.clone() });
        let planned = events.last().map(|event| event.sequence);
        let mut done = self.delivered.as_ref().map_or(0, |cursor| cursor.sequence);
        if planned.is_some() {
            self.delivered = at(done, planned);
            self.save()?;
        }
        for event in events {
            let id = webhook_id(&batch.cursor, event.sequence);
            if let Err(error) = self.endpoint.deliver(&id, event.payload(&self.filter)).await {
                // Save the cursor now, because after this error the exporter may exit, or back off for a long time.
                self.delivered = at(done, Some(event.sequence));
                self.save()?;
                return Err(error);
            }
            done = event.sequence;
            self.delivered = at(done, planned);
            self.save_if_due()?;
        }
        self.delivered = at(batch.cursor.sequence, planned);
        self.save_if_due()
    }

    async fn rewind(&mut self, rewind: &Rewind) -> Result<(), SinkError> {
        let first = rewind.cursor.last_sent() + 1;
        // Log before saving, so that a crash cannot lose the notice.
        if let Some(old) = self.delivered.replace(rewind.cursor.clone()) {
            tracing::warn!(
                "the ledger has discarded the events with webhook-id {} to {}: undo those that the receiver processed, \
                 and forget their ids",
                webhook_id(&old, first),
                webhook_id(&old, old.last_sent())
            );
        }
        self.save()
    }

    fn committed(&self) -> u64 {
        self.saved.as_ref().map_or(0, |cursor| cursor.sequence)
    }

    fn first_sequence(&self) -> u64 {
        self.filter.from_sequence
    }

    fn requires_payees(&self) -> bool {
        !self.filter.accounts.is_empty()
    }

    async fn tick(&mut self) -> Result<(), SinkError> {
        self.save()
    }

    async fn close(&mut self) -> Result<(), SinkError> {
        self.save()
    }
}

/// Returns an event's id. It names the timeline that created the event, so later restores do not change it.
fn webhook_id(cursor: &Cursor, sequence: u64) -> String {
    match cursor.fork_of(sequence).filter(|_| Some(sequence) > cursor.bare_ids_through) {
        Some(timeline) => format!("{sequence}-{}", timeline.timeline_id),
        None => sequence.to_string(),
    }
}
