//! A test harness for a node's whole store (identity, log and engine), opened as the node opens it, with checks of the
//! recovered state.

use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};

use bytes::Bytes;

use super::super::*;
use super::disk::Faulty;
use crate::engine::Payload;
use crate::identity::{DataDir, DiskId, NodeId};
use crate::image::PAGE_BYTES_MAX;
use crate::log::{Done, Log, LogBounds, LogEntry, LogOptions, LogWriter, SEGMENT_BYTES_MIN};
use crate::testing::{SimDisk, Split};
use crate::vote::{self, VoteCopy};
use crate::{Disk, Position};
use counterfoil_core::types::LogIndex;

pub(super) const WORKLOAD: Workload = Workload(51);
const CLUSTER: ClusterId = ClusterId(7);
const NODE: NodeId = NodeId(1);
const DISK: DiskId = DiskId(77);

/// The index of the last entry that a test node applies.
pub(super) const ENTRIES: u64 = 240;

/// Entries appended to the log in one group.
const GROUP: u64 = 4;
/// The interval, in entries, between vote changes.
const VOTE_EVERY: u64 = 20;
/// The interval, in entries, between snapshots. Each snapshot is followed by a log purge.
const SNAPSHOT_EVERY: u64 = 80;
/// The number of entries kept in the log before the snapshot.
const KEPT_ENTRIES: u64 = 12;

/// The time without progress after which sled is considered hung. It allows for a busy machine.
const STALL_TIMEOUT: Duration = Duration::from_secs(15);

/// The interval, in entries, between state writes.
const STATE_EVERY: u64 = 10;
/// The number of dirty pages above which the whole state is written.
const DIRTY_PAGES_MAX: usize = 12;

/// How the state is written.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Writes {
    /// On the test's own thread, occasionally to a new database.
    Alone,
    /// On the test's own thread, always to the first database.
    AloneIntoOne,
    /// As often as possible on background threads, always to the first database.
    Threads,
}

fn engine_options(disk: &Disk, log_purged: Option<Position>, writes: Writes) -> EngineOptions {
    EngineOptions {
        disk: disk.clone(),
        log_purged,
        index_table_entries: 300,
        // Without threads, state writes are triggered by entry count and not by time.
        sync_interval: if writes == Writes::Threads { Duration::ZERO } else { Duration::from_secs(3_600) },
        dirty_bytes_max: if writes == Writes::Alone { DIRTY_PAGES_MAX * PAGE_BYTES_MAX } else { usize::MAX },
        persister_stall_timeout: STALL_TIMEOUT,
        ..options()
    }
}

/// Compares votes, which are plain numbers in these tests. An empty vote counts as zero.
fn is_newer(vote: &[u8], other: &[u8]) -> bool {
    let number = |bytes: &[u8]| bytes.try_into().map_or(0, u64::from_le_bytes);
    number(vote) > number(other)
}

fn log_options(dir: &Path, disk: &Disk, create: bool) -> LogOptions {
    LogOptions {
        vote_copy: Some(VoteCopy { path: dir.join(vote::FILE_NAME), newer: is_newer }),
        segment_bytes: SEGMENT_BYTES_MIN,
        cache_bytes: 0,
        spares_max: 2,
        create,
        disk: disk.clone(),
        ..LogOptions::default()
    }
}

/// Returns a workload entry encoded for the log: a type tag followed by the content.
fn log_entry(index: u64) -> LogEntry {
    let entry = WORKLOAD.entry(index);
    let (tag, content) = match entry.payload() {
        Payload::Blank => (0, &[][..]),
        Payload::Commands(bytes) => (1, bytes),
        Payload::Membership(bytes) => (2, bytes),
    };
    LogEntry { position: entry.position, bytes: [&[tag][..], content].concat().into() }
}

fn payload(bytes: &[u8]) -> Payload<'_> {
    match bytes.split_first() {
        Some((1, content)) => Payload::Commands(content),
        Some((2, content)) => Payload::Membership(content),
        _ => Payload::Blank,
    }
}

