//! `ctl fee-tier`: manages fee tiers and the accounts that are assigned to them.

use super::account_names::Account;
use super::{ConsistencyArgs, Context, Key, print};
use crate::cli::CliError;
use crate::cli::table::{Column, list};
use crate::client::amounts::format_percent;
use crate::client::api::{self, command::Body};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create a fee tier or change its rates; open orders keep their rates
    Set {
        #[command(flatten)]
        entry: Entry,
        /// Fee rate for the resting order, in millionths of the trade's value (100 is 0.01%); a negative rate is a
        /// rebate
        #[arg(long, allow_negative_numbers = true)]
        maker_fee: i32,
        /// Fee rate for the incoming order, in millionths of the trade's value (100 is 0.01%)
        #[arg(long, allow_negative_numbers = true)]
        taker_fee: i32,
        #[command(flatten)]
        key: Key,
    },
    /// Remove a tier's rates for one market or, without --market, the tier's default rates
    Remove {
        #[command(flatten)]
        entry: Entry,
        #[command(flatten)]
        key: Key,
    },
    /// List the rates of all fee tiers
    List {
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Assign an account to a fee tier
    Assign {
        /// Tier name
        #[arg(required_unless_present = "none", value_parser = clap::builder::NonEmptyStringValueParser::new())]
        tier: Option<String>,
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Remove the account from its tier, so that it pays each market's own rates
        #[arg(long, conflicts_with = "tier")]
        none: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Show the fee rates of an account's next order in a market
    Rates {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Market symbol or id
        #[arg(long)]
        market: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

/// Arguments that identify one set of a tier's rates.
#[derive(Debug, clap::Args)]
pub struct Entry {
    /// Tier name: up to 24 ASCII characters without spaces
    tier: String,
    /// Market symbol or id. Without this option, the command applies to the tier's default rates, which cover every
    /// market for which the tier has no specific rates
    #[arg(long)]
    market: Option<String>,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Set { entry, maker_fee, taker_fee, key } => {
            set(context, key, entry, Some(api::FeeRates { maker_fee, taker_fee })).await
        }
        Verb::Remove { entry, key } => set(context, key, entry, None).await,
        Verb::List { fresh } => list_tiers(context, fresh).await,
        Verb::Assign { tier, account, none: _, key } => {
            let account_id = context.account(&account).await?;
            let assign = api::AssignFeeTier { account_id, tier: tier.unwrap_or_default() };
            context.execute(key, Body::AssignFeeTier(assign)).await
        }
        Verb::Rates { account, market, fresh } => {
            let (account_id, market_id) = (context.account(&account).await?, context.market_id(Some(&market)).await?);
            let request = api::GetFeeRatesRequest { account_id, market_id, consistency: fresh.consistency() };
            let response = context.client.get_fee_rates(request).await?;
            if context.printed_json(&response)? {
                return Ok(());
            }
            let (rates, rate) =
                (response.rates.unwrap_or_default(), |rate| format!("{rate} ({})", format_percent(rate)));
            let tier = if response.tier.is_empty() { "none".to_owned() } else { response.tier };
            print(&list([("tier", tier), ("maker fee", rate(rates.maker_fee)), ("taker fee", rate(rates.taker_fee))]))
        }
    }
}

async fn set(context: &mut Context, key: Key, entry: Entry, rates: Option<api::FeeRates>) -> Result<(), CliError> {
    let market_id = context.market_id(entry.market.as_deref()).await?;
    context.execute(key, Body::SetFeeTier(api::SetFeeTier { tier: entry.tier, market_id, rates })).await
}

async fn list_tiers(context: &mut Context, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let response = context.client.list_fee_tiers(api::ListFeeTiersRequest { consistency: fresh.consistency() }).await?;
    if context.printed_list_json(&response)? {
        return Ok(());
    }
    let mut rows = Vec::new();
    for entry in response.tiers {
        let market = match entry.market_id {
            0 if context.is_for_spreadsheet() => String::new(),
            0 => "(all)".to_owned(),
            id => context.names.market_by_id(id).await?.market.symbol,
        };
        let rates = entry.rates.unwrap_or_default();
        rows.push(vec![entry.tier, market, rates.maker_fee.to_string(), rates.taker_fee.to_string()]);
    }
    let columns =
        [Column::Text("tier"), Column::Text("market"), Column::Number("maker fee"), Column::Number("taker fee")];
    context.print_table(&columns, rows)
}
