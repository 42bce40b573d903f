//! Finds the new leader while a command is overdue.
//!
//! A hung leader closes no connection, so its clients would wait for their whole per-node timeout, long after the
//! cluster has replaced it. A shorter timeout would add retries to a leader that is only busy. Instead, a client with an
//! overdue command watches the `leader` health service of every node. It retries early if a node becomes leader, or if
//! another node already is the leader and the command's node does not respond to a health check either.

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared, WeakShared, select_ok};
use tokio::time::timeout;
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

/// A future for the endpoint of the leader to which an overdue command should be sent.
pub(crate) type NewLeader = Shared<BoxFuture<'static, String>>;

/// The state that a client's calls and sessions share.
#[derive(Debug, Default)]
pub(crate) struct FailoverDetector {
    /// The latency of the last command, in microseconds; 0 before the first.
    latency_us: AtomicU64,
    /// The watches, by the endpoint that commands are waiting for. A watch closes when no command refers to it.
    watches: Mutex<BTreeMap<String, WeakShared<BoxFuture<'static, String>>>>,
}

impl FailoverDetector {
    pub fn record_latency(&self, latency: Duration) {
        self.latency_us.store((latency.as_micros() as u64).max(1), Ordering::Relaxed);
    }

    /// Returns the time after which a command is overdue, or `None` if no latency is known yet.
    pub fn overdue_after(&self) -> Option<Duration> {
        let latency = Duration::from_micros(self.latency_us.load(Ordering::Relaxed));
        (!latency.is_zero()).then(|| OVERDUE_MIN.max(latency * OVERDUE_FACTOR))
    }

    /// Watches `nodes`, which must not be empty, for a leader to replace the node at `overdue`. All commands that wait
    /// for that node share one watch.
    pub fn watch(&self, nodes: &[(String, Channel)], overdue: &str) -> NewLeader {
        let mut watches = self.watches.lock().unwrap_or_else(PoisonError::into_inner);
        watches.retain(|_, watch| watch.upgrade().is_some_and(|watch| watch.peek().is_none()));
        if let Some(watch) = watches.get(overdue).and_then(WeakShared::upgrade) {
            return watch;
        }
        let suspect = nodes.iter().find(|(endpoint, _)| endpoint == overdue).map(|(_, channel)| channel);
        let leaders = select_ok(
            nodes
                .iter()
                .map(|node| wait_until_leader(node.clone(), suspect.filter(|_| node.0 != overdue).cloned()).boxed()),
        );
        let watch = async move {
            match leaders.await {
                Ok((endpoint, _)) => endpoint,
                // The nodes are down, or too old to have the service. The per-node timeout still applies.
                Err(_) => pending().await,
            }
        };
        let watch = watch.boxed().shared();
        watches.extend(watch.downgrade().map(|weak| (overdue.to_owned(), weak)));
        watch
    }
}

fn leader_request() -> HealthCheckRequest {
    HealthCheckRequest { service: LEADER_SERVICE.to_owned() }
}

/// Returns a node's endpoint once it becomes leader. A node that already is the leader counts only if `suspect`, the
/// node with the overdue command, is hung. Otherwise `suspect` may be forwarding the command, or may be the same busy
/// leader at another address.
async fn wait_until_leader((endpoint, channel): (String, Channel), suspect: Option<Channel>) -> Result<String, Status> {
    let mut statuses = HealthClient::new(channel).watch(leader_request()).await?.into_inner();
    let mut was_follower = false;
    while let Some(response) = statuses.message().await? {
        let is_leader = response.status() == ServingStatus::Serving;
        if is_leader && (was_follower || is_hung(suspect.clone()).await) {
            return Ok(endpoint);
        }
        was_follower = !is_leader;
    }
    Err(Status::unavailable("the node closed the health stream"))
}

async fn is_hung(node: Option<Channel>) -> bool {
    let Some(channel) = node else { return false };
    timeout(OVERDUE_MIN, HealthClient::new(channel).check(leader_request())).await.is_err()
}
