//! Titles, section headings and footnotes are not imported, so they must not change the meaning of the other rows.

use crate::base::{Question, listed};
use crate::notation::vocabulary::{
    BATCH_LABELS, CURRENCY_LABELS, NON_POSTING, PER, QUANTITY_LABELS, SCALES, TOTALS, UNPOSTED, folded,
};
use crate::notation::{currencies, mentions, units, words};
use crate::read::Row;

/// The length of a name such as `South African Rand`.
const CURRENCY_WORDS_MAX: usize = 3;

/// The text of a row that is not data.
#[derive(Debug, Clone)]
pub struct Title {
    pub line: usize,
    text: String,
    /// The option that skips the row.
    skip: String,
}

impl Title {
    pub fn new(row: &Row, skip: String) -> Self {
        Self { line: row.line, text: listed(row.filled().map(|(_, cell)| &cell.text), " "), skip }
    }

    fn question(&self, effect: &str) -> Question {
        Question::new(format!("line {}: {:?} {effect}", self.line, self.text))
            .answer(&self.skip, "if the title does not apply")
    }

    /// Asks about a title that scales the amounts, or gives them a currency whose codes `is_foreign` accepts.
    pub fn check_money(&self, is_foreign: impl Fn(&str) -> bool) -> Option<Question> {
        let is_labelled = mentions(&self.text, &CURRENCY_LABELS) || !self.text.contains(' ');
        let words = || self.text.split_whitespace();
        let all: Vec<&str> = words().collect();
        let phrases = (1..=CURRENCY_WORDS_MAX).flat_map(|count| all.windows(count)).map(|words| words.join(" "));
        let labels = phrases.filter(|it| is_labelled || it.starts_with('(') || *it == self.text);
        let mut named = labels.filter_map(|it| currencies::of_label(&it));
        let is_scaled = mentions(&self.text, &SCALES)
            || words().any(|it| it.contains("000") && it.matches(char::is_numeric).count() == 3 && it != "000");
        (is_scaled || named.any(is_foreign))
            .then(|| self.question("may change all amounts. Write them in full, and check --currency"))
    }

    /// Asks about a title such as `Prices per 100` or `Prices per kg`.
    pub fn check_price_basis(&self) -> Option<Question> {
        let words: Vec<String> = words::words(&self.text).collect();
        let is_basis = |word: &str| {
            word.starts_with(char::is_numeric) || units::is_known(word) && !units::canonical(word).is_empty()
        };
        let has_basis = words.windows(2).any(|pair| PER.contains(&pair[0]) && is_basis(&pair[1]));
        has_basis.then(|| self.question("may change all prices. If so, write it in their heading: Price per 100"))
    }

    /// Asks about a title such as `Quantities in grams`.
    pub fn check_unit(&self) -> Option<Question> {
        let has_unit = words::words(&self.text).any(|word| word != "in" && units::is_measure(&word));
        (has_unit && mentions(&self.text, &QUANTITY_LABELS))
            .then(|| self.question("may give the unit of all quantities. If so, write it in their heading: Qty (g)"))
    }

    /// Asks about a title such as `Drafts`.
    pub fn check_status(&self) -> Option<Question> {
        (mentions(&self.text, &UNPOSTED) || mentions(&self.text, &NON_POSTING))
            .then(|| self.question("may mean that the entries below it do not count. If so, skip their lines too"))
    }

    /// Asks about a title such as `For 10 frames` or `Batch size: 10`.
    pub fn check_batch(&self) -> Option<Question> {
        let words: Vec<String> = self.text.split_whitespace().chain([""]).map(folded).collect();
        let is_batch = |phrase: &[String]| {
            let is_counted = phrase[2].is_empty() || phrase[2].ends_with('s') || units::is_known(&phrase[2]);
            BATCH_LABELS.contains(&phrase[0]) && phrase[1].parse::<u16>().is_ok_and(|count| count > 1) && is_counted
        };
        (words.windows(3).any(is_batch) && !mentions(&self.text, &TOTALS))
            .then(|| self.question("may be a batch size. If so, skip it, and specify --value '(makes)=NUMBER'"))
    }
}
