//! Length-limited, human-readable text that is stored in the ledger.

use std::fmt;

use super::compact_text::KeyText;
use crate::codec::{Decode, DecodeError, Encode, Input, Output};

/// A line of text: UTF-8 without control characters.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Line<const MAX: usize>(KeyText);

/// A name or a remark.
pub type Text = Line<256>;
/// A description.
pub type LongText = Line<2_048>;
/// The name of a unit of measure.
pub type UnitName = Line<32>;

impl<const MAX: usize> Line<MAX> {
    /// The maximum length in bytes.
    pub const LEN_MAX: usize = MAX;

    /// Creates a line. Returns `None` if the text is too long or has control characters.
    #[must_use]
    #[inline]
    pub fn new(text: &str) -> Option<Self> {
        // Without an early exit, the compiler checks many bytes at once.
        let is_plain = || text.bytes().fold(true, |is_plain, byte| is_plain & (b' '..=b'~').contains(&byte));
        let legal = text.len() <= Self::LEN_MAX && (is_plain() || !text.chars().any(char::is_control));
        legal.then(|| Self(KeyText::new(text)))
    }

    /// Creates a line from any text by truncating it and removing control characters.
    #[must_use]
    #[inline]
    pub fn cut(text: &str) -> Self {
        let text = &text[..text.floor_char_boundary(Self::LEN_MAX)];
        Self(KeyText::new(&text.replace(char::is_control, "")))
    }

    /// Returns the text.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }
}

impl<const MAX: usize> fmt::Debug for Line<MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.as_str())
    }
}

impl<const MAX: usize> fmt::Display for Line<MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl<const MAX: usize> Encode for Line<MAX> {
    fn encode<O: Output>(&self, out: &mut O) {
        (self.0.as_bytes().len() as u32).encode(out);
        out.put(self.0.as_bytes());
    }
}

impl<const MAX: usize> Decode for Line<MAX> {
    const BYTES_MIN: usize = u32::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let len = u32::decode(input)? as usize;
        let text = std::str::from_utf8(input.take(len, "Text")?).ok();
        text.and_then(Self::new).ok_or(DecodeError::UnknownTag("Text", 0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_round_trips_and_any_text_can_be_truncated() {
        for text in ["", "AddMember: node 4", "Ÿ".repeat(128).as_str()] {
            let text = Text::new(text).expect("valid line");
            assert_eq!(Text::from_bytes(&text.to_bytes()), Ok(text));
        }
        for (text, cut) in [("a\nb", "ab".to_owned()), (&"ü".repeat(200), "ü".repeat(128)), ("", String::new())] {
            assert_eq!(Text::cut(text).as_str(), cut);
        }
        assert_eq!((Text::new("a\nb"), Text::new(&"x".repeat(257))), (None, None));
        assert!(Text::from_bytes(&[2, 0, 0, 0, b'a', b'\n']).is_err());
    }
}
