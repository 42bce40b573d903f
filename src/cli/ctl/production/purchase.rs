//! `ctl production purchase`: shows, receives and closes purchases.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use super::corrections;
use super::inventory::receipt_terms;
use super::purchase_order;
use crate::cli::ctl::base::keys::{command_id, id_or_key, text_key};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, warn, words};
use crate::cli::table::{Table, amount};
use crate::client::{api, dates, prices};
use crate::core::types::CommandId;
use api::command::Body;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    #[command(flatten)]
    Order(purchase_order::Verb),
    /// Show an open purchase
    Get {
        /// Purchase id
        purchase: u64,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List a plant's open purchases
    List {
        /// Plant name or id
        plant: String,
        /// Show only purchases for this plan (name or id)
        #[arg(long)]
        plan: Option<String>,
        /// Show only purchases of this item (code or id)
        #[arg(long)]
        item: Option<String>,
        #[command(flatten)]
        list: ListArgs,
    },
    /// Record a receipt against a purchase. The purchase closes when it is fully received, unless it is part of a
    /// purchase order
    Receive(Receive),
    /// Apply a supplier's invoice: correct the price of everything that a purchase has received. For one of its receipts,
    /// or a closed purchase, use `inventory invoice`
    Invoice {
        /// Purchase id
        purchase: u64,
        #[command(flatten)]
        invoice: corrections::NewPrice,
    },
    /// Link a purchase to an open buy order on a market, for the same location and item, so that the order's later
    /// trades count as receipts. `order place --purchase` places an order that is already linked
    Link {
        /// Purchase id
        purchase: u64,
        /// Client order id of the buy order [default: remove the link]
        #[arg(long, value_parser = command_id)]
        order: Option<CommandId>,
        /// Text key of the buy order, instead of its client order id
        #[arg(long, value_name = "TEXT", value_parser = text_key, conflicts_with = "order")]
        order_key: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Close a purchase for which no more receipts are expected
    Close {
        /// Purchase id
        purchase: u64,
        #[command(flatten)]
        key: Key,
    },
}

#[derive(Debug, clap::Args)]
pub struct Receive {
    /// Purchase id
    purchase: u64,
    /// Quantity received
    #[arg(long)]
    quantity: String,
    /// Also move the goods into stock from this account, such as a supplier's. Omit it if the goods are already
    /// in stock, for example because you received them separately or bought them in a market
    #[arg(long)]
    from: Option<Account>,
    /// For goods that are already in stock: the sequence number of their receipt or trade [default: the supplier's
    /// receipts that no purchase has yet]
    #[arg(long, value_name = "SEQUENCE", conflicts_with = "from", value_parser = clap::value_parser!(u64).range(1..))]
    receipt: Option<u64>,
    /// Lot number [default: generated if the item is lot-tracked and --from is an issuer account]
    #[arg(long, requires = "from", default_value = "", hide_default_value = true)]
    lot: String,
    /// Last day (YYYY-MM-DD) on which the lot may be used; it must match any date that the lot already has
    #[arg(long, requires = "lot", value_parser = dates::parse, value_name = "DATE")]
    expires: Option<i32>,
    /// Price paid in the item's currency, such as 6.50 or 21.00/reel. Without a slash, it is per stock unit, or per
    /// pack if --quantity is in packs [default: the order's price]
    #[arg(long)]
    price: Option<String>,
    /// Accept the receipt even if the total received would exceed the purchase's quantity by more than 25%
    #[arg(long)]
    allow_excess: bool,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Order(verb) => purchase_order::run(context, verb).await,
        Verb::Get { purchase: purchase_id, fresh } => {
            let request = api::GetPurchaseRequest { purchase_id, consistency: fresh.consistency() };
            context.show(request, async |context, it| print_purchases(context, it.purchase.as_slice()).await).await
        }
        Verb::List { plant, plan, item, list } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let plan_id = match plan {
                Some(plan) => context.names.plan_id(&plan).await?,
                None => 0,
            };
            let item_id = context.item_id(item.as_deref()).await?;
            let request =
                api::ListPurchasesRequest { plant_id, plan_id, item_id, page: None, consistency: list.consistency() };
            context
                .list_merged(request, &list.page, async |context, it| print_purchases(context, &it.purchases).await)
                .await
        }
        Verb::Receive(args) => receive(context, args).await,
        Verb::Invoice { purchase, invoice } => {
            let item = purchase_order::fetch(context, &invoice.key, purchase).await?.item_id;
            corrections::correct_price(context, api::correct_price::Goods::PurchaseId(purchase), item, invoice).await
        }
        Verb::Link { purchase: purchase_id, order, order_key, key } => {
            let client_order_id = id_or_key(order, order_key.as_deref()).unwrap_or_default();
            context.execute(key, Body::LinkPurchase(api::LinkPurchase { purchase_id, client_order_id })).await
        }
        Verb::Close { purchase: purchase_id, key } => {
            context.execute(key, Body::ClosePurchase(api::ClosePurchase { purchase_id })).await
        }
    }
}

