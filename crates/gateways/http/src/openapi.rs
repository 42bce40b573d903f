//! Generates the OpenAPI document from the protobuf descriptors. Their comments become its descriptions.

use std::sync::LazyLock;

use bytes::Bytes;
use counterfoil_proto::schema::comment;
use prost_reflect::{DynamicMessage, EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};
use serde_json::{Map, Value, json};

use crate::decode::{Notation, key_name};
use crate::idempotency::{self, KeyTarget};
use crate::json::{PACKAGE, pool};
use crate::method::{Method, ROOT, methods, request_messages};
use crate::{response, ticket};

/// The document's path, relative to [`ROOT`].
pub const PATH: &str = "openapi.json";

const API_DESCRIPTION: &str = "Amounts, prices and quantities are integers in the smallest unit, without a point or an \
    exponent. 64-bit fields are strings, but requests may also use numbers. Zero, false and empty values are omitted. \
    Requests may use the field names of the .proto files, and may give 16-byte ids in hexadecimal or as UUIDs. A text \
    key goes in the id field's sibling, such as `key` for `id`. Base64 must be canonical, and a field may occur only \
    once. Every GET operation also accepts HEAD.";

const KEY_HEADER_DESCRIPTION: &str = "The text key, in place of `key` or `id` in the body: 1 to 128 printable ASCII \
    characters, bare or as a quoted string. A key with a comma must be quoted.";

/// Returns the document as JSON.
pub fn document() -> Bytes {
    static DOCUMENT: LazyLock<Bytes> = LazyLock::new(|| format!("{:#}\n", describe()).into());
    DOCUMENT.clone()
}

fn describe() -> Value {
    let mut paths = Map::new();
    for method in methods().filter(|method| !method.descriptor.is_client_streaming()) {
        paths.insert(format!("{ROOT}{}", method.path()), operations(&method));
    }
    paths.insert(format!("{ROOT}{}", ticket::PATH), ticket_operations());
    let requests = request_messages();
    let mut schemas = Map::from_iter([("Refusal".to_owned(), refusal())]);
    for message in pool().all_messages().filter(|message| message.package_name() == PACKAGE) {
        schemas.insert(message.name().to_owned(), message_schema(&message, requests.contains(&message)));
    }
    for kind in pool().all_enums().filter(|kind| kind.package_name() == PACKAGE) {
        schemas.insert(kind.name().to_owned(), enum_schema(&kind));
    }
    json!({
        "openapi": "3.1.0",
        "info": { "title": "Counterfoil", "version": env!("CARGO_PKG_VERSION"), "description": API_DESCRIPTION },
        "servers": [{ "url": "/" }],
        "security": [{}, { "token": [] }],
        "paths": paths,
        "components": {
            "schemas": schemas,
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer" },
                "ticket": { "type": "apiKey", "in": "query", "name": ticket::PARAMETER },
            },
        },
    })
}

fn operations(method: &Method) -> Value {
    let descriptor = &method.descriptor;
    let media = if descriptor.is_server_streaming() { "text/event-stream" } else { "application/json" };
    let content = json!({ media: { "schema": reference(descriptor.output().name()) } });
    let operation = |verb: &str| {
        let operation = json!({
            "operationId": format!("{verb}{}", descriptor.name()),
            "tags": [descriptor.parent_service().name()],
            "responses": {
                "200": { "description": "A successful response", "content": content },
                "default": error_response(),
            },
        });
        described(
            with_options(operation, &descriptor.options()),
            comment(&descriptor.parent_service().parent_file(), descriptor.path()),
        )
    };
    let mut post = operation("");
    let body = json!({ "application/json": { "schema": reference(descriptor.input().name()) } });
    post["requestBody"] = json!({ "required": true, "content": body });
    if matches!(KeyTarget::of(method), Some(KeyTarget::Command | KeyTarget::Operation)) {
        let header = json!({ "name": idempotency::HEADER, "in": "header", "schema": { "type": "string" } });
        post["parameters"] = vec![described(header, KEY_HEADER_DESCRIPTION)].into();
    }
    if method.executes_with_one_result() {
        let description = "The ledger rejected the command. The field `rejection` has the reason.";
        post["responses"][response::REJECTED.as_str()] = json!({ "description": description, "content": content });
    }
    let mut operations = json!({ "post": post });
    if method.reads() {
        let mut get = operation("get");
        let mut parameters = Vec::new();
        add_parameters(&descriptor.input(), "", &mut parameters);
        get["parameters"] = parameters.into();
        if descriptor.is_server_streaming() {
            get["security"] = json!([{}, { "token": [] }, { "ticket": [] }]);
        }
        operations["get"] = get;
    }
    operations
}

