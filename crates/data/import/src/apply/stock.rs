//! Builds the commands that count stock by location and lot.
//!
//! A count takes up to three steps. The lot gets its expiry date and quarantine first, so that blocked stock is never
//! available. Opening stock that has a price is then received at that price. The count itself comes last, and its
//! idempotency key records that all three are done. A stocktake has no receipt, so its surplus is count variance.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api::command::Body;
use counterfoil_client::api::right::Over;
use counterfoil_client::api::set_lot::Change;
use counterfoil_client::{Client, DerivedIds, amounts, api, dates};
use futures::StreamExt as _;
use prost::Message as _;

use crate::apply::codes::lot_number;
use crate::apply::identity::was_applied;
use crate::apply::items::Item;
use crate::apply::known::{LedgerState, QUERIES_IN_FLIGHT, found};
use crate::apply::locations::Site;
use crate::apply::work::{Count, Step};
use crate::base::ids::DERIVED;
use crate::base::{ImportError, Question, collect_all, list};
use crate::interpret::{Holding, prices};
use crate::map::{ReadSettings, UnlistedLots, value_option};

/// The name in `--value` for the stock at the default location, if the files name only other locations.
pub const DEFAULT_LOCATION: &str = "(default-location)";
/// The name in `--value` for whether the files hold opening stock or a stocktake.
const PURPOSE: &str = "(stock)";
/// The lot of lot-tracked stock whose row gives no lot number, expiry date or quarantine.
const NO_LOT: &str = "NO-LOT";
/// The reason code of counts and quarantines.
const REASON: &str = "IMPORT";

/// The rows of one item, location and lot.
#[derive(Debug, Default)]
struct Total {
    counted: u64,
    /// The part of `counted` that is in blocked lots. The file does not identify those lots.
    blocked: u64,
    prices: Vec<(u64, api::ExactPrice)>,
}

/// The totals by location and lot number.
type Totals = BTreeMap<u64, BTreeMap<String, Total>>;

/// The stock of one item in the files.
#[derive(Debug, Default)]
struct Listed<'a> {
    is_by_lot: bool,
    is_valued: bool,
    totals: Totals,
    /// By lot number: the lot as the files write it, and its terms.
    lots: BTreeMap<String, (&'a str, api::LotTerms)>,
}

/// Plans the counts of an import.
pub struct Counter<'a> {
    pub client: &'a Client,
    pub known: &'a LedgerState,
    pub site: &'a Site,
    /// The source of the counts' idempotency keys.
    pub ids: DerivedIds,
    pub unlisted: Option<UnlistedLots>,
    /// The meaning that the user gave to [`DEFAULT_LOCATION`].
    pub default_stock: Option<&'a str>,
    pub reading: &'a ReadSettings,
}

/// A plant's stock by item and location. It has an entry for every location that ever held the item.
type Levels = BTreeMap<(u32, u64), api::LocationStock>;

pub async fn load_levels(client: &Client, plant_id: u32) -> Result<Levels, ImportError> {
    let stock = client.list(api::ListStockRequest { plant_id, ..Default::default() }).await?;
    Ok(stock.iter().flat_map(|it| it.locations.iter().map(|at| ((it.asset_id, at.location_id), *at))).collect())
}

