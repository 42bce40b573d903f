//! A node without peers must start although a journal block is corrupt, and must not forget any command id.

use super::*;
use crate::Position;

const WORKLOAD: Workload = Workload(51);
const SNAPSHOT: u64 = 300;
const LAST: u64 = 1_200;

/// Returns the options of a node without peers. The index memtable is large enough that it never fills up.
fn alone(log_purged: Option<Position>) -> EngineOptions {
    EngineOptions { index_table_entries: 1_000_000, log_purged, replay_corrupt_journal: true, ..options() }
}

/// Creates a closed data directory with a snapshot. Returns it with its facts and the snapshot's position.
fn directory() -> (tempfile::TempDir, Facts, Option<Position>) {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open_with(dir.path(), alone(None)).expect("opens");
    running.apply_to(WORKLOAD, SNAPSHOT).expect("applied");
    let snapshot = running.engine.write_snapshot().expect("written");
    running.apply_to(WORKLOAD, LAST).expect("applied");
    let facts = running.facts();
    running.close();
    (dir, facts, Some(snapshot.position))
}

/// Flips a bit in the journal's segment, at an offset that is computed from its length.
fn corrupt(dir: &Path, offset: fn(usize) -> usize) {
    let path = crate::journal::segment_path(&dir.join("journal"), 0);
    let mut bytes = std::fs::read(&path).expect("readable");
    let offset = offset(bytes.len());
    bytes[offset] ^= 8;
    std::fs::write(&path, bytes).expect("written");
}

#[test]
fn a_corrupt_block_after_the_snapshot_is_regenerated_from_the_log() {
    let (dir, facts, purged) = directory();
    corrupt(dir.path(), |len| len - 100);
    let mut running = Running::open_with(dir.path(), alone(purged)).expect("opens");
    assert_eq!(running.engine.position(), purged);
    running.apply_to(WORKLOAD, LAST).expect("applied");
    assert_eq!(running.facts(), facts);
    running.close();
}

#[test]
fn a_corrupt_block_before_the_snapshot_is_already_indexed() {
    let (dir, facts, purged) = directory();
    corrupt(dir.path(), |_| 400);
    let running = Running::open_with(dir.path(), alone(purged)).expect("opens");
    assert_eq!(running.engine.applied().sequence, facts.sequence);
    running.close();

    // Without the index, the ids of the corrupt block's commands can be recovered only by replaying the log from its
    // start.
    std::fs::remove_dir_all(dir.path().join("index")).expect("removed");
    assert!(matches!(Running::open_with(dir.path(), alone(purged)), Err(StoreError::Corrupt { .. })));
    let mut running = Running::open_with(dir.path(), alone(None)).expect("opens");
    running.apply_to(WORKLOAD, LAST).expect("applied");
    assert_eq!(running.facts(), facts);
    running.close();
}
