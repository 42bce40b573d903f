//! Stops an import if a column that it would ignore could change a quantity, a unit or the structure, or if the
//! quantity itself is a guess. [`duplicates`](crate::duplicates) checks the columns that could change an identity.

use std::collections::{BTreeMap, BTreeSet};

use crate::columns::Columns;
use crate::error::FileError;
use crate::evidence::{self, Values};
use crate::header::Header;
use crate::headings::{Field, IDENTITY, Kind, PARENTS};
use crate::report::argument;
use crate::settings::ReadSettings;
use crate::table::{Cell, Row};
use crate::vocabulary::{BALANCES, HARMLESS, HINTS, LIMITS, OTHER_DATES, OTHER_QUANTITIES, PACK_SIZES, REMARKS};
use crate::words::{self, mentions};
use crate::{movements, products, side_by_side, units};

/// The maximum number of headings in an error message.
const COLUMNS_LISTED_MAX: usize = 20;
/// The number of spaces by which a name must be indented to suggest a level. One space is usually an accident.
const INDENT_MIN: u8 = 2;

/// Returns the field that a keyword in an unknown heading suggests.
pub fn hint(heading: &str, kind: Kind) -> Option<Field> {
    HINTS.iter().find(|(field, keywords)| field.applies_to(kind) && mentions(heading, keywords)).map(|it| it.0)
}

/// Checks the columns against the typical rows of their table.
pub fn check(columns: &Columns, rows: &[&Row], settings: &ReadSettings) -> Result<(), FileError> {
    let header = &columns.header;
    let is_counted = columns.has(Field::Designators) && !columns.has(Field::Quantity);
    let has_quantity = columns.has(Field::Quantity) || is_counted || settings.missing_quantity.is_some();
    if !columns.has_any(IDENTITY) || columns.kind.has_quantities() && !has_quantity {
        return Err(incomplete(header, rows, columns.kind, |field| columns.has(field)));
    }
    // A column of remarks matters only if it holds nothing but units.
    let holds_units = |column: &&usize| Values { rows, column: **column }.all(|cell| units::is_known(&cell.text));
    let unknown = columns.unknown.iter().chain(columns.remarks.iter().filter(holds_units));
    let of_any = columns.ignored.iter().filter_map(|&column| Some((column, hazard(columns, Values { rows, column })?)));
    let of_unknown = unknown.filter_map(|&column| Some((column, suspicion(columns, Values { rows, column })?)));
    let doubtful: BTreeMap<usize, _> = of_unknown.chain(of_any).collect();
    let describe = |(column, (fields, what)): (usize, (Vec<Field>, &str))| {
        let assignments: Vec<String> = fields.iter().map(|field| header.assign_option(*field, column)).collect();
        let (name, assignments, ignore) = (header.name(column), assignments.join(" or "), header.ignore_option(column));
        format!("column {name:?} is not recognized but may hold {what}: specify {assignments}, or {ignore}")
    };
    if !doubtful.is_empty() {
        let reasons: Vec<String> = doubtful.into_iter().take(COLUMNS_LISTED_MAX).map(describe).collect();
        return Err(FileError::Layout(reasons.join("; ")));
    }
    if let Some(column) =
        columns.column(Field::Designators).filter(|_| is_counted && !columns.is_chosen(Field::Designators))
    {
        let is_certain = columns.has_any(&[Field::Value, Field::Footprint])
            || header.candidates.iter().any(|it| it.column == column && it.rank == 0);
        if !is_certain || !(Values { rows, column }).are_designators() && !rows.is_empty() {
            let (name, option) = (header.name(column), header.assign_option(Field::Designators, column));
            return Err(FileError::Layout(format!(
                "has no quantity column: specify --columns quantity=HEADING, or {option} to count the entries in {name:?}"
            )));
        }
    }
    check_numbers(columns, rows)?;
    check_indentation(columns, rows, settings)
}

/// Fails if the part numbers of a bill of materials just count its rows. As part numbers, they would match the parts
/// of every other list that is numbered in this way.
fn check_numbers(columns: &Columns, rows: &[&Row]) -> Result<(), FileError> {
    let is_doubtful = columns.kind == Kind::Bill && !columns.is_chosen(Field::Number) && !columns.has_any(PARENTS);
    let is_counter = |column: &usize| is_doubtful && Values { rows, column: *column }.are_consecutive();
    let Some(column) = columns.column(Field::Number).filter(is_counter) else { return Ok(()) };
    let [number, item] = [Field::Number, Field::ItemNumber].map(|field| columns.header.assign_option(field, column));
    Err(FileError::Layout(format!(
        "column {:?} holds consecutive numbers: specify {number} if these are part numbers, or {item} if they are \
         positions in the list",
        columns.header.name(column)
    )))
}

