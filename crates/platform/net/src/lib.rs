//! Outgoing and incoming connections for nodes and clients, with write coalescing.
//!
//! Production uses TCP, either plain or with mutual [`tls`]. A simulation (tests/sim) supplies its own network through
//! [`Dial`] and [`Bind`]. Depends on no other Counterfoil crate.

mod coalesce;
mod peer;
pub mod tls;

use std::fmt::Debug;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tonic::transport::server::Connected;
use tonic::transport::{Channel, Endpoint};
use tower::ServiceExt as _;

pub use coalesce::Coalescing;
pub use peer::{Identity, Peer};
use tls::OutgoingStream;

/// A connector: creates a channel for a configured endpoint, without waiting for the connection.
pub type Dial = Arc<dyn Fn(Endpoint) -> Channel + Send + Sync>;

/// Returns a connector for plain TCP.
#[must_use]
pub fn dial_tcp() -> Dial {
    Arc::new(|endpoint| {
        let connector = tcp(&endpoint)
            .map_response(|stream| TokioIo::new(Coalescing::new(OutgoingStream::plain(stream.into_inner()))));
        endpoint.connect_with_connector_lazy(connector)
    })
}

/// Returns a TCP connector with the endpoint's connect timeout.
fn tcp(endpoint: &Endpoint) -> HttpConnector {
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(endpoint.get_connect_timeout());
    tcp
}

/// Checks whether a node could listen on `address` now.
///
/// The socket is bound but does not listen. A child process that another thread forks at this moment holds a copy of
/// the socket until it calls exec, and if the socket were listening, that copy would keep the node from binding the
/// port.
///
/// # Errors
/// Returns an error if the address is in use or is not local.
pub fn probe(address: SocketAddr) -> io::Result<()> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)
}

/// A source of incoming connections.
pub trait Listener: Send + Sync + Sized + 'static {
    /// An accepted connection. Its connect info is used in log lines.
    type Stream: AsyncRead
        + AsyncWrite
        + Connected<ConnectInfo: Clone + Debug + Send + Sync + Unpin + 'static>
        + Send
        + Unpin
        + 'static;

    /// Returns the listen address.
    ///
    /// # Errors
    /// Returns an error if the system cannot report it.
    fn local_addr(&self) -> io::Result<SocketAddr>;

    /// Accepts the next connection, with Nagle's algorithm disabled.
    fn accept(&self) -> impl Future<Output = io::Result<Self::Stream>> + Send;

    /// Returns the remote peer of a connection.
    fn peer(_: &Self::Stream) -> Peer {
        Peer::default()
    }

    /// Disables write coalescing on a connection. Used when a layer on top of the connection, such as TLS, coalesces
    /// writes itself.
    fn without_coalescing(stream: Self::Stream) -> Self::Stream {
        stream
    }
}

/// A listener that can be bound to an address.
pub trait Bind: Listener {
    /// Starts listening on `address`.
    fn bind(address: SocketAddr) -> impl Future<Output = io::Result<Self>> + Send;
}

impl Bind for TcpListener {
    async fn bind(address: SocketAddr) -> io::Result<Self> {
        Self::bind(address).await
    }
}

impl Listener for TcpListener {
    type Stream = Coalescing<TcpStream>;

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.local_addr()
    }

    async fn accept(&self) -> io::Result<Self::Stream> {
        let (stream, _) = self.accept().await?;
        stream.set_nodelay(true)?;
        Ok(Coalescing::new(stream))
    }

    fn without_coalescing(stream: Self::Stream) -> Self::Stream {
        stream.disabled()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probe_detects_a_listener_without_blocking_the_port() {
        // Simulates the copy of the socket that a newly forked process holds.
        let copy = TcpSocket::new_v4().expect("a socket");
        copy.set_reuseaddr(true).expect("an option");
        copy.bind(SocketAddr::from(([127, 0, 0, 1], 0))).expect("a port");
        let address = copy.local_addr().expect("bound");
        probe(address).expect("nothing is listening");
        let _taken = std::net::TcpListener::bind(address).expect("a copy that does not listen does not block the port");
        assert_eq!(probe(address).map_err(|error| error.kind()), Err(io::ErrorKind::AddrInUse));
    }
}
