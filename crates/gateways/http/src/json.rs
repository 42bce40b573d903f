//! The API's descriptors, and the conversion of messages to JSON with the standard protobuf mapping: 64-bit integers
//! are strings, enum values are names, and zero, false and empty values are omitted.

use counterfoil_proto::schema::reflect;
pub use counterfoil_proto::schema::{PACKAGE, pool};
use prost::Name;
use prost_reflect::{FieldDescriptor, MessageDescriptor};
use serde_json::Value;

/// Converts an API message to JSON.
#[must_use]
pub fn to_json<M: Name>(message: &M) -> Value {
    serde_json::to_value(reflect(message)).expect("every API message has a JSON form")
}

/// Returns the field with this JSON name or protobuf name.
pub fn field(descriptor: &MessageDescriptor, name: &str) -> Option<FieldDescriptor> {
    descriptor.get_field_by_json_name(name).or_else(|| descriptor.get_field_by_name(name))
}
