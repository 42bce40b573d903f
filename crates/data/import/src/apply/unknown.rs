//! Handles stock and supplier rows that match no known part. Such a row is often a misspelled name, or not a part at
//! all.

use std::collections::{BTreeMap, BTreeSet};

use crate::apply::identity::{Parts, is_made};
use crate::apply::known::LedgerState;
use crate::base::{DERIVED, ImportError, list};
use crate::interpret::{BY_CODE, Catalogue, INVENTREE, PartKey};
use crate::map::UnknownParts;
use crate::notation::{alike, written};

/// Matches unknown rows to existing assets by code, part number or name, ignoring case, spaces, hyphens and
/// underscores, and applies `choice` to the rest. Without a choice, remaining unknown parts are an error.
///
/// No choice is required for parts with `InvenTree` ids, which cannot be misspelled, or for an import that has no
/// bills of materials and in which every part is new.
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
    let mut names: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for asset in known.assets.values().filter(|asset| is_made(asset)) {
        let details = known.details(asset.asset_id).into_iter().flat_map(|it| [&it.part_number, &it.name]);
        for text in details.chain([&asset.code]).filter(|text| !text.is_empty()) {
            names.entry(alike(&written(text))).or_default().push(asset.asset_id);
        }
    }
    let mut taken: BTreeSet<u32> = parts.ids.values().copied().collect();
    unmatched.retain(|key| {
        let part = &catalogue.parts[key];
        // An export's code is exact.
        let texts = [&part.number, &part.name].into_iter().filter(|_| key.0 != BY_CODE);
        let found = texts.filter_map(|text| names.get(&alike(&written(text)))).flatten().copied();
        let found: BTreeSet<u32> = found.filter(|id| !known.has_other_number(*id, &part.own_number)).collect();
        let (Some(&asset_id), 1) = (found.first(), found.len()) else { return true };
        if !taken.insert(asset_id) {
            return true;
        }
        let asset = &known.assets[&asset_id];
        parts.ids.insert(key.clone(), asset_id);
        parts.scales.insert(key.clone(), asset.scale);
        catalogue.notes.push(format!("{} was matched to {}", part.name, asset.code));
        false
    });
    // An interrupted import leaves assets without items. Their parts are still new.
    let is_unfinished = |key: &&PartKey| {
        is_there(key, parts) && parts.ids[*key] & DERIVED != 0 && !known.items.contains_key(&parts.ids[*key])
    };
    let brings_its_parts =
        catalogue.boms.is_empty() && unmatched.len() + listed.iter().filter(is_unfinished).count() == listed.len();
    match choice {
        None if unmatched.is_empty() || brings_its_parts => {}
        None => return Err(choice_required(catalogue, &unmatched)),
        Some(UnknownParts::Add) => {}
        Some(UnknownParts::Skip) => {
            for key in &unmatched {
                catalogue.parts.remove(key);
            }
            catalogue.notes.push(format!("skipped {} unknown parts", unmatched.len()));
        }
    }
    Ok(())
}

fn choice_required(catalogue: &Catalogue, unmatched: &[PartKey]) -> ImportError {
    let describe = |key: &PartKey| {
        let part = &catalogue.parts[key];
        format!("{} (line {})", part.name, part.only_in_stock.unwrap_or_default())
    };
    let reason = format!(
        "these parts match no bill of materials or item: {}. Use \"add\" to create them, or \"skip\" \
         to ignore them",
        list(unmatched.iter().map(describe))
    );
    ImportError::option("--unknown-parts", reason)
}
