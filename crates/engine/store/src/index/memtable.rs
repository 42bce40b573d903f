//! The memtable: the newest part of the index, held in memory until it is written as a run.
//!
//! Rows are append-only, so adding a command costs mostly sequential writes, and a memtable is freed as a few large
//! allocations. Its two halves are separate until it is frozen, because different threads fill them.

use super::command_table::CommandTable;
use super::history_table::HistoryTable;
use super::key::Entry;
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;

/// The index entries for a range of events.
#[derive(Debug)]
pub struct Memtable {
    pub(super) commands: CommandTable,
    pub(super) histories: HistoryTable,
}

impl Memtable {
    /// Creates an empty memtable for the events after `after`.
    #[must_use]
    pub fn new(after: Sequence) -> Self {
        Self { commands: CommandTable::new(), histories: HistoryTable::new(after) }
    }

    /// Creates the next memtable, with slightly more capacity than this one used.
    #[must_use]
    pub fn successor(&self) -> Self {
        Self { commands: self.commands.successor(), histories: self.histories.successor() }
    }

    /// Returns the first sequence covered.
    #[must_use]
    pub fn first(&self) -> Sequence {
        self.histories.first()
    }

    /// Returns the last sequence covered, which is one less than the first if the memtable is empty.
    #[must_use]
    pub fn last(&self) -> Sequence {
        self.histories.last()
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.commands.len() + self.histories.len()
    }

    /// Returns whether there are no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the number of used commands.
    #[must_use]
    pub fn command_count(&self) -> usize {
        self.commands.len()
    }

    /// Adds the entries for a record, which must be the next in sequence.
    pub fn note(&mut self, record: RecordView<'_>) {
        self.commands.note(record);
        self.histories.note(record);
    }

    /// Like [`Self::note`], for a memtable that is only written out.
    pub(super) fn note_for_writing(&mut self, record: RecordView<'_>) {
        self.commands.note_for_writing(record);
        self.histories.note(record);
    }

    /// Passes every entry to `take`, in the sort order of a run.
    ///
    /// # Errors
    /// Returns the first error from `take`.
    pub fn for_each_sorted<E>(&self, mut take: impl FnMut(&Entry) -> Result<(), E>) -> Result<(), E> {
        self.commands.sorted_entries().try_for_each(|entry| take(&entry))?;
        self.histories.sorted_entries().try_for_each(|entry| take(&entry))
    }
}

#[cfg(test)]
mod tests {
    use super::super::key::{HistoryKey, KeyBytes};
    use super::*;
    use counterfoil_core::HistoryEntry;
    use counterfoil_core::command::{CommandKey, Scope};
    use counterfoil_core::types::{AccountId, AssetId, CommandId, MarketId};

    #[test]
    fn commands_sort_by_id_before_account() {
        let mut table = Memtable::new(Sequence(0));
        for number in 0..300_u64 {
            let scope = if number % 3 == 0 { Scope::Transfer } else { Scope::Trading };
            let (account, id) = (AccountId(number % 2), CommandId(u128::from(number / 2 * 13 % 150)));
            table.commands.note_command(
                CommandKey { scope, account, id },
                HistoryEntry { fingerprint: number, sequence: Sequence(1) },
            );
        }
        let mut sorted = Vec::new();
        let taken: Result<(), ()> = table.for_each_sorted(|entry| {
            sorted.push(*entry);
            Ok(())
        });
        assert_eq!((taken, sorted.len()), (Ok(()), 300));
        assert!(sorted.is_sorted_by(|before, after| before < after));
        let ids = sorted.iter().map(|entry| (entry.as_slice()[0], entry.as_slice()[1..17].to_vec()));
        assert!(ids.is_sorted());
    }

    #[test]
    fn a_command_is_found_by_its_full_key() {
        let mut table = Memtable::new(Sequence(0));
        let scopes = [Scope::Transfer, Scope::Trading];
        let keys = scopes.into_iter().flat_map(|scope| {
            let accounts = (0..40).map(AccountId);
            accounts.flat_map(move |account| (1..40).map(move |id| CommandKey { scope, account, id: CommandId(id) }))
        });
        let used = |number| HistoryEntry { fingerprint: number, sequence: Sequence(number + 1) };
        // Add every second key.
        (0..).zip(keys.clone()).step_by(2).for_each(|(number, key)| table.commands.note_command(key, used(number)));
        for (number, key) in (0..).zip(keys) {
            assert_eq!(
                table.commands.find(&key, Sequence(u64::MAX)),
                (number % 2 == 0).then(|| used(number)),
                "{key:?}"
            );
        }
    }

    #[test]
    fn entries_sort_by_history_then_sequence() {
        let keys = [
            HistoryKey::TradesIn(MarketId(2)),
            HistoryKey::PostingMarks(AccountId(9), AssetId(1)),
            HistoryKey::PostingMarks(AccountId(3), AssetId(7)),
            HistoryKey::EndOf(CommandId(0x0302)),
            HistoryKey::EndOf(CommandId(0x0301)),
        ];
        let mut table = Memtable::new(Sequence(40));
        let mut noted = Vec::new();
        for number in 0..200_u64 {
            let key = keys[(number * 7 % 11 % 5) as usize];
            let sequence = Sequence(41 + number);
            noted.push(Entry::event(&KeyBytes::from(key), sequence));
            table.histories.note_event(key, sequence);
        }
        noted.sort_unstable();
        let mut sorted = Vec::new();
        let taken: Result<(), ()> = table.for_each_sorted(|entry| {
            sorted.push(*entry);
            Ok(())
        });
        assert_eq!((taken, sorted), (Ok(()), noted));
    }

    #[test]
    fn a_gateway_key_is_rebuilt_from_its_record() {
        use counterfoil_core::command::Annotations;
        use counterfoil_core::event::{Event, EventBody, Origin, Record};
        use counterfoil_core::types::{LogIndex, OwnerId, PrincipalId, Stamp, Term, TextKey, Timestamp};

        let key = CommandKey { scope: Scope::Trading, account: AccountId(7), id: CommandId(9) };
        let annotations = Annotations { key: TextKey::new("a"), owner: Some(OwnerId(1)), ..Annotations::default() };
        let record = Record {
            sequence: Sequence(1),
            stamp: Stamp { term: Term(1), index: LogIndex(1), time: Timestamp(1) },
            origin: Some(Origin::new(key, 3, PrincipalId(2))),
            events: vec![Event { body: EventBody::Annotated(Box::new(annotations)), postings_end: 0 }],
            postings: Vec::new(),
        };
        let mut memtable = Memtable::new(Sequence(0));
        memtable.note(record.view());
        let is_used = |by| memtable.commands.find(&CommandKey::gateway(PrincipalId(by), key.id), Sequence(1)).is_some();
        assert_eq!([2, 3].map(is_used), [true, false]);
        let mut written = Memtable::new(Sequence(0));
        written.note_for_writing(record.view());
        assert_eq!(written.command_count(), 2);
    }
}
