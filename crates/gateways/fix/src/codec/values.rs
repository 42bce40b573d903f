//! Timestamps and exact decimal numbers.

use std::fmt;

use chrono::{DateTime, Datelike as _, NaiveDate, Timelike as _};

use super::digits;

const SECOND: u64 = 1_000_000_000;
const NANOSECOND_PLACES: usize = 9;

/// A UTCTimestamp, in nanoseconds since the Unix epoch. It is displayed in milliseconds, the precision of FIX 4.4.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timestamp(pub u64);

impl Timestamp {
    /// Returns the current time.
    #[must_use]
    pub fn now() -> Self {
        Self(counterfoil_machine::unix_ns())
    }

    /// Parses `YYYYMMDD-HH:MM:SS` with an optional fraction.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (date, time) = text.split_once('-')?;
        let (time, fraction) = time.split_once('.').unwrap_or((time, "0"));
        let &[h1, h2, b':', m1, m2, b':', s1, s2] = time.as_bytes() else { return None };
        let (hour, minute, second) = (digits(&[h1, h2])?, digits(&[m1, m2])?, digits(&[s1, s2])?);
        let padding = NANOSECOND_PLACES.checked_sub(fraction.len())?;
        let nanoseconds = digits(fraction.as_bytes())? * 10_u64.pow(padding as u32);
        let time = ((hour * 60 + minute) * 60 + second) * SECOND + nanoseconds;
        // Second 60 is a leap second.
        Self::parse_date(date)?.0.checked_add(time).filter(|_| hour < 24 && minute < 60 && second <= 60).map(Self)
    }

    /// Parses `YYYYMMDD` as the start of that day in UTC.
    #[must_use]
    pub fn parse_date(text: &str) -> Option<Self> {
        let date = digits(text.as_bytes()).filter(|_| text.len() == "YYYYMMDD".len())? as u32;
        let date = NaiveDate::from_ymd_opt((date / 10_000).cast_signed(), date / 100 % 100, date % 100)?;
        u64::try_from(date.and_hms_opt(0, 0, 0)?.and_utc().timestamp_nanos_opt()?).ok().map(Self)
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = DateTime::from_timestamp_nanos(i64::try_from(self.0).unwrap_or(i64::MAX)).naive_utc();
        // Every message has several times, and padding through `write!` is slow.
        let mut text = *b"00000000-00:00:00.000";
        let date = time.year().unsigned_abs() * 10_000 + time.month() * 100 + time.day();
        let millisecond = time.nanosecond() / 1_000_000;
        for (end, mut number) in
            [(8, date), (11, time.hour()), (14, time.minute()), (17, time.second()), (21, millisecond)]
        {
            for digit in text[..end].iter_mut().rev().take_while(|digit| **digit == b'0') {
                *digit += (number % 10) as u8;
                number /= 10;
            }
        }
        f.write_str(str::from_utf8(&text).expect("the text is ASCII"))
    }
}

/// A number of smallest units, and the number of decimal places.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Decimal(pub i128, pub u32);

impl Decimal {
    /// Parses an unsigned number into smallest units. Returns `None` if that would round or overflow.
    #[must_use]
    pub fn units(text: &str, scale: u32) -> Option<u64> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let fraction = fraction.trim_end_matches('0');
        let padding = scale.checked_sub(u32::try_from(fraction.len()).ok()?)?;
        let scaled = |part: &str, places| match part {
            "" => Some(0),
            _ => digits(part.as_bytes())?.checked_mul(10_u64.checked_pow(places)?),
        };
        scaled(whole, scale)?.checked_add(scaled(fraction, padding)?).filter(|_| !matches!(text, "" | "."))
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(units, scale) = *self;
        if scale == 0 {
            return f.write_str(itoa::Buffer::new().format(units));
        }
        let (sign, units, one) = (if units < 0 { "-" } else { "" }, units.unsigned_abs(), 10_u128.pow(scale));
        write!(f, "{sign}{}.{:0places$}", units / one, units % one, places = scale as usize)
    }
}
