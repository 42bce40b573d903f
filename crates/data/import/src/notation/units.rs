//! Recognizes units of measure.

use std::collections::HashMap;
use std::sync::LazyLock;

use crate::notation::vocabulary::{COMPONENTS, DAYS, MONTH_UNITS, PACKS, PER, PIECES, WEEKS, WORDS, folded, groups};
use crate::notation::words::words;

static SPELLINGS: LazyLock<HashMap<String, &str>> = LazyLock::new(|| {
    let of_unit = |spellings: &'static str| {
        spellings
            .split_whitespace()
            .map(move |spelling| (folded(spelling), spellings.split_whitespace().next().unwrap_or_default()))
    };
    groups(&WORDS["measures"]).flat_map(of_unit).collect()
});

/// Returns the ledger's name for a built-in unit, an empty text for pieces, and any other unit unchanged.
pub fn canonical(unit: &str) -> String {
    let word = folded(unit);
    match SPELLINGS.get(&word) {
        // Lookups ignore case, so handle `Mg` first: it is a megagram (a tonne), not a milligram.
        _ if unit == "Mg" => "t".to_owned(),
        Some(name) => (*name).to_owned(),
        None if PIECES.contains(&word) || unit == "×" => String::new(),
        None => unit.trim_end_matches('.').to_owned(),
    }
}

/// Returns whether a unit measures a mass, a length, an area or a volume.
pub fn is_measure(unit: &str) -> bool {
    SPELLINGS.contains_key(&folded(unit))
}

/// Returns whether a text is a common unit of any kind.
pub fn is_known(unit: &str) -> bool {
    let word = folded(unit);
    SPELLINGS.contains_key(&word) || PIECES.contains(&word) || PACKS.contains(&word)
}

/// Returns the number of working days in a unit of time.
pub fn working_days(unit: &str) -> Option<u32> {
    let word = folded(unit);
    DAYS.contains(&word)
        .then_some(1)
        .or(WEEKS.contains(&word).then_some(5))
        .or(MONTH_UNITS.contains(&word).then_some(22))
}

/// Returns whether a heading offers the piece as an alternative to a unit, as in `Cost per (part/gram)`.
pub fn is_per_piece_or_unit(heading: &str) -> bool {
    let Some((before, _)) = heading.rsplit_once('/') else { return false };
    let words: Vec<String> = words(before).collect();
    matches!(&words[..], [.., per, noun] if PER.contains(per) && (PIECES.contains(noun) || COMPONENTS.contains(noun)))
}
