//! Compares a catalogue with the ledger, and sends commands for whatever is missing or different.
//!
//! Nothing is sent until [`check`] and [`preflight`](crate::preflight) have passed. If the ledger still rejects a
//! command, the error reports the progress so far, and importing the same files again resumes from there.

use std::collections::BTreeSet;

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, ClientError, DerivedIds, amounts, api, dates, id_to_bytes, random_id};
use counterfoil_core::decimal::DecimalError;
use counterfoil_core::types::{Code, CommandId};
use prost::Message as _;

use crate::catalogue::{Catalogue, Part, PartKey};
use crate::codes::codes;
use crate::error::ImportError;
use crate::identity::{self, Parts, account_creation, creation, free_number};
use crate::ids::retry_id;
use crate::known::LedgerState;
use crate::numbers::Decimal;
use crate::unknown::{self, UnknownParts};
use crate::{check, details, recipe, stock_units};

/// The number of commands per request.
const BATCH: usize = 500;
/// The scale of a currency that the import creates.
const CURRENCY_SCALE: u32 = 2;

/// The accounts that a plant requires: three issuers and a location.
const PLANT_ACCOUNTS: [&str; 4] = ["production", "scrap", "adjustment", "location"];

/// Builds an import's commands from the catalogue and these settings.
#[derive(Debug)]
pub struct Planner {
    /// The plant's name or id.
    pub plant: String,
    /// The location at which stock is counted.
    pub location: Option<u64>,
    /// The currency for costs.
    pub currency: String,
    /// The lead time of new purchased items.
    pub lead_days: u32,
    /// Whether new items are lot-tracked.
    pub lot_tracked: bool,
    /// The first day on which new bills of materials are in effect.
    pub from_day: i32,
    /// The input from which the idempotency keys of stock counts are derived.
    pub counts_key: Vec<u8>,
    /// How to handle stock rows that match no known part.
    pub unknown: Option<UnknownParts>,
}

/// A summary of what an import did, or would do.
#[derive(Debug, Default, Clone, Copy)]
pub struct Counts {
    /// The plant's id.
    pub plant_id: u32,
    /// The location at which stock is counted.
    pub location_id: u64,
    /// The number of assets created.
    pub assets: usize,
    /// The number of items defined or redefined.
    pub items: usize,
    /// The number of bill of materials versions defined.
    pub boms: usize,
    /// The number of balances counted.
    pub counted: usize,
    /// The number of items, bills of materials and counts that were already up to date.
    pub unchanged: usize,
}

impl Counts {
    fn done(&self) -> String {
        format!(
            "{} assets created, {} items defined, {} bills of materials defined, {} balances counted",
            self.assets, self.items, self.boms, self.counted
        )
    }
}

/// A command, with a description of its subject for error messages.
#[derive(Debug)]
pub struct Step {
    pub about: String,
    pub id: CommandId,
    pub body: Body,
}

/// The commands to send, in the order of these fields.
#[derive(Debug)]
pub struct Work {
    /// Commands that create the currency, the plant and its accounts, if they are missing.
    pub basics: Vec<Step>,
    pub assets: Vec<Step>,
    pub items: Vec<Step>,
    /// Commands that describe the items defined by `items`.
    pub details: Vec<Step>,
    pub boms: Vec<Step>,
    pub stock: Vec<Step>,
    /// The plant, the location and the number of unchanged objects.
    pub counts: Counts,
    /// The account against which count differences are booked.
    pub adjustment_id: u64,
    /// The currency for costs.
    pub currency_id: u32,
}

impl Step {
    fn new(about: impl Into<String>, body: Body) -> Self {
        Self { about: about.into(), id: random_id(), body }
    }

    /// Returns the same command with a new id for a retry. The old id cannot be used again, because it permanently
    /// returns its first result.
    fn with_retry_id(&self) -> Self {
        Self { about: self.about.clone(), id: retry_id(self.id), body: self.body.clone() }
    }
}

fn decimal(about: &str, number: Decimal, scale: u32) -> Result<u64, ImportError> {
    let wrong = |error: DecimalError| ImportError::Invalid(format!("{about}: {error}"));
    number.at(scale).map_err(wrong)
}

