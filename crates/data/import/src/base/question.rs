//! The questions that stop an import, and the options that answer them.

use std::collections::HashMap;
use std::fmt;

use crate::base::report::{argument, list};

/// A message with more questions about columns than this joins those that have the same answers.
const SINGLE_COLUMNS_MAX: usize = 5;
/// The maximum number of answers to a shortened question.
const ANSWERS_MAX: usize = 3;
const IGNORE_COLUMNS: &str = "ignore-columns";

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
    /// The heading and the sample values, if the question is about a column that is not read.
    column: Option<Box<(String, String)>>,
    /// The problem, which other questions can share, and the item or value that has it here.
    case: Option<Box<(String, String)>>,
    /// The number of answers that [`shortened`] removed.
    omitted: u32,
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
        Self {
            text: text.into(),
            answers: Vec::new(),
            assumption: None,
            alternatives: Vec::new(),
            is_follow_up: false,
            column: None,
            case: None,
            omitted: 0,
        }
    }

    /// Creates the question about a column that is not read.
    pub(crate) fn of_column(heading: &str, samples: String) -> Self {
        let question = Self::new(column_text(heading, &samples));
        Self { column: Some(Box::new((heading.to_owned(), samples))), ..question }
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

    /// Marks the question as one case of a problem. A shortened message has one question for all cases.
    pub(crate) fn case_of(self, problem: &str, subject: String) -> Self {
        Self { case: Some(Box::new((problem.to_owned(), subject))), ..self }
    }

    /// Keeps the likeliest answers, in their order: the first, the assumed one, and a final one that leaves out the
    /// column or the rows. The answers that start further passes come next.
    fn keep_likeliest_answers(&mut self) {
        let is_assumed = |answer: &Answer| self.assumption.as_ref() == Some(&answer.option);
        let mut indexes: Vec<usize> = (0..self.answers.len()).collect();
        indexes.sort_by_key(|&index| {
            let answer = &self.answers[index];
            let leaves_out = answer.option.starts_with("--ignore-columns") || answer.option.starts_with("--skip-rows");
            let is_essential = index == 0 || is_assumed(answer) || leaves_out && index + 1 == self.answers.len();
            let is_tried = self.alternatives.contains(&answer.option) || index == 1 && is_assumed(&self.answers[0]);
            (!is_essential, !is_tried)
        });
        indexes.truncate(ANSWERS_MAX);
        indexes.sort_unstable();
        self.omitted += (self.answers.len() - indexes.len()) as u32;
        self.answers = indexes.into_iter().map(|index| self.answers[index].clone()).collect();
    }

    /// Prefixes the text with a file, a line or a cell.
    pub(crate) fn at(mut self, location: impl fmt::Display) -> Self {
        if let Some((problem, _)) = self.case.as_deref_mut() {
            *problem = format!("{location}: {problem}");
        }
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
        self.answers.iter().try_for_each(|answer| write!(f, "\n    {}  {}", answer.option, answer.condition))?;
        if self.omitted > 0 {
            write!(f, "\n    ({} more with --output json)", self.omitted)?;
        }
        Ok(())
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

fn column_text(heading: &str, samples: &str) -> String {
    format!("column {heading:?} is not read, but could change the result. It holds {samples}")
}

/// A question about a column, split into what other columns can share and the rest.
struct ColumnQuestion {
    /// The question with only its location as the text, and with `COLUMN` in its options.
    template: Question,
    /// The column as an option names it.
    reference: String,
    /// The line that describes the column.
    summary: String,
}

impl ColumnQuestion {
    fn of(question: &Question) -> Option<Self> {
        let (heading, samples) = question.column.as_deref()?;
        let location = question.text.strip_suffix(&column_text(heading, samples))?;
        let (_, reference) = split_option(&question.answers.last()?.option).filter(|it| it.0 == IGNORE_COLUMNS)?;
        let mut template = Question { is_follow_up: question.is_follow_up, ..Question::new(location) };
        for Answer { option, condition } in &question.answers {
            let (name, value) = split_option(option)?;
            let value = match value.split_once('=') {
                Some((text, meaning)) if name == "value" && text == reference => format!("COLUMN={meaning}"),
                _ => format!("{}COLUMN", value.strip_suffix(&reference)?),
            };
            template = template.answer(format!("--{name} {}", argument(&value)), condition);
        }
        let position = if *heading == reference { String::new() } else { format!(" ({reference})") };
        Some(Self { template, reference, summary: format!("\n      {heading:?}{position} holds {samples}") })
    }

    /// Returns one question for columns with the same template. Its last answer ignores them all.
    fn join(columns: &[&Self]) -> Question {
        let mut question = columns[0].template.clone();
        question.text +=
            &format!("{} columns are not read, but could change the result. Answer for each:", columns.len());
        question.text.extend(columns.iter().map(|it| it.summary.as_str()));
        let references: Vec<&str> = columns.iter().map(|it| it.reference.as_str()).collect();
        let option = format!("--{IGNORE_COLUMNS} {}", argument(&references.join(",")));
        question.answer(option, "if that is true of all these columns")
    }
}

/// Joins the questions about columns that have the same answers, if there are many.
fn grouped(questions: &[Question]) -> Vec<Question> {
    let columns: Vec<Option<ColumnQuestion>> = questions.iter().map(ColumnQuestion::of).collect();
    if columns.iter().flatten().count() <= SINGLE_COLUMNS_MAX {
        return questions.to_vec();
    }
    let mut groups: HashMap<String, Vec<&ColumnQuestion>> = HashMap::new();
    for column in columns.iter().flatten() {
        groups.entry(column.template.to_string()).or_default().push(column);
    }
    let joined = questions.iter().zip(&columns).filter_map(|(question, column)| {
        let Some(column) = column else { return Some(question.clone()) };
        let group = groups.remove(&column.template.to_string())?;
        Some(if group.len() == 1 { question.clone() } else { ColumnQuestion::join(&group) })
    });
    joined.collect()
}

/// Returns one question for all cases of a problem, and only the likeliest answers to each question.
pub fn shortened(questions: &[Question]) -> Vec<Question> {
    let mut groups: Vec<(Question, Vec<String>)> = Vec::new();
    let mut indexes = HashMap::new();
    for mut question in grouped(questions) {
        if let Some(case) = question.case.take() {
            let (problem, subject) = *case;
            let index = *indexes.entry((problem, question.is_follow_up)).or_insert(groups.len());
            if let Some((_, others)) = groups.get_mut(index) {
                others.push(subject);
                continue;
            }
        }
        // The columns are already grouped.
        question.column = None;
        question.keep_likeliest_answers();
        groups.push((question, Vec::new()));
    }
    let with_count = |(mut question, others): (Question, Vec<String>)| {
        if !others.is_empty() {
            question.text += &format!(". The same applies to {} more: {}", others.len(), list(&others));
        }
        question
    };
    groups.into_iter().map(with_count).collect()
}

/// Formats all questions as one message.
pub fn message(questions: &[Question]) -> String {
    let numbered: Vec<String> = (1..).zip(grouped(questions)).map(|(number, it)| format!("{number}. {it}")).collect();
    format!("nothing was changed. Correct the files, or add an option for each question:\n{}", numbered.join("\n"))
}
