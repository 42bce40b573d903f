//! Startup and offline verification of a pruned directory that has lost files.

use super::*;
use crate::journal::{BASE_FILE, segment_path};

impl Files {
    fn remove(&self, path: &Path) {
        self.sim.disk().remove_file(path).expect("removed");
    }

    fn remove_state(&self) {
        wait_for_sled(self.path());
        std::fs::remove_dir_all(self.path().join("state")).expect("removed");
    }

    fn corrupt(&self, path: &Path) {
        let mut bytes = self.sim.content(path).expect("exists");
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        self.sim.put(path, &bytes);
    }
}

#[test]
fn a_lost_base_file_is_rebuilt() {
    for harm in [Files::remove, Files::corrupt] {
        for has_state in [true, false] {
            let files = Files::pruned();
            let path = files.path().join("journal").join(BASE_FILE);
            let good = files.sim.content(&path);
            harm(&files, &path);
            if has_state {
                assert_ne!(files.problems(), Vec::<String>::new());
            } else {
                files.remove_state();
            }
            let mut node = files.open();
            assert_eq!((node.index(), files.sim.content(&path)), (Some(LATE), good));
            node.check();
        }
    }
}

#[test]
fn a_state_that_needs_pruned_records_is_never_used() {
    let files = Files::pruned();
    let newest = files.list("snapshots").pop().expect("two snapshots");
    files.corrupt(&newest);
    let node = files.open();
    assert_eq!(node.index(), Some(LATE));
    assert_eq!(node.engine.snapshots().latest(), None, "the older snapshot must not be sent");
    drop(node);

    files.remove_state();
    let journal = files.list("journal");
    // The log is complete, but neither the older snapshot nor the empty state may be used.
    let error = files.open_with(HISTORY.archive()).err().expect("no usable state");
    assert!(matches!(error, StoreError::Unrecoverable { .. }), "{error}");
    assert_eq!(files.list("journal"), journal);
}

#[test]
fn lost_key_runs_are_fetched_from_the_archive() {
    for lost in [1, usize::MAX] {
        let files = Files::pruned();
        files.list("index").iter().take(lost).for_each(|path| files.remove(path));
        assert_ne!(files.problems(), Vec::<String>::new());
        let error = files.open_with(Archive::default()).err().expect("the node must not start without the ids");
        assert!(matches!(error, StoreError::Archive { .. }) && error.to_string().contains("command ids"), "{error}");
        let mut node = files.open_with(HISTORY.archive()).expect("opens");
        node.check();
        node.pump().expect("written");
        drop(node);
        files.open().check();
    }
}

#[test]
fn verification_covers_the_recent_part() {
    let files = Files::pruned();
    assert_eq!(files.problems(), Vec::<String>::new());
    files.corrupt(&segment_path(&files.path().join("journal"), HISTORY.volumes[2].end_segment));
    assert!(files.problems().iter().any(|reason| reason.contains("checksum mismatch")));
}
