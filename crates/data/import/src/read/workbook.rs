//! Reads the worksheets of an XLSX, XLS or ODS workbook.

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

use calamine::{Data, DataRef, Reader as _, SheetType, SheetVisible, Sheets, Xls, Xlsx};

use crate::base::{COLUMNS_MAX, Question, ROWS_MAX, WorkbookLimits, too_many_cells};
use crate::notation::numbers;
use crate::read::formatting::{self, Archive, CellFormat, Formatting, wrong};
use crate::read::table::{Cell, Kind, Row, Table};

/// Separates the names of worksheets, which cannot contain it.
pub const SHEET_SEPARATOR: char = '/';
/// The magic numbers of ZIP (used by XLSX and ODS) and of XLS.
const BEGINNINGS: [&[u8]; 2] = [b"PK\x03\x04", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"];
/// The first record of a worksheet that Excel 2, 3 or 4 saved, or of a later one without its container.
const BARE_BEGINNINGS: [&[u8]; 5] =
    [b"\x09\x00\x04\x00", b"\x09\x02\x06\x00", b"\x09\x04\x06\x00", b"\x09\x08\x08\x00", b"\x09\x08\x10\x00"];
/// The number of significant digits that spreadsheets display. Further digits are binary rounding noise.
const DISPLAY_DIGITS: usize = 15;
/// The serial numbers of the dates that a spreadsheet can show, from 1900 to 9999.
const DATE_SERIALS: std::ops::Range<f64> = 1.0..2_958_466.0;

/// The worksheets that were read.
#[derive(Debug)]
pub struct Workbook {
    pub sheets: Vec<Table>,
    /// The names of the other worksheets.
    pub unread: Vec<String>,
    /// Whether the importer can read cell formatting from this file type. It cannot from XLS.
    pub has_formatting: bool,
}

/// Returns whether the bytes start with a workbook's magic number.
pub fn is_workbook(bytes: &[u8]) -> bool {
    BEGINNINGS.iter().chain(&BARE_BEGINNINGS).any(|beginning| bytes.starts_with(beginning))
}

/// Reads the named worksheets, or all visible worksheets.
pub fn read(bytes: &[u8], wanted: Option<&str>, limits: WorkbookLimits) -> Result<Workbook, Question> {
    if BARE_BEGINNINGS.iter().any(|beginning| bytes.starts_with(beginning)) {
        return Err("is in an obsolete Excel format: open it in a spreadsheet program, and save it as XLSX".into());
    }
    let mut archive = bytes.starts_with(BEGINNINGS[0]).then(|| unpack(bytes, limits)).transpose()?;

    let mut book = open(bytes, limits)?;
    let is_wanted = |sheet: &&calamine::Sheet| match wanted {
        Some(wanted) => sheet.name == wanted || wanted.split(SHEET_SEPARATOR).any(|name| name == sheet.name),
        None => sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet,
    };
    let (names, unread): (Vec<_>, Vec<_>) = book.sheets_metadata().iter().partition(is_wanted);
    let [names, unread] = [names, unread].map(|sheets| sheets.iter().map(|it| it.name.clone()).collect::<Vec<_>>());
    let is_missing = |wanted: &&str| names.iter().all(|name| name != wanted);
    if let Some(wanted) = wanted.filter(is_missing).and_then(|list| list.split(SHEET_SEPARATOR).find(is_missing)) {
        return Err(
            format!("has no worksheet {wanted:?}; its worksheets are {}", [names, unread].concat().join(", ")).into()
        );
    }
    let mut formatting = match (&book, &mut archive) {
        (Sheets::Xlsx(_), Some(archive)) => Some(formatting::of_xlsx(archive)?),
        (Sheets::Ods(_), Some(archive)) => Some(formatting::of_ods(archive)?),
        _ => None,
    };
    let mut cells = Cells { rows: BTreeMap::new(), left: limits };
    let mut sheets = Vec::with_capacity(names.len());
    for name in names {
        cells.read(&mut book, &name)?;
        if let Some(formatting) = formatting.as_mut().and_then(|sheets| sheets.remove(&name)) {
            cells.format(&formatting)?;
        }
        let rows = std::mem::take(&mut cells.rows).into_values().collect();
        sheets.push(Table { sheet: name, separator: None, rows });
    }
    Ok(Workbook { sheets, unread, has_formatting: formatting.is_some() })
}

/// Opens a ZIP archive and checks its unpacked size. The sizes that the archive declares can be false.
fn unpack(bytes: &[u8], limits: WorkbookLimits) -> Result<Archive<'_>, Question> {
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(wrong)?;
    let mut left = limits.bytes;
    for index in 0..archive.len() {
        let mut file = archive.by_index(index).map_err(wrong)?.take(left + 1);
        let size = std::io::copy(&mut file, &mut std::io::sink()).map_err(wrong)?;
        let too_large = || wrong(format!("its uncompressed size exceeds {} MB", limits.bytes >> 20));
        left = left.checked_sub(size).ok_or_else(too_large)?;
    }
    Ok(archive)
}

