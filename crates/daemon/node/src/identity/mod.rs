//! Checks that this node serves the right ledger, and keeps the [record](counterfoil_store::backup::ledger_record) that
//! later checks use.
//!
//! | Mistake | Checked | Against |
//! | --- | --- | --- |
//! | Every data directory is empty | Before the bootstrap | The backup target |
//! | The data directories are old copies | Before it serves | The backup target |
//! | A backup was restored onto a member of a live cluster | Before it serves | The other members |
//!
//! An unavailable target delays a start by a few seconds at most. The check then continues in the background, and the
//! node writes no record until the check has passed.

mod conflict;
mod live_cluster;
mod target;

use std::time::Duration;

use futures::future::try_join;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

pub use self::conflict::Conflict;
use self::target::Target;
use crate::config::Config;
use crate::{Links, NodeError};
use counterfoil_core::types::Sequence;
use counterfoil_machine as machine;
use counterfoil_replication::Replica;
use counterfoil_store::Readers;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::ledger_record::{Evidence, LedgerRecord};
use counterfoil_store::identity::ClusterId;

/// How long a start waits for the target.
const START_WAIT: Duration = Duration::from_secs(3);

/// How long a bootstrap waits for the target. It happens once, and nothing depends on the new cluster yet.
const BOOTSTRAP_WAIT: Duration = Duration::from_secs(10);

/// How long a shutdown waits for the last record.
const SHUTDOWN_WAIT: Duration = Duration::from_secs(1);

/// The minimum interval between two records. An old copy that lacks only the events of this period can go unnoticed.
const RECORD_INTERVAL: Duration = Duration::from_secs(5);

/// The pause after a failed request to the target.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// The interval at which the node looks for a leader.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How far the comparison with the target has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    Reading,
    /// The target has responded, but this node may have to catch up before it can be compared.
    Comparing,
    Passed,
}

/// The checks and the record of one node. Clones share their state.
#[derive(Debug, Clone)]
pub struct LedgerIdentity {
    cluster: ClusterId,
    name: String,
    /// The client endpoints in `cluster.members`.
    configured: Vec<String>,
    target: Option<Target>,
    replica: Replica,
    readers: Readers,
    progress: watch::Sender<Progress>,
}

impl LedgerIdentity {
    pub fn new(config: &Config, links: &Links, replica: Replica, readers: Readers) -> Self {
        Self {
            cluster: crate::cluster_id(config),
            name: config.cluster.name.clone(),
            configured: config.cluster.members.iter().map(|member| member.client_endpoint.clone()).collect(),
            target: Target::configured(config, links),
            replica,
            readers,
            progress: watch::Sender::new(Progress::Reading),
        }
    }

    /// Checks that the target has no ledger of this cluster's name, which a new one would hide.
    pub async fn check_bootstrap(&self) -> Result<(), NodeError> {
        let Some(target) = &self.target else { return Ok(()) };
        let Ok(Ok(evidence)) = timeout(BOOTSTRAP_WAIT, self.read_evidence(target)).await else {
            tracing::warn!("forming a new ledger although the backup target is unavailable, and may hold an older one");
            return Ok(());
        };
        Ok(conflict::check_new(&self.name, self.cluster, &evidence)?)
    }

    /// Returns once the node may serve. [`Self::run`] must be running, and Raft must have published
    /// its membership.
    pub async fn check_start(&self) -> Result<(), NodeError> {
        try_join(self.wait_for_comparison(), self.check_address()).await.map(drop)
    }

    async fn wait_for_comparison(&self) -> Result<(), NodeError> {
        let mut progress = self.progress.subscribe();
        if self.target.is_none() {
            return Ok(());
        }
        if timeout(START_WAIT, progress.wait_for(|now| *now > Progress::Reading)).await.is_err() {
            tracing::warn!(
                "starting although the backup target is unavailable; the data will be compared with it later"
            );
            return Ok(());
        }
        let has_passed = progress.wait_for(|now| *now == Progress::Passed).await.is_ok();
        if has_passed { Ok(()) } else { Err(NodeError::Ended("ledger check")) }
    }

    /// Checks that no other cluster has a member at the address of this node, if it is the only member of its own.
    async fn check_address(&self) -> Result<(), NodeError> {
        let status = self.replica.status();
        let Some(own) = status.members.get(&status.node).filter(|_| status.members.len() == 1) else { return Ok(()) };
        let mut endpoints = self.configured.clone();
        endpoints.extend(self.former_members(&own.node.client).await);
        let Some(live) = live_cluster::find(&self.replica, self.cluster, &own.node, endpoints).await else {
            return Ok(());
        };
        let own = self.own_record(self.last_event()).await.ok().flatten();
        Err(Conflict::address_in_use(own.as_ref(), live).into())
    }

