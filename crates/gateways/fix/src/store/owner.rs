//! A connection's ownership of its session in the cluster.

use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::api::{self, GatewayAction, Rejection};
use counterfoil_client::{Client, id_to_bytes, random_id, rejections};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};
use tokio_util::task::AbortOnDropHandle;

use crate::config::SessionConfig;
use crate::error::{Error, found};

pub const LOGGED_ON: &str = "the session is already logged on, on this gateway or another";
pub const FENCED: &str = "the session has moved to another connection";

/// The time that the ledger gives an owner to respond to a claim.
const RESPONSE_TIME: Duration = Duration::from_secs(3);
/// The interval at which an owner looks for claims.
const WATCH_INTERVAL: Duration = Duration::from_secs(1);
/// The interval at which a claimant looks for the owner's response.
const CLAIM_INTERVAL: Duration = Duration::from_millis(50);

/// What an owner last saw of its session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    Owned,
    /// Another connection has claimed the session. A save keeps it.
    Contested,
    Lost,
}

/// One connection's access to its session in the cluster.
#[derive(Debug, Clone)]
pub struct Owner {
    client: Client,
    name: String,
    pub principal: Option<String>,
    pub id: u64,
}

impl Owner {
    pub fn new(client: Client, config: &SessionConfig) -> Self {
        let id = (counterfoil_machine::random() >> 1).max(1);
        Self { client, name: format!("fix:{}", config.comp_id), principal: config.principal.clone(), id }
    }

    /// Takes the session, unless its owner shows that it is alive. `replaces` is an owner that has stopped, or 0.
    pub async fn claim(&self, replaces: u64) -> Result<api::GetGatewaySessionResponse, Error> {
        loop {
            self.execute(self.command(GatewayAction::Claim, replaces, Bytes::new())).await?;
            let claimed = Instant::now();
            loop {
                let session = self.read(0, false).await?;
                if session.owner == self.id {
                    return Ok(session);
                }
                if session.owner != 0 && session.contested_at == 0 {
                    return Err(Error::session(LOGGED_ON));
                }
                if session.owner == 0 || claimed.elapsed() >= RESPONSE_TIME {
                    break;
                }
                sleep(CLAIM_INTERVAL).await;
            }
        }
    }

    /// Stores data, and returns its position. It keeps trying while the cluster is unavailable.
    pub async fn save(&self, data: Bytes) -> Result<u64, Error> {
        let command = self.command(GatewayAction::Save, 0, data);
        loop {
            match self.execute(command.clone()).await {
                Err(Error::Cluster(counterfoil_client::ClientError::Deadline { .. })) => {}
                result => return result,
            }
        }
    }

    pub async fn release(&self) -> Result<(), Error> {
        self.execute(self.command(GatewayAction::Release, 0, Bytes::new())).await.map(drop)
    }

    /// Returns whether the cluster has a state of the session.
    pub async fn is_saved(&self) -> Result<bool, Error> {
        let session = match self.read(0, true).await {
            Err(Error::Cluster(error)) => found(Err(error))?,
            other => Some(other?),
        };
        Ok(session.is_some_and(|session| session.saved_at > 0))
    }

    /// Returns the data that was saved at a position.
    pub async fn data_at(&self, saved_at: u64) -> Result<Bytes, Error> {
        Ok(self.read(saved_at, false).await?.data)
    }

    /// Reports the session's standing until the task is dropped.
    pub fn watch(self) -> (watch::Receiver<Standing>, AbortOnDropHandle<()>) {
        let (sender, receiver) = watch::channel(Standing::Owned);
        let task = tokio::spawn(async move {
            loop {
                sleep(WATCH_INTERVAL).await;
                // An owner that cannot reach the cluster cannot change anything either.
                let Ok(session) = self.read(0, true).await else { continue };
                sender.send_replace(match session.contested_at {
                    _ if session.owner != self.id => Standing::Lost,
                    0 => Standing::Owned,
                    _ => Standing::Contested,
                });
            }
        });
        (receiver, AbortOnDropHandle::new(task))
    }

    async fn read(&self, saved_at: u64, omit_data: bool) -> Result<api::GetGatewaySessionResponse, Error> {
        let request =
            api::GetGatewaySessionRequest { name: self.name.clone(), saved_at, omit_data, ..Default::default() };
        Ok(Box::pin(self.client.get_gateway_session(request)).await?)
    }

    fn command(&self, action: GatewayAction, replaces: u64, data: Bytes) -> api::Command {
        let (name, action, owner) = (self.name.clone(), action.into(), self.id);
        let update = api::UpdateGatewaySession { name, action, owner, replaces, data, principal: String::new() };
        let body = Some(api::command::Body::UpdateGatewaySession(update));
        api::Command { id: id_to_bytes(random_id()), linked: false, body }
    }

    async fn execute(&self, command: api::Command) -> Result<u64, Error> {
        let result = Box::pin(self.client.execute(command)).await?;
        match result.rejection() {
            Rejection::Unspecified => Ok(result.position.unwrap_or_default().sequence),
            Rejection::Fenced => Err(Error::session(FENCED)),
            _ => Err(Error::session(format!("failed to store the session: {}", rejections::name(result.rejection)))),
        }
    }
}
