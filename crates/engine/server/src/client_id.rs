//! The client id, which tells a client's reconnection from the arrival of another client.

use tonic::Request;

use counterfoil_core::codec::Encode as _;
use counterfoil_core::digest::hash64;
use counterfoil_core::types::LeaseId;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::gateway::CLIENT_ID_METADATA;
use counterfoil_proto::keys::parse_hex;

/// A random number that a client sends with each stream of one session.
#[derive(Debug, Clone, Copy)]
pub struct ClientId(pub(crate) u128);

impl ClientId {
    /// Returns a request's client id, if it has one.
    ///
    /// # Errors
    /// Returns an error if the id is malformed.
    pub fn of<T>(request: &Request<T>) -> Result<Option<Self>, Invalid> {
        let Some(value) = request.metadata().get(CLIENT_ID_METADATA) else { return Ok(None) };
        match value.to_str().ok().and_then(parse_hex) {
            Some(id) => Ok(Some(Self(id))),
            None => Err(Invalid::new(CLIENT_ID_METADATA, Reason::OutOfRange, "must have 1 to 32 hexadecimal digits")),
        }
    }

    /// Adds the id to a request that is forwarded to the leader.
    pub(crate) fn pass_on<T>(self, request: &mut Request<T>) {
        let value = format!("{:x}", self.0).parse().expect("hexadecimal digits are valid metadata");
        request.metadata_mut().insert(CLIENT_ID_METADATA, value);
    }

    /// Returns the client's lease for a `session_id`, or with `None` for `CancelAllAfter`. Nodes of all versions must
    /// derive the same id.
    pub(crate) fn lease(self, session_id: Option<u64>) -> LeaseId {
        let mut bytes = self.0.to_bytes();
        session_id.encode(&mut bytes);
        LeaseId::of_client(hash64(&bytes))
    }
}
