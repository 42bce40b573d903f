//! The leases of a session's cancel on disconnect: one for each account, all with the session's id.

use std::convert::Infallible;
use std::time::Duration;

use counterfoil_client::{Client, api, id_to_bytes, random_id};

use super::keys;
use crate::config::SessionConfig;

/// The time after which a Logon that still waits for its session extends the leases.
const TAKEOVER_NOTICE: Duration = Duration::from_millis(250);
/// The time that a takeover can take: a second for the lock of shared files, and three for the previous owner.
const TAKEOVER_SECONDS: u32 = 4;

/// Returns `timer` as a command for each of the session's accounts.
pub fn for_each_account(config: &SessionConfig, timer: api::CancelSessionAfter) -> Vec<api::Command> {
    let command = |&account_id: &u64| {
        let body = Some(api::command::Body::CancelSessionAfter(api::CancelSessionAfter { account_id, ..timer }));
        api::Command { id: id_to_bytes(random_id()), linked: false, body }
    };
    config.accounts.iter().map(command).collect()
}

/// Runs while a Logon acquires its session, so that the wait for a failed gateway does not end the client's leases.
pub async fn extend_during_takeover(client: &Client, config: &SessionConfig) -> Infallible {
    tokio::time::sleep(TAKEOVER_NOTICE).await;
    if config.cancel_on_disconnect_seconds > 0 {
        let (session_id, seconds) = (keys::session_id(&config.comp_id), config.cancel_on_disconnect_seconds);
        let seconds = seconds.max(TAKEOVER_SECONDS + 1);
        let timer = api::CancelSessionAfter {
            session_id,
            seconds,
            lease_id: session_id,
            renew_only: true,
            ..Default::default()
        };
        // The leases may have ended already.
        let request = api::SubmitRequest { commands: for_each_account(config, timer) };
        if let Err(error) = Box::pin(client.submit(request)).await {
            tracing::debug!(%error, "failed to extend the leases");
        }
    }
    std::future::pending().await
}
