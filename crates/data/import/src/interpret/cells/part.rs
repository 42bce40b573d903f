//! Collects what a row says about its part: the price, the status, the lead time and the location.

use counterfoil_vocabulary::types::LongText;

use super::{Invalid, NUMERIC, PRICE_UNITS, Reader, split_price};
use crate::base::LineRemarks;
use crate::interpret::conversion::is_convertible;
use crate::interpret::lists::PartRow;
use crate::interpret::naming;
use crate::map::{Field, Kind, STOCK_STATUS, evidence, value_option};
use crate::notation::numbers::without_float_error;
use crate::notation::vocabulary::folded;
use crate::notation::{Decimal, Number, currencies, format_finest, in_english, units, words};
use crate::read::{Row, table};

/// The `InvenTree` status codes of usable stock: OK, attention needed and returned.
const INVENTREE_USABLE: [&str; 3] = ["10", "50", "85"];

impl Reader<'_> {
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
            let reason = format!(
                "{amount:?} may be missing a decimal separator, and so may other prices ({factor} if none does)"
            );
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
            attributes: naming::attributes(columns, row, self.sheet.settings),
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
