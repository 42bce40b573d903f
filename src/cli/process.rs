//! Listens for the signals that shut this process down.

use nix::sys::signal::Signal;
use tokio::signal::unix::{self, SignalKind};

use super::CliError;

/// Hears when this process is told to end: by Ctrl-C, by SIGTERM, or since its terminal is gone.
#[derive(Debug)]
pub struct Ending {
    terminate: unix::Signal,
    interrupt: unix::Signal,
    /// None for a process that is to outlive its terminal.
    hangup: Option<unix::Signal>,
}

impl Ending {
    /// Listens from now on; what comes before [`Self::told`] is asked is not lost.
    pub fn listen() -> Result<Self, CliError> {
        let of = |kind| unix::signal(kind).map_err(CliError::Start);
        let hangup = if is_ignored(Signal::SIGHUP) { None } else { Some(of(SignalKind::hangup())?) };
        Ok(Self { terminate: of(SignalKind::terminate())?, interrupt: of(SignalKind::interrupt())?, hangup })
    }

    /// Waits until it is told to.
    pub async fn told(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
            Some(_) = async { self.hangup.as_mut()?.recv().await } => {}
        }
    }
}

/// Whether this process was begun with the signal ignored, as `nohup` does: to listen for it would undo that.
fn is_ignored(signal: Signal) -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()).unwrap_or_default();
    mask >> (signal as i32 - 1) & 1 == 1
}
