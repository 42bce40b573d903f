//! The job that creates a backup: it selects the parent, writes and checks the backup, and removes expired backups.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio::time::sleep;

use super::worker::JOB_PAUSE;
use super::{BackupManager, ManagerInner};
use crate::backup::log::RaftLog;
use crate::backup::work::{Lane, Work};
use crate::errors::ReadError;
use counterfoil_core::types::LogIndex;
use counterfoil_store::StoreError;
use counterfoil_store::backup::check::{Depth, Finding};
use counterfoil_store::backup::plan::Catalogue;
use counterfoil_store::backup::retention;
use counterfoil_store::backup::vault::MANIFESTS;
use counterfoil_store::backup::write::{BackupSpec, Origin, Point, write};
use counterfoil_store::backup::{BackupError, Control, Kind, Manifest};
use counterfoil_store::identity::NodeId;

impl BackupManager {
    /// Creates a backup, checks it, and removes expired backups.
    pub(super) async fn back_up(&self, kind: Kind, id: String, control: &Arc<Control>) -> Result<(), BackupError> {
        let lane = Work::BackUp(kind).lane();
        // The order matters: select the parent, retain the log, open the snapshot, then choose the end point. This
        // guarantees that the end point is not before the parent's, even if the other lane completes a backup
        // meanwhile, and that the log has every entry from the snapshot to the end point.
        let parents = self.parents(lane, control).await?;
        let guard = self.shared.hold.write(lane);
        let snapshots = self.shared.replica.shared.apply.snapshots().clone();
        let image = self.blocking(control, move |_, _| Ok(snapshots.send_latest()?)).await?;
        let end = self.point().await.map_err(|error| BackupError::NotCaughtUp { reason: error.to_string() })?;
        // The next backup will need the entries after this one's end. Normally they are retained from the end of an
        // existing backup. If there is no such backup yet, this job must retain them itself.
        let keep_from = parents.newest().is_none().then(|| LogIndex(end.position.index.0 + 1));
        let log = RaftLog { log: self.shared.replica.shared.log.clone(), guard, keep_from };
        let job = move |manager: &Self, control: &Control| {
            let ManagerInner { replica, readers, cluster, .. } = manager.shared.as_ref();
            let (cluster, node) = (*cluster, NodeId(replica.status().node));
            let origin = Origin { cluster, node, image: image.as_ref(), journal: &readers.journal, log: &log };
            let now_ms = || manager.clock().best_effort_ms();
            let (newest, full) = (parents.newest(), parents.newest_full());
            let made = manager.write(&origin, BackupSpec { id, kind, newest, full, end, now_ms: &now_ms }, control)?;
            let catalogue = manager.read_catalogue()?;
            manager.check(&catalogue, &made.id, Depth::Parts, control)?;
            manager.remove_expired(lane)
        };
        self.blocking(control, job).await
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
        let feature_level = self.shared.replica.state().read(counterfoil_core::Ledger::feature_level).await?;
        let (applied, digest) = self.shared.replica.digest().await?;
        let position = applied.position.unwrap_or_default();
        Ok(Point { position, sequence: applied.sequence, digest, feature_level })
    }

    /// Writes a backup. If an incremental backup needs log entries that were purged, or records from an archive that is
    /// unavailable, writes a differential backup instead.
    fn write(&self, origin: &Origin<'_>, spec: BackupSpec<'_>, control: &Control) -> Result<Manifest, BackupError> {
        let ManagerInner { options, replica, .. } = self.shared.as_ref();
        let id = spec.id.clone();
        let made = match write(options.vault.as_ref(), origin, &spec, control) {
            Err(error @ (BackupError::LogPurged { .. } | BackupError::Store(StoreError::Archive { .. })))
                if spec.kind == Kind::Incremental =>
            {
                tracing::warn!(%error, "cannot create an incremental backup; creating a differential backup instead");
                write(options.vault.as_ref(), origin, &BackupSpec { kind: Kind::Differential, ..spec }, control)
            }
            made => made,
        };
        if made.is_err() {
            self.manager_state().abandoned.insert(id);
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

    /// Removes expired backups. The removal is left to the next backup job while cluster time is unknown, and while the
    /// other lane runs a job, which may read those backups or build on them.
    fn remove_expired(&self, lane: Lane) -> Result<(), BackupError> {
        let Some(now_ms) = self.clock().now_ms() else { return Ok(()) };
        let (vault, catalogue) = (self.shared.options.vault.as_ref(), self.read_catalogue()?);
        if self.manager_state().work.contains_key(&lane.other()) {
            return Ok(());
        }
        let mut good = BTreeSet::new();
        for manifest in &catalogue.backups {
            if Finding::load(vault, &manifest.id)?.is_some_and(|finding| finding.problem.is_none()) {
                good.insert(&manifest.id);
            }
        }
        let found_good = |manifest: &Manifest| good.contains(&manifest.id);
        for manifest in retention::expired(&catalogue, found_good, self.shared.options.keep, now_ms) {
            tracing::info!(backup = manifest.id, "removing expired backup");
            retention::remove(vault, manifest)?;
        }
        let listed: BTreeSet<String> = vault.list(MANIFESTS)?.into_iter().map(|listed| listed.name).collect();
        let is_listed = |id: &str| listed.contains(&Manifest::object(id));
        retention::remove_unfinished(vault, is_listed, now_ms).map(drop)
    }
}
