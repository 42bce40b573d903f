//! The notation in which users type durations (`90s`, `1h30m`), times (RFC 3339) and rates (`0.1%`, `10bp`).
//!
//! The caller chooses the meaning of a bare number, because it differs between released options. Nothing is rounded.

use std::fmt::{self, Display};
use std::ops::RangeInclusive;
use std::time::Duration;

use counterfoil_vocabulary::decimal::{self, DecimalError};

use crate::dates::{self, DateError};

/// The number of decimal places that a number in a duration can have.
const DURATION_PLACES: u8 = 6;
/// The suffixes of a rate, each with the scale that converts it to millionths.
const RATE_SUFFIXES: [(&str, u8); 2] = [("%", PERCENT_PLACES), ("bp", 2)];
const PERCENT_PLACES: u8 = crate::amounts::PERCENT_SCALE as u8;

/// The reason why text is not a valid duration or rate.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NotationError {
    /// The text is not a duration.
    #[error("expected a duration such as 500ms, 90s, 15m, 1h or 30d")]
    InvalidDuration,
    /// The text is not a number of working days.
    #[error("expected a duration in whole working days, such as 5d")]
    InvalidWorkingDays,
    /// The text is not a rate.
    #[error("expected a rate: a percentage such as 0.1%, or basis points such as 10bp")]
    InvalidRate,
    /// The duration is finer than the unit in which it is stored.
    #[error("must be a whole number of {0}")]
    NotWhole(TimeUnit),
    /// The rate is finer than a millionth.
    #[error("a rate must be a multiple of 0.0001% (0.01bp)")]
    RateTooFine,
    /// The rate is negative, but its type is unsigned.
    #[error("must not be negative")]
    Negative,
    /// The value does not fit its type.
    #[error("the value is too large")]
    TooLarge,
    /// The duration is outside the permitted range, which the text describes.
    #[error("must be {0}")]
    OutOfRange(String),
}

/// A unit of a duration. A day has 24 hours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum TimeUnit {
    /// `ms`
    Milliseconds,
    /// `s`
    Seconds,
    /// `m`
    Minutes,
    /// `h`
    Hours,
    /// `d`
    Days,
    /// `w`
    Weeks,
}

impl TimeUnit {
    fn of_suffix(suffix: &str) -> Option<Self> {
        match suffix {
            "ms" => Some(Self::Milliseconds),
            "s" => Some(Self::Seconds),
            "m" => Some(Self::Minutes),
            "h" => Some(Self::Hours),
            "d" => Some(Self::Days),
            "w" => Some(Self::Weeks),
            _ => None,
        }
    }

    const fn nanoseconds(self) -> u128 {
        match self {
            Self::Milliseconds => 1_000_000,
            Self::Seconds => 1_000 * Self::Milliseconds.nanoseconds(),
            Self::Minutes => 60 * Self::Seconds.nanoseconds(),
            Self::Hours => 60 * Self::Minutes.nanoseconds(),
            Self::Days => 24 * Self::Hours.nanoseconds(),
            Self::Weeks => 7 * Self::Days.nanoseconds(),
        }
    }

    /// Converts a decimal number of this unit to nanoseconds.
    fn times(self, number: &str) -> Result<u128, NotationError> {
        // A whole number may be too large to be scaled in 64 bits.
        let places = if number.contains('.') { DURATION_PLACES } else { 0 };
        match decimal::parse(number, places) {
            Ok(scaled) => Ok(u128::from(scaled) * self.nanoseconds() / 10_u128.pow(places.into())),
            Err(DecimalError::Overflow) => Err(NotationError::TooLarge),
            Err(_) => Err(NotationError::InvalidDuration),
        }
    }
}

impl Display for TimeUnit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format!("{self:?}").to_lowercase())
    }
}

/// Returns whether a duration is written without a unit.
#[must_use]
pub fn is_bare(text: &str) -> bool {
    !text.contains(char::is_alphabetic)
}

/// Parses a duration such as `90s`, `1.5h` or `1h30m`. A number without a unit is in the unit `bare`.
pub fn duration(text: &str, bare: TimeUnit) -> Result<Duration, NotationError> {
    let text = text.trim();
    let text = text.strip_prefix('+').unwrap_or(text);
    let nanoseconds = if is_bare(text) { bare.times(text)? } else { sum_of_parts(text)? };
    let second = TimeUnit::Seconds.nanoseconds();
    let seconds = u64::try_from(nanoseconds / second).map_err(|_| NotationError::TooLarge)?;
    Ok(Duration::new(seconds, (nanoseconds % second) as u32))
}

