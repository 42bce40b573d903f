//! The identity of the remote side of a connection.

use std::sync::{Arc, OnceLock};

/// The remote side of an incoming connection. Its identity is set when the TLS handshake completes, and stays unknown
/// without TLS. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Peer(Arc<OnceLock<Identity>>);

/// The identity that a peer presented.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Identity {
    /// The certificate's first DNS, email or URI subject alternative name, or else its common name.
    pub name: Option<String>,
    /// Whether the peer presented a certificate.
    pub is_certified: bool,
    /// The earliest expiry time in the certificate chain, in seconds since the Unix epoch; 0 without a certificate.
    pub valid_until: u64,
    /// Whether the peer is a node of the cluster.
    pub is_member: bool,
    /// The remote address, without the port.
    pub address: String,
}

impl Peer {
    /// Creates a peer whose identity is already known.
    #[must_use]
    pub fn with_identity(identity: Identity) -> Self {
        Self(Arc::new(identity.into()))
    }

    /// Returns the peer's identity, or `None` on a connection without TLS.
    #[must_use]
    pub fn identity(&self) -> Option<&Identity> {
        self.0.get()
    }

    pub(crate) fn set(&self, identity: Identity) {
        // The identity is set only once, because a connection has only one handshake.
        let _ = self.0.set(identity);
    }
}
