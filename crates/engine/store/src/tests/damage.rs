//! Flipped bits and truncated files must be rebuilt or rejected, and never served.

use super::transfer::copy_dir;
use super::*;

const WORKLOAD: Workload = Workload(51);
const LAST: u64 = 700;

/// Returns every non-empty file under the directory, with its length.
pub(super) fn files(directory: &Path) -> Vec<(std::path::PathBuf, u64)> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(directory).expect("listed") {
        let entry = entry.expect("an entry");
        let meta = entry.metadata().expect("readable");
        if meta.is_dir() {
            found.extend(files(&entry.path()));
        } else if meta.len() > 0 {
            found.push((entry.path(), meta.len()));
        }
    }
    found.sort();
    found
}

/// Creates a closed data directory with a state, a journal, an index and snapshots.
fn directory() -> (tempfile::TempDir, Facts) {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    for index in [300, 500] {
        running.apply_to(WORKLOAD, index).expect("applied");
        running.engine.write_snapshot().expect("written");
    }
    running.apply_to(WORKLOAD, LAST).expect("applied");
    let facts = running.facts();
    running.close();
    (dir, facts)
}

/// Returns the usual options with fewer writes, because these tests start the engine many times.
fn infrequent_write_options() -> EngineOptions {
    EngineOptions { sync_interval: Duration::from_secs(60), index_table_entries: 1_000_000, ..options() }
}

/// Corrupts copies of the directory at `positions` offsets spread over the files of one kind. The whole log is
/// available, so every case must recover to the correct state; an error would mean a node that can never start.
fn damage(kind: &str, positions: u64) {
    let positions = counterfoil_testkit::scale::scaled(positions).max(6);
    let (dir, facts) = directory();
    let all = files(&dir.path().join(kind));
    assert!(!all.is_empty());
    for nth in 0..positions {
        let copy = tempfile::tempdir().expect("temp dir");
        copy_dir(dir.path(), copy.path());
        let (path, len) = &all[(nth % all.len() as u64) as usize];
        let path = copy.path().join(path.strip_prefix(dir.path()).expect("under the root"));
        let at = (nth * 0x9e37_79b9 + nth) % len;
        let mut bytes = std::fs::read(&path).expect("readable");
        if nth % 4 == 3 {
            bytes.truncate(at as usize);
        } else {
            bytes[at as usize] ^= 1 << (nth % 8);
        }
        std::fs::write(&path, bytes).expect("written");
        let context = format!("{kind}: {} at {at}", path.display());
        let mut running = Running::open_with(copy.path(), infrequent_write_options())
            .unwrap_or_else(|error| panic!("{context}: {error}"));
        running.apply_to(WORKLOAD, LAST).unwrap_or_else(|error| panic!("{context}: {error}"));
        assert_eq!(running.engine.digest(), facts.digest, "{context}");
        assert_eq!(running.engine.applied().sequence, facts.sequence, "{context}");
        // Digest and sequence are always compared. The full journal and index are checked only in some cases.
        let mut found = (kind == "index" || nth % 6 == 0).then(|| facts_of(&mut running.engine)).transpose();
        // Startup does not read every block of the index. A query or the persister finds the damage, whichever reads it first.
        let stopped = running.crash();
        if let Some(error) = found.as_ref().err().or(stopped.as_ref().err()) {
            assert_eq!(kind, "index", "{context}: {error}");
            let mut restarted = Running::open_with(copy.path(), infrequent_write_options()).expect("opens");
            found = facts_of(&mut restarted.engine).map(Some);
            restarted.abandon();
        }
        if let Some(found) = found.expect("a restart rebuilds the index") {
            assert_eq!(found, facts, "{context}");
        }
    }
}

#[test]
fn a_corrupt_state_is_rebuilt() {
    damage("state", 100);
}

#[test]
fn a_corrupt_snapshot_is_not_used() {
    damage("snapshots", 24);
}

#[test]
fn a_corrupt_index_is_rebuilt() {
    damage("index", 40);
}

#[test]
fn corrupt_snapshots_and_a_lost_state_recover_from_the_log() {
    let (dir, facts) = directory();
    std::fs::remove_dir_all(dir.path().join("state")).expect("removed");
    for (path, len) in files(&dir.path().join("snapshots")) {
        let mut bytes = std::fs::read(&path).expect("readable");
        bytes[len as usize / 2] ^= 16;
        std::fs::write(&path, bytes).expect("written");
    }
    let mut running = Running::open(dir.path()).expect("opens");
    assert_eq!(running.engine.applied().position, None);
    running.apply_to(WORKLOAD, LAST).expect("applied");
    assert_eq!(running.facts(), facts);
    running.close();
}
