//! Detects part numbers that only count a file's rows. In another file, the same numbers belong to other parts.

use crate::apply::identity::Parts;
use crate::apply::known::LedgerState;
use crate::base::{ImportError, Question, list};
use crate::interpret::{BY_NUMBER, Catalogue};
use crate::map::{Options, value_option};
use crate::notation::alike;

/// The name in `--value` for items that the files call by other names.
const RENAMED: &str = "(renamed)";

/// Fails if a number that could be a row's position matches an item with another name.
pub fn check(catalogue: &Catalogue, parts: &Parts, known: &LedgerState, options: &Options) -> Result<(), ImportError> {
    let position_max = 2 * catalogue.parts.len().max(known.items.len());
    let is_position = |number: &str| number.parse().is_ok_and(|it: usize| it <= position_max);
    let mut conflicts = Vec::new();
    for (key, part) in catalogue.parts.iter().filter(|(key, _)| key.0 == BY_NUMBER && is_position(&key.1)) {
        let Some(item) = known.details(parts.ids[key]) else { continue };
        let stored = names(&key.1, [&item.name, &item.description]);
        let listed = names(&key.1, [&part.name, &part.description]);
        let (Some(old), Some(new)) = (stored.first(), listed.first()) else { continue };
        if stored.iter().all(|it| alike(it) != alike(new)) && listed.iter().all(|it| alike(it) != alike(old)) {
            conflicts.push(format!("{} is {new:?} in the files but {old:?} in the ledger", key.1));
        }
    }
    if conflicts.is_empty() || options.reading.meaning(RENAMED) == Some("yes") {
        return Ok(());
    }
    let text = format!(
        "part number {}. If the numbers only count the rows, add their column to --ignore-columns to match parts by name",
        list(conflicts)
    );
    let question = Question::new(text).answer(value_option(RENAMED, "yes"), "if each number is still the same part");
    Err(ImportError::Questions(vec![question]))
}

/// Returns the texts that say more about a part than its number does.
fn names<'a>(number: &str, texts: [&'a String; 2]) -> Vec<&'a String> {
    texts.into_iter().filter(|text| !text.is_empty() && *text != number).collect()
}