/// Returns the state digest after each entry in a run without faults.
pub(super) fn digests() -> Vec<StateDigest> {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    let digests = (0..=ENTRIES).map(|index| {
        running.apply_to(WORKLOAD, index).expect("applied");
        running.engine.digest()
    });
    let digests = digests.collect();
    running.close();
    digests
}

/// The data that a node has acknowledged as durable: entries, its vote, and a verified snapshot.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct DurableProgress {
    pub identity: bool,
    pub entries: u64,
    pub vote: u64,
    pub snapshot: u64,
}

/// The observable state of a node after startup and log replay.
#[derive(Debug, PartialEq)]
pub(super) struct NodeState {
    pub bounds: LogBounds,
    pub vote: u64,
    pub snapshot: u64,
    facts: Facts,
    disk: DiskId,
}

/// The log and the engine. Their background work runs only on demand, so that every run of the same scenario performs
/// the same operations in the same order.
pub(super) struct Parts {
    log: Log,
    writer: LogWriter,
    store: Store,
    disk: DiskId,
}

/// The engine and its persister.
enum Store {
    Alone(Box<Alone>),
    /// The persister has its own thread, so that a hung sled does not block the test.
    Threads(Box<Running>),
}

impl Store {
    fn engine(&mut self) -> &mut Engine {
        match self {
            Self::Alone(alone) => &mut alone.engine,
            Self::Threads(running) => &mut running.engine,
        }
    }

    /// Runs the queued write jobs, unless a background thread does.
    fn persist(&mut self) -> Result<(), StoreError> {
        match self {
            Self::Alone(alone) => alone.persist(),
            Self::Threads(_) => Ok(()),
        }
    }

    fn close(self) -> Result<(), StoreError> {
        let Running { engine, persister } = match self {
            Self::Alone(alone) => alone.with_thread()?,
            Self::Threads(running) => *running,
        };
        engine.close()?;
        persister.join().expect("no panic")
    }
}

impl Parts {
    pub fn open(dir: &Path, disk: &Disk, writes: Writes, mut claimed: impl FnMut()) -> Result<Self, StoreError> {
        let mut directory = DataDir::open(disk, dir)?;
        directory.check(CLUSTER, NODE)?;
        let (log, writer) = Log::open(&dir.join("log"), log_options(dir, disk, directory.identity.is_none()))?;
        let identity = directory.claim(CLUSTER, NODE, DISK)?;
        claimed();
        let options = engine_options(disk, log.bounds().purged, writes);
        let mut store = match writes {
            Writes::Threads => Store::Threads(Box::new(Running::open_with(dir, options)?)),
            Writes::Alone | Writes::AloneIntoOne => Store::Alone(Box::new(Alone::open_with(dir, options)?)),
        };
        store.persist()?;
        Ok(Self { log, writer, store, disk: identity.disk })
    }

    fn close(mut self) -> Result<(), StoreError> {
        self.log.close();
        self.writer.step()?;
        self.store.close()
    }

    /// Submits a log operation and runs the writer. A failure after the callback is reported by the next operation.
    fn wait(&mut self, submit_op: impl FnOnce(&Log, Done)) -> Result<(), StoreError> {
        let (notify, reported) = mpsc::sync_channel(1);
        submit_op(&self.log, Box::new(move |result| drop(notify.send(result))));
        let _ = self.writer.step();
        reported.recv().expect("every callback runs")
    }

    fn apply(&mut self, entry: &LogEntry) -> Result<(), StoreError> {
        self.store.engine().apply(entry.position, payload(&entry.bytes))?;
        if let Store::Alone(alone) = &mut self.store
            && entry.position.index.0.is_multiple_of(STATE_EVERY)
        {
            alone.engine.begin_write(false);
        }
        self.store.persist()
    }

    fn next(&mut self) -> u64 {
        self.store.engine().applied().position.map_or(0, |position| position.index.0 + 1)
    }

