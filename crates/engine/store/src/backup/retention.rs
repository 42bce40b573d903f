//! Backup retention: selects and removes expired backups.
//!
//! Retention keeps the configured number of the newest verified full backups, and the backups that depend on them. It
//! also keeps every backup that ends after the newest verified full backup, every backup younger than the minimum age,
//! and every backup that a kept backup depends on. A backup is removed after its dependents.
//!
//! Stored check results only select the candidates. Before it removes any, retention reads the backups that restore the
//! newest point, and the archived volumes that will become the only copy of the candidates' events.

use std::collections::{BTreeMap, BTreeSet};

use super::ancestors::Ancestor;
use super::expected::BackupSummary;
use super::inspect::{Extent, Inspector, Suspects};
use super::lineage::first_time;
use super::manifest::{Kind, Manifest};
use super::ownership::{Owner, owner};
use super::plan::{Catalogue, Goal};
use super::vault::{MANIFESTS, PARTS, Vault};
use super::{BackupError, Control, Inventory, Lineage, pending};
use crate::Readers;
use crate::archive::verify::inspect_volume;
use crate::identity::ClusterId;
use counterfoil_core::injected_bugs::{self, Bug};

/// The time after its last upload for which a backup without a manifest is assumed to be in progress.
const UNFINISHED_MS: u64 = 24 * 3_600_000;

/// The retention policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetentionPolicy {
    /// The number of full backups to keep, each with its dependents. At least one is always kept.
    pub full: usize,
    /// The minimum age for removal, in milliseconds.
    pub ms: u64,
}

/// One run of retention on a node.
pub struct Retention<'a> {
    /// The backups' target.
    pub vault: &'a dyn Vault,
    /// The target's objects that have failed a read.
    pub suspects: &'a Suspects,
    /// The node's cluster.
    pub cluster: ClusterId,
    /// The node's history.
    pub readers: &'a Readers,
    /// The policy.
    pub policy: RetentionPolicy,
    /// Returns whether a backup passed its last check.
    pub is_verified: &'a dyn Fn(&Manifest) -> bool,
    /// Returns whether a backup is at least this many milliseconds old.
    pub has_age: &'a dyn Fn(&Manifest, u64) -> bool,
    /// Limits the rate of the checks.
    pub control: &'a Control,
}

impl std::fmt::Debug for Retention<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Retention").field("policy", &self.policy).finish_non_exhaustive()
    }
}

