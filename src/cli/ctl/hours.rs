//! `ctl market hours`: converts a market's local trading hours into the schedule of phase changes that the ledger
//! stores.

use jiff::Timestamp;
use jiff::civil::{Date, Time, Weekday};
use jiff::tz::TimeZone;

use super::{ConsistencyArgs, Context, Key, print, words};
use crate::cli::CliError;
use crate::cli::table::{Column, time};
use crate::client::calendar::{CalendarError, TradingHours};
use crate::client::dates::{self, DateError};
use crate::client::{api, time_zones};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Market symbol or id. With no options, the upcoming schedule is shown
    market: String,
    /// Opening time, such as 09:00
    #[arg(long, value_name = "HH:MM", value_parser = clock, requires = "close")]
    open: Option<Time>,
    /// Closing time, on the same day
    #[arg(long, value_name = "HH:MM", value_parser = clock, requires = "open")]
    close: Option<Time>,
    /// Time zone of --open and --close, such as Europe/Berlin
    #[arg(long, default_value = "UTC", value_parser = zone, requires = "open")]
    zone: TimeZone,
    /// Duration of the auction before the opening time, in minutes
    #[arg(long, value_name = "MINUTES", default_value_t = 0, hide_default_value = true, requires = "open")]
    opening_auction: u16,
    /// Duration of the auction before the closing time, in minutes
    #[arg(long, value_name = "MINUTES", default_value_t = 0, hide_default_value = true, requires = "open")]
    closing_auction: u16,
    /// Trading days of the week, comma-separated
    #[arg(long, value_delimiter = ',', value_parser = weekday, default_value = "mon,tue,wed,thu,fri", requires = "open")]
    days: Vec<Weekday>,
    /// Date on which the market stays closed, such as 2027-01-01 (repeatable)
    #[arg(long, value_name = "DATE", value_parser = date, value_delimiter = ',', requires = "open")]
    holiday: Vec<Date>,
    /// Last day of the schedule [default: one year from now]
    #[arg(long, value_name = "DATE", value_parser = date, requires = "open")]
    until: Option<Date>,
    /// Remove the schedule. The phase then changes only manually or through a price band auction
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
    let changes = match (args.open, args.close, args.none) {
        (Some(open), Some(close), _) => changes(&args, (open, close), Timestamp::now())?,
        (_, _, true) => Vec::new(),
        _ => return show(context, &args.market, args.fresh).await,
    };
    let market = context.names.get_market(&args.market, None).await?.market.unwrap_or_default();
    let first = changes.first().map(|change| time(change.time));
    let set = api::SetMarketSchedule { market_id: market.market_id, changes };
    context.execute(args.key, api::command::Body::SetMarketSchedule(set)).await?;
    if let Some(first) = first {
        eprintln!("counterfoil: {} is {} until {first}", market.symbol, words::phase(market.phase));
    }
    Ok(())
}

/// Returns the phase changes after `now`.
fn changes(args: &Args, (open, close): (Time, Time), now: Timestamp) -> Result<Vec<api::PhaseChange>, CliError> {
    let hours = TradingHours {
        open,
        close,
        zone: args.zone.clone(),
        opening_auction_minutes: args.opening_auction,
        closing_auction_minutes: args.closing_auction,
        weekdays: args.days.clone(),
        holidays: args.holiday.clone(),
        last_day: args.until,
    };
    hours.phase_changes(now).map_err(|error| {
        let option = match error {
            CalendarError::ClosesTooEarly => "--close",
            CalendarError::SkippedTime(_) => "--zone",
            CalendarError::AuctionOverlaps => "--opening-auction",
            _ => "--until",
        };
        CliError::Usage { option, reason: error.to_string() }
    })
}

async fn show(context: &mut Context, market: &str, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let response = context.names.get_market(market, fresh.consistency()).await?;
    if context.printed_json(&response)? {
        return Ok(());
    }
    let schedule = response.market.unwrap_or_default().schedule;
    if schedule.is_empty() {
        return print("the market has no schedule: its phase changes only manually or through a price band auction");
    }
    let rows = schedule.iter().map(|change| vec![time(change.time), words::phase(change.phase)]);
    context.print_table(&[Column::Text("from"), Column::Text("phase")], rows)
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
        let changes = changes(&args, (args.open.expect("--open"), args.close.expect("--close")), now);
        let changes = changes.map_err(|error| error.to_string())?;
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
            ("--open 09:00 --close 08:00", "close after it opens"),
            ("--holiday 2027-12-24", "--open"),
            ("--open 9 --close 17:30", "such as 09:00"),
            ("--open 02:30 --close 17:30 --zone Europe/Berlin --days sun", "clocks skip"),
            ("--open 09:00 --close 17:30 --until 2049-01-01", "earlier last day"),
            ("--open 09:00 --close 17:30 --days sat --until 2027-03-26", "never opens"),
            ("--open 00:05 --close 23:59 --opening-auction 10 --days sat,sun", "the day before"),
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
