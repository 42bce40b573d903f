//! `ctl quote`: sets, cancels and shows a market maker's quotes, and their protection.

use crate::cli::ctl::base::values::{limit, parse, positive};
use crate::cli::ctl::base::words::{self, SelfTradePrevention};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, cleared};
use crate::cli::table::{Facts, Table, nonzero, time};
use crate::client::api::{self, command::Body};
use crate::client::names::Market;
use crate::client::notation;

/// The name of the arguments of `quote set` in errors.
const QUOTE: &str = "QUOTE";
/// The window of a new protection.
const WINDOW_DEFAULT_MS: u32 = 1_000;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Replace an account's bids and asks in one or more markets
    Set(Set),
    /// Cancel all quotes of an account; its other orders stay
    CancelAll {
        /// Account name or number
        #[arg(long)]
        account: Account,
        #[command(flatten)]
        key: Key,
    },
    /// Limit how much of an asset an account's quotes may trade within a window, or remove the limits
    Protect(Protect),
    /// Accept quotes again after the account's protection was triggered
    Reset {
        /// Account name or number
        #[arg(long)]
        account: Account,
        #[command(flatten)]
        key: Key,
    },
    /// Show an account's quotes, and the state of their protection
    Show {
        /// Account name or number
        #[arg(long)]
        account: Account,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

#[derive(Debug, clap::Args)]
pub struct Set {
    /// MARKET=BID,ASK, such as AAPL/USD=10@187.10,10@187.30. Each side is QUANTITY@PRICE, 0 to cancel it, or empty to
    /// keep it
    #[arg(required = true, value_name = QUOTE)]
    quotes: Vec<String>,
    /// Account name or number
    #[arg(long)]
    account: Account,
    /// Reject a side that would trade immediately
    #[arg(long)]
    post_only: bool,
    /// Self-trade prevention: the action taken when a side would match another order of the same account or self-trade
    /// group [default: cancel-newest]
    #[arg(long, ignore_case = true, value_enum)]
    stp: Option<SelfTradePrevention>,
    /// Cancel the account's quotes in all other markets
    #[arg(long)]
    cancel_others: bool,
    /// Cancel the quotes when this lease of the account ends. `order cancel-all-after --lease` grants a lease
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    lease: Option<u64>,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("limits").required(true).multiple(true))]
pub struct Protect {
    /// Account name or number
    #[arg(long)]
    account: Account,
    /// Asset code or id. A fill counts with its quantity where this is the base asset, and with its notional where this is
    /// the quote asset
    #[arg(long)]
    asset: String,
    /// Sum of purchases and sales that triggers the protection, or `none`
    #[arg(long, value_name = "AMOUNT", group = "limits")]
    traded_max: Option<String>,
    /// Difference between purchases and sales that triggers the protection, or `none`
    #[arg(long, value_name = "AMOUNT", group = "limits")]
    net_max: Option<String>,
    /// Remove the protection for this asset
    #[arg(long, group = "limits", conflicts_with_all = ["traded_max", "net_max", "block"])]
    none: bool,
    /// Length of a window, such as 500ms [default: unchanged; 1s for a new protection]
    #[arg(long, value_name = "DURATION", value_parser = notation::milliseconds::<u32>)]
    window: Option<u32>,
    /// Time for which new quotes are rejected. With 0, they are rejected until `quote reset`
    #[arg(long, value_name = "DURATION", value_parser = notation::milliseconds::<u32>)]
    block: Option<u32>,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Set(set) => set_quotes(context, set).await,
        Verb::CancelAll { account, key } => {
            let account_id = context.account(&account).await?;
            let cancel = api::MassQuote { account_id, cancel_others: true, ..Default::default() };
            context.execute(key, Body::MassQuote(cancel)).await
        }
        Verb::Protect(protect) => set_protection(context, protect).await,
        Verb::Reset { account, key } => {
            let account_id = context.account(&account).await?;
            let reset = api::MassQuote { account_id, reset_protection: true, ..Default::default() };
            context.execute(key, Body::MassQuote(reset)).await
        }
        Verb::Show { account, fresh } => {
            let account_id = context.account(&account).await?;
            context.show(api::GetQuotesRequest { account_id, consistency: fresh.consistency() }, print_quotes).await
        }
    }
}

