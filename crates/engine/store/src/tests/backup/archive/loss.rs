//! What survives the loss of archived history, and what retention keeps because of it.

use super::*;
use crate::archive::repair::{RecordSources, RepairSources, repair};
use crate::backup::Lineage;
use crate::backup::ancestors::Ancestor;
use crate::backup::restore::Gaps;
use counterfoil_core::archive::{AcceptedLoss, Fork, Timeline};

/// Returns the first object whose name contains `kind`.
pub fn object_of(vault: &MemoryVault, kind: &str) -> String {
    vault.names().into_iter().find(|name| name.contains(kind)).unwrap_or_else(|| panic!("no object has {kind}"))
}

/// Returns a node that has done some work, its archive's store, and a target for backups.
fn started() -> (Archiving, Arc<MemoryVault>, MemoryVault) {
    let store = Arc::new(MemoryVault::default());
    let mut node = Archiving::new(store.clone());
    node.work();
    (node, store, MemoryVault::default())
}

impl Archiving {
    /// Repairs the first volume from backups, and returns whether it is intact.
    fn repair(&mut self, vault: &dyn Vault, catalogue: &Catalogue, volume: &Volume) -> Result<bool, BackupError> {
        let readers = self.engine().readers();
        let backups = Some(RecordSources { vault, catalogue, history: &readers.journal });
        let sources = RepairSources { disk: &disk(), data_dir: self.node.dir.path(), backups };
        Ok(repair(&mut readers.archive.inspector(&Control::default())?, sources, None, volume)?.is_empty())
    }

    /// Replaces the node with a restore of the newest point.
    fn replace(&mut self, vault: &dyn Vault, tolerance: Tolerance) -> Result<Gaps, BackupError> {
        let (dir, all) = (tempfile::tempdir().expect("temp dir"), catalogue(vault));
        let target = (dir.path(), &RestoreOptions { tolerance, ..self.restore_options() }, &Control::default());
        let (_, restored) = restore_with_fallback(vault, &all, &Goal::Newest, target, &|_| {})?;
        assert_eq!(restored.digest, self.engine().digest());
        let running = self.open_restored(dir.path(), &restored);
        std::mem::replace(&mut self.node.running, running).close();
        self.node.dir = dir;
        Ok(restored.gaps)
    }
}

#[test]
fn backups_alone_restore_the_state_and_recognise_retries() {
    let (mut node, store, vault) = started();
    let first = node.archive();
    node.back_up(&vault, Kind::Full);
    node.work();
    let second = node.archive();
    store.discard("archive").expect("removed");
    node.work();
    assert_eq!(node.back_up(&vault, Kind::Differential).keys_after, Some(first.last.0), "the parent has the rest");
    assert!(matches!(node.replace(&vault, Tolerance::Nothing), Err(BackupError::Archive { .. })));
    let gaps = node.replace(&vault, Tolerance::MissingEvents).expect("restored");
    assert_eq!((gaps.events[0].first, gaps.events[0].last, gaps.ids), (first.first, second.last, Vec::new()));
    assert!(node.retry_first_commands());
}

#[test]
fn a_backup_without_command_ids_loses_them_only_with_consent() {
    let (mut node, store, vault) = started();
    let volume = node.archive();
    node.back_up_without_ids(&vault);
    store.discard("archive").expect("removed");
    assert!(matches!(node.replace(&vault, Tolerance::MissingEvents), Err(BackupError::MissingIds { .. })));
    assert_eq!(node.replace(&vault, Tolerance::MissingIds).expect("restored").ids, [volume.events()]);
    assert!(!node.retry_first_commands());
}

#[test]
fn an_accepted_loss_is_reported_by_reads_and_blocks_nothing() {
    let (mut node, store, vault) = started();
    let volume = node.archive();
    store.discard("archive").expect("removed");
    let journal = node.engine().readers().journal;
    assert!(matches!(journal.record_at(Sequence(1)), Err(StoreError::Archive { .. })));
    node.step(ArchiveStep::AcceptLoss(AcceptedLoss::whole(volume.events())));
    assert!(matches!(journal.record_at(Sequence(1)), Err(StoreError::HistoryLost { .. })));
    node.work();
    node.archive();
    node.back_up(&vault, Kind::Full);
    assert_eq!(node.replace(&vault, Tolerance::Nothing).expect("restored").events, [volume.events()]);
}

