//! Every way of stopping and restarting must lead to the same state.

use super::*;
use crate::digests::Schedule;
use crate::recovery::DataDirs;
use crate::{Disk, remove_unfinished};
use counterfoil_core::types::LogIndex;

const WORKLOAD: Workload = Workload(11);

#[test]
fn a_closed_engine_starts_where_it_stopped() {
    let dir = tempfile::tempdir().expect("temp dir");
    let expected = undisturbed(WORKLOAD, 1_500);
    for last in [300, 301, 900, 1_500] {
        let mut running = Running::open(dir.path()).expect("opens");
        running.apply_to(WORKLOAD, last).expect("applied");
        let applied = running.engine.applied();
        running.close();
        let mut reopened = Running::open(dir.path()).expect("opens");
        assert_eq!(reopened.engine.applied(), applied);
        if last == 1_500 {
            assert_eq!(reopened.facts(), expected);
        }
        reopened.close();
    }
}

#[test]
fn an_abandoned_engine_catches_up_from_the_log() {
    let dir = tempfile::tempdir().expect("temp dir");
    let expected = undisturbed(WORKLOAD, 2_000);
    let mut reached = 0;
    for written in (100..2_000).step_by(190) {
        // Queue state writes immediately but run them only on demand. The large memtable avoids index backpressure.
        let options = EngineOptions { sync_interval: Duration::ZERO, index_table_entries: 1_000_000, ..options() };
        let mut alone = Alone::open_with(dir.path(), options).expect("opens");
        alone.persist().expect("written");
        let next = alone.engine.applied().position.map_or(0, |position| position.index.0 + 1);
        assert!(reached == 0 || next == reached + 1, "exactly the written state must be recovered");
        for index in next..=written + 80 {
            let entry = WORKLOAD.entry(index);
            alone.engine.apply(entry.position, entry.payload()).expect("applied");
            // A large write is queued in parts, one per entry. Let it finish, so that the last write is a single part.
            if (written - 10..=written).contains(&index) {
                alone.persist().expect("written");
            }
        }
        reached = written;
    }
    let mut running = Running::open(dir.path()).expect("opens");
    running.apply_to(WORKLOAD, 2_000).expect("applied");
    assert_eq!(running.facts(), expected);
    running.close();
}

#[test]
fn a_stop_does_not_wait_for_a_snapshot_to_be_copied() {
    let dir = tempfile::tempdir().expect("temp dir");
    // The large memtable avoids index backpressure.
    let options = EngineOptions { index_table_entries: 1_000_000, ..options() };
    let mut alone = Alone::open_with(dir.path(), options).expect("opens");
    alone.persist().expect("written");
    for index in 0..=300 {
        let entry = WORKLOAD.entry(index);
        alone.engine.apply(entry.position, entry.payload()).expect("applied");
    }
    let Alone { mut engine, persister } = alone;
    let (job, snapshots) = (engine.begin_snapshot(), engine.snapshots());
    drop(engine);
    persister.run().expect("no error");
    assert!(matches!(job.run(), Err(StoreError::Closed)));
    assert_eq!(snapshots.latest(), None);
    let mut reopened = Running::open(dir.path()).expect("opens");
    assert_eq!(reopened.engine.applied().position, Some(WORKLOAD.entry(300).position), "the state itself is written");
    reopened.apply_to(WORKLOAD, 400).expect("applied");
    reopened.engine.write_snapshot().expect("written");
    reopened.close();
}

#[test]
fn a_lost_state_is_rebuilt_from_snapshot_journal_and_log() {
    let dir = tempfile::tempdir().expect("temp dir");
    let expected = undisturbed(WORKLOAD, 1_500);
    let mut running = Running::open(dir.path()).expect("opens");
    for index in [400, 800, 1_200] {
        running.apply_to(WORKLOAD, index).expect("applied");
        let meta = running.engine.write_snapshot().expect("written");
        assert_eq!(meta.position.index.0, index);
        assert_eq!(running.engine.snapshots().latest(), Some(meta));
    }
    running.apply_to(WORKLOAD, 1_500).expect("applied");
    running.close();
    let dirs = DataDirs::of(dir.path());
    assert_eq!(std::fs::read_dir(&dirs.snapshots).expect("listed").count(), 2, "older snapshots are deleted");

    std::fs::remove_dir_all(&dirs.state).expect("removed");
    let mut running = Running::open(dir.path()).expect("opens");
    assert_eq!(running.engine.applied().position.map(|position| position.index.0), Some(1_200));
    running.apply_to(WORKLOAD, 1_500).expect("applied");
    assert_eq!(running.facts(), expected);
    running.close();

    std::fs::remove_dir_all(&dirs.index).expect("removed");
    let mut running = Running::open(dir.path()).expect("opens");
    assert_eq!(running.facts(), expected, "the index is rebuilt from the journal");
    running.close();

    // Without the journal, the stored state and the snapshots are unusable, but the log is still complete.
    std::fs::remove_dir_all(&dirs.journal).expect("removed");
    let mut running = Running::open(dir.path()).expect("opens");
    assert_eq!(running.engine.applied().position, None);
    running.apply_to(WORKLOAD, 1_500).expect("applied");
    assert_eq!(running.facts(), expected);
    running.close();
}

