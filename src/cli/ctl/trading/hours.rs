//! `ctl market hours`: sets, edits and shows a market's calendar.

use jiff::civil::{Date, Time, Weekday};
use jiff::tz::TimeZone;

use super::kept_calendar::KeptCalendar;
use super::market_display::{print_hours, show, warn_of_expiry};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key};
use crate::client::api::{self, command::Body};
use crate::client::calendar::{CalendarEdit, CalendarError, HoursBasis, TradingHours};
use crate::client::dates::{self, DateError};
use crate::client::{notation, time_zones};

#[derive(Debug, clap::Args)]
// clap does not enforce `requires = "open"` if an option that conflicts with --open is present.
#[command(
    group = clap::ArgGroup::new("new_hours")
        .args(["close", "breaks", "no_breaks", "zone", "opening_auction", "closing_auction", "days", "holiday", "reset_omitted"])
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
    /// Closing time, such as 17:30. Every setting that you omit keeps its stored value
    #[arg(long, value_name = "HH:MM", value_parser = clock, requires = "open")]
    close: Option<Time>,
    /// Break during which the market is halted, such as 11:30-12:30. Replaces the stored breaks (repeatable)
    #[arg(long = "break", value_name = "HH:MM-HH:MM", value_parser = pause, value_delimiter = ',', requires = "open")]
    breaks: Vec<(Time, Time)>,
    /// Remove the stored breaks
    #[arg(long, requires = "open", conflicts_with = "breaks")]
    no_breaks: bool,
    /// Time zone of all times and dates, such as Europe/Berlin [default: unchanged; initially UTC]
    #[arg(long, value_parser = zone, requires = "open")]
    zone: Option<TimeZone>,
    /// Duration of the auction before the opening time, such as 5m; a bare number is in minutes, and 0 means no auction
    /// [default: unchanged; initially 0]
    #[arg(long, value_name = "DURATION", value_parser = notation::minutes::<u16>, requires = "open")]
    opening_auction: Option<u16>,
    /// Duration of the auction before the closing time, such as 5m; a bare number is in minutes, and 0 means no auction
    /// [default: unchanged; initially 0]
    #[arg(long, value_name = "DURATION", value_parser = notation::minutes::<u16>, requires = "open")]
    closing_auction: Option<u16>,
    /// Trading days of the week, comma-separated. An overnight session belongs to the day on which it closes
    /// [default: unchanged; initially mon,tue,wed,thu,fri]
    #[arg(long, value_delimiter = ',', value_parser = weekday, requires = "open")]
    days: Option<Vec<Weekday>>,
    /// Date on which the market stays closed, such as 2027-01-01. Replaces the stored holidays; to keep them, use
    /// --add-holiday (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', requires = "open")]
    holiday: Option<Vec<Date>>,
    /// Add an early close, such as 2027-12-24=13:00 (repeatable)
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
    /// Add a one-off session that replaces the usual hours of a date, even on a weekend or a holiday, such as
    /// 2027-11-06=18:00-19:00 (repeatable, also for one date)
    #[arg(long, value_name = "DATE=HH:MM-HH:MM", value_parser = session, value_delimiter = ',', conflicts_with = "none")]
    session: Vec<(Date, Time, Time)>,
    /// Remove the one-off session on this date (YYYY-MM-DD) from the stored calendar (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', conflicts_with_all = ["open", "none"])]
    remove_session: Vec<Date>,
    /// Remove the stored calendar's last date, and reload its time zone's rules
    #[arg(long, conflicts_with_all = ["open", "none", "until"])]
    renew: bool,
    /// Last trading date (YYYY-MM-DD), after which the market stays closed [default: unchanged; initially none]
    #[arg(long, value_name = "DATE", value_parser = date)]
    until: Option<Date>,
    /// Replace the whole stored calendar: give every omitted setting its initial value, and remove the stored dates
    #[arg(long, requires = "open")]
    reset_omitted: bool,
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
    let body = if args.none {
        let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
        Body::SetTradingHours(Box::new(api::SetTradingHours {
            market_id: market.market_id,
            clear,
            ..Default::default()
        }))
    } else {
        command(&args, &basis).map_err(usage_error)?
    };
    context.execute(args.key, body).await?;
    // The command has succeeded, so a failure of this read is not an error.
    if let Ok(response) = context.names.get_market(&args.market, None).await {
        response.market.iter().for_each(warn_of_expiry);
    }
    Ok(())
}

/// Returns the command that sets the new hours, or that edits the stored calendar's dates if no hours are given.
fn command(args: &Args, basis: &HoursBasis) -> Result<Body, CalendarError> {
    let mut edit = CalendarEdit::default();
    edit.add_holidays.clone_from(&args.add_holiday);
    edit.remove_holidays.clone_from(&args.remove_holiday);
    edit.early_closes.clone_from(&args.early_close);
    edit.remove_early_closes.clone_from(&args.remove_early_close);
    edit.one_off_sessions.clone_from(&args.session);
    edit.remove_one_off_sessions.clone_from(&args.remove_session);
    edit.last_day = args.until;
    edit.renew = args.renew;
    let mut new = None;
    if let Some((open, close)) = args.open.zip(args.close) {
        // A fixed schedule comes from an earlier version, which kept nothing.
        let stored = basis.calendar().filter(|_| !args.reset_omitted && !basis.retries_fixed_schedule());
        let kept = KeptCalendar::of(stored, basis.now());
        edit.last_day = args.until.or(kept.last_day());
        new = Some(new_calendar(args, open, close, &kept)?);
    }
    if basis.retries_fixed_schedule() {
        return Ok(Body::SetTradingHours(Box::new(basis.command(new, &edit)?)));
    }
    basis.running_command(new, &edit)
}

