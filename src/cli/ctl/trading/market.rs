//! `ctl market`: creates, configures and shows markets.

use super::fee_tier::fee_rate;
use super::market_display::{print_bands, print_details, print_markets, show};
use super::{candles, hours, market_admin};
use crate::cli::ctl::base::values::{new_id, positive};
use crate::cli::ctl::base::words::Phase;
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, cleared, warn};
use crate::client::{api, notation};
use crate::core::command::{CreateAsset, PriceBands};
use crate::core::decimal::DecimalError;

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
    List(ListArgs),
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
    Tickers(ListArgs),
    /// Set or show the trading hours, which change the market's phase automatically
    Hours(Box<hours::Args>),
    /// Set or show the price bands, which limit how far from a reference price an order may trade. An omitted
    /// band stays as it is
    #[command(group = clap::ArgGroup::new("bands").multiple(true))]
    Bands {
        /// Market symbol or id
        market: String,
        /// Maximum deviation, such as 10%, from the last auction price or a later `market reference` price; 0% disables
        /// the band [default: unchanged]
        #[arg(long = "static", value_name = "RATE", value_parser = band_width, group = "bands")]
        static_band: Option<u32>,
        /// Maximum deviation, such as 2%, from the last trade price before the order arrived or a later
        /// `market reference` price; 0% disables the band [default: unchanged]
        #[arg(long = "dynamic", value_name = "RATE", value_parser = band_width, group = "bands")]
        dynamic_band: Option<u32>,
        /// When an order that can rest in the book would trade outside a band, hold an auction of this duration
        /// instead of cancelling the order's remainder, such as 2m; a bare number is in seconds, and 0 means no auction
        /// [default: unchanged]
        #[arg(long, value_name = "DURATION", value_parser = notation::seconds::<u32>, requires = "bands")]
        auction: Option<u32>,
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
    /// Id of the new market: any unused number above 0 [default: assigned by the ledger]
    #[arg(long)]
    market_id: Option<u32>,
    /// Unique market symbol, such as AAPL/USD
    #[arg(long)]
    symbol: String,
    /// Base asset, which is bought and sold (code or id)
    #[arg(long)]
    base: String,
    /// Quote asset, in which prices are expressed (code or id)
    #[arg(long)]
    quote: String,
    /// Tick size in the quote asset, such as 0.01: prices must be multiples of it [default: the smallest unit]
    #[arg(long)]
    tick: Option<String>,
    /// Decimal places that prices have beyond those of the quote asset, such as 3 for 1.08345 with dollars in cents.
    /// This is permanent
    #[arg(long, value_name = "COUNT", default_value_t = 0)]
    #[arg(value_parser = clap::value_parser!(u32).range(..=i64::from(CreateAsset::SCALE_MAX)))]
    price_decimals: u32,
    /// Lot size in the base asset, such as 1 or 0.001: quantities must be multiples of it [default: the smallest unit]
    #[arg(long)]
    lot: Option<String>,
    /// Fee rate for the resting order, such as 0.1% or 10bp; a bare number is in millionths. A negative rate
    /// is a rebate
    #[arg(long, default_value_t = 0, value_name = "RATE", value_parser = fee_rate, allow_hyphen_values = true)]
    maker_fee: i32,
    /// Fee rate for the incoming order, such as 0.1% or 10bp; a bare number is in millionths
    #[arg(long, default_value_t = 0, value_name = "RATE", value_parser = fee_rate, allow_hyphen_values = true)]
    taker_fee: i32,
    /// Account that collects the fees
    #[arg(long)]
    fee_account: Account,
    /// Maximum quantity of one order, in the base asset [default: no limit]
    #[arg(long)]
    quantity_max: Option<String>,
    /// Maximum notional value (price × quantity) of one order, in the quote asset [default: no limit]
    #[arg(long)]
    notional_max: Option<String>,
    /// Initial trading phase
    #[arg(long, ignore_case = true, value_enum, default_value_t = Phase::Continuous)]
    phase: Phase,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create(create) => create_market(context, *create).await,
        Verb::Get { market, fresh } => show(context, &market, fresh.consistency(), print_details).await,
        Verb::List(list) => {
            let request = api::ListMarketsRequest { page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_markets).await
        }
        Verb::Candles(args) => candles::list(context, args).await,
        Verb::Statistics { market, watch: true, .. } => candles::watch_statistics(context, &market).await,
        Verb::Statistics { market, watch: false, fresh } => candles::statistics(context, &market, fresh).await,
        Verb::Tickers(list) => candles::tickers(context, &list).await,
        Verb::Admin(verb) => market_admin::run(context, verb).await,
        Verb::Hours(args) => hours::run(context, *args).await,
        Verb::Bands { market, static_band: None, dynamic_band: None, none: false, .. } => {
            show(context, &market, None, async |_, market| print_bands(market)).await
        }
        Verb::Bands { market, static_band, dynamic_band, auction, none, key } => {
            let market = context.names.market(&market).await?.market;
            let bands = api::PriceBands {
                static_band: static_band.unwrap_or(0),
                dynamic_band: dynamic_band.unwrap_or(0),
                auction_seconds: auction.unwrap_or(0),
            };
            let clear = cleared(api::ClearedSettings {
                static_band: none || static_band == Some(0),
                dynamic_band: none || dynamic_band == Some(0),
                auction_seconds: none || auction == Some(0),
                ..Default::default()
            });
            let set = api::SetPriceBands { market_id: market.market_id, bands: Some(bands), clear };
            context.execute(key, api::command::Body::SetPriceBands(set)).await?;
            if bands.static_band > 0 && market.auction_price == 0 {
                let symbol = market.symbol;
                warn(&format!(
                    "the static band has no effect until {symbol} has had an auction or has a reference price"
                ));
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

fn band_width(text: &str) -> Result<u32, String> {
    let width = notation::rate::<u32>(text).map_err(|error| error.to_string())?;
    if width <= PriceBands::UNIT { Ok(width) } else { Err("a band cannot exceed 100%".to_owned()) }
}

fn tick(text: &str, scale: u32) -> Result<u64, CliError> {
    positive("--tick", text, scale).map_err(|error| match error {
        CliError::Decimal { source: source @ DecimalError::ExcessDigits { .. }, .. } => {
            CliError::usage("--tick", format!("{text:?}: {source}. For finer prices, set --price-decimals"))
        }
        error => error,
    })
}

async fn create_market(context: &mut Context, create: Create) -> Result<(), CliError> {
    let base = context.names.asset(&create.base).await?;
    let quote = context.names.asset(&create.quote).await?;
    let if_given = |option, text: Option<String>, scale| text.map_or(Ok(0), |text| positive(option, &text, scale));
    let mut market = api::CreateMarket {
        market_id: new_id("--market-id", create.market_id)?,
        symbol: create.symbol,
        base_asset_id: base.asset_id,
        quote_asset_id: quote.asset_id,
        tick: create.tick.map_or(Ok(0), |text| tick(&text, quote.scale + create.price_decimals))?,
        lot: if_given("--lot", create.lot, base.scale)?,
        maker_fee: create.maker_fee,
        taker_fee: create.taker_fee,
        fee_account_id: context.account(&create.fee_account).await?,
        quantity_max: if_given("--quantity-max", create.quantity_max, base.scale)?,
        notional_max: if_given("--notional-max", create.notional_max, quote.scale)?,
        phase: create.phase.into(),
        price_decimals: create.price_decimals,
    };
    crate::proto::defaults::complete_market(&mut market);
    context.execute(create.key, api::command::Body::CreateMarket(market)).await
}
