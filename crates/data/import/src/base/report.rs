//! The report of how an import understood its files.

use std::collections::{BTreeMap, HashMap};
use std::fmt::{self, Display};
use std::path::Path;

use counterfoil_client::amounts;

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
        let lines = self.0.entry(remark.into()).or_default();
        lines.extend((lines.last() != Some(&line)).then_some(line));
    }

    pub fn ignore(&mut self, line: usize, reason: &str) {
        self.add(line, format!("ignored: {reason}"));
    }

    /// Adds one note for each remark, however many lines of a large file it applies to.
    pub fn report(self, path: &Path, notes: &mut Vec<String>) {
        for (remark, lines) in self.0 {
            let noun = if lines.len() == 1 { "line" } else { "lines" };
            notes.push(format!("{}: {remark}: {noun} {}", path.display(), list(lines)));
        }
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
    let range = |run: &[usize]| match run {
        [first, .., last] if first != last => format!("{first}-{last}"),
        _ => run[0].to_string(),
    };
    numbers.chunk_by(|one, next| *next <= one + 1).map(range).collect::<Vec<_>>().join(",")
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

/// A total of the files, and the same total as the ledger reports it after the import.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ControlTotal {
    pub(crate) subject: String,
    pub(crate) in_files: i128,
    pub(crate) in_ledger: i128,
    pub(crate) scale: u32,
}

impl ControlTotal {
    pub(crate) fn new(subject: String, scale: u32) -> Self {
        Self { subject, in_files: 0, in_ledger: 0, scale }
    }
}

impl fmt::Display for ControlTotal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let in_files = amounts::format(self.in_files, self.scale);
        let in_ledger = amounts::format(self.in_ledger, self.scale);
        let verdict = if in_files == in_ledger {
            ""
        } else {
            " (differs, because of entries or prices that are not in the files)"
        };
        write!(f, "{}: {in_files} in the files, {in_ledger} in the ledger{verdict}", self.subject)
    }
}

/// The maximum number of lines, accounts or transactions that one message lists.
pub const LISTED_MAX: usize = 20;

/// Lists the first items, and counts the rest.
pub fn listed<T: Display>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
    let mut items = items.into_iter();
    let first: Vec<String> = items.by_ref().take(LISTED_MAX).map(|item| item.to_string()).collect();
    match items.count() {
        0 => first.join(separator),
        rest => format!("{}{separator}and {rest} more", first.join(separator)),
    }
}

/// Lists messages that start with `line N`. A message that only repeats another for a further line is counted.
pub fn counted<'a>(messages: impl IntoIterator<Item = &'a String>) -> String {
    let mut groups: Vec<(&String, Vec<usize>)> = Vec::new();
    let mut indexes: HashMap<&str, usize> = HashMap::new();
    for message in messages {
        let numbered = message.strip_prefix("line ").unwrap_or_default();
        let (digits, rest) = numbered.split_at(numbered.bytes().take_while(u8::is_ascii_digit).count());
        let line = digits.parse::<usize>().ok();
        let index = *indexes.entry(if line.is_some() { rest } else { message.as_str() }).or_insert(groups.len());
        if index == groups.len() {
            groups.push((message, Vec::new()));
        } else {
            groups[index].1.extend(line);
        }
    }
    let with_count = |(message, mut others): (&String, Vec<usize>)| {
        if others.is_empty() {
            return message.clone();
        }
        others.sort_unstable();
        format!("{message} ({} times, also {})", others.len() + 1, listed(lines(&others).split(','), ","))
    };
    listed(groups.into_iter().map(with_count), "; ")
}

/// Like [`listed`], with commas.
pub fn list<T: Display>(items: impl IntoIterator<Item = T>) -> String {
    listed(items, ", ")
}
