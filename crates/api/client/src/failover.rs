//! Finds the new leader while a command is overdue, or while a stream is open.
//!
//! A hung leader closes no connection, so its clients would wait for their whole per-node timeout, long after the
//! cluster has replaced it. A shorter timeout would add retries to a leader that is only busy. Instead, a client with an
//! overdue command watches the `leader` health service of every node. It retries early if a node becomes leader, or if
//! another node already is the leader and the command's node does not respond to a health check either.
//!
//! A quiet stream is never overdue, so it watches the other nodes for as long as it is open. When one of them becomes
//! leader, the stream moves there if its own node does not respond to a health check.

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared, WeakShared, select_all};
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;
use tonic::transport::Channel;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

/// The health service that only the leader reports as serving.
const LEADER_SERVICE: &str = "leader";
/// The minimum time after which a command is overdue. It is shorter than the default time to replace a hung leader.
pub(crate) const OVERDUE_MIN: Duration = Duration::from_millis(100);
/// A command is overdue after this multiple of the previous command's latency.
const OVERDUE_FACTOR: u32 = 4;

/// The longest time that a stream's node has for a health check.
const PROBE_TIMEOUT_MAX: Duration = Duration::from_secs(1);

/// A future for the endpoint of the leader that replaces a node.
pub(crate) type NewLeader = Shared<BoxFuture<'static, String>>;

/// The reason why a node may have to be replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Concern {
    OverdueCommand,
    OpenStream,
}

/// The state that a client's calls and sessions share.
#[derive(Debug, Default)]
pub(crate) struct FailoverDetector {
    /// The last wait for a response, including retries, in microseconds. It is 0 before the first response.
    latency_us: AtomicU64,
    /// The watches, by the endpoint that may have to be replaced. A watch closes when nothing refers to it.
    watches: Mutex<BTreeMap<(String, Concern), WeakNewLeader>>,
}

type WeakNewLeader = WeakShared<BoxFuture<'static, String>>;

impl FailoverDetector {
    pub fn record_latency(&self, latency: Duration) {
        self.latency_us.store((latency.as_micros() as u64).max(1), Ordering::Relaxed);
    }

    /// Returns the time after which a command is overdue, or `None` if no latency is known yet.
    pub fn overdue_after(&self) -> Option<Duration> {
        let latency = Duration::from_micros(self.latency_us.load(Ordering::Relaxed));
        (!latency.is_zero()).then(|| overdue_after(latency))
    }

    /// Watches `nodes`, which must not be empty, for a leader to replace the node at `own`. All callers with the same
    /// node and concern share one watch.
    pub fn watch(&self, nodes: &[(String, Channel)], own: &str, concern: Concern) -> NewLeader {
        let mut watches = self.watches.lock().unwrap_or_else(PoisonError::into_inner);
        watches.retain(|_, watch| watch.upgrade().is_some_and(|watch| watch.peek().is_none()));
        let key = (own.to_owned(), concern);
        if let Some(watch) = watches.get(&key).and_then(WeakShared::upgrade) {
            return watch;
        }
        let suspect = nodes.iter().find(|(endpoint, _)| endpoint == own).map(|(_, channel)| channel);
        let candidates = nodes.iter().cloned().map(|(endpoint, channel)| {
            let suspect = suspect.filter(|_| endpoint != own).cloned();
            wait_for_candidate(channel, suspect, concern).map(|()| endpoint).boxed()
        });
        let watch = select_all(candidates).map(|(endpoint, ..)| endpoint).boxed().shared();
        watches.extend(watch.downgrade().map(|weak| (key, weak)));
        watch
    }
}

/// Waits until `node` should replace `suspect`, which is `None` if they are the same node.
async fn wait_for_candidate(node: Channel, suspect: Option<Channel>, concern: Concern) {
    loop {
        let outcome = match (concern, &suspect) {
            (Concern::OverdueCommand, _) => wait_until_leader(node.clone(), suspect.as_ref()).await,
            (Concern::OpenStream, Some(suspect)) => wait_until_leader_of_hung(node.clone(), suspect).await,
            (Concern::OpenStream, None) => pending().await,
        };
        match outcome {
            Ok(()) => return,
            Err(_) => sleep(OVERDUE_MIN).await,
        }
    }
}

/// Waits until a node reports that it leads, and `suspect` then does not respond to a health check.
async fn wait_until_leader_of_hung(node: Channel, suspect: &Channel) -> Result<(), Status> {
    // Many streams end before a watch would be of use.
    sleep(OVERDUE_MIN).await;
    let started = Instant::now();
    let mut statuses = HealthClient::new(node).watch(leader_request()).await?.into_inner();
    let probe_timeout = overdue_after(started.elapsed()).min(PROBE_TIMEOUT_MAX);
    let mut suspect = HealthClient::new(suspect.clone());
    while let Some(response) = statuses.message().await? {
        let is_leader = response.status() == ServingStatus::Serving;
        if is_leader && timeout(probe_timeout, suspect.check(leader_request())).await.is_err() {
            return Ok(());
        }
    }
    Err(Status::unavailable("the node closed the health stream"))
}

fn leader_request() -> HealthCheckRequest {
    HealthCheckRequest { service: LEADER_SERVICE.to_owned() }
}

/// Waits until a node becomes leader. A node that already is the leader counts only once `suspect`, the node with the
/// overdue command, is hung. Until then, `suspect` may be forwarding the command, or may be the same busy leader at
/// another address.
async fn wait_until_leader(node: Channel, suspect: Option<&Channel>) -> Result<(), Status> {
    let started = Instant::now();
    let mut statuses = HealthClient::new(node).watch(leader_request()).await?.into_inner();
    // Allow for the client's distance from the cluster.
    let check_timeout = overdue_after(started.elapsed());
    let mut was_leader = None;
    loop {
        let response = tokio::select! {
            biased;
            response = statuses.message() => response?,
            () = wait_until_hung(suspect, check_timeout), if was_leader == Some(true) => return Ok(()),
        };
        let response = response.ok_or_else(|| Status::unavailable("the node closed the health stream"))?;
        let is_leader = response.status() == ServingStatus::Serving;
        if was_leader.replace(is_leader) == Some(false) && is_leader {
            return Ok(());
        }
    }
}

/// Repeats a health check until one gets no response within `limit`. Without a node, it never returns.
async fn wait_until_hung(node: Option<&Channel>, limit: Duration) {
    let Some(channel) = node else { return pending().await };
    let mut client = HealthClient::new(channel.clone());
    while timeout(limit, client.check(leader_request())).await.is_ok() {
        sleep(limit).await;
    }
}

pub(crate) fn overdue_after(latency: Duration) -> Duration {
    OVERDUE_MIN.max(latency * OVERDUE_FACTOR)
}
