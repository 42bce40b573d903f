//! Accepts connections up to a limit, on every port of a node.
//!
//! Idle connections must neither exhaust the file descriptors nor keep others out. A connection that sends no request
//! is therefore closed after a timeout, and at the limit an idle connection is closed to make room for a new one. If
//! every connection is in use, the new one waits. A connection can be closed from outside its task through its
//! [`CloseHandle`].

use std::io;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::task::{Context, Poll};
use std::time::Duration;

use futures::Stream;
use futures::task::AtomicWaker;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Sleep, sleep, timeout};
use tonic::transport::server::Connected;

use crate::pool::Pool;
use counterfoil_machine::Instant;
use counterfoil_net::{Listener, Peer};

/// The backoff after a failed accept, for example when file descriptors are exhausted.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// How long a new connection is safe from eviction: enough for a distant peer's handshake and first request.
const UNUSED_GRACE: Duration = Duration::from_secs(1);

/// How long a connection is safe from eviction after its last request has ended.
const IDLE_GRACE: Duration = Duration::from_secs(10);

/// The interval at which a listener at its limit looks for a connection to evict.
const EVICTION_INTERVAL: Duration = Duration::from_millis(100);

/// The minimum interval between warnings that a listener is at its limit.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// A connection that holds a connection permit.
#[derive(Debug)]
pub struct Connection<S> {
    stream: S,
    link: Link,
    /// The timer that closes the connection if no request has arrived in time. `None` once the timer has fired, or if
    /// there is no such timeout.
    first_request: Option<Pin<Box<Sleep>>>,
    _permit: Arc<OwnedSemaphorePermit>,
}

/// Information about a connection, available in the extensions of every request that arrives on it.
#[derive(Debug, Clone, Default)]
pub struct Link {
    /// Closes the connection.
    pub disconnect: CloseHandle,
    /// The remote peer.
    pub peer: Peer,
    /// Tracks whether the connection is in use.
    pub activity: Activity,
}

/// Tracks the requests and reads on one connection. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Activity(Arc<Mutex<ActivityState>>);

#[derive(Debug, Default)]
struct ActivityState {
    in_flight: usize,
    last_ended: Option<Instant>,
    is_kept: bool,
    reads: u64,
}

/// Marks a connection as in use until it is dropped.
#[derive(Debug)]
pub struct RequestGuard(Activity);

impl Activity {
    fn lock(&self) -> MutexGuard<'_, ActivityState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the start of a call or a stream.
    #[must_use]
    pub fn begin(&self) -> RequestGuard {
        self.lock().in_flight += 1;
        RequestGuard(self.clone())
    }

    /// Marks the connection as permanently in use.
    pub fn keep(&self) {
        self.lock().is_kept = true;
    }

    /// Returns the number of reads that received data from the peer.
    #[must_use]
    pub fn reads(&self) -> u64 {
        self.lock().reads
    }

    pub(crate) fn note_read(&self) {
        self.lock().reads += 1;
    }

    fn is_unused(&self) -> bool {
        let state = self.lock();
        !state.is_kept && state.in_flight == 0 && state.last_ended.is_none()
    }

    /// Returns the connection's rank for eviction, or `None` if it must stay open. The lowest rank is evicted first:
    /// connections that never had a request, then those that have been idle for longest.
    fn eviction_rank(&self, accepted: Instant) -> Option<(bool, Instant)> {
        let state = self.lock();
        let (since, grace) = state.last_ended.map_or((accepted, UNUSED_GRACE), |ended| (ended, IDLE_GRACE));
        let is_idle = !state.is_kept && state.in_flight == 0 && since.elapsed() >= grace;
        is_idle.then_some((state.last_ended.is_some(), since))
    }
}

impl Drop for RequestGuard {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.in_flight -= 1;
        state.last_ended = Some(Instant::now());
    }
}

/// A handle that closes a connection. HTTP/2 does not poll a stream while its flow-control window is exhausted, so this
/// is the only way to drop a client that has stopped reading.
#[derive(Debug, Clone, Default)]
pub struct CloseHandle(Arc<CloseState>);

#[derive(Debug, Default)]
struct CloseState {
    cut: AtomicBool,
    /// Wakes the connection's I/O task.
    user: AtomicWaker,
}

impl CloseHandle {
    /// Closes the connection and aborts everything in flight on it.
    pub fn disconnect(&self) {
        self.0.cut.store(true, Ordering::Release);
        self.0.user.wake();
    }

    /// Returns whether [`Self::disconnect`] was called.
    #[must_use]
    pub fn is_closed_locally(&self) -> bool {
        self.0.cut.load(Ordering::Acquire)
    }

    /// Returns an error if the connection was closed. Registers the task to be woken when that happens.
    fn check(&self, context: &Context<'_>) -> io::Result<()> {
        self.0.user.register(context.waker());
        if self.is_closed_locally() { Err(io::ErrorKind::ConnectionAborted.into()) } else { Ok(()) }
    }
}

/// Returns a stream of accepted connections, each holding a permit from `permits`. `port` names the listener in log
/// lines. A connection whose [`Activity`] records no request within `first_request_timeout` is closed; pass `None` if
/// the server has its own timeout.
pub fn incoming<L: Listener>(
    port: &'static str,
    listener: L,
    permits: Pool,
    first_request_timeout: Option<Duration>,
) -> impl Stream<Item = io::Result<Connection<L::Stream>>> {
    let open = OpenConnections { port, permits, entries: Vec::new(), last_warning: None };
    futures::stream::unfold((listener, open), move |(listener, mut open)| async move {
        let accepted = match listener.accept().await {
            Ok(stream) => {
                let link = Link { peer: L::peer(&stream), ..Link::default() };
                let permit = open.admit(link.clone()).await?;
                let first_request = first_request_timeout.map(|limit| Box::pin(sleep(limit)));
                Ok(Connection { stream, link, first_request, _permit: permit })
            }
            Err(error) => {
                tracing::warn!(port, %error, "failed to accept a connection");
                sleep(ACCEPT_PAUSE).await;
                Err(error)
            }
        };
        Some((accepted, (listener, open)))
    })
}

