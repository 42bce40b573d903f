//! Errors as JSON: the content of a gRPC status, and the HTTP status for its code.

use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use counterfoil_proto::v1 as pb;
use hyper::StatusCode;
use serde_json::{Value, json};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use crate::json::pool;

/// An error that applies to a whole request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HttpError {
    code: Code,
    status: StatusCode,
    reason: String,
    /// The path of the offending field: with JSON names from the gateway, or with protobuf names from a service.
    field: String,
    message: String,
    /// Further machine-readable details, such as the leader's address.
    metadata: BTreeMap<String, String>,
    /// The HTTP methods that the path accepts, for a "method not allowed" error.
    allowed: &'static str,
}

impl HttpError {
    /// Creates an error with a machine-readable reason.
    pub fn new(code: Code, reason: &str, message: impl Into<String>) -> Self {
        Self {
            code,
            status: status(code),
            reason: reason.to_owned(),
            field: String::new(),
            message: message.into(),
            metadata: BTreeMap::new(),
            allowed: "",
        }
    }

    fn with_status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    /// Returns the error for a request that is not a valid message of the RPC. Client input in `why` must be
    /// truncated.
    pub fn malformed(field: &str, why: &str) -> Self {
        let field = shortened(field);
        let message = if field.is_empty() { why.to_owned() } else { format!("{field}: {why}") };
        Self { field, ..Self::new(Code::InvalidArgument, "MALFORMED", message) }
    }

    /// Replaces the machine-readable reason.
    pub fn with_reason(self, reason: &str) -> Self {
        Self { reason: reason.to_owned(), ..self }
    }

    /// Prefixes the field path, in the message too, with a field name or a list index such as `[3]`.
    pub fn within(self, parent: &str) -> Self {
        let separator = if self.field.is_empty() || self.field.starts_with('[') { "" } else { "." };
        let message_separator = if self.field.is_empty() { ": " } else { separator };
        let field = format!("{parent}{separator}{}", self.field);
        let message = format!("{parent}{message_separator}{}", self.message);
        Self { field, message, ..self }
    }

    /// Returns the error for an unknown market symbol, asset code or account name.
    pub fn no_symbol(what: &str, symbol: &str) -> Self {
        Self::new(Code::NotFound, "NOT_FOUND", format!("no such {what}: {}", shortened(symbol)))
    }

    /// Returns the error for a stream ticket on a node that does not enable them.
    pub fn tickets_disabled() -> Self {
        let message = "stream tickets are disabled: add the page's origin to console.cors_origins";
        Self::new(Code::PermissionDenied, "NOT_ALLOWED", message)
    }

    /// Returns the error for a client that requests a stream ticket without sending a bearer token.
    pub fn needs_token() -> Self {
        let message = "a stream ticket requires a token: send the header Authorization: Bearer TOKEN";
        Self::new(Code::Unauthenticated, "UNAUTHENTICATED", message)
    }

    /// Returns the error for a body whose content type is not JSON.
    pub fn not_json() -> Self {
        let message = "send JSON with the header Content-Type: application/json, as `curl --json` does";
        Self::new(Code::InvalidArgument, "MALFORMED", message).with_status(StatusCode::UNSUPPORTED_MEDIA_TYPE)
    }

