//! Checks a journal against its own total rows and running balances.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use crate::base::{Question, list, ranges};
use crate::interpret::books::amounts::symbol;
use crate::interpret::books::journal::{Entry, Journal};
use crate::interpret::books::{Chart, MoneyReader, Posting, Transaction, lines_of};
use crate::map::books::roles::title_or_total;
use crate::map::books::{AMOUNT_FIELDS, Field, RowRole, Sheet, has_no_amount, is_from_hledger, keep_or_skip};
use crate::notation::format_finest;
use crate::notation::vocabulary::{CREDITS, folded};
use crate::read::Row;
use crate::reconcile::sums::{ColumnSums, Term, wrong_totals};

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
/// debits of a signed column, with or without the rows that the user skips.
pub fn check_totals<'a>(money: &MoneyReader<'a>, roles: &[RowRole]) -> Option<Question> {
    let sheet = money.sheet;
    let mut differences = BTreeMap::new();
    for field in AMOUNT_FIELDS.into_iter().filter(|_| roles.contains(&RowRole::Total)) {
        let term = |(row, role): (&'a Row, &RowRole)| {
            let term = match (role, money.figure(row, field)) {
                (RowRole::Total, Some(total)) => Term::Total(total),
                (RowRole::Total | RowRole::Title, _) => Term::Heading,
                (_, amount) => {
                    let amount = amount?;
                    let is_debit = amount > 0 && !CREDITS.contains(&folded(&sheet.cell(row, Field::Side).text));
                    let is_posted = *role == RowRole::Entry;
                    Term::Value(amount, [is_posted, true, is_debit, is_debit && is_posted])
                }
            };
            Some((row, term))
        };
        let mut terms: Vec<_> = sheet.rows.iter().zip(roles).filter_map(term).collect();
        let mut unexplained = ColumnSums::of(&terms, 0).unexplained;
        // A total may cover only the rows in its own currency.
        let asset_of = |row: &Row| Some(money.asset(row, field, symbol(sheet.cell(row, field))).ok()?.asset_id);
        for asset in unexplained.iter().filter_map(|it| asset_of(it.0)).collect::<BTreeSet<_>>() {
            let is_own = |it: &(&Row, Term)| matches!(it.1, Term::Heading) || asset_of(it.0) == Some(asset);
            let own: Vec<_> = sheet.rows.iter().zip(roles).filter_map(term).filter(is_own).collect();
            unexplained.retain(|it| asset_of(it.0) != Some(asset));
            unexplained.extend(ColumnSums::of(&own, 0).unexplained);
        }
        let skipped = sheet.skipped_rows.iter().filter(|row| title_or_total(sheet, row).is_none());
        terms.extend(skipped.filter_map(|row| term((row, &RowRole::Entry))));
        terms.sort_by_key(|it| it.0.line);
        let with_skipped: BTreeSet<usize> = ColumnSums::of(&terms, 0).unexplained.iter().map(|it| it.0.line).collect();
        for (row, total, sum) in unexplained.into_iter().filter(|it| with_skipped.contains(&it.0.line)) {
            let [total, sum] = [total, sum].map(format_finest);
            let reason = format!("the total is {total}, but the rows above add up to {sum}");
            differences.entry(row.line).or_insert_with(|| sheet.invalid(row, field, reason).to_string());
        }
    }
    wrong_totals(&differences, |lines| format!("--skip-rows {lines}"))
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
    let mut checked = BTreeSet::new();
    let is_section_total = |row: &Row| row.cells.iter().any(|it| it.text.starts_with("Total "));
    let mut accounts: BTreeMap<_, Vec<BalanceRow>> = BTreeMap::new();
    let written = |row: &'a Row| sheet.cell(row, Field::Account).text.as_str();
    let by_line: HashMap<usize, &Posting> = journal.changes.iter().map(|(row, it)| (row.line, it)).collect();
    let by_text: HashMap<&str, &Posting> = journal.changes.iter().map(|(row, it)| (written(row), it)).collect();
    for (row, role) in sheet.rows.iter().zip(&journal.roles) {
        let balance = money.figure(row, Field::Balance);
        let (account, asset, change) = match by_line.get(&row.line) {
            Some(posting) => (chart.name(posting.account), posting.asset, posting.amount),
            None if matches!(role, RowRole::Total | RowRole::Unposted) || balance.unwrap_or(0) == 0 => continue,
            // The total of a section without postings repeats the balance of its heading.
            None if written(row).is_empty() && is_section_total(row) && checked.contains(&balance) => continue,
            // An opening or closing balance.
            None => {
                let other = by_text.get(written(row));
                let asset = money.asset(row, Field::Balance, symbol(sheet.cell(row, Field::Balance)));
                let asset = asset.map_or(other.map_or(0, |it| it.asset), |it| it.asset_id);
                (other.map_or(written(row), |it| chart.name(it.account)), asset, 0)
            }
        };
        let row = BalanceRow { line: row.line, change, balance };
        checked.insert(balance);
        all.push(row);
        accounts.entry((account, asset)).or_default().push(row);
    }
    let mut required = Vec::new();
    // Odoo's balance is the row's own debit minus credit. Other reports run one balance over all accounts.
    let is_per_row = all.iter().all(|row| row.balance == Some(row.change));
    if is_per_row || implied_opening(all.iter(), 1) == Ok(0) && all.iter().any(|row| row.balance.is_some()) {
        return Ok(required);
    }
    let mut differences = Vec::new();
    for ((account, asset), rows) in accounts {
        let account = if account.is_empty() { "an unnamed account" } else { account }.to_owned();
        match openings(&rows) {
            Ok(amounts) if amounts.contains(&0) => {}
            Ok(amounts) => required.push(Opening { line: rows[0].line, account, asset, amounts }),
            Err(line) => differences.push(format!("line {line} ({account})")),
        }
    }
    if differences.is_empty() {
        required.sort_by_key(|opening| opening.line);
        return Ok(required);
    }
    let text = format!(
        "{:?} does not follow from the amounts in {}. Check for a missing or changed row",
        sheet.heading(Field::Balance),
        list(differences)
    );
    Err(Question::new(text)
        .answer("--columns balance=", "only if the rows are complete and correct, and you post any opening balances")
        .at(sheet.path.display()))
}