#[test]
fn an_acceptance_does_not_cover_a_later_loss_in_its_volume() {
    let (mut node, store, vault) = started();
    let volume = node.archive();
    // Object 1 is the first chunk of events, and object 2 is its block index.
    store.harm(&object_of(&store, ".contents."), Harm::Delete);
    node.step(ArchiveStep::AcceptLoss(AcceptedLoss::new(volume.events(), &[2])));
    node.work();
    node.back_up(&vault, Kind::Full);
    store.harm(&object_of(&store, ".journal."), Harm::Delete);
    let archive = node.engine().readers().archive;
    let read = || archive.for_bulk_transfer(&Arc::default()).for_each_record(&volume, |_| Ok(()));
    assert!(matches!(node.replace(&vault, Tolerance::Nothing), Err(BackupError::Archive { .. })));

    node.step(ArchiveStep::AcceptLoss(AcceptedLoss::new(volume.events(), &[1, 2])));
    assert!(matches!(read(), Err(StoreError::HistoryLost { .. })));
    node.work();
    node.back_up(&vault, Kind::Full);
    assert_eq!(node.replace(&vault, Tolerance::Nothing).expect("restored").events, [volume.events()]);
    store.harm(&object_of(&store, "/manifest"), Harm::Delete);
    assert!(matches!(read(), Err(StoreError::Archive { .. })));
}

#[test]
fn old_backups_stay_while_they_have_events_that_the_archive_lacks_and_repair_it() {
    for harm in Harm::ALL {
        let (mut node, store, vault) = started();
        node.back_up(&vault, Kind::Full);
        let volume = node.archive();
        let end = node.work();
        let newest = node.back_up(&vault, Kind::Full);
        store.harm(&object_of(&store, ".journal."), harm);
        assert!(matches!(node.expire(&vault), Err(BackupError::RetentionBlocked { .. })), "{harm:?}");
        if harm == Harm::Delete {
            assert_eq!(node.check_restore(&vault, &Goal::Newest, end), Sequence(0), "the restore uses the old backup");
        }

        assert!(node.repair(&vault, &catalogue(&vault), &volume).expect("the target works"), "{harm:?}");
        node.expire(&vault).expect("removed");
        assert_eq!(catalogue(&vault).backups, [newest]);
    }
}

#[test]
fn retention_reads_the_backup_that_remains_and_spares_another_ledgers() {
    let (mut node, _store, vault) = started();
    let mut foreign = node.back_up(&vault, Kind::Full);
    node.work();
    node.back_up(&vault, Kind::Full);
    node.archive();
    node.work();
    let newest = node.back_up(&vault, Kind::Full);
    foreign.end.time += 1;
    vault.put(&Manifest::object(&foreign.id), foreign.encode().into()).expect("written");
    for name in newest.parts.iter().map(|part| newest.part_object(part)) {
        let intact = vault.get(&name).expect("readable").expect("present");
        for harm in Harm::ALL {
            vault.harm(&name, harm);
            assert!(node.expire(&vault).expect_err(&name).to_string().contains(&name));
            assert_eq!(catalogue(&vault).backups.len(), 3, "{name} {harm:?}");
            vault.put(&name, intact.clone()).expect("written");
        }
    }
    node.expire(&vault).expect("removed");
    assert_eq!(catalogue(&vault).backups, [foreign, newest]);
}

#[test]
fn a_retired_timeline_is_removed_only_if_every_check_passes() {
    let (mut node, _store, vault) = started();
    let old = node.back_up(&vault, Kind::Full);
    node.work();
    let new = node.back_up(&vault, Kind::Full);
    let cluster = options().cluster;
    let ancestor = Ancestor {
        lineage: Lineage::of(&old),
        fork: Fork {
            timeline: Timeline { id: 1, parent_cluster: cluster.0, first_retimed: None },
            sequence: Sequence(1),
        },
        catalogue: Catalogue::new(vec![old.clone()]),
        problems: Vec::new(),
    };
    let readers = node.engine().readers();
    let retire = |ancestor: &Ancestor, is_old: bool| {
        let retention = Retention {
            vault: &vault,
            suspects: &Suspects::default(),
            cluster,
            readers: &readers,
            policy: RetentionPolicy { full: 1, ms: 0 },
            is_verified: &|_| true,
            has_age: &|_, _| is_old,
            control: &Control::default(),
        };
        retention.retire(&Catalogue::new(vec![new.clone()]), ancestor)
    };
    retire(&ancestor, false).expect("nothing is due");
    let name = new.part_object(&new.parts[0]);
    let intact = vault.get(&name).expect("readable").expect("present");
    vault.harm(&name, Harm::Corrupt);
    assert!(matches!(retire(&ancestor, true), Err(BackupError::RetentionBlocked { .. })));
    assert_eq!(catalogue(&vault).backups.len(), 2);
    vault.put(&name, intact).expect("written");

    let later = Manifest { id: format!("{}0", new.id), ..new.clone() };
    let other_ledgers = Manifest { first_time: Some(1), ..later.clone() };
    let mixed = Ancestor { catalogue: Catalogue::new(vec![old.clone(), other_ledgers]), ..ancestor.clone() };
    assert!(retire(&mixed, true).expect_err("blocked").to_string().contains("cannot be matched"));

    let child = Manifest { kind: Kind::Incremental, parent: Some(old.id), ..later };
    vault.put(&Manifest::object(&child.id), child.encode().into()).expect("written");
    assert!(retire(&ancestor, true).expect_err("blocked").to_string().contains("still takes backups"));
    vault.put(&Manifest::object(&child.id), "unreadable".into()).expect("written");
    assert!(retire(&ancestor, true).expect_err("blocked").to_string().contains("another key"));
    vault.harm(&Manifest::object(&child.id), Harm::Delete);
    retire(&ancestor, true).expect("removed");
    assert_eq!(catalogue(&vault).backups, [new]);
}

