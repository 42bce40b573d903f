//! Tests the schedules that calendars give.

use jiff::Timestamp;
use jiff::civil::{date, time};

use super::schedule::{find_zone, fixed_schedule, to_core};
use super::*;
use crate::api::Phase;
use crate::format::enum_name;
use crate::{dates, time_zones};

/// A Friday. Daylight saving time starts in Berlin two days later, and started in Chicago on 2027-03-14.
const NOW: &str = "2027-03-26T10:00:00Z";

fn at(text: &str) -> Timestamp {
    text.parse().expect("a time")
}

fn hours(zone: &str, open: Time, close: Time) -> TradingHours {
    TradingHours {
        open,
        close,
        zone: time_zones::find(zone).expect("a known zone"),
        opening_auction_minutes: 0,
        closing_auction_minutes: 0,
        weekdays: Weekday::Monday.cycle_forward().take(7).collect(),
        holidays: Vec::new(),
    }
}

fn hour(hour: i8) -> Time {
    time(hour, 0, 0, 0)
}

/// Returns hours of 09:00 to 15:00 UTC with a break from 11:00 to 12:00, and auctions of 10 and 5 minutes.
fn with_lunch() -> api::TradingCalendar {
    let hours = hours("UTC", hour(9), hour(15));
    let hours = TradingHours { opening_auction_minutes: 10, closing_auction_minutes: 5, ..hours };
    hours.calendar(&[(hour(11), hour(12))]).expect("valid hours")
}

/// Formats changes as `26 09:00 continuous`, with the day of the month and the time in UTC.
fn lines(changes: &[api::PhaseChange]) -> Vec<String> {
    let line = |change: &api::PhaseChange| {
        let time = dates::format_time_ms(change.time / 1_000_000);
        format!("{} {}", &time[8..16], enum_name(change.phase().as_str_name(), "PHASE"))
    };
    changes.iter().map(line).collect()
}

fn changes(
    calendar: &api::TradingCalendar,
    now: Timestamp,
    last_day: Option<Date>,
) -> Result<Vec<api::PhaseChange>, CalendarError> {
    let zone = find_zone(calendar)?;
    fixed_schedule(&to_core(calendar, &zone, last_day), &zone, now)
}

fn stored(set: &api::SetTradingHours) -> api::Market {
    let schedule_ends_at = set.changes.last().expect("a change").time;
    api::Market { symbol: "X".to_owned(), calendar: set.calendar.clone(), schedule_ends_at, ..api::Market::default() }
}

fn set_until(last_day: Date) -> api::SetTradingHours {
    let edit = CalendarEdit { last_day: Some(last_day), ..CalendarEdit::default() };
    HoursBasis::new(&api::Market::default(), at(NOW)).command(Some(with_lunch()), &edit).expect("valid hours")
}

fn edited(set: &api::SetTradingHours, edit: &CalendarEdit) -> Result<api::SetTradingHours, CalendarError> {
    HoursBasis::new(&stored(set), at(NOW)).command(None, edit)
}

#[test]
fn a_break_halts_the_market_and_the_schedule_starts_in_the_past() {
    let set = set_until(date(2027, 3, 26));
    let expected = [
        "25 23:59 closed",
        "26 08:50 auction",
        "26 09:00 continuous",
        "26 11:00 halted",
        "26 12:00 continuous",
        "26 14:55 auction",
        "26 15:00 closed",
    ];
    assert_eq!(lines(&set.changes), expected);
    assert_eq!(describe(&with_lunch()), "Mon Tue Wed Thu Fri Sat Sun 09:00-11:00, 12:00-15:00 UTC");
}

#[test]
fn a_half_day_moves_the_closing_auction_and_drops_later_periods() {
    let day = date(2027, 3, 26);
    let closing = |close| {
        let edit = CalendarEdit { early_closes: vec![(day, close)], ..CalendarEdit::default() };
        edited(&set_until(day), &edit).map(|set| lines(&set.changes[3..]).join(", "))
    };
    let afternoon = "26 11:00 halted, 26 12:00 continuous, 26 12:55 auction, 26 13:00 closed";
    assert_eq!(closing(hour(13)).as_deref(), Ok(afternoon));
    for close in [hour(11), time(11, 30, 0, 0), hour(12)] {
        assert_eq!(closing(close).as_deref(), Ok("26 10:55 auction, 26 11:00 closed"), "{close}");
    }
    for close in [hour(8), hour(9), time(9, 5, 0, 0), time(12, 3, 0, 0), hour(15)] {
        assert_eq!(closing(close), Err(CalendarError::InvalidEarlyClose(day)), "{close}");
    }
}

