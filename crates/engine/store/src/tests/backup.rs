//! Tests of online backups and point-in-time restores.

mod archive;
mod damage;
mod fallback;
mod mass_expiry;
mod memory;
mod trades;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;

use super::*;
use crate::archive::Archive;
use crate::backup::check::check_parts;
use crate::backup::manifest::{Kind, Manifest, PartKind};
use crate::backup::plan::{Catalogue, Goal};
use crate::backup::restore::{self, RestoreOptions, Restored, Tolerance, restore};
use crate::backup::testing::MemoryVault;
use crate::backup::trial::{Scratch, trial};
use crate::backup::vault::{Listed, Vault};
use crate::backup::write::{BackupSpec, LogSource, Origin, Point, write};
use crate::backup::{BackupError, Control, Entry, read_catalogue};
use crate::engine::Payload;
use crate::identity::NodeId;
use crate::snapshot::{Outbox, SnapshotMeta};
use crate::tracker::Tracker;
use crate::{Disk, Position};
use counterfoil_core::codec::{Decode as _, Encode as _};
use counterfoil_core::command::{Body, Command, Proposal, Transfer, TransferMode};
use counterfoil_core::event::Effects;
use counterfoil_core::types::{AccountId, Amount, AssetId, CommandId, LogIndex, Stamp, Timestamp};
use counterfoil_core::{Ledger, MemoryHistory};
use counterfoil_rng::Rng;

const WORKLOAD: Workload = Workload(31);
const NEW_CLUSTER: ClusterId = ClusterId(8);

/// The workload as a log that is purged up to an index.
struct PurgedLog(Option<u64>);

impl LogSource for PurgedLog {
    fn purged(&self) -> Option<Position> {
        self.0.map(|index| WORKLOAD.entry(index).position)
    }

    fn read(&self, from: LogIndex, to_exclusive: LogIndex, _bytes_max: usize) -> Result<Vec<Entry>, StoreError> {
        let first = from.0.max(self.0.map_or(0, |purged| purged + 1));
        let indexes = first..to_exclusive.0.min(first + 50);
        Ok(indexes.map(archived).collect())
    }
}

fn archived(index: u64) -> Entry {
    let entry = WORKLOAD.entry(index);
    let proposal = match entry.payload() {
        Payload::Commands(bytes) => Some(Bytes::copy_from_slice(bytes)),
        Payload::Blank | Payload::Membership(_) => None,
    };
    Entry { position: entry.position, proposal }
}

fn id_of(number: u64, kind: Kind) -> String {
    format!("19700101T000000{number:03}Z-{kind}-n2-00000000")
}

/// A node that takes backups.
struct Node {
    running: Running,
    purged: Option<u64>,
    made: u64,
    dir: tempfile::TempDir,
}

impl Node {
    fn new() -> Self {
        let dir = tempfile::tempdir().expect("temp dir");
        let running = Running::open(dir.path()).expect("opens");
        Self { running, purged: None, made: 0, dir }
    }

    fn apply_to(&mut self, last: u64) {
        self.running.apply_to(WORKLOAD, last).expect("applied");
    }

    fn snapshot(&mut self) {
        self.running.engine.write_snapshot().expect("written");
    }

    fn back_up(&mut self, vault: &dyn Vault, kind: Kind) -> Result<Manifest, BackupError> {
        self.back_up_from(&PurgedLog(self.purged), vault, kind)
    }

    fn back_up_from(&mut self, log: &dyn LogSource, vault: &dyn Vault, kind: Kind) -> Result<Manifest, BackupError> {
        let begun = self.begin()?;
        self.finish_backup(&begun, log, vault, kind)
    }

    /// Opens the snapshot and chooses the end of a backup.
    fn begin(&mut self) -> Result<StartedBackup, StoreError> {
        let engine = &mut self.running.engine;
        let image = engine.snapshots().send_latest()?;
        let applied = engine.applied();
        let end = Point {
            position: applied.position.unwrap_or_default(),
            sequence: applied.sequence,
            digest: engine.digest(),
            feature_level: engine.ledger().feature_level(),
            format_level: engine.ledger().format_level(),
        };
        Ok(StartedBackup { image, end })
    }

