//! Closing entries without a mark: those that empty revenue and expense accounts into equity.
//!
//! The balances are those at the entry's effective date, as known when the entry was recorded. A later entry therefore
//! never changes the result.

use std::collections::{BTreeMap, HashMap};

use super::super::scope::{Scope, Selection, StateCopy, Types};
use super::super::{DatedTotals, ReportKey, amounts_through};
use super::{METADATA_VALUE, closable_type, look_up, mark_of, record_at};
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::query::Queries;
use crate::query::trail::PostingChain;
use crate::reads::Reads;
use counterfoil_core::event::{EventBody, Posting};
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AccountType, AssetId, Sequence};
use counterfoil_core::{Ledger, Record};

/// The mark of an entry that counts as income although it empties its accounts.
const ORDINARY: &str = "ordinary";

type Closable = HashMap<(AccountId, AssetId), (AccountType, Balance)>;

/// Returns the first event of each such entry that may affect the report's `balances`.
pub(super) async fn find(queries: &Queries, key: &ReportKey, balances: &[Balance]) -> Result<Vec<Sequence>, ApiError> {
    let side = shorter_side(&queries.reads, key.selection, balances).await?;
    let reported = balances.iter().map(|it| (it.account, it.asset)).collect();
    let reported = Closable::from_iter(look_up(&queries.reads, reported, closable_balance).await?);
    let report = key.clone();
    let entries =
        queries.history.calculate(None, move |reading| reducing_entries(reading, &side, &reported, &report)).await?;
    let posted = entries.values().flat_map(|entry| &entry.postings).map(|it| (it.account, it.asset)).collect();
    let closable = Closable::from_iter(look_up(&queries.reads, posted, closable_balance).await?);
    let (report, dated) = (key.clone(), queries.dated_totals.clone());
    let select = move |reading: &HistoryReader| {
        let mut closing = Vec::new();
        for (first, entry) in entries {
            closing.extend(empties_into_equity(reading, &dated, &entry, &closable, &report)?.then_some(first));
        }
        Ok(closing)
    };
    queries.history.calculate(None, select).await
}

fn closable_balance(
    ledger: &Ledger,
    key: (AccountId, AssetId),
) -> Option<((AccountId, AssetId), (AccountType, Balance))> {
    Some((key, (closable_type(ledger, key.0)?, *ledger.balance(key.0, key.1)?)))
}

/// Returns the report's balances or those of equity, whichever are cheaper to read. A closing entry posts to both.
async fn shorter_side(reads: &Reads, selection: Selection, reported: &[Balance]) -> Result<Vec<Balance>, ApiError> {
    let postings = |balances: &[Balance]| balances.iter().map(|it| it.postings).sum::<u64>();
    let equity =
        StateCopy::read(reads, &Scope::Everything, Selection { types: Types::Equity, ..selection }).await?.balances;
    Ok(if postings(&equity) < postings(reported) { equity } else { reported.to_vec() })
}

/// Returns the unmarked entries of `side` that reduce a reported balance, and that were recorded or reversed since the
/// start of the period.
fn reducing_entries(
    reading: &HistoryReader,
    side: &[Balance],
    reported: &Closable,
    key: &ReportKey,
) -> Result<BTreeMap<Sequence, Record>, ReadFault> {
    let before = key.period.day_before().map_or(Ok(Sequence(0)), |day| reading.last_before(day.end(), key.last))?;
    let is_reduced = |it: &Posting| reported.get(&(it.account, it.asset)).is_some_and(|(kind, _)| reduces(it, *kind));
    let mut events = EventReader::new(reading);
    let mut entries = BTreeMap::new();
    for balance in side {
        let mut chain = PostingChain::begin(balance, before.plus(1), false, &mut events)?;
        while let Some(event) = chain.next(&mut events)?.filter(|event| *event <= key.last) {
            reading.check()?;
            let (record, ..) = events.event(event)?;
            if !record.postings.iter().any(|it| reported.contains_key(&(it.account, it.asset))) {
                continue;
            }
            let entry = first_original(reading, record.clone())?;
            let is_marked = matches!(mark_of(&entry), Some(METADATA_VALUE | ORDINARY));
            if entry.view().starts_entry() && !is_marked && entry.postings.iter().any(is_reduced) {
                entries.insert(entry.sequence, entry);
            }
        }
    }
    Ok(entries)
}

/// Returns whether a posting opposes its account's normal side or, for a contra account, its balance.
fn reduces(posting: &Posting, kind: AccountType) -> bool {
    let normal_sign = if kind == AccountType::Revenue { 1 } else { -1 };
    let balance_sign = (posting.posted.0 - posting.amount.0).signum();
    posting.amount.0 != 0 && [normal_sign, balance_sign].contains(&-posting.amount.0.signum())
}

/// Follows a chain of reversals back to its start.
fn first_original(reading: &HistoryReader, mut record: Record) -> Result<Record, ReadFault> {
    loop {
        let transfer =
            |body: &EventBody| if let EventBody::TransferReversed(it) = body { Some(it.original) } else { None };
        let reversed =
            record.view().reversed_transactions().next().or_else(|| record.view().bodies().find_map(transfer));
        let Some(id) = reversed else { return Ok(record) };
        match reading.transfer_as_of(id, record.sequence)? {
            Some(original) if original < record.sequence => record = record_at(reading, original)?,
            _ => return Ok(record),
        }
    }
}

fn empties_into_equity(
    reading: &HistoryReader,
    dated: &DatedTotals,
    entry: &Record,
    closable: &Closable,
    key: &ReportKey,
) -> Result<bool, ReadFault> {
    let mut income = BTreeMap::new();
    let mut has_equity = false;
    for posting in &entry.postings {
        match closable.get(&(posting.account, posting.asset)) {
            None => return Ok(false),
            Some((AccountType::Equity, _)) => has_equity = true,
            Some((_, balance)) => _ = income.insert((balance.account, balance.asset), *balance),
        }
    }
    if !has_equity {
        return Ok(false);
    }
    let income: Vec<Balance> = income.into_values().collect();
    let scope = Scope::Part { prefixes: Vec::new(), accounts: income.iter().map(|it| it.account).collect() };
    let after_entry = ReportKey { scope, last: entry.view().last_sequence(), is_effective: true, ..*key };
    let left = amounts_through(reading, dated, &income, &after_entry, Some(entry.view().effective_date()))?;
    Ok(left.into_iter().all(|amount| amount == Some(0)))
}
