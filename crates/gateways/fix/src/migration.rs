//! Copies the files of version 0.2.0 into the cluster, for sessions that are logged out. A gateway without those files
//! would otherwise take such a session for a new one.

use counterfoil_client::ClientError;

use crate::config::Config;
use crate::error::Error;
use crate::logon;
use crate::profiles::Profile;
use crate::store::{Store, StoreOptions};

/// Returns once the cluster holds the session, or only a Logon can move it there.
pub async fn migrate(config: &Config, profile: &Profile, options: &StoreOptions) {
    let session = profile.config.comp_id.as_str();
    loop {
        match Box::pin(attempt(config, profile, options)).await {
            Ok(true) => return tracing::info!(session, "the cluster now holds the session"),
            Ok(false) => return,
            Err(Error::Cluster(ClientError::Deadline { .. })) => {}
            Err(error) => return tracing::warn!(%error, session, "failed to copy the session's files into the cluster"),
        }
    }
}

async fn attempt(config: &Config, profile: &Profile, options: &StoreOptions) -> Result<bool, Error> {
    let dir = config.store_dir().map(|dir| dir.join(&profile.config.comp_id)).filter(|dir| dir.exists());
    // A token arrives only with a Logon.
    let has_identity = config.cluster.ca_file.is_none() || profile.credentials.is_some();
    let Some(dir) = dir.filter(|_| has_identity) else { return Ok(false) };
    let client = logon::client(&config.cluster, profile.credentials.as_ref(), None)?;
    let _opening = profile.opening.lock().await;
    Store::migrate(&client, &profile.config, &dir, options).await
}
