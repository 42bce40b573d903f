//! Rate-limited logging of failed TLS handshakes, with the reason, on both sides. The limit is needed because a refused
//! peer retries immediately and indefinitely.

use std::collections::BTreeMap;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Instant;

/// Minimum interval between log lines for the same peer and reason.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// Maximum number of peer and reason pairs tracked separately. Further pairs share one entry.
const KINDS_MAX: usize = 64;

/// The first bytes of a TLS alert record, which a TLS server sends in response to plain text.
const ALERT: [u8; 2] = [0x15, 0x03];

#[derive(Debug)]
struct LastReport {
    at: Instant,
    /// Number of failures suppressed since that log line.
    since: u64,
}

/// The last log line for each peer and reason. Clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct HandshakeLog(Arc<Mutex<BTreeMap<(String, String), LastReport>>>);

impl HandshakeLog {
    /// Records a failed handshake with `peer`. If it should be logged now, returns the number of failures suppressed
    /// since the last log line.
    pub fn note(&self, peer: &str, reason: &str) -> Option<u64> {
        let now = Instant::now();
        let mut logged = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if logged.len() >= KINDS_MAX {
            logged.retain(|_, logged| now.duration_since(logged.at) < LOG_INTERVAL);
        }
        let mut kind = (peer.to_owned(), reason.to_owned());
        if logged.len() >= KINDS_MAX && !logged.contains_key(&kind) {
            kind = (String::new(), String::new());
        }
        match logged.get_mut(&kind) {
            Some(logged) if now.duration_since(logged.at) < LOG_INTERVAL => {
                logged.since += 1;
                None
            }
            Some(logged) => {
                logged.at = now;
                Some(std::mem::take(&mut logged.since))
            }
            None => {
                logged.insert(kind, LastReport { at: now, since: 0 });
                Some(0)
            }
        }
    }
}

/// An outgoing connection. In TLS 1.3 the server verifies the client's certificate after the client has finished its
/// handshake, so a refusal (a TLS alert) arrives only on the client's first read.
#[derive(Debug)]
pub struct OutgoingStream<S> {
    stream: S,
    host: String,
    refusals: HandshakeLog,
    /// Whether nothing has been read yet.
    fresh: bool,
}

impl<S> OutgoingStream<S> {
    pub(super) fn new(stream: S, host: String, refusals: HandshakeLog) -> Self {
        Self { stream, host, refusals, fresh: true }
    }

    /// Wraps a connection without TLS.
    pub fn plain(stream: S) -> Self {
        Self::new(stream, String::new(), HandshakeLog::default())
    }
}

/// Logs a failed outgoing TLS connection, subject to the rate limit.
pub(super) fn log_failure(refusals: &HandshakeLog, host: &str, error: &io::Error) {
    if let Some(more) = refusals.note(host, &error.to_string()) {
        tracing::warn!(%error, to = host, more, "failed to establish a TLS connection");
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for OutgoingStream<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if !self.fresh {
            return Pin::new(&mut self.stream).poll_read(context, buffer);
        }
        let before = buffer.filled().len();
        let read = ready!(Pin::new(&mut self.stream).poll_read(context, buffer));
        self.fresh = false;
        match &read {
            // Only a TLS alert produces this kind of error.
            Err(error) if error.kind() == io::ErrorKind::InvalidData => log_failure(&self.refusals, &self.host, error),
            Ok(()) if buffer.filled()[before..].starts_with(&ALERT) => {
                return Poll::Ready(Err(io::Error::other(
                    "the server requires TLS, but this connection does not use it: configure certificates",
                )));
            }
            _ => {}
        }
        Poll::Ready(read)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for OutgoingStream<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(context, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn repeated_failures_are_rate_limited() {
        let refusals = HandshakeLog::default();
        assert_eq!(refusals.note("a", "expired"), Some(0));
        assert_eq!((refusals.note("a", "expired"), refusals.note("a", "expired")), (None, None));
        assert_eq!(refusals.note("a", "another authority"), Some(0), "another reason");
        tokio::time::advance(LOG_INTERVAL).await;
        assert_eq!(refusals.note("a", "expired"), Some(2), "reports the number of suppressed failures");
        let logged = (0..10 * KINDS_MAX).filter(|peer| refusals.note(&peer.to_string(), "expired").is_some()).count();
        assert!(logged <= KINDS_MAX, "{logged} lines");
    }
}
