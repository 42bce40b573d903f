//! Reads the amounts of a journal, each with the decimal separator of its own currency.

use std::collections::{BTreeMap, HashMap};

use counterfoil_client::api;

use crate::base::Question;
use crate::interpret::books::amounts::{self, Money};
use crate::interpret::books::assets::{ASSUMED_SCALE, Assets, UNKNOWN};
use crate::map::books::columns::split_currency;
use crate::map::books::{AMOUNT_FIELDS, BooksOptions, Field, Sheet, is_from_hledger};
use crate::notation::vocabulary::{AMOUNTS_IN_CURRENCY, folded};
use crate::notation::{DecimalMark, SIGNS, Style, currencies};
use crate::read::{Cell, Row};

/// An asset with fewer decimal places than this cannot have the amount 1.234.
const GROUP_DIGITS: u32 = 3;

pub struct MoneyReader<'a> {
    pub sheet: &'a Sheet,
    pub assets: &'a Assets,
    options: &'a BooksOptions,
    /// The format of each asset's amounts, and of all amounts together.
    styles: HashMap<u32, Style>,
    shared: Style,
    is_ungrouped: bool,
    /// The currency codes that the heading of each column of amounts can mean.
    headings: Vec<(Field, &'a str)>,
    conversion: Conversion,
    /// The currency of the books: that of `--currency`, or else the only one in the column of currencies, or empty.
    home: &'a str,
}

/// How a journal's column of currencies relates to its amounts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Conversion {
    /// Each amount is in its row's currency, and no foreign amount can be.
    None,
    /// The foreign amounts are in their rows' currencies, but none differs from its amount.
    Unneeded,
    /// The foreign amounts are in their rows' currencies, and the amounts in the currency of the books.
    Converted,
    /// Some foreign amounts differ, but their heading does not show whether the currencies are theirs.
    Unknown,
}

impl<'a> MoneyReader<'a> {
    pub fn new(sheet: &'a Sheet, assets: &'a Assets, options: &'a BooksOptions) -> Self {
        let places = || sheet.rows.iter().flat_map(|row| sheet.amounts(row).map(move |(field, _)| (row, field)));
        let specified = options.reading.decimal;
        let shared = amounts::style(specified, places().map(|(row, field)| sheet.cell(row, field)));
        let codes = |heading| split_currency(heading).map(|it| it.1).or_else(|| currencies::in_heading(heading));
        let fields = AMOUNT_FIELDS.into_iter().chain([Field::Balance]);
        let mut reader = Self {
            headings: fields.filter_map(|field| Some((field, codes(sheet.heading(field))?))).collect(),
            sheet,
            assets,
            options,
            styles: HashMap::new(),
            shared,
            is_ungrouped: is_from_hledger(sheet) && specified.is_none(),
            conversion: Conversion::None,
            home: options.currency.as_deref().or_else(|| only_currency(sheet)).unwrap_or_default(),
        };
        if sheet.has_original_currencies() {
            let is_assigned = options.transactions.iter().flat_map(|it| &it.columns).any(|it| it.0 == "foreign-amount");
            let is_clear = is_assigned || AMOUNTS_IN_CURRENCY.contains(&folded(sheet.heading(Field::ForeignAmount)));
            reader.conversion = match places().any(|(row, field)| reader.has_other_foreign_amount(row, field)) {
                false => Conversion::Unneeded,
                true if is_clear => Conversion::Converted,
                true => Conversion::Unknown,
            };
        }
        let mut cells: HashMap<u32, Vec<&Cell>> = HashMap::new();
        for (row, field) in places() {
            let cell = sheet.cell(row, field);
            if let Ok(asset) = reader.asset(row, field, amounts::symbol(cell)) {
                cells.entry(asset.asset_id).or_default().push(cell);
            }
        }
        for (id, cells) in cells {
            let mark = match options.reading.meaning(&assets.get(id).code) {
                Some("point") => Some(DecimalMark::Point),
                Some("comma") => Some(DecimalMark::Comma),
                _ => specified,
            };
            reader.styles.insert(id, amounts::style(mark, cells.into_iter()));
        }
        reader
    }

