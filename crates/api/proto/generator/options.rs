//! Reads the options of options.proto.

use protox::prost_reflect::{
    DescriptorPool, DynamicMessage, FieldDescriptor, MessageDescriptor, ReflectMessage as _, Value,
};

/// The package of the client API.
pub const PACKAGE: &str = "counterfoil.v1";

/// Returns an option's value, or `None` if it is not set.
pub fn option(options: &DynamicMessage, name: &str) -> Option<Value> {
    let extension = options.descriptor().parent_pool().get_extension_by_name(&format!("{PACKAGE}.{name}"));
    let extension = extension.expect("options.proto defines the option");
    options.has_extension(&extension).then(|| options.get_extension(&extension).into_owned())
}

/// Returns the level that added a field to its message, or 1 if the message has always had it.
pub fn since(field: &FieldDescriptor) -> u32 {
    option(&field.options(), "since").and_then(|level| level.as_u32()).unwrap_or(1)
}

/// Returns every message that can occur in a request of the client API.
pub fn request_messages(pool: &DescriptorPool) -> Vec<MessageDescriptor> {
    let mut pending = Vec::new();
    for service in pool.services().filter(|service| service.package_name() == PACKAGE) {
        pending.extend(service.methods().map(|method| method.input()));
    }
    let mut messages = Vec::new();
    while let Some(message) = pending.pop() {
        if !messages.contains(&message) {
            pending.extend(message.fields().filter_map(|field| field.kind().as_message().cloned()));
            messages.push(message);
        }
    }
    messages
}
