//! Finds the currency of a table's prices, so that they are never imported in another one.

use std::collections::BTreeMap;

use crate::base::Question;
use crate::map::shape::is_harmless_heading;
use crate::map::{Columns, Field, IDENTITY, Sheet, value_option};
use crate::notation::vocabulary::{MONEY, TOTALS, folded};
use crate::notation::{currencies, words};
use crate::read::{Cell, Row};

/// The currencies that a table names.
#[derive(Debug)]
pub struct TableCurrencies<'a> {
    columns: &'a Columns,
    /// The currency of the import.
    currency: &'a str,
    /// The currencies in the headings of other amounts, such as `Total (CAD)`.
    other_currencies: Vec<&'static str>,
    /// Each line that names a currency, with the currency codes that its text can mean. A row without a currency uses
    /// that of the nearest such line above it.
    listed_currencies: Vec<(usize, String)>,
    /// The first line on which a price or a total shows each currency.
    cell_currencies: BTreeMap<&'static str, usize>,
    /// The first line on which a total or a skipped row names each currency.
    stated: BTreeMap<&'static str, usize>,
}

impl<'a> TableCurrencies<'a> {
    pub fn new(columns: &'a Columns, sheet: &Sheet<'_>, rows: &[Row], currency: &'a str) -> Self {
        let listed = |row: &Row| {
            let text = columns.text(row, Field::Currency);
            let text = sheet.settings.meaning(text).or_else(|| currencies::of_name(text)).unwrap_or(text);
            (!text.is_empty()).then(|| (row.line, currencies::of_price(text).unwrap_or(text).to_owned()))
        };
        // If a row inherits its assembly from the rows above, read the currency from skipped rows too. A skipped row
        // may be the only one that names the assembly's currency.
        let is_read = |row: &&Row| columns.continues || !sheet.skipped.contains(row.line);
        let listed_currencies = rows.iter().filter(is_read).filter_map(listed).collect();
        let amounts = columns.header.names.iter().filter(|name| words::mentions(name, &MONEY));
        let other_currencies = amounts.filter_map(|name| currencies::in_heading(name)).collect();
        let mut cell_currencies = BTreeMap::new();
        for row in rows.iter().filter(|row| !sheet.skipped.contains(row.line)) {
            let is_total = row.cells.iter().any(|cell| TOTALS.contains(&folded(&cell.text)));
            let amounts = [Field::Price, Field::LineTotal].map(|field| columns.cell(row, field));
            for cell in row.cells.iter().filter(|_| is_total).chain(amounts).filter(|cell| cell.has_digit()) {
                if let Some(codes) = currencies::in_heading(&cell.text) {
                    cell_currencies.entry(codes).or_insert(row.line);
                }
            }
        }
        let mut stated = stated_currencies(columns, sheet, rows);
        stated.retain(|codes, _| sheet.settings.meaning(first_code(codes)) != Some(currency));
        Self { columns, currency, other_currencies, listed_currencies, cell_currencies, stated }
    }

    /// Returns whether a price or a total shows a currency.
    pub fn are_in_cells(&self) -> bool {
        !self.cell_currencies.is_empty()
    }

    /// Fails if the price in `field` is in another currency than the import. `sign` is the text next to its number.
    pub fn check(&self, row: &Row, field: Field, sign: &str) -> Result<(), Question> {
        let listed = &self.listed_currencies[..self.listed_currencies.partition_point(|(line, _)| *line <= row.line)];
        let of_column = listed.last().map(|(_, codes)| codes.as_str());
        let named = [currencies::of_price(sign), of_column, currencies::in_heading(&self.columns.name(field))];
        let is_foreign = |codes: &&str| !currencies::includes(codes, self.currency);
        // A bare price, or a sign such as `$`, is in the currency of the table's other amounts.
        let is_open = named.iter().flatten().all(|codes| codes.contains(' '));
        let implied =
            self.other_currencies.first().copied().filter(|_| is_open && self.other_currencies.iter().all(is_foreign));
        let is_bare = named.iter().all(Option::is_none) && self.cell_currencies.keys().all(is_foreign);
        let elsewhere = self.cell_currencies.first_key_value().filter(|_| is_bare && implied.is_none());
        let Some(codes) = named.into_iter().flatten().find(is_foreign).or(implied).or(elsewhere.map(|it| *it.0)) else {
            return if is_open { self.check_stated(row, field, &named) } else { Ok(()) };
        };
        let (code, used) = (first_code(codes), self.currency);
        let ignore = self.columns.ignore_option(field);
        let option = if currencies::of_price(code).is_some() {
            format!("--currency {code}")
        } else {
            value_option(codes, "CODE")
        };
        let source = elsewhere.map(|(_, line)| format!(", like the amount in line {line},")).unwrap_or_default();
        let reason = format!("is in {code}{source} but the import uses {used}: specify {option}, or {ignore}");
        let question = self.columns.invalid(row, field, reason).assuming(&ignore);
        Err(if option.starts_with("--currency") { question.assuming(option).or_assuming([ignore]) } else { question })
    }

    /// Fails if a price could be in a currency that only a total or a skipped row names. `named` has the codes that
    /// the price's own cell, row and heading allow.
    fn check_stated(&self, row: &Row, field: Field, named: &[Option<&str>]) -> Result<(), Question> {
        let used = self.currency;
        let is_possible = |codes: &str| {
            !currencies::includes(codes, used) && named.iter().flatten().all(|own| own.contains(first_code(codes)))
        };
        let Some((codes, line)) = self.stated.iter().find(|it| is_possible(it.0)) else { return Ok(()) };
        let code = first_code(codes);
        let question = Question::new(format!("may be in {code}, which line {line} names, but the import uses {used}"))
            .answer(format!("--currency {code}"), format!("if all prices are in {code}"))
            .answer(value_option(code, used), format!("if all prices are in {used}"));
        Err(self.columns.invalid(row, field, question))
    }
}

fn first_code(codes: &str) -> &str {
    codes.split(' ').next().unwrap_or_default()
}

/// Returns the currencies in total rows, line totals and skipped prices, each with its first line. Skipping a row or
/// ignoring the totals discards their figures, but does not change the currency of the other prices.
fn stated_currencies(columns: &Columns, sheet: &Sheet<'_>, rows: &[Row]) -> BTreeMap<&'static str, usize> {
    let is_label = |cell: &Cell| is_harmless_heading(&cell.text, &[&TOTALS, &MONEY]);
    let total_column = columns.column(Field::LineTotal).or_else(|| columns.header.dismissed_column(Field::LineTotal));
    let mut stated = BTreeMap::new();
    for row in rows.iter().filter(|row| row.cells.iter().any(Cell::has_digit)) {
        let mut names = IDENTITY.iter().map(|field| columns.cell(row, *field)).filter(|cell| !cell.is_blank());
        let is_summary = names.all(is_label);
        let price_column = columns.column(Field::Price).filter(|_| sheet.skipped.contains(row.line));
        for (column, cell) in row.filled() {
            let is_amount = [total_column, price_column].contains(&Some(column));
            if !is_summary && !is_amount || cell.text.contains("://") {
                continue;
            }
            let in_text = currencies::in_heading(&cell.text).filter(|_| cell.has_digit() || is_label(cell));
            if let Some(codes) = in_text.or_else(|| currencies::of_label(&cell.text)) {
                stated.entry(codes).or_insert(row.line);
            }
        }
    }
    stated
}