/// Asks about the balances in a chart of accounts that the import does not produce. `balances` has the results by
/// account and asset. A chart can show either side as positive, and can include subaccounts.
pub fn check_chart(
    money: &MoneyReader<'_>,
    chart: &Chart,
    balances: &BTreeMap<(usize, u32), i128>,
) -> Option<Question> {
    let sheet = money.sheet;
    let mut sums: HashMap<(&str, u32), [i128; 2]> = HashMap::new();
    for (&(account, asset), balance) in balances {
        let name = chart.name(account);
        sums.entry((name, asset)).or_default()[0] += balance;
        for (end, _) in name.match_indices(':') {
            sums.entry((&name[..end], asset)).or_default()[1] += balance;
        }
    }
    let assets: BTreeSet<u32> = balances.keys().map(|key| key.1).collect();
    let mut differences = Vec::new();

    for (index, row) in chart.rows(sheet) {
        let cell = sheet.cell(row, Field::Balance);
        let dash = (has_no_amount(cell) && !cell.is_blank()).then_some(0);
        let Some(stated) = money.figure(row, Field::Balance).or(dash) else { continue };
        let name = chart.name(index);
        let results: Vec<_> = assets.iter().filter_map(|asset| sums.get(&(name, *asset))).collect();
        let agrees = results.iter().any(|[own, below]| [own.abs(), (own + below).abs()].contains(&stated.abs()));

        if !agrees && (stated != 0 || !results.is_empty()) {
            let result = format_finest(results.first().map_or(0, |it| it[0].abs()));
            differences.push(format!(
                "{name} (line {}: {result} instead of {})",
                row.line,
                format_finest(stated.abs())
            ));
        }
    }
    if differences.is_empty() {
        return None;
    }
    let text = format!(
        "{}: the import does not give the balances of {}. Check for missing opening balances",
        sheet.path.display(),
        list(differences)
    );

    let condition = "if they are for another date, or you post them separately";
    Some(Question::new(text).answer("--account-columns balance=", condition))
}

/// Asks about the entries in which every row appears more than once. hledger numbers each entry itself. An entry that
/// is a whole day would hide a repeated transaction, so there any repeated row is a question.
pub fn check_duplicates(sheet: &Sheet, entries: &[Entry<'_>]) -> Option<Question> {
    let mut lines = Vec::new();
    let is_checked = |entry: &&Entry<'_>| !entry.is_scattered || sheet.groups_by_date;
    for entry in entries.iter().filter(is_checked).filter(|it| !it.postings.is_empty() && !is_from_hledger(sheet)) {
        let mut copies: HashMap<Vec<_>, Vec<usize>> = HashMap::new();
        for row in &entry.rows {
            copies.entry(row.texts()).or_default().push(row.line);
        }
        let times = copies.values().map(Vec::len).min()?;
        let extra = copies.values().flat_map(|same| &same[if sheet.groups_by_date { 1 } else { same.len() / times }..]);
        lines.extend(extra.filter(|line| !sheet.kept.contains(**line)));
    }
    lines.sort_unstable();
    keep_or_skip(sheet, &ranges(&lines), "repeat the other rows of their transaction")
}

/// Asks about identical transactions without ids that have a number, or are in different exports that were joined.
pub fn check_overlap(sheet: &Sheet, transactions: &[Transaction]) -> Option<Question> {
    let mut firsts = HashMap::new();
    let unnumbered = transactions.iter().filter(|it| it.identity.id().is_none() && !sheet.kept.contains(it.line));
    let repeated = unnumbered.filter(|it| {
        let first = *firsts.entry((it.digest, &it.voucher)).or_insert(it.line);
        sheet.export_of(first) != sheet.export_of(it.line)
            || first != it.line && !(it.reference.is_empty() && it.voucher.is_empty()) && !is_from_hledger(sheet)
    });
    keep_or_skip(sheet, &lines_of(repeated), "also appear above, as they do if two exports overlap")
}

/// Asks if most rows or entries debit and credit only one account, because another column then has the accounts.
pub fn check_effect(sheet: &Sheet, entries: &[Entry<'_>]) -> Option<Question> {
    let has_one_account = |entry: &Entry<'_>| {
        entry.rows.len() > 1
            && entry.postings.len() > 1
            && entry
                .postings
                .iter()
                .all(|it| (it.account, it.asset) == (entry.postings[0].account, entry.postings[0].asset))
    };
    if entries.len() > 1 && entries.iter().all(has_one_account) {
        let text = "each transaction has only one account: specify another column with --columns account=HEADING";
        return Some(Question::new(text).at(sheet.path.display()));
    }
    let cancels_out = |row: &&Row| {
        let debit = sheet.cell(row, Field::Debit);
        debit.has_nonzero_digit() && debit.text == sheet.cell(row, Field::Credit).text
    };
    let rows = || entries.iter().flat_map(|entry| entry.rows.iter().copied());
    let is_void = rows().filter(cancels_out).count() * 2 > rows().count();
    let text =
        "most rows debit and credit the same account: specify --columns debit-account=HEADING,credit-account=HEADING";
    is_void.then(|| Question::new(text).at(sheet.path.display()))
}
