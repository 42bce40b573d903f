//! Tests of nodes whose journal starts at a base. This file has the ledger history and the node that they share.

mod join;
mod prune;
mod recovery;

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::{Arc, LazyLock};

use super::transfer::copy_dir;
use super::*;
use crate::Disk;
use crate::archive::Archive;
use crate::archive::testing::step_payload;
use crate::archive::upload::{Source, upload};
use crate::backup::testing::MemoryVault;
use crate::engine::Payload;
use crate::journal::JournalBase;
use crate::testing::{SimDisk, Split};
use crate::verify::verify_data_dir;
use counterfoil_core::Encode as _;
use counterfoil_core::archive::{ArchiveStep, Horizons, Volume};
use counterfoil_core::command::{Body, Command, Proposal, SetKeyWindow};
use counterfoil_core::event::Record;
use counterfoil_core::types::CommandId;
use counterfoil_rng::Rng;

const WORKLOAD: Workload = Workload(57);

/// The log index of the first snapshot, whose archive horizon is the end of the first volume.
const EARLY: u64 = 450;

/// The log index of the second snapshot. Its archive horizon is the end of the third volume, and its key horizon the end
/// of the first.
const LATE: u64 = 750;

/// The last entry.
const LAST: u64 = 800;

/// A log that archives three volumes, and its results on a node that never prunes.
#[derive(Default)]
struct History {
    /// The proposals that replace entries of the workload.
    proposals: BTreeMap<u64, Vec<u8>>,
    vault: Arc<MemoryVault>,
    volumes: Vec<Volume>,
    records: Vec<Record>,
    digest: StateDigest,
}

static HISTORY: LazyLock<History> = LazyLock::new(|| {
    let mut history = History::default();
    let files = Files::new();
    let mut node = files.open_with(Archive::new(history.vault.clone(), 0)).expect("opens");
    let body = Body::SetKeyWindow(SetKeyWindow { seconds: Some(0) });
    let window = Command { id: CommandId(u128::MAX - 1), linked: false, body, annotations: None };
    let time = counterfoil_core::types::Timestamp(0);
    history.proposals.insert(199, Proposal::new(time, vec![window]).to_bytes());
    for index in [200, 400, 600] {
        node.apply_from(&history, index).and_then(|()| node.pump()).expect("applied");
        let (readers, disk) = (node.engine.readers(), files.disk());
        let source = Source { cluster: ClusterId(7), journal: &readers.journal, disk: &disk, data_dir: files.path() };
        let end = readers.journal.full_segments();
        let volume = upload(&readers.archive, source, history.volumes.last(), end, &Arc::default()).expect("uploaded");
        history.volumes.push(volume);
        history.proposals.insert(index + 1, step_payload(&node.engine, ArchiveStep::AddVolume(Box::new(volume))));
        let first = history.volumes[0].last;
        let horizons = match index {
            600 => Horizons { records: volume.last, keys: first },
            _ => Horizons { records: first, keys: Sequence(0) },
        };
        history.proposals.insert(index + 2, step_payload(&node.engine, ArchiveStep::Advance(horizons)));
    }
    node.apply_from(&history, LAST).expect("applied");
    assert_eq!(node.engine.ledger().horizons(), history.horizons());
    history.records = node.engine.readers().journal.read(Sequence(1), usize::MAX, usize::MAX).expect("readable");
    history.digest = node.engine.digest();
    history
});

impl History {
    fn horizons(&self) -> Horizons {
        Horizons { records: self.volumes[2].last, keys: self.volumes[0].last }
    }

    fn archive(&self) -> Archive {
        Archive::new(self.vault.clone(), 1 << 20)
    }

    /// Returns the records after the event `after` and up to `upto`.
    fn between(&self, after: Sequence, upto: Sequence) -> &[Record] {
        let count = |event| self.records.partition_point(|record| record.sequence <= event);
        &self.records[count(after)..count(upto)]
    }
}

/// A data directory on a simulated disk, with one block per segment.
struct Files {
    dir: tempfile::TempDir,
    sim: SimDisk,
}

impl Files {
    fn new() -> Self {
        Self { dir: tempfile::tempdir().expect("temp dir"), sim: SimDisk::default() }
    }

    /// Returns the directory of a stopped node that has applied the log up to `last`, with its snapshots.
    fn at(last: u64) -> Self {
        let files = Self::new();
        let mut node = files.open();
        for index in [EARLY, LATE].into_iter().filter(|index| *index <= last) {
            node.apply_from(&HISTORY, index).and_then(|()| node.snapshot()).expect("written");
        }
        node.apply_from(&HISTORY, last).and_then(|()| node.pump()).expect("applied");
        drop(node);
        files
    }

    /// Returns the directory of a stopped node that has applied the log up to [`LATE`] and pruned as far as possible.
    fn pruned() -> Self {
        static PRUNED: LazyLock<(SimDisk, PathBuf, BTreeMap<PathBuf, Vec<u8>>)> = LazyLock::new(|| {
            let files = Files::at(LATE);
            files.open().prune().expect("pruned");
            wait_for_sled(files.path());
            (files.sim.clone(), files.path().to_owned(), read_tree(&files.path().join("state")))
        });
        let (sim, from, state) = &*PRUNED;
        let dir = tempfile::tempdir().expect("temp dir");
        for (path, bytes) in state {
            let path = dir.path().join(path.strip_prefix(from).expect("in the directory"));
            std::fs::create_dir_all(path.parent().expect("a parent")).expect("created");
            std::fs::write(path, bytes).expect("written");
        }
        Self { sim: sim.copy_of(from, dir.path()), dir }
    }

