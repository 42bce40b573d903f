//! `ctl production purchase order`, `confirm` and `return`: purchase orders, supplier confirmations and returns.

use super::lots::withdraw;
use super::purchase_print;
use super::settings::{split, unknown};
use crate::cli::ctl::base::{Account, CliError, Context, Key, warn};
use crate::cli::table::amount;
use crate::client::{ClientError, api, dates, prices};
use api::command::Body;
use api::withdraw_goods_request::Withdrawal;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Place a purchase order with a supplier, for planned or unplanned goods. Each line becomes a purchase. A quantity
    /// that is below the supplier's minimum or is not a multiple of its order multiple is accepted with a warning
    Order {
        /// Plant name or id
        #[arg(long)]
        plant: String,
        /// Account of the receiving location
        #[arg(long)]
        location: Account,
        /// Account of the supplier
        #[arg(long)]
        supplier: Account,
        /// Purchase order number: 1 to 24 ASCII characters, no spaces
        #[arg(long)]
        number: String,
        /// An order line, such as SHADE=30,due=2027-01-20. Add planned=93 to order planned purchase 93, or
        /// price=6.50, price=21.00/reel or price=4.20/1000 to override the supplier's price. A price without a slash is
        /// per stock unit, or per pack for a quantity in packs: 2reel,price=21.00 costs 42.00. A price of 0 also
        /// means the supplier's price (repeatable)
        #[arg(long = "line", value_name = "ITEM=QUANTITY,due=DATE[,price=PRICE][,planned=ID]", required = true)]
        lines: Vec<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Print the open lines of a purchase order as a document for the supplier
    Print(purchase_print::Print),
    /// Record the quantity and date that the supplier confirmed; planning then uses them
    Confirm {
        /// Purchase id
        purchase: u64,
        /// Confirmed total quantity, including what was already received [default: unchanged]
        #[arg(long)]
        quantity: Option<String>,
        /// Confirmed delivery date (YYYY-MM-DD) of the outstanding quantity [default: unchanged]
        #[arg(long, value_parser = dates::parse, value_name = "DATE")]
        due: Option<i32>,
        #[command(flatten)]
        key: Key,
    },
    /// Return received goods to the supplier, from the purchase's location
    Return {
        /// Purchase id
        purchase: u64,
        /// Quantity to return
        #[arg(long)]
        quantity: String,
        /// Lot to return; it must have been received on this purchase, and may be expired or quarantined [default: the
        /// purchase's only lot]
        #[arg(long, default_value = "", hide_default_value = true)]
        lot: String,
        /// Reason code of your choice: 1 to 24 ASCII characters, no spaces
        #[arg(long)]
        reason: String,
        /// Expect a replacement delivery for the returned goods [default: reduce the purchase's quantity by the
        /// quantity returned]
        #[arg(long)]
        replace: bool,
        #[command(flatten)]
        key: Key,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Order { plant, location, supplier, number, lines: texts, key } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let (mut lines, mut prices) = (Vec::new(), Vec::new());
            for text in &texts {
                let (line, exact) = line(context, text).await?;
                lines.push(line);
                prices.push(exact);
            }
            let (location_id, supplier_account_id) =
                (context.account(&location).await?, context.account(&supplier).await?);
            let mut notes = Vec::new();
            for line in &lines {
                notes.extend(quantity_note(context, supplier_account_id, line).await);
            }
            let order = api::PlacePurchaseOrder { plant_id, location_id, supplier_account_id, number, lines };
            let body = if prices.iter().all(Option::is_none) {
                Body::PlacePurchaseOrder(order)
            } else {
                let prices = prices.into_iter().map(Option::unwrap_or_default).collect();
                Body::PlacePricedOrder(api::PlacePricedOrder { order: Some(order), prices })
            };
            let position = context.execute_for_result(key, body).await?.position.unwrap_or_default();
            for note in &notes {
                warn(note);
            }
            // The order was placed, so a failure to show its lines must not look like a failure of the command.
            if !context.prints_json()
                && let Err(error) = purchase_print::confirm(context, position.sequence).await
            {
                warn(&format!("the order was placed, but its lines cannot be displayed: {error}"));
            }
            Ok(())
        }
        Verb::Print(args) => purchase_print::run(context, args).await,
        Verb::Confirm { purchase, quantity, due, key } => {
            let mut request = api::AmendPurchaseRequest { purchase_id: purchase, due_day: due, ..Default::default() };
            if let Some(text) = quantity {
                let item = item_of(context, purchase).await?;
                request.quantity = Some(context.quantity("--quantity", &text, &item).await?);
            }
            context.operate(&key, request, &[]).await.map(drop)
        }
        Verb::Return { purchase, quantity, lot, reason, replace, key } => {
            let known = fetch(context, &key, purchase).await?;
            let item = &context.names.asset_by_id(known.item_id).await?;
            let quantity = context.quantity("--quantity", &quantity, item).await?;
            let give = api::ReturnPurchase { purchase_id: purchase, quantity, lot, reason, replace };
            withdraw(context, &key, Withdrawal::ReturnPurchase(give)).await
        }
    }
}

