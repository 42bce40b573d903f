//! Wakes only the streams that a new record concerns, and copies the record once for all of them.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex};

use foldhash::fast::RandomState;
use tokio::sync::{Notify, watch};
use tokio_util::task::AbortOnDropHandle;

use super::journal::JournalTail;
use crate::filter::Subject;
use crate::limits::PROGRESS_INTERVAL;
use counterfoil_core::Record;
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;
use counterfoil_machine::{self as machine, Instant};
use counterfoil_store::effects_tap::EffectsTap;

/// A subscription ends if this many events of earlier steps are still in its inbox when another arrives.
pub(super) const UNREAD_EVENTS_MAX: usize = 1 << 12;

/// The task that tails the journal for all subscriptions.
#[derive(Debug)]
pub struct Dispatcher {
    routes: Arc<Mutex<Routes>>,
    /// The next event to dispatch. The channel closes if the journal cannot be read.
    position: watch::Receiver<Sequence>,
    _task: AbortOnDropHandle<()>,
}

#[derive(Debug, Default)]
struct Routes {
    inboxes: BTreeMap<u64, Inbox>,
    by_subject: HashMap<Subject, BTreeSet<u64>, RandomState>,
    last_id: u64,
    newest: Option<Arc<Record>>,
}

#[derive(Debug)]
struct Inbox {
    records: Vec<Arc<Record>>,
    events: usize,
    /// Whether a record was left out, so that the inbox accepts no later one.
    has_overflowed: bool,
    wake: Arc<Notify>,
}

impl Inbox {
    /// Adds a record of the step that starts at event `step`, unless the inbox has it already.
    fn push(&mut self, record: &Arc<Record>, step: Sequence) {
        let last = self.records.last().map(|last| last.sequence);
        self.has_overflowed |= self.events >= UNREAD_EVENTS_MAX && last < Some(step);
        if self.has_overflowed || last == Some(record.sequence) {
            return;
        }
        self.records.push(Arc::clone(record));
        self.events += record.events.len();
        if last.is_none() {
            self.wake.notify_one();
        }
    }
}

impl Routes {
    /// Routes the records of the step that starts at event `step`, and returns the event that follows them.
    fn dispatch<'a>(&mut self, records: impl Iterator<Item = RecordView<'a>>, step: Sequence) -> Sequence {
        let mut records = records.filter(|record| record.last_sequence() >= step).peekable();
        loop {
            let record = records.next().expect("a step has a record");
            let copy = LazyCell::new(|| Arc::new(record.to_record()));
            Subject::for_each_of(record, |subject| {
                for id in self.by_subject.get(&subject).into_iter().flatten() {
                    self.inboxes.get_mut(id).expect("a route has an inbox").push(&copy, step);
                }
            });
            if records.peek().is_none() {
                self.newest = Some(Arc::clone(&copy));
                return record.last_sequence().plus(1);
            }
        }
    }

    fn inbox(&mut self, id: u64) -> &mut Inbox {
        self.inboxes.get_mut(&id).expect("a subscription has an inbox")
    }
}

impl Dispatcher {
    pub fn start(mut journal: JournalTail, tap: EffectsTap) -> Self {
        let routes = Arc::<Mutex<Routes>>::default();
        let shared = Arc::clone(&routes);
        let (dispatched, position) = watch::channel(journal.next);
        let task = tokio::spawn(async move {
            // After an error, each stream reads the journal and reports its own.
            while let Ok(published) = journal.wait().await {
                let step = journal.next;
                let applied = tap.take(step..=published);
                let read = if applied.is_empty() { journal.next().await } else { Ok(Vec::new()) };
                let Ok(read) = read else { break };
                let records =
                    applied.iter().flat_map(|effects| effects.records()).chain(read.iter().map(|it| it.view()));
                let mut routes = machine::lock(&shared);
                journal.next = routes.dispatch(records, step);
                dispatched.send_replace(journal.next);
            }
        });
        Self { routes, position, _task: AbortOnDropHandle::new(task) }
    }

    pub fn is_running(&self) -> bool {
        self.position.has_changed().is_ok()
    }

    pub fn subscribe(self: &Arc<Self>, subjects: &[Subject]) -> Subscription {
        let mut routes = machine::lock(&self.routes);
        routes.last_id += 1;
        let id = routes.last_id;
        let wake = Arc::<Notify>::default();
        routes.inboxes.insert(id, Inbox { records: Vec::new(), events: 0, has_overflowed: false, wake: wake.clone() });
        for subject in subjects {
            routes.by_subject.entry(*subject).or_default().insert(id);
        }
        Subscription {
            // The position changes only under the lock.
            first: *self.position.borrow(),
            dispatcher: Arc::clone(self),
            id,
            subjects: subjects.to_vec(),
            position: self.position.clone(),
            wake,
            received_at: Instant::now(),
        }
    }
}

/// A stream's claim to the new records that have one of its subjects.
#[derive(Debug)]
pub struct Subscription {
    /// The first event that the subscription covers.
    pub first: Sequence,
    dispatcher: Arc<Dispatcher>,
    id: u64,
    subjects: Vec<Subject>,
    position: watch::Receiver<Sequence>,
    wake: Arc<Notify>,
    received_at: Instant,
}

impl Subscription {
    /// Waits for records from event `from` on. The last one shows how far the result is complete, and need not have a
    /// subject; it is returned alone only once per [`PROGRESS_INTERVAL`]. Returns nothing if the subscription has ended.
    pub async fn receive(&mut self, from: Sequence) -> Vec<Arc<Record>> {
        if self.position.wait_for(|next| *next > from).await.is_err() {
            return Vec::new();
        }
        let due = self.received_at + PROGRESS_INTERVAL;
        while self.is_idle() && tokio::time::timeout_at(due, self.wake.notified()).await.is_ok() {}
        self.received_at = Instant::now();
        let mut routes = machine::lock(&self.dispatcher.routes);
        let inbox = routes.inbox(self.id);
        inbox.events = 0;
        let mut records = std::mem::take(&mut inbox.records);
        if !inbox.has_overflowed {
            records.extend(routes.newest.clone());
        }
        drop(routes);
        records.dedup_by_key(|record| record.sequence);
        records.retain(|record| record.view().last_sequence() >= from);
        records
    }

    fn is_idle(&self) -> bool {
        let mut routes = machine::lock(&self.dispatcher.routes);
        let inbox = routes.inbox(self.id);
        inbox.records.is_empty() && !inbox.has_overflowed
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let mut routes = machine::lock(&self.dispatcher.routes);
        routes.inboxes.remove(&self.id);
        for subject in &self.subjects {
            if routes.by_subject.get_mut(subject).is_some_and(|ids| ids.remove(&self.id) && ids.is_empty()) {
                routes.by_subject.remove(subject);
            }
        }
    }
}
