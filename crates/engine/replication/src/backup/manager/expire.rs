//! Runs retention after each backup. Its checks can take hours, so it runs concurrently with the jobs.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::worker::JOB_PAUSE;
use super::{BackupManager, ManagerInner};
use crate::backup::work::Lane;
use counterfoil_machine::Instant;
use counterfoil_store::backup::retention::Retention;
use counterfoil_store::backup::{BackupError, Control, Manifest};

/// The interval at which a failed run is repeated without a new backup, which another node may take.
const RETRY_INTERVAL: Duration = Duration::from_secs(10 * 60);

impl BackupManager {
    pub(super) async fn retention_loop(&self) {
        loop {
            let has_failed = self.manager_state().retention_failure.is_some();
            let retry_after = RETRY_INTERVAL.min(self.shared.options.scrub.interval);
            if timeout(retry_after, self.shared.backed_up.notified()).await.is_err() && !has_failed {
                continue;
            }
            self.wait_for_incremental_backup().await;
            let control = Arc::new(self.shared.limit.background_job());
            self.manager_state().retention = Arc::clone(&control);
            let error = self.blocking(&control, Self::remove_expired).await.err();
            if let Some(error) = error.as_ref().filter(|error| !matches!(error, BackupError::Stopped)) {
                tracing::warn!(%error, "failed to remove expired backups");
            }
            let since = self.manager_state().retention_failure.as_ref().map_or_else(Instant::now, |(since, _)| *since);
            self.manager_state().retention_failure = error.map(|error| (since, error));
            self.shared.changed.notify_one();
        }
    }

    /// Waits for the incremental backup in progress, whose parent a new full backup may have made expire.
    async fn wait_for_incremental_backup(&self) {
        let jobs = self.shared.replica.backup_jobs();
        let running = jobs.current(Lane::Incremental);
        while running.is_some() && jobs.current(Lane::Incremental) == running {
            sleep(JOB_PAUSE).await;
        }
    }

    fn remove_expired(&self, control: &Control) -> Result<(), BackupError> {
        let ManagerInner { options, replica, readers, cluster, suspects, .. } = self.shared.as_ref();
        let Some(now_ms) = self.clock().now_ms() else { return Ok(()) };
        self.refresh()?;
        let catalogue = self.manager_state().catalogue.clone();
        let findings = self.manager_state().findings();
        let verified: BTreeSet<_> = findings.iter().filter(|it| it.problem.is_none()).map(|it| &it.backup).collect();
        let state = self.manager_state();
        let mut retired = state.ancestors.clone();
        let first_seen = state.first_seen.clone();
        drop(state);
        let last = replica.published().borrow().sequence;
        // A backup has the current state until the next event, so its real age counts from there.
        let has_age = |manifest: &Manifest, age_ms: u64| {
            let end = manifest.end.sequence();
            let next = if end == last { end } else { end.plus(1) };
            manifest.ended_ms.saturating_add(age_ms) <= now_ms
                && first_seen.get(&manifest.id).is_none_or(|seen| seen.elapsed() >= Duration::from_millis(age_ms))
                && replica.shared.ages.has_age(next, Duration::from_millis(age_ms))
        };
        let retention = Retention {
            vault: options.vault.as_ref(),
            suspects,
            cluster: *cluster,
            readers,
            policy: options.keep,
            is_verified: &|manifest| verified.contains(&manifest.id),
            has_age: &has_age,
            control,
        };
        retention.run(&catalogue)?;
        retired.retain(|ancestor| options.retired_timelines.contains(&ancestor.lineage.to_string()));
        if retired.is_empty() {
            return Ok(());
        }
        let remaining = self.read_catalogue()?;
        retired.iter().try_for_each(|ancestor| retention.retire(&remaining, ancestor))
    }
}
