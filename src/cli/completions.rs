//! `counterfoil completions`: prints a shell completion script.

use clap::CommandFactory as _;

use super::terminal::print_raw;
use super::{Cli, CliError};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Shell to generate the script for
    shell: clap_complete::Shell,
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut Cli::command(), "counterfoil", &mut script);
    print_raw(&script)
}
