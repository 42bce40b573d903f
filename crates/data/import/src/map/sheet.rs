//! A worksheet or text file, and the tables in it.

use std::collections::BTreeSet;

use crate::base::{LineRemarks, argument};
use crate::map::header::Header;
use crate::map::headings::Kind;
use crate::map::settings::{Numbers, ReadSettings};
use crate::map::titles::Title;
use crate::read::{Cell, Row, table};

/// The settings for one worksheet or text file.
#[derive(Debug, Clone)]
pub struct Sheet<'a> {
    pub name: String,
    pub kind: Kind,
    pub settings: &'a ReadSettings,
    pub separator: Option<char>,
    /// Whether the file shows which numbers are percentages.
    pub shows_percentages: bool,
    /// The prefix that limits line numbers in an option to this sheet, if the import has others.
    pub scope: String,
    pub skipped: Numbers,
    pub kept: Numbers,
    /// The rows above the first header, and the rows that have only one cell.
    pub titles: Vec<Title>,
    /// The line and the value of a total quantity above the header.
    pub declared_count: Option<(usize, u64)>,
}

/// A header and the rows below it. The first row can be the table's title.
#[derive(Debug)]
pub struct Block {
    pub header: Header,
    pub rows: Vec<Row>,
    pub remarks: LineRemarks,
    /// Whether another table has the same lines.
    pub is_side_by_side: bool,
}

impl Sheet<'_> {
    /// Returns an option with line or table numbers of this sheet.
    pub fn option(&self, name: &str, numbers: &str) -> String {
        format!("{name} {}", argument(&format!("{}{numbers}", self.scope)))
    }
}

impl Block {
    pub fn new(header: Header, rows: Vec<Row>) -> Self {
        Self { header, rows, remarks: LineRemarks::default(), is_side_by_side: false }
    }

    /// Gives a merged cell to the first of its rows that is not skipped.
    pub fn unmerge_below(&mut self, skipped: &Numbers) {
        let mut unclaimed = BTreeSet::new();
        for row in &mut self.rows {
            let is_skipped = skipped.contains(row.line);
            for (column, cell) in row.cells.iter_mut().enumerate() {
                if !is_skipped {
                    cell.is_merged &= !unclaimed.remove(&column);
                } else if !cell.is_merged {
                    unclaimed.insert(column);
                }
            }
        }
    }

    /// Replaces the texts to which the user gave a number, a date or nothing, as in `--value 2-3=3`.
    pub fn replace_values(&mut self, settings: &ReadSettings) {
        let columns: Vec<usize> = self.header.fields().filter(|it| it.0.is_figure()).map(|it| it.1).collect();
        for row in &mut self.rows {
            for &column in &columns {
                let text = &row.cell(column).text;
                let Some(new) = settings.meaning(text).filter(|it| !it.starts_with(char::is_alphabetic)) else {
                    continue;
                };
                self.remarks.add(row.line, format!("{text:?} is read as {new:?}, from --value"));
                row.set(column, Cell { text: new.to_owned(), kind: table::Kind::Number, ..row.cell(column).clone() });
            }
        }
    }
}
