//! `ctl market`.

use super::pages::PageArgs;
use super::values::positive;
use super::words::{self, Phase};
use super::{Context, Fresh, Key, candles, hours, print};
use crate::cli::CliError;
use crate::cli::table::{Column, list};
use crate::client::api;
use crate::core::command::PriceBands;
use crate::core::decimal;

/// Decimal places of a percentage of which the API has millionths.
const PERCENT_SCALE: u8 = 4;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Add a market
    Create(Box<Create>),
    /// Show one
    Get {
        /// Symbol or id
        market: String,
        #[command(flatten)]
        fresh: Fresh,
    },
    /// List them
    List {
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: Fresh,
    },
    /// Show what its trades came to, interval by interval
    Candles(candles::Args),
    /// Show the day so far, and the best prices
    Statistics {
        /// Symbol or id
        market: String,
        /// Print it again when it has changed, until interrupted
        #[arg(long)]
        watch: bool,
        #[command(flatten)]
        fresh: Fresh,
    },
    /// Set its hours, by which its phase changes by itself, or show them
    Hours(Box<hours::Args>),
    /// Set how far from the prices of others an order may trade, or show it
    #[command(group = clap::ArgGroup::new("bands").multiple(true))]
    Bands {
        /// Symbol or id
        market: String,
        /// From the price of the last auction: 10%
        #[arg(long = "static", value_name = "PERCENT", value_parser = percent, group = "bands")]
        static_band: Option<u32>,
        /// From the price of the last trade before the order came: 2%
        #[arg(long = "dynamic", value_name = "PERCENT", value_parser = percent, group = "bands")]
        dynamic_band: Option<u32>,
        /// Go on with an auction after so many seconds, instead of cancelling the order's rest
        #[arg(long, value_name = "SECONDS", default_value_t = 0, hide_default_value = true, requires = "bands")]
        auction: u32,
        /// Lift them
        #[arg(long, conflicts_with = "bands")]
        none: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Move it to another trading phase
    Phase {
        /// Symbol or id
        market: String,
        /// The new phase
        #[arg(ignore_case = true, value_enum)]
        phase: Phase,
        #[command(flatten)]
        key: Key,
    },
}

#[derive(Debug, clap::Args)]
pub struct Create {
    /// A number of your choice, above 0
    #[arg(long)]
    market_id: u32,
    /// Its unique symbol: "AAPL/USD"
    #[arg(long)]
    symbol: String,
    /// What is traded: code or id
    #[arg(long)]
    base: String,
    /// What it is traded for: code or id
    #[arg(long)]
    quote: String,
    /// Prices are multiples of this
    #[arg(long)]
    tick: String,
    /// Quantities are multiples of this
    #[arg(long)]
    lot: String,
    /// What the resting side pays, in hundredths of a basis point; negative is a rebate
    #[arg(long, default_value_t = 0, allow_negative_numbers = true)]
    maker_fee: i32,
    /// What the incoming side pays, in hundredths of a basis point
    #[arg(long, default_value_t = 0, allow_negative_numbers = true)]
    taker_fee: i32,
    /// Where fees go
    #[arg(long)]
    fee_account: u64,
    /// The largest quantity of one order
    #[arg(long)]
    quantity_max: String,
    /// The largest price × quantity of one order
    #[arg(long)]
    notional_max: String,
    /// The phase it opens in
    #[arg(long, ignore_case = true, value_enum, default_value_t = Phase::Continuous)]
    phase: Phase,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create(create) => create_market(context, *create).await,
        Verb::Get { market, fresh } => {
            let answer = context.names.get_market(&market, fresh.consistency()).await?;
            if context.printed_json(&answer)? { Ok(()) } else { print_markets(context, answer.market).await }
        }
        Verb::List { page, fresh } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch =
                async |page| client.list_markets(api::ListMarketsRequest { page: Some(page), consistency }).await;
            context
                .print_pages(&page, fetch, async |context, answer| {
                    print_markets(context, answer.markets.iter().cloned()).await
                })
                .await
        }
        Verb::Candles(args) => candles::list(context, args).await,
        Verb::Statistics { market, watch: true, .. } => candles::watch_statistics(context, &market).await,
        Verb::Statistics { market, watch: false, fresh } => candles::statistics(context, &market, fresh).await,
        Verb::Hours(args) => hours::run(context, *args).await,
        Verb::Bands { market, static_band: None, dynamic_band: None, none: false, .. } => {
            show_bands(context, &market).await
        }
        Verb::Bands { market, static_band, dynamic_band, auction, none: _, key } => {
            let market = context.names.market(&market).await?.market;
            let bands = api::PriceBands {
                static_band: static_band.unwrap_or(0),
                dynamic_band: dynamic_band.unwrap_or(0),
                auction_seconds: auction,
            };
            let set = api::SetPriceBands { market_id: market.market_id, bands: Some(bands) };
            context.execute(key, api::command::Body::SetPriceBands(set)).await?;
            if bands.static_band > 0 && market.auction_price == 0 {
                eprintln!("counterfoil: the static band holds nothing back until {} has had an auction", market.symbol);
            }
            Ok(())
        }
        Verb::Phase { market, phase, key } => {
            let market_id = context.names.market(&market).await?.market.market_id;
            let phase = api::SetMarketPhase { market_id, phase: phase.into() };
            context.execute(key, api::command::Body::SetMarketPhase(phase)).await
        }
    }
}