#[test]
fn a_rebuilt_index_is_merged() {
    let dir = tempfile::tempdir().expect("temp dir");
    let options = || EngineOptions { index_table_entries: 20, ..options() };
    let mut running = Running::open_with(dir.path(), options()).expect("opens");
    running.apply_to(WORKLOAD, 600).expect("applied");
    let expected = running.facts();
    running.close();
    let index = DataDirs::of(dir.path()).index;
    std::fs::remove_dir_all(&index).expect("removed");
    wait_for_sled(dir.path());
    // The persister never runs, so any merging happened during recovery.
    let (mut engine, _persister) = Engine::open(dir.path(), options()).expect("opens");
    let runs = std::fs::read_dir(&index).expect("listed").count();
    assert!((2..60).contains(&runs), "{runs} files, each of which stays open");
    assert_eq!(facts_of(&mut engine).expect("readable"), expected);
}

#[test]
fn a_lost_state_with_a_purged_log_is_unrecoverable() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    running.apply_to(WORKLOAD, 400).expect("applied");
    running.close();
    std::fs::remove_dir_all(dir.path().join("state")).expect("removed");
    let log_purged = Some(WORKLOAD.entry(100).position);
    let error = Running::open_with(dir.path(), EngineOptions { log_purged, ..options() }).err();
    assert!(matches!(error, Some(StoreError::Unrecoverable { .. })), "{error:?}");
}

#[test]
fn out_of_order_or_undecodable_entries_stop_the_engine() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    running.apply_to(WORKLOAD, 10).expect("applied");
    let skipped = WORKLOAD.entry(12);
    assert!(matches!(running.engine.apply(skipped.position, skipped.payload()), Err(StoreError::BadEntry { .. })));
    let next = WORKLOAD.entry(11);
    assert!(running.engine.apply(next.position, next.payload()).is_err(), "a failure must be permanent");
    running.abandon();

    let mut running = Running::open(dir.path()).expect("opens");
    running.apply_to(WORKLOAD, 10).expect("applied");
    let garbage = crate::engine::Payload::Commands(b"garbage");
    assert!(matches!(running.engine.apply(next.position, garbage), Err(StoreError::BadEntry { .. })));
    running.abandon();
}

#[test]
fn digests_are_kept_at_agreed_indexes() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    // The log's timestamps are 1 ms apart.
    let span = Schedule::SPAN / 1_000_000;
    running.apply_to(WORKLOAD, span - 1).expect("applied");
    assert_eq!(running.engine.digests().recent(), []);
    running.apply_to(WORKLOAD, span).expect("applied");
    let first = (LogIndex(span), running.engine.digest());
    running.apply_to(WORKLOAD, span + 300).expect("applied");
    assert_eq!(running.engine.digests().recent(), [first]);
    running.close();

    // A restart does not change the index of the next digest.
    let mut running = Running::open(dir.path()).expect("opens");
    running.apply_to(WORKLOAD, 2 * span).expect("applied");
    let second = (LogIndex(2 * span), running.engine.digest());
    running.apply_to(WORKLOAD, 2 * span + 1).expect("applied");
    assert_eq!(running.engine.digests().recent(), [second]);
    running.abandon();
}

#[test]
fn applied_records_are_readable() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    let readers = running.engine.readers();
    for index in 0..200 {
        running.apply_to(WORKLOAD, index).expect("applied");
        assert_eq!(readers.journal.last().unwrap_or_default(), running.engine.applied().sequence);
    }
    drop(readers);
    running.abandon();
}

/// On a full disk, unfinished files would prevent startup, so the node removes them first.
#[test]
fn unfinished_files_are_removed_and_live_files_are_kept() {
    let dir = tempfile::tempdir().expect("temp dir");
    let names = || {
        let of = |directory: &str| std::fs::read_dir(dir.path().join(directory)).expect("temp dir");
        let mut names: Vec<_> =
            ["snapshots", "state"].into_iter().flat_map(of).map(|entry| entry.expect("an entry").file_name()).collect();
        names.sort();
        names
    };
    remove_unfinished(&Disk::real(), dir.path()).expect("empty directory");
    for directory in ["snapshots", "state/000002", "state/000003", "state/damaged-1"] {
        std::fs::create_dir_all(dir.path().join(directory)).expect("created");
    }
    for file in ["1.unfinished", "incoming-0.pages", "1-1.snapshot"] {
        std::fs::write(dir.path().join("snapshots").join(file), "it").expect("written");
    }
    std::fs::write(dir.path().join("state/CURRENT"), "2\n").expect("written");
    remove_unfinished(&Disk::real(), dir.path()).expect("removed");
    assert_eq!(names(), ["000002", "1-1.snapshot", "CURRENT", "damaged-1"]);
    std::fs::remove_file(dir.path().join("state/CURRENT")).expect("removed");
    remove_unfinished(&Disk::real(), dir.path()).expect("removed");
    assert_eq!(names(), ["1-1.snapshot", "damaged-1"]);
}
