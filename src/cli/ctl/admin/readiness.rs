//! `ctl cluster readiness`: examines every node, and prints what is unfit for production.

use std::collections::BTreeMap;

use serde_json::json;

use crate::cli::ctl::base::{CliError, Context, print};
use crate::cli::terminal::print_json;
use crate::client::health::Observation;
use crate::client::polling::StatusPoller;
use crate::client::readiness::{Backups, Problem, problems};
use crate::client::{Client, ClientOptions, api};

pub async fn run(context: &Context) -> Result<(), CliError> {
    let found = examine(context).await?;
    if context.prints_json() {
        let to_json = |it: &Problem| json!({ "subject": it.subject, "message": it.message, "remedy": it.remedy });
        print_json(&json!({ "problems": found.iter().map(to_json).collect::<Vec<_>>() }))?;
    } else if found.is_empty() {
        print("no problem was found")?;
    } else {
        found.iter().try_for_each(|it| print(&format!("{}: {}\n  {}.", it.subject, it.message, it.remedy)))?;
    }
    match found.len() {
        0 => Ok(()),
        count => Err(CliError::Check(format!("the cluster is not ready for production: {count} problem(s)"))),
    }
}

async fn examine(context: &Context) -> Result<Vec<Problem>, CliError> {
    let Context { client, connection, .. } = context;
    let first = client.get_status(api::GetStatusRequest {}).await?;
    let per_node = ClientOptions { deadline: ClientOptions::default().attempt, ..ClientOptions::default() };
    let connect = |endpoint: &str| connection.client_of(&[endpoint], per_node);
    let mut poller = StatusPoller::new(&connection.endpoints()?);
    poller.poll(connect).await?;
    // Read the backups before the statuses, so that no backup is newer than the ledger that the statuses describe.
    let backups = backups(poller.nodes()).await;
    let samples = poller.poll(connect).await?;
    let reference = samples.values().map(|sample| &sample.status);
    let reference = reference.max_by_key(|it| (it.node_id == it.leader_id, it.sequence)).unwrap_or(&first);
    let mut observation = Observation::new(reference, samples.values().map(|sample| &sample.status));
    Ok(match &backups {
        Ok((statuses, Some(listed))) => {
            let configured = statuses.iter().map(|(_, status)| status).filter(|it| !it.target.is_empty());
            observation.set_backup_status(configured.max_by_key(|status| !status.alarm.is_empty()));
            problems(&observation, Backups::Listed(statuses, listed))
        }
        Ok((_, None)) => {
            observation.backups_unconfigured = true;
            problems(&observation, Backups::Unconfigured)
        }
        Err(error) => problems(&observation, Backups::Unknown(&error.to_string())),
    })
}

type BackupStatuses = Vec<(u64, api::GetBackupStatusResponse)>;

/// Returns the backup status of each node, and the backups if any of these nodes has a target.
async fn backups(
    nodes: &BTreeMap<u64, Client>,
) -> Result<(BackupStatuses, Option<api::ListBackupsResponse>), CliError> {
    let (mut statuses, mut listed) = (Vec::new(), None);
    for (&id, node) in nodes {
        let status = node.get_backup_status(api::GetBackupStatusRequest {}).await?;
        if listed.is_none() && !status.target.is_empty() {
            listed = Some(node.list_backups(api::ListBackupsRequest {}).await?);
        }
        statuses.push((id, status));
    }
    if statuses.is_empty() { Err(CliError::failed("no node responded in time")) } else { Ok((statuses, listed)) }
}
