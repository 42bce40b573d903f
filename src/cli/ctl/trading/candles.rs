//! `ctl market candles`, `statistics` and `tickers`: aggregates of a market's trades.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, TypedValueParser};

use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, ListArgs, Period, print, words};
use crate::cli::table::{Table, nonzero, time};
use crate::client::names::Market;
use crate::client::{api, notation};

const DAY_SECONDS: u32 = 24 * 60 * 60;
const WEEK_SECONDS: u32 = 7 * DAY_SECONDS;

/// Parses the duration of a candle, such as `2h`, into seconds.
fn interval(text: &str) -> Result<u32, String> {
    const ADVICE: &str = "use minutes or hours that divide a day evenly, such as 5m or 2h, or use 1d or 1w";
    let seconds: u32 = notation::seconds(text).map_err(|error| format!("{error}; {ADVICE}"))?;
    let is_supported = seconds.is_multiple_of(60) && (DAY_SECONDS.is_multiple_of(seconds) || seconds == WEEK_SECONDS);
    if is_supported && !notation::is_bare(text) { Ok(seconds) } else { Err(ADVICE.to_owned()) }
}

/// Accepts every [`interval`], and offers the common ones to the help and to shell completion.
#[derive(Debug, Clone, Copy)]
struct IntervalParser;

impl TypedValueParser for IntervalParser {
    type Value = u32;

    fn parse_ref(&self, command: &clap::Command, arg: Option<&clap::Arg>, value: &OsStr) -> Result<u32, clap::Error> {
        interval.parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(["1m", "5m", "15m", "30m", "1h", "4h", "1d", "1w"].into_iter().map(PossibleValue::new)))
    }
}

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Market symbol or id
    market: String,
    /// Duration of each candle: a listed value, or any number of minutes or hours that divides a day evenly, such as
    /// 2h. Days follow the market's calendar, or else start at midnight UTC. Weeks start on Monday
    #[arg(long, value_name = "DURATION", value_parser = IntervalParser, default_value = "1h")]
    interval: u32,
    /// Start days at midnight UTC even if the market follows a calendar
    #[arg(long)]
    utc_days: bool,
    /// Stream candle updates until interrupted; starts with the current candle unless --from is given
    #[arg(long, conflicts_with_all = ["to", "limit", "newest_first", "page_token"])]
    watch: bool,
    #[command(flatten)]
    period: Period,
    #[command(flatten)]
    list: ListArgs,
}

/// Formats a candle's volume-weighted average price.
fn average(market: &Market, candle: &api::Candle) -> String {
    nonzero(candle.average_price).map(|price| market.price(price)).unwrap_or_default()
}

pub async fn list(context: &mut Context, args: Args) -> Result<(), CliError> {
    let market = context.names.market(&args.market).await?;
    let consistency = args.list.consistency();
    let (from_time, until_time) = args.period.bounds();
    let market_id = market.market.market_id;
    let Args { interval: interval_seconds, utc_days, .. } = args;
    if args.watch {
        let show = async |context: &mut Context, response: api::StreamCandlesResponse| {
            // An interval whose trades were all cancelled is printed again with no trades.
            let removed = response.removed_times.iter().map(|&time| api::Candle { time, ..api::Candle::default() });
            print_candles(context, &market, &removed.chain(response.candles).collect::<Vec<_>>()).await
        };
        let request = api::StreamCandlesRequest { market_id, interval_seconds, from_time, utc_days };
        return context.print_feed(request, show).await;
    }
    let query = api::ListCandlesRequest {
        market_id,
        interval_seconds,
        from_time,
        until_time,
        page: None,
        consistency,
        utc_days,
    };
    context.list(query, &args.list.page, async |context, candles| print_candles(context, &market, candles).await).await
}

async fn print_candles(context: &mut Context, market: &Market, candles: &[api::Candle]) -> Result<(), CliError> {
    let price = |price| nonzero(price).map(|price| market.price(price));
    let table = Table::of(candles)
        .text("from", |candle| time(candle.time))
        .number("open", |candle| price(candle.open))
        .number("high", |candle| price(candle.high))
        .number("low", |candle| price(candle.low))
        .number("close", |candle| price(candle.close))
        .number("average", |candle| average(market, candle))
        .number("quantity", |candle| market.quantity(candle.quantity))
        .number("trades", |candle| candle.trades);
    context.print(table).await
}

