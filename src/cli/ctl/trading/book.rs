//! `ctl book`: shows a market's order book.

use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, print};
use crate::cli::table::Table;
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
    let mut changes = context.client.feed(api::StreamBookRequest { market_id: market.market.market_id, depth: 0 });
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
        print_by_price(market, &response)?;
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

/// Prints price levels with bids on the left, asks on the right, and the best prices on top.
fn print_by_price(market: &Market, book: &api::GetBookResponse) -> Result<(), CliError> {
    let last = if book.last_price == 0 { "no trade yet".to_owned() } else { market.price(book.last_price) };
    print(&format!("{} at sequence {}, last {last}", market.market.symbol, sequence_of(book.position)))?;
    let depth = book.bids.len().max(book.asks.len());
    let rows: Vec<_> = (0..depth).map(|index| (book.bids.get(index), book.asks.get(index))).collect();
    Table::of(&rows)
        .number("orders", |(bid, _)| bid.map(|level| level.order_count))
        .number("quantity", |(bid, _)| bid.map(|level| market.quantity(level.quantity)))
        .number("bid", |(bid, _)| bid.map(|level| market.price(level.price)))
        .number("ask", |(_, ask)| ask.map(|level| market.price(level.price)))
        .number("quantity", |(_, ask)| ask.map(|level| market.quantity(level.quantity)))
        .number("orders", |(_, ask)| ask.map(|level| level.order_count))
        .print()
}

/// Prints orders by descending price: asks from worst to best, then bids from best to worst.
async fn print_by_order(
    context: &mut Context,
    market: &Market,
    book: &api::GetOrderBookResponse,
) -> Result<(), CliError> {
    print(&format!("{} at sequence {}", market.market.symbol, sequence_of(book.position)))?;
    let asks = book.asks.iter().rev().map(|order| ("ask", order));
    let rows: Vec<_> = asks.chain(book.bids.iter().map(|order| ("bid", order))).collect();
    let table = Table::of(&rows)
        .text("side", |(side, _)| *side)
        .number("price", |(_, order)| market.price(order.price))
        .number("open", |(_, order)| market.quantity(order.open))
        .number("order", |(_, order)| order.order_id)
        .number("account", |(_, order)| order.account_id)
        .hidden_if("account", |(_, order)| order.account_hidden)
        .names_of("account", "account name");
    context.print(table).await
}
