//! The backup manager of one node: it polls the backup target, assigns jobs and runs them.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::failures::Failure;
use super::hold::Hold;
use super::log::RaftLog;
use super::manager_state::ManagerState;
use super::schedule::{Schedule, ScheduleInput};
use super::work::{DeclineReason, Job, Work};
use crate::clock::Clock;
use crate::errors::ReadError;
use crate::health::status::Role;
use crate::replica::Replica;
use crate::transport::peers::Client;
use crate::transport::wire;
use crate::types::{Node, NodeId};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;
use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::backup::check::{self, Depth, Finding, Scratch, Survey, check_parts};
use counterfoil_store::backup::plan::Catalogue;
use counterfoil_store::backup::retention::{self, RetentionPolicy};
use counterfoil_store::backup::vault::{CHECKS, MANIFESTS, Vault};
use counterfoil_store::backup::write::{BackupSpec, Origin, Point, abandon, write};
use counterfoil_store::backup::{BackupError, Control, Kind, Manifest, read_catalogue};
use counterfoil_store::engine::Readers;
use counterfoil_store::identity::{self, ClusterId};
use counterfoil_store::snapshot::{Outbox, SnapshotMeta};
use counterfoil_store::{Disk, StoreError};

/// Interval between polls of the target.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// How long the leader waits for the result of an assigned job before it assigns the job again.
const REASSIGN_AFTER: Duration = Duration::from_secs(60);

/// A follower that lags by more entries than this is assigned no jobs.
const LAG_MAX: u64 = 10_000;

/// Settings of the backup manager.
#[derive(Debug, Clone)]
pub struct BackupManagerOptions {
    /// The storage for backups.
    pub vault: Arc<dyn Vault>,
    /// The target's name, for display.
    pub target: String,
    /// The backup schedule.
    pub schedule: Schedule,
    /// The retention policy.
    pub keep: RetentionPolicy,
    /// Rate limit in bytes per second; zero means unlimited.
    pub bytes_per_second_max: u64,
    /// Maximum size of the log retained for a backup, in bytes.
    pub log_bytes_max: u64,
    /// A scratch directory for test restores, removed after each one.
    pub scratch: PathBuf,
    /// The approximate size limit, in bytes, for the state that a test restore builds in memory. A larger state is not
    /// built.
    pub trial_state_bytes_max: u64,
    /// The disk that holds the scratch directory.
    pub disk: Disk,
}

/// The reason a job was not started.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// This node declined the job.
    #[error(transparent)]
    Declined(#[from] DeclineReason),
}

/// The status of the backups, as seen by one node.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct BackupStatus {
    /// The backup target.
    pub target: String,
    /// Number of complete backups in the target.
    pub backups: usize,
    /// The id of the newest verified backup, and the time since it started.
    pub newest_good: Option<(String, Duration)>,
    /// The fraction of events that the last test restore recovered.
    pub recovery_rate: Option<f64>,
    /// A problem that needs an operator's attention.
    pub alarm: Option<String>,
    /// The job running on this node, and the bytes it has transferred.
    pub work: Option<(String, u64)>,
    /// The last unresolved failure on this node.
    pub last_problem: Option<String>,
    /// The index of the first log entry retained for a backup.
    pub held_from: Option<u64>,
}

#[derive(Debug)]
struct ManagerInner {
    options: BackupManagerOptions,
    replica: Replica,
    readers: Readers,
    cluster: ClusterId,
    hold: Hold,
    manager_state: Mutex<ManagerState>,
    changed: Notify,
    /// Held while the target is read for a client's request.
    listing: Arc<tokio::sync::Mutex<()>>,
}

/// Schedules, runs and monitors backups. Cheap to clone.
#[derive(Debug, Clone)]
pub struct BackupManager {
    shared: Arc<ManagerInner>,
}

impl BackupManager {
    /// Starts accepting jobs. The node must run [`Self::poll_target`], [`Self::work`] and [`Self::purge_log_loop`].
    #[must_use]
    pub fn new(options: BackupManagerOptions, cluster: ClusterId, replica: Replica, readers: Readers) -> Self {
        replica.backup_jobs().open(identity::NodeId(replica.status().node));
        let hold = Hold::new(options.log_bytes_max);
        let (manager_state, changed, listing) = (Mutex::default(), Notify::new(), Arc::default());
        let inner = ManagerInner { options, replica, readers, cluster, hold, manager_state, changed, listing };
        Self { shared: Arc::new(inner) }
    }

