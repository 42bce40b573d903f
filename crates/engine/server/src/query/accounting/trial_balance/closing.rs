//! Closing entries, which an income statement omits.
//!
//! A closing entry is marked, by its metadata or by a later `MarkClosingEntry`, and stays among revenue, expense and equity
//! accounts. On request, an unmarked entry that [empties its accounts](emptying) is omitted too.

mod emptying;

use std::collections::{BTreeMap, BTreeSet, HashMap};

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
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

const METADATA_KEY: &str = "entry";
const METADATA_VALUE: &str = "closing-entry";

/// The number of accounts whose types one read of the state looks up.
const ACCOUNTS_PER_READ: usize = 4_096;

/// The maximum number of inferred entries that a response lists.
const INFERRED_MAX: usize = 100;

/// The entries that a report omits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Omission {
    Nothing,
    Marked,
    MarkedAndInferred,
}

impl Omission {
    pub(super) const fn of(request: &pb::GetTrialBalanceRequest) -> Self {
        if !request.income_statement || request.include_closing_entries {
            Self::Nothing
        } else if request.infer_closing_entries {
            Self::MarkedAndInferred
        } else {
            Self::Marked
        }
    }
}

type Totals = HashMap<(AccountId, AssetId), i128>;

/// The closing entries in a report's period.
#[derive(Debug, Default)]
pub(super) struct ClosingEntries {
    /// The amounts that they have posted.
    pub totals: Totals,
    /// The first events of those that have no mark.
    pub inferred: Vec<u64>,
}

/// What identifies a closing entry, or an ordinary one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mark {
    Metadata,
    /// An operator's `MarkClosingEntry`.
    Closing,
    Ordinary,
}

/// A possible closing entry, with its captures and reversals.
#[derive(Debug, Default)]
struct Entry {
    /// The first event, if the entry has no mark.
    inferred: Option<Sequence>,
    /// The accounts that must be revenue, expense or equity accounts. Empty if an operator has marked the entry.
    accounts: BTreeSet<AccountId>,
    /// The amounts that fall in the report's period.
    totals: Totals,
}

/// Returns the metadata that marks a new transaction as a closing entry.
pub(crate) fn closing_mark() -> pb::MetadataEntry {
    pb::MetadataEntry { key: METADATA_KEY.to_owned(), value: METADATA_VALUE.to_owned() }
}

/// Returns the entries that a report omits. `balances` are the report's.
pub(super) async fn find(queries: &Queries, key: &ReportKey, balances: &[Balance]) -> Result<ClosingEntries, ApiError> {
    let emptying = match key.omission {
        Omission::Nothing => return Ok(ClosingEntries::default()),
        Omission::Marked => Vec::new(),
        Omission::MarkedAndInferred => emptying::find(queries, key, balances).await?,
    };
    let key = key.clone();
    let entries = queries.history.calculate(None, move |reading| read_entries(reading, emptying, &key)).await?;
    sum_closable(&queries.reads, entries).await
}

/// Returns the mark of each entry as of the event `last`, by the entry's first event.
fn read_marks(reading: &HistoryReader, last: Sequence) -> Result<BTreeMap<Sequence, Mark>, ReadFault> {
    let mut marks = BTreeMap::new();
    let by_metadata = HistoryKey::CommandMetadata(METADATA_VALUE.into());
    for_each_record(reading, Scan::forward(reading, by_metadata, Sequence(1)..=last), |record| {
        if mark_of(record) == Some(METADATA_VALUE) && record.view().starts_entry() {
            marks.insert(record.sequence, Mark::Metadata);
        }
        Ok(())
    })?;
    for_each_record(reading, Scan::forward(reading, HistoryKey::ClosingMarks, Sequence(1)..=last), |record| {
        for body in record.view().bodies() {
            if let EventBody::ClosingEntryMarked(mark) = body {
                marks.insert(mark.first, if mark.ordinary { Mark::Ordinary } else { Mark::Closing });
            }
        }
        Ok(())
    })?;
    Ok(marks)
}

/// Reads the marked closing entries, and the unmarked ones that start at the events `emptying`. A reversal may fall in a
/// later period than its entry, so all marked entries are read.
fn read_entries(reading: &HistoryReader, emptying: Vec<Sequence>, key: &ReportKey) -> Result<Vec<Entry>, ReadFault> {
    let ReportKey { last, period, is_effective, .. } = *key;
    let marks = read_marks(reading, last)?;
    let marked = marks.iter().filter(|(_, mark)| **mark != Mark::Ordinary).map(|(first, _)| (*first, None));
    let unmarked = emptying.into_iter().filter(|first| !marks.contains_key(first)).map(|first| (first, Some(first)));
    let mut entries = Vec::new();
    for (first, inferred) in marked.chain(unmarked) {
        let mut entry = Entry { inferred, ..Entry::default() };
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
        if marks.get(&first) == Some(&Mark::Closing) {
            entry.accounts.clear();
        }
        entries.extend((!entry.totals.is_empty()).then_some(entry));
    }
    Ok(entries)
}

/// Sums the entries that stay among revenue, expense and equity accounts. Anyone can set metadata.
async fn sum_closable(reads: &Reads, mut entries: Vec<Entry>) -> Result<ClosingEntries, ApiError> {
    let accounts: BTreeSet<AccountId> = entries.iter().flat_map(|entry| &entry.accounts).copied().collect();
    let closable = look_up(reads, accounts, |ledger, id| closable_type(ledger, id).map(|_| id)).await?;
    let closable = BTreeSet::from_iter(closable);
    entries.retain(|entry| entry.accounts.is_subset(&closable));
    let inferred = entries.iter().filter_map(|entry| Some(entry.inferred?.0)).take(INFERRED_MAX).collect();
    let mut totals = Totals::new();
    for (balance, amount) in entries.into_iter().flat_map(|entry| entry.totals) {
        *totals.entry(balance).or_default() += amount;
    }
    Ok(ClosingEntries { totals, inferred })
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

fn mark_of(record: &Record) -> Option<&str> {
    let mut entries = record.view().annotations()?.metadata.entries().iter();
    entries.find(|it| it.key.as_str() == METADATA_KEY).map(|it| it.value.as_str())
}
