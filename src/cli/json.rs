//! Converts API messages to the JSON of `--output json`.
//!
//! Keys are the field names of the .proto files. Amounts are integers in the smallest unit, 16-byte ids are
//! hexadecimal, enum values have no prefix (`"BUY"`), and unspecified values are null. A oneof contributes only the
//! member that is set.

use prost::Message;
use prost_reflect::{EnumDescriptor, Kind};
use serde::ser::{Error as _, Serialize, Serializer};
use serde_json::Value;

use crate::client::id_to_hex;
use crate::http::json::PACKAGE;
pub(super) use crate::http::json::pool;
use crate::http::wire::{Field, Layout, Value as Wire, read_fields, zigzag};

/// Returns the descriptor of a `counterfoil.v1` message.
#[cfg(test)]
pub fn descriptor(name: &str) -> prost_reflect::MessageDescriptor {
    pool().get_message_by_name(&format!("counterfoil.v1.{name}")).expect("the API defines this message")
}

/// Returns the .proto comment of a value of a `counterfoil.v1` enum, joined into one line.
pub fn enum_comment(name: &str, number: i32) -> Option<String> {
    let value = pool().get_enum_by_name(&format!("counterfoil.v1.{name}"))?.get_value(number)?;
    Some(crate::proto::schema::comment(&value.parent_file(), value.path()).replace('\n', " "))
}

/// Converts a `counterfoil.v1` message to JSON.
#[must_use]
pub fn to_json<M: Message>(message: &M) -> Value {
    let encoded = message.encode_to_vec();
    layout::<M>().and_then(|layout| serde_json::to_value(Object(layout, &encoded)).ok()).unwrap_or_default()
}

/// Applies `write` to the JSON of one field of a message. For a long list, this is much faster than [`to_json`].
pub fn with_field<M: Message, T>(message: &M, name: &str, write: impl FnOnce(&FieldJson<'_>) -> T) -> Option<T> {
    let (layout, encoded) = (layout::<M>()?, message.encode_to_vec());
    let field = layout.fields.iter().find(|field| field.name == name)?;
    Some(write(&FieldJson::find(field, &read_fields(layout, &encoded).ok()?)))
}

fn layout<M: Message>() -> Option<&'static Layout> {
    // A generated Rust type has the same name as its protobuf message.
    let name = std::any::type_name::<M>().rsplit("::").next().unwrap_or_default();
    Layout::of(&format!("{PACKAGE}.{name}"))
}

/// An encoded message, which serializes as an object with sorted keys.
struct Object<'a>(&'a Layout, &'a [u8]);

impl Serialize for Object<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(layout, encoded) = *self;
        let values = read_fields(layout, encoded).map_err(S::Error::custom)?;
        let fields = layout.by_name.iter().map(|index| FieldJson::find(&layout.fields[*index], &values));
        let fields = fields.filter(|json| !(json.field.is_optional && json.values.is_empty()));
        serializer.collect_map(fields.map(|json| (json.field.name.as_str(), json)))
    }
}

/// A field with all of its values on the wire.
pub struct FieldJson<'a> {
    field: &'a Field,
    values: &'a [(&'a Field, Wire<'a>)],
}

impl<'a> FieldJson<'a> {
    /// Selects a field's values from those of its message, which are sorted by field number.
    fn find(field: &'a Field, all: &'a [(&'a Field, Wire<'a>)]) -> Self {
        let rest = &all[all.partition_point(|(other, _)| other.number < field.number)..];
        let count = rest.iter().take_while(|(other, _)| other.number == field.number).count();
        Self { field, values: &rest[..count] }
    }
}

impl Serialize for FieldJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut values = self.values.iter().map(|(field, value)| Single(field, *value));
        if self.field.is_list {
            return serializer.collect_seq(values);
        }
        match (values.next_back(), &self.field.kind) {
            (Some(value), _) => value.serialize(serializer),
            (None, Kind::Message(_)) => serializer.serialize_none(),
            (None, Kind::String | Kind::Bytes) => serializer.serialize_str(""),
            (None, _) => Single(self.field, Wire::Number(0)).serialize(serializer),
        }
    }
}

/// One value of a field.
struct Single<'a>(&'a Field, Wire<'a>);

impl Serialize for Single<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(field, value) = *self;
        match (value, &field.kind) {
            (Wire::Bytes(bytes), kind) => match (field.message(), kind) {
                (Some(layout), _) => Object(layout, bytes).serialize(serializer),
                (None, Kind::String) => serializer.serialize_str(&String::from_utf8_lossy(bytes)),
                (None, _) => serializer.serialize_str(&id_to_hex(bytes)),
            },
            (Wire::Number(bits), Kind::Bool) => serializer.serialize_bool(bits != 0),
            (Wire::Number(bits), Kind::Int32 | Kind::Sfixed32) => serializer.serialize_i32(bits as i32),
            (Wire::Number(bits), Kind::Int64 | Kind::Sfixed64) => serializer.serialize_i64(bits as i64),
            (Wire::Number(bits), Kind::Sint32 | Kind::Sint64) => serializer.serialize_i64(zigzag(bits)),
            (Wire::Number(bits), Kind::Double) => serializer.serialize_f64(f64::from_bits(bits)),
            (Wire::Number(bits), Kind::Enum(kind)) => enum_value(bits as i32, kind).serialize(serializer),
            // The remaining types are unsigned integers: the API has no `float` fields.
            (Wire::Number(bits), _) => serializer.serialize_u64(bits),
        }
    }
}

fn enum_value(number: i32, kind: &EnumDescriptor) -> Value {
    let Some(value) = kind.get_value(number) else { return Value::from(number) };
    if number == 0 {
        return Value::Null;
    }
    // The zero value is PREFIX_UNSPECIFIED.
    let zero = kind.get_value(0);
    let prefix = zero.as_ref().and_then(|zero| zero.name().strip_suffix("UNSPECIFIED")).unwrap_or_default();
    Value::from(value.name().strip_prefix(prefix).unwrap_or(value.name()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::api;
    use bytes::Bytes;

    #[test]
    fn a_message_is_written_with_the_names_of_the_proto_files() {
        let result = api::CommandResult {
            id: Bytes::from_static(&[0xAB; 16]),
            rejection: api::Rejection::NotFillable.into(),
            position: Some(api::Position { term: 1, index: 2, sequence: u64::MAX }),
            balances: vec![api::BalanceLeft { posted: -5, ..api::BalanceLeft::default() }],
            ..api::CommandResult::default()
        };
        let json = to_json(&result);
        assert_eq!(json["id"], "ab".repeat(16));
        assert_eq!(json["rejection"], "NOT_FILLABLE");
        assert_eq!(json["position"]["sequence"], u64::MAX);
        assert_eq!(json["balances"][0]["posted"], -5);
        assert_eq!(json["order"], Value::Null, "absent");
        assert_eq!(json["duplicate"], false, "defaults are written");
    }

    #[test]
    fn only_the_set_member_of_a_oneof_appears() {
        let order = api::NewOrder {
            side: api::Side::Buy.into(),
            pricing: Some(api::new_order::Pricing::LimitPrice(7)),
            ..api::NewOrder::default()
        };
        let json = to_json(&order);
        assert_eq!((&json["side"], &json["limit_price"]), (&Value::from("BUY"), &Value::from(7)));
        assert!(json.get("worst_price").is_none());
        assert_eq!(json["time_in_force"], Value::Null, "unspecified");
    }
}
