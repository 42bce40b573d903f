//! Builds an RPC's request message from the parameters of a GET or the JSON body of a POST.
//!
//! To prevent cross-site request forgery (CSRF), a POST must declare a JSON content type. A page from another origin
//! can make a browser send a form or plain text here, with the user's certificate or from inside the user's network.
//! JSON requires a CORS preflight (OPTIONS), which the node refuses. A GET changes nothing, and other origins cannot
//! read its response.

use std::time::Duration;

use bytes::Bytes;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use hyper::{Method as Verb, Request};
use prost::Message as _;
use prost_reflect::{DynamicMessage, MessageDescriptor, Value as Reflected};
use serde_json::Value;
use tokio::time::timeout;
use tonic::metadata::MetadataMap;

use crate::error::HttpError;
use crate::method::Method;
use crate::text::{Budget, Reservation};
use crate::{json, query};

/// The timeout for receiving a request body.
const BODY_TIMEOUT: Duration = Duration::from_secs(60);

/// How much of an oversized body is drained, as a multiple of the size limit. A client that is cut off while sending
/// may not see the error.
const DRAIN_FACTOR: usize = 4;

/// The maximum number of JSON objects in a request: several per command of the largest batch. An object needs only 2
/// bytes of text, but up to 2,000 bytes of memory during parsing.
const OBJECTS_MAX: usize = 100_000;

/// The headers that are passed on to the services.
const FORWARDED_HEADERS: [&str; 5] =
    ["authorization", "grpc-timeout", "traceparent", "counterfoil-cluster-id", "counterfoil-ledger-id"];

/// The header in which a reconnecting browser sends its position in a stream.
const LAST_EVENT_ID: &str = "last-event-id";
/// The request field that sets where a stream starts.
const FROM: &str = "from_sequence";

/// Returns the headers for the services as gRPC metadata.
pub fn metadata(headers: &HeaderMap) -> MetadataMap {
    let passed =
        FORWARDED_HEADERS.iter().filter_map(|name| Some((HeaderName::from_static(name), headers.get(*name)?.clone())));
    MetadataMap::from_headers(passed.collect())
}

/// Reads a request, with a body of at most `bytes_max` bytes, and returns its encoded protobuf message.
///
/// # Errors
/// Returns an error if the request does not contain a valid message of the RPC.
pub async fn message(
    method: &Method,
    request: Request<Incoming>,
    budget: &Budget,
    bytes_max: usize,
) -> Result<Bytes, HttpError> {
    let descriptor = method.descriptor.input();
    let last = request.headers().get(LAST_EVENT_ID).map(last_event).transpose()?;
    let parameters = request.uri().query().unwrap_or_default();
    match *request.method() {
        Verb::GET if method.reads() => encode(&descriptor, query::read(&descriptor, parameters)?, last),
        Verb::POST => {
            if !has_json_body(request.headers()) {
                return Err(HttpError::not_json());
            }
            if !parameters.is_empty() {
                return Err(HttpError::malformed(
                    "",
                    "query parameters are allowed only with GET; put them in the JSON body",
                ));
            }
            let arriving = timeout(BODY_TIMEOUT, read(request.into_body(), budget, bytes_max));
            let (text, reservation) = arriving.await.map_err(|_| HttpError::late())??;
            let bytes = text.len();
            let work = move || {
                let _reservation = reservation;
                let json = serde_json::from_slice(if text.is_empty() { b"{}" } else { &text });
                encode(&descriptor, json.map_err(|error| HttpError::malformed("", &error.to_string()))?, last)
            };
            budget.work(bytes, work).await?
        }
        _ => Err(HttpError::method(if method.reads() { "GET, POST" } else { "POST" })),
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

fn last_event(id: &HeaderValue) -> Result<u64, HttpError> {
    let number = id.to_str().ok().and_then(|id| id.trim().parse().ok());
    number.ok_or_else(|| HttpError::malformed("Last-Event-ID", "not an event id issued by this API"))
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
    if text.iter().filter(|byte| **byte == b'{').count() > OBJECTS_MAX {
        return Err(HttpError::too_large(format!("the request exceeds the limit of {OBJECTS_MAX} objects")));
    }
    Ok((text, reservation))
}

/// Encodes a JSON request as protobuf. A stream that supports `from_sequence` resumes after event `last`.
fn encode(descriptor: &MessageDescriptor, json: Value, last: Option<u64>) -> Result<Bytes, HttpError> {
    let mut message: DynamicMessage = json::read(descriptor, json)?;
    if let (Some(last), Some(from)) = (last, descriptor.get_field_by_name(FROM)) {
        message.set_field(&from, Reflected::U64(last.saturating_add(1)));
    }
    Ok(message.encode_to_vec().into())
}