impl Retention<'_> {
    /// Removes this ledger's expired backups and abandoned uploads.
    ///
    /// # Errors
    /// Returns [`BackupError::RetentionBlocked`] if it has kept an expired backup because of damage, and another error
    /// if a target fails.
    pub fn run(&self, catalogue: &Catalogue) -> Result<(), BackupError> {
        pending::remove_abandoned(self.vault, &|it| Ok((self.has_age)(it, UNFINISHED_MS) && self.is_own(it)?))?;
        // Decide the ages once, so that no backup becomes a candidate after the checks.
        let young = catalogue.backups.iter().filter(|manifest| !(self.has_age)(manifest, self.policy.ms));
        let mut pinned: BTreeSet<&str> = young.map(|manifest| manifest.id.as_str()).collect();
        pinned.extend(
            catalogue
                .backups
                .iter()
                .filter(|it| has_lost_events(self.readers, &BackupSummary::of(it)))
                .map(|it| it.id.as_str()),
        );
        let mut blocked = Ok(());
        // The first listing avoids reading in vain. The second covers what was deleted during the reading.
        for extent in [Extent::Listing, Extent::Contents, Extent::Listing] {
            let candidates = self.candidates(catalogue, &pinned);
            if candidates.is_empty() || injected_bugs::is_active(Bug::RetentionUnchecked) {
                break;
            }
            let archived = self.check_remaining(catalogue, &candidates, extent)?;
            let damage = self.last_damaged_volume(&candidates, archived, extent)?;
            for manifest in candidates {
                if damage.as_ref().is_some_and(|(last, _)| manifest.journal_after < *last) || !self.is_own(manifest)? {
                    pinned.insert(manifest.id.as_str());
                }
            }
            if let Some((_, reason)) = damage {
                blocked = Err(BackupError::RetentionBlocked { reason });
            }
        }
        for manifest in self.candidates(catalogue, &pinned) {
            self.control.check()?;
            tracing::info!(backup = manifest.id, "removing expired backup");
            pending::remove(self.vault, manifest)?;
        }
        blocked
    }

    /// Removes all backups of an ancestor that an operator has retired, once the backups in `own` satisfy the policy
    /// alone. An ancestor that still takes backups keeps them all, because its newest one is too young.
    ///
    /// # Errors
    /// Same as [`Self::run`].
    pub fn retire(&self, own: &Catalogue, ancestor: &Ancestor) -> Result<(), BackupError> {
        let has_age = |manifest: &Manifest, ms: u64| (self.has_age)(&ancestor.until_fork(manifest), ms);
        let candidates: Vec<&Manifest> = ancestor.catalogue.backups.iter().rev().collect();
        let full_count = own.backups.iter().filter(|it| it.kind == Kind::Full && (self.is_verified)(it)).count();
        if full_count < self.policy.full.max(1) || !candidates.iter().all(|it| has_age(it, self.policy.ms)) {
            return Ok(());
        }
        if !candidates.is_empty() {
            self.check_retirement(own, ancestor, &candidates)?;
        }
        for manifest in candidates {
            self.control.check()?;
            tracing::info!(backup = manifest.id, "removing a backup of a retired timeline");
            pending::remove(self.vault, manifest)?;
        }
        pending::remove_abandoned(self.vault, &|it| {
            Ok(Lineage::of(it) == ancestor.lineage && has_age(it, UNFINISHED_MS))
        })?;
        Ok(())
    }

    fn check_retirement(
        &self,
        own: &Catalogue,
        ancestor: &Ancestor,
        candidates: &[&Manifest],
    ) -> Result<(), BackupError> {
        let blocked = |cause: &str| {
            let reason = format!("timeline {} is in backup.retired_timelines, but {cause}", ancestor.lineage);
            Err(BackupError::RetentionBlocked { reason })
        };
        if candidates.iter().any(|it| has_lost_events(self.readers, &BackupSummary::of(it))) {
            return blocked("its backups may have the last copy of lost events");
        }
        if !self.descends_from(ancestor)? {
            return blocked("its backups cannot be matched with this ledger's events");
        }
        for extent in [Extent::Listing, Extent::Contents, Extent::Listing] {
            let archived = self.check_remaining(own, candidates, extent)?;
            if let Some((_, damage)) = self.last_damaged_volume(candidates, archived, extent)? {
                return blocked(&damage);
            }
        }
        // The checks can take hours, in which the ancestor may have restarted.
        let inventory = Inventory::read_for(self.vault, &Inventory::default(), Some(self.cluster))?;
        if let Some(name) = inventory.unidentified(ClusterId(ancestor.fork.timeline.parent_cluster)) {
            return blocked(&format!("{name} cannot be read, so its cluster may still take backups with another key"));
        }
        let (current, _) = inventory.select(|lineage| *lineage == ancestor.lineage);
        if current.backups.iter().any(|it| ancestor.catalogue.find(&it.id).is_none() && ancestor.has_parent_of(it)) {
            return blocked("its cluster still takes backups");
        }
        Ok(())
    }

    /// An original timeline has no random id, so its backups may be those of another ledger with the same name.
    fn descends_from(&self, ancestor: &Ancestor) -> Result<bool, BackupError> {
        if ancestor.lineage.timeline.is_some() {
            return Ok(true);
        }
        let cluster = ClusterId(ancestor.fork.timeline.parent_cluster);
        let journal = &self.readers.journal;
        for manifest in &ancestor.catalogue.backups {
            let is_related = if manifest.end.sequence() <= ancestor.fork.sequence {
                owner(manifest, cluster, &[], journal)? == Owner::ThisLedger
            } else {
                ancestor.has_parent_of(manifest) || first_time(self.vault, manifest)? == journal.first_time()?
            };
            if !is_related {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn is_own(&self, manifest: &Manifest) -> Result<bool, BackupError> {
        let Readers { journal, timelines, .. } = self.readers;
        Ok(owner(manifest, self.cluster, &timelines.forks(), journal)? == Owner::ThisLedger)
    }

    fn candidates<'a>(&self, catalogue: &'a Catalogue, pinned: &BTreeSet<&str>) -> Vec<&'a Manifest> {
        expired(catalogue, self.is_verified, self.policy.full, |manifest| pinned.contains(manifest.id.as_str()))
    }

    /// Checks that the other backups restore the newest point. Returns the last event for which they rely on the
    /// archive.
    fn check_remaining(&self, all: &Catalogue, candidates: &[&Manifest], extent: Extent) -> Result<u64, BackupError> {
        let removed: BTreeSet<&str> = candidates.iter().map(|manifest| manifest.id.as_str()).collect();
        let remaining = all.restorable(|it| removed.contains(it.id.as_str()) || !(self.is_verified)(it));
        let plan = remaining.plan(&Goal::Newest)?;
        let mut backups = if extent == Extent::Listing { remaining.backups.iter().collect() } else { plan.backups() };
        // A full backup expires only because the newer ones count as intact.
        if candidates.iter().any(|manifest| manifest.kind == Kind::Full) {
            backups.extend(remaining.backups.iter().rev().filter(|it| it.kind == Kind::Full).take(self.policy.full));
            backups.sort_by_key(|manifest| &manifest.id);
            backups.dedup();
        }
        let mut inspector = Inspector::new(self.vault, self.suspects, self.control);
        inspector.list(&[MANIFESTS, PARTS])?;
        for manifest in backups {
            if let Some(damage) = inspector.check(&manifest.objects(), extent)?.first() {
                return Err(BackupError::RetentionBlocked { reason: damage.to_string() });
            }
        }
        inspector.all_responded()?;
        Ok(plan.base.map_or(0, |base| base.sequence))
    }

    /// Checks the volumes up to the event `archived` that a restore from one of the candidates would not require.
    /// Returns the last event of the last damaged one, and the damage.
    fn last_damaged_volume(
        &self,
        candidates: &[&Manifest],
        archived: u64,
        extent: Extent,
    ) -> Result<Option<(u64, String)>, BackupError> {
        let archive = &self.readers.archive;
        let after = candidates.iter().map(|manifest| manifest.journal_after).fold(u64::MAX, u64::min);
        if archived <= after {
            return Ok(None);
        }
        let volumes = archive.volumes();
        if volumes.last().is_none_or(|volume| volume.last.0 < archived) {
            return Err(BackupError::NotCaughtUp { reason: format!("event {archived} is not archived on this node") });
        }
        let mut inspector = archive.inspector(self.control)?;
        for volume in volumes.iter().rev().filter(|it| (after + 1..=archived).contains(&it.last.0)) {
            let has_events = |it: &&Manifest| it.journal_after < volume.last.0 && volume.first.0 <= it.end.sequence;
            if archive.is_lost(volume) || extent == Extent::Contents && !candidates.iter().any(has_events) {
                continue;
            }
            let damage = inspect_volume(&mut inspector, volume, extent)?;
            inspector.all_responded()?;
            let accepted = archive.loss_of(volume);
            if let Some(damage) = damage.iter().find(|damage| !accepted.covers(damage.number)) {
                return Ok(Some((volume.last.0, damage.to_string())));
            }
        }
        Ok(None)
    }
}

