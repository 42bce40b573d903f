//! The fuzz target of the JSON and query decoders. The first byte of the input selects the RPC.

use prost::Message as _;
use prost_reflect::{DynamicMessage, ReflectMessage as _, Value};

use crate::decode::{self, Symbols, key_name};
use crate::method::methods;
use crate::query;

/// Decodes a JSON body, or a query string if the text starts with `?`.
///
/// # Panics
/// Panics if the standard JSON of a decoded message does not decode to the same message, unless it cannot express the
/// message.
pub fn request(bytes: &[u8]) {
    let Some((index, text)) = bytes.split_first() else { return };
    let Some(method) = methods().nth(usize::from(*index)) else { return };
    let descriptor = method.descriptor.input();
    let read = |json: &[u8]| {
        let encoded = decode::message(&descriptor, json, &mut Symbols::default()).ok()?;
        Some(DynamicMessage::decode(descriptor.clone(), encoded.as_slice()).expect("the output must be valid protobuf"))
    };
    let message = match text.strip_prefix(b"?") {
        Some(parameters) => {
            let json = query::read(&descriptor, &String::from_utf8_lossy(parameters));
            json.ok().and_then(|json| read(json.to_string().as_bytes()))
        }
        None => read(text),
    };
    let Some(message) = message.filter(has_standard_json) else { return };
    let again = serde_json::to_vec(&message).ok().and_then(|json| read(&json));
    assert_eq!(again.map(|it| it.encode_to_vec()), Some(message.encode_to_vec()), "the message must round-trip");
}

/// The standard JSON has a text key in its id field, which accepts only 16 bytes. It also omits an amount of 0, which
/// then means the full amount.
fn has_standard_json(message: &DynamicMessage) -> bool {
    let has_zero_amount = message.descriptor().get_field_by_name("full_amount").is_some()
        && !message.has_field_by_name("full_amount")
        && !message.has_field_by_name("amount");
    !has_zero_amount
        && message.fields().all(|(field, value)| match value {
            Value::Bytes(bytes) => bytes.len() == size_of::<u128>() || key_name(&field).is_none(),
            Value::Message(inner) => has_standard_json(inner),
            Value::List(items) => items.iter().filter_map(Value::as_message).all(has_standard_json),
            _ => true,
        })
}

/// Returns valid requests.
#[must_use]
pub fn requests() -> Vec<Vec<u8>> {
    let samples = [
        (
            "Execute",
            r#"{"command":{"id":"a1","newOrder":{"accountId":1001,"marketId":"AAPL/USD","side":"BUY","quantity":"4",
            "limitPrice":18730,"expiresAt":"2026-12-26T09:30:00.25+01:00"}}}"#,
        ),
        (
            "Submit",
            r#"{"commands":[{"id":"AAAAAAAAAAAAAAAAAAAAoQ==","linked":true,"transfer":{"asset_id":"USD","amount":5,
            "userData":"0195c6e0-1f2a-7cc3-98c4-dc0c0c07398f"}},{"createAsset":{"code":"\u0041","kind":1}}]}"#,
        ),
        ("GetOrder", "?accountId=customers:ann&order.clientOrderKey=order-1"),
        ("Watch", "?fromSequence=7&filter.accountIds=1&filter.accountIds=2&filter.marketIds=AAPL%2FUSD"),
        ("ListPostings", "?accountId=7&fromTime=2026-12-26T09:30:00Z&page.size=2&page.token=a%2Bb&consistency.stale"),
    ];
    let seed = |(name, text): (&str, &str)| {
        let index = methods().position(|method| method.descriptor.name() == name)?;
        Some([&[u8::try_from(index).ok()?][..], text.as_bytes()].concat())
    };
    samples.into_iter().filter_map(seed).collect()
}
