//! Parses the cells of a row: quantities, units, flags and dates.

mod part;

use std::collections::{HashMap, HashSet};

use crate::base::{LineRemarks, Question};
use crate::interpret::currency::TableCurrencies;
use crate::interpret::lists::Loss;
use crate::interpret::sections::is_bold_assembly;
use crate::map::{Columns, Field, Heading, IDENTITY, Kind, LINE_STATUS, Sheet, evidence};
use crate::notation::dates::end_of_month;
use crate::notation::numbers::{without_excess_places, without_float_error};
use crate::notation::vocabulary::{MONTHS, NOT_PLACED, PLACED, REFERENCE_PARTS, TOTALS, folded};
use crate::notation::{
    DateStyle, Decimal, DecimalMark, Number, PLACES_MAX, Style, currencies, designators, readings, today, units, words,
};
use crate::read::{Row, table};

/// The number of decimal places at which a percentage is parsed to give millionths: 5% becomes 50,000.
const PER_CENT: u32 = 4;
/// Added to today's date when a two-digit year is expanded, so that an expiry date can be 40 years further in the
/// future than other dates.
const EXPIRY_DAYS_AHEAD: i32 = 40 * 365;
/// The name in `--value` of the expiry dates that have two parts, such as `Jan-27`.
pub const EXPIRY: &str = "(expiry)";
/// The name in `--value` of all units that prices are for.
pub const PRICE_UNITS: &str = "(price-units)";
/// The fields whose numbers show the file's decimal separator.
const NUMERIC: &[Field] = {
    use Field::*;
    &[Quantity, Price, LineTotal, Minimum, SafetyStock, Times, Output, Loss, LossFraction, Overage, SetUp, Multiple]
};

/// The field of an invalid cell, and the cause.
pub type Invalid = (Field, String);

/// Reads the cells of one table.
#[derive(Debug)]
pub struct Reader<'a> {
    pub columns: &'a Columns,
    pub sheet: &'a Sheet<'a>,
    currencies: TableCurrencies<'a>,
    /// Whether a line total gives the price of a row that has none.
    derives_prices: bool,
    style: Style,
    /// The names, numbers and positions to which an alternate can refer.
    parts: HashSet<String>,
    dates: Result<DateStyle, (usize, String)>,
    /// Whether start dates matter. A supplier's only do if it has several for one part.
    uses_start_dates: bool,
}

impl<'a> Reader<'a> {
    pub fn new(columns: &'a Columns, sheet: &'a Sheet<'a>, rows: &[Row], currency: &'a str) -> Self {
        let currencies = TableCurrencies::new(columns, sheet, rows, currency);
        let rows = || rows.iter().filter(|row| !sheet.skipped.contains(row.line));
        let cells = rows().flat_map(|row| NUMERIC.iter().map(|field| columns.cell(row, *field)));
        let texts = cells.filter(|cell| cell.kind == table::Kind::Text).map(|cell| split_price(&cell.text).0);
        let style = Style::of(sheet.settings.decimal, sheet.separator, texts);
        let (dated, ahead) =
            if columns.has(Field::ValidFrom) { (Field::ValidFrom, 0) } else { (Field::Expiry, EXPIRY_DAYS_AHEAD) };
        let days = rows().map(|row| (row.line, columns.text(row, dated)));
        let dates = DateStyle::of(sheet.settings.date_order, today() + ahead, days);

        let cells = rows().filter(|_| columns.has(Field::AlternateFor)).flat_map(|row| columns.used(row));
        let names = cells.filter(|(field, cell)| (field.is_text() || *field == Field::ItemNumber) && !cell.is_blank());
        let parts = names.map(|(_, cell)| cell.text.clone()).collect();

        // In a nested list, a total may cover several assemblies. A bare `Total` may be a quantity.
        let is_nested = columns.has_any(&[Field::Level, Field::Times, Field::TotalQuantity])
            || rows().any(|row| evidence::position(columns.text(row, Field::ItemNumber)).contains('.'))
            || rows().any(|row| is_bold_assembly(columns, sheet.settings, row));
        let total = columns.name(Field::LineTotal);
        let is_money =
            !TOTALS.contains(&folded(&total)) || currencies::in_heading(&total).is_some() || currencies.are_in_cells();
        let is_only_cost = (columns.kind == Kind::Bill && is_money || columns.has_stock_values())
            && !columns.header.is_declined(Field::Price, sheet.settings);
        let derives_prices = !(is_nested && columns.kind == Kind::Bill) && (columns.has(Field::Price) || is_only_cost);
        let mut starts = HashMap::new();
        let has_other_start = |row: &Row| {
            let offer: Vec<String> =
                IDENTITY.iter().chain([&Field::Supplier]).map(|it| columns.text(row, *it).to_lowercase()).collect();
            let start = columns.text(row, Field::ValidFrom);
            *starts.entry(offer).or_insert_with(|| start.to_owned()) != start
        };
        let uses_start_dates = match columns.kind {
            Kind::Bill => true,
            _ => columns.has(Field::ValidFrom) && rows().any(has_other_start),
        };
        Self { columns, sheet, currencies, derives_prices, style, parts, dates, uses_start_dates }
    }

