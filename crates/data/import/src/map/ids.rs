//! Numeric ids that a data tool wrote as decimals. It does so in a column with empty cells, so one file can have both
//! `717` and `717.0` for a part.

use std::collections::HashSet;

use crate::map::columns::Columns;
use crate::map::evidence::whole;
use crate::map::headings::{Field, PARENTS};
use crate::read::Row;

/// Removes the `.0` from a column in which all ids have it, if another column has some of them without it.
pub fn align(columns: &Columns, rows: &mut [Row]) {
    let fields = PARENTS.iter().chain(&[Field::Number, Field::Name]).filter(|_| columns.has_any(PARENTS));
    let named: Vec<usize> = fields.filter_map(|field| columns.column(*field)).collect();
    let all: HashSet<String> = rows.iter().flat_map(|row| named.iter().map(|it| row.cell(*it).text.clone())).collect();
    for column in named {
        let cells = rows.iter_mut().filter_map(|row| row.cells.get_mut(column));
        let ids: Vec<&mut String> = cells.map(|cell| &mut cell.text).filter(|text| whole(text).is_some()).collect();
        let stems: Option<Vec<&str>> = ids.iter().map(|id| id.strip_suffix(".0")).collect();
        if stems.is_some_and(|stems| stems.iter().any(|stem| all.contains(*stem))) {
            ids.into_iter().for_each(|id| id.truncate(id.len() - ".0".len()));
        }
    }
}
