//! Backups and restores of a node that archives and prunes its journal.

mod loss;

use std::sync::Arc;

use super::*;
use crate::archive::testing::{step_payload, upload_full_segments};
use crate::backup::check::survey;
use crate::backup::fallback::restore_with_fallback;
use crate::backup::inspect::Suspects;
use crate::backup::objects::{Objects, Options};
use crate::backup::pending;
use crate::backup::retention::{Retention, RetentionPolicy};
use crate::backup::testing::Harm;
use crate::backup::verify::verify_backups;
use crate::journal::JournalBase;
use counterfoil_core::archive::{ArchiveStep, Horizons, Volume};
use counterfoil_core::command::SetKeyWindow;
use counterfoil_core::event::Record;
use counterfoil_core::types::Term;

/// The number of workload entries that fill at least one segment.
const ROUND: u64 = 150;

/// The key window in the test in which old command ids expire.
const KEY_WINDOW_SECONDS: u32 = 86_400;

fn disk() -> Disk {
    Disk::real().with_segment_blocks(1)
}

/// The archive's store, which can be down and counts its reads.
#[derive(Debug, Default)]
struct Store {
    objects: MemoryVault,
    is_down: AtomicBool,
    reads: AtomicU64,
}

impl Vault for Store {
    fn put(&self, name: &str, bytes: Bytes) -> Result<(), BackupError> {
        self.objects.put(name, bytes)
    }

    fn get(&self, name: &str) -> Result<Option<Bytes>, BackupError> {
        self.reads.fetch_add(1, Ordering::Relaxed);
        if self.is_down.load(Ordering::Relaxed) {
            return Err(BackupError::Target { what: "read", name: name.to_owned(), reason: "down".to_owned() });
        }
        self.objects.get(name)
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>, BackupError> {
        self.objects.list(directory)
    }

    fn remove(&self, name: &str) -> Result<(), BackupError> {
        self.objects.remove(name)
    }
}

/// A node with an archive, and everything that it has applied.
struct Archiving {
    node: Node,
    store: Arc<dyn Vault>,
    log: WithMore,
    /// The journal, which the test keeps whole.
    records: Vec<Record>,
}

impl Archiving {
    fn new(store: Arc<dyn Vault>) -> Self {
        let dir = tempfile::tempdir().expect("temp dir");
        let running = open(dir.path(), &store, options());
        let node = Node { running, purged: None, made: 0, dir };
        Self { node, store, log: WithMore(Vec::new()), records: Vec::new() }
    }

    fn engine(&mut self) -> &mut Engine {
        &mut self.node.running.engine
    }

    fn next_index(&mut self) -> u64 {
        self.engine().applied().position.map_or(0, |position| position.index.0 + 1)
    }

    /// Applies a round of the workload. Returns the last event and the state's digest.
    fn work(&mut self) -> (Sequence, StateDigest) {
        let last = self.next_index() + ROUND;
        self.node.apply_to(last);
        // End with a new command, so that the last event identifies the state.
        self.execute(Body::SetKeyWindow(SetKeyWindow { seconds: None }), u128::from(last) << 64 | 0xffff);
        let next = self.records.last().map_or(Sequence(0), |record| record.view().last_sequence()).plus(1);
        let new = self.engine().readers().journal.read(next, usize::MAX, usize::MAX).expect("readable");
        self.records.extend(new);
        (self.engine().applied().sequence, self.engine().digest())
    }

    fn apply(&mut self, proposal: Vec<u8>) {
        let index = self.next_index();
        let position = Position { term: Term(1 + index / 1_000), index: LogIndex(index) };
        self.engine().apply(position, Payload::Commands(&proposal)).expect("applied");
        self.log.0.push(Entry { position, proposal: Some(proposal.into()) });
    }

    fn execute(&mut self, body: Body, id: u128) {
        let command = Command { id: CommandId(id), linked: false, body, annotations: None };
        let proposal = Proposal::new(self.engine().ledger().time(), vec![command]);
        self.apply(proposal.to_bytes());
    }