    pub fn heading(&self, field: Field) -> Option<&Heading> {
        self.columns.header.headings.get(self.columns.column(field)?)
    }

    /// Parses `text`, which is all or a part of a field's cell.
    fn parse(&self, row: &Row, field: Field, text: &str) -> Result<Number, Invalid> {
        let cell = self.columns.cell(row, field);
        let style = match cell.kind {
            _ if words::is_formula_error(&cell.text) => Err(format!("contains the error {}", cell.text)),
            table::Kind::Date => {
                Err(format!("is the date {}; a spreadsheet may have converted a number to a date", cell.text))
            }
            table::Kind::Number => Ok(Style::fixed(DecimalMark::Point)),
            table::Kind::Text => Ok(self.style),
        };
        let text = without_float_error(text).unwrap_or_else(|| text.to_owned());
        let text = if field == self.price_field(row) { without_excess_places(&text, PLACES_MAX) } else { text };
        let mut number = style.and_then(|style| style.read(&text)).map_err(|reason| (field, reason))?;
        if let Some(factor) = self.sheet.settings.factor(&self.columns.name(field)) {
            number.value = number.value.times(factor).ok_or((field, "is out of range".to_owned()))?;
        }
        Ok(number)
    }

    /// Parses a cell that may be empty. It must be a plain number, or have one of the given suffixes.
    fn number_with(&self, row: &Row, field: Field, is_valid: impl Fn(&str) -> bool) -> Result<Option<Number>, Invalid> {
        let text = self.columns.text(row, field);
        let number = (!text.is_empty()).then(|| self.parse(row, field, text)).transpose()?;
        match number {
            Some(number) if !number.unit.is_empty() && !is_valid(&number.unit) => {
                Err((field, format!("{text:?} has a unit that does not fit this column")))
            }
            number => Ok(number),
        }
    }

    /// Parses a quantity that may be empty. If it has a unit, it must be `unit`.
    pub fn number(&self, row: &Row, field: Field, unit: &str) -> Result<Option<Decimal>, Invalid> {
        Ok(self.number_with(row, field, |own| units::canonical(own) == unit)?.map(|number| number.value))
    }

    /// Returns the field that gives the quantity. Without a quantity column, the designators are counted.
    pub fn quantity_field(&self) -> Field {
        let is_counted = self.columns.has(Field::Designators) && !self.columns.has(Field::Quantity);
        if is_counted { Field::Designators } else { Field::Quantity }
    }

