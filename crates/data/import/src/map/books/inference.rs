//! Finds a journal's required columns, if no whole heading names them and only one column can hold each.

use std::collections::{HashMap, HashSet};

use crate::map::books::headings::{AMOUNT_FIELDS, Field};
use crate::map::composed::is_composed;
use crate::map::evidence::{HALF_CENT, Values, amount, is_number};
use crate::map::settings::ReadSettings;
use crate::map::values::SIDE;
use crate::notation::vocabulary::{ACCOUNT_TITLES, CONVERTED_AMOUNTS, folded};
use crate::notation::{in_english, mentions};
use crate::read::{Cell, Row};

/// A journal whose headings do not name all required fields.
pub struct PartialJournal<'a> {
    pub header: &'a Row,
    pub rows: &'a [&'a Row],
    pub fields: &'a [(Field, usize)],
    /// The columns that the user assigned or ignores.
    pub decided: &'a [usize],
}

pub fn are_sides(values: Values<'_>) -> bool {
    values.all(|cell| SIDE.read(&cell.text, &ReadSettings::default()).is_some())
}

impl<'a> PartialJournal<'a> {
    /// Returns the columns that have no field other than `replaceable`.
    fn free(&self, replaceable: &[Field]) -> impl Iterator<Item = usize> {
        let is_free = move |column: &usize| self.fields.iter().all(|it| it.1 != *column || replaceable.contains(&it.0));
        (0..self.header.cells.len()).filter(|column| !self.decided.contains(column)).filter(is_free)
    }

    /// Returns the only column of dates, unless its heading is unknown or names another date, such as a due date.
    pub fn date(&self) -> Option<usize> {
        let rows = self.rows;
        let dates: Vec<usize> = self.free(&[]).filter(|&column| Values { rows, column }.are_dates()).collect();
        let [column] = dates[..] else { return None };
        (self.is_named(column, "date") || self.header.cell(column).is_blank()).then_some(column)
    }

    fn is_named(&self, column: usize, field: &str) -> bool {
        is_composed("balanced", field, &self.header.cell(column).text)
    }

    /// Returns the debits and the credits, or else the amounts, if only one column of numbers is named as each
    /// and every date balances.
    pub fn amounts(&self) -> Vec<(Field, usize)> {
        let has_currencies = self.fields.iter().any(|it| it.0 == Field::Currency && !self.decided.contains(&it.1));
        let only = |(field, name): &(Field, &str)| {
            let columns = self.free(&[]).filter(|it| self.is_named(*it, name));
            let numeric: Vec<usize> =
                columns.filter(|&column| Values { rows: self.rows, column }.most(is_number)).collect();
            let [column] = numeric[..] else { return None };
            let may_be_converted =
                has_currencies && mentions(&in_english(&self.header.cell(column).text), &CONVERTED_AMOUNTS);
            (!may_be_converted).then_some((*field, column))
        };
        let shapes: [&[_]; 2] = [&[(Field::Debit, "debit"), (Field::Credit, "credit")], &[(Field::Amount, "amount")]];
        let mut found = shapes.into_iter().filter_map(|shape| shape.iter().map(only).collect::<Option<Vec<_>>>());
        let sides = self.free(&[]).find(|&column| are_sides(Values { rows: self.rows, column }));
        let balances = |amounts: &Vec<_>| {
            [None, sides.map(|column| (Field::Side, column))].iter().any(|side| {
                let fields = [self.fields, amounts, side.as_slice()].concat();
                PartialJournal { fields: &fields, ..*self }.balanced_postings().is_some()
            })
        };
        found.find(balances).unwrap_or_default()
    }

    /// Returns the postings, if each date balances. Those of a bank statement or of a single account do not.
    fn balanced_postings(&self) -> Option<Vec<(&'a Row, f64)>> {
        let postings: Vec<_> = self.rows.iter().filter_map(|row| self.posting(row)).collect();
        (!postings.is_empty() && self.balance_by_date(&postings)).then_some(postings)
    }

    /// Returns a row's only amount, which is positive for a debit.
    fn posting(&self, row: &'a Row) -> Option<(&'a Row, f64)> {
        let mut amounts =
            self.fields.iter().filter(|it| AMOUNT_FIELDS.contains(&it.0) && row.cell(it.1).has_nonzero_digit());
        let (Some(&(field, column)), None) = (amounts.next(), amounts.next()) else { return None };
        let value = amount(row, column)?;
        let mut sides = self.fields.iter().filter(|it| it.0 == Field::Side).map(|it| &row.cell(it.1).text);
        let is_credit =
            field == Field::Credit || sides.any(|it| SIDE.read(it, &ReadSettings::default()) == Some(false));
        Some((row, if is_credit { -value } else { value }))
    }

