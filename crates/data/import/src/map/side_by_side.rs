//! Finds tables that are next to each other, so that no part is paired with a quantity of another table.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::base::{CELLS_MAX, LineRemarks, Question, too_many_cells};
use crate::map::evidence::Values;
use crate::map::header::{self, Header};
use crate::map::headings::{Field, IDENTITY};
use crate::map::sheet::{Block, Sheet};
use crate::notation::vocabulary::NOT_IDENTIFYING;
use crate::notation::{mentions, plain};
use crate::read::{Cell, Row};

/// The maximum number of tables side by side.
const TABLES_MAX: usize = 8;
/// The maximum number of columns that are tried as the first column of a table.
const STARTS_MAX: usize = 32;

/// Returns the range of columns of each table. A new table begins at a column in `starts` if `is_list` accepts both the
/// columns to its left and the remaining columns.
fn spans(
    width: usize,
    starts: impl Iterator<Item = usize>,
    is_list: impl Fn(Range<usize>) -> bool,
) -> Vec<Range<usize>> {
    let (mut spans, mut start) = (Vec::new(), 0);
    for next in starts.take(STARTS_MAX) {
        if spans.len() + 1 < TABLES_MAX && is_list(start..next) && is_list(next..width) {
            spans.push(start..next);
            start = next;
        }
    }
    spans.push(start..width);
    spans
}

/// Returns whether a column repeats the first heading of the header.
fn repeats_first_heading(header: &Header, column: usize) -> bool {
    let Some(first) = header.names.iter().position(|name| !name.is_empty()) else { return false };
    column > first && header.names.get(column).is_some_and(|name| plain(name) == plain(&header.names[first]))
}

/// Returns a row with only the cells in `span`. They keep their positions, by which options can refer to them.
fn slice(row: &Row, span: &Range<usize>) -> Row {
    let cell = |column: usize| if column < span.start { Cell::default() } else { row.cell(column).clone() };
    Row { line: row.line, cells: (0..span.end.min(row.cells.len())).map(cell).collect(), is_hidden: row.is_hidden }
}

/// Splits a block whose header has several sets of part and quantity headings. The block stays whole if the user
/// assigned a part or quantity column by position.
pub fn split(sheet: &Sheet<'_>, mut block: Block) -> Result<Vec<Block>, Question> {
    if block.header.line == 0 {
        dismiss_other_tables(&mut block);
    }
    let header = &block.header;
    let is_fixed = sheet.settings.columns.0.iter().any(|(field, wanted)| {
        (IDENTITY.contains(field) || *field == Field::Quantity) && header::position(wanted).is_some()
    });
    if is_fixed || header.program.is_some() || !sheet.kind.has_quantities() {
        return Ok(vec![block]);
    }
    let names = &header.names;
    let whole = header.row();
    let read = |span: &Range<usize>| Header::read(&slice(&whole, span), sheet.kind, sheet.settings);
    let is_list = |span: Range<usize>| {
        let header = read(&span);
        let fields = || header.fields().map(|it| it.0);
        fields().any(|field| field == Field::Quantity)
            && fields().any(|field| [Field::Name, Field::Number, Field::Value, Field::Description].contains(&field))
    };
    let starts = (1..names.len()).filter(|column| {
        !names[*column].is_empty() && (names[*column - 1].is_empty() || repeats_first_heading(header, *column))
    });
    let width = block.rows.iter().map(|row| row.cells.len()).fold(names.len(), usize::max);
    let spans = spans(width, starts, is_list);
    if spans.len() == 1 {
        return Ok(vec![block]);
    }
    if block.rows.iter().map(|row| row.cells.len()).sum::<usize>().saturating_mul(spans.len()) > CELLS_MAX {
        return Err(too_many_cells());
    }
    let table = |span: &Range<usize>| Block {
        header: read(span),
        rows: block.rows.iter().map(|row| slice(row, span)).filter(|row| !row.is_blank()).collect(),
        remarks: LineRemarks::default(),
        is_side_by_side: true,
    };
    let mut tables: Vec<Block> = spans.iter().map(table).collect();
    tables[0].remarks = block.remarks;
    Ok(tables)
}

/// Returns the columns of each table by their values, for rows whose headings are not recognized.
pub fn by_values(header: &Header, rows: &[&Row]) -> Vec<Range<usize>> {
    let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
    let all = || (0..width).map(|column| Values { rows, column });
    let is_dense = |values: Values<'_>| values.cells().count() * 4 > rows.len();
    let is_name = |values: Values<'_>| {
        is_dense(values)
            && values.most(|cell| cell.text.contains(char::is_alphabetic) && !cell.text.contains("://"))
            && values.cells().map(|cell| &cell.text).collect::<BTreeSet<_>>().len() * 2 > values.cells().count()
    };
    let is_count = |values: Values<'_>| {
        is_dense(values) && values.are_counts() && !mentions(&header.name(values.column), &NOT_IDENTIFYING)
    };
    let (names, counts): (Vec<bool>, Vec<bool>) = all().map(|values| (is_name(values), is_count(values))).unzip();
    // The first and the last filled column of each row. If one table is longer than its neighbour, its extra rows begin
    // or end at the boundary between the two.
    let firsts: BTreeSet<usize> = rows.iter().filter_map(|row| Some(row.filled().next()?.0)).collect();
    let lasts: BTreeSet<usize> = rows.iter().filter_map(|row| Some(row.filled().last()?.0)).collect();
    let starts = (1..width).filter(|&column| {
        let is_apart =
            !is_dense(Values { rows, column: column - 1 }) || firsts.contains(&column) || lasts.contains(&(column - 1));
        (names[column] || counts[column]) && (is_apart || repeats_first_heading(header, column))
    });
    spans(width, starts, |span| names[span.clone()].contains(&true) && counts[span].contains(&true))
}

/// Without headers, the user chooses among tables that are side by side by assigning the columns of one.
fn dismiss_other_tables(block: &mut Block) {
    let rows: Vec<&Row> = block.rows.iter().collect();
    for span in by_values(&block.header, &rows) {
        if !block.header.chosen.iter().any(|(_, column)| span.contains(column)) {
            block.header.dismissed.extend(span);
        }
    }
}
