//! Runs openraft's storage test suite against the log store and the state machine.

// Clippy does not recognize helpers outside test functions as test code.
#![allow(clippy::unwrap_used)]

use std::io;
use std::sync::Mutex;
use std::thread::JoinHandle;

use counterfoil_replication::{
    ApplyHandle, FaultCell, LogStore, SnapshotBuilder, SnapshotData, StateMachine, TypeConfig, apply_thread,
};
use counterfoil_store::engine::{Engine, EngineOptions};
use counterfoil_store::log::{Log, LogOptions};
use futures::{Stream, StreamExt, stream};
use openraft::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::entry::RaftEntry;
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{OptionalSend, StorageError};

/// Fills gaps in the applied entries with blank entries. The suite leaves such gaps, which Raft never does and the
/// engine refuses.
struct Gapless {
    inner: StateMachine,
}

impl RaftStateMachine<TypeConfig> for Gapless {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<TypeConfig>>, StoredMembershipOf<TypeConfig>)> {
        self.inner.applied_state().await
    }

    async fn apply<Strm>(&mut self, mut entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        while let Some(entry) = entries.next().await {
            let entry = entry?;
            let (applied, _) = self.inner.applied_state().await?;
            let id = entry.0.log_id;
            let mut filled: Vec<io::Result<EntryResponder<TypeConfig>>> = applied
                .map_or(id.index..id.index, |last| last.index + 1..id.index)
                .map(|index| {
                    let id = LogIdOf::<TypeConfig>::new(*id.committed_leader_id(), index);
                    Ok((EntryOf::<TypeConfig>::new_blank(id), None))
                })
                .collect();
            filled.push(Ok(entry));
            self.inner.apply(stream::iter(filled)).await?;
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        self.inner.get_snapshot_builder().await
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<TypeConfig>, data: SnapshotData) -> io::Result<()> {
        self.inner.install_snapshot(meta, data).await
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<TypeConfig, SnapshotData>>> {
        self.inner.get_current_snapshot().await
    }
}

/// Owns the threads and files of one store. Dropping it stops the threads and removes the files.
struct StoreGuard {
    log: Log,
    apply: ApplyHandle,
    threads: Mutex<Vec<JoinHandle<()>>>,
    _folder: tempfile::TempDir,
}

impl Drop for StoreGuard {
    fn drop(&mut self) {
        self.apply.close();
        self.log.close();
        for thread in self.threads.get_mut().unwrap().drain(..) {
            thread.join().unwrap();
        }
    }
}

struct Builder;

impl StoreBuilder<TypeConfig, LogStore, Gapless, StoreGuard> for Builder {
    async fn build(&self) -> Result<(StoreGuard, LogStore, Gapless), StorageError<TypeConfig>> {
        let temp_dir = tempfile::tempdir().unwrap();
        let options = LogOptions { segment_bytes: 1 << 20, ..LogOptions::default() };
        let (log, writer) = Log::open(&temp_dir.path().join("log"), options).unwrap();
        let (engine, persister) = Engine::open(temp_dir.path(), EngineOptions::default()).unwrap();
        let faults = FaultCell::default();
        let (apply, thread) = apply_thread(engine, 64, faults.clone());
        let threads = vec![
            std::thread::spawn(move || writer.run().unwrap()),
            std::thread::spawn(move || persister.run().unwrap()),
            std::thread::spawn(move || thread.run().unwrap()),
        ];
        let store = LogStore::new(log.clone(), faults);
        let machine = Gapless { inner: StateMachine::new(apply.clone()) };
        let guard = StoreGuard { log, apply, threads: Mutex::new(threads), _folder: temp_dir };
        Ok((guard, store, machine))
    }
}

/// The suite is one future that holds all its cases, and does not fit on a test thread's stack.
const STACK_BYTES: usize = 16 << 20;

#[tokio::main(worker_threads = 2)]
async fn run_suite() {
    Suite::test_all(Builder).await.unwrap();
}

#[test]
fn openrafts_suite_passes() {
    std::thread::Builder::new().stack_size(STACK_BYTES).spawn(run_suite).unwrap().join().unwrap();
}
