//! `counterfoil serve`: runs one node until it receives a shutdown signal or hits a fatal fault.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::time::Duration;

use sd_notify::NotifyState;

use super::args::ConfigSource;
use super::error::CliError;
use super::process::ShutdownSignal;
use crate::config::Config;
use crate::node::Node;
use crate::telemetry;

/// How long a blocking call, for example to a backup target, may delay the exit of a stopped node.
const LEAVE_AFTER: Duration = Duration::from_secs(5);

pub fn run(source: &ConfigSource) -> Result<(), CliError> {
    let config = source.load()?;
    telemetry::start(&config.telemetry).map_err(|error| CliError::Node(error.to_string()))?;
    end_on_panic();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(config.node.runtime_threads)
        .enable_all()
        .build()
        .map_err(CliError::Start)?;
    let served = runtime.block_on(serve(config));
    runtime.shutdown_timeout(LEAVE_AFTER);
    served
}

/// Makes a panic abort the process. A panic means that an invariant is broken, so ending only the panicking task is not
/// enough. The exception is sled, which panics on some corrupt files: those panics are caught where the database is
/// opened and reported as corruption.
fn end_on_panic() {
    std::panic::set_hook(Box::new(|panic| {
        // The default hook writes to standard error directly, and would never return if that is blocked.
        telemetry::print(&format!("thread '{}' {panic}", std::thread::current().name().unwrap_or("<unnamed>")));
        let backtrace = Backtrace::capture();
        if backtrace.status() == BacktraceStatus::Captured {
            telemetry::print(&backtrace.to_string());
        }
        if !panic.location().is_some_and(|place| place.file().contains("/sled-")) {
            telemetry::flush();
            std::process::abort();
        }
    }));
}

async fn serve(config: Config) -> Result<(), CliError> {
    let mut shutdown_signal = ShutdownSignal::listen()?;
    crate::client::time_zones::preload();
    let node = Node::start(config).await.map_err(|error| CliError::Node(error.to_string()))?;
    // Report readiness without waiting for a leader. An election requires other nodes, and their startup may be waiting
    // for this node to become ready.
    notify(NotifyState::Ready);
    tokio::select! {
        stopped = node.stopped() => return stopped.map_err(|error| CliError::Node(error.to_string())),
        () = shutdown_signal.recv() => {}
    }
    tracing::info!("received a shutdown signal");
    notify(NotifyState::Stopping);
    node.shutdown().await;
    Ok(())
}

/// Notifies systemd if it started the node with `Type=notify`.
fn notify(state: NotifyState<'_>) {
    if let Err(error) = sd_notify::notify(&[state]) {
        tracing::warn!(%error, "failed to notify the service manager at NOTIFY_SOCKET");
    }
}
