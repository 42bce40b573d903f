//! Tests of uploading, reading and verifying volumes.

use std::cell::Cell;
use std::rc::Rc;

use super::repair::{RepairSources, repair};
use super::upload::{Source, discard, upload};
use super::verify::{inspect_volume, verify_volume};
use super::*;
use crate::backup::encryption::{EncryptedVault, EncryptionKey};
use crate::backup::inspect::Extent;
use crate::backup::mirror::Mirror;
use crate::backup::testing::{Harm, MemoryVault};
use crate::backup::vault::Listed;
use crate::file::Access;
use crate::identity::ClusterId;
use crate::journal::{Journal, JournalOptions, segment_path};
use counterfoil_core::event::{Event, EventBody, Record};
use counterfoil_core::rejection::Rejection;
use counterfoil_core::types::{LogIndex, Stamp, Term};

/// A node with a journal of three full segments.
struct Node {
    dir: tempfile::TempDir,
    disk: Disk,
    journal: Journal,
}

impl Node {
    fn new() -> Self {
        let (dir, disk) = (tempfile::tempdir().expect("temp dir"), Disk::real().with_segment_blocks(2));
        let options = JournalOptions { disk: disk.clone(), ..JournalOptions::default() };
        let mut journal = Journal::open(&dir.path().join("journal"), options, Sequence(0)).expect("opens");
        while journal.reader().full_segments() < 3 {
            let sequence = journal.last_sequence().plus(1);
            let stamp = Stamp { term: Term(1), index: LogIndex(sequence.0), time: Timestamp(sequence.0 * 10) };
            let events = vec![Event { body: EventBody::Rejected(Rejection::UnknownTransfer.into()), postings_end: 0 }];
            journal.append(Record { sequence, stamp, origin: None, events, postings: Vec::new() }.view());
            journal.flusher().write_out().expect("written");
        }
        Self { dir, disk, journal }
    }

    fn upload(&self, archive: &Archive, previous: Option<&Volume>, end: u64) -> Result<Volume, StoreError> {
        let journal = self.journal.reader();
        let source = Source { cluster: ClusterId(1), journal: &journal, disk: &self.disk, data_dir: self.dir.path() };
        upload(archive, source, previous, end, &Arc::default())
    }

    /// Archives the first segment as one volume and the other two as another.
    fn archive(&self, vault: Arc<dyn Vault>) -> Archive {
        let archive = Archive::new(vault, 1 << 20);
        let first = self.upload(&archive, None, 1).expect("uploaded");
        archive.set_volumes(&[first, self.upload(&archive, Some(&first), 3).expect("uploaded")]);
        archive
    }
}

fn verify(archive: &Archive) -> Result<(), StoreError> {
    let (bulk, volumes) = (archive.for_bulk_transfer(&Arc::default()), archive.volumes());
    verify_volume(&bulk, None, &volumes[0]).and_then(|()| verify_volume(&bulk, Some(&volumes[0]), &volumes[1]))
}

fn read_segment_file(archive: &Archive, number: u64) -> Result<Vec<u8>, StoreError> {
    archive.disk().open(&segment_path(Path::new(DIRECTORY), number), Access::Read)?.read_all()
}

#[test]
fn archived_segments_are_found_and_equal_the_local_files() {
    let node = Node::new();
    let archive = node.archive(Arc::new(MemoryVault::default()));
    verify(&archive).expect("intact");
    for number in 0..3 {
        let local = std::fs::read(segment_path(&node.dir.path().join("journal"), number)).expect("readable");
        assert!(read_segment_file(&archive, number).expect("readable") == local, "segment {number}");
    }
    assert!(matches!(read_segment_file(&archive, 3), Err(StoreError::Archive { .. })));
    let second = archive.volumes()[1];
    assert_eq!((second.first_time.0, second.last_time.0), (second.first.0 * 10, second.last.0 * 10));
    let segment_of = |event: u64| archive.last_segment_matching(|first, _| first.0 <= event).expect("readable");
    assert_eq!([0, 1, second.first.0 - 1].map(segment_of), [None, Some(0), Some(0)]);
    assert_eq!([second.first.0, second.last.0].map(segment_of), [Some(1), Some(2)]);
    assert_eq!(archive.index(&second).expect("readable").name(), RunName::archived(second.first, second.last));
}

