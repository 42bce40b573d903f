//! Suggests assignments for a table that is missing required columns.

use std::collections::BTreeMap;

use crate::base::{Question, argument, listed};
use crate::map::books::columns::{Columns, HEADER_ROWS_MAX, Mapping, assign, is_possible};
use crate::map::books::headings::{Field, JOURNAL, Layout};
use crate::map::books::inference::{PartialJournal, are_sides};
use crate::map::evidence::{Values, amount, is_number};
use crate::map::missing::ALTERNATIVES_MAX;
use crate::map::shape::{IF_SUGGESTED, Shape};
use crate::map::{advice, header};
use crate::notation::vocabulary::{BOOKS, set, text};
use crate::notation::{in_english, looks_like_date, mentions, readings};
use crate::read::{Row, Table};

/// The number of rows from which a layout is inferred.
const SAMPLE_ROWS: usize = 1_000;

/// The columns for the missing fields.
type Suggestion = Vec<(Field, usize)>;

/// The reasons to suggest a column, from the strongest to the weakest.
enum Evidence {
    Heading,
    Values,
    Numbers,
}

impl Columns {
    /// Adds the likely layouts to the question about missing columns, and the other layouts whose questions to list.
    pub fn with_suggestions(&self, mut question: Question, table: &Table, layout: &Layout) -> Question {
        let headings = table.rows[self.header].texts();
        let rows: Vec<&Row> = table.rows.iter().skip(self.header + 1).take(SAMPLE_ROWS).collect();
        let is_journal = layout.name == JOURNAL.name;
        let columns = (0..headings.len()).filter(|column| is_journal && self.fields.iter().all(|it| it.1 != *column));
        let mut accounts: Vec<_> = columns.map(|column| Values { rows: &rows, column }).collect();
        accounts.retain(|it| may_hold_accounts(*it));
        accounts.truncate(ALTERNATIVES_MAX * 2);
        // Returns the suggestions that complete some assumed columns.
        let complete = |assumed: &[(Field, usize)]| -> Vec<Suggestion> {
            let columns = Self::new(self.header, [&self.fields, assumed].concat());
            let shapes = layout.shapes.iter().filter(|shape| assumed.iter().all(|it| shape.contains(&it.0)));
            let shapes = shapes.filter(|shape| !self.has(Field::DebitAccount) || !shape.contains(&Field::Account));
            shapes.filter_map(|shape| Some([assumed, &columns.suggest(table, layout, shape)?].concat())).collect()
        };
        let pair = |&(field, column): &(Field, usize)| {
            let (_, name) = layout.fields().find(|it| it.0 == field).expect("the layout has the suggested field");
            format!("{name}={}", header::reference(&headings, column))
        };
        let option = |pairs: &Suggestion| {
            format!("{} {}", layout.columns_option, argument(&listed(pairs.iter().map(pair), ",")))
        };
        let mut suggestions = complete(&[]);
        suggestions.sort_by_key(|pairs| !pairs.iter().any(|it| matches!(it.0, Field::Debit | Field::DebitAccount)));
        // Next to columns of debits and credits, another column of numbers is not the amount.
        let named = assign(&table.rows[self.header], layout, &Mapping::new(), &[]);
        if [Field::Debit, Field::Credit].iter().all(|field| named.iter().any(|it| it.0 == *field))
            && assigns(&suggestions, Field::Debit)
        {
            suggestions.retain(|pairs| pairs.iter().all(|it| it.0 != Field::Amount));
        }
        let balanced = if is_journal { self.balanced_layout(table, &rows) } else { None };
        let has_accounts = balanced.is_some()
            || self.has(Field::Account)
            || self.has(Field::DebitAccount)
            || assigns(&suggestions, Field::DebitAccount)
            || assigns(&suggestions, Field::CreditAccount);
        let suggestions = balanced.map_or(suggestions, |pairs| vec![pairs]);
        // The values do not show which of two columns of accounts is debited, so both orders are offered.
        for [debit, credit] in overlapping(&accounts)
            .filter(|_| !has_accounts)
            .into_iter()
            .flat_map(|[one, other]| [[one, other], [other, one]])
        {
            for pairs in complete(&[(Field::DebitAccount, debit), (Field::CreditAccount, credit)]) {
                question =
                    question.answer(option(&pairs), format!("if {:?} is the account that is debited", headings[debit]));
            }
        }
        question = suggestions.iter().fold(question, |question, pairs| question.answer(option(pairs), IF_SUGGESTED));
        if is_journal {
            if let Some(credit) = self.indented_accounts(headings.len(), &rows).filter(|_| question.answers.is_empty())
            {
                let pairs = vec![(Field::DebitAccount, credit - 1), (Field::CreditAccount, credit)];
                question = question.answer(option(&pairs), "if they hold the debited and the credited accounts");
            }
            if question.answers.is_empty() {
                question.text += &self.diagnosis(&headings, &rows);
            }
            question.text += &advice::of_layout(&headings, &rows);
            question.text += ". Amounts without a currency require --currency CODE, a new currency requires \
                              --new-asset CODE=DECIMALS, and new accounts require --accounts or --type NAME=TYPE";
        }
        let others = accounts
            .iter()
            .filter(|_| !has_accounts)
            .filter_map(|it| complete(&[(Field::Account, it.column)]).into_iter().next());
        let alternatives: Vec<String> = question.answers.iter().skip(2).map(|it| it.option.clone()).collect();
        question.or_assuming(alternatives).or_assuming(others.take(ALTERNATIVES_MAX).map(|pairs| option(&pairs)))
    }

