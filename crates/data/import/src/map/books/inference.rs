//! Finds a journal's date and account by their values, if no heading names them and only one column can hold them.

use std::collections::{HashMap, HashSet};

use crate::map::books::headings::{AMOUNT_FIELDS, Field};
use crate::map::evidence::{Values, amount, is_number};
use crate::map::settings::ReadSettings;
use crate::map::values::SIDE;
use crate::notation::vocabulary::{ACCOUNT_TITLES, folded};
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

/// Returns whether a cell has an amount other than zero.
pub fn is_nonzero(cell: &Cell) -> bool {
    cell.text.contains(|digit| matches!(digit, '1'..='9'))
}

impl<'a> PartialJournal<'a> {
    /// Returns the columns that have no field other than `replaceable`.
    fn free(&self, replaceable: &[Field]) -> impl Iterator<Item = usize> {
        let is_free = move |column: &usize| self.fields.iter().all(|it| it.1 != *column || replaceable.contains(&it.0));
        (0..self.header.cells.len()).filter(|column| !self.decided.contains(column)).filter(is_free)
    }

    /// Returns the only column of dates, if it has no heading. An unknown heading may name another date, such as a due date.
    pub fn date(&self) -> Option<usize> {
        let rows = self.rows;
        let dates: Vec<usize> = self.free(&[]).filter(|&column| Values { rows, column }.are_dates()).collect();
        let [column] = dates[..] else { return None };
        self.header.cell(column).is_blank().then_some(column)
    }

    /// Returns a row's only amount, which is positive for a debit.
    fn posting(&self, row: &'a Row) -> Option<(&'a Row, f64)> {
        let mut amounts = self.fields.iter().filter(|it| AMOUNT_FIELDS.contains(&it.0) && is_nonzero(row.cell(it.1)));
        let (Some(&(field, column)), None) = (amounts.next(), amounts.next()) else { return None };
        let value = amount(row, column)?;
        Some((row, if field == Field::Credit { -value } else { value }))
    }

    /// Returns the column of accounts, and that of their codes if there is one. Each date must balance, which those
    /// of a bank statement or of a single account do not.
    pub fn accounts(&self) -> Vec<(Field, usize)> {
        let postings: Vec<_> = self.rows.iter().filter_map(|row| self.posting(row)).collect();
        if postings.is_empty() || !self.balance_by_date(&postings) {
            return Vec::new();
        }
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
        // A statement with a daily sweep balances too.
        if self.fields.iter().any(|it| it.0 == Field::Balance) {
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
        const HALF_CENT: f64 = 0.005;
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