fn open(bytes: &[u8], limits: WorkbookLimits) -> Result<Sheets<Cursor<&[u8]>>, Question> {
    let xlsx = || Xlsx::new(Cursor::new(bytes)).map(Sheets::Xlsx);
    if !limits.allows_ranges {
        return xlsx()
            .map_err(|error| wrong(format!("{error}. An upload must be XLSX or text: save it as one of these")));
    }
    if !bytes.starts_with(BEGINNINGS[0]) {
        return Xls::new(Cursor::new(bytes)).map(Sheets::Xls).map_err(wrong);
    }
    // If the file is not valid XLSX, try the other formats. If they fail too, report the XLSX error, because XLSX is
    // the most common format.
    xlsx().or_else(|error| calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(|_| wrong(error)))
}

/// The non-blank cells of a worksheet, by row.
#[derive(Debug)]
struct Cells {
    rows: BTreeMap<u32, Row>,
    /// What remains of the workbook's limits.
    left: WorkbookLimits,
}

impl WorkbookLimits {
    fn spend(&mut self, cells: usize, bytes: usize) -> Result<(), Question> {
        let left = self.cells.checked_sub(cells).zip(self.bytes.checked_sub(bytes as u64));
        (self.cells, self.bytes) = left.ok_or_else(|| wrong("it has too many cells or too much text: split it"))?;
        Ok(())
    }
}

impl Cells {
    fn read(&mut self, book: &mut Sheets<Cursor<&[u8]>>, name: &str) -> Result<(), Question> {
        let Sheets::Xlsx(book) = book else {
            let range = book.worksheet_range(name).map_err(wrong)?;
            let (first_row, first_column) = range.start().unwrap_or_default();
            let index = |first: u32, index: usize| first.saturating_add(u32::try_from(index).unwrap_or(u32::MAX));
            return range.used_cells().try_for_each(|(row, column, value)| {
                self.add(index(first_row, row), index(first_column, column), cell(value))
            });
        };
        // Read cell by cell instead of as one rectangular range, because one stray cell in a far corner would make that
        // range billions of cells.
        let mut reader = book.worksheet_cells_reader(name).map_err(wrong)?;
        let mut formats = BTreeMap::new();
        let mut amounts = Vec::new();
        while let Some((value, style)) = reader.next_cell_with_style_id().map_err(wrong)? {
            let (row, column) = value.get_position();
            let mut cell = match value.get_value() {
                DataRef::SharedString(text) => {
                    self.left.spend(0, text.len())?;
                    Cell::text(text)
                }
                other => cell(&Data::from(other.clone())),
            };
            if let Some(known) = reader.styles().get(style) {
                let format = formats.entry(style).or_insert_with(|| CellFormat::of_style(known));
                format.apply(&mut cell);
                if format.currency.is_some() && cell.kind == Kind::Number && cell.has_nonzero_digit() {
                    amounts.push((row, column as usize, style));
                }
            }
            self.add(row, column, cell)?;
        }
        let used = amounts.iter().filter_map(|(.., style)| formats[style].currency.as_ref()).collect();
        for (row, column, style) in amounts {
            let cell = &mut self.rows.get_mut(&row).expect("the cell was added").cells[column];
            formats[&style].distinguish(cell, &used);
        }
        Ok(())
    }

