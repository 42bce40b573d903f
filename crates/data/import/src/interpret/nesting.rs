//! Relates rows to the row of their assembly. A quantity is for one unit of that assembly, or for its whole row.

use std::collections::{BTreeMap, HashMap};

use crate::base::{Question, listed, ranges};
use crate::interpret::cells::Reader;
use crate::interpret::naming::{self, PartName};
use crate::interpret::rows::Entry;
use crate::map::evidence::HALF_CENT;
use crate::map::settings::ReadSettings;
use crate::map::{Columns, Field, PARENTS, level, pairs, programs, value_option};
use crate::notation::{Decimal, is_measure};

/// The name in `--value` for the quantity of an assembly that the rows below it are for.
const NESTED: &str = "(nested)";

/// The entries of each assembly's components, by the assembly's entry.
type Components = BTreeMap<usize, Vec<usize>>;

/// Returns the report's remark on what the quantities of a nested list are for.
pub fn basis(settings: &ReadSettings) -> &'static str {
    match settings.meaning(NESTED) {
        Some("row") => "each quantity is for the whole row of the assembly above it",
        _ => "each quantity is per unit of the assembly above it",
    }
}

/// Marks the assemblies whose components are all ignored, and makes each other quantity that of a unit or a batch.
pub fn settle(reader: &Reader<'_>, entries: &mut [Entry<'_>], product: Option<&str>) -> Result<(), Question> {
    let columns = reader.columns;
    let mut components = components(columns, entries);
    for (assembly, rows) in &mut components {
        let mut lines: Vec<usize> = rows.iter().map(|index| entries[*index].row.line).collect();
        lines.retain(|line| !reader.sheet.skipped.contains(*line));
        rows.retain(|index| entries[*index].fact.is_some());
        if let Some(fact) = entries[*assembly].fact.as_mut().filter(|_| rows.is_empty() && !lines.is_empty()) {
            fact.skip_components = Some(reader.sheet.option("--skip-rows", &ranges(&lines)));
        }
    }
    components.retain(|_, rows| !rows.is_empty());
    if columns.has_any(&[Field::Output, Field::Times]) || columns.is_chosen(Field::TotalQuantity) {
        return Ok(());
    }
    let answer = |assembly: usize| answer(reader, entries[assembly].row.line);
    let mut open = components.clone();
    // A column of totals is compared with the quantities instead.
    open.retain(|assembly, _| answer(*assembly).is_none() && !columns.has(Field::TotalQuantity));
    check(reader, entries, &open, product)?;
    components.retain(|assembly, _| answer(*assembly) == Some("row"));
    divide(entries, &components);
    Ok(())
}

/// Returns the name in `--value` for the components of the assembly in one line.
fn own_name(reader: &Reader<'_>, line: usize) -> String {
    reader.sheet.line_name(format_args!("{line} components"))
}

/// Returns what the user said that the components of the assembly in a line are for.
pub fn answer<'a>(reader: &'a Reader<'_>, line: usize) -> Option<&'a str> {
    let settings = reader.sheet.settings;
    let answer = settings.meaning(&own_name(reader, line)).or_else(|| settings.meaning(NESTED));
    answer.filter(|it| ["row", "unit"].contains(it))
}

pub fn all_rows_option() -> String {
    value_option(NESTED, "row")
}

