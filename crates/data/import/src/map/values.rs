//! The values of status, side and unit columns. A value is known as a whole, or the user says what it means.

use std::collections::HashSet;

use crate::base::question::Question;
use crate::base::report::argument;
use crate::map::evidence::Values;
use crate::map::settings::ReadSettings;
use crate::notation::vocabulary::{
    BLOCKED, CREDITS, DEBITS, EXCLUDED, INCLUDED, POSTED, UNPOSTED, USABLE, Words, folded,
};
use crate::notation::{units, words};

/// The maximum number of unknown values of one column that are asked about at a time.
const VALUES_MAX: usize = 12;

/// A column whose values each have one of two meanings.
pub struct Binary {
    /// For true and for false: the meaning in `--value`, its condition, and the known values.
    meanings: [(&'static str, &'static str, &'static Words); 2],
    /// Whether yes and an empty cell mean true, and no means false.
    accepts_flags: bool,
}

pub static STOCK_STATUS: Binary = Binary {
    meanings: [("available", "if that stock can be used", &USABLE), ("blocked", "if it cannot", &BLOCKED)],
    accepts_flags: true,
};
pub static LINE_STATUS: Binary = Binary {
    meanings: [("include", "if the product requires such lines", &INCLUDED), ("exclude", "if it does not", &EXCLUDED)],
    accepts_flags: true,
};
pub static ENTRY_STATUS: Binary = Binary {
    meanings: [
        ("include", "if such entries count in the old books", &POSTED),
        ("exclude", "if they do not", &UNPOSTED),
    ],
    accepts_flags: true,
};
pub static SIDE: Binary = Binary {
    meanings: [("debit", "if it marks a debit", &DEBITS), ("credit", "if it marks a credit", &CREDITS)],
    accepts_flags: false,
};

impl Binary {
    /// Returns whether a value has the first meaning, or `None` if it is unknown.
    pub fn read(&self, text: &str, settings: &ReadSettings) -> Option<bool> {
        if let Some(index) = self.meanings.iter().position(|it| Some(it.0) == settings.meaning(text)) {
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
        // hledger marks cleared and pending entries with `*` and `!`, and counts both. Numeric codes and `x` differ
        // between programs.
        let flag = match text {
            "" | "-" | "*" | "!" => Some(true),
            _ if text.contains(char::is_numeric) || word == "x" => None,
            _ => words::flag(text),
        };
        flag.filter(|_| self.accepts_flags)
    }

    /// Returns a question for each unknown value of a column.
    pub fn questions(&self, heading: &str, values: Values<'_>, settings: &ReadSettings) -> Vec<Question> {
        let with_answers = |(text, question): (&str, Question)| {
            self.meanings.iter().fold(question, |question, it| question.answer(value_option(text, it.0), it.1))
        };
        unknown(heading, values, |text| self.read(text, settings).is_some()).map(with_answers).collect()
    }
}

/// Returns a question for each unknown word in a unit column.
pub fn unit_questions(heading: &str, values: Values<'_>, settings: &ReadSettings) -> Vec<Question> {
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
    format!("--value {}", argument(&format!("{text}={meaning}")))
}

fn unknown<'a>(
    heading: &str,
    values: Values<'a>,
    is_known: impl Fn(&str) -> bool,
) -> impl Iterator<Item = (&'a str, Question)> {
    let mut seen = HashSet::new();
    let texts = values.rows.iter().map(move |row| (row.line, row.cell(values.column).text.as_str()));
    texts.filter(move |(_, text)| !text.is_empty() && seen.insert(*text) && !is_known(text)).take(VALUES_MAX).map(
        move |(line, text)| (text, Question::new(format!("line {line}, {heading}: the value {text:?} is unknown"))),
    )
}
