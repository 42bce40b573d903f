//! Lists the backups in a vault.

use std::collections::{BTreeMap, BTreeSet};

use super::manifest::Manifest;
use super::plan::Catalogue;
use super::vault::{CHECKS, MANIFESTS, Vault, read_intact};
use super::{BackupError, begun_ms, ids_in, pending};
use crate::identity::ClusterId;

/// Returns the complete backups in a vault, optionally only those of one cluster. Also returns an error for each
/// manifest that is damaged or lost. Manifests in `cached` are not read again, because manifests are immutable; the
/// scrub repairs them from there.
///
/// # Errors
/// Returns [`BackupError::Target`], or [`BackupError::Key`] if no manifest can be decrypted.
pub fn read_catalogue(
    vault: &dyn Vault,
    cluster: Option<ClusterId>,
    cached: &Catalogue,
) -> Result<(Catalogue, Vec<BackupError>), BackupError> {
    let cached: BTreeMap<&str, &Manifest> = cached.backups.iter().map(|it| (it.id.as_str(), it)).collect();
    let ids = backup_ids(vault)?;
    let mut backups = Vec::new();
    let mut problems = Vec::new();
    for id in &ids {
        match cached.get(id.as_str()).map_or_else(|| read_manifest(vault, id), |manifest| Ok((*manifest).clone())) {
            Ok(manifest) => backups.push(manifest),
            Err(error @ BackupError::Target { .. }) => return Err(error),
            Err(BackupError::Missing { .. }) if pending::is_withdrawn(vault, id)? => {}
            Err(error) => problems.push(error),
        }
    }
    // If another manifest could be decrypted, the key is right for those backups, and they stay usable.
    if let Some(wrong) = problems.iter().find(|problem| matches!(problem, BackupError::Key { .. }))
        && backups.is_empty()
    {
        return Err(wrong.clone());
    }
    backups.retain(|manifest| cluster.is_none_or(|cluster| manifest.cluster() == Some(cluster)));
    let catalogue = Catalogue::new(backups);
    let parents: BTreeSet<&str> = catalogue.missing().map(|(parent, _)| parent).collect();
    let unreported = parents.into_iter().filter(|parent| !ids.contains(*parent));
    problems.extend(unreported.map(|parent| BackupError::Missing { part: Manifest::object(parent) }));
    Ok((catalogue, problems))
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
    /// Returns whether the manifest that [`read_catalogue`] failed to read may belong to the newest backup. It does not
    /// if the newest readable backup was requested later, and so has all that the other one promised.
    #[must_use]
    pub fn may_lack_newest(&self, problem: &BackupError) -> bool {
        let (BackupError::Corrupt { part, .. }
        | BackupError::Missing { part }
        | BackupError::Unreadable { part, .. }
        | BackupError::OtherFormat { part, .. }) = problem
        else {
            return true;
        };
        let requested = part.rsplit('/').next().and_then(begun_ms);
        let newest = self.newest().and_then(|manifest| begun_ms(&manifest.id));
        requested.zip(newest).is_none_or(|(requested, newest)| requested >= newest)
    }
}
