//! `ctl production work-order`: the life cycle of work orders.

use super::lots::withdraw;
use super::materials::{self, material};
use super::output::money;
use crate::cli::ctl::base::values::{parse, positive};
use crate::cli::ctl::base::words::{self, WorkOrderState};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs};
use crate::cli::table::{Facts, Table, amount};
use crate::client::{ClientError, api, dates};
use api::WorkOrderState as State;
use api::command::Body;
use api::withdraw_goods_request::Withdrawal;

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
        /// What to do about materials that these units require and that have not been issued [default: refuse]
        #[arg(long, value_name = "CHOICE")]
        missing_issues: Option<MissingIssues>,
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
        #[arg(long, value_parser = dates::parse, value_name = "DATE")]
        start: Option<i32>,
        /// New due date (YYYY-MM-DD) [default: unchanged]
        #[arg(long, value_parser = dates::parse, value_name = "DATE")]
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
    Close(End),
    /// Cancel a work order before it is completed, and free its reserved materials
    Cancel(End),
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
        list: ListArgs,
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
    #[arg(long, value_parser = dates::parse, value_name = "DATE")]
    start: i32,
    /// Due date (YYYY-MM-DD)
    #[arg(long, value_parser = dates::parse, value_name = "DATE")]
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

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub enum MissingIssues {
    /// Reject the command
    Refuse = api::MissingIssues::Refuse as isize,
    /// Issue them now
    Issue = api::MissingIssues::Issue as isize,
    /// Leave them in stock; the products cost only what was issued
    Skip = api::MissingIssues::Skip as isize,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub enum UnusedMaterials {
    /// Reject the command
    Refuse = api::UnusedMaterials::Refuse as isize,
    /// Return them to stock
    Return = api::UnusedMaterials::Return as isize,
    /// Write them off
    Scrap = api::UnusedMaterials::Scrap as isize,
}

#[derive(Debug, clap::Args)]
pub struct End {
    #[command(flatten)]
    change: Change,
    /// What to do with issued materials that no finished unit has used [default: refuse]
    #[arg(long, value_name = "CHOICE")]
    unused_materials: Option<UnusedMaterials>,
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
        Verb::Close(args) => end(context, args, api::WorkOrderChange::Close).await,
        Verb::Cancel(args) => end(context, args, api::WorkOrderChange::Cancel).await,
        Verb::Issue { work_order: work_order_id, materials: named, key } => {
            let materials = materials::materials(context, "--material", &named).await?;
            context.execute(key, Body::IssueMaterials(api::IssueMaterials { work_order_id, materials })).await
        }
        Verb::Return { work_order: work_order_id, material: text, key } => {
            let material = Some(material(context, "--material", &text).await?);
            context.execute(key, Body::ReturnMaterials(api::ReturnMaterials { work_order_id, material })).await
        }
        Verb::Report { work_order: work_order_id, operation, units, key } => {
            let (good, scrap) = units.read(scale_of(context, work_order_id).await?)?;
            let report = api::ReportOperation { work_order_id, operation, good, scrap };
            context.execute(key, Body::ReportOperation(report)).await
        }
        Verb::Complete { work_order: work_order_id, units, loss, lot, missing_issues, key } => {
            let scale = scale_of(context, work_order_id).await?;
            let (good, scrap) = units.read(scale)?;
            let loss = parse("--loss", &loss, scale)?;
            let missing_issues = missing_issues.map_or(0, |choice| choice as i32);
            let complete = api::CompleteWorkOrder { work_order_id, good, scrap, loss, lot, missing_issues };
            context.execute(key, Body::CompleteWorkOrder(complete)).await
        }
        Verb::Replan { work_order: work_order_id, quantity, start: start_day, due: due_day, key } => {
            let scale = scale_of(context, work_order_id).await?;
            let quantity = quantity.map(|text| positive("--quantity", &text, scale)).transpose()?;
            let request =
                api::AmendWorkOrderRequest { work_order_id, quantity, start_day, due_day, ..Default::default() };
            context.operate(&key, request, &[]).await.map(drop)
        }
        Verb::Undo { work_order: work_order_id, units, loss, lot, key } => {
            let scale = scale_of(context, work_order_id).await?;
            let (good, scrap) = units.read(scale)?;
            let undo = api::UndoCompletion { work_order_id, good, scrap, loss: parse("--loss", &loss, scale)?, lot };
            withdraw(context, &key, Withdrawal::UndoCompletion(undo)).await
        }
        Verb::Get { work_order: work_order_id, fresh } => {
            let request =
                api::GetWorkOrderRequest { work_order_id, consistency: fresh.consistency(), with_standard: false };
            context.show(request, print_detail).await
        }
        Verb::List { plant, state, all, product, list } => {
            let request = api::ListWorkOrdersRequest {
                plant_id: context.names.plant(&plant).await?.plant_id,
                product_id: context.item_id(product.as_deref()).await?,
                state: state.map_or(0, i32::from),
                include_ended: all,
                consistency: list.consistency(),
                page: None,
            };
            context.list(request, &list.page, async |context, orders| print_orders(context, orders.iter()).await).await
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
    let set = api::SetWorkOrder { work_order_id: change.work_order, change: to.into(), unused_materials: 0 };
    context.execute(change.key, Body::SetWorkOrder(set)).await
}

async fn end(
    context: &mut Context,
    End { change, unused_materials }: End,
    to: api::WorkOrderChange,
) -> Result<(), CliError> {
    let unused_materials = unused_materials.map_or(0, |choice| choice as i32);
    let set = api::SetWorkOrder { work_order_id: change.work_order, change: to.into(), unused_materials };
    context.execute(change.key, Body::SetWorkOrder(set)).await
}

/// Fetches the scale of a work order's product.
async fn scale_of(context: &mut Context, work_order_id: u64) -> Result<u32, CliError> {
    let response = context.client.call(&api::GetWorkOrderRequest { work_order_id, ..Default::default() }).await?;
    let missing = || ClientError::Protocol("the response contains no work order".to_owned());
    let order = response.work_order.and_then(|detail| detail.work_order).ok_or_else(missing)?;
    Ok(context.names.asset_by_id(order.product_id).await?.scale)
}

async fn print_detail(context: &mut Context, response: &api::GetWorkOrderResponse) -> Result<(), CliError> {
    let Some(detail) = &response.work_order else { return Ok(()) };
    let order = detail.work_order.clone().unwrap_or_default();
    let product = context.names.asset_by_id(order.product_id).await?;
    let currency = context.names.currency_of(order.product_id).await?;
    let quantity = |number: u64| amount(number, product.scale);
    let location = context.account_label(order.location_id).await;
    let output = context.account_label(order.output_id).await;
    let mut facts = Facts::default();
    facts.add("work order", order.work_order_id);
    facts.add("product", format!("{} {}, version {}", quantity(order.quantity), product.code, order.version));
    facts.add("state", words::work_order_state(&order));
    facts.add("dates", format!("{} to {}", dates::format(order.start_day), dates::format(order.due_day)));
    facts.add("locations", format!("materials from {location}, output to {output}"));
    facts.add("completed", quantity(order.completed));
    facts.add("scrapped", quantity(order.scrapped));
    facts.add("lost", quantity(order.lost));
    facts.add("materials", money(order.cost, &currency));
    facts.print()?;
    // An order that has ended has no shortages, regardless of what was issued to it.
    let ended = [State::Completed, State::Closed, State::Cancelled].contains(&order.state());
    Table::of(&context.with_assets(&detail.lines, |line| line.component_id).await?)
        .text("component", |(_, asset)| &asset.code)
        .amount("required", |line| line.required)
        .amount("reserved", |line| line.reserved)
        .amount("issued", |line| line.issued)
        .amount("short", |line| if ended { 0 } else { line.required.saturating_sub(line.issued + line.reserved) })
        .number("cost", |(line, _)| amount(line.cost, currency.scale))
        .print_unless_empty()?;
    Table::of(&context.with_assets(&detail.yields, |it| it.asset_id).await?)
        .text("by-product", |(_, asset)| &asset.code)
        .amount("quantity", |it| it.quantity)
        .number("per", |(it, _)| quantity(it.per))
        .print_unless_empty()?;
    Table::of(&detail.operations.iter().enumerate().collect::<Vec<_>>())
        .number("operation", |(index, _)| *index)
        .text("work centre", |(_, it)| &it.work_centre)
        .number("good", |(_, it)| quantity(it.good))
        .number("scrap", |(_, it)| quantity(it.scrap))
        .number("waiting", |(_, it)| quantity(it.waiting))
        .print_unless_empty()
}

/// Prints work orders as a table.
pub async fn print_orders(
    context: &mut Context,
    orders: impl Iterator<Item = &api::WorkOrder>,
) -> Result<(), CliError> {
    let rows = context.with_assets(orders, |order| order.product_id).await?;
    let table = Table::of(&rows)
        .number("work order", |(order, _)| order.work_order_id)
        .text("product", |(_, product)| &product.code)
        .text("state", |(order, _)| words::work_order_state(order))
        .amount("quantity", |order| order.quantity)
        .amount("completed", |order| order.completed)
        .amount("scrapped", |order| order.scrapped)
        .amount("lost", |order| order.lost)
        .text("start", |(order, _)| dates::format(order.start_day))
        .text("due", |(order, _)| dates::format(order.due_day));
    context.print(table).await
}
