//! `counterfoil config`: validates or prints a node's effective configuration.

use super::args::ConfigSource;
use super::error::CliError;
use super::terminal::{print, print_raw, warn};
use super::{serve, service};
use crate::node;

#[derive(Debug, clap::Subcommand)]
pub enum Args {
    /// Check that a new node could start with the configuration and the files that it refers to
    Check(ConfigSource),
    /// Print every key with its effective value. Secrets in target options and URLs are hidden
    Show {
        #[command(flatten)]
        source: ConfigSource,
        /// Print the secrets too, so that the output can be used as a configuration file
        #[arg(long)]
        show_secrets: bool,
    },
}

pub fn run(args: &Args) -> Result<(), CliError> {
    match args {
        Args::Check(source) => {
            let config = source.load()?;
            if let Some(fault) = node::check(&config).map_err(CliError::failed)? {
                eprintln!("counterfoil: the node would start, but the other nodes would reject it: {fault}");
            }
            for warning in service::exposed(serve::secret_files(&config)) {
                warn(&format!("warning: {warning}"));
            }
            print("the configuration is valid")
        }
        Args::Show { source, show_secrets } => {
            let config = source.load()?;
            let printed = if *show_secrets { config.to_toml() } else { config.without_secrets().to_toml() };
            if printed != config.to_toml() {
                warn(&"secrets are hidden; --show-secrets prints them");
            }
            print_raw(printed.as_bytes())
        }
    }
}