    fn copy(&self) -> Self {
        wait_for_sled(self.path());
        let dir = tempfile::tempdir().expect("temp dir");
        copy_dir(&self.path().join("state"), &dir.path().join("state"));
        Self { sim: self.sim.copy_of(self.path(), dir.path()), dir }
    }

    fn path(&self) -> &Path {
        self.dir.path()
    }

    fn disk(&self) -> Disk {
        let split = Split { simulated: self.sim.disk(), real: Disk::real(), state: self.path().join("state") };
        Disk::new(Arc::new(split)).with_segment_blocks(1)
    }

    /// Returns the files in a subdirectory.
    fn list(&self, directory: &str) -> Vec<PathBuf> {
        self.sim.files(&self.path().join(directory))
    }

    /// Starts a node that has no archive.
    fn open(&self) -> Alone {
        self.open_with(Archive::default()).expect("opens")
    }

    fn open_with(&self, archive: Archive) -> Result<Alone, StoreError> {
        Alone::open_with(self.path(), small(self.disk(), archive))
    }

    /// Runs `work` repeatedly, each time on a new copy of the directory, and simulates a power failure one disk
    /// operation later in each round. `check` receives the copy and whether `work` succeeded. The first round in which
    /// it succeeds is the last. The disk operations of `prepare`, which runs before `work`, are not counted.
    fn crash_at_every_step<T>(
        &self,
        prepare: impl Fn(&mut Alone) -> T,
        work: impl Fn(&mut Alone, T) -> Result<(), StoreError>,
        check: impl Fn(&Self, bool),
    ) {
        for step in 0.. {
            let files = self.copy();
            let mut node = files.open();
            let prepared = prepare(&mut node);
            files.sim.fail_after(step, ErrorKind::Other);
            let result = work(&mut node, prepared);
            assert!(matches!(result, Ok(()) | Err(StoreError::Io { .. })), "step {step}: {result:?}");
            drop(node);
            files.sim.power_cut(&mut Rng::new(step));
            println!("power failure after {step} operations");
            check(&files, result.is_ok());
            if result.is_ok() {
                assert!(step > 10, "only {step} operations");
                return;
            }
        }
    }

    /// Returns a copy that is entirely on the real disk.
    fn on_real_disk(&self) -> Self {
        let real = self.copy();
        for path in real.sim.files(real.path()) {
            std::fs::create_dir_all(path.parent().expect("a parent")).expect("created");
            std::fs::write(&path, real.sim.content(&path).expect("exists")).expect("written");
        }
        real
    }

    /// Returns the problems that offline verification finds.
    fn problems(&self) -> Vec<String> {
        let real = self.on_real_disk();
        let report = verify_data_dir(&Disk::real().with_segment_blocks(1), real.path()).expect("a data directory");
        report.problems.into_iter().map(|problem| problem.reason).collect()
    }
}

fn small(disk: Disk, archive: Archive) -> EngineOptions {
    EngineOptions { disk, archive, sync_interval: Duration::ZERO, index_table_entries: 3_000, ..options() }
}

fn read_tree(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = std::fs::read_dir(directory).expect("listed").map(|entry| entry.expect("an entry").path());
    let read = |path: PathBuf| match std::fs::read(&path) {
        Ok(bytes) => BTreeMap::from([(path, bytes)]),
        Err(_) => read_tree(&path),
    };
    paths.flat_map(read).collect()
}

impl Alone {
    fn index(&self) -> Option<u64> {
        self.engine.position().map(|position| position.index.0)
    }

    fn base(&self) -> JournalBase {
        self.engine.readers().journal.base()
    }

    fn apply_from(&mut self, history: &History, last: u64) -> Result<(), StoreError> {
        for index in self.index().map_or(0, |index| index + 1)..=last {
            let entry = WORKLOAD.entry(index);
            let payload = history.proposals.get(&index).map_or(entry.payload(), |bytes| Payload::Commands(bytes));
            self.engine.apply(entry.position, payload)?;
            if index % 150 == 149 {
                self.persist()?;
            }
        }
        Ok(())
    }

    /// Completes the background work that is due, and the work that it causes.
    fn pump(&mut self) -> Result<(), StoreError> {
        (0..6).try_for_each(|_| self.engine.idle().and_then(|()| self.persist()))
    }

    fn snapshot(&mut self) -> Result<(), StoreError> {
        self.pump()?;
        let job = self.engine.begin_snapshot();
        self.pump()?;
        job.run().map(drop)
    }

    /// Prunes up to the final horizons, and lets the index drop its entries.
    fn prune(&mut self) -> Result<(), StoreError> {
        let pruner = self.engine.pruner();
        let prune = || pruner.prune(&HISTORY.volumes[2], HISTORY.horizons().keys);
        if !prune()? {
            self.pump()?;
            assert!(prune()?, "the state write that pruning requested must allow it");
        }
        self.pump()
    }

    /// Checks that the node has every record after its base and every command id after its key horizon, and that it
    /// computes the same results from the rest of the log as a node that never pruned.
    fn check(&mut self) {
        self.apply_from(&HISTORY, LAST).expect("applied");
        assert_eq!(self.engine.digest(), HISTORY.digest);
        let (readers, last) = (self.engine.readers(), self.engine.applied().sequence);
        let local = readers.journal.local_only().read(self.base().last.plus(1), usize::MAX, usize::MAX);
        assert!(local.expect("readable") == HISTORY.between(self.base().last, last));
        for record in HISTORY.between(HISTORY.horizons().keys, last) {
            let Some(origin) = record.origin else { continue };
            let used = readers.index.find(&origin.key).expect("readable");
            assert_eq!(used.map(|used| used.sequence), Some(record.sequence));
        }
    }
}
