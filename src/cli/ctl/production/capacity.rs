//! `ctl production plant work-centre`, `plan load` and `plan schedule`: work centre capacity and the load that plans
//! put on it.

use super::super::values::parse;
use super::super::{Context, Key};
use super::requirements::{self, RequirementsArgs};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::{api, dates};
use api::RequirementsPart as Part;

/// Hours are entered and displayed with two decimal places. A hundredth of an hour is `SECONDS` seconds.
const HOUR_PLACES: u32 = 2;
const SECONDS: u64 = 36;

#[derive(Debug, clap::Args)]
pub struct WorkCentre {
    /// Plant name or id
    plant: String,
    /// Work centre name, as used in operations
    name: String,
    /// Capacity in hours per working day, summed over the work centre's machines: two machines at 8 hours give 16
    #[arg(long, required_unless_present = "remove")]
    hours: Option<String>,
    /// Capacity in hours on one date, such as 2027-01-09=4; the date may be a non-working day (repeatable)
    #[arg(long = "on", value_name = "DATE=HOURS")]
    days: Vec<String>,
    /// Remove the capacity setting, so that the plant's working hours apply
    #[arg(long, conflicts_with_all = ["hours", "days"])]
    remove: bool,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
pub struct ScheduleArgs {
    #[command(flatten)]
    query: RequirementsArgs,
    /// Allow orders to start up to this many working days early if capacity and materials are available
    #[arg(long, default_value_t = 0, value_name = "DAYS")]
    ahead: u32,
}

fn seconds(option: &'static str, text: &str) -> Result<u32, CliError> {
    let seconds = parse(option, text, HOUR_PLACES)?.checked_mul(SECONDS).and_then(|it| u32::try_from(it).ok());
    seconds.ok_or_else(|| CliError::Usage { option, reason: "the number of hours is out of range".to_owned() })
}

/// Formats seconds as hours, rounding up so that a small load is not shown as zero.
fn hours(seconds: impl Into<u64>) -> String {
    amount(seconds.into().div_ceil(SECONDS), HOUR_PLACES)
}

pub async fn set(context: &mut Context, centre: WorkCentre) -> Result<(), CliError> {
    let plant_id = context.names.plant(&centre.plant).await?.plant_id;
    let day = |text: &String| {
        let usage = |reason| CliError::Usage { option: "--on", reason };
        let (day, hours) =
            text.split_once('=').ok_or_else(|| usage(format!("{text:?} is not in the form DATE=HOURS")))?;
        Ok(api::DayCapacity {
            on_day: dates::parse(day).map_err(|error| usage(error.to_string()))?,
            working_seconds: seconds("--on", hours)?,
        })
    };
    let mut days = centre.days.iter().map(day).collect::<Result<Vec<_>, CliError>>()?;
    days.sort_by_key(|day| day.on_day);
    let seconds_per_day = centre.hours.map(|text| seconds("--hours", &text)).transpose()?;
    let capacity = seconds_per_day.map(|seconds_per_day| api::Capacity { seconds_per_day, days });
    let set = api::SetWorkCentre { plant_id, work_centre: centre.name, capacity };
    context.execute(centre.key, api::command::Body::SetWorkCentre(set)).await
}

/// Formats a work centre's name and capacity.
pub fn described(centre: &api::WorkCentre) -> String {
    let capacity = centre.capacity.clone().unwrap_or_default();
    let days =
        capacity.days.iter().map(|it| format!(", {} on {}", hours(it.working_seconds), dates::format(it.on_day)));
    format!("{}: {} hours{}", centre.name, hours(capacity.seconds_per_day), days.collect::<String>())
}

pub async fn show_load(context: &mut Context, args: ScheduleArgs) -> Result<(), CliError> {
    let response = requirements::calculate(context, args.query, &[Part::Load], args.ahead).await?;
    if context.printed_list_json(&response)? {
        return Ok(());
    }
    let rows = response.load.iter().map(|it| {
        let over = it.planned_seconds.saturating_sub(it.capacity_seconds);
        let over = if over == 0 { String::new() } else { hours(over) };
        let [capacity, planned, scheduled] = [it.capacity_seconds, it.planned_seconds, it.scheduled_seconds].map(hours);
        vec![it.work_centre.clone(), dates::format(it.start_day), capacity, planned, over, scheduled]
    });
    let numbers = ["hours", "planned", "too many", "scheduled"].map(Column::Number);
    context.print_table(&[&[Column::Text("work centre"), Column::Text("from")][..], &numbers].concat(), rows)?;
    requirements::warn_if_cut(response.load_truncated);
    Ok(())
}

pub async fn show_schedule(context: &mut Context, args: ScheduleArgs) -> Result<(), CliError> {
    let response = requirements::calculate(context, args.query, &[Part::Schedule], args.ahead).await?;
    if context.printed_list_json(&response)? {
        return Ok(());
    }
    let mut rows = Vec::new();
    for order in &response.schedule {
        let item = context.names.asset_by_id(order.item_id).await?;
        let id = if order.work_order_id == 0 { "proposed".to_owned() } else { order.work_order_id.to_string() };
        let ready = order.ready_day.map_or_else(|| "not in ten years".to_owned(), dates::format);
        let late = order.ready_day.map(|day| i64::from(day) - i64::from(order.due_day)).filter(|days| *days > 0);
        let late = late.map(|days| days.to_string()).unwrap_or_default();
        let mut head = [id, item.code, amount(order.quantity, item.scale), dates::format(order.due_day), ready, late];
        let step = |it: &api::ScheduledOperation| {
            [it.work_centre.clone(), hours(it.working_seconds), dates::format(it.first_day), dates::format(it.last_day)]
        };
        for step in order.operations.iter().map(step).chain(order.operations.is_empty().then(Default::default)) {
            // Repeat the order's columns in every CSV or XLSX row, so that rows can be sorted and filtered.
            let head = if context.is_for_spreadsheet() { head.clone() } else { std::mem::take(&mut head) };
            rows.push(head.into_iter().chain(step).collect());
        }
    }
    let [order, item, due, ready, centre, first, last] =
        ["work order", "item", "due", "ready", "work centre", "first day", "last day"].map(Column::Text);
    let [quantity, late, hours] = ["quantity", "days late", "hours"].map(Column::Number);
    context.print_table(&[order, item, quantity, due, ready, late, centre, hours, first, last], rows)?;
    requirements::warn_if_cut(response.schedule_truncated);
    requirements::warn_of_expired_materials(context, &response).await
}
