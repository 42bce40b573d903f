//! Compares a file's transactions with those that earlier imports with the same label recorded.

use std::collections::{HashMap, HashSet};

use counterfoil_client::{Client, api, dates};
use counterfoil_vocabulary::types::CommandId;

use crate::base::report::LISTED_MAX;
use crate::base::{ImportError, Question, collect_all, list, listed, unless_open};
use crate::interpret::books::keys::{Identity, LABEL_KEY, VOUCHER_KEY, next_attempt};
use crate::interpret::books::{Assets, Chart, Transaction, digest, lines_of, unit};
use crate::map::books::reading::READING_KEY;
use crate::map::books::{BooksOptions, Field, RowRole, Sheet, identifier, keep_or_skip};
use crate::map::pairs;
use crate::notation::{DateOrder, readings};
use crate::reconcile::journal::Opening;
use crate::reconcile::scope::Scope;

/// The name in `--value` for all imported transactions that a file no longer has.
const REMOVED: &str = "(removed)";

/// The entries that a file lists as drafts or as voided.
#[derive(Debug, Default)]
pub struct UnpostedEntries {
    ids: HashSet<String>,
    /// The possible dates of the entries without ids.
    dates: HashSet<String>,
}

impl UnpostedEntries {
    pub fn of(sheet: &Sheet, roles: &[RowRole], order: Option<DateOrder>) -> Self {
        let mut entries = Self::default();
        for (row, _) in sheet.rows.iter().zip(roles).filter(|it| *it.1 == RowRole::Unposted) {
            match identifier(sheet.cell(row, Field::Id)) {
                "" => entries
                    .dates
                    .extend(readings(&sheet.cell(row, Field::Date).text, order).into_iter().map(dates::format)),
                id => entries.ids.extend([id.to_owned()]),
            }
        }
        entries
    }

    fn includes(&self, identity: &Identity, date: &str) -> bool {
        identity.id().map_or(self.dates.contains(date), |id| self.ids.contains(id))
    }
}

/// The net debits that partial reversals removed from imported transactions, by account name and asset.
pub type Reversals = HashMap<(String, u32), i128>;

/// An imported transaction that is still in effect, and that the file does not have.
#[derive(Debug)]
struct Absence {
    key: String,
    date: String,
    /// The key and, without an id, the date and the memo.
    description: String,
    has_id: bool,
    /// Whether the file has an identical transaction without an id.
    is_duplicate: bool,
    /// Whether it seems to belong to another tenant.
    is_foreign: bool,
}

/// The result of the comparison.
#[derive(Debug, Default)]
struct Comparison {
    /// Whether the ledger has each of the file's transactions.
    is_imported: Vec<bool>,
    /// The file's transactions whose id the ledger has with other content.
    changed: Vec<usize>,
    /// Descriptions of the ledger's transactions that the file may have in a changed form.
    missing: Vec<String>,
    /// The digests of the ledger's transactions whose ids the file does not have.
    others: HashSet<CommandId>,
    /// The ledger's transactions that the file does not have, unless `--value` keeps them.
    absent: Vec<Absence>,
    /// The keys of the transactions that the file has voided, unless they are reversed.
    voided: Vec<String>,
    reversals: Reversals,
    /// The option that would exclude other tenants' transactions, if the label seems to have any.
    narrower: Option<String>,
}

