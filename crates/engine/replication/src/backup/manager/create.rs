//! The job that creates a backup: it selects the parent, and writes and checks the backup.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::worker::JOB_PAUSE;
use super::{BackupManager, ManagerInner};
use crate::backup::log::RaftLog;
use crate::backup::work::{Lane, Work};
use crate::errors::ReadError;
use counterfoil_core::types::LogIndex;
use counterfoil_machine::Instant;
use counterfoil_store::StoreError;
use counterfoil_store::backup::check::Depth;
use counterfoil_store::backup::plan::Catalogue;
use counterfoil_store::backup::write::{BackupSpec, Origin, Point, write};
use counterfoil_store::backup::{BackupError, Control, Kind, Manifest};
use counterfoil_store::identity::NodeId;

/// How long a backup waits for the snapshot that follows a raise of the feature level.
const SNAPSHOT_WAIT_MAX: Duration = Duration::from_secs(600);

impl BackupManager {
    /// Creates a backup, checks it, and triggers retention.
    pub(super) async fn back_up(&self, kind: Kind, id: String, control: &Arc<Control>) -> Result<(), BackupError> {
        let lane = Work::BackUp(kind).lane();
        // The order matters: select the parent, retain the log, open the snapshot, then choose the end point. This
        // guarantees that the end point is not before the parent's, even if the other lane completes a backup
        // meanwhile, and that the log has every entry from the snapshot to the end point.
        let parents = self.parents(lane, control).await?;
        self.wait_for_snapshot_after_raise(control).await?;
        let guard = self.shared.hold.write(lane);
        let snapshots = self.shared.replica.shared.apply.snapshots().clone();
        let image = self.blocking(control, move |_, _| Ok(snapshots.send_latest()?)).await?;
        let end = self.point().await.map_err(|error| BackupError::NotCaughtUp { reason: error.to_string() })?;
        // Restoring a chain from before a raise would execute the old rules. A chain without its command ids would make
        // this backup depend on the archive.
        let follows_raise = parents.newest_full().is_some_and(|full| full.feature_level != end.feature_level);
        let kind = if follows_raise || parents.lacks_command_ids() { Kind::Full } else { kind };
        // The next backup will need the entries after this one's end. Normally they are retained from the end of an
        // existing backup. If there is no such backup yet, this job must retain them itself.
        let keep_from = parents.newest().is_none().then(|| LogIndex(end.position.index.0 + 1));
        let log = RaftLog { log: self.shared.replica.shared.log.clone(), guard, keep_from };
        let job = move |manager: &Self, control: &Control| {
            let ManagerInner { replica, readers, cluster, .. } = manager.shared.as_ref();
            let (cluster, node) = (*cluster, NodeId(replica.status().node));
            let origin = Origin { cluster, node, image: image.as_ref(), readers, log: &log };
            let now_ms = || manager.clock().best_effort_ms();
            let (newest, full) = (parents.newest(), parents.newest_full());
            let made = manager.write(&origin, &BackupSpec { id, kind, newest, full, end, now_ms: &now_ms }, control)?;
            let catalogue = manager.read_catalogue()?;
            manager.check(&catalogue, &made.id, Depth::Parts, control)?;
            manager.shared.backed_up.notify_one();
            Ok(())
        };
        self.blocking(control, job).await
    }

    /// Waits until the newest snapshot has the current feature level. After the time limit, an older image must do.
    async fn wait_for_snapshot_after_raise(&self, control: &Control) -> Result<(), BackupError> {
        let start = Instant::now();
        while self.shared.replica.is_snapshot_due_after_raise() && start.elapsed() < SNAPSHOT_WAIT_MAX {
            control.check()?;
            sleep(JOB_PAUSE).await;
        }
        Ok(())
    }

    /// Returns the backups that a new backup may build on.
    async fn parents(&self, lane: Lane, control: &Arc<Control>) -> Result<Catalogue, BackupError> {
        let verified = |lane| self.blocking(control, move |manager, control| manager.verified_backups(lane, control));
        let parents = verified(lane).await?;
        if lane == Lane::Long || parents.newest_full().is_some() {
            return Ok(parents);
        }
        // There is nothing to build on yet. Wait for the first full backup instead of starting a second one.
        let jobs = self.shared.replica.backup_jobs();
        let first = jobs.current(Lane::Long);
        while first.is_some() && jobs.current(Lane::Long) == first {
            sleep(JOB_PAUSE).await;
        }
        verified(Lane::Long).await
    }

    /// Returns the applied position, which includes everything committed before this call.
    async fn point(&self) -> Result<Point, ReadError> {
        self.shared.replica.barrier().await?;
        let levels = |ledger: &counterfoil_core::Ledger| (ledger.feature_level(), ledger.format_level());
        let (feature_level, format_level) = self.shared.replica.state().read(levels).await?;
        let (applied, digest) = self.shared.replica.digest().await?;
        let position = applied.position.unwrap_or_default();
        Ok(Point { position, sequence: applied.sequence, digest, feature_level, format_level })
    }

    fn write(&self, origin: &Origin<'_>, spec: &BackupSpec<'_>, control: &Control) -> Result<Manifest, BackupError> {
        let ManagerInner { options, replica, .. } = self.shared.as_ref();
        let made = write(options.vault.as_ref(), origin, spec, control);
        if made.is_err() {
            self.manager_state().abandoned.insert(spec.id.clone());
        }
        // If the node's own files are corrupt, it cannot create backups until a restart has repaired the files from
        // other nodes. So stop the node, unless it is the only member.
        if let Err(BackupError::Store(error @ StoreError::Corrupt { .. })) = &made
            && replica.status().members.len() > 1
        {
            replica.shared.apply.faults().report_read_error(error.clone());
        }
        made
    }
}
