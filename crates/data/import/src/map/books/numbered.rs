//! Journals with one row per transaction and numbered columns per posting: `Account 1`, `Amount 1`, `Account 2`.

use std::collections::BTreeMap;

use crate::base::{CELLS_MAX, Question, too_many_cells};
use crate::map::books::columns::{Mapping, assign};
use crate::map::books::headings::{Field, JOURNAL};
use crate::read::{Cell, Row, Table};

/// Converts such a table, whose first row must be its header, to one row per posting. Leaves any other table unchanged.
pub fn unfold(table: &mut Table, mapping: &Mapping) -> Result<(), Question> {
    let Some((original, rows)) = table.rows.split_first() else { return Ok(()) };
    let mut header = original.clone();
    let mut first_columns = BTreeMap::new();
    // The columns of each posting, each with the column to which its cell moves.
    let mut postings: BTreeMap<u8, Vec<(usize, usize)>> = BTreeMap::new();
    for (column, cell) in original.filled() {
        let stem = cell.text.trim_end_matches(|letter: char| letter.is_ascii_digit());
        let Ok(number) = cell.text[stem.len()..].parse() else { continue };
        let target = *first_columns.entry(stem).or_insert(column);
        header.set(column, Cell::text(if target == column { stem.trim_end_matches([' ', '_']) } else { "" }));
        postings.entry(number).or_default().push((column, target));
    }
    let fields = assign(&header, &JOURNAL, mapping, &[]);
    let columns = [Field::Date, Field::Account, Field::Amount].map(|field| fields.iter().find(|it| it.0 == field));
    let [Some(&(_, date)), Some(&(_, account)), Some(&(_, amount))] = columns else { return Ok(()) };
    let is_posting = |moves: &Vec<(usize, usize)>| {
        [date, account, amount].map(|target| moves.iter().filter(|it| it.1 == target).count()) == [0, 1, 1]
    };
    if postings.len() < 2 || !postings.values().all(is_posting) {
        return Ok(());
    }
    if rows.iter().map(|row| row.cells.len().max(header.cells.len()) * postings.len()).sum::<usize>() > CELLS_MAX {
        return Err(too_many_cells());
    }
    let rows = rows.iter().flat_map(|row| split(row, &postings, date));
    table.rows = std::iter::once(header).chain(rows).collect();
    Ok(())
}

/// Returns a row for each posting. Only the first has the date, which starts the transaction.
fn split(row: &Row, postings: &BTreeMap<u8, Vec<(usize, usize)>>, date: usize) -> Vec<Row> {
    let mut shared = row.clone();
    postings.values().flatten().for_each(|it| shared.set(it.0, Cell::default()));
    let mut rows = Vec::new();
    for moves in postings.values().filter(|moves| moves.iter().any(|it| !row.cell(it.0).is_blank())) {
        let mut posting = shared.clone();
        moves.iter().for_each(|&(source, target)| posting.set(target, row.cell(source).clone()));
        rows.push(posting);
        shared.set(date, Cell::default());
    }
    if rows.is_empty() { vec![shared] } else { rows }
}
