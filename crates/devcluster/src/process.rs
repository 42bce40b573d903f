//! Starts and signals node processes.

use std::path::Path;
use std::process::Stdio;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio::process::{Child, Command};

use crate::ClusterError;

/// Starts a node of this binary with this configuration; its log lines are added to a file.
pub fn start_node(config: &Path, log: &Path) -> Result<Child, ClusterError> {
    start_node_of(&std::env::current_exe().map_err(ClusterError::Start)?, config, log)
}

/// The same of another binary. It is a process of its own group, so that a Ctrl-C in the terminal reaches this one
/// alone, which then stops its nodes.
pub fn start_node_of(program: &Path, config: &Path, log: &Path) -> Result<Child, ClusterError> {
    let file = std::fs::OpenOptions::new().create(true).append(true).open(log);
    let file = file.map_err(|source| ClusterError::File { path: log.to_owned(), source })?;
    let mut command = Command::new(program);
    command.arg("serve").arg("--config").arg(config);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(file).process_group(0).kill_on_drop(true);
    command.spawn().map_err(ClusterError::Start)
}

/// Sends a signal to a child that has not been waited for; nothing when it has ended.
pub fn signal_child(child: &Child, signal: Signal) {
    if let Some(pid) = child.id().and_then(|pid| i32::try_from(pid).ok()) {
        // A process that has ended by itself needs no telling.
        let _ = kill(Pid::from_raw(pid), signal);
    }
}
