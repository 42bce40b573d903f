//! Generates the types of the TypeScript client from the protobuf descriptors, and tests that they are current.
//!
//! The generator is in this crate because the types describe its JSON, including symbols, names and text keys.
//! `UPDATE_GOLDEN=1 cargo test -p counterfoil-http typescript` rewrites the files.

use counterfoil_proto::schema::{self, Entity, Meaning, PACKAGE, pool};
use prost_reflect::{EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor};

use crate::decode::{Notation, key_name};
use crate::method::{methods, request_messages};

const HEADER: &str = "// Generated from proto/ by crates/gateways/http/src/typescript.rs. Do not edit.\n";

fn messages() -> impl Iterator<Item = MessageDescriptor> {
    pool().all_messages().filter(|message| message.package_name() == PACKAGE)
}

/// Returns the declarations of every enum, message and method.
fn types() -> String {
    let requests = request_messages();
    let mut text = HEADER.to_owned();
    text += "\n/** An enum value, with or without its prefix. */\n\
        type Short<Name, Prefix extends string> = Name extends `${Prefix}${infer Rest}` ? Name | Rest : Name;\n";
    for kind in pool().all_enums().filter(|kind| kind.package_name() == PACKAGE) {
        let values = kind.values().filter(|value| value.number() != 0 || prefix(&kind).is_none());
        let values: Vec<_> = values.map(|value| format!("\n  | {:?}", value.name())).collect();
        let comment = doc("", schema::comment(&kind.parent_file(), kind.path()));
        text += &format!("\n{comment}export type {} ={};\n", kind.name(), values.concat());
    }
    for message in messages() {
        if !methods().any(|method| method.descriptor.input() == message) {
            text += &interface(&message, "", output_member);
        }
        if requests.contains(&message) {
            text += &interface(&message, "Input", input_member);
        }
    }
    for (name, is_stream) in [("Calls", false), ("Streams", true)] {
        text += &format!("\n/** The request and the response of each method. */\nexport interface {name} {{\n");
        for it in methods().map(|method| method.descriptor).filter(|it| !it.is_client_streaming()) {
            if it.is_server_streaming() == is_stream {
                text += &doc("  ", schema::comment(&it.parent_file(), it.path()));
                let (input, output) = (it.input(), it.output());
                text +=
                    &format!("  {}: {{ request: {}Input; response: {} }};\n", it.name(), input.name(), output.name());
            }
        }
        text += "}\n";
    }
    text
}

fn interface(message: &MessageDescriptor, suffix: &str, member: fn(&FieldDescriptor) -> String) -> String {
    let comment = |indent, path: &[i32]| doc(indent, schema::comment(&message.parent_file(), path));
    let members: String = message.fields().map(|field| comment("  ", field.path()) + &member(&field)).collect();
    format!("\n{}export interface {}{suffix} {{\n{members}}}\n", comment("", message.path()), message.name())
}

fn output_member(field: &FieldDescriptor) -> String {
    let (mark, list) = (if is_optional(field) { "?" } else { "" }, if field.is_list() { "[]" } else { "" });
    format!("  {}{mark}: {}{list};\n", field.json_name(), type_name(field))
}

fn input_member(field: &FieldDescriptor) -> String {
    let name = type_name(field);
    let one = match (field.kind(), Notation::of(field)) {
        (Kind::Message(_), _) => format!("{name}Input"),
        (Kind::Enum(kind), _) => format!("Short<{name}, {:?}>", prefix(&kind).unwrap_or_default()),
        (_, Some(Notation::Time)) => format!("{name} | Date | string"),
        (_, Some(_)) => format!("{name} | string"),
        (_, None) => name,
    };
    let (name, all) = (field.json_name(), if field.is_list() { format!("ReadonlyArray<{one}>") } else { one });
    let key = key_name(field).map(|key| format!("  /** A text key, instead of `{name}`. */\n  {key}?: string;\n"));
    format!("  {name}?: {all};\n{}", key.unwrap_or_default())
}

fn type_name(field: &FieldDescriptor) -> String {
    match &field.kind() {
        Kind::Message(message) => message.name(),
        Kind::Enum(kind) => kind.name(),
        Kind::Bool => "boolean",
        Kind::String | Kind::Bytes => "string",
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 | Kind::Uint64 | Kind::Fixed64 => "bigint",
        _ => "number",
    }
    .to_owned()
}

/// Returns whether a response may omit the field. An unspecified enum value is omitted, so that it is falsy.
fn is_optional(field: &FieldDescriptor) -> bool {
    !field.is_list() && (field.supports_presence() || field.kind().as_enum().is_some())
}

fn prefix(kind: &EnumDescriptor) -> Option<String> {
    kind.default_value().name().strip_suffix("UNSPECIFIED").map(str::to_owned)
}

fn doc(indent: &str, comment: &str) -> String {
    let text = comment.trim().replace("*/", "*\\/").replace('\n', &format!("\n{indent} * ")).replace(" \n", "\n");
    if text.is_empty() { text } else { format!("{indent}/** {text} */\n") }
}

/// Returns the tables with which the client converts messages at run time.
fn tables() -> String {
    let mut text = format!(
        "{HEADER}\n/** The fields of each message, as `name:type`, `name:type:optional` or `name:type:list`. */\n"
    );
    text += "export const MESSAGES: Readonly<Record<string, string>> = {\n";
    for message in messages() {
        let field = |field: FieldDescriptor| {
            let kind = if field.kind().as_enum().is_some() { "string".to_owned() } else { type_name(&field) };
            let optional = if is_optional(&field) { ":optional" } else { "" };
            format!("{}:{kind}{}", field.json_name(), if field.is_list() { ":list" } else { optional })
        };
        text += &format!("  {}: {:?},\n", message.name(), message.fields().map(field).collect::<Vec<_>>().join(" "));
    }
    text += "};\n\nexport const METHODS = {\n";
    for method in methods() {
        text += &method_row(&method.descriptor);
    }
    text + "} as const;\n"
}

fn method_row(method: &MethodDescriptor) -> String {
    let members = [
        format!("path: \"{}/{}\"", method.parent_service().name(), method.name()),
        format!("input: {:?}", method.input().name()),
        format!("output: {:?}", method.output().name()),
        format!("isIdempotent: {}", schema::reads(method) || has_idempotency_key(&method.input())),
        format!("isStream: {}", method.is_server_streaming()),
        format!("isPaged: {}", schema::pages(method).is_some()),
    ];
    format!("  {}: {{ {} }},\n", method.name(), members.join(", "))
}

/// Returns whether a request has a command id, itself or in its commands.
fn has_idempotency_key(request: &MessageDescriptor) -> bool {
    request.fields().any(|field| match field.kind() {
        Kind::Message(inner) => has_idempotency_key(&inner),
        _ => Meaning::of(&field) == Some(Meaning::NewId(Entity::Command)),
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_generated_files_are_current() {
        for (name, text) in [("api", super::types()), ("schema", super::tables())] {
            let path = format!("{}/../../../clients/typescript/src/generated/{name}.ts", env!("CARGO_MANIFEST_DIR"));
            if std::env::var_os("UPDATE_GOLDEN").is_some() {
                std::fs::write(&path, &text).unwrap();
            }
            let is_current = std::fs::read_to_string(&path).is_ok_and(|old| old == text);
            assert!(
                is_current,
                "{name}.ts is out of date: run UPDATE_GOLDEN=1 cargo test -p counterfoil-http typescript"
            );
        }
    }
}
