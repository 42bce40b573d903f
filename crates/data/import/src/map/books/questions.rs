//! Accounts for every populated column of a chart of accounts or a journal, and returns the questions that remain.

use crate::base::question::Question;
use crate::base::report::{argument, ranges};
use crate::map::books::columns::find_all;
use crate::map::books::headings::{AMOUNT_FIELDS, Field, JOURNAL};
use crate::map::books::sheet::{Sheet, is_total};
use crate::map::evidence::Values;
use crate::map::settings::ReadSettings;
use crate::map::shape::{Shape, column_question, is_harmless_heading};
use crate::map::values::{ENTRY_STATUS, SIDE};
use crate::notation::vocabulary::{HARMLESS, HARMLESS_IN_BOOKS, HARMLESS_IN_CHARTS, OFFERS, UNPOSTED, folded, text};
use crate::read::table::{Cell, Row};

/// Returns the questions about a chart of accounts. Only an opening balance could be lost from it.
pub fn of_chart(sheet: &Sheet, settings: &ReadSettings) -> Vec<Question> {
    let rows: Vec<&Row> = sheet.rows.iter().collect();
    let mut questions = Vec::new();
    for (name, values) in unread(sheet, &rows, settings) {
        if Shape::of(&name, values) == Shape::Numbers
            && !is_harmless_heading(&name, &[&HARMLESS, &HARMLESS_IN_BOOKS, &HARMLESS_IN_CHARTS])
        {
            let question = column_question(&name, values)
                .answer(ignore_option(&name, values), "if it holds no opening balances, or the journal has them too");
            questions.push(question.in_file(sheet.path.display()));
        }
    }
    questions
}

/// Returns the questions about a journal's columns, its statuses and sides, and its hidden rows.
pub fn of_journal(sheet: &Sheet, settings: &ReadSettings) -> Vec<Question> {
    let identifying = [Field::Account, Field::DebitAccount, Field::Date];
    let is_entry = |row: &&Row| {
        row.filled().nth(1).is_some()
            && identifying.iter().any(|it| !sheet.cell(row, *it).is_blank())
            && !row.cells.iter().any(is_total)
    };
    let rows: Vec<&Row> = sheet.rows.iter().filter(is_entry).collect();
    let mut questions: Vec<Question> =
        unread(sheet, &rows, settings).filter_map(|(name, values)| of_column(sheet, &name, values)).collect();
    for (field, meanings) in [(Field::Status, &ENTRY_STATUS), (Field::Side, &SIDE)] {
        for column in sheet.columns.of(field) {
            questions.extend(meanings.questions(sheet.heading(field), Values { rows: &rows, column }, settings));
        }
    }
    let concealed = rows.iter().filter(|row| row.is_hidden || row.cells.iter().any(|cell| cell.is_struck));
    let lines = ranges(&concealed.map(|row| row.line).filter(|line| !sheet.kept.contains(*line)).collect::<Vec<_>>());
    if !lines.is_empty() {
        questions.push(keep_or_skip(format!("lines {lines} are hidden or struck out"), &lines));
    }
    questions.into_iter().map(|question| question.in_file(sheet.path.display())).collect()
}

fn keep_or_skip(text: String, lines: &str) -> Question {
    Question::new(text)
        .answer(format!("--keep-rows {lines}"), "if these rows count")
        .answer(format!("--skip-rows {lines}"), "if they do not")
}

/// Returns the headings and values of the columns that are neither read nor ignored by the user.
fn unread<'a>(
    sheet: &Sheet,
    rows: &'a [&'a Row],
    settings: &ReadSettings,
) -> impl Iterator<Item = (String, Values<'a>)> {
    let ignored = find_all(&sheet.header, &settings.ignored_columns);
    let columns =
        sheet.unread_columns().into_iter().filter(move |it| !ignored.contains(it) && !sheet.overridden.contains(it));
    columns.map(move |column| (sheet.header.cell(column).text.clone(), Values { rows, column }))
}

fn reference(name: &str, values: Values<'_>) -> String {
    if name.is_empty() || name.contains(',') { format!("#{}", values.column + 1) } else { name.to_owned() }
}

fn ignore_option(name: &str, values: Values<'_>) -> String {
    format!("--ignore-columns {}", argument(&reference(name, values)))
}

/// Returns whether a column only repeats the amounts, with or without their signs.
fn repeats_amounts(sheet: &Sheet, values: Values<'_>) -> bool {
    let digits = |cell: &Cell| cell.text.replace(|it: char| !it.is_numeric(), "").trim_matches('0').to_owned();
    values.rows.iter().all(|row| {
        let own = digits(row.cell(values.column));
        own.is_empty() || AMOUNT_FIELDS.iter().any(|field| digits(sheet.cell(row, *field)) == own)
    })
}

fn of_column(sheet: &Sheet, name: &str, values: Values<'_>) -> Option<Question> {
    let excludes_rows = values.cells().any(|cell| UNPOSTED.contains(&folded(&cell.text)));
    let has_sides = !sheet.columns.has(Field::Debit)
        && !sheet.columns.has(Field::Side)
        && values.all(|cell| SIDE.read(&cell.text, &ReadSettings::default()).is_some());
    let is_signed = || values.rows.iter().any(|row| sheet.cell(row, Field::Amount).text.contains(['-', '(']));
    let offers: &[&str] = match () {
        () if excludes_rows => &["status"],
        () if has_sides && !is_signed() => &["side"],
        () if is_harmless_heading(name, &[&HARMLESS, &HARMLESS_IN_BOOKS]) => return None,
        () if sheet.columns.fields.iter().any(|(_, column)| values.equal(*column)) => return None,
        () if values.all(|cell| ["*", "!"].contains(&cell.text.as_str())) => return None,
        () => match Shape::of(name, values) {
            Shape::Inert | Shape::Text | Shape::Codes => return None,
            Shape::Numbers if repeats_amounts(sheet, values) => return None,
            Shape::Numbers => &["id", "balance", "foreign-amount", "account-code"],
            Shape::Dates => &["date"],
            Shape::Flags => &["status"],
            Shape::Labels | Shape::Units | Shape::References => &["status", "currency", "id", "memo"],
        },
    };
    let mut question = column_question(&reference(name, values), values);
    let is_open = |offer: &&&str| {
        offers.len() == 1 || JOURNAL.fields.iter().any(|it| it.1 == **offer && !sheet.columns.has(it.0))
    };
    for field in offers.iter().filter(is_open).filter(|_| !name.is_empty()) {
        let option = argument(&format!("{field}={}", name.replace(',', " ")));
        question =
            question.answer(format!("--columns {option}"), format!("if it holds {}", text(&OFFERS["books"][*field])));
    }
    Some(question.answer(ignore_option(name, values), "if every row is correct without it"))
}