    /// Sends the commands of the first entry again. Returns whether they were recognised as retries.
    fn retry_first_commands(&mut self) -> bool {
        let first = Proposal::from_bytes(&archived(1).proposal.expect("commands")).expect("a proposal");
        let before = self.engine().applied().sequence;
        let proposal = Proposal::new(self.engine().ledger().time(), first.commands);
        self.apply(proposal.to_bytes());
        self.engine().applied().sequence == before
    }

    fn step(&mut self, step: ArchiveStep) {
        let payload = step_payload(self.engine(), step);
        self.apply(payload);
    }

    /// Archives the full segments, moves the archive horizon to their end, and prunes them.
    fn archive(&mut self) -> Volume {
        self.archive_with(|_| Sequence(0))
    }

    fn archive_with(&mut self, keys: impl Fn(&Volume) -> Sequence) -> Volume {
        let dir = self.node.dir.path().to_owned();
        let volume = upload_full_segments(self.engine(), &disk(), &dir).expect("uploaded").expect("a full segment");
        let horizons = Horizons { records: volume.last, keys: keys(&volume) };
        self.step(ArchiveStep::AddVolume(Box::new(volume)));
        self.step(ArchiveStep::Advance(horizons));
        assert_eq!(self.engine().ledger().horizons(), horizons);
        // Pruning waits for a stored state whose index covers the volume.
        let is_pruned = (0..1_000).any(|_| {
            self.step(ArchiveStep::Advance(horizons));
            self.node.snapshot();
            self.engine().pruner().prune(&volume, horizons.keys).expect("pruned")
        });
        assert!(is_pruned);
        volume
    }

    fn back_up(&mut self, vault: &dyn Vault, kind: Kind) -> Manifest {
        self.node.back_up_from(&self.log, vault, kind).expect("written")
    }

    /// Makes a full backup as a cluster at feature level 3 does, without the archived command ids.
    fn back_up_without_ids(&mut self, vault: &dyn Vault) -> Manifest {
        let mut begun = self.node.begin().expect("started");
        begun.end.format_level = 3;
        self.node.finish_backup(&begun, &self.log, vault, Kind::Full).expect("written")
    }

    /// Runs retention with a policy that keeps only the newest full backup.
    fn expire(&mut self, vault: &dyn Vault) -> Result<(), BackupError> {
        let retention = Retention {
            vault,
            suspects: &Suspects::default(),
            cluster: options().cluster,
            readers: &self.engine().readers(),
            policy: RetentionPolicy { full: 1, ms: 0 },
            is_verified: &|_| true,
            has_age: &|_, _| true,
            control: &Control::default(),
        };
        retention.run(&catalogue(vault))
    }

    fn restore_options(&self) -> RestoreOptions {
        RestoreOptions { disk: disk(), archive: Archive::new(self.store.clone(), 0), ..restore_options() }
    }

    /// Restores, and checks that the new directory reads the whole history. Returns its journal's base.
    fn check_restore(&self, vault: &dyn Vault, goal: &Goal, expected: (Sequence, StateDigest)) -> Sequence {
        let dir = tempfile::tempdir().expect("temp dir");
        let target = (dir.path(), &self.restore_options(), &Control::default());
        let (_, restored) = restore_with_fallback(vault, &catalogue(vault), goal, target, &|_| {}).expect("restored");
        assert_eq!((restored.sequence, restored.digest), expected, "{goal}");
        let running = self.open_restored(dir.path(), &restored);
        let journal = running.engine.readers().journal;
        let count = self.records.partition_point(|record| record.sequence <= restored.sequence);
        assert!(
            journal.read(Sequence(1), usize::MAX, usize::MAX).expect("readable") == self.records[..count],
            "{goal}"
        );
        running.close();
        journal.base().last
    }

