//! Components whose bold names make them look like headings. The plain rows below such a component may be its parts.

use std::collections::HashSet;
use std::ops::Range;

use crate::base::{Question, lines, ranges};
use crate::interpret::bills::hash;
use crate::interpret::cells::Reader;
use crate::interpret::rows::Entry;
use crate::interpret::sections::{ASSEMBLY, NAMES, NEW_ASSEMBLY, bold_name, lone_cell, name_cell};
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

/// Returns the text in `--value` that makes a heading end a bold component's parts. The heading keeps its own meaning.
fn end_key(heading: &str) -> String {
    format!("{heading} (end)")
}

fn groups<'a>(reader: &Reader<'_>, rows: &'a [Row], entries: &[Entry<'_>]) -> Vec<Group<'a>> {
    let Reader { columns, sheet, .. } = reader;
    // Any other lone text may be a note.
    let is_declared_end = |cell: &Cell| sheet.settings.meaning(&end_key(&cell.text)) == Some("yes");
    let is_heading =
        |cell: &Cell| cell.is_bold || is_declared_end(cell) || sheet.settings.meaning(&cell.text).is_some();
    let mut starts: Vec<&Row> = Vec::new();
    // If a heading directly follows a bold component, it and the later headings subdivide that component's parts.
    let (mut follows_component, mut is_subdivided) = (false, false);
    for row in rows {
        let heading = lone_cell(row).filter(|cell| is_heading(cell));
        let is_component = lone_cell(row).is_none() && bold_name(columns, row).is_some();
        let meaning = heading.and_then(|cell| sheet.settings.meaning(&cell.text));
        let is_end = heading.is_some_and(is_declared_end) || matches!(meaning, Some(ASSEMBLY | NEW_ASSEMBLY));
        is_subdivided = (is_subdivided || follows_component && heading.is_some()) && !is_component && !is_end;
        starts.extend((is_component || heading.is_some() && !is_subdivided).then_some(row));
        follows_component = is_component;
    }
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
/// below them, or one does and looks like the list's headings or directly follows another.
fn is_structure(columns: &Columns, rows: &[Row], groups: &[Group<'_>], components: &[&Group<'_>]) -> bool {
    const SUMMARY: [Field; 4] = [Field::ItemNumber, Field::Quantity, Field::Unit, Field::LineTotal];
    let is_summary = |column| NAMES.iter().chain(&SUMMARY).any(|field| columns.column(*field) == Some(column));
    let leaders: Vec<_> = components.iter().filter(|it| !it.parts.is_empty()).collect();
    match leaders[..] {
        [] => false,
        [only] => {
            let next_row = rows.get(rows.partition_point(|row| row.line <= only.row.line));
            let has_headings = groups.iter().filter(|it| !it.parts.is_empty()).count() > 1
                || next_row.and_then(lone_cell).is_some_and(|cell| cell.is_bold);
            let follows_another = components.iter().any(|it| only.entry == Some(it.parts.start));
            only.row.filled().all(|it| is_summary(it.0)) && (has_headings || follows_another)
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
    if reader.columns.kind != Kind::Bill || reader.columns.has_any(PARENTS) {
        return Vec::new();
    }
    let is_flat = entries.iter().all(|entry| entry.parent.is_none());
    let mut questions = if is_flat { nest_flat(reader, rows, entries, table, titles) } else { Vec::new() };
    questions.extend(of_empty_assemblies(reader, entries, titles));
    questions
}

/// Returns a question for each declared assembly that has no parts, because ignoring its option would flatten the list.
fn of_empty_assemblies(reader: &Reader<'_>, entries: &[Entry<'_>], titles: &HashSet<String>) -> Vec<Question> {
    let name_of = |entry: &Entry<'_>| name_cell(reader.columns, entry.row).map(|name| name.text.clone());
    let parents = entries.iter().filter_map(|entry| name_of(&entries[entry.parent?]));
    let assemblies: HashSet<String> = parents.map(|name| key(&name)).collect();
    let question = |entry: &Entry<'_>| {
        let name = name_of(entry).filter(|name| reader.sheet.settings.meaning(name) == Some(ASSEMBLY))?;
        let line = entry.row.line;
        let text = format!(
            "line {line}: {name:?} is declared an assembly, but is not a bold component above plain rows in a flat list. \
             Nest its parts in a column of levels, or remove the option"
        );
        let has_parts = assemblies.contains(&key(&name)) || titles.contains(&key(&name));
        let keep = reader.sheet.option("--keep-rows", &line.to_string());
        let question = Question::new(text).answer(keep, "if another file or worksheet lists its parts");
        (!has_parts && !reader.sheet.kept.contains(line)).then_some(question)
    };
    entries.iter().filter(|entry| entry.fact.is_some()).filter_map(question).collect()
}

fn nest_flat(
    reader: &Reader<'_>,
    rows: &[Row],
    entries: &mut [Entry<'_>],
    table: usize,
    titles: &HashSet<String>,
) -> Vec<Question> {
    let Reader { columns, sheet, .. } = reader;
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
    let is_structure = is_structure(columns, rows, &groups, &components);

    let mut questions = Vec::new();
    for (index, &&Group { row, name, entry, ref parts }) in components.iter().enumerate() {
        let next = components.get(index + 1).filter(|it| it.entry == Some(parts.start) && !it.parts.is_empty());
        // The user may have skipped the parts of an ignored component.
        let next = next.filter(|next| entry.is_some() || next.row.line == row.line + 1);
        let parts = &mut entries[parts.clone()];
        let part_lines: Vec<usize> = parts.iter().filter(|it| it.fact.is_some()).map(|it| it.row.line).collect();
        let question = match (sheet.settings.meaning(name), entry) {
            (Some("include"), _) => None,
            (Some(ASSEMBLY), Some(parent)) => {
                for part in parts {
                    part.parent = Some(parent);
                    part.group = part.group.map(|_| hash((table, parent, part.optional)));
                }
                None
            }
            (None, _) if !is_structure => None,
            (None, _) if part_lines.is_empty() => next.map(|next| of_outer_assembly(name, next.name)),
            (_, Some(_)) => {
                let after = |line: usize| headings.partition_point(|heading| heading.0 < line);
                let inner = part_lines.first().zip(part_lines.last()).map(|(first, last)| after(*first)..after(*last));
                let heading = inner.and_then(|inner| headings[inner].first());
                // Each alternative costs a pass over the files.
                let alternative = questions.is_empty().then(|| value_option(name, "include"));
                Some(of_component(name, &part_lines, heading.map(|it| it.1)).or_assuming(alternative))
            }
            (_, None) => of_ignored(reader, name, &part_lines),
        };
        questions.extend(question.map(|it| it.at(format_args!("line {}", row.line))));
    }
    questions
}

/// `heading` is the first lone text between the parts.
fn of_component(name: &str, part_lines: &[usize], heading: Option<&Cell>) -> Question {
    let end = heading
        .map(|it| format!(". If they end at a heading, name it as in {}", value_option(&end_key(&it.text), "yes")));
    Question::new(format!("{name:?} is bold, so its parts may be in {}{}", lines(part_lines), end.unwrap_or_default()))
        .answer(value_option(name, ASSEMBLY), "if one unit of it is made from these parts")
        .answer(value_option(name, "include"), "if the product requires both the component and these parts")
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
