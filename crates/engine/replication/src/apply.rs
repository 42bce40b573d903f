//! The apply thread, which owns the engine, applies committed entries, and runs reads between them.
//!
//! Work arrives through two bounded queues: jobs, which run in order, and reads of the state. Jobs have priority, but
//! waiting reads run after each job, so that neither queue starves.

use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft::EntryPayload;
use openraft::storage::EntryResponder;
use tokio::sync::{oneshot, watch};

use crate::errors::ReadError;
use crate::fault::{Fault, FaultCell};
use crate::health::longest_step::LongestStep;
use crate::principals::Principals;
use crate::raft::codec;
use crate::snapshot_pace::SnapshotPace;
use crate::types::{Applied, AppliedPosition, NodeId, Reply, TypeConfig};
use counterfoil_core::types::{LogIndex, Stamp, Term};
use counterfoil_core::{DecodeError, Ledger, StateDigest};
use counterfoil_machine::{Instant, Signal, lock};
use counterfoil_store::engine::{self, Engine, Payload, Pruner, Readers};
use counterfoil_store::snapshot::{ReceivedSnapshot, SnapshotJob, Snapshots};
use counterfoil_store::{Position, StoreError};

/// Capacity of the job queue. The queue never fills, because there are few callers and each caller awaits the result of
/// its job.
const JOBS_MAX: usize = 64;

/// Maximum number of reads that run before the next job.
const READS_PER_TURN: usize = 64;

/// A closure that reads the state.
type ReadFn = Box<dyn FnOnce(&Ledger) + Send>;

/// A request to the apply thread.
enum Job {
    /// Applies committed entries in order, and responds to those that have a waiting proposer.
    Entries(Vec<EntryResponder<TypeConfig>>, oneshot::Sender<io::Result<()>>),
    /// Returns the applied position.
    Applied(oneshot::Sender<engine::Applied>),
    /// Returns the applied position and the state digest at that position, which is computed on demand.
    Digest(oneshot::Sender<(engine::Applied, StateDigest)>),
    /// Captures the current state, or a slightly newer one, for another thread to write. Returns `None` if nothing has
    /// been applied yet.
    BeginSnapshot(oneshot::Sender<Option<SnapshotJob>>),
    /// Replaces the state with a snapshot.
    Install(Box<ReceivedSnapshot>, oneshot::Sender<io::Result<()>>),
    /// Returns the recent state digests.
    Digests(oneshot::Sender<Vec<(LogIndex, StateDigest)>>),
}

/// The apply thread's queues.
#[derive(Default)]
struct Queues {
    jobs: VecDeque<Job>,
    reads: VecDeque<ReadFn>,
    /// Whether new work is refused. Work that is already queued still runs.
    closed: bool,
    /// Whether the last step was a job.
    job_done: bool,
}

struct ApplyInner {
    waiting: Mutex<Queues>,
    wake: Signal,
    max_reads: usize,
    published: watch::Sender<AppliedPosition>,
    member_ids: Mutex<MemberIds>,
    principals: Principals,
    snapshot_pace: SnapshotPace,
    longest_step: Mutex<LongestStep>,
}

/// The applied membership, and every id that has ever been a member. Both are derived from the log alone, so they are
/// the same on every node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct MemberIds {
    pub members: BTreeSet<NodeId>,
    pub used: BTreeSet<NodeId>,
}

impl MemberIds {
    fn of(engine: &Engine) -> Result<Self, Fault> {
        let Some((position, bytes)) = engine.applied().membership else { return Ok(Self::default()) };
        let bad = |error: DecodeError| Fault::Entry { index: position.index, reason: error.to_string() };
        let (membership, used) = codec::decode_stored_membership(&bytes).map_err(bad)?;
        Ok(Self { members: membership.nodes().map(|(id, _)| *id).collect(), used })
    }

