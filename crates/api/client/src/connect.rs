//! Node connections, node selection and retries.

use std::future::{Future, pending, poll_fn};
use std::pin::Pin;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::Poll;
use std::time::Duration;

use tonic::Status;
use tonic::transport::{Channel, Endpoint};

use crate::error::{ClientError, Refusal};
use crate::failover::{Concern, FailoverDetector, NewLeader};
use crate::last_failure::LastFailure;
use counterfoil_machine::Instant;
use counterfoil_net::Dial;

/// The client endpoints of the cluster that `counterfoil dev` runs.
pub const DEFAULT_ENDPOINTS: [&str; 3] = ["http://127.0.0.1:7401", "http://127.0.0.1:7402", "http://127.0.0.1:7403"];

/// The delay after the first failed attempt. It doubles after each failure.
const BACKOFF_FIRST: Duration = Duration::from_millis(10);
/// The maximum delay between attempts, about the duration of an election.
const BACKOFF_MAX: Duration = Duration::from_millis(160);
/// The delay after a failure of the archive, whose outages last much longer than an election.
const ARCHIVE_PAUSE: Duration = Duration::from_secs(1);
/// The maximum number of discovered nodes kept in addition to the configured ones.
const LEARNED_MAX: usize = 16;
/// The maximum message size, large enough for one market's whole order book.
pub(crate) const MESSAGE_BYTES_MAX: usize = 128 << 20;

/// Timeouts for calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClientOptions {
    /// The total time allowed for one call, across all nodes.
    pub deadline: Duration,
    /// The time to wait for the first node before also sending the request to another node. It doubles for each further
    /// node. A command is retried sooner if a new leader is elected while it waits.
    pub attempt: Duration,
}

impl Default for ClientOptions {
    fn default() -> Self {
        Self { deadline: Duration::from_secs(15), attempt: Duration::from_secs(3) }
    }
}

/// Timeouts for connections. The defaults tolerate a round trip of 300 ms, with or without TLS.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConnectionOptions {
    /// The timeout for a TCP connection, after which the next node is tried. It must exceed the round trip. The TLS
    /// handshake that follows has its own timeout, which is twice as long.
    pub connect_timeout: Duration,
    /// The time without data from a node after which a connection with an open call or stream sends a keepalive ping.
    pub keepalive_interval: Duration,
    /// The time to wait for the response to a ping. After it, calls and streams continue on another node.
    pub keepalive_timeout: Duration,
}

impl Default for ConnectionOptions {
    fn default() -> Self {
        Self {
            connect_timeout: Duration::from_millis(500),
            keepalive_interval: Duration::from_secs(5),
            keepalive_timeout: Duration::from_secs(2),
        }
    }
}

/// Returns a connector that applies `options` to every endpoint.
pub(crate) fn with_options(dial: Dial, options: ConnectionOptions) -> Dial {
    Arc::new(move |endpoint: Endpoint| {
        dial(
            endpoint
                .connect_timeout(options.connect_timeout)
                .http2_keep_alive_interval(options.keepalive_interval)
                .keep_alive_timeout(options.keepalive_timeout),
        )
    })
}

/// The known nodes, and the one to try first.
pub(crate) struct Nodes {
    inner: Mutex<NodesState>,
    given: usize,
    dial: Dial,
    pub(crate) failover: FailoverDetector,
}

impl std::fmt::Debug for Nodes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Nodes").field("inner", &self.inner).finish_non_exhaustive()
    }
}

#[derive(Debug)]
struct NodesState {
    nodes: Vec<(String, Channel)>,
    current: usize,
}

impl Nodes {
    pub(crate) fn new<S: AsRef<str>>(endpoints: &[S], dial: Dial) -> Result<Self, ClientError> {
        let nodes = endpoints.iter().map(|endpoint| node(endpoint.as_ref(), &dial)).collect::<Result<Vec<_>, _>>()?;
        let nodes = Self::with_channels(nodes, dial);
        nodes.require_endpoint()?;
        Ok(nodes)
    }

