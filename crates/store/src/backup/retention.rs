//! Backup retention: selects and removes expired backups.
//!
//! Retention keeps the configured number of the newest verified full backups, and the backups that depend on them. It
//! also keeps every backup that ends after the newest verified full backup, every backup younger than the minimum age,
//! and every backup that a kept backup depends on. A backup is removed after its dependents, and its manifest before
//! its parts, so that an interrupted removal leaves no listed backup without its parent or its parts.
//!
//! Retention touches only manifests, parts and check results. The archive may therefore share the target.

use std::collections::{BTreeMap, BTreeSet};

use super::BackupError;
use super::check::Finding;
use super::manifest::{Kind, Manifest};
use super::plan::Catalogue;
use super::vault::{PARTS, Vault};

/// The time after its last upload for which a backup without a manifest is assumed to be in progress.
pub const UNFINISHED_MS: u64 = 24 * 3_600_000;

/// The retention policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetentionPolicy {
    /// The number of full backups to keep, each with its dependents. At least one is always kept.
    pub full: usize,
    /// The minimum age for removal, in milliseconds.
    pub ms: u64,
}

/// Returns the expired backups in removal order: dependents before the backups that they depend on. `good` returns
/// whether a backup is verified. Nothing expires if there is no verified full backup.
#[must_use]
pub fn expired(
    catalogue: &Catalogue,
    good: impl Fn(&Manifest) -> bool,
    keep: RetentionPolicy,
    now_ms: u64,
) -> Vec<&Manifest> {
    let fulls = catalogue.backups.iter().rev().filter(|manifest| manifest.kind == Kind::Full && good(manifest));
    let fulls: Vec<&Manifest> = fulls.take(keep.full.max(1)).collect();
    let Some(newest) = fulls.first() else { return Vec::new() };
    let roots: BTreeSet<&str> = fulls.iter().map(|manifest| manifest.id.as_str()).collect();
    // Also keep the backups that end after the newest verified full backup, because they may still pass verification.
    let young = |manifest: &Manifest| {
        manifest.ended_ms.saturating_add(keep.ms) > now_ms || manifest.end.next_index() > newest.end.next_index()
    };
    let dependencies: BTreeMap<&str, &str> = catalogue
        .backups
        .iter()
        .filter_map(|manifest| {
            let substitute = catalogue.parent_substitutes(manifest).find(|other| good(other));
            Some((manifest.id.as_str(), substitute.map(|other| &other.id).or(manifest.parent.as_ref())?.as_str()))
        })
        .collect();
    let mut kept = BTreeSet::new();
    for manifest in &catalogue.backups {
        let ancestry = ancestry(&dependencies, &manifest.id);
        if young(manifest) || ancestry.iter().any(|ancestor| roots.contains(ancestor)) {
            kept.extend(ancestry);
        }
    }
    catalogue.backups.iter().rev().filter(|manifest| !kept.contains(manifest.id.as_str())).collect()
}

/// Returns the ids of a backup and of all backups that it depends on.
fn ancestry<'a>(dependencies: &BTreeMap<&'a str, &'a str>, mut id: &'a str) -> BTreeSet<&'a str> {
    let mut ancestry = BTreeSet::new();
    while ancestry.insert(id)
        && let Some(next) = dependencies.get(id)
    {
        id = next;
    }
    ancestry
}

/// Removes a backup.
///
/// # Errors
/// Returns [`BackupError::Target`]. Parts left without a manifest are later removed by [`remove_unfinished`].
pub fn remove(vault: &dyn Vault, manifest: &Manifest) -> Result<(), BackupError> {
    vault.remove(&Manifest::object(&manifest.id))?;
    for part in &manifest.parts {
        vault.remove(&manifest.part_object(part))?;
    }
    Finding::remove(vault, &manifest.id)
}

/// Removes old temporary files, and old parts without a manifest, which are left by a backup that was never finished or
/// was only partly removed. Returns the number removed. `listed` returns whether a manifest with the given id exists,
/// for any cluster.
///
/// # Errors
/// Returns [`BackupError::Target`] if an operation on the target fails.
pub fn remove_unfinished(vault: &dyn Vault, listed: impl Fn(&str) -> bool, now_ms: u64) -> Result<usize, BackupError> {
    fn backup_id(name: &str) -> &str {
        name.split('/').nth(1).unwrap_or_default()
    }
    let is_old = |time_ms: u64| time_ms.saturating_add(UNFINISHED_MS) < now_ms;
    let parts = vault.list(PARTS)?;
    // A backup may take longer than a day, so keep its parts as long as any of them was uploaded recently. Also keep
    // them if the start time in the backup's id is recent: that is cluster time, whereas the upload times come from the
    // target's clock, which may be behind.
    let recent = parts.iter().filter(|part| !is_old(part.written_ms));
    let active: BTreeSet<&str> = recent.map(|part| backup_id(&part.name)).collect();
    let mut removed = 0;
    for part in &parts {
        let id = backup_id(&part.name);
        if !listed(id) && !active.contains(id) && super::begun_ms(id).is_none_or(is_old) {
            vault.remove(&part.name)?;
            removed += 1;
        }
    }
    let is_abandoned =
        |name: &str| !active.contains(backup_id(name)) && super::begun_ms(backup_id(name)).is_some_and(is_old);
    Ok(removed + vault.sweep(&is_abandoned)?)
}

#[cfg(test)]
mod tests {
    use super::super::manifest::{LogPosition, Mark, sample};
    use super::super::testing::MemoryVault;
    use super::*;

