//! The start-up routine and the signals that the node, the FIX gateway and the exporter share.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::time::Duration;

use nix::sys::signal::{SigSet, Signal};
use nix::sys::stat::{Mode, umask};
use sd_notify::NotifyState;
use tokio::signal::unix::{self, SignalKind};

use super::error::CliError;
use crate::config::TelemetryConfig;
use crate::telemetry;

/// The file mode bit that lets every user read a file.
const READABLE_BY_OTHERS: u32 = 0o004;

/// The settings of a long-running process.
#[derive(Debug)]
pub struct Service<'a> {
    pub telemetry: &'a TelemetryConfig,
    /// The number of runtime threads; `None` for one per core.
    pub threads: Option<usize>,
    /// The files that hold its keys and passwords.
    pub secret_files: Vec<&'a Path>,
    /// How long a blocking call, such as a write to a stalled disk, may delay the exit.
    pub exit_timeout: Duration,
}

impl Service<'_> {
    /// Makes new files private, starts logging and the runtime, and runs `serve`.
    pub fn run(self, serve: impl AsyncFnOnce(Signals) -> Result<(), CliError>) -> Result<(), CliError> {
        keep_new_files_private();
        telemetry::start(self.telemetry).map_err(CliError::failed)?;
        for warning in exposed(self.secret_files) {
            tracing::warn!("{warning}");
        }
        let mut builder = tokio::runtime::Builder::new_multi_thread();
        if let Some(threads) = self.threads {
            builder.worker_threads(threads);
        }
        let runtime = builder.enable_all().build().map_err(CliError::Start)?;
        let result = runtime.block_on(async { serve(Signals::listen()?).await });
        runtime.shutdown_timeout(self.exit_timeout);
        result
    }
}

/// Holds SIGHUP back until [`Service::run`] listens for it. Call this first, before a configuration is read.
pub fn defer_reloads() {
    SigSet::from(Signal::SIGHUP).thread_block().expect("SIGHUP can be blocked");
}

/// Denies other users all access to the files that this process creates. The group keeps what the inherited umask
/// allows, so that an administrator can share backups or exports with it.
pub fn keep_new_files_private() {
    umask(umask(Mode::S_IRWXO) | Mode::S_IRWXO);
}

/// Returns a warning for each of these files that every user may read.
pub fn exposed<'a>(files: impl IntoIterator<Item = &'a Path>) -> Vec<String> {
    let is_exposed = |path: &&Path| path.metadata().is_ok_and(|it| it.permissions().mode() & READABLE_BY_OTHERS != 0);
    let warning = |path: &Path| format!("every user may read the secret in {0}: run chmod o-rwx {0}", path.display());
    files.into_iter().filter(is_exposed).map(warning).collect()
}

/// What a signal requests of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Request {
    /// SIGHUP: read again what can change while the service runs.
    Reload,
    /// SIGTERM or SIGINT: finish the work in flight, and exit.
    Stop,
}

/// A listener for a service's signals. A signal that arrives before [`Self::next`] is called is not lost.
#[derive(Debug)]
pub struct Signals {
    terminate: unix::Signal,
    interrupt: unix::Signal,
    hangup: unix::Signal,
}

impl Signals {
    fn listen() -> Result<Self, CliError> {
        let of = |kind| unix::signal(kind).map_err(CliError::Start);
        let signals = Self {
            terminate: of(SignalKind::terminate())?,
            interrupt: of(SignalKind::interrupt())?,
            hangup: of(SignalKind::hangup())?,
        };
        SigSet::from(Signal::SIGHUP).thread_unblock().expect("SIGHUP can be unblocked");
        Ok(signals)
    }

    /// Waits for the next signal.
    pub async fn next(&mut self) -> Request {
        let request = tokio::select! {
            biased;
            _ = self.terminate.recv() => Request::Stop,
            _ = self.interrupt.recv() => Request::Stop,
            _ = self.hangup.recv() => Request::Reload,
        };
        if request == Request::Stop {
            tracing::info!("received a shutdown signal");
            notify(NotifyState::Stopping);
        } else {
            tracing::info!("received SIGHUP; reloading");
        }
        request
    }

    /// Calls `reload` for each SIGHUP, until a shutdown signal arrives.
    pub async fn until_stop(&mut self, mut reload: impl FnMut()) {
        while self.next().await == Request::Reload {
            reload();
        }
    }
}

/// Reports that the service has started, if systemd runs it with `Type=notify`.
pub fn notify_ready() {
    notify(NotifyState::Ready);
}

fn notify(state: NotifyState<'_>) {
    if let Err(error) = sd_notify::notify(&[state]) {
        tracing::warn!(%error, "failed to notify the service manager at NOTIFY_SOCKET");
    }
}
