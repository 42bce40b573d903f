//! Mutual TLS: each side of a connection shows a certificate, and accepts one of the authorities that it trusts.
//!
//! TLS 1.3 (RFC 8446), and nothing older: both sides are ours or gRPC libraries. Certificates are read again when their files
//! have changed. What is connected stays connected; what connects from then on uses the new ones.

mod certificate;
mod credentials;
mod named;
mod refusals;

use std::any::Any;
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Timeout, timeout};
use tokio_rustls::server::TlsStream;
use tokio_rustls::{Accept, TlsAcceptor, TlsConnector};
use tonic::transport::Uri;
use tonic::transport::server::{Connected, TcpConnectInfo};
use tower::ServiceExt as _;

use self::credentials::identity;
pub use self::credentials::{Credentials, TlsError, TlsFiles};
pub use self::named::Hosts;
pub use self::refusals::Dialled;
use self::refusals::{Refusals, tell};
use crate::{Coalescing, Dial, Listener, Peer, tcp};

/// How long a handshake may take.
const HANDSHAKE_MAX: Duration = Duration::from_secs(5);

/// Connects by TLS over TCP. The other side's certificate has to be for the host that is dialled.
#[must_use]
pub fn dial_tls(credentials: Credentials) -> Dial {
    dial_by(move || credentials.client())
}

/// The same without a certificate of one's own, to hosts whose certificates come from this authority.
///
/// # Errors
/// When its file cannot be used.
pub fn dial_uncertified(authority: &Path) -> Result<Dial, TlsError> {
    let client = credentials::trusting(authority)?;
    Ok(dial_by(move || Arc::clone(&client)))
}

fn dial_by(client: impl Fn() -> Arc<ClientConfig> + Clone + Send + Sync + 'static) -> Dial {
    let refusals = Refusals::default();
    Arc::new(move |endpoint| {
        let (tcp, client, refusals) = (tcp(&endpoint), client.clone(), refusals.clone());
        let limit = endpoint.get_connect_timeout().unwrap_or(HANDSHAKE_MAX);
        endpoint.connect_with_connector_lazy(tower::service_fn(move |uri: Uri| {
            let (tcp, client, refusals) = (tcp.clone(), client(), refusals.clone());
            async move {
                let host = uri.host().unwrap_or_default().trim_matches(['[', ']']).to_owned();
                let name = ServerName::try_from(host.clone()).map_err(io::Error::other)?;
                let stream = tcp.oneshot(uri).await.map_err(io::Error::other)?;
                let connecting = TlsConnector::from(client).connect(name, stream.into_inner());
                let connected = timeout(limit, connecting).await.unwrap_or_else(|late| Err(late.into()));
                let stream = connected.inspect_err(|error| tell(&refusals, &host, error))?;
                Ok::<_, io::Error>(TokioIo::new(Coalescing::new(Dialled::new(stream, host, refusals))))
            }
        }))
    })
}

/// Where connections come in that show a certificate, or plain ones when there are no credentials.
#[derive(Debug)]
pub struct Guarded<L> {
    listener: L,
    credentials: Option<Credentials>,
    members: Option<Credentials>,
    is_web: bool,
    refusals: Refusals,
}

impl<L> Guarded<L> {
    /// Guards what comes in here.
    pub fn new(listener: L, credentials: Option<Credentials>) -> Self {
        Self { listener, credentials, members: None, is_web: false, refusals: Refusals::default() }
    }

    /// Tells who of them is let in by the nodes, too.
    #[must_use]
    pub fn telling_members(self, members: Option<Credentials>) -> Self {
        Self { members, ..self }
    }

    /// For browsers, and whoever speaks HTTP/1.1.
    #[must_use]
    pub fn for_web(self) -> Self {
        Self { is_web: true, ..self }
    }
}

