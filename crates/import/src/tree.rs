//! Indented parts lists, nested by item number (1, 1.1, 1.2) or by level (1, 2, 2). As in CAD programs, a quantity is
//! per one unit of the parent.

use std::collections::BTreeMap;

use crate::columns::Columns;
use crate::error::FileError;
use crate::headings::Field;
use crate::naming::PartName;
use crate::table::Row;

/// Assemblies with their components. The assembly without a name is the product of the whole list.
pub type Assemblies<T> = Vec<(Option<PartName>, Vec<T>)>;

/// Groups the entries of a list by their parent assembly.
pub fn assemblies<T>(
    columns: &Columns,
    entries: Vec<(&Row, T)>,
    part_of: impl Fn(&T) -> PartName,
    has_product: bool,
) -> Result<Assemblies<T>, FileError> {
    let (rows, entries): (Vec<&Row>, Vec<T>) = entries.into_iter().unzip();
    let names: Vec<PartName> = entries.iter().map(part_of).collect();
    let mut needs: BTreeMap<Option<usize>, Vec<T>> = BTreeMap::new();
    for (need, parent) in entries.into_iter().zip(parents(columns, &rows)?) {
        needs.entry(parent).or_default().push(need);
    }
    // A single top-level part is the product itself, unless the user named another product.
    let top = needs.get(&None).map_or(0, Vec::len);
    if top == 1 && needs.len() > 1 && !has_product {
        needs.remove(&None);
    }
    Ok(needs.into_iter().map(|(parent, needs)| (parent.map(|index| names[index].clone()), needs)).collect())
}

/// Returns the index of each row's parent row.
fn parents(columns: &Columns, rows: &[&Row]) -> Result<Vec<Option<usize>>, FileError> {
    let item = |row: &Row| columns.cell(row, Field::ItemNumber).text.trim_end_matches('.').to_owned();
    let level = |row: &Row| columns.cell(row, Field::Level).text.trim_start_matches('.').to_owned();
    if rows.iter().any(|row| item(row).contains('.')) {
        return by_items(columns, rows, item);
    }
    if rows.first().is_some_and(|first| rows.iter().any(|row| level(row) != level(first))) {
        return by_levels(columns, rows, level);
    }
    let unnumbered = rows.iter().find(|row| item(row).is_empty());
    if let Some(row) = unnumbered.filter(|_| rows.iter().any(|row| !item(row).is_empty())) {
        // Some programs leave the parts of an assembly unnumbered and only indent them. The nesting of such a list
        // cannot be determined from the numbers.
        let reason =
            "is empty but other rows are numbered: number the parts of an assembly 1.1, 1.2, or remove the column";
        return Err(columns.invalid(row, Field::ItemNumber, reason));
    }
    Ok(vec![None; rows.len()])
}

fn by_items(columns: &Columns, rows: &[&Row], item: impl Fn(&Row) -> String) -> Result<Vec<Option<usize>>, FileError> {
    let mut indexes: BTreeMap<String, usize> = BTreeMap::new();
    let mut parents = Vec::with_capacity(rows.len());
    for (index, row) in rows.iter().enumerate() {
        let item = item(row);
        let wrong = |reason: String| columns.invalid(row, Field::ItemNumber, reason);
        let parent = match item.rsplit_once('.') {
            None => None,
            Some((above, _)) => {
                let parent = indexes.get(above).copied();
                Some(parent.ok_or_else(|| wrong(format!("the parent of item {item}, item {above}, is missing")))?)
            }
        };
        if indexes.insert(item.clone(), index).is_some() {
            let reason = format!("{item:?} is a duplicate; spreadsheets turn 1.10 into 1.1 unless the cell is text");
            return Err(wrong(reason));
        }
        parents.push(parent);
    }
    Ok(parents)
}

fn by_levels(
    columns: &Columns,
    rows: &[&Row],
    level: impl Fn(&Row) -> String,
) -> Result<Vec<Option<usize>>, FileError> {
    // The path from the root to the previous row, as pairs of level and row index.
    let mut above: Vec<(u32, usize)> = Vec::new();
    let mut parents = Vec::with_capacity(rows.len());
    let mut highest = None;
    for (index, row) in rows.iter().enumerate() {
        let text = level(row);
        let wrong = |reason: String| columns.invalid(row, Field::Level, reason);
        let level: u32 = text.parse().map_err(|_| wrong(format!("{text:?} is not a level")))?;
        while above.last().is_some_and(|(other, _)| *other >= level) {
            above.pop();
        }
        let expected = above.last().map_or(*highest.get_or_insert(level), |(other, _)| other + 1);
        if level != expected {
            return Err(wrong(format!("found level {level}, expected {expected}")));
        }
        parents.push(above.last().map(|(_, index)| *index));
        above.push((level, index));
    }
    Ok(parents)
}

/// Counts the reference designators in a list such as `C1, C2` or `C1-C4`. Returns `None` if there are none.
pub fn designators(text: &str) -> Option<u64> {
    let text = text.replace(" - ", "-");
    let designators = text.split([',', ';', ' ']).filter(|it| !it.is_empty());
    let count = designators.map(range).fold(0, u64::saturating_add);
    (count > 0).then_some(count)
}

fn range(text: &str) -> u64 {
    let split = |name: &str| {
        let digits = name.trim_start_matches(|letter: char| !letter.is_ascii_digit()).len();
        let (letters, number) = name.split_at(name.len() - digits);
        number.parse::<u64>().ok().map(|number| (letters.to_owned(), number))
    };
    let ends = text.split_once('-').and_then(|(first, last)| split(first).zip(split(last)));
    match ends {
        Some(((one, first), (other, last))) if one == other && !one.is_empty() && last > first => {
            (last - first).saturating_add(1)
        }
        _ => 1,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn designator_ranges_are_counted() {
        for (text, count) in [
            ("C1", Some(1)),
            ("C1, C2,C3", Some(3)),
            ("C1-C4 R1", Some(5)),
            ("J1-1", Some(1)),
            ("R1 - R3", Some(3)),
            ("C0-C18446744073709551615 R1", Some(u64::MAX)),
            (" ", None),
        ] {
            assert_eq!(designators(text), count, "{text}");
        }
    }
}
