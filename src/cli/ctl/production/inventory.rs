//! `ctl inventory`: stock movements, stock levels and lot tracing.

use super::goods::{Goods, ItemLocation};
use super::output::more;
use super::{corrections, disassembly, lots, on_hand, policies, stock_value};
use crate::cli::ctl::base::values::{above_zero, in_units};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, words};
use crate::cli::table::{Table, time};
use crate::client::{api, dates, id_to_hex, stock};
use api::command::Body;
use api::receive_goods::Receipt;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    #[command(flatten)]
    Lot(lots::Verb),
    #[command(flatten)]
    Policy(policies::Verb),
    /// Disassemble products and return the parts that were built into them to stock
    Disassemble(disassembly::Disassemble),
    /// Show the value of a plant's stock and the causes of its changes
    Value(stock_value::StockValueArgs),
    /// Change the value of a plant's stock of an item without moving it
    Revalue(stock_value::RevalueArgs),
    /// Receive goods into stock
    Receive(Receive),
    /// Issue goods from stock to another account, such as a customer's
    Issue {
        #[command(flatten)]
        goods: Goods,
        /// Receiving account
        #[arg(long)]
        to: Account,
        /// Customer order that the goods fill: its number or id [default: the receiver's orders, earliest due day first]
        #[arg(long)]
        order: Option<String>,
        /// Number of the order's line [default: its only line for the item]
        #[arg(long, value_name = "NUMBER", requires = "order")]
        line: Option<u32>,
        #[command(flatten)]
        lot: Lot,
        #[command(flatten)]
        key: Key,
    },
    /// Adjust stock by a known difference
    Adjust {
        #[command(flatten)]
        place: ItemLocation,
        /// Quantity to add, or to remove if negative, such as -2.5
        #[arg(long, allow_hyphen_values = true)]
        by: String,
        #[command(flatten)]
        correction: Correction,
    },
    /// Record a physical count and post the difference
    Count {
        #[command(flatten)]
        place: ItemLocation,
        /// Total quantity of the item found at the location or, with --lot, the quantity of that lot
        #[arg(long)]
        counted: String,
        #[command(flatten)]
        correction: Correction,
    },
    /// Scrap goods
    Scrap {
        #[command(flatten)]
        goods: Goods,
        #[command(flatten)]
        correction: Correction,
    },
    /// Move goods to another location
    Move {
        #[command(flatten)]
        goods: Goods,
        /// Account of the destination location
        #[arg(long)]
        to: Account,
        #[command(flatten)]
        lot: Lot,
        #[command(flatten)]
        key: Key,
    },
    /// Cancel a receipt, issue, adjustment, count, scrap or move, and restore what it changed
    Cancel(corrections::Cancel),
    /// Correct the price of a receipt. The difference follows the goods wherever they have gone
    Invoice {
        /// Sequence number of the receipt, as its command printed it
        #[arg(value_name = "SEQUENCE", value_parser = clap::value_parser!(u64).range(1..))]
        receipt: u64,
        #[command(flatten)]
        invoice: corrections::NewPrice,
    },
    /// List a plant's stock, in total and by location
    OnHand(on_hand::OnHand),
    /// List the items whose available stock, plus the orders that arrive in time, is at or below their reorder point
    Reorder {
        /// Plant name or id
        plant: String,
        #[command(flatten)]
        list: ListArgs,
    },
    /// List the lots of a location or a plant, or the accounts that hold a lot
    Lots(on_hand::Lots),
    /// Trace a lot forward to the products made from it, through work orders, transfers and trades
    Trace {
        /// Item code or id
        #[arg(long)]
        asset: String,
        /// Lot number
        #[arg(long)]
        lot: String,
        /// Trace backward to the lot's components instead
        #[arg(long)]
        backward: bool,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

#[derive(Debug, clap::Args)]
pub struct Receive {
    #[command(flatten)]
    goods: Goods,
    /// Source account, such as a supplier's
    #[arg(long)]
    from: Account,
    /// Lot number [default: generated if the item is lot-tracked and --from is an issuer account]
    #[arg(long, default_value = "", hide_default_value = true)]
    lot: String,
    /// Last day on which the lot may be used (YYYY-MM-DD); must match any expiry date that the lot already has
    #[arg(long, requires = "lot", value_parser = dates::parse, value_name = "DATE")]
    expires: Option<i32>,
    /// Price paid in the item's currency, such as 6.50, 0.0042 or 21.00/reel. Without a slash, it is per stock unit, or
    /// per pack if --quantity is in packs [default: the average cost]
    #[arg(long)]
    price: Option<String>,
    /// For returned goods: the sequence number of the event that delivered them. The goods are received at that
    /// delivery's cost
    #[arg(long, value_name = "SEQUENCE", conflicts_with = "price", value_parser = clap::value_parser!(u64).range(1..))]
    return_of: Option<u64>,
    /// Whether the return reopens the order lines that its delivery filled [default: true]
    #[arg(long, requires = "return_of", value_name = "BOOL")]
    reopen: Option<bool>,
    #[command(flatten)]
    key: Key,
}

/// The lot that a stock movement applies to.
#[derive(Debug, clap::Args)]
pub struct Lot {
    /// Lot number; an adjustment or a count of a lot-tracked item requires it [default: take from the lots that expire
    /// first, then from the oldest]
    #[arg(long, default_value = "", hide_default_value = true)]
    lot: String,
}

/// The options that adjustments, counts and scrap share.
#[derive(Debug, clap::Args)]
pub struct Correction {
    #[command(flatten)]
    lot: Lot,
    /// Reason code of your choice, such as DAMAGED: 1 to 24 ASCII characters without spaces
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Lot(verb) => lots::run(context, verb).await,
        Verb::Policy(verb) => policies::run(context, verb).await,
        Verb::Disassemble(it) => disassembly::run(context, it).await,
        Verb::Value(args) => stock_value::show(context, args).await,
        Verb::Revalue(args) => stock_value::revalue(context, args).await,
        Verb::Receive(args) => receive(context, args).await,
        Verb::Cancel(args) => corrections::cancel(context, args).await,
        Verb::Invoice { receipt, invoice } => corrections::invoice_receipt(context, receipt, invoice).await,
        Verb::Issue { goods, to, order, line, lot: Lot { lot }, key } => {
            let (location_id, asset_id, quantity) = goods.read(context).await?;
            let to_account_id = context.account(&to).await?;
            let order_line = match order {
                Some(order) => Some(order_line(context, &order, line, asset_id).await?),
                None => None,
            };
            let body =
                Body::IssueStock(api::IssueStock { location_id, asset_id, quantity, to_account_id, lot, order_line });
            context.execute(key, body).await
        }
        Verb::Adjust { place, by, correction: Correction { lot: Lot { lot }, reason, key } } => {
            let asset = context.names.item_asset(&place.asset).await?;
            let difference = difference(&by, &asset, &context.names.units_for([&*by], &asset).await?)?;
            let location_id = context.account(&place.location).await?;
            let asset_id = asset.asset_id;
            let body = Body::AdjustStock(api::AdjustStock {
                location_id,
                asset_id,
                difference,
                lot,
                reason,
                require_lot: false,
            });
            context.execute(key, body).await
        }
        Verb::Count { place, counted, correction: Correction { lot: Lot { lot }, reason, key } } => {
            let asset = context.names.item_asset(&place.asset).await?;
            let counted = context.quantity_or_zero("--counted", &counted, &asset).await?;
            let location_id = context.account(&place.location).await?;
            let asset_id = asset.asset_id;
            let body =
                Body::CountStock(api::CountStock { location_id, asset_id, counted, lot, reason, require_lot: false });
            context.execute(key, body).await
        }
        Verb::Scrap { goods, correction: Correction { lot: Lot { lot }, reason, key } } => {
            let (location_id, asset_id, quantity) = goods.read(context).await?;
            let body = Body::ScrapStock(api::ScrapStock { location_id, asset_id, quantity, lot, reason });
            context.execute(key, body).await
        }
        Verb::Move { goods, to, lot: Lot { lot }, key } => {
            let (from_location_id, asset_id, quantity) = goods.read(context).await?;
            let to_location_id = context.account(&to).await?;
            let body = Body::MoveStock(api::MoveStock { from_location_id, to_location_id, asset_id, quantity, lot });
            context.execute(key, body).await
        }
        Verb::OnHand(args) => on_hand::on_hand(context, args).await,
        Verb::Reorder { plant, list } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let request = api::ListReorderRequest {
                plant_id,
                page: None,
                consistency: list.consistency(),
                count_late_orders: false,
            };
            context.list(request, &list.page, on_hand::print_low).await
        }
        Verb::Lots(args) => on_hand::list_lots(context, args).await,
        Verb::Trace { asset, lot, backward, fresh } => {
            let asset_id = context.names.item_asset(&asset).await?.asset_id;
            let direction = if backward { api::TraceDirection::Backward } else { api::TraceDirection::Forward }.into();
            let request = api::TraceLotRequest { asset_id, lot, direction, consistency: fresh.consistency() };
            context.show(request, print_trace).await
        }
    }
}