impl<L: Listener> Listener for Guarded<L> {
    type Stream = Accepted<L::Stream>;

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }

    async fn accept(&self) -> io::Result<Self::Stream> {
        let stream = self.listener.accept().await?;
        let (info, members) = (stream.connect_info(), self.members.clone());
        let peer = if self.credentials.is_some() { Peer::default() } else { L::peer(&stream) };
        let state = match &self.credentials {
            None => State::Plain(stream),
            Some(credentials) => {
                let server = if self.is_web { credentials.web_server() } else { credentials.server() };
                let acceptor = TlsAcceptor::from(server);
                State::Handshake(Box::pin(timeout(HANDSHAKE_MAX, acceptor.accept(L::ungathered(stream)))))
            }
        };
        Ok(Accepted { state, info, peer, members, refusals: self.refusals.clone() })
    }

    fn peer(stream: &Self::Stream) -> Peer {
        stream.peer.clone()
    }
}

/// A connection that came in. A handshake is part of its first read or write, on its own task: nobody waits for a slow one.
pub struct Accepted<S: Connected> {
    state: State<S>,
    info: S::ConnectInfo,
    peer: Peer,
    members: Option<Credentials>,
    refusals: Refusals,
}

/// Who came, without the port, which is another one with each connection.
fn from(info: &(impl std::fmt::Debug + 'static)) -> String {
    let address = (info as &dyn Any).downcast_ref::<TcpConnectInfo>().and_then(TcpConnectInfo::remote_addr);
    address.map_or_else(|| format!("{info:?}"), |address| address.ip().to_string())
}

enum State<S> {
    Plain(S),
    Handshake(Pin<Box<Timeout<Accept<S>>>>),
    Open(Box<Coalescing<TlsStream<S>>>),
    Failed,
}

impl<S> Accepted<S>
where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: std::fmt::Debug + 'static> + Unpin,
{
    /// The handshake, until it is over.
    fn poll_open(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let State::Handshake(handshake) = &mut self.state else { return Poll::Ready(Ok(())) };
        let outcome = ready!(handshake.as_mut().poll(context)).unwrap_or_else(|late| Err(late.into()));
        match outcome {
            Ok(stream) => {
                let shown = stream.get_ref().1.peer_certificates().unwrap_or_default();
                self.peer.set(identity(shown, self.members.as_ref(), from(&self.info)));
                self.state = State::Open(Box::new(Coalescing::new(stream)));
            }
            Err(error) => {
                let from = from(&self.info);
                if let Some(more) = self.refusals.note(&from, &error.to_string()) {
                    tracing::warn!(%error, from, more, "a connection was refused");
                }
                self.state = State::Failed;
                return Poll::Ready(Err(error));
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl<S: Connected> Connected for Accepted<S> {
    type ConnectInfo = S::ConnectInfo;

    fn connect_info(&self) -> S::ConnectInfo {
        self.info.clone()
    }
}

/// Does with the open stream, plain or not, what a trait asks for.
macro_rules! on_open {
    ($self:ident, $context:ident, $call:ident($($argument:expr),*)) => {{
        ready!($self.poll_open($context))?;
        match &mut $self.state {
            State::Plain(stream) => Pin::new(stream).$call($context, $($argument),*),
            State::Open(stream) => Pin::new(stream).$call($context, $($argument),*),
            State::Handshake(_) | State::Failed => Poll::Ready(Err(io::ErrorKind::NotConnected.into())),
        }
    }};
}

impl<S> AsyncRead for Accepted<S>
where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: std::fmt::Debug + Unpin + 'static> + Unpin,
{
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        on_open!(self, context, poll_read(buffer))
    }
}

impl<S> AsyncWrite for Accepted<S>
where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: std::fmt::Debug + Unpin + 'static> + Unpin,
{
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        on_open!(self, context, poll_write(bytes))
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        on_open!(self, context, poll_write_vectored(parts))
    }

    fn is_write_vectored(&self) -> bool {
        match &self.state {
            State::Plain(stream) => stream.is_write_vectored(),
            _ => true,
        }
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        on_open!(self, context, poll_flush())
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.state {
            State::Plain(stream) => Pin::new(stream).poll_shutdown(context),
            State::Open(stream) => Pin::new(stream).poll_shutdown(context),
            // Nothing was said yet.
            State::Handshake(_) | State::Failed => Poll::Ready(Ok(())),
        }
    }
}
