//! A cluster of an older build: its nodes are replaced while everything else goes on, and then its rules change.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use counterfoil_client::{ClientError, api};
use counterfoil_core::rules::LEVEL_NEWEST;

use crate::host::Host;
use crate::operator::Membership;
use crate::workload::client;

/// Before what was refused is asked for again.
const ASK_EVERY: Duration = Duration::from_millis(300);

/// Asks the cluster for the newest feature level until it has it.
///
/// # Errors
/// When an answer makes no sense, or a member is left that does not know the level.
pub async fn raise_level(hosts: Vec<Host>, membership: Arc<Membership>, raised: Arc<AtomicBool>) -> turmoil::Result {
    let client = client(&hosts.iter().map(|host| host.id).collect::<Vec<_>>())?;
    loop {
        match client.upgrade_cluster(api::UpgradeClusterRequest {}).await {
            Ok(upgraded) if upgraded.feature_level == LEVEL_NEWEST => {
                tracing::info!("feature level raised");
                let members = membership.members();
                let is_left =
                    |host: &&Host| members.contains(&host.id) && host.level().is_some_and(|it| it < LEVEL_NEWEST);
                // Who is a member is not certain while that changes.
                if let Some(host) = hosts.iter().find(is_left).filter(|_| membership.is_free()) {
                    return Err(format!("node {} runs a build that does not know the feature level", host.id).into());
                }
                raised.store(true, Ordering::Relaxed);
                return Ok(());
            }
            // A leader of the older build knows no other level.
            Ok(_) | Err(ClientError::Refused(_) | ClientError::Deadline { .. }) => tokio::time::sleep(ASK_EVERY).await,
            Err(error) => return Err(error.into()),
        }
    }
}
