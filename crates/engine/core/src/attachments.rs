//! The records that a leader attaches to a reversal: all that `history.rs` may read for it.

use std::convert::Infallible;

use crate::command::CommandKey;
use crate::event::{EventBody, LegChange, Record, RecordView};
use crate::history::{CHANGES_MAX, Original, Topic};
use crate::state::History;
use crate::types::{Amount, CommandId, Sequence};

/// The leader's index and journal, including the archive.
#[allow(clippy::missing_errors_doc, reason = "every method fails if the history cannot be read")]
pub trait RecordSource {
    /// The error of a read.
    type Error;

    /// Returns the first event of the newest command with this key. It may be missing if the key has expired.
    fn entered(&self, key: &CommandKey) -> Result<Option<Sequence>, Self::Error>;

    /// Like [`History::last_event`].
    fn last_event(&self, topic: Topic, after: Sequence, until: Sequence) -> Result<Option<Sequence>, Self::Error>;

    /// Attaches the record that contains an event, and returns it. Returns `None` if there is no room for more records.
    fn attach(&mut self, event: Sequence) -> Result<Option<&Record>, Self::Error>;
}

impl Original {
    /// Attaches the records for a reversal of this original, the indispensable ones first.
    ///
    /// # Errors
    /// Returns the source's first error.
    pub fn attach<S: RecordSource>(self, source: &mut S) -> Result<(), S::Error> {
        if let Some(payment) = self.attach_history(source)? {
            Self::Transaction(payment).attach_history(source)?;
        }
        Ok(())
    }

    /// Attaches the original's own records. If it is an undo, returns the payment that its reversal refunds again.
    fn attach_history<S: RecordSource>(self, source: &mut S) -> Result<Option<CommandId>, S::Error> {
        let (entered, mut change) = self.attach_last_reversal(source)?;
        let mut restored = None;
        let mut has_captures = false;
        for _ in 0..CHANGES_MAX {
            let Some(event) = change else { break };
            let Some(record) = source.attach(event)? else { break };
            let payment = record.view().reversed_transactions().last();
            let has_more = matches!(self, Self::Transaction(_)) && follows_capture(record.view()) && event > entered;
            restored = record.view().restored_transaction();
            has_captures |= has_more;
            if let Some(payment) = payment
                && let (_, Some(last_change)) = Self::Transaction(payment).attach_last_reversal(source)?
            {
                source.attach(last_change)?;
            }
            if !has_more {
                break;
            }
            change = source.last_event(self.topics()[0], entered, Sequence(event.0 - 1))?;
        }
        if matches!(self, Self::Transaction(_)) {
            self.attach_earlier_reversals(entered, has_captures, source)?;
        }
        Ok(restored)
    }

    /// Attaches the reversals before the last one if their dates can matter: after several captures, or after an undo.
    fn attach_earlier_reversals<S: RecordSource>(
        self,
        entered: Sequence,
        has_captures: bool,
        source: &mut S,
    ) -> Result<(), S::Error> {
        let mut dates_matter = has_captures;
        let mut until = Sequence(u64::MAX);
        for _ in 0..CHANGES_MAX {
            let Some(event) = source.last_event(self.topics()[1], entered, until)? else { break };
            let Some(record) = source.attach(event)? else { break };
            let is_restored = |body: &EventBody| matches!(body, EventBody::LegReversed(it) if it.restored_on.is_some());
            dates_matter |= record.view().bodies().any(is_restored);
            if !dates_matter {
                break;
            }
            until = Sequence(event.0 - 1);
        }
        Ok(())
    }

    /// Returns the original's first event, or zero if its key has expired, and its last change or else its creation.
    fn attach_last_reversal<S: RecordSource>(self, source: &mut S) -> Result<(Sequence, Option<Sequence>), S::Error> {
        let created = source.entered(&self.key())?;
        let entered = created.unwrap_or(Sequence(0));
        let [changes, reversals] = self.topics();
        if let Some(reversal) = source.last_event(reversals, entered, Sequence(u64::MAX))? {
            source.attach(reversal)?;
        }
        Ok((entered, source.last_event(changes, entered, Sequence(u64::MAX))?.or(created)))
    }

    /// Returns the records to attach, from a history in memory. `record` returns the record that contains an event.
    pub fn records(self, history: &impl History, record: impl Fn(Sequence) -> Option<Record>) -> Vec<Record> {
        let mut source = MemorySource { history, record, attached: Vec::new() };
        let Ok(()) = self.attach(&mut source);
        source.attached
    }
}

/// Returns whether a record changes a hold that has an earlier capture.
pub(crate) fn follows_capture(record: RecordView<'_>) -> bool {
    record.bodies().any(|body| match body {
        EventBody::LegChanged(leg) => match leg.change {
            LegChange::Posted | LegChange::Captured | LegChange::Settled => leg.posted > leg.amount,
            LegChange::Held | LegChange::Increased | LegChange::Voided | LegChange::Expired => leg.posted > Amount(0),
        },
        _ => false,
    })
}

struct MemorySource<'a, H, F> {
    history: &'a H,
    record: F,
    attached: Vec<Record>,
}

impl<H: History, F: Fn(Sequence) -> Option<Record>> RecordSource for MemorySource<'_, H, F> {
    type Error = Infallible;

    fn entered(&self, key: &CommandKey) -> Result<Option<Sequence>, Infallible> {
        Ok(self.history.find(key).map(|used| used.sequence))
    }

    fn last_event(&self, topic: Topic, after: Sequence, until: Sequence) -> Result<Option<Sequence>, Infallible> {
        Ok(self.history.last_event(topic, after, until))
    }

    fn attach(&mut self, event: Sequence) -> Result<Option<&Record>, Infallible> {
        let Some(record) = (self.record)(event) else { return Ok(None) };
        self.attached.push(record);
        Ok(self.attached.last())
    }
}