    /// Replays the log, checking that its entries match the workload.
    pub fn catch_up(&mut self) -> Result<(), StoreError> {
        let last = self.log.bounds().last.map_or(0, |last| last.index.0 + 1);
        while self.next() < last {
            let next = self.next();
            let read = self.log.read(LogIndex(next), LogIndex(u64::MAX), 1 << 20)?;
            assert!(!read.is_empty(), "entry {next} is missing from the log");
            for entry in read {
                assert_eq!(entry, log_entry(entry.position.index.0), "the entry differs from the one appended");
                self.apply(&entry)?;
            }
        }
        Ok(())
    }

    fn live(&mut self, promised: &mut DurableProgress, life: &RunConfig<'_>) -> Result<(), StoreError> {
        let mut next = self.log.bounds().last.map_or(0, |last| last.index.0 + 1);
        while next <= life.last {
            let end = (next + GROUP).min(life.last + 1);
            self.wait(|log, done| log.append((next..end).map(log_entry).collect(), done))?;
            promised.entries = end;
            for index in next..end {
                let entry = log_entry(index);
                self.apply(&entry)?;
                if index % VOTE_EVERY == 0 {
                    life.faulty.arm(true);
                    let vote = Bytes::copy_from_slice(&(index + 1).to_le_bytes());
                    self.wait(|log, done| log.save_vote(vote, done))?;
                    life.faulty.arm(!life.votes_alone);
                    promised.vote = index + 1;
                }
                if index % SNAPSHOT_EVERY == SNAPSHOT_EVERY - 1 {
                    let job = self.store.engine().begin_snapshot();
                    self.store.persist()?;
                    let meta = job.run()?;
                    promised.snapshot = meta.position.index.0;
                    if let Some(purged) = self.log.position_of(LogIndex(index - KEPT_ENTRIES))? {
                        self.wait(|log, done| log.purge_to(purged, done))?;
                    }
                }
            }
            next = end;
            (life.reported)(promised);
        }
        // One more operation reports any failure that occurred after the last callback.
        let vote = self.log.vote().unwrap_or_default();
        self.wait(|log, done| log.save_vote(vote, done))?;
        self.store.engine().idle()?;
        self.store.persist()
    }

    /// Receives and installs a snapshot and purges the log up to it, as a lagging node does. `spoil` runs on the
    /// received files before they are verified.
    pub fn receive(&mut self, from: &Engine, spoil: impl FnOnce()) -> Result<(), StoreError> {
        let inbox = transfer::send(from, self.store.engine())?;
        spoil();
        let received = inbox.finish()?;
        match &mut self.store {
            Store::Alone(alone) => alone.install(received)?,
            Store::Threads(running) => running.engine.install(received)?,
        }
        let position = self.store.engine().applied().position.expect("entries");
        self.wait(|log, done| log.purge_to(position, done))?;
        // One more operation reports any failure that occurred after the last callback.
        let vote = self.log.vote().unwrap_or_default();
        self.wait(|log, done| log.save_vote(vote, done))
    }

    pub fn picture(&mut self) -> Result<NodeState, StoreError> {
        let vote = self.log.vote().and_then(|vote| vote[..].try_into().ok()).map_or(0, u64::from_le_bytes);
        let snapshot = self.store.engine().snapshots().latest().map_or(0, |meta| meta.position.index.0);
        // Check every entry in the log, including those that recovery did not replay.
        let mut from = self.log.bounds().purged.map_or(0, |purged| purged.index.0 + 1);
        while self.log.bounds().last.is_some_and(|last| from <= last.index.0) {
            for entry in self.log.read(LogIndex(from), LogIndex(u64::MAX), 1 << 20)? {
                assert_eq!(entry, log_entry(from), "the entry differs from the one appended");
                from += 1;
            }
        }
        let facts = facts_of(self.store.engine())?;
        Ok(NodeState { bounds: self.log.bounds(), vote, snapshot, facts, disk: self.disk })
    }
}

impl NodeState {
    /// Returns the number of entries ever appended, including purged ones.
    pub fn entries(&self) -> u64 {
        self.bounds.last.map_or(0, |last| last.index.0 + 1)
    }

