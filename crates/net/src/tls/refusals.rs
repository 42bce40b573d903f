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
const TELL_EVERY: Duration = Duration::from_secs(60);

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
pub(super) struct Refusals(Arc<Mutex<BTreeMap<(String, String), LastReport>>>);

impl Refusals {
    /// Records a failed handshake with `peer`. If it should be logged now, returns the number of failures suppressed
    /// since the last log line.
    pub fn note(&self, peer: &str, reason: &str) -> Option<u64> {
        let now = Instant::now();
        let mut told = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if told.len() >= KINDS_MAX {
            told.retain(|_, told| now.duration_since(told.at) < TELL_EVERY);
        }
        let mut kind = (peer.to_owned(), reason.to_owned());
        if told.len() >= KINDS_MAX && !told.contains_key(&kind) {
            kind = (String::new(), String::new());
        }
        match told.get_mut(&kind) {
            Some(told) if now.duration_since(told.at) < TELL_EVERY => {
                told.since += 1;
                None
            }
            Some(told) => {
                told.at = now;
                Some(std::mem::take(&mut told.since))
            }
            None => {
                told.insert(kind, LastReport { at: now, since: 0 });
                Some(0)
            }
        }
    }
}

/// An outgoing connection. In TLS 1.3 the server verifies the client's certificate after the client has finished its
/// handshake, so its alert only arrives on the first read.
#[derive(Debug)]
pub struct Dialled<S> {
    stream: S,
    host: String,
    refusals: Refusals,
    /// Whether nothing has been read yet.
    fresh: bool,
}

impl<S> Dialled<S> {
    pub(super) fn new(stream: S, host: String, refusals: Refusals) -> Self {
        Self { stream, host, refusals, fresh: true }
    }

    /// Wraps a connection without TLS.
    pub fn plain(stream: S) -> Self {
        Self::new(stream, String::new(), Refusals::default())
    }
}

/// Logs a failed outgoing TLS connection, subject to the rate limit.
pub(super) fn tell(refusals: &Refusals, host: &str, error: &io::Error) {
    if let Some(more) = refusals.note(host, &error.to_string()) {
        tracing::warn!(%error, to = host, more, "failed to establish a TLS connection");
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Dialled<S> {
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
            Err(error) if error.kind() == io::ErrorKind::InvalidData => tell(&self.refusals, &self.host, error),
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

impl<S: AsyncWrite + Unpin> AsyncWrite for Dialled<S> {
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
    async fn the_same_is_told_once_in_a_while() {
        let refusals = Refusals::default();
        assert_eq!(refusals.note("a", "expired"), Some(0));
        assert_eq!((refusals.note("a", "expired"), refusals.note("a", "expired")), (None, None));
        assert_eq!(refusals.note("a", "another authority"), Some(0), "another reason");
        tokio::time::advance(TELL_EVERY).await;
        assert_eq!(refusals.note("a", "expired"), Some(2), "reports the number of suppressed failures");
        let told = (0..10 * KINDS_MAX).filter(|peer| refusals.note(&peer.to_string(), "expired").is_some()).count();
        assert!(told <= KINDS_MAX, "{told} lines");
    }
}
