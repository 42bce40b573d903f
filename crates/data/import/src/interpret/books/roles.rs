//! Decides what each row of a journal is.

use std::collections::HashSet;

use crate::interpret::books::amounts;
use crate::map::books::headings::{AMOUNT_FIELDS, Field};
use crate::map::books::sheet::{Sheet, identifier, is_total};
use crate::map::settings::ReadSettings;
use crate::map::values::ENTRY_STATUS;
use crate::notation::dates::looks_like_date;
use crate::read::table::{Cell, Row};

const ACCOUNT_FIELDS: [Field; 3] = [Field::Account, Field::DebitAccount, Field::CreditAccount];

fn title_or_total(sheet: &Sheet, row: &Row) -> Option<RowRole> {
    let cell = |field| sheet.cell(row, field);
    let has_amount = AMOUNT_FIELDS.iter().any(|field| !amounts::is_empty(cell(*field)));
    let has_account = ACCOUNT_FIELDS.iter().any(|field| !cell(*field).is_blank() && !is_total(cell(*field)));
    let has_date = cell(Field::Date).text.contains(|letter: char| letter.is_ascii_digit());
    if !has_amount {
        // The first row of an entry can have its id, date and memo without an amount, or only its date.
        let is_alone = row.cells.iter().filter(|cell| !cell.is_blank()).count() == 1;
        let is_title = is_alone && !looks_like_date(&cell(Field::Date).text);
        return (is_title || !has_date && !has_account).then_some(RowRole::Title);
    }
    // QuickBooks puts the sums of each transaction below it, without a label.
    let is_sum = !has_date && !cell(Field::Debit).is_blank() && cell(Field::Debit) == cell(Field::Credit);
    if has_account {
        // The account column can hold a label such as "Total January".
        return (is_sum && cell(Field::Account).text.to_lowercase().contains("total")).then_some(RowRole::Total);
    }
    let starts_with_total = |cell: &Cell| is_total(cell) || cell.text.to_lowercase().starts_with("total ");
    let has_label = starts_with_total(cell(Field::Date)) || !has_date && row.cells.iter().any(starts_with_total);
    (has_label || is_sum).then_some(RowRole::Total)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowRole {
    Entry,
    /// A row of a draft or a voided entry.
    Unposted,
    Total,
    Title,
}

/// Returns the role of each row. A status in an entry's first row also applies to its other rows.
pub fn classify(sheet: &Sheet, settings: &ReadSettings) -> Vec<RowRole> {
    let mut unposted_ids = HashSet::new();
    let mut is_posted = true;
    let mut roles = Vec::with_capacity(sheet.rows.len());
    for row in &sheet.rows {
        if let Some(role) = title_or_total(sheet, row) {
            roles.push(role);
            continue;
        }
        let id = identifier(sheet.cell(row, Field::Id));
        let status = sheet.cell(row, Field::Status);
        if !status.is_blank() {
            is_posted = ENTRY_STATUS.read(&status.text, settings) != Some(false);
        } else if !id.is_empty() || !sheet.cell(row, Field::Date).is_blank() {
            is_posted = !unposted_ids.contains(id);
        }
        unposted_ids.extend((!is_posted && !id.is_empty()).then_some(id));
        roles.push(if is_posted { RowRole::Entry } else { RowRole::Unposted });
    }
    roles
}
