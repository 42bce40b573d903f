//! Runs the jobs that are queued on this node, one at a time in each lane.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::BackupManager;
use crate::backup::work::{Job, Lane, Work};
use counterfoil_machine::{self as machine, Instant};
use counterfoil_store::backup::{BackupError, Control};

/// The pause after each job, which avoids a busy loop when jobs fail immediately.
pub(super) const JOB_PAUSE: Duration = Duration::from_millis(100);

impl BackupManager {
    /// Runs the jobs queued on this node, retention and the scrub, until the node stops.
    pub async fn work(&self) {
        tokio::join!(
            self.work_in(Lane::Long),
            self.work_in(Lane::Incremental),
            self.retention_loop(),
            self.scrub_loop()
        );
    }

    /// Cancels the running jobs. Called when the node shuts down.
    pub fn stop(&self) {
        self.shared.scrub.stop();
        self.manager_state().retention.stop();
        for (_, control) in self.manager_state().work.values() {
            control.stop();
        }
    }

    async fn work_in(&self, lane: Lane) {
        let limit = &self.shared.limit;
        let jobs = self.shared.replica.backup_jobs();
        loop {
            let Job { work, backup } = jobs.next(lane).await;
            let control = Arc::new(match lane {
                Lane::Long => limit.background_job(),
                Lane::Incremental => limit.priority_job(),
            });
            self.manager_state().work.insert(lane, (work.clone(), control.clone()));
            let begun = Instant::now();
            let done = match work.clone() {
                Work::BackUp(kind) => self.back_up(kind, backup.clone(), &control).await,
                Work::Check(id, depth) => {
                    let check = move |manager: &Self, control: &Control| {
                        manager.check(&manager.read_catalogue()?, &id, depth, control)
                    };
                    self.blocking(&control, check).await
                }
            };
            self.manager_state().work.remove(&lane);
            match done {
                Ok(()) => {
                    let (bytes, took) = (control.bytes(), begun.elapsed());
                    tracing::info!(%work, bytes, ?took, "backup job finished");
                    jobs.failures.resolve(lane);
                }
                Err(error) => self.record_failure(Some(lane), &work.to_string(), &backup, &error),
            }
            self.shared.changed.notify_one();
            sleep(JOB_PAUSE).await;
        }
    }

    /// Runs a blocking step of a job.
    pub(super) async fn blocking<T: Send + 'static>(
        &self,
        control: &Arc<Control>,
        step: impl FnOnce(&Self, &Control) -> Result<T, BackupError> + Send + 'static,
    ) -> Result<T, BackupError> {
        let (manager, control) = (self.clone(), Arc::clone(control));
        machine::blocking(move || step(&manager, &control)).await.unwrap_or(Err(BackupError::Stopped))
    }
}