    fn finish_backup(
        &mut self,
        begun: &StartedBackup,
        log: &dyn LogSource,
        vault: &dyn Vault,
        kind: Kind,
    ) -> Result<Manifest, BackupError> {
        let (catalogue, problems) = read_catalogue(vault)?;
        assert!(problems.is_empty(), "{problems:?}");
        let readers = self.running.engine.readers();
        let image = begun.image.as_ref();
        let origin = Origin { cluster: options().cluster, node: NodeId(2), image, readers: &readers, log };
        self.made += 1;
        let id = id_of(self.made, kind);
        let (newest, full) = (catalogue.newest(), catalogue.newest_full());
        let order = BackupSpec { id, kind, newest, full, end: begun.end, now_ms: &|| 1 };
        write(vault, &origin, &order, &Control::default())
    }
}

/// A backup's starting data: the newest snapshot, and the end position that was chosen after opening the snapshot.
struct StartedBackup {
    image: Option<(SnapshotMeta, Outbox)>,
    end: Point,
}

/// Takes backups of every kind, purging the log in between. Returns the node and its last log index.
fn backed_up(vault: &dyn Vault) -> (Node, u64) {
    let mut node = Node::new();
    node.apply_to(200);
    node.snapshot();
    node.apply_to(300);
    node.purged = Some(150);
    let mut made = Vec::new();
    made.push(node.back_up(vault, Kind::Incremental).expect("the first backup becomes a full one"));
    node.apply_to(420);
    made.push(node.back_up(vault, Kind::Incremental).expect("written"));
    node.apply_to(500);
    made.push(node.back_up(vault, Kind::Differential).expect("written"));
    node.apply_to(650);
    node.purged = Some(480);
    made.push(node.back_up(vault, Kind::Incremental).expect("written"));
    node.snapshot();
    node.apply_to(760);
    made.push(node.back_up(vault, Kind::Differential).expect("written"));
    node.apply_to(900);
    made.push(node.back_up(vault, Kind::Incremental).expect("written"));
    node.snapshot();
    node.apply_to(1_000);
    made.push(node.back_up(vault, Kind::Full).expect("written"));
    let facts: Vec<_> = made.iter().map(|made| (made.kind, made.image.is_some(), made.parent.is_some())).collect();
    let (full, inc, diff) = (Kind::Full, Kind::Incremental, Kind::Differential);
    let inc = (inc, false, true);
    assert_eq!(
        facts,
        [(full, true, false), inc, (diff, false, true), inc, (diff, true, true), inc, (full, true, false)]
    );
    (node, 1_000)
}

/// The expected states, computed with the core alone, after every command and at every timestamp.
struct Reference {
    /// State digests by last event.
    digests: BTreeMap<Sequence, StateDigest>,
    /// State digests after each whole entry.
    behind: BTreeMap<u64, StateDigest>,
    /// The last event at each record timestamp.
    times: BTreeMap<Timestamp, Sequence>,
}

fn reference(last: u64) -> Reference {
    let (mut ledger, mut tracker, mut ids) = (Ledger::new(), Tracker::default(), MemoryHistory::default());
    let mut reference = Reference { digests: BTreeMap::new(), behind: BTreeMap::new(), times: BTreeMap::new() };
    for index in 0..=last {
        let entry = archived(index);
        let Some(proposal) = entry.proposal else {
            reference.behind.insert(index, tracker.sums().0);
            continue;
        };
        let whole = Proposal::from_bytes(&proposal).expect("a proposal");
        let stamp = Stamp { term: entry.position.term, index: entry.position.index, time: whole.time };
        // Apply the expirations first, then one command at a time.
        let none = std::iter::once(Vec::new());
        for commands in none.chain(whole.commands.iter().map(|command| vec![command.clone()])) {
            let mut effects = Effects::default();
            ledger.apply(stamp, &Proposal { commands, ..whole.clone() }, &mut ids, &mut effects);
            tracker.follow(&mut ledger);
            // Keep the first digest for each event. A later step may advance the time without producing an event, but a
            // restore to that event stops before such a step.
            reference.digests.entry(ledger.sequence()).or_insert(tracker.sums().0);
            for record in effects.records() {
                reference.times.insert(record.stamp.time, record.last_sequence());
            }
        }
        reference.behind.insert(index, tracker.sums().0);
    }
    reference
}

