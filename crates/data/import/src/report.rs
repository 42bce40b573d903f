//! The report of how an import understood its files.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};

/// How an import understood its files. Displays as the text that `ctl` prints.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Report {
    /// The tables, in the order in which they were read.
    pub tables: Vec<TableReport>,
    /// Notes that concern no single table.
    pub notes: Vec<String>,
}

/// How an import understood one table.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TableReport {
    /// The table's file, position and kind.
    pub title: String,
    /// The columns, from left to right.
    pub columns: Vec<ColumnReport>,
    /// The rows that were ignored or merged, and the assumptions that were made.
    pub remarks: Vec<String>,
}

/// The meaning of one column.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ColumnReport {
    /// The heading, or the column's position if it has none.
    pub heading: String,
    /// The name of the column's field, or `None` if the column was ignored.
    pub meaning: Option<&'static str>,
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for table in &self.tables {
            writeln!(f, "{}", table.title)?;
            let read = table.columns.iter().filter_map(|it| Some(format!("{:?} as {}", it.heading, it.meaning?)));
            let ignored = table.columns.iter().filter(|it| it.meaning.is_none()).map(|it| format!("{:?}", it.heading));
            for (label, columns) in [("columns", read.collect::<Vec<_>>()), ("ignored columns", ignored.collect())] {
                if !columns.is_empty() {
                    writeln!(f, "  {label}: {}", columns.join(", "))?;
                }
            }
            table.remarks.iter().try_for_each(|remark| writeln!(f, "  {remark}"))?;
        }
        self.notes.iter().try_for_each(|note| writeln!(f, "note: {note}"))
    }
}

/// Collects the lines to which each remark applies.
#[derive(Debug, Default)]
pub struct LineRemarks(BTreeMap<String, Vec<usize>>);

impl LineRemarks {
    pub fn add(&mut self, line: usize, remark: impl Into<String>) {
        self.0.entry(remark.into()).or_default().push(line);
    }

    pub fn ignore(&mut self, line: usize, reason: &str) {
        self.add(line, format!("ignored: {reason}"));
    }

    /// Returns the remarks in the order of their first lines.
    pub fn finish(self) -> Vec<String> {
        let mut remarks: Vec<(String, Vec<usize>)> = self.0.into_iter().collect();
        remarks.iter_mut().for_each(|(_, lines)| lines.sort_unstable());
        remarks.sort_by_key(|(_, lines)| lines.first().copied());
        remarks.into_iter().map(|(remark, numbers)| format!("{}: {remark}", lines(&numbers))).collect()
    }
}

/// Formats ascending line numbers as `3,5-7`, which is also the syntax of `--skip-rows`.
pub fn ranges(numbers: &[usize]) -> String {
    let mut text = String::new();
    for run in numbers.chunk_by(|one, next| *next <= one + 1) {
        let (first, last) = (run[0], run[run.len() - 1]);
        let comma = if text.is_empty() { "" } else { "," };
        // Writing to a string cannot fail.
        let _ = if first == last { write!(text, "{comma}{first}") } else { write!(text, "{comma}{first}-{last}") };
    }
    text
}

/// Formats ascending line numbers as `line 3` or `lines 3,5-7`.
pub fn lines(numbers: &[usize]) -> String {
    format!("{} {}", if numbers.first() == numbers.last() { "line" } else { "lines" }, ranges(numbers))
}

/// Quotes an option's value, if necessary, so that it can be pasted into a shell.
pub fn argument(value: &str) -> String {
    let is_safe = value.chars().all(|letter| letter.is_alphanumeric() || "-_=,.:/".contains(letter));
    if is_safe { value.to_owned() } else { format!("'{}'", value.replace('\'', r"'\''")) }
}
