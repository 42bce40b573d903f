//! `ctl market hours`: sets, edits and shows a market's calendar.

use jiff::civil::{Date, Time, Weekday};
use jiff::tz::TimeZone;

use super::market_display::{print_hours, show, warn_of_expiry};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, warn, warn_of_past_dates, warn_of_reset, words};
use crate::cli::table::time;
use crate::client::api::{self, command::Body};
use crate::client::calendar::{self, CalendarEdit, CalendarError, HoursBasis, TradingHours};
use crate::client::dates::{self, DateError};
use crate::client::{notation, time_zones};
use crate::core::rules::RUNNING_CALENDARS_SINCE;

#[derive(Debug, clap::Args)]
// clap does not enforce `requires = "open"` if an option that conflicts with --open is present.
#[command(
    group = clap::ArgGroup::new("new_hours")
        .args(["close", "breaks", "zone", "opening_auction", "closing_auction", "days", "holiday"])
        .multiple(true)
        .conflicts_with_all(["add_holiday", "remove_holiday", "remove_early_close", "remove_session", "renew"])
)]
pub struct Args {
    /// Market symbol or id. With no options, the command shows the market's calendar (its hours and holidays) and its
    /// schedule (the upcoming phase changes computed from the calendar)
    market: String,
    /// Opening time, such as 09:00. If it is after --close, the session is overnight and opens on the day before. If
    /// it equals --close, the session lasts 24 hours
    #[arg(long, value_name = "HH:MM", value_parser = clock, requires = "close")]
    open: Option<Time>,
    /// Closing time, such as 17:30. Setting --open and --close replaces the whole stored calendar, including its breaks
    /// and holidays
    #[arg(long, value_name = "HH:MM", value_parser = clock, requires = "open")]
    close: Option<Time>,
    /// Break during which the market is halted, such as 11:30-12:30 (repeatable)
    #[arg(long = "break", value_name = "HH:MM-HH:MM", value_parser = pause, value_delimiter = ',', requires = "open")]
    breaks: Vec<(Time, Time)>,
    /// Time zone of all times and dates, such as Europe/Berlin
    #[arg(long, default_value = "UTC", value_parser = zone, requires = "open")]
    zone: TimeZone,
    /// Duration of the auction before the opening time, such as 5m; a bare number is in minutes [default: none]
    #[arg(long, value_name = "DURATION", value_parser = notation::minutes::<u16>)]
    #[arg(default_value_t = 0, hide_default_value = true, requires = "open")]
    opening_auction: u16,
    /// Duration of the auction before the closing time, such as 5m; a bare number is in minutes [default: none]
    #[arg(long, value_name = "DURATION", value_parser = notation::minutes::<u16>)]
    #[arg(default_value_t = 0, hide_default_value = true, requires = "open")]
    closing_auction: u16,
    /// Trading days of the week, comma-separated. An overnight session belongs to the day on which it closes
    #[arg(long, value_delimiter = ',', value_parser = weekday, default_value = "mon,tue,wed,thu,fri", requires = "open")]
    days: Vec<Weekday>,
    /// Date on which the market stays closed, such as 2027-01-01 (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', requires = "open")]
    holiday: Vec<Date>,
    /// Date and time of an early close, such as 2027-12-24=13:00. Without --open, it is added to the stored calendar
    /// (repeatable)
    #[arg(long, value_name = "DATE=HH:MM", value_parser = early_close, value_delimiter = ',', conflicts_with = "none")]
    early_close: Vec<(Date, Time)>,
    /// Add a holiday (YYYY-MM-DD) to the stored calendar (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', conflicts_with_all = ["open", "none"])]
    add_holiday: Vec<Date>,
    /// Remove a holiday (YYYY-MM-DD) from the stored calendar (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', conflicts_with_all = ["open", "none"])]
    remove_holiday: Vec<Date>,
    /// Remove the early close on this date (YYYY-MM-DD) from the stored calendar (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', conflicts_with_all = ["open", "none"])]
    remove_early_close: Vec<Date>,
    /// One-off session that replaces the usual hours of a date, even on a weekend or a holiday, such as
    /// 2027-11-06=18:00-19:00. Without --open, it is added to the stored calendar (repeatable, also for one date)
    #[arg(long, value_name = "DATE=HH:MM-HH:MM", value_parser = session, value_delimiter = ',', conflicts_with = "none")]
    session: Vec<(Date, Time, Time)>,
    /// Remove the one-off session on this date (YYYY-MM-DD) from the stored calendar (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', conflicts_with_all = ["open", "none"])]
    remove_session: Vec<Date>,
    /// Remove the stored calendar's last date, and reload its time zone's rules
    #[arg(long, conflicts_with_all = ["open", "none", "until"])]
    renew: bool,
    /// Last trading date (YYYY-MM-DD), after which the market stays closed [default: none for new hours,
    /// otherwise unchanged]
    #[arg(long, value_name = "DATE", value_parser = date)]
    until: Option<Date>,
    /// Remove the schedule and the calendar. The phase then changes only manually or through a price band auction
    #[arg(long, conflicts_with_all = ["open", "until"])]
    none: bool,
    #[command(flatten)]
    key: Key,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

fn zone(text: &str) -> Result<TimeZone, String> {
    time_zones::find(text).ok_or_else(|| "expected a time zone name such as Europe/Berlin".to_owned())
}

fn clock(text: &str) -> Result<Time, String> {
    Time::strptime("%H:%M", text).map_err(|_| "expected a time of day such as 09:00".to_owned())
}

fn pause(text: &str) -> Result<(Time, Time), String> {
    let (start, end) = text.split_once('-').ok_or("expected a start and an end such as 11:30-12:30")?;
    Ok((clock(start)?, clock(end)?))
}

fn early_close(text: &str) -> Result<(Date, Time), String> {
    let (day, close) = text.split_once('=').ok_or("expected a date and a time such as 2027-12-24=13:00")?;
    Ok((date(day).map_err(|error| error.to_string())?, clock(close)?))
}

fn session(text: &str) -> Result<(Date, Time, Time), String> {
    let (day, hours) = text.split_once('=').ok_or("expected a date and hours such as 2027-11-06=18:00-19:00")?;
    let (open, close) = pause(hours)?;
    Ok((date(day).map_err(|error| error.to_string())?, open, close))
}

fn date(text: &str) -> Result<Date, DateError> {
    // The month and the day may have one digit, but the year must have four.
    let text = text.trim().split('-').map(|part| format!("{part:0>2}")).collect::<Vec<_>>().join("-");
    dates::parse(&text)?;
    text.parse().map_err(|_| DateError::InvalidDate)
}

fn weekday(text: &str) -> Result<Weekday, String> {
    let is_named = |day: &Weekday| {
        let name = format!("{day:?}");
        name.eq_ignore_ascii_case(text) || name[..3].eq_ignore_ascii_case(text)
    };
    Weekday::Monday.cycle_forward().take(7).find(is_named).ok_or_else(|| "expected a day such as mon".to_owned())
}

pub async fn run(context: &mut Context, args: Args) -> Result<(), CliError> {
    let dates = [&args.add_holiday, &args.remove_holiday, &args.remove_early_close, &args.remove_session];
    let has_dates =
        dates.iter().any(|dates| !dates.is_empty()) || !args.early_close.is_empty() || !args.session.is_empty();
    if !(has_dates || args.open.is_some() || args.until.is_some() || args.renew || args.none) {
        return show(context, &args.market, args.fresh.consistency(), print_hours).await;
    }
    let market = context.names.get_market(&args.market, None).await?.market.unwrap_or_default();
    let basis = HoursBasis::load(&context.client, &market, args.key.id()).await?;
    let level = context.client.get_status(api::GetStatusRequest::default()).await?.feature_level;
    let body = match args.none {
        true => {
            let clear = context.cleared_all(true);
            Body::SetTradingHours(Box::new(api::SetTradingHours {
                market_id: market.market_id,
                clear,
                ..Default::default()
            }))
        }
        false => command(&args, &basis, level).map_err(usage_error)?,
    };
    let dropped = dropped_dates(&args, &body);
    let replacement = match &body {
        Body::SetTradingHours(set) if args.open.is_some() => set.calendar.clone(),
        _ => None,
    };
    match body {
        // Level 2 has only plain schedules, which would start a break but never end it.
        Body::SetTradingHours(set) if level < 3 && args.breaks.is_empty() => {
            let schedule = calendar::as_schedule(*set, basis.now());
            let first = schedule.changes.first().map(|change| time(change.time));
            context.execute(args.key, Body::SetMarketSchedule(schedule)).await?;
            if let Some(first) = first {
                warn(&format!("{} is {} until {first}", market.symbol, words::phase(market.phase)));
            }
        }
        body => context.execute(args.key, body).await?,
    }
    warn_of_past_dates(&dropped);
    if let Some((old, new)) = market.calendar.as_ref().zip(replacement.as_ref()) {
        for ((option, old), (_, new)) in settings(old).into_iter().zip(settings(new)) {
            warn_of_reset(option, &old, &new);
        }
    }
    // The command has succeeded, so a failure of this read is not an error.
    if let Ok(response) = context.names.get_market(&args.market, None).await {
        response.market.iter().for_each(warn_of_expiry);
    }
    Ok(())
}

/// Returns each option that new hours may omit, with its value in a calendar.
fn settings(hours: &api::TradingCalendar) -> [(&'static str, String); 9] {
    let names = (1..).zip(["mon", "tue", "wed", "thu", "fri", "sat", "sun"]);
    let days: Vec<_> = names.filter(|(number, _)| hours.weekdays.contains(number)).map(|(_, name)| name).collect();
    let breaks = (hours.periods.len() > 1).then(|| format!("between the periods of {}", calendar::describe(hours)));
    let early_closes: Vec<_> = hours.early_closes.iter().map(calendar::describe_early_close).collect();
    let sessions: Vec<_> = hours.one_off_sessions.iter().map(calendar::describe_one_off_session).collect();
    [
        ("--zone", hours.zone.clone()),
        ("--days", days.join(",")),
        ("--break", breaks.unwrap_or_default()),
        ("--opening-auction", format!("{}m", hours.opening_auction_minutes)),
        ("--closing-auction", format!("{}m", hours.closing_auction_minutes)),
        ("--holiday", hours.holidays.join(",")),
        ("--early-close", early_closes.join(", ")),
        ("--session", sessions.join("; ")),
        ("--until", hours.last_date.clone()),
    ]
}

/// Returns the past dates that the client omitted from a fixed schedule. The command's result cannot list them.
fn dropped_dates(args: &Args, body: &Body) -> Vec<String> {
    let Body::SetTradingHours(set) = body else { return Vec::new() };
    let Some(sent) = &set.calendar else { return Vec::new() };
    let holidays = args.holiday.iter().chain(&args.add_holiday).filter(|day| !args.remove_holiday.contains(day));
    let closes = args.early_close.iter().map(|early| &early.0).filter(|day| !args.remove_early_close.contains(day));
    let added = holidays.chain(closes).map(ToString::to_string);
    added.filter(|day| !sent.holidays.contains(day) && sent.early_closes.iter().all(|it| it.date != *day)).collect()
}

/// Returns the command that sets the new hours, or that changes the stored calendar if no hours are given.
fn command(args: &Args, basis: &HoursBasis, level: u32) -> Result<Body, CalendarError> {
    let hours = args.open.zip(args.close).map(|(open, close)| TradingHours {
        open,
        close,
        zone: args.zone.clone(),
        opening_auction_minutes: args.opening_auction,
        closing_auction_minutes: args.closing_auction,
        weekdays: args.days.clone(),
        holidays: args.holiday.clone(),
        last_day: args.until,
    });
    let mut edit = CalendarEdit::default();
    edit.add_holidays.clone_from(&args.add_holiday);
    edit.remove_holidays.clone_from(&args.remove_holiday);
    edit.early_closes.clone_from(&args.early_close);
    edit.remove_early_closes.clone_from(&args.remove_early_close);
    edit.one_off_sessions.clone_from(&args.session);
    edit.remove_one_off_sessions.clone_from(&args.remove_session);
    edit.last_day = args.until;
    edit.renew = args.renew;
    let new = hours.map(|hours| hours.calendar(&args.breaks)).transpose()?;
    // A fixed schedule has no one-off sessions, so an older cluster must get the command that it refuses.
    if (level < RUNNING_CALENDARS_SINCE && args.session.is_empty()) || basis.retries_fixed_schedule() {
        return Ok(Body::SetTradingHours(Box::new(basis.command(new, &edit)?)));
    }
    basis.running_command(new, &edit)
}

fn usage_error(error: CalendarError) -> CliError {
    let option = match error {
        CalendarError::NoCalendar => "--open",
        CalendarError::ClosesTooEarly => "--close",
        CalendarError::SkippedTime(_) | CalendarError::UnknownZone(_) => "--zone",
        CalendarError::AuctionOverlaps => "--opening-auction",
        CalendarError::InvalidBreak | CalendarError::TooManyBreaks => "--break",
        CalendarError::InvalidEarlyClose(_) | CalendarError::NotATradingDay(_) => "--early-close",
        CalendarError::TooManyDates => "--holiday",
        CalendarError::NotAHoliday(_) => "--remove-holiday",
        CalendarError::NotAnEarlyClose(_) => "--remove-early-close",
        CalendarError::InvalidOneOffSession(_) => "--session",
        CalendarError::NotAOneOffSession(_) => "--remove-session",
        _ => "--until",
    };
    CliError::usage(option, error)
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;

    #[derive(Debug, clap::Parser)]
    struct Line {
        #[command(flatten)]
        args: Args,
    }

    fn hours(line: &str) -> Result<Vec<(String, String)>, String> {
        let words = ["hours", "AAPL/USD"].into_iter().chain(line.split_whitespace());
        let Line { args } = Line::try_parse_from(words).map_err(|error| error.to_string())?;
        let now = "2027-03-26T10:00:00Z".parse().expect("a time");
        let basis = HoursBasis::new(&api::Market::default(), now);
        let body = command(&args, &basis, 3).map_err(|error| usage_error(error).to_string())?;
        let Body::SetTradingHours(set) = body else { panic!("level 3 has no {body:?}") };
        let changes = calendar::as_schedule(*set, now).changes;
        Ok(changes.iter().map(|change| (time(change.time)[..16].to_owned(), words::phase(change.phase))).collect())
    }

    /// Daylight saving time starts in Berlin on 2027-03-28.
    #[test]
    fn hours_use_the_time_zone_and_skip_holidays() {
        let line = "--open 09:00 --close 17:30 --closing-auction 5 --zone Europe/Berlin --until 2027-03-30 --holiday 2027-03-30";
        let expected = [
            ("2027-03-26 16:25", "auction"),
            ("2027-03-26 16:30", "closed"),
            ("2027-03-29 07:00", "continuous"),
            ("2027-03-29 15:25", "auction"),
            ("2027-03-29 15:30", "closed"),
        ];
        assert_eq!(hours(line), Ok(expected.map(|(at, phase)| (at.to_owned(), phase.to_owned())).to_vec()));
    }

    #[test]
    fn times_need_no_leading_zeros_and_days_may_be_spelt_out() {
        let padded = hours("--open 09:05 --close 17:00 --days mon,tue --until 2027-04-05");
        assert_eq!(padded.as_ref().map(Vec::len), Ok(6));
        assert_eq!(hours("--open 9:5 --close 17:00 --days Monday,TUE --until 2027-04-05"), padded);
    }

    #[test]
    fn invalid_hours_fail_with_their_cause() {
        for (line, cause) in [
            ("--open 09:00 --close 09:05 --closing-auction 5", "close after it opens"),
            ("--open 09:00 --close 17:00 --break 08:00-10:00", "--break: "),
            ("--open 09:00 --close 17:00 --break 12:00", "such as 11:30-12:30"),
            ("--open 09:00 --close 17:00 --early-close 2027-12-24=18:00", "--early-close: "),
            ("--add-holiday 2027-12-24", "no stored calendar"),
            ("--renew --holiday 2027-12-24", "cannot be used with"),
            ("--holiday 2027-12-24", "--open"),
            ("--open 9 --close 17:30", "such as 09:00"),
            ("--open 02:30 --close 17:30 --zone Europe/Berlin --days sun", "clocks skip"),
            ("--open 09:00 --close 17:30 --until 2049-01-01", "earlier last day"),
            ("--open 09:00 --close 17:30 --days sat --until 2027-03-26", "never opens"),
            (
                "--open 00:05 --close 23:59 --opening-auction 10 --days sat,sun",
                "before the previous session has closed",
            ),
        ] {
            let refused = hours(line).expect_err(line);
            assert!(refused.contains(cause), "{line}: {refused}");
        }
    }

    #[test]
    fn a_date_may_omit_leading_zeros_but_not_the_century() {
        assert_eq!(super::date("2027-1-6"), Ok(Date::constant(2027, 1, 6)));
        assert_eq!(super::date("27-01-06"), Err(DateError::InvalidDate));
    }
}
