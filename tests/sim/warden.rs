//! The warden: says who may do what, and suspends clients now and then while they work. What a suspended client asks for
//! is not carried out, whoever leads and whatever crashes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use api::command::Body;
use api::event::Body as Event;
use counterfoil_client::{Client, ClientError, api, id_to_bytes};
use counterfoil_core::types::CommandId;
use counterfoil_rng::Rng;

use crate::workload::{Notes, client};

/// The host of who administers the cluster.
pub const WARDEN: &str = "warden";

/// Between two suspensions at most, in milliseconds.
const PAUSE_MS_MAX: u64 = 4_000;
/// For how long a client is suspended at most, in milliseconds.
const SUSPENDED_MS_MAX: u64 = 1_500;
/// Before what was refused is asked for again.
const ASK_EVERY: Duration = Duration::from_millis(200);

/// Who else asks the cluster for something.
const OTHERS: [&str; 2] = ["operator", "auditor"];

struct Warden {
    client: Client,
    last_id: u128,
}

impl Warden {
    /// Asks until it is done.
    async fn insist(&mut self, body: Body) -> turmoil::Result {
        self.last_id += 1;
        // Those of clients begin with their numbers.
        let id = id_to_bytes(CommandId(u128::MAX - self.last_id));
        let command = api::Command { id, linked: false, body: Some(body) };
        loop {
            match self.client.execute(command.clone()).await {
                Ok(result) if result.rejection == 0 => return Ok(()),
                Ok(result) => return Err(format!("the warden was refused: {:?}", result.rejection()).into()),
                // As long as the cluster forms, nobody may do anything.
                Err(ClientError::Refused(_) | ClientError::Deadline { .. }) => tokio::time::sleep(ASK_EVERY).await,
                Err(error) => return Err(error.into()),
            }
        }
    }
}

/// Lets the clients in, and then suspends one after the other until nothing new is begun.
///
/// # Errors
/// When an answer makes no sense.
pub async fn guard(notes: Arc<Notes>, nodes: u64, clients: u64, seed: u64) -> turmoil::Result {
    let client = client(&(1..=nodes).collect::<Vec<_>>())?;
    let (mut warden, mut random) = (Warden { client, last_id: 0 }, Rng::new(seed));
    let names = (1..=clients).map(|number| format!("client{number}")).chain(OTHERS.map(str::to_owned));
    for principal in names {
        for role in [api::Role::Trader, api::Role::Operator] {
            let right = Some(api::Right { role: role.into(), over: Some(api::right::Over::Everything(true)) });
            warden.insist(Body::SetRole(api::SetRole { principal: principal.clone(), right, granted: true })).await?;
        }
    }
    notes.admit();
    let mut pause = async |most| tokio::time::sleep(Duration::from_millis(random.below(most))).await;
    let mut number = 1;
    while !notes.is_stopped() {
        pause(PAUSE_MS_MAX).await;
        // The first one sets the books up, and is left alone.
        number = if number == clients { 2 } else { number + 1 };
        for suspended in [true, false] {
            let principal = format!("client{number}");
            warden.insist(Body::SuspendPrincipal(api::SuspendPrincipal { principal, suspended })).await?;
            pause(if suspended { SUSPENDED_MS_MAX } else { 1 }).await;
        }
    }
    notes.end();
    Ok(())
}

/// Nothing of a suspended client's is carried out. Returns what is wrong.
pub fn check_suspended(records: &[api::Record]) -> Vec<String> {
    let (mut suspended, mut names, mut wrong) = (BTreeSet::new(), BTreeMap::new(), Vec::new());
    for record in records {
        let sequence = record.position.unwrap_or_default().sequence;
        let is_refused =
            matches!(record.events.first().and_then(|event| event.body.as_ref()), Some(Event::Rejected(_)));
        if suspended.contains(&record.principal_id) && !is_refused {
            let name = names.get(&record.principal_id).cloned().unwrap_or_default();
            wrong.push(format!("{name} is suspended, and a command of theirs was carried out at {sequence}"));
        }
        for event in &record.events {
            if let Some(Event::PrincipalSuspended(told)) = &event.body {
                names.insert(told.principal_id, told.principal.clone());
                if told.suspended {
                    suspended.insert(told.principal_id);
                } else {
                    suspended.remove(&told.principal_id);
                }
            }
        }
    }
    wrong
}