/// Returns an order's line with this number, or else its only line for an item. The choice does not depend on what has been
/// delivered, so a retry sends the same command.
async fn order_line(
    context: &mut Context,
    order: &str,
    line: Option<u32>,
    item: u32,
) -> Result<api::OrderLine, CliError> {
    let plan_id = context.names.plan_id(order).await?;
    if let Some(line_id) = line {
        return Ok(api::OrderLine { plan_id, line_id });
    }
    let lines = context.client.call(&api::GetPlanRequest { plan_id, ..Default::default() }).await?.lines;
    match lines.iter().filter(|it| it.product_id == item).map(|it| it.line_id).collect::<Vec<_>>().as_slice() {
        &[line_id] => Ok(api::OrderLine { plan_id, line_id }),
        [] => Err(CliError::usage("--order", format!("{order} has no line for this item"))),
        several => Err(CliError::usage(
            "--line",
            format!("is required, because {order} has the lines {several:?} for this item"),
        )),
    }
}

async fn receive(context: &mut Context, args: Receive) -> Result<(), CliError> {
    let Receive { goods, from, lot, expires: expires_day, price, return_of, reopen: reopen_demand, key } = args;
    let (location_id, asset_id, quantity) = goods.read(context).await?;
    let from_account_id = context.account(&from).await?;
    let asset = context.names.asset_by_id(asset_id).await?;
    let price = match price {
        Some(text) => Some(context.price("--price", &text, &asset, &goods.quantity).await?),
        None => None,
    };
    let terms = api::ReceiptTerms {
        expires_day,
        price,
        allow_excess: false,
        delivery_sequence: return_of.unwrap_or(0),
        reopen_demand,
    };
    let terms = receipt_terms(context, &key, asset_id, &lot, terms).await?;
    let receipt = api::ReceiveStock { location_id, asset_id, quantity, from_account_id, lot };
    let body = match terms {
        None => Body::ReceiveStock(receipt),
        terms => Body::ReceiveGoods(Box::new(api::ReceiveGoods { receipt: Some(Receipt::Stock(receipt)), terms })),
    };
    context.execute(key, body).await
}

