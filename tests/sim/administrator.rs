//! The simulated administrator, which grants roles, manages tokens and periodically suspends active clients. No command
//! of a suspended client may be applied, regardless of leader changes and crashes. After the first suspension,
//! its changes require the approval of the deputy in `approvals.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use api::command::Body;
use api::event::Body as Event;
use bytes::Bytes;
use counterfoil_client::{Client, ClientError, api, id_to_bytes};
use counterfoil_core::types::CommandId;
use counterfoil_rng::Rng;

use crate::approvals::DEPUTY;
use crate::workload::{SharedState, client};

/// The administrator's host name, which is also its principal name.
pub const ADMINISTRATOR: &str = "warden";

/// The maximum interval between two suspensions, in milliseconds.
const PAUSE_MS_MAX: u64 = 4_000;
/// The maximum duration of a suspension, in milliseconds.
const SUSPENDED_MS_MAX: u64 = 1_500;
/// The retry interval.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

/// The other principals that send requests to the cluster.
const OTHERS: [&str; 2] = ["operator", "auditor"];

struct Administrator {
    notes: Arc<SharedState>,
    client: Client,
    last_id: u128,
    uses_approvals: bool,
}

impl Administrator {
    /// Retries a command until it is applied. Returns its id.
    async fn retry_until_ok(&mut self, body: Body) -> turmoil::Result<Bytes> {
        let mut command = self.new_command(body.clone());
        loop {
            match self.submit(&command).await {
                Ok(api::Rejection::Unspecified) => return Ok(command.id),
                Ok(api::Rejection::NotApproved) => command = self.new_command(body.clone()),
                // All requests are denied until the cluster has formed.
                Ok(api::Rejection::ApprovalPending) | Err(ClientError::Refused(_) | ClientError::Deadline { .. }) => {
                    tokio::time::sleep(RETRY_INTERVAL).await;
                }
                Ok(rejection) => return Err(format!("admin command rejected: {rejection:?}").into()),
                Err(error) => return Err(error.into()),
            }
        }
    }

    fn new_command(&mut self, body: Body) -> api::Command {
        self.last_id += 1;
        // Count down from the maximum to avoid the clients' ids, which start with the client number.
        api::Command { id: id_to_bytes(CommandId(u128::MAX - self.last_id)), linked: false, body: Some(body) }
    }

    async fn submit(&self, command: &api::Command) -> Result<api::Rejection, ClientError> {
        let commands = vec![command.clone()];
        // The checker expects each id to have one result. `approvals::check` covers the commands that wait for theirs.
        let results = if self.uses_approvals {
            self.client.submit(api::SubmitRequest { commands }).await?.results
        } else {
            self.notes.submit(&self.client, commands).await?
        };
        Ok(results[0].rejection())
    }

    async fn require_approvals(&mut self) -> turmoil::Result {
        self.uses_approvals = true;
        let policy = Some(api::ApprovalPolicy { access_changes: true, ..Default::default() });
        self.retry_until_ok(Body::SetApprovalPolicy(api::SetApprovalPolicy { policy })).await.map(drop)
    }
}

/// Grants roles to the clients, then suspends them in turn until the workload stops.
///
/// # Errors
/// Returns an error if a command is rejected, or on an unexpected client error.
pub async fn run_administrator(notes: Arc<SharedState>, nodes: u64, clients: u64, seed: u64) -> turmoil::Result {
    let client = client(&(1..=nodes).collect::<Vec<_>>())?;
    let mut warden = Administrator { notes: Arc::clone(&notes), client, last_id: 0, uses_approvals: false };
    let mut random = Rng::new(seed);
    let names = (1..=clients).map(|number| format!("client{number}")).chain(OTHERS.map(str::to_owned));
    for principal in names {
        for role in [api::Role::Trader, api::Role::Operator, api::Role::Planner] {
            let right = Some(api::Right { role: role.into(), over: Some(api::right::Over::Everything(true)) });
            warden
                .retry_until_ok(Body::SetRole(api::SetRole { principal: principal.clone(), right, granted: true }))
                .await?;
        }
    }
    let right = api::Right { role: api::Role::Administrator.into(), over: Some(api::right::Over::Everything(true)) };
    let deputy = api::SetRole { principal: DEPUTY.to_owned(), right: Some(right), granted: true };
    warden.retry_until_ok(Body::SetRole(deputy)).await?;
    warden.retry_until_ok(Body::SetAccess(api::SetAccess { enabled: true })).await?;
    notes.admit();
    let mut pause = async |most| tokio::time::sleep(Duration::from_millis(random.below(most))).await;
    let mut number = 1;
    while !notes.is_stopped() {
        pause(PAUSE_MS_MAX).await;
        // Never suspend the first client, which sets up the ledger and runs the generated workload.
        number = if number == clients { 2 } else { number + 1 };
        let secret_hash = Bytes::from(vec![number as u8; 32]);
        let token =
            api::AddToken { principal: format!("client{number}"), secret_hash, expires_at: 0, ..Default::default() };
        let token_id = warden.retry_until_ok(Body::AddToken(token)).await?;
        for suspended in [true, false] {
            let (principal, name_prefix) = (format!("client{number}"), format!("clients:{number}"));
            let (role, granted) = (api::Role::Trader.into(), suspended);
            let prefix_role = api::SetPrefixRole { principal: principal.clone(), role, name_prefix, granted };
            warden.retry_until_ok(Body::SetPrefixRole(prefix_role)).await?;
            warden.retry_until_ok(Body::SuspendPrincipal(api::SuspendPrincipal { principal, suspended })).await?;
            pause(if suspended { SUSPENDED_MS_MAX } else { 1 }).await;
        }
        let limits = Some(api::RateLimits { commands_per_second: Some(0), reads_per_second: None });
        let set = api::SetRateLimits { principal: format!("client{number}"), limits, clear: None };
        warden.retry_until_ok(Body::SetRateLimits(set)).await?;
        if !warden.uses_approvals {
            warden.require_approvals().await?;
        }
        warden.retry_until_ok(Body::RemoveToken(api::RemoveToken { token_id })).await?;
    }
    notes.end();
    Ok(())
}

/// Checks that no command of a suspended client was applied. Returns the violations.
pub fn check_suspended(records: &[api::Record]) -> Vec<String> {
    let (mut suspended, mut names, mut problems) = (BTreeSet::new(), BTreeMap::new(), Vec::new());
    for record in records {
        let sequence = record.position.unwrap_or_default().sequence;
        let is_rejected =
            matches!(record.events.first().and_then(|event| event.body.as_ref()), Some(Event::Rejected(_)));
        if suspended.contains(&record.principal_id) && !is_rejected {
            let name = names.get(&record.principal_id).cloned().unwrap_or_default();
            problems.push(format!("a command of the suspended principal {name} was applied at sequence {sequence}"));
        }
        for event in &record.events {
            if let Some(Event::PrincipalSuspended(suspension)) = &event.body {
                names.insert(suspension.principal_id, suspension.principal.clone());
                if suspension.suspended {
                    suspended.insert(suspension.principal_id);
                } else {
                    suspended.remove(&suspension.principal_id);
                }
            }
        }
    }
    problems
}
