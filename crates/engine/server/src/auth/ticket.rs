//! Stream tickets: short-lived credentials for clients that cannot send a header, such as a browser's `EventSource`.
//!
//! A ticket is `TOKEN-ID_EXPIRY_MAC`. The MAC's key is derived from the hash of the token's secret. Every node stores
//! that hash, so a ticket is valid on every node and needs no state of its own. A valid ticket authenticates the caller
//! as its token, so revocation, suspension and role changes apply to both alike.
//!
//! Anyone who can read the hash, from a data directory or an unencrypted backup, can forge tickets until the token is
//! revoked. Tickets therefore open only read-only streams, and only through a gateway that enables them.

use std::time::Duration;

use tonic::codegen::http;

use crate::admission::{Kind, Purpose, Rpc};
use crate::auth::authenticate::bearer;
use crate::errors::ApiError;
use counterfoil_core::types::{CommandId, PrincipalName};
use counterfoil_proto::gateway::{StreamTicket, TICKET_METADATA, TicketAllowed};
use counterfoil_replication::Principals;

/// How long a ticket can open streams. An open stream outlives its ticket.
const LIFETIME: Duration = Duration::from_secs(60);
/// How far cluster time on the node that issued a ticket may be ahead of cluster time on this node.
const CLOCK_SKEW_MAX: Duration = Duration::from_secs(60);
/// The BLAKE3 key derivation context. If it changes, nodes of different builds refuse each other's tickets.
const KEY_CONTEXT: &str = "counterfoil stream ticket v1";

pub(super) static TICKET_HEADER: http::HeaderName = http::HeaderName::from_static(TICKET_METADATA);

const TICKET_INVALID: ApiError =
    ApiError::Unauthenticated("the stream ticket is invalid or has expired, or its token is no longer valid");

/// Returns a ticket for the request's bearer token, or `None` if there is no token. Does not verify the token: the
/// ticket of an invalid token is invalid too.
#[must_use]
pub fn issue(headers: &http::HeaderMap, principals: &Principals) -> Option<StreamTicket> {
    let (id, secret) = bearer(headers)?.split_once('_')?;
    let id = CommandId(u128::from_str_radix(id, 16).ok()?);
    Some(sign(id, blake3::hash(secret.as_bytes()).as_bytes(), now(principals) + LIFETIME))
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

/// Verifies a ticket. Returns its principal and the id of its token.
pub(super) fn verify(
    ticket: &http::HeaderValue,
    principals: &Principals,
) -> Result<(PrincipalName, CommandId), ApiError> {
    let ticket = ticket.to_str().ok().and_then(ParsedTicket::parse).ok_or(TICKET_INVALID)?;
    let (name, token) = principals.token(ticket.token).ok_or(TICKET_INVALID)?;
    if ticket.is_valid(&token.hash, now(principals)) { Ok((name, ticket.token)) } else { Err(TICKET_INVALID) }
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
        self.mac == mac(token_hash, self.claims) && now < self.expiry && self.expiry <= now + LIFETIME + CLOCK_SKEW_MAX
    }
}

fn sign(token: CommandId, token_hash: &[u8; 32], expiry: Duration) -> StreamTicket {
    let claims = format!("{:032x}_{}", token.0, expiry.as_secs());
    let text = format!("{claims}_{}", mac(token_hash, &claims).to_hex());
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
    use crate::admission::RPCS;

    const HASH: [u8; 32] = [7; 32];
    const ISSUED: Duration = Duration::from_secs(1_800_000_000);

    fn is_valid(text: &str, hash: &[u8; 32], now: Duration) -> bool {
        ParsedTicket::parse(text).is_some_and(|ticket| ticket.is_valid(hash, now))
    }

    #[test]
    fn ticket_is_valid_only_for_its_token_and_lifetime() {
        let (ticket, second) = (sign(CommandId(5), &HASH, ISSUED + LIFETIME).text, Duration::from_secs(1));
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