    /// Returns the layout of a journal without a header, if every date balances and only one column of names differs
    /// between the sides of the entries.
    fn balanced_layout(&self, table: &Table, sample: &[&Row]) -> Option<Suggestion> {
        let header = Some(&table.rows[self.header]).filter(|row| row.line == 0 && self.fields.is_empty())?;
        let rows: Vec<&Row> = table.rows.iter().skip(self.header + 1).collect();
        let columns = || (0..header.cells.len()).map(|column| Values { rows: sample, column });
        let date = columns().find(|it| it.are_dates())?.column;
        let figures: Vec<usize> = columns().filter(|it| it.most(is_number)).map(|it| it.column).collect();
        let sides = figures.windows(2).map(|pair| vec![(Field::Debit, pair[0]), (Field::Credit, pair[1])]);
        let signed = figures.iter().map(|column| vec![(Field::Amount, *column)]);
        let mut layouts = sides.chain(signed).filter_map(|amounts| {
            let fields = [vec![(Field::Date, date)], amounts].concat();
            let accounts = PartialJournal { header, rows: &rows, fields: &fields, decided: &[] }.accounts();
            (!accounts.is_empty()).then(|| [fields, accounts].concat())
        });
        layouts.next().filter(|_| layouts.next().is_none())
    }

    /// Returns the second of two adjacent text columns, if no row fills both. Textbooks indent credits that way.
    fn indented_accounts(&self, width: usize, rows: &[&Row]) -> Option<usize> {
        let is_text = |column| Values { rows, column }.all(|cell| cell.text.starts_with(char::is_alphabetic));
        let alternates = |it: &usize| {
            is_text(it - 1)
                && is_text(*it)
                && rows.iter().all(|row| row.cell(it - 1).is_blank() || row.cell(*it).is_blank())
        };
        let is_open = |it: &usize| self.of(Field::Account).all(|account| account + 1 == *it || account == *it);
        (1..width).filter(is_open).find(alternates)
    }

    /// Returns sentences about a journal for which no layout can be suggested, so that no further pass can read it.
    fn diagnosis(&self, headings: &[&str], rows: &[&Row]) -> String {
        let name = |column| header::reference(headings, column);
        let known = JOURNAL.fields().filter_map(|it| Some(format!("{:?} as {}", name(self.of(it.0).next()?), it.1)));
        let mut sentences =
            Vec::from_iter((!self.fields.is_empty()).then(|| format!(". Recognized: {}", listed(known, ", "))));
        if !self.has(Field::Date) && !rows.iter().flat_map(|row| &row.cells).any(|it| looks_like_date(&it.text)) {
            sentences.push(". No row below the header has a date: add a column with each entry's date".to_owned());
        }
        let mut dates = self.of(Field::Date).flat_map(|column| Values { rows, column }.cells());
        if let Some(cell) = dates.find(|it| it.has_digit() && readings(&it.text, None).is_empty()) {
            sentences.push(format!(". Write dates such as {:?} with their year, as in 2024-01-31", cell.text));
        }
        sentences.concat()
    }

