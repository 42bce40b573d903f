//! The result of a dry run: what an import would create, change and keep, as summaries and as API commands.

use std::collections::BTreeMap;

use counterfoil_client::amounts::format as amount;
use counterfoil_client::api::command::Body;
use counterfoil_client::{api, dates};

use crate::apply::locations::Site;
use crate::apply::prepared::PreparedImport;
use crate::apply::work::{ItemChange, Step};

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

impl Entry<'_> {
    /// The kind of a stock count. Its details include the stock on hand, which changes with every movement.
    pub const STOCK: &'static str = "stock";
}

/// The codes and scales of existing and new assets.
struct Names<'a>(BTreeMap<u32, (&'a str, u32)>);

impl Names<'_> {
    fn code(&self, id: u32) -> &str {
        self.0.get(&id).map_or("", |(code, _)| code)
    }

    fn quantity(&self, id: u32, quantity: u64) -> String {
        amount(quantity, self.0.get(&id).map_or(0, |(_, scale)| *scale))
    }
}

fn bodies(steps: &[Step]) -> impl Iterator<Item = &Body> {
    steps.iter().map(|step| &step.body)
}

/// Returns an entry for each object in the files.
pub fn entries(import: &PreparedImport) -> Vec<Entry<'_>> {
    let PreparedImport { catalogue, parts, known, site, work } = import;
    let mut names = Names(known.assets.iter().map(|(id, asset)| (*id, (asset.code.as_str(), asset.scale))).collect());
    let mut assets = BTreeMap::new();
    for body in bodies(&work.assets) {
        let Body::CreateAsset(asset) = body else { continue };
        names.0.insert(asset.asset_id, (&asset.code, asset.scale));
        assets.insert(asset.asset_id, body);
    }
    let items: BTreeMap<u32, &ItemChange> = work.items.iter().map(|item| (item.asset_id, item)).collect();
    let mut entries: Vec<Entry<'_>> = bodies(&work.basics).filter_map(|body| basic(body, site)).collect();
    for (key, part) in &catalogue.parts {
        let id = parts.ids[key];
        let (asset, item) = (assets.get(&id).copied(), items.get(&id).copied());
        entries.push(Entry {
            change: match (asset, item) {
                (Some(_), _) => Action::Create,
                (None, Some(_)) => Action::Change,
                (None, None) => Action::Keep,
            },
            what: "part",
            code: names.code(id).to_owned(),
            name: part.name.clone(),
            details: item.map(|item| item.summary.clone()).unwrap_or_default(),
            commands: asset.into_iter().chain(item.into_iter().flat_map(|item| bodies(&item.steps))).collect(),
        });
    }
    entries.extend(bills(import, &names));
    let part_names: BTreeMap<u32, &String> =
        catalogue.parts.iter().map(|(key, it)| (parts.ids[key], &it.name)).collect();
    entries.extend(work.stock.iter().map(|count| Entry {
        change: if count.steps.is_empty() { Action::Keep } else { Action::Change },
        what: Entry::STOCK,
        code: names.code(count.asset_id).to_owned(),
        name: part_names[&count.asset_id].clone(),
        details: count.summary.clone(),
        commands: bodies(&count.steps).collect(),
    }));
    entries
}

/// Returns the entry for a command that creates a currency or an account, or defines the plant.
fn basic<'a>(body: &'a Body, site: &Site) -> Option<Entry<'a>> {
    let (what, code, name) = match body {
        Body::CreateAsset(asset) => ("currency", asset.code.clone(), ""),
        Body::CreateAccount(account) => ("account", account.account_id.to_string(), ""),
        Body::OpenAccount(account) => ("account", account.account_id.to_string(), account.name.as_str()),
        Body::DefinePlant(plant) => ("plant", plant.name.clone(), ""),
        _ => return None,
    };
    let (change, details) = match body {
        Body::DefinePlant(_) if !site.is_new() => (Action::Change, "new locations"),
        _ => (Action::Create, ""),
    };
    Some(Entry { change, what, code, name: name.to_owned(), details: details.to_owned(), commands: vec![body] })
}

/// Returns the new versions, followed by the bills of materials that are kept.
fn bills<'a>(import: &'a PreparedImport, names: &Names<'_>) -> Vec<Entry<'a>> {
    let mut new = bodies(&import.work.boms).peekable();
    let mut entries = Vec::new();
    for key in import.catalogue.boms.keys() {
        let id = import.parts.ids[key];
        let body = new.next_if(|body| matches!(body, Body::DefineBom(bom) if bom.product_id == id));
        let (change, details) = match body {
            Some(Body::DefineBom(bom)) if import.known.boms_of(id).is_empty() => (Action::Create, summary(bom, names)),
            Some(Body::DefineBom(bom)) => (Action::Change, summary(bom, names)),
            _ => (Action::Keep, String::new()),
        };
        let code = names.code(id).to_owned();
        let name = import.catalogue.parts[key].name.clone();
        entries.push(Entry { change, what: "bill of materials", code, name, details, commands: Vec::from_iter(body) });
    }
    entries.sort_by_key(|entry| entry.change == Action::Keep);
    entries
}

fn summary(bom: &api::DefineBom, names: &Names<'_>) -> String {
    let describe = |id, quantity| format!("{} {}", names.quantity(id, quantity), names.code(id));
    let mut lines: Vec<_> =
        bom.lines.iter().take(LISTED_MAX).map(|it| describe(it.component_id, it.quantity)).collect();
    lines.extend((bom.lines.len() > LISTED_MAX).then(|| format!("{} more", bom.lines.len() - LISTED_MAX)));
    let output = names.quantity(bom.product_id, bom.output);
    format!("version {} from {}, for {output}: {}", bom.version, dates::format(bom.from_day), lines.join(", "))
}
