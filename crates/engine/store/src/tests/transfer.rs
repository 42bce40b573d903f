//! Tests of snapshot transfer to a lagging node.

use super::*;
use crate::candles::CandleLookup;
use crate::snapshot::{Inbox, Incoming, ReceivedSnapshot};
use counterfoil_core::types::{MarketId, Sequence, Timestamp};

const WORKLOAD: Workload = Workload(23);

/// Sends one engine's newest snapshot, and the journal records that the other engine is missing.
fn ship(from: &Engine, to: &Engine) -> Result<ReceivedSnapshot, StoreError> {
    send(from, to)?.finish()
}

/// Performs a transfer without the final verification.
pub(super) fn send(from: &Engine, to: &Engine) -> Result<Inbox, StoreError> {
    let (meta, outbox) = from.snapshots().send_latest()?.expect("exists");
    let sequence = meta.checkpoint.sequence;
    let incoming = Incoming { position: meta.position, sequence, bytes: meta.bytes };
    let mut given_up = to.snapshots().receive(incoming)?;
    given_up.write_chunk(0, &outbox.read_chunk(0, 100)?)?;
    let mut inbox = to.snapshots().receive(incoming)?;
    given_up.write_chunk(100, b"written by an abandoned transfer")?;
    let mut offset = 0;
    loop {
        let chunk = outbox.read_chunk(offset, 5_000)?;
        if chunk.is_empty() {
            break;
        }
        inbox.write_chunk(offset, &chunk)?;
        offset += chunk.len() as u64;
    }
    let journal = from.readers().journal;
    let mut next = to.applied().sequence.plus(1);
    while next <= sequence {
        let encoded = journal.read_encoded(next, sequence, 10_000)?;
        inbox.append_journal(&encoded)?;
        let shipped = journal.read(next, usize::MAX, 10_000)?;
        next = shipped.last().expect("not empty").view().last_sequence().plus(1);
    }
    Ok(inbox)
}

#[test]
fn a_lagging_node_installs_a_snapshot_and_continues() {
    let (one, two) = (tempfile::tempdir().expect("temp dir"), tempfile::tempdir().expect("temp dir"));
    let expected = undisturbed(WORKLOAD, 2_000);
    let mut ahead = Running::open(one.path()).expect("opens");
    ahead.apply_to(WORKLOAD, 1_500).expect("applied");
    ahead.engine.write_snapshot().expect("written");
    ahead.apply_to(WORKLOAD, 1_600).expect("applied");

    let mut behind = Running::open(two.path()).expect("opens");
    behind.apply_to(WORKLOAD, 200).expect("applied");
    let received = ship(&ahead.engine, &behind.engine).expect("verified");
    // The receiver keeps applying committed entries from its own log during the transfer.
    behind.apply_to(WORKLOAD, 300).expect("applied");
    behind.engine.install(received).expect("installed");
    assert_eq!(behind.engine.applied().position.map(|position| position.index.0), Some(1_500));
    assert!(behind.engine.applied().membership.is_some());
    let trades = |node: &Running| node.engine.readers().candles.behind(MarketId(1), Sequence(0), Timestamp(u64::MAX));
    assert!(matches!(trades(&ahead), CandleLookup::Newest(all) if !all.is_empty()));
    assert_eq!(trades(&behind), CandleLookup::InJournal(behind.engine.applied().sequence), "the cache missed trades");
    behind.apply_to(WORKLOAD, 2_000).expect("applied");
    assert_eq!(behind.facts(), expected);
    assert!(behind.engine.snapshots().latest().is_some(), "the node must be able to send the snapshot on");
    behind.close();
    let mut behind = Running::open(two.path()).expect("opens");
    assert_eq!(behind.facts(), expected);
    behind.close();
    ahead.close();
}

