//! Formats and parses dates (`2026-11-28`) and timestamps (`2026-11-28T17:00:00Z`).
//!
//! The API represents a date as days since 1970-01-01, and a timestamp as nanoseconds since the Unix epoch.

use chrono::{DateTime, Datelike as _, NaiveDate, Timelike as _};

/// The day number of 1970-01-01, where 0001-01-01 is day 1.
const EPOCH: i32 = 719_163;
/// The length of `YYYY-MM-DD`.
const DATE_LENGTH: usize = 10;
/// The number of decimal places of a second that a timestamp has.
const NANOSECOND_PLACES: u32 = 9;

/// The reason why text is not a valid date or timestamp.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DateError {
    /// The text is not a valid `YYYY-MM-DD` date.
    #[error("expected a date such as 2026-11-28")]
    InvalidDate,
    /// The text is not a valid timestamp.
    #[error("expected a timestamp such as 2026-11-28T17:00:00Z")]
    InvalidTime,
    /// A timestamp was expected, but the text is only this date.
    #[error("{0} has no time of day: write a timestamp such as {0}T17:00:00Z")]
    MissingTime(String),
    /// The timestamp is finer than a nanosecond or in a leap second, so it has no exact representation.
    #[error("a timestamp cannot have more than 9 decimal places or a leap second")]
    Inexact,
    /// The timestamp is before the Unix epoch, or too late for 64 bits of nanoseconds.
    #[error("a timestamp must be between 1970-01-01T00:00:00Z and 2554-07-21T23:34:33Z")]
    OutOfRange,
}

/// Formats days since 1970-01-01 as a date. A day outside the calendar's range is formatted as a number.
#[must_use]
pub fn format(day: i32) -> String {
    let date = day.checked_add(EPOCH).and_then(NaiveDate::from_num_days_from_ce_opt);
    date.map_or_else(|| day.to_string(), |date| date.to_string())
}

/// Formats milliseconds since the Unix epoch as a UTC date and time without a zone: `2026-11-28 17:00:00.000`. A value
/// outside the calendar's range is formatted as a number.
#[must_use]
pub fn format_time_ms(milliseconds: u64) -> String {
    let time = i64::try_from(milliseconds).ok().and_then(DateTime::from_timestamp_millis);
    time.map_or_else(|| milliseconds.to_string(), |time| time.format("%Y-%m-%d %H:%M:%S%.3f").to_string())
}

/// Parses a `YYYY-MM-DD` date into days since 1970-01-01.
///
/// # Errors
/// Returns [`DateError::InvalidDate`] if the text is not such a date.
pub fn parse(text: &str) -> Result<i32, DateError> {
    let text = text.trim();
    let date = NaiveDate::parse_from_str(text, "%Y-%m-%d").ok();
    // Reject non-canonical forms such as 26-6-1, which are usually typing mistakes.
    let date = date.filter(|date| date.to_string() == text);
    date.map(|date| date.num_days_from_ce() - EPOCH).ok_or(DateError::InvalidDate)
}

