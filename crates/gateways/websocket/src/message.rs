//! The envelope around the API's JSON: parses a client's messages, and formats the node's.

use std::io::Write as _;

use counterfoil_http::{HttpError, shortened};
use counterfoil_proto::api_level;
use hyper::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio_tungstenite::tungstenite::Message;

/// The largest call id. JavaScript cannot represent every integer above it.
pub const ID_MAX: u64 = (1 << 53) - 1;
/// The metadata key of the ledger id.
pub const LEDGER_METADATA: &str = "counterfoil-ledger-id";
/// The metadata key of the cluster id.
const CLUSTER_METADATA: &str = "counterfoil-cluster-id";
/// The method that sets the credentials of later calls.
const AUTHENTICATE: &str = "Authenticate";
/// The maximum size of the `params` of [`AUTHENTICATE`], the same as that of gRPC's headers.
const CREDENTIALS_BYTES_MAX: usize = 16 << 10;
/// The maximum size of a `timeline`.
const TIMELINE_BYTES_MAX: usize = 4 << 10;
/// Room for the members around a response.
const ENVELOPE_BYTES: usize = 80;

/// A message from a client. `params` is JSON that has not been checked against a method yet.
#[derive(Debug, PartialEq, Eq)]
pub enum ClientMessage<'a> {
    Authenticate { id: u64, metadata: HeaderMap },
    Start { id: u64, method: String, params: Option<&'a str>, timeline: Option<HeaderValue> },
    Request { id: u64, params: &'a str },
    Cancel { id: u64 },
    Ping(u64),
    Pong,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Envelope<'a> {
    id: Option<u64>,
    method: Option<String>,
    #[serde(borrow)]
    params: Option<&'a RawValue>,
    timeline: Option<String>,
    cancel: Option<bool>,
    ping: Option<u64>,
    pong: Option<u64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct Credentials {
    /// `Some(None)` if the member is null.
    #[serde(default, deserialize_with = "present")]
    #[allow(clippy::option_option, reason = "JSON has both an absent member and null")]
    token: Option<Option<String>>,
    ledger_id: Option<String>,
    cluster_id: Option<String>,
    /// The clients send this declaration, which has no effect.
    #[serde(default, rename = "finePrices")]
    _fine_prices: bool,
    api_level: Option<u32>,
}

fn present<'de, D: serde::Deserializer<'de>, T: Deserialize<'de>>(member: D) -> Result<Option<T>, D::Error> {
    T::deserialize(member).map(Some)
}

/// Parses a message.
pub fn parse(text: &str) -> Result<ClientMessage<'_>, HttpError> {
    let invalid = |why: &str| HttpError::malformed("", &format!("invalid message: {why}"));
    // serde would also accept an array of the members' values.
    if !text.trim_start().starts_with('{') {
        return Err(invalid("expected a JSON object"));
    }
    let Envelope { id, method, params, timeline, cancel, ping, pong } =
        serde_json::from_str(text).map_err(|error| invalid(&shortened(&error.to_string())))?;
    let starts_call = method.as_ref().is_some_and(|method| method != AUTHENTICATE);
    let timeline = match timeline.map(HeaderValue::try_from) {
        None => None,
        Some(Ok(timeline)) if starts_call && timeline.len() <= TIMELINE_BYTES_MAX => Some(timeline),
        Some(_) => return Err(invalid("a timeline must come from an open message, and be sent with a method")),
    };
    Ok(match (id, method, params.map(RawValue::get), cancel, ping, pong) {
        (Some(id), ..) if id > ID_MAX => return Err(invalid(&format!("the id must be at most {ID_MAX}"))),
        (Some(id), Some(method), params, None, None, None) if method == AUTHENTICATE => {
            // The error must not echo the input, which may contain a token.
            let error = || {
                invalid(&format!(
                    "the params of Authenticate may have only the boolean finePrices, the number apiLevel, and the \
                     strings token, ledgerId and clusterId, with no control characters and at most \
                     {CREDENTIALS_BYTES_MAX} bytes in total"
                ))
            };
            ClientMessage::Authenticate { id, metadata: credentials(params.unwrap_or("{}")).ok_or_else(error)? }
        }
        (Some(id), Some(method), params, None, None, None) => ClientMessage::Start { id, method, params, timeline },
        (Some(id), None, Some(params), None, None, None) => ClientMessage::Request { id, params },
        (Some(id), None, None, Some(true), None, None) => ClientMessage::Cancel { id },
        (None, None, None, None, Some(number), None) => ClientMessage::Ping(number),
        (None, None, None, None, None, Some(_)) => ClientMessage::Pong,
        _ => return Err(invalid("expected an id with method, params or cancel; or only ping or pong")),
    })
}

