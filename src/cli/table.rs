//! Formats tables as text or CSV. Text tables escape hidden characters; CSV keeps them, because programs read it.

mod columns;

use comfy_table::{Cell, CellAlignment, ColumnConstraint, LineStyle, TableStyle, Width, presets};

pub use self::columns::{HIDDEN, Presence, Series, Table, into_rows, nonzero};
use super::error::CliError;
use super::terminal::print;
pub use crate::client::accounting::Column;
pub use crate::client::amounts::{FINE_PLACES, format as amount, format_fine as fine_amount};
use crate::client::dates;
pub use crate::client::format::enum_name as word;
use crate::client::format::{csv_text, escape_hidden};

/// A rule below the headings, and no other borders.
const STYLE: TableStyle = TableStyle::new().header_separator(LineStyle::none().fill('─').junction('─'));

/// Formats rows as a table with headings.
#[must_use]
pub fn table(columns: &[Column], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    Sheet::default().part(columns, rows)
}

impl<T> Table<'_, T> {
    /// Prints the table as text, without account names.
    pub fn print(self) -> Result<(), CliError> {
        let (columns, rows) = into_rows(self.series, false);
        print(&table(&columns, rows))
    }

    /// Like [`Self::print`], but prints nothing if there are no rows.
    pub fn print_unless_empty(self) -> Result<(), CliError> {
        if self.series.iter().all(|series| series.cells.is_empty()) { Ok(()) } else { self.print() }
    }
}

/// Named values, which are printed one per line.
#[derive(Debug, Default)]
pub struct Facts(Vec<(&'static str, String)>);

impl Facts {
    /// Adds a line, unless the value is `None` or `false`.
    pub fn add(&mut self, name: &'static str, value: impl columns::Cell) {
        self.0.extend(value.text().map(|text| (name, text)));
    }

    /// Adds a line if `condition` holds.
    pub fn add_if(&mut self, condition: bool, name: &'static str, value: impl columns::Cell) {
        self.add(name, condition.then_some(value));
    }

    /// Prints the lines, if there are any.
    pub fn print(self) -> Result<(), CliError> {
        if self.0.is_empty() { Ok(()) } else { print(&list(self.0)) }
    }
}

/// A table that is printed incrementally, as its rows arrive.
#[derive(Debug, Default)]
pub struct Sheet {
    /// The width of each column so far. Empty before the first part.
    widths: Vec<u16>,
}

impl Sheet {
    /// Formats the next rows. Only the first part has headings; later parts keep its column widths unless a cell is
    /// wider.
    #[must_use]
    pub fn part(&mut self, columns: &[Column], rows: impl IntoIterator<Item = Vec<String>>) -> String {
        let mut table = comfy_table::Table::new();
        table.load_style(STYLE);
        if self.widths.is_empty() {
            table.set_header(columns.iter().map(|column| match column {
                Column::Text(heading) => Cell::new(heading),
                Column::Number(heading) => Cell::new(heading).set_alignment(CellAlignment::Right),
            }));
        }
        for row in rows {
            table.add_row(row.into_iter().zip(columns).map(|(text, column)| match column {
                Column::Text(_) => Cell::new(escape_hidden(&text)),
                Column::Number(_) => Cell::new(escape_hidden(&text)).set_alignment(CellAlignment::Right),
            }));
        }
        for (column, width) in table.column_iter_mut().zip(&self.widths) {
            let padding = column.padding_width();
            column.set_constraint(ColumnConstraint::LowerBoundary(Width::Fixed(width.saturating_add(padding))));
        }
        let widths = table.column_max_content_widths();
        self.widths.resize(columns.len(), 0);
        self.widths.iter_mut().zip(widths).for_each(|(known, new)| *known = new.max(*known));
        table.trim_fmt()
    }

    /// Formats the next rows as CSV, with headings in the first part. Text that looks like a formula is escaped.
    ///
    /// # Errors
    /// Returns an error if writing to the in-memory buffer fails.
    pub fn csv(
        &mut self,
        columns: &[Column],
        rows: impl IntoIterator<Item = Vec<String>>,
    ) -> Result<Vec<u8>, std::io::Error> {
        let mut out = csv::Writer::from_writer(Vec::new());
        if self.widths.is_empty() {
            self.widths.resize(columns.len(), 0);
            out.write_record(columns.iter().map(|column| column.heading()))?;
        }
        for row in rows {
            let cells = row.into_iter().zip(columns).map(|(text, column)| match column {
                Column::Text(_) => csv_text(&text).into_owned(),
                Column::Number(_) => text,
            });
            out.write_record(cells)?;
        }
        out.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}

/// Formats key/value pairs as a table without headings.
#[must_use]
pub fn list(rows: impl IntoIterator<Item = (&'static str, String)>) -> String {
    let mut table = comfy_table::Table::new();
    table.load_style(presets::NOTHING);
    for (name, value) in rows {
        table.add_row([name.to_owned(), escape_hidden(&value).into_owned()]);
    }
    table.trim_fmt()
}

/// Formats nanoseconds since the Unix epoch as a date and time with the suffix "UTC". Returns an empty string for 0.
#[must_use]
pub fn time(nanoseconds: u64) -> String {
    if nanoseconds == 0 { String::new() } else { format!("{} UTC", dates::format_time_ms(nanoseconds / 1_000_000)) }
}

/// Like [`time`], for milliseconds.
#[must_use]
pub fn time_ms(milliseconds: u64) -> String {
    time(milliseconds.saturating_mul(1_000_000))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csv_escapes_formulas() {
        let columns = [Column::Text("lot"), Column::Number("amount")];
        let rows = |text: &str, number: &str| vec![vec![text.to_owned(), number.to_owned()]];
        let mut sheet = Sheet::default();
        let first = sheet.csv(&columns, rows("=1+1", "-1.50")).expect("valid CSV");
        assert_eq!(String::from_utf8_lossy(&first), "lot,amount\n'=1+1,-1.50\n");
        let next = sheet.csv(&columns, rows("a, \"b\"", "2")).expect("valid CSV");
        assert_eq!(String::from_utf8_lossy(&next), "\"a, \"\"b\"\"\",2\n");
    }

    #[test]
    fn times_are_dates_in_utc() {
        assert_eq!(time(0), "");
        assert_eq!(time(1_340_285_400_017_459_617), "2012-06-21 13:30:00.017 UTC");
        assert_eq!(time(1_709_164_800_000_000_000), "2024-02-29 00:00:00.000 UTC");
    }

    #[test]
    fn numbers_are_right_aligned() {
        let text = table(&[Column::Text("asset"), Column::Number("posted")], [vec!["USD".into(), "1.50".into()]]);
        assert!(text.contains("asset") && text.lines().any(|line| line.trim_end().ends_with("1.50")), "{text}");
    }

    #[test]
    fn an_incremental_table_has_one_header_and_aligned_columns() {
        let columns = [Column::Text("asset"), Column::Number("posted")];
        let row = |code: &str, posted: &str| vec![code.to_owned(), posted.to_owned()];
        let rows = [row("STEEL-PLATE", "1.50"), row("USD", "20.00")];
        let whole = table(&columns, rows.clone());
        let mut sheet = Sheet::default();
        let parts: Vec<String> = rows.into_iter().map(|row| sheet.part(&columns, [row])).collect();
        assert_eq!(parts.join("\n"), whole);
    }
}
