//! Parses bytes fields, all of which hold a 16-byte id or a 32-byte hash.
//!
//! The JSON mapping uses base64, in either alphabet and with optional padding. Hexadecimal and UUIDs are accepted too.
//! Text that consists of up to 32, or exactly 64, hexadecimal digits is always read as hexadecimal.

use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD, BASE64_URL_SAFE, BASE64_URL_SAFE_NO_PAD};
use counterfoil_proto::keys::parse_hex;
use prost_reflect::FieldDescriptor;

use super::key::key_name;
use crate::error::{HttpError, shortened};

const ID_BYTES: usize = 16;
const HASH_BYTES: usize = 32;

const ID_ADVICE: &str = "Send a UUID, up to 32 hexadecimal digits, or 16 bytes in canonical base64";
const HASH_ADVICE: &str = "Send 64 hexadecimal digits, or 32 bytes in canonical base64";

/// Parses the value of a bytes field. Empty text means that the field is not set.
pub fn parse(field: &FieldDescriptor, text: &str) -> Result<Vec<u8>, HttpError> {
    if text.is_empty() {
        return Ok(Vec::new());
    }
    let (what, length, advice) =
        if field.name().ends_with("hash") { ("hash", HASH_BYTES, HASH_ADVICE) } else { ("id", ID_BYTES, ID_ADVICE) };
    let invalid = || {
        let for_text = key_name(field).map(|key| format!(". To use a text key, send it in the field '{key}' instead"));
        let why = format!("'{}' is not a valid {what}. {advice}{}", shortened(text), for_text.unwrap_or_default());
        HttpError::malformed("", &why)
    };
    match from_hexadecimal(text).or_else(|| from_base64(text)) {
        Some(bytes) if bytes.len() == length => Ok(bytes),
        None => Err(invalid()),
        // Report the same error reason as the gRPC API does for a wrong length.
        Some(_) => Err(invalid().with_reason("WRONG_LENGTH")),
    }
}

/// Parses canonical base64. The unused bits of the last character must be zero (RFC 4648, section 3.5).
fn from_base64(text: &str) -> Option<Vec<u8>> {
    let engines = [&BASE64_STANDARD, &BASE64_URL_SAFE, &BASE64_STANDARD_NO_PAD, &BASE64_URL_SAFE_NO_PAD];
    engines.iter().find_map(|engine| engine.decode(text).ok())
}

/// Parses an id (1 to 32 digits, or a UUID) or a hash (64 digits).
fn from_hexadecimal(text: &str) -> Option<Vec<u8>> {
    let id = |digits: &str| parse_hex(digits).map(u128::to_be_bytes);
    if text.len() == 2 * HASH_BYTES {
        let (high, low) = text.split_at_checked(2 * ID_BYTES)?;
        return Some([id(high)?, id(low)?].concat());
    }
    id(text).map(Vec::from)
}
