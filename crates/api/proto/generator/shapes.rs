//! Generates a `Shape` for each message that can occur in a request. See `src/shape.rs`.

use protox::prost_reflect::{DescriptorPool, EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};

use crate::options::{option, request_messages, since};

pub fn generate(pool: &DescriptorPool) -> String {
    let mut code = String::new();
    for message in request_messages(pool) {
        let name = message.name();
        let fields: String = message.fields().map(|it| field(&it)).collect();
        let has_lists = has_lists(&message);
        code += &format!(
            "pub static {name}: Shape = Shape {{ fields: &[{fields}], has_lists: {has_lists} }};
            impl Shaped for crate::v1::{name} {{ const SHAPE: &'static Shape = &{name}; }}\n"
        );
    }
    code
}

fn field(field: &FieldDescriptor) -> String {
    let content = match field.kind() {
        Kind::Message(message) if field.is_list() => {
            format!("List {{ shape: &{0}, element_bytes: size_of::<crate::v1::{0}>() }}", message.name())
        }
        Kind::Message(message) => format!("Message(&{})", message.name()),
        Kind::Enum(values) => format!("Enum(&{:?})", added_values(&values)),
        _ => "Scalar".to_owned(),
    };
    let number = field.number();
    let name = field.name();
    format!("Field {{ number: {number}, name: {name:?}, since: {}, content: Content::{content} }},", since(field))
}

/// Returns the number and the level of each value that was added to an enum.
fn added_values(values: &EnumDescriptor) -> Vec<(i32, u32)> {
    values.values().filter_map(|it| Some((it.number(), option(&it.options(), "value_since")?.as_u32()?))).collect()
}

/// Returns whether a message contains a list of messages at any depth.
fn has_lists(message: &MessageDescriptor) -> bool {
    assert!(!contains(message, message), "{} is recursive, so a request's depth has no limit", message.name());
    message.fields().any(|field| field.kind().as_message().is_some_and(|inner| field.is_list() || has_lists(inner)))
}

fn contains(outer: &MessageDescriptor, message: &MessageDescriptor) -> bool {
    outer.fields().any(|it| it.kind().as_message().is_some_and(|inner| inner == message || contains(inner, message)))
}
