//! Decides what each row of a journal is.

use std::collections::{HashMap, HashSet};

use crate::map::books::headings::{ACCOUNT_FIELDS, AMOUNT_FIELDS, Field};
use crate::map::books::sheet::{RowRole, Sheet, identifier, is_total};
use crate::map::settings::ReadSettings;
use crate::map::values::{ENTRY_STATUS, VOID};
use crate::notation::{MINUS_SIGNS, looks_like_date};
use crate::read::{Cell, Row};

/// The marks in place of a date in the further rows of an entry.
pub const DITTO_MARKS: [&str; 5] = ["-", "*", "\"", "''", "〃"];

pub fn title_or_total(sheet: &Sheet, row: &Row) -> Option<RowRole> {
    if let Some(role) = sheet.sections.get(&row.line) {
        return Some(*role);
    }
    let cell = |field| sheet.cell(row, field);
    let has_amount = AMOUNT_FIELDS.iter().any(|field| !has_no_amount(cell(*field)));
    let has_account = ACCOUNT_FIELDS.iter().any(|field| !cell(*field).is_blank() && !is_total(cell(*field)));
    let has_date = cell(Field::Date).text.contains(|letter: char| letter.is_ascii_digit());
    if !has_amount {
        // The first row of an entry can have its id, date and memo without an amount, or only its date.
        let has_mark = DITTO_MARKS.contains(&cell(Field::Date).text.as_str());
        let is_alone = row.filled().count() == 1 + usize::from(has_mark);
        let is_posting = shares_line(sheet, row) || has_account && sheet.has_implied_amounts;
        let is_title = is_alone && !is_posting && !looks_like_date(&cell(Field::Date).text);
        return (is_title || !has_date && !has_account).then_some(RowRole::Title);
    }
    // An explanation can be in any column.
    if row.filled().nth(1).is_none() && row.filled().all(|(_, cell)| !cell.has_digit() && cell.text.contains(' ')) {
        return Some(RowRole::Title);
    }
    // QuickBooks puts the sums of each transaction below it, without a label.
    let is_sum = !has_date && !cell(Field::Debit).is_blank() && cell(Field::Debit) == cell(Field::Credit);
    if has_account {
        // The account column can hold a label such as "Total January".
        return (is_sum && cell(Field::Account).text.to_lowercase().contains("total")).then_some(RowRole::Total);
    }
    let starts_with_total = |cell: &Cell| is_total(cell) || cell.text.to_lowercase().starts_with("total ");
    let has_both_sides = !has_no_amount(cell(Field::Debit)) && cell(Field::Debit) == cell(Field::Credit);
    let has_label = starts_with_total(cell(Field::Date))
        || (!has_date || has_both_sides) && row.cells.iter().any(starts_with_total);
    (has_label || is_sum).then_some(RowRole::Total)
}

/// Returns whether a row is one of several postings that the file has in one line.
fn shares_line(sheet: &Sheet, row: &Row) -> bool {
    let first = sheet.rows.partition_point(|it| it.line < row.line);
    sheet.rows.get(first + 1).is_some_and(|next| next.line == row.line)
}

/// Returns the rows of entries, whether they are posted or not.
pub fn entry_rows(sheet: &Sheet) -> Vec<&Row> {
    sheet.rows.iter().filter(|row| title_or_total(sheet, row).is_none()).collect()
}

/// Returns for each of `rows` the row that gives its status in a column. An empty cell has the status of its entry.
pub fn status_rows<'a>(sheet: &Sheet, rows: &[&'a Row], column: usize) -> Vec<&'a Row> {
    let id = |row: &'a Row| identifier(sheet.cell(row, Field::Id));
    let has_status = |row: &Row| !row.cell(column).is_blank();
    let by_id: HashMap<&str, &Row> =
        rows.iter().rev().filter(|row| has_status(row)).map(|row| (id(row), *row)).collect();
    let mut sources: Vec<&Row> = Vec::with_capacity(rows.len());
    for row in rows {
        let inherited = match id(row) {
            _ if has_status(row) => None,
            "" => sources.last().filter(|_| sheet.cell(row, Field::Date).is_blank()),
            id => by_id.get(id),
        };
        sources.push(inherited.copied().unwrap_or(row));
    }
    sources
}

/// Returns the role of each row. A row counts only if no status column excludes it.
pub fn classify(sheet: &Sheet, settings: &ReadSettings) -> Vec<RowRole> {
    let rows = entry_rows(sheet);
    let mut unposted = HashSet::new();
    for &(field, column) in sheet.columns.fields.iter().filter(|it| matches!(it.0, Field::Status | Field::Void)) {
        for (row, source) in rows.iter().zip(status_rows(sheet, &rows, column)) {
            let meanings = if field == Field::Void { &VOID } else { &ENTRY_STATUS };
            if meanings.read(&source.cell(column).text, settings) == Some(false) {
                unposted.insert(row.line);
            }
        }
    }
    let by_status = |row: &Row| if unposted.contains(&row.line) { RowRole::Unposted } else { RowRole::Entry };
    sheet.rows.iter().map(|row| title_or_total(sheet, row).unwrap_or_else(|| by_status(row))).collect()
}

/// Returns whether a cell has no amount. Accounting formats show zero as a dash.
pub fn has_no_amount(cell: &Cell) -> bool {
    cell.is_blank() || cell.text.trim_matches(['$', '€', '£', ' ']).strip_prefix(MINUS_SIGNS) == Some("")
}