    pub(crate) fn with_channels(nodes: Vec<(String, Channel)>, dial: Dial) -> Self {
        let given = nodes.len();
        Self { inner: Mutex::new(NodesState { nodes, current: 0 }), given, dial, failover: FailoverDetector::default() }
    }

    /// Fails if there is no node to connect to.
    pub(crate) fn require_endpoint(&self) -> Result<(), ClientError> {
        if self.given == 0 { Err(ClientError::BadEndpoint(String::new())) } else { Ok(()) }
    }

    fn lock(&self) -> MutexGuard<'_, NodesState> {
        // No code panics while holding the lock, and the state is consistent after every statement.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the nodes that the client was created with.
    pub(crate) fn given(&self) -> Vec<(String, Channel)> {
        self.lock().nodes[..self.given].to_vec()
    }

    /// Returns the node to try next.
    pub(crate) fn current(&self) -> (String, Channel) {
        let inner = self.lock();
        inner.nodes[inner.current].clone()
    }

    /// Returns the first node, starting at the current one, that has no request in flight, and makes it current.
    /// Returns `None` if every node has one.
    fn next_idle(&self, is_in_flight: impl Fn(&str) -> bool) -> Option<(String, Channel)> {
        let mut inner = self.lock();
        let count = inner.nodes.len();
        let indexes = (0..count).map(|step| (inner.current + step) % count);
        let index = indexes.into_iter().find(|index| !is_in_flight(&inner.nodes[*index].0))?;
        inner.current = index;
        Some(inner.nodes[index].clone())
    }

    /// Waits for a leader that replaces the node at `endpoint`.
    pub(crate) fn new_leader(&self, endpoint: &str, concern: Concern) -> NewLeader {
        self.failover.watch(&self.lock().nodes, endpoint, concern)
    }

    /// Switches to the next node, unless another caller has already switched away from `failed`.
    pub(crate) fn move_on(&self, failed: &str) {
        let mut inner = self.lock();
        if inner.nodes[inner.current].0 == failed {
            inner.current = (inner.current + 1) % inner.nodes.len();
        }
    }

    /// Switches to the leader. An invalid endpoint is ignored.
    pub(crate) fn follow(&self, leader: &str) {
        let url = url(leader);
        let mut inner = self.lock();
        if let Some(index) = inner.nodes.iter().position(|(endpoint, _)| *endpoint == url) {
            inner.current = index;
        } else if let Ok(learned) = node(leader, &self.dial) {
            if inner.nodes.len() >= self.given + LEARNED_MAX {
                inner.nodes.truncate(self.given);
            }
            inner.nodes.push(learned);
            inner.current = inner.nodes.len() - 1;
        }
    }

    /// Chooses the next node after a retryable error. Returns whether that node is expected to succeed, so that no
    /// backoff is needed.
    pub(crate) fn learn(&self, endpoint: &str, refusal: &Refusal) -> bool {
        match &refusal.leader {
            Some(leader) if url(leader) != endpoint => {
                self.follow(leader);
                true
            }
            // The node is healthy. Only the session is unusable.
            _ if refusal.reason == "SESSION_CLOSED" => true,
            // Stay on this node. All nodes use the same archive, so another node would fail too, and switching would
            // move the client's other calls away from the leader.
            _ if refusal.is_archive_unavailable() => false,
            _ => {
                self.move_on(endpoint);
                false
            }
        }
    }
}

/// Normalizes an endpoint: `127.0.0.1:7401/` becomes `http://127.0.0.1:7401`.
fn url(endpoint: &str) -> String {
    let endpoint = endpoint.trim();
    let url = if endpoint.contains("://") { endpoint.to_owned() } else { format!("http://{endpoint}") };
    url.strip_suffix('/').unwrap_or(&url).to_owned()
}

