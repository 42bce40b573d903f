//! Waits until a local cluster is ready for clients.

use std::time::{Duration, Instant};

use counterfoil_client::conditions::ConditionKind;
use counterfoil_client::{Client, ClientError, ClientOptions, api, id_to_bytes, random_id};

use crate::{ClusterError, Layout};

/// The timeout for the cluster to become ready.
const READY_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval between readiness checks.
const READY_POLL: Duration = Duration::from_millis(100);

/// Waits until every node responds and knows a leader. Returns a client that has all permissions, and the leader's id.
pub async fn wait_until_ready(layout: &Layout) -> Result<(Client, u64), ClusterError> {
    let started = Instant::now();
    let endpoints = &layout.endpoints();
    let probe = ClientOptions { deadline: Duration::from_secs(1), attempt: Duration::from_secs(1) };
    for endpoint in endpoints {
        let node = layout.client(&[endpoint], probe)?;
        loop {
            let response = node.get_status(api::GetStatusRequest {}).await;
            match response {
                Ok(status) if status.leader_id != 0 => break,
                // Fail at once only if the cluster is insecure. A new secure cluster denies requests until it has
                // registered its administrator, so its errors are retried.
                Err(ClientError::Refused(refusal)) if !layout.secure => {
                    return Err(ClientError::Refused(refusal).into());
                }
                _ if started.elapsed() > READY_TIMEOUT => {
                    return Err(ClusterError::Node(format!("{endpoint} was not ready within {READY_TIMEOUT:?}")));
                }
                _ => tokio::time::sleep(READY_POLL).await,
            }
        }
    }
    let options = ClientOptions { deadline: READY_TIMEOUT, ..ClientOptions::default() };
    let client = layout.client(endpoints, options)?;
    if layout.secure {
        grant_all_roles(&client).await?;
    }
    for endpoint in endpoints {
        wait_for_raise(&layout.client(&[endpoint], options)?, started).await?;
    }
    let leader = client.get_status(api::GetStatusRequest {}).await?.leader_id;
    Ok((client, leader))
}

/// Waits until a node has applied the raise of the feature level that follows an election, or names what blocks it.
async fn wait_for_raise(node: &Client, started: Instant) -> Result<(), ClusterError> {
    // A linearizable read waits until the node has applied everything that is committed.
    node.list_assets(api::ListAssetsRequest::default()).await?;
    while started.elapsed() < READY_TIMEOUT {
        let status = node.get_status(api::GetStatusRequest {}).await?;
        let mut conditions = status.health.iter().flat_map(|health| &health.conditions);
        let is_blocked = conditions.any(|condition| ConditionKind::UPGRADE_UNFINISHED.matches(condition));
        if status.feature_level == status.feature_level_known || is_blocked {
            return Ok(());
        }
        tokio::time::sleep(READY_POLL).await;
    }
    Err(ClusterError::Node(format!("the feature level was not raised within {READY_TIMEOUT:?}")))
}

/// Grants the administrator the roles for everyday work. By itself, its role only permits managing access.
async fn grant_all_roles(client: &Client) -> Result<(), ClusterError> {
    let principal = client.get_caller(api::GetCallerRequest {}).await?.principal;
    for role in [api::Role::Trader, api::Role::Planner, api::Role::Operator] {
        let right = Some(api::Right { role: role.into(), over: Some(api::right::Over::Everything(true)) });
        let body = api::command::Body::SetRole(api::SetRole { principal: principal.clone(), right, granted: true });
        client.execute(api::Command { id: id_to_bytes(random_id()), linked: false, body: Some(body) }).await?;
    }
    Ok(())
}
