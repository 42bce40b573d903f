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
    /// Print every key with its effective value
    Show(ConfigSource),
}

pub fn run(args: &Args) -> Result<(), CliError> {
    match args {
        Args::Check(source) => {
            let config = source.load()?;
            if let Some(fault) = node::check(&config).map_err(CliError::failed)? {
                eprintln!("counterfoil: the node would start, but the other nodes would reject it: {fault}");
            }
            for warning in service::exposed(serve::secret_files(&config)).into_iter().chain(node::warnings(&config)) {
                warn(&format!("warning: {warning}"));
            }
            print("the configuration is valid")
        }
        Args::Show(source) => print_raw(source.load()?.to_toml().as_bytes()),
    }
}