async fn show_bands(context: &mut Context, market: &str) -> Result<(), CliError> {
    let answer = context.names.get_market(market, None).await?;
    if context.printed_json(&answer)? {
        return Ok(());
    }
    let market = context.names.with_assets(answer.market.unwrap_or_default()).await?;
    let Some(bands) = market.market.bands else { return print("it has no price bands") };
    let from = |price| if price == 0 { "no price yet".to_owned() } else { market.price(price) };
    let band = |band: u32, reference| match band {
        0 => "none".to_owned(),
        _ => format!("{}% from {}", decimal::format(band.into(), PERCENT_SCALE), from(reference)),
    };
    let beyond = match bands.auction_seconds {
        0 => "the order's rest is cancelled".to_owned(),
        seconds => format!("an auction after {seconds} s"),
    };
    print(&list([
        ("static", band(bands.static_band, market.market.auction_price)),
        ("dynamic", band(bands.dynamic_band, market.market.last_price)),
        ("beyond", beyond),
    ]))
}

/// Reads `2.5%` as parts of a million.
fn percent(text: &str) -> Result<u32, String> {
    let wrong = || format!("{text:?} is no percentage, such as 2.5%");
    let number = text.trim().strip_suffix('%').ok_or_else(wrong)?;
    let parts = decimal::parse(number.trim(), PERCENT_SCALE).map_err(|_| wrong())?;
    let parts = u32::try_from(parts).ok().filter(|parts| *parts <= PriceBands::UNIT);
    parts.ok_or_else(|| "a band is 100% at most".to_owned())
}

async fn create_market(context: &mut Context, create: Create) -> Result<(), CliError> {
    let base = context.names.asset(&create.base).await?;
    let quote = context.names.asset(&create.quote).await?;
    let market = api::CreateMarket {
        market_id: create.market_id,
        symbol: create.symbol,
        base_asset_id: base.asset_id,
        quote_asset_id: quote.asset_id,
        tick: positive("--tick", &create.tick, quote.scale)?,
        lot: positive("--lot", &create.lot, base.scale)?,
        maker_fee: create.maker_fee,
        taker_fee: create.taker_fee,
        fee_account_id: create.fee_account,
        quantity_max: positive("--quantity-max", &create.quantity_max, base.scale)?,
        notional_max: positive("--notional-max", &create.notional_max, quote.scale)?,
        phase: create.phase.into(),
    };
    context.execute(create.key, api::command::Body::CreateMarket(market)).await
}

async fn print_markets(context: &mut Context, markets: impl IntoIterator<Item = api::Market>) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for market in markets {
        let named = context.names.with_assets(market).await?;
        let market = &named.market;
        rows.push(vec![
            market.market_id.to_string(),
            market.symbol.clone(),
            named.base.code.clone(),
            named.quote.code.clone(),
            named.price(market.tick),
            named.quantity(market.lot),
            format!("{} / {}", market.maker_fee, market.taker_fee),
            market.fee_account_id.to_string(),
            words::phase(market.phase),
            if market.last_price == 0 { String::new() } else { named.price(market.last_price) },
        ]);
    }
    let columns = [
        Column::Number("id"),
        Column::Text("symbol"),
        Column::Text("base"),
        Column::Text("quote"),
        Column::Number("tick"),
        Column::Number("lot"),
        Column::Text("maker / taker fee"),
        Column::Number("fees to"),
        Column::Text("phase"),
        Column::Number("last"),
    ];
    context.print_table(&columns, rows)
}
