//! The result of a dry run: what an import would create, change and keep, as summaries and as API commands.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::amounts::{format as amount, format_fine as fine_amount};
use counterfoil_client::api::command::Body;
use counterfoil_client::{api, dates};

use crate::catalogue::{Catalogue, PartKey};
use crate::identity::Parts;
use crate::known::LedgerState;
use crate::ledger::{Step, Work, created, definition};

/// The maximum number of components listed in the summary of a bill of materials.
const LISTED_MAX: usize = 4;

/// The effect of an import on an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// It does not exist and is created.
    Create,
    /// It exists and is changed.
    Change,
    /// It already matches the files.
    Keep,
}

impl Action {
    /// Returns `create`, `change` or `keep`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Change => "change",
            Self::Keep => "keep",
        }
    }
}

/// The effect of an import on one object in the ledger.
#[derive(Debug)]
pub struct Entry<'a> {
    /// Whether the object is created, changed or kept.
    pub change: Action,
    /// The kind of object: `currency`, `account`, `plant`, `part`, `bill of materials` or `stock`.
    pub what: &'static str,
    /// The asset code, account id or plant name.
    pub code: String,
    /// The part's name in the files.
    pub name: String,
    /// A human-readable summary of the change.
    pub details: String,
    /// The commands that would be sent.
    pub commands: Vec<&'a Body>,
}

/// The codes and scales of existing and new assets.
struct Names<'a> {
    codes: BTreeMap<u32, &'a str>,
    scales: BTreeMap<u32, u32>,
    currency: String,
    currency_scale: u32,
}

impl Names<'_> {
    fn code(&self, id: u32) -> &str {
        self.codes.get(&id).copied().unwrap_or_default()
    }

    fn quantity(&self, id: u32, quantity: impl Into<i128>) -> String {
        amount(quantity, self.scales.get(&id).copied().unwrap_or_default())
    }
}

/// Returns an entry for each object in the files. `open` holds the stock counts that are not booked yet, each with the
/// quantity on hand.
pub fn entries<'a>(
    work: &'a Work,
    catalogue: &Catalogue,
    parts: &Parts,
    known: &LedgerState,
    open: &[(&Step, i64)],
) -> Vec<Entry<'a>> {
    let names = names(work, parts, known);
    let mut entries: Vec<Entry<'_>> = work.basics.iter().filter_map(basic).collect();
    let asset = |step: &'a Step| match &step.body {
        Body::CreateAsset(asset) => Some((asset.asset_id, &step.body)),
        _ => None,
    };
    let item = |step: &'a Step| match &step.body {
        Body::DefineItem(item) => Some((item.asset_id, (item, &step.body))),
        _ => None,
    };
    let described = |step: &'a Step| match &step.body {
        Body::DescribeItem(description) => Some((description.asset_id, (&**description, &step.body))),
        _ => None,
    };
    let described: BTreeMap<u32, (&api::DescribeItem, &Body)> = work.details.iter().filter_map(described).collect();
    let assets: BTreeMap<u32, &Body> = work.assets.iter().filter_map(asset).collect();
    let items: BTreeMap<u32, (&api::DefineItem, &Body)> = work.items.iter().filter_map(item).collect();
    for (key, part) in &catalogue.parts {
        let id = parts.ids[key];
        let (asset, item) = (assets.get(&id), items.get(&id));
        let change = match (asset, item) {
            (Some(_), _) => Action::Create,
            (None, Some(_)) => Action::Change,
            (None, None) => Action::Keep,
        };
        let (description, describe) = described.get(&id).copied().unzip();
        let details =
            item.map(|(item, _)| differences(item, description, known.items.get(&id), &names)).unwrap_or_default();
        let commands = asset.copied().into_iter().chain(item.map(|(_, body)| *body)).chain(describe).collect();
        entries.push(Entry {
            change,
            what: "part",
            code: names.code(id).to_owned(),
            name: part.name.clone(),
            details,
            commands,
        });
    }
    entries.extend(bills(work, catalogue, parts, known, &names));
    entries.extend(stock(work, &names, open));
    entries
}

fn names<'a>(work: &'a Work, parts: &Parts, known: &'a LedgerState) -> Names<'a> {
    let new = || created(&work.assets).chain(created(&work.basics));
    let mut codes: BTreeMap<u32, &str> = known.assets.iter().map(|(id, asset)| (*id, asset.code.as_str())).collect();
    codes.extend(new().map(|asset| (asset.asset_id, asset.code.as_str())));
    let mut scales: BTreeMap<u32, u32> = known.assets.iter().map(|(id, asset)| (*id, asset.scale)).collect();
    scales.extend(new().map(|asset| (asset.asset_id, asset.scale)));
    scales.extend(parts.ids.iter().map(|(key, id)| (*id, parts.scales[key])));
    let currency_id = work.currency_id;
    let currency = codes.get(&currency_id).copied().unwrap_or_default().to_owned();
    Names { currency, currency_scale: scales.get(&currency_id).copied().unwrap_or_default(), codes, scales }
}

