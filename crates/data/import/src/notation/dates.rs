//! Parses dates in regional formats, such as `2024-01-31`, `31.1.2024`, `01/31/2024` and `31 Jan 2024`.
//!
//! The order of day and month is inferred from the file's dates that can be read in only one way. If there are none,
//! an ambiguous date is an error. Dates that require different orders are an error too. A time of day is ignored: an
//! entry counts on the date that the file shows.

use counterfoil_client::dates;
use counterfoil_vocabulary::types::{Day, Timestamp};

use crate::notation::vocabulary::{self, WORDS};

const ORDERS: [DateOrder; 3] = [DateOrder::DayFirst, DateOrder::MonthFirst, DateOrder::YearFirst];
/// The number of years after the current one that a two-digit year can mean. Later years belong to the past century.
const YEARS_AHEAD_MAX: u32 = 10;
/// The length of the shortest abbreviation of a month.
const MONTH_LETTERS_MIN: usize = 3;

/// The date format of one file.
#[derive(Debug, Clone, Copy)]
pub struct DateStyle {
    specified: Option<DateOrder>,
    inferred: Option<DateOrder>,
    /// The last of the 100 years that a two-digit year can mean.
    last_year: u32,
}

impl DateStyle {
    /// Infers the format from a file's dates and their lines. Fails with a line and a reason if two dates require
    /// different orders.
    pub fn of<'a>(
        specified: Option<DateOrder>,
        today: i32,
        texts: impl Iterator<Item = (usize, &'a str)>,
    ) -> Result<Self, (usize, String)> {
        let year = dates::format(today).split('-').next().and_then(|year| year.parse::<u32>().ok());
        let style = Self { specified, inferred: None, last_year: year.unwrap_or_default() + YEARS_AHEAD_MAX };
        let mut evidence = texts.filter_map(|(line, text)| Some((line, text, style.only_order(text)?)));
        let Some((first_line, first_text, order)) = evidence.next() else { return Ok(style) };
        let Some((line, text, other)) = evidence.find(|(.., other)| *other != order) else {
            return Ok(Self { inferred: (order != DateOrder::YearFirst).then_some(order), ..style });
        };
        let [order, other] = [order, other].map(describe);
        let reason = format!(
            "{text:?} has the order {other}, but {first_text:?} on line {first_line} has the order {order}: write all \
             dates in the same order"
        );
        Err((line, reason))
    }

    /// Returns the remark that states how two-digit years are interpreted.
    pub fn century_remark(self) -> String {
        format!("two-digit years are read as {} to {}", self.last_year.saturating_sub(99), self.last_year)
    }

    /// Parses one of the file's dates into days since 1970-01-01.
    pub fn read(self, text: &str) -> Result<i32, String> {
        let invalid = || format!("{text:?} is not a valid date such as 2024-01-31");
        let parts = split(text).ok_or_else(invalid)?;
        let order = match parts {
            [month, ..] if !is_number(month) => Some(DateOrder::MonthFirst),
            [year, ..] if year.len() == 4 => Some(DateOrder::YearFirst),
            [_, month, year] if !is_number(month) && year.len() == 4 => Some(DateOrder::DayFirst),
            [_, month, _] if !is_number(month) => {
                self.specified.filter(|order| *order == DateOrder::YearFirst).or(Some(DateOrder::DayFirst))
            }
            [_, _, year] if year.len() == 4 => self.specified.or(self.inferred),
            _ => self.specified,
        };
        if let Some(order) = order {
            return self.day(parts, order).ok_or_else(|| match self.specified {
                Some(specified) if specified == order => {
                    format!("{text:?} is not a valid date in the order {} (from --date-order)", describe(order))
                }
                _ => invalid(),
            });
        }
        let readings: Vec<i32> = ORDERS.into_iter().filter_map(|order| self.day(parts, order)).collect();
        let first = *readings.first().ok_or_else(invalid)?;
        let Some(other) = readings.into_iter().find(|other| *other != first) else { return Ok(first) };
        let [first, other] = [first, other].map(dates::format);
        Err(format!("{text:?} can be {first} or {other}: specify --date-order dmy, mdy or ymd"))
    }

