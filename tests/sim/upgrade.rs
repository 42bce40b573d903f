//! A rolling upgrade: the nodes start on an older build and are replaced under load, and then the feature level is
//! raised.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use counterfoil_client::{ClientError, api};
use counterfoil_core::rules::LEVEL_NEWEST;

use crate::host::Host;
use crate::operator::Membership;
use crate::workload::client;

/// The retry interval.
const RETRY_INTERVAL: Duration = Duration::from_millis(300);

/// Requests the newest feature level until the cluster runs at it.
///
/// # Errors
/// Returns an error if the level is raised although a member does not support it, or on an unexpected client error.
pub async fn raise_level(hosts: Vec<Host>, membership: Arc<Membership>, raised: Arc<AtomicBool>) -> turmoil::Result {
    let client = client(&hosts.iter().map(|host| host.id).collect::<Vec<_>>())?;
    loop {
        match client.upgrade_cluster(api::UpgradeClusterRequest {}).await {
            Ok(upgraded) if upgraded.feature_level == LEVEL_NEWEST => {
                tracing::info!("feature level raised");
                let members = membership.members();
                let is_left =
                    |host: &&Host| members.contains(&host.id) && host.level().is_some_and(|it| it < LEVEL_NEWEST);
                // The set of members is uncertain during a membership change.
                if let Some(host) = hosts.iter().find(is_left).filter(|_| membership.is_idle()) {
                    return Err(format!("node {} runs a build that does not support the feature level", host.id).into());
                }
                raised.store(true, Ordering::Relaxed);
                return Ok(());
            }
            // A leader on the older build responds with the old level.
            Ok(_) | Err(ClientError::Refused(_) | ClientError::Deadline { .. }) => {
                tokio::time::sleep(RETRY_INTERVAL).await
            }
            Err(error) => return Err(error.into()),
        }
    }
}
