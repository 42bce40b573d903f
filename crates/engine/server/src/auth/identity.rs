//! The credentials that identify a caller: how they arrive in a request, how long they are valid, and how a node forwards
//! them to the leader.

use std::time::Duration;

use bytes::Bytes;
use tonic::codegen::http;
use tonic::metadata::{BinaryMetadataValue, MetadataMap};

use crate::errors::ApiError;
use counterfoil_core::types::{CommandId, PrincipalName};
use counterfoil_proto::keys::TOKEN_PREFIX;
use counterfoil_replication::Principals;

/// The metadata key in which a forwarding node names the original caller. The value is empty for the node's own
/// requests.
pub(super) const CALLER_METADATA: &str = "counterfoil-caller-bin";

/// The metadata key in which a forwarding node gives the id of the original caller's token, without its secret. The
/// leader checks that the token is still valid, because the forwarding node may not have applied its revocation yet.
const TOKEN_ID_METADATA: &str = "counterfoil-token-id-bin";

/// The metadata key in which a forwarding node gives the expiry of the identity provider's token that it has verified.
const PROVIDER_EXPIRY_METADATA: &str = "counterfoil-provider-expiry-bin";

/// A principal's name, and what proves it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Identity {
    pub name: PrincipalName,
    pub credential: Credential,
}

/// The credential that identified a caller.
#[derive(Debug, Clone, Copy)]
pub(super) enum Credential {
    /// A certificate, with its expiry time in seconds since the Unix epoch.
    Certificate(u64),
    Token(CommandId),
    /// A token of the identity provider, with its expiry time in seconds since the Unix epoch.
    Provider(u64),
    /// The assertion of a forwarding node, which has verified a certificate.
    ForwardedByNode,
    /// None: the caller acts as the anonymous principal.
    Anonymous,
}

/// The longest interval between two checks of whether a stream's credential has expired.
const EXPIRY_CHECK_INTERVAL_MAX: Duration = Duration::from_secs(60 * 60);

impl Identity {
    /// Checks that the credential is still valid.
    pub fn check_credential(self, principals: &Principals) -> Result<(), ApiError> {
        match (self.credential, self.left(principals)) {
            (Credential::Certificate(_), Some(Duration::ZERO)) => {
                Err(ApiError::Unauthenticated("the certificate has expired"))
            }
            (Credential::Token(_), Some(Duration::ZERO)) => Err(ApiError::Unauthenticated(TOKEN_INVALID)),
            (Credential::Provider(_), Some(Duration::ZERO)) => Err(ApiError::Unauthenticated(PROVIDER_TOKEN_EXPIRED)),
            _ => Ok(()),
        }
    }

    /// Adds the identity to a request that is forwarded to the leader.
    pub fn pass_on(self, metadata: &mut MetadataMap) {
        let mut add = |key, value: &[u8]| metadata.insert_bin(key, BinaryMetadataValue::from_bytes(value));
        add(CALLER_METADATA, self.name.as_str().as_bytes());
        match self.credential {
            Credential::Token(id) => add(TOKEN_ID_METADATA, &id.0.to_be_bytes()),
            Credential::Provider(until) => add(PROVIDER_EXPIRY_METADATA, &until.to_be_bytes()),
            Credential::Certificate(_) | Credential::ForwardedByNode | Credential::Anonymous => None,
        };
    }

    /// Reads what [`Self::pass_on`] has added.
    pub fn forwarded(headers: &http::HeaderMap) -> Result<Option<Self>, ApiError> {
        let invalid = |_| ApiError::Unauthenticated(TOKEN_INVALID);
        let credential = if let Some(id) = forwarded_value(headers, TOKEN_ID_METADATA) {
            Credential::Token(CommandId(u128::from_be_bytes(id[..].try_into().map_err(invalid)?)))
        } else if let Some(until) = forwarded_value(headers, PROVIDER_EXPIRY_METADATA) {
            Credential::Provider(u64::from_be_bytes(until[..].try_into().map_err(invalid)?))
        } else {
            Credential::ForwardedByNode
        };
        let name = forwarded_value(headers, CALLER_METADATA);
        let name = name.and_then(|name| PrincipalName::new(std::str::from_utf8(&name).ok()?));
        Ok(name.map(|name| Self { name, credential }))
    }

