//! Closing entries, which an income statement omits.
//!
//! A closing entry stays among revenue, expense and equity accounts. That alone does not identify it, because an expense
//! that an owner pays also credits equity. It must also [empty its accounts](emptying), or be marked by metadata.

mod emptying;

use std::collections::{BTreeSet, HashMap};

use super::ReportKey;
use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::query::Queries;
use crate::query::accounting::reports::for_each_record;
use crate::reads::Reads;
use counterfoil_core::command::Scope;
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AccountType, AssetId, Day, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_store::index::HistoryKey;

const METADATA_KEY: &str = "entry";
const METADATA_VALUE: &str = "closing-entry";

/// The number of accounts whose types one read of the state looks up.
const ACCOUNTS_PER_READ: usize = 4_096;

pub(super) type Totals = HashMap<(AccountId, AssetId), i128>;

/// A possible closing entry, with its captures and reversals.
#[derive(Debug, Default)]
struct Entry {
    accounts: BTreeSet<AccountId>,
    /// The amounts that fall in the report's period.
    totals: Totals,
}

/// Returns what closing entries have posted in a report's period. `balances` are the report's.
pub(super) async fn totals(queries: &Queries, key: &ReportKey, balances: &[Balance]) -> Result<Totals, ApiError> {
    let unmarked = emptying::find(queries, key, balances).await?;
    let key = key.clone();
    let entries = queries.history.calculate(None, move |reading| read_entries(reading, unmarked, &key)).await?;
    sum_closable(&queries.reads, entries).await
}

/// Reads the entries that start at the events `created`, and the marked ones. A reversal may fall in a later period than
/// its entry, so all marked entries are read.
fn read_entries(reading: &HistoryReader, mut created: Vec<Sequence>, key: &ReportKey) -> Result<Vec<Entry>, ReadFault> {
    let ReportKey { last, period, is_effective, .. } = *key;
    let marked = HistoryKey::CommandMetadata(METADATA_VALUE.into());
    for_each_record(reading, Scan::forward(reading, marked, Sequence(1)..=last), |record| {
        created.extend((mark_of(record) == Some(METADATA_VALUE) && starts_entry(record)).then_some(record.sequence));
        Ok(())
    })?;
    let mut entries = Vec::new();
    for first in created {
        let mut entry = Entry::default();
        for record in records_of_entry(reading, first, last)? {
            let day = if is_effective { record.view().effective_date() } else { Day::of(record.stamp.time) };
            entry.accounts.extend(record.postings.iter().map(|posting| posting.account));
            for posting in record.postings.iter().filter(|_| period.contains(day)) {
                *entry.totals.entry((posting.account, posting.asset)).or_default() += i128::from(posting.amount.0);
            }
            let payees = record
                .view()
                .bodies()
                .filter_map(|it| if let EventBody::LegChanged(leg) = it { Some(leg.credit) } else { None });
            entry.accounts.extend(payees);
        }
        entries.extend((!entry.totals.is_empty()).then_some(entry));
    }
    Ok(entries)
}

/// Sums the entries that stay among revenue, expense and equity accounts. Anyone can set metadata.
async fn sum_closable(reads: &Reads, mut entries: Vec<Entry>) -> Result<Totals, ApiError> {
    let accounts: BTreeSet<AccountId> = entries.iter().flat_map(|entry| &entry.accounts).copied().collect();
    let closable = look_up(reads, accounts, |ledger, id| closable_type(ledger, id).map(|_| id)).await?;
    let closable = BTreeSet::from_iter(closable);
    entries.retain(|entry| entry.accounts.is_subset(&closable));
    let mut totals = Totals::new();
    for (balance, amount) in entries.into_iter().flat_map(|entry| entry.totals) {
        *totals.entry(balance).or_default() += amount;
    }
    Ok(totals)
}

/// Looks up each key in the state, in short reads.
async fn look_up<K: Copy + Send + 'static, T: Send + 'static>(
    reads: &Reads,
    keys: BTreeSet<K>,
    find: fn(&Ledger, K) -> Option<T>,
) -> Result<Vec<T>, ApiError> {
    let chunks: Vec<Vec<K>> = Vec::from_iter(keys).chunks(ACCOUNTS_PER_READ).map(<[K]>::to_vec).collect();
    let mut found = Vec::new();
    for chunk in chunks {
        let select = move |ledger: &Ledger| chunk.into_iter().filter_map(|key| find(ledger, key)).collect::<Vec<_>>();
        found.extend(reads.inspect(Consistency::Stale, select).await?.value);
    }
    Ok(found)
}

fn closable_type(ledger: &Ledger, account: AccountId) -> Option<AccountType> {
    let kind = ledger.profile(account)?.description.kind;
    kind.filter(|kind| kind.is_closable())
}

fn record_at(reading: &HistoryReader, event: Sequence) -> Result<Record, ReadFault> {
    Ok(reading.records(event, 1, usize::MAX)?.pop().ok_or(ApiError::Faulty)?)
}

/// Returns the record that starts at an event, and those of the commands that capture, reverse or restore its entry.
fn records_of_entry(reading: &HistoryReader, first: Sequence, last: Sequence) -> Result<Vec<Record>, ReadFault> {
    let mut records = Vec::new();
    let mut queue = vec![record_at(reading, first)?];
    while let Some(earlier) = queue.pop() {
        let id = earlier.origin.ok_or(ApiError::Faulty)?.key.id;
        let histories = [
            HistoryKey::ChangesOfTransaction,
            HistoryKey::ReversalsOfTransaction,
            HistoryKey::EndOf,
            HistoryKey::ReversalsOf,
        ];
        for event in histories.into_iter().flat_map(|key| Scan::forward(reading, key(id), earlier.sequence..=last)) {
            let record = record_at(reading, event?)?;
            let is_own = record.origin.is_some_and(|origin| origin.key.scope == Scope::Transfer)
                && record.view().reversed_transactions().next().is_none_or(|reversed| reversed == id)
                && record.sequence > earlier.sequence
                && reading.transfer_as_of(id, record.sequence)? == Some(earlier.sequence);
            queue.extend(is_own.then_some(record));
        }
        records.push(earlier);
    }
    Ok(records)
}

/// Returns whether a record creates a transfer or a transaction, other than a reversal.
fn starts_entry(record: &Record) -> bool {
    let is_new = match record.view().bodies().next() {
        Some(EventBody::LegChanged(leg)) => leg.change.is_first(),
        other => matches!(other, Some(EventBody::Transferred(_))),
    };
    is_new && !record.view().bodies().any(|it| matches!(it, EventBody::LegReversed(_) | EventBody::TransferReversed(_)))
}

fn mark_of(record: &Record) -> Option<&str> {
    let mut entries = record.view().annotations()?.metadata.entries().iter();
    entries.find(|it| it.key.as_str() == METADATA_KEY).map(|it| it.value.as_str())
}
