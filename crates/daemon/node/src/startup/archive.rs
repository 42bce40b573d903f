//! Opens the archive and starts the archiver.

use std::time::Duration;

use crate::config::Config;
use crate::tasks::Tasks;
use crate::{Links, NodeError};
use counterfoil_replication::Replica;
use counterfoil_replication::archive::{Archiver, ArchiverOptions};
use counterfoil_replication::backup::BackupManager;
use counterfoil_store::Disk;
use counterfoil_store::archive::Archive;
use counterfoil_store::engine::Pruner;
use counterfoil_store::engine::Readers;
use counterfoil_store::identity::ClusterId;

/// Opens the configured archive, or the one that replaces it.
pub fn open_archive(config: &Config, links: &Links) -> Result<Archive, NodeError> {
    match links.archive_vault.clone().filter(|_| config.archive.is_on()) {
        Some(vault) => Ok(config.archive.open_in(vault)),
        None => Ok(config.archive.open()?),
    }
}

/// Starts the archiver, if an archive target is configured.
pub fn spawn_archiver(
    parts: &Tasks,
    config: &Config,
    (cluster, disk): (ClusterId, &Disk),
    replica: &Replica,
    readers: &Readers,
    pruner: Pruner,
    backups: Option<BackupManager>,
) -> Option<Archiver> {
    let archive = &config.archive;
    if !archive.is_on() {
        if !readers.archive.volumes().is_empty() {
            tracing::warn!("the ledger has archived history, but archive.target is not set; this node cannot read it");
        }
        return None;
    }
    let options = ArchiverOptions {
        target: archive.target.clone(),
        second_target: archive.second_target.clone(),
        scrub: archive.scrub(),
        backups,
        volume_bytes: archive.volume_mib << 20,
        keep_bytes: archive.keep_mib << 20,
        keep_time: Duration::from_secs(archive.keep_hours * 60 * 60),
        cluster,
        disk: disk.clone(),
        data_dir: config.node.data_dir.clone(),
    };
    let archiver = Archiver::new(options, replica.clone(), readers.clone(), pruner)?;
    let (uploader, pruner) = (archiver.clone(), archiver.clone());
    parts.infallible_task("archive uploader", async move { uploader.upload_loop().await });
    parts.infallible_task("archive pruner", async move { pruner.prune_loop().await });
    let scrubber = archiver.clone();
    parts.infallible_task("archive scrub", async move { scrubber.scrub_loop().await });
    Some(archiver)
}

/// Starts tracking the real ages of events, by which backups and command ids expire. It runs without a target too, so
/// that the ages are known when one is added.
pub fn spawn_age_tracker(parts: &Tasks, config: &Config, disk: &Disk, replica: &Replica) {
    let replica = replica.clone();
    let disk = disk.clone();
    let data_dir = config.node.data_dir.clone();
    parts.infallible_task("age tracker", async move { replica.track_event_ages(&disk, &data_dir).await });
}
