//! Finds the header row and maps its columns to fields.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::FileError;
use crate::headings::{self, Field, Kind, plain};
use crate::table::{Cell, Row, Table};

/// The number of rows searched for the header, which may be preceded by titles.
const ROWS_BEFORE: usize = 100;
/// The title of the second section in the output of a `KiCad` script, which first lists every part individually and
/// then lists the same parts again in groups.
const LISTED_AGAIN: &str = "Collated Components";
/// The maximum number of column names in an error message.
const COLUMNS_LISTED_MAX: usize = 20;

/// The fields that must map to exactly one column. If two columns match such a field equally well and their values
/// differ, the import fails and the user must choose.
const ONE_ONLY: &[Field] = &[
    Field::ParentNumber,
    Field::ParentName,
    Field::Number,
    Field::Name,
    Field::Quantity,
    Field::Price,
    Field::Minimum,
];
/// Fields that identify a row's part.
const IDENTITY: &[Field] = &[
    Field::PartId,
    Field::Number,
    Field::MakerNumber,
    Field::SupplierNumber,
    Field::Name,
    Field::Value,
    Field::Device,
    Field::Description,
];

/// Explicit column assignments: pairs of a field and its column heading.
pub type ColumnChoices = Vec<(Field, String)>;

/// The mapping from a table's columns to fields.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Columns {
    /// The index of the header row.
    pub header: usize,
    /// The kind of list.
    pub kind: Kind,
    /// Whether a row without an assembly belongs to the assembly of the previous row.
    pub continues: bool,
    /// The headings as written in the file.
    names: Vec<String>,
    /// Pairs of a field and a column index. A field can have several columns.
    fields: Vec<(Field, usize)>,
}

impl Columns {
    /// Finds the header. Returns the number of recognized columns and the mapping. `kind` is the kind that the user
    /// specified for the file.
    pub fn find(table: &Table, kind: Kind, chosen: &ColumnChoices) -> Result<(usize, Self), FileError> {
        if table.rows.is_empty() {
            return Err(FileError::Empty);
        }
        let is_again = |row: &Row| row.cell(0).text.starts_with(LISTED_AGAIN);
        let begin = table.rows.iter().position(is_again).unwrap_or_default();
        for (index, row) in table.rows.iter().enumerate().skip(begin).take(ROWS_BEFORE) {
            if let Some(columns) = Self::named_by(row, index, &table.rows[index + 1..], kind, chosen)? {
                return Ok((columns.fields.len(), columns));
            }
        }
        let filled = |row: &&Row| row.cells.iter().filter(|cell| !cell.is_blank()).count();
        // The error lists the headings of the row with the most non-blank cells. If several rows tie, use the first,
        // because the header precedes the data.
        let header =
            table.rows.iter().take(ROWS_BEFORE).rev().max_by_key(filled).map(list_headings).unwrap_or_default();
        let missing = |(_, wanted): &&(Field, String)| {
            let is_it = |row: &Row| row.cells.iter().any(|cell| plain(&cell.text) == plain(wanted));
            !table.rows.iter().take(ROWS_BEFORE).any(is_it)
        };
        match chosen.iter().find(missing) {
            Some((_, wanted)) => Err(FileError::NoSuchColumn { wanted: wanted.clone(), known: header }),
            None => Err(FileError::UnknownColumns(header)),
        }
    }

