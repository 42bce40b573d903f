//! `ctl production plant`: defines and shows plants and their calendars.

use super::capacity;
use crate::cli::ctl::base::account_names::label;
use crate::cli::ctl::base::values::new_id;
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Key, ListArgs, cleared};
use crate::cli::table::{Facts, Table};
use crate::client::{api, dates, notation};
use api::command::Body;

/// The names of the weekdays, indexed by their bit in a calendar's mask.
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Define or redefine a plant; a redefinition cannot remove a location
    Define {
        /// Plant id, above 0; required to redefine a plant [default: assigned by the ledger]
        #[arg(long)]
        plant_id: Option<u32>,
        /// Plant name: 1 to 24 ASCII characters, no spaces
        #[arg(long)]
        name: String,
        /// Account that receives consumed materials and supplies finished products; must be an issuer, or an asset or
        /// expense account
        #[arg(long)]
        production: Account,
        /// Account that receives scrap; must be an issuer, or an asset or expense account
        #[arg(long)]
        scrap: Account,
        /// Account against which stock count differences and adjustments are posted; must be an issuer, or an asset or
        /// expense account
        #[arg(long)]
        adjustment: Account,
        /// Accounts that hold the plant's stock, comma-separated; at most 32, none of which may belong to another plant
        #[arg(long = "locations", value_delimiter = ',', required = true, value_name = "ACCOUNTS")]
        location_ids: Vec<Account>,
        #[command(flatten)]
        key: Key,
    },
    /// Set a plant's working calendar. An omitted option keeps its value. A plant without a calendar works every day
    Calendar {
        /// Plant name or id
        plant: String,
        /// Working days of the week, comma-separated
        #[arg(long, value_delimiter = ',', value_parser = weekday, required = true, value_name = "mon,tue,…")]
        weekdays: Vec<u32>,
        /// Dates (YYYY-MM-DD) on which the plant is closed, comma-separated
        #[arg(long, value_delimiter = ',', value_parser = dates::parse, value_name = "DATE")]
        holidays: Vec<i32>,
        /// Remove the holidays
        #[arg(long, conflicts_with = "holidays")]
        no_holidays: bool,
        /// Working time per day, such as 7.5h; a bare number is in seconds [default: unchanged; initially 8h]
        #[arg(long, value_name = "DURATION", value_parser = notation::seconds::<u32>)]
        seconds_per_day: Option<u32>,
        #[command(flatten)]
        key: Key,
    },
    /// Set the capacity of a work centre (a machine or group of machines). An omitted option keeps its value.
    /// By default, a work centre has the plant's working hours
    WorkCentre(capacity::WorkCentre),
    /// Show a plant
    Get {
        /// Plant name or id
        plant: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List plants
    List(ListArgs),
}

fn weekday(text: &str) -> Result<u32, String> {
    let index = WEEKDAYS.iter().position(|day| day.eq_ignore_ascii_case(text.trim()));
    index.map(|index| index as u32).ok_or_else(|| format!("expected one of {}", WEEKDAYS.join(", ")))
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Define { plant_id, name, production, scrap, adjustment, location_ids, key } => {
            let plant = api::DefinePlant {
                plant_id: new_id("--plant-id", plant_id)?,
                name,
                production_account_id: context.account(&production).await?,
                scrap_account_id: context.account(&scrap).await?,
                adjustment_account_id: context.account(&adjustment).await?,
                location_ids: context.accounts(&location_ids).await?,
            };
            context.execute(key, Body::DefinePlant(plant)).await
        }
        Verb::Calendar { plant, weekdays, mut holidays, no_holidays, seconds_per_day, key } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let seconds_per_day = match seconds_per_day {
                Some(seconds) => seconds,
                None => {
                    let response = context.client.call(&api::GetPlantRequest { plant_id, consistency: None }).await?;
                    response.plant.unwrap_or_default().seconds_per_day
                }
            };
            holidays.sort_unstable();
            holidays.dedup();
            let weekdays = weekdays.iter().fold(0, |days, day| days | 1 << day);
            let clear = cleared(api::ClearedSettings { holidays: no_holidays, ..Default::default() });
            let calendar = api::SetCalendar { plant_id, weekdays, holidays, seconds_per_day, clear };
            context.execute(key, Body::SetCalendar(calendar)).await
        }
        Verb::WorkCentre(centre) => capacity::set(context, centre).await,
        Verb::Get { plant, fresh } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let request = api::GetPlantRequest { plant_id, consistency: fresh.consistency() };
            context.show(request, print_plant).await
        }
        Verb::List(list) => {
            let request = api::ListPlantsRequest { page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_plants).await
        }
    }
}

/// Formats the weekdays whose bits are set.
fn weekdays(bits: u32) -> String {
    let days = WEEKDAYS.iter().enumerate().filter(|(index, _)| bits >> index & 1 == 1);
    days.map(|(_, day)| *day).collect::<Vec<_>>().join(" ")
}

async fn print_plant(context: &mut Context, response: &api::GetPlantResponse) -> Result<(), CliError> {
    let Some(plant) = &response.plant else { return Ok(()) };
    context.names.load_account_names(plant.location_ids.iter().copied()).await;
    let locations = plant.location_ids.iter().map(|id| label(*id, context.names.cached_account_name(*id)));
    let mut facts = Facts::default();
    facts.add("plant", format!("{} ({})", plant.name, plant.plant_id));
    facts.add("locations", locations.collect::<Vec<_>>().join(", "));
    facts.add("production", context.account_label(plant.production_account_id).await);
    facts.add("scrap", context.account_label(plant.scrap_account_id).await);
    facts.add("adjustment", context.account_label(plant.adjustment_account_id).await);
    facts.add("working days", weekdays(plant.weekdays));
    facts.add("holidays", plant.holidays.iter().map(|day| dates::format(*day)).collect::<Vec<_>>().join(" "));
    facts.add("time per day", format!("{} s", plant.seconds_per_day));
    for centre in &plant.work_centres {
        facts.add("work centre", capacity::described(centre));
    }
    facts.print()
}

async fn print_plants(context: &mut Context, plants: &[api::Plant]) -> Result<(), CliError> {
    let table = Table::of(plants)
        .number("id", |plant| plant.plant_id)
        .text("name", |plant| &plant.name)
        .text("locations", |plant| plant.location_ids.iter().map(u64::to_string).collect::<Vec<_>>().join(", "))
        .number("production", |plant| plant.production_account_id)
        .text("works on", |plant| weekdays(plant.weekdays))
        .names_of("locations", "location names")
        .names_of("production", "production name");
    context.print(table).await
}