pub async fn tickers(context: &mut Context, args: &ListArgs) -> Result<(), CliError> {
    let request = api::ListTickersRequest { page: None, consistency: args.consistency() };
    context.list(request, &args.page, print_tickers).await
}

async fn print_tickers(context: &mut Context, tickers: &[api::MarketStatistics]) -> Result<(), CliError> {
    let recent = |ticker: &api::MarketStatistics| ticker.last_24_hours.unwrap_or_default();
    let rows = context.with_markets(tickers, |ticker| ticker.market_id).await?;
    let table = Table::of(&rows)
        .market()
        .text("phase", |(ticker, _)| words::phase(ticker.phase))
        .price("bid", |ticker| ticker.best_bid.map(|level| level.price))
        .price("ask", |ticker| ticker.best_ask.map(|level| level.price))
        .price("last", |ticker| nonzero(ticker.last_price))
        .price("24h open", |ticker| nonzero(recent(ticker).open))
        .price("24h high", |ticker| nonzero(recent(ticker).high))
        .price("24h low", |ticker| nonzero(recent(ticker).low))
        .number("24h average", |(ticker, market)| average(market, &recent(ticker)))
        .quantity("24h quantity", |ticker| recent(ticker).quantity)
        .number("24h trades", |(ticker, _)| recent(ticker).trades);
    context.print(table).await
}

pub async fn statistics(context: &mut Context, market: &str, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let market = context.names.market(market).await?;
    let query = api::GetStatisticsRequest { market_id: market.market.market_id, consistency: fresh.consistency() };
    context.show(query, async |_, it| print(&statistics_of(&market, &it.statistics.unwrap_or_default()))).await
}

pub async fn watch_statistics(context: &mut Context, market: &str) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let market = context.names.market(market).await?;
    let show = async |_: &mut Context, response: api::StreamStatisticsResponse| {
        let text = statistics_of(&market, &response.statistics.unwrap_or_default());
        print(&format!("{} at sequence {}\n{text}\n", market.market.symbol, response.through_sequence))
    };
    context.print_feed(api::StreamStatisticsRequest { market_id: market.market.market_id }, show).await
}

fn statistics_of(market: &Market, it: &api::MarketStatistics) -> String {
    let price = |price: u64| if price == 0 { "-".to_owned() } else { market.price(price) };
    let best = |level: Option<api::BookLevel>| {
        level.map_or("-".to_owned(), |best| {
            format!("{} at {}", market.quantity(best.quantity), market.price(best.price))
        })
    };
    let mut lines = vec![
        ("phase", words::phase(it.phase)),
        ("last price", price(it.last_price)),
        ("best bid", best(it.best_bid)),
        ("best ask", best(it.best_ask)),
        ("previous close", price(it.previous_close)),
    ];
    if let Some(auction) = &it.auction {
        let left = match auction.surplus {
            0 => String::new(),
            left => {
                format!(", {} left to {}", market.quantity(left.unsigned_abs()), if left > 0 { "buy" } else { "sell" })
            }
        };
        let quantity = market.quantity(auction.quantity);
        lines.push(("auction", format!("{quantity} at {} (indicative){left}", market.price(auction.price))));
    }
    if let Some(day) = &it.day {
        lines.extend([
            ("open", price(day.open)),
            ("high", price(day.high)),
            ("low", price(day.low)),
            ("average", average(market, day)),
            ("quantity", market.quantity(day.quantity)),
            ("notional", market.money(day.notional)),
            ("trades", day.trades.to_string()),
        ]);
    } else {
        let is_utc = it.day_starts_at.is_multiple_of(u64::from(DAY_SECONDS) * 1_000_000_000);
        lines.push(("trades", if is_utc { "none today (UTC)" } else { "none today" }.to_owned()));
    }
    lines.extend((it.day_starts_at != 0).then(|| ("day start", time(it.day_starts_at))));
    if let Some(recent) = &it.last_24_hours {
        lines.extend([
            ("24h open", price(recent.open)),
            ("24h high", price(recent.high)),
            ("24h low", price(recent.low)),
            ("24h average", average(market, recent)),
            ("24h quantity", market.quantity(recent.quantity)),
            ("24h notional", market.money(recent.notional)),
            ("24h trades", recent.trades.to_string()),
        ]);
    }
    let lines: Vec<_> = lines.into_iter().map(|(name, value)| format!("{name:<15} {value}")).collect();
    lines.join("\n")
}
