//! Relates the rows of a nested list to their assemblies. A quantity is for one unit of its assembly, or for that whole row.

use std::collections::BTreeMap;

use crate::base::{Question, ranges};
use crate::interpret::cells::Reader;
use crate::interpret::lists::{Bill, Usage};
use crate::interpret::rows::Entry;
use crate::map::evidence::HALF_CENT;
use crate::map::{Field, value_option};
use crate::notation::{Decimal, is_measure};

/// The name in `--value` for the quantity of an assembly that the rows below it are for.
const NESTED: &str = "(nested)";

/// Returns whether the quantities below a row are for that row's whole quantity.
pub fn is_per_row(reader: &Reader<'_>) -> bool {
    reader.sheet.settings.meaning(NESTED) == Some("row") && !reader.columns.is_chosen(Field::TotalQuantity)
}

/// Fails if the table suggests that the quantities are not for one unit of their assembly. `root` is the product's entry.
pub fn check(reader: &Reader<'_>, entries: &[Entry<'_>], root: Option<usize>) -> Result<(), Question> {
    let columns = reader.columns;
    // A column of totals has already been compared with the quantities.
    if columns.has(Field::TotalQuantity) || matches!(reader.sheet.settings.meaning(NESTED), Some("unit" | "row")) {
        return Ok(());
    }
    let heading = columns.column(Field::Quantity).and_then(|column| columns.header.headings.get(column));
    let has_totals = heading.is_some_and(|it| it.meanings.iter().any(|meaning| meaning.0 == Field::TotalQuantity));
    let mut components = vec![Vec::new(); entries.len()];
    for entry in entries.iter().filter(|entry| entry.fact.is_some()) {
        entry.parent.into_iter().for_each(|parent| components[parent].push(entry));
    }
    for (index, (entry, components)) in entries.iter().zip(&components).enumerate().filter(|it| !it.1.1.is_empty()) {
        let Some((fact, quantity)) = entry.fact.as_ref().zip(entry.quantity) else { continue };
        let is_doubtful =
            has_totals || root == Some(index) || is_measure(&fact.unit) || costs_like(reader, entry, components);
        if is_doubtful && quantity != Decimal::ONE && !quantity.is_zero() {
            let amount = format!("{quantity} {}", fact.unit);
            let reason = format!("has the quantity {}, and the rows below it may be for all of that", amount.trim());
            return Err(Question::of_part(fact.line, &fact.part.name, reason)
                .answer(value_option(NESTED, "row"), "if each quantity is for the whole row of its assembly")
                .answer(value_option(NESTED, "unit"), "if each quantity is for one unit of its assembly"));
        }
    }
    Ok(())
}

/// Returns whether the components, in the quantities of their own rows, cost as much as the assembly's whole row.
fn costs_like(reader: &Reader<'_>, assembly: &Entry<'_>, components: &[&Entry<'_>]) -> bool {
    let cost = |entry: &Entry<'_>| {
        let fact = entry.fact.as_ref().filter(|fact| !fact.is_line_total)?;
        let packs = entry.quantity?.approximate() / fact.price_per.map_or(1.0, Decimal::approximate);
        Some(packs * fact.price?.approximate())
    };
    let total = reader.figure(assembly.row, Field::LineTotal).map(Decimal::approximate).or_else(|| cost(assembly));
    let sum: Option<f64> = components.iter().map(|entry| cost(entry)).sum();
    let tolerance: f64 = components.iter().map(|_| HALF_CENT).sum();
    total.zip(sum).is_some_and(|(total, sum)| total > tolerance && (total - sum).abs() <= tolerance)
}

/// Marks the assemblies whose components are all ignored.
pub fn mark_emptied(reader: &Reader<'_>, entries: &mut [Entry<'_>]) {
    let mut lines: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for entry in entries.iter() {
        entry.parent.into_iter().for_each(|parent| lines.entry(parent).or_default().push(entry.row.line));
    }
    for parent in entries.iter().filter(|entry| entry.fact.is_some()).filter_map(|entry| entry.parent) {
        lines.remove(&parent);
    }
    for (parent, lines) in lines {
        if let Some(fact) = &mut entries[parent].fact {
            fact.skip_components = Some(reader.sheet.option("--skip-rows", &ranges(&lines)));
        }
    }
}

/// Makes a bill whose quantities are for `batch` units. It stays a bill for one unit if the quantities divide evenly,
/// so that rows with different quantities of one assembly agree.
pub fn for_batch(bill: &mut Bill, batch: Decimal) {
    let divide = |it: &Usage| it.quantity.divided_by(batch).filter(|share| share.places() <= it.quantity.places());
    match bill.needs.iter().map(divide).collect::<Option<Vec<_>>>() {
        Some(shares) => bill.needs.iter_mut().zip(shares).for_each(|(usage, share)| usage.quantity = share),
        None => bill.output = batch,
    }
}
