//! An async runtime on a dedicated thread.

use std::io;

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;

use crate::SIMULATED;

/// A single-threaded async runtime for tasks that must not wait for the tasks of the main runtime. It stops when the
/// main runtime does, and nothing waits for it. In a simulation, its tasks run on the main runtime instead.
#[derive(Debug)]
pub struct DedicatedRuntime(Handle);

impl DedicatedRuntime {
    /// Starts the runtime on a new thread called `name`. Call this on the main runtime.
    ///
    /// # Errors
    /// Returns an error if the thread or the runtime cannot be created.
    pub async fn start(name: &'static str) -> io::Result<Self> {
        if SIMULATED.get().is_some() {
            return Ok(Self(Handle::current()));
        }
        // The main runtime drops this task when it stops, which closes the channel.
        let (mut running, stopped) = oneshot::channel::<()>();
        tokio::spawn(async move { running.closed().await });
        let (report, started) = oneshot::channel();
        crate::spawn(name, move || match Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => {
                drop(report.send(Ok(runtime.handle().clone())));
                let _ = runtime.block_on(stopped);
            }
            Err(error) => drop(report.send(Err(error))),
        })?;
        started.await.map_err(io::Error::other)?.map(Self)
    }

    /// Runs `future` on this runtime. The tasks, sockets and timers that it creates belong to this runtime too.
    ///
    /// # Errors
    /// Returns an error if the future panicked or the runtime has stopped.
    pub async fn run<T: Send + 'static>(&self, future: impl Future<Output = T> + Send + 'static) -> io::Result<T> {
        self.0.spawn(future).await.map_err(io::Error::other)
    }

    /// Calls `spawn_tasks` on the current thread. The tasks that it spawns run on this runtime.
    pub fn enter<T>(&self, spawn_tasks: impl FnOnce() -> T) -> T {
        let _context = self.0.enter();
        spawn_tasks()
    }
}
