//! Converts between decimal text and integer amounts in an asset's smallest unit: 18723 at scale 2 is `187.23`.

use counterfoil_vocabulary::decimal::{self, DecimalError};
use counterfoil_vocabulary::production::records::Item;

/// The number of decimal places that a standard cost can have beyond its currency's scale.
pub const FINE_PLACES: u32 = Item::FINE_COST_UNIT.ilog10();
/// The scale that converts the API's millionths to percent.
pub const PERCENT_SCALE: u32 = 4;

/// The reason why text is not a valid amount.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum AmountError {
    /// The commas are ambiguous or misplaced. The message suggests a correction where possible.
    #[error("{0}")]
    Separators(String),
    /// The text is not an unsigned decimal number, has too many decimal places, or is too large.
    #[error(transparent)]
    Decimal(#[from] DecimalError),
}

/// Formats an amount with exactly `scale` decimal places.
#[must_use]
pub fn format(number: impl Into<i128>, scale: u32) -> String {
    decimal::format(number.into(), u8::try_from(scale).unwrap_or(0))
}

/// Formats an amount given in millionths of the smallest unit. Places beyond `scale` appear only where needed.
#[must_use]
pub fn format_fine(millionths: impl Into<i128>, scale: u32) -> String {
    let text = format(millionths, scale + FINE_PLACES);
    let (usual, finer) = text.split_at(text.len() - FINE_PLACES as usize);
    format!("{usual}{}", finer.trim_end_matches('0')).trim_end_matches('.').to_owned()
}

/// Formats a rate that is given in millionths as a percentage, such as `2.5%`.
#[must_use]
pub fn format_percent(millionths: impl Into<i128>) -> String {
    format!("{}%", format(millionths, PERCENT_SCALE).trim_end_matches('0').trim_end_matches('.'))
}

/// Parses an unsigned decimal number into the smallest unit of `scale`, without rounding. Surrounding whitespace and
/// unambiguous thousands separators are accepted.
///
/// # Errors
/// Returns an [`AmountError`] if the text is ambiguous, is not a number, or cannot be represented exactly.
pub fn parse(text: &str, scale: u32) -> Result<u64, AmountError> {
    Ok(decimal::parse(&normalize(text)?, u8::try_from(scale).unwrap_or(u8::MAX))?)
}

/// Removes surrounding whitespace and thousands separators. Fails if a comma could be a decimal separator.
pub(crate) fn normalize(text: &str) -> Result<String, AmountError> {
    let text = text.trim();
    if !text.contains(',') {
        return Ok(text.to_owned());
    }
    let (whole, places) = text.split_once('.').unwrap_or((text, ""));
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let mut groups = whole.split(',');
    let first = groups.next().unwrap_or_default();
    let is_grouped = matches!(first.len(), 1..=3) && !first.starts_with('0') && is_number(first);
    let is_grouped =
        is_grouped && is_number(places) && groups.clone().all(|group| group.len() == 3 && is_number(group));
    let joined = text.replace(',', "");
    if is_grouped && (text.contains('.') || groups.count() > 1) {
        return Ok(joined);
    }
    let with_point = text.replace('.', "").replace(',', ".");
    Err(AmountError::Separators(match with_point.split_once('.') {
        _ if is_grouped => format!("{text:?} can mean {joined} or {with_point}: write it without the comma"),
        Some((whole, places))
            if text.rfind(',') > text.rfind('.') && is_number(whole) && is_number(places) && !places.is_empty() =>
        {
            format!("{text:?} uses a decimal comma: write {with_point}")
        }
        _ => format!("{text:?} has misplaced thousands separators"),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unambiguous_commas_are_accepted() {
        for (text, number) in [
            ("187.30 ", "187.30"),
            ("\t5", "5"),
            ("1,000.50", "1000.50"),
            ("12,345,678", "12345678"),
            ("1,000.", "1000."),
            ("-1", "-1"),
        ] {
            assert_eq!(normalize(text).as_deref(), Ok(number), "{text}");
        }
    }

    #[test]
    fn ambiguous_commas_are_reported_with_a_suggestion() {
        for (text, meaning) in [
            ("1,000", "can mean 1000 or 1.000"),
            ("1,5", "write 1.5"),
            ("0,500", "write 0.500"),
            ("1.000,50", "write 1000.50"),
            ("1,00.5", "misplaced thousands separators"),
            ("1,00,000.5", "misplaced thousands separators"),
            ("1,000.5,0", "misplaced thousands separators"),
            (",", "misplaced thousands separators"),
        ] {
            let error = normalize(text).expect_err(text).to_string();
            assert!(error.contains(meaning), "{error}");
        }
    }
}