    pub fn digest(&self) -> StateDigest {
        self.facts.digest
    }
}

/// Starts a node, replays its log, and returns its verified state.
pub(super) fn restart_node(dir: &Path, disk: &Disk) -> Result<NodeState, StoreError> {
    let mut parts = Parts::open(dir, disk, Writes::Alone, || ())?;
    parts.catch_up()?;
    parts.picture()
}

/// Runs a node until the first fault or the end of the workload. Also returns what it had acknowledged by then.
pub(super) fn live(dir: &Path, life: &RunConfig<'_>) -> (DurableProgress, Result<(), StoreError>) {
    let mut promised = DurableProgress::default();
    life.faulty.arm(!life.votes_alone);
    let opened = Parts::open(dir, &life.faulty.disk(), life.writes, || promised.identity = true);
    let result = opened.and_then(|mut parts| {
        parts.catch_up()?;
        parts.live(&mut promised, life)?;
        if life.closes { parts.close() } else { Ok(()) }
    });
    (promised, result)
}

/// The parameters of one run of a node.
pub(super) struct RunConfig<'a> {
    pub faulty: &'a Faulty,
    /// Whether faults are injected only while a vote is being saved.
    pub votes_alone: bool,
    pub writes: Writes,
    /// Whether the node is closed cleanly at the end.
    pub closes: bool,
    /// The last entry.
    pub last: u64,
    /// Called after each group with the data acknowledged so far.
    pub reported: fn(&DurableProgress),
}

impl<'a> RunConfig<'a> {
    pub fn on(faulty: &'a Faulty) -> Self {
        Self { faulty, votes_alone: false, writes: Writes::Alone, closes: false, last: ENTRIES, reported: |_| () }
    }
}

/// A data directory with sled's files on the real disk and all other files on a simulated disk.
pub(super) struct TestDir {
    pub dir: tempfile::TempDir,
    pub sim: SimDisk,
}

impl TestDir {
    pub fn new() -> Self {
        Self { dir: tempfile::tempdir().expect("temp dir"), sim: SimDisk::default() }
    }

    pub fn path(&self) -> &Path {
        self.dir.path()
    }

    pub fn disk(&self) -> Disk {
        let state = self.path().join("state");
        Disk::new(Arc::new(Split { simulated: self.sim.disk(), real: Disk::real(), state }))
    }

    /// Creates a directory by running the whole workload and closing the node.
    pub fn populated() -> Self {
        let directory = Self::new();
        directory.run_to(ENTRIES);
        directory
    }

    /// Runs the node without faults up to this entry, and closes it.
    pub fn run_to(&self, last: u64) {
        let faulty = Faulty::new(self.disk(), |_| false, None);
        let life = RunConfig { last, closes: true, writes: Writes::AloneIntoOne, ..RunConfig::on(&faulty) };
        live(self.path(), &life).1.expect("no error");
    }

    pub fn copy(&self) -> Self {
        let dir = tempfile::tempdir().expect("temp dir");
        transfer::copy_dir(&self.path().join("state"), &dir.path().join("state"));
        let sim = self.sim.copy_of(self.path(), dir.path());
        Self { dir, sim }
    }

    /// Returns every non-empty file that `concerns` selects, with its content.
    pub fn files(&self, concerns: fn(&Path) -> bool) -> Vec<(PathBuf, Vec<u8>)> {
        let state = damage::files(&self.path().join("state")).into_iter();
        let state = state.map(|(path, _)| (std::fs::read(&path).expect("readable"), path));
        let others = self.sim.files(self.path()).into_iter();
        let others = others.map(|path| (self.sim.content(&path).unwrap_or_default(), path));
        let all = state.chain(others).filter(|(bytes, path)| !bytes.is_empty() && concerns(path));
        all.map(|(bytes, path)| (path, bytes)).collect()
    }

    pub fn put(&self, path: &Path, bytes: &[u8]) {
        if path.starts_with(self.path().join("state")) {
            std::fs::write(path, bytes).expect("written");
        } else {
            self.sim.put(path, bytes);
        }
    }
}
