//! What is asked: the message of a call, from the parameters of a GET or the JSON of a POST.
//!
//! A POST has to say that it brings JSON. A web page of another origin can have a browser send a form or plain text here,
//! with its user's certificate or from within the user's network, but JSON only after the browser has asked the node by an
//! OPTIONS request, which is refused. What a GET can ask changes nothing, and other pages cannot read its answer.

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

use crate::method::Method;
use crate::refusal::Refusal;
use crate::text::{Place, Room};
use crate::{json, query};

/// How long a request may take to arrive.
const ARRIVAL_MAX: Duration = Duration::from_secs(60);

/// How many times the largest request is read of a larger one: who is cut off while it sends may not see why.
const READ_ON_TIMES: usize = 4;

/// Objects in one request: several for each command of the largest batch. One takes two bytes of text, and while it is read up
/// to two thousand of memory.
const OBJECTS_MAX: usize = 100_000;

/// Headers that are for the services.
const PASSED_ON: [&str; 5] =
    ["authorization", "grpc-timeout", "traceparent", "counterfoil-cluster-id", "counterfoil-ledger-id"];

/// Where the reader of a stream was, as browsers say it when they come back.
const LAST_EVENT_ID: &str = "last-event-id";
/// The field in which a stream takes that.
const FROM: &str = "from_sequence";

/// The headers that are for the services.
pub fn metadata(headers: &HeaderMap) -> MetadataMap {
    let passed = PASSED_ON.iter().filter_map(|name| Some((HeaderName::from_static(name), headers.get(*name)?.clone())));
    MetadataMap::from_headers(passed.collect())
}

/// The encoded message that a request brings, which has at most so many bytes of text.
///
/// # Errors
/// When it brings none, or what is no message of the method.
pub async fn message(
    method: &Method,
    request: Request<Incoming>,
    room: &Room,
    bytes_max: usize,
) -> Result<Bytes, Refusal> {
    let descriptor = method.descriptor.input();
    let last = request.headers().get(LAST_EVENT_ID).map(last_event).transpose()?;
    let parameters = request.uri().query().unwrap_or_default();
    match *request.method() {
        Verb::GET if method.reads() => encode(&descriptor, query::read(&descriptor, parameters)?, last),
        Verb::POST => {
            if !brings_json(request.headers()) {
                return Err(Refusal::not_json());
            }
            if !parameters.is_empty() {
                return Err(Refusal::malformed("", "parameters are for GET: put them into the JSON"));
            }
            let arriving = timeout(ARRIVAL_MAX, read(request.into_body(), room, bytes_max));
            let (text, place) = arriving.await.map_err(|_| Refusal::late())??;
            let bytes = text.len();
            let work = move || {
                let _place = place;
                let json = serde_json::from_slice(if text.is_empty() { b"{}" } else { &text });
                encode(&descriptor, json.map_err(|error| Refusal::malformed("", &error.to_string()))?, last)
            };
            room.work(bytes, work).await?
        }
        _ => Err(Refusal::method(if method.reads() { "GET, POST" } else { "POST" })),
    }
}

/// Whether a request brings JSON, as it says.
pub fn brings_json(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(is_json)
}

fn is_json(content_type: &HeaderValue) -> bool {
    let essence = content_type.to_str().unwrap_or_default().split(';').next().unwrap_or_default();
    essence.trim().eq_ignore_ascii_case("application/json")
}

fn last_event(id: &HeaderValue) -> Result<u64, Refusal> {
    let number = id.to_str().ok().and_then(|id| id.trim().parse().ok());
    number.ok_or_else(|| Refusal::malformed("Last-Event-ID", "it is no id of an event that came from here"))
}

/// All of a body, and its place in the room.
async fn read(mut body: Incoming, room: &Room, bytes_max: usize) -> Result<(Vec<u8>, Place), Refusal> {
    let (mut text, mut place, mut bytes) = (Vec::new(), room.place(0)?, 0);
    while let Some(frame) = body.frame().await {
        // The client is gone.
        let frame = frame.map_err(|error| Refusal::malformed("", &error.to_string()))?;
        let Ok(data) = frame.into_data() else { continue };
        bytes += data.len();
        if bytes <= bytes_max {
            place.merge(room.place(data.len())?);
            text.extend_from_slice(&data);
        } else if bytes / READ_ON_TIMES > bytes_max {
            break;
        }
    }
    if bytes > bytes_max {
        return Err(Refusal::too_large(format!("a request has at most {bytes_max} bytes")));
    }
    if text.iter().filter(|byte| **byte == b'{').count() > OBJECTS_MAX {
        return Err(Refusal::too_large(format!("a request has at most {OBJECTS_MAX} objects")));
    }
    Ok((text, place))
}

/// The message of this JSON. A stream goes on behind the event that its reader had last, where it can begin at any.
fn encode(descriptor: &MessageDescriptor, json: Value, last: Option<u64>) -> Result<Bytes, Refusal> {
    let mut message: DynamicMessage = json::read(descriptor, json)?;
    if let (Some(last), Some(from)) = (last, descriptor.get_field_by_name(FROM)) {
        message.set_field(&from, Reflected::U64(last.saturating_add(1)));
    }
    Ok(message.encode_to_vec().into())
}
