//! Sections and tables whose heading names a component that is listed elsewhere. Their rows may be the parts of that
//! component, which a flat import would count twice.

use std::collections::{BTreeMap, HashMap, HashSet};

use crate::base::{LineRemarks, Question, lines};
use crate::interpret::bills::{hash, usage};
use crate::interpret::cells::Reader;
use crate::interpret::lists::{Bill, Usage};
use crate::interpret::rows::Entry;
use crate::interpret::sections::{ASSEMBLY, NEW_ASSEMBLY, is_new_assembly, lone_cell};
use crate::map::{Field, Kind, PARENTS, is_number, value_option};
use crate::notation::vocabulary::ASSEMBLY_LABELS;
use crate::notation::words;
use crate::read::Row;

/// The index of a table, and of an entry in that table.
type Position = (usize, usize);

/// The entries that belong to each component.
#[derive(Debug, Default)]
pub struct Subassemblies(BTreeMap<Position, Vec<Position>>);

/// Normalizes a heading or a name: `2. Unit B parts` becomes `unitb`.
pub fn key(text: &str) -> String {
    let name = text.split_once(". ").filter(|it| it.0.parse::<u8>().is_ok()).map_or(text, |it| it.1);
    words(name).filter(|word| !ASSEMBLY_LABELS.contains(word)).collect()
}

/// Returns the keys of the texts that are alone in their rows, as headings are.
pub fn titles<'a>(rows: impl Iterator<Item = &'a Row>) -> HashSet<String> {
    rows.filter_map(lone_cell).map(|cell| key(&cell.text)).collect()
}

/// Returns the keys by which a heading can refer to an entry's part.
fn keys(reader: &Reader<'_>, entry: &Entry<'_>) -> Vec<String> {
    let Some(fact) = entry.fact.as_ref().filter(|_| reader.columns.kind == Kind::Bill) else { return Vec::new() };
    let [name, value] = [Field::Name, Field::Value].map(|field| reader.columns.text(entry.row, field));
    [name, value, &fact.part.name, &fact.part.number].into_iter().map(key).filter(|it| !it.is_empty()).collect()
}

/// Returns the line and the text of each heading of a table without an assembly column.
fn headings<'a>(reader: &Reader<'_>, rows: &'a [Row], entries: &[Entry<'_>]) -> Vec<(usize, &'a str)> {
    if reader.columns.kind != Kind::Bill || reader.columns.has_any(PARENTS) {
        return Vec::new();
    }
    rows.iter()
        .filter(|row| row.filled().count() == 1)
        .filter(|row| {
            is_new_assembly(row, reader.sheet.settings)
                || entries.binary_search_by_key(&row.line, |it| it.row.line).is_err()
        })
        .filter_map(|row| row.filled().find(|it| !is_number(it.1)).map(|it| (row.line, it.1.text.as_str())))
        .filter(|(_, text)| text.contains(char::is_alphanumeric))
        .collect()
}

fn question(heading: &str, part_lines: &[usize], is_unique: bool) -> Question {
    let mut question =
        Question::new(format!("{heading:?} is also a component, whose parts may be in {}", lines(part_lines)));
    if is_unique {
        question = question.answer(value_option(heading, ASSEMBLY), "if one unit of it is made from these parts");
    } else {
        question.text += ". Several components have that name, so an assembly requires its part number as the heading";
    }
    let include = value_option(heading, "include");
    question
        .answer(value_option(heading, "exclude"), "if it is purchased complete")
        .answer(&include, "if the product requires both the component and these parts")
        .or_assuming([include])
}

impl Subassemblies {
    /// Regroups the sections that the user declared to be assemblies, and asks about the undecided ones.
    pub fn find(
        tables: &[(&Reader<'_>, &[Row])],
        entries: &mut [Vec<Entry<'_>>],
        remarks: &mut [LineRemarks],
        questions: &mut Vec<Question>,
    ) -> Self {
        let mut found = Self::default();
        let headings: Vec<_> = tables.iter().zip(&*entries).map(|(it, own)| headings(it.0, it.1, own)).collect();
        if headings.iter().all(Vec::is_empty) {
            return found;
        }
        let components = components(tables, entries);
        for (table, ((reader, _), headings)) in tables.iter().zip(headings).enumerate() {
            let ends = headings.iter().skip(1).map(|it| it.0).chain([usize::MAX]);
            for (&(line, heading), end) in headings.iter().zip(ends) {
                let (own, name) = (&mut entries[table], key(heading));
                let [start, end] = [line + 1, end].map(|line| own.partition_point(|it| it.row.line < line));
                let parts: Vec<usize> =
                    (start..end).filter(|it| own[*it].parent.is_none() && own[*it].group.is_some()).collect();
                // A heading that names one of its own rows is a category.
                let component =
                    components.get(&name).filter(|_| parts.iter().all(|it| !keys(reader, &own[*it]).contains(&name)));
                let own_row = start.checked_sub(1).filter(|it| own[*it].row.line == line).map(|it| ((table, it), true));
                let question = match (reader.sheet.settings.meaning(heading), own_row.as_ref().or(component)) {
                    _ if parts.is_empty() => continue,
                    (Some(ASSEMBLY | NEW_ASSEMBLY), Some(&(component, true))) => {
                        for index in parts {
                            own[index].group = Some(hash((component, own[index].optional)));
                            remarks[table].add(own[index].row.line, format!("part of the assembly {heading:?}"));
                            found.0.entry(component).or_default().push((table, index));
                        }
                        continue;
                    }
                    (Some(ASSEMBLY), None) => {
                        Question::new(format!("{heading:?} names no component of another section"))
                            .answer(value_option(heading, NEW_ASSEMBLY), "if the product requires one unit of it")
                    }
                    (Some("exclude"), Some(_)) => {
                        format!("{heading:?} cannot exclude rows while it is in --skip-rows or --keep-rows").into()
                    }
                    (Some("include"), _) | (_, None) => continue,
                    (_, Some(&(_, is_unique))) => {
                        question(heading, &Vec::from_iter(parts.iter().map(|it| own[*it].row.line)), is_unique)
                    }
                };
                questions.push(Question::at(question, format_args!("line {line}")));
            }
        }
        found
    }

    /// Returns the bills of materials of the components, and removes their lines from the product.
    pub fn extract(self, entries: &mut [Vec<Entry<'_>>]) -> Vec<Bill> {
        let bill = |((table, index), parts): (Position, Vec<Position>)| {
            let product = entries[table][index].fact.as_ref()?.part.clone();
            let mut needs: Vec<Usage> = Vec::new();
            for (table, index) in parts {
                needs.extend(usage(&entries[table][index]));
                entries[table][index].group = None;
            }
            Some(Bill::for_one(product, needs))
        };
        self.0.into_iter().filter_map(bill).collect()
    }
}

/// Returns the first entry with each key, and whether all entries with that key have the same part.
fn components(tables: &[(&Reader<'_>, &[Row])], entries: &[Vec<Entry<'_>>]) -> HashMap<String, (Position, bool)> {
    let part = |(table, index): Position| entries[table][index].fact.as_ref().map(|fact| &fact.part);
    let mut components = HashMap::new();
    for (table, (reader, _)) in tables.iter().enumerate() {
        for (index, entry) in entries[table].iter().enumerate() {
            for name in keys(reader, entry) {
                let (first, is_unique) = components.entry(name).or_insert(((table, index), true));
                *is_unique &= part(*first) == part((table, index));
            }
        }
    }
    components
}
