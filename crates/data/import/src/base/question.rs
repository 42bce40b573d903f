//! The questions that stop an import, and the options that answer them.

use std::fmt;

/// Something that the files do not settle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Question {
    /// The place and the problem.
    pub text: String,
    /// The possible answers. If there are none, the text says what to do.
    pub answers: Vec<Answer>,
}

/// An option that answers a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// The option and its value, quoted for a shell.
    pub option: String,
    /// When the answer is correct.
    pub condition: String,
}

impl Question {
    /// Creates a question without answers.
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), answers: Vec::new() }
    }

    pub(crate) fn answer(mut self, option: impl Into<String>, condition: impl Into<String>) -> Self {
        self.answers.push(Answer { option: option.into(), condition: condition.into() });
        self
    }

    pub(crate) fn in_file(self, name: impl fmt::Display) -> Self {
        Self { text: format!("{name}: {}", self.text), ..self }
    }
}

impl fmt::Display for Question {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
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
