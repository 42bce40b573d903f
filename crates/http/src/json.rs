//! Converts API messages to and from JSON with the standard protobuf mapping: 64-bit integers are strings, fields
//! accept either of their names, enum values are names, and zero, false and empty values are omitted.
//!
//! Requests may also use forms that are easier to type. The mapping encodes bytes as base64, but every bytes field
//! holds an id or a hash, so hexadecimal is accepted too. This is unambiguous, because no such string is the base64 of
//! the same number of bytes. Enum prefixes are optional: `BUY` means `SIDE_BUY`.

use std::sync::LazyLock;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MessageDescriptor};
use serde_json::Value;
use serde_path_to_error::Track;

use crate::error::HttpError;

/// The protobuf package of the client API.
pub const PACKAGE: &str = "counterfoil.v1";

/// The number of hexadecimal digits in an id.
const ID_DIGITS: usize = 32;
/// The number of hexadecimal digits in a hash.
const HASH_DIGITS: usize = 64;

/// Returns the descriptors of all messages and services.
pub fn pool() -> &'static DescriptorPool {
    static POOL: LazyLock<DescriptorPool> =
        LazyLock::new(|| DescriptorPool::decode(counterfoil_proto::FILE_DESCRIPTOR_SET).unwrap_or_default());
    &POOL
}

/// Converts an API message to JSON.
#[must_use]
pub fn to_json<M: Message>(message: &M) -> Value {
    // A message's Rust type has the same name as the message.
    let name = std::any::type_name::<M>().rsplit("::").next().unwrap_or_default();
    let descriptor = pool().get_message_by_name(&format!("{PACKAGE}.{name}"));
    let message = descriptor.and_then(|it| DynamicMessage::decode(it, message.encode_to_vec().as_slice()).ok());
    message.and_then(|message| serde_json::to_value(message).ok()).unwrap_or_default()
}

/// Parses a message from JSON.
///
/// # Errors
/// Returns a `MALFORMED` error if a field is unknown or has an invalid value.
pub fn read(descriptor: &MessageDescriptor, mut json: Value) -> Result<DynamicMessage, HttpError> {
    expand_shorthand(&Kind::Message(descriptor.clone()), &mut json);
    let mut track = Track::new();
    let read =
        DynamicMessage::deserialize(descriptor.clone(), serde_path_to_error::Deserializer::new(json, &mut track));
    read.map_err(|error| {
        let path = track.path().to_string();
        HttpError::malformed(if path == "." { "" } else { &path }, &error.to_string())
    })
}

/// Returns the field with this JSON name or protobuf name.
pub fn field(descriptor: &MessageDescriptor, name: &str) -> Option<FieldDescriptor> {
    descriptor.get_field_by_json_name(name).or_else(|| descriptor.get_field_by_name(name))
}

/// Expands hexadecimal bytes and short enum names to their standard forms.
fn expand_shorthand(kind: &Kind, json: &mut Value) {
    match (kind, json) {
        (kind, Value::Array(list)) => list.iter_mut().for_each(|json| expand_shorthand(kind, json)),
        (Kind::Message(message), Value::Object(fields)) => {
            for (name, json) in fields {
                if let Some(field) = field(message, name) {
                    expand_shorthand(&field.kind(), json);
                }
            }
        }
        (Kind::Bytes, Value::String(text)) => {
            if let Some(bytes) = from_hexadecimal(text) {
                *text = BASE64_STANDARD.encode(bytes);
            }
        }
        (Kind::Enum(kind), Value::String(text)) => {
            // The zero value is PREFIX_UNSPECIFIED.
            let zero = kind.default_value();
            let full = format!("{}{text}", zero.name().strip_suffix("UNSPECIFIED").unwrap_or_default());
            if kind.get_value_by_name(&full).is_some() {
                *text = full;
            }
        }
        _ => {}
    }
}

