//! The simulated operator, which changes the cluster membership through the API. It retries failed requests, because
//! nodes crash and restart meanwhile.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use counterfoil_client::{Client, ClientError, api};

use crate::host::{CLIENT_PORT, RAFT_PORT, name};
use crate::workload::client;

/// A membership change, which may take several requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MemberChange {
    /// The node to add and promote to voter. It starts with an empty disk.
    pub joins: Option<u64>,
    /// The node to remove, whether or not it is running.
    pub leaves: Option<u64>,
}

/// The interval for polling for new changes and for retrying failed requests.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The expected membership, with the pending change and the completed ones.
#[derive(Debug, Default)]
pub struct Membership {
    members: Mutex<BTreeSet<u64>>,
    order: Mutex<Option<MemberChange>>,
    completed: Mutex<Vec<MemberChange>>,
    /// The last error of the pending change.
    last_error: Mutex<String>,
    closed: AtomicBool,
    ended: AtomicBool,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Membership {
    /// Creates the membership of a cluster with these members.
    pub fn new(members: impl Iterator<Item = u64>) -> Arc<Self> {
        Arc::new(Self { members: Mutex::new(members.collect()), ..Self::default() })
    }

    /// Returns the members as of the last completed change.
    pub fn members(&self) -> Vec<u64> {
        lock(&self.members).iter().copied().collect()
    }

    /// Returns whether no change is in progress.
    pub fn is_idle(&self) -> bool {
        lock(&self.order).is_none()
    }

    /// Requests a change. No other change may be in progress.
    pub fn order(&self, order: MemberChange) {
        *lock(&self.order) = Some(order);
    }

    /// Takes the changes that have completed since the last call.
    pub fn take_completed(&self) -> Vec<MemberChange> {
        std::mem::take(&mut *lock(&self.completed))
    }

    /// Signals that no more changes will be requested.
    pub fn close(&self) {
        self.closed.store(true, Ordering::Relaxed);
    }

    /// Returns whether the membership is closed and all changes have completed.
    pub fn has_ended(&self) -> bool {
        self.ended.load(Ordering::Relaxed)
    }

    /// Describes the change in progress, for error messages.
    pub fn state(&self) -> String {
        match *lock(&self.order) {
            None => "no membership change is in progress".to_owned(),
            Some(order) => format!("{order:?} is in progress, last error: {}", lock(&self.last_error)),
        }
    }

    fn complete(&self, order: MemberChange) {
        let mut members = lock(&self.members);
        members.extend(order.joins);
        members.retain(|id| Some(*id) != order.leaves);
        *lock(&self.order) = None;
        lock(&self.completed).push(order);
    }
}

/// Executes requested changes until the membership is closed. Requests may go to any of the `nodes` nodes.
///
/// # Errors
/// Returns any client error other than a server error or a timeout.
pub async fn operate(membership: Arc<Membership>, nodes: u64) -> turmoil::Result {
    let client = client(&(1..=nodes).collect::<Vec<_>>())?;
    loop {
        let order = *lock(&membership.order);
        match order {
            Some(order) => {
                execute_change(&membership, &client, order).await?;
                tracing::info!(?order, "membership change completed");
                membership.complete(order);
            }
            None if membership.closed.load(Ordering::Relaxed) => {
                membership.ended.store(true, Ordering::Relaxed);
                return Ok(());
            }
            None => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}

async fn execute_change(membership: &Membership, client: &Client, order: MemberChange) -> Result<(), ClientError> {
    if let Some(node_id) = order.joins {
        let (client_endpoint, raft_endpoint) =
            (format!("{}:{CLIENT_PORT}", name(node_id)), format!("{}:{RAFT_PORT}", name(node_id)));
        let request = api::AddMemberRequest { node_id, client_endpoint, raft_endpoint };
        retry_until_ok(membership, || client.add_member(request.clone())).await?;
    }
    match (order.joins, order.leaves) {
        (Some(new_node_id), Some(old_node_id)) => {
            let request = api::ReplaceMemberRequest { old_node_id, new_node_id };
            retry_until_ok(membership, || client.replace_member(request)).await
        }
        (Some(node_id), None) => {
            retry_until_ok(membership, || client.promote_member(api::PromoteMemberRequest { node_id })).await
        }
        (None, Some(node_id)) => {
            retry_until_ok(membership, || client.remove_member(api::RemoveMemberRequest { node_id })).await
        }
        (None, None) => Ok(()),
    }
}

/// Retries a request until it succeeds.
async fn retry_until_ok<T>(
    membership: &Membership,
    send: impl AsyncFn() -> Result<T, ClientError>,
) -> Result<(), ClientError> {
    loop {
        match send().await {
            Ok(_) => return Ok(()),
            Err(error @ (ClientError::Refused(_) | ClientError::Deadline { .. })) => {
                tracing::debug!(%error, "membership request failed; retrying");
                *lock(&membership.last_error) = error.to_string();
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            Err(error) => return Err(error),
        }
    }
}