/// Returns the entry for a step that creates the plant, one of its accounts or the currency.
fn basic(step: &Step) -> Option<Entry<'_>> {
    let (what, code) = match &step.body {
        Body::CreateAsset(asset) => ("currency", asset.code.clone()),
        Body::CreateAccount(account) => ("account", account.account_id.to_string()),
        Body::DefinePlant(plant) => ("plant", plant.name.clone()),
        _ => return None,
    };
    let (name, details) = (String::new(), String::new());
    Some(Entry { change: Action::Create, what, code, name, details, commands: vec![&step.body] })
}

/// Summarizes how an item's new definition differs from its current one.
fn differences(
    item: &api::DefineItem,
    description: Option<&api::DescribeItem>,
    known: Option<&api::Item>,
    names: &Names<'_>,
) -> String {
    let before = known.map(definition);
    let fine_cost = description.and_then(|description| description.fine_cost);
    let source = |item: &api::DefineItem| if item.source() == api::Source::Make { "made" } else { "bought" }.to_owned();
    let cost = |item: &api::DefineItem| {
        let scale = names.currency_scale;
        format!(
            "costs {} {}",
            fine_cost.map_or_else(|| amount(item.standard_cost, scale), |fine| fine_amount(fine, scale)),
            names.currency
        )
    };
    let reorder = |item: &api::DefineItem| format!("reorder at {}", names.quantity(item.asset_id, item.reorder_point));
    let kit = |item: &api::DefineItem| if item.phantom { "never stocked" } else { "stocked" }.to_owned();
    let differs = |value: fn(&api::DefineItem) -> u64, unless: u64| match &before {
        Some(before) => value(before) != value(item),
        None => value(item) != unless,
    };
    let details = [
        differs(|item| item.source as u64, u64::MAX).then(|| source(item)),
        (differs(|item| item.standard_cost, 0) || fine_cost.unwrap_or(0) != known.map_or(0, |it| it.fine_cost))
            .then(|| cost(item)),
        description.and_then(|description| description.units.as_ref()).map(|units| format!("in {}", units.stock_unit)),
        description
            .filter(|description| known.is_some() && (description.name.is_some() || description.description.is_some()))
            .map(|_| "described".to_owned()),
        differs(|item| item.reorder_point, 0).then(|| reorder(item)),
        differs(|item| item.phantom.into(), 0).then(|| kit(item)),
    ];
    details.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

fn bills<'a>(
    work: &'a Work,
    catalogue: &Catalogue,
    parts: &Parts,
    known: &LedgerState,
    names: &Names<'_>,
) -> Vec<Entry<'a>> {
    let keys: BTreeMap<u32, &PartKey> = parts.ids.iter().map(|(key, id)| (*id, key)).collect();
    let mut entries = Vec::new();
    let mut new = BTreeSet::new();
    for step in &work.boms {
        let Body::DefineBom(bom) = &step.body else { continue };
        new.insert(bom.product_id);
        let need = |line: &api::BomLine| {
            format!("{} {}", names.quantity(line.component_id, line.quantity), names.code(line.component_id))
        };
        let mut needs: Vec<String> = bom.lines.iter().take(LISTED_MAX).map(need).collect();
        if bom.lines.len() > LISTED_MAX {
            needs.push(format!("{} more", bom.lines.len() - LISTED_MAX));
        }
        let (from, makes) = (dates::format(bom.from_day), names.quantity(bom.product_id, bom.output));
        entries.push(Entry {
            change: if known.boms_of(bom.product_id).is_empty() { Action::Create } else { Action::Change },
            what: "bill of materials",
            code: names.code(bom.product_id).to_owned(),
            name: keys.get(&bom.product_id).map(|key| catalogue.parts[*key].name.clone()).unwrap_or_default(),
            details: format!("version {} from {from}, for {makes}: {}", bom.version, needs.join(", ")),
            commands: vec![&step.body],
        });
    }
    for key in catalogue.boms.keys().filter(|key| !new.contains(&parts.ids[*key])) {
        let (code, name) = (names.code(parts.ids[key]).to_owned(), catalogue.parts[key].name.clone());
        entries.push(Entry {
            change: Action::Keep,
            what: "bill of materials",
            code,
            name,
            details: String::new(),
            commands: Vec::new(),
        });
    }
    entries
}

fn stock<'a>(work: &'a Work, names: &Names<'_>, open: &[(&Step, i64)]) -> Vec<Entry<'a>> {
    let open: BTreeMap<u32, i64> = open
        .iter()
        .filter_map(|(step, on_hand)| match &step.body {
            Body::CountStock(count) => Some((count.asset_id, *on_hand)),
            _ => None,
        })
        .collect();
    let entry = |step: &'a Step| {
        let Body::CountStock(count) = &step.body else { return None };
        let (change, details, commands) = match open.get(&count.asset_id) {
            None => (Action::Keep, "already counted".to_owned(), Vec::new()),
            Some(on_hand) => {
                let [counted, on_hand] =
                    [count.counted.into(), i128::from(*on_hand)].map(|units| names.quantity(count.asset_id, units));
                (Action::Change, format!("{counted} counted, {on_hand} on hand"), vec![&step.body])
            }
        };
        let code = names.code(count.asset_id).to_owned();
        Some(Entry { change, what: "stock", code, name: step.about.clone(), details, commands })
    };
    work.stock.iter().filter_map(entry).collect()
}
