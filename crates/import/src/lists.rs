//! Interprets a table's rows as parts, quantities and assemblies.

use std::collections::{BTreeMap, BTreeSet};

use crate::columns::Columns;
use crate::error::FileError;
use crate::headings::{self, Field, Kind};
use crate::naming::{self, PartName};
use crate::numbers::{Decimal, DecimalMark, Number, Style};
use crate::table::{self, Cell, Row, Table};
use crate::tree;

/// The number of decimal places at which a percentage is parsed to give millionths: 5% becomes 50,000.
const PER_CENT: u32 = 4;
/// The spellings of true and false in spreadsheets and forms.
const YES: &[&str] = &["true", "yes", "y", "1", "x", "wahr", "ja", "vrai", "oui", "verdadero", "sí", "si", "vero"];
const NO: &[&str] = &["", "false", "no", "n", "0", "falsch", "nein", "faux", "non", "falso"];
/// The labels of total rows.
const SUMS: &[&str] = &[
    "total",
    "totals",
    "subtotal",
    "grandtotal",
    "sum",
    "summe",
    "gesamt",
    "gesamtsumme",
    "somme",
    "suma",
    "totale",
    "totaal",
    "итого",
    "всего",
    "合计",
    "总计",
];
/// Placeholders that mean "no value" in an optional numeric column.
const NOTHING: &[&str] = &["", "-", "–", "—", "n/a", "N/A"];
/// Odoo's names for a product that is never stocked.
const KITS: &[&str] = &["phantom", "kit"];
/// Units that mean "pieces".
const PIECES: &[&str] = &[
    "", "x", "u", "ea", "each", "pc", "pcs", "piece", "pieces", "unit", "units", "no", "nos", "stk", "st", "stück",
    "pz",
];

/// The extra quantity of a component that production consumes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Loss {
    /// The fraction lost, in millionths.
    pub attrition: u32,
    pub set_up: Decimal,
    pub multiple: Decimal,
}

/// An assembly's use of a part.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    pub line: usize,
    pub part: PartName,
    pub quantity: Decimal,
    /// The unit of measure, as in [`PartRow`].
    pub unit: String,
    pub optional: bool,
    /// The losses; `None` if the file has no columns for them.
    pub loss: Option<Loss>,
}

/// A product's bill of materials in one file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bill {
    pub product: PartName,
    /// The number of units that the quantities produce.
    pub output: Decimal,
    /// Whether the product is a kit (phantom), which is never stocked.
    pub kit: bool,
    pub needs: Vec<Usage>,
}

/// The attributes of a part in one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartRow {
    pub line: usize,
    pub part: PartName,
    pub description: String,
    pub price: Option<Decimal>,
    /// The unit of measure; empty for pieces or if unspecified.
    pub unit: String,
    /// The quantity on hand and the reorder point, in stock lists.
    pub counted: Option<Decimal>,
    pub minimum: Option<Decimal>,
}

/// The contents of one file.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct List {
    pub bills: Vec<Bill>,
    pub facts: Vec<PartRow>,
    /// Notes for the user about skipped rows.
    pub notes: Vec<String>,
}

/// The user's settings for interpreting rows.
#[derive(Debug, Clone, Default)]
pub struct ListOptions {
    /// The name of the product that a parts list describes.
    pub product: Option<String>,
    pub decimal: Option<DecimalMark>,
    /// The currency for costs.
    pub currency: String,
}

/// The product name for a list with an assembly multiplier column, if the user specifies none.
pub const DEFAULT_PRODUCT: &str = "PRODUCT";