/// Parses an id (1 to 32 digits, or a UUID) or a hash (64 digits).
fn from_hexadecimal(text: &str) -> Option<Vec<u8>> {
    let is_uuid =
        text.len() == 36 && text.bytes().enumerate().all(|(at, it)| (it == b'-') == [8, 13, 18, 23].contains(&at));
    let digits = if is_uuid { text.replace('-', "") } else { text.to_owned() };
    if digits.is_empty() || !digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        return None;
    }
    match digits.len() {
        ..=ID_DIGITS => u128::from_str_radix(&digits, 16).ok().map(|id| id.to_be_bytes().to_vec()),
        HASH_DIGITS => {
            let (high, low) = digits.split_at(ID_DIGITS);
            let half = |half| u128::from_str_radix(half, 16).ok().map(u128::to_be_bytes);
            Some([half(high)?, half(low)?].concat())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use counterfoil_proto::v1 as pb;
    use serde_json::json;

    use super::*;

    fn read_as<M: Message + Default>(name: &str, json: Value) -> Result<M, HttpError> {
        let descriptor = pool().get_message_by_name(&format!("{PACKAGE}.{name}")).expect("known message type");
        read(&descriptor, json).map(|message| message.transcode_to().expect("same message type"))
    }

    fn order(id: &str) -> Value {
        json!({ "id": id, "newOrder": { "accountId": 7, "market_id": 1, "side": "SIDE_BUY", "quantity": "10", "limitPrice": 18723 } })
    }

    #[test]
    fn order_parses_with_either_field_names_and_any_id_format() {
        let id = 0x0195_c6e0_1f2a_7cc3_98c4_dc0c_0c07_398f_u128;
        let base64 = BASE64_STANDARD.encode(id.to_be_bytes());
        for text in ["0195c6e0-1f2a-7cc3-98c4-dc0c0c07398f", "0195C6E01F2A7CC398C4DC0C0C07398F", &base64] {
            let command: pb::Command = read_as("Command", order(text)).expect("valid JSON");
            assert_eq!(command.id.as_ref(), id.to_be_bytes(), "{text}");
            let Some(pb::command::Body::NewOrder(order)) = command.body else { panic!("not an order") };
            assert_eq!((order.account_id, order.market_id, order.quantity, order.side()), (7, 1, 10, pb::Side::Buy));
            assert_eq!(order.pricing, Some(pb::new_order::Pricing::LimitPrice(18_723)));
        }
        let mut short = order("1f");
        short["newOrder"]["side"] = "SELL".into();
        let short: pb::Command = read_as("Command", short).expect("valid JSON");
        assert_eq!(short.id.as_ref(), 0x1f_u128.to_be_bytes());
        assert_eq!(to_json(&short)["newOrder"]["side"], "SIDE_SELL");
        assert_eq!(to_json(&short)["newOrder"]["quantity"], "10");
    }

    #[test]
    fn a_hash_is_read_in_hexadecimal() {
        let digits = "0123456789abcdef".repeat(4);
        let token: pb::AddToken = read_as("AddToken", json!({ "secretHash": digits })).expect("valid JSON");
        assert_eq!(token.secret_hash.len(), 32);
        assert_eq!(token.secret_hash[..2], [0x01, 0x23]);
    }

    #[test]
    fn parse_errors_name_the_field() {
        for (json, field, word) in [
            (json!({ "newOrder": { "quantity": -1 } }), "newOrder.quantity", "out of range"),
            (json!({ "newOrder": { "side": "LONG" } }), "newOrder.side", "'LONG'"),
            (json!({ "newOrder": { "colour": 1 } }), "newOrder", "'colour'"),
            (json!({ "newOrder": [] }), "newOrder", "a map"),
            (json!({ "id": "order 1" }), "id", "base64"),
            (json!([]), "", "a map"),
            (json!({ "newOrder": {}, "transfer": {} }), "", "oneof"),
        ] {
            let refusal = read_as::<pb::Command>("Command", json.clone()).expect_err("invalid message");
            assert_eq!(refusal.field(), field, "{json}");
            assert!(refusal.message().contains(word), "{json}: {}", refusal.message());
        }
    }
}
