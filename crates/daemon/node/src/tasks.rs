//! Supervision of a node's threads and tasks. If a thread or task ends unexpectedly, the node stops.

use std::sync::Mutex;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::{mpsc, oneshot};
use tokio::task::{AbortHandle, JoinHandle};
use tokio_util::sync::CancellationToken;

use crate::NodeError;
use counterfoil_machine as machine;

/// Capacity of the channel on which threads and tasks report their exit. Each reports at most once.
const EXIT_REPORTS_MAX: usize = 16;

/// How long each thread may take to flush its data at shutdown.
const WRITE_OUT_MAX: Duration = Duration::from_secs(30);

/// Tasks are boxed, because tokio's task machinery is compiled four times for each type of future.
type TaskBody = BoxFuture<'static, Result<(), NodeError>>;

/// A task, and the watcher that reports its exit.
#[derive(Debug)]
struct Task {
    name: &'static str,
    abort: AbortHandle,
    watch: JoinHandle<()>,
}

/// A node's running threads and tasks, and the tokens that stop them.
#[derive(Debug)]
pub struct Tasks {
    ended: mpsc::Sender<NodeError>,
    tasks: Mutex<Vec<Task>>,
    threads: Mutex<Vec<(&'static str, oneshot::Receiver<()>)>>,
    pub stop_clients: CancellationToken,
    pub stop_peers: CancellationToken,
    pub stopping: CancellationToken,
}

impl Tasks {
    pub fn new() -> (Self, mpsc::Receiver<NodeError>) {
        let (ended, receiver) = mpsc::channel(EXIT_REPORTS_MAX);
        let parts = Self {
            ended,
            tasks: Mutex::default(),
            threads: Mutex::default(),
            stop_clients: CancellationToken::new(),
            stop_peers: CancellationToken::new(),
            stopping: CancellationToken::new(),
        };
        (parts, receiver)
    }

    /// Runs `body` on a new thread. Its exit is an error unless the node is stopping.
    pub fn thread<E: Into<NodeError>>(
        &self,
        name: &'static str,
        body: impl FnOnce() -> Result<(), E> + Send + 'static,
    ) -> Result<(), NodeError> {
        let (done, waits) = oneshot::channel();
        let end =
            ExitGuard { name, signalled: false, ended: self.ended.clone(), stopping: self.stopping.clone(), done };
        machine::spawn(name, move || end.report(body().map_err(Into::into)))
            .map_err(|source| NodeError::Thread { name, source })?;
        self.threads.lock().expect("the lock is not poisoned").push((name, waits));
        Ok(())
    }

    /// Runs `body` as a task. Its exit is an error unless the node is stopping.
    pub fn task<E: Into<NodeError>>(
        &self,
        name: &'static str,
        body: impl Future<Output = Result<(), E>> + Send + 'static,
    ) {
        self.supervise(name, Box::pin(async move { body.await.map_err(Into::into) }));
    }

    fn supervise(&self, name: &'static str, body: TaskBody) {
        let (ended, stopping) = (self.ended.clone(), self.stopping.clone());
        // Run the body in its own task, so that a panic can be observed here.
        let body = tokio::spawn(body);
        let abort = body.abort_handle();
        let watch = tokio::spawn(async move {
            let error = match body.await {
                Ok(Err(error)) => error,
                Ok(Ok(())) | Err(_) => NodeError::Ended(name),
            };
            if !stopping.is_cancelled() {
                let _ = ended.send(error).await;
            }
        });
        self.tasks.lock().expect("the lock is not poisoned").push(Task { name, abort, watch });
    }

    /// Runs a task that cannot fail and is not expected to return before the node stops.
    pub fn infallible_task(&self, name: &'static str, body: impl Future<Output = ()> + Send + 'static) {
        self.task(name, async move {
            body.await;
            Ok::<(), NodeError>(())
        });
    }

    /// Runs a task that is expected to finish. Only its failure stops the node.
    pub fn startup_task<E: Into<NodeError>>(
        &self,
        name: &'static str,
        body: impl Future<Output = Result<(), E>> + Send + 'static,
    ) {
        self.supervise_startup(name, Box::pin(async move { body.await.map_err(Into::into) }));
    }

    fn supervise_startup(&self, name: &'static str, body: TaskBody) {
        let (ended, stopping) = (self.ended.clone(), self.stopping.clone());
        let watch = tokio::spawn(async move {
            if let Err(error) = body.await
                && !stopping.is_cancelled()
            {
                let _ = ended.send(error).await;
            }
        });
        let task = Task { name, abort: watch.abort_handle(), watch };
        self.tasks.lock().expect("the lock is not poisoned").push(task);
    }

    /// Waits up to `at_most` for the tasks named in `signalled` to finish, then aborts all remaining tasks.
    pub async fn wait_tasks(&self, signalled: &[&str], at_most: Duration) {
        let mut tasks = std::mem::take(&mut *self.tasks.lock().expect("the lock is not poisoned"));
        let (ending, others): (Vec<_>, Vec<_>) = tasks.drain(..).partition(|task| signalled.contains(&task.name));
        let deadline = tokio::time::Instant::now() + at_most;
        for mut task in ending {
            if tokio::time::timeout_at(deadline, &mut task.watch).await.is_err() {
                task.abort.abort();
                let _ = task.watch.await;
            }
        }
        for task in others {
            task.abort.abort();
            let _ = task.watch.await;
        }
    }

    pub async fn wait_threads(&self) {
        let threads = std::mem::take(&mut *self.threads.lock().expect("the lock is not poisoned"));
        for (name, done) in threads {
            if tokio::time::timeout(WRITE_OUT_MAX, done).await.is_err() {
                tracing::error!(
                    thread = name,
                    "thread did not stop in time; its unwritten data will be recovered from the Raft log"
                );
            }
        }
    }
}

/// Reports a thread's exit, even if the thread panicked.
struct ExitGuard {
    name: &'static str,
    signalled: bool,
    ended: mpsc::Sender<NodeError>,
    stopping: CancellationToken,
    done: oneshot::Sender<()>,
}

impl ExitGuard {
    fn report(mut self, result: Result<(), NodeError>) {
        self.signalled = true;
        if let Err(error) = result {
            let _ = self.ended.try_send(error);
        } else if !self.stopping.is_cancelled() {
            let _ = self.ended.try_send(NodeError::Ended(self.name));
        }
    }
}

impl Drop for ExitGuard {
    fn drop(&mut self) {
        if !self.signalled {
            let _ = self.ended.try_send(NodeError::Ended(self.name));
        }
        // `done` is dropped with `self`, which wakes its receiver.
        let _ = &self.done;
    }
}