    /// Returns whether `id` belonged to a member that was removed.
    pub fn removed(&self, id: NodeId) -> bool {
        self.used.contains(&id) && !self.members.contains(&id)
    }
}

impl ApplyInner {
    fn member_ids(&self) -> MutexGuard<'_, MemberIds> {
        self.member_ids.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock(&self) -> MutexGuard<'_, Queues> {
        // No code under this lock can panic halfway through an update.
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn timed<T>(&self, step: impl FnOnce() -> T) -> T {
        lock(&self.longest_step).begin(Instant::now());
        let result = step();
        lock(&self.longest_step).end(Instant::now());
        result
    }

    fn close(&self) {
        let mut waiting = self.lock();
        waiting.closed = true;
        self.wake.notify();
    }
}

/// The thread's next step.
enum Step {
    Job(Job),
    Reads(Vec<ReadFn>),
    Idle,
    Closed,
}

impl ApplyInner {
    /// Waits for the next step. Returns `Step::Idle` if no work arrives within `idle_timeout`.
    fn next(&self, idle_timeout: Duration) -> Step {
        let mut waiting = self.lock();
        loop {
            let reads_first = waiting.job_done && !waiting.reads.is_empty();
            if !reads_first && let Some(job) = waiting.jobs.pop_front() {
                waiting.job_done = true;
                return Step::Job(job);
            }
            if !waiting.reads.is_empty() {
                waiting.job_done = false;
                let count = waiting.reads.len().min(READS_PER_TURN);
                return Step::Reads(waiting.reads.drain(..count).collect());
            }
            if waiting.closed {
                return Step::Closed;
            }
            let (back, notified) = self.wake.wait_for(&self.waiting, waiting, idle_timeout);
            waiting = back;
            if !notified && waiting.jobs.is_empty() && waiting.reads.is_empty() && !waiting.closed {
                return Step::Idle;
            }
        }
    }
}

/// A handle to the apply thread. Cheap to clone.
#[derive(Clone)]
pub struct ApplyHandle {
    shared: Arc<ApplyInner>,
    faults: FaultCell,
    readers: Readers,
    snapshots: Snapshots,
    pruner: Pruner,
}

impl std::fmt::Debug for ApplyHandle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ApplyHandle").finish_non_exhaustive()
    }
}

/// The apply thread's body.
pub struct ApplyThread {
    engine: Engine,
    shared: Arc<ApplyInner>,
    faults: FaultCell,
}

impl std::fmt::Debug for ApplyThread {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ApplyThread").finish_non_exhaustive()
    }
}

/// Creates the apply thread's body, which owns the engine, and a handle to it. The caller must run the body on a
/// thread. At most `reads_max` reads may be queued.
#[must_use]
pub fn apply_thread(mut engine: Engine, reads_max: usize, faults: FaultCell) -> (ApplyHandle, ApplyThread) {
    let principals = Principals::default();
    principals.follow(&mut engine);
    let shared = Arc::new(ApplyInner {
        waiting: Mutex::default(),
        wake: Signal::default(),
        max_reads: reads_max,
        published: watch::Sender::new(published(&engine)),
        // A decoding error is reported later, when Raft requests the applied membership.
        member_ids: Mutex::new(MemberIds::of(&engine).unwrap_or_default()),
        principals,
        snapshot_pace: SnapshotPace::default(),
        longest_step: Mutex::default(),
    });
    let handle = ApplyHandle {
        shared: shared.clone(),
        faults: faults.clone(),
        readers: engine.readers(),
        snapshots: engine.snapshots(),
        pruner: engine.pruner(),
    };
    (handle, ApplyThread { engine, shared, faults })
}

fn published(engine: &Engine) -> AppliedPosition {
    let position = engine.position().unwrap_or_default();
    AppliedPosition {
        term: position.term,
        index: position.index,
        sequence: engine.ledger().sequence(),
        time: engine.ledger().time(),
        next_deadline: engine.ledger().next_deadline(),
    }
}

