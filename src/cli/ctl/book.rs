//! `ctl book`: shows a market's order book.

use super::hidden::HIDDEN;
use super::{ConsistencyArgs, Context, print};
use crate::cli::CliError;
use crate::cli::table::{Column, table};
use crate::client::api;
use crate::client::names::Market;
use api::stream_book_response::Update;

/// The maximum numbers of price levels and of orders that the API returns per side.
const LEVELS_MAX: u32 = 1_000;
const ORDERS_MAX: u32 = 10_000;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Market symbol or id
    market: String,
    /// Number of price levels per side, up to 1,000; with --by-order, number of orders per side, up to 10,000
    #[arg(long, default_value_t = 10)]
    depth: u32,
    /// Show individual orders instead of price levels
    #[arg(long)]
    by_order: bool,
    /// Print the book again when it changes, until interrupted
    #[arg(long)]
    watch: bool,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

pub async fn run(context: &mut Context, args: Args) -> Result<(), CliError> {
    let market = context.names.market(&args.market).await?;
    let mut shown = show(context, &market, &args, args.fresh.consistency()).await?;
    if !args.watch {
        return Ok(());
    }
    // Use the book stream, because the event stream shows a trader only their own orders.
    let mut changes = context.client.feed(api::StreamBookRequest { market_id: market.market.market_id });
    loop {
        let sequence = match changes.next().await?.update {
            Some(Update::Snapshot(book)) => sequence_of(book.position),
            Some(Update::Change(change)) => change.sequence,
            None => continue,
        };
        if sequence > shown {
            let level = api::consistency::Level::AtLeastSequence(sequence);
            shown = show(context, &market, &args, Some(api::Consistency { level: Some(level) })).await?;
        }
    }
}

fn sequence_of(position: Option<api::Position>) -> u64 {
    position.map_or(0, |position| position.sequence)
}

/// Prints the book and returns the sequence number at which it was read.
async fn show(
    context: &mut Context,
    market: &Market,
    args: &Args,
    consistency: Option<api::Consistency>,
) -> Result<u64, CliError> {
    let market_id = market.market.market_id;
    let depth_max = if args.by_order { ORDERS_MAX } else { LEVELS_MAX };
    // Fetch one extra entry to detect whether the output is truncated.
    let fetches_extra = !context.prints_json() && (1..depth_max).contains(&args.depth);
    let depth = args.depth + u32::from(fetches_extra);
    let (is_cut, position) = if args.by_order {
        let request = api::GetOrderBookRequest { market_id, limit: depth, consistency };
        let mut response = context.client.get_order_book(request).await?;
        if context.printed_json(&response)? {
            return Ok(sequence_of(response.position));
        }
        let is_cut = fetches_extra && (cut(&mut response.bids, args.depth) | cut(&mut response.asks, args.depth));
        print_by_order(context, market, &response).await?;
        (is_cut, response.position)
    } else {
        let request = api::GetBookRequest { market_id, depth, consistency };
        let mut response = context.client.get_book(request).await?;
        if context.printed_json(&response)? {
            return Ok(sequence_of(response.position));
        }
        let is_cut = fetches_extra && (cut(&mut response.bids, args.depth) | cut(&mut response.asks, args.depth));
        print(&by_price(market, &response))?;
        (is_cut, response.position)
    };
    if is_cut {
        print("… and more: increase --depth to see them")?;
    }
    Ok(sequence_of(position))
}

/// Truncates one side of the book to `depth`, and returns whether anything was removed.
fn cut<T>(side: &mut Vec<T>, depth: u32) -> bool {
    let is_longer = side.len() > depth as usize;
    side.truncate(depth as usize);
    is_longer
}

/// Formats price levels with bids on the left, asks on the right, and the best prices on top.
fn by_price(market: &Market, book: &api::GetBookResponse) -> String {
    let level = |level: Option<&api::BookLevel>| match level {
        Some(level) => [level.order_count.to_string(), market.quantity(level.quantity), market.price(level.price)],
        None => Default::default(),
    };
    let rows = (0..book.bids.len().max(book.asks.len())).map(|index| {
        let [bid_orders, bid_quantity, bid_price] = level(book.bids.get(index));
        let [ask_orders, ask_quantity, ask_price] = level(book.asks.get(index));
        vec![bid_orders, bid_quantity, bid_price, ask_price, ask_quantity, ask_orders]
    });
    let columns = [
        Column::Number("orders"),
        Column::Number("quantity"),
        Column::Number("bid"),
        Column::Number("ask"),
        Column::Number("quantity"),
        Column::Number("orders"),
    ];
    let last = if book.last_price == 0 { "no trade yet".to_owned() } else { market.price(book.last_price) };
    let sequence = sequence_of(book.position);
    format!("{} at sequence {sequence}, last {last}\n{}", market.market.symbol, table(&columns, rows))
}

/// Prints orders by descending price: asks from worst to best, then bids from best to worst.
async fn print_by_order(
    context: &mut Context,
    market: &Market,
    book: &api::GetOrderBookResponse,
) -> Result<(), CliError> {
    let row = |side: &str, order: &api::BookOrder| {
        vec![
            side.to_owned(),
            market.price(order.price),
            market.quantity(order.open),
            order.order_id.to_string(),
            if order.account_hidden { HIDDEN.to_owned() } else { order.account_id.to_string() },
        ]
    };
    let asks = book.asks.iter().rev().map(|order| row("ask", order));
    let bids = book.bids.iter().map(|order| row("bid", order));
    let columns = [
        Column::Text("side"),
        Column::Number("price"),
        Column::Number("open"),
        Column::Number("order"),
        Column::Number("account"),
    ];
    let sequence = sequence_of(book.position);
    print(&format!("{} at sequence {sequence}", market.market.symbol))?;
    context.print_with_names(&columns, asks.chain(bids).collect(), &[("account", "account name")]).await
}
