//! `ctl inventory cancel`, `ctl inventory invoice` and `ctl production purchase invoice`: corrections of stock movements.

use crate::cli::ctl::base::{CliError, Context, Key};
use crate::client::api;
use api::command::Body;
use api::correct_price::Goods;

#[derive(Debug, clap::Args)]
pub struct Cancel {
    /// Sequence number of the movement, as its command printed it
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    sequence: u64,
    /// Reason code of your choice, such as TYPO: 1 to 24 ASCII characters without spaces
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    key: Key,
}

/// The options of both forms of an invoice.
#[derive(Debug, clap::Args)]
pub struct NewPrice {
    /// New price in the item's currency, such as 6.50, 0.0042 or 21.00/reel. Without a slash, it is per stock unit
    #[arg(long)]
    price: String,
    /// Number of the invoice, or another reason code: 1 to 24 ASCII characters without spaces
    #[arg(long)]
    number: String,
    #[command(flatten)]
    pub key: Key,
}

pub async fn cancel(context: &mut Context, args: Cancel) -> Result<(), CliError> {
    let cancel = api::CancelMovement { movement_sequence: args.sequence, reason: args.reason };
    context.execute(args.key, Body::CancelMovement(cancel)).await
}

/// Corrects the price of one receipt, whose record names the item.
pub async fn invoice_receipt(context: &mut Context, sequence: u64, invoice: NewPrice) -> Result<(), CliError> {
    let item = context.client.record_events(sequence).await?.into_iter().find_map(|event| match event.body? {
        api::event::Body::StockMoved(moved) if moved.kind() == api::StockMoveKind::Receipt => Some(moved.asset_id),
        _ => None,
    });
    let item = item.ok_or_else(|| CliError::usage("<SEQUENCE>", format!("event {sequence} is not a receipt")))?;
    correct_price(context, Goods::ReceiptSequence(sequence), item, invoice).await
}

pub async fn correct_price(context: &mut Context, goods: Goods, item: u32, invoice: NewPrice) -> Result<(), CliError> {
    let item = context.names.asset_by_id(item).await?;
    let price = Some(context.price("--price", &invoice.price, &item, "").await?);
    let correct = api::CorrectPrice { goods: Some(goods), price, reason: invoice.number };
    context.execute(invoice.key, Body::CorrectPrice(correct)).await
}
