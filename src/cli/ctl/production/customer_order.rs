//! `ctl production customer-order` and `promise`.

use super::super::values::positive;
use super::super::{Context, Fresh, Key, print};
use super::day;
use super::demand::demand_lines;
use crate::cli::CliError;
use crate::cli::table::{Column, amount, table};
use crate::client::{api, dates};
use api::command::Body;

/// What a customer orders. It is a plan from then on: `plan show`, `plan add` and `plan close` take it by its number.
#[derive(Debug, clap::Args)]
pub struct CustomerOrder {
    /// The plant that delivers: name or id
    #[arg(long)]
    plant: String,
    /// The account that gets the goods
    #[arg(long)]
    customer: u64,
    /// The number of the order
    #[arg(long)]
    number: String,
    /// What and for when, again for each: LAMP=10,due=2027-02-01
    #[arg(long = "line", value_name = "ITEM=QUANTITY,due=DATE[,line=NUMBER]", required = true)]
    lines: Vec<String>,
    #[command(flatten)]
    key: Key,
}

/// What can be promised of an item.
#[derive(Debug, clap::Args)]
pub struct Promise {
    /// The plant that delivers: name or id
    plant: String,
    /// Code or id
    #[arg(long)]
    item: String,
    /// The first day that anything can be promised for
    #[arg(long, value_parser = day, value_name = "DATE")]
    on: i32,
    /// Say from when on so much can be promised
    #[arg(long)]
    quantity: Option<String>,
    #[command(flatten)]
    fresh: Fresh,
}

pub async fn place(context: &mut Context, order: CustomerOrder) -> Result<(), CliError> {
    let plant_id = context.names.plant(&order.plant).await?.plant_id;
    let mut lines = demand_lines(context, "--line", &order.lines).await?;
    let last = lines.iter().map(|line| line.line_id).max().unwrap_or_default();
    for (line, after) in lines.iter_mut().filter(|line| line.line_id == 0).zip(1..) {
        line.line_id = last.saturating_add(after);
    }
    let (customer_account_id, number) = (order.customer, order.number);
    let place = api::PlaceCustomerOrder { plant_id, customer_account_id, number, lines };
    context.execute(order.key, Body::PlaceCustomerOrder(place)).await
}

pub async fn promise(context: &mut Context, ask: Promise) -> Result<(), CliError> {
    let plant_id = context.names.plant(&ask.plant).await?.plant_id;
    let item = context.names.asset(&ask.item).await?;
    let wanted = ask.quantity.map(|text| positive("--quantity", &text, item.scale)).transpose()?;
    let (item_id, planning_day, consistency) = (item.asset_id, ask.on, ask.fresh.consistency());
    let request = api::GetPromiseRequest { plant_id, item_id, planning_day, consistency };
    let answer = context.client.get_promise(request).await?;
    if context.printed_json(&answer)? {
        return Ok(());
    }
    let rows = answer.promised.iter().map(|it| vec![dates::format(it.from_day), amount(it.quantity, item.scale)]);
    print(&table(&[Column::Text("from"), Column::Number(PROMISED)], rows))?;
    let Some(wanted) = wanted else { return Ok(()) };
    let what = format!("{} {}", amount(wanted, item.scale), item.code);
    match answer.promised.iter().find(|it| it.quantity >= wanted) {
        Some(it) => print(&format!("{what} can be promised for {}", dates::format(it.from_day))),
        None => print(&format!("{what} have to be made or bought first: see plan requirements --what-if")),
    }
}

/// A heading.
const PROMISED: &str = "can be promised";