/// Returns the fields that an ignored column may hold even if its heading looks harmless: a pack size next to a price,
/// or anything that could make stock unusable.
fn hazard(columns: &Columns, values: Values<'_>) -> Option<(Vec<Field>, &'static str)> {
    let name = columns.header.name(values.column);
    let is_size = mentions(&name, &PACK_SIZES)
        || !columns.kind.has_quantities()
            && hint(&name, Kind::Bill) == Some(Field::Quantity)
            && !mentions(&name, &OTHER_QUANTITIES);
    let is_price_open = columns.has(Field::Price) && !columns.has(Field::PricePer) && !mentions(&name, &HARMLESS);
    if is_size && is_price_open && values.most(Cell::has_digit) && !values.all(|cell| cell.text == "1") {
        return Some((vec![Field::PricePer, Field::OrderMultiple], "the quantity that the price is for"));
    }
    let is_set = |cell: &Cell| words::flag(&cell.text) != Some(false);
    let is_other_date =
        mentions(&name, &OTHER_DATES) || ["date", "datum", "日期"].contains(&words::folded(&name).as_str());
    match () {
        () if columns.kind != Kind::Stock => None,
        () if !columns.has(Field::Expiry) && !is_other_date && values.are_dates() => {
            Some((vec![Field::Expiry], "expiry dates"))
        }
        () if words::mentions_blocked(&name) && values.cells().any(is_set) => {
            Some((vec![Field::Blocked], "blocked stock"))
        }
        () if values.cells().any(|cell| words::mentions_blocked(&cell.text)) => {
            Some((vec![Field::Status], "the status of blocked stock"))
        }
        () => None,
    }
}

/// Returns the fields that an unknown column may hold, and a description of them.
fn suspicion(columns: &Columns, values: Values<'_>) -> Option<(Vec<Field>, &'static str)> {
    let name = columns.header.name(values.column);
    let is_bill = columns.kind == Kind::Bill;
    let is_flat = is_bill && !columns.has_any(PARENTS) && !columns.has(Field::Level);
    let is_guessed = columns.kind.has_quantities()
        && (columns.is_quantity_weak || !columns.has(Field::Quantity) && !columns.is_chosen(Field::Designators));
    let repeats_quantity = columns.column(Field::Quantity).is_some_and(|quantity| values.equal(quantity));
    let mut parts = [Field::Number, Field::Name].into_iter().filter_map(|field| columns.column(field));
    let found = |field: Field, what| Some((vec![field], what));
    match hint(&name, columns.kind).filter(|_| !values.is_empty() && !repeats_quantity) {
        Some(Field::Quantity) if columns.is_chosen(Field::Quantity) || mentions(&name, &OTHER_QUANTITIES) => None,
        Some(field @ (Field::Quantity | Field::Times)) if values.most(evidence::is_number) => {
            (!values.all(|cell| cell.text == "1")).then_some((vec![field], "a quantity"))
        }
        Some(Field::Quantity | Field::Times) | None => None,
        Some(Field::ParentName) if columns.has_any(PARENTS) => None,
        Some(field) => (!columns.has(field)).then_some((vec![field], "what its heading suggests")),
    }
    .or_else(|| match () {
        () if repeats_quantity => None,
        () if !columns.has(Field::Unit) && values.are_units() => found(Field::Unit, "units"),
        () if is_bill && values.are_flags() => {
            Some((vec![Field::NotPlaced, Field::Placed, Field::Optional], "flags that exclude parts"))
        }
        () if is_guessed && values.are_counts() => found(Field::Quantity, "the quantities"),
        () if is_flat && (values.are_levels() || values.are_nested_positions()) => found(Field::Level, "levels"),
        () if is_flat && parts.any(|part| values.refer_to(part)) => found(Field::ParentName, "each part's assembly"),
        () => None,
    })
}

/// Fails if a list without any other structure indents some of its parts.
fn check_indentation(columns: &Columns, rows: &[&Row], settings: &ReadSettings) -> Result<(), FileError> {
    let is_nested =
        columns.column(Field::ItemNumber).is_some_and(|column| Values { rows, column }.are_nested_positions());
    let has_structure = is_nested || columns.has_any(PARENTS) || columns.has(Field::Level);
    if columns.kind != Kind::Bill || has_structure || settings.columns.0.iter().any(|it| it.0 == Field::Level) {
        return Ok(());
    }
    let named = [Field::Number, Field::Name, Field::Description].into_iter().filter_map(|field| columns.column(field));
    for column in named.take(2) {
        let Some(first) = (Values { rows, column }).cells().next().map(|cell| cell.indent) else { continue };
        let is_deeper =
            |row: &&&Row| row.cell(column).indent.saturating_sub(first) >= INDENT_MIN && !row.cell(column).is_blank();
        if let Some(row) = rows.iter().find(is_deeper) {
            let option = columns.header.assign_option(Field::Level, column);
            let reason = format!(
                "is indented, so it may belong to the part above: specify {option} to nest the parts by their \
                 indentation, or --columns level= for a flat list"
            );
            return Err(FileError::Value { line: row.line, column: columns.header.name(column), reason });
        }
    }
    Ok(())
}

