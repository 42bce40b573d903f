//! The API's descriptors, and the conversion of messages to JSON with the standard protobuf mapping: 64-bit integers
//! are strings, enum values are names, and zero, false and empty values are omitted.

use std::sync::LazyLock;

use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, MessageDescriptor};
use serde_json::Value;

/// The protobuf package of the client API.
pub const PACKAGE: &str = "counterfoil.v1";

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

/// Returns the field with this JSON name or protobuf name.
pub fn field(descriptor: &MessageDescriptor, name: &str) -> Option<FieldDescriptor> {
    descriptor.get_field_by_json_name(name).or_else(|| descriptor.get_field_by_name(name))
}
