//! Stream tickets: short-lived credentials for clients that cannot send a header, such as a browser's `EventSource`.
//!
//! A ticket is `TOKEN-ID_EXPIRY_MAC.SIGNATURE`. It is valid on every node and needs no state of its own. It
//! authenticates the caller as its token, so revocation, suspension and role changes apply to both alike.
//!
//! - The MAC's key is derived from the hash of the token's secret. It shows that the ticket was issued for that secret.
//! - The signature is made with the issuing node's TLS key. A data directory or a backup has the hash, but not that key,
//!   so it is not enough to forge a ticket.
//!
//! The ticket for a token of the identity provider is `sso_PRINCIPAL-ID_TOKEN-EXPIRY_EXPIRY.SIGNATURE`.

use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use tonic::codegen::http;

use crate::auth::identity::{Credential, Identity, bearer, foreign_bearer};
use crate::auth::provider::ProviderTokens;
use crate::errors::ApiError;
use crate::methods::{Kind, Purpose, Rpc};
use counterfoil_core::types::{CommandId, PrincipalId};
use counterfoil_net::tls::Credentials;
use counterfoil_proto::gateway::{StreamTicket, TICKET_METADATA, TicketAllowed};
use counterfoil_replication::Principals;

/// How long a ticket can open streams. An open stream outlives its ticket.
const LIFETIME: Duration = Duration::from_secs(60);
/// How far cluster time on the node that issued a ticket may be ahead of cluster time on this node.
const CLOCK_SKEW_MAX: Duration = Duration::from_secs(60);
/// The BLAKE3 key derivation context. If it changes, nodes of different builds refuse each other's tickets.
const KEY_CONTEXT: &str = "counterfoil stream ticket v1";

/// The start of the ticket for a token of the identity provider.
const PROVIDER_PREFIX: &str = "sso_";

pub(super) static TICKET_HEADER: http::HeaderName = http::HeaderName::from_static(TICKET_METADATA);

const TICKET_INVALID: ApiError =
    ApiError::Unauthenticated("the stream ticket is invalid or has expired, or its token is no longer valid");

/// Issues and verifies stream tickets. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Tickets {
    principals: Principals,
    /// The credentials for connections between nodes; `None` without TLS.
    nodes: Option<Credentials>,
    provider: Option<ProviderTokens>,
}

impl Tickets {
    /// Creates the issuer of one node.
    #[must_use]
    pub const fn new(principals: Principals, nodes: Option<Credentials>, provider: Option<ProviderTokens>) -> Self {
        Self { principals, nodes, provider }
    }

    /// Returns a ticket for the request's bearer token, or `None` if there is no token or no TLS. The services must have
    /// accepted the token.
    #[must_use]
    pub fn issue(&self, headers: &http::HeaderMap) -> Option<StreamTicket> {
        let expiry = now(&self.principals) + LIFETIME;
        let mut ticket = match bearer(headers) {
            Some(token) => {
                let (id, secret) = token.split_once('_')?;
                unsigned(
                    CommandId(u128::from_str_radix(id, 16).ok()?),
                    blake3::hash(secret.as_bytes()).as_bytes(),
                    expiry,
                )
            }
            None => self.unsigned_for_provider(foreign_bearer(headers)?, expiry)?,
        };
        let signature = self.nodes.as_ref()?.sign(ticket.text.as_bytes())?;
        ticket.text = format!("{}.{}", ticket.text, BASE64_URL_SAFE_NO_PAD.encode(signature));
        Some(ticket)
    }

    fn unsigned_for_provider(&self, token: &[u8], expiry: Duration) -> Option<StreamTicket> {
        let identity = self.provider.as_ref()?.identify(token).ok()?;
        let Credential::Provider(token_expiry) = identity.credential else { return None };
        let principal = self.principals.id_of(identity.name).0;
        Some(ticket_until(format!("{PROVIDER_PREFIX}{principal}_{token_expiry}_{}", expiry.as_secs()), expiry))
    }

    /// Authenticates a ticket as the token that it was issued for.
    pub(super) fn verify(&self, ticket: &http::HeaderValue) -> Result<Identity, ApiError> {
        let ticket = ticket.to_str().map_err(|_| TICKET_INVALID)?;
        let (text, signature) = ticket.split_once('.').ok_or(TICKET_INVALID)?;
        let identity = match text.strip_prefix(PROVIDER_PREFIX) {
            Some(claims) => self.person_of(claims),
            None => self.token_of(text),
        };
        let identity = identity.filter(|_| self.is_signed_by_node(text, signature)).ok_or(TICKET_INVALID)?;
        identity.check_credential(&self.principals).map(|()| identity)
    }

    fn token_of(&self, text: &str) -> Option<Identity> {
        let ticket = ParsedTicket::parse(text)?;
        let (name, token) = self.principals.token(ticket.token)?;
        let identity = Identity { name, credential: Credential::Token(ticket.token) };
        ticket.is_valid(&token.hash, now(&self.principals)).then_some(identity)
    }

