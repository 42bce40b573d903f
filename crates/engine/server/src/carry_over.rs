//! Carries the moving average value of stock over to feature level 3.
//!
//! Below that level, queries derive the average from the journal. From that level on, the state holds the value.
//! Applying a command cannot read the journal, so the upgrade values the existing stock at its standard cost and marks
//! that value as provisional. The leader then computes each item's average at the time of the upgrade, and submits it
//! as a command. The state lists the values that are still provisional, so a new leader can continue the work.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::try_join_all;
use tokio::sync::watch;
use tonic::Status;

use crate::auth::authenticate::Caller;
use crate::commands::Commands;
use crate::query::Queries;
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_core::command::CarryOverValue;
use counterfoil_core::types::{AssetId, PlantId};
use counterfoil_machine as machine;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::{Leadership, Principals, Replica};

/// The number of items that are valued in one read of the history, and whose commands are then in flight together.
const ITEMS_STEP: usize = 32;

/// The interval at which a node checks whether values are still provisional.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// How long the leader waits after a failure.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// The task that replaces provisional stock values.
#[derive(Debug)]
pub struct CarryOverTask {
    reads: Reads,
    queries: Queries,
    commands: Commands,
    principals: Principals,
    leadership: watch::Receiver<Leadership>,
}

impl CarryOverTask {
    pub(crate) fn new(replica: &Replica, reads: Reads, queries: Queries, commands: Commands) -> Self {
        Self { reads, queries, commands, principals: replica.principals(), leadership: replica.leadership() }
    }

    /// Runs until the cluster is at feature level 3 and no value is provisional, or until the replica stops.
    pub async fn run(self) {
        // The access policy includes the feature level.
        let mut policy = self.principals.changes();
        while self.leadership.has_changed().is_ok() {
            policy.mark_unchanged();
            let wanted = if self.leads() { usize::MAX } else { 1 };
            let provisional = move |ledger: &Ledger| {
                ledger.valued_since().map(|_| ledger.provisional_values().take(wanted).collect::<Vec<_>>())
            };
            match self.reads.inspect(Consistency::Stale, provisional).await.map(|read| read.value) {
                Ok(None) => match policy.changed().await {
                    Ok(()) => continue,
                    Err(_) => return,
                },
                Ok(Some(provisional)) if provisional.is_empty() => return,
                Ok(Some(provisional)) => self.carry_all(provisional).await,
                Err(error) => tracing::debug!(%error, "failed to list the provisional stock values"),
            }
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    }

    fn leads(&self) -> bool {
        self.leadership.borrow().serving
    }

    /// Carries these values over while this node is the leader. A failure does not hold up the remaining items.
    async fn carry_all(&self, provisional: Vec<(PlantId, AssetId)>) {
        let mut plants = BTreeMap::<_, Vec<_>>::new();
        provisional.into_iter().for_each(|(plant, item)| plants.entry(plant).or_default().push(item));
        let mut failure = None;
        for (&plant, items) in &plants {
            for step in items.chunks(ITEMS_STEP) {
                if !self.leads() {
                    return;
                }
                failure = self.carry(plant, step).await.err().or(failure);
            }
        }
        if let Some(status) = failure {
            tracing::warn!(
                %status,
                "failed to set the average cost of stock after the upgrade to feature level 3; its value stays \
                 provisional until a retry succeeds"
            );
            tokio::time::sleep(RETRY_INTERVAL).await;
        } else {
            tracing::info!(items = plants.values().map(Vec::len).sum::<usize>(), "carried stock values over");
        }
    }

    async fn carry(&self, plant: PlantId, items: &[AssetId]) -> Result<(), Status> {
        let values = self.queries.carried_values(plant, items.to_vec()).await?;
        try_join_all(values.into_iter().map(|value| self.submit(value))).await.map(drop)
    }

    async fn submit(&self, CarryOverValue { plant, item, value }: CarryOverValue) -> Result<(), Status> {
        let body = pb::CarryOverValue { plant_id: plant.0, item_id: item.0, value: value.0 };
        // Use a random id, because a client could use a predictable id first. A retry under a new id is safe, because
        // the ledger ignores a second value for an item.
        let id = (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
        let id = id.to_be_bytes().to_vec().into();
        let command = Some(pb::Command { id, linked: false, body: Some(pb::command::Body::CarryOverValue(body)) });
        let caller = Caller::node(self.principals.clone());
        self.commands.execute_on_leader(pb::ExecuteRequest { command }, &caller, false, RETRY_INTERVAL).await.map(drop)
    }
}
