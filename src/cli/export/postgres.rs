//! The options of `counterfoil export postgres`.

use std::path::PathBuf;
use std::time::Duration;

use counterfoil_export::postgres::{PostgresSink, Server};

use crate::cli::error::CliError;
use crate::client::notation::{self, TimeUnit};

/// The variable that PostgreSQL's own tools read the password from.
const PASSWORD_VARIABLE: &str = "PGPASSWORD";

/// The destination of a PostgreSQL export.
#[derive(Debug, clap::Args)]
pub struct Options {
    /// Connection URL, such as postgresql://exporter@db:5432/analytics?sslmode=verify-full
    #[arg(long, value_name = "URL", env = "COUNTERFOIL_POSTGRES_URL", hide_env_values = true)]
    to: String,
    /// File that contains the password, if the URL has none [default: the environment variable PGPASSWORD]
    #[arg(long, value_name = "FILE")]
    pub password_file: Option<PathBuf>,
    /// Schema for the tables; it is created if it does not exist
    #[arg(long, value_name = "NAME", default_value = "counterfoil")]
    schema: String,
    /// Timeout for connecting to each PostgreSQL host, and for each transaction, such as 2m; a bare number is in
    /// seconds
    #[arg(long, default_value_t = 60, value_name = "DURATION")]
    #[arg(value_parser = notation::within(TimeUnit::Seconds, 1..=3_600_u64))]
    database_timeout: u64,
}

impl Options {
    /// Creates the sink without connecting.
    pub fn sink(&self) -> Result<PostgresSink, CliError> {
        let password = match &self.password_file {
            Some(path) => {
                let text =
                    std::fs::read_to_string(path).map_err(|source| CliError::File { path: path.clone(), source })?;
                Some(text.trim_end_matches(['\r', '\n']).to_owned())
            }
            None => std::env::var(PASSWORD_VARIABLE).ok(),
        };
        let server = Server::new(&self.to, password.as_deref()).map_err(|reason| CliError::usage("--to", reason))?;
        PostgresSink::new(server, &self.schema, Duration::from_secs(self.database_timeout))
            .map_err(|reason| CliError::usage("--schema", reason))
    }
}
