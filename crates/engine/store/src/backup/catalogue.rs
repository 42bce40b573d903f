//! Lists the backups in a vault.

use std::collections::{BTreeMap, BTreeSet};

use super::check::Finding;
use super::manifest::Manifest;
use super::plan::Catalogue;
use super::vault::{CHECKS, MANIFESTS, PARTS, PENDING, Vault, read_intact};
use super::{BackupError, Lineage, begun_ms, ids_in, is_foreign, is_id, pending};
use crate::identity::ClusterId;
use counterfoil_core::rules::TIMELINES_SINCE;

/// Reads all backups in a vault that only one ledger uses. See [`Inventory::select`].
///
/// # Errors
/// Same as [`Inventory::read`].
pub fn read_catalogue(vault: &dyn Vault) -> Result<(Catalogue, Vec<BackupError>), BackupError> {
    Ok(Inventory::read(vault, &Inventory::default())?.select(|_| true))
}

/// The complete backups of all clusters and timelines in a vault.
#[derive(Debug, Default)]
pub struct Inventory {
    ids: BTreeSet<String>,
    /// The backups of other clusters with other encryption settings, which are not read again.
    undecryptable: BTreeSet<String>,
    backups: Vec<Manifest>,
    /// The damaged manifests, each with its lineage if a check result has it.
    problems: Vec<(BackupError, Option<Lineage>)>,
}

impl Inventory {
    /// Reads the manifests, except those in `cached`, because they are immutable. The scrub repairs them from there.
    ///
    /// # Errors
    /// Returns [`BackupError::Target`], or [`BackupError::Key`] if no manifest can be decrypted.
    pub fn read(vault: &dyn Vault, cached: &Self) -> Result<Self, BackupError> {
        Self::read_for(vault, cached, None)
    }

    /// Like [`Self::read`], but ignores the backups of clusters other than `own` that cannot be decrypted.
    ///
    /// # Errors
    /// Same as [`Self::read`].
    pub fn read_for(vault: &dyn Vault, cached: &Self, own: Option<ClusterId>) -> Result<Self, BackupError> {
        let mut undecryptable = cached.undecryptable.clone();
        let cached: BTreeMap<&str, &Manifest> = cached.backups.iter().map(|it| (it.id.as_str(), it)).collect();
        let known = cached.values().filter(|manifest| has_markers(manifest)).map(|manifest| manifest.id.clone());
        let ids = backup_ids(vault, known.collect())?;
        let mut backups = Vec::new();
        let mut problems = Vec::new();
        let mut key_error = None;
        undecryptable.retain(|id| ids.contains(id));
        for id in &ids {
            if undecryptable.contains(id) {
                continue;
            }
            match cached.get(id.as_str()).map_or_else(|| read_manifest(vault, id), |manifest| Ok((*manifest).clone())) {
                Ok(manifest) => backups.push(manifest),
                Err(error @ BackupError::Target { .. }) => return Err(error),
                Err(BackupError::Missing { .. }) if pending::is_withdrawn(vault, id)? => {}
                // With a key, an unencrypted manifest reads as corrupt. Its check result is then unreadable too.
                Err(BackupError::Key { .. } | BackupError::Corrupt { .. })
                    if own.is_some_and(|own| is_foreign(id, own)) && Finding::load(vault, id)?.is_none() =>
                {
                    undecryptable.insert(id.clone());
                }
                Err(BackupError::Key { reason }) => {
                    let part = Manifest::object(id);
                    problems.push((BackupError::Unreadable { part, reason: reason.clone() }, None));
                    key_error.get_or_insert(BackupError::Key { reason });
                }
                Err(error) => problems.push((error, Finding::load(vault, id)?.and_then(|finding| finding.lineage))),
            }
        }
        // If another manifest could be decrypted, the key is right for those backups, and they stay usable.
        if let Some(error) = key_error.filter(|_| backups.is_empty()) {
            return Err(error);
        }
        Ok(Self { ids, undecryptable, backups, problems })
    }

    /// Returns the ids of the backups whose manifests were read.
    #[must_use]
    pub fn readable_ids(&self) -> BTreeSet<&str> {
        self.backups.iter().map(|manifest| manifest.id.as_str()).collect()
    }

    /// Returns a manifest that may belong to `cluster`, and whose timeline is unknown because it cannot be read.
    pub(super) fn unidentified(&self, cluster: ClusterId) -> Option<&str> {
        let unknown = self.problems.iter().filter(|(_, lineage)| lineage.is_none());
        let objects = unknown.filter_map(|(error, _)| error.object());
        self.undecryptable.iter().map(String::as_str).chain(objects).find(|name| !is_foreign(name, cluster))
    }

    /// Returns the selected backups, and an error for each damaged or lost manifest that may be one of theirs.
    pub fn select(&self, is_selected: impl Fn(&Lineage) -> bool) -> (Catalogue, Vec<BackupError>) {
        let catalogue =
            Catalogue::new(self.backups.iter().filter(|it| is_selected(&Lineage::of(it))).cloned().collect());
        let parents: BTreeSet<&str> = catalogue.missing().map(|(parent, _)| parent).collect();
        let unreported = parents.into_iter().filter(|parent| !self.ids.contains(*parent));
        let damaged = self.problems.iter().filter(|(_, lineage)| lineage.as_ref().is_none_or(&is_selected));
        let mut problems: Vec<_> = damaged.map(|(error, _)| error.clone()).collect();
        problems.extend(unreported.map(|parent| BackupError::Missing { part: Manifest::object(parent) }));
        (catalogue, problems)
    }
}

