//! Writes tables as XLSX workbooks. Numbers are stored as numbers, and text is never evaluated as a formula.

use rust_xlsxwriter::{Format, FormatAlign, Workbook, Worksheet, XlsxError};

use super::table::Column;

/// The precision of spreadsheet numbers, in digits. Longer ids and amounts are written as text so that no digit is
/// lost.
const DIGITS_MAX: usize = 15;

/// A worksheet that is built incrementally.
#[derive(Default)]
pub struct Table {
    sheet: Worksheet,
    rows: u32,
}

impl Table {
    /// Appends rows below the headings.
    ///
    /// # Errors
    /// Returns an error if the rows exceed the limits of a worksheet.
    pub fn add(&mut self, columns: &[Column], rows: impl IntoIterator<Item = Vec<String>>) -> Result<(), XlsxError> {
        for (index, column) in (0..).zip(columns) {
            let (heading, align) = match column {
                Column::Text(heading) => (heading, FormatAlign::Left),
                Column::Number(heading) => (heading, FormatAlign::Right),
            };
            self.sheet.write_string_with_format(0, index, *heading, &Format::new().set_bold().set_align(align))?;
        }
        for row in rows {
            self.rows += 1;
            for ((index, column), text) in (0..).zip(columns).zip(row) {
                match number(&text).filter(|_| matches!(column, Column::Number(_))) {
                    Some((number, format)) => self.sheet.write_number_with_format(self.rows, index, number, &format)?,
                    None => self.sheet.write_string(self.rows, index, text)?,
                };
            }
        }
        Ok(())
    }

    /// Returns the contents of the XLSX file.
    ///
    /// # Errors
    /// Returns an error if the workbook cannot be serialized.
    pub fn finish(mut self) -> Result<Vec<u8>, XlsxError> {
        self.sheet.set_freeze_panes(1, 0)?.autofit();
        let mut workbook = Workbook::new();
        workbook.push_worksheet(self.sheet);
        workbook.save_to_buffer()
    }
}

/// Parses a decimal that a spreadsheet can store without loss, and returns it with a format that shows all its decimal
/// places.
fn number(text: &str) -> Option<(f64, Format)> {
    let digits = text.bytes().filter(u8::is_ascii_digit).count();
    let number = text.parse().ok().filter(|_| (1..=DIGITS_MAX).contains(&digits))?;
    let format =
        text.split_once('.').map_or_else(|| "0".to_owned(), |(_, places)| format!("0.{}", "0".repeat(places.len())));
    Some((number, Format::new().set_num_format(format)))
}

#[cfg(test)]
mod tests {
    use calamine::{Data, Reader as _, Xlsx};

    use super::*;

    #[test]
    fn text_stays_text_and_no_digit_is_lost() {
        let columns = [Column::Text("lot"), Column::Number("quantity")];
        let mut table = Table::default();
        for row in [["=1+1", "-2.50"], ["0042", "9223372036854775807"]] {
            table.add(&columns, [row.map(str::to_owned).to_vec()]).expect("the row fits");
        }
        let mut file = Xlsx::new(std::io::Cursor::new(table.finish().expect("serialized"))).expect("a workbook");
        let sheet = file.worksheet_range_at(0).expect("a worksheet").expect("a readable worksheet");
        let text = |text: &str| Data::String(text.to_owned());
        let expected = [
            [text("lot"), text("quantity")],
            [text("=1+1"), Data::Float(-2.5)],
            [text("0042"), text("9223372036854775807")],
        ];
        assert!(sheet.rows().eq(expected.iter().map(|row| &row[..])), "{sheet:?}");
    }
}