/// Parses a purchase order line, such as `SHADE=30,due=2027-01-20,price=6.50`. A price that the line's `price` field
/// cannot represent exactly is returned separately.
async fn line(
    context: &mut Context,
    text: &str,
) -> Result<(api::PurchaseOrderLine, Option<api::ExactPrice>), CliError> {
    const OPTION: &str = "--line";
    let usage = |reason| CliError::usage(OPTION, reason);
    let (item, quantity_text, settings) = split(OPTION, text)?;
    let item = context.names.item_asset(item).await?;
    let quantity = context.quantity(OPTION, quantity_text, &item).await?;
    let (mut due_day, mut price, mut purchase_id) = (None, None, 0);
    for (name, value) in settings {
        match name {
            "due" => due_day = Some(dates::parse(value).map_err(|error| usage(error.to_string()))?),
            "price" => price = Some(context.price(OPTION, value, &item, quantity_text).await?),
            "planned" => {
                let wrong = |_| usage(format!("{value:?} is not a purchase id"));
                purchase_id = value.trim().parse().map_err(wrong)?;
            }
            _ => return Err(unknown(OPTION, name)),
        }
    }
    let due_day = due_day.ok_or_else(|| usage(format!("{text:?} has no due date: add due=DATE")))?;
    // Zero selects the supplier's price.
    let price = price.filter(|price| (price.amount, price.millionths) != (0, 0));
    let plain = price.and_then(|price| prices::plain(price, &item));
    let line =
        api::PurchaseOrderLine { purchase_id, item_id: item.asset_id, quantity, due_day, price: plain.unwrap_or(0) };
    Ok((line, price.filter(|_| plain.is_none())))
}

/// Returns a note if a line is below the supplier's minimum or is not a multiple of the supplier's order multiple.
async fn quantity_note(context: &mut Context, supplier_id: u64, line: &api::PurchaseOrderLine) -> Option<String> {
    let suppliers = context.names.item(line.item_id).await.ok()?.details?.suppliers;
    let api::Supplier { minimum, multiple, .. } = suppliers.into_iter().find(|it| it.account_id == supplier_id)?;
    let item = context.names.asset_by_id(line.item_id).await.ok()?;
    let mut faults = Vec::new();
    if line.quantity < minimum {
        faults.push(format!("below the supplier's minimum of {}", amount(minimum, item.scale)));
    }
    if multiple > 0 && !line.quantity.is_multiple_of(multiple) {
        faults.push(format!("not a multiple of {}, the supplier's order multiple", amount(multiple, item.scale)));
    }
    let quantity = amount(line.quantity, item.scale);
    (!faults.is_empty()).then(|| format!("note: {quantity} {} is {}", item.code, faults.join(" and ")))
}

/// Fetches the item of a purchase.
async fn item_of(context: &mut Context, purchase_id: u64) -> Result<api::Asset, CliError> {
    let request = api::GetPurchaseRequest { purchase_id, consistency: None };
    let missing = || ClientError::Protocol("the response contains no purchase".to_owned());
    let purchase = context.client.get_purchase(request).await?.purchase.ok_or_else(missing)?;
    Ok(context.names.asset_by_id(purchase.item_id).await?)
}

/// Fetches the purchase that the command with this key refers to.
pub async fn fetch(context: &Context, key: &Key, purchase_id: u64) -> Result<api::Purchase, CliError> {
    match context.client.get_purchase(api::GetPurchaseRequest { purchase_id, consistency: None }).await {
        Ok(response) => Ok(response.purchase.unwrap_or_default()),
        // The purchase may have been closed since an earlier attempt of this command. A retry must still get its result.
        Err(error) => Ok(as_created(context, key, purchase_id).await?.ok_or(error)?),
    }
}

/// Returns a closed purchase as it was created, for the retry of a command. Returns `None` unless a command with this
/// key was applied after the purchase was created.
async fn as_created(context: &Context, key: &Key, purchase_id: u64) -> Result<Option<api::Purchase>, CliError> {
    let earlier = context.earlier_production_result(key).await?.and_then(|result| result.position);
    if earlier.is_none_or(|position| position.sequence <= purchase_id) || purchase_id == 0 {
        return Ok(None);
    }
    let event = context.client.record_events(purchase_id).await?.into_iter().next();
    Ok(match event.and_then(|event| event.body) {
        Some(api::event::Body::PurchasePlanned(planned)) => planned.purchase,
        Some(api::event::Body::PurchaseOrdered(ordered)) => ordered.purchase,
        _ => None,
    })
}