fn credentials(params: &str) -> Option<HeaderMap> {
    if params.len() > CREDENTIALS_BYTES_MAX || !params.starts_with('{') {
        return None;
    }
    let Credentials { token, ledger_id, cluster_id, api_level, .. } = serde_json::from_str(params).ok()?;
    let mut metadata = HeaderMap::new();
    if let Some(token) = token {
        // Null is a header without a token. The services refuse it, instead of using the client certificate.
        let header = token.map_or_else(|| "null".to_owned(), |token| format!("Bearer {token}"));
        let mut value = HeaderValue::try_from(header).ok()?;
        value.set_sensitive(true);
        metadata.insert(AUTHORIZATION, value);
    }
    if let Some(ledger_id) = ledger_id {
        metadata.insert(LEDGER_METADATA, ledger_id.try_into().ok()?);
    }
    if let Some(cluster_id) = cluster_id {
        metadata.insert(CLUSTER_METADATA, cluster_id.try_into().ok()?);
    }
    if let Some(level) = api_level {
        metadata.insert(api_level::METADATA, level.into());
    }
    Some(metadata)
}

/// Formats the response to a unary call.
pub fn result(id: u64, json: &[u8]) -> Vec<u8> {
    [format!(r#"{{"id":{id},"result":"#).as_bytes(), json, b"}"].concat()
}

/// Formats the response to `GetCaller`. A ledger id consists of hexadecimal digits. Without `acceptsTimeline`, the
/// TypeScript client of version 0.4.0 would resume a stream without its timeline, and so miss a restore.
pub fn caller(id: u64, ledger_id: Option<&str>, json: &[u8]) -> Vec<u8> {
    let ledger_id = ledger_id.map(|it| format!(r#""ledgerId":"{it}","#)).unwrap_or_default();
    [format!(r#"{{"id":{id},{ledger_id}"acceptsTimeline":true,"result":"#).as_bytes(), json, b"}"].concat()
}

/// Formats a message of a stream.
pub fn data(id: u64, sequence: Option<u64>, json: &[u8]) -> Vec<u8> {
    let mut text = Vec::with_capacity(json.len() + ENVELOPE_BYTES);
    // Writing to a vector cannot fail.
    let _ = match sequence {
        Some(sequence) => write!(text, r#"{{"id":{id},"sequence":"{sequence}","data":"#),
        None => write!(text, r#"{{"id":{id},"data":"#),
    };
    text.extend_from_slice(json);
    text.push(b'}');
    text
}

/// Formats the start of a stream. A resumable stream has a first sequence and a timeline, which needs no escaping.
pub fn open(id: u64, start: Option<(u64, &str)>) -> Message {
    let from = start.map(|(from, timeline)| format!(r#""fromSequence":"{from}","timeline":"{timeline}""#));
    let from = from.unwrap_or_default();
    format!(r#"{{"id":{id},"open":{{{from}}}}}"#).into()
}

pub fn end(id: u64) -> Message {
    format!(r#"{{"id":{id},"end":true}}"#).into()
}

/// Formats the error of a call or, without an id, of the connection.
pub fn error(id: Option<u64>, error: &HttpError) -> Message {
    let id = id.map(|id| format!(r#""id":{id},"#)).unwrap_or_default();
    format!(r#"{{{id}"error":{}}}"#, error.to_json()).into()
}

pub fn ping(number: u64) -> Message {
    format!(r#"{{"ping":{number}}}"#).into()
}

pub fn pong(number: u64) -> Message {
    format!(r#"{{"pong":{number}}}"#).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn params_are_passed_on_verbatim() {
        let params = r#"{"amount": 18446744073709551615, "amount": 1.0}"#;
        let text = format!(r#" {{"params": {params}, "id": {ID_MAX}}}"#);
        assert_eq!(parse(&text), Ok(ClientMessage::Request { id: ID_MAX, params }));
    }

    #[test]
    fn ambiguous_and_incomplete_messages_are_refused_without_echoing_a_token() {
        for text in [
            "",
            "{}",
            "[1,null,null,true,null,null]",
            r#"{"id":1}"#,
            r#"{"method":"A/B"}"#,
            r#"{"id":1,"id":2,"cancel":true}"#,
            r#"{"id":1,"cancel":false}"#,
            r#"{"id":1,"cancel":true,"params":{}}"#,
            r#"{"id":-1,"cancel":true}"#,
            r#"{"id":1.0,"cancel":true}"#,
            r#"{"id":9007199254740992,"cancel":true}"#,
            r#"{"id":1,"cancel":true,"timeline":"a"}"#,
            r#"{"id":1,"method":"A/B","timeline":"\n"}"#,
            r#"{"ping":1,"pong":1}"#,
            r#"{"ping":1}{"ping":2}"#,
            r#"{"id":1,"method":"Authenticate","token":"secret"}"#,
            r#"{"id":1,"method":"Authenticate","params":"secret"}"#,
            r#"{"id":1,"method":"Authenticate","params":{"token":"secret\n"}}"#,
        ] {
            let error = parse(text).expect_err(text).to_json();
            assert!(error["reason"] == "MALFORMED" && !error.to_string().contains("secret"), "{text}: {error}");
        }
    }

    #[test]
    fn a_null_token_is_not_an_absent_one() {
        let header = |params| credentials(params).expect("valid parameters").remove(AUTHORIZATION);
        assert_eq!((header("{}"), header(r#"{"token":null}"#)), (None, Some(HeaderValue::from_static("null"))));
    }
}
