//! `ctl position`: shows an account's positions, with their profit and loss.

use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Period, warn};
use crate::cli::table::{Table, nonzero, time};
use crate::client::{amounts, api, notation};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// List an account's balance, average cost, and realised and unrealised profit in each traded asset
    List {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Show only this market's base asset (symbol or id)
        #[arg(long)]
        market: Option<String>,
        /// Show the result of the account's trades in each market instead, without transfers
        #[arg(long)]
        by_market: bool,
        /// Like --by-market, as of just before this time, such as 2027-01-01 or 2026-12-31T17:00:00Z; UTC unless a
        /// zone is given
        #[arg(long, value_name = "TIME", value_parser = notation::time)]
        at: Option<u64>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Show an account's profit in a period, by asset and in total, in one currency
    Profit {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Asset in which to report all values (code or id)
        #[arg(long)]
        currency: String,
        #[command(flatten)]
        period: Period,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::List { account, market, by_market, at, fresh } => {
            let request = api::ListPositionsRequest {
                account_id: context.account(&account).await?,
                market_id: context.market_id(market.as_deref()).await?,
                at_time: at.unwrap_or(0),
                consistency: fresh.consistency(),
                by_asset: !by_market && at.is_none(),
            };
            context.show_table(request, print_positions).await
        }
        Verb::Profit { account, currency, period, fresh } => {
            let (currency, (from_time, until_time)) = (context.names.asset(&currency).await?, period.bounds());
            let request = api::GetProfitRequest {
                account_id: context.account(&account).await?,
                currency_asset_id: currency.asset_id,
                from_time,
                until_time,
                consistency: fresh.consistency(),
            };
            let print = async |context: &mut Context, response: &api::GetProfitResponse| {
                if response.from_time != from_time {
                    let start = time(response.from_time);
                    warn(&format!(
                        "the period starts at {start}, when the cluster was upgraded to the rules of version 0.4.0"
                    ));
                }
                print_profit(context, response, &currency).await
            };
            context.show_table(request, print).await
        }
    }
}

/// A row of the profit report. The total has no asset.
struct ProfitRow {
    asset: Option<(api::AssetProfit, api::Asset)>,
    profit: Option<api::Profit>,
}

async fn print_profit(
    context: &mut Context,
    response: &api::GetProfitResponse,
    currency: &api::Asset,
) -> Result<(), CliError> {
    let assets = context.with_assets(response.assets.iter().copied(), |row| row.asset_id).await?;
    let rows = assets.into_iter().map(|asset| ProfitRow { profit: asset.0.profit, asset: Some(asset) });
    let rows: Vec<_> = rows.chain([ProfitRow { asset: None, profit: response.total }]).collect();
    let value = |field: fn(api::Profit) -> i64| {
        move |row: &ProfitRow| row.profit.map(|profit| amounts::format(field(profit), currency.scale))
    };
    let table = Table::of(&rows)
        .text("asset", |row| row.asset.as_ref().map_or("total", |(_, asset)| &asset.code))
        .number("quantity", |row| {
            row.asset.as_ref().map(|(it, asset)| amounts::format(it.closing_quantity, asset.scale))
        })
        .number("opening value", value(|it| it.opening_value))
        .number("transferred", value(|it| it.transferred))
        .number("traded", value(|it| it.traded))
        .number("closing value", value(|it| it.closing_value))
        .number("fees", value(|it| it.fees))
        .number("net", value(|it| it.net))
        .text("currency", |_| &currency.code)
        .text("note", |row| match row.profit {
            None => Some("no exchange rate"),
            Some(profit) => profit.uses_first_price.then_some("uses a first price"),
        });
    context.print(table).await
}

async fn print_positions(context: &mut Context, response: &api::ListPositionsResponse) -> Result<(), CliError> {
    let rows = context.with_markets(&response.positions, |position| position.market_id).await?;
    let table = Table::of(&rows)
        .market()
        .quantity("quantity", |position| position.quantity)
        .price("average price", |position| (position.quantity != 0).then_some(position.average_price))
        .price("mark price", |position| nonzero(position.mark_price))
        .money("cost", |position| position.cost)
        .money("realised", |position| position.realised)
        .money("unrealised", |position| position.unrealised)
        .money("fees", |position| position.fees)
        .money("net", |it| i128::from(it.realised) + i128::from(it.unrealised) - i128::from(it.fees))
        .text("currency", |(_, market)| &market.quote.code)
        .text("asset", |(_, market)| &market.base.code)
        .text("note", |(position, _)| position.cost_is_estimate.then_some("estimated cost"));
    context.print(table).await
}
