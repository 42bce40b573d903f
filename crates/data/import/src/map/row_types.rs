//! Lists whose only structure is a column of row types, in which each assembly is followed by its parts.

use std::collections::BTreeSet;

use crate::base::Question;
use crate::map::columns::Columns;
use crate::map::headings::Field;
use crate::map::sheet::Block;
use crate::notation::vocabulary::{ASSEMBLY_TYPES, COMPONENTS, KIND_HEADINGS, folded};
use crate::notation::{in_english, mentions};
use crate::read::{Cell, Row};

fn is_assembly(cell: &Cell) -> bool {
    // `Sub` counts only alone, because `D-Sub` is a connector.
    folded(&cell.text) == "sub" || ASSEMBLY_TYPES.contains(&folded(&cell.text)) || mentions(&cell.text, &ASSEMBLY_TYPES)
}

/// Returns whether a column has one type of assembly, and otherwise only marks parts. Any further type could be
/// another level, or could describe its part.
fn has_two_levels<'a>(cells: impl Iterator<Item = &'a Cell>) -> bool {
    let (assemblies, others): (Vec<_>, Vec<_>) = cells.filter(|it| !it.is_blank()).partition(|it| is_assembly(it));
    let types: BTreeSet<String> = assemblies.iter().map(|it| folded(&it.text)).collect();
    types.len() == 1 && others.iter().all(|it| COMPONENTS.contains(&folded(&it.text)))
}

/// Returns the first assembly that other rows follow. Among further types, only a list's first row suggests a structure.
fn first_assembly<'a>(rows: &[&'a Row], column: usize) -> Option<&'a Row> {
    let index = rows.iter().position(|row| is_assembly(row.cell(column)))?;
    let has_parts = rows[index..].iter().any(|row| !is_assembly(row.cell(column)));
    (has_parts && (index == 0 || has_two_levels(rows.iter().map(|row| row.cell(column))))).then_some(rows[index])
}

/// Asks about a flat list in which a row that is typed as an assembly may head the rows below it.
pub fn question(columns: &Columns, rows: &[&Row]) -> Option<Question> {
    let unread = columns.columns(Field::Variant).chain(columns.ignored.iter().copied());
    let mut types = unread.filter(|it| mentions(&in_english(&columns.header.name(*it)), &KIND_HEADINGS));
    let (column, first) = types.find_map(|it| Some((it, first_assembly(rows, it)?)))?;
    let reason = format!("{:?} may mark an assembly of the rows below it", first.cell(column).text);
    let mut question = Question::new(reason).in_cell(first.line, &columns.header.name(column));
    if has_two_levels(rows.iter().map(|row| row.cell(column))) {
        let condition = "if each assembly has the rows up to the next one, with their quantities for one unit of it";
        question = question.answer(columns.header.assign_option(Field::Level, column), condition);
    } else {
        question.text += ". If so, add a column of levels";
    }
    Some(question.answer("--columns level=", "if the product requires every row"))
}

/// Replaces the row types with levels, if the user assigned their column to the level.
pub fn to_levels(block: &mut Block) {
    let Some(&(_, column)) = block.header.chosen.iter().find(|it| it.0 == Field::Level) else { return };
    let is_record = |row: &Row| row.line > block.header.line && row.filled().nth(1).is_some();
    if !has_two_levels(block.rows.iter().filter(|row| is_record(row)).map(|row| row.cell(column))) {
        return;
    }
    let mut is_nested = false;
    for row in block.rows.iter_mut().filter(|row| is_record(row)) {
        let cell = row.cell(column);
        is_nested |= is_assembly(cell);
        let level = if is_nested && !is_assembly(cell) { "2" } else { "1" };
        row.set(column, Cell { text: level.to_owned(), ..cell.clone() });
    }
}