/// Returns the ids of the backups that have a manifest, or have lost it. A check result shows that there was one, as
/// does an id in `known`.
fn backup_ids(vault: &dyn Vault, mut known: BTreeSet<String>) -> Result<BTreeSet<String>, BackupError> {
    known.extend(ids_in(vault, CHECKS)?);
    let mut ids = ids_in(vault, MANIFESTS)?;
    for id in known {
        if !ids.contains(&id) && !pending::is_withdrawn(vault, &id)? {
            ids.insert(id);
        }
    }
    Ok(ids)
}

pub(super) fn read_manifest(vault: &dyn Vault, id: &str) -> Result<Manifest, BackupError> {
    let name = Manifest::object(id);
    read_intact(vault, &name, |bytes| Manifest::decode(&name, &bytes))
}

/// Returns whether every node of the backup's cluster marks the backups that it writes and removes.
fn has_markers(manifest: &Manifest) -> bool {
    manifest.feature_level >= TIMELINES_SINCE
}

impl Catalogue {
    /// Returns whether the manifest that [`Inventory::read`] failed to read is of another cluster than these backups.
    #[must_use]
    pub fn is_unrelated(&self, problem: &BackupError) -> bool {
        let cluster = self.newest().and_then(Manifest::cluster);
        problem.object().zip(cluster).is_some_and(|(object, cluster)| is_foreign(object, cluster))
    }

    /// Returns the problem if a backup after the newest one has lost everything but its parts.
    ///
    /// # Errors
    /// Returns [`BackupError::Target`].
    pub fn lost_successor(&self, vault: &dyn Vault) -> Result<Option<BackupError>, BackupError> {
        let Some(newest) = self.newest().filter(|newest| has_markers(newest)) else { return Ok(None) };
        let parts = vault.list(PARTS)?;
        // In this order, a backup that completes meanwhile is in one of the lists.
        let mut explained = ids_in(vault, PENDING)?;
        explained.extend(backup_ids(vault, BTreeSet::new())?);
        let ids: BTreeSet<&str> = parts.iter().filter_map(|part| part.name.split('/').nth(1)).collect();
        for id in ids.into_iter().filter(|id| is_id(id) && **id > *newest.id && !explained.contains(*id)) {
            if !pending::is_withdrawn(vault, id)? {
                return Ok(Some(BackupError::Missing { part: Manifest::object(id) }));
            }
        }
        Ok(None)
    }

    /// Returns whether the manifest that [`Inventory::read`] failed to read may belong to the newest backup.
    #[must_use]
    pub fn may_lack_newest(&self, vault: &dyn Vault, problem: &BackupError) -> bool {
        let id = problem.object().and_then(|object| object.rsplit('/').next());
        let Some((id, newest)) = id.zip(self.newest()) else { return true };
        if let Ok(Some(finding)) = Finding::load(vault, id) {
            let is_later = begun_ms(id) > begun_ms(&newest.id);
            let may_be_successor = finding.lineage.map_or(is_later, |lineage| lineage != Lineage::of(newest));
            return may_be_successor || finding.events > newest.end.sequence;
        }
        // A backup that was requested later has all that the other one promised, unless its clock was ahead.
        let newest_ms = begun_ms(&newest.id).filter(|requested| *requested <= counterfoil_machine::unix_ms());
        begun_ms(id).zip(newest_ms).is_none_or(|(requested, newest)| requested >= newest)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::encryption::{EncryptedVault, EncryptionKey};
    use super::super::manifest::{hex128, sample};
    use super::super::testing::MemoryVault;
    use super::super::{Kind, id_suffix, new_id};
    use super::*;
    use crate::identity::NodeId;

    fn store(vault: &dyn Vault, cluster: u128) {
        let id = new_id(Kind::Full, NodeId(1), 0) + id_suffix(ClusterId(cluster)).as_str();
        let manifest = Manifest { cluster: hex128(cluster), ..sample(&id) };
        vault.put(&Manifest::object(&id), manifest.encode().into()).expect("written");
    }

    #[test]
    fn only_a_clusters_own_backups_require_its_key() {
        let plain = Arc::new(MemoryVault::default());
        let own = EncryptedVault::new(plain.clone(), EncryptionKey::generate());
        store(plain.as_ref(), 1);
        store(&EncryptedVault::new(plain.clone(), EncryptionKey::generate()), 2);
        let read = |cluster: u128| Inventory::read_for(&own, &Inventory::default(), Some(ClusterId(cluster)));
        assert!(read(3).expect("read").problems.is_empty());
        assert!(read(3).expect("read").unidentified(ClusterId(2)).is_some());
        assert!(read(3).expect("read").unidentified(ClusterId(4)).is_none());
        assert!(matches!(read(2), Err(BackupError::Key { .. })));

        store(&own, 3);
        let (catalogue, problems) = read_catalogue(&own).expect("read");
        assert_eq!(problems.iter().filter(|problem| catalogue.is_unrelated(problem)).count(), 2);
        assert!(!catalogue.is_unrelated(&BackupError::Missing { part: Manifest::object(&catalogue.backups[0].id) }));
    }
}
