//! Cross-origin resource sharing (CORS) for the API. The console's pages and forms are never shared.
//!
//! A page from an allowed origin must bring its own token. No response allows credentials, and the services ignore the
//! client certificate of a cross-origin request, because some browsers send it regardless of the page's credentials
//! mode. The API never reads cookies.

use counterfoil_proto::fine_prices;
use http_body_util::{BodyExt as _, Empty};
use hyper::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_MAX_AGE,
    ACCESS_CONTROL_REQUEST_METHOD, HOST, HeaderMap, HeaderValue, ORIGIN, VARY,
};
use hyper::{Method as Verb, Request, Response, StatusCode};

use crate::error::HttpError;
use crate::event_id::LAST_EVENT_ID;
use crate::idempotency;
use crate::request::FORWARDED_HEADERS;
use crate::response::Body;

/// How long a browser may cache a preflight response, in seconds.
const PREFLIGHT_MAX_AGE: u32 = 600;

/// A request extension for requests that a page from another origin caused. The services must not authenticate them by
/// the connection's client certificate.
#[derive(Debug, Clone, Copy)]
pub struct CrossOrigin;

/// The allowed origins.
#[derive(Debug)]
pub struct Cors(pub Vec<String>);

impl Cors {
    /// Returns whether any origin is allowed.
    pub fn is_enabled(&self) -> bool {
        !self.0.is_empty()
    }

    /// Returns the request's origin if it is allowed.
    pub fn allowed_origin(&self, headers: &HeaderMap) -> Option<HeaderValue> {
        headers.get(ORIGIN).filter(|origin| self.0.iter().any(|it| it.as_bytes() == origin.as_bytes())).cloned()
    }

    /// Returns whether a page from another origin, allowed or not, caused the request. Following a link does not count.
    pub fn is_cross_origin(&self, headers: &HeaderMap) -> bool {
        let has = |name: &str, value: &str| headers.get(name).is_some_and(|it| it.as_bytes() == value.as_bytes());
        let is_foreign = has("sec-fetch-site", "cross-site") || has("sec-fetch-site", "same-site");
        self.allowed_origin(headers).is_some() || (is_foreign && !has("sec-fetch-dest", "document"))
    }

    /// Checks the origin of a WebSocket handshake, and returns whether the handshake is cross-origin. Browsers do not
    /// apply CORS to WebSockets, so the server must refuse other origins itself (RFC 6455, section 10.2).
    pub fn check_handshake(&self, headers: &HeaderMap) -> Result<bool, HttpError> {
        let Some(origin) = headers.get(ORIGIN) else { return Ok(false) };
        let is_own = |scheme: &[u8]| {
            let hosts = origin.as_bytes().strip_prefix(scheme).zip(headers.get(HOST));
            hosts.is_some_and(|(theirs, ours)| theirs.eq_ignore_ascii_case(ours.as_bytes()))
        };
        // A node with TLS serves its own pages only over HTTPS. Treat an `http://` page on the same host as
        // cross-origin, so that it cannot use the user's client certificate.
        if self.allowed_origin(headers).is_some() || is_own(b"http://") {
            return Ok(true);
        }
        if is_own(b"https://") { Ok(false) } else { Err(HttpError::other_origin()) }
    }

    /// Adds the headers that let `origin` read a response.
    pub fn add_headers(&self, origin: Option<HeaderValue>, headers: &mut HeaderMap) {
        if self.is_enabled() {
            headers.append(VARY, HeaderValue::from_static("Origin"));
        }
        if let Some(origin) = origin {
            headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        }
    }
}

/// Returns whether a request is a preflight request.
pub fn is_preflight<B>(request: &Request<B>) -> bool {
    request.method() == Verb::OPTIONS && request.headers().contains_key(ACCESS_CONTROL_REQUEST_METHOD)
}

/// Returns the response to a preflight request from an allowed origin. It is the same for every path, so that the page
/// can read the error of a wrong path or method.
pub fn preflight() -> Response<Body> {
    let mut response = Response::new(Empty::new().boxed_unsync());
    *response.status_mut() = StatusCode::NO_CONTENT;
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("GET, HEAD, POST"));
    headers.insert(ACCESS_CONTROL_MAX_AGE, PREFLIGHT_MAX_AGE.into());
    // Nodes ignore these: EventSource polyfills send Cache-Control, tracing libraries `tracestate`, and the clients a
    // declaration of fine prices.
    let ignored = format!("cache-control, tracestate, {}", fine_prices::METADATA);
    let forwarded = FORWARDED_HEADERS.join(", ");
    let names = format!("content-type, {LAST_EVENT_ID}, {}, {forwarded}, {ignored}", idempotency::HEADER_LOWERCASE);
    if let Ok(names) = HeaderValue::from_str(&names) {
        headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, names);
    }
    response
}