    fn manager_state(&self) -> MutexGuard<'_, ManagerState> {
        self.shared.manager_state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn clock(&self) -> &Clock {
        self.shared.replica.clock()
    }

    /// Periodically purges the log entries that no backup needs, until the node stops.
    ///
    /// # Errors
    /// Returns a fault if Raft has stopped.
    pub async fn purge_log_loop(&self) -> Result<(), crate::Fault> {
        self.shared.replica.purge_log_loop(&self.shared.hold).await
    }

    /// Polls the target in a loop, retains the log for the next backup and, on the leader, assigns jobs that are due.
    pub async fn poll_target(&self) {
        loop {
            let manager = self.clone();
            match machine::blocking(move || manager.refresh()).await {
                Ok(Ok(())) => {
                    self.hold();
                    self.adjust_rate_limit();
                    self.assign_due_job().await;
                }
                Ok(Err(error)) => {
                    self.record_failure("listing of backups", "", &error);
                    self.manager_state().unreadable.get_or_insert_with(|| (Instant::now(), String::new())).1 =
                        error.to_string();
                }
                // The node is stopping.
                Err(_) => return,
            }
            let _ = timeout(POLL_INTERVAL, self.shared.changed.notified()).await;
        }
    }

    fn record_failure(&self, work: &str, backup: &str, error: &BackupError) {
        // An orderly shutdown is not a failure.
        if matches!(error, BackupError::Stopped) {
            return;
        }
        let (backup, reason, at_ms) = (backup.to_owned(), error.to_string(), self.clock().best_effort_ms());
        let failure = Failure { backup, work: work.to_owned(), reason, at_ms, stands: true };
        if self.shared.replica.backup_jobs().failures.note(failure) {
            tracing::error!(%error, what = work, "backup job failed");
        }
    }

    /// Returns the recent failures of all nodes that respond, starting with this node's.
    pub async fn failures(&self) -> Vec<(NodeId, Failure)> {
        let replica = &self.shared.replica;
        let own = replica.backup_jobs().failures.all().into_iter().map(|failure| (replica.status().node, failure));
        own.chain(replica.peer_backup_failures().await).collect()
    }

    /// Removes the leftovers of backups that failed while the target was unavailable.
    fn clear_abandoned(&self, catalogue: &Catalogue) {
        let vault = self.shared.options.vault.as_ref();
        let abandoned = self.manager_state().abandoned.clone();
        // If the backup has a manifest, it did complete and only the target's response was lost, so keep it.
        let is_settled = |id: &&String| catalogue.find(id).is_some() || abandon(vault, id).is_ok();
        for id in abandoned.iter().filter(is_settled) {
            self.manager_state().abandoned.remove(id);
        }
    }

    /// Refreshes the cached contents of the target. Blocks.
    fn refresh(&self) -> Result<(), BackupError> {
        let vault = self.shared.options.vault.as_ref();
        let old = self.manager_state().catalogue.clone();
        let (catalogue, problems) = read_catalogue(vault, Some(self.shared.cluster), &old)?;
        let mut findings = self.manager_state().findings.clone();
        findings.retain(|id, _| catalogue.find(id).is_some());
        for listed in vault.list(CHECKS)? {
            let Some(id) = listed.name.strip_prefix(CHECKS).and_then(|rest| rest.strip_prefix('/')) else { continue };
            let old = findings.get(id).is_some_and(|(written, _)| *written == listed.written_ms);
            if catalogue.find(id).is_some()
                && !old
                && let Some(finding) = Finding::load(vault, id)?
            {
                findings.insert(id.to_owned(), (listed.written_ms, finding));
            }
        }
        self.clear_abandoned(&catalogue);
        let mut manager_state = self.manager_state();
        manager_state.compare(&catalogue);
        manager_state.unreadable = None;
        manager_state.problems = problems.iter().map(ToString::to_string).collect();
        manager_state.catalogue = catalogue;
        manager_state.findings = findings;
        manager_state.seen = true;
        Ok(())
    }

    /// Retains the log from the end of the newest backup.
    fn hold(&self) {
        let next = self.manager_state().catalogue.newest().map(|newest| newest.end.next_index());
        match next.filter(|_| !self.shared.options.schedule.is_empty()) {
            Some(next) => self.shared.hold.keep_from(next),
            // No entries need to be retained: either no backups are scheduled, or none exists yet and the first backup
            // starts from a snapshot.
            None => self.shared.hold.release(),
        }
    }