#[test]
fn the_archive_replaces_the_damaged_command_ids_of_a_backup() {
    let (mut node, _store, vault) = started();
    node.archive();
    node.back_up(&vault, Kind::Full);
    vault.harm(&object_of(&vault, "/keys-"), Harm::Corrupt);
    assert_eq!(node.replace(&vault, Tolerance::Nothing).expect("restored"), Gaps::default());
    assert!(node.retry_first_commands());
}

#[test]
fn the_archive_replaces_the_damaged_events_of_a_backup() {
    let (mut node, _store, vault) = started();
    let dir = node.node.dir.path().to_owned();
    let volume = upload_full_segments(node.engine(), &disk(), &dir).expect("uploaded").expect("a full segment");
    node.step(ArchiveStep::AddVolume(Box::new(volume)));
    node.node.snapshot();
    let end = node.work();
    let mut made = node.back_up(&vault, Kind::Full);
    // A real backup has several journal parts only above 32 MiB, so add one that is missing.
    let whole = made.parts_of(PartKind::Journal).next().expect("a part").clone();
    made.parts.insert(0, crate::backup::manifest::Part { name: "lost".to_owned(), last: 9, ..whole });
    vault.put(&Manifest::object(&made.id), made.encode().into()).expect("written");
    node.check_restore(&vault, &Goal::Newest, end);
}

#[test]
fn a_repair_combines_the_intact_events_of_the_archive_and_of_damaged_backups() {
    let (mut node, store, vault) = started();
    let first = node.back_up(&vault, Kind::Full);
    for _ in 0..3 {
        node.work();
    }
    node.back_up(&vault, Kind::Incremental);
    let volume = node.archive();
    let last_chunk = store.names().into_iter().rfind(|name| name.contains(".journal.")).expect("a chunk");
    vault.discard(&format!("parts/{}", first.id)).expect("removed");
    vault.harm(&object_of(&vault, "/log-"), Harm::Delete);
    for catalogue in [catalogue(&vault), catalogue(&vault).without(&first.id)] {
        store.harm(&last_chunk, Harm::Delete);
        assert!(node.repair(&vault, &catalogue, &volume).expect("the target works"));
    }
}

#[test]
fn an_empty_archive_is_rebuilt_only_with_consent() {
    let (mut node, store, vault) = started();
    node.back_up(&vault, Kind::Full);
    let volume = node.archive();
    store.discard("archive").expect("removed");
    let error = node.repair(&vault, &catalogue(&vault), &volume).expect_err("refused").to_string();
    assert!(store.names().is_empty());
    store.put(error.rsplit(' ').next().expect("a file name"), Bytes::new()).expect("written");
    assert!(node.repair(&vault, &catalogue(&vault), &volume).expect("the target works"));
}

#[test]
fn a_tolerant_restore_omits_nothing_that_a_backup_has() {
    let (mut node, store, vault) = started();
    node.back_up(&vault, Kind::Full);
    node.archive();
    node.work();
    node.back_up_without_ids(&vault);
    assert!(catalogue(&vault).lacks_command_ids());
    node.back_up(&vault, Kind::Full);
    assert!(!catalogue(&vault).lacks_command_ids());
    store.discard("archive").expect("removed");
    assert_eq!(node.replace(&vault, Tolerance::MissingIds).expect("restored"), Gaps::default());
}