/// Finds each entry's assembly by its position, or else as the first entry with the part that an assembly column names.
fn components(columns: &Columns, entries: &[Entry<'_>]) -> Components {
    let mut first = HashMap::new();
    for (index, entry) in entries.iter().enumerate().filter(|_| columns.has_any(PARENTS)) {
        for text in entry.fact.iter().flat_map(|fact| identifiers(&fact.part)) {
            first.entry(text).or_insert(index);
        }
    }
    let mut components = Components::new();
    let mut named = None;
    for (index, entry) in entries.iter().enumerate() {
        let own = naming::parent(columns, entry.row).ok().flatten();
        if own.is_some() || !columns.continues {
            named = own.and_then(|part| first.get(identifiers(&part).next()?).copied());
        }
        if let Some(assembly) = entry.parent.or(named).filter(|assembly| *assembly != index) {
            components.entry(assembly).or_default().push(index);
        }
    }
    components
}

fn identifiers(part: &PartName) -> impl Iterator<Item = &String> {
    [&part.id, &part.number, &part.name].into_iter().filter(|text| !text.is_empty())
}

/// Fails if the table suggests that the quantities are not for one unit of their assembly.
fn check(
    reader: &Reader<'_>,
    entries: &[Entry<'_>],
    components: &Components,
    product: Option<&str>,
) -> Result<(), Question> {
    let columns = reader.columns;
    let meanings = reader.heading(Field::Quantity).map_or(&[][..], |heading| &heading.meanings);
    let has_totals =
        meanings.iter().any(|it| it.0 == Field::TotalQuantity) || programs::has_totals(&columns.header.names);
    let has_levels = !columns.has_any(PARENTS) || columns.has(Field::Level);
    let is_top = |entry: &Entry<'_>| {
        entry.parent.is_none() && PARENTS.iter().all(|field| columns.cell(entry.row, *field).is_blank())
    };
    let tops = entries.iter().filter(|entry| entry.fact.is_some() && is_top(entry)).count();
    let mut doubtful = Vec::new();
    for (assembly, rows) in components {
        let entry = &entries[*assembly];
        let Some((fact, quantity)) = entry.fact.as_ref().zip(entry.quantity) else { continue };
        let is_multiple = |index: &usize| {
            entries[*index].quantity.and_then(|it| it.divided_by(quantity)).is_some_and(|share| share.places() == 0)
        };
        // `--product` may only be another name for it.
        let may_be_product = product.is_none_or(|name| fact.part.is_called(name))
            || level(columns.text(entry.row, Field::Level)) == Some(0)
            || rows.iter().all(is_multiple);
        let is_doubtful = has_totals
            || is_top(entry) && (tops == 1 && may_be_product || columns.has_any(PARENTS))
            || has_levels && is_measure(&fact.unit)
            || costs_like(reader, entry, rows.iter().map(|index| &entries[*index]));
        if is_doubtful && quantity != Decimal::ONE && !quantity.is_zero() {
            doubtful.push((
                fact.line,
                format!(
                    "{quantity} {} {}",
                    fact.unit,
                    if fact.part.name.is_empty() { &fact.part.number } else { &fact.part.name }
                ),
            ));
        }
    }
    if doubtful.is_empty() {
        return Ok(());
    }
    let rows = listed(doubtful.iter().map(|(line, text)| format!("{} (line {line})", text.replace("  ", " "))), ", ");
    let mut question = Question::new(format!("the components of these assemblies may be for their whole row: {rows}"));
    if !has_totals {
        let option = pairs::option(doubtful.iter().map(|it| pairs::pair(&own_name(reader, it.0), "row")));
        question = question.answer(option, "if that is true only of these assemblies; specify =unit for an exception");
    }
    Err(question
        .answer(all_rows_option(), "if that is true of every assembly in all files")
        .answer(value_option(NESTED, "unit"), "if each quantity is for one unit of its assembly"))
}

/// Returns whether the components, in the quantities of their own rows, cost as much as the assembly's whole row.
fn costs_like<'a>(reader: &Reader<'_>, assembly: &Entry<'_>, components: impl Iterator<Item = &'a Entry<'a>>) -> bool {
    let cost = |entry: &Entry<'_>| {
        let fact = entry.fact.as_ref().filter(|fact| !fact.is_line_total)?;
        let packs = entry.quantity?.approximate() / fact.price_per.map_or(1.0, Decimal::approximate);
        Some(packs * fact.price?.approximate())
    };
    let (mut sum, mut tolerance) = (0.0, 0.0);
    for entry in components {
        let Some(cost) = cost(entry) else { return false };
        sum += cost;
        tolerance += HALF_CENT;
    }
    let total = reader.figure(assembly.row, Field::LineTotal).map(Decimal::approximate).or_else(|| cost(assembly));
    total.is_some_and(|total| total > tolerance && (total - sum).abs() <= tolerance)
}

/// Divides the quantities of each assembly's components by its own, so that all rows of one assembly agree. If that
/// would require more decimal places, they become the quantities of a batch instead.
fn divide(entries: &mut [Entry<'_>], components: &Components) {
    let written: Vec<Option<Decimal>> = entries.iter().map(|entry| entry.quantity).collect();
    for (assembly, rows) in components {
        let Some(batch) = written[*assembly].filter(|quantity| !quantity.is_zero()) else { continue };
        let share = |whole: Decimal| whole.divided_by(batch).filter(|share| share.places() <= whole.places());
        let is_even = rows.iter().filter_map(|index| written[*index]).all(|whole| share(whole).is_some());
        let unit = entries[*assembly].fact.as_ref().map(|fact| fact.unit.clone()).unwrap_or_default();
        for index in rows {
            let entry = &mut entries[*index];
            entry.batch = Some((if is_even { Decimal::ONE } else { batch }, unit.clone()));
            if is_even {
                entry.quantity = entry.quantity.and_then(share);
            }
        }
    }
}
