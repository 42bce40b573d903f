//! Notes for the user about what an import skipped, changed or inferred.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::Path;

/// The maximum number of lines, accounts or transactions that one message lists.
const LISTED_MAX: usize = 20;

/// Lists the first items, and counts the rest.
pub fn listed<T: Display>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
    let mut items = items.into_iter();
    let first: Vec<String> = items.by_ref().take(LISTED_MAX).map(|item| item.to_string()).collect();
    match items.count() {
        0 => first.join(separator),
        rest => format!("{}{separator}and {rest} more", first.join(separator)),
    }
}

/// The lines of one file that each remark applies to. A large file gets one note per remark, not one per line.
#[derive(Debug, Default)]
pub struct LineNotes(BTreeMap<String, Vec<usize>>);

impl LineNotes {
    pub fn add(&mut self, remark: &str, line: usize) {
        match self.0.get_mut(remark) {
            Some(lines) if lines.last() == Some(&line) => {}
            Some(lines) => lines.push(line),
            None => _ = self.0.insert(remark.to_owned(), vec![line]),
        }
    }

    pub fn report(self, path: &Path, notes: &mut Vec<String>) {
        for (remark, lines) in self.0 {
            let noun = if lines.len() == 1 { "line" } else { "lines" };
            notes.push(format!("{}: {remark}: {noun} {}", path.display(), listed(lines, ", ")));
        }
    }
}
