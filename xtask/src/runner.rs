//! Runs tasks as Bash processes.

use std::collections::BTreeMap;
use std::io::{self, BufRead as _, BufReader, PipeReader, Write as _};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{OnceLock, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use crate::catalog::Task;
use crate::report::{NOT_RUN, Outcome, Report, Row, minutes};

/// How long to wait for the rest of an ended task's output. A process that it leaked can keep the pipe open.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq)]
pub enum Schedule {
    Sequential,
    /// Each task starts once the tasks in its `after` list have passed.
    Concurrent,
}

type Results<'a> = BTreeMap<&'a str, OnceLock<Row>>;

pub fn command(root: &Path, task: &Task) -> Command {
    let mut command = Command::new("bash");
    command.args(["-euo", "pipefail", "-O", "inherit_errexit", "-c", &format!("{} \"$@\"", task.script), &task.name]);
    command.current_dir(root);
    // `cargo run` sets these. Build scripts such as ring's track them, so passing them on would cause rebuilds.
    for (name, _) in std::env::vars_os() {
        if ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            command.env_remove(name);
        }
    }
    command
}

/// Runs the tasks. A failure affects only the tasks that depend on the failed one.
pub fn run_all(root: &Path, tasks: &[&Task], schedule: Schedule) -> Report {
    let started = Instant::now();
    let results: &Results = &tasks.iter().map(|task| (task.name.as_str(), OnceLock::new())).collect();
    thread::scope(|scope| {
        for task in tasks {
            let result = &results[task.name.as_str()];
            scope.spawn(move || result.get_or_init(|| run_when_ready(root, task, results)));
            if schedule == Schedule::Sequential {
                result.wait();
            }
        }
    });
    let rows = tasks.iter().map(|task| results[task.name.as_str()].wait().clone()).collect();
    Report { rows, elapsed: started.elapsed() }
}

fn run_when_ready(root: &Path, task: &Task, results: &Results) -> Row {
    let mut earlier = task.after.iter().filter_map(|name| results.get(name.as_str())).map(OnceLock::wait);
    let blocker = earlier.find(|row| row.outcome != Outcome::Passed);
    let started = Instant::now();
    let outcome = match blocker {
        Some(row) => Outcome::NotRun(format!("{} did not pass", row.name)),
        None => execute(root, task, results).unwrap_or_else(|error| Outcome::Failed(error.to_string())),
    };
    let elapsed = started.elapsed();
    log(&task.name, &format!("== {outcome} after {}", minutes(elapsed)));
    Row { name: task.name.clone(), outcome, elapsed }
}

fn execute(root: &Path, task: &Task, results: &Results) -> io::Result<Outcome> {
    log(&task.name, &format!("== {}", task.summary));
    let passed = results.values().filter_map(OnceLock::get).filter(|row| row.outcome == Outcome::Passed);
    let passed: Vec<&str> = passed.map(|row| row.name.as_str()).collect();
    let (reader, writer) = io::pipe()?;
    let (sender, receiver) = mpsc::sync_channel(1);
    let name = task.name.clone();
    thread::spawn(move || sender.send(relay(&name, reader)));
    let status = command(root, task)
        .env("XTASK_PASSED", passed.join(" "))
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer)
        .status()?;
    let reason = receiver.recv_timeout(DRAIN_TIMEOUT).ok().flatten();
    Ok(match reason {
        None if status.success() => Outcome::Passed,
        // A task that reports a check as not run has not passed, even if it ignored the check's exit status.
        Some(reason) if status.success() || status.code() == Some(NOT_RUN.into()) => Outcome::NotRun(reason),
        _ => Outcome::Failed(status.to_string()),
    })
}

/// Prints a task's output. Returns the reason in its last `NOT RUN:` line.
fn relay(name: &str, output: PipeReader) -> Option<String> {
    let mut reason = None;
    for line in BufReader::new(output).split(b'\n').map_while(Result::ok) {
        let line = String::from_utf8_lossy(&line);
        log(name, &line);
        if let Some(text) = line.strip_prefix("NOT RUN: ") {
            reason = Some(text.to_owned());
        }
    }
    reason
}

fn log(name: &str, line: &str) {
    // A panic on a closed stdout would leave the dependent tasks waiting.
    let _ = writeln!(io::stdout(), "[{name}] {line}");
}
