//! `ctl backup`: runs, lists and verifies the backups of a running cluster.

use std::time::Duration;

use super::{Context, print};
use crate::cli::table::{Column, list, time};
use crate::cli::{CliError, warn};
use crate::client::api;
use crate::client::backups::{PendingVerification, WaitError, describe_scrub};

const NANOS_PER_MS: u64 = 1_000_000;

/// The kind of backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Kind {
    /// All data
    Full,
    /// Changes since the last full backup
    Differential,
    /// Changes since the last backup of any kind
    Incremental,
}

impl Kind {
    fn to_wire(self) -> i32 {
        i32::from(match self {
            Self::Full => api::BackupKind::Full,
            Self::Differential => api::BackupKind::Differential,
            Self::Incremental => api::BackupKind::Incremental,
        })
    }
}

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the backup status, as reported by the first node that responds
    Status,
    /// Start a backup now, preferably on a follower
    Run {
        /// Kind of backup
        #[arg(ignore_case = true, value_enum)]
        kind: Kind,
        /// Wait up to this many seconds for the backup to complete and be verified [default: do not wait]
        #[arg(long, value_name = "SECONDS")]
        wait: Option<u64>,
    },
    /// List completed backups
    List,
    /// Start checking a backup for corruption
    Verify {
        /// Backup id, as shown by `ctl backup list`
        backup: String,
        /// Also run a test restore
        #[arg(long)]
        trial: bool,
        /// Wait up to this many seconds for the verification to finish [default: do not wait]
        #[arg(long, value_name = "SECONDS")]
        wait: Option<u64>,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    if !matches!(verb, Verb::List) {
        context.require_non_spreadsheet()?;
    }
    let client = context.client.clone();
    match verb {
        Verb::Status => {
            let response = client.get_backup_status(api::GetBackupStatusRequest {}).await?;
            if context.printed_json(&response)? { Ok(()) } else { print_status(&response) }
        }
        Verb::List => {
            let response = client.list_backups(api::ListBackupsRequest {}).await?;
            if context.printed_list_json(&response)? { Ok(()) } else { print_list(context, &response) }
        }
        Verb::Run { kind, wait } => {
            let response = client.run_backup(api::RunBackupRequest { kind: kind.to_wire() }).await?;
            let Some(seconds) = wait else {
                let done = context.printed_json(&response)?;
                return if done {
                    Ok(())
                } else {
                    print(&format!("node {} started backup {}", response.node_id, response.backup_id))
                };
            };
            let pending = PendingVerification::first(response.backup_id);
            finish(context, pending.wait(&client, Duration::from_secs(seconds)).await?)
        }
        Verb::Verify { backup, trial, wait } => {
            let pending = PendingVerification::next(&client, backup.clone()).await?;
            let request = api::CheckBackupRequest { backup_id: backup, trial };
            let response = client.check_backup(request).await?;
            let Some(seconds) = wait else {
                let done = context.printed_json(&response)?;
                return if done {
                    Ok(())
                } else {
                    print(&format!("node {} is verifying the backup", response.node_id))
                };
            };
            finish(context, pending.wait(&client, Duration::from_secs(seconds)).await?)
        }
    }
}

impl From<WaitError> for CliError {
    fn from(error: WaitError) -> Self {
        match error {
            WaitError::Client(error) => Self::Client(error),
            error => Self::Check(error.to_string()),
        }
    }
}

/// Prints a verified backup, and returns an error if verification found a problem.
fn finish(context: &mut Context, backup: api::Backup) -> Result<(), CliError> {
    let problem = backup.check.as_ref().map(|check| check.problem.clone()).unwrap_or_default();
    if !context.printed_json(&backup)? {
        print_backups(context, std::slice::from_ref(&backup))?;
    }
    if problem.is_empty() { Ok(()) } else { Err(CliError::Check(format!("{}: {problem}", backup.backup_id))) }
}

fn print_list(context: &mut Context, response: &api::ListBackupsResponse) -> Result<(), CliError> {
    print_backups(context, &response.backups)?;
    let referring = response.backups.iter().filter(|backup| backup.archived_sequence > 0);
    let notices =
        referring.map(|backup| crate::cli::backup::archive_notice(&backup.backup_id, backup.archived_sequence));
    let ranges = response.restorable.iter().filter(|_| !context.is_for_spreadsheet());
    for line in notices.chain(ranges.map(crate::cli::backup::range_notice)).chain(response.problems.iter().cloned()) {
        if context.is_for_spreadsheet() {
            warn(&line);
        } else {
            print(&line)?;
        }
    }
    Ok(())
}

fn print_backups(context: &mut Context, backups: &[api::Backup]) -> Result<(), CliError> {
    let columns = [
        Column::Text("backup"),
        Column::Number("node"),
        Column::Text("completed at"),
        Column::Number("bytes"),
        Column::Number("from event"),
        Column::Number("to event"),
        Column::Text("last event at"),
        Column::Text("verified"),
    ];
    let checked = |check: Option<&api::BackupCheck>| match check {
        None => "no".to_owned(),
        Some(check) if !check.problem.is_empty() => check.problem.clone(),
        Some(check) if check.trial => {
            let but = if check.log_applied { "" } else { " (log not replayed)" };
            format!("good, test restore passed{but}, {} recovered", check.recovery_rate)
        }
        Some(_) => "good".to_owned(),
    };
    let rows = backups.iter().map(|backup| {
        vec![
            backup.backup_id.clone(),
            backup.node_id.to_string(),
            time(backup.ended_ms.saturating_mul(NANOS_PER_MS)),
            backup.bytes.to_string(),
            backup.first_sequence.to_string(),
            backup.last_sequence.to_string(),
            time(backup.last_time),
            checked(backup.check.as_ref()),
        ]
    });
    context.print_table(&columns, rows)
}

fn print_status(response: &api::GetBackupStatusResponse) -> Result<(), CliError> {
    if response.target.is_empty() {
        return print("this node has no backup target");
    }
    let none = |text: &str| if text.is_empty() { "none".to_owned() } else { text.to_owned() };
    let mut facts = vec![
        ("target", response.target.clone()),
        ("backups", response.backups.to_string()),
        ("newest good", none(&response.newest_good_id)),
    ];
    if !response.newest_good_id.is_empty() {
        facts.push(("started", format!("{:?} ago", Duration::from_millis(response.newest_good_age_ms))));
    }
    facts.extend(scrub_facts(&response.second_target, response.scrub.as_ref()));
    facts.push(("alarm", none(&response.alarm)));
    facts.push((
        "in progress",
        if response.work.is_empty() {
            "no".to_owned()
        } else {
            format!("{}, {} bytes", response.work, response.work_bytes)
        },
    ));
    facts.push(("last problem", none(&response.last_problem)));
    print(&list(facts))
}

/// Returns the rows that the statuses of the backups and of the archive have in common.
pub(super) fn scrub_facts(second_target: &str, scrub: Option<&api::ScrubStatus>) -> Vec<(&'static str, String)> {
    let second = (!second_target.is_empty()).then(|| ("second target", second_target.to_owned()));
    second.into_iter().chain(scrub.map(|scrub| ("scrub", describe_scrub(scrub)))).collect()
}
