//! `cargo xtask`: lists and runs the checks, generators, packaging and benchmarks. It has no dependencies.

mod catalog;
mod report;
mod runner;
#[cfg(test)]
mod tests;

use std::error::Error;
use std::io::{self, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::ExitCode;

use catalog::{Group, Task};
use runner::Schedule;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

const USAGE: &str = "\
Usage: cargo xtask TASK [ARGUMENT...]

  gate [STEP...]         Runs the gate, which every change must pass, or the named steps
  nightly [PART...]      Runs all nightly parts, or the named ones; `installs` also selects `installs-*`";

fn main() -> ExitCode {
    run().unwrap_or_else(|error| {
        eprintln!("error: {error}");
        ExitCode::from(2)
    })
}

fn run() -> Result<ExitCode> {
    let root = root()?;
    let tasks = catalog::load(&root)?;
    let mut arguments = std::env::args().skip(1);
    let name = arguments.next();
    let arguments: Vec<String> = arguments.collect();
    let (group, schedule) = match name.as_deref() {
        None | Some("help" | "--help" | "-h") => return list(&tasks),
        Some("gate") => (Group::Gate, Schedule::Concurrent),
        Some("nightly") => (Group::Nightly, Schedule::Sequential),
        Some(name) => {
            let task = tasks.iter().find(|task| task.name == name).ok_or_else(|| catalog::unknown(name))?;
            if !arguments.is_empty() && matches!(task.group, Group::Gate | Group::Nightly) {
                return Err(
                    format!("{name} accepts no arguments; to run several checks, use `gate` or `nightly`").into()
                );
            }
            let error = runner::command(&root, task).args(arguments).exec();
            return Err(format!("failed to start {name}: {error}").into());
        }
    };
    let report = runner::run_all(&root, &catalog::select(&tasks, group, &arguments)?, schedule);
    println!("\n{report}");
    Ok(ExitCode::from(report.exit_status()))
}

/// Returns the root of the repository. It is read at run time, because checkouts can share a target directory.
fn root() -> Result<PathBuf> {
    let mut directory = PathBuf::from(std::env::var_os("CARGO_MANIFEST_DIR").ok_or("run this as `cargo xtask`")?);
    directory.pop();
    Ok(directory)
}

fn list(tasks: &[Task]) -> Result<ExitCode> {
    let mut out = io::stdout().lock();
    writeln!(out, "{USAGE}")?;
    for group in tasks.chunk_by(|a, b| a.group == b.group) {
        writeln!(out, "\n{}:", group[0].group.title())?;
        for task in group {
            writeln!(out, "  {:<22} {}", task.name, task.summary)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}
