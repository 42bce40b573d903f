//! The tag=value encoding: framing, incoming and outgoing messages, and the formats of values.

mod decode;
mod encode;
#[cfg(test)]
mod tests;
mod values;

pub use decode::{BODY_BYTES_MAX, Frame, Message, decode};
pub use encode::{Body, Header, frame};
pub use values::{Decimal, Timestamp};

/// The only supported BeginString(8).
pub const VERSION: &str = "FIX.4.4";

/// The character set of a session's text.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Deserialize)]
pub enum Encoding {
    /// UTF-8.
    #[default]
    #[serde(rename = "utf-8")]
    Utf8,
    /// ISO 8859-1, the default of FIX.
    #[serde(rename = "latin-1")]
    Latin1,
}

impl Encoding {
    /// Returns the number of bytes that a text has in a message.
    pub(crate) fn len_of(self, text: &str) -> usize {
        match self {
            Self::Utf8 => text.len(),
            Self::Latin1 => text.chars().count(),
        }
    }
}

/// The maximum difference between SendingTime(52) and the gateway's clock.
pub(crate) const CLOCK_SKEW_MAX: std::time::Duration = std::time::Duration::from_secs(120);

/// The field delimiter.
const SOH: u8 = 1;

fn checksum(bytes: &[u8]) -> u8 {
    bytes.iter().fold(0, |sum, byte| sum.wrapping_add(*byte))
}

/// Parses an unsigned integer. Leading zeros are allowed, and a sign is not.
pub(crate) fn digits(bytes: &[u8]) -> Option<u64> {
    let append = |number: u64, byte: &u8| number.checked_mul(10)?.checked_add(char::from(*byte).to_digit(10)?.into());
    bytes.iter().try_fold(0, append).filter(|_| !bytes.is_empty())
}
