//! Lists the backups in a vault.

use super::BackupError;
use super::manifest::Manifest;
use super::plan::Catalogue;
use super::vault::{MANIFESTS, Vault};
use crate::identity::ClusterId;

/// Returns the complete backups in a vault, optionally only those of one cluster. Also returns an error for each
/// invalid manifest and for each missing parent manifest. Manifests in `cached` are not read again, because manifests
/// are immutable.
///
/// # Errors
/// Returns [`BackupError::Target`], or [`BackupError::Key`] if no manifest can be decrypted.
pub fn read_catalogue(
    vault: &dyn Vault,
    cluster: Option<ClusterId>,
    cached: &Catalogue,
) -> Result<(Catalogue, Vec<BackupError>), BackupError> {
    let (mut backups, mut problems) = (Vec::new(), Vec::new());
    let mut read = 0;
    let all = vault.list(MANIFESTS)?;
    for listed in &all {
        let id = listed.name.strip_prefix(MANIFESTS).and_then(|rest| rest.strip_prefix('/')).unwrap_or_default();
        let manifest = match cached.find(id) {
            Some(manifest) => Ok(manifest.clone()),
            None => match vault.get(&listed.name) {
                // The manifest was deleted after the listing.
                Ok(None) => continue,
                Ok(Some(bytes)) => Manifest::decode(&listed.name, &bytes),
                Err(error @ BackupError::Target { .. }) => return Err(error),
                Err(error) => Err(error),
            },
        };
        read += usize::from(manifest.is_ok());
        match manifest {
            Ok(manifest) if cluster.is_none_or(|cluster| manifest.cluster() == Some(cluster)) => backups.push(manifest),
            Ok(_) => {}
            Err(error) => problems.push(error),
        }
    }
    // Report a wrong encryption key only if no manifest could be read. If the key decrypted another manifest, the key
    // is right, and a manifest that does not match it is corrupt.
    if let Some(wrong) =
        problems.iter().find(|problem| matches!(problem, BackupError::Key { .. })).filter(|_| read == 0)
    {
        return Err(wrong.clone());
    }
    let catalogue = Catalogue::new(backups);
    let mut missing: Vec<String> = catalogue.missing().map(|(parent, _)| Manifest::object(parent)).collect();
    missing.sort_unstable();
    missing.dedup();
    // Do not report a manifest as missing if the vault lists it but it could not be loaded: that manifest is corrupt,
    // or has just been deleted.
    missing.retain(|part| all.iter().all(|listed| listed.name != *part));
    problems.extend(missing.into_iter().map(|part| BackupError::Missing { part }));
    Ok((catalogue, problems))
}
