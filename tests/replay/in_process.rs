//! Applies logs with this build's libraries. Each function appends to the trace entry by entry, so that the trace
//! locates a panic.

use std::path::Path;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use counterfoil_core::Encode;
use counterfoil_core::types::{LogIndex, Sequence, Term};
use counterfoil_store::engine::{Engine, EngineOptions, Payload};
use counterfoil_store::journal::verify_journal;
use counterfoil_store::{Disk, Position, StoreError};
use counterfoil_testkit::bench::Bench;

use crate::log::{Entry, Log, put_field};
use crate::temporary_directory;
use crate::trace::{Step, Trace};

/// The number of times that [`replay_with_reloads`] reloads the state, besides the reloads around upgrades.
const RELOADS: usize = 8;
/// A small memtable, so that commands also read the index's files.
const INDEX_TABLE_ENTRIES: usize = 500;
const TIMEOUT: Duration = Duration::from_secs(60);

/// Applies the log to one ledger, which keeps all history.
pub fn replay_in_core(log: &Log, trace: &mut Trace) {
    let mut bench = Bench::new();
    for (index, entry) in log.indexed() {
        trace.steps.push(apply(&mut bench, index, entry));
    }
}

/// Applies the log, and repeatedly replaces the ledger with one that is loaded from the stored state. Drops the history
/// that the horizons hide.
pub fn replay_with_reloads(log: &Log, trace: &mut Trace) {
    let interval = log.entries.len().div_ceil(RELOADS) as u64;
    let mut bench = Bench::new();
    for (index, entry) in log.indexed() {
        let level = bench.ledger.feature_level();
        let step = apply(&mut bench, index, entry);
        let precedes_upgrade = log.entries.get(index as usize).is_some_and(|next| next.proposal().level.is_some());
        if index.is_multiple_of(interval) || precedes_upgrade || bench.ledger.feature_level() != level {
            bench.history.prune(bench.ledger.horizons());
            bench = Bench::restored_from(&bench);
        }
        trace.steps.push(step);
    }
}

fn apply(bench: &mut Bench, index: u64, entry: &Entry) -> Step {
    let proposal = entry.proposal();
    assert!(proposal.to_bytes() == entry.bytes, "the proposal's encoding has changed");
    let (_, first) = bench.apply(entry.stamp(index, &proposal), proposal);
    let mut journal = Vec::new();
    for record in &bench.records[first..] {
        put_field(&mut journal, &record.view().to_bytes());
    }
    Step { journal, digest: bench.digest.to_u128() }
}

/// Applies the log in a data directory, with a restart in the middle or before the first archive step. The logs' volumes
/// have no journal segments, so a later restart would take the journal for pruned.
pub fn replay_in_store(log: &Log, trace: &mut Trace) {
    let directory = temporary_directory();
    let before_archive = log.proposals().take_while(|proposal| proposal.archive.is_none());
    let restart_after = before_archive.take(log.entries.len() / 2).count() as u64;
    let mut store = Store::open(directory.path());
    for (index, entry) in log.indexed() {
        trace.steps.push(store.apply(index, entry));
        if index == restart_after {
            store.close();
            store = Store::open(directory.path());
            let loaded = store.engine.position().map(|position| position.index);
            assert_eq!(loaded, Some(LogIndex(index)), "the store did not load the state that it had saved");
        }
    }
    let applied: Vec<&[u8]> = trace.steps.iter().map(|step| step.journal.as_slice()).collect();
    assert!(store.journal_after(Sequence(0)) == applied.concat(), "the stored records differ from the applied ones");
    store.close();
    let report = verify_journal(&Disk::real(), &directory.path().join("journal"), None).expect("the journal is intact");
    trace.chain = Some(report.digest.iter().map(|byte| format!("{byte:02x}")).collect());
}

/// An engine with its persister thread.
struct Store {
    engine: Engine,
    persister: JoinHandle<Result<(), StoreError>>,
}

impl Store {
    fn open(directory: &Path) -> Self {
        wait_for_sled(directory);
        let options = EngineOptions { index_table_entries: INDEX_TABLE_ENTRIES, ..EngineOptions::default() };
        let (engine, persister) = Engine::open(directory, options).expect("the store opens");
        Self { engine, persister: std::thread::spawn(|| persister.run()) }
    }

    fn apply(&mut self, index: u64, entry: &Entry) -> Step {
        let before = self.engine.applied().sequence;
        let position = Position { term: Term(entry.term), index: LogIndex(index) };
        self.engine.apply(position, Payload::Commands(&entry.bytes)).expect("the entry is applied");
        Step { journal: self.journal_after(before), digest: self.engine.digest().to_u128() }
    }

    fn journal_after(&self, event: Sequence) -> Vec<u8> {
        let last = self.engine.applied().sequence;
        self.engine.readers().journal.read_encoded(event.plus(1), last, usize::MAX).expect("the journal is readable")
    }

    fn close(self) {
        self.engine.close().expect("the store closes");
        self.persister.join().expect("the persister does not panic").expect("the persister does not fail");
    }
}

/// Waits until sled has unlocked its files, which its threads can hold briefly after the database is dropped.
fn wait_for_sled(directory: &Path) {
    let deadline = Instant::now() + TIMEOUT;
    for database in std::fs::read_dir(directory.join("state")).into_iter().flatten().flatten() {
        let Ok(file) = std::fs::File::open(database.path().join("db")) else { continue };
        while file.try_lock().is_err() {
            assert!(Instant::now() < deadline, "{} was never closed", database.path().display());
            std::thread::sleep(Duration::from_millis(1));
        }
    }
}