#[test]
fn verification_names_every_corrupt_or_missing_object() {
    let vault = Arc::new(MemoryVault::default());
    let archive = Node::new().archive(vault.clone());
    let control = Control::default();
    let check_volume = |volume: &Volume| {
        let damage = inspect_volume(&mut archive.inspector(&control).expect("a target"), volume, Extent::Listing);
        damage.expect("the target works").pop().map(Box::new).map_or(Ok(()), Err)
    };
    let check_chunks = || archive.volumes().iter().try_for_each(check_volume);
    for name in vault.names() {
        let intact = vault.get(&name).expect("readable").expect("present");
        vault.put(&name, intact.slice(1..)).expect("written");
        assert!(verify(&archive).expect_err("corrupt").to_string().contains(&format!("{name} is corrupt")));
        assert!(check_chunks().expect_err("corrupt").to_string().contains(&format!("{name} is corrupt")));
        vault.remove(&name).expect("removed");
        let error = verify(&archive).expect_err("missing");
        assert!(error.to_string().contains(&format!("{name} is missing")) && !error.is_corruption(), "{error}");
        assert!(check_chunks().expect_err("missing").to_string().contains(&format!("{name} is missing")));
        vault.put(&name, intact).expect("written");
        check_chunks().expect("complete");
    }
}

#[test]
fn a_corrupt_chunk_does_not_fail_a_sequential_read_of_earlier_chunks() {
    let vault = Arc::new(MemoryVault::default());
    let archive = Node::new().archive(vault.clone());
    let (volume, contents) = (archive.volumes()[0], b"abcdef");
    let chunks = contents.chunks(1).map(|chunk| blake3::hash(chunk).into()).collect();
    let file = manifest::ArchivedFile { name: b"file".to_vec(), bytes: 6, chunk_bytes: 1, chunks };
    for (number, chunk) in b"abcd?f".chunks(1).enumerate() {
        vault.put(&file.object(&volume, number), Bytes::from_static(chunk)).expect("written");
    }
    let manifest = Arc::new(Manifest { files: vec![file], segments: Vec::new() });
    let file = files::disk(&archive, Some((volume, manifest))).open(Path::new("file"), Access::Read).expect("opens");
    let mut start = [0; 4];
    file.read_exact_at(&mut start, 0).expect("intact");
    assert_eq!(start, contents[..4]);
    assert!(file.read_all().expect_err("corrupt").to_string().contains("file.000004 is corrupt"));
}

/// Reads and repairs both volumes, with the files in `data_dir`. Returns the numbers of repaired and damaged objects.
fn scrub(archive: &Archive, data_dir: &Path) -> (u64, usize) {
    let (control, volumes) = (Control::default(), archive.volumes());
    let sources = RepairSources { disk: &Disk::real().with_segment_blocks(2), data_dir, backups: None };
    let mut inspector = archive.inspector(&control).expect("a target");
    let mut damaged = 0;
    for (previous, volume) in [(None, &volumes[0]), (Some(&volumes[0]), &volumes[1])] {
        inspect_volume(&mut inspector, volume, Extent::Contents).expect("the target works");
        damaged += repair(&mut inspector, sources, previous, volume).expect("the target works").len();
    }
    (inspector.repaired(), damaged)
}

