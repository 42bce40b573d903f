//! Parses delimited text (RFC 4180) and its common variants: semicolon or tab separators, an inch mark inside an
//! unquoted field, and Excel's `sep=` line.

use crate::base::{CELLS_MAX, COLUMNS_MAX, Question, ROWS_MAX, too_many_cells};
use crate::read::table::{Cell, Row, Table};

/// The supported field separators, most common first.
const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];
/// The number of bytes examined to detect the separator.
const SAMPLE_BYTES: usize = 64 << 10;
/// The prefix of a first line that declares the separator, as in Excel.
const NAMED_BY: &str = "sep=";

/// Returns the separator that a `sep=` line declares, or else the one for which `fits` recognizes the most columns.
pub fn separator(text: &str, fits: impl Fn(&Table) -> Result<usize, Question>) -> char {
    if let Some(named) = text.strip_prefix(NAMED_BY).and_then(|text| text.chars().next()) {
        return named;
    }
    let sample = &text[..text.floor_char_boundary(SAMPLE_BYTES)];
    let columns = |separator| {
        // Ignore syntax errors here. They are reported when the whole text is parsed.
        let table = Table { sheet: String::new(), separator: Some(separator), rows: rows(sample, separator).0 };
        let widest = table.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        (fits(&table).unwrap_or(0), widest)
    };
    let widths = SEPARATORS.map(|separator| (columns(separator), separator));
    // Ties go to the separator that gives the widest row, then to the earlier separator.
    widths.into_iter().rev().max_by_key(|(columns, _)| *columns).map_or(SEPARATORS[0], |(_, separator)| separator)
}

/// Parses the whole text into a table.
pub fn table(text: &str, separator: char) -> Result<Table, Question> {
    match rows(text, separator) {
        (_, Some(error)) => Err(error),
        (rows, None) => Ok(Table { sheet: String::new(), separator: Some(separator), rows }),
    }
}

/// The parser's state within a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FieldState {
    /// At the start of a field.
    Start,
    /// Inside an unquoted field.
    Plain,
    /// After the opening quote.
    Quoted,
    /// After a quote that either closes the field or starts an escaped quote.
    Closed,
}

/// Returns the non-blank rows up to the first error, and that error.
fn rows(text: &str, separator: char) -> (Vec<Row>, Option<Question>) {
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
        // The last line needs no line break.
        let letter = match letters.next() {
            Some('\r') if letters.peek() == Some(&'\n') => continue,
            Some('\r') => '\n',
            Some(letter) => letter,
            None if within == FieldState::Quoted => return (rows, Some(misplaced_quote(begun))),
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
                // Two ditto marks read as one quoted field, which would swallow the rows between them.
                if field.starts_with([separator, '\n'])
                    && field.ends_with([separator, '\n'])
                    && field.contains('\n')
                    && field.contains(separator)
                {
                    return (rows, Some(misplaced_quote(begun)));
                }
                cells.push(Cell::text(&field));
                field.clear();
                within = FieldState::Start;
                count += 1;
                if count > CELLS_MAX || cells.len() > COLUMNS_MAX || rows.len() > ROWS_MAX {
                    return (rows, Some(too_many_cells()));
                }
                if letter == '\n' {
                    // Rows usually have the same width, so this capacity wastes no memory.
                    let next = Vec::with_capacity(cells.len());
                    let row = Row { line: begun, cells: std::mem::replace(&mut cells, next), is_hidden: false };
                    rows.extend(Some(row).filter(|row| !row.is_blank()));
                    begun = line;
                }
            }
            (FieldState::Start, '"') => {
                field.clear();
                within = FieldState::Quoted;
            }
            // Some programs write a space between the separator and the quote.
            (FieldState::Start, ' ') => field.push(' '),
            (FieldState::Closed, ' ') => {}
            (FieldState::Closed, _) => return (rows, Some(misplaced_quote(begun))),
            (_, letter) => {
                field.push(letter);
                within = FieldState::Plain;
            }
        }
    }
}

fn misplaced_quote(line: usize) -> Question {
    format!("line {line}: unclosed or misplaced quote").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fields(text: &str) -> Vec<Vec<String>> {
        let rows = table(text, ',').expect("rows").rows;
        rows.into_iter().map(|row| row.cells.into_iter().map(|cell| cell.text).collect()).collect()
    }

    #[test]
    fn quoted_and_unquoted_fields_are_split() {
        assert_eq!(fields("a,b\r\n1,\"2, 3\"\n"), [["a", "b"], ["1", "2, 3"]]);
        assert_eq!(fields("\"say \"\"so\"\"\",\n\n,x"), [["say \"so\"", ""], ["", "x"]]);
        assert_eq!(fields("a, \"b, c\" ,d"), [["a", "b, c", "d"]]);
        assert_eq!(fields("3/4\" pipe,2\ra,\"\""), [["3/4\" pipe", "2"], ["a", ""]], "an inch mark; old Mac line ends");
        assert_eq!(fields("sep=,\na,b"), [["a", "b"]]);
    }

    #[test]
    fn rows_record_their_line_numbers() {
        let rows = table("a\n\"b\nc\"\n\n;;\n,,\nd\n", ',').expect("rows").rows;
        assert_eq!(rows.iter().map(|row| row.line).collect::<Vec<_>>(), [1, 2, 5, 7]);
    }

    #[test]
    fn quote_errors_report_their_line() {
        for (bad, line) in [("a\n\"b", 2), ("\"a\"b\n", 1), ("a\n\"b\",\"c\n\nd,e\n", 2)] {
            assert_eq!(table(bad, ','), Err(misplaced_quote(line)), "{bad:?}");
        }
    }

    #[test]
    fn the_best_fitting_separator_is_chosen() {
        let columns = |table: &Table| {
            let header = table.rows.first().ok_or(Question::new("is empty"))?;
            Ok(header.cells.iter().filter(|cell| ["part", "qty"].contains(&cell.text.as_str())).count())
        };
        for (text, found) in [("part,qty\na;b;c,1", ','), ("part;qty\na,b;1,5", ';'), ("qty\tpart", '\t'), ("x|y", '|')]
        {
            assert_eq!(separator(text, columns), found, "{text}");
        }
        assert_eq!(separator("sep=;\npart,qty", columns), ';');
    }
}
