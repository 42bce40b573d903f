//! Parts of a list of stock that nothing is made of: a name that was typed otherwise, or a row that is no part at all.

use std::collections::{BTreeMap, BTreeSet};

use super::catalogue::{Catalogue, INVENTREE, PartKey, alike};
use super::codes::written;
use super::identity::{Parts, is_made};
use super::known::Known;
use crate::cli::CliError;

/// How many are named in a message.
const TOLD: usize = 10;

/// What to do with them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Unknown {
    /// They are new parts
    Add,
    /// They are left out
    Skip,
}

/// Finds what the ledger has under nearly the same name, and asks about the rest.
///
/// Numbers of an `InvenTree` are no names that can be typed wrongly, and a list of which nothing is known brings its parts
/// along: neither is asked about.
pub fn settle(
    catalogue: &mut Catalogue,
    parts: &mut Parts,
    known: &Known,
    choice: Option<Unknown>,
) -> Result<(), CliError> {
    let is_there = |key: &PartKey, parts: &Parts| known.assets.contains_key(&parts.ids[key]);
    let listed: Vec<PartKey> =
        catalogue.parts.iter().filter(|(_, part)| part.only_in_stock.is_some()).map(|(key, _)| key.clone()).collect();
    let mut strangers: Vec<PartKey> =
        listed.iter().filter(|key| key.0 != INVENTREE && !is_there(key, parts)).cloned().collect();
    if strangers.is_empty() {
        return Ok(());
    }
    let mut codes: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for asset in known.assets.values().filter(|asset| is_made(asset)) {
        codes.entry(alike(&asset.code)).or_default().push(asset.asset_id);
    }
    let mut taken: BTreeSet<u32> = parts.ids.values().copied().collect();
    strangers.retain(|key| {
        let part = &catalogue.parts[key];
        let texts = [&part.number, &part.name].map(|text| alike(&written(text)));
        let found: BTreeSet<u32> = texts.iter().filter_map(|text| codes.get(text)).flatten().copied().collect();
        let (Some(&asset_id), 1) = (found.first(), found.len()) else { return true };
        if !taken.insert(asset_id) {
            return true;
        }
        let asset = &known.assets[&asset_id];
        parts.ids.insert(key.clone(), asset_id);
        parts.scales.insert(key.clone(), asset.scale);
        catalogue.notes.push(format!("{} of the stock was taken for {}", part.name, asset.code));
        false
    });
    let brings_its_parts = catalogue.boms.is_empty() && strangers.len() == listed.len();
    match choice {
        None if strangers.is_empty() || brings_its_parts => {}
        None => return Err(ask(catalogue, &strangers)),
        Some(Unknown::Add) => {}
        Some(Unknown::Skip) => {
            for key in &strangers {
                catalogue.parts.remove(key);
            }
            catalogue
                .notes
                .push(format!("{} parts of the stock that nothing is made of were left out", strangers.len()));
        }
    }
    Ok(())
}

fn ask(catalogue: &Catalogue, strangers: &[PartKey]) -> CliError {
    let told = |key: &PartKey| {
        let part = &catalogue.parts[key];
        format!("{} (line {})", part.name, part.only_in_stock.unwrap_or_default())
    };
    let mut names: Vec<String> = strangers.iter().take(TOLD).map(told).collect();
    if strangers.len() > TOLD {
        names.push(format!("{} more", strangers.len() - TOLD));
    }
    let reason = format!(
        "no bill of materials and no item knows these parts of the stock: {}. \"add\" takes them as new parts, \"skip\" \
         leaves them out",
        names.join(", ")
    );
    CliError::Usage { option: "--unknown-parts", reason }
}
