//! Formats ids and enumeration values without allocating.

use counterfoil_client::api::MetadataEntry;

use crate::rows::Value;

/// The length of a 16-byte id in hexadecimal. No enumeration value is longer.
const CAPACITY: usize = 32;

/// A short ASCII text on the stack.
#[derive(Debug, Default)]
pub struct ShortText {
    bytes: [u8; CAPACITY],
    len: usize,
}

impl ShortText {
    /// Formats up to 16 bytes in hexadecimal.
    pub fn hex(bytes: &[u8]) -> Self {
        let digit = |value: u8| b"0123456789abcdef"[usize::from(value)];
        Self::of(bytes.iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 15)]))
    }

    /// Converts the name of an enumeration value: `SIDE_BUY` with the prefix `SIDE_` becomes `buy`. The unspecified
    /// value becomes empty.
    pub fn word(name: &str, prefix: &str) -> Self {
        let name = name.strip_prefix(prefix).filter(|name| *name != "UNSPECIFIED").unwrap_or_default();
        Self::of(name.bytes().map(|letter| letter.to_ascii_lowercase()))
    }

    fn of(letters: impl Iterator<Item = u8>) -> Self {
        let mut text = Self::default();
        for (slot, letter) in text.bytes.iter_mut().zip(letters) {
            *slot = letter;
            text.len += 1;
        }
        text
    }

    /// Returns the value for a column that is not nullable.
    pub fn required(&self) -> Value<'_> {
        Value::Text(str::from_utf8(&self.bytes[..self.len]).unwrap_or_default())
    }

    /// Returns the value, or null if the text is empty.
    pub fn optional(&self) -> Value<'_> {
        if self.len == 0 { Value::Null } else { self.required() }
    }
}

/// Returns the text, or null if it is empty.
pub fn optional(text: &str) -> Value<'_> {
    if text.is_empty() { Value::Null } else { Value::Text(text) }
}

/// Encodes metadata as a JSON object.
pub fn json(entries: &[MetadataEntry]) -> String {
    serde_json::Value::from_iter(entries.iter().map(|entry| (entry.key.as_str(), entry.value.as_str()))).to_string()
}
