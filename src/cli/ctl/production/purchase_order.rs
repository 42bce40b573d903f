//! `ctl production purchase order`, `confirm` and `return`: what a supplier is asked for, confirms, and gets back.

use super::super::values::parse;
use super::super::{Context, Key};
use super::day;
use super::settings::{split, unknown};
use crate::cli::CliError;
use crate::client::{ClientError, api, dates};
use api::command::Body;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Order goods of a supplier, planned or not. Each line is a purchase from then on
    Order {
        /// For which plant: name or id
        #[arg(long)]
        plant: String,
        /// Where the goods are to come in
        #[arg(long)]
        location: u64,
        /// The supplier's account
        #[arg(long)]
        supplier: u64,
        /// The number of the purchase order
        #[arg(long)]
        number: String,
        /// What and when, again for each: SHADE=30,due=2027-01-20. With price=6.50 for one of it, or else at the supplier's price; with planned=93 it
        /// orders this planned purchase
        #[arg(long = "line", value_name = "ITEM=QUANTITY,due=DATE[,price=PRICE][,planned=ID]", required = true)]
        lines: Vec<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Say what the supplier has confirmed; plans count on it from then on
    Confirm {
        /// Its id
        purchase: u64,
        /// How much will come in all [default: as before]
        #[arg(long)]
        quantity: Option<String>,
        /// When the rest comes [default: as before]
        #[arg(long, value_parser = day, value_name = "DATE")]
        due: Option<i32>,
        #[command(flatten)]
        key: Key,
    },
    /// Give goods of it back to the supplier
    Return {
        /// Its id
        purchase: u64,
        /// How much
        #[arg(long)]
        quantity: String,
        /// Of this lot, which may be blocked
        #[arg(long, default_value = "", hide_default_value = true)]
        lot: String,
        /// Why: 1 to 24 characters, no spaces
        #[arg(long)]
        reason: String,
        /// Others are to come for them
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
            let mut lines = Vec::new();
            for text in &texts {
                lines.push(line(context, text).await?);
            }
            let (location_id, supplier_account_id) = (location, supplier);
            let order = api::PlacePurchaseOrder { plant_id, location_id, supplier_account_id, number, lines };
            context.execute(key, Body::PlacePurchaseOrder(order)).await
        }
        Verb::Confirm { purchase, quantity, due, key } => {
            let (known, item) = purchase_of(context, purchase).await?;
            let quantity = match quantity {
                Some(text) => context.quantity("--quantity", &text, &item).await?,
                None => known.quantity,
            };
            let due_day = due.unwrap_or(known.due_day);
            let confirm = api::ConfirmPurchase { purchase_id: purchase, quantity, due_day };
            context.execute(key, Body::ConfirmPurchase(confirm)).await
        }
        Verb::Return { purchase, quantity, lot, reason, replace, key } => {
            let (_, item) = purchase_of(context, purchase).await?;
            let quantity = context.quantity("--quantity", &quantity, &item).await?;
            let give = api::ReturnPurchase { purchase_id: purchase, quantity, lot, reason, replace };
            context.execute(key, Body::ReturnPurchase(give)).await
        }
    }
}

/// A line of a purchase order: `SHADE=30,due=2027-01-20,price=6.50`.
async fn line(context: &mut Context, text: &str) -> Result<api::PurchaseOrderLine, CliError> {
    const OPTION: &str = "--line";
    let usage = |reason| CliError::Usage { option: OPTION, reason };
    let (item, quantity, settings) = split(OPTION, text)?;
    let item = context.names.asset(item).await?;
    let quantity = context.quantity(OPTION, quantity, &item).await?;
    let (mut due_day, mut price, mut purchase_id) = (None, 0, 0);
    for (name, value) in settings {
        match name {
            "due" => due_day = Some(dates::parse(value).map_err(|error| usage(error.to_string()))?),
            "price" => price = parse(OPTION, value, context.names.currency_of(item.asset_id).await?.scale)?,
            "planned" => {
                let wrong = |_| usage(format!("{value:?} is not the id of a purchase"));
                purchase_id = value.trim().parse().map_err(wrong)?;
            }
            _ => return Err(unknown(OPTION, name)),
        }
    }
    let due_day = due_day.ok_or_else(|| usage(format!("{text:?} does not say when: due=DATE")))?;
    Ok(api::PurchaseOrderLine { purchase_id, item_id: item.asset_id, quantity, due_day, price })
}

/// A purchase, and its item.
async fn purchase_of(context: &mut Context, purchase_id: u64) -> Result<(api::Purchase, api::Asset), CliError> {
    let request = api::GetPurchaseRequest { purchase_id, consistency: None };
    let missing = || ClientError::Protocol("an answer without the purchase".to_owned());
    let purchase = context.client.get_purchase(request).await?.purchase.ok_or_else(missing)?;
    let item = context.names.asset_by_id(purchase.item_id).await?;
    Ok((purchase, item))
}
