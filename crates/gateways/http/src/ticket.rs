//! The HTTP side of stream tickets: `POST /v1/stream-ticket` and the `ticket` query parameter. The services verify
//! tickets.

use counterfoil_proto::gateway::{StreamTicket, TICKET_METADATA, TicketAllowed};
use hyper::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use hyper::{Method as Verb, Request, Response, StatusCode};
use serde_json::json;
use tonic::codegen::http::Extensions;

use crate::error::HttpError;
use crate::response::{self, Body};

/// The path that issues tickets, relative to the API's root.
pub const PATH: &str = "stream-ticket";
/// The query parameter that holds a ticket.
pub const PARAMETER: &str = "ticket";

/// Refuses a ticket where it has no effect. The request would otherwise run with the client certificate's roles.
pub fn refuse<B>(request: &Request<B>) -> Result<(), HttpError> {
    let mut parameters = form_urlencoded::parse(request.uri().query().unwrap_or_default().as_bytes());
    if parameters.any(|(name, _)| name == PARAMETER) {
        return Err(HttpError::malformed(PARAMETER, "is not valid for a WebSocket: send a token with Authenticate"));
    }
    Ok(())
}

/// Returns a ticket for the bearer token in these headers, or `None` if there is no token.
pub type IssueTicket = dyn Fn(&HeaderMap) -> Option<StreamTicket> + Send + Sync;

/// Returns the response that delivers a ticket.
pub fn issued(ticket: &StreamTicket) -> Response<Body> {
    let json = json!({ "ticket": ticket.text, "expiresAt": ticket.expires_at.to_string() });
    response::json(StatusCode::OK, format!("{json}\n").into())
}

/// Copies the ticket of a GET or HEAD request, if it has one, into the metadata and extensions for the services.
///
/// # Errors
/// Returns an error if tickets are disabled, or if the request has more than one credential. No error echoes the
/// ticket.
pub fn pass_on<B>(
    request: &Request<B>,
    is_enabled: bool,
    metadata: &mut HeaderMap,
    extensions: &mut Extensions,
) -> Result<(), HttpError> {
    let parameters = form_urlencoded::parse(request.uri().query().unwrap_or_default().as_bytes());
    let mut tickets = parameters.filter(|(name, _)| name == PARAMETER);
    let Some((_, ticket)) = tickets.next().filter(|_| request.method() != Verb::POST) else { return Ok(()) };
    if !is_enabled {
        return Err(HttpError::tickets_disabled());
    }
    if tickets.next().is_some() || request.headers().contains_key(AUTHORIZATION) {
        return Err(HttpError::malformed(PARAMETER, "send either one ticket or an Authorization header"));
    }
    let mut ticket =
        HeaderValue::from_str(&ticket).map_err(|_| HttpError::malformed(PARAMETER, "contains invalid characters"))?;
    ticket.set_sensitive(true);
    metadata.insert(TICKET_METADATA, ticket);
    extensions.insert(TicketAllowed);
    Ok(())
}
