//! Closing entries, which an income statement omits.
//!
//! They are marked by metadata when they are created. Their accounts alone do not identify them, because an expense that an
//! owner pays also credits equity. Anyone can set metadata, so they must also stay among revenue, expense and equity accounts.

use std::collections::{BTreeSet, HashMap};

use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::query::accounting::period::Period;
use crate::query::accounting::reports::for_each_record;
use crate::reads::Reads;
use counterfoil_core::command::Scope;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{AccountId, AccountType, AssetId, Day, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_store::index::HistoryKey;

const METADATA_KEY: &str = "entry";
const METADATA_VALUE: &str = "closing-entry";

/// The number of accounts whose types one read of the state looks up.
const ACCOUNTS_PER_READ: usize = 4_096;

pub(super) type Totals = HashMap<(AccountId, AssetId), i128>;

/// A marked entry, with its captures and reversals.
#[derive(Debug, Default)]
pub(super) struct MarkedEntry {
    accounts: BTreeSet<AccountId>,
    /// The amounts that fall in the report's period.
    totals: Totals,
}

/// Returns the marked entries up to event `last`. A reversal may fall in a later period than its entry, so all are read.
pub(super) fn marked_entries(
    reading: &HistoryReader,
    last: Sequence,
    period: Period,
    is_effective: bool,
) -> Result<Vec<MarkedEntry>, ReadFault> {
    let mut created = Vec::new();
    let marked = HistoryKey::CommandMetadata(METADATA_VALUE.into());
    for_each_record(reading, Scan::forward(reading, marked, Sequence(1)..=last), |record| {
        created.extend((is_marked(record) && starts_entry(record)).then_some(record.sequence));
        Ok(())
    })?;
    let mut entries = Vec::new();
    for first in created {
        let mut entry = MarkedEntry::default();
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

/// Returns what the closing entries among the marked ones have posted to each balance.
pub(super) async fn totals(reads: &Reads, mut entries: Vec<MarkedEntry>) -> Result<Totals, ApiError> {
    let accounts: BTreeSet<AccountId> = entries.iter().flat_map(|entry| &entry.accounts).copied().collect();
    let accounts = Vec::from_iter(accounts);
    let mut closable = BTreeSet::new();
    for chunk in accounts.chunks(ACCOUNTS_PER_READ).map(<[_]>::to_vec) {
        let select = move |ledger: &Ledger| chunk.into_iter().filter(|id| is_closable(ledger, *id)).collect::<Vec<_>>();
        closable.extend(reads.inspect(Consistency::Stale, select).await?.value);
    }
    entries.retain(|entry| entry.accounts.is_subset(&closable));
    let mut totals = Totals::new();
    for (balance, amount) in entries.into_iter().flat_map(|entry| entry.totals) {
        *totals.entry(balance).or_default() += amount;
    }
    Ok(totals)
}

fn is_closable(ledger: &Ledger, account: AccountId) -> bool {
    let kind = ledger.profile(account).and_then(|profile| profile.description.kind);
    matches!(kind, Some(AccountType::Revenue | AccountType::Expense | AccountType::Equity))
}

/// Returns the record that starts at an event, and those of the commands that capture, reverse or restore its entry.
fn records_of_entry(reading: &HistoryReader, first: Sequence, last: Sequence) -> Result<Vec<Record>, ReadFault> {
    let read = |event| -> Result<Record, ReadFault> {
        Ok(reading.records(event, 1, usize::MAX)?.pop().ok_or(ApiError::Faulty)?)
    };
    let mut records = Vec::new();
    let mut queue = vec![read(first)?];
    while let Some(earlier) = queue.pop() {
        let id = earlier.origin.ok_or(ApiError::Faulty)?.key.id;
        let histories = [
            HistoryKey::ChangesOfTransaction,
            HistoryKey::ReversalsOfTransaction,
            HistoryKey::EndOf,
            HistoryKey::ReversalsOf,
        ];
        for event in histories.into_iter().flat_map(|key| Scan::forward(reading, key(id), earlier.sequence..=last)) {
            let record = read(event?)?;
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

fn is_marked(record: &Record) -> bool {
    let Some(annotations) = record.view().annotations() else { return false };
    annotations
        .metadata
        .entries()
        .iter()
        .any(|it| it.key.as_str() == METADATA_KEY && it.value.as_str() == METADATA_VALUE)
}
