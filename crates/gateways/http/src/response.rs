//! Responses: a JSON document, or a stream of server-sent events with JSON data.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use bytes::Bytes;
use counterfoil_proto::gateway::FROM_SEQUENCE_METADATA;
use futures::{Stream, StreamExt as _};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Empty, Full, StreamBody};
use hyper::body::{Body as _, Frame};
use hyper::header::{ALLOW, CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE, HeaderValue, WWW_AUTHENTICATE};
use hyper::{Response, StatusCode};
use prost_reflect::MessageDescriptor;
use tokio::time::timeout;
use tokio_util::sync::DropGuard;
use tonic::codec::Streaming;

use crate::encode;
use crate::error::HttpError;
use crate::event_id::{IdStyle, IdWriter, TIMELINE_METADATA};
use crate::method::Method;
use crate::text::Budget;
use crate::wire::{Layout, Value, read_fields};

/// The body of a response.
pub type Body = UnsyncBoxBody<Bytes, Infallible>;

/// The largest protobuf message that is converted to JSON, in bytes. Lists and streams stay below it, but a large plan
/// can exceed it.
pub const MESSAGE_BYTES_MAX: usize = 8 << 20;

/// The interval between keepalive comments on an idle stream. Proxies may otherwise close the stream, and a
/// disconnected client is detected only on a write.
const STREAM_KEEPALIVE_INTERVAL: Duration = Duration::from_secs(15);

/// The status of a rejected command. HTTP libraries retry 408, 409, 429 and 5xx by themselves, but a rejection is final.
pub const REJECTED: StatusCode = StatusCode::UNPROCESSABLE_ENTITY;

/// The name of the final event of a stream that ends with an error.
const REFUSED: &str = "refused";

