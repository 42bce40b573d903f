//! Loads the files in the crate's `vocabulary` directory, which also describe each list of words.

use std::collections::HashSet;
use std::sync::LazyLock;

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

pub type Data = LazyLock<toml::Table>;

pub static WORDS: Data = Data::new(|| parse(include_str!("../../vocabulary/words.toml")));
pub static HEADINGS: Data = Data::new(|| parse(include_str!("../../vocabulary/headings.toml")));
pub static LAYOUTS: Data = Data::new(|| parse(include_str!("../../vocabulary/layouts.toml")));
pub static OFFERS: Data = Data::new(|| parse(include_str!("../../vocabulary/offers.toml")));
pub static BOOKS: Data = Data::new(|| parse(include_str!("../../vocabulary/books.toml")));

fn parse(text: &str) -> toml::Table {
    text.parse().expect("the vocabulary is valid TOML")
}

pub fn text(value: &toml::Value) -> &str {
    value.as_str().expect("the vocabulary has a string here")
}

pub fn groups(value: &toml::Value) -> impl Iterator<Item = &str> {
    value.as_array().expect("the vocabulary has an array here").iter().map(text)
}

pub fn entries(value: &toml::Value) -> &toml::Table {
    value.as_table().expect("the vocabulary has a table here")
}

fn load(name: &str) -> HashSet<String> {
    set(text(&WORDS[name]))
}

pub static ASSEMBLIES: Words = Words::new(|| load("assemblies"));
pub static BALANCES: Words = Words::new(|| load("balances"));
pub static BLOCKED: Words = Words::new(|| load("blocked"));
pub static CAD_NAMES: Words = Words::new(|| load("cad_names"));
pub static CHARGES: Words = Words::new(|| load("charges"));
pub static COMPONENTS: Words = Words::new(|| load("components"));
pub static COUNT_DATES: Words = Words::new(|| load("count_dates"));
pub static CREDITS: Words = Words::new(|| load("credits"));
pub static DAYS: Words = Words::new(|| load("days"));
pub static DEBITS: Words = Words::new(|| load("debits"));
pub static DOUBTFUL: Words = Words::new(|| load("doubtful"));
pub static EXCLUDED: Words = Words::new(|| load("excluded"));
pub static FILLERS: Words = Words::new(|| load("fillers"));
pub static FLOW_QUALIFIERS: Words = Words::new(|| load("flow_qualifiers"));
pub static HARMLESS: Words = Words::new(|| load("harmless"));
pub static HARMLESS_IN_BILLS: Words = Words::new(|| load("harmless_in_bills"));
pub static HARMLESS_IN_BOOKS: Words = Words::new(|| load("harmless_in_books"));
pub static HARMLESS_IN_STOCK: Words = Words::new(|| load("harmless_in_stock"));
pub static INCLUDED: Words = Words::new(|| load("included"));
pub static INWARD: Words = Words::new(|| load("inward"));
pub static LIMITS: Words = Words::new(|| load("limits"));
pub static MONEY: Words = Words::new(|| load("money"));
pub static MONTHS: Words = Words::new(|| load("months"));
pub static NO: Words = Words::new(|| load("no"));
pub static NOT_IDENTIFYING: Words = Words::new(|| load("not_identifying"));
pub static NOT_PLACED: Words = Words::new(|| load("not_placed"));
pub static NOT_PLACED_IN_TEXT: Words = Words::new(|| load("not_placed_in_text"));
pub static OPENING: Words = Words::new(|| load("opening"));
pub static OPTIONAL: Words = Words::new(|| load("optional"));
pub static OTHER_DATES: Words = Words::new(|| load("other_dates"));
pub static OUTWARD: Words = Words::new(|| load("outward"));
pub static PACKS: Words = Words::new(|| load("packs"));
pub static PERIODS: Words = Words::new(|| load("periods"));
pub static PIECES: Words = Words::new(|| load("pieces"));
pub static PLACED: Words = Words::new(|| load("placed"));
pub static POSTED: Words = Words::new(|| load("posted"));
pub static PRODUCTS: Words = Words::new(|| load("products"));
pub static QUALIFIERS: Words = Words::new(|| load("qualifiers"));
pub static REFERENCE_PARTS: Words = Words::new(|| load("reference_parts"));
pub static REMARKS: Words = Words::new(|| load("remarks"));
pub static TEXT_HEADINGS: Words = Words::new(|| load("text_headings"));
pub static TOTALS: Words = Words::new(|| load("totals"));
pub static TYPE_QUALIFIERS: Words = Words::new(|| load("type_qualifiers"));
pub static UNPOSTED: Words = Words::new(|| load("unposted"));
pub static USABLE: Words = Words::new(|| load("usable"));
pub static VAGUE_COMPONENTS: Words = Words::new(|| load("vague_components"));
pub static WEEKS: Words = Words::new(|| load("weeks"));
pub static YES: Words = Words::new(|| load("yes"));

/// A set of folded words. It is built from a text that separates them with spaces.
pub type Words = LazyLock<HashSet<String>>;

pub fn set(words: &str) -> HashSet<String> {
    words.split_whitespace().map(folded).collect()
}

/// Reduces a text to lower-case letters and digits without accents: `Qté.` becomes `qte`.
pub fn folded(text: &str) -> String {
    if text.is_ascii() {
        return text.chars().filter(char::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase()).collect();
    }
    let letters = text.nfkd().filter(|letter| letter.is_alphanumeric() && !is_combining_mark(*letter));
    letters.flat_map(char::to_lowercase).collect::<String>().replace('ß', "ss")
}

pub static HARMLESS_PARTS: Words = Words::new(|| load("harmless_parts"));

pub static HARMLESS_IN_CHARTS: Words = Words::new(|| load("harmless_in_charts"));
