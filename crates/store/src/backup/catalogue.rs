//! Lists the backups in a vault.

use std::collections::{BTreeMap, BTreeSet};

use super::check::Finding;
use super::manifest::Manifest;
use super::plan::Catalogue;
use super::vault::{CHECKS, MANIFESTS, Vault, read_intact};
use super::{BackupError, begun_ms, ids_in, pending};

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
    backups: Vec<Manifest>,
    problems: Vec<BackupError>,
}

impl Inventory {
    /// Reads the manifests, except those in `cached`, because they are immutable. The scrub repairs them from there.
    ///
    /// # Errors
    /// Returns [`BackupError::Target`], or [`BackupError::Key`] if no manifest can be decrypted.
    pub fn read(vault: &dyn Vault, cached: &Self) -> Result<Self, BackupError> {
        let cached: BTreeMap<&str, &Manifest> = cached.backups.iter().map(|it| (it.id.as_str(), it)).collect();
        let ids = backup_ids(vault)?;
        let mut backups = Vec::new();
        let mut problems = Vec::new();
        let mut key_error = None;
        for id in &ids {
            match cached.get(id.as_str()).map_or_else(|| read_manifest(vault, id), |manifest| Ok((*manifest).clone())) {
                Ok(manifest) => backups.push(manifest),
                Err(error @ BackupError::Target { .. }) => return Err(error),
                Err(BackupError::Missing { .. }) if pending::is_withdrawn(vault, id)? => {}
                Err(BackupError::Key { reason }) => {
                    problems.push(BackupError::Unreadable { part: Manifest::object(id), reason: reason.clone() });
                    key_error.get_or_insert(BackupError::Key { reason });
                }
                Err(error) => problems.push(error),
            }
        }
        // If another manifest could be decrypted, the key is right for those backups, and they stay usable.
        if let Some(error) = key_error.filter(|_| backups.is_empty()) {
            return Err(error);
        }
        Ok(Self { ids, backups, problems })
    }

    /// Returns the selected backups, and an error for each damaged or lost manifest that may be one of theirs.
    pub fn select(&self, is_selected: impl Fn(&Manifest) -> bool) -> (Catalogue, Vec<BackupError>) {
        let catalogue = Catalogue::new(self.backups.iter().filter(|it| is_selected(it)).cloned().collect());
        let parents: BTreeSet<&str> = catalogue.missing().map(|(parent, _)| parent).collect();
        let unreported = parents.into_iter().filter(|parent| !self.ids.contains(*parent));
        let mut problems = self.problems.clone();
        problems.extend(unreported.map(|parent| BackupError::Missing { part: Manifest::object(parent) }));
        (catalogue, problems)
    }
}

/// Returns the ids of the backups that have a manifest, or have lost it. A check result shows that there was one.
fn backup_ids(vault: &dyn Vault) -> Result<BTreeSet<String>, BackupError> {
    let checked = ids_in(vault, CHECKS)?;
    let mut ids = ids_in(vault, MANIFESTS)?;
    for id in checked {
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

impl Catalogue {
    /// Returns whether the manifest that [`Inventory::read`] failed to read may belong to the newest backup.
    #[must_use]
    pub fn may_lack_newest(&self, vault: &dyn Vault, problem: &BackupError) -> bool {
        let id = problem.object().and_then(|object| object.rsplit('/').next());
        let Some((id, newest)) = id.zip(self.newest()) else { return true };
        if let Ok(Some(finding)) = Finding::load(vault, id) {
            // A later backup with fewer events may be on a newer timeline.
            let is_later = begun_ms(id) > begun_ms(&newest.id);
            return finding.events > newest.end.sequence || finding.events < newest.end.sequence && is_later;
        }
        // A backup that was requested later has all that the other one promised, unless its clock was ahead.
        let newest_ms = begun_ms(&newest.id).filter(|requested| *requested <= counterfoil_machine::unix_ms());
        begun_ms(id).zip(newest_ms).is_none_or(|(requested, newest)| requested >= newest)
    }
}
