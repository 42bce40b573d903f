//! Certificate revocation: the lists in the CA files, and the open connections that a new list ends.
//!
//! A list's signature and expiry are not checked. The list comes from the file that also says whom to trust, and it can
//! only take trust away, so an outdated list is safer than none. For the same reason, a process never forgets a
//! revocation: a file that is empty or cut short while it is copied must not let anyone back in.

use std::collections::HashSet;
use std::io;
use std::path::Path;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::task::{Context, Poll};

use futures::task::AtomicWaker;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::certificate::{CertificateId, id, revoked};
use super::error::TlsError;

/// The revoked certificates, and the open connections whose peers could be revoked later. Clones share both.
#[derive(Debug, Clone, Default)]
pub(super) struct Revocations(Arc<Mutex<RevocationState>>);

#[derive(Debug, Default)]
struct RevocationState {
    revoked: HashSet<CertificateId>,
    hash: u64,
    peers: Vec<Weak<PeerCertificates>>,
}

/// The certificate chain of an open connection's peer.
#[derive(Debug)]
struct PeerCertificates {
    ids: Vec<CertificateId>,
    is_closed: AtomicBool,
    /// Wakes the task that waits to read from the connection.
    reader: AtomicWaker,
}

impl RevocationState {
    fn close(&self, is_selected: impl Fn(&PeerCertificates) -> bool) {
        for peer in self.peers.iter().filter_map(Weak::upgrade).filter(|peer| is_selected(peer)) {
            peer.is_closed.store(true, Ordering::Release);
            peer.reader.wake();
        }
    }

    fn lists_any(&self, ids: &[CertificateId]) -> bool {
        ids.iter().any(|id| self.revoked.contains(id))
    }
}

impl Revocations {
    fn lock(&self) -> MutexGuard<'_, RevocationState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds the lists in `pem`, the content of the CA file at `path`, and ends the connections of the peers that they
    /// revoke.
    pub fn add(&self, path: &Path, pem: &[u8]) -> Result<(), TlsError> {
        let revoked = parse(path, pem)?;
        let mut state = self.lock();
        for id in revoked {
            let hash = blake3::hash(&[&id.issuer[..], &id.serial].concat());
            if state.revoked.insert(id) {
                state.hash ^= u64::from_le_bytes(std::array::from_fn(|index| hash.as_bytes()[index]));
            }
        }
        state.close(|peer| state.lists_any(&peer.ids));
        Ok(())
    }

    /// Ends every open connection.
    pub fn close_all(&self) {
        self.lock().close(|_| true);
    }

    /// Returns the number of revoked certificates.
    pub fn count(&self) -> usize {
        self.lock().revoked.len()
    }

    /// Returns a hash of the revoked certificates that does not depend on their order.
    pub fn hash(&self) -> u64 {
        self.lock().hash
    }

    /// Returns whether any certificate of a chain is revoked.
    pub fn lists_any<'a>(&self, chain: impl IntoIterator<Item = &'a CertificateDer<'a>>) -> bool {
        let ids: Vec<_> = chain.into_iter().filter_map(id).collect();
        self.lock().lists_any(&ids)
    }

    /// Wraps a connection whose peer presented the chain `presented`. Fails if the chain is already revoked.
    pub fn watch<S>(&self, presented: &[CertificateDer<'_>], stream: S) -> io::Result<Revocable<S>> {
        let ids = presented.iter().filter_map(id).collect();
        let peer = Arc::new(PeerCertificates { ids, is_closed: AtomicBool::new(false), reader: AtomicWaker::new() });
        let mut state = self.lock();
        if state.lists_any(&peer.ids) {
            return Err(io::Error::new(io::ErrorKind::ConnectionAborted, "the peer's certificate is revoked"));
        }
        if state.peers.len() == state.peers.capacity() {
            state.peers.retain(|peer| peer.strong_count() > 0);
        }
        state.peers.push(Arc::downgrade(&peer));
        Ok(Revocable { stream, peer })
    }
}

fn parse(path: &Path, pem: &[u8]) -> Result<Vec<CertificateId>, TlsError> {
    let lists: Vec<_> = CertificateRevocationListDer::pem_slice_iter(pem).collect();
    // The PEM parser skips a section whose first line does not start at the start of a line.
    if lists.iter().all(Result::is_ok) && lists.len() != String::from_utf8_lossy(pem).matches("BEGIN X509 CRL").count()
    {
        return Err(TlsError::new(path, "-----BEGIN X509 CRL----- must be on a line of its own"));
    }
    let mut ids = Vec::new();
    for list in lists {
        let list = list.map_err(|error| TlsError::new(path, error))?;
        let unsupported = || TlsError::new(path, "a certificate revocation list is malformed, or is an indirect list");
        ids.extend(revoked(&list).ok_or_else(unsupported)?.into_iter().map(|entry| entry.id));
    }
    Ok(ids)
}

/// A connection that fails once its peer's certificate is revoked.
#[derive(Debug)]
pub(super) struct Revocable<S> {
    stream: S,
    peer: Arc<PeerCertificates>,
}

impl<S: Unpin> Revocable<S> {
    fn unless_revoked(&mut self) -> io::Result<Pin<&mut S>> {
        if self.peer.is_closed.load(Ordering::Acquire) {
            return Err(io::Error::new(io::ErrorKind::ConnectionAborted, "a certificate was revoked or replaced"));
        }
        Ok(Pin::new(&mut self.stream))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Revocable<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.peer.reader.register(context.waker());
        self.unless_revoked()?.poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Revocable<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.unless_revoked()?.poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.unless_revoked()?.poll_write_vectored(context, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.unless_revoked()?.poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.unless_revoked()?.poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_that_the_parser_would_skip_is_refused() {
        let certificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
        assert!(parse(Path::new("ca.pem"), certificate.as_bytes()).is_ok());
        for separator in ["", "\n  "] {
            let pem = format!("{certificate}{separator}-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n");
            let error = parse(Path::new("ca.pem"), pem.as_bytes()).err().map(|error| error.to_string());
            assert!(error.is_some_and(|error| error.contains("a line of its own")), "{separator:?}");
        }
    }
}
