//! `ctl production plant`: defines and shows plants and their calendars.

use super::super::account_names::{Account, label};
use super::super::pages::PageArgs;
use super::super::{ConsistencyArgs, Context, Key, print};
use super::{capacity, day};
use crate::cli::CliError;
use crate::cli::table::{Column, list};
use crate::client::{api, dates};
use api::command::Body;

/// The names of the weekdays, indexed by their bit in a calendar's mask.
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Define or redefine a plant; a redefinition cannot remove a location
    Define {
        /// Plant id: any number above 0
        #[arg(long)]
        plant_id: u32,
        /// Plant name: 1 to 24 ASCII characters, no spaces
        #[arg(long)]
        name: String,
        /// Account that receives consumed materials and supplies finished products; must be an issuer (an account that
        /// may go below zero)
        #[arg(long)]
        production: Account,
        /// Account that receives scrap; must be an issuer (an account that may go below zero)
        #[arg(long)]
        scrap: Account,
        /// Account against which stock count differences and adjustments are posted; must be an issuer (an account that
        /// may go below zero)
        #[arg(long)]
        adjustment: Account,
        /// Accounts that hold the plant's stock, comma-separated; at most 32, none of which may belong to another plant
        #[arg(long = "locations", value_delimiter = ',', required = true, value_name = "ACCOUNTS")]
        location_ids: Vec<Account>,
        #[command(flatten)]
        key: Key,
    },
    /// Set a plant's working calendar, replacing the previous one and its holidays. A plant without a calendar works
    /// every day
    Calendar {
        /// Plant name or id
        plant: String,
        /// Working days of the week, comma-separated
        #[arg(long, value_delimiter = ',', value_parser = weekday, required = true, value_name = "mon,tue,…")]
        weekdays: Vec<u32>,
        /// Dates (YYYY-MM-DD) on which the plant is closed, comma-separated
        #[arg(long, value_delimiter = ',', value_parser = day)]
        holidays: Vec<i32>,
        /// Working time per day, in seconds
        #[arg(long, default_value_t = 28_800)]
        seconds_per_day: u32,
        #[command(flatten)]
        key: Key,
    },
    /// Set the capacity of a work centre (a machine or group of machines), replacing any earlier --hours and --on
    /// values. By default, a work centre has the plant's working hours
    WorkCentre(capacity::WorkCentre),
    /// Show a plant
    Get {
        /// Plant name or id
        plant: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List plants
    List {
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

fn weekday(text: &str) -> Result<u32, String> {
    let index = WEEKDAYS.iter().position(|day| day.eq_ignore_ascii_case(text.trim()));
    index.map(|index| index as u32).ok_or_else(|| format!("expected one of {}", WEEKDAYS.join(", ")))
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Define { plant_id, name, production, scrap, adjustment, location_ids, key } => {
            let plant = api::DefinePlant {
                plant_id,
                name,
                production_account_id: context.account(&production).await?,
                scrap_account_id: context.account(&scrap).await?,
                adjustment_account_id: context.account(&adjustment).await?,
                location_ids: context.accounts(&location_ids).await?,
            };
            context.execute(key, Body::DefinePlant(plant)).await
        }
        Verb::Calendar { plant, weekdays, mut holidays, seconds_per_day, key } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            holidays.sort_unstable();
            holidays.dedup();
            let weekdays = weekdays.iter().fold(0, |days, day| days | 1 << day);
            let calendar = api::SetCalendar { plant_id, weekdays, holidays, seconds_per_day };
            context.execute(key, Body::SetCalendar(calendar)).await
        }
        Verb::WorkCentre(centre) => capacity::set(context, centre).await,
        Verb::Get { plant, fresh } => {
            let plant_id = context.names.plant(&plant).await?.plant_id;
            let request = api::GetPlantRequest { plant_id, consistency: fresh.consistency() };
            let response = context.client.get_plant(request).await?;
            if context.printed_json(&response)? {
                return Ok(());
            }
            let Some(plant) = response.plant else { return Ok(()) };
            print(&list(described(context, &plant).await))
        }
        Verb::List { page, fresh } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch = async |page| client.list_plants(api::ListPlantsRequest { page: Some(page), consistency }).await;
            context
                .print_pages(&page, fetch, async |context, response| print_plants(context, &response.plants).await)
                .await
        }
    }
}

fn locations(plant: &api::Plant) -> String {
    plant.location_ids.iter().map(u64::to_string).collect::<Vec<_>>().join(", ")
}

/// Formats the weekdays whose bits are set.
pub fn weekdays(bits: u32) -> String {
    let days = WEEKDAYS.iter().enumerate().filter(|(index, _)| bits >> index & 1 == 1);
    days.map(|(_, day)| *day).collect::<Vec<_>>().join(" ")
}

/// Formats a plant as key/value pairs.
async fn described(context: &mut Context, plant: &api::Plant) -> Vec<(&'static str, String)> {
    context.names.load_account_names(plant.location_ids.iter().copied()).await;
    let locations = plant.location_ids.iter().map(|id| label(*id, context.names.cached_account_name(*id)));
    let locations = locations.collect::<Vec<_>>().join(", ");
    let holidays: Vec<String> = plant.holidays.iter().map(|day| dates::format(*day)).collect();
    let mut rows = vec![
        ("plant", format!("{} ({})", plant.name, plant.plant_id)),
        ("locations", locations),
        ("production", context.account_label(plant.production_account_id).await),
        ("scrap", context.account_label(plant.scrap_account_id).await),
        ("adjustment", context.account_label(plant.adjustment_account_id).await),
        ("working days", weekdays(plant.weekdays)),
        ("holidays", holidays.join(" ")),
        ("time per day", format!("{} s", plant.seconds_per_day)),
    ];
    rows.extend(plant.work_centres.iter().map(|centre| ("work centre", capacity::described(centre))));
    rows
}

async fn print_plants(context: &mut Context, plants: &[api::Plant]) -> Result<(), CliError> {
    let rows = plants.iter().map(|plant| {
        vec![
            plant.plant_id.to_string(),
            plant.name.clone(),
            locations(plant),
            plant.production_account_id.to_string(),
            weekdays(plant.weekdays),
        ]
    });
    let columns = [
        Column::Number("id"),
        Column::Text("name"),
        Column::Text("locations"),
        Column::Number("production"),
        Column::Text("works on"),
    ];
    let accounts = [("locations", "location names"), ("production", "production name")];
    context.print_with_names(&columns, rows.collect(), &accounts).await
}
