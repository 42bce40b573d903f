//! A file as rows of cells, whatever program saved it: text with any separator, or a workbook.

use std::borrow::Cow;
use std::path::Path;

use unicode_normalization::{UnicodeNormalization as _, is_nfc};

use super::error::FileError;
use super::{delimited, encoding, workbook};
use crate::cli::CliError;

/// The largest file that is read.
pub const FILE_BYTES_MAX: u64 = 64 << 20;
/// The most rows, as many as a worksheet has.
pub const ROWS_MAX: usize = 1 << 20;
/// The most columns, as many as a worksheet has.
pub const COLUMNS_MAX: usize = 1 << 14;
/// The most cells, of one worksheet or text.
pub const CELLS_MAX: usize = 20_000_000;

/// What a cell says besides its text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Kind {
    /// As it was typed: a number in it may have a point or a comma.
    #[default]
    Text,
    /// A workbook's number, written with a point.
    Number,
    /// A workbook's day or time.
    Date,
}

/// A cell, without spaces around it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Cell {
    pub text: String,
    pub kind: Kind,
}

impl Cell {
    /// A text as people see it: line breaks and tabs are spaces, what cannot be seen is left out, and an accent is one
    /// character with its letter, whatever system saved it.
    pub fn text(raw: &str) -> Self {
        let shown = |letter: char| match letter {
            '\n' | '\r' | '\t' | '\u{a0}' => Some(' '),
            '\u{feff}' | '\u{200b}' => None,
            letter if letter.is_control() => None,
            letter => Some(letter),
        };
        let text: String = if raw.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
            raw.trim().to_owned()
        } else {
            raw.chars().filter_map(shown).collect::<String>().trim().to_owned()
        };
        let text = if is_nfc(&text) { text } else { text.nfc().collect() };
        // Spreadsheets keep the zeroes of ="0012".
        let kept = text.strip_prefix("=\"").and_then(|text| text.strip_suffix('"')).map(str::to_owned);
        Self { text: kept.unwrap_or(text), kind: Kind::Text }
    }

    pub fn is_blank(&self) -> bool {
        self.text.is_empty()
    }
}

/// A row and the line on which it begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    pub line: usize,
    pub cells: Vec<Cell>,
}

impl Row {
    /// The cell in a column; an empty one behind the end of a short row.
    pub fn cell(&self, column: usize) -> &Cell {
        const BLANK: &Cell = &Cell { text: String::new(), kind: Kind::Text };
        self.cells.get(column).unwrap_or(BLANK)
    }

    pub fn is_blank(&self) -> bool {
        self.cells.iter().all(Cell::is_blank)
    }
}

/// One way to read a file: a worksheet, or its text by one separator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Table {
    /// The worksheet, or nothing.
    pub sheet: String,
    /// What stands between the fields of a text.
    pub separator: Option<char>,
    /// Rows that have something, titles and header included.
    pub rows: Vec<Row>,
}

/// Says how a file is to be read where that does not follow from it.
#[derive(Debug, Clone, Default)]
pub struct Reading<'a> {
    /// The code page of a text.
    pub encoding: Option<&'static encoding_rs::Encoding>,
    /// The worksheet of a workbook.
    pub sheet: Option<&'a str>,
}

/// The bytes of a file.
pub fn bytes(path: &Path) -> Result<Vec<u8>, CliError> {
    let file = |source| CliError::File { path: path.to_owned(), source };
    if std::fs::metadata(path).map_err(file)?.len() > FILE_BYTES_MAX {
        return Err(CliError::PartsFile { path: path.to_owned(), source: FileError::TooLarge });
    }
    std::fs::read(path).map_err(file)
}

/// The tables that a file can be: each worksheet, or the text by each separator. `fits` says how well one can be used,
/// and the best is taken.
pub fn read<Use>(
    bytes: &[u8],
    reading: &Reading<'_>,
    fits: impl Fn(&Table) -> Result<(usize, Use), FileError>,
) -> Result<(Table, Use), FileError> {
    if workbook::is_one(bytes) {
        return sheet(workbook::sheets(bytes, reading.sheet)?, fits);
    }
    let text: Cow<'_, str> = encoding::text(bytes, reading.encoding)?;
    let separator = delimited::separator(&text, |table| fits(table).map(|(columns, _)| columns));
    let table = delimited::table(&text, separator)?;
    let (_, used) = fits(&table)?;
    Ok((table, used))
}

/// The one worksheet that can be used.
fn sheet<Use>(
    sheets: Vec<Table>,
    fits: impl Fn(&Table) -> Result<(usize, Use), FileError>,
) -> Result<(Table, Use), FileError> {
    let mut refused = FileError::Empty;
    let mut usable = Vec::new();
    for table in sheets {
        match fits(&table) {
            Ok((_, used)) => usable.push((table, used)),
            // An empty worksheet explains nothing.
            Err(FileError::Empty) => {}
            Err(error) if refused == FileError::Empty => refused = error,
            Err(_) => {}
        }
    }
    if usable.len() > 1 {
        let names: Vec<&str> = usable.iter().map(|(table, _)| table.sheet.as_str()).collect();
        return Err(FileError::Sheets(names.join(", ")));
    }
    usable.pop().ok_or(refused)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_is_what_people_see() {
        for (raw, text) in [
            (" BOLT ", "BOLT"),
            ("two\r\nlines", "two  lines"),
            ("\u{feff}No\u{a0}4\0", "No 4"),
            ("Gro\u{308}ße", "Größe"),
            ("=\"0012\"", "0012"),
        ] {
            assert_eq!(Cell::text(raw).text, text, "{raw:?}");
        }
    }
}