/// Parses a timestamp into nanoseconds since the Unix epoch. Accepts RFC 3339, with optional seconds, a space instead
/// of `T`, and a `UTC` suffix. A timestamp without a zone is in UTC.
///
/// # Errors
/// Returns a [`DateError`] if the text is not such a timestamp, or is outside the range of the API's timestamps.
pub fn parse_time(text: &str) -> Result<u64, DateError> {
    let (date, rest) = text.trim().split_at_checked(DATE_LENGTH).ok_or(DateError::InvalidTime)?;
    parse(date)?;
    if rest.is_empty() {
        return Err(DateError::MissingTime(date.to_owned()));
    }
    let clock = rest.strip_prefix(['T', 't', ' ']).ok_or(DateError::InvalidTime)?;
    let (clock, zone) = match clock.strip_suffix("UTC") {
        // An offset before this suffix would contradict it, and fails to parse below.
        Some(clock) => (clock.trim_end(), "Z"),
        None => clock.split_at(clock.find(['Z', 'z', '+', '-']).unwrap_or(clock.len())),
    };
    let seconds = if clock.matches(':').count() == 1 { ":00" } else { "" };
    let zone = if zone.is_empty() { "Z" } else { zone };
    let time = DateTime::parse_from_rfc3339(&format!("{date}T{clock}{seconds}{zone}"));
    let time = time.map_err(|_| DateError::InvalidTime)?;
    // chrono drops excess digits, and would give a leap second the same number as the second after it.
    let places = clock.split_once('.').map_or(0, |(_, fraction)| fraction.trim_end_matches('0').len());
    if places > NANOSECOND_PLACES as usize || time.nanosecond() >= 10_u32.pow(NANOSECOND_PLACES) {
        return Err(DateError::Inexact);
    }
    // chrono's own count of nanoseconds is signed, and ends in 2262.
    let nanoseconds = i128::from(time.timestamp()) * 10_i128.pow(NANOSECOND_PLACES) + i128::from(time.nanosecond());
    u64::try_from(nanoseconds).map_err(|_| DateError::OutOfRange)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_round_trip() {
        assert_eq!(
            (format(0), format(-1), format(15_512)),
            ("1970-01-01".into(), "1969-12-31".into(), "2012-06-21".into())
        );
        for day in (-200_000..200_000).step_by(17) {
            assert_eq!(parse(&format(day)), Ok(day));
        }
    }

    #[test]
    fn invalid_dates_are_errors() {
        for bad in [
            "",
            "2026-06-31",
            "2026-13-01",
            "2026-00-10",
            "2025-02-29",
            "26-06-01",
            "2026-6-1",
            "2026-06-01-",
            "+026-06-01",
        ] {
            assert!(parse(bad).is_err(), "{bad}");
        }
        assert_eq!(parse("2024-02-29"), Ok(19_782));
    }

    #[test]
    fn timestamps_cover_the_range_of_the_api() {
        assert_eq!(parse_time("1970-01-01T00:00:00Z"), Ok(0));
        assert_eq!(parse_time("2300-01-01T00:00:00Z"), Ok(10_413_792_000 * 1_000_000_000));
        assert_eq!(parse_time("2554-07-21T23:34:33.709551615Z"), Ok(u64::MAX));
        for text in ["1969-12-31T23:59:59.999999999Z", "2554-07-21T23:34:33.709551616Z", "9999-12-31T00:00:00Z"] {
            assert_eq!(parse_time(text), Err(DateError::OutOfRange), "{text}");
        }
    }

    #[test]
    fn timestamps_default_to_utc() {
        let noon = 1_801_396_800 * 1_000_000_000;
        for text in [
            "2027-01-31T12:00:00Z",
            "2027-01-31 12:00:00.000 UTC",
            "2027-01-31 12:00:00.000",
            "2027-01-31 12:00 ",
            "2027-01-31T13:30+01:30",
            "2027-01-31t07:00:00-05:00",
        ] {
            assert_eq!(parse_time(text), Ok(noon), "{text}");
        }
        assert_eq!(parse_time(&format_time_ms(noon / 1_000_000 + 17)), Ok(noon + 17_000_000), "round trip");
        for (bad, expected) in [
            ("2027-01-31", "no time of day"),
            ("2027-01-32T12:00:00Z", "expected a date"),
            ("2027-01-31T25:00:00Z", "expected a timestamp"),
            ("2027-01-31T12:00:00 CET", "expected a timestamp"),
            ("2027-01-31T12:00:00+01:00 UTC", "expected a timestamp"),
            ("2027-01-31T12:00:00.0000000001Z", "more than 9 decimal places"),
            ("2016-12-31T23:59:60Z", "leap second"),
            ("12:00", "expected a timestamp"),
            ("tomorrow", "expected a timestamp"),
        ] {
            let error = parse_time(bad).expect_err(bad).to_string();
            assert!(error.contains(expected), "{bad}: {error}");
        }
    }
}
