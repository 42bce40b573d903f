//! Rows without a date that follow a balanced entry. Accounting programs continue the entry that way, but handwritten
//! journals omit the date of a day's further entries.

use std::collections::HashSet;

use crate::base::{ImportError, Question, lines};
use crate::interpret::books::legs::Posting;
use crate::map::books::{Field, RowRole, Sheet};
use crate::map::{ReadSettings, value_option};
use crate::read::Row;

/// The name in `--value` for these rows.
pub const UNDATED: &str = "(undated)";

/// An entry without an id that balances before its last row.
pub struct Compound<'a> {
    pub rows: &'a [&'a Row],
    pub postings: &'a [Posting],
    /// The index of the row and of the posting that start each further balanced part.
    pub starts: Vec<(usize, usize)>,
}

/// Fails if the user separates the undated entries, and one of them could follow an entry that is not imported. It would
/// get the status of that entry, or the date of an earlier one.
pub fn check_separable(sheet: &Sheet, roles: &[RowRole], settings: &ReadSettings) -> Result<(), ImportError> {
    let unposted = sheet.rows.iter().zip(roles).filter(|it| *it.1 == RowRole::Unposted).map(|it| it.0);
    let mut omitted = unposted.chain(&sheet.skipped_rows).filter(|row| sheet.cell(row, Field::Date).has_digit());
    let Some(row) = omitted.next().filter(|_| settings.meaning(UNDATED) == Some("separate")) else { return Ok(()) };
    let reason = "this entry is not imported, so (undated)=separate cannot date later ones: give each entry its date";
    Err(sheet.invalid_line(row.line, reason))
}

/// Asks about the parts that may be entries of their own.
pub fn question<'a>(sheet: &Sheet, roles: &[RowRole], entries: impl Iterator<Item = Compound<'a>>) -> Option<Question> {
    let has_entry_totals = roles.iter().filter(|role| **role == RowRole::Total).count() > 1;
    let mut doubtful = Vec::new();
    for entry in entries {
        let may_be_several = !has_entry_totals && entry.cancels_postings();
        let is_start = |index: &usize| {
            let previous = entry.rows[index - 1];
            let row = entry.rows[*index];
            let is_apart = previous.line + 1 < row.line && previous.cells.iter().all(|cell| !cell.is_multiline);
            is_apart || may_be_several || !has_entry_totals && has_own_number(sheet, entry.rows, row)
        };
        doubtful.extend(entry.starts.iter().map(|it| it.0).filter(is_start).map(|index| entry.rows[index].line));
    }
    (!doubtful.is_empty()).then(|| {
        Question::new("the row has no date, and the rows above it balance")
            .answer(value_option(UNDATED, "separate"), "if each such row starts another transaction of that day")
            .answer(value_option(UNDATED, "merge"), "if it continues the transaction, or an earlier import read it so")
            .at(lines(&doubtful))
    })
}

impl Compound<'_> {
    /// Returns whether one part debits an account that another credits. One transaction would show only the difference.
    fn cancels_postings(&self) -> bool {
        let mut earlier = HashSet::new();
        let mut start = 0;
        self.starts.iter().map(|it| it.1).chain([self.postings.len()]).any(|end| {
            let part = &self.postings[std::mem::replace(&mut start, end)..end];
            let cancels = part.iter().any(|it| earlier.contains(&(it.account, it.asset, it.amount < 0)));
            earlier.extend(part.iter().map(|it| (it.account, it.asset, it.amount > 0)));
            cancels
        })
    }
}

/// Returns whether a row has another number than the first row of its entry, and the second row has no third one.
fn has_own_number(sheet: &Sheet, rows: &[&Row], row: &Row) -> bool {
    let [first, second, ..] = rows else { return false };
    let mut columns = [Field::Voucher, Field::Reference].into_iter().flat_map(|it| sheet.columns.of(it));
    columns.any(|column| {
        let differs =
            |other: &Row| other.cell(column).has_digit() && other.cell(column).text != first.cell(column).text;
        differs(row) && !differs(second)
    })
}