    /// Returns the column of accounts, and that of their codes if there is one.
    pub fn accounts(&self) -> Vec<(Field, usize)> {
        let Some(postings) = self.balanced_postings() else { return Vec::new() };
        let rows: Vec<&Row> = postings.iter().map(|it| it.0).collect();
        let free = self.free(&[Field::Memo, Field::Reference]).map(|column| Values { rows: &rows, column });
        let candidates: Vec<_> =
            free.filter(|it| self.differs_between_sides(&postings, it.column) && !are_sides(*it)).collect();
        let are_accounts = |it: Values<'_>| {
            let [debited, credited]: [HashSet<&str>; 2] = [1.0, -1.0].map(|sign| {
                postings
                    .iter()
                    .filter(|posting| posting.1 * sign > 0.0)
                    .map(|(row, _)| self.name(row, it.column))
                    .collect()
            });
            !debited.contains("") && !credited.contains("") && !debited.is_disjoint(&credited)
        };
        let is_title = |it: &&Values<'_>| ACCOUNT_TITLES.contains(&folded(&self.header.cell(it.column).text));
        if let Some(title) = candidates.iter().find(is_title) {
            return vec![(Field::Account, title.column)];
        }
        let named = candidates.iter().filter(|it| it.is_complete() && self.is_named(it.column, "account"));
        let mut named: Vec<Values<'_>> = named.copied().collect();
        named
            .extend(self.fields.iter().filter(|it| it.0 == Field::Code).map(|it| Values { rows: &rows, column: it.1 }));
        named.sort_by_key(|it| it.most(Cell::has_digit));
        match named[..] {
            [only] => return vec![(Field::Account, only.column)],
            [names, codes] if codes.determine(names.column) && names.determine(codes.column) => {
                return vec![(Field::Account, names.column), (Field::Code, codes.column)];
            }
            _ => {}
        }
        // A statement with a daily sweep balances too.
        let has = |field| self.fields.iter().any(|it| it.0 == field);
        let has_payees =
            has(Field::Amount) && candidates.iter().any(|it| self.fields.contains(&(Field::Memo, it.column)));
        if has(Field::Balance) || has_payees {
            return Vec::new();
        }
        let (codes, names): (Vec<Values<'_>>, Vec<Values<'_>>) = candidates.iter().partition(|it| it.most(is_number));
        match (&names[..], &codes[..]) {
            (&[names], &[]) if are_accounts(names) => vec![(Field::Account, names.column)],
            (&[names], &[codes]) if are_accounts(names) && are_accounts(codes) && codes.determine(names.column) => {
                vec![(Field::Account, names.column), (Field::Code, codes.column)]
            }
            _ => Vec::new(),
        }
    }

    fn balance_by_date(&self, postings: &[(&'a Row, f64)]) -> bool {
        let column = self.fields.iter().find(|it| it.0 == Field::Date).map_or(usize::MAX, |it| it.1);
        let mut sums: HashMap<&str, f64> = HashMap::new();
        let mut date = "";
        for (row, amount) in postings {
            if row.cell(column).has_digit() {
                date = &row.cell(column).text;
            }
            *sums.entry(date).or_default() += amount;
        }
        sums.values().all(|sum| sum.abs() < HALF_CENT)
    }

    /// Returns the text in a column, which can be indented into a next column without a heading.
    fn name(&self, row: &'a Row, column: usize) -> &'a str {
        let is_indented = row.cell(column).is_blank() && self.header.cell(column + 1).is_blank();
        &row.cell(column + usize::from(is_indented)).text
    }

    /// Returns whether a column usually changes where an entry's first side ends.
    fn differs_between_sides(&self, postings: &[(&'a Row, f64)], column: usize) -> bool {
        let first_side = postings[0].1.signum();
        let changes = postings.windows(2).filter(|pair| pair[0].1 * first_side > 0.0 && pair[1].1 * first_side < 0.0);
        let names = changes.map(|pair| (pair[0].0.cell(column).text.as_str(), self.name(pair[1].0, column)));
        let different =
            names.clone().filter(|(first, second)| !first.is_empty() && !second.is_empty() && first != second);
        different.count() * 2 > names.count()
    }
}
