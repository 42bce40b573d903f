//! Checks a journal against its own total rows and running balances.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use crate::base::question::Question;
use crate::base::report::{list, listed, ranges};
use crate::interpret::books::amounts::symbol;
use crate::interpret::books::chart::Chart;
use crate::interpret::books::journal::Journal;
use crate::interpret::books::money::MoneyReader;
use crate::interpret::books::roles::RowRole;
use crate::interpret::books::transactions::Transaction;
use crate::map::books::headings::{AMOUNT_FIELDS, Field};
use crate::map::books::sheet::Sheet;
use crate::notation::numbers::format_finest;
use crate::notation::vocabulary::{CREDITS, folded};
use crate::read::table::Row;
use crate::reconcile::sums::RunningSum;

/// A balance that an account must have before the file's first day, for the file's balances to be correct.
#[derive(Debug)]
pub struct Opening {
    pub line: usize,
    pub account: String,
    pub asset: u32,
    /// The possible debit balances at the finest scale. A file does not say which side its balances are on.
    pub amounts: Vec<i128>,
}

/// Returns the question about the total rows that match no sum. A total may cover the posted rows, all rows, or the
/// debits of a signed column.
pub fn check_totals(money: &MoneyReader<'_>, roles: &[RowRole]) -> Option<Question> {
    let sheet = money.sheet;
    let mut differences = BTreeMap::new();
    for field in AMOUNT_FIELDS.into_iter().filter(|_| roles.contains(&RowRole::Total)) {
        let mut sums: [RunningSum; 3] = Default::default();
        for (row, role) in sheet.rows.iter().zip(roles) {
            match (role, money.figure(row, field)) {
                (RowRole::Total, Some(total)) if !sums.iter().any(|sum| sum.explains(total, 0)) => {
                    let reason = format!(
                        "the total is {}, but the rows above add up to {}",
                        format_finest(total),
                        format_finest(sums[0].sum())
                    );
                    differences.entry(row.line).or_insert_with(|| sheet.invalid(row, field, reason));
                }
                (RowRole::Entry | RowRole::Unposted, Some(amount)) => {
                    let is_debit = amount > 0 && !CREDITS.contains(&folded(&sheet.cell(row, Field::Side).text));
                    let covers = [*role == RowRole::Entry, true, is_debit];
                    sums.iter_mut().zip(covers).filter(|it| it.1).for_each(|(sum, _)| sum.add(amount));
                }
                _ => {}
            }
            if matches!(role, RowRole::Total | RowRole::Title) {
                sums.iter_mut().for_each(RunningSum::start_section);
            }
        }
    }
    let lines = ranges(&differences.keys().copied().collect::<Vec<_>>());
    (!lines.is_empty()).then(|| {
        Question::new(listed(differences.values(), "; ") + ". Check for a missing or changed row")
            .answer(format!("--skip-rows {lines}"), "only if the rows are complete and correct")
    })
}

/// A row's change to a balance, and the balance that the row shows.
#[derive(Clone, Copy)]
struct BalanceRow {
    line: usize,
    change: i128,
    balance: Option<i128>,
}

/// Returns the opening balance that all rows imply, or the position and line of the first row that disagrees.
fn implied_opening<'a>(rows: impl Iterator<Item = &'a BalanceRow>, sign: i128) -> Result<i128, (usize, usize)> {
    let mut sum = 0;
    let mut opening = None;
    for (position, row) in rows.enumerate() {
        sum += row.change;
        let Some(implied) = row.balance.map(|balance| balance * sign - sum) else { continue };
        if *opening.get_or_insert(implied) != implied {
            return Err((position, row.line));
        }
    }
    Ok(opening.unwrap_or(0))
}

/// Returns the possible opening balances, with the oldest or the newest row first and with balances on either side.
/// Otherwise returns the line at which the best reading fails.
fn openings(rows: &[BalanceRow]) -> Result<Vec<i128>, usize> {
    let readings = [
        [1, -1].map(|sign| implied_opening(rows.iter(), sign)),
        [1, -1].map(|sign| implied_opening(rows.iter().rev(), sign)),
    ]
    .concat();
    let amounts: Vec<i128> = readings.iter().flatten().copied().collect();
    match readings.into_iter().filter_map(Result::err).max() {
        Some((_, line)) if amounts.is_empty() => Err(line),
        _ => Ok(amounts),
    }
}

