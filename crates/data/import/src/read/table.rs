//! Rows of cells: the common representation of text files and worksheets.

use unicode_normalization::{UnicodeNormalization as _, is_nfc};

use crate::base::Question;

/// The type of a cell's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Kind {
    /// Text as typed. A number in it may use a decimal point or a decimal comma.
    #[default]
    Text,
    /// A numeric workbook cell, formatted with a decimal point.
    Number,
    /// A date or time cell of a workbook. A date is formatted as in ISO 8601.
    Date,
}

/// A cell, with surrounding whitespace removed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Cell {
    pub text: String,
    pub kind: Kind,
    /// Whether the text had line breaks, which became spaces.
    pub is_multiline: bool,
    /// The number of spaces before the text.
    pub indent: u8,
    pub is_bold: bool,
    pub is_struck: bool,
    /// Whether the cell is merged with the one above it, whose text it repeats.
    pub is_merged: bool,
}

static BLANK: Cell = Cell::typed(String::new(), Kind::Text);

impl Cell {
    /// Creates a text cell. Line breaks and tabs become spaces, invisible characters are removed, and the text is
    /// normalized to Unicode NFC.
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
        // Spreadsheets write ="0012" to preserve leading zeros.
        let kept = text.strip_prefix("=\"").and_then(|text| text.strip_suffix('"')).map(str::to_owned);
        let indent = raw.chars().take_while(|letter| [' ', '\u{a0}', '\u{3000}'].contains(letter)).count();
        Self {
            is_multiline: raw.trim().contains('\n'),
            indent: u8::try_from(indent).unwrap_or(u8::MAX),
            ..Self::typed(kept.unwrap_or(text), Kind::Text)
        }
    }

    /// Creates a cell from a workbook's number or date.
    pub const fn typed(text: String, kind: Kind) -> Self {
        Self { text, kind, is_multiline: false, indent: 0, is_bold: false, is_struck: false, is_merged: false }
    }

    pub fn is_blank(&self) -> bool {
        self.text.is_empty()
    }

    pub fn has_digit(&self) -> bool {
        self.text.contains(char::is_numeric)
    }

    pub fn has_nonzero_digit(&self) -> bool {
        self.text.contains(|digit| matches!(digit, '1'..='9'))
    }

    pub fn is_negative(&self) -> bool {
        self.text.strip_prefix(['-', '−']).is_some_and(|rest| rest.starts_with(char::is_numeric))
    }

    /// Returns whether the cell is a date or has an exponent (4.00638E+12). A spreadsheet converts some part numbers to
    /// these, which loses the original.
    pub fn is_converted(&self) -> bool {
        let is_digit = |letter: char| letter.is_ascii_digit();
        let is_shortened = self.text.split_once("E+").is_some_and(|(digits, power)| {
            digits.starts_with(is_digit)
                && digits.contains(['.', ','])
                && digits.chars().all(|letter| is_digit(letter) || ".,".contains(letter))
                && !power.is_empty()
                && power.chars().all(is_digit)
        });
        is_shortened || self.kind == Kind::Date
    }
}

/// A row and the line on which it begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    pub line: usize,
    pub cells: Vec<Cell>,
    /// Whether a workbook hides the row.
    pub is_hidden: bool,
}

impl Row {
    /// Returns the cell in a column, or a blank cell if the row is too short.
    pub fn cell(&self, column: usize) -> &Cell {
        self.cells.get(column).unwrap_or(&BLANK)
    }

    pub fn texts(&self) -> Vec<&str> {
        self.cells.iter().map(|cell| cell.text.as_str()).collect()
    }

    /// Replaces a cell, and extends the row if it is too short.
    pub fn set(&mut self, column: usize, cell: Cell) {
        self.cells.resize(self.cells.len().max(column + 1), Cell::default());
        self.cells[column] = cell;
    }

    /// Returns the error for a row that has more fields than its header.
    pub fn too_wide(&self, expected: usize) -> Question {
        let reason =
            format!("found {} fields but the header has {expected}: check for an unquoted separator", self.cells.len());
        Question::new(reason).at(format_args!("line {}", self.line))
    }

    /// Returns the non-blank cells and their columns.
    pub fn filled(&self) -> impl Iterator<Item = (usize, &Cell)> {
        self.cells.iter().enumerate().filter(|(_, cell)| !cell.is_blank())
    }

    pub fn is_blank(&self) -> bool {
        self.cells.iter().all(Cell::is_blank)
    }
}

/// A worksheet, or a text file split by one separator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Table {
    /// The worksheet's name; empty for a text file.
    pub sheet: String,
    /// The field separator of a text file.
    pub separator: Option<char>,
    /// The non-blank rows, including titles and the header.
    pub rows: Vec<Row>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cell_text_is_normalized() {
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
