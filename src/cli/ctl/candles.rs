//! `ctl market candles`, `statistics` and `tickers`: aggregates of a market's trades.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, TypedValueParser};

use super::pages::PageArgs;
use super::posting::Period;
use super::{ConsistencyArgs, Context, print, words};
use crate::cli::CliError;
use crate::cli::table::{Column, time};
use crate::client::names::Market;
use crate::client::{amounts, api};

const DAY_SECONDS: u32 = 24 * 60 * 60;
const WEEK_SECONDS: u32 = 7 * DAY_SECONDS;

/// Parses the duration of a candle, such as `2h`, into seconds.
fn interval(text: &str) -> Result<u32, String> {
    let seconds = [('m', 60), ('h', 60 * 60), ('d', DAY_SECONDS), ('w', WEEK_SECONDS)]
        .into_iter()
        .find_map(|(unit, seconds)| text.strip_suffix(unit)?.parse::<u32>().ok()?.checked_mul(seconds));
    seconds
        .filter(|seconds| DAY_SECONDS.is_multiple_of(*seconds) || *seconds == WEEK_SECONDS)
        .ok_or_else(|| "use minutes or hours that divide a day evenly, such as 5m or 2h, or use 1d or 1w".to_owned())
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
    /// 2h. Days start at midnight UTC, and weeks on Monday
    #[arg(long, value_parser = IntervalParser, default_value = "1h")]
    interval: u32,
    /// Stream candle updates until interrupted; starts with the current candle unless --from is given
    #[arg(long, conflicts_with_all = ["to", "limit", "newest_first", "page_token"])]
    watch: bool,
    #[command(flatten)]
    period: Period,
    #[command(flatten)]
    page: PageArgs,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

/// Formats a candle's volume-weighted average price.
fn average(market: &Market, candle: &api::Candle) -> String {
    amounts::average_price(candle, market.base.scale).map(|price| market.price(price)).unwrap_or_default()
}

/// Formats a price for which 0 means that there is none.
fn price_cell(market: &Market, price: u64) -> String {
    if price == 0 { String::new() } else { market.price(price) }
}

pub async fn list(context: &mut Context, args: Args) -> Result<(), CliError> {
    let market = context.names.market(&args.market).await?;
    let (client, consistency) = (context.client.clone(), args.fresh.consistency());
    let (from_time, until_time) = args.period.bounds();
    let (market_id, interval_seconds) = (market.market.market_id, args.interval);
    if args.watch {
        let show = async |context: &mut Context, response: api::StreamCandlesResponse| {
            // An interval whose trades were all cancelled is printed again with no trades.
            let removed = response.removed_times.iter().map(|&time| api::Candle { time, ..api::Candle::default() });
            print_candles(context, &market, &removed.chain(response.candles).collect::<Vec<_>>())
        };
        return context.print_feed(api::StreamCandlesRequest { market_id, interval_seconds, from_time }, show).await;
    }
    let query = api::ListCandlesRequest { market_id, interval_seconds, from_time, until_time, page: None, consistency };
    let fetch = async |page| client.list_candles(api::ListCandlesRequest { page: Some(page), ..query.clone() }).await;
    let show = async |context: &mut Context, response: &api::ListCandlesResponse| {
        print_candles(context, &market, &response.candles)
    };
    context.print_pages(&args.page, fetch, show).await
}

fn print_candles(context: &mut Context, market: &Market, candles: &[api::Candle]) -> Result<(), CliError> {
    let row = |candle: &api::Candle| {
        let prices = [candle.open, candle.high, candle.low, candle.close].map(|price| price_cell(market, price));
        let sums = [average(market, candle), market.quantity(candle.quantity), candle.trades.to_string()];
        [vec![time(candle.time)], prices.to_vec(), sums.to_vec()].concat()
    };
    let columns = [
        Column::Text("from"),
        Column::Number("open"),
        Column::Number("high"),
        Column::Number("low"),
        Column::Number("close"),
        Column::Number("average"),
        Column::Number("quantity"),
        Column::Number("trades"),
    ];
    context.print_table(&columns, candles.iter().map(row))
}

pub async fn tickers(context: &mut Context, page: &PageArgs, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let (client, consistency) = (context.client.clone(), fresh.consistency());
    let fetch = async |page| client.list_tickers(api::ListTickersRequest { page: Some(page), consistency }).await;
    context.print_pages(page, fetch, async |context, response| print_tickers(context, &response.tickers).await).await
}

async fn print_tickers(context: &mut Context, tickers: &[api::MarketStatistics]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for ticker in tickers {
        let market = context.names.market_by_id(ticker.market_id).await?;
        let [bid, ask] = [ticker.best_bid, ticker.best_ask].map(|level| level.map_or(0, |level| level.price));
        let candle = ticker.last_24_hours.unwrap_or_default();
        let mut row = vec![market.market.symbol.clone(), words::phase(ticker.phase)];
        let prices = [bid, ask, ticker.last_price, candle.open, candle.high, candle.low];
        row.extend(prices.map(|price| price_cell(&market, price)));
        row.extend([average(&market, &candle), market.quantity(candle.quantity), candle.trades.to_string()]);
        rows.push(row);
    }
    let numbers =
        ["bid", "ask", "last", "24h open", "24h high", "24h low", "24h average", "24h quantity", "24h trades"];
    let columns = [Column::Text("market"), Column::Text("phase")].into_iter().chain(numbers.map(Column::Number));
    context.print_table(&columns.collect::<Vec<_>>(), rows)
}

pub async fn statistics(context: &mut Context, market: &str, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let market = context.names.market(market).await?;
    let query = api::GetStatisticsRequest { market_id: market.market.market_id, consistency: fresh.consistency() };
    let response = context.client.get_statistics(query).await?;
    if context.printed_json(&response)? {
        return Ok(());
    }
    print(&statistics_of(&market, &response.statistics.unwrap_or_default()))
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
