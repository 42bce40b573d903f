//! Matches headings to the patterns in `vocabulary/composed.toml`.

use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use crate::notation::vocabulary::{COMPOSED, entries, folded, groups, set, text};
use crate::notation::{currencies, in_english};

const SUBJECTS: &str = "subjects";

struct Pattern {
    required: Vec<HashSet<String>>,
    allowed: HashSet<String>,
}

/// The patterns by table and field.
static PATTERNS: LazyLock<HashMap<(&str, &str), Pattern>> = LazyLock::new(|| {
    let mut patterns = HashMap::new();
    for (table, fields) in COMPOSED.iter() {
        for (field, lists) in entries(fields).iter().filter(|it| it.0 != SUBJECTS) {
            let allowed = groups(lists).chain([text(&fields[SUBJECTS])]).flat_map(set).collect();
            let mut required: Vec<_> = groups(lists).map(set).collect();
            required.pop();
            patterns.insert((table.as_str(), field.as_str()), Pattern { required, allowed });
        }
    }
    patterns
});

/// Returns whether a heading consists of the words that a table has for a field.
pub fn is_composed(table: &str, field: &str, heading: &str) -> bool {
    let Some(Pattern { required, allowed }) = PATTERNS.get(&(table, field)) else { return false };
    let spaced = in_english(heading);
    let words = || spaced.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    !heading.contains(['#', '%'])
        && words().all(|word| allowed.contains(&folded(word)) || currencies::of_label(word).is_some())
        && required.iter().all(|group| words().any(|word| group.contains(&folded(word))))
}
