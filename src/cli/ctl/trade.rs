//! `ctl trade`: lists and streams trades, and lists an account's fills.

use super::account_names::Account;
use super::hidden::{self, HiddenCells};
use super::pages::PageArgs;
use super::posting::Period;
use super::{ConsistencyArgs, Context, trade_capture, words};
use crate::cli::CliError;
use crate::cli::table::{Column, time};
use crate::client::api;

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
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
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
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    #[command(flatten)]
    Capture(trade_capture::Verb),
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::List { account, market, page, fresh } => list(context, &account, market.as_deref(), &page, fresh).await,
        Verb::Watch { market, from } => watch(context, &market, from).await,
        Verb::Fills { account, market, period, page, fresh } => {
            let (account_id, market_id) =
                (context.account(&account).await?, context.market_id(market.as_deref()).await?);
            let (client, consistency, (from_time, until_time)) =
                (context.client.clone(), fresh.consistency(), period.bounds());
            let fetch = async |page| {
                let page = Some(page);
                client
                    .list_fills(api::ListFillsRequest {
                        account_id,
                        market_id,
                        from_time,
                        until_time,
                        page,
                        consistency,
                    })
                    .await
            };
            context
                .print_pages(&page, fetch, async |context, response| print_fills(context, &response.fills).await)
                .await
        }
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
        let columns = columns(context);
        let row =
            |id: &u64| [vec![id.to_string()], vec![String::new(); columns.len() - 2], vec![note(true, 0)]].concat();
        context.print_table(&columns, response.cancelled_trade_ids.iter().map(row))
    };
    context.print_feed(request, show).await
}

async fn list(
    context: &mut Context,
    account: &Account,
    market: Option<&str>,
    page: &PageArgs,
    fresh: ConsistencyArgs,
) -> Result<(), CliError> {
    let (account, market_id) = (context.account(account).await?, context.market_id(market).await?);
    let (client, consistency) = (context.client.clone(), fresh.consistency());
    let fetch = async |page| {
        let request = api::ListTradesRequest { account_id: account, market_id, page: Some(page), consistency };
        client.list_trades(request).await
    };
    context.print_pages(page, fetch, async |context, response| print_trades(context, &response.trades).await).await
}

/// Prints trades as a table.
pub async fn print_trades(context: &mut Context, trades: &[api::Trade]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    context.names.load_account_names(trades.iter().flat_map(|it| [it.maker_account_id, it.taker_account_id])).await;
    for trade in trades {
        let market = context.names.market_by_id(trade.market_id).await?;
        let mut cells = HiddenCells::new(context);
        let mut side = |name, is_hidden, order: u64, account: u64, fee: i64| {
            let account = match context.names.cached_account_name(account) {
                name if name.is_empty() || context.is_for_spreadsheet() => account.to_string(),
                name => format!("{account} {name}"),
            };
            (
                cells.cell(name, is_hidden, format!("{order} ({account})")),
                cells.cell(name, is_hidden, market.money(fee)),
            )
        };
        let (maker, maker_fee) =
            side("maker", trade.maker_hidden, trade.maker_order_id, trade.maker_account_id, trade.maker_fee);
        let (taker, taker_fee) =
            side("taker", trade.taker_hidden, trade.taker_order_id, trade.taker_account_id, trade.taker_fee);
        let mut row = cells.finish(vec![
            trade.trade_id.to_string(),
            time(trade.time),
            market.market.symbol.clone(),
            words::side(trade.taker_side),
            market.price(trade.price),
            market.quantity(trade.quantity),
            maker,
            taker,
            format!("{maker_fee} / {taker_fee}"),
        ]);
        if context.is_for_spreadsheet() {
            let accounts = [trade.maker_account_id, trade.taker_account_id];
            row.extend(accounts.map(|id| context.names.cached_account_name(id).to_owned()));
        }
        row.push(note(trade.cancelled, trade.corrects_trade_id));
        rows.push(row);
    }
    context.print_table(&columns(context), rows)
}

/// Returns the columns of a list of trades.
fn columns(context: &Context) -> Vec<Column> {
    let columns = vec![
        Column::Number("trade"),
        Column::Text("time"),
        Column::Text("market"),
        Column::Text("taker"),
        Column::Number("price"),
        Column::Number("quantity"),
        Column::Text("maker order (account)"),
        Column::Text("taker order (account)"),
        Column::Text("maker / taker fee"),
    ];
    [hidden::columns(context, columns, &["maker name", "taker name"]), vec![Column::Text("note")]].concat()
}

/// Describes a trade that is a correction, or that was cancelled.
fn note(is_cancelled: bool, corrects: u64) -> String {
    let parts = [(corrects != 0).then(|| format!("corrects {corrects}")), is_cancelled.then(|| "cancelled".to_owned())];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

async fn print_fills(context: &mut Context, fills: &[api::Fill]) -> Result<(), CliError> {
    let id = |id: u64| if id == 0 { String::new() } else { id.to_string() };
    let mut rows = Vec::new();
    for fill in fills {
        let market = context.names.market_by_id(fill.market_id).await?;
        let role = match (fill.report_id, fill.maker) {
            (1.., _) => "reported",
            (0, true) => "maker",
            (0, false) => "taker",
        };
        rows.push(vec![
            fill.trade_id.to_string(),
            time(fill.time),
            market.market.symbol.clone(),
            words::side(fill.side),
            market.price(fill.price),
            market.quantity(fill.quantity),
            market.money(fill.notional),
            market.money(fill.fee),
            role.to_owned(),
            id(fill.order_id),
            id(fill.report_id),
            note(fill.cancelled, fill.corrects_trade_id),
        ]);
    }
    let columns = [
        Column::Number("trade"),
        Column::Text("time"),
        Column::Text("market"),
        Column::Text("side"),
        Column::Number("price"),
        Column::Number("quantity"),
        Column::Number("notional"),
        Column::Number("fee"),
        Column::Text("role"),
        Column::Number("order"),
        Column::Number("report"),
        Column::Text("note"),
    ];
    context.print_table(&columns, rows)
}
