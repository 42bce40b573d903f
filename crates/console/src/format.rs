//! How times, days, ids and the API's enumerations are said.

use chrono::{DateTime, NaiveDate, NaiveDateTime};
use counterfoil_machine as machine;

/// Nanoseconds of a millisecond.
pub const NANOS_PER_MS: u64 = 1_000_000;
/// Milliseconds of a day.
pub const DAY_MS: u64 = 86_400_000;
/// 1970-01-01, counted in days from 0001-01-01 on, which is the first.
const EPOCH: i32 = 719_163;

/// What is said where there is nothing.
pub const NOTHING: &str = "–";

/// Nanoseconds since the Unix epoch as a date and a time, UTC.
pub fn time(nanoseconds: u64) -> String {
    time_ms(nanoseconds / NANOS_PER_MS)
}

/// The same of milliseconds.
pub fn time_ms(milliseconds: u64) -> String {
    in_form(milliseconds, "%Y-%m-%d %H:%M:%S%.3f")
}

/// The time alone, of what happened a moment ago.
pub fn clock_ms(milliseconds: u64) -> String {
    in_form(milliseconds, "%H:%M:%S")
}

/// The time alone of what happened today, and with its date of anything else.
pub fn lately(milliseconds: u64, today: i32) -> String {
    let is_today = i32::try_from(milliseconds / DAY_MS) == Ok(today);
    if is_today { clock_ms(milliseconds) } else { in_form(milliseconds, "%Y-%m-%d %H:%M:%S") }
}

/// Milliseconds since the Unix epoch in a form of `chrono`'s.
pub fn in_form(milliseconds: u64, form: &str) -> String {
    let time = i64::try_from(milliseconds).ok().and_then(DateTime::from_timestamp_millis);
    time.filter(|_| milliseconds > 0).map_or_else(|| NOTHING.to_owned(), |time| time.format(form).to_string())
}

/// What stands in a field for a time while it is empty.
pub const TIME_EXAMPLE: &str = "2026-11-28 17:00";
/// What is said of a time that cannot be read.
pub const TIME_FORMS: &str = "A time is written as 2026-11-28 17:00, as yesterday 17:00, or as 17:00 for today.";

/// The time that a form was filled in with, in milliseconds since the Unix epoch, UTC.
pub fn read_time(text: &str) -> Option<u64> {
    read_time_on(text, today())
}

fn read_time_on(text: &str, today: i32) -> Option<u64> {
    let text = text.trim().trim_end_matches(['Z', 'z']).trim_end_matches("UTC").trim_end();
    let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
    let text = match first.to_ascii_lowercase().as_str() {
        "today" => format!("{} {rest}", day(today)),
        "yesterday" => format!("{} {rest}", day(today.saturating_sub(1))),
        _ if !text.contains('-') && text.contains(':') => format!("{} {text}", day(today)),
        _ => text.to_owned(),
    };
    let text = text.trim_end().replace(' ', "T");
    let forms = ["%Y-%m-%dT%H:%M:%S%.f", "%Y-%m-%dT%H:%M"];
    let time = forms.iter().find_map(|form| NaiveDateTime::parse_from_str(&text, form).ok());
    let midnight = || NaiveDate::parse_from_str(&text, "%Y-%m-%d").ok()?.and_hms_opt(0, 0, 0);
    u64::try_from(time.or_else(midnight)?.and_utc().timestamp_millis()).ok()
}

/// A day since 1970-01-01 as a date.
pub fn day(day: i32) -> String {
    let date = day.checked_add(EPOCH).and_then(NaiveDate::from_num_days_from_ce_opt);
    date.map_or_else(|| day.to_string(), |date| date.to_string())
}

/// Today, in days since 1970-01-01.
pub fn today() -> i32 {
    i32::try_from(machine::unix_ms() / DAY_MS).unwrap_or(i32::MAX)
}

/// A span of time, as roughly as people say it.
pub fn span(milliseconds: u64) -> String {
    let (seconds, minutes, hours) = (milliseconds / 1_000, milliseconds / 60_000, milliseconds / 3_600_000);
    match milliseconds {
        0..1_000 => format!("{milliseconds} ms"),
        1_000..10_000 => format!("{seconds}.{} s", milliseconds % 1_000 / 100),
        10_000..120_000 => format!("{seconds} s"),
        120_000..7_200_000 => format!("{minutes} min"),
        7_200_000..172_800_000 => format!("{hours} h"),
        _ => format!("{} days", hours / 24),
    }
}

