//! Benchmark fixtures for the store's components, each in its own temporary directory.

use std::sync::Arc;
use std::sync::mpsc::Sender;
use std::thread::JoinHandle;

use bytes::Bytes;
use counterfoil_core::command::{CommandKey, Proposal};
use counterfoil_core::event::{Effects, Origin};
use counterfoil_core::types::{LogIndex, Term};
use counterfoil_core::{Encode, History, HistoryEntry};
use counterfoil_store::engine::{Engine, EngineOptions, Payload};
use counterfoil_store::index::{IndexFiles, IndexWriter, MEMTABLE_ENTRIES, Memtable};
use counterfoil_store::journal::{Journal, JournalOptions};
use counterfoil_store::log::{Log, LogEntry, LogOptions};
use counterfoil_store::{Disk, Position, StoreError};
use tempfile::TempDir;

use counterfoil_rng::Rng;
use counterfoil_testkit::flow::{Driver, PER_PROPOSAL, any_transfer};

const ACCOUNTS: u64 = 10_000;

fn directory() -> TempDir {
    tempfile::tempdir().expect("temp dir")
}

fn position(index: u64) -> Position {
    Position { term: Term(1), index: LogIndex(index) }
}

/// An encoded proposal and its effects.
pub struct Applied {
    /// The proposal.
    pub proposal: Vec<u8>,
    /// The effects of applying the proposal.
    pub effects: Effects,
}

/// Returns the proposals that set up a ledger of 10,000 accounts, and `count` proposals of transfers between them.
pub fn transfers(count: usize) -> (Vec<Applied>, Vec<Applied>) {
    let mut rng = Rng::new(1);
    let mut driver = Driver::default();
    let apply = |driver: &mut Driver, proposal: &Proposal| Applied {
        proposal: proposal.to_bytes(),
        effects: driver.apply(proposal).clone(),
    };
    let opening = driver.opening(ACCOUNTS, 0);
    let opening = opening.iter().map(|proposal| apply(&mut driver, proposal)).collect();
    let transfers = (0..count).map(|_| {
        let bodies = (0..PER_PROPOSAL).map(|_| any_transfer(&mut rng, ACCOUNTS)).collect();
        let proposal = driver.proposal(bodies);
        apply(&mut driver, &proposal)
    });
    (opening, transfers.collect())
}

/// A log and its writer thread.
pub struct RunningLog {
    log: Option<Log>,
    thread: Option<JoinHandle<Result<(), StoreError>>>,
    bytes: Bytes,
    last: u64,
    _directory: TempDir,
}

impl RunningLog {
    /// Creates an empty log for entries of the given size.
    pub fn new(bytes: usize) -> Self {
        let directory = directory();
        let (log, writer) = Log::open(directory.path(), LogOptions::default()).expect("opens");
        let thread = std::thread::spawn(|| writer.run());
        let bytes = Bytes::from(vec![7; bytes]);
        Self { log: Some(log), thread: Some(thread), bytes, last: 0, _directory: directory }
    }

    /// Appends an entry, and notifies `done` when it is durable.
    pub fn append(&mut self, done: Sender<Result<(), StoreError>>) {
        self.last += 1;
        let entry = LogEntry { position: position(self.last), bytes: self.bytes.clone() };
        let notify = Box::new(move |result| done.send(result).expect("the receiver is alive"));
        self.log.as_ref().expect("open").append(vec![entry], notify);
    }
}

impl Drop for RunningLog {
    fn drop(&mut self) {
        drop(self.log.take());
        self.thread.take().expect("joined once").join().expect("no panic").expect("no error");
    }
}

/// A journal.
pub struct Journaling {
    journal: Journal,
    _directory: TempDir,
}

impl Journaling {
    /// Creates a journal with the records of these proposals.
    pub fn after(applied: &[Applied]) -> Self {
        let directory = directory();
        let journal = Journal::open_intact_prefix(directory.path(), JournalOptions::default()).expect("opens");
        let mut journaling = Self { journal, _directory: directory };
        applied.iter().for_each(|applied| journaling.append(applied));
        journaling.write_out();
        journaling
    }

    /// Appends the records of a proposal.
    pub fn append(&mut self, applied: &Applied) {
        self.journal.append_all(applied.effects.records());
    }

    /// Packs the full blocks and writes them.
    pub fn write_out(&mut self) {
        self.journal.flusher().write_out().expect("written");
    }
}

/// An index, and its full memtables that are not written yet.
pub struct Index {
    writer: IndexWriter,
    files: IndexFiles,
    full: Vec<Arc<Memtable>>,
    _directory: TempDir,
}

impl Index {
    /// Creates an index of these proposals.
    pub fn after(applied: &[Applied]) -> Self {
        let directory = directory();
        let writer = IndexWriter::new(Vec::new(), MEMTABLE_ENTRIES);
        let files = IndexFiles::new(&Disk::real(), directory.path(), &writer);
        let mut index = Self { writer, files, full: Vec::new(), _directory: directory };
        for applied in applied {
            index.note(applied);
            index.write();
        }
        index
    }

    /// Indexes the effects of a proposal.
    pub fn note(&mut self, applied: &Applied) {
        let mut index_guard = self.writer.index_guard();
        for record in applied.effects.records() {
            if let Some(Origin { key, fingerprint, .. }) = record.origin {
                index_guard.remember(key, HistoryEntry { fingerprint, sequence: record.sequence });
            }
        }
        drop(index_guard);
        self.writer.history_writer().note(applied.effects.records());
        self.full.extend(self.writer.freeze_if_full());
    }

    /// Writes the full memtables and runs all due merges.
    pub fn write(&mut self) {
        for table in self.full.drain(..) {
            self.files.write_table(&table).expect("written");
            while self.files.merge_step(usize::MAX).expect("merged") {}
        }
    }

    /// Looks up a command in the same way as the ledger.
    pub fn find(&mut self, key: &CommandKey) -> Option<HistoryEntry> {
        let mut index_guard = self.writer.index_guard();
        let found = index_guard.find(key);
        index_guard.check().expect("readable");
        found
    }
}

/// An engine and its persister thread.
pub struct Node {
    engine: Option<Engine>,
    persister: Option<JoinHandle<Result<(), StoreError>>>,
    directory: Option<TempDir>,
}

impl Node {
    /// Creates an engine and applies these proposals.
    pub fn after<'a>(applied: impl IntoIterator<Item = &'a Applied>) -> Self {
        let directory = directory();
        let (engine, persister) = Engine::open(directory.path(), EngineOptions::default()).expect("opens");
        let persister = std::thread::spawn(|| persister.run());
        let mut node = Self { engine: Some(engine), persister: Some(persister), directory: Some(directory) };
        applied.into_iter().for_each(|applied| node.apply(applied));
        node
    }

    /// Applies the next proposal.
    pub fn apply(&mut self, next: &Applied) {
        let engine = self.engine.as_mut().expect("open");
        let index = engine.position().map_or(1, |last| last.index.0 + 1);
        engine.apply(position(index), Payload::Commands(&next.proposal)).expect("applied");
    }

    /// Closes the engine and returns its directory.
    pub fn close(mut self) -> TempDir {
        self.end();
        self.directory.take().expect("taken once")
    }

    fn end(&mut self) {
        if let Some(engine) = self.engine.take() {
            engine.close().expect("closed");
            self.persister.take().expect("joined once").join().expect("no panic").expect("no error");
        }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.end();
    }
}