impl Planner {
    /// Loads the ledger's state and builds the commands.
    pub async fn plan(
        &self,
        client: &Client,
        catalogue: &mut Catalogue,
    ) -> Result<(Work, Parts, LedgerState), ImportError> {
        let mut known = LedgerState::load(client).await?;
        let mut parts = identity::find(client, catalogue, &known).await?;
        unknown::settle(catalogue, &mut parts, &known, self.unknown)?;
        stock_units::convert(catalogue, &parts, &known)?;
        let products = catalogue.boms.keys().map(|key| parts.ids[key]).collect();
        known.load_boms(client, &products, parts.ids.values().copied()).await?;
        let accounts = match self.known_plant(&known) {
            Some(_) => [0; PLANT_ACCOUNTS.len()],
            None => identity::plant_accounts(client, &known, &self.plant, PLANT_ACCOUNTS).await?,
        };
        let work = self.prepare(catalogue, &parts, &known, accounts)?;
        Ok((work, parts, known))
    }

    /// Builds and validates the commands.
    fn prepare(
        &self,
        catalogue: &mut Catalogue,
        parts: &Parts,
        known: &LedgerState,
        accounts: [u64; PLANT_ACCOUNTS.len()],
    ) -> Result<Work, ImportError> {
        let mut basics = Vec::new();
        let currency = self.currency(known, parts, &mut basics);
        let plant = self.plant(known, accounts, &mut basics)?;
        let location_id = match self.location {
            None => plant.location_ids.first().copied().unwrap_or_default(),
            Some(location) if plant.location_ids.contains(&location) => location,
            Some(location) => {
                let reason = format!("account {location} is not a location of plant {}", plant.name);
                return Err(ImportError::InvalidOption { option: "--location", reason });
            }
        };
        let mut counts = Counts { plant_id: plant.plant_id, location_id, ..Counts::default() };
        let assets = assets(catalogue, parts, known);
        let (items, details) = self.items(catalogue, parts, known, &currency)?;
        catalogue.notes.extend(rounded(catalogue, &currency, known));
        counts.unchanged += catalogue.parts.len() - items.len();
        let boms = self.boms(catalogue, parts, known, &mut counts)?;
        check::bills(catalogue, parts, known, &boms)?;
        check::currencies(catalogue, parts, known, &currency)?;
        let define = |(about, bom)| Step::new(format!("the bill of materials of {about}"), Body::DefineBom(bom));
        let boms = boms.into_iter().map(define).collect();
        let stock = self.count(catalogue, parts, location_id)?;
        let adjustment_id = plant.adjustment_account_id;
        Ok(Work { basics, assets, items, details, boms, stock, counts, adjustment_id, currency_id: currency.asset_id })
    }

    /// Returns the currency, and adds a command to create it if it is missing.
    fn currency(&self, known: &LedgerState, parts: &Parts, basics: &mut Vec<Step>) -> api::Asset {
        let id: Option<u32> = self.currency.parse().ok();
        let named = |asset: &&api::Asset| id.map_or(asset.code == self.currency, |id| asset.asset_id == id);
        if let Some(asset) = known.assets.values().find(named) {
            return asset.clone();
        }
        let is_free = |id: &u32| !known.assets.contains_key(id) && parts.ids.values().all(|part| part != id);
        let asset_id = free_number(&["currency", &self.currency], is_free);
        let (code, kind) = (self.currency.clone(), currency_kind());
        let new = api::CreateAsset { asset_id, code: code.clone(), scale: CURRENCY_SCALE, kind };
        basics.push(Step::new(&code, Body::CreateAsset(new)));
        api::Asset { asset_id, code, scale: CURRENCY_SCALE, kind }
    }

