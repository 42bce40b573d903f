//! Connections that one side refuses: told with the reason on both, once in a while. Who is refused tries again at once, for as
//! long as it lives.

use std::collections::BTreeMap;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Instant;

/// Between two log lines of the same.
const TELL_EVERY: Duration = Duration::from_secs(60);

/// Different ones that are told apart. The rest are told as one.
const KINDS_MAX: usize = 64;

/// How a record of TLS begins that is no data: an alert, as who speaks TLS answers to who does not.
const ALERT: [u8; 2] = [0x15, 0x03];

#[derive(Debug)]
struct LastReport {
    at: Instant,
    /// Those since that were not.
    since: u64,
}

/// What was told of whom. Clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct Refusals(Arc<Mutex<BTreeMap<(String, String), LastReport>>>);

impl Refusals {
    /// Notes that a connection with `peer` was refused. Returns how many more there were since it was told last, if it is
    /// to be told now.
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

/// A connection that this side opened. The other one judges this side's certificate after the handshake, as far as this side
/// sees, so that the first read says what came of it.
#[derive(Debug)]
pub struct Dialled<S> {
    stream: S,
    host: String,
    refusals: Refusals,
    /// Nothing was read yet.
    fresh: bool,
}

impl<S> Dialled<S> {
    pub(super) fn new(stream: S, host: String, refusals: Refusals) -> Self {
        Self { stream, host, refusals, fresh: true }
    }

    /// A plain one.
    pub fn plain(stream: S) -> Self {
        Self::new(stream, String::new(), Refusals::default())
    }
}

/// Tells of a connection that the other side refused.
pub(super) fn tell(refusals: &Refusals, host: &str, error: &io::Error) {
    if let Some(more) = refusals.note(host, &error.to_string()) {
        tracing::warn!(%error, to = host, more, "a connection by certificate was not made");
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
            // An alert of TLS is the only error of this kind.
            Err(error) if error.kind() == io::ErrorKind::InvalidData => tell(&self.refusals, &self.host, error),
            Ok(()) if buffer.filled()[before..].starts_with(&ALERT) => {
                return Poll::Ready(Err(io::Error::other(
                    "the other side speaks TLS, and this one does not: it needs certificates, too",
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
        assert_eq!(refusals.note("a", "expired"), Some(2), "with those that were not told");
        let told = (0..10 * KINDS_MAX).filter(|peer| refusals.note(&peer.to_string(), "expired").is_some()).count();
        assert!(told <= KINDS_MAX, "{told} lines");
    }
}
