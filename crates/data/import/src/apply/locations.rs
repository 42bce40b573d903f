//! Finds or creates the plant, and assigns the locations in the files to the plant's locations.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api};
use counterfoil_vocabulary::command::DefinePlant;
use counterfoil_vocabulary::types::Code;

use crate::apply::accounts::{Directory, NewAccounts, imported};
use crate::apply::identity::free_number;
use crate::apply::known::LedgerState;
use crate::apply::work::Step;
use crate::base::{ImportError, list};
use crate::interpret::{AccountRef, Catalogue, Part};
use crate::map::{Options, UnknownLocations};
use crate::notation::alike;
use crate::notation::units::WEEK_DAYS;

/// The plant as it will be after the import.
#[derive(Debug)]
pub struct Site {
    pub plant: api::DefinePlant,
    /// The plant's locations before the import, or `None` if the plant is new.
    before: Option<Vec<u64>>,
    /// The location for the stock in rows that specify no location.
    pub default_id: u64,
    pub locations: Directory,
    assigned: BTreeMap<AccountRef, u64>,
}

fn find_plant<'a>(plants: &'a [api::Plant], name_or_id: &str) -> Option<&'a api::Plant> {
    let id: Option<u32> = name_or_id.parse().ok();
    plants.iter().find(|plant| id.map_or(plant.name == name_or_id, |id| plant.plant_id == id))
}

/// Returns the days per week on which a plant does not work. A new plant has none.
pub async fn days_off(client: &Client, name_or_id: &str) -> Result<u32, ImportError> {
    let plants = client.list(api::ListPlantsRequest::default()).await?;
    Ok(find_plant(&plants, name_or_id).map_or(0, |plant| WEEK_DAYS - plant.weekdays.count_ones()))
}

impl Site {
    /// Finds or creates the plant, and assigns every location in the catalogue.
    pub async fn plan(
        client: &Client,
        options: &Options,
        catalogue: &Catalogue,
        known: &LedgerState,
        accounts: &mut NewAccounts,
        notes: &mut Vec<String>,
    ) -> Result<Self, ImportError> {
        let existing = find_plant(&known.plants, &options.plant);
        let plant = match existing {
            Some(plant) => definition(plant),
            None => new_plant(client, &options.plant, known, accounts).await?,
        };
        if existing.is_none() && catalogue.parts.values().any(Part::has_lead_time) {
            notes.push(format!(
                "the new plant works seven days a week, so a lead time of 5 working days is less than a week. \
                 For a five-day week, run `production plant calendar {} --weekdays mon,tue,wed,thu,fri`, and then import any weeks or months again",
                plant.name
            ));
        }
        let default_id = match options.location {
            None => plant.location_ids.first().copied().unwrap_or_default(),
            Some(location) if plant.location_ids.contains(&location) => location,
            Some(location) => {
                let reason = format!("account {location} is not a location of plant {}", plant.name);
                return Err(ImportError::option("--location", reason));
            }
        };
        let stock = catalogue.parts.values().flat_map(|part| &part.stock);
        let listed: BTreeSet<&AccountRef> = stock.map(|it| &it.location).filter(|it| !it.text.is_empty()).collect();
        let named = if listed.is_empty() { &[][..] } else { &plant.location_ids };
        let mut locations = Directory::of(client, named).await?;
        // A role over a plant does not reveal its locations' names. A location that an import created can still be
        // found, because its id is derived from its name.
        let is_hidden = |id: &u64| !known.caller.may_account(api::Role::Reader, *id, &locations.label(*id));
        let hidden: Vec<u64> = named.iter().copied().filter(is_hidden).collect();
        let derived = listed.iter().map(|location| imported(&plant.name, location.label()));
        derived.filter(|(id, _)| hidden.contains(id)).for_each(|(id, name)| locations.add(id, &name));
        let before = existing.map(|plant| plant.location_ids.clone());
        let mut site = Self { plant, before, default_id, locations, assigned: BTreeMap::new() };
        let unknown = site.assign(&listed, &options.location_map)?;
        if unknown.is_empty() {
            return Ok(site);
        }
        let names = list(unknown.iter().map(|location| location.label()));
        // If none of the files' locations is known, their stock is counted at the default location in two cases: the
        // user gave `--location`, or the files and the plant each have only one location.
        let is_single = options.location.is_some() || unknown.len() == 1 && site.plant.location_ids.len() == 1;
        let implied = (is_single && site.assigned.is_empty()).then_some(UnknownLocations::Merge);
        match options.unknown_locations.or(implied) {
            Some(UnknownLocations::Add) => site.add(client, &unknown, accounts).await?,
            Some(UnknownLocations::Merge) => {
                let default = site.locations.label(default_id);
                notes.push(format!("the stock listed under {names} is counted at location {default}"));
            }
            None if !hidden.is_empty() => {
                let reason = format!(
                    "{names} cannot be found, because you may not read the names of the locations {}: assign each \
                     by its id, as in NAME={}",
                    list(hidden.iter()),
                    hidden[0]
                );
                return Err(ImportError::option("--map-location", reason));
            }
            None => {
                let fits = site.plant.location_ids.len() + unknown.len() <= DefinePlant::LOCATIONS_MAX;
                let add = if fits { "Use \"add\" to create them, or" } else { "They are too many for one plant. Use" };
                let reason = format!(
                    "plant {} does not have these locations: {names}. {add} \"merge\" to count \
                     their stock at --location; or assign each with --map-location NAME=ACCOUNT",
                    site.plant.name
                );
                return Err(ImportError::option("--unknown-locations", reason));
            }
        }
        Ok(site)
    }