fn node(endpoint: &str, dial: &Dial) -> Result<(String, Channel), ClientError> {
    let url = url(endpoint);
    let bad = || ClientError::BadEndpoint(endpoint.to_owned());
    let built = Endpoint::from_shared(url.clone()).map_err(|_| bad())?;
    let built = built.user_agent(concat!("counterfoil/", env!("CARGO_PKG_VERSION"))).expect("a valid header");
    if built.uri().authority().is_none_or(|authority| authority.host().is_empty()) {
        return Err(bad());
    }
    // Require exactly one port and no path or query. Anything else is probably a misplaced argument.
    let plain = built.uri().scheme_str() == Some("http") && matches!(built.uri().path(), "" | "/");
    if built.uri().port_u16().is_none_or(|port| port == 0) || !plain || built.uri().query().is_some() {
        return Err(bad());
    }
    let built = built.initial_stream_window_size(1 << 20).initial_connection_window_size(4 << 20);
    Ok((url, dial(built)))
}

/// Exponential backoff.
#[derive(Debug)]
pub(crate) struct Backoff {
    next: Duration,
}

impl Backoff {
    pub(crate) const fn new() -> Self {
        Self { next: BACKOFF_FIRST }
    }

    pub(crate) async fn pause(&mut self) {
        tokio::time::sleep(jitter(self.next)).await;
        self.next = (self.next * 2).min(BACKOFF_MAX);
    }

    /// Pauses for as long as this error calls for.
    pub(crate) async fn pause_after(&mut self, refusal: &Refusal) {
        if refusal.is_archive_unavailable() {
            tokio::time::sleep(jitter(ARCHIVE_PAUSE)).await
        } else {
            self.pause().await
        }
    }
}

/// Applies jitter, returning 50-100% of `pause`. Without it, clients that lost the same node would all retry together,
/// possibly just before a new leader is elected. Multiples of the golden ratio are spread as evenly as possible (Knuth,
/// TAOCP vol. 3, 6.4).
fn jitter(pause: Duration) -> Duration {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    const GOLDEN: u32 = 0x9E37_79B9;
    let fraction = NEXT.fetch_add(GOLDEN, Ordering::Relaxed);
    pause / 2 + (pause / 2).mul_f64(f64::from(fraction) / f64::from(u32::MAX))
}

/// A request in flight to one node.
struct Attempt<F> {
    endpoint: String,
    response: Pin<Box<F>>,
}

/// Waits for the first response, and removes its request from the list.
async fn first<F: Future>(in_flight: &mut Vec<Attempt<F>>) -> (String, F::Output) {
    poll_fn(|context| {
        let ready =
            in_flight.iter_mut().enumerate().find_map(|(index, one)| match one.response.as_mut().poll(context) {
                Poll::Ready(response) => Some((index, response)),
                Poll::Pending => None,
            });
        ready.map_or(Poll::Pending, |(index, response)| Poll::Ready((in_flight.remove(index).endpoint, response)))
    })
    .await
}

/// Tries nodes in turn until one succeeds, one returns a non-retryable error, or the deadline expires.
///
/// `call` receives the node's channel and the remaining time.
pub(crate) async fn retry<T, F>(
    nodes: &Nodes,
    options: &ClientOptions,
    call: impl FnMut(Channel, Duration) -> F,
) -> Result<T, ClientError>
where
    F: Future<Output = Result<T, Status>>,
{
    retry_at(nodes, options, None, call).await.map(|(_, response)| response)
}

/// Like [`retry`], but retries an overdue command as soon as a new leader is found. Use it only for commands: a
/// successful leadership transfer, for example, would trigger its own retry.
pub(crate) async fn retry_commands<T, F>(
    nodes: &Nodes,
    options: &ClientOptions,
    call: impl FnMut(Channel, Duration) -> F,
) -> Result<T, ClientError>
where
    F: Future<Output = Result<T, Status>>,
{
    let started = Instant::now();
    let (_, response) = retry_at(nodes, options, nodes.failover.overdue_after(), call).await?;
    nodes.failover.record_latency(started.elapsed());
    Ok(response)
}