async fn receive(context: &mut Context, args: Receive) -> Result<(), CliError> {
    let Receive { purchase: purchase_id, expires: expires_day, allow_excess, lot, key, .. } = args;
    let purchase = purchase_order::fetch(context, &key, purchase_id).await?;
    let item = context.names.asset_by_id(purchase.item_id).await?;
    let quantity = context.quantity("--quantity", &args.quantity, &item).await?;
    let price = match &args.price {
        Some(text) => Some(context.price("--price", text, &item, &args.quantity).await?),
        None => None,
    };
    let from = context.optional_account(args.from.as_ref()).await?;
    let terms = api::ReceiptTerms { expires_day, price, allow_excess, ..Default::default() };
    let terms = receipt_terms(context, &key, item.asset_id, &lot, terms).await?;
    let receipt = from.map(|from_account_id| api::PurchaseReceipt { from_account_id, lot });
    let earlier_receipt_sequence = args.receipt.unwrap_or(0);
    let receive =
        api::ReceivePurchase { purchase_id, quantity, receipt, earlier_receipt_sequence, refuse_ambiguous: false };
    let body = if terms.is_none() {
        Body::ReceivePurchase(receive)
    } else {
        let receipt = Some(api::receive_goods::Receipt::Purchase(receive));
        Body::ReceiveGoods(Box::new(api::ReceiveGoods { receipt, terms }))
    };

    let received = purchase.received.saturating_add(quantity);
    let [total, ordered] = [received, purchase.quantity].map(|number| amount(number, item.scale));
    let excess = format!("{total} {} in total, for a purchase of {ordered}", item.code);
    match context.execute_for_result(key, body).await {
        Ok(result) if !result.duplicate && received > purchase.quantity => {
            warn(&format!("note: received more than was ordered: {excess}"));
            Ok(())
        }
        Err(CliError::Rejected(text))
            if text.starts_with(&words::rejection(api::Rejection::ReceiptAboveOrder.into())) =>
        {
            Err(CliError::Rejected(format!(
                "{text} Receipts would come to {excess}. If that is correct, add --allow-excess."
            )))
        }
        outcome => outcome.map(drop),
    }
}

/// Prints purchases as a table. The columns of purchase orders appear only if a purchase has been ordered.
pub async fn print_purchases(context: &mut Context, purchases: &[api::Purchase]) -> Result<(), CliError> {
    let rows = context.with_assets(purchases, |purchase| purchase.item_id).await?;
    let table = Table::of(&rows)
        .number("purchase", |(it, _)| it.purchase_id)
        .number("plan", |(it, _)| it.plan_id)
        .text("item", |(_, item)| &item.code)
        .amount("quantity", |it| it.quantity)
        .amount("received", |it| it.received)
        .number("into", |(it, _)| it.location_id)
        .text("order on", |(it, _)| dates::format(it.release_day))
        .text("due", |(it, _)| dates::format(it.due_day));
    if purchases.iter().all(|purchase| purchase.terms.is_none()) {
        return context.print(table.names_of("into", "location name")).await;
    }
    let price = |(it, item): &(&api::Purchase, api::Asset)| prices::of_purchase(it.terms.as_ref()?, item);
    let mut currencies = HashMap::new();
    for (_, item) in rows.iter().filter(|row| price(row).is_some()) {
        if let Entry::Vacant(entry) = currencies.entry(item.asset_id) {
            entry.insert(context.names.currency_of(item.asset_id).await?);
        }
    }
    let currency = |(_, item): &(&api::Purchase, api::Asset)| &currencies[&item.asset_id];
    let table = table
        .text("number", |(it, _)| Some(&it.terms.as_ref()?.order_number))
        .number("supplier", |(it, _)| Some(it.terms.as_ref()?.supplier_account_id))
        .text("state", |(it, _)| Some(if it.terms.as_ref()?.confirmed { "confirmed" } else { "ordered" }))
        .names_of("into", "location name")
        .names_of("supplier", "supplier name")
        .number("price", |row| Some(prices::format_amount(price(row)?, currency(row))))
        .number("per", |row| Some(prices::format_per(price(row)?, &row.1)))
        .number("total", |row| Some(amount(prices::total(price(row)?, row.0.quantity), currency(row).scale)))
        .text("currency", |row| price(row).map(|_| &currency(row).code));
    context.print(table).await
}
