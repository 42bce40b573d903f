//! The rows of a parts list that stop an import, and the questions about them.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::report::LISTED_MAX;
use crate::base::{Answer, Question, argument, counted, ranges};
use crate::interpret::cells::{EXPIRY, Invalid, Reader};
use crate::interpret::naming::other_name;
use crate::map::pairs;
use crate::map::sheet::NEGATIVE;
use crate::map::{Field, IDENTITY, Kind, is_number, value_option};
use crate::notation::dates::end_of_month;
use crate::notation::numbers::without_excess_places;
use crate::notation::{units, words};
use crate::read::{Cell, Row};

/// The answer that imports a doubtful row. [`row_questions`] adds the lines.
pub const KEEP_ROWS: &str = "--keep-rows";
/// The condition for keeping a row that has only a name.
pub const IF_PART: &str = "if the row is a part; also specify --missing-quantity 1, or 0 if there is none";

/// The answer that replaces an unreadable cell. It has placeholders, so [`row_questions`] moves it into the text.
const REPLACE_VALUE: &str = "--value TEXT=NUMBER";
/// The number of decimal places in an assumed replacement.
const ASSUMED_PLACES: u32 = 6;
/// The answers to an ambiguous number and to an ambiguous date.
const NOTATIONS: [[(&str, &str); 2]; 2] = [
    [("--decimal point", "if 1,234 is a whole number"), ("--decimal comma", "if 1.234 is a whole number")],
    [("--date-order dmy", "if the day comes first"), ("--date-order mdy", "if the month comes first")],
];

/// Returns the question about an invalid cell. `first_name` is the first line that names a part.
pub fn cell_question(reader: &Reader<'_>, row: &Row, (field, reason): Invalid, first_name: usize) -> Question {
    let columns = reader.columns;
    let header = &columns.header;
    let notation = NOTATIONS.into_iter().find(|it| reason.contains(&format!("specify {}", it[0].0)));
    let mut question = columns.invalid(row, field, reason);
    if let Some(answers) = notation {
        return answers.into_iter().fold(question, |question, (option, condition)| question.answer(option, condition));
    }
    if field == Field::Unit {
        let option = value_option(columns.text(row, field), "pack");
        return question.answer(option, "if the quantity counts such packs; or name another unit, such as pcs");
    }
    let cell = columns.cell(row, field);
    if (columns.kind, field) == (Kind::Stock, Field::Quantity) && cell.is_negative() {
        return question.answer(value_option(NEGATIVE, "0"), "if none is in stock");
    }
    if field == Field::Expiry && end_of_month(&cell.text, true).is_some() {
        question = question.answer(value_option(EXPIRY, "month"), "if each has a month and a year, and no day");
    } else if field.is_figure() || IDENTITY.contains(&field) && cell.is_converted() {
        // The next pass assumes a replacement, because a skipped row would escape the later checks.
        let text = &cell.text;
        let mut numbers = text.split(|it: char| !it.is_ascii_digit() && it != '.').map(|it| it.trim_matches('.'));
        let number = numbers.find(|it| it.parse().is_ok_and(|value: f64| value > 0.0)).unwrap_or("1");
        let is_required = field == Field::Quantity || !field.is_figure();
        let replacement = if is_required { without_excess_places(number, ASSUMED_PLACES) } else { String::new() };
        question = question.answer(REPLACE_VALUE, "").assuming(pairs::pair(text, &replacement));
    }
    let Some(column) = columns.column(field).filter(|_| field != reader.quantity_field()) else { return question };
    if field == Field::Loss && reader.figure(row, field).is_some() {
        return question
            .answer(header.assign_option(Field::LossFraction, column), "if 0.05 means 5%")
            .answer(header.assign_option(Field::Loss, column), "if 5 means 5%");
    }
    if field == Field::Blocked && reader.figure(row, field).is_some() {
        return question
            .answer(header.assign_option(Field::BlockedQuantity, column), "if the quantity includes this stock")
            .answer(header.assign_option(Field::BlockedExtra, column), "if it does not");
    }
    if !IDENTITY.contains(&field) {
        return question
            .answer(header.ignore_option(column), format!("to import all rows without their {}", field.name()));
    }
    if row.cell(column).is_blank() && !columns.text(row, Field::Designators).is_empty() {
        question = question.answer(KEEP_ROWS, "to name each such part after its designators");
    } else if columns.text(row, field).is_empty() && !other_name(columns, row).is_empty() {
        question.text += &format!(" (the row has {:?})", other_name(columns, row));
        question = question.answer(KEEP_ROWS, "to name each such part after that text");
    }
    // The row may name its part in a column that was not recognized, or be another size of the part above it.
    let is_name = |column: &&usize| is_text(row.cell(**column)) && !row.cell(**column).text.contains("://");
    let is_unnamed = !columns.has(Field::Name) && columns.text(row, field).is_empty();
    if let Some(name) = columns.possible_names.iter().chain(&columns.unknown).find(is_name).filter(|_| is_unnamed) {
        question.answer(header.assign_option(Field::Name, *name), "if that column names the parts")
    } else if column < header.names.len() && row.line > first_name && row.cell(column).is_blank() {
        let option = format!("--fill-down {}", argument(&header.reference(column)));
        question.answer(option, "if an empty cell repeats the cell above")
    } else {
        question
    }
}