    fn known_plant<'a>(&self, known: &'a LedgerState) -> Option<&'a api::Plant> {
        let id: Option<u32> = self.plant.parse().ok();
        known.plants.iter().find(|plant| id.map_or(plant.name == self.plant, |id| plant.plant_id == id))
    }

    /// Returns the plant, and adds commands to create it and its accounts if it is missing.
    fn plant(
        &self,
        known: &LedgerState,
        accounts: [u64; PLANT_ACCOUNTS.len()],
        basics: &mut Vec<Step>,
    ) -> Result<api::Plant, ImportError> {
        if let Some(plant) = self.known_plant(known) {
            return Ok(plant.clone());
        }
        let name = self.plant.as_str();
        if name.parse::<u32>().is_ok() || Code::new(name).is_none() {
            let reason = format!("plant {name} does not exist, and that is not a valid name for a new plant");
            return Err(ImportError::InvalidOption { option: "--plant", reason });
        }
        let [production, scrap, adjustment, location] = accounts;
        let account = |account_id: u64, issuer| {
            let id = account_creation(account_id);
            let account = api::CreateAccount { account_id, issuer, ..api::CreateAccount::default() };
            Step { about: format!("account {account_id}"), id, body: Body::CreateAccount(account) }
        };
        let plant = api::DefinePlant {
            plant_id: free_number(&["plant", name], |id| known.plants.iter().all(|plant| plant.plant_id != *id)),
            name: name.to_owned(),
            production_account_id: production,
            scrap_account_id: scrap,
            adjustment_account_id: adjustment,
            location_ids: vec![location],
        };
        let issuers = [production, scrap, adjustment].map(|id| account(id, true));
        basics.extend(issuers.into_iter().chain([account(location, false)]));
        let (plant_id, location_ids) = (plant.plant_id, plant.location_ids.clone());
        basics.push(Step::new(name, Body::DefinePlant(plant)));
        Ok(api::Plant { plant_id, name: name.to_owned(), location_ids, ..api::Plant::default() })
    }

    /// Returns the commands that define new or changed items, and the commands that then set their details.
    fn items(
        &self,
        catalogue: &Catalogue,
        parts: &Parts,
        known: &LedgerState,
        currency: &api::Asset,
    ) -> Result<(Vec<Step>, Vec<Step>), ImportError> {
        let (mut steps, mut described) = (Vec::new(), Vec::new());
        for (key, part) in &catalogue.parts {
            let before = known.items.get(&parts.ids[key]);
            let item = self.item(key, part, catalogue, before, parts, currency)?;
            let nothing = api::DescribeItem { asset_id: item.asset_id, ..api::DescribeItem::default() };
            let (description, fine_cost) = match known.supports_details {
                true => (details::unknown(part, item.asset_id, before), details::fine_cost(part, before, currency)?),
                false => (nothing.clone(), None),
            };
            let is_as_before =
                |before: &api::Item| definition(before) == item && before.fine_cost == fine_cost.unwrap_or(0);
            if description == nothing && before.is_some_and(is_as_before) {
                continue;
            }
            steps.push(Step::new(&part.name, Body::DefineItem(item)));
            // Defining an item clears its fine cost (the cost in millionths of the currency's smallest unit), so set
            // the fine cost again.
            let description =
                Some(api::DescribeItem { fine_cost, ..description }).filter(|description| *description != nothing);
            described.extend(
                description.map(|description| Step::new(&part.name, Body::DescribeItem(Box::new(description)))),
            );
        }
        Ok((steps, described))
    }

    /// Returns an item's new definition. Settings that no file specifies are kept.
    fn item(
        &self,
        key: &PartKey,
        part: &Part,
        catalogue: &Catalogue,
        before: Option<&api::Item>,
        parts: &Parts,
        currency: &api::Asset,
    ) -> Result<api::DefineItem, ImportError> {
        let made = catalogue.boms.contains_key(key);
        let fresh = api::DefineItem {
            asset_id: parts.ids[key],
            source: api::Source::Buy.into(),
            lead_days: if made { 0 } else { self.lead_days },
            currency_asset_id: currency.asset_id,
            lot_tracked: self.lot_tracked,
            ..api::DefineItem::default()
        };
        let mut item = before.map_or(fresh, definition);
        if made {
            item.source = api::Source::Make.into();
        }
        if let Some(cost) = part.cost {
            let too_large =
                |error: DecimalError| ImportError::Invalid(format!("invalid price for {}: {error}", part.name));
            item.standard_cost = cost.rounded(currency.scale).map_err(too_large)?;
        }
        if let Some(reorder_point) = part.reorder_point {
            item.reorder_point = decimal(&part.name, reorder_point, parts.scales[key])?;
        }
        item.phantom |= part.kit;
        Ok(item)
    }

    /// Returns the product's name and a new version for each bill of materials that differs from the files.
    fn boms(
        &self,
        catalogue: &Catalogue,
        parts: &Parts,
        known: &LedgerState,
        counts: &mut Counts,
    ) -> Result<Vec<(String, api::DefineBom)>, ImportError> {
        let mut boms = Vec::new();
        for key in catalogue.boms.keys() {
            let (name, product_id) = (&catalogue.parts[key].name, parts.ids[key]);
            let before = known.boms_of(product_id);
            let in_effect = before.iter().filter(|bom| bom.from_day <= self.from_day).max_by_key(|bom| bom.from_day);
            // If no version has started yet, the earliest one applies.
            let follows = in_effect.or_else(|| before.iter().min_by_key(|bom| bom.from_day));
            let wanted = recipe::version(catalogue, key, parts, follows)?;
            if in_effect.is_some_and(|bom| recipe::is_the_same(&wanted, bom)) {
                counts.unchanged += 1;
                continue;
            }
            if before.iter().any(|bom| bom.from_day == self.from_day) {
                let day = dates::format(self.from_day);
                let reason =
                    format!("a version of the bill of materials of {name} already starts on {day}: choose another day");
                return Err(ImportError::InvalidOption { option: "--from", reason });
            }
            let version = before.iter().map(|bom| bom.version).max().map_or(1, |last| last + 1);
            boms.push((name.clone(), api::DefineBom { product_id, version, from_day: self.from_day, ..wanted }));
        }
        Ok(boms)
    }

    /// Returns the commands that record the stock counts.
    fn count(&self, catalogue: &Catalogue, parts: &Parts, location_id: u64) -> Result<Vec<Step>, ImportError> {
        let mut steps = Vec::new();
        // Hash the files once, not once per part.
        let ids = DerivedIds::after(&[b"count", &self.counts_key]);
        for (key, part) in &catalogue.parts {
            let Some(counted) = part.counted else { continue };
            let count = api::CountStock {
                location_id,
                asset_id: parts.ids[key],
                counted: decimal(&part.name, counted, parts.scales[key])?,
                lot: String::new(),
                reason: "IMPORT".to_owned(),
            };
            let id = ids.id(&[&count.encode_to_vec()]);
            steps.push(Step { about: part.name.clone(), id, body: Body::CountStock(count) });
        }
        Ok(steps)
    }
}