    fn backup(id: &str, kind: Kind, parent: Option<&str>, day: u64) -> Manifest {
        let (parent, ended_ms) = (parent.map(ToOwned::to_owned), day * 24 * 3_600_000);
        Manifest { kind, parent, ended_ms, log_after: mark(day - 1), end: mark(day), ..sample(id) }
    }

    fn mark(day: u64) -> Mark {
        Mark { entry: Some(LogPosition { term: 1, index: day }), sequence: day, time: day }
    }

    fn catalogue() -> Catalogue {
        Catalogue::new(vec![
            backup("f1", Kind::Full, None, 1),
            backup("i1", Kind::Incremental, Some("f1"), 2),
            backup("f2", Kind::Full, None, 3),
            backup("i2", Kind::Incremental, Some("f2"), 4),
            backup("i3", Kind::Incremental, Some("i2"), 5),
            backup("f3", Kind::Full, None, 6),
        ])
    }

    fn expired_ids(good: impl Fn(&Manifest) -> bool, full: usize, days: u64, today: u64) -> Vec<String> {
        let day = 24 * 3_600_000;
        let keep = RetentionPolicy { full, ms: days * day };
        expired(&catalogue(), good, keep, today * day).iter().map(|manifest| manifest.id.clone()).collect()
    }

    #[test]
    fn retained_backups_keep_their_ancestors() {
        assert_eq!(expired_ids(|_| true, 1, 0, 10), ["i3", "i2", "f2", "i1", "f1"], "children first");
        assert_eq!(expired_ids(|_| true, 2, 0, 10), ["i1", "f1"]);
        assert_eq!(expired_ids(|_| true, 1, 6, 10), ["i1", "f1"], "a recent backup keeps its ancestors");
        assert_eq!(expired_ids(|_| true, 3, 0, 10), [""; 0]);
        assert_eq!(
            expired_ids(|manifest| manifest.id != "f3", 1, 0, 10),
            ["i1", "f1"],
            "an unverified backup does not count"
        );
        assert_eq!(expired_ids(|_| false, 1, 0, 10), [""; 0], "nothing expires without a verified backup");
    }

    #[test]
    fn incremental_backups_that_overlap_a_full_backup_do_not_keep_the_older_chain() {
        let catalogue = Catalogue::new(vec![
            backup("f1", Kind::Full, None, 1),
            backup("i1", Kind::Incremental, Some("f1"), 2),
            backup("f2", Kind::Full, None, 3),
            Manifest { log_after: mark(2), ..backup("i2", Kind::Incremental, Some("i1"), 4) },
            backup("i3", Kind::Incremental, Some("i2"), 5),
        ]);
        let expired_ids = |good: &dyn Fn(&Manifest) -> bool| -> Vec<&str> {
            let expired = expired(&catalogue, good, RetentionPolicy { full: 1, ms: 0 }, u64::MAX);
            expired.iter().map(|manifest| manifest.id.as_str()).collect()
        };
        assert_eq!(expired_ids(&|manifest| manifest.id != "f2"), [""; 0], "the full backup is not verified yet");
        assert_eq!(expired_ids(&|_| true), ["i1", "f1"]);
        let rest = catalogue.without("i1").without("f1");
        assert_eq!(rest.missing().count(), 0);
        assert_eq!(rest.without("f2").missing().count(), 1);
    }

    #[test]
    fn a_backup_that_takes_longer_than_a_day_keeps_its_parts() {
        let vault = MemoryVault::default();
        let id = super::super::new_id(Kind::Full, crate::identity::NodeId(1), 0);
        // The target dates these parts at 1, 2 and 3 ms.
        for number in 1..=3 {
            vault.put(&format!("{PARTS}/{id}/journal-{number}"), "x".into()).expect("written");
        }
        assert_eq!(remove_unfinished(&vault, |_| false, UNFINISHED_MS + 3).expect("scan"), 0);
        assert_eq!(remove_unfinished(&vault, |_| false, UNFINISHED_MS + 4).expect("scan"), 3);
    }

    #[test]
    fn a_backup_in_progress_survives_a_target_whose_clock_is_behind() {
        let (vault, now_ms) = (MemoryVault::default(), 1_767_225_600_000);
        let id = super::super::new_id(Kind::Full, crate::identity::NodeId(1), now_ms);
        // This target dates its objects in 1970.
        vault.put(&format!("{PARTS}/{id}/log-000001"), "x".into()).expect("written");
        assert_eq!(remove_unfinished(&vault, |_| false, now_ms).expect("scan"), 0);
        assert_eq!(remove_unfinished(&vault, |_| false, now_ms + UNFINISHED_MS + 1).expect("scan"), 1);
    }

    #[test]
    fn an_interrupted_removal_is_finished_later() {
        for changes in 0..3 {
            let vault = MemoryVault::default();
            let manifest = sample("old");
            vault.put(&Manifest::object("old"), manifest.encode().into()).expect("written");
            vault.put(&manifest.part_object(&manifest.parts[0]), "x".into()).expect("written");
            vault.fail_after(Some(changes));
            assert!(remove(&vault, &manifest).is_err());
            vault.fail_after(None);
            let listed = vault.get(&Manifest::object("old")).expect("read").is_some();
            assert_eq!(listed, changes == 0);
            assert_eq!(vault.names().iter().any(|name| name.starts_with(PARTS)), changes < 2);
            let removed = remove_unfinished(&vault, |_| listed, 3 + UNFINISHED_MS).expect("removed");
            assert_eq!(removed, usize::from(changes == 1));
        }
        let vault = MemoryVault::default();
        vault.put("parts/new/log-000001", "x".into()).expect("written");
        assert_eq!(remove_unfinished(&vault, |_| false, UNFINISHED_MS).expect("scan"), 0, "it may be in progress");
    }
}