    /// Returns how long the credential remains valid, capped at `EXPIRY_CHECK_INTERVAL_MAX`, or `None` if it never expires.
    pub fn left(self, principals: &Principals) -> Option<Duration> {
        let until = match self.credential {
            Credential::ForwardedByNode | Credential::Anonymous => return None,
            Credential::Certificate(until) | Credential::Provider(until) => Duration::from_secs(until),
            Credential::Token(id) => match principals.token(id) {
                None => Duration::ZERO,
                Some((_, token)) => Duration::from_nanos(token.expires_at?.0),
            },
        };
        Some(until.saturating_sub(Duration::from_nanos(principals.now().0)).min(EXPIRY_CHECK_INTERVAL_MAX))
    }
}

pub(super) const TOKEN_INVALID: &str = "the token is unknown, expired or revoked";
pub(super) const PROVIDER_TOKEN_EXPIRED: &str = "the identity provider's token has expired: sign in again";
pub(super) const AUTHORIZATION_MALFORMED: &str =
    "the Authorization header is malformed: expected Bearer, a space, and a token that starts with cf_";
pub(super) const FOREIGN_BEARER: &str =
    "the Bearer value is not a token of this cluster: send a token that starts with cf_, or no Authorization header";
pub(super) const TLS_REQUIRED: &str = "tokens are accepted only over TLS";
pub(super) const CREDENTIAL_REQUIRED: &str = "authentication required: present a certificate or a token";

/// Returns whether an `Authorization` header has the scheme `Bearer`, with or without a value.
pub(super) fn has_bearer_scheme(header: &http::HeaderValue) -> bool {
    let scheme = header.as_bytes().trim_ascii().split(u8::is_ascii_whitespace).next();
    scheme.is_some_and(|scheme| scheme.eq_ignore_ascii_case(b"bearer"))
}

/// Returns the request's bearer token without `TOKEN_PREFIX`, or `None` if the request has no token with that prefix.
pub(super) fn bearer(headers: &http::HeaderMap) -> Option<&str> {
    std::str::from_utf8(any_bearer(headers)?.strip_prefix(TOKEN_PREFIX.as_bytes())?).ok()
}

/// Returns the request's bearer token, if it is not one of the ledger's.
pub(super) fn foreign_bearer(headers: &http::HeaderMap) -> Option<&[u8]> {
    any_bearer(headers).filter(|token| !token.starts_with(TOKEN_PREFIX.as_bytes()))
}

fn any_bearer(headers: &http::HeaderMap) -> Option<&[u8]> {
    const SCHEME: &[u8] = b"bearer ";
    let (scheme, token) = headers.get(http::header::AUTHORIZATION)?.as_bytes().split_at_checked(SCHEME.len())?;
    scheme.eq_ignore_ascii_case(SCHEME).then(|| token.trim_ascii())
}

/// Authenticates a token, which consists of an id and a secret in hexadecimal.
pub(super) fn by_token(token: &str, principals: &Principals) -> Result<Identity, ApiError> {
    let ended = || ApiError::Unauthenticated(TOKEN_INVALID);
    let (id, secret) = token.split_once('_').ok_or_else(ended)?;
    let id = CommandId(u128::from_str_radix(id, 16).map_err(|_| ended())?);
    let (name, stored_token) = principals.token(id).ok_or_else(ended)?;
    // `blake3::Hash` compares in constant time.
    let is_match = blake3::hash(secret.as_bytes()) == blake3::Hash::from_bytes(stored_token.hash);
    let identity_claim = Identity { name, credential: Credential::Token(id) };
    if is_match { identity_claim.check_credential(principals).map(|()| identity_claim) } else { Err(ended()) }
}

pub(super) fn forwarded_value(headers: &http::HeaderMap, key: &'static str) -> Option<Bytes> {
    let header = (http::HeaderName::from_static(key), headers.get(key)?.clone());
    let metadata = MetadataMap::from_headers([header].into_iter().collect());
    metadata.get_bin(key)?.to_bytes().ok()
}