impl Work {
    /// Returns whether the import creates the plant.
    pub fn is_new_plant(&self) -> bool {
        self.basics.iter().any(|step| matches!(step.body, Body::DefinePlant(_)))
    }

    /// Returns the summary for a dry run, given the number of stock counts that are not booked yet.
    pub fn would_do(&self, open_counts: usize) -> Counts {
        Counts {
            assets: self.assets.len(),
            items: self.items.len(),
            boms: self.boms.len(),
            counted: open_counts,
            unchanged: self.counts.unchanged + self.stock.len() - open_counts,
            ..self.counts
        }
    }

    /// Sends all commands.
    pub async fn execute(self, client: &Client) -> Result<Counts, ImportError> {
        let mut counts = self.counts;
        send(client, self.basics, &mut counts, |_, _| ()).await?;
        send(client, self.assets, &mut counts, |counts, _| counts.assets += 1).await?;
        send(client, self.items, &mut counts, |counts, _| counts.items += 1).await?;
        send(client, self.details, &mut counts, |_, _| ()).await?;
        send(client, self.boms, &mut counts, |counts, _| counts.boms += 1).await?;
        let count = |counts: &mut Counts, before| if before { counts.unchanged += 1 } else { counts.counted += 1 };
        send(client, self.stock, &mut counts, count).await?;
        Ok(counts)
    }
}

/// Returns a note if any prices have more decimal places than the ledger stores.
fn rounded(catalogue: &Catalogue, currency: &api::Asset, known: &LedgerState) -> Option<String> {
    let scale = currency.scale + if known.supports_details { amounts::FINE_PLACES } else { 0 };
    let price = |part: &Part| part.cost.filter(|cost| cost.places() > scale);
    let mut finer = catalogue.parts.values().filter_map(|part| Some((&part.name, price(part)?)));
    let (name, cost) = finer.next()?;
    let smallest = amounts::format(1, scale);
    let (count, code) = (1 + finer.count(), &currency.code);
    Some(format!(
        "{count} prices were rounded to {smallest} {code}, such as {cost} for {name}: to avoid this, use a \
         --currency with more decimal places"
    ))
}