    fn log_near_limit(&self) -> bool {
        self.shared.hold.is_near_limit(self.shared.replica.log_bytes())
    }

    /// Lifts the rate limit of the running job while the retained log approaches its size limit.
    fn adjust_rate_limit(&self) {
        if let Some((_, control)) = &self.manager_state().work {
            control.unthrottled(self.log_near_limit());
        }
    }

    async fn assign_due_job(&self) {
        let published = *self.shared.replica.published().borrow();
        if !self.shared.replica.leadership().borrow().serving || published.sequence == Sequence(0) {
            return;
        }
        let Some(now_ms) = self.clock().now_ms() else { return };
        let due = {
            let manager_state = self.manager_state();
            let findings = manager_state.findings();
            let log_near_limit = self.log_near_limit();
            let seen =
                ScheduleInput { catalogue: &manager_state.catalogue, findings: &findings, log_near_limit, now_ms };
            let due = self.shared.options.schedule.due(&seen);
            let assigned = |work: &Work| {
                manager_state
                    .assigned
                    .as_ref()
                    .is_some_and(|(assigned, _, at)| assigned == work && at.elapsed() < REASSIGN_AFTER)
            };
            due.filter(|work| !assigned(work))
        };
        let Some(work) = due else { return };
        match self.run(work.clone()).await {
            Ok((node, backup)) => {
                tracing::info!(%work, node, backup, "assigned backup job");
                self.manager_state().assigned = Some((work, node, Instant::now()));
            }
            Err(error) => tracing::warn!(%work, %error, "no node accepted the backup job"),
        }
    }

    /// Starts a job: on a follower if this node is the leader and a follower accepts it, otherwise on this node.
    /// Returns the node that runs the job and the id of the backup being created or checked.
    ///
    /// # Errors
    /// Returns [`RunError`] if no node accepts the job.
    pub async fn run(&self, work: Work) -> Result<(NodeId, String), RunError> {
        let status = self.shared.replica.status();
        if status.role == Role::Leader {
            let last = status.last.map_or(0, |last| last.0);
            let near = |matched: Option<u64>| matched.is_some_and(|matched| last.saturating_sub(matched) <= LAG_MAX);
            let followers = status.members.iter().filter(|(id, _)| **id != status.node);
            let mut eligible: Vec<(NodeId, Node)> = followers
                .filter(|(_, peer)| near(peer.matched.map(|matched| matched.0)))
                .map(|(id, peer)| (*id, peer.node.clone()))
                .collect();
            // Prefer the node that was assigned the previous job: if that node is still running this job, it will not
            // start a duplicate.
            let before = self.manager_state().assigned.as_ref().map(|(_, node, _)| *node);
            eligible.sort_by_key(|(id, _)| (Some(*id) != before, *id));
            for (id, node) in eligible {
                match self.assign(id, &node, &work).await {
                    Ok(backup) => return Ok((id, backup)),
                    Err(reason) => tracing::info!(node = id, %work, reason, "follower did not accept the backup job"),
                }
            }
        }
        let now_ms = self.clock().wait_ms(self.shared.replica.shared.peers.config().call_timeout).await;
        match self.shared.replica.backup_jobs().put(work, now_ms) {
            Ok(backup) | Err(DeclineReason::Duplicate { backup }) => Ok((status.node, backup)),
            Err(declined) => Err(declined.into()),
        }
    }

    /// Assigns a job to another node. Returns the id of the backup being created or checked.
    async fn assign(&self, id: NodeId, node: &Node, work: &Work) -> Result<String, String> {
        let peers = &self.shared.replica.shared.peers;
        let request =
            pb::AssignBackupWorkRequest { header: Some(peers.route(id).header()), work: Some(wire::backup_work(work)) };
        let request_peer = |mut client: Client| async move { client.assign_backup_work(request).await };
        let reply = peers
            .request_peer(id, node, peers.config().call_timeout, request_peer)
            .await
            .map_err(|error| error.to_string())?;
        if reply.accepted { Ok(reply.backup_id) } else { Err(reply.reason) }
    }