    /// Returns the order of day, month and year if a numeric date is valid in only one order. A date that starts with a
    /// four-digit year can appear in any file, so it is no evidence of the file's order.
    fn only_order(self, text: &str) -> Option<DateOrder> {
        let parts = split(text).filter(|parts| parts[0].len() <= 2 && parts.iter().all(|part| is_number(part)))?;
        let mut valid = ORDERS.into_iter().filter(|order| self.day(parts, *order).is_some());
        valid.next().filter(|_| valid.next().is_none())
    }

    fn day(self, [first, second, third]: [&str; 3], order: DateOrder) -> Option<i32> {
        let (year, month, day) = match order {
            DateOrder::DayFirst => (third, second, first),
            DateOrder::MonthFirst => (third, first, second),
            DateOrder::YearFirst => (first, second, third),
        };
        let number = |text: &str| text.parse::<u32>().ok().filter(|_| is_number(text));
        let year = match (year.len(), number(year)?) {
            (2, year) => self.last_year - self.last_year.checked_sub(year)? % 100,
            (4, year @ 1000..) => year,
            _ => return None,
        };
        let day = number(day).filter(|_| day.len() <= 2)?;
        dates::parse(&format!("{year}-{:02}-{day:02}", number(month).or_else(|| month_by_name(month))?)).ok()
    }
}

/// Returns the month that a name or an abbreviation means in all languages that have it.
fn month_by_name(text: &str) -> Option<u32> {
    let name = vocabulary::folded(text);
    if name.len() < MONTH_LETTERS_MIN || !text.chars().all(char::is_alphabetic) {
        return None;
    }
    let months = vocabulary::groups(&WORDS["month_names"]).flat_map(|names| (1..).zip(names.split(' ')));
    let mut numbers = months.filter(|it| it.1.starts_with(&name)).map(|it| it.0);
    numbers.next().filter(|first| numbers.all(|other| other == *first))
}

/// Returns the current UTC date in days since 1970-01-01.
pub fn today() -> i32 {
    Day::of(Timestamp(counterfoil_machine::unix_ns())).0
}

/// Returns whether a text has the form of a date, even of an invalid one. A title such as "January 2024" does not.
pub fn looks_like_date(text: &str) -> bool {
    split(text).is_some_and(|parts| parts.iter().filter(|part| is_number(part)).count() >= 2)
}

/// Returns whether a date omits the century.
pub fn has_two_digit_year(text: &str) -> bool {
    split(text).is_some_and(|parts| !parts.iter().any(|part| part.len() == 4 && is_number(part)))
}

fn describe(order: DateOrder) -> &'static str {
    match order {
        DateOrder::DayFirst => "day-month-year",
        DateOrder::MonthFirst => "month-day-year",
        DateOrder::YearFirst => "year-month-day",
    }
}

fn is_number(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns the three parts of a date, without its time of day.
fn split(text: &str) -> Option<[&str; 3]> {
    let date = match text.split_once(':') {
        Some((before, _)) => before.trim_end_matches(|it: char| it.is_ascii_digit()).strip_suffix([' ', 'T'])?,
        None => text,
    };
    if date.len() == "YYYYMMDD".len() && is_number(date) {
        return Some([&date[..4], &date[4..6], &date[6..]]);
    }
    let mut parts =
        date.split(['-', '/', '.', ',', ' ']).filter(|part| !["", "de"].contains(part)).map(without_ordinal);
    let first = [parts.next()?, parts.next()?, parts.next()?];
    parts.next().is_none().then_some(first)
}

/// Turns `1st` into `1`.
fn without_ordinal(text: &str) -> &str {
    let number = ["st", "nd", "rd", "th"].iter().find_map(|suffix| text.strip_suffix(suffix));
    number.filter(|it| it.parse::<u8>().is_ok()).unwrap_or(text)
}

/// The order of the numbers in a date such as `01/02/24`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DateOrder {
    /// Day, month, year.
    DayFirst,
    /// Month, day, year.
    MonthFirst,
    /// Year, month, day.
    YearFirst,
}

/// Returns the days that a text can mean, without evidence from other dates.
pub fn readings(text: &str, specified: Option<DateOrder>) -> Vec<i32> {
    if !looks_like_date(text) {
        return Vec::new();
    }
    let read = |order| DateStyle::of(specified.or(Some(order)), today(), std::iter::empty()).ok()?.read(text).ok();
    [DateOrder::DayFirst, DateOrder::MonthFirst].into_iter().filter_map(read).collect()
}

