//! One connection, from the end of its handshake until it is closed.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use counterfoil_http::{ApiClient, HttpError};
use futures::{SinkExt as _, Stream, StreamExt as _};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _};
use tokio::time::timeout;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::error::ProtocolError;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_util::sync::CancellationToken;
use tonic::Code;

use crate::calls::{ConnectionState, Dispatcher};
use crate::heartbeat::Liveness;
use crate::outbox::{self, Outbox, Outgoing};
use crate::{Config, heartbeat, message};

/// The maximum size of a client's message. It is below the limit of an HTTP request, because a message is buffered
/// before its sender is authenticated.
const MESSAGE_BYTES_MAX: usize = 1 << 20;
/// The size of one read. tungstenite zeroes this many bytes before every read.
const READ_BUFFER_BYTES: usize = 16 << 10;
/// The time allowed for the closing handshake.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// The reason why a connection ends.
#[derive(Debug)]
pub enum CloseCause {
    /// The client closed the connection, or the transport failed.
    Disconnected,
    Invalid(CloseCode, HttpError),
    Timeout(String),
    SlowReader,
    ShuttingDown,
}

impl From<Error> for CloseCause {
    fn from(error: Error) -> Self {
        let malformed = |code, why: &str| Self::Invalid(code, HttpError::malformed("", why));
        match error {
            Error::Capacity(_) => {
                let why = format!("the message exceeds the limit of {MESSAGE_BYTES_MAX} bytes");
                Self::Invalid(CloseCode::Size, HttpError::too_large(why))
            }
            Error::Utf8(_) => malformed(CloseCode::Invalid, "the message is not valid UTF-8"),
            Error::Protocol(ProtocolError::ResetWithoutClosingHandshake) => Self::Disconnected,
            Error::Protocol(error) => malformed(CloseCode::Protocol, &format!("invalid frame: {error}")),
            // The slow-reader watchdog of the services may abort the connection before the write timeout does.
            Error::Io(error) if error.kind() == io::ErrorKind::ConnectionAborted => Self::SlowReader,
            _ => Self::Disconnected,
        }
    }
}

/// Serves a connection until it ends. All of its calls end with it.
pub async fn serve<S>(
    stream: S,
    client: ApiClient,
    liveness: Arc<Liveness>,
    config: &Config,
    stopping: &CancellationToken,
) where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let limits = WebSocketConfig::default()
        .read_buffer_size(READ_BUFFER_BYTES)
        .max_frame_size(Some(MESSAGE_BYTES_MAX))
        .max_message_size(Some(MESSAGE_BYTES_MAX));
    let mut socket = WebSocketStream::from_raw_socket(stream, Role::Server, Some(limits)).await;
    let (outbox, mut queue) = Outbox::new();
    let state = Arc::new(ConnectionState::new(outbox, liveness));
    let cause = {
        let (mut sink, source) = (&mut socket).split();
        tokio::select! {
            cause = read(source, client, &state, config) => cause,
            cause = outbox::write(&mut queue, &mut sink, config) => cause,
            cause = heartbeat::run(&state.liveness, || state.has_session(), &state.outbox) => cause,
            () = stopping.cancelled() => CloseCause::ShuttingDown,
        }
    };
    // A failure to close cleanly concerns only the client.
    let _ = timeout(CLOSE_TIMEOUT, close(socket, cause, config)).await;
}

async fn read(
    mut source: impl Stream<Item = Result<Message, Error>> + Unpin,
    client: ApiClient,
    state: &Arc<ConnectionState>,
    config: &Config,
) -> CloseCause {
    let mut dispatcher = Dispatcher::new(client, state.clone());
    loop {
        match source.next().await {
            Some(Ok(Message::Text(text))) => {
                config.counters.received.fetch_add(1, Ordering::Relaxed);
                if let Err(error) = dispatcher.handle(&text).await {
                    return CloseCause::Invalid(CloseCode::Invalid, error);
                }
            }
            Some(Ok(Message::Binary(_))) => {
                let error = HttpError::malformed("", "binary messages are not supported: send JSON as text");
                return CloseCause::Invalid(CloseCode::Unsupported, error);
            }
            // tungstenite buffers the pong itself. Queueing a flush bounds that buffer if the client never reads.
            Some(Ok(Message::Ping(_))) => {
                state.outbox.push(Outgoing { message: None, _share: state.outbox.reserve(0).await })
            }
            Some(Ok(Message::Pong(_) | Message::Frame(_))) => {}
            Some(Ok(Message::Close(_))) | None => return CloseCause::Disconnected,
            Some(Err(error)) => return error.into(),
        }
        state.liveness.has_received.store(true, Ordering::Relaxed);
    }
}

async fn close<S>(mut socket: WebSocketStream<S>, cause: CloseCause, config: &Config) -> Result<(), Error>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let (code, error) = match cause {
        CloseCause::Disconnected => {
            // This sends the response to the client's close frame, if there was one.
            socket.flush().await?;
            return Ok(socket.get_mut().shutdown().await?);
        }
        CloseCause::SlowReader => {
            config.counters.slow_readers.fetch_add(1, Ordering::Relaxed);
            return Ok(());
        }
        CloseCause::Invalid(code, error) => {
            config.counters.invalid.fetch_add(1, Ordering::Relaxed);
            (code, error)
        }
        CloseCause::Timeout(why) => {
            config.counters.timed_out.fetch_add(1, Ordering::Relaxed);
            (CloseCode::Policy, HttpError::new(Code::DeadlineExceeded, "DEADLINE_EXCEEDED", why))
        }
        CloseCause::ShuttingDown => (CloseCode::Away, HttpError::interrupted()),
    };
    socket.feed(message::error(None, &error)).await?;
    let reason = error.to_json()["reason"].as_str().unwrap_or_default().into();
    socket.close(Some(CloseFrame { code, reason })).await?;
    // Closing a TCP connection with unread input resets it, and the client might then lose the error.
    socket.get_mut().shutdown().await?;
    tokio::io::copy(socket.get_mut(), &mut tokio::io::sink()).await?;
    Ok(())
}