    fn open_restored(&self, dir: &Path, restored: &Restored) -> Running {
        open(dir, &self.store, EngineOptions { cluster: NEW_CLUSTER, log_purged: restored.position, ..options() })
    }
}

fn open(dir: &Path, store: &Arc<dyn Vault>, options: EngineOptions) -> Running {
    let options = EngineOptions { disk: disk(), archive: Archive::new(store.clone(), 0), ..options };
    Running::open_with(dir, options).expect("opens")
}

fn base_of(manifest: &Manifest) -> Option<Sequence> {
    manifest.base.as_ref().map(|base| Sequence(base.sequence))
}

#[test]
fn a_chain_that_began_before_archiving_restores_points_before_and_after_each_horizon() {
    let (vault, mut node) = (MemoryVault::default(), Archiving::new(Arc::new(Store::default())));
    let before = node.work();
    let oldest = node.back_up(&vault, Kind::Full);
    assert_eq!(oldest.format, 1);
    let first = node.archive();
    let after_first = node.work();
    assert_eq!(node.back_up(&vault, Kind::Incremental).format, 1);
    let full = node.back_up(&vault, Kind::Full);
    assert_eq!((full.format, base_of(&full), full.journal_after), (3, Some(first.last), first.last.0));
    let before_second = node.work();
    node.back_up(&vault, Kind::Incremental);
    let second = node.archive();
    assert!(node.retry_first_commands(), "replaying this entry requires the archived ids");
    let after_second = node.work();
    node.back_up(&vault, Kind::Incremental);
    assert_eq!(node.check_restore(&vault, &Goal::Backup(oldest.id), before), Sequence(0));
    for point in [before_second, after_second] {
        assert_eq!(node.check_restore(&vault, &Goal::Sequence(point.0), point), first.last);
    }
    assert_eq!(node.check_restore(&vault, &Goal::Backup(full.id.clone()), after_first), first.last);

    let differential = node.back_up(&vault, Kind::Differential);
    assert_eq!((base_of(&differential), differential.journal_after), (Some(second.last), second.last.0));
    assert_eq!(node.check_restore(&vault, &Goal::Newest, after_second), second.last);
    // Without the two images, the restore falls back to the oldest backup and needs no base.
    for manifest in [&differential, &full] {
        vault
            .remove(&manifest.part_object(manifest.parts_of(PartKind::Image).next().expect("an image")))
            .expect("removed");
    }
    assert_eq!(node.check_restore(&vault, &Goal::Newest, after_second), Sequence(0));
}

#[test]
fn backups_read_the_archive_only_for_records_that_they_copy() {
    let (vault, store) = (MemoryVault::default(), Arc::new(Store::default()));
    let mut node = Archiving::new(store.clone());
    node.work();
    node.archive();
    store.reads.store(0, Ordering::Relaxed);
    for kind in [Kind::Full, Kind::Incremental, Kind::Differential] {
        node.work();
        check_parts(&vault, &node.back_up(&vault, kind), &Control::default()).expect("intact");
    }
    assert_eq!(store.reads.load(Ordering::Relaxed), 0);

    // The node prunes records that no backup has yet.
    let between = node.work();
    node.work();
    let volume = node.archive();
    let end = node.work();
    store.is_down.store(true, Ordering::Relaxed);
    for kind in [Kind::Incremental, Kind::Differential, Kind::Full] {
        let made = node.back_up(&vault, kind);
        assert_eq!(made.kind, kind.min(Kind::Differential));
        assert_eq!(made.journal_after, volume.last.0);
        store.is_down.store(false, Ordering::Relaxed);
        assert_eq!(node.check_restore(&vault, &Goal::Newest, end), volume.last);
        store.is_down.store(true, Ordering::Relaxed);
        pending::remove(&vault, &made).expect("removed");
    }
    store.is_down.store(false, Ordering::Relaxed);
    assert!(node.back_up(&vault, Kind::Full).journal_after < between.0.0, "the points in between stay restorable");
    node.check_restore(&vault, &Goal::Sequence(between.0), between);
    assert_eq!(node.check_restore(&vault, &Goal::Newest, end), volume.last);
}

#[test]
fn pruning_during_a_backup_does_not_move_its_base_past_the_horizon_of_its_image() {
    let (vault, mut node) = (MemoryVault::default(), Archiving::new(Arc::new(Store::default())));
    node.work();
    let first = node.archive();
    let end = node.work();
    let begun = node.node.begin().expect("started");
    node.work();
    node.archive();
    let made = node.node.finish_backup(&begun, &node.log, &vault, Kind::Full).expect("written");
    assert_eq!(base_of(&made), Some(first.last));
    assert_eq!(node.check_restore(&vault, &Goal::Newest, end), first.last);
}

#[test]
fn a_missing_archive_fails_restores_and_verifications_at_the_start() {
    let (vault, mut node) = (MemoryVault::default(), Archiving::new(Arc::new(Store::default())));
    node.work();
    node.archive();
    node.back_up(&vault, Kind::Full);
    let (catalogue, dir) = (catalogue(&vault), tempfile::tempdir().expect("temp dir"));
    let (plan, scratch_dir) = (catalogue.plan(&Goal::Newest).expect("a plan"), dir.path().join("new"));
    let empty = Archive::new(Arc::new(MemoryVault::default()), 0);
    for (archive, cause) in [(Archive::default(), "[archive]"), (empty, "manifest is missing")] {
        let options = RestoreOptions { archive: archive.clone(), ..node.restore_options() };
        let error = restore(&vault, &plan, &scratch_dir, &options, &Control::default()).expect_err("no archive");
        assert!(error.to_string().contains(cause) && !error.is_corruption() && !scratch_dir.exists(), "{error}");
        let scratch = Scratch { scratch_dir: &scratch_dir, disk: &disk(), archive: &archive, state_bytes_max: 0 };
        let tried = trial(&vault, &catalogue, &catalogue.backups[0].id, scratch, &Control::default());
        assert!(matches!(tried, Err(BackupError::Archive { .. })), "{tried:?}");
        let verified = verify_backups(&vault, &archive, &catalogue, None, false).expect("verified");
        assert!(matches!(verified[0].problem, Some(BackupError::Archive { .. })), "{verified:?}");
    }
    // A test restore must not change the list of volumes that the node reads from.
    node.work();
    node.archive();
    let archive = node.engine().readers().archive;
    for state_bytes_max in [0, u64::MAX] {
        let scratch = Scratch { scratch_dir: &scratch_dir, disk: &disk(), archive: &archive, state_bytes_max };
        let replayed = trial(&vault, &catalogue, &catalogue.backups[0].id, scratch, &Control::default());
        assert_eq!((replayed.expect("restored"), archive.volumes().len()), (state_bytes_max > 0, 2));
    }
}

#[test]
fn an_interrupted_restore_resumes_and_the_new_cluster_continues_the_archive() {
    let (vault, store) = (MemoryVault::default(), Arc::new(Store::default()));
    let mut node = Archiving::new(store.clone());
    node.work();
    let first = node.archive();
    let end = node.work();
    assert_eq!(node.back_up_without_ids(&vault).format, 2);
    let (catalogue, dir) = (catalogue(&vault), tempfile::tempdir().expect("temp dir"));
    let plan = catalogue.plan(&Goal::Newest).expect("a plan");
    let attempt = || restore(&vault, &plan, dir.path(), &node.restore_options(), &Control::default());
    // The ids are in the volume's index, which can be rebuilt from its events.
    let [index, events] = [".run.", ".journal."].map(|kind| loss::object_of(&store.objects, kind));
    let bytes = store.get(&events).expect("readable").expect("present");
    store.remove(&index).expect("removed");
    store.objects.harm(&events, Harm::Corrupt);
    assert!(attempt().expect_err("the ids are unavailable").to_string().contains(&events));
    store.put(&events, bytes).expect("written");
    let restored = attempt().expect("resumed");
    assert_eq!((restored.sequence, restored.digest), end);

    let running = node.open_restored(dir.path(), &restored);
    std::mem::replace(&mut node.node.running, running).close();
    node.node.dir = dir;
    assert!(node.retry_first_commands());
    node.work();
    assert_eq!(node.archive().first, first.last.plus(1));
    let history = node.engine().readers().journal.read(Sequence(1), usize::MAX, usize::MAX).expect("readable");
    assert!(history == node.records);
}

#[test]
fn a_restore_fetches_no_ids_when_the_key_horizon_has_caught_up() {
    let (vault, store) = (MemoryVault::default(), Arc::new(Store::default()));
    let mut node = Archiving::new(store.clone());
    node.work();
    node.execute(Body::SetKeyWindow(SetKeyWindow { seconds: Some(KEY_WINDOW_SECONDS) }), u128::MAX - 1);
    let later = node.engine().ledger().time().0 + u64::from(KEY_WINDOW_SECONDS) * 1_000_000_000;
    let dir = node.node.dir.path().to_owned();
    node.apply(Proposal::new(Timestamp(later), Vec::new()).to_bytes());
    node.archive_with(|volume| volume.last);
    assert!(!node.retry_first_commands(), "the ids are forgotten");
    let made = node.back_up_without_ids(&vault);
    for name in store.objects.names().iter().filter(|name| !name.ends_with("manifest")) {
        store.objects.harm(name, Harm::Deny);
    }
    let (catalogue, new) = (catalogue(&vault), dir.join("restored"));
    let plan = catalogue.plan(&Goal::Newest).expect("a plan");
    let restored = restore(&vault, &plan, &new, &node.restore_options(), &Control::default()).expect("restored");
    assert_eq!(Some(restored.digest), made.end_digest());
}

#[test]
fn time_is_set_back_unless_that_would_change_archived_records() {
    let (vault, mut node) = (MemoryVault::default(), Archiving::new(Arc::new(Store::default())));
    node.work();
    let first = node.archive();
    node.work();
    node.back_up(&vault, Kind::Full);
    let second = node.archive();
    node.work();
    node.back_up(&vault, Kind::Incremental);
    let catalogue = catalogue(&vault);
    let rewind = |dir: &Path, goal: Goal, time: Timestamp| {
        let options = RestoreOptions { rewind_to: Some(time), ..node.restore_options() };
        restore(&vault, &catalogue.plan(&goal)?, dir, &options, &Control::default())
    };
    let cases = [(Goal::Sequence(node.records[node.records.len() / 2].sequence), first), (Goal::Newest, second)];
    for (goal, volume) in cases {
        let dir = tempfile::tempdir().expect("temp dir");
        let refused = rewind(dir.path(), Goal::Newest, Timestamp(volume.last_time.0 - 1));
        assert!(matches!(refused, Err(BackupError::ArchivedFuture { last, .. }) if last == volume.last), "{refused:?}");
        let restored = rewind(dir.path(), goal, volume.last_time).expect("the directory is usable again");
        let running = node.open_restored(dir.path(), &restored);
        let journal = running.engine.readers().journal;
        assert_eq!(journal.base(), JournalBase::from(&first));
        assert_eq!(journal.digest_at(volume.last).expect("readable"), Some(volume.chain), "the volume can be pruned");
        let records = journal.read(Sequence(1), usize::MAX, usize::MAX).expect("readable");
        let capped = node.records.iter().map(|record| record.stamp.time.min(volume.last_time));
        assert!(records.iter().map(|record| record.stamp.time).eq(capped.take(records.len())));
        assert_eq!(records.last().map(|record| record.view().last_sequence()), Some(restored.sequence));
        running.close();
    }
}

#[test]
fn retention_in_a_shared_target_keeps_the_archive_and_every_needed_backup() {
    let dir = tempfile::tempdir().expect("temp dir");
    let target = Objects::open(&dir.path().display().to_string(), &Options::new(), []).expect("opens");
    let target: Arc<dyn Vault> = Arc::new(target);
    let (vault, mut node) = (target.as_ref(), Archiving::new(target.clone()));
    node.work();
    node.back_up(vault, Kind::Full);
    node.archive();
    node.work();
    let parent = node.back_up(vault, Kind::Incremental);
    // The next incremental backup starts and completes while a full backup is in progress.
    node.work();
    let begun = node.node.begin().expect("started");
    let end = node.work();
    let incremental = node.back_up(vault, Kind::Incremental);
    let hidden = Manifest::object(&incremental.id);
    vault.remove(&hidden).expect("removed");
    let full = node.node.finish_backup(&begun, &node.log, vault, Kind::Full).expect("written");
    vault.put(&hidden, incremental.encode().into()).expect("written");
    assert_eq!(incremental.parent, Some(parent.id));

    let archived = vault.list("archive").expect("listed");
    node.expire(vault).expect("removed");
    let after = catalogue(vault);
    assert_eq!(after.backups, [full, incremental]);
    assert!(!archived.is_empty() && vault.list("archive").expect("listed") == archived);
    assert!(survey(vault, &after, &Control::default()).expect("read").corrupt_backups.is_empty());
    node.check_restore(vault, &Goal::Newest, end);
}