fn catalogue(vault: &dyn Vault) -> Catalogue {
    let (catalogue, problems) = read_catalogue(vault).expect("listed");
    assert!(problems.is_empty(), "{problems:?}");
    catalogue
}

fn restore_options() -> RestoreOptions {
    RestoreOptions {
        disk: Disk::real(),
        cluster: NEW_CLUSTER,
        archive: Archive::default(),
        rewind_to: None,
        tolerance: Tolerance::Nothing,
    }
}

fn restore_to(vault: &dyn Vault, goal: &Goal, dir: &Path) -> Result<Restored, BackupError> {
    let catalogue = catalogue(vault);
    restore(vault, &catalogue.plan(goal)?, dir, &restore_options(), &Control::default())
}

#[test]
fn every_point_between_backups_is_restored_as_it_was() {
    let vault = MemoryVault::default();
    let (_node, last) = backed_up(&vault);
    let reference = reference(last);
    let catalogue = catalogue(&vault);
    let first = catalogue.backups[0].image.as_ref().expect("an image").at;
    let end = catalogue.newest().expect("not empty").end;
    let mut random = Rng::new(5);
    for _ in 0..20 {
        let asked = Sequence(first.sequence + random.below(end.sequence - first.sequence + 1));
        let dir = tempfile::tempdir().expect("temp dir");
        let restored = restore_to(&vault, &Goal::Sequence(asked), dir.path()).expect("restored");
        let (sequence, digest) = reference.digests.range(asked..).next().expect("in range");
        assert_eq!((restored.sequence, restored.digest), (*sequence, *digest), "event {asked}");
    }
    for _ in 0..20 {
        let asked = Timestamp(first.time + random.below(end.time - first.time + 1));
        let dir = tempfile::tempdir().expect("temp dir");
        let restored = restore_to(&vault, &Goal::Time(asked), dir.path()).expect("restored");
        let (_, sequence) = reference.times.range(..=asked).next_back().expect("in range");
        assert_eq!(restored.sequence, *sequence, "time {asked}");
        let index = restored.position.expect("a position").index.0;
        assert_eq!(restored.digest, reference.behind[&index], "time {asked}");
    }
    let before = restore_to(&vault, &Goal::Sequence(Sequence(first.sequence - 1)), Path::new("/nowhere"));
    assert!(matches!(before, Err(BackupError::NotRestorable { .. })), "{before:?}");
}

#[test]
fn a_restored_directory_continues_like_the_original() {
    let vault = MemoryVault::default();
    let (mut node, last) = backed_up(&vault);
    let expected = node.running.facts();
    let dir = tempfile::tempdir().expect("temp dir");
    let goal = Goal::Backup(id_of(4, Kind::Incremental));
    let restored = restore_to(&vault, &goal, dir.path()).expect("restored");
    assert_eq!(restored.position.map(|position| position.index.0), Some(650));
    assert!(matches!(
        restore::ensure_no_unfinished_restore(&Disk::real(), dir.path()),
        Err(StoreError::Unfinished { .. })
    ));
    restore::finish(&Disk::real(), dir.path()).expect("finished");
    restore::ensure_no_unfinished_restore(&Disk::real(), dir.path()).expect("a node may start");
    let options = EngineOptions { cluster: NEW_CLUSTER, log_purged: restored.position, ..options() };
    let mut running = Running::open_with(dir.path(), options).expect("opens");
    assert_eq!(running.engine.applied().membership, None, "the old membership must not be restored");
    running.apply_to(WORKLOAD, last).expect("applied");
    assert_eq!(running.facts(), expected);
    running.close();
    node.running.close();
}

