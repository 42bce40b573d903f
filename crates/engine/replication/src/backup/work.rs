//! Backup jobs, and the short per-node queues in which they wait.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::Notify;

use super::failures::Failures;
use crate::replica::Replica;
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_store::backup::check::Depth;
use counterfoil_store::backup::{Kind, id_suffix, new_id};
use counterfoil_store::identity::{ClusterId, NodeId};

/// The task that a backup job performs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Work {
    /// Creates a backup, checks it, and removes expired backups.
    BackUp(Kind),
    /// Checks a backup.
    Check(String, Depth),
}

/// The reason for a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trigger {
    /// The schedule, which an equal job in progress satisfies.
    Schedule,
    /// A client, who requires a job that starts after the request.
    Request,
}

/// A sequence of jobs that a node runs one at a time. The two lanes run concurrently, so that an incremental backup
/// does not wait for a long job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lane {
    /// Full and differential backups, checks and test restores.
    Long,
    /// Incremental backups.
    Incremental,
}

impl Lane {
    /// Returns the lane that is not this one.
    #[must_use]
    pub fn other(self) -> Self {
        match self {
            Self::Long => Self::Incremental,
            Self::Incremental => Self::Long,
        }
    }
}

impl Work {
    /// Returns the lane that runs this task.
    #[must_use]
    pub fn lane(&self) -> Lane {
        if *self == Self::BackUp(Kind::Incremental) { Lane::Incremental } else { Lane::Long }
    }
}

impl std::fmt::Display for Work {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::BackUp(kind) => write!(f, "{kind} backup"),
            Self::Check(id, Depth::Parts) => write!(f, "check of backup {id}"),
            Self::Check(id, Depth::Trial) => write!(f, "test restore of backup {id}"),
        }
    }
}

/// Capacity of a lane's job queue. Further jobs are declined, and the leader retries.
const QUEUED_MAX: usize = 8;

/// An accepted job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Job {
    /// The task to perform.
    pub work: Work,
    /// The id of the backup being created or checked. A new backup gets its id on acceptance, so that the requester can
    /// identify it later.
    pub backup: String,
}

/// The reason a job was declined.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DeclineReason {
    /// No backup manager runs on this node.
    #[error("this node has no backup target in its configuration")]
    NoTarget,
    /// The same job is already running or queued.
    #[error("the same backup job is already running or queued on this node")]
    Duplicate {
        /// The id of the backup being created or checked.
        backup: String,
    },
    /// A new backup requires cluster time for its id.
    #[error("this node has not reached a majority of the voters, so it does not know the cluster's time")]
    TimeUnknown,
    /// The queue is full.
    #[error("too many backup jobs are queued on this node")]
    Busy,
}

#[derive(Debug, Default)]
struct QueueState {
    /// This node's id and cluster, once a backup manager runs on it.
    identity: Option<(NodeId, ClusterId)>,
    lanes: [LaneQueue; 2],
}

#[derive(Debug, Default)]
struct LaneQueue {
    queue: VecDeque<Job>,
    running: Option<Job>,
}

/// A node's queues of backup jobs.
#[derive(Debug, Default)]
pub struct BackupJobs {
    waiting: Mutex<QueueState>,
    queued: [Notify; 2],
    /// Recent job failures.
    pub failures: Failures,
    /// The current failure to write the ledger's record, by the position of the target.
    pub record_failures: Mutex<BTreeMap<usize, String>>,
}

impl Replica {
    /// Sets or clears the failure to write the ledger's record to a target, which the backup status then reports.
    pub fn set_record_failure(&self, target: usize, failure: Option<String>) {
        let mut failures = counterfoil_machine::lock(&self.backup_jobs().record_failures);
        match failure {
            Some(failure) => failures.insert(target, failure),
            None => failures.remove(&target),
        };
    }
}

impl BackupJobs {
    /// Returns the last unresolved failure of a job, or else that of the ledger's record.
    pub fn last_problem(&self) -> Option<String> {
        let of_record = counterfoil_machine::lock(&self.record_failures).values().next().cloned();
        self.failures.unresolved().map(|failure| failure.text()).or(of_record)
    }

    fn lock(&self) -> MutexGuard<'_, QueueState> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts accepting jobs.
    pub fn open(&self, node: NodeId, cluster: ClusterId) {
        self.lock().identity = Some((node, cluster));
    }

