//! Conversion between scaled integers and decimal text: `18723` at scale 2 is "187.23".
//!
//! Amounts and quantities use the scale of their own asset, and prices use the scale of the quote asset. Parsing never
//! rounds: decimal places beyond the scale are an error unless they are all zeros.

/// An error from parsing a decimal number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DecimalError {
    /// The text is empty, or is a decimal point without any digits.
    Empty,
    /// The text contains a character other than digits and a single decimal point. Signs are not allowed.
    NotADigit(char),
    /// The text has more decimal places than the asset's scale.
    ExcessDigits {
        /// The asset's scale.
        scale: u8,
    },
    /// The number is out of range.
    Overflow,
}

impl std::fmt::Display for DecimalError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Empty => write!(f, "no digits"),
            Self::NotADigit(character) => write!(f, "{character:?} is not a digit"),
            Self::ExcessDigits { scale: 0 } => write!(f, "only whole numbers are allowed"),
            Self::ExcessDigits { scale } => write!(f, "more than {scale} decimal places"),
            Self::Overflow => write!(f, "the number is too large"),
        }
    }
}

impl std::error::Error for DecimalError {}

/// Formats a number with exactly `scale` decimal places.
#[must_use]
pub fn format(number: i128, scale: u8) -> String {
    let scale = usize::from(scale);
    let sign = if number < 0 { "-" } else { "" };
    let digits = format!("{:0>width$}", number.unsigned_abs(), width = scale + 1);
    let (whole, places) = digits.split_at(digits.len() - scale);
    if places.is_empty() { format!("{sign}{whole}") } else { format!("{sign}{whole}.{places}") }
}

/// Parses decimal text at the given scale, and returns the value in the smallest unit.
///
/// # Errors
/// Returns an error if the text is not an unsigned decimal number, has more than `scale` decimal places (ignoring
/// trailing zeros), or is out of range.
pub fn parse(text: &str, scale: u8) -> Result<u64, DecimalError> {
    let (whole, places) = text.split_once('.').unwrap_or((text, ""));
    if whole.is_empty() && places.is_empty() {
        return Err(DecimalError::Empty);
    }
    if let Some(character) = whole.chars().chain(places.chars()).find(|character| !character.is_ascii_digit()) {
        return Err(DecimalError::NotADigit(character));
    }
    let (places, excess) = places.split_at(places.len().min(usize::from(scale)));
    if excess.bytes().any(|digit| digit != b'0') {
        return Err(DecimalError::ExcessDigits { scale });
    }
    let padding = std::iter::repeat_n(b'0', usize::from(scale) - places.len());
    whole.bytes().chain(places.bytes()).chain(padding).try_fold(0_u64, |number, digit| {
        let shifted = number.checked_mul(10).ok_or(DecimalError::Overflow)?;
        shifted.checked_add(u64::from(digit - b'0')).ok_or(DecimalError::Overflow)
    })
}

/// Like [`parse`], but returns a signed 64-bit amount.
///
/// # Errors
/// Returns the same errors as [`parse`], and also fails if the number does not fit in 63 bits.
pub fn parse_amount(text: &str, scale: u8) -> Result<crate::types::Amount, DecimalError> {
    let number = parse(text, scale)?;
    i64::try_from(number).map(crate::types::Amount).map_err(|_| DecimalError::Overflow)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn format_writes_all_decimal_places() {
        for (number, scale, text) in [
            (18_723, 2, "187.23"),
            (5, 2, "0.05"),
            (-5, 2, "-0.05"),
            (-18_723, 2, "-187.23"),
            (0, 0, "0"),
            (42, 0, "42"),
            (i128::from(i64::MIN), 12, "-9223372.036854775808"),
        ] {
            assert_eq!(format(number, scale), text);
        }
    }

    #[test]
    fn parse_is_exact() {
        for (text, scale, number) in [
            ("187.23", 2, 18_723),
            ("187.2", 2, 18_720),
            ("187", 2, 18_700),
            ("187.", 2, 18_700),
            (".05", 2, 5),
            ("007", 0, 7),
            ("187.230", 2, 18_723),
            ("1.0", 0, 1),
            ("0.000", 2, 0),
            ("18446744073709551615", 0, u64::MAX),
        ] {
            assert_eq!(parse(text, scale), Ok(number), "{text}");
        }
    }

    #[test]
    fn parse_rejects_invalid_or_inexact_input() {
        for (text, scale, error) in [
            ("", 2, DecimalError::Empty),
            (".", 2, DecimalError::Empty),
            ("1.234", 2, DecimalError::ExcessDigits { scale: 2 }),
            ("1.2301", 2, DecimalError::ExcessDigits { scale: 2 }),
            ("1.01", 0, DecimalError::ExcessDigits { scale: 0 }),
            ("1.0x", 0, DecimalError::NotADigit('x')),
            ("-1", 2, DecimalError::NotADigit('-')),
            ("+1", 2, DecimalError::NotADigit('+')),
            ("1.2.3", 4, DecimalError::NotADigit('.')),
            ("1,000", 2, DecimalError::NotADigit(',')),
            ("1e3", 2, DecimalError::NotADigit('e')),
            ("18446744073709551616", 0, DecimalError::Overflow),
            ("18446744073709551615", 1, DecimalError::Overflow),
        ] {
            assert_eq!(parse(text, scale), Err(error), "{text}");
        }
        assert_eq!(parse_amount("9223372036854775808", 0), Err(DecimalError::Overflow));
    }
}