/// Adds up a sequence of numbers with units, in nanoseconds.
fn sum_of_parts(mut text: &str) -> Result<u128, NotationError> {
    let mut sum = 0_u128;
    while !text.is_empty() {
        let (number, rest) = text.split_at(text.find(char::is_alphabetic).ok_or(NotationError::InvalidDuration)?);
        text = rest.trim_start_matches(char::is_alphabetic);
        let unit = TimeUnit::of_suffix(&rest[..rest.len() - text.len()]).ok_or(NotationError::InvalidDuration)?;
        sum = sum.saturating_add(unit.times(number.trim())?);
    }
    Ok(sum)
}

/// Parses a [`duration`] into a whole number of `unit`, which is also the unit of a bare number.
pub fn whole<T: TryFrom<u128>>(text: &str, unit: TimeUnit) -> Result<T, NotationError> {
    let nanoseconds = duration(text, unit)?.as_nanos();
    if !nanoseconds.is_multiple_of(unit.nanoseconds()) {
        return Err(NotationError::NotWhole(unit));
    }
    T::try_from(nanoseconds / unit.nanoseconds()).map_err(|_| NotationError::TooLarge)
}

/// Returns a parser like [`whole`] that accepts only the numbers in `range`.
pub fn within<T>(unit: TimeUnit, range: RangeInclusive<T>) -> impl Fn(&str) -> Result<T, NotationError> + Clone
where
    T: TryFrom<u128> + PartialOrd + Display + Clone,
{
    move |text| match whole::<T>(text, unit)? {
        number if number < *range.start() => Err(out_of_range("at least", range.start(), unit)),
        number if number > *range.end() => Err(out_of_range("at most", range.end(), unit)),
        number => Ok(number),
    }
}

fn out_of_range(relation: &str, bound: &dyn Display, unit: TimeUnit) -> NotationError {
    let mut text = format!("{relation} {bound} {unit}");
    if bound.to_string() == "1" {
        text.pop();
    }
    NotationError::OutOfRange(text)
}

/// Parses a duration into [`whole`] milliseconds.
pub fn milliseconds<T: TryFrom<u128>>(text: &str) -> Result<T, NotationError> {
    whole(text, TimeUnit::Milliseconds)
}

/// Parses a duration into [`whole`] seconds.
pub fn seconds<T: TryFrom<u128>>(text: &str) -> Result<T, NotationError> {
    whole(text, TimeUnit::Seconds)
}

/// Parses a duration into [`whole`] minutes.
pub fn minutes<T: TryFrom<u128>>(text: &str) -> Result<T, NotationError> {
    whole(text, TimeUnit::Minutes)
}

/// Parses a duration into [`whole`] days.
pub fn days<T: TryFrom<u128>>(text: &str) -> Result<T, NotationError> {
    whole(text, TimeUnit::Days)
}

/// Parses `5d` or `5`. Other units are errors, because their length in working days depends on the plant's calendar.
pub fn working_days<T: TryFrom<u128>>(text: &str) -> Result<T, NotationError> {
    let text = text.trim();
    let number: u128 = text.strip_suffix('d').unwrap_or(text).parse().map_err(|_| NotationError::InvalidWorkingDays)?;
    T::try_from(number).map_err(|_| NotationError::TooLarge)
}

/// Parses a time like [`dates::parse_time`]. A date without a time means 00:00 UTC.
pub fn time(text: &str) -> Result<u64, DateError> {
    let nanoseconds = match dates::parse_time(text) {
        Err(DateError::MissingTime(date)) => dates::parse_time(&format!("{date}T00:00:00Z"))?,
        time => time?,
    };
    // The API reads 0 as "no time given", so the epoch itself becomes 1 ns. No command is that old.
    Ok(nanoseconds.max(1))
}

/// Returns whether text ends in the suffix of a rate.
#[must_use]
pub fn is_rate(text: &str) -> bool {
    split_rate(text).is_some()
}

/// Parses a rate such as `0.1%`, `10bp` or `-1bp` into millionths. A bare number is an error.
pub fn rate<T: TryFrom<i128>>(text: &str) -> Result<T, NotationError> {
    millionths(split_rate(text).ok_or(NotationError::InvalidRate)?)
}

/// Like [`rate`], but a bare number is in millionths.
pub fn rate_or_millionths<T: TryFrom<i128>>(text: &str) -> Result<T, NotationError> {
    millionths(split_rate(text).unwrap_or((text, 0)))
}

/// Like [`rate`], but a bare number is a percentage.
pub fn rate_or_percent<T: TryFrom<i128>>(text: &str) -> Result<T, NotationError> {
    millionths(split_rate(text).unwrap_or((text, PERCENT_PLACES)))
}