/// Returns the transactions that have legs and that the ledger does not have yet. Fails if a transaction may be a changed
/// version of one that the ledger has, or if an imported transaction was removed from the file.
pub async fn remove_imported(
    client: &Client,
    mut transactions: Vec<Transaction>,
    unposted: &UnpostedEntries,
    sheet: &Sheet,
    chart: &Chart,
    options: &BooksOptions,
    notes: &mut Vec<String>,
) -> Result<(Vec<Transaction>, Reversals), ImportError> {
    let label = &options.label;
    let Comparison { is_imported, mut changed, missing, others, absent, voided, reversals, narrower } =
        compare(client, &mut transactions, unposted, chart, options, sheet.columns.has(Field::Memo)).await?;
    // A file that overlaps an earlier import is complete between its first and its last day.
    let span = transactions.first().zip(transactions.last()).filter(|_| is_imported.contains(&true));
    let span = span.map(|(first, last)| (dates::format(first.day), dates::format(last.day)));
    let all_have_ids = transactions.iter().all(|it| it.identity.id().is_some());
    let advice = "The ledger cannot change a transaction: restore its rows, and add a correcting transaction. If the \
                  file holds only other transactions, give it its own --label. Nothing was changed";
    let path = sheet.path.display();
    let mut conflicts: Vec<Result<(), ImportError>> = Vec::new();
    // A user who cannot read these books may have imported others with the same label and ids.
    changed.retain(|index| !is_imported[*index]);
    if !changed.is_empty() {
        changed.sort_unstable();
        let describe = |it: &Transaction| format!("{} (line {})", it.identity.id().unwrap_or_default(), it.line);
        let changed = listed(changed.into_iter().map(|index| describe(&transactions[index])), ", ");
        conflicts.push(Err(ImportError::Invalid(format!(
            "{path}: these transactions differ from those imported with the same ids and the label {label:?}: \
             {changed}. {advice}"
        ))));
    }
    if !voided.is_empty() {
        conflicts.push(Err(ImportError::Invalid(format!(
            "{path}: these imported transactions are no longer posted in the file: {}. Reverse them with \
             `transaction reverse` first. Nothing was changed",
            list(voided)
        ))));
    }
    let marked = transactions.into_iter().zip(is_imported);
    let new: Vec<Transaction> =
        marked.filter_map(|(it, is_imported)| (!is_imported && !it.legs.is_empty()).then_some(it)).collect();
    if !missing.is_empty() && !new.is_empty() {
        conflicts.push(Err(ImportError::Invalid(format!(
            "{path}: these transactions were imported with the label {label:?}, but are changed or missing in this \
             file: {}. Without ids, they cannot be distinguished from the new transactions (lines {}). {advice}",
            listed(missing, ", "),
            listed(new.iter().map(|it| it.line), ", "),
        ))));
    }
    let renumbered = listed(new.iter().filter(|it| others.contains(&it.digest)).map(|it| it.line), ", ");
    if !renumbered.is_empty() {
        conflicts.push(Err(ImportError::Invalid(format!(
            "{path}: the transactions on lines {renumbered} were imported with the label {label:?} and other ids. \
             Restore their ids or, if they are new, give the file its own --label. Nothing was changed"
        ))));
    }
    let if_shared = "if the other transactions with this label are another tenant's";
    if let Some(option) = narrower.as_ref().filter(|_| !conflicts.is_empty()) {
        conflicts.push(Err(ImportError::Invalid(format!("Specify {option} instead {if_shared}"))));
    }
    collect_all(conflicts)?;
    let reversed = lines_of(new.iter().filter(|it| it.first_attempt > 0 && !sheet.kept.contains(it.line)));
    let mut questions =
        Vec::from_iter(keep_or_skip(sheet, &reversed, "were imported and then reversed, and would be posted again"));
    // A new transaction may replace the last one of its period, which then lies after the file's last day.
    let precision = if new.is_empty() { "YYYY-MM-DD" } else { "YYYY-MM" }.len();
    let (removed, mut uncovered): (Vec<&Absence>, Vec<&Absence>) = absent.iter().partition(|it| match &span {
        Some((first, last)) if all_have_ids && it.has_id => {
            *first <= it.date && it.date.get(..precision) <= last.get(..precision)
        }
        Some(_) if !it.has_id => true,
        // An export may start or end within a day, or omit other tenants' transactions.
        Some((first, last)) => !it.is_foreign && (it.is_duplicate || (*first < it.date && it.date < *last)),
        None => false,
    });
    // The ledger does not record which file had a transaction, so a shortened file looks like an export of fewer days.
    uncovered.retain(|it| !it.is_foreign);
    if span.is_some() && new.is_empty() && !uncovered.is_empty() {
        notes.push(format!(
            "{path}: the ledger keeps imported transactions that this file does not have: {}. If they were removed \
             from it, reverse them with `transaction reverse`",
            list(uncovered.iter().map(|it| &it.description))
        ));
    }
    if !removed.is_empty() && options.reading.meaning(REMOVED) != Some("keep") {
        let text = format!(
            "{path}: these transactions were imported, but the file no longer has them: {}. If they were deleted or \
             voided, reverse them with `transaction reverse` first",
            list(removed.iter().map(|it| &it.description))
        );
        let keys = if removed.len() > LISTED_MAX { vec![REMOVED] } else { removed.iter().map(|it| &*it.key).collect() };
        let option = pairs::option(keys.into_iter().map(|key| pairs::pair(key, "keep")));
        let question = Question::new(text).answer(option, "if they still count");
        questions.push(narrower.into_iter().fold(question, |question, option| question.answer(option, if_shared)));
    }
    unless_open(Ok((new, reversals)), questions)
}

fn with_label(label: &str) -> api::ListTransactionsRequest {
    api::ListTransactionsRequest {
        metadata_key: LABEL_KEY.to_owned(),
        metadata_value: label.to_owned(),
        ..Default::default()
    }
}

/// Returns the reading that the imports with a label recorded, or `None` if there were none.
pub async fn recorded_reading(client: &Client, options: &BooksOptions) -> Result<Option<String>, ImportError> {
    let (label, scope) = (&options.label, Scope::chosen(options));
    let mut pages = client.pages(with_label(label));
    while let Some(response) = pages.next().await? {
        if let Some(imported) =
            response.transactions.iter().find(|it| scope.includes(it) && Identity::of_key(&it.key, label).is_some())
        {
            let record = imported.metadata.iter().find(|entry| entry.key == READING_KEY);
            return Ok(Some(record.map_or_else(String::new, |entry| entry.value.clone())));
        }
    }
    Ok(None)
}

