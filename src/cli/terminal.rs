//! Writes to standard output and standard error.

use std::io::Write as _;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};

use super::error::CliError;
use crate::client::format::escape_hidden;
use crate::telemetry;

/// The refresh interval of progress displays.
pub const REFRESH_INTERVAL: Duration = Duration::from_millis(250);

/// Prints a line of text or JSON, with hidden characters escaped.
pub fn print(text: &str) -> Result<(), CliError> {
    print_raw(format!("{}\n", escape_hidden(text)).as_bytes())
}

/// Prints a value as indented JSON with sorted keys.
pub fn print_json(value: &impl serde::Serialize) -> Result<(), CliError> {
    print(&format!("{:#}", serde_json::to_value(value).map_err(CliError::failed)?))
}

/// Writes bytes as they are.
pub fn print_raw(bytes: &[u8]) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    out.write_all(bytes)?;
    Ok(out.flush()?)
}

/// Prints an error or a warning to standard error, with hidden characters escaped.
pub fn warn(message: &dyn std::fmt::Display) {
    telemetry::print(&format!("counterfoil: {}", escape_hidden(&message.to_string())));
}

/// Returns a progress bar on standard error. It is hidden unless that is a terminal.
pub fn progress_bar(template: &'static str) -> ProgressBar {
    ProgressBar::no_length().with_style(ProgressStyle::with_template(template).expect("a valid template"))
}

/// Returns a [`progress_bar`] that redraws itself.
pub fn spinner(template: &'static str) -> ProgressBar {
    let bar = progress_bar(template);
    bar.enable_steady_tick(REFRESH_INTERVAL);
    bar
}
