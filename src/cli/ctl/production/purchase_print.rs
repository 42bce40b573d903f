//! `ctl production purchase print`: a purchase order as a document for the supplier.

use std::collections::{BTreeMap, BTreeSet};

use maud::{DOCTYPE, Html, html};

use super::output::money;
use crate::cli::ctl::base::{Account, CliError, Context, print};
use crate::cli::table::{Column, amount, list, table};
use crate::client::{api, dates, prices};

const STYLE: &str = "body{font:11pt sans-serif;margin:2em}dl{display:grid;grid-template-columns:max-content auto;gap:.3em 2em}\
    dt{font-weight:bold}dd{margin:0}table{border-collapse:collapse;width:100%;margin:2em 0}tr{break-inside:avoid}\
    th,td{border-bottom:1px solid #999;padding:.4em;text-align:left}.number{text-align:right;white-space:nowrap}";

const COLUMNS: [Column; 9] = [
    Column::Number("purchase"),
    Column::Text("item"),
    Column::Text("supplier code"),
    Column::Text("name"),
    Column::Number("quantity"),
    Column::Text("due"),
    Column::Text("deliver to"),
    Column::Number("price"),
    Column::Number("total"),
];

#[derive(Debug, clap::Args)]
pub struct Print {
    /// Purchase order number
    number: String,
    /// Plant name or id; required only if several plants use the number
    #[arg(long)]
    plant: Option<String>,
    /// Account of the supplier; required only if the number was used for several suppliers
    #[arg(long)]
    supplier: Option<Account>,
    /// Print a self-contained HTML page instead of text
    #[arg(long)]
    html: bool,
}