/// Returns the last day of a month such as `03/2027` or `Jan 2027`. In `Jan-27`, the number could also be a day, so
/// that form requires `has_short_years`.
pub fn end_of_month(text: &str, has_short_years: bool) -> Option<i32> {
    let (first, second) = text.trim_end_matches('-').split_once(['-', '/', '.', ' '])?;
    let is_year_first = second.starts_with(char::is_alphabetic) || first.parse::<u32>().is_ok_and(|it| it > 12);
    let (year, month) = if is_year_first { (first, second) } else { (second, first) };
    let year = match year.parse::<u32>().ok()? {
        year @ 1900..=9999 => year,
        year @ 13..=99 if has_short_years => 2000 + year,
        _ => return None,
    };
    let read = |day| readings(&format!("{day}-{month}-{year}"), Some(DateOrder::DayFirst)).first().copied();
    (28..=31).rev().filter(|_| month.chars().all(char::is_alphanumeric)).find_map(read)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, others: &[&str], order: Option<DateOrder>) -> Result<String, String> {
        let today = dates::parse("2026-06-15").expect("a date");
        let style = DateStyle::of(order, today, (1..).zip(others.iter().copied().chain([text])));
        style.map_err(|(line, reason)| format!("line {line}: {reason}"))?.read(text).map(dates::format)
    }

    #[test]
    fn unambiguous_dates_require_no_option() {
        for text in [
            "2024-01-31",
            "2024/1/31",
            "20240131",
            "31.01.2024",
            "1/31/2024",
            "31 Jan 2024",
            "31-JAN-24",
            "January 31, 2024",
            "2024-01-31T23:30:00-05:00",
            "1/31/2024 9:05 PM",
        ] {
            assert_eq!(read(text, &[], None).as_deref(), Ok("2024-01-31"), "{text}");
        }
        assert_eq!(read("02/02/2024", &[], None).as_deref(), Ok("2024-02-02"));
    }

    #[test]
    fn the_order_comes_from_the_option_or_from_other_dates() {
        assert_eq!(read("01/02/2024", &["13/02/2024"], None).as_deref(), Ok("2024-02-01"));
        assert_eq!(read("01/02/2024", &["02/13/2024"], None).as_deref(), Ok("2024-01-02"));
        assert_eq!(read("01/02/99", &[], Some(DateOrder::MonthFirst)).as_deref(), Ok("1999-01-02"));
        assert_eq!(read("01/02/03", &[], Some(DateOrder::YearFirst)).as_deref(), Ok("2001-02-03"));
        for (text, others) in [("01/02/2024", &[][..]), ("13/02/24", &[])] {
            assert!(read(text, others, None).is_err_and(|error| error.contains("--date-order")), "{text} {others:?}");
        }
    }

    #[test]
    fn two_digit_years_are_at_most_ten_years_ahead() {
        for (year, expected) in [("00", 2000), ("36", 2036), ("37", 1937), ("68", 1968), ("69", 1969)] {
            let date = read(&format!("31/12/{year}"), &[], Some(DateOrder::DayFirst));
            assert_eq!(date, Ok(format!("{expected}-12-31")));
        }
        let texts = ["31/12/68", "1 June 24", "1 June 2024", "20240601", ""];
        assert_eq!(texts.map(has_two_digit_year), [true, true, false, false, false]);
    }

    #[test]
    fn conflicting_orders_are_an_error_with_both_lines() {
        for (first, second) in [("13/01/2024", "01/14/2024"), ("12/31/98", "31/12/98"), ("98/12/31", "13.1.1999")] {
            for order in [None, Some(DateOrder::DayFirst)] {
                let error = read(second, &[first, "2024-01-31"], order).expect_err(second);
                assert!(error.starts_with("line 3: ") && error.contains(&format!("{first:?} on line 1")), "{error}");
            }
        }
        assert_eq!(read("13/01/2024", &["2024-01-14", "Jan 15, 2024"], None).as_deref(), Ok("2024-01-13"));
    }

    #[test]
    fn invalid_dates_are_errors() {
        for text in
            ["", "45322", "2023-02-29", "2024-13-01", "1/2", "1/2/3/4", "1 Ju 2024", "éééé-1-1", "9:30", "+1/2/2024"]
        {
            assert!(read(text, &[], None).is_err_and(|error| error.contains("not a valid date")), "{text}");
        }
        assert!(read("13/02/2024", &[], Some(DateOrder::MonthFirst)).is_err());
    }
}