fn ticket_operations() -> Value {
    let ticket = json!({
        "type": "object",
        "required": ["ticket", "expiresAt"],
        "properties": {
            "ticket": { "type": "string" },
            "expiresAt": { "type": "string", "format": "uint64", "description": "Nanoseconds since the Unix epoch." },
        },
    });
    let success = json!({ "description": "A ticket", "content": { "application/json": { "schema": ticket } } });
    json!({ "post": {
        "operationId": "CreateStreamTicket",
        "tags": ["AccessService"],
        "description": "Returns a short-lived ticket that opens streams in place of the bearer token. Requires \
            `console.cors_origins`.",
        "security": [{ "token": [] }],
        "responses": { "200": success, "default": error_response() },
    } })
}

fn error_response() -> Value {
    json!({ "description": "An error", "content": { "application/json": { "schema": reference("Refusal") } } })
}

/// Returns a field's comment, followed by a description of any text that a request may give instead of a numeric value.
fn field_description(field: &FieldDescriptor, is_in_requests: bool) -> String {
    let notation = Notation::of(field).filter(|_| is_in_requests).map_or("", Notation::description);
    format!("{}\n{notation}", comment(&field.parent_file(), field.path())).trim().to_owned()
}

/// Returns the name and the description of a request field's text sibling, if it has one.
fn text_key(field: &FieldDescriptor) -> Option<(String, String)> {
    let (key, id) = (key_name(field)?, field.json_name());
    Some((key, format!("In requests only: a text key of 1 to 128 bytes, in place of `{id}`. Do not set both.")))
}

/// Adds a query parameter for every field that a query string can set, at any depth. Lists of messages are excluded.
fn add_parameters(message: &MessageDescriptor, before: &str, parameters: &mut Vec<Value>) {
    for field in message.fields() {
        let name = format!("{before}{}", field.json_name());
        match field.kind() {
            Kind::Message(_) if field.is_list() => {}
            Kind::Message(inner) => add_parameters(&inner, &format!("{name}."), parameters),
            _ => {
                let schema = match Notation::of(&field) {
                    Some(_) => list_if_repeated(&field, json!({ "type": ["integer", "string"] })),
                    None => field_schema(&field),
                };
                let parameter = json!({ "name": name, "in": "query", "schema": schema });
                parameters.push(described(parameter, &field_description(&field, true)));
                if let Some((key, description)) = text_key(&field) {
                    let parameter =
                        json!({ "name": format!("{before}{key}"), "in": "query", "schema": { "type": "string" } });
                    parameters.push(described(parameter, &description));
                }
            }
        }
    }
}

/// Adds `description` to a JSON object, unless it is empty.
fn described(mut object: Value, description: &str) -> Value {
    if !description.is_empty() {
        object["description"] = description.into();
    }
    object
}

/// Adds the API's options to a JSON object, as specification extensions such as `x-amount-of`.
fn with_options(mut object: Value, options: &DynamicMessage) -> Value {
    let values = serde_json::to_value(options).expect("options have a JSON form");
    for (option, _) in options.extensions() {
        object[format!("x-{}", option.name().replace('_', "-"))] = values[option.json_name()].clone();
    }
    object
}