/// Interprets the rows of a table.
pub fn read(table: &Table, columns: &Columns, options: &ListOptions) -> Result<List, FileError> {
    let mut list = List::default();
    let mut rows = rows(table, columns, &mut list.notes)?;
    // The last row may be an unlabeled total.
    let last = rows.pop_if(|row| columns.names_nothing(row));
    let numbers = [
        Field::Quantity,
        Field::Price,
        Field::Minimum,
        Field::Times,
        Field::Output,
        Field::Loss,
        Field::Overage,
        Field::SetUp,
        Field::Multiple,
    ];
    let cells = rows.iter().chain(&last).flat_map(|row| numbers.map(|field| columns.cell(row, field)));
    let texts = cells.filter(|cell| cell.kind == table::Kind::Text).map(|cell| cell.text.as_str());
    let reader = Reader { columns, options, style: Style::of(options.decimal, table.separator, texts) };
    let mut entries = Vec::with_capacity(rows.len());
    let (mut seen, mut not_placed, mut sum) = (BTreeSet::new(), 0, Some(Decimal::default()));
    for row in rows {
        if reader.begins_only(row) {
            entries.push((row, None));
            continue;
        }
        let part = reader.part(row)?;
        if columns.kind == Kind::Bill && !reader.is_placed(row) {
            not_placed += 1;
            continue;
        }
        let (number, unit) = reader.quantity(row)?;
        sum = sum.and_then(|sum| sum.plus(number));
        let (price, minimum) = (reader.price(row)?, reader.number_or_none(row, Field::Minimum)?);
        let counted = (columns.kind == Kind::Stock).then_some(number);
        let description = columns.cell(row, Field::Description).text.clone();
        list.facts.push(PartRow {
            line: row.line,
            part: part.clone(),
            description,
            price,
            unit: unit.clone(),
            counted,
            minimum,
        });
        // The rows of an assembly that is used twice are repeated with the same row ids.
        let row_id = &columns.cell(row, Field::RowId).text;
        let is_repeated = !row_id.is_empty() && !seen.insert((row_id, part.clone()));
        if columns.kind == Kind::Bill && !is_repeated {
            if number.is_zero() {
                return Err(columns.invalid(row, Field::Quantity, "must be above 0"));
            }
            let (optional, loss) = (reader.truth(row, Field::Optional)?, reader.loss(row)?);
            entries.push((row, Some(Usage { line: row.line, part, quantity: number, unit, optional, loss })));
        }
    }
    if let Some(row) = last {
        let is_sum = columns.cell(row, Field::Quantity).is_blank() || Some(reader.quantity(row)?.0) == sum;
        if !is_sum {
            reader.part(row)?;
        }
        list.notes.push(format!("line {} is a total and was skipped", row.line));
    }
    if list.facts.is_empty() {
        list.notes.push("has no parts below its header".to_owned());
    }
    if not_placed > 0 {
        list.notes.push(format!("skipped {not_placed} rows marked as not placed"));
    }
    if columns.kind == Kind::Bill {
        list.bills = reader.bills(entries)?;
    }
    Ok(list)
}

/// Returns the rows that describe parts, without totals, remarks and repeated headers.
fn rows<'a>(table: &'a Table, columns: &Columns, notes: &mut Vec<String>) -> Result<Vec<&'a Row>, FileError> {
    let mut rows: Vec<&Row> = Vec::with_capacity(table.rows.len());
    let mut remarks = 0;
    let says_something = |cell: &Cell| cell.text.contains(char::is_alphanumeric);
    let has_digit = |cell: &Cell| cell.text.contains(|letter: char| letter.is_ascii_digit());
    for row in &table.rows[columns.header + 1..] {
        // In a worksheet, cells beyond the header's columns can be remarks. In a text file, they indicate a stray
        // separator.
        let excess = row.cells.iter().skip(columns.width()).any(|cell| !cell.is_blank());
        if excess && table.separator.is_some() {
            return Err(FileError::Fields { line: row.line, found: row.cells.len(), expected: columns.width() });
        }
        let mut filled = row.cells.iter().filter(|cell| !cell.is_blank());
        let first = filled.next().map(|cell| headings::plain(&cell.text)).unwrap_or_default();
        if is_sum(&first, columns.cell(row, Field::Quantity)) && filled.all(has_digit) {
            notes.push(format!("line {} is a total and was skipped", row.line));
        } else if !columns.used(row).any(says_something) {
            // Skip ruled lines, and remarks next to or below the list.
            remarks += usize::from(row.cells.iter().any(says_something));
        } else if !columns.is_header(row) {
            rows.push(row);
        }
    }
    if remarks > 0 {
        notes.push(format!("skipped {remarks} rows without a part"));
    }
    Ok(rows)
}

/// Returns whether a row whose first cell is `first` is a total: `Total`, or a label such as `Total cost` without a
/// quantity.
fn is_sum(first: &str, quantity: &Cell) -> bool {
    SUMS.iter().any(|sum| first == *sum || quantity.is_blank() && first.starts_with(sum))
}

/// Reads the cells of a row.
struct Reader<'a> {
    columns: &'a Columns,
    options: &'a ListOptions,
    style: Style,
}

