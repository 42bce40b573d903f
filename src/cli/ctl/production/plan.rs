//! `ctl production plan`: edits, calculates and firms production plans.

use super::capacity;
use super::demand::demand_lines;
use super::firm::{self, Firm};
use super::output::print_demand;
use super::requirements::{self, RequirementsArgs};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, ListArgs, print, words};
use crate::cli::table::{Table, nonzero};
use crate::client::api;
use api::command::Body;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create an empty draft plan; its demand does not affect other plans until you run `plan firm`
    Create {
        /// Plant name or id
        #[arg(long)]
        plant: String,
        /// Plan name: 1 to 24 ASCII characters, no spaces
        #[arg(long)]
        name: String,
        #[command(flatten)]
        key: Key,
    },
    /// Add or replace demand lines
    Add {
        /// Plan name or id
        plan: String,
        /// A demand line, such as LAMP=10,due=2027-02-01. Add line=7 to create or replace line 7; without a number, the
        /// line is appended (repeatable)
        #[arg(long, value_name = "ITEM=QUANTITY,due=DATE[,line=NUMBER]", required = true)]
        demand: Vec<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Remove demand lines
    Remove {
        /// Plan name or id
        plan: String,
        /// Number of the line to remove (repeatable)
        #[arg(long = "line", value_name = "NUMBER", required = true)]
        lines: Vec<u32>,
        #[command(flatten)]
        key: Key,
    },
    /// Show a plan and its demand lines
    Show {
        /// Plan name or id
        plan: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List plans that are not closed
    List {
        /// Show only the plans of this plant (name or id)
        #[arg(long)]
        plant: Option<String>,
        #[command(flatten)]
        list: ListArgs,
    },
    /// Calculate what must be made and bought, when, and for which demand line, without changing anything
    Requirements(RequirementsArgs),
    /// Calculate which demand lines cannot be met on time, which items delay them, and their earliest feasible dates
    Shortages(RequirementsArgs),
    /// Calculate requirements and list only the proposed orders, with suppliers and prices; supports CSV and XLSX
    /// output
    Orders(RequirementsArgs),
    /// Calculate the hours of work for each work centre in each period, and compare them with its capacity
    Load(capacity::ScheduleArgs),
    /// Calculate when each work order can be completed within the work centres' capacity, without changing anything
    Schedule(capacity::ScheduleArgs),
    /// Firm a plan: create the work orders and planned purchases that it requires. Its demand then counts in every
    /// calculation for the plant
    Firm(Firm),
    /// Close a plan, so that planning ignores its demand; its work orders and purchases are kept
    Close {
        /// Plan name or id
        plan: String,
        #[command(flatten)]
        key: Key,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create { plant, name, key } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let result = context.execute_for_result(key, Body::CreatePlan(api::CreatePlan { plant_id, name })).await?;
            // A plan's id is the sequence number of the event that created it.
            let plan_id = result.position.map_or(0, |position| position.sequence);
            if context.prints_json() { Ok(()) } else { print(&format!("plan {plan_id}")) }
        }
        Verb::Add { plan, demand, key } => {
            let lines = demand_lines(context, "--demand", &demand).await?;
            let plan_id = context.names.plan(&plan).await?.plan_id;
            let request = api::AddPlanLinesRequest { plan_id, lines, ..Default::default() };
            context.operate(&key, request, &[("lines", "--demand")]).await.map(drop)
        }
        Verb::Remove { plan, lines: remove_line_ids, key } => {
            let plan_id = context.names.plan(&plan).await?.plan_id;
            let remove = api::SetPlanLines { plan_id, set: Vec::new(), remove_line_ids };
            context.execute(key, Body::SetPlanLines(remove)).await
        }
        Verb::Show { plan, fresh } => {
            let plan_id = context.names.plan(&plan).await?.plan_id;
            let request = api::GetPlanRequest { plan_id, consistency: fresh.consistency() };
            context.show(request, print_plan).await
        }
        Verb::List { plant, list } => {
            let plant_id = context.plant_id(plant.as_deref()).await?;
            let request = api::ListPlansRequest { plant_id, page: None, consistency: list.consistency() };
            context.list_merged(request, &list.page, async |context, all| print_plans(context, &all.plans).await).await
        }
        Verb::Requirements(query) => {
            let request = query.request(context, &[]).await?;
            context.show(request, requirements::print_all).await
        }
        Verb::Shortages(query) => {
            let request = query.request(context, &[api::RequirementsPart::Shortages]).await?;
            context.show(request, requirements::print_only_shortages).await
        }
        Verb::Orders(query) => {
            let request = query.request(context, &[api::RequirementsPart::Orders]).await?;
            context.show_table(request, requirements::print_order_list).await
        }
        Verb::Load(args) => capacity::show_load(context, args).await,
        Verb::Schedule(args) => capacity::show_schedule(context, args).await,
        Verb::Firm(firm) => firm::run(context, firm).await,
        Verb::Close { plan, key } => {
            let plan_id = context.names.plan(&plan).await?.plan_id;
            context.execute(key, Body::ClosePlan(api::ClosePlan { plan_id })).await
        }
    }
}

async fn print_plan(context: &mut Context, response: &api::GetPlanResponse) -> Result<(), CliError> {
    print_plans(context, response.plan.as_slice()).await?;
    print_demand(context, response.lines.iter().map(|line| (None, line)).collect()).await
}

async fn print_plans(context: &mut Context, plans: &[api::ProductionPlan]) -> Result<(), CliError> {
    let of_customers = plans.iter().any(|plan| plan.customer_account_id != 0);
    let mut rows = Vec::new();
    for plan in plans {
        rows.push((plan, context.names.plant_by_id(plan.plant_id).await?));
    }
    let table = Table::of(&rows)
        .number("plan", |(plan, _)| plan.plan_id)
        .text("name", |(plan, _)| &plan.name)
        .text("plant", |(_, plant)| &plant.name)
        .text("state", |(plan, _)| words::plan_state(plan))
        .number("lines", |(plan, _)| plan.line_count)
        .number("customer", |(plan, _)| nonzero(plan.customer_account_id))
        .only_if(of_customers)
        .names_of("customer", "customer name")
        .only_if(of_customers);
    context.print(table).await
}
