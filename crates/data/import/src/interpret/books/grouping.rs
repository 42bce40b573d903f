//! Finds the options under which the rows of a journal form valid transactions, if they do not as read.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

use crate::base::Question;
use crate::interpret::books::legs::{Imbalance, Posting};
use crate::map::books::sheet::GROUP;
use crate::map::books::{Field, Sheet, identifier};
use crate::map::header::reference;
use crate::map::values::value_option;
use crate::notation::{DateStyle, looks_like_date, words};
use crate::read::Row;

/// The name in `--value` for the postings of one transaction that have different dates.
pub const POSTING_DATES: &str = "(posting-dates)";

/// The dates that databases and spreadsheets store in place of a missing one.
const PLACEHOLDER_DATES: [&str; 5] = ["1753-01-01", "1899-12-30", "1900-01-01", "1970-01-01", "9999-12-31"];

/// A posting with its row and the date of that row.
pub struct DatedPosting<'a> {
    pub row: &'a Row,
    pub day: i32,
    pub posting: Posting,
}

fn balance_by<'a, K: Hash + Eq>(postings: &[DatedPosting<'a>], key: impl Fn(&DatedPosting<'a>) -> K) -> bool {
    let mut groups: HashMap<K, Imbalance> = HashMap::new();
    for it in postings {
        groups.entry(key(it)).or_default().add(&it.posting);
    }
    groups.values().all(|imbalance| imbalance.0.is_empty())
}

/// Offers the groupings that balance, if every date balances but its adjacent rows do not.
pub fn regroup(sheet: &Sheet, postings: &[DatedPosting<'_>]) -> Option<Question> {
    let mut runs = postings.chunk_by(|one, next| one.day == next.day);
    if runs.all(|run| balance_by(run, |it| it.day)) || !balance_by(postings, |it| it.day) {
        return None;
    }
    let is_id = |&column: &usize| {
        let mut days = HashMap::new();
        postings.iter().all(|it| {
            let id = identifier(it.row.cell(column));
            !words::is_placeholder(id) && *days.entry(id).or_insert(it.day) == it.day
        }) && balance_by(postings, |it| identifier(it.row.cell(column)))
    };
    let numbers = sheet.columns.of(Field::Voucher).chain(sheet.columns.of(Field::Reference));
    let mut question =
        Question::new("every date balances, but adjacent rows do not, as in a general ledger sorted by account");
    let days: HashSet<i32> = postings.iter().map(|it| it.day).collect();
    let is_voucher = |column: usize| {
        let vouchers: HashSet<_> = postings.iter().map(|it| (it.day, identifier(it.row.cell(column)))).collect();
        vouchers.len() > days.len()
            && vouchers.iter().all(|it| it.1.contains(char::is_numeric))
            && balance_by(postings, |it| (it.day, identifier(it.row.cell(column))))
    };
    for column in numbers.chain(sheet.unread_columns()).chain(sheet.columns.of(Field::Id)) {
        if is_id(&column) {
            question =
                question.answer(sheet.assign_option("--columns", "id", column), "if it numbers the transactions");
        } else if is_voucher(column) {
            let option = value_option(GROUP, &reference(&sheet.header.texts(), column));
            question = question.answer(option, "if it numbers the transactions of each date");
        }
    }
    let condition = "to import one transaction per date, with each account's net amount and without references";
    Some(question.answer(value_option(GROUP, "date"), condition))
}

/// Asks about the rows whose dates differ from that of the first row with their id. Each conflict has both rows.
pub fn of_date_conflicts(
    sheet: &Sheet,
    rows: &[&Row],
    postings: &[DatedPosting<'_>],
    conflicts: &[[&Row; 2]],
    style: DateStyle,
) -> Question {
    let [first, row] = conflicts[0];
    let id = |row| identifier(sheet.cell(row, Field::Id));
    let date = |text: &str| style.read(text).map(counterfoil_client::dates::format).unwrap_or_default();
    let texts = [first, row].map(|it| sheet.cell(it, Field::Date).text.as_str());
    let conflict = format!("transaction {} has the date {} on line {}", id(row), date(texts[0]), first.line);
    let Some(placeholder) = texts.into_iter().find(|text| PLACEHOLDER_DATES.contains(&date(text).as_str())) else {
        if !split_lines(sheet, postings, conflicts).is_empty() {
            let text = format!("{conflict}. A transaction has one date: split it through a clearing account");
            return Question::new(text).answer(value_option(POSTING_DATES, "first"), "to use its first date");
        }
        let column = sheet.columns.of(Field::Id).next().expect("the rows have ids");
        let vouchers = sheet.assign_option("--columns", "id=,voucher", column);
        let text = format!("{conflict}. If the column does not number the entries, ignore it with --columns id=");
        return Question::new(text).answer(vouchers, "if the dates are correct, and the numbers are used again");
    };
    let count = rows.iter().filter(|row| sheet.cell(row, Field::Date).text == placeholder).count();
    let mut question = Question::new(format!(
        "{conflict}. The date is the placeholder {placeholder:?} in {count} of {} rows",
        rows.len()
    ));
    for column in sheet.unread_columns() {
        let mut dates = HashMap::new();
        let has_one_date_per_id = rows.iter().filter(|row| !id(row).is_empty()).all(|row| {
            let text = &row.cell(column).text;
            looks_like_date(text) && text != placeholder && *dates.entry(id(row)).or_insert(text) == text
        });
        if has_one_date_per_id && dates.values().all(|text| style.read(text).is_ok()) {
            let option = sheet.assign_option("--columns", "date", column);
            question = question.answer(option, "if it holds the date on which the entry counts");
        }
    }
    question
}

/// Returns the lines of the conflicting rows that balance only together with the other dates of their id.
pub fn split_lines(sheet: &Sheet, postings: &[DatedPosting<'_>], conflicts: &[[&Row; 2]]) -> HashSet<usize> {
    let id = |row| identifier(sheet.cell(row, Field::Id));
    if !balance_by(postings, |it| id(it.row)) {
        return HashSet::new();
    }
    let mut parts: HashMap<_, Imbalance> = HashMap::new();
    for it in postings {
        parts.entry((id(it.row), it.day)).or_default().add(&it.posting);
    }
    let open = postings.iter().filter(|it| !parts[&(id(it.row), it.day)].0.is_empty());
    let open: HashSet<usize> = open.map(|it| it.row.line).collect();
    conflicts.iter().map(|it| it[1].line).filter(|line| open.contains(line)).collect()
}
