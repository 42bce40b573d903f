//! Components whose bold names make them look like headings. The rows below such a component may be its parts.

use crate::base::{Question, lines, ranges};
use crate::interpret::cells::Reader;
use crate::interpret::rows::Entry;
use crate::map::{Field, Kind, PARENTS, value_option};
use crate::read::Row;

/// The fields of a row that only summarizes an assembly.
const SUMMARY: [Field; 6] =
    [Field::ItemNumber, Field::Number, Field::Name, Field::Quantity, Field::Unit, Field::LineTotal];

/// The rows below a heading.
pub struct Span<'a> {
    pub heading: &'a str,
    /// The line of the heading.
    pub line: usize,
    /// The first line after the rows.
    pub end: usize,
}

/// Returns the bold components of a flat list that are followed by plain ones, each with the rows up to the next bold
/// name or heading. Bold is only emphasis unless several rows use it in that way, and one of them has no details.
pub fn spans<'a>(reader: &Reader<'_>, rows: &'a [Row], entries: &[Entry<'_>], headings: &[Span<'_>]) -> Vec<Span<'a>> {
    let columns = reader.columns;
    if columns.kind != Kind::Bill || columns.has_any(PARENTS) || entries.iter().any(|entry| entry.parent.is_some()) {
        return Vec::new();
    }
    let name = |row: &'a Row| columns.cell(row, Field::Name);
    let is_bold = |row: &'a Row| name(row).is_bold && !name(row).is_blank();
    let is_entry = |row: &Row| entries.binary_search_by_key(&row.line, |it| it.row.line).is_ok();
    let pairs = rows.iter().zip(rows.iter().skip(1));
    let leaders: Vec<&Row> =
        pairs.filter(|(row, next)| is_bold(row) && !is_bold(next) && is_entry(next)).map(|it| it.0).collect();

    let is_unused = |row: &Row| matches!(reader.quantity(row), Ok(Some(quantity)) if quantity.value.is_zero());
    let components = || leaders.iter().filter(|row| row.filled().count() > 1 && (is_entry(row) || is_unused(row)));
    let is_summary =
        |row: &Row| row.filled().all(|it| SUMMARY.iter().any(|field| columns.column(*field) == Some(it.0)));
    let is_declared = |row: &'a Row| reader.sheet.settings.meaning(&name(row).text) == Some("assembly");
    let is_structure = leaders.len() > 1 && components().any(|row| is_summary(row));

    let mut ends: Vec<usize> = rows.iter().filter(|row| is_bold(row)).map(|row| row.line).collect();
    ends.extend(headings.iter().map(|heading| heading.line));
    ends.sort_unstable();
    let span = |row: &'a Row| {
        let end = ends.get(ends.partition_point(|line| *line <= row.line)).copied().unwrap_or(usize::MAX);
        Span { heading: &name(row).text, line: row.line, end }
    };
    components().filter(|row| is_structure || is_declared(row)).map(|row| span(row)).collect()
}

pub fn question(name: &str, part_lines: &[usize]) -> Question {
    let include = value_option(name, "include");
    Question::new(format!("{name:?} is bold, so its parts may be in {}", lines(part_lines)))
        .answer(value_option(name, "assembly"), "if one unit of it is made from these parts")
        .answer(&include, "if the product requires both the component and these parts")
        .or_assuming([include])
}

/// Asks about the rows below a component with quantity 0.
pub fn of_unused(reader: &Reader<'_>, name: &str, part_lines: &[usize]) -> Option<Question> {
    let open: Vec<usize> = part_lines.iter().copied().filter(|line| !reader.sheet.kept.contains(*line)).collect();
    let reason = format!("may be the parts of {name:?}, which is bold and has quantity 0");
    Question::keep_or_skip(&reader.sheet.scope, &ranges(&open), &reason)
}
