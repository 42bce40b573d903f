//! `ctl trade`: lists and streams trades, and lists an account's fills.

use super::{executions, trade_capture};
use crate::cli::ctl::base::{Account, CliError, Context, ListArgs, Period, words};
use crate::cli::table::{HIDDEN, Table, into_rows, nonzero, time};
use crate::client::api;
use crate::client::names::Market;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// List the trades of an account or a market; requires --account, --market or both
    List {
        /// Account name or number
        #[arg(long, default_value = "0", hide_default_value = true)]
        account: Account,
        /// Market symbol or id
        #[arg(long)]
        market: Option<String>,
        #[command(flatten)]
        list: ListArgs,
    },
    /// Stream a market's trades until interrupted
    Watch {
        /// Market symbol or id
        #[arg(long)]
        market: String,
        /// Sequence number of the event to start from; 0, the default, shows only new trades
        #[arg(long, default_value_t = 0, hide_default_value = true, value_name = "SEQUENCE")]
        from: u64,
    },
    /// List an account's fills (its side of each trade), including reported trades and corrections
    Fills {
        /// Account name or number
        #[arg(long)]
        account: Account,
        /// Show only fills in this market (symbol or id)
        #[arg(long)]
        market: Option<String>,
        #[command(flatten)]
        period: Period,
        #[command(flatten)]
        list: ListArgs,
    },
    /// Stream the changes to an account's orders, and its fills, until interrupted
    Executions(executions::Args),
    #[command(flatten)]
    Capture(trade_capture::Verb),
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::List { account, market, list } => {
            let account_id = context.account(&account).await?;
            let market_id = context.market_id(market.as_deref()).await?;
            let request = api::ListTradesRequest { account_id, market_id, page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_trades).await
        }
        Verb::Watch { market, from } => watch(context, &market, from).await,
        Verb::Fills { account, market, period, list } => {
            let account_id = context.account(&account).await?;
            let market_id = context.market_id(market.as_deref()).await?;
            let (from_time, until_time) = period.bounds();
            let consistency = list.consistency();
            let request =
                api::ListFillsRequest { account_id, market_id, from_time, until_time, page: None, consistency };
            context.list(request, &list.page, print_fills).await
        }
        Verb::Executions(args) => executions::run(context, args).await,
        Verb::Capture(verb) => trade_capture::run(context, verb).await,
    }
}

async fn watch(context: &mut Context, market: &str, from: u64) -> Result<(), CliError> {
    let response = context.names.get_market(market, None).await?;
    // Choose the start sequence on the client. If the node chose it, a disconnect before the first message would lose
    // trades.
    let next = response.position.map_or(0, |position| position.sequence) + 1;
    let market_id = response.market.unwrap_or_default().market_id;
    let request = api::StreamTradesRequest { market_id, from_sequence: if from == 0 { next } else { from } };
    let show = async |context: &mut Context, response: api::StreamTradesResponse| {
        if !response.trades.is_empty() {
            print_trades(context, &response.trades).await?;
        }
        if response.cancelled_trade_ids.is_empty() {
            return Ok(());
        }
        let (columns, _) = into_rows(trade_table(context, &[]).series, context.is_for_spreadsheet());
        let row =
            |id: &u64| [vec![id.to_string()], vec![String::new(); columns.len() - 2], vec![note(true, 0)]].concat();
        context.print_table(&columns, response.cancelled_trade_ids.iter().map(row))
    };
    context.print_feed(request, show).await
}

/// Prints trades as a table.
pub async fn print_trades(context: &mut Context, trades: &[api::Trade]) -> Result<(), CliError> {
    context.names.load_account_names(trades.iter().flat_map(|it| [it.maker_account_id, it.taker_account_id])).await;
    let rows = context.with_markets(trades, |trade| trade.market_id).await?;
    context.print(trade_table(context, &rows)).await
}

fn trade_table<'a>(context: &Context, rows: &'a [(&api::Trade, Market)]) -> Table<'a, (&'a api::Trade, Market)> {
    let party = |order: u64, account: u64| match context.names.cached_account_name(account) {
        name if name.is_empty() || context.is_for_spreadsheet() => format!("{order} ({account})"),
        name => format!("{order} ({account} {name})"),
    };
    Table::of(rows)
        .number("trade", |(trade, _)| trade.trade_id)
        .text("time", |(trade, _)| time(trade.time))
        .market()
        .text("taker", |(trade, _)| words::side(trade.taker_side))
        .price("price", |trade| trade.price)
        .quantity("quantity", |trade| trade.quantity)
        .text("maker order (account)", |(trade, _)| party(trade.maker_order_id, trade.maker_account_id))
        .hidden_if("maker", |(trade, _)| trade.maker_hidden)
        .text("taker order (account)", |(trade, _)| party(trade.taker_order_id, trade.taker_account_id))
        .hidden_if("taker", |(trade, _)| trade.taker_hidden)
        .text("maker / taker fee", |(trade, market)| fees(trade, market, context.is_for_spreadsheet()))
        .hidden_names()
        .export("maker name", |(trade, _)| context.names.cached_account_name(trade.maker_account_id))
        .export("taker name", |(trade, _)| context.names.cached_account_name(trade.taker_account_id))
        .text("note", |(trade, _)| note(trade.cancelled, trade.corrects_trade_id))
}

fn fees(trade: &api::Trade, market: &Market, is_export: bool) -> String {
    let fee = |fee, is_hidden| if is_hidden && !is_export { HIDDEN.to_owned() } else { market.money(fee) };
    format!("{} / {}", fee(trade.maker_fee, trade.maker_hidden), fee(trade.taker_fee, trade.taker_hidden))
}

/// Describes a trade that is a correction, or that was cancelled.
fn note(is_cancelled: bool, corrects: u64) -> String {
    let parts = [(corrects != 0).then(|| format!("corrects {corrects}")), is_cancelled.then(|| "cancelled".to_owned())];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

async fn print_fills(context: &mut Context, fills: &[api::Fill]) -> Result<(), CliError> {
    let rows = context.with_markets(fills, |fill| fill.market_id).await?;
    let table = Table::of(&rows)
        .number("trade", |(fill, _)| fill.trade_id)
        .text("time", |(fill, _)| time(fill.time))
        .market()
        .text("side", |(fill, _)| words::side(fill.side))
        .price("price", |fill| fill.price)
        .quantity("quantity", |fill| fill.quantity)
        .money("notional", |fill| fill.notional)
        .money("fee", |fill| fill.fee)
        .text("role", |(fill, _)| match (fill.report_id, fill.maker) {
            (1.., _) => "reported",
            (0, true) => "maker",
            (0, false) => "taker",
        })
        .number("order", |(fill, _)| nonzero(fill.order_id))
        .number("report", |(fill, _)| nonzero(fill.report_id))
        .text("note", |(fill, _)| {
            if fill.is_kept_fee { "fee not refunded".to_owned() } else { note(fill.cancelled, fill.corrects_trade_id) }
        });
    context.print(table).await
}
