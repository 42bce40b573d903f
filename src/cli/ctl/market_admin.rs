//! `ctl market`: amends, suspends and delists markets, and sets their auction safeguards.

use super::values::{optional, positive};
use super::{Context, Key, print};
use crate::cli::CliError;
use crate::cli::table::list;
use crate::client::api::{self, command::Body};
use crate::client::random_id;
use crate::core::command::AuctionRules;

/// The description of a band range without a price.
pub const EMPTY_RANGE: &str = "empty, so nothing can trade: set a reference price with `market reference`, or widen the bands with `market bands`";

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Change a market's tick size, lot size, order limits or fees; omitted settings keep their values. Open orders
    /// that do not fit a new tick or lot size are cancelled
    Amend(Box<Amend>),
    /// Halt a market until `market resume`, whatever its schedule
    Suspend(Target),
    /// Lift a market's suspension
    Resume(Target),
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
    },
    /// Set or show how auctions end. Setting any rule resets the rules that you omit to their defaults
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
#[command(group = clap::ArgGroup::new("terms").required(true).multiple(true))]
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
    /// New fee rate for the resting order, in millionths of the trade's value (100 is 0.01%); a negative rate is a
    /// rebate
    #[arg(long, group = "terms", allow_negative_numbers = true)]
    maker_fee: Option<i32>,
    /// New fee rate for the incoming order, in millionths of the trade's value (100 is 0.01%)
    #[arg(long, group = "terms", allow_negative_numbers = true)]
    taker_fee: Option<i32>,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, clap::Args)]
pub struct Rules {
    /// Seconds by which an auction is extended if its price is outside the price bands; 0, the default, uses the
    /// --auction duration of `market bands`
    #[arg(long, value_name = "SECONDS")]
    extension: Option<u32>,
    /// Maximum number of extensions of one auction, up to 20; 0 disables extensions [default: 3]
    #[arg(long, value_name = "COUNT")]
    extensions: Option<u32>,
    /// Delay each timed end of an auction by a random time of up to this many seconds [default: 0]
    #[arg(long, value_name = "SECONDS")]
    random_end: Option<u32>,
    /// Secret number from which the delays of --random-end are derived; required if --random-end is used with --id or
    /// --key [default: random]
    #[arg(long, value_name = "NUMBER", requires = "random_end")]
    seed: Option<u64>,
    /// If several auction prices are equally good, choose the limit order price that is nearest to the reference price.
    /// By default, the auction price can lie between the orders' prices
    #[arg(long)]
    nearest_limit: bool,
    #[command(flatten)]
    target: Target,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Amend(args) => amend(context, *args).await,
        Verb::Suspend(target) => suspend(context, target, true).await,
        Verb::Resume(target) => suspend(context, target, false).await,
        Verb::Delist { yes, target } => {
            let market = context.names.market(&target.market).await?.market;
            if !yes {
                let reason = format!(
                    "is required: delisting cancels all orders in {} (id {}) and cannot be undone. To stop trading \
                     temporarily, use `market suspend`",
                    market.symbol, market.market_id
                );
                return Err(CliError::Usage { option: "--yes", reason });
            }
            context.execute(target.key, Body::DelistMarket(api::DelistMarket { market_id: market.market_id })).await
        }
        Verb::Reference { target, price } => {
            let market = context.names.market(&target.market).await?;
            let price = positive("PRICE", &price, market.quote.scale)?;
            let set = api::SetReferencePrice { market_id: market.market.market_id, price };
            context.execute(target.key, Body::SetReferencePrice(set)).await
        }
        Verb::AuctionRules(Rules {
            extension: None,
            extensions: None,
            random_end: None,
            nearest_limit: false,
            target,
            ..
        }) => {
            let response = context.names.get_market(&target.market, None).await?;
            if context.printed_json(&response)? {
                return Ok(());
            }
            print(&list(auction_rules(&response.market.unwrap_or_default())))
        }
        Verb::AuctionRules(args) => set_auction_rules(context, args).await,
    }
}

async fn amend(context: &mut Context, args: Amend) -> Result<(), CliError> {
    let market = context.names.market(&args.target.market).await?;
    let amend = api::AmendMarket {
        market_id: market.market.market_id,
        tick: optional("--tick", args.tick.as_deref(), market.quote.scale)?,
        lot: optional("--lot", args.lot.as_deref(), market.base.scale)?,
        quantity_max: optional("--quantity-max", args.quantity_max.as_deref(), market.base.scale)?,
        notional_max: optional("--notional-max", args.notional_max.as_deref(), market.quote.scale)?,
        maker_fee: args.maker_fee,
        taker_fee: args.taker_fee,
    };
    context.execute(args.target.key, Body::AmendMarket(amend)).await?;
    // The amendment has succeeded, so a failure of this read is not an error.
    let response = context.names.get_market(&args.target.market, None).await.ok();
    if let Some(market) = response.and_then(|it| it.market).filter(|it| it.band_low > it.band_high) {
        eprintln!("counterfoil: the band range of {} is {EMPTY_RANGE}", market.symbol);
    }
    Ok(())
}

async fn suspend(context: &mut Context, target: Target, suspended: bool) -> Result<(), CliError> {
    let market_id = context.market_id(Some(&target.market)).await?;
    context.execute(target.key, Body::SuspendMarket(api::SuspendMarket { market_id, suspended })).await
}

async fn set_auction_rules(context: &mut Context, args: Rules) -> Result<(), CliError> {
    let rules = api::AuctionRules {
        extension_seconds: args.extension.unwrap_or(0),
        extensions_max: args.extensions.unwrap_or(AuctionRules::default().extensions_max.into()),
        random_end_seconds: args.random_end.unwrap_or(0),
        nearest_limit: args.nearest_limit,
    };
    let seed = match args.seed {
        Some(seed) => seed,
        None if rules.random_end_seconds == 0 => 0,
        // A seed derived from the key would not be secret, and a random one would differ in a retry.
        None if args.target.key.id().is_some() => {
            let reason = "is required with --id or --key, so that a retry sends the same command".to_owned();
            return Err(CliError::Usage { option: "--seed", reason });
        }
        None => u64::try_from(random_id().0 >> u64::BITS).unwrap_or(u64::MAX).max(1),
    };
    let market_id = context.market_id(Some(&args.target.market)).await?;
    let set = api::SetAuctionRules { market_id, rules: Some(rules), seed };
    context.execute(args.target.key, Body::SetAuctionRules(set)).await
}

/// Formats a market's auction rules as rows of a list.
pub fn auction_rules(market: &api::Market) -> [(&'static str, String); 3] {
    let rules = market.auction_rules.unwrap_or_default();
    let seconds = match rules.extension_seconds {
        0 => market.bands.unwrap_or_default().auction_seconds,
        seconds => seconds,
    };
    let extensions = match (rules.extensions_max, seconds) {
        (0, _) | (_, 0) => "none".to_owned(),
        (count, seconds) => format!("up to {count} of {seconds} s"),
    };
    let random_end = match rules.random_end_seconds {
        0 => "none".to_owned(),
        seconds => format!("up to {seconds} s"),
    };
    let tie_break = if rules.nearest_limit { "nearest limit price" } else { "reference price" };
    [("auction extensions", extensions), ("random end", random_end), ("auction tie-break", tie_break.to_owned())]
}
