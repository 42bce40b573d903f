//! A store whose history a test can archive, in an object store that the test can stop.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::watch;

use super::History;
use counterfoil_core::archive::{ArchiveStep, Horizons};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::types::{CommandId, LogIndex, Sequence, Term};
use counterfoil_core::{Effects, Ledger};
use counterfoil_machine as machine;
use counterfoil_proto::convert::{command::command, id_bytes};
use counterfoil_proto::v1::{self as pb, command::Body};
use counterfoil_replication::FaultCell;
use counterfoil_store::archive::Archive;
use counterfoil_store::archive::testing::upload_full_segments;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::testing::MemoryVault;
use counterfoil_store::backup::vault::{Listed, Vault};
use counterfoil_store::engine::{Engine, EngineOptions, Payload};
use counterfoil_store::{Disk, Position, StoreError};

/// The interval at which a test checks a condition that has no notification.
pub const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// How the object store responds to reads.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Condition {
    #[default]
    Up,
    Down,
    Hung,
}

#[derive(Debug, Default)]
struct TestVault {
    objects: MemoryVault,
    condition: watch::Sender<Condition>,
}

impl Vault for TestVault {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        self.objects.put(name, bytes)
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        loop {
            let condition = *self.condition.borrow();
            match condition {
                Condition::Up => return self.objects.get(name),
                Condition::Down => {
                    return Err(BackupError::Target { what: "read", name: name.to_owned(), reason: "down".to_owned() });
                }
                Condition::Hung => std::thread::sleep(POLL_INTERVAL),
            }
        }
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.objects.list(directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.objects.remove(name)
    }
}

/// An engine with its persister, and with segments of one block.
pub struct TestStore {
    running: Option<(Engine, Receiver<Result<(), StoreError>>)>,
    vault: Arc<TestVault>,
    disk: Disk,
    index: u64,
    dir: tempfile::TempDir,
}

impl TestStore {
    pub fn new() -> Self {
        let (dir, disk) = (tempfile::tempdir().expect("a temporary directory"), Disk::real().with_segment_blocks(1));
        let mut store = Self { running: None, vault: Arc::default(), disk, index: 0, dir };
        store.restart();
        store
    }

    pub fn engine(&self) -> &Engine {
        &self.running.as_ref().expect("the engine runs").0
    }

    fn engine_mut(&mut self) -> &mut Engine {
        &mut self.running.as_mut().expect("the engine runs").0
    }

    pub fn ledger(&self) -> &Ledger {
        self.engine().ledger()
    }

    pub fn history(&self) -> History {
        History::new(self.engine().readers(), 1, FaultCell::default())
    }

    pub fn condition(&self) -> Condition {
        *self.vault.condition.borrow()
    }

    pub fn set_condition(&self, condition: Condition) {
        self.vault.condition.send_replace(condition);
    }

    /// Returns the number of objects requested since the last restart.
    pub fn requests(&self) -> u64 {
        self.engine().readers().archive.counters().requests
    }

    pub fn apply(&mut self, proposal: &Proposal) -> Effects {
        self.index += 1;
        let position = Position { term: Term(1), index: LogIndex(self.index) };
        let effects = self.engine_mut().apply(position, Payload::Commands(&proposal.to_bytes())).expect("applied");
        Effects::clone(&effects)
    }

    fn step(&mut self, step: ArchiveStep) {
        self.apply(&Proposal { archive: Some(step), ..Proposal::new(self.ledger().time(), Vec::new()) });
    }

    /// Archives the events since the last volume as another volume. Fills their block with rejected commands first.
    pub fn add_volume(&mut self) {
        let (last, journal) = (self.ledger().sequence(), self.engine().readers().journal);
        while journal.chain_before(Sequence(u64::MAX)).expect("readable").is_none_or(|(written, _)| written < last) {
            let void = |number| {
                let body = Body::VoidPending(pb::VoidPending { transfer_id: id_bytes(CommandId(u128::MAX - 1)) });
                let id = id_bytes(CommandId(u128::from(self.index) << 64 | number));
                command(&pb::Command { id, linked: false, body: Some(body) }).expect("a valid command")
            };
            self.apply(&Proposal::new(self.ledger().time(), (0..500).map(void).collect()));
            self.engine_mut().write_snapshot().expect("a snapshot");
        }
        let (disk, dir) = (self.disk.clone(), self.dir.path().to_owned());
        let volume = upload_full_segments(self.engine_mut(), &disk, &dir).expect("uploaded").expect("a full segment");
        self.step(ArchiveStep::AddVolume(Box::new(volume)));
    }

    /// Removes all volumes from the disk and from the caches, and moves the key horizon to `keys`.
    pub fn prune(&mut self, keys: Sequence) {
        let volume = *self.ledger().volumes().last().expect("a volume");
        let horizons = Horizons { records: volume.last, keys };
        self.step(ArchiveStep::Advance(horizons));
        assert_eq!(self.ledger().horizons(), horizons);
        let (pruner, index) = (self.engine().pruner(), self.engine().readers().index);
        let is_stripped = || index.runs().iter().all(|run| run.name().is_key_run() || run.name().last > volume.last);
        loop {
            let is_done = pruner.prune(&volume, keys).expect("pruned") && is_stripped();
            self.engine_mut().write_snapshot().expect("a snapshot");
            if is_done {
                break;
            }
            std::thread::sleep(POLL_INTERVAL * 10);
        }
        drop((pruner, index));
        self.restart();
    }

    /// Reopens the store with empty caches. Everything that was applied must be in a snapshot.
    fn restart(&mut self) {
        self.stop();
        let (disk, archive) = (self.disk.clone(), Archive::new(self.vault.clone(), 16 << 20));
        // Runs are not merged, because a run that extends beyond the horizon stays on the disk.
        let (index_table_entries, index_run_bytes_max) = (500, 1);
        let options = EngineOptions { disk, archive, index_table_entries, index_run_bytes_max, ..Default::default() };
        let (engine, persister) = Engine::open(self.dir.path(), options).expect("the store opens");
        let (exit, exited) = sync_channel(1);
        machine::spawn("persister", move || drop(exit.send(persister.run()))).expect("a thread");
        self.running = Some((engine, exited));
    }

    fn stop(&mut self) {
        if let Some((engine, persister)) = self.running.take() {
            drop(engine);
            assert!(matches!(persister.recv(), Ok(Ok(()))) || std::thread::panicking());
        }
    }
}

impl Drop for TestStore {
    fn drop(&mut self) {
        self.set_condition(Condition::Up);
        self.stop();
    }
}
