//! `ctl trade executions`: streams the changes to an account's orders, and its fills.

use crate::cli::ctl::base::{Account, CliError, Context, words};
use crate::cli::table::{Table, nonzero, time};
use crate::client::{api, id_to_hex};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Account name or number
    #[arg(long)]
    account: Account,
    /// Sequence number of the event to start from; 0, the default, shows only new executions
    #[arg(long, default_value_t = 0, hide_default_value = true, value_name = "SEQUENCE")]
    from: u64,
}

pub async fn run(context: &mut Context, args: Args) -> Result<(), CliError> {
    let account_id = context.account(&args.account).await?;
    let show = async |context: &mut Context, response: api::StreamExecutionsResponse| {
        if response.executions.is_empty() { Ok(()) } else { print(context, &response.executions).await }
    };
    context.print_feed(api::StreamExecutionsRequest { account_id, from_sequence: args.from }, show).await
}

async fn print(context: &mut Context, executions: &[api::Execution]) -> Result<(), CliError> {
    let rows = context.with_markets(executions, |execution| execution.market_id).await?;
    let table = Table::of(&rows)
        .number("sequence", |(it, _)| it.sequence)
        .text("time", |(it, _)| time(it.time))
        .text("event", |(it, _)| match it.end_reason {
            0 => words::execution_kind(it.kind),
            reason => format!("{}, {}", words::execution_kind(it.kind), words::cancel_reason(reason)),
        })
        .market()
        .text("side", |(it, _)| words::side(it.side))
        .price("price", |it| nonzero(it.fill.map_or(it.price, |fill| fill.price)))
        .number("traded", |(it, market)| it.fill.map(|fill| market.quantity(fill.quantity)))
        .number("fee", |(it, market)| it.fill.map(|fill| market.money(fill.fee)))
        .number("open", |(it, market)| it.open.map(|open| market.quantity(open)))
        .number("order", |(it, _)| nonzero(it.order_id))
        .text("client id", |(it, _)| match it.client_order_key.as_str() {
            "" => id_to_hex(&it.client_order_id),
            key => key.to_owned(),
        });
    context.print(table).await
}