fn response(status: StatusCode, kind: &'static str, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(kind));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

/// Returns a response with a JSON body.
pub fn json(status: StatusCode, text: Bytes) -> Response<Body> {
    response(status, "application/json", Full::new(text).boxed_unsync())
}

/// Returns the response for an error.
pub fn refused(refusal: &HttpError) -> Response<Body> {
    let text = format!("{}\n", refusal.to_json());
    let mut response = json(refusal.status(), text.into());
    let required_header = match refusal.status() {
        // HTTP requires these headers with these two statuses.
        StatusCode::UNAUTHORIZED => Some((WWW_AUTHENTICATE, "Bearer")),
        StatusCode::METHOD_NOT_ALLOWED => Some((ALLOW, refusal.allowed())),
        _ => None,
    };
    if let Some((name, value)) = required_header {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}

/// Converts the response to a GET into the response to a HEAD request. Dropping the body closes a stream.
pub fn without_body(response: Response<Body>) -> Response<Body> {
    let (mut parts, body) = response.into_parts();
    if let Some(length) = body.size_hint().exact().filter(|length| *length > 0) {
        parts.headers.insert(CONTENT_LENGTH, length.into());
    }
    Response::from_parts(parts, Empty::new().boxed_unsync())
}

/// Returns the response to a unary call. A rejected command has the usual body, but an error status, so that a program
/// that checks only the status does not take it for a success.
///
/// # Errors
/// Returns an error if the message is too large or the memory budget is exhausted.
pub async fn message(
    method: &Method,
    encoded: Bytes,
    budget: &Budget,
    written: DropGuard,
) -> Result<Response<Body>, HttpError> {
    let status = status_of(method, &encoded).map_err(|error| HttpError::unencodable(&error))?;
    let (mut text, _) = read(method.descriptor.output(), encoded, budget).await?;
    text.push(b'\n');
    Ok(json(status, budget.keep(text, Some(written))?))
}

fn status_of(method: &Method, encoded: &[u8]) -> io::Result<StatusCode> {
    if !method.executes_with_one_result() {
        return Ok(StatusCode::OK);
    }
    let layout = Layout::of(method.descriptor.output().full_name()).ok_or(io::ErrorKind::NotFound)?;
    Ok(if has_rejection(layout, encoded)? { REJECTED } else { StatusCode::OK })
}

/// Returns whether a response has a `rejection`, itself or in its `result`.
fn has_rejection(layout: &Layout, encoded: &[u8]) -> io::Result<bool> {
    for (field, value) in read_fields(layout, encoded)? {
        match (field.name.as_str(), value, field.message()) {
            ("rejection", Value::Number(rejection), _) => return Ok(rejection != 0),
            ("result", Value::Bytes(result), Some(layout)) => return has_rejection(layout, result),
            _ => {}
        }
    }
    Ok(false)
}

/// Returns a stream's messages as server-sent events. A message after which a client can resume has the id of its
/// last ledger event.
///
/// A resumable stream starts with an `id` line without data. A browser dispatches no event for that line, but sends the
/// id when it reconnects.
pub fn events(
    descriptor: MessageDescriptor,
    stream: tonic::Response<Streaming<Bytes>>,
    id_style: IdStyle,
    budget: Budget,
) -> Response<Body> {
    let from = stream.metadata().get(FROM_SEQUENCE_METADATA).and_then(|from| from.to_str().ok()?.parse::<u64>().ok());
    let timeline = stream.metadata().get(TIMELINE_METADATA).and_then(|text| text.to_str().ok());
    let mut ids = IdWriter::new(id_style, timeline.unwrap_or_default());
    let start = from.map(|from| Bytes::from(ids.start(from.saturating_sub(1))));
    let events = futures::stream::unfold(Some((stream.into_inner(), ids)), move |state| {
        let (descriptor, budget) = (descriptor.clone(), budget.clone());
        async move {
            let (mut answers, mut ids) = state?;
            let event = match timeout(STREAM_KEEPALIVE_INTERVAL, answers.message()).await {
                Err(_) => Ok(Bytes::from_static(b":\n\n")),
                Ok(Ok(None)) => return None,
                Ok(Ok(Some(encoded))) => event(descriptor, encoded, &mut ids, &budget).await,
                Ok(Err(status)) => Err(status.into()),
            };
            Some(match event {
                Ok(event) => (event, Some((answers, ids))),
                Err(refusal) => (format!("event: {REFUSED}\ndata: {}\n\n", refusal.to_json()).into(), None),
            })
        }
    });
    let events = futures::stream::iter(start).chain(events);
    response(StatusCode::OK, "text/event-stream", StreamBody::new(frames(events)).boxed_unsync())
}

fn frames(events: impl Stream<Item = Bytes>) -> impl Stream<Item = Result<Frame<Bytes>, Infallible>> {
    events.map(|event| Ok(Frame::data(event)))
}

async fn event(
    descriptor: MessageDescriptor,
    encoded: Bytes,
    ids: &mut IdWriter,
    budget: &Budget,
) -> Result<Bytes, HttpError> {
    ids.adopt_timeline(&encoded);
    let (text, id) = read(descriptor, encoded, budget).await?;
    let [before, after] = ids.around(id);
    budget.keep([before.as_bytes(), b"data: ", &text, b"\n\n", after.as_bytes()].concat(), None)
}

/// Converts a message to JSON. Also returns the sequence after which a client that received it can resume.
pub async fn read(
    descriptor: MessageDescriptor,
    encoded: Bytes,
    budget: &Budget,
) -> Result<(Vec<u8>, Option<u64>), HttpError> {
    let bytes = encoded.len();
    if bytes > MESSAGE_BYTES_MAX {
        return Err(HttpError::response_too_large(bytes, MESSAGE_BYTES_MAX));
    }
    let reservation = budget.reservation(bytes)?;
    let work = move || {
        let _reservation = reservation;
        encode::to_json(&descriptor, &encoded)
    };
    // Decoding should not fail, because both sides use the same descriptors.
    budget.work(bytes, work).await?.map_err(|error| {
        tracing::error!(%error, "failed to encode a response as JSON");
        HttpError::unencodable(&error)
    })
}

#[cfg(test)]
mod tests {
    use counterfoil_proto::v1 as pb;
    use prost::Message;
    use prost_reflect::DynamicMessage;

    use super::*;
    use crate::json::{PACKAGE, pool};
    use crate::method::methods;

    fn id<M: Message>(name: &str, message: &M) -> Option<u64> {
        let descriptor = pool().get_message_by_name(&format!("{PACKAGE}.{name}")).expect("known message type");
        encode::to_json(&descriptor, &message.encode_to_vec()).expect("valid message").1
    }

    #[tokio::test]
    async fn encoding_failure_is_an_internal_error() {
        let descriptor = pool().get_message_by_name(&format!("{PACKAGE}.WatchResponse")).expect("known message type");
        let error = read(descriptor, Bytes::from_static(&[0xff]), &Budget::default()).await.expect_err("not a message");
        assert_eq!(error.status(), StatusCode::INTERNAL_SERVER_ERROR);
        assert_eq!(error.to_json()["reason"], "INTERNAL");
    }

    #[test]
    fn the_rejection_of_every_single_result_is_found() {
        for method in methods().filter(Method::executes_with_one_result) {
            let output = method.descriptor.output();
            for (outcome, expected) in
                [(r#"{"duplicate":true}"#, StatusCode::OK), (r#"{"rejection":1}"#, REJECTED), ("{}", StatusCode::OK)]
            {
                let text = match output.get_field_by_name("result") {
                    Some(_) => format!(r#"{{"result":{outcome}}}"#),
                    None => outcome.to_owned(),
                };
                let mut json = serde_json::Deserializer::from_str(&text);
                let response = DynamicMessage::deserialize(output.clone(), &mut json).expect(&text);
                let status = status_of(&method, &response.encode_to_vec()).expect("a valid response");
                assert_eq!(status, expected, "{}: {text}", method.path());
            }
        }
    }

    #[test]
    fn a_message_has_the_id_of_its_last_event() {
        let through = pb::WatchResponse { through_sequence: 7, ..Default::default() };
        assert_eq!(id("WatchResponse", &through), Some(7));
        let position = Some(pb::Position { term: 1, index: 2, sequence: 8 });
        let snapshot = |continues| {
            let snapshot = pb::GetBookResponse { position, continues, ..Default::default() };
            pb::StreamBookResponse { update: Some(pb::stream_book_response::Update::Snapshot(snapshot)) }
        };
        assert_eq!(id("StreamBookResponse", &snapshot(false)), Some(8));
        assert_eq!(id("StreamBookResponse", &snapshot(true)), None, "a partial snapshot has no id");
        let change = pb::BookChange { sequence: 9, previous_sequence: 8, ..Default::default() };
        let change = pb::StreamBookResponse { update: Some(pb::stream_book_response::Update::Change(change)) };
        assert_eq!(id("StreamBookResponse", &change), Some(9));
        assert_eq!(id("StreamTradesResponse", &pb::StreamTradesResponse::default()), None);
    }
}