    fn add(&mut self, row: u32, column: u32, cell: Cell) -> Result<(), Question> {
        if cell.is_blank() {
            return Ok(());
        }
        let column = column as usize;
        if column >= COLUMNS_MAX || row as usize >= ROWS_MAX {
            return Err(too_many_cells());
        }
        let new = || Row { line: row as usize + 1, cells: Vec::new(), is_hidden: false };
        let cells = &mut self.rows.entry(row).or_insert_with(new).cells;
        // Count the blank cells to the left of this cell towards the limit, because they take up memory too.
        self.left.spend((column + 1).saturating_sub(cells.len()), 0)?;
        cells.resize(cells.len().max(column + 1), Cell::default());
        cells[column] = cell;
        Ok(())
    }

    /// Applies a worksheet's formatting. Regions can overlap in a corrupt file, so the work counts towards the limits.
    fn format(&mut self, formatting: &Formatting) -> Result<(), Question> {
        for rows in &formatting.hidden {
            for (_, row) in self.rows.range_mut(rows.clone()) {
                self.left.spend(1, 0)?;
                row.is_hidden = true;
            }
        }
        for (rows, columns, format) in &formatting.formats {
            for (_, row) in self.rows.range_mut(rows.clone()) {
                self.left.spend(1, 0)?;
                let cells = row.cells.iter_mut().take(columns.end as usize).skip(columns.start as usize);
                cells.for_each(|cell| format.apply(cell));
            }
        }
        for (rows, column) in &formatting.merged {
            let Some(first) = self.rows.get(&rows.start).map(|row| row.cell(*column as usize)) else { continue };
            self.left.spend(1, first.text.len())?;
            let copy = Cell { is_merged: true, ..first.clone() };
            let below: Vec<u32> = self.rows.range(rows.clone()).skip(1).map(|(row, _)| *row).collect();
            self.left.spend(below.len(), below.len().saturating_mul(copy.text.len()))?;
            below.into_iter().try_for_each(|row| self.add(row, *column, copy.clone()))?;
        }
        Ok(())
    }
}

fn cell(value: &Data) -> Cell {
    match value {
        Data::Int(number) => Cell::typed(number.to_string(), Kind::Number),
        Data::Float(number) => Cell::typed(shown(*number), Kind::Number),
        Data::DateTime(time) if time.is_datetime() && DATE_SERIALS.contains(&time.as_f64()) => {
            let (year, month, day, ..) = time.to_ymd_hms_milli();
            Cell::typed(format!("{year:04}-{month:02}-{day:02}"), Kind::Date)
        }
        Data::DateTime(_) | Data::DateTimeIso(_) | Data::DurationIso(_) => Cell::typed(value.to_string(), Kind::Date),
        Data::Bool(truth) => Cell::text(if *truth { "TRUE" } else { "FALSE" }),
        Data::String(text) => Cell::text(text),
        Data::Error(error) => Cell::text(&error.to_string()),
        Data::Empty => Cell::default(),
    }
}

/// Formats a number as a spreadsheet displays it: 0.3, not 0.30000000000000004.
fn shown(number: f64) -> String {
    let written = format!("{number:.*e}", DISPLAY_DIGITS - 1);
    numbers::without_exponent(&written).unwrap_or(written)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blank_cells_before_a_value_count_towards_the_limit() {
        let mut cells =
            Cells { rows: BTreeMap::new(), left: WorkbookLimits { cells: COLUMNS_MAX, ..WorkbookLimits::LOCAL } };
        let last_column = COLUMNS_MAX as u32 - 1;
        assert!(cells.add(0, last_column, Cell::text("x")).is_ok());
        assert!(
            matches!(cells.add(1, last_column, Cell::text("x")), Err(error) if error.text.contains("too many cells or too much text"))
        );
    }

    #[test]
    fn numbers_are_rounded_to_display_precision() {
        for (number, text) in
            [(0.1 + 0.2, "0.3"), (12.0, "12"), (-2.5, "-2.5"), (24_059_601.0, "24059601"), (1.1e-5, "0.000011")]
        {
            assert_eq!(shown(number), text);
        }
    }
}