#[test]
fn every_object_is_repaired_from_another_node_and_all_but_the_events_from_the_volume_itself() {
    let vault = Arc::new(MemoryVault::default());
    let archive = Node::new().archive(vault.clone());
    let (other, pruned) = (Node::new(), tempfile::tempdir().expect("temp dir"));
    assert_eq!(scrub(&archive, other.dir.path()), (0, 0));
    for (name, harm) in vault.names().into_iter().zip(Harm::ALL.into_iter().cycle()) {
        vault.put(&name, Bytes::from_static(b"rot")).expect("written");
        assert_eq!(scrub(&archive, other.dir.path()), (1, 0), "{name}");
        vault.harm(&name, harm);
        if name.contains(".journal.") {
            assert_eq!(scrub(&archive, pruned.path()), (0, 1), "{name} {harm:?}");
            assert_eq!(scrub(&archive, other.dir.path()), (1, 0), "{name} {harm:?}");
        } else {
            assert_eq!(scrub(&archive, pruned.path()), (1, 0), "{name} {harm:?}");
        }
        verify(&archive).expect("intact");
    }
    let count = vault.names().len() as u64;
    vault.discard(DIRECTORY).expect("removed");
    let consent = format!("{}/rebuild", manifest::cluster_directory(&archive.volumes()[0]));
    vault.put(&consent, Bytes::new()).expect("written");
    assert_eq!(scrub(&archive, other.dir.path()), (count, 0));
}

#[test]
fn two_targets_are_read_and_repaired_as_one() {
    let targets = [Arc::new(MemoryVault::default()), Arc::new(MemoryVault::default())];
    let archive = Node::new().archive(Mirror::of(targets[0].clone(), Some(targets[1].clone())));
    let (names, pruned) = (targets[0].names(), tempfile::tempdir().expect("temp dir"));
    for harm in Harm::ALL {
        for first in 0..2 {
            names.iter().zip(first..).for_each(|(name, turn)| targets[turn % 2].harm(name, harm));
            verify(&archive).expect("each object has an intact copy");
            assert_eq!(scrub(&archive, pruned.path()), (names.len() as u64, 0), "{harm:?}");
        }
    }
    assert_eq!(scrub(&archive, pruned.path()), (0, 0));
}

#[test]
fn an_index_is_rebuilt_from_events_that_only_one_target_can_read() {
    let pruned = tempfile::tempdir().expect("temp dir");
    for harm in Harm::ALL {
        for stuck in 0..2 {
            let targets = [Arc::new(MemoryVault::default()), Arc::new(MemoryVault::default())];
            let written = Node::new().archive(Mirror::of(targets[0].clone(), Some(targets[1].clone())));
            let directory = manifest::directory(&written.volumes()[1]);
            let names = targets[0].names();
            let find = |kind: &str| names.iter().find(|name| name.starts_with(&directory) && name.contains(kind));
            let segment = find(".journal.").expect("a segment");
            let index = find(".run.").expect("an index");
            targets[stuck].harm(segment, harm);
            targets.iter().for_each(|target| target.harm(index, Harm::Corrupt));

            let mut vaults: [Arc<dyn Vault>; 2] = [targets[0].clone(), targets[1].clone()];
            // The segment stays damaged in this target, because its repair is truncated.
            let truncated_object = Some(segment.clone());
            vaults[stuck] =
                Arc::new(LyingVault { below: targets[stuck].clone(), truncated_object, ..LyingVault::default() });
            let [first, second] = vaults;
            let archive = Archive::new(Mirror::of(first, Some(second)), 1 << 20);
            archive.set_volumes(&written.volumes());
            assert_eq!(scrub(&archive, pruned.path()), (2, 1), "{harm:?} in target {stuck}");
            verify(&archive).expect("each object has an intact copy");
        }
    }
}

#[test]
fn a_node_with_the_wrong_encryption_setting_overwrites_nothing() {
    let node = Node::new();
    for (writer_has_key, reader_has_key) in [(true, true), (true, false), (false, true)] {
        let raw = Arc::new(MemoryVault::default());
        let open = |has_key: bool| -> Arc<dyn Vault> {
            if has_key { Arc::new(EncryptedVault::new(raw.clone(), EncryptionKey::generate())) } else { raw.clone() }
        };
        let (right, wrong) = (node.archive(open(writer_has_key)), Archive::new(open(reader_has_key), 0));
        wrong.set_volumes(&right.volumes());
        assert_eq!(scrub(&wrong, node.dir.path()), (0, 2));
        verify(&right).expect("intact");
    }
}