impl ApplyThread {
    /// Applies entries until the handle is closed, then closes the engine.
    ///
    /// # Errors
    /// Returns the fault that ended the thread, which is also stored in the fault cell. The node must stop.
    pub fn run(mut self) -> Result<(), Fault> {
        let result = self.serve();
        self.shared.close();
        // Dropping the queued work drops its response channels, which wakes the remaining callers.
        *self.shared.lock() = Queues { closed: true, ..Queues::default() };
        let result = match result {
            Ok(()) => self.engine.close().map_err(Fault::Store),
            Err(fault) => Err(fault),
        };
        if let Err(fault) = &result {
            self.faults.report(fault.clone());
        }
        result
    }

    fn serve(&mut self) -> Result<(), Fault> {
        // `since` is the last time that the engine could start a due state write. It can start one while it applies
        // entries and in `Engine::idle`, but not during reads or other jobs. Reads and other jobs therefore do not
        // reset `since`: a steady stream of them would otherwise postpone the write indefinitely.
        let mut since = Instant::now();
        loop {
            let idle_timeout = self.engine.idle_timeout();
            match self.shared.next(idle_timeout.saturating_sub(since.elapsed())) {
                // Each entry is timed separately.
                Step::Job(job @ Job::Entries(..)) => {
                    self.run_job(job)?;
                    since = Instant::now();
                }
                Step::Job(job) => Arc::clone(&self.shared).timed(|| self.run_job(job))?,
                Step::Reads(reads) => {
                    self.shared.timed(|| reads.into_iter().for_each(|read_fn| read_fn(self.engine.ledger())))
                }
                Step::Idle => {}
                Step::Closed => return Ok(()),
            }
            if since.elapsed() >= idle_timeout {
                self.shared.timed(|| self.engine.idle())?;
                since = Instant::now();
            }
        }
    }

    fn run_job(&mut self, job: Job) -> Result<(), Fault> {
        // The caller may have gone away, in which case the response is dropped.
        match job {
            Job::Entries(entries, done) => {
                let result = self.apply_entries(entries);
                drop(done.send(as_io(&result)));
                result
            }
            Job::Applied(result_tx) => {
                drop(result_tx.send(self.engine.applied()));
                Ok(())
            }
            Job::Digest(result_tx) => {
                drop(result_tx.send((self.engine.applied(), self.engine.digest())));
                Ok(())
            }
            Job::BeginSnapshot(result_tx) => {
                let applied = self.engine.position().is_some();
                self.shared.snapshot_pace.reset();
                drop(result_tx.send(applied.then(|| self.engine.begin_snapshot())));
                Ok(())
            }
            Job::Install(received, done) => {
                let snapshot_membership = received.checkpoint().membership.clone();
                let result = self.engine.install(*received).map_err(Fault::Store);
                // Raft keeps using the membership from the snapshot's metadata. Without this assertion, a different
                // membership in the engine would go unnoticed until a restart.
                assert!(
                    result.is_err() || self.engine.applied().membership == snapshot_membership,
                    "the applied membership must match the snapshot"
                );
                let result = result
                    .and_then(|()| MemberIds::of(&self.engine))
                    .map(|member_ids| *self.shared.member_ids() = member_ids);
                if result.is_ok() {
                    self.shared.principals.follow(&mut self.engine);
                    self.shared.published.send_replace(published(&self.engine));
                }
                drop(done.send(as_io(&result)));
                result
            }
            Job::Digests(result_tx) => {
                drop(result_tx.send(self.engine.digests().recent()));
                Ok(())
            }
        }
    }

    fn apply_entries(&mut self, entries: Vec<EntryResponder<TypeConfig>>) -> Result<(), Fault> {
        let shared = Arc::clone(&self.shared);
        shared.snapshot_pace.set_state_bytes(self.engine.state_bytes());
        entries.into_iter().try_for_each(|entry| shared.timed(|| self.apply_entry(entry)))
    }

