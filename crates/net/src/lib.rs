//! The network as a node and its clients use it: how a connection is made, and how one comes in.
//! TCP in production, plain or under [`tls`]; a simulation (tests/sim) brings its own.

mod coalesce;
mod peer;
pub mod tls;

use std::fmt::Debug;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use futures::Stream;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tonic::transport::server::Connected;
use tonic::transport::{Channel, Endpoint};
use tower::ServiceExt as _;

pub use coalesce::Coalescing;
pub use peer::{Identity, Peer};
use tls::Dialled;

/// Makes the connection of a prepared endpoint, without waiting for it.
pub type Dial = Arc<dyn Fn(Endpoint) -> Channel + Send + Sync>;

/// Connects over plain TCP.
#[must_use]
pub fn dial_tcp() -> Dial {
    Arc::new(|endpoint| {
        let gathered =
            tcp(&endpoint).map_response(|stream| TokioIo::new(Coalescing::new(Dialled::plain(stream.into_inner()))));
        endpoint.connect_with_connector_lazy(gathered)
    })
}

/// What connects over TCP, for this endpoint.
fn tcp(endpoint: &Endpoint) -> HttpConnector {
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(endpoint.get_connect_timeout());
    tcp
}

/// Asks whether a node could listen here now.
///
/// The socket is bound and does not listen: a process that is started at this moment by another thread has a
/// copy of it until it runs its own program, and a copy that listened would keep the port from the node.
///
/// # Errors
/// When something listens here, or the address is not of this machine.
pub fn probe(address: SocketAddr) -> io::Result<()> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)
}

/// Where connections come in.
pub trait Listener: Send + Sync + Sized + 'static {
    /// A connection. What it says of itself is for log lines.
    type Stream: AsyncRead
        + AsyncWrite
        + Connected<ConnectInfo: Clone + Debug + Send + Sync + Unpin + 'static>
        + Send
        + Unpin
        + 'static;

    /// Where it listens.
    ///
    /// # Errors
    /// When the system does not say.
    fn local_addr(&self) -> io::Result<SocketAddr>;

    /// The next connection. The system does not hold back what is written.
    fn accept(&self) -> impl Future<Output = io::Result<Self::Stream>> + Send;

    /// Who is at the other end of a connection.
    fn peer(_: &Self::Stream) -> Peer {
        Peer::default()
    }

    /// Has a connection pass on at once what is written to it: what is above it gathers.
    fn ungathered(stream: Self::Stream) -> Self::Stream {
        stream
    }
}

/// A network that can be listened to.
pub trait Bind: Listener {
    /// Begins to listen.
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

    fn ungathered(stream: Self::Stream) -> Self::Stream {
        stream.passing()
    }
}

/// Every connection that comes in.
pub fn incoming<L: Listener>(listener: L) -> impl Stream<Item = io::Result<L::Stream>> + Send {
    futures::stream::unfold(listener, async |listener| Some((listener.accept().await, listener)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_probe_sees_who_listens_and_keeps_nobody_from_it() {
        // As a process that is just being started has it: a copy of the socket that is still open.
        let copy = TcpSocket::new_v4().expect("a socket");
        copy.set_reuseaddr(true).expect("an option");
        copy.bind(SocketAddr::from(([127, 0, 0, 1], 0))).expect("a port");
        let address = copy.local_addr().expect("bound");
        probe(address).expect("nobody listens");
        let _taken = std::net::TcpListener::bind(address).expect("a copy that does not listen is in nobody's way");
        assert_eq!(probe(address).map_err(|error| error.kind()), Err(io::ErrorKind::AddrInUse));
    }
}
