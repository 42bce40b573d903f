//! Compares a catalogue with the ledger, and builds the commands for whatever is missing or different.

use std::collections::BTreeSet;

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, DerivedIds, amounts, api, dates};
use counterfoil_vocabulary::types::Code;

use crate::apply::accounts::NewAccounts;
use crate::apply::codes::codes;
use crate::apply::identity::{self, Parts, creation, free_number};
use crate::apply::items::Item;
use crate::apply::known::LedgerState;
use crate::apply::locations::Site;
use crate::apply::prepared::PreparedImport;
use crate::apply::stock::{Counter, DEFAULT_LOCATION};
use crate::apply::suppliers::Suppliers;
use crate::apply::work::{Counts, Step, Work};
use crate::apply::{check, recipe, renamed, stock_units, unknown};
use crate::base::{ImportError, Question, both, collect_all, unless_open};
use crate::interpret::{Catalogue, Part, PartKey};
use crate::map::Options;

/// The scale of a currency that the import creates.
const CURRENCY_SCALE: u32 = 2;

/// Loads the ledger's state, and builds and validates the commands. The idempotency keys of the stock counts are
/// derived from `counts_key`. Notes for the user are added to `notes`, even if the result is an error.
pub async fn plan(
    client: &Client,
    options: &Options,
    mut catalogue: Catalogue,
    counts_key: &[u8],
    notes: &mut Vec<String>,
) -> Result<PreparedImport, ImportError> {
    notes.append(&mut catalogue.notes);
    let mut known = LedgerState::load(client).await?;
    let mut parts = identity::find(client, &catalogue, &known).await?;
    renamed::check(&catalogue, &parts, &known, options)?;
    unknown::settle(&mut catalogue, &mut parts, &known, options.unknown_parts)?;
    notes.append(&mut catalogue.notes);
    stock_units::adopt_price_units(&mut catalogue, &mut parts, &known);
    stock_units::adopt_batch_units(&mut catalogue, &mut parts, &known)?;
    stock_units::convert(&mut catalogue, &parts, &known)?;
    notes.extend(keep_standard_costs(&mut catalogue, &parts, &known));
    let products = catalogue.boms.keys().map(|key| parts.ids[key]).collect();
    known.load_boms(client, &products, parts.ids.values().copied()).await?;
    let mut accounts = NewAccounts::new(&known);
    let site = Site::plan(client, options, &catalogue, &known, &mut accounts, notes).await?;
    let suppliers =
        Suppliers::plan(client, options.unknown_suppliers, &catalogue, &known, &mut accounts, notes).await?;

    let assets = assets(&catalogue, &parts, &known);
    let mut currencies = Currencies { known: &known, parts: &parts, new: Vec::new() };
    let items = items(options, &catalogue, &mut currencies)?;
    notes.extend(rounded(&items));
    let change = |item: &Item<'_>| item.change(options, &known, &suppliers).map_err(|reason| item.invalid(&reason));
    let changes = collect_all(items.iter().map(change));
    let mut counts = Counts { plant_id: site.plant.plant_id, location_id: site.default_id, ..Counts::default() };
    let boms = boms(options.from_day, &catalogue, &parts, &known, &mut counts, notes)
        .and_then(|boms| check::bills(&catalogue, &parts, &known, &boms).map(|()| boms));
    // Hash the files once, not once per part.
    let ids = DerivedIds::after(&[b"count", counts_key]);
    let default_stock = options.reading.meaning(DEFAULT_LOCATION);
    let (unlisted, reading) = (options.unlisted_lots, &options.reading);
    let counter = Counter { client, known: &known, site: &site, ids, unlisted, default_stock, reading };
    let ((changes, boms), stock) = both(both(changes, boms), counter.plan(&items, notes).await)?;
    let changes: Vec<_> = changes.into_iter().flatten().collect();
    let define = |(about, bom)| Step::new(format!("the bill of materials of {about}"), Body::DefineBom(bom));
    let boms = boms.into_iter().map(define).collect();
    counts.unchanged += items.len() - changes.len() + stock.iter().filter(|count| count.steps.is_empty()).count();

    let currencies = currencies.new.into_iter().map(|api::Asset { asset_id, code, scale, kind }| {
        Step::new(code.clone(), Body::CreateAsset(api::CreateAsset { asset_id, code, scale, kind }))
    });
    let basics = currencies.chain(accounts.steps).chain(site.step()).collect();
    let work = Work { basics, assets, items: changes, boms, stock, counts };
    Ok(PreparedImport { catalogue, parts, known, site, work })
}

