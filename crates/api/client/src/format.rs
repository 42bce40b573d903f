//! Human-readable durations, sizes, numbers and enum values. See [`crate::amounts`] and [`crate::dates`] for amounts and
//! timestamps.

use std::borrow::Cow;
use std::time::Duration;

pub use counterfoil_proto::text::escape_hidden;

/// Characters that make a spreadsheet evaluate a cell as a formula when they start it (OWASP, "CSV injection").
const FORMULA_SIGNS: [char; 6] = ['=', '+', '-', '@', '\t', '\r'];

/// Prepares text for a CSV cell: text that a spreadsheet would evaluate as a formula gets a leading apostrophe.
#[must_use]
pub fn csv_text(text: &str) -> Cow<'_, str> {
    if text.starts_with(FORMULA_SIGNS) { format!("'{text}").into() } else { text.into() }
}

/// Formats a duration with 2 or 3 significant digits, such as `1.5 ms`, `12 s` or `3 days`.
#[must_use]
pub fn duration(duration: Duration) -> String {
    let seconds = duration.as_secs();
    match duration.as_micros() {
        0 => "0 ms".to_owned(),
        micros @ 1..1_000 => format!("{micros} µs"),
        1_000..10_000 => format!("{:.1} ms", duration.as_secs_f64() * 1e3),
        10_000..1_000_000 => format!("{} ms", duration.as_millis()),
        _ if seconds < 10 => format!("{seconds}.{} s", duration.subsec_millis() / 100),
        _ if seconds < 120 => format!("{seconds} s"),
        _ if seconds < 7_200 => format!("{} min", seconds / 60),
        _ if seconds < 172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} days", seconds / 86_400),
    }
}

/// Formats the difference between two clocks, given in milliseconds. Unlike [`duration`], it rounds to the nearest
/// unit, because a measured offset of 8 h may be a few milliseconds short.
#[must_use]
pub fn clock_offset(milliseconds: u64) -> String {
    let unit = match milliseconds / 1_000 {
        0 => 1,
        1..10 => 100,
        10..120 => 1_000,
        120..7_200 => 60_000,
        7_200..172_800 => 3_600_000,
        _ => 86_400_000,
    };
    duration(Duration::from_millis(milliseconds.saturating_add(unit / 2) / unit * unit))
}

/// Formats a size in binary units, rounded down. Values below 10 get one decimal place: `3.5 GiB`, `80 GiB`.
#[must_use]
pub fn bytes(bytes: u64) -> String {
    const UNITS: [&str; 4] = ["KiB", "MiB", "GiB", "TiB"];
    if bytes < 1_024 {
        return format!("{bytes} bytes");
    }
    let (mut tenths, mut unit) = (bytes.saturating_mul(10) / 1_024, 0);
    while tenths >= 10_240 && unit + 1 < UNITS.len() {
        (tenths, unit) = (tenths / 1_024, unit + 1);
    }
    let (whole, unit) = (tenths / 10, UNITS[unit]);
    if whole < 10 { format!("{whole}.{} {unit}", tenths % 10) } else { format!("{whole} {unit}") }
}

/// Adds thousands separators to a decimal number, and replaces a leading hyphen with a minus sign (U+2212).
#[must_use]
pub fn grouped(number: &str) -> String {
    let (sign, number) = number.strip_prefix('-').map_or(("", number), |number| ("−", number));
    let (whole, fraction) = number.split_at(number.find('.').unwrap_or(number.len()));
    let mut text = sign.to_owned();
    for (index, digit) in whole.char_indices() {
        if index > 0 && (whole.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text + fraction
}

/// Converts the name of a protobuf enum value to kebab case without its prefix: `ORDER_STATUS_PARTIALLY_FILLED`
/// becomes `partially-filled`.
#[must_use]
pub fn enum_name(name: &str, prefix: &str) -> String {
    name.strip_prefix(prefix).unwrap_or(name).trim_start_matches('_').to_ascii_lowercase().replace('_', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_use_the_largest_useful_unit() {
        assert_eq!([0, 250, 1_990].map(Duration::from_micros).map(duration), ["0 ms", "250 µs", "2.0 ms"]);
        let formatted = [37, 1_250, 12_000, 180_000, 10_800_000, 260_000_000].map(Duration::from_millis).map(duration);
        assert_eq!(formatted, ["37 ms", "1.2 s", "12 s", "3 min", "3 h", "3 days"]);
    }

    #[test]
    fn clock_offsets_are_rounded_to_the_nearest_unit() {
        let formatted = [501, 1_999, 119_999, 3_599_999, 28_799_999, 28_800_001, 31_535_999_999].map(clock_offset);
        assert_eq!(formatted, ["501 ms", "2.0 s", "2 min", "60 min", "8 h", "8 h", "365 days"]);
    }

    #[test]
    fn sizes_use_binary_units() {
        let formatted = [5, 2_048, 5 << 20, 80 << 30, 3 << 40].map(bytes);
        assert_eq!(formatted, ["5 bytes", "2.0 KiB", "5.0 MiB", "80 GiB", "3.0 TiB"]);
    }

    #[test]
    fn only_the_integer_part_is_grouped() {
        assert_eq!(["100", "1000", "-1234567.8901"].map(grouped), ["100", "1,000", "−1,234,567.8901"]);
    }

    #[test]
    fn enum_names_lose_their_prefix() {
        assert_eq!(enum_name("ORDER_STATUS_PARTIALLY_FILLED", "ORDER_STATUS"), "partially-filled");
    }
}