async fn compare(
    client: &Client,
    transactions: &mut [Transaction],
    unposted: &UnpostedEntries,
    chart: &Chart,
    options: &BooksOptions,
    has_memos: bool,
) -> Result<Comparison, ImportError> {
    let label = &options.label;
    let scope = Scope::chosen(options);
    scope.check(transactions, chart)?;
    let own = Scope::of_file(transactions, chart);
    let indexes: HashMap<Identity, usize> = transactions.iter().map(|it| it.identity.clone()).zip(0..).collect();
    let all_have_ids = transactions.iter().all(|it| it.identity.id().is_some());
    let mut comparison = Comparison { is_imported: vec![false; transactions.len()], ..Comparison::default() };
    let mut pages = client.pages(with_label(label));
    while let Some(response) = pages.next().await? {
        for earlier in response.transactions.iter().filter(|it| it.state() == api::TransactionState::Posted) {
            let Some(identity) = Identity::of_key(&earlier.key, label).filter(|_| scope.includes(earlier)) else {
                continue;
            };
            if !own.includes(earlier) {
                comparison.narrower = own.option();
            }
            let is_in_effect = earlier.legs.iter().any(|leg| leg.reversed < leg.posted);
            let voucher = earlier.metadata.iter().find(|entry| entry.key == VOUCHER_KEY && is_in_effect);
            let is_same = |own: &String| voucher.is_none_or(|entry| own.is_empty() || *own == entry.value);
            match indexes.get(&identity).filter(|index| is_same(&transactions[**index].voucher)) {
                Some(&index) if !is_in_effect => {
                    let attempt = &mut transactions[index].first_attempt;
                    *attempt = next_attempt(&earlier.key).max(*attempt);
                }
                Some(&index) if digest_of(earlier, has_memos) == transactions[index].digest => {
                    comparison.is_imported[index] = true;
                    for leg in earlier.legs.iter().filter(|leg| leg.reversed > 0) {
                        for (account, sign) in [(&leg.debit_account, 1), (&leg.credit_account, -1)] {
                            *comparison.reversals.entry((account.clone(), leg.asset_id)).or_default() +=
                                sign * i128::from(leg.reversed);
                        }
                    }
                }
                Some(&index) => comparison.changed.push(index),
                None if !is_in_effect => {}
                None if unposted.includes(&identity, &earlier.effective_date) => {
                    comparison.voided.push(earlier.key.clone())
                }
                None => {
                    let (digest, has_id) = (digest_of(earlier, has_memos), identity.id().is_some());
                    let is_kept = options.reading.meaning(&earlier.key) == Some("keep");
                    let content = format!("{} {:?}", earlier.effective_date, earlier.memo);
                    let description = if has_id { earlier.key.clone() } else { format!("{} ({content})", earlier.key) };
                    if all_have_ids && has_id {
                        comparison.others.insert(digest);
                    } else if !is_kept {
                        comparison.missing.push(content);
                    }
                    let absence = Absence {
                        key: earlier.key.clone(),
                        date: earlier.effective_date.clone(),
                        description,
                        has_id,
                        is_duplicate: !has_id && indexes.contains_key(&Identity::of_content(digest, 1)),
                        is_foreign: !own.includes(earlier),
                    };
                    comparison.absent.extend((!is_kept).then_some(absence));
                }
            }
        }
    }
    Ok(comparison)
}

/// Returns the digest of an imported transaction. Its memo counts only if the file has a memo field.
fn digest_of(earlier: &api::TransactionDetails, has_memos: bool) -> CommandId {
    let legs = earlier.legs.iter().map(|leg| (&*leg.debit_account, &*leg.credit_account, leg.asset_id, leg.posted));
    digest([&earlier.effective_date, if has_memos { &earlier.memo } else { "" }, &earlier.reference], legs)
}

/// Asks about the opening balances that the ledger does not have on the day before `first_day`.
pub async fn check_openings(
    client: &Client,
    openings: &[Opening],
    first_day: i32,
    assets: &Assets,
) -> Result<Option<Question>, ImportError> {
    let mut missing = Vec::new();
    for opening in openings {
        let request = api::GetTrialBalanceRequest {
            name_prefix: opening.account.clone(),
            through_date: dates::format(first_day - 1),
            ..Default::default()
        };
        let rows = client.get_trial_balance(request).await?.rows;
        let row = rows.iter().find(|row| row.name == opening.account && row.asset_id == opening.asset);
        let balance =
            row.map(|row| (i128::from(row.debit) - i128::from(row.credit)) * unit(assets.get(row.asset_id).scale));
        if !balance.is_some_and(|balance| opening.amounts.contains(&balance)) {
            missing.push(format!("{} (line {})", opening.account, opening.line));
        }
    }
    let text = format!(
        "the balances of {} imply opening balances that neither the amounts nor the ledger have. Add them to the \
         file as the debits and credits of one transaction",
        list(&missing)
    );
    Ok((!missing.is_empty()).then(|| {
        Question::new(text).answer("--columns balance=", "only if you record the opening balances separately")
    }))
}
