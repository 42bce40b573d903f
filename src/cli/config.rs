//! `counterfoil config`: validates or prints a node's effective configuration.

use std::io::Write as _;

use super::CliError;
use super::args::ConfigSource;
use crate::node;

#[derive(Debug, clap::Subcommand)]
pub enum Args {
    /// Check that a new node could start with the configuration and the files that it refers to
    Check(ConfigSource),
    /// Print every key with its effective value
    Show(ConfigSource),
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    match args {
        Args::Check(source) => {
            let config = source.load()?;
            if let Some(fault) = node::check(&config).map_err(|error| CliError::Check(error.to_string()))? {
                eprintln!("counterfoil: the node would start, but the other nodes would reject it: {fault}");
            }
            writeln!(out, "the configuration is valid")?;
        }
        Args::Show(source) => write!(out, "{}", source.load()?.to_toml())?,
    }
    Ok(())
}
