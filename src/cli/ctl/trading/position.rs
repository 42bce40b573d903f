//! `ctl position`: shows an account's positions, with their profit and loss.

use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context};
use crate::cli::table::Table;
use crate::client::{api, notation};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// List an account's position, average cost, and realised and unrealised profit in each market
    List {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Show only this market (symbol or id)
        #[arg(long)]
        market: Option<String>,
        /// Show the positions as of just before this time, such as 2027-01-01 or 2026-12-31T17:00:00Z; UTC unless a
        /// zone is given
        #[arg(long, value_name = "TIME", value_parser = notation::time)]
        at: Option<u64>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::List { account, market, at, fresh } = verb;
    let request = api::ListPositionsRequest {
        account_id: context.account(&account).await?,
        market_id: context.market_id(market.as_deref()).await?,
        at_time: at.unwrap_or(0),
        consistency: fresh.consistency(),
    };
    context.show_table(request, print_positions).await
}

async fn print_positions(context: &mut Context, response: &api::ListPositionsResponse) -> Result<(), CliError> {
    let rows = context.with_markets(&response.positions, |position| position.market_id).await?;
    let table = Table::of(&rows)
        .market()
        .quantity("quantity", |position| position.quantity)
        .price("average price", |position| (position.quantity != 0).then_some(position.average_price))
        .price("mark price", |position| position.mark_price)
        .money("cost", |position| position.cost)
        .money("realised", |position| position.realised)
        .money("unrealised", |position| position.unrealised)
        .money("fees", |position| position.fees)
        .money("net", |it| i128::from(it.realised) + i128::from(it.unrealised) - i128::from(it.fees))
        .text("currency", |(_, market)| &market.quote.code);
    context.print(table).await
}