    /// Returns the row's quantity and the unit in the same cell, or `None` if the cell is empty.
    pub fn quantity(&self, row: &Row) -> Result<Option<Number>, Invalid> {
        let field = self.quantity_field();
        if field == Field::Designators
            && let Some(own) = self.sheet.settings.meaning(&self.sheet.line_name(row.line))
        {
            return self.parse(row, Field::Quantity, own).map(Some);
        }
        let text = self.columns.text(row, field);
        if text.is_empty() {
            return Ok(None);
        }
        if self.columns.cell(row, field).is_merged {
            return Err((field, "is merged with the row above, so it is unclear which part it belongs to".to_owned()));
        }
        if field == Field::Designators {
            return Ok(
                designators::count(text).map(|count| Number { value: Decimal::whole(count), unit: String::new() })
            );
        }
        let times = text.strip_prefix(['x', 'X', '×']).map(str::trim).filter(|rest| rest.starts_with(char::is_numeric));
        let number = self.parse(row, field, times.unwrap_or(text))?;
        let (unit, word) = (number.unit.trim_end_matches('.'), folded(&number.unit));
        let is_word = unit.chars().all(char::is_alphabetic) && word != "k" && !MONTHS.contains(&word);
        let is_unit = unit == "×"
            || units::is_known(unit) && unit.starts_with(char::is_alphabetic)
            || is_word && currencies::in_heading(unit).is_none();
        if is_unit { Ok(Some(number)) } else { Err((field, format!("{text:?} is not a quantity"))) }
    }

    /// Returns the unit from the quantity's cell, the unit column or the quantity's heading, and whether it is
    /// explicitly pieces.
    fn unit(&self, row: &Row, own: &str) -> Result<(String, bool), Invalid> {
        let column = self.columns.text(row, Field::Unit);
        // `--value 'Reel=1 reel'` has already replaced the whole quantity.
        let meaning =
            |unit| self.sheet.settings.meaning(unit).filter(|it| *it != self.columns.text(row, Field::Quantity));
        let [own, column] = [own, column].map(|unit| meaning(unit).unwrap_or(unit));
        for (field, unit) in [(Field::Quantity, own), (Field::Unit, column)] {
            if !unit.is_empty() && unit != "×" && !units::is_known(unit) && !units::is_name(unit) {
                return Err((field, format!("{unit:?} is not a unit")));
            }
        }
        let heading =
            self.heading(Field::Quantity).map_or("", |it| it.quantity_unit(&self.columns.name(Field::Quantity)));
        let mut given = [own, column].into_iter().filter(|unit| !unit.is_empty());
        let first = given.next().unwrap_or(heading);
        let unit = units::canonical(first);
        match given.find(|other| units::canonical(other) != unit) {
            Some(other) => Err((Field::Unit, format!("is {other}, but the quantity is in {first}"))),
            None => Ok((unit.clone(), unit.is_empty() && !first.is_empty())),
        }
    }

