//! `ctl market`: amends, suspends and delists markets, and sets their auction safeguards.

use super::fee_tier::fee_rate;
use super::market_display::{EMPTY_RANGE, print_auction_rules, show};
use super::unit_fees::UnitFeeOptions;
use crate::cli::ctl::base::values::{optional, parse, positive};
use crate::cli::ctl::base::{CliError, Context, Key, cleared, warn};
use crate::client::api::{self, command::Body};
use crate::client::{notation, random_id};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Change a market's tick size, lot size, order limits or fees; omitted settings keep their values. Open orders
    /// that do not fit a new tick or lot size are cancelled
    Amend(Box<Amend>),
    /// Halt a market until `market resume`, whatever its schedule
    Suspend(Target),
    /// Lift a market's suspension
    Resume(Target),
    /// Cancel every account's open orders in a market, including waiting stops. The market keeps its phase
    CancelOrders(Target),
    /// Close a market permanently and cancel its open orders
    Delist {
        /// Confirm the delisting, which cannot be undone
        #[arg(long)]
        yes: bool,
        #[command(flatten)]
        target: Target,
    },
    /// Set the reference price, which centres the price bands and breaks ties between auction prices. This creates no
    /// trade and triggers no stop order
    Reference {
        #[command(flatten)]
        target: Target,
        /// New reference price in the quote asset; must be a multiple of the tick size
        price: String,
        /// Also replace the asset's first price, which positions use as the cost of the balances from before it
        #[arg(long)]
        corrects_first_price: bool,
    },
    /// Set or show how auctions end. An omitted rule keeps its value
    AuctionRules(Rules),
}

/// The market that a command changes, and the command's key.
#[derive(Debug, clap::Args)]
pub struct Target {
    /// Market symbol or id
    market: String,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("terms").args(UnitFeeOptions::IDS).required(true).multiple(true))]
pub struct Amend {
    /// New tick size (price increment) in the quote asset, such as 0.01
    #[arg(long, group = "terms")]
    tick: Option<String>,
    /// New lot size (quantity increment) in the base asset, such as 1 or 0.001
    #[arg(long, group = "terms")]
    lot: Option<String>,
    /// New maximum quantity of one order, in the base asset
    #[arg(long, group = "terms")]
    quantity_max: Option<String>,
    /// New maximum notional value (price × quantity) of one order, in the quote asset
    #[arg(long, group = "terms")]
    notional_max: Option<String>,
    /// New minimum notional value of one order, in the quote asset; 0 removes it
    #[arg(long, group = "terms")]
    notional_min: Option<String>,
    /// New fee rate for the resting order, such as 0.1% or 10bp; a bare number is in millionths. A negative rate
    /// is a rebate
    #[arg(long, group = "terms", value_name = "RATE", value_parser = fee_rate, allow_hyphen_values = true)]
    maker_fee: Option<i32>,
    /// New fee rate for the incoming order, such as 0.1% or 10bp; a bare number is in millionths
    #[arg(long, group = "terms", value_name = "RATE", value_parser = fee_rate, allow_hyphen_values = true)]
    taker_fee: Option<i32>,
    #[command(flatten)]
    unit_fees: UnitFeeOptions,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, clap::Args)]
pub struct Rules {
    /// Duration by which an auction is extended if its price is outside the price bands, such as 2m; a bare number is
    /// in seconds [initially: the --auction duration of `market bands`]
    #[arg(long, value_name = "DURATION", value_parser = notation::seconds::<u32>)]
    extension: Option<u32>,
    /// Maximum number of extensions of one auction, up to 20; 0 disables extensions [initially: 3]
    #[arg(long, value_name = "COUNT")]
    extensions: Option<u32>,
    /// Delay each timed end of an auction by a random time of up to this duration, such as 30s; a bare number is in
    /// seconds [initially: 0]
    #[arg(long, value_name = "DURATION", value_parser = notation::seconds::<u32>)]
    random_end: Option<u32>,
    /// Secret number from which the delays of --random-end are derived; required if --random-end is used with --id or
    /// --key [default: random]
    #[arg(long, value_name = "NUMBER", requires = "random_end")]
    seed: Option<u64>,
    /// If several auction prices are equally good, choose the limit order price that is nearest to the reference price.
    /// By default, the auction price can lie between the orders' prices
    #[arg(long)]
    nearest_limit: bool,
    /// Let the auction price lie between the orders' prices again, as it does by default
    #[arg(long, conflicts_with = "nearest_limit")]
    between_limits: bool,
    #[command(flatten)]
    target: Target,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Amend(args) => amend(context, *args).await,
        Verb::Suspend(target) => suspend(context, target, true).await,
        Verb::Resume(target) => suspend(context, target, false).await,
        Verb::CancelOrders(target) => {
            let market_id = context.market_id(Some(&target.market)).await?;
            context.execute(target.key, Body::CancelMarketOrders(api::CancelMarketOrders { market_id })).await
        }
        Verb::Delist { yes, target } => {
            let market = context.names.market(&target.market).await?.market;
            if !yes {
                let reason = format!(
                    "is required: delisting cancels all orders in {} (id {}) and cannot be undone. To stop trading \
                     temporarily, use `market suspend`",
                    market.symbol, market.market_id
                );
                return Err(CliError::usage("--yes", reason));
            }
            context.execute(target.key, Body::DelistMarket(api::DelistMarket { market_id: market.market_id })).await
        }
        Verb::Reference { target, price, corrects_first_price } => {
            let market = context.names.market(&target.market).await?;
            let price = positive("PRICE", &price, market.price_scale())?;
            let set = api::SetReferencePrice { market_id: market.market.market_id, price, corrects_first_price };
            context.execute(target.key, Body::SetReferencePrice(set)).await
        }
        Verb::AuctionRules(args) => auction_rules(context, args).await,
    }
}