/// The open connections of one listener.
struct OpenConnections {
    port: &'static str,
    permits: Pool,
    entries: Vec<Entry>,
    last_warning: Option<Instant>,
}

struct Entry {
    link: Link,
    accepted: Instant,
    /// A weak reference to the connection's permit. Upgrading it fails once the connection is closed.
    permit: Weak<OwnedSemaphorePermit>,
}

impl OpenConnections {
    /// Acquires a permit for a new connection, evicting an idle connection if necessary.
    async fn admit(&mut self, link: Link) -> Option<Arc<OwnedSemaphorePermit>> {
        let permit = loop {
            self.entries.retain(|entry| entry.permit.strong_count() > 0 && !entry.link.disconnect.is_closed_locally());
            if let Some(permit) = self.permits.take(1) {
                break permit;
            }
            self.evict();
            if let Ok(permit) = timeout(EVICTION_INTERVAL, self.permits.wait()).await {
                break permit?;
            }
        };
        let permit = Arc::new(permit);
        self.entries.push(Entry { link, accepted: Instant::now(), permit: Arc::downgrade(&permit) });
        Some(permit)
    }

    /// Closes the connection with the lowest eviction rank, if any is idle.
    fn evict(&mut self) {
        if self.last_warning.is_none_or(|last| last.elapsed() >= WARNING_INTERVAL) {
            self.last_warning = Some(Instant::now());
            let (port, limit) = (self.port, self.permits.size());
            tracing::warn!(port, limit, "connection limit reached; new connections replace idle ones, or wait");
        }
        let idle =
            self.entries.iter().filter_map(|entry| Some((entry.link.activity.eviction_rank(entry.accepted)?, entry)));
        if let Some((_, entry)) = idle.min_by_key(|(rank, _)| *rank) {
            entry.link.disconnect.disconnect();
        }
    }
}

impl<S> Connected for Connection<S> {
    type ConnectInfo = Link;

    fn connect_info(&self) -> Link {
        self.link.clone()
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Connection<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.first_request.as_mut().is_some_and(|deadline| deadline.as_mut().poll(context).is_ready()) {
            self.first_request = None;
            if self.link.activity.is_unused() {
                self.link.disconnect.disconnect();
            }
        }
        self.link.disconnect.check(context)?;
        let filled = buffer.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(context, buffer);
        if buffer.filled().len() > filled {
            self.link.activity.note_read();
        }
        read
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Connection<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.link.disconnect.check(context)?;
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.link.disconnect.check(context)?;
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.link.disconnect.check(context)?;
        Pin::new(&mut self.stream).poll_write_vectored(context, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }
}

#[cfg(test)]
mod tests {
    use futures::StreamExt as _;
    use tokio::io::{AsyncReadExt as _, DuplexStream, duplex};

    use super::*;

    /// A listener that always has another silent connection.
    #[derive(Default)]
    struct Silent(Mutex<Vec<DuplexStream>>);

    impl Listener for Silent {
        type Stream = DuplexStream;

        fn local_addr(&self) -> io::Result<std::net::SocketAddr> {
            Err(io::ErrorKind::Unsupported.into())
        }

        async fn accept(&self) -> io::Result<DuplexStream> {
            let (client, server) = duplex(1);
            self.0.lock().expect("the lock is not poisoned").push(client);
            Ok(server)
        }
    }

    /// Returns the links of accepted connections. Each connection is read until it is closed.
    fn links(limit: usize, first_request_timeout: Option<Duration>) -> Pin<Box<dyn Stream<Item = Link>>> {
        Box::pin(incoming("test", Silent::default(), Pool::new(limit), first_request_timeout).map(|connection| {
            let mut connection = connection.expect("accepted");
            let link = connection.connect_info();
            tokio::spawn(async move { connection.read_u8().await });
            link
        }))
    }

    fn closed(links: &[Link]) -> Vec<bool> {
        links.iter().map(|link| link.disconnect.is_closed_locally()).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn only_idle_connections_are_evicted_and_unused_ones_first() {
        let mut incoming = links(4, None);
        let open: Vec<Link> = incoming.by_ref().take(4).collect().await;
        open[0].activity.keep();
        let _stream = open[1].activity.begin();
        drop(open[2].activity.begin());
        sleep(IDLE_GRACE).await;
        incoming.next().await.expect("accepted").activity.keep();
        assert_eq!(closed(&open), [false, false, false, true]);
        incoming.next().await.expect("accepted").activity.keep();
        assert_eq!(closed(&open), [false, false, true, true]);
        assert!(timeout(IDLE_GRACE * 2, incoming.next()).await.is_err(), "all connections are in use");
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_without_a_request_is_closed() {
        // The listener owns the client ends, so it must outlive the timeout.
        let mut incoming = links(2, Some(IDLE_GRACE));
        let open: Vec<Link> = incoming.by_ref().take(2).collect().await;
        drop(open[0].activity.begin());
        sleep(IDLE_GRACE * 2).await;
        assert_eq!(closed(&open), [false, true]);
    }
}
