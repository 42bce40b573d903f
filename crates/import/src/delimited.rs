//! Text with separators as RFC 4180 describes it, and as programs write it besides: with semicolons or tabs, with an
//! inch mark in the middle of a name, with Excel's line that names the separator.

use crate::error::FileError;
use crate::limits::{CELLS_MAX, COLUMNS_MAX, ROWS_MAX};
use crate::table::{Cell, Row, Table};

/// What stands between fields, the usual first.
const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];
/// As much of a text as says which separator it has.
const SAMPLE_BYTES: usize = 64 << 10;
/// Excel reads the separator from a first line that begins with this.
const NAMED_BY: &str = "sep=";

/// The separator by which a text can be used best.
pub fn separator(text: &str, fits: impl Fn(&Table) -> Result<usize, FileError>) -> char {
    if let Some(named) = text.strip_prefix(NAMED_BY).and_then(|text| text.chars().next()) {
        return named;
    }
    let sample = &text[..text.floor_char_boundary(SAMPLE_BYTES)];
    let columns = |separator| {
        // What is wrong further down is told when all of it is read.
        let table = Table { sheet: String::new(), separator: Some(separator), rows: rows(sample, separator).0 };
        let widest = table.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        (fits(&table).unwrap_or(0), widest)
    };
    let widths = SEPARATORS.map(|separator| (columns(separator), separator));
    // Of equals the first.
    widths.into_iter().rev().max_by_key(|(columns, _)| *columns).map_or(SEPARATORS[0], |(_, separator)| separator)
}

/// All rows of a text.
pub fn table(text: &str, separator: char) -> Result<Table, FileError> {
    match rows(text, separator) {
        (_, Some(error)) => Err(error),
        (rows, None) => Ok(Table { sheet: String::new(), separator: Some(separator), rows }),
    }
}

/// Where the reader is within a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FieldState {
    /// At its beginning.
    Start,
    /// In a field without quotes.
    Plain,
    /// Behind the opening quote.
    Quoted,
    /// Behind a quote that closes the field, or is the first of two that stand for one.
    Closed,
}

/// The rows that are not blank, up to what is wrong.
fn rows(text: &str, separator: char) -> (Vec<Row>, Option<FileError>) {
    let mut rows = Vec::new();
    let mut cells = Vec::new();
    let mut field = String::new();
    let (mut within, mut line, mut begun, mut count) = (FieldState::Start, 1, 1, 0);
    let mut letters = text.chars().peekable();
    if text.starts_with(NAMED_BY) {
        letters.by_ref().take_while(|letter| *letter != '\n').for_each(drop);
        (line, begun) = (2, 2);
    }
    loop {
        // A last line needs no break behind it.
        let letter = match letters.next() {
            Some('\r') if letters.peek() == Some(&'\n') => continue,
            Some('\r') => '\n',
            Some(letter) => letter,
            None if within == FieldState::Quoted => return (rows, Some(FileError::Quote { line: begun })),
            None if within == FieldState::Start && cells.is_empty() => return (rows, None),
            None => '\n',
        };
        line += usize::from(letter == '\n');
        match (within, letter) {
            (FieldState::Quoted, '"') => within = FieldState::Closed,
            (FieldState::Quoted, letter) => field.push(letter),
            (FieldState::Closed, '"') => {
                field.push('"');
                within = FieldState::Quoted;
            }
            (_, letter) if letter == separator || letter == '\n' => {
                cells.push(Cell::text(&field));
                field.clear();
                within = FieldState::Start;
                count += 1;
                if count > CELLS_MAX || cells.len() > COLUMNS_MAX || rows.len() > ROWS_MAX {
                    return (rows, Some(FileError::TooManyCells));
                }
                if letter == '\n' {
                    let row = Row { line: begun, cells: std::mem::take(&mut cells) };
                    rows.extend(Some(row).filter(|row| !row.is_blank()));
                    begun = line;
                }
            }
            (FieldState::Start, '"') => {
                field.clear();
                within = FieldState::Quoted;
            }
            // Some write a space between separator and quote.
            (FieldState::Start | FieldState::Closed, ' ') => {}
            (FieldState::Closed, _) => return (rows, Some(FileError::Quote { line: begun })),
            (_, letter) => {
                field.push(letter);
                within = FieldState::Plain;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fields(text: &str) -> Vec<Vec<String>> {
        let rows = table(text, ',').expect("rows").rows;
        rows.into_iter().map(|row| row.cells.into_iter().map(|cell| cell.text).collect()).collect()
    }

    #[test]
    fn fields_are_told_apart_quoted_or_not() {
        assert_eq!(fields("a,b\r\n1,\"2, 3\"\n"), [["a", "b"], ["1", "2, 3"]]);
        assert_eq!(fields("\"say \"\"so\"\"\",\n\n,x"), [["say \"so\"", ""], ["", "x"]]);
        assert_eq!(fields("a, \"b, c\" ,d"), [["a", "b, c", "d"]]);
        assert_eq!(fields("3/4\" pipe,2\ra,\"\""), [["3/4\" pipe", "2"], ["a", ""]], "an inch mark; old Mac line ends");
        assert_eq!(fields("sep=,\na,b"), [["a", "b"]]);
    }

    #[test]
    fn rows_know_their_lines() {
        let rows = table("a\n\"b\nc\"\n\n;;\n,,\nd\n", ',').expect("rows").rows;
        assert_eq!(rows.iter().map(|row| row.line).collect::<Vec<_>>(), [1, 2, 5, 7]);
    }

    #[test]
    fn what_is_no_table_is_refused_by_line() {
        for (bad, line) in [("a\n\"b", 2), ("\"a\"b\n", 1), ("a\n\"b\",\"c\n\nd,e\n", 2)] {
            assert_eq!(table(bad, ','), Err(FileError::Quote { line }), "{bad:?}");
        }
    }

    #[test]
    fn the_separator_is_the_one_by_which_the_text_can_be_used() {
        let columns = |table: &Table| {
            let header = table.rows.first().ok_or(FileError::Empty)?;
            Ok(header.cells.iter().filter(|cell| ["part", "qty"].contains(&cell.text.as_str())).count())
        };
        for (text, found) in [("part,qty\na;b;c,1", ','), ("part;qty\na,b;1,5", ';'), ("qty\tpart", '\t'), ("x|y", '|')]
        {
            assert_eq!(separator(text, columns), found, "{text}");
        }
        assert_eq!(separator("sep=;\npart,qty", columns), ';');
    }
}
