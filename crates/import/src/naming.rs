//! Extracts the identifiers of a row's part and assembly.

use crate::columns::Columns;
use crate::headings::Field;
use crate::table::{Cell, Kind, Row};

/// The identifiers of a part. Unspecified identifiers are empty.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct PartName {
    /// The `InvenTree` id.
    pub id: String,
    /// The part number.
    pub number: String,
    /// The name.
    pub name: String,
}

impl PartName {
    /// Identifies a part by name only.
    pub fn of(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    fn is_nothing(&self) -> bool {
        self.id.is_empty() && self.number.is_empty() && self.name.is_empty()
    }
}

/// The fields that hold part numbers, with the company's own number first.
const NUMBERS: [Field; 3] = [Field::Number, Field::MakerNumber, Field::SupplierNumber];

/// Returns the identifiers of a row's part, or the invalid field and the cause.
pub fn naming(columns: &Columns, row: &Row) -> Result<PartName, (Field, String)> {
    let mut naming = PartName { id: id(columns, row, Field::PartId)?, ..PartName::default() };
    for field in NUMBERS {
        let cell = columns.cell(row, field);
        check_not_mangled(cell).map_err(|reason| (field, reason))?;
        if naming.number.is_empty() {
            naming.number.clone_from(&cell.text);
        }
    }
    check_not_mangled(columns.cell(row, Field::Name)).map_err(|reason| (Field::Name, reason))?;
    naming.name = name(columns, row);
    if columns.continues {
        display_name(&mut naming);
    }
    if naming.name.is_empty() {
        naming.name.clone_from(&naming.number);
    }
    if naming.name.is_empty() {
        naming.name.clone_from(&columns.cell(row, Field::Description).text);
    }
    let named = [Field::Name, Field::Number, Field::PartId, Field::Value].into_iter().find(|field| columns.has(*field));
    // An id without a name would not tell users what the part is.
    let lacks_name = columns.has(Field::Name) && !naming.id.is_empty() && naming.name.is_empty();
    if naming.is_nothing() || lacks_name {
        Err((named.unwrap_or(Field::Name), "is empty".to_owned()))
    } else {
        Ok(naming)
    }
}

/// Returns the identifiers of a row's assembly, if the row has any.
pub fn parent(columns: &Columns, row: &Row) -> Result<Option<PartName>, (Field, String)> {
    let text = |field| columns.cell(row, field).text.clone();
    let id = id(columns, row, Field::ParentId)?;
    let mut naming = PartName { id, number: text(Field::ParentNumber), name: text(Field::ParentName) };
    if columns.continues {
        display_name(&mut naming);
    }
    Ok(Some(naming).filter(|naming| !naming.is_nothing()))
}

/// Returns the `InvenTree` id in a field, or an empty string if the file has no such column.
fn id(columns: &Columns, row: &Row, field: Field) -> Result<String, (Field, String)> {
    let text = &columns.cell(row, field).text;
    match text.parse::<u64>() {
        _ if !columns.has(field) => Ok(String::new()),
        Ok(_) => Ok(text.clone()),
        Err(_) if text.is_empty() => Err((field, "is empty".to_owned())),
        Err(_) => Err((field, format!("{text:?} is not a number"))),
    }
}

/// Builds a part's name. An electronic part is identified by value and package: 100n C0805 differs from 100n C0402.
fn name(columns: &Columns, row: &Row) -> String {
    let own = columns.cell(row, Field::Name);
    let values = columns.cells(row, Field::Value);
    // KiCad prefixes a footprint with its library.
    let footprint = columns.cell(row, Field::Footprint).text.rsplit(':').next().unwrap_or_default().trim();
    let mut words: Vec<&str> = Vec::new();
    for cell in std::iter::once(own).chain(values) {
        add(&mut words, &cell.text);
    }
    if words.is_empty() {
        add(&mut words, &columns.cell(row, Field::Device).text);
    }
    if !words.is_empty() {
        add(&mut words, footprint);
    }
    words.join(" ")
}

/// Appends a word unless the name already contains it.
fn add<'a>(words: &mut Vec<&'a str>, word: &'a str) {
    let is_there = |other: &&str| *other == word || other.split(' ').any(|part| part == word);
    if !word.is_empty() && !words.iter().any(is_there) {
        words.push(word);
    }
}

/// Splits an Odoo display name, such as `[PMA-1] Pump`, into the internal reference and the name.
pub fn display_name(naming: &mut PartName) {
    let shown = naming.name.strip_prefix('[').and_then(|rest| rest.split_once("] "));
    if let Some((reference, name)) = shown.filter(|(reference, _)| naming.number.is_empty() && !reference.is_empty()) {
        let (number, name) = (reference.to_owned(), name.trim().to_owned());
        (naming.number, naming.name) = (number, name);
    }
}

/// Fails if a spreadsheet has converted a part number to scientific notation (4.00638E+12) or to a date, which loses
/// the original value.
fn check_not_mangled(cell: &Cell) -> Result<(), String> {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let shortened = cell.text.split_once("E+").is_some_and(|(digits, power)| {
        digits.starts_with(is_digit)
            && digits.contains(['.', ','])
            && digits.chars().all(|letter| is_digit(letter) || ".,".contains(letter))
            && !power.is_empty()
            && power.chars().all(is_digit)
    });
    match (cell.kind, shortened) {
        (Kind::Date, _) => {
            Err(format!("a spreadsheet converted this name to a date ({}): format the cell as text", cell.text))
        }
        (_, true) => Err(format!("a spreadsheet shortened this number to {}: format the cell as text", cell.text)),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delimited;
    use crate::headings::Kind as ListKind;

    /// Returns the part number and name in the first row after the header.
    fn of(text: &str) -> Result<(String, String), String> {
        let table = delimited::table(text, ',').expect("rows");
        let (_, columns) = Columns::find(&table, ListKind::Bill, &Vec::new()).expect("columns");
        let naming = naming(&columns, &table.rows[1]).map_err(|(_, reason)| reason)?;
        Ok((naming.number, naming.name))
    }

    #[test]
    fn names_are_built_from_distinguishing_columns() {
        for (text, number, name) in [
            (
                "Reference,Value,Footprint,Qty\nC1,470pF,Capacitor_SMD:C_0805_2012Metric,1",
                "",
                "470pF C_0805_2012Metric",
            ),
            ("Comment,Value,Designator,Footprint,Quantity\n1uF,1uF,C1,C0603,1", "", "1uF C0603"),
            ("Part,Value,Device,Package\nJ1,,PINHD-1X2,1X02", "", "PINHD-1X2 1X02"),
            ("Name,Designator,Footprint,Quantity,Supplier Part\nHDR-4P,J1,HDR-4P,1,C2718488", "C2718488", "HDR-4P"),
            ("ITEM NO.,PART NUMBER,DESCRIPTION,QTY.\n1,Unibody,Main body,2", "Unibody", "Unibody"),
            ("Item,Quantity,Part number,Description\n1,4,,Hex screw", "", "Hex screw"),
            (
                "product_tmpl_id,product_qty,bom_line_ids/product_id,bom_line_ids/product_qty\nP,1,[S-40] Seal 40 mm,1",
                "S-40",
                "Seal 40 mm",
            ),
        ] {
            assert_eq!(of(text), Ok((number.to_owned(), name.to_owned())), "{text}");
        }
        assert!(of("Part number,Qty\n4.00638E+12,1").is_err_and(|reason| reason.contains("shortened")));
        assert!(of("Part,Qty\n,1").is_err());
    }
}
