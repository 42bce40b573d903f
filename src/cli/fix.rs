//! `counterfoil fix`: runs a FIX gateway.

use std::io::Write as _;
use std::path::PathBuf;

use counterfoil_fix::{Config, DICTIONARY_XML, Gateway};
use prometheus_client::registry::Registry;

use super::error::CliError;
use super::process::ShutdownSignal;
use crate::config::TelemetryConfig;
use crate::telemetry;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Configuration file (TOML) of the gateway and its sessions
    #[arg(long, value_name = "FILE", required_unless_present = "dictionary")]
    config: Option<PathBuf>,
    /// Print the data dictionary for clients, in the XML format of QuickFIX, and exit
    #[arg(long, conflicts_with = "config")]
    dictionary: bool,
    /// Log every FIX message, without passwords
    #[arg(long, conflicts_with = "dictionary")]
    log_messages: bool,
}

impl From<counterfoil_fix::Error> for CliError {
    fn from(error: counterfoil_fix::Error) -> Self {
        Self::Failed(Box::new(error))
    }
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let Some(path) = &args.config else { return Ok(std::io::stdout().write_all(DICTIONARY_XML.as_bytes())?) };
    start_logging(args.log_messages)?;
    counterfoil_machine::raise_open_files_limit();
    let config = Config::load(path)?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(config.threads.get().into())
        .enable_all()
        .build()
        .map_err(CliError::Start)?;
    let result = runtime.block_on(serve(config));
    // Do not wait for a write to a stalled disk.
    runtime.shutdown_background();
    result
}

pub fn start_logging(logs_messages: bool) -> Result<(), CliError> {
    let mut config = TelemetryConfig::default();
    if logs_messages {
        config.log_filter.push_str(",counterfoil_fix=trace");
    }
    telemetry::start(&config).map_err(|error| CliError::Check(error.to_string()))?;
    Ok(())
}

async fn serve(config: Config) -> Result<(), CliError> {
    let mut shutdown = ShutdownSignal::listen()?;
    let (metrics_address, mut registry) = (config.metrics_listen, Registry::default());
    let gateway = Gateway::bind(config, &mut registry)?;
    super::metrics::start(metrics_address, registry).await?;
    writeln!(std::io::stdout(), "ready: {}", gateway.address())?;
    gateway.run(shutdown.recv()).await;
    Ok(())
}