    /// Queues a job. `now_ms` is cluster time in milliseconds since the Unix epoch, if it is known. Returns the id of
    /// the backup being created or checked.
    ///
    /// # Errors
    /// Returns [`DeclineReason`] if the job cannot be queued.
    pub fn put(&self, work: Work, trigger: Trigger, now_ms: Option<u64>) -> Result<String, DeclineReason> {
        let (mut state, lane) = (self.lock(), work.lane());
        let (node, cluster) = state.identity.ok_or(DeclineReason::NoTarget)?;
        let waiting = &mut state.lanes[lane as usize];
        let may_have_started = trigger == Trigger::Schedule || injected_bugs::is_active(Bug::RunningBackupReused);
        let running = waiting.running.iter().filter(|_| may_have_started);
        if let Some(same) = running.chain(&waiting.queue).find(|job| job.work == work) {
            return Err(DeclineReason::Duplicate { backup: same.backup.clone() });
        }
        if waiting.queue.len() >= QUEUED_MAX {
            return Err(DeclineReason::Busy);
        }
        let backup = match &work {
            Work::BackUp(kind) => {
                new_id(*kind, node, now_ms.ok_or(DeclineReason::TimeUnknown)?) + id_suffix(cluster).as_str()
            }
            Work::Check(id, _) => id.clone(),
        };
        waiting.queue.push_back(Job { work, backup: backup.clone() });
        drop(state);
        self.queued[lane as usize].notify_one();
        Ok(backup)
    }

    /// Marks the lane's previous job as finished and waits for its next one.
    pub async fn next(&self, lane: Lane) -> Job {
        loop {
            {
                let waiting = &mut self.lock().lanes[lane as usize];
                waiting.running = waiting.queue.pop_front();
                if let Some(job) = &waiting.running {
                    return job.clone();
                }
            }
            self.queued[lane as usize].notified().await;
        }
    }

    /// Returns the job that the lane is running, or else the one that it will run next.
    #[must_use]
    pub fn current(&self, lane: Lane) -> Option<Job> {
        let waiting = &self.lock().lanes[lane as usize];
        waiting.running.as_ref().or(waiting.queue.front()).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_request_shares_a_queued_job_but_not_a_running_one() {
        let jobs = BackupJobs::default();
        jobs.open(NodeId(3), ClusterId(1));
        let request = |now_ms| jobs.put(Work::BackUp(Kind::Full), Trigger::Request, Some(now_ms));
        let first = request(1).expect("accepted");
        assert_eq!(request(2), Err(DeclineReason::Duplicate { backup: first.clone() }));
        jobs.next(Lane::Long).await;
        assert_ne!(request(3).expect("accepted"), first);
    }

    #[tokio::test]
    async fn job_queue_is_deduplicated_ordered_and_bounded() {
        let jobs = BackupJobs::default();
        let full = Work::BackUp(Kind::Full);
        assert_eq!(jobs.put(full.clone(), Trigger::Schedule, Some(1)), Err(DeclineReason::NoTarget));
        jobs.open(NodeId(3), ClusterId(1));
        assert_eq!(jobs.put(full.clone(), Trigger::Schedule, None), Err(DeclineReason::TimeUnknown));
        let backup = jobs.put(full.clone(), Trigger::Schedule, Some(1)).expect("accepted");
        let duplicate = Err(DeclineReason::Duplicate { backup: backup.clone() });
        assert_eq!(jobs.put(full.clone(), Trigger::Schedule, Some(2)), duplicate, "already queued");
        assert_eq!(jobs.next(Lane::Long).await, Job { work: full.clone(), backup: backup.clone() });
        assert_eq!(jobs.put(full, Trigger::Schedule, Some(3)), duplicate, "already running");
        let check = |number: usize| Work::Check(number.to_string(), Depth::Parts);
        for number in 0..QUEUED_MAX {
            assert_eq!(jobs.put(check(number), Trigger::Schedule, None), Ok(number.to_string()));
        }
        assert_eq!(jobs.put(check(QUEUED_MAX), Trigger::Schedule, None), Err(DeclineReason::Busy));
        assert_eq!(jobs.current(Lane::Incremental), None);
        let backup =
            jobs.put(Work::BackUp(Kind::Incremental), Trigger::Schedule, Some(4)).expect("the other lane has room");
        assert_eq!(jobs.next(Lane::Incremental).await.backup, backup, "it starts while the full backup runs");
        for number in 0..QUEUED_MAX {
            assert_eq!(jobs.next(Lane::Long).await.work, check(number));
        }
        assert_eq!(jobs.current(Lane::Long).map(|job| job.work), Some(check(QUEUED_MAX - 1)));
    }
}
