//! Membership changes that wait for a new node to catch up.

use std::time::Duration;

use tokio::time::Instant;

use crate::{Client, ClientError, Refusal, api};

/// The interval between checks of whether a new node has caught up.
const SYNC_POLL: Duration = Duration::from_millis(500);
/// The error reason for a node that has not caught up yet.
const NOT_IN_SYNC: &str = "NOT_IN_SYNC";

/// The reason why the addresses of a replacement node are unknown.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MembershipError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The node to replace is not a member.
    #[error("node {reported_by} does not list node {node_id} as a member")]
    NotAMember {
        /// The node to replace.
        node_id: u64,
        /// The node that reported the membership.
        reported_by: u64,
    },
}

/// Returns the request that adds node `new` at the addresses of node `old`. If `new` is already a member, the request
/// keeps its addresses, so that an interrupted replacement can be retried.
///
/// # Errors
/// Returns an error if neither node is a member or the request fails.
pub async fn replacement_of(client: &Client, old: u64, new: u64) -> Result<api::AddMemberRequest, MembershipError> {
    let status = client.get_status(api::GetStatusRequest {}).await?;
    let find = |id: u64| status.members.iter().find(|member| member.node_id == id);
    let unknown = MembershipError::NotAMember { node_id: old, reported_by: status.node_id };
    let member = find(new).or_else(|| find(old)).ok_or(unknown)?;
    let (client_endpoint, raft_endpoint) = (member.client_endpoint.clone(), member.raft_endpoint.clone());
    Ok(api::AddMemberRequest { node_id: new, client_endpoint, raft_endpoint })
}

/// Retries `send`, a call of [`Client::promote_member`] or [`Client::replace_member`], while it fails because the new
/// node has not caught up. Passes each such error, which describes the node's progress, to `progress`.
///
/// # Errors
/// Returns any other error at once, and the last error after `timeout`.
pub async fn when_in_sync<T, F: Future<Output = Result<T, ClientError>>>(
    timeout: Duration,
    progress: impl Fn(&Refusal),
    send: impl Fn() -> F,
) -> Result<T, ClientError> {
    let started = Instant::now();
    loop {
        match send().await {
            Err(ClientError::Refused(refusal)) if refusal.reason == NOT_IN_SYNC && started.elapsed() < timeout => {
                progress(&refusal);
            }
            response => return response,
        }
        tokio::time::sleep(SYNC_POLL).await;
    }
}