/// Checks each account's running balance. Returns the opening balances that the file implies but does not post.
pub fn check_balances<'a>(
    money: &MoneyReader<'a>,
    journal: &Journal<'a>,
    chart: &Chart,
) -> Result<Vec<Opening>, Question> {
    let sheet = money.sheet;
    let mut all = Vec::new();
    let mut accounts: BTreeMap<_, Vec<BalanceRow>> = BTreeMap::new();
    for (row, posting) in &journal.changes {
        let row = BalanceRow { line: row.line, change: posting.amount, balance: money.figure(row, Field::Balance) };
        all.push(row);
        accounts.entry((posting.account, posting.asset)).or_default().push(row);
    }
    let mut required = idle_balances(money, journal);
    // Odoo's balance is the row's own debit minus credit. Other reports run one balance over all accounts.
    let is_per_row = all.iter().all(|row| row.balance == Some(row.change));
    if is_per_row || implied_opening(all.iter(), 1) == Ok(0) && all.iter().any(|row| row.balance.is_some()) {
        return Ok(required);
    }
    let mut differences = Vec::new();
    for ((account, asset), rows) in accounts {
        let account = chart.name(account).to_owned();
        match openings(&rows) {
            Ok(amounts) if amounts.contains(&0) => {}
            Ok(amounts) => required.push(Opening { line: rows[0].line, account, asset, amounts }),
            Err(line) => differences.push(format!("line {line} ({account})")),
        }
    }
    if differences.is_empty() {
        return Ok(required);
    }
    let text = format!(
        "{:?} does not follow from the amounts in {}. Check for a missing or changed row",
        sheet.heading(Field::Balance),
        list(differences)
    );
    Err(Question::new(text)
        .answer("--columns balance=", "only if the rows are complete and correct")
        .in_file(sheet.path.display()))
}

/// Returns the balances that no row with an amount confirms.
fn idle_balances<'a>(money: &MoneyReader<'a>, journal: &Journal<'a>) -> Vec<Opening> {
    let sheet = money.sheet;
    let confirming = journal.changes.iter().filter(|(row, _)| sheet.cell(row, Field::Balance).has_digit());
    let active: HashSet<&String> = confirming.map(|(row, _)| &sheet.cell(row, Field::Account).text).collect();
    let opening = |(row, _): (&'a Row, _)| {
        let account =
            Some(&sheet.cell(row, Field::Account).text).filter(|it| !it.is_empty() && !active.contains(it))?;
        let amount = money.figure(row, Field::Balance).filter(|amount| *amount != 0)?;
        let asset =
            money.asset(row, Field::Balance, symbol(sheet.cell(row, Field::Balance))).map_or(0, |it| it.asset_id);
        Some(Opening { line: row.line, account: account.clone(), asset, amounts: vec![amount, -amount] })
    };
    sheet.rows.iter().zip(&journal.roles).filter(|(_, role)| **role == RowRole::Entry).filter_map(opening).collect()
}

/// Asks about identical transactions without ids in different exports that were joined.
pub fn check_overlap(sheet: &Sheet, transactions: &[Transaction]) -> Option<Question> {
    let mut exports = HashMap::new();
    let unnumbered = transactions.iter().filter(|it| it.identity.id().is_none() && !sheet.kept.contains(it.line));
    let repeated = unnumbered
        .filter(|it| *exports.entry(it.digest).or_insert(sheet.export_of(it.line)) != sheet.export_of(it.line));
    let lines: BTreeSet<usize> = repeated.map(|transaction| transaction.line).collect();
    let lines = ranges(&Vec::from_iter(lines));
    let text = format!(
        "the transactions on lines {lines} also appear above the repeated header. If the exports overlap, remove them"
    );
    (!lines.is_empty()).then(|| {
        Question::new(text)
            .answer(format!("--keep-rows {lines}"), "if they occurred twice")
            .in_file(sheet.path.display())
    })
}
