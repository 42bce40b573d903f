//! Detects part numbers that only count a file's rows. In another file, the same numbers belong to other parts.

use std::collections::BTreeSet;

use crate::apply::identity::{Parts, are_similar};
use crate::apply::known::LedgerState;
use crate::base::{ImportError, Question, list};
use crate::interpret::{BY_NUMBER, Catalogue};
use crate::map::{Options, value_option};
use crate::notation::alike;

/// The name in `--value` for items that the files call by other names.
const RENAMED: &str = "(renamed)";

/// Fails if a number that could be a row's position matches an item whose name suggests another part.
pub fn check(catalogue: &Catalogue, parts: &Parts, known: &LedgerState, options: &Options) -> Result<(), ImportError> {
    let position_max = 2 * catalogue.parts.len().max(known.items.len());
    let is_position = |number: &str| number.parse().is_ok_and(|it: usize| it <= position_max);
    let item_names: BTreeSet<String> =
        known.items.keys().filter_map(|id| known.details(*id)).map(|details| alike(&details.name)).collect();
    let mut conflicts = Vec::new();
    for (key, part) in catalogue.parts.iter().filter(|(key, _)| key.0 == BY_NUMBER && is_position(&key.1)) {
        let Some(item) = known.details(parts.ids[key]) else { continue };
        let stored = names(&key.1, [&item.name, &item.description]);
        let listed = names(&key.1, [&part.name, &part.description]);
        let (Some(old), Some(new)) = (stored.first(), listed.first()) else { continue };
        let is_same = stored.iter().any(|it| alike(it) == alike(new));
        let is_related = stored.iter().any(|one| listed.iter().any(|other| are_similar(one, other)));
        if !is_same && (!is_related || item_names.contains(&alike(new))) {
            conflicts.push(format!("{} is {new:?} in the files but {old:?} in the ledger", key.1));
        }
    }
    if conflicts.is_empty() || options.reading.meaning(RENAMED) == Some("yes") {
        return Ok(());
    }
    let question = Question::new(format!("the part numbers may only count the rows: {}", list(conflicts)))
        .answer("--columns number=", "if they do, to match the parts by name")
        .answer(value_option(RENAMED, "yes"), "if each number is still the same part");
    Err(ImportError::Questions(vec![question]))
}

/// Returns the texts that say more about a part than its number does.
fn names<'a>(number: &str, texts: [&'a String; 2]) -> Vec<&'a String> {
    texts.into_iter().filter(|text| !text.is_empty() && *text != number).collect()
}