    /// Returns whether the row's flags say that the part is placed.
    pub fn is_placed(&self, row: &Row) -> Result<bool, Invalid> {
        let flags = self.columns.used(row).filter(|(field, _)| [Field::NotPlaced, Field::Placed].contains(field));
        for (field, cell) in flags.filter(|(_, cell)| !words::is_placeholder(&cell.text)) {
            let word = folded(&cell.text);
            let is_placed = match words::flag(&cell.text) {
                Some(flag) => flag == (field == Field::Placed),
                None if cell == self.columns.cell(row, Field::NotPlaced) && self.placed_designators(row).is_some() => {
                    self.placed_designators(row) != Some(0)
                }
                None if PLACED.contains(&word) => true,
                None if NOT_PLACED.contains(&word) || word.starts_with("not") || word.starts_with("exclude") => false,
                None => return Err((field, format!("{:?} is neither yes nor no", cell.text))),
            };
            if !is_placed {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the number of placed designators, if the row lists the others and its quantity counts them all.
    pub fn placed_designators(&self, row: &Row) -> Option<u64> {
        let removed = Some(self.columns.text(row, Field::NotPlaced)).filter(|text| !text.is_empty())?;
        let all = self.columns.text(row, Field::Designators);
        let is_counted = self.quantity(row).ok()??.value == Decimal::whole(designators::count(all)?);
        designators::count_without(all, removed).filter(|_| is_counted)
    }

    /// Adds up the columns of a field. Returns `None` if a cell is not a plain number.
    pub fn sum(&self, row: &Row, field: Field) -> Option<Decimal> {
        let mut cells = self.columns.cells(row, field).filter(|cell| !words::is_placeholder(&cell.text));
        cells.try_fold(Decimal::default(), |sum, cell| {
            let style = if cell.kind == table::Kind::Number { Style::fixed(DecimalMark::Point) } else { self.style };
            sum.plus(style.read(&cell.text).ok().filter(|number| number.unit.is_empty())?.value)
        })
    }

    pub fn flag(&self, row: &Row, field: Field) -> Result<bool, Invalid> {
        let text = self.columns.text(row, field);
        // Some lists repeat the heading instead of "yes".
        let by_word =
            || (text.is_empty() || folded(text) == folded(&self.columns.name(field))).then_some(!text.is_empty());
        words::flag(text).or_else(by_word).ok_or_else(|| (field, format!("{text:?} is neither yes nor no")))
    }

    /// Returns the number in a cell, whatever its unit, if it has one.
    pub fn figure(&self, row: &Row, field: Field) -> Option<Decimal> {
        let text = self.columns.text(row, field);
        if text.is_empty() {
            return None;
        }
        let text = without_float_error(text).unwrap_or_else(|| without_excess_places(split_price(text).0, PLACES_MAX));
        self.parse(row, field, &text).ok().map(|number| number.value)
    }

    /// Returns the reason why a line's own cells exclude it from its bill of materials.
    pub fn exclusion(&self, row: &Row) -> Option<&'static str> {
        let columns = self.columns;
        let mut statuses = columns.cells(row, Field::Status);
        if statuses.any(|cell| LINE_STATUS.read(&cell.text, self.sheet.settings) == Some(false)) {
            Some("excluded by its status")
        } else if self.parts.contains(columns.text(row, Field::AlternateFor)) {
            Some("alternate for another part")
        } else {
            REFERENCE_PARTS.contains(&folded(columns.text(row, Field::Structure))).then_some("reference part")
        }
    }

    /// Returns the field of a date by which a line may not apply today, in any reading of that date.
    pub fn out_of_effect(&self, row: &Row) -> Option<Field> {
        [Field::ValidFrom, Field::ValidTo].into_iter().filter(|field| !self.columns.text(row, *field).is_empty()).find(
            |field| {
                let days = readings(self.columns.text(row, *field), self.sheet.settings.date_order);
                days.is_empty()
                    || days.iter().any(|day| if *field == Field::ValidFrom { *day > today() } else { *day < today() })
            },
        )
    }

    /// Returns the field that gives a row's price: the line total, if the user assigned it and no unit price, or if
    /// the row has only a total.
    pub fn price_field(&self, row: &Row) -> Field {
        let columns = self.columns;
        let is_chosen = columns.is_chosen(Field::LineTotal) && !columns.is_chosen(Field::Price);
        let is_missing = self.derives_prices && !columns.cell(row, Field::Price).has_digit();
        let is_significant = |digit| matches!(digit, '1'..='9') || digit == '0' && columns.kind == Kind::Stock;
        let has_total = columns.cell(row, Field::LineTotal).text.contains(is_significant);
        if is_chosen || is_missing && has_total { Field::LineTotal } else { Field::Price }
    }

    /// Fails if the row's price is in another currency than the import.
    pub fn check_currency(&self, row: &Row) -> Result<(), Question> {
        let field = self.price_field(row);
        let Ok(price) = self.parse(row, field, split_price(self.columns.text(row, field)).0) else { return Ok(()) };
        self.currencies.check(row, field, &price.unit)
    }

    /// Returns the row's losses, or `None` if the file has no columns for them.
    pub fn loss(&self, row: &Row, unit: &str) -> Result<Option<Loss>, Invalid> {
        if !self.columns.has_any(&[Field::Loss, Field::LossFraction, Field::Overage, Field::SetUp, Field::Multiple]) {
            return Ok(None);
        }
        let attrition = |field, percent: Decimal| match percent.at(PER_CENT).map(u32::try_from) {
            Ok(Ok(millionths)) if millionths <= 1_000_000 => Ok(millionths),
            _ => Err((
                field,
                format!("{percent} is not a percentage from 0 to 100 with at most {PER_CENT} decimal places"),
            )),
        };
        let mut loss = Loss {
            attrition: 0,
            set_up: self.number(row, Field::SetUp, unit)?.unwrap_or_default(),
            multiple: self.number(row, Field::Multiple, unit)?.unwrap_or_default(),
        };
        if let Some(Number { value, unit }) = self.number_with(row, Field::Loss, |unit| unit == "%")? {
            loss.attrition = attrition(Field::Loss, value)?;
            let heading = self.columns.name(Field::Loss).to_lowercase();
            let is_percent = self.sheet.shows_percentages
                && (["%", "percent", "attrition", "loss"].iter().any(|word| heading.contains(word))
                    || self.columns.is_chosen(Field::Loss));
            if unit.is_empty() && !is_percent && (1..10_u32.pow(PER_CENT)).contains(&loss.attrition) {
                return Err((Field::Loss, format!("{value} can be a fraction or a percentage")));
            }
        }
        if let Some(fraction) = self.number(row, Field::LossFraction, "")? {
            let percent =
                fraction.times(Decimal::whole(100)).ok_or((Field::LossFraction, "is too large".to_owned()))?;
            loss.attrition = attrition(Field::LossFraction, percent)?;
        }
        match self.number_with(row, Field::Overage, |unit| unit == "%")? {
            Some(overage) if overage.unit == "%" => loss.attrition = attrition(Field::Overage, overage.value)?,
            Some(overage) => loss.set_up = overage.value,
            None => {}
        }
        Ok(Some(loss))
    }

    /// Returns the last day of use. A month without a day, as in `03/2027`, means its last day.
    fn expiry(&self, row: &Row) -> Result<Option<i32>, Invalid> {
        let text = self.columns.text(row, Field::Expiry).replace(['年', '月'], "-").replace('日', "");
        if text.is_empty() {
            return Ok(None);
        }
        let has_short_years = self.sheet.settings.meaning(EXPIRY) == Some("month");
        if let Some(day) = end_of_month(&text, has_short_years) {
            return Ok(Some(day));
        }
        self.day(Field::Expiry, &text).map(Some)
    }

    fn day(&self, field: Field, text: &str) -> Result<i32, Invalid> {
        let style = self.dates.as_ref().map_err(|(line, reason)| format!("on line {line}, {reason}"));
        style.and_then(|style| style.read(text)).map_err(|reason| (field, reason))
    }

    /// Returns the first day on which a line of a bill of materials or a supplier's price applies.
    fn first_day(&self, row: &Row, remarks: &mut LineRemarks) -> Result<Option<i32>, Invalid> {
        let text = self.columns.text(row, Field::ValidFrom);
        if text.is_empty() || !self.uses_start_dates {
            return Ok(None);
        }
        if readings(text, self.sheet.settings.date_order).is_empty() {
            remarks.add(row.line, "the start date is unreadable, and is ignored");
            return Ok(None);
        }
        self.day(Field::ValidFrom, text).map(Some)
    }
}

/// Splits `21.00/reel` or `4.20 per 1000` into the amount and what it is for. Also removes the marks of `12,-` and `~12`.
fn split_price(text: &str) -> (&str, &str) {
    let (amount, per) = text.split_once('/').or_else(|| text.split_once(" per ")).unwrap_or((text, ""));
    (amount.trim_start_matches(['~', '≈', '±']).trim().trim_end_matches(",-").trim_end_matches(".-"), per.trim())
}