    /// Returns the mapping for `row`, or `None` if the row is not a header.
    fn named_by(
        row: &Row,
        header: usize,
        below: &[Row],
        kind: Kind,
        chosen: &ColumnChoices,
    ) -> Result<Option<Self>, FileError> {
        let names: Vec<String> = row.cells.iter().map(|cell| cell.text.clone()).collect();
        let plain_names: Vec<String> = names.iter().map(|name| plain(name)).collect();
        let mut fields = Vec::new();
        for (field, wanted) in chosen {
            let written = names.iter().position(|name| name == wanted);
            match written.or_else(|| plain_names.iter().position(|name| *name == plain(wanted))) {
                Some(column) => fields.push((*field, column)),
                None => return Ok(None),
            }
        }
        let taken: BTreeSet<usize> = fields.iter().map(|(_, column)| *column).collect();
        let program = headings::program(&plain_names);
        let mut candidates: Vec<(Field, usize, usize)> = Vec::new();
        for (column, name) in plain_names.iter().enumerate().filter(|(column, _)| !taken.contains(column)) {
            match program {
                Some(program) => {
                    let known = program.columns.iter().enumerate().filter(|(_, (known, _))| known == name);
                    candidates.extend(known.map(|(rank, (_, field))| (*field, rank, column)));
                }
                None if names[column].is_empty() => {}
                None => candidates.extend(headings::usual(name, kind).map(|(field, rank)| (field, rank, column))),
            }
        }
        candidates.retain(|(field, ..)| fields.iter().all(|(known, _)| known != field));
        settle_by_values(&mut candidates, &fields, &names, below);
        if program.is_none() {
            take_codes(&mut candidates, below);
        }
        let known: BTreeSet<Field> =
            candidates.iter().map(|(field, ..)| *field).chain(fields.iter().map(|it| it.0)).collect();
        let has = |any: &[Field]| any.iter().any(|field| known.contains(field));
        if !has(IDENTITY) || !has(&[Field::Quantity, Field::Designators]) {
            return Ok(None);
        }
        for field in known {
            let best = candidates.iter().filter(|(other, ..)| *other == field).map(|(_, rank, _)| *rank).min();
            let of_field = candidates.iter().filter(|(other, rank, _)| *other == field && Some(*rank) == best);
            let columns: Vec<usize> = of_field.map(|(.., column)| *column).collect();
            let Some(&first) = columns.first() else { continue };
            let same = |column: &&usize| below.iter().all(|row| row.cell(**column).text == row.cell(first).text);
            if ONE_ONLY.contains(&field) && !columns.iter().all(|column| same(&column)) {
                let columns = columns.iter().map(|column| names[*column].as_str()).collect::<Vec<_>>().join(", ");
                return Err(FileError::TwoColumns { field: headings::named(field), columns });
            }
            let count = if field == Field::Value { columns.len() } else { 1 };
            fields.extend(columns.into_iter().take(count).map(|column| (field, column)));
        }
        let has = |any: &[Field]| fields.iter().any(|(field, _)| any.contains(field));
        // Override the specified kind: a minimum stock column without assembly columns indicates a stock list, and an
        // assembly id or multiplier column indicates a bill of materials.
        let has_parents = has(&[Field::ParentId, Field::ParentNumber, Field::ParentName]);
        let kind = match kind {
            Kind::Bill if has(&[Field::Minimum]) && !has_parents => Kind::Stock,
            Kind::Stock if has(&[Field::ParentId, Field::Times]) => Kind::Bill,
            kind => kind,
        };
        let continues = program.is_some_and(|program| program.continues);
        Ok(Some(Self { header, kind, continues, names, fields }))
    }

    pub fn has(&self, field: Field) -> bool {
        self.fields.iter().any(|(other, _)| *other == field)
    }

    /// Returns a field's cell, or a blank cell if the file has no such column.
    pub fn cell<'a>(&self, row: &'a Row, field: Field) -> &'a Cell {
        self.cells(row, field).next().unwrap_or_else(|| row.cell(usize::MAX))
    }

    /// Returns the cells of all columns mapped to a field.
    pub fn cells<'a>(&self, row: &'a Row, field: Field) -> impl Iterator<Item = &'a Cell> {
        self.fields.iter().filter(move |(other, _)| *other == field).map(|(_, column)| row.cell(*column))
    }

    /// Returns whether the row identifies no part, assembly or designator.
    pub fn names_nothing(&self, row: &Row) -> bool {
        let parents = [Field::ParentId, Field::ParentNumber, Field::ParentName, Field::Designators];
        IDENTITY.iter().chain(&parents).all(|field| self.cells(row, *field).all(Cell::is_blank))
    }

    /// Returns the row's cells in mapped columns.
    pub fn used<'a>(&self, row: &'a Row) -> impl Iterator<Item = &'a Cell> {
        self.fields.iter().map(|(_, column)| row.cell(*column))
    }

    /// Returns the heading of a field's column.
    pub fn name(&self, field: Field) -> String {
        let column = self.fields.iter().find(|(other, _)| *other == field).map(|(_, column)| *column);
        column.map_or_else(|| headings::named(field).to_owned(), |column| self.names[column].clone())
    }

    /// Returns the error for an invalid value in `field` of `row`.
    pub fn invalid(&self, row: &Row, field: Field, reason: impl Into<String>) -> FileError {
        FileError::Value { line: row.line, column: self.name(field), reason: reason.into() }
    }

    /// Returns the number of columns in the header.
    pub fn width(&self) -> usize {
        self.names.len()
    }

    /// Returns whether the row repeats the header, as happens at the top of each printed page.
    pub fn is_header(&self, row: &Row) -> bool {
        row.cells.iter().map(|cell| &cell.text).eq(&self.names)
    }
}