/// Returns the error for a table without a part column or a quantity column. It suggests columns by their values.
pub fn incomplete(header: &Header, rows: &[&Row], kind: Kind, has: impl Fn(Field) -> bool) -> FileError {
    /// The number of rows on which the suggestion is based.
    const SAMPLE_ROWS: usize = 200;
    let rows = &rows[..rows.len().min(SAMPLE_ROWS)];
    // All suggested columns are in one table: that of the known part or quantity, or else the first.
    let tables = side_by_side::by_values(header, rows);
    let anchor = (header.chosen.iter().copied().chain(header.candidates.iter().map(|it| (it.field, it.column))))
        .find(|(field, _)| has(*field) && (IDENTITY.contains(field) || *field == Field::Quantity))
        .map_or(0, |(_, column)| column);
    let table = tables.iter().find(|table| table.contains(&anchor)).or(tables.last()).cloned().unwrap_or_default();
    let all = || table.clone().map(|column| Values { rows, column });
    let is_free =
        |it: &Values<'_>| header.candidates.iter().all(|known| known.column != it.column || !has(known.field));
    let is_harmless = |it: &Values<'_>| mentions(&header.name(it.column), &HARMLESS);
    let mut pairs = Vec::new();
    if !IDENTITY.iter().any(|field| has(*field)) {
        let is_name =
            |it: &Values<'_>| it.most(|cell| cell.text.contains(char::is_alphabetic) && !cell.text.contains("://"));
        let distinct = |it: &Values<'_>| it.cells().map(|cell| &cell.text).collect::<BTreeSet<_>>().len();
        let is_component =
            |it: &Values<'_>| products::is_number_of(&header.name(it.column), &products::COMPONENTS).is_some();
        let rank = |it: &Values<'_>| (is_component(it), !mentions(&header.name(it.column), &REMARKS), distinct(it));
        let best = all().filter(|it| is_free(it) || is_component(it)).filter(is_name).rev().max_by_key(rank);
        pairs.push(format!("part={}", best.map_or("HEADING".to_owned(), |it| header.reference(it.column))));
    }
    let mut otherwise = "";
    if kind.has_quantities() && !has(Field::Quantity) {
        let all = || all().filter(|it| !movements::is_term(header, kind, it.column));
        let is_hinted =
            |it: &Values<'_>| hint(&header.name(it.column), kind) == Some(Field::Quantity) && !it.is_empty();
        let is_numeric =
            |it: &Values<'_>| it.most(|cell| evidence::is_number(&Cell::text(cell.text.trim_matches(['x', 'X']))));
        let numeric = || all().filter(is_free).filter(|it| is_numeric(it) && !it.are_consecutive() && !is_harmless(it));
        let is_balance = |it: &Values<'_>| {
            let name = header.name(it.column);
            kind == Kind::Stock && mentions(&name, &BALANCES) && !mentions(&name, &LIMITS)
        };
        let named = numeric().find(is_balance).or_else(|| all().find(is_hinted));
        if let (None, Some([inward, outward])) = (named, movements::flows(header, kind)) {
            let evidence = format!("it has {:?} and {:?} but no balance", header.name(inward), header.name(outward));
            return movements::error(&evidence, ", or name its column with --columns quantity=HEADING");
        }
        let quantity = named.or_else(|| numeric().find(|it| it.are_counts())).or_else(|| numeric().next());
        match (quantity, all().find(|it| it.are_designators())) {
            (Some(it), _) => pairs.push(format!("quantity={}", header.reference(it.column))),
            (None, Some(it)) if kind == Kind::Bill => {
                pairs.push(format!("designators={}", header.reference(it.column)))
            }
            (None, _) => {
                pairs.push("quantity=HEADING".to_owned());
                otherwise = ", or specify --missing-quantity 1 if each row is one piece";
            }
        }
    }
    let needs = match (IDENTITY.iter().any(|field| has(*field)), pairs.len()) {
        (true, _) => "quantity column",
        (false, 1) => "part column",
        (false, _) => "part column and no quantity column",
    };
    let place = if header.line == 0 {
        "rows without a header".to_owned()
    } else {
        format!("line {} ({})", header.line, list(header))
    };
    let option = argument(&pairs.join(","));
    let other = tables.iter().find(|other| **other != table).map(|other| {
        format!(". Columns #{} to #{} may be another table, which is then ignored", other.start + 1, other.end)
    });
    let other = other.unwrap_or_default();
    FileError::Layout(format!(
        "has no recognized {needs} in {place}: name the columns, as in --columns {option}{otherwise}{other}"
    ))
}

/// Lists the headings for an error message.
pub fn list(header: &Header) -> String {
    let names = header.names.iter().filter(|name| !name.is_empty()).take(COLUMNS_LISTED_MAX);
    names.map(String::as_str).collect::<Vec<_>>().join(", ")
}
