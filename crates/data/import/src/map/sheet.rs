//! A worksheet or text file, and the tables in it.

use crate::base::{LineRemarks, argument};
use crate::map::header::Header;
use crate::map::headings::{Field, IDENTITY, Kind};
use crate::map::settings::{Numbers, ReadSettings};
use crate::map::titles::Title;
use crate::read::{Cell, Row, table};

/// The name in `--value` of all quantities below zero.
pub const NEGATIVE: &str = "(negative)";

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
    /// The part of `scope` that names the file.
    pub file_scope: String,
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
    /// Returns the option that chooses tables. They are numbered across the worksheets of their file.
    pub fn table_option(&self, numbers: &str) -> String {
        format!("--table {}", argument(&format!("{}{numbers}", self.file_scope)))
    }

    /// Returns the name in `--value` of a line's quantity.
    pub fn line_name(&self, line: impl std::fmt::Display) -> String {
        format!("(line {}{line})", self.scope)
    }

    /// Returns an option with line numbers of this sheet.
    pub fn option(&self, name: &str, numbers: &str) -> String {
        format!("{name} {}", argument(&format!("{}{numbers}", self.scope)))
    }
}

impl Block {
    pub fn new(header: Header, rows: Vec<Row>) -> Self {
        Self { header, rows, remarks: LineRemarks::default(), is_side_by_side: false }
    }

    /// Replaces the texts to which the user gave a number, a date or nothing, as in `--value 2-3=3`, and the names that
    /// a spreadsheet converted.
    pub fn replace_values(&mut self, sheet: &Sheet<'_>) {
        let settings = sheet.settings;
        let fields: Vec<_> = self.header.fields().filter(|it| it.0.is_figure() || IDENTITY.contains(&it.0)).collect();
        for row in &mut self.rows {
            for &(field, column) in &fields {
                let cell = row.cell(column);
                let own = (field == Field::Quantity).then(|| settings.meaning(&sheet.line_name(row.line))).flatten();
                let of_line = own.map(|number| (number.to_owned(), table::Kind::Text));
                let Some((new, kind)) = of_line.or_else(|| replacement(field, cell, settings)) else { continue };
                self.remarks.add(row.line, format!("{:?} is read as {new:?}, from --value", cell.text));
                row.set(column, Cell { text: new.clone(), kind, ..cell.clone() });
                // The quantity had slipped into the next column.
                let next = column + 1;
                if own.is_some()
                    && row.cell(next).text == new
                    && self.header.names.get(next).is_none_or(String::is_empty)
                {
                    row.set(next, Cell::default());
                }
            }
        }
    }
}

fn replacement(field: Field, cell: &Cell, settings: &ReadSettings) -> Option<(String, table::Kind)> {
    if !field.is_figure() {
        return Some((settings.meaning(&cell.text).filter(|_| cell.is_converted())?.to_owned(), table::Kind::Text));
    }
    let of_negative = || {
        let is_negative = matches!(field, Field::Quantity | Field::LineTotal) && cell.is_negative();
        let unit = &cell.text[cell.text.trim_end_matches(char::is_alphabetic).trim_end().len()..];
        Some(format!("{}{unit}", is_negative.then(|| settings.meaning(NEGATIVE))??))
    };
    let number = settings.meaning(&cell.text).map(str::to_owned).or_else(of_negative)?;
    (!number.starts_with(char::is_alphabetic)).then_some((number, table::Kind::Number))
}