fn reference(name: &str) -> Value {
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

fn message_schema(message: &MessageDescriptor, is_in_requests: bool) -> Value {
    let file = message.parent_file();
    let mut description = comment(&file, message.path()).to_owned();
    for choice in message.oneofs().filter(|choice| !choice.is_synthetic()) {
        let names: Vec<_> = choice.fields().map(|field| field.json_name().to_owned()).collect();
        description = format!("{description}\nAt most one of {}.", names.join(", ")).trim().to_owned();
    }
    let properties = message.fields().map(|field| {
        let schema =
            described(with_options(field_schema(&field), &field.options()), &field_description(&field, is_in_requests));
        (field.json_name().to_owned(), schema)
    });
    let keys = message.fields().filter(|_| is_in_requests).filter_map(|field| text_key(&field));
    let keys = keys.map(|(key, description)| (key, described(json!({ "type": "string" }), &description)));
    let schema = json!({ "type": "object", "properties": properties.chain(keys).collect::<Map<_, _>>() });
    described(with_options(schema, &message.options()), &description)
}

fn field_schema(field: &FieldDescriptor) -> Value {
    let schema = match field.kind() {
        Kind::Double | Kind::Float => json!({ "type": "number" }),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => json!({ "type": "integer", "format": "int32" }),
        Kind::Uint32 | Kind::Fixed32 => json!({ "type": "integer", "format": "uint32" }),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => json!({ "type": "string", "format": "int64" }),
        Kind::Uint64 | Kind::Fixed64 => json!({ "type": "string", "format": "uint64" }),
        Kind::Bool => json!({ "type": "boolean" }),
        Kind::String => json!({ "type": "string" }),
        Kind::Bytes => json!({ "type": "string", "contentEncoding": "base64" }),
        Kind::Message(message) => reference(message.name()),
        Kind::Enum(kind) => reference(kind.name()),
    };
    list_if_repeated(field, schema)
}

fn list_if_repeated(field: &FieldDescriptor, schema: Value) -> Value {
    if field.is_list() { json!({ "type": "array", "items": schema }) } else { schema }
}

fn enum_schema(kind: &EnumDescriptor) -> Value {
    let file = kind.parent_file();
    let mut description = comment(&file, kind.path()).to_owned();
    for value in kind.values() {
        let comment = comment(&file, value.path());
        if !comment.is_empty() {
            description = format!("{description}\n- `{}`: {comment}", value.name());
        }
    }
    let names: Vec<_> = kind.values().map(|value| value.name().to_owned()).collect();
    described(json!({ "type": "string", "enum": names }), description.trim())
}

fn refusal() -> Value {
    let text = |description| json!({ "type": "string", "description": description });
    json!({
        "type": "object",
        "description": "An error that applies to the whole request.",
        "required": ["code", "reason", "field", "message"],
        "properties": {
            "code": text("The name of the google.rpc.Code, which determines the HTTP status."),
            "reason": text("The machine-readable reason."),
            "path": text("The path of the offending field, with JSON names, or empty."),
            "field": text("The same path, possibly with protobuf names. Prefer `path`."),
            "message": text("The human-readable message."),
            "metadata": { "type": "object", "additionalProperties": { "type": "string" } },
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn document_describes_the_served_api() {
        let document: Value = serde_json::from_slice(&document()).expect("valid JSON");
        let execute = &document["paths"]["/v1/CommandService/Execute"];
        assert_eq!(execute["post"]["description"], "Executes one command.");
        assert!(execute.get("get").is_none() && document["paths"].get("/v1/CommandService/Session").is_none());
        let account = document["paths"]["/v1/QueryService/GetAccount"]["get"]["parameters"].as_array().expect("a list");
        let names: Vec<_> = account.iter().map(|parameter| parameter["name"].as_str().expect("a name")).collect();
        assert_eq!(names[..2], ["accountId", "consistency.linearizable"]);
        let schemas = &document["components"]["schemas"];
        let order = &schemas["NewOrder"];
        assert!(
            order["description"].as_str().is_some_and(|text| text.ends_with("limitPrice, worstPrice, quoteBudget."))
        );
        assert_eq!(order["properties"]["quantity"]["type"], "string");
        assert_eq!(order["properties"]["quantity"]["x-amount-of"], "market_id.base");
        assert_eq!(order["properties"]["trailRate"]["x-unit"], "MILLIONTHS");
        assert_eq!(order["properties"]["trailRate"]["x-since"], 3);
        assert_eq!(execute["post"]["x-effect"], "WRITES");
        assert_eq!(execute["post"]["parameters"][0]["name"], "Idempotency-Key");
        assert_eq!(execute["post"]["responses"]["422"]["content"], execute["post"]["responses"]["200"]["content"]);
        let submit = &document["paths"]["/v1/CommandService/Submit"]["post"];
        assert!(submit.get("parameters").is_none() && submit["responses"].get("422").is_none());
        assert_eq!(schemas["Side"]["enum"][1], "SIDE_BUY");
        assert!(schemas["Phase"]["description"].as_str().is_some_and(|text| text.contains("FIX tag 340")));
        assert_eq!(order["properties"]["marketId"]["description"], Notation::MarketSymbol.description());
        assert!(schemas["Market"]["properties"]["marketId"].get("description").is_none(), "not part of a request");
        assert_eq!(schemas["PostTransaction"]["properties"]["transactionKey"]["type"], "string");
        assert!(schemas["LegChanged"]["properties"].get("transactionKey").is_none(), "not part of a request");
        let transaction = &document["paths"]["/v1/AccountingService/GetTransaction"]["get"];
        assert_eq!(transaction["parameters"][1]["name"], "transactionKey");
        assert!(document["paths"]["/v1/stream-ticket"]["post"].is_object());
        assert_eq!(document["paths"]["/v1/EventService/Watch"]["get"]["security"][2], json!({ "ticket": [] }));
        let mut missing = Vec::new();
        check_references(&document, schemas, &mut missing);
        assert!(missing.is_empty(), "{missing:?}");
    }

    fn check_references(at: &Value, schemas: &Value, missing: &mut Vec<String>) {
        match at {
            Value::Object(fields) => fields.values().for_each(|inner| check_references(inner, schemas, missing)),
            Value::Array(items) => items.iter().for_each(|inner| check_references(inner, schemas, missing)),
            Value::String(text) => {
                let name = text.strip_prefix("#/components/schemas/");
                missing.extend(name.filter(|name| schemas.get(name).is_none()).map(str::to_owned));
            }
            _ => {}
        }
    }
}
