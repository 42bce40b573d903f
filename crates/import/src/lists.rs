//! What the rows of a file say: which parts, how many, and what they belong to.

use std::collections::{BTreeMap, BTreeSet};

use crate::columns::Columns;
use crate::error::FileError;
use crate::headings::{self, Field, Kind};
use crate::naming::{self, PartName};
use crate::numbers::{Decimal, DecimalMark, Number, Style};
use crate::table::{self, Cell, Row, Table};
use crate::tree;

/// Millionths in a hundredth: what is lost is written in per cent.
const PER_CENT: u32 = 4;
/// How a spreadsheet and a form say that something is so, and that it is not.
const YES: &[&str] = &["true", "yes", "y", "1", "x", "wahr", "ja", "vrai", "oui", "verdadero", "sí", "si", "vero"];
const NO: &[&str] = &["", "false", "no", "n", "0", "falsch", "nein", "faux", "non", "falso"];
/// What rows of sums are called.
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
/// What stands for nothing where a number may be left out.
const NOTHING: &[&str] = &["", "-", "–", "—", "n/a", "N/A"];
/// What Odoo calls a product that is never stocked as such.
const KITS: &[&str] = &["phantom", "kit"];
/// Units that are whole parts.
const PIECES: &[&str] = &[
    "", "x", "u", "ea", "each", "pc", "pcs", "piece", "pieces", "unit", "units", "no", "nos", "stk", "st", "stück",
    "pz",
];

/// What is lost of a component, or taken besides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Loss {
    /// In millionths.
    pub attrition: u32,
    pub set_up: Decimal,
    pub multiple: Decimal,
}

/// What an assembly needs of a part.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    pub line: usize,
    pub part: PartName,
    pub quantity: Decimal,
    /// As that of a [`Fact`].
    pub unit: String,
    pub optional: bool,
    /// `None` when the file has no columns for it.
    pub loss: Option<Loss>,
}

/// What a product is made of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bill {
    pub product: PartName,
    /// How many units the quantities are for.
    pub output: Decimal,
    /// Whether it is never stocked as such.
    pub kit: bool,
    pub needs: Vec<Usage>,
}

/// What else a row says of its part.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartRow {
    pub line: usize,
    pub part: PartName,
    pub description: String,
    pub price: Option<Decimal>,
    /// The unit that it is counted in; empty when that is pieces, or not said.
    pub unit: String,
    /// How much there is, and when it is to be reordered; of lists of stock.
    pub counted: Option<Decimal>,
    pub minimum: Option<Decimal>,
}

/// All that a file says.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct List {
    pub bills: Vec<Bill>,
    pub facts: Vec<PartRow>,
    /// What was left out, for people.
    pub notes: Vec<String>,
}

/// What the user says of the files.
#[derive(Debug, Clone, Default)]
pub struct ListOptions {
    /// What the parts of a list make together.
    pub product: Option<String>,
    pub decimal: Option<DecimalMark>,
    /// What costs are counted in.
    pub currency: String,
}

/// The product of a priced list that nobody names.
pub const DEFAULT_PRODUCT: &str = "PRODUCT";

/// Reads the rows of a table.
pub fn read(table: &Table, columns: &Columns, said: &ListOptions) -> Result<List, FileError> {
    let mut list = List::default();
    let mut rows = rows(table, columns, &mut list.notes)?;
    // Below a list there can be its sums, without a word.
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
    let reader = Reader { columns, said, style: Style::of(said.decimal, table.separator, texts) };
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
        // An assembly that is needed twice brings its rows twice, under the same numbers.
        let row_id = &columns.cell(row, Field::RowId).text;
        let is_repeated = !row_id.is_empty() && !seen.insert((row_id, part.clone()));
        if columns.kind == Kind::Bill && !is_repeated {
            if number.is_zero() {
                return Err(columns.invalid(row, Field::Quantity, "is nothing"));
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
        list.notes.push(format!("line {} is a sum and was left out", row.line));
    }
    if list.facts.is_empty() {
        list.notes.push("has no parts below its header".to_owned());
    }
    if not_placed > 0 {
        list.notes.push(format!("{not_placed} rows of parts that are not placed were left out"));
    }
    if columns.kind == Kind::Bill {
        list.bills = reader.bills(entries)?;
    }
    Ok(list)
}

/// The rows about parts. Sums and what was printed again are none.
fn rows<'a>(table: &'a Table, columns: &Columns, notes: &mut Vec<String>) -> Result<Vec<&'a Row>, FileError> {
    let mut rows: Vec<&Row> = Vec::with_capacity(table.rows.len());
    let mut remarks = 0;
    let says_something = |cell: &Cell| cell.text.contains(char::is_alphanumeric);
    let has_digit = |cell: &Cell| cell.text.contains(|letter: char| letter.is_ascii_digit());
    for row in &table.rows[columns.header + 1..] {
        // Beside the table of a worksheet there can be remarks. In a text that is a separator too many.
        let excess = row.cells.iter().skip(columns.width()).any(|cell| !cell.is_blank());
        if excess && table.separator.is_some() {
            return Err(FileError::Fields { line: row.line, found: row.cells.len(), expected: columns.width() });
        }
        let mut filled = row.cells.iter().filter(|cell| !cell.is_blank());
        let first = filled.next().map(|cell| headings::plain(&cell.text)).unwrap_or_default();
        if is_sum(&first, columns.cell(row, Field::Quantity)) && filled.all(has_digit) {
            notes.push(format!("line {} is a sum and was left out", row.line));
        } else if !columns.used(row).any(says_something) {
            // Rules, and remarks beside or below the list.
            remarks += usize::from(row.cells.iter().any(says_something));
        } else if !columns.is_header(row) {
            rows.push(row);
        }
    }
    if remarks > 0 {
        notes.push(format!("{remarks} rows that name no part were left out"));
    }
    Ok(rows)
}

