//! Days and times as people write them: 2026-11-28, 2026-11-28T17:00:00Z.

use chrono::{Datelike as _, NaiveDate};

use crate::store::backup;

/// 1970-01-01, counted in days from 0001-01-01 on, which is the first.
const EPOCH: i32 = 719_163;

/// The date of a day since 1970-01-01; the number of one that no calendar reaches.
#[must_use]
pub fn format(day: i32) -> String {
    let date = day.checked_add(EPOCH).and_then(NaiveDate::from_num_days_from_ce_opt);
    date.map_or_else(|| day.to_string(), |date| date.to_string())
}

/// The day since 1970-01-01 that a date is.
///
/// # Errors
/// When it is none.
pub fn parse(text: &str) -> Result<i32, String> {
    let text = text.trim();
    let date = NaiveDate::parse_from_str(text, "%Y-%m-%d").ok();
    // Other ways to write the same are more often mistakes.
    let date = date.filter(|date| date.to_string() == text);
    date.map(|date| date.num_days_from_ce() - EPOCH).ok_or_else(|| "a date is written as 2026-11-28".to_owned())
}

/// Letters of a date.
const DATE_LENGTH: usize = 10;

/// The time that a text says, in nanoseconds since the Unix epoch: by RFC 3339, or as the command line prints times.
/// Where no zone is named it is UTC.
///
/// # Errors
/// When it is none.
pub fn parse_time(text: &str) -> Result<u64, String> {
    let wrong = || "a time is written as 2026-11-28T17:00:00Z".to_owned();
    let text = text.trim();
    let (date, rest) = text.split_at_checked(DATE_LENGTH).ok_or_else(wrong)?;
    parse(date)?;
    if rest.is_empty() {
        return Err(format!("{date} is a whole day: say the time, too, such as {date}T17:00:00Z"));
    }
    let clock = rest.strip_prefix(['T', 't', ' ']).ok_or_else(wrong)?;
    let clock = clock.strip_suffix("UTC").map_or(clock, str::trim_end);
    let (clock, zone) = clock.split_at(clock.find(['Z', 'z', '+', '-']).unwrap_or(clock.len()));
    let seconds = if clock.matches(':').count() == 1 { ":00" } else { "" };
    let zone = if zone.is_empty() { "Z" } else { zone };
    backup::parse_time(&format!("{date}T{clock}{seconds}{zone}")).map(|time| time.0).ok_or_else(wrong)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_day_reads_back_as_it_is_written() {
        assert_eq!(
            (format(0), format(-1), format(15_512)),
            ("1970-01-01".into(), "1969-12-31".into(), "2012-06-21".into())
        );
        for day in (-200_000..200_000).step_by(17) {
            assert_eq!(parse(&format(day)), Ok(day));
        }
    }

    #[test]
    fn what_is_no_day_is_refused() {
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
    fn a_time_is_utc_unless_it_names_another_zone() {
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
        assert_eq!(parse_time(&crate::cli::table::time(noon + 17_000_000)), Ok(noon + 17_000_000), "as it is printed");
        for (bad, told) in [
            ("2027-01-31", "say the time"),
            ("2027-01-32T12:00:00Z", "a date is"),
            ("2027-01-31T25:00:00Z", "a time is"),
            ("2027-01-31T12:00:00 CET", "a time is"),
            ("12:00", "a time is"),
            ("tomorrow", "a time is"),
        ] {
            let refused = parse_time(bad).expect_err(bad);
            assert!(refused.contains(told), "{bad}: {refused}");
        }
    }
}