fn list_headings(row: &Row) -> String {
    let names = row.cells.iter().filter(|cell| !cell.is_blank()).take(COLUMNS_LISTED_MAX);
    names.map(|cell| cell.text.as_str()).collect::<Vec<_>>().join(", ")
}

/// Resolves ambiguous headings from the values below them. `Item` can be a part or a line number, and `Assembly` can be
/// a product or a boolean flag.
fn settle_by_values(
    candidates: &mut Vec<(Field, usize, usize)>,
    fields: &[(Field, usize)],
    names: &[String],
    below: &[Row],
) {
    let truths = ["true", "false"];
    let filled = |column: usize| {
        below
            .iter()
            .map(move |row| &row.cell(column).text)
            .filter(move |text| !text.is_empty() && **text != names[column])
    };
    let is_truth = |column| {
        filled(column).next().is_some() && filled(column).all(|text| truths.contains(&text.to_lowercase().as_str()))
    };
    let names_something = |field: Field| IDENTITY.contains(&field) || field == Field::ParentName;
    candidates.retain(|(field, _, column)| !(names_something(*field) && is_truth(*column)));
    let numbered: Vec<usize> =
        candidates.iter().filter(|(field, ..)| *field == Field::ItemNumber).map(|it| it.2).collect();
    let mut found = false;
    for column in numbered {
        let others: Vec<usize> = candidates
            .iter()
            .map(|(field, _, other)| (*field, *other))
            .chain(fields.iter().copied())
            .filter(|(field, other)| IDENTITY.contains(field) && *other != column)
            .map(|(_, other)| other)
            .collect();
        let named_besides = |row: &Row| others.iter().any(|other| !row.cell(*other).is_blank());
        let rows = || below.iter().filter(|row| !row.cell(column).is_blank());
        let is_numbering = !found && numbers_lines(filled(column)) && rows().all(named_besides);
        // A column holds either line numbers or parts, never both.
        candidates.retain(|(field, _, other)| *other != column || (*field == Field::ItemNumber) == is_numbering);
        found |= is_numbering;
    }
}

/// If the header has both `Item` and `Item name`, treats `Item` as the part number, provided that each `Item` value
/// always appears with the same name.
fn take_codes(candidates: &mut [(Field, usize, usize)], below: &[Row]) {
    let column = |wanted: usize| {
        candidates.iter().find(|(field, rank, _)| *field == Field::Name && *rank == wanted).map(|it| it.2)
    };
    let (Some(name), Some(code)) = (column(0), column(1)) else { return };
    if candidates.iter().any(|(field, ..)| *field == Field::Number) {
        return;
    }
    let mut names: BTreeMap<&str, &str> = BTreeMap::new();
    for row in below.iter().filter(|row| !row.cell(name).is_blank()) {
        let (code, name) = (row.cell(code).text.as_str(), row.cell(name).text.as_str());
        if code.is_empty() || *names.entry(code).or_insert(name) != name {
            return;
        }
    }
    candidates.iter_mut().filter(|(.., column)| *column == code).for_each(|candidate| candidate.0 = Field::Number);
}