/// Whether a row that begins with this text has sums: `Total`, or `Total cost` where nothing is counted.
fn is_sum(first: &str, quantity: &Cell) -> bool {
    SUMS.iter().any(|sum| first == *sum || quantity.is_blank() && first.starts_with(sum))
}

/// Reads the cells of a row.
struct Reader<'a> {
    columns: &'a Columns,
    said: &'a ListOptions,
    style: Style,
}

impl Reader<'_> {
    /// Whether a row only begins an assembly, and its parts follow.
    fn begins_only(&self, row: &Row) -> bool {
        let parts = [Field::Number, Field::Name, Field::Quantity];
        self.columns.continues && parts.iter().all(|field| self.columns.cell(row, *field).is_blank())
    }

    fn part(&self, row: &Row) -> Result<PartName, FileError> {
        naming::naming(self.columns, row).map_err(|(field, reason)| self.columns.invalid(row, field, reason))
    }

    /// The number in a cell; `None` where there is no such column.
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

    /// The number in a cell that may be left out.
    fn number_or_none(&self, row: &Row, field: Field) -> Result<Option<Decimal>, FileError> {
        if NOTHING.contains(&self.columns.cell(row, field).text.as_str()) {
            return Ok(None);
        }
        Ok(self.number(row, field)?.map(|number| number.value))
    }

    /// How much of the part, and in which unit. Where no column says how many, each place counts one.
    fn quantity(&self, row: &Row) -> Result<(Decimal, String), FileError> {
        let Some(number) = self.number(row, Field::Quantity)? else {
            let places = tree::designators(&self.columns.cell(row, Field::Designators).text);
            let count = places
                .ok_or_else(|| self.columns.invalid(row, Field::Designators, "does not say how many there are"))?;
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

    /// What one costs. Its sign has to be that of the currency that costs are counted in.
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
        let counted = &self.said.currency;
        // Costs can be counted in a finer asset of the same currency, such as USD-FINE, or in one that is named by its id.
        match written {
            Some(code) if is_code(counted) && code != counted => {
                let reason = format!(
                    "is in {code}, and costs are counted in {counted}: --currency {code}, or convert the prices"
                );
                Err(self.columns.invalid(row, Field::Price, reason))
            }
            _ => Ok(Some(price.value)),
        }
    }

    /// What is needed besides the quantity.
    fn loss(&self, row: &Row) -> Result<Option<Loss>, FileError> {
        let fields = [Field::Loss, Field::Overage, Field::SetUp, Field::Multiple];
        if !fields.iter().any(|field| self.columns.has(*field)) {
            return Ok(None);
        }
        let mut loss = Loss::default();
        let attrition = |field, percent: Decimal| match percent.at(PER_CENT).map(u32::try_from) {
            Ok(Ok(millionths)) if millionths <= 1_000_000 => Ok(millionths),
            _ => Err(self.columns.invalid(row, field, format!("{percent} is no loss from 0 to 100 per cent"))),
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

    /// The product that `--product` names.
    fn product(&self) -> Result<PartName, FileError> {
        let name = match &self.said.product {
            Some(name) => name,
            None if self.columns.has(Field::Times) => DEFAULT_PRODUCT,
            None => return Err(FileError::NoProduct),
        };
        Ok(PartName::of(name))
    }

    /// What each product needs, in the order of the file.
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
        tree::assemblies(self.columns, entries, |need: &Usage| need.part.clone(), self.said.product.is_some())?
            .into_iter()
            .map(bill)
            .collect()
    }

    /// Rows that name their assembly.
    fn by_assembly(&self, entries: Vec<(&Row, Option<Usage>)>) -> Result<Vec<Bill>, FileError> {
        let parents = [Field::ParentName, Field::ParentNumber, Field::ParentId];
        let field = parents.into_iter().find(|field| self.columns.has(*field)).unwrap_or(Field::ParentName);
        let parent = |(row, _): &(&Row, _)| {
            naming::parent(self.columns, row).map_err(|(field, reason)| self.columns.invalid(row, field, reason))
        };
        let products = entries.iter().map(parent).collect::<Result<Vec<_>, _>>()?;
        // Where only the first row of an assembly names it, a name that comes again begins another bill of the same.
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
                let differs = || format!("differs from the row before of {}", product.name);
                match times.insert(product.clone(), quantity) {
                    _ if quantity.is_zero() => return Err(self.columns.invalid(row, Field::Times, "is nothing")),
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
            let place = match places.get(&product) {
                Some(_) if begins => {
                    let reason =
                        format!("{} has a second bill of materials here: keep the one that counts", product.name);
                    return Err(self.columns.invalid(row, field, reason));
                }
                Some(place) => *place,
                None => {
                    let output = self.number_or_none(row, Field::Output)?.unwrap_or(Decimal::ONE);
                    if output.is_zero() {
                        return Err(self.columns.invalid(row, Field::Output, "is nothing"));
                    }
                    let kit = KITS.contains(&headings::plain(&self.columns.cell(row, Field::Kit).text).as_str());
                    places.insert(product.clone(), bills.len());
                    bills.push(Bill { product, output, kit, needs: Vec::new() });
                    bills.len() - 1
                }
            };
            bills[place].needs.extend(need);
        }
        bills.retain(|bill| !bill.needs.is_empty());
        if !top.is_empty() {
            bills.insert(0, Bill { product: self.product()?, output: Decimal::ONE, kit: false, needs: top });
        }
        Ok(bills)
    }
}
