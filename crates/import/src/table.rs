//! A file as rows of cells, whatever program saved it: text with any separator, or a workbook.

use unicode_normalization::{UnicodeNormalization as _, is_nfc};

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
