//! A spreadsheet that expects the month first converts `5/12/2025` to 12 May, and leaves `29/11/2025` as text. The same
//! happens the other way round.

use crate::base::{ImportError, Question};
use crate::map::books::headings::Field;
use crate::map::books::sheet::Sheet;
use crate::map::settings::ReadSettings;
use crate::map::values::value_option;
use crate::notation::readings;
use crate::read::table::Kind;
use crate::read::{Cell, Row};

/// The name in `--value` for the dates that a spreadsheet has converted.
const DATES: &str = "(dates)";
const MONTHS: u32 = 12;

fn numbers(cell: &Cell) -> Vec<u32> {
    cell.text.split(['-', '/', '.', ' ', 'T']).map_while(|text| text.parse().ok()).take(3).collect()
}

/// Returns the text of a date cell with its day and month swapped, if that is a date too.
fn swapped(cell: &Cell) -> Option<String> {
    let [year, month, day @ ..=MONTHS] = numbers(cell)[..] else { return None };
    Some(format!("{year}-{day:02}-{month:02}"))
}

/// Returns whether the user requests a swap. Asks if all date cells could be swapped, and no date that remained text could.
pub fn is_requested(sheet: &Sheet, settings: &ReadSettings) -> Result<bool, ImportError> {
    let Some(column) = sheet.columns.of(Field::Date).next() else { return Ok(false) };
    let converted = || sheet.rows.iter().filter(|row| row.cell(column).kind == Kind::Date);
    let changes = |row: &&Row| swapped(row.cell(column)).is_some_and(|text| !row.cell(column).text.starts_with(&text));
    let Some(example) = converted().find(changes) else { return Ok(false) };
    let cells = sheet.rows.iter().map(|row| row.cell(column));
    let mut texts = cells.filter(|cell| cell.kind == Kind::Text && !readings(&cell.text, None).is_empty()).peekable();
    let is_mixed = texts.peek().is_some()
        && texts.all(|cell| matches!(numbers(cell)[..], [first @ ..=31, second, _] if first.max(second) > MONTHS))
        && converted().all(|row| swapped(row.cell(column)).is_some());
    if !is_mixed {
        return Ok(false);
    }
    match settings.meaning(DATES) {
        Some("keep") => Ok(false),
        Some("swap") => Ok(true),
        _ => {
            let text = &example.cell(column).text;
            let question = Question::new(format!("only the days above 12 are text, so the spreadsheet may have swapped the day and the month of dates such as {text}"))
                .answer(value_option(DATES, "swap"), "to swap them back")
                .answer(value_option(DATES, "keep"), "if they are correct");
            Err(sheet.invalid(example, Field::Date, question))
        }
    }
}

/// Swaps the day and the month of every date cell.
pub fn swap(sheet: &mut Sheet) {
    let column = sheet.columns.of(Field::Date).next().expect("a journal has dates");
    for cell in sheet.rows.iter_mut().filter_map(|row| row.cells.get_mut(column)).filter(|it| it.kind == Kind::Date) {
        cell.text = swapped(cell).expect("every date cell can be swapped");
    }
}
