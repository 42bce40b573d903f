//! `ctl archive`: the archive of old history.

use std::time::Duration;

use super::accounting::seconds;
use super::{Context, Key, print};
use crate::cli::CliError;
use crate::cli::table::{list, time};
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
        window: u32,
        #[command(flatten)]
        key: Key,
    },
}

/// Parses a key window into seconds, of which zero means unlimited.
fn key_window(text: &str) -> Result<u32, String> {
    if text == "unlimited" { Ok(0) } else { seconds(text).map_err(|expected| format!("{expected}, or unlimited")) }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::KeyWindow { window, key } => {
            context.execute(key, api::command::Body::SetKeyWindow(api::SetKeyWindow { seconds: window })).await
        }
        Verb::Status => {
            context.require_non_spreadsheet()?;
            let status = context.client.get_archive_status(api::GetArchiveStatusRequest {}).await?;
            if context.printed_json(&status)? { Ok(()) } else { print(&describe(status)) }
        }
    }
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
    facts.push(("problem", or_none(status.problem)));
    if !status.last_read_error.is_empty() {
        facts.push((
            "last failed read",
            format!("{} ago: {}", span(status.last_read_error_age_ms), status.last_read_error),
        ));
    }
    list(facts)
}
