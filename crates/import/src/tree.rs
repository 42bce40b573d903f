//! Lists of parts that stand below each other: by item numbers (1, 1.1, 1.2) or by levels (1, 2, 2). What a part needs
//! is counted for one of it, as CAD programs do.

use std::collections::BTreeMap;

use crate::columns::Columns;
use crate::error::FileError;
use crate::headings::Field;
use crate::naming::PartName;
use crate::table::Row;

/// Assemblies with what they need. The one without a name is what the whole list makes.
pub type Assemblies<T> = Vec<(Option<PartName>, Vec<T>)>;

/// What each assembly of a list needs.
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
    // One part above all others is the product itself, unless another is named.
    let top = needs.get(&None).map_or(0, Vec::len);
    if top == 1 && needs.len() > 1 && !has_product {
        needs.remove(&None);
    }
    Ok(needs.into_iter().map(|(parent, needs)| (parent.map(|place| names[place].clone()), needs)).collect())
}

/// The place of the row that each one stands below.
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
        // Some programs do not number the parts of an assembly, and move their names to the right.
        let reason =
            "is empty, and other lines have one: number the parts of an assembly 1.1, 1.2, or remove the column";
        return Err(columns.invalid(row, Field::ItemNumber, reason));
    }
    Ok(vec![None; rows.len()])
}

fn by_items(columns: &Columns, rows: &[&Row], item: impl Fn(&Row) -> String) -> Result<Vec<Option<usize>>, FileError> {
    let mut places: BTreeMap<String, usize> = BTreeMap::new();
    let mut parents = Vec::with_capacity(rows.len());
    for (place, row) in rows.iter().enumerate() {
        let item = item(row);
        let wrong = |reason: String| columns.invalid(row, Field::ItemNumber, reason);
        let parent = match item.rsplit_once('.') {
            None => None,
            Some((above, _)) => {
                let parent = places.get(above).copied();
                Some(parent.ok_or_else(|| wrong(format!("{item} stands below {above}, which is not there")))?)
            }
        };
        if places.insert(item.clone(), place).is_some() {
            let reason = format!("{item:?} stands twice; a spreadsheet makes 1.1 of 1.10 unless it is text");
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
    // The way from the top to the entry before, with the level of each.
    let mut above: Vec<(u32, usize)> = Vec::new();
    let mut parents = Vec::with_capacity(rows.len());
    let mut highest = None;
    for (place, row) in rows.iter().enumerate() {
        let text = level(row);
        let wrong = |reason: String| columns.invalid(row, Field::Level, reason);
        let level: u32 = text.parse().map_err(|_| wrong(format!("{text:?} is not a level")))?;
        while above.last().is_some_and(|(other, _)| *other >= level) {
            above.pop();
        }
        let expected = above.last().map_or(*highest.get_or_insert(level), |(other, _)| other + 1);
        if level != expected {
            return Err(wrong(format!("{level} stands where {expected} was expected")));
        }
        parents.push(above.last().map(|(_, place)| *place));
        above.push((level, place));
    }
    Ok(parents)
}

/// How many parts a list of places names: `C1, C2` and `C1-C4`; `None` when it names none.
pub fn designators(text: &str) -> Option<u64> {
    let text = text.replace(" - ", "-");
    let places = text.split([',', ';', ' ']).filter(|place| !place.is_empty());
    let count: u64 = places.map(range).sum();
    (count > 0).then_some(count)
}

fn range(text: &str) -> u64 {
    let split = |place: &str| {
        let digits = place.trim_start_matches(|letter: char| !letter.is_ascii_digit()).len();
        let (letters, number) = place.split_at(place.len() - digits);
        number.parse::<u64>().ok().map(|number| (letters.to_owned(), number))
    };
    let ends = text.split_once('-').and_then(|(first, last)| split(first).zip(split(last)));
    match ends {
        Some(((one, first), (other, last))) if one == other && !one.is_empty() && last > first => last - first + 1,
        _ => 1,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_counted_with_their_ranges() {
        for (text, count) in [
            ("C1", Some(1)),
            ("C1, C2,C3", Some(3)),
            ("C1-C4 R1", Some(5)),
            ("J1-1", Some(1)),
            ("R1 - R3", Some(3)),
            (" ", None),
        ] {
            assert_eq!(designators(text), count, "{text}");
        }
    }
}
