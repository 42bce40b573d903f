//! Tests of the session store's files. Dropping a store without closing it simulates a crash.

use super::*;
use crate::codec::Body;

fn options(host: &str) -> StoreOptions {
    StoreOptions { retained_bytes: 1_000, segment_bytes: 500, fsync: false, boot_id: host.to_owned() }
}

fn open(dir: &Path, host: &str) -> (Files, Found) {
    Files::open(dir, &options(host)).unwrap().expect("the store is not locked")
}

fn send(store: &mut Files, count: usize) {
    for seq_num in (store.next_outgoing..).take(count) {
        let messages = vec![StoredMessage { seq_num, time: 1, body: Body::new("8").with(17, seq_num) }];
        store
            .commit(&Commit {
                next_incoming: 1,
                next_outgoing: seq_num + 1,
                messages,
                application: vec![1],
                ..Commit::default()
            })
            .unwrap();
    }
}

fn stored(store: &Files) -> Vec<u64> {
    let (mut next, mut numbers) = (1, Vec::new());
    while next < store.next_outgoing {
        let (messages, through) = store.messages(next..=store.next_outgoing - 1).unwrap();
        numbers.extend(messages.iter().map(|message| message.seq_num));
        next = through + 1;
    }
    numbers
}

/// Sends three messages, crashes, and changes the log.
fn crash(change: impl FnOnce(&mut Vec<u8>)) -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    let (mut store, _) = open(dir.path(), "a");
    send(&mut store, 3);
    let path = store.segment.path(dir.path());
    let mut bytes = fs::read(&path).unwrap();
    change(&mut bytes);
    fs::write(path, bytes).unwrap();
    dir
}

#[test]
fn a_store_has_one_owner_and_moves_between_hosts_without_a_gap() {
    let dir = tempfile::tempdir().unwrap();
    let (mut store, _) = open(dir.path(), "a");
    send(&mut store, 2);
    assert!(Files::open(dir.path(), &options("b")).unwrap().is_none());
    store.close().unwrap();
    let (store, recovery) = open(dir.path(), "b");
    assert_eq!((store.next_outgoing, recovery.may_be_stale), (3, false));
}

#[test]
fn an_incomplete_commit_is_discarded() {
    for missing in [1, 20, 35] {
        let dir = crash(|bytes| bytes.truncate(bytes.len() - missing));
        let (mut store, recovery) = open(dir.path(), "a");
        send(&mut store, 1);
        assert_eq!((stored(&store), recovery.may_be_stale), (vec![1, 2, 3], false));
    }
}

#[test]
fn corruption_is_an_error() {
    for offset in [0, 17, 40] {
        let dir = crash(|bytes| bytes[offset] ^= 0x40);
        let error = Files::open(dir.path(), &options("a")).unwrap_err();
        assert!(error.to_string().contains("is corrupt at byte"), "{error}");
    }
}

#[test]
fn numbers_that_a_failed_host_may_have_sent_are_skipped() {
    let dir = crash(|bytes| bytes[60..].fill(0));
    // A logon that fails before its first commit must not hide the failure from the next one.
    open(dir.path(), "b").0.close().unwrap();
    let (mut store, recovery) = open(dir.path(), "b");
    send(&mut store, 1);
    assert_eq!((stored(&store), recovery.may_be_stale), (vec![1, RESERVATION_SIZE + 2], true));
}

#[test]
fn the_log_is_bounded_and_a_reset_empties_it() {
    let dir = tempfile::tempdir().unwrap();
    let (mut store, _) = open(dir.path(), "a");
    send(&mut store, 100);
    let numbers = stored(&store);
    assert!(numbers.len() > 25 && Segment::list(dir.path()).unwrap().len() == 3);
    assert_eq!(numbers, Vec::from_iter(numbers[0]..=100));
    store.restart_at(1);
    send(&mut store, 2);
    drop(store);
    assert_eq!(stored(&open(dir.path(), "a").0), [1, 2]);
    assert_eq!(Segment::list(dir.path()).unwrap().len(), 1);
}