async fn amend(context: &mut Context, args: Amend) -> Result<(), CliError> {
    let market = context.names.market(&args.target.market).await?;
    let amend = api::AmendMarket {
        market_id: market.market.market_id,
        tick: optional("--tick", args.tick.as_deref(), market.price_scale())?,
        lot: optional("--lot", args.lot.as_deref(), market.base.scale)?,
        quantity_max: optional("--quantity-max", args.quantity_max.as_deref(), market.base.scale)?,
        notional_max: optional("--notional-max", args.notional_max.as_deref(), market.quote.scale)?,
        notional_min: args.notional_min.map(|text| parse("--notional-min", &text, market.quote.scale)).transpose()?,
        maker_fee: args.maker_fee,
        taker_fee: args.taker_fee,
        unit_fees: args.unit_fees.parse(&market, market.market.unit_fees.unwrap_or_default())?,
    };
    context.execute(args.target.key, Body::AmendMarket(amend)).await?;
    // The amendment has succeeded, so a failure of this read is not an error.
    let response = context.names.get_market(&args.target.market, None).await.ok();
    if let Some(market) = response.and_then(|it| it.market).filter(|it| it.band_low > it.band_high) {
        warn(&format!("the band range of {} is {EMPTY_RANGE}", market.symbol));
    }
    Ok(())
}

async fn suspend(context: &mut Context, target: Target, suspended: bool) -> Result<(), CliError> {
    let market_id = context.market_id(Some(&target.market)).await?;
    context.execute(target.key, Body::SuspendMarket(api::SuspendMarket { market_id, suspended })).await
}

async fn auction_rules(context: &mut Context, args: Rules) -> Result<(), CliError> {
    let nearest_limit = (args.nearest_limit || args.between_limits).then_some(args.nearest_limit);
    if args.extension.or(args.extensions).or(args.random_end).is_none() && nearest_limit.is_none() {
        return show(context, &args.target.market, None, async |_, market| print_auction_rules(market)).await;
    }
    let rules = api::AuctionRules {
        extension_seconds: args.extension.unwrap_or(0),
        extensions_max: args.extensions.unwrap_or(0),
        random_end_seconds: args.random_end.unwrap_or(0),
        nearest_limit: args.nearest_limit,
    };
    let seed = match args.seed {
        Some(seed) => seed,
        None if rules.random_end_seconds == 0 => 0,
        // A seed derived from the key would not be secret, and a random one would differ in a retry.
        None if args.target.key.id().is_some() => {
            let reason = "is required with --id or --key, so that a retry sends the same command".to_owned();
            return Err(CliError::usage("--seed", reason));
        }
        None => u64::try_from(random_id().0 & u128::from(u64::MAX)).unwrap_or(u64::MAX).max(1),
    };
    let market = context.names.market(&args.target.market).await?.market;
    let clear = cleared(api::ClearedSettings {
        extension_seconds: args.extension == Some(0),
        extensions_max: args.extensions == Some(0),
        random_end_seconds: args.random_end == Some(0),
        nearest_limit: args.between_limits,
        ..Default::default()
    });
    let set = api::SetAuctionRules { market_id: market.market_id, rules: Some(rules), seed, clear };
    context.execute(args.target.key, Body::SetAuctionRules(set)).await
}
