//! `ctl position`: shows an account's positions, with their profit and loss.

use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context};
use crate::cli::table::{Table, nonzero};
use crate::client::{api, notation};
use crate::core::rules::POSITIONS_SINCE;
use crate::proto::api_level::Change;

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
        /// Show the result of the account's trades in each market instead, without transfers. This is the default at
        /// API level 3, and in a cluster below feature level 4
        #[arg(long)]
        by_market: bool,
        /// Like --by-market, as of just before this time, such as 2027-01-01 or 2026-12-31T17:00:00Z; UTC unless a
        /// zone is given
        #[arg(long, value_name = "TIME", value_parser = notation::time)]
        at: Option<u64>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::List { account, market, by_market, at, fresh } = verb;
    let by_market = by_market || at.is_some() || !context.has(Change::PositionsByAsset);
    let request = api::ListPositionsRequest {
        account_id: context.account(&account).await?,
        market_id: context.market_id(market.as_deref()).await?,
        at_time: at.unwrap_or(0),
        consistency: fresh.consistency(),
        by_asset: !by_market && context.client.has_feature_level(POSITIONS_SINCE).await?,
    };
    context.show_table(request, print_positions).await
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