    /// Returns a question for each currency that the ledger does not have.
    pub fn missing_assets(&self, rows: &[&'a Row]) -> Vec<Question> {
        let mut missing = BTreeMap::new();
        for (row, field) in rows.iter().flat_map(|row| self.sheet.amounts(row).map(move |it| (row, it.0))) {
            if let Err(question) = self.asset(row, field, amounts::symbol(self.sheet.cell(row, field)))
                && let Ok(money) = self.read(row, field)
                && !money.value.is_zero()
                && !self.assets.has(money.symbol)
            {
                let (_, places) = missing
                    .entry(question.text.clone())
                    .or_insert((question.in_cell(row.line, self.sheet.heading(field)), 0));
                if !money.is_approximate {
                    *places = money.value.places().max(*places);
                }
            }
        }
        missing
            .into_values()
            .map(|(question, places)| with_places(question, places).at(self.sheet.path.display()))
            .collect()
    }

    pub fn read(&self, row: &'a Row, field: Field) -> Result<Money<'a>, String> {
        let mut money = self.parse(row, field)?;
        if let Some(factor) = self.options.reading.factor(self.sheet.heading(field)) {
            money.value = money.value.times(factor).ok_or("the amount is out of range")?;
        }
        Ok(money)
    }

    fn parse(&self, row: &'a Row, field: Field) -> Result<Money<'a>, String> {
        let cell = self.sheet.cell(row, field);
        let read = |style| amounts::read(cell, style, |text| self.assets.has(text));
        let Ok(asset) = self.asset(row, field, amounts::symbol(cell)) else { return read(self.shared) };
        let reason = match read(self.styles.get(&asset.asset_id).copied().unwrap_or(self.shared)) {
            Ok(money) => return Ok(money),
            Err(reason) => reason,
        };
        let mark = if cell.text.contains(',') { DecimalMark::Comma } else { DecimalMark::Point };
        match (read(Style::fixed(mark)), read(self.shared)) {
            // hledger writes no thousands separators in CSV.
            (Ok(money), _) if self.is_ungrouped => Ok(money),
            (_, Ok(money)) if asset.scale < GROUP_DIGITS && money.value.approximate() >= 1e3 => Ok(money),
            (Ok(_), _) if self.styles.len() > 1 => Err(format!(
                "{reason}. For this currency alone, specify --value {0}=point or --value {0}=comma",
                asset.code
            )),
            _ => Err(reason),
        }
    }

    /// Returns the signed number in a total or a balance. An ambiguous one, such as `1,200`, is checked as thousands.
    pub fn figure(&self, row: &'a Row, field: Field) -> Option<i128> {
        let cell = Some(self.sheet.cell(row, field)).filter(|cell| cell.has_digit())?;
        let mark = if cell.text.contains(',') { DecimalMark::Point } else { DecimalMark::Comma };
        let grouped = |_| amounts::read(cell, Style::fixed(mark), |_| false);
        Some(self.read(row, field).or_else(grouped).ok()?.signed())
    }

    /// Returns the code or the symbol in a column's heading. A symbol that can mean `usual` adds nothing.
    fn heading_currency(&self, field: Field, usual: &str) -> Option<&'a str> {
        let (_, codes) = self.headings.iter().find(|it| it.0 == field)?;
        let heading = self.sheet.heading(field);
        match SIGNS.iter().find(|it| it.1 == *codes && heading.contains(it.0)) {
            Some(_) if codes.split(' ').any(|code| usual.to_uppercase().starts_with(code)) => None,
            Some((symbol, _)) => Some(symbol),
            None => Some(codes),
        }
    }

    /// Returns whether a row has a foreign amount that is neither zero nor the amount in `field`.
    fn has_other_foreign_amount(&self, row: &Row, field: Field) -> bool {
        let size = |cell| amounts::read(cell, self.shared, |_| false).map(|it| it.value).ok();
        let own = self.sheet.cell(row, field);
        own.has_nonzero_digit()
            && self.sheet.foreign_amounts(row).any(|cell| cell.has_nonzero_digit() && size(cell) != size(own))
    }

    /// Returns the asset of an amount that has this symbol.
    pub fn asset(&self, row: &Row, field: Field, symbol: &str) -> Result<&'a api::Asset, Question> {
        let default = self.options.currency.as_deref().unwrap_or_default();
        let of_row = self.sheet.cell(row, Field::Currency).text.trim_start_matches("CURRENCY::");
        let is_converted = self.conversion == Conversion::Converted;
        let usual = if of_row.is_empty() || is_converted { default } else { of_row };
        // A column such as "Debit (USD)" holds converted amounts, whatever the row's original currency was.
        let stated = match self.heading_currency(field, usual) {
            Some(code) => code,
            None => {
                if symbol.is_empty() && self.conversion != Conversion::None {
                    self.check_conversion(row, field, of_row, default)?;
                }
                if is_converted { "" } else { of_row }
            }
        };
        self.assets.of_amount(symbol, stated, default)
    }

    /// Fails if the foreign amounts leave open whether a bare amount is in its row's currency or in that of the books.
    fn check_conversion(&self, row: &Row, field: Field, of_row: &str, default: &str) -> Result<(), Question> {
        let sheet = self.sheet;
        if (default.is_empty() || default == of_row) && self.has_other_foreign_amount(row, field) {
            let text = format!(
                "the amount was converted from {of_row}: specify --currency with the currency of the books. \
                 If each amount is in its row's currency, specify --columns foreign-amount= instead"
            );
            return Err(Question::new(text).assuming(format!("--currency {UNKNOWN}")));
        }
        // An exchange difference has the foreign amount 0.
        let has_foreign_amount = sheet.foreign_amounts(row).next().is_some();
        let is_zero = has_foreign_amount && !sheet.foreign_amounts(row).any(Cell::has_nonzero_digit);
        let is_open = match self.conversion {
            Conversion::Converted => !has_foreign_amount,
            Conversion::Unneeded => is_zero,
            conversion => conversion == Conversion::Unknown,
        };
        if !is_open || of_row.is_empty() || of_row.eq_ignore_ascii_case(self.home) {
            return Ok(());
        }
        Err(Question::new(format!("the amount may be in {of_row}, or converted from it"))
            .answer("--columns currency=", "if all amounts are in the currency that --currency gives")
            .answer("--columns foreign-amount=", "if each amount is in its row's currency"))
    }
}

fn only_currency(sheet: &Sheet) -> Option<&str> {
    let mut texts =
        sheet.rows.iter().map(|row| sheet.cell(row, Field::Currency).text.as_str()).filter(|it| !it.is_empty());
    texts.next().filter(|first| texts.all(|other| other == *first))
}

/// Adds the decimal places that a missing currency requires to the question about it.
fn with_places(mut question: Question, places: u32) -> Question {
    if places > ASSUMED_SCALE {
        question.text = format!("{}. Its amounts have {places} decimal places; fewer require --round", question.text);
        question.assumption =
            question.assumption.map(|it| it.replace(&format!("={ASSUMED_SCALE}"), &format!("={places}")));
    }
    question
}