/// Like [`retry`], but also returns the endpoint of the node that responded. Once an attempt has lasted for
/// `overdue_after`, the discovery of a new leader starts the next attempt.
///
/// A node that is slow to respond may be down or merely busy, so the request is hedged: it is also sent to another
/// node, and the first response wins. Earlier attempts keep running until the deadline.
pub(crate) async fn retry_at<T, F>(
    nodes: &Nodes,
    options: &ClientOptions,
    overdue_after: Option<Duration>,
    mut call: impl FnMut(Channel, Duration) -> F,
) -> Result<(String, T), ClientError>
where
    F: Future<Output = Result<T, Status>>,
{
    nodes.require_endpoint()?;
    let started = Instant::now();
    let mut backoff = Backoff::new();
    let mut last = LastFailure::new();
    let mut attempt = options.attempt;
    let mut in_flight = Vec::new();
    // The endpoints of other clusters, for as long as no attempt has failed in another way.
    let mut foreign = Some(Vec::new());
    loop {
        let left = options.deadline.saturating_sub(started.elapsed());
        if left.is_zero() {
            return Err(ClientError::Deadline { waited: options.deadline, last: last.text });
        }
        let is_in_flight = |endpoint: &str| in_flight.iter().any(|one: &Attempt<F>| one.endpoint == endpoint);
        if let Some((endpoint, channel)) = nodes.next_idle(is_in_flight) {
            in_flight.push(Attempt { endpoint, response: Box::pin(call(channel, left)) });
        }
        let timeout = attempt.min(left);
        let watched = overdue_after.and_then(|after| Some((after, in_flight.last()?.endpoint.clone())));
        let new_leader = async {
            let Some((overdue_after, endpoint)) = watched else { return pending().await };
            tokio::time::sleep(overdue_after).await;
            nodes.new_leader(&endpoint, Concern::OverdueCommand).await
        };
        let outcome = tokio::select! {
            biased;
            outcome = tokio::time::timeout(timeout, first(&mut in_flight)) => outcome,
            leader = new_leader => {
                // Replace any earlier attempt on that node, or the next attempt would skip the new leader.
                in_flight.retain(|attempt| attempt.endpoint != leader);
                nodes.follow(&leader);
                continue;
            }
        };
        let Ok((endpoint, response)) = outcome else {
            for Attempt { endpoint, .. } in &in_flight {
                last.note(endpoint, &Status::deadline_exceeded(format!("no response within {timeout:.0?}")).into());
                nodes.move_on(endpoint);
            }
            // A request that is slow on one node is probably slow on the next one too.
            attempt *= 2;
            continue;
        };
        let refusal: Refusal = match response {
            Ok(response) => return Ok((endpoint, response)),
            Err(status) => status.into(),
        };
        foreign = foreign.filter(|_| refusal.is_of_wrong_endpoint() && in_flight.is_empty());
        let are_all_foreign = foreign.as_ref().is_some_and(|endpoints| endpoints.contains(&endpoint));
        if !refusal.is_retryable() || are_all_foreign {
            return Err(ClientError::Refused(refusal));
        }
        foreign.iter_mut().for_each(|endpoints| endpoints.push(endpoint.clone()));
        last.note(&endpoint, &refusal);
        // Other nodes may still name an unresponsive node as the leader. If the named leader has not responded to our
        // earlier attempt, try the next node instead, which may know the new leader.
        let is_silent = |leader: &String| in_flight.iter().any(|one| one.endpoint == url(leader));
        let knows_leader = if refusal.leader.as_ref().is_some_and(is_silent) {
            nodes.move_on(&endpoint);
            false
        } else {
            nodes.learn(&endpoint, &refusal)
        };
        // Avoid a tight loop between two nodes that redirect to each other.
        if !knows_leader || started.elapsed() > Duration::from_millis(100) {
            backoff.pause_after(&refusal).await;
        }
    }
}

#[cfg(test)]
mod tests;
