//! `ctl archive`: the archive of old history.

use std::time::Duration;

use crate::cli::ctl::base::words::or_none;
use crate::cli::ctl::base::{CliError, Context, Key, print, values};
use crate::cli::table::{Facts, list, nonzero, time};
use crate::client::backups::describe_scrub;
use crate::client::format::{bytes, duration};
use crate::client::notation::TimeUnit;
use crate::client::{api, notation};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the archive's status, as reported by the first node that responds
    Status,
    /// Set how long the ledger remembers command ids (idempotency keys). It forgets the ids of archived commands that
    /// are older than this window, and executes a retry of such a command as a new command
    KeyWindow {
        /// Minimum time to remember an id, such as 30d or 12h (at least 10s), or "unlimited", the initial setting
        #[arg(value_name = "DURATION", value_parser = key_window)]
        window: u32,
        #[command(flatten)]
        key: Key,
    },
    /// Accept that the current damage of volumes cannot be repaired. It then no longer raises an alarm, or blocks
    /// restores and retention, and queries report the missing events as lost
    AcceptLoss {
        /// First event of the damaged range, as shown by `ctl archive status`
        first: u64,
        /// Last event of that range
        last: u64,
    },
}

/// Parses a key window into seconds. Zero means unlimited.
fn key_window(text: &str) -> Result<u32, String> {
    if text == "unlimited" {
        return Ok(0);
    }
    let seconds =
        notation::within(TimeUnit::Seconds, 1..=u32::MAX)(text).map_err(|it| format!("{it}, or unlimited"))?;
    values::require_unit(text)?;
    Ok(seconds)
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::AcceptLoss { first, last } => {
            let request = api::AcceptArchiveLossRequest { first_sequence: first, last_sequence: last };
            context.show(request, async |_, it| print(&list(it.lost.iter().map(|it| ("lost", range(it)))))).await
        }
        Verb::KeyWindow { window: seconds, key } => {
            context.execute(key, api::command::Body::SetKeyWindow(api::SetKeyWindow { seconds })).await
        }
        Verb::Status => context.show(api::GetArchiveStatusRequest {}, async |_, status| print_status(status)).await,
    }
}

fn range(range: &api::EventRange) -> String {
    format!("events {} to {}", range.first_sequence, range.last_sequence)
}

fn print_status(status: &api::GetArchiveStatusResponse) -> Result<(), CliError> {
    let event = |sequence| if sequence == 0 { "none".to_owned() } else { format!("event {sequence}") };
    let span = |milliseconds| duration(Duration::from_millis(milliseconds));
    let mut facts = Facts::default();
    facts.add("node", status.node_id);
    facts.add("target", or_none(&status.target));
    facts.add("volumes", status.volume_count);
    if status.volume_count > 0 {
        facts.add("size", bytes(status.archived_bytes));
        facts.add("archived through", format!("{} at {}", event(status.archived_sequence), time(status.archived_time)));
        facts.add("pruned through", event(status.pruned_sequence));
        facts.add("archive horizon", event(status.horizon_sequence));
        facts.add("key horizon", event(status.key_horizon_sequence));
    }
    let window = nonzero(status.key_window_seconds).map(Duration::from_secs);
    facts.add("key window", window.map_or_else(|| "unlimited".to_owned(), duration));
    if !status.target.is_empty() {
        facts.add("local journal", bytes(status.local_bytes));
        facts.add("waiting", bytes(status.waiting_bytes));
        facts.add("lag", span(status.lag_ms));
        facts.add("failures", status.failure_count);
        facts.add("reads", status.read_count);
        facts.add("cache", bytes(status.cached_bytes));
    }
    facts.add("second target", nonzero(status.second_target.as_str()));
    facts.add("scrub", status.scrub.as_ref().map(describe_scrub));
    status.damaged.iter().for_each(|events| facts.add("damaged", range(events)));
    status.lost.iter().for_each(|events| facts.add("lost", range(events)));
    facts.add("problem", or_none(&status.problem));
    let failed_read = format!("{} ago: {}", span(status.last_read_error_age_ms), status.last_read_error);
    facts.add_if(!status.last_read_error.is_empty(), "last failed read", failed_read);
    facts.print()
}
