//! Parses the cells of a row: quantities, units, prices, flags and dates.

use std::collections::{HashMap, HashSet};

use counterfoil_core::types::LongText;

use crate::base::{LineRemarks, Question};
use crate::interpret::conversion::is_convertible;
use crate::interpret::currency::TableCurrencies;
use crate::interpret::lists::{Loss, PartRow};
use crate::interpret::naming;
use crate::interpret::sections::is_bold_assembly;
use crate::map::{Columns, Field, Heading, IDENTITY, Kind, LINE_STATUS, STOCK_STATUS, Sheet, evidence, value_option};
use crate::notation::dates::end_of_month;
use crate::notation::numbers::{without_excess_places, without_float_error};
use crate::notation::vocabulary::{MONTHS, NOT_PLACED, PLACED, REFERENCE_PARTS, TOTALS, folded};
use crate::notation::{
    DateStyle, Decimal, DecimalMark, Number, PLACES_MAX, Style, currencies, designators, format_finest, in_english,
    readings, today, units, words,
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
/// The `InvenTree` status codes of usable stock: OK, attention needed and returned.
const INVENTREE_USABLE: [&str; 3] = ["10", "50", "85"];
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
        let uses_start_dates =
            columns.kind == Kind::Bill || columns.has(Field::ValidFrom) && rows().any(has_other_start);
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
            || Some(!text.is_empty()).filter(|_| text.is_empty() || folded(text) == folded(&self.columns.name(field)));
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

    /// Reads the price, and the quantity and unit that it is for.
    fn price(
        &self,
        row: &Row,
        quantity: Option<Decimal>,
        fact: &mut PartRow,
        remarks: &mut LineRemarks,
    ) -> Result<(), Invalid> {
        let field = self.price_field(row);
        let cell = self.columns.cell(row, field);
        if !cell.has_digit() || words::is_formula_error(&cell.text) {
            if self.columns.has(field) {
                remarks.add(row.line, "no price; a new part costs 0 unless another row has one");
            }
            return Ok(());
        }
        let (amount, per) = split_price(&cell.text);
        let price = self.parse(row, field, amount)?;
        let is_scaled = self.sheet.settings.factor(&self.columns.name(field)).is_some();
        let has_total = field == Field::Price && self.columns.cell(row, Field::LineTotal).has_digit();
        if cell.kind == table::Kind::Text && !is_scaled && !has_total && may_lack_separator(amount) {
            let factor = value_option(&self.columns.name(field), "1");
            let reason =
                format!("{amount:?} may lack a decimal separator, and so may other prices ({factor} if none does)");
            return Err((field, reason));
        }
        if currencies::of_price(&price.unit).is_none() && !units::canonical(&price.unit).is_empty() {
            return Err((field, format!("{:?} is not a price", cell.text)));
        }
        let heading = self.heading(field).cloned().unwrap_or_default();
        let (per_field, per) =
            if per.is_empty() { (Field::PricePer, self.columns.text(row, Field::PricePer)) } else { (field, per) };
        let per = per.trim_start_matches("per ").trim_start_matches("Per ");
        let (count, unit) = match per {
            "" if field == Field::LineTotal => (quantity, String::new()),
            "" if !heading.unit.is_empty() && heading.per.is_none() && self.is_per_listed_quantity(row, fact) => {
                let remark =
                    format!("priced per piece or per {}; the row names no measure, so none is stored", heading.unit);
                remarks.add(row.line, remark);
                (None, String::new())
            }
            "" => (heading.per.map(Decimal::whole), heading.unit),
            _ if units::is_name(per) => (None, per.to_owned()),
            _ => self.parse(row, per_field, per).map(|number| (Some(number.value), number.unit))?,
        };
        if count.is_some_and(Decimal::is_zero) {
            let reason = "the price is for a quantity of 0".to_owned();
            return if field == Field::LineTotal { Ok(()) } else { Err((per_field, reason)) };
        }
        let is_per_piece =
            !unit.is_empty() && units::canonical(&unit).is_empty() && !folded(&in_english(&unit)).starts_with("unit");
        if is_per_piece && !fact.unit.is_empty() {
            return Err((field, format!("is per piece, but the quantity is in {}", fact.unit)));
        }
        fact.price = Some(self.discounted(row, price.value)?);
        fact.price_per = count.filter(|count| *count != Decimal::ONE);
        fact.is_line_total = field == Field::LineTotal && per.is_empty();
        fact.price_unit = Some(units::canonical(&unit)).filter(|unit| *unit != fact.unit).unwrap_or_default();
        let of_all = self.sheet.settings.meaning(PRICE_UNITS).filter(|meaning| *meaning == "unit");
        match self.sheet.settings.meaning(&format!("per {}", fact.price_unit)).or(of_all) {
            Some("unit") if fact.unit.is_empty() && !fact.is_pieces => fact.unit = std::mem::take(&mut fact.price_unit),
            Some("unit") | None => {}
            Some(_) if is_convertible(&fact.price_unit, &fact.unit) => {}
            Some(size) => {
                let per = Decimal::read(size).ok().and_then(|it| it.times(count.unwrap_or(Decimal::ONE)));
                let per = per.filter(|it| !it.is_zero());
                fact.price_per = Some(per.ok_or((field, format!("{size:?} (from --value) is not a quantity")))?);
                fact.price_unit.clear();
            }
        }
        Ok(())
    }

    /// Returns whether a price that is per piece or per unit is for whatever the row counts. Unless the row counts
    /// pieces, this requires a line total, against which the price is checked later.
    fn is_per_listed_quantity(&self, row: &Row, fact: &PartRow) -> bool {
        let is_checked = self.columns.kind.has_quantities() && self.figure(row, Field::LineTotal).is_some();
        fact.unit.is_empty()
            && (fact.is_pieces || is_checked)
            && units::is_per_piece_or_unit(&self.columns.name(Field::Price))
    }

    /// Deducts the row's discount from its unit price. A line total already includes the discount.
    fn discounted(&self, row: &Row, price: Decimal) -> Result<Decimal, Invalid> {
        let discount = self.number_with(row, Field::Discount, |unit| unit == "%")?;
        let Some(Number { value, unit }) = discount.filter(|_| self.price_field(row) == Field::Price) else {
            return Ok(price);
        };
        if unit.is_empty() && !value.is_zero() && value.approximate() < 1.0 {
            let option = value_option(&self.columns.name(Field::Discount), "100");
            let reason = format!("{value} can be a fraction or a percentage: add a percent sign, or specify {option}");
            return Err((Field::Discount, reason));
        }
        let share = Decimal::read(&format_finest(Decimal::ONE.at_finest_scale() - value.at_finest_scale() / 100));
        let net = share.ok().and_then(|share| price.times(share));
        net.ok_or((Field::Discount, format!("{value}% cannot be deducted from {price}")))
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

    fn is_blocked(&self, row: &Row) -> Result<bool, Invalid> {
        let mut is_blocked = self.sheet.settings.meaning(self.columns.text(row, Field::Location)) == Some("blocked");
        for (field, cell) in self.columns.used(row).filter(|it| [Field::Status, Field::Blocked].contains(&it.0)) {
            let text = cell.text.as_str();
            let is_code = field == Field::Status && self.columns.has(Field::PartId) && evidence::whole(text).is_some();
            let flag = words::flag(text).or(text.is_empty().then_some(false)).filter(|_| field == Field::Blocked);
            let known = flag
                .or(is_code.then(|| !INVENTREE_USABLE.contains(&text)))
                .or_else(|| STOCK_STATUS.read(text, self.sheet.settings).map(|is_usable| !is_usable));
            // An unknown status is already a question about its column.
            if known.is_none() && field == Field::Blocked {
                return Err((field, format!("{text:?} is neither yes nor no")));
            }
            is_blocked |= known != Some(false);
        }
        Ok(is_blocked)
    }

    /// Returns the lead time in working days, rounded up. A text such as `2-3 weeks` or `in stock` gives none.
    fn lead_days(&self, row: &Row, remarks: &mut LineRemarks) -> Option<u32> {
        let text = Some(self.columns.text(row, Field::LeadTime)).filter(|text| !text.is_empty())?;
        let days = self.parse(row, Field::LeadTime, text).ok().and_then(|number| {
            let named = words::words(&self.columns.name(Field::LeadTime)).find(|it| units::is_time(it));
            let heading =
                named.as_deref().or(self.heading(Field::LeadTime).map(|it| it.unit.as_str())).unwrap_or_default();
            let unit = [number.unit.as_str(), self.columns.text(row, Field::LeadUnit), heading]
                .into_iter()
                .find(|unit| !unit.is_empty());
            let factor = unit.map_or(Some(1), |unit| units::working_days(unit, self.sheet.settings.days_off))?;
            let days = number.value.times(Decimal::whole(factor.into()))?.at_finest_scale().unsigned_abs();
            u32::try_from(days.div_ceil(Decimal::ONE.at_finest_scale().unsigned_abs())).ok()
        });
        if days.is_none() {
            remarks.add(row.line, "the lead time is not a number of days, weeks or months, and is ignored");
        }
        days
    }

    /// Returns the row's location. Another program's id gets its heading, so that it matches no unrelated account.
    fn location(&self, row: &Row) -> String {
        let columns = self.columns;
        let text = columns.text(row, Field::Location);
        if let Some(column) = columns.column(Field::Quantity).filter(|_| !columns.header.locations.is_empty()) {
            columns.header.location_name(column)
        } else if !columns.has_location_accounts && evidence::whole(text).is_some() {
            format!("{} {text}", columns.name(Field::Location))
        } else {
            text.to_owned()
        }
    }

    /// Reads what a row says about its part.
    pub fn part(&self, row: &Row, quantity: Option<&Number>, remarks: &mut LineRemarks) -> Result<PartRow, Invalid> {
        let columns = self.columns;
        let is_exact = |field| match field {
            Field::Price | Field::LineTotal | Field::TotalQuantity | Field::LeadTime => false,
            Field::Description | Field::Maker => columns.text(row, Field::Number).is_empty(),
            _ => true,
        };
        if let Some((field, cell)) =
            columns.used(row).find(|(field, cell)| is_exact(*field) && words::is_formula_error(&cell.text))
        {
            let is_optional = matches!(field, Field::Description | Field::Maker);
            let advice = is_optional.then(|| {
                format!(
                    ". Correct it or, if no two parts differ only in this column, specify {}",
                    columns.ignore_option(field)
                )
            });
            return Err((field, format!("contains the error {}{}", cell.text, advice.unwrap_or_default())));
        }
        let text = |field| columns.text(row, field).to_owned();
        let (unit, is_pieces) = self.unit(row, quantity.map_or("", |number| &number.unit))?;
        let value = quantity.map(|number| number.value);
        // Use the supplier's part number only if there is one such column. With one column per supplier, it is unknown
        // which column belongs to the row's supplier.
        let is_single = columns.columns(Field::SupplierNumber).count() == 1;
        // An invalid supplier term is an error only in a supplier list. In other lists, it is ignored with a remark.
        let mut term = |field| match self.number(row, field, &unit) {
            Err(_) if columns.kind != Kind::Supplier => {
                remarks.add(row.line, format!("{:?} is not a quantity, and is ignored", columns.name(field)));
                Ok(None)
            }
            result => result,
        };
        let (order_minimum, order_multiple) = (term(Field::OrderMinimum)?, term(Field::OrderMultiple)?);
        let description = &columns.cell(row, Field::Description).text;
        if description.len() > LongText::LEN_MAX {
            remarks.add(row.line, format!("the description is shortened to {} bytes", LongText::LEN_MAX));
        }
        let mut fact = PartRow {
            line: row.line,
            part: naming::naming(columns, row, self.sheet.kept.contains(row.line))?,
            own_number: text(Field::Number),
            description: if words::is_formula_error(description) { String::new() } else { description.clone() },
            counted: value.filter(|_| columns.kind == Kind::Stock),
            minimum: self.number(row, Field::Minimum, &unit)?,
            safety_stock: self.number(row, Field::SafetyStock, &unit)?,
            location: self.location(row),
            lot: text(Field::Lot),
            expiry: self.expiry(row)?,
            first_day: self.first_day(row, remarks)?,
            is_blocked: columns.kind == Kind::Stock && self.is_blocked(row)?,
            is_preferred: self.flag(row, Field::Preferred)?,
            supplier: text(Field::Supplier),
            supplier_number: text(if is_single { Field::SupplierNumber } else { Field::CatalogNumber }),
            lead_days: self.lead_days(row, remarks),
            order_minimum,
            order_multiple,
            price_from: self.number(row, Field::PriceFrom, &unit)?,
            attributes: naming::attributes(columns, row),
            unit,
            is_pieces,
            ..PartRow::default()
        };
        self.price(row, value, &mut fact, remarks)?;
        if fact.supplier.is_empty() && order_minimum.or(order_multiple).or(fact.price_from).is_some() {
            remarks.add(row.line, "order quantities are not stored, because the row names no supplier");
        }
        for (field, cell) in
            columns.used(row).filter(|(field, cell)| NUMERIC.contains(field) && cell.kind == table::Kind::Text)
        {
            if without_float_error(&cell.text).is_some() {
                remarks.add(row.line, "a floating-point error is rounded off");
            }
            if let Some(mark) = self.style.assumed(split_price(&cell.text).0) {
                remarks
                    .add(row.line, format!("{:?} is read with a decimal {mark} (see --decimal)", columns.name(field)));
            }
        }
        Ok(fact)
    }
}

/// Returns whether an amount is like `0182`, which can be 0.182, or a number of cents in a field of fixed width.
fn may_lack_separator(amount: &str) -> bool {
    let digits = amount.trim_matches(|it: char| !it.is_ascii_digit() && !['.', ','].contains(&it));
    digits.len() > 2 && digits.starts_with('0') && digits.parse::<u64>().is_ok_and(|number| number > 0)
}

/// Splits `21.00/reel` or `4.20 per 1000` into the amount and what it is for. Also removes the marks of `12,-` and `~12`.
fn split_price(text: &str) -> (&str, &str) {
    let (amount, per) = text.split_once('/').or_else(|| text.split_once(" per ")).unwrap_or((text, ""));
    (amount.trim_start_matches(['~', '≈', '±']).trim().trim_end_matches(",-").trim_end_matches(".-"), per.trim())
}
