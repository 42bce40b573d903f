//! The values of status, side and unit columns. A value is known as a whole, or the user says what it means.

use std::collections::{BTreeSet, HashSet};

use crate::base::{Question, list};
use crate::map::evidence::Values;
use crate::map::pairs;
use crate::map::settings::ReadSettings;
use crate::notation::vocabulary::{
    APPROVALS, BLOCKED, CREDITS, DEBITS, EXCLUDED, INCLUDED, MINOR_UNITS, POSTED, SCALES, UNPOSTED, USABLE, Words,
    folded,
};
use crate::notation::{in_english, readings, today, units, words};
use crate::read::Cell;

/// The maximum number of unknown values of one column that are asked about at a time.
const VALUES_MAX: usize = 40;
/// The name of an empty cell in `--value`.
const EMPTY: &str = "(empty)";
/// The name in `--value` for names that differ only in case or spacing.
pub const SPELLING: &str = "(spelling)";
/// The name in `--value` for the number of products that all quantities make.
pub const MAKES: &str = "(makes)";
/// The name in `--value` for the lots of which only a portion is blocked.
pub const BLOCKED_LOT: &str = "(blocked-lot)";
pub const BLOCKED_LOT_ADVICE: &str = "a quarantine applies to the whole lot, so specify --value '(blocked-lot)=split' to move a blocked portion to LOT-HOLD";
/// The name in `--value` for whether line totals include the blocked stock that the quantities do not.
pub const BLOCKED_VALUE: &str = "(blocked-value)";
pub const BLOCKED_VALUE_ADVICE: &str = "if line totals give the prices, specify whether they cover this stock: --value '(blocked-value)=included' or =excluded";

