//! Formatting and parsing of times, dates, amounts, ids and API enums.

use std::time::Duration;

use chrono::{DateTime, NaiveDate, NaiveDateTime};
pub use counterfoil_client::amounts::format_percent as percent;
pub use counterfoil_client::dates::format as day;
pub use counterfoil_client::format::{bytes, grouped};
use counterfoil_client::format::{duration, enum_name};
pub use counterfoil_client::id_to_hex as hex;
use counterfoil_client::{amounts, dates, id_from_hex, id_to_bytes, notation};
use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};

/// Nanoseconds per millisecond.
pub const NANOS_PER_MS: u64 = 1_000_000;
/// Milliseconds per day.
pub const DAY_MS: u64 = 86_400_000;

/// The placeholder for a missing value.
pub const PLACEHOLDER: &str = "–";

/// Formats nanoseconds since the Unix epoch as a UTC date and time.
pub fn time(nanoseconds: u64) -> String {
    time_ms(nanoseconds / NANOS_PER_MS)
}

/// Formats milliseconds since the Unix epoch as a UTC date and time.
pub fn time_ms(milliseconds: u64) -> String {
    if milliseconds == 0 { PLACEHOLDER.to_owned() } else { dates::format_time_ms(milliseconds) }
}

/// Formats only the time of day, for recent timestamps.
pub fn clock_ms(milliseconds: u64) -> String {
    format_with(milliseconds, "%H:%M:%S")
}

/// Formats a timestamp as the time of day if it is from today, and with its date otherwise.
pub fn time_short(milliseconds: u64, today: i32) -> String {
    let is_today = i32::try_from(milliseconds / DAY_MS) == Ok(today);
    if is_today { clock_ms(milliseconds) } else { format_with(milliseconds, "%Y-%m-%d %H:%M:%S") }
}

/// Formats milliseconds since the Unix epoch with a `chrono` format string.
pub fn format_with(milliseconds: u64, form: &str) -> String {
    let time = i64::try_from(milliseconds).ok().and_then(DateTime::from_timestamp_millis);
    time.filter(|_| milliseconds > 0).map_or_else(|| PLACEHOLDER.to_owned(), |time| time.format(form).to_string())
}

/// The placeholder text of a time field.
pub const TIME_EXAMPLE: &str = "2026-11-28 17:00";
/// The error message for a time that cannot be parsed.
pub const INVALID_TIME_MESSAGE: &str =
    "Invalid time. Use 2026-11-28 17:00, yesterday 17:00, or 17:00 for today. Times are in UTC.";

/// Parses the UTC or RFC 3339 time of a filter into milliseconds since the Unix epoch.
pub fn parse_time(text: &str) -> Option<u64> {
    parse_time_on(text, today()).or_else(|| Some(notation::time(text).ok()? / NANOS_PER_MS))
}

fn parse_time_on(text: &str, today: i32) -> Option<u64> {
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

/// Returns today's date, in days since 1970-01-01.
pub fn today() -> i32 {
    i32::try_from(machine::unix_ms() / DAY_MS).unwrap_or(i32::MAX)
}

/// Formats a duration given in milliseconds.
pub fn span(milliseconds: u64) -> String {
    duration(Duration::from_millis(milliseconds))
}

/// Parses a command id, given as up to 32 hexadecimal digits or as a UUID, into its 16 bytes.
pub fn parse_hex(text: &str) -> Option<Vec<u8>> {
    id_from_hex(text).map(|id| id_to_bytes(id).to_vec())
}

/// Converts the name of an enum value to words: `ORDER_STATUS_PARTIALLY_FILLED` becomes `partially filled`.
pub fn word(name: &str, prefix: &str) -> String {
    enum_name(name, prefix).replace('-', " ")
}

/// Formats the numeric value of a protobuf enum as words, or as the number if the value is unknown.
macro_rules! describe {
    ($kind:ty, $prefix:literal, $number:expr) => {{
        let number: i32 = $number;
        <$kind>::try_from(number)
            .map_or_else(|_| number.to_string(), |value| $crate::format::word(value.as_str_name(), $prefix))
    }};
}
pub(crate) use describe;

/// Formats an amount of an asset as a decimal with thousands separators.
pub fn amount(amount: impl Into<i128>, asset: &pb::Asset) -> String {
    grouped(&amounts::format(amount, asset.scale))
}

/// Turns the message of a health finding into a sentence.
pub fn sentence(mut message: String) -> String {
    if let Some(first) = message.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    message + "."
}

/// Renders the text of a health finding. Text in backticks (commands and configuration keys) is shown as code.
pub fn with_code(finding: &str) -> Html {
    html! {
        @for (index, text) in finding.split('`').enumerate() {
            @if index % 2 == 0 { (text) } @else { code { (text) } }
        }
    }
}

/// Formats a count with its noun: `1 order`, `2 orders`.
pub fn count(number: usize, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_round_trip() {
        assert_eq!(time(1_798_001_779_448_143_020), "2026-12-23 04:56:19.448");
        assert_eq!(parse_time("2026-12-23 04:56:19.448"), Some(1_798_001_779_448));
        assert_eq!(parse_time("2026-12-23T05:56:19.448+01:00"), Some(1_798_001_779_448));
        assert_eq!(parse_time("2026-12-23T04:56"), parse_time("2026-12-23 04:56:00 UTC"));
        assert_eq!(parse_time("2026-12-23").map(|time| time % DAY_MS), Some(0));
        assert_eq!((parse_time("soon"), time(0).as_str()), (None, PLACEHOLDER));
        let describe = [20_810, 20_811].map(|today| time_short(1_798_001_779_448, today));
        assert_eq!(describe, ["04:56:19", "2026-12-23 04:56:19"]);
        let meant =
            [("4:56", "2026-12-23 04:56"), ("Yesterday 23:59:07", "2026-12-22 23:59:07"), ("today", "2026-12-23")];
        for (short, whole) in meant {
            assert_eq!(parse_time_on(short, 20_810).expect(short), parse_time(whole).expect(whole));
        }
        assert_eq!((day(0), day(20_810)), ("1970-01-01".to_owned(), "2026-12-23".to_owned()));
    }

    #[test]
    fn ids_are_hexadecimal() {
        assert_eq!(parse_hex("a1").map(|id| hex(&id)).as_deref(), Some("000000000000000000000000000000a1"));
        assert_eq!(parse_hex("0f0e0d0c-0b0a-0908-0706-050403020100").map(|id| id[0]), Some(15));
        assert_eq!([parse_hex(""), parse_hex("0"), parse_hex("x1"), parse_hex(&"1".repeat(33))], [const { None }; 4]);
    }
}