    fn apply_entry(&mut self, (entry, responder): EntryResponder<TypeConfig>) -> Result<(), Fault> {
        let position = codec::position(entry.log_id);
        let reply = match &entry.payload {
            EntryPayload::Blank => {
                self.engine.apply(position, Payload::Blank)?;
                Reply(None)
            }
            EntryPayload::Membership(membership) => {
                let mut bytes = Vec::new();
                {
                    let mut member_ids = self.shared.member_ids();
                    member_ids.members = membership.nodes().map(|(id, _)| *id).collect();
                    let MemberIds { members, used } = &mut *member_ids;
                    used.extend(members.iter());
                    codec::encode_stored_membership(membership, used, &mut bytes);
                }
                self.engine.apply(position, Payload::Membership(&bytes))?;
                Reply(None)
            }
            EntryPayload::Normal(proposal) => {
                let (bytes, started) = (proposal.proposal(), Instant::now());
                self.shared.snapshot_pace.note_proposal(bytes.len());
                let effects = self.engine.apply(position, Payload::Commands(bytes))?;
                // Report the ledger's time, not the proposal's timestamp: the ledger ignores a timestamp that would
                // move its time backwards.
                let time = self.engine.ledger().time();
                let stamp = Stamp { term: position.term, index: position.index, time };
                Reply(Some(Applied { stamp, effects, timing: (started, Instant::now()) }))
            }
        };
        self.shared.principals.follow(&mut self.engine);
        // Publish the applied position before responding, so that a client that has the response can read its own
        // write.
        self.publish(position.term, position.index);
        if let Some(responder) = responder {
            responder.send(reply);
        }
        Ok(())
    }

    fn publish(&self, term: Term, index: LogIndex) {
        let ledger = self.engine.ledger();
        let (sequence, time) = (ledger.sequence(), ledger.time());
        let now = AppliedPosition { term, index, sequence, time, next_deadline: ledger.next_deadline() };
        let before = self.shared.published.send_replace(now);
        assert!(before.index <= index && before.sequence <= now.sequence, "{now:?} is published after {before:?}");
    }
}

fn as_io(result: &Result<(), Fault>) -> io::Result<()> {
    result.as_ref().map_err(|fault| io::Error::other(fault.clone())).copied()
}

impl ApplyHandle {
    /// Queues a job and waits for its result.
    async fn submit<T>(&self, job: impl FnOnce(oneshot::Sender<T>) -> Job) -> io::Result<T> {
        let (sender, receiver) = oneshot::channel();
        {
            let mut waiting = self.shared.lock();
            if waiting.closed {
                return Err(self.ended());
            }
            if waiting.jobs.len() >= JOBS_MAX {
                return Err(io::Error::other("the apply thread's queue is full"));
            }
            waiting.jobs.push_back(job(sender));
        }
        // Notify after unlocking, or the thread would wake only to block on the lock.
        self.shared.wake.notify();
        receiver.await.map_err(|_| self.ended())
    }

    fn ended(&self) -> io::Error {
        match self.faults.get() {
            Some(fault) => io::Error::other(fault),
            None => io::Error::other(StoreError::Closed),
        }
    }

    pub(crate) async fn apply(&self, entries: Vec<EntryResponder<TypeConfig>>) -> io::Result<()> {
        self.submit(|done| Job::Entries(entries, done)).await?
    }

    pub(crate) async fn applied(&self) -> io::Result<engine::Applied> {
        self.submit(Job::Applied).await
    }

    /// Returns the applied position and the state digest at that position.
    pub(crate) async fn digest(&self) -> io::Result<(engine::Applied, StateDigest)> {
        self.submit(Job::Digest).await
    }

    pub(crate) async fn begin_snapshot(&self) -> io::Result<Option<SnapshotJob>> {
        self.submit(Job::BeginSnapshot).await
    }

