//! `ctl archive`: the archive of old history.

use std::time::Duration;

use super::accounting::seconds;
use super::backup::scrub_facts;
use super::{Context, Key, print};
use crate::cli::table::{list, time};
use crate::cli::{CliError, warn};
use crate::client::api;
use crate::client::format::{bytes, duration};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the archive's status, as reported by the first node that responds
    Status,
    /// Set how long the ledger remembers command ids (idempotency keys). It forgets the ids of archived commands that
    /// are older than this window, and executes a retry of such a command as a new command
    KeyWindow {
        /// Minimum time to remember an id, such as 30d or 12h (at least 10s), or "unlimited", the initial setting
        #[arg(value_parser = key_window)]
        window: KeyWindow,
        #[command(flatten)]
        key: Key,
    },
    /// Accept that damaged volumes cannot be repaired. They then no longer raise an alarm, or block restores and
    /// retention, and queries report their missing events as lost
    AcceptLoss {
        /// First event of the damaged range, as shown by `ctl archive status`
        first: u64,
        /// Last event of that range
        last: u64,
    },
}

/// A key window, as the user typed it.
#[derive(Debug, Clone, Copy)]
pub struct KeyWindow {
    /// Zero means unlimited.
    seconds: u32,
    has_unit: bool,
}

fn key_window(text: &str) -> Result<KeyWindow, String> {
    let seconds = if text == "unlimited" { 0 } else { seconds(text).map_err(|it| format!("{it}, or unlimited"))? };
    Ok(KeyWindow { seconds, has_unit: text.trim().parse::<u32>().is_err() })
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::AcceptLoss { first, last } => {
            context.require_non_spreadsheet()?;
            let request = api::AcceptArchiveLossRequest { first_sequence: first, last_sequence: last };
            let response = context.client.accept_archive_loss(request).await?;
            if context.printed_json(&response)? { Ok(()) } else { print(&list(ranges("lost", &response.lost))) }
        }
        Verb::KeyWindow { window: KeyWindow { seconds, has_unit }, key } => {
            if !has_unit {
                warn(&format!(
                    "warning: a window without a unit means {seconds} seconds, after which a retry may be executed \
                     again; for days, run this again with {seconds}d"
                ));
            }
            context.execute(key, api::command::Body::SetKeyWindow(api::SetKeyWindow { seconds })).await
        }
        Verb::Status => {
            context.require_non_spreadsheet()?;
            let status = context.client.get_archive_status(api::GetArchiveStatusRequest {}).await?;
            if context.printed_json(&status)? { Ok(()) } else { print(&describe(status)) }
        }
    }
}

fn ranges(label: &'static str, ranges: &[api::EventRange]) -> Vec<(&'static str, String)> {
    ranges.iter().map(|range| (label, format!("events {} to {}", range.first_sequence, range.last_sequence))).collect()
}

fn describe(status: api::GetArchiveStatusResponse) -> String {
    let or_none = |text: String| if text.is_empty() { "none".to_owned() } else { text };
    let event = |sequence| if sequence == 0 { "none".to_owned() } else { format!("event {sequence}") };
    let span = |milliseconds| duration(Duration::from_millis(milliseconds));
    let has_target = !status.target.is_empty();
    let mut facts = vec![("node", status.node_id.to_string()), ("target", or_none(status.target))];
    facts.push(("volumes", status.volume_count.to_string()));
    if status.volume_count > 0 {
        facts.extend([
            ("size", bytes(status.archived_bytes)),
            ("archived through", format!("{} at {}", event(status.archived_sequence), time(status.archived_time))),
            ("pruned through", event(status.pruned_sequence)),
            ("archive horizon", event(status.horizon_sequence)),
            ("key horizon", event(status.key_horizon_sequence)),
        ]);
    }
    let window = Some(status.key_window_seconds).filter(|seconds| *seconds > 0);
    facts.push(("key window", window.map_or_else(|| "unlimited".to_owned(), |it| duration(Duration::from_secs(it)))));
    if has_target {
        facts.extend([
            ("local journal", bytes(status.local_bytes)),
            ("waiting", bytes(status.waiting_bytes)),
            ("lag", span(status.lag_ms)),
            ("failures", status.failure_count.to_string()),
            ("reads", status.read_count.to_string()),
            ("cache", bytes(status.cached_bytes)),
        ]);
    }
    facts.extend(scrub_facts(&status.second_target, status.scrub.as_ref()));
    facts.extend(ranges("damaged", &status.damaged));
    facts.extend(ranges("lost", &status.lost));
    facts.push(("problem", or_none(status.problem)));
    if !status.last_read_error.is_empty() {
        facts.push((
            "last failed read",
            format!("{} ago: {}", span(status.last_read_error_age_ms), status.last_read_error),
        ));
    }
    list(facts)
}
