//! Text keys in requests.
//!
//! In protobuf, a field that holds a command id also accepts a text key. In JSON, a string such as `"a1"` could be
//! either, so each such field has a sibling for text: `key` for `id`, `transferKey` for `transferId`, and so on.

use counterfoil_proto::keys::command_id;
use counterfoil_proto::schema::Meaning;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

use crate::error::HttpError;
use crate::json;

/// Returns the JSON name of a field's text sibling, or `None` if the field does not hold a command id.
pub fn key_name(field: &FieldDescriptor) -> Option<String> {
    if field.kind() != Kind::Bytes || !matches!(Meaning::of(field)?, Meaning::Reference(_) | Meaning::NewId(_)) {
        return None;
    }
    Some(field.json_name().strip_suffix("Id").map_or_else(|| "key".to_owned(), |stem| format!("{stem}Key")))
}

/// A member of a request's JSON object, or a query parameter: a field or its text sibling.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// The field that the member sets.
    pub field: FieldDescriptor,
    /// The JSON name, if the member is the field's text sibling.
    pub key_name: Option<String>,
}

impl Member {
    /// Returns the member with this name, in camel case or snake case.
    pub fn find(descriptor: &MessageDescriptor, name: &str) -> Option<Self> {
        if let Some(field) = json::field(descriptor, name) {
            return Some(Self { field, key_name: None });
        }
        let replace = |key, id| name.strip_suffix(key).map(|stem| [stem, id].concat());
        let field = json::field(descriptor, &replace("key", "id").or_else(|| replace("Key", "Id"))?)?;
        Some(Self { key_name: Some(key_name(&field)?), field })
    }

    /// Returns the member's JSON name.
    pub fn name(&self) -> &str {
        self.key_name.as_deref().unwrap_or_else(|| self.field.json_name())
    }
}

/// Validates a text key and returns its bytes. The key is validated here because the services' error would name the id
/// field (`id`) instead of the field that the client sent (`key`).
pub(super) fn parse(text: String) -> Result<Vec<u8>, HttpError> {
    match command_id(text.as_bytes(), "") {
        Ok(_) => Ok(text.into_bytes()),
        Err(invalid) => Err(HttpError::malformed("", &invalid.message).with_reason(invalid.reason.as_str())),
    }
}
