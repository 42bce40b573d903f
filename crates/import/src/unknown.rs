//! Parts of a list of stock that nothing is made of: a name that was typed otherwise, or a row that is no part at all.

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::{Catalogue, INVENTREE, PartKey, alike};
use crate::codes::written;
use crate::error::ImportError;
use crate::identity::{Parts, is_made};
use crate::known::LedgerState;

/// How many are named in a message.
const LISTED_MAX: usize = 10;

/// What to do with them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnknownParts {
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
    known: &LedgerState,
    choice: Option<UnknownParts>,
) -> Result<(), ImportError> {
    let is_there = |key: &PartKey, parts: &Parts| known.assets.contains_key(&parts.ids[key]);
    let listed: Vec<PartKey> =
        catalogue.parts.iter().filter(|(_, part)| part.only_in_stock.is_some()).map(|(key, _)| key.clone()).collect();
    let mut unmatched: Vec<PartKey> =
        listed.iter().filter(|key| key.0 != INVENTREE && !is_there(key, parts)).cloned().collect();
    if unmatched.is_empty() {
        return Ok(());
    }
    let mut codes: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for asset in known.assets.values().filter(|asset| is_made(asset)) {
        codes.entry(alike(&asset.code)).or_default().push(asset.asset_id);
    }
    let mut taken: BTreeSet<u32> = parts.ids.values().copied().collect();
    unmatched.retain(|key| {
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
    let brings_its_parts = catalogue.boms.is_empty() && unmatched.len() == listed.len();
    match choice {
        None if unmatched.is_empty() || brings_its_parts => {}
        None => return Err(ask(catalogue, &unmatched)),
        Some(UnknownParts::Add) => {}
        Some(UnknownParts::Skip) => {
            for key in &unmatched {
                catalogue.parts.remove(key);
            }
            catalogue
                .notes
                .push(format!("{} parts of the stock that nothing is made of were left out", unmatched.len()));
        }
    }
    Ok(())
}

fn ask(catalogue: &Catalogue, unmatched: &[PartKey]) -> ImportError {
    let told = |key: &PartKey| {
        let part = &catalogue.parts[key];
        format!("{} (line {})", part.name, part.only_in_stock.unwrap_or_default())
    };
    let mut names: Vec<String> = unmatched.iter().take(LISTED_MAX).map(told).collect();
    if unmatched.len() > LISTED_MAX {
        names.push(format!("{} more", unmatched.len() - LISTED_MAX));
    }
    let reason = format!(
        "no bill of materials and no item knows these parts of the stock: {}. \"add\" takes them as new parts, \"skip\" \
         leaves them out",
        names.join(", ")
    );
    ImportError::InvalidOption { option: "--unknown-parts", reason }
}