/// Splits a rate into its number and the scale of its suffix.
fn split_rate(text: &str) -> Option<(&str, u8)> {
    RATE_SUFFIXES.into_iter().find_map(|(suffix, scale)| Some((text.trim().strip_suffix(suffix)?, scale)))
}

fn millionths<T: TryFrom<i128>>((number, scale): (&str, u8)) -> Result<T, NotationError> {
    let number = number.trim();
    let sign = if number.starts_with('-') { -1 } else { 1 };
    let magnitude = match decimal::parse(number.strip_prefix(['-', '+']).unwrap_or(number), scale) {
        Ok(magnitude) => i128::from(magnitude),
        Err(DecimalError::Overflow) => return Err(NotationError::TooLarge),
        Err(DecimalError::ExcessDigits { scale: 1.. }) => return Err(NotationError::RateTooFine),
        Err(_) => return Err(NotationError::InvalidRate),
    };
    let error = if T::try_from(sign).is_ok() { NotationError::TooLarge } else { NotationError::Negative };
    T::try_from(sign * magnitude).map_err(|_| error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_overrides_the_meaning_of_a_bare_number() {
        let texts = ["90", "+90", " 90s", "2000ms", "15m", "1.5h", "1h 30m", "30d", "1w"];
        assert_eq!(texts.map(seconds::<u32>), [90, 90, 90, 2, 900, 5_400, 5_400, 2_592_000, 604_800].map(Ok));
        assert_eq!(["90", "1h", "120s"].map(minutes::<u16>), [90, 60, 2].map(Ok));
        assert_eq!(duration("7.5", TimeUnit::Hours), Ok(Duration::from_secs(27_000)));
        assert_eq!(seconds("18446744073709551615"), Ok(u64::MAX));
    }

    #[test]
    fn a_duration_is_never_guessed_or_rounded() {
        for text in ["", "d", ".", "-1h", "1h30", "1M", "1y", "1,5h", "1e3", "1µs", "1h-5m", "1 2s"] {
            assert_eq!(seconds::<u32>(text), Err(NotationError::InvalidDuration), "{text}");
        }
        assert_eq!(minutes::<u32>("90s").unwrap_err().to_string(), "must be a whole number of minutes");
        for text in ["50000d", "18446744073709551615w", "18446744073709551616"] {
            assert_eq!(seconds::<u32>(text), Err(NotationError::TooLarge), "{text}");
        }
        assert_eq!(["5", "5d"].map(working_days::<u32>), [5, 5].map(Ok));
        for text in ["24h", "1w", "1w1d", "0.5d"] {
            assert_eq!(working_days::<u32>(text), Err(NotationError::InvalidWorkingDays), "{text}");
        }
    }

    #[test]
    fn a_range_includes_its_bounds() {
        let parse = within(TimeUnit::Seconds, 1..=3_600_u32);
        assert_eq!(["1", "1h"].map(&parse), [1, 3_600].map(Ok));
        assert_eq!(parse("0").unwrap_err().to_string(), "must be at least 1 second");
        assert_eq!(parse("1h1s").unwrap_err().to_string(), "must be at most 3600 seconds");
    }

    #[test]
    fn a_date_means_midnight_in_utc() {
        assert_eq!(["1970-01-02", "1970-01-02T01:00:00+01:00"].map(time), [86_400_000_000_000; 2].map(Ok));
        assert_eq!(time("1970-01-01"), Ok(1));
    }

    #[test]
    fn rates_are_exact_millionths() {
        assert_eq!(["0.1%", "10bp", "10 bp", "-0.5bp"].map(rate::<i32>), [1_000, 1_000, 1_000, -50].map(Ok));
        assert_eq!(["-10", "10%"].map(rate_or_millionths::<i32>), [-10, 100_000].map(Ok));
        assert_eq!(["10", "10bp"].map(rate_or_percent::<u32>), [100_000, 1_000].map(Ok));
        for text in ["10", "", "%", "--1%", "1%%", "1,5%"] {
            assert_eq!(rate::<i32>(text), Err(NotationError::InvalidRate), "{text}");
        }
        assert_eq!(rate_or_millionths::<i32>("0.1"), Err(NotationError::InvalidRate));
        assert_eq!(rate::<u32>("0.001bp"), Err(NotationError::RateTooFine));
        assert_eq!(rate::<u32>("-1%"), Err(NotationError::Negative));
        assert_eq!(rate::<i32>("-1000000%"), Err(NotationError::TooLarge));
    }
}
