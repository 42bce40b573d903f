//! Mutual TLS: each side presents a certificate and verifies the other's against its trusted certificate authorities
//! (CAs).
//!
//! Only TLS 1.3 (RFC 8446) is supported, because both sides are Counterfoil or gRPC libraries. Certificates are
//! reloaded when their files change. New connections use the new certificates. An existing connection stays open,
//! unless a revocation list in a CA file names its peer's certificate.

pub mod certificate;
mod credentials;
mod error;
mod host_verifier;
mod refusals;
mod revocation;
mod signature;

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
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, ReadBuf};
use tokio::time::{Instant, timeout, timeout_at};
use tokio_rustls::server::TlsStream;
use tokio_rustls::{Accept, TlsAcceptor, TlsConnector};
use tonic::transport::Uri;
use tonic::transport::server::{Connected, TcpConnectInfo};
use tower::ServiceExt as _;

use self::credentials::identity;
pub use self::credentials::{Credentials, TlsFiles, crypto_provider};
pub use self::error::TlsError;
pub use self::host_verifier::Hosts;
pub use self::refusals::OutgoingStream;
use self::refusals::{HandshakeLog, log_failure};
use self::revocation::{Revocable, Revocations};
use crate::{Coalescing, Dial, Listener, Peer, tcp};

/// The most bytes that are read from a client after its handshake has failed: more than HTTP/2 sends without a response.
const DISCARDED_BYTES_MAX: u64 = 1 << 17;

/// Timeout of a TLS handshake on an incoming connection, and on an outgoing one without a connect timeout.
const HANDSHAKE_MAX: Duration = Duration::from_secs(5);
/// The timeout of an outgoing TLS handshake, as a multiple of the connect timeout. The handshake takes one round trip,
/// or two through a TCP proxy, because a proxy accepts the connection before it has connected to the node.
const HANDSHAKE_ROUND_TRIPS: u32 = 2;

/// Returns a connector for mutual TLS over TCP. The server's certificate must be valid for the dialled host.
///
/// The endpoint's connect timeout limits the TCP handshake alone, so an unreachable address fails as quickly as without
/// TLS. The TLS handshake then has twice that time.
#[must_use]
pub fn dial_tls(credentials: Credentials) -> Dial {
    dial_by(credentials.revocations(), move || credentials.client())
}

/// Like [`dial_tls`], but without a client certificate. Trusts the CA in the file `authority`.
///
/// # Errors
/// Returns a [`TlsError`] if the file is unreadable or invalid.
pub fn dial_uncertified(authority: &Path) -> Result<Dial, TlsError> {
    let revocations = Revocations::default();
    let client = credentials::config_without_client_cert(authority, &revocations)?;
    Ok(dial_by(revocations, move || Arc::clone(&client)))
}

fn dial_by(revocations: Revocations, client: impl Fn() -> Arc<ClientConfig> + Clone + Send + Sync + 'static) -> Dial {
    let refusals = HandshakeLog::default();
    Arc::new(move |endpoint| {
        let (tcp, client, refusals) = (tcp(&endpoint), client.clone(), refusals.clone());
        let revocations = revocations.clone();
        let (limit, endpoint) = match endpoint.get_connect_timeout() {
            // tonic applies the endpoint's connect timeout to the TCP and TLS handshakes together, so extend it by the
            // time allowed for TLS.
            Some(connect) => {
                let limit = connect.saturating_mul(HANDSHAKE_ROUND_TRIPS);
                (limit, endpoint.connect_timeout(connect.saturating_add(limit)))
            }
            None => (HANDSHAKE_MAX, endpoint),
        };
        endpoint.connect_with_connector_lazy(tower::service_fn(move |uri: Uri| {
            let (tcp, client, refusals) = (tcp.clone(), client(), refusals.clone());
            let revocations = revocations.clone();
            async move {
                let host = uri.host().unwrap_or_default().trim_matches(['[', ']']).to_owned();
                let name = ServerName::try_from(host.clone()).map_err(io::Error::other)?;
                let stream = tcp.oneshot(uri).await.map_err(io::Error::other)?;
                let connecting = TlsConnector::from(client).connect(name, stream.into_inner());
                let connected = timeout(limit, connecting).await.unwrap_or_else(|late| Err(late.into()));
                let connected = connected.and_then(|stream| {
                    let presented = stream.get_ref().1.peer_certificates().unwrap_or_default().to_vec();
                    revocations.watch(&presented, stream)
                });
                let stream = connected.inspect_err(|error| log_failure(&refusals, &host, error))?;
                Ok::<_, io::Error>(TokioIo::new(Coalescing::new(OutgoingStream::new(stream, host, refusals))))
            }
        }))
    })
}

/// A listener that requires TLS if it has credentials, and accepts plain connections otherwise.
#[derive(Debug)]
pub struct TlsListener<L> {
    listener: L,
    credentials: Option<Credentials>,
    members: Option<Credentials>,
    is_web: bool,
    refusals: HandshakeLog,
}