    /// Returns the error for a request that exceeds a size limit.
    pub fn too_large(message: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, "MESSAGE_TOO_LARGE", message).with_status(StatusCode::PAYLOAD_TOO_LARGE)
    }

    /// Returns the error for a response that is too large to convert to JSON.
    pub fn response_too_large(bytes: usize, bytes_max: usize) -> Self {
        let message = format!(
            "the response has {bytes} bytes, but the limit for JSON is {bytes_max}: request less data, or use gRPC"
        );
        Self::new(Code::OutOfRange, "ANSWER_TOO_LARGE", message)
    }

    /// Returns the error for an unknown path.
    pub fn no_path(path: &str) -> Self {
        Self::new(
            Code::NotFound,
            "NOT_FOUND",
            format!("no such path: {}; /v1/openapi.json lists the available paths", shortened(path)),
        )
    }

    /// Returns the error for an HTTP method that the path does not accept.
    pub fn method(allowed: &'static str) -> Self {
        let refusal = Self::new(Code::Unimplemented, "NOT_ALLOWED", format!("this path accepts only {allowed}"));
        Self { allowed, ..refusal.with_status(StatusCode::METHOD_NOT_ALLOWED) }
    }

    /// Returns the error for an RPC that requires a bidirectional stream.
    pub fn needs_grpc() -> Self {
        let message = "bidirectional streams require gRPC or /v1/websocket; send commands with Execute or Submit";
        Self::new(Code::Unimplemented, "NOT_ALLOWED", message)
    }

    /// Returns the error for a host name that is not this node's.
    pub fn other_host(host: &str) -> Self {
        let message = format!(
            "{} is not a name of this node. To prevent DNS rebinding, a node without TLS accepts only its address, \
             localhost and the names in cluster.members and console.hosts",
            shortened(host)
        );
        Self::new(Code::PermissionDenied, "NOT_ALLOWED", message)
    }

    /// Returns the error for a WebSocket handshake from a page whose origin is not allowed.
    pub fn other_origin() -> Self {
        let message = "this origin may not open a WebSocket: add it to console.cors_origins";
        Self::new(Code::PermissionDenied, "NOT_ALLOWED", message)
    }

    /// Returns the error for a WebSocket handshake on a node that disables the endpoint.
    pub fn websockets_disabled() -> Self {
        Self::new(Code::PermissionDenied, "NOT_ALLOWED", "WebSockets are disabled: console.websockets_max is 0")
    }

    /// Returns the error for an exhausted resource.
    pub fn overloaded(what: &str) -> Self {
        Self::new(Code::ResourceExhausted, "OVERLOADED", format!("too many {what}"))
    }

    /// Returns the error for a request body that did not arrive in time.
    pub fn late() -> Self {
        Self::new(Code::DeadlineExceeded, "DEADLINE_EXCEEDED", "the request body did not arrive in time")
    }

    /// Returns the error for a response that cannot be converted to JSON.
    pub fn unencodable(cause: &std::io::Error) -> Self {
        Self::new(Code::Internal, "INTERNAL", format!("failed to encode the response as JSON: {cause}"))
    }

    /// Returns the error for work that a shutdown interrupted.
    pub fn interrupted() -> Self {
        Self::new(Code::Unavailable, "SHUTTING_DOWN", "the node is shutting down")
    }

    /// Returns the HTTP status.
    pub fn status(&self) -> StatusCode {
        self.status
    }

    /// Returns the value of the `Allow` header for a "method not allowed" error.
    pub fn allowed(&self) -> &'static str {
        self.allowed
    }

    /// Returns the error as JSON.
    pub fn to_json(&self) -> Value {
        let Self { code, reason, field, message, metadata, .. } = self;
        // `path` always uses JSON names. `field` keeps a service's protobuf names, because programs written for earlier
        // releases expect them.
        let path = json_style(field);
        let mut json =
            json!({ "code": name(*code), "reason": reason, "path": path, "field": field, "message": message });
        if !metadata.is_empty() {
            json["metadata"] = json!(metadata);
        }
        json
    }

    /// Returns whether the same request may succeed later.
    pub fn is_retryable(&self) -> bool {
        matches!(
            self.code,
            Code::Aborted
                | Code::Cancelled
                | Code::DeadlineExceeded
                | Code::Internal
                | Code::ResourceExhausted
                | Code::Unavailable
        )
    }

    /// Returns the error in the form that a session's response has.
    pub fn into_session_error(self) -> pb::SessionError {
        let Self { code, reason, field, message, .. } = self;
        pb::SessionError { status: code as i32, reason, message, field, leader: String::new() }
    }

    #[cfg(test)]
    pub(crate) fn field(&self) -> &str {
        &self.field
    }

    #[cfg(test)]
    pub(crate) fn message(&self) -> &str {
        &self.message
    }
}

