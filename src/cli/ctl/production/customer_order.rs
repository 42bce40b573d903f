//! `ctl production customer-order` and `promise`.

use super::demand::{demand_lines, number_lines};
use crate::cli::ctl::base::values::positive;
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, print};
use crate::cli::table::{Table, amount};
use crate::client::{api, dates};
use api::command::Body;

/// A customer order. It is stored as a plan: `plan show`, `plan add` and `plan close` accept its number as the plan
/// name.
#[derive(Debug, clap::Args)]
pub struct CustomerOrder {
    /// Delivering plant (name or id)
    #[arg(long)]
    plant: String,
    /// Account of the customer
    #[arg(long)]
    customer: Account,
    /// Customer order number: 1 to 24 ASCII characters, no spaces. The `plan` commands accept it as the plan name
    #[arg(long)]
    number: String,
    /// An order line, such as LAMP=10,due=2027-02-01. Lines without line=NUMBER are numbered automatically (repeatable)
    #[arg(long = "line", value_name = "ITEM=QUANTITY,due=DATE[,line=NUMBER]", required = true)]
    lines: Vec<String>,
    #[command(flatten)]
    key: Key,
}

/// An available-to-promise query.
#[derive(Debug, clap::Args)]
pub struct Promise {
    /// Delivering plant (name or id)
    plant: String,
    /// Item code or id
    #[arg(long)]
    item: String,
    /// Planning date (YYYY-MM-DD): the earliest date that can be promised
    #[arg(long, value_parser = dates::parse, value_name = "DATE")]
    on: i32,
    /// Also show the earliest date on which this quantity can be promised
    #[arg(long)]
    quantity: Option<String>,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

pub async fn place(context: &mut Context, order: CustomerOrder) -> Result<(), CliError> {
    let plant_id = context.names.plant(&order.plant).await?.plant_id;
    let mut lines = demand_lines(context, "--line", &order.lines).await?;
    number_lines("--line", &mut lines)?;
    let customer_account_id = context.account(&order.customer).await?;
    let place = api::PlaceCustomerOrder { plant_id, customer_account_id, number: order.number, lines };
    context.execute(order.key, Body::PlaceCustomerOrder(place)).await
}

pub async fn promise(context: &mut Context, query: Promise) -> Result<(), CliError> {
    let plant_id = context.names.plant(&query.plant).await?.plant_id;
    let item = context.names.item_asset(&query.item).await?;
    let wanted = query.quantity.map(|text| positive("--quantity", &text, item.scale)).transpose()?;
    let consistency = query.fresh.consistency();
    let request = api::GetPromiseRequest { plant_id, item_id: item.asset_id, planning_day: query.on, consistency };
    context.show(request, async |_, response| print_promise(&response.promised, &item, wanted)).await
}

fn print_promise(promised: &[api::Promised], item: &api::Asset, wanted: Option<u64>) -> Result<(), CliError> {
    Table::of(promised)
        .text("from", |it| dates::format(it.from_day))
        .number("can be promised", |it| amount(it.quantity, item.scale))
        .print()?;
    let Some(wanted) = wanted else { return Ok(()) };
    let what = format!("{} {}", amount(wanted, item.scale), item.code);
    let mut rest = promised.iter();
    let Some(first) = rest.find(|it| it.quantity >= wanted) else {
        return print(&format!("{what} must be made or bought first: see `plan requirements --what-if`"));
    };
    let last = rest.find(|it| it.quantity < wanted).map(|it| dates::format(it.from_day.saturating_sub(1)));
    let until = last.map(|day| format!(", until stock expires after {day}")).unwrap_or_default();
    print(&format!("{what} can be promised for {}{until}", dates::format(first.from_day)))
}