#[test]
fn a_backup_with_events_of_an_accepted_loss_does_not_expire() {
    let (mut node, store, vault) = started();
    let copy = node.back_up(&vault, Kind::Full);
    let volume = node.archive();
    store.discard("archive").expect("removed");
    node.step(ArchiveStep::AcceptLoss(AcceptedLoss::whole(volume.events())));
    node.work();
    node.back_up(&vault, Kind::Full);
    node.work();
    let newest = node.back_up(&vault, Kind::Full);
    node.expire(&vault).expect("removed");
    assert_eq!(catalogue(&vault).backups, [copy, newest]);
}

#[test]
fn a_lost_manifest_of_a_volume_costs_no_command_ids() {
    let (mut node, store, vault) = started();
    node.archive();
    node.back_up_without_ids(&vault);
    store.harm(&object_of(&store, "/manifest"), Harm::Corrupt);
    assert_eq!(node.replace(&vault, Tolerance::MissingEvents).expect("restored").ids, []);
    assert!(node.retry_first_commands());
}

#[test]
fn a_gap_after_the_archive_costs_neither_its_events_nor_its_ids() {
    let (mut node, _store, vault) = started();
    let volume = node.archive();
    node.work();
    node.node.snapshot();
    let made = node.back_up(&vault, Kind::Full);
    vault.harm(&object_of(&vault, "/journal-"), Harm::Delete);
    let dir = tempfile::tempdir().expect("temp dir");
    let options = RestoreOptions { tolerance: Tolerance::AnyHistory, ..node.restore_options() };
    let target = (dir.path(), &options, &Control::default());
    let (_, restored) =
        restore_with_fallback(&vault, &catalogue(&vault), &Goal::Newest, target, &|_| {}).expect("restored");
    assert_eq!((restored.gaps.ids[0].first, restored.sequence), (volume.last.plus(1), made.end.sequence()));
    let running = node.open_restored(dir.path(), &restored);
    let readers = running.engine.readers();
    assert!(readers.journal.record_at(volume.last).expect("archived").is_some());
    assert!(matches!(readers.journal.record_at(restored.sequence), Err(StoreError::HistoryLost { .. })));
    assert!(readers.index.key_sources(volume.first, volume.last)[0].command_count() > 0);
    running.close();
}

#[test]
fn damage_to_a_parent_costs_only_the_ids_in_the_damaged_part() {
    let (mut node, store, vault) = started();
    let first = node.archive();
    let full = node.back_up(&vault, Kind::Full);
    node.work();
    node.archive();
    node.work();
    node.back_up(&vault, Kind::Differential);
    store.discard("archive").expect("removed");
    let all = catalogue(&vault);
    let rest = all.without(&full.id);
    assert!(rest.lacks_command_ids() && !all.lacks_command_ids());
    let missing_ids = || {
        let dir = tempfile::tempdir().expect("temp dir");
        let options = RestoreOptions { tolerance: Tolerance::MissingIds, ..node.restore_options() };
        let plan = rest.plan_among(&all, &Goal::Newest).expect("a plan");
        restore(&vault, &plan, dir.path(), &options, &Control::default()).expect("restored").gaps.ids
    };
    assert_eq!(missing_ids(), [], "a backup that has failed a check still supplies its ids");
    vault.discard(&format!("parts/{}", full.id)).expect("removed");
    assert_eq!(missing_ids(), [first.events()]);
}

#[test]
fn an_image_is_restored_without_its_parents_manifest_and_keeps_the_ledgers_first_time() {
    let (mut node, _store, vault) = started();
    let full = node.back_up(&vault, Kind::Full);
    node.work();
    node.node.snapshot();
    node.work();
    let made = node.back_up(&vault, Kind::Full);
    let child = Manifest { kind: Kind::Differential, parent: Some(full.id), journal_after: full.end.sequence, ..made };
    let dir = tempfile::tempdir().expect("temp dir");
    let options = RestoreOptions { tolerance: Tolerance::AnyHistory, ..node.restore_options() };
    let target = (dir.path(), &options, &Control::default());
    let all = Catalogue::new(vec![child]);
    let (_, restored) = restore_with_fallback(&vault, &all, &Goal::Newest, target, &|_| {}).expect("restored");
    assert_eq!(restored.gaps.ids[0].last, full.end.sequence());
    let running = node.open_restored(dir.path(), &restored);
    let [original, salvaged] = [node.engine().readers(), running.engine.readers()].map(|it| {
        (it.journal.first_time().expect("known"), it.journal.record_at(full.end.sequence().plus(1)).expect("kept"))
    });
    assert_eq!(original, salvaged);
    running.close();
}
