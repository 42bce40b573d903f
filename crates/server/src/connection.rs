//! Accepts client connections up to a limit. Further connections wait until one closes. A connection can be closed from
//! outside its task through its [`CloseHandle`].

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use futures::Stream;
use futures::task::AtomicWaker;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::OwnedSemaphorePermit;
use tonic::transport::server::Connected;

use crate::load::Pool;
use counterfoil_net::{Listener, Peer};

/// The backoff after a failed accept, for example when file descriptors are exhausted.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// A connection that holds a connection permit.
#[derive(Debug)]
pub struct Connection<S> {
    stream: S,
    link: Link,
    _permit: OwnedSemaphorePermit,
}

/// Information about a connection, available in the extensions of every request that arrives on it.
#[derive(Debug, Clone, Default)]
pub struct Link {
    /// Closes the connection.
    pub disconnect: CloseHandle,
    /// The remote peer.
    pub peer: Peer,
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

/// Returns a stream of accepted connections, with at most `connections_max` open at a time.
pub fn incoming<L: Listener>(
    listener: L,
    connections_max: usize,
) -> impl Stream<Item = io::Result<Connection<L::Stream>>> {
    incoming_to(listener, Pool::new(connections_max))
}

/// Returns a stream of accepted connections, each holding a permit from `permits`.
pub fn incoming_to<L: Listener>(listener: L, permits: Pool) -> impl Stream<Item = io::Result<Connection<L::Stream>>> {
    futures::stream::unfold((listener, permits), async |(listener, permits)| {
        let permit = permits.wait().await?;
        let accepted = match listener.accept().await {
            Ok(stream) => {
                let link = Link { disconnect: CloseHandle::default(), peer: L::peer(&stream) };
                Ok(Connection { stream, link, _permit: permit })
            }
            Err(error) => {
                tracing::warn!(%error, "failed to accept a connection");
                tokio::time::sleep(ACCEPT_PAUSE).await;
                Err(error)
            }
        };
        Some((accepted, (listener, permits)))
    })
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
        self.link.disconnect.check(context)?;
        Pin::new(&mut self.stream).poll_read(context, buffer)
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