impl Counter<'_> {
    /// Returns the counts of all items.
    pub async fn plan(&self, items: &[Item<'_>], notes: &mut Vec<String>) -> Result<Vec<Count>, ImportError> {
        let items: Vec<&Item<'_>> = items.iter().filter(|item| !item.part.stock.is_empty()).collect();
        if self.reading.meaning(PURPOSE).is_some_and(|it| !["opening", "count"].contains(&it)) {
            return Err(ImportError::option("--value", format!("{PURPOSE} must be opening or count")));
        }
        let mut levels = Levels::new();
        if !items.is_empty() && !self.site.is_new() {
            levels = load_levels(self.client, self.site.plant.plant_id).await?;
        }
        notes.extend(self.notes(&items, &levels));
        let default_location = self.check_default_location(&items, &levels);
        let mut counts =
            futures::stream::iter(items).map(|item| self.of_item(item, &levels)).buffered(QUERIES_IN_FLIGHT);
        let mut results = Vec::new();
        while let Some(result) = counts.next().await {
            if matches!(result, Err(ImportError::Client(_))) {
                return result;
            }
            results.push(result);
        }
        let counts = collect_all(results)?.into_iter().flatten().collect();
        default_location.map(|()| counts)
    }

    /// Asks if items with stock at the default location are counted at another one for the first time. An earlier list
    /// may have put the same stock at the default location, before an import created the other one.
    fn check_default_location(&self, items: &[&Item<'_>], levels: &Levels) -> Result<(), ImportError> {
        let default_id = self.site.default_id;
        let is_derived = |id: u64| id / u64::from(DERIVED) == 1;
        let mut names = Vec::new();
        let mut may_double = false;
        for item in items {
            let holds = |id| levels.get(&(item.asset.asset_id, id)).is_some_and(|level| level.on_hand > 0);
            let locations = || item.part.stock.iter().map(|it| self.site.location_of(&it.location));
            if holds(default_id) && locations().all(|id| id != default_id) {
                names.push(&item.part.name);
                may_double |= locations().any(|id| !self.site.has(id) || is_derived(id) && !holds(id));
            }
        }
        if !may_double || matches!(self.default_stock, Some("keep" | "zero")) {
            return Ok(());
        }
        let names = list(names);
        let location = self.site.locations.label(default_id);
        let question =
            Question::new(format!("location {location} has stock of items that the files list elsewhere: {names}"))
                .answer(value_option(DEFAULT_LOCATION, "keep"), "if that stock is additional")
                .answer(value_option(DEFAULT_LOCATION, "zero"), "if the files include it, to count it as 0");
        Err(ImportError::Questions(vec![question]))
    }

    /// Returns notes on what the counts merge or leave out.
    fn notes(&self, items: &[&Item<'_>], levels: &Levels) -> Vec<String> {
        let mut notes = Vec::new();
        let mut note = |remark: &str, applies: &dyn Fn(&Item<'_>) -> bool| {
            let names = list(items.iter().filter(|item| applies(item)).map(|item| &item.part.name));
            notes.extend((!names.is_empty()).then(|| format!("{remark}: {names}")));
        };
        let is_untracked = |item: &Item<'_>| item.part.has_lots() && !item.is_lot_tracked;
        note("ignored the lots of items that are not lot-tracked, and added up their rows", &is_untracked);
        // The reader reports the identical rows within a file.
        let is_merged = |item: &Item<'_>| {
            let mut sources = BTreeMap::new();
            item.part.stock.iter().any(|it| {
                let (key, source) =
                    ((self.site.location_of(&it.location), &it.lot, it.expiry), (it.file, &it.location));
                *sources.entry(key).or_insert(source) != source
            })
        };
        note("added up rows from different files, or with different names for one location", &is_merged);
        let is_elsewhere = |item: &Item<'_>| {
            let mut listed: BTreeSet<u64> =
                item.part.stock.iter().map(|it| self.site.location_of(&it.location)).collect();
            listed.extend((self.default_stock == Some("zero")).then_some(self.site.default_id));
            let mut held = levels.range((item.asset.asset_id, 0)..=(item.asset.asset_id, u64::MAX));
            self.site.is_by_location() && held.any(|((_, id), level)| level.on_hand != 0 && !listed.contains(id))
        };
        note("these items keep their stock in locations where the files do not list them", &is_elsewhere);
        let remark = "these items were stocked before, so any surplus is count variance at their average cost, unless \
                      you specify --value '(stock)=opening'";
        note(remark, &|item| item.part.has_valued_stock() && self.is_stocktake(item, levels));
        let has_prices = items.iter().any(|item| item.part.has_valued_stock());
        if has_prices && !self.may_price() {
            notes.push(format!(
                "stock is valued at its average cost: the file's prices require the planner role over account {}",
                self.site.plant.adjustment_account_id
            ));
        }
        notes
    }

    /// Returns whether stock can be received at a price, which the ledger books against the adjustment account.
    fn may_price(&self) -> bool {
        let adjustment = Over::AccountId(self.site.plant.adjustment_account_id);
        self.known.caller.may(api::Role::Planner, adjustment)
    }

    async fn of_item(&self, item: &Item<'_>, levels: &Levels) -> Result<Vec<Count>, ImportError> {
        let mut checks = Vec::new();
        let Listed { mut totals, mut lots, .. } = self.add_up(item, &mut checks);
        let (asset_id, mut counts) = (item.asset.asset_id, Vec::new());
        let stocked = levels.range((asset_id, 0)..=(asset_id, u64::MAX)).filter(|(_, level)| level.on_hand > 0);
        let stocked: BTreeMap<u64, u64> = stocked.map(|((_, id), level)| (*id, level.on_hand.unsigned_abs())).collect();
        let mut held: BTreeMap<u64, BTreeMap<String, api::Lot>> = BTreeMap::new();
        for location_id in stocked.keys().copied().collect::<Vec<u64>>() {
            if !lots.is_empty() {
                let all = self.lots_at(asset_id, location_id).await?;
                held.insert(location_id, all.into_iter().map(|lot| (lot.lot.clone(), lot)).collect());
            }
        }
        if !is_export(item) {
            let known = held.values().flat_map(BTreeMap::keys).collect();
            checks.extend(misspelled(lots.keys().collect(), &known).iter().map(|reason| Err(item.invalid(reason))));
        }
        checks.push(self.check_counted_elsewhere(item, &totals, &stocked).await);
        if self.default_stock == Some("zero") && !totals.contains_key(&self.site.default_id) {
            let held_lots = held.get(&self.site.default_id).into_iter().flat_map(BTreeMap::keys).cloned();
            let zeros = held_lots.chain(lots.is_empty().then(String::new)).map(|lot| (lot, Total::default()));
            totals.insert(self.site.default_id, zeros.collect());
        }
        let is_opening = !self.is_stocktake(item, levels) || self.has_receipts(item, &totals).await?;
        for (location_id, totals) in totals {
            let level = levels.get(&(asset_id, location_id)).copied().unwrap_or_default();
            let mut held = held.remove(&location_id).unwrap_or_default();
            let mut has_pending_count = false;
            for (lot, total) in totals {
                let stored = held.remove(&lot);
                let (mut count, mut step) = self.count(item, location_id, &lot, total.counted);
                let priced = total.prices.iter().map(|(quantity, _)| quantity).sum();
                let value =
                    prices::average(&total.prices).map(|price| counterfoil_client::prices::total(price, priced));
                count.value = value.map(|value| (value, item.currency.clone()));
                // A part that does not exist yet cannot have been counted.
                let exists = self.known.assets.contains_key(&asset_id);
                if exists && was_applied(self.client, api::CommandScope::Production, step.id).await? {
                    count.summary.insert_str(0, "already counted");
                    counts.push(count);
                    continue;
                }
                has_pending_count = true;
                if i128::from(total.blocked) > level.blocked.into() {
                    let reason = "has blocked stock in lots that the file does not name, and that stock would become \
                                  available: import the output of `inventory lots --plant` instead";
                    checks.push(Err(item.invalid(reason)));
                }
                let on_hand = match &stored {
                    _ if lot.is_empty() => level.on_hand.into(),
                    stored => stored.as_ref().map_or(0, |lot| i128::from(lot.quantity)),
                };
                // A lot's expiry date and quarantine apply in all locations, so only the lot's first count sets them.
                if let Some((_, terms)) = lots.get_mut(&lot) {
                    checks.push(self.set_terms(item, std::mem::take(terms), stored.as_ref(), &mut count).await);
                }
                if requires_lot(item, &lot) {
                    let zeros = self.assign_lot(item, &mut step, on_hand).await;
                    checks.push(zeros.map(|zeros| counts.extend(zeros)));
                }
                let surplus = u64::try_from(i128::from(total.counted) - on_hand).unwrap_or(0);
                if is_opening && let Some((receipt, value)) = self.receipt(item, location_id, &lot, &total, surplus) {
                    let value = amounts::format(value, item.currency.scale);
                    count.steps.push(receipt);
                    count.summary += &format!(", adds {value} {}", item.currency.code);
                }
                counts.push(count.finish(item, step, total.counted, on_hand));
            }
            if has_pending_count {
                checks.push(self.unlisted(item, location_id, &held).map(|zeros| counts.extend(zeros)));
            }
        }
        collect_all(checks).map(|_| counts)
    }

    async fn lots_at(&self, asset_id: u32, location_id: u64) -> Result<Vec<api::Lot>, ImportError> {
        let of = Some(api::list_lots_request::Of::AccountId(location_id));
        Ok(self.client.list(api::ListLotsRequest { asset_id, of, ..Default::default() }).await?)
    }

    /// Returns whether an item's rows are a stocktake, because the plant has held the item.
    fn is_stocktake(&self, item: &Item<'_>, levels: &Levels) -> bool {
        let was_held = levels.range((item.asset.asset_id, 0)..=(item.asset.asset_id, u64::MAX)).next().is_some();
        self.reading.meaning(PURPOSE).map_or(was_held, |purpose| purpose == "count")
    }

    /// Returns whether an interrupted import of the same files received some of an item's rows as opening stock.
    async fn has_receipts(&self, item: &Item<'_>, totals: &Totals) -> Result<bool, ImportError> {
        for (location_id, lots) in totals {
            for (lot, total) in lots {
                if let Some((receipt, _)) = self.receipt(item, *location_id, lot, total, total.counted)
                    && was_applied(self.client, api::CommandScope::Production, receipt.id).await?
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Turns the count of a location's total into a count of one lot, with the same idempotency key. Returns the counts
    /// of the other lots that change. Fails if the total does not determine the quantity of each lot.
    async fn assign_lot(&self, item: &Item<'_>, step: &mut Step, on_hand: i128) -> Result<Vec<Count>, ImportError> {
        let Body::CountStock(count) = &mut step.body else { return Ok(Vec::new()) };
        let held = if on_hand > 0 { self.lots_at(count.asset_id, count.location_id).await? } else { Vec::new() };
        let shortage = on_hand - i128::from(count.counted);
        let (lot, counted) = match &held[..] {
            [] if on_hand == 0 => (NO_LOT, count.counted),
            [only] if only.lot == NO_LOT || shortage > 0 => (only.lot.as_str(), count.counted),
            [first, ..] if shortage == 0 => (first.lot.as_str(), first.quantity),
            [first, ..] if count.counted == 0 => (first.lot.as_str(), 0),
            _ => {
                return Err(item.invalid(&format!(
                    "is lot-tracked, but the files do not show which lots differ at location {}. Add a lot column, \
                     as in the output of `inventory lots --plant`",
                    self.site.locations.label(count.location_id)
                )));
            }
        };
        let emptied = held.iter().skip(1).filter(|_| count.counted == 0);
        let zeros: Vec<Count> = emptied.map(|lot| self.zero(item, count.location_id, lot)).collect();
        (count.lot, count.counted) = (lot.to_owned(), counted);
        Ok(zeros)
    }

    fn zero(&self, item: &Item<'_>, location_id: u64, lot: &api::Lot) -> Count {
        let (count, step) = self.count(item, location_id, &lot.lot, 0);
        count.finish(item, step, 0, lot.quantity.into())
    }

    /// Fails if an earlier import of the same files, with other options, counted the item at a location that this
    /// import does not use. Counting it again would double its stock.
    ///
    /// A count's idempotency key includes its location, lot and quantity. This function therefore derives the keys that
    /// other options would have produced, and checks whether any was applied. `stocked` is the stock on hand by
    /// location.
    async fn check_counted_elsewhere(
        &self,
        item: &Item<'_>,
        totals: &Totals,
        stocked: &BTreeMap<u64, u64>,
    ) -> Result<(), ImportError> {
        // A file that names no locations may be imported several times, each with a different `--location`.
        if item.part.stock.iter().all(|holding| holding.location == Default::default()) {
            return Ok(());
        }
        let (mut candidates, mut sums) = (BTreeSet::new(), BTreeMap::<String, u64>::new());
        for (lot, total) in totals.values().flatten() {
            candidates.insert((lot.clone(), total.counted));
            for lot in BTreeSet::from([lot.clone(), String::new()]) {
                let sum = sums.entry(lot).or_default();
                *sum = sum.saturating_add(total.counted);
            }
        }
        candidates.extend(sums);
        for (location_id, on_hand) in stocked.clone() {
            let tried = if totals.contains_key(&location_id) {
                BTreeSet::new()
            } else {
                &candidates | &BTreeSet::from([(String::new(), on_hand)])
            };
            for (lot, counted) in tried {
                let (_, step) = self.count(item, location_id, &lot, counted);
                if was_applied(self.client, api::CommandScope::Production, step.id).await? {
                    return Err(item.invalid(&format!(
                        "was already counted from these files at location {}, so counting it elsewhere would double its \
                         stock. Move that stock with `inventory move`, or specify a new --label to count it in addition",
                        self.site.locations.label(location_id)
                    )));
                }
            }
        }
        Ok(())
    }

    /// Adds up an item's rows by location and lot, and adds the result of each row to `checks`.
    fn add_up<'a>(&self, item: &Item<'a>, checks: &mut Vec<Result<(), ImportError>>) -> Listed<'a> {
        let is_by_lot = item.part.has_lots() && item.is_lot_tracked;
        let mut listed = Listed { is_by_lot, is_valued: item.part.has_valued_stock(), ..Listed::default() };
        for holding in &item.part.stock {
            let result = listed.add(item, holding, self.site.location_of(&holding.location));
            checks.push(result.map_err(|reason| item.invalid(&format!("{reason} (line {})", holding.line))));
        }
        listed
    }

    /// Returns a count without steps, and the step that books it.
    fn count(&self, item: &Item<'_>, location_id: u64, lot: &str, counted: u64) -> (Count, Step) {
        let asset_id = item.asset.asset_id;
        // The key is a hash of the encoded command, so further fields must stay unset here.
        let mut count = api::CountStock { location_id, asset_id, counted, ..Default::default() };
        (count.lot, count.reason) = (lot.to_owned(), REASON.to_owned());
        let id = self.ids.id(&[&count.encode_to_vec()]);
        let mut summary = String::new();
        if self.site.is_by_location() {
            summary += &format!(", at {}", self.site.locations.label(location_id));
        }
        if !lot.is_empty() {
            summary += &format!(", lot {lot}");
        }
        let step = Step { about: item.part.name.clone(), id, body: Body::CountStock(count) };
        (Count { asset_id, location_id, counted, value: None, steps: Vec::new(), moves: false, summary }, step)
    }

    /// Adds the steps that give a lot the expiry date and the quarantine in the files. An import never releases a lot
    /// or changes its date.
    async fn set_terms(
        &self,
        item: &Item<'_>,
        wanted: api::LotTerms,
        stored: Option<&api::Lot>,
        count: &mut Count,
    ) -> Result<(), ImportError> {
        let (asset_id, lot) = (item.asset.asset_id, &wanted.lot);
        if wanted.expires_day.is_none() && !wanted.quarantined {
            return Ok(());
        }
        let (expires_day, quarantined) = match stored {
            Some(stored) => (stored.expires_day, stored.quarantined),
            // The lot may be elsewhere or used up, so a recall query finds its terms. A user who may not run that query
            // may not set the terms either.
            None if item.before.is_some() && self.known.caller.reads(Over::Everything(true)) => {
                let request = api::GetRecallRequest { asset_id, lot: lot.clone(), consistency: None };
                let recall = found(self.client.get_recall(request).await)?.unwrap_or_default();
                let terms = recall.lots.into_iter().next().and_then(|lot| lot.terms).unwrap_or_default();
                (terms.expires_day, terms.quarantined)
            }
            None => (None, false),
        };
        let mut set = |change, summary: &str| {
            let body = Body::SetLot(api::SetLot { asset_id, lot: lot.clone(), change: Some(change) });
            count.steps.push(Step::new(&item.part.name, body));
            count.summary += summary;
        };
        match (wanted.expires_day, expires_day) {
            (Some(day), None) => set(Change::ExpiresDay(day), &format!(", last day {}", dates::format(day))),
            (Some(day), Some(known)) if day != known => {
                let (day, known) = (dates::format(day), dates::format(known));
                let reason = format!(
                    "has lot {lot} with the expiry date {day} in the file but {known} in the ledger: correct the file, \
                     or change the date with `inventory expiry`"
                );
                return Err(item.invalid(&reason));
            }
            _ => {}
        }
        if wanted.quarantined && !quarantined {
            set(Change::Quarantine(REASON.to_owned()), ", quarantined");
        }
        Ok(())
    }

    /// Returns the step that receives units at a location, and their value, if there are units and a usable price.
    fn receipt(&self, item: &Item<'_>, at: u64, lot: &str, total: &Total, quantity: u64) -> Option<(Step, i128)> {
        let price = prices::average(&total.prices).filter(|_| quantity > 0 && self.may_price())?;
        let lot = if requires_lot(item, lot) { NO_LOT } else { lot }.to_owned();
        let (asset_id, from_account_id) = (item.asset.asset_id, self.site.plant.adjustment_account_id);
        let receipt = api::ReceiveStock { location_id: at, asset_id, quantity, from_account_id, lot };
        let terms = Some(api::ReceiptTerms { price: Some(price), ..Default::default() });
        let receive = api::ReceiveGoods { receipt: Some(api::receive_goods::Receipt::Stock(receipt)), terms };
        let id = self.ids.id(&[b"receipt", &receive.encode_to_vec()]);
        let step = Step { about: item.part.name.clone(), id, body: Body::ReceiveGoods(Box::new(receive)) };
        Some((step, counterfoil_client::prices::total(price, quantity)))
    }

    /// Handles the lots in a location that the files do not list.
    fn unlisted(
        &self,
        item: &Item<'_>,
        location_id: u64,
        held: &BTreeMap<String, api::Lot>,
    ) -> Result<Vec<Count>, ImportError> {
        // An export of `counterfoil ctl` may list only some of the lots, so keep the others by default.
        let implied = (held.is_empty() || is_export(item)).then_some(UnlistedLots::Keep);
        match self.unlisted.or(implied) {
            Some(UnlistedLots::Keep) => Ok(Vec::new()),
            Some(UnlistedLots::Zero) => Ok(held.values().map(|lot| self.zero(item, location_id, lot)).collect()),
            None => {
                let reason = format!(
                    "location {} also holds lots of {} that the files do not list: {}. Use \"keep\" to leave them in \
                     stock, or \"zero\" if the files list all of the stock",
                    self.site.locations.label(location_id),
                    item.part.name,
                    list(held.keys())
                );
                Err(ImportError::option("--unlisted-lots", reason))
            }
        }
    }
}

/// Returns whether the ledger would reject a count of this lot, because it is a total of a lot-tracked item.
const fn requires_lot(item: &Item<'_>, lot: &str) -> bool {
    lot.is_empty() && item.is_lot_tracked
}

fn is_export(item: &Item<'_>) -> bool {
    item.part.stock.iter().all(|holding| holding.location.exported_name.is_some())
}

/// Describes each new lot that differs from another only in case, and so would miss its expiry date or quarantine.
fn misspelled(listed: BTreeSet<&String>, known: &BTreeSet<&String>) -> Vec<String> {
    let mut spellings: BTreeMap<String, &String> = known.iter().map(|lot| (lot.to_lowercase(), *lot)).collect();
    let pairs = listed.difference(known).filter_map(|lot| Some((spellings.insert(lot.to_lowercase(), lot)?, lot)));
    pairs
        .map(|(other, lot)| format!("has the lots {other} and {lot}, which differ only in case: correct the file"))
        .collect()
}

impl Count {
    fn finish(mut self, item: &Item<'_>, step: Step, counted: u64, on_hand: i128) -> Self {
        self.steps.push(step);
        self.moves = i128::from(counted) != on_hand;
        let [counted, on_hand] = [counted.into(), on_hand].map(|units| amounts::format(units, item.asset.scale));
        self.summary.insert_str(0, &format!("{counted} counted, {on_hand} on hand"));
        self
    }
}

impl<'a> Listed<'a> {
    fn add(&mut self, item: &Item<'_>, holding: &'a Holding, location_id: u64) -> Result<(), String> {
        if !item.is_lot_tracked && (holding.expiry.is_some() || holding.is_quarantined) {
            let reason = "is not lot-tracked, so its stock cannot expire or be blocked. Remove the row, or import its \
                          stock as available with --columns expiry=,blocked=,status=";
            return Err(reason.to_owned());
        }
        let lot = if self.is_by_lot { self.lot_of(holding)? } else { String::new() };
        let total = self.totals.entry(location_id).or_default().entry(lot).or_default();
        let quantity = item.units(holding.quantity)?;
        let sum = total.counted.checked_add(quantity).filter(|sum| i64::try_from(*sum).is_ok());
        total.counted = sum.ok_or("has too large a total quantity")?;
        total.blocked = total.blocked.saturating_add(item.units(holding.blocked)?);
        if let Some(price) = holding.price.as_ref().filter(|_| self.is_valued) {
            total.prices.push((quantity, price.exact(item.asset.scale, item.currency.scale)?));
        }
        Ok(())
    }

    /// Returns a row's lot number, and records the lot's terms (its expiry date and quarantine). A row without a lot
    /// number gets one that is derived from its terms, so that stock with different terms stays separate.
    fn lot_of(&mut self, holding: &'a Holding) -> Result<String, String> {
        let lot = match (holding.lot.as_str(), holding.expiry, holding.is_quarantined) {
            ("", None, false) => NO_LOT.to_owned(),
            ("", None, true) => "HOLD".to_owned(),
            ("", Some(day), false) => format!("EXP-{}", dates::format(day)),
            ("", Some(day), true) => format!("HOLD-{}", dates::format(day)),
            (text, ..) => lot_number(text),
        };
        let (written, terms) = self.lots.entry(lot.clone()).or_insert_with(|| (&holding.lot, api::LotTerms::default()));
        if *written != holding.lot {
            let reason =
                format!("has the lots {written:?} and {:?}, which would both be {lot}: rename one", holding.lot);
            return Err(reason);
        }
        if let Some((known, day)) = terms.expires_day.zip(holding.expiry).filter(|(known, day)| known != day) {
            let (known, day) = (dates::format(known), dates::format(day));
            return Err(format!("has lot {lot} with the expiry date {day}, but {known} in an earlier row"));
        }
        terms.lot.clone_from(&lot);
        terms.expires_day = terms.expires_day.or(holding.expiry);
        terms.quarantined |= holding.is_quarantined;
        Ok(lot)
    }
}
