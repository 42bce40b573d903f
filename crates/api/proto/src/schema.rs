//! The API's descriptors, and the options in options.proto that state what its fields and methods mean.
//!
//! Reflection is slow, so gateways and tools use this module, but the gRPC call path uses [`crate::shape`].

use std::collections::HashMap;
use std::sync::LazyLock;

use prost::Name;
use prost_reflect::{
    DescriptorPool, DynamicMessage, EnumValueDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor,
    MethodDescriptor, Value,
};

use crate::v1::MethodEffect;
pub use crate::v1::{Entity, FieldUnit};

/// The protobuf package of the client API.
pub const PACKAGE: &str = "counterfoil.v1";

/// Returns the descriptors of all messages and services. They omit the comments and source locations, which would
/// take most of the time to decode at every start.
#[must_use]
pub fn pool() -> &'static DescriptorPool {
    static POOL: LazyLock<DescriptorPool> =
        LazyLock::new(|| decode(tonic::include_file_descriptor_set!("uncommented")));
    &POOL
}

/// Returns the same descriptors with their comments.
#[must_use]
pub fn commented_pool() -> &'static DescriptorPool {
    static POOL: LazyLock<DescriptorPool> = LazyLock::new(|| decode(crate::FILE_DESCRIPTOR_SET));
    &POOL
}

fn decode(files: &[u8]) -> DescriptorPool {
    DescriptorPool::decode(files).expect("the build wrote the descriptors")
}

/// Returns the descriptor of a generated message.
#[must_use]
pub fn descriptor<M: Name>() -> MessageDescriptor {
    pool().get_message_by_name(&M::full_name()).expect("the message was generated from these descriptors")
}

/// Returns a copy of a generated message whose fields can be inspected.
#[must_use]
pub fn reflect<M: Name>(message: &M) -> DynamicMessage {
    let encoded = message.encode_to_vec();
    DynamicMessage::decode(descriptor::<M>(), encoded.as_slice()).expect("a message matches its descriptor")
}

/// Returns every RPC of the client API.
pub fn methods() -> impl Iterator<Item = MethodDescriptor> {
    let services = pool().services().filter(|service| service.package_name() == PACKAGE);
    services.flat_map(|service| service.methods().collect::<Vec<_>>())
}

/// The meaning of a field's value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Meaning {
    /// A value whose unit does not depend on an asset.
    Unit(FieldUnit),
    /// An amount of the asset at this path. options.proto defines paths.
    Amount(String),
    /// A price, in the asset at this path.
    Price(String),
    /// The id of an existing entity.
    Reference(Entity),
    /// The id of the entity that the command creates.
    NewId(Entity),
}

impl Meaning {
    /// Returns the meaning of a field. Every numeric field has one.
    #[must_use]
    pub fn of(field: &FieldDescriptor) -> Option<Self> {
        field.options().extensions().find_map(|(option, value)| Self::from_option(option.name(), value))
    }

    fn from_option(name: &str, value: &Value) -> Option<Self> {
        match (name, value) {
            ("unit", &Value::EnumNumber(unit)) => unit.try_into().ok().map(Self::Unit),
            ("amount_of", Value::String(path)) => Some(Self::Amount(path.clone())),
            ("price_in", Value::String(path)) => Some(Self::Price(path.clone())),
            ("refers_to", &Value::EnumNumber(entity)) => entity.try_into().ok().map(Self::Reference),
            ("creates", &Value::EnumNumber(entity)) => entity.try_into().ok().map(Self::NewId),
            _ => None,
        }
    }
}

fn option<'a>(options: &'a DynamicMessage, name: &str) -> Option<&'a Value> {
    options.extensions().find(|(option, _)| option.name() == name).map(|(_, value)| value)
}

fn text_option(options: &DynamicMessage, name: &str) -> Option<String> {
    option(options, name)?.as_str().map(str::to_owned)
}

/// Returns the feature level that introduced a field.
#[must_use]
pub fn since(field: &FieldDescriptor) -> u32 {
    option(&field.options(), "since").and_then(Value::as_u32).unwrap_or_else(|| message_since(field.parent_message()))
}

/// Returns the feature level that introduced a message.
#[must_use]
pub fn message_since(message: &MessageDescriptor) -> u32 {
    option(&message.options(), "message_since").and_then(Value::as_u32).unwrap_or(1)
}

/// Returns the feature level that added a value to its enum, or 1 if the enum has always had it.
#[must_use]
pub fn value_since(value: &EnumValueDescriptor) -> u32 {
    option(&value.options(), "value_since").and_then(Value::as_u32).unwrap_or(1)
}

/// Returns the name of the field of `Command` that replaces an older form of a command.
#[must_use]
pub fn superseded_by(field: &FieldDescriptor) -> Option<String> {
    text_option(&field.options(), "superseded_by")
}

/// Returns the meaning of 0 in an amount or a price, if it is not "nothing".
#[must_use]
pub fn zero_means(field: &FieldDescriptor) -> Option<String> {
    text_option(&field.options(), "zero_means")
}

/// Returns whether a field without explicit presence keeps its current value if it is omitted.
#[must_use]
pub fn is_kept_if_omitted(field: &FieldDescriptor) -> bool {
    option(&field.options(), "kept_if_omitted").is_some()
}

/// Returns whether an omitted amount means everything.
#[must_use]
pub fn is_all_if_omitted(field: &FieldDescriptor) -> bool {
    option(&field.options(), "all_if_omitted").is_some()
}

/// Returns whether an amount or a price is in millionths of its asset's smallest unit.
#[must_use]
pub fn is_in_millionths(field: &FieldDescriptor) -> bool {
    option(&field.options(), "in_millionths").is_some()
}

/// Returns whether a field is displayed even if it is unset.
#[must_use]
pub fn is_always_displayed(field: &FieldDescriptor) -> bool {
    option(&field.options(), "always_displayed").is_some()
}

/// Returns whether a field's value must not be displayed.
#[must_use]
pub fn is_secret(field: &FieldDescriptor) -> bool {
    option(&field.options(), "secret").is_some()
}

/// Returns whether an RPC changes nothing.
#[must_use]
pub fn reads(method: &MethodDescriptor) -> bool {
    option(&method.options(), "effect") == Some(&Value::EnumNumber(MethodEffect::Reads.into()))
}

/// Returns the field of the response that an RPC returns in pages.
#[must_use]
pub fn pages(method: &MethodDescriptor) -> Option<FieldDescriptor> {
    method.output().get_field_by_name(&text_option(&method.options(), "pages")?)
}

/// Returns the comment above the element at `path` in a file, or an empty text if it has none.
#[must_use]
pub fn comment(file: &FileDescriptor, path: &[i32]) -> &'static str {
    static COMMENTS: LazyLock<HashMap<(String, Vec<i32>), String>> = LazyLock::new(comments);
    COMMENTS.get(&(file.name().to_owned(), path.to_vec())).map_or("", String::as_str)
}

fn comments() -> HashMap<(String, Vec<i32>), String> {
    let mut comments = HashMap::new();
    for file in commented_pool().file_descriptor_protos() {
        for location in file.source_code_info.iter().flat_map(|info| &info.location) {
            let Some(comment) = &location.leading_comments else { continue };
            let lines: Vec<_> = comment.lines().map(str::trim).collect();
            comments.insert((file.name().to_owned(), location.path.clone()), lines.join("\n"));
        }
    }
    comments
}

#[cfg(test)]
mod tests;