#[test]
fn an_overnight_session_belongs_to_the_date_on_which_it_closes() {
    let hours = TradingHours { weekdays: vec![Weekday::Monday], ..hours("America/Chicago", hour(17), hour(16)) };
    let calendar = hours.calendar(&[(hour(23), hour(1))]).expect("valid hours");
    let changes = changes(&calendar, at(NOW), Some(date(2027, 3, 29))).expect("a schedule");
    let expected = ["28 22:00 continuous", "29 04:00 halted", "29 06:00 continuous", "29 21:00 closed"];
    assert_eq!(lines(&changes[1..]), expected);
}

#[test]
fn a_session_keeps_its_local_times_across_daylight_saving_changes() {
    let session = |hours: TradingHours, day: Date| {
        let now = hours.zone.to_timestamp(day.into()).expect("a time");
        changes(&hours.calendar(&[])?, now, Some(day)).map(|changes| lines(&changes[1..]).join(", "))
    };
    let (spring, autumn) = (date(2027, 3, 28), date(2027, 10, 31));
    let night = || hours("Europe/Berlin", hour(22), hour(6));
    assert_eq!(session(night(), spring).as_deref(), Ok("27 21:00 continuous, 28 04:00 closed"));
    assert_eq!(session(night(), autumn).as_deref(), Ok("30 20:00 continuous, 31 05:00 closed"));
    let auction = TradingHours { opening_auction_minutes: 10, ..hours("Europe/Berlin", hour(3), hour(0)) };
    assert_eq!(session(auction, spring).as_deref(), Ok("28 00:50 auction, 28 01:00 continuous, 28 22:00 closed"));
    let early = || hours("Europe/Berlin", time(2, 30, 0, 0), hour(6));
    assert_eq!(session(early(), autumn).as_deref(), Ok("31 00:30 continuous, 31 05:00 closed"));
    assert_eq!(session(early(), spring), Err(CalendarError::SkippedTime(spring.at(2, 30, 0, 0))));
}

#[test]
fn breaks_must_be_apart_and_inside_the_hours() {
    let day = hours("UTC", hour(1), hour(23));
    for breaks in [&[(0, 2)][..], &[(22, 23)], &[(5, 5)], &[(6, 5)], &[(5, 7), (6, 8)], &[(5, 6), (6, 7)]] {
        let times: Vec<_> = breaks.iter().map(|&(start, end)| (hour(start), hour(end))).collect();
        assert_eq!(day.calendar(&times), Err(CalendarError::InvalidBreak), "{breaks:?}");
    }
    let many: Vec<_> = (1..=8).map(|index| (hour(2 * index), hour(2 * index + 1))).collect();
    assert_eq!(day.calendar(&many), Err(CalendarError::TooManyBreaks));

    let calendar = day.calendar(&many[1..]).expect("seven breaks");
    let whole_days = changes(&calendar, at(NOW), None).expect("a shorter schedule");
    assert_eq!(whole_days.len(), 1 + 255 * 16);
    assert_eq!(changes(&calendar, at(NOW), Some(date(2028, 3, 26))), Err(CalendarError::TooManyChanges));
}

#[test]
fn one_holiday_is_added_and_removed_without_changing_the_rest() {
    let (set, today) = (set_until(date(2027, 6, 30)), date(2027, 3, 26));
    let add = CalendarEdit { add_holidays: vec![today, date(2026, 12, 24)], ..CalendarEdit::default() };
    let added = edited(&set, &add).expect("a holiday");
    assert_eq!(added.calendar.as_ref().expect("a calendar").holidays, ["2027-03-26"]);
    assert_eq!(added.changes, [&set.changes[..1], &set.changes[7..]].concat());
    assert_eq!(edited(&added, &add).as_ref(), Ok(&added), "a retry is identical");

    let remove = CalendarEdit { remove_holidays: vec![today], ..CalendarEdit::default() };
    assert_eq!(edited(&added, &remove).as_ref(), Ok(&set));
    assert_eq!(edited(&set, &remove), Err(CalendarError::NotAHoliday(today)));
    assert_eq!(HoursBasis::new(&api::Market::default(), at(NOW)).command(None, &add), Err(CalendarError::NoCalendar));
}