impl From<Status> for HttpError {
    fn from(status: Status) -> Self {
        let details = status.get_error_details();
        let info = details.error_info();
        let violation = details.bad_request().and_then(|request| request.field_violations.first());
        // Only a validation error names fields. Other messages may echo a key that happens to look like a field name.
        let message = if violation.is_some() { json_style(status.message()) } else { status.message().to_owned() };
        Self {
            reason: info.map_or_else(|| name(status.code()).to_owned(), |info| info.reason.clone()),
            field: violation.map(|violation| violation.field.clone()).unwrap_or_default(),
            metadata: info.map(|info| info.metadata.clone().into_iter().collect()).unwrap_or_default(),
            ..Self::new(status.code(), "", message)
        }
    }
}

/// Replaces the protobuf names of fields with their JSON names, except in double quotes, which enclose client input.
fn json_style(text: &str) -> String {
    static JSON_NAMES: LazyLock<HashMap<String, String>> = LazyLock::new(|| {
        let mut names = HashMap::new();
        for message in pool().all_messages() {
            names.extend(message.fields().map(|field| (field.name().to_owned(), field.json_name().to_owned())));
        }
        names
    });
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let (mut styled, mut is_quoted) = (String::new(), false);
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        styled += JSON_NAMES.get(word).filter(|_| !is_quoted).map_or(word, String::as_str);
        styled += &piece[word.len()..];
        is_quoted ^= piece.ends_with('"');
    }
    styled
}

/// The maximum length of client input that an error message echoes.
const ECHO_BYTES_MAX: usize = 256;

/// Truncates client input for use in an error message.
pub fn shortened(text: &str) -> String {
    let end = text.floor_char_boundary(ECHO_BYTES_MAX);
    if end < text.len() { format!("{}…", &text[..end]) } else { text.to_owned() }
}

/// Returns the name of a code and the HTTP status that google.rpc.Code maps it to.
const fn words(code: Code) -> (&'static str, StatusCode) {
    match code {
        Code::Ok => ("OK", StatusCode::OK),
        // The official mapping, 499 ("client closed request"), is not a standard HTTP status. Calls end with this code
        // when their deadline expires.
        Code::Cancelled => ("CANCELLED", StatusCode::GATEWAY_TIMEOUT),
        Code::Unknown => ("UNKNOWN", StatusCode::INTERNAL_SERVER_ERROR),
        Code::InvalidArgument => ("INVALID_ARGUMENT", StatusCode::BAD_REQUEST),
        Code::DeadlineExceeded => ("DEADLINE_EXCEEDED", StatusCode::GATEWAY_TIMEOUT),
        Code::NotFound => ("NOT_FOUND", StatusCode::NOT_FOUND),
        Code::AlreadyExists => ("ALREADY_EXISTS", StatusCode::CONFLICT),
        Code::PermissionDenied => ("PERMISSION_DENIED", StatusCode::FORBIDDEN),
        Code::ResourceExhausted => ("RESOURCE_EXHAUSTED", StatusCode::TOO_MANY_REQUESTS),
        Code::FailedPrecondition => ("FAILED_PRECONDITION", StatusCode::BAD_REQUEST),
        Code::Aborted => ("ABORTED", StatusCode::CONFLICT),
        Code::OutOfRange => ("OUT_OF_RANGE", StatusCode::BAD_REQUEST),
        Code::Unimplemented => ("UNIMPLEMENTED", StatusCode::NOT_IMPLEMENTED),
        Code::Internal => ("INTERNAL", StatusCode::INTERNAL_SERVER_ERROR),
        Code::Unavailable => ("UNAVAILABLE", StatusCode::SERVICE_UNAVAILABLE),
        Code::DataLoss => ("DATA_LOSS", StatusCode::INTERNAL_SERVER_ERROR),
        Code::Unauthenticated => ("UNAUTHENTICATED", StatusCode::UNAUTHORIZED),
    }
}

/// Returns the canonical name of a gRPC status code, such as `NOT_FOUND`.
#[must_use]
pub const fn name(code: Code) -> &'static str {
    words(code).0
}

const fn status(code: Code) -> StatusCode {
    words(code).1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_names_are_converted_but_client_input_is_not() {
        let message = r#"commands[3].new_order.trail "due_day" cannot be combined with stop_price or other_word"#;
        let expected = r#"commands[3].newOrder.trail "due_day" cannot be combined with stopPrice or other_word"#;
        assert_eq!(json_style(message), expected);
    }
}