/// A vault that acknowledges one write, counted from zero, or every write of one object, but stores it truncated.
#[derive(Debug, Default)]
struct LyingVault {
    below: Arc<MemoryVault>,
    writes: AtomicU64,
    truncated_write: Option<u64>,
    truncated_object: Option<String>,
}

impl Vault for LyingVault {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        let write = self.writes.fetch_add(1, Ordering::Relaxed);
        let truncates = self.truncated_write == Some(write) || self.truncated_object.as_deref() == Some(name);
        self.below.put(name, bytes.slice(..bytes.len() - usize::from(truncates)))
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.below.get(name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.below.list(directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.below.remove(name)
    }
}

#[test]
fn an_upload_fails_and_leaves_nothing_if_any_object_reads_back_wrong() {
    let node = Node::new();
    // Two segments, their block indexes, the index run and the manifest.
    for truncated_write in 0..6 {
        let vault = Arc::new(LyingVault { truncated_write: Some(truncated_write), ..LyingVault::default() });
        let archive = Archive::new(vault.clone(), 1 << 20);
        let error = node.upload(&archive, None, 2).expect_err("not verified");
        assert!(matches!(error, StoreError::Archive { .. }), "write {truncated_write}: {error}");
        assert_eq!(vault.below.names(), [""; 0]);
        node.upload(&archive, None, 2).expect("the next attempt succeeds");
        assert_eq!(vault.below.names().len(), 6);
    }
}

#[test]
fn an_upload_requires_the_target_and_key_of_the_previous_volume() {
    let (node, vault) = (Node::new(), Arc::new(MemoryVault::default()));
    let encrypted = || Archive::new(Arc::new(EncryptedVault::new(vault.clone(), EncryptionKey::generate())), 1 << 20);
    let first = node.upload(&encrypted(), None, 1).expect("uploaded");
    let names = vault.names();
    for (archive, advice) in [
        (Archive::new(vault.clone(), 1 << 20), "no key was given; check archive.key_file"),
        (encrypted(), "check archive.key_file"),
        (Archive::new(Arc::new(MemoryVault::default()), 1 << 20), "check that archive.target"),
    ] {
        let error = node.upload(&archive, Some(&first), 2).expect_err("refused").to_string();
        assert!(error.contains(advice), "{error}");
    }
    assert_eq!(vault.names(), names);
}

#[test]
fn a_corrupt_local_segment_is_not_archived() {
    let node = Node::new();
    let path = segment_path(&node.dir.path().join("journal"), 0);
    let mut bytes = std::fs::read(&path).expect("readable");
    let middle = bytes.len() / 4;
    bytes[middle] ^= 1;
    std::fs::write(&path, bytes).expect("written");
    let error = node.upload(&Archive::new(Arc::new(MemoryVault::default()), 1 << 20), None, 1).expect_err("corrupt");
    assert!(matches!(&error, StoreError::Corrupt { path: found, .. } if *found == path), "{error}");
}

#[test]
fn discarding_an_upload_leaves_other_uploads_of_the_same_segments() {
    let (node, vault) = (Node::new(), Arc::new(MemoryVault::default()));
    let archive = node.archive(vault.clone());
    let committed = vault.names();
    discard(&archive, &node.upload(&archive, None, 2).expect("uploaded")).expect("removed");
    assert_eq!(vault.names(), committed);
}

#[test]
fn the_gate_precedes_requests_but_not_cache_hits() {
    let archive = Node::new().archive(Arc::new(MemoryVault::default()));
    let before = archive.counters();
    let refused = with_gate(|| Err(StoreError::Closed), || read_segment_file(&archive, 0));
    assert!(matches!(refused, Err(StoreError::Closed)));
    assert_eq!(archive.counters(), before);
    let calls = Rc::new(Cell::new(0));
    let counted = Rc::clone(&calls);
    let gate = move || {
        counted.set(counted.get() + 1);
        Ok(())
    };
    with_gate(gate, || (0..2).try_for_each(|_| read_segment_file(&archive, 0).map(drop))).expect("readable");
    assert_eq!((calls.get(), archive.counters().requests - before.requests), (2, 2), "the manifest and one chunk");
}
