//! `ctl production work-order`: the life cycle of work orders.

use super::super::account_names::Account;
use super::super::pages::PageArgs;
use super::super::values::{parse, positive};
use super::super::words::{self, WorkOrderState};
use super::super::{ConsistencyArgs, Context, Key, print};
use super::day;
use super::materials::{self, material};
use super::own_lots::{self, Source};
use crate::cli::CliError;
use crate::cli::table::{Column, amount, list, table};
use crate::client::{ClientError, api, dates};
use api::WorkOrderState as State;
use api::command::Body;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create a work order; no materials are reserved until it is released
    Create(Create),
    /// Release a work order and reserve its materials, or reserve those that are still missing
    Release {
        /// Work order id
        work_order: u64,
        /// Reserve the materials that are available, even if some are short [default: reserve all or nothing]
        #[arg(long)]
        partial: bool,
        #[command(flatten)]
        key: Key,
    },
    /// Mark a released work order as in progress; reporting work on it also does this
    Start(Change),
    /// Issue materials to a work order: all outstanding materials, or those given with --material
    Issue {
        /// Work order id
        work_order: u64,
        /// A component to issue, such as WHEEL=4 or GLUE=0.5,lot=G-1 (repeatable)
        #[arg(long = "material", value_name = "ITEM=QUANTITY[,lot=LOT]")]
        materials: Vec<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Return issued material to stock
    Return {
        /// Work order id
        work_order: u64,
        /// Component to return, such as WHEEL=4 or GLUE=0.5,lot=G-1. The lot must have been issued to the work order;
        /// by default, the most recently issued lots are returned
        #[arg(long, value_name = "ITEM=QUANTITY[,lot=LOT]")]
        material: String,
        #[command(flatten)]
        key: Key,
    },
    #[command(flatten)]
    Materials(materials::Verb),
    /// Report the units that passed or were scrapped at one operation; the quantities are added to earlier reports
    Report {
        /// Work order id
        work_order: u64,
        /// Index of the operation in the bill of materials, starting at 0
        #[arg(long)]
        operation: u32,
        #[command(flatten)]
        units: Units,
        #[command(flatten)]
        key: Key,
    },
    /// Report completed units and move the good ones into stock
    Complete {
        /// Work order id
        work_order: u64,
        #[command(flatten)]
        units: Units,
        /// Quantity lost in the process (neither good nor scrap)
        #[arg(long, default_value = "0")]
        loss: String,
        /// Lot number of the good units [default: generated for a lot-tracked product]
        #[arg(long, default_value = "", hide_default_value = true)]
        lot: String,
        #[command(flatten)]
        key: Key,
    },
    /// Change a work order's quantity or dates, even after its release
    Replan {
        /// Work order id
        work_order: u64,
        /// New total quantity, including the units already completed, scrapped or lost [default: unchanged]
        #[arg(long)]
        quantity: Option<String>,
        /// New start date (YYYY-MM-DD) [default: unchanged]
        #[arg(long, value_parser = day, value_name = "DATE")]
        start: Option<i32>,
        /// New due date (YYYY-MM-DD) [default: unchanged]
        #[arg(long, value_parser = day, value_name = "DATE")]
        due: Option<i32>,
        #[command(flatten)]
        key: Key,
    },
    /// Reverse a completion that was reported by mistake. The good units are removed from stock; the materials remain
    /// issued
    Undo {
        /// Work order id
        work_order: u64,
        #[command(flatten)]
        units: Units,
        /// Quantity to reverse from the units reported as lost
        #[arg(long, default_value = "0")]
        loss: String,
        /// Lot of the good units; the work order must have made it [default: the work order's only lot]
        #[arg(long, default_value = "", hide_default_value = true)]
        lot: String,
        #[command(flatten)]
        key: Key,
    },
    /// Put a work order on hold; it keeps its reserved materials, and can only be resumed, closed or cancelled
    Hold(Change),
    /// Resume a work order that is on hold
    Resume(Change),
    /// Close a work order that is in progress or completed, with the quantity completed so far, and free its reserved
    /// materials
    Close(Change),
    /// Cancel a work order before it is completed, and free its reserved materials
    Cancel(Change),
    /// Show a work order, even if it is closed or cancelled
    Get {
        /// Work order id
        work_order: u64,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List a plant's work orders
    List {
        /// Plant name or id
        plant: String,
        /// Show only work orders in this state [default: all open work orders]
        #[arg(long, ignore_case = true, value_enum)]
        state: Option<WorkOrderState>,
        /// Include closed and cancelled work orders
        #[arg(long)]
        all: bool,
        /// Show only work orders for this product (code or id)
        #[arg(long)]
        product: Option<String>,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

#[derive(Debug, clap::Args)]
pub struct Create {
    /// Plant name or id
    #[arg(long)]
    plant: String,
    /// Product code or id
    #[arg(long)]
    product: String,
    /// Quantity to make
    #[arg(long)]
    quantity: String,
    /// Version of the bill of materials [default: the version in effect on the due date]
    #[arg(long)]
    bom_version: Option<u32>,
    /// Account of the location that supplies the materials
    #[arg(long)]
    location: Account,
    /// Account of the location that receives the products [default: same as --location]
    #[arg(long, default_value = "0", hide_default_value = true)]
    output_location: Account,
    /// Start date (YYYY-MM-DD)
    #[arg(long, value_parser = day, value_name = "DATE")]
    start: i32,
    /// Due date (YYYY-MM-DD)
    #[arg(long, value_parser = day, value_name = "DATE")]
    due: i32,
    /// Consume materials automatically when products are completed
    #[arg(long)]
    backflush: bool,
    /// Include the optional lines of the bill of materials
    #[arg(long)]
    optional: bool,
    /// Allow issuing more material than required and completing more units than ordered; events record the excess
    #[arg(long)]
    allow_over_issue: bool,
    #[command(flatten)]
    key: Key,
}

/// The arguments of a state change, which needs only the work order.
#[derive(Debug, clap::Args)]
pub struct Change {
    /// Work order id
    work_order: u64,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
pub struct Units {
    /// Quantity of good units
    #[arg(long, default_value = "0")]
    good: String,
    /// Quantity of scrapped units
    #[arg(long, default_value = "0")]
    scrap: String,
}

impl Units {
    fn read(&self, scale: u32) -> Result<(u64, u64), CliError> {
        Ok((parse("--good", &self.good, scale)?, parse("--scrap", &self.scrap, scale)?))
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create(create) => self::create(context, create).await,
        Verb::Materials(verb) => materials::run(context, verb).await,
        Verb::Release { work_order: work_order_id, partial, key } => {
            let release = api::ReleaseWorkOrder { work_order_id, partial };
            context.execute(key, Body::ReleaseWorkOrder(release)).await
        }
        Verb::Start(change) => set(context, change, api::WorkOrderChange::Start).await,
        Verb::Hold(change) => set(context, change, api::WorkOrderChange::Hold).await,
        Verb::Resume(change) => set(context, change, api::WorkOrderChange::Resume).await,
        Verb::Close(change) => set(context, change, api::WorkOrderChange::Close).await,
        Verb::Cancel(change) => set(context, change, api::WorkOrderChange::Cancel).await,
        Verb::Issue { work_order: work_order_id, materials: named, key } => {
            let mut materials = Vec::new();
            for text in &named {
                materials.push(material(context, "--material", text).await?);
            }
            context.execute(key, Body::IssueMaterials(api::IssueMaterials { work_order_id, materials })).await
        }
        Verb::Return { work_order: work_order_id, material: text, key } => {
            let material = Some(material(context, "--material", &text).await?);
            context.execute(key, Body::ReturnMaterials(api::ReturnMaterials { work_order_id, material })).await
        }
        Verb::Report { work_order: work_order_id, operation, units, key } => {
            let (good, scrap) = units.read(product_of(context, work_order_id).await?.scale)?;
            let report = api::ReportOperation { work_order_id, operation, good, scrap };
            context.execute(key, Body::ReportOperation(report)).await
        }
        Verb::Complete { work_order: work_order_id, units, loss, lot, key } => {
            let scale = product_of(context, work_order_id).await?.scale;
            let (good, scrap) = units.read(scale)?;
            let loss = parse("--loss", &loss, scale)?;
            let complete = api::CompleteWorkOrder { work_order_id, good, scrap, loss, lot };
            context.execute(key, Body::CompleteWorkOrder(complete)).await
        }
        Verb::Replan { work_order: work_order_id, quantity, start, due, key } => {
            let (order, _) = order_of(context, work_order_id).await?;
            let scale = context.names.asset_by_id(order.product_id).await?.scale;
            let quantity = match quantity {
                Some(text) => positive("--quantity", &text, scale)?,
                None => order.quantity,
            };
            let (start_day, due_day) = (start.unwrap_or(order.start_day), due.unwrap_or(order.due_day));
            let replan = api::ReplanWorkOrder { work_order_id, quantity, start_day, due_day };
            context.execute(key, Body::ReplanWorkOrder(replan)).await
        }
        Verb::Undo { work_order: work_order_id, units, loss, lot, key } => {
            let (order, position) = order_of(context, work_order_id).await?;
            let item = &context.names.asset_by_id(order.product_id).await?;
            let (good, scrap) = units.read(item.scale)?;
            let loss = parse("--loss", &loss, item.scale)?;
            let (location_id, total) = (order.output_id, order.completed);
            let source = Source { id: work_order_id, noun: "work order", item, location_id, total, position };
            let lot = own_lots::choose(context, &key, &source, good, lot).await?;
            let undo = api::UndoCompletion { work_order_id, good, scrap, loss, lot };
            context.execute(key, Body::UndoCompletion(undo)).await
        }
        Verb::Get { work_order: work_order_id, fresh } => {
            let request =
                api::GetWorkOrderRequest { work_order_id, consistency: fresh.consistency(), with_standard: false };
            let response = context.client.get_work_order(request).await?;
            if context.printed_json(&response)? {
                return Ok(());
            }
            match &response.work_order {
                Some(detail) => print_detail(context, detail).await,
                None => Ok(()),
            }
        }
        Verb::List { plant, state, all, product, page, fresh } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let product_id = match product {
                Some(product) => context.names.item_asset(&product).await?.asset_id,
                None => 0,
            };
            let state = state.map_or(0, i32::from);
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch = async |page| {
                let (page, include_ended) = (Some(page), all);
                let request =
                    api::ListWorkOrdersRequest { plant_id, state, product_id, page, consistency, include_ended };
                client.list_work_orders(request).await
            };
            let show = async |context: &mut Context, response: &api::ListWorkOrdersResponse| {
                print_orders(context, response.work_orders.iter()).await
            };
            context.print_pages(&page, fetch, show).await
        }
    }
}

async fn create(context: &mut Context, create: Create) -> Result<(), CliError> {
    let product = context.names.item_asset(&create.product).await?;
    let over_issue = if create.allow_over_issue { api::OverIssue::Warn } else { api::OverIssue::Refuse };
    let order = api::CreateWorkOrder {
        plant_id: context.names.plant(&create.plant).await?.plant_id,
        product_id: product.asset_id,
        quantity: context.quantity("--quantity", &create.quantity, &product).await?,
        version: create.bom_version,
        location_id: context.account(&create.location).await?,
        output_id: context.account(&create.output_location).await?,
        start_day: create.start,
        due_day: create.due,
        backflush: create.backflush,
        optional: create.optional,
        over_issue: over_issue.into(),
    };
    context.execute(create.key, Body::CreateWorkOrder(order)).await
}

async fn set(context: &mut Context, change: Change, to: api::WorkOrderChange) -> Result<(), CliError> {
    let set = api::SetWorkOrder { work_order_id: change.work_order, change: to.into() };
    context.execute(change.key, Body::SetWorkOrder(set)).await
}

/// Fetches a work order's product.
async fn product_of(context: &mut Context, work_order_id: u64) -> Result<api::Asset, CliError> {
    let (order, _) = order_of(context, work_order_id).await?;
    Ok(context.names.asset_by_id(order.product_id).await?)
}

/// Fetches a work order, and the position at which it was read.
async fn order_of(context: &Context, work_order_id: u64) -> Result<(api::WorkOrder, Option<api::Position>), CliError> {
    let request = api::GetWorkOrderRequest { work_order_id, consistency: None, with_standard: false };
    let response = context.client.get_work_order(request).await?;
    let missing = || ClientError::Protocol("the response contains no work order".to_owned());
    Ok((response.work_order.and_then(|detail| detail.work_order).ok_or_else(missing)?, response.position))
}

async fn print_detail(context: &mut Context, detail: &api::WorkOrderDetail) -> Result<(), CliError> {
    let order = detail.work_order.clone().unwrap_or_default();
    let product = context.names.asset_by_id(order.product_id).await?;
    let currency = context.names.currency_of(order.product_id).await?;
    let quantity = |number: u64| amount(number, product.scale);
    let (location, output) =
        (context.account_label(order.location_id).await, context.account_label(order.output_id).await);
    let rows = [
        ("work order", order.work_order_id.to_string()),
        ("product", format!("{} {}, version {}", quantity(order.quantity), product.code, order.version)),
        ("state", words::work_order_state(&order)),
        ("dates", format!("{} to {}", dates::format(order.start_day), dates::format(order.due_day))),
        ("locations", format!("materials from {location}, output to {output}")),
        ("completed", quantity(order.completed)),
        ("scrapped", quantity(order.scrapped)),
        ("lost", quantity(order.lost)),
        ("materials", format!("{} {}", amount(order.cost, currency.scale), currency.code)),
    ];
    print(&list(rows))?;
    let state = order.state();
    let ended = [State::Completed, State::Closed, State::Cancelled].contains(&state);
    let mut rows = Vec::new();
    for line in &detail.lines {
        let asset = context.names.asset_by_id(line.component_id).await?;
        let mut row = vec![asset.code.clone()];
        // An order that has ended has no shortages, regardless of what was issued to it.
        let short = if ended { 0 } else { line.required.saturating_sub(line.issued).saturating_sub(line.reserved) };
        row.extend([line.required, line.reserved, line.issued, short].map(|number| amount(number, asset.scale)));
        row.push(amount(line.cost, currency.scale));
        rows.push(row);
    }
    if !rows.is_empty() {
        let columns = [
            Column::Text("component"),
            Column::Number("required"),
            Column::Number("reserved"),
            Column::Number("issued"),
            Column::Number("short"),
            Column::Number("cost"),
        ];
        print(&table(&columns, rows))?;
    }
    let mut rows = Vec::new();
    for order_yield in &detail.yields {
        let asset = context.names.asset_by_id(order_yield.asset_id).await?;
        let by_product_quantity = amount(order_yield.quantity, asset.scale);
        rows.push(vec![asset.code, by_product_quantity, quantity(order_yield.per)]);
    }
    if !rows.is_empty() {
        print(&table(&[Column::Text("by-product"), Column::Number("quantity"), Column::Number("per")], rows))?;
    }
    if detail.operations.is_empty() {
        return Ok(());
    }
    let rows = detail.operations.iter().enumerate().map(|(index, operation)| {
        let mut row = vec![index.to_string(), operation.work_centre.clone()];
        row.extend([operation.good, operation.scrap, operation.waiting].map(quantity));
        row
    });
    let columns = [
        Column::Number("operation"),
        Column::Text("work centre"),
        Column::Number("good"),
        Column::Number("scrap"),
        Column::Number("waiting"),
    ];
    print(&table(&columns, rows))
}

/// Prints work orders as a table.
pub async fn print_orders(
    context: &mut Context,
    orders: impl Iterator<Item = &api::WorkOrder>,
) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for order in orders {
        let product = context.names.asset_by_id(order.product_id).await?;
        let mut row = vec![order.work_order_id.to_string(), product.code.clone(), words::work_order_state(order)];
        let (quantity, done) = (order.quantity, order.completed);
        row.extend([quantity, done, order.scrapped, order.lost].map(|number| amount(number, product.scale)));
        row.extend([order.start_day, order.due_day].map(dates::format));
        rows.push(row);
    }
    let columns = [
        Column::Number("work order"),
        Column::Text("product"),
        Column::Text("state"),
        Column::Number("quantity"),
        Column::Number("completed"),
        Column::Number("scrapped"),
        Column::Number("lost"),
        Column::Text("start"),
        Column::Text("due"),
    ];
    context.print_table(&columns, rows)
}