    fn person_of(&self, claims: &str) -> Option<Identity> {
        let numbers: Vec<u64> = claims.split('_').map(|number| number.parse().ok()).collect::<Option<_>>()?;
        let [principal, token_expiry, expiry] = numbers[..] else { return None };
        let name = self.principals.get(PrincipalId(principal.try_into().ok()?))?.person()?.name;
        let identity = Identity { name, credential: Credential::Provider(token_expiry) };
        is_current(Duration::from_secs(expiry), now(&self.principals)).then_some(identity)
    }

    fn is_signed_by_node(&self, text: &str, signature: &str) -> bool {
        let Ok(signature) = BASE64_URL_SAFE_NO_PAD.decode(signature) else { return false };
        self.nodes.as_ref().is_some_and(|nodes| nodes.is_signed_by_peer(text.as_bytes(), &signature))
    }
}

/// Checks that a request with a ticket came through the gateway and opens a read-only stream.
pub(crate) fn check_scope<B>(request: &http::Request<B>, (_, purpose, kind): &Rpc) -> Result<(), ApiError> {
    if !request.headers().contains_key(&TICKET_HEADER) {
        return Ok(());
    }
    let is_allowed = request.extensions().get::<TicketAllowed>().is_some();
    if is_allowed && *purpose == Purpose::Read && *kind == Kind::Stream {
        Ok(())
    } else {
        Err(ApiError::Unauthenticated("a stream ticket is valid only for opening a read-only stream over HTTP"))
    }
}

/// The parts of a ticket, before verification.
struct ParsedTicket<'a> {
    token: CommandId,
    /// The time since the Unix epoch.
    expiry: Duration,
    /// The text that the MAC covers.
    claims: &'a str,
    mac: blake3::Hash,
}

impl<'a> ParsedTicket<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let (claims, mac) = text.rsplit_once('_')?;
        let (token, expiry) = claims.split_once('_')?;
        Some(Self {
            token: CommandId(u128::from_str_radix(token, 16).ok()?),
            expiry: Duration::from_secs(expiry.parse().ok()?),
            claims,
            mac: blake3::Hash::from_hex(mac).ok()?,
        })
    }

    fn is_valid(&self, token_hash: &[u8; 32], now: Duration) -> bool {
        // `blake3::Hash` compares in constant time.
        self.mac == mac(token_hash, self.claims) && is_current(self.expiry, now)
    }
}

fn is_current(expiry: Duration, now: Duration) -> bool {
    now < expiry && expiry <= now + LIFETIME + CLOCK_SKEW_MAX
}

fn unsigned(token: CommandId, token_hash: &[u8; 32], expiry: Duration) -> StreamTicket {
    let claims = format!("{:032x}_{}", token.0, expiry.as_secs());
    ticket_until(format!("{claims}_{}", mac(token_hash, &claims).to_hex()), expiry)
}

fn ticket_until(text: String, expiry: Duration) -> StreamTicket {
    StreamTicket { text, expires_at: expiry.as_secs().saturating_mul(1_000_000_000) }
}

fn mac(token_hash: &[u8; 32], claims: &str) -> blake3::Hash {
    blake3::keyed_hash(&blake3::derive_key(KEY_CONTEXT, token_hash), claims.as_bytes())
}

/// Returns cluster time, since the Unix epoch.
fn now(principals: &Principals) -> Duration {
    Duration::from_nanos(principals.now().0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::methods::RPCS;

    const HASH: [u8; 32] = [7; 32];
    const ISSUED: Duration = Duration::from_secs(1_800_000_000);

    fn is_valid(text: &str, hash: &[u8; 32], now: Duration) -> bool {
        ParsedTicket::parse(text).is_some_and(|ticket| ticket.is_valid(hash, now))
    }

    #[test]
    fn ticket_is_valid_only_for_its_token_and_lifetime() {
        let (ticket, second) = (unsigned(CommandId(5), &HASH, ISSUED + LIFETIME).text, Duration::from_secs(1));
        assert!(is_valid(&ticket, &HASH, ISSUED) && is_valid(&ticket, &HASH, ISSUED + LIFETIME - second));
        assert!(!is_valid(&ticket, &HASH, ISSUED + LIFETIME), "expired");
        assert!(is_valid(&ticket, &HASH, ISSUED - CLOCK_SKEW_MAX));
        assert!(!is_valid(&ticket, &HASH, ISSUED - CLOCK_SKEW_MAX - second), "issued in the future");
        assert!(!is_valid(&ticket, &[8; 32], ISSUED), "another token");
        for at in 0..ticket.len() {
            let mut changed = ticket.clone();
            changed.replace_range(at..=at, if ticket.as_bytes()[at] == b'1' { "2" } else { "1" });
            assert!(!is_valid(&changed, &HASH, ISSUED), "{changed}");
        }
    }

    #[test]
    fn ticket_opens_only_read_only_streams_through_the_gateway() {
        let mut request = http::Request::builder().header(TICKET_METADATA, "ticket").body(()).expect("a request");
        assert!(RPCS.iter().all(|rpc| check_scope(&request, rpc).is_err()));
        request.extensions_mut().insert(TicketAllowed);
        for rpc in RPCS {
            let name = rpc.0.rsplit('/').next().unwrap_or_default();
            let is_stream = rpc.0.starts_with("/counterfoil.") && (name.starts_with("Stream") || name == "Watch");
            assert_eq!(check_scope(&request, rpc).is_ok(), is_stream, "{}", rpc.0);
        }
    }
}
