//! Who is at the other end of a connection.

use std::sync::{Arc, OnceLock};

/// Who is at the other end of a connection that came in, once the handshake is over. Nobody is known who came without one.
/// Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Peer(Arc<OnceLock<Identity>>);

/// What somebody has shown.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Identity {
    /// The certificate's name: the first one of a host, of a mailbox or of a URI; without any its common name.
    pub name: Option<String>,
    /// Whether there was a certificate at all.
    pub is_certified: bool,
    /// Until when the certificate is valid, in seconds since the Unix epoch.
    pub valid_until: u64,
    /// Whether it is a node of the cluster.
    pub is_member: bool,
    /// From where it came, without the port.
    pub address: String,
}

impl Peer {
    /// Somebody who is known already.
    #[must_use]
    pub fn known(identity: Identity) -> Self {
        Self(Arc::new(identity.into()))
    }

    /// What was shown; `None` on a connection without certificates.
    #[must_use]
    pub fn identity(&self) -> Option<&Identity> {
        self.0.get()
    }

    pub(crate) fn set(&self, identity: Identity) {
        // A connection has one handshake.
        let _ = self.0.set(identity);
    }
}