/// Lets a caller who may not change items count priced stock. Returns a note if that leaves out a standard cost.
fn keep_standard_costs(catalogue: &mut Catalogue, parts: &Parts, known: &LedgerState) -> Option<String> {
    if known.caller.may(api::Role::Planner, api::right::Over::Everything(true)) {
        return None;
    }
    let mut has_costs = false;
    for (key, part) in &mut catalogue.parts {
        if part.only_in_stock.is_some() && !part.stock.is_empty() && known.items.contains_key(&parts.ids[key]) {
            has_costs |= part.cost.take().is_some();
        }
    }
    has_costs
        .then(|| "standard costs are unchanged: changing them requires the planner role over everything".to_owned())
}

/// The currencies of an import.
struct Currencies<'a> {
    known: &'a LedgerState,
    parts: &'a Parts,
    /// The currencies to create.
    new: Vec<api::Asset>,
}

impl Currencies<'_> {
    /// Returns the currency with this code or id, which is created if it is missing.
    fn get(&mut self, name: &str) -> Result<api::Asset, ImportError> {
        let existing = name.parse().map_or_else(|_| self.known.asset_of_code(name), |id| self.known.assets.get(&id));
        if let Some(asset) = existing.or_else(|| self.new.iter().find(|asset| asset.code == name)) {
            return Ok(asset.clone());
        }
        if Code::new(name).is_none() {
            let reason =
                format!("{name:?} is not a valid code for a new currency: use 1 to 24 ASCII characters, no spaces");
            return Err(ImportError::option("--currency", reason));
        }
        let others = || self.parts.ids.values().chain(self.new.iter().map(|asset| &asset.asset_id));
        let is_free = |id: &u32| !self.known.assets.contains_key(id) && others().all(|other| other != id);
        let (asset_id, kind) = (free_number(&["currency", name], is_free), api::AssetKind::Currency.into());
        let asset = api::Asset { asset_id, code: name.to_owned(), scale: CURRENCY_SCALE, kind };
        self.new.push(asset.clone());
        Ok(asset)
    }
}

/// Pairs each part with its asset and currency. An item's currency cannot change, so an existing item that the files
/// price or use in a bill of materials must already be costed in the import's currency.
fn items<'a>(
    options: &Options,
    catalogue: &'a Catalogue,
    currencies: &mut Currencies<'a>,
) -> Result<Vec<Item<'a>>, ImportError> {
    let (known, parts) = (currencies.known, currencies.parts);
    let components: BTreeSet<&PartKey> =
        catalogue.boms.values().flat_map(|recipe| &recipe.lines).map(|line| &line.component).collect();
    let mut items = Vec::with_capacity(catalogue.parts.len());
    for (key, part) in &catalogue.parts {
        let (asset_id, is_made) = (parts.ids[key], catalogue.boms.contains_key(key));
        let before = known.items.get(&asset_id);
        let own = before.and_then(|item| known.assets.get(&item.currency_asset_id));
        let is_priced = part.cost.is_some()
            || part.stock.iter().any(|holding| holding.price.is_some())
            || part.offers.iter().any(|offer| offer.price.is_some());
        let currency = match own {
            Some(own) if !(is_priced || is_made || components.contains(key)) => own.clone(),
            _ => currencies.get(part.currency.as_ref().unwrap_or(&options.currency))?,
        };
        if let Some(own) = own.filter(|own| own.asset_id != currency.asset_id) {
            let reason = format!(
                "{} is costed in {}, not in {}; an item's currency cannot change",
                part.name, own.code, currency.code
            );
            items.push(Err(match part.currency {
                Some(_) => ImportError::Invalid(reason),
                None => ImportError::option("--currency", reason),
            }));
            continue;
        }
        let wants_lots = part.settings.as_ref().map_or(options.lot_tracked, |it| it.lot_tracked) || part.has_lots();
        let is_lot_tracked = before.map_or(wants_lots, |item| item.lot_tracked);
        let asset = api::Asset { asset_id, scale: parts.scales[key], ..api::Asset::default() };
        items.push(Ok(Item { part, asset, currency, is_made, is_lot_tracked, before }));
    }
    collect_all(items)
}