    /// Returns the recorded members of each cluster that had this client endpoint: the one that this ledger forked from,
    /// and earlier restores under this name.
    async fn former_members(&self, endpoint: &str) -> Vec<String> {
        let parent = self.readers.timelines.forks().last().map(|fork| ClusterId(fork.timeline.parent_cluster));
        let Some((target, parent)) = self.target.as_ref().zip(parent) else { return Vec::new() };
        let own = self.cluster;
        let reading = target.call(move |vault| {
            Ok([LedgerRecord::read_all(vault, parent)?, LedgerRecord::read_all(vault, own)?].concat())
        });
        let Ok(Ok(records)) = timeout(START_WAIT, reading).await else { return Vec::new() };
        let lists = records.into_iter().map(|record| record.members);
        lists.filter(|members| members.iter().any(|member| member == endpoint)).flatten().collect()
    }

    /// Compares this node with the target, and then keeps the record current. Returns only with a conflict.
    pub async fn run(&self) -> Result<(), NodeError> {
        let Some(target) = &self.target else { return std::future::pending().await };
        let evidence = loop {
            match self.read_evidence(target).await {
                Ok(evidence) => break evidence,
                Err(error) => tracing::debug!(%error, "failed to read the ledger's record; will retry"),
            }
            sleep(RECORD_INTERVAL).await;
        };
        self.progress.send_replace(Progress::Comparing);
        if self.compare(&evidence).await.is_err() {
            // The node may only lag. The record has only committed events and was read first, so a node of the right
            // cluster has them all after a linearizable read.
            while self.replica.barrier().await.is_err() {
                sleep(POLL_INTERVAL).await;
            }
            self.compare(&evidence).await?;
        }
        self.progress.send_replace(Progress::Passed);
        self.keep_record(target).await;
        Ok(())
    }

    async fn read_evidence(&self, target: &Target) -> Result<Evidence, BackupError> {
        let cluster = self.cluster;
        target.call(move |vault| Evidence::read(vault, cluster)).await
    }

    async fn compare(&self, evidence: &Evidence) -> Result<(), NodeError> {
        let last = self.last_event();
        // Corruption is reported by the readers that need the data.
        let Ok(own) = self.own_record(last).await else { return Ok(()) };
        let (this, evidence) = (self.clone(), evidence.clone());
        let comparing = machine::blocking(move || {
            conflict::check_existing(&this.name, this.cluster, own.as_ref(), &evidence, |end| {
                end.is_in(&this.readers, last)
            })
        });
        Ok(comparing.await.map_err(|_| NodeError::Ended("ledger check"))??)
    }

    /// Writes the record whenever this node leads and the ledger has changed. Never returns.
    async fn keep_record(&self, target: &Target) {
        let mut leadership = self.replica.leadership();
        let mut recorded = None;
        let mut is_failing = false;
        loop {
            if leadership.wait_for(|now| now.serving).await.is_err() {
                return std::future::pending().await;
            }
            let current = Some((self.last_event(), self.members()));
            let started = Instant::now();
            let result = if current == recorded { Ok(()) } else { self.write_record(target).await };
            let was_failing = std::mem::replace(&mut is_failing, result.is_err());
            match result {
                Ok(()) => recorded = current,
                Err(error) if !was_failing => {
                    tracing::warn!(%error, "failed to record the ledger's end in the backup target; will retry");
                }
                Err(_) => {}
            }
            tokio::time::sleep_until(started + if is_failing { RETRY_PAUSE } else { RECORD_INTERVAL }).await;
        }
    }

    /// Records the final end of a leader that has stopped, so that every copy from before the shutdown is noticed.
    pub async fn record_shutdown(&self) {
        let has_passed = *self.progress.borrow() == Progress::Passed;
        if let Some(target) = self.target.as_ref().filter(|_| has_passed)
            && !matches!(timeout(SHUTDOWN_WAIT, self.write_record(target)).await, Ok(Ok(())))
        {
            tracing::info!("stopping without recording the ledger's end in the backup target");
        }
    }

    async fn write_record(&self, target: &Target) -> Result<(), BackupError> {
        let Some(record) = self.own_record(self.last_event()).await? else { return Ok(()) };
        let cluster = self.cluster;
        target.call(move |vault| record.write(vault, cluster)).await
    }

    async fn own_record(&self, last: Sequence) -> Result<Option<LedgerRecord>, BackupError> {
        let (cluster, readers, members) = (self.cluster, self.readers.clone(), self.members());
        let reading = machine::blocking(move || LedgerRecord::of_node(cluster, &readers, last, members));
        Ok(reading.await.map_err(|_| BackupError::Stopped)??)
    }

    fn last_event(&self) -> Sequence {
        self.replica.published().borrow().sequence
    }

    fn members(&self) -> Vec<String> {
        self.replica.status().members.into_values().map(|member| member.node.client).collect()
    }
}