/// Returns whether the values are line numbers, such as 1, 2, 3 or 1, 1.1, 1.2, 2. The first value must be a typical
/// first line number, which a part number rarely is.
fn numbers_lines<'a>(mut texts: impl Iterator<Item = &'a String>) -> bool {
    let is_number =
        |text: &str| text.split('.').all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()));
    let begins = texts.next().is_some_and(|first| ["1", "0", "1.1", "01", "001", "10"].contains(&first.as_str()));
    begins && texts.all(|text| is_number(text.trim_end_matches('.')))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delimited;

    fn find(text: &str, kind: Kind) -> Result<Columns, FileError> {
        let table = delimited::table(text, if text.contains(';') { ';' } else { ',' }).expect("rows");
        Columns::find(&table, kind, &Vec::new()).map(|(_, columns)| columns)
    }

    /// Returns the fields of a header's columns, in file order.
    fn fields(header: &str, row: &str) -> Vec<Field> {
        let columns = find(&format!("{header}\n{row}\n"), Kind::Bill).expect(header);
        let mut fields = columns.fields;
        fields.sort_by_key(|(_, column)| *column);
        fields.into_iter().map(|(field, _)| field).collect()
    }

    #[test]
    fn export_formats_are_recognized_by_their_headings() {
        use Field::*;
        for (header, row, expected) in [
            (
                "Reference,Value,Datasheet,Footprint,Qty,DNP",
                "C1,1u,,C,1,",
                &[Designators, Value, Footprint, Quantity, NotPlaced][..],
            ),
            (
                "Id;Designator;Footprint;Quantity;Designation;Supplier and ref;",
                "1;C1;C;1;1u;;",
                &[ItemNumber, Designators, Footprint, Quantity, Value],
            ),
            (
                "Comment,Description,Designator,Footprint,LibRef,Quantity",
                "1u,Cap,C1,C,C,1",
                &[Value, Description, Designators, Footprint, Quantity],
            ),
            (
                "Qty;Value;Device;Package;Parts;Description;",
                "1;1u;C;C;C1;;",
                &[Quantity, Value, Device, Footprint, Designators, Description],
            ),
            (
                "Part;Value;Device;Package;Description",
                "C1;1u;C;C;",
                &[Designators, Value, Device, Footprint, Description],
            ),
            (
                "ID,Name,Designator,Footprint,Quantity,Manufacturer Part,Manufacturer,Supplier,Supplier Part,Price",
                "1,1u,C1,C,1,M,,,S,0.1",
                &[ItemNumber, Name, Designators, Footprint, Quantity, MakerNumber, SupplierNumber, Price],
            ),
            ("ITEM NO.,PART NUMBER,DESCRIPTION,QTY.", "1,A,b,2", &[ItemNumber, Number, Description, Quantity]),
            (
                "Item,Quantity,Part number,Description,Name",
                "1,4,,,Screw",
                &[ItemNumber, Quantity, Number, Description, Name],
            ),
            ("Index,Name,Description,File Name,Quantity", "1,Leg,,leg,4", &[ItemNumber, Name, Description, Quantity]),
            (
                "Product,Quantity,BoM Type,BoM Lines/Component,BoM Lines/Quantity",
                "Pump,1,Kit,Seal,1",
                &[ParentName, Output, Kit, Name, Quantity],
            ),
            (
                "ID,Item,Quantity,Item Code (Items),Qty (Items),UOM (Items),Rate (Items)",
                "B,P,1,S,1,Nos,2",
                &[ParentNumber, Output, Number, Quantity, Unit, Price],
            ),
            (
                "BOM Level,BOM Item ID,Parent ID,Parent Name,Part ID,Part Name,Quantity,Assembly",
                "1,9,1,P,2,S,1,True",
                &[RowId, ParentId, ParentName, PartId, Name, Quantity],
            ),
            (
                "assembly,assembly_multiplier,item,part_no,unit_cost_usd,qty_per_assembly",
                "A,1,B,,1,2",
                &[ParentName, Times, Name, Number, Price, Quantity],
            ),
            ("Part,Pieces,Menge", "6308,x,4", &[Name, Quantity]),
            ("Item,Item Name,Qty", "SEAL-40,Seal 40 mm,4", &[Number, Name, Quantity]),
        ] {
            assert_eq!(fields(header, row), expected, "{header}");
        }
    }

    #[test]
    fn titles_are_skipped_and_ambiguous_headers_are_errors() {
        let columns = find("Bill of materials\n\nBoard,Rev 2\nPart,Qty\nBolt,4\n", Kind::Bill).expect("columns");
        assert_eq!((columns.header, columns.kind), (2, Kind::Bill));
        assert_eq!(find("item,qty,minimum_stock\nBolt,4,1\n", Kind::Bill).map(|it| it.kind), Ok(Kind::Stock));
        let error = |text: &str| find(text, Kind::Bill).expect_err(text).to_string();
        assert!(
            error("Part,Qty,Quantity\nBolt,4,5\n").contains("(Qty, Quantity): choose one with --columns quantity=")
        );
        assert!(error("Foo,Bar\nBolt,4\n").contains("at least one was not recognized among Foo, Bar"));
        assert_eq!(find("", Kind::Bill), Err(FileError::Empty));
    }
}
