//! The rows of a parts list that stop an import, and the questions about them.

use std::collections::BTreeMap;

use crate::base::question::Question;
use crate::base::report::{argument, listed, ranges};
use crate::interpret::cells::Reader;
use crate::map::headings::{Field, IDENTITY};
use crate::map::sheet::Sheet;
use crate::notation::{units, words};
use crate::read::table::{Cell, Row};

/// The command-line options that the error message suggests for a row that stops the import.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Remedy {
    Skip,
    /// Other options, each with the condition under which it is correct.
    SkipOr(Vec<(String, &'static str)>),
    SkipOrKeep,
    SkipOrQuantity,
}

/// A row that stops the import.
#[derive(Debug)]
pub struct Problem {
    pub line: usize,
    pub reason: String,
    pub remedy: Remedy,
}

/// Returns the options to suggest for an invalid cell. `first_name` is the first line that names a part.
pub fn remedy(reader: &Reader<'_>, row: &Row, field: Field, first_name: usize) -> Remedy {
    let columns = reader.columns;
    if let Some(column) = columns.column(field).filter(|_| field == Field::Loss && reader.figure(row, field).is_some())
    {
        let assign = |field| columns.header.assign_option(field, column);
        return Remedy::SkipOr(vec![
            (assign(Field::LossFraction), "if 0.05 means 5%"),
            (assign(Field::Loss), "if 5 means 5%"),
        ]);
    }
    if !IDENTITY.contains(&field) {
        return if field == reader.quantity_field() {
            Remedy::Skip
        } else {
            Remedy::SkipOr(vec![(columns.ignore_option(field), "if every row is correct without that column")])
        };
    }
    // The row may name its part in a column that was not recognized.
    let is_name = |column: &&usize| is_text(row.cell(**column)) && !row.cell(**column).text.contains("://");
    let name = columns
        .unknown
        .iter()
        .find(is_name)
        .filter(|_| !columns.has(Field::Name) && columns.text(row, field).is_empty());
    // Or it may be another size of the part above it.
    let fill_down = || {
        let column = columns.column(field).filter(|column| *column < columns.header.names.len())?;
        let heading = argument(&columns.header.reference(column));
        (row.line > first_name && row.cell(column).is_blank())
            .then(|| (format!("--fill-down {heading}"), "if an empty cell repeats the cell above"))
    };
    let option =
        name.map(|column| (columns.header.assign_option(Field::Name, *column), "if that column names the parts"));
    option.or_else(fill_down).map_or(Remedy::Skip, |answer| Remedy::SkipOr(vec![answer]))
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

/// Returns one question for all rows that have the same remedy.
pub fn row_questions(problems: &[Problem], sheet: &Sheet<'_>) -> Vec<Question> {
    let mut groups: BTreeMap<&Remedy, Vec<&Problem>> = BTreeMap::new();
    for problem in problems {
        groups.entry(&problem.remedy).or_default().push(problem);
    }
    let mut questions = Vec::new();
    for (remedy, problems) in groups {
        let lines = ranges(&problems.iter().map(|problem| problem.line).collect::<Vec<_>>());
        let question = Question::new(listed(problems.iter().map(|problem| &problem.reason), "; "));
        let question = match remedy {
            Remedy::Skip => question,
            Remedy::SkipOr(answers) => answers.iter().fold(question, |question, it| question.answer(&it.0, it.1)),
            Remedy::SkipOrKeep => question.answer(sheet.option("--keep-rows", &lines), "if these rows count"),
            Remedy::SkipOrQuantity => question.answer("--missing-quantity 1", "if each is one piece"),
        };
        questions.push(question.answer(sheet.option("--skip-rows", &lines), "if these rows do not count"));
    }
    questions
}