/// Returns the commands that create missing assets.
fn assets(catalogue: &Catalogue, parts: &Parts, known: &LedgerState) -> Vec<Step> {
    let is_there = |key: &&PartKey| known.assets.contains_key(&parts.ids[*key]);
    let there: BTreeSet<PartKey> = catalogue.parts.keys().filter(is_there).cloned().collect();
    let taken: BTreeSet<String> = known.assets.values().map(|asset| asset.code.clone()).collect();
    let codes = codes(&catalogue.parts, &there, &taken);
    let new = |(key, code): (&PartKey, &String)| {
        let made = catalogue.boms.contains_key(key);
        let kind = if made { api::AssetKind::Product } else { api::AssetKind::Material }.into();
        let (asset_id, scale) = (parts.ids[key], parts.scales[key]);
        let new = api::CreateAsset { asset_id, code: code.clone(), scale, kind };
        // The next import uses this command id to recognize the part's asset.
        let (about, id) = (catalogue.parts[key].name.clone(), creation(key, asset_id));
        Step { about, id, body: Body::CreateAsset(new) }
    };
    codes.iter().map(new).collect()
}

/// Returns the assets that the steps create.
pub fn created(steps: &[Step]) -> impl Iterator<Item = &api::CreateAsset> {
    steps.iter().filter_map(|step| match &step.body {
        Body::CreateAsset(asset) => Some(asset),
        _ => None,
    })
}

fn currency_kind() -> i32 {
    api::AssetKind::Currency.into()
}

/// Returns the command that reproduces an item's current definition.
pub fn definition(item: &api::Item) -> api::DefineItem {
    api::DefineItem {
        asset_id: item.asset_id,
        source: item.source,
        lead_days: item.lead_days,
        lot_rule: item.lot_rule,
        safety_stock: item.safety_stock,
        reorder_point: item.reorder_point,
        standard_cost: item.standard_cost,
        currency_asset_id: item.currency_asset_id,
        lot_tracked: item.lot_tracked,
        phantom: item.phantom,
    }
}

/// Sends commands in order. Calls `count` for each applied command, with `true` if it was a duplicate.
async fn send(
    client: &Client,
    mut steps: Vec<Step>,
    counts: &mut Counts,
    count: impl Fn(&mut Counts, bool),
) -> Result<(), ImportError> {
    while !steps.is_empty() {
        let mut to_retry = Vec::new();
        for steps in steps.chunks(BATCH) {
            to_retry.extend(send_once(client, steps, counts, &count).await?);
        }
        steps = to_retry;
    }
    Ok(())
}

/// Sends one batch. Returns the commands that were rejected during an earlier import, with new ids for a retry, because
/// the cause may have been fixed since.
async fn send_once(
    client: &Client,
    steps: &[Step],
    counts: &mut Counts,
    count: impl Fn(&mut Counts, bool),
) -> Result<Vec<Step>, ImportError> {
    let command = |step: &Step| api::Command { id: id_to_bytes(step.id), linked: false, body: Some(step.body.clone()) };
    let commands = steps.iter().map(command).collect();
    let results = client.submit(api::SubmitRequest { commands }).await;
    let results = results.map_err(|error| interrupted(&error.to_string(), counts))?.results;
    if results.len() != steps.len() {
        return Err(ClientError::Protocol("the number of results does not match the request".to_owned()).into());
    }
    // The commands are not linked, so those after a rejected command were applied too.
    let (mut rejected, mut to_retry) = (None, Vec::new());
    for (step, result) in steps.iter().zip(results) {
        if result.rejection == 0 {
            count(counts, result.duplicate);
        } else if result.duplicate || result.rejection() == api::Rejection::IdReused {
            to_retry.push(step.with_retry_id());
        } else {
            rejected = rejected.or(Some((&step.about, result.rejection())));
        }
    }
    if let Some((about, rejection)) = rejected {
        let message =
            format!("{about}: {}; {}", counterfoil_client::rejections::name(rejection.into()), resume(counts));
        return Err(ImportError::Rejected { rejection, message });
    }
    Ok(to_retry)
}

fn interrupted(error: &str, counts: &Counts) -> ImportError {
    ImportError::Interrupted(format!("{error}; {}", resume(counts)))
}

/// Describes the progress of an interrupted import and how to resume it.
fn resume(counts: &Counts) -> String {
    format!("completed so far: {}. Fix the cause and import the same files again to resume", counts.done())
}