/// A size, as people say it.
pub fn bytes(bytes: u64) -> String {
    let units = ["KiB", "MiB", "GiB", "TiB"];
    let (mut tenths, mut unit) = (bytes.saturating_mul(10) / 1_024, 0);
    if bytes < 1_024 {
        return format!("{bytes} bytes");
    }
    while tenths >= 10_240 && unit + 1 < units.len() {
        (tenths, unit) = (tenths / 1_024, unit + 1);
    }
    format!("{}.{} {}", tenths / 10, tenths % 10, units[unit])
}

/// An id of the client's own.
pub fn hex(id: &[u8]) -> String {
    use std::fmt::Write as _;
    id.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}

/// The 16 bytes that up to 32 hexadecimal digits mean, or a UUID.
pub fn read_hex(text: &str) -> Option<Vec<u8>> {
    let digits: String = text.trim().chars().filter(|letter| *letter != '-').collect();
    let is_hex = (1..=32).contains(&digits.len()) && digits.chars().all(|digit| digit.is_ascii_hexdigit());
    let id = u128::from_str_radix(&digits, 16).ok().filter(|id| is_hex && *id != 0)?;
    Some(id.to_be_bytes().to_vec())
}

/// The name of an enumeration's value without its prefix: `ORDER_STATUS_PARTIALLY_FILLED` is `partially filled`.
pub fn word(name: &str, prefix: &str) -> String {
    name.strip_prefix(prefix).unwrap_or(name).trim_start_matches('_').to_ascii_lowercase().replace('_', " ")
}

/// Says a value of an enumeration that came as its number.
macro_rules! said {
    ($kind:ty, $prefix:literal, $number:expr) => {{
        let number: i32 = $number;
        <$kind>::try_from(number)
            .map_or_else(|_| number.to_string(), |value| $crate::format::word(value.as_str_name(), $prefix))
    }};
}
pub(crate) use said;

/// So many of something: `1 order`, `2 orders`.
pub fn count(number: usize, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_read_back_as_they_are_said() {
        assert_eq!(time(1_798_001_779_448_143_020), "2026-12-23 04:56:19.448");
        assert_eq!(read_time("2026-12-23 04:56:19.448"), Some(1_798_001_779_448));
        assert_eq!(read_time("2026-12-23T04:56"), read_time("2026-12-23 04:56:00 UTC"));
        assert_eq!(read_time("2026-12-23").map(|time| time % DAY_MS), Some(0));
        assert_eq!((read_time("soon"), time(0).as_str()), (None, NOTHING));
        let said = [20_810, 20_811].map(|today| lately(1_798_001_779_448, today));
        assert_eq!(said, ["04:56:19", "2026-12-23 04:56:19"]);
        let meant =
            [("4:56", "2026-12-23 04:56"), ("Yesterday 23:59:07", "2026-12-22 23:59:07"), ("today", "2026-12-23")];
        for (short, whole) in meant {
            assert_eq!(read_time_on(short, 20_810).expect(short), read_time(whole).expect(whole));
        }
        assert_eq!((day(0), day(20_810)), ("1970-01-01".to_owned(), "2026-12-23".to_owned()));
    }

    #[test]
    fn spans_and_sizes_are_said_roughly() {
        let said = [37, 1_250, 12_000, 180_000, 10_800_000, 260_000_000].map(span);
        assert_eq!(said, ["37 ms", "1.2 s", "12 s", "3 min", "3 h", "3 days"]);
        assert_eq!([5, 2_048, 5 << 20, 3 << 40].map(bytes), ["5 bytes", "2.0 KiB", "5.0 MiB", "3.0 TiB"]);
    }

    #[test]
    fn ids_are_hexadecimal() {
        assert_eq!(read_hex("a1").map(|id| hex(&id)).as_deref(), Some("000000000000000000000000000000a1"));
        assert_eq!(read_hex("0f0e0d0c-0b0a-0908-0706-050403020100").map(|id| id[0]), Some(15));
        assert_eq!([read_hex(""), read_hex("0"), read_hex("x1"), read_hex(&"1".repeat(33))], [const { None }; 4]);
    }
}