/// Returns the calendar that has the given settings, and the kept value of each other one.
fn new_calendar(
    args: &Args,
    open: Time,
    close: Time,
    kept: &KeptCalendar,
) -> Result<api::TradingCalendar, CalendarError> {
    let hours = TradingHours {
        open,
        close,
        zone: args.zone.clone().map_or_else(|| kept.zone(), Ok)?,
        opening_auction_minutes: args.opening_auction.unwrap_or(kept.opening_auction_minutes()),
        closing_auction_minutes: args.closing_auction.unwrap_or(kept.closing_auction_minutes()),
        weekdays: args.days.clone().unwrap_or_else(|| kept.weekdays()),
        holidays: args.holiday.clone().unwrap_or_else(|| kept.holidays()),
    };
    let breaks = if args.breaks.is_empty() && !args.no_breaks { kept.breaks() } else { args.breaks.clone() };
    Ok(kept.with_special_days(hours.calendar(&breaks)?))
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
    let advice = match error {
        CalendarError::InvalidBreak => "; the stored breaks stay unless you give --break or --no-breaks",
        CalendarError::InvalidEarlyClose(_) | CalendarError::NotATradingDay(_) => {
            "; a stored early close stays until you use --remove-early-close"
        }
        CalendarError::InvalidOneOffSession(_) => "; a stored session stays until you use --remove-session",
        _ => "",
    };
    CliError::usage(option, format!("{error}{advice}"))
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

    /// Returns the calendar that a command line sets on 2027-03-26.
    fn changed(stored: Option<&api::TradingCalendar>, line: &str) -> Result<api::TradingCalendar, String> {
        let words = ["hours", "AAPL/USD"].into_iter().chain(line.split_whitespace());
        let Line { args } = Line::try_parse_from(words).map_err(|error| error.to_string())?;
        let market = api::Market { calendar: stored.cloned(), ..Default::default() };
        let basis = HoursBasis::new(&market, "2027-03-26T10:00:00Z".parse().expect("a time"));
        match command(&args, &basis).map_err(|error| usage_error(error).to_string())? {
            Body::SetTradingHours(set) => Ok(set.calendar.expect("a calendar")),
            body => panic!("{line} sets no hours: {body:?}"),
        }
    }

    fn hours(line: &str) -> Result<api::TradingCalendar, String> {
        changed(None, line)
    }

    const SETTINGS: &str = "--break 12:00-13:00 --zone Europe/Berlin --opening-auction 10 --closing-auction 5 \
        --days tue,sat --holiday 2027-03-30 --early-close 2027-04-03=11:00 --session 2027-04-04=10:00-11:00 \
        --until 2027-12-31";

    #[test]
    fn new_hours_keep_every_omitted_setting() {
        let stored = hours(&format!("--open 09:00 --close 17:30 {SETTINGS}")).expect("valid hours");
        let expected = hours(&format!("--open 08:00 --close 18:00 {SETTINGS}")).expect("valid hours");
        assert_eq!(changed(Some(&stored), "--open 08:00 --close 18:00"), Ok(expected));

        let night = hours("--open 17:00 --close 16:00 --break 23:00-01:00").expect("valid hours");
        assert_eq!(changed(Some(&night), "--open 17:00 --close 16:00"), Ok(night));
    }

    #[test]
    fn a_stored_setting_is_removed_only_on_request() {
        let stored = hours(&format!("--open 09:00 --close 17:30 {SETTINGS}")).expect("valid hours");
        let morning = "--open 09:00 --close 11:30";
        assert!(changed(Some(&stored), morning).is_err_and(|error| error.contains("--no-breaks")));
        let plain = changed(Some(&stored), &format!("{morning} --no-breaks --opening-auction 0")).expect("valid hours");
        assert_eq!((plain.periods.len(), plain.opening_auction_minutes, plain.closing_auction_minutes), (1, 0, 5));
        assert_eq!(changed(Some(&stored), &format!("{morning} --reset-omitted")), hours(morning));
    }

    #[test]
    fn stored_dates_that_have_passed_are_not_sent_again() {
        let line = "--open 09:00 --close 17:00";
        let stored = hours(&format!("{line} --holiday 2027-01-01,2027-03-25")).expect("valid hours");
        assert_eq!(changed(Some(&stored), line).expect("valid hours").holidays, ["2027-03-25"]);
    }

    #[test]
    fn times_need_no_leading_zeros_and_days_may_be_spelt_out() {
        let padded = hours("--open 09:05 --close 17:00 --days mon,tue").expect("valid hours");
        assert_eq!((padded.weekdays.as_slice(), padded.periods[0].open_minute), (&[1, 2][..], 545));
        assert_eq!(hours("--open 9:5 --close 17:00 --days Monday,TUE"), Ok(padded));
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