#[test]
fn a_schedule_is_reported_in_its_last_30_days_until_it_is_renewed() {
    let now = schedule::ledger_time(at(NOW)).expect("a time").0;
    let warning = |market: &api::Market| expiry_warning(market, now).unwrap_or_default();
    assert_eq!(warning(&stored(&set_until(date(2027, 4, 25)))), "");
    let set = set_until(date(2027, 4, 24));
    assert!(warning(&stored(&set)).contains("X runs out in 29 days"));
    assert!(warning(&api::Market { schedule_ends_at: 0, ..stored(&set) }).contains("X has run out"));
    assert_eq!(warning(&api::Market { delisted: true, ..stored(&set) }), "");
    assert_eq!(warning(&api::Market::default()), "");

    let renewed = edited(&set, &CalendarEdit { renew: true, ..CalendarEdit::default() });
    assert_eq!(renewed, Ok(set_until(date(2028, 3, 26))));
}

#[test]
fn a_session_that_starts_at_the_previous_close_opens_a_nanosecond_later() {
    let boundary = |hours: TradingHours| {
        let changes = changes(&hours.calendar(&[])?, at(NOW), Some(date(2027, 3, 27)))?;
        let close = 1 + changes[1..].iter().position(|it| it.phase() == Phase::Closed).expect("a close");
        assert_eq!(changes[close + 1].time, changes[close].time + 1);
        Ok::<_, CalendarError>(lines(&changes[close..=close + 1]).join(", "))
    };
    let forex = || hours("America/New_York", hour(17), hour(17));
    assert_eq!(boundary(forex()).as_deref(), Ok("26 21:00 closed, 26 21:00 continuous"));
    assert_eq!(boundary(hours("UTC", hour(0), hour(0))).as_deref(), Ok("27 00:00 closed, 27 00:00 continuous"));
    let auction = TradingHours { opening_auction_minutes: 60, ..hours("UTC", hour(17), hour(16)) };
    assert_eq!(boundary(auction).as_deref(), Ok("26 16:00 closed, 26 16:00 auction"));
    assert_eq!(boundary(TradingHours { opening_auction_minutes: 1, ..forex() }), Err(CalendarError::AuctionOverlaps));
}

#[test]
fn an_early_close_requires_a_trading_day() {
    let (friday, saturday) = (date(2027, 4, 2), date(2027, 4, 3));
    let calendar = api::TradingCalendar { weekdays: vec![4, 5], holidays: vec![friday.to_string()], ..with_lunch() };
    for day in [friday, saturday] {
        let edit = CalendarEdit { early_closes: vec![(day, hour(13))], ..CalendarEdit::default() };
        let result = HoursBasis::new(&api::Market::default(), at(NOW)).command(Some(calendar.clone()), &edit);
        assert_eq!(result, Err(CalendarError::NotATradingDay(day)));
    }
}

/// jiff is the oracle for the ledger's conversion of local times, which uses only a list of offsets.
#[test]
fn the_ledger_opens_at_the_local_time_in_every_year() {
    for name in ["Europe/Berlin", "America/Havana", "Australia/Lord_Howe", "Africa/Casablanca", "Asia/Kathmandu"] {
        for open in [time(0, 30, 0, 0), time(1, 45, 0, 0), time(2, 15, 0, 0)] {
            let hours = hours(name, open, hour(12));
            let calendar = to_core(&hours.calendar(&[]).expect("valid hours"), &hours.zone, None);
            let years =
                [2027, 2038, 2100, 2261].map(|year| date(year, 1, 1).series(jiff::Span::new().days(1)).take(365));
            for local in years.into_iter().flatten().map(|date| date.to_datetime(open)) {
                let mut expected = hours.zone.to_ambiguous_timestamp(local).earlier().expect("a time");
                if hours.zone.to_datetime(expected) != local {
                    expected = hours.zone.following(expected).next().expect("clocks skip the time").timestamp();
                }
                let day = schedule::day(local.date());
                let opens = calendar.changes(day, day).next().expect("a session").at;
                assert_eq!(i128::from(opens.0), expected.as_nanosecond(), "{local} in {name}");
                assert_eq!(calendar.date_at(opens), day);
            }
        }
    }
}
