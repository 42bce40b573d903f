//! `ctl fee-tier`: manages fee tiers and the accounts that are assigned to them.

use super::unit_fees::{self, UnitFeeOptions};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, cleared, words};
use crate::cli::table::{Facts, Table};
use crate::client::amounts::format_percent;
use crate::client::api::{self, command::Body};
use crate::client::names::Market;
use crate::client::notation::{self, NotationError};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create a fee tier or change its rates; open orders keep their rates
    Set {
        #[command(flatten)]
        entry: Entry,
        /// Fee rate for the resting order, such as 0.1% or 10bp; a bare number is in millionths. A negative rate
        /// is a rebate
        #[arg(long, value_name = "RATE", value_parser = fee_rate, allow_hyphen_values = true)]
        maker_fee: i32,
        /// Fee rate for the incoming order, such as 0.1% or 10bp; a bare number is in millionths
        #[arg(long, value_name = "RATE", value_parser = fee_rate, allow_hyphen_values = true)]
        taker_fee: i32,
        #[command(flatten)]
        unit_fees: UnitFeeOptions,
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

/// Formats a fee rate as a percentage. A spreadsheet gets the number of millionths.
pub fn format_rate(millionths: i32, context: &Context) -> String {
    if context.is_for_spreadsheet() { millionths.to_string() } else { format_percent(millionths) }
}

/// Parses a fee rate into millionths.
pub fn fee_rate(text: &str) -> Result<i32, NotationError> {
    notation::rate_or_millionths(text)
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Set { entry, maker_fee, taker_fee, unit_fees, key } => {
            set(context, key, entry, Some(api::FeeRates { maker_fee, taker_fee }), &unit_fees).await
        }
        Verb::Remove { entry, key } => set(context, key, entry, None, &UnitFeeOptions::default()).await,
        Verb::List { fresh } => {
            context.show_table(api::ListFeeTiersRequest { consistency: fresh.consistency() }, print_tiers).await
        }
        Verb::Assign { tier, account, none: _, key } => {
            let account_id = context.account(&account).await?;
            let assign = api::AssignFeeTier { account_id, tier: tier.unwrap_or_default() };
            context.execute(key, Body::AssignFeeTier(assign)).await
        }
        Verb::Rates { account, market, fresh } => {
            let account_id = context.account(&account).await?;
            let market = context.names.market(&market).await?;
            let market_id = market.market.market_id;
            let request = api::GetFeeRatesRequest { account_id, market_id, consistency: fresh.consistency() };
            context.show(request, async |_, response| print_rates(response, &market)).await
        }
    }
}

async fn set(
    context: &mut Context,
    key: Key,
    entry: Entry,
    rates: Option<api::FeeRates>,
    unit_fees: &UnitFeeOptions,
) -> Result<(), CliError> {
    let (market_id, unit_fees) = match &entry.market {
        Some(market) => {
            let market = context.names.market(market).await?;
            let current = kept_unit_fees(context, &entry.tier, market.market.market_id).await?;
            (market.market.market_id, unit_fees.parse(&market, current)?)
        }
        None if *unit_fees == UnitFeeOptions::default() => (0, None),
        None => return Err(CliError::usage("--market", "is required for fees that are amounts of its quote asset")),
    };
    let clear = cleared(api::ClearedSettings {
        all: rates.is_none(),
        maker_fee: rates.is_some_and(|it| it.maker_fee == 0),
        taker_fee: rates.is_some_and(|it| it.taker_fee == 0),
        ..Default::default()
    });
    context
        .execute(key, Body::SetFeeTier(api::SetFeeTier { tier: entry.tier, market_id, rates, unit_fees, clear }))
        .await
}

/// Returns the values of the fees per unit whose options are omitted.
async fn kept_unit_fees(context: &Context, tier: &str, market_id: u32) -> Result<api::UnitFees, CliError> {
    let tiers = context.client.call(&api::ListFeeTiersRequest::default()).await?.tiers;
    Ok(tiers
        .iter()
        .find(|it| it.tier == tier && it.market_id == market_id)
        .and_then(|it| it.unit_fees)
        .unwrap_or_default())
}

fn print_rates(response: &api::GetFeeRatesResponse, market: &Market) -> Result<(), CliError> {
    let rates = response.rates.unwrap_or_default();
    let mut facts = Facts::default();
    facts.add("tier", words::or_none(&response.tier));
    for (name, rate) in [("maker fee", rates.maker_fee), ("taker fee", rates.taker_fee)] {
        facts.add(name, format!("{rate} ({})", format_percent(rate)));
    }
    unit_fees::add_facts(&mut facts, response.unit_fees, market);
    facts.print()
}

async fn print_tiers(context: &mut Context, response: &api::ListFeeTiersResponse) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for entry in &response.tiers {
        let (market, terms) = match entry.market_id {
            0 if context.is_for_spreadsheet() => (String::new(), Default::default()),
            0 => ("(all)".to_owned(), Default::default()),
            id => {
                let market = context.names.market_by_id(id).await?;
                (market.market.symbol.clone(), unit_fees::terms(entry.unit_fees, &market))
            }
        };
        rows.push((entry, market, terms));
    }
    let mut table = Table::of(&rows)
        .text("tier", |(entry, ..)| &entry.tier)
        .text("market", |(_, market, _)| market)
        .number("maker fee", |(entry, ..)| entry.rates.map(|rates| format_rate(rates.maker_fee, context)))
        .number("taker fee", |(entry, ..)| entry.rates.map(|rates| format_rate(rates.taker_fee, context)));
    let has_unit_fees = context.is_for_spreadsheet() || response.tiers.iter().any(|entry| entry.unit_fees.is_some());
    for (index, name) in unit_fees::NAMES.into_iter().enumerate() {
        table = table.number(name, |(.., terms)| terms[index].clone()).only_if(has_unit_fees);
    }
    context.print(table).await
}
