//! Handles stock rows that match no known part. Such a row is often a misspelled name, or not a part at all.

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::{Catalogue, INVENTREE, PartKey, alike};
use crate::codes::written;
use crate::error::ImportError;
use crate::identity::{Parts, is_made};
use crate::known::LedgerState;

/// The maximum number of parts listed in an error message.
const LISTED_MAX: usize = 10;

/// How to handle stock rows that match no bill of materials and no item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnknownParts {
    /// Create them as new parts.
    Add,
    /// Ignore them.
    Skip,
}

/// Matches unknown stock rows to existing assets whose codes differ only in case, spaces, hyphens or underscores, and
/// applies `choice` to the rest. Without a choice, remaining unknown parts are an error.
///
/// No choice is required for parts with `InvenTree` ids, which cannot be misspelled, or for an import that has only
/// stock files and in which every part is new.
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
        catalogue.notes.push(format!("{} in the stock list was matched to {}", part.name, asset.code));
        false
    });
    let brings_its_parts = catalogue.boms.is_empty() && unmatched.len() == listed.len();
    match choice {
        None if unmatched.is_empty() || brings_its_parts => {}
        None => return Err(choice_required(catalogue, &unmatched)),
        Some(UnknownParts::Add) => {}
        Some(UnknownParts::Skip) => {
            for key in &unmatched {
                catalogue.parts.remove(key);
            }
            catalogue.notes.push(format!("skipped {} unknown parts in the stock list", unmatched.len()));
        }
    }
    Ok(())
}

fn choice_required(catalogue: &Catalogue, unmatched: &[PartKey]) -> ImportError {
    let describe = |key: &PartKey| {
        let part = &catalogue.parts[key];
        format!("{} (line {})", part.name, part.only_in_stock.unwrap_or_default())
    };
    let mut names: Vec<String> = unmatched.iter().take(LISTED_MAX).map(describe).collect();
    if unmatched.len() > LISTED_MAX {
        names.push(format!("{} more", unmatched.len() - LISTED_MAX));
    }
    let reason = format!(
        "these parts in the stock list match no bill of materials or item: {}. Use \"add\" to create them, or \"skip\" \
         to ignore them",
        names.join(", ")
    );
    ImportError::InvalidOption { option: "--unknown-parts", reason }
}
