//! `ctl market candles` and `ctl market statistics`: aggregates of a market's trades.

use super::pages::PageArgs;
use super::posting::Period;
use super::{ConsistencyArgs, Context, print, words};
use crate::cli::CliError;
use crate::cli::table::{Column, time};
use crate::client::api;
use crate::client::names::Market;

/// The duration of a candle.
#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub enum Interval {
    /// 1 minute
    #[value(name = "1m")]
    Minute = 60,
    /// 5 minutes
    #[value(name = "5m")]
    FiveMinutes = 300,
    /// 15 minutes
    #[value(name = "15m")]
    Quarter = 900,
    /// 30 minutes
    #[value(name = "30m")]
    HalfHour = 1_800,
    /// 1 hour
    #[value(name = "1h")]
    Hour = 3_600,
    /// 4 hours
    #[value(name = "4h")]
    FourHours = 14_400,
    /// 1 day, starting at midnight UTC
    #[value(name = "1d")]
    Day = 86_400,
}

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Market symbol or id
    market: String,
    /// Duration of each candle
    #[arg(long, value_enum, default_value_t = Interval::Hour)]
    interval: Interval,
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
    let unit = 10_u128.pow(market.base.scale);
    let average = (u128::from(candle.notional) * unit).checked_div(u128::from(candle.quantity));
    average.and_then(|price| u64::try_from(price).ok()).map(|price| market.price(price)).unwrap_or_default()
}

pub async fn list(context: &mut Context, args: Args) -> Result<(), CliError> {
    let market = context.names.market(&args.market).await?;
    let (client, consistency) = (context.client.clone(), args.fresh.consistency());
    let (from_time, until_time) = args.period.bounds();
    let (market_id, interval_seconds) = (market.market.market_id, args.interval as u32);
    if args.watch {
        let show = async |context: &mut Context, response: api::StreamCandlesResponse| {
            print_candles(context, &market, &response.candles)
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
        let prices = [candle.open, candle.high, candle.low, candle.close].map(|price| market.price(price));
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
        lines.push(("trades", "none today (UTC)".to_owned()));
    }
    let lines: Vec<_> = lines.into_iter().map(|(name, value)| format!("{name:<15} {value}")).collect();
    lines.join("\n")
}
