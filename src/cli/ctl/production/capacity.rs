//! `ctl production plant work-centre`, `plan load` and `plan schedule`: work centre capacity and the load that plans
//! put on it.

use super::requirements::{self, RequirementsArgs};
use crate::cli::ctl::base::{CliError, Context, Key, cleared};
use crate::cli::table::{Column, Table, amount, nonzero};
use crate::client::notation::{self, NotationError, TimeUnit};
use crate::client::{api, dates};
use api::RequirementsPart as Part;

/// Hours are displayed with two decimal places. A hundredth of an hour is `SECONDS` seconds.
const HOUR_PLACES: u32 = 2;
const SECONDS: u64 = 36;

#[derive(Debug, clap::Args)]
pub struct WorkCentre {
    /// Plant name or id
    plant: String,
    /// Work centre name, as used in operations
    name: String,
    /// Capacity per working day, summed over the work centre's machines: two machines at 8h give 16h. A bare number is in
    /// hours
    #[arg(long, required_unless_present = "remove", value_name = "DURATION", value_parser = working_seconds)]
    hours: Option<u32>,
    /// Capacity on one date, such as 2027-01-09=4h; the date may be a non-working day (repeatable)
    #[arg(long = "on", value_name = "DATE=HOURS", value_parser = day_capacity)]
    days: Vec<api::DayCapacity>,
    /// Remove the capacities of single dates
    #[arg(long, conflicts_with = "days")]
    no_dates: bool,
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
    #[arg(long, default_value_t = 0, value_name = "DURATION", value_parser = notation::working_days::<u32>)]
    ahead: u32,
}

fn working_seconds(text: &str) -> Result<u32, NotationError> {
    let duration = notation::duration(text, TimeUnit::Hours)?;
    if duration.subsec_nanos() != 0 {
        return Err(NotationError::NotWhole(TimeUnit::Seconds));
    }
    u32::try_from(duration.as_secs()).map_err(|_| NotationError::TooLarge)
}

fn day_capacity(text: &str) -> Result<api::DayCapacity, Box<dyn std::error::Error + Send + Sync>> {
    let (day, hours) = text.split_once('=').ok_or("expected DATE=HOURS")?;
    Ok(api::DayCapacity { on_day: dates::parse(day)?, working_seconds: working_seconds(hours)? })
}

/// Formats seconds as hours, rounding up so that a small load is not shown as zero.
fn hours(seconds: impl Into<u64>) -> String {
    amount(seconds.into().div_ceil(SECONDS), HOUR_PLACES)
}

pub async fn set(context: &mut Context, centre: WorkCentre) -> Result<(), CliError> {
    let plant_id = context.names.plant(&centre.plant).await?.plant_id;
    let mut days = centre.days;
    days.sort_by_key(|day| day.on_day);
    let capacity = centre.hours.map(|seconds_per_day| api::Capacity { seconds_per_day, days });
    let clear = cleared(api::ClearedSettings {
        all: centre.remove,
        seconds_per_day: centre.hours == Some(0),
        days: centre.no_dates,
        ..Default::default()
    });
    let set = api::SetWorkCentre { plant_id, work_centre: centre.name, capacity, clear };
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
    let request = args.query.request(context, &[Part::Load]).await?;
    context.show_table(api::GetRequirementsRequest { ahead_days: args.ahead, ..request }, print_load).await
}

pub async fn show_schedule(context: &mut Context, args: ScheduleArgs) -> Result<(), CliError> {
    let request = args.query.request(context, &[Part::Schedule]).await?;
    context.show_table(api::GetRequirementsRequest { ahead_days: args.ahead, ..request }, print_schedule).await
}

async fn print_load(context: &mut Context, response: &api::GetRequirementsResponse) -> Result<(), CliError> {
    let table = Table::of(&response.load)
        .text("work centre", |load| &load.work_centre)
        .text("from", |load| dates::format(load.start_day))
        .number("hours", |load| hours(load.capacity_seconds))
        .number("planned", |load| hours(load.planned_seconds))
        .number("too many", |load| nonzero(load.planned_seconds.saturating_sub(load.capacity_seconds)).map(hours))
        .number("scheduled", |load| hours(load.scheduled_seconds));
    context.print(table).await?;
    requirements::warn_if_cut(response.load_truncated);
    Ok(())
}

async fn print_schedule(context: &mut Context, response: &api::GetRequirementsResponse) -> Result<(), CliError> {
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
    requirements::warn_of_expired_materials(context, response).await
}