    /// Assigns the locations that `map` or the plant has, and returns the others.
    fn assign<'a>(
        &mut self,
        listed: &BTreeSet<&'a AccountRef>,
        map: &[(String, String)],
    ) -> Result<Vec<&'a AccountRef>, ImportError> {
        let invalid = |reason| ImportError::option("--map-location", reason);
        let mut mapped = BTreeMap::new();
        for (name, account) in map {
            let id = self.locations.find(&AccountRef { text: account.clone(), exported_name: None })?;
            mapped.insert(alike(name), (name, account, id));
        }
        let (mut unknown, mut used) = (Vec::new(), BTreeSet::new());
        for &location in listed {
            let id = match mapped.get(&alike(location.label())).or_else(|| mapped.get(&alike(&location.text))) {
                Some((name, account, id)) => {
                    used.insert(*name);
                    let missing = || invalid(format!("{account} is not a location of plant {}", self.plant.name));
                    Some(id.ok_or_else(missing)?)
                }
                None => self.locations.find(location)?,
            };
            match id {
                Some(id) => self.assigned.extend([(location.clone(), id)]),
                None => unknown.push(location),
            }
        }
        match map.iter().find(|(name, _)| !used.contains(name)) {
            Some((name, _)) => Err(invalid(format!("{name} is given twice, or no stock is listed under it"))),
            None => Ok(unknown),
        }
    }

    /// Adds locations to the plant.
    async fn add(
        &mut self,
        client: &Client,
        unknown: &[&AccountRef],
        accounts: &mut NewAccounts,
    ) -> Result<(), ImportError> {
        for &location in unknown {
            // An earlier row may have the same location in another spelling.
            let id = match self.locations.find(location)? {
                Some(id) => id,
                None if self.plant.location_ids.len() >= DefinePlant::LOCATIONS_MAX => {
                    let reason = format!(
                        "the files add {} locations, but a plant has at most {}: use \"merge\", or assign some with \
                         --map-location",
                        unknown.len(),
                        DefinePlant::LOCATIONS_MAX
                    );
                    return Err(ImportError::option("--unknown-locations", reason));
                }
                None => {
                    let (id, name) = accounts.add(client, location, &self.plant.name, false).await?;
                    self.locations.add(id, &name);
                    self.plant.location_ids.push(id);
                    id
                }
            };
            self.assigned.insert(location.clone(), id);
        }
        Ok(())
    }

    /// Returns the location at which the stock of a row is counted.
    pub fn location_of(&self, location: &AccountRef) -> u64 {
        self.assigned.get(location).copied().unwrap_or(self.default_id)
    }

    /// Returns whether the import creates the plant.
    pub fn is_new(&self) -> bool {
        self.before.is_none()
    }

    /// Returns whether a location belongs to the plant already.
    pub fn has(&self, location_id: u64) -> bool {
        self.before.as_ref().is_some_and(|locations| locations.contains(&location_id))
    }

    /// Returns whether the files assign stock to locations by name.
    pub fn is_by_location(&self) -> bool {
        !self.assigned.is_empty()
    }

    /// Returns the command that defines the plant, if it is new or has new locations.
    pub fn step(&self) -> Option<Step> {
        let is_changed = self.before.as_ref() != Some(&self.plant.location_ids);
        is_changed.then(|| Step::new(&self.plant.name, Body::DefinePlant(self.plant.clone())))
    }
}

fn definition(plant: &api::Plant) -> api::DefinePlant {
    api::DefinePlant {
        plant_id: plant.plant_id,
        name: plant.name.clone(),
        production_account_id: plant.production_account_id,
        scrap_account_id: plant.scrap_account_id,
        adjustment_account_id: plant.adjustment_account_id,
        location_ids: plant.location_ids.clone(),
    }
}

async fn new_plant(
    client: &Client,
    name: &str,
    known: &LedgerState,
    accounts: &mut NewAccounts,
) -> Result<api::DefinePlant, ImportError> {
    if name.parse::<u32>().is_ok() || Code::new(name).is_none() {
        let reason = format!(
            "plant {name} does not exist, and that is not a valid name for a new plant: use 1 to 24 ASCII \
             characters without spaces, and not a number"
        );
        return Err(ImportError::option("--plant", reason));
    }
    Ok(api::DefinePlant {
        plant_id: free_number(&["plant", name], |id| known.plants.iter().all(|plant| plant.plant_id != *id)),
        name: name.to_owned(),
        production_account_id: accounts.derive(client, [name, "production"], "", true).await?,
        scrap_account_id: accounts.derive(client, [name, "scrap"], "", true).await?,
        adjustment_account_id: accounts.derive(client, [name, "adjustment"], "", true).await?,
        location_ids: vec![accounts.derive(client, [name, "location"], "", false).await?],
    })
}