async fn set_quotes(context: &mut Context, set: Set) -> Result<(), CliError> {
    let mut quotes = Vec::new();
    for text in &set.quotes {
        let parts = text.rsplit_once('=').and_then(|(market, sides)| Some((market, sides.split_once(',')?)));
        let (market, (bid, ask)) =
            parts.ok_or_else(|| CliError::usage(QUOTE, format!("{text:?} is not MARKET=BID,ASK")))?;
        let market = context.names.market(market).await?;
        let ((bid_quantity, bid_price), (ask_quantity, ask_price)) = (side(bid, &market)?, side(ask, &market)?);
        let market_id = market.market.market_id;
        quotes.push(api::Quote { market_id, bid_price, bid_quantity, ask_price, ask_quantity });
    }
    let request = api::MassQuote {
        account_id: context.account(&set.account).await?,
        quotes,
        post_only: set.post_only,
        self_trade_prevention: set.stp.map_or(0, Into::into),
        cancel_others: set.cancel_others,
        lease_id: set.lease.unwrap_or(0),
        ..Default::default()
    };
    context.execute(set.key, Body::MassQuote(request)).await
}

/// Parses a bid or an ask into its quantity and its price.
fn side(text: &str, market: &Market) -> Result<(Option<u64>, u64), CliError> {
    match text.split_once('@') {
        Some((quantity, price)) => {
            Ok((Some(parse(QUOTE, quantity, market.base.scale)?), positive(QUOTE, price, market.price_scale())?))
        }
        None if text.is_empty() => Ok((None, 0)),
        None if text == "0" => Ok((Some(0), 0)),
        None => Err(CliError::usage(QUOTE, format!("{text:?} is not QUANTITY@PRICE"))),
    }
}

async fn set_protection(context: &mut Context, protect: Protect) -> Result<(), CliError> {
    let asset = context.names.asset(&protect.asset).await?;
    let (traded_max, clears_traded_max) = limit("--traded-max", protect.traded_max.as_deref(), asset.scale)?;
    let (net_max, clears_net_max) = limit("--net-max", protect.net_max.as_deref(), asset.scale)?;
    let account_id = context.account(&protect.account).await?;
    let window_ms = match protect.window {
        Some(window_ms) => window_ms,
        None if protect.none => WINDOW_DEFAULT_MS,
        None => {
            let quotes = context.client.call(&api::GetQuotesRequest { account_id, ..Default::default() }).await?;
            let current = quotes.protections.iter().filter_map(|it| it.limits).find(|it| it.asset_id == asset.asset_id);
            current.map_or(WINDOW_DEFAULT_MS, |it| it.window_ms)
        }
    };
    let set = api::SetQuoteProtection {
        account_id,
        asset_id: asset.asset_id,
        window_ms,
        traded_max,
        net_max,
        block_ms: protect.block.unwrap_or(0),
        clear: cleared(api::ClearedSettings {
            all: protect.none,
            traded_max: clears_traded_max,
            net_max: clears_net_max,
            block_ms: protect.block == Some(0),
            ..Default::default()
        }),
    };
    context.execute(protect.key, Body::SetQuoteProtection(set)).await
}

async fn print_quotes(context: &mut Context, response: &api::GetQuotesResponse) -> Result<(), CliError> {
    let mut facts = Facts::default();
    facts.add(
        "quoting",
        match (response.blocked, response.blocked_until) {
            (false, _) => "allowed".to_owned(),
            (true, 0) => "blocked until `quote reset`".to_owned(),
            (true, until) => format!("blocked until {}", time(until)),
        },
    );
    facts.print()?;

    let rows = context.with_markets(&response.quotes, |quote| quote.market_id).await?;
    Table::of(&rows)
        .market()
        .text("side", |(quote, _)| words::side(quote.side))
        .price("price", |quote| quote.price)
        .quantity("open", |quote| quote.open)
        .number("order", |(quote, _)| quote.order_id)
        .print_unless_empty()?;

    let limits = |protection: &api::QuoteProtection| protection.limits.unwrap_or_default();
    let rows = context.with_assets(&response.protections, |it| limits(it).asset_id).await?;
    Table::of(&rows)
        .text("asset", |(_, asset)| &asset.code)
        .amount("traded", |it| it.traded)
        .amount_or_blank("traded max", |it| limits(it).traded_max)
        .amount("net", |it| it.net)
        .amount_or_blank("net max", |it| limits(it).net_max)
        .number("window ms", |(it, _)| limits(it).window_ms)
        .number("block ms", |(it, _)| nonzero(limits(it).block_ms))
        .print_unless_empty()
}