#[test]
fn a_restore_from_the_beginning_needs_no_image() {
    let vault = MemoryVault::default();
    let mut node = Node::new();
    assert!(matches!(node.back_up(&vault, Kind::Full), Err(BackupError::Empty)));
    node.apply_to(80);
    let made = node.back_up(&vault, Kind::Full).expect("written");
    assert!(made.image.is_none() && made.log_after.entry.is_none());
    let dir = tempfile::tempdir().expect("temp dir");
    let restored = restore_to(&vault, &Goal::Newest, dir.path()).expect("restored");
    assert_eq!(restored.digest, node.running.engine.digest());
    let early = tempfile::tempdir().expect("temp dir");
    for goal in [Goal::Sequence(Sequence(0)), Goal::Time(Timestamp(0))] {
        let refused = restore_to(&vault, &goal, early.path());
        assert!(matches!(refused, Err(BackupError::BeforeFirstEvent { .. })), "{refused:?}");
    }
    std::fs::create_dir(early.path().join("lost+found")).expect("created");
    let reference = reference(80);
    let restored = restore_to(&vault, &Goal::Sequence(Sequence(30)), early.path()).expect("restored");
    assert_eq!(Some(&restored.digest), reference.digests.get(&restored.sequence));
}

/// The node keeps running during the backup, and newer snapshots replace the one that the backup started with.
#[test]
fn a_backup_keeps_its_initial_snapshot() {
    let vault = MemoryVault::default();
    let mut node = Node::new();
    node.apply_to(200);
    node.snapshot();
    node.purged = Some(150);
    node.apply_to(300);
    let begun = node.begin().expect("started");
    for last in [500, 700, 900] {
        node.apply_to(last);
        node.snapshot();
    }
    let made = node.finish_backup(&begun, &PurgedLog(node.purged), &vault, Kind::Full).expect("written");
    let facts = made.image.as_ref().expect("an image");
    assert_eq!((facts.at.next_index(), made.end.next_index()), (LogIndex(201), LogIndex(301)));
    let dir = tempfile::tempdir().expect("temp dir");
    let restored = restore_to(&vault, &Goal::Newest, dir.path()).expect("restored");
    assert_eq!(restored.digest, reference(300).behind[&300]);
    let further = StartedBackup { image: node.begin().expect("started").image, ..begun };
    let refused = node.finish_backup(&further, &PurgedLog(node.purged), &MemoryVault::default(), Kind::Full);
    assert!(matches!(refused, Err(BackupError::NotCaughtUp { .. })), "{refused:?}");
}

/// The workload followed by extra entries.
struct WithMore(Vec<Entry>);

impl LogSource for WithMore {
    fn purged(&self) -> Option<Position> {
        None
    }

    fn read(&self, from: LogIndex, to_exclusive: LogIndex, _bytes_max: usize) -> Result<Vec<Entry>, StoreError> {
        let more = |index| self.0.iter().find(|entry| entry.position.index.0 == index).cloned();
        Ok((from.0..to_exclusive.0).map(|index| more(index).unwrap_or_else(|| archived(index))).collect())
    }
}

#[test]
fn a_linked_chain_is_restored_atomically() {
    let (issuer, holder, money) = (AccountId(100), AccountId(1), AssetId(1));
    let transfer = |id: u128, linked| {
        let (amount, mode) = (Amount(1), TransferMode::Immediate);
        let body = Transfer { debit: issuer, credit: holder, asset: money, amount, mode, user_data: 0, code: 0 };
        Command { id: CommandId(1 << 100 | id), linked, body: Body::Transfer(body), annotations: None }
    };
    let commands =
        vec![transfer(1, false), transfer(2, true), transfer(3, true), transfer(4, false), transfer(5, false)];
    let proposal = Proposal::new(Timestamp(1_000_000_000), commands).to_bytes();
    let position = Position { term: WORKLOAD.entry(50).position.term, index: LogIndex(51) };
    let mut node = Node::new();
    node.apply_to(50);
    let before = node.running.engine.applied().sequence;
    node.running.engine.apply(position, Payload::Commands(&proposal)).expect("applied");
    let ended = node.running.engine.applied().sequence;
    let events = ended.0 - before.0;
    assert!(events >= 5, "expected five transfers plus any expirations");
    let vault = MemoryVault::default();
    let log = WithMore(vec![Entry { position, proposal: Some(proposal.into()) }]);
    node.back_up_from(&log, &vault, Kind::Full).expect("written");
    let first = ended.0 - 4;
    let reached = |asked: u64| {
        let dir = tempfile::tempdir().expect("temp dir");
        restore_to(&vault, &Goal::Sequence(Sequence(asked)), dir.path()).expect("restored").sequence.0
    };
    assert_eq!(reached(first), first, "the command before the chain");
    for member in first + 1..=first + 3 {
        assert_eq!(reached(member), first + 3, "event {member} is part of the chain");
    }
    assert_eq!(reached(ended.0), ended.0);
    if events > 5 {
        assert_eq!(reached(before.0 + 1), first - 1, "the expirations of one entry are restored together");
    }
}

