//! Recognizes the currency of a price, so that an import never books it in another one.

use std::collections::HashMap;
use std::sync::LazyLock;

use crate::notation::vocabulary::{WORDS, folded, groups, text};

/// The currency codes that are recognized in headings, in ascending order.
static CODES: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let mut codes: Vec<&str> = text(&WORDS["currency_codes"]).split_whitespace().collect();
    codes.sort_unstable();
    codes
});

/// Signs, and the codes that each can mean.
pub static SIGNS: LazyLock<Vec<(&str, &str)>> =
    LazyLock::new(|| groups(&WORDS["signs"]).filter_map(|sign| sign.split_once(' ')).collect());

/// A longer text is not looked up as the name of a currency.
const NAME_BYTES_MAX: usize = 32;

/// The codes by name, and by locale id.
static NAMES: LazyLock<HashMap<&str, &str>> = LazyLock::new(|| codes_by_word("currency_names"));
static LOCALES: LazyLock<HashMap<&str, &str>> = LazyLock::new(|| codes_by_word("currency_locales"));

fn codes_by_word(list: &str) -> HashMap<&'static str, &'static str> {
    let currencies = groups(&WORDS[list]).filter_map(|it| it.split_once(' '));
    currencies.flat_map(|(code, words)| words.split(' ').map(move |word| (word, code))).collect()
}

fn known_code(text: &str) -> Option<&'static str> {
    CODES.binary_search(&text.to_ascii_uppercase().as_str()).ok().map(|index| CODES[index])
}

fn is_code(text: &str) -> bool {
    text.len() == 3 && text.bytes().all(|letter| letter.is_ascii_uppercase())
}

/// Returns the codes, separated by spaces, that a sign or a known code in the text can mean.
pub fn in_heading(text: &str) -> Option<&'static str> {
    if text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.' | b',' | b'-')) {
        return None;
    }
    let mut words = text.split(|letter: char| !letter.is_ascii_alphabetic());
    let code = words.find_map(|word| {
        let suffix = &word[word.len().saturating_sub(3)..];
        let may_be_code = word.len() == 3 || is_code(suffix) && suffix != "PHP";
        may_be_code
            .then(|| known_code(suffix))
            .flatten()
            .or((word == "Rp").then_some("IDR"))
            .or((word == "Rs").then_some("INR"))
    });
    code.or_else(|| SIGNS.iter().find(|(sign, _)| text.contains(sign)).map(|(_, codes)| *codes))
}

/// Like [`in_heading`], for the text next to a price, where any three capitals are a code.
pub fn of_price(text: &str) -> Option<&str> {
    in_heading(text).or(is_code(text).then_some(text))
}

/// Removes the currency code from the end of a folded heading such as `unitcostusd`.
pub fn without_code(heading: &str) -> Option<&str> {
    let (stem, suffix) = heading.split_at_checked(heading.len().checked_sub(3)?)?;
    known_code(suffix).map(|_| stem)
}

/// Returns whether the import's currency is one of `codes`. A variant with more decimal places, such as `USD-FINE`,
/// counts as its currency. Returns true if `currency` is an asset id or does not look like a currency code, because it
/// cannot be compared.
pub fn includes(codes: &str, currency: &str) -> bool {
    let code = currency.split(['-', '.', '_']).next().unwrap_or_default();
    !is_code(code) || codes.split(' ').any(|other| other == code)
}

/// Like [`in_heading`], for a text that is nothing but a currency, such as `(EUR)`, `Euro` or GnuCash's `CURRENCY::EUR`.
pub fn of_label(text: &str) -> Option<&'static str> {
    let label = text.rsplit(':').next()?.trim_matches(['(', ')', '.', ',']);
    if label.chars().count() > "USD".len() {
        return of_name(label);
    }
    in_heading(label).filter(|_| !label.contains(char::is_numeric))
}

/// Returns the code for a name such as `Canadian Dollars`.
pub fn of_name(text: &str) -> Option<&'static str> {
    let may_be_name = text.len() <= NAME_BYTES_MAX && !text.contains(char::is_numeric);
    may_be_name.then(|| NAMES.get(folded(text).trim_end_matches('s')).copied()).flatten()
}

/// Returns the code for a hexadecimal locale id in a number format.
pub fn of_locale(id: &str) -> Option<&'static str> {
    LOCALES.get(id.trim_start_matches('0').to_uppercase().as_str()).copied()
}
