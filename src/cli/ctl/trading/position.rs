//! `ctl position`: shows an account's positions, with their profit and loss.

use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context};
use crate::cli::table::{Table, nonzero};
use crate::client::{amounts, api, notation};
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
        /// Show all amounts in this asset, converted at the current marks
        #[arg(long, value_name = "ASSET", conflicts_with = "at")]
        currency: Option<String>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    let Verb::List { account, market, by_market, at, currency, fresh } = verb;
    let by_market = by_market || at.is_some() || !context.has(Change::PositionsByAsset);
    let request = api::ListPositionsRequest {
        account_id: context.account(&account).await?,
        market_id: context.market_id(market.as_deref()).await?,
        at_time: at.unwrap_or(0),
        currency_asset_id: context.asset_id(currency.as_deref()).await?,
        consistency: fresh.consistency(),
        by_asset: !by_market && context.client.has_feature_level(POSITIONS_SINCE).await?,
    };
    context.show_table(request, print_positions).await
}

async fn print_positions(context: &mut Context, response: &api::ListPositionsResponse) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for (position, market) in context.with_markets(&response.positions, |position| position.market_id).await? {
        let api::MarketPosition { cost, realised, unrealised, fees, converted, .. } = *position;
        let own = api::ConvertedPosition { currency_asset_id: market.quote.asset_id, cost, realised, unrealised, fees };
        let amounts = converted.unwrap_or(own);
        let currency = context.names.asset_by_id(amounts.currency_asset_id).await?;
        rows.push((Row { position: *position, amounts, currency }, market));
    }
    let table = Table::of(&rows)
        .market()
        .quantity("quantity", |row| row.position.quantity)
        .price("average price", |row| (row.position.quantity != 0).then_some(row.position.average_price))
        .price("mark price", |row| nonzero(row.position.mark_price))
        .number("cost", |(row, _)| row.money(row.amounts.cost.into()))
        .number("realised", |(row, _)| row.money(row.amounts.realised.into()))
        .number("unrealised", |(row, _)| row.money(row.amounts.unrealised.into()))
        .number("fees", |(row, _)| row.money(row.amounts.fees.into()))
        .number("net", |(row, _)| row.money(row.net()))
        .text("currency", |(row, _)| &row.currency.code)
        .text("asset", |(_, market)| &market.base.code)
        .text("note", |(row, _)| row.position.cost_is_estimate.then_some("estimated cost"));
    context.print(table).await
}

/// A position, with its amounts in the currency of the table.
struct Row {
    position: api::MarketPosition,
    amounts: api::ConvertedPosition,
    currency: api::Asset,
}

impl Row {
    fn net(&self) -> i128 {
        i128::from(self.amounts.realised) + i128::from(self.amounts.unrealised) - i128::from(self.amounts.fees)
    }

    fn money(&self, amount: i128) -> String {
        amounts::format(amount, self.currency.scale)
    }
}