#[test]
fn a_purged_log_requires_an_image() {
    let vault = MemoryVault::default();
    let mut node = Node::new();
    node.apply_to(100);
    node.back_up(&vault, Kind::Full).expect("written");
    node.apply_to(300);
    node.snapshot();
    node.purged = Some(200);
    let made = node.back_up(&vault, Kind::Incremental).expect("written");
    assert!(made.kind == Kind::Differential && made.image.is_some(), "{made:?}");
    node.back_up(&vault, Kind::Full).expect("written");
    let catalogue = catalogue(&vault);
    let lost = catalogue.plan(&Goal::Sequence(Sequence(catalogue.backups[0].end.sequence + 50)));
    assert!(matches!(lost, Err(BackupError::NotRestorable { .. })), "the gap must be reported: {lost:?}");
}

#[test]
fn a_diverged_history_is_rejected() {
    let vault = MemoryVault::default();
    let mut node = Node::new();
    node.apply_to(900);
    // Taking a snapshot also flushes the journal.
    node.snapshot();
    let made = node.back_up(&vault, Kind::Full).expect("written");
    assert!(made.chain.is_some(), "long enough for a full block");
    let mut bad = made.clone();
    bad.id = id_of(9, Kind::Full);
    bad.chain.as_mut().expect("exists").digest = "0".repeat(64);
    vault.put(&Manifest::object(&bad.id), bad.encode().into()).expect("written");
    let refused = node.back_up(&vault, Kind::Incremental);
    assert!(matches!(refused, Err(BackupError::OtherHistory { .. })), "{refused:?}");
}

#[test]
fn a_small_backup_of_another_ledger_is_not_continued() {
    let vault = MemoryVault::default();
    let mut node = Node::new();
    node.apply_to(20);
    let mut other = node.back_up(&vault, Kind::Full).expect("written");
    assert_eq!(other.chain, None, "too short for a full block");
    other.end.time += 1;
    vault.put(&Manifest::object(&other.id), other.encode().into()).expect("written");
    node.apply_to(40);
    let refused = node.back_up(&vault, Kind::Incremental);
    assert!(matches!(refused, Err(BackupError::OtherHistory { .. })), "{refused:?}");
}

#[test]
fn an_interrupted_backup_is_not_listed() {
    let vault = MemoryVault::default();
    let mut node = Node::new();
    node.apply_to(120);
    node.back_up(&vault, Kind::Full).expect("written");
    node.apply_to(200);
    let before = catalogue(&vault);
    for changes in 0.. {
        vault.fail_after(Some(changes));
        let made = node.back_up(&vault, Kind::Incremental);
        vault.fail_after(None);
        if made.is_ok() {
            assert!(changes >= 3, "a backup writes a journal part, a log part and a manifest");
            break;
        }
        assert_eq!(catalogue(&vault).backups, before.backups);
    }
    let control = Control::default();
    control.stop();
    let catalogue = catalogue(&vault);
    for manifest in &catalogue.backups {
        check_parts(&vault, manifest, &Control::default()).expect("valid");
        assert!(matches!(check_parts(&vault, manifest, &control), Err(BackupError::Stopped)));
    }
}

/// A vault that fails after a given number of reads.
#[derive(Debug)]
struct FailingReads<'a>(&'a MemoryVault, AtomicU64);

impl Vault for FailingReads<'_> {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        self.0.put(name, bytes)
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        let left = self.1.try_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1));
        left.map_err(|_| BackupError::Target { what: "read", name: name.to_owned(), reason: "injected".to_owned() })?;
        self.0.get(name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.0.list(directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.0.remove(name)
    }
}

