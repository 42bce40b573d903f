//! The questions that stop an import, and the options that answer them.

use std::fmt;

use crate::base::report::argument;

/// Something that the files do not settle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Question {
    /// The place and the problem.
    pub text: String,
    /// The possible answers. If there are none, the text says what to do.
    pub answers: Vec<Answer>,
    /// The option under which the files are read again to find further questions. It never affects an import.
    pub(crate) assumption: Option<String>,
    /// Other likely answers, under which the files are read again too.
    pub(crate) alternatives: Vec<String>,
    /// Whether an answer to an earlier question may settle this one.
    is_follow_up: bool,
}

/// An option that answers a question.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Answer {
    /// The option and its value, quoted for a shell.
    pub option: String,
    /// When the answer is correct.
    pub condition: String,
}

impl Question {
    /// Creates a question without answers.
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), answers: Vec::new(), assumption: None, alternatives: Vec::new(), is_follow_up: false }
    }

    pub(crate) fn answer(mut self, option: impl Into<String>, condition: impl Into<String>) -> Self {
        let option = option.into();
        self.assumption.get_or_insert_with(|| option.clone());
        self.answers.push(Answer { option, condition: condition.into() });
        self
    }

    pub(crate) fn assuming(self, option: impl Into<String>) -> Self {
        Self { assumption: Some(option.into()), ..self }
    }

    pub(crate) fn or_assuming(mut self, options: impl IntoIterator<Item = String>) -> Self {
        self.alternatives.extend(options);
        self
    }

    pub(crate) fn follow_up(self) -> Self {
        Self { is_follow_up: true, ..self }
    }

    /// Prefixes the text with a file, a line or a cell.
    pub(crate) fn at(self, location: impl fmt::Display) -> Self {
        Self { text: format!("{location}: {}", self.text), ..self }
    }

    pub(crate) fn in_cell(self, line: usize, heading: &str) -> Self {
        self.at(format_args!("line {line}, {heading}"))
    }

    /// Asks whether some lines count, if there are any. `scope` is their prefix in an option.
    pub(crate) fn keep_or_skip(scope: &str, lines: &str, reason: &str) -> Option<Self> {
        let numbers = argument(&format!("{scope}{lines}"));
        let question = Self::new(format!("lines {lines} {reason}"))
            .answer(format!("--keep-rows {numbers}"), "if these rows count")
            .answer(format!("--skip-rows {numbers}"), "if they do not");
        (!lines.is_empty()).then_some(question)
    }

    /// Creates a question whose reason continues the name of a part.
    pub(crate) fn of_part(line: usize, part: &str, reason: impl Into<Self>) -> Self {
        let reason = reason.into();
        Self { text: format!("line {line}: {part} {}", reason.text), ..reason }
    }
}

impl std::error::Error for Question {}

impl From<String> for Question {
    fn from(text: String) -> Self {
        Self::new(text)
    }
}

impl From<&str> for Question {
    fn from(text: &str) -> Self {
        Self::new(text)
    }
}

impl fmt::Display for Question {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_follow_up {
            f.write_str("unless an answer above settles it: ")?;
        }
        f.write_str(&self.text)?;
        self.answers.iter().try_for_each(|answer| write!(f, "\n    {}  {}", answer.option, answer.condition))
    }
}

/// Splits an option such as `--columns 'unit=Sold in'` into its name and its unquoted value.
#[must_use]
pub fn split_option(option: &str) -> Option<(String, String)> {
    let (name, value) = option.trim().strip_prefix("--")?.split_once(' ')?;
    let value = value.trim();
    let quoted = ['\'', '"'].into_iter().find_map(|quote| value.strip_prefix(quote)?.strip_suffix(quote));
    Some((name.to_owned(), quoted.unwrap_or(value).replace(r"'\''", "'")))
}

/// Formats all questions as one message.
pub fn message(questions: &[Question]) -> String {
    let numbered: Vec<String> = (1..).zip(questions).map(|(number, it)| format!("{number}. {it}")).collect();
    format!("nothing was changed. Correct the files, or add an option for each question:\n{}", numbered.join("\n"))
}
