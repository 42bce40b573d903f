//! Accounts for every populated column of a chart of accounts or a journal, and returns the questions that remain.

use crate::base::question::Question;
use crate::base::report::{argument, listed, ranges};
use crate::map::books::columns::find_all;
use crate::map::books::headings::{AMOUNT_FIELDS, Field, JOURNAL};
use crate::map::books::options::BooksOptions;
use crate::map::books::roles::{entry_rows, status_rows};
use crate::map::books::sheet::Sheet;
use crate::map::evidence::{Values, whole};
use crate::map::settings::ReadSettings;
use crate::map::shape::{Shape, column_question, is_harmless_heading, or_ignore};
use crate::map::values::{ENTRY_STATUS, SIDE, date_advice};
use crate::notation::currencies;
use crate::notation::vocabulary::{
    APPROVALS, HARMLESS, HARMLESS_IN_BOOKS, HARMLESS_IN_CHARTS, NON_POSTING, OFFERS, SCALES, UNPOSTED, folded, text,
};
use crate::notation::words::mentions;
use crate::read::table::{Cell, Row};

/// Returns the questions about a chart of accounts. Only an opening balance could be lost from it.
pub fn of_chart(sheet: &Sheet, settings: &ReadSettings) -> Vec<Question> {
    let rows: Vec<&Row> = sheet.rows.iter().collect();
    let mut questions = Vec::new();
    for (name, values) in unread(sheet, &rows, settings) {
        if !sheet.metadata.contains(&values.column)
            && shape_of(&name, values) == Shape::Numbers
            && !is_harmless_heading(&name, &[&HARMLESS, &HARMLESS_IN_BOOKS, &HARMLESS_IN_CHARTS])
        {
            let question = column_question(&name, values)
                .answer(ignore_option(&name, values), "if it holds no opening balances, or the journal has them too");
            questions.push(question.at(sheet.path.display()));
        }
    }
    questions
}

/// Returns the questions about a journal's columns, its statuses and sides, and its hidden rows.
pub fn of_journal(sheet: &Sheet, options: &BooksOptions) -> Vec<Question> {
    let settings = &options.reading;
    let rows = entry_rows(sheet);
    let mut questions: Vec<Question> = sheet.titles.iter().filter_map(|row| of_title(row, options)).collect();
    questions.extend(unread(sheet, &rows, settings).filter_map(|(name, it)| of_column(sheet, &name, it, settings)));
    for (field, meanings) in [(Field::Status, &ENTRY_STATUS), (Field::Side, &SIDE)] {
        for column in sheet.columns.of(field) {
            let values = Values { rows: &status_rows(sheet, &rows, column), column };
            questions.extend(meanings.questions(&sheet.header.cell(column).text, values, settings));
        }
    }
    let concealed = rows.iter().filter(|row| row.is_hidden || row.cells.iter().any(|cell| cell.is_struck));
    let lines = ranges(&concealed.map(|row| row.line).filter(|line| !sheet.kept.contains(*line)).collect::<Vec<_>>());
    if !lines.is_empty() {
        questions.push(keep_or_skip(format!("lines {lines} are hidden or struck out"), &lines));
    }
    questions.into_iter().map(|question| question.at(sheet.path.display())).collect()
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

/// Asks about a title that scales the amounts or gives them another currency.
fn of_title(row: &Row, options: &BooksOptions) -> Option<Question> {
    let title = listed(row.filled().map(|(_, cell)| &cell.text), " ");
    let named = ["in ", "In ", "Currency"].iter().find_map(|word| currencies::in_heading(title.split_once(word)?.1));
    let is_foreign = named.zip(options.currency.as_ref()).is_some_and(|(codes, own)| !currencies::includes(codes, own));
    let text = format!("line {}: {title:?} may change all amounts. Write them in full, and check --currency", row.line);
    let question = Question::new(text).answer(format!("--skip-rows {}", row.line), "if the title does not apply");
    (is_foreign || mentions(&title, &SCALES)).then_some(question)
}

/// In books, a number of any length can be an amount, unless its heading calls it a reference.
fn shape_of(name: &str, values: Values<'_>) -> Shape {
    match Shape::of(name, values) {
        Shape::Codes | Shape::Labels if values.most(|cell| whole(&cell.text).is_some()) => Shape::Numbers,
        shape => shape,
    }
}

fn of_column(sheet: &Sheet, name: &str, values: Values<'_>, settings: &ReadSettings) -> Option<Question> {
    // A note that the postings of an entry repeat counts once.
    let mut entries = values.rows.to_vec();
    entries.dedup_by_key(|row| [sheet.cell(row, Field::Id), sheet.cell(row, Field::Date), row.cell(values.column)]);
    let shape = match shape_of(name, values) {
        Shape::Labels if Shape::of(name, Values { rows: &entries, ..values }) == Shape::Text => Shape::Text,
        shape => shape,
    };
    let excludes_rows =
        values.cells().map(|cell| folded(&cell.text)).any(|it| UNPOSTED.contains(&it) || NON_POSTING.contains(&it))
            || matches!(shape, Shape::Flags | Shape::Labels) && mentions(name, &UNPOSTED)
            || shape == Shape::Flags && mentions(name, &APPROVALS);
    let has_sides = !sheet.columns.has(Field::Debit)
        && !sheet.columns.has(Field::Side)
        && values.all(|cell| SIDE.read(&cell.text, &ReadSettings::default()).is_some());
    let is_signed = || values.rows.iter().any(|row| sheet.cell(row, Field::Amount).text.contains(['-', '(']));
    let offers: &[&str] = match () {
        () if excludes_rows => &["status"],
        () if has_sides && !is_signed() => &["side"],
        () if is_harmless_heading(name, &[&HARMLESS, &HARMLESS_IN_BOOKS]) => return None,
        () if sheet.columns.fields.iter().any(|(_, column)| values.equal(*column)) => return None,
        () if sheet.metadata.contains(&values.column) => return None,
        () => match shape {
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
        offers.len() == 1
            || **offer == "status"
            || JOURNAL.fields.iter().any(|it| it.1 == **offer && !sheet.columns.has(it.0))
    };
    for field in offers.iter().filter(is_open).filter(|_| !name.is_empty()) {
        let option = argument(&format!("{field}={}", name.replace(',', " ")));
        let advice = match *field {
            "status" => ENTRY_STATUS.preview(values, settings),
            "date" => date_advice(values, settings).to_owned(),
            _ => String::new(),
        };
        let condition = format!("if it holds {}{advice}", text(&OFFERS["books"][*field]));
        question = question.answer(format!("--columns {option}"), condition);
    }
    // Without its sides, no entry balances.
    let sides = question.assumption.clone().filter(|_| offers == ["side"]);
    let ignore = ignore_option(name, values);
    Some(or_ignore(question, ignore.clone()).assuming(sides.unwrap_or(ignore)))
}
