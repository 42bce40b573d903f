//! Loads the files in the crate's `vocabulary` directory, which also describe each list of words.

use std::collections::HashSet;
use std::sync::LazyLock;

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

pub type Data = LazyLock<toml::Table>;

pub static WORDS: Data = Data::new(|| parse(include_str!("../../vocabulary/words.toml")));
pub static HEADINGS: Data = Data::new(|| parse(include_str!("../../vocabulary/headings.toml")));
pub static COMPOSED: Data = Data::new(|| parse(include_str!("../../vocabulary/composed.toml")));
pub static TRANSLATIONS: Data = Data::new(|| parse(include_str!("../../vocabulary/translations.toml")));
pub static LAYOUTS: Data = Data::new(|| parse(include_str!("../../vocabulary/layouts.toml")));
pub static OFFERS: Data = Data::new(|| parse(include_str!("../../vocabulary/offers.toml")));
pub static EXPORTS: Data = Data::new(|| parse(include_str!("../../vocabulary/exports.toml")));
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

/// Declares each list of `words.toml` under its name in capitals.
macro_rules! word_lists {
    ($($name:ident)*) => {
        $(pub static $name: Words = Words::new(|| set(text(&WORDS[&stringify!($name).to_lowercase()])));)*
    };
}

word_lists! {
    ACCOUNT_TITLES AMBIGUOUS_STATES AMBIGUOUS_TYPES AMOUNTS_IN_CURRENCY APPROVALS ASSEMBLIES ASSEMBLY_LABELS
    ATTRIBUTE_NOUNS BALANCES BATCH_LABELS BILL_IDS BLOCKED CAD_EXTENSIONS CAD_NAMES CANCELLATIONS CHARGES CHARGE_NOUNS
    CHARGE_QUALIFIERS CODE_NOUNS COMPONENTS CONDITIONS CONTRA_ACCOUNTS CONVERTED_AMOUNTS CORRECTED COSTS COUNT_DATES
    CREDITS CREDIT_MARKS CURRENCY_LABELS DAYS DAY_AND_MONTH_HEADINGS DEADLINES DEBITS DEBIT_MARKS DECLARED_COUNTS
    DESCRIPTIONS DEVICE_NAMES DIRECTIONS DISTRIBUTORS DOUBTFUL DOUBTFUL_PRICES DOUBTFUL_STOCK DOZENS EFFECTIVE_DATES
    ESTIMATES EXCHANGE_RATES EXCLUDED FILLERS FLAG_ATTRIBUTES FLOW_QUALIFIERS FOREIGN_CURRENCIES GRAND_TOTALS HARMLESS
    HARMLESS_IN_BILLS HARMLESS_IN_BOOKS HARMLESS_IN_CHARTS HARMLESS_IN_STOCK HARMLESS_NOUNS HARMLESS_PARTS INCLUDED
    INWARD JOURNAL_TOTALS KIND_HEADINGS KITS LATER_STATUSES LEVEL_LABELS LIMITS MINOR_UNITS MODELS MONEY MONTHS
    MONTH_UNITS NEGATIONS NO NON_POSTING NOTE_LABELS NOT_IDENTIFYING NOT_PLACED NOT_PLACED_IN_TEXT OPENING
    OPEN_QUANTITIES OPTIONAL OPTIONAL_MARKS OTHER_DATES OUTWARD PACKS PER PERIODS PIECES PLACED POSTED POSTING_KINDS
    PREPOSITIONS PRODUCTS PURCHASE_PRICES QUALIFIERS QUANTITY_LABELS RECORD_KEYS RECORD_WORDS REFERENCE_PARTS REMARKS
    REVISIONS SALES_PRICES SCALES SHORT_PRICES SIDE_HEADINGS SIGNIFICANT_WORDS SITES SITE_PREFIXES SKUS STANDARDS
    STATISTICS STATUS_HEADINGS STEMS STOCK_VALUES TEXT_HEADINGS TITLES TOTALS TYPE_QUALIFIERS UNPOSTED UNUSED USABLE
    VAGUE_COMPONENTS VAGUE_QUANTITIES WEEKS YES AUXILIARIES CIRCUMSTANCES PLACEMENTS USES ASSEMBLY_TYPES REQUIREMENTS
    BARE_COSTS
}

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
