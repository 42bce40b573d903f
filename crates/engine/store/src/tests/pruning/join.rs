//! Snapshot transfers in which the sender has pruned records that the receiver is missing. Neither node has an archive.

use super::*;
use crate::index::RunName;
use crate::log::SEGMENT_BYTES_MIN;
use crate::repair::{self, CorruptionReport, RepairHistory, Scope};
use crate::snapshot::{Inbox, Incoming};

/// The last log entry of a receiver that has been down for a long time.
const BEHIND: u64 = 150;

/// A change to the bytes of a run in transit. Returns whether the run is sent at all.
type Tamper = fn(RunName, &mut Vec<u8>) -> bool;

fn send_with(from: &Engine, to: &Engine, tamper: Tamper) -> Result<Inbox, StoreError> {
    let (meta, outbox) = from.snapshots().send_latest()?.expect("exists");
    let (sequence, journal_end) = (meta.checkpoint.sequence, to.readers().journal.last().unwrap_or_default());
    let history = from.pruner().begin_transfer(&meta, journal_end).expect("the snapshot is current");
    let mut inbox = to.snapshots().receive(Incoming { position: meta.position, sequence, bytes: meta.bytes })?;
    inbox.write_chunk(0, &outbox.read_chunk(0, meta.bytes as usize)?)?;
    history.base.into_iter().for_each(|base| inbox.set_base(base));
    for run in history.runs.iter() {
        let mut bytes = run.read_raw(0, usize::MAX)?;
        if tamper(run.name(), &mut bytes) {
            inbox.write_run(run.name(), 0, &bytes[..100])?;
            inbox.write_run(run.name(), 100, &bytes[100..])?;
        }
    }
    inbox.append_journal(&from.readers().journal.local_only().read_encoded(history.first, sequence, usize::MAX)?)?;
    Ok(inbox)
}

fn send(from: &Alone, to: &Alone) -> Inbox {
    send_with(&from.engine, &to.engine, |_, _| true).expect("sent")
}

fn join(from: &Alone, to: &mut Alone) {
    let received = send(from, to).finish().expect("verified");
    to.engine.install(received).and_then(|()| to.pump()).expect("installed");
}

#[test]
fn a_node_joins_from_the_snapshot_the_key_runs_and_the_recent_part() {
    let sender = Files::pruned();
    let sender = sender.open();
    for files in [Files::new(), Files::at(BEHIND), Files::at(EARLY)] {
        let mut node = files.open();
        node.pump().expect("written");
        let readers = node.engine.readers();
        join(&sender, &mut node);
        assert_eq!(
            (readers.journal.base(), readers.journal.last()),
            (sender.base(), Some(node.engine.applied().sequence))
        );
        assert_eq!(*readers.archive.volumes(), HISTORY.volumes[..]);
        assert!(matches!(readers.journal.record_at(Sequence(1)), Err(StoreError::Archive { .. })));
        assert_eq!(files.list("incoming"), Vec::<PathBuf>::new());
        assert!(!files.list("journal").iter().any(|path| path.ends_with("00000000.journal")));

        let next = Files::new();
        let mut next = next.open();
        next.pump().expect("written");
        join(&node, &mut next);
        next.check();
        node.check();
        node.pump().expect("written");
        drop((node, readers));
        assert_eq!(files.problems(), Vec::<String>::new());
        files.open().check();
    }
}

#[test]
fn a_pruned_node_under_repair_starts_empty_and_joins() {
    let (sender, files) = (Files::pruned(), Files::pruned());
    let vote = bytes::Bytes::from_static(b"vote");
    let report = CorruptionReport { scope: Scope::Everything, cause: "a test".to_owned(), vote, last: None };
    repair::begin(&files.disk(), files.path(), RepairHistory::new(), &report, 0, SEGMENT_BYTES_MIN).expect("started");
    let mut node = files.open();
    assert_eq!((node.index(), node.base()), (None, JournalBase::default()));
    node.pump().expect("written");
    join(&sender.open(), &mut node);
    node.check();
}

#[test]
fn a_node_that_reaches_the_base_during_the_transfer_keeps_its_journal() {
    let (sender, files) = (Files::pruned(), Files::at(BEHIND));
    let (sender, mut node) = (sender.open(), files.open());
    let received = send(&sender, &node).finish().expect("verified");
    node.apply_from(&HISTORY, LATE - 50).and_then(|()| node.pump()).expect("applied");
    node.engine.install(received).expect("installed");
    assert_eq!((node.index(), node.base()), (Some(LATE), JournalBase::default()));
    assert_eq!(files.list("incoming"), Vec::<PathBuf>::new());
    node.check();
}

#[test]
fn a_transfer_that_would_lose_command_ids_is_rejected() {
    let (sender, files) = (Files::pruned(), Files::at(BEHIND));
    let (sender, mut node) = (sender.open(), files.open());
    let tampers: [Tamper; 4] = [
        |_, _| false,
        |name, _| name.first > HISTORY.horizons().keys.plus(1),
        |name, _| name.last < HISTORY.horizons().records,
        |_, bytes| {
            bytes[200] ^= 1;
            true
        },
    ];
    for tamper in tampers {
        let error = send_with(&sender.engine, &node.engine, tamper).and_then(Inbox::finish).expect_err("rejected");
        assert!(matches!(error, StoreError::Malformed { .. } | StoreError::Corrupt { .. }), "{error}");
    }
    for base in [JournalBase::from(&HISTORY.volumes[1]), JournalBase { digest: [1; 32], ..sender.base() }] {
        let mut inbox = send(&sender, &node);
        inbox.set_base(base);
        assert!(matches!(inbox.finish(), Err(StoreError::Malformed { .. })));
    }
    assert_eq!(node.index(), Some(BEHIND));
    join(&sender, &mut node);
    node.check();
}

#[test]
#[ignore = "slow: .ci/nightly runs it"]
fn a_power_failure_during_an_installation_leaves_the_old_state_or_the_new_one() {
    let sender = Files::pruned();
    let sender = sender.open();
    // The receiver's own runs reach past the key horizon, so they compete with the received ones at startup.
    Files::at(EARLY).crash_at_every_step(
        |node| send(&sender, node),
        |node, inbox| node.engine.install(inbox.finish()?),
        |files, is_complete| {
            // The first restart is interrupted too.
            let mut random = Rng::new(files.sim.operations());
            files.sim.fail_after(random.below(20), ErrorKind::Other);
            drop(crate::remove_unfinished(&files.disk(), files.path()));
            files.sim.power_cut(&mut random);

            let mut node = files.open();
            if node.index() != Some(LATE) {
                assert_eq!((is_complete, node.index(), node.base()), (false, Some(EARLY), JournalBase::default()));
                join(&sender, &mut node);
            }
            assert_eq!(node.base(), sender.base());
            assert_eq!(node.engine.snapshots().latest().map(|meta| meta.position.index.0), Some(LATE));
            assert_eq!(files.list("incoming"), Vec::<PathBuf>::new());
            node.check();
        },
    );
}