/// Checks for cells to the right of the header's last column. In a worksheet they can be remarks, but in a text
/// file they indicate a stray separator.
pub fn check_width(reader: &Reader<'_>, rows: &[Row], row: &Row) -> Result<(), Question> {
    let header = &reader.columns.header;
    let is_known = |column: usize| {
        column < header.names.len()
            || header.dismissed.contains(&column)
            || header.chosen.iter().any(|it| it.1 == column)
    };
    if reader.sheet.separator.is_none() || header.line == 0 || row.filled().all(|it| is_known(it.0)) {
        return Ok(());
    }
    let extra: BTreeSet<_> = rows.iter().flat_map(Row::filled).map(|it| it.0).filter(|it| !is_known(*it)).collect();
    let positions: Vec<_> = extra.into_iter().map(|column| header.reference(column)).collect();
    let ignore = format!("--ignore-columns '{}'", positions.join(","));
    Err(row.too_wide(header.names.len()).answer(ignore, "if the further fields are notes"))
}

/// Returns the question about a row without a readable quantity. Its text continues the line number.
pub fn quantity_question(reader: &Reader<'_>, row: &Row, reason: &str) -> Question {
    let columns = reader.columns;
    let field = reader.quantity_field();
    let mut question = Question::new(format!(", {}: {reason}", columns.name(field)));
    let is_stray =
        |column: &usize| columns.header.names.get(*column).is_none_or(String::is_empty) && is_number(row.cell(*column));
    if let Some(next) = columns.column(Field::Quantity).map(|column| column + 1).filter(is_stray) {
        let option = value_option(&reader.sheet.line_name(row.line), &row.cell(next).text);
        return question.answer(option, "if the next cell holds its quantity");
    }
    if columns.kind == Kind::Stock {
        question = question.answer("--missing-quantity 0", "if none is in stock");
    }
    let other = value_option(&reader.sheet.line_name("N"), "QUANTITY");
    question.answer("--missing-quantity 1", format!("if each is one piece; {other} sets another quantity"))
}

/// Returns whether a cell holds words, rather than a number, a price or a unit.
pub fn is_text(cell: &Cell) -> bool {
    let is_amount = cell.has_digit() && {
        let rest = cell.text.trim_matches(|letter: char| !letter.is_alphabetic());
        rest.is_empty()
            || units::is_known(rest)
            || crate::notation::currencies::of_price(rest).is_some() && !rest.contains(' ')
    };
    cell.text.contains(char::is_alphabetic)
        && !is_amount
        && !units::is_known(&cell.text)
        && !words::is_formula_error(&cell.text)
}

/// Joins the questions about lines that have the same answers, and offers to skip these lines.
pub fn row_questions(problems: &[(usize, Question)], scope: &str) -> Vec<Question> {
    let mut groups: BTreeMap<&[Answer], Vec<(usize, &Question)>> = BTreeMap::new();
    for (line, question) in problems {
        groups.entry(&question.answers).or_default().push((*line, question));
    }
    let mut questions = Vec::new();
    for (answers, problems) in groups {
        let lines = argument(&format!("{scope}{}", ranges(&Vec::from_iter(problems.iter().map(|it| it.0)))));
        let skip = format!("--skip-rows {lines}");
        let mut question = Question::new(counted(problems.iter().map(|it| &it.1.text)));
        for Answer { option, condition } in answers {
            if option == REPLACE_VALUE {
                question.text += &format!(". {option} replaces the text of such a cell, and --value TEXT= empties it");
                let pairs = BTreeSet::from_iter(problems.iter().filter_map(|it| it.1.assumption.as_deref()));
                let pairs = Vec::from_iter(pairs);
                if problems.len() > LISTED_MAX {
                    let texts = pairs.iter().filter_map(|pair| pairs::parse(pair)).flatten().map(|it| it.0);
                    let texts = Vec::from_iter(texts);
                    question.text += &format!(". The texts are {texts:?}");
                }
                question = question.assuming(format!("--value {}", pairs.join(";"))).or_assuming([skip.clone()]);
                continue;
            }
            let option = if option == KEEP_ROWS { format!("{option} {lines}") } else { option.clone() };
            question = question.answer(option, condition);
        }
        // Keeping these rows would only repeat the question about their quantities.
        if matches!(answers, [only] if only.condition == IF_PART) {
            question = question.assuming(&skip);
        }
        questions.push(question.answer(skip, "if these rows do not count, and do not affect the others"));
    }
    questions
}
