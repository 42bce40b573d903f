//! `counterfoil completions`: prints a shell completion script.

use super::error::CliError;
use super::terminal::print_raw;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Shell to generate the script for
    shell: clap_complete::Shell,
}

pub fn run(args: &Args, mut program: clap::Command) -> Result<(), CliError> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut program, "counterfoil", &mut script);
    print_raw(&script)
}