/// Returns the product's name and a new version for each bill of materials that differs from the files.
fn boms(
    specified_day: i32,
    catalogue: &Catalogue,
    parts: &Parts,
    known: &LedgerState,
    counts: &mut Counts,
    notes: &mut Vec<String>,
) -> Result<Vec<(String, api::DefineBom)>, ImportError> {
    let mut boms = Vec::new();
    for (key, listed) in &catalogue.boms {
        let from_day = listed.first_day.filter(|_| specified_day == 0).unwrap_or(specified_day);
        let (name, product_id) = (&catalogue.parts[key].name, parts.ids[key]);
        let before = known.boms_of(product_id);
        let in_effect = before.iter().filter(|bom| bom.from_day <= from_day).max_by_key(|bom| bom.from_day);
        // If no version has started yet, the earliest one applies.
        let follows = in_effect.or_else(|| before.iter().min_by_key(|bom| bom.from_day));
        let Ok(wanted) = recipe::version(catalogue, key, parts, follows).map_err(|error| boms.push(Err(error))) else {
            continue;
        };
        let differs = |bom: &&api::Bom| {
            !recipe::version(catalogue, key, parts, Some(bom)).is_ok_and(|version| recipe::is_the_same(&version, bom))
        };
        let later = before.iter().filter(|bom| bom.from_day > from_day).max_by_key(|bom| bom.from_day);
        let overridden = later.filter(|_| specified_day == 0).filter(differs).map(|bom| {
            let day = dates::format(bom.from_day);
            format!("another version of the bill of materials of {name} applies from {day}")
        });
        if in_effect.is_some_and(|bom| recipe::is_the_same(&wanted, bom)) {
            notes.extend(overridden.map(|it| format!("{it}; to replace it, specify a later day with --from")));
            counts.unchanged += 1;
            continue;
        }
        if let Some(overridden) = overridden {
            let reason = format!("{overridden}: specify the day on which this one starts");
            boms.push(Err(ImportError::option("--from", reason)));
            continue;
        }
        if before.iter().any(|bom| bom.from_day == from_day) {
            let day = dates::format(from_day);
            let reason =
                format!("a version of the bill of materials of {name} already starts on {day}: choose another day");
            boms.push(Err(ImportError::option("--from", reason)));
            continue;
        }
        let version = before.iter().map(|bom| bom.version).max().map_or(1, |last| last + 1);
        boms.push(Ok((name.clone(), api::DefineBom { product_id, version, from_day, ..wanted })));
    }
    unless_open(collect_all(boms), emptied_assemblies(catalogue, parts, known))
}

/// Asks about each assembly that has no components left in the files, but would keep those in the ledger.
fn emptied_assemblies(catalogue: &Catalogue, parts: &Parts, known: &LedgerState) -> Vec<Question> {
    let keeps_bom = |key: &PartKey| !catalogue.boms.contains_key(key) && !known.boms_of(parts.ids[key]).is_empty();
    let question = |part: &Part| {
        let text = format!(
            "all components of {} are ignored, but its bill of materials in the ledger cannot become empty. If you \
             now buy it, change its item",
            part.name
        );
        Some(Question::new(text).answer(part.skip_components.clone()?, "to keep that bill of materials"))
    };
    catalogue.parts.iter().filter(|(key, _)| keeps_bom(key)).filter_map(|(_, part)| question(part)).collect()
}

/// Returns a note if any standard costs have more decimal places than the ledger stores.
fn rounded(items: &[Item<'_>]) -> Option<String> {
    let places = |item: &Item<'_>| item.currency.scale + amounts::FINE_PLACES;
    let costs = items.iter().filter_map(|item| Some((item, item.part.cost.as_ref()?)));
    let mut finer = costs.filter(|(item, cost)| cost.per_unit(places(item)).is_ok_and(|(_, is_exact)| !is_exact));
    let (item, cost) = finer.next()?;
    let smallest = amounts::format(1, places(item));
    let (count, code, name) = (1 + finer.count(), &item.currency.code, &item.part.name);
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
