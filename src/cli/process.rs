//! The async runtime of a client subcommand, and the signals that shut this process down.

use nix::sys::signal::Signal;
use tokio::signal::unix::{self, SignalKind};

use super::error::CliError;

/// A listener for shutdown signals: SIGINT (Ctrl-C), SIGTERM, and SIGHUP (the terminal was closed).
#[derive(Debug)]
pub struct ShutdownSignal {
    terminate: unix::Signal,
    interrupt: unix::Signal,
    /// `None` if the process is meant to outlive its terminal.
    hangup: Option<unix::Signal>,
}

impl ShutdownSignal {
    /// Starts listening. A signal that arrives before [`Self::recv`] is called is not lost.
    pub fn listen() -> Result<Self, CliError> {
        let of = |kind| unix::signal(kind).map_err(CliError::Start);
        let hangup = if is_ignored(Signal::SIGHUP) { None } else { Some(of(SignalKind::hangup())?) };
        Ok(Self { terminate: of(SignalKind::terminate())?, interrupt: of(SignalKind::interrupt())?, hangup })
    }

    /// Waits for a shutdown signal.
    pub async fn recv(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
            Some(_) = async { self.hangup.as_mut()?.recv().await } => {}
        }
    }
}

/// Returns whether the process was started with `signal` ignored, as under `nohup`. Installing a handler would undo
/// that.
fn is_ignored(signal: Signal) -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()).unwrap_or_default();
    mask >> (signal as i32 - 1) & 1 == 1
}

/// Runs a client subcommand on a single-threaded runtime.
pub fn block_on<T>(work: impl Future<Output = Result<T, CliError>>) -> Result<T, CliError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::Start)?;
    runtime.block_on(work)
}
