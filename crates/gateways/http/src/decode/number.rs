//! Parses integers and times exactly. A value beyond the range of `i128` saturates, and so fits no field.

use chrono::DateTime;

const NANOS_PER_SECOND: u32 = 1_000_000_000;
/// The number of fractional digits of a time in nanoseconds.
const FRACTION_DIGITS_MAX: usize = 9;

/// Parses a quoted integer: decimal digits with an optional sign. Refuses negative zero, which is usually a rounded
/// negative amount.
pub fn from_quoted(text: &str) -> Option<i128> {
    from_digits(text).filter(|number| *number != 0 || !text.starts_with('-'))
}

/// Parses decimal digits with an optional sign. `24.00` is not an integer: its sender means dollars, not cents.
pub fn from_digits(text: &str) -> Option<i128> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let is_number = !digits.is_empty() && digits.bytes().all(|digit| digit.is_ascii_digit());
    is_number.then(|| text.parse().unwrap_or(if text.starts_with('-') { i128::MIN } else { i128::MAX }))
}

/// Parses an RFC 3339 time into nanoseconds since the Unix epoch. The error describes the expected input.
pub fn from_rfc3339(text: &str) -> Result<i128, &'static str> {
    let time = DateTime::parse_from_rfc3339(text).map_err(|_| {
        "nanoseconds in decimal digits, or an RFC 3339 time such as 2026-12-26T09:30:00Z (in a URL, write + as %2B)"
    })?;
    let fraction = text.split_once('.').map_or("", |(_, rest)| rest).bytes().take_while(u8::is_ascii_digit);
    if fraction.skip(FRACTION_DIGITS_MAX).any(|digit| digit != b'0') {
        return Err("a time with at most 9 fractional digits");
    }
    if time.timestamp_subsec_nanos() >= NANOS_PER_SECOND {
        return Err("a time that is not a leap second");
    }
    let nanos = i128::from(time.timestamp()) * i128::from(NANOS_PER_SECOND) + i128::from(time.timestamp_subsec_nanos());
    // Zero would mean "not set", which for an expiry time is "never".
    if nanos > 0 { Ok(nanos) } else { Err("a time after 1970-01-01T00:00:00Z") }
}
