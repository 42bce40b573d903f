//! Why a request is refused, as JSON: what gRPC's status says, and the HTTP status that belongs to its code.

use std::collections::BTreeMap;

use hyper::StatusCode;
use serde_json::{Value, json};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

/// A refused request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    code: Code,
    status: StatusCode,
    reason: String,
    field: String,
    message: String,
    /// What else a program can go by, such as the leader's address.
    metadata: BTreeMap<String, String>,
    /// Which methods of HTTP the path takes, where another one is refused.
    allowed: &'static str,
}

impl Refusal {
    fn new(code: Code, reason: &str, message: impl Into<String>) -> Self {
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

    /// What was sent is no message of the method.
    pub fn malformed(field: &str, why: &str) -> Self {
        let field = shortened(field);
        let message = if field.is_empty() { shortened(why) } else { format!("{field}: {}", shortened(why)) };
        Self { field, ..Self::new(Code::InvalidArgument, "MALFORMED", message) }
    }

    /// What was sent is not said to be JSON.
    pub fn not_json() -> Self {
        let message = "send JSON, and say so by the header Content-Type: application/json, as `curl --json` does";
        Self::new(Code::InvalidArgument, "MALFORMED", message).with_status(StatusCode::UNSUPPORTED_MEDIA_TYPE)
    }

    /// What was sent, or would be, is larger than is taken.
    pub fn too_large(message: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, "MESSAGE_TOO_LARGE", message).with_status(StatusCode::PAYLOAD_TOO_LARGE)
    }

    /// The answer is larger than is put into JSON.
    pub fn answer_too_large(bytes: usize, bytes_max: usize) -> Self {
        let message = format!(
            "the answer has {bytes} bytes, and {bytes_max} are the most that is given as JSON: ask for less of it, or by gRPC"
        );
        Self::new(Code::OutOfRange, "ANSWER_TOO_LARGE", message)
    }

    /// There is nothing at this path.
    pub fn no_path(path: &str) -> Self {
        Self::new(
            Code::NotFound,
            "NOT_FOUND",
            format!("there is nothing at {}; /v1/openapi.json lists what there is", shortened(path)),
        )
    }

    /// The path takes other methods.
    pub fn method(allowed: &'static str) -> Self {
        let refusal = Self::new(Code::Unimplemented, "NOT_ALLOWED", format!("this takes {allowed}"));
        Self { allowed, ..refusal.with_status(StatusCode::METHOD_NOT_ALLOWED) }
    }

    /// The call needs gRPC.
    pub fn needs_grpc() -> Self {
        let message = "requests that go on while answers come need gRPC; send commands by Execute or Submit";
        Self::new(Code::Unimplemented, "NOT_ALLOWED", message)
    }

    /// The request was sent to a name that is not this node's.
    pub fn other_host(host: &str) -> Self {
        let message = format!(
            "{} is no name of this node. Without certificates it answers to its address, to localhost and to the names \
             in cluster.members alone, so that no web page can reach it by a name of its own",
            shortened(host)
        );
        Self::new(Code::PermissionDenied, "NOT_ALLOWED", message)
    }

    /// More is under way than there is room for.
    pub fn overloaded(what: &str) -> Self {
        Self::new(Code::ResourceExhausted, "OVERLOADED", format!("too many {what}"))
    }

    /// The request did not arrive in time.
    pub fn late() -> Self {
        Self::new(Code::DeadlineExceeded, "DEADLINE_EXCEEDED", "the request did not arrive in time")
    }

    /// The node is stopping, or something in it failed.
    pub fn interrupted() -> Self {
        Self::new(Code::Unavailable, "SHUTTING_DOWN", "the node is shutting down")
    }

    /// The HTTP status.
    pub fn status(&self) -> StatusCode {
        self.status
    }

    /// The methods that the path takes, where another one was refused.
    pub fn allowed(&self) -> &'static str {
        self.allowed
    }

    /// As it is told.
    pub fn to_json(&self) -> Value {
        let Self { code, reason, field, message, metadata, .. } = self;
        let mut json = json!({ "code": name(*code), "reason": reason, "field": field, "message": message });
        if !metadata.is_empty() {
            json["metadata"] = json!(metadata);
        }
        json
    }

    #[cfg(test)]
    pub fn field(&self) -> &str {
        &self.field
    }

    #[cfg(test)]
    pub fn message(&self) -> &str {
        &self.message
    }
}

impl From<Status> for Refusal {
    fn from(status: Status) -> Self {
        let details = status.get_error_details();
        let info = details.error_info();
        let violation = details.bad_request().and_then(|request| request.field_violations.first());
        Self {
            reason: info.map_or_else(|| name(status.code()).to_owned(), |info| info.reason.clone()),
            field: violation.map(|violation| violation.field.clone()).unwrap_or_default(),
            metadata: info.map(|info| info.metadata.clone().into_iter().collect()).unwrap_or_default(),
            ..Self::new(status.code(), "", status.message())
        }
    }
}

/// What a client sent is repeated to it, but not at any length.
const REPEATED_BYTES_MAX: usize = 256;

fn shortened(text: &str) -> String {
    let end = text.floor_char_boundary(REPEATED_BYTES_MAX);
    if end < text.len() { format!("{}…", &text[..end]) } else { text.to_owned() }
}

/// The name of a code, and the HTTP status that google.rpc.Code maps it to.
const fn words(code: Code) -> (&'static str, StatusCode) {
    match code {
        Code::Ok => ("OK", StatusCode::OK),
        // 499, "client closed request", is no status that HTTP knows. Calls end like this when their deadline has passed.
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

const fn name(code: Code) -> &'static str {
    words(code).0
}

const fn status(code: Code) -> StatusCode {
    words(code).1
}
