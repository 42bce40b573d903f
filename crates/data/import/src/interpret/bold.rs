//! Components whose bold names make them look like headings. The plain rows below such a component may be its parts.

use std::collections::HashSet;
use std::ops::Range;

use crate::base::{Question, lines, ranges};
use crate::interpret::bills::hash;
use crate::interpret::cells::Reader;
use crate::interpret::rows::Entry;
use crate::interpret::sections::{ASSEMBLY, NAMES, bold_name, lone_cell};
use crate::interpret::subassemblies::key;
use crate::map::{Columns, Field, Kind, PARENTS, value_option};
use crate::notation::mentions;
use crate::notation::vocabulary::TOTALS;
use crate::read::{Cell, Row};

/// A bold name, and the entries up to the next bold name or heading.
struct Group<'a> {
    row: &'a Row,
    name: &'a str,
    /// The row's own entry. A heading and an ignored component have none.
    entry: Option<usize>,
    parts: Range<usize>,
}

fn groups<'a>(reader: &Reader<'_>, rows: &'a [Row], entries: &[Entry<'_>]) -> Vec<Group<'a>> {
    let Reader { columns, sheet, .. } = reader;
    // Any other lone text may be a note.
    let is_heading = |cell: &Cell| cell.is_bold || sheet.settings.meaning(&cell.text).is_some();
    let is_start = |row: &&Row| lone_cell(row).is_some_and(is_heading) || bold_name(columns, row).is_some();
    let starts: Vec<&Row> = rows.iter().filter(is_start).collect();
    let ends = starts.iter().skip(1).map(|row| row.line).chain([usize::MAX]);
    let index = |line: usize| entries.partition_point(|entry| entry.row.line < line);
    let group = |(&row, end): (&&'a Row, usize)| {
        let entry = entries.binary_search_by_key(&row.line, |entry| entry.row.line).ok();
        let entry = entry.filter(|index| entries[*index].fact.is_some());
        Some(Group { row, name: &bold_name(columns, row)?.text, entry, parts: index(row.line + 1)..index(end) })
    };
    starts.iter().zip(ends).filter_map(group).collect()
}

/// Returns whether bold names seem to give the structure, rather than emphasis: several components have plain rows
/// below them, or one does and looks like the list's headings.
fn is_structure(columns: &Columns, groups: &[Group<'_>], components: &[&Group<'_>]) -> bool {
    const SUMMARY: [Field; 4] = [Field::ItemNumber, Field::Quantity, Field::Unit, Field::LineTotal];
    let is_summary = |column| NAMES.iter().chain(&SUMMARY).any(|field| columns.column(*field) == Some(column));
    let leaders: Vec<_> = components.iter().filter(|it| !it.parts.is_empty()).collect();
    match leaders[..] {
        [] => false,
        [only] => {
            only.row.filled().all(|it| is_summary(it.0)) && groups.iter().filter(|it| !it.parts.is_empty()).count() > 1
        }
        _ => true,
    }
}

/// Nests the rows of a flat list below the bold components that the user declared to be assemblies, and asks about the
/// undecided ones. A component in `titles` has its parts in a section of its own.
pub fn nest(
    reader: &Reader<'_>,
    rows: &[Row],
    entries: &mut [Entry<'_>],
    table: usize,
    titles: &HashSet<String>,
) -> Vec<Question> {
    let Reader { columns, sheet, .. } = reader;
    if columns.kind != Kind::Bill || columns.has_any(PARENTS) || entries.iter().any(|entry| entry.parent.is_some()) {
        return Vec::new();
    }
    let groups = groups(reader, rows, entries);
    let headings: Vec<(usize, &Cell)> = rows.iter().filter_map(|row| Some((row.line, lone_cell(row)?))).collect();
    let has_own_section = |it: &Group<'_>| {
        let enclosing = headings[..headings.partition_point(|heading| heading.0 < it.row.line)].last();
        titles.contains(&key(it.name)) && enclosing.is_none_or(|heading| key(&heading.1.text) != key(it.name))
    };
    let is_ignored_part =
        |it: &Group<'_>| matches!(reader.quantity(it.row), Ok(Some(_))) && !mentions(it.name, &TOTALS);
    let is_component = |it: &&Group<'_>| {
        lone_cell(it.row).is_none() && (it.entry.is_some() || is_ignored_part(it)) && !has_own_section(it)
    };
    let components: Vec<&Group<'_>> = groups.iter().filter(is_component).collect();
    let is_structure = is_structure(columns, &groups, &components);

    let mut questions = Vec::new();
    for (index, &&Group { row, name, entry, ref parts }) in components.iter().enumerate() {
        let next = components.get(index + 1).filter(|it| it.entry == Some(parts.start) && !it.parts.is_empty());
        let parts = &mut entries[parts.clone()];
        let part_lines: Vec<usize> = parts.iter().filter(|it| it.fact.is_some()).map(|it| it.row.line).collect();
        let question = match (sheet.settings.meaning(name), entry) {
            (Some("include"), _) => None,
            (Some(ASSEMBLY), Some(_)) if part_lines.is_empty() => Some(Question::new(format!(
                "{name:?} has no plain rows below it. Assemblies within assemblies require a column of levels"
            ))),
            (Some(ASSEMBLY), Some(parent)) => {
                for part in parts {
                    part.parent = Some(parent);
                    part.group = part.group.map(|_| hash((table, parent, part.optional)));
                }
                None
            }
            (None, _) if !is_structure => None,
            (None, _) if part_lines.is_empty() => entry.and(next).map(|next| of_outer_assembly(name, next.name)),
            (_, Some(_)) => Some(of_component(name, &part_lines)),
            (_, None) => of_ignored(reader, name, &part_lines),
        };
        questions.extend(question.map(|it| it.at(format_args!("line {}", row.line))));
    }
    questions
}

fn of_component(name: &str, part_lines: &[usize]) -> Question {
    let include = value_option(name, "include");
    Question::new(format!("{name:?} is bold, so its parts may be in {}", lines(part_lines)))
        .answer(value_option(name, ASSEMBLY), "if one unit of it is made from these parts")
        .answer(&include, "if the product requires both the component and these parts")
        .or_assuming([include])
}

fn of_outer_assembly(name: &str, next: &str) -> Question {
    let text = format!("{name:?} is bold, so {next:?} may be one of its parts. If so, add a column of levels");
    Question::new(text).answer(value_option(name, "include"), "if the rows below it are not its parts")
}

/// Asks about the rows below a component that is ignored, for example because its quantity is 0.
fn of_ignored(reader: &Reader<'_>, name: &str, part_lines: &[usize]) -> Option<Question> {
    let open: Vec<usize> = part_lines.iter().copied().filter(|line| !reader.sheet.kept.contains(*line)).collect();
    let reason = format!("may be the parts of {name:?}, which is bold and is ignored");
    Question::keep_or_skip(&reader.sheet.scope, &ranges(&open), &reason)
}
