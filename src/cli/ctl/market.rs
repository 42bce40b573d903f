//! `ctl market`: creates, configures and shows markets.

use super::account_names::Account;
use super::pages::PageArgs;
use super::values::positive;
use super::words::{self, Phase};
use super::{ConsistencyArgs, Context, Key, candles, hours, market_admin, print};
use crate::cli::CliError;
use crate::cli::table::{Column, list, time};
use crate::client::names::Market;
use crate::client::{api, calendar};
use crate::core::command::PriceBands;
use crate::core::decimal;

/// The scale that converts the API's millionths to percent.
const PERCENT_SCALE: u8 = 4;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create a market
    Create(Box<Create>),
    /// Show a market
    Get {
        /// Market symbol or id
        market: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List markets
    List {
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Show a market's candles: open, high, low, close and volume per interval
    Candles(candles::Args),
    /// Show the statistics of the trading day and of the last 24 hours, and the best bid and ask
    Statistics {
        /// Market symbol or id
        market: String,
        /// Print the statistics again when they change, until interrupted
        #[arg(long)]
        watch: bool,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the best prices and 24-hour statistics of all markets
    Tickers {
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Set or show the trading hours, which change the market's phase automatically
    Hours(Box<hours::Args>),
    /// Set or show the price bands, which limit how far from a reference price an order may trade. Setting only one
    /// band removes the other
    #[command(group = clap::ArgGroup::new("bands").multiple(true))]
    Bands {
        /// Market symbol or id
        market: String,
        /// Maximum deviation, such as 10%, from the last auction price or a later `market reference` price; 0% disables
        /// the band
        #[arg(long = "static", value_name = "PERCENT", value_parser = percent, group = "bands")]
        static_band: Option<u32>,
        /// Maximum deviation, such as 2%, from the last trade price before the order arrived or a later
        /// `market reference` price; 0% disables the band
        #[arg(long = "dynamic", value_name = "PERCENT", value_parser = percent, group = "bands")]
        dynamic_band: Option<u32>,
        /// When an order that can rest in the book would trade outside a band, hold an auction of this many seconds
        /// instead of cancelling the order's remainder; 0, the default, cancels the remainder
        #[arg(long, value_name = "SECONDS", default_value_t = 0, hide_default_value = true, requires = "bands")]
        auction: u32,
        /// Remove the price bands
        #[arg(long, conflicts_with = "bands")]
        none: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Change a market's trading phase
    Phase {
        /// Market symbol or id
        market: String,
        /// New phase
        #[arg(ignore_case = true, value_enum)]
        phase: Phase,
        #[command(flatten)]
        key: Key,
    },
    #[command(flatten)]
    Admin(market_admin::Verb),
}

#[derive(Debug, clap::Args)]
pub struct Create {
    /// Id of the new market: any unused number [default: assigned by the ledger]
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    market_id: u32,
    /// Unique market symbol, such as AAPL/USD
    #[arg(long)]
    symbol: String,
    /// Base asset, which is bought and sold (code or id)
    #[arg(long)]
    base: String,
    /// Quote asset, in which prices are expressed (code or id)
    #[arg(long)]
    quote: String,
    /// Tick size in the quote asset, such as 0.01: prices must be multiples of it
    #[arg(long)]
    tick: String,
    /// Lot size in the base asset, such as 1 or 0.001: quantities must be multiples of it
    #[arg(long)]
    lot: String,
    /// Fee rate for the resting order, in millionths of the trade's value (100 is 0.01%); a negative rate is a rebate
    #[arg(long, default_value_t = 0, allow_negative_numbers = true)]
    maker_fee: i32,
    /// Fee rate for the incoming order, in millionths of the trade's value (100 is 0.01%)
    #[arg(long, default_value_t = 0, allow_negative_numbers = true)]
    taker_fee: i32,
    /// Account that collects the fees
    #[arg(long)]
    fee_account: Account,
    /// Maximum quantity of one order, in the base asset
    #[arg(long)]
    quantity_max: String,
    /// Maximum notional value (price × quantity) of one order, in the quote asset
    #[arg(long)]
    notional_max: String,
    /// Initial trading phase
    #[arg(long, ignore_case = true, value_enum, default_value_t = Phase::Continuous)]
    phase: Phase,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create(create) => create_market(context, *create).await,
        Verb::Get { market, fresh } => get(context, &market, fresh).await,
        Verb::List { page, fresh } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch =
                async |page| client.list_markets(api::ListMarketsRequest { page: Some(page), consistency }).await;
            context
                .print_pages(&page, fetch, async |context, response| {
                    print_markets(context, response.markets.iter().cloned()).await
                })
                .await
        }
        Verb::Candles(args) => candles::list(context, args).await,
        Verb::Statistics { market, watch: true, .. } => candles::watch_statistics(context, &market).await,
        Verb::Statistics { market, watch: false, fresh } => candles::statistics(context, &market, fresh).await,
        Verb::Tickers { page, fresh } => candles::tickers(context, &page, fresh).await,
        Verb::Admin(verb) => market_admin::run(context, verb).await,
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
                eprintln!(
                    "counterfoil: the static band has no effect until {} has had an auction or has a reference price",
                    market.symbol
                );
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

async fn get(context: &mut Context, market: &str, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let response = context.names.get_market(market, fresh.consistency()).await?;
    let is_printed = context.printed_json(&response)?;
    let named = context.names.with_assets(response.market.unwrap_or_default()).await?;
    let market = &named.market;
    if !is_printed {
        print_markets(context, [market.clone()]).await?;
        let mut rows = vec![
            ("maximum quantity", named.quantity(market.quantity_max)),
            ("maximum notional", named.money(market.notional_max)),
        ];
        rows.extend(band_range(&named));
        rows.extend((market.reopens_at != 0).then(|| ("auction ends by", time(market.reopens_at))));
        rows.extend(
            market_admin::auction_rules(market)
                .into_iter()
                .filter(|(_, rule)| rule != "none" && rule != "reference price"),
        );
        rows.extend(market.calendar.as_ref().map(|it| ("hours", calendar::describe(it))));
        let end = calendar::schedule_end(market);
        rows.extend((end != 0).then(|| ("scheduled through", time(end))));
        print(&list(rows))?;
    }
    hours::warn_of_expiry(market);
    Ok(())
}

/// Returns the row for the prices at which the market can trade now, if a band applies.
fn band_range(market: &Market) -> Option<(&'static str, String)> {
    let api::Market { band_low, band_high, .. } = market.market;
    if band_low > band_high {
        return Some(("band range", market_admin::EMPTY_RANGE.to_owned()));
    }
    (band_high != 0).then(|| ("band range", format!("{} to {}", market.price(band_low), market.price(band_high))))
}

async fn show_bands(context: &mut Context, market: &str) -> Result<(), CliError> {
    let response = context.names.get_market(market, None).await?;
    if context.printed_json(&response)? {
        return Ok(());
    }
    let market = context.names.with_assets(response.market.unwrap_or_default()).await?;
    let Some(bands) = market.market.bands else { return print("the market has no price bands") };
    let from = |price| if price == 0 { "no price yet".to_owned() } else { market.price(price) };
    let band = |band: u32, reference| match band {
        0 => "none".to_owned(),
        _ => format!("{}% from {}", decimal::format(band.into(), PERCENT_SCALE), from(reference)),
    };
    let beyond = match bands.auction_seconds {
        0 => "the order's remainder is cancelled".to_owned(),
        seconds => format!("an auction of {seconds} s"),
    };
    let rows = [
        ("static", band(bands.static_band, market.market.auction_price)),
        ("dynamic", band(bands.dynamic_band, market.market.last_price)),
        ("on breach", beyond),
    ];
    print(&list(rows.into_iter().chain(band_range(&market))))
}

/// Parses a percentage such as `2.5%` into millionths.
fn percent(text: &str) -> Result<u32, String> {
    let wrong = || format!("{text:?} is not a percentage such as 2.5%");
    let number = text.trim().strip_suffix('%').ok_or_else(wrong)?;
    let parts = decimal::parse(number.trim(), PERCENT_SCALE).map_err(|_| wrong())?;
    let parts = u32::try_from(parts).ok().filter(|parts| *parts <= PriceBands::UNIT);
    parts.ok_or_else(|| "a band cannot exceed 100%".to_owned())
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
        fee_account_id: context.account(&create.fee_account).await?,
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
            named.status().unwrap_or_default().to_owned(),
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
        Column::Text("status"),
    ];
    context.print_with_names(&columns, rows, &[("fees to", "fee account name")]).await
}