    /// Returns an assignment for each missing field of `shape`, if headings or values suggest columns for all of them.
    fn suggest(&self, table: &Table, layout: &Layout, shape: &[Field]) -> Option<Suggestion> {
        let all: Vec<&Row> = table.rows.iter().skip(self.header + 1).take(HEADER_ROWS_MAX).collect();
        let postings = self.postings(&all);
        let header = &table.rows[self.header];
        let is_replaceable = |field| {
            !shape.contains(&field) && [Field::Account, Field::Debit, Field::Credit, Field::Memo].contains(&field)
        };
        let mut free: Vec<_> = (0..header.cells.len())
            .map(|column| (column, header.cell(column)))
            .filter(|(column, _)| self.fields.iter().all(|it| it.1 != *column || is_replaceable(it.0)))
            .collect();
        free.sort_by_key(|(column, _)| self.fields.iter().any(|it| it.1 == *column));
        let mut missing: Vec<_> = layout.fields().filter(|it| shape.contains(&it.0) && !self.has(it.0)).collect();
        let mut pairs = BTreeMap::new();
        for evidence in [Evidence::Heading, Evidence::Values, Evidence::Numbers] {
            missing.retain(|&(field, name)| {
                let keywords = set(text(&BOOKS["keywords"][name]));
                let rows = if field == Field::Account { &postings } else { &all };
                let found = free.iter().position(|&(column, cell)| {
                    let values = Values { rows, column };
                    let is_dense = values.cells().count() * 2 > rows.len();
                    match evidence {
                        _ if are_sides(values) => false,
                        Evidence::Heading => mentions(&in_english(&cell.text), &keywords) && is_possible(field, values),
                        _ if self.fields.iter().any(|it| it.1 == column && it.0 != Field::Memo)
                            || field == Field::Amount && !is_dense =>
                        {
                            false
                        }
                        Evidence::Values => fits(field, values),
                        Evidence::Numbers => {
                            matches!(field, Field::Account | Field::Amount)
                                && is_dense
                                && values.most(is_number)
                                && !values.are_dates()
                                && !values.are_positions()
                        }
                    }
                });
                let Some(index) = found else { return true };
                pairs.insert(field, free.remove(index).0);
                false
            });
        }
        missing.is_empty().then(|| pairs.into_iter().collect())
    }

    /// Returns the rows with either a debit or a credit, or all rows if there are none.
    fn postings<'a>(&self, rows: &[&'a Row]) -> Vec<&'a Row> {
        let has = |row: &Row, field| self.of(field).any(|column| row.cell(column).has_nonzero_digit());
        let postings: Vec<&Row> =
            rows.iter().copied().filter(|row| has(row, Field::Debit) != has(row, Field::Credit)).collect();
        if postings.is_empty() { rows.to_vec() } else { postings }
    }
}

/// Returns whether a column's values suit a required field. Amounts of postings have signs, or an empty side.
fn fits(field: Field, values: Values<'_>) -> bool {
    let amounts = || values.rows.iter().filter_map(|row| amount(row, values.column));
    match field {
        Field::Date => values.are_dates(),
        Field::Amount => values.most(is_number) && amounts().any(|it| it < 0.0 || it.fract() > 0.0),
        Field::Debit | Field::Credit => {
            values.most(is_number) && amounts().any(|it| it > 0.0) && amounts().any(|it| it == 0.0)
        }
        Field::Account => {
            values.is_complete()
                && values.distinct() > 1
                && matches!(Shape::of("", values), Shape::Labels | Shape::Text | Shape::Codes)
        }
        _ => false,
    }
}

/// Returns whether nearly every row has a name or a whole number in a column.
fn may_hold_accounts(values: Values<'_>) -> bool {
    is_possible(Field::Account, values)
        && !values.are_dates()
        && !are_sides(values)
        && values.distinct() > 1
        && values.all(|cell| cell.text.contains(char::is_alphabetic) || cell.text.parse::<u64>().is_ok())
}

/// Returns the two columns that share the most values in different rows, as debited and credited accounts do.
fn overlapping(columns: &[Values<'_>]) -> Option<[usize; 2]> {
    let pairs =
        columns.iter().enumerate().flat_map(|(index, one)| columns[index + 1..].iter().map(move |other| (one, other)));
    let shared = pairs.filter(|(one, other)| !one.equal(other.column)).map(|(one, other)| {
        (one.distinct_texts().intersection(&other.distinct_texts()).count(), [one.column, other.column])
    });
    shared.max().filter(|it| it.0 > 0).map(|it| it.1)
}

fn assigns(suggestions: &[Suggestion], field: Field) -> bool {
    suggestions.iter().flatten().any(|it| it.0 == field)
}