    /// Runs the jobs queued on this node, until the node stops.
    pub async fn work(&self) {
        loop {
            let job = self.shared.replica.backup_jobs().next().await;
            let (work, backup) = (job.work.clone(), job.backup.clone());
            let control = Arc::new(Control::with_rate_limit(self.shared.options.bytes_per_second_max));
            self.manager_state().work = Some((work.clone(), control.clone()));
            let begun = Instant::now();
            let done = self.run_job(job, control.clone()).await;
            self.manager_state().work = None;
            match done {
                Some(Ok(())) => {
                    let (bytes, took) = (control.bytes(), begun.elapsed());
                    tracing::info!(%work, bytes, ?took, "backup job finished");
                    self.shared.replica.backup_jobs().failures.resolve_all();
                }
                Some(Err(error)) => self.record_failure(&work.to_string(), &backup, &error),
                None => return,
            }
            self.shared.changed.notify_one();
            // Avoid a busy loop when jobs fail immediately.
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Cancels the running job. Called when the node shuts down.
    pub fn stop(&self) {
        if let Some((_, control)) = &self.manager_state().work {
            control.stop();
        }
    }

    /// Returns the applied position, which includes everything committed before this call.
    async fn point(&self) -> Result<Point, ReadError> {
        self.shared.replica.barrier().await?;
        let feature_level = self.shared.replica.state().read(counterfoil_core::Ledger::feature_level).await?;
        let (applied, digest) = self.shared.replica.digest().await?;
        let position = applied.position.unwrap_or_default();
        Ok(Point { position, sequence: applied.sequence, digest, feature_level })
    }

    /// Runs one job. Returns `None` if the node is stopping.
    async fn run_job(&self, job: Job, control: Arc<Control>) -> Option<Result<(), BackupError>> {
        let manager = self.clone();
        let kind = match job.work {
            Work::BackUp(kind) => kind,
            Work::Check(id, depth) => {
                let check = move || manager.check(&manager.read_catalogue()?, &id, depth, &control);
                return machine::blocking(check).await.ok();
            }
        };
        // The order matters: retain the log, open the snapshot, then choose the end point. This guarantees that the log
        // has every entry from the snapshot to the end point.
        let _writing = self.shared.hold.write();
        let snapshots = self.shared.replica.shared.apply.snapshots().clone();
        let image = match machine::blocking(move || snapshots.send_latest()).await.ok()? {
            Ok(image) => image,
            Err(error) => return Some(Err(error.into())),
        };
        let point = match self.point().await {
            Ok(point) => point,
            Err(error) => return Some(Err(BackupError::NotCaughtUp { reason: error.to_string() })),
        };
        let work = move || manager.back_up((kind, &job.backup), image.as_ref(), point, &control);
        machine::blocking(work).await.ok()
    }

    fn read_catalogue(&self) -> Result<Catalogue, BackupError> {
        let manager_state = self.manager_state().catalogue.clone();
        let (catalogue, _) =
            read_catalogue(self.shared.options.vault.as_ref(), Some(self.shared.cluster), &manager_state)?;
        self.manager_state().compare(&catalogue);
        Ok(catalogue)
    }

    /// Creates a backup, checks it, and removes expired backups.
    fn back_up(
        &self,
        (kind, id): (Kind, &str),
        image: Option<&(SnapshotMeta, Outbox)>,
        end: Point,
        control: &Control,
    ) -> Result<(), BackupError> {
        let made = self.write(&self.verified_backups(control)?, (kind, id), image, end, control)?;
        let catalogue = self.read_catalogue()?;
        self.check(&catalogue, &made.id, Depth::Parts, control)?;
        self.remove_expired(&catalogue)
    }

    /// Returns the backups that a new backup may build on. First checks each existing backup that has no check result
    /// because its job was interrupted. If such a backup were corrupt, a new backup built on it would pass verification
    /// but could not be restored.
    fn verified_backups(&self, control: &Control) -> Result<Catalogue, BackupError> {
        let (catalogue, mut unusable) = (self.read_catalogue()?, Vec::new());
        for Manifest { id, .. } in &catalogue.backups {
            let cached = self.manager_state().findings.get(id).map(|(_, finding)| finding.clone());
            let load = || Finding::load(self.shared.options.vault.as_ref(), id);
            let is_intact = match cached.map_or_else(load, |finding| Ok(Some(finding)))? {
                Some(finding) => finding.problem.is_none(),
                None if injected_bugs::is_active(Bug::BackupParentUnverified) => true,
                None => match self.check(&catalogue, id, Depth::Parts, control) {
                    Err(error @ (BackupError::Target { .. } | BackupError::Stopped)) => return Err(error),
                    checked => checked.is_ok(),
                },
            };
            unusable.extend((!is_intact).then_some(id.as_str()));
        }
        Ok(catalogue.restorable(|id| unusable.contains(&id)))
    }

    fn write(
        &self,
        catalogue: &Catalogue,
        (kind, id): (Kind, &str),
        image: Option<&(SnapshotMeta, Outbox)>,
        end: Point,
        control: &Control,
    ) -> Result<Manifest, BackupError> {
        let ManagerInner { options, replica, readers, cluster, .. } = self.shared.as_ref();
        let node = identity::NodeId(replica.status().node);
        let log = RaftLog(replica.shared.log.clone());
        let origin = Origin { cluster: *cluster, node, image, journal: &readers.journal, log: &log };
        let now_ms = || self.clock().best_effort_ms();
        let order = |kind| BackupSpec {
            id: id.to_owned(),
            kind,
            newest: catalogue.newest(),
            full: catalogue.newest_full(),
            end,
            now_ms: &now_ms,
        };
        let made = match write(options.vault.as_ref(), &origin, &order(kind), control) {
            Err(error @ BackupError::LogPurged { .. }) if kind == Kind::Incremental => {
                tracing::warn!(%error, "cannot create an incremental backup; creating a differential backup instead");
                write(options.vault.as_ref(), &origin, &order(Kind::Differential), control)
            }
            made => made,
        };
        if made.is_err() {
            self.manager_state().abandoned.insert(id.to_owned());
        }
        // Stop the node if its own files are corrupt. It cannot create backups until the next startup has repaired the
        // files from other nodes.
        if let Err(BackupError::Store(error @ StoreError::Corrupt { .. })) = &made
            && replica.status().members.len() > 1
        {
            replica.shared.apply.faults().report_read_error(error.clone());
        }
        made
    }

    /// Checks a backup and stores the result in the target.
    fn check(&self, catalogue: &Catalogue, id: &str, depth: Depth, control: &Control) -> Result<(), BackupError> {
        let BackupManagerOptions { vault, scratch, disk, trial_state_bytes_max, .. } = &self.shared.options;
        let vault = vault.as_ref();
        let manifest = catalogue.find(id).ok_or_else(|| BackupError::Unknown { id: id.to_owned() })?;
        let begun = Instant::now();
        let checked = match depth {
            Depth::Parts => check_parts(vault, manifest, control).map(|()| false),
            Depth::Trial => {
                let scratch = Scratch { scratch_dir: scratch, disk, state_bytes_max: *trial_state_bytes_max };
                check::trial(vault, catalogue, id, scratch, control)
            }
        };
        let log_applied = matches!(checked, Ok(true));
        let (problem, kept) = match checked {
            Ok(_) => (None, manifest.end.sequence),
            Err(error) if error.is_corruption() || matches!(error, BackupError::NotRestorable { .. }) => {
                let survey = check::survey(vault, catalogue, control)?;
                self.note(catalogue, &survey)?;
                (Some(error), survey.newest.map_or(0, |mark| mark.sequence))
            }
            Err(error) => return Err(error),
        };
        let took_ms = u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX);
        let finding = Finding { took_ms, log_applied, ..self.finding(manifest, depth, problem.as_ref(), kept) };
        finding.store(vault)?;
        problem.map_or(Ok(()), Err)
    }

    /// Stores a check result for each corrupt backup, so that no later backup builds on it.
    fn note(&self, catalogue: &Catalogue, survey: &Survey) -> Result<(), BackupError> {
        let kept = survey.newest.map_or(0, |mark| mark.sequence);
        for (id, problem) in &survey.corrupt_backups {
            if let Some(manifest) = catalogue.find(id) {
                self.finding(manifest, Depth::Parts, Some(problem), kept).store(self.shared.options.vault.as_ref())?;
            }
        }
        Ok(())
    }

    /// Builds the result of a check that just finished. Events up to sequence `kept` are recoverable.
    fn finding(&self, manifest: &Manifest, depth: Depth, problem: Option<&BackupError>, kept: u64) -> Finding {
        Finding {
            backup: manifest.id.clone(),
            depth,
            at_ms: self.clock().best_effort_ms(),
            took_ms: 0,
            problem: problem.map(ToString::to_string),
            log_applied: false,
            events: manifest.end.sequence,
            events_lost: manifest.end.sequence.saturating_sub(kept),
        }
    }

    /// Removes expired backups. While cluster time is unknown, the removal is left to the next backup job.
    fn remove_expired(&self, catalogue: &Catalogue) -> Result<(), BackupError> {
        let Some(now_ms) = self.clock().now_ms() else { return Ok(()) };
        let vault = self.shared.options.vault.as_ref();
        let mut good = Vec::new();
        for manifest in &catalogue.backups {
            if Finding::load(vault, &manifest.id)?.is_some_and(|finding| finding.problem.is_none()) {
                good.push(manifest.id.clone());
            }
        }
        let found_good = |manifest: &Manifest| good.contains(&manifest.id);
        for manifest in retention::expired(catalogue, found_good, self.shared.options.keep, now_ms) {
            tracing::info!(backup = manifest.id, "removing expired backup");
            retention::remove(vault, manifest)?;
        }
        let listed: Vec<String> = vault.list(MANIFESTS)?.into_iter().map(|listed| listed.name).collect();
        let is_listed = |id: &str| listed.contains(&Manifest::object(id));
        retention::remove_unfinished(vault, is_listed, now_ms).map(drop)
    }

    /// Reads the target. Returns the complete backups with their check results, and errors from reading manifests.
    ///
    /// # Errors
    /// Returns a [`BackupError`] if the target cannot be read or the node is stopping.
    pub async fn list(&self) -> Result<(Vec<(Manifest, Option<Finding>)>, Vec<String>), BackupError> {
        let manager = self.clone();
        // The thread holds the lock, so that requests to a stalled target block only one thread, even if they time out.
        let listing = Arc::clone(&self.shared.listing).lock_owned().await;
        let refresh = move || {
            let _listing = listing;
            manager.refresh()
        };
        machine::blocking(refresh).await.unwrap_or(Err(BackupError::Stopped))?;
        let manager_state = self.manager_state();
        let found = |manifest: &Manifest| manager_state.findings.get(&manifest.id).map(|(_, finding)| finding.clone());
        let backups =
            manager_state.catalogue.backups.iter().map(|manifest| (manifest.clone(), found(manifest))).collect();
        Ok((backups, manager_state.problems.clone()))
    }

    /// Returns the backup status as of the last read of the target.
    #[must_use]
    pub fn status(&self) -> BackupStatus {
        let manager_state = self.manager_state();
        let ManagerState { catalogue, work, problems, .. } = &*manager_state;
        let (findings, now_ms) = (manager_state.findings(), self.clock().best_effort_ms());
        let seen = ScheduleInput { catalogue, findings: &findings, log_near_limit: false, now_ms };
        let found_good = |id: &str| findings.iter().any(|finding| finding.backup == id && finding.problem.is_none());
        let restorable = seen.restorable();
        let mut past = restorable.backups.iter().filter(|manifest| seen.is_past(manifest.begun_ms));
        let newest_good = past.rfind(|manifest| found_good(&manifest.id));
        let age = |begun_ms: u64| Duration::from_millis(now_ms.saturating_sub(begun_ms));
        let trials = findings.iter().filter(|finding| finding.depth == Depth::Trial && seen.is_past(finding.at_ms));
        // No backup can be overdue before the first event.
        let begun = manager_state.seen && self.shared.replica.published().borrow().sequence > Sequence(0);
        let alarm = begun.then(|| self.shared.options.schedule.alarm(&seen)).flatten();
        BackupStatus {
            target: self.shared.options.target.clone(),
            backups: catalogue.backups.len(),
            newest_good: newest_good.map(|manifest| (manifest.id.clone(), age(manifest.begun_ms))),
            recovery_rate: trials.max_by_key(|finding| finding.at_ms).map(Finding::recovery_rate),
            alarm: manager_state
                .target_alarm(self.shared.options.schedule.grace)
                .or(problems.first().cloned())
                .or(alarm),
            work: work.as_ref().map(|(work, control)| (work.to_string(), control.bytes())),
            last_problem: self.shared.replica.backup_jobs().failures.unresolved().map(|failure| failure.text()),
            held_from: self.shared.hold.from().map(|from| from.0),
        }
    }
}