#[test]
fn a_snapshot_that_newer_ones_replaced_is_not_an_error() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut node = Running::open(dir.path()).expect("opens");
    let snapshots = node.engine.snapshots();
    let [oldest, _, newest] = [10, 20, 30].map(|index| {
        node.apply_to(WORKLOAD, index).expect("applied");
        node.engine.write_snapshot().expect("written");
        snapshots.latest().expect("exists")
    });
    assert!(matches!(snapshots.send_unless_replaced(&oldest), Ok(None)));
    assert!(matches!(snapshots.send_unless_replaced(&newest), Ok(Some(_))));
    std::fs::remove_file(&newest.path).expect("removed");
    assert!(snapshots.send_unless_replaced(&newest).is_err(), "the loss of the newest snapshot is a fault");
    node.close();
}

#[test]
fn a_crash_right_after_the_install_starts_from_the_snapshot() {
    let (one, two) = (tempfile::tempdir().expect("temp dir"), tempfile::tempdir().expect("temp dir"));
    let mut ahead = Running::open(one.path()).expect("opens");
    ahead.apply_to(WORKLOAD, 900).expect("applied");
    ahead.engine.write_snapshot().expect("written");
    let facts = ahead.facts();
    let mut behind = Running::open(two.path()).expect("opens");
    behind.apply_to(WORKLOAD, 200).expect("applied");
    behind.close();
    let old_state = tempfile::tempdir().expect("temp dir");
    copy_dir(&two.path().join("state"), &old_state.path().join("state"));

    let mut behind = Running::open(two.path()).expect("opens");
    let received = ship(&ahead.engine, &behind.engine).expect("verified");
    behind.engine.install(received).expect("installed");
    behind.close();
    // Simulate a crash before the new state was written.
    std::fs::remove_dir_all(two.path().join("state")).expect("removed");
    copy_dir(&old_state.path().join("state"), &two.path().join("state"));
    let mut behind = Running::open(two.path()).expect("opens");
    assert_eq!(behind.engine.applied().position.map(|position| position.index.0), Some(900));
    assert_eq!(behind.facts(), facts);
    behind.close();
    ahead.close();
}

#[test]
fn an_invalid_transfer_is_rejected() {
    let (one, two) = (tempfile::tempdir().expect("temp dir"), tempfile::tempdir().expect("temp dir"));
    let mut ahead = Running::open(one.path()).expect("opens");
    ahead.apply_to(WORKLOAD, 300).expect("applied");
    let meta = ahead.engine.write_snapshot().expect("written");
    let behind = Running::open(two.path()).expect("opens");
    let snapshots = behind.engine.snapshots();
    let incoming = Incoming { position: meta.position, sequence: meta.checkpoint.sequence, bytes: meta.bytes };
    let file = std::fs::read(&meta.path).expect("readable");

    let mut gap = snapshots.receive(incoming).expect("started");
    assert!(gap.write_chunk(1, &file[1..]).is_err(), "a gap");
    assert!(gap.write_chunk(0, &[&file[..], b"more"].concat()).is_err(), "too many bytes");
    assert!(gap.append_journal(b"garbage").is_err());
    assert!(gap.finish().is_err(), "no bytes were received");

    let mut flipped = snapshots.receive(incoming).expect("started");
    let mut bad = file.clone();
    bad[file.len() / 2] ^= 4;
    flipped.write_chunk(0, &bad).expect("written");
    assert!(flipped.finish().is_err(), "a flipped bit");

    let other = Incoming { sequence: Sequence(5), ..incoming };
    let mut wrong = snapshots.receive(other).expect("started");
    wrong.write_chunk(0, &file).expect("written");
    assert!(wrong.finish().is_err(), "not the announced snapshot");
    behind.close();
    ahead.close();
}

/// Copies a directory recursively.
pub(super) fn copy_dir(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).expect("created");
    for entry in std::fs::read_dir(from).expect("listed") {
        let entry = entry.expect("an entry");
        let target = to.join(entry.file_name());
        if entry.file_type().expect("readable").is_dir() {
            copy_dir(&entry.path(), &target);
        } else {
            std::fs::copy(entry.path(), target).expect("copied");
        }
    }
}