impl Reader<'_> {
    /// Returns whether the row only names an assembly, whose parts are in the following rows.
    fn begins_only(&self, row: &Row) -> bool {
        let parts = [Field::Number, Field::Name, Field::Quantity];
        self.columns.continues && parts.iter().all(|field| self.columns.cell(row, *field).is_blank())
    }

    fn part(&self, row: &Row) -> Result<PartName, FileError> {
        naming::naming(self.columns, row).map_err(|(field, reason)| self.columns.invalid(row, field, reason))
    }

    /// Parses the number in a cell. Returns `None` if the file has no such column.
    fn number(&self, row: &Row, field: Field) -> Result<Option<Number>, FileError> {
        let cell = self.columns.cell(row, field);
        if cell.is_blank() {
            return if self.columns.has(field) { Err(self.columns.invalid(row, field, "is empty")) } else { Ok(None) };
        }
        let style = if cell.kind == table::Kind::Number {
            Style::of(Some(DecimalMark::Point), None, std::iter::empty())
        } else {
            self.style
        };
        style.read(&cell.text).map(Some).map_err(|reason| self.columns.invalid(row, field, reason))
    }

    /// Parses the number in a cell that may be empty.
    fn number_or_none(&self, row: &Row, field: Field) -> Result<Option<Decimal>, FileError> {
        if NOTHING.contains(&self.columns.cell(row, field).text.as_str()) {
            return Ok(None);
        }
        Ok(self.number(row, field)?.map(|number| number.value))
    }

    /// Returns the row's quantity and unit. Without a quantity column, each reference designator counts as 1.
    fn quantity(&self, row: &Row) -> Result<(Decimal, String), FileError> {
        let Some(number) = self.number(row, Field::Quantity)? else {
            let places = tree::designators(&self.columns.cell(row, Field::Designators).text);
            let count = places
                .ok_or_else(|| self.columns.invalid(row, Field::Designators, "is empty, so the quantity is unknown"))?;
            return Ok((Decimal::whole(count), String::new()));
        };
        let column = self.columns.cell(row, Field::Unit).text.as_str();
        let unit = if number.unit.is_empty() { column } else { &number.unit };
        let unit = unit.trim_end_matches('.');
        let is_pieces = PIECES.contains(&unit.to_lowercase().as_str());
        Ok((number.value, if is_pieces { String::new() } else { unit.to_owned() }))
    }

    fn is_placed(&self, row: &Row) -> bool {
        let says = |field| headings::plain(&self.columns.cell(row, field).text);
        let (not_placed, placed) = (says(Field::NotPlaced), says(Field::Placed));
        NO.contains(&not_placed.as_str()) && !(placed.starts_with("not") || placed == "no" || placed == "false")
    }

    fn truth(&self, row: &Row, field: Field) -> Result<bool, FileError> {
        let text = self.columns.cell(row, field).text.to_lowercase();
        match (YES.contains(&text.as_str()), NO.contains(&text.as_str())) {
            (false, false) => Err(self.columns.invalid(row, field, format!("{text:?} is neither yes nor no"))),
            (yes, _) => Ok(yes),
        }
    }

    /// Returns the unit price. A currency code or one of the symbols €, £ and ₹ must match the import's currency. Other
    /// symbols, such as $, are not checked.
    fn price(&self, row: &Row) -> Result<Option<Decimal>, FileError> {
        if NOTHING.contains(&self.columns.cell(row, Field::Price).text.as_str()) {
            return Ok(None);
        }
        let Some(price) = self.number(row, Field::Price)? else { return Ok(None) };
        let column = headings::currency(&headings::plain(&self.columns.name(Field::Price)));
        let is_code = |text: &str| text.len() == 3 && text.bytes().all(|letter| letter.is_ascii_uppercase());
        let written = match price.unit.as_str() {
            "€" => Some("EUR"),
            "£" => Some("GBP"),
            "₹" => Some("INR"),
            code if is_code(code) => Some(code),
            _ => column.as_deref(),
        };
        let counted = &self.options.currency;
        // Compare only if the import's currency is a plain currency code. It can also be a variant with more decimal
        // places, such as USD-FINE, or an asset id.
        match written {
            Some(code) if is_code(counted) && code != counted => {
                let reason = format!(
                    "is in {code} but the import uses {counted}: specify --currency {code}, or convert the prices"
                );
                Err(self.columns.invalid(row, Field::Price, reason))
            }
            _ => Ok(Some(price.value)),
        }
    }

    /// Returns the row's losses, or `None` if the file has no columns for them.
    fn loss(&self, row: &Row) -> Result<Option<Loss>, FileError> {
        let fields = [Field::Loss, Field::Overage, Field::SetUp, Field::Multiple];
        if !fields.iter().any(|field| self.columns.has(*field)) {
            return Ok(None);
        }
        let mut loss = Loss::default();
        let attrition = |field, percent: Decimal| match percent.at(PER_CENT).map(u32::try_from) {
            Ok(Ok(millionths)) if millionths <= 1_000_000 => Ok(millionths),
            _ => Err(self.columns.invalid(row, field, format!("{percent} is not a percentage from 0 to 100"))),
        };
        if let Some(percent) = self.number_or_none(row, Field::Loss)? {
            loss.attrition = attrition(Field::Loss, percent)?;
        }
        loss.set_up = self.number_or_none(row, Field::SetUp)?.unwrap_or_default();
        loss.multiple = self.number_or_none(row, Field::Multiple)?.unwrap_or_default();
        if !NOTHING.contains(&self.columns.cell(row, Field::Overage).text.as_str())
            && let Some(overage) = self.number(row, Field::Overage)?
        {
            match overage.unit.as_str() {
                "%" => loss.attrition = attrition(Field::Overage, overage.value)?,
                _ => loss.set_up = overage.value,
            }
        }
        Ok(Some(loss))
    }

    /// Returns the product named in the options.
    fn product(&self) -> Result<PartName, FileError> {
        let name = match &self.options.product {
            Some(name) => name,
            None if self.columns.has(Field::Times) => DEFAULT_PRODUCT,
            None => return Err(FileError::NoProduct),
        };
        Ok(PartName::of(name))
    }

    /// Groups the rows into bills of materials, in file order.
    fn bills(&self, entries: Vec<(&Row, Option<Usage>)>) -> Result<Vec<Bill>, FileError> {
        let parents = [Field::ParentId, Field::ParentNumber, Field::ParentName];
        if parents.iter().any(|field| self.columns.has(*field)) {
            return self.by_assembly(entries);
        }
        let bill = |(product, needs): (Option<PartName>, Vec<Usage>)| {
            let product = product.map_or_else(|| self.product(), Ok)?;
            Ok(Bill { product, output: Decimal::ONE, kit: false, needs })
        };
        let entries = entries.into_iter().filter_map(|(row, need)| Some((row, need?))).collect();
        tree::assemblies(self.columns, entries, |need: &Usage| need.part.clone(), self.options.product.is_some())?
            .into_iter()
            .map(bill)
            .collect()
    }

    /// Groups rows that have an assembly column.
    fn by_assembly(&self, entries: Vec<(&Row, Option<Usage>)>) -> Result<Vec<Bill>, FileError> {
        let parents = [Field::ParentName, Field::ParentNumber, Field::ParentId];
        let field = parents.into_iter().find(|field| self.columns.has(*field)).unwrap_or(Field::ParentName);
        let parent = |(row, _): &(&Row, _)| {
            naming::parent(self.columns, row).map_err(|(field, reason)| self.columns.invalid(row, field, reason))
        };
        let products = entries.iter().map(parent).collect::<Result<Vec<_>, _>>()?;
        // Some files name each assembly only in its first row. In such a file, a second row that names the same
        // assembly would start a second bill of materials for it, which is an error.
        let begins = self.columns.continues && products.iter().any(Option::is_none);
        let mut bills: Vec<Bill> = Vec::new();
        let mut places: BTreeMap<PartName, usize> = BTreeMap::new();
        let mut times: BTreeMap<PartName, Decimal> = BTreeMap::new();
        let mut top: Vec<Usage> = Vec::new();
        for ((row, need), product) in entries.into_iter().zip(products) {
            let Some(product) = product else {
                let above = bills.last_mut().filter(|_| begins);
                above.ok_or_else(|| self.columns.invalid(row, field, "is empty"))?.needs.extend(need);
                continue;
            };
            if let Some(quantity) = self.number(row, Field::Times)?.map(|number| number.value) {
                let differs = || format!("differs from an earlier row for {}", product.name);
                match times.insert(product.clone(), quantity) {
                    _ if quantity.is_zero() => return Err(self.columns.invalid(row, Field::Times, "must be above 0")),
                    Some(known) if known != quantity => return Err(self.columns.invalid(row, Field::Times, differs())),
                    Some(_) => {}
                    None => top.push(Usage {
                        line: 0,
                        part: product.clone(),
                        unit: String::new(),
                        quantity,
                        optional: false,
                        loss: None,
                    }),
                }
            }
            let index = match places.get(&product) {
                Some(_) if begins => {
                    let reason = format!("{} has a second bill of materials here: remove one of them", product.name);
                    return Err(self.columns.invalid(row, field, reason));
                }
                Some(index) => *index,
                None => {
                    let output = self.number_or_none(row, Field::Output)?.unwrap_or(Decimal::ONE);
                    if output.is_zero() {
                        return Err(self.columns.invalid(row, Field::Output, "must be above 0"));
                    }
                    let kit = KITS.contains(&headings::plain(&self.columns.cell(row, Field::Kit).text).as_str());
                    places.insert(product.clone(), bills.len());
                    bills.push(Bill { product, output, kit, needs: Vec::new() });
                    bills.len() - 1
                }
            };
            bills[index].needs.extend(need);
        }
        bills.retain(|bill| !bill.needs.is_empty());
        if !top.is_empty() {
            bills.insert(0, Bill { product: self.product()?, output: Decimal::ONE, kit: false, needs: top });
        }
        Ok(bills)
    }
}