/// A column whose values each have one of two meanings.
pub struct Binary {
    /// For true and for false: the meaning in `--value`, its condition, and the known values.
    meanings: [(&'static str, &'static str, &'static Words); 2],
    /// Reads the marks and flags that are not words.
    mark: fn(&str) -> Option<bool>,
    /// Whether an empty cell can mean that the row is not approved yet.
    requires_approval: bool,
}

pub static STOCK_STATUS: Binary = Binary {
    meanings: [("available", "if that stock can be used", &USABLE), ("blocked", "if it cannot", &BLOCKED)],
    requires_approval: true,
    mark: status_mark,
};
pub static LINE_STATUS: Binary = Binary {
    meanings: [("include", "if the product requires such lines", &INCLUDED), ("exclude", "if it does not", &EXCLUDED)],
    requires_approval: false,
    mark: status_mark,
};
pub static ENTRY_STATUS: Binary = Binary {
    meanings: [
        ("include", "if such entries count in the old books", &POSTED),
        ("exclude", "if they do not", &UNPOSTED),
    ],
    requires_approval: true,

    // hledger marks cleared and pending entries, and counts both.
    mark: |text| ["*", "!"].contains(&text).then_some(true).or(status_mark(text)),
};
pub static VOID: Binary = Binary { meanings: ENTRY_STATUS.meanings, requires_approval: false, mark: void_mark };
pub static SIDE: Binary = Binary {
    meanings: [("debit", "if it marks a debit", &DEBITS), ("credit", "if it marks a credit", &CREDITS)],
    requires_approval: false,
    mark: |_| None,
};

fn status_mark(text: &str) -> Option<bool> {
    // Codes differ between programs: `N` can mean new, and `x` done or deleted.
    let is_code = text.contains(char::is_numeric) || ["x", "n"].contains(&folded(text).as_str());
    ["", "-"].contains(&text).then_some(true).or(words::flag(text).filter(|_| !is_code))
}

/// Returns whether an entry counts, given its cell under a heading such as `Voided` or `Deleted at`.
fn void_mark(text: &str) -> Option<bool> {
    // Databases use 1970 or 9999 for "never".
    let is_event = readings(text, None).iter().any(|day| (1..=today()).contains(day));
    let flag = words::flag(text).or(is_event.then_some(true));
    words::is_placeholder(text).then_some(true).or(flag.map(|is_void| !is_void))
}

impl Binary {
    /// Returns whether a value has the first meaning, or `None` if it is unknown.
    pub fn read(&self, text: &str, settings: &ReadSettings) -> Option<bool> {
        let name = if text.is_empty() { EMPTY } else { text };
        if let Some(index) = self.meanings.iter().position(|it| Some(it.0) == settings.meaning(name)) {
            return Some(index == 0);
        }
        let word = folded(text);
        if let Some(index) = self.meanings.iter().position(|it| it.2.contains(&word)) {
            return Some(index == 0);
        }
        // A reason can follow a negative status, as in `Blocked (not tested)`.
        if text.split_once(['(', '-', ':']).is_some_and(|(status, _)| self.meanings[1].2.contains(&folded(status))) {
            return Some(false);
        }
        (self.mark)(text)
    }

    /// Returns whether every row has a known word with the first meaning.
    pub fn accepts_all(&self, values: Values<'_>) -> bool {
        values.lines().all(|(_, text)| self.meanings[0].2.contains(&folded(text)))
    }

    /// Returns a question for each unknown value of a column.
    pub fn questions(&self, heading: &str, values: Values<'_>, settings: &ReadSettings) -> Vec<Question> {
        let is_known = |text: &str| self.read(text, settings).is_some();
        unknown(heading, self.texts(values), is_known).map(|it| self.with_answers(it)).collect()
    }

    fn with_answers(&self, (text, question): (&str, Question)) -> Question {
        self.meanings.iter().fold(question, |question, it| question.answer(value_option(text, it.0), it.1))
    }

    /// Describes how a column's values would be read, so that one round of answers can assign both.
    pub fn preview(&self, values: Values<'_>, settings: &ReadSettings) -> String {
        let [(yes, ..), (no, ..)] = self.meanings;
        let texts: BTreeSet<&str> = self.texts(values).map(|it| it.1).filter(|it| !it.is_empty()).collect();
        let meaning = |text| self.read(text, settings).map_or("?", |is_true| if is_true { yes } else { no });
        let pairs = list(texts.into_iter().map(|text| format!("{text:.40}={}", meaning(text))));
        format!(" ({pairs}); set each unknown or wrong meaning with --value VALUE={yes} or VALUE={no}")
    }

    /// Returns the lines and their values. An empty cell is a value of its own if other rows are approved.
    fn texts<'a>(&self, values: Values<'a>) -> impl Iterator<Item = (usize, &'a str)> {
        let has_approvals =
            self.requires_approval && values.cells().any(|cell| APPROVALS.contains(&folded(&cell.text)));
        values.lines().map(move |(line, text)| (line, if text.is_empty() && has_approvals { EMPTY } else { text }))
    }
}

/// Returns a question for each unknown unit. `values` has the lines and their units.
pub fn unit_questions<'a>(
    heading: &str,
    values: impl Iterator<Item = (usize, &'a str)>,
    settings: &ReadSettings,
) -> Vec<Question> {
    let is_settled = |text: &str| {
        units::is_known(text)
            || settings.meaning(text).is_some()
            || words::is_placeholder(text)
            || !text.starts_with(char::is_alphabetic)
    };
    let with_answers = |(text, question): (&str, Question)| {
        question
            .answer(value_option(text, text), "if it is a unit of its own")
            .answer(value_option(text, "pcs"), "if it means pieces; or name another unit, such as kg")
    };
    unknown(heading, values, is_settled).map(with_answers).collect()
}

pub fn value_option(text: &str, meaning: &str) -> String {
    pairs::option([pairs::pair(text, meaning)])
}

fn unknown<'a>(
    heading: &str,
    texts: impl Iterator<Item = (usize, &'a str)>,
    is_known: impl Fn(&str) -> bool,
) -> impl Iterator<Item = (&'a str, Question)> {
    let mut seen = HashSet::new();

    texts
        .filter(move |(_, text)| !text.is_empty() && seen.insert(text.to_lowercase()) && !is_known(text))
        .take(VALUES_MAX)
        .map(move |(line, text)| {
            let question = Question::new(format!("line {line}, {heading}: the value {text:?} is unknown"));
            (text, question.case_of(heading, format!("{text:?}")))
        })
}

/// Returns the addition to an answer that assigns a column of dates, if their order is ambiguous.
pub fn date_advice(values: Values<'_>, settings: &ReadSettings) -> &'static str {
    let is_ambiguous =
        |cell: &Cell| matches!(readings(&cell.text, settings.date_order)[..], [one, other] if one != other);
    if values.cells().any(is_ambiguous) { "; also specify --date-order dmy or mdy" } else { "" }
}

/// Returns a question for each location whose name suggests that its stock is blocked.
pub fn blocked_locations(heading: &str, values: Values<'_>, settings: &ReadSettings) -> Vec<Question> {
    let is_settled = |text: &str| !words::mentions_blocked(text) || settings.meaning(text).is_some();
    unknown(heading, values.lines(), is_settled).map(|it| STOCK_STATUS.with_answers(it)).collect()
}

/// Asks about a heading such as `amount_cents`.
pub fn of_scale(heading: &str, settings: &ReadSettings) -> Option<Question> {
    let is_scaled = [&MINOR_UNITS, &SCALES].iter().any(|it| words::mentions(&in_english(heading), it))
        || words::words(heading).any(|it| it == "000");
    let question = Question::new(format!("the amounts in column {heading:?} may require a factor"))
        .answer(value_option(heading, "0.01"), "if they are hundredths; or give another factor, such as 1000")
        .answer(value_option(heading, "1"), "if they are written in full");
    (is_scaled && settings.factor(heading).is_none()).then_some(question)
}

/// Asks about line totals under a heading such as `Price 10 pcs`.
pub fn of_batch_total(heading: &str, count: u64, settings: &ReadSettings) -> Option<Question> {
    let factor = format!("{:.8}", 1.0 / count as f64);
    let question = Question::new(format!("the line totals in column {heading:?} may be for {count} products"))
        .answer(value_option(heading, factor.trim_end_matches('0')), "if they are, and the quantities are for one")
        .answer(value_option(heading, "1"), "if each is the price of the quantity in its row");
    settings.factor(heading).is_none().then_some(question)
}
