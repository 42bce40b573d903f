//! The words that parts lists use in their cells, in several languages.

use std::collections::HashSet;

use deunicode::deunicode_with_tofu;

use crate::notation::vocabulary::{AMBIGUOUS_STATES, BLOCKED, NEGATIONS, NO, YES, folded};

/// Splits a text into folded words.
pub fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(folded)
}

/// Splits a text at its punctuation.
pub fn clauses(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ';', '.', ':', '(', ')', '[', ']', '（', '，']).flat_map(|clause| clause.split(" - "))
}

/// Returns whether a letter belongs to a script that does not separate words with spaces.
pub fn is_east_asian(letter: char) -> bool {
    matches!(letter, '\u{1100}'..='\u{11ff}' | '\u{2e80}'..='\u{d7ff}')
}

/// Returns whether a text contains one of the keywords. A short keyword must be a whole word, because `slot` has
/// nothing to do with `lot`.
pub fn mentions(text: &str, keywords: &HashSet<String>) -> bool {
    const PART_OF_WORD_LETTERS_MIN: usize = 6;
    if !text.contains(char::is_alphabetic) {
        return false;
    }
    let whole = folded(text);
    let is_long = |word: &str| word.chars().count() >= PART_OF_WORD_LETTERS_MIN || word.starts_with(is_east_asian);
    keywords.contains(&whole)
        || words(text).any(|word| keywords.contains(&word))
        || keywords.iter().any(|word| word.len() < whole.len() && whole.contains(word) && is_long(word))
}

/// Parses a flag. Returns `None` for any other text, including an empty one.
pub fn flag(text: &str) -> Option<bool> {
    let word = folded(text.strip_suffix(".0").unwrap_or(text));
    if YES.contains(&word) || text.starts_with(['✓', '✔', '☑', '✅', '√']) {
        return Some(true);
    }
    (NO.contains(&word) || text.starts_with(['✗', '✘', '☐', '❌'])).then_some(false)
}

/// Returns whether a text stands for a missing value.
pub fn is_placeholder(text: &str) -> bool {
    const PLACEHOLDERS: [&str; 11] = ["n/a", "na", "n.a.", "n.a", "tbd", "tba", "none", "null", "nan", "k.a.", "无"];
    text.chars().all(|letter| "-–—~/?. ".contains(letter))
        || PLACEHOLDERS.iter().any(|placeholder| placeholder.eq_ignore_ascii_case(text))
}

/// Returns whether a text is the error of a spreadsheet formula, such as `#REF!`, `#N/A` or `#WERT!`.
pub fn is_formula_error(text: &str) -> bool {
    let is_named = |name: &str| {
        let is_capitals = name.starts_with(char::is_alphabetic) && !name.contains(char::is_lowercase);
        is_capitals && (name.ends_with(['!', '?']) || ["N/A", "NV", "N/D", "Н/Д"].contains(&name))
            || name.len() > 1 && name.bytes().all(|byte| byte == b'#')
    };
    text.strip_prefix('#').is_some_and(is_named)
        || text.strip_prefix("Err:").is_some_and(|code| code.parse::<u16>().is_ok())
}

/// Returns whether each word is negated, and the word. A negation applies only to the word after it.
pub fn with_negations(text: &str) -> impl Iterator<Item = (bool, String)> {
    words(text).scan(false, |is_negated, word| Some((std::mem::replace(is_negated, NEGATIONS.contains(&word)), word)))
}

/// Returns whether a text calls stock blocked, expired or otherwise unusable. "Used to hold the cable" does not.
pub fn mentions_blocked(text: &str) -> bool {
    let is_blocking = |clause: &str| {
        let words: Vec<(bool, String)> = with_negations(clause).collect();
        words.iter().enumerate().any(|(index, (is_negated, word))| {
            let is_inside = index > 1 && index + 1 < words.len() && words[index - 1].1 != "on";
            !is_negated && BLOCKED.contains(word) && !(is_inside && AMBIGUOUS_STATES.contains(word))
        })
    };
    !text.contains("://") && text.split([',', ';', '.', ':', '(']).any(is_blocking)
}

/// Normalizes a name for approximate matching: ignores case, and treats any run of spaces, hyphens and underscores as
/// one space.
pub fn alike(name: &str) -> String {
    let words =
        name.split(|letter: char| letter.is_whitespace() || "-_".contains(letter)).filter(|word| !word.is_empty());
    words.map(str::to_lowercase).collect::<Vec<_>>().join(" ")
}

/// Normalizes a heading to lower-case letters and digits.
pub fn plain(name: &str) -> String {
    name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Converts text to the characters allowed in a code: printable ASCII without spaces. Other scripts are transliterated.
/// The Greek `μ` becomes `u`, because `m` would turn micro into milli.
pub fn written(text: &str) -> String {
    let text = if text.is_ascii() {
        text.trim().to_owned()
    } else {
        deunicode_with_tofu(&text.trim().replace('μ', "u"), "_").trim().to_owned()
    };
    ascii(&text)
}

pub fn ascii(text: &str) -> String {
    let letter = |letter: char| match letter {
        ' ' => '-',
        letter if letter.is_ascii_graphic() => letter,
        _ => '_',
    };
    text.chars().map(letter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::notation::vocabulary::{NOT_PLACED, TOTALS};

    #[test]
    fn keywords_match_whole_words_unless_they_are_long() {
        for (text, expected) in [
            ("COSTO TOTAL", true),
            ("Sump pump", false),
            ("Total général", true),
            ("材料合计：", true),
            ("Summer", false),
        ] {
            assert_eq!(mentions(text, &TOTALS), expected, "{text}");
        }
        assert!(mentions("10k (do not populate)", &NOT_PLACED));
    }

    #[test]
    fn formula_errors_differ_from_screw_sizes() {
        assert!(["#N/A", "#REF!", "#DIV/0!", "#NAME?", "#WERT!", "Err:502", "####"].into_iter().all(is_formula_error));
        assert!(!["#4-40 screw", "#6", "#", "Error lamp"].into_iter().any(is_formula_error));
    }
}
