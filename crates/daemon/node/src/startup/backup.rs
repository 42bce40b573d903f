//! Opens the backup target and starts the backup manager.

use crate::config::Config;
use crate::tasks::Tasks;
use crate::{Links, NodeError};
use counterfoil_machine as machine;
use counterfoil_replication::Replica;
use counterfoil_replication::backup::{BackupManager, BackupManagerOptions};
use counterfoil_store::backup::objects::Timeouts;
use counterfoil_store::backup::retention::RetentionPolicy;
use counterfoil_store::engine::Readers;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::{Disk, TRIAL};

/// Milliseconds per day.
const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

/// Creates the backup manager, if a backup target is configured.
pub async fn open_backup_manager(
    config: &Config,
    links: &Links,
    cluster: ClusterId,
    replica: &Replica,
    readers: &Readers,
) -> Result<Option<BackupManager>, NodeError> {
    let backup = &config.backup;
    if !backup.is_on() {
        return Ok(None);
    }
    let (opening, supplied) = (backup.clone(), links.backup_vault.clone());
    let opened = machine::blocking(move || match supplied {
        Some(vault) => Ok(vault),
        None => opening.targets().open(Timeouts::BULK),
    });
    let vault = opened.await.map_err(|_| NodeError::Ended("task that opens the backup target"))??;
    let options = BackupManagerOptions {
        vault,
        target: backup.target.clone(),
        second_target: backup.second_target.clone(),
        scrub: backup.scrub(),
        schedule: backup.schedule()?,
        keep: RetentionPolicy { full: backup.keep_full as usize, ms: backup.keep_days * DAY_MS },
        bytes_per_second_max: backup.mib_per_second << 20,
        log_bytes_max: backup.log_mib << 20,
        data_dir: config.node.data_dir.clone(),
        scratch: config.node.data_dir.join(TRIAL),
        trial_state_bytes_max: backup.trial_state_mib << 20,
        retired_timelines: backup.retired_timelines.clone(),
        disk: Disk::real(),
    };
    Ok(Some(BackupManager::new(options, cluster, replica.clone(), readers.clone())))
}

pub fn spawn_backup_manager(parts: &Tasks, backup_manager: &BackupManager) {
    let poller = backup_manager.clone();
    parts.infallible_task("backup scheduler", async move { poller.poll_target().await });
    let worker = backup_manager.clone();
    parts.infallible_task("backup worker", async move { worker.work().await });
    let purger = backup_manager.clone();
    parts.task("log purger", async move { purger.purge_log_loop().await });
}
