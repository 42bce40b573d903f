//! Builds an RPC's request message from the parameters of a GET or the JSON body of a POST.
//!
//! To prevent cross-site request forgery (CSRF), a POST must declare a JSON content type. A page from another origin
//! can make a browser send a form or plain text here, with the user's certificate or from inside the user's network.
//! JSON requires a CORS preflight (OPTIONS), which succeeds only for allowed origins. A GET changes nothing, and other
//! origins cannot read its response.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use counterfoil_proto::api_level;
use counterfoil_proto::gateway::TICKET_METADATA;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use hyper::{Method as Verb, Request};
use prost_reflect::MessageDescriptor;
use tokio::time::timeout;

use crate::accounts::AccountResolver;
use crate::decode::{self, Symbols};
use crate::error::HttpError;
use crate::idempotency::KeyHeader;
use crate::method::Method;
use crate::text::{Budget, Reservation};
use crate::{Resolver, query};

/// The timeout for receiving a request body.
const BODY_TIMEOUT: Duration = Duration::from_secs(60);

/// How much of an oversized body is read and discarded, as a multiple of the size limit. Without this, the connection
/// would close while the client is still sending, and the client might not see the error.
const DRAIN_FACTOR: usize = 4;

/// The maximum number of JSON objects in a request: several per command of the largest batch. An object needs only 2
/// bytes of text, but up to 2,000 bytes of memory during parsing. Every `{` is counted, even inside a string.
const OBJECTS_MAX: usize = 100_000;

/// The headers that are passed on to the services.
pub const FORWARDED_HEADERS: [&str; 6] = [
    "authorization",
    "grpc-timeout",
    "traceparent",
    "counterfoil-cluster-id",
    "counterfoil-ledger-id",
    api_level::METADATA,
];

/// The request field that sets where a stream starts.
const FROM: &str = "from_sequence";

/// Returns the headers that become gRPC metadata.
pub fn metadata(headers: &HeaderMap) -> HeaderMap {
    let passed =
        FORWARDED_HEADERS.iter().filter_map(|name| Some((HeaderName::from_static(name), headers.get(*name)?.clone())));
    passed.collect()
}

/// Reads requests. Cheap to clone.
#[derive(Clone)]
pub struct RequestReader {
    /// The memory budget for bodies.
    pub budget: Budget,
    /// The maximum size of a body.
    pub bytes_max: usize,
    /// Resolves market symbols and asset codes.
    pub resolver: Arc<Resolver>,
}

impl RequestReader {
    /// Reads a GET, HEAD or POST request and returns its encoded protobuf message. A stream resumes after `last`.
    ///
    /// # Errors
    /// Returns an error if the request does not contain a valid message of the RPC.
    pub async fn message(
        &self,
        method: &'static Method,
        request: Request<Incoming>,
        last: Option<u64>,
        accounts: AccountResolver,
    ) -> Result<Bytes, HttpError> {
        let descriptor = method.descriptor.input();
        let key = KeyHeader::of(method, request.headers());
        let json = self.json(&descriptor, request).await?;
        let symbols = Symbols { has_ticket: accounts.metadata.contains_key(TICKET_METADATA), ..Symbols::default() };
        let (mut encoded, _) = self.encode(&descriptor, json, symbols, &accounts).await?;
        if let Some(key) = key {
            encoded = self.budget.work(encoded.len(), move || key.apply(method, encoded)).await??;
        }
        if let (Some(last), Some(from)) = (last, descriptor.get_field_by_name(FROM)) {
            // In protobuf, the last value of a field wins.
            prost::encoding::uint64::encode(from.number(), &last.saturating_add(1), &mut encoded);
        }
        Ok(encoded.into())
    }

    /// Encodes a JSON request as protobuf. Also returns `symbols`, extended with the names that the request uses.
    ///
    /// # Errors
    /// Returns an error if the text is not a valid message, or if a name cannot be resolved.
    pub async fn encode(
        &self,
        descriptor: &MessageDescriptor,
        json: (Vec<u8>, Reservation),
        mut symbols: Symbols,
        accounts: &AccountResolver,
    ) -> Result<(Vec<u8>, Symbols), HttpError> {
        let (bytes, json) = (json.0.len(), Arc::new(json));
        if bytes > OBJECTS_MAX && json.0.iter().filter(|byte| **byte == b'{').count() > OBJECTS_MAX {
            return Err(HttpError::too_large(format!(
                "the request exceeds the limit of {OBJECTS_MAX} objects (every '{{' counts, even in a string)"
            )));
        }
        // The first pass collects the symbols and names. If any are new, a second pass substitutes their ids.
        loop {
            let (descriptor, json) = (descriptor.clone(), json.clone());
            let work = move || {
                let text: &[u8] = if bytes == 0 { b"{}" } else { &json.0 };
                (decode::message(&descriptor, text, &mut symbols), symbols)
            };
            let (encoded, collected) = self.budget.work(bytes, work).await?;
            symbols = collected;
            let (encoded, codes, names) = (encoded?, symbols.codes.pending(), symbols.accounts.pending());
            if codes.is_empty() && names.is_empty() {
                return Ok((encoded, symbols));
            }
            if !codes.is_empty() {
                symbols.codes.resolve((self.resolver)(codes, symbols.consistency).await?);
            }
            // Boxed, because a session creates the enclosing future for every request.
            symbols.accounts.resolve(Box::pin(accounts.resolve(&names)).await?);
        }
    }

    /// Returns a request's body or query parameters as JSON text, with its share of the memory budget.
    async fn json(
        &self,
        descriptor: &MessageDescriptor,
        request: Request<Incoming>,
    ) -> Result<(Vec<u8>, Reservation), HttpError> {
        let parameters = request.uri().query().unwrap_or_default();
        if request.method() != Verb::POST {
            let text = query::read(descriptor, parameters)?.to_string().into_bytes();
            let reservation = self.budget.reservation(text.len())?;
            return Ok((text, reservation));
        }
        if !has_json_body(request.headers()) {
            return Err(HttpError::not_json());
        }
        if !parameters.is_empty() {
            let why = "query parameters are allowed only with GET; put them in the JSON body";
            return Err(HttpError::malformed("", why));
        }
        let arriving = timeout(BODY_TIMEOUT, read(request.into_body(), &self.budget, self.bytes_max));
        arriving.await.map_err(|_| HttpError::late())?
    }
}

/// Returns whether a request declares a JSON content type.
pub fn has_json_body(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(is_json)
}

fn is_json(content_type: &HeaderValue) -> bool {
    let essence = content_type.to_str().unwrap_or_default().split(';').next().unwrap_or_default();
    essence.trim().eq_ignore_ascii_case("application/json")
}

/// Reads a whole body, and returns it with its share of the memory budget.
async fn read(mut body: Incoming, budget: &Budget, bytes_max: usize) -> Result<(Vec<u8>, Reservation), HttpError> {
    let (mut text, mut reservation, mut bytes) = (Vec::new(), budget.reservation(0)?, 0);
    while let Some(frame) = body.frame().await {
        // An error means that the client has disconnected.
        let frame = frame.map_err(|error| HttpError::malformed("", &error.to_string()))?;
        let Ok(data) = frame.into_data() else { continue };
        bytes += data.len();
        if bytes <= bytes_max {
            reservation.merge(budget.reservation(data.len())?);
            text.extend_from_slice(&data);
        } else if bytes / DRAIN_FACTOR > bytes_max {
            break;
        }
    }
    if bytes > bytes_max {
        return Err(HttpError::too_large(format!("the request exceeds the limit of {bytes_max} bytes")));
    }
    Ok((text, reservation))
}
