//! Pruning, and reads of pruned history.

use std::io;
use std::sync::Mutex;

use super::*;
use crate::file::{Access, FileSystem, RawFile};
use crate::journal::{recheck_suspected_corruption, verify_journal};
use counterfoil_core::types::Timestamp;

#[test]
fn pruned_history_is_read_from_the_archive() {
    let (whole, pruned) = (Files::at(LATE), Files::pruned());
    let (whole, node) = (whole.open(), pruned.open_with(HISTORY.archive()).expect("opens"));
    let (expected, readers) = (whole.engine.readers().journal, node.engine.readers());
    let (journal, base) = (&readers.journal, HISTORY.volumes[2]);
    assert_eq!((journal.base(), journal.full_segments()), (JournalBase::from(&base), expected.full_segments()));
    assert_eq!(journal.first_time().expect("known"), Some(HISTORY.records[0].stamp.time));
    for volume in &HISTORY.volumes {
        assert_eq!(journal.digest_at(volume.last).expect("known"), Some(volume.chain));
    }
    assert_eq!(journal.record_at(Sequence(0)).expect("no such event"), None);
    assert_eq!(readers.archive.counters().requests, 0, "startup and the ends of volumes need no request");

    let last = expected.last().expect("not empty");
    let encoded = |journal: &crate::journal::JournalReader| journal.read_encoded(Sequence(1), last, usize::MAX);
    assert!(encoded(journal).expect("readable") == encoded(&expected).expect("readable"));
    for event in (0..=last.0).step_by(211).chain(base.last.0 - 1..base.last.0 + 3).map(Sequence) {
        let record = journal.record_at(event).expect("readable");
        assert_eq!(record, expected.record_at(event).expect("readable"));
        assert_eq!(journal.chain_before(event).expect("readable"), expected.chain_before(event).expect("readable"));
        let time = record.map_or(Timestamp(0), |record| record.stamp.time);
        assert_eq!(
            journal.sequence_at_time(time).expect("readable"),
            expected.sequence_at_time(time).expect("readable")
        );
    }
    assert!(matches!(journal.local_only().record_at(base.last), Err(StoreError::Pruned { .. })));
}

#[test]
fn an_unavailable_archive_is_not_corruption() {
    let files = Files::pruned();
    let mut node = files.open_with(Archive::new(Arc::new(MemoryVault::default()), 0)).expect("opens");
    let journal = node.engine.readers().journal;
    assert!(matches!(journal.record_at(Sequence(1)), Err(StoreError::Archive { .. })));
    assert!(matches!(journal.sequence_at_time(HISTORY.volumes[1].last_time), Err(StoreError::Archive { .. })));
    assert!(!files.list("journal").iter().any(|path| path.ends_with("SUSPECT")));
    node.check();
}

#[test]
fn nothing_is_pruned_that_a_restart_or_a_transfer_needs() {
    let files = Files::at(LATE - 1);
    let mut node = files.open();
    let (pruner, first, third) = (node.engine.pruner(), HISTORY.volumes[0], HISTORY.volumes[2]);
    let prune = |volume: &Volume, keys| pruner.prune(volume, keys).expect("no error");
    assert!(!prune(&first, Sequence(0)), "the stored index is not yet known to cover the volume");
    node.pump().expect("written");
    assert!(!prune(&third, Sequence(0)), "the snapshot needs the second and third volumes");
    assert!(!prune(&first, first.last), "the snapshot needs the ids of the first volume");

    let early = node.engine.snapshots().latest().expect("exists");
    let transfer = pruner.begin_transfer(&early, Sequence(0));
    assert!(!prune(&first, Sequence(0)), "a transfer is in progress");
    drop(transfer);
    let foreign = Volume { chain: [1; 32], ..first };
    assert!(matches!(pruner.prune(&foreign, Sequence(0)), Err(StoreError::Archive { .. })));
    assert_eq!(node.base(), JournalBase::default());
    assert!(prune(&first, Sequence(0)));

    node.snapshot().and_then(|()| node.prune()).expect("pruned");
    assert!(prune(&first, Sequence(0)), "a repeated call has no effect");
    assert_eq!(node.base(), JournalBase::from(&third));
    assert!(pruner.begin_transfer(&early, Sequence(0)).is_none(), "the older snapshot cannot be sent any more");
    assert!(node.engine.readers().index.runs()[0].name().is_key_run());
    node.check();
}