#[test]
fn an_interrupted_restore_resumes() {
    let vault = MemoryVault::default();
    let (node, _) = backed_up(&vault);
    let catalogue = catalogue(&vault);
    let plan = catalogue.plan(&Goal::Sequence(Sequence(catalogue.backups[3].end.sequence - 3))).expect("exists");
    let whole = tempfile::tempdir().expect("temp dir");
    let expected = restore(&vault, &plan, whole.path(), &restore_options(), &Control::default()).expect("restored");
    let dir = tempfile::tempdir().expect("temp dir");
    let mut interruptions = 0;
    let restored = loop {
        let tiring = FailingReads(&vault, AtomicU64::new(interruptions));
        match restore(&tiring, &plan, dir.path(), &restore_options(), &Control::default()) {
            Ok(restored) => break restored,
            Err(BackupError::Target { .. }) => interruptions += 1,
            Err(error) => panic!("{error}"),
        }
    };
    assert!(interruptions >= 3, "the restore was interrupted only {interruptions} times");
    assert_eq!(restored, expected);
    let begun = tempfile::tempdir().expect("temp dir");
    std::fs::write(begun.path().join("RESTORING.unfinished"), "clus").expect("written");
    let restored = restore(&vault, &plan, begun.path(), &restore_options(), &Control::default());
    assert_eq!(restored.expect("a partial marker file is ignored"), expected);
    let again = restore(&vault, &plan, dir.path(), &restore_options(), &Control::default()).expect("idempotent");
    assert_eq!(again, expected);
    let other = catalogue.plan(&Goal::Newest).expect("exists");
    let refused = restore(&vault, &other, dir.path(), &restore_options(), &Control::default());
    assert!(matches!(refused, Err(BackupError::Store(StoreError::Unfinished { .. }))), "{refused:?}");
    let used = restore(&vault, &other, node.dir.path(), &restore_options(), &Control::default());
    assert!(matches!(used, Err(BackupError::Store(StoreError::NotEmpty { .. }))), "{used:?}");
}

#[test]
fn a_test_restore_does_not_build_an_oversized_state() {
    let vault = MemoryVault::default();
    let (_node, _) = backed_up(&vault);
    let catalogue = catalogue(&vault);
    let dir = tempfile::tempdir().expect("temp dir");
    let directory = dir.path().join("scratch");
    for manifest in &catalogue.backups {
        for (state_bytes_max, applies) in [(u64::MAX, true), (0, false)] {
            let scratch =
                Scratch { scratch_dir: &directory, disk: &Disk::real(), archive: &Archive::default(), state_bytes_max };
            let applied = trial(&vault, &catalogue, &manifest.id, scratch, &Control::default()).expect("valid");
            assert!(applied == applies && !directory.exists(), "{}", manifest.id);
        }
    }
}

#[test]
fn a_replay_mismatch_is_detected_despite_valid_checksums() {
    let vault = MemoryVault::default();
    let (_node, _) = backed_up(&vault);
    let mut whole = catalogue(&vault);
    let manifest = &mut whole.backups[1];
    // Simulate a log that was already wrong when it was backed up, so that all checksums are valid.
    manifest.end_digest = "0".repeat(32);
    let goal = Goal::Backup(manifest.id.clone());
    let dir = tempfile::tempdir().expect("temp dir");
    let plan = whole.plan(&goal).expect("exists");
    let refused = restore(&vault, &plan, dir.path(), &restore_options(), &Control::default());
    assert!(matches!(refused, Err(BackupError::OtherState { .. })), "{refused:?}");
    // Give a manifest the journal parts of another backup, and leave no other backup that could replace it.
    let parts = |manifest: &Manifest, holds| manifest.parts_of(holds).cloned().collect::<Vec<_>>();
    let all = catalogue(&vault).backups;
    let mut swapped = Catalogue::new(all[..2].to_vec());
    swapped.backups[1].parts = [parts(&all[1], PartKind::Log), parts(&all[5], PartKind::Journal)].concat();
    let plan = swapped.plan(&goal).expect("exists");
    let dir = tempfile::tempdir().expect("temp dir");
    let refused = restore(&vault, &plan, dir.path(), &restore_options(), &Control::default());
    assert!(refused.expect_err("rejected").is_corruption());
}