/// The content of a purchase order.
struct Document {
    title: String,
    parties: Vec<(&'static str, String)>,
    rows: Vec<Vec<String>>,
    totals: Vec<(&'static str, String)>,
}

pub async fn run(context: &mut Context, args: Print) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let plant_id = context.plant_id(args.plant.as_deref()).await?;
    let supplier = context.optional_account(args.supplier.as_ref()).await?;
    let purchases = lines(context, plant_id, supplier, &args.number).await?;
    let parties = purchases.iter().filter_map(|it| Some((it.plant_id, it.terms.as_ref()?.supplier_account_id)));
    let mut parties = parties.collect::<BTreeSet<_>>().into_iter();
    let Some((plant_id, supplier)) = parties.next() else {
        return Err(CliError::Check(format!("no open purchase has the order number {}", args.number)));
    };
    if let Some((other_plant, _)) = parties.next_back() {
        let option = if other_plant == plant_id { "--supplier" } else { "--plant" };
        return Err(CliError::usage(option, format!("is required: several orders have the number {}", args.number)));
    }
    if context.prints_json() {
        return context.printed_json(&api::ListPurchasesResponse { purchases, ..Default::default() }).map(drop);
    }
    let parties = vec![
        ("supplier", context.account_label(supplier).await),
        ("ordered by", context.names.plant_by_id(plant_id).await?.name),
    ];
    let document = document(context, format!("Purchase order {}", args.number), parties, &purchases).await?;
    print(&if args.html { document.html() } else { document.text() })
}

/// Prints the lines of an order that was just placed, so that a price in the wrong unit is noticed.
pub async fn confirm(context: &mut Context, sequence: u64) -> Result<(), CliError> {
    let mut purchases: Vec<api::Purchase> = Vec::new();
    for event in context.client.record_events(sequence).await? {
        match event.body {
            Some(api::event::Body::PurchaseOrdered(it)) => purchases.extend(it.purchase),
            Some(api::event::Body::PurchasePriced(it)) => {
                let terms = purchases.last_mut().and_then(|last| last.terms.as_mut());
                terms.into_iter().for_each(|terms| terms.exact_price = it.price);
            }
            _ => {}
        }
    }
    print(&document(context, String::new(), Vec::new(), &purchases).await?.body())
}

/// Returns the open purchases with this order number, in one plant or, for 0, in every plant that the caller may read.
async fn lines(
    context: &mut Context,
    plant_id: u32,
    supplier: Option<u64>,
    number: &str,
) -> Result<Vec<api::Purchase>, CliError> {
    let plants = match plant_id {
        0 => context.names.all_plants().await?.iter().map(|plant| plant.plant_id).collect(),
        id => vec![id],
    };
    let is_line = |terms: &api::PurchaseTerms| {
        terms.order_number == number && supplier.is_none_or(|id| id == terms.supplier_account_id)
    };
    let mut lines = Vec::new();
    for plant_id in plants {
        let purchases = context.client.list(api::ListPurchasesRequest { plant_id, ..Default::default() }).await?;
        lines.extend(purchases.into_iter().filter(|it| it.terms.as_ref().is_some_and(is_line)));
    }
    Ok(lines)
}

async fn document(
    context: &mut Context,
    title: String,
    parties: Vec<(&'static str, String)>,
    purchases: &[api::Purchase],
) -> Result<Document, CliError> {
    let (mut rows, mut sums, mut unpriced) = (Vec::new(), BTreeMap::<(String, u32), i128>::new(), 0);
    for purchase in purchases {
        let terms = purchase.terms.clone().unwrap_or_default();
        let asset = context.names.asset_by_id(purchase.item_id).await?;
        let item = context.names.item(purchase.item_id).await?;
        let currency = context.names.asset_by_id(item.currency_asset_id).await?;
        let details = item.details.unwrap_or_default();
        let units = details.units.unwrap_or_default();
        let supplier = details.suppliers.into_iter().find(|it| it.account_id == terms.supplier_account_id);
        let mut row = vec![
            purchase.purchase_id.to_string(),
            if details.part_number.is_empty() { asset.code.clone() } else { details.part_number },
            supplier.unwrap_or_default().code,
            details.name,
            format!("{} {}", amount(purchase.quantity, asset.scale), units.stock_unit).trim_end().to_owned(),
            dates::format(purchase.due_day),
            context.account_label(purchase.location_id).await,
        ];
        if let Some(price) = prices::of_purchase(&terms, &asset) {
            let total = prices::total(price, purchase.quantity);
            row.push(prices::format(price, &asset, &units, &currency));
            row.push(money(total, &currency));
            let sum = sums.entry((currency.code, currency.scale)).or_default();
            *sum = sum.saturating_add(total);
        } else {
            row.resize(COLUMNS.len(), String::new());
            unpriced += 1;
        }
        rows.push(row);
    }
    let mut totals: Vec<_> =
        sums.into_iter().map(|((code, scale), sum)| ("total", format!("{} {code}", amount(sum, scale)))).collect();
    totals.extend((unpriced > 0).then(|| ("lines without a price", unpriced.to_string())));
    Ok(Document { title, parties, rows, totals })
}

impl Document {
    fn body(&self) -> String {
        format!("{}\n{}", table(&COLUMNS, self.rows.clone()), list(self.totals.clone()))
    }

    fn text(&self) -> String {
        format!("{}\n\n{}\n\n{}", self.title, list(self.parties.clone()), self.body())
    }

    fn html(&self) -> String {
        let class = |column: &Column| matches!(column, Column::Number(_)).then_some("number");
        let facts =
            |facts: &[(&str, String)]| html! { dl { @for (name, value) in facts { dt { (name) } dd { (value) } } } };
        let page = html! {
            (DOCTYPE)
            html lang="en" {
                head { meta charset="utf-8"; title { (self.title) } style { (Html::from_already_escaped_const(STYLE)) } }
                body {
                    h1 { (self.title) }
                    (facts(&self.parties))
                    table {
                        thead { tr { @for column in &COLUMNS { th class=[class(column)] { (column.heading()) } } } }
                        tbody {
                            @for row in &self.rows {
                                tr { @for (cell, column) in row.iter().zip(&COLUMNS) { td class=[class(column)] { (cell) } } }
                            }
                        }
                    }
                    (facts(&self.totals))
                }
            }
        };
        page.into_string()
    }
}