#[test]
fn a_power_failure_during_pruning_loses_nothing() {
    Files::at(LATE).crash_at_every_step(
        |_| (),
        |node, ()| node.prune(),
        |files, is_complete| {
            let mut node = files.open();
            let base = node.base();
            assert!(base == JournalBase::from(&HISTORY.volumes[2]) || base == JournalBase::default() && !is_complete);
            let has_first = files.list("journal").iter().any(|path| path.ends_with("00000000.journal"));
            assert_eq!(has_first, base.segments == 0, "startup removes the segments before the base");
            node.check();
        },
    );
}

type Hook = Box<dyn FnOnce() + Send>;

/// The real file system, with a hook that runs once, just before or just after a reader opens the first segment.
#[derive(Default)]
struct Interrupted {
    before: Mutex<Option<Hook>>,
    after: Mutex<Option<Hook>>,
}

impl std::fmt::Debug for Interrupted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Interrupted")
    }
}

impl FileSystem for Interrupted {
    fn open(&self, path: &Path, access: Access) -> io::Result<Box<dyn RawFile>> {
        let run = |hook: &Mutex<Option<Hook>>| {
            let hook = hook.lock().expect("not poisoned").take_if(|_| path.ends_with("00000000.journal"));
            hook.into_iter().for_each(|hook| hook());
        };
        run(&self.before);
        Disk::real().system.open(path, access).inspect(|_| run(&self.after))
    }
    fn list(&self, directory: &Path) -> io::Result<Vec<String>> {
        Disk::real().system.list(directory)
    }
    fn exists(&self, path: &Path) -> io::Result<bool> {
        Disk::real().system.exists(path)
    }
    fn create_dir(&self, path: &Path) -> io::Result<()> {
        Disk::real().system.create_dir(path)
    }
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        Disk::real().system.rename(from, to)
    }
    fn remove_file(&self, path: &Path) -> io::Result<()> {
        Disk::real().system.remove_file(path)
    }
    fn remove_dir_all(&self, path: &Path) -> io::Result<()> {
        Disk::real().system.remove_dir_all(path)
    }
    fn sync_dir(&self, path: &Path) -> io::Result<()> {
        Disk::real().system.sync_dir(path)
    }
    fn lock(&self, path: &Path) -> io::Result<Option<Box<dyn Send + Sync>>> {
        Disk::real().system.lock(path)
    }
    fn free_bytes(&self, directory: &Path) -> io::Result<u64> {
        Disk::real().system.free_bytes(directory)
    }
}

#[test]
fn a_read_that_races_with_pruning_succeeds_and_keeps_no_file_open() {
    let files = Files::at(LATE);
    for is_open in [false, true] {
        let (real, system) = (files.on_real_disk(), Arc::new(Interrupted::default()));
        let disk = Disk::new(system.clone()).with_segment_blocks(1);
        let mut node = Alone::open_with(real.path(), small(disk.clone(), HISTORY.archive())).expect("opens");
        let (pruner, journal) = (node.engine.pruner(), node.engine.readers().journal);
        let prune = move || pruner.prune(&HISTORY.volumes[2], Sequence(0)).expect("no error");
        assert!(!prune());
        node.pump().expect("written");
        journal.record_at(HISTORY.volumes[1].last).expect("this leaves a segment open");

        let hook = if is_open { &system.after } else { &system.before };
        *hook.lock().expect("not poisoned") = Some(Box::new(move || assert!(prune())));
        assert_eq!(journal.record_at(Sequence(1)).expect("readable").as_ref(), HISTORY.records.first());
        assert_eq!(journal.base().last, HISTORY.volumes[2].last);

        let directory = real.path().join("journal");
        assert!(!directory.join("SUSPECT").exists());
        assert!(recheck_suspected_corruption(&disk, &directory).expect("readable").is_none());
        assert_eq!(verify_journal(&disk, &directory, None).expect("intact").last, node.engine.applied().sequence);
        let open = std::fs::read_dir("/proc/self/fd").into_iter().flatten().flatten();
        let mut open = open.filter_map(|entry| std::fs::read_link(entry.path()).ok());
        assert_eq!(open.find(|path| path.starts_with(&directory) && !path.exists()), None);
    }
}
