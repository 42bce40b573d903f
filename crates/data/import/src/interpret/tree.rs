//! Nested parts lists, by item number (1, 1.1, 1.2), by level (1, 2, 2) or by indentation. As in CAD programs, a
//! quantity is per one unit of the parent.

use std::collections::BTreeMap;

use crate::base::Question;
use crate::map::{Columns, Field, IDENTITY, is_position, level, position};
use crate::read::Row;

fn item(columns: &Columns, row: &Row, field: Field) -> String {
    position(&columns.cell(row, field).text)
}

/// Returns whether the level is given by the indentation of a column that names the part.
fn is_indented(columns: &Columns) -> bool {
    columns.has(Field::Level) && IDENTITY.iter().any(|field| columns.column(*field) == columns.column(Field::Level))
}

/// Returns whether a row has a level or an item number.
pub fn has_position(columns: &Columns, row: &Row) -> bool {
    let is_item = |field| is_position(&columns.cell(row, field).text);
    let cell = columns.cell(row, Field::Level);
    level(&cell.text).is_some()
        || is_item(Field::Level)
        || is_item(Field::ItemNumber)
        || is_indented(columns) && !cell.is_blank()
}

/// Returns whether the first row encloses all the others.
pub fn is_root(columns: &Columns, rows: &[Row]) -> bool {
    let positioned = rows.iter().enumerate().filter(|(index, row)| *index == 0 || has_position(columns, row));
    let rows: Vec<&Row> = positioned.map(|it| it.1).collect();
    rows.len() > 1 && parents(columns, &rows).is_ok_and(|parents| parents[1..].iter().all(Option::is_some))
}

/// Returns the field that places a row below the previous one.
pub fn nesting_field(columns: &Columns, upper: &Row, lower: &Row) -> Option<Field> {
    let depth = |row| level(&columns.cell(row, Field::Level).text);
    if depth(upper).is_some() && depth(upper) < depth(lower) {
        return Some(Field::Level);
    }
    let is_child = |field: &Field| item(columns, lower, *field) == item(columns, upper, *field) + ".1";
    [Field::Level, Field::ItemNumber].into_iter().find(is_child).filter(|_| has_position(columns, upper))
}

/// Returns the index of each row's parent row.
pub fn parents(columns: &Columns, rows: &[&Row]) -> Result<Vec<Option<usize>>, Question> {
    let invalid = |field: Field| {
        move |(row, reason): (&Row, String)| {
            let ignore = columns.ignore_option(field);
            columns
                .invalid(row, field, format!("{reason}. Correct it, or specify {ignore} to read a flat list"))
                .assuming(ignore)
        }
    };
    let has_levels = rows.iter().all(|row| level(&columns.cell(row, Field::Level).text).is_some());
    let is_dotted = |field| rows.iter().any(|row| item(columns, row, field).contains('.'));
    if is_indented(columns) {
        let indents = rows.iter().map(|row| u32::from(columns.cell(row, Field::Level).indent));
        return Ok(by_depths(indents));
    }
    if is_dotted(Field::ItemNumber) {
        return by_items(columns, rows, Field::ItemNumber).map_err(invalid(Field::ItemNumber));
    }
    if is_dotted(Field::Level)
        && !has_levels
        && rows.iter().all(|row| !columns.cell(row, Field::Level).text.starts_with('.'))
    {
        return by_items(columns, rows, Field::Level).map_err(invalid(Field::Level));
    }
    let text = |row: &Row| columns.cell(row, Field::Level).text.clone();
    if rows.first().is_some_and(|first| rows.iter().any(|row| text(row) != text(first))) {
        return by_levels(columns, rows).map_err(invalid(Field::Level));
    }
    let is_numbered = |row: &&&Row| !item(columns, row, Field::ItemNumber).is_empty();
    match rows.iter().find(|row| !is_numbered(row)).filter(|_| rows.iter().any(|row| is_numbered(&row))) {
        // Some programs leave the parts of an assembly unnumbered and only indent them. The nesting of such a list
        // cannot be determined from the numbers.
        Some(row) => {
            let reason = "is empty but other rows are numbered: number the parts of an assembly 1.1, 1.2".to_owned();
            Err(invalid(Field::ItemNumber)((row, reason)))
        }
        None => Ok(vec![None; rows.len()]),
    }
}

type Parents<'a> = Result<Vec<Option<usize>>, (&'a Row, String)>;

fn by_items<'a>(columns: &Columns, rows: &[&'a Row], field: Field) -> Parents<'a> {
    let mut indexes: BTreeMap<String, usize> = BTreeMap::new();
    let mut parents = Vec::with_capacity(rows.len());
    for (index, row) in rows.iter().enumerate() {
        let item = item(columns, row, field);
        let missing = |above| (*row, format!("the parent of item {item}, item {above}, is missing"));
        let parent = match item.rsplit_once('.') {
            _ if item.is_empty() && index > 0 => return Err((row, "is empty but other rows are numbered".to_owned())),
            // An item 0 or an unnumbered first row is the product.
            None => indexes.get("0").or(indexes.get("")).copied(),
            Some((above, _)) => Some(*indexes.get(above).ok_or_else(|| missing(above))?),
        };
        if indexes.insert(item.clone(), index).is_some() {
            let reason = format!("{item:?} is a duplicate; spreadsheets turn 1.10 into 1.1 unless the cell is text");
            return Err((row, reason));
        }
        parents.push(parent);
    }
    Ok(parents)
}

fn by_levels<'a>(columns: &Columns, rows: &[&'a Row]) -> Parents<'a> {
    let mut levels: Vec<u32> = Vec::with_capacity(rows.len());
    for row in rows {
        let text = &columns.cell(row, Field::Level).text;
        let level = level(text).ok_or_else(|| (*row, format!("{text:?} is not a level such as 2, ..2 or L2")))?;
        let (least, most) = (levels.first().map_or(level, |it| *it), levels.last().map_or(level, |it| it + 1));
        if !(least..=most).contains(&level) {
            return Err((row, format!("found level {level}, expected {}", level.clamp(least, most))));
        }
        levels.push(level);
    }
    Ok(by_depths(levels.into_iter()))
}

/// Makes each row a part of the nearest row above it that is less deep.
fn by_depths(depths: impl Iterator<Item = u32>) -> Vec<Option<usize>> {
    // The path from the root to the previous row, as pairs of depth and row index.
    let mut path: Vec<(u32, usize)> = Vec::new();
    let parent = |(index, depth): (usize, u32)| {
        path.truncate(path.partition_point(|(other, _)| *other < depth));
        let parent = path.last().map(|(_, index)| *index);
        path.push((depth, index));
        parent
    };
    depths.enumerate().map(parent).collect()
}
