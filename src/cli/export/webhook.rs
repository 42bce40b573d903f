//! The options of `counterfoil export webhook`.

use std::path::PathBuf;
use std::time::Duration;

use counterfoil_export::webhook::{Endpoint, Filter, Secrets, WebhookSink};

use crate::cli::error::CliError;
use crate::client::notation::{self, TimeUnit};

/// The receiver of webhooks, and the events that it receives.
#[derive(Debug, clap::Args)]
pub struct Options {
    /// URL of the receiver, such as https://example.com/webhooks
    #[arg(long, value_name = "URL", env = "COUNTERFOIL_WEBHOOK_URL", hide_env_values = true)]
    #[allow(rustdoc::bare_urls, reason = "the comment is a help text")]
    to: String,
    /// File with the secret that signs each request: `whsec_` followed by a Base64 key. During a rotation, list one
    /// secret per line
    #[arg(long, value_name = "FILE")]
    pub secret_file: PathBuf,
    /// File that records the delivery progress, so that a restart resumes there; it is created if it does not exist
    #[arg(long, value_name = "FILE")]
    cursor_file: PathBuf,
    /// Deliver only events of these types, comma-separated, such as transferred,leg_changed,trade
    #[arg(long = "event", value_name = "TYPE", value_delimiter = ',', value_parser = event_type)]
    events: Vec<String>,
    /// Deliver only events that involve this account, by number or name; a name includes the accounts below it (repeatable)
    #[arg(long = "account", value_name = "ACCOUNT", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    accounts: Vec<String>,
    /// Skip the events before this sequence number
    #[arg(long, value_name = "SEQUENCE", default_value_t = 1)]
    from_sequence: u64,
    /// CA certificates (PEM) used to verify the receiver [default: the system's]
    #[arg(long, value_name = "FILE")]
    receiver_ca_file: Option<PathBuf>,
    /// Timeout for each request to the receiver, such as 2m; a bare number is in seconds
    #[arg(long, default_value_t = 30, value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Seconds, 1..=3_600_u64))]
    receiver_timeout: u64,
}

impl Options {
    /// Creates the sink without connecting.
    pub fn sink(&self) -> Result<WebhookSink, CliError> {
        let path = &self.secret_file;
        let text = std::fs::read_to_string(path).map_err(|source| CliError::File { path: path.clone(), source })?;
        let secrets = Secrets::parse(&text).map_err(|reason| CliError::usage("--secret-file", reason))?;
        let timeout = Duration::from_secs(self.receiver_timeout);
        let endpoint = Endpoint::new(&self.to, secrets, self.receiver_ca_file.as_deref(), timeout)
            .map_err(|reason| CliError::usage("--to", reason))?;
        let filter =
            Filter { from_sequence: self.from_sequence, types: self.events.clone(), accounts: self.accounts.clone() };
        Ok(WebhookSink::new(endpoint, filter, self.cursor_file.clone()))
    }
}

/// Accepts the name of a field of the API's `Event.body`. A misspelt type would silently skip events.
fn event_type(text: &str) -> Result<String, &'static str> {
    let event = crate::cli::json::pool().get_message_by_name("counterfoil.v1.Event");
    match event.and_then(|event| event.get_field_by_name(text)?.containing_oneof()) {
        Some(_) => Ok(text.to_owned()),
        None => Err("unknown event type; the types are the fields of Event in the API reference, such as transferred"),
    }
}