/// Returns whether a backup may have the last copy of events whose loss was accepted, even if no repair can use it.
#[must_use]
pub fn has_lost_events(readers: &Readers, backup: &BackupSummary) -> bool {
    let ranges = readers.archive.lost();
    ranges.iter().any(|lost| backup.journal_after < lost.last.0 && lost.first.0 <= backup.last_event)
}

/// Returns the expired backups in removal order: dependents before the backups that they depend on. `good` returns
/// whether a backup is verified. Nothing expires if there is no verified full backup.
fn expired(
    catalogue: &Catalogue,
    good: impl Fn(&Manifest) -> bool,
    keep_full: usize,
    is_kept: impl Fn(&Manifest) -> bool,
) -> Vec<&Manifest> {
    let fulls = || catalogue.backups.iter().rev().filter(|manifest| manifest.kind == Kind::Full);
    let Some(newest) = fulls().find(|manifest| good(manifest)) else { return Vec::new() };
    // A damaged backup does not count, but does not expire any sooner, because its objects may return.
    let oldest = fulls().enumerate().filter(|(_, manifest)| good(manifest)).nth(keep_full.saturating_sub(1));
    let root_count = oldest.map_or(usize::MAX, |(index, _)| index + 1);
    let roots: BTreeSet<&str> = fulls().take(root_count).map(|manifest| manifest.id.as_str()).collect();
    // Also keep the backups that end after the newest verified full backup, because they may still pass verification.
    let young = |manifest: &Manifest| is_kept(manifest) || manifest.end.next_index() > newest.end.next_index();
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

#[cfg(test)]
mod tests {
    use super::super::manifest::{LogPosition, Mark, sample};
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
        let is_young = |manifest: &Manifest| manifest.ended_ms + days * day > today * day;
        expired(&catalogue(), good, full, is_young).iter().map(|manifest| manifest.id.clone()).collect()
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
    fn damage_does_not_make_a_backup_expire_sooner() {
        assert_eq!(expired_ids(|manifest| manifest.id != "f1", 3, 0, 10), [""; 0]);
        assert_eq!(expired_ids(|manifest| manifest.id != "f2", 2, 0, 10), [""; 0]);
        assert_eq!(expired_ids(|manifest| manifest.id != "f1", 2, 0, 10), ["i1", "f1"]);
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
            let expired = expired(&catalogue, good, 1, |_| false);
            expired.iter().map(|manifest| manifest.id.as_str()).collect()
        };
        assert_eq!(expired_ids(&|manifest| manifest.id != "f2"), [""; 0], "the full backup is not verified yet");
        assert_eq!(expired_ids(&|_| true), ["i1", "f1"]);
        let rest = catalogue.without("i1").without("f1");
        assert_eq!(rest.missing().count(), 0);
        assert_eq!(rest.without("f2").missing().count(), 1);
    }
}