    pub(crate) async fn install(&self, received: ReceivedSnapshot) -> io::Result<()> {
        self.submit(|done| Job::Install(Box::new(received), done)).await?
    }

    pub(crate) async fn digests(&self) -> io::Result<Vec<(LogIndex, StateDigest)>> {
        self.submit(Job::Digests).await
    }

    /// Runs `read_fn` on the state as of some point after this call.
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        read_fn: impl FnOnce(&Ledger) -> T + Send + 'static,
    ) -> Result<T, ReadError> {
        let (sender, receiver) = oneshot::channel();
        {
            let mut waiting = self.shared.lock();
            if waiting.closed {
                return Err(ReadError::ShuttingDown);
            }
            if waiting.reads.len() >= self.shared.max_reads {
                return Err(ReadError::Overloaded);
            }
            waiting.reads.push_back(Box::new(move |ledger| drop(sender.send(read_fn(ledger)))));
        }
        self.shared.wake.notify();
        receiver.await.map_err(|_| ReadError::ShuttingDown)
    }

    /// Subscribes to the applied position.
    #[must_use]
    pub fn published(&self) -> watch::Receiver<AppliedPosition> {
        self.shared.published.subscribe()
    }

    /// Returns the position of the last applied entry, or the default position if there is none.
    pub(crate) fn position(&self) -> Position {
        let published = *self.shared.published.borrow();
        Position { term: published.term, index: published.index }
    }

    /// Returns the principals and their permissions.
    #[must_use]
    pub fn principals(&self) -> &Principals {
        &self.shared.principals
    }

    /// Returns the current members and every id that has ever been a member.
    pub(crate) fn member_ids(&self) -> MemberIds {
        self.shared.member_ids().clone()
    }

    /// Returns whether `id` belonged to a member that was removed.
    pub(crate) fn removed(&self, id: NodeId) -> bool {
        self.shared.member_ids().removed(id)
    }

    /// Returns the longest recent time for which one step of any kind held the thread.
    pub(crate) fn longest_step(&self) -> Duration {
        lock(&self.shared.longest_step).at(Instant::now())
    }

    /// Returns the growth of the log since the last snapshot started.
    pub(crate) fn snapshot_pace(&self) -> &SnapshotPace {
        &self.shared.snapshot_pace
    }

    /// Returns the readers of the event history.
    #[must_use]
    pub fn readers(&self) -> &Readers {
        &self.readers
    }

    /// Returns the snapshot files.
    pub(crate) fn snapshots(&self) -> &Snapshots {
        &self.snapshots
    }

    /// Returns the handle for removing archived history.
    #[must_use]
    pub fn pruner(&self) -> &Pruner {
        &self.pruner
    }

    /// Returns the cell to which faults are reported.
    #[must_use]
    pub fn faults(&self) -> &FaultCell {
        &self.faults
    }

    /// Stops the thread once it has finished the queued work.
    pub fn close(&self) {
        self.shared.close();
    }
}

#[cfg(test)]
pub(super) mod testing {
    use std::path::Path;

    use super::*;
    use counterfoil_machine as machine;
    use counterfoil_store::engine::EngineOptions;

    pub fn position(index: u64) -> Position {
        Position { term: Term(1), index: LogIndex(index) }
    }

    /// Starts the apply thread of a node that has applied `entries` blank entries.
    pub fn node(dir: &Path, entries: u64) -> ApplyHandle {
        let (mut engine, persister) = Engine::open(dir, EngineOptions::default()).expect("opens");
        machine::spawn("persister", move || drop(persister.run())).expect("a thread");
        for index in 1..=entries {
            engine.apply(position(index), Payload::Blank).expect("applied");
        }
        let (apply, body) = apply_thread(engine, 1, FaultCell::default());
        machine::spawn("apply", move || drop(body.run())).expect("a thread");
        apply
    }
}