/// Returns the terms to send with a receipt, or `None` if the plain receipt suffices.
pub async fn receipt_terms(
    context: &Context,
    key: &Key,
    asset_id: u32,
    lot: &str,
    terms: api::ReceiptTerms,
) -> Result<Option<api::ReceiptTerms>, CliError> {
    if terms == api::ReceiptTerms::default() {
        return Ok(None);
    }
    Ok((!repeats_plain_receipt(context, key, asset_id, lot, terms).await?).then_some(terms))
}

/// Returns whether this receipt is a retry whose first attempt had no terms, as in a ledger from before version 0.2.0.
async fn repeats_plain_receipt(
    context: &Context,
    key: &Key,
    asset_id: u32,
    lot: &str,
    terms: api::ReceiptTerms,
) -> Result<bool, CliError> {
    if terms.price.is_some() || terms.delivery_sequence != 0 {
        return Ok(false);
    }
    let Some((_, events)) = context.earlier_record(key).await? else { return Ok(false) };
    if events.iter().any(|event| matches!(event, api::event::Body::ReceiptTermsSet(_))) {
        return Ok(false);
    }
    Ok(terms.expires_day.is_none()
        || stock::lot_terms(&context.client, asset_id, lot).await?.expires_day == terms.expires_day)
}

/// Parses a signed, non-zero quantity.
fn difference(text: &str, asset: &api::Asset, units: &api::Units) -> Result<i64, CliError> {
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |less| (-1, less));
    let out_of_range = |_| CliError::usage("--by", "is out of range");
    Ok(sign * i64::try_from(above_zero("--by", in_units("--by", text, asset, units)?)?).map_err(out_of_range)?)
}

/// Prints a row for each movement. Only a lot's first row names the lot.
async fn print_trace(context: &mut Context, response: &api::TraceLotResponse) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for (lot, item) in context.with_assets(&response.lots, |lot| lot.asset_id).await? {
        let mut head = Some(lot);
        rows.extend(lot.moves.iter().map(|moved| ((head.take(), moved), item.clone())));
    }
    let table = Table::of(&rows)
        .text("item", |((head, _), item)| head.map(|_| &item.code))
        .text("lot", |((head, _), _)| head.map(|lot| lots::indented(&lot.lot, lot.depth)))
        .text("via", |((head, _), _)| head.map(|lot| lots::via(lot.by_work_order_id)))
        .amount("quantity", |(_, moved)| moved.quantity)
        .number("from", |((_, moved), _)| moved.from_account_id)
        .number("to", |((_, moved), _)| moved.to_account_id)
        .text("cause", |((_, moved), _)| cause(moved))
        .text("time", |((_, moved), _)| time(moved.time))
        .names_of("from", "from name")
        .names_of("to", "to name");
    context.print(table).await?;
    more(response.truncated)
}

fn cause(moved: &api::TracedMove) -> String {
    use api::traced_move::Cause;
    match &moved.cause {
        Some(Cause::StockMove(kind)) => words::stock_move(*kind),
        Some(Cause::WorkOrderId(order)) => format!("work order {order}"),
        Some(Cause::TradeId(trade)) => format!("trade {trade}"),
        Some(Cause::TransferId(transfer)) => format!("transfer {}", id_to_hex(transfer)),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_is_signed_and_non_zero() {
        let units = api::Units { stock_unit: "kg".to_owned(), conversions: Vec::new() };
        let difference = |text| difference(text, &api::Asset { scale: 1, ..api::Asset::default() }, &units);
        assert_eq!(["-2.5", "3", "-200g"].map(|text| difference(text).ok()), [Some(-25), Some(30), Some(-2)]);
        for bad in ["0", "-0", "--1", "", "-", "1.23"] {
            assert_eq!(difference(bad).expect_err(bad).exit_code(), 2, "{bad}");
        }
    }
}