impl<L> TlsListener<L> {
    /// Wraps a listener.
    pub fn new(listener: L, credentials: Option<Credentials>) -> Self {
        Self { listener, credentials, members: None, is_web: false, refusals: HandshakeLog::default() }
    }

    /// Marks a peer as a cluster member if the node credentials in `members` would also accept the peer's certificate.
    #[must_use]
    pub fn with_member_detection(self, members: Option<Credentials>) -> Self {
        Self { members, ..self }
    }

    /// Also offers HTTP/1.1, for browsers and other HTTP clients.
    #[must_use]
    pub fn for_web(self) -> Self {
        Self { is_web: true, ..self }
    }
}

impl<L: Listener> Listener for TlsListener<L> {
    type Stream = IncomingStream<L::Stream>;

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
                let handshake = accept(acceptor.accept(L::without_coalescing(stream)));
                State::Handshake(Box::pin(handshake), credentials.revocations())
            }
        };
        Ok(IncomingStream { state, info, peer, members, refusals: self.refusals.clone() })
    }

    fn peer(stream: &Self::Stream) -> Peer {
        stream.peer.clone()
    }
}

/// Runs the handshake of an incoming connection. If it fails, waits for the client to close the connection.
///
/// A client already sends its first request while the server verifies its certificate. A closed socket would reset the
/// connection, and the client would then report a broken pipe instead of the alert that gives the reason.
async fn accept<S: AsyncRead + AsyncWrite + Unpin>(handshake: Accept<S>) -> io::Result<TlsStream<S>> {
    let deadline = Instant::now() + HANDSHAKE_MAX;
    let (error, mut stream) = match timeout_at(deadline, handshake.into_fallible()).await? {
        Ok(stream) => return Ok(stream),
        Err(failure) => failure,
    };
    let discard = async {
        stream.shutdown().await?;
        tokio::io::copy(&mut stream.take(DISCARDED_BYTES_MAX), &mut tokio::io::sink()).await
    };
    // The handshake's error is the one to report, however the connection ends.
    _ = timeout_at(deadline, discard).await;
    Err(error)
}

/// An incoming connection. The handshake runs during the first read or write, on the connection's own task, so that a
/// slow handshake does not block other connections.
pub struct IncomingStream<S: Connected> {
    state: State<S>,
    info: S::ConnectInfo,
    peer: Peer,
    members: Option<Credentials>,
    refusals: HandshakeLog,
}

/// Returns the remote address without the port. The port is omitted because it differs for each connection.
fn from(info: &(impl std::fmt::Debug + 'static)) -> String {
    let address = (info as &dyn Any).downcast_ref::<TcpConnectInfo>().and_then(TcpConnectInfo::remote_addr);
    address.map_or_else(|| format!("{info:?}"), |address| address.ip().to_string())
}

enum State<S> {
    Plain(S),
    Handshake(Pin<Box<dyn Future<Output = io::Result<TlsStream<S>>> + Send>>, Revocations),
    Open(Box<Coalescing<Revocable<TlsStream<S>>>>),
    Failed,
}

impl<S> IncomingStream<S>
where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: std::fmt::Debug + 'static> + Unpin,
{
    /// Drives the handshake to completion.
    fn poll_open(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let State::Handshake(handshake, revocations) = &mut self.state else { return Poll::Ready(Ok(())) };
        let outcome = ready!(handshake.as_mut().poll(context));
        let outcome = outcome.and_then(|stream| {
            let presented = stream.get_ref().1.peer_certificates().unwrap_or_default().to_vec();
            Ok((revocations.watch(&presented, stream)?, presented))
        });
        match outcome {
            Ok((stream, presented)) => {
                self.peer.set(identity(&presented, self.members.as_ref(), from(&self.info)));
                self.state = State::Open(Box::new(Coalescing::new(stream)));
            }
            Err(error) => {
                let from = from(&self.info);
                if let Some(more) = self.refusals.note(&from, &error.to_string()) {
                    tracing::warn!(%error, from, more, "refused a connection: TLS handshake failed");
                }
                self.state = State::Failed;
                return Poll::Ready(Err(error));
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl<S: Connected> Connected for IncomingStream<S> {
    type ConnectInfo = S::ConnectInfo;

    fn connect_info(&self) -> S::ConnectInfo {
        self.info.clone()
    }
}

/// Completes the handshake, then forwards a trait method to the plain or TLS stream.
macro_rules! on_open {
    ($self:ident, $context:ident, $call:ident($($argument:expr),*)) => {{
        ready!($self.poll_open($context))?;
        match &mut $self.state {
            State::Plain(stream) => Pin::new(stream).$call($context, $($argument),*),
            State::Open(stream) => Pin::new(stream).$call($context, $($argument),*),
            State::Handshake(..) | State::Failed => Poll::Ready(Err(io::ErrorKind::NotConnected.into())),
        }
    }};
}

impl<S> AsyncRead for IncomingStream<S>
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

impl<S> AsyncWrite for IncomingStream<S>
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
            // No application data was sent, so there is nothing to shut down.
            State::Handshake(..) | State::Failed => Poll::Ready(Ok(())),
        }
    }
}
